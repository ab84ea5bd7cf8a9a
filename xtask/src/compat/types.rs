//! Compares the types of public fields, functions, constants and aliases in two descriptions by
//! rustdoc.
//!
//! Types are compared as they are written, so an alias differs from what it stands for. The bounds
//! of generic parameters are not compared.

use std::collections::{BTreeMap, HashMap};
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

/// Where an item of each kind has its type.
const TYPES: [&str; 7] = [
    "/inner/struct_field",
    "/inner/function/sig",
    "/inner/constant/type",
    "/inner/static/type",
    "/inner/type_alias/type",
    "/inner/assoc_const/type",
    "/inner/assoc_type/type",
];

/// Where an item of each kind lists its members.
const MEMBERS: [&str; 10] = [
    "/inner/module/items",
    "/inner/struct/kind/plain/fields",
    "/inner/struct/kind/tuple",
    "/inner/struct/impls",
    "/inner/enum/variants",
    "/inner/enum/impls",
    "/inner/variant/kind/struct/fields",
    "/inner/variant/kind/tuple",
    "/inner/trait/items",
    "/inner/impl/items",
];

/// A line for each public item whose type has changed.
pub fn changed(old: &Path, new: &Path) -> Result<Vec<String>> {
    let (old, new) = (read(old)?, read(new)?);
    let (old, new) = (Library::of(&old), Library::of(&new));
    ensure!(
        old.items
            .values()
            .copied()
            .any(|item| type_of(item).is_some()),
        "rustdoc has a new format: no types were found"
    );
    let compare = |(path, item): (&String, &&Value)| {
        let is_same = old.is_same(type_of(item)?, &new, type_of(new.items.get(path)?)?);
        (!is_same).then(|| format!("type changed: {path}"))
    };
    Ok(old.items.iter().filter_map(compare).collect())
}

fn read(path: &Path) -> Result<Value> {
    let bytes = std::fs::read(path).with_context(|| path.display().to_string())?;
    Ok(serde_json::from_slice(&bytes)?)
}

fn type_of(item: &Value) -> Option<&Value> {
    TYPES.iter().find_map(|place| item.pointer(place))
}

/// The public items of a library.
struct Library<'a> {
    json: &'a Value,
    /// Each item by its kind and each of its paths, such as `struct crate::span::Source`.
    items: BTreeMap<String, &'a Value>,
    /// One of these keys for each id.
    keys: HashMap<&'a Value, String>,
}

impl<'a> Library<'a> {
    fn of(json: &'a Value) -> Self {
        let mut library = Self {
            json,
            items: BTreeMap::new(),
            keys: HashMap::new(),
        };
        library.add_members(library.item(&json["root"]), "crate");
        library
    }

    fn item(&self, id: &Value) -> &'a Value {
        &self.json["index"][id.to_string()]
    }

    fn add_members(&mut self, parent: &'a Value, path: &str) {
        let lists = MEMBERS
            .iter()
            .filter_map(|place| parent.pointer(place)?.as_array());
        for id in lists.flatten() {
            let member = self.item(id);
            // Variants, members of traits and impl blocks have the default visibility.
            if member["visibility"] != "public" && member["visibility"] != "default" {
                continue;
            }
            // Such an item is public only for the other packages of the workspace.
            if member["attrs"].to_string().contains("doc(hidden)") {
                continue;
            }
            if let Some(export) = member.pointer("/inner/use") {
                let target = self.item(&export["id"]);
                if export["is_glob"] == true {
                    self.add_members(target, path);
                } else {
                    self.add(target, path, &export["name"]);
                }
            } else if member.pointer("/inner/impl/trait") == Some(&Value::Null) {
                self.add_members(member, path);
            } else {
                self.add(member, path, &member["name"]);
            }
        }
    }

    /// Items of other crates, and implementations of traits, are left out.
    fn add(&mut self, item: &'a Value, parent: &str, name: &Value) {
        let kind = item["inner"]
            .as_object()
            .and_then(|inner| inner.keys().next());
        if let (Some(kind), Some(name)) = (kind, name.as_str()) {
            let path = format!("{parent}::{name}");
            let key = format!("{kind} {path}");
            self.keys.insert(&item["id"], key.clone());
            self.items.insert(key, item);
            self.add_members(item, &path);
        }
    }

    /// Whether a type of this library, or a part of one, is the same in a later version.
    fn is_same(&self, old: &Value, later: &Self, new: &Value) -> bool {
        match (old, new) {
            (Value::Object(members), Value::Object(_)) => {
                members.iter().all(|(key, old)| match &**key {
                    "id" => self.is_same_item(old, later, &new[key]),
                    // The spelling of a path depends on the imports of its file.
                    "path" => true,
                    _ => self.is_same(old, later, &new[key]),
                })
            }
            (Value::Array(old), Value::Array(new)) => match (&old[..], &new[..]) {
                // The name of a parameter, and its type.
                ([Value::String(_), old], [Value::String(_), new]) => self.is_same(old, later, new),
                _ => {
                    old.len() == new.len()
                        && old
                            .iter()
                            .zip(new)
                            .all(|(old, new)| self.is_same(old, later, new))
                }
            },
            _ => old == new,
        }
    }

    /// An item may move or get a new name while its old path leads to it. Items of other crates are
    /// compared by name.
    fn is_same_item(&self, old: &Value, later: &Self, new: &Value) -> bool {
        match self.keys.get(old).and_then(|key| later.items.get(key)) {
            Some(item) => item["id"] == *new,
            None => self.name(old) == later.name(new),
        }
    }

    fn name(&self, id: &Value) -> Option<&Value> {
        self.json["paths"][id.to_string()]["path"]
            .as_array()?
            .last()
    }
}
