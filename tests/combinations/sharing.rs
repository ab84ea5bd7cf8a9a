//! Sites for the law "refreshes", in which a caller and its roles share files, and roles are applied
//! twice. All references are paths, which mean the same in the whole run.

use serde_json::json;

use super::generate::Dice;
use super::site::{Entry, Resource, Site};

/// The site applies `web` twice, and `mail`. Both roles apply `tls`.
pub(crate) fn site(seed: u64) -> Site {
    let dice = &mut Dice::new(seed);
    let tls = manifest(ID, Vec::new(), dice);
    let tls = application("tls", &format!("{ID}t"), &tls);
    let [web, mail] = [tls.clone(), tls].map(|tls| manifest(ID, vec![tls], dice));
    let roles = [("web", "a", &web), ("web", "b", &web), ("mail", "c", &mail)];
    let roles = roles.map(|(name, id, resources)| application(name, id, resources));
    let resources = manifest("site", roles.into(), dice);
    // Most resources are right already, so that a single change decides.
    let files = FILES.into_iter().filter(|_| dice.below(4) > 0);
    let mut start: Vec<_> = files.map(|path| (path, Entry::File("x"))).collect();
    start.push(("/srv/shared", Entry::File(dice.pick(&LINES))));
    Site {
        seed,
        settings: Vec::new(),
        start,
        resources,
    }
}

fn application(role: &str, id: &str, resources: &[Resource]) -> Resource {
    let properties = json!({"name": format!("{role}.yaml"), "data": {"id": id}});
    Resource {
        children: resources.to_vec(),
        ..Resource::new("apply", &properties)
    }
}

/// Puts writers among the roles of a manifest, each with a subscriber somewhere after it.
fn manifest(id: &str, mut resources: Vec<Resource>, dice: &mut Dice) -> Vec<Resource> {
    let file = |name: &str| {
        Resource::new(
            "file",
            &json!({"name": name, "ensure": "present", "content": "x"}),
        )
    };
    let line = Resource::new("line", &json!({"name": "/srv/shared", "line": id}));
    let writers = [
        (line, "line#/srv/shared"),
        (file("/srv/cert"), "file#/srv/cert"),
        (file(&format!("/srv/conf-{id}")), "file#/srv/conf-*"),
    ];
    for (number, (writer, reference)) in writers.into_iter().enumerate() {
        if !resources.is_empty() && dice.below(3) == 0 {
            continue;
        }
        let at = dice.below(resources.len() + 1);
        resources.insert(at, writer);
        let name = format!("{id}{number}");
        let subscriber = json!({
            "name": name, "command": format!("tick {name}"), "refreshonly": true, "subscribe": [reference],
        });
        let later = at + 1 + dice.below(resources.len() - at);
        resources.insert(later, Resource::new("exec", &subscriber));
    }
    resources
}

const ID: &str = "{{ Data.id }}";
#[rustfmt::skip]
const FILES: [&str; 8] = [
    "/srv/cert", "/srv/conf-site", "/srv/conf-a", "/srv/conf-b", "/srv/conf-c",
    "/srv/conf-at", "/srv/conf-bt", "/srv/conf-ct",
];
/// The shared file lacks the line of the site, of a role, of an inner role, or no line.
const LINES: [&str; 4] = [
    "a\nb\nc\nat\nbt\nct\n",
    "site\nb\nc\nat\nbt\nct\n",
    "site\na\nb\nc\nat\nct\n",
    "site\na\nb\nc\nat\nbt\nct\n",
];
