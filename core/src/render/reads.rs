//! Reports what the current evaluation has read: see `watch`.
//!
//! An evaluation is one expression or one template, with all that it calls. The read of a flaw or
//! of a misleading input is a slip. A changed number goes to `numbers`. After a read of the machine,
//! a slip about a value fails only its resource, since other machines may have a right value.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, RefCell};
use core::sync::atomic::Ordering::Relaxed;

use super::numbers::Numbers;
use super::watch::{self, Counts, Step, Watch};
use super::{Env, Flaws, Mark, OfMachine, Slip, Slips, expressions};
use crate::error::{Error, Lint, Severity};
use crate::value::{Map, NameSet, Shape, Value};
use crate::yaml::Node;

/// The watched values of one manifest or file of data, and what code has read of them.
#[derive(Debug, Default)]
pub(crate) struct MarkedReads {
    pub(super) inputs: Rc<Inputs>,
    /// The flaws of the manifest's data, with the watch over them.
    data: OnceCell<(Flaws, Arc<Watch>, Arc<Step>)>,
    /// The watches over the changed numbers in properties.
    properties: RefCell<Vec<Arc<Watch>>>,
    pub(super) numbers: Numbers,
    /// The number of reads of the machine before the current evaluation.
    start: Cell<usize>,
    /// The same for the reads of the environment.
    start_of_environ: Cell<usize>,
    /// The reads of the machine before the current action of a template. `None` once a variable
    /// holds a value of the machine, since any later action may use it.
    start_of_action: Cell<Option<usize>>,
    /// The number of reads of marks that were taken.
    taken: Cell<usize>,
    /// The expressions that have read the machine.
    of_machine: RefCell<NameSet>,
    /// Those of them that depend on the environment.
    of_environ: RefCell<NameSet>,
    /// The values of the machine that the manifest gets from its caller.
    pub(crate) given: OfMachine,
    /// The data of `secrets` and `--hiera`. It counts as the machine's, since a check of the site
    /// may not have it.
    pub(crate) external: Option<Map>,
    /// Whether the manifest or a caller lists a shared file with an absolute path. A check of the
    /// site does not know which keys that file gives.
    pub(crate) has_file_of_target: bool,
    /// Whether the manifest has a `resources_jet_file` that has read the machine.
    pub(crate) has_list_of_machine: Cell<bool>,
}

/// The facts and the environment, which all manifests of a run share.
#[derive(Debug, Default)]
pub(super) struct Inputs {
    pub(super) facts: Option<Input>,
    pub(super) environ: Option<Input>,
    counts: Arc<Counts>,
}

#[derive(Debug)]
pub(super) struct Input {
    given: Map,
    pub(super) watched: Map,
    watch: Arc<Watch>,
}

impl MarkedReads {
    /// Watches the facts and the environment. `other` may do so already.
    pub(crate) fn watch_inputs(&mut self, facts: &Value, environ: &Map, other: Option<&Self>) {
        if facts
            .as_map()
            .is_some_and(|facts| !facts.changed_numbers().is_empty())
        {
            self.numbers.are_expected.set(true);
        }
        let has = |own: &Option<Input>, map: Option<&Map>| {
            own.as_ref()
                .zip(map)
                .is_some_and(|(own, map)| own.given.is(map))
        };
        let is_same = |other: &&Self| {
            has(&other.inputs.facts, facts.as_map()) && has(&other.inputs.environ, Some(environ))
        };
        if let Some(other) = other.filter(is_same) {
            self.inputs = other.inputs.clone();
            return;
        }
        let counts = Arc::default();
        let watch = |given: &Map, map: Map, mark: OfMachine| {
            let (numbers, misleading) = (map.changed_numbers().iter(), map.misleading().iter());
            let numbers = numbers.map(|number| (&number.path[..], Mark::Number(number.clone())));
            let others = misleading.map(|value| (&value.path[..], Mark::Misleading(value.clone())));
            let marks = &mut numbers.chain(others);
            let (watch, step) = new_watch(marks, &OfMachine::ALL, &counts);
            Input {
                given: given.clone(),
                watched: watch.over(map, &step, mark, None),
                watch,
            }
        };
        self.inputs = Rc::new(Inputs {
            facts: facts
                .as_map()
                .map(|facts| watch(facts, facts.clone(), OfMachine::ALL)),
            environ: Some(watch(
                environ,
                environ.clone().shaped(Shape::Texts),
                OfMachine::ENVIRON,
            )),
            counts,
        });
    }

