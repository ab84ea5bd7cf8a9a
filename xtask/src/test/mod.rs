//! `cargo xtask test`: all tests, after getting what they need.
//!
//! Every part runs, also after another has failed. What this machine cannot run is listed at the
//! end. A part also fails if it changes the files of this machine's own ccm. To add a part, add a
//! row to [`USUAL`], [`SLOW`] or [`SYSTEM`].

pub mod crates;

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, ensure};

use self::crates::Tier;
use crate::bench::linear;
use crate::support::flags::{choose, read};
use crate::support::isolation::{self, Snapshot};
use crate::support::{left_out, needs, passed};
use crate::system::{
    flash, initramfs, inits, lockouts, packages, reboot, reduced, rescue, selinux, ssh, vm,
};
use crate::{Outcome, cases, compat, powercut, regressions, scenarios, slips};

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
    ("build", &[], crates::build),
    ("crates", &[], || crates::run(Tier::Quick)),
    ("doc-tests", &[isolation::NEED], crates::documentation),
    ("xtask", &[], crates::xtask),
    ("scenarios", &[], || scenarios::run(read(&["--jobs", "8"])?)),
    ("cases", cases::NEEDS, quick_cases),
    ("powercut", REPLAY, || powercut::run(read(&["--quick"])?)),
];

/// The parts of `--slow`. They replace usual parts of the same name.
#[rustfmt::skip]
const SLOW: &[Part] = &[
    ("linear", &["valgrind"], linear::run),
    ("crates", &[], || crates::run(Tier::Slow)),
    ("cases", cases::NEEDS, || cases::run(read(&["--slow"])?)),
    ("slips", slips::NEEDS, || slips::run(read(&[])?)),
    ("slips-strict", slips::NEEDS, || slips::run(read(&["--strict"])?)),
];

/// The parts of `--system`. They replace usual and slow parts of the same name.
#[rustfmt::skip]
const SYSTEM: &[Part] = &[
    ("crates", &[], || crates::run(Tier::System)),
    ("cases", cases::NEEDS, || cases::run(read(&["--system"])?)),
    ("cases-trixie", cases::NEEDS, || cases::run(read(&["--on", "trixie"])?)),
    ("powercut", REPLAY, || powercut::run(read(&[])?)),
    ("compat", &[], compat::run),
    ("regressions", regressions::NEEDS, || regressions::run(read(&[])?)),
    ("nats-clients", &["nats-server"], crates::nats_clients),
    ("glibc-32", crates::GLIBC_32_NEEDS, crates::glibc_32),
    ("fleet", &["mounts", "nats-server", "nats"], || isolation::task("fleet", &["--faults"])),
    ("packages", &["root", isolation::NEED, ZIG], || packages::run(read(&[])?)),
    ("packaging", crate::system::packaging::NEEDS, crate::system::packaging::run),
    ("inits", &["mounts", ZIG, "mmdebstrap", "strace"], || inits::run(read(&[])?)),
    ("reboot", &["mounts", ZIG, "mmdebstrap", "strace", vm::PC.qemu], || reboot::run(read(&[])?)),
    ("lockouts", lockouts::NEEDS, || lockouts::run(read(&[])?)),
    ("rescue", &["mounts", ZIG, "mmdebstrap", "strace"], || rescue::run(read(&[])?)),
    ("selinux", selinux::NEEDS, || selinux::run(read(&[])?)),
    ("ssh", &["overlay", ZIG], || ssh::run(read(&[])?)),
    ("vm", &[ZIG], || vm::run(read(&[])?)),
    ("flash", &[ZIG], || flash::run(read(&[])?)),
    ("initramfs", &["overlay", ZIG, vm::PC.qemu], || initramfs::run(read(&[])?)),
    // Last, because its builds replace those of `ccm-mini` in the cache of cargo.
    ("reduced", &["root", "overlay", ZIG, "xz"], || reduced::run(read(&[])?)),
];

const REPLAY: &[&str] = &["root", "mounts", "overlay", "strace"];
const ZIG: &str = "cargo-zigbuild";

/// Runs the quick cases, after installing what the parts beside them need: the copies of the cases
/// must not see this machine in the middle of an installation.
fn quick_cases() -> Outcome {
    for need in REPLAY {
        needs::get(need);
    }
    crates::get_needs()?;
    cases::run(read(&[])?)
}

/// Whether a part runs beside the later parts. The scenarios and the quick cases mostly wait. In the
/// other tiers, `linear` suits best, since load does not change its counts.
fn is_background(name: &str, flags: &Flags) -> bool {
    if flags.slow || flags.system {
        name == "linear"
    } else {
        ["scenarios", "cases"].contains(&name)
    }
}

/// The parts of the tiers that the flags name, in the order in which they start.
fn parts(flags: &Flags) -> Vec<Part> {
    let mut parts = USUAL.to_vec();
    for (tier, is_wanted) in [(SLOW, flags.slow || flags.system), (SYSTEM, flags.system)] {
        if is_wanted {
            parts.retain(|(earlier, ..)| tier.iter().all(|(name, ..)| name != earlier));
            parts.extend(tier);
        }
    }
    parts.sort_by_key(|(name, ..)| (*name != "build", !is_background(name, flags)));
    parts
}

pub fn run(flags: Flags) -> Outcome {
    let began = Instant::now();
    let parts = parts(&flags);
    let parts = choose(&parts, |(name, ..)| name, &flags.only)?;
    let (mut table, mut failed) = (String::new(), Vec::new());
    let mut note = |name: &'static str, (verdict, time): (Result<String>, Duration)| {
        let verdict = verdict.unwrap_or_else(|reason| {
            eprintln!("{name}: {reason:#}");
            failed.push(name);
            "FAILED".to_owned()
        });
        table += &format!("\n{name:<14}{:>5} s  {verdict}", time.as_secs());
    };
    let mut beside = Vec::new();
    for (number, &&(name, needs, run)) in (1..).zip(&parts) {
        let (total, seconds) = (parts.len(), began.elapsed().as_secs());
        println!("\n== {name} (part {number} of {total}, after {seconds} s)");
        if !left_out::can_run(&format!("the whole part {name}"), needs) {
            note(name, (Ok("left out".to_owned()), Duration::ZERO));
        } else if is_background(name, &flags) {
            beside.push((name, thread::spawn(move || timed(|| play(run)))));
        } else {
            note(name, timed(|| play(run)));
        }
    }
    for (name, thread) in beside {
        let result = thread.join();
        note(name, result.map_err(|_| anyhow!("{name} has panicked"))?);
    }
    println!("{table}\n{:<14}{:>5} s", "total", began.elapsed().as_secs());
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

fn timed<T>(task: impl FnOnce() -> T) -> (T, Duration) {
    let began = Instant::now();
    (task(), began.elapsed())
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
