//! Checks the conditions under which OpenSSH and Dropbear accept a user's `authorized_keys` file.
//!
//! The file, its directory and the home directory must belong to the user or root, nobody else may
//! be able to change them, and the user must be able to read the file.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::User;
use super::account::how_to_replace;
use super::home::{home_of, owner_of};
use crate::error::Result;
use crate::host::{Attributes, FileKind, Host, Stat};
use crate::resource::RunCache;
use crate::resource::programs::sshd::{Config, key_file};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::managed::with_parents;
use crate::resource::system::optional::{find, leads_somewhere, read_optional};
use crate::resource::system::real_path;
use crate::text::passwd::{ID, NAME};
use crate::text::{lines, path};

/// A user as an SSH server sees it.
pub(super) struct Login<'a> {
    name: &'a str,
    pub(super) home: &'a str,
    pub(super) owner: Attributes,
    tables: &'a Tables,
}

impl<'a> Login<'a> {
    pub(super) fn of(name: &'a str, tables: &'a Tables) -> Self {
        Self {
            name,
            home: home_of(name, tables),
            owner: owner_of(name, tables),
            tables,
        }
    }

    /// The user as it will be after the resource is applied. Neither the user nor its groups need
    /// to be in the tables yet.
    pub(super) fn planned(
        name: &'a str,
        wanted: &'a User,
        new_home: &'a str,
        tables: &'a Tables,
    ) -> Self {
        let mut login = Self::of(name, tables);
        if tables.entry(File::Passwd, name).is_none() {
            login.home = new_home;
        }
        login.home = wanted.home.as_deref().unwrap_or(login.home);
        login.owner.uid = wanted.uid.map(i32::unsigned_abs).or(login.owner.uid);
        login
    }

    /// The files in which this machine's SSH servers look for keys.
    pub(super) fn key_paths(&self, cache: &RunCache, host: &dyn Host) -> Result<Vec<String>> {
        let special = cache
            .layout(host)?
            .root_keys
            .filter(|_| self.owner.uid == Some(0));
        let is_at_home = special.is_none() || leads_somewhere(OPENSSH, host)?;
        let at_home = is_at_home.then(|| self.keys_at_home());
        Ok(special.map(Into::into).into_iter().chain(at_home).collect())
    }

    /// As [`Login::key_paths`], with the files that sshd reads but ccm does not fill.
    pub(super) fn searched_paths(&self, cache: &RunCache, host: &dyn Host) -> Result<Vec<String>> {
        self.paths_read_by(Config::read(host).as_ref(), cache, host)
    }

    /// As [`Login::searched_paths`], for an sshd with this configuration.
    pub(super) fn paths_read_by(
        &self,
        config: Option<&Config>,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<Vec<String>> {
        let mut paths = self.key_paths(cache, host)?;
        if paths.pop_if(|path| *path == self.keys_at_home()).is_some() {
            for pattern in config.unwrap_or(&Config::default()).key_patterns() {
                paths.push(self.expand(pattern));
            }
        }
        Ok(paths)
    }

    /// The files that any line of `AuthorizedKeysFile` names, also one in a `Match` block.
    pub(super) fn named_paths(&self, config: Option<&Config>) -> Vec<String> {
        let patterns = config.into_iter().flat_map(Config::named_key_patterns);
        patterns.map(|pattern| self.expand(pattern)).collect()
    }

    /// The file that a pattern of sshd's settings names for this user.
    pub(super) fn expand(&self, pattern: &str) -> String {
        key_file(pattern, self.name, self.owner.uid, self.home)
    }

    /// Whether SSH accepts the owner and mode of a file of keys, and of its directories up to the
    /// home.
    pub(super) fn is_safe(&self, file: &str, host: &dyn Host) -> Result<bool> {
        let (file, home) = (real_path::of(file, host)?, real_path::of(self.home, host)?);
        for path in with_parents(&file).filter(|path| !path.is_empty()) {
            if let Some(found) = self.stat(path, host)?
                && self.fault(path, &found, host).is_some()
            {
                return Ok(false);
            }
            if path == home {
                break;
            }
        }
        Ok(true)
    }

    /// The status of a path, without a permission that SSH tolerates.
    fn stat(&self, path: &str, host: &dyn Host) -> Result<Option<Stat>> {
        let Some(mut found) = host.stat_target(path)? else {
            return Ok(None);
        };
        // Ignore group write permission: Debian's OpenSSH allows it if the user is the group's only
        // member.
        let group = self.tables.by_id(File::Group, found.gid);
        if group.unwrap_or_default().text(NAME) == self.name
            && leads_somewhere("/etc/debian_version", host)?
            && leads_somewhere(OPENSSH, host)?
        {
            found.mode &= !0o020;
        }
        Ok(Some(found))
    }

    fn keys_at_home(&self) -> String {
        path::join(&[self.home, KEYS])
    }

    /// Whether the owner or mode of the key file or its directory must be corrected.
    pub(super) fn must_take(&self, path: &str, found: &Stat, host: &dyn Host) -> bool {
        found.kind != FileKind::Symlink
            && !self.is_of_housemate(found)
            && self.fault(path, found, host).is_some()
    }

    /// Whether the file or directory `found` belongs to another user with the same home, who must
    /// not be locked out.
    pub(super) fn is_of_housemate(&self, found: &Stat) -> bool {
        let owner = || self.tables.by_id(File::Passwd, found.uid);
        self.is_foreign(found) && owner().is_some_and(|other| other.home() == Some(self.home))
    }

    /// The problem with the home directory, if any, that makes SSH refuse the keys. ccm does not
    /// correct its owner and mode, since it may be a directory such as `/var/www`.
    pub(super) fn obstacle(&self, cache: &RunCache, host: &dyn Host) -> Result<Option<String>> {
        let Self { name, home, .. } = self;
        if !self.key_paths(cache, host)?.contains(&self.keys_at_home()) {
            return Ok(None);
        }
        let Some(found) = self.stat(home, host)? else {
            return Ok(Some(format!(
                "the keys of {name} need the home directory {home}, which does not exist"
            )));
        };
        let mut fault = self.fault(home, &found, host);
        if fault.is_some() && !Config::read(host).unwrap_or_default().has_strict_modes() {
            fault = None;
        }
        let owner = self.tables.by_id(File::Passwd, found.uid);
        let advice = owner.filter(|_| self.is_of_housemate(&found)).map(|owner| {
            let advice = how_to_replace(owner.text(NAME), name);
            format!(". Or, {advice}, and give {name} `uid: {}`", found.uid)
        });
        let advice = advice.unwrap_or_default();
        Ok(fault
            .map(|fault| format!("SSH ignores the keys of {name}, because {home} {fault}{advice}")))
    }

    /// The reason why SSH would reject the owner or mode of `path`, if any.
    fn fault(&self, path: &str, found: &Stat, host: &dyn Host) -> Option<&'static str> {
        let fault = if self.is_foreign(found) {
            "belongs to another user: change its owner"
        } else if found.mode & 0o022 != 0 {
            "can be changed by other users: use chmod go-w"
        } else if !self.can_use(found) {
            "is not accessible to the user: change its owner or mode"
        } else {
            return None;
        };
        host.modeless(path).is_none().then_some(fault)
    }

