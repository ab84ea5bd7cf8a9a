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
use super::last_key::will_give_key;
use super::lockout::{has_free_key, shell_of};
use super::login::{Login, is_real_shell};
use super::retire::key_paths;
use super::ssh_server::{Account, Servers};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::retire::Finder;
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::{real_path, text_file};
use crate::resource::{Ready, RunCache};
use crate::text::passwd::NAME;

/// The logins of a machine, as the retirements so far will leave them.
pub(crate) struct Logins<'a> {
    finder: &'a Finder<'a>,
    tables: Tables,
    /// The new content of files, by their real paths. That of a removed path is empty.
    files: BTreeMap<String, Vec<u8>>,
    servers: Servers,
    /// For each of `WAYS`, an account that has it. The next search starts there.
    open: [Option<String>; 2],
}

/// A way to log in that some account must keep.
#[derive(Clone, Copy)]
enum Way {
    Ssh,
    /// Any password or key, which may be meant for the console or for a server yet to come.
    Any,
}

const WAYS: [(Way, &str); 2] = [
    (Way::Ssh, "way in over ssh"),
    (Way::Any, "account that has a password or key"),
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
            open: [None, None],
        };
        if !gains_login {
            logins.open = WAYS.map(|(way, _)| logins.search(way, None));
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
            None if is_whole_file => [(self.finder.real(name), Vec::new())].into(),
            None if name.contains("ssh") || name.contains("/authorized_keys") => {
                let new = resource.edited(name, &self.content(name), None);
                Vec::from_iter(new.map(|new| (self.real(name), new)))
            }
            None => return Ok(()),
        };
        let tables = core::mem::replace(&mut self.tables, tables);
        let replaced = self.replace(files.into_iter().map(|(path, new)| (path, Some(new))));
        let mut open = self.open.clone();
        for (known, (way, what)) in open.iter_mut().zip(WAYS).filter(|it| it.0.is_some()) {
            *known = self.search(way, known.as_deref());
            if known.is_none() {
                self.tables = tables;
                self.replace(replaced.into_iter());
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
    ) -> Result<Vec<(String, Vec<u8>)>> {
        let Finder { cache, host, .. } = *self.finder;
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
        let edited = |path: &String| (self.real(path), retirement.keys_left(&self.content(path)));
        Ok(key_paths(name, tables, cache, host)?
            .iter()
            .map(edited)
            .collect())
    }

    /// Sets or forgets the content of some files, and returns what the model had before.
    fn replace(
        &mut self,
        files: impl Iterator<Item = (String, Option<Vec<u8>>)>,
    ) -> Vec<(String, Option<Vec<u8>>)> {
        let mut replaced = Vec::new();
        for (path, content) in files {
            let old = match content {
                Some(content) => self.files.insert(path.clone(), content),
                None => self.files.remove(&path),
            };
            // Two paths may lead to one file, so the oldest content must be put back last.
            replaced.insert(0, (path, old));
        }
        if replaced.iter().any(|(path, _)| path.contains("ssh/ssh")) {
            let Finder { cache, host, .. } = *self.finder;
            self.servers = Servers::read(&|path| self.changed(path).cloned(), cache, host);
        }
        replaced
    }

    /// An account that has a way to log in. `known` is tried first.
    fn search(&self, way: Way, known: Option<&str>) -> Option<String> {
        match way {
            Way::Ssh if self.finder.host.is_in_chroot() => return None,
            Way::Ssh if self.servers.has_other_keys() => return Some(String::new()),
            Way::Ssh | Way::Any => {}
        }
        let all = self.tables.entries(File::Passwd).map(|it| it.text(NAME));
        let mut names = known.filter(|name| !name.is_empty()).into_iter().chain(all);
        names.find(|name| self.has(way, name)).map(Into::into)
    }

    fn has(&self, way: Way, name: &str) -> bool {
        let (Finder { cache, host, .. }, tables) = (self.finder, &self.tables);
        let shell = shell_of(name, tables);
        if !shell.is_empty() && (!is_real_shell(shell) || self.changed(shell).is_some()) {
            return false;
        }
        let paths = Login::of(name, tables).paths_read_by(self.servers.config(), cache, *host);
        let account = Account {
            name,
            tables,
            has_key: (paths.iter().flatten()).any(|path| has_free_key(&self.content(path))),
        };
        match way {
            Way::Ssh => self.servers.admit(account),
            Way::Any => account.has_key || account.has_password(),
        }
    }

    fn content(&self, path: &str) -> Vec<u8> {
        let on_disk = || text_file::read(path, self.finder.host).unwrap_or_default();
        self.changed(path).cloned().unwrap_or_else(on_disk)
    }

    /// The new content of a file, which is also empty if a symlink on the way to it is removed.
    fn changed(&self, path: &str) -> Option<&Vec<u8>> {
        let (real, links) = real_path::with_links(path, self.finder.host).ok()?;
        links
            .iter()
            .chain([&real])
            .find_map(|path| self.files.get(path))
    }

    fn real(&self, path: &str) -> String {
        real_path::of(path, self.finder.host).unwrap_or_else(|_| path.into())
    }
}

/// Whether the change of a resource may give an account a key or a password.
pub(crate) fn opens_login(resource: &Ready, cache: &RunCache, host: &dyn Host) -> bool {
    let has_password = |user: &User| {
        user.password
            .as_deref()
            .is_some_and(|it| it.starts_with('$'))
    };
    resource.own().is_some_and(has_password) || will_give_key(resource, cache, host)
}
