//! `ccm check --since`: loads the old revision, and shows what it leaves on the machine.

use ccm_core::engine::check::{self, Dropped, Revision, Since};
use ccm_core::manifest::SecretFile;
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::Linux;

use super::check::{Check, Site};
use crate::console::logger::Console;
use crate::console::problem;

impl Check {
    /// Refuses `--since` where it cannot work.
    pub(super) fn require_comparable(&self) -> Result<()> {
        if !cfg!(feature = "since") {
            let text = "this build of ccm lacks --since: run this command on a workstation";
            return Err(Error::invalid(text));
        }
        if !self.more.is_empty() {
            return Err(Error::invalid("--since takes only one new manifest"));
        }
        Ok(())
    }

    /// Checks the manifest for each machine, and compares it with the revision `old_name`.
    ///
    /// # Errors
    /// If one of the two manifests cannot be loaded.
    pub(super) fn compare(
        &self,
        old_name: &str,
        check: &mut check::Check,
        console: &Console,
    ) -> Result<Since> {
        let (host, mut hiera) = (Linux::new(), None);
        let (mut since, mut old_check) = (Since::default(), check::Check::default());
        let old = self.open(old_name, &host, console);
        let mut old =
            old.map_err(|error| {
                error.doing(if std::path::Path::new(old_name).exists() || old_name.contains('.') {
                "--since"
            } else {
                "--since takes an old copy of the manifest, such as `git worktree add` makes"
            })
            })?;
        let mut new = self.open(&self.manifest, &host, console)?;
        self.add_data(&mut new, &mut hiera, check, &host, console)?;
        let is_read = (self.add_data(&mut old, &mut hiera, &mut old_check, &host, console)).is_ok();
        if is_read {
            lend_secrets(&new, &mut old);
        } else {
            since.add_unlisted(old.loaded.source.name());
        }
        let [load_old, load_new] = [&old, &new].map(|site| {
            let host = &host;
            move |directory: &str, name: &str| site.loader.load(host, console, directory, name)
        });
        for file in self.machines() {
            // The facts are read once, since they may come from a pipe.
            let facts = self.facts_of(file, &host, console);
            let run = |site: &Site| {
                let facts = facts.as_ref().map_err(Error::copy)?;
                site.run(facts.clone(), &host, console)
            };
            if !is_read {
                check.add_machine(&new.loaded, run(&new), file.is_none(), (&host, &load_new));
                continue;
            }
            let sides = [(&mut old_check, &old, &load_old), (check, &new, &load_new)];
            let sides = sides.map(|(check, site, load)| Revision {
                check,
                loaded: &site.loaded,
                run: run(site),
                load,
            });
            since.add_machine(sides, file.is_none(), &host);
        }
        Ok(since)
    }

    /// Warns of each old resource. Its source line is not shown, since it may have a key.
    pub(super) fn warn_of_dropped(&self, all: &[Dropped], console: &Console) {
        for dropped in all {
            let text = format!(
                "{}{}: {} ({}:{})",
                self.with_files(&dropped.machines),
                dropped.resource,
                dropped.message,
                dropped.site.source.name(),
                dropped.site.position().line
            );
            problem::warn(console, &Error::invalid(text));
        }
    }

    /// The list `dropped` of `--json`.
    pub(super) fn dropped_as_json(&self, all: &[Dropped], console: &Console) -> Value {
        let record = |dropped: &Dropped| {
            let mut record = Map::new();
            record.insert("resource", console.private.hide(&dropped.resource));
            record.insert("message", console.private.hide(&dropped.message));
            let files = self.files(&dropped.machines).into_iter().map(Value::from);
            record.insert("facts", files.collect::<Vec<_>>());
            record.insert("file", &*hide_credentials(dropped.site.source.name()));
            record.insert("line", u64::from(dropped.site.position().line));
            Value::Map(record)
        };
        Value::list(all.iter().map(record).collect())
    }
}

/// Gives the secrets of the new revision to an old one that lacks some of its own. A file that git
/// ignores is in no old checkout, and is the same for both.
fn lend_secrets(new: &Site, old: &mut Site) {
    let listed = || SecretFile::all_of(&old.loaded.source).map_or(0, |files| files.len());
    if new.secrets > 0 && listed() > old.secrets {
        let lent = new.data.iter().take(new.secrets).cloned();
        old.data = lent.chain(old.data.drain(..)).collect();
        old.secrets += new.secrets;
    }
}
