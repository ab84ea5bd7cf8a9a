//! `cargo xtask regressions`: applies generated sites with the last release and with this ccm, and
//! compares files, refreshes, requests, warnings and exit codes after each run.
//!
//! `machine` runs a `site`, and `allowed` names the intended differences. The other modules generate
//! sites; a new generator is a row of [`TOPICS`].

mod accounts;
mod allowed;
mod features;
mod fleet;
mod levels;
mod machine;
mod read_only;
mod roles;
mod server;
mod shared;
mod site;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::thread;

use anyhow::{Context, Result, anyhow, ensure};

use self::allowed::{ALLOWED, Difference};
use self::fleet::Fleet;
use self::machine::{REQUEST, Run, WARNING, play};
use self::site::Site;
use crate::Outcome;
use crate::dice::Dice;
use crate::support::{left_out, passed, shell, tools};

pub const NEEDS: &[&str] = &["root", "mounts", "overlay", "netns", "ip", "busybox"];

#[derive(argh::FromArgs)]
pub struct Flags {
    /// by default the last release
    #[argh(option)]
    old: Option<PathBuf>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option, default = "0")]
    from: u64,
    #[argh(option, default = "SEEDS")]
    seeds: u64,
    /// for how many kinds of difference a small site is searched
    #[argh(option, default = "1")]
    shrink: usize,
    /// print each site, and the events of both binaries
    #[argh(switch, short = 'v')]
    verbose: bool,
}

pub fn run(flags: Flags) -> Outcome {
    let released = tools::RELEASED.program;
    let can_run = |needs| left_out::can_run("the comparison with the last release", needs);
    let release = [released];
    if !can_run(NEEDS) || (flags.old.is_none() && !can_run(&release)) {
        return Ok(());
    }
    let old = flags
        .old
        .or_else(|| shell::find(released))
        .context(released)?;
    let binaries = [shell::ccm(Some(old))?, shell::ccm(flags.ccm)?];

    let (mut counts, mut kinds) = (BTreeMap::<_, usize>::new(), BTreeSet::new());
    let mut tallies = BTreeMap::<_, Tally>::new();
    for seed in (flags.from..).take(flags.seeds.try_into()?) {
        let (topic, site) = generate(seed);
        if flags.verbose {
            println!("{site}");
            for ccm in &binaries {
                println!("== {}", ccm.display());
                play(&site, ccm)?.iter().for_each(|run| println!("{run}"));
            }
        }
        let found = compare(&site, &binaries).with_context(|| format!("\n{site}seed {seed}"))?;
        passed::add(usize::from(found.faults.is_empty()));
        if let Some(topic) = topic {
            for run in &found.released {
                if run.is_check() {
                    tallies.entry((topic, "checks")).or_default().add(run);
                } else if run.is_real() {
                    tallies.entry((topic, "runs")).or_default().add(run);
                }
            }
        }
        for note in found.notes {
            *counts.entry(note).or_default() += 1;
        }
        for (kind, text) in found.faults {
            println!("seed {seed}: {kind}: {text}");
            if kinds.insert(kind.clone()) && kinds.len() <= flags.shrink {
                println!("\n{}\n", shrink(site.clone(), &kind, text, &binaries));
            }
        }
    }
    for (note, count) in &counts {
        println!("{count:>5} {note}");
    }
    for ((topic, calls), Tally { accepted, refused }) in &tallies {
        println!("{accepted:>5} {calls} with {topic} pass with the last release, {refused} do not");
    }
    ensure!(
        kinds.is_empty(),
        "the binaries differ; `--from SEED --seeds 1` repeats a site"
    );
    // One site may be refused in every run, or differ from its first run on.
    ensure!(
        flags.seeds == 1 || counts.contains_key(APPLIED),
        "no site was applied"
    );
    ensure!(
        flags.seeds == 1 || tallies.values().all(Tally::is_enough),
        "the last release accepts too few sites; `-v` shows its messages"
    );
    Ok(())
}

/// The site of a seed. It has a topic if its runs are meant to succeed.
fn generate(seed: u64) -> (Option<&'static str>, Site) {
    if let Some(rest) = (seed % SEEDS).checked_sub(MIXED_SEEDS) {
        let (topic, generator) = TOPICS[(rest / TOPIC_SEEDS) as usize];
        return (Some(topic), generator(&mut Dice(seed)));
    }
    match Fleet::of(seed) {
        Some(fleet) => (Some("strict fleets"), fleet.site()),
        None => (None, roles::site(seed)),
    }
}

