//! Generates a tree of roles that list files of shared data, new ones and those of their callers.
//!
//! Each value shows its origin: `relay@mail(domain@lab)` is the `relay` of mail.yaml, built from the
//! `domain` of lab.yaml. Each manifest writes the files that it lists and the values that it sees.

use serde_json::{Map, Value, json};

use super::site::{STEPS, Site, some_of};
use crate::dice::Dice;

pub fn site(dice: &mut Dice) -> Site {
    let mut site = Site::default();
    site.add("all.yaml", format!("data: {}", values(&KEYS[..2], "all")));
    let mut files = vec!["all"];
    for (at, file) in (2..).zip(BUILDERS) {
        let (key, input) = (KEYS[at], dice.pick(&KEYS[..at]));
        let data = json!({key: format!("{key}@{file}({{{{ Data.{input} }}}})")});
        site.add(&format!("{file}.yaml"), format!("data: {data}"));
        files.push(file);
    }
    for file in GROUPS {
        let data = values(&[dice.pick(&KEYS[..2]), dice.pick(&KEYS)], file);
        site.add(&format!("{file}.yaml"), format!("data: {data}"));
        if dice.roll(3) == 0 {
            files.insert(1 + dice.roll(files.len()), file);
        }
    }
    manifest("top", &files, 3, &mut site, dice);
    site.add("top.yaml", format!("  strict: {}", dice.roll(2) == 0));
    // Without these names, most of the sites would be refused.
    let allowed = "  allow_warnings: [earlier-value, role-resets-value, unseen-value]";
    site.add("top.yaml", allowed);
    site.add(STEPS, "run check top.yaml; run apply top.yaml");
    site
}

/// Writes a manifest, and up to `depth` levels of roles. The roles of `a` are `a-0`, `a-1` and so on.
fn manifest(name: &str, files: &[&str], depth: usize, site: &mut Site, dice: &mut Dice) {
    let path = format!("{name}.yaml");
    let mut content: Vec<_> = files.iter().map(|file| format!("lists {file}")).collect();
    content.extend(KEYS.map(|key| format!("{{{{ Data.{key} }}}}")));
    let report = json!({
        "name": format!("{REPORTS}{name}"), "ensure": "present", "parents": true,
        "content": content.join("\n"),
    });
    if dice.roll(5) == 0 {
        let data = values(&[dice.pick(&KEYS)], name);
        site.add(&path, format!("data: {data}"));
    }
    site.add_resource(&path, "file", report);
    for at in 0..depth {
        let (role, depth) = (format!("{name}-{at}"), dice.roll(depth));
        let all = [&["all"][..], &BUILDERS, &GROUPS].concat();
        let files = match dice.roll(4) {
            0 => Vec::new(),
            1 => some_of(&all, dice),
            _ => vec![dice.pick(&all)],
        };
        manifest(&role, &files, depth, site, dice);
        let mut apply = json!({"name": format!("{role}.yaml")});
        // A parameter would hide from the report what the role passes on to its own roles.
        if depth == 0 && dice.roll(4) == 0 {
            apply["data"] = values(&[dice.pick(&KEYS)], "apply");
        }
        site.add_resource(&path, "apply", apply);
    }
    let listed: Value = files.iter().map(|file| format!("{file}.yaml")).collect();
    site.add(&path, format!("  shared_data: {listed}"));
}

fn values(keys: &[&str], origin: &str) -> Value {
    let entry = |key: &&str| ((*key).to_owned(), json!(format!("{key}@{origin}")));
    keys.iter().map(entry).collect::<Map<_, _>>().into()
}

/// The folder in which each manifest writes a file of its name.
const REPORTS: &str = "/srv/values/";
/// The two keys of all.yaml, and the key that each of [`BUILDERS`] builds from an earlier one.
const KEYS: [&str; 4] = ["domain", "region", "relay", "portal"];
const BUILDERS: [&str; 2] = ["mail", "web"];
const GROUPS: [&str; 3] = ["lab", "dmz", "branch"];
