//! A machine and the resources for it, and the ways to write them as manifests.

use std::fmt;

use ccm_core::error::Lint;
use serde_json::{Map, Value, json};

/// What a seed gives.
#[derive(Clone)]
pub(crate) struct Site {
    pub(crate) seed: u64,
    /// What the machine has besides its system.
    pub(crate) start: Vec<(&'static str, Entry)>,
    pub(crate) resources: Vec<Resource>,
    /// Further lines below `ccm` in the top manifest.
    pub(crate) settings: Vec<&'static str>,
}

/// What is at a path.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Entry {
    File(&'static str),
    Directory,
    Link(&'static str),
}

#[derive(Clone)]
pub(crate) struct Resource {
    pub(crate) kind: &'static str,
    pub(crate) properties: Map<String, Value>,
    /// The resources of an `apply`.
    pub(crate) children: Vec<Resource>,
    /// The entries that the resource needs in the `data` of its manifest.
    pub(crate) data: Map<String, Value>,
    /// Whether a package is written as its name alone, with its properties in `defaults`.
    pub(crate) is_name_alone: bool,
}

/// Names and texts of manifests. The first one is applied.
pub(crate) type Manifests = Vec<(String, String)>;

impl Resource {
    pub(crate) fn new(kind: &'static str, properties: &Value) -> Self {
        Self {
            kind,
            properties: properties.as_object().unwrap().clone(),
            children: Vec::new(),
            data: Map::new(),
            is_name_alone: false,
        }
    }

    pub(crate) fn text(&self, property: &str) -> Option<&str> {
        self.properties.get(property)?.as_str()
    }

    pub(crate) fn name(&self) -> &str {
        self.text("name").unwrap()
    }

    pub(crate) fn id(&self) -> String {
        format!("{}#{}", self.kind, self.name())
    }

    /// How warnings name it.
    pub(crate) fn title(&self) -> String {
        format!(
            "{}#{}",
            self.kind,
            self.text("alias").unwrap_or(self.name())
        )
    }

    pub(crate) fn has(&self, property: &str) -> bool {
        self.properties.contains_key(property)
    }

    pub(crate) fn set(&mut self, property: &str, value: Value) {
        self.properties.insert(property.into(), value);
    }

    pub(crate) fn add_data(&mut self, key: &str, value: &str) {
        self.data.insert(key.into(), value.into());
    }

    /// The references in `subscribe` or `require`.
    pub(crate) fn references(&self, property: &str) -> Vec<&str> {
        let list = self.properties.get(property).and_then(Value::as_array);
        let list = list.into_iter().flatten();
        list.filter_map(Value::as_str).collect()
    }

    /// Whether a reference names this resource. A `*` is only ever at its end.
    pub(crate) fn is(&self, reference: &str) -> bool {
        let names = [Some(self.name()), self.text("alias")]
            .into_iter()
            .flatten();
        let mut ids = names.map(|name| format!("{}#{name}", self.kind));
        ids.any(|id| match reference.strip_suffix('*') {
            Some(start) => id.starts_with(start),
            None => id == reference,
        })
    }

    /// Its line in a manifest.
    pub(crate) fn line(&self) -> String {
        let mut body = json!(self.properties);
        if self.is_name_alone {
            let name = body.as_object_mut().unwrap().remove("name");
            body = json!([name, {"defaults": body}]);
        }
        format!("  - {}: {body}", self.kind)
    }
}

impl Site {
    /// The resources in the order of their events: an `apply` comes after its children.
    pub(crate) fn all(&self) -> Vec<&Resource> {
        fn add<'a>(resources: &'a [Resource], all: &mut Vec<&'a Resource>) {
            for resource in resources {
                add(&resource.children, all);
                all.push(resource);
            }
        }
        let mut all = Vec::new();
        add(&self.resources, &mut all);
        all
    }

    /// Calls a function with each resource and its index in [`Site::all`], and keeps those for which
    /// it returns true. An `apply` goes with its last child.
    pub(crate) fn rewritten(&self, mut keep: impl FnMut(usize, &mut Resource) -> bool) -> Self {
        type Keep<'a> = dyn FnMut(usize, &mut Resource) -> bool + 'a;
        fn retain(resources: &mut Vec<Resource>, next: &mut usize, keep: &mut Keep<'_>) {
            resources.retain_mut(|resource| {
                retain(&mut resource.children, next, keep);
                *next += 1;
                keep(*next - 1, resource)
                    && (resource.kind != "apply" || !resource.children.is_empty())
            });
        }
        let mut site = self.clone();
        retain(&mut site.resources, &mut 0, &mut keep);
        site
    }

    pub(crate) fn without(&self, index: usize) -> Self {
        self.rewritten(|at, _| at != index)
    }

    /// All sites that have one resource or one file less.
    pub(crate) fn smaller(&self) -> Vec<Self> {
        let fewer_files = (0..self.start.len()).rev().map(|at| {
            let mut site = self.clone();
            site.start.remove(at);
            site
        });
        let fewer_resources = (0..self.all().len()).rev().map(|at| self.without(at));
        let all = fewer_resources.chain(fewer_files);
        all.filter(Self::has_one_text_for_each_manifest).collect()
    }

    /// Two applications of a role have the same file.
    fn has_one_text_for_each_manifest(&self) -> bool {
        let all = self.manifests();
        all.iter()
            .all(|a| all.iter().all(|b| a.0 != b.0 || a.1 == b.1))
    }

    /// The same resources, each made by a loop.
    pub(crate) fn in_loops(&self) -> Self {
        self.rewritten(|_, resource| {
            resource.set("each", json!([resource.name()]));
            resource.set("name", json!("{{ Item }}"));
            true
        })
    }

    /// The same resources, each with a name that `data` builds in two steps.
    pub(crate) fn with_built_names(&self) -> Self {
        self.rewritten(|at, resource| {
            if resource.kind != "apply" {
                let mut keys = ["a", "b", "c"].map(|letter| format!("{letter}{at}"));
                keys.rotate_left(at % 3);
                let mut value = resource.name().to_owned();
                for key in keys {
                    resource.add_data(&key, &value);
                    value = format!("{{{{ Data.{key} }}}}");
                }
                resource.set("name", json!(value));
            }
            true
        })
    }

    /// The same resources, of which every second one allows all plain warnings.
    pub(crate) fn with_allowed_warnings(&self) -> Self {
        self.rewritten(|at, resource| {
            if at % 2 == self.seed as usize % 2 {
                // That name also keeps a subscriber from its second turn.
                let names = Lint::names().filter(|name| *name != "late-change");
                resource.set("allow_warnings", json!(Vec::from_iter(names)));
            }
            true
        })
    }

    /// The same resources, split among child manifests.
    pub(crate) fn in_children(&self) -> Self {
        let size = 1 + self.seed as usize % 3;
        let child = |(at, part): (usize, &[Resource])| Resource {
            children: part.to_vec(),
            ..Resource::new("apply", &json!({"name": format!("part{at}.yaml")}))
        };
        Self {
            resources: self.resources.chunks(size).enumerate().map(child).collect(),
            ..self.clone()
        }
    }

    pub(crate) fn manifests(&self) -> Manifests {
        let text = |resources: &[Resource]| {
            let lines: Vec<String> = resources.iter().map(Resource::line).collect();
            // A manifest must not be empty.
            let empty = "  - exec: {name: /bin/true, creates: /etc}";
            let lines = Some(lines.join("\n")).filter(|it| !it.is_empty());
            format!(
                "{}ccm:\n  resources:\n{}\n",
                data_section(resources),
                lines.as_deref().unwrap_or(empty)
            )
        };
        let parents = self.all().into_iter().filter(|it| it.kind == "apply");
        let children = parents.map(|parent| {
            let looped = parent.properties.get("each").and_then(|it| it[0].as_str());
            let name = looped.unwrap_or(parent.name());
            (name.to_owned(), text(&parent.children))
        });
        let add = |text: String, line: &&str| text + "  " + line + "\n";
        let top = self.settings.iter().fold(text(&self.resources), add);
        let top = ("manifest.yaml".to_owned(), top);
        [top].into_iter().chain(children).collect()
    }
}

/// The `data` of a manifest, if its resources need any.
fn data_section(resources: &[Resource]) -> String {
    let data: Map<_, _> = resources
        .iter()
        .flat_map(|resource| resource.data.clone())
        .collect();
    if data.is_empty() {
        return String::new();
    }
    format!("data: {}\n", json!(data))
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (path, entry) in &self.start {
            writeln!(f, "# {path}: {entry:?}")?;
        }
        let manifests = self.manifests();
        let mut manifests = manifests.iter();
        manifests.try_for_each(|(name, text)| write!(f, "# {name}\n{text}"))
    }
}
