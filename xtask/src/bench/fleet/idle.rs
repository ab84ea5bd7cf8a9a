//! `cargo xtask fleet --idle`: what an agent needs while nothing changes, for each kind of source.
//!
//! The agents run side by side. Each has a copy of the program, so they share no memory.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::site::{Agent, Site};
use crate::Outcome;
use crate::support::servers::certificates::{self, Validity};
use crate::support::servers::{Daemon, free_port};
use crate::support::shell;

/// The most memory of an idle agent with all its processes, in KiB.
const MOST: u64 = 4608;
/// The time for the first runs and reports.
const SETTLING: Duration = Duration::from_secs(15);
const CONFIGURATION: &str = "interval: 1m\nreport: kv://FLEET_STATUS\n";

pub fn run(ccm: &Path, time: Duration) -> Outcome {
    let mut site = Site::new(ccm, 1)?;
    site.publish()?;
    let port = free_port()?;
    let _web = web_server(&site, port)?;
    fill_buckets(&site)?;
    let folder = site.folder.display();
    let sources = [
        ("a path", format!("{folder}/site/manifest.yaml")),
        ("`https://`", format!("https://localhost:{port}/site.tgz")),
        ("`kv://`", "kv://SITES/site.tgz".to_owned()),
        ("`obj://`", "obj://FLEET/site.tgz".to_owned()),
    ];
    let mut agents = Vec::new();
    for (number, (_, source)) in sources.iter().enumerate() {
        let program = site.folder.join(format!("ccm-{number}"));
        fs::copy(ccm, &program)?;
        agents.push(site.agent_of(number, &program, source, CONFIGURATION)?);
    }
    sleep(SETTLING);
    let is_applied = |agent: &Agent| agent.applied().is_some();
    ensure!(
        agents.iter().all(is_applied),
        "an agent has applied nothing"
    );
    let before = last_write(&site.disk())?;
    let early: Vec<u64> = agents.iter().map(memory).collect();
    sleep(time);

    println!("| source | processes | KiB after 15 s | KiB at the end | own KiB | CPU s |");
    println!("|---|---|---|---|---|---|");
    let mut largest = 0;
    for (((kind, _), agent), early) in sources.iter().zip(&agents).zip(early) {
        let (processes, late) = (agent.processes().len(), memory(agent));
        let (own, cpu) = (agent.figure("RssAnon:"), cpu_seconds(agent)?);
        println!("| {kind} | {processes} | {early} | {late} | {own} | {cpu:.2} |");
        largest = largest.max(early).max(late);
    }
    ensure!(last_write(&site.disk())? == before, "an agent has written");
    println!("nothing was written in {} s", time.as_secs());
    ensure!(largest <= MOST, "an agent needs more than {MOST} KiB");
    Ok(())
}

/// Serves the folder of the site. This server gives no version, so each poll is a download.
fn web_server(site: &Site, port: u16) -> Result<Daemon> {
    certificates::write(&site.folder, Validity::Good)?;
    let mut openssl = Command::new("openssl");
    openssl
        .args(["s_server", "-quiet", "-WWW"])
        .args(["-cert", "server.pem", "-key", "server.key"])
        .args(["-accept", &format!("127.0.0.1:{port}")])
        .current_dir(&site.folder);
    Daemon::start(&mut openssl, port, &site.folder.join("web.log"), "")
}

fn fill_buckets(site: &Site) -> Outcome {
    for bucket in ["SITES", "FLEET_STATUS"] {
        shell::output(site.nats().args(["kv", "add", bucket]))?;
    }
    let archive = fs::File::open(site.folder.join("site.tgz"))?;
    let put = ["kv", "put", "SITES", "site.tgz"];
    let status = site.nats().args(put).stdin(archive).output()?.status;
    ensure!(status.success(), "nats kv put: {status}");
    Ok(())
}

/// The resident memory of an agent in KiB. A page that its processes share counts once. The smaller
/// of two looks counts, since one of them may see a run or a poll.
fn memory(agent: &Agent) -> u64 {
    let first = agent.figure_in("smaps_rollup", "Pss:");
    sleep(Duration::from_millis(500));
    first.min(agent.figure_in("smaps_rollup", "Pss:"))
}

/// The CPU time of an agent and of the workers that have ended.
fn cpu_seconds(agent: &Agent) -> Result<f64> {
    let stat = fs::read_to_string(format!("/proc/{}/stat", agent.process.id()))?;
    let (_, fields) = stat.rsplit_once(')').context("a damaged stat file")?;
    // utime, stime, cutime and cstime, in hundredths of a second.
    let times = fields.split_whitespace().skip(11).take(4);
    Ok(times.flat_map(str::parse::<f64>).sum::<f64>() / 100.0)
}

/// The latest change of anything below a path. A file that was there only for a moment has changed
/// its directory.
fn last_write(path: &Path) -> Result<(i64, i64)> {
    let stat = fs::symlink_metadata(path)?;
    let mut latest = (stat.ctime(), stat.ctime_nsec());
    if stat.is_dir() {
        for entry in fs::read_dir(path)? {
            latest = latest.max(last_write(&entry?.path())?);
        }
    }
    Ok(latest)
}
