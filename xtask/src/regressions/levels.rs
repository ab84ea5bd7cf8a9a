//! Generates hierarchies whose levels read facts, in each notation, for machines that have only
//! some of them. A few levels have the wrong path to a fact, so that there are warnings to keep.

use serde_json::json;

use super::site::{STEPS, Site};
use crate::dice::Dice;

pub fn site(dice: &mut Dice) -> Site {
    let mut site = Site::default();
    for name in ["top", "shared", "role"] {
        hierarchy(name, &mut site, dice);
    }
    for (path, key) in [("top.yaml", "top"), ("role.yaml", "role")] {
        let content = format!("{{{{ toJSON([Data.{key}, Data.shared]) }}}}");
        let name = format!("/srv/fleet/{key}");
        let file = json!({"name": name, "ensure": "present", "content": content});
        site.add_resource(path, "file", file);
    }
    site.add_resource("top.yaml", "apply", "{name: role.yaml}");
    site.add("top.yaml", "  shared_data: [shared.yaml]");
    for (name, facts) in MACHINES {
        site.add(&format!("facts/{name}.json"), facts);
        site.add(STEPS, format!("machine {name} 022; run apply top.yaml"));
    }
    site
}

/// Writes the data of `NAME.yaml`. Its key `NAME` lists the levels that were used.
fn hierarchy(name: &str, site: &mut Site, dice: &mut Dice) {
    let (mut order, mut overrides) = (Vec::new(), json!({}));
    for label in &["first", "second", "third"][..=dice.roll(3)] {
        let (fact, value) = dice.pick(&FACTS);
        let path = match dice.roll(8) {
            0 => &fact[..fact.len() - 1],
            1 | 2 => fact.rsplit('.').next().unwrap_or(fact),
            _ => fact,
        };
        // Without a default, a wrong path can stop the run.
        let notation = dice.pick(&NOTATIONS[usize::from(path != fact)..]);
        let expression = notation.replace("PATH", path);
        order.push(format!("{label}:{{{{ {expression} }}}}"));
        overrides[format!("{label}:{value}")] = json!({name: [label]});
    }
    let hierarchy = json!({"merge": dice.pick(&["first", "deep"]), "order": order});
    let path = format!("{name}.yaml");
    site.add(&path, format!("data: {{{name}: [default]}}"));
    site.add(
        &path,
        format!("hierarchy: {hierarchy}\noverrides: {overrides}"),
    );
}

/// The path of a fact, and a value that some machine has.
const FACTS: [(&str, &str); 6] = [
    ("host.info.hostname", "kiosk"),
    ("host.info.hostname", "store"),
    ("host.info.os", "linux"),
    ("stage", "production"),
    ("role", "db"),
    ("rack.row", "7"),
];
const NOTATIONS: [&str; 5] = [
    "Facts.PATH",
    "Facts.PATH ?? ''",
    "Facts.PATH ?? 'none'",
    "lookup('facts.PATH', '')",
    "lookup('facts.PATH', 'none')",
];
#[rustfmt::skip]
const MACHINES: [(&str, &str); 2] = [
    ("kiosk", r#"{"stage": "staging"}"#),
    ("store", r#"{"stage": "production", "role": "db", "rack": {"row": 7}}"#),
];
