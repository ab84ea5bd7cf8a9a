//! The slips in values of data. Each counts only for the resources that read its value.
//!
//! A [`Flaw`] has the path and the value that its source has given. So it needs no record of the
//! merges: where a later source has put another value, it no longer matches. `hiera` finds flaws,
//! [`Env::trace`] follows them into built values and roles, and `watch` notices the reads.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Env, OfMachine, Slip, whole_expression};
use crate::error::{Error, Lint, Severity};
use crate::names::{self, Fuel};
use crate::text::scan::is_word;
use crate::value::{ChangedNumber, ITEM, Map, Misleading, Value};

/// A slip in one value.
#[derive(Debug)]
pub(crate) struct Flaw {
    /// The keys that lead to the value, with [`ITEM`] for any item of a list.
    pub(crate) path: Vec<String>,
    pub(crate) mark: Mark,
    pub(crate) slip: Slip,
}

/// What shows that the data still has a flaw.
#[derive(Clone, Debug)]
pub(crate) enum Mark {
    /// The path has this value.
    Value(Value),
    /// The path has any value or none, as after a mistake in its key.
    Path,
    /// The path lacks this value, which a misspelt key or a missed override was meant to give it.
    Missed(Value),
    /// The path has any value from any source, as after a mistake in its rule.
    Rule,
    /// The path has this value or none, which `manifest::suspects` has found to be doubtful.
    Suspect(Option<Value>),
    /// A key has no value. This becomes a flaw if the key replaces a map.
    Blank,
    /// The path has this number, which does harm only if it is printed: see `numbers`.
    Number(ChangedNumber),
    /// The path leads to this fact or variable.
    Misleading(Arc<Misleading>),
}

/// A value of `shared_data` that its author has probably not meant. `manifest::suspects` finds it,
/// and makes it a flaw of each manifest that has the value.
#[derive(Debug)]
pub(crate) struct Suspect {
    pub(crate) path: Vec<String>,
    /// The value that the shared data has, with the external data merged over it.
    pub(crate) used: Option<Value>,
    pub(crate) meant: Option<Value>,
    /// The slip, if a resource reads the value.
    pub(crate) error: Error,
}

/// The flaws of some data, and its values that depend on the machine.
#[derive(Debug, Default)]
pub struct Flaws {
    pub(crate) list: Vec<Flaw>,
    pub(crate) of_machine: OfMachine,
}

impl Flaw {
    pub(crate) fn at(&self, path: Vec<String>) -> Self {
        Self {
            path,
            mark: self.mark.clone(),
            slip: self.slip.copy(),
        }
    }

    /// The top-level key.
    pub(crate) fn key(&self) -> &str {
        self.path.first().map_or("", String::as_str)
    }

    /// The innermost key.
    pub(crate) fn name(&self) -> &str {
        let key = self.path.iter().rfind(|step| *step != ITEM);
        key.map_or("", String::as_str)
    }

    /// Whether `data` has this flaw.
    pub(crate) fn is_in(&self, data: &Map) -> bool {
        let rest = self.path.get(1..).unwrap_or_default();
        self.mark.is_below(data.get(self.key()), rest)
    }

    /// Whether a later source sets the value, and the mark would not show that.
    fn is_replaced_by(&self, over: &Map) -> bool {
        let mut map = over;
        for (depth, key) in self.path.iter().enumerate() {
            let is_last = depth + 1 == self.path.len();
            match (map.get(key), &self.mark) {
                (None, _) | (_, Mark::Rule) => break,
                (Some(Value::Map(inner)), _) => map = inner,
                (Some(_), Mark::Path | Mark::Missed(_)) => return true,
                (Some(_), Mark::Blank) => return is_last,
                (value, mark) => return is_last && mark.matches(value),
            }
        }
        false
    }
}

impl Mark {
    /// Whether the value at the end of the path has the flaw.
    pub(super) fn matches(&self, value: Option<&Value>) -> bool {
        match self {
            Self::Value(own) | Self::Number(ChangedNumber { value: own, .. }) => value == Some(own),
            Self::Suspect(own) => value == own.as_ref(),
            Self::Missed(meant) => value != Some(meant),
            Self::Path | Self::Rule | Self::Misleading(_) => true,
            Self::Blank => false,
        }
    }

