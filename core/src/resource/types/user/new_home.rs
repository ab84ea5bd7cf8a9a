//! Detects a new `home` that leaves the account's keys in the old one.

use alloc::format;
use alloc::string::String;

use super::home::{SKELETON, home_of};
use super::last_key::{Side, any_on, has_empty_key_list, has_key, will_give_key};
use super::login::Login;
use super::{Ensure, State, User};
use crate::error::{Error, Severity};
use crate::host::Host;
use crate::resource::system::managed::with_parents;
use crate::resource::system::manifests::Manifest;
use crate::resource::system::real_path;
use crate::resource::{Common, Context, Planned, Ready, RunCache};
use crate::text::path;

impl User {
    /// Whether an existing account gets another home, and no keys from this resource.
    pub(super) fn moves_without_keys(&self, common: &Common, host: &dyn Host) -> bool {
        let old_home = || host.home(host.user(&common.name).ok()??);
        self.ensure == Ensure::Present
            && !self.has_keys()
            && !(self.only_keys && has_empty_key_list(common))
            && (self.home.as_deref()).is_some_and(|new| old_home().is_some_and(|old| old != new))
    }

    /// A warning if SSH finds a key with the old home, but will find none with the new one.
    pub(super) fn new_home_warning(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        host: &dyn Host,
    ) -> Option<String> {
        if !seen.exists || !self.moves_without_keys(cx.common, host) {
            return None;
        }
        let name = &*cx.common.name;
        // Errors are ignored: they only mean that a warning is missed.
        let paths = |login: &Login<'_>| login.searched_paths(cx.cache, host).unwrap_or_default();
        let finds_key = |login: &Login<'_>| paths(login).iter().any(|path| has_key(path, host));
        let [old, new, mut skeleton] =
            [&seen.found, &seen.wanted, &seen.wanted].map(|tables| Login::of(name, tables));
        skeleton.home = SKELETON;
        if !finds_key(&old) || finds_key(&new) || (seen.is_homeless && finds_key(&skeleton)) {
            return None;
        }
        let new_paths = paths(&new);
        let writes_key = |other: &Ready| {
            let writes = other.writes(cx.cache, host);
            new_paths
                .iter()
                .any(|path| writes.files().any(|file| file == path))
                && will_give_key(other, cx.cache, host)
        };
        let lists_key = |other: &Ready| {
            let has_keys = |user: &User| user.has_keys();
            other.common.name == cx.common.name && other.own().is_some_and(has_keys)
        };
        let gets_key = any_on(Side::Later, cx, host, &|other| {
            lists_key(other) || writes_key(other)
        }) || (cx.options.noop && any_on(Side::Earlier, cx, host, &writes_key));
        (!gets_key).then(|| {
            format!(
                "the SSH keys of {name} stay in {}, and the new home {} has none: list them in \
                 `authorized_keys`, or copy the old home first",
                old.home, new.home
            )
        })
    }
}

/// Whether another resource is a command, writes in or above the new home, or is unknown.
pub(super) fn may_be_filled(seen: &State, cx: &Context<'_, User>, host: &dyn Host) -> bool {
    let real = |path: &str| real_path::of(path, host).unwrap_or_else(|_| path::clean(path));
    let old_home = path::clean(home_of(&cx.common.name, &seen.found));
    let home = real(home_of(&cx.common.name, &seen.wanted));
    let is_in = |inner: &str, outer: &str| with_parents(inner).any(|parent| parent == outer);
    let is_near = |path: &str| {
        let path = real(path);
        path == "/" || is_in(&path, &home) || is_in(&home, &path)
    };
    let may_fill = |other: &Ready| {
        let is_this_user = other.own::<User>().is_some() && other.common.name == cx.common.name;
        let writes = other.writes(cx.cache, host);
        other.kind.interaction.is_command
            || other.common.gives("post")
            || (!is_this_user && writes.iter().any(|(path, _)| is_near(path)))
    };
    let may_fill_from = |manifest: &Manifest, resource: &Planned| {
        let preview = resource.preview(&manifest.world, host).ok();
        manifest.will_run(resource) && preview.as_ref().is_none_or(may_fill)
    };
    let manifests = cx.cache.run.manifests.borrow();
    // In a role that was read ahead, `~NAME` still means the old home.
    let mut later = manifests.ahead().flat_map(|role| role.resources.iter());
    manifests.has_gaps()
        || later.any(|resource| is_in(&resource.common.name, &old_home))
        || manifests.all().any(|manifest| {
            let mut resources = manifest.resources.iter();
            resources.any(|resource| may_fill_from(manifest, resource))
        })
}

/// The finding that no later resource has put a key into the new home of a login that must stay open.
pub(super) fn finding(name: &str, cache: &RunCache, host: &dyn Host) -> Option<Error> {
    let keyless = cache.run.review.keyless.borrow();
    let (paths, error) = keyless.get(name)?;
    let is_closed = !paths.iter().any(|path| has_key(path, host));
    is_closed.then(|| error.copy().with_severity(Severity::FailsResource))
}
