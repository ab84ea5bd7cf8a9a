//! Decides whether a slip is about a value that depends on the machine.
//!
//! Such a slip fails only its resource, while a slip about the site's own values stops the run.
//! The search reads words and evaluates nothing. It follows the variables of a template, `Item`,
//! and the templates of data, and it runs only after a slip. In doubt, a value is the machine's.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell};

use super::{Env, Slip, Slips, expressions, variable_of};
use crate::error::{Error, Severity};
use crate::names::{ITEM, KEY};
use crate::span::{Location, Source};
use crate::text::functions::{Access, Function};
use crate::value::{Map, NameSet, Text};
use crate::yaml::{self, Limits, Node};

/// What a manifest's data comes from, besides its own file and `shared_data`.
#[derive(Debug, Default)]
pub(crate) struct Origins {
    /// The `data` of the manifest's `apply`, as typed.
    pub(crate) given: Option<Node>,
    /// The data of `secrets` and `--hiera`, which a check of the site may not have.
    pub(crate) external: Map,
    /// Whether the manifest has a `resources_jet_file` that reads the machine.
    pub(crate) has_list_of_machine: Cell<bool>,
    /// While the data is resolved, and afterwards.
    found: [OnceCell<DataOrigins>; 2],
}

/// What the files of a site say about the keys of one manifest.
#[derive(Debug, Default)]
pub(super) struct DataOrigins {
    /// The dotted paths of the values that depend on the machine. The empty path is all data.
    of_machine: Vec<String>,
    /// The keys in the manifest's own file and in its `apply`, at any depth.
    pub(super) own: NameSet,
    /// The keys that any override sets, at any depth.
    pub(super) overridden: NameSet,
}

/// The templates of data, each with the dotted path of its value.
type Templates = Vec<(String, Text)>;

impl Env<'_> {
    /// Notes a slip about a value that the code at its first position has used.
    pub(super) fn value_slip(&self, error: Error) {
        self.add_value_slip(Slip::new(error));
    }

    /// As [`Env::value_slip`], for a slip with further fields.
    pub(super) fn add_value_slip(&self, mut slip: Slip) {
        let slips = &self.world.slips;
        if slips.allowed.hides(&slip.error) || slips.has(&slip) {
            return;
        }
        let site = slip.error.sites().first();
        let code = match site.filter(|site| !site.source.text().is_empty()) {
            Some(site) => code_at(site),
            None => Vec::from([self.caller.code]),
        };
        if (code.iter()).any(|code| code.is_empty() || self.is_of_machine(code)) {
            slip.ceiling = Severity::FailsResource;
            let target = self.world.target.as_ref();
            slip.is_open |= target.is_some_and(|target| target.has_sample_facts);
        }
        // A level belongs to no resource.
        if self.is_level {
            slip.ceiling = Severity::Warning;
        }
        slips.add(slip);
    }

    /// Whether a value in the map at `parent`, which the code at `site` spells, is the machine's.
    pub(super) fn is_map_of_machine(&self, parent: &str, site: &Location) -> bool {
        let path = parent.trim_start_matches(['$', '.']);
        match variable_of(path.split(['.', '?']).next().unwrap_or("")) {
            Some("data") => path.contains('.') && self.is_of_machine(&path.replace('?', "")),
            Some(_) => true,
            None => code_at(site).iter().any(|code| self.is_of_machine(code)),
        }
    }

    /// Whether an expression in `text` reads the machine.
    pub(crate) fn is_built_from_machine(&self, text: &str) -> bool {
        let mut found = expressions(text).unwrap_or_default().into_iter();
        found.any(|found| self.is_of_machine(&text[found.inner]))
    }

    /// Notes whether the jet template of the manifest's resources reads the machine.
    pub(crate) fn note_list(&self, template: &str) {
        let mut actions = template.split("[[").skip(1);
        let reads = |rest: &str| self.is_of_machine(rest.split("]]").next().unwrap_or(rest));
        (self.world.slips.origins.has_list_of_machine).set(actions.any(reads));
    }

    fn is_of_machine(&self, code: &str) -> bool {
        let of_data = |path: &str| {
            let (origins, key) = (self.origins(), path.split('.').next().unwrap_or(path));
            let is_here = |data: &Map| data.outline().get(key).is_some();
            origins.has(path)
                || (origins.overridden.contains(key)
                    && !self.world.data().as_map().is_some_and(is_here))
                // The shared files are not known yet.
                || (self.files.is_none() && !origins.own.contains(key))
        };
        let of_entry = || {
            let mut templates = Templates::new();
            if let Some(each) = self.entry.and_then(|entry| entry.written.as_ref()) {
                collect(each, "", &mut templates, &mut NameSet::default());
            }
            let mut codes = templates.iter();
            codes.any(|(_, code)| reads_machine(code, &of_data, &|| true))
        };
        reads_machine(code, &of_data, &of_entry)
    }

    pub(super) fn origins(&self) -> &DataOrigins {
        self.origins_of(&self.world.slips)
    }

    /// The nesting limit of `apply` bounds the recursion.
    fn origins_of<'s>(&self, slips: &'s Slips) -> &'s DataOrigins {
        slips.origins.found[usize::from(self.files.is_some())].get_or_init(|| {
            let (mut found, mut templates) = (DataOrigins::default(), Templates::new());
            if let Some((source, _)) = &slips.manifest {
                found.own = found.read(source, &mut templates);
            }
            for layer in self.world.shared.iter().flat_map(|shared| &shared.layers) {
                let read = |path| self.files?.read(path, LARGEST).ok();
                let bytes = layer.path.as_deref().and_then(read);
                if let Some(text) = bytes.and_then(|bytes| String::from_utf8(bytes).ok()) {
                    found.read(&Source::anonymous(text), &mut templates);
                }
            }
            let external = slips.origins.external.iter();
            found.of_machine = external.map(|(key, _)| String::from(&**key)).collect();
            if let (Some(given), Some(caller)) = (&slips.origins.given, &slips.caller) {
                let (mut passed, outer) = (Templates::new(), self.origins_of(caller));
                collect(given, "", &mut passed, &mut found.own);
                for (path, code) in passed {
                    if reads_machine(&code, &|path| outer.has(path), &|| true) {
                        found.of_machine.push(path);
                    }
                }
            }
            found.follow(templates);
            found
        })
    }
}

