//! Orders values so that each follows the values that it reads.
//!
//! This is Tarjan's algorithm for strongly connected components. It has its own stack, since a
//! chain of values can be longer than recursion allows.

use alloc::vec;
use alloc::vec::Vec;

/// Returns the components of a graph, each after those that its edges lead to. `edges` has the
/// successors of each node. A component of several nodes is a circle, and its nodes are sorted.
pub(super) fn components(edges: &[Vec<usize>]) -> Vec<Vec<usize>> {
    // For each visited node, the lowest position in `open` that the node is known to reach.
    let mut lowest = vec![None; edges.len()];
    let (mut open, mut path, mut found) = (Vec::new(), Vec::new(), Vec::new());
    for start in 0..edges.len() {
        if lowest[start].is_none() {
            path.push(Visit::new(start, open.len()));
        }
        while let Some(visit) = path.last_mut() {
            if lowest[visit.node].is_none() {
                lowest[visit.node] = Some(visit.position);
                open.push(visit.node);
            }
            match edges[visit.node].get(visit.edge) {
                Some(&next) if lowest[next].is_none() => path.push(Visit::new(next, open.len())),
                Some(&next) => {
                    lowest[visit.node] = lowest[visit.node].min(lowest[next]);
                    visit.edge += 1;
                }
                None if lowest[visit.node] == Some(visit.position) => {
                    let mut component = open.split_off(visit.position);
                    component.sort_unstable();
                    for node in &component {
                        lowest[*node] = Some(usize::MAX);
                    }
                    found.push(component);
                    path.pop();
                }
                None => _ = path.pop(),
            }
        }
    }
    found
}

/// A node on the path of the depth-first search.
struct Visit {
    node: usize,
    /// The position among the nodes that have no component yet.
    position: usize,
    /// The index of the next edge to follow.
    edge: usize,
}

impl Visit {
    fn new(node: usize, position: usize) -> Self {
        Self {
            node,
            position,
            edge: 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_follows_its_successors() {
        let edges = [vec![2, 1], vec![2], vec![]];
        assert_eq!(components(&edges), [[2], [1], [0]]);
    }

    #[test]
    fn circles_that_overlap_are_one_component() {
        let edges = [vec![1], vec![2, 3], vec![1], vec![2, 4], vec![]];
        assert_eq!(components(&edges), [vec![4], vec![1, 2, 3], vec![0]]);
    }
}
