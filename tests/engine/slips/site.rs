//! A small site on a machine in memory, and what a run of it must do.
//!
//! Each run first writes `/first` and ends by writing `/last`, which shows how far it came.

use ccm_core::engine::check::Check;
use ccm_core::engine::{self, Event, Loaded, Note, Observer, Plan, Run, Session, Stage};
use ccm_core::host::Files;
use ccm_core::host::memory::Memory;
use ccm_core::span::Source;
use ccm_core::text::path;
use ccm_core::value::json;
use ccm_core::{Error, Result};

use crate::machine::machine;

#[derive(Clone)]
pub(crate) struct Site {
    resources: String,
    settings: String,
    sections: String,
    facts: String,
    files: Vec<(String, String)>,
    machine: fn(Memory) -> Memory,
}

/// A site with these resources: the lines of a YAML list, without indentation.
pub(crate) fn site(resources: &str) -> Site {
    Site {
        resources: resources.into(),
        settings: String::new(),
        sections: String::new(),
        facts: "{}".into(),
        files: Vec::new(),
        machine: |host| host,
    }
}

/// What a run has done and said.
pub(crate) struct Outcome {
    pub(crate) host: Memory,
    /// The errors before the first change.
    refusals: Vec<String>,
    /// The errors of resources.
    failures: Vec<String>,
    warnings: Vec<String>,
    has_refreshed: bool,
}

impl Observer for Outcome {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        self.has_refreshed |= event.outcome.refreshed;
        self.failures.extend(event.errors.iter().cloned());
    }

    fn note(&mut self, note: &Note<'_>) {
        match note {
            Note::Fault(warning) => self.warnings.push(warning.to_string()),
            Note::Warning { text, .. } => self.warnings.push((*text).into()),
            _ => {}
        }
    }
}

impl Outcome {
    /// The file must have this text.
    #[track_caller]
    pub(crate) fn has(self, path: &str, text: &str) -> Self {
        assert_eq!(self.text(path).as_deref(), Some(text), "{path}");
        self
    }

    /// The file must not exist.
    #[track_caller]
    pub(crate) fn lacks(self, path: &str) -> Self {
        assert_eq!(self.text(path), None, "{path}");
        self
    }

    /// A warning must have this text.
    #[track_caller]
    pub(crate) fn warned(self, text: &str) -> Self {
        assert!(says(&self.warnings, text), "{text}: {}", self.said());
        self
    }

    /// Whether a subscriber must have been refreshed.
    #[track_caller]
    pub(crate) fn refreshed(self, is_expected: bool) {
        assert_eq!(self.has_refreshed, is_expected, "{}", self.said());
    }

    fn text(&self, path: &str) -> Option<String> {
        let bytes = self.host.read(path, u64::MAX).ok()?;
        Some(String::from_utf8_lossy(&bytes).into())
    }

    fn said(&self) -> String {
        let (refusals, failures, warnings) = (&self.refusals, &self.failures, &self.warnings);
        format!("refusals: {refusals:#?}\nfailures: {failures:#?}\nwarnings: {warnings:#?}")
    }

    /// The run must have come to its end, with or without failures.
    #[track_caller]
    pub(crate) fn has_ended(self, has_failures: bool) -> Self {
        let is_right = self.refusals.is_empty() && self.failures.is_empty() != has_failures;
        assert!(is_right, "{}", self.said());
        self.has("/first", "x").has("/last", "x")
    }
}

impl Site {
    /// Adds top-level sections, such as `data`.
    pub(crate) fn with(mut self, sections: &str) -> Self {
        self.sections += &format!("{sections}\n");
        self
    }

    /// Adds a line to the section `ccm`.
    pub(crate) fn setting(mut self, line: &str) -> Self {
        self.settings += &format!("  {line}\n");
        self
    }

    pub(crate) fn allowing(self, name: &str) -> Self {
        self.setting(&format!("allow_warnings: [{name}]"))
    }

    pub(crate) fn strict(self) -> Self {
        self.setting("strict: true")
    }

    /// Adds a file to the site, or with an absolute path to the machine.
    pub(crate) fn file(mut self, path: &str, text: &str) -> Self {
        self.files.push((path::resolve("/site", path), text.into()));
        self
    }

    /// Sets the facts, as JSON.
    pub(crate) fn facts(mut self, facts: &str) -> Self {
        self.facts = facts.into();
        self
    }

    /// Prepares the machine, as with the answers of commands.
    pub(crate) fn on(mut self, machine: fn(Memory) -> Memory) -> Self {
        self.machine = machine;
        self
    }

    /// The run must stop before its first change, and say `text`. So must `ccm check`. Without
    /// the check before it, as in an agent, the run must still fail.
    #[track_caller]
    pub(crate) fn stops(&self, text: &str) -> Outcome {
        self.fails_the_check(text);
        self.stops_a_run(text)
    }

    /// As [`Site::stops`], for a slip that a build server may have.
    #[track_caller]
    pub(crate) fn stops_but_passes_the_check(&self, text: &str) -> Outcome {
        self.passes_the_check();
        self.stops_a_run(text)
    }

