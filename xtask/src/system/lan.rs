//! Virtual machines that a test logs in to from outside.
//!
//! A [`Lan`] is a network namespace with no route to anywhere else. qemu, the ssh client and servers
//! such as dnsmasq run in it. A [`Running`] machine also has a serial console, which works when its
//! network does not. Disks, addresses and the system are left to the caller.

use std::ffi::OsStr;
use std::fs;
use std::io::{Read, Write};
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::vm::Guest;
use crate::Outcome;
use crate::support::machine::wait_until;
use crate::support::shell;

/// A network namespace with a tap device for each card of the machine: `tap0`, `tap1` and so on.
pub struct Lan {
    /// Keeps the namespace alive.
    holder: Process,
    cards: usize,
}

impl Lan {
    /// The devices are up, and have no addresses.
    pub fn new(cards: usize) -> Result<Self> {
        let holder = Process::start(bound("unshare").args(["--net", "sleep", "infinity"]))?;
        let lan = Self { holder, cards };
        // Before that, commands would change the network of this machine.
        let own = fs::read_link("/proc/self/ns/net")?;
        let is_apart = || fs::read_link(lan.namespace()).is_ok_and(|its| its != own);
        ensure!(wait_until(START, is_apart), "needs a network namespace");
        lan.run("ip link set lo up")?;
        for card in 0..cards {
            lan.run(&format!(
                "ip tuntap add tap{card} mode tap; ip link set tap{card} up"
            ))?;
        }
        Ok(lan)
    }

    fn namespace(&self) -> String {
        format!("/proc/{}/ns/net", self.holder.0.id())
    }

    /// A call of a program in the namespace.
    pub fn enter(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = bound("nsenter");
        command.arg(format!("--net={}", self.namespace()));
        command.arg(program);
        command
    }

    /// Runs a shell script in the namespace, and returns its output.
    pub fn run(&self, script: &str) -> Result<String> {
        shell::output(self.enter("sh").args(["-ec", script]))
    }

    /// A new login as root, which runs a shell script.
    pub fn ssh(&self, login: &Login, script: &str) -> Command {
        let mut ssh = self.enter("ssh");
        ssh.args(["-n", "-F", "none", "-l", "root", "-i"]);
        ssh.arg(&login.key);
        for option in SSH_OPTIONS {
            ssh.args(["-o", option]);
        }
        ssh.args([&login.address, script]);
        ssh
    }

    /// Makes one attempt to log in. Returns the output of the script.
    pub fn attempt(&self, login: &Login, script: &str) -> Option<String> {
        shell::output(&mut self.ssh(login, script)).ok()
    }

    pub fn can_log_in(&self, login: &Login) -> bool {
        self.attempt(login, "true").is_some()
    }

    /// Switches a PC on. `words` are added to the kernel's command line. Its cards are virtio
    /// devices with the addresses 52:54:00:00:00:00, 52:54:00:00:00:01 and so on. It can reboot.
    pub fn start(&self, guest: &Guest, words: &str, options: &[&str]) -> Result<Running> {
        let mut qemu = self.enter(guest.machine.qemu);
        qemu.args(["-display", "none", "-nodefaults", "-serial", "stdio"]);
        qemu.args(["-m", guest.memory, "-kernel"]).arg(guest.kernel);
        qemu.arg("-initrd").arg(guest.initramfs);
        qemu.args(["-append", &format!("console=ttyS0 quiet {words}")]);
        for card in 0..self.cards {
            let tap = format!("tap,id=lan{card},ifname=tap{card},script=no,downscript=no");
            let device =
                format!("virtio-net-pci,netdev=lan{card},mac=52:54:00:00:00:{card:02x},romfile=");
            qemu.args(["-netdev", &tap, "-device", &device]);
        }
        qemu.args(options);
        Running::new(Process::start(
            qemu.stdin(Stdio::piped()).stdout(Stdio::piped()),
        )?)
    }
}

/// Where to log in, and with which private key.
pub struct Login {
    pub address: String,
    pub key: PathBuf,
}

impl Login {
    /// A configuration with which ssh logs in as [`Lan::ssh`] does.
    pub fn ssh_config(&self) -> String {
        let (key, options) = (self.key.display(), SSH_OPTIONS.join("\n"));
        format!("User root\nIdentityFile \"{key}\"\n{options}\n")
    }
}

