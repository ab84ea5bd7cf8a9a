//! `ccm history`: lists the runs that have a journal. It never shows the content of a file.

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::undo::{Reason, texts};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::{Run, State};

use crate::console::logger::{Console, Format, Level};
use crate::console::problem;
use crate::exit;
use crate::run::undo::record::Record;
use crate::run::{lock, undo};

/// Lists the runs that have a journal, or what one of them has changed.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "history")]
pub(crate) struct History {
    /// print JSON
    #[argh(switch)]
    json: bool,
    /// look at the system that is mounted at DIR, not the running one
    #[argh(option, arg_name = "DIR")]
    pub(super) root: Option<String>,
    /// the number of a run
    #[argh(positional)]
    run: Option<u64>,
}

/// The maximum number of undo failures shown for each run in the list.
const LISTED: usize = 3;

impl History {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        catch_up(console);
        if undo::root_has_trial() {
            let text = "root has an open trial, which only root can list: use sudo";
            console.diagnose(Level::Warn, text, &[]);
        }
        let runs = Run::all()?;
        let (mut text, mut values) = (String::new(), Vec::new());
        let mut code = exit::SUCCESS;
        let is_asked = |run: &&Run| self.run.is_none_or(|number| number == run.number);
        for run in runs.iter().filter(is_asked) {
            match Record::read(*run) {
                Ok(record) if self.json => values.push(to_value(&record, self.run.is_some())),
                Ok(record) => text += &to_text(&record, self.run.is_some()),
                Err(error) => code = problem::show(console, &error),
            }
        }
        match self.run {
            Some(number) if !runs.iter().any(|run| run.number == number) => {
                return Err(Error::invalid(format!("run {number} has no journal")));
            }
            None if runs.is_empty() => text += "No run has a journal.\n",
            None => text.insert_str(0, "RUN  TIME                  STATE    MANIFEST\n"),
            Some(_) => {}
        }
        if self.json {
            let value = match self.run {
                Some(_) => values.pop().unwrap_or_default(),
                None => values.into(),
            };
            text = json::to_string(&value, JsonStyle::PRETTY)? + "\n";
            console.out.text(&text);
        } else {
            problem::print(console, &text);
        }
        Ok(code)
    }
}

/// Recovers from a run whose process has died. All text goes to standard error. A failure is a
/// warning, since the disk may be read-only.
pub(super) fn catch_up(console: &Console) {
    if undo::abandoned().is_none() {
        return;
    }
    let (console, mut host) = (console.clone(), Linux::new());
    console.choose(Some(Format::Json));
    // A signal must not end the process in the middle of an undo.
    let watched = host.watch_signals();
    if let Err(error) = watched.and_then(|()| undo::catch_up(lock::PATIENCE, &host, &console)) {
        problem::warn(&console, &error.doing("recovering from an interrupted run"));
    }
}

/// Returns the state to display for a run. A run whose process died is shown as `aborted` until its
/// journal can be updated.
fn state(record: &Record) -> &'static str {
    match record.run.state {
        State::Running if record.is_aborted() => "aborted",
        state => state.name(),
    }
}

fn to_text(record: &Record, has_details: bool) -> String {
    let (number, state) = (record.run.number, state(record));
    let (time, manifest) = (record.header("time"), record.header("manifest"));
    let mut text = format!("{number:<4} {time}  {state:8} {manifest}\n");
    let (reason, failures) = (record.reason_text(), record.failures());
    if record.is_aborted() {
        text += &format!("     {}\n", Reason::Aborted);
    }
    if !reason.is_empty() {
        let extent = if failures.is_empty() { "" } else { " in part" };
        text += &format!("     undone{extent}: {reason}\n");
    }
    if record.has_asked_for_reboot() {
        text += "     a reboot was started to finish the undo\n";
    }
    let remarks = [failures, record.warnings()].concat();
    if !has_details {
        for line in remarks.iter().take(LISTED) {
            text += &format!("     {}\n", line.lines().next().unwrap_or_default());
        }
        if remarks.len() > LISTED {
            text += &format!("     and more: see `ccm history {number}`\n");
        }
        if !record.displaced().is_empty() {
            text += &format!("     later edits were replaced: see `ccm history {number}`\n");
        }
        return text;
    }
    for line in remarks.iter().chain(&record.displaced()) {
        text += &format!("     {line}\n");
    }
    for change in &record.changes.all {
        text += &change.resource;
        if let Some(reason) = &change.irreversible {
            text += &format!("  cannot be undone: {reason}");
        }
        text.push('\n');
        for (path, _) in &change.paths {
            text += &format!("  {}\n", path.replace('\n', "\\n"));
        }
    }
    text
}

fn to_value(record: &Record, has_details: bool) -> Value {
    let mut map = Map::new();
    map.insert("run", record.run.number);
    map.insert("state", state(record));
    map.insert("trial", record.trial().is_some());
    for key in ["time", "manifest"] {
        map.insert(key, record.header(key));
    }
    map.insert("reason", record.reason_text());
    if record.is_aborted() {
        map.insert("aborted", true);
    }
    map.insert("failures", texts(&record.failures()));
    if !record.warnings().is_empty() {
        map.insert("warnings", texts(&record.warnings()));
    }
    if record.has_asked_for_reboot() {
        map.insert("reboot", true);
    }
    map.insert("displaced", texts(&record.displaced()));
    if has_details {
        let mut resources = Vec::new();
        for change in &record.changes.all {
            let mut resource = Map::new();
            resource.insert("resource", change.resource.as_str());
            let paths = change
                .paths
                .iter()
                .map(|(path, _)| Value::Text(path.clone()));
            resource.insert("paths", Value::list(paths.collect()));
            if let Some(reason) = &change.irreversible {
                resource.insert("irreversible", reason.as_str());
            }
            resources.push(resource.into());
        }
        map.insert("resources", Value::list(resources));
    }
    map.into()
}
