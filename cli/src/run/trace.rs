//! Logs a run's operations on the machine, for `--info` and `--debug`.
//!
//! [`Traced`] wraps the host, and logs each call with its result and duration. `--info` shows
//! changes and the commands that make them; `--debug` adds read-only calls. Without these flags the
//! wrapper is not used.

mod command;

use core::net::IpAddr;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use ccm_core::host::{
    AccountKind, AccountLock, Accounts, Archive, Attributes, Check, Clock, Command, Content, Disk,
    Disks, DnsQuestion, FileKind, FileLock, FileVersion, Files, Host, HttpAnswer, HttpRequest,
    IsIgnored, Modeless, NetlinkFilter, NetlinkRequest, Network, OnChange, Operation, Output,
    Owners, PathChange, Probes, Processes, Stat, Stop, Survey, Timestamp, Unpack, Volume, Written,
};
use ccm_core::text::secret::Secrets;
use ccm_core::value::{Text, Value};
use ccm_core::{Error, Result, forward_to_host};
use ccm_platform::Linux;

use self::command::run_and_log;
use crate::console::logger::{Console, Level, shown};

/// A host wrapper that logs each operation.
pub(crate) struct Traced<'a> {
    host: &'a mut Linux,
    console: &'a Console,
    /// The programs whose path has been logged already. This avoids repeats, since all resources of
    /// a type look up the same programs.
    found: RefCell<BTreeSet<Text>>,
    /// The secrets passed to [`Processes::hide_in_log`].
    printed: RefCell<Secrets>,
}

impl<'a> Traced<'a> {
    pub(crate) fn new(host: &'a mut Linux, console: &'a Console) -> Self {
        Self {
            host,
            console,
            found: RefCell::default(),
            printed: RefCell::default(),
        }
    }

    /// Runs a read-only operation and logs it at debug level.
    fn saw<T>(
        &self,
        what: &str,
        path: &str,
        look: impl FnOnce(&Linux) -> Result<T>,
        seen: impl FnOnce(&T) -> String,
    ) -> Result<T> {
        let began = Instant::now();
        let result = look(self.host);
        self.log_seen(what, path, began, result.as_ref().map(seen));
        result
    }

    /// Runs an operation that changes the machine, and logs it at info level.
    fn did<T>(
        &mut self,
        what: &str,
        path: &str,
        act: impl FnOnce(&mut Linux) -> Result<T>,
    ) -> Result<T> {
        let began = Instant::now();
        let result = act(self.host);
        log_done(self.console, what, path, began, result.as_ref().err());
        result
    }

    fn log_seen(&self, what: &str, path: &str, began: Instant, seen: Result<String, &Error>) {
        let seen = seen.map_err(ToString::to_string);
        log(self.console, Level::Debug, what, path, began, seen);
    }
}

fn log_done(console: &Console, what: &str, path: &str, began: Instant, error: Option<&Error>) {
    let done = error.map_or_else(|| Ok("done".to_owned()), |error| Err(error.to_string()));
    log(console, Level::Info, what, path, began, done);
}

fn log(
    console: &Console,
    level: Level,
    what: &str,
    path: &str,
    began: Instant,
    result: std::result::Result<String, String>,
) {
    if !console.shows(level) {
        return;
    }
    let mut private = console.private.secrets();
    if console.private.is_cut_in(path) {
        private.add_all(&[path]);
    }
    let hide = |text: &str| private.hide(text).into_owned();
    let result = match result {
        Ok(seen) => ("result", hide(&seen)),
        Err(error) => ("error", hide(&error)),
    };
    let runtime = ("runtime", precise(began.elapsed()));
    console.diagnose(level, what, &[("path", hide(path)), result, runtime]);
}

/// Formats a duration precisely, since most calls take less than a millisecond.
fn precise(time: Duration) -> String {
    match time.as_millis() {
        0 => format!("{}µs", time.as_micros()),
        _ => shown(time),
    }
}

fn status(stat: &Option<Stat>) -> String {
    let Some(stat) = stat else {
        return "missing".into();
    };
    let kind = match stat.kind {
        FileKind::Regular => "file",
        FileKind::Directory => "directory",
        FileKind::Symlink => "symlink",
        FileKind::Special(_) => "device, FIFO or socket",
    };
    format!(
        "{kind}, mode {:04o}, owner {}:{}, {} bytes",
        stat.mode, stat.uid, stat.gid, stat.size
    )
}

