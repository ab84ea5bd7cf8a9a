//! The law of `ccm check --since`, with a plain model of what the generated resources manage.

use std::collections::BTreeSet;

use ccm_core::engine::Run;
use ccm_core::engine::check::{Check, Revision, Since};
use ccm_core::value::{Map, Value};

use super::Verdict;
use super::memory::{InMemory, load, with_sources};
use super::site::{Resource, Site};

/// Deleting a resource reports it exactly if it has a thing that nothing else names or covers.
/// Reordering and rewrapping report nothing.
pub(crate) fn tells_what_stays(_: &mut InMemory, site: &Site) -> Verdict {
    let mut reversed = site.clone();
    reversed.resources.reverse();
    for (how, other) in [
        ("reversed", reversed),
        ("in loops", site.in_loops()),
        ("in children", site.in_children()),
        ("with built names", site.with_built_names()),
    ] {
        let reported = &dropped(site, &other)? | &dropped(&other, site)?;
        if !reported.is_empty() {
            return Err(format!("{how}, these are reported: {reported:?}"));
        }
    }
    let all = site.all();
    for (at, deleted) in all.iter().enumerate() {
        let new = site.without(at);
        let gone: Vec<&Resource> = deleted.children.iter().chain([*deleted]).collect();
        let mut expected = BTreeSet::new();
        for (number, resource) in gone.iter().enumerate() {
            // What the old revision has removed itself does not stay.
            let mut others = new.all();
            others.extend(gone[number..].iter().filter(|later| is_absent(later)));
            let (own, others) = (Model::of(&[resource], &all), Model::of(&others, &all));
            if !own.things.iter().all(|thing| others.handles(thing)) {
                expected.insert(resource.line());
            }
        }
        let (reported, id) = (dropped(site, &new)?, deleted.id());
        if reported != expected {
            return Err(format!(
                "without {id}, {reported:?} is reported and not {expected:?}"
            ));
        }
    }
    Ok(all.iter().map(|resource| resource.kind.into()).collect())
}

/// The lines of the old resources that are reported.
fn dropped(old: &Site, new: &Site) -> Result<BTreeSet<String>, String> {
    let manifests = [old.manifests(), new.manifests()];
    let loads = manifests
        .each_ref()
        .map(|all| move |_: &str, name: &str| load(all, name));
    let tops = loads.map(|load| load("", "manifest.yaml").unwrap());
    let [mut old_check, mut new_check] = [Check::default(), Check::default()];
    let sides = [(&mut old_check, 0), (&mut new_check, 1)].map(|(check, side)| Revision {
        check,
        loaded: &tops[side],
        run: Ok(Run::new(&tops[side].identity, Value::Map(Map::new()))),
        load: &loads[side],
    });
    let mut since = Since::default();
    since.add_machine(sides, false, &with_sources());
    if let Some(finding) = since.findings().next() {
        return Err(format!("not compared: {}", finding.error));
    }
    let all = since.dropped().unwrap().iter();
    Ok(all.map(|dropped| dropped.site.line().to_owned()).collect())
}

struct Thing {
    name: String,
    /// The path of the thing, or of the file that it is in.
    path: Option<String>,
    /// The accounts, sections and scaffolds that the thing goes with.
    holders: Vec<String>,
}

/// What some resources manage.
#[derive(Default)]
struct Model {
    things: Vec<Thing>,
    named: BTreeSet<String>,
    /// The paths and holders that are removed or replaced with all that is in them.
    wiped: BTreeSet<String>,
    /// The directories that resources name, and those of them with `purge` or an archive.
    directories: BTreeSet<String>,
    purged: BTreeSet<String>,
    unpacked: BTreeSet<String>,
    purges_zones: bool,
}

impl Model {
    /// `old` has all resources of the old revision.
    fn of(resources: &[&Resource], old: &[&Resource]) -> Self {
        let mut model = Self::default();
        for resource in resources {
            if is_absent(resource) {
                model.add_absent(resource, old);
            } else {
                model.add(resource);
            }
        }
        model
    }

    fn handles(&self, thing: &Thing) -> bool {
        let is_purged_zone = |holder: &String| {
            self.purges_zones && ZONES.contains(&&**holder) && !self.named.contains(holder)
        };
        let mut holders = thing.holders.iter();
        self.named.contains(&thing.name)
            || holders.any(|holder| self.wiped.contains(holder) || is_purged_zone(holder))
            || thing.path.as_ref().is_some_and(|path| self.clears(path))
    }

    fn clears(&self, path: &str) -> bool {
        let nearest = parents(path).find(|parent| self.directories.contains(*parent));
        let purges = |top: &str| self.purged.contains(top) && !self.unpacked.contains(top);
        self.wiped.contains(path)
            || parents(path).any(|parent| self.wiped.contains(parent))
            || (!self.named.contains(path) && nearest.is_some_and(purges))
    }

    fn add_absent(&mut self, resource: &Resource, old: &[&Resource]) {
        let (name, id) = (resource.name(), resource.id());
        let is_same_link = |other: &&Resource| other.id() == id && !is_absent(other);
        match resource.kind {
            "file" => self.wipe(name),
            "line" => self.name(&line_of(resource).1),
            "link" if old.iter().any(is_same_link) => self.name(name),
            "link" => {}
            "scaffold" => {
                self.wipe(&id);
                self.name(name);
            }
            "swap" => {
                self.wipe(&id);
                self.wipe(name);
            }
            _ => self.wipe(&id),
        }
    }

