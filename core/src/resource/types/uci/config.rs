//! The files of OpenWrt's configuration.
//!
//! ```text
//! config interface 'lan'
//!         option ipaddr '192.168.7.1'
//!         list dns '192.168.7.1'
//! ```
//!
//! A file is changed statement by statement, so that comments and the order of everything else
//! stay.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::str::Chars;

use crate::error::{Error, Result};

/// A change of an option or a section.
pub(super) struct Change<'a> {
    /// The name of the section, or its type and number: `@system[0]`.
    pub(super) section: &'a str,
    /// The name of the option. `None` for the section itself.
    pub(super) option: Option<&'a str>,
    pub(super) wanted: Wanted<'a>,
}

/// What must be there.
pub(super) enum Wanted<'a> {
    Nothing,
    Option(String),
    List(Vec<String>),
    /// A section of this type.
    Section(&'a str),
}

impl Change<'_> {
    /// The changed text; `None` if it is right.
    ///
    /// # Errors
    /// When the section of an option does not exist, or the section has another type.
    pub(super) fn apply(&self, text: &[u8]) -> Result<Option<Vec<u8>>> {
        let text = core::str::from_utf8(text);
        let text = text.map_err(|_| Error::invalid("the file is not UTF-8"))?;
        let mut file = parse(text)?;
        let section = self.find(&file);
        let head = section.first().and_then(|at| file.get(*at));
        match (&self.wanted, head, self.option) {
            (Wanted::Nothing, None, _) => {}
            (Wanted::Nothing, Some(_), None) => remove(&mut file, &section),
            (Wanted::Section(kind), Some(head), _) if head.word(1) == *kind => {}
            (Wanted::Section(kind), Some(head), _) => {
                let found = head.word(1);
                let text = format!("section {} has the type {found}, not {kind}", self.section);
                return Err(Error::invalid(text));
            }
            (Wanted::Section(kind), None, _) => {
                let old = text.trim_end_matches('\n');
                let gap = if old.is_empty() { "" } else { "\n\n" };
                let new = format!("{old}{gap}config {kind} {}\n", quote(self.section));
                return Ok(Some(new.into_bytes()));
            }
            (_, None, _) => {
                let missing = format!("section {}", self.section);
                let text = format!("{missing} does not exist: a `uci` with `kind` makes it");
                return Err(Error::invalid(text).with_missing(&missing));
            }
            (_, Some(_), option) => self.set(&mut file, &section, option.unwrap_or_default()),
        }
        let new: String = file.iter().map(|statement| &*statement.text).collect();
        Ok((new != text).then(|| new.into_bytes()))
    }

    /// The positions of all statements of the section. A section with a name can have several
    /// parts.
    fn find(&self, file: &[Statement]) -> Vec<usize> {
        let numbered = self.numbered(file);
        let name = numbered.map_or(self.section, |(_, head)| head.word(2));
        let mut is_inside = false;
        let found = file.iter().enumerate().filter(|(at, statement)| {
            if statement.word(0) == "config" {
                let has_name = !name.is_empty() && statement.word(2) == name;
                is_inside = has_name || numbered.is_some_and(|(start, _)| start == *at);
            }
            is_inside
        });
        found.map(|(at, _)| at).collect()
    }

    /// The start of a section that is given as `@type[number]`. -1 is the last one.
    fn numbered<'f>(&self, file: &'f [Statement]) -> Option<(usize, &'f Statement)> {
        let place = self.section.strip_prefix('@')?.strip_suffix(']')?;
        let (kind, number) = place.split_once('[')?;
        let all = file.iter().enumerate();
        let mut heads = all.filter(|(_, it)| it.word(0) == "config" && it.word(1) == kind);
        match number.strip_prefix('-') {
            Some(back) => heads.nth_back(back.parse::<usize>().ok()?.checked_sub(1)?),
            None => heads.nth(number.parse().ok()?),
        }
    }

    /// Replaces the statements of an option by the wanted ones, which take the place of the first.
    fn set(&self, file: &mut [Statement], section: &[usize], option: &str) {
        let new: Vec<(&str, &str)> = match &self.wanted {
            Wanted::Option(value) => [("option", &**value)].into(),
            Wanted::List(values) => values.iter().map(|value| ("list", &**value)).collect(),
            Wanted::Nothing | Wanted::Section(_) => Vec::new(),
        };
        let mut section = section.iter().filter_map(|at| Some((*at, file.get(*at)?)));
        let (places, old): (Vec<usize>, Vec<_>) = section
            .clone()
            .filter(|(_, it)| matches!(it.word(0), "option" | "list") && it.word(1) == option)
            .map(|(at, it)| (at, (it.word(0), it.word(2))))
            .unzip();
        if old == new {
            return;
        }
        let last = section
            .rfind(|(_, it)| !it.words.is_empty())
            .map(|(at, _)| at);
        remove(file, &places);
        let place = places.first().copied().or(last);
        if let Some(Statement { text, .. }) = place.and_then(|at| file.get_mut(at)) {
            end_line(text);
            for (keyword, value) in new {
                text.push_str(&format!("\t{keyword} {option} {}\n", quote(value)));
            }
        }
    }
}

/// A statement, a comment or an empty line.
#[derive(Default)]
struct Statement {
    /// The text in the file, with the line end or `;` after it.
    text: String,
    /// The words without their quotes.
    words: Vec<String>,
}

impl Statement {
    /// A word; empty if the statement has fewer.
    fn word(&self, at: usize) -> &str {
        self.words.get(at).map_or("", |word| word)
    }
}