fn bytes(content: &impl AsRef<[u8]>) -> String {
    format!("{} bytes", content.as_ref().len())
}

/// Wraps a callback so that its operations are logged too. It gets a second host handle, since the
/// first is borrowed while it runs.
fn traced<'a>(
    check: &'a Check<'_>,
    companion: Linux,
    console: &'a Console,
) -> impl Fn(&mut dyn Host, &str) -> Result<()> {
    let companion = RefCell::new(companion);
    move |_, path| check(&mut Traced::new(&mut companion.borrow_mut(), console), path)
}

impl Files for Traced<'_> {
    fn stat(&self, path: &str) -> Result<Option<Stat>> {
        self.saw("status read", path, |host| host.stat(path), status)
    }

    fn stat_target(&self, path: &str) -> Result<Option<Stat>> {
        self.saw("status read", path, |host| host.stat_target(path), status)
    }

    fn read(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        self.saw("file read", path, |host| host.read(path, limit), bytes)
    }

    fn read_start(&self, path: &str, count: usize) -> Result<Vec<u8>> {
        let read = |host: &Linux| host.read_start(path, count);
        self.saw("start of file read", path, read, bytes)
    }

    fn read_unfollowed(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        let read = |host: &Linux| host.read_unfollowed(path, limit);
        self.saw("file read", path, read, bytes)
    }

    fn holds(&self, path: &str, content: &[u8]) -> Result<bool> {
        let compare = |host: &Linux| host.holds(path, content);
        self.saw("content compared", path, compare, |same| is_same(*same))
    }

    fn digest(&self, path: &str) -> Result<String> {
        // Do not log the digest: the digest of a short secret gives the secret away.
        let hidden = |_: &String| "done".into();
        self.saw("digest computed", path, |host| host.digest(path), hidden)
    }

    fn same(&self, path: &str, other: &str) -> Result<bool> {
        let compare = |host: &Linux| host.same(path, other);
        self.saw("content compared", path, compare, |same| is_same(*same))
    }

    fn list(&self, path: &str) -> Result<Vec<String>> {
        let count = |names: &Vec<String>| format!("{} names", names.len());
        self.saw("directory read", path, |host| host.list(path), count)
    }

    fn read_link(&self, path: &str) -> Result<String> {
        self.saw(
            "symlink read",
            path,
            |host| host.read_link(path),
            Clone::clone,
        )
    }

    fn write_checked(
        &mut self,
        path: &str,
        content: Content<'_>,
        attributes: &Attributes,
        check: Option<&Check<'_>>,
    ) -> Result<Written> {
        let Some(check) = check else {
            let write = |host: &mut Linux| host.write(path, content, attributes);
            return self.did("file written", path, write);
        };
        let traced = traced(check, self.host.companion(), self.console);
        let write = |host: &mut Linux| host.write_checked(path, content, attributes, Some(&traced));
        self.did("file written", path, write)
    }

    fn check_content(
        &mut self,
        path: &str,
        content: &[u8],
        attributes: &Attributes,
        check: &Check<'_>,
    ) -> Result<()> {
        let traced = traced(check, self.host.companion(), self.console);
        let check = |host: &mut Linux| host.check_content(path, content, attributes, &traced);
        self.did("new content checked", path, check)
    }

    fn unpack(&mut self, archive: Archive<'_>, how: &Unpack<'_>) -> Result<Option<String>> {
        let path = match archive {
            Archive::File(path) | Archive::Download { beside: path, .. } => path,
        };
        self.did("archive unpacked", path, |host| host.unpack(archive, how))
    }

    fn list_members(&self, archive: &str, how: &Unpack<'_>) -> Result<Vec<String>> {
        let list = |host: &Linux| host.list_members(archive, how);
        let count = |names: &Vec<String>| format!("{} members", names.len());
        self.saw("archive listed", archive, list, count)
    }

    fn is_never_unpacked(&self, archive: &str, how: &Unpack<'_>) -> Result<bool> {
        let look = |host: &Linux| host.is_never_unpacked(archive, how);
        let seen = |is_new: &bool| {
            if *is_new {
                "not unpacked"
            } else {
                "left alone"
            }
            .into()
        };
        self.saw("archive read", archive, look, seen)
    }

    fn process(&mut self, name: &str, text: &[u8], change: &Check<'_>) -> Result<Vec<u8>> {
        let traced = traced(change, self.host.companion(), self.console);
        self.host.process(name, text, &traced)
    }

    fn is_replaced_by(&mut self, path: &str, change: &Check<'_>) -> Result<bool> {
        let traced = traced(change, self.host.companion(), self.console);
        self.host.is_replaced_by(path, &traced)
    }

    fn usage(&self, path: &str) -> Result<u8> {
        let percent = |percent: &u8| format!("{percent} %");
        self.saw(
            "file system examined",
            path,
            |host| host.usage(path),
            percent,
        )
    }

    fn set_attributes(&mut self, path: &str, attributes: &Attributes) -> Result<bool> {
        let set = |host: &mut Linux| host.set_attributes(path, attributes);
        self.did("owner and mode set", path, set)
    }

    fn survey(&self, path: &str, owners: &Owners<'_>) -> Result<Survey> {
        let count = |found: &Survey| format!("{} differ", found.differing.count);
        self.saw("tree examined", path, |it| it.survey(path, owners), count)
    }

    fn set_owners(&mut self, path: &str, owners: &Owners<'_>) -> Result<()> {
        self.did("owners set", path, |host| host.set_owners(path, owners))
    }

    fn replace_directory_by_link(&mut self, path: &str, target: &str) -> Result<()> {
        let replace = |host: &mut Linux| host.replace_directory_by_link(path, target);
        self.did("directory replaced by a symlink", path, replace)
    }

    fn make_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        let make = |host: &mut Linux| host.make_directory(path, attributes);
        self.did("directory created", path, make)
    }

    fn make_filled_directory(
        &mut self,
        path: &str,
        attributes: &Attributes,
        fill: &Check<'_>,
    ) -> Result<()> {
        let traced = traced(fill, self.host.companion(), self.console);
        let make = |host: &mut Linux| host.make_filled_directory(path, attributes, &traced);
        self.did("directory created", path, make)
    }

    fn replace_link_by_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        let replace = |host: &mut Linux| host.replace_link_by_directory(path, attributes);
        self.did("symlink replaced by a directory", path, replace)
    }

    fn make_link(&mut self, path: &str, target: &str) -> Result<()> {
        let make = |host: &mut Linux| host.make_link(path, target);
        self.did("symlink created", path, make)
    }

    fn set_link_owner(&mut self, path: &str, owner: &Attributes) -> Result<()> {
        self.did("owner set", path, |host| host.set_link_owner(path, owner))
    }

    fn remove(&mut self, path: &str) -> Result<()> {
        self.did("file removed", path, |host| host.remove(path))
    }

    fn remove_directory(&mut self, path: &str, recursive: bool) -> Result<()> {
        let remove = |host: &mut Linux| host.remove_directory(path, recursive);
        self.did("directory removed", path, remove)
    }

    fn change_all(&mut self, changes: &[PathChange], report: &OnChange<'_>) -> Result<()> {
        let (console, began) = (self.console, Cell::new(Instant::now()));
        self.host.change_all(changes, &|change, error| {
            let what = match change.operation {
                Operation::MakeDirectory => "directory created",
                Operation::Copy { .. } => "file written",
                Operation::Link(_) => "symlink created",
                Operation::SetAttributes => "owner and mode set",
                Operation::Remove => "file removed",
                Operation::RemoveTree => "directory removed",
            };
            let began = began.replace(Instant::now());
            log_done(console, what, &change.path, began, error);
            report(change, error);
        })
    }

    fn disks(&self) -> Option<&dyn Disks> {
        ccm_core::parts::USES_DISKS.then_some(self)
    }

    fn disks_mut(&mut self) -> Option<&mut dyn Disks> {
        ccm_core::parts::USES_DISKS.then_some(self)
    }

    forward_to_host! {
        fn state_directory(&self) -> Option<String>;
        fn volatile_directory(&self) -> Option<String>;
        fn free(&self, path: &str) -> Result<u64>;
        fn version(&self, path: &str) -> Option<FileVersion>;
        fn list_unsent(&self, directory: &str) -> Vec<String>;
        fn sent_patterns(&self, directory: &str) -> Result<Option<Box<IsIgnored>>>;
        fn is_partly_sent(&self, directory: &str, mode: u32) -> bool;
        fn list_ignored(&self, site: &str, directory: &str) -> Result<Vec<String>>;
        fn is_mount_point(&self, path: &str) -> Result<bool>;
        fn is_same_inode(&self, path: &str, other: &str) -> bool;
        fn journal(&self) -> Option<std::rc::Rc<dyn ccm_core::host::Journal>>;
        fn masked_bits(&self, path: &str) -> Result<u32>;
        fn modeless(&self, path: &str) -> Option<Modeless>;
        fn storage(&self, directory: &str) -> ccm_core::host::Storage;
        fn umask(&self) -> u32;
        fn expect_writes(&self, writes: Vec<Option<ccm_core::host::ExpectedWrite>>);
    }

    forward_to_host! {
        fn lock_file(&mut self, path: &str) -> Result<Option<Box<dyn FileLock>>>;
    }
}