    /// The length of the path bounds the recursion.
    fn is_below(&self, value: Option<&Value>, path: &[String]) -> bool {
        match (value, path) {
            (_, []) => self.matches(value),
            (Some(Value::Map(map)), [key, rest @ ..]) => self.is_below(map.get(key), rest),
            (Some(Value::List(items)), [step, rest @ ..]) if step == ITEM => {
                items.iter().any(|item| self.is_below(Some(item), rest))
            }
            _ => self.matches(None),
        }
    }
}

impl Flaws {
    /// Adds a flaw. Beyond a limit, only those count that can fail a resource.
    pub(crate) fn add(&mut self, path: Vec<String>, mark: Mark, slip: Slip) {
        let is_harmful = slip.error.is_fatal() && !matches!(mark, Mark::Blank);
        if self.list.len() < if is_harmful { 2 * MOST } else { MOST } {
            self.list.push(Flaw { path, mark, slip });
        }
    }

    /// Adds a slip for all of a value. Maps and lists may be merged with others later, so their
    /// members are marked. The nesting limit of values bounds the recursion.
    pub(crate) fn add_value(&mut self, path: Vec<String>, value: &Value, slip: &Slip) {
        let below = |step: &str| [&path[..], &[step.into()]].concat();
        match value {
            Value::Map(map) if !map.is_empty() => {
                for (key, member) in map.iter().take(MOST) {
                    self.add_value(below(key), member, slip);
                }
            }
            Value::List(items) if !items.is_empty() => {
                self.add(below(ITEM), Mark::Value(items[0].clone()), slip.copy());
            }
            _ => self.add(path, Mark::Value(value.clone()), slip.copy()),
        }
    }

    pub(crate) fn extend<'f>(&mut self, flaws: impl IntoIterator<Item = &'f Flaw>) {
        for flaw in flaws {
            self.add(flaw.path.clone(), flaw.mark.clone(), flaw.slip.copy());
        }
    }

    /// Makes the values of these top-level `keys` the machine's, so that a slip in them fails only
    /// the resources that read it.
    pub(crate) fn assign_to_machine(&mut self, keys: &Map) {
        for (key, _) in keys.iter() {
            self.of_machine.add_path(&[key], OfMachine::ALL);
        }
        for Flaw { mark, slip, .. } in &mut self.list {
            slip.ceiling = slip.ceiling.min(Severity::FailsResource);
            if let Mark::Number(number) = mark {
                number.ceiling = Severity::FailsResource;
            }
        }
    }

    /// Follows the merge of `over` with its `flaws` into `base`, which has these flaws.
    pub(crate) fn merge(&mut self, base: &Map, over: &Map, flaws: &Self) {
        self.list.retain(|flaw| !flaw.is_replaced_by(over));
        for Flaw { path, mark, slip } in &flaws.list {
            let lost = || {
                path.iter()
                    .try_fold(base, |map, key| map.get(key)?.as_map())
            };
            let mark = match mark {
                Mark::Blank if lost().is_some_and(|map| !map.is_empty()) => {
                    Mark::Value(Value::Null)
                }
                other => other.clone(),
            };
            self.add(path.clone(), mark, slip.copy());
        }
        self.of_machine.merge(&flaws.of_machine);
    }

    /// The slips of the flaws that pass `test`, as warnings, and one for each place.
    pub(crate) fn warnings(&self, test: &dyn Fn(&Flaw) -> bool) -> Vec<Slip> {
        let mut slips = Vec::<Slip>::new();
        // A missed value and a wrong rule have had a warning when they were found.
        for flaw in self
            .list
            .iter()
            .filter(|flaw| !matches!(flaw.mark, Mark::Blank | Mark::Missed(_) | Mark::Rule))
        {
            let is_known = slips.last().is_some_and(|last| last.is_at(&flaw.slip));
            if slips.len() < MOST_WARNINGS && !is_known && test(flaw) {
                let mut slip = flaw.slip.copy();
                slip.ceiling = Severity::Warning;
                slip.error.limit_severity(Severity::Warning);
                slips.push(slip);
            }
        }
        slips
    }

    /// Whether a template names the key of any flaw, or may read it without its name. This only
    /// saves [`Env::trace`], and errs towards yes.
    pub(crate) fn may_be_read_by(&self, template: &str) -> bool {
        self.list.iter().any(|flaw| may_read(template, flaw))
    }
}

