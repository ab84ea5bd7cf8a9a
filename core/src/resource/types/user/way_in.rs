//! Refuses a retirement that would lock everybody out, or the user who runs ccm.
//!
//! `lockout` guards the resources of a manifest, and trusts what they say outright. Nobody has asked
//! for a retirement in that way, and it can also take a login away through a file. So each one is tried
//! on a model of the machine, which keeps the effects of those before it.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::User;
use super::admission::{Admission, LoginFiles, Shell, Standard, Way, has_free_key};
use super::last_key::will_give_key;
use super::revocation::Revocation;
use super::ssh_files::{self, is_for_ssh};
use super::ssh_server::Servers;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::programs::sshd::{AUTHORITIES, Config, KEY_COMMAND, REVOKED};
use crate::resource::retire::Finder;
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::{real_path, text_file};
use crate::resource::{Ready, RunCache};
use crate::text::passwd::NAME;

/// The logins of a machine, as the retirements so far will leave them.
pub(crate) struct Logins<'a> {
    finder: &'a Finder<'a>,
    tables: Tables,
    /// The files that the retirements change, by their real paths.
    files: BTreeMap<String, FileChange>,
    servers: Servers,
    /// Whether sshd had a host key before the retirements. In a new image it has none yet.
    had_host_key: bool,
    /// For each of `WAYS`, what keeps it open. The next search starts there.
    open: [Option<Opening>; WAYS.len()],
}

/// What a retirement does to a file.
enum FileChange {
    Removed,
    /// The file gets this content.
    Edited(Vec<u8>),
}

/// What lets somebody log in.
#[derive(Clone)]
enum Opening {
    Account(String),
    /// sshd has a source of keys that are in no file of an account.
    OtherKeys,
}

const WAYS: [(Way, Standard); 4] = [
    (Way::Ssh, Standard::Sound),
    (Way::Ssh, Standard::Possible),
    (Way::Any, Standard::Sound),
    (Way::Any, Standard::Possible),
];

impl<'a> Logins<'a> {
    /// Reads the machine. `gains_login` says that a dry run has left out a new key or password, so
    /// that it cannot tell which way is the last.
    ///
    /// # Errors
    /// When the account files cannot be read.
    pub(crate) fn read(finder: &'a Finder<'a>, gains_login: bool) -> Result<Self> {
        let mut logins = Self {
            finder,
            tables: Tables::read(finder.cache, finder.host)?,
            files: BTreeMap::new(),
            servers: Servers::read(&|_| None, finder.cache, finder.host),
            had_host_key: false,
            open: Default::default(),
        };
        logins.had_host_key = logins.has_host_key();
        if !gains_login {
            logins.open = WAYS.map(|(way, standard)| logins.search(way, standard, None));
        }
        Ok(logins)
    }

    /// Adds the effect of a retirement, whose thing has this `name` and perhaps `is_whole_file`.
    ///
    /// # Errors
    /// When the retirement must not be made. The model then stays as it was.
    pub(crate) fn retire(
        &mut self,
        resource: &Ready,
        name: &str,
        is_whole_file: bool,
    ) -> Result<()> {
        let mut tables = self.tables.clone();
        let files = match resource.own::<User>() {
            Some(user) => self.of_account(user, &resource.common.name, &mut tables)?,
            None if is_whole_file && self.lists_revoked_keys(name) => {
                return Err(Error::invalid(
                    "sshd refuses all keys without this file: remove its `RevokedKeys` first",
                ));
            }
            None if is_whole_file => [(self.finder.real(name), FileChange::Removed)].into(),
            None if resource.kind.is_path
                && (name.contains("/authorized_keys") || is_for_ssh(name, self.finder)) =>
            {
                let new = resource.edited(name, &self.content(name), None);
                Vec::from_iter(new.map(|new| (self.finder.target(name), FileChange::Edited(new))))
            }
            None => return Ok(()),
        };
        let tables = core::mem::replace(&mut self.tables, tables);
        let replaced = self.replace(files.into_iter().map(|(path, new)| (path, Some(new))));
        let mut open = self.open.clone();
        for (known, (way, standard)) in open.iter_mut().zip(WAYS).filter(|it| it.0.is_some()) {
            *known = self.search(way, standard, known.as_ref());
            if known.is_none() {
                self.tables = tables;
                self.replace(replaced.into_iter());
                let what = match way {
                    Way::Ssh => "way in over ssh",
                    Way::Any => "account that has a password or key",
                };
                let hint = "give another account a key first";
                return Err(
                    Error::invalid(format!("refusing to close the last {what}")).with_hint(hint)
                );
            }
        }
        self.open = open;
        Ok(())
    }

    /// Applies the retirement of an account to `tables`, and returns its new files of keys.
    fn of_account(
        &self,
        user: &User,
        name: &str,
        tables: &mut Tables,
    ) -> Result<Vec<(String, FileChange)>> {
        let host = self.finder.host;
        let Some(retirement) = user.retirement.get() else {
            return Ok(Vec::new());
        };
        let takes_rights = retirement.closes || !retirement.groups.is_empty();
        if takes_rights && host.sudo_user().as_deref() == Some(name) {
            return Err(Error::invalid(format!(
                "refusing to take the account or a group from {name}, who runs ccm through sudo \
                 or doas: let another user apply the site"
            )));
        }
        retirement.change(user, name, tables, host)?;
        let edited = |file: &Revocation| {
            let left = file.keys_left(&self.content(&file.path));
            (self.finder.target(&file.path), FileChange::Edited(left))
        };
        Ok(retirement.files.iter().map(edited).collect())
    }