    fn watch_flaws(&self, flaws: &Flaws) -> (Arc<Watch>, Arc<Step>) {
        self.numbers.expect(flaws);
        let mut marks = (flaws.list.iter()).map(|flaw| (&flaw.path[..], flaw.mark.clone()));
        new_watch(&mut marks, &flaws.of_machine, &self.inputs.counts)
    }

    /// The flaws of the manifest's data, if it has any marks.
    pub(crate) fn flaws(&self) -> Option<&Flaws> {
        self.data.get().map(|(flaws, ..)| flaws)
    }

    /// Returns the manifest's `data` with the same values, whose `flaws` become slips when they are
    /// read.
    pub(crate) fn watch_data(&self, data: Map, flaws: Flaws) -> Map {
        let is_blank = flaws
            .list
            .iter()
            .all(|flaw| matches!(flaw.mark, Mark::Blank));
        let is_plain = is_blank && flaws.of_machine.is_empty() && self.external.is_none();
        if is_plain && flaws.list.is_empty() {
            return data;
        }
        let (flaws, watch, step) = self.data.get_or_init(|| {
            let (watch, step) = self.watch_flaws(&flaws);
            (flaws, watch, step)
        });
        if is_plain {
            return data;
        }
        watch.over(data, step, flaws.of_machine.clone(), self.external.clone())
    }

    /// Watches the changed numbers among `marks`, and the values of the machine.
    pub(super) fn watch_numbers(&self, mut marks: Flaws) -> (Arc<Watch>, Arc<Step>) {
        let mut properties = self.properties.borrow_mut();
        let has_room = properties.len() < MOST_PROPERTIES;
        (marks.list).retain(|flaw| has_room && matches!(flaw.mark, Mark::Number(_)));
        let (watch, step) = self.watch_flaws(&marks);
        properties.extend((!marks.list.is_empty()).then(|| watch.clone()));
        (watch, step)
    }

    /// As [`MarkedReads::watch_numbers`], and returns other data than the manifest's with the same values.
    pub(crate) fn watch_map(&self, map: Map, marks: Flaws, external: Option<Map>) -> Map {
        if marks.list.is_empty() && marks.of_machine.is_empty() && external.is_none() {
            return map;
        }
        let of_machine = marks.of_machine.clone();
        let (watch, step) = self.watch_numbers(marks);
        watch.over(map, &step, of_machine, external)
    }

    /// The first step of the paths of the manifest's flaws.
    pub(super) fn steps(&self) -> Option<&Step> {
        self.data.get().map(|(.., step)| &**step)
    }

    /// The number of reads of the machine so far. Compare it before and after an evaluation.
    pub(crate) fn of_machine(&self) -> usize {
        self.inputs.counts.of_machine.load(Relaxed)
    }

    /// As [`MarkedReads::of_machine`], for the environment and the data made from it.
    pub(crate) fn of_environ(&self) -> usize {
        self.inputs.counts.of_environ.load(Relaxed)
    }

    /// Notes that code asks the machine.
    pub(super) fn note_machine(&self) {
        watch::count(&self.inputs.counts.of_machine);
    }

    /// Whether code has read any mark since the last call.
    pub(super) fn has_news(&self) -> bool {
        let count = self.inputs.counts.of_marks.load(Relaxed);
        self.taken.replace(count) != count
    }

