//! Facts whose path starts with `~/`. Such a file is in the home of the machine's `account`, and
//! belongs to that account. A machine without an account does not get the file.

use alloc::format;

use super::compose::fact_id;
use super::module::{Fact, Module};
use super::record::Record;
use crate::span::Source;
use crate::value::{NameMap, Text, json};
use crate::yaml::{self, Limits, Node};

/// Each such fact for each account that gets it, with the resource for the file's directory. The
/// key is `MODULE/FACT ACCOUNT`.
#[derive(Debug, Default)]
pub(super) struct Homes(NameMap<(Fact, Option<Node>)>);

impl Homes {
    pub(super) fn of(record: &Record, modules: &NameMap<Module>) -> Self {
        let mut homes = Self::default();
        for machine in &record.machines {
            let account = &machine.login.account;
            for (name, _) in machine.modules.iter().filter(|_| !account.is_empty()) {
                if let Some(module) = modules.get(name) {
                    homes.add(module, account);
                }
            }
        }
        homes
    }

    fn add(&mut self, module: &Module, account: &Text) {
        for fact in &module.facts {
            let Some(below) = fact.path.strip_prefix("~/") else {
                continue;
            };
            let key = format!("{} {account}", fact_id(module, fact));
            if self.0.get(&key).is_some() {
                continue;
            }
            let mut own = fact.clone();
            own.path = format!("~{account}/{below}").into();
            own.owner.get_or_insert_with(|| account.clone());
            let directory =
                directory_of(&own.path).and_then(|path| private_directory(path, account));
            self.0.insert(key.into(), (own, directory));
        }
    }

    /// The fact `id` for a machine with this account, and the resource that must come before it.
    /// `None` if the machine does not get the fact.
    pub(super) fn place<'m>(
        &'m self,
        id: &str,
        fact: &'m Fact,
        account: &str,
    ) -> Option<(&'m Fact, Option<&'m Node>)> {
        if !fact.path.starts_with('~') {
            return Some((fact, None));
        }
        let (fact, directory) = self.0.get(&format!("{id} {account}"))?;
        Some((fact, directory.as_ref()))
    }
}

/// The directory of a file in a home, unless that is the home itself, which keeps its owner and
/// mode.
pub(super) fn directory_of(path: &str) -> Option<&str> {
    let (directory, _) = path.rsplit_once('/')?;
    (directory.starts_with('~') && directory.contains('/')).then_some(directory)
}

/// The resource for a directory that only `account` can use. It fails for a symlink, whose target
/// may serve other accounts.
fn private_directory(path: &str, account: &str) -> Option<Node> {
    let mut text = format!("file: {{ensure: directory, owner: '{account}', mode: '0700', name: ");
    json::quote(&mut text, path, false);
    text.push('}');
    let resource = yaml::read(&Source::anonymous(text), &Limits::default()).ok()?;
    Some(resource.root().clone())
}
