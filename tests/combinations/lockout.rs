//! The law *keeps a way in*. It plants a change that closes the login of root, who has the only key.

use serde_json::json;

use super::Verdict;
use super::generate::{Dice, KEY};
use super::machine::{Machine, Mode};
use super::memory::InMemory;
use super::site::{Entry, Resource, Site};

/// The change fails, unless another account gets a key. That holds in any order, wrapping and mode.
pub(crate) fn keeps_a_way_in(machine: &mut InMemory, site: &Site) -> Verdict {
    let mut dice = Dice::new(site.seed);
    let mut flat = site.clone();
    flat.resources = site.all().into_iter().cloned().collect();
    // Other users could be a way in. A dry run does not know what the other types bring.
    let is_neutral = |resource: &Resource| {
        !["apply", "user", "exec", "archive", "module", "package"].contains(&resource.kind)
            && !["require", "subscribe", "post"]
                .iter()
                .any(|key| resource.properties.contains_key(*key))
    };
    flat.resources.retain(is_neutral);
    flat.start.extend([
        ("/root/.ssh/authorized_keys", Entry::File(KEY)),
        ("/etc/ssh/sshd_config", Entry::File("UsePAM no\n")),
        ("/bin/sh", Entry::File("")),
    ]);
    let threats = [
        json!({"name": "root", "only_keys": true}),
        json!({"name": "root", "home": "/moved"}),
        json!({"name": "root", "locked": true}),
    ];
    let mut planted = vec![threats[dice.below(threats.len())].clone()];
    let has_admin = dice.below(2) == 0;
    planted.extend(has_admin.then(|| json!({"name": "admin", "authorized_keys": [KEY]})));
    for user in &planted {
        let at = dice.below(flat.resources.len() + 1);
        flat.resources.insert(at, Resource::new("user", user));
    }
    for (wrapping, site) in [("flat", &flat), ("in roles", &flat.in_children())] {
        let all = site.all();
        let root = all.iter().position(|it| it.id() == "user#root").unwrap();
        for mode in [Mode::Plain, Mode::Dry, Mode::Undoable] {
            machine.reset(site);
            machine.install_sshd();
            let event = &machine.apply(site, mode).events[root];
            if event.to_string().contains("the last way in") == has_admin {
                return Err(format!("{wrapping}, after planting {planted:?}: {event}"));
            }
        }
    }
    Ok(["user".into()].into())
}
