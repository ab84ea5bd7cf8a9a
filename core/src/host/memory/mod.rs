//! A host in memory for tests: files, accounts, scripted commands, and a clock that only moves when
//! something waits.
//!
//! Each change is listed, so that a test can check that a second run changes nothing. With
//! [`Memory::keep_journal`] a run can be undone. Paths must be absolute, without `.` and `..`.

use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};
use core::time::Duration;

use super::{
    AccountKind, AccountLock, Accounts, Clock, Files, HttpAnswer, HttpRequest, Network, Probes,
    Stop, Timestamp,
};
use crate::error::{Cause, Error, Kind, RenderFault, Result, System};
use crate::text::secret::Secrets;
use crate::value::Value;
use files::{Entry, What};
use script::Scripted;

pub use script::Reply;

mod disks;
mod files;
mod journal;
mod script;

/// A host in memory.
pub struct Memory {
    entries: BTreeMap<String, Entry>,
    /// The files that are block devices, and whether the kernel uses them.
    devices: BTreeMap<String, bool>,
    users: Vec<(String, u32)>,
    groups: Vec<(String, u32)>,
    /// The users and groups of a directory service.
    directory: Vec<(String, u32)>,
    commands: Vec<Scripted>,
    zones: BTreeMap<String, Vec<u8>>,
    /// Values by `bucket/key`.
    key_values: BTreeMap<String, Vec<u8>>,
    /// The values read from key-value buckets, which are treated as secrets.
    private: RefCell<Secrets>,
    /// The contents of downloadable files, keyed by URL.
    downloads: BTreeMap<String, Vec<u8>>,
    registrations: Option<Value>,
    refusals: BTreeMap<String, Cause>,
    read_only: bool,
    is_offline: bool,
    /// Free bytes of every file system.
    free: u64,
    modeless: Option<String>,
    modeless_reported: Cell<bool>,
    journal: Vec<String>,
    /// The journal of the current run. `saved` holds the journal of the previous run.
    writer: Option<Rc<journal::Writer>>,
    saved: journal::Saved,
    calls: RefCell<Vec<String>>,
    runs: u64,
    /// How many entries were written.
    writes: u64,
    time: Cell<Duration>,
    stop: Cell<Option<Stop>>,
    dice: Cell<u64>,
}

impl Default for Memory {
    fn default() -> Self {
        Self::new()
    }
}

/// Methods that set up the machine for a test. Their changes are not recorded in the journal.
impl Memory {
    /// Creates a machine with `/`, `/etc` and `/tmp`, the accounts `root` and `daemon`, and no
    /// commands. Its clock starts in July 2026.
    #[must_use]
    pub fn new() -> Self {
        let mut machine = Self {
            entries: BTreeMap::new(),
            devices: BTreeMap::new(),
            users: Vec::from([("root".to_owned(), 0), ("daemon".to_owned(), 1)]),
            groups: Vec::from([("root".to_owned(), 0), ("daemon".to_owned(), 1)]),
            directory: Vec::new(),
            commands: Vec::new(),
            zones: BTreeMap::new(),
            key_values: BTreeMap::new(),
            private: RefCell::default(),
            downloads: BTreeMap::new(),
            registrations: None,
            refusals: BTreeMap::new(),
            read_only: false,
            is_offline: false,
            free: 1 << 30,
            modeless: None,
            modeless_reported: Cell::new(false),
            journal: Vec::new(),
            writer: None,
            saved: journal::Saved::default(),
            calls: RefCell::new(Vec::new()),
            runs: 0,
            writes: 0,
            time: Cell::new(Duration::from_secs(1_782_864_000)),
            stop: Cell::new(None),
            dice: Cell::new(0x2545_f491_4f6c_dd1d),
        };
        for path in ["/", "/etc", "/tmp"] {
            machine.put(path, What::Directory, 0o755);
        }
        machine
    }

    /// Adds a regular file owned by root with mode 0644, and its parent directories.
    #[must_use]
    pub fn with_file(mut self, path: &str, content: impl AsRef<[u8]>) -> Self {
        self.place_file(path, content);
        self
    }

