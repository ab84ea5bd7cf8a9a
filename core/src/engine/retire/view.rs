//! What the resources of a site name and cover. A phase judges the orphans against such a view.

use alloc::string::String;

use super::inventory::Inventory;
use super::prescan::Prescan;
use super::survey::{Moment, Seen, Survey};
use crate::engine::{Plan, Run, Stage};
use crate::resource::Ready;
use crate::resource::retire::{Finder, Site, is_for_login};
use crate::resource::things::{Detail, Mark, Things, path_key};
use crate::value::NameSet;

/// The view of each phase. A run without orphans has none, since a large site's takes much memory.
#[derive(Debug, Default)]
pub(super) struct Views {
    /// All resources, if they are known before the run.
    pub(super) first: Option<View>,
    /// The resources that have had their turn.
    pub(super) last: Option<View>,
}

/// What some resources name and cover, and what they have done to the logins.
#[derive(Default)]
pub(super) struct View {
    pub(super) site: Site,
    /// The lines that the record has already, so that their patterns replace no other line.
    pub(super) settled: Things,
    /// What the resources name and cover that have not run, and so have taken nothing over.
    pub(super) idle: Things,
    /// The first resource for a login that has failed, or was skipped for `require`.
    pub(super) failed_login: Option<String>,
    /// The real paths of the files whose resources have failed, in a mesh without the key.
    pub(super) failed_files: NameSet,
    /// Whether a dry run has left out a new key or password.
    pub(super) gains_login: bool,
}

impl core::fmt::Debug for View {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("View")
    }
}

impl Views {
    /// The views before the first resource of a whole run.
    pub(super) fn begin(
        inventory: &Inventory,
        prescan: &Prescan,
        plan: &Plan,
        run: &Run,
        stage: &mut Stage<'_>,
    ) -> Self {
        if prescan.orphans.is_empty() {
            return Self::default();
        }
        let mut last = View::default();
        last.site.is_after_run = true;
        // Without the key, an old block stays until its successor is written.
        let has_first = !prescan.has_late_roles && inventory.scope.key.is_some();
        let first = has_first.then(|| View::before_run(inventory, prescan, plan, run, stage));
        Self {
            first: first.flatten(),
            last: Some(last),
        }
    }
}

impl View {
    /// All that the resources name and cover, if that is known before the run.
    fn before_run(
        inventory: &Inventory,
        prescan: &Prescan,
        plan: &Plan,
        run: &Run,
        stage: &mut Stage<'_>,
    ) -> Option<Self> {
        let (private, mut view) = (stage.private(), Self::default());
        let receive = &mut |seen: Seen<'_>| match seen {
            Seen::Resource { ready, detail, .. } => {
                let is_recorded = prescan.slots_if_current(ready).is_some()
                    || inventory.has_all_of(ready, detail, &private);
                view.add(ready, detail, is_recorded, stage);
            }
            Seen::Path(path) => view.add_unknown(path),
        };
        let mut survey = Survey::new(Moment::Early, stage, receive);
        survey.manifest(plan, run, true);
        survey.gap.is_none().then_some(view)
    }

    /// Adds a resource. `is_recorded` says that the record has all its things.
    pub(super) fn add(
        &mut self,
        resource: &Ready,
        detail: Detail,
        is_recorded: bool,
        stage: &Stage<'_>,
    ) {
        let (cache, host) = (&stage.session.cache, &*stage.host);
        self.site.add(resource, detail, cache, host);
        if is_recorded && resource.kind.interaction.is_part {
            self.settled.add_marks(resource, detail, host);
        }
    }

    /// Adds a resource of which only the path is known.
    pub(super) fn add_unknown(&mut self, path: &str) {
        (self.site.things).mark(&path_key(path), &[Mark::Unknown, Mark::Needed]);
    }

    /// Notes that a resource has failed, or was skipped for `require`.
    pub(super) fn add_failure(
        &mut self,
        resource: &Ready,
        inventory: &Inventory,
        stage: &Stage<'_>,
    ) {
        let finder = Finder::new(&stage.session.cache, &*stage.host);
        if is_for_login(resource, finder.cache, finder.host) {
            self.failed_login.get_or_insert_with(|| resource.id());
        }
        if resource.kind.is_path && inventory.scope.key.is_none() {
            for path in resource.writes(finder.cache, finder.host).files() {
                self.failed_files.add(&finder.target(path));
            }
        }
    }
}
