//! The report for people: a line for each resource that has changed or failed, and a summary.
//!
//! ```text
//! changed  file#/etc/motd  mode 0644 → 0600
//! changed  file#/srv/www   updated 1 path
//!   wrote    /srv/www/index.html
//! changed  service#nginx   reloaded because file#/etc/motd changed
//! 3 changed, 5 unchanged in 120ms
//! ```
//!
//! Lines are printed as the run progresses, so the width of the name column is computed in advance
//! from the plan.

use ccm_core::engine::{Event, Health, Mode, Plan, Summary};
use ccm_core::resource::{Delta, Planned};
use ccm_core::text::path;
use ccm_core::value::{NameMap, NameSet};

use super::tense::{past, present};
use crate::console::logger::{Console, Level, shown};
use crate::console::problem;
use crate::console::screen::width;

/// Prints the report for one run.
pub(super) struct Table<'a> {
    console: &'a Console,
    mode: Mode,
    /// The column where the details begin; `None` for the single resource of `ccm ensure`.
    column: Option<usize>,
    /// The number of planned resources that have not started yet.
    waiting: u64,
    /// The number of "would change" resources. A real run has some if a child manifest is a dry
    /// run.
    foreseen: u64,
    /// The numbers of "may change" resources that the summary has counted as changed and as stable.
    uncertain: (u64, u64),
    /// The value of `foreseen` when each running resource began.
    foreseen_before: Vec<u64>,
    /// Whether a change of each resource is certain, by its name and its alias.
    certain: NameMap<bool>,
    /// The diff of the running resource, which is shown below its line.
    diff: String,
}

impl<'a> Table<'a> {
    pub(super) fn new(console: &'a Console) -> Self {
        Self {
            console,
            mode: Mode::default(),
            column: None,
            waiting: 0,
            foreseen: 0,
            uncertain: (0, 0),
            foreseen_before: Vec::new(),
            certain: NameMap::default(),
            diff: String::new(),
        }
    }

    /// Lays out the columns for a manifest. The name column takes at most half of the width left
    /// after the outcome column.
    pub(super) fn open(&mut self, plan: &Plan, mode: Mode) {
        let start = name_column(mode.noop);
        let widths = plan.resources.iter().map(|resource| {
            // Reserve room for the names in a child manifest, which are not known yet.
            let least = if resource.kind.name == "apply" { 32 } else { 0 };
            width(&resource.title()).max(least)
        });
        let half = (self.console.out.screen.columns.min(160) - start) / 2;
        self.column = Some(start + widths.max().unwrap_or(0).min(half) + GAP);
        self.mode = mode;
        self.expect(plan);
    }

    /// Adds the resources of `plan` to the count of resources that have not started.
    pub(super) fn expect(&mut self, plan: &Plan) {
        self.waiting += plan.resources.len() as u64;
    }

    /// Records that one of the waiting resources has started, or a retirement, which no plan lists.
    pub(super) fn begin(&mut self, resource: &Planned) {
        let is_listed = !resource.common.is_retirement;
        self.waiting = self.waiting.saturating_sub(is_listed.into());
        self.foreseen_before.push(self.foreseen);
    }

    /// Records that one of the waiting resources is not selected.
    pub(super) fn leave_out(&mut self) {
        self.waiting = self.waiting.saturating_sub(1);
    }

    pub(super) fn is_uncertain(&self) -> bool {
        self.mode.noop && self.foreseen == 0 && self.uncertain.0 > 0
    }

    /// The word for a resource. A role or a refresh only may change if all its causes only may.
    fn outcome(&mut self, event: &Event) -> (&'static str, u8) {
        let mut shown = outcome(event);
        let has_no_certain_child = self.foreseen_before.pop() == Some(self.foreseen);
        let is_uncertain = |cause: &String| self.certain.get(cause) == Some(&false);
        let has_uncertain_causes = match event.differences() {
            _ if event.kind.name == "apply" => has_no_certain_child,
            [only] => only
                .details()
                .because
                .as_ref()
                .is_some_and(|causes| !causes.is_empty() && causes.iter().all(is_uncertain)),
            _ => false,
        };
        if shown.0 == WOULD_CHANGE && has_uncertain_causes {
            shown = (MAY_CHANGE, YELLOW);
        }
        if event.noop && event.outcome.changed {
            for name in event.alias.iter().chain([&event.name]) {
                *self
                    .certain
                    .or_default(&format!("{}#{name}", event.kind.name)) |= shown.0 == WOULD_CHANGE;
            }
        }
        shown
    }

    pub(super) fn keep_diff(&mut self, text: &str) {
        self.diff = text.into();
    }

