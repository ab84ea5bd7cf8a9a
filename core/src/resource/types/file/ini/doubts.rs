//! Values that would probably not do what was meant, and the settings that values stand for.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Editor;
use super::read::{Dialect, Kind, Program, header, uncommented};
use super::wanted::{Key, Section, sections, subject};
use crate::error::Result;
use crate::resource::types::file::settings::Edit;
use crate::resource::types::file::values::fault;

impl Editor<'_> {
    /// Refuses a key for which the file has several lines, or lines only in another place.
    pub(super) fn require_clear(&self, section: &Section<'_>, path: &str) -> Result<()> {
        if let Some(key) = section.keys.iter().find(|key| self.is_ambiguous(key)) {
            let problem = format!(
                "has {} lines in {path}, and one of them would be lost: give a list of all the \
                 values that it should have, also if that is only one",
                key.found.len()
            );
            return Err(fault(&key.name, &problem));
        }
        let Some((key, name)) = self.misplaced(section) else {
            return Ok(());
        };
        let name = String::from_utf8_lossy(name);
        let problem = format!(
            "is in [{name}] in {path}: put it below {name:?}, or below \"\" for a line outside of \
             sections"
        );
        Err(fault(&key.name, &problem))
    }

    /// Whether a single value would replace one of several lines. They may add up.
    fn is_ambiguous(&self, key: &Key<'_>) -> bool {
        let (&[own], &[value]) = (self.own_lines(key), &key.values[..]) else {
            return false;
        };
        key.found.len() > 1 && key.added(self.dialect).is_none() && !self.has(own, value)
    }

    /// A new key outside of sections that the file has in a section, and the name of that section.
    fn misplaced<'s, 'k>(&self, top: &'s Section<'k>) -> Option<(&'s Key<'k>, &[u8])> {
        let is_new =
            |key: &&Key<'_>| key.is_at_top && key.found.is_empty() && !key.values.is_empty();
        top.keys.iter().find(is_new)?;
        // The sections of a Raspberry Pi are exceptions for some models, except for `[all]`.
        let is_pi = self.dialect.program == Program::RaspberryPi;
        let mut section = None;
        self.items.iter().find_map(|item| {
            let line = match item.kind {
                Kind::Entry => item.line,
                Kind::Comment if !is_pi => uncommented(item.line),
                Kind::Comment | Kind::Blank => return None,
                Kind::Header => {
                    section = header(item.line).filter(|name| !is_pi || *name == b"all");
                    return None;
                }
            };
            let name = section?;
            let (index, separator) = self.key_of(line, top)?;
            let key = top.keys.get(index).filter(is_new)?;
            // A Raspberry Pi adds up the lines of all sections.
            let is_apart = is_pi && key.added(self.dialect).is_some();
            let is_prose = item.kind == Kind::Comment && separator.is_none();
            (!is_apart && !is_prose).then_some((key, name))
        })
    }
}

/// Warnings about the values of which the program will take a part for a comment.
pub(in crate::resource::types::file) fn comments(edit: Edit<'_>) -> Vec<String> {
    let dialect = Dialect::of(edit.path);
    let mut warnings = Vec::new();
    for (_, section) in sections(edit, dialect).iter() {
        for Key { name, values, .. } in &section.keys {
            if values.iter().flatten().any(|it| dialect.has_comment(it)) {
                warnings.push(format!(
                    "the value of {name} has a # or ; that starts a comment in such a file: if it \
                     belongs to the value, add quotes for the file, as in '\"a#b\"'"
                ));
            }
        }
    }
    warnings
}

/// The name and the wanted lines of each setting. Equal names mean the same lines of the file.
pub(in crate::resource::types::file) fn claims(edit: Edit<'_>) -> Vec<(String, String)> {
    let dialect = Dialect::of(edit.path);
    let mut claims = Vec::new();
    for (section_name, section) in sections(edit, dialect).iter() {
        let dot = if section_name.is_empty() { "" } else { "." };
        for key in &section.keys {
            let mut name = [section_name, dot, &dialect.key(key.name.as_bytes())].concat();
            if let Some(value) = key.added(dialect) {
                name.extend(["=", &String::from_utf8_lossy(subject(value.as_bytes()))]);
            }
            let lines = key
                .values
                .iter()
                .flat_map(|it| [it.unwrap_or("true"), "\n"]);
            claims.push((name, lines.collect()));
        }
    }
    claims
}
