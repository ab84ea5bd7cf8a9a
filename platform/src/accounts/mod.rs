//! Users and groups, read from `/etc/passwd` and `/etc/group`.
//!
//! Each file is cached, and checked again only after a command has run or a file with the same name
//! was written, since a run has no other way to change it. If the file is missing, `root` still
//! resolves to 0. [`directory`] knows the names that the files lack.

pub(crate) mod directory;
pub(crate) mod lock;

use std::cell::RefCell;
use std::net::IpAddr;
use std::os::unix::fs::MetadataExt;

use ccm_core::Result;
use ccm_core::host::{AccountKind, AccountLock};
use ccm_core::text::passwd::{self, ID, NAME};
use ccm_core::value::NameMap;
use nix::unistd::{getegid, geteuid};

use crate::Linux;
use crate::environment::{DOAS_USER, SUDO_USER};
use crate::login::{self, Login};
use crate::os::errno::io_fault;
use crate::remote::received;
use crate::root;

/// A cache of `/etc/passwd` and `/etc/group`.
pub(crate) struct Accounts {
    users: RefCell<Table>,
    groups: RefCell<Table>,
    directory: directory::Directory,
}

impl Default for Accounts {
    fn default() -> Self {
        Self {
            users: Table::of("/etc/passwd").into(),
            groups: Table::of("/etc/group").into(),
            directory: directory::Directory::default(),
        }
    }
}

impl Accounts {
    /// Marks the cache as stale: the files are compared with the disk before the next lookup.
    pub(crate) fn doubt(&self) {
        self.users.borrow_mut().doubted = true;
        self.groups.borrow_mut().doubted = true;
    }

    /// As [`Accounts::doubt`], if this path may be one of the account files.
    pub(crate) fn doubt_after(&self, path: &str) {
        if path.ends_with("/passwd") || path.ends_with("/group") {
            self.doubt();
        }
    }
}

impl ccm_core::host::Accounts for Linux {
    fn user(&self, name: &str) -> Result<Option<u32>> {
        let local = self.accounts.users.borrow_mut().number(name)?;
        Ok(local.or_else(|| self.directory_id(AccountKind::User, name)))
    }

    fn group(&self, name: &str) -> Result<Option<u32>> {
        let local = self.accounts.groups.borrow_mut().number(name)?;
        Ok(local.or_else(|| self.directory_id(AccountKind::Group, name)))
    }

    fn user_name(&self, uid: u32) -> Option<String> {
        let local = self.accounts.users.borrow_mut().name(uid);
        local.or_else(|| directory::known_user(self, uid, |user| Some(user.text(NAME).into())))
    }

    fn group_name(&self, gid: u32) -> Option<String> {
        self.accounts.groups.borrow_mut().name(gid)
    }

    fn directory_id(&self, kind: AccountKind, key: &str) -> Option<u32> {
        directory::id(self, kind, key)
    }

    fn current(&self) -> (u32, u32) {
        (geteuid().as_raw(), getegid().as_raw())
    }

    fn remote_login(&self) -> Option<String> {
        received::request().filter(|_| !root::is_entered())?;
        (self.sudo_user()).or_else(|| self.user_name(self.current().0))
    }

    fn sudo_user(&self) -> Option<String> {
        let user = SUDO_USER.value().or_else(|| DOAS_USER.value());
        user.filter(|_| !root::is_entered())
    }

    fn is_run_by_doas(&self) -> bool {
        DOAS_USER.value().is_some() && SUDO_USER.value().is_none()
    }

    fn login_address(&self) -> Option<IpAddr> {
        // A daemon that was started over ssh still has the variables of that login.
        let login = Login::own().filter(|it| !it.is_detached || received::request().is_some())?;
        let client: IpAddr = login.connection.split(' ').next()?.parse().ok()?;
        Some(client.to_canonical())
    }

    fn is_from_login(&self) -> bool {
        !self.is_unattended && (received::request().is_some() || login::is_ancestor())
    }

    fn home(&self, uid: u32) -> Option<String> {
        match self.accounts.users.borrow_mut().by_id(uid) {
            Some(local) => local.home.clone(),
            None => directory::known_user(self, uid, |user| user.home().map(str::to_owned)),
        }
    }

