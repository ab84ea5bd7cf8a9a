//! Finds the sections of a manifest, without evaluating anything.
//!
//! Unknown keys are errors, since a misspelt key would otherwise be ignored without notice.
//! Top-level keys that start with `x-` are free for other uses.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Display;

use super::retire::{self, Retire};
use super::{allowed, mistakes};
use crate::error::{Error, Result};
use crate::parts::{ForRetire, RETIRES};
use crate::span::{Location, Source, Span};
use crate::value::{Text, Value};
use crate::yaml::{self, Entry, Limits, Node};

/// What to do about unknown keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Unknown {
    /// Return an error that suggests a similar key.
    #[default]
    Refuse,
    /// Report the key as a warning and continue (`NO_SCHEMA_VALIDATION=1`).
    Warn,
}

/// The sections of a manifest.
#[derive(Debug)]
pub struct Document {
    /// The whole document. The `hiera` module reads `data`, `hierarchy` and `overrides`.
    pub yaml: yaml::Document,
    /// Text to show before the run.
    pub pre_message: Option<Message>,
    /// Text to show after a run without errors.
    pub post_message: Option<Message>,
    /// Whether the first failed resource ends the run.
    pub fail_on_error: bool,
    /// The key `retire`.
    pub(crate) retire: ForRetire<Retire>,
    /// The resources, or the file that creates them.
    pub resources: Resources,
    /// Warnings about unknown keys, and about a second YAML document.
    pub warnings: Vec<Error>,
}

/// A text for the user. Its expressions are not evaluated yet.
#[derive(Debug, Clone)]
pub struct Message {
    /// The text.
    pub text: Text,
    /// The position of the message in the manifest.
    pub site: Location,
}

/// Where the resources are written.
#[derive(Debug, Clone)]
pub enum Resources {
    /// `ccm.resources`
    Inline(Items),
    /// `ccm.resources_jet_file`: a template in the directory of the manifest.
    Jet {
        /// The path as written. Expressions in it are not evaluated.
        file: Text,
        /// The position of the path in the manifest.
        site: Location,
    },
}

/// The resources in source order. The map style and the list style produce the same list.
#[derive(Debug, Clone)]
pub struct Items {
    /// The text that the nodes belong to.
    pub source: Source,
    /// The resources.
    pub list: Vec<Item>,
}

/// A resource whose properties were not interpreted yet.
#[derive(Debug, Clone)]
pub struct Item {
    /// The position in `resources`, starting at 1.
    pub number: u32,
    /// The type as written: `file`.
    pub kind: Text,
    /// The position of the type key.
    pub kind_span: Span,
    /// The position of the type key, or of the name if the resource is written in the list style.
    pub span: Span,
    /// The resource's name, if it is written as a key (the list style: `- NAME: {…}`).
    pub name: Option<Text>,
    /// The properties: a map, or null in the list style.
    pub body: Node,
    /// The properties in the `defaults` item of the same list.
    pub defaults: Option<Node>,
}

pub(super) const TOP: [&str; 4] = ["data", "hierarchy", "overrides", "ccm"];
pub(super) const CCM: [&str; 10] = [
    allowed::KEY,
    "pre_message",
    "post_message",
    "fail_on_error",
    "resources",
    "resources_jet_file",
    retire::KEY,
    "secrets",
    "shared_data",
    "strict",
];

impl Document {
    /// Returns this manifest's `fail_on_error`, or `inherited` if the manifest does not set it.
    pub(crate) fn fail_on_error_or(&self, inherited: bool) -> bool {
        let ccm = self.yaml.root().get("ccm");
        let own = ccm.and_then(|ccm| ccm.get("fail_on_error"));
        self.fail_on_error || (inherited && own.is_none_or(Node::is_null))
    }

    /// Whether the manifest may have an `apply`.
    pub(super) fn may_have_roles(&self) -> bool {
        match &self.resources {
            Resources::Inline(items) => {
                self.yaml.source().modules().is_some()
                    || items.list.iter().any(|item| &*item.kind == "apply")
            }
            Resources::Jet { .. } => true,
        }
    }

