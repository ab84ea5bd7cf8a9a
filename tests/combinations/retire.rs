//! The law about taking resources away again, and the manual's table "Retiring resources".
//!
//! Both come from the list in `retire_table`. After a change there, copy the table that the failing
//! test prints into `docs/reference/retiring.md`.

use ccm_core::resource::TYPES;
use ccm_core::text::path;
use serde_json::json;

use super::generate::{LINK, places};
use super::laws::{without_disputes, without_failures};
use super::machine::{Machine, Mode, State, same};
use super::memory::InMemory;
use super::retire_table::{Left, OLD_ZONE, ROWS, retired, row};
use super::site::{Entry, Resource, Site};
use super::{Verdict, generate, holds_for, real, tries_all};

#[test]
fn the_manual_says_how_to_retire_each_type() {
    for kind in TYPES {
        let rows = ROWS.iter().filter(|row| row.kinds.contains(&kind.name));
        assert_eq!(rows.count(), 1, "{} needs one row", kind.name);
    }
    let mut table = String::from("\n\n| type | to retire it | what stays |\n|---|---|---|\n");
    for row in ROWS {
        let stays: Vec<&str> = row.stays.iter().map(|rest| rest.text).collect();
        let (kinds, stays) = (row.kinds.join("`, `"), stays.join("; "));
        table += &format!("| `{kinds}` | {} | {stays} |\n", row.advice).replace("  ", " ");
    }
    let page = include_str!("../../docs/reference/retiring.md");
    let is_there = page.contains(&format!("{table}\n"));
    assert!(
        is_there,
        "docs/reference/retiring.md needs this table:{table}"
    );
}

#[test]
fn a_retired_site_leaves_only_what_the_manual_says_in_memory() {
    let seen = holds_for(generate::site, &mut InMemory::default(), retires, SEEDS);
    if tries_all(SEEDS) {
        // The table must not name anything that never stays, either.
        let rests = ROWS.iter().flat_map(|row| row.stays).map(|rest| rest.text);
        let all = TYPES.iter().map(|kind| kind.name).chain(rests);
        let unseen: Vec<&str> = all.filter(|name| !seen.contains(*name)).collect();
        assert!(unseen.is_empty(), "never seen: {unseen:?}");
    }
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_retired_site_leaves_only_what_the_manual_says_on_a_real_machine() {
    real::enter(|machine| drop(holds_for(generate::site, machine, retires, 40)));
}

/// After a manifest and its retiring manifest, the machine is as before, but for what the table
/// says stays. The verdict also has the texts of what has stayed.
fn retires(machine: &mut impl Machine, site: &Site) -> Verdict {
    let mut site = site.clone();
    site.start.push(("/etc/localtime", Entry::Link(OLD_ZONE)));
    machine.reset(&site);
    let before = machine.state();
    let site = site.rewritten(|_, resource| only_adds(resource, &before));
    let (site, run) = without_failures(machine, &without_disputes(&site), Mode::Plain);
    let retiring = Site {
        resources: retired(&site.resources, &before),
        ..site.clone()
    };
    let with_manifest = |reason: String| format!("{reason}\n# retired by\n{retiring}");
    for outcomes in [&["failed"][..], &["failed", "changed"]] {
        let run = machine.apply(&retiring, Mode::Plain);
        for outcome in outcomes {
            if let Some(event) = run.first(outcome).map(|at| &run.events[at]) {
                let (name, error) = (&event["name"], &event["error"]);
                return Err(with_manifest(format!("{name} has {outcome}: {error}")));
            }
        }
        // The machine in memory has no shell.
        let is_right = |line: &&str| line.contains("/bin/sh does not exist");
        if let Some(warning) = run.warnings.lines().find(|line| !is_right(line)) {
            return Err(with_manifest(warning.into()));
        }
    }
    let (after, mut expected) = (machine.state(), before.clone());
    let mut seen = run.changed_types();
    for (path, text) in &after {
        let left = Left {
            path,
            before: before.get(path).map(|text| content(text)),
            after: content(text),
        };
        // Nothing excuses another owner or mode.
        if left.before != Some(left.after)
            && before
                .get(path)
                .is_none_or(|old| old.strip_suffix(content(old)) == text.strip_suffix(left.after))
            && let Some(rest) = excuse(&site, &left)
        {
            expected.insert(path.clone(), text.clone());
            seen.insert(rest.into());
        }
    }
    same(&expected, &after, "after the retirement").map_err(with_manifest)?;
    Ok(seen)
}

/// Whether a resource neither removes nor overwrites what the machine has. No manifest could bring
/// that back without a copy. Settings with a plain old value are kept; `purge` and `follow` go.
fn only_adds(resource: &mut Resource, before: &State) -> bool {
    resource.properties.remove("purge");
    resource.properties.remove("follow");
    // In the reverse order, a reference would name a later resource.
    resource.properties.remove("require");
    resource.properties.remove("subscribe");
    if resource.properties.remove("refreshonly").is_some() {
        resource.set("creates", json!(format!("/var/ticks/{}", resource.name())));
    }
    // Through a link that leads nowhere, a `line` would create a file of another name.
    if resource.kind == "link" {
        resource.set("target", json!("/etc/os-release"));
    }
    let (name, place) = (resource.name(), places(resource).swap_remove(0));
    let has = |path: &str| before.contains_key(path);
    let has_text = |path: &str, text: &str| before.get(path).is_some_and(|all| all.contains(text));
    let has_key = |key: &str| {
        has_text(&place, &format!("{key} =")) || has_text(&place, &format!("\"{key}\""))
    };
    let is_taken = match (resource.kind, resource.text("into")) {
        ("file", Some("block")) => false,
        ("file", Some(_)) => {
            let values = &resource.properties["values"];
            let keys = values.get("s").unwrap_or(values).as_object().unwrap();
            keys.keys().any(|key| has_key(key))
        }
        ("file" | "link", _) => has(name),
        ("line", _) => {
            let line = resource.text("line").unwrap();
            has_text(&place, line) || has_key(&line[..1])
        }
        ("group", _) => has_text("/etc/group", name),
        ("module", _) => has(&format!("/sys/module/{name}")),
        ("mount" | "swap", _) => has_text("/etc/fstab", name),
        ("scaffold", _) => {
            let is_empty = !before.keys().any(|path| path::parent(path) == name);
            has(&format!("{name}/b")) || (has(name) && is_empty)
        }
        ("service", _) => has(&format!("/run/up/{name}")) || has(&format!("/etc/rc2.d/S50{name}")),
        ("uci", _) => ["net.@zone", "net.lan.k"].contains(&name),
        _ => false,
    };
    // The symlink leads to another file, and `cron` takes the last line of its file for the job.
    let is_shared = [LINK, "/etc/cron.d/one"].contains(&&*place);
    !is_taken && !is_shared && resource.text("ensure") != Some("absent")
}

/// The text of the table that lets a path differ.
fn excuse(site: &Site, left: &Left<'_>) -> Option<&'static str> {
    site.all().into_iter().find_map(|resource| {
        let mut rests = row(resource).stays.iter();
        Some(rests.find(|rest| (rest.covers)(resource, left))?.text)
    })
}

/// A description of [`State`] without its owner and mode.
fn content(description: &str) -> &str {
    description.splitn(3, ' ').last().unwrap()
}

/// Enough seeds to meet every type, and everything that stays.
const SEEDS: u64 = 300;
