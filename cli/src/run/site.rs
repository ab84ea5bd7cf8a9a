//! Collects the files that travel with a manifest: over `--host`, in a bundle, or through a mesh.

use std::iter::successors;

use ccm_core::engine::Loaded;
use ccm_core::engine::check::Check;
use ccm_core::error::Lint;
use ccm_core::host::{FileKind, Files};
use ccm_core::manifest::{SecretFile, Unsent, add_named_files, allowed_by};
use ccm_core::remote::Origin;
use ccm_core::resource::setuid;
use ccm_core::span::Source;
use ccm_core::text::address::SENT_PATTERNS;
use ccm_core::text::path;
use ccm_core::value::{NameMap, NameSet};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::bundle::{Contents, LeftOut, looks_private};
use ccm_platform::site::Site;
use ccm_platform::source::encrypted::is_encrypted;

use super::environment::absolute;
use crate::console::logger::{Console, Level};
use crate::console::problem;

/// The files in a manifest's folder that hold data for the run.
pub(crate) const DATA_FILES: [&str; 2] = [".env", ".hiera"];

/// A manifest and its files.
pub(crate) struct Collection {
    pub(crate) site: Site,
    pub(crate) origin: Origin,
    /// The absolute path of the manifest's folder.
    folder: String,
    /// See [`Unsent::may_remove`].
    may_remove: bool,
}

impl Collection {
    /// Starts with a site that has only the manifest `file`.
    pub(crate) fn new(file: &str, site: Site) -> Result<Self> {
        let (name, folder) = (path::name(file), absolute(&path::parent(file))?);
        let mut origin = Origin::default();
        name.clone_into(&mut origin.file);
        origin.shown = file.strip_suffix(name).unwrap_or_default().to_owned();
        origin.identity = match file {
            "-" => "ssh:".into(),
            _ => format!("ssh:{}/", folder.trim_end_matches('/')),
        };
        origin.is_alone = name != "manifest.yaml";
        let folder = path::clean(&folder);
        Ok(Self {
            site,
            origin,
            folder,
            may_remove: false,
        })
    }

    /// Adds the files that the manifest names, and the whole folder of a `manifest.yaml`.
    pub(crate) fn add_files(
        &mut self,
        manifest: &Source,
        left_out: &LeftOut,
        host: &Linux,
    ) -> Result<Unsent> {
        let Self {
            site,
            origin,
            folder,
            may_remove,
        } = self;
        if !origin.is_alone {
            *site = Site::of_folder(host, &path::clean(&origin.shown), left_out)?;
            // The manifest may be a symlink.
            let manifest = path::join(&[folder, &origin.file]);
            site.add_named(host, (folder, origin), &manifest, left_out)?;
        }
        let add = &mut |path: &str| site.add_named(host, (folder, origin), path, left_out);
        let unsent = add_named_files(manifest.clone(), (folder, !origin.is_alone), host, add)?;
        let mut lists = NameMap::<String>::default();
        for (listed, patterns) in unsent.patterns.iter() {
            let name = site.follow(folder, &path::relative(folder, listed))?;
            lists.or_default(&name).push_str(patterns);
        }
        for (name, patterns) in lists.iter() {
            // A whole folder needs no list, and a copy of that folder would include it.
            if !site.has(name) {
                site.add_bytes(path::join(&[name, SENT_PATTERNS]), patterns.clone().into());
            }
        }
        *may_remove |= unsent.may_remove;
        site.add_missing_submodules(host, folder);
        site.lacks_computed = unsent.computed > 0;
        site.shown.clone_from(&origin.shown);
        site.finish(host, folder);
        Ok(unsent)
    }