    /// Refuses a manifest that would do nothing. This is not a part of reading it, since the
    /// modules of a mesh are enough, and only the top of a run knows them.
    ///
    /// # Errors
    /// If the manifest has neither resources nor modules.
    pub fn require_resources(&self) -> Result<()> {
        let source = self.yaml.source();
        let (Resources::Inline(_), Some(ccm), None) = (
            &self.resources,
            self.yaml.root().get("ccm"),
            source.modules(),
        ) else {
            return Ok(());
        };
        let list = ccm.get("resources").unwrap_or(ccm);
        if list.items().is_some_and(|items| !items.is_empty()) {
            return Ok(());
        }
        Err(Error::invalid("the manifest must contain resources").at(source.at(list.span)))
    }

    /// Whether the manifest has `strict: true`.
    #[must_use]
    pub fn is_strict(&self) -> bool {
        let strict = self
            .yaml
            .root()
            .get("ccm")
            .and_then(|ccm| ccm.get("strict"));
        strict.is_some_and(|node| node.to_value() == Value::Bool(true))
    }

    /// Reads the sections of a YAML or JSON text.
    ///
    /// # Errors
    /// If the text is not valid YAML, or not a valid manifest.
    pub fn read(source: &Source, unknown: Unknown) -> Result<Self> {
        let (mut warnings, mut faults) = (Vec::new(), Vec::new());
        let document = Self::of(
            yaml::read(source, &Limits::default())?,
            unknown,
            &mut warnings,
            &mut faults,
        )?;
        first_fault(faults)?;
        Ok(Self {
            warnings,
            ..document
        })
    }

    /// Like [`Document::read`], but continues after an unknown key or a malformed resource. Also
    /// returns whether all resources were read.
    pub(crate) fn read_all(
        yaml: yaml::Document,
        mistakes: &mut Vec<Error>,
    ) -> Result<(Self, bool)> {
        let mut faults = Vec::new();
        let document = Self::of(yaml, Unknown::Warn, mistakes, &mut faults)?;
        let is_whole = faults.is_empty();
        mistakes.append(&mut faults);
        Ok((document, is_whole))
    }

    /// Parses a manifest. Malformed resources are skipped, and their errors are added to `faults`.
    fn of(
        yaml: yaml::Document,
        unknown: Unknown,
        warnings: &mut Vec<Error>,
        faults: &mut Vec<Error>,
    ) -> Result<Self> {
        warnings.extend(yaml.second_document());
        // Resources and values of data raise their own slips. The others change nothing.
        let mut slips = yaml.slips()?;
        let resources = yaml.root().get("ccm").and_then(|ccm| ccm.get("resources"));
        warnings.extend(slips.extract_if(.., |slip| resources.is_some_and(|it| it.has_slip(slip))));
        warnings.extend(yaml.outside_of(&["data", "overrides"], slips));
        let source = yaml.source().clone();
        let at = |span| source.at(span);
        let root = yaml.root();
        if root.is_null() {
            return Err(Error::invalid("the manifest is empty").at(at(root.span)));
        }
        if root.entries().is_none() {
            return Err(mistakes::not_a_manifest(root, &source));
        }
        let top = root.entries().unwrap_or_default();
        let own = |entry: &&Entry| !entry.key.starts_with("x-");
        known(
            top.iter().filter(own),
            &TOP,
            "manifest",
            unknown,
            &source,
            warnings,
        )?;
        let ccm = root
            .get("ccm")
            .ok_or_else(|| Error::invalid("the manifest has no `ccm` section").at(at(root.span)))?;
        if ccm.items().is_some() {
            let text = "section ccm must be a map, found list: put the list under `resources:`";
            return Err(Error::invalid(text).at(at(ccm.span)));
        }
        let section = map(ccm, &"section ccm", &source)?;
        known(
            section.iter(),
            &CCM,
            "section ccm",
            unknown,
            &source,
            warnings,
        )?;
        flag(ccm, "strict", &source)?;
        warnings.extend(allowed::check(ccm, &source)?);
        let mut retire = ForRetire::default();
        if let Some(key) = Retire::read(ccm, &source)? {
            retire.set(key);
        }
        Ok(Self {
            retire,
            pre_message: message(ccm, "pre_message", &source)?,
            post_message: message(ccm, "post_message", &source)?,
            fail_on_error: flag(ccm, "fail_on_error", &source)?,
            resources: Resources::of(ccm, &source, faults)?,
            warnings: Vec::new(),
            yaml,
        })
    }
}

impl Document {
    /// Lets the expressions in values with the tag `!unsafe` be evaluated.
    pub(super) fn ignore_unsafe_tags(&mut self) -> Result<()> {
        self.yaml = self.yaml.without_unsafe_tags();
        if let Some(ccm) = self.yaml.root().get("ccm") {
            self.resources = Resources::of(ccm, self.yaml.source(), &mut Vec::new())?;
        }
        Ok(())
    }
}

