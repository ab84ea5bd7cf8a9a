//! `ccm agent pause`, `resume` and `run`.
//!
//! A pause is a file in the cache, so it outlasts the agent and a reboot. The agent reads that file
//! whenever it is asked for its status. A run is requested on a socket of its own.

use std::time::Duration;

use ccm_core::agent::fleet::printable;
use ccm_core::value::Value;
use ccm_core::{Error, Result};
use ccm_platform::cache::Cache;
use ccm_platform::supervisor;

use super::order::Settings;
use super::{choose_state, prepare, run_file, trial, view};
use crate::console::logger::Console;
use crate::exit;

/// The request path that asks the agent for a run.
pub(super) const RUN: &str = "/run";
/// The name of the cache file that holds the reason for a pause.
pub(super) const PAUSED: &str = "paused";
/// The polling interval while waiting for a run.
const POLL: Duration = Duration::from_millis(200);

/// Keeps the agent from applying manifests until [`resume`].
pub(crate) fn pause(settings: Settings, reason: &str, console: &Console) -> Result<u8> {
    let reason = printable(reason);
    if reason.is_empty() {
        return Err(Error::invalid(
            "a reason is required, as in: ccm agent pause \"testing a new modem\"",
        ));
    }
    let state = store(settings, Some(&reason), console)?;
    let has = |name| state.as_ref().is_some_and(|state| member(state, name));
    let is_busy = state.as_ref().is_some_and(|state| any(state, "running"));
    console.out.text(match &state {
        None => "Paused. No agent is running; it will start paused.\n",
        Some(_) if !has("paused") => {
            let text = "the running agent has not paused: restart it";
            return Err(Error::invalid(text));
        }
        Some(_) if is_busy => "Paused. Work in progress is finished first.\n",
        Some(_) => "Paused. `ccm agent resume` ends the pause.\n",
    });
    Ok(exit::SUCCESS)
}

/// Ends a pause.
pub(crate) fn resume(settings: Settings, console: &Console) -> Result<u8> {
    store(settings, None, console)?;
    console.out.text("The agent is not paused any more.\n");
    Ok(exit::SUCCESS)
}

/// Stores the reason of a pause, or removes it. Returns the status of the agent, if one runs.
fn store(mut settings: Settings, reason: Option<&str>, console: &Console) -> Result<Option<Value>> {
    choose_state(&mut settings, console)?;
    let running = view::ask(&settings)?;
    let used = running.as_ref().and_then(cache_dir);
    let (config, _) = settings.config()?;
    Cache::open(used.unwrap_or(&config.cache_dir))?.set_note(PAUSED, reason)?;
    view::ask(&settings)
}

/// Returns the reason why the agent that uses `cache` is paused, or `None` if it is not paused.
pub(super) fn reason_of_pause(cache: &Cache) -> Result<Option<String>> {
    Ok(cache.note(PAUSED)?.as_deref().map(printable))
}

/// Makes the agent fetch and apply all manifests, waits for that, and prints its status. With
/// `retry`, revisions that were undone get another trial.
pub(crate) fn run_now(
    settings: &Settings,
    retry: bool,
    as_json: bool,
    console: &Console,
) -> Result<u8> {
    let mut requests = Vec::new();
    loop {
        let state = view::ask(settings)?.ok_or_else(|| view::no_agent(settings))?;
        if let Some(reason) = state.as_map().and_then(|state| state.get("paused")) {
            return Err(Error::invalid(format!(
                "the agent is paused ({reason}): `ccm agent resume` ends the pause"
            )));
        }
        // After a rename, the agent has other manifests, which have not run yet. Two manifests
        // may rename each other, so each is requested only once.
        let current = sources(&state);
        if !requests.contains(&current) {
            if retry {
                let (config, sources) = prepare(settings, console)?;
                let cache = Cache::at(cache_dir(&state).unwrap_or(&config.cache_dir));
                for source in &sources {
                    trial::allow_again(&cache, source)?;
                }
            }
            let socket = run_file(settings, "run").unwrap_or_default();
            supervisor::ask(&socket, RUN)?.ok_or_else(|| {
                Error::invalid("the running agent does not accept requests: restart it")
            })?;
            requests.push(current);
        } else if !any(&state, "requested") {
            view::print(&state, as_json, console)?;
            return Ok(view::exit_code(&state));
        }
        std::thread::sleep(POLL);
    }
}

/// The cache directory that a running agent has used since its start.
fn cache_dir(state: &Value) -> Option<&str> {
    state.as_map()?.get("cache_dir")?.as_text()
}

/// The addresses of the manifests in the agent's status.
fn sources(state: &Value) -> Vec<String> {
    let source = |manifest: &Value| Some(manifest.as_map()?.get("source")?.as_text()?.to_owned());
    view::manifests(state).iter().filter_map(source).collect()
}

fn member(value: &Value, name: &str) -> bool {
    value.as_map().is_some_and(|map| map.get(name).is_some())
}

/// Whether any manifest in the agent's status has the field `name`.
fn any(state: &Value, name: &str) -> bool {
    let manifests = view::manifests(state);
    manifests.iter().any(|manifest| member(manifest, name))
}
