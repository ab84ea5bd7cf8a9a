//! Starts the journal of a run, and decides at the end of the run whether its changes are kept.

use std::cell::RefCell;
use std::time::Duration;

use ccm_core::engine::undo::{EndedRun, Ending, Etc, Policy, Reason};
use ccm_core::engine::{self, Event, Mode, Note, Observer, Plan, Session, Summary};
use ccm_core::host::{Accounts, Processes};
use ccm_core::remote::Message;
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::{Checked, Run, State, etc, reserve};
use ccm_platform::lock::RunLock;
use ccm_platform::remote::received;
use ccm_platform::watcher::{self, Progress, Watcher};

use super::back::{self, RollbackCause};
use super::config::Config;
use super::record::{self, Record};
use super::trial::{PlannedHook, Trial, plan_hook};
use super::{Memo, is_full, reject, remove_hook, unread};
use crate::console::logger::{Level, shown};
use crate::console::problem;
use crate::panic::{self, Outlook};
use crate::run::load::Loader;
use crate::run::{Setup, lock};

/// The state that a run with a journal needs when it ends.
pub(in crate::run) struct OpenJournal {
    policy: Policy,
    max_runs: usize,
    /// The trial's configuration changes that no running service has reloaded.
    unread: Vec<String>,
    /// Warnings about changes that may not have been reloaded.
    doubts: Vec<String>,
    /// Whether the run has stopped for a reboot, perhaps above a reload.
    has_reboot: bool,
}

/// An observer that discards all events, used for the dry run before a trial.
struct Silent;

impl Observer for Silent {
    fn event(&mut self, _: &Event, _: Option<&str>) {}
    fn note(&mut self, _: &Note<'_>) {}
}

impl Setup<'_> {
    /// Refuses flags that contradict each other.
    pub(in crate::run) fn check_undo(&self) -> Result<()> {
        let rollback = self.options.undo;
        let text = match rollback.confirm_within {
            None if rollback.allow_irreversible => "--allow-irreversible needs --confirm-within",
            None if rollback.reboot_if_needed => "--reboot-if-needed needs --confirm-within",
            None => return Ok(()),
            Some(_) if self.host.is_offline() => {
                "--root and --confirm-within cannot be used together"
            }
            Some(_) if !self.options.sync => {
                "--no-sync and --confirm-within cannot be used together"
            }
            Some(_) => {
                // Survive a lost connection, so that the user can confirm from a new login.
                self.host.ignore_hangups();
                return Ok(());
            }
        };
        Err(Error::invalid(text))
    }

    /// Recovers from a run whose process has died, unless the current run changes nothing. Call it
    /// before anything is loaded: the dead run may have left half of a manifest, or a network that
    /// does not work.
    pub(crate) fn catch_up(&self) -> Result<()> {
        if !self.options.changes() {
            return Ok(());
        }
        super::catch_up(lock::patience(&self.options)?, &self.host, self.console)
    }

    /// Prepares the journal, if the run is to have one. Call it under the run lock.
    pub(in crate::run) fn begin_undo(
        &mut self,
        (plan, run): (&Plan, &engine::Run),
        loader: &Loader,
        session: &mut Session,
        lock: Option<&RunLock>,
    ) -> Result<()> {
        let (mut rollback, console) = (self.options.undo, self.console);
        if !self.options.changes() {
            rollback
                .policy()
                .into_iter()
                .for_each(|it| session.keep_journal(it));
            return Ok(());
        }
        if matches!(lock, Some(RunLock::Inherited)) {
            let text = "a run started by another run cannot be undone separately";
            return rollback
                .policy()
                .map_or(Ok(()), |_| Err(Error::invalid(text)));
        }
        super::recover(console)?;
        let config = Config::read(console)?;
        let Config { always, limits, .. } = config;
        rollback.reboot_if_needed |= config.reboot_if_needed;
        let Some(policy) = rollback.policy().or(always.then_some(Policy::Record)) else {
            return Ok(());
        };
        session.keep_journal(policy);
        if self.host.build_time().is_some() {
            let text = "the journal for undo stays in the image, with the time, your paths and \
                        secrets: remove the folder `journal` from ccm's state before you share it";
            problem::warn(console, &Error::invalid(text));
        }
        let (mut trial, mut has_commands) = (None, false);
        if let Some(time) = rollback.confirm_within {
            Memo::set(Some(Memo::Begun));
            watcher::require_no_intercept()?;
            let hook;
            (hook, has_commands) = match policy {
                Policy::Trial => self.rehearse(plan, run, loader, session.rehearsal())?,
                _ => (plan_hook(false, &self.host), false),
            };
            trial = Some(Trial {
                time,
                hook,
                is_risky: rollback.allow_irreversible,
                host: RefCell::new(self.host.companion()),
                console: console.clone(),
            });
        }
        let manifest = run.chain.first().filter(|it| !it.is_empty());
        let manifest = manifest.map_or("ccm ensure", |it| it);
        let header = record::header(manifest, policy, rollback);
        let console = console.clone();
        let prepare = move |number| {
            let has_script =
                matches!(&trial, Some(Trial { hook: Ok(hook), .. }) if hook.has_script());
            match reserve::create(number, has_script) {
                Err(error) if policy == Policy::Trial => return Err(error),
                Err(error) => problem::warn(&console, &error),
                Ok(()) => {}
            }
            guard(number, policy, trial.as_ref())
        };
        self.host.keep_journal(header, limits, Box::new(prepare));
        let max_runs = limits.runs;
        self.open_journal = Some(OpenJournal {
            policy,
            max_runs,
            unread: Vec::new(),
            doubts: Vec::new(),
            has_reboot: false,
        });
        if has_commands && let Err(error) = self.host.copy_etc() {
            return Err(Error::invalid(format!(
                "nothing was changed, because {error}"
            )));
        }
        Ok(())
    }

