//! Messages for unknown properties and values of the wrong type, and warnings.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Block, Keys};
use crate::error::Error;
use crate::hints::{PROPERTIES, VALUES, is_sentence, main_property, or_near_miss, suffix};
use crate::render::{TextKind, argument_warning, is_plain, script_argument};
use crate::resource::Type;
use crate::resource::excerpt::is_secret;
use crate::resource::property::Schema;
use crate::resource::property::foreign::{suggestion, typographic_quotes};
use crate::resource::property::tables::HEALTH_CHECK;
use crate::span::{Location, Span};
use crate::text::secret::Secrets;
use crate::yaml::pitfalls::odd_space_hint;
use crate::yaml::{Entry, Node, Style};

impl Block<'_> {
    /// The hint to append to the error about an unknown property.
    #[cold]
    pub(super) fn remedy(&self, entry: &Entry, known: &dyn Keys) -> String {
        if let Some(hint) = odd_space_hint(&entry.key) {
            return hint;
        }
        let quotes = typographic_quotes(&entry.key);
        if !quotes.is_empty() {
            return quotes.into();
        }
        if let Some((name, _)) = entry.key.split_once(':')
            && known.has(name)
        {
            return format!("; a space is missing after {name}:");
        }
        match self.type_name.and_then(Type::from_name) {
            Some(kind) => self.remedy_in(kind, entry),
            None => match suggestion(&entry.key, known.names()) {
                hint if hint.is_empty() => {
                    format!("; the properties are {}", known.names().join(", "))
                }
                hint => hint,
            },
        }
    }

    /// As [`Block::remedy`], for a property of the resource itself.
    fn remedy_in(&self, kind: &Type, entry: &Entry) -> String {
        let key = &*entry.key;
        // If the state asks for another type, advice about this type would mislead.
        let state = self.node("ensure").or(self.node("state"));
        let advice = state
            .and_then(|state| self.value_advice("ensure", state.text()?))
            .filter(|advice| advice.starts_with("use the type"))
            .or(PROPERTIES.advice(kind.name, key))
            .or((key == kind.name).then_some("name"));
        let hint = match (advice, self.state_for(kind, &entry.value)) {
            (Some("ensure"), Some(state)) if is_sentence(state) => return suffix(Some(state)),
            (Some("ensure"), Some(state)) => return format!("; write ensure: {state}"),
            _ => or_near_miss(advice, key, &kind.names()),
        };
        if let Some(as_name) = self.as_name(kind, entry, !hint.is_empty()) {
            as_name
        } else if !hint.is_empty() {
            hint
        } else if HEALTH_CHECK.has(key) && (kind.name == "service" || key == "goss_rules") {
            "; it belongs inside an entry of `health_checks`".into()
        } else {
            let own: Vec<_> = kind.own().map(|property| property.name).collect();
            format!(
                "; the properties are {}: see `ccm help {kind}`",
                own.join(", ")
            )
        }
    }

    /// The hint for an unknown property that may be a resource's name without its dash. A key that
    /// `has_hint` of its own, such as `sudo`, counts only if its value has an `ensure`.
    fn as_name(&self, kind: &Type, entry: &Entry, has_hint: bool) -> Option<String> {
        let (key, value) = (&*entry.key, &entry.value);
        let starts_wrong = self.own.first().is_some_and(|first| !kind.has(&first.key));
        if self.node("name").is_some() || !(starts_wrong || key.contains('/')) {
            return None;
        }
        let is_map = value.entries().is_some() || value.is_null();
        if (is_map && !has_hint) || value.get("ensure").is_some() {
            return Some(format!(
                "; if it is a name, start it with \"- \": \"- {key}:\""
            ));
        }
        let is_state = self.state_for(kind, value).is_some()
            && !matches!(value.text(), Some("yes" | "no" | "true" | "false"));
        let property = main_property(kind.name);
        (key.contains(['/', '.']) || (is_state && !has_hint))
            .then(|| format!("; if it is a name, write \"- {key}: {{{property}: …}}\""))
    }

    /// The word of `ensure` that `value` means, or a sentence of advice.
    fn state_for(&self, kind: &Type, value: &Node) -> Option<&'static str> {
        let (Schema::Words(words, _), text) = (kind.schema("ensure")?, value.text()?) else {
            return None;
        };
        let own = words.iter().copied().find(|word| *word == text);
        own.or_else(|| self.word_advice("ensure", text, words))
    }

    /// The advice for a refused value of a property that takes one of `words`.
    pub(crate) fn word_advice(
        &self,
        key: &str,
        value: &str,
        words: &[&str],
    ) -> Option<&'static str> {
        let advice = self.value_advice(key, value);
        advice.filter(|advice| is_sentence(advice) || words.contains(advice))
    }

    fn value_advice(&self, key: &str, value: &str) -> Option<&'static str> {
        VALUES.advice(&[self.type_name?, ".", key].concat(), value)
    }

    /// Warns of templates in a value that will fail on any machine when the resource runs. This is
    /// not an error, since `control` may skip the resource.
    pub(crate) fn warn_of_templates(&self, key: &str, node: &Node) {
        node.each_scalar(&mut |scalar| {
            let text = scalar.text().filter(|_| !scalar.is_result()).unwrap_or("");
            if let Err(error) = self.reading.env.compile_text(text) {
                self.warn_of_expression(key, scalar, error);
            }
        });
    }

    /// Warns of an expression that cannot be compiled.
    #[cold]
    pub(crate) fn warn_of_expression(&self, key: &str, node: &Node, error: Error) {
        let is_literal = key == "content" && matches!(self.flag("template"), Ok(Some(false)));
        // Skip the warning for `ccm ensure`, whose single resource runs immediately and reports the
        // same error.
        if is_literal || !self.reading.source.is_public() {
            return;
        }
        let mut secrets = Secrets::default();
        secrets.add(node.text().filter(|_| is_secret(key)).unwrap_or(""));
        let error = error.reworded(|text| secrets.hide(text).into_owned());
        self.reading.warn(self.failed(key, node, error));
    }

    /// Warns about positional shell parameters, such as `${1}`, in the name and the properties.
    /// `content` is often long, so it is searched only once it has shown an expression.
    pub(crate) fn warn_of_arguments(&self, name: Option<&str>, site: &Location) {
        if self.reading.is_repeated {
            return;
        }
        self.warn_of_argument(name, TextKind::Property, site.span);
        for Entry { key, value, .. } in self.own.iter().chain(self.inherited()) {
            if value.text().is_some_and(|text| {
                text.len() < "${1}".len() || matches!(key.as_bytes(), b"content") || is_plain(text)
            }) {
                continue;
            }
            let kind = match &**key {
                "content" | "values" if matches!(self.flag("template"), Ok(Some(false))) => {
                    continue;
                }
                "control" => continue,
                "data" | "each" => TextKind::Other,
                _ => TextKind::Property,
            };
            value
                .each_scalar(&mut |scalar| self.warn_of_argument(scalar.text(), kind, scalar.span));
        }
    }

    pub(super) fn warn_of_argument(&self, text: Option<&str>, kind: TextKind, span: Span) {
        // Skip invalid expressions, which already fail with the same hint.
        let is_valid = |outer: &&str| self.reading.env.compile_text(outer).is_ok();
        if let Some(outer) = text.and_then(script_argument).filter(is_valid) {
            let site = self.reading.site(span);
            self.reading.warn(argument_warning(outer, kind, Some(site)));
        }
    }

    /// The entries of `defaults` that the resource does not override.
    fn inherited(&self) -> impl Iterator<Item = &Entry> {
        let beneath = self.beneath.iter();
        beneath.filter(|entry| super::find(self.own, &entry.key).is_none())
    }

    /// The error for a value of the wrong type.
    #[cold]
    pub(super) fn wrong(&self, key: &str, node: &Node, wanted: &str) -> Error {
        let advice = (node.text().and_then(|text| self.value_advice(key, text)))
            .or_else(|| self.value_advice(key, &["<", node.kind(), ">"].concat()));
        let hint = match node.text() {
            Some(text) if wanted == "a list" && !text.is_empty() => in_brackets(key, text, node),
            Some("true" | "yes" | "on" | "1") if wanted == "true or false" => "; write true".into(),
            Some("false" | "no" | "off" | "0") if wanted == "true or false" => {
                "; write false".into()
            }
            _ if advice.is_some() => suffix(advice),
            Some(text) => typographic_quotes(text).into(),
            None if wanted == "a list" => "; start each item with \"- \"".into(),
            None => String::new(),
        };
        let text = format!("{key} must be {wanted}, found {}{hint}", kind(node));
        Error::invalid(text).at(self.reading.site(node.span))
    }
}

