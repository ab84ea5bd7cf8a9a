//! Parses a file of OpenWrt's configuration into statements, and finds its sections.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;
use core::fmt;
use core::slice::Iter;

use super::conditions::terms;
use crate::error::{Error, Result};
use crate::value::{NameMap, Text};

/// A parsed file. Its statements together have all its bytes.
#[derive(Default)]
pub(crate) struct Config {
    pub(super) statements: Vec<Statement>,
    pub(crate) sections: Vec<Section>,
    by_name: NameMap<usize>,
    by_kind: NameMap<Vec<usize>>,
    /// The sections for each [`Selector::ByOption`].
    by_option: OnceCell<NameMap<Vec<usize>>>,
}

/// A statement, a comment or an empty line.
pub(super) struct Statement {
    /// The text in the file, with the line end or `;` after it.
    pub(super) text: Vec<u8>,
    /// The words without their quotes.
    pub(super) words: Vec<String>,
}

/// A section. One with a name can have several parts in the file.
#[derive(Default)]
pub(crate) struct Section {
    /// Its position among the sections of the file.
    pub(crate) index: usize,
    pub(crate) kind: String,
    pub(crate) name: Text,
    /// Whether its name is one that `uci` has made up.
    pub(crate) is_unnamed: bool,
    /// The positions of all its statements.
    pub(super) statements: Vec<usize>,
    options: NameMap<Vec<usize>>,
}

/// How a section is found.
#[derive(Clone, Copy)]
pub(crate) enum Selector<'a> {
    /// `lan`
    Named(&'a str),
    /// `@system[0]`: a type and a number. -1 is the last one.
    Numbered(&'a str, i32),
    /// `@rule[name=Allow-Ping]`: a type, an option and its value.
    ByOption(&'a str, &'a str, &'a str),
    /// `@forwarding[src=guest,dest=lan]`: a type, and the text between the outer brackets.
    ByOptions(&'a str, &'a str),
}

impl Config {
    pub(crate) fn parse(mut text: &[u8]) -> Result<Self> {
        let mut config = Self::default();
        let mut current = None;
        while !text.is_empty() {
            let mut bytes = text.iter();
            let words = words(&mut bytes)?;
            let (own, rest) = text.split_at(text.len() - bytes.len());
            let statement = Statement {
                text: own.into(),
                words,
            };
            if statement.keyword() == "config" {
                current = Some(config.open(statement.word(1), statement.word(2)));
            }
            if let Some(section) = current.and_then(|at| config.sections.get_mut(at)) {
                let at = config.statements.len();
                section.statements.push(at);
                if statement.is_setting() {
                    section.options.or_default(statement.word(1)).push(at);
                }
            }
            config.statements.push(statement);
            text = rest;
        }
        Ok(config)
    }

    /// Begins or continues a section, and returns its position.
    fn open(&mut self, kind: &str, name: &str) -> usize {
        if let Some(known) = self.by_name.get(name) {
            return *known;
        }
        let (at, is_unnamed) = (self.sections.len(), name.is_empty());
        let name: Text = if is_unnamed {
            generated_name(kind, at).into()
        } else {
            name.into()
        };
        self.by_name.insert(name.clone(), at);
        self.by_kind.or_default(kind).push(at);
        self.sections.push(Section {
            index: at,
            kind: kind.into(),
            name,
            is_unnamed,
            ..Section::default()
        });
        at
    }

    /// The first section that a selector finds.
    pub(crate) fn find(&self, selector: Selector<'_>) -> Option<&Section> {
        self.find_all(selector).next()
    }

    /// The sections that a selector finds. Only an option can find several.
    pub(crate) fn find_all<'c>(
        &'c self,
        selector: Selector<'_>,
    ) -> impl Iterator<Item = &'c Section> + use<'c> {
        // The positions of the sections that meet each condition, in ascending order.
        let mut met: Vec<&[usize]> = Vec::new();
        let found = match selector {
            Selector::Named(name) => self.by_name.get(name).map(core::slice::from_ref),
            Selector::Numbered(kind, number) => self.by_kind.get(kind).and_then(|all| {
                let start = if number < 0 { all.len() } else { 0 };
                let at = start.checked_add_signed(number as isize)?;
                all.get(at..=at)
            }),
            Selector::ByOption(kind, ..) | Selector::ByOptions(kind, _) => {
                let index = self.by_option.get_or_init(|| self.index_options());
                for (option, value) in selector.conditions() {
                    let one = Selector::ByOption(kind, option, value);
                    met.push(index.get(&format!("{one}")).map_or(&[], Vec::as_slice));
                }
                met.iter().copied().min_by_key(|all| all.len())
            }
        };
        found
            .into_iter()
            .flatten()
            .filter(move |at| met.iter().all(|all| all.binary_search(at).is_ok()))
            .filter_map(|at| self.sections.get(*at))
    }

    fn index_options(&self) -> NameMap<Vec<usize>> {
        let mut index = NameMap::<Vec<usize>>::default();
        for (at, section) in self.sections.iter().enumerate() {
            for option in section.options() {
                let values = self.values(section, option).into_iter();
                for value in values.flat_map(|value| terms(option, value)) {
                    let selector = Selector::ByOption(&section.kind, option, value);
                    let found = index.or_default(&format!("{selector}"));
                    if found.last() != Some(&at) {
                        found.push(at);
                    }
                }
            }
        }
        index
    }

    /// The statements of an option: `option` or `list`, and the value.
    pub(crate) fn settings(&self, section: &Section, option: &str) -> Vec<(&str, &str)> {
        let all = section
            .positions(option)
            .iter()
            .filter_map(|at| self.statements.get(*at));
        let all = all.map(|statement| (statement.keyword(), statement.word(2)));
        // `uci` skips an empty option, and drops it at the next commit.
        all.filter(|setting| *setting != ("option", "")).collect()
    }

    /// The values that `uci` reads: `option` replaces those before it, and `list` adds one.
    pub(crate) fn values(&self, section: &Section, option: &str) -> Vec<&str> {
        let all = self.settings(section, option);
        let first = all.iter().rposition(|(keyword, _)| *keyword == "option");
        let counted = all.iter().skip(first.unwrap_or(0));
        counted.map(|(_, value)| *value).collect()
    }

    /// The value of an option. The last statement counts.
    pub(crate) fn value(&self, section: &Section, option: &str) -> Option<&str> {
        self.settings(section, option).pop().map(|(_, value)| value)
    }
}

impl Section {
    /// The names of its options.
    pub(crate) fn options(&self) -> impl Iterator<Item = &Text> {
        self.options.iter().map(|(name, _)| name)
    }

    /// The positions of the statements of an option.
    pub(super) fn positions(&self, option: &str) -> &[usize] {
        self.options.get(option).map_or(&[], Vec::as_slice)
    }
}

impl Statement {
    /// A word; empty if the statement has fewer.
    pub(super) fn word(&self, at: usize) -> &str {
        self.words.get(at).map_or("", |word| word)
    }

    /// The first word. In the file, its first letter is enough.
    pub(super) fn keyword(&self) -> &str {
        match self.word(0) {
            "c" => "config",
            "o" => "option",
            "l" => "list",
            word => word,
        }
    }

    pub(super) fn is_setting(&self) -> bool {
        matches!(self.keyword(), "option" | "list")
    }
}

impl fmt::Display for Selector<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Named(name) => f.write_str(name),
            Self::Numbered(kind, number) => write!(f, "@{kind}[{number}]"),
            Self::ByOption(kind, option, value) => write!(f, "@{kind}[{option}={value}]"),
            Self::ByOptions(kind, conditions) => write!(f, "@{kind}[{conditions}]"),
        }
    }
}

