//! Passes a change on to the *twins* of a resource: the earlier resources that manage the same
//! thing, but that `--select` has left out.
//!
//! In a whole run, the first twin makes the change, and so triggers the subscribers of its alias
//! and of its role. Once a selected resource has made the change, no later run would trigger them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Pending, names};
use crate::engine::Plan;
use crate::error::Result;
use crate::host::Files;
use crate::need;
use crate::resource::{Common, Identity, Planned, Ready, Type, contents};
use crate::value::Text;

/// The manifests around a resource, the outermost first. Each has its route, and the names of its
/// `apply` that leads to the resource, or else the names of the resource itself.
pub(super) type Twin = Vec<(Text, Vec<Text>)>;

impl Pending {
    /// Notes a resource of the current manifest that is left out.
    pub(in crate::engine) fn leave_out(
        &mut self,
        resource: &Planned,
        resolve: &dyn Fn() -> Option<Ready>,
    ) {
        let (kind, common) = (resource.kind, &resource.common);
        if let Some(key) = key(kind, common, &|| resolve().as_ref().map(Identity::of)) {
            let routes = self.open.iter().map(|open| open.application.route.clone());
            let callers = self.open.iter().skip(1).map(|open| open.names.clone());
            let twin = routes.zip(callers.chain([names(kind, common)]));
            self.twins.or_default(&key).push(twin.collect());
        }
    }

    /// Records that the transaction of an earlier resource has changed one that is left out.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub(in crate::engine) fn change_left_out(
        &mut self,
        resource: &Ready,
        plan: &Plan,
        files: &mut dyn Files,
    ) -> Result<()> {
        let changing = self.change_twins(resource, false);
        self.latest.clear();
        self.write_ahead(changing, (resource, plan), files)
    }

    /// Records a change for each twin of `resource`. Returns their names, each with the route of
    /// its manifest.
    pub(super) fn change_twins(
        &mut self,
        resource: &Ready,
        changes_contents: bool,
    ) -> Vec<(Text, Text)> {
        let mut changing = Vec::new();
        need!("select", changing);
        if self.twins.is_empty() {
            return changing;
        }
        let identity = || Some(Identity::of(resource));
        let key = key(resource.kind, &resource.common, &identity);
        let twins = key.and_then(|key| self.twins.get(&key).cloned());
        for twin in twins.iter().flatten() {
            for (origin, (route, names)) in twin.iter().enumerate() {
                for name in names {
                    if changes_contents || !contents::is_name(name) {
                        for (scope, _) in twin.iter().take(origin + 1) {
                            self.add_change(name, scope, scope == route).is_of_twin = true;
                        }
                        changing.push((name.clone(), route.clone()));
                    }
                }
            }
        }
        changing
    }
}

/// A text that is equal for twins. Commands have none, and parts of a file must be equal.
fn key(kind: &Type, common: &Common, identity: &dyn Fn() -> Option<Identity>) -> Option<String> {
    if kind.interaction.is_command {
        None
    } else if kind.interaction.is_part || common.node("into").is_some() {
        Some(format!("{} {}", kind.name, identity()?.attempt))
    } else {
        Some([kind.name, "#", &common.name].concat())
    }
}
