//! The log of a run: one line for each resource. Scripts read it, so its words and their order are
//! those of the reference.

use ccm_core::engine::{Event, Note, Observer, Outcome, Plan, Tally};
use ccm_core::hiera::UsedLevel;
use ccm_core::resource::{Planned, Ready};

use crate::console::activity::Work;
use crate::console::logger::{Console, Level, Line, shown};
use crate::console::problem;

/// Shows a run on a console.
pub(crate) struct Reporter<'a> {
    console: &'a Console,
    /// For each resource that has begun, how many resources of its child manifest were stable.
    stable: Vec<u64>,
}

impl<'a> Reporter<'a> {
    pub(crate) fn new(console: &'a Console) -> Self {
        Self {
            console,
            stable: Vec::new(),
        }
    }

    /// Ends the resource that has begun last.
    pub(crate) fn end(&mut self, event: &Event) {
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
        self.console
            .activity
            .begin(Work::Resource(resource.clone()));
        self.console.diagnose(Level::Debug, "begins", &[]);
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
        let (level, word) = word(event);
        let line = self
            .console
            .line(level, &event.title())
            .text(" ")
            .text(word);
        describe(line, event, within).write();
        // Scripts that read the output find the position in the line itself.
        if let Some(site) = event
            .site
            .as_ref()
            .filter(|_| self.console.out.is_terminal())
        {
            let mut excerpt = String::new();
            problem::snippet(&mut excerpt, site);
            self.console.out.text(&excerpt);
        }
    }

    fn note(&mut self, note: &Note<'_>) {
        match note {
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
            Note::Diff(text) => self.console.diff(text),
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
                announce(self.console, name, plan, *health_only);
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
pub(crate) fn announce(console: &Console, name: &str, plan: &Plan, health_only: bool) {
    let manifest = ("manifest", name.to_owned());
    let resources = ("resources", plan.resources.len().to_string());
    if health_only {
        let pairs = [("healthcheck", "true".to_owned()), manifest, resources];
        console.user(Level::Info, "Executing manifest health checks", &pairs);
    } else {
        console.user(Level::Info, "Executing manifest", &[manifest, resources]);
    }
}

/// The level and the word of an outcome; the first that fits.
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

fn describe<'a>(line: Line<'a>, event: &Event, within: Option<&str>) -> Line<'a> {
    let mut line = match within {
        Some(name) => line.pair("manifest", name),
        None => line,
    };
    if event.health_only {
        line = line.pair("healthcheck", "true");
    }
    line = line
        .pair("ensure", &event.requested)
        .pair("runtime", &shown(event.duration))
        .pair("provider", event.provider);
    line = match &event.would {
        // Scripts get the words of the reference.
        Some(would) if line.is_for_people() => line.pair(
            "noop",
            &would.replace("installed version present", "installed"),
        ),
        Some(would) => line.pair("noop", would),
        None if event.noop => line.pair("noop", "true"),
        None => line,
    };
    if !event.errors.is_empty() {
        line = line.pair("errors", &event.errors.join(", "));
    }
    for reference in &event.unmet {
        line = line.pair("unmet", reference.as_str());
    }
    line
}

/// Why a provider acts for a resource.
fn why(resource: &Ready, provider: &str) -> String {
    if resource.common.provider.is_some() {
        return "the manifest names it".into();
    }
    let offers = (resource.kind.offers)();
    let needs = offers.iter().find(|offer| offer.name == provider);
    match needs.map(|offer| offer.needs) {
        None | Some([]) => "it works everywhere".into(),
        Some(programs) => format!("this machine has {}", programs.join(", ")),
    }
}

/// Logs where the data of a manifest came from.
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
