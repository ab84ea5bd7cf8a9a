//! The ssh login that this process belongs to.
//!
//! sudo, su and doas clear the environment, so the login is found through the parents of the
//! process. The server has one process for each connection, also if sessions share it.

use std::fs;
use std::time::Duration;

use ccm_core::host::Accounts;
use procfs::process::all_processes;

use crate::environment;
use crate::process::stat::Stat;

/// A login over ssh.
#[derive(Debug)]
pub struct Login {
    /// Its `SSH_CONNECTION`; empty if that is not known.
    pub connection: String,
    /// When the login began, as the time since the boot.
    pub began: Option<Duration>,
    /// Whether no ssh server is among the process's ancestors, as under tmux, screen or `nohup`.
    pub is_detached: bool,
}

impl Login {
    /// The login of this process; `None` on a console, and for cron and other services.
    #[must_use]
    pub fn own() -> Option<Self> {
        let own = Member::of(std::process::id().cast_signed());
        let parents = std::iter::successors(own, |it| Member::of(it.parent));
        let mut connection = environment::SSH_CONNECTION.value();
        for member in parents.take(MAX_ANCESTORS) {
            if member.is_server() {
                return Some(Self {
                    connection: connection.unwrap_or_default(),
                    began: Some(member.accepted()),
                    is_detached: false,
                });
            }
            // Stop at cron: if it was restarted over ssh, it still has that login's variables.
            if connection.is_none() && member.is_cron() {
                return None;
            }
            connection = connection.or_else(|| member.connection());
        }
        let began = oldest_of_login(connection.as_deref());
        (connection.is_some() || began.is_some()).then(|| Self {
            connection: connection.unwrap_or_default(),
            began,
            is_detached: true,
        })
    }
}

/// Whether this process descends from an ssh server, or from the shell of a login, as on a console
/// or under tmux.
pub(crate) fn is_ancestor() -> bool {
    let own = Member::of(std::process::id().cast_signed());
    let parents = std::iter::successors(own, |child| Member::of(child.parent));
    let is_login = |member: Member| member.is_server() || member.read("cmdline").starts_with('-');
    parents.take(MAX_ANCESTORS).any(is_login)
}

/// This process's user, and the users that have become it through sudo, doas or su.
pub(crate) fn users(accounts: &dyn Accounts) -> Vec<u32> {
    let mut users = vec![accounts.current().0];
    let mut add = |uid: Option<u32>| {
        let new = uid.filter(|uid| !users.contains(uid));
        users.extend(new);
    };
    let own = Member::of(std::process::id().cast_signed());
    for member in std::iter::successors(own, |child| Member::of(child.parent)).take(MAX_ANCESTORS) {
        let status = member.read("status");
        let ids = status.split_once("\nUid:\t").unwrap_or_default().1;
        add(ids.split('\t').next().and_then(|real| real.parse().ok()));
        // A detached run has no parents of its login.
        add(member
            .read("loginuid")
            .parse()
            .ok()
            .filter(|uid| *uid != u32::MAX));
        for variable in member.read("environ").split('\0') {
            if let Some(("SUDO_USER" | "DOAS_USER", name)) = variable.split_once('=') {
                add(accounts.user(name).ok().flatten());
            }
        }
    }
    users
}

/// The start time of the oldest process of the login that this process has detached from. Without
/// `SSH_CONNECTION`, the kernel's audit session may still identify the login.
fn oldest_of_login(connection: Option<&str>) -> Option<Duration> {
    let session = read("self", "sessionid");
    let has_session = !matches!(&*session, "" | NO_SESSION);
    if connection.is_none() && !has_session {
        return None;
    }
    let all = all_processes().ok()?;
    let all = all.filter_map(|process| Member::of(process.ok()?.pid));
    let began = all.filter_map(|member| match connection {
        Some(_) if member.connection().as_deref() == connection => {
            let server = Member::of(member.parent).filter(Member::is_server);
            Some(server.map_or(member.started, |it| it.accepted()))
        }
        None if member.is_monitor() && member.read("sessionid") == session => Some(member.started),
        _ => None,
    });
    began.min()
}

/// A process.
#[derive(Clone, Copy)]
struct Member {
    id: i32,
    parent: i32,
    started: Duration,
}

impl Member {
    fn of(id: i32) -> Option<Self> {
        let stat = Stat::of(id)?;
        let millis = stat.started.saturating_mul(1000) / procfs::ticks_per_second().max(1);
        Some(Self {
            id,
            parent: stat.parent,
            started: Duration::from_millis(millis),
        })
    }

    fn read(&self, file: &str) -> String {
        read(&self.id.to_string(), file)
    }

    fn connection(&self) -> Option<String> {
        let variables = self.read("environ");
        let mut variables = variables.split('\0');
        let value = variables.find_map(|it| it.strip_prefix("SSH_CONNECTION="));
        value.filter(|it| !it.is_empty()).map(String::from)
    }

    /// Whether this is an ssh server. Dropbear re-executes itself from a descriptor, so its name
    /// may be the descriptor's number.
    fn is_server(&self) -> bool {
        let line = self.read("cmdline");
        let first = line.split(['\0', ':']).next().unwrap_or_default();
        SERVERS.contains(&ccm_core::text::path::name(first))
            || SERVERS.contains(&self.read("comm").trim_end())
    }

    fn is_cron(&self) -> bool {
        matches!(self.read("comm").trim_end(), "cron" | "crond")
    }

    /// Whether this is the privileged one of the two processes that OpenSSH has for a connection.
    fn is_monitor(&self) -> bool {
        self.is_server() && self.read("cmdline").contains(" [priv]")
    }

    /// The time at which this ssh server process's connection was accepted.
    fn accepted(&self) -> Duration {
        let monitor = Self::of(self.parent).filter(Self::is_monitor);
        monitor.unwrap_or(*self).started
    }
}

fn read(process: &str, file: &str) -> String {
    let bytes = fs::read(format!("/proc/{process}/{file}")).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

const SERVERS: [&str; 4] = ["sshd", "sshd-session", "dropbear", "tinysshd"];
const NO_SESSION: &str = "4294967295";
const MAX_ANCESTORS: usize = 64;
