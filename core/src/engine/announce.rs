//! Registers the resources of a manifest before they run, so that `purge` keeps their files and
//! sections, and an upgrade respects their packages.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::control::{is_managed, resolve_if_managed};
use super::{Plan, Run, Stage, nested};
use crate::error::Result;
use crate::hiera::Resolved;
use crate::host::{FileKind, Host};
use crate::manifest::{self, Document};
use crate::render::Env;
use crate::resource::system::managed::{Child, Manifest};
use crate::resource::{Known, Planned, Ready};
use crate::text::address::{NO_DIRECTORY, has_scheme};

/// Adds the resources of a manifest whose paths are to exist.
pub(super) fn paths(plan: &Plan, run: &Run, stage: &Stage<'_>) {
    let known = &stage.session.known;
    if run.within.is_none() {
        known.managed.clear();
        known.sections.clear();
        known.forget_children();
        known.conflicts.take();
    }
    if let Some(directory) = plan.world.unpacked() {
        known.managed.add_unpacked(directory);
    }
    let route = known.managed.route.borrow().clone();
    let parents = known.managed.begin(
        wanted(plan, route, known, &*stage.host),
        Known::needs_children(&plan.resources),
    );
    // The children of an outer manifest are not inside of this one.
    let run = || Run {
        chain: Vec::new(),
        ..run.clone()
    };
    for parent in parents {
        foresee_children(&parent, &run(), stage);
    }
}

/// The resources whose paths are to exist. Also adds the sections that the manifest names.
fn wanted(plan: &Plan, route: String, known: &Known, host: &dyn Host) -> Manifest {
    let env = plan.env(host);
    // A `control` that cannot be evaluated yet may be true when its turn comes.
    let is_wanted = |resource: &&Planned| {
        let common = &resource.common;
        let is_absent = &*common.ensure == "absent";
        if is_absent && resource.kind.name != "uci" || !is_managed(common, &env).unwrap_or(true) {
            return false;
        }
        known.sections.add(resource);
        !is_absent
    };
    Manifest {
        route,
        world: plan.world.for_paths(),
        resources: plan.resources.iter().filter(is_wanted).cloned().collect(),
    }
}

/// Reads the child manifests before their turn, since an `apply` has the files of its children.
fn foresee_children(parent: &Manifest, run: &Run, stage: &Stage<'_>) {
    let (known, host) = (&stage.session.known, &*stage.host);
    let managed = &known.managed;
    let env = Env::new(&parent.world, host);
    for resource in parent.resources.iter().filter(|it| it.kind.name == "apply") {
        // The turn of the `apply` reports an error.
        let child = resource
            .resolve(&env)
            .and_then(|it| read_child(&it, &env, run, stage));
        // An earlier resource may bring a manifest that is missing.
        let is_missing = || matches!(stat(&env.locate(&resource.common.name), host), Ok(None));
        let apply = Child::new(&parent.route, &resource.id(), &resource.common);
        if child.is_err() && !is_missing() {
            managed.set_readable(&apply, false);
        }
        known
            .sections
            .foresee_child(&apply, matches!(child, Ok(Some(_))));
        if let Ok(Some((plan, run))) = child {
            let env = plan.env(host);
            known.foresee_child(&plan.resources, &|it| resolve_if_managed(it, &env));
            let child = Rc::new(wanted(&plan, apply.route, known, host));
            managed.foresee(child.clone());
            foresee_children(&child, &run, stage);
        }
    }
}

/// The kind of the file that an `apply` names, or of the manifest in its folder.
fn stat(path: &str, host: &dyn Host) -> Result<Option<FileKind>> {
    let kind = |path: &str| Ok(host.stat_target(path)?.map(|it| it.kind));
    match kind(path)? {
        Some(FileKind::Directory) => kind(&[path, "/manifest.yaml"].concat()),
        other => Ok(other),
    }
}

/// `None` for a manifest that must be read only once: from a server, or from a pipe.
fn read_child(
    resource: &Ready,
    env: &Env<'_>,
    run: &Run,
    stage: &Stage<'_>,
) -> Result<Option<(Plan, Run)>> {
    let (name, host) = (&*resource.common.name, &*stage.host);
    let path = env.locate(name);
    let is_local = !has_scheme(name) && name != "-" && !path.starts_with(NO_DIRECTORY);
    let Some(child) = resource.child().filter(|_| is_local) else {
        return Ok(None);
    };
    if stat(&path, host)?.is_some_and(|kind| matches!(kind, FileKind::Special(_))) {
        return Ok(None);
    }
    stage.session.known.managed.keep(&path, host);
    let (loaded, run) = nested::open(name, child, env.world(), run, stage.load)?;
    let document = Document::read(&loaded.source, run.unknown)?;
    let inputs = nested::inputs(&loaded, &run, Some(child), host);
    let (lists, enforce) = (nested::lists(child), &mut Resolved::enforce);
    let manifest = manifest::Manifest::resolve_with(document, &inputs, lists, None, enforce)?;
    Ok(Some((Plan::of(manifest, &run, host, stage.session)?, run)))
}
