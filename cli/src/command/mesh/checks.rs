//! Checks the manifest of each mesh machine like `ccm check`, as far as is possible without that
//! machine's facts and external data.

use ccm_core::engine::Loaded;
use ccm_core::engine::check::Check;
use ccm_core::manifest::{Document, Unknown};
use ccm_core::roster::Mesh;
use ccm_core::roster::compose::NOTHING;
use ccm_core::roster::wireguard::Network;
use ccm_core::span::Source;
use ccm_core::text::path;
use ccm_core::value::{NameMap, NameSet};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::source::encrypted::load_overlay;

use super::files::MeshFiles;
use crate::console::logger::Console;
use crate::console::problem;
use crate::run::guard::Guard;
use crate::run::load::Loader;
use crate::run::sample::{MachineInputs, Sample};
use crate::run::secrets;

/// A mistake that one or more machines have.
struct Mistake<'a> {
    error: Error,
    first: &'a str,
    others: usize,
}

/// Mistakes by their text.
#[derive(Default)]
struct Tally<'a>(NameMap<Mistake<'a>>);

impl<'a> Tally<'a> {
    fn add(&mut self, error: &Error, node: &'a str, console: &Console) {
        let text = without_machine(error, console);
        if let Some(known) = self.0.get_mut(&text) {
            known.others += usize::from(known.first != node);
            return;
        }
        let mistake = Mistake {
            error: error.copy(),
            first: node,
            others: 0,
        };
        self.0.insert(text.into(), mistake);
    }

    /// Each mistake once, with its machines.
    fn errors(&self) -> impl Iterator<Item = Error> {
        self.0.iter().map(|(_, mistake)| {
            mistake.error.copy().doing(match mistake.others {
                0 => format!("for {}", mistake.first),
                others => format!("for {} and {others} more", mistake.first),
            })
        })
    }
}

/// Composes the manifests to publish or push, on demand. They are not cached, since together they
/// may not fit in memory.
pub(super) struct Manifests<'a> {
    pub(super) mesh: &'a Mesh,
    network: Network<'a>,
    /// The folder of the record, where relative paths start.
    pub(super) directory: String,
    /// The roster that each manifest must name, since it gets no address or file of its own.
    pub(super) marking: Option<&'a MeshFiles>,
}

impl<'a> Manifests<'a> {
    pub(super) fn of(mesh: &'a Mesh, record: &str) -> Self {
        let (network, directory) = (mesh.network(), path::parent(record));
        Self {
            mesh,
            network,
            directory,
            marking: None,
        }
    }

    /// The text of a machine's manifest for a folder from which `base` leads to the roster's.
    pub(super) fn text(&self, node: &str, base: &str) -> Result<String> {
        self.mesh.compose(node, &self.network)?.yaml_from(base)
    }

    /// Composes a machine's manifest. The result is deterministic.
    pub(super) fn compose(&self, node: &str) -> Result<Source> {
        let composition = self.mesh.compose(node, &self.network)?;
        let text = if composition.resources.is_empty() {
            NOTHING.to_owned()
        } else {
            composition.yaml()?
        };
        let text = match self.marking {
            Some(files) => files.mark(&text, node)?,
            None => text,
        };
        Ok(Source::of_file(format!("mesh:{node}"), text))
    }
}

/// A further test of a machine whose check has found no mistake. It returns warnings.
type Further<'a> = dyn Fn(&str, &Check) -> Result<Vec<Error>> + 'a;

/// Checks the machines of a mesh.
pub(super) struct Checker<'a> {
    manifests: &'a Manifests<'a>,
    /// The external data of the machines; `None` if it is not known here.
    hiera: Option<Vec<Source>>,
    pub(super) secrets: secrets::Cache,
    sample: Sample<'a>,
    host: &'a Linux,
    console: &'a Console,
}

impl<'a> Checker<'a> {
    pub(super) fn new(
        manifests: &'a Manifests<'a>,
        hiera: Option<&[String]>,
        host: &'a Linux,
        console: &'a Console,
    ) -> Result<Self> {
        let load = |names: &[String]| {
            names
                .iter()
                .map(|name| load_overlay(host, name))
                .collect::<Result<_>>()
        };
        Ok(Self {
            manifests,
            hiera: hiera.map(load).transpose()?,
            secrets: secrets::Cache::default(),
            sample: Sample::new(host, console)?,
            host,
            console,
        })
    }

    /// Checks the manifests of `nodes` and prints all mistakes. Returns true if there are none.
    pub(super) fn passes(&self, nodes: &[&str], further: &Further<'_>) -> bool {
        let console = self.console;
        let (mut mistakes, mut unchecked) = (Tally::default(), Tally::default());
        let mut shown = NameSet::default();
        for node in nodes.iter().copied() {
            let mut check = Check::with_unknown_data();
            let mut warnings = self
                .machine(node, &mut check, further)
                .unwrap_or_else(|error| {
                    check.add_mistake(error);
                    Vec::new()
                });
            warnings.extend(check.warnings().map(Error::copy));
            warn_once(&warnings, &mut shown, console);
            for finding in check.findings().filter(|finding| finding.is_mistake) {
                mistakes.add(&finding.error, node, console);
            }
            for error in check.placeholders() {
                unchecked.add(error, node, console);
            }
        }
        for error in unchecked.errors() {
            problem::warn(console, &error.doing("not checked without the secrets"));
        }
        for error in mistakes.errors() {
            problem::show(console, &error);
        }
        mistakes.0.is_empty()
    }

    fn machine(&self, node: &str, check: &mut Check, further: &Further<'_>) -> Result<Vec<Error>> {
        let (host, console) = (self.host, self.console);
        let loader = Loader::new(Guard::for_check(None));
        let composed = Loaded {
            directory: self.manifests.directory.clone(),
            ..Loaded::new(self.manifests.compose(node)?)
        };
        let top = loader.hand_over(host, console, composed)?;
        // Only with `strict` is missing data a mistake, since an agent may have external data.
        if self.hiera.is_some()
            && self.manifests.mesh.manifest(node).is_some()
            && Document::read(&top.source, Unknown::Warn).is_ok_and(|document| document.is_strict())
        {
            *check = Check::default();
        }
        let secrets = self.secrets.load(&top, Some(check), host, console)?;
        // A missing file of secrets may be ignored by git, or misspelt.
        let missing = check
            .findings()
            .filter(|finding| !finding.error.is_locked());
        let mut warnings: Vec<Error> = missing
            .map(|finding| finding.error.copy().doing("not checked"))
            .collect();
        let given = MachineInputs {
            secrets,
            hiera: self.hiera.clone().unwrap_or_default(),
            ..MachineInputs::node(node)
        };
        self.sample.add_machine(&top, loader, given, check)?;
        if !check.findings().any(|finding| finding.is_mistake) {
            warnings.extend(further(node, check)?);
        }
        Ok(warnings)
    }
}

/// Prints the warnings of a machine, except those that were `shown` for another machine.
pub(super) fn warn_once(warnings: &[Error], shown: &mut NameSet, console: &Console) {
    for warning in warnings {
        let text = without_machine(warning, console);
        if shown.insert(text.into()) {
            problem::warn(console, warning);
        }
    }
}

/// The part of a message that is the same for all machines with the module or role.
fn without_machine(error: &Error, console: &Console) -> String {
    let text = console.private.message(error);
    text.split("(mesh:").next().unwrap_or_default().to_owned()
}
