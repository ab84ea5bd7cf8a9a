//! The commands, one file each.
//!
//! To add a command, write a file with a struct that derives `FromArgs` and `ArgsInfo`. Its doc
//! comment is the help text, and its fields are the flags. Give it a method
//! `run(self, &Console) -> Result<u8>`, and add a line each to [`Command`] and [`Ccm::run`]. Write
//! results to `console.out` and log entries with `console.user` and `console.diagnose`; return
//! errors.

pub(crate) mod agent;
mod apply;
mod bundle;
pub(crate) mod capture;
mod check;
pub(crate) mod confirm;
pub(crate) mod ensure;
mod facts;
pub(crate) mod hiera;
mod history;
pub(crate) mod mesh;
#[cfg(feature = "nats")]
mod registration;
mod session;
mod since;
mod status;
mod undo;

use argh::{ArgsInfo, FromArgs};
use ccm_core::{Result, need};
use ccm_platform::environment::{CCM_CLIENT_CERT, CCM_CLIENT_KEY};

use crate::console::logger::{Console, Level, Verbosity};
use crate::run;

/// Brings this machine to the state that a manifest describes.
#[derive(FromArgs, ArgsInfo)]
pub(crate) struct Ccm {
    /// as --info, and also log queries, such as reading a file or asking whether a service runs
    #[argh(switch)]
    debug: bool,
    /// log what is read, chosen, run and changed, on standard error
    #[argh(switch)]
    info: bool,
    #[argh(subcommand)]
    command: Command,
}

/// The commands in the order of the help: the usual ones first.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand)]
enum Command {
    Apply(apply::Apply),
    Check(check::Check),
    Ensure(ensure::Ensure),
    Facts(facts::Facts),
    Undo(undo::Undo),
    Confirm(confirm::Confirm),
    History(history::History),
    Status(status::Status),
    Capture(capture::Capture),
    Agent(agent::Agent),
    Bundle(bundle::Bundle),
    Hiera(hiera::Hiera),
    Mesh(mesh::Mesh),
    #[cfg(feature = "nats")]
    Registration(registration::Registration),
    Session(session::Session),
}

impl Command {
    /// Returns the directory given with `--root`.
    fn root(&self) -> Result<Option<&str>> {
        match self {
            Self::Apply(apply) => apply.root(),
            Self::Mesh(mesh) => mesh.root(),
            Self::Bundle(bundle) => Ok(bundle.root()),
            Self::Capture(capture) => Ok(capture.root.as_deref()),
            Self::Ensure(ensure) => Ok(ensure.root.as_deref()),
            Self::Facts(facts) => Ok(facts.root.as_deref()),
            Self::Status(status) => Ok(status.root.as_deref()),
            Self::History(history) => Ok(history.root.as_deref()),
            Self::Undo(undo) => Ok(undo.root.as_deref()),
            Self::Agent(_)
            | Self::Confirm(_)
            | Self::Check(_)
            | Self::Hiera(_)
            | Self::Session(_) => Ok(None),
            #[cfg(feature = "nats")]
            Self::Registration(_) => Ok(None),
        }
    }
}

impl Ccm {
    /// Returns the minimum levels for the user log and the diagnostic log.
    pub(crate) fn verbosity(&self) -> Verbosity {
        Verbosity::of(self.debug, self.info)
    }

    /// Runs the command and returns its exit code.
    ///
    /// # Errors
    /// If nothing could be run.
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        if let Some(directory) = self.command.root()?
            && let Some(code) = run::root::enter(directory, console)?
        {
            return Ok(code);
        }
        if !matches!(&self.command, Command::Agent(agent) if agent.is_worker()) {
            warn_of_half_identity(console);
        }
        match self.command {
            Command::Agent(agent) => {
                need!("agent");
                agent.run(console)
            }
            Command::Apply(apply) => apply.run(console),
            Command::Bundle(bundle) => {
                need!("bundle");
                bundle.run(console)
            }
            Command::Capture(capture) => {
                need!("capture");
                capture.run(console)
            }
            Command::Check(check) => {
                need!("check");
                check.run(console)
            }
            Command::Confirm(confirm) => confirm.run(console),
            Command::Ensure(ensure) => {
                need!("ensure");
                ensure.run(console)
            }
            Command::Facts(facts) => facts.run(console),
            Command::Hiera(hiera) => {
                need!("hiera");
                hiera.run(console)
            }
            Command::History(history) => history.run(console),
            Command::Mesh(mesh) => {
                need!("mesh");
                mesh.run(console)
            }
            #[cfg(feature = "nats")]
            Command::Registration(registration) => registration.run(console),
            Command::Session(session) => {
                need!("session");
                session.run(console)
            }
            Command::Status(status) => {
                need!("status");
                status.run(console)
            }
            Command::Undo(undo) => undo.run(console),
        }
    }
}

/// Warns of a client certificate without its key, or the reverse.
fn warn_of_half_identity(console: &Console) {
    if CCM_CLIENT_CERT.value().is_some() != CCM_CLIENT_KEY.value().is_some() {
        let text =
            "only one of CCM_CLIENT_CERT and CCM_CLIENT_KEY is set, so it is ignored: set both";
        console.diagnose(Level::Warn, text, &[]);
    }
}
