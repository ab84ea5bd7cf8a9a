//! Changes keys of an INI file, and keeps all other bytes.
//!
//! `read` splits the file into items, and `wanted` has the keys to set. This module finds the items
//! of each key, and notes for each item what replaces it and what is inserted before it.
//! `quoting` spells the values, and `warnings` and `records` refuse what would have no effect.
//! `excerpt` chooses the items that matter in a file that many resources share.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use self::dialect::Dialect;
use self::empty::{Flags, is_empty_map};
use self::quoting::{Evidence, Syntax};
use self::read::{Item, Kind, Parts, exported, header, separator, separators, uncommented};
use self::style::{Style, push_value};
use self::wanted::{Key, Section, end_of_name, subject};
use super::settings::{Edit, line_end};
use crate::error::Result;
use crate::text::lines;
use crate::text::region;
use crate::value::NameMap;

mod dialect;
mod empty;
pub(super) mod excerpt;
mod quoting;
mod read;
mod records;
mod style;
mod toml_names;
mod wanted;
mod warnings;

pub(super) use wanted::check;
pub(super) use warnings::claims;

/// Applies `edit` to an INI file and returns the new content.
///
/// # Errors
/// The file cannot be parsed, or it is not clear which of its lines is meant.
pub(super) fn put(file: &[u8], edit: Edit<'_>) -> Result<Vec<u8>> {
    warnings::require_lines(edit.path)?;
    let dialect = Dialect::of(edit.path);
    let items = read::items(edit.path, file, dialect)?;
    let editor = Editor::of(&items, edit, dialect)?;
    editor.require_whole_values(file)?;
    let (new, _) = editor.write(line_end(file).as_bytes());
    if dialect.is_toml {
        toml_names::require_unique(file, &new)?;
    }
    Ok(new)
}

/// Warnings about what [`put`] writes, and about keys that it does not remove.
pub(super) fn warnings(file: &[u8], edit: Edit<'_>) -> Vec<String> {
    let dialect = Dialect::of(edit.path);
    let warnings = read::items(edit.path, file, dialect)
        .and_then(|items| Ok(Editor::of(&items, edit, dialect)?.warnings));
    warnings.unwrap_or_default()
}

struct Editor<'a> {
    path: &'a str,
    /// Whether the named keys are removed, whatever their values are.
    removes: bool,
    is_strict: bool,
    items: &'a [Item<'a>],
    dialect: Dialect,
    evidence: Evidence,
    /// The style for a section without entries.
    model: Style<'a>,
    /// Whether a new section has no empty line above it.
    is_dense: bool,
    /// The replacement line for each item, without its line ending. An empty replacement deletes
    /// the item.
    replaced: Vec<Option<Vec<u8>>>,
    /// The new lines before each item, and at the end. They end in LF.
    inserted: Vec<Vec<u8>>,
    warnings: Vec<String>,
}