    /// Like [`Memory::with_file`], but in place, to simulate a command's side effect.
    pub fn place_file(&mut self, path: &str, content: impl AsRef<[u8]>) {
        self.place_directory(parent(path));
        self.put(path, What::File(content.as_ref().to_vec()), 0o644);
    }

    /// Stores a value in a simulated key-value bucket.
    #[must_use]
    pub fn with_key_value(mut self, bucket: &str, key: &str, value: &str) -> Self {
        let name = format!("{bucket}/{key}");
        self.key_values.insert(name, value.as_bytes().to_vec());
        self
    }

    /// Marks the system as not running, as with `--root`.
    #[must_use]
    pub fn offline(mut self) -> Self {
        self.is_offline = true;
        self
    }

    /// Sets how many bytes are free on each file system.
    #[must_use]
    pub fn with_free(mut self, bytes: u64) -> Self {
        self.free = bytes;
        self
    }

    /// Adds a file that can be downloaded from `address`.
    #[must_use]
    pub fn with_download(mut self, address: &str, content: &str) -> Self {
        self.downloads
            .insert(address.to_owned(), content.as_bytes().to_vec());
        self
    }

    fn download(&self, address: &str) -> Result<&[u8]> {
        let found = self.downloads.get(address).map(Vec::as_slice);
        found.ok_or_else(|| refused("download", address, Cause::NotFound))
    }

    /// Sets the entries of the service registry. Every query returns all of them, whatever its
    /// filter.
    #[must_use]
    pub fn with_registrations(mut self, entries: Value) -> Self {
        self.registrations = Some(entries);
        self
    }

    /// Adds a directory owned by root with mode 0755, and its parent directories.
    pub fn place_directory(&mut self, path: &str) {
        if !self.entries.contains_key(path) {
            self.place_directory(parent(path));
            self.put(path, What::Directory, 0o755);
        }
    }

    /// Removes a file, a symlink or an empty directory, to simulate a command's side effect.
    pub fn take_away(&mut self, path: &str) {
        self.entries.remove(path);
    }

    /// Like [`Memory::place_directory`], but as a builder method.
    #[must_use]
    pub fn with_directory(mut self, path: &str) -> Self {
        self.place_directory(path);
        self
    }

    /// Adds a symlink.
    #[must_use]
    pub fn with_link(mut self, path: &str, target: &str) -> Self {
        self.place_directory(parent(path));
        self.put(path, What::Link(target.to_owned()), 0o777);
        self
    }

    /// Adds a FIFO, socket or device.
    #[must_use]
    pub fn with_special(mut self, path: &str) -> Self {
        self.place_directory(parent(path));
        self.put(path, What::Special, 0o644);
        self
    }

    /// Sets owner, group and mode of a path.
    #[must_use]
    pub fn with_attributes(mut self, path: &str, uid: u32, gid: u32, mode: u32) -> Self {
        if let Some(entry) = self.entries.get_mut(path) {
            (entry.uid, entry.gid, entry.mode) = (uid, gid, mode);
        }
        self
    }

    /// Adds a user and a group with this name and id.
    #[must_use]
    pub fn with_account(mut self, name: &str, id: u32) -> Self {
        self.add_account(name, id);
        self
    }

    /// As [`Memory::with_account`], for an account of a directory service.
    #[must_use]
    pub fn with_directory_account(mut self, name: &str, id: u32) -> Self {
        self.directory.push((name.to_owned(), id));
        self.with_account(name, id)
    }

    /// Like [`Memory::with_account`], but in place, to simulate a command's side effect.
    pub(crate) fn add_account(&mut self, name: &str, id: u32) {
        self.users.push((name.to_owned(), id));
        self.groups.push((name.to_owned(), id));
    }

    /// Adds the reply to a command line, in which `*` matches any text. The first match is used.
    #[must_use]
    pub fn with_command(mut self, pattern: &str, reply: Reply) -> Self {
        self.commands.push(Scripted {
            pattern: pattern.to_owned(),
            reply,
        });
        self
    }

    /// Changes the reply to a command line, to simulate another command's side effect.
    pub fn now_answers(&mut self, pattern: &str, reply: Reply) {
        if let Some(known) = self
            .commands
            .iter_mut()
            .find(|known| known.pattern == pattern)
        {
            known.reply = reply;
        }
    }

