//! The real OpenWrt and Alpine, judged from outside: a first boot, trials, a service and the agent.
//!
//! The files of the machines are in `tests/system/inits/trees`.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use self::End::{PowerCut, Timer};
use super::Init;
use super::services::{Services, Shell};
use crate::Outcome;
use crate::support::machine::wait_until;
use crate::support::shell;
use crate::system::lan::Process;
use crate::system::tree::{Pc, Tree};

/// A system that comes from a tarball. All command lines are for a shell in the machine.
pub(super) struct System {
    pub(super) name: &'static str,
    /// Files of this repository, and their paths in the machine.
    files: &'static [(&'static str, &'static str)],
    /// Checks what the machine must offer after its first boot.
    first_boot: fn(&Pc) -> Outcome,
    /// The same after each undo.
    serves: fn(&Pc) -> Outcome,
    /// Checks the error of a daemon with a wrong configuration.
    failure: fn(&Pc) -> Outcome,
    has_wan: bool,
    /// Waits until the network stops changing by itself.
    settle: &'static str,
    /// Lists what a trial can change, beside [`NETWORK`].
    settings: &'static str,
    /// The manifests in `/root` that prevent a login, and what ends their trials.
    lockouts: &'static [(&'static str, End)],
    /// Shows the system's log.
    log: &'static str,
}

/// What ends a trial.
#[derive(Clone, Copy, Debug, PartialEq)]
enum End {
    Timer,
    PowerCut,
}

pub(super) const OPENWRT: System = System {
    name: "openwrt",
    files: &[
        ("examples/openwrt/uci-defaults", "etc/uci-defaults/99-ccm"),
        ("examples/guest-network/manifest.yaml", "etc/ccm/site.yaml"),
        (
            "tests/system/inits/procd/etc/init.d/beacon",
            "etc/init.d/beacon",
        ),
        ("examples/agent/ccm-agent.procd", "etc/init.d/ccm-agent"),
    ],
    first_boot: has_guest_network,
    failure: shows_log_of_dnsmasq,
    serves: serves_dhcp,
    has_wan: true,
    settle: "until ip route | grep -q default && sleep 2 && ! pidof hotplug-call; do sleep 1; done",
    settings: "uci show; nft -s list ruleset; ls /etc/init.d /etc/rc.d /etc/nftables.d",
    lockouts: &[
        ("address", Timer),
        ("firewall", Timer),
        ("chain", Timer),
        ("commit", Timer),
        ("commit", PowerCut),
        ("address", PowerCut),
        ("firewall", PowerCut),
    ],
    log: "cat /tmp/ccm-first-boot.log; logread",
};

pub(super) const ALPINE: System = System {
    name: "alpine",
    files: &[
        (
            "tests/system/inits/openrc/etc/init.d/beacon",
            "etc/init.d/beacon",
        ),
        ("examples/agent/ccm-agent.openrc", "etc/init.d/ccm-agent"),
    ],
    first_boot: |_| Ok(()),
    failure: |_| Ok(()),
    serves: |_| Ok(()),
    has_wan: false,
    settle: "",
    settings: "cat /etc/network/interfaces /etc/ssh/sshd_config; find /etc/init.d /etc/runlevels",
    lockouts: &[
        ("address", Timer),
        ("port", Timer),
        ("address", PowerCut),
        ("port", PowerCut),
    ],
    log: "rc-status --all; cat /var/log/messages",
};

pub(super) fn test(
    system: &System,
    init: &Init,
    tarball: &Path,
    ccm: &Path,
    folder: &Path,
) -> Outcome {
    let tree = Tree::unpack(system.name, tarball, ccm, folder)?;
    let tests = shell::root().join("tests/system/inits");
    tree.add(&tests.join("trees").join(system.name).join("."), "")?;
    tree.add(&tests.join("beacon"), "usr/sbin/beacon")?;
    for (from, to) in system.files {
        tree.add(&shell::root().join(from), to)?;
    }
    let pc = tree.boot()?;
    let outcome = Trial { system, pc: &pc }.test(init);
    if outcome.is_err() {
        // The output is only for the log.
        let _ = pc.run(&format!("ccm history; ps; {NETWORK}; {}", system.log));
    }
    outcome.with_context(|| format!("see {}", pc.log().display()))
}

