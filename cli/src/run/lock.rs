//! Waits for other runs, as long as `--lock-timeout` allows.

use std::time::Duration;

use ccm_core::text::time::duration;
use ccm_core::{Error, Result};
use ccm_platform::lock::{self, RunLock};
use ccm_platform::{Linux, unpack};

use super::options::Options;
use crate::console::logger::{Console, Level};

/// The default time to wait for another run.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

/// How long to wait for another run.
pub(crate) fn patience(options: &Options) -> Result<Duration> {
    let Some(text) = &options.lock_timeout else {
        return Ok(PATIENCE);
    };
    let nanos = duration::parse_extended(text)
        .map_err(|fault| Error::invalid(format!("--lock-timeout: {fault}")))?;
    Ok(Duration::from_nanos(u64::try_from(nanos).unwrap_or(0)))
}

/// Takes the run lock. Dry runs and runs that only check health need none.
pub(crate) fn take(options: &Options, host: &Linux, console: &Console) -> Result<Option<RunLock>> {
    if !options.changes() {
        return Ok(None);
    }
    let wait = patience(options)?;
    let directory = lock::run_directory();
    let lock = console.during("waiting for another run of ccm".into(), || {
        lock::acquire(host, directory.as_deref(), wait)
    })?;
    if let RunLock::Unavailable(reason) = &lock {
        let text = format!("running without a lock: {reason}");
        console.diagnose(Level::Debug, &text, &[]);
    }
    unpack::remove_abandoned();
    Ok(Some(lock))
}
