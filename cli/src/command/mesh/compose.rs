//! `ccm mesh compose`: writes the manifests of machines, or their signed bundles.

use argh::{ArgsInfo, FromArgs};
use ccm_core::host::{Attributes, Content, Files};
use ccm_core::manifest::add_named_files;
use ccm_core::resource::real_path;
use ccm_core::span::Source;
use ccm_core::text::address::has_scheme;
use ccm_core::text::path;
use ccm_core::value::NameSet;
use ccm_core::{Error, Result};
use ccm_platform::Linux;

use super::checks::Manifests;
use super::files::MeshFiles;
use crate::console::logger::Console;
use crate::exit;
use crate::flag::whole_number;
use crate::run::environment::absolute;

/// Prints or writes the manifest of a machine, or of all. With --key, checks the machines and
/// writes their signed bundles, as `publish --key` makes them.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "compose")]
pub(super) struct Compose {
    /// compose for every machine, into the folder given with -o
    #[argh(switch)]
    all: bool,
    /// a file, or with --all a folder, to write to
    #[argh(option, short = 'o', arg_name = "PATH")]
    output: Option<String>,
    /// sign them with this secret key, and pack their files: NODE.ccm in place of NODE.yaml
    #[argh(option, arg_name = "SECRET")]
    key: Option<String>,
    /// the lowest version for the bundles (default for new ones: the time in milliseconds)
    #[argh(option, from_str_fn(whole_number), arg_name = "N")]
    counter: Option<u64>,
    /// the external data that the machines get, only for the check; may be repeated
    #[argh(option, arg_name = "SOURCE")]
    hiera: Vec<String>,
    /// the roster (default: mesh.yaml)
    #[argh(option, arg_name = "SOURCE")]
    mesh: Option<String>,
    /// the folder of modules (default: modules/)
    #[argh(option, arg_name = "DIR")]
    modules: Option<String>,
    /// the machine
    #[argh(positional)]
    node: Option<String>,
}

impl Compose {
    pub(super) fn run(self, console: &Console) -> Result<u8> {
        self.check_flags()?;
        let mut host = Linux::new();
        let files = MeshFiles::find(self.mesh.clone(), self.modules.clone(), &host, console)?;
        let Some(mesh) = files.read(&host, console)? else {
            return Ok(exit::FAILURE);
        };
        let manifests = Manifests::of(&mesh, &files.record);
        let nodes: Vec<&str> = match &self.node {
            Some(node) => vec![node],
            None => mesh.record().names().collect(),
        };
        match (&self.key, &self.output) {
            (Some(key), _) => return self.write_bundles(key, &nodes, &manifests, console),
            (None, Some(_)) => self.write_manifests(&nodes, &manifests, &mut host)?,
            (None, None) => console.out.text(&manifests.text(nodes[0], "")?),
        }
        Ok(exit::SUCCESS)
    }

    fn check_flags(&self) -> Result<()> {
        let problem = if self.all == self.node.is_some() {
            "name one machine, or give --all and -o DIR"
        } else if self.all && self.output.is_none() {
            "--all needs a folder to write to: -o DIR"
        } else if self.key.is_some() && self.output.is_none() {
            "--key needs a file to write to: -o NODE.ccm"
        } else if self.key.is_none() && (self.counter.is_some() || !self.hiera.is_empty()) {
            "--counter and --hiera need --key: only bundles have a version, and are checked"
        } else {
            return Ok(());
        };
        Err(Error::invalid(problem))
    }

    fn file_of(&self, node: &str, ending: &str) -> String {
        let output = self.output.as_deref().unwrap_or_default();
        if self.all {
            path::join(&[output, &[node, ending].concat()])
        } else {
            output.into()
        }
    }

    fn make_folder(&self, host: &mut Linux) -> Result<()> {
        match &self.output {
            Some(folder) if self.all && host.stat_target(folder)?.is_none() => {
                host.make_directory(folder, &mode(0o755))
            }
            _ => Ok(()),
        }
    }

