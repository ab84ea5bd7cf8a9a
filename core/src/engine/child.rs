//! Reads the child manifest of an `apply` resource. The module `nested` runs it.
//!
//! The child gets its own [`Run`], derived from that of its parent. It can have more restrictions
//! than the parent, never fewer. The child's own data is overridden by the `data` property of the
//! `apply`, and then by the run's external data. Of the parent's data, only
//! `shared_data` is inherited.
//!
//! The run and all that read ahead of it use [`Child`], so they see the same resources. The check
//! calls the single steps, since it goes on after a mistake. A local child is read again once
//! the run has changed anything.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Loaded, Mode, Plan, Run, Stage};
use crate::error::{Error, Kind, Result};
use crate::hiera::Resolved;
use crate::host::{FileKind, Host};
use crate::manifest::{
    Call, Document, Given, GivenLists, Inputs, Manifest, Resources, is_all_data,
};
use crate::render::{Env, World};
use crate::resource::apply::{Apply, Lists};
use crate::resource::system::sweep::may_have_packages;
use crate::resource::{Common, Planned, Ready, Type};
use crate::span::Span;
use crate::text::address::{has_scheme, local_path};
use crate::text::folder::Folder;
use crate::text::secret::hide_credentials;
use crate::text::sha256;
use crate::value::Text;
use crate::yaml::{Entry, Node};

/// A child manifest that is parsed, but not evaluated yet.
pub(super) struct Child<'a> {
    /// The common properties of the `apply`.
    pub(super) common: &'a Common,
    pub(super) wanted: &'a Apply,
    pub(super) call: Call<'a>,
    pub(super) loaded: Loaded,
    pub(super) document: Document,
    /// The child's own settings.
    pub(super) run: Run,
}

/// Loads a manifest, given a directory and a path relative to it.
pub(super) type Load<'a> = dyn Fn(&str, &str) -> Result<Loaded> + 'a;

impl<'a> Child<'a> {
    /// Loads and parses the manifest of `apply`. A manifest that a sweep has fetched is reused.
    pub(super) fn read(
        apply: &'a Ready,
        parent: &'a World,
        run: &Run,
        stage: &Stage<'_>,
    ) -> Result<Self> {
        let common = &*apply.common;
        let wanted = apply
            .child()
            .ok_or_else(|| Error::invalid("the resource is not of type `apply`"))?;
        let load = |directory: &str, name: &str| match stage.session.read_ahead.fetched.get(name) {
            Some(loaded) => Ok(loaded.clone()),
            None => (stage.load)(directory, name),
        };
        let (loaded, run) = open(&common.name, wanted, parent, run, &load)?;
        let document = Document::read(&loaded.source, run.unknown)?;
        document.require_role()?;
        Ok(Self {
            common,
            wanted,
            call: call(common, wanted, parent),
            loaded,
            document,
            run,
        })
    }

    /// The slips about keys in `data` that this child does not know.
    pub(super) fn unknown_keys(&self, host: &dyn Host) -> Vec<Error> {
        unknown_keys(self.common, self.wanted, &self.document, &self.loaded, host)
    }

    /// Resolves the data and reads all resources. `enforce` checks the data against its rules.
    pub(super) fn plan(
        self,
        enforce: &mut dyn FnMut(&Resolved) -> Result<()>,
        stage: &Stage<'_>,
    ) -> Result<(Plan, Run)> {
        let (call, host) = (Some(&self.call), &*stage.host);
        let inputs = inputs(&self.loaded, &self.run, Some(self.wanted), host);
        let manifest = Manifest::resolve_with(self.document, &inputs, call, None, enforce)?;
        let plan = Plan::of(manifest, &self.run, host)?;
        require_allowed(&self.common.name, self.wanted, &plan.resources)?;
        Ok((plan, self.run))
    }
}

/// Reads a child manifest before the run reaches it. A child that `is_skipped` need not have its
/// parameters.
pub(super) fn read_ahead(
    apply: &Planned,
    is_skipped: bool,
    env: &Env<'_>,
    run: &Run,
    stage: &Stage<'_>,
) -> Result<(Plan, Run)> {
    let apply = apply.resolve(env)?;
    let enforce = &mut |own: &Resolved| if is_skipped { Ok(()) } else { own.enforce() };
    let (mut plan, run) = Child::read(&apply, env.world(), run, stage)?.plan(enforce, stage)?;
    plan.match_references(stage.session, &*stage.host);
    Ok((plan, run))
}

