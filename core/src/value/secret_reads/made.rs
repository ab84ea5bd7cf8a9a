//! Collects the texts that code makes of secrets, such as the result of `upper`.
//!
//! Redaction knows a secret by its letters, so it must learn these texts: see `render::made`. A text
//! that the data or the code holds is left out, also if a secret has chosen it.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Count, SecretReads, is_new, visit};
use crate::value::{Text, Value, json};

/// The state of [`SecretReads::collect`].
#[derive(Default)]
pub(super) struct Made {
    texts: Vec<Text>,
    /// The output of the latest nested template. Its actions have been noted, and the rest is public.
    rendered: Option<Text>,
    /// See [`SecretReads::follows_variables`].
    follows_variables: bool,
}

impl Made {
    fn add(&mut self, text: &Text) {
        let rendered = self.rendered.as_deref().unwrap_or_default().trim();
        // A single line may occur in another secret by chance.
        if rendered.contains('\n') && text.contains(rendered) {
            self.texts.extend(text.split(rendered).map(Text::from));
        } else if rendered != text.trim() {
            self.texts.push(text.clone());
        }
    }
}

impl SecretReads {
    /// Runs an evaluation, and also returns what it has made of secrets. Inside another such
    /// evaluation, the outer one gets the texts.
    pub(crate) fn collect<T>(
        &self,
        follows_variables: bool,
        evaluate: impl FnOnce() -> T,
    ) -> (T, Vec<Text>) {
        let is_outermost = !self.is_collecting();
        self.made.borrow_mut().get_or_insert_with(|| Made {
            follows_variables,
            ..Made::default()
        });
        let result = evaluate();
        let made = self.made.borrow_mut().take_if(|_| is_outermost);
        (result, made.unwrap_or_default().texts)
    }

    pub(crate) fn is_collecting(&self) -> bool {
        self.made.borrow().is_some()
    }

    /// Whether a template must mark a variable that it makes of a secret.
    pub(crate) fn follows_variables(&self) -> bool {
        (self.made.borrow().as_ref()).is_some_and(|made| made.follows_variables)
    }

    /// Notes an intermediate result. Of a collection, code may use only a part.
    pub(crate) fn note_step(&self, start: Count, value: &Value) {
        if value.as_text().is_some() {
            self.note_made(start, value);
        }
    }

    /// Notes the new texts of a value that code has evaluated since `start`.
    pub(crate) fn note_made(&self, start: Count, value: &Value) {
        if self.has_secret(start) {
            self.note_new(value);
        }
    }

    /// Notes the texts of a value that neither the data nor the code holds.
    pub(crate) fn note_new(&self, value: &Value) {
        if let Some(made) = &mut *self.made.borrow_mut() {
            visit(value, &mut |_| {}, &mut |scalar| match scalar {
                Value::Text(text) if self.is_just_made(text) => made.add(text),
                _ => {}
            });
        }
    }

    /// Notes a value that was evaluated since `start`, and is printed.
    pub(crate) fn note_output(&self, start: Count, value: &Value) {
        let Value::Text(text) = value else {
            return self.note_made(start, value);
        };
        if self.has_secret(start)
            && let Some(made) = &mut *self.made.borrow_mut()
        {
            // YAML removes the quotes and escapes of `toJSON`.
            match json::parse(text) {
                Ok(Value::Text(quoted)) => made.add(&quoted),
                _ => made.add(text),
            }
        }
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
