//! Full upgrades (`*`) and `autoremove`, where the package manager chooses which packages change.
//!
//! The transaction is simulated first. For each step that violates the manifests' `limits`, an
//! argument is added to prevent it, and the simulation is repeated until none remain. Packages that
//! the manager itself holds back do not appear in the simulation, so they are never reported as
//! changes.
//!
//! The packages of all manifests of the run limit an upgrade: a package with a version, `hold` or
//! `source` is left to its own resource, a wanted package is not removed, and an absent package is
//! not installed. apt removes a conflicting package only if it came as a dependency or is `absent`.
//! A dry run of `autoremove` lists what is unneeded before the change, and with apt also after it.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::Verb;
use super::cache::Scope;
use super::limits::Limits;
use super::lists::MaxAge;
use super::marks::Marks;
use super::steps::{self, Step};
use super::{Ensure, Manager, Package, answers, archives, call, debconf, lists, marks, unreached};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::Common;
use crate::resource::property::read::Block;
use crate::resource::system::command;
use crate::value::{NameMap, Text};

/// The name of the resource that stands for all packages.
pub(crate) const ALL: &str = "*";

/// How a manager upgrades the system.
#[derive(Debug)]
pub(super) struct Upgrades {
    /// The subcommand and options for a full upgrade.
    pub(super) all: &'static str,
    /// The upgrade command that removes nothing, if `all` may remove packages that conflict.
    pub(super) careful: Option<&'static str>,
    /// Removes the packages that nothing needs. `None` if each transaction does that.
    pub(super) autoremove: Option<&'static str>,
    /// The option with which an upgrade also removes unneeded packages.
    pub(super) with_autoremove: Option<&'static str>,
    /// The options that simulate a transaction.
    pub(super) simulate: &'static str,
    pub(super) read: fn(&str) -> Vec<Step>,
    pub(super) is_unreached: unreached::Test,
    /// The arguments that keep a package at its version.
    pub(super) keep: &'static str,
    /// The arguments that keep a package from being installed.
    pub(super) reject: &'static str,
    /// The arguments that keep a package from being removed as unneeded. `<pattern>` is its name as
    /// a regular expression.
    pub(super) spare: &'static str,
}

/// The full upgrade or `autoremove` requested by one resource.
#[derive(Clone, Copy)]
pub(super) struct Upgrade<'a> {
    name: &'a str,
    wanted: &'a Package,
    upgrades: &'static Upgrades,
    scope: Scope<'a>,
}

/// A transaction that respects all limits.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Plan {
    /// The command words and arguments.
    line: String,
    pub(super) steps: Vec<Step>,
    /// Why some upgrades are not among the steps.
    pub(super) warning: Option<String>,
}

/// Rejects properties that do not apply to the `*` resource.
pub(super) fn check(read: &Package, common: &Common, block: &Block<'_>) -> Result<()> {
    let only_removes = read.ensure == Ensure::Present && read.autoremove;
    if read.ensure != Ensure::Latest && !only_removes {
        let text = "ensure must be latest for \"*\", which means all packages, or present with \
                    `autoremove: true`";
        return Err(block.fault("ensure", text));
    }
    let mut keys = ["source", "hold", "answers"].into_iter();
    keys.find(|key| common.node(key).is_some())
        .map_or(Ok(()), |key| {
            let text = format!("{key} cannot be used with \"*\": name the package");
            Err(block.fault(key, text))
        })
}

/// How old the lists may be for an upgrade of all packages. dnf has a limit of its own.
fn max_age(wanted: &Package, manager: &Manager) -> MaxAge {
    let mut age = wanted.max_age();
    age.limit = age.limit.or(manager.lists.as_ref().map(|_| lists::DAY));
    age
}

impl<'a> Upgrade<'a> {
    /// Creates the full upgrade or `autoremove` for `wanted`; `None` if the resource asks for
    /// neither.
    ///
    /// # Errors
    /// When the manager does not support such transactions.
    pub(super) fn of(name: &'a str, wanted: &'a Package, scope: Scope<'a>) -> Result<Option<Self>> {
        if name != ALL && !wanted.autoremove {
            return Ok(None);
        }
        let upgrades = scope.manager.upgrades.as_ref();
        let upgrades = upgrades.map_err(|reason| Error::invalid(*reason))?;
        Ok(Some(Self {
            name,
            wanted,
            upgrades,
            scope,
        }))
    }

