//! The files of a mesh: its record, and the folder of its modules.

use std::path::Path;

use ccm_core::host::Files;
use ccm_core::roster::compose::with_roster;
use ccm_core::roster::module::BUILT_IN;
use ccm_core::roster::{Mesh, Module, Record};
use ccm_core::span::Source;
use ccm_core::text::address::has_scheme;
use ccm_core::text::path;
use ccm_core::yaml::{self, Limits};
use ccm_core::{Error, Result};
use ccm_platform::source::{self, LARGEST};
use ccm_platform::{Linux, facts, trusted};

use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::run::environment::absolute;
use crate::run::{inputs, load};

pub(super) struct MeshFiles {
    /// The path of the record.
    pub(super) record: String,
    /// The folder of modules. Without it there are only the built-in ones.
    modules: Option<String>,
    /// Whether content that the YAML reader ignores in the record is an error instead of a warning.
    pub(super) must_be_whole: bool,
}

impl MeshFiles {
    /// Uses the files on the command line, or those in the usual places.
    pub(super) fn find(
        record: Option<String>,
        modules: Option<String>,
        host: &Linux,
        console: &Console,
    ) -> Result<Self> {
        let record = match record {
            Some(record) => record,
            None => standard("mesh.yaml", host, console)?.ok_or_else(|| {
                Error::invalid("no mesh.yaml here or in the configuration directory: give --mesh")
            })?,
        };
        let mut files = Self::modules_only(modules, host, console)?;
        let beside = path::join(&[&path::parent(&record), "modules"]);
        if files.modules.is_none() && beside != "modules" && Path::new(&beside).is_dir() {
            files.modules = is_trusted(&beside, console)?.then_some(beside);
        }
        Ok(Self { record, ..files })
    }

    /// Locates only the module folder, for commands that need no roster.
    pub(super) fn modules_only(
        modules: Option<String>,
        host: &Linux,
        console: &Console,
    ) -> Result<Self> {
        let modules = match modules {
            Some(folder) => Some(folder),
            None => standard("modules", host, console)?,
        };
        Ok(Self {
            record: String::new(),
            modules,
            must_be_whole: false,
        })
    }

    /// Marks a manifest that `apply` or `push` has composed as that of `node` in this roster.
    pub(super) fn mark(&self, manifest: &str, node: &str) -> Result<String> {
        let record = &self.record;
        let place = if has_scheme(record) {
            record.clone()
        } else if Path::new(record).is_file() && !load::is_descriptor(record) {
            path::clean(&absolute(record)?)
        } else {
            // A pipe has no place, so each revision counts as a mesh of its own.
            manifest.into()
        };
        Ok(with_roster(manifest, &format!("{place} {node}")))
    }

    /// Reads the mesh. If it has errors, shows all of them and returns `None`.
    pub(super) fn read(&self, host: &Linux, console: &Console) -> Result<Option<Mesh>> {
        let load = || source::load_data(host, &self.record);
        let loaded = load::read(console, &self.record, load)?;
        let document = yaml::read(&loaded.into_data(), &Limits::default())?;
        match document.ignored() {
            Some(error) if self.must_be_whole => return Err(error),
            Some(warning) => problem::warn(console, &warning),
            None => {}
        }
        for warning in document
            .slips()?
            .iter()
            .chain(&document.blank_keys("machines", 2))
        {
            problem::warn(console, warning);
        }
        let known = self.names(host)?;
        let mesh = Record::read(&document).and_then(|record| {
            let modules = self.used(&record, &known, host, console)?;
            let names: Vec<&str> = known.iter().map(String::as_str).collect();
            Mesh::new(record, modules, &names)
        });
        match mesh {
            Ok(mesh) => {
                for warning in mesh.warnings() {
                    console.diagnose(Level::Warn, &warning, &[]);
                }
                Ok(Some(mesh))
            }
            Err(faults) => {
                for fault in &faults {
                    problem::show(console, fault);
                }
                Ok(None)
            }
        }
    }

