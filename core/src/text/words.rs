//! Reads a command line like a shell: its words, and its simple commands.
//!
//! This is not a full shell parser. Expansions, keywords and here-documents are ordinary text.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};

/// Splits a command line into words.
///
/// In single quotes, all characters are literal. In double quotes, a backslash escapes only
/// dollar signs, backquotes, double quotes, backslashes and line ends. Elsewhere it escapes any
/// character. An escaped line end is removed.
///
/// # Errors
/// When a quote is not closed, or the line ends with a backslash.
pub fn split(line: &str) -> Result<Vec<String>> {
    let mut rest = line.chars();
    core::iter::from_fn(|| next_word(&mut rest, &[]).transpose()).collect()
}

/// Reads one word. Outside of quotes, it ends at a blank or at one of `operators`.
pub(crate) fn next_word(
    rest: &mut core::str::Chars<'_>,
    operators: &[char],
) -> Result<Option<String>> {
    let mut word: Option<String> = None;
    while let Some(next) = rest.next() {
        match next {
            ' ' | '\t' | '\n' | '\r' if word.is_none() => {}
            ' ' | '\t' | '\n' | '\r' => break,
            '\'' => single(rest, word.get_or_insert_default())?,
            '"' => double(rest, word.get_or_insert_default())?,
            '\\' => match rest.next() {
                Some('\n') => {}
                Some(escaped) => word.get_or_insert_default().push(escaped),
                None => return Err(unterminated("backslash escape")),
            },
            operator if operators.contains(&operator) => break,
            plain => word.get_or_insert_default().push(plain),
        }
    }
    Ok(word)
}

fn single(rest: &mut core::str::Chars<'_>, word: &mut String) -> Result<()> {
    let text = rest.as_str();
    let end = text
        .find('\'')
        .ok_or_else(|| unterminated("single-quoted string"))?;
    let (quoted, after) = text.split_at(end);
    word.push_str(quoted);
    *rest = after.chars();
    rest.next();
    Ok(())
}

fn double(rest: &mut core::str::Chars<'_>, word: &mut String) -> Result<()> {
    while let Some(next) = rest.next() {
        match next {
            '"' => return Ok(()),
            '\\' => match rest.next() {
                Some(escaped @ ('$' | '`' | '"' | '\\')) => word.push(escaped),
                Some('\n') => {}
                Some(other) => word.extend(['\\', other]),
                None => break,
            },
            plain => word.push(plain),
        }
    }
    Err(unterminated("double-quoted string"))
}

/// A part of a line between `;`, `&`, `|` and line ends, without its comment.
pub(crate) struct SimpleCommand<'a> {
    /// The command as it is written.
    pub(crate) text: &'a str,
    /// The same text after [`without_quoted`].
    pub(crate) bare: String,
    /// Whether a pipe follows the command.
    pub(crate) is_piped: bool,
    /// Whether a single `&` follows the command.
    pub(crate) is_background: bool,
}

impl SimpleCommand<'_> {
    /// Whether the command's output may reach another program or a file.
    pub(crate) fn passes_output(&self) -> bool {
        let mut targets = self.bare.split('>').skip(1);
        let is_shown_or_dropped = |target: &str| {
            let starts = ["&", "/dev/null", "/dev/std"];
            starts
                .iter()
                .any(|start| target.trim_ascii_start().starts_with(start))
        };
        self.is_piped || !targets.all(is_shown_or_dropped)
    }

    /// Whether an argument runs a command, as `$(…)` does.
    pub(crate) fn substitutes(&self) -> bool {
        ["$(", "`", "<("].iter().any(|start| {
            let mut found = self.text.match_indices(start);
            found.any(|(at, _)| self.bare.as_bytes().get(at) != Some(&LITERAL))
        })
    }
}

/// The simple commands of a line or a script, without the empty ones.
pub(crate) fn commands(line: &str) -> Vec<SimpleCommand<'_>> {
    let bare = mask(line, true);
    let (mut commands, mut start) = (Vec::new(), 0);
    let ends = bare.match_indices([';', '&', '|', '\n']);
    for (at, end) in ends.chain([(bare.len(), "")]) {
        let (before, after) = (&bare[..at], &bare[at + end.len()..]);
        // These signs belong to a redirection, as in `2>&1` and `&>log`.
        if end == "&" && (before.ends_with(['>', '<']) || after.starts_with('>')) {
            continue;
        }
        let code = bare[start..at].trim_ascii_end();
        let (from, to) = (
            start + code.len() - code.trim_ascii_start().len(),
            start + code.len(),
        );
        if from < to {
            commands.push(SimpleCommand {
                text: &line[from..to],
                bare: bare[from..to].into(),
                is_piped: end == "|" && !after.starts_with('|'),
                is_background: end == "&" && !after.starts_with('&'),
            });
        }
        start = at + end.len();
    }
    commands
}

/// A script with `;` in place of each label of `case`, so that only commands are left.
pub(crate) fn without_labels(script: &str) -> String {
    let bare = mask(script, true).replace(['\n', '\t'], " ");
    let (mut commands, mut start) = (String::new(), 0);
    let branches = (bare.split_inclusive(";;")).flat_map(|part| part.split_inclusive(";&"));
    for branch in branches.flat_map(|part| part.split_inclusive(" in ")) {
        let label = label_length(branch).filter(|_| start > 0).unwrap_or(0);
        commands.push_str(if label > 0 { ";" } else { "" });
        commands.push_str(&script[start + label..start + branch.len()]);
        start += branch.len();
    }
    commands
}

