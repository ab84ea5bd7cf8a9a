//! `into: words`: single parameters of the kernel's command line.
//!
//! - `line` splits words as the kernel does.
//! - `holder` finds the lines or assignments of a file that have the words.
//! - `script` and `quoting` parse shell scripts, for `variable`.
//! - `grub` finds other GRUB settings that override the edit.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::settings::Edit;
use super::values::{Setting, fault};
use crate::error::{Error, LackKind, Result};
use crate::text::nearest::nearest;
use crate::text::path;
use crate::value::{NameMap, NameSet, Text, Value};

pub(super) mod grub;
mod holder;
mod line;
mod quoting;
mod script;

use holder::Holder;
use line::{Line, Parameter};

/// A word of the file.
struct Found {
    line: usize,
    word: usize,
    text: Vec<u8>,
}

/// Applies `edit` to the kernel parameters in a file and returns the new content.
///
/// # Errors
/// It is not certain which words the file has, or which of them is meant.
pub(super) fn put(file: &[u8], edit: Edit<'_>) -> Result<Vec<u8>> {
    let mut holder = Holder::of(file, edit)?;
    let (found, dashes) = parameters(&holder);
    let mut added = Vec::new();
    for (name, setting) in edit.members {
        let key = line::key(name.as_bytes());
        if holder.hidden.contains(&key) {
            let problem = format!(
                "may come from another variable or a command in {}: edit that variable or command \
                 instead",
                edit.path
            );
            return Err(fault(name, &problem));
        }
        let found = found.get(&key).map_or(&[][..], Vec::as_slice);
        let values = values(setting, edit);
        let is_single = values.len() == 1 && !matches!(setting, Setting::List(_));
        if is_single && has_single(name, found, values[0], edit)? {
            continue;
        }
        let word = |(at, value): (usize, &Option<&str>)| spell(name, *value, found.get(at));
        let words: Vec<_> = values.iter().enumerate().map(word).collect();
        if found.is_empty() {
            added.extend(words);
        } else {
            replace(&mut holder.lines, found, &words);
        }
    }
    if !added.is_empty() {
        let line = dashes.map_or(holder.lines.len() - 1, |(line, _)| line);
        holder.lines[line].insert(dashes.map(|(_, word)| word), &added.join(&b' '));
    }
    Ok(holder.to_bytes())
}

/// Groups the words by key and finds `--`. Words after `--` are arguments for init and are skipped.
fn parameters(holder: &Holder<'_>) -> (NameMap<Vec<Found>>, Option<(usize, usize)>) {
    let mut found = NameMap::<Vec<Found>>::default();
    for &(line, word) in &holder.order {
        let text = line::text(&holder.lines[line].words[word].pieces);
        let Parameter { name, value } = Parameter::of(&text);
        if name == b"--" && value.is_none() {
            return (found, Some((line, word)));
        }
        let key = line::key(name);
        found.or_default(&key).push(Found { line, word, text });
    }
    (found, None)
}

/// The value of each wanted word of a key; `None` for a word without a value.
fn values<'s>(setting: &'s Setting, edit: Edit<'_>) -> Vec<Option<&'s str>> {
    let value = |setting: &'s Setting| match setting {
        Setting::Scalar(_, text) => Some(&**text),
        Setting::Null | Setting::List(_) | Setting::Map(_) | Setting::Template(_) => None,
    };
    let wanted = items(setting).iter().filter(|_| !edit.removes);
    wanted.map(value).collect()
}

fn items(setting: &Setting) -> &[Setting] {
    match setting {
        Setting::Null => &[],
        Setting::List(items) => items,
        Setting::Scalar(..) | Setting::Map(_) | Setting::Template(_) => {
            core::slice::from_ref(setting)
        }
    }
}

/// Whether the last word in `found` already has `value`. A bare word is equivalent to `true`.
///
/// # Errors
/// The value must change, but the key occurs with several different values, which may all take
/// effect, as with `console`.
fn has_single(name: &str, found: &[Found], value: Option<&str>, edit: Edit<'_>) -> Result<bool> {
    let Some(last) = found.last() else {
        return Ok(false);
    };
    let is_flag = value == Some("true") && Parameter::of(&last.text).value.is_none();
    if is_flag || spell(name, value, Some(last)) == last.text {
        return Ok(true);
    }
    if found.iter().all(|it| it.text == last.text) {
        return Ok(false);
    }
    let problem = format!(
        "occurs {} times in {}, and one value would be lost: give a list of all the values that \
         it should have, even if there is only one",
        found.len(),
        edit.path
    );
    Err(fault(name, &problem))
}

