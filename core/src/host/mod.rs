//! The traits of a host: what can be observed and what can be changed.
//!
//! Methods that only observe take `&self`, methods that change something take `&mut self`. A dry
//! run has no `&mut` reference, so it cannot change anything. Functions should ask for the smallest
//! trait that they need.
//!
//! The platform crate implements the traits for Linux, [`memory::Memory`] for tests. Only
//! [`Files`] and [`memory::Memory`] stay compatible between releases.

mod changes;
mod disks;
mod files;
mod forward;
mod journal;
pub mod memory;
mod netlink;
mod owners;
mod probes;
mod processes;

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use crate::error::{Error, RenderFault, Result};
use crate::text::secret::Secrets;
use crate::value::Value;

pub use crate::text::time::Timestamp;
pub use changes::{ExpectedContent, ExpectedWrite, OnChange, Operation, PathChange};
pub use disks::{Disk, Disks, Volume};
pub(crate) use files::Edit;
pub use files::{
    Archive, Attributes, Check, Content, Download, FileKind, FileLock, FileVersion, Files,
    IsIgnored, Modeless, Special, Stat, Storage, Unpack, Written,
};
pub use journal::Rollback;
pub use journal::{Journal, is_own_state};
pub use netlink::{NetlinkFilter, NetlinkRequest};
pub use owners::{Owners, Sample, Survey};
pub use probes::{DnsQuestion, HttpAnswer, HttpRequest, Probes};
pub use processes::{Command, Output, Processes, Stop};

/// A complete host, which combines the individual host traits.
pub trait Host: Files + Processes + Accounts + Clock + Network + Probes {}

impl<T: Files + Processes + Accounts + Clock + Network + Probes> Host for T {}

/// Users and groups.
pub trait Accounts {
    /// The id of a user. The name may also be an id in digits. `None` if the name is unknown.
    ///
    /// A name that the account files lack may start a program, as [`Accounts::directory_id`] does.
    /// So ask only for a name that is needed.
    ///
    /// # Errors
    /// When the account files cannot be read.
    fn user(&self, name: &str) -> Result<Option<u32>>;
    /// The id of a group. The name may also be an id in digits. `None` if the name is unknown.
    ///
    /// # Errors
    /// As [`Accounts::user`].
    fn group(&self, name: &str) -> Result<Option<u32>>;
    /// The name of a user, if it has one.
    fn user_name(&self, uid: u32) -> Option<String>;
    /// The name of a group, if it has one.
    fn group_name(&self, gid: u32) -> Option<String>;
    /// The id of an account of a directory service, such as LDAP. `key` is a name or an id that the
    /// account files lack. `None` also if the service does not answer.
    fn directory_id(&self, _kind: AccountKind, _key: &str) -> Option<u32> {
        None
    }
    /// The effective user and group of this process.
    fn current(&self) -> (u32, u32);
    /// The home directory of a user.
    fn home(&self, uid: u32) -> Option<String>;
    /// The account that `--host` has logged in to; `None` in any other run.
    fn remote_login(&self) -> Option<String> {
        None
    }
    /// The account that runs ccm through sudo or doas, if that is an account of this machine.
    fn sudo_user(&self) -> Option<String> {
        None
    }
    /// Whether that account has used doas.
    fn is_run_by_doas(&self) -> bool {
        false
    }

    /// The client's address, if an ssh connection carries this run.
    fn login_address(&self) -> Option<core::net::IpAddr> {
        None
    }
    /// Whether somebody has started this run with `--host` or from a login, so that nothing repeats
    /// it after a boot.
    fn is_from_login(&self) -> bool {
        false
    }
    /// Keeps other programs from changing the account files until the lock is dropped.
    ///
    /// # Errors
    /// When another program does not release the account files in time.
    fn lock_accounts(&mut self) -> Result<AccountLock>;
}

/// A user or a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccountKind {
    /// An entry of the database `passwd`.
    User,
    /// An entry of the database `group`.
    Group,
}

/// The lock on the account files.
pub type AccountLock = Box<dyn core::any::Any>;

/// Time and random numbers.
pub trait Clock {
    /// The wall clock.
    fn now(&self) -> Timestamp;
    /// The time since an arbitrary moment. It never goes backwards.
    fn monotonic(&self) -> Duration;
    /// Waits, or returns early when a stop is requested.
    fn sleep(&self, duration: Duration);
    /// Random bytes.
    fn random(&self) -> [u8; 16];
    /// The contents of the TZif file for the time zone `name`, if the machine has one.
    fn zone(&self, name: &str) -> Option<Vec<u8>>;
}

/// Access to data shared over the network, and to the kernel's network configuration.
pub trait Network {
    /// Requests a list of objects from the kernel over netlink, and filters each through `keep`.
    /// Returns `None` if the kernel has no such list, or this user may neither read nor change it.
    ///
    /// # Errors
    /// When the kernel cannot be asked.
    fn ask_kernel(
        &self,
        _request: &NetlinkRequest,
        _keep: &NetlinkFilter<'_>,
    ) -> Result<Option<Vec<Vec<u8>>>> {
        Ok(None)
    }

    /// Sends a request that changes the kernel's network settings.
    ///
    /// # Errors
    /// When the kernel refuses.
    fn tell_kernel(&mut self, _request: &NetlinkRequest) -> Result<()> {
        Err(Error::invalid("this host has no network"))
    }

    /// The value of a key in a key-value bucket.
    ///
    /// # Errors
    /// If the bucket or the key does not exist, if no server answers, or if this host has no
    /// network.
    fn key_value(&self, _bucket: &str, _key: &str) -> Result<Vec<u8>> {
        Err(RenderFault::Unavailable { function: "kvGet" }.into())
    }

    /// The secrets to redact from output, including every value returned by [`Network::key_value`].
    fn private_values(&self) -> Secrets {
        Secrets::default()
    }

    /// Adds the texts of a value that was built from a secret to [`Network::private_values`].
    fn add_private(&self, _value: &Value) {}

    /// Whether the regular file at `path` has the same content as the remote file at `address`.
    /// `false` if the local file does not exist. `headers` are added to an HTTP request.
    ///
    /// # Errors
    /// If no server answers or it does not have the file, if the file at the path cannot be read,
    /// or if this host has no network.
    fn is_current(
        &self,
        _path: &str,
        address: &str,
        _headers: &[(String, String)],
    ) -> Result<bool> {
        Err(Error::invalid(format!(
            "{address} cannot be read: this host has no network"
        )))
    }

    /// Queries the service registry by cluster, protocol, service and address. An empty field or
    /// `*` matches anything. Returns a list of records, sorted by address and port.
    ///
    /// # Errors
    /// If the registry does not exist, if no server answers, or if this host has no network.
    fn registrations(&self, _filter: [&str; 4]) -> Result<Value> {
        let function = "registrations";
        Err(RenderFault::Unavailable { function }.into())
    }
}
