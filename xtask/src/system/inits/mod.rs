//! `cargo xtask inits`: services and the agent under real init systems.
//!
//! Each machine is a directory with a small system whose init is the first process of its
//! namespaces. In it, ccm starts, restarts and stops a daemon, and the agent runs as our packages
//! and `docs/fleet/agent.md` install it. The files of a machine are in `tests/system/inits`. Only
//! procd has stand-ins, since it needs the rest of OpenWrt. Before that, `lockout` tests trials in
//! the same machine.
//!
//! With `--openwrt` or `--alpine`, `trees` tests procd or OpenRC on that system instead.

mod lockout;
mod services;
mod trees;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Result, ensure};

use self::services::{Services, Shell};
use super::{disk, packages, tree};
use crate::support::flags::choose;
use crate::support::machine::{self, Machine};
use crate::support::{left_out, shell};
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
        start: "echo 'ccm:2345:respawn:/usr/bin/env CCM_SYSLOG=1 /usr/bin/ccm agent 2>>/var/log/ccm-agent.log' >>/etc/inittab; telinit q",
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
    #[argh(option)]
    alpine: Option<PathBuf>,
}

impl Flags {
    /// The real system that is given for an init system, and its tarball.
    fn tree(&self, init: &Init) -> Option<(&'static trees::System, &Path)> {
        match init.name {
            "procd" => Some((&trees::OPENWRT, self.openwrt.as_deref()?)),
            "openrc" => Some((&trees::ALPINE, self.alpine.as_deref()?)),
            _ => None,
        }
    }
}

pub fn run(flags: Flags) -> Outcome {
    let inits = choose(INITS, |init| init.name, &flags.only)?;
    let ccm = flags.ccm.clone().map_or_else(packages::build, Ok)?;
    let folder = shell::target().join("inits");
    if inits.iter().any(|init| flags.tree(init).is_none()) {
        write_packages(&ccm, &folder.join("ccm"))?;
    }
    let mut failed = 0;
    for init in inits {
        let began = Instant::now();
        let (note, outcome) = match flags.tree(init) {
            Some((system, _)) if !left_out::can_run(system.name, tree::NEEDS) => continue,
            Some((system, tarball)) => (
                format!(" ({})", system.name),
                trees::test(system, init, tarball, &ccm, &folder),
            ),
            None => (init.note.to_owned(), test(init, &ccm, &folder)),
        };
        match outcome {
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

/// Writes the directory that becomes `/ccm`.
fn write_packages(ccm: &Path, ours: &Path) -> Outcome {
    // The directory may not exist.
    let _ = fs::remove_dir_all(ours);
    packages::write(&dist::release(ccm)?, ccm, ours)?;
    copy(&shell::root().join("examples/agent"), &ours.join("agent"))
}

/// Tests an init system in namespaces.
fn test(init: &Init, ccm: &Path, folder: &Path) -> Outcome {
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
    let tests = shell::root().join("tests/system/inits");
    copy(&tests.join(init.name).join("."), &root)?;
    copy(&tests.join("beacon"), &root.join("usr/sbin"))?;
    copy(&folder.join("ccm"), &root)?;
    disk::add_libraries(ccm, &root)?;
    lockout::prepare(init, &root)?;
    let trial = Trial::boot(init, root)?;
    trial.machine.run(init.install)?;
    let trial = lockout::test(trial)?;
    trial.services().start()?;
    let trial = trial.reboot()?;
    trial.services().stop()?;
    let trial = trial.reboot()?;
    trial.services().expect("beacon", false)
}

/// A machine under test.
struct Trial<'a> {
    machine: Machine,
    init: &'a Init,
    root: PathBuf,
}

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

    fn services(&self) -> Services<'_> {
        Services {
            shell: &self.machine,
            init: self.init,
        }
    }
}

impl Shell for Machine {
    fn run(&self, script: &str) -> Result<String> {
        self.run(script)
    }

    fn trace(&self, words: &[&str]) -> Option<Result<String>> {
        Some(self.processes(words))
    }

    fn slowness(&self) -> u32 {
        1
    }
}

pub(super) fn copy(from: &Path, to: &Path) -> Outcome {
    shell::output(Command::new("cp").arg("-r").arg(from).arg(to)).map(drop)
}