    /// Prints a resource's line, followed by its error excerpt and diff. Uneventful resources may
    /// be omitted.
    pub(super) fn event(&mut self, event: &Event) {
        let diff = std::mem::take(&mut self.diff);
        let (word, colour) = self.outcome(event);
        match (word, event.outcome.changed) {
            (WOULD_CHANGE, _) => self.foreseen += 1,
            (MAY_CHANGE, true) => self.uncertain.0 += 1,
            (MAY_CHANGE, false) => self.uncertain.1 += 1,
            _ => {}
        }
        if colour == GREY && self.column.is_some() && !self.console.shows(Level::Info) {
            return;
        }
        let screen = self.console.out.screen;
        let start = name_column(event.noop);
        let name = screen.plain(&event.title().replace('\n', "\\n"));
        let mut line = format!("{word:start$}{name}");
        let mut details = details(event);
        // Add the path, since the title has only the alias.
        if event.alias.is_some() && event.name.starts_with('/') && event.kind.name != "exec" {
            let colon = if details.is_empty() { "" } else { ": " };
            details = [&event.name.replace('\n', "\\n"), colon, &details].concat();
        }
        if !details.is_empty() {
            let gap = self.column.unwrap_or(0).saturating_sub(width(&line));
            line += &" ".repeat(gap.max(GAP));
            line += &details.replace('\n', &format!("\n{:1$}", "", start + GAP));
        }
        for (verb, path) in listed_paths(event) {
            line += &format!("\n  {verb:7}  {}", screen.plain(&path.replace('\n', "\\n")));
        }
        if let Some(site) = event.site.as_ref().filter(|_| !event.inherited) {
            line.push('\n');
            problem::snippet(&mut line, site, &self.console.private, Some(screen));
        }
        self.console
            .report_with_diff(&line, start + GAP, (colour, word.len()), &diff);
    }

    /// Reports that `fail_on_error` ends the child manifest `within`, or the whole run if `within`
    /// is `None`.
    pub(super) fn terminate(&self, within: Option<&str>) {
        let name = within.unwrap_or("The run");
        let text = format!("{name} ends here, because fail_on_error is set.");
        self.console.report(&text, GAP, (0, 0));
    }

    /// Prints the summary line, with the non-zero counts and the run's duration. Returns the counts.
    pub(super) fn summarise(
        &self,
        summary: &Summary,
        is_interrupted: bool,
        reboots: bool,
    ) -> String {
        let Mode {
            noop, health_only, ..
        } = self.mode;
        let changed = summary
            .changed
            .saturating_sub(self.foreseen + self.uncertain.0);
        let stable = summary.stable.saturating_sub(self.uncertain.1);
        let uncertain = self.uncertain.0 + self.uncertain.1;
        let passed = summary.checks[Health::Ok as usize];
        let counts = [
            (changed, "changed"),
            (self.foreseen, WOULD_CHANGE),
            (uncertain, MAY_CHANGE),
            (summary.failed, if noop { "would fail" } else { "failed" }),
            (summary.skipped, "skipped"),
            (if health_only { 0 } else { stable }, "unchanged"),
            (self.waiting, "not started"),
            (
                passed,
                if passed == 1 {
                    "check passed"
                } else {
                    "checks passed"
                },
            ),
        ];
        let mut parts = Vec::new();
        for (count, word) in counts {
            if count > 0 {
                parts.push(format!("{count} {word}"));
            }
        }
        if parts.is_empty() {
            parts.push("nothing to do".into());
        }
        let start = match (is_interrupted, noop) {
            (true, _) => "Interrupted:",
            (false, true) if self.foreseen + uncertain + summary.failed == 0 => {
                "Dry run: nothing would change,"
            }
            (false, true) => "Dry run:",
            (false, false) if summary.exit_code(false, None) != 0 => "Failed:",
            (false, false) if reboots => "Stopped for a reboot:",
            (false, false) => "Done:",
        };
        let colour = if summary.exit_code(false, None) != 0 || is_interrupted {
            RED
        } else {
            GREEN
        };
        let counts = parts.join(", ");
        let line = format!("{start} {counts} in {}", shown(summary.duration));
        self.console
            .report(&line, GAP, (colour, start.find(':').unwrap_or(0)));
        counts
    }
}

/// The column where the name of a resource begins.
fn name_column(noop: bool) -> usize {
    GAP + if noop { WOULD_CHANGE } else { "changed" }.len()
}

/// Returns the status word that starts a resource's line, and its colour. Grey lines are hidden by
/// default.
fn outcome(event: &Event) -> (&'static str, u8) {
    let outcome = event.outcome;
    match (outcome.failed, outcome.changed, event.noop) {
        (true, _, true) => ("would fail", RED),
        (true, _, false) => ("failed", RED),
        _ if !event.unmet.is_empty() => ("skipped", YELLOW),
        _ if outcome.skipped => ("skipped", GREY),
        _ if event.doubt().is_some() => (MAY_CHANGE, YELLOW),
        (false, true, true) => (WOULD_CHANGE, CYAN),
        (false, true, false) => ("changed", GREEN),
        (false, false, _) => ("ok", GREY),
    }
}

