//! The types that a property can have. Resource types define more, such as the mode of a file.

use alloc::format;
use alloc::vec::Vec;
use core::ops::Deref;

use super::read::{Input, resolving};
use super::{PropertyType, Purpose, Schema, ready};
use crate::error::Result;
use crate::render::{Env, Field, literal, literals};
use crate::resource::Reference;
use crate::resource::system::paths::at_new_home;
use crate::text::secret::Secrets;
use crate::value::{Map, Text, Value};

/// Text, or a template: the type `T` in `properties!`.
pub(crate) trait TextValue: PropertyType<Resolved = Text> + AsRef<str> {
    /// Makes a value from text that is not a template.
    fn ready(text: Text) -> Self;
    /// The text; `None` for a template.
    fn known(&self) -> Option<&Text>;
}

/// Text that is evaluated when it is read. Empty text counts as omitted.
impl PropertyType for Text {
    const SCHEMA: Schema = Schema::Text;
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        at.text()
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        Some(if purpose == Purpose::Render {
            Value::text(literal(self))
        } else {
            Value::Text(self.clone())
        })
    }
    fn is_empty(&self) -> bool {
        str::is_empty(self)
    }
}

impl TextValue for Text {
    fn ready(text: Text) -> Self {
        text
    }
    fn known(&self) -> Option<&Text> {
        Some(self)
    }
}

/// Text that is evaluated when the resource runs.
impl PropertyType for Field<Text> {
    const SCHEMA: Schema = Schema::Text;
    const DEFERRED: bool = true;
    type Resolved = Text;
    fn read(at: &Input<'_>) -> Result<Self> {
        at.field()
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Text> {
        if let Self::Ready(text) = self {
            return Ok(text.clone());
        }
        // When only paths are needed, evaluate nothing but `source` and `creates`. Otherwise, as in
        // the reference, only `content` may evaluate to a list or a map.
        let text = match key {
            _ if !matches!(key, "source" | "creates") && env.world().is_for_paths() => {
                Ok(self.as_ref().into())
            }
            "content" => Self::resolve(self, &env.for_content(self.as_ref())),
            _ => self.scalar(env),
        };
        text.map_err(|error| error.doing(resolving(key)))
    }
    fn resolve_items(&self, key: &'static str, env: &Env<'_>) -> Result<Vec<Text>> {
        if env.world().is_for_paths() {
            return Ok(Vec::new());
        }
        self.items(env).map_err(|error| error.doing(resolving(key)))
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(self.as_ref().into())
    }
    fn is_empty(&self) -> bool {
        self.as_ref().is_empty()
    }
}

impl TextValue for Field<Text> {
    fn ready(text: Text) -> Self {
        Self::Ready(text)
    }
    fn known(&self) -> Option<&Text> {
        Self::ready(self)
    }
}

/// A text property for which an empty string is a real value, rather than counting as omitted.
#[derive(Clone, Debug)]
pub(crate) struct RawText<T>(pub T);

impl<T: TextValue> PropertyType for RawText<T> {
    const SCHEMA: Schema = Schema::Text;
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = RawText<Text>;
    fn read(at: &Input<'_>) -> Result<Self> {
        T::read(at).map(Self)
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<RawText<Text>> {
        self.0.resolve(key, env).map(RawText)
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        let known = self.0.known().cloned();
        Some(known.map_or_else(|| self.0.as_ref().into(), Value::Text))
    }
}

/// A path, in which `~` is a home directory. Each property that is a path has this type,
/// [`LocalPath`] or a type made of them.
#[derive(Clone, Debug)]
pub(crate) struct Path<T = Text>(T);

impl<T: TextValue> Path<T> {
    /// Expands a leading `~`. A path that is still a template is kept as written.
    fn new(path: T, env: &Env<'_>) -> Self {
        let at_home = path.known().and_then(|path| env.at_home(path));
        Self(at_home.map_or(path, |path| T::ready(path.into())))
    }
}

impl From<&str> for Path {
    fn from(path: &str) -> Self {
        Self(path.into())
    }
}

impl<T: TextValue> Deref for Path<T> {
    type Target = str;
    fn deref(&self) -> &str {
        self.0.as_ref()
    }
}

impl<T: TextValue> PropertyType for Path<T> {
    const SCHEMA: Schema = Schema::Text;
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = Path;
    fn read(at: &Input<'_>) -> Result<Self> {
        Ok(Self::new(T::read(at)?, at.env()))
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Path> {
        let path = self.0.resolve(key, env)?;
        Ok(Path::new(
            at_new_home(&path, env)?.map_or(path, Into::into),
            env,
        ))
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.0.show(purpose)
    }
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// A path relative to the directory of the manifest.
#[derive(Clone, Debug)]
pub(crate) struct LocalPath<T>(pub T);

impl<T: TextValue> PropertyType for LocalPath<T> {
    const SCHEMA: Schema = Schema::Form("a path");
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = LocalPath<Text>;
    fn read(at: &Input<'_>) -> Result<Self> {
        T::read(at).map(Self)
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<LocalPath<Text>> {
        let near = self.0.resolve(key, env)?;
        Ok(LocalPath(if near.is_empty() {
            near
        } else {
            env.find(&near)?.into()
        }))
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(self.0.as_ref().into())
    }
    fn is_empty(&self) -> bool {
        self.0.as_ref().is_empty()
    }
}

/// A duration.
#[derive(Clone, Debug)]
pub(crate) struct Time {
    /// The duration as written.
    text: Text,
    /// The duration.
    pub time: core::time::Duration,
}

impl PropertyType for Time {
    const SCHEMA: Schema = Schema::Form("a duration, such as 1m30s");
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        at.duration().map(|(text, time)| Self { text, time })
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(Value::Text(self.text.clone()))
    }
    fn is_empty(&self) -> bool {
        self.text.is_empty()
    }
}

/// A number of bytes.
#[derive(Clone, Debug)]
pub(crate) struct Size {
    /// The size as written.
    text: Text,
    /// The number of bytes.
    pub bytes: u64,
}

impl PropertyType for Size {
    const SCHEMA: Schema = Schema::Form("a size, such as 500M or 2G");
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        let text = at.text()?;
        let bytes = bytes(&text).ok_or_else(|| {
            at.fault(format!(
                "{} must be a size such as 500M or 2G, found {text}",
                at.key
            ))
        })?;
        Ok(Self { text, bytes })
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(Value::Text(self.text.clone()))
    }
    fn is_empty(&self) -> bool {
        self.text.is_empty()
    }
}

/// Parses a size with the suffix `K`, `M` or `G` (powers of 1024) into bytes. An empty string
/// yields 0.
pub(crate) fn bytes(text: &str) -> Option<u64> {
    const UNITS: [(char, u64); 3] = [('K', 1 << 10), ('M', 1 << 20), ('G', 1 << 30)];
    if text.is_empty() {
        return Some(0);
    }
    let (unit, factor) = UNITS.iter().find(|(unit, _)| text.ends_with(*unit))?;
    let number: u64 = text.strip_suffix(*unit)?.parse().ok()?;
    number.checked_mul(*factor)
}

impl PropertyType for bool {
    const SCHEMA: Schema = Schema::Flag;
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        at.flag()
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some((*self).into())
    }
}

impl PropertyType for i32 {
    const SCHEMA: Schema = Schema::Integer;
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        let int = at.integer()?;
        let number = int.as_i64().and_then(|number| Self::try_from(number).ok());
        number.ok_or_else(|| at.fault(format!("{}: {int} is out of range", at.key)))
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(i64::from(*self).into())
    }
}

impl PropertyType for Reference {
    const SCHEMA: Schema = Schema::Form("type#name");
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        at.reference(true)
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.text().show(purpose)
    }
}