impl Disks for Traced<'_> {
    fn read_at(&self, path: &str, offset: u64, buffer: &mut [u8]) -> Result<()> {
        let part = format!("{} bytes at {offset}", buffer.len());
        let read = |host: &Linux| host.read_at(path, offset, buffer);
        self.saw("disk read", path, read, |()| part)
    }

    fn write_at(&mut self, path: &str, offset: u64, bytes: &[u8]) -> Result<()> {
        self.did("disk written", path, |host| {
            host.write_at(path, offset, bytes)
        })
    }

    fn allocate(&mut self, path: &str, start: &[u8], size: u64, may_reserve: bool) -> Result<()> {
        let allocate = |host: &mut Linux| host.allocate(path, start, size, may_reserve);
        self.did("file written", path, allocate)
    }

    forward_to_host! {
        fn examine(&self, path: &str) -> Result<Disk>;
        fn is_claimed(&self, path: &str) -> Result<bool>;
        fn volume(&self, directory: &str) -> Result<Volume>;
        fn page_size(&self) -> u64;
    }
}

fn is_same(same: bool) -> String {
    if same { "same" } else { "different" }.into()
}

impl Processes for Traced<'_> {
    fn find(&self, program: &str) -> Option<String> {
        let found = self.host.find(program);
        if self.found.borrow_mut().insert(program.into()) {
            let place = found.as_deref().unwrap_or("not on this machine");
            let hide = |text| self.console.private.hide(text);
            let pairs = [("program", hide(program)), ("result", hide(place))];
            self.console
                .diagnose(Level::Debug, "program searched", &pairs);
        }
        found
    }

    fn ask(&self, asked: &Command) -> Result<Output> {
        run_and_log(
            self.console,
            Level::Debug,
            asked,
            &self.printed.borrow(),
            |asked| self.host.ask(asked),
        )
    }

    fn run(&mut self, asked: &Command) -> Result<Output> {
        run_and_log(
            self.console,
            Level::Info,
            asked,
            self.printed.get_mut(),
            |asked| self.host.run(asked),
        )
    }

    fn hide_in_log(&self, secrets: &Secrets) {
        self.printed.replace(secrets.clone());
    }

    forward_to_host! {
        fn is_in_chroot(&self) -> bool;
        fn is_offline(&self) -> bool;
        fn build_time(&self) -> Option<i64>;
        fn working_directory(&self) -> Result<String>;
        fn proxy_variables(&self) -> Vec<String>;
        fn runs(&self) -> u64;
        fn is_writable_for_now(&self, point: &str) -> bool;
        fn stays_read_only(&self, path: &str) -> bool;
        fn stop_requested(&self) -> Option<Stop>;
    }

    forward_to_host! {
        fn set_hostname(&mut self, name: &str) -> bool;
        fn make_writable(&mut self) -> Result<()>;
        fn keep_writable(&mut self, point: &str);
        fn expect_restart(&mut self);
    }
}

