//! Random machines and manifests. Names come from small pools, so that resources meet.
//!
//! To add a type, add a row to [`GENERATORS`] and its paths to [`places`].

use ccm_core::resource::TYPES;
use serde_json::{Value, json};

use super::site::{Entry, Resource, Site};

/// The site of a seed.
pub(crate) fn site(seed: u64) -> Site {
    let mut dice = Dice::new(seed);
    let mut site = Site {
        seed,
        settings: Vec::new(),
        start: start(&mut dice),
        resources: Vec::new(),
    };
    for _ in 0..6 + dice.below(10) {
        // Most meetings are about files, and each run needs a subscriber.
        let kind = match dice.below(10) {
            0..=2 => "file",
            3 => "exec",
            _ => TYPES[dice.below(TYPES.len())].name,
        };
        // Consecutive entries of one file share a write.
        let has_entries = ["cron", "line", "mount", "sysctl", "uci"].contains(&kind);
        for _ in 0..=if has_entries { dice.below(3) } else { 0 } {
            let mut next = resource(kind, &mut dice);
            refer(&mut next, &site.all(), &mut dice);
            site.resources.push(next);
        }
    }
    site
}

/// A resource of a type.
pub(crate) fn resource(kind: &'static str, dice: &mut Dice) -> Resource {
    let row = GENERATORS.iter().find(|(name, _)| *name == kind);
    let (_, generator) = row.unwrap_or_else(|| panic!("{kind} has no generator"));
    let mut resource = Resource::new(kind, &generator(dice));
    if dice.below(4) == 0 {
        resource.set("alias", json!(dice.label("r")));
    }
    resource.is_name_alone = kind == "package" && resource.name() == NAMES[0];
    if resource.text("into") == Some("block") {
        resource.add_data("network", "{{ Data.prefix }}.0/24");
        resource.add_data("prefix", "10.0.0");
    }
    if kind == "apply" {
        for _ in 0..=dice.below(3) {
            let kind = dice.pick(&["file", "file", "line", "sysctl", "user", "cron"]);
            resource.children.push(self::resource(kind, dice));
        }
    }
    resource
}

/// The paths at or below which a resource reads or changes something.
pub(crate) fn places(resource: &Resource) -> Vec<String> {
    let name = resource.name();
    let paths: &[&str] = match resource.kind {
        "file" | "link" | "scaffold" => &[name],
        "line" => &[resource.text("path").unwrap_or(name)],
        "archive" => &[name, resource.text("extract_parent").unwrap_or(name)],
        "cron" => &["/etc/cron.d", "/etc/passwd"],
        "group" | "user" => &["/etc/passwd", "/home"],
        "hostname" => &["/etc/hostname", "/etc/hosts"],
        "module" => &["/etc/modules-load.d"],
        "mount" | "swap" => &["/etc/fstab", name],
        "sysctl" => &["/etc/sysctl.d"],
        "timezone" => &["/etc/localtime"],
        "uci" => &["/etc/config/net"],
        _ => &[&resource.id()],
    };
    paths.iter().map(|path| (*path).to_owned()).collect()
}

/// Lets a resource subscribe to earlier ones, or require them.
fn refer(resource: &mut Resource, earlier: &[&Resource], dice: &mut Dice) {
    if earlier.is_empty() {
        return;
    }
    let reference = |dice: &mut Dice| {
        let named = earlier[dice.below(earlier.len())];
        match (dice.below(5), named.text("alias")) {
            (0, _) => format!("{}#*", named.kind),
            (1 | 2, Some(alias)) => format!("{}#{alias}", named.kind),
            _ => named.id(),
        }
    };
    if resource.has("refreshonly") || resource.kind == "service" {
        let count = 1 + dice.below(2);
        let references: Vec<String> = (0..count).map(|_| reference(dice)).collect();
        resource.set("subscribe", json!(references));
    }
    if dice.below(8) == 0 {
        resource.set("require", json!([reference(dice)]));
    }
}

/// The symlink that a machine may have.
pub(crate) const LINK: &str = "/srv/t/l";

