//! Collects the things of one revision during its check, for `--since`.
//!
//! A check skips a resource that needs a missing secret. Its things must be known all the same, so
//! such a resource is read again without its values.

use alloc::format;
use alloc::rc::Rc;
use alloc::vec::Vec;

use super::fault::{Fault, without_slips};
use super::{Check, Load, Walk};
use crate::engine::retire::Scope;
use crate::engine::{Run, Session, control, each, limit};
use crate::host::Host;
use crate::manifest::Item;
use crate::parts::ForRetire;
use crate::render::{Env, Target, has_expression};
use crate::resource::property::read::Reading;
use crate::resource::things::{Detail, Things, has_things, outline};
use crate::resource::{Common, Planned, Ready, Type};
use crate::span::{Location, Source};

/// Follows a check. The check knows only this trait, so a build without `--since` lacks the rest.
pub(super) trait Listener {
    /// Whether the check must look for resources that undo each other.
    fn needs_conflicts(&self) -> bool;
    /// Forgets everything, since the check starts again.
    fn restart(&mut self);
    /// Called for each resource that may run. `ready` is `None` if it could not be evaluated.
    fn resource(&mut self, resource: &Planned, ready: Option<&Ready>, cx: &Context<'_>);
    /// Called for each resource that its `control` skips.
    fn skipped(&mut self, resource: &Common, cx: &Context<'_>);
    /// Called after the resources of an item. `is_read` says whether all of them were read.
    fn item(&mut self, item: &Item, is_read: bool, source: &Source, cx: &Context<'_>);
}

/// Follows a check without `--since`. If `None` were passed instead, the optimiser would put the
/// vtable of [`Lister`] into its unused half, and every build would link that code.
pub(super) struct NoListener;

impl Listener for NoListener {
    fn needs_conflicts(&self) -> bool {
        true
    }
    fn restart(&mut self) {}
    fn resource(&mut self, _: &Planned, _: Option<&Ready>, _: &Context<'_>) {}
    fn skipped(&mut self, _: &Common, _: &Context<'_>) {}
    fn item(&mut self, _: &Item, _: bool, _: &Source, _: &Context<'_>) {}
}

/// Where a [`Listener`] evaluates a resource.
pub(super) struct Context<'a> {
    env: Env<'a>,
    run: &'a Run,
    target: &'a Rc<Target>,
    host: &'a dyn Host,
    load: &'a Load<'a>,
}

/// Collects the things of one revision.
#[derive(Default)]
pub(super) struct Lister {
    /// Whether this is the old revision, whose findings are not shown.
    is_old: bool,
    things: Things,
    /// For the old revision: what a run of the new one retires.
    scope: ForRetire<Scope>,
    /// Whether a resource of the current item could not be listed.
    has_gap: bool,
    /// The number of resources that were read again as outlines.
    outlined: usize,
    is_incomplete: bool,
    /// The first resource of the old revision that is skipped for facts that are only a sample.
    pub(super) skipped: Option<Location>,
}

impl Listener for Lister {
    fn needs_conflicts(&self) -> bool {
        !self.is_old
    }

    fn restart(&mut self) {
        *self = Self::new(self.is_old, core::mem::take(&mut self.scope));
    }

    fn resource(&mut self, resource: &Planned, ready: Option<&Ready>, cx: &Context<'_>) {
        match ready {
            _ if cx.changes_nothing() => {}
            Some(ready) => self.add(ready, Detail::All, cx.host),
            None => {
                match resource.preview(&cx.env.world().for_paths(), cx.host) {
                    Ok(preview) => self.add(&preview, Detail::Preview, cx.host),
                    Err(_) => self.has_gap = true,
                }
                self.is_incomplete |= resource.kind.name == "apply";
            }
        }
    }

    fn skipped(&mut self, resource: &Common, cx: &Context<'_>) {
        let Some(control) = &resource.control else {
            return;
        };
        let mut conditions = control.when.iter().chain(&control.unless);
        if self.is_old
            && cx.target.has_sample_facts
            && conditions.any(|test| test.expression.to_ascii_lowercase().contains("facts"))
        {
            self.skipped.get_or_insert_with(|| resource.site.clone());
        }
    }

    fn item(&mut self, item: &Item, is_read: bool, source: &Source, cx: &Context<'_>) {
        let has_gap = core::mem::take(&mut self.has_gap);
        if (is_read && !has_gap) || self.is_incomplete || cx.changes_nothing() {
            return;
        }
        match Type::from_name(&item.kind) {
            Some(kind) if has_things(kind) => self.add_outline(item, source, cx),
            Some(kind) if kind.name == "apply" => self.add_role(item, source, cx),
            Some(_) => {}
            None => self.is_incomplete = true,
        }
    }
}

impl Lister {
    pub(super) fn new(is_old: bool, scope: ForRetire<Scope>) -> Self {
        Self {
            is_old,
            scope,
            ..Self::default()
        }
    }

    fn add(&mut self, resource: &Ready, detail: Detail, host: &dyn Host) {
        self.things.add(resource, detail, host);
        if let Some(scope) = self.scope.get() {
            scope.set_endings(resource, &mut self.things);
        }
    }

    /// The things, unless some resources are unknown.
    pub(super) fn finish(self) -> Option<Things> {
        (!self.is_incomplete).then_some(self.things)
    }

    /// Lists the child of an `apply` that could not be read, by a check whose findings are dropped.
    fn add_role(&mut self, item: &Item, source: &Source, cx: &Context<'_>) {
        let all = self.read(item, Detail::Preview, source, cx);
        let (mut check, session) = (Check::default(), Session::default());
        let mut walk = Walk {
            target: cx.target.clone(),
            size: self.outlined,
            listener: Some(self),
            ..Walk::new(&mut check, Target::default(), &session, (cx.host, cx.load))
        };
        for apply in all.iter().flatten() {
            walk.resource(apply, &cx.env, cx.run);
        }
        let (is_whole, size) = (walk.is_whole(), walk.size);
        self.outlined = self.outlined.max(size);
        self.is_incomplete |= all.is_err() || !is_whole;
        cx.env.world().clear_warnings();
    }

    /// Lists an item that could not be evaluated, with as few of its properties left out as
    /// possible. As a last resort, only its name is known.
    fn add_outline(&mut self, item: &Item, source: &Source, cx: &Context<'_>) {
        let mut needs_target = false;
        for detail in [Detail::Preview, Detail::WithoutKeys] {
            let all = self.read(item, detail, source, cx);
            let previews = all.and_then(|all| cx.previews(&all));
            // The check reports the warnings of the item by itself.
            cx.env.world().clear_warnings();
            match previews {
                Ok(previews) => {
                    for preview in &previews {
                        self.add(preview, detail, cx.host);
                    }
                    return;
                }
                Err(fault) => needs_target = fault.is_open,
            }
            if !needs_target {
                break;
            }
        }
        let name = item.name.as_deref();
        match name.or_else(|| item.body.get("name")?.text()) {
            Some(name) if needs_target && matches!(has_expression(name), Ok(false)) => {
                let name = cx.env.at_home(name).unwrap_or_else(|| name.into());
                let id = format!("{}#{name}", item.kind);
                self.things.add_unread(id, source.at(item.span));
            }
            _ => self.is_incomplete = true,
        }
    }

    /// Reads the resources of the outline of an item.
    fn read(
        &mut self,
        item: &Item,
        detail: Detail,
        source: &Source,
        cx: &Context<'_>,
    ) -> Result<Vec<Planned>, Fault> {
        let items = [outline(item, detail, &|template| cx.is_unknown(template))];
        let (reading, mut all) = (Reading::new(source, cx.env, false), Vec::new());
        let mut reader = each::Reader::new(&items, &reading);
        let read = cx
            .env
            .observe(|| reader.read(0, &mut all).map_err(each::Refusal::into_error));
        self.outlined += all.len();
        self.is_incomplete |= self.outlined > limit::MOST;
        without_slips(read).map(|()| all)
    }
}

impl Context<'_> {
    /// Evaluates the resources that may run, without their content.
    fn previews(&self, all: &[Planned]) -> Result<Vec<Ready>, Fault> {
        let (world, mut previews) = (self.env.world().for_paths(), Vec::new());
        for resource in all {
            if !control::is_managed(&resource.common, &self.env).is_false() {
                let preview = self.env.observe(|| resource.preview(&world, self.host));
                previews.push(without_slips(preview)?);
            }
        }
        Ok(previews)
    }

    /// Whether a template fails, and names data that only the target has.
    fn is_unknown(&self, template: &str) -> bool {
        self.env.names_unknown_data(template)
            && match self.env.whole(template) {
                Ok(None) => self.env.strict_text(template).is_err(),
                whole => whole.is_err(),
            }
    }

    /// Whether the manifest is a child with `noop` or `health_check_only`.
    fn changes_nothing(&self) -> bool {
        self.run.mode.noop || self.run.mode.health_only
    }
}

impl Walk<'_> {
    /// Whether all manifests were read.
    pub(super) fn is_whole(&self) -> bool {
        !self.earlier.is_incomplete && self.size <= limit::MOST
    }

    /// Calls the listener, if there is one.
    pub(super) fn tell(
        &mut self,
        env: &Env<'_>,
        run: &Run,
        call: impl FnOnce(&mut dyn Listener, &Context<'_>),
    ) {
        if let Some(listener) = &mut self.listener {
            let cx = Context {
                env: *env,
                run,
                target: &self.target,
                host: self.host,
                load: self.load,
            };
            call(*listener, &cx);
        }
    }
}