impl Resources {
    fn of(ccm: &Node, source: &Source, faults: &mut Vec<Error>) -> Result<Self> {
        let inline = ccm.entry("resources");
        let jet = ccm
            .entry("resources_jet_file")
            .filter(|entry| !entry.value.is_null());
        let is_empty =
            |list: &Entry| list.value.is_null() || matches!(list.value.items(), Some([]));
        // A machine of a mesh may have its own manifest only for the key.
        if RETIRES
            && source.modules().is_some()
            && ccm.get(retire::KEY).is_some()
            && jet.is_none()
            && inline.is_none_or(is_empty)
        {
            return Ok(Self::Inline(Items::numbered(
                &[],
                source,
                |_| false,
                faults,
            )));
        }
        match (inline, jet) {
            (Some(_), Some(jet)) => Err(Error::invalid(
                "resources and resources_jet_file cannot be used together: write all resources \
                 into the jet file, or move resources_jet_file to a child manifest and pass the \
                 data to the child: - apply: {name: sites.yaml, data: {sites: \"{{ Data.sites \
                 }}\"}}",
            )
            .at(source.at(jet.span))),
            (Some(inline), None) => Items::written(&inline.value, source, faults).map(Self::Inline),
            (None, Some(jet)) => {
                let site = source.at(jet.value.span);
                let file = jet
                    .value
                    .shared_text()
                    .filter(|path| !path.is_empty())
                    .cloned();
                let file = file.ok_or_else(|| {
                    Error::invalid("`resources_jet_file` must be a path").at(site.clone())
                })?;
                Ok(Self::Jet { file, site })
            }
            (None, None) => Ok(Self::Inline(Items::numbered(
                &[],
                source,
                |_| false,
                faults,
            ))),
        }
    }
}

impl Items {
    fn written(list: &Node, source: &Source, faults: &mut Vec<Error>) -> Result<Self> {
        let items = list
            .items()
            .ok_or_else(|| mistakes::not_a_list(list, source))?;
        Ok(Self::numbered(items, source, |_| false, faults))
    }

    /// Reads the output of a jet template. Accepts empty output and resource types without entries,
    /// which a loop over an empty list can produce.
    pub(super) fn printed(list: &Node, source: &Source) -> Result<Self> {
        let items = list.items().or(list.is_null().then_some(&[]));
        let items = items.ok_or_else(|| mistakes::not_a_list(list, source))?;
        let is_empty = |item: &Node| match item.entries() {
            Some([only]) => only.value.is_null() || matches!(only.value.items(), Some([])),
            _ => false,
        };
        let mut faults = Vec::new();
        let items = Self::numbered(items, source, is_empty, &mut faults);
        first_fault(faults).map(|()| items)
    }

    fn numbered(
        items: &[Node],
        source: &Source,
        skip: fn(&Node) -> bool,
        faults: &mut Vec<Error>,
    ) -> Self {
        let mut all = Self {
            source: source.clone(),
            list: Vec::with_capacity(items.len()),
        };
        for (number, node) in (1..).zip(items).filter(|(_, node)| !skip(node)) {
            if let Err(error) = all.take(number, node)
                && faults.len() < MOST_FAULTS
            {
                faults.push(mistakes::foreign_type(node, source).unwrap_or(error));
            }
        }
        all
    }

    /// Reads one item of the list: a resource, a list of resources with the same type, or null,
    /// which is ignored.
    fn take(&mut self, number: u32, node: &Node) -> Result<()> {
        if node.is_null() {
            return Ok(());
        }
        let entry = match map(node, &"a resource", &self.source)? {
            [entry] => entry,
            [] => {
                return Err(Error::invalid("a resource needs a type").at(self.source.at(node.span)));
            }
            [first, second, ..] => {
                return Err(mistakes::two_in_one(node, first, second, &self.source));
            }
        };
        if let Some(mistake) = mistakes::no_properties(entry, &self.source) {
            return Err(mistake);
        }
        match entry.value.items() {
            Some(named) => self.take_named(number, entry, named),
            None => {
                map(
                    &entry.value,
                    &format_args!("the resource of type {}", entry.key),
                    &self.source,
                )?;
                let (kind, body) = (entry.key.clone(), entry.value.clone());
                self.list.push(Item {
                    number,
                    kind,
                    kind_span: entry.span,
                    span: entry.span,
                    name: None,
                    body,
                    defaults: None,
                });
                Ok(())
            }
        }
    }