fn remove(file: &mut [Statement], places: &[usize]) {
    for at in places {
        file.get_mut(*at).map(core::mem::take);
        if let Some(before) = at.checked_sub(1).and_then(|at| file.get_mut(at)) {
            end_line(&mut before.text);
        }
    }
}

/// Makes a statement the last one of its line. OpenWrt refuses a `;` with nothing after it.
fn end_line(text: &mut String) {
    if !text.is_empty() && !text.ends_with('\n') {
        *text = format!("{}\n", text.trim_end_matches(';'));
    }
}

fn parse(mut text: &str) -> Result<Vec<Statement>> {
    let mut file = Vec::new();
    while !text.is_empty() {
        let mut letters = text.chars();
        let words = words(&mut letters)?;
        let (own, rest) = text.split_at(text.len() - letters.as_str().len());
        file.push(Statement {
            text: own.into(),
            words,
        });
        text = rest;
    }
    Ok(file)
}

/// Reads one statement as OpenWrt does. Quotes can span lines, and `#` starts a comment.
fn words(letters: &mut Chars<'_>) -> Result<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    let mut is_bare = false;
    while let Some(letter) = letters.next() {
        match (quote, letter) {
            (Some(end), _) if letter == end => quote = None,
            (None, '\'' | '"') => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            // A backslash before the line end continues the line.
            (None | Some('"'), '\\') => {
                if let Some(escaped) = letters.next().filter(|next| *next != '\n') {
                    word.get_or_insert_default().push(escaped);
                }
            }
            // OpenWrt also ignores the rest of a line after a `;` that touches a bare word.
            (None, '#' | ';') if letter == '#' || is_bare => {
                letters.find(|next| *next == '\n');
                break;
            }
            (None, '\n' | ';') => break,
            (None, _) if letter.is_ascii_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
        is_bare = word.is_some() && !matches!(letter, '\'' | '"');
    }
    if quote.is_some() {
        return Err(Error::invalid("a quote in the file is not closed"));
    }
    words.extend(word);
    Ok(words)
}

/// In single quotes nothing has a meaning, except for the quote itself.
fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NETWORK: &str = "# mine\nconfig interface 'lan'\n\toption proto static\n\toption ipaddr \"10.0.0.1\"\n\tlist dns '1'\n\tlist dns '2'\n\nconfig route\n\toption target 'a'\nconfig route\n";

    /// Applies a change twice; the second time there must be nothing to do.
    fn changed(section: &str, option: Option<&str>, wanted: Wanted<'_>) -> String {
        let change = Change {
            section,
            option,
            wanted,
        };
        let new = change.apply(NETWORK.as_bytes()).unwrap();
        let new = new.unwrap_or_else(|| NETWORK.into());
        assert_eq!(change.apply(&new).unwrap(), None);
        String::from_utf8(new).unwrap()
    }

    #[test]
    fn an_option_is_changed_in_its_place() {
        let address = Wanted::Option("it's".into());
        let new = changed("lan", Some("ipaddr"), address);
        assert_eq!(new, NETWORK.replace("\"10.0.0.1\"", "'it'\\''s'"));
        let same = Wanted::Option("static".into());
        assert_eq!(changed("lan", Some("proto"), same), NETWORK);
    }

    #[test]
    fn a_new_option_comes_last_in_its_section() {
        let new = changed("lan", Some("mtu"), Wanted::Option("9".into()));
        assert!(
            new.contains("'2'\n\toption mtu '9'\n\nconfig route"),
            "{new}"
        );
        let new = changed("@route[-1]", Some("target"), Wanted::Option("b".into()));
        assert!(
            new.ends_with("config route\n\toption target 'b'\n"),
            "{new}"
        );
    }

    #[test]
    fn a_list_is_replaced_as_a_whole() {
        let new = changed("lan", Some("dns"), Wanted::List(["3".into()].into()));
        assert_eq!(
            new,
            NETWORK.replace("list dns '1'\n\tlist dns '2'", "list dns '3'")
        );
        let new = changed("lan", Some("dns"), Wanted::Nothing);
        assert!(!new.contains("dns"));
    }

    #[test]
    fn sections_come_and_go() {
        let new = changed("guest", None, Wanted::Section("interface"));
        assert!(new.ends_with("\nconfig interface 'guest'\n"), "{new}");
        let new = changed("lan", None, Wanted::Nothing);
        assert!(new.starts_with("# mine\nconfig route\n"), "{new}");
    }

    #[test]
    fn a_statement_is_not_always_a_line() {
        let change = Change {
            section: "s",
            option: Some("a"),
            wanted: Wanted::Option("1".into()),
        };
        for (old, new) in [
            ("option a 'x\nconfig y'\n", Some("\toption a '1'\n")),
            (
                "option a '0'; option b '2'\n",
                Some("\toption a '1'\n option b '2'\n"),
            ),
            (
                "option a 1\nconfig t s\noption a 2\n",
                Some("\toption a '1'\nconfig t s\n"),
            ),
            (
                "option b '2'; option a '0'\n",
                Some("option b '2'\n\toption a '1'\n"),
            ),
            ("option a x;y\n", Some("\toption a '1'\n")),
            ("option b 2", Some("option b 2\n\toption a '1'\n")),
            ("option a '1' # it's\r\n", None),
        ] {
            let file = |rest| format!("config t s\n{rest}").into_bytes();
            assert_eq!(change.apply(&file(old)).unwrap(), new.map(file), "{old}");
        }
    }
}
