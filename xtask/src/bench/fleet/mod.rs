//! `cargo xtask fleet`: many agents and one NATS server on this machine.
//!
//! It measures how long a published change needs until all agents have applied it, how long
//! `ccm mesh status` takes, and how far a bad revision gets. For the switches, see [`far`], [`faults`]
//! and [`idle`].

pub mod far;
mod faults;
mod idle;
mod operator;
mod site;

use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

use anyhow::bail;
use nix::sys::signal::Signal;

use crate::support::shell;
use crate::{Outcome, bench};
use operator::Operator;
use site::{Agent, Site};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option, default = "1000")]
    agents: usize,
    #[argh(switch)]
    faults: bool,
    #[argh(switch)]
    idle: bool,
    #[argh(switch)]
    far: bool,
    #[argh(option, default = "600")]
    seconds: u64,
    #[argh(option, default = "1")]
    seed: u64,
}

pub fn run(flags: Flags) -> Outcome {
    if flags.faults {
        let ccm = flags.ccm.map_or_else(shell::build_ccm, Ok)?;
        return faults::run(&ccm, Duration::from_secs(flags.seconds), flags.seed);
    }
    let ccm = flags.ccm.map_or_else(bench::release, Ok)?;
    if flags.idle {
        return idle::run(&ccm, Duration::from_secs(flags.seconds));
    }
    if flags.far {
        return far::run(&ccm);
    }
    measure(Site::new(&ccm, 1)?, flags.agents)
}

/// Agents that may be starting at the same time.
const STARTING: usize = 20;
/// How long the server is away, and how long some agents are.
const AWAY: Duration = Duration::from_secs(20);
/// The time in which nothing happens.
const IDLE: Duration = Duration::from_secs(60);
/// A change that has not arrived by then is lost.
const PATIENCE: Duration = Duration::from_secs(600);

fn measure(mut site: Site, count: usize) -> Outcome {
    let operator = Operator::new(&mut site, count)?;
    operator.publish(&mut site)?;
    let began = Instant::now();
    let mut agents = Vec::with_capacity(count);
    for number in 0..count {
        agents.push(site.agent(number, "interval: 1h")?);
        wait(|| missing(&agents, site.revision) < STARTING)?;
    }
    wait(|| missing(&agents, site.revision) == 0)?;
    println!(
        "{count} agents started in {:.0} s",
        began.elapsed().as_secs_f64()
    );
    sleep(Duration::from_secs(5));
    idle(&agents);

    println!("\n| what | half | 99 % | all |\n|---|---|---|---|");
    let published = operator.publish(&mut site)?;
    report("a change", &agents, site.revision, published)?;

    site.server.kill();
    sleep(AWAY);
    site.server.start_again()?;
    let published = operator.publish(&mut site)?;
    report(
        "a change when the server is back",
        &agents,
        site.revision,
        published,
    )?;

    let away = &agents[..count * 3 / 10];
    away.iter().for_each(|agent| agent.signal(Signal::SIGSTOP));
    operator.publish(&mut site)?;
    sleep(AWAY);
    away.iter().for_each(|agent| agent.signal(Signal::SIGCONT));
    let back = SystemTime::now();
    report(
        "30 % were away: after their return",
        away,
        site.revision,
        back,
    )?;
    wait(|| missing(&agents, site.revision) == 0)?;

    wait(|| operator.is_current())?;
    let began = Instant::now();
    if !operator.is_current() {
        bail!("the fleet does not stay current");
    }
    println!("\nmesh status: {:.2} s", began.elapsed().as_secs_f64());
    operator.publish_a_failure(&mut site)?;
    sleep(Duration::from_secs(5));
    let reached = count - missing(&agents, site.revision);
    println!("a failing revision with --batch 1% reached {reached} of {count} machines");
    if reached > (count / 100).max(1) {
        bail!("it went beyond the first batch");
    }
    Ok(())
}

/// The number of agents that have not applied a revision.
fn missing(agents: &[Agent], revision: u32) -> usize {
    let is_missing = |agent: &&Agent| {
        agent
            .applied()
            .is_none_or(|(applied, _)| applied < revision)
    };
    agents.iter().filter(is_missing).count()
}

fn wait(condition: impl Fn() -> bool) -> Outcome {
    let began = Instant::now();
    while !condition() {
        if began.elapsed() > PATIENCE {
            bail!("not every agent has followed within {PATIENCE:?}");
        }
        sleep(Duration::from_millis(100));
    }
    Ok(())
}

/// Waits until all agents have applied a revision, and prints when each part of them had. The times
/// are those of the files that they have written.
fn report(what: &str, agents: &[Agent], revision: u32, since: SystemTime) -> Outcome {
    wait(|| missing(agents, revision) == 0)?;
    let time = |agent: &Agent| {
        let (_, at) = agent.applied()?;
        Some(at.duration_since(since).unwrap_or_default().as_secs_f64())
    };
    let mut times: Vec<f64> = agents.iter().filter_map(time).collect();
    times.sort_by(f64::total_cmp);
    let part = |percent: usize| times[(times.len() * percent).div_ceil(100).max(1) - 1];
    let (half, most, all) = (part(50), part(99), part(100));
    println!("| {what} | {half:.1} s | {most:.1} s | {all:.1} s |");
    Ok(())
}

/// Prints what the agents need while nothing happens.
fn idle(agents: &[Agent]) {
    let total = |name| -> f64 {
        let of_agent = |agent: &Agent| agent.figure(name);
        agents.iter().map(of_agent).sum::<u64>() as f64 / agents.len() as f64
    };
    let switches = total("voluntary_ctxt_switches:");
    sleep(IDLE);
    println!(
        "each, with its connection: {:.1} processes, {:.1} MiB of its own, {:.1} wake-ups a minute",
        agents
            .iter()
            .map(|agent| agent.processes().len())
            .sum::<usize>() as f64
            / agents.len() as f64,
        total("RssAnon:") / 1024.0,
        total("voluntary_ctxt_switches:") - switches,
    );
}
