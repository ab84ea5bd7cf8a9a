//! The sections and keys that `values` names, and what they may contain.

use alloc::format;
use alloc::vec;
use alloc::vec::Vec;

use super::dialect::{Dialect, Program};
use super::empty::is_empty_map;
use super::quoting::Syntax;
use super::read::comment;
use crate::error::Result;
use crate::resource::types::file::settings::Edit;
use crate::resource::types::file::values::{Setting, fault};
use crate::value::{NameMap, Text};

/// Raspberry Pi keys whose value starts with a name, and the separator that follows the name:
/// `dtparam=audio=on`, `dtoverlay=w1-gpio,gpiopin=4`.
const NAMED: [(&str, u8); 2] = [("dtparam=", b'='), ("dtoverlay=", b',')];

/// A section. The keys outside of sections are in the one with the empty name.
#[derive(Default)]
pub(super) struct Section<'a> {
    pub(super) name: &'a str,
    pub(super) is_removed: bool,
    /// Whether the section is written `{name: {}}`, and so is wanted without any key.
    pub(super) is_empty: bool,
    /// The keys in the order written. `indices` maps their names to positions in this list.
    pub(super) keys: Vec<Key<'a>>,
    pub(super) indices: NameMap<usize>,
    /// The range of items for each occurrence of this section in the file.
    pub(super) ranges: Vec<(usize, usize)>,
}

pub(super) struct Key<'a> {
    pub(super) name: Text,
    /// A value for each line; `None` for a line with only the key.
    pub(super) values: Vec<Option<&'a str>>,
    /// Whether `values` replaces all existing lines of the key.
    pub(super) is_whole: bool,
    /// Whether the value is written `[]`.
    pub(super) is_empty_list: bool,
    /// Whether the values are texts, and not numbers or booleans.
    pub(super) is_text: bool,
    /// The secrets that the values may contain, if systemd would misread them.
    pub(super) secrets: &'a [Text],
    /// Whether the key is at the top level of `values`, where its section may have been forgotten.
    pub(super) is_at_top: bool,
    /// The items of the file with this key, and the offsets of their separators.
    pub(super) found: Vec<(usize, Option<usize>)>,
    /// The last comment of the section that has this key, such as `#Storage=auto`.
    pub(super) commented: Option<usize>,
    /// An item that starts with this key and a blank, such as `Port 22`.
    pub(super) spaced: Option<usize>,
    pub(super) syntax: Syntax,
}

/// The sections in the order written. `is_flag` tells whether `{name: {}}` is a key.
pub(super) fn sections<'a>(
    edit: Edit<'a>,
    dialect: Dialect,
    is_flag: &dyn Fn(&str) -> bool,
) -> NameMap<Section<'a>> {
    let mut sections: NameMap<Section<'a>> = NameMap::default();
    sections.or_default("");
    for member @ (name, setting) in edit.members {
        let (section_name, keys, is_at_top) = match setting {
            Setting::Map(keys) if !keys.is_empty() || !is_flag(name) => (&**name, &keys[..], false),
            _ => ("", core::slice::from_ref(member), true),
        };
        if matches!(setting, Setting::Null) {
            sections
                .or_default(&dialect.name(name.as_bytes()))
                .is_removed = true;
        }
        let section = sections.or_default(&dialect.name(section_name.as_bytes()));
        section.name = section_name;
        section.is_empty |= !section_name.is_empty() && is_empty_map(setting);
        for (name, setting) in keys {
            let mut key = Key::new(name, setting);
            (key.is_at_top, key.secrets) = (is_at_top, edit.secrets);
            if edit.removes {
                (key.values, key.is_whole) = (Vec::new(), true);
            }
            let name = dialect.key(key.name.as_bytes());
            section.indices.insert(name.into(), section.keys.len());
            section.keys.push(key);
        }
    }
    sections
}

impl Section<'_> {
    /// Whether the section is added to the file.
    pub(super) fn is_new(&self, removes: bool) -> bool {
        let has_lines = self.keys.iter().any(|key| !key.values.is_empty());
        self.ranges.is_empty() && (has_lines || (self.is_empty && !removes))
    }
}

