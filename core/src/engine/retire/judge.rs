//! Decides what becomes of each entry that no resource names. Nothing is changed here.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Retiring, View};
use crate::error::{Error, Result};
use crate::resource::retire::{
    Dropped, Entry, Finder, Found, LEFT, Table, Verdict, is_read_for_access, start_of_lines,
};
use crate::resource::system::text_file;
use crate::resource::things::{Detail, Fate, LINE, Mark, key};
use crate::resource::{Ready, TYPES, Type};
use crate::value::NameSet;

/// The entries that a phase must act on.
#[derive(Default)]
pub(super) struct Judgement {
    /// The things to retire: services first and links last, otherwise in the reverse order of the
    /// record.
    pub(super) retired: Vec<Dropped>,
    /// The entries that leave the record without a retirement.
    pub(super) released: Vec<Entry>,
    /// The dropped ssh servers that had subscriptions.
    pub(super) subscribers: Vec<Entry>,
    /// For each thing that stays, its resource and the reason.
    pub(super) staying: Vec<(String, String)>,
    /// The keys of the things that a staying thing needs.
    needed: NameSet,
    /// The variables for whose lack a thing may only seem dropped.
    missing_variables: Vec<String>,
}

impl Judgement {
    /// The end of a warning that names the logins among the things to retire.
    pub(super) fn open_logins(&self, finder: &Finder<'_>) -> String {
        let logins = self.retired.iter().filter(|thing| thing.is_login(finder));
        let ids: BTreeSet<String> = logins.map(|thing| thing.entry.id()).collect();
        if ids.is_empty() {
            return String::new();
        }
        format!(". These logins stay: {}", Vec::from_iter(ids).join(", "))
    }

    /// Keeps the unit or script of a service that stays. If the site wrote it, the files that it
    /// mentions stay too, except those of ssh, sudo and doas.
    fn add_needs(&mut self, service: &Found, view: &View, finder: &Finder<'_>) {
        for path in &service.needs {
            self.needed.add(path);
            if view.site.is_own_file(path) {
                let text = text_file::read(path, finder.host).unwrap_or_default();
                let text = String::from_utf8_lossy(&text);
                let words = text.split(|it: char| it.is_whitespace() || "=\"';".contains(it));
                (words.map(|word| word.trim_start_matches(['-', '+', '!', '@'])))
                    .filter(|word| word.starts_with('/') && !is_read_for_access(word, finder))
                    .for_each(|path| self.needed.add(path));
            }
        }
    }

    fn stays(&mut self, entry: &Entry, reason: impl Into<String>) {
        self.staying.push((entry.id(), reason.into()));
    }
}

impl Retiring {
    pub(super) fn judge(&self, view: &mut View, finder: &Finder<'_>) -> Judgement {
        self.spare_foreign(view, finder);
        let (mut judgement, mut unnamed) = (Judgement::default(), Vec::new());
        judgement.missing_variables = self.missing_variables();
        for entry in self.unnamed() {
            match (Table::named(&entry.kind).find)(&entry, finder) {
                Ok(Some(found)) => unnamed.push(Dropped { entry, found }),
                Ok(None) => judgement.released.push(entry),
                Err(error) => judgement.stays(&entry, unreadable(&error)),
            }
        }
        self.find_own(&unnamed, view);
        if !unnamed.is_empty() {
            view.site.resolve_links(finder);
        }
        let keys: Vec<&[String]> = unnamed.iter().map(|it| &*it.found.keys).collect();
        let fates = view.site.things.fates(&keys, &view.settled);
        for (thing, fate) in unnamed.into_iter().zip(fates) {
            let is_idle = || thing.found.keys.iter().any(|key| view.idle.handles(key));
            match fate {
                _ if is_displaced(&thing, view, finder) => {
                    self.judge_dropped(thing, view, finder, &mut judgement);
                }
                Fate::Stays if thing.entry.is_subscriber() => {
                    judgement.subscribers.push(thing.entry)
                }
                Fate::Stays => self.judge_dropped(thing, view, finder, &mut judgement),
                // The resource that takes the thing over may be the one that has failed.
                Fate::Handled | Fate::Unknown if self.has_failure => {}
                Fate::Handled if !thing.entry.is_own || !is_idle() => {
                    if keeps_grants(&thing, view, finder) {
                        judgement.stays(&thing.entry, PARTLY_MANAGED);
                    }
                    judgement.released.push(thing.entry);
                }
                Fate::Handled | Fate::Unknown => {
                    if thing.entry.is_own && thing.is_login(finder) {
                        judgement.stays(&thing.entry, "it waits for a resource that was skipped");
                    }
                }
            }
        }
        judgement
    }

