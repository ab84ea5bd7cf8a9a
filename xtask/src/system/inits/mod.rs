//! `cargo xtask inits`: services and the agent under real init systems.
//!
//! Each machine is a directory with a small system whose init is the first process of its
//! namespaces. In it, ccm starts, restarts and stops a daemon, and the agent runs as our packages
//! and `docs/agent.md` install it. The files of a machine are in `tests/inits`. Only procd has
//! stand-ins: it needs the rest of OpenWrt, which `--openwrt` can supply.
//!
//! Before that, `lockout` tests trials in the same machine.

mod lockout;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

use super::packages;
use crate::support::flags::choose;
use crate::support::machine::{self, Machine, wait_until};
use crate::support::shell;
use crate::{Outcome, dist};

/// An init system. All command lines are for a shell in the machine.
struct Init {
    name: &'static str,
    /// The options with which mmdebstrap makes the system.
    system: &'static [&'static str],
    /// Succeeds when the machine has booted.
    ready: &'static str,
    /// Installs ccm and the agent from our packages, which are in `/ccm`.
    install: &'static str,
    /// Makes the agent run, now and at boot.
    start: &'static str,
    reload: &'static str,
    stop: &'static str,
    /// Makes the network and sshd start at boot. It runs before the first one.
    network: &'static str,
    note: &'static str,
}

/// In every system, for `lockout`.
const LOGIN: &str = "--include=openssh-server,nftables,iproute2";
const DEB: &str = "dpkg --install /ccm/*.deb";
const BUSYBOX: &[&str] = &["--variant=extract", "--include=busybox-static"];
/// Completes such a system. mmdebstrap runs no hooks for packages that are only extracted.
const APPLETS: &str =
    "/bin/busybox mkdir -p /sbin /usr/bin /usr/sbin /var/log && /bin/busybox --install -s";
/// For an init that does not pass on signals.
const HANGUP: &str = "kill -HUP $(pidof ccm)";

const INITS: &[Init] = &[
    Init {
        name: "systemd",
        system: &[
            "--variant=apt",
            "--include=systemd-sysv,dbus,libpam-systemd",
        ],
        ready: "systemctl is-active multi-user.target",
        install: DEB,
        start: "systemctl enable --now ccm-agent",
        reload: "systemctl reload ccm-agent",
        stop: "systemctl stop ccm-agent",
        network: "systemctl enable lan",
        note: "",
    },
    Init {
        name: "openrc",
        system: &[
            "--variant=apt",
            "--include=openrc,sysvinit-core",
            // These scripts prepare hardware.
            "--customize-hook=rm $1/etc/runlevels/sysinit/*",
        ],
        ready: "rc-status --runlevel | grep default && ! pidof openrc",
        install: "tar -xzf /ccm/ccm-*.apk -C / etc usr",
        start: "rc-update add ccm-agent; rc-service ccm-agent start",
        reload: "rc-service ccm-agent reload",
        stop: "rc-service ccm-agent stop",
        network: "ln -s /etc/init.d/lan /etc/runlevels/sysinit/
                  mkdir -p /etc/conf.d; echo rc_cgroup_mode=unified >>/etc/rc.conf",
        note: "",
    },
    Init {
        name: "runit",
        system: &["--variant=apt", "--include=runit-init"],
        ready: "pidof runsvdir",
        install: "dpkg --install /ccm/*.deb && cp -r /ccm/agent/runit /etc/sv/ccm-agent",
        start: "ln -s /etc/sv/ccm-agent /etc/service/",
        reload: "sv hup ccm-agent",
        stop: "sv stop ccm-agent",
        network: "",
        note: "",
    },
    Init {
        name: "sysv",
        system: &["--variant=apt", "--include=sysvinit-core"],
        ready: "runlevel | grep 2 && ! pidof -x rc",
        install: DEB,
        start: "echo 'ccm:2345:respawn:/usr/bin/ccm agent 2>>/var/log/ccm-agent.log' >>/etc/inittab; telinit q",
        reload: HANGUP,
        stop: "sed -i /^ccm:/d /etc/inittab; telinit q",
        // The other scripts of rcS.d prepare hardware, and only their order is needed.
        network: "sed -i --follow-symlinks '/^### END INIT INFO/a exit 0' /etc/rcS.d/S*
                  echo si::sysinit:/etc/init.d/rcS >>/etc/inittab; update-rc.d networking defaults",
        note: "",
    },
    Init {
        name: "busybox",
        system: BUSYBOX,
        ready: "test -e /run/booted",
        install: "tar -xzf /ccm/*.tar.gz && mv ccm-*/ccm /usr/bin",
        start: "cat /ccm/agent/inittab >>/etc/inittab; kill -HUP 1",
        reload: HANGUP,
        stop: "sed -i /ccm/d /etc/inittab; kill -HUP 1",
        network: "rm /etc/init.d/ssh",
        note: "",
    },
    Init {
        name: "procd",
        system: BUSYBOX,
        ready: "ubus call service list && ! pidof rcS",
        install: "tar -xzf /ccm/*.ipk -O ./data.tar.gz | tar -xz -C /",
        start: "/etc/init.d/ccm-agent enable; /etc/init.d/ccm-agent start",
        reload: "/etc/init.d/ccm-agent reload",
        stop: "/etc/init.d/ccm-agent stop",
        network: "/etc/init.d/lan enable; /etc/init.d/ssh enable",
        note: " (BusyBox init, with stand-ins for rc.common and ubus)",
    },
];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    openwrt: Option<PathBuf>,
}

