//! Loads manifests, and checks the bundles that they come in. [`super::inputs`] loads the rest.

use std::cell::{Cell, RefCell};
use std::fmt::Display;
use std::path::Path;
use std::time::{Duration, Instant};

use ccm_core::engine::Loaded;
use ccm_core::host::{Clock, Processes};
use ccm_core::manifest::Handover;
use ccm_core::parts::RETIRES;
use ccm_core::roster::compose::roster_of;
use ccm_core::roster::is_of_mesh;
use ccm_core::span::Source;
use ccm_core::text::address::{END_OF_REPOSITORY, END_OF_TOP, SENT, has_scheme, is_remote};
use ccm_core::text::path;
use ccm_core::{Error, Result};
use ccm_platform::cache::Kept;
use ccm_platform::remote::received;
use ccm_platform::unpack::Unpacked;
use ccm_platform::{Linux, bundle, root, source, time_since_boot};

use super::applied::Bundle;
use super::environment::absolute;
use super::guard::Guard;
use super::parts;
use crate::console::logger::{Console, Level, shown};

/// For this time after a boot, `ccm apply` waits for the server of its site.
const FRESH_BOOT: Duration = Duration::from_secs(300);
/// How long it waits.
const PATIENCE: Duration = Duration::from_secs(45);
/// The time between two attempts.
const PAUSE: Duration = Duration::from_secs(1);

/// Loads manifests, and keeps their unpacked files until the run ends.
#[derive(Default)]
pub(crate) struct Loader {
    unpacked: RefCell<Vec<Unpacked>>,
    /// The folder of a manifest in the agent's cache. It is not removed after the run.
    kept: RefCell<Option<String>>,
    /// The unpacked or cached folders that came from signed bundles.
    sealed: RefCell<Vec<String>>,
    /// The value of `--manifest`.
    chosen: Option<String>,
    /// Whether nothing asks for the revision of the top manifest.
    pub(crate) skips_revision: bool,
    /// The archive from which `--manifest` has chosen, or whose generated manifest has handed over.
    repository: RefCell<Option<Repository>>,
    /// The modules of a machine that also has its own manifest.
    modules: RefCell<Option<Loaded>>,
    /// What identifies the mesh of the top manifest, if its path or address does not.
    pub(crate) mesh_origin: RefCell<Option<String>>,
    /// Whether the top manifest, or its archive, came through a pipe.
    is_piped: Cell<bool>,
    pub(crate) guard: Guard,
}

/// An unpacked repository. Its commands start where they would with `--host`.
#[derive(Clone)]
struct Repository {
    top: String,
    /// The folder of the top manifest, if that is a `manifest.yaml`. Only the commands of the
    /// manifests in it start in their own folders.
    site: Option<String>,
}

impl Loader {
    /// A loader for manifests that `guard` accepts.
    pub(crate) fn new(guard: Guard) -> Self {
        Self {
            guard,
            ..Self::default()
        }
    }

    /// Sets the manifest to take from the tarball on the command line.
    pub(crate) fn choosing(self, chosen: Option<String>) -> Self {
        Self { chosen, ..self }
    }

    /// Loads a manifest: a file or folder relative to `directory`, an address, or `-`.
    pub(crate) fn load(
        &self,
        host: &Linux,
        console: &Console,
        directory: &str,
        name: &str,
    ) -> Result<Loaded> {
        if name == Handover::MODULES
            && let Some(modules) = &*self.modules.borrow()
        {
            return Ok(modules.clone());
        }
        let loaded = self.load_file(host, console, directory, name)?;
        let is_signed = self.is_sealed(&loaded.directory);
        let loaded = if directory.is_empty() {
            self.hand_over(host, console, loaded)?
        } else if loaded.digest.is_some() {
            self.skip_generated(host, console, loaded)?
        } else {
            return Ok(loaded);
        };
        if is_signed {
            self.guard.check_data_of_bundle(&loaded.source)?;
        }
        Ok(loaded)
    }

    /// Whether a file or folder came from a signed bundle.
    fn is_sealed(&self, name: &str) -> bool {
        let (name, sealed) = (path::clean(name), self.sealed.borrow());
        (sealed.iter()).any(|folder| Path::new(&name).starts_with(path::clean(folder)))
    }

