//! Gathers information about the agent's service and a run's commands, to detect restarts.

use std::os::unix::fs::MetadataExt;
use std::process::Stdio;

use ccm_core::agent::restart::{Identity, words};
use ccm_core::text::path;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::Notice;
use crate::process::descendants;
use crate::read_up_to;

/// The size of the largest script that is read.
const LARGEST: u64 = 64 << 10;
/// Maximum number of paths that are tried for one command.
const MAX_PATHS: usize = 512;
/// What the kernel adds to the path of a program whose file was replaced.
const DELETED: &str = " (deleted)";

/// The service that runs the agent.
pub(super) struct Service {
    pub(super) identity: Identity,
    pub(super) notice: Notice,
    /// Whether the init system is known to start the agent again after it ends.
    pub(super) is_restarting: bool,
}

impl Service {
    pub(super) fn of(agent: Pid) -> Self {
        let identity = Identity {
            process: agent.as_raw().unsigned_abs(),
            program: path::name(arguments(agent).split(' ').next().unwrap_or("")).into(),
            ..Identity::default()
        };
        let mut service = Self {
            identity,
            notice: Notice::Leave,
            is_restarting: false,
        };
        let status = small_text(&format!("/proc/{agent}/status"));
        let parent = value(&status, "PPid:").trim();
        service.ask_supervisor(Pid::from_raw(parent.parse().unwrap_or(0)));
        let groups = small_text("/proc/self/cgroup");
        let mut groups = groups.lines().flat_map(|line| line.rsplit('/'));
        if let Some(unit) = groups.find(|name| name.ends_with(".service")) {
            service.ask_systemd(unit, parent);
        }
        service
    }

    /// Reads the service name from a runit, s6 or OpenRC supervisor, which has it as its first
    /// argument.
    fn ask_supervisor(&mut self, parent: Pid) {
        let line = arguments(parent);
        let mut words = line.split(' ').map(path::name);
        if matches!(
            words.next(),
            Some("runsv" | "s6-supervise" | "supervise-daemon")
        ) {
            self.identity.services.extend(words.next().map(Into::into));
            let state = small_text(&format!("/proc/{parent}/cwd/supervise/stat"));
            self.identity.is_stopping = state.contains("want down") || state.contains("want exit");
            self.is_restarting = state.starts_with("run") && !self.identity.is_stopping;
        }
    }

    /// Queries systemd about `unit`. Ignores a unit with a different main process, which belongs to
    /// a login or another supervisor.
    fn ask_systemd(&mut self, unit: &str, parent: &str) {
        let properties = "--property=MainPID,KillMode,Names,PartOf,BindsTo,Requires";
        let shown = systemctl(&["show", properties, "--", unit]);
        let main = value(&shown, "MainPID=");
        let is_main = main.parse() == Ok(self.identity.process);
        // Accept a `MainPID` of 0 too: a wrapper shell around the agent exits at once, leaving the
        // unit without a main process.
        if !is_main && main != parent && main != "0" {
            return;
        }
        for key in ["Names=", "PartOf=", "BindsTo=", "Requires="] {
            let names = value(&shown, key).split_whitespace();
            self.identity.services.extend(names.map(Into::into));
        }
        let job = systemctl(&["list-jobs", "--no-legend", "--", unit]);
        let job = job.split_whitespace().nth(2);
        self.identity.is_stopping |= job == Some("stop");
        self.is_restarting |= job == Some("restart");
        if value(&shown, "KillMode=") != "process" {
            self.notice = Notice::Stay;
        }
    }

    /// Breaks a deadlock by terminating each `systemctl` of the run that waits for the agent, which
    /// in turn waits for the run. The systemd job continues.
    pub(super) fn release_waiting_commands(&self) {
        for process in descendants() {
            let line = arguments(process);
            let is_client = words(&line).next().map(path::name) == Some("systemctl");
            if self.notice == Notice::Stay && is_client && self.identity.is_ended_by(&line) {
                // Ignore errors: the process may have exited already.
                let _ = kill(process, Signal::SIGTERM);
            }
        }
    }
}

