//! Finds mistakes in a manifest without access to the target machine.
//!
//! The check follows the same steps as a run, up to the point where a resource would inspect the
//! machine: the data and its rules, properties, `control`, templates, sources and child manifests.
//! It continues after a mistake. A slip is a mistake here if its `Severity` fails anything.
//!
//! A manifest with `strict` gets this check before it runs: see the module `strict`. Every run also
//! has the lighter check of `precheck`.

mod fault;
mod listing;
mod since;
mod strict;

use alloc::format;
use alloc::rc::Rc;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::child::{self, Load};
use super::parameters::{self, Broken, Caller};
use super::references::{Earlier, same_commands};
use super::{Loaded, Run, Session, each, health, limit, register, slips};
use crate::error::{Allowed, Error, Lint, Result, Severity};
use crate::hiera::Resolved;
use crate::host::Host;
use crate::manifest::{Call, Document, Items, Manifest, allowed, message};
use crate::render::{Env, Evaluated, Known, Permission, Target, World, has_expression};
use crate::resource::apply::Apply;
use crate::resource::conflicts::Conflicts;
use crate::resource::property::read::Reading;
use crate::resource::{Planned, Ready, provider};
use crate::span::Span;
use crate::text::address::has_scheme;
use crate::value::{NameMap, NameSet, Text};
use crate::yaml::{self, Limits};
use fault::Fault;
use listing::{Listener, NoListener};
pub use since::{Dropped, Revision, Since};

/// The findings about a manifest, for one or more machines.
#[derive(Debug, Default)]
pub struct Check {
    findings: Vec<Finding>,
    /// The index of each finding by its text and place.
    indices: NameMap<usize>,
    /// How many machines were checked.
    machines: usize,
    /// Warnings about things that work, but are probably unintended, by their text.
    warnings: NameMap<Error>,
    /// The slips that the current manifest or resource allows.
    allowed: Allowed,
    /// Whether the machines may receive external data that this check cannot see.
    has_unknown_data: bool,
    /// Whether a secrets file could not be read. Such a file might override any default value.
    lacks_secrets: bool,
    /// See [`Check::placeholders`].
    placeholders: Vec<Error>,
    /// Whether the current manifest is strict, so that a missing name is a mistake.
    is_strict: bool,
    /// The full paths of the files that the latest machine has named by relative paths.
    beside: NameSet,
    /// See [`Check::is_source`].
    sources: NameSet,
    /// See [`Check::for_files`].
    skips_copies: bool,
}

/// A mistake, or something that could not be checked.
#[derive(Debug)]
pub struct Finding {
    /// The message and its position.
    pub error: Error,
    /// `true` for a definite mistake, or `false` if it can only be checked on the target.
    pub is_mistake: bool,
    /// The zero-based indices of the machines that this finding applies to, in the order in which
    /// they were checked.
    pub machines: Vec<usize>,
    /// Whether the finding is about a missing fact used by the hierarchy. Such a finding is
    /// reported only if it applies to every machine.
    is_missing_fact: bool,
}

/// The `apply` resource of a child manifest.
type Parent<'a> = (&'a Apply, &'a Call<'a>);

/// The YAML of a manifest, if it is parsed already.
type Parsed<'a> = Option<&'a yaml::Document>;

impl Check {
    /// A check for machines whose external data is not known: missing data is not a mistake.
    #[must_use]
    pub fn with_unknown_data() -> Self {
        Self {
            has_unknown_data: true,
            ..Self::default()
        }
    }

    /// As [`Check::with_unknown_data`], where only [`Check::files`] matters. The files and folders
    /// that resources copy are not read, since they may be large.
    #[must_use]
    pub fn for_files() -> Self {
        Self {
            skips_copies: true,
            ..Self::with_unknown_data()
        }
    }

