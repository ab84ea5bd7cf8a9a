//! `cargo xtask bench`: compares `ccm` with a C program that does the least possible for the same
//! result.
//!
//! Machines are shared and noisy. So each figure is the median of several runs, and the goals are
//! ratios between two programs that run in turn.

mod capture;
pub mod compare;
mod copy;
mod each;
mod entries;
mod first_run;
pub mod fleet;
mod instructions;
pub mod linear;
mod memory;
mod network;
mod overlay;
mod packages;
mod publish;
mod roles;
mod since;
pub mod site;
pub mod ssh;
pub mod tarball;
mod transfers;
mod undo;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike;

use crate::Outcome;
use crate::support::{left_out, shell, tools};

/// Measurements of a process and its children.
#[derive(Clone, Copy, Default)]
pub struct Figure {
    pub cpu: Duration,
    pub wall: Duration,
    /// Peak memory in KiB.
    pub peak: u64,
}

/// How a program ended that was measured.
pub struct Ended {
    pub figure: Figure,
    pub code: i32,
    pub stderr: String,
}

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(switch)]
    count: bool,
    #[argh(switch)]
    linear: bool,
    #[argh(switch)]
    network: bool,
    #[argh(switch)]
    faults: bool,
    #[argh(switch)]
    site: bool,
    #[argh(switch)]
    ssh: bool,
    #[argh(switch)]
    publish: bool,
    #[argh(switch)]
    tarball: bool,
    #[argh(switch)]
    copy: bool,
    #[argh(switch)]
    overlay: bool,
    #[argh(option)]
    folder: Option<PathBuf>,
    #[argh(switch)]
    first_run: bool,
    #[argh(switch)]
    capture: bool,
    #[argh(switch)]
    transfers: bool,
    #[argh(option)]
    old: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    ensure!(flags.network || !flags.faults, "--faults needs --network");
    ensure!(
        flags.transfers || flags.overlay || flags.old.is_none(),
        "--old needs --transfers or --overlay"
    );
    ensure!(
        flags.overlay || flags.folder.is_none(),
        "--folder needs --overlay"
    );
    let ccm = || flags.ccm.clone().map_or_else(release, Ok);
    let kinds = [
        flags.count,
        flags.linear,
        flags.network,
        flags.site,
        flags.ssh,
        flags.publish,
        flags.tarball,
        flags.copy,
        flags.overlay,
        flags.first_run,
        flags.capture,
        flags.transfers,
    ];
    ensure!(
        kinds.iter().filter(|is_chosen| **is_chosen).count() <= 1,
        "--count, --linear, --network, --site, --ssh, --publish, --tarball, --copy, --overlay, --first-run, --capture and --transfers cannot be used together"
    );
    match flags {
        Flags { count: true, .. } => count(),
        Flags { linear: true, .. } => linear::run(),
        Flags { network: true, .. } => network::run(&ccm()?, flags.faults),
        Flags { site: true, .. } => site::run(ccm()?),
        Flags { ssh: true, .. } => ssh::run(&ccm()?),
        Flags { publish: true, .. } => publish::run(&ccm()?),
        Flags { tarball: true, .. } => tarball::run(&ccm()?),
        Flags { copy: true, .. } => copy::run(&ccm()?),
        Flags {
            first_run: true, ..
        } => first_run::run(&ccm()?),
        Flags { overlay: true, .. } => overlay::run(&ccm()?, flags.old, flags.folder),
        Flags { capture: true, .. } => capture::run(&ccm()?),
        Flags {
            transfers: true, ..
        } => transfers::run(&ccm()?, flags.old),
        _ => beside_floor(ccm()?),
    }
}

