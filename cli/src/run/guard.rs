//! Decides which manifests this machine accepts, by its policy and the versions of bundles.
//!
//! A bundle is signed together with its name and version. The state directory has the last version
//! that was applied for each name. Older versions are refused, so that an attacker cannot replay an
//! old manifest. This needs no clock.
//!
//! A bundle can also name the only machine that may apply it. Otherwise whoever controls the server
//! could give a machine the manifest of another one.
//!
//! A server must not get around the signature either. So an address that has delivered a bundle
//! must stay signed, and a bundle takes no data from a server unless somebody has allowed that.

use std::cell::{Cell, RefCell};

use ccm_core::error::{Allowed, Cause, Kind, Lint};
use ccm_core::manifest::allowed_by;
use ccm_core::span::Source;
use ccm_core::text::address::{file_name, is_remote};
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::Value;
use ccm_core::yaml::{self, Limits};
use ccm_core::{Error, Result};
use ccm_platform::bundle::{Seal, Trust};
use ccm_platform::cache::{Kept, short_name};
use ccm_platform::{Linux, root, state, trusted};

use super::applied::{self, Bundle, Outcome};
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
    /// The manifests that were loaded but not run yet, and whose run changes a record.
    loaded: RefCell<Vec<Admitted>>,
    /// The bundles whose run has begun.
    begun: RefCell<Vec<Bundle>>,
    /// The address of the run's external data, if a bundle must allow that data.
    server_data: RefCell<Option<String>>,
}

/// A manifest that was accepted.
struct Admitted {
    identity: String,
    /// Where the manifest came from.
    source: String,
    bundle: Option<Bundle>,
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

