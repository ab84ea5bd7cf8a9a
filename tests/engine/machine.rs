//! A run of a manifest on a machine in memory, and what was told of it.

use std::cell::RefCell;
use std::collections::BTreeMap;

use ccm_core::engine::{
    self, Event, Loaded, Mode, Note, Observer, Plan, Run, Session, Stage, Tally,
};
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::span::Source;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};

/// Commands that most cases need.
pub(crate) fn machine() -> Memory {
    Memory::new()
        .with_command("/bin/true", Reply::exits(0))
        .with_command("/bin/false", Reply::exits(1))
        .with_command("/bin/reload", Reply::exits(0))
}

/// What a run came to: a word a resource, in order, and everything else that was told.
#[derive(Default)]
pub(crate) struct Told {
    pub(crate) lines: Vec<String>,
    pub(crate) notes: Vec<String>,
}

impl Observer for Told {
    fn event(&mut self, event: &Event, within: Option<&str>) {
        let outcome = event.outcome;
        let word = match () {
            () if outcome.failed => "failed",
            () if !event.unmet.is_empty() => "unmet",
            () if outcome.skipped => "skipped",
            () if outcome.refreshed => "refreshed",
            () if outcome.changed => "changed",
            () => "stable",
        };
        let within = within.map(|name| format!("{name}: ")).unwrap_or_default();
        self.lines.push(format!("{within}{} {word}", event.title()));
        self.notes.extend(event.errors.iter().cloned());
    }

    fn note(&mut self, note: &Note<'_>) {
        self.notes.push(format!("{note:?}"));
    }
}

/// The manifests of a case: `m.yaml` is run, the others are what an `apply` may name.
#[derive(Default)]
pub(crate) struct Case {
    files: BTreeMap<String, String>,
    /// The subjects of the registrations that were published.
    pub(crate) registered: RefCell<Vec<String>>,
}

impl Case {
    pub(crate) fn new(files: &[(&str, &str)]) -> Self {
        Self {
            files: files
                .iter()
                .map(|(name, text)| ((*name).into(), (*text).into()))
                .collect(),
            ..Self::default()
        }
    }

    pub(crate) fn load(&self, name: &str) -> Result<Loaded> {
        let text = self
            .files
            .get(name)
            .ok_or_else(|| Error::invalid(format!("{name} does not exist")))?;
        Ok(Loaded {
            directory: name.rsplit_once('/').unwrap_or_default().0.into(),
            ..Loaded::new(Source::new(name, text.as_str()))
        })
    }

    /// Reads, plans and applies `m.yaml`.
    pub(crate) fn run(&self, mode: Mode, host: &mut Memory) -> Result<(Tally, Told)> {
        let mut session = Session::memory(host);
        self.run_in(&mut session, mode, host)
    }

    /// The same, with an observer of one's own.
    pub(crate) fn watched(
        &self,
        observer: &mut dyn Observer,
        mode: Mode,
        host: &mut Memory,
    ) -> Result<Tally> {
        let mut session = Session::memory(host);
        self.carry_out(&mut session, observer, mode, host)
    }

    /// The same in a session that may have a past.
    pub(crate) fn run_in(
        &self,
        session: &mut Session,
        mode: Mode,
        host: &mut Memory,
    ) -> Result<(Tally, Told)> {
        let mut told = Told::default();
        let tally = self.carry_out(session, &mut told, mode, host)?;
        Ok((tally, told))
    }

    /// A real run without the check before it, as the agent's.
    pub(crate) fn run_unchecked(&self, session: &mut Session, host: &mut Memory) -> Told {
        let (plan, run) = self.plan(session, Mode::default(), host).unwrap();
        let (mut told, load) = (Told::default(), |_: &str, name: &str| self.load(name));
        let mut stage = Stage {
            load: &load,
            ..Stage::new(host, session, &mut told)
        };
        engine::apply(&plan, &run, &mut stage);
        told
    }

    /// Reads and plans `m.yaml`.
    pub(crate) fn plan(&self, session: &Session, mode: Mode, host: &Memory) -> Result<(Plan, Run)> {
        let run = Run {
            mode,
            ..Run::new("m.yaml", Value::Map(Map::new()))
        };
        let plan = Plan::read(&self.load("m.yaml")?, &run, host, session)?;
        Ok((plan, run))
    }

    fn carry_out(
        &self,
        session: &mut Session,
        observer: &mut dyn Observer,
        mode: Mode,
        host: &mut Memory,
    ) -> Result<Tally> {
        let (plan, run) = self.plan(session, mode, host)?;
        for warning in &plan.warnings {
            observer.note(&Note::Fault(warning));
        }
        let load = |_: &str, name: &str| self.load(name);
        let mut stage = Stage {
            load: &load,
            register: &|entry| {
                self.registered.borrow_mut().push(entry.subject());
                Ok(())
            },
            ..Stage::new(host, session, observer)
        };
        if !mode.health_only
            && let Some(error) = stage.check(&plan, &run).into_iter().next()
        {
            return Err(error);
        }
        Ok(engine::apply(&plan, &run, &mut stage))
    }
}

/// Lets a machine run, with a kernel that can swap to `/swap` and `/dev/sdb`.
pub(crate) fn with_kernel_swap(host: Memory) -> Memory {
    let lists = |row: String| {
        let list = format!("Filename Type Size Used Priority\n{row}");
        Reply::exits(0).doing(move |host| host.place_file("/proc/swaps", &list))
    };
    let mut host = host
        .with_file("/proc/self/mounts", "")
        .with_file("/proc/swaps", "Filename Type Size Used Priority\n")
        .with_command("/sbin/swapoff *", lists(String::new()));
    for path in ["/swap", "/dev/sdb"] {
        for (flag, priority) in [("", -2), ("-p 3 ", 3), ("-p 5 ", 5)] {
            let row = format!("{path} file 60 0 {priority}\n");
            host = host.with_command(&format!("/sbin/swapon {flag}{path}"), lists(row));
        }
    }
    host
}
