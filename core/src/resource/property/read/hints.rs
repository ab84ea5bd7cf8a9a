//! Messages for unknown properties and values of the wrong type, and warnings.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;

use super::{Block, Keys};
use crate::error::Error;
use crate::render::{TextKind, argument_warning, is_plain, script_argument};
use crate::resource::Type;
use crate::resource::excerpt::is_secret;
use crate::resource::property::foreign::{state, suggestion, typographic_quotes};
use crate::resource::property::tables::HEALTH_CHECK;
use crate::span::{Site, Span};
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
        let is_resource = entry.value.entries().is_some() || entry.value.is_null();
        let is_path = entry.key.contains('/');
        let may_be_name = known.has("name")
            && self.node("name").is_none()
            && (is_path || self.own.first().is_some_and(|first| !known.has(&first.key)));
        if is_resource && may_be_name {
            return format!(
                "; if it is a name, start it with \"- \": \"- {}:\"",
                entry.key
            );
        }
        let hint = suggestion(&entry.key, known.names());
        let is_of_check = HEALTH_CHECK.iter().any(|check| check.name == &*entry.key);
        if hint.is_empty() && is_of_check && known.has("health_checks") {
            return "; it belongs inside an entry of `health_checks`".into();
        }
        let is_state = |text| (state(text).is_some() && text != "yes") || text == "latest";
        match entry.value.text() {
            Some(text) if hint.is_empty() && may_be_name && (is_path || is_state(text)) => {
                format!(
                    "; if it is a name, write \"- {}: {{ensure: …}}\"",
                    entry.key
                )
            }
            Some(text) if hint.ends_with(" ensure") => match state(text) {
                Some(state) => format!("{hint}: {state}"),
                None => hint,
            },
            _ if hint.is_empty() => format!("; the properties are {}", known.names().join(", ")),
            _ => hint,
        }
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
    pub(crate) fn warn_of_arguments(&self, name: Option<&str>, site: &Site) {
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
        let hint = match node.text() {
            Some(text) if wanted == "a list" && !text.is_empty() => in_brackets(key, text, node),
            Some("yes" | "on" | "1") if wanted == "true or false" => "; write true".into(),
            Some("no" | "off" | "0") if wanted == "true or false" => "; write false".into(),
            Some(text) => typographic_quotes(text).into(),
            None if wanted == "a list" => "; start each item with \"- \"".into(),
            None if key == "content" && self.node("into").is_some() => {
                "; with `into`, write the map in `values`".into()
            }
            None => String::new(),
        };
        let text = format!("{key} must be {wanted}, found {}{hint}", kind(node));
        Error::invalid(text).at(self.reading.site(node.span))
    }
}

/// Suggests the `type#name` form for a reference written as `File[/etc/motd]`, `file:/etc/motd` or
/// `file /etc/motd`. Empty for any other text.
pub(super) fn meant_reference(text: &str) -> String {
    let is_separator = |letter: char| matches!(letter, '[' | ':' | '=' | ' ');
    let Some((kind, name)) = text.split_once(is_separator) else {
        return String::new();
    };
    match Type::from_name(&kind.to_ascii_lowercase()) {
        Some(kind) => format!(", write {kind}#{}", name.trim().trim_end_matches(']')),
        None => String::new(),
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
    if node.style() == Some(Style::Plain) && !text.contains('{') && !is_secret(key) {
        format!("; write [{text}]")
    } else {
        "; put it between [ and ]".into()
    }
}