    /// Records which of a trial's configuration changes no running service has reloaded. Call it
    /// after the last resource.
    pub(in crate::run) fn find_unread(&mut self, session: &Session) {
        if let (Some(open_journal), Some(_)) =
            (&mut self.open_journal, self.options.undo.confirm_within)
        {
            let run = Run::all().unwrap_or_default().pop();
            let run = run.filter(|it| it.state == State::Running);
            let record =
                run.and_then(|run| Record::read_after(run, self.host.checked_journal()).ok());
            open_journal.unread = session.unread(record.as_ref().map(|it| &it.changes), &self.host);
            open_journal.has_reboot = session.has_reboot();
            if let Some(record) = record {
                open_journal.doubts = session.doubts(&record.changes);
            }
        }
    }

    /// Performs a dry run, including guard commands, and refuses the trial if any change cannot be
    /// undone. Returns its hook, and whether the trial would run a command.
    fn rehearse(
        &mut self,
        plan: &Plan,
        run: &engine::Run,
        loader: &Loader,
        mut session: Session,
    ) -> Result<(PlannedHook, bool)> {
        let mut run = run.clone();
        run.mode = Mode {
            noop: true,
            noop_guards: true,
            ..Mode::default()
        };
        self.console
            .during("looking for changes that cannot be undone".into(), || {
                self.run_steps(plan, &run, loader, &mut session, &mut Silent);
            });
        let mut list = session.irreversible().to_vec();
        let is_user = self.host.current().0 != 0;
        let advice = if is_user && received::request().is_some() {
            "Use --sudo, so that root runs the trial, or accept the risk with \
             --allow-irreversible."
        } else if is_user && list.is_empty() {
            "Run the trial with sudo, or accept the risk with --allow-irreversible."
        } else if list.is_empty() {
            "--allow-irreversible accepts that."
        } else {
            "Give commands an `undo`: `undo: \"true\"` covers /etc and the network.\n\
             Otherwise apply these resources separately first, or use --allow-irreversible."
        };
        let hook = plan_hook(session.needs_ccm_at_boot(), &self.host);
        let no_hook = hook.as_ref().err();
        list.extend(no_hook.filter(|_| session.summary().changed > 0).cloned());
        if list.is_empty() {
            return unread::refuse(&session.unread(None, &self.host))
                .map(|()| (hook, session.has_commands()));
        }
        Err(Error::invalid(format!(
            "nothing was changed, because not everything could be undone:\n  {}\n\
             {advice}",
            list.join("\n  ")
        )))
    }

    /// Keeps the changes, leaves them to the watcher, or undoes them. Call it under the run lock.
    pub(in crate::run) fn end_undo(&mut self, summary: &Summary) {
        let Some(open_journal) = self.open_journal.take() else {
            return;
        };
        if let Err(error) = self
            .decide(&open_journal, summary)
            .and_then(|()| prune(open_journal.max_runs))
        {
            problem::report(
                self.console,
                Level::Error,
                &error.doing("closing the journal"),
            );
        }
    }

    fn decide(&mut self, open_journal: &OpenJournal, summary: &Summary) -> Result<()> {
        let policy = open_journal.policy;
        let checked = self.host.checked_journal();
        let (writer, console) = (self.host.take_journal(), self.console);
        let (time, stop) = (self.options.undo.confirm_within, self.host.stop_requested());
        let run = writer.as_ref().and_then(|writer| writer.run());
        let record = run
            .map(|run| Record::read_after(run, checked))
            .transpose()?;
        if time.is_some()
            && record
                .as_ref()
                .is_none_or(|it| it.changes.etc() != Etc::Open)
        {
            etc::forget();
        }
        panic::panic_for_tests("run");
        let ended = EndedRun {
            has_changed: record.as_ref().is_some_and(|it| !it.is_empty()),
            has_failed: !summary.is_applied() || stop.is_some(),
            is_stopped: stop.is_some(),
            was_overdue: writer.as_ref().is_some_and(|it| it.was_overdue()),
            has_watcher: time.is_some() && Watcher::runs(),
        };
        let (run, reason) = match (ended.ending(policy), record) {
            (Ending::Discard, _) | (_, None) => return self.discard(run, ended.has_failed),
            (Ending::UndoOverdue, Some(record)) => {
                let time = shown(time.unwrap_or_default());
                let text =
                    format!("a resource took longer than {time}, the limit of `confirm_within`");
                (record.run, Reason::Other(text))
            }
            (Ending::Undo(reason), Some(record)) => (record.run, reason),
            (Ending::AwaitConfirmation, Some(record)) => match self.judge(open_journal, &record) {
                Some(reason) => (record.run, reason),
                // On a full flash, the journal cannot be renamed.
                None => match (record.run, self.keep(record, time)) {
                    (run, Err(error)) if is_full(&error) => (run, Reason::Other(error.to_string())),
                    (_, kept) => return kept,
                },
            },
            (_, Some(record)) => return self.keep(record, None),
        };
        reject(run, &reason)?;
        self.undone = Some(run.number);
        console
            .out
            .send(Message::Undone(reason.as_str().as_bytes()));
        // Keep the journal locked during the undo, so that the watcher does not take over: it does
        // not know which values are secret.
        let result = back::roll_back_claimed(
            run.number,
            RollbackCause::AtOnce,
            Checked::default(),
            console,
        );
        drop(writer);
        result.map(drop)
    }

