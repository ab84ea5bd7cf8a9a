//! Gives the slips of a `resources_jet_file` to the resources that they affect.
//!
//! The list is rendered before any resource exists, but a slip that depends on the machine must
//! fail only its resource. So after such a slip, the list is rendered again with a mark before the
//! action, and the marks show where that action prints.

use alloc::vec::Vec;

use super::slips::judge;
use crate::error::Severity;
use crate::host::Files;
use crate::jet::Delimiters;
use crate::names::Fuel;
use crate::render::{Env, Slip};
use crate::span::{Source, Span};

/// Keeps the slips from rendering `template` for its resources, unless they concern the whole run.
pub(super) fn assign(
    slips: Vec<Slip>,
    template: &Source,
    printed: &str,
    env: &Env<'_>,
    files: &dyn Files,
) {
    let (world, start) = (env.world(), template.at(Span::point(0)));
    for slip in judge(slips, world.slips.allowed, world, &start, files) {
        let fails_resource =
            slip.error.severity() == Severity::FailsResource && !slip.spoils_result();
        if !env.is_for_target() && (fails_resource || slip.lacks_value()) {
            let offsets = offsets(&slip, template, printed, env).unwrap_or_default();
            world.slips.of_list.borrow_mut().push((slip, offsets));
        } else {
            world.slips.add(slip);
        }
    }
}

/// The offsets in `printed` at which the action of a slip was evaluated.
fn offsets(slip: &Slip, template: &Source, printed: &str, env: &Env<'_>) -> Option<Vec<u32>> {
    let mut sites = slip.error.sites().iter();
    let site = sites.rfind(|site| site.source.name() == template.name())?;
    let text = template.text();
    let action = text.get(..site.span.start as usize)?.rfind("[[")?;
    // The mark must not keep `[[-` from removing white space.
    let (before, after) = text.split_at(text[..action].trim_end().len());
    let is_trimmed = text[action..].starts_with("[[-");
    let marked = if is_trimmed {
        [before, MARK, after].concat()
    } else {
        [&text[..action], MARK, &text[action..]].concat()
    };
    let marked = Source::new(template.name(), marked);
    let again = env.observe(|| env.jet_text(&marked, &Delimiters::default(), &Fuel::new()));
    let again = again.result.ok()?;
    let own = again.match_indices(MARK).enumerate();
    let offsets = own.map(|(earlier, (at, _))| (at - earlier * MARK.len()) as u32);
    (again.replace(MARK, "") == printed).then(|| offsets.collect())
}

/// A character for private use.
const MARK: &str = "\u{f8fe}";
