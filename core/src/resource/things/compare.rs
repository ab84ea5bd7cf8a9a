//! Finds the things of an old revision that a new revision neither names nor covers.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Ending, LINE, Mark, Noun, PATTERN, TEXT, Thing, Things, above, is_path, key};
use crate::span::Location;
use crate::text::pattern::Pattern;
use crate::value::NameMap;

/// An old resource that leaves something behind, or may do so.
pub(crate) struct Remains<'a> {
    /// The `type#name` of the resource.
    pub(crate) id: &'a str,
    pub(crate) site: &'a Location,
    /// Says what stays, without any content. `None` if nothing is known to stay.
    pub(crate) message: Option<String>,
    /// Whether the resource has things of which only the target can tell if they stay.
    pub(crate) is_open: bool,
}

/// What becomes of an old thing. Of two fates, the greater holds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fate {
    Stays,
    Unknown,
    /// The new revision manages or removes the thing.
    Handled,
}

struct Comparison<'a> {
    old: &'a Things,
    new: &'a Things,
    /// For each file, the patterns of the new revision that replace or remove old lines.
    patterns: NameMap<Vec<NewPattern<'a>>>,
    /// The steps left for trying those patterns.
    fuel: u64,
}

struct NewPattern<'a> {
    pattern: &'a Pattern,
    takes_all: bool,
    /// The old line that the pattern replaces, if it takes only one.
    taken: Option<&'a str>,
}

impl Things {
    /// The resources of this revision that leave something behind after a run of `new`.
    pub(crate) fn remains(&self, mut new: Self) -> Vec<Remains<'_>> {
        new.doubt_templates(self);
        let mut comparison = Comparison::new(self, &new);
        let (mut all, mut numbers) = (Vec::new(), 0..);
        for things in self.list.chunk_by(|a, b| a.resource == b.resource) {
            let resource = things.first().map(|thing| thing.resource);
            let Some((id, site)) = resource.and_then(|index| self.resources.get(index)) else {
                continue;
            };
            let (mut staying, mut is_open) = (Vec::new(), false);
            for (thing, number) in things.iter().zip(&mut numbers) {
                match comparison.fate(&[&thing.key, &thing.second_key], number) {
                    Fate::Handled => {}
                    _ if thing.ending == Ending::Kept => {}
                    Fate::Stays if thing.noun != Noun::Unknown && !new.unread.contains(id) => {
                        staying.push(thing);
                    }
                    Fate::Stays | Fate::Unknown => is_open = true,
                }
            }
            if is_open || !staying.is_empty() {
                all.push(Remains {
                    id,
                    site,
                    message: message(&staying),
                    is_open,
                });
            }
        }
        all
    }

    /// The fates of recorded things after a run of this revision. Each thing has one or more keys.
    /// `settled` has the lines that were there before.
    pub(crate) fn fates(&mut self, things: &[&[String]], settled: &Self) -> Vec<Fate> {
        self.doubt_templates(&Self::default());
        let mut comparison = Comparison::new(settled, self);
        let fates = things.iter().map(|keys| {
            let keys: Vec<&str> = keys.iter().map(String::as_str).collect();
            comparison.fate(&keys, usize::MAX)
        });
        fates.collect()
    }

    /// A line with a new template may turn out to be any of the `old` lines.
    fn doubt_templates(&mut self, old: &Self) {
        for (file, template) in core::mem::take(&mut self.templates) {
            if !old.has_line(&file, TEXT, &template) {
                self.mark(&key(&[&file, LINE]), &[Mark::Unknown]);
            }
        }
    }

    fn has_line(&self, file: &str, form: &str, text: &str) -> bool {
        self.marks(&key(&[file, LINE, form, text])).has(Mark::Named)
    }
}

impl<'a> Comparison<'a> {
    fn new(old: &'a Things, new: &'a Things) -> Self {
        let mut patterns = NameMap::default();
        for (file, all) in new.patterns.iter() {
            // A pattern that takes one line, and is not new, has found its line already.
            let own = all.iter().filter(|(pattern, takes_all)| {
                *takes_all || !old.has_line(file, PATTERN, pattern.source())
            });
            let own = own.map(|(pattern, takes_all)| NewPattern {
                pattern,
                takes_all: *takes_all,
                taken: None,
            });
            patterns.insert(file.clone(), own.collect());
        }
        Self {
            old,
            new,
            patterns,
            fuel: FUEL,
        }
    }

