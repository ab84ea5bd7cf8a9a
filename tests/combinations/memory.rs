//! A machine in memory, and `ccm check`.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use ccm_core::engine::check::Check;
use ccm_core::engine::undo::{Changes, Policy};
use ccm_core::engine::{self, Event, Loaded, Note, Observer, Plan, Run, Session, Stage};
use ccm_core::host::Files;
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::span::Source;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};

use super::generate::{NAMES, ZONES};
use super::machine::{Machine, Mode, Ran, SOURCES, install};
use super::revisions::SERVICE;
use super::site::{Manifests, Site};

#[derive(Default)]
pub(crate) struct InMemory {
    host: Memory,
    /// Those of the last run with a journal.
    changes: Changes,
    /// The references of `--select` for the next run.
    pub(crate) selection: Vec<String>,
}

impl Machine for InMemory {
    fn reset(&mut self, site: &Site) {
        let mut host = with_sources()
            .with_account("olaf", 1000)
            .with_file(BOOT_ID, "first")
            .with_file("/proc/sys/kernel/hostname", "box\n")
            .with_file("/proc/sys/net/ipv4/ip_default_ttl", "64\n")
            .with_file("/proc/sys/net/ipv4/tcp_fin_timeout", "64\n")
            .with_file(
                "/proc/self/mountinfo",
                "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n",
            );
        for zone in ZONES {
            host.place_file(&format!("/usr/share/zoneinfo/{zone}"), "TZif\nUTC0\n");
        }
        install(site, "", &mut host);
        self.host = with_tools(host);
        answer(&mut self.host);
    }

    fn apply(&mut self, site: &Site, mode: Mode) -> Ran {
        let (host, manifests) = (&mut self.host, site.manifests());
        let load = |_: &str, name: &str| load(&manifests, name);
        let loaded = load("", "manifest.yaml").unwrap();
        let mut run = Run::new(&loaded.identity, Value::Map(Map::new()));
        run.mode.noop = mode == Mode::Dry;
        let mut session = Session::memory(host).with_pending_refreshes("/var/lib/ccm/pending");
        session.allow_reboots(engine::reboot::Options::default());
        let plan = Plan::read(&loaded, &run, host, &session);
        let plan = plan.unwrap_or_else(|error| panic!("{error}\n{site}"));
        if mode == Mode::Undoable {
            host.keep_journal();
            session.keep_journal(Policy::Record);
        }
        let mut watcher = Watcher {
            ran: Ran::default(),
            mode,
        };
        let mut stage = Stage::new(host, &mut session, &mut watcher);
        stage.load = &load;
        let selection = std::mem::take(&mut self.selection);
        if !selection.is_empty() {
            stage.select(&selection, &plan, &run).unwrap();
        }
        let ended = catch_unwind(AssertUnwindSafe(|| engine::apply(&plan, &run, &mut stage)));
        if let Some(panic) = ended.err().filter(|panic| !panic.is::<Killed>()) {
            resume_unwind(panic);
        }
        if mode == Mode::Undoable {
            self.changes = Changes::read(host.end_journal());
        }
        watcher.ran
    }

    fn undo(&mut self) -> Vec<String> {
        let errors = self.changes.undo(Default::default(), &mut self.host).errors;
        errors.iter().map(ToString::to_string).collect()
    }

    fn files(&self) -> &dyn Files {
        &self.host
    }
}

impl InMemory {
    /// Gives the machine another boot id, and the file `/var/booted`.
    pub(crate) fn boot(&mut self) {
        self.host.place_file(BOOT_ID, "second");
        self.host.place_file("/var/booted", "");
    }

    pub(crate) fn install_sshd(&mut self) {
        let host = std::mem::take(&mut self.host);
        let host = host.with_attributes("/bin/sh", 0, 0, 0o755);
        self.host = host.with_command("/usr/sbin/sshd *", Reply::exits(0));
    }

    /// From now on, the program `flaky` works as `tick` does.
    pub(crate) fn repair(&mut self) {
        self.host.now_answers("flaky *", Reply::exits(0).doing(act));
    }
}

/// Collects the result of a run, and kills the run if the mode says so.
struct Watcher {
    ran: Ran,
    mode: Mode,
}

/// Unwinds a run, which so gets no chance to save anything.
struct Killed;

impl Observer for Watcher {
    fn event(&mut self, event: &Event, within: Option<&str>) {
        self.ran.event(event, within);
        if matches!(self.mode, Mode::KilledAfter(count) if self.ran.events.len() >= count) {
            resume_unwind(Box::new(Killed));
        }
    }

    fn note(&mut self, note: &Note<'_>) {
        self.ran.note(note);
    }
}

impl Observer for Ran {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        self.events.push(serde_json::to_value(event).unwrap());
    }

    fn note(&mut self, note: &Note<'_>) {
        if let Note::Warning { title, text } = note {
            self.warnings += &format!("{title}: {text}\n");
        }
    }
}

