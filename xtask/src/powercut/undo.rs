//! Power cuts during a trial, its confirmation and an undo.
//!
//! Each disk that a cut may leave is started: the hook runs if it is there, and then the next
//! command that changes something. After that the machine is wholly as before the run, or wholly as
//! after it if the run stays. A trial cannot count on a next command, since nobody may be able to
//! log in. So its files must be back as soon as the hook has returned.
//!
//! The exception is a cut between the start of a command and the flush of what it has changed below
//! `/etc`. The history must then say that the run is undone in part, and why.

use std::collections::{BTreeMap, HashSet};

use anyhow::{Result, ensure};

use super::cases::{CASE, Case, EARLIER_REVISION, GROUPS, TREES};
use super::disk::{Content, Disk, Inode, Listing, TOP};
use super::machine::{Machine, said};
use super::play::{self, Event, Report, STATE};
use super::promise::{differing, shown};
use super::recording::Recording;
use super::survival::{FileSystem, replay};
use crate::Outcome;

/// The commands during which the power fails.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Story {
    /// A trial and `ccm confirm`.
    Confirm,
    /// A trial and `ccm undo`.
    Reject,
    /// The start after a first power cut, which has ended a trial.
    Boot,
    /// `ccm undo` of a run that was kept.
    Undo,
}

/// How the machine must end up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Goal {
    /// As before the run or as after it: the command that decides had begun and not ended.
    Either,
    Before,
    After,
}

/// A disk that a power cut may leave.
pub struct Survivor {
    pub disk: Disk,
    pub goal: Goal,
    pub when: String,
    /// Whether the run had not yet begun to wait for its confirmation.
    pub is_in_run: bool,
}

/// The machine without the run and with it.
pub struct Versions {
    pub before: Listing,
    pub after: Listing,
}

/// Plays a case on a machine that has this disk at first.
pub fn play(
    machine: &Machine,
    base: &Disk,
    case: &Case,
    story: Story,
    report: &mut Report,
) -> Outcome {
    let mut start = play::prepare(machine, base, case)?;
    succeed(machine, case.run)?;
    let versions = Versions {
        before: start.listing(),
        after: machine.disk()?.listing(),
    };
    ensure!(versions.before != versions.after, "the run writes nothing");
    let trial = format!("{} --confirm-within 1h", case.run);
    let (earlier, script) = match story {
        Story::Confirm => (None, format!("{trial}\nccm confirm")),
        Story::Reject => (None, format!("{trial}\nccm undo")),
        Story::Boot => (Some(trial), format!("{BOOT}\n{NEXT}")),
        Story::Undo => (Some(format!("{} --undoable", case.run)), "ccm undo".into()),
    };
    machine.boot(&start, None)?;
    if let Some(line) = earlier {
        succeed(machine, &line)?;
        start = machine.disk()?;
        machine.boot(&start, None)?;
    }
    // With `exit`, the shell stays the first process, and each command is its child.
    machine.write("run/story", &format!("{script}\nexit\n"))?;
    let recording = play::record(machine, &start, "sh -e /run/story")?;
    for survivor in cut_power(machine.models(), &start, &recording, story, report) {
        for problem in restart(machine, &survivor, &versions, story, report)? {
            report.add(Event::Cut, problem, &survivor.when);
        }
    }
    Ok(())
}

fn succeed(machine: &Machine, line: &str) -> Outcome {
    let output = machine.run_alone(line)?;
    ensure!(output.status.success(), "{line}: {}", said(&output));
    Ok(())
}

