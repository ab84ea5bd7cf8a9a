//! Finds consecutive resources that can be changed in one step, such as packages.

use alloc::vec::Vec;
use core::time::Duration;

use super::undo::record::Names;
use super::{Event, Plan, Run, Session, Stage, pending, slips, wildcard};
use crate::host::Host;
use crate::resource::{Common, Planned, Ready, Reference, Undo};
use crate::roster::aliases_of;
use crate::value::NameSet;

/// Resources that were prepared in one transaction, and have not run yet.
#[derive(Default)]
pub(super) struct Group {
    left: usize,
    /// The names of the resources that were changed.
    changed: NameSet,
    /// The share of the transaction's time that each changed resource reports.
    share: Duration,
    /// The part of the transaction's time that no event has reported yet.
    unreported: Duration,
}

impl Group {
    pub(super) fn is_finished(&self) -> bool {
        self.left == 0
    }

    /// Marks a resource as finished, and adjusts its event's timing as if the transaction's changes
    /// had run one after another.
    pub(super) fn finish(&mut self, resource: &Planned, event: &mut Event) {
        self.left = self.left.saturating_sub(1);
        if resource.kind.run_transaction.is_none() {
            return;
        }
        let earlier = i64::try_from(self.unreported.as_nanos()).unwrap_or_default();
        event.timestamp = event.timestamp.plus(-earlier);
        if self.changed.is_empty() || self.changed.contains(&resource.common.name) {
            let share = self.share.min(self.unreported);
            event.duration += share;
            self.unreported -= share;
        }
    }
}

/// Groups the leading resources of `rest` and changes them in one transaction, if their type
/// supports that.
pub(super) fn prepare(rest: &[Planned], plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Group {
    let mut prepared = Group::default();
    // Return early for types without transactions, to avoid the cost of finding a group.
    let Some(run_transaction) = rest.first().and_then(|first| first.kind.run_transaction) else {
        return prepared;
    };
    let group = group(rest, stage.session, !stage.host.is_offline());
    prepared.left = group.len();
    // Skip the transaction in a trial, which refuses each of these irreversible changes when its
    // resource runs.
    let is_refused = stage.session.recorder.is_reversible_only();
    if group.len() < 2 || !run.mode.changes() || is_refused {
        return prepared;
    }
    let ready: Vec<Ready> = group
        .iter()
        .filter_map(|resource| slips::resolve_unless_failing(resource, plan, &*stage.host))
        .collect();
    let (cache, began) = (stage.session.cache.clone(), stage.host.monotonic());
    let (mut saved, mut later) = (Ok(()), ready.iter());
    let session = &mut *stage.session;
    let mut before = |common: &Common, host: &mut dyn Host| {
        prepared.changed.insert(common.name.clone());
        if let Some(resource) = later.find(|ready| core::ptr::eq(&*ready.common, common)) {
            if session.recorder.policy.is_some() {
                session.recorder.names = Names::of(resource, session);
                let (recorder, undo) = (&mut session.recorder, Undo::of_batch());
                // Ignore errors: the resource records the change again when it runs, and reports
                // any error then.
                let _ = recorder.before_change(resource, undo, false, &session.private, host);
            }
            let written = session.before_change(resource, false, &[], plan, host);
            saved = core::mem::replace(&mut saved, Ok(())).and(written);
        }
    };
    run_transaction(&ready, &cache, &mut before, &mut *stage.host);
    pending::warn(saved, stage.observer);
    prepared.unreported = stage.host.monotonic().saturating_sub(began);
    prepared.share =
        prepared.unreported / u32::try_from(prepared.changed.len().max(1)).unwrap_or(1);
    prepared
}

/// The leading resources that are certain to run consecutively, because no condition evaluated
/// later can skip them.
fn group<'a>(rest: &'a [Planned], session: &Session, checks_health: bool) -> &'a [Planned] {
    let Some(first) = rest.first() else {
        return rest;
    };
    let mut members = NameSet::default();
    let is_certain = |resource: &&Planned| {
        let Common {
            control,
            require,
            name,
            alias,
            ..
        } = &*resource.common;
        for name in aliases_of(alias.as_deref()).chain([&**name]) {
            members.insert(name.into());
        }
        let is_met = |reference: &Reference| session.is_met(reference).unwrap_or(false);
        // Whether a requirement may refer to a member of this group, by name or by wildcard. The
        // result of such a member is not known yet.
        let is_open = |it: &Reference| {
            it.kind() == first.kind.name
                && (wildcard::is_in(it.as_str()) || members.contains(it.name()))
        };
        resource.kind.name == first.kind.name
            && control.is_none()
            // End the group before a resource named `*`, which stands for all resources of its
            // type.
            && &*resource.common.name != "*"
            && !require.iter().any(is_open)
            && require.iter().all(|to| session.unselected(to).is_none())
            && session.named(require).iter().all(is_met)
    };
    let mut end = 0;
    for resource in rest.iter().take_while(is_certain) {
        end += 1;
        // End the group here, since a failed health check can end the run.
        if checks_health && !resource.common.health_checks.is_empty() {
            break;
        }
    }
    rest.get(..end.max(1)).unwrap_or(rest)
}
