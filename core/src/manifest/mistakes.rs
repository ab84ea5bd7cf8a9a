//! Errors for common mistakes in the layout of a manifest. Each one says what to write instead.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::document::{CCM, Item, Items, NOT_NAMES, TOP};
use crate::error::{Error, Lint, Severity};
use crate::hints::{self, NAMES, PROPERTIES};
use crate::parts::HAS_HINTS;
use crate::render::whole_expression;
use crate::span::{Source, Span};
use crate::text::nearest::{hint, is_one_edit};
use crate::yaml::pitfalls::{odd_space, odd_space_hint};
use crate::yaml::{Entry, Node};

/// The smallest useful manifest, on one line.
const LAYOUT: &str = "ccm: {resources: [package: [nginx: {ensure: present}]]}";

/// The error for a document that is not a map.
#[cold]
pub(super) fn not_a_manifest(root: &Node, source: &Source) -> Error {
    let text = match root.items() {
        Some([play, ..]) if HAS_HINTS && play.get("hosts").or(play.get("tasks")).is_some() => {
            format!(
                "a manifest must be a map, not a playbook: name the machine with --host, and write \
             the tasks as in {LAYOUT}"
            )
        }
        Some(_) => {
            "a manifest must be a map, not a list: put the list under `resources:` inside `ccm:`"
                .into()
        }
        None => format!(
            "a manifest must be a map, found {}: write YAML, as in {LAYOUT}",
            root.kind()
        ),
    };
    Error::invalid(text).at(source.at(root.span))
}

/// Returns an error if a malformed item has another tool's type and none of ours. Advice on its
/// layout would repeat that type.
#[cold]
pub(super) fn foreign_type(item: &Node, source: &Source) -> Option<Error> {
    let entries = item.entries()?;
    if !HAS_HINTS || type_of(item).or(item.entry("type")).is_some() {
        return None;
    }
    entries.iter().find_map(|entry| {
        let hint = hints::of_type(&entry.key);
        let text = format!("unknown resource type {}{hint}", entry.key);
        (!hint.is_empty()).then(|| Error::invalid(text).at(source.at(entry.span)))
    })
}

/// The first entry of an item whose key is a resource type.
fn type_of(item: &Node) -> Option<&Entry> {
    item.entries()?
        .iter()
        .find(|entry| hints::is_type(&entry.key))
}

/// The error for a name in the list style whose value is not a map, as in `- nginx: latest`.
#[cold]
pub(super) fn not_properties(kind: &str, entry: &Entry, source: &Source) -> Error {
    let (name, value) = (&*entry.key, &entry.value);
    let hint = match value.text() {
        None => "; write its properties without \"- \"".into(),
        Some(text) if name == "name" => format!("; {}", name_is_key(text, false)),
        Some(text) => match missing_space(text) {
            hint if hint.is_empty() => format!(
                "; write \"- {name}: {{{}: …}}\"",
                hints::main_property(kind)
            ),
            hint => hint,
        },
    };
    let text = format!("{kind}#{name} must be a map, found {}{hint}", value.kind());
    Error::invalid(text).at(source.at(value.span))
}

/// Returns an error if a resource has no map of properties, as in `package: nginx`, or in
/// `exec:{name: x}` (no space after the colon).
pub(super) fn no_properties(entry: &Entry, source: &Source) -> Option<Error> {
    let space = missing_space(&entry.key);
    if !space.is_empty() {
        let text = format!("{} is not a resource type{space}", entry.key);
        return Some(Error::invalid(text).at(source.at(entry.span)));
    }
    let name = entry.value.text().filter(|name| !name.is_empty())?;
    missing_space(name).is_empty().then(|| {
        let kind = &entry.key;
        // Ansible's short form: `name=nginx state=present`.
        let has_pairs = name.contains('=') && &**kind != "exec";
        let text = if &**kind == "package" && whole_expression(name).is_some() {
            format!(
                "{kind} needs properties: for a list write {kind}: {{each: \"{name}\", name: \
                 \"{{{{ Item }}}}\"}}, and for one package {kind}: {{name: \"{name}\"}}"
            )
        } else if has_pairs {
            format!("{kind} needs properties: write \"{kind}: {{name: NAME, PROPERTY: VALUE}}\"")
        } else if &**kind == "package" && name.contains(',') {
            format!("{kind} needs a list: write \"{kind}: [{name}]\"")
        } else {
            format!("{kind} needs properties: write \"{kind}: {{name: {name}}}\"")
        };
        Error::invalid(text).at(source.at(entry.value.span))
    })
}

