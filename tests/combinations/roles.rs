//! Sites whose roles share names, aliases and keys of data, and the two laws about them.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::Verdict;
use super::generate::Dice;
use super::laws::{without_disputes, without_failures};
use super::machine::{Machine, Mode, Ran, State};
use super::memory::InMemory;
use super::site::{Entry, Resource, Site};

/// Adding a role that shares no path, package or service changes nothing of what the others do,
/// refresh or skip: neither in a run with failures, nor in the run that makes up for them.
pub(crate) fn keeps_to_itself(machine: &mut InMemory, site: &Site) -> Verdict {
    // Sweeps hold back after the failure of any role, as `destroys_nothing` demands.
    let site = site.rewritten(|_, resource| !destroys(resource));
    // A reference that its own role cannot satisfy is meant for the other roles.
    if !site.resources.iter().all(|it| is_closed(&it.children, &[])) {
        return Ok([].into());
    }
    let mut runs = |site: &Site| {
        let first = machine.first(site, Mode::Plain);
        machine.repair();
        [first, machine.apply(site, Mode::Plain)].map(|run| outcomes(&run))
    };
    let together = runs(&site);
    for at in (0..site.resources.len()).filter(|at| site.resources[*at].kind == "apply") {
        let mut fewer = site.clone();
        let role = fewer.resources.remove(at);
        for (mut with, without) in together.clone().into_iter().zip(runs(&fewer)) {
            with.remove(at);
            let (with, without) = (with.concat(), without.concat());
            if let Some((with, without)) = with.iter().zip(&without).find(|(a, b)| a != b) {
                return Err(format!("{without}, but with{}: {with}", role.line()));
            }
        }
    }
    Ok([].into())
}

/// With a failure planted at any resource, no sweep or `remove_directory` removes or takes over
/// what the run without that failure would have kept, or would have copied first.
pub(crate) fn destroys_nothing(machine: &mut InMemory, site: &Site) -> Verdict {
    // `absent` removes what it names, whatever else happens.
    let site = site.rewritten(|_, resource| resource.text("ensure") != Some("absent"));
    let site = without_mistakes(machine, &site);
    let gentle = site.rewritten(|_, resource| !destroys(resource));
    if gentle.all().len() == site.all().len() {
        return Ok([].into());
    }
    // The second machine has the files of all other resources already.
    for is_used in [false, true] {
        let mut run = |site: &Site| {
            machine.reset(site);
            machine.repair();
            if is_used {
                machine.apply(&gentle, Mode::Plain);
            }
            let before = possessions(&machine.state());
            machine.apply(site, Mode::Plain);
            &before & &possessions(&machine.state())
        };
        let kept = run(&site);
        for at in 0..site.all().len() {
            let broken = with_failure(&site, at);
            if let Some(lost) = kept.difference(&run(&broken)).next() {
                return Err(format!("{lost} is lost with{}", broken.all()[at].line()));
            }
        }
    }
    Ok([].into())
}

/// The site without its unreadable role, or without the resources that fail or disagree.
fn without_mistakes(machine: &mut InMemory, site: &Site) -> Site {
    if site
        .start
        .iter()
        .any(|(path, _)| path.starts_with("/srv/p"))
    {
        return site.rewritten(|_, resource| !resource.has(MISTAKE));
    }
    without_failures(machine, &without_disputes(site), Mode::Plain).0
}

/// Lets the resource at an index fail. The seed chooses how.
fn with_failure(site: &Site, index: usize) -> Site {
    site.rewritten(|at, resource| {
        let (property, value) = match ((site.seed as usize + at) % 4, resource.kind) {
            _ if at != index => return true,
            (0, _) => ("control", json!({"if": "file('/nowhere') == ''"})),
            (1, "apply") => ("checksum", json!("0".repeat(64))),
            (1, "scaffold") => ("source", json!("nowhere")),
            (1, _) if resource.has("source") => ("source", json!("{{ file('/nowhere') }}")),
            (1, _) if resource.has("content") => ("content", json!("{{ file('/nowhere') }}")),
            (2, _) => ("provider", json!("nowhere")),
            _ => ("require", json!(["exec#nothing"])),
        };
        resource.set(property, value);
        true
    })
}

/// What a sweep can take away: paths with their owners, sections, and data wherever it is.
fn possessions(state: &State) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for (path, description) in state.iter().filter(|it| !it.0.starts_with("/run")) {
        let [owner, _, content] = description.splitn(3, ' ').collect::<Vec<_>>()[..] else {
            panic!("{description}");
        };
        all.insert(format!("{path} of {owner}"));
        let is_precious = |line: &&str| line.starts_with("config ") || line.starts_with("data ");
        all.extend(content.lines().filter(is_precious).map(String::from));
    }
    all
}

fn destroys(resource: &Resource) -> bool {
    ["purge", "recurse", "remove_directory"]
        .iter()
        .any(|it| resource.has(it))
}

/// Whether each reference names the certificate of the site, or an earlier resource of the role.
fn is_closed(resources: &[Resource], outer: &[&Resource]) -> bool {
    let mut earlier = outer.to_vec();
    resources.iter().all(|resource| {
        let all = [
            resource.references("require"),
            resource.references("subscribe"),
        ]
        .concat();
        let is_known = |to: &&str| *to == CERTIFICATE || earlier.iter().any(|it| it.is(to));
        let is_closed = all.iter().all(is_known) && is_closed(&resource.children, &earlier);
        earlier.push(resource);
        earlier.extend(&resource.children);
        is_closed
    })
}

