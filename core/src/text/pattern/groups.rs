//! Extracts a pattern's capture groups by bounded backtracking.
//!
//! Branches are tried in the order of their preference. A step that has failed at a position is not
//! tried there again, so a search takes at most the length of the text times the number of steps.

use alloc::vec::Vec;

use super::program::{Program, Step, moved};
use super::{Pattern, parse};

/// A pattern that is compiled to find its first nine groups.
pub(crate) struct Groups(Program);

/// An entry on the backtracking stack.
enum Retry {
    /// Resume at this step and text position.
    Branch(usize, usize),
    /// Restore a capture slot to its previous value.
    Restore(usize, Option<usize>),
}

impl Groups {
    /// Compiles a pattern to find its groups; `None` if the pattern is too large.
    pub(crate) fn of(pattern: &Pattern) -> Option<Self> {
        parse::parse(pattern.source(), 9).ok().map(Self)
    }

    /// The number of groups.
    pub(crate) fn len(&self) -> usize {
        let group = |step: &Step| match step {
            Step::Save(slot) => *slot as usize / 2 + 1,
            _ => 0,
        };
        self.0.steps.iter().map(group).max().unwrap_or(0)
    }

    /// The texts of the groups in the leftmost match. A group that did not participate in the match
    /// is empty. `None` without a match, or if the text is too long.
    pub(crate) fn find<'t>(&self, text: &'t str) -> Option<Vec<&'t str>> {
        let size = self
            .0
            .len()
            .checked_mul(text.len() + 1)
            .filter(|size| *size <= MAX_TRIED)?;
        let mut tried = alloc::vec![false; size];
        let mut slots = alloc::vec![None; 2 * self.len()];
        let mut starts = (0..=text.len()).filter(|at| text.is_char_boundary(*at));
        starts.find(|start| self.matches_at(text, *start, &mut tried, &mut slots))?;
        let group = |[start, end]: [Option<usize>; 2]| text.get(start?..end?);
        let (pairs, _) = slots.as_chunks();
        Some(
            pairs
                .iter()
                .map(|ends| group(*ends).unwrap_or(""))
                .collect(),
        )
    }

    fn matches_at(
        &self,
        text: &str,
        start: usize,
        tried: &mut [bool],
        slots: &mut [Option<usize>],
    ) -> bool {
        let mut stack = Vec::from([Retry::Branch(0, start)]);
        while let Some(retry) = stack.pop() {
            let (index, at) = match retry {
                Retry::Branch(index, at) => (index, at),
                Retry::Restore(slot, old) => {
                    slots[slot] = old;
                    continue;
                }
            };
            let Some(step) = self.0.steps.get(index) else {
                return true;
            };
            if core::mem::replace(&mut tried[at * self.0.len() + index], true) {
                continue;
            }
            let (before, after) = text.split_at(at);
            let (before, after) = (before.chars().next_back(), after.chars().next());
            let to = |distance| Retry::Branch(moved(index, distance), at);
            // Push the preferred branch last, so that it is tried first.
            match *step {
                Step::Char(_) | Step::Class(_) => {
                    let letter = after.filter(|letter| self.0.consumes(index, *letter));
                    stack.extend(letter.map(|it| Retry::Branch(index + 1, at + it.len_utf8())));
                }
                Step::Look(look) => stack.extend(look.holds(before, after).then(|| to(1))),
                Step::Fork(distance) => stack.extend([to(distance), to(1)]),
                Step::Prefer(distance) => stack.extend([to(1), to(distance)]),
                Step::Jump(distance) => stack.push(to(distance)),
                Step::Save(slot) => {
                    let slot = slot as usize;
                    stack.extend([Retry::Restore(slot, slots[slot].replace(at)), to(1)]);
                }
            }
        }
        false
    }
}

/// Maximum size of the visited table, which has an entry for each step at each text position.
const MAX_TRIED: usize = 2 << 20;

#[cfg(test)]
mod tests {
    use regex_automata::nfa::thompson::pikevm::PikeVM;

    use super::*;

    #[test]
    fn groups_and_literals_agree_with_regex_automata() {
        const PARTS: [&str; 11] = [
            "(a*)",
            "(a+?)",
            "(a|ab)",
            "(é)?",
            "(.+)",
            "(?:(a)|b)+",
            "(.{1,2}?)",
            "(?U:(.*))",
            "$",
            "ab",
            "|b",
        ];
        for choice in 0..11 * 11 * 11 {
            let source = [1, 11, 121]
                .map(|place| PARTS[choice / place % 11])
                .concat();
            let (pattern, oracle) = (
                Pattern::new(&source).unwrap(),
                PikeVM::new(&source).unwrap(),
            );
            let (mut cache, mut found) = (oracle.create_cache(), oracle.create_captures());
            for text in ["", "b", "aab", "éabab", "baaéa"] {
                oracle.captures(&mut cache, text, &mut found);
                let groups = found
                    .iter()
                    .skip(1)
                    .map(|span| span.map_or("", |it| &text[it.range()]));
                let wanted = found.is_match().then(|| groups.collect::<Vec<_>>());
                assert_eq!(
                    Groups::of(&pattern).unwrap().find(text),
                    wanted,
                    "{source} in {text}"
                );
                let has_literals = pattern.literals().iter().all(|it| text.contains(it));
                assert!(has_literals || !found.is_match(), "{source} in {text}");
            }
        }
    }
}
