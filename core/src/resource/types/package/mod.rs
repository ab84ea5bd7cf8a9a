//! `package`: a package of the distribution, by its own package manager.
//!
//! The wanted version is compared with the installed one in the order of versions of the manager,
//! before and after a change.
//!
//! - `manager` has a row for each package manager.
//! - `database` reads all installed packages at once, `together` installs several at once.
//! - `lists` fetches the lists of available packages.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::time::Duration;

use crate::error::{Error, Result};
use crate::host::{Command, Host, Output};
use crate::resource::property::read::{Block, Input};
use crate::resource::property::{PropertyType, Purpose, Schema, Time, properties, ready};
use crate::resource::system::command;
use crate::resource::{
    Common, Context, Details, Done, Offer, Provider, Ready, Resource, known, suggestion,
};
use crate::value::{Text, Value};

mod database;
mod lists;
mod manager;
mod metadata;
mod together;
pub mod version;

pub use manager::{MANAGERS, Manager};
pub use together::Known;

use manager::{Found, Query};

properties! {
    /// Installs, upgrades or removes a package, with apt, dnf, apk or opkg.
    ///
    /// ```yaml
    ///     - package:
    ///         - chrony: {ensure: present}
    ///         - telnetd: {ensure: absent}
    /// ```
    ///
    /// Missing packages that follow each other are installed in one transaction. If one of them fails,
    /// the later ones may be installed even with `fail_on_error`. Name a real package, not a virtual
    /// one, and add `:ARCH` if it is installed for several architectures.
    pub struct Package {
        /// the wanted version
        ensure: Ensure,
        /// fetch the lists of available packages before a change if they are older than this, as
        /// 24h; by default only if there are none
        refresh: Option<Time>,
    }
}

/// The wanted state of a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ensure {
    /// Any version is installed.
    Present,
    /// No version is installed.
    Absent,
    /// The newest available version is installed.
    Latest,
    /// This version is installed.
    Version(Text),
}

impl PropertyType for Ensure {
    const SCHEMA: Schema = Schema::Words(&["present", "absent", "latest"], Some("a version"));
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let word = at.text()?;
        Ok(match &*word {
            "present" => Self::Present,
            "absent" => Self::Absent,
            "latest" => Self::Latest,
            version => {
                check_version(version).map_err(|fault| at.fault(fault))?;
                Self::Version(word)
            }
        })
    }

    fn show(&self, _: Purpose) -> Option<Value> {
        Some(match self {
            Self::Present => "present".into(),
            Self::Absent => "absent".into(),
            Self::Latest => "latest".into(),
            Self::Version(version) => Value::Text(version.clone()),
        })
    }
}

impl Provider for Manager {
    fn offer(&self) -> Offer {
        self.offer
    }
}

impl Resource for Package {
    const NAME: &'static str = "package";
    type Provider = Manager;
    const PROVIDERS: &'static [Manager] = &MANAGERS;
    const DONE: &'static str = "is installed";
    const TOGETHER: bool = true;
    type State = State;
    type Action = Action;

    fn check(_: &mut Self, common: &Common, _: &Block<'_>) -> Result<()> {
        check_name(&common.name).map_err(|fault| common.name_fault(fault))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        observe(self, &cx.common.name, cx.provider, cx.known, host)
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Action> {
        let action = decide(self, cx.common, seen);
        action.or_else(|| self.other_action(cx, seen))
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let mut done = self.change(cx, action, host)?;
        done.warnings.extend(cx.known.packages.warning.take());
        Ok(done)
    }

    fn ahead(
        all: &[Ready],
        known: &known::Known,
        before: &mut dyn FnMut(&Common, &mut dyn Host),
        host: &mut dyn Host,
    ) {
        let ages = all.iter().filter_map(|it| it.own::<Self>()?.max_age());
        let commons: Vec<&Common> = all.iter().map(|it| &*it.common).collect();
        together::install(&commons, ages.min(), known, before, host);
    }

    fn verify(&self, cx: &Context<'_, Self>, done: &Done, host: &dyn Host) -> Result<State> {
        verify(self, cx, done, host)
    }

    fn dry_run_message(action: &Action) -> Cow<'static, str> {
        action.would()
    }