/// For each resource of the outermost manifest, its outcome after those of its children.
fn outcomes(run: &Ran) -> Vec<Vec<String>> {
    let describe = |event: &Value| {
        let words = ["changed", "refreshed", "skipped", "failed"].into_iter();
        let words: Vec<_> = words.filter(|word| event[word] == true).collect();
        format!("{} {} is {words:?}", event["type"], event["name"])
    };
    let groups = run.events.split_inclusive(|event| event["alias"] == TOP);
    groups.map(|it| it.iter().map(describe).collect()).collect()
}

/// The site of a seed: three roles, of which some are applied twice, and the sweeps among them.
pub(crate) fn site(seed: u64) -> Site {
    let dice = &mut Dice::new(seed);
    let mut roles: Vec<_> = ["web", "db", "mail"].map(|name| role(name, 2, dice)).into();
    if dice.below(2) == 0 {
        let mistake = json!({"name": "/srv/x", MISTAKE: true});
        roles[0].children.push(Resource::new("file", &mistake));
    }
    let mut resources = Vec::new();
    for id in ["a", "b", "c", "d"] {
        let mut role = roles[dice.below(3)].clone();
        role.set(
            "data",
            json!({"id": id, "tool": dice.pick(&["tick", "tick", "flaky"])}),
        );
        resources.push(role);
    }
    for group in sweeps() {
        let mut at = 0;
        for (kind, properties) in group {
            at += dice.below(resources.len() - at + 1);
            resources.insert(at, Resource::new(kind, &properties));
            at += 1;
        }
    }
    let certificate = json!({"name": "/srv/cert", "ensure": "present", "content": "x"});
    resources.insert(0, Resource::new("file", &certificate));
    resources
        .iter_mut()
        .for_each(|it| it.set("alias", json!(TOP)));
    let unchanged = UNCHANGED.into_iter().filter(|_| dice.below(2) == 0);
    let start = unchanged.map(|path| (path, "x")).chain(DATA);
    let start = start
        .map(|(path, text)| (path, Entry::File(text)))
        .collect();
    Site {
        seed,
        settings: Vec::new(),
        start,
        resources,
    }
}

/// A role with this many levels of manifests.
fn role(name: &str, levels: usize, dice: &mut Dice) -> Resource {
    let data = json!({"id": "{{ Data.id }}i", "tool": "{{ Data.tool }}"});
    let mut role = Resource::new(
        "apply",
        &json!({"name": format!("{name}.yaml"), "data": data}),
    );
    let file = |name: &str| json!({"name": name, "alias": "config", "ensure": "present", "content": "x", "owner": "0"});
    let mut known = vec![CERTIFICATE];
    for step in 0..5 {
        let (kind, mut properties, names): (_, _, &[&str]) = match step {
            _ if step < 4 && dice.below(3) == 0 => continue,
            0 => (
                "file",
                file(dice.pick(&["/srv/p/{{ Data.id }}", "/srv/o/{{ Data.id }}"])),
                &["file#config", "file#*"],
            ),
            1 => (
                "uci",
                json!({"name": "net.{{ Data.id }}", "kind": "zone"}),
                &["uci#*"],
            ),
            2 => {
                let creates = dice.pick(&["/var/ticks/{{ Data.id }}", "/etc"]);
                (
                    "exec",
                    json!({"name": "build", "command": "{{ Data.tool }} {{ Data.id }}", "creates": creates}),
                    &["exec#build"],
                )
            }
            3 if levels == 1 => continue,
            3 => {
                let inner = self::role(&format!("{name}-inner"), levels - 1, dice);
                known.extend(
                    ["file#config", "exec#reload"]
                        .into_iter()
                        .filter(|to| inner.children.iter().any(|it| it.is(to))),
                );
                role.children.push(inner);
                continue;
            }
            _ => (
                "exec",
                json!({
                    "name": "reload", "command": "{{ Data.tool }} reload", "refreshonly": true,
                    "subscribe": [dice.pick(&known)],
                }),
                &[],
            ),
        };
        if dice.below(3) == 0 {
            properties["require"] = json!([dice.pick(&known)]);
        }
        known.extend(names);
        role.children.push(Resource::new(kind, &properties));
    }
    role
}

/// Resources that destroy something, each after those that prepare for it.
#[rustfmt::skip]
fn sweeps() -> [Vec<(&'static str, Value)>; 4] {
    let copy = |from: &str, to: &str| ("exec", json!({"name": format!("cp {from} {to}")}));
    [
        vec![
            copy("/srv/p/log", "/srv/t/log"),
            ("file", json!({"name": "/srv/p", "ensure": "directory", "source": "packed", "recurse": true, "purge": true})),
        ],
        vec![
            copy("/srv/shop/orders", "/srv/t/orders"),
            ("link", json!({"name": "/srv/shop", "target": "/srv/t", "remove_directory": true})),
        ],
        vec![("file", json!({"name": "/srv/o", "ensure": "directory", "recurse": true, "owner": "olaf"}))],
        vec![("uci", json!({"name": "net.@zone", "purge": true}))],
    ]
}

/// The alias of all resources of the outermost manifest.
const TOP: &str = "top";
const CERTIFICATE: &str = "file#/srv/cert";
/// A property that makes a manifest unreadable.
const MISTAKE: &str = "misspelt";
const DATA: [(&str, &str); 3] = [
    ("/srv/p/log", "data of the log"),
    ("/srv/shop/orders", "data of the shop"),
    ("/srv/o/upload", "data of a user"),
];
/// The files that may be right already.
#[rustfmt::skip]
const UNCHANGED: [&str; 13] = [
    "/srv/cert",
    "/srv/p/a", "/srv/p/b", "/srv/p/c", "/srv/p/d", "/srv/p/bi", "/srv/p/di",
    "/srv/o/a", "/srv/o/b", "/srv/o/c", "/srv/o/d", "/srv/o/bi", "/srv/o/ci",
];