pub fn run(Flags { only, ccm, openwrt }: Flags) -> Outcome {
    let inits = choose(INITS, |init| init.name, &only)?;
    let ccm = ccm.map_or_else(packages::build, Ok)?;
    let folder = shell::target().join("inits");
    let ours = folder.join("ccm");
    let _nothing_there = fs::remove_dir_all(&ours);
    packages::write(&dist::release(&ccm)?, &ccm, &ours)?;
    copy(&shell::root().join("examples/agent"), &ours.join("agent"))?;
    let mut failed = 0;
    for init in inits {
        let began = Instant::now();
        let real = openwrt.as_deref().filter(|_| init.name == "procd");
        let note = if real.is_some() { "" } else { init.note };
        match test(init, real, &folder) {
            Ok(()) => println!(
                "{}{}: a service, the agent and trials passed, {} s",
                init.name,
                note,
                began.elapsed().as_secs()
            ),
            Err(reason) => {
                failed += 1;
                println!("{}{}: {reason:#}", init.name, note);
            }
        }
    }
    ensure!(failed == 0, "{failed} init systems failed");
    Ok(())
}

/// Tests an init system. `real` is a tarball with files that replace the stand-ins.
fn test(init: &Init, real: Option<&Path>, folder: &Path) -> Outcome {
    let root = folder.join(init.name);
    let tarball = root.with_extension("tar");
    machine::system(&tarball, &[init.system, &[LOGIN]].concat())?;
    machine::unpack(&tarball, &root)?;
    if init.system == BUSYBOX {
        shell::output(Command::new("chroot").arg(&root).args([
            "/bin/busybox",
            "sh",
            "-c",
            APPLETS,
        ]))?;
    }
    let tests = shell::root().join("tests/inits");
    copy(&tests.join(init.name).join("."), &root)?;
    copy(&tests.join("beacon"), &root.join("usr/sbin"))?;
    copy(&folder.join("ccm"), &root)?;
    if let Some(real) = real {
        shell::output(
            Command::new("tar")
                .arg("-xf")
                .arg(real)
                .arg("-C")
                .arg(&root),
        )?;
    }
    lockout::prepare(init, &root)?;
    let trial = Trial::boot(init, root)?;
    trial.machine.run(init.install)?;
    let trial = lockout::test(trial)?;
    trial.service_starts()?;
    trial.agent_starts()?;
    let trial = trial.reboot()?;
    trial.service_stops()?;
    trial.agent_stops()?;
    let trial = trial.reboot()?;
    trial.expect("beacon", false)
}

/// A machine under test.
struct Trial<'a> {
    machine: Machine,
    init: &'a Init,
    root: PathBuf,
}

/// How long the init may take to start the agent. Most of them wait 5 seconds before they start it
/// again.
const START_LIMIT: Duration = Duration::from_secs(20);
/// The agent promises to end within this time.
const STOP_LIMIT: Duration = Duration::from_secs(5);
/// Words of commands that change a service. A converged run must not use them.
const CHANGES: [&str; 13] = [
    "start",
    "reload",
    "daemon-reload",
    "reset-failed",
    "stop",
    "restart",
    "enable",
    "disable",
    "add",
    "del",
    "defaults",
    "mv",
    "ln",
];
const AGENT: &str = "/etc/choria/ccm/agent.yaml";

impl<'a> Trial<'a> {
    fn boot(init: &'a Init, root: PathBuf) -> Result<Self> {
        let machine = Machine::boot_apart(&root, init.ready)?;
        Ok(Self {
            machine,
            init,
            root,
        })
    }

    /// As if the power had failed.
    fn reboot(self) -> Result<Self> {
        drop(self.machine);
        Self::boot(self.init, self.root)
    }

    /// Starts and enables the daemon, finds nothing to do, and restarts it after a change of its
    /// file.
    fn service_starts(&self) -> Outcome {
        self.apply("one", "running", true, 2)?;
        // An init reports a service as running before its script has started the daemon.
        self.expect("beacon", true)?;
        let first = self.process("beacon")?;
        let started = self.machine.processes(&["ccm", "apply", "/site.yaml"])?;
        if let Some(word) = CHANGES
            .iter()
            .find(|word| started.contains(&format!("\"{word}\"")))
        {
            bail!("a converged run calls {word}:\n{started}");
        }
        self.apply("one", "running", true, 0)?;
        if self.process("beacon")? != first {
            bail!("a converged run restarts the service");
        }
        self.apply("two", "running", true, 2)?;
        if !wait_until(START_LIMIT, || {
            self.process("beacon").is_ok_and(|now| now != first)
        }) {
            bail!("a change of its file does not restart the service");
        }
        let missing = self.ccm("ensure service missing running", 4)?;
        ensure!(
            missing.contains("not found"),
            "a service that does not exist: {missing}"
        );
        self.ccm("ensure service missing stopped", 0).map(drop)
    }

