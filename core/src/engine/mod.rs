//! Runs the resources of a manifest in order and records what happened.
//!
//! Read a manifest with [`Plan::read`], and run it with [`apply()`]. The [front page](crate) has an
//! example.

// The steps of a run, with their modules:
//
// Manifest → Plan        reads and checks all resources before the first one runs   plan
// Plan → errors          finds the slips that stop a run before its first change    precheck
// Plan → Event …         runs one resource after the other                          apply
//     control → require → templates → change → health checks                        step
//         observe, decide, carry out, verify                                        change
// Event → Session        keeps what later resources and the report need             session
// Session → Summary      counters, report, exit code                                summary
//
// Resources do not form a dependency graph. `require` and `subscribe` look at the earlier events
// of a name, which `history` keeps. An error of a resource becomes part of its event, and the run
// continues unless `fail_on_error` is set.
//
// A child manifest gets its own `Run`, derived from that of its parent. All runs share the
// `Stage`.
//
// `register` announces the services of resources that are in the wanted state. After the last
// resource, `second_turn` refreshes the subscribers that have run before a change, `ending` looks at
// started daemons once more, and `ineffective` fails the resources that have no effect.
//
// `retire` removes what the site has dropped, before the first resource and after the last.
//
// `undo` keeps the journal of a run, and rolls the run back.
//
// `select` limits a run to some of its resources. `reboot` stops it until the machine has booted.
//
// `check` validates a manifest for another machine, with the steps that need no access to it.
//
// Five modules look beyond a single resource: `pending` keeps refreshes that are due for the next
// run, `predicted` knows what a dry run would have created so far, `together` finds packages that
// can be changed in one step, `batch` writes a file once for its consecutive entries, and `nested`
// runs the child manifests that `child` reads.

mod announce;
#[doc(hidden)]
pub mod api;
mod apply;
mod batch;
mod change;
#[doc(hidden)]
pub mod check;
mod child;
mod commands;
mod control;
mod each;
mod editable;
mod ending;
pub mod event;
mod expected;
mod goss;
mod health;
mod history;
pub mod id;
mod ineffective;
mod key;
mod limit;
mod mesh;
mod mode;
mod nested;
mod parameters;
mod pending;
pub mod plan;
mod precheck;
mod predicted;
#[doc(hidden)]
pub mod reboot;
mod references;
mod register;
mod rendered;
#[doc(hidden)]
pub mod retire;
mod second_turn;
mod secrets;
mod select;
pub mod session;
mod slips;
mod step;
pub mod summary;
mod together;
#[doc(hidden)]
pub mod undo;
mod wildcard;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

pub use apply::apply;
pub use event::{Checked, Event, Health, Outcome};
pub use mode::Mode;
pub use plan::Plan;
pub use rendered::Rendered;
pub use session::Session;
pub use summary::Summary;

use crate::error::{Error, Result};
use crate::hiera;
use crate::host::Host;
use crate::manifest::Unknown;
use crate::registration::Entry;
use crate::resource::{HealthCheck, Planned, Ready};
use crate::span::Source;
use crate::value::{Map, Text, Value};

/// The context shared by a run and the runs of its child manifests.
pub struct Stage<'a> {
    /// The machine.
    pub host: &'a mut dyn Host,
    /// The events so far.
    pub session: &'a mut Session,
    /// Receives events and notes while the run goes on.
    pub observer: &'a mut dyn Observer,
    /// Loads a manifest, given a directory and a path relative to it.
    pub load: &'a dyn Fn(&str, &str) -> Result<Loaded>,
    /// Called with the identity of a loaded manifest before it changes anything. Returning an error
    /// prevents the manifest from running.
    pub begin: &'a dyn Fn(&str) -> Result<()>,
    /// Publishes an entry of `register_when_stable` in the service registry.
    pub register: &'a dyn Fn(&Entry) -> Result<()>,
}

impl<'a> Stage<'a> {
    /// A stage on which `apply` and `register_when_stable` fail. To allow them, set
    /// [`Stage::load`] and [`Stage::register`].
    pub fn new(
        host: &'a mut dyn Host,
        session: &'a mut Session,
        observer: &'a mut dyn Observer,
    ) -> Self {
        Self {
            host,
            session,
            observer,
            load: &|_, _| Err(Error::invalid("this run cannot load other manifests")),
            begin: &|_| Ok(()),
            register: &|_| Err(Error::invalid("this run has no service registry")),
        }
    }

    /// Warns if an event could not be saved. The run continues.
    fn warn_if_unsaved(&mut self, saved: Result<()>) {
        if let Err(error) = saved {
            let error = error.doing("saving the event");
            self.observer.note(&Note::Fault(&error));
        }
    }
}

/// A manifest that was loaded.
#[derive(Debug, Clone)]
pub struct Loaded {
    /// The text, with the name that errors show.
    pub source: Source,
    /// The base directory for the manifest's relative paths. For an unpacked manifest, `/./` may
    /// mark the root of the archive, as in `/tmp/top/./web`. A relative path that escapes that root
    /// is an error.
    pub directory: String,
    /// Whether the directory was extracted from a tarball or bundle.
    pub unpacked: bool,
    /// The manifest's absolute path or URL, used to detect `apply` cycles.
    pub identity: String,
    /// The SHA-256 of the tarball that it came from, in lower-case hex.
    pub digest: Option<String>,
}

