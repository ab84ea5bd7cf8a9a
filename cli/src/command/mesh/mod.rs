//! `ccm mesh`: composes the manifests of the machines of a network from one record.

mod checks;
#[cfg(any(feature = "nats", feature = "ssh"))]
mod choice;
mod compose;
#[cfg(feature = "nats")]
mod conflicts;
mod files;
#[cfg(feature = "nats")]
mod plan;
#[cfg(feature = "nats")]
mod publish;
#[cfg(feature = "ssh")]
pub(crate) mod push;
#[cfg(feature = "nats")]
mod signing;
mod sites;
#[cfg(feature = "nats")]
mod stages;
#[cfg(feature = "nats")]
mod status;

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::{Loaded, retire};
use ccm_core::roster::compose::NOTHING;
use ccm_core::span::Source;
use ccm_core::text::nearest::hint;
use ccm_core::text::path;
use ccm_core::{Error, Result};
use ccm_platform::{Linux, root};

use super::apply::apply_command;
use crate::console::logger::{Console, Level};
use crate::exit;
use crate::run::environment;
use crate::run::guard::Guard;
use crate::run::register::destination;
use checks::{Checker, Manifests};
use files::MeshFiles;
use sites::Sites;

/// Composes manifests for the machines of a mesh.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "mesh")]
pub(crate) struct Mesh {
    #[argh(subcommand)]
    command: Command,
}

#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand)]
#[allow(
    clippy::large_enum_variant,
    reason = "a process has one command, and argh cannot box it"
)]
enum Command {
    Check(Check),
    Compose(compose::Compose),
    Render(Render),
    Modules(Modules),
    #[cfg(feature = "nats")]
    Publish(publish::Publish),
    #[cfg(feature = "nats")]
    Status(status::Status),
    Apply(Apply),
}

/// Composes all manifests, writes nothing, and reports each mistake. Each manifest is checked
/// as by `ccm check`, as far as that is possible without the facts and data of its machine.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "check")]
struct Check {
    /// the external data that the machines get; may be repeated
    #[argh(option, arg_name = "SOURCE")]
    hiera: Vec<String>,
    /// the roster (default: mesh.yaml)
    #[argh(option, arg_name = "SOURCE")]
    mesh: Option<String>,
    /// the folder of modules (default: modules/)
    #[argh(option, arg_name = "DIR")]
    modules: Option<String>,
}

/// Prints one roster file of a machine.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "render")]
struct Render {
    /// the roster (default: mesh.yaml)
    #[argh(option, arg_name = "SOURCE")]
    mesh: Option<String>,
    /// the folder of modules (default: modules/)
    #[argh(option, arg_name = "DIR")]
    modules: Option<String>,
    /// the machine
    #[argh(positional)]
    node: String,
    /// the roster file, as MODULE/FACT
    #[argh(positional)]
    fact: String,
}

/// Lists all modules, or prints the manifest of one.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "modules")]
struct Modules {
    /// print this module's manifest
    #[argh(option, arg_name = "NAME")]
    show: Option<String>,
    /// the folder of modules (default: modules/)
    #[argh(option, arg_name = "DIR")]
    modules: Option<String>,
}

apply_command! {
    /// Composes the manifest of this machine and applies it.
    #[argh(subcommand, name = "apply")]
    pub(crate) struct Apply {
        /// the machine (default: the host name of this one)
        #[argh(option, arg_name = "NAME")]
        node: Option<String>,
        /// the roster (default: mesh.yaml)
        #[argh(option, arg_name = "SOURCE")]
        mesh: Option<String>,
        /// the folder of modules (default: modules/)
        #[argh(option, arg_name = "DIR")]
        modules: Option<String>,
    }
}

impl Mesh {
    /// Returns the directory given with `--root`.
    pub(super) fn root(&self) -> Result<Option<&str>> {
        match &self.command {
            Command::Apply(apply) => apply.root(),
            _ => Ok(None),
        }
    }

    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        match self.command {
            Command::Check(check) => check.run(console),
            Command::Compose(compose) => compose.run(console),
            Command::Render(render) => render.run(console),
            Command::Modules(modules) => modules.run(console),
            #[cfg(feature = "nats")]
            Command::Publish(publish) => publish.run(console),
            #[cfg(feature = "nats")]
            Command::Status(status) => status.run(console),
            Command::Apply(apply) => apply.run(console),
        }
    }
}

