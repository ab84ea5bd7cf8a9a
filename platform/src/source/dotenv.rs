//! The `.env` file: variables for the `Environ` root of templates.
//!
//! Comments, `export`, single and double quotes, and blanks around names and values are understood.
//! Nothing is expanded. A line that is not `NAME=value` is skipped, as in the reference, with a
//! warning.

use ccm_core::value::{NameMap, NameSet};
use ccm_core::{Error, Result};

use crate::remote::received;
use crate::trusted;

/// The content of a `.env` file.
#[derive(Debug, Default)]
pub struct Dotenv {
    /// Names and values in the order of the file; later ones win.
    pub variables: Vec<(String, String)>,
    /// Lines that were skipped: `.env:3: …`.
    pub warnings: Vec<String>,
    /// The names of the values in which a shell would expand an earlier variable.
    pub with_references: NameSet,
    /// The names of the values that are not UTF-8. They have U+FFFD for their invalid bytes.
    pub not_utf8: NameSet,
}

/// Maximum size of a `.env` file in bytes.
const LARGEST: u64 = 1 << 20;

/// Stands for invalid bytes in the text of the file. Unicode keeps this code point for internal use,
/// while U+FFFD may be meant.
const INVALID: &str = "\u{ffff}";

/// Reads `.env` in the working directory. The result is empty if the file does not exist. A file
/// that another user could have written is ignored with a warning.
///
/// # Errors
/// If the file cannot be read, is not a regular file, or is larger than 1 MiB.
pub fn read_here() -> Result<Dotenv> {
    let mut ignored = Vec::new();
    let text = text_here(&mut ignored)?.unwrap_or_default();
    let mut found = parse(".env", &text);
    found.warnings.extend(ignored.iter().map(Error::to_string));
    found.with_references = with_references(&text);
    Ok(found)
}

/// The text of the file that [`read_here`] reads. With `--host`, this is the file from the sending
/// machine.
///
/// # Errors
/// As [`read_here`].
pub fn text_here(warnings: &mut Vec<Error>) -> Result<Option<String>> {
    if received::request().is_some() {
        return Ok(received::file(".env").map(|file| file.text.clone()));
    }
    let bytes = trusted::read_here(".env", LARGEST, warnings)?;
    Ok(bytes.as_deref().map(decode))
}

fn decode(bytes: &[u8]) -> String {
    let parts = bytes.utf8_chunks().flat_map(|chunk| {
        let is_valid = chunk.invalid().is_empty();
        [chunk.valid(), if is_valid { "" } else { INVALID }]
    });
    parts.collect()
}

fn parse(path: &str, text: &str) -> Dotenv {
    let mut found = Dotenv::default();
    for (number, line) in lines(text).enumerate() {
        match entry(line) {
            Ok(variable) => found.variables.extend(variable),
            Err(complaint) => found
                .warnings
                .push(format!("{path}:{}: {complaint}", number + 1)),
        }
    }
    let mut seen = NameSet::default();
    for (name, value) in found.variables.iter_mut().rev() {
        if seen.insert(name.as_str().into()) && value.contains(INVALID) {
            found.not_utf8.add(name);
            *value = value.replace(INVALID, "\u{fffd}");
        }
    }
    found
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.trim_start_matches('\u{feff}').lines();
    lines.flat_map(|line| line.split('\r')).map(str::trim)
}

/// The variables whose final value has `$NAME` or `${NAME}` of an earlier line.
fn with_references(text: &str) -> NameSet {
    let mut refers = NameMap::<bool>::default();
    for line in lines(text).filter(|line| !line.starts_with('#')) {
        // An escaped dollar starts no reference.
        let line = line
            .replace("\\\\", "-")
            .replace("\\$", "-")
            .replace("$$", "-");
        let (Some((start, written)), Ok(variable)) = (line.split_once('='), entry(&line)) else {
            continue;
        };
        let Some((name, value)) = variable else {
            refers.or_default(start.split_whitespace().next_back().unwrap_or_default());
            continue;
        };
        let is_earlier = |rest: &str| {
            let is_end = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
            let name = rest.trim_start_matches('{').split(is_end).next();
            name.is_some_and(|name| refers.get(name).is_some())
        };
        let is_literal = written.trim_start().starts_with('\'');
        let has_reference = !is_literal && value.split('$').skip(1).any(is_earlier);
        refers.insert(name.into(), has_reference);
    }
    let found = refers.iter().filter(|(_, has_reference)| **has_reference);
    found.map(|(name, _)| name.clone()).collect()
}