    #[track_caller]
    fn stops_a_run(&self, text: &str) -> Outcome {
        let outcome = self.run(true);
        assert!(says(&outcome.refusals, text), "{}", outcome.said());
        let unchecked = self.run(false);
        let has_failed = !unchecked.refusals.is_empty() || !unchecked.failures.is_empty();
        assert!(has_failed, "unchecked: {}", unchecked.said());
        outcome.lacks("/first")
    }

    /// A resource must fail with `text`, and the others must run.
    #[track_caller]
    pub(crate) fn fails(&self, text: &str) -> Outcome {
        let outcome = self.run(true).has_ended(true);
        assert!(says(&outcome.failures, text), "{}", outcome.said());
        outcome
    }

    /// The run must succeed, and warn with `text`.
    #[track_caller]
    pub(crate) fn warns(&self, text: &str) -> Outcome {
        let outcome = self.run(true).has_ended(false);
        assert!(says(&outcome.warnings, text), "{}", outcome.said());
        outcome
    }

    /// The run must succeed without a warning.
    #[track_caller]
    pub(crate) fn runs(&self) -> Outcome {
        let outcome = self.run(true).has_ended(false);
        assert!(outcome.warnings.is_empty(), "{}", outcome.said());
        outcome
    }

    /// Runs without the check before the run, as an agent does.
    pub(crate) fn run_unchecked(&self) -> Outcome {
        self.run(false)
    }

    #[track_caller]
    pub(crate) fn fails_the_check(&self, text: &str) {
        let mistakes = self.mistakes();
        assert!(says(&mistakes, text), "ccm check: {mistakes:#?}");
    }

    #[track_caller]
    pub(crate) fn passes_the_check(&self) {
        assert_eq!(self.mistakes(), [""; 0]);
    }

    fn mistakes(&self) -> Vec<String> {
        let (host, mut check) = (self.host(), Check::default());
        let load = |directory: &str, name: &str| load(&host, directory, name);
        let top = load("/site", "m.yaml").unwrap();
        check.add_machine(&top, Ok(self.settings()), false, (&host, &load));
        let mistakes = check.findings().filter(|finding| finding.is_mistake);
        mistakes.map(|finding| finding.error.to_string()).collect()
    }

    fn run(&self, is_checked: bool) -> Outcome {
        let mut outcome = Outcome {
            host: Memory::new(),
            refusals: Vec::new(),
            failures: Vec::new(),
            warnings: Vec::new(),
            has_refreshed: false,
        };
        let mut host = self.host();
        let refusals = self.apply(is_checked, &mut host, &mut outcome);
        outcome.refusals = refusals.iter().map(ToString::to_string).collect();
        Outcome { host, ..outcome }
    }

    /// Returns the errors before the first change.
    fn apply(&self, is_checked: bool, host: &mut Memory, outcome: &mut Outcome) -> Vec<Error> {
        let (files, run) = (self.host(), self.settings());
        let load = |directory: &str, name: &str| load(&files, directory, name);
        let (top, mut session) = (load("/site", "m.yaml").unwrap(), Session::memory(host));
        let plan = match Plan::read(&top, &run, host, &session) {
            Ok(plan) => plan,
            Err(error) => return vec![error],
        };
        for warning in &plan.warnings {
            outcome.note(&Note::Fault(warning));
        }
        let mut errors = Vec::new();
        if is_checked && plan.is_strict() {
            errors = Check::before_run(&top, Some(&plan), &run, host, &load);
        }
        let mut stage = Stage::new(host, &mut session, outcome);
        stage.load = &load;
        if is_checked {
            errors.extend(stage.check(&plan, &run));
        }
        if errors.is_empty() {
            engine::apply(&plan, &run, &mut stage);
        }
        errors
    }

    fn settings(&self) -> Run {
        Run::new("/site/m.yaml", json::parse(&self.facts).unwrap())
    }

    fn host(&self) -> Memory {
        let marker = |name| format!("- file: {{name: /{name}, content: x}}");
        let resources = [marker("first"), self.resources.clone(), marker("last")].join("\n");
        let resources: String = resources.lines().map(|it| format!("    {it}\n")).collect();
        let (sections, settings) = (&self.sections, &self.settings);
        let manifest = format!("{sections}ccm:\n{settings}  resources:\n{resources}");
        let mut host = (self.machine)(machine()).with_file("/site/m.yaml", &manifest);
        for (path, text) in &self.files {
            host.place_file(path, text);
        }
        host
    }
}

fn load(files: &Memory, directory: &str, name: &str) -> Result<Loaded> {
    let path = path::resolve(directory, name);
    let text = String::from_utf8(files.read(&path, u64::MAX)?).unwrap();
    Ok(Loaded {
        directory: path::parent(&path),
        ..Loaded::new(Source::new(path.as_str(), text))
    })
}

fn says(messages: &[String], text: &str) -> bool {
    messages.iter().any(|message| message.contains(text))
}
