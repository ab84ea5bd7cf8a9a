//! Handles a trial that changes ssh, the network or the firewall without a reload.
//!
//! Such a trial is refused, since a new login would prove nothing. With `--allow-irreversible`, and
//! so under the agent, ccm only warns.

use ccm_core::engine::undo::{Policy, Reason};
use ccm_core::{Error, Result};

use crate::console::logger::{Console, Level};

const PROBLEM: &str = "some changes are not active during the trial, so it cannot prove that you can log in after \
     the next boot";
const ADVICE: &str = "Add a running service that subscribes to its configuration files (for \
     `ccm ensure uci`, add --reload), or use --allow-irreversible";
const BEFORE_REBOOT: &str = "Move the reload above the reboot, at which the run has stopped";

/// Refuses a trial whose dry run has found changes that nothing reloads.
pub(super) fn refuse(unread: &[String]) -> Result<()> {
    if !is_refused(unread, Policy::Trial) {
        return Ok(());
    }
    let list = unread.join("\n  ");
    let text = format!("nothing was changed, because {PROBLEM}:\n  {list}\n{ADVICE}.");
    Err(Error::invalid(text))
}

/// Handles the changes in `unread`, which no service reloaded during the trial. Returns the reason
/// if they require an undo, and otherwise logs a warning for each.
pub(super) fn judge(
    unread: &[String],
    policy: Policy,
    has_reboot: bool,
    console: &Console,
) -> Option<Reason> {
    if is_refused(unread, policy) {
        let advice = if has_reboot { BEFORE_REBOOT } else { ADVICE };
        let text = format!("{PROBLEM}: {}. {advice}", unread.join("; "));
        return Some(Reason::Other(text));
    }
    for change in unread {
        let mut text = format!("{change}, so {PROBLEM}");
        if has_reboot {
            text = format!("{text}. {BEFORE_REBOOT}");
        }
        console.diagnose(Level::Warn, &text, &[]);
    }
    None
}

fn is_refused(unread: &[String], policy: Policy) -> bool {
    !unread.is_empty() && policy == Policy::Trial
}