    /// Reads resources in the list style, where each item is a name with its properties. An item
    /// named `defaults` supplies default properties for the other items.
    fn take_named(&mut self, number: u32, of: &Entry, named: &[Node]) -> Result<()> {
        let wrong = |text: String, span| Err(Error::invalid(text).at(self.source.at(span)));
        if named.is_empty() {
            return wrong(
                format!("the list of {} resources is empty", of.key),
                of.value.span,
            );
        }
        let mut defaults: Option<&Entry> = None;
        for node in named {
            let [entry] = node.entries().unwrap_or_default() else {
                if is_name_alone(&of.key, node) {
                    continue;
                }
                return Err(mistakes::not_one_name(&of.key, node, &self.source));
            };
            if let Some(mistake) = mistakes::each_as_name(entry, &self.source) {
                return Err(mistake);
            }
            if !entry.value.is_null() && entry.value.entries().is_none() {
                return Err(mistakes::not_properties(&of.key, entry, &self.source));
            }
            match (&*entry.key, defaults) {
                ("defaults", None) => defaults = Some(entry),
                ("defaults", Some(first)) => {
                    let line = self.source.position(first.span.start).line;
                    return wrong(
                        format!("this list already has `defaults` in line {line}"),
                        entry.span,
                    );
                }
                _ => {}
            }
        }
        let defaults = defaults
            .map(|entry| entry.value.clone())
            .filter(|node| !node.is_null());
        for node in named {
            let (span, name, body) = match node.entries() {
                Some([entry]) if &*entry.key == "defaults" => continue,
                Some([entry]) => (entry.span, Some(&entry.key), entry.value.clone()),
                _ => (node.span, node.shared_text(), Node::null(node.span)),
            };
            self.list.push(Item {
                number,
                kind: of.key.clone(),
                kind_span: of.span,
                span,
                name: name.cloned(),
                body,
                defaults: defaults.clone(),
            });
        }
        Ok(())
    }
}

/// Whether an item is a package's `NAME`, which means `NAME: {}`. Other types need the braces, since a
/// slip such as `user: [bob, absent]` would create two resources.
fn is_name_alone(kind: &str, node: &Node) -> bool {
    let is_name =
        |name: &str| !name.is_empty() && !name.contains(':') && !NOT_NAMES.contains(&name);
    kind == "package" && node.to_value().as_text().is_some_and(is_name)
}

/// The words that are more likely a slip than the name of a package.
pub(super) const NOT_NAMES: [&str; 5] = ["defaults", "absent", "purged", "present", "latest"];

/// The maximum number of malformed resources that are reported.
const MOST_FAULTS: usize = 100;

fn first_fault(faults: Vec<Error>) -> Result<()> {
    faults.into_iter().next().map_or(Ok(()), Err)
}

pub(super) fn map<'a>(node: &'a Node, what: &dyn Display, source: &Source) -> Result<&'a [Entry]> {
    node.entries().ok_or_else(|| {
        let found = if node.is_null() {
            "nothing"
        } else {
            node.kind()
        };
        let hint = node
            .text()
            .map_or_else(String::new, mistakes::missing_space);
        Error::invalid(format!("{what} must be a map, found {found}{hint}"))
            .at(source.at(node.span))
    })
}

/// Reports the keys of `entries` that are not in `names`, as an error or as warnings depending on
/// `unknown`. `whose` names the section in the message.
pub(super) fn known<'a>(
    entries: impl Iterator<Item = &'a Entry>,
    names: &[&'static str],
    whose: &str,
    unknown: Unknown,
    source: &Source,
    warnings: &mut Vec<Error>,
) -> Result<()> {
    for entry in entries.filter(|entry| !names.contains(&&*entry.key)) {
        let text = format!(
            "unknown key {} of the {whose}{}",
            entry.key,
            mistakes::remedy(&entry.key, names)
        );
        let fault = Error::invalid(text).at(source.at(entry.span));
        match unknown {
            Unknown::Refuse => return Err(fault),
            Unknown::Warn => warnings.push(fault),
        }
    }
    Ok(())
}

