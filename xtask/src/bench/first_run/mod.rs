//! `cargo xtask bench --first-run`: what a first run and an update cost a disk, beside CFEngine and
//! rsync.
//!
//! `tests/bench/first-run.sh` applies the [`sites`] in a throw-away copy of this machine, compares
//! the results of the tools, and writes down a [`Sample`] for each run. This module takes the
//! medians, and computes the time on an SD card.

mod sites;

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use self::sites::{Revision, Site};
use crate::Outcome;
use crate::support::{left_out, shell};

/// The medians of all runs, in the order of their first samples.
pub struct Table(Vec<Sample>);

/// The figures of one run and the `sync` after it.
#[derive(Debug, PartialEq)]
struct Sample {
    job: Job,
    flushes: f64,
    writes: f64,
    kib: f64,
    cpu_ms: f64,
    wall_ms: f64,
}

/// What was measured, in the words of the script.
#[derive(Debug, Clone, PartialEq)]
struct Job {
    site: String,
    run: String,
    tool: String,
}

/// A site of the benchmark.
struct Goal {
    name: &'static str,
    site: fn(Revision) -> Site,
    /// How many times as fast as CFEngine's the first run of ccm should be on a card.
    speedup: f64,
}

/// Measures and prints the table, and fails if a first run of ccm is slower than CFEngine's. The
/// goals are only shown, since the speedup falls with the speed of the processor.
pub fn run(ccm: &Path) -> Outcome {
    let Some(table) = measure(ccm)? else {
        return Ok(());
    };
    table.print();
    let mut slower = Vec::new();
    for goal in GOALS {
        let Some(speedup) = table.speedup(&Job::first_of_ccm(goal.name)) else {
            continue;
        };
        println!(
            "  {}: {speedup:.2} times as fast as CFEngine on a card (the goal is {})",
            goal.name, goal.speedup
        );
        slower.extend((speedup < 1.0).then_some(goal.name));
    }
    ensure!(
        slower.is_empty(),
        "a first run is slower than CFEngine's: {}",
        slower.join(", ")
    );
    Ok(())
}

/// Measures ccm and the other tools that are installed. Returns `None` if this machine cannot
/// make the disks.
pub fn measure(ccm: &Path) -> Result<Option<Table>> {
    if !left_out::can_run("first runs", NEEDS) {
        return Ok(None);
    }
    let folder = shell::target().join("bench/first-run");
    // The directory may not exist.
    let _ = fs::remove_dir_all(&folder);
    for goal in GOALS {
        for (run, revision) in [(FIRST, Revision::First), (UPDATE, Revision::Second)] {
            (goal.site)(revision).write(&folder.join(goal.name).join(run))?;
        }
    }
    fs::write(folder.join("plan"), plan(&tools()))?;
    // Data that is still on its way to the disk would slow down the first round.
    nix::unistd::syncfs(fs::File::open(&folder)?)?;
    let mut runner = Command::new(shell::root().join("tests/cases/run"));
    runner.env("PATH", std::env::join_paths(shell::search_path())?);
    runner.arg("-f").arg(&folder).arg(ccm);
    shell::run(runner.arg(shell::root().join("tests/bench/first-run.sh")))?;
    Table::parse(&fs::read_to_string(folder.join("samples"))?).map(Some)
}

/// The names of ccm's two ways, and of the other tools that this machine has.
fn tools() -> Vec<&'static str> {
    let mut tools = vec![CCM, "ccm --undoable"];
    for (name, program) in [(CFENGINE, "cf-agent"), ("rsync", "rsync")] {
        if shell::have(program) {
            tools.push(name);
        } else {
            println!("first runs of {name}: left out, needs {program}");
        }
    }
    tools
}

/// A line for each new disk, with its site and its tool. The tools take turns, so that a change of
/// the machine's load reaches them all.
fn plan(tools: &[&str]) -> String {
    let lines =
        |goal: &Goal| Vec::from_iter(tools.iter().map(|tool| format!("{}\t{tool}\n", goal.name)));
    String::from_iter(GOALS.iter().flat_map(lines)).repeat(ROUNDS)
}

impl Table {
    fn parse(text: &str) -> Result<Self> {
        let parse = |line| Sample::parse(line).with_context(|| format!("not a sample: {line}"));
        let samples = text.lines().map(parse).collect::<Result<Vec<_>>>()?;
        let mut medians: Vec<Sample> = Vec::new();
        for Sample { job, .. } in &samples {
            if medians.iter().all(|median| median.job != *job) {
                medians.push(Sample::median(job, &samples));
            }
        }
        medians.sort_by_key(|median| median.job.run != FIRST);
        Ok(Self(medians))
    }

    /// How many times as fast as CFEngine's a run is on a card, if CFEngine was measured.
    fn speedup(&self, job: &Job) -> Option<f64> {
        let card_ms = |job: &Job| {
            self.0
                .iter()
                .find(|row| row.job == *job)
                .map(Sample::card_ms)
        };
        let rival = Job {
            tool: CFENGINE.to_owned(),
            ..job.clone()
        };
        Some(card_ms(&rival)? / card_ms(job)?)
    }

