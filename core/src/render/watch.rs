//! Notices when code reads a marked value: one with a flaw, a changed number, a misleading input,
//! or a value of the machine.
//!
//! The maps that lead to a mark are replaced by lazy maps, which record each access. So only what
//! is really evaluated counts, in every language. A map cannot reach the `Env` that reads it, so the
//! records are flags. `reads` collects them for the current evaluation.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::sync::atomic::Ordering::Relaxed;
use core::sync::atomic::{AtomicBool, AtomicUsize};

use once_cell::race::OnceBox;

use super::{Mark, OfMachine};
use crate::value::{Extent, ITEM, LazyMap, Map, NameMap, Value};

/// The marks in one value, and the reads that were not yet taken. A map must be `Sync`, hence the
/// atomics. Only one thread evaluates, and some processors cannot swap, so they are only loaded and
/// stored.
#[derive(Debug)]
pub(super) struct Watch {
    marks: Vec<Marked>,
    has_reads: AtomicBool,
    counts: Arc<Counts>,
}

/// The numbers of reads so far, which all watches of a run share.
#[derive(Debug, Default)]
pub(super) struct Counts {
    pub(super) of_machine: AtomicUsize,
    /// Those of `of_machine` whose value depends on the environment.
    pub(super) of_environ: AtomicUsize,
    pub(super) of_marks: AtomicUsize,
}

#[derive(Debug)]
struct Marked {
    mark: Mark,
    is_read: AtomicBool,
    /// Whether the value's map was used as a whole.
    is_used: AtomicBool,
}

/// A step of the paths of some marks.
#[derive(Debug, Default)]
pub(super) struct Step {
    /// The indices of the marks whose paths end here.
    ending: Vec<usize>,
    /// The same for the paths that go on.
    passing: Vec<usize>,
    next: NameMap<Arc<Step>>,
    is_reached: AtomicBool,
    /// Whether code has used the map at this step as a whole.
    is_used: AtomicBool,
}

/// A map with marks in or below it. It stays as lazy as the original.
struct Watched {
    map: Map,
    watch: Arc<Watch>,
    step: Arc<Step>,
    of_machine: OfMachine,
    /// More keys whose values are the machine's.
    external: Option<Map>,
    /// For each key of `step`.
    members: Vec<OnceBox<Member>>,
    /// All entries, and the marks that using them reads.
    all: OnceBox<(Map, Vec<usize>)>,
}

/// A value on the way to a mark.
#[derive(Default)]
pub(super) struct Member {
    /// The value with watched maps in it, if it has any.
    pub(super) watched: Option<Value>,
    /// The marks that reading the value reads, since no map in it can watch them.
    pub(super) marks: Vec<usize>,
}

impl Step {
    /// The first step of these paths, and of those to the maps that are partly the machine's.
    pub(super) fn first(paths: &[(usize, &[String])], of_machine: &OfMachine) -> Arc<Self> {
        let (mut step, mut groups) = (Self::default(), NameMap::<Vec<_>>::default());
        for &(at, path) in paths {
            match path.split_first() {
                Some((key, rest)) => {
                    step.passing.push(at);
                    groups.or_default(key).push((at, rest));
                }
                None => step.ending.push(at),
            }
        }
        for (key, below) in of_machine.members() {
            if !below.is_all() && !below.is_empty() {
                groups.or_default(key);
            }
        }
        // The length of the paths bounds the recursion.
        for (key, group) in groups.iter() {
            let below = of_machine.below(key).unwrap_or_default();
            step.next.insert(key.clone(), Self::first(group, &below));
        }
        Arc::new(step)
    }

    /// How many steps of `path` code has followed since [`Step::forget`].
    pub(super) fn reached(&self, path: &[String]) -> usize {
        let is_reached = |key: &str, step: &Self| {
            key == ITEM || self.is_used.load(Relaxed) || step.is_reached.load(Relaxed)
        };
        let next = path.split_first().and_then(|(key, rest)| {
            let step = self.next.get(key).filter(|step| is_reached(key, step))?;
            Some(1 + step.reached(rest))
        });
        next.unwrap_or(0)
    }

    pub(super) fn forget(&self) {
        self.is_reached.store(false, Relaxed);
        self.is_used.store(false, Relaxed);
        self.next.values().for_each(|step| step.forget());
    }
}

impl Watch {
    pub(super) fn new(marks: Vec<Mark>, counts: &Arc<Counts>) -> Arc<Self> {
        let marked = |mark| Marked {
            mark,
            is_read: AtomicBool::default(),
            is_used: AtomicBool::default(),
        };
        Arc::new(Self {
            marks: marks.into_iter().map(marked).collect(),
            has_reads: AtomicBool::default(),
            counts: counts.clone(),
        })
    }

    pub(super) fn mark(&self, at: usize) -> &Mark {
        &self.marks[at].mark
    }

    /// Returns the same entries in a map that records their reads.
    pub(super) fn over(
        self: &Arc<Self>,
        map: Map,
        step: &Arc<Step>,
        of_machine: OfMachine,
        external: Option<Map>,
    ) -> Map {
        Map::lazy(Arc::new(Watched {
            map,
            watch: self.clone(),
            step: step.clone(),
            of_machine,
            external,
            members: step.next.values().map(|_| OnceBox::new()).collect(),
            all: OnceBox::new(),
        }))
    }