/// Suggests the `type#name` form for a reference written as `File[/etc/motd]`, `file:/etc/motd` or
/// `file /etc/motd`, or without its type.
pub(super) fn meant_reference(text: &str) -> String {
    let (kind, name) = text.split_once(['[', ':', '=', ' ']).unwrap_or_default();
    match Type::from_name(&kind.to_ascii_lowercase()) {
        Some(kind) => format!("{kind}#{}", name.trim_matches([' ', ']', '"', '\''])),
        None if text.starts_with('/') => format!("file#{text}"),
        None => format!("TYPE#{text}"),
    }
}

/// Describes a value of the wrong type. Short text is included, so that the user finds it.
pub(super) fn kind(node: &Node) -> Cow<'static, str> {
    match (node.text(), node.style()) {
        (Some(text), Some(Style::Plain)) if text.len() <= 40 => {
            format!("{} {text}", node.kind()).into()
        }
        _ => node.kind().into(),
    }
}

/// A hint on how to write a single value as a list. The value is left out of the hint if it needs
/// quotes or may be a secret.
fn in_brackets(key: &str, text: &str, node: &Node) -> String {
    let is_shown = !text.contains('{') && !is_secret(key);
    if is_shown && matches!(key, "require" | "subscribe") && !text.contains('#') {
        format!("; write [{}]", meant_reference(text))
    } else if is_shown && (node.style() == Some(Style::Plain) || key == "groups") {
        format!("; write [{text}]")
    } else {
        "; put it between [ and ]".into()
    }
}