fn start(dice: &mut Dice) -> Vec<(&'static str, Entry)> {
    let mut start = vec![("/srv/t/d", Entry::Directory)];
    for path in ["/srv/t/a", "/srv/t/b", "/srv/t/d/a", "/srv/t/d/e/a"] {
        start.push((path, Entry::File(dice.pick(&TEXTS))));
    }
    start.extend([
        (LINK, Entry::Link(dice.pick(&["a", "d/a", "/srv/t/d/a"]))),
        ("/srv/t/d/j", Entry::File("{\"k\": 1}\n")),
        ("/etc/sysctl.d/old.conf", Entry::File("# nothing\n")),
        ("/home/olaf/.ssh/old", Entry::File("old\n")),
        ("/run/up/one", Entry::File("up\n")),
        ("/etc/rc2.d/S50two", Entry::Link("../init.d/two")),
        ("/sys/module/one", Entry::Directory),
    ]);
    start.retain(|_| dice.below(4) != 0);
    start.extend(["/srv/o/a", "/srv/o/d/a", "/srv/t/k/a"].map(|it| (it, Entry::File("old\n"))));
    start
}

type Generator = fn(&mut Dice) -> Value;

const GENERATORS: &[(&str, Generator)] = &[
    (
        "apply",
        |dice| json!({"name": dice.label("child") + ".yaml"}),
    ),
    ("archive", archive),
    ("cron", cron),
    ("exec", exec),
    ("file", file),
    ("group", group),
    ("hostname", |dice| json!({"name": dice.pick(&NAMES)})),
    ("line", line),
    ("link", link),
    (
        "module",
        |dice| json!({"name": dice.pick(&NAMES), "ensure": dice.ensure()}),
    ),
    ("mount", mount),
    ("package", package),
    ("scaffold", scaffold),
    ("service", service),
    ("swap", swap),
    ("sysctl", sysctl),
    ("timezone", |dice| json!({"name": dice.pick(&ZONES)})),
    ("uci", uci),
    ("user", user),
];

fn archive(dice: &mut Dice) -> Value {
    json!({
        "name": dice.pick(&["/srv/t/x.tgz", "/srv/t/d/x.tgz"]),
        "ensure": "present",
        "url": "tree.tgz",
        "extract_parent": dice.pick(&["/srv/t/d", "/srv/t/d/e", "/srv/t/x"]),
    })
}

fn cron(dice: &mut Dice) -> Value {
    json!({
        "name": dice.pick(&NAMES),
        "ensure": dice.ensure(),
        "schedule": dice.pick(&["0 2 * * *", "@daily"]),
        "command": "/bin/true",
    })
}

/// A command that runs once, or one that only runs as a refresh. It counts its runs in a file.
fn exec(dice: &mut Dice) -> Value {
    let name = dice.label("e");
    let (command, mark) = (format!("tick {name}"), format!("/var/ticks/{name}"));
    let undo = format!("untick {name}");
    match dice.below(4) {
        0 => json!({"name": name, "command": command, "undo": undo, "creates": mark}),
        1 => {
            json!({"name": name, "command": command, "undo": undo, "refreshonly": true, "tries": 2})
        }
        _ => json!({"name": name, "command": command, "undo": undo, "refreshonly": true}),
    }
}

