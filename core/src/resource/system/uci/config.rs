//! A parsed file of OpenWrt's configuration: finds its sections, and adds and removes statements.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;
use core::fmt;

use super::conditions::terms;
use super::statement::{self, Statement};
use crate::error::Result;
use crate::resource::system::document::{Bytes, Document};
use crate::text::pieces::{Order, Pieces};
use crate::value::{NameMap, Text};

/// A parsed UCI file. Statements and sections have ids that remain stable across edits.
#[derive(Default)]
pub(crate) struct Config {
    /// The source text of each statement. Concatenated, they reproduce the file exactly.
    pub(super) texts: Pieces,
    /// The statements by their ids.
    statements: Vec<Statement>,
    /// The sections, in file order.
    pub(crate) sections: Vec<Section>,
    order: Order,
    /// The ids of the sections that have a name in the file.
    by_name: NameMap<usize>,
    /// The ids of the sections of each type, in the order of the file.
    by_kind: NameMap<Vec<usize>>,
    /// The ids of the sections that each [`Selector::ByOption`] matches, or has matched before a
    /// change.
    by_option: OnceCell<NameMap<Vec<usize>>>,
    /// Whether a change can alter the meaning of other statements.
    pub(super) is_fragile: bool,
    /// A token unique to this parse, used to detect ids that came from a different parse.
    pub(crate) identity: Rc<()>,
}

/// A UCI section. A named section can be split over several `config` blocks.
#[derive(Default)]
pub(crate) struct Section {
    pub(crate) id: usize,
    /// The section's position among the sections of the file.
    pub(crate) index: usize,
    pub(crate) kind: String,
    /// The section's name; empty for an anonymous section.
    name: Text,
    /// The ids of the section's statements, excluding blank lines and comments.
    statements: Vec<usize>,
    /// The id of the last one in the file, unless it was removed.
    last: usize,
    /// The ids of the statements that set options, sorted by option.
    options: Vec<usize>,
}