    /// The heading and the rows.
    fn cells(&self) -> impl Iterator<Item = [String; 10]> {
        let rows = self.0.iter().map(|row| {
            let speedup = self.speedup(&row.job);
            [
                row.job.run.clone(),
                row.job.site.clone(),
                row.job.tool.clone(),
                format!("{:.0}", row.flushes),
                format!("{:.0}", row.writes),
                format!("{:.0}", row.kib),
                format!("{:.0}", row.cpu_ms),
                format!("{:.0}", row.wall_ms),
                format!("{:.0}", row.card_ms()),
                speedup.map_or_else(String::new, |speedup| format!("{speedup:.2}")),
            ]
        });
        std::iter::once(HEADING.map(str::to_owned)).chain(rows)
    }

    pub fn print(&self) {
        for [run, site, tool, figures @ ..] in self.cells() {
            let figures = figures.map(|figure| format!("{figure:>9}")).concat();
            println!("{run:<8}{site:<12}{tool:<15}{figures}");
        }
    }

    /// The table with tabs between its cells.
    pub fn tsv(&self) -> String {
        self.cells().map(|row| row.join("\t") + "\n").collect()
    }
}

impl Sample {
    fn parse(line: &str) -> Option<Self> {
        let [site, run, tool, numbers] = line.split('\t').collect::<Vec<_>>()[..] else {
            return None;
        };
        let numbers = numbers.split(' ').map(|number| number.parse().ok());
        let numbers: Vec<f64> = numbers.collect::<Option<_>>()?;
        let [flushes, writes, sectors, user, system, wall] = numbers[..] else {
            return None;
        };
        let [site, run, tool] = [site, run, tool].map(str::to_owned);
        Some(Self {
            job: Job { site, run, tool },
            flushes,
            writes,
            kib: sectors / 2.0,
            cpu_ms: (user + system) * 1e3,
            wall_ms: wall * 1e3,
        })
    }

    /// The median of each figure over the samples of a job, which must have one.
    fn median(job: &Job, samples: &[Self]) -> Self {
        let median = |figure: fn(&Self) -> f64| {
            let own = samples.iter().filter(|sample| sample.job == *job);
            let mut figures: Vec<f64> = own.map(figure).collect();
            figures.sort_by(f64::total_cmp);
            figures[figures.len() / 2]
        };
        Self {
            job: job.clone(),
            flushes: median(|sample| sample.flushes),
            writes: median(|sample| sample.writes),
            kib: median(|sample| sample.kib),
            cpu_ms: median(|sample| sample.cpu_ms),
            wall_ms: median(|sample| sample.wall_ms),
        }
    }

    /// The time that the run would take with an SD card as its disk.
    fn card_ms(&self) -> f64 {
        self.writes * CARD_MS_PER_WRITE + self.kib * 1024.0 / CARD_BYTES_PER_MS + self.cpu_ms
    }
}

impl Job {
    fn first_of_ccm(site: &str) -> Self {
        let [site, run, tool] = [site, FIRST, CCM].map(str::to_owned);
        Self { site, run, tool }
    }
}

const GOALS: &[Goal] = &[
    Goal {
        name: "mixed",
        site: Site::mixed,
        speedup: 2.0,
    },
    Goal {
        name: "100-files",
        site: |revision| Site::files(100, revision),
        speedup: 2.0,
    },
    Goal {
        name: "1000-files",
        site: |revision| Site::files(1_000, revision),
        speedup: 1.7,
    },
];

const ROUNDS: usize = 5;
const NEEDS: &[&str] = &["root", "overlay", "ip", "loop-device", "mkfs.ext4"];
const HEADING: [&str; 10] = [
    "run", "site", "tool", "flushes", "writes", "KiB", "CPU ms", "wall ms", "card ms", "speedup",
];

/// The names of runs and tools that the script also knows.
const FIRST: &str = "first";
const UPDATE: &str = "update";
const CCM: &str = "ccm";
const CFENGINE: &str = "CFEngine";

/// A card of the class A1 writes 10 MB in a second, or 500 blocks of 4 KiB at random places. So a
/// block takes 2 ms, of which 0.4 are for its bytes.
const CARD_MS_PER_WRITE: f64 = 1.6;
const CARD_BYTES_PER_MS: f64 = 10_000.0;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_has_the_median_of_each_figure_and_the_time_on_a_card() {
        let samples = "mixed\tfirst\tccm\t9 100 2000 0.010 0.020 0.5\n\
            mixed\tfirst\tCFEngine\t4 200 4000 0.050 0.010 0.2\n\
            mixed\tfirst\tccm\t3 900 2000 0.010 0.010 0.1\n\
            mixed\tfirst\tccm\t5 50 9000 0.900 0.020 0.3\n";
        let tsv = Table::parse(samples).unwrap().tsv();
        let row = "first\tmixed\tccm\t5\t100\t1000\t30\t300\t292\t2.00";
        assert_eq!(tsv.lines().nth(1), Some(row));
    }

    #[test]
    fn without_cfengine_there_is_no_speedup() {
        let table = Table::parse("mixed\tfirst\tccm\t1 1 1 0.1 0.1 0.1\n").unwrap();
        assert_eq!(table.speedup(&Job::first_of_ccm("mixed")), None);
    }
}
