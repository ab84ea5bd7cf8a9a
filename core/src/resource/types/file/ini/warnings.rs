//! Detects INI edits that would probably not have the intended effect, and lists the settings that
//! a resource manages.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Editor;
use super::dialect::{Dialect, Program};
use super::quoting::toml;
use super::read::{Kind, Parts, doubtful_length, exported, header, separator, uncommented};
use super::wanted::{Key, Section, sections, subject};
use crate::error::{Error, Result};
use crate::resource::types::file::settings::Edit;
use crate::resource::types::file::values::{fault, unreadable};
use crate::text::{path, ssh_config};
use crate::value::NameMap;

/// Rejects kernel command line files, in which only the first line is read.
pub(super) fn require_lines(file: &str) -> Result<()> {
    if path::name(file) != "cmdline.txt" && !file.ends_with("/kernel/cmdline") {
        return Ok(());
    }
    let text = format!("{file} is one line of words, not an INI file: write `into: words`");
    Err(Error::invalid(text).about("into"))
}

impl Editor<'_> {
    /// Refuses to change a line that may be a part of a quoted value of several lines.
    pub(super) fn require_whole_values(&self, file: &[u8]) -> Result<()> {
        let (mut at, mut open) = (0, 0..0);
        for (index, item) in self.items.iter().enumerate() {
            let is_split = open.contains(&at) && !self.inserted[index].is_empty();
            if let Some(length) = doubtful_length(item, &file[at..], self.dialect) {
                open = at..open.end.max(at + length);
            }
            if is_split || (open.contains(&at) && self.replaced[index].is_some()) {
                let problem = "a quote or bracket is left open, so the end of the value is not \
                               certain: close it, or indent the other lines of the value";
                return Err(unreadable(self.path, file, open.start, problem));
            }
            at += item.whole.len();
        }
        Ok(())
    }

    /// Rejects ambiguous edits: a single value for a repeated key, or a key that exists only in
    /// another section or syntax.
    pub(super) fn require_clear(&mut self, section: &Section<'_>) -> Result<()> {
        let path = self.path;
        self.require_ini(section)?;
        if self.dialect.is_toml {
            self.require_toml(section)?;
        }
        if self.dialect.is_of_pam {
            section.keys.iter().try_for_each(require_fit_for_pam)?;
        }
        self.require_one_record(section)?;
        if let Some(key) = section.keys.iter().find(|key| self.is_ambiguous(key)) {
            let problem = format!(
                "has {} lines in {path}, and one of them would be lost: give a list of all the \
                 values that it should have, even if there is only one",
                key.found.len()
            );
            return Err(fault(&key.name, &problem));
        }
        let advice = |name: &[u8]| {
            let name = String::from_utf8_lossy(name);
            format!(
                "is in [{name}] in {path}: in `values`, put it below {name:?}, or below \"\" for \
                 a line outside of sections"
            )
        };
        if let Some((key, name)) = self.misplaced(section, false) {
            return Err(fault(&key.name, &advice(name)));
        }
        // Only warn about a removal: the `null` may already have removed a top-level key or a
        // section of that name.
        if let Some((key, name)) = self.misplaced(section, true) {
            let warning = format!("{} is not removed, since it {}", key.name, advice(name));
            self.warnings.push(warning);
        }
        Ok(())
    }

    /// Whether a single value would replace one of several lines of `key`. The program may combine
    /// those lines.
    pub(super) fn is_ambiguous(&self, key: &Key<'_>) -> bool {
        let (&[own], &[value]) = (self.own_lines(key), &key.values[..]) else {
            return false;
        };
        // Count `export A=1` and `A=2` separately: the second line only changes the value.
        let is_export = |(at, separator): &(usize, Option<usize>)| {
            let line = self.items[*at].line;
            exported(&line[Parts::of(line, *separator, false).key]).is_some()
        };
        let alike = key
            .found
            .iter()
            .filter(|it| is_export(it) == is_export(&own));
        alike.count() > 1 && key.added(self.dialect).is_none() && !self.has(key, own, value)
    }

    /// Finds a top-level key in `values` that the file contains only inside a section, and returns
    /// it with the section's name. `is_removed` selects keys to remove instead of keys to set.
    fn misplaced<'s, 'k>(
        &self,
        top: &'s Section<'k>,
        is_removed: bool,
    ) -> Option<(&'s Key<'k>, &[u8])> {
        let is_missing = |key: &&Key<'_>| {
            key.is_at_top && key.found.is_empty() && key.values.is_empty() == is_removed
        };
        top.keys.iter().find(is_missing)?;
        // On a Raspberry Pi, consider only `[all]`: the other sections hold model-specific
        // overrides.
        let is_pi = self.dialect.program == Program::RaspberryPi;
        let mut section = None;
        self.items.iter().find_map(|item| {
            let line = match item.kind {
                Kind::Entry => item.line,
                Kind::Comment if !is_pi && !is_removed => uncommented(item.line),
                Kind::Comment | Kind::Blank => return None,
                Kind::Header => {
                    section = header(item.line).filter(|name| !is_pi || *name == b"all");
                    return None;
                }
            };
            let name = section?;
            let (index, separator) = self.key_of(line, top)?;
            let key = top.keys.get(index).filter(is_missing)?;
            // On a Raspberry Pi, keys such as `dtparam` accumulate, so a line in another section
            // does not conflict.
            let is_apart = is_pi && key.added(self.dialect).is_some();
            let is_prose = item.kind == Kind::Comment && separator.is_none();
            (!is_apart && !is_prose).then_some((key, name))
        })
    }

    /// Rejects a key that the file writes as `key value` without `=`, or that would be added inside
    /// an sshd `Match` block.
    fn require_ini(&self, section: &Section<'_>) -> Result<()> {
        let path = self.path;
        let is_sshd = self.dialect.program == Program::Sshd && section.name.is_empty();
        let mut lines = self.items.iter().take_while(|_| is_sshd);
        let first_match = lines.position(|it| ssh_config::is_match(it.line));
        for key in &section.keys {
            // PostgreSQL accepts both `key value` and `key = value` and uses the last line, so
            // setting the key is safe.
            let is_overridden = self.dialect.program == Program::Postgres && !key.values.is_empty();
            let is_other_key = |at: usize| {
                !is_sshd && !key.found.is_empty() && separator(self.items[at].line).is_some()
            };
            let is_below = |at| key.commented.is_none_or(|comment| comment > at);
            let is_new = key.found.is_empty() && !key.values.is_empty();
            let problem = match key.spaced {
                Some(at) if !is_overridden && !is_other_key(at) => {
                    "is separated from its value by a space instead of = in"
                }
                _ if is_new && first_match.is_some_and(is_below) => {
                    "would be added below a Match line in"
                }
                _ => continue,
            };
            let advice = format!("use the type `line`, with the pattern \"^#?{} \"", key.name);
            let problem = format!("{problem} {path}, which is not an INI file: {advice}");
            return Err(fault(&key.name, &problem));
        }
        Ok(())
    }

    /// Refuses the names and lists that would give lines which TOML forbids.
    fn require_toml(&mut self, section: &Section<'_>) -> Result<()> {
        if section.is_new(self.removes) && !toml::is_key(section.name) {
            return Err(fault(section.name, TOML_NAME));
        }
        for key in &section.keys {
            let problem = match key.values[..] {
                [] if key.is_empty_list && !self.removes => TOML_EMPTY,
                [] => continue,
                _ if key.found.is_empty() && !toml::is_key(&key.name) => TOML_NAME,
                [None] => "needs a value in TOML: write an empty table as the text '{}'",
                [Some(_)] if !key.is_whole => continue,
                [Some(item)] if toml::is_single_value(item, self.example(key)) => {
                    if key.found.is_empty() && !item.starts_with('[') {
                        self.warnings.push(format!("{} {TOML_LIST}", key.name));
                    }
                    continue;
                }
                _ => TOML_LIST,
            };
            return Err(fault(&key.name, problem));
        }
        Ok(())
    }

    /// Refuses settings that the program would ignore. Call it once the changes of all sections are
    /// known.
    pub(super) fn require_effect(&mut self, sections: &NameMap<Section<'_>>) -> Result<()> {
        use Program::{NetworkManager, Other, Systemd};
        if is_php_ini(self.path, self.dialect) {
            self.require_last(sections)
        } else if matches!(self.dialect.program, NetworkManager | Other | Systemd) {
            self.require_same_case(sections)
        } else {
            Ok(())
        }
    }

    /// Refuses a setting that a later line overrides. PHP ignores sections, and uses the last line
    /// of a key.
    fn require_last(&self, sections: &NameMap<Section<'_>>) -> Result<()> {
        // For each key, find the last line that survives the edit, and its section name.
        let (mut last, mut title) = (NameMap::<(usize, &[u8])>::default(), &b""[..]);
        for (at, item) in self.items.iter().enumerate() {
            let stays = self.replaced[at].as_ref().is_none_or(|it| !it.is_empty());
            if item.kind == Kind::Header {
                title = header(item.line).unwrap_or_default();
            } else if item.kind == Kind::Entry && stays && !is_php_special(title) {
                last.insert(self.key_name(item.line).into(), (at, title));
            }
        }
        for (_, section) in sections
            .iter()
            .filter(|(it, _)| !is_php_special(it.as_bytes()))
        {
            let end = section.ranges.last().map_or(usize::MAX, |(_, end)| *end);
            for key in &section.keys {
                let Some(&(at, title)) = last.get(&key.name) else {
                    continue;
                };
                let adds_up = key.name.ends_with("extension") || key.name.ends_with("[]");
                let is_hidden = match key.values.last() {
                    None => true,
                    Some(value) => {
                        let winner = (at, separator(self.items[at].line));
                        at >= key.found.last().map_or(end, |(own, _)| own + 1)
                            && !self.has(key, winner, *value)
                    }
                };
                if is_hidden && !adds_up && !self.is_set(sections, title, key) {
                    let name = String::from_utf8_lossy(title);
                    let problem = format!(
                        "is in [{name}] in {}, and PHP uses that line instead: put it below \
                         {name:?}",
                        self.path
                    );
                    return Err(fault(&key.name, &problem));
                }
            }
        }
        Ok(())
    }

    /// Whether `values` also sets `key` in the section named `title`.
    fn is_set(&self, sections: &NameMap<Section<'_>>, title: &[u8], key: &Key<'_>) -> bool {
        let section = sections.get(&self.dialect.name(title));
        let same = section.and_then(|it| it.keys.get(*it.indices.get(&key.name)?));
        same.is_some_and(|it| !it.values.is_empty())
    }

    /// Rejects a new section that differs from an existing one only in case, such as `[journal]`
    /// and `[Journal]`. For an unknown program, which may read both, this is only a warning,
    /// except with `strict`.
    /// Python's special `[DEFAULT]` and user-chosen names such as `[remote "a"]` are exempt.
    fn require_same_case(&mut self, sections: &NameMap<Section<'_>>) -> Result<()> {
        let is_new = |it: &&Section<'_>| {
            it.is_new(self.removes)
                && !it.name.contains('"')
                && !it.name.eq_ignore_ascii_case("default")
        };
        let mut new = NameMap::default();
        for section in sections.iter().map(|(_, it)| it).filter(is_new) {
            new.insert(section.name.to_ascii_lowercase().into(), section.name);
        }
        let headers = self.items.iter().filter(|it| it.kind == Kind::Header);
        for name in headers.filter_map(|it| header(it.line)) {
            let name = String::from_utf8_lossy(name);
            let Some(wanted) = new.get(&name.to_ascii_lowercase()) else {
                continue;
            };
            let problem = format!("is spelt [{name}] in {}: write {name:?}", self.path);
            if self.is_strict || self.dialect.program != Program::Other {
                return Err(fault(wanted, &problem));
            }
            let warning =
                format!("the new section {wanted} {problem} if you mean the existing section");
            self.warnings.push(warning);
        }
        Ok(())
    }
}

