//! Changes members of a JSON file, and keeps all other bytes.
//!
//! The reader of [`crate::value::json`] checks the syntax first, so the scanning here only has to
//! find where things end. Objects are merged key by key; all other values are replaced.
//! `places` finds the members without scanning, in a file that many resources share.
//!
//! Equivalent values such as `1.50` and `1.5` are not a change. Numbers are written as typed, and
//! rejected if that is invalid JSON, such as `0644`. Setting a missing key to null creates no
//! parent objects; in a list, null is an ordinary value. For a duplicate key, the last occurrence
//! is updated, and null removes all of them.

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

use super::index::{Index, Splice, spliced};
use super::settings::{Edit, line_end};
use super::values::{Setting, fault, unreadable};
use crate::error::Result;
use crate::resource::Purpose;
use crate::value::{NameMap, Text, Value, json, show};

pub(super) mod places;

/// Rejects values that cannot be written as JSON.
pub(super) fn check(members: &[(Text, Setting)]) -> Result<()> {
    members
        .iter()
        .try_for_each(|(key, value)| check_value(key, value, 1))
}

fn check_value(key: &str, value: &Setting, depth: u8) -> Result<()> {
    match value {
        Setting::Scalar(Value::Int(_) | Value::Float(_), text) if !json::is_valid(text) => {
            let problem = "has a number that is not valid in JSON, such as 0644, 0x1F or .5: \
                           write it in decimal, or quote it to make it a string";
            Err(fault(key, problem))
        }
        Setting::List(_) | Setting::Map(_) if depth >= json::DEPTH => {
            Err(fault(key, &format!("is nested deeper than {depth} levels")))
        }
        Setting::List(items) => items
            .iter()
            .try_for_each(|item| check_value(key, item, depth + 1)),
        Setting::Map(members) => members
            .iter()
            .try_for_each(|(key, value)| check_value(key, value, depth + 1)),
        Setting::Null | Setting::Scalar(..) | Setting::Template(_) => Ok(()),
    }
}

/// Returns the path and the desired value of each key.
pub(super) fn claims(edit: Edit<'_>) -> Vec<(String, String)> {
    let mut keys = Vec::new();
    add_claims("", edit.members, edit.removes, &mut keys);
    keys
}

/// Flattens nested JSON settings into `keys`. Path components are joined with NUL, since names can
/// contain dots.
fn add_claims(
    above: &str,
    members: &[(Text, Setting)],
    removes: bool,
    keys: &mut Vec<(String, String)>,
) {
    for (name, setting) in members {
        let key = [above, name].concat();
        match setting {
            Setting::Map(inner) => {
                if !removes {
                    keys.push((key.clone(), "{}".into()));
                }
                add_claims(&(key + "\0"), inner, removes, keys);
            }
            _ if removes || matches!(setting, Setting::Null) => keys.push((key, String::new())),
            _ => {
                let value = setting.to_value(Purpose::Event);
                keys.push((key, format!("={}", show::text(&value))));
            }
        }
    }
}

/// Applies `edit` to a JSON file and returns the new content. An empty file is treated as an empty
/// object.
///
/// # Errors
/// The file is not a JSON object.
pub(super) fn put(file: &[u8], edit: Edit<'_>) -> Result<Vec<u8>> {
    if skip_space(file, 0) == file.len() {
        let empty = ["{}", line_end(file)].concat().into_bytes();
        let new = put(&empty, edit)?;
        return Ok(if new == empty { file.into() } else { new });
    }
    require_object(file, edit.path)?;
    Ok(spliced(file, &splices(file, None, edit)))
}