    fn state_name(seen: &State) -> Text {
        seen.ensure().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        metadata::of(&cx.common.name, seen)
    }
}

impl Package {
    /// How old the lists of available packages may be.
    fn max_age(&self) -> Option<Duration> {
        self.refresh.as_ref().map(|refresh| refresh.time)
    }

    fn change(&self, cx: &Context<'_, Self>, action: &Action, host: &mut dyn Host) -> Result<Done> {
        let (name, known) = (&cx.common.name, &cx.known.packages);
        if known.report(name) && action.verb == Verb::Install {
            return Ok(Done::default());
        }
        let is_refreshed =
            action.verb != Verb::Remove && lists::refresh(cx.provider, self.max_age(), known, host);
        if !is_refreshed && action.verb != Verb::Refresh {
            return carry_out(self, name, action, cx.provider, host);
        }
        // The new lists may offer another version.
        match decide(self, cx.common, &self.observe(cx, host)?) {
            Some(action) => carry_out(self, name, &action, cx.provider, host),
            None => Ok(Done {
                had_no_effect: true,
                ..Done::default()
            }),
        }
    }

    /// A change that is necessary although the installed version seems right.
    fn other_action(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Action> {
        let verb = if cx.known.packages.is_ahead(&cx.common.name) {
            Verb::Install
        } else if seen.is_outdated && !cx.occasion.noop {
            Verb::Refresh
        } else {
            return None;
        };
        Some(Action {
            verb,
            ensure: cx.common.ensure.clone(),
            version: "".into(),
        })
    }
}

/// Refuses names with a special meaning for a package manager. For apt-get, `~i` means all
/// installed packages, and `zsh-` removes zsh.
fn check_name(name: &str) -> Result<(), String> {
    let plain = |letter: u8| letter.is_ascii_alphanumeric() || b"._+:~-".contains(&letter);
    if !name.bytes().all(plain) {
        return Err(format!(
            "package name {name:?} can only have letters, digits and ._+:~-"
        ));
    }
    if name.starts_with(['-', '+', '~', ':']) || name.ends_with('-') {
        return Err(format!(
            "package name {name} must start with a letter or digit, and cannot end with -"
        ));
    }
    Ok(())
}

fn check_version(word: &str) -> Result<(), String> {
    let plain = |letter: u8| letter.is_ascii_alphanumeric() || b"._+:~^-".contains(&letter);
    if !word.bytes().all(plain) {
        return Err(format!(
            "ensure: version {word:?} can only have letters, digits and ._+:~^-"
        ));
    }
    // All versions have a digit. A word without one comes from another program, such as
    // `installed`.
    if !word.bytes().any(|letter| letter.is_ascii_digit()) {
        let hint = suggestion(word, ["present", "absent", "latest"]);
        return Err(format!(
            "ensure must be present, absent, latest or a version, found {word}{hint}"
        ));
    }
    Ok(())
}

/// The state of a package.
#[derive(Clone, Debug, PartialEq)]
pub struct State {
    manager: &'static Manager,
    /// The version that the manager knows, completely installed or not.
    found: Option<Found>,
    /// The newest available version. It is only read if the decision needs it.
    available: Option<String>,
    /// Installed only as a dependency, and removed with the package that needs it.
    is_dependency: bool,
    /// The newest version is wanted, and the lists may not know it yet.
    is_outdated: bool,
}

impl State {
    fn installed(&self) -> Option<&Found> {
        self.found.as_ref().filter(|found| found.is_installed())
    }

