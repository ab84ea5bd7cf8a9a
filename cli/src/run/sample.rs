//! Checks a manifest for another machine, with the facts and the environment of this machine as a
//! sample.

use std::sync::Arc;

use ccm_core::Result;
use ccm_core::engine::check::Check;
use ccm_core::engine::{Loaded, Run};
use ccm_core::span::Source;
use ccm_core::value::Map;
use ccm_platform::{Linux, facts};

use super::guard::Guard;
use super::inputs;
use super::load::Loader;
use super::options::Options;
use crate::console::logger::Console;

/// The facts and the environment of this machine.
pub(crate) struct Sample<'a> {
    facts: Map,
    environ: Map,
    host: &'a Linux,
    console: &'a Console,
}

/// The inputs of the other machine that are known here.
#[derive(Default)]
pub(crate) struct MachineInputs {
    /// Facts as `KEY=VALUE`.
    pub(crate) facts: Vec<String>,
    pub(crate) secrets: Vec<Source>,
    pub(crate) hiera: Vec<Source>,
}

impl MachineInputs {
    /// A machine of which only the host name is known.
    pub(crate) fn node(name: &str) -> Self {
        Self {
            facts: vec![format!("host.info.hostname={name}")],
            ..Self::default()
        }
    }
}

impl<'a> Sample<'a> {
    pub(crate) fn new(host: &'a Linux, console: &'a Console) -> Result<Self> {
        Ok(Self {
            facts: facts::gather(&facts::Options::default()),
            environ: inputs::environ(false, console)?,
            host,
            console,
        })
    }

    /// Checks a manifest in `directory` for one machine, to find the files that it uses.
    pub(crate) fn check(&self, manifest: &Source, directory: &str, given: MachineInputs) -> Check {
        let loader = Loader::new(Guard::for_check(None));
        let loaded = Loaded {
            directory: directory.into(),
            ..Loaded::new(manifest.clone())
        };
        let mut check = Check::for_files();
        let top = loader.hand_over(self.host, self.console, loaded);
        if let Err(error) = top.and_then(|top| self.add_machine(&top, loader, given, &mut check)) {
            check.add_mistake(error);
        }
        check
    }

    /// Adds a machine to `check`. The files that `loader` unpacks are removed with it, so that they
    /// cannot be taken for files of the site afterwards.
    pub(crate) fn add_machine(
        &self,
        top: &Loaded,
        loader: Loader,
        given: MachineInputs,
        check: &mut Check,
    ) -> Result<()> {
        let console = self.console;
        let host = &self.host.companion().with_private(console.private.shared());
        let (secrets, data) = (given.secrets.len(), [given.secrets, given.hiera].concat());
        let options = Options {
            gathered: Some(self.facts.clone()),
            fact: given.facts,
            ..Options::default()
        };
        let facts = inputs::facts(&options, host, console)?;
        let overlay =
            inputs::resolve_overlay(&data, secrets, &facts, &self.environ, host, console)?;
        let run = Run {
            overlay: inputs::with_misspelt_keys(overlay, &data, top, host).map(Arc::new),
            environ: self.environ.clone(),
            ..Run::new(&top.identity, facts)
        };
        let load = move |directory: &str, name: &str| loader.load(host, console, directory, name);
        check.add_machine(top, Ok(run), true, (host, &load));
        Ok(())
    }
}
