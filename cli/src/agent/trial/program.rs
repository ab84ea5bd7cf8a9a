//! Keeps a trial from installing a ccm that refuses the machine's manifests.
//!
//! The agent confirms such a trial only if the new program passes `ccm agent --check`. So while a
//! trial is open, that command also checks the cached versions. At other times their errors must not
//! block a change of the configuration.

use ccm_core::Result;
use ccm_core::agent::Config;
use ccm_platform::cache::Cache;

use super::notes::Open;
use crate::agent::work::{context, data, guard};
use crate::console::logger::{Console, Level};
use crate::run::Setup;
use crate::run::load::Loader;
use crate::run::options::Options;

/// Fails if a trial is open, and this program finds a slip that stops a cached version.
pub(in crate::agent) fn require_accepted(
    config: &Config,
    sources: &[String],
    console: &Console,
) -> Result<()> {
    let cache = Cache::at(&config.cache_dir);
    if !matches!(Open::read(&cache), Ok(Some(_))) {
        return Ok(());
    }
    let mut quiet = console.clone();
    quiet.verbosity.diagnostic = Level::Error;
    let options = Options {
        hiera: vec![data(config)],
        context: context(config),
        ..Options::default()
    };
    let mut setup = Setup::new(options, &quiet)?;
    for source in sources {
        let Some(kept) = cache.current(source) else {
            continue;
        };
        let loader = Loader::new(guard(config)?.only_for_data());
        let loaded = loader.load_kept(setup.host(), &quiet, &kept, source);
        // The other steps of a fresh start judge keys, secrets and data.
        if let Err(error) = loaded.and_then(|loaded| setup.accept(&loaded, &loader))
            && error.is_fatal()
        {
            return Err(error.doing("this ccm refuses the cached manifest"));
        }
    }
    Ok(())
}
