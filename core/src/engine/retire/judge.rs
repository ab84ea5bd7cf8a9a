//! Decides what becomes of each orphan that no resource has named. Nothing is changed here.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::folders::{self, Folder};
use super::inventory::Inventory;
use super::needs::Needs;
use super::prescan::Prescan;
use super::view::View;
use crate::error::{Error, Result};
use crate::resource::retire::{
    Dropped, Entry, Finder, Found, LEFT, SourceGap, Table, Verdict, start_of_lines,
};
use crate::resource::things::{Detail, Fate, LINE, Mark, key};
use crate::resource::{Ready, TYPES, Type};
use crate::value::NameSet;

/// Judges the orphans in one phase.
pub(super) struct Judge<'a> {
    pub(super) inventory: &'a Inventory,
    pub(super) prescan: &'a Prescan,
    pub(super) view: &'a mut View,
    pub(super) finder: &'a Finder<'a>,
    /// Whether a resource has failed, or was skipped for `require`.
    pub(super) has_failure: bool,
    /// The variables for whose lack a thing may only seem dropped.
    pub(super) missing_variables: Vec<String>,
}

/// The entries that a phase must act on.
#[derive(Default)]
pub(super) struct Judgement {
    /// The things to retire: services first and links last, otherwise in the reverse order of the
    /// record.
    pub(super) retired: Vec<Dropped>,
    /// The directories that go after these.
    pub(super) folders: Vec<Folder>,
    /// The entries that leave the record without a retirement.
    pub(super) released: Vec<Entry>,
    /// The entries of the dropped services that follow their retired things.
    pub(super) subscribers: Vec<Entry>,
    /// For each thing that stays, its resource and the reason.
    pub(super) staying: Vec<(String, String)>,
    /// The copies whose empty sources hold own files.
    pub(super) empty_copies: NameSet,
}

/// What becomes of a dropped thing, if no other thing needs it.
enum Decision {
    Retire,
    /// The thing stays and leaves the record, as `keep` asks.
    Keep,
    /// The thing stays for this reason, and leaves the record.
    Forget(String),
    /// As `Forget`, for this part of a resource that the site may still have.
    ForgetPart(String, &'static str),
    /// The thing stays for this reason, and the next run judges it again.
    Postpone(String),
    /// The thing shares the fate of another.
    Follow,
}

impl Judge<'_> {
    pub(super) fn judge(mut self) -> Judgement {
        self.spare_foreign();
        let (mut judgement, mut found) = (Judgement::default(), Vec::new());
        for entry in self.unnamed() {
            // A later resource has had the path of this copied file for another kind of thing.
            if entry.is_copied() && !entry.is_own && entry.digest.as_deref() == Some("") {
                judgement.released.push(entry);
                continue;
            }
            match (Table::named(&entry.kind).find)(&entry, self.finder) {
                Ok(Some(thing)) => found.push(Dropped {
                    entry,
                    found: thing,
                }),
                Ok(None) => judgement.released.push(entry),
                Err(error) => judgement.stays(&entry, unreadable(&error)),
            }
        }
        self.find_own(&found);
        let (mut needs, mut decided) = (Needs::default(), Vec::new());
        for thing in self.dropped(found, &mut judgement) {
            decided.push((self.decide(&thing, &mut needs), thing));
        }
        self.keep_needed(&mut decided, needs);
        for (decision, thing) in decided {
            judgement.add(decision, thing);
        }
        judgement
    }

    /// The orphans that wait for a decision, in the order of retirement.
    fn unnamed(&self) -> Vec<Entry> {
        let mut entries = Vec::from_iter(self.inventory.record.open(&self.prescan.orphans).rev());
        // A symlink may lead to the other things.
        entries.sort_by_key(|entry| (!is_service(entry), is_link(entry)));
        entries
    }

    /// Marks in the view what other sites still need, so that it is not retired.
    fn spare_foreign(&mut self) {
        let (slots, record) = (self.prescan.foreign.iter(), &self.inventory.record);
        let entries = slots.filter_map(|slot| record.entry(*slot));
        // Finding a service would start a program.
        for entry in entries.filter(|entry| !is_service(entry)) {
            if let Ok(Some(found)) = (Table::named(&entry.kind).find)(&entry, self.finder) {
                spare(&entry, &found, self.view);
            }
        }
    }

