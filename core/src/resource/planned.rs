//! The type-erased resources that the engine works with.
//!
//! A [`Planned`] resource was read from the manifest. It becomes [`Ready`] when its templates are
//! evaluated. The traits `DynPlanned` and `DynReady` hide the type.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::any::Any;
use core::fmt::{self, Debug};

use super::converge::{self, Ask, StepContext, StepResult};
use super::interaction::Interaction;
use super::property::Properties;
use super::property::read::Block;
use super::system::paths::{at_new_home, judge_wildcard};
use super::types::apply;
use super::{
    Common, Context, Deltas, DesiredState, Details, Extent, Fields, Privacy, Provider, Purpose,
    Reading, Reference, Resource, RunCache, StepOptions, Type, Writes, provider,
};
use crate::error::{Error, Result};
use crate::host::{Files, Host};
use crate::render::{Env, World};
use crate::span::{Location, Source, Span};
use crate::text::secret::{Secrets, hide_user_info};
use crate::value::{Map, Text, Value};
use crate::yaml::{self, Node};

/// A resource as it was read from the manifest. Some templates in it are evaluated when it runs.
#[derive(Clone)]
pub struct Planned {
    /// The resource's type.
    pub kind: &'static Type,
    /// The properties common to all types, such as the name, requirements and health checks.
    pub common: Arc<Common>,
    pub(super) own: Arc<dyn DynPlanned>,
}

/// A resource that is about to run, with all templates evaluated.
#[derive(Clone)]
pub struct Ready {
    /// The resource's type.
    pub kind: &'static Type,
    /// The properties common to all types, such as the name, requirements and health checks.
    pub common: Arc<Common>,
    pub(super) own: Arc<dyn DynReady>,
    /// The unevaluated properties, kept if they always evaluate to the same result.
    pub(super) literal: Option<Arc<dyn DynPlanned>>,
}

// Print only the id, because the code to format all properties would enlarge the binary.
impl Debug for Planned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.id())
    }
}

impl Debug for Ready {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.id())
    }
}

