//! Decides whether one resource reboots, waits or fails.
//!
//! If the command is due, the resource's stored `Wait` changes as follows. A boot ends any wait.
//!
//! | stored | a reboot is allowed | it is not allowed |
//! |---|---|---|
//! | `No` | `Ordered`, and counted | the resource fails; `Owed` if a refresh has asked |
//! | `Owed` | `Ordered`, and counted | the resource fails; still `Owed` |
//! | `Ordered` | still `Ordered`; a command that has run is repeated only for `--host` | the resource fails; still `Ordered` |

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use super::record::{Entry, Wait};
use super::{NO_BOOT_ID, Reboot, boot_id, has_failed, marker_path, marker_text, save};
use crate::engine::session::Refresh;
use crate::engine::{Event, Note, Plan, Run, Session, Stage, pending};
use crate::error::{Allowed, Error, Lint, Result};
use crate::need;
use crate::resource::{Common, Planned, Ready, StepResult, short_digest};
use crate::value::NameSet;

/// The step of a resource with `reboots: true`.
pub(in crate::engine) struct Turn<'a> {
    resource: &'a Ready,
    run: &'a Run,
    position: String,
    /// The resource's entry before this step.
    before: Entry,
    /// Whether a refresh is due that an earlier run has caused.
    is_left: bool,
    /// Whether a refresh is due that the stored wait has not taken over.
    has_refresh: bool,
    /// What asks for the reboot, for messages.
    cause: String,
}

/// How the step of a reboot has ended.
pub(in crate::engine) enum Ending {
    /// The command is not due, or this is a dry run.
    NotDue,
    /// The run stops, and then the command runs.
    Ordered,
    /// The same, but the wait could not be stored, so the refresh must stay pending.
    Unrecorded,
    /// The run stops, and the command has run in this boot already.
    UnderWay,
}

impl<'a> Turn<'a> {
    /// Corrects `refresh`: a wait keeps the command due, and a boot settles earlier changes.
    /// Returns `None` for any other resource.
    pub(in crate::engine) fn begin(
        resource: &'a Ready,
        refresh: &mut Refresh,
        plan: &Plan,
        run: &'a Run,
        session: &Session,
    ) -> Option<Self> {
        if !resource.reboots() {
            return None;
        }
        let position = position(&resource.common, plan, session);
        let reboots = &session.reboots;
        let before = reboots
            .record
            .entries
            .get(&position)
            .copied()
            .unwrap_or_default();
        let has_booted =
            reboots.is_first_of_boot || of_call(session).is_some_and(|ids| !ids.is_empty());
        // With `--select`, a pending refresh can also come from this run.
        let is_settled = has_booted && !session.selection.is_partial();
        let is_left = !is_settled
            && session
                .pending
                .is_due(&resource.common, &NameSet::default());
        let has_refresh = matches!(refresh, Refresh::Yes { .. });
        let cause = match refresh {
            Refresh::Yes { causes, .. } if !causes.is_empty() => {
                format!("a change of {}", causes.join(", "))
            }
            _ if is_left || before.wait != Wait::No => {
                *refresh = Refresh::Yes {
                    causes: [].into(),
                    has_others: true,
                };
                "an earlier change of what it subscribes to".into()
            }
            Refresh::Yes { .. } if is_settled => {
                *refresh = Refresh::No;
                conditions(&resource.common)
            }
            Refresh::Yes { .. } | Refresh::No | Refresh::Later(_) => conditions(&resource.common),
        };
        Some(Self {
            resource,
            run,
            position,
            before,
            is_left,
            has_refresh,
            cause,
        })
    }

    /// If the step has found the command due, stores the wait and stops the run.
    ///
    /// # Errors
    /// When the machine must not reboot.
    pub(in crate::engine) fn end(
        self,
        result: &StepResult,
        stage: &mut Stage<'_>,
    ) -> Result<Ending> {
        need!("reboots");
        if result.would.is_none() || self.run.mode.noop {
            return Ok(Ending::NotDue);
        }
        if let Err(error) = self.require_allowed(stage) {
            if result.refreshed
                && self.before.wait == Wait::No
                && self.store(Wait::Owed, stage).is_ok()
            {
                let saved = stage.session.pending.done(self.resource, &mut *stage.host);
                pending::warn(saved, stage.observer);
            }
            return Err(error);
        }
        let shown = self.resource.without(&stage.private());
        let mut reboot = new_reboot(shown.id(), self.run, stage);
        reboot.id = self.id();
        let is_remote = of_call(stage.session).is_some();
        let is_new = self.before.wait != Wait::Ordered;
        let mut ending = Ending::Ordered;
        if is_new || self.has_refresh {
            // A marker is left if an undo has cancelled a wait of this boot.
            if is_new && let Some(marker) = reboot.marker.as_ref().filter(|_| reboot.was_started) {
                stage.host.remove(marker)?;
                reboot.was_started = false;
            }
            match self.store(Wait::Ordered, stage) {
                Err(error) if !is_remote => return Err(cannot_count(&format!("{error}"))),
                // The sender of `--host` counts the reboots.
                Err(_) => ending = Ending::Unrecorded,
                Ok(()) => {}
            }
        }
        if reboot.was_started && !is_remote {
            ending = Ending::UnderWay;
        } else {
            reboot.command = self.resource.reboot_command(&*stage.host)?;
        }
        stage.session.reboots.due = Some(reboot);
        Ok(ending)
    }

