//! Shows a run in the format that was chosen. The log has one line for each resource. Scripts read
//! it, so its words and their order are those of the reference. [`super::table`] has the report for
//! people.

use ccm_core::engine::{Event, Mode, Note, Observer, Outcome, Plan, Summary, Tally};
use ccm_core::hiera::UsedLevel;
use ccm_core::resource::{Planned, Ready};
use ccm_core::value::json::{self, JsonStyle};

use super::table::Table;
use crate::console::activity::Work;
use crate::console::logger::{Console, Format, Level, Line, shown};
use crate::console::problem;

/// Shows a run on a console.
pub(crate) struct Reporter<'a> {
    console: &'a Console,
    /// For each resource that has begun, how many resources of its child manifest were stable.
    stable: Vec<u64>,
    table: Table<'a>,
    /// The first resources that failed, each with its reason.
    pub(crate) failures: Vec<String>,
}

impl<'a> Reporter<'a> {
    pub(crate) fn new(console: &'a Console) -> Self {
        Self {
            console,
            stable: Vec::new(),
            table: Table::new(console),
            failures: Vec::new(),
        }
    }

    /// Starts the output for a manifest, and prints its `pre_message`.
    pub(crate) fn open(&mut self, name: &str, plan: &Plan, mode: Mode) {
        let format = self.console.format();
        if let Some(message) = &plan.pre_message {
            let gap = if format == Format::Log { "\n" } else { "" };
            self.console.remark(&format!("{gap}{message}\n"));
        }
        match format {
            Format::Report => self.table.open(plan, mode),
            Format::Log => announce(self.console, name, plan, mode.health_only),
            Format::Json => {}
        }
    }

    /// Shows the summary of a run.
    pub(crate) fn summarise(&self, summary: &Summary, is_interrupted: bool, reboots: bool) {
        match self.console.format() {
            Format::Report => {
                let counts = self.table.summarise(summary, is_interrupted, reboots);
                if self.failures.is_empty() {
                    self.console.out.send_summary(&counts);
                }
            }
            Format::Log => self
                .console
                .out
                .text(&format!("\n{}", summary.run_report())),
            Format::Json => {
                let summary = json::to_string(summary, JsonStyle::COMPACT);
                self.json(summary.map(|summary| format!("{{\"summary\":{summary}}}")));
            }
        }
    }

    /// Whether the report has changes, but only those that a dry run is not sure of.
    pub(crate) fn is_uncertain(&self) -> bool {
        self.table.is_uncertain()
    }

    /// Writes a line of JSON. The control characters that JSON allows are escaped too.
    fn json(&self, written: ccm_core::Result<String>) {
        let text = match written {
            Ok(text) => text,
            Err(error) => return problem::warn(self.console, &error),
        };
        let mut line = String::with_capacity(text.len() + 1);
        // Most lines are printable ASCII, which is much quicker to test by bytes.
        let plain = text.bytes().position(|byte| !matches!(byte, b' '..=b'~'));
        let (start, rest) = text.split_at(plain.unwrap_or(text.len()));
        line += start;
        for letter in rest.chars() {
            if letter.is_control() {
                line += &format!("\\u{:04x}", u32::from(letter));
            } else {
                line.push(letter);
            }
        }
        self.console.out.text(&(line + "\n"));
        self.console.out.flush();
    }

    /// Records a failure that belongs to no resource.
    pub(crate) fn add_failure(&mut self, failure: Option<String>) {
        if let Some(failure) = failure {
            if self.failures.is_empty() {
                self.console.out.send_summary(&failure);
            }
            self.failures.insert(0, failure);
        }
    }

    /// Records that the most recently started resource has finished.
    pub(crate) fn end(&mut self, event: &Event) {
        super::fleet::note_failure(&mut self.failures, event);
        if let (true, [first]) = (event.outcome.failed, &*self.failures) {
            self.console.out.send_summary(first);
        }
        self.console.activity.end();
        self.stable.pop();
        if let Some(stable) = self.stable.last_mut() {
            *stable += u64::from(event.outcome == Outcome::default());
        }
    }
}