/// Computes the splices that apply `edit` to a JSON object.
pub(super) fn splices(file: &[u8], index: Option<&Index>, edit: Edit<'_>) -> Vec<Splice> {
    let mut editor = Editor {
        file,
        index,
        removes: edit.removes,
        at: skip_space(file, 0),
        depth: 0,
        splices: Vec::new(),
    };
    let style = Style {
        line: Some(line_end(file).into()),
        unit: "  ",
        colon: ": ",
        space: " ",
    };
    editor.object(editor.at..file.trim_ascii_end().len(), edit.members, &style);
    editor
        .splices
        .retain(|it| file[it.range.clone()] != it.text);
    editor.splices
}

fn require_object(file: &[u8], path: &str) -> Result<()> {
    if let Some((at, mut problem)) = json::first_fault(&readable(file)) {
        if matches!(file.get(at), Some(b'/' | b'#')) {
            problem.push_str(" (JSON has no comments)");
        }
        return Err(unreadable(path, file, at, &problem));
    }
    let start = skip_space(file, 0);
    if file.get(start) != Some(&b'{') {
        let problem = "expected an object, which starts with {";
        return Err(unreadable(path, file, start, problem));
    }
    Ok(())
}

/// Decodes a quoted JSON key.
fn name_of(key: &[u8]) -> Value {
    json::parse(&readable(key)).unwrap_or_default()
}

/// The file as text with the same offsets. Bytes that are not UTF-8 become DEL.
fn readable(file: &[u8]) -> String {
    let mut text = String::with_capacity(file.len());
    for chunk in file.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|_| '\x7f'));
    }
    text
}

/// The formatting used at one position in the file.
#[derive(Clone)]
struct Style<'a> {
    /// The line end and the indentation before a member; `None` if members share a line.
    line: Option<String>,
    /// One level of indentation.
    unit: &'a str,
    /// What is between a key and its value.
    colon: &'a str,
    /// What follows a comma if members share a line.
    space: &'a str,
}

impl Style<'_> {
    fn deeper(&self) -> Self {
        Self {
            line: self.line.as_ref().map(|line| [line, self.unit].concat()),
            ..*self
        }
    }

    /// The whitespace after an opening bracket or a comma, or before a closing bracket.
    fn gap(&self, after_comma: bool) -> &str {
        let in_line = if after_comma { self.space } else { "" };
        self.line.as_deref().unwrap_or(in_line)
    }
}

/// An object member in the file. When an index is used, consecutive unmanaged members may be merged
/// into the `value` range of the first.
struct Member {
    /// The offset just past the brace or comma that precedes the member.
    start: usize,
    key: Range<usize>,
    value: Range<usize>,
    /// The offset of the comma or brace that follows the member.
    end: usize,
    /// The index of the member's key among the wanted members; `None` if the key is not managed.
    wanted: Option<usize>,
}

struct Editor<'a> {
    file: &'a [u8],
    index: Option<&'a Index>,
    removes: bool,
    /// The offset up to which the file has been copied or replaced.
    at: usize,
    /// The current object nesting depth.
    depth: usize,
    splices: Vec<Splice>,
}

impl<'a> Editor<'a> {
    /// Edits the object at `range` so that it has the `wanted` members.
    fn object(&mut self, range: Range<usize>, wanted: &[(Text, Setting)], outer: &Style<'a>) {
        let (open, close) = (range.start, range.end - 1);
        self.copy(open..open + 1);
        self.depth += 1;
        let members = self.members(open, close, wanted);
        let style = self.style_of(&members, outer);
        // If a key is duplicated, update only its last occurrence.
        let mut counting = vec![None; wanted.len()];
        for member in &members {
            if let Some(index) = member.wanted {
                counting[index] = Some(member.start);
            }
        }
        let mut previous: Option<&Member> = None;
        for member in &members {
            let setting = member.wanted.map(|index| &wanted[index].1);
            if setting.is_some_and(|setting| self.is_removal(setting)) {
                continue;
            }
            let place = match previous.replace(member) {
                Some(previous) => {
                    self.copy(previous.value.end..previous.end + 1);
                    member
                }
                None => &members[0],
            };
            self.copy(place.start..place.key.start);
            self.copy(member.key.start..member.value.start);
            let counts = member.wanted.and_then(|index| counting[index]) == Some(member.start);
            match setting.filter(|_| counts) {
                Some(setting) => self.value(member.value.clone(), setting, &style),
                None => self.copy(member.value.clone()),
            }
        }
        let mut new = String::new();
        for ((key, setting), found) in wanted.iter().zip(&counting) {
            if found.is_none() && !self.removes && adds_something(setting) {
                let is_first = previous.is_none() && new.is_empty();
                write_item(&mut new, is_first, Some(key), setting, &style, false);
            }
        }
        self.splice(self.at, &new);
        match (members.last(), previous.is_none() && new.is_empty()) {
            (Some(last), false) => self.copy(last.value.end..close),
            (Some(_), true) => {}
            (None, false) => self.splice(self.at, outer.gap(false)),
            (None, true) => self.copy(open + 1..close),
        }
        self.copy(close..close + 1);
        self.depth -= 1;
    }

