//! The part of the law *foresees* that is about failures. It plants mistakes in a site, and
//! resources that need what an earlier one brings.

use serde_json::json;

use super::generate::Dice;
use super::laws::{without_disputes, without_failures};
use super::machine::{Machine, Mode};
use super::site::{Resource, Site};

/// A dry run fails the same resources with and without roles, and none that the run applies.
pub(crate) fn fail_as_in_the_run(machine: &mut impl Machine, site: &Site) -> Result<(), String> {
    // A change of these types may create anything. Without them, every mistake must be found.
    let is_exact = !site.seed.is_multiple_of(4);
    let guesses = |kind| ["archive", "exec", "module", "package", "user"].contains(&kind);
    let mut flat = site.clone();
    flat.resources = site.all().into_iter().cloned().collect();
    flat.resources
        .retain(|resource| resource.kind != "apply" && !(is_exact && guesses(resource.kind)));
    // A reference may name a resource that is gone.
    for resource in &mut flat.resources {
        resource.properties.remove("require");
        if resource.kind == "service" {
            resource.properties.remove("subscribe");
        }
    }
    let (mut flat, _) = without_failures(machine, &without_disputes(&flat), Mode::Plain);
    plant(&mut flat);

    let real = failures(machine, &flat, Mode::Plain);
    let dry = failures(machine, &flat, Mode::Dry);
    let in_roles = failures(machine, &flat.in_children(), Mode::Dry);
    if dry != in_roles {
        return Err(format!(
            "the dry run fails {dry:?}, but in roles {in_roles:?}"
        ));
    }
    let is_missed = |id: &String| is_exact && id.contains("typo") && !dry.contains(id);
    if dry.iter().any(|id| !real.contains(id)) || real.iter().any(is_missed) {
        return Err(format!("the dry run fails {dry:?}, but the run {real:?}"));
    }
    Ok(())
}

/// The resources that fail in a first run, without the roles around them.
fn failures(machine: &mut impl Machine, site: &Site, mode: Mode) -> Vec<String> {
    let run = machine.first(site, mode);
    let all = site.all().into_iter().enumerate();
    // After a failure only an empty directory is removed, and a dry run has emptied none.
    let is_spared = |at: usize| {
        run.events[at]["error"]
            .to_string()
            .contains("is not removed, since")
    };
    all.filter(|(at, resource)| {
        resource.kind != "apply" && run.has(*at, "failed") && !is_spared(*at)
    })
    .map(|(_, resource)| resource.id())
    .collect()
}

/// Inserts two chains, each in its order, and two mistakes.
fn plant(site: &mut Site) {
    let mut dice = Dice::new(site.seed);
    let (mut chains, mut mistakes) = (chains(), mistakes());
    for _ in 0..2 {
        let chain = chains.swap_remove(dice.below(chains.len()));
        let mistake = mistakes.swap_remove(dice.below(mistakes.len()));
        let mut at = 0;
        for resource in chain.into_iter().chain([mistake]) {
            at += dice.below(site.resources.len() - at + 1);
            site.resources.insert(at, resource);
            at += 1;
        }
    }
}

/// In each chain, the last resource needs what the others bring.
#[rustfmt::skip]
fn chains() -> Vec<Vec<Resource>> {
    let new = |kind, properties| Resource::new(kind, &properties);
    let copy = |name| new("file", json!({"name": name, "ensure": "directory", "source": "templates", "recurse": true}));
    let link = |name, target| new("link", json!({"name": name, "target": target}));
    vec![
        vec![copy("/srv/copy"), file("/srv/copy/e/new")],
        vec![copy("/srv/v1"), link("/srv/current", "v1"), line("/srv/current/e/c")],
        vec![link("/srv/old", "/srv/o"), file("/srv/old/d/new")],
        vec![
            new("scaffold", json!({"name": "/srv/made", "ensure": "present", "source": "templates"})),
            line("/srv/made/e/c"),
        ],
        vec![
            new("service", json!({"name": "two", "provider": "sysv", "ensure": "running"})),
            line("/run/up/two"),
        ],
        vec![
            new("line", json!({"name": "/etc/config/net", "line": "config host 'tv'"})),
            new("uci", json!({"name": "net.tv.k", "value": "1"})),
        ],
        vec![
            new("uci", json!({"name": "net.ping", "kind": "rule"})),
            new("uci", json!({"name": "net.@rule[0].k", "value": "1"})),
        ],
        vec![
            new("cron", json!({"name": "job", "schedule": "@daily", "command": "/bin/true"})),
            line("/etc/cron.d/job"),
        ],
    ]
}

/// Resources that need what nothing brings. Each has `typo` in its name.
#[rustfmt::skip]
fn mistakes() -> Vec<Resource> {
    let new = |kind, properties| Resource::new(kind, &properties);
    vec![
        file("/typo/a"),
        file("/srv/copy/typo/a"),
        line("/srv/current/typo"),
        line("/srv/made/typo"),
        new("file", json!({"name": "/srv/typo", "ensure": "present", "owner": "nobody"})),
        new("service", json!({"name": "typod", "provider": "sysv"})),
        new("exec", json!({"name": "typoctl"})),
        new("sysctl", json!({"name": "net.ipv4.typo", "value": "1"})),
        new("uci", json!({"name": "typo.lan.k", "value": "1"})),
    ]
}

fn file(path: &str) -> Resource {
    Resource::new("file", &json!({"name": path, "ensure": "present"}))
}

fn line(path: &str) -> Resource {
    Resource::new("line", &json!({"name": path, "line": "# planted"}))
}