/// The error for an item with two keys where one type is expected.
#[cold]
pub(super) fn two_in_one(item: &Node, first: &Entry, second: &Entry, source: &Source) -> Error {
    let typed = type_of(item);
    let kind = typed.map_or("TYPE", |entry| &entry.key);
    let other = if &*first.key == kind { second } else { first };
    let text = if first.value.is_null() {
        indent_further(first, second)
    } else if let Some(kind) = beside_each(first, second) {
        format!("`each` is a property of the resource: write it below {kind}, beside its name")
    } else if let Some(kind) = item.get("type").and_then(Node::text) {
        format!("a resource begins with its type: write \"- {kind}:\", and its properties below it")
    } else if &*other.key == "name" || typed.is_none() {
        format!(
            "a resource begins with its type: write \"- {kind}:\", and its properties below it. \
             `name` is what it manages, so make a title a # comment"
        )
    } else if !hints::is_type(&other.key) || other.value.text().is_some() {
        // The table has advice for these keys, but only for the types that lack them.
        let may_be_ours =
            ["subscribe", "onlyif", "unless", "after", "before"].contains(&&*other.key);
        let advice = PROPERTIES.advice(kind, &other.key).filter(|_| !may_be_ours);
        format!(
            "{} is beside {kind}, but properties belong inside the resource{}",
            other.key,
            hints::suffix(advice)
        )
    } else {
        format!(
            "a list item can have only one resource type, found {} and {}; start {} with \"- \"",
            first.key, second.key, second.key
        )
    };
    Error::invalid(text).at(source.at(second.span))
}

/// The error for an item in the list style that is not a name with its properties.
#[cold]
pub(super) fn not_one_name(kind: &str, node: &Node, source: &Source) -> Error {
    let named = ["name", "path", "dest"]
        .iter()
        .find_map(|key| node.entry(key));
    let has_name = matches!(node.entries(), Some([first, ..]) if first.value.entries().is_some());
    let named = named.filter(|_| !has_name);
    let named = named.and_then(|entry| Some((entry.span, entry.value.text()?)));
    let (text, span) = match (node.entries(), named) {
        (Some([first, second, ..]), _) if first.value.is_null() && &*first.key != "name" => {
            (indent_further(first, second), second.span)
        }
        // Ansible's syntax: `- name: nginx`, with the properties at the same level.
        (_, Some((span, name))) => (name_is_key(name, node.get("each").is_some()), span),
        (Some([first, second, ..]), _) if beside_each(first, second).is_some() => {
            let is_name = |entry: &&Entry| &*entry.key != "each" && entry.value.entries().is_some();
            let name = [first, second].into_iter().find(is_name);
            let name = name.map_or("{{ Item }}", |name| &name.key);
            (name_is_key(name, true), first.span)
        }
        (Some([first, second, ..]), _) => {
            let text = format!(
                "each {kind} in a list must have exactly one name, found {} and {}; start {} with \
                 \"- \"",
                first.key, second.key, second.key
            );
            (text, second.span)
        }
        _ => {
            let name = node
                .text()
                .filter(|name| !name.is_empty())
                .unwrap_or("NAME");
            let body = if kind == "file" { "ensure: …" } else { "" };
            let is_property = NOT_NAMES.contains(&name) || name.contains("ensure:");
            let text = match kind {
                "package" if is_property => format!(
                    "{name} is not a package: write \"- NAME: {{ensure: …}}\", or \"- defaults: \
                     {{ensure: …}}\" for the whole list"
                ),
                "package" if name.contains(':') => {
                    format!("a name with a colon needs braces: write - {name:?}: {{}}")
                }
                _ => format!(
                    "each {kind} in a list needs a name and properties: write \"- {name}: {{{body}}}\""
                ),
            };
            (text, node.span)
        }
    };
    Error::invalid(text).at(source.at(span))
}

/// The hint for a resource in the list style that does not have its name as the key.
fn name_is_key(name: &str, has_each: bool) -> String {
    // A name with braces needs quotes. Use double quotes, since an expression may have single
    // quotes.
    let key = if name.contains('{') {
        format!("- {name:?}:")
    } else {
        format!("- {name}:")
    };
    match (has_each, name.contains('{')) {
        (true, _) => {
            format!("in a list, the name is the key, also with `each`: write {key} {{each: …}}")
        }
        (false, true) => {
            format!("in a list, the name is the key: write {key} and its properties below it")
        }
        (false, false) => {
            format!(
                "in a list, the name is the key: write \"{key}\" and put its properties below it"
            )
        }
    }
}

/// If one of two keys is `each`, returns the other key.
fn beside_each<'a>(first: &'a Entry, second: &'a Entry) -> Option<&'a str> {
    match (&*first.key, &*second.key) {
        ("each", other) | (other, "each") => Some(other),
        _ => None,
    }
}

/// The error for `- each: LIST` as an item in the list style.
pub(super) fn each_as_name(entry: &Entry, source: &Source) -> Option<Error> {
    let is_loop =
        &*entry.key == "each" && !entry.value.is_null() && entry.value.entries().is_none();
    is_loop.then(|| Error::invalid(name_is_key("{{ Item }}", true)).at(source.at(entry.span)))
}

/// The message for a property that is not indented below its resource's name or type, which is the
/// most common mistake.
fn indent_further(owner: &Entry, property: &Entry) -> String {
    format!(
        "{} must be indented further than its parent {}",
        property.key, owner.key
    )
}