    /// Fails for a resource that would write through an own link which it displaces. Such a link is
    /// still there if its retirement has failed, or waits for the end of the run.
    pub(super) fn require_no_old_link(
        &mut self,
        resource: &Ready,
        finder: &Finder<'_>,
    ) -> Result<()> {
        let is_whole = resource.kind.is_path && !resource.kind.interaction.is_part;
        let Some(view) = self
            .view
            .as_mut()
            .filter(|_| is_whole && self.gap.is_none())
        else {
            return Ok(());
        };
        for (slot, path) in &self.ahead.links {
            let rest = resource.common.name.strip_prefix(path);
            if rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
                && !self.record.slot(*slot).is_named
                && let Some(entry) = self.record.entry(*slot)
                && let Some(found) = (Table::named(&entry.kind).find)(&entry, finder)?
            {
                (view.site.things).add_marks(resource, Detail::All, finder.host);
                view.site.resolve_links(finder);
                if is_displaced(&Dropped { entry, found }, view, finder) {
                    let text = format!("the dropped link {path} is not retired yet");
                    let hint = "apply the site again, or list the link in `retire.keep`";
                    return Err(Error::invalid(text).with_hint(hint));
                }
            }
        }
        Ok(())
    }

    /// The slots of the site's things that no resource has named, and that wait for a decision.
    pub(super) fn open_slots(&self) -> impl DoubleEndedIterator<Item = usize> {
        let slots = self.ahead.unforeseen.iter().copied();
        slots.filter(|slot| self.record.is_open(*slot))
    }

    /// The entries of [`Retiring::open_slots`], in the order of retirement.
    fn unnamed(&self) -> Vec<Entry> {
        let slots = self.open_slots().rev();
        let mut entries: Vec<Entry> = slots.filter_map(|slot| self.record.entry(slot)).collect();
        // A symlink may lead to the other things.
        entries.sort_by_key(|entry| (!is_service(entry), is_link(entry)));
        entries
    }

    /// Marks in `view` what other sites still need, so that it is not retired.
    fn spare_foreign(&self, view: &mut View, finder: &Finder<'_>) {
        let slots = self.ahead.foreign.iter();
        // Finding a service would start a program.
        for entry in slots
            .filter_map(|slot| self.record.entry(*slot))
            .filter(|it| !is_service(it))
        {
            if let Ok(Some(found)) = (Table::named(&entry.kind).find)(&entry, finder) {
                spare(&entry, &found, view);
            }
        }
    }

