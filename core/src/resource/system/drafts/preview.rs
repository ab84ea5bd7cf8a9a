//! A machine as it will be when the drafts are written.
//!
//! Reads of a file with a draft are answered from memory. Any other change of such a file first
//! writes the drafts. Everything else is forwarded to the host.
#![warn(clippy::missing_trait_methods)]

use alloc::boxed::Box;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;
use core::time::Duration;

use super::Drafts;
use crate::error::{Error, Result};
use crate::forward_to_host;
use crate::host::{
    AccountKind, AccountLock, Accounts, Archive, Attributes, Check, Clock, Command, Content, Disks,
    DnsQuestion, FileLock, FileVersion, Files, Host, HttpAnswer, HttpRequest, IsIgnored, Journal,
    Modeless, NetlinkFilter, NetlinkRequest, Network, OnChange, Output, Owners, PathChange, Probes,
    Processes, Stat, Stop, Storage, Survey, Timestamp, Unpack, Written,
};
use crate::text::secret::Secrets;
use crate::text::{path, sha256};
use crate::value::Value;

/// A host wrapper that shows the unwritten drafts in place of the files on disk.
pub(crate) struct Preview<'a> {
    pub(crate) host: &'a mut dyn Host,
    pub(crate) drafts: &'a Drafts,
}

impl Preview<'_> {
    fn status(&self, path: &str, follows: bool) -> Option<Stat> {
        let at = self.drafts.find(path, follows, self.host)?;
        Some(self.drafts.files.borrow().get(at)?.status())
    }

    fn content(&self, path: &str, follows: bool) -> Option<Vec<u8>> {
        let at = self.drafts.find(path, follows, self.host)?;
        Some(self.drafts.files.borrow().get(at)?.document.to_bytes())
    }

    fn has_draft(&self, path: &str) -> bool {
        self.drafts.find(path, true, self.host).is_some()
    }
}

/// Forwards the methods that change a path, after writing the drafts if that path has one.
macro_rules! write_first {
    ($(fn $name:ident(&mut self, path: &str $(, $argument:ident: $kind:ty)*) -> $result:ty;)*) => {$(
        fn $name(&mut self, path: &str $(, $argument: $kind)*) -> $result {
            if self.drafts.find(path, false, self.host).is_some() {
                self.drafts.write_now(self.host)?;
            }
            self.drafts.note(|it| it.on_machine = true);
            self.host.$name(path $(, $argument)*)
        }
    )*};
}

