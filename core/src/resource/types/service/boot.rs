//! Handles services that a boot in progress has not reached yet.
//!
//! OpenWrt's init scripts depend on their order: for example, dnsmasq serves only interfaces that
//! come up after it starts. So ccm does not start or stop such a service. It writes a note file
//! instead, and [`finish`] applies any remaining changes after the boot. That is needed because
//! procd lists the enabled services only once, and misses those enabled later.
//!
//! A run that is not part of the boot sequence, such as the agent's, first waits for the boot to
//! reach the service, up to 20 seconds per script.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::Verb;
use super::all::Reported;
use super::init::{Answer, Init, Report};
use super::inits::{INITS, procd};
use super::state::{self, State};
use super::unit::{Unit, status_property, text_of};
use super::{Ensure, Service, later, mark};
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host};
use crate::resource::system::boot::Turn;
use crate::resource::system::optional::list_optional;
use crate::resource::undo::ensure_resource;
use crate::resource::{Context, Resource, RunCache};
use crate::value::NameMap;

pub use crate::resource::system::boot::await_end;

/// The directory of notes: one file per service, with its init system, its desired state after the
/// boot, and `has_status` if that is set.
const NOTES: &str = "/var/run/ccm-boot";
/// The service is enabled, but the boot may have listed the links before this link was made.
pub(super) const LINKED: Report = Report::new("not started yet", Answer::Partly);
const DUE: Report = Report::new("starts with the boot", Answer::Yes);
const NOT_DUE: Report = Report::new("not started", Answer::No);

/// The state that the service will have after the boot, if the boot has not reached it yet.
/// Otherwise its present state.
pub(super) fn check_preconditions(
    wanted: &Service,
    cx: &Context<'_, Service>,
    seen: State,
    host: &dyn Host,
) -> Result<State> {
    let (name, init) = (&cx.common.name, cx.provider);
    if !init.has_scripts || seen.runs.answer == Answer::Unknown || seen.is_missing() {
        return Ok(seen);
    }
    let unit = Unit::find(name, init, host)?;
    let Some(script) = init.rules.turn(&unit, host)? else {
        return Ok(seen);
    };
    // An enabled job is reported as done even before the boot has run it, so check its marker file.
    let is_job = seen.runs == mark::HAS_RUN;
    let is_done = matches!(seen.runs.answer, Answer::Yes | Answer::Ended);
    let has_started = is_done && (!is_job || mark::has_run(&unit, host)?);
    if has_started && wanted.ensure != Some(Ensure::Stopped) {
        return Ok(seen);
    }
    let runs = if let Some(note) = read(name, host)? {
        if note.is_due { DUE } else { NOT_DUE }
    } else {
        match cx.cache.boot.turn(&script, !cx.options.noop, host)? {
            Turn::Ahead { .. } if is_job && seen.is_enabled() => DUE,
            Turn::Ahead { .. } if seen.is_enabled() => LINKED,
            Turn::Ahead { is_late: false } => seen.runs,
            // It is safe to act now: the boot will not start this service, and has started
            // everything it may depend on.
            Turn::Ahead { is_late: true } => return Ok(seen),
            Turn::Passed if !cx.cache.boot.was_seen() => return Ok(seen),
            Turn::Passed => return state::observe(wanted, name, init, Reported::default(), host),
        }
    };
    cx.cache.services.is_ahead.set(true);
    Ok(State { runs, ..seen })
}

/// Records whether `unit` must run after the boot, instead of starting or stopping it now.
pub(super) fn leave(unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<()> {
    let mut note = format!("{} {}", unit.init.info.name, word(verb != Verb::Stop));
    note.extend(unit.has_status.map(|flag| format!(" {flag}")));
    host.make_directories(NOTES, &Attributes::of_mode(0o755))?;
    let (path, mode) = (path(&unit.name), Attributes::of_mode(0o644));
    host.write(&path, Content::Bytes(note.as_bytes()), &mode)
        .map(drop)
}

/// Whether any service changes are deferred until the end of the boot.
#[must_use]
pub fn has_work(host: &dyn Host) -> bool {
    !host.is_offline() && host.list(NOTES).is_ok_and(|names| !names.is_empty())
}

/// Applies the deferred service changes in boot order. Returns the errors.
pub fn finish(host: &mut dyn Host) -> Vec<Error> {
    let cache = RunCache::default();
    cache.boot.end();
    let names = match list_optional(NOTES, host) {
        Ok(names) => names.unwrap_or_default(),
        Err(error) => return [error].into(),
    };
    let (mut errors, mut due) = (Vec::new(), NameMap::default());
    let blame = |name: &str, error: Error| error.doing(format!("service#{name}"));
    for name in names {
        match take(&name, host) {
            Ok(Some((order, note))) => drop(due.insert(order.into(), note)),
            Ok(None) => {}
            Err(error) => errors.push(blame(&name, error)),
        }
    }
    for (_, (unit, is_due)) in due.iter() {
        let reached = reach(unit, *is_due, &cache, host);
        errors.extend(reached.err().map(|error| blame(&unit.name, error)));
    }
    errors
}

/// Reads and removes the note file of the service `name`. Returns the sort key for boot order, the
/// service, and whether it must run.
fn take(name: &str, host: &mut dyn Host) -> Result<Option<(String, (Unit, bool))>> {
    let note = read(name, host)?;
    host.remove(&path(name))?;
    let Some(Note {
        init,
        is_due,
        has_status,
    }) = note
    else {
        return Ok(None);
    };
    let unit = match Unit::find(name, init, host) {
        // Nothing to stop: the script is gone, for example because an undo has removed it.
        Err(error) if !is_due && error.missing().is_some() => return Ok(None),
        unit => unit?.with_status(has_status),
    };
    let turn = init.rules.turn(&unit, host)?.unwrap_or_default();
    Ok(Some((turn, (unit, is_due))))
}

fn reach(unit: &Unit, is_due: bool, cache: &RunCache, host: &mut dyn Host) -> Result<()> {
    // Accept a started service without an instance: it may still be waiting for an interface.
    if is_due && unit.runs(host)? == procd::NO_INSTANCE {
        return Ok(());
    }
    let (provider, ensure) = (unit.init.info.name, word(is_due));
    let more = status_property(unit.has_status);
    let properties = format!("{{provider: {provider}, ensure: {ensure}{more}}}");
    ensure_resource((Service::NAME, &unit.name), properties, false, cache, host)?;
    // Drops the follow-up check of the service, since no run waits for its result.
    let _ = later::of(cache).take();
    Ok(())
}

/// The content of a service's note file.
struct Note {
    init: &'static Init,
    /// Whether the service must run.
    is_due: bool,
    has_status: Option<bool>,
}

fn read(name: &str, host: &dyn Host) -> Result<Option<Note>> {
    let note = text_of(&path(name), host)?;
    let mut words = note.split(' ');
    let [provider, state, has_status] = [(); 3].map(|()| words.next().unwrap_or_default());
    let init = INITS.iter().find(|init| init.info.name == provider);
    Ok(init.map(|init| Note {
        init,
        is_due: state == word(true),
        has_status: has_status.parse().ok(),
    }))
}

fn word(is_due: bool) -> &'static str {
    if is_due { "running" } else { "stopped" }
}

fn path(name: &str) -> String {
    format!("{NOTES}/{name}")
}
