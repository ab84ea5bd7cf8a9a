//! Keeps apart the modules of a machine that use the same alias.
//!
//! A module's own alias wins; otherwise an alias means that of all modules. The composed manifest
//! has one scope, so such references are rewritten to the names of the resources. Where a name is
//! computed or not unique, the alias becomes `ALIAS@MODULE@ALIAS` instead, which wildcards for
//! either end still match. All other manifests keep their bytes. A machine's own manifest is not
//! rewritten, so such a resource also answers to `ALIAS`: see [`aliases_of`].

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::module::Module;
use super::record::{Machine, Record};
use crate::value::{NameMap, Text, Value};
use crate::yaml::{Entry, Node};

/// For each list of modules, the resources of those modules that were rewritten.
#[derive(Debug, Default)]
pub(super) struct Aliases(NameMap<NameMap<Vec<Node>>>);

impl Aliases {
    pub(super) fn of(record: &Record, modules: &NameMap<Module>) -> Self {
        let mut all = Self::default();
        for machine in &record.machines {
            if all.rewritten(machine).is_none() {
                let used = machine
                    .modules
                    .iter()
                    .filter_map(|(name, _)| modules.get(name));
                all.0
                    .insert(list_of(machine).into(), rewrite(&used.collect::<Vec<_>>()));
            }
        }
        all
    }

    pub(super) fn rewritten(&self, machine: &Machine) -> Option<&NameMap<Vec<Node>>> {
        self.0.get(&list_of(machine))
    }
}

/// The aliases by which references find a resource: its own, and what that was before it was
/// rewritten.
pub(crate) fn aliases_of(alias: Option<&str>) -> impl Iterator<Item = &str> {
    [alias, alias.and_then(as_written)].into_iter().flatten()
}

/// The `ALIAS` of `ALIAS@MODULE@ALIAS`. It may contain `@` itself.
fn as_written(alias: &str) -> Option<&str> {
    let before_module = (alias.matches('@').count() / 2).checked_sub(1)?;
    let (end, _) = alias.match_indices('@').nth(before_module)?;
    let (_, written) = alias[end + 1..].split_once('@')?;
    (written == &alias[..end]).then_some(written)
}

fn list_of(machine: &Machine) -> String {
    machine
        .modules
        .iter()
        .fold(String::new(), |list, (name, _)| list + name + " ")
}

/// A resource of a module, in either style.
struct Declared<'m> {
    module: &'m str,
    kind: &'m str,
    name: &'m str,
    body: &'m Node,
    defaults: Option<&'m Node>,
}

impl<'m> Declared<'m> {
    fn all_of(module: &'m Module, all: &mut Vec<Self>) {
        for resource in &module.resources {
            for Entry { key, value, .. } in resource.entries().unwrap_or_default() {
                let items = value.items().unwrap_or_default();
                let defaults = items.iter().find_map(|item| item.get("defaults"));
                let mut add = |name, body| {
                    all.push(Self {
                        module: &module.name,
                        kind: key,
                        name,
                        body,
                        defaults,
                    })
                };
                if let Some(name) = value.get("name").and_then(Node::text) {
                    add(name, value);
                }
                for item in items.iter().filter(|item| item.get("defaults").is_none()) {
                    if let Some(name) = item.text() {
                        add(name, item);
                    }
                    for entry in item.entries().unwrap_or_default() {
                        add(&entry.key, &entry.value);
                    }
                }
            }
        }
    }

    fn property(&self, key: &str) -> Option<&'m Entry> {
        self.body.entry(key).or_else(|| self.defaults?.entry(key))
    }

    fn text(&self, key: &str) -> Option<&'m str> {
        self.property(key)?.value.text()
    }

    fn reference(&self, name: &str) -> Text {
        format!("{}#{name}", self.kind).into()
    }

    fn references(&self, key: &str) -> &'m [Node] {
        self.property(key).map_or(&[], |entry| {
            entry
                .value
                .items()
                .unwrap_or(core::slice::from_ref(&entry.value))
        })
    }
}