    /// Adds to `view` the own things that a verdict may depend on. These are the other parts of each
    /// unnamed thing, the former homes of an account, and the files of a service.
    fn find_own(&self, unnamed: &[Dropped], view: &mut View) {
        let mut starts = NameSet::default();
        for Dropped { entry, found } in unnamed {
            starts.add(&start_of_lines(&entry.kind, Some(&entry.name)));
            if Table::named(&entry.kind).joins {
                starts.add(&start_of_lines(LEFT, Some(&entry.name)));
            }
            for path in found.needs.iter().filter(|_| is_service(entry)) {
                for kind in TYPES.iter().filter(|kind| kind.is_path) {
                    starts.add(&start_of_lines(kind.name, Some(path)));
                }
            }
        }
        let slots = starts
            .iter()
            .flat_map(|start| self.record.starting_with(start));
        for entry in slots.filter_map(|slot| self.record.entry(slot)) {
            if self.reach.has(&entry) && self.reach.mark_of_entry(&entry).unwrap_or(entry.is_own) {
                view.site.add_own(&entry);
            }
        }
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
                spare(entry, &thing.found, view);
            } else if is_service(entry) {
                to.add_needs(&thing.found, view, finder);
            }
        } else if let Some(other) = other {
            let (path, site) = (&self.record.path, self.reach.site());
            let reason = format!(
                "the site {other} still has it. If that site is gone, replace its name with {site} \
                 in {path}"
            );
            to.stays(entry, reason);
            spare(entry, &thing.found, view);
        } else if thing.found.is_whole_file && to.needed.contains(&entry.name) {
            to.stays(entry, "a service that stays needs it");
        } else if !view.failed_files.is_empty()
            && view.failed_files.contains(&finder.target(&entry.name))
        {
            return to.stays(entry, AFTER_FAILURE);
        } else {
            match (table.verdict)(&thing, &view.site, finder) {
                Verdict::Retire if let Some(reason) = thing.need_of_program(finder) => {
                    to.stays(entry, reason)
                }
                Verdict::Retire => {
                    let mut missing = to.missing_variables.iter();
                    if let Some(name) = missing.find(|name| !entry.without.contains(name)) {
                        let reason = format!(
                            "the variable {name} is missing, and may be what named it. Set {name} for \
                             one run"
                        );
                        return to.stays(entry, self.reach.or_keep(&reason));
                    }
                    let Some(other) = view.site.relying_on(&thing, finder) else {
                        return self.judge_content(thing, finder, to);
                    };
                    to.stays(entry, format!("{other} relies on it"));
                    // The other lines of a block must still go.
                    if entry.is_block() {
                        return;
                    }
                }
                Verdict::Stays(reason) => to.stays(entry, reason),
                Verdict::PartStays(part, reason) => {
                    to.staying
                        .push((format!("{part} of {}", entry.id()), reason.into()));
                }
                Verdict::IsNeeded(reason) => {
                    to.stays(entry, reason);
                    to.add_needs(&thing.found, view, finder);
                }
                // The entry is released once the other thing is gone, and matters again if that stays.
                Verdict::Follows => return,
            }
        }
        to.released.push(thing.entry);
    }

    /// Retires an own thing, unless its content is no longer what the site has written.
    fn judge_content(&self, thing: Dropped, finder: &Finder<'_>, to: &mut Judgement) {
        let entry = &thing.entry;
        match (Table::named(&entry.kind).digest)(entry, finder) {
            Ok(now) if now == entry.digest && now.as_deref() != Some("") => to.retired.push(thing),
            Ok(_) if entry.digest.as_deref() == Some("") => to.stays(
                entry,
                self.reach
                    .or_keep("its content was never recorded. Remove it"),
            ),
            Ok(_) => to.stays(entry, self.reach.or_keep("it was edited. Remove it")),
            Err(error) => to.stays(entry, unreadable(&error)),
        }
    }
}

/// Whether an own, unedited thing must make way for another kind of thing at its path. A login does
/// not, since the new one may fail.
fn is_displaced(thing: &Dropped, view: &View, finder: &Finder<'_>) -> bool {
    let (entry, table) = (&thing.entry, Table::named(&thing.entry.kind));
    let is_unedited = |digest: &String| {
        !digest.is_empty() && (table.digest)(entry, finder).is_ok_and(|now| now == entry.digest)
    };
    entry.is_own
        && view.site.displaces(thing)
        && !thing.is_login(finder)
        && entry.digest.as_ref().is_some_and(is_unedited)
}

/// Whether the site has written a whole file for logins, and no longer decides about all of it.
fn keeps_grants(thing: &Dropped, view: &View, finder: &Finder<'_>) -> bool {
    let Dropped { entry, found } = thing;
    let is_covered = |path: &String| view.site.things.handles(&key(&[path, ""]));
    let content = || (Table::named(&entry.kind).digest)(entry, finder);
    entry.is_own
        && found.is_whole_file
        && !is_link(entry)
        && thing.is_login(finder)
        && !found.keys.iter().any(is_covered)
        && matches!(content(), Ok(Some(digest)) if !digest.is_empty())
}

fn is_service(entry: &Entry) -> bool {
    Type::from_name(&entry.kind).is_some_and(|kind| kind.interaction.restarts)
}

pub(super) fn is_link(entry: &Entry) -> bool {
    let kind = Type::from_name(&entry.kind).map(|kind| &kind.interaction);
    kind.is_some_and(|kind| kind.passes_for_file && !kind.is_part)
}

/// Lets nothing retire what a thing needs, or what it has written into a file.
fn spare(entry: &Entry, found: &Found, view: &mut View) {
    let things = &mut view.site.things;
    let in_files = found.keys.iter().filter(|key| key.starts_with('/'));
    for key in found.needs.iter().chain(in_files) {
        things.needs(key);
    }
    if found.is_whole_file && entry.digest.is_some() && !is_link(entry) {
        things.mark(&key(&[&entry.name, LINE]), &[Mark::Covers]);
    }
}

fn unreadable(error: &Error) -> String {
    format!("it cannot be examined: {error}")
}

const PARTLY_MANAGED: &str =
    "the site now manages only a part of it. Remove what it should no longer grant";
const AFTER_FAILURE: &str = "a resource for its file has failed. If this block is in the way, \
                             remove it first, with `ensure: absent`";
