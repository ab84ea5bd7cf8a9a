//! What the laws need of a machine, and the system that each machine starts with.

use std::collections::{BTreeMap, BTreeSet};

use ccm_core::host::{Attributes, Content, FileKind, Files};
use ccm_core::text::path;
use serde_json::Value;

use super::generate::NAMES;
use super::site::{Entry, Site};

/// A machine in memory, or a real one.
pub(crate) trait Machine {
    /// Starts again with the system and the files of a site.
    fn reset(&mut self, site: &Site);
    fn apply(&mut self, site: &Site, mode: Mode) -> Ran;
    /// Takes the last run back, and returns the errors.
    fn undo(&mut self) -> Vec<String>;
    fn files(&self) -> &dyn Files;

    /// A first run.
    fn first(&mut self, site: &Site, mode: Mode) -> Ran {
        self.reset(site);
        self.apply(site, mode)
    }

    /// Everything that resources can change.
    fn state(&self) -> State {
        state(self.files(), "", &[&STORED[..], &RUNNING].concat())
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    Plain,
    Dry,
    Undoable,
    /// The run ends without a warning after so many resources, if it has that many. In memory,
    /// retirements count too.
    KilledAfter(usize),
}

/// The result of a run.
#[derive(Default)]
pub(crate) struct Ran {
    /// As JSON.
    pub(crate) events: Vec<Value>,
    pub(crate) warnings: String,
}

impl Ran {
    /// Whether the resource of this index has an outcome such as `changed`.
    pub(crate) fn has(&self, index: usize, outcome: &str) -> bool {
        self.events[index][outcome] == true
    }

    /// The index of the first resource with an outcome.
    pub(crate) fn first(&self, outcome: &str) -> Option<usize> {
        self.events.iter().position(|event| event[outcome] == true)
    }

    pub(crate) fn changed_types(&self) -> BTreeSet<String> {
        let changed = self.events.iter().filter(|event| event["changed"] == true);
        let types = changed.filter_map(|event| event["type"].as_str());
        types.map(String::from).collect()
    }
}

/// Kind, owner, mode and content of each path.
pub(crate) type State = BTreeMap<String, String>;

/// What a disk has.
pub(crate) const STORED: [&str; 4] = ["/etc", "/home", "/srv", "/var/packages"];
/// What only a running system has.
const RUNNING: [&str; 6] = [
    "/proc/sys/kernel/hostname",
    "/proc/sys/net/ipv4/ip_default_ttl",
    "/proc/sys/net/ipv4/tcp_fin_timeout",
    "/run/up",
    "/sys/module",
    "/var/ticks",
];

/// The state of some paths, in the system at `root`.
pub(crate) fn state(files: &dyn Files, root: &str, tops: &[&str]) -> State {
    let mut state = State::new();
    let mut paths: Vec<String> = tops.iter().map(|top| (*top).to_owned()).collect();
    while let Some(path) = paths.pop() {
        let real = format!("{root}{path}");
        let Some(stat) = files.stat(&real).unwrap() else {
            continue;
        };
        let content = match stat.kind {
            FileKind::Directory => {
                let names = files.list(&real).unwrap();
                paths.extend(names.iter().map(|name| format!("{path}/{name}")));
                "directory".into()
            }
            FileKind::Symlink => format!("link to {}", files.read_link(&real).unwrap()),
            _ => String::from_utf8_lossy(&files.read(&real, 1 << 24).unwrap()).into_owned(),
        };
        let description = format!("{}:{} {:o} {content}", stat.uid, stat.gid, stat.mode);
        state.insert(path, description);
    }
    state
}

/// Fails with the first path that differs.
pub(crate) fn same(expected: &State, found: &State, what: &str) -> Result<(), String> {
    let mut paths = expected.keys().chain(found.keys());
    match paths.find(|path| expected.get(*path) != found.get(*path)) {
        Some(path) => Err(format!(
            "{what}, {path} is {:?} and not {:?}",
            found.get(path),
            expected.get(path)
        )),
        None => Ok(()),
    }
}

/// Creates the system and the files of a site at `root`.
pub(crate) fn install(site: &Site, root: &str, files: &mut dyn Files) {
    for (path, entry) in SYSTEM.iter().chain(&site.start) {
        put(&format!("{root}{path}"), *entry, files);
    }
    for name in NAMES.into_iter().chain(["rcS"]) {
        let script = format!("{root}/etc/init.d/{name}");
        put(&script, Entry::File(SERVICE), files);
        let program = Attributes::of_mode(0o755);
        files.set_attributes(&script, &program).unwrap();
    }
}

pub(crate) fn put(path: &str, entry: Entry, files: &mut dyn Files) {
    let (directory, file) = (Attributes::of_mode(0o755), Attributes::of_mode(0o644));
    let parent = path::parent(path);
    files.make_directories(&parent, &directory).unwrap();
    match entry {
        Entry::File(text) => {
            let content = Content::Bytes(text.as_bytes());
            files.write(path, content, &file).map(drop)
        }
        Entry::Directory => files.make_directories(path, &directory),
        Entry::Link(target) => files.make_link(path, target),
    }
    .unwrap();
}

/// The files beside the manifests. `tree.tgz` has those of `packed`.
pub(crate) const SOURCES: [(&str, &str); 5] = [
    ("/site/tree/a", "[s]\nk = 1\n"),
    ("/site/tree/c", "# copied\n"),
    ("/site/templates/b", "# rendered [[ 1 + 1 ]]\n"),
    ("/site/templates/e/c", "# rendered\n"),
    ("/site/packed/p", "packed"),
];

/// A service that only keeps its state.
pub(crate) const SERVICE: &str = "#!/bin/sh
case $1 in
    start|restart) echo up >/run/up/${0##*/} ;;
    stop) rm -f /run/up/${0##*/} ;;
    status) [ -e /run/up/${0##*/} ] || exit 3 ;;
esac
";

#[rustfmt::skip]
const SYSTEM: &[(&str, Entry)] = &[
    ("/etc/.pwd.lock", Entry::File("")),
    ("/etc/config/net", Entry::File("config zone 'lan'\n\toption k '1'\n")),
    ("/etc/cron.d", Entry::Directory),
    ("/etc/fstab", Entry::File("# static file systems\n/srv/t/w none swap sw 0 0\nnone /srv/t/p tmpfs rw\n")),
    ("/etc/group", Entry::File("root:x:0:\nstaff:x:50:\nolaf:x:1000:\n")),
    ("/etc/hostname", Entry::File("box\n")),
    ("/etc/modules-load.d", Entry::Directory),
    ("/etc/os-release", Entry::File("ID=debian\n")),
    ("/etc/passwd", Entry::File("root:x:0:0::/root:/bin/sh\nolaf:x:1000:1000::/home/olaf:/bin/sh\n")),
    ("/etc/rc2.d", Entry::Directory),
    ("/etc/shadow", Entry::File("root:*:1::::::\nolaf:*:1::::::\n")),
    ("/etc/sysctl.d", Entry::Directory),
    ("/home/olaf", Entry::Directory),
    ("/run/up", Entry::Directory),
    ("/srv/t", Entry::Directory),
    ("/sys/module", Entry::Directory),
    ("/var/packages", Entry::Directory),
    ("/var/ticks", Entry::Directory),
];
