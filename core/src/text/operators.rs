//! Detects shell syntax in a command that is run without a shell, as in `touch a && touch b` or
//! `touch ~/a`.

use alloc::format;
use alloc::string::String;

use crate::text::path;
use crate::text::words::{commands, without_quoted};

/// The warning about a command line that may need a shell.
pub(crate) fn warning(line: &str) -> Option<String> {
    message(line, operator)
}

/// As [`warning`], but only for a line that surely needs a shell.
pub(crate) fn mistake(line: &str) -> Option<String> {
    // Most lines need no closer look.
    line.contains(['&', '|', '<', '>', ';'])
        .then(|| message(line, sure_operator))?
}

/// Like [`mistake`], for `validate` and health check commands, which have no `provider` property.
pub(crate) fn mistake_without_provider(line: &str) -> Option<String> {
    Some(mistake(line)?.replace(PROVIDER, "a shell, as in sh -c '…'"))
}

/// Builds a message about the first shell operator that `operator` finds in `line`, if any. It
/// omits the command's arguments, which may be secret.
fn message(line: &str, operator: fn(&str) -> Option<&'static str>) -> Option<String> {
    let unquoted = without_quoted(line);
    // A final `;` starts no second command, and may belong to a statement of SQL.
    let mut words = unquoted.trim_end().trim_end_matches(';').split_whitespace();
    let program = words.next()?;
    // Allow `;` with `find -exec`, where it terminates the command.
    let is_find = unquoted.contains("-exec") || unquoted.contains(" -ok");
    // Stop at a program that interprets operators itself, even after a wrapper such as `sudo`.
    let is_reader = |word: &str| READERS.split(' ').any(|it| it == path::name(word));
    if is_reader(program) {
        return None;
    }
    let words = words.take_while(|word| !is_reader(word));
    let mut words = words.filter(|word| !is_find || !word.ends_with(';'));
    let first = operator(program).filter(|it| *it != "~");
    let operator = first.or_else(|| words.find_map(operator))?;
    let first = commands(line).first().map_or(line, |command| command.text);
    let program = first.split_whitespace().next()?.split(['=', ';']).next()?;
    Some(format!(
        "{operator} is an argument of {program}: a command with {operator} needs {PROVIDER}"
    ))
}

/// Finds a shell operator in a word. `|`, `<` and `>` are ignored in the middle of a word, where
/// they are common in patterns and version constraints.
fn operator(word: &str) -> Option<&'static str> {
    let inside = ["&&", "$(", "`"].into_iter().find(|it| word.contains(it));
    let at_start = ["||", "|", "2>", "1>", "&>", ">>", ">", "<"];
    let at_start = at_start.into_iter().find(|it| word.starts_with(it));
    inside
        .or(at_start)
        .or(word.ends_with(';').then_some(";"))
        .or((word == "&").then_some("&"))
        .or(word.starts_with("~/").then_some("~"))
}

/// Returns the shell operator if `word` is exactly an operator, ends with `;` or `&&`, or is a redirection
/// such as `>/dev/null`.
fn sure_operator(word: &str) -> Option<&'static str> {
    let sign = word
        .split_once(">/")
        .map_or(word, |(start, _)| &word[..=start.len()]);
    ["&&", "||", "|", ">", ">>", "<", "2>", "2>>", "2>&1", "&>"]
        .into_iter()
        .find(|it| *it == sign)
        .or(word.ends_with("&&").then_some("&&"))
        .or(word.ends_with(';').then_some(";"))
}

const PROVIDER: &str = "`provider: shell`";

/// Programs that pass their arguments to a shell, or have such operators of their own.
const READERS: &str = "ssh autossh dbclient rsh adb watch parallel tmux nft tcpdump expr";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operators_outside_of_quotes_are_found() {
        for (line, operator) in [
            ("a && b", "&&"),
            ("a x&&b", "&&"),
            ("a 'x' | b", "|"),
            ("a >/dev/null", ">"),
            ("a 2>&1", "2>"),
            ("a ; b", ";"),
            ("a &", "&"),
            ("a -n $(nproc)", "$("),
            ("find . -exec rm {} ; | sort", "|"),
        ] {
            let found = warning(line).unwrap_or_default();
            assert!(
                found.starts_with(&format!("{operator} is")),
                "{line}: {found}"
            );
        }
    }

    #[test]
    fn arguments_that_work_without_a_shell_are_left_alone() {
        for line in [
            "sh -c 'a && b' '&&'",
            "sh -c \"a \\\" | b\"",
            "a \\| b",
            "find . -exec rm {} ;",
            "grep -E a|b x$ file",
            "pip install a>=1",
            "ssh gw a && b",
        ] {
            assert_eq!(warning(line), None, "{line}");
        }
    }
}