/// The properties of any type, as they were read.
pub(super) trait DynPlanned: Any {
    fn is_literal(&self) -> bool;
    /// A preview ignores errors from rendering template files.
    fn resolve(&self, of: &Common, env: &Env<'_>, is_preview: bool) -> Result<Arc<dyn DynReady>>;
    fn shown(&self, purpose: Purpose) -> Fields;
    fn secrets(&self) -> Secrets;
    fn entry_file(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Option<String>;
    fn provider(&self, common: &Common, host: &dyn Host) -> Result<&'static str>;
}

impl<R: Properties<Resolved: Interaction<Read = R>>> DynPlanned for R {
    fn is_literal(&self) -> bool {
        R::Resolved::is_literal(self)
    }

    fn resolve(&self, of: &Common, env: &Env<'_>, is_preview: bool) -> Result<Arc<dyn DynReady>> {
        let (resolved, privacy) = Privacy::observe(env, || Properties::resolve(self, env));
        let mut resolved = resolved?;
        resolved.set_privacy(privacy, env);
        if !is_preview {
            resolved.excuse_slips(self, of, env);
        }
        match resolved.render(of, env) {
            Err(error) if !is_preview => Err(error),
            // The error of a preview is reported when the resource runs.
            _ => Ok(Arc::new(resolved)),
        }
    }

    fn shown(&self, purpose: Purpose) -> Fields {
        self.show(purpose)
    }

    fn secrets(&self) -> Secrets {
        Properties::secrets(self)
    }

    fn entry_file(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Option<String> {
        R::Resolved::entry_file(self, common, cache, host)
    }

    fn provider(&self, common: &Common, host: &dyn Host) -> Result<&'static str> {
        let all = <R::Resolved as Resource>::PROVIDERS;
        provider::choose(all, common.provider.as_deref(), host).map(|provider| provider.info().name)
    }
}

/// The properties of any type, evaluated.
pub(super) trait DynReady: Any {
    fn provider(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Result<&'static str>;
    fn run_with_provider(
        &self,
        of: &Common,
        step: StepContext<'_>,
        host: &mut dyn Host,
    ) -> Result<StepResult>;
    fn look(&self, of: &Common, cache: &RunCache, host: &dyn Host) -> Result<Details>;
    fn writes(&self, of: &Common, cache: &RunCache, host: &dyn Host, to: &mut Writes)
    -> Result<()>;
    fn desired_state(&self, of: &Common, files: Option<&dyn Files>, to: &mut DesiredState);
    fn edited(
        &self,
        of: &Common,
        path: &str,
        old: &[u8],
        files: Option<&dyn Files>,
    ) -> Option<Vec<u8>>;
    fn unseen(&self) -> Cow<'static, str>;
    fn creates<'a>(&'a self, of: &'a Common) -> Option<&'a str>;
    fn shown(&self, purpose: Purpose) -> Fields;
    fn secrets(&self) -> Secrets;
    fn child(&self) -> Option<&apply::Apply>;
}

impl<R: Interaction> DynReady for R {
    fn provider(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Result<&'static str> {
        cache
            .choice
            .of(R::PROVIDERS, common.provider.as_deref(), R::NAME, host)
            .map(|provider| provider.info().name)
    }

    fn run_with_provider(
        &self,
        common: &Common,
        step: StepContext<'_>,
        host: &mut dyn Host,
    ) -> Result<StepResult> {
        let asked = common.provider.as_deref();
        let provider = step.cache.choice.of(R::PROVIDERS, asked, R::NAME, host)?;
        let cx = Context {
            common,
            provider,
            options: step.options,
            cache: step.cache,
            causes: step.causes,
        };
        converge::observe_and_run(self, cx, step, host)
    }

    fn look(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Result<Details> {
        let provider = provider::choose(R::PROVIDERS, common.provider.as_deref(), host)?;
        let cx = Context {
            common,
            provider,
            options: StepOptions::default(),
            cache,
            causes: None,
        };
        Ok(self.details(&cx, &self.observe(&cx, host)?, host))
    }

    fn writes(
        &self,
        common: &Common,
        cache: &RunCache,
        host: &dyn Host,
        to: &mut Writes,
    ) -> Result<()> {
        let choose = |asked| cache.choice.of(R::PROVIDERS, asked, R::NAME, host);
        let cx = Context {
            common,
            // Fall back to another provider, so that the files of a resource without a working
            // provider are still protected.
            provider: choose(common.provider.as_deref()).or_else(|_| choose(None))?,
            options: StepOptions::default(),
            cache,
            causes: None,
        };
        Interaction::writes(self, &cx, host, to)
    }

    fn desired_state(&self, common: &Common, files: Option<&dyn Files>, to: &mut DesiredState) {
        Interaction::desired_state(self, common, files, to);
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        files: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        Interaction::edited(self, common, path, old, files)
    }

    fn unseen(&self) -> Cow<'static, str> {
        Resource::unseen(self)
    }

    fn creates<'a>(&'a self, common: &'a Common) -> Option<&'a str> {
        Interaction::creates(self, common)
    }

    fn shown(&self, purpose: Purpose) -> Fields {
        self.show(purpose)
    }

    fn secrets(&self) -> Secrets {
        Properties::secrets(self)
    }

    fn child(&self) -> Option<&apply::Apply> {
        Resource::child(self)
    }
}

impl Planned {
    /// Reads a resource. In the list style, the name is the key of the body and there may be
    /// defaults.
    ///
    /// # Errors
    /// When a property is missing or not valid.
    pub fn read(
        kind: &'static Type,
        (name, site): (Option<&Text>, Location),
        body: &Node,
        defaults: Option<&Node>,
        reading: &Reading<'_>,
    ) -> Result<Self> {
        let read = || {
            let block = Block::open(body, defaults, kind, reading)?;
            let written = [Some(body), defaults];
            let mut common = Common::read((name, site), written, kind, &block)?;
            let own = (kind.read)(&block, &mut common)?;
            Ok(Self {
                kind,
                common: Arc::new(common),
                own,
            })
        };
        let resource = reading.with_origins([Some(body), defaults], read);
        resource.map_err(|error: Error| {
            let secrets = written_secrets(kind, [Some(body), defaults]);
            // Do not redact errors about `values` or `options`: they never quote a real value, but
            // may contain an example.
            let error = match error.property() {
                Some("values" | "options") => error,
                _ => error.reworded(|text| secrets.hide(text).into_owned()),
            };
            let name = name
                .map(|name| &**name)
                .or_else(|| body.get("name")?.text());
            error.doing(match name {
                Some(name) => ["in ", &id(kind, name)].concat(),
                None => format!("in a resource of type {kind}"),
            })
        })
    }

    /// The name of the provider.
    ///
    /// # Errors
    /// As [`Ready::provider`].
    pub(crate) fn provider(&self, host: &dyn Host) -> Result<&'static str> {
        self.own.provider(&self.common, host)
    }

    /// The `type#name` id used in messages and references.
    #[must_use]
    pub fn id(&self) -> String {
        id(self.kind, &self.common.name)
    }

    /// `type#name`, or `type#alias (alias)`, as log lines show it.
    #[must_use]
    pub fn title(&self) -> String {
        let name = hide_user_info(&self.common.name);
        title(self.kind, &name, self.common.alias.as_deref())
    }

    /// Whether `reference` refers to this resource, by name or by alias.
    #[must_use]
    pub(crate) fn is(&self, reference: &Reference) -> bool {
        let Common { name, alias, .. } = &*self.common;
        let named = reference.name();
        reference.kind() == self.kind.name && (named == &**name || alias.as_deref() == Some(named))
    }

    /// Evaluates the remaining templates.
    ///
    /// # Errors
    /// When an expression fails.
    pub fn resolve(&self, env: &Env<'_>) -> Result<Ready> {
        let env = &self.common.env(env);
        let common = self.at_home(env)?;
        let own = self.own.resolve(&common, env, false)?;
        if self.kind.is_path {
            judge_wildcard(&common, env);
        }
        Ok(Ready {
            kind: self.kind,
            own,
            literal: self.own.is_literal().then(|| self.own.clone()),
            common,
        })
    }

    /// The common properties, with a leading `~user` in the resource name expanded.
    fn at_home(&self, env: &Env<'_>) -> Result<Arc<Common>> {
        let mut common = self.common.clone();
        if self.kind.is_path
            && let Some(name) = at_new_home(&common.name, env)?
        {
            Arc::make_mut(&mut common).name = name.into();
        }
        Ok(common)
    }

    /// As [`Planned::resolve`], but ahead of time. With [`World::for_paths`], no content is
    /// evaluated.
    pub(crate) fn preview(&self, world: &World, host: &dyn Host) -> Result<Ready> {
        let env = &self.common.env(&Env::new(world, host));
        let common = self.at_home(env)?;
        Ok(Ready {
            kind: self.kind,
            own: self.own.resolve(&common, env, true)?,
            literal: None,
            common,
        })
    }

    /// Like [`Ready::writes`], but for a resource whose templates have not been evaluated yet.
    pub(crate) fn writes(&self, world: &World, cache: &RunCache, host: &dyn Host) -> Writes {
        match self.preview(world, host) {
            Ok(preview) => preview.writes(cache, host),
            Err(error) => {
                let mut writes = Writes::default();
                let env = Env::new(world, host);
                // List nothing if `~user` cannot be expanded: a user who does not exist yet has no
                // files.
                if let Ok(common) = self.at_home(&env) {
                    note_failure(Err(error), self.kind, &common, &mut writes);
                }
                writes
            }
        }
    }

    /// The type-specific properties as they were read, if the resource is of type `R`.
    pub(super) fn own<R: Resource>(&self) -> Option<&R::Read> {
        (&*self.own as &dyn Any).downcast_ref()
    }

    /// See [`Interaction::entry_file`].
    pub(crate) fn entry_file(&self, cache: &RunCache, host: &dyn Host) -> Option<String> {
        self.own.entry_file(&self.common, cache, host)
    }

    /// The secrets in the properties, as far as they are known.
    #[must_use]
    pub(crate) fn secrets(&self) -> Secrets {
        self.own.secrets()
    }
}

/// `type#name`, or `type#alias (alias)`, as log lines show a resource.
pub(crate) fn title(kind: &Type, name: &str, alias: Option<&str>) -> String {
    match alias {
        Some(alias) => [kind.name, "#", alias, " (alias)"].concat(),
        None => [kind.name, "#", name].concat(),
    }
}

/// If a resource failed to list its paths, records that it may write anything below its own path.
/// The error is reported when the resource runs.
fn note_failure(listed: Result<()>, kind: &Type, common: &Common, writes: &mut Writes) {
    if listed.is_err() && kind.is_path {
        writes.add(&*common.name, Extent::Unknown);
        writes.own_unknown(common);
    }
}

/// Formats `type#name`, hiding the credentials if the name is a URL.
fn id(kind: &Type, name: &str) -> String {
    [kind.name, "#", &hide_user_info(name)].concat()
}

impl Ready {
    /// Returns the unevaluated resource, if it evaluates to the same result in any environment.
    pub(super) fn as_literal(&self) -> Option<Planned> {
        Some(Planned {
            own: self.literal.clone()?,
            kind: self.kind,
            common: self.common.clone(),
        })
    }

    /// The type-specific properties, if the resource is of type `R`.
    pub(super) fn own<R: Resource>(&self) -> Option<&R> {
        (&*self.own as &dyn Any).downcast_ref()
    }

    /// The `type#name` id used in messages and references.
    #[must_use]
    pub(crate) fn id(&self) -> String {
        id(self.kind, &self.common.name)
    }

    /// The name of the provider.
    ///
    /// # Errors
    /// When the provider is unknown or does not work on this machine.
    pub fn provider(&self, cache: &RunCache, host: &dyn Host) -> Result<&'static str> {
        self.own.provider(&self.common, cache, host)
    }

    /// The secrets in the properties.
    #[must_use]
    pub(crate) fn secrets(&self) -> Secrets {
        self.own.secrets()
    }

    /// What a dry run reports if the state cannot be read before an earlier resource has run.
    #[must_use]
    pub(crate) fn unseen(&self) -> Cow<'static, str> {
        self.own.unseen()
    }