impl Files for Preview<'_> {
    fn stat(&self, path: &str) -> Result<Option<Stat>> {
        match self.status(path, false) {
            None => self.host.stat(path),
            status => Ok(status),
        }
    }

    fn stat_target(&self, path: &str) -> Result<Option<Stat>> {
        match self.status(path, true) {
            None => self.host.stat_target(path),
            status => Ok(status),
        }
    }

    fn read(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        match self.content(path, true) {
            Some(content) => within(limit, content, path),
            None => self.host.read(path, limit),
        }
    }

    fn read_start(&self, path: &str, count: usize) -> Result<Vec<u8>> {
        match self.content(path, true) {
            Some(content) => Ok(content[..count.min(content.len())].to_vec()),
            None => self.host.read_start(path, count),
        }
    }

    fn read_unfollowed(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        match self.content(path, false) {
            Some(content) => within(limit, content, path),
            None => self.host.read_unfollowed(path, limit),
        }
    }

    fn holds(&self, path: &str, content: &[u8]) -> Result<bool> {
        match self.content(path, false) {
            Some(found) => Ok(found == content),
            None => self.host.holds(path, content),
        }
    }

    fn digest(&self, path: &str) -> Result<String> {
        match self.content(path, true) {
            Some(content) => Ok(sha256(&content)),
            None => self.host.digest(path),
        }
    }

    fn same(&self, path: &str, other: &str) -> Result<bool> {
        if self.has_draft(path) || self.has_draft(other) {
            return Ok(self.digest(path)? == self.digest(other)?);
        }
        self.host.same(path, other)
    }

    fn is_same_inode(&self, path: &str, other: &str) -> bool {
        match [path, other].map(|it| self.drafts.find(it, true, self.host)) {
            [None, None] => self.host.is_same_inode(path, other),
            [one, other] => one == other,
        }
    }

    fn version(&self, path: &str) -> Option<FileVersion> {
        if self.has_draft(path) {
            return Some([u64::MAX, 0, 0, 0, 0, self.drafts.changes.get()]);
        }
        self.host.version(path)
    }

    fn list(&self, directory: &str) -> Result<Vec<String>> {
        let mut names = self.host.list(directory)?;
        for draft in self.drafts.files.borrow().iter() {
            let name = String::from(path::name(&draft.real));
            if !draft.file.exists
                && self
                    .host
                    .is_same_inode(directory, &path::parent(&draft.real))
                && let Err(at) = names.binary_search(&name)
            {
                names.insert(at, name);
            }
        }
        Ok(names)
    }

    fn is_partly_sent(&self, directory: &str, mode: u32) -> bool {
        self.host.is_partly_sent(directory, mode)
    }

    forward_to_host! {
        fn is_mount_point(&self, path: &str) -> Result<bool>;
        fn storage(&self, directory: &str) -> Storage;
        fn list_unsent(&self, directory: &str) -> Vec<String>;
        fn sent_patterns(&self, directory: &str) -> Result<Option<Box<IsIgnored>>>;
        fn list_ignored(&self, site: &str, directory: &str) -> Result<Vec<String>>;
        fn read_link(&self, path: &str) -> Result<String>;
        fn state_directory(&self) -> Option<String>;
        fn volatile_directory(&self) -> Option<String>;
        fn survey(&self, path: &str, owners: &Owners<'_>) -> Result<Survey>;
        fn is_never_unpacked(
            &self, archive: &str, how: &Unpack<'_>
        ) -> Result<bool>;
        fn list_members(
            &self, archive: &str, how: &Unpack<'_>
        ) -> Result<Vec<String>>;
        fn usage(&self, path: &str) -> Result<u8>;
        fn free(&self, path: &str) -> Result<u64>;
        fn masked_bits(&self, path: &str) -> Result<u32>;
        fn modeless(&self, path: &str) -> Option<Modeless>;
        fn umask(&self) -> u32;
        fn expect_writes(&self, writes: Vec<Option<crate::host::ExpectedWrite>>);
        fn disks(&self) -> Option<&dyn Disks>;
        fn journal(&self) -> Option<Rc<dyn Journal>>;
    }

    forward_to_host! {
        fn lock_file(&mut self, path: &str) -> Result<Option<Box<dyn FileLock>>>;
        fn unpack(
            &mut self, archive: Archive<'_>, how: &Unpack<'_>
        ) -> Result<Option<String>>;
        fn process(&mut self, name: &str, text: &[u8], change: &Check<'_>) -> Result<Vec<u8>>;
        fn is_replaced_by(&mut self, path: &str, change: &Check<'_>) -> Result<bool>;
        fn write_state(&mut self, path: &str, content: &[u8]) -> Result<()>;
        fn set_owners(&mut self, path: &str, owners: &Owners<'_>) -> Result<()>;
        fn make_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()>;
        fn make_filled_directory(
            &mut self, path: &str, attributes: &Attributes, fill: &Check<'_>
        ) -> Result<()>;
        fn make_directories(&mut self, path: &str, attributes: &Attributes) -> Result<()>;
        fn replace_directory_by_link(&mut self, path: &str, target: &str) -> Result<()>;
        fn remove_directory(&mut self, path: &str, recursive: bool) -> Result<()>;
        fn change_all(&mut self, changes: &[PathChange], report: &OnChange<'_>) -> Result<()>;
        fn disks_mut(&mut self) -> Option<&mut dyn Disks>;
        fn check_content(
            &mut self, path: &str, content: &[u8], attributes: &Attributes, check: &Check<'_>
        ) -> Result<()>;
    }

    write_first! {
        fn write(
            &mut self, path: &str, content: Content<'_>, attributes: &Attributes
        ) -> Result<Written>;
        fn write_checked(
            &mut self, path: &str, content: Content<'_>, attributes: &Attributes,
            check: Option<&Check<'_>>
        ) -> Result<Written>;
        fn set_attributes(&mut self, path: &str, attributes: &Attributes) -> Result<bool>;
        fn replace_link_by_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()>;
        fn make_link(&mut self, path: &str, target: &str) -> Result<()>;
        fn set_link_owner(&mut self, path: &str, owner: &Attributes) -> Result<()>;
        fn remove(&mut self, path: &str) -> Result<()>;
    }
}

impl Accounts for Preview<'_> {
    forward_to_host! {
        fn user(&self, name: &str) -> Result<Option<u32>>;
        fn group(&self, name: &str) -> Result<Option<u32>>;
        fn user_name(&self, uid: u32) -> Option<String>;
        fn group_name(&self, gid: u32) -> Option<String>;
        fn directory_id(&self, kind: AccountKind, key: &str) -> Option<u32>;
        fn current(&self) -> (u32, u32);
        fn remote_login(&self) -> Option<String>;
        fn sudo_user(&self) -> Option<String>;
        fn is_run_by_doas(&self) -> bool;
        fn login_address(&self) -> Option<core::net::IpAddr>;
        fn is_from_login(&self) -> bool;
        fn home(&self, uid: u32) -> Option<String>;
    }

    forward_to_host! {
        fn lock_accounts(&mut self) -> Result<AccountLock>;
    }
}

impl Processes for Preview<'_> {
    fn run(&mut self, command: &Command) -> Result<Output> {
        self.drafts.note(|it| it.on_machine = true);
        self.host.run(command)
    }

    forward_to_host! {
        fn find(&self, program: &str) -> Option<String>;
        fn ask(&self, command: &Command) -> Result<Output>;
        fn runs(&self) -> u64;
        fn working_directory(&self) -> Result<String>;
        fn proxy_variables(&self) -> Vec<String>;
        fn is_in_chroot(&self) -> bool;
        fn is_offline(&self) -> bool;
        fn build_time(&self) -> Option<i64>;
        fn is_writable_for_now(&self, point: &str) -> bool;
        fn stays_read_only(&self, path: &str) -> bool;
        fn hide_in_log(&self, secrets: &Secrets);
        fn stop_requested(&self) -> Option<Stop>;
    }

    forward_to_host! {
        fn set_hostname(&mut self, name: &str) -> bool;
        fn make_writable(&mut self) -> Result<()>;
        fn keep_writable(&mut self, point: &str);
        fn expect_restart(&mut self);
    }
}

impl Clock for Preview<'_> {
    forward_to_host! {
        fn now(&self) -> Timestamp;
        fn monotonic(&self) -> Duration;
        fn sleep(&self, duration: Duration);
        fn random(&self) -> [u8; 16];
        fn zone(&self, name: &str) -> Option<Vec<u8>>;
    }
}

impl Network for Preview<'_> {
    forward_to_host! {
        fn ask_kernel(
            &self, request: &NetlinkRequest, keep: &NetlinkFilter<'_>
        ) -> Result<Option<Vec<Vec<u8>>>>;
        fn key_value(&self, bucket: &str, key: &str) -> Result<Vec<u8>>;
        fn private_values(&self) -> Secrets;
        fn add_private(&self, value: &Value) -> ();
        fn is_current(
            &self, path: &str, address: &str, headers: &[(String, String)]
        ) -> Result<bool>;
        fn registrations(&self, filter: [&str; 4]) -> Result<Value>;
    }

    forward_to_host! {
        fn tell_kernel(&mut self, request: &NetlinkRequest) -> Result<()>;
    }
}

impl Probes for Preview<'_> {
    forward_to_host! {
        fn connect(&self, place: &str, local: Option<IpAddr>, timeout: Duration) -> Result<()>;
        fn resolve(&self, name: &str, timeout: Duration) -> Result<Vec<String>>;
        fn records(&self, question: &DnsQuestion<'_>) -> Result<Vec<String>>;
        fn addresses(&self, interface: &str) -> Result<Vec<String>>;
        fn request(&self, request: &HttpRequest<'_>) -> Result<HttpAnswer>;
    }
}

fn within(limit: u64, content: Vec<u8>, path: &str) -> Result<Vec<u8>> {
    if content.len() as u64 > limit {
        return Err(Error::limit(format!(
            "{path} is larger than the limit of {limit} bytes"
        )));
    }
    Ok(content)
}
