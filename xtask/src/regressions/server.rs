//! Generates a site whose roles come from a server on the loopback address. Conditions skip some
//! of them, and sweeps cover the folders in which they write.

use serde_json::{Value, json};

use super::site::{STEPS, Site, some_of};
use crate::dice::Dice;

pub fn site(dice: &mut Dice) -> Site {
    let (mut site, mut resources) = (Site::default(), Vec::new());
    site.add(STEPS, "serve");
    for name in &ROLES[..=dice.roll(ROLES.len())] {
        resources.push(("apply", role(name, &mut site, dice).to_string()));
    }
    for sweep in some_of(&SWEEPS, dice) {
        resources.insert(dice.roll(resources.len() + 1), ("file", sweep.into()));
    }
    for (kind, properties) in resources {
        site.add_resource("manifest.yaml", kind, properties);
    }
    if dice.roll(3) == 0 {
        site.add("manifest.yaml", "  strict: true");
    }
    site.add(STEPS, "run check manifest.yaml");
    for _ in 0..2 {
        site.add_runs("apply manifest.yaml", dice);
        site.add(STEPS, dice.pick(&DRIFT));
    }
    site.add(STEPS, "run apply manifest.yaml; run apply manifest.yaml");
    site
}

/// Writes a role, and returns the properties of its `apply`. The name of a nested role starts with
/// the name of its caller.
fn role(name: &str, site: &mut Site, dice: &mut Dice) -> Value {
    let (path, done) = (format!("{name}/manifest.yaml"), format!("/srv/data/{name}"));
    for folder in some_of(&["/srv/purged", "/srv/owned", "/etc/conf.d"], dice) {
        let file = json!({
            "name": format!("{folder}/{name}"), "ensure": "present", "content": name,
            "owner": "root", "replace": dice.roll(2) == 0,
        });
        site.add_resource(&path, "file", file);
    }
    if ROLES.contains(&name) && dice.roll(3) == 0 {
        let inner = role(&format!("{name}-inner"), site, dice);
        site.add_resource(&path, "apply", inner);
    }
    site.add_resource(&path, "file", json!({"name": done, "ensure": "present"}));
    let source = match dice.roll(5) {
        0 if ROLES.contains(&name) => path,
        0..=2 => format!("{SERVER}/{path}"),
        _ => {
            site.add(STEPS, format!("tar czf {name}.tgz {name}"));
            format!("{SERVER}/{name}.tgz")
        }
    };
    let (word, condition) = match dice.roll(6) {
        0 => ("unless", format!("fileExists('{done}')")),
        1 => ("if", "fileExists('/srv/data/device')".into()),
        2 | 3 => (
            dice.pick(&["if", "unless"]),
            "Facts.host.info.hostname == 'gw'".into(),
        ),
        _ => return json!({"name": source}),
    };
    json!({"name": source, "control": {word: condition}})
}

/// Where `serve` of `machine.sh` offers the folder of the site.
const SERVER: &str = "http://127.0.0.1:8080";
const ROLES: [&str; 3] = ["setup", "modem", "backup"];
const SWEEPS: [&str; 3] = [
    "{name: /srv/purged, ensure: directory, recurse: true, source: empty, purge: true}",
    "{name: /srv/owned, ensure: directory, recurse: true, owner: web}",
    "{name: /srv/lists, ensure: directory, recurse: true, source: empty, purge: true}",
];
/// What others do to the machine between two runs.
const DRIFT: [&str; 4] = [
    "touch /srv/{purged,owned}/stray2",
    "touch /srv/data/device",
    "rm -f /srv/data/*",
    "rm -f /srv/{purged,owned}/*",
];
