//! What a language can access: variables, functions, and the fuel that limits its work.

use alloc::vec::Vec;
use core::cell::Cell;

use crate::error::{Error, Lint, Result, Severity};
use crate::span::Location;
use crate::value::{Map, Text, Value};

/// The name of the variable that holds the current entry of `each`.
pub(crate) const ITEM: &str = "Item";
/// The name of the variable that holds the key or index of the current entry of `each`.
pub(crate) const KEY: &str = "Key";

/// The environment of an evaluation. It is the same for all three languages.
#[derive(Clone, Copy)]
pub struct Scope<'a> {
    /// The variables by name: `Facts`, `Data`, `Environ`. The [`crate::value::Shape`] of a variable
    /// says what a missing member of it means.
    pub variables: &'a [(&'a str, Value)],
    /// Functions that the caller provides: `lookup`, `file`, `template`, `jet`, …
    pub functions: &'a dyn Functions,
    /// The fuel that is left, shared with everything that this evaluation calls.
    pub fuel: &'a Fuel,
}

impl<'a> Scope<'a> {
    /// The variable with this name.
    #[must_use]
    pub(crate) fn variable(&self, name: &str) -> Option<&'a Value> {
        self.variables
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, value)| value)
    }
}

/// Functions that the caller of a language provides.
pub trait Functions {
    /// The names of the functions, and the number of arguments that each one takes.
    fn signatures(&self) -> &[Signature];

    /// Calls a function. The number of arguments has been checked.
    ///
    /// # Errors
    /// Whatever the function reports. The caller adds the position.
    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value>;

    /// The functions that are written as methods: `value.Name()`, in Go templates `value.Name`.
    /// [`Functions::call`] gets the value as the only argument.
    fn methods(&self) -> &[&'static str] {
        &[]
    }

