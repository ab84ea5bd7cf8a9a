//! Decides which manifests this machine accepts, by its policy and the versions of bundles.
//!
//! A bundle is signed together with its name and version. The state directory has the last version
//! that was applied for each name. Older versions are refused, so that an attacker cannot replay an
//! old manifest. This needs no clock.
//!
//! A bundle can also name the only machine that may apply it. Otherwise whoever controls the server
//! could give a machine the manifest of another one.

use std::cell::{Cell, RefCell};

use ccm_core::error::{Allowed, Cause, Kind, Lint};
use ccm_core::span::Source;
use ccm_core::text::address::is_remote;
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::Value;
use ccm_core::yaml::{self, Limits};
use ccm_core::{Error, Result};
use ccm_platform::bundle::{Seal, Trust};
use ccm_platform::cache::Kept;
use ccm_platform::{Linux, root, state, trusted};

use super::environment;
use crate::console::logger::Console;
use crate::console::problem;

/// Decides which manifests are accepted.
#[derive(Default)]
pub(crate) struct Guard {
    trust: Trust,
    policy: Policy,
    /// Warnings about ignored parts of the policy files.
    ignored: Vec<Error>,
    allow_rollback: bool,
    /// The machine name that overrides the host name, if one was given.
    node: Option<String>,
    /// Whether manifests are only checked, in which case a bundle for any machine is accepted.
    is_for_check: bool,
    /// The version of a bundle whose run was undone: see [`Guard::after_undo`].
    undone: Cell<Option<u64>>,
    /// Bundles that were loaded but not run yet: the identity of their manifest, their name and
    /// version.
    loaded: RefCell<Vec<(String, String, u64)>>,
}

/// The keys of `policy.yaml`; `None` for one that is not set.
#[derive(Default, Clone, Copy)]
struct Policy {
    require_signature: Option<bool>,
    refuse_unsigned_data: Option<bool>,
}

impl Guard {
    /// Reads the policy. Both the policy and a key on the command line can require signatures.
    pub(crate) fn new(key: Option<String>, allow_rollback: bool) -> Result<Self> {
        let (mut policy, mut ignored) = (Policy::default(), Vec::new());
        for directory in trusted::directories() {
            policy = root::outside(|| policy.with_file_in(&directory, &mut ignored))?;
        }
        let required = key.is_some() || policy.require_signature == Some(true);
        Ok(Self {
            trust: Trust { required, key },
            policy,
            ignored,
            allow_rollback,
            ..Self::default()
        })
    }

    /// Warns about ignored parts of the policy files.
    pub(crate) fn warn_of_policy(&self, console: &Console) {
        for warning in &self.ignored {
            problem::warn(console, warning);
        }
    }

    /// Creates a guard for manifests that are only checked. It ignores this machine's policy and
    /// recorded bundle versions.
    pub(crate) fn for_check(key: Option<String>) -> Self {
        let required = key.is_some();
        Self {
            trust: Trust { required, key },
            allow_rollback: true,
            is_for_check: true,
            ..Self::default()
        }
    }

    /// Sets the machine name that bundles are checked against, instead of the host name.
    pub(crate) fn on_node(self, node: Option<String>) -> Self {
        Self { node, ..self }
    }

    /// Accepts the agent's stored copy of the bundle that was in use before `version` was tried and
    /// undone. Only the first bundle that is loaded may be older than `version`, and the recorded
    /// version is not lowered.
    pub(crate) fn after_undo(self, version: Option<u64>) -> Self {
        self.undone.set(version);
        self
    }

    /// Returns the signature requirements for a manifest. If `in_bundle` is set, the manifest is
    /// inside a verified bundle and needs no signature of its own.
    pub(crate) fn trust(&self, in_bundle: bool) -> Trust {
        Trust {
            required: self.trust.required && !in_bundle,
            key: self.trust.key.clone(),
        }
    }