    /// Checks a manifest for one more machine. `has_sample_facts` says that the facts of the run
    /// are those of some other machine. The host is only asked for the time, and for files beside
    /// the manifest.
    pub fn add_machine(
        &mut self,
        loaded: &Loaded,
        run: Result<Run>,
        has_sample_facts: bool,
        (host, load): (&dyn Host, &Load<'_>),
    ) {
        self.walk(loaded, run, has_sample_facts, (host, load), &mut NoListener);
    }

    /// As [`Check::add_machine`]. Returns whether all manifests were read.
    fn walk(
        &mut self,
        loaded: &Loaded,
        run: Result<Run>,
        has_sample_facts: bool,
        (host, load): (&dyn Host, &Load<'_>),
        listener: &mut (dyn Listener + 'static),
    ) -> bool {
        self.is_strict = false;
        let mut target = Target::new(has_sample_facts);
        target.skips_copies = self.skips_copies;
        target.has_unknown_data.set(self.has_unknown_data);
        let session = Session::default();
        let mut walk = Walk::new(self, target, &session, (host, load));
        walk.is_certain = listener.needs_conflicts();
        (walk.listener, walk.earlier.is_incomplete) = (Some(listener), run.is_err());
        match run {
            Ok(run) => walk.all(loaded, None, &run, None),
            Err(error) => walk.fault(error.into()),
        }
        let is_whole = walk.is_whole();
        (self.beside, self.sources) = (walk.target.beside.take(), walk.target.sources.take());
        self.machines += 1;
        is_whole
    }

    /// The files that the latest machine has named by relative paths.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        self.beside.iter().map(|path| &**path)
    }

    /// Whether a resource copies, renders or applies this path of [`Check::files`].
    #[must_use]
    pub fn is_source(&self, path: &str) -> bool {
        self.sources.contains(path)
    }

    /// Adds a mistake that concerns no machine in particular, such as a manifest that is missing.
    pub fn add_mistake(&mut self, error: Error) {
        self.findings.push(Finding {
            error,
            is_mistake: true,
            machines: Vec::new(),
            is_missing_fact: false,
        });
    }

    /// Adds a file of data that cannot be read here. Missing data is not a mistake from now on.
    pub fn add_unknown_data(&mut self, error: Error) {
        (self.has_unknown_data, self.lacks_secrets) = (true, true);
        self.findings.push(Finding {
            error,
            is_mistake: false,
            machines: Vec::new(),
            is_missing_fact: false,
        });
    }

    /// The broken rules that are excused because a file of secrets cannot be read. That file may
    /// set their keys.
    #[must_use]
    pub fn placeholders(&self) -> &[Error] {
        &self.placeholders
    }

    /// The findings in the order of the manifest.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        let findings = self.findings.iter();
        findings.filter(|it| !it.is_missing_fact || it.machines.len() == self.machines)
    }

    /// Warnings about things that work, but are probably unintended.
    pub fn warnings(&self) -> impl Iterator<Item = &Error> {
        self.warnings.iter().map(|(_, warning)| warning)
    }

    /// Adds a finding, unless the same was found for another machine or entry of `each`.
    fn add(&mut self, mut error: Error, is_mistake: bool, is_missing_fact: bool) {
        if self.allowed.hides(&error) {
            return;
        }
        let is_warning = error.severity() <= Severity::Warning;
        if is_mistake && is_warning && error.tolerate(self.is_strict).is_ok() {
            self.warnings.insert(error.to_string().into(), error);
            return;
        }
        if self.lacks_secrets && !is_mistake {
            // A secret must not have a default.
            error = error.without_advice();
        }
        let mut key = error.kind().to_string();
        for site in error.sites() {
            key += &format!("\n{} {}", site.source.name(), site.span.start);
        }
        let known = self.indices.get(&key).copied();
        match known.and_then(|index| self.findings.get_mut(index)) {
            Some(known) if known.machines.last() == Some(&self.machines) => {}
            Some(known) => known.machines.push(self.machines),
            None => {
                self.indices.insert(key.into(), self.findings.len());
                self.findings.push(Finding {
                    error,
                    is_mistake,
                    machines: [self.machines].into(),
                    is_missing_fact,
                });
            }
        }
    }
}

/// The check for one machine.
struct Walk<'a> {
    check: &'a mut Check,
    target: Rc<Target>,
    earlier: Earlier,
    conflicts: Conflicts,
    /// Whether the `control` of every enclosing `apply` is known to let it run.
    is_certain: bool,
    /// Whether an earlier resource is a command that may run.
    follows_command: bool,
    /// The name that an earlier `hostname` gives the machine.
    new_name: Option<Text>,
    /// The number of resources in the manifests so far.
    size: usize,
    /// Whether an earlier walk has found the run to be within the limit of resources.
    is_counted: bool,
    /// The `apply` resources that enclose the current resource, outermost first.
    callers: Vec<Caller>,
    /// The events before the checked manifest, which its references may name.
    session: &'a Session,
    /// With `--since`, collects the things of the resources.
    /// The keys of the top manifest that have the value which is written at their rule.
    defaults: NameSet,
    listener: Option<&'a mut (dyn Listener + 'static)>,
    host: &'a dyn Host,
    load: &'a Load<'a>,
}

