//! Collects secrets from private data, and redacts them in values.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64ct::{Base64, Encoding};

use super::{Text, Value, json, show};
use crate::text::escape;
use crate::text::escaping::Escaping;
use crate::text::secret::{REDACTED, SHORTEST, Secrets};

impl Secrets {
    /// Adds the texts and numbers of private data. Its keys are not secrets.
    pub fn add_value(&mut self, value: &Value) {
        self.add_each(&mut |add| give_forms(value, add));
    }

    /// Adds a value from a key-value bucket. If it is JSON, its nested values are added too, since
    /// templates may extract them.
    pub fn add_stored(&mut self, bytes: &[u8]) {
        let text = String::from_utf8_lossy(bytes);
        let parts = json::parse(&text).unwrap_or_default();
        self.add_value(&Value::list([Value::text(text), parts].into()));
    }

    /// Returns the value with secrets redacted, leaving keys and `names` intact. A secret number is
    /// replaced by text only inside a list or map, where any type is allowed.
    pub(crate) fn hide_in(&self, value: &Value, names: &[&str]) -> Value {
        let entry = |(key, value): (&Text, &Value)| (key.clone(), self.hide_member(value, names));
        match value {
            Value::Text(text) => Value::text(self.hide_except(text, names)),
            Value::List(items) => {
                Value::list(items.iter().map(|it| self.hide_member(it, names)).collect())
            }
            Value::Map(map) => Value::Map(map.iter().map(entry).collect()),
            Value::Null | Value::Bool(_) | Value::Int(_) | Value::Float(_) => value.clone(),
        }
    }

    /// What to show for the key of a map's entry with this `number`, if the key has a secret.
    pub(crate) fn hidden_key(&self, key: &str, number: usize) -> Option<Text> {
        let has_secret = self.found_in(key).next().is_some();
        has_secret.then(|| format!("{REDACTED}_{number}").into())
    }

    pub(crate) fn hide_member(&self, value: &Value, names: &[&str]) -> Value {
        let is_number = matches!(value, Value::Int(_) | Value::Float(_));
        if is_number && self.has(&show::text(value)) {
            return REDACTED.into();
        }
        self.hide_in(value, names)
    }
}

/// Passes each form of each scalar to `add`, once.
pub(super) fn give_forms(value: &Value, add: &mut dyn FnMut(&str)) {
    let mut texts = Vec::new();
    match value {
        Value::Map(map) => map.iter().for_each(|(_, value)| give_forms(value, add)),
        Value::List(items) => items.iter().for_each(|item| give_forms(item, add)),
        Value::Text(text) => {
            // Also add the escaped forms, in which some messages and diffs quote the text.
            let mut in_json = String::new();
            json::quote(&mut in_json, text, false);
            for quoted in [format!("{text:?}"), in_json] {
                texts.push(quoted[1..quoted.len() - 1].into());
            }
            let escaped = Escaping::ALL.map(|it| it.apply(text));
            texts.extend(escaped.into_iter().filter(|it| it.len() > text.len()));
            add_with_encodings(text, &mut texts);
        }
        Value::Int(_) | Value::Float(_) => add_with_encodings(&show::text(value), &mut texts),
        Value::Null | Value::Bool(_) => {}
    }
    for (at, text) in texts.iter().enumerate() {
        if !texts[..at].contains(text) {
            add(text);
        }
    }
}

/// Adds a secret, and what the functions for JSON, HTML, URLs and base64 make of it.
fn add_with_encodings(text: &str, texts: &mut Vec<String>) {
    texts.push(text.into());
    let secret = text.trim();
    if secret.len() < SHORTEST {
        return;
    }
    let mut in_json = String::new();
    json::quote(&mut in_json, secret, true);
    let mut add = |form: &str| texts.extend((form != secret).then(|| form.into()));
    add(&in_json[1..in_json.len() - 1]);
    for escape in [escape::html, escape::js, escape::url] {
        add(&String::from_utf8_lossy(&escape(secret.as_bytes())));
    }
    add(&Base64::encode_string(text.as_bytes()));
    // In a longer text, such as `user:password`, the secret can start at any of the three bytes of
    // a base64 group. Add the characters that depend on the secret alone.
    for offset in 0..3 {
        let shifted = [&"  "[..offset], secret].concat();
        let encoded = Base64::encode_string(shifted.as_bytes());
        add(&encoded[(offset * 4).div_ceil(3)..shifted.len() * 4 / 3]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_values_in_stored_json_are_secrets_and_its_keys_are_not() {
        let mut secrets = Secrets::default();
        secrets.add_stored(br#"{"password": "hunter2", "pins": [4711]}"#);
        let shown = secrets.hide("password hunter2, pins 4711");
        assert_eq!(shown, "password REDACTED, pins REDACTED");
    }
}