impl Accounts for Traced<'_> {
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
        fn login_address(&self) -> Option<IpAddr>;
        fn is_from_login(&self) -> bool;
        fn home(&self, uid: u32) -> Option<String>;
    }

    forward_to_host! {
        fn lock_accounts(&mut self) -> Result<AccountLock>;
    }
}

impl Clock for Traced<'_> {
    fn sleep(&self, duration: Duration) {
        let pairs = [("time", shown(duration))];
        self.console.diagnose(Level::Debug, "waits", &pairs);
        self.host.sleep(duration);
    }

    forward_to_host! {
        fn now(&self) -> Timestamp;
        fn monotonic(&self) -> Duration;
        fn random(&self) -> [u8; 16];
        fn zone(&self, name: &str) -> Option<Vec<u8>>;
    }
}

impl Probes for Traced<'_> {
    fn connect(&self, place: &str, local: Option<IpAddr>, timeout: Duration) -> Result<()> {
        let connect = |host: &Linux| host.connect(place, local, timeout);
        self.saw("connection tried", place, connect, |()| "done".into())
    }

    fn resolve(&self, name: &str, timeout: Duration) -> Result<Vec<String>> {
        let resolve = |host: &Linux| host.resolve(name, timeout);
        self.saw("name resolved", name, resolve, |found| found.join(" "))
    }

    fn records(&self, question: &DnsQuestion<'_>) -> Result<Vec<String>> {
        let ask = |host: &Linux| host.records(question);
        self.saw("name server asked", question.name, ask, |found| {
            found.join(", ")
        })
    }

    fn request(&self, request: &HttpRequest<'_>) -> Result<HttpAnswer> {
        let send = |host: &Linux| host.request(request);
        let status = |answer: &HttpAnswer| answer.status.to_string();
        self.saw("web server asked", request.address, send, status)
    }

    forward_to_host! {
        fn addresses(&self, interface: &str) -> Result<Vec<String>>;
    }
}