fn beside_floor(ccm: PathBuf) -> Outcome {
    let folder = shell::root().join("target/bench");
    fs::create_dir_all(&folder)?;
    let floor = folder.join("floor");
    let source = shell::root().join("tests/bench/floor.c");
    shell::run(
        Command::new("cc")
            .args(["-O2", "-static", "-o"])
            .arg(&floor)
            .arg(source),
    )?;
    println!(
        "{:<34} {:>10} {:>10} {:>9}",
        "", "CPU ms", "wall ms", "peak KiB"
    );
    let start = |program: &Path, words: &[&str]| {
        let mut command = Command::new(program);
        command.args(words);
        command
    };
    let [bare, version] = paired(
        [&|| start(&floor, &[]), &|| start(&ccm, &["--version"])],
        41,
    )?;
    show("floor: start and end", bare);
    show("ccm --version", version);
    let ratio = version.wall.as_secs_f64() / bare.wall.as_secs_f64();
    println!("  {ratio:.2} times the wall time of an empty C program (promised: 3)");
    let [facts, empty] = paired([&|| start(&ccm, &["facts"]), &|| start(&floor, &[])], 15)?;
    show("ccm facts", facts);
    let ratio = facts.cpu.as_secs_f64() / empty.cpu.as_secs_f64();
    println!("  {ratio:.1} times the CPU of an empty C program");
    let (thousand, floor_thousand) = files(&ccm, &floor, &folder, 1_000)?;
    let (many, _) = files(&ccm, &floor, &folder, 10_000)?;
    let of = |a: Figure, b: Figure| a.cpu.as_secs_f64() / b.cpu.as_secs_f64();
    println!(
        "  1,000 converged: {:.2} times the floor's CPU",
        of(thousand, floor_thousand)
    );
    println!(
        "  10,000 converged: {:.2} times 1,000 (promised: 11)",
        of(many, thousand)
    );
    instructions::run(&ccm, &folder)?;
    since::run(&ccm, &folder)?;
    memory::run(&ccm, &folder)?;
    entries::run(&ccm, &folder)?;
    each::run(&ccm, &folder)?;
    roles::run(&ccm, &folder)?;
    match tools::NATS_SERVER.get() {
        Ok(_) => publish::run(&ccm)?,
        Err(error) => println!("mesh publish: left out: {error}"),
    }
    undo::run(&ccm, &folder)?;
    undo::trial(&ccm)?;
    if left_out::can_run("large files", &["root", "valgrind"]) {
        undo::isolated("large", &ccm)?;
    }
    packages::run(&ccm, &folder)?;
    shell::run(shell::cargo().args([
        "bench",
        "--quiet",
        "--package",
        "ccm-core",
        "--bench",
        "languages",
    ]))?;
    tarball::run(&ccm)?;
    attacks()?;
    first_run::run(&ccm)
}

/// Checks the instructions of the attacks in `tests/bounds`, with a build like the released ones.
fn attacks() -> Outcome {
    let mut test = shell::cargo();
    test.args(["test", "--quiet", "--profile=bench", "--package=ccm-core"]);
    shell::run(test.arg("--test=bounds"))
}

/// Benchmarks of `--count`: name, number of runs, and items that one run handles.
const COUNTED: &[(&str, u64, u64)] = &[
    ("compile", 10, 10),
    ("evaluate", 10, 10),
    ("by-hand", 10, 10),
    ("lookup", 100, 1),
    ("hierarchy", 10, 1),
    ("jet", 10, 1),
    ("hosts", 10, 1),
    ("yaml", 1, 1),
];

/// Instructions of one run of each benchmark. Those of N runs are subtracted from those of 2N, so
/// that the preparation does not count.
fn count() -> Outcome {
    ensure!(
        shell::have("valgrind"),
        "needs valgrind: apt-get install valgrind"
    );
    for (name, uses, parts) in COUNTED {
        let [once, twice] = [instructions(name, *uses)?, instructions(name, uses * 2)?];
        println!(
            "{name:<12} {:>14} instructions",
            twice.saturating_sub(once) / uses / parts
        );
    }
    Ok(())
}

fn instructions(name: &str, uses: u64) -> Result<u64> {
    let mut bench = shell::cargo();
    let runner =
        "target.'cfg(all())'.runner='valgrind --tool=callgrind --callgrind-out-file=/dev/null'";
    bench.args([
        "bench",
        "--quiet",
        "--config",
        runner,
        "--package",
        "ccm-core",
        "--bench",
        "languages",
        "--",
        name,
    ]);
    bench.arg(uses.to_string());
    let ended = bench.output()?;
    let told = String::from_utf8_lossy(&ended.stderr);
    instructions::in_log(&told).with_context(|| format!("{name}: no count from callgrind"))
}

/// A binary for this machine, optimised as the released binaries are.
pub fn release() -> Result<PathBuf> {
    shell::run(shell::cargo().args(["build", "--profile=bench", "--quiet", "--package", "ccm"]))?;
    Ok(shell::target().join("release/ccm"))
}

