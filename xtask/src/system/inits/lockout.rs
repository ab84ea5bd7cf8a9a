//! Trials that lock the operator out of a real sshd, with and without a reboot.
//!
//! The manifests and the network of the machines are in `tests/system/inits/lockout`.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use super::services::START_LIMIT;
use super::{BUSYBOX, Init, Trial, copy};
use crate::Outcome;
use crate::support::machine::wait_until;
use crate::support::shell;

const KEYS: &str = "cd /root; mkdir -p .ssh; ssh-keygen -q -t ed25519 -N '' -f host
    ssh-keygen -q -t ed25519 -N '' -f key; cp key.pub .ssh/authorized_keys; chmod -R go= .";
/// Packages that are only extracted have made no accounts, and no rules for PAM.
const ACCOUNTS: &str =
    "printf 'root:*:0:0::/root:/bin/sh\nsshd:*:99:99::/:/bin/false\n' >/etc/passwd
    echo root:x:0: >/etc/group; mkdir -p /root; rm /etc/pam.d/*
    printf '%s required pam_permit.so\n' auth account session >/etc/pam.d/sshd";
const SSH: &str = "ssh -q -F /dev/null -i /root/key -o BatchMode=yes -o ConnectTimeout=10 \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@192.0.2.2";
/// Lists the names and the content of the configuration. runit keeps its state in `supervise` and
/// `.forced-rescan`. `insserv` writes its lists in any order, and disables a service with stop links.
const FILES: &str = "find /etc /root/.ssh | grep -v -e /supervise -e /.forced-rescan -e /K..beacon
    grep -ls ccm-undo /etc/init.d/.depend.*
    find /etc /root/.ssh -type f | grep -v -e /supervise -e /.forced-rescan -e /.depend | xargs md5sum";
/// Restarts sshd so that OpenRC ends all processes of its control group.
const CLEANUP: &str = "echo rc_cgroup_cleanup=yes >/etc/conf.d/ssh
    rc-service ssh stop; rc-service ssh start && rm /etc/conf.d/ssh";
/// Succeeds if a watcher runs. The pattern does not match itself.
const WATCHER: &str = "cat /proc/[0-9]*/cmdline | grep -qe '--[w]atch'";
/// How long after the time of a trial the login may still fail on a busy machine.
/// `cargo xtask lockouts` has the closer limit.
const MARGIN: Duration = Duration::from_secs(60);

/// What ends a trial.
#[derive(Clone, Copy, Debug, PartialEq)]
enum End {
    Timer,
    PowerCut,
    CleanReboot,
}

/// Adds a network and keys to a system that does not run yet.
pub(super) fn prepare(init: &Init, root: &Path) -> Outcome {
    let files = shell::root().join("tests/system/inits/lockout");
    for folder in ["all", init.name] {
        copy(&files.join(folder).join("."), root)?;
    }
    let accounts = if init.system == BUSYBOX { ACCOUNTS } else { "" };
    let script = [accounts, KEYS, init.network].join("\n");
    let mut chroot = Command::new("chroot");
    shell::output(chroot.arg(root).args(["/bin/sh", "-ec", &script])).map(drop)
}