impl Check {
    fn run(self, console: &Console) -> Result<u8> {
        let host = Linux::new();
        let files = MeshFiles::find(self.mesh, self.modules, &host, console)?;
        let Some(mesh) = files.read(&host, console)? else {
            return Ok(exit::FAILURE);
        };
        let nodes: Vec<&str> = mesh.record().names().collect();
        let manifests = Manifests::of(&mesh, &files.record);
        let checker = Checker::new(&manifests, Some(&self.hiera), &host, console)?;
        // A site that cannot be collected is not a mistake, since `mesh apply` sends nothing.
        let sites = Sites::of(&manifests, &host).ok();
        let passes = checker.passes(&nodes, &|node, check| {
            let lacking = |sites: &Sites<'_>| sites.lacking(node, check, &host).ok();
            Ok(sites.as_ref().and_then(lacking).unwrap_or_default())
        });
        // Scripts may take any output for a mistake.
        if passes && console.out.is_terminal() {
            console.out.text("No mistakes found.\n");
        }
        Ok(if passes { exit::SUCCESS } else { exit::FAILURE })
    }
}

impl Render {
    fn run(self, console: &Console) -> Result<u8> {
        let host = Linux::new();
        let files = MeshFiles::find(self.mesh, self.modules, &host, console)?;
        let Some(mesh) = files.read(&host, console)? else {
            return Ok(exit::FAILURE);
        };
        console.out.text(&mesh.render(&self.node, &self.fact)?);
        Ok(exit::SUCCESS)
    }
}

impl Modules {
    fn run(self, console: &Console) -> Result<u8> {
        let host = &Linux::new();
        let files = MeshFiles::modules_only(self.modules, host, console)?;
        let found = files.names(host)?;
        let Some(name) = self.show else {
            for name in &found {
                let source = files.manifest(name, host)?;
                console.out.text(&format!("{name}\t{}\n", source.name()));
            }
            return Ok(exit::SUCCESS);
        };
        if !found.contains(&name) {
            let near = hint(&name, found.iter().map(String::as_str));
            return Err(Error::invalid(format!("unknown module {name}{near}")));
        }
        console.out.text(files.manifest(&name, host)?.text());
        Ok(exit::SUCCESS)
    }
}

impl Apply {
    fn run(self, console: &Console) -> Result<u8> {
        let mut request = self.request();
        request.options.node.clone_from(&self.node);
        console.choose(request.options.format);
        let host = &Linux::new().with_nats_context(request.options.context.clone());
        let files = root::outside(|| MeshFiles::find(self.mesh, self.modules, host, console))?;
        let Some(mesh) = root::outside(|| files.read(host, console))? else {
            return Ok(exit::FAILURE);
        };
        let node = match self.node {
            Some(node) => node,
            None => own_name(&mesh)?,
        };
        let composition = mesh.compose(&node, &mesh.network())?;
        let is_empty = composition.resources.is_empty();
        if is_empty && !(request.options.select.is_empty() && retire::has_mesh_blocks(host)) {
            if let Some(reference) = request.options.select.first() {
                return Err(Error::invalid(format!(
                    "--select {reference:?} matches nothing, since {node} has no resources"
                )));
            }
            let nothing =
                format!("{node} runs no modules and has no private network: nothing to do");
            console.user(Level::Info, &nothing, &[]);
            return Ok(exit::SUCCESS);
        }
        let text = if is_empty {
            NOTHING.into()
        } else {
            composition.yaml()?
        };
        let text = root::outside(|| files.mark(&text, &node))?;
        request.run(Guard::new(None, false)?, console, |_, loader| {
            loader.guard.unsigned(&format!("mesh:{node}"))?;
            loader.hand_over(
                host,
                console,
                Loaded {
                    source: Source::new(format!("mesh:{node}"), text),
                    directory: root::share_directory(&path::parent(&files.record))?,
                    unpacked: false,
                    identity: format!("mesh:{node}"),
                    digest: None,
                },
            )
        })
    }
}

/// Returns this machine's host name without the domain, in the letter case that the roster
/// uses.
fn own_name(mesh: &ccm_core::roster::Mesh) -> Result<String> {
    let name = environment::host_name();
    let name = name.ok_or_else(|| Error::invalid("this machine has no host name: give --node"))?;
    let name = name.split('.').next().unwrap_or(&name);
    let known = (mesh.record().names()).find(|known| known.eq_ignore_ascii_case(name));
    Ok(known.unwrap_or(name).to_owned())
}