fn file(dice: &mut Dice) -> Value {
    let (name, key, value) = (dice.file(), dice.pick(&KEYS), dice.pick(&["1", "2"]));
    let directory = dice.pick(&DIRECTORIES);
    let mut file = match dice.below(14) {
        0 | 1 => json!({"name": name, "content": dice.pick(&TEXTS), "parents": true}),
        2 => json!({"name": name, "mode": dice.pick(&["0644", "0600"])}),
        3 => json!({"name": dice.pick(&[name, directory]), "ensure": "absent", "force": true}),
        4 => json!({"name": directory, "ensure": "directory", "parents": true}),
        5 | 6 => json!({"name": name, "into": "ini", "values": {"s": {key: value}}}),
        7 => json!({"name": "/srv/t/d/j", "into": "json", "values": {key: value}}),
        8 => json!({
            "name": name, "into": "block", "alias": dice.label("b"),
            "content": format!("{{{{ ipaddr(Data.network, {value}) }}}}"),
        }),
        9 => json!({"name": name, "source": "{{ glob('tree/*')[0] }}", "follow": true}),
        12 => match dice.below(2) {
            0 => json!({"name": "/srv/t/d/cmdline", "into": "words", "values": {key: value}}),
            _ => {
                json!({"name": "/srv/t/v", "into": "words", "variable": "V", "values": {key: value}})
            }
        },
        // No other resource makes files there: these would get their owner only in the next run.
        13 => json!({
            "name": dice.pick(&["/srv/o", "/srv/o/d"]), "ensure": "directory",
            "recurse": true, "owner": value,
        }),
        _ => json!({
            "name": directory, "ensure": "directory", "parents": true,
            "source": "tree", "recurse": true, "purge": dice.below(4) != 0,
        }),
    };
    if file.get("ensure").is_none() {
        file["ensure"] = json!("present");
    }
    file
}

fn group(dice: &mut Dice) -> Value {
    match dice.below(3) {
        0 => json!({"name": "crew", "members": ["olaf"]}),
        _ => json!({"name": dice.pick(&["crew", "staff"]), "ensure": dice.ensure()}),
    }
}

fn line(dice: &mut Dice) -> Value {
    let (key, path) = (dice.pick(&KEYS), dice.file());
    let text = format!("{key} = {}", dice.pick(&["1", "2"]));
    match dice.below(4) {
        0 => json!({"name": path, "line": "# note", "create": true}),
        1 => json!({"name": dice.label("l"), "path": path, "line": "# note", "ensure": "absent"}),
        _ => json!({
            "name": dice.label("l"), "path": path, "line": text,
            // A check cannot know whether the file has blanks around its `=`, so both forms match.
            "pattern": format!("^{key} *="), "create": true,
        }),
    }
}

fn link(dice: &mut Dice) -> Value {
    json!({
        "name": dice.pick(&["/srv/t/b", "/srv/t/d/b", "/srv/t/d/e/b", "/srv/t/k"]),
        "target": dice.pick(&["/etc/os-release", "nowhere"]),
        "ensure": dice.ensure(),
        "force": true,
        "remove_directory": true,
        "parents": true,
    })
}

/// Never `active`: swap belongs to the whole kernel. A machine in RAM can only remove an entry.
fn swap(dice: &mut Dice) -> Value {
    if dice.below(2) == 0 {
        return json!({"name": "/srv/t/w", "ensure": "absent"});
    }
    json!({
        "name": dice.pick(&["/srv/t/w", "/srv/t/d/w"]),
        "ensure": dice.ensure(),
        "size": dice.pick(&["640K", "704K"]),
    })
}

fn mount(dice: &mut Dice) -> Value {
    if dice.below(4) == 0 {
        return json!({"name": "/srv/t/p", "ensure": "present", "options": dice.pick(&["ro", "sync"])});
    }
    if dice.below(6) == 0 {
        let device = dice.pick(&["none", "tmpfs"]);
        return json!({"name": "/srv/t/p", "ensure": "present", "device": device});
    }
    json!({
        "name": dice.pick(&["/srv/t/m", "/srv/t/d/m"]),
        "ensure": dice.ensure(),
        "device": "none",
        "fstype": "tmpfs",
        "options": dice.pick(&["size=1m", "size=2m"]),
    })
}

fn package(dice: &mut Dice) -> Value {
    let mut package =
        json!({"name": dice.pick(&NAMES), "ensure": dice.ensure(), "provider": "opkg"});
    match dice.below(4) {
        0 => {
            package =
                json!({"name": "*", "ensure": "latest", "autoremove": true, "provider": "apk"})
        }
        1 => package["answers"] = json!({"a/question": "an answer"}),
        _ => {}
    }
    package
}

