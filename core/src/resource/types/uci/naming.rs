//! Tracks which sections of a file the run's resources refer to.
//!
//! Each new section needs an insertion point, and a run may add thousands. The result is therefore
//! cached, and updated incrementally as resources run.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::declared::{Declared, Entry};
use super::order::RULES;
use super::path::Path;
use crate::resource::system::uci::{Config, Section, Selector, generated_index};
use crate::value::{NameMap, Text};

/// Which sections of a parsed file the manifests refer to, and whether those resources have run.
#[derive(Debug)]
pub(super) struct Naming {
    /// The cache key: the identity of the parsed file, and the version of [`Declared`].
    of: (Rc<()>, usize),
    /// How many resources had run at the last update.
    finished: usize,
    /// Which resources refer to each section, indexed by section id.
    named: Vec<Named>,
    /// For each type, the ids of the sections that a new section can go before, in reverse order.
    later: NameMap<Vec<usize>>,
    /// The resources that find their section by its position.
    counting: Vec<Text>,
}

/// Which resources refer to a section. Later variants take precedence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Named {
    Never,
    /// Only single-option resources that have not run yet refer to the section.
    OptionLater,
    /// Only resources that have not run yet refer to the section.
    Later,
    Earlier,
}

impl Naming {
    pub(super) fn of(file: &str, config: &Config, declared: &Declared) -> Self {
        let mut naming = Self {
            of: (config.identity.clone(), declared.version.get()),
            finished: declared.finished_count(),
            named: Vec::new(),
            later: NameMap::default(),
            counting: Vec::new(),
        };
        declared.each(file, &mut |name, path, entry| {
            naming.add(&path, entry, config);
            let counts = match path.section {
                Selector::Numbered(..) => true,
                Selector::Named(name) => generated_index(name).is_some(),
                Selector::ByOption(..) | Selector::ByOptions(..) => false,
            };
            naming.counting.extend(counts.then(|| name.clone()));
        });
        for section in config.sections.iter().rev() {
            if naming.is_later(section) {
                naming.later.or_default(&section.kind).push(section.id);
            }
        }
        naming
    }

    /// Whether this cache was built for the same parsed file and declared resources.
    pub(super) fn is_of(&self, config: &Config, declared: &Declared) -> bool {
        Rc::ptr_eq(&self.of.0, &config.identity) && self.of.1 == declared.version.get()
    }

    pub(super) fn is_named(&self, section: &Section) -> bool {
        self.get(section) != Named::Never
    }

    /// The first section of type `kind` that is named only by resources that have not run yet.
    pub(super) fn first_later<'c>(
        &mut self,
        file: &str,
        kind: &str,
        config: &'c Config,
        declared: &Declared,
    ) -> Option<&'c Section> {
        let count = core::mem::replace(&mut self.finished, declared.finished_count());
        declared.each_since(count, file, &mut |_, path, entry| {
            self.add(&path, entry, config);
        });
        loop {
            let section = config.section(*self.later.get(kind)?.last()?);
            if section.is_some_and(|it| self.is_later(it)) {
                return section;
            }
            self.later.or_default(kind).pop();
        }
    }

    /// Finds a resource that would select a different section if a section of type `kind` were
    /// inserted or removed at `index`.
    pub(super) fn shifted(&self, kind: &str, index: usize, config: &Config) -> Option<String> {
        let is_shifted = |selector| match (selector, config.find(selector)) {
            (Selector::Numbered(own, number), found) => {
                own == kind && (number < 0 || found.is_none_or(|it| it.index >= index))
            }
            // A generated name such as `cfg03dc81` contains the section's position.
            (_, found) => found.is_some_and(|it| it.is_unnamed() && it.index >= index),
        };
        let mut names = self.counting.iter();
        let name = names.find(|it| Path::parse(it).is_some_and(|it| is_shifted(it.section)))?;
        Some(format!("uci#{name}"))
    }

    fn add(&mut self, path: &Path<'_>, entry: Entry, config: &Config) {
        let how = match entry {
            _ if !entry.keeps_section => return,
            _ if entry.has_run => Named::Earlier,
            _ if path.option.is_some() => Named::OptionLater,
            _ => Named::Later,
        };
        for section in config.find_all(path.section) {
            let count = self.named.len().max(section.id + 1);
            self.named.resize(count, Named::Never);
            self.named[section.id] = how.max(self.named[section.id]);
        }
    }

    fn get(&self, section: &Section) -> Named {
        self.named.get(section.id).copied().unwrap_or(Named::Never)
    }

    fn is_later(&self, section: &Section) -> bool {
        let named = self.get(section);
        named == Named::Later || (named == Named::OptionLater && RULES.contains(&&*section.kind))
    }
}