impl<'a> Key<'a> {
    fn new(name: &Text, setting: &'a Setting) -> Self {
        let value = |setting: &'a Setting| match setting {
            Setting::Scalar(_, text) => Some(&**text),
            _ => None,
        };
        let (values, is_whole) = match setting {
            Setting::Null => (Vec::new(), true),
            Setting::List(items) => (items.iter().map(value).collect(), true),
            single => (vec![value(single)], false),
        };
        let mut key = Self {
            name: name.clone(),
            values,
            is_whole,
            is_empty_list: matches!(setting, Setting::List(items) if items.is_empty()),
            is_text: setting.is_text(),
            secrets: &[],
            is_at_top: false,
            found: Vec::new(),
            commented: None,
            spaced: None,
            syntax: Syntax::Unknown,
        };
        // `dtparam: audio=on` is `dtparam=audio: on`, and must not replace `dtparam=spi=on`.
        if let Some(value) = value(setting).filter(|_| !name.contains('=')) {
            let line = format!("{name}={value}");
            if let Some(end) = end_of_name(line.as_bytes()) {
                key.name = line[..end].into();
                key.values = vec![value.get(end - name.len()..)];
            }
        }
        key
    }

    /// The single value to add, if the key is cumulative, as in `extension=gd` or
    /// `Environment=A=1`. `None` if a list was given.
    pub(super) fn added(&self, dialect: Dialect) -> Option<&'a str> {
        let value = (*self.values.first().filter(|_| !self.is_whole)?)?;
        adds_up(&self.name, value, dialect).then_some(value)
    }
}

/// Whether this value accumulates with the key's other lines instead of overriding them.
pub(super) fn adds_up(key: &str, value: &str, dialect: Dialect) -> bool {
    match key {
        "Environment" | "gpio" | "dtparam" => value.contains('='),
        "extension" | "zend_extension" => dialect.program == Program::Php,
        _ => false,
    }
}

/// The part that identifies a value of a cumulative key: `A` for `"A=1"`, `gd` for `gd.so`.
pub(super) fn subject(value: &[u8]) -> &[u8] {
    let mut words = value.split(|byte| b"\"'=".contains(byte));
    let word = words.find(|word| !word.is_empty()).unwrap_or_default();
    word.strip_suffix(b".so").unwrap_or(word)
}

/// The offset after `dtparam=audio` or `dtoverlay=w1-gpio` in a line. A line with several
/// parameters has no name.
pub(super) fn end_of_name(line: &[u8]) -> Option<usize> {
    let (key, sign) = named(line.trim_ascii_start())?;
    let start = line.len() - line.trim_ascii_start().len() + key.len();
    let rest = line[start..comment(line, start)].trim_ascii_end();
    let length = rest.iter().take_while(|byte| **byte != sign).count();
    (length > 0 && (sign == b',' || !rest.contains(&b','))).then_some(start + length)
}

/// The row of [`NAMED`] that a text starts with.
pub(super) fn named(text: &[u8]) -> Option<(&'static str, u8)> {
    let mut rows = NAMED.into_iter();
    rows.find(|(key, _)| text.starts_with(key.as_bytes()))
}

/// Rejects names and values that would not parse back unchanged, or would inject another key.
pub(in crate::resource::types::file) fn check(members: &[(Text, Setting)]) -> Result<()> {
    for (name, setting) in members {
        match setting {
            Setting::Map(keys) => {
                check_section(name)?;
                keys.iter().try_for_each(|(key, it)| check_key(key, it))?;
            }
            Setting::Null if !name.is_empty() => {
                check_section(name).or(check_key(name, setting))?
            }
            // A template may evaluate to a section, so it cannot be checked yet.
            Setting::Template(_) => {}
            _ => check_key(name, setting)?,
        }
    }
    Ok(())
}

fn check_section(name: &str) -> Result<()> {
    if is_one_line(name) && !name.contains(['[', ']']) {
        return Ok(());
    }
    let problem = "cannot be a section: it must be one line without brackets, surrounding \
                   whitespace or a final backslash";
    Err(fault(name, problem))
}

pub(super) fn check_key(key: &str, setting: &Setting) -> Result<()> {
    let own = named(key.as_bytes()).map_or(key, |(start, _)| &key[start.len()..]);
    let is_valid = is_one_line(own)
        && !own.is_empty()
        && !own.starts_with(['#', ';', '[', '!', '{', '<', ':'])
        && !own.contains('=')
        && comment(own.as_bytes(), 0) == own.len();
    if !is_valid {
        let problem = "cannot be a key: it must be one non-empty line without `=`, a comment, \
             surrounding whitespace or a final backslash, and cannot start with any of `#;[!{<:`";
        return Err(fault(key, problem));
    }
    let values = match setting {
        Setting::Null => &[],
        Setting::List(items) => &items[..],
        single => core::slice::from_ref(single),
    };
    for value in values {
        let problem = match value {
            Setting::Scalar(_, text) if !is_one_line(text) => {
                "must have a value of one line, without surrounding whitespace or a trailing \
                 backslash (trim() removes whitespace)"
            }
            Setting::Scalar(..) | Setting::Template(_) => continue,
            Setting::Map(members) if members.is_empty() => continue,
            Setting::Null | Setting::List(_) | Setting::Map(_) => {
                "must have a value or a list of values: INI has only one level of sections"
            }
        };
        return Err(fault(key, problem));
    }
    Ok(())
}

fn is_one_line(text: &str) -> bool {
    let breaks =
        |it: char| (it.is_control() && it != '\t') || matches!(it, '\u{2028}' | '\u{2029}');
    !text.contains(breaks) && text.trim() == text && !text.ends_with('\\')
}
