//! Finds out which cron a machine has, and where it reads jobs.

use alloc::format;
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Lint, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::programs::cron::{DEBIAN, FOLDER};
use crate::resource::review::finding;
use crate::resource::system::layout::Settings;
use crate::resource::system::optional::{find, is_visible, target_optional, unless_refused};

/// The cron daemon installed on the machine.
pub(super) struct Daemon {
    pub(super) dialect: Dialect,
    /// The path of the program; `None` if there are only directories for jobs.
    pub(super) program: Option<&'static str>,
    /// Whether the daemon reads [`FOLDER`].
    pub(super) reads_folder: bool,
    /// The directory of per-user crontabs; `None` if ccm does not use them with this daemon.
    pub(super) tables: Option<&'static str>,
}

/// The crontab syntax that a daemon accepts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Dialect {
    /// Debian's version of Vixie cron.
    Debian,
    /// Fedora's version of Vixie cron, and daemons that ccm does not know.
    Cronie,
    BusyBox,
}

impl Daemon {
    pub(super) fn of(cache: &RunCache, host: &dyn Host) -> Result<Self> {
        // Treat inaccessible paths as missing: only root can enter /var/spool/cron, so other users
        // could not change a job there anyway.
        let exists = |path: &&str| is_visible(path, host);
        let has_folder = exists(&FOLDER)?;
        if exists(&DEBIAN)? && (has_folder || exists(&"/etc/crontab")?) {
            return Ok(Self {
                dialect: Dialect::Debian,
                program: Some(DEBIAN),
                reads_folder: true,
                tables: None,
            });
        }
        let folders = cache.layout(host)?.cron_tables.iter().copied();
        let tables = find(folders.clone(), exists)?;
        let program = find(OTHERS, exists)?;
        let size = |path| target_optional(path, host).map(|file| file.map(|it| it.size));
        let is_busybox = match program {
            // Compare sizes, since crond can be a symlink to BusyBox, a hard link or a copy.
            Some(program) => size(program)? == size(BUSYBOX)?,
            // Packages also create /etc/cron.d on machines with BusyBox, which does not read it.
            None => !has_folder || tables.is_some_and(|folder| folder.starts_with("/etc/")),
        };
        if !is_busybox {
            return Ok(Self {
                dialect: Dialect::Cronie,
                program,
                reads_folder: has_folder,
                tables,
            });
        }
        let mut folders = folders.filter(|folder| folder.ends_with("/crontabs"));
        let mut tables = find(folders.clone(), exists)?;
        if let (None, Some(program)) = (tables, program) {
            let code = code_of(program, host)?;
            let named = folders.clone().find(|folder| contains(&code, folder));
            tables = named.or(folders.next());
        }
        Ok(Self {
            dialect: Dialect::BusyBox,
            // Fall back to BusyBox itself: a script can run `busybox crond` without a `crond` link.
            program: program.or(find([BUSYBOX], exists)?),
            reads_folder: false,
            tables,
        })
    }

    pub(super) fn is_missing(cache: &RunCache, host: &dyn Host) -> bool {
        Self::of(cache, host).is_ok_and(|daemon| daemon.program.is_none())
    }

    /// Checks that the daemon can run a job at boot, which depends on how BusyBox was built.
    pub(super) fn require_boot_jobs(&self, cache: &RunCache, host: &dyn Host) -> Result<()> {
        if self.dialect != Dialect::BusyBox {
            return Ok(());
        }
        let code = code_of(BUSYBOX, host)?;
        // Look for crond's option letters in the binary. A build that knows words such as `@reboot`
        // but not the option -d crashes when it reads one of them, and then runs no job at all.
        let is_able = if contains(&code, "fbSc:") {
            contains(&code, "annually") && contains(&code, "fbSc:d:")
        } else {
            cache.layout(host)?.settings != Settings::Uci
        };
        let text = "the crond of this BusyBox cannot run @reboot: use a service, or a line in /etc/rc.local";
        is_able
            .then_some(())
            .ok_or_else(|| Error::invalid(text).about("schedule"))
    }

    /// The error for a machine that has no place for jobs.
    pub(super) fn missing() -> Error {
        let text = format!("cron is not installed: neither {FOLDER} nor /etc/crontabs exists");
        Error::invalid(text).lacking(LackKind::Path, FOLDER)
    }
}

/// The finding for a job without a daemon. The builder of an image or a container may install one
/// later.
pub(super) fn not_installed(host: &dyn Host) -> Error {
    let id = host.read("/etc/machine-id", 64);
    let is_image = id.is_ok_and(|id| matches!(id.trim_ascii(), b"" | b"uninitialized"));
    let text = "no cron daemon is installed, so nothing runs the job: install one with `package`";
    let is_booted = !is_image && !host.is_in_chroot() && has_init(host);
    finding(Lint::MissingCron, text.into(), is_booted)
}

/// Whether an init system has started this system.
fn has_init(host: &dyn Host) -> bool {
    let first = host.read("/proc/1/comm", 64).unwrap_or_default();
    matches!(
        first.trim_ascii(),
        b"init" | b"openrc-init" | b"procd" | b"runit"
    ) || is_visible("/run/systemd/system", host).unwrap_or(false)
}

/// Reads a program's binary. Returns no bytes if it is execute-only, in which case callers assume
/// the usual build.
fn code_of(program: &str, host: &dyn Host) -> Result<Vec<u8>> {
    Ok(unless_refused(host.read(program, LARGEST_PROGRAM))?.unwrap_or_default())
}

fn contains(code: &[u8], text: &str) -> bool {
    code.windows(text.len()).any(|part| part == text.as_bytes())
}

const BUSYBOX: &str = "/bin/busybox";
const OTHERS: [&str; 5] = [
    "/usr/sbin/crond",
    "/sbin/crond",
    "/usr/bin/crond",
    "/bin/crond",
    "/lib/systemd/system-generators/systemd-crontab-generator",
];
const LARGEST_PROGRAM: u64 = 4 << 20;