/// Whether the text of a child manifest shows that neither it nor a further child has a package.
pub(super) fn has_no_packages(
    apply: &Planned,
    env: &Env<'_>,
    run: &Run,
    stage: &Stage<'_>,
) -> bool {
    let read = |apply| {
        Ok(Child::read(&apply, env.world(), run, stage)?
            .document
            .resources)
    };
    let Ok(Resources::Inline(items)) = apply.resolve(env).and_then(read) else {
        return false;
    };
    !items.list.iter().any(|item| may_have_packages(&item.kind))
}

/// Whether the child manifest `name`, which has failed with `error`, would fail on any machine and
/// with any data: its YAML, a type or a property is invalid.
pub(super) fn is_mistyped(
    name: &str,
    error: &Error,
    env: &Env<'_>,
    run: &Run,
    stage: &Stage<'_>,
) -> bool {
    let Ok(Loaded { source, .. }) = (stage.load)(env.world().directory(), name) else {
        return false;
    };
    let read = Document::read(&source, run.unknown);
    let items = match read.and_then(|own| own.require_resources().map(|()| own.resources)) {
        Ok(Resources::Inline(items)) => items.list,
        Ok(Resources::Jet { .. }) => return false,
        Err(_) => return true,
    };
    if items
        .iter()
        .any(|item| Type::from_name(&item.kind).is_none())
    {
        return true;
    }
    if !matches!(error.kind(), Kind::Invalid(_)) {
        return error.is_in_code();
    }
    let mut sites = error.sites().iter();
    let site = sites.find(|site| site.source.name() == source.name());
    let Some(place) = site.map(|site| site.span) else {
        return false;
    };
    // A path with `~` needs an account.
    let is_literal = |span: Span| {
        !["{{", "${", "~"]
            .iter()
            .any(|mark| span.of(source.text()).contains(mark))
    };
    items.iter().any(|item| {
        let mut maps = [&item.body].into_iter().chain(&item.defaults);
        let is_here = |map: &Node| (map.span.start..=map.span.end).contains(&place.start);
        if place != item.span && !maps.clone().any(is_here) {
            false
        } else if error.lacks_ensure() {
            maps.all(|map| map.get("ensure").is_none())
        } else {
            // An error about the whole resource may come from its name or any property.
            let is_general = place == item.span || place == item.body.span;
            let mut parts = maps.clone().map(|map| map.span).chain([item.span]);
            if is_general {
                parts.all(is_literal)
            } else {
                // A property may also need one that is computed, as in "`mkfs` needs a `device`".
                let is_needed = |entry: &&Entry| error.needs(&entry.key);
                let entries = maps.flat_map(|map| map.entries().unwrap_or_default());
                is_literal(place)
                    && entries
                        .filter(is_needed)
                        .all(|entry| is_literal(entry.value.span))
            }
        }
    })
}

/// Loads a child manifest, and derives its settings.
pub(super) fn open(
    name: &str,
    wanted: &Apply,
    parent: &World,
    run: &Run,
    load: &Load<'_>,
) -> Result<(Loaded, Run)> {
    let asked = Mode {
        noop: wanted.noop,
        health_only: wanted.health_check_only,
        ..Mode::default()
    };
    if asked.is_contradictory() {
        return Err(Error::invalid(
            "`noop` and `health_check_only` cannot be used together",
        ));
    }
    if run.chain.len() >= Run::DEPTH {
        return Err(Error::limit(format!(
            "apply is nested more than {} levels deep: {}",
            Run::DEPTH,
            chain(&run.chain, name)
        )));
    }
    if !has_scheme(name) {
        parent.folder().find(name)?;
    }
    // Record the child's path as a local file, so that a dry run can tell whether an earlier
    // resource would create it.
    parent.locate(name);
    let loaded = load(parent.directory(), name)?;
    if run.chain.iter().any(|known| **known == *loaded.identity) {
        return Err(Error::invalid(format!(
            "apply loops: {}",
            chain(&run.chain, &loaded.identity)
        )));
    }
    if let Some(checksum) = &wanted.checksum {
        let digest = loaded
            .digest
            .clone()
            .unwrap_or_else(|| sha256(loaded.source.text().as_bytes()));
        if !checksum.eq_ignore_ascii_case(&digest) {
            return Err(Error::invalid(format!(
                "the checksum of {name} is {digest}, expected {checksum}"
            )));
        }
    }
    let child = Run {
        mode: run.mode.strengthen(asked),
        chain: run
            .chain
            .iter()
            .cloned()
            .chain([loaded.identity.as_str().into()])
            .collect(),
        within: Some(Text::from(&*hide_credentials(name))),
        ..run.clone()
    };
    Ok((loaded, child))
}