/// How a section is found.
#[derive(Clone, Copy)]
pub(crate) enum Selector<'a> {
    /// By name, such as `lan`.
    Named(&'a str),
    /// By type and index, such as `@system[0]`. The index -1 selects the last section of that type.
    Numbered(&'a str, i32),
    /// `@rule[name=Allow-Ping]`: a type, an option and its value.
    ByOption(&'a str, &'a str, &'a str),
    /// `@forwarding[src=guest,dest=lan]`: a type, and the text between the outer brackets.
    ByOptions(&'a str, &'a str),
}

impl Document for Config {
    fn parse(file: &Bytes) -> Result<Self> {
        let statements = statement::split(file)?;
        let mut lengths = statements.iter().map(|(_, text)| text.len());
        let mut config = Self {
            texts: Pieces::new(file, 0, statements.len(), &mut lengths),
            // With these endings, an appended newline would not terminate the last statement, so
            // the file must be parsed again after an edit.
            is_fragile: [&b";"[..], b"\\", b"\\\n"]
                .iter()
                .any(|it| file.ends_with(it)),
            ..Self::default()
        };
        let mut section = None;
        for (statement, _) in statements {
            section = config.add(statement, section, config.sections.len());
        }
        Ok(config)
    }

    fn size(&self) -> usize {
        self.texts.size()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.texts.to_bytes()
    }
}

impl Config {
    /// The first section that a selector finds.
    pub(crate) fn find(&self, selector: Selector<'_>) -> Option<&Section> {
        self.find_all(selector).next()
    }

    /// All sections that match a selector. Only a selector by option can match more than one.
    pub(crate) fn find_all<'c>(
        &'c self,
        selector: Selector<'_>,
    ) -> impl Iterator<Item = &'c Section> + use<'c> {
        let indexes = match selector {
            Selector::Named(name) => Vec::from_iter(self.named(name)),
            Selector::Numbered(kind, number) => Vec::from_iter(self.numbered(kind, number)),
            Selector::ByOption(kind, ..) | Selector::ByOptions(kind, _) => {
                self.meeting(kind, &selector.conditions())
            }
        };
        indexes.into_iter().filter_map(|at| self.sections.get(at))
    }

    /// The section whose id is `id`; `None` if it was removed.
    pub(crate) fn section(&self, id: usize) -> Option<&Section> {
        self.sections.get(self.order.position(id)?)
    }

    fn named(&self, name: &str) -> Option<usize> {
        let generated = generated_index(name).and_then(|at| self.sections.get(at));
        match generated.filter(|it| it.is_unnamed() && *it.name() == *name) {
            Some(section) => Some(section.index),
            None => self.order.position(*self.by_name.get(name)?),
        }
    }

    fn numbered(&self, kind: &str, number: i32) -> Option<usize> {
        let all = self.by_kind.get(kind)?;
        let start = if number < 0 { all.len() } else { 0 };
        let at = start.checked_add_signed(number as isize)?;
        self.order.position(*all.get(at)?)
    }

    /// The indexes of the sections of type `kind` that match every (option, value) pair in
    /// `conditions`.
    fn meeting(&self, kind: &str, conditions: &[(&str, &str)]) -> Vec<usize> {
        let index = self.by_option.get_or_init(|| self.index_options());
        let candidates = conditions.iter().map(|(option, value)| {
            let ids = index.get(&index_key(kind, option, value));
            ids.map_or(&[][..], Vec::as_slice)
        });
        let fewest = candidates.min_by_key(|ids| ids.len()).unwrap_or_default();
        let mut indexes = self.order.positions(fewest);
        indexes.retain(|at| {
            conditions.iter().all(|(option, wanted)| {
                let values = self.values(&self.sections[*at], option).into_iter();
                values
                    .flat_map(|it| terms(option, it))
                    .any(|it| it == *wanted)
            })
        });
        indexes
    }

    fn index_options(&self) -> NameMap<Vec<usize>> {
        let mut index = NameMap::default();
        for section in &self.sections {
            for id in &section.statements {
                add_to_index(&mut index, section, &self.statements[*id]);
            }
        }
        index
    }

    /// The statements that set `option` in `section`, each as its keyword (`option` or `list`) and
    /// its value.
    pub(crate) fn settings(&self, section: &Section, option: &str) -> Vec<(&str, &str)> {
        let all = self.positions(section, option).into_iter();
        let all = all.filter_map(|at| self.statement(at));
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

    /// The value of an option. The last statement wins.
    pub(crate) fn value(&self, section: &Section, option: &str) -> Option<&str> {
        self.settings(section, option).pop().map(|(_, value)| value)
    }

    /// The value of a boolean option. `None` if it is missing or has another word.
    pub(crate) fn flag(&self, section: &Section, option: &str) -> Option<bool> {
        match self.value(section, option)? {
            "1" | "true" | "yes" | "on" => Some(true),
            "0" | "false" | "no" | "off" => Some(false),
            _ => None,
        }
    }

    /// The names of the options of a section.
    pub(crate) fn options(&self, section: &Section) -> Vec<&str> {
        let is_set = |name: &&str| !self.positions(section, name).is_empty();
        self.option_names(section).filter(is_set).collect()
    }

    /// The options that a section has, or had before a change.
    pub(crate) fn option_names<'c, 's>(
        &'c self,
        section: &'s Section,
    ) -> impl Iterator<Item = &'c str> + use<'c, 's> {
        let mut rest = &section.options[..];
        core::iter::from_fn(move || {
            let name = self.statements[*rest.first()?].word(1);
            // Only a list has several statements.
            let is_list = rest
                .get(1)
                .is_some_and(|id| self.statements[*id].word(1) == name);
            rest = &rest[if is_list {
                self.ids_of(rest, name).len()
            } else {
                1
            }..];
            Some(name)
        })
    }

    /// The positions of the statements of an option.
    pub(super) fn positions(&self, section: &Section, option: &str) -> Vec<usize> {
        self.texts.positions(self.ids_of(&section.options, option))
    }

    /// The part of a section's `options` that sets this one.
    fn ids_of<'s>(&self, options: &'s [usize], option: &str) -> &'s [usize] {
        let name = |id: &usize| self.statements[*id].word(1);
        let rest = &options[options.partition_point(|id| name(id) < option)..];
        &rest[..rest.partition_point(|id| name(id) == option)]
    }

    /// The positions of a section's statements, excluding blank lines and comments, in no
    /// particular order.
    pub(super) fn statements_of(&self, section: &Section) -> impl Iterator<Item = usize> {
        (section.statements.iter()).filter_map(|id| self.texts.position(*id))
    }

    /// The position after the last statement of a section.
    pub(super) fn end_of(&self, section: &Section) -> usize {
        let last = self.texts.position(section.last);
        last.or_else(|| self.statements_of(section).max())
            .map_or(0, |at| at + 1)
    }

    /// The statement at a position.
    pub(super) fn statement(&self, at: usize) -> Option<&Statement> {
        self.statements.get(self.texts.id(at)?)
    }
}

