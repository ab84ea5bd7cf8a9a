//! `cargo xtask regressions`: applies generated sites with the last release and with this ccm, and
//! compares files, refreshes and exit codes after each run.
//!
//! `site` generates, `machine` runs, and `allowed` names the intended differences.

mod allowed;
mod machine;
mod site;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::thread;

use anyhow::{Context, Result, anyhow, ensure};

use self::allowed::{ALLOWED, Difference};
use self::machine::play;
use self::site::Site;
use crate::Outcome;
use crate::support::{left_out, passed, shell, tools};

pub const NEEDS: &[&str] = &["root", "mounts", "overlay", "netns", "ip"];

#[derive(argh::FromArgs)]
pub struct Flags {
    /// by default the last release
    #[argh(option)]
    old: Option<PathBuf>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option, default = "0")]
    from: u64,
    #[argh(option, default = "50")]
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
    if !can_run(NEEDS) || flags.old.is_none() && !can_run(&release) {
        return Ok(());
    }
    let old = flags
        .old
        .or_else(|| shell::find(released))
        .context(released)?;
    let binaries = [shell::ccm(Some(old))?, shell::ccm(flags.ccm)?];

    let (mut counts, mut kinds) = (BTreeMap::<_, usize>::new(), BTreeSet::new());
    for seed in (flags.from..).take(flags.seeds.try_into()?) {
        let site = Site::of(seed);
        if flags.verbose {
            println!("{site}");
            for ccm in &binaries {
                println!("== {}", ccm.display());
                play(&site, ccm)?.iter().for_each(|run| println!("{run}"));
            }
        }
        let found = compare(&site, &binaries).with_context(|| format!("\n{site}seed {seed}"))?;
        passed::add(usize::from(found.faults.is_empty()));
        for note in found.notes {
            *counts.entry(note).or_default() += 1;
        }
        for (kind, text) in found.faults {
            println!("seed {seed}: {kind}: {text}");
            if kinds.insert(kind.clone()) && kinds.len() <= flags.shrink {
                println!("\n{}\n", shrink(site.clone(), &kind, text, &binaries)?);
            }
        }
    }
    for (note, count) in &counts {
        println!("{count:>5} {note}");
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
    Ok(())
}

/// The result of one site.
#[derive(Default)]
struct Findings {
    /// For each kind of difference that is not allowed, an example.
    faults: BTreeMap<String, String>,
    /// What the summary counts.
    notes: Vec<String>,
}

/// Compares the runs of a site, until the two machines are no longer the same.
fn compare(site: &Site, [old, new]: &[PathBuf; 2]) -> Result<Findings> {
    let (old, new) = thread::scope(|scope| {
        let old = scope.spawn(|| play(site, old));
        let new = play(site, new);
        (old.join(), new)
    });
    let (old, new) = (old.map_err(|_| anyhow!("a thread has panicked"))??, new?);
    let (mut found, mut has_diverged) = (Findings::default(), false);
    for at in 1..old.len() {
        has_diverged |= allowed::new_refresh_has_failed(&old[..=at], &new[..=at]);
        if has_diverged {
            found
                .notes
                .push("runs not compared, after a difference".into());
            continue;
        }
        let note = if new[at].events.is_empty() {
            OTHER
        } else {
            APPLIED
        };
        found.notes.push(note.into());
        let keys: BTreeSet<_> = old[at]
            .results
            .keys()
            .chain(new[at].results.keys())
            .collect();
        for key in keys {
            let difference = Difference {
                key,
                old: &old[..=at],
                new: &new[..=at],
            };
            let (was, is) = difference.values();
            if was == is {
                continue;
            }
            if let Some(rule) = ALLOWED.iter().find(|rule| (rule.covers)(&difference)) {
                found
                    .notes
                    .push(format!("allowed, {}: {}", rule.name, rule.reason));
                has_diverged |= rule.diverges;
            } else {
                let text = format!(
                    "run {at} (ccm {}): `{key}` was {was:?}, is {is:?}",
                    new[at].arguments
                );
                found.faults.entry(kind(&difference)).or_insert(text);
                has_diverged = true;
            }
        }
    }
    Ok(found)
}

/// A short name such as "lost refresh-by-path", which stays the same while a site shrinks.
fn kind(difference: &Difference<'_>) -> String {
    let how = match difference.values() {
        (_, []) => "lost",
        ([], _) => "new",
        _ => "other",
    };
    match (
        difference.key.split(' ').nth(1),
        difference.key.rsplit_once('/'),
    ) {
        (Some(mark), _) => format!("{how} {mark}"),
        (_, Some((folder, _))) => format!("{how} file in {folder}"),
        _ => "other exit code".into(),
    }
}

/// Removes ever smaller groups of lines while the kind of difference stays. Returns the report.
fn shrink(mut site: Site, kind: &str, mut text: String, binaries: &[PathBuf; 2]) -> Result<String> {
    for size in [8, 3, 1] {
        for start in (0..site.0.len()).step_by(size).rev() {
            let mut smaller = site.clone();
            smaller.0.drain(start..site.0.len().min(start + size));
            if let Some(fault) = compare(&smaller, binaries)?.faults.remove(kind) {
                (site, text) = (smaller, fault);
            }
        }
    }
    Ok(format!("{site}# {text}"))
}

const APPLIED: &str = "runs compared that have applied a site";
const OTHER: &str = "runs compared that have undone, confirmed or refused";
