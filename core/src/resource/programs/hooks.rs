//! The moments of a run and of an undo at which the engine turns to the programs.
//!
//! What a run remembers of them is in its [`Review`](crate::resource::review::Review), which also
//! collects their findings.

use alloc::vec::Vec;

use super::{dropbear, fw4, netifd, network_manager};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::undo::Step;
use crate::resource::{Ready, RunCache};

/// What an undo must remember of the programs. A part is `None` on a machine that it does not
/// concern.
#[derive(Debug)]
pub(crate) struct Hooks {
    netifd: Option<netifd::Loaded>,
    fw4: Option<fw4::Loaded>,
}

/// The hooks of a run.
impl Hooks {
    /// Notes what the programs have loaded, and saves the files that may have to be put back.
    pub(crate) fn before_change(resource: &Ready, cache: &RunCache, host: &mut dyn Host) {
        cache.run.review.begin(cache, host);
        cache.run.review.sshd.before_change(resource, cache, host);
        cache.run.review.sudo.before_change(resource, cache, host);
    }

    /// Whether a resource makes a reload that the end of the run may have to complete.
    pub(crate) fn can_reload(resource: &Ready) -> bool {
        netifd::can_reload(resource) || fw4::can_reload(resource)
    }

    /// Puts back the files whose change would lock somebody out. Returns each error, with the
    /// numbers of the resources that it concerns.
    pub(crate) fn put_back(cache: &RunCache, host: &mut dyn Host) -> Vec<(Error, Vec<usize>)> {
        let review = &cache.run.review;
        let all = [
            review.sshd.put_back(host),
            review.sudo.put_back(cache, host),
        ];
        all.into_iter().flatten().collect()
    }
}

/// The hooks of an undo.
impl Hooks {
    /// Notes what the programs have loaded. Call this before the files are restored.
    pub(crate) fn before_undo(host: &mut dyn Host) -> Self {
        Self {
            netifd: netifd::Loaded::watch(&RunCache::default(), host),
            fw4: fw4::Loaded::watch(&RunCache::default(), host),
        }
    }

    /// Prepares for a step that follows the `restored` files.
    pub(crate) fn before_step<'a>(
        step: &Step,
        mut restored: impl Iterator<Item = &'a str>,
        host: &mut dyn Host,
    ) {
        if matches!(step, Step::Refresh(command) if network_manager::activates_unread(&command.line()))
            && restored.any(network_manager::is_profile)
        {
            network_manager::reload(host);
        }
    }

    /// Does what the reloads of an undo have left undone. `has_reloaded` says that the undo has
    /// reloaded the network by itself, besides its steps.
    pub(crate) fn after_undo(
        self,
        steps: &[&Step],
        subscribers: &[Step],
        has_reloaded: bool,
        host: &mut dyn Host,
    ) -> Vec<Error> {
        let mut errors = Vec::new();
        if let Some(mut netifd) = self.netifd {
            if has_reloaded {
                netifd.note_reload(host);
            }
            for step in steps.iter().copied().chain(subscribers) {
                netifd.note_step(step, host);
            }
            errors.extend(netifd.renew_peers(host).err());
        }
        if let Some(mut fw4) = self.fw4 {
            for step in steps {
                if let Step::Refresh(command) = step {
                    fw4.note_command(&command.line(), host);
                }
            }
            errors.extend(fw4.finish(host).err());
        }
        errors
    }

    /// Repeats an activation that a journal has stored, if its profile is among the `restored` paths.
    ///
    /// # Errors
    /// When the old profile does not connect.
    pub(crate) fn repeat_activation(
        activation: &str,
        restored: &[&str],
        host: &mut dyn Host,
    ) -> Result<()> {
        network_manager::repeat(activation, restored, host)
    }
}

/// The questions about a path.
impl Hooks {
    /// The end of a message that asks for a reload of the file. It may be empty.
    pub(crate) fn how_to_reload(path: &str) -> &'static str {
        if network_manager::is_own_file(path) {
            ", as `nmcli connection up NAME` does"
        } else {
            ""
        }
    }

    /// Whether a `user` resource may write keys at this path below `/etc`.
    pub(crate) fn is_for_keys(path: &str) -> bool {
        path.starts_with(dropbear::DIRECTORY)
    }
}
