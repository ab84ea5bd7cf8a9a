//! Collects the texts that code makes of secrets, such as the result of `upper`.
//!
//! Redaction knows a secret by its letters, so it must learn these texts: see `render::made`. A text
//! that the data or the code holds is left out, also if a secret has chosen it.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use super::{Count, Origin, SecretReads, is_new, visit};
use crate::text::secret::Secrets;
use crate::value::private::give_forms;
use crate::value::{NameSet, Text, Value, json, show};

/// The state and the result of [`SecretReads::collect`].
#[derive(Default)]
pub(crate) struct Made {
    /// The new texts of each result, and the positions in `inputs` of what it was made of.
    results: Vec<(Vec<Text>, Range<usize>)>,
    /// The texts with a secret that code has read, in that order.
    inputs: Vec<Text>,
    /// The storage of `inputs`. It has copies, since [`is_new`] counts the holders of a text.
    copies: NameSet,
    /// The secrets that are known by their letters: the private values of the run, and the new texts
    /// that code has made of them. A private `--hiera` has no marks, and neither has every variable.
    followed: Secrets,
    /// The output of the latest nested template. Its actions have been noted, and the rest is public.
    rendered: Option<Text>,
    /// See [`SecretReads::marks_variables`].
    marks_variables: bool,
}

impl Made {
    /// The texts that would show something of a secret if only the `known` secrets were redacted.
    pub(crate) fn into_hidden(mut self, known: &Secrets) -> Vec<Text> {
        self.followed.merge(known);
        let mut hidden = Vec::new();
        for (texts, inputs) in &self.results {
            let mut found = NameSet::default();
            let lines = texts.iter().flat_map(|text| text.lines());
            for secret in lines.flat_map(|line| known.found_in(line)) {
                found.add(secret);
            }
            // Around a known secret, a text is public: the rest of a URL, or of a printed map. That
            // holds only if no other secret has been changed into that rest.
            let is_copied = |input: &Text| self.is_copied(input, &found);
            let has_only_copies = !found.is_empty()
                && (self.inputs.get(inputs.clone())).is_some_and(|all| all.iter().all(is_copied));
            let is_around = |text: &Text| has_only_copies && has_any(known, text);
            hidden.extend(texts.iter().filter(|text| !is_around(text)).cloned());
        }
        hidden
    }

    /// Whether all secrets of an input are among those `found` in a result, also if escaped there.
    fn is_copied(&self, input: &str, found: &NameSet) -> bool {
        let is_escaped = |secret: &str| {
            let mut is_found = false;
            give_forms(&secret.into(), &mut |form| {
                is_found |= found.contains(form.trim());
            });
            is_found
        };
        let mut secrets = input.lines().flat_map(|line| self.followed.found_in(line));
        secrets.all(|secret| found.contains(secret) || is_escaped(secret)) || is_escaped(input)
    }

    fn add(&mut self, texts: &[Text], inputs: Range<usize>) {
        let rendered = self.rendered.as_deref().unwrap_or_default().trim();
        let mut parts = Vec::new();
        for text in texts {
            // A single line may occur in another secret by chance.
            if rendered.contains('\n') && text.contains(rendered) {
                parts.extend(text.split(rendered).map(Text::from));
            } else if rendered != text.trim() {
                parts.push(text.clone());
            }
        }
        if !parts.is_empty() {
            self.results.push((parts, inputs));
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.followed.is_empty()
    }
}

impl SecretReads {
    /// Runs an evaluation, and also returns what it has made of secrets and of the `private` values.
    /// Inside another such evaluation, the outer one gets the texts.
    pub(crate) fn collect<T>(
        &self,
        private: Secrets,
        marks_variables: bool,
        evaluate: impl FnOnce() -> T,
    ) -> (T, Option<Made>) {
        let is_outermost = !self.is_collecting();
        if is_outermost {
            self.set_inputs(0);
            self.made.replace(Some(Made {
                followed: private,
                marks_variables,
                ..Made::default()
            }));
        }
        let result = evaluate();
        let made = self.made.borrow_mut().take_if(|_| is_outermost);
        (result, made.filter(|made| !made.results.is_empty()))
    }

    pub(crate) fn is_collecting(&self) -> bool {
        self.made.borrow().is_some()
    }

    /// Whether a template must mark a variable that it makes of a secret. Without a mark, a text
    /// that is too short for redaction is not followed.
    pub(crate) fn marks_variables(&self) -> bool {
        (self.made.borrow().as_ref()).is_some_and(|made| made.marks_variables)
    }

    /// Whether code has read anything since `start` that output must not show.
    pub(crate) fn has_hidden(&self, start: Count) -> bool {
        self.is_collecting() && (self.has_secret(start) || self.count().inputs != start.inputs)
    }