    pub(super) fn moves_all(self) -> bool {
        self.name == ALL && self.wanted.ensure == Ensure::Latest
    }

    /// Whether the lists must be fetched first.
    pub(super) fn is_outdated(self, host: &dyn Host) -> Result<bool> {
        let age = max_age(self.wanted, self.scope.manager);
        Ok(self.moves_all()
            && (lists::are_due(age, self.scope, host)? || self.unreached(host).is_some()))
    }

    /// An error if this is a full upgrade, and the run's latest fetch has reached no source.
    fn unreached(self, host: &dyn Host) -> Option<Error> {
        let output = lists::output(self.scope).filter(|_| self.moves_all())?;
        (self.upgrades.is_unreached)(&output, self.scope, host).then(|| lists::unreached(&output))
    }

    /// The transactions that are due, in their order.
    pub(super) fn plans(self, host: &dyn Host) -> Result<Vec<Plan>> {
        let (limits, upgrades) = (Limits::read(self.scope, host)?, self.upgrades);
        let (mut plans, mut autoremove) = (Vec::new(), self.wanted.autoremove);
        if self.moves_all() {
            let option = upgrades.with_autoremove.filter(|_| autoremove);
            autoremove &= option.is_none();
            plans.push(self.plan_all(option.unwrap_or_default(), &limits, host)?);
        }
        if let Some(line) = upgrades.autoremove.filter(|_| autoremove) {
            plans.push(self.plan(line.into(), &limits, host)?);
        }
        Ok(plans)
    }

    /// Plans a full upgrade. It may remove conflicting dependencies, but not manually installed
    /// packages.
    fn plan_all(self, option: &str, limits: &Limits, host: &dyn Host) -> Result<Plan> {
        let plan = |line| self.plan(format!("{line} {option}"), limits, host);
        let full = plan(self.upgrades.all);
        let Some(careful) = self.upgrades.careful else {
            return full;
        };
        let reason = match full {
            Ok(full) => {
                let mut lost = Vec::new();
                for step in full.steps.iter().filter(|it| it.verb == Verb::Remove) {
                    if limits.is_chosen(&step.name, self.scope, host)? {
                        lost.push(&*step.name);
                    }
                }
                if lost.is_empty() {
                    return Ok(full);
                }
                let lost = steps::some_of(&lost);
                format!(
                    "they would remove {lost}; to allow that, declare each with `ensure: absent`"
                )
            }
            Err(error) => format!("{error}"),
        };
        Ok(Plan {
            warning: Some(format!("some upgrades are left out: {reason}")),
            ..plan(careful)?
        })
    }

    /// Simulates the command `line`, adding arguments until its steps respect `limits`.
    fn plan(self, mut line: String, limits: &Limits, host: &dyn Host) -> Result<Plan> {
        let manager = self.scope.manager;
        if let Some((option, value)) = manager.recommends.zip(self.wanted.recommends) {
            line += &format!(" {option}{value}");
        }
        let mut given = BTreeSet::new();
        loop {
            let mut steps = self.simulate(&line, host)?;
            // Ignore removals of wanted packages: they are added to apk's `world` file before the
            // real transaction.
            if manager.marks == Some(Marks::World) {
                steps.retain(|it| it.verb != Verb::Remove || !limits.spares(&it.name));
            }
            let (mut first, known) = (None, given.len());
            for breach in limits.breaches(&steps, self.upgrades) {
                first.get_or_insert(breach.step);
                if !breach.remedy.is_empty() && given.insert(Text::from(&*breach.remedy)) {
                    line.extend([" ", &breach.remedy]);
                }
            }
            match first {
                None => {
                    return Ok(Plan {
                        line,
                        steps,
                        warning: None,
                    });
                }
                Some(Step { verb, name, .. }) if given.len() == known => {
                    let (program, verb) = (manager.program(), verb.name());
                    let text =
                        format!("{program} would {verb} {name}, which contradicts the manifest");
                    return Err(Error::invalid(text));
                }
                Some(_) => {}
            }
        }
    }

