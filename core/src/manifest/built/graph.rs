//! Decides which values each postponed value reads, and so in which order they are evaluated.
//!
//! A node is a top-level key of one document. Two kinds of read give way if they would close a circle:
//! those of a shared value that the manifest may replace, and those of a declared key.

use alloc::vec::Vec;

use super::{Unit, order};
use crate::hiera::Written;
use crate::manifest::reads::Reads;
use crate::value::{NameMap, Text};

/// The postponed values of a manifest and its shared files.
#[derive(Default)]
pub(super) struct Graph<'a> {
    /// Sorted by unit.
    nodes: Vec<Node<'a>>,
    /// The indices of the nodes of each key.
    by_key: NameMap<Vec<usize>>,
}

#[derive(Clone)]
pub(super) struct Node<'a> {
    pub(super) unit: usize,
    pub(super) key: Text,
    /// The postponed values of that key which take effect.
    pub(super) values: Vec<Written<'a>>,
    /// The top-level keys that the values name.
    reads: NameMap<Access>,
    /// Whether the values also read `Data` as a whole.
    reads_all: bool,
}

/// Which value a node gets for a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    Earlier,
    Final,
    /// The final value of a key that the earlier files only declare.
    Declared,
    /// None, since the key is built from the manifest's replacement of the node.
    Cut,
}

impl Node<'_> {
    pub(super) fn access(&self, key: &str) -> Access {
        self.reads.get(key).copied().unwrap_or(Access::Earlier)
    }
}

impl<'a> Graph<'a> {
    /// Adds a node of the `unit` with the index `at`.
    pub(super) fn add(&mut self, at: usize, unit: &Unit<'_>, key: &Text, values: Vec<Written<'a>>) {
        let (mut reads, mut reads_all) = (NameMap::default(), false);
        for value in &values {
            for path in Reads::of_part(value.part).0 {
                let Some(read) = path.first() else {
                    reads_all = true;
                    continue;
                };
                let is_final = unit.view.as_ref().map_or(**key != **read, |view| {
                    view.sees_final(key, read) && !view.is_declared(key, read)
                });
                let access = if is_final {
                    Access::Final
                } else {
                    Access::Earlier
                };
                reads.insert(read.as_str().into(), access);
            }
        }
        self.by_key.entry(key.clone()).push(self.nodes.len());
        self.nodes.push(Node {
            unit: at,
            key: key.clone(),
            values,
            reads,
            reads_all,
        });
    }

    /// `None` for an index that stands for all earlier values of a unit.
    pub(super) fn node(&self, index: usize) -> Option<&Node<'a>> {
        self.nodes.get(index)
    }

    pub(super) fn nodes_of(&self, key: &str) -> &[usize] {
        self.by_key.get(key).map_or(&[], Vec::as_slice)
    }

    /// Settles each [`Access`], and returns the components in the order of their evaluation.
    pub(super) fn order(&mut self, units: &[&mut Unit<'_>]) -> Vec<Vec<usize>> {
        if units.len() > 1 {
            // The manifest's value is merged with the shared one only if it gives a map.
            let may_be_replaced = |node: &Node<'_>, _| {
                let own = units[MANIFEST].postponed.get(&node.key);
                node.unit != MANIFEST
                    && own.is_some_and(|own| !own.iter().any(|value| value.part.is_map()))
            };
            self.open_circles(units, &may_be_replaced, Access::Cut);
            for node in &mut self.nodes {
                let view = units[node.unit].view.as_ref();
                for (key, access) in node.reads.clone().iter() {
                    let is_declared = view.is_some_and(|view| view.is_declared(&node.key, key));
                    if is_declared && *access == Access::Earlier {
                        node.reads.insert(key.clone(), Access::Declared);
                    }
                }
            }
            self.open_circles(
                units,
                &|_, access| access == Access::Declared,
                Access::Earlier,
            );
        }
        order::components(&self.edges(units))
    }

    /// Gives the access `instead` to each read that is in a circle and `gives_way`.
    fn open_circles(
        &mut self,
        units: &[&mut Unit<'_>],
        gives_way: &dyn Fn(&Node<'_>, Access) -> bool,
        instead: Access,
    ) {
        for component in order::components(&self.edges(units)) {
            let is_inside = |other: &usize| component.binary_search(other).is_ok();
            for &at in &component {
                let Some(node) = self.nodes.get(at) else {
                    continue;
                };
                let mut reads = node.reads.clone();
                for (key, access) in node.reads.iter() {
                    if gives_way(node, *access)
                        && self.sources(node, key, units).iter().any(is_inside)
                    {
                        reads.insert(key.clone(), instead);
                    }
                }
                self.nodes[at].reads = reads;
            }
        }
    }

    /// The nodes that each node reads. One more node for each unit stands for all its earlier values.
    fn edges(&self, units: &[&mut Unit<'_>]) -> Vec<Vec<usize>> {
        let mut edges = Vec::new();
        for node in &self.nodes {
            let mut own = Vec::new();
            own.extend(node.reads_all.then_some(self.nodes.len() + node.unit));
            for key in node.reads.keys() {
                own.extend(self.sources(node, key, units));
            }
            // A shared value waits for the manifest's value, which may replace it.
            let first = self.nodes_of(&node.key).first();
            own.extend(first.filter(|first| self.nodes[**first].unit == MANIFEST));
            edges.push(own);
        }
        for unit in 0..units.len() {
            let is_earlier = |node: &usize| self.is_earlier(*node, unit, units);
            edges.push((0..self.nodes.len()).filter(is_earlier).collect());
        }
        edges
    }

    /// The nodes that contribute to what `reader` gets for `key`.
    fn sources(&self, reader: &Node<'_>, key: &str, units: &[&mut Unit<'_>]) -> Vec<usize> {
        let access = reader.access(key);
        let is_read = |other: &usize| match access {
            Access::Final | Access::Declared => true,
            Access::Earlier => self.is_earlier(*other, reader.unit, units),
            Access::Cut => false,
        };
        self.nodes_of(key).iter().copied().filter(is_read).collect()
    }

    /// Whether a node contributes to the earlier values of a unit.
    fn is_earlier(&self, node: usize, unit: usize, units: &[&mut Unit<'_>]) -> bool {
        let (node, view) = (&self.nodes[node], units[unit].view.as_ref());
        node.unit < unit && view.is_some_and(|view| view.earlier_keys.get(&node.key).is_some())
    }
}

/// The index of the manifest among the units.
pub(super) const MANIFEST: usize = 0;