/// Cuts the power after each recorded call. Gives every disk that may be found then.
fn cut_power(
    models: &[FileSystem],
    start: &Disk,
    recording: &Recording,
    story: Story,
    report: &mut Report,
) -> Vec<Survivor> {
    let log = &recording.log;
    let last_command = recording.starts.last().copied().unwrap_or(0);
    let goal = |cut| match story {
        Story::Confirm if cut == log.len() => Goal::After,
        Story::Confirm if cut > last_command => Goal::Either,
        Story::Undo if cut == 0 => Goal::After,
        Story::Undo if cut < log.len() => Goal::Either,
        Story::Confirm | Story::Reject | Story::Boot | Story::Undo => Goal::Before,
    };
    // A flush only rules disks out, which matters at the end alone.
    let is_new = |cut: &usize| *cut == 0 || *cut == log.len() || log[cut - 1].is_change();
    let (mut seen, mut survivors) = (HashSet::new(), BTreeMap::new());
    for cut in (0..=log.len()).filter(is_new) {
        let (log, goal) = (&log[..cut], goal(cut));
        for system in models {
            for kept in system.survivors(log) {
                let is_made = |at: &usize| kept[*at] && log[*at].is_change();
                if !seen.insert((Vec::from_iter((0..cut).filter(is_made)), goal as u8)) {
                    continue;
                }
                let disk = replay(start, log, &kept);
                let is_in_run = story != Story::Boot && cut < last_command;
                let key = (
                    play::without_random_names(disk.listing()),
                    goal,
                    is_in_run && is_in_command(&disk),
                );
                survivors.entry(key).or_insert_with(|| {
                    let when = format!("{system}, {}", play::lost(log, &kept));
                    (
                        cut,
                        Survivor {
                            disk,
                            goal,
                            when,
                            is_in_run,
                        },
                    )
                });
            }
        }
    }
    (report.cuts, report.states) = (recording.cuts(), survivors.len());
    let mut survivors = Vec::from_iter(survivors.into_values());
    survivors.sort_by_key(|(cut, _)| *cut);
    survivors.into_iter().map(|(_, it)| it).collect()
}

/// Starts the machine with a disk, and says what is wrong then.
pub fn restart(
    machine: &Machine,
    Survivor {
        disk,
        goal,
        is_in_run,
        ..
    }: &Survivor,
    versions: &Versions,
    story: Story,
    report: &mut Report,
) -> Result<Vec<String>> {
    machine.boot(disk, None)?;
    let mut problems = Vec::new();
    let mut run = |line: &str, problems: &mut Vec<String>| -> Outcome {
        report.runs += 1;
        let output = machine.run_alone(line)?;
        if !output.status.success() || said(&output).contains("level=ERROR") {
            problems.push(format!("`{line}` fails: {}", said(&output)));
        }
        Ok(())
    };
    if has_hook(disk) {
        run(BOOT, &mut problems)?;
    }
    if *is_in_run && is_in_command(disk) {
        let history = machine.run_alone("ccm history 1")?;
        let history = String::from_utf8_lossy(&history.stdout);
        if !history.contains("in part") || !history.contains("power cut") {
            problems.push(format!("the history does not name the command: {history}"));
        }
        return Ok(problems);
    }
    let mut goal = *goal;
    if story != Story::Undo {
        let wrong = versions.compare(&machine.disk()?.listing(), &mut goal, &is_in_use);
        problems.extend(wrong.iter().map(|what| format!("after the boot {what}")));
    }
    run(NEXT, &mut problems)?;
    let found = machine.disk()?.listing();
    let mut wrong = versions.compare(&found, &mut goal, &|path| !is_history(path));
    let journal = found.get(&format!("{STATE}/journal/1.undone"));
    if journal.is_some_and(|it| holds(it, "\"kind\"")) {
        wrong.push("the journal still has the saved files".to_owned());
    }
    problems.extend(
        wrong
            .iter()
            .map(|what| format!("after the next run {what}")),
    );
    Ok(problems)
}

