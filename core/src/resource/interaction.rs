//! What other resources and the checks may ask of a resource, so that generic code never matches on
//! a type's name.
//!
//! Add a question to [`Interaction`], with a default, and as a field to [`InteractionTable`].

use alloc::string::String;
use alloc::vec::Vec;

use super::effects::{Effects, Foreseen};
use super::system::accounts::DeclaredUser;
use super::system::sweep::Sweep;
use super::things::{Detail, Things};
use super::{Common, Context, DesiredState, Planned, Ready, Resource, RunCache, Writes};
use crate::error::{Error, Result};
use crate::host::{ExpectedWrite, Files, Host, Timestamp};
use crate::value::Text;

/// The questions that a resource answers for other resources and for the checks.
pub(crate) trait Interaction: Resource {
    /// Whether the resource runs a command. Two such resources with the same name can do different
    /// things.
    const IS_COMMAND: bool = false;
    /// Whether the resource manages a whole file, or with `into` a part of a file.
    const IS_FILE: bool = false;
    /// Whether the resource always manages a part of a file.
    const IS_PART: bool = false;
    /// Whether users expect `file#DIRECTORY/*` to follow the resource, which is of another type.
    const PASSES_FOR_FILE: bool = false;

    /// Whether the resource renders a directory of templates.
    const RENDERS_FILES: bool = false;
    /// Whether the only files that the resource creates are a home directory and keys.
    const HAS_HOME: bool = false;
    /// Whether the type lists paths on purpose that a boot empties, such as a mount point, or
    /// `/tmp/TZ` on OpenWrt.
    const LISTS_VOLATILE_PATHS: bool = false;
    /// Whether an undo refreshes a subscriber of this type even if the run has not reached it.
    const RESTARTS: bool = false;
    /// Whether the type always needs later child manifests to be read ahead, so that it can see
    /// their resources.
    const READS_AHEAD: bool = false;
    /// Whether a change gives the machine the name of the resource.
    const RENAMES: bool = false;
    /// Whether a deleted resource can leave anything behind that `ccm check --since` reports.
    const HAS_THINGS: bool = true;
    /// How a dry run refers to a change that a later resource needs: `once package#chrony is
    /// installed`.
    const DONE: &'static str = "has changed";
    /// Whether the type creates only system files and objects, never a file in a manifest's
    /// directory.
    const OF_THE_SYSTEM: bool = false;
    /// Whether a failure of this type can explain why something that a later resource needs is
    /// missing.
    const INSTALLS: bool = false;
    /// Whether consecutive resources form a transaction: see [`Interaction::run_transaction`].
    const HAS_TRANSACTION: bool = false;

    /// Lists what stays on the machine if the resource is deleted, and what the resource names or
    /// removes. `files` may only be asked for sources.
    fn things(&self, common: &Common, detail: Detail, files: &dyn Files, to: &mut Things);

    /// Describes the undeclared things that this resource also changes, as with `purge`. `None` if
    /// there are none.
    fn sweep(&self, _name: &str) -> Option<Sweep> {
        None
    }

    /// Whether the resource removes something or runs commands, which a missing name must not
    /// bring about. `ensure: absent` and [`Interaction::IS_COMMAND`] count anyway.
    fn is_destructive(&self) -> bool {
        false
    }

    /// Whether the sweep would change nothing that it does not name. False if that is not known.
    fn sweeps_nothing(&self, _common: &Common, _known: &RunCache, _host: &dyn Host) -> bool {
        false
    }

    /// As [`Interaction::READS_AHEAD`], for a type that needs the later resources only now and
    /// then.
    fn needs_later(&self, _common: &Common, _known: &RunCache, _host: &dyn Host) -> bool {
        false
    }

    /// The account that the resource wants. Only asked of types with [`Interaction::HAS_HOME`].
    fn declared_user(&self, _name: &Text) -> Option<DeclaredUser> {
        None
    }

    /// Adds the file that the resource will probably write. `None` stands for any other work that
    /// may need room or start a command.
    fn expect(&self, _common: &Common, _host: &dyn Host, to: &mut Vec<Option<ExpectedWrite>>) {
        to.push(None);
    }

    /// A file that the resource is known to unpack.
    fn unpacked_file(&self) -> Option<&str> {
        None
    }