/// Returns the output of `systemctl`, or an empty string on failure. This can be called while
/// another command is running, so it avoids [`crate::process`], which reaps all children.
fn systemctl(arguments: &[&str]) -> String {
    let mut command = std::process::Command::new("systemctl");
    command.args(arguments);
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut printed = Vec::new();
    if let Ok(mut child) = command.spawn() {
        if let Some(output) = child.stdout.take() {
            let mut output = std::fs::File::from(std::os::fd::OwnedFd::from(output));
            // Ignore read errors: partial output may be enough.
            let _ = read_up_to(LARGEST, &mut output, &mut printed);
        }
        // Reap the child. Its exit code does not matter.
        let _ = child.wait();
    }
    String::from_utf8(printed).unwrap_or_default()
}

/// Returns the rest of the first line that starts with `key`, or an empty string.
fn value<'a>(text: &'a str, key: &str) -> &'a str {
    let found = text.lines().find_map(|line| line.strip_prefix(key));
    found.unwrap_or_default()
}

/// The arguments of all processes below this one, with a line for each process.
pub(super) fn processes() -> String {
    let lines: Vec<String> = descendants().into_iter().map(arguments).collect();
    lines.join("\n")
}

fn arguments(process: Pid) -> String {
    small_text(&format!("/proc/{process}/cmdline")).replace('\0', " ")
}

/// Appends to `text` the contents of the scripts and pid files that it mentions, up to three levels
/// deep.
pub(super) fn with_files(mut text: String, directory: &str) -> String {
    let (mut start, mut tried) = (0, Vec::new());
    for depth in 0..3 {
        let mut found = String::new();
        for word in text[start..].lines().flat_map(words) {
            let folders: &[&str] = match (word.starts_with('/'), depth) {
                (true, _) => &["/"],
                (false, 0) => &[
                    directory,
                    "/etc/init.d",
                    "/usr/local/bin",
                    "/usr/local/sbin",
                    "/usr/bin",
                    "/usr/sbin",
                ],
                (false, _) => &[],
            };
            for path in folders
                .iter()
                .map(|folder| path::join(&["/", folder, word]))
            {
                if tried.len() < MAX_PATHS && !tried.contains(&path) {
                    found += &script(&path);
                    tried.push(path);
                }
            }
        }
        start = text.len();
        text += &found;
    }
    text
}

/// Returns a newline followed by the text of a small file. Skips files of size 0, since reading a
/// kernel file may block.
fn script(path: &str) -> String {
    match std::fs::metadata(path) {
        Ok(file) if file.is_file() && (1..=LARGEST).contains(&file.len()) => {
            format!("\n{}", small_text(path))
        }
        _ => String::new(),
    }
}

/// The start of a file; nothing if it cannot be read, or is not text.
pub(super) fn small_text(path: &str) -> String {
    let mut bytes = Vec::new();
    if let Ok(mut file) = std::fs::File::open(path) {
        // Ignore read errors: partial content may be enough.
        let _ = read_up_to(LARGEST, &mut file, &mut bytes);
    }
    String::from_utf8(bytes).unwrap_or_default()
}

/// The inode and modification time of the file currently at this executable's path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Stamp(Option<(u64, i64)>);

impl Stamp {
    pub(super) fn of_program() -> Self {
        let file = std::fs::metadata(program().trim_end_matches(DELETED));
        Self(file.ok().map(|file| (file.ino(), file.mtime())))
    }
}

/// The path of this program, if another file has taken its place.
#[must_use]
pub fn replaced_program() -> Option<String> {
    let path = program().strip_suffix(DELETED)?.to_owned();
    Stamp::of_program().0.map(|_| path)
}

fn program() -> String {
    let path = std::env::current_exe().unwrap_or_default();
    path.to_string_lossy().into_owned()
}
