//! A root overlay from a tarball and from a bundle, beside `tar xzf`, `rsync -ac` and `rm -r`.
//!
//! Everything is in RAM. Only counts can fail the benchmark, and no time.

use std::cell::Cell;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use nix::sched::{CloneFlags, unshare};

use super::instructions::{COUNTER, in_log};
use super::paired;
use crate::Outcome;
use crate::support::shell;

/// A site, with the goals for its speedup in a converged run and in an update.
struct Site {
    name: &'static str,
    /// The arguments of `tests/bench/overlay.sh`.
    shape: [String; 2],
    goals: Option<[f64; 2]>,
    /// The most instructions of a converged tarball, as a multiple of the peer's.
    instructions: Option<f64>,
}

/// A command that applies the release with a name.
type Applier<'a> = &'a dyn Fn(&str) -> Command;

/// The work of one run.
struct Counts {
    calls: f64,
    bytes_read: f64,
}

/// With `old`, that binary gets its own rows. `own` is a further overlay.
pub fn run(ccm: &Path, old: Option<PathBuf>, own: Option<PathBuf>) -> Outcome {
    for program in ["rsync", "strace", "valgrind"] {
        ensure!(shell::have(program), "needs {program}");
    }
    let mut binaries = vec![("", fs::canonicalize(ccm)?)];
    binaries.extend(
        old.map(fs::canonicalize)
            .transpose()?
            .map(|it| (", old", it)),
    );
    let site = |name, shape: [&str; 2], goals, instructions| Site {
        name,
        shape: shape.map(String::from),
        goals,
        instructions,
    };
    let mut sites = vec![
        site("130 small files", ["130", "0"], Some([2.0, 1.3]), Some(1.6)),
        site(
            "with 20 MB of programs",
            ["130", "20"],
            Some([1.6, 1.4]),
            Some(1.0),
        ),
        site(
            "5,000 small files",
            ["5000", "0"],
            Some([1.0, 0.7]),
            Some(1.6),
        ),
    ];
    if let Some(own) = own.map(fs::canonicalize).transpose()? {
        sites.push(site(
            "your overlay",
            [&own.to_string_lossy(), "0"],
            None,
            None,
        ));
    }
    // The mounts end with this process.
    unshare(CloneFlags::CLONE_NEWNS).context("needs root")?;
    fs::create_dir_all(folder())?;
    shell::output(Command::new("sh").args(["-ec", MOUNT]).arg(folder()))?;
    let mut missed = 0;
    for site in &sites {
        let mut prepare = Command::new("sh");
        prepare.arg(shell::root().join("tests/bench/overlay.sh"));
        shell::output(in_folder(
            prepare.args(&site.shape).env("CCM", &binaries[0].1),
        ))?;
        println!("{:<34} converged  three files change", site.name);
        for (suffix, ccm) in &binaries {
            show_speedups(ccm, suffix)?;
        }
        if let Some([converged, update]) = site.goals {
            println!("  {:<32} {converged:>9.2} {update:>19.2}", "goal");
        }
        missed += count_missed_goals(site, &binaries[0].1)?;
    }
    ensure!(missed == 0, "{missed} counts miss their goal");
    Ok(())
}

fn show_speedups(ccm: &Path, suffix: &str) -> Outcome {
    for (name, ending) in [
        ("tarball", ".tgz"),
        ("tarball with retire", "-retire.tgz"),
        ("bundle", ".ccm"),
        ("bundle with retire", "-retire.ccm"),
    ] {
        forget()?;
        let own = |release: &str| apply(ccm, &format!("{release}{ending}"));
        let [converged, update] = [speedup(&own, ["a", "a"])?, speedup(&own, ["a", "b"])?];
        println!(
            "  {:<32} {converged:>9.2} {update:>19.2}",
            [name, suffix].concat()
        );
    }
    Ok(())
}

/// The peer's processor time divided by that of `own`, when each applies two releases in turn.
fn speedup(own: Applier<'_>, releases: [&str; 2]) -> Result<f64> {
    let runs = [Cell::new(0), Cell::new(0)];
    let next = |runs: &Cell<usize>| releases[runs.replace(runs.get() + 1) % 2];
    let [own, peer] = paired([&|| own(next(&runs[0])), &|| peer(next(&runs[1]))], RUNS)?;
    Ok(peer.cpu.div_duration_f64(own.cpu))
}