    /// The fate of the thing with these keys, which is at index `number` of the old revision. Only the
    /// first key may be empty, for the path `/`.
    fn fate(&mut self, keys: &[&'a str], number: usize) -> Fate {
        let mut fate = Fate::Stays;
        for (at, key) in keys.iter().enumerate() {
            if fate != Fate::Handled && (at == 0 || !key.is_empty()) {
                fate = fate.max(self.fate_of_key(key, number));
            }
        }
        for key in keys {
            if fate != Fate::Handled {
                fate = fate.max(self.fate_by_patterns(key));
            }
        }
        fate
    }

    fn fate_of_key(&self, key: &str, number: usize) -> Fate {
        let marks = self.new.marks(key);
        if marks.has(Mark::Named) || self.is_removed(key, number) || self.is_purged(key) {
            return Fate::Handled;
        }
        let mut fate = if marks.has(Mark::Unknown) {
            Fate::Unknown
        } else {
            Fate::Stays
        };
        for holder in above(key) {
            let marks = self.new.marks(holder);
            // Through a symlink that was there before, things went to its target.
            let is_replaced = marks.has(Mark::Replaces) && !self.old.marks(holder).has(Mark::Link);
            if marks.has(Mark::Covers) || is_replaced || self.is_removed(holder, number) {
                return Fate::Handled;
            }
            if marks.has(Mark::Unknown) {
                fate = Fate::Unknown;
            }
        }
        fate
    }

    /// Whether `key` is removed as a symlink, with its owner, or by the old revision itself.
    fn is_removed(&self, key: &str, number: usize) -> bool {
        let (old, new) = (self.old.marks(key), self.new.marks(key));
        let is_covered = |owner: &String| self.new.marks(owner).has(Mark::Covers);
        old.removed_after > number
            || (!new.has(Mark::Named) && self.old.owners.get(key).is_some_and(is_covered))
            || (is_path(key) && old.has(Mark::Link) && new.has(Mark::Unlinks))
    }

    /// Whether `purge` removes the path of `key`.
    fn is_purged(&self, key: &str) -> bool {
        let path = key.split('\0').next().unwrap_or_default();
        if !is_path(path) || self.new.marks(path).has(Mark::Named) {
            return false;
        }
        for directory in above(path) {
            let marks = self.new.marks(directory);
            if marks.has(Mark::Purged) {
                let below = path.get(directory.len() + 1..).unwrap_or_default();
                let is_directory = self.old.marks(path).has(Mark::Closed);
                if marks.has(Mark::Flat) && (is_directory || below.contains('/')) {
                    return false;
                }
                let keep = self.new.keeps.get(directory);
                return !keep.map_or(marks.has(Mark::Unpacked), |is_kept| is_kept(below));
            }
            if marks.has(Mark::Closed) {
                break;
            }
        }
        false
    }

    /// Tries the new patterns on `key`, if it is the text of a line.
    fn fate_by_patterns(&mut self, key: &'a str) -> Fate {
        let mut parts = key.splitn(4, '\0');
        let (Some(file), Some(LINE), Some(TEXT), Some(text)) =
            (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Fate::Stays;
        };
        for new in self.patterns.get_mut(file).into_iter().flatten() {
            self.fuel = self
                .fuel
                .saturating_sub(new.pattern.steps(text.len()).max(1));
            if self.fuel == 0 {
                return Fate::Unknown;
            }
            if new.pattern.is_match(text)
                && (new.takes_all || *new.taken.get_or_insert(text) == text)
            {
                return Fate::Handled;
            }
        }
        Fate::Stays
    }
}

/// Says what becomes of dropped things.
fn message(things: &[&Thing]) -> Option<String> {
    let where_own = [
        "is retired where the site has created it",
        "are retired where the site has created them",
    ];
    let endings = [
        (Ending::Adopted, ["is retired", "are retired"]),
        (Ending::Retired, where_own),
        (Ending::Stays, ["stays", "stay"]),
    ];
    let clauses = endings.into_iter().filter_map(|(ending, ends)| {
        let alike = things.iter().copied().filter(|it| it.ending == ending);
        clause(&alike.collect::<Vec<_>>(), ends)
    });
    clauses.reduce(|first, second| first + "; " + &second)
}

/// A clause such as `the account and 2 keys are no longer managed, and stay`. `ends` has its end for
/// one thing and for several.
fn clause(things: &[&Thing], ends: [&str; 2]) -> Option<String> {
    let mut groups: Vec<(&Thing, usize)> = Vec::new();
    for thing in things {
        match groups
            .iter_mut()
            .find(|(first, _)| first.noun == thing.noun)
        {
            Some((_, count)) => *count += 1,
            None => groups.push((thing, 1)),
        }
    }
    let phrase = |&(first, count): &(&Thing, usize)| match (first.noun, count) {
        (Noun::The(noun), _) => format!("the {noun}"),
        (Noun::A(noun), 1) => format!("a {noun}"),
        (Noun::A(noun), _) => format!("{count} {noun}s"),
        (Noun::Path | Noun::Unknown, 1) => first.key.clone(),
        (Noun::Path | Noun::Unknown, _) => format!("{count} paths such as {}", first.key),
    };
    let phrases: Vec<String> = groups.iter().map(phrase).collect();
    let subject = match phrases.split_last()? {
        (last, []) => last.clone(),
        (last, others) => format!("{} and {last}", others.join(", ")),
    };
    Some(match things {
        [_] => subject + " is no longer managed, and " + ends[0],
        _ => subject + " are no longer managed, and " + ends[1],
    })
}

/// Bounds the work of trying each new pattern on each old line. The remaining lines are unknown.
const FUEL: u64 = 200_000_000;