/// The name that `uci` shows for a section without one: its number and the djb2 hash of its type.
fn generated_name(kind: &str, at: usize) -> String {
    let add = |hash: u16, byte: u8| hash.wrapping_mul(33).wrapping_add(byte.into());
    format!("cfg{:02x}{:04x}", at + 1, kind.bytes().fold(5381, add))
}

/// Reads one statement as OpenWrt does. Quotes can span lines, and `#` starts a comment.
fn words(bytes: &mut Iter<'_, u8>) -> Result<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<Vec<u8>> = None;
    let mut quote = None;
    let mut is_bare = false;
    let text = |word: Vec<u8>| String::from_utf8_lossy(&word).into_owned();
    while let Some(&byte) = bytes.next() {
        match (quote, byte) {
            (Some(end), _) if byte == end => quote = None,
            (None, b'\'' | b'"') => {
                quote = Some(byte);
                word.get_or_insert_default();
            }
            // A backslash before the line end continues the line.
            (None | Some(b'"'), b'\\') => {
                if let Some(escaped) = bytes.next().filter(|next| **next != b'\n') {
                    word.get_or_insert_default().push(*escaped);
                }
            }
            // OpenWrt also ignores the rest of a line after a `;` that touches a bare word.
            (None, b'#' | b';') if byte == b'#' || is_bare => {
                bytes.find(|next| **next == b'\n');
                break;
            }
            (None, b'\n' | b';') => break,
            (None, _) if byte.is_ascii_whitespace() => words.extend(word.take().map(text)),
            _ => word.get_or_insert_default().push(byte),
        }
        is_bare = word.is_some() && !matches!(byte, b'\'' | b'"');
    }
    if quote.is_some() {
        return Err(Error::invalid("a quote in the file is not closed"));
    }
    words.extend(word.map(text));
    Ok(words)
}
