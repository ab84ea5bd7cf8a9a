//! Counts the reads of secrets, in every language.
//!
//! Merges, roles and `each` share a text instead of copying it. So a secret is known by its address
//! wherever it is passed, and another text with the same letters is not a secret.
//!
//! A language notes each scalar that code gets, and all members of a collection that code uses as a
//! whole. It takes a read back if the value is only tested or given a name. A result that outlives
//! its evaluation, such as a built value, gets marks of its own: see `expr::eval::secrets`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::{Map, Text, Value, show};
use crate::text::secret::SHORTEST;

mod made;

pub(crate) use made::Made;

/// The secret values of a run, and how often code has read one.
#[derive(Default)]
pub struct SecretReads {
    /// The texts by their addresses. Holding them keeps the addresses from being used again.
    texts: RefCell<BTreeMap<usize, (Text, Origin)>>,
    /// The bytes that `texts` may gain before it drops the built texts that nothing else holds.
    room: Cell<usize>,
    /// The values without an address, such as numbers, as they are printed. Short numbers are left
    /// out, since other data has them too.
    printed: RefCell<BTreeMap<Text, Origin>>,
    /// The files behind [`Origin::File`].
    files: RefCell<BTreeSet<Text>>,
    count: Cell<Count>,
    /// The test of [`SecretReads::search`], until a value passes it.
    wanted: RefCell<Option<Test>>,
    /// The texts of [`SecretReads::collect`], while it runs.
    made: RefCell<Option<Made>>,
}

/// The number of reads so far. Compare it before and after an evaluation.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Count {
    /// For each [`Origin`].
    marked: [usize; 3],
    /// The reads of texts that output must not show, with or without a mark: see `made`.
    inputs: usize,
}

/// Why a value is marked, from the weakest reason to the strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Origin {
    /// It is made of a file that not everybody can read. That alone does not make it a secret.
    File,
    /// It is made of a secret.
    Built,
    /// It comes from `secrets`, an encrypted file or `kvGet`.
    Given,
}

type Test = Rc<dyn Fn(&Value) -> bool>;

impl Count {
    /// The number of reads of marked values since `start`.
    pub(crate) fn since(self, start: Self) -> usize {
        let pairs = self.marked.iter().zip(start.marked);
        pairs.fold(0, |sum, (now, then)| {
            sum.wrapping_add(now.wrapping_sub(then))
        })
    }

    fn has(self, origin: Origin, start: Self) -> bool {
        self.marked[origin as usize] != start.marked[origin as usize]
    }
}

impl SecretReads {
    /// Makes secrets of all texts and numbers in a value.
    pub(crate) fn add(&self, value: &Value) {
        visit(value, &mut |_| {}, &mut |scalar| {
            self.insert(scalar, Origin::Given);
        });
    }

    /// Whether a language need not note anything.
    pub(crate) fn is_idle(&self) -> bool {
        self.texts.borrow().is_empty()
            && self.printed.borrow().is_empty()
            && self.wanted.borrow().is_none()
            && self.made.borrow().as_ref().is_none_or(Made::is_idle)
    }

    pub(crate) fn count(&self) -> Count {
        self.count.get()
    }

    /// Whether code has read a secret since `start`.
    pub(crate) fn has_secret(&self, start: Count) -> bool {
        self.count().has(Origin::Built, start) || self.count().has(Origin::Given, start)
    }

    /// Whether all reads since `start` were of secrets as they were given.
    pub(crate) fn has_only_given(&self, start: Count) -> bool {
        !self.count().has(Origin::Built, start) && !self.count().has(Origin::File, start)
    }

    /// The files that the values read since `start` may be made of. A mark names no file, so these
    /// are all that [`SecretReads::note_file`] has got.
    pub(crate) fn files(&self, start: Count) -> Vec<Text> {
        let is_read = self.count().has(Origin::File, start);
        let files = self.files.borrow();
        files.iter().take_while(|_| is_read).cloned().collect()
    }