fn message(ccm: &Node, key: &str, source: &Source) -> Result<Option<Message>> {
    let Some(node) = ccm.get(key).filter(|node| !node.is_null()) else {
        return Ok(None);
    };
    let site = source.at(node.span);
    match node.shared_text() {
        Some(text) if text.is_empty() => Ok(None),
        Some(text) => Ok(Some(Message {
            text: text.clone(),
            site,
        })),
        None => Err(Error::invalid(format!("{key} must be text, found {}", node.kind())).at(site)),
    }
}

fn flag(ccm: &Node, key: &str, source: &Source) -> Result<bool> {
    match ccm.get(key).map(|node| (node, node.to_value())) {
        None | Some((_, Value::Null)) => Ok(false),
        Some((_, Value::Bool(flag))) => Ok(flag),
        Some((node, other)) => {
            let text = format!("{key} must be true or false, found {}", other.kind());
            Err(Error::invalid(text).at(source.at(node.span)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    fn read(text: &str) -> Result<Document> {
        Document::read(&Source::new("m.yaml", text), Unknown::Refuse)
    }

    fn refused(text: &str) -> String {
        let result = read(text).and_then(|document| document.require_resources());
        result.unwrap_err().to_string()
    }

    fn items(text: &str) -> Vec<Item> {
        match read(&format!("ccm:\n  resources: {text}\n"))
            .unwrap()
            .resources
        {
            Resources::Inline(items) => items.list,
            Resources::Jet { .. } => panic!("inline"),
        }
    }

    #[test]
    fn both_styles_become_one_list() {
        let list =
            items("[{file: {name: /a}}, {exec: [{/b: {}}, {defaults: {timeout: 1s}}, {/c: }]}, ~]");
        let shown: Vec<String> = list
            .iter()
            .map(|item| format!("{} {}#{:?}", item.number, item.kind, item.name))
            .collect();
        assert_eq!(
            shown,
            ["1 file#None", "2 exec#Some(\"/b\")", "2 exec#Some(\"/c\")"]
        );
        assert!(
            list[0].defaults.is_none() && list[1].defaults.is_some() && list[2].defaults.is_some()
        );
    }

    #[test]
    fn unknown_keys_are_refused_with_the_nearest_and_own_ones_pass() {
        assert!(refused("hierarchie: {}\nccm: {resources: [~]}").contains("hierarchy"));
        assert!(refused("ccm: {fail_on_eror: true}").contains("fail_on_error"));
        assert!(read("x-mine: 1\nccm: {resources: [~]}").is_ok());
    }

    #[test]
    fn an_unknown_key_can_give_a_warning_instead() {
        let source = Source::new("m.yaml", "mine: 1\nccm: {resources: [~]}");
        assert_eq!(
            Document::read(&source, Unknown::Warn)
                .unwrap()
                .warnings
                .len(),
            1
        );
    }

    #[test]
    fn a_second_document_gives_a_warning_unless_it_is_empty() {
        let warnings = |rest: &str| {
            let document = read(&format!("---\nccm: {{resources: [~]}}\n{rest}")).unwrap();
            document.warnings.len()
        };
        for rest in ["", "...\n", "---\n", "---\n# the end\n---\n"] {
            assert_eq!(warnings(rest), 0, "{rest}");
        }
        for rest in ["---\nccm: {}\n", "...\n- a\n", "---\n---\na: 1\n---\nb\n"] {
            assert_eq!(warnings(rest), 1, "{rest}");
        }
    }

    #[test]
    fn documents_that_are_not_manifests_are_refused() {
        for text in [
            "",
            "~",
            "- a",
            "5",
            "data: {}",
            "ccm:",
            "ccm: []",
            "ccm: {resources: }",
            "ccm: {resources: []}",
        ] {
            assert!(!refused(text).is_empty(), "{text}");
        }
        assert!(refused("ccm: {resources: [{exec: {}, file: {}}]}").contains("exec and file"));
        assert!(refused("ccm: {resources: [{exec: []}]}").contains("empty"));
        assert!(refused("ccm: {resources: [{exec: [{a: 1, b: 2}]}]}").contains("found a and b"));
        assert!(
            refused("ccm: {resources: [{exec: [{defaults: {}}, {defaults: {}}]}]}")
                .contains("line 1")
        );
        assert!(refused("ccm: {resources: [], resources_jet_file: x}").contains("together"));
    }

    #[test]
    fn a_list_of_defaults_alone_has_no_resources() {
        assert!(items("[{exec: [{defaults: {timeout: 1s}}]}]").is_empty());
    }
}
