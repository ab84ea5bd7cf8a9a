//! Installing several packages in one transaction.
//!
//! Each run of a package manager reads its database, resolves and runs triggers, which takes longer
//! than the installation of a small package. So the missing packages among consecutive resources
//! are installed together. Each resource still has its turn, finds its package and reports the
//! change. If the transaction fails, the packages that are still missing are installed one by one,
//! so that the error belongs to the right one.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};
use core::time::Duration;

use super::database::{self, Packages};
use super::manager::{Found, MANAGERS, Manager};
use super::{Machine, call, lists};
use crate::host::Host;
use crate::resource::known::{self, Memo};
use crate::resource::{Common, offer};
use crate::value::Text;

/// The state of all packages, as far as it was read.
#[derive(Debug, Default)]
pub struct Known {
    /// All installed packages; `None` if they cannot be read at once.
    pub(super) installed: Memo<Option<Packages>>,
    /// Packages that were installed before the turn of their resource.
    ahead: RefCell<BTreeSet<Text>>,
    /// Whether the lists of available packages were fetched in this run.
    pub(super) fetched: Cell<bool>,
    /// Why that failed. The next package that is changed reports it.
    pub(super) warning: RefCell<Option<String>>,
}

impl Known {
    /// Whether the package was installed in a transaction, and its resource has not reported it
    /// yet.
    pub(super) fn is_ahead(&self, name: &Text) -> bool {
        self.ahead.borrow().contains(name)
    }

    /// The resource of a package that was installed in a transaction has its turn.
    pub(super) fn report(&self, name: &Text) -> bool {
        self.ahead.borrow_mut().remove(name)
    }
}

/// Installs the missing ones among these packages, if there are several.
pub(super) fn install(
    all: &[&Common],
    max_age: Option<Duration>,
    known: &known::Known,
    before: &mut dyn FnMut(&Common, &mut dyn Host),
    host: &mut dyn Host,
) {
    let manager = |common: &Common| {
        let provider = common.provider.as_deref();
        offer::choose(&MANAGERS, provider, &*host).ok()
    };
    let Some(first) = all.first().and_then(|common| manager(common)) else {
        return;
    };
    let is_missing = |common: &&&Common| {
        manager(common).is_some_and(|other| core::ptr::eq(other, first))
            && word(common, first).is_some()
            && !is_installed(common, first, known, &*host)
    };
    let missing: Vec<&Common> = all.iter().filter(is_missing).copied().collect();
    if missing.len() < 2 {
        return;
    }
    lists::refresh(first, max_age, &known.packages, host);
    missing.iter().for_each(|common| before(common, host));
    let words = missing.iter().filter_map(|common| word(common, first));
    let words = words.collect::<Vec<_>>().join(" ");
    let (verb, _) = first.install.split_once(' ').unwrap_or((first.install, ""));
    let program = first.offer.needs.first().copied().unwrap_or_default();
    let line = format!("{program} {verb} {} {words}", first.options);
    let _installed_one_by_one_if_it_failed = call(&line, "", "", Machine::Act(host));
    let installed = missing
        .iter()
        .filter(|common| is_installed(common, first, known, &*host));
    let names = installed.map(|common| common.name.clone());
    known.packages.ahead.borrow_mut().extend(names);
}

/// The argument that installs a package: `zsh`, or `zsh=5.9-4`. `None` if it needs a command of its
/// own.
fn word(common: &Common, manager: &Manager) -> Option<String> {
    let pattern = match &*common.ensure {
        "absent" => return None,
        "present" | "latest" => manager.install,
        _ => manager.install_version?,
    };
    let (_, word) = pattern.rsplit_once(' ')?;
    let word = word.replace("<name>", &common.name);
    Some(word.replace("<version>", &common.ensure))
}

/// Whether a package is installed. Also true if that cannot be read without a command for each.
fn is_installed(
    common: &Common,
    manager: &'static Manager,
    known: &known::Known,
    host: &dyn Host,
) -> bool {
    database::versions(&common.name, manager, known, host)
        .is_none_or(|versions| versions.iter().any(Found::is_installed))
}
