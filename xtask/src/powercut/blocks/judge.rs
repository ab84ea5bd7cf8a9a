//! Judges the files that a cut has left: first as they are, then after a restart of the machine.
//!
//! The restart shows that ccm's own records came before their changes. Without its record in the
//! journal, a change is not undone. Without a pending refresh, a subscriber does not run.

use std::fs;

use anyhow::Result;

use super::history::{History, Progress};
use super::record::CONSOLE;
use super::site::{self, Site};
use super::story::{Demand, Story};
use crate::powercut::cases::APPLY;
use crate::powercut::disk::{Disk, Listing};
use crate::powercut::machine::Machine;
use crate::powercut::play::{self, Report};
use crate::powercut::undo::{self, Goal, Survivor, Versions};

/// A site, and what its run does when nothing interrupts it.
pub struct Judge<'a> {
    machine: &'a Machine,
    pub site: Site,
    before: Disk,
    history: History,
    versions: Versions,
}

impl<'a> Judge<'a> {
    /// Applies the site step by step on a new machine.
    pub fn new(machine: &'a Machine, site: Site) -> Result<Self> {
        machine.write("etc/site.yaml", &site.manifest(site.steps()))?;
        machine.script(undo::SYSTEMD)?;
        machine.script(site::BEFORE)?;
        let (before, mut history) = (machine.disk()?, History::default());
        history.add(0, &before.listing());
        for step in 1..=site.steps() {
            machine.write("run/steps.yaml", &site.manifest(step))?;
            machine.script("ccm apply --no-read-env /run/steps.yaml")?;
            history.add(step, &machine.disk()?.listing());
        }
        machine.boot(&before, None)?;
        machine.script(APPLY)?;
        let versions = Versions {
            before: before.listing(),
            after: machine.disk()?.listing(),
        };
        Ok(Self {
            machine,
            site,
            before,
            history,
            versions,
        })
    }

    /// The disk with which a story begins.
    pub fn start(&self, story: Story) -> Result<Disk> {
        self.machine.boot(&self.before, None)?;
        if let Some(line) = story.earlier() {
            self.machine.script(&line)?;
        }
        self.machine.disk()
    }

    /// The ways in which a disk is not as promised.
    pub fn broken(&self, story: Story, disk: Disk, demand: Demand) -> Result<Vec<String>> {
        let found = disk.listing();
        let problems = self.history.broken(&found, demand.progress);
        if !problems.is_empty() {
            return Ok(problems);
        }
        let told = match story {
            Story::Run => return self.run_again(&disk, &found, demand.progress),
            Story::Trial => undo::Story::Confirm,
            Story::Undo => undo::Story::Undo,
        };
        let is_applied = demand.progress == Progress::Applied(self.site.steps());
        let survivor = Survivor {
            disk,
            goal: demand.goal,
            when: String::new(),
            is_in_run: demand.goal == Goal::Before && story == Story::Trial && !is_applied,
        };
        let report = &mut Report::default();
        undo::restart(self.machine, &survivor, &self.versions, told, report)
    }

    /// The next run must finish the work, with each refresh that was due and had not begun.
    fn run_again(&self, disk: &Disk, found: &Listing, progress: Progress) -> Result<Vec<String>> {
        self.machine.boot(disk, None)?;
        let mut problems = play::run_again(self.machine, APPLY, &self.versions.after)?;
        let console = fs::read_to_string(self.machine.path(CONSOLE)).unwrap_or_default();
        for site::Subscription { change, refresh } in &self.site.subscriptions {
            let is_due =
                progress < Progress::Applied(*refresh) && self.history.has_step(found, *change);
            if is_due && !console.contains(&format!("run {refresh}\n")) {
                problems.push(format!("the refresh for step {change} is lost"));
            }
        }
        Ok(problems)
    }
}
