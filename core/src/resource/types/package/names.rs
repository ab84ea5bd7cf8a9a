//! Resolves a package name in a manifest to the installed packages it refers to.
//!
//! `absent` for a virtual name leaves the providing package alone if the manifest wants that
//! package, or if the package replaces the name. For apt, a name without `:ARCH` means the native
//! architecture if the package exists for it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::answers::Found;
use super::cache::Scope;
use super::{call, lists};
use crate::error::Result;
use crate::host::Host;

/// Refuses names with a special meaning for a package manager. For apt-get, `~i` means all
/// installed packages, and `zsh-` removes zsh.
pub(super) fn check(name: &str) -> Result<(), String> {
    let plain = |letter: u8| letter.is_ascii_alphanumeric() || b"._+:~-".contains(&letter);
    let (own, tag) = split_tag(name);
    if !own.bytes().chain(tag.bytes().skip(1)).all(plain) || own.is_empty() || tag == "@" {
        let hint = if name.contains('/') {
            "; to install a file, give the package's own name, and the path in `source`"
        } else if name.contains([' ', ',']) {
            "; list several packages as in `package: [less, curl]`"
        } else if name.contains('=') {
            "; write the version in `ensure`"
        } else {
            ""
        };
        return Err(format!(
            "package name {name:?} can only have letters, digits and ._+:~-{hint}"
        ));
    }
    if name.starts_with(['-', '+', '~', ':']) || own.ends_with('-') {
        return Err(format!(
            "package name {name} must start with a letter or digit, and cannot end with -"
        ));
    }
    Ok(())
}

/// Splits apk's `tool@testing` into the package and `@testing`, the tag of its repository.
pub(super) fn split_tag(name: &str) -> (&str, &str) {
    name.split_at(name.find('@').unwrap_or(name.len()))
}

pub(super) fn without_tag(name: &str) -> &str {
    split_tag(name).0
}

/// The installed packages that a name resolves to.
pub(super) struct Meaning {
    pub(super) versions: Vec<Found>,
    /// Whether the result depends on the package lists, and so could change after a refresh.
    pub(super) needs_lists: bool,
}

/// Resolves a name to the package itself or, if no repository offers it, to the installed packages
/// that provide it.
pub(super) fn resolve(
    name: &str,
    removes: bool,
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<Meaning> {
    let (name, database) = (without_tag(name), scope.database(host));
    let mut versions = database.versions(name, scope.cache, host)?;
    choose_architecture(name, &mut versions, scope, host)?;
    let mut providers = Vec::new();
    if versions.iter().all(Found::is_removed) {
        providers = database.providers(name, removes);
    }
    if removes {
        providers.retain(|found| versions.is_empty() && !scope.cache.wants(&found.name));
    }
    let needs_lists = !providers.is_empty();
    // Remove a provider only if complete lists show that the name is virtual. Otherwise `dnsmasq:
    // absent` could remove dnsmasq-full.
    if needs_lists
        && (!removes || lists::are_complete(scope, host)?)
        && !database.is_offered(name, host).unwrap_or(removes)
    {
        versions = providers;
    }
    Ok(Meaning {
        versions,
        needs_lists,
    })
}

/// The fully installed versions of the package `name` or its providers; empty if they cannot be
/// read.
pub(super) fn installed(name: &str, scope: Scope<'_>, host: &dyn Host) -> Vec<Found> {
    let meaning = resolve(name, false, scope, host);
    let mut versions = meaning.map(|it| it.versions).unwrap_or_default();
    versions.retain(Found::is_installed);
    versions
}

/// Drops versions for foreign architectures, unless apt offers no native package.
fn choose_architecture(
    name: &str,
    versions: &mut Vec<Found>,
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<()> {
    let is_foreign = |found: &Found| found.name.contains(':');
    if name.contains(':') || !versions.iter().any(is_foreign) {
        return Ok(());
    }
    if versions.iter().all(is_foreign) {
        let policy = call::ask(scope.manager.available.line, &[name], host)?;
        versions.retain(|found| policy.stdout.starts_with(found.name.as_bytes()));
    } else {
        versions.retain(|found| !is_foreign(found));
    }
    Ok(())
}