    /// Refuses a setuid program of root whose copy would fail on every machine. The target judges
    /// all other copies.
    pub(crate) fn require_copyable(&self, unsent: &Unsent) -> Result<()> {
        for (name, _) in self.site.setuid_files().filter(|(_, ids)| *ids == (0, 0)) {
            if let Some(site) = unsent.plain_copy_of(&path::join(&[&self.folder, name])) {
                let file = path::join(&[&self.origin.shown, name]);
                return Err(setuid::refusal(&file).at(site.clone()));
            }
        }
        Ok(())
    }

    /// Returns an error for each secret key among the files.
    pub(crate) fn secret_keys(&self) -> impl Iterator<Item = Error> {
        self.site.secret_keys().map(|(file, purpose)| {
            Error::invalid(format!(
                "{file} is a secret key that {purpose}, and travels with the site: list it in \
                 .ccmignore"
            ))
        })
    }

    /// Returns an error for each private file of data, in whichever folder.
    fn private_data(&self, top: &Loaded, host: &Linux) -> Vec<Error> {
        let names = self.site.files();
        let data = names.filter(|name| DATA_FILES.contains(&path::name(name)));
        // A manifest that was composed from modules has no file.
        let usual = match host.stat_target(top.source.name()) {
            Ok(Some(_)) => top.source.name(),
            Ok(None) | Err(_) => &self.folder,
        };
        let is_private =
            |name: &str| looks_private(host, &path::join(&[&self.folder, name]), usual);
        // A symlink discloses only a target that travels too.
        let leaking = data.filter_map(|name| {
            let end = self.site.follow(&self.folder, name).ok()?;
            let leaks =
                self.site.has(&end) && (is_private(name) || (end != name && is_private(&end)));
            leaks.then_some(end)
        });
        leaking
            .map(|name| {
                Error::invalid(format!(
                    "{} is private or ignored by git, but whoever gets the bundle can read it: list \
                     it in .ccmignore",
                    path::join(&[&self.origin.shown, &name])
                ))
            })
            .collect()
    }

    /// Adds the `secrets` of the run's top manifest as they are, for the machine to decrypt. Returns
    /// an error for each file that is not encrypted.
    fn add_secrets(&mut self, top: &Loaded, host: &Linux, console: &Console) -> Result<Vec<Error>> {
        let mut clear = Vec::new();
        for file in SecretFile::all_of(&top.source)? {
            if path::is_absolute(&file.written) && !self.has(&file.written) {
                let text = format!(
                    "{} is not packed, so each device must have it",
                    file.written
                );
                problem::report(console, Level::Warn, &Error::invalid(text).at(file.site));
                continue;
            }
            let mut add = || {
                if path::is_absolute(&file.written) {
                    return is_encrypted(host, &file.written);
                }
                let path = path::join(&[&absolute(&top.directory)?, &file.written]);
                let highest = path::highest(&absolute(&top.directory)?, &file.written);
                for path in highest.iter().chain([&path]) {
                    self.site
                        .add_named(
                            host,
                            (&self.folder, &self.origin),
                            path,
                            &LeftOut::default(),
                        )
                        .map_err(|error| with_advice_to_encrypt(error, path, host))?;
                }
                is_encrypted(host, &path)
            };
            if !add().map_err(|error| error.at(file.site.clone()))? {
                let text = format!(
                    "{} is not encrypted, and whoever gets the bundle can read it: encrypt it with \
                     age or sops",
                    file.name
                );
                clear.push(Error::invalid(text).at(file.site));
            }
        }
        Ok(clear)
    }