    /// Loads the modules that the record's machines use. Unknown modules are skipped here and
    /// reported by [`Mesh::new`].
    fn used(
        &self,
        record: &Record,
        known: &[String],
        host: &Linux,
        console: &Console,
    ) -> core::result::Result<Vec<Module>, Vec<Error>> {
        let machines = record.machines.iter();
        let mut used: Vec<&str> = machines
            .flat_map(|machine| machine.modules.iter().map(|(name, _)| &**name))
            .filter(|name| known.iter().any(|known| known == name))
            .collect();
        used.sort_unstable();
        used.dedup();
        let (mut modules, mut faults) = (Vec::new(), Vec::new());
        for name in used {
            let manifest = self.manifest(name, host).map_err(|error| vec![error]);
            let read = |source| match inputs::read_yaml(&source, console) {
                Ok(document) => {
                    for warning in &document.blank_keys("resources", 1) {
                        problem::warn(console, warning);
                    }
                    Module::read(name, &document)
                }
                Err(error) => Err(vec![error.doing(format!("module {name}"))]),
            };
            match manifest.and_then(read) {
                Ok(module) => modules.push(module),
                Err(more) => faults.extend(more),
            }
        }
        if faults.is_empty() {
            Ok(modules)
        } else {
            Err(faults)
        }
    }

    /// All modules, built-in ones included, sorted.
    pub(super) fn names(&self, host: &Linux) -> Result<Vec<String>> {
        let mut names: Vec<String> = BUILT_IN
            .iter()
            .map(|(name, _)| (*name).to_owned())
            .collect();
        if let Some(folder) = &self.modules {
            for name in host.list(folder)? {
                if self.file(&name, host)?.is_some() {
                    names.push(name);
                }
            }
        }
        names.sort_unstable();
        names.dedup();
        Ok(names)
    }

    /// Finds a module's manifest file in the module folder.
    fn file(&self, name: &str, host: &Linux) -> Result<Option<String>> {
        let Some(folder) = &self.modules else {
            return Ok(None);
        };
        let mut found = None;
        for file in ["module.yaml", "module.yml", "module.json"] {
            let file = path::join(&[folder, name, file]);
            let there = matches!(host.stat_target(&file), Ok(Some(_)));
            if there && let Some(first) = found.replace(file.clone()) {
                return Err(Error::invalid(format!(
                    "module {name} has two manifests, {first} and {file}"
                )));
            }
        }
        Ok(found)
    }

    /// Reads the manifest of a module.
    pub(super) fn manifest(&self, name: &str, host: &Linux) -> Result<Source> {
        if let Some(file) = self.file(name, host)? {
            let bytes = host.read(&file, LARGEST)?;
            let text = String::from_utf8(bytes)
                .map_err(|_| Error::invalid(format!("{file} is not UTF-8")))?;
            return Ok(Source::of_file(file, text));
        }
        match BUILT_IN.iter().find(|(known, _)| *known == name) {
            Some((_, text)) => Ok(Source::new(format!("built-in:{name}"), *text)),
            None => Err(Error::invalid(format!("unknown module {name}"))),
        }
    }
}

/// Looks for `name` in the working directory, if it can be trusted there, and then in the
/// configuration directories.
fn standard(name: &str, host: &Linux, console: &Console) -> Result<Option<String>> {
    if is_trusted(name, console)? {
        return Ok(Some(name.to_owned()));
    }
    for folder in facts::files::directories().iter().rev() {
        let place = path::join(&[folder, name]);
        if host.stat_target(&place)?.is_some() {
            return Ok(Some(place));
        }
    }
    Ok(None)
}

/// Whether a path exists, and no other user can have written it. Warns if one can.
fn is_trusted(path: &str, console: &Console) -> Result<bool> {
    let mut warnings = Vec::new();
    let is_usable = trusted::is_usable_here(path, &mut warnings)?;
    for warning in &warnings {
        problem::warn(console, warning);
    }
    Ok(is_usable)
}