    /// Refuses a manifest that was composed on this machine, if signatures are required.
    pub(crate) fn unsigned(&self, name: &str) -> Result<()> {
        if self.trust.required {
            Err(Error::invalid(format!(
                "{name} is refused: only signed bundles are accepted here"
            )))
        } else {
            Ok(())
        }
    }

    /// Whether the policy says `require_signature: false`. Only then may a source that was signed
    /// become unsigned.
    pub(crate) fn allows_unsigned(&self) -> bool {
        self.policy.require_signature == Some(false)
    }

    /// Rejects remote data if the policy forbids it, since data is never signed but can control
    /// what a signed manifest does. Returns a warning if signatures are required and the policy
    /// does not set `unsigned_data`.
    pub(crate) fn check_data(&self, source: &str) -> Result<Option<Error>> {
        let name = hide_credentials(source);
        match self.policy.refuse_unsigned_data {
            _ if !is_remote(source) => Ok(None),
            Some(true) => Err(Error::invalid(format!(
                "{name} is refused: policy.yaml says `unsigned_data: refuse`; put the data into the bundle, or into a local file"
            ))),
            None if self.trust.required => Ok(Some(Error::invalid(format!(
                "{name} is not signed, and overrides the data of signed bundles: set `unsigned_data` to `refuse` or `allow` in policy.yaml"
            )))),
            Some(false) | None => Ok(None),
        }
    }

    /// Refuses a bundle for another machine.
    pub(crate) fn check_machine(&self, seal: &Seal) -> Result<()> {
        let Some(machine) = seal.machine.as_ref().filter(|_| !self.is_for_check) else {
            return Ok(());
        };
        let own = self.node.clone().or_else(environment::host_name);
        let advice = ": set its host name, or give --node";
        check_name(&seal.name, machine, &own.unwrap_or_default(), advice)
    }

    /// Warns about the key files that hold no key.
    pub(crate) fn warn_of_keys(&self, host: &Linux, console: &Console) {
        for warning in self.trust.skipped(host) {
            problem::warn(console, &warning);
        }
    }

    /// Accepts a verified bundle, unless a later version was applied.
    pub(crate) fn admit(&self, identity: &str, name: &str, version: u64) -> Result<()> {
        if let Some(undone) = self.undone.take().filter(|undone| *undone > version) {
            return self.check_version(name, undone);
        }
        self.check_version(name, version)?;
        let bundle = (identity.to_owned(), name.to_owned(), version);
        self.loaded.borrow_mut().push(bundle);
        Ok(())
    }

    /// Rejects a bundle if a later version has already been applied.
    pub(crate) fn check_version(&self, name: &str, version: u64) -> Result<()> {
        if self.allow_rollback {
            return Ok(());
        }
        match last_version(name)? {
            Some(last) if last > version => Err(Error::invalid(format!(
                "version {version} of bundle {name} is older than version {last}, which was \
                 applied. If this bundle is the right one, create or publish it again with \
                 --counter {}. To downgrade, use --allow-rollback",
                last.saturating_add(1)
            ))),
            _ => Ok(()),
        }
    }

    /// Records the version of a bundle. Call it under the run lock and before the bundle changes
    /// anything, so that an older bundle is refused even if the run is killed.
    ///
    /// If the version cannot be recorded, the bundle is refused: otherwise an attacker who can fill
    /// the disk could replay an older bundle. A machine that cannot store anything is an exception.
    pub(crate) fn record(
        &self,
        identity: &str,
        allowed: Allowed,
        host: &mut Linux,
        console: &Console,
    ) -> Result<()> {
        let mut loaded = self.loaded.borrow_mut();
        let Some(at) = loaded.iter().position(|(known, ..)| known == identity) else {
            return Ok(());
        };
        let (_, name, version) = loaded.swap_remove(at);
        // Check again, since another run may have applied a later version after this bundle was
        // loaded.
        self.check_version(&name, version)?;
        let Err(error) = state::write_record(&file(&name), &version, host) else {
            if state::loses_at_boot(&file(&name)) && !allowed.has(Lint::VersionInRam) {
                let text = format!(
                    "the version of bundle {name} is recorded only in RAM, so an older bundle is \
                     accepted after a boot: put the state directory's `bundles` on a disk"
                );
                problem::warn(console, &Error::invalid(text).named(Lint::VersionInRam));
            }
            return Ok(());
        };
        if !self.allow_rollback && could_be_kept(&error) {
            return Err(error.doing(format!(
                "recording the version of bundle {name} (use --allow-rollback to apply the \
                 bundle anyway)"
            )));
        }
        let error = error.doing(format!("the version of bundle {name} cannot be recorded"));
        problem::warn(console, &error);
        Ok(())
    }
}

