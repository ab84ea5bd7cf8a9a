//! Turns the errors and slips of evaluations into findings: mistakes, or "not checked".

use alloc::vec::Vec;

use super::Walk;
use crate::engine::slips::blame;
use crate::error::{Error, Result, Severity};
use crate::manifest::slips;
use crate::render::{Env, Evaluated, Slip};
use crate::resource::Planned;
use crate::span::Location;

/// An error that a check has met.
pub(super) struct Fault {
    pub(super) error: Error,
    /// Whether the error is about something that only the target knows, and so may not occur there.
    pub(super) is_open: bool,
}

impl From<Error> for Fault {
    fn from(error: Error) -> Self {
        Self {
            error,
            is_open: false,
        }
    }
}

impl Fault {
    pub(super) fn at(mut self, site: &Location) -> Self {
        self.error = self.error.at(site.clone());
        self
    }

    /// Returns this fault, unless it is open and one of the slips is surely a mistake.
    fn most_certain(self, slips: Vec<Slip>) -> Self {
        let is_certain = |slip: &Slip| slip.error.severity() > Severity::Warning && !slip.is_open;
        match slips.into_iter().find(is_certain) {
            Some(slip) if self.is_open => slip.error.into(),
            _ => self,
        }
    }
}

/// The result of an evaluation whose slips are not reported.
pub(super) fn without_slips<T>(evaluated: Evaluated<T>) -> Result<T, Fault> {
    let is_open = evaluated.needs_target;
    evaluated.result.map_err(|error| Fault { error, is_open })
}

impl Walk<'_> {
    /// Reports the slips of an evaluation that has started at `site`, and returns its result. A slip
    /// can turn that result into an error, and can show that an unknown value is misspelt.
    pub(super) fn judge<T>(
        &mut self,
        evaluated: Evaluated<T>,
        site: &Location,
        env: &Env<'_>,
    ) -> Result<T, Fault> {
        let mut slips = slips::judge(
            evaluated.slips,
            self.check.allowed,
            env.world(),
            site,
            self.host,
        );
        let fatal = slips.iter().position(Slip::spoils_result);
        let (error, is_open) = match (fatal.map(|at| slips.remove(at)), evaluated.result) {
            (Some(slip), _) => (slip.error, slip.is_open),
            (None, Err(error)) => (error, evaluated.needs_target),
            (None, Ok(value)) => {
                self.add_slips(slips);
                return Ok(value);
            }
        };
        Err(Fault { error, is_open }.most_certain(slips))
    }

    fn add_slips(&mut self, slips: Vec<Slip>) {
        for slip in slips {
            self.check.add(slip.error, !slip.is_open, false);
        }
    }

    /// Adds a fault as a mistake, or as not checked.
    pub(super) fn fault(&mut self, Fault { error, is_open }: Fault) {
        let may_be_built = self.awaits_command() && error.missing().is_some();
        self.check.add(error, !(is_open || may_be_built), false);
    }

    /// Returns the value of `result`, or records its fault as a finding for `resource`.
    pub(super) fn step<T>(&mut self, resource: &Planned, result: Result<T, Fault>) -> Option<T> {
        result.map_err(|fault| self.blame(resource, fault)).ok()
    }

    pub(super) fn blame(&mut self, resource: &Planned, Fault { error, is_open }: Fault) {
        let error = blame(resource, error);
        self.fault(Fault { error, is_open });
    }
}
