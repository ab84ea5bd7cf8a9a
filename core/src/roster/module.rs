//! The manifest of a module: facts, which are files with a template for their content, and
//! resources to apply after them.
//!
//! Templates are parsed and checked against the types of the [view](super::view) when the manifest
//! is read, so an unknown field is an error even in a branch that is never taken.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::origin::Origin;
use super::record::is_module_name;
use super::strict::Strict;
use super::view::SHAPE;
use crate::error::Error;
use crate::gotmpl::{Options, Template};
use crate::span::{Location, Source};
use crate::text::path;
use crate::value::Text;
use crate::yaml::{self, Document, Entry, Limits, Node};

/// The built-in modules: name and manifest.
pub const BUILT_IN: [(&str, &str); 1] = [("network", include_str!("network.yaml"))];

/// A checked module manifest.
#[derive(Debug)]
pub struct Module {
    /// The module's name.
    pub name: Text,
    /// The files that it provides, in the order written.
    pub facts: Vec<Fact>,
    /// The resources to apply after the files, as written.
    pub resources: Vec<Node>,
}

/// A generated file that lists the mesh's machines in the format that some program expects.
#[derive(Debug, Clone)]
pub struct Fact {
    /// The fact's name within its module.
    pub name: Text,
    /// The path of the file. `~/` at its start is the home of the machine's account.
    pub path: Text,
    /// The template for the file's content.
    pub template: Template,
    /// The fact is only a region of the file, which other programs write too.
    pub shared: bool,
    /// The owner.
    pub owner: Option<Text>,
    /// The group.
    pub group: Option<Text>,
    /// The mode in octal digits.
    pub mode: Option<Text>,
    /// The position of the fact in the module manifest.
    pub site: Location,
    /// The position of the template in the module manifest.
    pub origin: Origin,
}

impl Module {
    /// Reads a module manifest from its text.
    ///
    /// # Errors
    /// All errors found in the module manifest.
    pub fn parse(name: &str, source: &Source) -> Result<Self, Vec<Error>> {
        match yaml::read(source, &Limits::default()) {
            Ok(document) => Self::read(name, &document),
            Err(error) => Err([error.doing(format!("module {name}"))].into()),
        }
    }

    /// Reads a module manifest.
    ///
    /// # Errors
    /// All errors found in the module manifest.
    pub fn read(name: &str, document: &Document) -> Result<Self, Vec<Error>> {
        let mut reader = Strict::new(document);
        let mut module = Self {
            name: name.into(),
            facts: Vec::new(),
            resources: Vec::new(),
        };
        if !is_module_name(name) {
            reader.fault(
                document.root().span,
                format!("{name:?} is not a valid module name: use letters, digits, dots, _ and -"),
            );
        }
        for entry in reader.known(
            document.root(),
            "the module manifest",
            &["facts", "resources"],
        ) {
            match &*entry.key {
                "facts" => {
                    for entry in reader.entries(&entry.value, "facts") {
                        module.facts.extend(read_fact(&mut reader, entry));
                    }
                }
                "resources" => module.resources = resources(&mut reader, &entry.value),
                _ => {}
            }
        }
        if reader.faults.is_empty() {
            return Ok(module);
        }
        Err(reader
            .faults
            .into_iter()
            .map(|fault| fault.doing(format!("module {name}")))
            .collect())
    }
}

const KEYS: [&str; 6] = ["path", "template", "shared", "owner", "group", "mode"];

fn read_fact(reader: &mut Strict<'_>, entry: &Entry) -> Option<Fact> {
    let before = reader.faults.len();
    let fact = read_members(reader, entry);
    let what = format!("fact {}", entry.key);
    let faults = reader.faults.split_off(before);
    reader
        .faults
        .extend(faults.into_iter().map(|fault| fault.doing(what.clone())));
    fact
}

fn read_members(reader: &mut Strict<'_>, entry: &Entry) -> Option<Fact> {
    let (name, node) = (&entry.key, &entry.value);
    if !is_module_name(name) {
        reader.fault(
            entry.span,
            format!("{name:?} is not a valid fact name: use letters, digits, dots, _ and -"),
        );
    }
    if let Some(text) = node.text().filter(|_| !node.is_null()) {
        reader.fault(node.span, old_form(name, text));
        return None;
    }
    let (mut wanted_path, mut template) = (None, None);
    let (mut shared, mut owner, mut group, mut mode) = (false, None, None, None);
    for member in reader.known(node, "a fact", &KEYS) {
        let value = &member.value;
        match &*member.key {
            "path" => wanted_path = read_path(reader, value),
            "template" => template = read_template(reader, value),
            "shared" => shared = reader.flag(value, "shared"),
            "owner" => owner = plain(reader, value, "owner"),
            "group" => group = plain(reader, value, "group"),
            "mode" => mode = read_mode(reader, value),
            _ => {}
        }
    }
    for wanted in ["path", "template"] {
        if node.get(wanted).is_none() {
            reader.fault(entry.span, format!("{wanted} is missing"));
        }
    }
    let (template, origin) = template?;
    let (path, site) = (wanted_path?, reader.site(entry.span));
    Some(Fact {
        name: name.clone(),
        path,
        template,
        shared,
        owner,
        group,
        mode,
        site,
        origin,
    })
}