    /// Notes the read of a text, which has the mark `origin`.
    pub(super) fn note_input(&self, text: &[u8], origin: Option<Origin>) {
        if origin < Some(Origin::Built) && !self.is_followed(text) {
            return;
        }
        let Some(made) = &mut *self.made.borrow_mut() else {
            return;
        };
        let position = self.count().inputs;
        self.set_inputs(position.saturating_add(1));
        // An excused read has given its position back.
        made.inputs.truncate(position);
        if position < MOST_INPUTS {
            let text = str::from_utf8(text).unwrap_or_default();
            made.copies.add(text);
            made.inputs.extend(made.copies.get(text).cloned());
        }
    }

    /// Whether a text has a secret that is known by its letters.
    pub(super) fn is_followed(&self, text: &[u8]) -> bool {
        let made = self.made.borrow();
        (made.as_ref().filter(|made| !made.is_idle())).is_some_and(|made| {
            str::from_utf8(text).is_ok_and(|text| has_any(&made.followed, text))
        })
    }

    fn set_inputs(&self, inputs: usize) {
        self.count.update(|count| Count { inputs, ..count });
    }

    /// Notes an intermediate result. Of a collection, code may use only a part, so its members are
    /// only followed.
    pub(crate) fn note_step(&self, start: Count, value: &Value) {
        if !self.has_hidden(start) {
            return;
        }
        let mut texts = Vec::new();
        self.add_own_texts(value, &mut texts);
        if value.as_text().is_some() {
            self.add_made(start, &texts);
        }
        if let Some(made) = &mut *self.made.borrow_mut() {
            let new = texts.iter().map(|text| &**text);
            let new: Vec<&str> = new.filter(|text| !has_any(&made.followed, text)).collect();
            made.followed.add_all(&new);
        }
    }

    /// Notes the numbers and new texts of a result that code has evaluated since `start`.
    #[inline(never)]
    pub(crate) fn note_result(&self, start: Count, value: &Value) {
        if !self.has_hidden(start) {
            return;
        }
        match value {
            Value::Int(_) | Value::Float(_) => self.add_made(start, &[show::text(value)]),
            _ => self.add_made(start, &self.new_texts(value)),
        }
    }

    /// Notes a value that was evaluated since `start`, and is printed.
    pub(crate) fn note_output(&self, start: Count, value: &Value) {
        let Value::Text(text) = value else {
            return self.note_result(start, value);
        };
        if self.has_hidden(start) {
            // YAML removes the quotes and escapes of `toJSON`.
            match json::parse(text) {
                Ok(Value::Text(quoted)) => self.add_made(start, &[quoted]),
                _ => self.add_made(start, core::slice::from_ref(text)),
            }
        }
    }

    fn add_made(&self, start: Count, texts: &[Text]) {
        if let Some(made) = &mut *self.made.borrow_mut() {
            made.add(texts, start.inputs..self.count().inputs);
        }
    }

    /// As [`SecretReads::new_texts`], but leaves out the collections that a value only passes on.
    /// Its nesting limit bounds the recursion.
    fn add_own_texts(&self, value: &Value, to: &mut Vec<Text>) {
        match value {
            Value::Text(text) if self.is_just_made(text) => to.push(text.clone()),
            Value::List(items) if !items.is_shared() => {
                items.iter().for_each(|item| self.add_own_texts(item, to));
            }
            Value::Map(map) if Arc::strong_count(&map.0) == 1 => {
                (map.outline().iter()).for_each(|(_, member)| self.add_own_texts(member, to));
            }
            _ => {}
        }
    }

    /// The texts of a value that neither the data nor the code holds.
    fn new_texts(&self, value: &Value) -> Vec<Text> {
        let mut texts = Vec::new();
        visit(value, &mut |_| {}, &mut |scalar| match scalar {
            Value::Text(text) if self.is_just_made(text) => texts.push(text.clone()),
            _ => {}
        });
        texts
    }

    /// Notes the output of a nested template.
    pub(crate) fn note_rendered(&self, output: &Value) {
        if let (Some(made), Value::Text(text)) = (&mut *self.made.borrow_mut(), output) {
            made.rendered = Some(text.clone());
        }
    }

    /// Whether nothing holds a text but its value and its mark.
    fn is_just_made(&self, text: &Text) -> bool {
        let is_marked = || self.origin_of_text(text.as_bytes()).is_some();
        is_new(text) || (Arc::strong_count(text) == 2 && is_marked())
    }
}

fn has_any(secrets: &Secrets, text: &str) -> bool {
    secrets.found_in(text).next().is_some()
}

/// The limit of [`Made::inputs`]. A result with later inputs is hidden as a whole.
const MOST_INPUTS: usize = 1 << 16;
