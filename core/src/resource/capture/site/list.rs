//! Writes resources as YAML, each on one line.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Display;

use super::escape;
use crate::yaml::inline;

/// Consecutive resources of one type.
pub(super) struct List {
    pub(super) kind: &'static str,
    defaults: Properties,
    entries: Vec<(String, Properties)>,
}

impl List {
    pub(super) fn new(kind: &'static str) -> Self {
        Self::with_defaults(kind, Properties::default())
    }

    pub(super) fn with_defaults(kind: &'static str, defaults: Properties) -> Self {
        Self {
            kind,
            defaults,
            entries: Vec::new(),
        }
    }

    /// Adds a resource, without the properties that equal the defaults.
    pub(super) fn add(&mut self, name: &str, mut properties: Properties) {
        properties.0.retain(|own| !self.defaults.0.contains(own));
        self.entries.push((name.into(), properties));
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().map(|(name, _)| &**name)
    }

    pub(super) fn to_yaml(&self) -> String {
        if self.entries.is_empty() {
            return String::new();
        }
        let mut text = format!("    - {}:\n", self.kind);
        if !self.defaults.0.is_empty() {
            text += &format!("        - defaults: {}\n", self.defaults.to_yaml());
        }
        for (name, properties) in &self.entries {
            let key = match &**name {
                // As keys, these would mean the list's defaults, or a misspelling of them.
                "default" | "defaults" => inline(&escape::as_expression(name)),
                _ => scalar(name),
            };
            let properties = properties.to_yaml();
            text += &if key.len() < LONG_KEY {
                format!("        - {key}: {properties}\n")
            } else {
                format!("        - {{ ? {key} : {properties} }}\n")
            };
        }
        text
    }
}

/// Properties, each as `key: value` in YAML.
#[derive(Default)]
pub(super) struct Properties(Vec<String>);

impl Properties {
    /// Adds a text that is not evaluated, unless it is empty.
    pub(super) fn text(self, key: &str, text: &str) -> Self {
        self.value(key, (!text.is_empty()).then(|| scalar(text)))
    }

    /// Adds a list of such texts, unless it is empty.
    pub(super) fn texts(self, key: &str, texts: impl IntoIterator<Item: AsRef<str>>) -> Self {
        let items: Vec<_> = texts
            .into_iter()
            .map(|text| scalar(text.as_ref()))
            .collect();
        self.value(
            key,
            (!items.is_empty()).then(|| format!("[{}]", items.join(", "))),
        )
    }

    pub(super) fn template(self, key: &str, template: &str) -> Self {
        self.value(key, Some(inline(template)))
    }

    pub(super) fn mode(self, mode: u32) -> Self {
        self.value("mode", Some(format!("\"{mode:04o}\"")))
    }

    pub(super) fn unless(self, condition: &str) -> Self {
        self.value(
            "control",
            Some(format!("{{ unless: {} }}", inline(condition))),
        )
    }

    /// Adds a boolean, a number or finished YAML, if there is one.
    pub(super) fn value(mut self, key: &str, value: Option<impl Display>) -> Self {
        if let Some(value) = value {
            self.0.push(format!("{key}: {value}"));
        }
        self
    }

    fn to_yaml(&self) -> String {
        if self.0.is_empty() {
            return "{}".into();
        }
        format!("{{ {} }}", self.0.join(", "))
    }
}

fn scalar(text: &str) -> String {
    inline(&escape::value(text))
}

/// YAML limits a key without `?` to 1,024 characters.
const LONG_KEY: usize = 1000;
