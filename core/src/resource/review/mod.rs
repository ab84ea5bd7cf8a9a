//! The review at the end of a run, which finds changes that are not in use, or that the next boot
//! undoes.
//!
//! It comes last, because any later resource or role may still do what is missing. A [`finding`]
//! fails its resource if there is evidence of harm, and is otherwise a warning.
//!
//! A [`Watch`] examines one resource in every run. To add such a finding, implement
//! `Interaction::is_watched` and `Interaction::findings`. The [`Review`] compares the machine with
//! its state before the first change, so a run without changes reads nothing for it:
//!
//! - `netifd`: what a reload of OpenWrt's network does not reach
//! - `fw4`: what a reload of OpenWrt's firewall does not remove
//! - `ram`: changes to a system that lives in RAM, and with `lbu` what Alpine saves of them
//! - `cloud_init`: the files that cloud-init writes at each boot
//! - `sshd`: files that sshd rejects as a whole, which are also put back
//! - `sudo`: retired files without which the caller has no sudo, which are put back too

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::programs::sshd::{self, Settings};
use super::programs::{cloud_init, cron, fw4, netifd, network_manager, sudo};
use super::system::volatile;
use super::{Deltas, Ready, RunCache, access};
use crate::error::{Allowed, Error, Lint, Result, Severity};
use crate::host::Host;
use crate::parts;
use crate::value::{NameMap, NameSet};

mod ram;

/// A resource that may have no effect.
#[derive(Debug)]
pub(crate) struct Watch {
    sshd: Option<Settings>,
    /// What the resource has lost at its turn.
    lost: Option<Error>,
}

/// When a resource is examined.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    /// At its turn in a dry run. `is_pending` says that its change was left out.
    Dry { is_pending: bool },
    /// After a run that has left out resources.
    Early,
    /// After all resources.
    End,
}

/// What the review must remember of a run. A part is `None` on a machine that it does not concern.
#[derive(Debug, Default)]
pub(crate) struct Review {
    has_begun: Cell<bool>,
    netifd: RefCell<Option<netifd::Loaded>>,
    fw4: RefCell<Option<fw4::Loaded>>,
    /// The profiles that NetworkManager is assumed to have read.
    profiles: RefCell<network_manager::Stored>,
    ram: RefCell<Option<ram::Changes>>,
    cloud_init: RefCell<Option<cloud_init::Files>>,
    new_homes: RefCell<Vec<NewHome>>,
    /// The homes that the run has created.
    pub(super) created_homes: RefCell<NameSet>,
    /// The accounts whose new home must get a key from a later resource, with the error otherwise.
    pub(super) keyless: RefCell<NameMap<(Vec<String>, Error)>>,
    pub(crate) sshd: sshd::Guard,
    pub(crate) sudo: sudo::Guard,
}

/// A finding, with the number of the resource that has caused it.
pub(super) type Caused = (usize, Error);

/// The home of a new account, which has existed before the account.
#[derive(Debug)]
pub(super) struct NewHome {
    pub(super) user: String,
    pub(super) uid: u32,
    pub(super) path: String,
    pub(super) allowed: Allowed,
}

/// The reason why a resource has no effect.
pub(super) fn finding(lint: Lint, text: String, has_evidence: bool) -> Error {
    let severity = if has_evidence {
        Severity::FailsResource
    } else {
        Severity::Warning
    };
    Error::invalid(text).named(lint).with_severity(severity)
}

/// Whether the name of a drop-in says that it is not meant to be read.
pub(super) fn is_parked(name: &str) -> bool {
    const ENDINGS: &str = "bak disabled example md new off old orig sample tmp txt";
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    name.starts_with('.')
        || ending.starts_with("dpkg-")
        || (ENDINGS.split(' ')).any(|known| known.eq_ignore_ascii_case(ending))
}

