//! The modifiers of gjson, such as `@reverse`, `@keys` and `@flatten:{"deep":true}`.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::budget::Budget;
use super::node::{Kind, Member, Node};
use super::pretty::{self, Style};
use super::text::{self, Json};
use crate::error::Result;
use crate::text::case;
use crate::value::{NameSet, json};

/// The names of the modifiers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Modifier {
    Dig,
    Flatten,
    FromText,
    Group,
    Join,
    Keys,
    Pretty,
    Reverse,
    This,
    ToText,
    Ugly,
    Valid,
    Values,
}

impl Modifier {
    pub(super) fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "dig" => Self::Dig,
            "flatten" => Self::Flatten,
            "fromstr" => Self::FromText,
            "group" => Self::Group,
            "join" => Self::Join,
            "keys" => Self::Keys,
            "pretty" => Self::Pretty,
            "reverse" => Self::Reverse,
            "this" => Self::This,
            "tostr" => Self::ToText,
            "ugly" => Self::Ugly,
            "valid" => Self::Valid,
            "values" => Self::Values,
            _ => return None,
        })
    }
}

/// Applies a modifier to a node. Some modifiers return a result even if `node` is `None`.
pub(super) fn apply<'a>(
    budget: &Budget,
    modifier: Modifier,
    argument: &str,
    node: Option<Node<'a>>,
) -> Result<Option<Node<'a>>> {
    let Some(node) = node else {
        return Ok(without_node(modifier));
    };
    budget.spend(node.len())?;
    Ok(Some(match modifier {
        Modifier::This => node,
        Modifier::Valid if is_valid(budget, &node)? => node,
        Modifier::Valid => return Ok(None),
        Modifier::Keys => keys(budget, &node),
        Modifier::Values => values(node),
        Modifier::Reverse => reverse(node),
        Modifier::Flatten => flatten(budget, node, option(argument, "deep"))?,
        Modifier::Join => join(budget, node, option(argument, "preserve"))?,
        Modifier::Group => return group(budget, &node),
        Modifier::Dig => dig(budget, node, argument)?,
        Modifier::ToText => match &node {
            Node::Json(json) => {
                let text = json.with_margin();
                budget.spend_bytes(text.len().saturating_add(16))?;
                Node::Text(text.into())
            }
            _ => Node::Text(node.raw(budget)?.into()),
        },
        Modifier::FromText => return from_text(budget, node),
        Modifier::Ugly => ugly(node),
        Modifier::Pretty => pretty::print(budget, node, &style(argument))?,
    }))
}

/// The result of a modifier whose input is missing, such as an empty document.
fn without_node<'a>(modifier: Modifier) -> Option<Node<'a>> {
    match modifier {
        Modifier::Keys | Modifier::Values | Modifier::Dig => Some(Node::list(Vec::new())),
        Modifier::ToText => Some(Node::Text("".into())),
        _ => None,
    }
}

fn is_valid(budget: &Budget, node: &Node<'_>) -> Result<bool> {
    let _level = budget.enter()?;
    let all = |nodes: &mut dyn Iterator<Item = &Node<'_>>| {
        for node in nodes {
            if !is_valid(budget, node)? {
                return Ok(false);
            }
        }
        Ok(true)
    };
    match node {
        Node::Json(json) => {
            budget.spend_bytes(json.text().len())?;
            Ok(json::is_valid(json.text()))
        }
        Node::List(items) => all(&mut items.iter()),
        Node::Map(members) => all(&mut members.iter().map(|(_, node)| node)),
        _ => Ok(true),
    }
}

/// The members of a map. For JSON text, this includes the members of any documents that follow it.
fn members<'a>(node: &Node<'a>) -> Vec<Member<'a>> {
    match node {
        Node::Json(json) if json.kind() == Kind::Map => json
            .all_members()
            .into_iter()
            .map(|(key, json)| (Cow::Owned(key), Node::Json(json)))
            .collect(),
        other => other.members(),
    }
}

fn keys<'a>(budget: &Budget, node: &Node<'a>) -> Node<'a> {
    Node::list(match node.kind() {
        Kind::Map => members(node)
            .into_iter()
            .inspect(|(key, _)| budget.note_key(key))
            .map(|(key, _)| Node::Text(key.as_ref().into()))
            .collect(),
        Kind::List => node.items().0.iter().map(|_| Node::Null).collect(),
        _ => alloc::vec![Node::Null],
    })
}

fn values(node: Node<'_>) -> Node<'_> {
    match node.kind() {
        Kind::List => node,
        Kind::Map => Node::list(members(&node).into_iter().map(|(_, node)| node).collect()),
        _ => Node::list(alloc::vec![node]),
    }
}

fn reverse(node: Node<'_>) -> Node<'_> {
    match node.kind() {
        Kind::List => Node::list(node.items().0.into_iter().rev().collect()),
        Kind::Map => Node::map(members(&node).into_iter().rev().collect()),
        _ => node,
    }
}

fn flatten<'a>(budget: &Budget, node: Node<'a>, deep: bool) -> Result<Node<'a>> {
    if node.kind() != Kind::List {
        return Ok(node);
    }
    let _level = budget.enter()?;
    let mut flat = Vec::new();
    for item in node.items().0 {
        budget.spend(item.len().saturating_add(1))?;
        match item.kind() {
            Kind::List if deep => flat.extend(flatten(budget, item, true)?.items().0),
            Kind::List => flat.extend(item.items().0),
            _ => flat.push(item),
        }
    }
    Ok(Node::list(flat))
}