    /// The paths that the resource writes: see [`Interaction::writes`].
    #[must_use]
    pub fn writes(&self, cache: &RunCache, host: &dyn Host) -> Writes {
        let mut writes = Writes::default();
        let listed = self.own.writes(&self.common, cache, host, &mut writes);
        note_failure(listed, self.kind, &self.common, &mut writes);
        writes
    }

    /// See [`Interaction::desired_state`].
    pub(super) fn desired_state(&self, files: Option<&dyn Files>, to: &mut DesiredState) {
        self.own.desired_state(&self.common, files, to);
    }

    /// See [`Interaction::edited`].
    pub(super) fn edited(
        &self,
        path: &str,
        old: &[u8],
        files: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        self.own.edited(&self.common, path, old, files)
    }

    /// See [`Interaction::creates`].
    pub(crate) fn creates(&self) -> Option<&str> {
        self.own.creates(&self.common)
    }

    /// The properties of an `apply`, whose manifest the engine runs.
    #[must_use]
    pub(crate) fn child(&self) -> Option<&apply::Apply> {
        self.own.child()
    }

    /// Brings the resource to the wanted state. In a dry run, reports the necessary change.
    ///
    /// # Errors
    /// When the state cannot be read or the change fails.
    pub fn take(
        &self,
        options: StepOptions,
        mut ask: Ask<'_>,
        host: &mut dyn Host,
    ) -> Result<StepResult> {
        let step = StepContext {
            shows_private: false,
            options,
            details: ask.details,
            cache: ask.cache,
            causes: None,
            deltas: &mut Deltas::default(),
            listener: &mut ask,
        };
        self.run_step(step, host)
    }

