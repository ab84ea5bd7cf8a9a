//! Edits an INI file using an excerpt: only the items that can affect the result.
//!
//! The editor looks only at the lines of the wanted keys and at the first or last item of certain
//! kinds, so any excerpt with those items gives the same result. A new rule that looks at other
//! items must tag them in [`tag_item`] and select them in [`Picker`].

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::dialect::{Dialect, Program};
use super::empty::is_empty_map;
use super::quoting::Evidence;
use super::read::{self, Item, Kind, Parts, exported, header, separator, uncommented};
use super::style::Style;
use super::wanted::{self, Key, Section, adds_up, subject};
use super::warnings::{is_php_ini, is_php_special, require_lines, spaced_key};
use super::{Editor, key_ends, toml_names};
use crate::error::Result;
use crate::resource::types::file::index::{Index, Places, Splice};
use crate::resource::types::file::settings::{Edit, line_end};
use crate::resource::types::file::values::Setting;
use crate::text::{region, ssh_config};

/// Indexes the items of a file; `None` if it cannot be parsed.
pub(in crate::resource::types::file) fn index(file: &[u8], path: &str) -> Option<Index> {
    require_lines(path).ok()?;
    let dialect = Dialect::of(path);
    Index::of(
        file,
        0..file.len(),
        Rc::new(move |text, _, tag| {
            let mut at = 0;
            for item in read::items("", text, dialect).ok()? {
                tag_item(&item, dialect, &mut |name| tag(at, name));
                at += item.whole.len();
            }
            Some(())
        }),
    )
}

/// The changes that [`super::put`] makes; `None` if they may affect how other lines are read.
///
/// # Errors
/// As [`super::put`].
pub(in crate::resource::types::file) fn splices(
    file: &[u8],
    index: &Index,
    edit: Edit<'_>,
) -> Result<Option<Vec<Splice>>> {
    let dialect = Dialect::of(edit.path);
    let (offsets, items) = Picker::excerpt(file, index, edit, dialect);
    let (new, ends) = Editor::of(&items, edit, dialect)?.write(line_end(file).as_bytes());
    let (mut splices, mut start) = (Vec::new(), 0);
    for ((at, item), end) in offsets.iter().zip(&items).zip(&ends) {
        let range = *at..at + item.whole.len();
        Splice::replace(&mut splices, file, range, &new[start..*end]);
        start = *end;
    }
    let is_certain = splices.is_empty()
        || (!(dialect.is_toml && may_repeat_name(index, edit, dialect))
            && index.places(UNCLOSED).is_empty()
            && reads_back(&new, &ends, edit));
    Ok(is_certain.then_some(splices))
}

/// Whether a TOML file may have a name of `edit` in another spelling.
fn may_repeat_name(index: &Index, edit: Edit<'_>, dialect: Dialect) -> bool {
    let has = |tag: &str| !index.places(tag).is_empty();
    let is_doubtful = |key: &str| key.contains(['.', '"', '\'']) || has(&[HIDDEN, key].concat());
    edit.members.iter().any(|(name, setting)| match setting {
        Setting::Map(keys) => {
            !has(&header_tag(name.as_bytes(), dialect))
                || keys.iter().any(|(key, _)| is_doubtful(key))
        }
        _ => is_doubtful(name),
    })
}

/// Returns the same warnings as [`super::warnings()`], but reads only an excerpt of the file.
pub(in crate::resource::types::file) fn warnings(
    file: &[u8],
    index: &Index,
    edit: Edit<'_>,
) -> Vec<String> {
    let dialect = Dialect::of(edit.path);
    let (_, items) = Picker::excerpt(file, index, edit, dialect);
    Editor::of(&items, edit, dialect).map_or(Vec::new(), |editor| editor.warnings)
}

/// Whether the edited excerpt parses back to the wanted values, with no item extending past an
/// offset in `ends`. Omitted lines can only separate items, so the result also holds for the whole
/// file.
fn reads_back(new: &[u8], ends: &[usize], edit: Edit<'_>) -> bool {
    let dialect = Dialect::of(edit.path);
    let Ok(items) = read::items("", new, dialect) else {
        return false;
    };
    let mut end = 0;
    let is_separate = |item: &Item<'_>| {
        let start = end;
        end += item.whole.len();
        let next = ends.get(ends.partition_point(|it| *it <= start));
        next.is_some_and(|next| end <= *next) && !item.is_unclosed(dialect)
    };
    let is_same = |editor: Editor<'_>| editor.write(b"\n").0 == new;
    items.iter().all(is_separate) && Editor::of(&items, edit, dialect).is_ok_and(is_same)
}