/// The error for a `resources` value that is not a list, usually because the dashes are missing.
#[cold]
pub(super) fn not_a_list(list: &Node, source: &Source) -> Error {
    let (text, span) = match list.entries() {
        Some([first, ..]) if first.key.starts_with('-') => {
            let text = match odd_space(&first.key) {
                Some((_, message)) => message,
                None => format!("a space is missing after the - of {}", first.key),
            };
            (text, first.span)
        }
        Some([first, ..]) => (
            format!("resources must be a list: start {} with \"- \"", first.key),
            first.span,
        ),
        _ => {
            let found = if list.is_null() {
                "nothing"
            } else {
                list.kind()
            };
            (
                format!("resources must be a list of resources, found {found}"),
                list.span,
            )
        }
    };
    Error::invalid(text).at(source.at(span))
}

/// Returns a hint if `text` has an unusual space character, or lacks the space after a colon as in
/// `mode:0644`. Otherwise returns an empty string.
pub(super) fn missing_space(text: &str) -> String {
    if text.bytes().all(|byte| byte.is_ascii_lowercase()) {
        return String::new();
    }
    if let Some(hint) = odd_space_hint(text) {
        return hint;
    }
    match text.split_once(':') {
        Some((name, value)) if !name.is_empty() && !name.contains(' ') && !value.is_empty() => {
            format!("; a space is missing after {name}:")
        }
        _ => String::new(),
    }
}

/// A hint about an unknown key, which may belong into another section or be misspelt.
pub(super) fn remedy(key: &str, names: &[&'static str]) -> String {
    if let Some(hint) = odd_space_hint(key) {
        return hint;
    }
    if names != CCM && CCM.contains(&key) {
        return format!("; {key} belongs below ccm:");
    }
    if names != TOP && TOP.contains(&key) {
        return format!("; {key} belongs at the top level, beside ccm:");
    }
    if let Some(advice) = NAMES.advice("section", key) {
        return hints::suffix(Some(advice));
    }
    if ["order", "merge"].contains(&key) {
        return format!("; {key} belongs below hierarchy:");
    }
    let of_type = hints::of_type(key);
    if hints::is_type(key) || !of_type.is_empty() {
        return format!("; resources belong in a list, as in {LAYOUT}{of_type}");
    }
    match hint(key, names.iter().copied()) {
        hint if hint.is_empty() => {
            format!("; the keys here are {}, as in {LAYOUT}", names.join(", "))
        }
        hint => hint,
    }
}

/// The slips of the resources with a name such as `default`, in a list of several that has no
/// `defaults`. Each slip fails all resources of its list.
pub(super) fn misspelt_defaults(items: &Items) -> impl Iterator<Item = Error> {
    let lists = items.list.chunk_by(|one, next| one.number == next.number);
    lists.filter_map(|list| {
        let [first, .., last] = list else { return None };
        let item = list.iter().find(|item| {
            matches!(item.name.as_deref().map(str::len), Some(7..=9))
                && item.defaults.is_none()
                && is_one_edit(item.span.of(items.source.text()), "defaults")
        })?;
        let text = "this is the name of a resource: write `defaults` for shared properties, or \
                    quote the name";
        let slip = Error::invalid(text).at(items.source.at(item.span));
        let slip = slip.at(items.source.at(around(first, last)));
        Some(
            slip.named(Lint::LoneDefaults)
                .with_severity(Severity::FailsRun),
        )
    })
}

/// The slips of the lists that have only `defaults`. Such defaults are meant for the later resources
/// of their type, which fail. Without any, the resources of the list may be commented out.
pub(super) fn lone_defaults(root: &Node, items: &Items) -> Vec<Error> {
    let lists = root
        .get("ccm")
        .and_then(|ccm| ccm.get("resources")?.items());
    let (mut slips, source) = (Vec::new(), &items.source);
    for (number, list) in (1..).zip(lists.unwrap_or_default()) {
        let Some([list]) = list.entries() else {
            continue;
        };
        let Some([only]) = list.value.items() else {
            continue;
        };
        let Some(defaults) = only.entry("defaults") else {
            continue;
        };
        let text = "`defaults` count only for their own list, which has no resources: move the \
                    resources into this list";
        let slip = Error::invalid(text).at(source.at(defaults.span));
        let slip = slip.named(Lint::LoneDefaults);
        let properties = defaults.value.entries().unwrap_or_default();
        let misses_them = |item: &Item| {
            item.number > number
                && item.kind == list.key
                && item.defaults.is_none()
                && (properties.iter()).any(|entry| item.body.get(&entry.key).is_none())
        };
        let known = slips.len();
        for run in (items.list).chunk_by(|one, next| misses_them(one) == misses_them(next)) {
            if let (Some(first), Some(last)) = (run.first(), run.last())
                && misses_them(first)
            {
                let slip = slip.copy().at(source.at(around(first, last)));
                slips.push(slip.with_severity(Severity::FailsRun));
            }
        }
        if slips.len() == known {
            slips.push(slip);
        }
        if slips.len() >= MOST_SLIPS {
            break;
        }
    }
    slips
}

/// The text from one resource to another. A slip with this outer position belongs to all of them.
fn around(first: &Item, last: &Item) -> Span {
    Span {
        start: first.span.start,
        end: last.span.end,
    }
}

/// No further lists are searched after this many slips.
const MOST_SLIPS: usize = 100;