    /// Sets the sources of the run's external data.
    pub(crate) fn with_data<'a>(self, mut sources: impl Iterator<Item = &'a str>) -> Self {
        let is_allowed = self.policy.refuse_unsigned_data == Some(false);
        let remote = sources.find(|source| is_remote(source) && !is_allowed);
        self.server_data.replace(remote.map(str::to_owned));
        self
    }

    /// Makes this a guard for a check that still follows the policy for data.
    pub(crate) fn only_for_data(self) -> Self {
        Self {
            server_data: self.server_data,
            ..Self::for_check(None)
        }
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
    /// what a signed manifest does.
    pub(crate) fn check_data(&self, source: &str) -> Result<()> {
        if is_remote(source) && self.policy.refuse_unsigned_data == Some(true) {
            return Err(Error::invalid(format!(
                "{} is refused: policy.yaml says `unsigned_data: refuse`; put the data into the bundle, or into a local file",
                hide_credentials(source)
            )));
        }
        Ok(())
    }

    /// Lets all bundles of the run take data from a server, if its `top` manifest allows that.
    pub(crate) fn follow_top(&self, top: &Source) {
        let mut data = self.server_data.borrow_mut();
        data.take_if(|_| allowed_by(top).has(Lint::UnsignedData));
    }

    /// Refuses data from a server for the `manifest` of a signed bundle, unless it is allowed.
    pub(crate) fn check_data_of_bundle(&self, manifest: &Source) -> Result<()> {
        match &*self.server_data.borrow() {
            Some(data) if !allowed_by(manifest).has(Lint::UnsignedData) => {
                let text = format!(
                    "{} is not signed, and would override the data of a signed bundle: put the data \
                     into the bundle. To accept it, write `allow_warnings: [unsigned-data]` in the \
                     section `ccm` of the bundle's manifest, or `unsigned_data: allow` in policy.yaml",
                    hide_credentials(data)
                );
                Err(Error::invalid(text).named(Lint::UnsignedData))
            }
            Some(_) | None => Ok(()),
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
    pub(crate) fn admit(&self, identity: &str, bundle: Bundle) -> Result<()> {
        let (name, version) = (&*bundle.name, bundle.version);
        if let Some(undone) = self.undone.take().filter(|undone| *undone > version) {
            return self.check_version(name, undone);
        }
        self.check_version(name, version)?;
        self.loaded.borrow_mut().push(Admitted {
            identity: identity.to_owned(),
            source: identity.to_owned(),
            bundle: Some(bundle),
        });
        Ok(())
    }

    /// Refuses an unsigned manifest from an address that has delivered a signed bundle.
    /// `has_signed_copy` means that the agent's cache has such a bundle.
    pub(crate) fn check_unsigned(&self, source: &str, has_signed_copy: bool) -> Result<()> {
        if self.is_for_check || self.allows_unsigned() || !(has_signed_copy || was_signed(source)) {
            return Ok(());
        }
        Err(Error::invalid(format!(
            "{} is refused: it is not signed, but the previous version was; to accept it, set \
             `require_signature: false` in policy.yaml",
            hide_credentials(source)
        )))
    }

    /// Notes an unsigned manifest. If the policy lets it replace a bundle, its address needs no
    /// signature after its run.
    pub(crate) fn admit_unsigned(&self, identity: &str, source: &str) {
        if self.allows_unsigned() && was_signed(source) {
            self.loaded.borrow_mut().push(Admitted {
                identity: identity.to_owned(),
                source: source.to_owned(),
                bundle: None,
            });
        }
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

    /// Records the version and the address of a bundle. Call it under the run lock and before the
    /// bundle changes anything, so that an older bundle is refused even if the run is killed.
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
        let Some(at) = loaded.iter().position(|known| known.identity == identity) else {
            return Ok(());
        };
        let Admitted { source, bundle, .. } = loaded.swap_remove(at);
        let Some(bundle) = bundle else {
            record_address(&source, false, host, console);
            return Ok(());
        };
        let (name, version) = (bundle.name.clone(), bundle.version);
        // Check again, since another run may have applied a later version after this bundle was
        // loaded.
        self.check_version(&name, version)?;
        let Err(error) = state::write_record(&file(&name), &version, host) else {
            record_address(&source, true, host, console);
            warn_if_unrecorded(applied::begin(&bundle, host), console);
            self.begun.borrow_mut().push(bundle);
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
        applied::forget(&name, host);
        let error = error.doing(format!("the version of bundle {name} cannot be recorded"));
        problem::warn(console, &error);
        Ok(())
    }

    /// Records the outcome of the bundles that have run. Call it under the run lock.
    pub(crate) fn end(
        &self,
        outcome: Outcome,
        has_changed: bool,
        host: &mut Linux,
        console: &Console,
    ) {
        for bundle in self.begun.take() {
            warn_if_unrecorded(applied::end(&bundle, outcome, has_changed, host), console);
        }
    }

    pub(crate) fn has_begun(&self) -> bool {
        !self.begun.borrow().is_empty()
    }
}

/// A read-only disk keeps the record of the bundle that it has.
pub(crate) fn warn_if_unrecorded(stored: Result<()>, console: &Console) {
    if let Some(error) = stored.err().filter(could_be_kept) {
        problem::warn(console, &error.doing("recording the run of a bundle"));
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
    let restricted = kept
        .seal
        .as_ref()
        .and_then(|seal| Some((seal, seal.machine.clone()?)));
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

/// Returns the path of the file that marks `source` as signed. No bundle has such a name. `None` for
/// a local file, and for a `.ccm` file, which is never accepted without a signature.
fn mark_of(source: &str) -> Option<String> {
    let needs_mark = is_remote(source) && !file_name(source).ends_with(".ccm");
    needs_mark.then(|| file(&format!("@{}", short_name(&hide_credentials(source)))))
}

fn was_signed(source: &str) -> bool {
    mark_of(source).is_some_and(|mark| state::has(&mark))
}

/// Records whether the last manifest from `source` was signed. A failure only warns: a full disk
/// already stops each new version of the bundle, and the one in use must keep running.
fn record_address(source: &str, is_signed: bool, host: &mut Linux, console: &Console) {
    let Some(mark) = mark_of(source) else {
        return;
    };
    let stored = if is_signed {
        state::write(&mark, b"signed\n", host)
    } else {
        state::remove(&mark, host)
    };
    if let Err(error) = stored {
        let doing = format!("recording whether {} is signed", hide_credentials(source));
        problem::warn(console, &error.doing(doing));
    }
}

pub(super) fn last_version(bundle: &str) -> Result<Option<u64>> {
    state::read_record(&file(bundle)).map_err(|error| {
        error.doing(format!(
            "reading the last version of bundle {bundle} (use --allow-rollback to overwrite the \
             stored version)"
        ))
    })
}