    /// The value of `ensure` in events: the version, or `absent`.
    #[must_use]
    pub fn ensure(&self) -> &str {
        match self.installed() {
            Some(found) if self.manager.splits_version => version::parts(&found.version).1,
            Some(found) => &found.version,
            None => "absent",
        }
    }
}

/// Reads the installed version and, if the decision needs it, the newest available one.
///
/// # Errors
/// When the package manager fails, or cannot install the wanted version.
fn observe(
    wanted: &Package,
    name: &str,
    manager: &'static Manager,
    known: &known::Known,
    host: &dyn Host,
) -> Result<State> {
    let ask = |query: &Query| -> Result<Vec<Found>> {
        let output = call(query.line, name, "", Machine::Look(host))?;
        match output.code {
            0 => Ok((query.read)(name, &String::from_utf8_lossy(&output.stdout))),
            code if code == query.none => Ok(Vec::new()),
            _ => Err(failed("ask for", name, query.line, &output)),
        }
    };
    let newest = |found: Vec<Found>| {
        found
            .into_iter()
            .max_by(|a, b| (manager.compare)(&a.version, &b.version))
    };
    let fits = |found: &Found| match &wanted.ensure {
        Ensure::Version(version) => (manager.compare)(&found.version, version).is_eq(),
        _ => true,
    };
    let mut versions = match database::versions(name, manager, known, host) {
        Some(versions) => versions,
        None => ask(&manager.installed)?,
    };
    // A package can be installed in several versions, as kernels are, and for several
    // architectures. Those that are completely installed count first, then those that fit.
    for is_better in [&Found::is_installed as &dyn Fn(&Found) -> bool, &fits] {
        if versions.iter().any(is_better) {
            versions.retain(is_better);
        }
    }
    let found = newest(versions);
    let has_wanted = found.as_ref().is_some_and(fits);
    let needs_available = match &wanted.ensure {
        Ensure::Latest => true,
        Ensure::Version(_) => manager.install_version.is_none() && !has_wanted,
        Ensure::Present | Ensure::Absent => false,
    };
    let available = if needs_available {
        newest(ask(&manager.available)?)
    } else {
        None
    };
    let is_outdated =
        needs_available && lists::are_due(manager, wanted.max_age(), &known.packages, host);
    if let Ensure::Version(version) = &wanted.ensure
        && needs_available
        && !is_outdated
        && !available.as_ref().is_some_and(fits)
    {
        let manager = manager.offer.name;
        let text = match available {
            Some(only) => format!(
                "{manager} can only install version {} of package {name}, not {version}",
                only.version
            ),
            None => format!("{manager} finds no package {name} to install"),
        };
        return Err(Error::invalid(text).about("ensure"));
    }
    let available = available.map(|found| found.version);
    Ok(State {
        manager,
        found,
        available,
        is_dependency: is_dependency(name, manager, host),
        is_outdated,
    })
}

/// Whether a package is missing in the list of those that were installed by name.
fn is_dependency(name: &str, manager: &Manager, host: &dyn Host) -> bool {
    let Some(list) = manager
        .wanted
        .and_then(|list| host.read(list, MAX_LIST).ok())
    else {
        return false;
    };
    // An entry can have a version or a tag: `zsh>5`, `zsh@edge`.
    let is_named = |entry: &str| entry.split(['=', '<', '>', '~', '@']).next() == Some(name);
    !String::from_utf8_lossy(&list)
        .split_whitespace()
        .any(is_named)
}

/// The maximum size of the list of wanted packages in bytes.
const MAX_LIST: u64 = 1 << 20;

/// The change that is necessary.
#[derive(Clone, Debug, PartialEq)]
pub struct Action {
    verb: Verb,
    /// The wanted state.
    ensure: Text,
    /// The version to install, if it is known.
    version: Text,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verb {
    Install,
    Upgrade,
    Downgrade,
    Remove,
    /// Fetch the lists and look again.
    Refresh,
}

impl Verb {
    fn name(self) -> &'static str {
        match self {
            Self::Install => "install",
            Self::Upgrade => "upgrade",
            Self::Downgrade => "downgrade",
            Self::Remove => "remove",
            Self::Refresh => "refresh",
        }
    }
}

impl Action {
    /// What a dry run reports.
    fn would(&self) -> Cow<'static, str> {
        let ensure = &self.ensure;
        match self.verb {
            Verb::Install if &**ensure == "latest" => "Would have installed latest".into(),
            Verb::Install => format!("Would have installed version {ensure}").into(),
            Verb::Upgrade | Verb::Downgrade => {
                format!("Would have {}d to {ensure}", self.verb.name()).into()
            }
            Verb::Remove => "Would have uninstalled".into(),
            Verb::Refresh => "Would have refreshed the package lists".into(),
        }
    }
}