    /// Adds to the view the own things that a verdict may depend on. These are the other parts of
    /// each unnamed thing, the former homes of an account, and the files of a service.
    fn find_own(&mut self, unnamed: &[Dropped]) {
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
        let Inventory { scope, record, .. } = self.inventory;
        let slots = starts.iter().flat_map(|start| record.starting_with(start));
        for entry in slots.filter_map(|slot| record.entry(slot)) {
            if scope.has(&entry) && scope.is_own(&entry) {
                self.view.site.add_own(&entry);
            }
        }
    }

    /// Returns the things that the site neither names nor covers, and judges the others.
    fn dropped(&mut self, unnamed: Vec<Dropped>, to: &mut Judgement) -> Vec<Dropped> {
        let (view, finder, mut dropped) = (&mut *self.view, self.finder, Vec::new());
        if !unnamed.is_empty() {
            view.site.resolve_links(finder);
        }
        let may_go = |thing: &Dropped| can_make_way(thing, finder);
        to.folders = folders::in_the_way(&unnamed, &may_go, &view.site, finder.host);
        let keys: Vec<&[String]> = unnamed.iter().map(|thing| &*thing.found.keys).collect();
        let fates = view.site.things.fates(&keys, &view.settled);
        for (thing, fate) in unnamed.into_iter().zip(fates) {
            if fate != Fate::Handled
                && let Some((gap, copy)) = view.site.gap_for(&thing.entry, finder.host)
            {
                if gap == SourceGap::Empty && thing.entry.is_own {
                    to.empty_copies.add(copy);
                }
                continue;
            }
            let is_idle = || thing.found.keys.iter().any(|key| view.idle.handles(key));
            let has_it = |folder: &Folder| folder.files.contains(&thing.entry.name);
            match fate {
                _ if is_displaced(&thing, view, finder) || to.folders.iter().any(has_it) => {
                    dropped.push(thing)
                }
                Fate::Stays if thing.entry.is_subscriber() => to.subscribers.push(thing.entry),
                Fate::Stays => dropped.push(thing),
                // The resource that takes the thing over may be the one that has failed.
                Fate::Handled | Fate::Unknown if self.has_failure => {}
                Fate::Handled if !thing.entry.is_own || !is_idle() => {
                    if keeps_grants(&thing, view, finder) {
                        to.stays(&thing.entry, PARTLY_MANAGED);
                    }
                    to.released.push(thing.entry);
                }
                Fate::Handled | Fate::Unknown => {
                    if thing.entry.is_own && thing.is_login(finder) {
                        to.stays(&thing.entry, "it waits for a resource that was skipped");
                    }
                }
            }
        }
        dropped
    }

    fn decide(&mut self, thing: &Dropped, needs: &mut Needs) -> Decision {
        let (Dropped { entry, found }, finder) = (thing, self.finder);
        let (scope, table) = (&self.inventory.scope, Table::named(&entry.kind));
        if scope.keeps(entry) {
            if table.joins {
                spare(entry, found, self.view);
            } else if is_service(entry) {
                needs.add_service(found, &self.view.site, finder);
            }
            return Decision::Keep;
        }
        if let Some(other) = entry.sites.iter().find(|site| !scope.has_site(site)) {
            spare(entry, found, self.view);
            let (path, site) = (&self.inventory.record.path, scope.site());
            return Decision::Forget(format!(
                "the site {other} still has it. If that site is gone, replace its name with {site} \
                 in {path}"
            ));
        }
        let failed = &self.view.failed_files;
        if !failed.is_empty() && failed.contains(&finder.target(&entry.name)) {
            return Decision::Postpone(AFTER_FAILURE.into());
        }
        match (table.verdict)(thing, &self.view.site, finder) {
            Verdict::Retire => self.decide_own(thing),
            Verdict::Stays(reason) => Decision::Forget(reason.into()),
            Verdict::PartStays(part, reason) => Decision::ForgetPart(part, reason),
            Verdict::IsNeeded(reason) => {
                needs.add_service(found, &self.view.site, finder);
                Decision::Forget(reason.into())
            }
            Verdict::Follows => Decision::Follow,
        }
    }

    /// Decides about a thing that its type would retire.
    fn decide_own(&self, thing: &Dropped) -> Decision {
        let (entry, finder, scope) = (&thing.entry, self.finder, &self.inventory.scope);
        if let Some(reason) = thing.need_of_program(finder) {
            return Decision::Forget(reason.into());
        }
        let mut missing = self.missing_variables.iter();
        if let Some(name) = missing.find(|name| !entry.without.contains(name)) {
            return Decision::Postpone(scope.or_keep(&format!(
                "the variable {name} is missing, and may be what named it. Set {name} for one run"
            )));
        }
        if let Some(other) = self.view.site.relying_on(thing, finder) {
            let reason = format!("{other} relies on it");
            // The other lines of a block must still go.
            if entry.is_block() {
                return Decision::Postpone(reason);
            }
            return Decision::Forget(reason);
        }
        match (Table::named(&entry.kind).digest)(entry, finder) {
            Ok(now) if now == entry.digest && now.as_deref() != Some("") => Decision::Retire,
            Ok(_) if entry.digest.as_deref() == Some("") => {
                Decision::Postpone(scope.or_keep("its content was never recorded. Remove it"))
            }
            Ok(_) => Decision::Postpone(scope.or_keep("it was edited. Remove it")),
            Err(error) => Decision::Postpone(unreadable(&error)),
        }
    }