impl Env<'_> {
    /// Notes that `lookup` gives empty text in data, and renames the slips of its missing name,
    /// which follow the `earlier` ones.
    pub(super) fn empty_lookup(&self, path: &str, earlier: usize) {
        let slips = &self.world.slips;
        if slips.len() == earlier {
            let text = format!("{path} does not exist, so lookup gives empty text: give a default");
            self.slip(Error::invalid(text).with_severity(Severity::Warning));
        }
        slips.amend(earlier, &|slip| {
            if matches!(slip.error.lint(), Some(Lint::MissingName))
                || slip.error.severity() <= Severity::Warning
            {
                slip.error = slip.error.copy().named(Lint::EmptyLookup);
            }
        });
    }

    /// Evaluates the template of the value at `path` again, and adds to `found` the marks that the
    /// result inherits from those that it reads. Returns the result with the other slips.
    pub(crate) fn trace(
        &self,
        template: &str,
        path: &[String],
        found: &mut Flaws,
    ) -> Option<(Value, Vec<Slip>)> {
        let reads = &self.world.slips.reads;
        reads.steps().inspect(|steps| steps.forget());
        let evaluated = self.observe(|| self.data_value(template, &Fuel::new()));
        let (value, mut slips) = (evaluated.result.ok()?, evaluated.slips);
        let is_all = whole_expression(template) == Some("Data");
        let known = reads.flaws().into_iter().flat_map(|flaws| &flaws.list);
        let reached = |flaw: &Flaw| reads.steps().map_or(0, |steps| steps.reached(&flaw.path));
        let known: Vec<_> = known.map(|flaw| (flaw, reached(flaw))).collect();
        self.inherit_numbers(&value, template, path, found);
        self.world.slips.without_suspects(|| {
            for (flaw, reached) in known {
                let is_number = matches!(flaw.mark, Mark::Number(_));
                // The result may be any map or list on the way to the flaw.
                for depth in usize::from(!is_all && reached == 0)..=reached {
                    let rest = &flaw.path[depth..];
                    let is_evident = !flaw.mark.matches(None);
                    if (depth > 0 || is_all || is_evident)
                        && !(is_number && rest.is_empty())
                        && flaw.mark.is_below(Some(&value), rest)
                    {
                        found.extend([&flaw.at([path, rest].concat())]);
                        slips.retain(|slip| !slip.is_at(&flaw.slip));
                    }
                }
            }
        });
        if evaluated.is_of_machine {
            for slip in &mut slips {
                slip.ceiling = slip.ceiling.min(Severity::FailsResource);
            }
        }
        Some((value, slips))
    }

    /// Adds to `found` the changed numbers that the latest evaluation has passed on in `value`: as
    /// the value itself, or as its items. A calculation gives another number, which has no mark.
    pub(crate) fn inherit_numbers(
        &self,
        value: &Value,
        template: &str,
        path: &[String],
        found: &mut Flaws,
    ) {
        if !self.has_numbers() {
            return;
        }
        let code = whole_expression(template).unwrap_or("");
        let items = value.as_list().unwrap_or(core::slice::from_ref(value));
        let below = value.as_list().map(|_| String::from(ITEM));
        let path = [path, below.as_slice()].concat();
        let is_number = |item: &&Value| matches!(item, Value::Int(_) | Value::Float(_));
        for item in items.iter().filter(is_number).take(MOST) {
            if let Some(number) = self.changed_number(item, code) {
                let mut slip = number.slip("");
                // The number has its warning where it is written.
                slip.error.set_severity(Severity::Silent);
                found.add(path.clone(), Mark::Number(number), slip);
            }
        }
    }
}

fn may_read(template: &str, flaw: &Flaw) -> bool {
    template.contains(flaw.key())
        || template.contains(names::ITEM)
        || template
            .split("Data")
            .skip(1)
            .any(|rest| !rest.starts_with('.'))
}

/// The names in some code.
pub(super) fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|letter| !is_word(letter))
}

/// The maximum number of harmless flaws in the data of one manifest.
const MOST: usize = 500;

const MOST_WARNINGS: usize = 100;
