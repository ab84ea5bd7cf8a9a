//! The law for `reboots`.

use serde_json::json;

use super::Verdict;
use super::generate::Dice;
use super::laws::{without_disputes, without_failures};
use super::machine::{Machine, Mode, same};
use super::memory::InMemory;
use super::site::{Resource, Site};

/// With a reboot at any place, the machine ends the same, and no refresh is lost or repeated.
pub(crate) fn goes_on(machine: &mut InMemory, site: &Site) -> Verdict {
    // Of a resource that comes twice, a second run can see another state than the first.
    let all = site.all();
    let site = site.rewritten(|at, resource| {
        all[..at]
            .iter()
            .all(|earlier| earlier.id() != resource.id())
    });
    // A wildcard for commands would also name the reboot.
    let site = site.rewritten(|_, resource| !resource.references("subscribe").contains(&"exec#*"));
    let (mut site, run) = without_failures(machine, &without_disputes(&site), Mode::Plain);
    let expected = machine.state();

    let at = Dice::new(site.seed).below(site.resources.len() + 1);
    let reboot = json!({"name": "flaky reboot", "reboots": true, "control": {"unless": "fileExists('/var/booted')"}});
    site.resources.insert(at, Resource::new("exec", &reboot));
    machine.reset(&site);
    for _ in 0..2 {
        let part = machine.apply(&site, Mode::Plain);
        let last = &part.events.last().unwrap()["name"];
        if last != "flaky reboot" || part.first("failed").is_some() {
            return Err(format!("the run has failed, or gone on to {last}"));
        }
    }
    machine.boot();
    machine.apply(&site, Mode::Plain);
    same(&expected, &machine.state(), "after a reboot")?;
    Ok(run.changed_types())
}