/// A machine under test.
struct Trial<'a> {
    system: &'a System,
    pc: &'a Pc,
}

impl Trial<'_> {
    fn test(&self, init: &Init) -> Outcome {
        let (name, pc) = (self.system.name, self.pc);
        (self.system.first_boot)(pc).context("after the first boot")?;
        ensure!(self.logs_in(), "no login after the first boot");
        println!("{name}: the first boot has passed");
        (self.system.failure)(pc).context("a wrong configuration")?;
        // Not earlier: a WAN that comes up reloads dnsmasq, which would hide a fault of the boot.
        let provider = self.system.has_wan.then(|| self.connect_during_trial());
        let _provider = provider.transpose().context("a lease during a trial")?;
        self.is_confirmed().context("harmless.yaml")?;
        for &(manifest, end) in self.system.lockouts {
            let case = format!("{manifest}.yaml, {end:?}");
            let took = self.expect_undo(manifest, end).context(case.clone())?;
            println!("{name}: {case}: the login works after {} s", took.as_secs());
            // Only a boot reads all that a command may have left.
            if manifest == "commit" {
                pc.run("sync").and_then(|_| pc.cut_power())?;
                ensure!(self.logs_in(), "{case}: no login in the next boot");
                println!("{name}: {case}: the login works in the next boot");
            }
        }
        let services = Services { shell: pc, init };
        let reboot = || pc.run("sync").and_then(|_| pc.cut_power());
        services.start()?;
        reboot()?;
        services.stop()?;
        reboot()?;
        services.expect("beacon", false)
    }

    fn logs_in(&self) -> bool {
        wait_until(MARGIN, || self.pc.can_log_in())
    }

    /// An undo keeps a lease that has arrived during its trial, although netifd makes its address
    /// and its route look static. Returns the DHCP server.
    fn connect_during_trial(&self) -> Result<Process> {
        self.pc
            .run("ccm apply --confirm-within 10m harmless.yaml")?;
        let provider = self.pc.serve_wan()?;
        self.pc.run(self.system.settle)?;
        self.pc.run("ccm undo && ip route | grep default")?;
        Ok(provider)
    }

    /// The login of a trial cannot confirm it, and a new one can.
    fn is_confirmed(&self) -> Outcome {
        let remote = |script| shell::output(&mut self.pc.ssh(script));
        let said = remote("ccm apply --confirm-within 10m harmless.yaml; ccm confirm; echo $?")?;
        ensure!(said.ends_with("\n1\n"), "its own login confirms:\n{said}");
        ensure!(self.logs_in(), "no new login");
        remote("ccm confirm")?;
        self.await_watcher()?;
        let settings = self.pc.run(self.system.settings)?;
        ensure!(settings.contains("Kept"), "the change is gone");
        Ok(())
    }

    /// After a trial that nobody confirms, the machine is as before. Returns the time from the end
    /// of the run until a login works.
    fn expect_undo(&self, manifest: &str, end: End) -> Result<Duration> {
        self.pc.run(&format!("{}\nsync", self.system.settle))?;
        let before = self.state()?;
        let time = match end {
            Timer => TRIAL,
            PowerCut => Duration::from_secs(3600),
        };
        self.apply_over_ssh(manifest, time)?;
        let began = Instant::now();
        let is_cut_off = wait_until(TRIAL, || !self.pc.can_log_in());
        ensure!(is_cut_off, "the login still works");
        if end == PowerCut {
            self.pc.cut_power()?;
        }
        let is_back = wait_until(TRIAL + MARGIN, || self.pc.can_log_in());
        ensure!(is_back, "still locked out");
        let took = began.elapsed();
        self.await_watcher()?;
        let history = self.pc.run(LAST_RUN)?;
        let is_undone = history.contains("  undone ") && !history.contains("in part");
        ensure!(is_undone, "not wholly undone:\n{history}");
        self.has_state(&before)?;
        ensure!(self.logs_in(), "the undo has ended the login");
        (self.system.serves)(self.pc).map(|()| took)
    }

    /// Starts a trial from a login that it cuts off, and waits for the end of the run.
    fn apply_over_ssh(&self, manifest: &str, time: Duration) -> Outcome {
        self.pc.run("rm -f /tmp/exit")?;
        let script = format!(
            "trap '' HUP; ccm apply --detailed-exitcodes --confirm-within {}s {manifest}.yaml \
             >/tmp/said 2>&1; echo $? >/tmp/exit",
            time.as_secs()
        );
        let _login = Process::start(self.pc.ssh(&script).stderr(Stdio::null()))?;
        let wait = "until [ -s /tmp/exit ]; do sleep 1; done; cat /tmp/said; grep -x 2 /tmp/exit";
        self.pc.run(wait).map(drop)
    }

    fn await_watcher(&self) -> Outcome {
        let waited = self.pc.run("while pidof ccm; do sleep 1; done");
        waited.map(drop).context("the watcher stays")
    }

    fn state(&self) -> Result<BTreeSet<String>> {
        let script = format!("{NETWORK}; {}", self.system.settings);
        Ok(self.pc.run(&script)?.lines().map(String::from).collect())
    }

    fn has_state(&self, before: &BTreeSet<String>) -> Outcome {
        wait_until(MARGIN, || self.state().is_ok_and(|now| now == *before));
        let now = self.state()?;
        let differences: Vec<_> = now.symmetric_difference(before).collect();
        ensure!(differences.is_empty(), "not as before: {differences:#?}");
        Ok(())
    }
}

