//! The files on which a login over ssh depends, as sshd's configuration names them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::login::Login;
use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::programs::sshd::{self, Config};
use crate::resource::retire::{Finder, digest};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::real_path;
use crate::text::passwd::NAME;

/// The files to which ccm writes the keys of an account, and all others in which sshd may look.
pub(super) fn key_paths(
    login: &Login<'_>,
    config: Option<&Config>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Vec<String>> {
    let written = login.key_paths(cache, host)?.into_iter();
    let mut paths: Vec<_> = written.flat_map(|it| [format!("{it}2"), it]).collect();
    paths.extend(login.named_paths(config));
    paths.sort_unstable();
    paths.dedup();
    Ok(paths)
}

/// The number of accounts that take their keys from a file.
pub(super) fn count_readers(path: &str, finder: &Finder<'_>) -> Result<usize> {
    let Finder { cache, host, .. } = *finder;
    let list = || {
        let resolved = |paths: Vec<String>| {
            let mut paths: Vec<_> = paths.iter().map(|path| finder.target(path)).collect();
            paths.sort_unstable();
            paths.dedup();
            paths
        };
        let all = of_accounts(Config::read(host).as_ref(), cache, host)?;
        Ok(all.into_iter().flat_map(resolved).collect())
    };
    let wanted = digest(finder.target(path).as_bytes());
    Ok(finder.texts(&wanted, "files of keys", &list)?.len())
}

/// Whether a path is one of [`all`], or a symlink on the way to one.
pub(crate) fn is_for_ssh(path: &str, finder: &Finder<'_>) -> bool {
    let Finder { cache, host, .. } = *finder;
    let list = || {
        let files = all(cache, host).into_iter();
        let resolved = files.filter_map(|file| real_path::with_links(&file, host).ok());
        let paths = resolved.flat_map(|(real, links)| links.into_iter().chain([real]));
        Ok(paths.collect())
    };
    [finder.real(path), finder.target(path)].iter().any(|path| {
        let found = finder.texts(&digest(path.as_bytes()), "files of sshd", &list);
        found.is_ok_and(|found| !found.is_empty())
    })
}

/// The settings of sshd, the files that they name, and the files of keys. They need not exist.
pub(super) fn all(cache: &RunCache, host: &dyn Host) -> Vec<String> {
    let Some(config) = Config::read(host) else {
        return Vec::new();
    };
    // Without the account files, no login is retired at all.
    let keys = of_accounts(Some(&config), cache, host).unwrap_or_default();
    [sshd::files(host), config.named_files(), keys.concat()].concat()
}

/// The [`key_paths`] of each account.
fn of_accounts(
    config: Option<&Config>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Vec<Vec<String>>> {
    let tables = Tables::read(cache, host)?;
    let accounts = tables.entries(File::Passwd);
    let logins = accounts.map(|account| Login::of(account.text(NAME), &tables));
    logins
        .map(|login| key_paths(&login, config, cache, host))
        .collect()
}