    fn service_stops(&self) -> Outcome {
        self.expect("beacon", true)?;
        self.apply("two", "stopped", false, 2)?;
        self.expect("beacon", false)?;
        self.apply("two", "stopped", false, 0)
    }

    /// Starts the agent, kills it, and gives it another manifest.
    fn agent_starts(&self) -> Outcome {
        self.write(AGENT, "interval: 1h\nmanifests: [/etc/first.yaml]\n")?;
        for name in ["first", "second"] {
            let file = format!(
                "/etc/{name}: {{ensure: present, content: x, owner: root, group: root, mode: \"0644\"}}"
            );
            let manifest = format!("ccm:\n  resources:\n    - file:\n        - {file}\n");
            self.write(&format!("/etc/{name}.yaml"), &manifest)?;
        }
        self.machine.run(self.init.start)?;
        let first = self.agent("/etc/first", 0)?;
        self.machine
            .run(&format!("kill -KILL {first}; rm /etc/first"))?;
        self.agent("/etc/first", first)?;
        self.write(
            AGENT,
            "interval: 1h\nmanifests: [/etc/first.yaml, /etc/second.yaml]\n",
        )?;
        self.machine.run(self.init.reload)?;
        self.agent("/etc/second", 0).map(drop)
    }

    fn agent_stops(&self) -> Outcome {
        let process = self.agent("/etc/second", 0)?;
        let began = Instant::now();
        self.machine.run(self.init.stop)?;
        let has_ended = || self.machine.run(&format!("kill -0 {process}")).is_err();
        ensure!(
            wait_until(STOP_LIMIT.saturating_sub(began.elapsed()), has_ended),
            "the agent does not end within 5 seconds"
        );
        Ok(())
    }

    /// Waits for an agent that is not the process `old` and has written a file. Returns its
    /// process.
    fn agent(&self, file: &str, old: u64) -> Result<u64> {
        let mut process = 0;
        let is_there = || {
            let status = self
                .machine
                .run("ccm agent status --json")
                .unwrap_or_default();
            let status: Value = serde_json::from_str(&status).unwrap_or_default();
            process = status["process"].as_u64().unwrap_or(old);
            process != old && self.machine.run(&format!("test -e {file}")).is_ok()
        };
        if wait_until(START_LIMIT, is_there) {
            Ok(process)
        } else {
            let log = self
                .machine
                .run("ccm agent status 2>&1; cat /var/log/ccm-agent.log");
            bail!("no agent has written {file}: {log:?}")
        }
    }

    /// Applies a manifest with the daemon and its file.
    fn apply(&self, content: &str, ensure: &str, enable: bool, code: i32) -> Outcome {
        let manifest = format!(
            "ccm:
  resources:
    - file:
        - /etc/beacon.conf: {{ensure: present, content: {content}, owner: root, group: root, mode: \"0644\"}}
    - service:
        - beacon: {{ensure: {ensure}, enable: {enable}, subscribe: [\"file#/etc/beacon.conf\"]}}
"
        );
        self.write("/site.yaml", &manifest)?;
        self.ccm("apply /site.yaml", code).map(drop)
    }

    /// Runs ccm, which must exit with this code, and returns what it printed.
    fn ccm(&self, words: &str, code: i32) -> Result<String> {
        let script = format!("ccm {words} --detailed-exitcodes 2>&1; echo \"exit $?\"");
        let printed = self.machine.run(&script)?;
        if printed.ends_with(&format!("exit {code}\n")) {
            Ok(printed)
        } else {
            bail!("ccm {words}: wanted exit {code}\n{printed}")
        }
    }

    /// The process of a daemon. The first grep also fails if any other process ends meanwhile.
    fn process(&self, name: &str) -> Result<String> {
        self.machine
            .run(&format!("grep -lx {name} /proc/[0-9]*/comm | grep ."))
    }

    fn expect(&self, name: &str, runs: bool) -> Outcome {
        ensure!(
            wait_until(START_LIMIT, || self.process(name).is_ok() == runs),
            "{name} runs: {}, wanted {runs}",
            !runs
        );
        Ok(())
    }

    fn write(&self, path: &str, content: &str) -> Outcome {
        let path = self.root.join(path.trim_start_matches('/'));
        let name = || path.display().to_string();
        fs::create_dir_all(path.parent().unwrap_or(&path)).with_context(name)?;
        fs::write(&path, content).with_context(name)
    }
}

pub(super) fn copy(from: &Path, to: &Path) -> Outcome {
    shell::output(Command::new("cp").arg("-r").arg(from).arg(to)).map(drop)
}