    /// Watches the value that `step` leads to. The length of the paths bounds the recursion.
    pub(super) fn member(
        self: &Arc<Self>,
        value: Option<&Value>,
        step: &Arc<Step>,
        of_machine: OfMachine,
    ) -> Member {
        let mut member = Member::default();
        let matching = |marks: &[usize], value| -> Vec<usize> {
            let marks = marks.iter().copied();
            marks.filter(|at| self.mark(*at).matches(value)).collect()
        };
        member.marks = matching(&step.ending, value);
        let of_items = step.next.get(ITEM);
        match (value, of_items) {
            (Some(Value::Map(map)), None) if !step.passing.is_empty() || !of_machine.is_empty() => {
                member.watched = Some(self.over(map.clone(), step, of_machine, None).into());
            }
            (Some(Value::List(items)), Some(of_items)) => {
                let (mut watched, mut has_any) = (Vec::new(), false);
                for item in items.iter() {
                    let mut own = self.member(Some(item), of_items, OfMachine::default());
                    own.marks.retain(|at| !member.marks.contains(at));
                    member.marks.append(&mut own.marks);
                    has_any |= own.watched.is_some();
                    watched.push(own.watched.unwrap_or_else(|| item.clone()));
                }
                member.watched = has_any.then(|| Value::list(watched));
            }
            // The rest of these paths does not exist.
            _ => member.marks.extend(matching(&step.passing, None)),
        }
        member
    }

    fn record(&self, marks: &[usize], flag: fn(&Marked) -> &AtomicBool) {
        for &at in marks {
            flag(&self.marks[at]).store(true, Relaxed);
            self.has_reads.store(true, Relaxed);
            count(&self.counts.of_marks);
        }
    }

    /// Visits the marks that were accessed since the last call: each with its index, and with
    /// whether it was read itself.
    pub(super) fn take(&self, visit: &dyn Fn(usize, &Mark, bool)) {
        let take = |flag: &AtomicBool| {
            let was_set = flag.load(Relaxed);
            flag.store(false, Relaxed);
            was_set
        };
        if !take(&self.has_reads) {
            return;
        }
        for (at, marked) in self.marks.iter().enumerate() {
            let (is_read, is_used) = (take(&marked.is_read), take(&marked.is_used));
            if is_read || is_used {
                visit(at, &marked.mark, is_read);
            }
        }
    }
}

impl Watched {
    /// The member of `key`, whose `step` has the index `at`.
    fn member(&self, at: usize, key: &str, step: &Arc<Step>) -> &Member {
        self.members[at].get_or_init(|| {
            let partly = self.of_machine.below(key).filter(|below| !below.is_all());
            let value = self.map.get(key);
            Box::new(self.watch.member(value, step, partly.unwrap_or_default()))
        })
    }

    fn is_of_machine(&self, key: &str, value: Option<&Value>) -> bool {
        let is_unset = || value.is_none_or(|it| *it == Value::Null || it.as_text() == Some(""));
        let own = self.of_machine.below(key);
        own.is_some_and(|own| own.is_all() || (own.is_empty() && is_unset()))
            || (self.external.as_ref()).is_some_and(|external| external.get(key).is_some())
    }
}

/// Counts a read.
pub(super) fn count(reads: &AtomicUsize) {
    reads.store(reads.load(Relaxed).wrapping_add(1), Relaxed);
}

impl LazyMap for Watched {
    fn get(&self, key: &str) -> Option<&Value> {
        let next = &self.step.next;
        let watched = next.index_of(key).and_then(|at| {
            let step = next.get(key)?;
            let member = self.member(at, key, step);
            step.is_reached.store(true, Relaxed);
            self.watch.record(&member.marks, |marked| &marked.is_read);
            member.watched.as_ref()
        });
        let value = watched.or_else(|| self.map.get(key));
        if self.of_machine.is_all() || self.is_of_machine(key, value) {
            count(&self.watch.counts.of_machine);
            if (self.of_machine.below(key)).is_some_and(|own| own.is_all() && own.has_environ()) {
                count(&self.watch.counts.of_environ);
            }
        }
        value
    }

    fn all(&self) -> &Map {
        if self.of_machine.has_environ() {
            count(&self.watch.counts.of_environ);
        }
        if self.has_values_of_machine() {
            count(&self.watch.counts.of_machine);
        }
        let (all, marks) = self.all.get_or_init(|| {
            let (mut all, mut marks) = (self.map.clone(), Vec::new());
            for (at, (key, step)) in self.step.next.iter().enumerate() {
                let member = self.member(at, key, step);
                marks.extend(&member.marks);
                if let Some(watched) = &member.watched {
                    all.insert(key.clone(), watched.clone());
                }
            }
            Box::new((all, marks))
        });
        self.step.is_used.store(true, Relaxed);
        self.watch.record(marks, |marked| &marked.is_used);
        all
    }

    fn original(&self) -> Option<&Map> {
        Some(&self.map)
    }

    fn extent(&self) -> Extent {
        self.map.extent()
    }

    fn has_values_of_machine(&self) -> bool {
        self.of_machine.is_all()
            || self.external.is_some()
            || (self.of_machine.members()).any(|(_, below)| !below.is_empty())
    }
}
