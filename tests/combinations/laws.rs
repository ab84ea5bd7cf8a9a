//! The laws about what a run does to a machine. Each states its true exceptions.

use std::collections::BTreeSet;

use super::Verdict;
use super::generate::{LINK, places};
use super::machine::{Machine, Mode, Ran, STORED, same, state};
use super::memory::objection;
use super::real::{DISK, Real};
use super::site::{Resource, Site};

/// The second run changes nothing, or `ccm check` has reported the resources that disagree.
pub(crate) fn converges(machine: &mut impl Machine, site: &Site) -> Verdict {
    // What the second turn of a subscriber changes is made up for by the next run.
    let all = site.all();
    let site = site.rewritten(|at, resource| {
        let has_part = |before: &[&Resource], reference: &str| {
            resource.is(reference)
                && before
                    .iter()
                    .any(|it| it.is(reference) && it.id() == resource.id())
        };
        let is_late = |(turn, subscriber): (usize, &&Resource)| {
            let references = subscriber.references("subscribe");
            references.iter().any(|it| has_part(&all[..turn], it))
        };
        !all[..at].iter().enumerate().any(is_late)
    });
    let (site, first) = without_failures(machine, &without_disputes(&site), Mode::Plain);
    let before = machine.state();
    let second = machine.apply(&site, Mode::Plain);
    for outcome in ["failed", "changed"] {
        if let Some(at) = second.first(outcome) {
            let (id, errors) = (site.all()[at].id(), &second.events[at]["error"]);
            return Err(format!("{id} has {outcome} in the second run {errors}"));
        }
    }
    same(&before, &machine.state(), "after the second run")?;
    Ok(first.changed_types())
}

/// A dry run names the same resources as the run, and writes nothing. It fails for mistakes, with or
/// without roles, and not for what an earlier resource brings.
pub(crate) fn foresees(machine: &mut impl Machine, site: &Site) -> Verdict {
    let types = names_changes(machine, site)?;
    super::planted::fail_as_in_the_run(machine, site)?;
    Ok(types)
}

fn names_changes(machine: &mut impl Machine, site: &Site) -> Verdict {
    let (site, run) = without_failures(machine, &without_disputes(site), Mode::Plain);
    machine.reset(&site);
    let everything = |machine: &dyn Machine| state(machine.files(), "", &["/var"]);
    let before = (machine.state(), everything(machine));
    let dry = machine.apply(&site, Mode::Dry);
    same(&before.0, &machine.state(), "after a dry run")?;
    same(&before.1, &everything(machine), "after a dry run")?;
    let all = site.all();
    let mut is_too_many = false;
    for (at, resource) in all.iter().enumerate() {
        let (id, errors) = (resource.id(), &dry.events[at]["error"]);
        if dry.has(at, "failed") {
            return Err(format!("{id} fails only in the dry run: {errors}"));
        }
        // A dry run looks at the machine as it is. So it also names a resource whose work an earlier
        // one will have done, and with it its subscribers and the `apply` around it.
        let is_done =
            (0..at).any(|before| run.has(before, "changed") && meet(all[before], resource));
        let follows = is_too_many && (resource.has("subscribe") || resource.kind == "apply");
        match (dry.has(at, "changed"), run.has(at, "changed")) {
            (false, true) => return Err(format!("the dry run does not name {id}")),
            (true, false) if is_done || follows => is_too_many = true,
            (true, false) => return Err(format!("only the dry run names {id}")),
            (true, true) | (false, false) => {}
        }
    }
    Ok(run.changed_types())
}