/// Replaces the existing occurrences with `words`, in order. Extra words are inserted after the
/// last occurrence.
fn replace(lines: &mut [Line<'_>], found: &[Found], words: &[Vec<u8>]) {
    for (at, old) in found.iter().enumerate() {
        let count = if at + 1 == found.len() {
            words.len()
        } else {
            1
        };
        let own = words.get(at..words.len().min(at + count));
        let text = own.unwrap_or_default().join(&b' ');
        if text != old.text {
            lines[old.line].set(old.word, &text);
        }
    }
}

/// Formats a parameter, keeping the name's spelling and the quote style of the word it replaces.
fn spell(name: &str, value: Option<&str>, old: Option<&Found>) -> Vec<u8> {
    let old = old.map_or(&[][..], |old| &old.text);
    let was = Parameter::of(old);
    let name = if old.is_empty() {
        name.as_bytes()
    } else {
        was.name
    };
    let typed = match value {
        Some(value) => [name, b"=", value.as_bytes()].concat(),
        None => name.into(),
    };
    if Parameter::of(&typed) == was {
        return old.into();
    }
    let Some(value) = value.filter(|it| !it.contains('"')).map(str::as_bytes) else {
        return typed;
    };
    // The kernel also treats the byte 0xA0, which occurs in some UTF-8 characters, as a space.
    let has_blank = value.contains(&b' ') || value.contains(&0xa0);
    match old {
        [b'"', ..] => [b"\"", &typed[..], b"\""].concat(),
        _ if has_blank || old.ends_with(b"\"") => [name, b"=\"", value, b"\""].concat(),
        _ => typed,
    }
}

/// Warns about parts of `edit` that may not have the intended effect, such as a misspelt variable
/// name.
pub(super) fn warnings(file: &[u8], edit: Edit<'_>) -> Result<Vec<String>> {
    let holder = Holder::of(file, edit)?;
    let (path, mut warnings) = (edit.path, Vec::new());
    if let Some(name) = edit.variable.filter(|it| !VARIABLES.contains(it))
        && let Some(usual) = nearest(name, VARIABLES)
    {
        warnings.push(format!(
            "the boot loader may not read {name}: did you mean {usual}?"
        ));
    }
    if holder.has_ignored_lines {
        warnings.push(format!(
            "{path} has several lines: only the first one is changed, since a Raspberry Pi \
             ignores the rest"
        ));
    }
    for (name, setting) in edit.members.iter().filter(|_| !edit.removes) {
        match setting {
            Setting::Null if !holder.hidden.is_empty() => warnings.push(format!(
                "{name} is only removed from the text in {path}: a variable or command there may \
                 still add it"
            )),
            // Do not warn about names with a dot: module and systemd parameters accept booleans.
            Setting::Scalar(Value::Bool(_), text) if !name.contains('.') => warnings.push(format!(
                "the kernel may not understand {name}={text}: write {{}} for a word without a \
                 value, and null to remove one"
            )),
            _ => {}
        }
    }
    Ok(warnings)
}

/// Refuses to create a boot command line file without a `root` parameter.
pub(super) fn require_root(edit: Edit<'_>) -> Result<()> {
    let path = edit.path;
    let is_whole = path == "/etc/kernel/cmdline"
        || (path.starts_with("/boot/") && path::name(path) == "cmdline.txt");
    if !is_whole || edit.members.iter().any(|(name, _)| &**name == "root") {
        return Ok(());
    }
    let text = format!(
        "{path} does not exist, and the machine may not boot with only the given parameters: \
         correct the path, or add `root` and all other kernel parameters"
    );
    Err(Error::invalid(text).lacking(LackKind::Path, path))
}

/// Rejects names and values that would not parse back unchanged, or would inject another word.
pub(super) fn check(members: &[(Text, Setting)]) -> Result<()> {
    let mut keys = NameSet::default();
    for (name, setting) in members {
        let ends_name = |it: char| it.is_whitespace() || it.is_control() || "=\"".contains(it);
        if matches!(&**name, "" | "--") || name.starts_with('#') || name.contains(ends_name) {
            let problem = "cannot be the name of a word: write {name: value}, {name: {}} for a \
                           word without a value, or {name: [a, b]} for several";
            return Err(fault(name, problem));
        }
        if !keys.insert(line::key(name.as_bytes()).into()) {
            return Err(fault(
                name,
                "is given twice: the kernel treats - and _ alike",
            ));
        }
        for item in items(setting) {
            let problem = match item {
                Setting::Scalar(_, text) if !is_one_word(text) => {
                    "must have a value of one line, with double quotes in pairs and all spaces \
                     inside quotes: the kernel command line has no escapes"
                }
                Setting::Scalar(..) | Setting::Template(_) => continue,
                Setting::Map(members) if members.is_empty() => continue,
                Setting::Null | Setting::List(_) | Setting::Map(_) => {
                    "must have a value, {} or a list of these"
                }
            };
            return Err(fault(name, problem));
        }
    }
    Ok(())
}

/// Whether a value stays in one word. A value without quotes is quoted where necessary.
fn is_one_word(value: &str) -> bool {
    let has_pairs = value.matches('"').count().is_multiple_of(2);
    let has_bare_blank = value.split('"').step_by(2).any(|it| it.contains(' '));
    !value.contains(char::is_control) && (!value.contains('"') || (has_pairs && !has_bare_blank))
}

/// Whether a text can be the name of a variable.
pub(super) fn is_variable(name: &str) -> bool {
    name.bytes().all(quoting::is_of_name) && name.starts_with(|it: char| !it.is_ascii_digit())
}

/// Returns the name and desired words of each key. Two keys with the same name manage the same
/// words in the file.
pub(super) fn claims(edit: Edit<'_>) -> Vec<(String, String)> {
    let claim = |(name, setting): &(Text, Setting)| {
        let name = line::key(name.as_bytes());
        let mut words = String::new();
        for value in values(setting, edit) {
            words.extend([value.unwrap_or("true").trim_matches('"'), "\n"]);
        }
        match edit.variable {
            Some(variable) => (format!("{name} in {variable}"), words),
            None => (name, words),
        }
    };
    edit.members.iter().map(claim).collect()
}

/// Common variables that hold kernel parameters. GRUB passes the first two to Linux.
const VARIABLES: [&str; 6] = [
    "GRUB_CMDLINE_LINUX",
    "GRUB_CMDLINE_LINUX_DEFAULT",
    "GRUB_CMDLINE_LINUX_RECOVERY",
    "GRUB_CMDLINE_XEN",
    "GRUB_CMDLINE_XEN_DEFAULT",
    "extraargs",
];