    /// Returns an error for each file or folder that `check` has reached by a computed path, and
    /// that the site lacks. Nothing is said of the content of such a folder. A folder gets a plain
    /// warning, since the target may choose another folder, or create it.
    pub(crate) fn lacking(
        &self,
        check: &Check,
        unsent: &Unsent,
        host: &Linux,
    ) -> Result<Vec<Error>> {
        let (mut errors, mut lacking) = (Vec::new(), NameSet::default());
        // The paths are sorted, so a folder comes before its content.
        for file in check.files() {
            let (is_needed, is_optional) = match host.stat_target(file) {
                Ok(Some(found)) if found.kind == FileKind::Directory => {
                    (check.is_source(file), true)
                }
                Ok(Some(found)) => (found.kind == FileKind::Regular, false),
                Ok(None) | Err(_) => continue,
            };
            let full = path::clean(&absolute(file)?);
            if !is_needed || self.has(&full) {
                continue;
            }
            let mut folders = successors(Some(&*full), |path| Some(path.rsplit_once('/')?.0));
            if !unsent.is_literal(&full) && !folders.any(|folder| lacking.contains(folder)) {
                let error = Error::invalid(format!(
                    "{file} would not be sent: start a computed path with a folder, as in \
                     files/{{{{ Data.name }}}}, and do not list the file in .ccmignore"
                ));
                errors.push(if is_optional {
                    error.named(Lint::UnsentFile)
                } else {
                    error
                });
            }
            lacking.insert(full.into());
        }
        errors.retain(|error| !unsent.allowed.hides(error));
        Ok(errors)
    }

    /// Adds what a target cannot see: which manifests are closed on purpose, and what was left out,
    /// so that a `purge` spares it.
    #[cfg(feature = "ssh")]
    pub(crate) fn prepare_for_ssh(&mut self, host: &Linux) -> Result<()> {
        self.site.add_usual_modes(&self.folder);
        self.origin.left_out = self.site.left_out(host, &self.folder, &self.origin)?;
        Ok(())
    }

    /// Whether the site has a local file or folder. A part of a folder does not count.
    pub(crate) fn has(&self, file: &str) -> bool {
        self.name_of(file)
            .and_then(|name| self.site.follow(&self.folder, &name))
            .is_ok_and(|name| self.site.has(&name) || (name == "." && !self.origin.is_alone))
    }

    /// The name that a local file has in the site.
    pub(crate) fn name_of(&self, file: &str) -> Result<String> {
        Ok(path::relative(&self.folder, &path::clean(&absolute(file)?)))
    }

    /// The members of a bundle, with the `secrets` of the run's `top` manifest.
    ///
    /// # Errors
    /// If the bundle would carry a secret that anyone can read, and `top` does not allow that. All
    /// but the last of these errors are shown.
    pub(crate) fn into_contents(
        mut self,
        top: &Loaded,
        host: &Linux,
        console: &Console,
    ) -> Result<Contents> {
        let mut leaks = self.add_secrets(top, host, console)?;
        if !allowed_by(&top.source).has(Lint::PackedSecret) {
            leaks.extend(self.private_data(top, host));
            leaks.extend(self.secret_keys());
            let mut leaks = leaks.into_iter().map(|leak| leak.named(Lint::PackedSecret));
            if let Some(last) = leaks.next_back() {
                leaks.for_each(|leak| problem::report(console, Level::Error, &leak));
                return Err(last);
            }
        }
        if self.may_remove {
            self.site.add_patterns(host, &self.folder, &self.origin)?;
        }
        let main = self.name_of(top.source.name())?;
        Contents::of_site(self.site, &self.folder, &self.origin.file, &main)
    }
}

/// Adds advice to the error for a file of secrets that is left out, as in a captured site.
fn with_advice_to_encrypt(error: Error, file: &str, host: &Linux) -> Error {
    let exists = matches!(host.stat(file), Ok(Some(found)) if found.kind == FileKind::Regular);
    if !exists || file.ends_with(".age") {
        return error;
    }
    error.with_hint("encrypt it to secrets.age, name that in `secrets`, and delete the original")
}

/// The files that never reach another machine's disk: the decryption key, and the data files here
/// and in `folder`.
pub(crate) fn private_files(folder: &str) -> LeftOut {
    let identity = ccm_platform::source::encrypted::own_identity().unwrap_or_default();
    let mut files = LeftOut::of(&[&identity]);
    for name in DATA_FILES {
        files.add(name);
        files.add(&format!("{folder}/{name}"));
    }
    files
}
