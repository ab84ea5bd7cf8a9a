//! Detects an expression that gives no key, as when `--hiera` is forgotten, and a missing
//! `authorized_keys`. With `only_keys`, both would remove every key of the account.
//!
//! That is harmless if another resource of the run gives a key, so the guards of `lockout` and
//! `new_home` also search those resources here.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use super::key::Key;
use super::key_file::KeyFile;
use super::{State, User};
use crate::host::Host;
use crate::resource::system::manifests::{Manifest, Manifests, is_seed};
use crate::resource::system::text_file;
use crate::resource::{Common, Context, Planned, Ready, RunCache};
use crate::text::lines;

impl User {
    /// A warning if an expression or a missing list takes the account's last key away.
    pub(super) fn last_key_warning(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        host: &dyn Host,
    ) -> Option<String> {
        let has_old_key = || seen.key_files.iter().any(|file| has_key(&file.path, host));
        if !self.drops_keys(cx.common) || !has_old_key() {
            return None;
        }
        let (fault, remedy) = match cx.common.node("authorized_keys") {
            Some(_) => ("gives no key", "check the data"),
            None => ("is missing", "list the keys"),
        };
        Some(format!(
            "`authorized_keys` {fault}, so `only_keys` removes the last key of {}: {remedy}, or \
             write `authorized_keys: []`",
            cx.common.name
        ))
    }

    /// Whether `only_keys` has no keys, although the author has not written `[]`.
    pub(super) fn drops_keys(&self, common: &Common) -> bool {
        self.only_keys && !has_empty_key_list(common) && !self.has_keys()
    }
}

/// Whether `authorized_keys` is a literal `[]`, by which the author asks for no keys.
pub(crate) fn has_empty_key_list(common: &Common) -> bool {
    let written = common.node("authorized_keys");
    written.is_some_and(|list| !list.is_result() && list.items().is_some_and(<[_]>::is_empty))
}

/// Where a resource is, seen from the current one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Earlier,
    Later,
}

/// Whether a resource that runs on one side of the current one passes `test`.
pub(super) fn any_on(
    side: Side,
    cx: &Context<'_, User>,
    host: &dyn Host,
    test: &dyn Fn(&Ready) -> bool,
) -> bool {
    let manifests = cx.cache.run.manifests.borrow();
    let has_one = |manifest: &Manifest, resources: &[Planned]| {
        resources.iter().any(|resource| {
            // An earlier seed is judged by the file that it has left.
            let counts =
                manifest.will_run(resource) || (side == Side::Earlier && is_seed(resource));
            counts && (resource.preview(&manifest.world, host)).is_ok_and(|ready| test(&ready))
        })
    };
    let in_begun = manifests.begun.iter().any(|manifest| {
        let resources = resources_on(side, manifest, &manifests, cx.common);
        has_one(manifest, resources)
    });
    let in_later_role = || (manifests.ahead()).any(|role| has_one(role, &role.resources));
    in_begun || (side == Side::Later && in_later_role())
}

/// The resources of a begun `manifest` on one side of the `current` resource. An enclosing manifest
/// is divided at the `apply` that leads to that resource.
fn resources_on<'m>(
    side: Side,
    manifest: &'m Manifest,
    all: &Manifests,
    current: &Common,
) -> &'m [Planned] {
    let is_running =
        |index| (all.running.iter()).any(|role| role.place == manifest.place_of(index));
    let caller = manifest
        .applies
        .iter()
        .find(|(index, _)| is_running(*index));
    let divides = |Planned { common, .. }: &Planned| match caller {
        Some((_, apply)) => Arc::ptr_eq(common, &apply.common),
        None => common.name == current.name && common.site.span == current.site.span,
    };
    let mut parts = manifest.resources.splitn(2, divides);
    let earlier = parts.next().unwrap_or_default();
    match side {
        Side::Earlier => earlier,
        Side::Later => parts.next().unwrap_or_default(),
    }
}

/// Whether a later resource is going to give any account a key.
pub(super) fn will_give_key(resource: &Ready, cache: &RunCache, host: &dyn Host) -> bool {
    let is_set = |key| resource.common.node(key).is_some();
    let has_key = match resource.own::<User>() {
        Some(user) => user.has_keys(),
        // A `file` that sets only the mode or owner gives none.
        None => ["content", "source", "line", "target"]
            .into_iter()
            .any(is_set),
    };
    has_key && !is_absent(resource) && resource.writes(cache, host).files().any(is_key_file)
}

/// Whether a resource has put a key into a file that is not `emptied`, or would in a real run.
pub(super) fn gives_key(
    resource: &Ready,
    emptied: &[KeyFile],
    cx: &Context<'_, User>,
    host: &dyn Host,
) -> bool {
    // The current resource is about to remove the keys that its own account got earlier.
    let gives_none = |user: &User| !user.has_keys() || resource.common.name == cx.common.name;
    if is_absent(resource) || resource.own().is_some_and(gives_none) {
        return false;
    }
    resource.writes(cx.cache, host).files().any(|path| {
        let stays = emptied.iter().all(|file| file.path != path);
        // A dry run has not written the file, so it trusts the resource.
        is_key_file(path) && stays && (cx.options.noop || has_key(path, host))
    })
}

fn is_absent(resource: &Ready) -> bool {
    &*resource.common.ensure == "absent"
}

fn is_key_file(path: &str) -> bool {
    path.contains("/authorized_keys")
}

/// Whether the file has a key that is not damaged.
pub(super) fn has_key(path: &str, host: &dyn Host) -> bool {
    let content = text_file::read(path, host).unwrap_or_default();
    lines::split(&content)
        .any(|line| Key::parse(&lines::text(line)).is_some_and(|key| key.is_intact()))
}