    /// Keeps the things that a staying thing needs. What these need in turn is not asked.
    fn keep_needed(&self, decided: &mut [(Decision, Dropped)], mut needs: Needs) {
        let (site, finder) = (&self.view.site, self.finder);
        let may_be_needed = |(decision, thing): &(Decision, Dropped)| {
            matches!(decision, Decision::Retire)
                && (thing.found.is_whole_file || thing.found.serves != 0)
        };
        if !decided.iter().any(may_be_needed) {
            return;
        }
        for (decision, thing) in &*decided {
            match decision {
                Decision::Keep | Decision::Forget(_) => needs.add(thing, false, site, finder),
                Decision::Postpone(_) => needs.add(thing, true, site, finder),
                Decision::Retire | Decision::ForgetPart(..) | Decision::Follow => {}
            }
        }
        let mut forgotten = NameSet::default();
        for (decision, thing) in decided.iter_mut().filter(|pair| may_be_needed(pair)) {
            match needs.of(&thing.found).filter(|_| !site.displaces(thing)) {
                Some(need) if need.may_end => *decision = Decision::Postpone(need.reason.clone()),
                Some(need) => {
                    *decision = Decision::Forget(need.reason.clone());
                    thing.found.keys.iter().for_each(|key| forgotten.add(key));
                }
                None => {}
            }
        }
        // The options of a section stay with it.
        for (decision, thing) in decided {
            let is_forgotten = |key: &String| forgotten.contains(key);
            if matches!(decision, Decision::Follow) && thing.found.needs.iter().any(is_forgotten) {
                *decision = Decision::Keep;
            }
        }
    }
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

    pub(super) fn stays(&mut self, entry: &Entry, reason: impl Into<String>) {
        self.staying.push((entry.id(), reason.into()));
    }

    fn add(&mut self, decision: Decision, thing: Dropped) {
        let entry = &thing.entry;
        match decision {
            Decision::Retire => return self.retired.push(thing),
            Decision::Postpone(reason) => return self.stays(entry, reason),
            // The entry is released once the other thing is gone, and matters again if that stays.
            Decision::Follow => return,
            Decision::Keep => {}
            Decision::Forget(reason) => self.stays(entry, reason),
            Decision::ForgetPart(part, reason) => {
                let id = format!("{part} of {}", entry.id());
                self.staying.push((id, reason.into()));
            }
        }
        self.released.push(thing.entry);
    }
}

/// Fails for a resource that would write through an own link which it displaces. Such a link is
/// still there if its retirement has failed, or waits for the end of the run.
pub(super) fn require_no_old_link(
    resource: &Ready,
    inventory: &mut Inventory,
    prescan: &Prescan,
    view: &mut View,
    finder: &Finder<'_>,
) -> Result<()> {
    let is_whole = resource.kind.is_path && !resource.kind.interaction.is_part;
    for (slot, path) in prescan.links.iter().filter(|_| is_whole) {
        let rest = resource.common.name.strip_prefix(path);
        if rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            && !inventory.record.slot(*slot).is_named
            && let Some(entry) = inventory.record.entry(*slot)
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

/// Whether a thing must make way for another kind of thing at its path.
fn is_displaced(thing: &Dropped, view: &View, finder: &Finder<'_>) -> bool {
    view.site.displaces(thing) && can_make_way(thing, finder)
}

/// Whether a thing is own and unedited. A login makes no way, since the new one may fail.
fn can_make_way(thing: &Dropped, finder: &Finder<'_>) -> bool {
    let (entry, table) = (&thing.entry, Table::named(&thing.entry.kind));
    let is_unedited = |digest: &String| {
        !digest.is_empty() && (table.digest)(entry, finder).is_ok_and(|now| now == entry.digest)
    };
    entry.is_own && !thing.is_login(finder) && entry.digest.as_ref().is_some_and(is_unedited)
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

pub(super) fn is_service(entry: &Entry) -> bool {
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