fn scaffold(dice: &mut Dice) -> Value {
    json!({
        "name": dice.pick(&DIRECTORIES),
        "ensure": dice.ensure(),
        "source": "templates",
        "purge": dice.below(2) == 0,
    })
}

fn service(dice: &mut Dice) -> Value {
    json!({
        "name": dice.pick(&NAMES),
        "provider": "sysv",
        "ensure": dice.pick(&["running", "running", "running", "stopped"]),
        "enable": dice.below(3) != 0,
    })
}

fn sysctl(dice: &mut Dice) -> Value {
    json!({
        "name": dice.pick(&["net.ipv4.ip_default_ttl", "net.ipv4.tcp_fin_timeout"]),
        "value": dice.pick(&["64", "70"]),
    })
}

fn uci(dice: &mut Dice) -> Value {
    let (key, value) = (dice.pick(&KEYS), dice.pick(&["1", "2"]));
    match dice.below(6) {
        4 => json!({"name": "net.@zone", "purge": true}),
        5 => json!({"name": "net.@zone[name=iot]", "options": {key: value}}),
        0 => json!({"name": "net.guest", "kind": "zone", "options": {key: value}}),
        1 => json!({"name": dice.pick(&["net.guest", "net.lan.k"]), "ensure": "absent"}),
        _ => json!({"name": format!("net.lan.{key}"), "value": value}),
    }
}

fn user(dice: &mut Dice) -> Value {
    let name = dice.pick(&["olaf", "olaf", "mira"]);
    match dice.below(6) {
        0 => json!({"name": name, "ensure": "absent"}),
        1 => json!({"name": name, "shell": dice.pick(&["/bin/sh", "/bin/false"])}),
        2 => json!({"name": name, "groups": ["staff"]}),
        _ => json!({"name": name, "authorized_keys": [KEY]}),
    }
}

pub(crate) const NAMES: [&str; 2] = ["one", "two"];
pub(crate) const ZONES: [&str; 2] = ["Europe/Berlin", "Asia/Tokyo"];
const KEYS: [&str; 2] = ["k", "m"];
const TEXTS: [&str; 3] = [
    "[s]\nk = 1\n",
    "[s]\nk = 1\nm = 1\n",
    "[s]\nm = 2\n# note\n",
];
pub(crate) const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa";
const FILES: [&str; 8] = [
    "/srv/t/a",
    "/srv/t/a",
    "/srv/t/b",
    "/srv/t/d/a",
    "/srv/t/d/a",
    "/srv/t/d/b",
    "/srv/t/d/e/a",
    LINK,
];
/// Files that other types write too.
const SYSTEM_FILES: [&str; 4] = [
    "/etc/cron.d/one",
    "/etc/hostname",
    "/etc/modules-load.d/one.conf",
    "/etc/sysctl.d/99-ccm.conf",
];
const DIRECTORIES: [&str; 10] = [
    "/srv/t",
    "/srv/t/d",
    "/srv/t/d",
    "/srv/t/d/e",
    "/etc/config",
    "/etc/cron.d",
    "/etc/modules-load.d",
    "/etc/sysctl.d",
    "/home/olaf",
    "/home/olaf/.ssh",
];

/// Random choices, and unique names.
pub(crate) struct Dice {
    numbers: crate::dice::Dice,
    labels: u32,
}

impl Dice {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            numbers: crate::dice::Dice(seed),
            labels: 0,
        }
    }

    pub(crate) fn below(&mut self, limit: usize) -> usize {
        self.numbers.roll(limit)
    }

    pub(crate) fn pick<T: Copy>(&mut self, from: &[T]) -> T {
        self.numbers.pick(from)
    }

    /// A name that no other resource has.
    fn label(&mut self, start: &str) -> String {
        self.labels += 1;
        format!("{start}{}", self.labels)
    }

    fn ensure(&mut self) -> &'static str {
        self.pick(&["present", "present", "present", "absent"])
    }

    fn file(&mut self) -> &'static str {
        match self.below(16) {
            0 => self.pick(&SYSTEM_FILES),
            _ => self.pick(&FILES),
        }
    }
}