    /// Replaces the value at `old` with `wanted`, unless they are equal. Objects are merged.
    fn value(&mut self, old: Range<usize>, wanted: &Setting, style: &Style<'a>) {
        let text = &self.file[old.clone()];
        let stays = match wanted {
            Setting::Map(members) if text.starts_with(b"{") => {
                return self.object(old, members, style);
            }
            Setting::Map(_) => self.removes || !adds_something(wanted),
            _ => {
                json::parse(&readable(text)).is_ok_and(|old| old == wanted.to_value(Purpose::Event))
            }
        };
        if stays {
            return self.copy(old);
        }
        let mut style = style.clone();
        if matches!(text, [b'[' | b'{', _, _, ..]) && !text.contains(&b'\n') {
            style.line = None;
        }
        let mut new = String::new();
        write(&mut new, wanted, &style, false);
        self.splice(old.end, &new);
    }

    fn is_removal(&self, setting: &Setting) -> bool {
        matches!(setting, Setting::Null) || (self.removes && !matches!(setting, Setting::Map(_)))
    }

    fn members(&self, open: usize, close: usize, wanted: &[(Text, Setting)]) -> Vec<Member> {
        let mut indices = NameMap::default();
        for (index, (key, _)) in wanted.iter().enumerate() {
            indices.insert(key.clone(), index);
        }
        let file = self.file;
        if skip_space(file, open + 1) == close {
            return Vec::new();
        }
        let signs = match self.index {
            Some(index) => places::around(index, (open, close), self.depth, wanted),
            None => signs(file, open, close),
        };
        let member = |signs: &[usize]| {
            let (start, end) = (signs[0] + 1, signs[1]);
            let (key, value) = key_at(file, start);
            let name = name_of(&file[key.clone()]);
            Member {
                start,
                key,
                value: value..file[..end].trim_ascii_end().len(),
                end,
                wanted: name.as_text().and_then(|name| indices.get(name)).copied(),
            }
        };
        signs.windows(2).map(member).collect()
    }