/// Refuses a value that PAM cuts, or that names its own variable, as in `PATH=$PATH:/opt/bin`.
fn require_fit_for_pam(key: &Key<'_>) -> Result<()> {
    let name = exported(key.name.as_bytes()).unwrap_or(key.name.as_bytes());
    let is_own = |rest: &str| {
        let rest = rest.strip_prefix('{').unwrap_or(rest);
        let is_end = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
        rest.split(is_end).next().map(str::as_bytes) == Some(name)
    };
    for value in key.values.iter().flatten() {
        // No quotes can make a literal `$PATH` a search path.
        let is_meant = is_single_quoted(value) && name != b"PATH";
        if !is_meant && value.split('$').skip(1).any(is_own) {
            return Err(fault(&key.name, OWN_VARIABLE));
        }
        if value.contains('#') {
            return Err(fault(&key.name, CUT_BY_PAM));
        }
    }
    Ok(())
}

/// Whether a value has single quotes of its own, which say that its `$` is literal.
pub(super) fn is_single_quoted(value: &str) -> bool {
    value.starts_with('\'') && value.ends_with('\'')
}

/// Returns the first word of an entry that may have the form `key value`, such as `Port 22` or,
/// outside sections, `SetEnv A=1`. Keys that contain spaces, such as Samba's `log file = a`, do not
/// match.
pub(super) fn spaced_key(line: &[u8], is_at_top: bool) -> Option<&[u8]> {
    let parts = Parts::of(line, separator(line), false);
    let has_no_sign = |at| is_at_top && at == parts.key.end;
    let key = &line[parts.key.clone()];
    let end = key.iter().position(u8::is_ascii_whitespace)?;
    parts.separator.is_none_or(has_no_sign).then(|| &key[..end])
}