    /// Adds what a change brings about besides the paths of [`Interaction::writes`].
    fn effects(&self, _change: &Foreseen<'_>, _to: &mut Effects) {}

    /// The directory whose files the resource copies or renders.
    fn copied_directory(&self) -> Option<&str> {
        None
    }

    /// Whether the resource wants its service to run, or to be stopped. `None` if it wants neither.
    fn should_run(&self) -> Option<bool> {
        None
    }

    /// Whether the resource's service runs now. A service that cannot be asked does not.
    fn is_running(_resource: &Ready, _known: &RunCache, _host: &dyn Host) -> bool {
        false
    }

    /// Whether the resource may have no effect, so that [`Interaction::findings`] must be asked.
    /// Called once, after the resource's turn.
    fn is_watched(&self, _common: &Common, _known: &RunCache, _host: &dyn Host) -> bool {
        false
    }

    /// Why the resource has no effect: see [`super::review`]. A real run asks after its last
    /// resource. A file that cannot be read gives no finding.
    fn findings(&self, _common: &Common, _known: &RunCache, _host: &dyn Host) -> Vec<Error> {
        Vec::new()
    }

    /// Adds what may explain a failed health check to its `error`. The checks began at `since`.
    fn explain_check(
        error: Error,
        _since: Timestamp,
        _common: &Common,
        _known: &RunCache,
        _host: &dyn Host,
    ) -> Error {
        error
    }

    /// Called for each managed resource of a manifest that was read, perhaps long before it runs.
    fn on_read(_resource: &Planned, _resolve: &Resolve<'_>, _known: &RunCache) {}

    /// Called with the name of each resource of this type in a manifest that is about to run.
    fn on_name(_name: &Text, _known: &RunCache) {}

    /// Called for each resource of a manifest that is about to run, last to first.
    fn on_begin(_resource: &Planned, _resolve: &Resolve<'_>, _known: &RunCache) {}

    /// Called when a resource has run or was skipped.
    fn on_end(_resource: &Planned, _is_skipped: bool, _known: &RunCache) {}

    /// Called in place of the step of a resource that is not selected.
    fn on_left_out(_resource: &Planned, _resolve: &Resolve<'_>, _known: &RunCache) {}

    /// Whether the step of a resource that is not selected would report a change that an earlier
    /// resource has made for it.
    fn has_changed_early(_resource: &Planned, _known: &RunCache, _host: &dyn Host) -> bool {
        false
    }

    /// Lists the paths that the resource may create, change or remove, from its properties and the
    /// layout of the machine. It may be called long before the resource runs, with templates other
    /// than `source` not evaluated.
    ///
    /// An `apply` lists nothing. The engine adds the paths of its children.
    ///
    /// # Errors
    /// When the machine cannot be read. The paths listed before the error still count, so list the
    /// certain paths first.
    fn writes(&self, _cx: &Context<'_, Self>, _host: &dyn Host, _to: &mut Writes) -> Result<()> {
        Ok(())
    }

    /// Lists the desired state, so that two resources that undo each other are reported.
    /// `ccm check` calls this too, so `files` may only be used to read sources, and is `None` if
    /// they are unavailable.
    fn desired_state(&self, _common: &Common, _files: Option<&dyn Files>, _to: &mut DesiredState) {}

    /// Simulates the resource's edit on the old content of a file that it declared in
    /// [`Interaction::desired_state`]. Returns the new content, or `None` if the edit would fail.
    fn edited(
        &self,
        _common: &Common,
        _path: &str,
        _old: &[u8],
        _files: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        None
    }

    /// Whether the resource `name` may create `missing`: a path, program, user or service that a
    /// later resource needs. True if that is not known. A dry run prefers [`Interaction::writes`],
    /// unless this is true of any path.
    fn may_create(_name: &str, _missing: &str) -> bool {
        true
    }

    /// A path that the change creates and that [`Interaction::may_create`] cannot tell from the
    /// name.
    fn creates<'a>(&'a self, _common: &'a Common) -> Option<&'a str> {
        None
    }

    /// Returns the file in which the resource manages an entry, before templates are evaluated.
    /// Consecutive resources that return the same file have their edits to text files batched and
    /// written once, after the last of them. Their other actions must therefore not depend on these
    /// files.
    fn entry_file(
        _read: &Self::Read,
        _common: &Common,
        _known: &RunCache,
        _host: &dyn Host,
    ) -> Option<String> {
        None
    }

    /// Makes the changes of several consecutive resources in one transaction, where that is faster.
    /// Each resource runs afterwards, and reports its own change or error. Calls `before` for each
    /// resource that it changes.
    fn run_transaction(
        _all: &[Ready],
        _known: &RunCache,
        _before: &mut dyn FnMut(&Common, &mut dyn Host),
        _host: &mut dyn Host,
    ) {
    }
}

/// Evaluates a resource ahead of time, if it is managed.
pub(crate) type Resolve<'a> = dyn Fn(&Planned) -> Option<Ready> + 'a;

/// The members of [`Interaction`] for one type, except those of `ThingsTable`.
#[derive(Debug)]
pub(crate) struct InteractionTable {
    pub(crate) is_command: bool,
    pub(crate) is_file: bool,
    pub(crate) is_part: bool,
    pub(crate) passes_for_file: bool,
    pub(crate) renders_files: bool,
    pub(crate) has_home: bool,
    pub(crate) lists_volatile_paths: bool,
    pub(crate) restarts: bool,
    pub(crate) renames: bool,
    pub(crate) reads_ahead: fn(&Ready, &RunCache, &dyn Host) -> bool,
    pub(crate) ensure_of_all: Option<&'static str>,
    pub(crate) sweep: fn(&Ready) -> Option<Sweep>,
    pub(crate) is_destructive: fn(&Ready) -> bool,
    pub(crate) declared_user: fn(&Ready) -> Option<DeclaredUser>,
    pub(crate) sweeps_nothing: fn(&Ready, &RunCache, &dyn Host) -> bool,
    pub(crate) expect: fn(&Ready, &dyn Host, &mut Vec<Option<ExpectedWrite>>),
    pub(crate) unpacked_file: fn(&Ready) -> Option<&str>,
    pub(crate) effects: fn(&Ready, &Foreseen<'_>, &mut Effects),
    pub(crate) copied_directory: fn(&Ready) -> Option<&str>,
    pub(crate) should_run: fn(&Ready) -> Option<bool>,
    pub(crate) is_running: fn(&Ready, &RunCache, &dyn Host) -> bool,
    pub(crate) is_watched: fn(&Ready, &RunCache, &dyn Host) -> bool,
    pub(crate) findings: fn(&Ready, &RunCache, &dyn Host) -> Vec<Error>,
    pub(crate) explain_check: fn(Error, Timestamp, &Common, &RunCache, &dyn Host) -> Error,
    pub(crate) on_read: fn(&Planned, &Resolve<'_>, &RunCache),
    pub(crate) on_name: fn(&Text, &RunCache),
    pub(crate) on_begin: fn(&Planned, &Resolve<'_>, &RunCache),
    pub(crate) on_end: fn(&Planned, bool, &RunCache),
    pub(crate) on_left_out: fn(&Planned, &Resolve<'_>, &RunCache),
    pub(crate) has_changed_early: fn(&Planned, &RunCache, &dyn Host) -> bool,
}

impl InteractionTable {
    pub(super) const fn of<R: Interaction>() -> Self {
        Self {
            is_command: R::IS_COMMAND,
            is_file: R::IS_FILE,
            is_part: R::IS_PART,
            passes_for_file: R::PASSES_FOR_FILE,
            renders_files: R::RENDERS_FILES,
            has_home: R::HAS_HOME,
            lists_volatile_paths: R::LISTS_VOLATILE_PATHS,
            restarts: R::RESTARTS,
            renames: R::RENAMES,
            reads_ahead: |resource, cache, host| {
                let needs_later = |own: &R| own.needs_later(&resource.common, cache, host);
                R::READS_AHEAD || resource.own().is_some_and(needs_later)
            },
            ensure_of_all: R::ENSURE_OF_ALL,
            sweep: |resource| resource.own::<R>()?.sweep(&resource.common.name),
            is_destructive: |resource| {
                &*resource.common.ensure == "absent"
                    || resource.own().is_some_and(R::is_destructive)
            },
            declared_user: |resource| resource.own::<R>()?.declared_user(&resource.common.name),
            sweeps_nothing: |resource, cache, host| {
                let own = resource.own::<R>();
                own.is_some_and(|own| own.sweeps_nothing(&resource.common, cache, host))
            },
            expect: |resource, host, to| {
                if let Some(own) = resource.own::<R>() {
                    own.expect(&resource.common, host, to);
                }
            },
            unpacked_file: |resource| resource.own::<R>()?.unpacked_file(),
            effects: |resource, change, to| {
                if let Some(own) = resource.own::<R>() {
                    own.effects(change, to);
                }
            },
            copied_directory: |resource| resource.own::<R>()?.copied_directory(),
            should_run: |resource| resource.own::<R>()?.should_run(),
            is_running: R::is_running,
            is_watched: |resource, cache, host| {
                let own = resource.own::<R>();
                own.is_some_and(|own| own.is_watched(&resource.common, cache, host))
            },
            findings: |resource, cache, host| {
                let own = resource.own::<R>();
                own.map_or_else(Vec::new, |own| own.findings(&resource.common, cache, host))
            },
            explain_check: R::explain_check,
            on_read: R::on_read,
            on_name: R::on_name,
            on_begin: R::on_begin,
            on_end: R::on_end,
            on_left_out: R::on_left_out,
            has_changed_early: R::has_changed_early,
        }
    }

    /// Replaces the hooks with no-ops, for a type that was left out of this build.
    pub(super) const fn without_code(self) -> Self {
        Self {
            reads_ahead: |_, _, _| false,
            sweep: |_| None,
            is_destructive: |_| false,
            declared_user: |_| None,
            sweeps_nothing: |_, _, _| false,
            expect: |_, _, _| {},
            unpacked_file: |_| None,
            effects: |_, _, _| {},
            copied_directory: |_| None,
            should_run: |_| None,
            is_running: |_, _, _| false,
            is_watched: |_, _, _| false,
            findings: |_, _, _| Vec::new(),
            explain_check: |error, _, _, _, _| error,
            on_read: |_, _, _| {},
            on_name: |_, _| {},
            on_begin: |_, _, _| {},
            on_end: |_, _, _| {},
            on_left_out: |_, _, _| {},
            has_changed_early: |_, _, _| false,
            ..self
        }
    }
}
