//! `values`: the settings that `into: ini`, `json` and `words` put into a file.
//!
//! Unlike a [`Value`], they keep the order of their keys and the spelling of their numbers.

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;
use core::marker::PhantomData;

use crate::error::{Error, Result};
use crate::render::{Env, Field, Template, has_expression, literal};
use crate::resource::property::read::{Input, resolving};
use crate::resource::property::{PropertyType, Purpose, Schema, TextValue};
use crate::text::secret::Secrets;
use crate::value::{NameSet, Text, Value, json, show};

/// The settings of a resource. Keys and texts are templates until the resource runs.
#[derive(Clone, Debug)]
pub(crate) struct Values<T = Text>(
    pub(super) Box<Setting>,
    /// Whether the manifest has `strict`.
    pub(super) bool,
    /// The secrets that the texts contain, if systemd would misread them.
    pub(super) Vec<Text>,
    PhantomData<T>,
);

/// A part of [`Values`].
#[derive(Clone, Debug)]
pub(super) enum Setting {
    /// The key is removed.
    Null,
    /// A string, number or boolean, with its text as written.
    Scalar(Value, Text),
    List(Vec<Setting>),
    /// A map with unique keys, in the order written.
    Map(Vec<(Text, Setting)>),
    /// A text that is not evaluated yet.
    Template(Template),
}

impl<T: TextValue> PropertyType for Values<T> {
    const SCHEMA: Schema = Schema::Map;
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = Values;

    fn read(at: &Input<'_>) -> Result<Self> {
        let is_plain = at.block().flag("template")? == Some(false);
        Ok(Self(
            Box::new(Setting::read(at, is_plain)?),
            false,
            Vec::new(),
            PhantomData,
        ))
    }

    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Values> {
        let setting = self.0.resolve(env);
        let setting = setting.map_err(|error| error.doing(resolving(key)))?;
        let (slips, mut texts) = (&env.world().slips, Vec::new());
        setting.collect_texts(&mut texts, &mut Secrets::default());
        let is_special =
            |text: &str| text.contains('%') || (text.contains(' ') && text.contains('='));
        texts.retain(|text| is_special(text));
        let given = |text| slips.secret_reads.given_in(text);
        let mut secrets: Vec<Text> = texts.into_iter().flat_map(given).collect();
        secrets.retain(|secret| is_special(secret));
        Ok(Values(
            Box::new(setting),
            slips.is_strict,
            secrets,
            PhantomData,
        ))
    }

    fn show(&self, purpose: Purpose) -> Option<Value> {
        Some(self.0.to_value(purpose))
    }

    fn add_secrets(&self, secrets: &mut Secrets) {
        let mut texts = Vec::new();
        self.0.collect_texts(&mut texts, secrets);
        secrets.add_all(&texts);
    }
}

impl Setting {
    /// Reads a setting from the manifest. If `is_plain` is true, strings are not treated as
    /// templates.
    fn read(at: &Input<'_>, is_plain: bool) -> Result<Self> {
        let node = at.node();
        let is_plain = is_plain || node.is_result();
        if let Some(entries) = node.entries() {
            at.require_written_nulls()?;
            let site = at.site();
            let mut members = Vec::new();
            for (entry, (key, value)) in entries.iter().zip(at.entries()?) {
                let key = spelled(key, entry.span.of(site.source.text()));
                let key = if is_plain { literal(key) } else { key.into() };
                members.push((key.into(), Self::read(&value, is_plain)?));
            }
            return Ok(Self::Map(members));
        }
        if node.items().is_some() {
            let mut items = Vec::new();
            for item in at.list(true)? {
                items.push(Self::read(&item, is_plain)?);
            }
            return Ok(Self::List(items));
        }
        Ok(match node.to_value() {
            Value::Null => Self::Null,
            Value::Text(text) => match (!is_plain).then(|| at.field()).transpose()? {
                Some(Field::Deferred(template)) => Self::Template(template),
                Some(Field::Ready(_)) | None => Self::text(text),
            },
            value => Self::Scalar(value, at.literal()?),
        })
    }

    fn text(text: Text) -> Self {
        Self::Scalar(Value::Text(text.clone()), text)
    }

    /// Whether this is a text, or a list of texts.
    pub(super) fn is_text(&self) -> bool {
        match self {
            Self::Scalar(value, _) => value.as_text().is_some(),
            Self::List(items) => items.iter().all(Self::is_text),
            Self::Null | Self::Map(_) | Self::Template(_) => false,
        }
    }

    /// Converts the result of an expression into a setting.
    fn of(value: &Value) -> Self {
        match value {
            Value::Null => Self::Null,
            Value::List(items) => Self::List(items.iter().map(Self::of).collect()),
            Value::Map(map) => {
                let member = |(key, value): (&Text, &Value)| (key.clone(), Self::of(value));
                Self::Map(map.iter().map(member).collect())
            }
            // A million is written 1000000, not 1e+06.
            Value::Float(float) => Self::Scalar(value.clone(), show::text(&json::number(*float))),
            Value::Bool(_) | Value::Int(_) | Value::Text(_) => {
                Self::Scalar(value.clone(), show::text(value))
            }
        }
    }