    /// Returns why a trial must not be confirmed, or warns of what it has not tested.
    fn judge(&self, open_journal: &OpenJournal, record: &Record) -> Option<Reason> {
        let console = self.console;
        let saved = |at, limit| record.contents.content(at, limit);
        if let Some(text) = record.changes.missing_device(&saved, &self.host) {
            return Some(Reason::Other(console.private.hide(&text)));
        }
        for text in &open_journal.doubts {
            console.diagnose(Level::Warn, &console.private.hide(text), &[]);
        }
        let (policy, has_reboot) = (open_journal.policy, open_journal.has_reboot);
        unread::judge(&open_journal.unread, policy, has_reboot, console)
    }

    /// Removes the journal of a run that has changed nothing.
    fn discard(&self, run: Option<Run>, has_failed: bool) -> Result<()> {
        if self.options.undo.confirm_within.is_some() {
            Memo::set(Some(if has_failed {
                Memo::Begun
            } else {
                Memo::Unchanged
            }));
        }
        let Some(run) = run else {
            return Ok(());
        };
        panic::set_outlook(Outlook::NoJournal);
        // Remove the hook first: without a journal, no later run would look for the hook.
        remove_hook(self.console);
        run.remove()?;
        // Wait for the watcher to exit. The next run reuses this run's number, and the watcher
        // would mistake it for this run.
        if self.options.undo.confirm_within.is_some() {
            Watcher::wait_for_end(Duration::from_secs(2), &self.host);
        }
        Ok(())
    }

    /// Keeps the run's changes, either permanently or, if `time` is set, on trial for that long.
    fn keep(&mut self, record: Record, time: Option<Duration>) -> Result<()> {
        let mut run = record.run;
        if let Err(error) = record.seal(&self.console.private.secrets(), &self.host) {
            let error = error.doing("an undo will not notice later changes to the files");
            problem::warn(self.console, &error);
        }
        let Some(time) = time else {
            run.turn(State::Kept)?;
            panic::set_outlook(Outlook::Stays(run.number));
            return Ok(());
        };
        if let Some(text) = record.changes.untried() {
            self.console.diagnose(Level::Warn, text, &[]);
        }
        record.changes.forget_neighbours(&mut self.host);
        run.turn(State::Trial)?;
        panic::set_outlook(Outlook::Unconfirmed(run.number));
        self.trial = Some(run.number);
        if self.console.out.send(Message::Open(run.number)) {
            return Ok(());
        }
        let (number, time) = (run.number, shown(time));
        let text = format!(
            "Run {number} is undone in {time}, unless `ccm confirm` keeps it. Over ssh, confirm \
             in a new login."
        );
        self.console.user(Level::Warn, &text, &[]);
        Ok(())
    }
}

/// Starts the watcher, which undoes a run if its process dies. Call it before the first change.
fn guard(number: u64, policy: Policy, trial: Option<&Trial>) -> Result<Option<Progress>> {
    let mut host = Linux::new();
    let progress = match trial {
        Some(trial) => Some(trial.start(number)?),
        // With `--root` there is no watcher, since all processes end with the run.
        None if policy == Policy::Record || host.is_offline() => None,
        // Continue even if the watcher cannot be started, since the next ccm command can also undo
        // the run.
        None => Progress::begin(Duration::MAX).ok().filter(|_| {
            Watcher::start(&["undo", "--watch", &number.to_string()], false, &mut host).is_ok()
        }),
    };
    panic::set_outlook(match progress {
        Some(_) => Outlook::Watched(number),
        None if policy == Policy::Record => Outlook::Stays(number),
        None => Outlook::Unwatched(number),
    });
    Ok(progress)
}

/// Removes the oldest journals, keeping at most `max_runs`.
fn prune(max_runs: usize) -> Result<()> {
    let runs = Run::all()?.into_iter().rev();
    runs.skip(max_runs).try_for_each(Run::remove)
}
