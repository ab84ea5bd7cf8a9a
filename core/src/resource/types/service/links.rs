//! Reads and makes the links that start a service at boot, without the programs of its init system.
//!
//! A system that is not running may be for another processor. Each init system has its part in
//! [`Rules::read_links`](super::inits::Rules::read_links) and
//! [`Rules::set_links`](super::inits::Rules::set_links). Only SysV scripts, and files that ccm does
//! not understand, still need a program. Nothing here depends on whether the system runs.

use super::init::{Answer, Report};
use super::unit::Unit;
use crate::error::Result;
use crate::host::{Attributes, Host};
use crate::resource::system::optional::link_optional;
use crate::resource::system::paths::make_parents;

/// The answer for a service that has no file.
pub(super) const NOT_FOUND: Report = Report::new("not found", Answer::Missing);

/// Whether a service starts at boot.
pub(super) fn boots(unit: &Unit, host: &dyn Host) -> Result<Report> {
    unit.init.rules.read_links(unit, host)
}

/// Makes a service start at boot, or prevents that.
pub(super) fn enable(unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
    unit.init.rules.set_links(unit, enable, host)
}

/// Makes a link and the directories above it, unless the link is there.
pub(super) fn make(path: &str, target: &str, host: &mut dyn Host) -> Result<()> {
    if link_optional(path, host)?.is_some_and(|old| old == target) {
        return Ok(());
    }
    make_parents(path, &Attributes::of_mode(0o755), host)?;
    host.make_link(path, target)
}