/// A subscriber is refreshed once if anything that it names has changed, and otherwise not. It
/// gets a second turn only for a later change or for the second turn of an earlier resource, and
/// always for a later change if it has seen that name before.
pub(crate) fn refreshes(machine: &mut impl Machine, site: &Site) -> Verdict {
    // If one manifest has the same whole file twice, only the last one counts, as in the reference.
    let drop_repeated = |resources: &mut Vec<Resource>| {
        let mut seen = BTreeSet::new();
        resources.retain(|file| file.kind != "file" || file.has("into") || seen.insert(file.id()));
    };
    let mut site = without_edits(site).rewritten(|_, resource| {
        drop_repeated(&mut resource.children);
        true
    });
    drop_repeated(&mut site.resources);
    let (site, run) = without_failures(machine, &site, Mode::Plain);
    let (all, state) = (site.all(), machine.state());
    for (at, subscriber) in all.iter().enumerate() {
        let references = subscriber.references("subscribe");
        let is_named = |it: &Resource| references.iter().any(|reference| it.is(reference));
        let is_due = (0..at).any(|before| is_named(all[before]) && run.has(before, "changed"));
        let name = run.events[at]["name"].as_str().unwrap();
        let is_own = |event: &&serde_json::Value| {
            event["type"] == run.events[at]["type"] && event["name"] == name
        };
        let again = run.events.iter().skip(all.len()).filter(is_own).count();
        let late =
            (at + 1..all.len()).filter(|later| is_named(all[*later]) && run.has(*later, "changed"));
        let late: Vec<usize> = late.collect();
        let is_seen = |later: &usize| {
            let has_name = |before: usize| run.events[before]["name"] == run.events[*later]["name"];
            (0..at).any(|before| is_named(all[before]) && has_name(before))
        };
        let has_changed_again = |before: usize| {
            let is_same = |event: &serde_json::Value| {
                ["type", "name"]
                    .iter()
                    .all(|key| event[key] == run.events[before][key])
            };
            let mut turns = all.len()..run.events.len();
            turns.any(|turn| is_same(&run.events[turn]) && run.has(turn, "changed"))
        };
        let may_repeat = !late.is_empty()
            || (0..at).any(|before| is_named(all[before]) && has_changed_again(before));
        if again > usize::from(may_repeat) || (again == 0 && late.iter().any(is_seen)) {
            return Err(format!("{} has {again} second turns", subscriber.id()));
        }
        let is_right = if subscriber.has("refreshonly") {
            let ticks = state.get(&format!("/var/ticks/{name}"));
            ticks.map_or(0, |text| text.matches("tick").count()) == usize::from(is_due) + again
        } else if is_due && subscriber.text("ensure") == Some("running") {
            // A service that is started needs no restart.
            run.has(at, "changed")
        } else {
            !run.has(at, "refreshed")
        };
        if !is_right {
            let expected = if is_due { "once" } else { "not at all" };
            return Err(format!("{} must be refreshed {expected}", subscriber.id()));
        }
    }
    Ok(run.changed_types())
}

/// `purge` removes nothing that another resource has written or would write, in any order.
pub(crate) fn owns(machine: &mut impl Machine, site: &Site) -> Verdict {
    // A resource that only takes something out of a file does not need that file.
    let site = site.rewritten(|_, resource| resource.text("ensure") != Some("absent"));
    let (site, _) = without_failures(machine, &site, Mode::Plain);
    let purged = machine.state();
    let gentle = site.rewritten(|_, resource| {
        if resource.has("purge") {
            resource.set("purge", false.into());
        }
        true
    });
    machine.reset(&site);
    let start = machine.state();
    let run = machine.apply(&gentle, Mode::Plain);
    if run.first("failed").is_some() {
        // Purge has made room for a resource.
        return Ok([].into());
    }
    let mut written = machine.state();
    written.retain(|path, now| start.get(path) != Some(now));
    machine.apply(&gentle, Mode::Plain);
    let settled = machine.state();
    machine.reset(&site);
    machine.apply(&gentle, Mode::Plain);
    machine.apply(&site, Mode::Plain);
    let purged_later = machine.state();
    for path in written.keys().filter(|it| !it.starts_with("/var/ticks")) {
        if !purged.contains_key(path) {
            return Err(format!("purge has removed {path} in a first run"));
        }
        if settled.contains_key(path) && !purged_later.contains_key(path) {
            return Err(format!("purge has removed {path} in a later run"));
        }
    }
    Ok(run.changed_types())
}

/// The machine ends the same if the resources are made by `each`, split among children, or named
/// by built values.
pub(crate) fn is_the_same_when_rewritten(machine: &mut impl Machine, site: &Site) -> Verdict {
    // In a child, a reference that means several resources means only those of that child.
    let all = site.all();
    let is_shared = |to: &&str| all.iter().filter(|it| it.is(to)).count() > 1;
    let plain = site.rewritten(|_, it| !it.references("subscribe").iter().any(is_shared));
    let mut types = BTreeSet::new();
    for (how, site, rewrite) in [
        ("in loops", site, Site::in_loops as fn(&Site) -> Site),
        ("in children", &plain, Site::in_children),
        ("with built names", site, Site::with_built_names),
        ("with allowed warnings", site, Site::with_allowed_warnings),
    ] {
        let (site, run) = without_failures(machine, site, Mode::Plain);
        let expected = machine.state();
        succeeds(&machine.first(&rewrite(&site), Mode::Plain), how)?;
        same(&expected, &machine.state(), how)?;
        types.extend(run.changed_types());
    }
    Ok(types)
}