/// `examples/openwrt` has applied `examples/guest-network`, and both networks work.
fn has_guest_network(pc: &Pc) -> Outcome {
    serves_dhcp(pc)?;
    let applied = pc.run("cat /tmp/ccm-first-boot.log; test ! -e /etc/uci-defaults/99-ccm");
    applied.context("the site has failed")?;
    // The third card stands in for the radio, and the example has a fixed address for this device.
    pc.run("ip link set eth2 master br-guest up")?;
    pc.lan.run("ip link set tap2 address 02:00:00:00:00:10")?;
    let address = pc.lease(2).context("on the guest network")?;
    ensure!(address == "192.168.3.10", "the printer gets {address}");
    pc.lan.run("ip address add 192.168.3.10/24 dev tap2")?;
    let refused = pc
        .lan
        .run("busybox nc -w 10 192.168.3.1 22 2>&1 </dev/null || :")?;
    ensure!(refused.contains("refused"), "a guest gets {refused:?}");
    pc.run("ip link set eth2 nomaster down")?;
    let again =
        pc.run("ccm apply --detailed-exitcodes --hiera /etc/ccm/data.yaml /etc/ccm/site.yaml");
    again.map(drop).context("a second run")
}

fn shows_log_of_dnsmasq(pc: &Pc) -> Outcome {
    pc.run("sh wrong-dnsmasq.sh")?;
    println!("openwrt: a daemon that fails shows its message");
    serves_dhcp(pc)
}

fn serves_dhcp(pc: &Pc) -> Outcome {
    // OpenWrt reloads services for each interface that comes up, also after the end of the boot.
    pc.run("while pgrep -f 'rc.common|hotplug-call'; do sleep 2; done")?;
    let address = pc.lease(0).context("on the LAN")?;
    ensure!(address.starts_with("192.168.1."), "the LAN gets {address}");
    Ok(())
}

impl Shell for Pc {
    fn run(&self, script: &str) -> Result<String> {
        self.run(script)
    }

    fn trace(&self, _: &[&str]) -> Option<Result<String>> {
        None
    }

    fn slowness(&self) -> u32 {
        4
    }
}

/// The time of a trial that its timer ends. No resource may take longer.
const TRIAL: Duration = Duration::from_secs(60);
/// How long an emulated processor may take for an undo, or for the start of a daemon.
const MARGIN: Duration = Duration::from_secs(120);
const LAST_RUN: &str = "ccm history $(ccm history | grep -c '^[0-9]')";
/// Lists addresses and routes. The link-local address of an empty bridge is random.
const NETWORK: &str = "ip -o address | awk '$4 !~ /^fe80/ { print $2, $4 }'
    ip route | awk '{ print $1, $2, $3 }'";