/// The `type#alias` that several modules have, and that one of them refers to itself.
fn contested(all: &[Declared<'_>]) -> NameMap<bool> {
    let (mut owners, mut shared, mut used) =
        (NameMap::<Text>::default(), NameMap::default(), Vec::new());
    for resource in all {
        for key in REFERRING {
            let references = resource.references(key).iter().filter_map(Node::text);
            used.extend(references.filter(|alias| {
                owners
                    .get(alias)
                    .is_some_and(|owner| **owner == *resource.module)
            }));
        }
        if let Some(alias) = resource
            .text("alias")
            .map(|alias| resource.reference(alias))
            && owners
                .insert(alias.clone(), resource.module.into())
                .is_some_and(|owner| *owner != *resource.module)
            && is_plain(&alias)
        {
            shared.insert(alias, false);
        }
    }
    for alias in used {
        if let Some(is_used) = shared.get_mut(alias) {
            *is_used = true;
        }
    }
    shared
}

/// For each `type#name`, whether only one resource or fact has it.
fn unique_names(modules: &[&Module], all: &[Declared<'_>]) -> NameMap<bool> {
    let mut names = NameMap::default();
    for module in modules {
        for fact in &module.facts {
            names.insert(format!("file#{}", fact.path).into(), false);
        }
    }
    for resource in all {
        let name = resource.reference(resource.name);
        let is_unique = names.get(&name).is_none() && is_plain(resource.name);
        names.insert(name, is_unique);
    }
    names
}

fn rewrite(modules: &[&Module]) -> NameMap<Vec<Node>> {
    let mut all = Vec::new();
    for module in modules {
        Declared::all_of(module, &mut all);
    }
    let (contested, unique) = (contested(&all), unique_names(modules, &all));
    let mut changes = Changes::default();
    for resource in &all {
        for key in REFERRING {
            changes.refer(resource, key);
        }
        if let Some(alias) = resource.text("alias")
            && contested.get(&resource.reference(alias)) == Some(&true)
        {
            changes.define(resource, alias, &unique);
        }
        let name = resource.reference(resource.name);
        if contested.get(&name) == Some(&true) {
            changes.add(resource, name.clone(), &name);
        }
    }
    let mut rewritten = NameMap::default();
    for module in modules.iter().filter(|_| !changes.values.is_empty()) {
        let replace = |entry: &Entry| {
            let value = changes.values.get(&place(&module.name, entry))?;
            Some(Node::result(value, entry.value.span).as_templates())
        };
        let resources = module
            .resources
            .iter()
            .map(|node| node.with_values(&replace));
        rewritten.insert(module.name.clone(), resources.collect());
    }
    rewritten
}

/// What has to change in the resources that were visited so far.
#[derive(Default)]
struct Changes {
    /// The references that stand for `type#alias`, and for `MODULE type#alias`.
    targets: NameMap<Vec<Value>>,
    /// The new values of properties, by their [`place`].
    values: NameMap<Value>,
}

impl Changes {
    fn define(&mut self, resource: &Declared<'_>, alias: &str, unique: &NameMap<bool>) {
        let (written, mut target) = (resource.reference(alias), resource.reference(resource.name));
        if resource.text("into") == Some("block") {
            // The alias marks the block in its file, so a new one would add a second block.
            if !is_plain(resource.name) {
                target = written.clone();
            }
        } else if unique.get(&target) != Some(&true)
            && let Some(entry) = resource.property("alias")
        {
            let own = format!("{alias}@{}@{alias}", resource.module);
            target = resource.reference(&own);
            self.values
                .insert(place(resource.module, entry), own.into());
        }
        self.add(resource, written, &target);
    }

    /// Notes that the reference `written` also stands for `target`.
    fn add(&mut self, resource: &Declared<'_>, written: Text, target: &Text) {
        for key in [format!("{} {written}", resource.module).into(), written] {
            let target = Value::Text(target.clone());
            match self.targets.get_mut(&key) {
                Some(targets) => targets.push(target),
                None => drop(self.targets.insert(key, Vec::from([target]))),
            }
        }
    }

    fn refer(&mut self, resource: &Declared<'_>, key: &str) {
        let (mut list, mut is_changed) = (Vec::new(), false);
        for node in resource.references(key) {
            let written = node.text().unwrap_or("");
            let own = self.targets.get(&format!("{} {written}", resource.module));
            let targets = own.or_else(|| self.targets.get(written));
            is_changed |= targets.is_some();
            match targets {
                Some(targets) => list.extend_from_slice(targets),
                None => list.push(node.to_value()),
            }
        }
        if is_changed && let Some(entry) = resource.property(key) {
            self.values
                .insert(place(resource.module, entry), list.into());
        }
    }
}

fn place(module: &str, entry: &Entry) -> Text {
    format!("{module} {}", entry.span.start).into()
}

/// Whether a name means itself in a reference.
fn is_plain(name: &str) -> bool {
    !name.contains(['{', '*', '~'])
}

const REFERRING: [&str; 2] = ["require", "subscribe"];