    /// The layout of the last member of an object, which new ones imitate.
    fn style_of(&self, members: &[Member], outer: &Style<'a>) -> Style<'a> {
        let Some(last) = members.last() else {
            return outer.deeper();
        };
        let text = |range| str::from_utf8(&self.file[range]).unwrap_or_default();
        let before = text(last.start..last.key.start);
        let colon = text(last.key.end..last.value.start);
        let mut style = Style {
            line: None,
            ..*outer
        };
        if !colon.contains('\n') {
            style.colon = colon;
            style.space = if colon.ends_with(' ') { " " } else { "" };
        }
        match before.rsplit_once('\n') {
            Some((above, indent)) => {
                let end = if above.ends_with('\r') { "\r\n" } else { "\n" };
                let base = outer.gap(false).trim_start_matches(['\r', '\n']);
                style.unit = indent.strip_prefix(base).unwrap_or(outer.unit);
                style.line = Some([end, indent].concat());
            }
            None if members.len() > 1 => style.space = before,
            None => {}
        }
        style
    }

    /// Keeps a range of the file, and drops what was skipped before it.
    fn copy(&mut self, range: Range<usize>) {
        self.splice(range.start, "");
        self.at = range.end;
    }

    /// Replaces the bytes from the current offset to `end` with `text`.
    fn splice(&mut self, end: usize, text: &str) {
        if self.at < end || !text.is_empty() {
            let (range, text, depth) = (self.at..end, text.into(), self.depth);
            Splice { range, text, depth }.push(&mut self.splices);
            self.at = end;
        }
    }
}

/// The offsets of the braces and commas of an object that has members.
fn signs(file: &[u8], open: usize, close: usize) -> Vec<usize> {
    let next = |sign: &usize| {
        (*sign < close).then(|| skip_space(file, value_end(file, key_at(file, sign + 1).1)))
    };
    core::iter::successors(Some(open), next).collect()
}

/// Returns the range of the first key at or after `from`, and the offset of its value.
fn key_at(file: &[u8], from: usize) -> (Range<usize>, usize) {
    let start = skip_space(file, from);
    let end = value_end(file, start);
    (start..end, skip_space(file, skip_space(file, end) + 1))
}

/// Whether a setting is more than the removal of keys.
fn adds_something(setting: &Setting) -> bool {
    match setting {
        Setting::Null => false,
        Setting::Map(members) => {
            members.is_empty() || members.iter().any(|(_, it)| adds_something(it))
        }
        Setting::Scalar(..) | Setting::List(_) | Setting::Template(_) => true,
    }
}

/// Writes a new value. In a list, null is a value and not a removal.
fn write(out: &mut String, setting: &Setting, style: &Style<'_>, in_list: bool) {
    let (start, inner) = (out.len() + 1, style.deeper());
    let close = match setting {
        Setting::Null | Setting::Template(_) => return out.push_str("null"),
        Setting::Scalar(Value::Text(text), _) => return json::quote(out, text, false),
        Setting::Scalar(Value::Bool(_), text) => return out.push_str(&text.to_ascii_lowercase()),
        Setting::Scalar(_, text) => return out.push_str(text),
        Setting::List(items) => {
            out.push('[');
            for item in items {
                write_item(out, out.len() == start, None, item, &inner, true);
            }
            ']'
        }
        Setting::Map(members) => {
            out.push('{');
            for (key, value) in members {
                if in_list || adds_something(value) {
                    write_item(out, out.len() == start, Some(key), value, &inner, in_list);
                }
            }
            '}'
        }
    };
    if out.len() > start {
        out.push_str(style.gap(false));
    }
    out.push(close);
}

/// Writes a list item or object member, including the preceding comma and whitespace.
fn write_item(
    out: &mut String,
    is_first: bool,
    key: Option<&Text>,
    value: &Setting,
    style: &Style<'_>,
    in_list: bool,
) {
    if !is_first {
        out.push(',');
    }
    out.push_str(style.gap(!is_first));
    if let Some(key) = key {
        json::quote(out, key, false);
        out.push_str(style.colon);
    }
    write(out, value, style, in_list);
}

fn skip_space(file: &[u8], from: usize) -> usize {
    file.len() - file[from..].trim_ascii_start().len()
}

/// The offset after the value or key at `start`, which is inside of an object.
fn value_end(file: &[u8], start: usize) -> usize {
    let (mut depth, mut in_string, mut is_escaped) = (0_usize, false, false);
    for (at, byte) in file.iter().enumerate().skip(start) {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => in_string = !in_string,
            _ if in_string => {}
            b'{' | b'[' => depth += 1,
            b'}' | b']' if depth > 0 => depth -= 1,
            b'}' | b',' | b':' | ..=b' ' if depth == 0 => return at,
            _ => {}
        }
    }
    file.len()
}
