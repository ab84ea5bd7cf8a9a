//! The review at the end of a run: plain warnings of changes that are not in use, or that the next
//! boot undoes.
//!
//! It comes last, because any later resource or role may still do what is missing. A run without
//! changes reads nothing for it.
//!
//! - `netifd`: what a reload of OpenWrt's network does not reach
//! - `ram`: changes to a system that lives in RAM
//! - `cloud_init`: the files that cloud-init writes at each boot

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{Known, Ready};
use crate::error::{Allowed, Lint};
use crate::host::Host;
use crate::parts;

mod cloud_init;
mod netifd;
mod ram;

/// What the review must remember of a run.
#[derive(Debug, Default)]
pub(crate) struct Review {
    /// `None` until the first change.
    watches: RefCell<Option<Watches>>,
    new_homes: RefCell<Vec<NewHome>>,
}

/// Each member is `None` on a machine that it does not concern.
#[derive(Debug)]
struct Watches {
    netifd: Option<netifd::Loaded>,
    ram: Option<ram::Changes>,
    cloud_init: Option<cloud_init::Files>,
}

/// The home of a new account, which has existed before the account.
#[derive(Debug)]
pub(super) struct NewHome {
    pub(super) user: String,
    pub(super) uid: u32,
    pub(super) path: String,
    pub(super) allowed: Allowed,
}

impl Review {
    /// Notes the state of the machine, if its first change is about to be made.
    pub(crate) fn begin(&self, known: &Known, host: &dyn Host) {
        self.watches.borrow_mut().get_or_insert_with(|| Watches {
            netifd: netifd::Loaded::watch(known, host),
            ram: ram::Changes::watch(host),
            cloud_init: cloud_init::Files::watch(host),
        });
    }

    /// Notes that a resource has changed the machine.
    pub(crate) fn note_change(&self, resource: &Ready, known: &Known, host: &dyn Host) {
        let mut watches = self.watches.borrow_mut();
        let Some(watches) = &mut *watches else {
            return;
        };
        if let Some(netifd) = &mut watches.netifd {
            netifd.note_change(resource, host);
        }
        if let Some(ram) = &mut watches.ram {
            ram.note_change(resource, known, host);
        }
        let is_template = |_: &mut _| cloud_init::changes_template(resource, known, host);
        watches.cloud_init.take_if(is_template);
    }

    pub(super) fn add_home(&self, home: NewHome) {
        self.new_homes.borrow_mut().push(home);
    }

    /// The warnings. Unless the run `is_complete`, the next one does the missing refreshes.
    pub(crate) fn warnings(
        &self,
        is_complete: bool,
        allowed: Allowed,
        host: &dyn Host,
    ) -> Vec<String> {
        let Some(watches) = self.watches.take() else {
            return Vec::new();
        };
        let netifd = watches.netifd.filter(|_| is_complete);
        let mut warnings = netifd.map_or_else(Vec::new, |netifd| netifd.warnings(allowed, host));
        let mut add = |allowed: Allowed, lint, text: Option<String>| {
            warnings.extend(text.and_then(|text| allowed.warning(lint, &text)));
        };
        let ram = watches.ram.and_then(|ram| ram.warning(host));
        add(allowed, Lint::ChangesInRam, ram);
        let cloud_init = watches.cloud_init.and_then(|files| files.warning(host));
        add(allowed, Lint::CloudInit, cloud_init);
        if const { parts::has("user") } {
            for home in self.new_homes.take() {
                add(home.allowed, Lint::ForeignHome, home.warning(host));
            }
        }
        warnings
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