    /// Loads the site that `ccm apply` names. Soon after a boot, waits for its server, since the
    /// network may still be coming up, and a first boot's command never runs again.
    pub(crate) fn load_site(&self, host: &Linux, console: &Console, name: &str) -> Result<Loaded> {
        let (began, mut has_told) = (Instant::now(), false);
        let may_wait = is_remote(name) && time_since_boot() < FRESH_BOOT;
        loop {
            let error = match self.load(host, console, "", name) {
                Err(error) if may_wait && error.is_temporary() => error,
                result => return result,
            };
            if began.elapsed() + PAUSE >= PATIENCE {
                return Err(error);
            }
            if !std::mem::replace(&mut has_told, true) {
                let text = format!(
                    "the machine has just booted, so ccm waits up to {} for the server: {error}",
                    shown(PATIENCE)
                );
                console.diagnose(Level::Warn, &text, &[]);
            }
            host.sleep(PAUSE);
            if host.stop_requested().is_some() {
                return Err(error);
            }
        }
    }

    /// Loads the manifest of an `apply`, and refuses it if this build lacks a part that it needs.
    /// The run may have just written that manifest.
    pub(crate) fn load_child(
        &self,
        host: &Linux,
        console: &Console,
        directory: &str,
        name: &str,
    ) -> Result<Loaded> {
        let child = self.load(host, console, directory, name)?;
        parts::require_for_manifest(&child, host).map(|()| child)
    }

    /// Replaces the generated manifest of a bundle that is a child by the manifest that its author
    /// wrote, which then gets the `data` of the `apply`.
    fn skip_generated(&self, host: &Linux, console: &Console, mut child: Loaded) -> Result<Loaded> {
        // The manifest of a bundle may lead to a composed one.
        for _ in 0..2 {
            let handover = Handover::of(&child.source);
            let Some(handover) = handover.filter(|handover| handover.modules.is_none()) else {
                break;
            };
            let file = handover.path(&child.directory, child.unpacked)?;
            let main = self.load_file(host, console, ".", &file)?;
            child = Loaded {
                identity: child.identity,
                digest: child.digest,
                ..main
            };
        }
        Ok(child)
    }

    /// Identifies the mesh by a bundle's name and signing key. The name alone is not enough, since
    /// every mesh names the bundle after the machine.
    fn set_mesh_origin(&self, bundle: &str, key: &dyn Display) {
        self.mesh_origin.replace(Some(format!("{bundle} {key}")));
    }

    /// Replaces a generated top manifest by the manifest that it hands the run over to. The run
    /// keeps its identity and revision.
    pub(crate) fn hand_over(
        &self,
        host: &Linux,
        console: &Console,
        mut top: Loaded,
    ) -> Result<Loaded> {
        if RETIRES && is_of_mesh(&top.source) {
            // A pipe has no place, so each revision counts as a mesh of its own.
            let piped = self.is_piped.get().then(|| top.source.text());
            if let Some(origin) = roster_of(&top.source).or(piped) {
                self.mesh_origin.replace(Some(origin.into()));
            }
        }
        let mut is_last = false;
        while let Some(handover) = Handover::of(&top.source) {
            if is_last {
                return Err(Error::invalid(format!(
                    "{} was composed by ccm mesh, and cannot be the `manifest` of a machine",
                    top.source.name()
                )));
            }
            // Only the manifest of a bundle may lead to a composed one.
            is_last =
                self.repository.borrow().is_some() || !top.unpacked || handover.modules.is_some();
            let file = source::manifest_of(&handover.path(&top.directory, top.unpacked)?)?;
            let root = match top
                .directory
                .split_once(END_OF_TOP)
                .filter(|_| top.unpacked)
            {
                Some((root, _)) => Some(root.to_owned()),
                None => file
                    .split_once(SENT)
                    .map(|(private, _)| [private, SENT].concat()),
            };
            let site = file.strip_suffix("/manifest.yaml").map(str::to_owned);
            self.repository
                .replace(root.map(|top| Repository { top, site }));
            let mut main = self.load_file(host, console, ".", &file)?;
            if main.digest.is_some() {
                return Err(Error::invalid(format!(
                    "{file} is an archive, and cannot be the `manifest` of a machine"
                )));
            }
            // A bundle that was packed again has no signer to identify its mesh.
            if RETIRES && self.is_piped.get() && is_of_mesh(&main.source) {
                (self.mesh_origin.borrow_mut()).get_or_insert_with(|| main.source.text().into());
            }
            if handover.modules.is_some() || (RETIRES && is_of_mesh(&top.source)) {
                main.source = (main.source).after_modules(handover.modules.clone(), &top.directory);
            }
            if let Some(source) = handover.modules {
                let modules = Loaded {
                    source,
                    identity: Handover::MODULES.into(),
                    ..top.clone()
                };
                parts::require_for_manifest(&modules, host)?;
                self.modules.replace(Some(modules));
            }
            top = Loaded {
                identity: top.identity,
                digest: top.digest,
                ..main
            };
        }
        self.guard.follow_top(&top.source);
        Ok(top)
    }

