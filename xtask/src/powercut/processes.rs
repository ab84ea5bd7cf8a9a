//! What the processes of a run have open, so that a descriptor in a system call leads to an inode.

use std::collections::BTreeMap;

use super::disk::{Number, TOP};
use super::trace::Call;

#[derive(Clone)]
pub struct Process {
    pub files: BTreeMap<i64, Open>,
    /// The working directory, where it is on the disk.
    pub directory: Option<Number>,
    /// The mode bits that new files do not get.
    pub mask: u32,
}

/// An open file of the disk.
#[derive(Clone, Copy)]
pub struct Open {
    pub inode: Number,
    /// Where the next `read` or `write` happens; `None` is always the end.
    pub position: Option<usize>,
}

impl Open {
    pub fn seek(&mut self, to: usize) {
        self.position = self.position.map(|_| to);
    }
}

pub struct Processes {
    known: BTreeMap<u32, Process>,
    /// The process that started each other one, and whether the two share their open files.
    parents: BTreeMap<u32, (u32, bool)>,
}

impl Processes {
    pub fn of(calls: &[Call]) -> Self {
        let started = calls
            .iter()
            .filter(|call| matches!(&*call.name, "clone" | "clone3" | "fork" | "vfork"))
            .filter(|call| call.result > 0);
        let parents = started.map(|call| {
            let shares = call
                .arguments
                .iter()
                .any(|word| word.contains("CLONE_FILES"));
            (call.result as u32, (call.process, shares))
        });
        Self {
            known: BTreeMap::new(),
            parents: parents.collect(),
        }
    }

    pub fn parent(&self, id: u32) -> Option<u32> {
        self.parents.get(&id).map(|(parent, _)| *parent)
    }

    /// The state of a process. A new one begins with a copy of its parent's; a thread has the same
    /// as its parent.
    pub fn get(&mut self, id: u32) -> &mut Process {
        let inherited = match self.parents.get(&id).copied() {
            Some((parent, true)) => return self.get(parent),
            Some((parent, false)) if !self.known.contains_key(&id) => self.get(parent).clone(),
            _ => Process::default(),
        };
        self.known.entry(id).or_insert(inherited)
    }
}

impl Default for Process {
    fn default() -> Self {
        Self {
            files: BTreeMap::new(),
            directory: Some(TOP),
            mask: 0o022,
        }
    }
}