    /// Adds a time zone, in TZif format.
    #[must_use]
    pub fn with_zone(mut self, name: &str, bytes: &[u8]) -> Self {
        self.zones.insert(name.to_owned(), bytes.to_vec());
        self
    }

    /// Makes each change of a path fail. With [`Cause::Busy`] the file is written in place, as on a
    /// bind mount.
    #[must_use]
    pub fn refusing(mut self, path: &str, cause: Cause) -> Self {
        self.refusals.insert(path.to_owned(), cause);
        self
    }

    /// Makes each change of any file fail, as on a read-only root.
    #[must_use]
    pub fn read_only(mut self) -> Self {
        self.read_only = true;
        self
    }

    /// Makes everything below a directory ignore owners and modes, as on FAT.
    #[must_use]
    pub fn without_modes_below(mut self, path: &str) -> Self {
        self.modeless = Some(path.to_owned());
        self
    }

    /// Requests a stop, as a signal does.
    pub fn stop(&self, stop: Stop) {
        self.stop.set(Some(stop));
    }

    fn put(&mut self, path: &str, what: What, mode: u32) {
        self.writes += 1;
        let modified = self.now();
        self.entries.insert(
            path.to_owned(),
            Entry {
                what,
                uid: 0,
                gid: 0,
                mode,
                modified,
            },
        );
    }
}

/// Methods for inspecting the machine after a test run.
impl Memory {
    /// Changes made through [`crate::host::Files`], in order: `write /etc/motd`, `attributes
    /// /etc/motd`, `directory /srv`, `remove /x`.
    #[must_use]
    pub fn journal(&self) -> &[String] {
        &self.journal
    }

    /// The command lines that were run, in order, words separated by spaces.
    #[must_use]
    pub fn calls(&self) -> Vec<String> {
        self.calls.borrow().clone()
    }

    /// Clears the journal and the calls, before a second run.
    pub fn forget(&mut self) {
        self.journal.clear();
        self.calls.borrow_mut().clear();
    }

    /// The text of a regular file.
    #[must_use]
    pub fn text(&self, path: &str) -> Option<&str> {
        match self.entries.get(path).map(|entry| &entry.what) {
            Some(What::File(bytes)) => core::str::from_utf8(bytes).ok(),
            _ => None,
        }
    }

    /// Every path with its kind, content, owner, group and mode, to compare machines.
    #[must_use]
    pub fn snapshot(&self) -> BTreeMap<String, String> {
        let describe = |entry: &Entry| {
            let what = match &entry.what {
                What::File(bytes) => format!("file \"{}\"", bytes.escape_ascii()),
                What::Directory => "directory".to_owned(),
                What::Link(target) => format!("link to {target}"),
                What::Special => "special".to_owned(),
            };
            format!("{}:{} {:04o} {what}", entry.uid, entry.gid, entry.mode)
        };
        let entries = self.entries.iter();
        entries
            .map(|(path, entry)| (path.clone(), describe(entry)))
            .collect()
    }

    /// The owner, group and mode of the entry at `path`.
    #[must_use]
    pub fn attributes(&self, path: &str) -> Option<(u32, u32, u32)> {
        self.entries
            .get(path)
            .map(|entry| (entry.uid, entry.gid, entry.mode))
    }
}

impl Accounts for Memory {
    fn user(&self, name: &str) -> Result<Option<u32>> {
        Ok(number(&self.users, name))
    }

    fn group(&self, name: &str) -> Result<Option<u32>> {
        Ok(number(&self.groups, name))
    }

    fn user_name(&self, uid: u32) -> Option<String> {
        name(&self.users, uid)
    }

    fn group_name(&self, gid: u32) -> Option<String> {
        name(&self.groups, gid)
    }

    fn directory_id(&self, _: AccountKind, key: &str) -> Option<u32> {
        number(&self.directory, key).filter(|id| name(&self.directory, *id).is_some())
    }

    fn current(&self) -> (u32, u32) {
        (0, 0)
    }

    fn home(&self, uid: u32) -> Option<String> {
        (uid == 0).then(|| "/root".to_owned())
    }

