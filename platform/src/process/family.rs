//! The processes of a command: its first process, and all descendants.
//!
//! A process can leave its group, and it can lose its parent. The kernel gives an orphan to the
//! nearest ancestor that is a *child subreaper*, which this process is while a command runs. So all
//! descendants of a command stay below this process, and a timeout can end them. What a command
//! leaves running when it succeeds, such as a service, is left alone.

use std::os::fd::OwnedFd;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::sync::{Arc, Mutex, MutexGuard, Once, PoisonError};

use nix::errno::Errno;
use nix::sys::prctl::set_child_subreaper;
use nix::sys::signal::{Signal, kill, killpg};
use nix::sys::wait::WaitPidFlag;
use nix::unistd::{Pid, getpid};
use procfs::process::all_processes;
use rustix::process::{PidfdFlags, WaitOptions, pidfd_open, wait};

use super::stat::Stat;

/// A running command.
pub(super) struct Family {
    /// The process that was started. It leads a process group of its own.
    leader: Pid,
    ended: Option<ExitStatus>,
    /// The start time and PID of the leader. `None` until `members` first lists the processes.
    born: Option<(u64, Pid)>,
}

/// The leaders of all commands that this process runs now, in any thread.
static RUNNING: Mutex<Vec<Pid>> = Mutex::new(Vec::new());

fn running() -> MutexGuard<'static, Vec<Pid>> {
    RUNNING.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Makes the kernel keep the exit status of children. The kernel discards it if SIGCHLD is ignored,
/// a setting that can be inherited from the parent. Installing any handler overrides that.
pub(crate) fn remember_children() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        // If the handler cannot be installed, continue with the inherited SIGCHLD setting.
        let _ = signal_hook::flag::register(Signal::SIGCHLD as i32, Arc::default());
    });
}

impl Family {
    /// Starts the leader. No other thread can start or end a command at the same time.
    pub(super) fn start(spawn: impl FnOnce() -> nix::Result<Pid>) -> nix::Result<Self> {
        remember_children();
        let mut running = running();
        // Adopt the command's orphans. Kernels before 3.4 do not support this, so orphans are found
        // there only by their process group.
        let _ = set_child_subreaper(true);
        let spawned = spawn();
        running.extend(spawned.iter());
        Ok(Self {
            leader: spawned?,
            ended: None,
            born: None,
        })
    }

    /// The process group of the leader.
    pub(super) fn group(&self) -> i32 {
        self.leader.as_raw()
    }

    /// Returns a pidfd that becomes readable when the leader exits. `None` before Linux 5.3.
    pub(super) fn descriptor(&self) -> Option<OwnedFd> {
        let leader = rustix::process::Pid::from_raw(self.leader.as_raw())?;
        pidfd_open(leader, PidfdFlags::empty()).ok()
    }

    /// The exit status of the leader, once it has ended.
    ///
    /// Also reaps orphans that have exited. Otherwise a script that stops a service would keep
    /// waiting for the service's zombie process to disappear.
    pub(super) fn status(&mut self) -> nix::Result<Option<ExitStatus>> {
        // Reap only this thread's children, since other threads wait for their own.
        let own = WaitOptions::from_bits_retain(WaitPidFlag::__WNOTHREAD.bits() as u32);
        loop {
            match wait(WaitOptions::NOHANG | own) {
                Ok(Some((child, status))) if child.as_raw_pid() == self.leader.as_raw() => {
                    self.ended = Some(ExitStatus::from_raw(status.as_raw()));
                }
                Ok(Some(_)) | Err(rustix::io::Errno::INTR) => {}
                Ok(None) => return Ok(self.ended),
                Err(_) if self.ended.is_some() => return Ok(self.ended),
                Err(errno) => return Err(Errno::from_raw(errno.raw_os_error())),
            }
        }
    }

    /// Sends a signal to every process of the command that has not ended. False if all have ended.
    pub(super) fn signal(&mut self, signal: impl Into<Option<Signal>>) -> bool {
        let signal = signal.into();
        let running = running();
        let Some(members) = self.members(&running) else {
            return killpg(self.leader, signal).is_ok();
        };
        // A signal to a group reaches all of it at once, even a group that keeps starting
        // processes.
        if members.iter().any(|member| member.group == self.leader) {
            // Ignore errors: the group may have exited already.
            let _ = killpg(self.leader, signal);
        }
        for member in members.iter().filter(|member| member.group != self.leader) {
            // Ignore errors: the process may have exited already.
            let _ = kill(member.id, signal);
        }
        !members.is_empty()
    }