    /// Passes a slip to `add` for each flaw or misleading input that was read since the last call.
    pub(super) fn take(&self, add: &dyn Fn(Slip)) {
        let visit = |at: usize, mark: &Mark, is_read: bool| match mark {
            Mark::Number(number) => self.numbers.note(number, is_read),
            Mark::Misleading(value) => {
                let counts = is_read || value.counts_in_whole;
                if let Some(error) = counts.then(|| value.read()).flatten() {
                    add(Slip {
                        ceiling: Severity::FailsResource,
                        ..Slip::new(error)
                    });
                }
            }
            Mark::Value(_)
            | Mark::Path
            | Mark::Missed(_)
            | Mark::Rule
            | Mark::Suspect(_)
            | Mark::Blank => {
                let Some(flaws) = self.flaws() else { return };
                let mut slip = flaws.list[at].slip.copy();
                // The value may or may not reach the result.
                if !is_read && matches!(mark, Mark::Suspect(_)) && slip.error.lint().is_none() {
                    (slip.error, slip.is_open) = (slip.error.named(Lint::DoubtfulMap), false);
                }
                add(slip);
            }
        };
        let inputs = self.inputs.facts.iter().chain(&self.inputs.environ);
        inputs.for_each(|input| input.watch.take(&visit));
        (self.data.get().iter()).for_each(|(_, watch, _)| watch.take(&visit));
        (self.properties.borrow().iter()).for_each(|watch| watch.take(&visit));
    }
}

impl Slips {
    /// Evaluates something whose reads do not count.
    pub(crate) fn without_suspects<T>(&self, evaluate: impl FnOnce() -> T) -> T {
        self.add_reads();
        let (before, reads) = (self.ignores_reads.replace(true), self.reads.of_machine());
        let (of_environ, result) = (self.reads.of_environ(), evaluate());
        self.reads
            .inputs
            .counts
            .of_environ
            .store(of_environ, Relaxed);
        self.add_reads();
        self.ignores_reads.set(before);
        self.reads.inputs.counts.of_machine.store(reads, Relaxed);
        result
    }
}