fn tag_item(item: &Item<'_>, dialect: Dialect, tag: &mut dyn FnMut(&str)) {
    let line = item.line;
    if dialect.is_toml {
        for name in toml_names::hidden_names(&String::from_utf8_lossy(line)) {
            tag(&[HIDDEN, name].concat());
        }
    }
    let mut tag_if = |is_so: bool, name: &str| {
        if is_so {
            tag(name);
        }
    };
    tag_if(true, ITEM);
    let is_sshd = dialect.program == Program::Sshd;
    tag_if(is_sshd && ssh_config::is_match(line), MATCH);
    match item.kind {
        Kind::Blank => tag(BLANK),
        Kind::Header => {
            tag(HEADER);
            tag(&header_tag(header(line).unwrap_or_default(), dialect));
        }
        Kind::Comment => {
            tag_if(region::begins(line.trim_ascii()).is_some(), MARK);
            tag(COMMENT);
            let line = uncommented(line);
            if key_ends(line).any(|end| end.is_some()) {
                for name in names(line) {
                    tag(&[KEY, &dialect.key(name)].concat());
                }
            }
        }
        Kind::Entry => {
            let evidence = Evidence::of(core::slice::from_ref(item));
            tag_if(evidence.is_script, EXPORT);
            tag_if(!evidence.is_variables, SPACED);
            tag_if(evidence.has_quotes, QUOTED);
            tag_if(Style::of(line).is_some(), STYLED);
            tag_if(item.is_unclosed(dialect), UNCLOSED);
            tag(ENTRY);
            tag_entry(line, dialect, tag);
        }
    }
}

fn tag_entry(line: &[u8], dialect: Dialect, tag: &mut dyn FnMut(&str)) {
    let mut names = names(line);
    names.extend(spaced_key(line, true));
    for name in &names {
        let name = dialect.key(name);
        if names.len() == 1 && adds_up(&name, "=", dialect) {
            let value = Parts::of(line, separator(line), dialect.has_inline_comments).value;
            tag(&[ADDED, &name].concat());
            tag(&subject_tag(&name, &line[value]));
        } else {
            tag(&[KEY, &name].concat());
        }
    }
}

/// The keys that [`Editor::key_of`] may find in a line.
fn names(line: &[u8]) -> Vec<&[u8]> {
    let mut names = Vec::new();
    for end in key_ends(line) {
        let name = &line[Parts::of(line, end, false).key];
        if !names.contains(&name) {
            names.push(name);
            names.extend(exported(name));
        }
    }
    names
}

/// The tag for a section header, normalised so that all names the editor may treat as equal share a
/// tag.
fn header_tag(name: &[u8], dialect: Dialect) -> String {
    ["[", &dialect.key(name).to_ascii_lowercase()].concat()
}

fn subject_tag(key: &str, value: &[u8]) -> String {
    [ADDED, key, "=", &String::from_utf8_lossy(subject(value))].concat()
}

/// Collects the offsets of the items of an excerpt.
struct Picker<'a> {
    file: &'a [u8],
    index: &'a Index,
    dialect: Dialect,
    path: &'a str,
    /// The items that the editor may change, or put new lines next to.
    picked: Vec<usize>,
    /// The occurrences of the wanted sections, without their headers.
    sections: Vec<Range<usize>>,
}

impl<'a> Picker<'a> {
    /// The items of the excerpt for an edit, and their offsets.
    fn excerpt(
        file: &'a [u8],
        index: &'a Index,
        edit: Edit<'a>,
        dialect: Dialect,
    ) -> (Vec<usize>, Vec<Item<'a>>) {
        let mut picker = Self {
            file,
            index,
            dialect,
            path: edit.path,
            picked: Vec::new(),
            sections: Vec::new(),
        };
        // `{name: {}}` can be a key or a section depending on the file, so pick the items for both.
        let is_unknown = edit.members.iter().any(|(_, it)| is_empty_map(it));
        for is_flag in [false, true].into_iter().take(1 + usize::from(is_unknown)) {
            for (name, section) in wanted::sections(edit, dialect, &|_| is_flag).iter() {
                picker.pick_section(name, section);
            }
        }
        let offsets = picker.with_context();
        let items = offsets.iter().map(|at| picker.item(*at)).collect();
        (offsets, items)
    }