    /// The first name that `accepts` takes among the functions that jet shares with expressions.
    /// [`Functions::call`] runs them, and also the operator `in`.
    fn find_shared(&self, _accepts: &mut dyn FnMut(&'static str) -> bool) -> Option<&'static str> {
        None
    }

    /// The TZif file of a time zone, for the date functions; `None` if the zone is unknown.
    fn zone(&self, _name: &str) -> Option<Vec<u8>> {
        None
    }

    /// The current time in seconds since 1970 and nanoseconds; `None` without a clock.
    fn now(&self) -> Option<(i64, u32)> {
        None
    }

    /// Called when a template prints an expression that has no value, such as `Data.nmae`.
    ///
    /// # Errors
    /// If the implementation treats this as an error. The caller adds the position.
    fn check_printed(&self, _expression: &str) -> Result<()> {
        Ok(())
    }

    /// Called when the code at `site` does something that may be a slip of its author.
    fn notice(&self, _notice: Notice<'_>, _site: Location) -> Result<()> {
        Ok(())
    }

    /// Called when a template has evaluated an action, with the variables that get its value or its
    /// members. One of them may be `.`. `code` has made that value.
    fn end_action(&self, _variables: &[&str], _code: &str) {}

    /// Where a language notes the values that it reads. `None` if no value is a secret.
    fn secret_reads(&self) -> Option<&crate::value::SecretReads> {
        None
    }

    /// Where an expression marks what it makes of secrets. `None` unless its result is passed on.
    fn secret_marks(&self) -> Option<&crate::value::SecretReads> {
        None
    }

    /// The variable whose paths are nil once a key or an item is missing, instead of an error.
    fn optional_variable(&self) -> Option<&'static str> {
        None
    }

    /// Called when a template uses a string as a condition.
    ///
    /// # Errors
    /// As [`Functions::check_printed`].
    fn check_condition(&self, _text: &[u8]) -> Result<()> {
        Ok(())
    }
}

/// Something that a language allows, but that may be a slip.
#[derive(Clone, Copy)]
pub enum Notice<'a> {
    /// A member of this map is missing or null.
    Absent(&'a Map, &'a str, Usage),
    /// This placeholder is printed for null.
    Placeholder(&'static str),
    /// A list with these items is printed in brackets.
    List(&'a [Value]),
    /// A map is printed as `map[a:b]`.
    Map,
    /// This number is printed.
    Number(&'a Value),
    /// An empty text is printed.
    Empty,
    /// A text is used as a condition.
    Condition(&'a [u8]),
    /// A text is compared with a value of another type.
    Comparison(&'a str, &'a Value),
    /// A short text is compared with the same text in another case.
    OtherCase(&'a str),
    /// A text is compared with other texts, and may equal none of them.
    Unequal(&'a str),
    /// A missing value is compared. The function says whether the given value in its place would
    /// change the answer.
    MissingOperand(&'a dyn Fn(&Value) -> bool),
    /// A value gives a result that its author has hardly meant, with the text and name of the slip.
    Value(&'static str, Lint),
    /// A key in brackets has given this text.
    Indexed(&'a str),
    /// A function needs this value, which is missing or null.
    Needed,
    /// A slip in the code itself, with its text and its name. The severity is the most that it may fail.
    Slip(&'static str, Lint, Severity),
}

/// What code does with a value that may be absent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Usage {
    /// The name is computed, or is in brackets and has a default. It is never taken for a slip.
    Deliberate,
    /// The code tests the value, or has a default for it.
    Optional,
    /// The code decides by null or empty text, as in a condition.
    Read,
    /// The code builds its result from null or empty text.
    Passed,
    /// A jet template prints nothing in its place.
    Printed,
}

impl<'a> Notice<'a> {
    /// The notice for `left == right`, if one is a text and the other a boolean, a number, or
    /// another text.
    pub(crate) fn of_comparison(left: &'a Value, right: &'a Value) -> Option<Self> {
        let ((Value::Text(text), other) | (other, Value::Text(text))) = (left, right) else {
            return None;
        };
        if let Value::Text(other) = other {
            if is_line_of(text, other) || is_line_of(other, text) {
                return Some(Self::Value(FINAL_BREAK, Lint::FinalLineBreak));
            }
            let is_near = text.len() <= 24 && text.eq_ignore_ascii_case(other);
            let notice = if is_near {
                Self::OtherCase
            } else {
                Self::Unequal
            };
            return (text != other).then(|| notice(text));
        }
        let is_typed = matches!(other, Value::Bool(_) | Value::Int(_) | Value::Float(_));
        is_typed.then_some(Self::Comparison(text, other))
    }

    /// The notice for `text endsWith end`, if a final NUL byte changes the answer.
    pub(crate) fn of_ending(text: &str, end: &str) -> Option<Self> {
        let is_changed = text.strip_suffix('\0')?.ends_with(end) && !text.ends_with(end);
        is_changed.then_some(Self::Value(FINAL_BREAK, Lint::FinalLineBreak))
    }

    /// The notice for `left < right` and the like, if both texts start with versions or numbers
    /// that have the opposite order.
    pub(crate) fn of_order(left: &str, right: &str) -> Option<Self> {
        let mut pairs = numbers(left).zip(numbers(right));
        let (one, other) = pairs.find(|(one, other)| one != other)?;
        (one.cmp(&other) != left.cmp(right)).then_some(Self::Value(TEXT_ORDER, Lint::TextOrder))
    }
}

/// Whether `content` is the short text `line`, as a file or the device tree has it.
fn is_line_of(line: &str, content: &str) -> bool {
    content.len() == line.len() + 1
        && (1..=SHORT).contains(&line.len())
        && content.strip_suffix(['\n', '\0']) == Some(line)
}

/// The numbers at the start of a short text such as `v6.1.0-rpi7`.
fn numbers(version: &str) -> impl Iterator<Item = u64> {
    let short = if version.len() <= SHORT { version } else { "" };
    let parts = short.trim_start_matches('v').split(['.', '-', '+']);
    parts.map_while(|part| part.parse().ok())
}

/// The maximum length of the texts whose comparison is examined.
const SHORT: usize = 64;
const FINAL_BREAK: &str = "these texts differ only in a final line break or NUL byte, which file() \
                           keeps: write trim(TEXT, \"\\n\\x00\")";
const TEXT_ORDER: &str = "texts are ordered letter by letter, so \"10\" comes before \"9\": compare \
                          each number of a version by itself, or ask dpkg --compare-versions";

/// The name of a function and the number of its arguments.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Signature {
    /// The name in the source text.
    pub name: &'static str,
    /// Minimum number of arguments.
    pub least: u8,
    /// Maximum number of arguments; `u8::MAX` means any number.
    pub most: u8,
    /// Whether all arguments must be text and the result is a bool. A language that checks types
    /// before it runs uses this.
    pub of_text: bool,
}

impl Signature {
    /// A function that takes any data.
    #[must_use]
    pub const fn any(name: &'static str, least: u8, most: u8) -> Self {
        Self {
            name,
            least,
            most,
            of_text: false,
        }
    }

    /// A function that takes texts and returns a bool.
    #[must_use]
    pub(crate) const fn of_text(name: &'static str, count: u8) -> Self {
        Self {
            name,
            least: count,
            most: count,
            of_text: true,
        }
    }
}

/// An empty set of functions. Every call fails.
#[derive(Debug, Clone, Copy)]
pub struct NoFunctions;

impl Functions for NoFunctions {
    fn signatures(&self) -> &[Signature] {
        &[]
    }

    fn call(&self, name: &str, _: &[Value], _: &Fuel) -> Result<Value> {
        Err(Error::invalid(alloc::format!(
            "function {name} is not available here"
        )))
    }
}

/// Limits the work and the memory of one evaluation, including all templates that it calls.
///
/// **Steps** limit the time. A step stands for about 30 ns of work: a node of the syntax tree, an
/// iteration of a loop, a few items of a list, or `Fuel::PACE` bytes of text. An evaluator
/// consumes steps **before** it does the work, in proportion to the data it may have to look at, so
/// that too much work is refused soon.
///
/// **Bytes** limit the memory, and are also consumed before memory is allocated. They count what an
/// evaluation holds at the same time, as far as that is cheap to know: what an iteration of a loop
/// allocated and did not keep is returned after the iteration (`Fuel::forget`). All other memory
/// counts until the evaluation ends.
#[derive(Debug)]
pub struct Fuel {
    steps: Cell<u64>,
    bytes: Cell<u64>,
    depth: Cell<u16>,
}

impl Fuel {
    /// Steps for one field, template or list of resources.
    pub(crate) const STEPS: u64 = 1_250_000;
    /// Bytes that one evaluation may hold at the same time.
    pub const BYTES: u64 = 12 << 20;
    /// Maximum depth of blocks and templates that call each other.
    pub const DEPTH: u16 = 32;
    /// Bytes of text that one step reads.
    pub(crate) const PACE: usize = 16;

    /// The memory overhead of a list or map: two allocations with their reference counts and sizes.
    pub(crate) const CONTAINER: usize = 112;

    /// The memory overhead of a string: one allocation with its reference counts.
    pub(crate) const TEXT: usize = 32;

    /// A full supply of fuel.
    #[must_use]
    pub fn new() -> Self {
        Self::with(Self::STEPS, Self::BYTES, Self::DEPTH)
    }

    /// A limited supply of fuel, for tests and for callers with stricter limits.
    #[must_use]
    pub fn with(steps: u64, bytes: u64, depth: u16) -> Self {
        Self {
            steps: Cell::new(steps),
            bytes: Cell::new(bytes),
            depth: Cell::new(depth),
        }
    }

    /// Consumes steps.
    ///
    /// # Errors
    /// [`crate::error::Kind::Limit`] if there are not enough left.
    #[inline]
    pub(crate) fn step(&self, steps: u64) -> Result<()> {
        match self.steps.get().checked_sub(steps) {
            Some(left) => {
                self.steps.set(left);
                Ok(())
            }
            None => Self::too_many(),
        }
    }

    /// Consumes the steps for reading existing data of this size.
    ///
    /// # Errors
    /// As [`Fuel::step`].
    pub(crate) fn scan(&self, bytes: usize) -> Result<()> {
        self.step(1 + (bytes / Self::PACE) as u64)
    }

    /// Consumes the steps for comparing a text with another one, such as the key of a map. Short
    /// texts are free, since every operator has a step of its own.
    ///
    /// # Errors
    /// As [`Fuel::step`].
    pub(crate) fn compare(&self, text: &str) -> Result<()> {
        const SHORT: usize = 64;
        if text.len() <= SHORT {
            return Ok(());
        }
        // Charge an eighth of a scan, since comparing bytes is faster.
        self.scan(text.len() / 8)
    }

    /// Consumes the fuel for new text of at most this size, which is also read once. For a moment
    /// the text exists twice, since it is copied from a growing buffer into shared text. There must
    /// be room for both.
    ///
    /// # Errors
    /// As [`Fuel::step`] and [`Fuel::allocate`].
    pub(crate) fn text(&self, bytes: usize) -> Result<()> {
        self.scan(bytes)?;
        self.copy(bytes)
    }

    /// As [`Fuel::text`], for text that is copied and not read, which is eight times as fast.
    ///
    /// # Errors
    /// As [`Fuel::text`].
    pub(crate) fn copy(&self, bytes: usize) -> Result<()> {
        self.scan(bytes / 8)?;
        self.allocate(bytes.saturating_add(Self::TEXT))?;
        self.check_memory(bytes)
    }

    /// Consumes the fuel for a buffer that grows from one capacity to another. Only the difference
    /// counts, but for a moment both buffers exist.
    ///
    /// # Errors
    /// As [`Fuel::allocate`].
    pub(crate) fn grow(&self, from: usize, to: usize) -> Result<()> {
        self.allocate(to.saturating_sub(from))?;
        self.check_memory(from)
    }

    /// Makes room for `more` bytes in `buffer`. Its capacity doubles, as far as the fuel allows.
    ///
    /// # Errors
    /// As [`Fuel::allocate`].
    pub(crate) fn reserve(&self, buffer: &mut Vec<u8>, more: usize) -> Result<()> {
        let (capacity, needed) = (buffer.capacity(), buffer.len().saturating_add(more));
        if needed > capacity {
            let left = usize::try_from(self.bytes.get()).unwrap_or(usize::MAX);
            let wider = capacity.saturating_mul(2).min(left).max(needed);
            self.grow(capacity, wider)?;
            buffer.reserve_exact(wider - buffer.len());
        }
        Ok(())
    }

    /// Refunds bytes that were reserved and never used.
    pub(crate) fn refund(&self, bytes: usize) {
        self.bytes.set(self.bytes.get() + bytes as u64);
    }

    /// Checks that this many bytes are left without consuming them. Used for short-lived
    /// allocations.
    ///
    /// # Errors
    /// As [`Fuel::allocate`].
    pub(crate) fn check_memory(&self, bytes: usize) -> Result<()> {
        if self.bytes.get() < bytes as u64 {
            Self::too_much()
        } else {
            Ok(())
        }
    }

    /// Consumes bytes.
    ///
    /// # Errors
    /// [`crate::error::Kind::Limit`] if there are not enough left.
    #[inline]
    pub(crate) fn allocate(&self, bytes: usize) -> Result<()> {
        match self.bytes.get().checked_sub(bytes as u64) {
            Some(left) => {
                self.bytes.set(left);
                Ok(())
            }
            None => Self::too_much(),
        }
    }

    /// Charges the memory for a list of `items` elements.
    ///
    /// # Errors
    /// As [`Fuel::allocate`].
    pub(crate) fn list(&self, items: usize) -> Result<()> {
        self.allocate(Self::CONTAINER.saturating_add(items.saturating_mul(size_of::<Value>())))
    }

    /// Charges the memory for a map of `entries` entries, excluding the text of its keys.
    ///
    /// # Errors
    /// As [`Fuel::allocate`].
    pub(crate) fn map(&self, entries: usize) -> Result<()> {
        self.allocate(
            Self::CONTAINER.saturating_add(entries.saturating_mul(size_of::<(Text, Value)>())),
        )
    }

    /// The bytes that are left now, for [`Fuel::forget`].
    #[must_use]
    pub(crate) fn mark(&self) -> u64 {
        self.bytes.get()
    }

    /// Refunds the bytes allocated since `mark`, except for `held` bytes that are still in use.
    pub(crate) fn forget(&self, mark: u64, held: u64) {
        self.bytes
            .set(self.bytes.get().max(mark.saturating_sub(held)));
    }

    #[cold]
    fn too_many() -> Result<()> {
        Err(Error::limit(alloc::format!(
            "evaluation takes more than {} steps",
            Self::STEPS
        )))
    }

    #[cold]
    fn too_much() -> Result<()> {
        Err(Error::limit(alloc::format!(
            "evaluation produces more than {} MiB of data, counting the template and each copy of a \
             text: copy a large file with `source`",
            Self::BYTES >> 20
        )))
    }

    /// Enters a nested template or block, until the returned guard is dropped.
    ///
    /// # Errors
    /// [`crate::error::Kind::Limit`] if they are nested too deeply.
    pub fn enter(&self) -> Result<Level<'_>> {
        match self.depth.get().checked_sub(1) {
            Some(left) => {
                self.depth.set(left);
                Ok(Level(self))
            }
            None => Err(Error::limit("templates call each other too deeply")),
        }
    }

    /// The steps that are left. Tests count work with this instead of measuring time.
    #[cfg(test)]
    pub(crate) fn steps_left(&self) -> u64 {
        self.steps.get()
    }
}

impl Default for Fuel {
    fn default() -> Self {
        Self::new()
    }
}

/// One level of nested templates and blocks, which ends when this is dropped.
#[derive(Debug)]
pub struct Level<'a>(&'a Fuel);

impl Drop for Level<'_> {
    fn drop(&mut self) {
        self.0.depth.set(self.0.depth.get() + 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_needs_room_for_its_copy_but_counts_once() {
        let fuel = Fuel::with(1000, 200, 1);
        fuel.text(48).unwrap();
        assert_eq!((fuel.mark(), fuel.steps_left()), (120, 1000 - 5));
        assert!(fuel.text(45).is_err());
    }

    #[test]
    fn forgetting_never_returns_more_than_was_used() {
        let fuel = Fuel::with(1000, 100, 1);
        let mark = fuel.mark();
        fuel.allocate(70).unwrap();
        fuel.forget(mark, 10);
        assert_eq!(fuel.mark(), 90);
        fuel.forget(mark, 50);
        assert_eq!(fuel.mark(), 90);
    }
}