    /// The given secrets that occur in a text, without blanks at their ends. Short ones are left
    /// out, since other texts have them too.
    pub(crate) fn given_in(&self, text: &str) -> Vec<Text> {
        let texts = self.texts.borrow();
        let given = texts
            .values()
            .filter(|(_, origin)| *origin == Origin::Given);
        let given = given.map(|(secret, _)| secret.trim());
        let found = given.filter(|secret| secret.len() >= SHORTEST && text.contains(secret));
        found.map(Text::from).collect()
    }

    /// Runs an evaluation, and also returns whether it has read a scalar that `is_wanted`.
    pub(crate) fn search<T>(&self, is_wanted: Test, evaluate: impl FnOnce() -> T) -> (T, bool) {
        let outer = self.wanted.replace(Some(is_wanted));
        let result = evaluate();
        let is_found = self.wanted.take().is_none();
        // Nested searches look for the same values.
        self.wanted.replace(outer.filter(|_| !is_found));
        (result, is_found)
    }

    // Reads

    /// Notes that code has got a value. The members of a list or map are not read yet.
    pub(crate) fn note(&self, value: &Value) {
        self.wanted.borrow_mut().take_if(|test| test(value));
        match value {
            Value::Text(text) => self.note_text(text.as_bytes()),
            _ => self.count_one(self.origin(value)),
        }
    }

    /// Notes a text that is borrowed from a value.
    pub(crate) fn note_text(&self, text: &[u8]) {
        self.count_text(text, self.origin_of_text(text));
    }

    /// Notes a text that a language may have copied.
    pub(crate) fn note_copy(&self, copy: &[u8]) {
        self.count_text(copy, self.origin_of_copy(copy));
    }

    /// Notes a text that was written as a template and evaluated again, which loses its address.
    pub(crate) fn note_equal(&self, text: &str) {
        let texts = self.texts.borrow();
        let equal = texts.values().filter(|(known, _)| **known == *text);
        self.count_one(equal.map(|(_, origin)| *origin).max());
    }

    /// Notes a value without an address, which is printed as `text`.
    pub(crate) fn note_printed(&self, text: &str) {
        self.count_one(self.printed.borrow().get(text).copied());
    }

    /// Notes that code uses a value with all its members.
    pub(crate) fn note_all(&self, value: &Value) {
        let mut note_key = |key: &Text| self.note_text(key.as_bytes());
        visit(value, &mut note_key, &mut |scalar| self.note(scalar));
    }

    /// Notes the read of a file that not everybody can read, for a result that is passed on.
    pub(crate) fn note_file(&self, path: &str) {
        self.files.borrow_mut().insert(path.into());
        self.count_one(Some(Origin::File));
    }

    /// Notes a call of a function, whose scalar arguments have been noted.
    pub(crate) fn note_call(&self, name: &str, arguments: &[Value], result: &Value) {
        let is_test_of_key = name == "in" && matches!(arguments, [_, Value::Map(_)]);
        if name == "dict" {
            // It makes new texts only of its keys.
            (arguments.iter().step_by(2)).for_each(|key| self.note_all(key));
        } else if !is_test_of_key && Self::reads_members(name, Some(result)) {
            arguments.iter().for_each(|value| self.note_all(value));
        }
        self.note(result);
    }

    /// Whether a function has used the members of its arguments, and not only moved or counted them.
    /// A new text, as from `toJSON` or `join`, shows that.
    pub(crate) fn reads_members(name: &str, result: Option<&Value>) -> bool {
        result.is_some_and(has_new_text) || COMPARING_OR_ADDING.contains(&name)
    }

    /// Notes `==` or `!=`, whose sides were evaluated since `start`.
    pub(crate) fn note_comparison(&self, start: Count, left: &Value, right: &Value) {
        match (is_blank(left), is_blank(right)) {
            (true, _) => self.excuse(start, right),
            (_, true) => self.excuse(start, left),
            _ => [left, right]
                .into_iter()
                .for_each(|side| self.note_all(side)),
        }
    }