    fn lock_accounts(&mut self) -> Result<AccountLock> {
        Ok(Box::new(()))
    }
}

impl Network for Memory {
    fn key_value(&self, bucket: &str, key: &str) -> Result<Vec<u8>> {
        let value = self.key_values.get(&format!("{bucket}/{key}"));
        value
            .inspect(|value| self.private.borrow_mut().add_stored(value))
            .cloned()
            .ok_or_else(|| RenderFault::Unavailable { function: "kvGet" }.into())
    }

    fn private_values(&self) -> Secrets {
        self.private.borrow().clone()
    }

    fn add_private(&self, value: &Value) {
        self.private.borrow_mut().add_value(value);
    }

    fn is_current(&self, path: &str, address: &str, _: &[(String, String)]) -> Result<bool> {
        let wanted = self.download(address)?;
        match self.stat_target(path)? {
            None => Ok(false),
            Some(_) => Ok(self.read(path, u64::MAX)? == wanted),
        }
    }

    fn registrations(&self, _filter: [&str; 4]) -> Result<Value> {
        let function = "registrations";
        let entries = self.registrations.clone();
        entries.ok_or_else(|| RenderFault::Unavailable { function }.into())
    }
}

impl Probes for Memory {
    fn request(&self, request: &HttpRequest<'_>) -> Result<HttpAnswer> {
        let content = self.downloads.get(request.address);
        Ok(HttpAnswer {
            status: if content.is_some() { 200 } else { 404 },
            headers: Vec::from(["content-type: text/plain".to_owned()]),
            body: content.cloned().unwrap_or_default(),
        })
    }
}

impl Clock for Memory {
    fn now(&self) -> Timestamp {
        let time = self.time.get();
        Timestamp {
            seconds: time.as_secs() as i64,
            nanos: time.subsec_nanos(),
        }
    }

    fn monotonic(&self) -> Duration {
        self.time.get()
    }

    fn sleep(&self, duration: Duration) {
        self.time.set(self.time.get() + duration);
    }

    /// Returns pseudo-random bytes. Every new machine produces the same sequence.
    fn random(&self) -> [u8; 16] {
        let mut bytes = [0; 16];
        for half in bytes.as_chunks_mut().0 {
            let mut state = self.dice.get();
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            self.dice.set(state);
            *half = state.to_le_bytes();
        }
        bytes
    }

    fn zone(&self, name: &str) -> Option<Vec<u8>> {
        self.zones.get(name).cloned()
    }
}

fn parent(path: &str) -> &str {
    match path.rfind('/') {
        None | Some(0) => "/",
        Some(at) => &path[..at],
    }
}

fn number(accounts: &[(String, u32)], name: &str) -> Option<u32> {
    accounts
        .iter()
        .find(|(known, _)| known == name)
        .map(|&(_, id)| id)
        .or_else(|| name.parse().ok())
}

fn name(accounts: &[(String, u32)], id: u32) -> Option<String> {
    accounts
        .iter()
        .find(|&&(_, known)| known == id)
        .map(|(name, _)| name.clone())
}

