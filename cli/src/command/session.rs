//! `ccm session`: manages directories that record the events of several `ccm ensure` calls.

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::{Session as Events, Summary};
use ccm_core::host::{Attributes, Clock, Files};
use ccm_core::text::shell;
use ccm_core::text::{hex, path};
use ccm_core::{Error, Result};
use ccm_platform::{Linux, environment};

use crate::console::logger::Console;
use crate::console::problem;
use crate::exit;
use crate::run::environment::absolute;

/// Keeps a record of several `ccm ensure` calls.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "session")]
pub(crate) struct Session {
    #[argh(subcommand)]
    command: Command,
}

#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand)]
enum Command {
    New(New),
    Report(Report),
}

/// Creates a session directory and prints the command that selects it.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "new")]
struct New {
    /// the directory to create (default: a new one below TMPDIR)
    #[argh(option, arg_name = "DIR")]
    directory: Option<String>,
}

/// Prints a summary of a session.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "report")]
struct Report {
    /// the session directory (CCM_SESSION_STORE)
    #[argh(option, arg_name = "DIR")]
    session: Option<String>,
    /// then remove it, if it is below the directory for temporary files
    #[argh(switch)]
    remove: bool,
}

impl Session {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        match self.command {
            Command::New(new) => new.run(console)?,
            Command::Report(report) => report.run(console)?,
        }
        Ok(exit::SUCCESS)
    }
}

impl New {
    fn run(self, console: &Console) -> Result<()> {
        let mut host = Linux::new();
        let directory = match self.directory {
            Some(directory) if directory.is_empty() => {
                return Err(Error::invalid("--directory must name a directory"));
            }
            Some(directory) => directory,
            None => path::join(&[&temporary(), &random_name(&host)]),
        };
        if host.stat(&directory)?.is_some() {
            return Err(Error::invalid(format!("{directory} exists already")));
        }
        let private = Attributes::of_mode(0o700);
        host.make_directory(&directory, &private)?;
        let directory = shell::word(&directory);
        console
            .out
            .text(&format!("export CCM_SESSION_STORE={directory}\n"));
        Ok(())
    }
}

fn random_name(host: &Linux) -> String {
    format!("ccm-session-{}", hex(&host.random()[..6]))
}

impl Report {
    fn run(self, console: &Console) -> Result<()> {
        let directory = self
            .session
            .or_else(|| environment::CCM_SESSION_STORE.value());
        let directory = directory
            .filter(|path| !path.is_empty())
            .ok_or_else(|| Error::invalid("no session: give --session or CCM_SESSION_STORE"))?;
        let mut host = Linux::new();
        let summary = match host.stat_target(&directory)? {
            None => Summary::default(),
            Some(_) => {
                let (events, warnings) = Events::open(&directory, true, &host)?;
                for warning in &warnings {
                    problem::warn(console, warning);
                }
                events.summary().clone()
            }
        };
        console.out.text(&format!("\n{}", summary.session_report()));
        if self.remove {
            remove(&directory, &mut host)?;
        }
        Ok(())
    }
}

/// Removes a session directory if it is below the directory for temporary files. Other directories
/// are refused, because a mistyped path could name one.
fn remove(directory: &str, host: &mut Linux) -> Result<()> {
    let path = absolute(directory)?;
    let temporary = temporary();
    let below = path
        .strip_prefix(temporary.as_str())
        .is_some_and(|rest| rest.len() > 1 && rest.starts_with('/'));
    if !below {
        return Err(Error::invalid(format!(
            "{directory} is not below {temporary}, so it was not removed"
        )));
    }
    host.remove_directory(&path, true)
}

/// The directory for temporary files.
fn temporary() -> String {
    path::clean(&environment::TMPDIR.value().unwrap_or_else(|| "/tmp".into()))
}