/// Decides what to change.
fn decide(wanted: &Package, common: &Common, seen: &State) -> Option<Action> {
    let version = match &wanted.ensure {
        Ensure::Version(version) => Some(&**version),
        _ => seen.available.as_deref(),
    };
    let verb = match (seen.installed(), &wanted.ensure) {
        (None, Ensure::Absent) if seen.found.as_ref().is_none_or(Found::is_removed) => return None,
        (_, Ensure::Absent) => Verb::Remove,
        (None, _) => Verb::Install,
        (Some(found), ensure) => {
            match version.map_or(Ordering::Equal, |version| {
                (seen.manager.compare)(&found.version, version)
            }) {
                Ordering::Less => Verb::Upgrade,
                // An installed version that is newer than all available ones counts as the latest.
                Ordering::Greater if *ensure != Ensure::Latest => Verb::Downgrade,
                _ if seen.is_dependency => Verb::Install,
                _ => return None,
            }
        }
    };
    Some(Action {
        verb,
        ensure: common.ensure.clone(),
        version: version.unwrap_or_default().into(),
    })
}

/// Makes the change.
///
/// # Errors
/// When the package manager fails. The error has its exit code and the end of its output.
fn carry_out(
    wanted: &Package,
    name: &str,
    action: &Action,
    manager: &Manager,
    host: &mut dyn Host,
) -> Result<Done> {
    let line = match (action.verb, &wanted.ensure) {
        (Verb::Remove, _) => manager.remove,
        (Verb::Downgrade, _) => manager.downgrade,
        (_, Ensure::Version(_)) => manager.install_version.unwrap_or(manager.install),
        (Verb::Upgrade, _) => manager.upgrade,
        (Verb::Install | Verb::Refresh, _) => manager.install,
    };
    let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
    let program = manager.offer.needs.first().copied().unwrap_or_default();
    let line = format!("{program} {verb} {} {rest}", manager.options);
    let mut output = call(&line, name, &action.version, Machine::Act(host))?;
    // After a power cut, apt refuses all work until dpkg has completed its own.
    if output.code != 0 && String::from_utf8_lossy(&output.stderr).contains("dpkg --configure -a") {
        call(
            "dpkg --force-confold --configure -a",
            "",
            "",
            Machine::Act(host),
        )?;
        output = call(&line, name, &action.version, Machine::Act(host))?;
    }
    if output.code != 0 {
        return Err(failed(action.verb.name(), name, program, &output));
    }
    Ok(Done {
        said: command::said(&output),
        ..Done::default()
    })
}

/// Reads the state again after a change.
///
/// # Errors
/// When the package is still not in the wanted state. The error has the output of the package
/// manager, because apk also succeeds when it keeps a package that others need.
fn verify(
    wanted: &Package,
    cx: &Context<'_, Package>,
    done: &Done,
    host: &dyn Host,
) -> Result<State> {
    let state = observe(wanted, &cx.common.name, cx.provider, cx.known, host)?;
    match decide(wanted, cx.common, &state) {
        None => Ok(state),
        Some(action) => {
            let (ensure, found) = (&action.ensure, state.ensure());
            let available = match &state.available {
                Some(version) => format!(", {version} is available"),
                None => String::new(),
            };
            Err(Error::invalid(format!(
                "failed to reach desired state: {ensure}: it is {found}{available}"
            ))
            .with_output(&*done.said))
        }
    }
}