impl Env<'_> {
    /// Begins an evaluation, unless other code has called the code that follows.
    pub(super) fn begin_evaluation(&self) {
        let reads = &self.world.slips.reads;
        if self.caller.code.is_empty() {
            reads.start.set(reads.of_machine());
            reads.start_of_environ.set(reads.of_environ());
            reads.start_of_action.set(Some(reads.of_machine()));
            self.world.slips.missing_fact.take();
        }
        if self.has_numbers() && !self.is_level {
            self.drop_numbers(self.caller.code.is_empty());
        }
    }

    /// Remembers an expression that has read the machine. A result that is passed on with values of
    /// the machine in it counts as such a read.
    pub(super) fn end_expression(&self, code: &str, result: Option<&Value>) {
        let reads = &self.world.slips.reads;
        if self.passes_on && result.is_some_and(has_values_of_machine) {
            reads.note_machine();
        }
        // Nothing asks about the expressions in a template or in the content of a file.
        if self.caller.code.is_empty()
            && !self.caller.is_in_content
            && reads.of_machine() != reads.start.get()
        {
            reads.of_machine.borrow_mut().add(code);
            if reads.of_environ() != reads.start_of_environ.get() {
                reads.of_environ.borrow_mut().add(code);
            }
        }
    }

    /// Whether the current evaluation has read the machine so far.
    pub(crate) fn has_read_machine(&self) -> bool {
        let reads = &self.world.slips.reads;
        reads.of_machine() != reads.start.get() || self.is_entry_of_machine()
    }

    /// Whether the current action may have used a value of the machine. If not, a slip in it is one on
    /// all machines, so a check need not leave it open.
    pub(super) fn has_used_machine(&self) -> bool {
        let reads = &self.world.slips.reads;
        reads.start_of_action.get() != Some(reads.of_machine()) || self.is_entry_of_machine()
    }

    /// Ends an action of a template, whose `code` gives its value to `variables`.
    pub(super) fn end_reads_of_action(&self, variables: &[&str], code: &str) {
        let reads = &self.world.slips.reads;
        let (start, now) = (reads.start_of_action.get(), reads.of_machine());
        let is_kept = |start: &usize| *start == now || variables.is_empty();
        reads
            .start_of_action
            .set(start.filter(is_kept).map(|_| now));
        self.pass_numbers(variables, code);
    }

    fn is_entry_of_machine(&self) -> bool {
        self.entry.is_some_and(|entry| entry.is_of_machine)
    }

    /// Whether an expression in `text` has read the machine when it was evaluated.
    pub(crate) fn is_of_machine(&self, text: &str) -> bool {
        let known = self.world.slips.reads.of_machine.borrow();
        if known.is_empty() {
            return false;
        }
        let mut found = expressions(text).unwrap_or_default().into_iter();
        found.any(|found| self.is_entry_of_machine() || known.contains(&text[found.inner]))
    }

    /// As [`Env::is_of_machine`], for the environment alone.
    pub(crate) fn is_of_environ(&self, text: &str) -> bool {
        let known = self.world.slips.reads.of_environ.borrow();
        if known.is_empty() {
            return false;
        }
        let is_of_entry = self.entry.is_some_and(|entry| entry.is_of_environ);
        let mut found = expressions(text).unwrap_or_default().into_iter();
        found.any(|found| is_of_entry || known.contains(&text[found.inner]))
    }

    /// The mark for the value of a `text` that is of the machine.
    pub(crate) fn machine_mark(&self, text: &str) -> OfMachine {
        if self.is_of_environ(text) {
            return OfMachine::ENVIRON;
        }
        OfMachine::ALL
    }

    /// As [`Env::is_of_machine`], for all texts in a property.
    pub(crate) fn is_node_of_machine(&self, node: &Node) -> bool {
        let mut is_found = false;
        if !self.world.slips.reads.of_machine.borrow().is_empty() {
            node.each_scalar(&mut |it| is_found |= self.is_of_machine(it.text().unwrap_or("")));
        }
        is_found
    }

    /// Notes a slip about a value that the current evaluation has used.
    pub(super) fn value_slip(&self, error: Error) {
        self.add_value_slip(Slip::new(error));
    }

    /// As [`Env::value_slip`], for a slip with further fields.
    pub(super) fn add_value_slip(&self, mut slip: Slip) {
        if self.world.slips.allowed.hides(&slip.error) {
            return;
        }
        if self.has_read_machine() {
            slip.ceiling = Severity::FailsResource;
            let target = self.world.target.as_ref();
            slip.is_open |=
                self.has_used_machine() && target.is_some_and(|target| target.has_sample_facts);
        }
        // A level belongs to no resource.
        if self.is_level {
            slip.ceiling = Severity::Warning;
        }
        self.world.slips.add(slip);
    }
}

/// A watch over `marks`, and the first step of their paths.
fn new_watch(
    marks: &mut dyn Iterator<Item = (&[String], Mark)>,
    of_machine: &OfMachine,
    counts: &Arc<Counts>,
) -> (Arc<Watch>, Arc<Step>) {
    let (mut paths, mut all) = (Vec::new(), Vec::new());
    for (path, mut mark) in marks {
        // The innermost key says whether a number may lose its zero.
        if let (Mark::Number(number), [_, ..]) = (&mut mark, path) {
            number.path = path.into();
        }
        paths.extend((!matches!(mark, Mark::Blank)).then_some((all.len(), path)));
        all.push(mark);
    }
    let step = Step::first(&paths, of_machine);
    (Watch::new(all, counts), step)
}

/// The nesting limit of values bounds the recursion.
fn has_values_of_machine(value: &Value) -> bool {
    match value {
        Value::Map(map) => map.has_values_of_machine().unwrap_or_else(|| {
            let mut members = map.iter();
            members.any(|(_, member)| has_values_of_machine(member))
        }),
        Value::List(items) => items.iter().any(has_values_of_machine),
        _ => false,
    }
}

/// The maximum number of properties of one manifest whose changed numbers are watched.
const MOST_PROPERTIES: usize = 100;
