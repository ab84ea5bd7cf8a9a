//! `ccm confirm`: keeps the changes of a trial.

use std::time::Duration;

use argh::{ArgsInfo, FromArgs};
use ccm_core::remote::{Message, Question};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::{Run, State};
use ccm_platform::login::Login;
use ccm_platform::watcher::Watcher;

use crate::console::logger::{Console, Format};
use crate::exit;
use crate::run::lock;
use crate::run::options::Options;
use crate::run::undo::record::Record;
use crate::run::undo::{self, Memo};

/// Keeps the changes of a run with --confirm-within. Call it from a new login.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "confirm")]
pub(crate) struct Confirm {
    /// accept an ssh login that is older than the change
    #[argh(switch)]
    force: bool,
}

impl Confirm {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        console.choose(Some(Format::Report));
        super::history::catch_up(console);
        let text = match undo::open_trial() {
            Some(run) => {
                self.require_new_login(run)?;
                undo::confirm(run.number, console)?;
                outcome(console)?
            }
            None if undo::root_has_trial() => {
                return Err(Error::invalid(
                    "the open trial belongs to root: confirm it as root, for example with sudo",
                ));
            }
            None if Memo::read() == Some(Memo::Unchanged) => {
                "The trial has changed nothing.\n".into()
            }
            None if Memo::read() == Some(Memo::Begun) => {
                return Err(Error::invalid(
                    "nothing to confirm: the latest trial is still running, was refused or has failed",
                ));
            }
            None => outcome(console)?,
        };
        console.out.text(&text);
        Ok(exit::SUCCESS)
    }

    /// Refuses a login that began before the trial's last change: an open connection keeps working
    /// even if sshd or the firewall is broken.
    fn require_new_login(&self, run: Run) -> Result<()> {
        let Some(login) = (!self.force).then(Login::own).flatten() else {
            return Ok(());
        };
        let times = login.began.zip(Watcher::last_change());
        let is_older = times.is_some_and(|(began, changed)| began + TICK <= changed);
        // If the ssh server's process was not found, the login may be older than it seems. Then
        // compare its connection with the connection that started the trial.
        let has_made_change = (login.is_detached || times.is_none())
            && !login.connection.is_empty()
            && login.connection == Record::read(run)?.header("connection");
        if !is_older && !has_made_change {
            return Ok(());
        }
        let advice = if login.is_detached {
            "outside of tmux or screen"
        } else {
            "`ssh -S none`"
        };
        Err(Error::invalid(format!(
            "this ssh login began before the last change, so it does not prove that new logins \
             work: confirm over a new connection ({advice}), or use --force"
        )))
    }
}

/// Reports the state of a trial to the ccm process that connected with `--host`. Confirms the trial
/// first if `question` asks for that.
pub(crate) fn answer(question: Question, request: u64, console: &Console) -> Result<u8> {
    super::history::catch_up(console);
    let number = question.trial;
    let is_asked = |record: &Record| record.header("request") == request.to_string();
    let read = || Record::read(Run::find(number)?).ok().filter(is_asked);
    let open = undo::open_trial().filter(|run| run.number == number);
    if let Some(run) = open.filter(|_| question.confirms && read().is_some()) {
        Confirm { force: false }.require_new_login(run)?;
        undo::confirm(number, console)?;
    }
    let record = read();
    let reason = record
        .iter()
        .flat_map(|it| [it.reason_text()].into_iter().chain(it.failures()));
    let reason = reason.collect::<Vec<_>>().join("; ");
    console.out.send(match record.map(|it| it.run.state) {
        None => Message::Unknown,
        Some(State::Kept) => Message::Kept,
        Some(State::Undone) => Message::Undone(reason.as_bytes()),
        Some(_) => return Ok(exit::SUCCESS),
    });
    Ok(exit::SUCCESS)
}

/// The kernel rounds process start times down to this unit.
const TICK: Duration = Duration::from_millis(10);

/// Returns the message that the latest trial is kept.
///
/// # Errors
/// When there is no trial, or the trial was not kept.
fn outcome(console: &Console) -> Result<String> {
    let mut runs = Run::all()?.into_iter().rev();
    let is_trial = |record: &Record| record.trial().is_some();
    let Some(mut record) = runs.find_map(|run| Record::read(run).ok().filter(is_trial)) else {
        return Err(Error::invalid("there is no trial to confirm"));
    };
    let number = record.run.number;
    if record.run.state == State::Running && record.run.is_claimed() {
        return Err(Error::invalid(format!(
            "run {number} has not ended: wait for it, then confirm it"
        )));
    }
    // The trial's watcher may be gone, so finish the undo here instead of waiting for the next run.
    if record.run.state.is_open() {
        let mut host = Linux::new();
        host.watch_signals()?;
        let _lock = lock::take(&Options::default(), &host, console)?;
        undo::recover(console)?;
        record = Record::read(Run::find(number).unwrap_or(record.run))?;
    }
    match record.run.state {
        State::Kept => Ok(format!("Run {number} is kept.\n")),
        _ => Err(Error::invalid(format!(
            "run {number} was undone: {}",
            record.reason_text()
        ))),
    }
}