    /// The processes of the command that have not ended; `None` without /proc.
    ///
    /// These are all descendants of this process, except the commands of other threads and the
    /// services that earlier commands left running. Such services are recognized by being older
    /// than this command.
    fn members(&mut self, running: &[Pid]) -> Option<Vec<Process>> {
        let all = Process::all()?;
        let born = *self.born.get_or_insert_with(|| {
            let leader = all.iter().find(|process| process.id == self.leader);
            leader.map_or((u64::MAX, self.leader), Process::age)
        });
        let is_foreign = |process: &Process| {
            process.id != self.leader && (process.age() < born || running.contains(&process.id))
        };
        Some(living_below(all, &is_foreign))
    }
}

/// All processes below this one that have not ended.
pub(crate) fn descendants() -> Vec<Pid> {
    let found = living_below(Process::all().unwrap_or_default(), &|_| false);
    found.iter().map(|process| process.id).collect()
}

/// Lists the process group `first` and the groups of all its members' descendants.
pub(crate) fn groups_from(first: Pid) -> Vec<Pid> {
    let all = Process::all().unwrap_or_default();
    let (mut groups, mut next) = (vec![first], 0);
    while let Some(&group) = groups.get(next) {
        for member in all.iter().filter(|it| it.group == group) {
            for child in all.iter().filter(|it| it.parent == member.id) {
                if child.group.as_raw() > 1 && !groups.contains(&child.group) {
                    groups.push(child.group);
                }
            }
        }
        next += 1;
    }
    groups
}

/// Lists `child`, which must be a child of this process, and all its live descendants.
#[cfg(feature = "ssh")]
pub(crate) fn tree_of(child: Pid) -> Vec<Pid> {
    let found = living_below(Process::all().unwrap_or_default(), &|it| it.id != child);
    found.iter().map(|process| process.id).collect()
}

/// Lists the live descendants of this process, skipping the subtrees of children that match
/// `is_foreign`.
fn living_below(mut all: Vec<Process>, is_foreign: &dyn Fn(&Process) -> bool) -> Vec<Process> {
    all.sort_unstable_by_key(|process| process.parent);
    let children = |parent: Pid| {
        let first = all.partition_point(|process| process.parent < parent);
        let from_first = all[first..].iter();
        from_first.take_while(move |process| process.parent == parent)
    };
    let own = children(getpid()).filter(|child| !is_foreign(child));
    let mut found: Vec<Process> = own.copied().collect();
    let mut next = 0;
    while let Some(&process) = found.get(next) {
        found.extend(children(process.id));
        next += 1;
    }
    found.retain(|process| !process.is_dead);
    found
}

/// What /proc says about a process.
#[derive(Clone, Copy)]
struct Process {
    id: Pid,
    parent: Pid,
    group: Pid,
    /// The start time, in clock ticks since boot.
    started: u64,
    /// Whether the process is a zombie: it has exited but has not been reaped.
    is_dead: bool,
}

impl Process {
    /// All processes of the machine; `None` without /proc.
    fn all() -> Option<Vec<Self>> {
        let processes = all_processes().ok()?;
        let all: Vec<Self> = processes
            .filter_map(|process| Self::of(process.ok()?.pid))
            .collect();
        Some(all).filter(|all| !all.is_empty())
    }

    /// Orders processes by their start. Within one tick, the process with the lower id is the older
    /// one.
    fn age(&self) -> (u64, Pid) {
        (self.started, self.id)
    }

    fn of(id: i32) -> Option<Self> {
        let stat = Stat::of(id)?;
        Some(Self {
            id: Pid::from_raw(id),
            parent: Pid::from_raw(stat.parent),
            group: Pid::from_raw(stat.group),
            started: stat.started,
            is_dead: matches!(stat.state, 'Z' | 'X'),
        })
    }
}

impl Drop for Family {
    fn drop(&mut self) {
        let mut running = running();
        running.retain(|leader| *leader != self.leader);
        if running.is_empty() {
            // Stop adopting orphans. Ignore errors: kernels before 3.4 lack this call.
            let _ = set_child_subreaper(false);
        }
    }
}