/// Whether the user could fix this write error. That is not the case on a rescue system's read-only
/// disk, or for a user without a state directory.
fn could_be_kept(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause != Cause::ReadOnly)
}

/// Whether the text of an error refuses a bundle because a later version was applied. Status reports
/// carry only that text, also those of earlier releases.
pub(crate) fn is_too_old(error: &str) -> bool {
    error.contains("--counter")
}

/// Refuses a bundle in the agent's cache, if it is not for the machine with the name `own`.
pub(crate) fn check_kept(kept: &Kept, own: &str) -> Result<()> {
    let restricted = kept.seal.as_ref().zip(kept.machine());
    restricted.map_or(Ok(()), |(seal, machine)| {
        check_name(&seal.name, &machine, own, "")
    })
}

fn check_name(bundle: &str, machine: &str, own: &str, advice: &str) -> Result<()> {
    if is_called(own, machine) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "bundle {bundle} is for the machine {machine}, and the name of this machine is {own:?}{advice}"
    )))
}

/// Whether `name` matches the host name `host`, with or without its domain.
fn is_called(host: &str, name: &str) -> bool {
    let bare = host.split('.').next().unwrap_or(host);
    [host, bare]
        .iter()
        .any(|own| own.eq_ignore_ascii_case(name))
}

impl Policy {
    /// Merges the `policy.yaml` in `directory` into this policy. The stricter setting wins.
    fn with_file_in(mut self, directory: &str, ignored: &mut Vec<Error>) -> Result<Self> {
        let path = format!("{directory}/policy.yaml");
        ignored.extend(trusted::misnamed(&path).map(Error::invalid));
        let Some(text) = trusted::text(directory, "policy.yaml", POLICY)? else {
            return Ok(self);
        };
        let source = Source::new(path, text);
        let document = yaml::read(&source, &Limits::default())?;
        ignored.extend(document.ignored());
        let root = document.root();
        let wrong = |site| {
            let text = format!(
                "{} may only contain `require_signature: true` or `require_signature: false`, and `unsigned_data: refuse` or `unsigned_data: allow`",
                source.name()
            );
            Error::invalid(text).at(site)
        };
        if root.entries().is_none() && !root.is_null() {
            return Err(wrong(root.site(&document)));
        }
        for entry in root.entries().unwrap_or_default() {
            let (setting, is_strict) = match (&*entry.key, entry.value.to_value()) {
                ("require_signature", Value::Bool(it)) => (&mut self.require_signature, it),
                ("unsigned_data", Value::Text(word)) if matches!(&*word, "refuse" | "allow") => {
                    (&mut self.refuse_unsigned_data, &*word == "refuse")
                }
                _ => return Err(wrong(entry.site(&document))),
            };
            *setting = (*setting).max(Some(is_strict));
        }
        Ok(self)
    }
}

/// Maximum size of a policy in bytes.
const POLICY: u64 = 64 << 10;

/// Returns the path, relative to the state directory, of the file that records the last applied
/// version of `bundle`.
fn file(bundle: &str) -> String {
    format!("bundles/{bundle}")
}

fn last_version(bundle: &str) -> Result<Option<u64>> {
    state::read_record(&file(bundle)).map_err(|error| {
        error.doing(format!(
            "reading the last version of bundle {bundle} (use --allow-rollback to overwrite the \
             stored version)"
        ))
    })
}