/// The variable that a line sets. Empty lines and comments set none, and an empty value counts as
/// not set.
fn entry(line: &str) -> std::result::Result<Option<(String, String)>, &'static str> {
    if line.is_empty() || line.starts_with('#') {
        return Ok(None);
    }
    let line = match line.strip_prefix("export") {
        Some(rest) if rest.starts_with([' ', '\t']) => rest.trim_start(),
        _ => line,
    };
    let (name, value) = line.split_once('=').ok_or("expected NAME=value")?;
    let name = name.trim_end();
    let odd = |character: char| {
        character.is_whitespace() || character.is_control() || "\"'`$".contains(character)
    };
    if name.is_empty() || name.contains(odd) {
        return Err("the name before = has characters that are not allowed");
    }
    let value = match value.trim_start() {
        quoted if quoted.starts_with(['"', '\'']) => unquote(quoted)?,
        _ => match uncommented(value) {
            "" => return Ok(None),
            plain => plain.to_owned(),
        },
    };
    Ok(Some((name.to_owned(), value)))
}

/// A value without the comment, which starts at a `#` after a blank.
fn uncommented(value: &str) -> &str {
    let comment = value
        .match_indices('#')
        .find(|(at, _)| value[..*at].ends_with([' ', '\t']));
    value[..comment.map_or(value.len(), |(at, _)| at)].trim()
}

/// The value between quotes. A backslash escapes a character only between double quotes.
fn unquote(text: &str) -> std::result::Result<String, &'static str> {
    let mut characters = text.chars();
    let quote = characters.next().unwrap_or('"');
    let mut value = String::new();
    loop {
        match characters
            .next()
            .ok_or("the quote is not closed on this line")?
        {
            end if end == quote => break,
            '\\' if quote == '"' => match characters
                .next()
                .ok_or("the quote is not closed on this line")?
            {
                'n' => value.push('\n'),
                'r' => value.push('\r'),
                't' => value.push('\t'),
                itself @ ('"' | '\\' | '$' | '`') => value.push(itself),
                other => value.extend(['\\', other]),
            },
            character => value.push(character),
        }
    }
    let rest = characters.as_str().trim_start();
    if rest.is_empty() || rest.starts_with('#') {
        Ok(value)
    } else {
        Err("text follows the closing quote")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn one(line: &str) -> Option<(String, String)> {
        let mut found = parse(".env", line);
        assert_eq!(found.warnings, [""; 0]);
        found.variables.pop()
    }

    fn value(line: &str) -> String {
        one(line).unwrap().1
    }

    #[test]
    fn values_follow_the_usual_conventions() {
        assert_eq!(value("A=plain"), "plain");
        assert_eq!(value("  A = b c  "), "b c");
        assert_eq!(value("A=x=y"), "x=y");
        assert_eq!(value("A=\"two words\" # note"), "two words");
        assert_eq!(value("A='quoted $x \\n'"), "quoted $x \\n");
        assert_eq!(value(r#"A="a\"b\nc\d""#), "a\"b\nc\\d");
        assert_eq!(value("A=b # note"), "b");
        assert_eq!(value("A=#fff"), "#fff");
    }

    #[test]
    fn export_is_not_part_of_the_name() {
        assert_eq!(
            one("export BAZ=1"),
            Some(("BAZ".to_owned(), "1".to_owned()))
        );
        assert_eq!(
            one("exported=1"),
            Some(("exported".to_owned(), "1".to_owned()))
        );
    }

    #[test]
    fn comments_and_empty_values_set_no_variable() {
        assert_eq!(
            (one(""), one("  # A=no"), one("A= # no")),
            (None, None, None)
        );
        assert_eq!(value("A=''"), "");
    }

    #[test]
    fn invalid_lines_are_skipped_with_a_warning() {
        let found = parse(".env", "A=1\r\nno sense\n\nB=\"open\n");
        assert_eq!(found.variables, [("A".to_owned(), "1".to_owned())]);
        assert_eq!(found.warnings.len(), 2);
        assert!(
            found.warnings[1].starts_with(".env:4: the quote"),
            "{:?}",
            found.warnings
        );
    }
}