/// Measures `n` files: created first, then applied again and again. Returns the figures of `ccm`
/// and of the C program.
///
/// A converged file costs four system calls. They take most of the C program's time, but only a
/// quarter of ccm's.
fn files(ccm: &Path, floor: &Path, folder: &Path, n: usize) -> Result<(Figure, Figure)> {
    let (uid, gid) = (
        nix::unistd::getuid().as_raw(),
        nix::unistd::getgid().as_raw(),
    );
    let mut figures = Vec::new();
    let mut manifest = String::from("ccm:\n  resources:\n");
    let mut list = String::new();
    let (ours, theirs) = (
        folder.join(format!("ccm-{n}")),
        folder.join(format!("floor-{n}")),
    );
    for place in [&ours, &theirs] {
        // The directory may not exist.
        let _ = fs::remove_dir_all(place);
        fs::create_dir_all(place)?;
    }
    for index in 1..=n {
        let mode = if index % 10 == 0 { "0600" } else { "0644" };
        let mut lines = vec![
            format!("# managed file {index}"),
            format!("listen_port = {}", 1024 + index % 50_000),
        ];
        lines.extend((0..3 + index % 9).map(|k| {
            format!(
                "option_{k} = value-{index}-{}",
                (index * 7919 + k * 31) % 100_003
            )
        }));
        manifest += &format!(
            "    - file:\n        - {}/f{index:05}.conf:\n            ensure: present\n            owner: \"{uid}\"\n            \
             group: \"{gid}\"\n            mode: \"{mode}\"\n            content: |\n",
            ours.display()
        );
        for line in &lines {
            manifest += &format!("              {line}\n");
        }
        let content = lines.join("\\n");
        list += &format!(
            "{}/f{index:05}.conf\t{mode}\t{uid}\t{gid}\t{content}\\n\n",
            theirs.display()
        );
    }
    let (manifest_path, list_path) = (
        folder.join(format!("{n}.yaml")),
        folder.join(format!("{n}.list")),
    );
    fs::write(&manifest_path, manifest)?;
    fs::write(&list_path, list)?;
    let apply = |extra: &[&str]| {
        let mut command = Command::new(ccm);
        command.arg("apply").args(extra).arg(&manifest_path);
        command
    };
    let lay = || {
        let mut command = Command::new(floor);
        command.arg(&list_path);
        command
    };
    figures.push(("ccm apply: first", measure(&mut apply(&["--no-sync"]))?));
    figures.push(("floor: first", measure(&mut lay())?));
    let runs = if n > 1_000 { 5 } else { 15 };
    let [converged, bound] = paired([&|| apply(&[]), &lay], runs)?;
    let [noop, _] = paired([&|| apply(&["--noop"]), &lay], runs)?;
    figures.extend([
        ("ccm apply: converged", converged),
        ("floor: converged", bound),
        ("ccm apply --noop: converged", noop),
    ]);
    for (name, figure) in figures {
        show(&format!("{n} files, {name}"), figure);
    }
    Ok((converged, bound))
}

fn show(name: &str, figure: Figure) {
    let ms = |time: Duration| time.as_secs_f64() * 1e3;
    println!(
        "{name:<34} {:>10.2} {:>10.2} {:>9}",
        ms(figure.cpu),
        ms(figure.wall),
        figure.peak
    );
}

/// Runs two commands in turn and returns the medians of each.
fn paired(commands: [&dyn Fn() -> Command; 2], runs: usize) -> Result<[Figure; 2]> {
    let mut all = [Vec::new(), Vec::new()];
    for round in 0..=runs {
        for (figures, command) in all.iter_mut().zip(commands) {
            let figure = measure(&mut command())?;
            if round > 0 {
                figures.push(figure);
            }
        }
    }
    let median = |figures: &mut Vec<Figure>, key: &dyn Fn(&Figure) -> Duration| {
        figures.sort_by_key(|figure| key(figure));
        key(&figures[figures.len() / 2])
    };
    Ok(all.map(|mut figures| Figure {
        cpu: median(&mut figures, &|figure| figure.cpu),
        wall: median(&mut figures, &|figure| figure.wall),
        peak: figures.iter().map(|figure| figure.peak).max().unwrap_or(0),
    }))
}

/// Measures a command, which must succeed.
pub fn measure(command: &mut Command) -> Result<Figure> {
    let ended = watch(command)?;
    if ended.code != 0 {
        let program = command.get_program().to_string_lossy().into_owned();
        bail!("{program}: exit code {}: {}", ended.code, ended.stderr);
    }
    Ok(ended.figure)
}

/// Measures a command in a process of its own, because the kernel adds up the resources of all
/// children.
pub fn watch(command: &mut Command) -> Result<Ended> {
    let own = std::env::current_exe()?;
    let mut wrapped = Command::new(own);
    wrapped
        .arg(MEASURE)
        .arg(command.get_program())
        .args(command.get_args());
    for (name, value) in command.get_envs() {
        wrapped.env(name, value.unwrap_or_default());
    }
    if let Some(folder) = command.get_current_dir() {
        wrapped.current_dir(folder);
    }
    let output = wrapped.output()?;
    let printed = String::from_utf8_lossy(&output.stdout);
    let mut numbers = printed
        .split_whitespace()
        .filter_map(|word| word.parse::<u64>().ok());
    let mut next = || numbers.next().context("no figures");
    Ok(Ended {
        figure: Figure {
            cpu: Duration::from_nanos(next()?),
            wall: Duration::from_nanos(next()?),
            peak: next()?,
        },
        code: next()? as i32,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    })
}

/// The task with which [`watch`] calls [`measure_child`].
pub const MEASURE: &str = "measure";

pub fn measure_child(words: &[&str]) -> Outcome {
    let (program, arguments) = words.split_first().context("nothing to measure")?;
    let started = Instant::now();
    let status = Command::new(program)
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .status()
        .with_context(|| program.to_string())?;
    let wall = started.elapsed();
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    let cpu = (usage.user_time() + usage.system_time()).num_microseconds() * 1000;
    let code = status.code().unwrap_or(255);
    println!("{cpu} {} {} {code}", wall.as_nanos(), usage.max_rss());
    Ok(())
}