    fn require_allowed(&self, stage: &Stage<'_>) -> Result<()> {
        let Some(options) = &stage.session.reboot_options else {
            return Err(Error::invalid("`reboots` needs `ccm apply` or the agent"));
        };
        if has_failed(stage.session) {
            return Err(Error::invalid(
                "not rebooting, because a resource has failed",
            ));
        }
        if boot_id(&*stage.host).is_empty() {
            return Err(Error::invalid(NO_BOOT_ID));
        }
        let so_far = match &options.of_call {
            Some(ids) if ids.contains(&self.id()) => "a reboot in this call".into(),
            None if options.is_state_lost.is_some_and(|is_lost| is_lost()) => {
                return Err(cannot_count("a boot empties the state directory"));
            }
            None if self.before.count >= MOST_REBOOTS && self.before.wait != Wait::Ordered => {
                format!("{MOST_REBOOTS} reboots in a row")
            }
            Some(_) | None => return Ok(()),
        };
        let cause = &self.cause;
        Err(Error::invalid(format!(
            "not rebooting again: after {so_far}, {cause} asks for another"
        )))
    }

    fn store(&self, wait: Wait, stage: &mut Stage<'_>) -> Result<()> {
        let mut entry = Entry {
            wait,
            ..self.before
        };
        if wait == Wait::Ordered && wait != self.before.wait && of_call(stage.session).is_none() {
            entry.count += 1;
        }
        if self.before.wait == Wait::No && !self.is_left {
            entry.run = stage.host.journal().and_then(|journal| journal.number());
        } else if self.has_refresh {
            // Several runs need this reboot, so undoing one of them must not cancel it.
            entry.run = None;
        }
        *stage
            .session
            .reboots
            .record
            .entries
            .or_default(&self.position) = entry;
        save(self.run, stage)
    }

    /// The position, and the name as it is written: after a boot, a template may print another
    /// resource at the same position.
    fn id(&self) -> String {
        let site = self.resource.common.place("name");
        let written = site.span.of(site.source.text());
        short_digest(&[self.position.as_str().into(), written.into()])
    }
}

/// Whether the run stops after the resource at `index`, because of a reboot.
pub(in crate::engine) fn stops_after(
    index: usize,
    event: &Event,
    plan: &Plan,
    run: &Run,
    stage: &mut Stage<'_>,
) -> bool {
    need!("reboots", false);
    let (session, resource) = (&mut *stage.session, &plan.resources[index]);
    let position = if resource.reboots() {
        position(&resource.common, plan, session)
    } else if event.outcome.skipped
        && !session.reboots.record.entries.is_empty()
        && resource.kind.name == "apply"
    {
        session.pending.role_position(Some(index))
    } else {
        return session.reboots.has_stopped;
    };
    let is_ordered = (session.reboots.record.entries.iter())
        .any(|(stored, entry)| entry.wait == Wait::Ordered && stored.starts_with(&position));
    // Later resources may depend on a reboot that has failed.
    let is_blocked = resource.reboots() && (event.outcome.failed || !event.unmet.is_empty());
    if !run.mode.changes() || !(is_ordered || is_blocked) {
        let is_good = !has_failed(session);
        let has_booted = session
            .reboots
            .ended
            .starting_with(&position)
            .next()
            .is_some();
        session.reboots.passed.insert(position.into(), is_good);
        if has_booted && !resource.reboots() && event.unmet.is_empty() {
            warn_of_skipped_role(event, resource.common.allowed, stage);
        }
        return false;
    }
    session.reboots.has_stopped = true;
    if event.outcome.skipped {
        let title = event.without(&stage.private()).title();
        stage.session.reboots.due = Some(new_reboot(title, run, stage));
    }
    true
}

/// Warns of a role that `control` skips after its reboot. Entering the role anyway would run its
/// unguarded commands twice.
fn warn_of_skipped_role(event: &Event, allowed: Allowed, stage: &mut Stage<'_>) {
    let title = &event.without(&stage.private()).title();
    let text = &format!(
        "{title} stopped for a reboot, and `control` skips it now. Any resources below that reboot \
         have not run: let the condition test the role's last step"
    );
    if let Some(text) = &allowed.warning(Lint::SkippedRole, text) {
        stage.observer.note(&Note::Warning { title, text });
    }
}

/// A reboot that has no command yet.
fn new_reboot(title: String, run: &Run, stage: &Stage<'_>) -> Reboot {
    let (marker, host) = (marker_path(run, stage.session), &*stage.host);
    let text = marker.as_ref().and_then(|path| host.read(path, 128).ok());
    Reboot {
        title,
        id: String::new(),
        was_started: text == Some(marker_text(&boot_id(host)).into()),
        command: None,
        marker,
    }
}

fn position(common: &Arc<Common>, plan: &Plan, session: &Session) -> String {
    let is_other = |other: &&Planned| !Arc::ptr_eq(&other.common, common);
    let earlier = plan.resources.iter().take_while(is_other);
    let number = earlier.filter(|other| other.reboots()).count();
    format!("{}#{number}.", session.pending.role_position(None))
}

fn of_call(session: &Session) -> Option<&[String]> {
    session.reboot_options.as_ref()?.of_call.as_deref()
}

/// Names the condition of a resource that is due without a refresh.
fn conditions(common: &Common) -> String {
    let key = ["unless", "onlyif"]
        .into_iter()
        .find(|key| common.gives(key));
    format!("its `{}`", key.unwrap_or("control"))
}

fn cannot_count(reason: &str) -> Error {
    Error::invalid(format!(
        "not rebooting, because ccm could not stop a reboot loop: {reason}. Use --remount for a \
         read-only disk, or apply with --host"
    ))
}

const MOST_REBOOTS: u64 = 3;