    fn add(&mut self, resource: &Resource) {
        let (name, id) = (resource.name(), resource.id());
        let is_set = |property| resource.properties.get(property) == Some(&true.into());
        if is_set("parents") || resource.kind == "scaffold" {
            parents(name).for_each(|parent| self.name(parent));
        }
        match resource.kind {
            "apply" | "exec" | "timezone" => {}
            "hostname" => self.name("/etc/hostname"),
            "archive" => {
                let directory = resource.text("extract_parent").unwrap();
                self.path(name, &[]);
                self.directory(directory, false);
                self.unpacked.insert(directory.into());
                parents(directory).for_each(|parent| self.name(parent));
            }
            "cron" => self.entry(&id, Some(&format!("/etc/cron.d/{name}")), &[]),
            "file" if resource.has("into") => self.part(resource),
            "file" if resource.text("ensure") == Some("directory") => {
                self.directory(name, is_set("purge"));
                for copy in ["a", "c"].iter().filter(|_| resource.has("source")) {
                    self.whole_file(&format!("{name}/{copy}"), &[]);
                }
            }
            "file" if resource.has("content") || resource.has("source") => {
                self.whole_file(name, &[]);
            }
            "file" | "link" => self.path(name, &[]),
            "group" => {
                self.entry(&id, None, &[]);
                for member in resource.references("members") {
                    self.membership(member, name);
                }
            }
            "line" => {
                let (file, line) = line_of(resource);
                self.entry(&line, Some(file), &[]);
            }
            "module" => self.entry(&id, Some(&format!("/etc/modules-load.d/{name}.conf")), &[]),
            "mount" => {
                self.entry(&id, Some("/etc/fstab"), &[]);
                self.name(name);
                self.directories.insert(name.into());
            }
            "package" if name == "*" => {}
            "service" if resource.text("ensure") == Some("stopped") && !is_set("enable") => {
                self.name(&id);
            }
            "package" | "service" => self.entry(&id, None, &[]),
            "scaffold" => {
                self.directory(name, is_set("purge"));
                self.path(&format!("{name}/e"), &[&id]);
                for rendered in ["b", "e/c"] {
                    self.whole_file(&format!("{name}/{rendered}"), &[&id]);
                }
            }
            "swap" => {
                self.entry(&id, Some("/etc/fstab"), &[]);
                self.path(name, &[]);
            }
            "sysctl" => self.entry(&id, Some("/etc/sysctl.d/99-ccm.conf"), &[]),
            "uci" if is_set("purge") => self.purges_zones = true,
            "uci" => self.uci(resource),
            "user" => self.user(resource),
            kind => panic!("the model lacks the type {kind}"),
        }
    }

    fn part(&mut self, file: &Resource) {
        let (path, into) = (file.name(), file.text("into").unwrap());
        let key = match file.properties.get("values") {
            Some(values) => keys(values.get("s").unwrap_or(values)).join(" "),
            None => file.title(),
        };
        self.entry(&format!("{path}: {into} {key}"), Some(path), &[]);
    }

    fn uci(&mut self, uci: &Resource) {
        let (id, file) = (uci.id(), Some("/etc/config/net"));
        let Some(options) = uci.properties.get("options") else {
            return self.entry(&id, file, &[]);
        };
        self.entry(&id, file, &[&id]);
        for option in keys(options) {
            self.entry(&format!("{id}.{option}"), file, &[&id]);
        }
    }

    fn user(&mut self, user: &Resource) {
        let (id, home) = (user.id(), format!("/home/{}", user.name()));
        self.entry(&id, None, &[]);
        self.name(&home);
        for group in user.references("groups") {
            self.membership(user.name(), group);
        }
        for key in user.references("authorized_keys") {
            let file = format!("{home}/.ssh/authorized_keys");
            self.entry(&format!("{id}: {key}"), Some(&file), &[&id]);
            self.name(&format!("{home}/.ssh"));
        }
        self.directories.insert(home);
    }

    fn membership(&mut self, user: &str, group: &str) {
        let holders = [format!("user#{user}"), format!("group#{group}")];
        self.entry(&holders.join(" in "), None, &[&holders[0], &holders[1]]);
    }

    fn directory(&mut self, path: &str, is_purged: bool) {
        self.path(path, &[]);
        self.directories.insert(path.into());
        self.purged.extend(is_purged.then(|| path.into()));
    }

    fn whole_file(&mut self, path: &str, holders: &[&str]) {
        self.path(path, holders);
        self.wipe(path);
    }

    fn path(&mut self, path: &str, holders: &[&str]) {
        self.entry(path, Some(path), holders);
    }

    fn entry(&mut self, name: &str, path: Option<&str>, holders: &[&str]) {
        self.name(name);
        self.named.extend(path.map(String::from));
        self.things.push(Thing {
            name: name.into(),
            path: path.map(String::from),
            holders: holders.iter().map(|holder| (*holder).into()).collect(),
        });
    }

    fn name(&mut self, name: &str) {
        self.named.insert(name.into());
    }

    fn wipe(&mut self, name: &str) {
        self.name(name);
        self.wiped.insert(name.into());
    }
}

fn is_absent(resource: &Resource) -> bool {
    resource.text("ensure") == Some("absent")
}

/// The file of a `line`, and the name of its thing.
fn line_of(line: &Resource) -> (&str, String) {
    let file = line.text("path").unwrap_or(line.name());
    let text = line.text("pattern").or(line.text("line")).unwrap();
    (file, format!("{file}: line {text}"))
}

fn keys(map: &serde_json::Value) -> Vec<&str> {
    let keys = map.as_object().unwrap().keys();
    keys.map(String::as_str).collect()
}

/// The directories above a path, the nearest first.
fn parents(path: &str) -> impl Iterator<Item = &str> {
    path.rmatch_indices('/').map(|(end, _)| &path[..end])
}

/// The sections that the manifests give the type `zone`. Only the machine knows that of `lan`.
const ZONES: [&str; 2] = ["uci#net.guest", "uci#net.@zone[name=iot]"];