    fn lock_accounts(&mut self) -> Result<AccountLock> {
        // Invalidate the cache now. If the account files are symlinks, the coming write cannot be
        // recognized by its file name.
        self.accounts.doubt();
        Ok(Box::new(lock::take(self)?))
    }
}

/// The accounts of one file. If several share a name or ID, the first one wins.
struct Table {
    path: &'static str,
    ids: NameMap<u32>,
    /// The accounts by ID, written in decimal.
    accounts: NameMap<Account>,
    /// The last name looked up by [`Table::number`], and its ID. This is cached because consecutive
    /// resources mostly have the same owner.
    last: Option<(String, Option<u32>)>,
    stamp: Option<Stamp>,
    doubted: bool,
}

struct Account {
    name: String,
    home: Option<String>,
}

/// The metadata that shows whether a file was replaced or rewritten.
#[derive(PartialEq, Clone, Copy)]
struct Stamp {
    inode: u64,
    size: u64,
    seconds: i64,
    nanos: i64,
}

impl Table {
    fn of(path: &'static str) -> Self {
        Self {
            path,
            ids: NameMap::default(),
            accounts: NameMap::default(),
            last: None,
            stamp: None,
            doubted: true,
        }
    }

    fn number(&mut self, name: &str) -> Result<Option<u32>> {
        self.refresh()?;
        match &self.last {
            Some((last, id)) if last == name => Ok(*id),
            _ => {
                let id = self.search(name);
                self.last = Some((name.into(), id));
                Ok(id)
            }
        }
    }

    fn search(&self, name: &str) -> Option<u32> {
        if let Some(&id) = self.ids.get(name) {
            return Some(id);
        }
        // Reject `u32::MAX`, which `chown` interprets as "do not change".
        let digits = name.bytes().all(|byte| byte.is_ascii_digit());
        let id = if digits {
            name.parse().ok().filter(|&id| id != u32::MAX)
        } else {
            None
        };
        id.or((name == "root").then_some(0))
    }

    fn name(&mut self, id: u32) -> Option<String> {
        let found = self.by_id(id).map(|account| account.name.clone());
        found.or_else(|| (id == 0).then(|| "root".to_owned()))
    }

    fn by_id(&mut self, id: u32) -> Option<&Account> {
        self.refresh().ok()?;
        self.accounts.get(&id.to_string())
    }

    fn refresh(&mut self) -> Result<()> {
        if !self.doubted {
            return Ok(());
        }
        let stamp = match std::fs::metadata(self.path) {
            Ok(meta) => Some(Stamp {
                inode: meta.ino(),
                size: meta.size(),
                seconds: meta.mtime(),
                nanos: meta.mtime_nsec(),
            }),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            Err(error) => return Err(io_fault("stat", self.path, &error)),
        };
        if stamp != self.stamp || stamp.is_none() {
            let file = stamp.map_or(Ok(Vec::new()), |_| std::fs::read(self.path));
            self.load(&file.map_err(|error| io_fault("read", self.path, &error))?);
        }
        self.stamp = stamp;
        self.doubted = false;
        Ok(())
    }

    fn load(&mut self, file: &[u8]) {
        (self.ids, self.accounts, self.last) = Default::default();
        // Backwards, so that an earlier entry replaces a later one.
        for entry in passwd::entries(file).rev() {
            let Some(id) = entry.number(ID) else { continue };
            let account = Account {
                name: entry.text(NAME).to_owned(),
                home: entry.home().map(str::to_owned),
            };
            self.ids.insert(entry.text(NAME).into(), id);
            self.accounts.insert(id.to_string().into(), account);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ccm_core::host::Accounts as _;

    #[test]
    fn digits_are_a_number_and_the_highest_is_none() {
        let machine = Linux::new();
        assert_eq!(machine.user("54321").unwrap(), Some(54321));
        assert_eq!(machine.user("4294967295").unwrap(), None);
        assert_eq!(machine.group("no-such-group").unwrap(), None);
        assert_eq!(machine.user("root").unwrap(), Some(0));
        assert_eq!(machine.user_name(0).as_deref(), Some("root"));
    }

    #[test]
    fn without_a_file_root_is_still_known() {
        let mut table = Table::of("/nonexistent/passwd");
        assert_eq!(table.number("root").unwrap(), Some(0));
        assert_eq!(table.number("bin").unwrap(), None);
    }
}