impl DataOrigins {
    /// Adds the templates of a document of data, and returns its keys.
    fn read(&mut self, source: &Source, templates: &mut Templates) -> NameSet {
        let mut keys = NameSet::default();
        let Ok(document) = yaml::read(source, &Limits::default()) else {
            return keys;
        };
        if let Some(data) = document.root().get("data") {
            collect(data, "", templates, &mut keys);
        }
        let overrides = document.root().get("overrides").and_then(Node::entries);
        for level in overrides.unwrap_or_default() {
            collect(&level.value, "", templates, &mut self.overridden);
        }
        self.overridden.iter().for_each(|key| keys.add(key));
        keys
    }

    /// Adds the values that are built from the machine's, until no more are found.
    fn follow(&mut self, mut templates: Templates) {
        for _ in 0..ROUNDS {
            let known = self.of_machine.len();
            templates.retain(|(path, code)| {
                let is_found = reads_machine(code, &|path| self.has(path), &|| true);
                self.of_machine.extend(is_found.then(|| path.clone()));
                !is_found
            });
            if self.of_machine.len() == known {
                return;
            }
        }
        self.of_machine.push(String::new());
    }

    /// Whether a part of the value at `path`, or a map around it, depends on the machine.
    fn has(&self, path: &str) -> bool {
        let is_in = |inner: &str, outer: &str| {
            let rest = inner.strip_prefix(outer);
            outer.is_empty() || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let mut known = self.of_machine.iter();
        known.any(|known| is_in(known, path) || is_in(path, known))
    }
}

/// Adds the templates and the keys below `node`. The nesting limit of YAML bounds the recursion.
pub(super) fn collect(node: &Node, path: &str, templates: &mut Templates, keys: &mut NameSet) {
    if let Some(text) = node.shared_text().filter(|text| text.contains('{')) {
        templates.push((path.into(), text.clone()));
    }
    for item in node.items().unwrap_or_default() {
        let first = templates.len();
        collect(item, path, templates, keys);
        // Code does not spell the path of an item.
        let of_item = templates[first..].iter_mut();
        of_item.for_each(|(own, _)| own.truncate(path.len()));
    }
    for entry in node.entries().unwrap_or_default() {
        keys.add(&entry.key);
        let dot = if path.is_empty() { "" } else { "." };
        let below = [path, dot, &entry.key].concat();
        collect(&entry.value, &below, templates, keys);
    }
}

/// Whether code names something of the machine. `of_data` judges a dotted path in `Data`.
fn reads_machine(code: &str, of_data: &dyn Fn(&str) -> bool, of_entry: &dyn Fn() -> bool) -> bool {
    paths(code).any(|path| {
        let has_dot = path.contains('.');
        let path = path.trim_start_matches(['$', '.']);
        let (root, rest) = path.split_once('.').unwrap_or((path, ""));
        let is_variable = has_dot || root.starts_with(char::is_uppercase);
        match variable_of(root).filter(|_| is_variable) {
            Some("data") => of_data(rest),
            Some(_) => true,
            None if [ITEM, KEY].iter().any(|own| own.eq_ignore_ascii_case(root)) => of_entry(),
            None => Function::named(path).is_some_and(|known| known.access == Access::Machine),
        }
    })
}

/// The names in code with their members, such as `Data.web.port`, `$site` or `.name`.
fn paths(code: &str) -> impl Iterator<Item = &str> {
    let words = code.split(|letter: char| !letter.is_alphanumeric() && !"_.$".contains(letter));
    words.filter(|word| !word.is_empty())
}

/// The code that has produced the value at `site`: its operand of `&&` or `||`, and in a template
/// the earlier actions that set its variables.
fn code_at(site: &Location) -> Vec<&str> {
    let text = site.source.text();
    let (before, after) = text
        .split_at_checked(site.span.start as usize)
        .unwrap_or(("", text));
    let action = DELIMITERS.iter().filter_map(|(left, right)| {
        let start = before.rfind(left)? + left.len();
        let end = before.len() + after.find(right)?;
        (!before[start..].contains(right)).then_some((start, end, *left, *right))
    });
    let Some((start, end, left, right)) = action.max() else {
        return Vec::from([operand(text, before.len())]);
    };
    let mut code = Vec::from([operand(&text[start..end], before.len() - start)]);
    for earlier in text[..start].rsplit(left).skip(1).take(ACTIONS) {
        let earlier = earlier.split(right).next().unwrap_or(earlier);
        let used = || code.iter().flat_map(|code| paths(code));
        let is_used = |name: &str| used().any(|path| path.split('.').next() == Some(name));
        let is_of_dot = |path: &str| {
            let member = path
                .strip_prefix('.')
                .and_then(|rest| rest.split('.').next());
            member.is_some_and(|member| variable_of(member).is_none())
        };
        let sets_dot = paths(earlier).any(|word| SETS_DOT.contains(&word));
        let names = earlier.split_once('=').map_or("", |(names, _)| names);
        let is_binding = !earlier[names.len()..].starts_with("==");
        if (is_binding && paths(names).any(|name| name != "if" && is_used(name)))
            || (sets_dot && used().any(is_of_dot))
        {
            code.push(earlier);
        }
    }
    code
}

/// The operand of `&&` and `||` around the offset `at`, or all code if that is not plain.
fn operand(code: &str, at: usize) -> &str {
    let (before, after) = code.split_at(at);
    let starts = LOGIC.iter().filter_map(|word| before.rfind(word));
    let ends = LOGIC.iter().filter_map(|word| after.find(word));
    let part = &code[starts.max().unwrap_or(0)..at + ends.min().unwrap_or(after.len())];
    let is_whole = part.matches('(').count() == part.matches(')').count()
        && !code.contains(['#', ';'])
        && !paths(part).any(|path| path.starts_with('.'));
    if is_whole { part } else { code }
}

const DELIMITERS: [(&str, &str); 2] = [("[[", "]]"), ("{{", "}}")];
const LOGIC: [&str; 4] = ["&&", "||", " and ", " or "];

/// The statements that give `.` another value.
const SETS_DOT: [&str; 5] = ["range", "with", "template", "yield", "include"];

/// The maximum number of earlier actions that are searched for a variable.
const ACTIONS: usize = 500;

/// The maximum length of a chain of built values that is followed.
const ROUNDS: usize = 16;

/// The maximum size of a shared file.
const LARGEST: u64 = 4 << 20;
