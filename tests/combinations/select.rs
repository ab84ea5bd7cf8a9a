//! The laws about `--select`.

use serde_json::{Value, json};

use super::Verdict;
use super::generate::Dice;
use super::laws::{without_disputes, without_edits, without_failures};
use super::machine::{Machine, Mode, Ran, State, same};
use super::memory::{InMemory, objection};
use super::site::{Resource, Site};

/// A selected run changes nothing that only unselected resources manage. Selecting everything
/// equals a whole run.
pub(crate) fn selects(machine: &mut InMemory, site: &Site) -> Verdict {
    let dice = &mut Dice::new(site.seed);
    let (site, whole) = without_failures(machine, site, Mode::Plain);
    if site.resources.is_empty() {
        return Ok([].into());
    }
    let expected = machine.state();
    machine.reset(&site);
    let everything = selected(machine, &site, &["*#*".into()]);
    same(&expected, &machine.state(), "with everything selected")?;
    if outcomes(&whole) != outcomes(&everything) {
        return Err("selecting everything gives other events".into());
    }
    spares(machine, &site, dice)?;
    equals_the_part(machine, &site, dice)
}

/// On a machine that has converged, no selection changes anything, so sweeps spare the rest.
fn spares(machine: &mut InMemory, site: &Site, dice: &mut Dice) -> Result<(), String> {
    let (site, _) = without_failures(machine, &without_disputes(site), Mode::Plain);
    machine.apply(&site, Mode::Plain);
    let (before, site) = (machine.state(), site.in_children());
    for _ in 0..3 {
        let references = references(&site, dice);
        selected(machine, &site, &references);
        same(&before, &machine.state(), &format!("with {references:?}"))?;
    }
    Ok(())
}

/// Apart from sweeps, a selected run equals the run of a manifest with only those selected
/// resources that require nothing else.
fn equals_the_part(machine: &mut InMemory, site: &Site, dice: &mut Dice) -> Verdict {
    let site = site.rewritten(|_, resource| {
        if resource.kind == "apply" {
            resource.properties.remove("require");
        }
        !is_sweep(resource)
    });
    let (site, _) = without_failures(machine, &site, Mode::Plain);
    let (all, references) = (site.all(), references(&site, dice));
    let is_chosen = chosen(&site, &references);
    // Whether each resource runs. For an `apply`, whether all of it is selected.
    let mut runs = Vec::<bool>::new();
    for (at, resource) in all.iter().enumerate() {
        let is_met = |to: &&str| (0..at).all(|before| runs[before] || !all[before].is(to));
        let is_whole = is_chosen[at] || resource.kind == "apply";
        let has_children = runs[at - resource.children.len()..]
            .iter()
            .all(|runs| *runs);
        runs.push(is_whole && has_children && resource.references("require").iter().all(is_met));
    }
    let is_kept = |at: usize| runs[at] || runs[at - all[at].children.len()..at].contains(&true);
    let part = site.rewritten(|at, resource| {
        let mut known = resource.references("subscribe");
        known.retain(|to| (0..at).any(|before| is_kept(before) && all[before].is(to)));
        if resource.has("subscribe") {
            resource.set("subscribe", json!(known));
        }
        is_kept(at)
    });
    machine.first(&part, Mode::Plain);
    let expected = machine.state();
    machine.reset(&site);
    let run = selected(machine, &site, &references);
    // A resource that is skipped for its requirement may be a backup, so full directories stay.
    let has_skipped = (0..all.len()).any(|at| is_chosen[at] && !runs[at]);
    let is_held = |event: &Value| event["error"].to_string().contains("is not removed, since");
    if has_skipped && run.events.iter().any(is_held) {
        return Ok([].into());
    }
    same(&expected, &machine.state(), &format!("with {references:?}"))?;
    let count = (0..all.len()).filter(|at| is_chosen[*at] || is_kept(*at));
    // Any further event is the second turn of a subscriber.
    let is_repeated = |again: &Value| {
        let is_same =
            |event: &&Value| event["type"] == again["type"] && event["name"] == again["name"];
        run.events.iter().filter(is_same).count() > 1
            && matches!(again["type"].as_str(), Some("exec" | "service"))
    };
    let further = run.events.get(count.count()..);
    if !further.is_some_and(|further| further.iter().all(is_repeated)) {
        return Err(format!("{references:?} shows {:?}", outcomes(&run)));
    }
    Ok(run.changed_types())
}

/// After values have changed on a converged machine, selected runs and a whole run give the same
/// machine as one whole run. No refresh is lost, but one may happen twice.
pub(crate) fn catches_up(machine: &mut InMemory, site: &Site) -> Verdict {
    let dice = &mut Dice::new(site.seed);
    let (old, new) = revisions(machine, site);
    let expected = without_ticks(machine.state());
    let mut types = machine.first(&old, Mode::Plain).changed_types();
    machine.apply(&old, Mode::Plain);
    let all = new.all();
    let mut is_due = vec![false; all.len()];
    for references in [references(&new, dice), references(&new, dice), Vec::new()] {
        let is_chosen = chosen(&new, &references);
        let run = selected(machine, &new, &references);
        let mut changed = Vec::<&Resource>::new();
        for (at, resource) in all.iter().enumerate() {
            let (id, event) = (resource.id(), event_of(resource, &run));
            let has = |outcome: &str| event.is_some_and(|event| event[outcome] == true);
            let follows = |to: &&str| changed.iter().any(|earlier| earlier.is(to));
            is_due[at] |= resource.references("subscribe").iter().any(follows);
            let is_named = run
                .warnings
                .contains(&format!("{} (alias) is not", resource.title()));
            if has("refreshed") && !is_due[at] {
                return Err(format!("{references:?} refreshes {id} without a cause"));
            } else if !is_chosen[at] && is_named != is_due[at] {
                return Err(format!("{references:?} is wrong about the refresh of {id}"));
            }
            is_due[at] &=
                !has("changed") && (!is_chosen[at] || can_refresh(resource) || has("skipped"));
            changed.extend(has("changed").then_some(resource));
        }
        types.extend(run.changed_types());
    }
    if let Some(at) = is_due.iter().position(|is_due| *is_due) {
        return Err(format!("the refresh of {} is lost", all[at].id()));
    }
    same(&expected, &without_ticks(machine.state()), "in the end")?;
    Ok(types)
}