/// The index of the first resource in which `ccm check` finds a mistake or a conflict.
pub(crate) fn objection(site: &Site) -> Option<usize> {
    let manifests = site.manifests();
    let load = |_: &str, name: &str| load(&manifests, name);
    let loaded = load("", "manifest.yaml").unwrap();
    let run = Run::new(&loaded.identity, Value::Map(Map::new()));
    let mut check = Check::default();
    check.add_machine(&loaded, Ok(run), false, (&with_sources(), &load));
    let mistakes = check.findings().filter(|it| it.is_mistake);
    let is_conflict = |it: &&Error| it.to_string().ends_with("[resource-conflict]");
    let conflicts = check.warnings().filter(is_conflict);
    let mistake = mistakes.map(|it| &it.error).chain(conflicts).next()?;
    let place = mistake
        .sites()
        .first()
        .unwrap_or_else(|| panic!("{mistake}"));
    let at = site.all().iter().rposition(|it| it.line() == place.line());
    Some(at.unwrap_or_else(|| panic!("{mistake}\n{site}")))
}

pub(crate) fn load(manifests: &Manifests, name: &str) -> Result<Loaded> {
    let found = manifests.iter().find(|(other, _)| other == name);
    let (_, text) = found.ok_or_else(|| Error::invalid(format!("{name} does not exist")))?;
    Ok(Loaded {
        directory: "/site".into(),
        ..Loaded::new(Source::new(name, text.as_str()))
    })
}

pub(crate) fn with_sources() -> Memory {
    let host = Memory::new().with_file("/site/tree.tgz", "p: packed");
    let add = |host: Memory, (path, text)| host.with_file(path, text);
    SOURCES.into_iter().fold(host, add)
}

/// Adds the programs of `tools.sh`, and the scripts of the services.
fn with_tools(mut host: Memory) -> Memory {
    let mut programs = [
        "apk",
        "cp",
        "modprobe",
        "opkg",
        "tick",
        "untick",
        "update-rc.d",
    ]
    .map(String::from)
    .to_vec();
    programs.push("/etc/init.d/rcS".into());
    host = host.with_command("flaky *", Reply::exits(1));
    host = host.with_command("echo yes", Reply::says("yes\n"));
    host = host.with_command(SIMULATION, Reply::says(UPGRADE));
    for name in NAMES.into_iter().chain([SERVICE]) {
        for question in [
            format!("opkg status {name}"),
            format!("/etc/init.d/{name} status"),
        ] {
            host = host.with_command(&question, Reply::exits(0));
        }
        programs.push(format!("/etc/init.d/{name}"));
    }
    for program in programs {
        host = host.with_command(&format!("{program} *"), Reply::exits(0).doing(act));
    }
    host
}

/// Has the effect of the last command. As for a real program, the journal does not see it.
fn act(host: &mut Memory) {
    let line = host.calls().pop().unwrap();
    let line = line.strip_prefix("/etc/init.d/").unwrap_or(&line);
    match line.split(' ').collect::<Vec<_>>()[..] {
        ["apk", "upgrade"] => host.place_file(UPGRADED, "2\n"),
        ["modprobe", "-r", name] => host.take_away(&format!("/sys/module/{name}")),
        ["modprobe", name] => host.place_directory(&format!("/sys/module/{name}")),
        ["opkg", verb @ ("install" | "remove"), ref names @ ..] => {
            for path in names.iter().map(|name| format!("/var/packages/{name}")) {
                host.take_away(&path);
                if verb == "install" {
                    host.place_file(&path, "1\n");
                }
            }
        }
        ["cp", from, to] => {
            let text = host.text(from).unwrap_or("").to_owned();
            host.place_file(to, text);
        }
        ["tick" | "flaky", name] => {
            let path = format!("/var/ticks/{name}");
            host.place_file(&path, host.text(&path).unwrap_or("").to_owned() + "tick\n");
        }
        ["untick", name] => host.take_away(&format!("/var/ticks/{name}")),
        ["update-rc.d", name, "enable"] => {
            let link = format!("/etc/rc2.d/S50{name}");
            *host = std::mem::take(host).with_link(&link, &format!("../init.d/{name}"));
        }
        ["update-rc.d", name, "disable"] => host.take_away(&format!("/etc/rc2.d/S50{name}")),
        [name, "start" | "restart"] => host.place_file(&format!("/run/up/{name}"), "up\n"),
        [name, "stop"] => host.take_away(&format!("/run/up/{name}")),
        _ => {}
    }
    answer(host);
}

/// Makes the answers to questions fit the files.
fn answer(host: &mut Memory) {
    let steps = host.text(UPGRADED).map_or(UPGRADE, |_| "");
    host.now_answers(SIMULATION, Reply::says(steps));
    for name in NAMES.into_iter().chain([SERVICE]) {
        let installed = host.text(&format!("/var/packages/{name}"));
        let status = installed.map_or_else(String::new, |_| {
            format!("Package: {name}\nVersion: 1\nStatus: install user installed\n")
        });
        host.now_answers(&format!("opkg status {name}"), Reply::says(&status));
        let code = host.text(&format!("/run/up/{name}")).map_or(3, |_| 0);
        host.now_answers(&format!("/etc/init.d/{name} status"), Reply::exits(code));
    }
}

const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";
/// How apk is asked for the steps of an upgrade, its answer, and the file that it writes.
const SIMULATION: &str = "apk upgrade --simulate";
const UPGRADE: &str = "(1/1) Upgrading base (1 -> 2)\n";
const UPGRADED: &str = "/var/packages/*";