    fn load_file(
        &self,
        host: &Linux,
        console: &Console,
        directory: &str,
        name: &str,
    ) -> Result<Loaded> {
        // `directory` is empty only for the manifest named on the command line.
        let is_named = directory.is_empty();
        let reference = match received::site() {
            Some((folder, origin)) if is_named => format!("{folder}/{}", origin.file),
            _ if is_named || has_scheme(name) => name.to_string(),
            _ => path::resolve(directory, name),
        };
        // Resolve a folder to its manifest.yaml, so that both names give the same identity.
        let reference = if is_named {
            root::outside(|| source::manifest_of(&reference))?
        } else {
            source::manifest_of(&reference)?
        };
        let below = |folder: &String| {
            path::clean(&reference)
                .strip_prefix(&**folder)
                .is_some_and(|rest| rest.starts_with('/'))
        };
        let folder = |tree: &Unpacked| tree.folder().to_string_lossy().into_owned();
        let outer = (self.unpacked.borrow().iter().map(folder))
            .chain(self.kept.borrow().clone())
            .find(below);
        let repository = self
            .repository
            .borrow()
            .clone()
            .filter(|repository| repository.site.as_ref().is_some_and(below));
        let outer = outer.or(repository.map(|repository| repository.top));
        let trust = self.guard.trust(self.is_sealed(&reference));
        let chosen = self.chosen.as_deref().filter(|_| is_named);
        let mut loaded = read(console, &reference, || {
            if is_named {
                let options = source::LoadOptions {
                    chosen,
                    skips_revision: self.skips_revision,
                };
                source::load_named(host, &reference, &trust, options)
            } else {
                source::load(host, &reference, &trust)
            }
        })?;
        if loaded.seal.is_none() {
            self.guard.check_unsigned(&reference, false)?;
        }
        let mut identity = if has_scheme(&reference) {
            reference.clone()
        } else {
            root::outside(|| absolute(&reference))?
        };
        if is_named
            && received::site().is_some()
            && let Some((private, _)) = loaded.folder.split_once(SENT)
        {
            host.confine_all(&[private, SENT].concat())?;
        }
        let sent = rename_if_sent(&mut loaded, &mut identity);
        if is_named {
            (self.is_piped).set(path::name(&identity) == "-" || is_descriptor(&identity));
        }
        // Name a manifest of a bundle by its path in the repository.
        if let Some((_, name)) = loaded.name.split_once(SENT) {
            loaded.name = name.trim_start_matches('/').to_owned();
        }
        if let Some(seal) = &loaded.seal {
            self.guard.warn_of_keys(host, console);
            self.guard.check_machine(seal)?;
            let bundle = Bundle {
                name: seal.name.clone(),
                version: seal.version,
                digest: Some(seal.digest.clone()),
            };
            self.guard.admit(&identity, bundle)?;
            if is_named {
                self.set_mesh_origin(&seal.name, &seal.key);
            }
            let pairs = [
                ("bundle", seal.name.clone()),
                ("version", seal.version.to_string()),
            ];
            console.diagnose(Level::Info, "signature verified", &pairs);
            let folders = loaded.unpacked.iter().map(folder);
            self.sealed.borrow_mut().extend(folders);
        } else if let Some(tree) = &loaded.unpacked
            && tree.folder().join(bundle::SIGNATURE).exists()
        {
            let text = "this bundle was compressed or packed again, so its signature, version and \
                        machine are not checked: use the original .ccm file";
            console.diagnose(Level::Warn, text, &[("manifest", loaded.name.clone())]);
        }
        let top = loaded.unpacked.as_ref().map(folder).or(outer).or(sent);
        if let (Some(chosen), Some(top)) = (chosen, &top) {
            // Each manifest of a tarball has its own pending refreshes.
            identity = format!(
                "{identity}:{}",
                path::clean(chosen).trim_end_matches("/manifest.yaml")
            );
            let is_folder = loaded.name.rsplit(['/', ':']).next() == Some("manifest.yaml");
            self.repository.replace(Some(Repository {
                top: top.clone(),
                site: is_folder.then(|| loaded.folder.clone()),
            }));
        }
        if loaded.seal.is_none() {
            self.guard.admit_unsigned(&identity, &reference);
        }
        self.unpacked.borrow_mut().extend(loaded.unpacked);
        Ok(Loaded {
            source: Source::of_file(loaded.name, loaded.text),
            unpacked: top.is_some(),
            directory: match top {
                Some(top) => self.marked(&loaded.folder, &top),
                None => loaded.folder,
            },
            identity,
            digest: loaded.digest,
        })
    }

