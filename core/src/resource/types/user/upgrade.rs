//! Preserves a user's SSH keys across an OpenWrt firmware upgrade.

use alloc::string::String;
use alloc::vec::Vec;

use super::User;
use super::login::{KEYS, Login};
use crate::error::Result;
use crate::host::{Attributes, FileKind, Host};
use crate::resource::RunCache;
use crate::resource::system::optional::unless_refused;
use crate::resource::system::sysupgrade;
use crate::resource::system::text_file::Edits;
use crate::text::path;

impl User {
    /// The edit that makes a firmware upgrade keep the keys.
    pub(super) fn keep_keys(
        &self,
        login: &Login<'_>,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<Edits<'static>> {
        let mut edits = Edits::default();
        if !self.authorized_keys.is_empty() {
            let paths = login.key_paths(cache, host)?;
            let paths: Vec<&str> = paths.iter().map(String::as_str).collect();
            sysupgrade::keep(&paths, cache, host, &mut edits)?;
        }
        Ok(edits)
    }

    /// Whether a firmware upgrade appears to have recreated the home directory. An upgrade keeps
    /// only the key file, and creates its parent directories owned by root.
    pub(super) fn has_lost_home(
        &self,
        login: &Login<'_>,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<bool> {
        let may_be = self.create_home && !self.authorized_keys.is_empty();
        if !may_be || login.owner.uid == Some(0) || sysupgrade::own_list(cache, host)?.is_none() {
            return Ok(false);
        }
        for directory in directories(login) {
            let found = unless_refused(host.stat(&directory))?.flatten();
            let is_plain = found.is_some_and(|it| it.kind == FileKind::Directory && it.uid == 0);
            if !is_plain || unless_refused(host.list(&directory))?.is_none_or(|it| it.len() != 1) {
                return Ok(false);
            }
        }
        let keys = host.stat(&path::join(&[login.home, KEYS]))?;
        Ok(keys.is_some_and(|it| Some(it.uid) == login.owner.uid))
    }
}

/// Makes the user own the home directory again after a firmware upgrade.
pub(super) fn return_home(login: &Login<'_>, host: &mut dyn Host) -> Result<()> {
    let attributes = Attributes {
        mode: Some(0o700),
        ..login.owner
    };
    let mut all = directories(login).into_iter();
    all.try_for_each(|directory| host.set_attributes(&directory, &attributes).map(drop))
}

/// `~/.ssh` and the home directory, in the order to change their owner. `~/.ssh` comes first,
/// because a user who owns the home could replace it.
fn directories(login: &Login<'_>) -> [String; 2] {
    [
        path::parent(&path::join(&[login.home, KEYS])),
        path::clean(login.home),
    ]
}