impl Network for Traced<'_> {
    fn key_value(&self, bucket: &str, key: &str) -> Result<Vec<u8>> {
        let path = format!("kv://{bucket}/{key}");
        let read = |host: &Linux| host.key_value(bucket, key);
        self.saw("value read", &path, read, bytes)
    }

    fn is_current(&self, path: &str, address: &str, headers: &[(String, String)]) -> Result<bool> {
        let compare = |host: &Linux| host.is_current(path, address, headers);
        self.saw("version compared", address, compare, |same| is_same(*same))
    }

    fn registrations(&self, filter: [&str; 4]) -> Result<Value> {
        let read = |host: &Linux| host.registrations(filter);
        let count = |found: &Value| format!("{} entries", found.as_list().map_or(0, <[_]>::len));
        self.saw("registry read", &filter.join(" "), read, count)
    }

    forward_to_host! {
        fn ask_kernel(
            &self, request: &NetlinkRequest, keep: &NetlinkFilter<'_>
        ) -> Result<Option<Vec<Vec<u8>>>>;
        fn private_values(&self) -> Secrets;
        fn add_private(&self, value: &Value) -> ();
    }

    forward_to_host! {
        fn tell_kernel(&mut self, request: &NetlinkRequest) -> Result<()>;
    }
}

#[cfg(test)]
mod tests {

    /// A method that is not passed on would behave differently with `--info`, and the compiler
    /// would accept it.
    #[test]
    fn every_method_with_a_default_is_passed_on() {
        // These methods only call other methods.
        let composed = ["write", "write_state", "make_directories"];
        // This belongs to a lock, not to the host.
        let composed = composed.into_iter().chain(["yield_to_waiters"]);
        let names = |code: &'static str| {
            let lines = code
                .lines()
                .filter_map(|line| line.strip_prefix("    ")?.trim_start().strip_prefix("fn "));
            lines.filter_map(|line| line.split('(').next())
        };
        let ours: Vec<&str> = names(include_str!("trace.rs")).chain(composed).collect();
        let mut all = names(include_str!("../../../core/src/host/mod.rs"))
            .chain(names(include_str!("../../../core/src/host/files.rs")))
            .chain(names(include_str!("../../../core/src/host/processes.rs")))
            .chain(names(include_str!("../../../core/src/host/probes.rs")));
        assert_eq!(all.find(|name| !ours.contains(name)), None);
    }
}
