//! The law for `output()` and `succeeds()`.

use serde_json::json;

use super::Verdict;
use super::generate::Dice;
use super::laws::{undoes, without_disputes, without_failures};
use super::machine::{Machine, Mode, same};
use super::memory::InMemory;
use super::site::Site;

/// Resources that ask commands end common writes, but give the same machine, and can be undone.
pub(crate) fn are_like_text(machine: &mut InMemory, site: &Site) -> Verdict {
    let (site, _) = without_failures(machine, &without_disputes(site), Mode::Plain);
    let expected = machine.state();
    let mut dice = Dice::new(site.seed);
    let site = site.rewritten(|_, resource| {
        if let Some(line) = resource.text("line") {
            let line = format!("{{{{ output(['missing'], '{line}') }}}}");
            resource.set("line", json!(line));
        } else if dice.below(2) == 0 {
            let control = json!({"if": "output(['echo', 'yes']) == 'yes'", "unless": "succeeds(['missing'])"});
            resource.set("control", control);
        }
        true
    });
    machine.reset(&site);
    machine.apply(&site, Mode::Plain);
    same(&expected, &machine.state(), "with commands")?;
    undoes(machine, &site)
}