    /// Evaluates the templates. A template that gives null is an error, so that a misspelt name
    /// does not remove a key.
    fn resolve(&self, env: &Env<'_>) -> Result<Self> {
        Ok(match self {
            Self::Null | Self::Scalar(..) => self.clone(),
            Self::Template(Template { text, site }) => {
                let result = env.whole(text).and_then(|whole| match whole {
                    Some(value) => {
                        env.world().slips.secret_reads.note_all(&value);
                        Ok(Self::of(&value))
                    }
                    None => Ok(Self::text(env.strict_text(text)?.into())),
                });
                result.map_err(|error| site.iter().cloned().fold(error, Error::at))?
            }
            Self::List(written) => {
                let mut items = Vec::new();
                for item in written {
                    match (item, item.resolve(env)?) {
                        (Self::Template(_), Self::List(spliced)) => items.extend(spliced),
                        (_, item) => items.push(item),
                    }
                }
                Self::List(items)
            }
            Self::Map(written) => {
                let (mut members, mut keys) = (Vec::new(), NameSet::default());
                for (key, value) in written {
                    let key = env.key(key).map_err(|error| error.about("values"))?;
                    if !keys.insert(key.clone()) {
                        return Err(fault(&key, "is given twice"));
                    }
                    members.push((key, value.resolve(env)?));
                }
                Self::Map(members)
            }
        })
    }

    /// The entries of the top-level map; empty if it is still an unevaluated template.
    pub(super) fn members(&self) -> Result<&[(Text, Self)]> {
        match self {
            Self::Map(members) => Ok(members),
            Self::Template(_) => Ok(&[]),
            Self::Null | Self::Scalar(..) | Self::List(_) => {
                Err(Error::invalid("`values` must be a map").about("values"))
            }
        }
    }

    /// Whether any key, including those of nested maps, is a template and so cannot be checked
    /// before the resource runs.
    pub(super) fn has_computed_key(&self) -> bool {
        let is_computed = |(key, value): &(Text, Self)| {
            !matches!(has_expression(key), Ok(false)) || value.has_computed_key()
        };
        matches!(self, Self::Map(members) if members.iter().any(is_computed))
    }

    /// Converts numbers and booleans to strings where formatting would change how they were
    /// written.
    pub(super) fn keep_spelling(&mut self) {
        match self {
            Self::Scalar(value, text) if show::text(value) != *text => {
                *value = Value::Text(text.clone());
            }
            Self::List(items) => items.iter_mut().for_each(Self::keep_spelling),
            Self::Map(members) => members.iter_mut().for_each(|(_, it)| it.keep_spelling()),
            Self::Null | Self::Scalar(..) | Self::Template(_) => {}
        }
    }

    pub(super) fn to_value(&self, purpose: Purpose) -> Value {
        match self {
            Self::Null => Value::Null,
            Self::Scalar(Value::Text(text), _) => text.show(purpose).unwrap_or_default(),
            Self::Scalar(value, _) => value.clone(),
            Self::Template(template) => Value::Text(template.text.clone()),
            Self::List(items) => Value::list(items.iter().map(|it| it.to_value(purpose)).collect()),
            Self::Map(members) => {
                let member = |(key, value): &(Text, Self)| (key.clone(), value.to_value(purpose));
                Value::Map(members.iter().map(member).collect())
            }
        }
    }

    /// Collects all string values. Templates, including their literals, are added directly to
    /// `secrets`.
    fn collect_texts<'a>(&'a self, texts: &mut Vec<&'a str>, secrets: &mut Secrets) {
        match self {
            Self::Scalar(Value::Text(text), _) => texts.push(text),
            Self::Template(template) => secrets.add(&template.text),
            Self::List(items) => items.iter().for_each(|it| it.collect_texts(texts, secrets)),
            Self::Map(members) => members
                .iter()
                .for_each(|(_, it)| it.collect_texts(texts, secrets)),
            Self::Null | Self::Scalar(..) => {}
        }
    }
}

/// A key as it was typed. YAML reads the key `010` as `8`, and `True` as `true`.
fn spelled<'a>(key: &'a str, source: &'a str) -> &'a str {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._+-".contains(&byte);
    if !source.is_empty() && source.bytes().all(is_plain) {
        source
    } else {
        key
    }
}

/// Builds an error about a key in `values`. It omits the value, which may be a secret.
#[cold]
pub(super) fn fault(key: &str, problem: &str) -> Error {
    Error::invalid(format!("values: {key:?} {problem}")).about("values")
}

/// Builds a parse error for the offset `at`. It reports the line number but never quotes the file.
#[cold]
pub(super) fn unreadable(path: &str, file: &[u8], at: usize, problem: &str) -> Error {
    let line = 1 + file.iter().take(at).filter(|byte| **byte == b'\n').count();
    Error::invalid(format!(
        "cannot parse {path}, line {line}: {problem}; the file is left as it is"
    ))
}
