//! Counts the reads of the values of `secrets` and `kvGet`, in every language.
//!
//! Merges, roles and `each` share a text instead of copying it. So a secret is known by its address
//! wherever it is passed, and another text with the same letters is not a secret.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::{Text, Value};
use crate::text::secret::SHORTEST;

/// The secret values of a run, and how often code has read one.
#[derive(Default)]
pub struct SecretReads {
    /// The texts by their addresses. Holding them keeps the addresses from being used again.
    texts: RefCell<BTreeMap<usize, Text>>,
    /// A number has no address. Short numbers are left out, since other data has them too.
    numbers: RefCell<Vec<Value>>,
    count: Cell<usize>,
}

impl SecretReads {
    /// Makes secrets of all texts and numbers in a value.
    pub(crate) fn add(&self, value: &Value) {
        visit(value, &mut |scalar| match scalar {
            Value::Text(text) if !text.is_empty() => {
                let mut texts = self.texts.borrow_mut();
                texts.insert(text.as_ptr().addr(), text.clone());
            }
            Value::Int(_) | Value::Float(_) if super::show::text(scalar).len() >= SHORTEST => {
                self.numbers.borrow_mut().push(scalar.clone());
            }
            _ => {}
        });
    }

    /// Makes secrets of the texts that an evaluation has built, after it has read a secret.
    pub(crate) fn add_built(&self, result: &Value) {
        let items = result.as_list().unwrap_or(core::slice::from_ref(result));
        for text in items.iter().filter(|item| is_new_text(item)) {
            self.add(text);
        }
        self.add_copies(result);
    }

    /// Makes secrets of the copies of secrets in a new value, such as a map that was parsed.
    fn add_copies(&self, result: &Value) {
        visit(result, &mut |member| {
            if is_new_text(member) && self.has_copy(member.as_text().unwrap_or_default().as_bytes())
            {
                self.add(member);
            }
        });
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.texts.borrow().is_empty() && self.numbers.borrow().is_empty()
    }

    /// The number of reads so far. Compare it before and after an evaluation.
    pub(crate) fn count(&self) -> usize {
        self.count.get()
    }

    /// Notes that code has got a value. The members of a list or map are not read yet.
    pub(crate) fn note(&self, value: &Value) {
        match value {
            Value::Text(text) => self.note_text(text.as_bytes()),
            Value::Int(_) | Value::Float(_) => self.count_if(self.numbers.borrow().contains(value)),
            _ => {}
        }
    }

    pub(crate) fn note_text(&self, text: &[u8]) {
        self.count_if(self.texts.borrow().contains_key(&text.as_ptr().addr()));
    }

    /// As [`SecretReads::note_text`], for a text that a language has copied.
    pub(crate) fn note_copy(&self, copy: &[u8]) {
        self.count_if(self.has_copy(copy));
    }

    /// Notes a value that was made from `input` by copying: as one text, or member by member.
    pub(crate) fn note_copies(&self, input: &Value, result: &Value) {
        match result {
            Value::Text(result) => visit(input, &mut |member| {
                // Escapes leave letters and digits as they are.
                let text = super::show::text(member);
                let mut runs = text.split(|letter: char| !letter.is_ascii_alphanumeric());
                if runs.all(|run| result.contains(run)) {
                    self.note(member);
                }
            }),
            _ => self.add_copies(result),
        }
    }

    fn has_copy(&self, copy: &[u8]) -> bool {
        (self.texts.borrow().values()).any(|text| text.as_bytes() == copy)
    }

    /// Notes that code uses a value with all its members.
    pub(crate) fn note_all(&self, value: &Value) {
        visit(value, &mut |scalar| self.note(scalar));
    }

    /// Notes the result of a function. A new text, as from `toJSON` or `join`, is made of all members
    /// of the arguments, unless it is empty. So is a list with such a text, as from `toStrings`.
    pub(crate) fn note_call(&self, arguments: &mut dyn Iterator<Item = &Value>, result: &Value) {
        let items = result.as_list().unwrap_or(core::slice::from_ref(result));
        if items
            .iter()
            .any(|item| is_new_text(item) && item.as_text() != Some(""))
        {
            arguments.for_each(|argument| self.note_all(argument));
        } else {
            self.note(result);
        }
    }

    fn count_if(&self, is_secret: bool) {
        self.count.set(self.count().wrapping_add(is_secret.into()));
    }
}

impl core::fmt::Debug for SecretReads {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("SecretReads")
    }
}

/// Whether a value is a text that neither the data nor the code holds.
fn is_new_text(value: &Value) -> bool {
    matches!(value, Value::Text(text) if Arc::strong_count(text) == 1)
}

/// Visits the scalars of a value. Its nesting limit bounds the recursion.
fn visit(value: &Value, each: &mut dyn FnMut(&Value)) {
    match value {
        // An outline gathers no facts.
        Value::Map(map) => (map.outline().iter()).for_each(|(_, member)| visit(member, each)),
        Value::List(items) => items.iter().for_each(|item| visit(item, each)),
        scalar => each(scalar),
    }
}
