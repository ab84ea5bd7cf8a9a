//! Reports the suspect values of `shared_data` that a resource reads. `suspects` finds those values.
//!
//! The code of a resource and of its templates is only searched if the site has a suspect.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::reads::Reads;
use super::suspects::find;
use super::{Document, Item, Resources};
use crate::host::Files;
use crate::render::{Env, Severity, Slip, Suspect};

/// Adds the slips of an item's `control` and `each`, which are evaluated in any case. Returns the
/// slips of the whole item, which count only if `control` lets the item run.
pub(crate) fn of_item(item: &Item, env: &Env<'_>) -> Vec<Slip> {
    let Some((suspects, files)) = suspects(env) else {
        return Vec::new();
    };
    for slip in slips(suspects, &Reads::of_conditions(item, files), env) {
        env.world().slips.add(slip);
    }
    let mut reads = Reads::of_item(item, env.world().folder(), files);
    if &*item.kind == "apply" {
        // The resources of the child are searched themselves.
        reads.0.remove([].as_slice());
    }
    slips(suspects, &reads, env)
}

/// Adds the slips of a template that prints the resources.
pub(super) fn of_template(document: &Document, env: &Env<'_>) {
    if let (Resources::Jet { .. }, Some((suspects, files))) = (&document.resources, suspects(env)) {
        let reads = Reads::of(document, env.world().folder(), files);
        for slip in slips(suspects, &reads, env) {
            env.world().slips.add(slip);
        }
    }
}

fn suspects<'a>(env: &Env<'a>) -> Option<(&'a [Rc<Suspect>], &'a dyn Files)> {
    let suspects = &env.world().shared.as_ref()?.suspects;
    Some((suspects.as_slice(), env.files()?)).filter(|_| !suspects.is_empty())
}

/// A slip for each suspect that `reads` includes, and that this manifest still has.
fn slips(suspects: &[Rc<Suspect>], reads: &Reads, env: &Env<'_>) -> Vec<Slip> {
    let mut found = Vec::new();
    for path in &reads.0 {
        let from = |path: &[String]| {
            suspects[suspects.partition_point(|suspect| *suspect.path < *path)..].iter()
        };
        let above = (1..path.len()).map(|length| &path[..length]);
        let above = above.filter_map(|path| from(path).next().filter(|first| first.path == path));
        let below = from(path).take_while(|suspect| suspect.path.starts_with(path));
        for suspect in above.chain(below).take(MOST) {
            // Code that the search does not understand counts as reading all data.
            let severity = match path.first() {
                Some(_) => suspect.severity,
                None => Severity::Plain,
            };
            if is_in_effect(suspect, env) {
                let mut slip = Slip::new(severity, suspect.error.copy());
                slip.is_open = severity != Severity::Plain && env.has_unknown_data();
                found.push(slip);
            }
        }
    }
    found
}

/// Whether neither the manifest nor its `apply` has put another value in the place of a suspect.
fn is_in_effect(suspect: &Suspect, env: &Env<'_>) -> bool {
    let (world, path) = (env.world(), &suspect.path);
    let value = world.data().as_map().and_then(|data| find(data, path));
    let given = world.slips.given.as_ref();
    value != suspect.meant.as_ref()
        && (suspect.used.is_none() || value == suspect.used.as_ref())
        && given.is_none_or(|given| find(given, path).is_none())
}

/// The maximum number of suspects that are looked at for one path.
const MOST: usize = 100;