    /// Takes back the read of a value that is only tested, or given a name. If code has read anything
    /// else since `start`, that may have chosen the value, and all reads stay.
    pub(crate) fn excuse(&self, start: Count, value: &Value) {
        let text = value.as_text().unwrap_or_default();
        self.excuse_if(start, text.as_bytes(), || self.origin(value).is_some());
    }

    /// As [`SecretReads::excuse`], for a text that a language may have copied.
    pub(crate) fn excuse_copy(&self, start: Count, copy: &[u8]) {
        self.excuse_if(start, copy, || self.origin_of_copy(copy).is_some());
    }

    fn excuse_if(&self, start: Count, text: &[u8], is_marked: impl FnOnce() -> bool) {
        let is_only_read = match self.count().since(start) {
            0 => self.count().inputs.wrapping_sub(start.inputs) == 1 && self.is_followed(text),
            1 => is_marked(),
            _ => false,
        };
        if is_only_read {
            self.count.set(start);
        }
    }

    fn count_text(&self, text: &[u8], origin: Option<Origin>) {
        self.count_one(origin);
        self.note_input(text, origin);
    }

    fn count_one(&self, origin: Option<Origin>) {
        let Some(origin) = origin else { return };
        let mut count = self.count();
        count.marked[origin as usize] = count.marked[origin as usize].wrapping_add(1);
        self.count.set(count);
    }

    fn origin(&self, value: &Value) -> Option<Origin> {
        match value {
            Value::Text(text) => self.origin_of_text(text.as_bytes()),
            Value::Int(_) | Value::Float(_) if !self.printed.borrow().is_empty() => {
                self.printed.borrow().get(&show::text(value)).copied()
            }
            _ => None,
        }
    }

    fn origin_of_text(&self, text: &[u8]) -> Option<Origin> {
        Some(self.texts.borrow().get(&text.as_ptr().addr())?.1)
    }

    /// A copy of a built text is not known, since such a text may be a plain word, such as a key.
    fn origin_of_copy(&self, copy: &[u8]) -> Option<Origin> {
        let is_copied =
            |(text, origin): &(Text, Origin)| *origin == Origin::Given && text.as_bytes() == copy;
        let has_copy = || self.texts.borrow().values().any(is_copied);
        self.origin_of_text(copy)
            .or_else(|| has_copy().then_some(Origin::Given))
    }

    // Marks

    /// A value whose texts and numbers are marked as made of what was read since `start`, and its
    /// keys too if `with_keys`. Texts are copied, since other data may share them.
    pub(crate) fn marked(&self, value: &Value, start: Count, with_keys: bool) -> Value {
        let Some(origin) = self.origin_since(start) else {
            return value.clone();
        };
        match value {
            Value::Text(text) => Value::Text(self.marked_text(text, origin)),
            Value::List(items) => {
                let items = items.iter().map(|item| self.marked(item, start, with_keys));
                Value::list(items.collect())
            }
            Value::Map(map) => {
                let entries = map.iter().map(|(key, member)| {
                    let key = if with_keys {
                        self.marked_text(key, origin)
                    } else {
                        key.clone()
                    };
                    (key, self.marked(member, start, with_keys))
                });
                Value::Map(entries.collect::<Map>().shaped(map.shape()))
            }
            scalar => {
                if self.origin(scalar) < Some(origin) && self.insert(scalar, origin) {
                    self.count_one(Some(origin));
                }
                scalar.clone()
            }
        }
    }

    /// Marks a value without an address, which is printed as `text`.
    pub(crate) fn mark_printed(&self, text: Text, start: Count) {
        if let Some(origin) = self.origin_since(start) {
            self.insert_printed(text, origin);
        }
    }