/// The length of the label at the start of a masked text, such as `a | b)` or `(a)`.
fn label_length(branch: &str) -> Option<usize> {
    let (label, _) = branch.split_once(')')?;
    let mut patterns = label.trim_start_matches([' ', '&', '(']).split('|');
    let is_word = |pattern: &str| !pattern.trim_ascii().contains([' ', ';', '(']);
    patterns.all(is_word).then_some(label.len() + 1)
}

/// Whether the word at `at` follows a flag such as `-c` or `-ec`, as the script of a shell does.
pub(crate) fn follows_script_flag(words: &[String], at: usize) -> bool {
    let flag = words[..at].last().and_then(|word| word.strip_prefix('-'));
    flag.is_some_and(|letters| letters.ends_with('c') && !letters.starts_with('-'))
}

/// A command that [`split`] refuses, with spaces for its quotes and the `#` in them. An apostrophe in a
/// here-document may have been paired with a later quote, and hide the commands between them.
pub(crate) fn without_quotes(command: &str) -> String {
    command.replace(['\'', '"', '\\', '#'], " ")
}

/// Masks the quotes and all quoted or escaped characters of a command that runs without a shell, so
/// that they are not mistaken for operators.
pub(crate) fn without_quoted(line: &str) -> String {
    mask(line, false)
}

/// Replaces each byte of quoted text by [`LITERAL`] or [`EXPANDED`], and of a comment by a space.
/// A quote that is never closed is an ordinary character, as in a here-document.
fn mask(line: &str, has_comments: bool) -> String {
    let (mut bare, mut rest) = (String::new(), line.chars());
    while let Some(next) = rest.next() {
        let mut after = rest.clone();
        let starts_word = || bare.is_empty() || bare.ends_with([' ', '\t', '\n', ';', '&', '|']);
        let filler = match next {
            '\'' if single(&mut after, &mut String::new()).is_ok() => LITERAL,
            '"' if double(&mut after, &mut String::new()).is_ok() => EXPANDED,
            '\\' if after.next() == Some('\n') => b' ',
            '\\' => LITERAL,
            '#' if has_comments && starts_word() => {
                let comment = rest.as_str();
                after = comment[comment.find('\n').unwrap_or(comment.len())..].chars();
                b' '
            }
            _ => {
                bare.push(next);
                continue;
            }
        };
        rest = after;
        let length = line.len() - rest.as_str().len() - bare.len();
        bare.extend(core::iter::repeat_n(char::from(filler), length));
    }
    bare
}

/// Stands for a byte in single quotes or after a backslash.
const LITERAL: u8 = b'\'';
/// Stands for a byte in double quotes, where the shell still substitutes commands.
const EXPANDED: u8 = b'"';

/// The error for an unclosed quote or escape. It does not quote the command, since a part of a
/// secret would not be recognised and hidden.
#[cold]
fn unterminated(what: &str) -> Error {
    Error::invalid(alloc::format!("unterminated {what} in the command"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_split_as_a_shell_would() {
        let line = "/bin/echo 'a b'  \"c \\\" \\d $e\" f\\ g '' h'i'\"j\" \\\n k";
        assert_eq!(
            split(line).unwrap(),
            ["/bin/echo", "a b", "c \" \\d $e", "f g", "", "hij", "k"]
        );
        assert_eq!(split(" \t\n").unwrap(), [""; 0]);
    }

    fn texts(line: &str) -> Vec<&str> {
        commands(line).iter().map(|command| command.text).collect()
    }

    #[test]
    fn a_line_is_split_at_operators_outside_of_quotes() {
        assert_eq!(
            texts("a 1; b && c || d | e &\n f"),
            ["a 1", "b", "c", "d", "e", "f"]
        );
        assert_eq!(
            texts("a 'ü;' \"b \\\" | c\" d\\;"),
            ["a 'ü;' \"b \\\" | c\" d\\;"]
        );
        assert_eq!(
            texts("a 2>&1 &>log; b \\\n c"),
            ["a 2>&1 &>log", "b \\\n c"]
        );
        assert_eq!(texts("cat <<E\nit's\nE\nb"), ["cat <<E", "it's", "E", "b"]);
    }

    #[test]
    fn comments_are_dropped() {
        assert_eq!(texts("# it's a; b\nc # don't; d\ne;#f"), ["c", "e"]);
        assert_eq!(texts("a b#c ${#d} '#e' ''#f"), ["a b#c ${#d} '#e' ''#f"]);
    }

    #[test]
    fn pipes_redirections_and_substitutions_are_noticed() {
        for (line, passes_output, substitutes) in [
            ("a '$(b) > `c`' || d", false, false),
            ("a \"|\" >&2", false, false),
            ("a | b", true, false),
            ("a >>b", true, false),
            ("a \"$(b)\"", false, true),
            ("a `b`", false, true),
        ] {
            let first = &commands(line)[0];
            let found = (first.passes_output(), first.substitutes());
            assert_eq!(found, (passes_output, substitutes), "{line}");
        }
    }

    #[test]
    fn what_does_not_end_is_refused() {
        for line in ["echo 'a", "echo \"a", "echo \"a\\", "echo a\\"] {
            assert!(split(line).is_err(), "{line}");
        }
    }
}
