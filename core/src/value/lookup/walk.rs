//! Applies a path to a node: components, pipes, literals and multipaths.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use super::budget::Budget;
use super::modifiers;
use super::node::{Kind, Node};
use super::path::{self, Item, Producer, Rest, Which};
use super::query;
use super::text::Json;
use crate::error::Result;

/// The state of evaluating one path.
#[derive(Default)]
struct Walk<'a, 'p> {
    found: Option<Node<'a>>,
    /// The path after a `|`, which is applied to the result.
    pipe: Option<&'p str>,
}

impl<'p> Walk<'_, 'p> {
    /// Returns the part of `rest` that applies to each selected item, and keeps the part after `|`.
    fn path_for_items(&mut self, rest: Rest<'p>) -> Option<&'p str> {
        let Rest::More(more) = rest else { return None };
        let (path, pipe) = path::split_pipe(more);
        self.pipe = pipe.or(self.pipe);
        Some(path)
    }
}

impl Budget {
    /// Applies a path to a node. Modifiers and multipaths can return a result even if `node` is
    /// `None`.
    pub(super) fn get<'a>(&self, node: Option<&Node<'a>>, path: &str) -> Result<Option<Node<'a>>> {
        let _level = self.enter()?;
        let (mut node, mut path) = (node.cloned(), path);
        loop {
            self.spend((path.len() / 32).saturating_add(1))?;
            let (producer, rest) = path::producer(path);
            path = rest;
            if let Some(producer) = producer {
                node = self.produce(producer, node)?;
                match rest.strip_prefix(path::SEPARATORS) {
                    Some(rest) => path = rest,
                    None => return Ok(node),
                }
            } else {
                let mut walk = Walk::default();
                match (path.strip_prefix(".."), &node) {
                    (Some(rest), Some(node)) => {
                        if matches!(node, Node::Json(_)) {
                            self.spend(node.len())?;
                        }
                        self.in_list(&mut walk, &node.lines(), rest)?
                    }
                    (Some(rest), None) => self.in_list(&mut walk, &Node::list(Vec::new()), rest)?,
                    (None, Some(node)) => self.step(&mut walk, node, path)?,
                    (None, None) => false,
                };
                node = walk.found;
                match walk.pipe {
                    Some(pipe) => path = pipe,
                    None => return Ok(node),
                }
            }
        }
    }

    fn produce<'a>(
        &self,
        producer: Producer<'_>,
        node: Option<Node<'a>>,
    ) -> Result<Option<Node<'a>>> {
        match producer {
            Producer::Modifier(modifier, argument) => {
                modifiers::apply(self, modifier, argument, node)
            }
            Producer::Literal(text) => Ok(Json::parse(text).map(Node::Json)),
            Producer::List(selectors) => {
                let mut items = Vec::new();
                for selector in selectors {
                    items.extend(self.get(node.as_ref(), selector.path)?);
                }
                Ok(Some(Node::list(items)))
            }
            Producer::Map(selectors) => {
                let mut members = Vec::new();
                for selector in selectors {
                    if let Some(found) = self.get(node.as_ref(), selector.path)? {
                        members.push((Cow::Owned(selector.key()), found));
                    }
                }
                Ok(Some(Node::map(members)))
            }
        }
    }

    /// Applies the first component to a node. Returns true if the whole path was applied, which
    /// ends the search.
    fn step<'a, 'p>(
        &self,
        walk: &mut Walk<'a, 'p>,
        node: &Node<'a>,
        path: &'p str,
    ) -> Result<bool> {
        match node.kind() {
            Kind::Map => self.in_map(walk, node, path),
            Kind::List => self.in_list(walk, node, path),
            _ => Ok(false),
        }
    }

    fn in_map<'a, 'p>(
        &self,
        walk: &mut Walk<'a, 'p>,
        map: &Node<'a>,
        path: &'p str,
    ) -> Result<bool> {
        let _level = self.enter()?;
        let key = path::key(path);
        if let Rest::Pipe(pipe) = key.rest {
            walk.pipe = Some(pipe);
        }
        let candidates = if key.wild {
            self.spend(map.len())?;
            let mut matching = Vec::new();
            for (name, node) in map.members() {
                if query::matches(self, &name, &key.name)? {
                    matching.push(node);
                }
            }
            matching
        } else {
            self.spend(1)?;
            map.members_named(&key.name)
        };
        for node in candidates {
            match key.rest {
                Rest::More(more) => {
                    if self.step(walk, &node, more)? {
                        return Ok(true);
                    }
                }
                Rest::End | Rest::Pipe(_) => {
                    walk.found = Some(node);
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    fn in_list<'a, 'p>(
        &self,
        walk: &mut Walk<'a, 'p>,
        list: &Node<'a>,
        path: &'p str,
    ) -> Result<bool> {
        let _level = self.enter()?;
        let Item { which, rest } = path::item(path);
        if let Rest::Pipe(pipe) = rest {
            walk.pipe = Some(pipe);
        }
        if matches!(list, Node::Json(_)) {
            self.spend(list.len())?;
        }
        match which {
            Which::None => Ok(false),
            Which::At(index) => match (list.item(index), rest) {
                (None, _) => Ok(false),
                (Some(node), Rest::More(more)) => self.step(walk, &node, more),
                (Some(node), _) => {
                    walk.found = Some(node);
                    Ok(true)
                }
            },
            _ => {
                self.spend(list.len())?;
                let (items, whole) = list.items();
                self.in_items(walk, &items, whole, which, rest)
            }
        }
    }

    fn in_items<'a, 'p>(
        &self,
        walk: &mut Walk<'a, 'p>,
        items: &[Node<'a>],
        whole: bool,
        which: Which<'p>,
        rest: Rest<'p>,
    ) -> Result<bool> {
        match which {
            Which::First(query) => {
                for item in items {
                    if query.selects(self, item)? {
                        let path = walk.path_for_items(rest);
                        walk.found = self.in_selected(item, path)?;
                        return Ok(true);
                    }
                }
                Ok(false)
            }
            _ if !whole => Ok(false),
            Which::All(query) => {
                // A `|` further on in the path only takes effect once an item is selected.
                let (mut found, mut path) = (Vec::new(), None);
                for item in items {
                    if query.selects(self, item)? {
                        path = path.or_else(|| walk.path_for_items(rest));
                        found.extend(self.in_selected(item, path)?);
                    }
                }
                // The first list stays the result, but a wildcard goes on to its next member.
                walk.found.get_or_insert(Node::list(found));
                Ok(false)
            }
            Which::Count => {
                walk.found = Some(Node::Count(items.len() as u64));
                Ok(true)
            }
            Which::Each => {
                let path = walk.path_for_items(rest);
                let mut found = Vec::new();
                for item in items {
                    found.extend(self.in_selected(item, path)?);
                }
                walk.found = Some(Node::list(found));
                Ok(true)
            }
            Which::At(_) | Which::None => Ok(false),
        }
    }

    fn in_selected<'a>(&self, item: &Node<'a>, path: Option<&str>) -> Result<Option<Node<'a>>> {
        match path {
            Some(path) => self.get(Some(item), path),
            None => Ok(Some(item.clone())),
        }
    }
}
