//! Processes of a scenario: what is left of them, and the tools on their path.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use anyhow::Result;
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, getpgid, getsid};

const TOOLS: &str = "sh bash dash cat echo true false test [ sleep touch ls env id mkdir rmdir rm printf sed grep egrep cp mv ln \
    chmod chown stat head tail wc sort tr date kill ps cut uname readlink sha256sum mkfifo dd basename dirname mount umount \
    setsid nohup seq tee expr awk find mktemp tar unzip gzip gunzip";
/// The folders that scenarios replace, and in which `TMPDIR` may be.
const MOUNTED_OVER: [&str; 3] = ["/home", "/run", "/var"];

/// Folders of links to common small tools: package managers and init tools of the machine are never
/// on a scenario's path, nor is what it hides.
pub struct Tools {
    top: PathBuf,
    made: Mutex<BTreeMap<Vec<String>, PathBuf>>,
}

impl Tools {
    pub fn new(temporary: &Path) -> Result<Self> {
        Ok(Self {
            top: folder(temporary, "ccmfarm")?,
            made: Mutex::default(),
        })
    }

    /// Copies a program to where every scenario can reach it. The original may be closed to other
    /// users, as below `/root`, or hidden by a scenario's mount, as below `/home` and `/var`.
    pub fn reachable(&self, program: PathBuf) -> Result<PathBuf> {
        let copy = self.top.join("ccm");
        fs::copy(program, &copy)?;
        fs::set_permissions(&copy, fs::Permissions::from_mode(0o755))?;
        Ok(copy)
    }

    /// The folder without these tools.
    pub fn without(&self, hidden: &[String]) -> std::io::Result<PathBuf> {
        let key = hidden.to_vec();
        let mut made = self
            .made
            .lock()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        if let Some(path) = made.get(&key) {
            return Ok(path.clone());
        }
        let path = self.top.join(format!("f{}", made.len()));
        fs::create_dir(&path)?;
        for tool in TOOLS
            .split_whitespace()
            .filter(|tool| !hidden.iter().any(|name| name == tool))
        {
            let found = ["/usr/bin", "/bin", "/usr/sbin", "/sbin"]
                .iter()
                .map(|folder| Path::new(folder).join(tool));
            if let Some(found) = found.into_iter().find(|path| path.exists()) {
                symlink(found, path.join(tool))?;
            }
        }
        made.insert(key, path.clone());
        Ok(path)
    }
}

impl Drop for Tools {
    fn drop(&mut self) {
        // What cannot be removed stays.
        let _ = fs::remove_dir_all(&self.top);
    }
}

/// The default parent of the scenarios' directories, and of their copy of ccm.
pub fn temporary() -> PathBuf {
    let named = std::env::temp_dir();
    outside_of_mounts(named.canonicalize().unwrap_or(named))
}

/// Replaces a folder by `/tmp` if a mount of a scenario would hide it.
fn outside_of_mounts(folder: PathBuf) -> PathBuf {
    match MOUNTED_OVER.iter().any(|top| folder.starts_with(top)) {
        true => "/tmp".into(),
        false => folder,
    }
}

/// A fresh folder with a name of its own.
pub fn folder(parent: &Path, prefix: &str) -> std::io::Result<PathBuf> {
    let path = tempfile::TempDir::with_prefix_in(format!("{prefix}-"), parent)?.keep();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755))?;
    Ok(path)
}

/// Orphans of the scenarios become our children, so that none outlives the run unseen.
pub fn adopt_orphans() {
    // Not every kernel supports this call.
    let _ = nix::sys::prctl::set_child_subreaper(true);
}

/// Living processes of a process group or session.
pub fn members(group: u32) -> Vec<u32> {
    let group = Ok(Pid::from_raw(group as i32));
    // This runs twice for each step, so it reads files only for the members.
    let is_member = |pid: &u32| {
        let pid = Some(Pid::from_raw(*pid as i32));
        getpgid(pid) == group || getsid(pid) == group
    };
    let is_alive = |pid: &u32| {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
        stat.rsplit_once(") ")
            .is_some_and(|(_, state)| !state.starts_with(['Z', 'X']))
    };
    pids().filter(is_member).filter(is_alive).collect()
}

/// Whether a process is gone, or has been sent KILL. On a busy machine it takes a while to end.
pub fn is_killed(pid: u32) -> bool {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    let pending = status.lines().find_map(|line| line.strip_prefix("ShdPnd:"));
    let pending = pending.and_then(|mask| u128::from_str_radix(mask.trim(), 16).ok());
    pending.is_none_or(|mask| mask & (1 << (Signal::SIGKILL as u32 - 1)) != 0)
}

/// Processes whose environment or command line names a scenario's root.
pub fn marked(base: &Path) -> Vec<u32> {
    // With the slash: the root of scenario 1 begins that of scenario 10.
    let base = base.join("");
    let mark = base.to_string_lossy();
    let names = |path: String| {
        fs::read(path).is_ok_and(|bytes| String::from_utf8_lossy(&bytes).contains(&*mark))
    };
    pids()
        .filter(|pid| *pid != std::process::id())
        .filter(|pid| {
            names(format!("/proc/{pid}/environ")) || names(format!("/proc/{pid}/cmdline"))
        })
        .collect()
}

fn pids() -> impl Iterator<Item = u32> {
    fs::read_dir("/proc")
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

/// Ends a process.
pub fn end(pid: u32) {
    // The process may have ended already.
    let _ = kill(Pid::from_raw(pid as i32), Signal::SIGKILL);
}

/// Sends a signal by its short name.
pub fn signal(pid: u32, name: &str, group: bool) {
    let signal = format!("SIG{name}").parse().unwrap_or(Signal::SIGTERM);
    let pid = Pid::from_raw(pid as i32);
    // The process may have ended already.
    let _ = if group {
        nix::sys::signal::killpg(pid, signal)
    } else {
        kill(pid, signal)
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_temporary_folder_that_a_scenario_would_hide_is_not_used() {
        assert_eq!(outside_of_mounts("/var/tmp".into()), Path::new("/tmp"));
        assert_eq!(outside_of_mounts("/various".into()), Path::new("/various"));
    }
}
