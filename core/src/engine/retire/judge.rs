//! Decides what becomes of each entry that no resource names. Nothing is changed here.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Phase, Retiring, View, is_thing};
use crate::error::Error;
use crate::resource::Type;
use crate::resource::retire::{Dropped, Entry, Finder, Found, Table, Verdict};
use crate::resource::things::Fate;
use crate::value::NameSet;

/// The entries that a phase must act on.
#[derive(Default)]
pub(super) struct Judgement {
    /// The things to retire: services first and links last, otherwise in the reverse order of the
    /// record.
    pub(super) retired: Vec<Dropped>,
    /// The entries that leave the record without a retirement.
    pub(super) released: Vec<Entry>,
    /// For each thing that stays, its resource and the reason.
    pub(super) staying: Vec<(String, String)>,
    /// The keys of the things that a staying thing needs.
    needed: NameSet,
}

impl Judgement {
    fn stays(&mut self, entry: &Entry, reason: impl Into<String>) {
        self.staying.push((entry.id(), reason.into()));
    }
}

impl Retiring {
    pub(super) fn judge(
        &mut self,
        phase: Phase,
        view: &mut View,
        finder: &Finder<'_>,
    ) -> Judgement {
        let mut judgement = Judgement::default();
        let mut unnamed = Vec::new();
        for entry in self.unnamed(phase, view, finder) {
            match (Table::named(&entry.kind).find)(&entry, finder) {
                Ok(Some(found)) => unnamed.push(Dropped { entry, found }),
                Ok(None) => judgement.released.push(entry),
                Err(error) => judgement.stays(&entry, unreadable(&error)),
            }
        }
        if unnamed.iter().any(|thing| thing.found.is_whole_file) {
            view.site.things.name_real_paths(&|path| finder.real(path));
        }
        let keys: Vec<&[String]> = unnamed.iter().map(|it| &*it.found.keys).collect();
        let fates = view.site.things.fates(&keys, &view.settled);
        for (thing, fate) in unnamed.into_iter().zip(fates) {
            match fate {
                Fate::Stays => self.judge_dropped(thing, view, finder, &mut judgement),
                // The resource that takes the thing over may be the one that has failed.
                Fate::Handled if !self.has_failure => judgement.released.push(thing.entry),
                Fate::Handled | Fate::Unknown => {}
            }
        }
        judgement
    }

    /// The entries of the site that no resource names, in the order of retirement. Tells `view` which
    /// things are own, and what other sites need.
    fn unnamed(&mut self, phase: Phase, view: &mut View, finder: &Finder<'_>) -> Vec<Entry> {
        let is_service = |entry: &Entry| {
            Type::from_name(&entry.kind).is_some_and(|kind| kind.interaction.restarts)
        };
        let is_link = |entry: &Entry| {
            let kind = Type::from_name(&entry.kind).map(|kind| &kind.interaction);
            kind.is_some_and(|kind| kind.passes_for_file && !kind.is_part)
        };
        let mut unnamed = Vec::new();
        for index in (0..self.record.len()).rev() {
            let Some(mut entry) = self.record.entry(index).filter(is_thing) else {
                continue;
            };
            if !self.reach.has(&entry) {
                // Finding a service would start a program.
                if !is_service(&entry)
                    && let Ok(Some(found)) = (Table::named(&entry.kind).find)(&entry, finder)
                {
                    spare(&found, view);
                }
                continue;
            }
            entry.is_own = self.reach.mark_of_entry(&entry).unwrap_or(entry.is_own);
            if entry.is_own {
                view.site.add_own(&entry);
            }
            let slot = self.record.slot(index);
            let is_named = match phase {
                Phase::First => slot.is_foreseen,
                Phase::Last => slot.is_named,
            };
            if !is_named && !slot.is_tried {
                unnamed.push(entry);
            }
        }
        // A symlink may lead to the other things.
        unnamed.sort_by_key(|entry| (!is_service(entry), is_link(entry)));
        unnamed
    }

    fn judge_dropped(
        &self,
        thing: Dropped,
        view: &mut View,
        finder: &Finder<'_>,
        to: &mut Judgement,
    ) {
        let (entry, table) = (&thing.entry, Table::named(&thing.entry.kind));
        let other = entry.sites.iter().find(|site| !self.reach.has_site(site));
        if self.reach.mark_of_entry(entry) == Some(false) {
            if table.joins {
                spare(&thing.found, view);
            }
        } else if let Some(other) = other {
            let path = &self.record.path;
            let reason = format!(
                "the site {other} still has it. If that site is gone, remove its name from {path}"
            );
            to.stays(entry, reason);
            spare(&thing.found, view);
        } else if to.needed.contains(&entry.name) {
            to.stays(entry, "a service that stays needs it");
        } else {
            match (table.verdict)(&thing, &view.site, finder) {
                Verdict::Retire => return Self::judge_content(thing, finder, to),
                Verdict::Stays(reason) => to.stays(entry, reason),
                Verdict::IsNeeded(reason) => {
                    to.stays(entry, reason);
                    thing.found.needs.iter().for_each(|key| to.needed.add(key));
                }
                // The entry is released once the other thing is gone, and matters again if that stays.
                Verdict::Follows => return,
            }
        }
        to.released.push(thing.entry);
    }

    /// Retires an own thing, unless its content is no longer what the site has written.
    fn judge_content(thing: Dropped, finder: &Finder<'_>, to: &mut Judgement) {
        let entry = &thing.entry;
        match (Table::named(&entry.kind).digest)(entry, finder) {
            Ok(now) if now == entry.digest && now.as_deref() != Some("") => to.retired.push(thing),
            Ok(_) => to.stays(
                entry,
                "it was edited. Remove it, or list it in `retire.keep`",
            ),
            Err(error) => to.stays(entry, unreadable(&error)),
        }
    }
}

/// Lets nothing retire what a thing needs.
fn spare(found: &Found, view: &mut View) {
    found
        .needs
        .iter()
        .for_each(|key| view.site.things.names(key));
}

fn unreadable(error: &Error) -> String {
    format!("it cannot be examined: {error}")
}
