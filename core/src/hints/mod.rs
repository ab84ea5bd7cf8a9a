//! Hints for the words of Ansible, Puppet, Salt, pyinfra and cloud-init. Errors suggest what to
//! write instead; ccm never accepts these words.
//!
//! Each table is a text file with rows of `SCOPES | WORDS | ADVICE`. Scopes and words may have a
//! `*`, and the first matching row wins. The advice is one word of ccm, or a sentence.
//!
//! | table | scope | word |
//! |---|---|---|
//! | `properties.txt` | a type | an unknown property |
//! | `values.txt` | `TYPE.PROPERTY` | a refused value, or its kind, such as `<list>` |
//! | `names.txt` | `type`, `provider`, `section`, `fact`, or `name` in an expression | an unknown name |
//!
//! In a sentence, put properties in backticks, and other types after "the type":
//! `tests/engine/hints.rs` then checks that they exist.

use alloc::format;
use alloc::string::String;

use crate::parts;
use crate::text::nearest::is_one_edit;
use crate::text::wildcard::matches;

/// A table of hints.
pub(crate) struct Table(&'static str);

pub(crate) static PROPERTIES: Table = Table(include_str!("properties.txt"));
pub(crate) static VALUES: Table = Table(include_str!("values.txt"));
pub(crate) static NAMES: Table = Table(include_str!("names.txt"));

impl Table {
    /// The advice for `word` in `scope`.
    pub(crate) fn advice(&self, scope: &str, word: &str) -> Option<&'static str> {
        self.find(word, &|scopes, _| is_listed(scopes, scope))
    }

    /// The one of `known` that replaces `word`, in any scope.
    pub(crate) fn counterpart(&self, word: &str, known: &[&str]) -> Option<&'static str> {
        self.find(word, &|_, advice| known.contains(&advice))
    }

    /// The advice of the first row for `word` whose scopes and advice pass `fits`.
    fn find(&self, word: &str, fits: &dyn Fn(&str, &str) -> bool) -> Option<&'static str> {
        if !parts::HAS_HINTS || word.len() > LONGEST {
            return None;
        }
        let word = word.to_ascii_lowercase();
        self.0.lines().find_map(|row| {
            let (scopes, rest) = row.split_once('|')?;
            let (words, advice) = rest.split_once('|')?;
            let advice = advice.trim();
            (fits(scopes, advice) && is_listed(words, &word)).then_some(advice)
        })
    }
}

fn is_listed(patterns: &str, word: &str) -> bool {
    let mut patterns = patterns.split_whitespace();
    patterns.any(|pattern| matches(pattern, word))
}

/// Whether advice is a sentence, and not one word.
pub(crate) fn is_sentence(advice: &str) -> bool {
    advice.contains(' ')
}

/// Formats advice for the end of an error message. Empty without advice.
pub(crate) fn suffix(advice: Option<&str>) -> String {
    match advice {
        Some(sentence) if is_sentence(sentence) => format!("; {sentence}"),
        Some(word) => format!("; write {word}"),
        None => String::new(),
    }
}

/// As [`suffix`], but without advice this suggests the one of `known` that is a single edit from
/// `word`. Two edits often give another word, such as `force` for `source`.
pub(crate) fn or_near_miss(advice: Option<&str>, word: &str, known: &[&str]) -> String {
    match known.iter().find(|name| is_one_edit(word, name)) {
        Some(near) if advice.is_none() => format!(", did you mean {near}?"),
        _ => suffix(advice),
    }
}

fn types() -> impl Iterator<Item = &'static str> {
    parts::TYPES.split(' ').chain(parts::ALWAYS.split(' '))
}

/// Whether ccm has a resource type of this name.
pub(crate) fn is_type(name: &str) -> bool {
    types().any(|kind| kind == name)
}

/// The end of the error about an unknown type. Empty if nothing matches, or the type exists.
pub(crate) fn of_type(name: &str) -> String {
    if is_type(name) {
        return String::new();
    }
    // Ansible and pyinfra put a collection before the type, and Salt puts a state after it.
    let short = match name.rsplit_once('.') {
        Some((start, end)) if start.contains('.') || matches!(start, "files" | "server") => end,
        _ => name,
    };
    let stem = short.split('.').next().unwrap_or(short);
    let advice = NAMES.advice("type", short);
    let near = types().find(|kind| is_one_edit(stem, kind));
    let advice = advice.or(is_type(stem).then_some(stem));
    or_near_miss(advice, stem, near.as_slice())
}

/// The property that the value in `NAME: VALUE` most likely means.
pub(crate) fn main_property(kind: &str) -> &'static str {
    match kind {
        "sysctl" | "uci" => "value",
        "exec" | "cron" => "command",
        "link" => "target",
        "line" => "line",
        _ => "ensure",
    }
}

/// The hint for an unknown variable or function in an expression.
pub(crate) fn of_name(name: &str) -> Option<String> {
    match fact(name) {
        Some(path @ ("host.info.platform" | "host.info.platformFamily")) => {
            Some(format!("write Facts.{path}, which is in lower case"))
        }
        Some(path) => Some(format!("for the fact write Facts.{path}")),
        None => NAMES.advice("name", name).map(String::from),
    }
}

/// The path of the fact that another tool calls `name`.
pub(crate) fn fact(name: &str) -> Option<&'static str> {
    NAMES.advice("fact", name.strip_prefix("ansible_").unwrap_or(name))
}

/// The maximum length of a word that is looked up.
const LONGEST: usize = 64;