    fn simulate(self, line: &str, host: &dyn Host) -> Result<Vec<Step>> {
        let (manager, database) = (self.scope.manager, self.scope.database(host));
        let line = [manager.program(), line, self.upgrades.simulate].join(" ");
        let output = database.ask_once(&line, &[], host)?;
        let mut steps = (self.upgrades.read)(&String::from_utf8_lossy(&output.stdout));
        // Exit code 1 with steps is not an error: dnf exits with 1 when it only simulates.
        if output.code != 0 && steps.is_empty() {
            return Err(call::failed(self.verb(), self.name, &line, &output));
        }
        // A manager that checks the age of its lists itself has just tried to fetch them.
        if self.moves_all()
            && manager.lists.is_none()
            && steps.is_empty()
            && (self.upgrades.is_unreached)(&output, self.scope, host)
        {
            return Err(lists::unreached(&output));
        }
        self.add_old_versions(&mut steps, host)?;
        Ok(steps)
    }

    /// Fills in the old versions, which dnf does not print, and detects downgrades, which apt does
    /// not label.
    fn add_old_versions(self, steps: &mut [Step], host: &dyn Host) -> Result<()> {
        let manager = self.scope.manager;
        let is_open = |it: &&Step| it.verb == Verb::Upgrade && it.from.is_none();
        let names: Vec<&str> = steps.iter().filter(is_open).map(|it| &*it.name).collect();
        let mut old = NameMap::default();
        if !names.is_empty() && manager.splits_version {
            let database = self.scope.database(host);
            let output = database.ask_once(manager.installed.line, &names, host)?;
            for found in answers::rpm_query("", &String::from_utf8_lossy(&output.stdout)) {
                old.insert(found.name.into(), found.version);
            }
        }
        for step in steps.iter_mut().filter(|it| it.verb == Verb::Upgrade) {
            if let Some(version) = old.get(&step.name) {
                step.from = Some(version.strip_prefix("0:").unwrap_or(version).into());
            } else if let (Some(from), Some(to)) = (&step.from, &step.to)
                && (manager.compare)(from, to).is_gt()
            {
                step.verb = Verb::Downgrade;
            }
        }
        Ok(())
    }

    fn verb(self) -> &'static str {
        if self.moves_all() {
            "upgrade"
        } else {
            "autoremove after"
        }
    }

    /// Runs the transactions. Returns their steps, and the end of the manager's output.
    pub(super) fn run(self, host: &mut dyn Host) -> Result<(Vec<Step>, String)> {
        let scope = self.scope;
        if self.unreached(host).is_some() {
            // An earlier resource has tried, and may have installed a missing certificate since.
            lists::renew(scope, host)?;
        } else if self.moves_all() {
            lists::refresh(max_age(self.wanted, scope.manager), scope, host)?;
        }
        let (mut made, mut said, mut is_renewed) = (Vec::new(), String::new(), false);
        let mut previous = Plan::default();
        // Repeat, because an upgrade may enable further upgrades or leave unneeded packages.
        for _ in 0..ROUNDS {
            let plans = self.plans(host).map_err(|it| lists::blame(it, scope))?;
            let next = plans.into_iter().find(|it| !it.steps.is_empty());
            let Some(plan) = next.filter(|it| *it != previous) else {
                break;
            };
            scope.keep_original(host);
            if scope.manager.marks == Some(Marks::World) {
                marks::mark_wanted(scope, host)?;
            }
            let others = if self.moves_all() {
                scope.declared_anywhere()
            } else {
                Vec::new()
            };
            archives::prepare(scope, host);
            let answers = debconf::prepare(&[], &others, scope, host)?;
            let line = [scope.manager.program(), &plan.line, scope.manager.options].join(" ");
            let words = call::words(&line, &[], "");
            let mut output = call::run_after_repair(&words, &answers, scope, host)?;
            let is_lacking = lists::lacks_package(&output);
            if is_lacking && !is_renewed && lists::renew(scope, host)? {
                is_renewed = true;
                continue;
            }
            answers.hide(&mut output, scope, host);
            if output.code != 0 {
                let error = call::failed(self.verb(), self.name, &line, &output);
                return Err(if is_lacking {
                    lists::blame(error, scope)
                } else {
                    error
                });
            }
            scope.cache.relay(&output);
            lists::note_installation(scope);
            said = command::said(&output);
            for name in steps::arriving(&plan.steps) {
                scope.cache.set_fetched(&name, true);
            }
            made.extend_from_slice(&plan.steps);
            previous = plan;
        }
        if made.is_empty()
            && let Some(error) = self.unreached(host)
        {
            // The error replaces the warning about old lists.
            scope.cache.warnings.take();
            return Err(error);
        }
        Ok((made, said))
    }
}

/// The maximum number of transactions of one resource.
const ROUNDS: usize = 5;