/// Two revisions of a site with roles, which differ in values. The machine has had both.
fn revisions(machine: &mut InMemory, site: &Site) -> (Site, Site) {
    // In a role, a reference that means several resources means only those of that role.
    let site = without_edits(site);
    let all = site.all();
    let is_shared = |to: &&str| all.iter().filter(|named| named.is(to)).count() > 1;
    let has_roles = site.seed.is_multiple_of(2);
    let mut site = site.rewritten(|at, resource| {
        // The events of a selected run are found by their alias.
        if !resource.has("alias") {
            resource.set("alias", json!(format!("n{at}")));
        }
        // A whole file that comes twice counts only once.
        let is_repeated =
            resource.kind == "file" && all[..at].iter().any(|other| other.id() == resource.id());
        !(is_repeated || (has_roles && resource.references("subscribe").iter().any(is_shared)))
    });
    loop {
        site = without_failures(machine, &without_disputes(&site), Mode::Plain).0;
        let new = with_other_values(&site);
        machine.apply(&site, Mode::Plain);
        let run = machine.apply(&new, Mode::Plain);
        match objection(&new).or(run.first("failed")) {
            Some(at) => site = site.without(at),
            None if has_roles => return (in_roles(&site), in_roles(&new)),
            None => return (site, new),
        }
    }
}

fn in_roles(site: &Site) -> Site {
    site.in_children().rewritten(|at, resource| {
        if !resource.has("alias") {
            resource.set("alias", json!(format!("role{at}")));
        }
        true
    })
}

fn with_other_values(site: &Site) -> Site {
    let swap = |text: &str, one: &str, other: &str| {
        let parts: Vec<_> = text
            .split(one)
            .map(|part| part.replace(other, one))
            .collect();
        parts.join(other)
    };
    site.rewritten(|_, resource| {
        for (property, one, other) in [
            ("content", "1", "2"),
            ("line", "1", "2"),
            ("mode", "44", "00"),
            ("options", "1", "2"),
            ("schedule", "2", "3"),
            ("shell", "false", "sh"),
            ("target", "nowhere", "elsewhere"),
            ("value", "1", "2"),
            ("value", "64", "70"),
            ("values", "1", "2"),
        ] {
            if let Some(value) = resource.properties.get_mut(property) {
                *value = serde_json::from_str(&swap(&value.to_string(), one, other)).unwrap();
            }
        }
        true
    })
}

/// A run with `--select` for each reference.
fn selected(machine: &mut InMemory, site: &Site, references: &[String]) -> Ran {
    machine.selection = references.to_vec();
    machine.apply(site, Mode::Plain)
}

/// Some references in all forms, each of which matches something.
fn references(site: &Site, dice: &mut Dice) -> Vec<String> {
    let all = site.all();
    let count = all.len().min(1 + dice.below(5));
    let reference = |_| {
        let resource = all[dice.below(all.len())];
        match dice.below(6) {
            0 => format!("{}#*", resource.kind),
            1 | 2 if resource.kind == "apply" => resource.name().into(),
            1..=3 => resource.title(),
            _ => resource.id(),
        }
    };
    (0..count).map(reference).collect()
}

/// For each resource of [`Site::all`], whether it or an `apply` around it is selected.
fn chosen(site: &Site, references: &[String]) -> Vec<bool> {
    fn add(resources: &[Resource], is_below: bool, references: &[String], all: &mut Vec<bool>) {
        for resource in resources {
            let matches = |to: &String| resource.is(to) || resource.is(&format!("apply#{to}"));
            let is_chosen = is_below || references.iter().any(matches);
            add(&resource.children, is_chosen, references, all);
            all.push(is_chosen);
        }
    }
    let mut all = Vec::new();
    add(&site.resources, references.is_empty(), references, &mut all);
    all
}

fn event_of<'a>(resource: &Resource, run: &'a Ran) -> Option<&'a Value> {
    let alias = &resource.properties["alias"];
    run.events.iter().find(|event| event["alias"] == *alias)
}

fn can_refresh(resource: &Resource) -> bool {
    resource.text("ensure") != Some("stopped")
}

/// Whether a resource changes what no other resource names.
fn is_sweep(resource: &Resource) -> bool {
    resource.properties.get("purge") == Some(&json!(true))
        || resource.has("owner")
        || resource.name() == "*"
}

fn outcomes(run: &Ran) -> Vec<String> {
    let describe = |event: &Value| {
        let keys = ["type", "name", "changed", "refreshed", "skipped", "failed"];
        keys.map(|key| event[key].to_string()).join(" ")
    };
    run.events.iter().map(describe).collect()
}

/// The state without the counts of the commands that have run.
fn without_ticks(mut state: State) -> State {
    state.retain(|path, _| !path.starts_with("/var/ticks/"));
    state
}