/// A free-form map, merged over the same property in `defaults`.
impl PropertyType for Map {
    const SCHEMA: Schema = Schema::Map;
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        at.data()
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        let data = Value::Map(self.clone());
        Some(if purpose == Purpose::Render {
            literals(&data)
        } else {
            data
        })
    }
}

impl<K: PropertyType> PropertyType for Option<K> {
    const SCHEMA: Schema = K::SCHEMA;
    const OPTIONAL: bool = true;
    const DEFERRED: bool = K::DEFERRED;
    type Resolved = Option<K::Resolved>;
    fn read(at: &Input<'_>) -> Result<Self> {
        match K::NONE {
            Some(word) if [word, ""].contains(&&*at.text()?) => Ok(None),
            _ => K::read(at).map(Some),
        }
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Self::Resolved> {
        let resolved = self
            .as_ref()
            .map(|value| value.resolve(key, env))
            .transpose()?;
        Ok(resolved.filter(|value| !value.is_empty()))
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.as_ref()?.show(purpose)
    }
    fn redacted(&self) -> Option<Value> {
        self.as_ref()?.redacted()
    }
    fn add_secrets(&self, secrets: &mut Secrets) {
        if let Some(value) = self {
            value.add_secrets(secrets);
        }
    }
    fn missing() -> Option<Self> {
        Some(None)
    }
    fn is_empty(&self) -> bool {
        self.as_ref().is_none_or(PropertyType::is_empty)
    }
}

impl<K: PropertyType> PropertyType for Vec<K> {
    const SCHEMA: Schema = Schema::List(&K::SCHEMA);
    const OPTIONAL: bool = true;
    const DEFERRED: bool = K::DEFERRED;
    type Resolved = Vec<K::Resolved>;
    fn read(at: &Input<'_>) -> Result<Self> {
        at.list(K::DEFERRED)?.iter().map(K::read).collect()
    }
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Self::Resolved> {
        let mut items = Vec::new();
        for item in self {
            items.append(&mut item.resolve_items(key, env)?);
        }
        Ok(items)
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        let items: Vec<Value> = self.iter().filter_map(|item| item.show(purpose)).collect();
        (!items.is_empty()).then(|| Value::list(items))
    }
    fn redacted(&self) -> Option<Value> {
        let items: Vec<Value> = self.iter().filter_map(PropertyType::redacted).collect();
        (!items.is_empty()).then(|| Value::list(items))
    }
    fn add_secrets(&self, secrets: &mut Secrets) {
        self.iter().for_each(|item| item.add_secrets(secrets));
    }
    fn missing() -> Option<Self> {
        Some(Self::new())
    }
}