impl Watch {
    /// Call this once, after the turn of the resource. `None` if it needs no further look.
    pub(crate) fn of(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Option<Self> {
        let sshd = parts::WRITES_FILES
            .then(|| Settings::of(resource, cache, host))
            .flatten();
        let is_watched = (resource.kind.interaction.is_watched)(resource, cache, host);
        let lost = volatile::lost_write(resource, cache, host);
        let is_drop_in = sudo::is_drop_in(resource) || cron::is_drop_in(resource);
        (is_watched || sshd.is_some() || lost.is_some() || is_drop_in)
            .then_some(Self { sshd, lost })
    }

    /// The findings that the resource does not allow.
    pub(crate) fn findings(
        &self,
        resource: &Ready,
        moment: Moment,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Vec<Error> {
        let mut findings = (resource.kind.interaction.findings)(resource, cache, host);
        if let Some(settings) = self.sshd.as_ref().filter(|_| parts::WRITES_FILES) {
            findings.append(&mut settings.findings(resource, moment, cache, host));
        }
        findings.extend(sudo::unread(resource, host));
        if parts::WRITES_FILES && moment != (Moment::Dry { is_pending: true }) {
            findings.append(&mut cron::unread(resource, cache, host));
        }
        // A dry run still sees a symlink that an earlier resource would remove.
        let is_real = !matches!(moment, Moment::Dry { .. });
        findings.extend(self.lost.iter().filter(|_| is_real).map(Error::copy));
        findings.retain(|finding| !resource.common.allowed.hides(finding));
        findings
    }
}

impl Review {
    /// Notes the state of the machine, if its first change is about to be made.
    pub(crate) fn begin(&self, cache: &RunCache, host: &mut dyn Host) {
        if !self.has_begun.replace(true) {
            self.netifd.replace(netifd::Loaded::watch(cache, host));
            self.fw4.replace(fw4::Loaded::watch(cache, host));
            self.profiles.replace(network_manager::Stored::read(host));
            self.ram.replace(ram::Changes::watch(host));
            self.cloud_init.replace(cloud_init::Files::watch(host));
        }
    }

    /// Notes that a resource has changed the machine. Returns whether a finding may name it, by
    /// `number`.
    pub(crate) fn note_change(
        &self,
        resource: &Ready,
        deltas: &Deltas,
        number: usize,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> bool {
        let mut is_cause = self.sshd.note_change(resource, number, host);
        is_cause |= self.sudo.note_change(resource, number, cache, host);
        if let Some(netifd) = &mut *self.netifd.borrow_mut() {
            is_cause |= netifd.note_change(resource, deltas, number, host);
        }
        if let (Some(fw4), Some(line)) =
            (&mut *self.fw4.borrow_mut(), access::command_line(resource))
        {
            fw4.note_command(line, host);
        }
        if let Some(ram) = &mut *self.ram.borrow_mut() {
            is_cause |= ram.note_change(resource, deltas, number, cache, host);
        }
        if let Some(files) = &mut *self.cloud_init.borrow_mut() {
            is_cause |= files.note_change(resource, number, cache, host);
        }
        is_cause
    }

    /// Prepares for a command line. `refreshers` are the references that may have caused its
    /// refresh, also in an earlier run.
    ///
    /// # Errors
    /// When the command would end the running sshd.
    pub(crate) fn before_command(
        &self,
        line: &str,
        refreshers: &[&str],
        host: &mut dyn Host,
    ) -> Result<()> {
        self.sshd.before_command(line, host)?;
        if network_manager::activates_unread(line) {
            let now = network_manager::Stored::read(host);
            let has_changed = self.has_begun.get() && *self.profiles.borrow() != now;
            if has_changed
                || refreshers
                    .iter()
                    .any(|name| name.contains(network_manager::DIRECTORY))
            {
                network_manager::reload(host);
            }
            self.profiles.replace(now);
        }
        Ok(())
    }

    pub(super) fn add_home(&self, home: NewHome) {
        self.new_homes.borrow_mut().push(home);
    }

    /// The findings. Unless the run `is_complete`, the next one does the missing refreshes.
    pub(crate) fn findings(&self, is_complete: bool, host: &dyn Host) -> Vec<Caused> {
        let netifd = self.netifd.borrow();
        let netifd = netifd.as_ref().filter(|_| is_complete);
        let mut findings = netifd.map_or_else(Vec::new, |netifd| netifd.findings(host));
        findings.extend(
            self.ram
                .take()
                .into_iter()
                .flat_map(|ram| ram.findings(host)),
        );
        findings.extend(self.cloud_init.take().and_then(|files| files.finding(host)));
        findings
    }

    /// The plain warnings.
    pub(crate) fn warnings(&self, host: &dyn Host) -> Vec<String> {
        let mut warnings = Vec::new();
        if const { parts::has("user") } {
            for home in self.new_homes.take() {
                let text = home.warning(host);
                warnings
                    .extend(text.and_then(|text| home.allowed.warning(Lint::ForeignHome, &text)));
            }
        }
        warnings
    }

    /// Does what the reloads on OpenWrt have left undone. With `may_resume`, a run without changes
    /// finishes that for an earlier run.
    pub(crate) fn complete_reloads(
        &self,
        may_resume: bool,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<()> {
        let resume = || {
            may_resume
                .then(|| netifd::Loaded::resume(cache, host))
                .flatten()
        };
        let netifd = self.netifd.take().or_else(resume);
        let renewed = netifd.map_or(Ok(()), |netifd| netifd.renew_peers(host));
        (self.fw4.take().map_or(Ok(()), |fw4| fw4.finish(host))).and(renewed)
    }
}

impl NewHome {
    fn warning(&self, host: &dyn Host) -> Option<String> {
        let Self {
            user, uid, path, ..
        } = self;
        let found = host.stat_target(path).ok()??;
        (found.uid != *uid && found.mode & 0o022 == 0).then(|| {
            format!(
                "the new user {user} cannot write in {path}, which has existed before: set its \
                 `owner` with `file`, or write `create_home: false`"
            )
        })
    }
}
