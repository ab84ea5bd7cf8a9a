//! Reports the slips of the author during a run: as warnings, or with `strict` as errors.

use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Note, Plan, Stage, control};
use crate::error::{Error, Result};
use crate::manifest::slips;
use crate::render::Env;
use crate::resource::{Common, Planned};

impl Stage<'_> {
    /// Reports the slips in what was just evaluated for a resource.
    ///
    /// # Errors
    /// If the resource must not act.
    pub(super) fn report_slips(&mut self, resource: &Common, plan: &Plan) -> Result<()> {
        if plan.world.slips.len() == 0 {
            return Ok(());
        }
        let mut warnings = Vec::new();
        slips::warn(
            &plan.world.slips,
            &resource.site,
            &*self.host,
            &mut warnings,
        )?;
        self.report_warnings(&warnings, plan.is_strict())
    }

    /// Shows the warnings about a manifest that this run has not shown yet.
    ///
    /// # Errors
    /// With `is_strict`, the first warning that is not plain.
    pub(super) fn report_warnings(&mut self, warnings: &[Error], is_strict: bool) -> Result<()> {
        for warning in warnings {
            if is_strict && !warning.is_plain() {
                return Err(warning.copy().doing("strict"));
            }
            if self.session.warned.insert(warning.to_string().into()) {
                self.observer.note(&Note::Fault(warning));
            }
        }
        Ok(())
    }
}

/// Drops the slips that reading a resource has added to the `earlier` slips, if `control` skips the
/// resource. If that depends on the state of the machine, they are kept for the resource's turn.
pub(super) fn excuse_if_skipped(resource: &mut Planned, earlier: usize, env: &Env<'_>) {
    let world = env.world();
    if world.slips.len() == earlier {
        return;
    }
    world.clear_has_looked();
    if !control::is_skipped_now(&resource.common, env) {
        return;
    }
    let slips = world.slips.split_off(earlier);
    if world.take_has_looked() {
        Arc::make_mut(&mut resource.common).postponed = Some(Arc::new(slips));
    }
}