    fn item(&self, at: usize) -> Item<'a> {
        Item::of(&self.file[at..self.next(ITEM, at)])
    }

    /// The offset of the first item after `at` that has `tag`, or else the end of the file.
    fn next(&self, tag: &str, at: usize) -> usize {
        self.index.places(tag).after(at).unwrap_or(self.file.len())
    }

    fn pick(&mut self, places: Places<'_>, range: &Range<usize>) {
        self.picked.extend(places.within(range).iter());
    }

    fn pick_section(&mut self, name: &str, section: &Section<'_>) {
        let (index, dialect, size) = (self.index, self.dialect, self.file.len());
        let mut ranges = Vec::new();
        if name.is_empty() {
            ranges.push(0..index.places(HEADER).first().unwrap_or(size));
        } else {
            for at in index.places(&header_tag(name.as_bytes(), dialect)).iter() {
                self.picked.push(at);
                if dialect.name(header(self.item(at).line).unwrap_or_default()) == name {
                    ranges.push(at + 1..self.next(HEADER, at));
                }
            }
        }
        let may_be_records = dialect.program == Program::Other && ranges.len() > 1;
        for (count, range) in ranges.iter().enumerate() {
            if section.is_removed || (may_be_records && count < 2) {
                self.pick(index.places(ENTRY), range);
            }
        }
        let ignores_sections = is_php_ini(self.path, dialect) && !is_php_special(name.as_bytes());
        for key in &section.keys {
            let added = key.added(dialect);
            if ignores_sections && !key.name.ends_with("extension") {
                self.pick_key(key, None, &(0..size));
            } else if key.is_at_top {
                self.pick_key(key, None, &(ranges[0].end..size));
            }
            for range in &ranges {
                self.pick_key(key, added, range);
            }
        }
        // Skip the top-level section if it has no keys: it is always listed, even when unused.
        if !name.is_empty() || !section.keys.is_empty() {
            self.sections.append(&mut ranges);
        }
    }

    /// Picks the lines of `key` within `range`. If a value is `added` to a cumulative key, only the
    /// last entry and the entries for the same variable or extension are needed.
    fn pick_key(&mut self, key: &Key<'_>, added: Option<&str>, range: &Range<usize>) {
        let (index, name) = (self.index, self.dialect.key(key.name.as_bytes()));
        self.pick(index.places(&[KEY, &name].concat()), range);
        let all = index.places(&[ADDED, &name].concat());
        let Some(value) = added else {
            return self.pick(all, range);
        };
        self.picked.extend(all.within(range).last());
        self.pick(index.places(&subject_tag(&name, value.as_bytes())), range);
    }

    /// Returns the sorted offsets of the picked items and the surrounding items that the editor
    /// inspects.
    fn with_context(&mut self) -> Vec<usize> {
        let index = self.index;
        let mut places = core::mem::take(&mut self.picked);
        places.sort_unstable();
        // Search back to an item that was not picked: picked items may change, and verifying the
        // result needs an unchanged one.
        let picked = places.clone();
        let last_of = |tag, range: &Range<usize>, to: &mut Vec<usize>| {
            for at in index.places(tag).within(range).iter().rev() {
                to.push(at);
                if picked.binary_search(&at).is_err() {
                    break;
                }
            }
        };
        let [items, entries, headers, marks] =
            [ITEM, ENTRY, HEADER, MARK].map(|tag| index.places(tag));
        for range in &self.sections {
            for tag in [ENTRY, COMMENT, BLANK, STYLED] {
                last_of(tag, range, &mut places);
            }
            places.extend(Some(range.end).filter(|end| *end < self.file.len()));
        }
        places.extend(items.last());
        // Include the next block marker, because new lines inside a managed block are moved past
        // its end.
        for at in 0..places.len() {
            places.extend(marks.after(places[at]));
        }
        places.sort_unstable();
        places.dedup();
        let mut all = places.clone();
        for at in places {
            for kind in [items, entries, headers, marks] {
                all.extend(kind.before(at));
                all.extend(kind.after(at));
            }
        }
        for tag in [ENTRY, HEADER, BLANK, STYLED, EXPORT, SPACED, QUOTED] {
            last_of(tag, &(0..self.file.len()), &mut all);
        }
        all.push(0);
        all.extend(headers.first());
        all.extend(index.places(MATCH).first());
        all.sort_unstable();
        all.dedup();
        all
    }
}

const ITEM: &str = "item";
const BLANK: &str = "blank";
const COMMENT: &str = "comment";
const HEADER: &str = "header";
const ENTRY: &str = "entry";
/// The tag for a comment that begins or ends a managed block.
const MARK: &str = "mark";
/// The tag for a `Match` line in sshd's configuration.
const MATCH: &str = "match";
/// The tag for an entry whose style new lines can imitate.
const STYLED: &str = "styled";
/// The tag for an entry with an open quote or bracket; see [`Item::is_unclosed`].
const UNCLOSED: &str = "unclosed";
// The tags for the entries that determine a file's `Evidence`.
const EXPORT: &str = "export";
const SPACED: &str = "spaced";
const QUOTED: &str = "quoted";
/// The tag prefix for a possible key name in an entry or comment.
const KEY: &str = "=";
/// Like [`KEY`], but for an entry of a cumulative key, such as `Environment`, whose name is
/// unambiguous.
const ADDED: &str = "+";
/// The tag prefix for [`toml_names::hidden_names`].
const HIDDEN: &str = ".";