    fn write_manifests(
        &self,
        nodes: &[&str],
        manifests: &Manifests<'_>,
        host: &mut Linux,
    ) -> Result<()> {
        let Some(first) = nodes.first() else {
            return self.make_folder(host);
        };
        let folder = real(&path::parent(&self.file_of(first, ".yaml")))?;
        // A roster from a server has no files beside it.
        let roster = (!has_scheme(&manifests.directory)).then(|| real(&manifests.directory));
        let roster = roster.transpose()?.filter(|roster| *roster != folder);
        let base = roster
            .as_ref()
            .map(|roster| path::relative(&folder, roster));
        let base = base.unwrap_or_default();
        for node in nodes {
            // `-o nas.yaml` must not replace the machine's own manifest.
            if self.all || manifests.mesh.manifest(node).is_some() {
                require_composed(&self.file_of(node, ".yaml"), host)?;
            }
            if let Some(roster) = &roster {
                let before = named_files(manifests.text(node, "")?, roster, host);
                if before.is_empty() {
                    continue;
                }
                let after = named_files(manifests.text(node, &base)?, &folder, host);
                if let Some(lost) = before.iter().find(|file| !after.contains(file)) {
                    return Err(Error::invalid(format!(
                        "a module of {node} reads {lost} by a path that holds only beside the \
                         roster: write the manifests there, or give --key for bundles"
                    )));
                }
            }
        }
        self.make_folder(host)?;
        for node in nodes {
            let (file, text) = (self.file_of(node, ".yaml"), manifests.text(node, &base)?);
            host.write(&file, Content::Bytes(text.as_bytes()), &mode(0o644))?;
        }
        Ok(())
    }

    #[cfg(not(feature = "nats"))]
    fn write_bundles(&self, _: &str, _: &[&str], _: &Manifests<'_>, _: &Console) -> Result<u8> {
        Err(Error::invalid(
            "--key needs the whole ccm, and this is a smaller build",
        ))
    }

    /// A bundle that would not change keeps its version, and is not written.
    #[cfg(feature = "nats")]
    fn write_bundles(
        &self,
        key_file: &str,
        nodes: &[&str],
        manifests: &Manifests<'_>,
        console: &Console,
    ) -> Result<u8> {
        use ccm_platform::bundle::{self, NewBundle};

        use super::signing::{self, Form};
        use crate::command::bundle::{described, secret_key};

        let mut host = Linux::new();
        let key = secret_key(&host, key_file)?;
        let mut sites = super::sites::Sites::of(manifests, &host)?;
        let folder = self
            .output
            .iter()
            .filter(|folder| self.all && real(folder).ok() != real(&manifests.directory).ok());
        let outputs = nodes.iter().map(|node| self.file_of(node, ".ccm"));
        for file in outputs
            .chain(folder.chain(&self.hiera).cloned())
            .chain([key_file.into()])
        {
            sites.left_out.add(&file);
        }
        if !sites.pass(nodes, &self.hiera, &host, console)? {
            return Ok(exit::FAILURE);
        }
        // Read all first, so that a mistake does not leave half a release.
        for node in nodes {
            sites.publication(node, Form::Signed, &host, console)?;
        }
        self.make_folder(&mut host)?;
        let (counter, now) = (self.counter.unwrap_or(0), signing::now());
        for node in nodes {
            let contents = sites
                .publication(node, Form::Signed, &host, console)?
                .contents;
            let output = &self.file_of(node, ".ccm");
            let old = bundle::verify_file(&host, output, &[key.public()]).ok();
            let seal = match old.filter(|old| old.name == *node) {
                Some(old) if old.version >= counter && contents.are_in(&old) => old,
                old => {
                    let before = old.map(|old| old.version);
                    let new = NewBundle {
                        folder: node,
                        output,
                        key_file,
                        name: Some((*node).into()),
                        version: Some(signing::next_version(output, before, now.max(counter))?),
                        machine: Some((*node).into()),
                    };
                    bundle::create(&mut host, &new, &contents, &key)?.0
                }
            };
            sites.left_out.add(output);
            console.out.text(&(described(&seal) + "\n"));
        }
        Ok(exit::SUCCESS)
    }
}

/// The absolute path of a folder that may not exist yet, without links.
fn real(folder: &str) -> Result<String> {
    real_path(&absolute(folder)?, &Linux::new())
}

/// The files that exist, of those that a manifest in `directory` names.
fn named_files(text: String, directory: &str, host: &Linux) -> NameSet {
    let mut files = NameSet::default();
    let add = &mut |file: &str| {
        if host.stat_target(file)?.is_some() {
            files.add(&path::clean(file));
        }
        Ok(())
    };
    // `mesh check` reports the mistakes of a manifest.
    let _ = add_named_files(Source::anonymous(text), (directory, false), host, add);
    files
}

/// Refuses to replace a file that somebody has written by hand.
fn require_composed(file: &str, host: &Linux) -> Result<()> {
    let is_empty = host.stat_target(file)?.is_none_or(|found| found.size == 0);
    if is_empty
        || host
            .read(file, ccm_platform::source::LARGEST)?
            .starts_with(b"# Composed for ")
    {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{file} was not written by ccm mesh compose: remove it, or give -o another path"
    )))
}

fn mode(mode: u32) -> Attributes {
    Attributes {
        mode: Some(mode),
        ..Attributes::default()
    }
}
