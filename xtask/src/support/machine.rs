//! Machines without virtualisation: a directory with a system, and namespaces in which its own init
//! runs the services.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};

use super::shell;
use crate::Outcome;

/// The programs that a machine needs, and their Debian packages.
const PROGRAMS: &[(&str, &str)] = &[
    ("mmdebstrap", "mmdebstrap"),
    ("strace", "strace"),
    ("unshare", "util-linux"),
    ("nsenter", "util-linux"),
    ("setpriv", "util-linux"),
];
const SUITE: &str = "bookworm";
/// How long a machine may take to boot.
const BOOT_LIMIT: Duration = Duration::from_secs(300);

/// A tarball of a Debian system, made once. The options are those of mmdebstrap.
pub fn system(tarball: &Path, options: &[&str]) -> Outcome {
    if let Some((program, package)) = PROGRAMS.iter().find(|(program, _)| !shell::have(program)) {
        bail!("needs {program}: apt-get install {package}");
    }
    if tarball.exists() {
        return Ok(());
    }
    let partial = tarball.with_extension("partial.tar");
    let mut make = Command::new("mmdebstrap");
    make.arg("--quiet").args(options).arg(SUITE);
    shell::run(make.arg(&partial))?;
    Ok(fs::rename(partial, tarball)?)
}

/// Replaces a directory by the system in a tarball.
pub fn unpack(tarball: &Path, root: &Path) -> Outcome {
    // The directory may not exist.
    let _ = fs::remove_dir_all(root);
    fs::create_dir_all(root)?;
    let mut tar = Command::new("tar");
    shell::output(tar.arg("-xf").arg(tarball).arg("-C").arg(root)).map(drop)
}

/// A running machine. It ends when it is dropped.
pub struct Machine {
    unshare: Child,
    /// The process id of its init.
    init: u32,
}

impl Machine {
    /// Boots the system in a directory. The shell command `ready` succeeds when it has booted.
    pub fn boot(root: &Path, ready: &str) -> Result<Self> {
        Self::start(root, ready, &[])
    }

    /// As [`Machine::boot`], with a network of its own, which has only a loopback device.
    pub fn boot_apart(root: &Path, ready: &str) -> Result<Self> {
        Self::start(root, ready, &["--net"])
    }

    fn start(root: &Path, ready: &str, namespaces: &[&str]) -> Result<Self> {
        let script: PathBuf = shell::root().join("tests/system/vm/machine.sh");
        // The machine also ends if this task is killed.
        let unshare = Command::new("setpriv")
            .args(["--pdeathsig", "KILL", "unshare"])
            .args(["--pid", "--fork", "--kill-child"])
            .args(namespaces)
            .args(["--mount", "--uts", "--ipc", "/bin/sh"])
            .arg(script)
            .arg(root)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn()?;
        let children = format!("/proc/{0}/task/{0}/children", unshare.id());
        let mut machine = Self { unshare, init: 0 };
        let has_booted = || {
            let child = fs::read_to_string(&children).unwrap_or_default();
            machine.init = child.trim().parse().unwrap_or(0);
            // Before that, commands would run in the system of this machine.
            let is_inside = is_same(&format!("/proc/{}/root/", machine.init), root);
            is_inside && machine.run(ready).is_ok()
        };
        ensure!(
            wait_until(BOOT_LIMIT, has_booted),
            "the machine in {} does not start",
            root.display()
        );
        Ok(machine)
    }

    /// Whether its init has ended.
    pub fn is_off(&mut self) -> bool {
        !matches!(self.unshare.try_wait(), Ok(None))
    }

    /// A command inside of the machine.
    pub fn enter(&self, words: &[&str]) -> Command {
        let mut command = Command::new("nsenter");
        let init = self.init.to_string();
        command.args(["--target", &init, "--all", "--root", "--wdns=/"]);
        command.env_clear();
        command.env(
            "PATH",
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        );
        command.args(words);
        command
    }

    /// Runs a shell script in the machine and returns its output.
    pub fn run(&self, script: &str) -> Result<String> {
        shell::output(&mut self.enter(&["/bin/sh", "-c", script]))
    }

    /// The programs that a command starts, one on each line, without itself.
    pub fn processes(&self, words: &[&str]) -> Result<String> {
        let inner = self.enter(words);
        let mut strace = Command::new("strace");
        strace.args(["-f", "-qq", "-e", "trace=execve", "-e", "signal=none"]);
        strace.args(["-o", "/dev/stderr"]);
        strace.arg(inner.get_program()).args(inner.get_args());
        let output = strace.stdout(Stdio::null()).output()?;
        let log = String::from_utf8_lossy(&output.stderr);
        let started = log
            .lines()
            .filter(|line| line.contains("execve(") && line.ends_with("= 0"));
        // The first two are nsenter and the command.
        let programs = started
            .skip(2)
            .map(|line| line.split_once("execve(").map_or(line, |(_, call)| call));
        Ok(programs.collect::<Vec<_>>().join("\n"))
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.unshare.kill();
        let _ = self.unshare.wait();
    }
}

/// Whether two paths are of one directory.
fn is_same(one: &str, other: &Path) -> bool {
    let identity = |path: &Path| fs::metadata(path).map(|meta| (meta.dev(), meta.ino()));
    matches!((identity(Path::new(one)), identity(other)), (Ok(one), Ok(other)) if one == other)
}

/// Asks again and again until something is true, or the time is over.
pub fn wait_until(limit: Duration, mut is_true: impl FnMut() -> bool) -> bool {
    let began = Instant::now();
    loop {
        if is_true() {
            return true;
        }
        if began.elapsed() > limit {
            return false;
        }
        std::thread::sleep(Duration::from_millis(100));
    }
}