/// Access to the machine for reading or for changes.
enum Machine<'a> {
    Look(&'a dyn Host),
    Act(&'a mut dyn Host),
}

/// Prevents questions to the user.
const UNATTENDED: [&str; 3] = [
    "DEBIAN_FRONTEND=noninteractive",
    "APT_LISTBUGS_FRONTEND=none",
    "APT_LISTCHANGES_FRONTEND=none",
];

/// How long to wait while another program has locked the package database.
const LOCK_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause between two attempts.
const LOCK_INTERVAL: Duration = Duration::from_secs(1);

/// Runs a command of a package manager. Waits if the package database is locked.
///
/// A command that makes changes has no time limit and is not interrupted, because half an
/// installation can only be repaired by hand.
fn call(line: &str, name: &str, version: &str, mut machine: Machine<'_>) -> Result<Output> {
    let mut words = line
        .split_whitespace()
        .map(|word| word.replace("<name>", name).replace("<version>", version));
    let mut environment = command::environment(machine.host());
    environment.extend(UNATTENDED.map(Into::into));
    let command = Command {
        program: words.next().unwrap_or_default(),
        arguments: words.collect(),
        environment,
        uninterruptible: matches!(machine, Machine::Act(_)),
        ..Command::default()
    };
    let mut began = None;
    loop {
        let output = match &mut machine {
            Machine::Look(host) => host.ask(&command),
            Machine::Act(host) => host.run(&command),
        }?;
        let host = machine.host();
        let waited = host
            .monotonic()
            .saturating_sub(*began.get_or_insert_with(|| host.monotonic()));
        if output.code == 0
            || waited >= LOCK_TIMEOUT
            || !is_locked(&output.stderr)
            || host.stop_requested().is_some()
        {
            return Ok(output);
        }
        host.sleep(LOCK_INTERVAL);
    }
}

impl Machine<'_> {
    fn host(&self) -> &dyn Host {
        match self {
            Self::Look(host) => *host,
            Self::Act(host) => &**host,
        }
    }
}

/// Whether a command failed at once because the package database is locked: `Unable to lock
/// database: temporary error`, `Could not lock …: Resource temporarily unavailable`. apt waits for
/// the lock itself.
fn is_locked(stderr: &[u8]) -> bool {
    let text = String::from_utf8_lossy(stderr);
    text.lines()
        .any(|line| line.contains(" lock") && line.contains("tempora"))
}

#[cold]
fn failed(verb: &str, name: &str, line: &str, output: &Output) -> Error {
    let program = line.split(' ').next().unwrap_or(line);
    let code = output.code;
    Error::invalid(format!(
        "failed to {verb} package {name}, {program} exited {code}"
    ))
    .with_output(reason(output))
}

/// Parts of errors of apt that need no other lines to be understood.
const COMPLETE: [&str; 4] = [
    "fetch",
    "Unable to locate package",
    "has no installation candidate",
    "was not found",
];

/// The errors in the output of apt, each once, if they say enough. If a script of a package fails
/// or packages contradict each other, the reason is in the lines before them, so all of the output
/// is returned.
fn reason(output: &Output) -> String {
    let stderr = String::from_utf8_lossy(&output.stderr);
    let mut errors: Vec<&str> = Vec::new();
    for line in stderr.lines().filter(|line| line.starts_with("E: ")) {
        if !COMPLETE.iter().any(|part| line.contains(part)) {
            return command::said(output);
        }
        if !errors.contains(&line) {
            errors.push(line);
        }
    }
    if errors.is_empty() {
        return command::said(output);
    }
    command::said(&Output {
        stderr: errors.join("\n").into(),
        ..Output::default()
    })
}
