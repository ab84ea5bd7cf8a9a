//! Detects an expression that gives no key, as when `--hiera` is forgotten, and a missing
//! `authorized_keys`. With `only_keys`, both would remove every key of the account.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use super::key::Key;
use super::key_file::KeyFile;
use super::{State, User};
use crate::host::Host;
use crate::resource::system::manifests::{Manifest, is_seed};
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
        let written = cx.common.node("authorized_keys");
        let loses_all = self.drops_keys(cx.common)
            && seen.key_files.iter().any(|file| has_key(&file.path, host));
        loses_all.then(|| {
            let (fault, remedy) = match written {
                Some(_) => ("gives no key", "check the data"),
                None => ("is missing", "list the keys"),
            };
            format!(
                "`authorized_keys` {fault}, so `only_keys` removes the last key of {}: {remedy}, \
                 or write `authorized_keys: []`",
                cx.common.name
            )
        })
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
            (manifest.will_run(resource) || (side == Side::Earlier && is_seed(resource)))
                && resource
                    .preview(&manifest.world, host)
                    .is_ok_and(|ready| test(&ready))
        })
    };
    let in_begun = manifests.begun.iter().any(|manifest| {
        let is_running = |index| {
            manifests
                .running
                .iter()
                .any(|child| child.place == manifest.place_of(index))
        };
        let caller = manifest
            .applies
            .iter()
            .find(|(index, _)| is_running(*index));
        let is_current = |Planned { common, .. }: &Planned| match caller {
            Some((_, apply)) => Arc::ptr_eq(common, &apply.common),
            None => common.name == cx.common.name && common.site.span == cx.common.site.span,
        };
        let mut parts = manifest.resources.splitn(2, is_current);
        let part = parts.nth(usize::from(side == Side::Later));
        has_one(manifest, part.unwrap_or_default())
    });
    in_begun
        || (side == Side::Later
            && manifests
                .ahead()
                .any(|child| has_one(child, &child.resources)))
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
    has_key
        && &*resource.common.ensure != "absent"
        && resource
            .writes(cache, host)
            .files()
            .any(|path| path.contains("/authorized_keys"))
}

/// Whether a resource has put a key into a file that is not `emptied`, or would in a real run.
pub(super) fn gives_key(
    resource: &Ready,
    emptied: &[KeyFile],
    cx: &Context<'_, User>,
    host: &dyn Host,
) -> bool {
    let gives_none = |user: &User| !user.has_keys() || resource.common.name == cx.common.name;
    if &*resource.common.ensure == "absent" || resource.own().is_some_and(gives_none) {
        return false;
    }
    resource.writes(cx.cache, host).files().any(|path| {
        path.contains("/authorized_keys")
            && emptied.iter().all(|file| file.path != path)
            && (cx.options.noop || has_key(path, host))
    })
}

pub(super) fn has_key(path: &str, host: &dyn Host) -> bool {
    let content = text_file::read(path, host).unwrap_or_default();
    lines::split(&content)
        .any(|line| Key::parse(&lines::text(line)).is_some_and(|key| key.is_intact()))
}