/// The error for a fact that is only a path, which was the form before modules had templates.
fn old_form(name: &str, text: &str) -> String {
    format!(
        "a template is missing; write {name}: {{path: {text}, template: \"{{{{ range .Names }}}}…{{{{ end }}}}\"}}"
    )
}

fn read_path(reader: &mut Strict<'_>, node: &Node) -> Option<Text> {
    let text = plain(reader, node, "path")?;
    let below_home = text.strip_prefix('~').filter(|rest| *rest != "/");
    let rooted = below_home.unwrap_or(&text);
    if !path::is_absolute(rooted) || path::clean(rooted) != *rooted {
        reader.fault(
            node.span,
            format!("path must be absolute or start with `~/`, and have no `.`, `..` or `//`, found {text}"),
        );
        return None;
    }
    Some(text)
}

fn read_mode(reader: &mut Strict<'_>, node: &Node) -> Option<Text> {
    let text = plain(reader, node, "mode")?;
    let digits = text.strip_prefix("0o").unwrap_or(&text);
    if !(3..=4).contains(&digits.len())
        || !digits.bytes().all(|digit| (b'0'..=b'7').contains(&digit))
    {
        reader.fault(
            node.span,
            format!("mode must be three or four octal digits, found {text}"),
        );
        return None;
    }
    Some(digits.into())
}

/// Reads a line of text and rejects ccm expressions, which are not evaluated in facts.
fn plain(reader: &mut Strict<'_>, node: &Node, what: &str) -> Option<Text> {
    let text = reader.line(node, what)?.clone();
    if text.contains("{{") || text.contains("${") {
        reader.fault(
            node.span,
            format!("{what} of a fact cannot contain expressions, found {text}"),
        );
        return None;
    }
    Some(text)
}

fn read_template(reader: &mut Strict<'_>, node: &Node) -> Option<(Template, Origin)> {
    let Some(text) = node.shared_text().filter(|_| !node.is_null()) else {
        reader.fault(
            node.span,
            format!("template must be text, found {}", node.kind()),
        );
        return None;
    };
    let origin = Origin::new(reader.document, node);
    let faults = match Template::parse(&Source::anonymous(text.clone()), &Options::default()) {
        Ok(template) => {
            let faults = template.check(&SHAPE);
            if faults.is_empty() {
                return Some((template, origin));
            }
            faults
        }
        Err(fault) => [fault].into(),
    };
    reader
        .faults
        .extend(faults.into_iter().map(|fault| origin.place(fault)));
    None
}

fn resources(reader: &mut Strict<'_>, node: &Node) -> Vec<Node> {
    if node.is_null() {
        return Vec::new();
    }
    let Some(items) = node.items() else {
        reader.fault(
            node.span,
            format!("resources must be a list, found {}", node.kind()),
        );
        return Vec::new();
    };
    for item in items {
        if item.entries().is_none_or(<[_]>::is_empty) {
            reader.fault(
                item.span,
                format!(
                    "a resource must be a map with its type as the key, found {}",
                    item.kind()
                ),
            );
        }
    }
    items.to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    fn refusals(text: &str) -> Vec<String> {
        let source = Source::new("module.yaml", text);
        Module::parse("m", &source)
            .unwrap_err()
            .iter()
            .map(ToString::to_string)
            .collect()
    }

    #[test]
    fn built_in_modules_are_valid() {
        for (name, text) in BUILT_IN {
            let module = Module::parse(name, &Source::new(name, text)).unwrap();
            let fact = module.facts.iter().find(|fact| &*fact.name == "node-names");
            assert_eq!(&*fact.unwrap().path, "/etc/hosts");
        }
    }

    #[test]
    fn the_old_form_is_refused_and_the_new_one_shown() {
        let faults = refusals("facts: {node-names: /etc/hosts}");
        assert!(
            faults[0].contains("write node-names: {path: /etc/hosts, template:"),
            "{faults:?}"
        );
    }

    #[test]
    fn an_unknown_field_is_refused_with_module_fact_position_and_the_fields_there_are() {
        let faults = refusals(
            "facts:\n  zones:\n    path: /etc/z\n    template: \"{{ range .Names }}{{ .Adress }}{{ end }}\"\n",
        );
        assert_eq!(
            faults,
            [
                "module m: fact zones: unknown field Adress of mesh.Entry, did you mean Address? It has Name, FQDN, Address, HostKey, Account, AccountKey (module.yaml:4:37)"
            ]
        );
    }

    #[test]
    fn every_fault_of_a_manifest_is_reported() {
        let faults = refusals(
            "facts:\n  a: {path: etc/a, template: x, mode: '999'}\n  b: {template: '{{', sahred: true}\n  c: {path: '/${x}', template: x}\nresources: [1]\nfact: {}\n",
        );
        let starts = [
            "module m: fact a: path must be absolute",
            "module m: fact a: mode must be",
            "module m: fact b: unknown key sahred of a fact, did you mean shared?",
            "module m: fact b: unclosed action (module.yaml:3:20)",
            "module m: fact b: path is missing",
            "module m: fact c: path of a fact cannot contain expressions",
            "module m: a resource must be a map",
            "module m: unknown key fact of the module manifest, did you mean facts?",
        ];
        for start in starts {
            assert!(
                faults.iter().any(|fault| fault.starts_with(start)),
                "{start}: {faults:#?}"
            );
        }
        assert_eq!(faults.len(), starts.len(), "{faults:#?}");
    }
}
