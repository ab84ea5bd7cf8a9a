//! What ccm does while the disk is recorded, and what must hold at each moment of that.
//!
//! The moments are known from the console: see [`Story::demand`].

use super::history::Progress;
use super::image::Event;
use super::record::CONSOLE;
use crate::powercut::cases::APPLY;
use crate::powercut::undo::Goal;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Story {
    /// A run without a journal.
    Run,
    /// A trial and `ccm confirm`.
    Trial,
    /// `ccm undo` of a run that was kept.
    Undo,
}

/// What must hold for the disk that a cut leaves.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Demand {
    pub progress: Progress,
    /// How the machine must end up after its restart.
    pub goal: Goal,
}

impl Story {
    pub const ALL: &[Self] = &[Self::Run, Self::Trial, Self::Undo];

    pub fn name(&self) -> &str {
        match self {
            Self::Run => "run",
            Self::Trial => "trial",
            Self::Undo => "undo",
        }
    }

    /// The shell script, which first writes to the console. `apply` is the call of ccm.
    pub fn script(self, apply: &str) -> String {
        let apply = format!("{apply} --no-read-env /etc/site.yaml");
        let commands = match self {
            Self::Run => apply,
            Self::Trial => format!("{apply} --confirm-within 1h\necho {CONFIRM}\nccm confirm"),
            Self::Undo => "ccm undo".to_owned(),
        };
        format!("exec >>{CONSOLE}\necho begin\n{commands}\n")
    }

    /// The command that must have run before the recording.
    pub fn earlier(self) -> Option<String> {
        (self == Self::Undo).then(|| format!("{APPLY} --undoable"))
    }

    /// What must hold after these events, if the site has this number of `steps`.
    pub fn demand(self, log: &[Event], steps: usize) -> Demand {
        let (progress, goal) = match self {
            Self::Run => (Progress::Applied(0), Goal::After),
            Self::Trial => (Progress::Applied(0), Goal::Before),
            Self::Undo => (Progress::UndoneTo(steps), Goal::Either),
        };
        let mut demand = Demand { progress, goal };
        for event in log {
            if let Event::Console(text) = event {
                self.advance(&mut demand, text.trim_end(), steps);
            }
        }
        demand
    }

    /// Follows a text of the console. A line about a single resource promises nothing.
    fn advance(self, demand: &mut Demand, text: &str, steps: usize) {
        let step_of = |verb| text.strip_prefix(verb)?.parse::<usize>().ok();
        let (run, undo) = (step_of("run "), step_of("undo "));
        match (self, run, undo) {
            (Self::Undo, _, Some(step)) => demand.progress = Progress::UndoneTo(step),
            // An undo repeats refreshes when all files are back.
            (Self::Undo, Some(_), _) => demand.progress = Progress::UndoneTo(0),
            (_, Some(step), _) => demand.progress = Progress::Applied(step),
            _ if text.contains(SUMMARY) => demand.progress = Progress::Applied(steps),
            _ if text == CONFIRM => demand.goal = Goal::Either,
            _ if text.contains(KEPT) => demand.goal = Goal::After,
            _ if text.contains(UNDONE) => {
                (demand.progress, demand.goal) = (Progress::UndoneTo(0), Goal::Before);
            }
            _ => {}
        }
    }

    /// The words in which ccm reports its results. A recording without them would demand too little.
    pub fn results(self) -> &'static [&'static str] {
        match self {
            Self::Run => &[SUMMARY],
            Self::Trial => &[SUMMARY, KEPT],
            Self::Undo => &[UNDONE],
        }
    }
}

/// The script's own word before `ccm confirm`.
const CONFIRM: &str = "confirm";
const SUMMARY: &str = "Manifest Run Summary";
const KEPT: &str = "Run 1 is kept.";
const UNDONE: &str = "Run 1 is undone.";
