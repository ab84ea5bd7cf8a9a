//! Asking an init system for the state of all services of a manifest with one call.
//!
//! If the output is unclear about a service, that service is queried separately.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::init::{Answer, Boots, Init, Report, SCRIPTS};
use super::inits::{procd, systemd};
use super::later::Later;
use super::unit::{ASK_TIMEOUT, MAX_SCRIPT};
use crate::host::{Command, Host, Output};
use crate::resource::cache::{Memo, RunCache};
use crate::resource::system::command;
use crate::value::{NameMap, Text, Value, json};

/// The cache and other state that the services of a run share.
#[derive(Debug, Default)]
pub(crate) struct ServiceCache {
    /// The state of services by name.
    states: Memo<NameMap<Reported>>,
    pub(super) later: RefCell<Later>,
    /// Whether the user was told that no service of this run is started.
    pub(super) was_remarked: Cell<bool>,
    /// Whether the boot has yet to reach the current service.
    pub(crate) is_ahead: Cell<bool>,
    /// Whether the current service must be examined after the last resource.
    pub(super) is_watched: Cell<bool>,
    /// The warnings from the check of the current service.
    pub(super) checked: RefCell<Vec<String>>,
    /// Whether a dry run has skipped a change, so that a configuration check may see outdated
    /// files.
    pub(crate) may_be_outdated: Cell<bool>,
}

/// The state of a service from the batch query. A field that is `None` must be queried separately.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Reported {
    pub(super) runs: Option<Report>,
    pub(super) boots: Option<Report>,
    /// Whether systemd is known to have a unit that wants, requires or triggers this one.
    pub(super) is_pulled_in: bool,
}

/// A command that reports the state of many services.
#[derive(Debug)]
pub(super) struct Overview {
    /// The command line, in which `<names>` stands for all service names. A command without that
    /// placeholder reports all services of the machine.
    pub(super) line: &'static str,
    pub(super) layout: Layout,
}

/// The output format of an [`Overview`] command.
#[derive(Clone, Copy, Debug)]
pub(super) enum Layout {
    /// `systemctl show`: for each name a paragraph of properties, in the order of the names.
    Paragraphs,
    /// `sv status`: one line for each name, in the same format as for a single service.
    Lines,
    /// `rc-status`: lines such as `web  [  started  ]`.
    Table,
    /// `ubus`: an object with a member for each service that was started.
    Object,
}

/// The state of the service `name` according to the batch query, whose result is cached.
pub(super) fn reported(
    name: &Text,
    init: &'static Init,
    cache: &RunCache,
    host: &dyn Host,
) -> Reported {
    let Some(overview) = init.all.as_ref().filter(|_| !host.is_offline()) else {
        return Reported::default();
    };
    let read = || {
        let mut names = cache.names("service");
        names.retain(|name| !systemd::is_template(name));
        // A single service needs no batch query.
        if names.len() < 2 {
            return NameMap::default();
        }
        read(overview, &names, init, host)
    };
    let states = cache.services.states.get(init.info.name, host, read);
    let mut state = states.get(name).copied().unwrap_or_default();
    // systemd goes on calling a unit static or generated after a new file has hidden it.
    (state.boots).take_if(|boots| boots.answer == Answer::Always && !cache.run.units.is_empty());
    state
}

fn read(overview: &Overview, names: &[Text], init: &Init, host: &dyn Host) -> NameMap<Reported> {
    let output = ask(overview.line, names, host);
    let text = String::from_utf8_lossy(&output.stdout);
    let mut states = match overview.layout {
        _ if output.truncated => NameMap::default(),
        Layout::Paragraphs => paragraphs(&text, names),
        Layout::Lines => lines(&text, names, init),
        Layout::Table => table(&text, names, init, host),
        Layout::Object => object(&text, names),
    };
    if let Boots::Asked(question) = &init.boots
        && !question.line.contains("<name>")
    {
        let output = ask(question.line, names, host);
        for name in names {
            if let Some(state) = states.get_mut(name) {
                state.boots = question.answer(name, &output);
            }
        }
    }
    states
}

/// Runs `line` with `<names>` replaced by `names`. The output is empty if the command could not be
/// run to completion.
fn ask(line: &str, names: &[Text], host: &dyn Host) -> Output {
    let mut words = line.split(' ').flat_map(|word| match word {
        "<names>" => names.iter().map(ToString::to_string).collect(),
        word => Vec::from([word.to_string()]),
    });
    let command = Command {
        program: words.next().unwrap_or_default(),
        arguments: words.collect(),
        environment: command::environment(host),
        timeout: Some(ASK_TIMEOUT),
        ..Command::default()
    };
    host.ask(&command).unwrap_or_default()
}

fn paragraphs(text: &str, names: &[Text]) -> NameMap<Reported> {
    let paragraphs: Vec<&str> = text.trim().split("\n\n").collect();
    if paragraphs.len() != names.len() {
        return NameMap::default();
    }
    let states = paragraphs.into_iter().map(systemd::reported);
    names.iter().cloned().zip(states).collect()
}

fn lines(text: &str, names: &[Text], init: &Init) -> NameMap<Reported> {
    let lines = by_word(text, 1);
    let report = |name: &Text| {
        let output = Output {
            stdout: lines.get(&format!("{name}:"))?.as_bytes().into(),
            ..Output::default()
        };
        init.runs.answer(name, &output)
    };
    each(names, report)
}

/// Parses the output of `rc-status`. It is valid only after OpenRC has booted, and only for
/// `openrc-run` scripts without their own `status` function.
fn table(text: &str, names: &[Text], init: &Init, host: &dyn Host) -> NameMap<Reported> {
    // If a file cannot be read, leave the error to the separate query for the service.
    if !matches!(host.stat_target("/run/openrc/softlevel"), Ok(Some(_))) {
        return NameMap::default();
    }
    let lines = by_word(text, 0);
    let report = |name: &Text| {
        let (_, state) = lines.get(name)?.rsplit_once('[')?;
        let script = host.read(&format!("{SCRIPTS}/{name}"), MAX_SCRIPT).ok()?;
        let script = String::from_utf8_lossy(&script);
        let is_usual =
            script.lines().next()?.ends_with("openrc-run") && !script.contains("status(");
        let state = state.split_whitespace().next().filter(|_| is_usual)?;
        init.runs.named(state)
    };
    each(names, report)
}

/// Indexes the lines of a text by their word at position `at`. The first line with a word wins.
fn by_word(text: &str, at: usize) -> NameMap<&str> {
    let lines = text.lines().rev();
    lines
        .filter_map(|line| Some((line.split_whitespace().nth(at)?.into(), line)))
        .collect()
}

fn object(text: &str, names: &[Text]) -> NameMap<Reported> {
    let Ok(Value::Map(services)) = json::parse(text) else {
        return NameMap::default();
    };
    each(names, |name| Some(procd::state(services.get(name))))
}

fn each(names: &[Text], runs: impl Fn(&Text) -> Option<Report>) -> NameMap<Reported> {
    let state = |name: &Text| {
        let reported = Reported {
            runs: runs(name),
            ..Reported::default()
        };
        (name.clone(), reported)
    };
    names.iter().map(state).collect()
}