/// Editing methods. Call [`Config::finish`] after a resource's last edit.
impl Config {
    /// Inserts statements before position `at`. They are added to the section at `index`, or start
    /// a new section there.
    pub(super) fn insert(&mut self, at: usize, text: &[u8], index: usize) -> Result<()> {
        let statements = statement::split(text)?;
        let mut section = Some(index);
        let texts: Vec<&[u8]> = statements.iter().map(|(_, text)| *text).collect();
        self.texts.insert_all(at, &texts);
        for (statement, _) in statements {
            section = self.add(statement, section, index);
        }
        Ok(())
    }

    /// Forgets the sections with these indexes, whose statements were removed.
    pub(super) fn forget(&mut self, indexes: &[usize]) {
        self.order.remove(indexes);
        let is_kept = |id: &usize| self.order.position(*id).is_some();
        self.sections.retain(|section| is_kept(&section.id));
        for ids in self.by_kind.values_mut() {
            ids.retain(is_kept);
        }
        self.renumber(0);
    }

    /// Parses the file again if the edits may have changed the meaning of other statements.
    pub(super) fn finish(&mut self) -> Result<()> {
        if self.is_fragile {
            *self = Self::parse(&Rc::new(self.to_bytes()))?;
        }
        Ok(())
    }

    /// Registers `statement` under the next id, and returns the index of its section. That is
    /// `current`, unless it is a `config` statement, which reopens a section or creates one at
    /// index `new`.
    fn add(&mut self, statement: Statement, current: Option<usize>, new: usize) -> Option<usize> {
        let id = self.statements.len();
        let index = match statement.keyword() {
            "config" => Some(self.open(statement.word(1), statement.word(2), new)),
            _ => current,
        };
        if let Some(section) = index.and_then(|at| self.sections.get_mut(at))
            && statement.count > 0
        {
            let [last, new] = [section.last, id].map(|id| self.texts.position(id));
            if section.statements.is_empty() || (last.is_some() && last < new) {
                section.last = id;
            }
            section.statements.push(id);
            if statement.is_setting() {
                let is_before =
                    |other: &usize| self.statements[*other].word(1) <= statement.word(1);
                section
                    .options
                    .insert(section.options.partition_point(is_before), id);
            }
            if let Some(index) = self.by_option.get_mut() {
                add_to_index(index, section, &statement);
            }
        }
        self.statements.push(statement);
        index
    }

    /// Returns the index of the section `name`. If no such section exists, creates it at `index`.
    fn open(&mut self, kind: &str, name: &str, index: usize) -> usize {
        // Parse again after edits if a name looks generated: it would refer to any anonymous
        // section that moves to the matching index.
        self.is_fragile |= generated_index(name).is_some();
        if let Some(known) = self.named(name) {
            return known;
        }
        let id = self.order.insert(index, 1);
        if !name.is_empty() {
            self.by_name.insert(name.into(), id);
        }
        let of_kind = self.by_kind.or_default(kind);
        let place = of_kind.partition_point(|it| self.order.position(*it) < Some(index));
        of_kind.insert(place, id);
        let section = Section {
            id,
            kind: kind.into(),
            name: name.into(),
            ..Section::default()
        };
        self.sections.insert(index, section);
        self.renumber(index);
        index
    }

    fn renumber(&mut self, first: usize) {
        for index in first..self.sections.len() {
            self.sections[index].index = index;
        }
    }
}

impl Section {
    /// Whether the section is anonymous, so that `uci` generates its name.
    pub(crate) fn is_unnamed(&self) -> bool {
        self.name.is_empty()
    }

    /// The section's name. For an anonymous section, `uci` generates one from its position and the
    /// djb2 hash of its type.
    pub(crate) fn name(&self) -> Text {
        if !self.is_unnamed() {
            return self.name.clone();
        }
        let add = |hash: u16, byte: u8| hash.wrapping_mul(33).wrapping_add(byte.into());
        let hash = self.kind.bytes().fold(5381, add);
        format!("cfg{:02x}{hash:04x}", self.index + 1).into()
    }
}

/// Extracts the section index from a name in the format that `uci` generates.
pub(crate) fn generated_index(name: &str) -> Option<usize> {
    let digits = name.strip_prefix("cfg")?;
    let number = digits.get(..digits.len().checked_sub(4)?)?;
    usize::from_str_radix(number, 16).ok()?.checked_sub(1)
}

fn add_to_index(index: &mut NameMap<Vec<usize>>, section: &Section, statement: &Statement) {
    let (option, value) = (statement.word(1), statement.word(2));
    for term in terms(option, value).filter(|_| statement.is_setting()) {
        let ids = index.or_default(&index_key(&section.kind, option, term));
        if ids.last() != Some(&section.id) {
            ids.push(section.id);
        }
    }
}

fn index_key(kind: &str, option: &str, value: &str) -> String {
    [kind, "\0", option, "\0", value].concat()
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