/// Collects the facts, data and other inputs for resolving the manifest `loaded`. For a child
/// manifest, `wanted` is the `apply` resource that starts it.
pub(super) fn inputs<'a>(
    loaded: &'a Loaded,
    run: &'a Run,
    wanted: Option<&'a Apply>,
    host: &'a dyn Host,
) -> Inputs<'a> {
    Inputs {
        facts: &run.facts,
        environ: &run.environ,
        directory: &loaded.directory,
        unpacked: loaded.unpacked,
        given: wanted.and_then(|wanted| wanted.data.as_ref()),
        overlay: run.overlay.as_deref(),
        host,
    }
}

/// Warns of the keys in `data` that the child manifest does not know.
pub(super) fn unknown_keys(
    common: &Common,
    wanted: &Apply,
    child: &Document,
    loaded: &Loaded,
    host: &dyn Host,
) -> Vec<Error> {
    let Some(data) = &wanted.data else {
        return Vec::new();
    };
    // All data of the caller is meant for many roles, so similar keys are no sign of a slip.
    if is_all_data(common.node("data")) {
        return Vec::new();
    }
    let given = Given {
        child: &hide_credentials(&common.name),
        data,
        written: common.written("data"),
        site: common.place("data"),
    };
    let folder = Folder::new(&loaded.directory, loaded.unpacked);
    given.unknown_keys(child, &folder, host)
}

pub(super) fn call<'a>(common: &'a Common, wanted: &Apply, caller: &'a World) -> Call<'a> {
    let lists = match wanted.lists {
        Some(Lists::Join) => GivenLists::Join,
        Some(Lists::Replace) => GivenLists::Replace,
        None => GivenLists::Unsaid,
    };
    Call {
        lists,
        site: &common.site,
        written: common.typed("data"),
        flaws: common.passed.as_deref(),
        allowed: common.allowed,
        caller,
    }
}

/// Refuses an `apply` among the resources of a child manifest, if `allow_apply` is false.
pub(super) fn require_allowed(name: &str, wanted: &Apply, all: &[Planned]) -> Result<()> {
    let grandchild = all.iter().find(|resource| resource.kind.name == "apply");
    match grandchild.filter(|_| !wanted.allow_apply) {
        Some(grandchild) => Err(Error::invalid(format!(
            "apply resources are denied by allow_apply: false, but {name} has {}",
            grandchild.id()
        ))),
        None => Ok(()),
    }
}

fn chain(known: &[Text], next: &str) -> String {
    let names: Vec<&str> = known.iter().map(|name| &**name).chain([next]).collect();
    names.join(" → ")
}

/// Whether the manifest `name` is standard input or a special file such as a FIFO, and so can be
/// read only once.
pub(super) fn is_pipe(name: &str, env: &Env<'_>, host: &dyn Host) -> bool {
    name == "-" || matches!(file_kind(name, env, host), Ok(Some(FileKind::Special(_))))
}

/// Returns the file type of the local path that an `apply` names. For a directory, returns the type
/// of its `manifest.yaml`.
pub(super) fn file_kind(name: &str, env: &Env<'_>, host: &dyn Host) -> Result<Option<FileKind>> {
    let Some(path) = local_path(name)?.map(|path| env.locate(&path)) else {
        return Ok(None);
    };
    let kind = |path: &str| Ok(host.stat_target(path)?.map(|it| it.kind));
    match kind(&path)? {
        Some(FileKind::Directory) => kind(&[&path, "/manifest.yaml"].concat()),
        other => Ok(other),
    }
}
