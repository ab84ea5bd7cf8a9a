//! Composes the manifest of a machine from the record and the modules.
//!
//! [`Mesh::new`] checks the manifests of all machines, so that composing cannot fail after some of
//! them were written. A template that does not use `.Node` is rendered once for all machines.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::ser::{Serialize, SerializeMap, Serializer};

use super::aliases::Aliases;
use super::as_written::AsWritten;
use super::home::{Homes, directory_of};
use super::module::{Fact, Module};
use super::record::{Machine, Record};
use super::view::{SHAPE, View};
use super::wireguard::{self, Network};
use crate::error::{Error, Result};
use crate::names::{Fuel, NoFunctions};
use crate::span::Source;
use crate::text::nearest::hint;
use crate::text::region::{self, Position, Region};
use crate::text::sha256;
use crate::value::{NameMap, NameSet, Text, Value};
use crate::yaml::{self, Node};

/// The start of a composed manifest.
pub(crate) const COMPOSED_HEAD: &str = "# Composed for ";

/// A placeholder manifest for a machine without resources. An empty manifest would be refused, and
/// the agent would keep applying the previous one.
pub const NOTHING: &str = "\
# Composed by ccm mesh for a machine that runs no modules.
ccm:
  resources:
  - exec: {name: /bin/true, alias: mesh/nothing, control: {if: \"false\"}}
";

/// Whether a top manifest is all that a mesh has for a machine.
#[must_use]
pub fn is_of_mesh(top: &Source) -> bool {
    top.is_handed_over()
        || top.text().starts_with(COMPOSED_HEAD)
        || top.text().starts_with(head(NOTHING))
}

/// Adds a digest of `roster` to the first line of a composed manifest. A machine identifies the mesh
/// by it if the manifest has no path or address.
#[must_use]
pub fn with_roster(manifest: &str, roster: &str) -> String {
    let (head, rest) = manifest.split_at(head(manifest).len());
    [head, ROSTER, &sha256(roster.as_bytes()), rest].concat()
}

/// The digest that [`with_roster`] has added.
#[must_use]
pub fn roster_of(manifest: &Source) -> Option<&str> {
    Some(head(manifest.text()).rsplit_once(ROSTER)?.1)
}

fn head(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

const ROSTER: &str = " Roster: ";

/// A validated roster (`mesh.yaml`), with the modules that its machines run.
#[derive(Debug)]
pub struct Mesh {
    record: Record,
    modules: NameMap<Module>,
    aliases: Aliases,
    view: View,
    homes: Homes,
    /// The resource that follows the WireGuard configuration.
    drop_in: Option<Node>,
    /// The same resource for a hub.
    hub_drop_in: Option<Node>,
    /// For each module, the rendered content of each fact, or `None` if it depends on the machine.
    common: NameMap<Vec<Option<Text>>>,
}

/// The manifest of one machine.
#[derive(Debug)]
pub struct Composition<'m> {
    /// The machine.
    pub node: &'m str,
    /// The resources in their order.
    pub resources: Vec<Resource<'m>>,
}

/// A resource in a machine's composed manifest.
#[derive(Debug)]
pub enum Resource<'m> {
    /// The WireGuard configuration.
    Wireguard(Text),
    /// A rendered fact of a module.
    Fact {
        /// `MODULE/FACT`.
        id: String,
        /// The fact.
        fact: &'m Fact,
        /// The rendered text of the fact.
        content: Text,
    },
    /// A resource that a module declares, the drop-in for WireGuard, or the `apply` of the
    /// machine's own manifest.
    Carried(&'m Node),
}

impl Mesh {
    /// Checks everything that the manifests of the machines need. `found` lists the names of all
    /// modules, for suggestions.
    ///
    /// # Errors
    /// Everything that is wrong: modules that do not exist, files with two owners, and templates
    /// that fail for this mesh, for an empty one or for a mesh of one machine.
    pub fn new(record: Record, modules: Vec<Module>, found: &[&str]) -> Result<Self, Vec<Error>> {
        let mut named = NameMap::default();
        for module in modules {
            named.insert(module.name.clone(), module);
        }
        let view = record.view();
        let mut mesh = Self {
            aliases: Aliases::of(&record, &named),
            homes: Homes::of(&record, &named),
            drop_in: wireguard::drop_in(&[]),
            hub_drop_in: wireguard::drop_in(&Network::of(&record).forwarding()),
            record,
            modules: named,
            view,
            common: NameMap::default(),
        };
        let mut faults = mesh.missing_modules(found);
        faults.extend(mesh.rendering());
        faults.extend(mesh.conflicts());
        if faults.is_empty() {
            Ok(mesh)
        } else {
            Err(faults)
        }
    }

    /// The SSH login account for the machine `node`, if the record has one.
    #[must_use]
    pub fn account(&self, node: &str) -> Option<Text> {
        Some(self.record.machine(node)?.login.account.clone()).filter(|it| !it.is_empty())
    }

    /// A machine's SSH host key as `TYPE BASE64`, if the record has one.
    #[must_use]
    pub fn host_key(&self, node: &str) -> Option<Text> {
        Some(self.record.machine(node)?.login.host_key.clone()).filter(|it| !it.is_empty())
    }

    /// The path of a machine's own manifest, as the record has it.
    #[must_use]
    pub fn manifest(&self, node: &str) -> Option<&str> {
        self.record
            .machine(node)?
            .manifest
            .as_ref()?
            .get("apply")?
            .get("name")?
            .text()
    }

    /// The record.
    #[must_use]
    pub fn record(&self) -> &Record {
        &self.record
    }

    /// Warnings about machines that cannot reach each other.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        Network::of(&self.record).unreachable()
    }

    /// Computes the WireGuard network. Reuse the result when composing manifests for several
    /// machines.
    #[must_use]
    pub fn network(&self) -> Network<'_> {
        Network::of(&self.record)
    }

    /// Composes the manifest of the machine `node`.
    ///
    /// # Errors
    /// If the record has no such machine.
    pub fn compose(&self, node: &str, network: &Network<'_>) -> Result<Composition<'_>> {
        let machine = self.machine(node)?;
        let mut resources = Vec::new();
        if let Some(file) = network.file(node) {
            resources.push(Resource::Wireguard(file.into()));
            let drop_in = match &machine.wireguard {
                Some(wireguard) if wireguard.hub => &self.hub_drop_in,
                _ => &self.drop_in,
            };
            resources.extend(drop_in.iter().map(Resource::Carried));
        }
        let account = &machine.login.account;
        let rewritten = self.aliases.rewritten(machine);
        for (name, _) in &machine.modules {
            let Some(module) = self.modules.get(name) else {
                continue;
            };
            for (at, fact) in module.facts.iter().enumerate() {
                let id = fact_id(module, fact);
                let Some((fact, directory)) = self.homes.place(&id, fact, account) else {
                    continue;
                };
                resources.extend(directory.map(Resource::Carried));
                let content = self.content(module, at, fact, machine)?;
                resources.push(Resource::Fact { id, fact, content });
            }
            let own = rewritten
                .and_then(|modules| modules.get(name))
                .unwrap_or(&module.resources);
            resources.extend(own.iter().map(Resource::Carried));
        }
        resources.extend(machine.manifest.iter().map(Resource::Carried));
        Ok(Composition {
            node: &machine.name,
            resources,
        })
    }

    /// Renders one file of the machine `node`. `id` is `MODULE/FACT`, or `mesh/wireguard` for the
    /// WireGuard configuration.
    ///
    /// # Errors
    /// If the record has no such machine, or the machine has no such fact.
    pub fn render(&self, node: &str, id: &str) -> Result<Text> {
        let mut known: Vec<String> = Vec::new();
        for resource in self.compose(node, &self.network())?.resources {
            let (this, content) = match resource {
                Resource::Wireguard(content) => (wireguard::ALIAS.to_owned(), content),
                Resource::Fact { id, content, .. } => (id, content),
                Resource::Carried(_) => continue,
            };
            if this == id {
                return Ok(content);
            }
            known.push(this);
        }
        let hint = hint(id, known.iter().map(String::as_str));
        let has = if known.is_empty() {
            "it has no facts".to_owned()
        } else {
            format!("it has {}", known.join(", "))
        };
        Err(Error::invalid(format!(
            "{node} has no fact {id}{hint}; {has}"
        )))
    }

    fn machine(&self, node: &str) -> Result<&Machine> {
        self.record.machine(node).ok_or_else(|| {
            Error::invalid(format!(
                "the roster has no machine {node}{}",
                hint(node, self.record.names())
            ))
        })
    }

    fn content(&self, module: &Module, at: usize, fact: &Fact, machine: &Machine) -> Result<Text> {
        match self
            .common
            .get(&module.name)
            .and_then(|facts| facts.get(at))
        {
            Some(Some(content)) => Ok(content.clone()),
            _ => render(module, fact, &self.view.of(&machine.name), ""),
        }
    }

    fn missing_modules(&self, found: &[&str]) -> Vec<Error> {
        let mut faults = Vec::new();
        for machine in &self.record.machines {
            for (name, site) in &machine.modules {
                if self.modules.get(name).is_none() {
                    let hint = hint(name, found.iter().copied());
                    let text = format!(
                        "machine {} runs the unknown module {name}{hint}",
                        machine.name
                    );
                    faults.push(Error::invalid(text).at(site.clone()));
                }
            }
        }
        faults
    }

    /// Renders every fact for every machine that has it, and for two sample meshes, and returns the
    /// errors. Caches the content of facts that are the same on all machines.
    fn rendering(&mut self) -> Vec<Error> {
        let mut faults = Vec::new();
        let trials = [
            (
                View::new(&self.record.suffix, &[], &[]),
                "against an empty mesh",
            ),
            (
                View::single(&self.record.suffix),
                "against a mesh of one machine",
            ),
        ];
        let mut users: Vec<Vec<&Machine>> = alloc::vec![Vec::new(); self.modules.len()];
        for machine in &self.record.machines {
            for (name, _) in &machine.modules {
                if let Some(users) = self
                    .modules
                    .index_of(name)
                    .and_then(|place| users.get_mut(place))
                {
                    users.push(machine);
                }
            }
        }
        for (name, module) in self.modules.iter() {
            let machines = self.modules.index_of(name).and_then(|at| users.get(at));
            let Some(machines) = machines.filter(|machines| !machines.is_empty()) else {
                continue;
            };
            let mut common = Vec::with_capacity(module.facts.len());
            for fact in &module.facts {
                let tried = trials.iter().try_for_each(|(view, what)| {
                    render(module, fact, &view.of("node"), what).map(drop)
                });
                let result = tried.and_then(|()| {
                    if !fact.template.reads(&SHAPE, "Node") {
                        let first = machines.first().map_or("", |machine| &*machine.name);
                        return render(module, fact, &self.view.of(first), "").map(Some);
                    }
                    let mut each = machines.iter();
                    each.try_for_each(|machine| {
                        let view = self.view.of(&machine.name);
                        render(module, fact, &view, &format!("for {}", machine.name)).map(drop)
                    })?;
                    Ok(None)
                });
                common.push(result.unwrap_or_else(|error| {
                    faults.push(error);
                    None
                }));
            }
            self.common.insert(name.clone(), common);
        }
        faults
    }

    /// Finds files that two facts of the same machine would write.
    fn conflicts(&self) -> Vec<Error> {
        let network = self.network();
        let mut told = NameSet::default();
        let mut faults = Vec::new();
        for machine in &self.record.machines {
            let mut owners: NameMap<(String, bool)> = NameMap::default();
            if network.has(&machine.name) {
                owners.insert(wireguard::PATH.into(), (wireguard::ALIAS.to_owned(), false));
            }
            for (name, _) in &machine.modules {
                let Some(module) = self.modules.get(name) else {
                    continue;
                };
                for fact in &module.facts {
                    let id = fact_id(module, fact);
                    let Some((first, shared)) = owners.get(&fact.path) else {
                        owners.insert(fact.path.clone(), (id, fact.shared));
                        continue;
                    };
                    if *shared && fact.shared {
                        continue;
                    }
                    let text = format!(
                        "{first} and {id} both write {}: only one fact can own a whole file",
                        fact.path
                    );
                    if told.insert(text.as_str().into()) {
                        let text = format!("{text} (on {})", machine.name);
                        faults.push(Error::invalid(text).at(fact.site.clone()));
                    }
                }
            }
        }
        faults
    }
}

pub(super) fn fact_id(module: &Module, fact: &Fact) -> String {
    format!("{}/{}", module.name, fact.name)
}

/// Renders a fact. `what` is extra context for errors, such as "for web1", and may be empty.
fn render(module: &Module, fact: &Fact, view: &Value, what: &str) -> Result<Text> {
    let placed = |error: Error| {
        let error = fact.origin.place(error);
        let error = if what.is_empty() {
            error
        } else {
            error.doing(what.to_owned())
        };
        error.doing(format!("module {}: fact {}", module.name, fact.name))
    };
    let content = fact
        .template
        .render(view, &NoFunctions, &Fuel::new())
        .map_err(placed)?;
    if fact.shared {
        // Insert the content into an empty file, to reject any line that looks like the region's
        // end marker.
        let region = Region {
            id: &fact_id(module, fact),
            comment: "#",
            position: Position::End,
        };
        region::put(None, &region, content.as_bytes()).map_err(placed)?;
    }
    Ok(content.into())
}

impl Composition<'_> {
    /// The manifest as YAML.
    ///
    /// # Errors
    /// If a resource of a module is nested too deeply.
    pub fn yaml(&self) -> Result<String> {
        self.yaml_from("")
    }

    /// As [`Composition::yaml`], for a folder from which `base` leads to that of the record.
    ///
    /// # Errors
    /// As [`Composition::yaml`].
    pub fn yaml_from(&self, base: &str) -> Result<String> {
        let head = format!(
            "{COMPOSED_HEAD}{} by ccm mesh. Changes belong into the record and its modules.\n",
            self.node
        );
        let resources = self
            .resources
            .iter()
            .map(|resource| Rebased(resource, base));
        let resources: Vec<_> = resources.collect();
        yaml::write(&Entry("ccm", Entry("resources", &*resources))).map(|text| head + &text)
    }
}

