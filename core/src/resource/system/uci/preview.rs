//! Tries a change on a copy of its section and the neighbours, so that its diff costs the same in a
//! file of any size.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::change::{Change, is_head};
use super::config::{Config, Section, Selector, generated_index};
use super::redact::{has_settings, shown};
use super::{parse, statement};
use crate::resource::system::document::Document;

/// What a change would do.
pub(super) struct Preview {
    /// The positions of the statements that `new` replaces.
    pub(super) replaced: Range<usize>,
    pub(super) new: Vec<u8>,
    /// The old statements with a secret that `new` repeats.
    pub(super) known: String,
}

impl Preview {
    /// `None` if the change fails, or may depend on the rest of the file. A new section goes before
    /// the one with the name `next`.
    pub(super) fn of(change: &Change<'_>, next: Option<&str>, config: &Config) -> Option<Self> {
        let is_by_position = match change.section {
            Selector::Numbered(..) => true,
            Selector::Named(name) => generated_index(name).is_some(),
            Selector::ByOption(..) | Selector::ByOptions(..) => false,
        };
        if is_by_position || config.is_fragile || !change.is_needed(config).ok()? {
            return None;
        }
        let found: Vec<&Section> = config.find_all(change.section).collect();
        let next = next
            .filter(|_| found.is_empty())
            .and_then(|name| config.find(Selector::Named(name)));
        let replaced = around(next.as_slice().iter().chain(&found), config);
        let old = config.texts.part(replaced.clone());
        let mut part = parse(&old).ok()?;
        if part.is_fragile || part.find_all(change.section).count() != found.len() {
            return None;
        }
        // An anonymous section has another name in the part.
        let next = match next {
            Some(next) => {
                let first = config.statements_of(next).min()? - replaced.start;
                let is_next = |it: &&Section| part.statements_of(it).min() == Some(first);
                Some(part.sections.iter().find(is_next)?.name())
            }
            None => None,
        };
        change.make(&mut part, next.as_deref()).ok()?;
        let new = part.to_bytes();
        let is_uci = |text: &&Vec<u8>| has_settings(&String::from_utf8_lossy(text));
        [&old, &new].iter().all(is_uci).then_some(())?;
        Some(Self {
            known: repeated_secrets(&old, &new, config)?,
            replaced,
            new,
        })
    }
}

/// The positions from the section above these up to the one below them. Without sections, those of
/// the last one.
fn around<'a>(sections: impl Iterator<Item = &'a &'a Section>, config: &Config) -> Range<usize> {
    let length = config.texts.len();
    let positions: Vec<usize> = sections.flat_map(|it| config.statements_of(it)).collect();
    let first = positions.iter().min().map_or(length, |at| *at);
    let last = positions.iter().max().map_or(length, |at| *at + 1);
    let start = (0..first).rfind(|at| is_head(config, *at)).unwrap_or(0);
    start
        ..(last..length)
            .find(|at| is_head(config, *at))
            .unwrap_or(length)
}

/// The statements of `config` that equal one with a secret which `new` adds to `old`.
fn repeated_secrets(old: &[u8], new: &[u8], config: &Config) -> Option<String> {
    let (old, mut added) = (statement::split(old).ok()?, statement::split(new).ok()?);
    added.retain(|(it, _)| {
        let is_hidden = it.is_setting() && shown(it.word(1), it.word(2)) != it.word(2);
        is_hidden && old.iter().all(|(other, _)| other.words != it.words)
    });
    let mut known = Vec::new();
    for (added, text) in added {
        let is_same = |at| {
            config
                .statement(at)
                .is_some_and(|it| it.words == added.words)
        };
        if (0..config.texts.len()).any(is_same) {
            known.extend_from_slice(text);
        }
    }
    Some(String::from_utf8_lossy(&known).into_owned())
}
