//! `cargo xtask test`: all tests, after getting what they need.
//!
//! Every part runs, also after another has failed. What this machine cannot run is listed at the
//! end. A part also fails if it changes the files of this machine's own ccm. To add a part, add a
//! row to [`USUAL`], [`SLOW`] or [`SYSTEM`]. A part with a static build must need [`ZIG`], which
//! chooses its [`Lane`]. A usual or slow part also needs a job in `.ci/run`.

pub mod crates;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, ensure};

use self::crates::Tier;
use crate::bench::linear;
use crate::powercut::blocks;
use crate::support::flags::{choose, read};
use crate::support::isolation::{self, Snapshot};
use crate::support::{left_out, needs, passed, shell};
use crate::system::{
    boards, flash, initramfs, inits, lockouts, packages, reboot, reduced, rescue, selinux, ssh, vm,
    wireguard,
};
use crate::{Outcome, cases, judge, powercut, regressions, scenarios, slips};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(switch)]
    slow: bool,
    #[argh(switch)]
    system: bool,
    #[argh(option)]
    only: Vec<String>,
}

/// The name of a part, what all of it needs, and its task.
type Part = (&'static str, &'static [&'static str], fn() -> Outcome);

/// The parts that run for every change.
#[rustfmt::skip]
const USUAL: &[Part] = &[
    ("xtask", &[], crates::xtask),
    ("build", &[], crates::build),
    ("doc-tests", &[isolation::NEED], crates::documentation),
    ("crates", &[], || crates::run(Tier::Quick)),
    ("scenarios", &[], || scenarios::run(read(&["--jobs", "8"])?)),
    ("cases", cases::NEEDS, quick_cases),
    ("powercut", REPLAY, || powercut::run(read(&["--quick"])?)),
];

/// The parts of `--slow`. They replace usual parts of the same name.
#[rustfmt::skip]
const SLOW: &[Part] = &[
    ("crates", &[], || crates::run(Tier::Slow)),
    ("cases", cases::NEEDS, || cases::run(read(&["--slow"])?)),
    ("slips", slips::NEEDS, || slips::run(read(&[])?)),
];

/// The parts of `--system`. They replace usual and slow parts of the same name.
#[rustfmt::skip]
const SYSTEM: &[Part] = &[
    ("crates", &[], || crates::run(Tier::System)),
    ("cases", cases::NEEDS, || cases::run(read(&["--system"])?)),
    ("cases-trixie", cases::NEEDS, || cases::run(read(&["--on", "trixie"])?)),
    ("cases-forky", cases::NEEDS, || cases::run(read(&["--on", cases::LIKE_UBUNTU])?)),
    ("docker", cases::NEEDS, docker),
    ("powercut", REPLAY, || powercut::run(read(&[])?)),
    ("powercut-blocks", blocks::NEEDS, || blocks::run(read(&[])?)),
    ("linear", &["valgrind"], linear::run),
    ("slips-strict", slips::NEEDS, || slips::run(read(&["--strict"])?)),
    ("judge", &[], || judge::run(read(&[])?)),
    ("regressions", regressions::NEEDS, || regressions::run(read(&[])?)),
    ("nats-clients", &["nats-server"], crates::nats_clients),
    ("glibc-32", crates::GLIBC_32_NEEDS, crates::glibc_32),
    ("fleet", &["mounts", "nats-server", "nats"], || isolation::task("fleet", &["--faults"])),
    ("packages", &["root", isolation::NEED, ZIG], || packages::run(read(&[])?)),
    ("packaging", crate::system::packaging::NEEDS, crate::system::packaging::run),
    ("inits", &["mounts", ZIG, "mmdebstrap", "strace"], || inits::run(read(&[])?)),
    ("reboot", &["mounts", ZIG, "mmdebstrap", "strace", vm::PC.qemu], || reboot::run(read(&[])?)),
    ("boards", &["mounts", ZIG, "mmdebstrap", vm::PC.qemu], || boards::run(read(&[])?)),
    ("lockouts", lockouts::NEEDS, || lockouts::run(read(&[])?)),
    ("rescue", &["mounts", ZIG, "mmdebstrap", "strace"], || rescue::run(read(&[])?)),
    ("selinux", selinux::NEEDS, || selinux::run(read(&[])?)),
    ("wireguard", wireguard::NEEDS, || wireguard::run(read(&[])?)),
    ("ssh", &["overlay", ZIG], || ssh::run(read(&[])?)),
    ("vm", &[ZIG], || vm::run(read(&[])?)),
    ("flash", &[ZIG], || flash::run(read(&[])?)),
    ("initramfs", &["overlay", ZIG, vm::PC.qemu], || initramfs::run(read(&[])?)),
    // Last, because its builds replace those of `ccm-mini` in the cache of cargo.
    ("reduced", &["root", "overlay", ZIG, "xz"], || reduced::run(read(&[])?)),
];

const REPLAY: &[&str] = &["root", "mounts", "overlay", "strace"];
const ZIG: &str = "cargo-zigbuild";

/// Runs the quick cases, after installing what the tests beside them need: the copies of the cases
/// must not see this machine in the middle of an installation.
fn quick_cases() -> Outcome {
    crates::install_packages()?;
    cases::run(read(&[])?)
}

/// Runs the cases with a real Docker engine. They need Compose 2, which Debian 12 lacks.
fn docker() -> Outcome {
    let folder = shell::root().join("tests/system/docker");
    cases::run(read(&["--on", "trixie", &folder.to_string_lossy()])?)
}

/// Parts that run one after another. The lanes run at the same time, after the build.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Lane {
    Main,
    /// The scenarios of the quick tier, which mostly wait.
    Scenarios,
    /// The quick cases, which mostly wait too.
    Cases,
    /// Long parts that count instructions or only build. `linear` has a low priority, so the other
    /// parts start late, and use the cores that the main lane has left.
    Long,
    /// The parts with static builds, which replace each other's binaries and mostly use one core.
    Static,
}

fn lane((name, needs, _): &Part, flags: &Flags) -> Lane {
    let is_quick = !flags.slow && !flags.system;
    match *name {
        "scenarios" if is_quick => Lane::Scenarios,
        "cases" if is_quick => Lane::Cases,
        "linear" | "packaging" | "lockouts" => Lane::Long,
        _ if needs.contains(&ZIG) => Lane::Static,
        _ => Lane::Main,
    }
}

/// The parts of the tiers that the flags name.
fn parts(flags: &Flags) -> Vec<Part> {
    let mut parts = USUAL.to_vec();
    for (tier, is_wanted) in [(SLOW, flags.slow || flags.system), (SYSTEM, flags.system)] {
        if is_wanted {
            parts.retain(|(earlier, ..)| tier.iter().all(|(name, ..)| name != earlier));
            parts.extend(tier);
        }
    }
    parts
}

/// The name of a part, its verdict or the reason of its failure, and its time.
type Row = (&'static str, Result<String>, Duration);

pub fn run(flags: Flags) -> Outcome {
    let parts = parts(&flags);
    let parts = choose(&parts, |(name, ..)| name, &flags.only)?;
    let progress = Progress {
        began: Instant::now(),
        started: AtomicUsize::new(0),
        total: parts.len(),
    };
    // Much of the build uses one core, so Go and apt work beside it. A test waits for what it needs.
    let installation = flags.only.is_empty().then(|| {
        thread::spawn(|| ["nats-server", "nats"].map(needs::get));
        thread::spawn(crates::install_packages)
    });
    let (mut rows, mut lanes) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
    for part @ &(name, needs, _) in parts {
        // Before any lane starts: the copies of the cases must not see an installation under way.
        if !left_out::can_run(&format!("the whole part {name}"), needs) {
            progress.announce(name);
            rows.push((name, Ok("left out".to_owned()), Duration::ZERO));
        } else if matches!(name, "xtask" | "build") {
            rows.push(progress.row(part));
        } else {
            lanes.entry(lane(part, &flags)).or_default().push(part);
        }
    }
    if let Some(thread) = installation {
        thread
            .join()
            .map_err(|_| anyhow!("the installation has panicked"))??;
    }
    if flags.system && lanes.len() > 1 {
        // A single test may need a package that its part does not list.
        needs::get_packages();
    }
    thread::scope(|scope| -> Outcome {
        let threads = Vec::from_iter(lanes.values().map(|parts| {
            scope.spawn(|| Vec::from_iter(parts.iter().map(|part| progress.row(part))))
        }));
        for thread in threads {
            rows.extend(thread.join().map_err(|_| anyhow!("a part has panicked"))?);
        }
        Ok(())
    })?;
    report(&rows, progress.began.elapsed())
}

/// What the lanes share.
struct Progress {
    began: Instant,
    started: AtomicUsize,
    total: usize,
}

impl Progress {
    fn announce(&self, name: &str) {
        let number = self.started.fetch_add(1, Relaxed) + 1;
        let (total, seconds) = (self.total, self.began.elapsed().as_secs());
        println!("\n== {name} (part {number} of {total}, after {seconds} s)");
    }

    /// Runs a part, and prints the reason of a failure at once.
    fn row(&self, &(name, _, run): &Part) -> Row {
        self.announce(name);
        let began = Instant::now();
        let verdict = play(run).inspect_err(|reason| eprintln!("{name} FAILED: {reason:#}"));
        (name, verdict, began.elapsed())
    }
}

/// Prints the table, and fails if a part has failed. The error repeats the reasons, since the start
/// of a long log is often cut off.
fn report(rows: &[Row], total: Duration) -> Outcome {
    let mut failed = Vec::new();
    println!();
    for (name, verdict, time) in rows {
        let verdict = verdict.as_deref().unwrap_or_else(|reason| {
            failed.push(format!("{name} FAILED: {reason:#}"));
            "FAILED"
        });
        println!("{name:<16}{:>5} s  {verdict}", time.as_secs());
    }
    println!("{:<16}{:>5} s", "total", total.as_secs());
    ensure!(failed.is_empty(), "{}", failed.join("\n"));
    Ok(())
}

/// Runs a part, and says how much of it ran.
fn play(run: fn() -> Outcome) -> Result<String> {
    let (before, files) = (left_out::count(), Snapshot::take()?);
    let outcome = run();
    let verdict = verdict(passed::take());
    files.check_same(&Snapshot::take()?)?;
    outcome?;
    Ok(match left_out::count() - before {
        0 => verdict,
        count => format!("{verdict}, but {count} left out"),
    })
}

/// The verdict of a part that has passed. Some parts, such as the build, count no tests.
fn verdict(tests: usize) -> String {
    match tests {
        0 => "passed".to_owned(),
        _ => format!("{tests} passed"),
    }
}