impl Versions {
    /// The paths that count and are not as the goal says. An open goal becomes the nearer version.
    fn compare(
        &self,
        found: &Listing,
        goal: &mut Goal,
        counts: &dyn Fn(&str) -> bool,
    ) -> Vec<String> {
        let [before, after] = [&self.before, &self.after].map(|wanted| {
            let wrong = differing(wanted, found).filter(|path| counts(path));
            let describe = |path: &String| match path.rsplit_once('/') {
                Some((directory, _)) if is_temporary(path) => {
                    format!("a temporary file is left in {directory}")
                }
                _ => format!("{path} is {}", shown(found.get(path))),
            };
            Vec::from_iter(wrong.map(describe))
        });
        if *goal == Goal::Either {
            let is_kept = after.len() < before.len();
            *goal = if is_kept { Goal::After } else { Goal::Before };
        }
        if *goal == Goal::After { after } else { before }
    }
}

/// Whether the last mark of a command in the journal is that of its start.
fn is_in_command(disk: &Disk) -> bool {
    const MARK: &[u8] = br#"{"etc":""#;
    const DIGEST: usize = 32;
    let journal = disk.walk(Some(TOP), &format!("{STATE}/journal/1.running"), true);
    let journal = journal.inode.and_then(|it| disk.get(it));
    let Some(Content::File(bytes)) = journal.map(|it| &it.content) else {
        return false;
    };
    // A record that is torn does not count.
    let is_whole = |rest: &&[u8]| rest.iter().skip_while(|it| **it != b'}').count() > DIGEST;
    let mut marks = (0..bytes.len()).filter_map(|at| bytes[at..].strip_prefix(MARK));
    marks
        .rfind(is_whole)
        .is_some_and(|it| it.starts_with(b"open"))
}

/// Whether systemd would run the hook.
fn has_hook(disk: &Disk) -> bool {
    let link = format!("{UNITS}/sysinit.target.wants/ccm-undo.service");
    let unit = disk.walk(Some(TOP), &link, true).inode;
    let line = format!("ExecStart={BOOT}\n");
    let unit = unit.and_then(|it| disk.get(it));
    unit.is_some_and(|unit| holds(unit, &line))
}

fn holds(file: &Inode, text: &str) -> bool {
    matches!(&file.content, Content::File(bytes) if String::from_utf8_lossy(bytes).contains(text))
}

/// Whether a path is for other programs: not a temporary file, ccm's state or the hook.
pub fn is_in_use(path: &str) -> bool {
    !is_temporary(path) && !path.starts_with(STATE) && !path.starts_with(UNITS)
}

fn is_temporary(path: &str) -> bool {
    path.split('/')
        .any(|name| name.starts_with('.') && name.ends_with(".ccm"))
}

/// Whether a path is one that ccm keeps for the user: the journal of a run that has ended, or a
/// backup. A repeated undo makes one of a file whose owner is back and whose mode is not. The
/// note of a refresh that was due stays too, until the next run of its manifest.
fn is_history(path: &str) -> bool {
    let name = path.strip_prefix(STATE).unwrap_or_default();
    matches!(name, "/journal" | "/journal/1.kept" | "/journal/1.undone")
        || (["/backups", "/pending"]
            .iter()
            .any(|it| name.starts_with(it))
            && !is_temporary(name))
}

const UNITS: &str = "/etc/systemd/system";
const BOOT: &str = "/ccm/ccm undo --boot";
/// A command that may change the machine, and writes nothing itself.
const NEXT: &str = "ccm ensure --no-read-env exec /bin/true";

pub const SYSTEMD: &str = "mkdir -p /etc/systemd/system; ln -s /bin/true /opt/bin/systemctl";

const SMALL: Case = Case {
    before: &[SYSTEMD, "echo old >/srv/a; chown daemon /srv/a; chmod 600 /srv/a"],
    manifest: "file: {name: /srv/a, ensure: present, owner: root, group: daemon, mode: '0640', content: new}
               file: {name: /srv/b, ensure: present, content: new}",
    ..CASE
};

const RETIRE: Case = Case {
    before: &[SYSTEMD, EARLIER_REVISION],
    manifest: "file: {name: /srv/kept, content: x}
               file: {name: /srv/new, content: x}",
    is_slow: true,
    ..CASE
};

