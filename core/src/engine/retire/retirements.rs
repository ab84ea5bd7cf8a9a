//! Turns dropped things into ordinary resources, and takes the things out of the record once these
//! have run.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Phase;
use super::inventory::Inventory;
use super::judge::Judgement;
use super::view::View;
use crate::error::{Error, Result};
use crate::render::{Env, World};
use crate::resource::retire::{Dropped, Entry, Finder, Logins, Table};
use crate::resource::system::manifests::address;
use crate::resource::{Planned, Ready, Reference, contents};
use crate::value::{Map, NameMap, Value};

/// The retirements of the current phase, by the address of their resource.
#[derive(Debug, Default)]
pub(super) struct Retirements(BTreeMap<usize, Retirement>);

#[derive(Debug)]
struct Retirement {
    phase: Phase,
    entries: Vec<Entry>,
    /// What the record remembers of the things that outlast it.
    retired: Vec<Entry>,
    /// The lines that the record had for the entries, once the retirement has succeeded.
    old_lines: Vec<String>,
    /// Why its step must fail.
    refusal: Option<Error>,
}

impl Retirements {
    /// Builds the resources for the things to retire. With a `missing_fact`, each of them will fail.
    pub(super) fn begin(
        &mut self,
        phase: Phase,
        judgement: &mut Judgement,
        missing_fact: Option<&str>,
        inventory: &mut Inventory,
        view: &View,
        finder: &Finder<'_>,
    ) -> Vec<Planned> {
        self.0.clear();
        let (mut resources, mut logins) = (Vec::new(), None);
        let mut services = NameMap::<Vec<Reference>>::default();
        for things in groups(core::mem::take(&mut judgement.retired)) {
            let [thing, others @ ..] = &*things else {
                continue;
            };
            let table = Table::named(&thing.entry.kind);
            let mut resource = match (table.retirement)(thing, others, &view.site, finder) {
                Ok(resource) => resource,
                Err(error) => {
                    judgement.stays(&thing.entry, format!("it cannot be retired: {error}"));
                    continue;
                }
            };
            let refusal = match missing_fact {
                Some(fact) => Some(Error::invalid(format!(
                    "the fact {fact} is missing, and the last run had it"
                ))),
                None => {
                    let logins =
                        logins.get_or_insert_with(|| Logins::read(finder, view.gains_login));
                    match guard(logins, &resource, thing, finder) {
                        // A resource of the run may open another way in.
                        Err(_) if phase == Phase::First => continue,
                        Err(error) if inventory.scope.key.is_some() => {
                            Some(error.with_hint("`retire.keep` lets it stay"))
                        }
                        result => result.err(),
                    }
                }
            };
            // A service that still runs could not be stopped without its unit or script.
            if resource.kind.interaction.restarts {
                for path in &thing.found.needs {
                    let stops = services.or_default(path);
                    stops.extend(Reference::parse(resource.id()));
                }
            } else if let (Some(stops), None) = (services.get(&thing.entry.name), &refusal) {
                let common = Arc::make_mut(&mut resource.common);
                common.require.clone_from(stops);
            }
            self.add(&resource, things, phase, refusal, inventory);
            resources.push(resource);
        }
        for folder in core::mem::take(&mut judgement.folders) {
            let things = self.expected();
            let going = things.filter(|thing| folder.files.contains(&thing.name));
            if going.count() == folder.files.len() {
                let remove = |path: &String| {
                    let entry = Entry::new(contents::KIND, path, &[]);
                    entry
                        .retirement(&[("ensure", "absent".into())], finder.host)
                        .ok()
                };
                resources.extend(folder.directories.iter().filter_map(remove));
            }
        }
        resources
    }

    fn add(
        &mut self,
        resource: &Planned,
        things: Vec<Dropped>,
        phase: Phase,
        refusal: Option<Error>,
        inventory: &mut Inventory,
    ) {
        for thing in &things {
            if let Some(slot) = inventory.record.find(&thing.entry.identity()) {
                inventory.record.slot(slot).is_tried = true;
            }
        }
        let lasting = things
            .iter()
            .filter(|thing| thing.found.outlasts_retirement);
        let retirement = Retirement {
            phase,
            retired: lasting.map(|thing| thing.entry.to_retired()).collect(),
            entries: things.into_iter().map(|thing| thing.entry).collect(),
            old_lines: Vec::new(),
            refusal,
        };
        self.0.insert(address(resource), retirement);
    }

    /// The things that are about to be retired.
    pub(super) fn expected(&self) -> impl Iterator<Item = &Entry> {
        let allowed = self
            .0
            .values()
            .filter(|retirement| retirement.refusal.is_none());
        allowed.flat_map(|retirement| &retirement.entries)
    }

    /// Why a retirement must fail.
    pub(super) fn refusal(&self, resource: &Ready) -> Option<&Error> {
        self.of(resource)?.refusal.as_ref()
    }

    /// The phase and the things of a retirement that has not yet succeeded.
    pub(super) fn things_of(&self, resource: &Planned) -> Option<(Phase, &[Entry])> {
        let retirement = self.0.get(&address(resource))?;
        Some((retirement.phase, &retirement.entries))
    }

    /// Takes the things of a retirement that has succeeded out of the record.
    pub(super) fn end(&mut self, resource: &Planned, inventory: &mut Inventory) {
        let Some(retirement) = self.0.get_mut(&address(resource)) else {
            return;
        };
        retirement.old_lines = retirement.entries.iter().map(Entry::to_line).collect();
        for entry in core::mem::take(&mut retirement.entries) {
            inventory.release(entry);
        }
        for entry in core::mem::take(&mut retirement.retired) {
            inventory.record.put(&entry);
        }
    }

    /// Puts the things of a retirement back into the record.
    pub(super) fn take_back(&self, resource: &Ready, inventory: &mut Inventory) {
        let lines = self.of(resource).into_iter().flat_map(|own| &own.old_lines);
        for entry in lines.filter_map(|line| Entry::parse(line)) {
            inventory.record.put(&entry);
        }
    }

    fn of(&self, resource: &Ready) -> Option<&Retirement> {
        self.0.get(&Arc::as_ptr(&resource.common).addr())
    }
}

/// The things that one resource retires, for each resource.
fn groups(things: Vec<Dropped>) -> Vec<Vec<Dropped>> {
    let mut groups: Vec<Vec<Dropped>> = Vec::new();
    for thing in things {
        let Entry { kind, name, .. } = &thing.entry;
        let is_same = |first: &Dropped| first.entry.kind == *kind && first.entry.name == *name;
        match groups.last_mut() {
            Some(group) if Table::named(kind).joins && group.first().is_some_and(is_same) => {
                group.push(thing);
            }
            _ => groups.push([thing].into()),
        }
    }
    groups
}

/// Fails if a retirement would lock somebody out, or if that cannot be told.
fn guard(
    logins: &mut Result<Logins<'_>>,
    resource: &Planned,
    thing: &Dropped,
    finder: &Finder<'_>,
) -> Result<()> {
    let logins = match logins {
        Ok(logins) => logins,
        Err(error) if thing.is_login(finder) => return Err(error.copy()),
        Err(_) => return Ok(()),
    };
    let world = World::new(Value::Null, Value::Null, Map::new());
    let ready = resource.resolve(&Env::new(&world, finder.host))?;
    logins.retire(&ready, &thing.entry.name, thing.found.is_whole_file)
}
