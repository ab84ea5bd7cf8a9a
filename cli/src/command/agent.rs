//! `ccm agent`: a daemon that keeps this machine in its desired state.

use argh::{ArgsInfo, FromArgs};
use ccm_core::{Error, Result};
use ccm_platform::{environment, trusted};

use crate::agent::{self, Settings};
use crate::console::logger::{Console, Verbosity};
use crate::console::problem;

/// Applies manifests at an interval and when they change, and repairs what health checks find.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "agent")]
#[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub(crate) struct Agent {
    /// the configuration (default: /etc/choria/ccm/agent.yaml)
    #[argh(option, arg_name = "FILE")]
    config: Option<String>,
    /// check the configuration, and during a trial also the cached manifests, and end
    #[argh(switch)]
    check: bool,
    /// the NATS context (NATS_CONTEXT, nats_context in the configuration, or CCM)
    #[argh(option, arg_name = "NAME")]
    context: Option<String>,
    /// with `status` and `run`: print JSON
    #[argh(switch)]
    json: bool,
    /// with `status`: end with 4 unless all manifests are good
    #[argh(switch)]
    exit_code: bool,
    /// with `run`: give revisions that were undone another trial
    #[argh(switch)]
    retry: bool,
    /// status: show what the running agent does; run: apply everything now; pause REASON: apply
    /// nothing until resume
    #[argh(positional)]
    action: Vec<String>,
}

/// The words that can follow `ccm agent`.
pub(crate) const ACTIONS: [&str; 4] = ["status", "run", "pause", "resume"];

/// The configuration that is used if none is named.
const CONFIG: &str = "/etc/choria/ccm/agent.yaml";

impl Agent {
    /// Whether an agent has started this process: see [`crate::agent`].
    pub(crate) fn is_worker(&self) -> bool {
        self.action == ["work"]
    }

    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let mut words = self.action.iter().map(String::as_str);
        let action = words.next();
        if self.is_worker() {
            return agent::work(console);
        }
        if let Some(other) = action.filter(|action| !ACTIONS.contains(action)) {
            return Err(Error::invalid(format!(
                "unknown action {other}: the actions are status, run, pause and resume. Without \
                 one, the agent starts, and applies the manifests of its configuration"
            )));
        }
        if let Some(word) = self.action.get(1).filter(|_| action != Some("pause")) {
            return Err(Error::invalid(format!("unexpected argument {word:?}")));
        }
        let file = self.config.as_deref().unwrap_or(CONFIG);
        if self.config.is_none()
            && let Some(text) = trusted::misnamed(CONFIG)
        {
            problem::warn(console, &Error::invalid(text));
        }
        let context = self.context.or_else(|| environment::NATS_CONTEXT.value());
        // Only --debug and --info change the log level.
        let asked = console.verbosity.diagnostic;
        let level = (asked != Verbosity::default().diagnostic).then_some(asked);
        let settings = Settings::load(file, context, level)?;
        settings.allow_remount();
        match action {
            None if self.check => agent::check(&settings, console),
            None => agent::run(settings, console),
            Some("status") => agent::status(&settings, self.json, self.exit_code, console),
            Some("run") => agent::run_now(&settings, self.retry, self.json, console),
            Some("pause") => agent::pause(settings, &words.collect::<Vec<_>>().join(" "), console),
            // Of the actions, only `resume` is left.
            Some(_) => agent::resume(settings, console),
        }
    }
}