    fn lists_revoked_keys(&self, path: &str) -> bool {
        let config = self.servers.config();
        let mut lists = config.into_iter().flat_map(|config| config.paths(REVOKED));
        let path = self.finder.real(path);
        lists.any(|list| self.finder.real(list) == path || self.finder.target(list) == path)
    }

    /// Sets or forgets the changes of some files, and returns what the model had before.
    fn replace(
        &mut self,
        files: impl Iterator<Item = (String, Option<FileChange>)>,
    ) -> Vec<(String, Option<FileChange>)> {
        let mut replaced = Vec::new();
        for (path, change) in files {
            let old = match change {
                Some(change) => self.files.insert(path.clone(), change),
                None => self.files.remove(&path),
            };
            // Two paths may lead to one file, so the oldest content must be put back last.
            replaced.insert(0, (path, old));
        }
        if replaced
            .iter()
            .any(|(path, _)| is_for_ssh(path, self.finder))
        {
            let Finder { cache, host, .. } = *self.finder;
            self.servers = Servers::read(&|path| self.changed(path).map(Vec::from), cache, host);
            if self.had_host_key && !self.has_host_key() {
                self.servers.stop_openssh();
            }
        }
        replaced
    }

    /// Finds what keeps a way to log in open. `known` is tried first.
    fn search(&self, way: Way, standard: Standard, known: Option<&Opening>) -> Option<Opening> {
        match way {
            Way::Ssh if self.finder.host.is_in_chroot() => return None,
            Way::Ssh if self.has_other_keys() => return Some(Opening::OtherKeys),
            Way::Ssh | Way::Any => {}
        }
        let known = match known {
            Some(Opening::Account(name)) => Some(name.as_str()),
            Some(Opening::OtherKeys) | None => None,
        };
        let all = self.tables.entries(File::Passwd).map(|it| it.text(NAME));
        let mut names = known.into_iter().chain(all);
        let admission = Admission {
            servers: &self.servers,
            tables: &self.tables,
            files: self,
            cache: self.finder.cache,
            host: self.finder.host,
        };
        let name = names.find(|name| admission.admits(name, way, standard))?;
        Some(Opening::Account(name.into()))
    }

    /// Whether sshd has a source of keys that are in no file of an account.
    fn has_other_keys(&self) -> bool {
        self.servers.config().is_some_and(|config| {
            let has_key = |path: &String| has_free_key(&self.content(path));
            (config.has_key_command() && config.paths(KEY_COMMAND).any(|it| self.exists(it)))
                || (config.has_authority() && config.paths(AUTHORITIES).any(has_key))
        })
    }

    fn has_host_key(&self) -> bool {
        let paths = self.servers.config().map(Config::host_keys);
        paths.iter().flatten().any(|path| self.exists(path))
    }

    /// Whether a file is there, and is not empty.
    fn exists(&self, path: &str) -> bool {
        let on_disk = || matches!(self.finder.host.stat_target(path), Ok(Some(it)) if it.size > 0);
        self.changed(path)
            .map_or_else(on_disk, |new| !new.is_empty())
    }

    /// What a reader will find in a file that the retirements change. A removed file has no bytes,
    /// and neither has one behind a removed symlink.
    fn changed(&self, path: &str) -> Option<&[u8]> {
        let (real, links) = real_path::with_links(path, self.finder.host).ok()?;
        let mut paths = links.iter().chain([&real]);
        Some(match paths.find_map(|path| self.files.get(path))? {
            FileChange::Removed => &[],
            FileChange::Edited(content) => content,
        })
    }
}

impl LoginFiles for Logins<'_> {
    fn content(&self, path: &str) -> Vec<u8> {
        let on_disk = || text_file::read(path, self.finder.host).unwrap_or_default();
        self.changed(path).map_or_else(on_disk, Vec::from)
    }

    fn shell(&self, path: &str) -> Shell {
        match self.changed(path) {
            Some(_) => Shell::Removed,
            None => Shell::at(path, self.finder.host),
        }
    }
}

/// Whether the change of a resource may give an account a key or a password, or sshd a file.
pub(crate) fn opens_login(resource: &Ready, cache: &RunCache, host: &dyn Host) -> bool {
    let has_password = |user: &User| {
        user.password
            .as_deref()
            .is_some_and(|it| it.starts_with('$'))
    };
    let writes_for_ssh = || {
        let (files, writes) = (ssh_files::all(cache, host), resource.writes(cache, host));
        writes.files().any(|path| files.iter().any(|it| it == path))
    };
    resource.own().is_some_and(has_password)
        || will_give_key(resource, cache, host)
        || (resource.kind.is_path && &*resource.common.ensure != "absent" && writes_for_ssh())
}