/// The result of reading one item of a manifest.
struct Read {
    /// The number of resources that the item produced.
    count: usize,
    fault: Option<Fault>,
    warnings: Vec<Error>,
}

impl<'a> Walk<'a> {
    fn new(
        check: &'a mut Check,
        target: Target,
        session: &'a Session,
        (host, load): (&'a dyn Host, &'a Load<'a>),
    ) -> Self {
        Self {
            check,
            target: Rc::new(target),
            earlier: Earlier::default(),
            conflicts: Conflicts::default(),
            is_certain: true,
            follows_command: false,
            new_name: None,
            size: 0,
            is_counted: false,
            callers: Vec::new(),
            defaults: NameSet::default(),
            session,
            listener: None,
            host,
            load,
        }
    }

    /// Checks a manifest and its children.
    fn all(&mut self, loaded: &Loaded, parsed: Parsed<'_>, run: &Run, parent: Option<Parent<'_>>) {
        self.manifest(loaded, parsed, run, parent);
        if self.only_counts() && self.size <= limit::MOST {
            (self.earlier, self.conflicts, self.size) = Default::default();
            self.is_counted = true;
            if let Some(listener) = &mut self.listener {
                listener.restart();
            }
            self.manifest(loaded, parsed, run, parent);
        }
    }

    /// Whether the run is so large that this pass only counts resources, following `apply` but
    /// checking nothing else.
    fn only_counts(&self) -> bool {
        !self.is_counted && self.size > limit::MANY
    }

    fn mistakes(&mut self, errors: Vec<Error>) {
        for error in errors {
            self.check.add(error, true, false);
        }
    }

    /// Records a data warning as a mistake. If the sample facts lack the fact and have no similar
    /// name, the warning is listed as "not checked" instead.
    fn warning(&mut self, warning: Error, world: &World) {
        let fact = warning.missing().map(|path| world.known_path(path));
        let is_open = self.target.has_sample_facts && matches!(fact, Some(Known::Missing(None)));
        self.check.add(warning, !is_open, fact.is_some());
    }

    /// Records a finding for a data key that fails its validation rules.
    fn parameter(&mut self, broken: Broken) {
        let Broken {
            error,
            is_unset,
            is_placeholder,
        } = broken;
        let is_secret = is_placeholder && self.check.lacks_secrets;
        let is_open = is_secret || (is_unset && self.target.has_unknown_data.get());
        let error = match self.callers.last() {
            Some(caller) => caller.with_context(error),
            None if is_unset && !is_secret => {
                error.with_hint("use --hiera to supply a value for this check")
            }
            None => error,
        };
        if is_secret {
            self.check.placeholders.push(error.copy());
        }
        self.check.add(error, !is_open, false);
    }

    /// Checks a manifest. The data that it lacks here is unknown only to itself and its children.
    fn manifest(
        &mut self,
        loaded: &Loaded,
        parsed: Parsed<'_>,
        run: &Run,
        parent: Option<Parent<'_>>,
    ) {
        let before = (self.target.has_unknown_data.get(), self.check.lacks_secrets);
        let allowed = self.check.allowed;
        self.data_and_items(loaded, parsed, run, parent);
        self.check.allowed = allowed;
        self.target.has_unknown_data.set(before.0);
        self.check.lacks_secrets = before.1;
    }

    fn data_and_items(
        &mut self,
        loaded: &Loaded,
        parsed: Parsed<'_>,
        run: &Run,
        parent: Option<Parent<'_>>,
    ) {
        let (parent, call) = parent.unzip();
        let mut faults = Vec::new();
        let parse = || yaml::read(&loaded.source, &Limits::default());
        let parsed = parsed.cloned().map_or_else(parse, Ok);
        let document = parsed.and_then(|parsed| Document::read_all(parsed, &mut faults));
        self.earlier.is_incomplete |= document.as_ref().is_ok_and(|(_, is_whole)| !is_whole);
        if let Ok((document, _)) = &document {
            self.check.is_strict |= document.is_strict();
            self.check.allowed = (self.check.allowed).join(allowed::of_manifest(&document.yaml));
        }
        if let (None, Some(overlay)) = (parent, &run.overlay) {
            let world = World::sandbox(run.facts.clone());
            for warning in &overlay.warnings {
                self.warning(warning.copy(), &world);
            }
        }
        self.mistakes(faults);
        let mut broken = Vec::new();
        let (resolved, is_open) = self.target.observe(|| {
            let (mut document, _) = document?;
            let messages = [
                ("pre_message", document.pre_message.take()),
                ("post_message", document.post_message.take()),
            ];
            let inputs = child::inputs(loaded, run, parent, self.host);
            let target = Some(self.target.clone());
            // Collect validation failures instead of returning them, so that the check continues.
            let enforce = &mut |own: &Resolved| {
                if self.callers.is_empty() && self.check.lacks_secrets {
                    self.defaults = own.keys_with_defaults();
                }
                broken = parameters::broken(own, &self.callers, inputs.overlay, &self.defaults);
                Ok(())
            };
            Ok((
                Manifest::resolve_with(document, &inputs, call, target, enforce)?,
                messages,
            ))
        });
        for file in self.target.take_unread() {
            self.check.lacks_secrets = true;
            self.check.add(file, false, false);
        }
        broken.into_iter().for_each(|key| self.parameter(key));
        let (manifest, messages) = match resolved {
            Ok(resolved) => resolved,
            Err(error) => {
                self.earlier.is_incomplete = true;
                return self.fault(Fault { error, is_open });
            }
        };
        for warning in manifest.warnings {
            self.warning(warning, &manifest.world);
        }
        let env = Env::new(&manifest.world, self.host);
        let start = loaded.source.at(Span::point(0));
        let data = Evaluated {
            slips: manifest.world.slips.take(),
            ..Evaluated::plain(None)
        };
        let messages = messages
            .iter()
            .map(|(key, text)| env.observe(|| message(text.as_ref(), key, &env)));
        for evaluated in [data].into_iter().chain(messages) {
            if let Err(fault) = self.judge(evaluated, &start, &env) {
                self.fault(fault);
            }
        }
        self.items(&manifest.items, &env, run, parent);
    }

    /// Checks the items of a manifest. All are read first, since a wrong reference may name a later
    /// resource.
    fn items(&mut self, items: &Items, env: &Env<'_>, run: &Run, parent: Option<&Apply>) {
        // Read unknown properties as warnings, so that reading goes on after them.
        let reading = Reading::new(&items.source, *env, false);
        let (mut all, mut results) = (Vec::new(), Vec::new());
        let mut reader = each::Reader::new(&items.list, &reading);
        for (at, item) in items.list.iter().enumerate() {
            let before = all.len();
            self.check.allowed = reader.allowed(item);
            let read = env.observe(|| match reader.read(at, &mut all) {
                Ok(()) => Ok(None),
                Err(each::Refusal::Own(error)) => Err(error),
                Err(each::Refusal::Later(too_many)) => Ok(Some(too_many)),
            });
            if let Ok(Some(too_many)) = read.result {
                self.earlier.is_incomplete = true;
                return self.check.add(too_many, true, false);
            }
            let fault = self.judge(read, &items.source.at(item.span), env).err();
            results.push(Read {
                count: all.len() - before,
                fault,
                warnings: reading.take_warnings(),
            });
        }
        // Skip the counting pass for a manifest without children, which the per-manifest limit
        // already bounds.
        self.is_counted |= parent.is_none() && all.iter().all(|it| it.kind.name != "apply");
        self.size += all.len();
        if self.size > limit::MOST && !self.is_counted {
            let error = self
                .callers
                .last()
                .map_or_else(limit::exceeded, |it| it.with_context(limit::exceeded()));
            return self.check.add(error, true, false);
        }
        self.mistakes(same_commands(&all));
        // A run would have begun here, so a call of `output()` is no longer a mistake.
        let _permit = env.world().commands.permit(Permission::Unchecked);
        let mut resources = all.iter();
        for (item, read) in items.list.iter().zip(results) {
            self.check.allowed = reader.allowed(item);
            for resource in resources.by_ref().take(read.count) {
                self.earlier.is_incomplete |= self.only_counts();
                if self.only_counts() && resource.kind.name != "apply" {
                    continue;
                }
                let unsatisfied = self
                    .earlier
                    .unsatisfied(resource, &all, self.session, self.host);
                self.mistakes(unsatisfied);
                self.resource(resource, env, run);
                self.earlier.add(resource, env);
                if self.size > limit::MOST && resource.kind.name == "apply" {
                    return;
                }
            }
            self.mistakes(read.warnings);
            let written = item.name.as_deref();
            let written = written.or_else(|| item.body.get("name")?.text());
            let is_plain = |name: &&str| matches!(has_expression(name), Ok(false));
            match (&read.fault, written.filter(is_plain)) {
                (None, _) if read.count == 0 => self.earlier.add_none(&item.kind),
                (None, _) => {}
                (Some(_), Some(name)) if &*item.kind != "apply" => {
                    self.earlier.add_name(&item.kind, name);
                }
                (Some(_), _) => self.earlier.has_unknown_name = true,
            }
            self.tell(env, run, |listener, cx| {
                listener.item(item, read.fault.is_none(), &items.source, cx);
            });
            if let Some(fault) = read.fault {
                self.check.add(fault.error, !fault.is_open, false);
            }
        }
        if let Some(Err(error)) =
            parent.map(|parent| child::require_allowed(items.source.name(), parent, &all))
        {
            self.fault(error.into());
        }
    }

    fn resource(&mut self, resource: &Planned, env: &Env<'_>, run: &Run) {
        let common = &*resource.common;
        let provider = common.provider.as_deref();
        let provider = provider::require_known(&(resource.kind.providers)(), provider);
        self.step(resource, provider.map_err(Fault::from));
        // If `control` cannot be evaluated here, assume that the resource may run, and keep
        // checking.
        let control = slips::is_managed(resource, env, self.host);
        let is_managed = self.judge(control, &common.site, env);
        match self.step(resource, is_managed) {
            Some(false) => {
                self.earlier.has_skipped_child |= resource.kind.name == "apply";
                self.tell(env, run, |listener, cx| listener.skipped(common, cx));
            }
            // Before a run, a `control` that asks the machine may protect its resource. Only the
            // names of that resource count.
            None if self.target.is_local => {
                let findings = core::mem::take(&mut self.check.findings);
                let indices = core::mem::take(&mut self.check.indices);
                self.managed(resource, false, env, run);
                (self.check.findings, self.check.indices) = (findings, indices);
            }
            is_managed => self.managed(resource, is_managed.is_some(), env, run),
        }
    }

    /// Checks a resource that may run. `is_sure` says that its `control` is known to let it run.
    fn managed(&mut self, resource: &Planned, is_sure: bool, env: &Env<'_>, run: &Run) {
        let common = &*resource.common;
        let names = self.new_name.clone().map(|name| [name.clone(), name]);
        if resource.kind.interaction.renames && self.target.is_local {
            self.new_name = Some(common.name.clone());
        }
        let ready = env.observe(|| {
            let (ready, _) = slips::resolve_renamed(resource, names, env);
            self.excuse_locked_files(env);
            ready
        });
        self.follows_command |= resource.kind.interaction.is_command;
        let ready = self.judge(ready, &common.site, env);
        let ready = self.step(resource, ready);
        for text in env.world().take_warnings() {
            let text = format!("in {}: {text} ({})", resource.id(), common.site);
            let warning = Error::invalid(text).with_severity(Severity::Warning);
            self.check.add(warning, true, false);
        }
        let is_certain = self.is_certain && is_sure;
        if is_certain && !run.mode.health_only {
            self.compare(resource, ready.as_ref(), env);
        }
        self.tell(env, run, |listener, cx| {
            listener.resource(resource, ready.as_ref(), cx);
        });
        let entries = env.observe(|| register::entries(common, env));
        let entries = self.judge(entries, &common.site, env);
        self.step(resource, entries);
        for check in &common.health_checks {
            let read = env.observe(|| health::read(check, &common.env(env)));
            let read = self.judge(read, &check.site, env);
            self.step(resource, read.map_err(|fault| fault.at(&check.site)));
        }
        let Some(wanted) = ready.as_ref().and_then(|ready| ready.child()) else {
            return;
        };
        let name = &*common.name;
        let child = env.observe(|| {
            if has_scheme(name) {
                env.require_machine(name)?;
            } else {
                env.require_source(&env.locate(name))?;
            }
            child::open(name, wanted, env.world(), run, self.load)
        });
        let child = fault::without_slips(child);
        match self.step(resource, child) {
            Some((loaded, run)) => {
                // Ignore a read error here. It is reported when the child manifest is checked
                // below.
                let child = Document::read(&loaded.source, run.unknown).ok();
                if let Some(child) = &child {
                    let unknown = child::unknown_keys(common, wanted, child, &loaded, self.host);
                    self.mistakes(unknown);
                    self.step(resource, child.require_role().map_err(Fault::from));
                }
                let around = core::mem::replace(&mut self.is_certain, is_certain && !wanted.noop);
                self.callers
                    .push(Caller::new(&resource.common, wanted, env.world()));
                let (call, is_strict) = (
                    child::call(common, wanted, env.world()),
                    self.check.is_strict,
                );
                let parsed = child.map(|child| child.yaml);
                self.manifest(&loaded, parsed.as_ref(), &run, Some((wanted, &call)));
                self.check.is_strict = is_strict;
                self.callers.pop();
                self.is_certain = around;
            }
            None => self.earlier.is_incomplete = true,
        }
    }

    /// Reports the first earlier resource that conflicts with `resource`.
    fn compare(&mut self, resource: &Planned, ready: Option<&Ready>, env: &Env<'_>) {
        let found = match ready {
            Some(ready) => self.conflicts.add(ready, self.host, true),
            // The resource could not be evaluated here, so compare its properties as written.
            None => {
                let preview = resource.preview(&env.world().for_paths(), self.host);
                preview.map_or(Vec::new(), |it| self.conflicts.add(&it, self.host, false))
            }
        };
        if let Some(conflict) = found.iter().find(|conflict| !conflict.is_avoided) {
            let error =
                Error::invalid(self.conflicts.message(conflict)).named(Lint::ResourceConflict);
            self.blame(resource, error.into());
        }
    }
}
