//! The property `options`: the options of one section.
//!
//! Unlike an ordinary data map, it preserves the order of entries and keeps numbers as written.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::path::{is_line, is_name};
use crate::error::{Error, Result};
use crate::render::{Env, Field, literal};
use crate::resource::property::read::{Input, resolving};
use crate::resource::property::{PropertyType, Purpose, Schema};
use crate::resource::system::uci::{Setting, shown};
use crate::span::Location;
use crate::text::secret::Secrets;
use crate::value::{NameSet, Text, Value, show};

/// Options of a section, in the order written.
#[derive(Clone, Debug, Default)]
pub(crate) struct Options(Vec<Entry>);

#[derive(Clone, Debug)]
struct Entry {
    name: Text,
    /// The values. An empty list removes the option.
    values: Vec<Field<Text>>,
    is_list: bool,
    site: Location,
}

impl Options {
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|entry| &*entry.name)
    }

    /// The name and the wanted value of each option.
    pub(super) fn settings(&self) -> Vec<(&str, Setting)> {
        let settings = self.0.iter().map(|entry| (&*entry.name, entry.setting()));
        settings.collect()
    }
}

impl Entry {
    fn read(name: &str, at: &Input<'_>) -> Result<Self> {
        // OpenWrt refuses the whole file if an option has an invalid name.
        if !is_name(name) || name.contains('-') {
            let text = format!("an option name may only have letters, digits and _: {name:?}");
            return Err(at.fault(text));
        }
        let field = |at: &Input<'_>| match at.value() {
            Value::Text(_) | Value::Int(_) | Value::Float(_) => at.field(),
            other => text(name, &other).map_err(|error| error.at(at.site())),
        };
        let (values, is_list) = match at.value() {
            Value::Null => (Vec::new(), false),
            Value::List(_) => {
                let items = at.list(true)?;
                (items.iter().map(field).collect::<Result<_>>()?, true)
            }
            _ => ([field(at)?].into(), false),
        };
        Ok(Self {
            name: name.into(),
            values,
            is_list,
            site: at.site(),
        })
    }

    /// Evaluates the templates. A value that consists of a single expression may evaluate to a list
    /// or a boolean.
    fn resolve(&self, env: &Env<'_>) -> Result<Self> {
        let (name, mut new) = (&*self.name, self.clone());
        new.values.clear();
        for field in &self.values {
            let whole = match field {
                Field::Ready(_) => None,
                Field::Deferred(template) => env.whole(&template.text)?,
            };
            match whole {
                None => new.values.push(Field::Ready(field.resolve(env)?)),
                Some(Value::List(items)) => {
                    new.is_list = true;
                    for item in items.iter() {
                        new.values.push(text(name, item)?);
                    }
                }
                Some(value) => new.values.push(text(name, &value)?),
            }
        }
        if !new.values.iter().all(|value| is_line(value.as_ref())) {
            let text = format!("the value of {name} must be a single line");
            return Err(Error::invalid(text));
        }
        Ok(new)
    }

    fn setting(&self) -> Setting {
        let mut values = self.values.iter().map(|value| value.as_ref().to_string());
        if self.is_list {
            Setting::List(values.collect())
        } else {
            Setting::Option(values.next().unwrap_or_default())
        }
    }

    fn show(&self, purpose: Purpose) -> Value {
        let mut values = self.values.iter().map(|value| match value {
            Field::Ready(text) if purpose == Purpose::Render => Value::text(literal(text)),
            value => value.as_ref().into(),
        });
        if self.is_list {
            Value::list(values.collect())
        } else {
            values.next().unwrap_or(Value::Null)
        }
    }
}

/// Converts a scalar to text. Booleans become `1` or `0`, because not every OpenWrt program
/// understands `true`.
fn text(option: &str, value: &Value) -> Result<Field<Text>> {
    match value {
        Value::Bool(is_on) => Ok(Field::Ready(if *is_on { "1" } else { "0" }.into())),
        Value::Null | Value::List(_) | Value::Map(_) => Err(Error::invalid(format!(
            "{option} must be text, a number, true, false or a list of these"
        ))),
        scalar => Ok(Field::Ready(show::text(scalar))),
    }
}

impl PropertyType for Options {
    const SCHEMA: Schema = Schema::Map;
    const OPTIONAL: bool = true;
    const DEFERRED: bool = true;
    type Resolved = Self;

    fn read(at: &Input<'_>) -> Result<Self> {
        let (mut entries, mut names) = (Vec::new(), NameSet::default());
        for layer in at.layers()? {
            layer.require_written_nulls()?;
            for (name, value) in layer.entries()? {
                if names.insert(name.into()) {
                    entries.push(Entry::read(name, &value)?);
                }
            }
        }
        Ok(Self(entries))
    }

    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Self> {
        let mut entries = Vec::new();
        for entry in &self.0 {
            let blame = |error: Error| error.at(entry.site.clone()).doing(resolving(key));
            entries.push(entry.resolve(env).map_err(blame)?);
        }
        Ok(Self(entries))
    }

    fn show(&self, purpose: Purpose) -> Option<Value> {
        let shown = |entry: &Entry| (entry.name.clone(), entry.show(purpose));
        (!self.0.is_empty()).then(|| Value::Map(self.0.iter().map(shown).collect()))
    }

    /// Marks option values as secret, except those known to be harmless. For example, the value of
    /// `interface` is often also the section name, which must stay readable.
    fn add_secrets(&self, secrets: &mut Secrets) {
        for entry in &self.0 {
            let values = entry.values.iter().map(AsRef::as_ref);
            let hidden = values.filter(|value| shown(&entry.name, value) != *value);
            hidden.for_each(|value| secrets.add(value));
        }
    }

    fn missing() -> Option<Self> {
        Some(Self::default())
    }
}