fn refused(operation: &'static str, object: &str, cause: Cause) -> Error {
    let text = match cause {
        Cause::NotFound => "no such file or directory",
        Cause::Exists => "file exists",
        Cause::Denied => "permission denied",
        Cause::ReadOnly => "read-only file system",
        Cause::Busy => "device or resource busy",
        Cause::CrossDevice => "invalid cross-device link",
        Cause::NotDirectory => "not a directory",
        Cause::IsDirectory => "is a directory",
        Cause::NotEmpty => "directory not empty",
        Cause::Symlink => "too many levels of symbolic links",
        Cause::Full => "no space left on device",
        Cause::Unsupported => "operation not supported",
        Cause::TimedOut => "timed out",
        Cause::Stopped => "ended by a signal to ccm",
        Cause::Other => "invalid argument",
    };
    Kind::System(System {
        operation,
        object: object.to_string(),
        cause,
        text: text.to_owned(),
    })
    .into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::{Attributes, Command, Content, FileKind, Files, Processes};

    fn cause(result: Result<impl Sized>) -> Cause {
        match result.err().unwrap().kind() {
            Kind::System(system) => system.cause,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_written_file_keeps_the_attributes_it_had() {
        let mut machine =
            Memory::new()
                .with_file("/etc/motd", "old")
                .with_attributes("/etc/motd", 1, 2, 0o640);
        let mode = Attributes::of_mode(0o600);
        machine
            .write("/etc/motd", Content::Bytes(b"new"), &mode)
            .unwrap();
        assert_eq!(machine.text("/etc/motd"), Some("new"));
        assert_eq!(machine.attributes("/etc/motd"), Some((1, 2, 0o600)));
        assert_eq!(machine.journal(), ["write /etc/motd"]);
    }

    #[test]
    fn a_link_is_replaced_and_its_target_stays() {
        let mut machine = Memory::new()
            .with_file("/etc/victim", "v")
            .with_link("/tmp/l", "../etc/victim");
        assert!(
            machine
                .stat("/tmp/l")
                .unwrap()
                .is_some_and(|stat| stat.kind == FileKind::Symlink)
        );
        assert!(
            machine
                .stat_target("/tmp/l")
                .unwrap()
                .is_some_and(|stat| stat.kind == FileKind::Regular)
        );
        machine
            .write("/tmp/l", Content::Bytes(b"x"), &Attributes::default())
            .unwrap();
        assert_eq!(
            (machine.text("/tmp/l"), machine.text("/etc/victim")),
            (Some("x"), Some("v"))
        );
    }

    #[test]
    fn a_path_below_a_file_is_absent_and_cannot_be_written() {
        let mut machine = Memory::new().with_file("/etc/motd", "");
        assert!(machine.stat("/etc/motd/x").unwrap().is_none());
        let written = machine.write("/etc/motd/x", Content::Bytes(b""), &Attributes::default());
        assert_eq!(cause(written), Cause::NotDirectory);
    }

    #[test]
    fn a_link_that_leads_to_itself_is_an_error() {
        let machine = Memory::new().with_link("/tmp/l", "l");
        assert_eq!(cause(machine.stat_target("/tmp/l")), Cause::Symlink);
    }

    #[test]
    fn only_a_recursive_removal_empties_a_directory() {
        let mut machine = Memory::new()
            .with_file("/srv/a/b", "")
            .with_file("/srv2", "");
        assert_eq!(
            cause(machine.remove_directory("/srv", false)),
            Cause::NotEmpty
        );
        machine.remove_directory("/srv", true).unwrap();
        assert!(
            machine.stat("/srv/a/b").unwrap().is_none() && machine.stat("/srv2").unwrap().is_some()
        );
        assert_eq!(machine.list("/").unwrap(), ["etc", "srv2", "tmp"]);
    }

    #[test]
    fn scripts_answer_in_order_and_change_the_machine_only_when_run() {
        let effect = |machine: &mut Memory| machine.place_file("/made", "");
        let mut machine = Memory::new()
            .with_command("/bin/make *", Reply::says("first").once().doing(effect))
            .with_command("/bin/make*", Reply::exits(2));
        let command = Command {
            program: "/bin/make".to_owned(),
            arguments: Vec::from(["it".to_owned()]),
            ..Command::default()
        };
        assert_eq!(machine.ask(&command).unwrap().stdout, b"first");
        assert!(machine.text("/made").is_none());
        machine.run(&command).unwrap();
        assert!(machine.text("/made").is_some());
        assert_eq!(machine.run(&command).unwrap().code, 2);
        assert_eq!(machine.find("make").as_deref(), Some("/bin/make"));
        assert_eq!(machine.calls().len(), 3);
    }

    #[test]
    fn a_command_past_its_deadline_is_ended_there() {
        let mut machine =
            Memory::new().with_command("sleep*", Reply::exits(0).taking(Duration::from_secs(9)));
        let command = Command {
            program: "sleep".to_owned(),
            timeout: Some(Duration::from_secs(1)),
            ..Command::default()
        };
        let before = machine.monotonic();
        assert_eq!(cause(machine.run(&command)), Cause::TimedOut);
        assert_eq!(machine.monotonic() - before, Duration::from_secs(1));
    }
}