/// How the last release has answered for the sites of a topic. A site that it refuses cannot show a
/// regression.
#[derive(Default)]
struct Tally {
    accepted: usize,
    refused: usize,
}

impl Tally {
    fn add(&mut self, run: &Run) {
        if run.get("exit") == ["0"] {
            self.accepted += 1;
        } else {
            self.refused += 1;
        }
    }

    /// At most one of a fleet's three machines is meant to be refused.
    fn is_enough(&self) -> bool {
        self.accepted >= 2 * self.refused
    }
}

/// The result of one site.
#[derive(Default)]
struct Findings {
    /// For each kind of difference that is not allowed, an example.
    faults: BTreeMap<String, String>,
    /// What the summary counts.
    notes: Vec<String>,
    /// The runs of the last release, without its first call.
    released: Vec<Run>,
}

/// Plays a site with both binaries.
fn compare(site: &Site, [old, new]: &[PathBuf; 2]) -> Result<Findings> {
    let (old, new) = thread::scope(|scope| {
        let old = scope.spawn(|| play(site, old));
        let new = play(site, new);
        (old.join(), new)
    });
    let (old, new) = (old.map_err(|_| anyhow!("a thread has panicked"))??, new?);
    Ok(Findings::of(old, &new))
}

impl Findings {
    /// Compares the runs of each machine, until the binaries have left it in different states.
    fn of(mut old: Vec<Run>, new: &[Run]) -> Self {
        let (mut found, mut diverged) = (Self::default(), None);
        for at in 1..old.len() {
            let run = &new[at];
            if diverged == Some(&run.machine) {
                found.notes.push(NOT_COMPARED.into());
            } else if found.add(&old[..=at], &new[..=at]) && run.is_real() {
                diverged = Some(&run.machine);
            }
        }
        found.released = old.split_off(1);
        found
    }

    /// Compares the last of these runs. Returns whether a difference would affect later runs.
    fn add(&mut self, old: &[Run], new: &[Run]) -> bool {
        let (Some(released), Some(run)) = (old.last(), new.last()) else {
            return false;
        };
        let has_applied = run.is_real() && !run.events.is_empty();
        let mut notes = BTreeSet::from([if has_applied { APPLIED } else { OTHER }.to_owned()]);
        let keys = released.results.keys().chain(run.results.keys());
        let others: BTreeSet<_> = keys
            .map(String::as_str)
            .filter(|key| *key != "exit")
            .collect();
        let mut diverges = false;
        for key in ["exit"].into_iter().chain(others) {
            let difference = Difference { key, old, new };
            let (was, is) = difference.values();
            if was == is {
                continue;
            }
            if key.starts_with(WARNING) && is.len() > was.len() {
                notes.insert(NEW_WARNING.into());
                continue;
            }
            if let Some(rule) = ALLOWED.iter().find(|rule| (rule.covers)(&difference)) {
                notes.insert(format!("allowed, {}: {}", rule.name, rule.reason));
                diverges |= rule.diverges;
                continue;
            }
            let (at, name, arguments) = (new.len() - 1, &run.machine.name, &run.arguments);
            let mut text =
                format!("run {at} on {name} (ccm {arguments}): `{key}` was {was:?}, is {is:?}");
            if key == "exit" {
                text.extend(run.errors().map(|error| format!("\n#   {error}")));
            }
            self.faults.entry(kind(&difference, run)).or_insert(text);
            diverges |= !key.starts_with(WARNING) && !key.starts_with(REQUEST);
            // Another exit code explains all other differences of the run.
            if key == "exit" {
                break;
            }
        }
        self.notes.extend(notes);
        diverges
    }
}

/// A short name such as "lost refresh-by-path", which stays the same while a site shrinks.
fn kind(difference: &Difference<'_>, run: &Run) -> String {
    let how = match difference.values() {
        (_, []) => "lost",
        ([], _) => "new",
        _ => "other",
    };
    match (
        difference.key.split(' ').nth(1),
        difference.key.rsplit_once('/'),
    ) {
        _ if difference.key.starts_with(WARNING) => "lost warning".into(),
        _ if difference.key.starts_with(REQUEST) => format!("{how} request"),
        (Some(mark), _) => format!("{how} {mark}"),
        (_, Some((folder, _))) => format!("{how} file in {folder}"),
        _ if run.is_check() => format!("check exits {}", run.get("exit").concat()),
        _ => format!("run exits {}", run.get("exit").concat()),
    }
}

