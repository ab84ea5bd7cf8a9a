//! The properties with which `ccm capture` describes a service as it is.

use super::all::Reported;
use super::init::Answer::{Crashed, Ended, No, Outdated, Unknown, Unwatched, Yes};
use super::{OnChange, Service, inits, state};
use crate::error::Result;
use crate::host::Host;
use crate::resource::capture::answer::{Answer, flag};
use crate::resource::provider::choose;

pub(crate) fn capture(name: &str, host: &dyn Host, answer: &mut Answer<'_>) -> Result<()> {
    let unmanaged = Service {
        ensure: None,
        enable: None,
        mask: None,
        has_status: None,
        on_change: OnChange::Restart,
        only_reloads: false,
    };
    let init = choose(inits::INITS, None, host)?;
    let seen = state::observe(&unmanaged, name, init, Reported::default(), host)?;
    // A static or partly enabled service is neither enabled nor disabled.
    let starts_at_boot = matches!(seen.boots.answer, Yes | Outdated);
    let enable = (starts_at_boot || seen.boots.answer == No).then_some(starts_at_boot);
    let ensure = match seen.runs.answer {
        Yes if !seen.is_masked() => "running",
        Unknown if starts_at_boot => "running",
        No | Crashed | Ended | Unwatched | Unknown if !seen.is_enabled() => "stopped",
        _ => "unmanaged",
    };
    let has_mask = init.mask.is_some() && seen.boots.word != "masked-runtime";
    let mask = if has_mask { flag(seen.is_masked()) } else { "" };
    answer.add(&["service", name, ensure, enable.map_or("", flag), mask]);
    Ok(())
}