impl Serialize for Composition<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Entry("ccm", Entry("resources", &*self.resources)).serialize(serializer)
    }
}

/// A map with one key.
struct Entry<T>(&'static str, T);

impl<T: Serialize> Serialize for Entry<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(1))?;
        map.serialize_entry(self.0, &self.1)?;
        map.end()
    }
}

/// A resource whose relative paths get a prefix.
struct Rebased<'a>(&'a Resource<'a>, &'a str);

impl Serialize for Rebased<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Resource::Carried(node) => AsWritten::resource(node, self.1).serialize(serializer),
            generated => Entry("file", File(generated)).serialize(serializer),
        }
    }
}

impl Serialize for Resource<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Rebased(self, "").serialize(serializer)
    }
}

/// The properties of the `file` resource generated for a fact or for the WireGuard configuration.
struct File<'a>(&'a Resource<'a>);

impl Serialize for File<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        match self.0 {
            Resource::Carried(_) => {}
            Resource::Wireguard(content) => {
                map.serialize_entry("name", wireguard::PATH)?;
                map.serialize_entry("alias", wireguard::ALIAS)?;
                map.serialize_entry("ensure", "present")?;
                map.serialize_entry("owner", "root")?;
                map.serialize_entry("group", "root")?;
                map.serialize_entry("mode", "0600")?;
                map.serialize_entry("parents", &true)?;
                map.serialize_entry("template", &false)?;
                map.serialize_entry("content", &**content)?;
            }
            Resource::Fact { id, fact, content } => {
                // Apply the default owner, group and mode only to a whole file. A fact that is a
                // region of a shared file gets no defaults.
                let or = |given: &Option<Text>, default: &str| match given {
                    Some(given) => Some((**given).to_owned()),
                    None if fact.shared => None,
                    None => Some(default.to_owned()),
                };
                map.serialize_entry("name", &*fact.path)?;
                map.serialize_entry("alias", id)?;
                map.serialize_entry("ensure", "present")?;
                if let Some(directory) = directory_of(&fact.path) {
                    map.serialize_entry("require", &[format!("file#{directory}")][..])?;
                }
                if fact.shared {
                    map.serialize_entry("into", "block")?;
                }
                for (key, value) in [
                    ("owner", or(&fact.owner, "root")),
                    ("group", or(&fact.group, "root")),
                    ("mode", or(&fact.mode, "0644")),
                ] {
                    if let Some(value) = value {
                        map.serialize_entry(key, &value)?;
                    }
                }
                // Create the parent directory, since the package that provides it may be installed
                // later.
                map.serialize_entry("parents", &true)?;
                map.serialize_entry("template", &false)?;
                map.serialize_entry("content", &**content)?;
            }
        }
        map.end()
    }
}