    /// As [`Ready::take`], within a run. Also notes the paths of the resource for `purge`, and
    /// warns of conflicts with earlier resources.
    pub(crate) fn run_step(
        &self,
        step: StepContext<'_>,
        host: &mut dyn Host,
    ) -> Result<StepResult> {
        let (cache, is_dry, listener) = (step.cache, step.options.noop, step.listener);
        cache.run.managed.begin_step(self, cache, host);
        let step = StepContext {
            listener: &mut *listener,
            ..step
        };
        if is_dry && step.options.diff {
            cache
                .run
                .conflicts
                .borrow_mut()
                .private_files
                .add(self, host);
        }
        let result = self.own.run_with_provider(&self.common, step, host)?;
        let (has_changed, run) = (result.would.is_some(), &cache.run);
        let conflict =
            (run.conflicts.borrow_mut()).add(self, has_changed, is_dry, &run.copied, host);
        for warning in cache
            .run
            .managed
            .take_warnings()
            .into_iter()
            .chain(conflict.map(Text::from))
        {
            listener.warn(&warning);
        }
        Ok(result)
    }

    /// Reads the state.
    ///
    /// # Errors
    /// When the state cannot be read.
    pub fn look(&self, host: &dyn Host) -> Result<Details> {
        self.own.look(&self.common, &RunCache::default(), host)
    }
}