/// Whether the file configures the PHP interpreter, which ignores sections, rather than a PHP
/// application, which does not.
pub(super) fn is_php_ini(file: &str, dialect: Dialect) -> bool {
    let folders = ["/conf.d/", "/php.d/", "/mods-available/"];
    dialect.program == Program::Php
        && (path::name(file).starts_with("php") || folders.iter().any(|it| file.contains(it)))
}

/// Whether a section is one of those that PHP does not ignore.
pub(super) fn is_php_special(name: &[u8]) -> bool {
    let name = name.to_ascii_uppercase();
    name.starts_with(b"PATH=") || name.starts_with(b"HOST=")
}

const OWN_VARIABLE: &str = "has its own name after a $, which a login does not expand in \
     /etc/environment: write the whole value, or extend it in a file of /etc/profile.d";
const CUT_BY_PAM: &str = "has a #, at which a login cuts a value of /etc/environment, even in \
     quotes: write %23 in a URL, or set the variable in a file of /etc/profile.d";
const TOML_NAME: &str = "is not a valid name in TOML: include quotes in it, as in '\"a b\"'";
const TOML_EMPTY: &str = "is an empty list, which would remove the key: write null for that, or the \
     text '[]' for a TOML array";
const TOML_LIST: &str = "is a list, which gives a line for each item and not a TOML array: write \
     the array as text, as in '[\"a\", \"b\"]'";

/// The end of a warning that starts with "the value of KEY".
pub(super) const COMMENT: &str = "has a # or ; that starts a comment in this file format: if it \
     belongs to the value, include quotes in the value, as in '\"a#b\"'";

/// As [`COMMENT`], for `/etc/environment`.
pub(super) const NOT_EXPANDED: &str = "has a $, which a login does not expand in this file: if it \
     is meant literally, include single quotes in the value, as in \"'a$b'\"";

/// Returns the name and desired lines of each setting. Two settings with the same name manage the
/// same lines of the file.
pub(in crate::resource::types::file) fn claims(edit: Edit<'_>) -> Vec<(String, String)> {
    let dialect = Dialect::of(edit.path);
    let mut claims = Vec::new();
    for (section_name, section) in sections(edit, dialect, &|name| !name.is_empty()).iter() {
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