/// Merges the maps of a list. A duplicate key keeps its first position and takes its last value.
/// With `preserve`, all members are kept, even if their keys are equal.
fn join<'a>(budget: &Budget, node: Node<'a>, preserve: bool) -> Result<Node<'a>> {
    if node.kind() != Kind::List {
        return Ok(node);
    }
    let mut joined: Vec<Member<'a>> = Vec::new();
    let mut keys_seen = NameSet::default();
    for map in node.items().0 {
        budget.spend(map.len())?;
        for (key, value) in map.members() {
            if !preserve {
                if let Some(member) = keys_seen.index_of(&key).and_then(|at| joined.get_mut(at)) {
                    member.1 = value;
                    continue;
                }
                keys_seen.insert((&*key).into());
            }
            joined.push((key, value));
        }
    }
    Ok(Node::map(joined))
}

/// Turns a map of lists into a list of maps: `{"a":[1,2],"b":[3,4]}` into
/// `[{"a":1,"b":3},{"a":2,"b":4}]`.
fn group<'a>(budget: &Budget, node: &Node<'a>) -> Result<Option<Node<'a>>> {
    if node.kind() != Kind::Map {
        return Ok(None);
    }
    let mut groups: Vec<Vec<Member<'a>>> = Vec::new();
    for (key, list) in members(node) {
        budget.spend(list.len())?;
        for (at, item) in list.items().0.into_iter().enumerate() {
            if at == groups.len() {
                groups.push(Vec::new());
            }
            if let Some(group) = groups.get_mut(at) {
                group.push((key.clone(), item));
            }
        }
    }
    Ok(Some(Node::list(
        groups.into_iter().map(Node::map).collect(),
    )))
}

/// Collects the matches of a path in a node and all its descendants, in pre-order.
fn dig<'a>(budget: &Budget, node: Node<'a>, path: &str) -> Result<Node<'a>> {
    let mut found = Vec::new();
    let mut pending = alloc::vec![node];
    while let Some(node) = pending.pop() {
        found.extend(budget.get(Some(&node), path)?);
        budget.spend(node.len().saturating_add(1))?;
        let children: Vec<Node<'a>> = match node.kind() {
            Kind::Map => members(&node).into_iter().map(|(_, node)| node).collect(),
            Kind::List => node.items().0,
            _ => continue,
        };
        pending.extend(children.into_iter().rev());
    }
    Ok(Node::list(found))
}

/// Parses a string node as JSON. Null yields no result, and other nodes are returned unchanged.
fn from_text<'a>(budget: &Budget, node: Node<'a>) -> Result<Option<Node<'a>>> {
    if !is_valid(budget, &node)? {
        return Ok(None);
    }
    budget.spend_bytes(node.text().len())?;
    if let (Node::Value(text), Kind::Text) = (&node, node.kind()) {
        budget.note(text);
    }
    Ok(match node.kind() {
        Kind::Text => Json::parse(&node.text()).map(Node::Json),
        Kind::Null => None,
        _ => Some(node),
    })
}

/// Removes the white space between tokens. Only JSON text has any.
fn ugly(node: Node<'_>) -> Node<'_> {
    let Node::Json(json) = &node else { return node };
    let mut rest = json.text();
    let mut out = String::with_capacity(rest.len());
    while let Some(found) = rest.find(|c: char| c <= ' ' || c == '"') {
        out.push_str(rest.get(..found).unwrap_or(""));
        let end = match rest.as_bytes().get(found) {
            Some(b'"') => text::string_end(rest.as_bytes(), found).unwrap_or(rest.len()),
            _ => found.saturating_add(1),
        };
        out.push_str(
            rest.get(found..end)
                .filter(|token| token.starts_with('"'))
                .unwrap_or(""),
        );
        rest = rest.get(end..).unwrap_or("");
    }
    out.push_str(rest);
    Json::parse(&out).map_or(node, Node::Json)
}

/// Whether the option `name` is true in a modifier's `argument`, which is a JSON map.
fn option(argument: &str, name: &str) -> bool {
    options(argument)
        .iter()
        .any(|(key, value)| key == name && is_true(value))
}

fn options(argument: &str) -> Vec<(String, Json)> {
    Json::parse(argument)
        .filter(|json| json.kind() == Kind::Map)
        .map(|json| json.members())
        .unwrap_or_default()
}

fn is_true(json: &Json) -> bool {
    match json.kind() {
        Kind::True => true,
        Kind::Number => json.number() != 0.0,
        Kind::Text => matches!(case::lower(&json.string()).as_str(), "1" | "t" | "true"),
        _ => false,
    }
}

fn style(argument: &str) -> Style {
    let mut style = Style::default();
    let white_space = |json: &Json| {
        json.string()
            .chars()
            .filter(|c| matches!(c, ' ' | '\t' | '\n' | '\r'))
            .collect()
    };
    for (key, value) in options(argument) {
        match key.as_str() {
            "sortKeys" => style.sort_keys = is_true(&value),
            "indent" => style.indent = white_space(&value),
            "prefix" => style.prefix = white_space(&value),
            "width" => style.width = value.number() as i64,
            _ => {}
        }
    }
    style
}
