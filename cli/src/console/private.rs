//! The values of private data, which errors, warnings and diffs must not show.

use std::cell::RefCell;

use ccm_core::Error;
use ccm_core::text::secret::Secrets;
use ccm_core::value::{Map, Value, json, show};

/// The values of all private data that this call has read.
#[derive(Default)]
pub(crate) struct Private(RefCell<Secrets>);

impl Private {
    /// Adds the texts and numbers of data.
    pub(crate) fn add(&self, data: &Map) {
        let mut texts = Vec::new();
        collect(&Value::Map(data.clone()), &mut texts);
        let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
        self.0.borrow_mut().add_all(&texts);
    }

    pub(crate) fn secrets(&self) -> Secrets {
        self.0.borrow().clone()
    }

    /// A text without the values.
    pub(crate) fn hide(&self, text: &str) -> String {
        self.0.borrow().hide(text).into_owned()
    }

    /// The message of an error without the values. The names of its files stay.
    pub(crate) fn message(&self, error: &Error) -> String {
        let (secrets, message) = (self.0.borrow(), error.to_string());
        if secrets.is_empty() {
            return message;
        }
        let files: Vec<&str> = error
            .sites()
            .iter()
            .map(|site| site.source.name())
            .collect();
        secrets.hide_except(&message, &files).into_owned()
    }
}

fn collect(value: &Value, texts: &mut Vec<String>) {
    match value {
        Value::Map(map) => map.iter().for_each(|(_, value)| collect(value, texts)),
        Value::List(items) => items.iter().for_each(|item| collect(item, texts)),
        Value::Text(text) => {
            // Some messages and diffs have a text in quotes, with escapes.
            let mut in_json = String::new();
            json::quote(&mut in_json, text, false);
            for quoted in [format!("{text:?}"), in_json] {
                texts.push(quoted[1..quoted.len() - 1].to_owned());
            }
            texts.push(text.to_string());
        }
        Value::Int(_) | Value::Float(_) => texts.push(show::text(value).to_string()),
        Value::Null | Value::Bool(_) => {}
    }
}