/// The verb and the path of each change inside a directory. A new directory stands for all that is
/// in it.
fn listed_paths(event: &Event) -> Vec<(String, &str)> {
    let (own, paths) = event.differences_and_paths();
    if own
        .iter()
        .any(|delta| delta.action == "create" || delta.what == "type")
    {
        return Vec::new();
    }
    let (mut listed, mut created) = (Vec::new(), NameSet::default());
    for Delta { action, what, .. } in paths {
        if *action == "create" {
            created.add(what);
        }
        if !created.contains(&path::parent(what)) {
            listed.push((
                if event.noop {
                    (*action).into()
                } else {
                    past(action)
                },
                &**what,
            ));
        }
    }
    listed
}

/// The text after a resource's name: its differences and errors.
fn details(event: &Event) -> String {
    let (differences, _) = event.differences_and_paths();
    let listed = differences.iter().take(LISTED);
    let mut parts: Vec<String> = listed.map(|delta| phrase(delta, event.noop)).collect();
    if differences.len() > LISTED {
        parts.push(format!("and {} more", differences.len() - LISTED));
    }
    // After "failed", a role's "4 of 10 resources" would read as the number of failures.
    if let (true, [count]) = (
        event.outcome.failed && event.kind.name == "apply" && !event.noop,
        &mut *parts,
    ) {
        *count += " changed";
    }
    // Append the "once …" or "if …" clause of the dry-run message. Also use the rest of the message
    // if there are no differences to list, as when an earlier resource has yet to create the
    // object.
    if let Some(would) = &event.would {
        let start = [", once ", ", if "]
            .iter()
            .filter_map(|it| would.find(it))
            .min();
        let (change, condition) = would.split_at(start.unwrap_or(would.len()));
        // Omit "Would have changed", which the first word of the line already says.
        if parts.is_empty() && change != "Would have changed" {
            parts.extend(change.split(", ").map(present));
        }
        parts.extend(condition.strip_prefix(", ").map(Into::into));
    }
    for reference in &event.unmet {
        parts.push(format!("requires {}", reference.as_str()));
    }
    if event.outcome.skipped && event.unmet.is_empty() {
        parts.push("by its control".into());
    }
    let mut text = parts.join(", ").replace('\n', "\\n");
    if let Some(doubt) = event.doubt() {
        text.extend([if text.is_empty() { "" } else { "; " }, doubt]);
    }
    for error in &event.errors {
        text.push_str(if text.is_empty() { "" } else { "; " });
        // Remove the position from the message, since the excerpt below shows it.
        let place = event.site.as_ref().map(|site| format!(" ({site})"));
        let error = place.map_or(error.clone(), |place| error.replacen(&place, "", 1));
        text += &error
            .replace("; stderr: ", "\nstderr: ")
            .replace("; log: ", "\nlog: ")
            .replace("; stdout: ", "\nstdout: ");
    }
    for checked in &event.health {
        if checked.status != Health::Ok && !text.contains(&checked.output) {
            let output: String = checked.output.chars().take(300).collect();
            text += &format!("\n{}: {output}", checked.name);
        }
    }
    if event.is_retirement() {
        let start = match event.outcome {
            outcome if outcome.failed || outcome.skipped => "not retired: ",
            outcome if !outcome.changed => "retired already",
            _ if event.noop => "retire: ",
            _ => "retired: ",
        };
        text.insert_str(0, start);
    }
    text
}

/// One difference in words: `mode 0644 → 0600`, `upgraded 1.2 → 1.3`, `reloaded because …`.
fn phrase(delta: &Delta, noop: bool) -> String {
    let verb = match delta.action {
        "change" => String::new(),
        verb if noop => verb.into(),
        verb => past(verb),
    };
    let mut words = vec![&*verb, &delta.what];
    for (at, value) in [&delta.details().from, &delta.details().to]
        .into_iter()
        .flatten()
        .enumerate()
    {
        words.push(if at > 0 { "→" } else { "" });
        words.push(if value.is_empty() { "(none)" } else { value });
    }
    let changed = if noop { WOULD_CHANGE } else { "changed" };
    let reason = match delta.details().because.as_deref() {
        None => String::new(),
        Some([]) => "because of a change in an earlier run".into(),
        Some([one]) => format!("because {one} {changed}"),
        Some([one, more @ ..]) => format!("because {one} and {} more {changed}", more.len()),
    };
    words.push(&reason);
    words.retain(|word| !word.is_empty());
    words.join(" ")
}

const WOULD_CHANGE: &str = "would change";
const MAY_CHANGE: &str = "may change";
/// The number of spaces between two columns.
const GAP: usize = 2;
/// The maximum number of differences shown per resource. The event contains all of them.
const LISTED: usize = 6;

const RED: u8 = 31;
const GREEN: u8 = 32;
const YELLOW: u8 = 33;
const CYAN: u8 = 36;
const GREY: u8 = 90;