/// Prints the counts of a tarball, and returns how many of them miss their goal.
fn count_missed_goals(site: &Site, ccm: &Path) -> Result<usize> {
    forget()?;
    let [plain, retiring] = ["a.tgz", "a-retire.tgz"].map(|name| apply(ccm, name));
    for command in [&retiring, &peer("a")] {
        shell::output(&mut below(&["env"], command))?;
    }
    let (converged, of_peer) = (traced(&plain, &[])?, traced(&peer("a"), &[])?);
    let old_kernel = traced(&plain, &["-e", "inject=openat2,statx:error=ENOSYS"])?;
    let own = instructions(&plain)?;
    let (of_script, of_retire) = (
        own / instructions(&peer("a"))?,
        instructions(&retiring)? / own,
    );
    let update = traced(&apply(ccm, "b.tgz"), &[])?;
    let goals = [
        ("the peer's calls", converged.calls / of_peer.calls, 1.1),
        (
            "the peer's instructions",
            of_script,
            site.instructions.unwrap_or(1.6),
        ),
        ("the instructions with retire", of_retire, 1.3),
        (
            "the calls without openat2",
            old_kernel.calls / converged.calls,
            1.3,
        ),
        (
            "the calls in an update",
            update.calls / converged.calls,
            1.5,
        ),
        (
            "the bytes read in an update",
            update.bytes_read / converged.bytes_read,
            1.1,
        ),
    ];
    for (what, figure, most) in goals {
        println!("  {figure:.2} times {what} (promised: {most})");
    }
    let missed = goals.iter().filter(|(_, figure, most)| figure > most);
    Ok(site.goals.map_or(0, |_| missed.count()))
}

fn traced(command: &Command, options: &[&str]) -> Result<Counts> {
    let strace = [
        &["strace", "-fqq", "-s0", "-e", "signal=none", "-o", "calls"],
        options,
    ]
    .concat();
    shell::output(&mut below(&strace, command))?;
    let text = fs::read_to_string(folder().join("calls"))?;
    let calls = || text.lines().filter(|line| !line.contains(" resumed>"));
    let reads = calls().filter(|line| line.contains(" read("));
    let sizes = reads.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok());
    Ok(Counts {
        calls: calls().count() as f64,
        bytes_read: sizes.sum(),
    })
}

/// The instructions of a command with its children.
fn instructions(command: &Command) -> Result<f64> {
    let output = below(&[&COUNTER[..], &["--trace-children=yes"]].concat(), command).output()?;
    ensure!(output.status.success(), "valgrind: {}", output.status);
    let log = String::from_utf8_lossy(&output.stderr);
    Ok(log.lines().filter_map(in_log).sum::<u64>() as f64)
}

/// A command, run by another program.
fn below(program: &[&str], command: &Command) -> Command {
    let mut outer = Command::new(program[0]);
    outer.args(&program[1..]).arg(command.get_program());
    in_folder(outer.args(command.get_args()));
    outer
}

fn apply(ccm: &Path, file: &str) -> Command {
    let mut command = Command::new(ccm);
    in_folder(command.arg("apply").arg(file));
    if file.ends_with(".ccm") {
        command.args(["--key", "site.pub"]);
    }
    command
}

fn peer(release: &str) -> Command {
    let mut command = Command::new("sh");
    in_folder(command.args(["-ec", PEER, release]));
    command
}

/// Removes ccm's copy and its state.
fn forget() -> Outcome {
    let mut remove = Command::new("rm");
    shell::output(in_folder(remove.args([
        "-rf",
        "root",
        "/var/lib/ccm",
        "/etc/ccm-state",
    ])))
    .map(drop)
}

fn in_folder(command: &mut Command) -> &mut Command {
    command
        .current_dir(folder())
        .env("TMPDIR", folder().join("tmp"))
}

fn folder() -> PathBuf {
    shell::target().join("bench/overlay")
}

const RUNS: usize = 11;
/// With `/var/lib` in RAM, ccm may keep its state in `/etc`.
const MOUNT: &str = r#"mount --make-rprivate /
    for folder in /run /var/lib "$0"; do mount -t tmpfs -o mode=755 none "$folder"; done
    cp -a /etc /run/etc; mount --bind /run/etc /etc"#;
const PEER: &str =
    r#"mkdir tmp/u; tar xzf "$0.tgz" -C tmp/u; rsync -ac tmp/u/site/overlay/ peer/; rm -r tmp/u"#;