/// Reads the state of a resource given only its type and name, using the `ensure` value that needs
/// the fewest other properties.
///
/// # Errors
/// When the type is unknown, the name is not valid or the state cannot be read.
pub fn look(kind: &str, name: &str, host: &dyn Host) -> Result<Details> {
    let kind = Type::named(kind)?;
    let of_all = kind.interaction.ensure_of_all.filter(|_| name == "*");
    let ensure = of_all.unwrap_or_else(|| kind.least());
    let look = |ensure| ready(kind, name, format!("{{ensure: {ensure}}}"), host)?.look(host);
    // Retry with `present`, since some resources, such as the user root, reject `absent`.
    look(ensure).or_else(|error| look("present").map_err(|_| error))
}

/// Builds a resource outside any manifest, from properties given as YAML text.
pub(super) fn ready(
    kind: &'static Type,
    name: &str,
    text: String,
    host: &dyn Host,
) -> Result<Ready> {
    let world = World::new(Value::Null, Value::Null, Map::new());
    let env = Env::new(&world, host);
    let source = Source::internal(text);
    let document = yaml::read(&source, &yaml::Limits::default())?;
    let reading = Reading::new(&source, env, true);
    let name = name.into();
    let name = (Some(&name), source.at(Span::point(0)));
    Planned::read(kind, name, document.root(), None, &reading)?.resolve(&env)
}

/// Collects the values of secret properties from the raw YAML of an invalid resource, so that its
/// error can be redacted.
#[cold]
fn written_secrets(kind: &Type, nodes: [Option<&Node>; 2]) -> Secrets {
    fn add(node: &Node, secrets: &mut Secrets) {
        if let Some(text) = node.text() {
            secrets.add(text);
            // Also hide the value part of a `NAME=value` variable.
            secrets.add(text.split_once('=').map_or("", |(_, value)| value));
        }
        node.items()
            .into_iter()
            .flatten()
            .for_each(|item| add(item, secrets));
        node.entries()
            .into_iter()
            .flatten()
            .for_each(|entry| add(&entry.value, secrets));
    }
    let mut secrets = Secrets::default();
    let entries = nodes
        .into_iter()
        .flatten()
        .filter_map(Node::entries)
        .flatten();
    for entry in entries.filter(|entry| kind.is_secret(&entry.key)) {
        add(&entry.value, &mut secrets);
    }
    secrets
}
