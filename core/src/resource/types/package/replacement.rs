//! Downloads a replacement package before removing the package it replaces.
//!
//! A router may need dnsmasq to resolve its package feed's hostname, and wpad to reach it. If such
//! a package were removed first, the replacement could never be downloaded.
//!
//! A replacement, or variant, is a wanted package whose name starts with the same word. Before
//! removing dnsmasq, ccm also tries to download all other wanted packages.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::Verb;
use super::cache::{Declared, Scope};
use super::change::Change;
use super::{State, call, guard, lists};
use crate::error::{Error, Result};
use crate::host::{Attributes, Host};
use crate::resource::system::layout::Layout;
use crate::resource::system::optional::exists;

/// How a manager downloads into a directory, and installs from it.
#[derive(Debug)]
pub(super) struct Cache {
    /// The option that sets the cache directory.
    pub(super) option: &'static str,
    /// The commands that download a package and its dependencies. The cache directory option is
    /// appended to them.
    pub(super) download: &'static [&'static str],
    /// The argument that makes the download ignore a package that is yet to be removed.
    pub(super) without: &'static str,
}

/// Downloads the wanted packages that take the place of removed ones.
///
/// # Errors
/// When a router may need a removed package to reach its feed, and a wanted variant cannot be
/// downloaded.
pub(super) fn download(
    removals: &[Change],
    others: &[Declared],
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<()> {
    // No download is needed with `--root`, which uses the network of the running machine.
    let Some(cache) = scope.manager.cache.as_ref().filter(|_| !host.is_offline()) else {
        return Ok(());
    };
    if !Layout::of(host)?.downloads_first {
        return Ok(());
    }
    let names: Vec<&str> = removals.iter().map(|it| &*it.name).collect();
    let without = call::words(cache.without, &names, "");
    let families = guard::set_of(&mut names.iter().map(|it| family(it)));
    let loses_names = families.contains("dnsmasq");
    for other in others {
        let name = &*other.common.name;
        let is_variant = families.contains(family(name));
        if other.wanted.ensure.removes() || other.wanted.file().is_some() {
            continue;
        }
        if is_variant && UPLINK.split(' ').any(|it| it == family(name)) {
            let failed = |error: Error| {
                error.doing(format!("nothing is removed until {name} is downloaded"))
            };
            download_one(other, &without, scope, host).map_err(failed)?;
        } else if is_variant || loses_names {
            // Ignore errors: the package's feed may be added later, and otherwise its own resource
            // reports the failure.
            let _ = download_one(other, &without, scope, host);
        }
    }
    Ok(())
}

/// The options that make an installation use the previously downloaded packages.
pub(super) fn options(changes: &[Change], scope: Scope<'_>, host: &dyn Host) -> Vec<String> {
    let downloaded = scope.cache.downloaded.borrow();
    if changes.iter().any(|it| downloaded.contains(&it.name)) {
        return cache_options(scope, host);
    }
    Vec::new()
}

/// Deletes the download cache, which is in RAM, once its last package is installed.
pub(super) fn finish(changes: &[Change], scope: Scope<'_>, host: &mut dyn Host) {
    let mut downloaded = scope.cache.downloaded.borrow_mut();
    let used = changes.iter().filter(|it| downloaded.remove(&it.name));
    if used.count() > 0 && downloaded.is_empty() {
        // Ignore errors: the cache is cleared again before the next download.
        let _ = clear(host);
    }
}

fn download_one(
    other: &Declared,
    without: &[String],
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<()> {
    let (name, manager) = (&other.common.name, scope.manager);
    let (Some(cache), Some(directory)) = (&manager.cache, directory(host)) else {
        return Ok(());
    };
    let seen = State::read_afresh(&other.wanted, name, scope, host)?;
    let change = Change::of(&other.wanted, name, &seen)?.filter(|it| it.verb == Verb::Install);
    let Some(change) = change.filter(|_| !scope.cache.downloaded.borrow().contains(name)) else {
        return Ok(());
    };
    if !other.is_ahead() {
        let text = "it is not installed: in the manifest, put the package to remove before its \
             replacement, and apply both";
        return Err(Error::invalid(text));
    }
    // Check that the package exists: for an unknown name, apk downloads nothing but exits with 0.
    if scope
        .database(host)
        .query(&manager.available, name, host)?
        .is_empty()
    {
        return Err(lists::blame(
            Error::invalid("no repository has the package"),
            scope,
        ));
    }
    if scope.cache.downloaded.borrow().is_empty() {
        clear(host)?;
        host.make_directories(&directory, &Attributes::of_mode(0o700))?;
    }
    let arguments: Vec<&str> = change
        .arguments
        .iter()
        .chain(without)
        .map(String::as_str)
        .collect();
    for line in cache.download {
        let mut words = call::words(line, &arguments, "");
        words.extend(cache_options(scope, host));
        let output = call::run(&words, host)?;
        if output.code != 0 {
            return Err(call::failed("download", name, line, &output));
        }
    }
    scope.cache.downloaded.borrow_mut().insert(name.clone());
    Ok(())
}

/// The name prefix shared by a package's variants, such as `wpad` for `wpad-basic-mbedtls`.
fn family(name: &str) -> &str {
    match name.split_once('-') {
        // These prefixes are shared by hundreds of unrelated packages.
        None | Some(("kmod" | "luci" | "perl" | "python3", _)) => name,
        Some((first, _)) => first,
    }
}

fn cache_options(scope: Scope<'_>, host: &dyn Host) -> Vec<String> {
    let both = scope.manager.cache.as_ref().zip(directory(host));
    both.map_or_else(Vec::new, |(cache, path)| [cache.option.into(), path].into())
}

fn directory(host: &dyn Host) -> Option<String> {
    Some(host.volatile_directory()? + "/downloaded-packages")
}

fn clear(host: &mut dyn Host) -> Result<()> {
    match directory(host) {
        Some(path) if exists(&path, host)? => host.remove_directory(&path, true),
        _ => Ok(()),
    }
}

/// The package families that a router may need to reach its feed or to stay reachable.
const UPLINK: &str = "apk ath10k ca dnsmasq dropbear hostapd ip iptables iw libustream nftables \
                      odhcpd openssh openvpn ppp unbound wget wpa wpad";
