//! The laws about changes that cannot take effect. Each adds a few resources to a site, and tries
//! them as they are, in loops and in roles.

use serde_json::json;

use super::Verdict;
use super::laws::without_failures;
use super::machine::{Machine, Mode, Ran, same};
use super::site::{Resource, Site};

/// A subscriber is not refreshed while one of its files cannot be written, and is afterwards.
pub(crate) fn waits_for_its_files(machine: &mut impl Machine, site: &Site) -> Verdict {
    let (site, run) = without_failures(machine, site, Mode::Plain);
    let file = |name| Resource::new("file", &json!({"name": name, "content": "new"}));
    let subscriber = json!({
        "name": "serve", "command": "/etc/init.d/rcS status", "returns": [0, 3],
        "refreshonly": true, "subscribe": ["file#/srv/cert", "file#/srv/keys/*"],
    });
    let mut repaired = site.clone();
    let added = [file("/srv/cert"), Resource::new("exec", &subscriber)];
    repaired.resources.extend(added);
    let mut broken = repaired.clone();
    (broken.resources).insert(site.resources.len(), file("/srv/keys/key"));
    let is_refreshed = |run: Ran| {
        let mut events = run.events.into_iter();
        events.any(|event| event["name"] == "serve" && event["refreshed"] == true)
    };
    for wrap in WRAPPINGS {
        // A dry run cannot know that no command creates the directory of the key.
        for mode in [Mode::Undoable, Mode::Plain] {
            if is_refreshed(machine.first(&wrap(&broken), mode)) {
                return Err("the subscriber is refreshed without its key".into());
            }
        }
        if !is_refreshed(machine.apply(&wrap(&repaired), Mode::Plain)) {
            return Err("the postponed refresh is lost".into());
        }
    }
    Ok(run.changed_types())
}

/// A resource without effect fails alone, and leaves the machine as if it had been allowed.
pub(crate) fn changes_only_the_result(machine: &mut impl Machine, site: &Site) -> Verdict {
    const DROP_IN: &str = "/etc/ssh/sshd_config.d/10.conf";
    let (site, run) = without_failures(machine, site, Mode::Plain);
    let with = |allowed: &[&str]| {
        let mut site = site.clone();
        for name in [DROP_IN, "/etc/ssh/sshd_config"] {
            let file = json!({
                "name": name, "content": "Port 22", "parents": true, "allow_warnings": allowed,
            });
            site.resources.insert(0, Resource::new("file", &file));
        }
        site
    };
    for wrap in WRAPPINGS {
        for mode in [Mode::Dry, Mode::Undoable, Mode::Plain] {
            let mut failures = |allowed| {
                let events = machine.first(&wrap(&with(allowed)), mode).events;
                let failed = events.iter().filter(|event| event["failed"] == true);
                let names: Vec<_> = failed.map(|event| event["name"].clone()).collect();
                (names, machine.state())
            };
            let (mut expected, state) = failures(&["unread-drop-in"]);
            expected.extend((mode != Mode::Dry).then(|| DROP_IN.into()));
            let (failed, found) = failures(&[]);
            if failed != expected {
                return Err(format!("{failed:?} fail, and not {expected:?}"));
            }
            same(&state, &found, "with a drop-in that is not read")?;
        }
    }
    Ok(run.changed_types())
}

const WRAPPINGS: [fn(&Site) -> Site; 3] = [Site::clone, Site::in_loops, Site::in_children];
