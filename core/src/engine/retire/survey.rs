//! Evaluates resources outside of their turn, to learn which things they name.
//!
//! Before the run, only the site's own files may be read, as in `precheck`, whose results are reused.
//! During the run, a survey takes the place of a step that was skipped or has not begun.

use alloc::string::String;

use crate::engine::precheck::{self, Kept};
use crate::engine::{Plan, Run, Stage, child, control, limit, slips};
use crate::render::{Env, World};
use crate::resource::retire::Table;
use crate::resource::things::Detail;
use crate::resource::{Planned, Ready};
use crate::value::{NameSet, Text};

/// What a survey has found of one resource.
pub(super) enum Seen<'a> {
    Resource {
        ready: &'a Ready,
        detail: Detail,
        /// Whether `control` and the roles around it let the resource change the machine.
        will_run: bool,
    },
    /// Of this resource, only the path is known.
    Path(&'a str),
}

/// When a survey takes place, and so what it may read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Moment {
    /// Before the run, for the entries of the record alone. Most templates are left out.
    Glance,
    /// Before the run, for all that the resources name and cover.
    Early,
    Turn,
}

pub(super) struct Survey<'a, 's> {
    stage: &'a Stage<'s>,
    moment: Moment,
    receive: &'a mut dyn FnMut(Seen<'_>),
    /// The first resource that hides others, or a path.
    pub(super) gap: Option<String>,
    /// The paths of the earlier resources that may be a role, or its data.
    paths: NameSet,
    /// The name that an earlier resource may give the machine.
    new_name: Option<Text>,
    size: usize,
}