pub(super) fn test(mut trial: Trial<'_>) -> Result<Trial<'_>> {
    // BusyBox has started it.
    trial.services().apply("none", "stopped", false, 2)?;
    ensure!(wait_until(START_LIMIT, || trial.logs_in()), "no login");
    trial.is_confirmed()?;
    let mut cases = vec![
        ("lockout", End::Timer),
        ("lockout", End::PowerCut),
        ("disabled", End::PowerCut),
    ];
    if trial.init.name == "systemd" {
        cases.push(("lockout", End::CleanReboot));
    }
    for (manifest, end) in cases {
        trial = trial
            .expect_undo(manifest, end)
            .with_context(|| format!("{manifest}.yaml, {end:?}"))?;
    }
    let trial = trial.reboot()?;
    ensure!(
        wait_until(START_LIMIT, || trial.logs_in()),
        "no login after the last boot"
    );
    trial.services().expect("beacon", false)?;
    Ok(trial)
}

impl Trial<'_> {
    fn remote(&self, command: &str) -> Result<String> {
        self.machine.run(&format!("{SSH} '{command}' </dev/null"))
    }

    fn logs_in(&self) -> bool {
        self.remote("true").is_ok()
    }

    /// A trial outlives its login and a restart of sshd, and a new login confirms it.
    fn is_confirmed(&self) -> Outcome {
        let before = self.machine.run(FILES)?;
        self.remote("ccm apply --confirm-within 10m /root/harmless.yaml")?;
        let restart = match self.init.name {
            "systemd" => Some("systemctl restart ssh"),
            "openrc" => Some(CLEANUP),
            _ => None,
        };
        if let Some(restart) = restart {
            // A process that only has a session of its own does not survive.
            self.remote("setsid beacon </dev/null >/dev/null 2>&1 & sleep 1; pidof -x beacon")?;
            self.machine.run(restart)?;
            self.services().expect("beacon", false)?;
        }
        ensure!(wait_until(START_LIMIT, || self.logs_in()), "no new login");
        self.remote("ccm confirm")?;
        self.machine.run("grep MaxAuthTries /etc/ssh/sshd_config")?;
        self.has_files(&before, "  /etc/ssh/sshd_config")
    }

    /// After a trial that nobody confirms, the login works and the machine is as before.
    fn expect_undo(mut self, manifest: &str, end: End) -> Result<Self> {
        let before = self.machine.run(FILES)?;
        let seconds = if end == End::Timer { 30 } else { 60 };
        // A trial refuses a change that only the next boot puts to use.
        let allow = if manifest == "disabled" {
            "--allow-irreversible"
        } else {
            ""
        };
        self.services().ccm(
            &format!("apply {allow} --confirm-within {seconds}s /root/{manifest}.yaml"),
            2,
        )?;
        let began = Instant::now();
        if manifest == "lockout" {
            ensure!(!self.logs_in(), "the login still works");
            self.services().expect("beacon", true)?;
        }
        if end == End::CleanReboot {
            self.machine.run("systemctl --no-block reboot")?;
            let is_off = wait_until(START_LIMIT, || self.machine.is_off());
            ensure!(is_off, "the shutdown hangs");
        }
        if end != End::Timer {
            self = self.reboot()?;
        }
        let limit = Duration::from_secs(seconds) + MARGIN;
        let is_back = wait_until(limit.saturating_sub(began.elapsed()), || self.logs_in());
        let took = began.elapsed().as_secs();
        let history = || {
            let script = "ccm history $(ccm history | grep -c '^[0-9]')";
            self.machine.run(script).unwrap_or_default()
        };
        ensure!(is_back, "still locked out:\n{}", history());
        ensure!(
            wait_until(limit, || history().contains("  undone ")) && !history().contains("in part"),
            "not wholly undone:\n{}",
            history()
        );
        self.services().expect("beacon", false)?;
        self.has_files(&before, "\n")?;
        ensure!(self.logs_in(), "the undo has ended the login");
        // The hooks of the other two run after the network has started.
        if end != End::Timer && !["busybox", "runit"].contains(&self.init.name) {
            let used = self.machine.run("cat /run/lan.log")?;
            ensure!(!used.contains("198."), "the hook runs after the network");
        }
        let name = self.init.name;
        println!("{name}: {manifest}.yaml, {end:?}: the login works after {took} s");
        Ok(self)
    }

    /// Waits until the watcher has ended and the files are as before, apart from one ending.
    fn has_files(&self, before: &str, except: &str) -> Outcome {
        let differences = || {
            let now = self.machine.run(FILES).unwrap_or_default();
            let only_in = |one: &str, other: &str| -> Vec<String> {
                let other: BTreeSet<_> = other.lines().collect();
                let lines = one.lines().filter(|line| !other.contains(line));
                let lines = lines.filter(|line| !line.ends_with(except));
                lines.map(String::from).collect()
            };
            [only_in(before, &now), only_in(&now, before)].concat()
        };
        let has_ended = || self.machine.run(WATCHER).is_err();
        ensure!(wait_until(START_LIMIT, has_ended), "the watcher stays");
        ensure!(
            wait_until(START_LIMIT, || differences().is_empty()),
            "not as before: {:#?}",
            differences()
        );
        if self.init.name == "systemd" {
            let failed = self.machine.run("systemctl --failed --plain")?;
            ensure!(!failed.contains("ccm"), "a unit has failed:\n{failed}");
        }
        Ok(())
    }
}