    fn origin_since(&self, start: Count) -> Option<Origin> {
        if self.has_secret(start) {
            return Some(Origin::Built);
        }
        (self.count().has(Origin::File, start)).then_some(Origin::File)
    }

    /// A new mark counts as a read. Otherwise a test of the result would take back the read that
    /// it was made of.
    fn marked_text(&self, text: &Text, origin: Origin) -> Text {
        if text.is_empty() || self.origin_of_text(text.as_bytes()) >= Some(origin) {
            return text.clone();
        }
        let copy = Text::from(&**text);
        self.make_room(copy.len());
        self.insert(&Value::Text(copy.clone()), origin);
        self.count_one(Some(origin));
        copy
    }

    /// Drops the intermediate results of evaluations, so that a loop cannot fill the memory.
    fn make_room(&self, bytes: usize) {
        let room = self.room.get().checked_sub(bytes + ENTRY);
        self.room.set(room.unwrap_or_else(|| {
            let mut texts = self.texts.borrow_mut();
            texts.retain(|_, (text, origin)| *origin == Origin::Given || !is_new(text));
            texts.values().map(|(text, _)| text.len() + ENTRY).sum()
        }));
    }

    /// Returns whether the value can have a mark.
    fn insert(&self, scalar: &Value, origin: Origin) -> bool {
        match scalar {
            Value::Text(text) if !text.is_empty() => {
                let mut texts = self.texts.borrow_mut();
                texts.insert(text.as_ptr().addr(), (text.clone(), origin));
            }
            Value::Int(_) | Value::Float(_) if show::text(scalar).len() >= SHORTEST => {
                self.insert_printed(show::text(scalar), origin);
            }
            _ => return false,
        }
        true
    }

    fn insert_printed(&self, text: Text, origin: Origin) {
        let mut printed = self.printed.borrow_mut();
        let known = printed.entry(text).or_insert(origin);
        *known = origin.max(*known);
    }
}

impl core::fmt::Debug for SecretReads {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("SecretReads")
    }
}

/// Whether a value is null or empty. A comparison with it does not count as a read.
fn is_blank(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Text(text) => text.is_empty(),
        Value::List(items) => items.is_empty(),
        Value::Map(map) => map.outline().is_empty(),
        Value::Bool(_) | Value::Int(_) | Value::Float(_) => false,
    }
}

/// Whether neither the data nor the code holds a text.
fn is_new(text: &Text) -> bool {
    Arc::strong_count(text) == 1
}

/// Whether a result has a new text that is not empty. Its nesting limit bounds the recursion.
fn has_new_text(result: &Value) -> bool {
    match result {
        Value::Text(text) => is_new(text) && !text.is_empty(),
        Value::List(items) => !items.is_shared() && items.iter().any(has_new_text),
        Value::Map(map) => {
            let mut entries = map.outline().iter();
            Arc::strong_count(&map.0) == 1
                && entries.any(|(key, member)| is_new(key) || has_new_text(member))
        }
        Value::Null | Value::Bool(_) | Value::Int(_) | Value::Float(_) => false,
    }
}

/// Visits the keys and the scalars of a value. Its nesting limit bounds the recursion.
fn visit(value: &Value, each_key: &mut dyn FnMut(&Text), each: &mut dyn FnMut(&Value)) {
    match value {
        // An outline gathers no facts.
        Value::Map(map) => map.outline().iter().for_each(|(key, member)| {
            each_key(key);
            visit(member, each_key, each);
        }),
        Value::List(items) => items.iter().for_each(|item| visit(item, each_key, each)),
        scalar => each(scalar),
    }
}

/// The functions of all languages that use the members of a collection, but make no text of them.
#[rustfmt::skip]
const COMPARING_OR_ADDING: [&str; 10] = [
    "deepEqual", "has", "in", "max", "mean", "median", "min", "sort", "sortAlpha", "without",
];

/// About the bytes that a marked text needs besides its letters.
const ENTRY: usize = 64;
