//! The moments of a run and of an undo at which the engine turns to the programs.

use alloc::vec::Vec;
use core::cell::RefCell;

use super::{dropbear, fw4, netifd, network_manager};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::undo::Step;

/// What a run or an undo must remember of the programs. A part is `None` on a machine that it does
/// not concern.
#[derive(Debug, Default)]
pub(crate) struct Hooks {
    netifd: RefCell<Option<netifd::Loaded>>,
    fw4: RefCell<Option<fw4::Loaded>>,
}

/// The hooks of an undo.
impl Hooks {
    /// Notes what the programs have loaded. Call this before the files are restored.
    pub(crate) fn before_undo(host: &mut dyn Host) -> Self {
        Self {
            netifd: netifd::Loaded::watch(&RunCache::default(), host).into(),
            fw4: fw4::Loaded::watch(&RunCache::default(), host).into(),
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
        if let Some(mut netifd) = self.netifd.take() {
            if has_reloaded {
                netifd.note_reload(host);
            }
            for step in steps.iter().copied().chain(subscribers) {
                netifd.note_step(step, host);
            }
            errors.extend(netifd.renew_peers(host).err());
        }
        if let Some(mut fw4) = self.fw4.take() {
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