impl<'a, 's> Survey<'a, 's> {
    pub(super) fn new(
        moment: Moment,
        stage: &'a Stage<'s>,
        receive: &'a mut dyn FnMut(Seen<'_>),
    ) -> Self {
        Self {
            stage,
            moment,
            receive,
            gap: None,
            paths: NameSet::default(),
            new_name: None,
            size: 0,
        }
    }

    /// Surveys a manifest with its roles. The nesting limit of `apply` bounds the recursion.
    pub(super) fn manifest(&mut self, plan: &Plan, run: &Run, will_run: bool) {
        self.size += plan.resources.len();
        let all = plan.kept.borrow();
        let is_valid = self.moment != Moment::Turn && precheck::is_valid(plan, self.stage);
        for (index, resource) in plan.resources.iter().enumerate() {
            let kept = all.get(index).and_then(Option::as_ref);
            self.resource(resource, kept.filter(|_| is_valid), plan, run, will_run);
        }
    }

    pub(super) fn resource(
        &mut self,
        resource: &Planned,
        kept: Option<&Kept>,
        plan: &Plan,
        run: &Run,
        will_run: bool,
    ) {
        let (kind, name) = (resource.kind, &resource.common.name);
        let is_certain = match kept {
            Some(_) => true,
            None => match self.control(resource, &plan.world) {
                Some(false) => return,
                Some(true) => true,
                None => false,
            },
        };
        let will_run = will_run && is_certain;
        if kind.interaction.renames {
            self.new_name = Some(name.clone());
        }
        if self.moment == Moment::Early && kind.is_path && kind.name != "apply" && is_document(name)
        {
            self.paths.insert(name.clone());
        }
        let is_known = match kept.and_then(|kept| kept.ready.as_ref()) {
            _ if kind.name == "apply" => self.role(resource, kept, plan, run, will_run),
            Some(ready) => self.found(ready, Detail::All, will_run),
            None => match self.evaluate(resource, &plan.world) {
                Some((ready, detail)) => self.found(&ready, detail, will_run),
                None if kind.is_path => {
                    (self.receive)(Seen::Path(name));
                    true
                }
                None => false,
            },
        };
        if !is_known && self.gap.is_none() {
            self.gap = Some(resource.without(&self.stage.session.private).id());
        }
    }

    fn found(&mut self, ready: &Ready, detail: Detail, will_run: bool) -> bool {
        (self.receive)(Seen::Resource {
            ready,
            detail,
            will_run,
        });
        true
    }

    /// What `control` says, unless the state of the machine or the environment may change that.
    fn control(&self, resource: &Planned, world: &World) -> Option<bool> {
        let (env, reads) = (Env::new(world, &*self.stage.host), &world.slips.reads);
        let before = reads.of_environ();
        let control = (world.early).during(|| control::is_managed(&resource.common, &env));
        let is_of_environ = reads.of_environ() != before
            || (resource.common.entry.as_ref()).is_some_and(|entry| entry.is_of_environ);
        let is_settled = !control.has_looked && !is_of_environ;
        (control.result.ok()).filter(|is_managed| *is_managed || is_settled)
    }

    /// Evaluates as much of a resource as the site's own files allow.
    fn evaluate(&self, resource: &Planned, world: &World) -> Option<(Ready, Detail)> {
        let (host, env) = (&*self.stage.host, Env::new(world, &*self.stage.host));
        let names = match self.moment {
            Moment::Turn => self.stage.session.cache.new_names(host),
            Moment::Glance | Moment::Early => self.new_name.clone().map(|it| [it.clone(), it]),
        };
        let needs_evaluation = Table::named(resource.kind.name).needs_evaluation;
        let is_needed = self.moment != Moment::Glance || needs_evaluation(&resource.common);
        let resolve = || env.observe(|| slips::resolve_renamed(resource, names, &env).0);
        let whole = is_needed.then(|| world.early.during(resolve).result.ok());
        let ready = whole.flatten().map(|it| (it, Detail::All)).or_else(|| {
            let preview = || env.observe(|| resource.preview(&world.for_paths(), host));
            Some((self.limited(world, preview).result.ok()?, Detail::Preview))
        });
        world.clear_warnings();
        ready
    }

    /// Surveys the manifest of an `apply`. Returns false if it cannot be read, or not yet.
    fn role(
        &mut self,
        apply: &Planned,
        kept: Option<&Kept>,
        parent: &Plan,
        run: &Run,
        will_run: bool,
    ) -> bool {
        let read;
        let (plan, child) = match kept.and_then(|kept| kept.child.as_deref()) {
            Some(kept) => kept,
            None => match self.read_role(apply, parent, run, will_run) {
                Some(role) => {
                    read = role;
                    &read
                }
                None => return false,
            },
        };
        let layers = plan.world.shared.iter().flat_map(|shared| &shared.layers);
        let data = layers.filter_map(|layer| layer.path.as_deref());
        let mut files = data.chain(child.chain.last().map(|identity| &**identity));
        if files.any(|file| self.paths.contains(file)) {
            return false;
        }
        self.manifest(plan, child, will_run && child.mode == run.mode);
        true
    }

    fn read_role(
        &self,
        apply: &Planned,
        parent: &Plan,
        run: &Run,
        will_run: bool,
    ) -> Option<(Plan, Run)> {
        let (name, world, host) = (&apply.common.name, &parent.world, &*self.stage.host);
        let env = Env::new(world, host);
        let is_readable = match self.moment {
            Moment::Turn => !child::is_pipe(name, &env, host),
            Moment::Glance | Moment::Early => precheck::is_of_site(name, &env, host),
        };
        if !is_readable || self.size > limit::MOST {
            return None;
        }
        let questions = world.early.questions();
        let read = || env.observe(|| child::read_ahead(apply, !will_run, &env, run, self.stage));
        let role = self.limited(world, read).result.ok();
        world.clear_warnings();
        role.filter(|_| world.early.questions() == questions)
    }

    /// Runs an evaluation, which before the run must not ask the machine.
    fn limited<T>(&self, world: &World, evaluate: impl FnOnce() -> T) -> T {
        match self.moment {
            Moment::Turn => evaluate(),
            Moment::Glance | Moment::Early => world.early.during(evaluate),
        }
    }
}

fn is_document(path: &str) -> bool {
    [".yaml", ".yml", ".json"]
        .iter()
        .any(|end| path.ends_with(end))
}