/// The machine ends the same with a tarball and with `--host`, and its disk with `--root`.
pub(crate) fn is_the_same_when_moved(machine: &mut Real, site: &Site) -> Verdict {
    let (site, run) = without_failures(machine, site, Mode::Plain);
    let (expected, disk) = (machine.state(), state(machine.files(), "", &STORED));
    machine.reset(&site);
    succeeds(&machine.apply_tarball(&site), "from a tarball")?;
    same(&expected, &machine.state(), "from a tarball")?;
    machine.reset(&site);
    succeeds(&machine.apply_from_repository(&site), "with --host")?;
    same(&expected, &machine.state(), "with --host")?;
    machine.reset(&site);
    let before = machine.state();
    succeeds(&machine.apply_to_disk(&site), "with --root")?;
    same(&disk, &state(machine.files(), DISK, &STORED), "with --root")?;
    same(&before, &machine.state(), "outside of --root")?;
    Ok(run.changed_types())
}

/// After an undo all is as before, except for what ccm has named.
pub(crate) fn undoes(machine: &mut impl Machine, site: &Site) -> Verdict {
    let (site, run) = without_failures(machine, site, Mode::Undoable);
    if run.first("changed").is_none() {
        return Ok([].into());
    }
    let during = machine.state();
    let mut errors = machine.undo();
    let mut after = machine.state();
    machine.reset(&site);
    let mut before = machine.state();
    // A refresh runs once more after its `undo`.
    for refresh in site.all().iter().filter(|it| it.has("refreshonly")) {
        let path = format!("/var/ticks/{}", refresh.name());
        before.extend(during.get(&path).map(|ticks| (path, ticks.clone())));
    }
    for package in site.all().iter().filter(|it| it.kind == "package") {
        let is_named = |line: &str| line.contains(&package.title()) && line.contains("be undone");
        if run.warnings.lines().any(is_named) {
            let path = format!("/var/packages/{}", package.name());
            before.remove(&path);
            after.remove(&path);
            errors.retain(|error| !error.contains(&format!("{} stays", package.id())));
        }
    }
    if let Some(error) = errors.first() {
        return Err(format!("the undo fails: {error}"));
    }
    same(&before, &after, "after the undo")?;
    Ok(run.changed_types())
}

/// The part of a site that runs without a failure, and its first run, which the machine has had.
pub(crate) fn without_failures(machine: &mut impl Machine, site: &Site, mode: Mode) -> (Site, Ran) {
    let mut site = site.clone();
    loop {
        let run = machine.first(&site, mode);
        let Some(failed) = run.first("failed") else {
            return (site, run);
        };
        site = site.without(failed);
    }
}

/// The part of a site to which `ccm check` does not object.
pub(crate) fn without_disputes(site: &Site) -> Site {
    // A check has no machine, so it cannot know which names a symlink joins.
    let mut site = site.rewritten(|_, resource| !places(resource).contains(&LINK.into()));
    while let Some(at) = objection(&site) {
        site = site.without(at);
    }
    site
}

/// The part of a site in which no resource edits a path that a subscription names, unless the
/// subscription names that resource too. `tests/engine` has the rules for such edits.
pub(crate) fn without_edits(site: &Site) -> Site {
    let all = site.all();
    let references: Vec<&str> = (all.iter().flat_map(|it| it.references("subscribe"))).collect();
    site.rewritten(|_, resource| {
        let is_edited = |to: &&str| {
            let path = to.split_once('#').map_or("", |(_, path)| path);
            let has_path = |own: &String| {
                let is_tree = resource.kind == "scaffold" || resource.has("recurse");
                own == path || (is_tree && path.starts_with(own))
            };
            !resource.is(to) && places(resource).iter().any(has_path)
        };
        let is_editor = ["file", "line", "link", "scaffold"].contains(&resource.kind);
        !(is_editor && references.iter().any(is_edited))
    })
}

/// Whether two resources are about the same path, or one is about a directory above the other.
fn meet(one: &Resource, other: &Resource) -> bool {
    let is_below = |a: &str, b: &str| format!("{a}/").starts_with(&format!("{b}/"));
    let others = places(other);
    let meets = |a: &String| others.iter().any(|b| is_below(a, b) || is_below(b, a));
    places(one).iter().any(meets)
}

fn succeeds(run: &Ran, how: &str) -> Result<(), String> {
    match run.first("failed").map(|at| &run.events[at]) {
        Some(event) => Err(format!(
            "{how}, {} fails: {}",
            event["name"], event["error"]
        )),
        None => Ok(()),
    }
}