impl Loaded {
    /// A manifest without a directory. The name of the source is its identity.
    #[must_use]
    pub fn new(source: Source) -> Self {
        Self {
            identity: source.name().into(),
            source,
            directory: String::new(),
            unpacked: false,
            digest: None,
        }
    }
}

/// Receives events and notes while a run goes on.
pub trait Observer {
    /// Called when a resource starts. Its event follows when it has finished.
    fn begin(&mut self, _resource: &Planned) {}

    /// Reports which resource is running, until the next event. This can differ from the last
    /// resource passed to `begin`, since all entries of a batch run before the first one finishes.
    fn at_work(&mut self, _resource: &Planned) {}

    /// Called instead of `begin` for a resource that is not selected. No event follows.
    fn left_out(&mut self) {}

    /// Called when a provider has been chosen for the most recently started resource.
    fn provider(&mut self, _resource: &Ready, _provider: &'static str) {}

    /// Called when a resource has finished. `within` names the child manifest that contains it, if
    /// any. If a daemon has died by the end of the run, its event is reported again with the same
    /// id.
    fn event(&mut self, event: &Event, within: Option<&str>);

    /// Called for a warning, a diff or any other notification that is not an event.
    fn note(&mut self, note: &Note<'_>);

    /// Whether a resource's services may be published in the service registry. The observer
    /// decides, because a health-check-only run cannot tell that an earlier run failed to apply the
    /// resource.
    fn may_register(&self, _event: &Event) -> bool {
        true
    }

    /// Whether events must include the status of their resource. For a file, that costs an extra
    /// read.
    fn wants_status(&self) -> bool {
        false
    }
}

/// Collects the events, and drops the notes.
impl Observer for Vec<Event> {
    fn event(&mut self, event: &Event, _within: Option<&str>) {
        self.push(event.clone());
    }

    fn note(&mut self, _note: &Note<'_>) {}
}

/// A notification to an [`Observer`], other than an event.
#[derive(Debug)]
pub enum Note<'a> {
    /// An attempt of a health check failed.
    CheckFailed {
        /// The type of the resource.
        kind: &'static str,
        /// The name of the resource.
        name: &'a str,
        /// The check.
        check: &'a HealthCheck,
        /// The result and the number of the attempt.
        checked: &'a Checked,
    },
    /// How a file changes, as a unified diff. Its resource's event follows.
    Diff(&'a str),
    /// The run ends early because a resource failed (`fail_on_error`).
    Terminating {
        /// The name of the child manifest, or `None` for the top-level manifest.
        within: Option<&'a str>,
    },
    /// A child manifest has run.
    Child {
        /// The child manifest's name, as given in the `apply` resource.
        name: &'a str,
        /// The child manifest's result.
        tally: &'a Tally,
    },
    /// A child manifest was read and is about to run.
    Planned {
        /// The child manifest's name, as given in the `apply` resource.
        name: &'a str,
        /// The resources and where their data came from.
        plan: &'a Plan,
        /// Whether only the child manifest's health checks will run.
        health_only: bool,
    },
    /// A warning about a resource that did not fail.
    Warning {
        /// The resource.
        title: &'a str,
        /// The message.
        text: &'a str,
    },
    /// An error that does not stop the run, such as a mistake in a child manifest or an event that
    /// cannot be saved.
    Fault(&'a Error),
}

/// The settings of a run.
#[derive(Debug, Clone)]
pub struct Run {
    /// What the run is allowed to do.
    pub mode: Mode,
    /// The facts of the machine.
    pub facts: Value,
    /// The environment variables for templates.
    pub environ: Map,
    /// External data, which overrides the data of every manifest.
    pub overlay: Option<Arc<hiera::Resolved>>,
    /// Whether unknown keys are errors.
    pub unknown: Unknown,
    /// The identities of the running manifest and of those that contain it, the outermost first.
    pub chain: Vec<Text>,
    /// The name of the manifest if it is a child.
    pub within: Option<Text>,
}

impl Run {
    /// The maximum number of nested manifests.
    pub(crate) const DEPTH: usize = 10;

    /// A real run of the manifest with this [`Loaded::identity`]. It has no environment variables
    /// and no external data, and refuses unknown keys.
    #[must_use]
    pub fn new(identity: &str, facts: Value) -> Self {
        Self {
            mode: Mode::default(),
            facts,
            environ: Map::new(),
            overlay: None,
            unknown: Unknown::Refuse,
            chain: Vec::from([identity.into()]),
            within: None,
        }
    }
}

/// Counts the outcomes of one manifest, without those of its child manifests.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    /// Resources that ran or were skipped.
    pub resources: u64,
    /// Resources that changed.
    pub changed: u64,
    /// Resources that failed. An `apply` fails if a resource of its manifest fails.
    pub failed: u64,
}

impl Tally {
    fn count(&mut self, event: &Event) {
        self.resources += 1;
        self.failed += u64::from(event.outcome.failed);
        self.changed += u64::from(event.outcome.changed && !event.outcome.failed);
    }

    fn add(&mut self, other: Self) {
        self.resources += other.resources;
        self.changed += other.changed;
        self.failed += other.failed;
    }

    /// Resources that neither changed nor failed.
    #[must_use]
    pub fn rest(&self) -> u64 {
        self.resources
            .saturating_sub(self.changed)
            .saturating_sub(self.failed)
    }
}