impl Observer for Reporter<'_> {
    fn begin(&mut self, resource: &Planned) {
        self.stable.push(0);
        self.table.begin(resource);
        self.console
            .activity
            .begin(Work::Resource(resource.clone()));
        self.console.diagnose(Level::Debug, "begins", &[]);
    }

    fn left_out(&mut self) {
        self.table.leave_out();
    }

    fn at_work(&mut self, resource: &Planned) {
        let activity = &self.console.activity;
        activity.end();
        activity.begin(Work::Resource(resource.clone()));
    }

    fn provider(&mut self, resource: &Ready, provider: &'static str) {
        if self.console.shows(Level::Info) {
            let why = why(resource, provider);
            let pairs = [("provider", provider.to_owned()), ("because", why)];
            self.console
                .diagnose(Level::Info, "provider chosen", &pairs);
        }
    }

    fn event(&mut self, event: &Event, within: Option<&str>) {
        self.end(event);
        if event.health_only
            && event.health.is_empty()
            && !event.outcome.failed
            && event.unmet.is_empty()
        {
            return;
        }
        // Warn separately that the resource may change. The log line and the event must still say
        // `stable`, since scripts depend on that.
        if let Some(doubt) = event.doubt().filter(|_| !event.outcome.changed)
            && self.console.format() != Format::Report
        {
            let text = format!("{} may change: {doubt}", event.title());
            self.console.diagnose(Level::Warn, &text, &[]);
        }
        match self.console.format() {
            Format::Report => return self.table.event(event),
            Format::Json => return self.json(json::to_string(event, JsonStyle::COMPACT)),
            Format::Log => {}
        }
        let (level, word) = word(event);
        let mut line = self.console.line(level, &event.title());
        line.word(word);
        describe(&mut line, event, within);
        line.write();
        // Only a terminal gets the excerpt. Scripts find the position in the log line itself.
        if let Some(site) = event
            .site
            .as_ref()
            .filter(|_| self.console.out.is_terminal())
        {
            let mut excerpt = String::new();
            problem::snippet(
                &mut excerpt,
                site,
                &self.console.private,
                Some(self.console.out.screen),
            );
            self.console.out.text(&excerpt);
        }
    }

    fn wants_status(&self) -> bool {
        self.console.format() == Format::Json
    }

    fn note(&mut self, note: &Note<'_>) {
        let is_log = self.console.format() == Format::Log;
        let is_report = self.console.format() == Format::Report;
        match note {
            // The other formats omit these notes, since the resource's event already shows the
            // outcome.
            Note::CheckFailed { .. } | Note::Child { .. } if !is_log => {}
            Note::Diff(text) if is_report => self
                .table
                .keep_diff(&self.console.private.hide_in_diff(text)),
            Note::Terminating { within } if is_report => self.table.terminate(*within),
            Note::CheckFailed {
                kind,
                name,
                check,
                checked,
            } => {
                let mut pairs = vec![
                    ("type", (*kind).into()),
                    ("name", (*name).into()),
                    ("format", check.format().into()),
                    ("check", check.name.to_string()),
                    ("try", checked.tries.to_string()),
                    ("sleep", shown(check.try_sleep)),
                    ("status", checked.status.name().into()),
                ];
                if !checked.output.is_empty() {
                    let output = self.console.private.hide(&checked.output);
                    let start = output.chars().take(300);
                    pairs.push(("output", start.collect()));
                }
                self.console
                    .user(Level::Warn, "Health check failed", &pairs);
            }
            Note::Diff(text) => self.console.diff(&self.console.private.hide_in_diff(text)),
            Note::Terminating { within } => {
                let within = within.map(|name| ("manifest", name.to_owned()));
                self.console.user(
                    Level::Warn,
                    "Terminating manifest execution due to failed resource",
                    within.as_slice(),
                );
            }
            Note::Planned {
                name,
                plan,
                health_only,
            } => {
                describe_plan(self.console, name, plan);
                self.table.expect(plan);
                if is_log {
                    announce(self.console, name, plan, *health_only);
                }
            }
            Note::Child { name, tally } => self.child(name, tally),
            Note::Warning { text, .. } => {
                self.console
                    .diagnose(Level::Warn, &self.console.private.hide(text), &[])
            }
            Note::Fault(error) => problem::warn(self.console, error),
        }
    }
}

impl Reporter<'_> {
    fn child(&self, name: &str, tally: &Tally) {
        let (level, text) = match tally {
            Tally { failed: 1.., .. } => (Level::Error, "Child manifest had failures"),
            Tally { changed: 1.., .. } => (Level::Warn, "Child manifest had changes"),
            _ => (Level::Info, "Child manifest completed"),
        };
        // For scripts, stable resources count as skipped, as in the reference.
        let stable = self
            .stable
            .last()
            .filter(|_| self.console.out.is_terminal());
        let stable = stable.copied().unwrap_or(0);
        let mut pairs = vec![
            ("manifest", name.into()),
            ("resources", tally.resources.to_string()),
            ("changed", tally.changed.to_string()),
            ("failed", tally.failed.to_string()),
            ("skipped", tally.rest().saturating_sub(stable).to_string()),
        ];
        pairs.extend((stable > 0).then(|| ("stable", stable.to_string())));
        self.console.user(level, text, &pairs);
    }
}

