//! Refuses an edit that would define a name of a TOML file twice, or inside an array.
//!
//! The editor compares names as they are written. To TOML, `a.b`, `"a".'b'` and `b` below `[a]` are
//! the same name. `"a.b"` is another one, so beside it a new `a.b` has probably lost its quotes.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::quoting::toml::{split_key, track_brackets};
use crate::error::Result;
use crate::resource::types::file::values::fault;
use crate::value::NameMap;

/// What has defined a name.
#[derive(Clone, Copy)]
enum Defined {
    Value,
    /// The `a` of `a.b = 1`.
    DottedKey,
    Header,
    /// `[[a]]`, with the number of its latest line. Each such header has its own keys.
    Array(usize),
    /// The `a` of `[a.b]`, which can still get its own header.
    Parent,
}

/// The names so far. Each is a path whose parts begin with a line break.
#[derive(Default)]
struct Names {
    kinds: NameMap<Defined>,
    /// The first path for each name with dots in the place of the line breaks.
    spellings: NameMap<Option<String>>,
}

/// # Errors
/// If a name of `new` is repeated or misplaced, and `old` has no such name.
pub(super) fn require_unique(old: &[u8], new: &[u8]) -> Result<()> {
    match check(new) {
        Err(error) if check(old).is_ok() => Err(error),
        _ => Ok(()),
    }
}

fn check(file: &[u8]) -> Result<()> {
    let (mut names, mut table) = (Names::default(), String::new());
    let (mut is_in_string, mut open) = (false, Vec::new());
    for (number, line) in String::from_utf8_lossy(file).lines().enumerate() {
        if !is_in_string {
            match (statement(line.trim(), number), open.last()) {
                (Some((Defined::Value, parts)), None) => {
                    define(&mut names, table.clone(), &parts, Defined::Value)?;
                }
                (Some((header, parts)), None) => {
                    table = define(&mut names, String::new(), &parts, header)?;
                }
                (Some((Defined::Value, parts)), Some('[')) => {
                    return Err(fault(&parts.join("."), IN_ARRAY));
                }
                _ => {}
            }
            track_brackets(line, &mut open);
        }
        let mut triples = ["'''", "\"\"\""].into_iter();
        if let Some(quotes) = triples.find(|quotes| line.matches(quotes).count() == 1) {
            if is_in_string && let Some((_, after)) = line.rsplit_once(quotes) {
                track_brackets(after, &mut open);
            }
            is_in_string = !is_in_string;
        }
    }
    Ok(())
}

/// The names in a line that the editor may not recognise: those of a header, and of a key with dots
/// or quotes.
pub(super) fn hidden_names(line: &str) -> Vec<&str> {
    let (_, parts) = statement(line.trim(), 0).unzip();
    let is_plain = |parts: &[&str]| parts.len() == 1 && line.trim().starts_with(parts[0]);
    parts.filter(|parts| !is_plain(parts)).unwrap_or_default()
}

/// What a line defines, and the parts of its name.
fn statement(line: &str, number: usize) -> Option<(Defined, Vec<&str>)> {
    let name = line.trim_start_matches('[');
    let (parts, rest) = split_key(name.trim_start())?;
    let end = rest.split('#').next()?.trim_end();
    let kind = match (line.len() - name.len(), end) {
        (0, _) if rest.starts_with('=') => Defined::Value,
        (1, "]") => Defined::Header,
        (2, "]]") => Defined::Array(number),
        _ => return None,
    };
    Some((kind, parts))
}

/// Adds a name below `path`, and returns its whole path. Fails if TOML forbids that.
fn define(names: &mut Names, mut path: String, parts: &[&str], kind: Defined) -> Result<String> {
    use Defined::{Array, DottedKey, Header, Parent, Value};
    let above = if matches!(kind, Value) {
        DottedKey
    } else {
        Parent
    };
    for (index, part) in parts.iter().enumerate() {
        path.extend(["\n", part]);
        let new = if index + 1 == parts.len() {
            kind
        } else {
            above
        };
        let defined = match (names.kinds.get(&path).copied(), new) {
            (None, _)
            | (Some(Parent), Header | DottedKey)
            | (Some(DottedKey), DottedKey)
            | (Some(Array(_)), Array(_)) => new,
            (Some(old @ (DottedKey | Header | Array(_) | Parent)), Parent) => old,
            _ => return Err(fault(&parts.join("."), TWICE)),
        };
        names.kinds.insert(path.as_str().into(), defined);
        let spelling = names.spellings.or_default(&path.replace('\n', "."));
        if *spelling.get_or_insert_with(|| path.clone()) != path {
            return Err(fault(&parts.join("."), DOTS));
        }
        if let Array(line) = defined {
            path += &format!("\r{line}");
        }
    }
    Ok(path)
}

const IN_ARRAY: &str = "would be added inside a nested TOML array: use `line` with `before`";
const DOTS: &str = "differs only by its quotes from a name of the file, and dots outside of quotes \
     make nested tables: write the name as the file does, as in '\"a.b\"'";
const TWICE: &str = "would be defined twice, which TOML forbids: write the name as the file does, \
     or use `line` for an inline table or an array of tables";
