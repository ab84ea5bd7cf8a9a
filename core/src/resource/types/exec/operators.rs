//! Finds what only a shell understands in a command line that no shell runs, as in
//! `touch a && touch b` or `touch ~/a`.

use alloc::format;
use alloc::string::String;

use super::Exec;
use crate::resource::Common;
use crate::text::path;

impl Exec {
    /// The warnings about the command, the guards and `undo`, each with its property.
    pub(super) fn shell_warnings<'a>(
        &'a self,
        common: &'a Common,
    ) -> impl Iterator<Item = (&'static str, String)> + 'a {
        let own = if common.gives("command") {
            "command"
        } else {
            "name"
        };
        let lines = [
            (own, Some(self.command.or(&common.name))),
            ("onlyif", self.onlyif.as_deref()),
            ("unless", self.unless.as_deref()),
            ("undo", self.undo.as_deref()),
        ];
        let has_shell = common.provider.as_deref() == Some("shell");
        let lines = lines.into_iter().filter(move |_| !has_shell);
        lines.filter_map(|(property, line)| Some((property, warning(line?)?)))
    }
}

/// The warning about a command line. It has no argument, since that may be a secret.
pub(super) fn warning(line: &str) -> Option<String> {
    let unquoted = without_quoted(line);
    let mut words = unquoted.split_whitespace();
    let program = words.next()?;
    let operator = match path::name(program) {
        // Its arguments are a line for the shell of another machine.
        "ssh" => None,
        // `;` ends the command of `-exec`.
        _ if unquoted.contains(" -exec") => words.filter(|word| *word != ";").find_map(operator),
        _ => operator(program)
            .filter(|it| *it != "~")
            .or_else(|| words.find_map(operator)),
    }?;
    let program = line
        .split_whitespace()
        .next()?
        .split(['=', ';', '&'])
        .next()?;
    Some(format!(
        "{operator} is an argument of {program}: a command with {operator} needs `provider: shell`"
    ))
}

/// What a shell would act on in a word. `|`, `<` and `>` inside of a word are left alone: they are
/// usual in patterns and versions.
fn operator(word: &str) -> Option<&'static str> {
    let inside = ["&&", "$(", "`"].into_iter().find(|it| word.contains(it));
    let at_start = ["||", "|", "2>", "1>", "&>", ">>", ">", "<"];
    let at_start = at_start.into_iter().find(|it| word.starts_with(it));
    let name = word.strip_prefix('$');
    let is_variable = name.is_some_and(|name| name.starts_with(|it: char| it.is_ascii_uppercase()));
    inside
        .or(at_start)
        .or(word.ends_with(';').then_some(";"))
        .or((word == "&").then_some("&"))
        .or(word.starts_with("~/").then_some("~"))
        .or(is_variable.then_some("$NAME"))
}

/// A line with `_` for quotes and for what they or a backslash protect. That is meant as an argument.
fn without_quoted(line: &str) -> String {
    let (mut quote, mut is_escaped) = (None, false);
    let hide = |letter: char| {
        match (quote, letter) {
            (None, '\n') if is_escaped => {
                is_escaped = false;
                return ' ';
            }
            _ if is_escaped => is_escaped = false,
            (None | Some('"'), '\\') => is_escaped = true,
            (None, '"' | '\'') => quote = Some(letter),
            (None, _) => return letter,
            (Some(open), _) => quote = Some(open).filter(|open| *open != letter),
        }
        '_'
    };
    line.chars().map(hide).collect()
}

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
            ("cd /srv; make", ";"),
            ("true; b", ";"),
            ("a &", "&"),
            ("a -n $(nproc)", "$("),
            ("a $HOME/x", "$NAME"),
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