impl<'a> Editor<'a> {
    /// Computes the replacements and insertions that apply `edit` to `items`.
    fn of(items: &'a [Item<'a>], edit: Edit<'a>, dialect: Dialect) -> Result<Self> {
        let flags = Flags::of(items, edit, dialect);
        for (name, setting) in edit.members {
            if is_empty_map(setting) && flags.is_flag(name) {
                wanted::check_key(name, setting)?;
            }
        }
        let mut editor = Self {
            path: edit.path,
            removes: edit.removes,
            is_strict: edit.is_strict,
            items,
            dialect,
            evidence: Evidence::of(items),
            model: Style::of_last(items).unwrap_or_default(),
            is_dense: is_dense(items),
            replaced: vec![None; items.len()],
            inserted: vec![Vec::new(); items.len() + 1],
            warnings: Vec::new(),
        };
        let mut sections = wanted::sections(edit, dialect, &|name| flags.is_flag(name));
        editor.find(&mut sections);
        for section in sections.values_mut() {
            for key in &mut section.keys {
                key.syntax = Syntax::of(dialect, section.name, &key.name, &editor.evidence);
            }
            editor.require_clear(section)?;
            editor.change_section(section);
        }
        editor.require_effect(&sections)?;
        editor.leave_blocks();
        // New sections come last, after the new keys of the last section.
        for section in sections.values_mut().iter() {
            editor.add_section(section);
        }
        Ok(editor)
    }

    /// Notes where the file has the wanted sections and keys, and removes unwanted sections.
    fn find(&mut self, sections: &mut NameMap<Section<'_>>) {
        let mut start = 0_usize;
        for end in 0..=self.items.len() {
            if self
                .items
                .get(end)
                .is_some_and(|it| it.kind != Kind::Header)
            {
                continue;
            }
            let title = start.checked_sub(1);
            let name = title.and_then(|title| header(self.items[title].line));
            let section = sections.get_mut(&self.dialect.name(name.unwrap_or_default()));
            // Do not confuse a literal `[]` header with the top-level section, whose name is also
            // empty.
            if let Some(section) = section.filter(|_| name != Some(b"")) {
                section.ranges.push((start, end));
                let has_keys = || {
                    self.items[start..end]
                        .iter()
                        .any(|it| it.kind == Kind::Entry)
                };
                let is_removed =
                    section.is_removed || (self.removes && section.is_empty && !has_keys());
                for at in title.unwrap_or(0)..end {
                    match self.items[at].kind {
                        Kind::Header | Kind::Entry if is_removed => {
                            self.replaced[at] = Some(Vec::new());
                        }
                        Kind::Entry => self.find_entry(at, section),
                        Kind::Comment => self.find_comment(at, section),
                        Kind::Header | Kind::Blank => {}
                    }
                }
            }
            start = end + 1;
        }
    }

    fn find_entry(&self, at: usize, section: &mut Section<'_>) {
        let line = self.items[at].line;
        if let Some((key, separator)) = self.key_of(line, section) {
            section.keys[key].found.push((at, separator));
        } else if let Some(word) = warnings::spaced_key(line, section.name.is_empty())
            && let Some(key) = section.indices.get(&self.dialect.key(word))
        {
            section.keys[*key].spaced.get_or_insert(at);
        }
    }

    fn find_comment(&self, at: usize, section: &mut Section<'_>) {
        if let Some((key, Some(_))) = self.key_of(uncommented(self.items[at].line), section) {
            section.keys[key].commented = Some(at);
        }
    }

    /// If `line` sets one of the keys of `section`, returns the key's index and the offset of the
    /// separator after it.
    fn key_of(&self, line: &[u8], section: &Section<'_>) -> Option<(usize, Option<usize>)> {
        key_ends(line).find_map(|separator| {
            let name = &line[Parts::of(line, separator, false).key];
            let index = |name| section.indices.get(&self.dialect.key(name));
            let variable =
                || exported(name).filter(|_| separator.is_some() && section.name.is_empty());
            Some((*index(name).or_else(|| index(variable()?))?, separator))
        })
    }

    /// The key of an entry, normalised for comparison.
    fn key_name(&self, line: &[u8]) -> String {
        self.dialect
            .key(&line[Parts::of(line, separator(line), false).key])
    }

    fn change_section(&mut self, section: &Section<'_>) {
        let Some(&(start, end)) = section.ranges.last() else {
            return;
        };
        let own_style = Style::of_last(&self.items[start..end]);
        let place = self.place(start, end);
        for key in &section.keys {
            let commented = key.commented.filter(|at| *at >= start);
            let example =
                commented.and_then(|at| Style::of_comment(self.items[at].line, &self.model));
            // In a shell script, do not copy the style of a nearby line, which may be code such as
            // `if [ "$a" = b ]`.
            let style = match own_style.or(example).unwrap_or(self.model) {
                _ if key.syntax == Syntax::Shell => Style::default(),
                style => style,
            };
            self.change_key(key, &style, commented.map_or(place, |at| at + 1));
        }
    }

    /// Moves new lines out of the blocks of other resources, which would remove them again.
    fn leave_blocks(&mut self) {
        // Inside a block, the first insertion point whose lines can move past the block's end
        // without changing section.
        let mut inside = None;
        for (at, item) in self.items.iter().enumerate() {
            match (item.kind, region::begins(item.line.trim_ascii())) {
                (Kind::Comment, Some(true)) => inside = Some(at + 1),
                (Kind::Header, _) => inside = inside.map(|_| at + 1),
                (Kind::Comment, Some(false)) => {
                    let places = &mut self.inserted[inside.take().unwrap_or(at + 1)..=at + 1];
                    let lines = places.iter_mut().flat_map(core::mem::take).collect();
                    self.inserted[at + 1] = lines;
                }
                (Kind::Comment | Kind::Blank | Kind::Entry, _) => {}
            }
        }
    }

    /// The index of the item before which a section's new keys are inserted.
    fn place(&self, start: usize, end: usize) -> usize {
        let is = |at: &usize, kind| self.items[*at].kind == kind;
        if let Some(last) = (start..end).rfind(|at| is(at, Kind::Entry)) {
            return last + 1;
        }
        if end == self.items.len() {
            return (start..end)
                .rfind(|at| !is(at, Kind::Blank))
                .map_or(start, |at| at + 1);
        }
        // The comments right above a header belong to it, unless they start the file.
        let blank = (start..end).rfind(|at| is(at, Kind::Blank));
        blank.unwrap_or(if start == 0 { end } else { start })
    }

    /// Updates the lines of `key`. If the key is new, it is inserted before the item at `place`.
    fn change_key(&mut self, key: &Key<'_>, style: &Style<'_>, place: usize) {
        let (mut old, mut new) = (self.own_lines(key), &key.values[..]);
        let place = key.found.last().map_or(place, |(at, _)| at + 1);
        let mut place = old.first().map_or(place, |(at, _)| *at);
        // Skip the common prefix and suffix, so that adding or removing one value changes only one
        // line.
        while let ([first, old_rest @ ..], [value, new_rest @ ..]) = (old, new)
            && self.has(key, *first, *value)
        {
            (old, new, place) = (old_rest, new_rest, first.0 + 1);
        }
        while let ([old_rest @ .., last], [new_rest @ .., value]) = (old, new)
            && self.has(key, *last, *value)
        {
            (old, new) = (old_rest, new_rest);
        }
        for (index, found) in old.iter().enumerate() {
            self.replaced[found.0] = match new.get(index) {
                Some(value) if self.has(key, *found, *value) => None,
                Some(value) => Some(self.with_value(*found, key, *value, style)),
                None => Some(Vec::new()),
            };
            place = found.0 + 1;
        }
        let sibling = key
            .found
            .last()
            .and_then(|it| Style::of(self.items[it.0].line));
        let example = self.example(key);
        for value in new.iter().skip(old.len()) {
            let value = value.map(|value| self.spell(key, value, example));
            let line = sibling
                .as_ref()
                .unwrap_or(style)
                .line(&key.name, value.as_deref());
            self.inserted[place].extend_from_slice(&line);
        }
    }

    /// The value in the last line of `key`, or else in its commented-out default.
    fn example(&self, key: &Key<'_>) -> &'a [u8] {
        match (key.found.last(), key.commented) {
            (Some(found), _) => self.value(*found),
            (None, Some(at)) => {
                let line = uncommented(self.items[at].line);
                &line[Parts::of(line, separator(line), self.dialect.has_inline_comments).value]
            }
            (None, None) => b"",
        }
    }

    /// Quotes a value for the file, and adds a warning if the program may misread it.
    fn spell<'v>(&mut self, key: &Key<'_>, value: &'v str, example: &[u8]) -> Cow<'v, str> {
        let mut spelled = quoting::spell(key, value, example, &self.evidence);
        if self.dialect.is_of_pam && value.contains('$') {
            spelled.doubt = (!warnings::is_single_quoted(value)).then_some(warnings::NOT_EXPANDED);
        }
        let is_cut = !key.syntax.handles_comments() && self.dialect.has_comment(&spelled.text);
        if let Some(doubt) = is_cut.then_some(warnings::COMMENT).or(spelled.doubt) {
            let warning = format!("the value of {} {doubt}", key.name);
            if self.warnings.last() != Some(&warning) {
                self.warnings.push(warning);
            }
        }
        spelled.text
    }

    /// The existing lines of `key` that the new values replace. Its other lines are kept.
    fn own_lines<'k>(&self, key: &'k Key<'_>) -> &'k [(usize, Option<usize>)] {
        let Some(value) = key.values.first().filter(|_| !key.is_whole) else {
            return &key.found;
        };
        let mut lines = key.found.iter();
        let own = if let Some(added) = key.added(self.dialect) {
            let wanted = subject(added.as_bytes());
            let same = lines.rfind(|found| subject(self.value(**found)) == wanted);
            same.filter(|found| self.has(key, **found, *value) || self.is_one_setting(key, **found))
        } else if key.name.starts_with("dtoverlay=") {
            // Prefer an exact match, since an overlay can be loaded several times with different
            // parameters.
            let equal = lines.rfind(|found| self.has(key, **found, *value));
            equal.or(key.found.last())
        } else {
            key.found.last()
        };
        own.map_or(&[], core::slice::from_ref)
    }

    /// The value in the first line of an entry.
    fn value(&self, (at, separator): (usize, Option<usize>)) -> &'a [u8] {
        let line = self.items[at].line;
        &line[Parts::of(line, separator, self.dialect.has_inline_comments).value]
    }

    /// Whether an entry holds a single setting, unlike `Environment=A=1 B=2`.
    fn is_one_setting(&self, key: &Key<'_>, found: (usize, Option<usize>)) -> bool {
        let value = self.value(found);
        let has_several = if key.syntax == Syntax::Environment {
            quoting::has_several_variables(value)
        } else {
            value.split(|byte| *byte == b'=').nth(2).is_some()
        };
        !has_several && !self.items[found.0].is_continued
    }

    /// Whether the entry at index `at` already has `value`. A bare key is equivalent to `true`.
    fn has(
        &self,
        key: &Key<'_>,
        (at, separator): (usize, Option<usize>),
        value: Option<&str>,
    ) -> bool {
        let Item { line, .. } = self.items[at];
        let parts = Parts::of(line, separator, self.dialect.has_inline_comments);
        let (Some(_), Some(value)) = (separator, value) else {
            return separator.is_none() && matches!(value, None | Some("true"));
        };
        let with_comment = line[parts.value.start..].trim_ascii();
        let old = &line[parts.value];
        let is = |text: &str| [old, with_comment].contains(&text.as_bytes());
        let spelled = quoting::spell(key, value, old, &self.evidence);
        !self.items[at].is_continued && (is(&spelled.text) || (spelled.accepts_bare && is(value)))
    }

    /// Returns the first line of an entry with its value replaced.
    fn with_value(
        &mut self,
        (at, separator): (usize, Option<usize>),
        key: &Key<'_>,
        value: Option<&str>,
        style: &Style<'_>,
    ) -> Vec<u8> {
        let Item { line, .. } = self.items[at];
        let parts = Parts::of(line, separator, self.dialect.has_inline_comments);
        // If the value only gains quotes, text that looks like a comment is really the end of the
        // value.
        let is_same = value.map(str::as_bytes) == Some(line[parts.value.start..].trim_ascii());
        let rest = if is_same {
            b""
        } else {
            &line[parts.value.end..]
        };
        let value = value.map(|value| self.spell(key, value, &line[parts.value.clone()]));
        let value = value.as_deref();
        let mut new = line[..parts.value.start].to_vec();
        if let (Some(sign), Some(value)) = (separator, value) {
            // If the old value was empty, as in `key =` or `key:`, add the usual space after the
            // separator.
            let is_spaced = sign > parts.key.end || line[sign] == b':';
            if is_spaced && parts.value == (sign + 1..sign + 1) && !value.is_empty() {
                new.push(b' ');
            }
            push_value(&mut new, value);
        } else {
            new.truncate(parts.key.end);
            new.append(&mut style.assignment(&key.name, value));
        }
        // A value with a comment of its own replaces the old comment.
        if !self.dialect.has_inline_comments
            || read::comment(&new, parts.value.start.min(new.len())) == new.len()
        {
            if rest.starts_with(b"#") || rest.starts_with(b";") {
                new.push(b' ');
            }
            new.extend_from_slice(rest);
        }
        new
    }

    fn add_section(&mut self, section: &Section<'_>) {
        if !section.is_new(self.removes) {
            return;
        }
        let mut lines = Vec::new();
        for key in &section.keys {
            for value in &key.values {
                let value = value.map(|value| self.spell(key, value, b""));
                lines.append(&mut self.model.line(&key.name, value.as_deref()));
            }
        }
        let end = &mut self.inserted[self.items.len()];
        let follows_text =
            !end.is_empty() || self.items.last().is_some_and(|it| it.kind != Kind::Blank);
        if follows_text && !self.is_dense {
            end.push(b'\n');
        }
        end.extend_from_slice(&[b"[", section.name.as_bytes(), b"]\n", &lines].concat());
    }

    /// Returns the new content and each item's end offset in it, including any lines inserted after
    /// the item. An inserted line uses the line ending of the line above.
    fn write(&self, mut line_end: &'a [u8]) -> (Vec<u8>, Vec<usize>) {
        let (mut file, mut ends) = (Vec::new(), Vec::new());
        for (at, inserted) in self.inserted.iter().enumerate() {
            let is_open = file.last().is_some_and(|last| *last != b'\n');
            if !inserted.is_empty() {
                // Add an empty line after a trailing backslash, so that the new line does not
                // continue the value.
                let is_joined = lines::content(&file).ends_with(b"\\") && inserted[0] != b'\n';
                file.extend_from_slice(
                    &line_end.repeat(usize::from(is_open) + usize::from(is_joined)),
                );
                for line in lines::split(inserted) {
                    file.extend_from_slice(lines::content(line));
                    file.extend_from_slice(line_end);
                }
                // If the file had no final line end, do not add one.
                file.truncate(file.len() - if is_open { line_end.len() } else { 0 });
            }
            ends.extend((at > 0).then_some(file.len()));
            let Some(Item { whole, .. }) = self.items.get(at) else {
                break;
            };
            let own_end = &whole[lines::content(whole).len()..];
            if own_end.ends_with(b"\n") {
                line_end = own_end;
            }
            match &self.replaced[at] {
                None => file.extend_from_slice(whole),
                Some(line) if line.is_empty() => {}
                Some(line) => file.extend_from_slice(&[line, own_end].concat()),
            }
        }
        (file, ends)
    }
}

/// The offsets of the separators at which the key of a line may end, the most specific first.
fn key_ends(line: &[u8]) -> impl Iterator<Item = Option<usize>> {
    let [equals, colon] = separators(line);
    let is_sign = |at: &usize| matches!(line.get(*at), Some(b'=' | b','));
    let after_name = end_of_name(line).map(|end| Some(end).filter(is_sign));
    after_name
        .into_iter()
        .chain([equals.or(colon), colon.or(equals)])
}

/// Whether the sections of a file follow each other without an empty line.
fn is_dense(items: &[Item<'_>]) -> bool {
    let has = |kind, items: &[Item<'_>]| items.iter().filter(|it| it.kind == kind).count();
    has(Kind::Header, items) > 1 && has(Kind::Blank, items) == 0
}