const FILES: Case = Case {
    before: &[
        SYSTEMD,
        "cd /srv; mkdir -p d/e; echo old | tee a b d/a >d/e/b; ln -s a d/l; ln -s a l
              chown -hR daemon d l; chmod 750 d",
    ],
    manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0600'}
               file: {name: /srv/b, ensure: absent}
               file: {name: /srv/d, ensure: absent, force: true}
               file: {name: /srv/x/y, parents: true, ensure: present, content: new}
               link: {name: /srv/l, target: x}",
    is_slow: true,
    ..CASE
};

const ARCHIVE: Case = Case {
    before: &[SYSTEMD, "mkdir -p /tmp/a/app/bin; cd /tmp/a; echo run >app/bin/run; echo new >app/readme
              tar -czf /srv/app.tgz app; mkdir -p /srv/x/app; echo old >/srv/x/app/readme; chown daemon /srv/x/app/readme"],
    manifest: "archive: {name: /srv/copy.tgz, url: /srv/app.tgz, ensure: present, owner: root, group: root, extract_parent: /srv/x, creates: /srv/x/app/bin/run}",
    is_slow: true,
    ..CASE
};

const COPY: Case = Case {
    before: &[SYSTEMD, TREES],
    ..GROUPS
};

const USER: Case = Case {
    before: &[
        SYSTEMD,
        "touch /etc/.pwd.lock; echo 'root:*:::::::' >/etc/shadow; mkdir /etc/skel; echo a >/etc/skel/a",
    ],
    manifest: "user: {name: ann, groups: [daemon], home: /srv/ann, authorized_keys: \
            [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA]}",
    is_slow: true,
    ..CASE
};

/// An undo of a trial with a command also compares the network.
const COMMAND: Case = Case {
    before: &[SYSTEMD, "echo old >/srv/a"],
    manifest: "file: {name: /srv/a, ensure: present, content: new}
               file: {name: /srv/b, ensure: present, content: new}
               exec: {name: cat /srv/a, refreshonly: true, subscribe: ['file#/srv/a'], undo: ls /srv}
               exec: {name: cat /srv/b, refreshonly: true, subscribe: ['file#/srv/b']}",
    is_slow: true,
    ..CASE
};

/// A command that edits, removes and adds a file below `/etc`, and flushes none of them.
const ETC: Case = Case {
    before: &[
        SYSTEMD,
        "mkdir /etc/app; echo old | tee /etc/app/a >/etc/app/b",
    ],
    manifest: "exec: {name: edit, provider: shell, command: 'echo new >/etc/app/a; mv /etc/app/b /etc/app/c', undo: 'true'}",
    is_slow: true,
    ..CASE
};

const fn tell(name: &'static str, story: Story, case: Case) -> Case {
    Case {
        name,
        story: Some(story),
        ..case
    }
}

pub const CASES: &[Case] = &[
    tell("confirm", Story::Confirm, SMALL),
    tell("boot", Story::Boot, SMALL),
    tell("undo", Story::Undo, SMALL),
    tell(
        "reject",
        Story::Reject,
        Case {
            is_slow: true,
            ..SMALL
        },
    ),
    tell("reject-command", Story::Reject, COMMAND),
    tell("boot-command", Story::Boot, COMMAND),
    tell("reject-etc", Story::Reject, ETC),
    tell("boot-etc", Story::Boot, ETC),
    tell("confirm-files", Story::Confirm, FILES),
    tell("boot-files", Story::Boot, FILES),
    tell("undo-files", Story::Undo, FILES),
    tell("confirm-archive", Story::Confirm, ARCHIVE),
    tell("boot-archive", Story::Boot, ARCHIVE),
    tell("undo-archive", Story::Undo, ARCHIVE),
    tell("confirm-groups", Story::Confirm, COPY),
    tell("confirm-user", Story::Confirm, USER),
    tell("boot-user", Story::Boot, USER),
    tell("undo-user", Story::Undo, USER),
    tell("confirm-retire", Story::Confirm, RETIRE),
    tell("boot-retire", Story::Boot, RETIRE),
];