/// Removes ever smaller groups of lines while the kind of difference stays. Returns the report.
fn shrink(mut site: Site, kind: &str, mut text: String, binaries: &[PathBuf; 2]) -> String {
    for size in [8, 3, 1] {
        for start in (0..site.0.len()).step_by(size).rev() {
            let mut smaller = site.clone();
            smaller.0.drain(start..site.0.len().min(start + size));
            // A step fails if a file that it needs was removed.
            if let Ok(mut found) = compare(&smaller, binaries)
                && let Some(fault) = found.faults.remove(kind)
            {
                (site, text) = (smaller, fault);
            }
        }
    }
    format!("{site}# {text}")
}

type Generator = fn(&mut Dice) -> Site;

const TOPICS: [(&str, Generator); 5] = [
    ("accounts", accounts::site),
    ("a read-only /etc", read_only::site),
    ("a server", server::site),
    ("shared data", shared::site),
    ("levels", levels::site),
];
/// The first seeds alternate between `roles` and `fleet`. Those of each topic follow.
const MIXED_SEEDS: u64 = 50;
const TOPIC_SEEDS: u64 = 20;
/// After this many seeds, the order of the generators repeats.
const SEEDS: u64 = MIXED_SEEDS + TOPIC_SEEDS * TOPICS.len() as u64;
const NEW_WARNING: &str = "runs with a new warning, which `-v` shows";
const APPLIED: &str = "runs compared that have applied a site";
const OTHER: &str = "runs compared that have checked, previewed, undone, confirmed or refused";
const NOT_COMPARED: &str = "runs not compared, after a difference";

#[cfg(test)]
mod tests {
    use super::machine::read_runs;
    use super::*;

    /// The kinds of fault, if the same output goes on with `old` and with `new`.
    fn faults(start: &str, old: &str, new: &str) -> Vec<String> {
        let runs = |end| read_runs(&format!("run --version\n{start}\n{end}")).unwrap();
        Findings::of(runs(old), &runs(new))
            .faults
            .into_keys()
            .collect()
    }

    #[test]
    fn a_warning_may_come_but_not_go() {
        for start in ["time=1 level=WARN msg=", "warning: ", "ccm: warning: "] {
            let says = |text| format!("says {start}{text}\n");
            let faults = |old: &str, new: &str| faults("run apply a", old, new);
            let old = says("/tmp/a1 is open");
            assert!(faults("", &old).is_empty());
            assert!(faults(&old, &says("/tmp/2b is open")).is_empty());
            assert_eq!(faults(&old, &says("another")), ["lost warning"]);
            assert_eq!(faults(&old.repeat(2), &old), ["lost warning"]);
        }
    }

    #[test]
    fn a_further_request_is_a_fault_and_hides_no_later_run() {
        let old = "request /a\nrun apply a\nexit 0";
        let new = "request /a\nrequest /a\nrun apply a\nexit 4";
        assert_eq!(
            faults("run apply a", old, new),
            ["other request", "run exits 4"]
        );
    }

    #[test]
    fn a_difference_hides_only_the_later_runs_of_its_machine() {
        let runs = |code| {
            let runs = format!("run check a\nexit {code}\nrun apply a\nexit {code}\nrun apply a");
            read_runs(&format!(
                "run --version\nmachine a 022\n{runs}\nmachine b 022\n{runs}"
            ))
            .unwrap()
        };
        let found = Findings::of(runs(0), &runs(1));
        let kinds: Vec<_> = found.faults.keys().collect();
        assert_eq!(kinds, ["check exits 1", "run exits 1"]);
        assert_eq!(found.notes, [OTHER, OTHER, NOT_COMPARED].repeat(2));
    }

    #[test]
    fn two_thirds_of_the_strict_runs_must_be_accepted() {
        let tally = |accepted, refused| Tally { accepted, refused };
        assert!(tally(4, 2).is_enough());
        assert!(!tally(3, 2).is_enough());
    }
}