    /// Marks the top of the unpacked tree in `folder`. Relative paths cannot lead above it.
    fn marked(&self, folder: &str, top: &str) -> String {
        let folder = path::clean(folder);
        let is_in = |site: &String| Path::new(&folder).starts_with(site);
        let mark = match &*self.repository.borrow() {
            Some(repository)
                if repository.top == top && !repository.site.as_ref().is_some_and(is_in) =>
            {
                END_OF_REPOSITORY
            }
            _ => END_OF_TOP,
        };
        folder.replacen(top, &[top, mark].concat(), 1)
    }

    /// Loads a remote manifest from the agent's cache. `identity` is its address.
    pub(crate) fn load_kept(
        &self,
        host: &Linux,
        console: &Console,
        kept: &Kept,
        identity: &str,
    ) -> Result<Loaded> {
        self.kept.replace(Some(path::clean(&kept.folder)));
        host.confine(&path::clean(&kept.folder), &kept.links);
        if let Some(seal) = &kept.seal {
            let keys = self.guard.trust(false).keys(host)?;
            self.guard.warn_of_keys(host, console);
            if !keys.iter().any(|key| key.id.to_string() == seal.key) {
                let text = format!(
                    "{identity} is signed with key {}, which is no longer trusted",
                    seal.key
                );
                return Err(Error::invalid(text));
            }
            let bundle = Bundle {
                name: seal.name.clone(),
                version: seal.version,
                digest: seal.digest.clone(),
            };
            self.guard.admit(identity, bundle)?;
            self.set_mesh_origin(&seal.name, &seal.key);
            self.sealed.borrow_mut().push(kept.folder.clone());
        } else {
            self.guard.admit_unsigned(identity, identity);
        }
        let loaded = self.load(host, console, "", &kept.manifest)?;
        Ok(Loaded {
            identity: identity.to_owned(),
            digest: Some(kept.digest.clone()),
            ..loaded
        })
    }
}

/// The top manifest of a run of `manifest`, whose files are in the local `directory`.
pub(crate) fn top_of(
    manifest: &Source,
    directory: &str,
    host: &Linux,
    console: &Console,
) -> Result<Loaded> {
    let loaded = Loaded {
        directory: directory.into(),
        ..Loaded::new(manifest.clone())
    };
    Loader::new(Guard::for_check(None)).hand_over(host, console, loaded)
}

/// Whether a path stands for whatever the caller has opened, such as standard input.
pub(crate) fn is_descriptor(path: &str) -> bool {
    let starts = ["/dev/stdin", "/dev/fd/", "/proc/self/fd/"];
    starts.iter().any(|start| path.starts_with(start))
}

/// Renames a manifest sent by `--host` to its path on the sender, since the folder it is received
/// in changes with every run. If it arrived as part of a whole folder, returns the local directory
/// that corresponds to the sender's root.
fn rename_if_sent(loaded: &mut source::Loaded, identity: &mut String) -> Option<String> {
    let (folder, origin) = received::site()?;
    let own = origin.folder();
    let top = folder.strip_suffix(&own).unwrap_or(folder);
    // Search for the folder anywhere in the path, since `--root` prefixes it with a mount point.
    let from_site = |path: &str| Some(path::relative(&own, path.split_once(top)?.1));
    let (name, file) = from_site(&loaded.name).zip(from_site(identity))?;
    if !path::is_local(&file) {
        loaded.name = path::join(&[&origin.shown, &name]);
        *identity = path::join(&[&origin.identity, &file]);
        return None;
    }
    loaded.name = [&*origin.shown, &name].concat();
    *identity = [&*origin.identity, &file].concat();
    // A composed manifest has the same name and identity as with `ccm mesh apply`.
    if name == origin.file && name.starts_with("mesh:") {
        (loaded.name, *identity) = (name, file);
    }
    (!origin.is_alone).then(|| top.to_owned())
}

/// Calls `read`, and logs the name of the source and the time taken.
pub(crate) fn read<T>(
    console: &Console,
    name: &str,
    read: impl FnOnce() -> Result<T>,
) -> Result<T> {
    let began = log_start(console, name);
    let result = if is_remote(name) {
        console.during(format!("downloading {name}"), read)
    } else {
        read()
    };
    log_end(console, name, began);
    result
}

fn log_start(console: &Console, name: &str) -> Instant {
    console.diagnose(Level::Info, "reading", &[("source", name.into())]);
    Instant::now()
}

fn log_end(console: &Console, name: &str, began: Instant) {
    let pairs = [("source", name.into()), ("runtime", shown(began.elapsed()))];
    console.diagnose(Level::Debug, "finished reading", &pairs);
}