/// Makes a private key, unless the file exists. Returns the public key.
pub fn make_key(path: &Path) -> Result<String> {
    if !path.exists() {
        let mut make = Command::new("ssh-keygen");
        make.args(["-q", "-t", "ed25519", "-N", "", "-C", "test", "-f"]);
        shell::output(make.arg(path))?;
    }
    shell::output(Command::new("ssh-keygen").args(["-y", "-f"]).arg(path))
}

/// A machine that is switched on. Dropping it cuts its power.
pub struct Running {
    qemu: Process,
    console: Arc<Mutex<Vec<u8>>>,
    /// The number of scripts that were typed so far.
    scripts: usize,
}

impl Running {
    fn new(mut qemu: Process) -> Result<Self> {
        let mut pipe = qemu.0.stdout.take().context("no console")?;
        let console = Arc::new(Mutex::new(Vec::new()));
        let shared = Arc::clone(&console);
        std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(count @ 1..) = pipe.read(&mut buffer) {
                let mut bytes = shared.lock().unwrap_or_else(PoisonError::into_inner);
                bytes.extend(buffer[..count].iter().filter(|byte| **byte != b'\r'));
            }
        });
        Ok(Self {
            qemu,
            console,
            scripts: 0,
        })
    }

    /// All that the console has shown.
    pub fn console(&self) -> String {
        let bytes = self.console.lock().unwrap_or_else(PoisonError::into_inner);
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Waits until the console has shown a text.
    pub fn wait_for(&mut self, text: &str, limit: Duration) -> Outcome {
        wait_until(limit, || self.console().contains(text) || self.is_off());
        let has_shown = self.console().contains(text);
        ensure!(has_shown, "the console does not show {text:?}");
        Ok(())
    }

    /// Types a script for a shell on the console. It must succeed. Returns what the console has
    /// shown meanwhile.
    pub fn run(&mut self, script: &str, limit: Duration) -> Result<String> {
        self.scripts += 1;
        let (number, before) = (self.scripts, self.console().len());
        let keyboard = self.qemu.0.stdin.as_mut().context("no console")?;
        // With `printf`, the echo of this line does not look like the end.
        let end = format!("printf '== exit %s of script %s\\n' $? {number}");
        writeln!(keyboard, "({script}) </dev/null; {end}")?;
        let end = format!(" of script {number}\n");
        self.wait_for(&end, limit)
            .with_context(|| format!("`{script}` does not end"))?;
        let console = self.console();
        let (shown, code) = console
            .get(before..)
            .and_then(|new| new.split_once(&end)?.0.rsplit_once("== exit "))
            .context("the console is garbled")?;
        ensure!(code == "0", "`{script}` exits {code}:\n{shown}");
        Ok(shown.to_owned())
    }

    /// Whether qemu has ended.
    pub fn is_off(&mut self) -> bool {
        !matches!(self.qemu.0.try_wait(), Ok(None))
    }
}

/// A process that is killed when it is dropped.
pub struct Process(Child);

impl Process {
    pub fn start(command: &mut Command) -> Result<Self> {
        Ok(Self(command.spawn()?))
    }

    /// The exit code, once it has ended. A signal gives 128 plus its number, as in a shell.
    pub fn code(&mut self) -> Option<i32> {
        let status = self.0.try_wait().ok()??;
        status.code().or(status.signal().map(|signal| 128 + signal))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A call of a program that also ends if this task is killed.
fn bound(program: &str) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", program]);
    command
}

/// How long `unshare` may take.
const START: Duration = Duration::from_secs(10);

const SSH_OPTIONS: &[&str] = &[
    "BatchMode=yes",
    "IdentityAgent=none",
    "StrictHostKeyChecking=no",
    "UserKnownHostsFile=/dev/null",
    "LogLevel=ERROR",
    // An attempt fails soon if the port does not answer, but a slow sshd gets its time.
    "ProxyCommand=setpriv --pdeathsig KILL busybox nc -w 4 %h %p",
    "ConnectTimeout=60",
    // A login that loses its network halfway must end too.
    "ServerAliveInterval=20",
    // The default takes seconds on an emulated processor.
    "KexAlgorithms=curve25519-sha256",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_that_a_signal_has_ended_has_a_code() {
        let mut process = Process::start(Command::new("sh").args(["-c", "kill -9 $$"])).unwrap();
        wait_until(Duration::from_secs(20), || process.code().is_some());
        assert_eq!(process.code(), Some(137));
    }
}