/// Logs that the resources of a manifest run now.
fn announce(console: &Console, name: &str, plan: &Plan, health_only: bool) {
    let manifest = ("manifest", name.to_owned());
    let resources = ("resources", plan.resources.len().to_string());
    if health_only {
        let pairs = [("healthcheck", "true".to_owned()), manifest, resources];
        console.user(Level::Info, "Executing manifest health checks", &pairs);
    } else {
        console.user(Level::Info, "Executing manifest", &[manifest, resources]);
    }
}

/// Returns the log level and status word for an event. The first matching outcome wins.
pub(crate) fn word(event: &Event) -> (Level, &'static str) {
    let Outcome {
        changed,
        refreshed,
        failed,
        skipped,
    } = event.outcome;
    if failed {
        (Level::Error, "failed")
    } else if !event.unmet.is_empty() {
        (Level::Error, "skipped due to unmet requirement")
    } else if skipped {
        (Level::Warn, "skipped")
    } else if refreshed {
        (Level::Warn, "refreshed")
    } else if changed {
        (Level::Warn, "changed")
    } else {
        (Level::Info, "stable")
    }
}

/// The maximum number of changed paths of a directory that its line names.
const LOGGED_PATHS: usize = 20;

fn describe(line: &mut Line<'_>, event: &Event, within: Option<&str>) {
    if let Some(name) = within {
        line.pair("manifest", name);
    }
    if event.health_only {
        line.pair("healthcheck", "true");
    }
    if event.is_retirement() {
        line.pair("retired", "true");
    }
    line.pair("ensure", &event.requested);
    match event.duration.as_millis() {
        // The fast path for most resources, which needs no allocation.
        0 => line.pair("runtime", "0s"),
        _ => line.pair("runtime", &shown(event.duration)),
    }
    line.pair("provider", event.provider);
    match &event.would {
        // Improve the wording only on a terminal. Scripts expect the reference's text.
        Some(would) if line.is_for_people() => line.pair(
            "noop",
            &would.replace("installed version present", "installed"),
        ),
        Some(would) => line.pair("noop", would),
        None if event.noop => line.pair("noop", "true"),
        None => {}
    }
    let (_, paths) = event.differences_and_paths();
    if !paths.is_empty() {
        let first = Vec::from_iter(paths.iter().take(LOGGED_PATHS).map(|delta| &*delta.what));
        let more = match paths.len() - first.len() {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        line.pair("paths", &(first.join(", ") + &more));
    }
    if !event.errors.is_empty() {
        line.pair("errors", &event.errors.join(", "));
    }
    for reference in &event.unmet {
        line.pair("unmet", reference.as_str());
    }
}

/// Why a provider was chosen for a resource.
fn why(resource: &Ready, provider: &str) -> String {
    if resource.common.provider.is_some() {
        return "the manifest names it".into();
    }
    let providers = (resource.kind.providers)();
    let needs = providers.iter().find(|info| info.name == provider);
    match needs.map(|info| info.needs) {
        None | Some([]) => "it works everywhere".into(),
        Some(programs) => format!("this machine has {}", programs.join(", ")),
    }
}

/// Logs the manifest's name, its number of resources, and the hierarchy levels that supplied its
/// data.
pub(crate) fn describe_plan(console: &Console, name: &str, plan: &Plan) {
    let pairs = [
        ("manifest", name.to_owned()),
        ("resources", plan.resources.len().to_string()),
    ];
    console.diagnose(Level::Info, "manifest read", &pairs);
    describe_levels(console, &plan.levels);
}

/// Logs which levels of a hierarchy have data for this machine.
pub(crate) fn describe_levels(console: &Console, levels: &[UsedLevel]) {
    for level in levels {
        let keys: Vec<&str> = level.keys.iter().map(|key| &**key).collect();
        let pairs = [("level", level.name.clone()), ("keys", keys.join(", "))];
        console.diagnose(Level::Info, "data of a hierarchy level used", &pairs);
    }
}