    /// Whether a file belongs neither to the user nor to root.
    pub(super) fn is_foreign(&self, found: &Stat) -> bool {
        found.uid != 0 && Some(found.uid) != self.owner.uid
    }

    /// Whether the user can enter `found` if it is a directory, or read it if it is a file.
    fn can_use(&self, found: &Stat) -> bool {
        let mut groups = self
            .tables
            .groups_of(self.name)
            .into_iter()
            .map(|group| group.number(ID));
        let rights = if Some(found.uid) == self.owner.uid {
            found.mode >> 6
        } else if Some(found.gid) == self.owner.gid || groups.any(|gid| gid == Some(found.gid)) {
            found.mode >> 3
        } else {
            found.mode
        };
        let needed = if found.kind == FileKind::Directory {
            0o1
        } else {
            0o4
        };
        self.owner.uid == Some(0) || rights & needed != 0
    }
}

impl User {
    /// Reasons why a login may fail. They are not errors, since a later resource may remove them.
    pub(super) fn login_warnings(&self, shell: &str, host: &dyn Host) -> Vec<String> {
        // Errors are ignored: an unreadable file only means that a warning is missed.
        Vec::from_iter(self.shell_warning(shell, host).unwrap_or_default())
    }

    fn shell_warning(&self, shell: &str, host: &dyn Host) -> Result<Option<String>> {
        let is_used = !self.authorized_keys.is_empty() || self.password.is_some();
        if !is_real_shell(shell) || (self.shell.is_none() && !is_used) {
            return Ok(None);
        }
        if self.shell.is_some() && !leads_somewhere(shell, host)? {
            return Ok(Some(format!(
                "the shell {shell} does not exist, so the user cannot log in"
            )));
        }
        Ok(is_refused_by_dropbear(shell, host)?.then(|| {
            format!("the shell {shell} is not in /etc/shells, so Dropbear refuses the user")
        }))
    }
}

/// Whether Dropbear is the only ssh server, and refuses users with this shell.
pub(super) fn is_refused_by_dropbear(shell: &str, host: &dyn Host) -> Result<bool> {
    Ok(leads_somewhere(DROPBEAR, host)?
        && !leads_somewhere(OPENSSH, host)?
        && !is_listed(shell, host)?)
}

/// Whether a shell is named, and is not `nologin` or `false`, which are meant to prevent a login.
pub(super) fn is_real_shell(shell: &str) -> bool {
    !shell.is_empty() && !shell.ends_with("/nologin") && !shell.ends_with("/false")
}

/// The shell of a new user. Dropbear refuses one that is not in `/etc/shells`, and OpenWrt lists
/// only `/bin/ash`.
pub(super) fn default_shell(host: &dyn Host) -> Result<&'static str> {
    let works = |shell: &&str| Ok(is_listed(shell, host)? && leads_somewhere(shell, host)?);
    Ok(find(["/bin/sh", "/bin/ash"], works)?.unwrap_or("/bin/sh"))
}

/// Whether `/etc/shells` has a shell.
pub(super) fn is_listed(shell: &str, host: &dyn Host) -> Result<bool> {
    // If the file is missing, use the C library's built-in list.
    let shells = read_optional("/etc/shells", 1 << 16, host)?;
    let shells = shells.unwrap_or_else(|| "/bin/sh\n/bin/csh".into());
    Ok(lines::split(&shells).any(|line| lines::text(line).trim() == shell))
}

/// The file of public keys, below the home directory.
pub(super) const KEYS: &str = ".ssh/authorized_keys";
pub(super) const OPENSSH: &str = "/usr/sbin/sshd";
const DROPBEAR: &str = "/usr/sbin/dropbear";
