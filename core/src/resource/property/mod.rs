//! The properties of resource types.
//!
//! Each property is declared once, in `properties!`. The code that reads, evaluates and shows it is
//! generated from there, as are its command-line flag and its documentation. `types` has the types
//! that several properties have.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Debug;

use self::read::{Block, Input};
use crate::error::{Error, Result};
use crate::hints::or_near_miss;
use crate::render::Env;
use crate::text::secret::{REDACTED, Secrets};
use crate::value::{Text, Value};

pub mod common;
pub(crate) mod defaults;
pub(super) mod foreign;
mod mode;
pub mod read;
pub mod regex;
pub mod tables;
mod types;

pub(crate) use mode::Mode;
pub(crate) use types::bytes;
pub(crate) use types::{LocalPath, Path, RawText, Size, TextValue, Time};

/// The description of a property.
#[derive(Debug)]
pub struct Property {
    /// The key in a manifest.
    pub name: &'static str,
    /// A short description.
    pub about: &'static str,
    /// The long and the short name of its flag for `ccm ensure`, if it has one.
    pub flag: Option<(&'static str, Option<char>)>,
    /// The possible values.
    pub schema: Schema,
    /// Whether the value can be a secret, which is hidden in events, errors and output.
    pub secret: bool,
    /// Whether the property is required.
    pub needed: bool,
    /// The default value.
    pub default: fn() -> Option<Value>,
}

/// The possible values of a property.
#[derive(Clone, Copy, Debug)]
pub enum Schema {
    /// Any text.
    Text,
    /// Text in a format that is described in words: `three or four octal digits`.
    Form(&'static str),
    /// One of these words, or text in another format.
    Words(&'static [&'static str], Option<&'static str>),
    /// `true` or `false`.
    Flag,
    /// A whole number.
    Integer,
    /// A list whose items have the given schema.
    List(&'static Schema),
    /// A map with any keys.
    Map,
    /// A nested map with the given properties.
    Block(&'static [Property]),
}

impl Schema {
    /// Formats the possible values for a message, prefixed with `between`, as in
    /// `: present, absent or a version`. Empty unless the schema is `Words` or `Form`.
    #[must_use]
    pub fn choice(self, between: &str) -> String {
        let all: Vec<&str> = match self {
            Self::Words(words, other) => words.iter().copied().chain(other).collect(),
            Self::Form(form) => alloc::vec![form],
            _ => return String::new(),
        };
        match all.split_last() {
            Some((last, rest)) if !rest.is_empty() => {
                format!("{between}{} or {last}", rest.join(", "))
            }
            _ => format!("{between}{}", all.concat()),
        }
    }
}

/// Why a value is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// For an event, in which secrets are hidden.
    Event,
    /// For a rendered manifest, which can be applied.
    Render,
}

/// Keys and values in the order in which they are shown.
pub(crate) type Fields = Vec<(&'static str, Value)>;

/// A type that a field in `properties!` can have.
pub(crate) trait PropertyType: Sized + Clone + Debug + 'static {
    /// The possible values.
    const SCHEMA: Schema;
    /// Whether the property can be omitted. Its value is then that of [`PropertyType::missing`].
    const OPTIONAL: bool = false;
    /// A keyword that is read as `None`, like an empty string, when the field is an `Option` of
    /// this type.
    const NONE: Option<&'static str> = None;
    /// Whether a value of this type is evaluated when the resource runs. In a list, that is done by
    /// [`PropertyType::resolve_items`].
    const DEFERRED: bool = false;
    /// The type after templates have been evaluated.
    type Resolved: PropertyType;

    /// Reads a value.
    ///
    /// # Errors
    /// When the value is not valid.
    fn read(at: &Input<'_>) -> Result<Self>;

    /// Evaluates a template when the resource runs.
    ///
    /// # Errors
    /// When an expression fails.
    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Self::Resolved>;

    /// Evaluates an item of a list when the resource runs. An expression may give several items.
    ///
    /// # Errors
    /// When an expression fails.
    fn resolve_items(&self, key: &'static str, env: &Env<'_>) -> Result<Vec<Self::Resolved>> {
        Ok(alloc::vec![self.resolve(key, env)?])
    }

    /// The value to show; `None` if the property is omitted.
    fn show(&self, purpose: Purpose) -> Option<Value>;

    /// The value to show if the property is secret.
    fn redacted(&self) -> Option<Value> {
        self.show(Purpose::Event).as_ref().map(redacted)
    }

    /// Adds all texts of the value to a set of secrets.
    fn add_secrets(&self, secrets: &mut Secrets) {
        if let Some(value) = self.show(Purpose::Event) {
            add_texts(&value, secrets);
        }
    }

    /// The value of an omitted property without a default.
    #[must_use]
    fn missing() -> Option<Self> {
        None
    }

    /// Whether the property counts as omitted.
    fn is_empty(&self) -> bool {
        false
    }
}

/// The struct with all properties of a resource type, made by `properties!`.
pub(crate) trait Properties: Sized + Debug + 'static {
    /// The struct after templates have been evaluated.
    type Resolved;
    /// What the type does: one sentence, then an example.
    const ABOUT: &'static str;
    /// The description of each property.
    const TABLE: &'static [Property];
    /// [`PropertyType::DEFERRED`] for each row of the table.
    const DEFERRED: &'static [bool] = &[];
    /// Reads all properties.
    ///
    /// # Errors
    /// When one of them is missing or not valid.
    fn read(block: &Block<'_>) -> Result<Self>;
    /// Evaluates all templates.
    ///
    /// # Errors
    /// When an expression fails.
    fn resolve(&self, env: &Env<'_>) -> Result<Self::Resolved>;
    /// The wanted state as text.
    fn ensure(&self) -> Text;
    /// All properties except `ensure` and those that have their default value.
    fn show(&self, purpose: Purpose) -> Fields;
    /// The texts of all secret properties.
    fn secrets(&self) -> Secrets;
}

/// A struct of evaluated properties.
pub(crate) trait Resolved: Sized {
    /// The struct before templates are evaluated.
    type Read: Properties<Resolved = Self>;
}

/// Declares the properties of a resource type: a struct whose fields are [`PropertyType`]s.
///
/// `ensure` comes first. The doc comment of a field is its help text, and its default follows after
/// `=`. Fields of the type `T` are templates that are evaluated when the resource runs.
/// `#[flag("name", 'n')]` gives the flag another name. `#[secret]` marks a value that must not be
/// shown. `#[secret(method)]` does so if a method of the struct returns true.
///
/// A field that is not a property follows the struct, after `derived`, with its initial value.
macro_rules! properties {
    (
        $(#[doc = $about:literal])+
        pub(crate) struct $name:ident $(<$t:ident>)? {
            $(
                $(#[doc = $help:literal])+
                $(#[flag($flag:literal $(, $letter:literal)?)])?
                $(#[secret $(($when:ident))?])?
                $key:ident: $kind:ty $(= $default:expr)?,
            )+
        }
        $($(#[doc = $why:literal])+ derived $derived:ident: $derived_kind:ty = $initial:expr;)*
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, Debug)]
        pub(crate) struct $name $(<$t = $crate::value::Text>)? {
            $($(#[doc = $help])+ pub(crate) $key: $kind,)+
            $($(#[doc = $why])+ pub(crate) $derived: $derived_kind,)*
        }

        const _: () = {
            use $crate::resource::property;

            impl $(<$t: property::TextValue>)? property::Properties for $name $(<$t>)? {
                type Resolved = $name $(<$t::Resolved>)?;
                const ABOUT: &'static str = concat!($($about, "\n"),+);
                const TABLE: &'static [property::Property] = &[$(property::Property {
                    name: stringify!($key),
                    about: concat!($($help),+),
                    flag: Some(property::flag!($key $(, $flag $(, $letter)?)?)),
                    schema: <$kind as property::PropertyType>::SCHEMA,
                    secret: property::is_marked!($(secret $($when)?)?),
                    needed: !<$kind as property::PropertyType>::OPTIONAL
                        $(&& property::no!($default))?,
                    default: || {
                        let default: Option<$kind> = property::optional!($($default)?);
                        property::PropertyType::show(&default?, property::Purpose::Event)
                    },
                }),+];
                const DEFERRED: &'static [bool] =
                    &[$(<$kind as property::PropertyType>::DEFERRED),+];

                fn read(
                    block: &$crate::resource::property::read::Block<'_>,
                ) -> $crate::error::Result<Self> {
                    Ok(Self {$(
                        $key: property::read(block, stringify!($key), || {
                            property::optional!($($default)?)
                        })?,
                    )+ $($derived: $initial,)*})
                }

                fn resolve(
                    &self,
                    env: &$crate::render::Env<'_>,
                ) -> $crate::error::Result<Self::Resolved> {
                    use property::PropertyType;
                    Ok($name {$(
                        $key: PropertyType::resolve(
                            &self.$key,
                            stringify!($key),
                            env,
                        )?,
                    )+ $($derived: Clone::clone(&self.$derived),)*})
                }

                fn ensure(&self) -> $crate::value::Text {
                    property::word(&self.ensure)
                }

                fn show(&self, purpose: property::Purpose) -> property::Fields {
                    let mut shown = [$({
                        let is_secret = property::is_secret!(self $(, $($when)?)?);
                        property::show(&self.$key, purpose, is_secret)
                    },)+];
                    // Use the same property table as `TYPES` does, so that the binary does not
                    // contain a second copy.
                    type Read = <$name as property::Resolved>::Read;
                    property::shown(<Read as property::Properties>::TABLE, &mut shown)
                }

                fn secrets(&self) -> $crate::text::secret::Secrets {
                    let mut secrets = $crate::text::secret::Secrets::default();
                    $(if property::is_secret!(self $(, $($when)?)?) {
                        property::PropertyType::add_secrets(&self.$key, &mut secrets);
                    })+
                    secrets
                }
            }

            impl property::Resolved for $name {
                type Read = $name $(<property::waiting!($t)>)?;
            }
        };
    };
}
pub(crate) use properties;

macro_rules! flag {
    ($key:ident) => {
        (stringify!($key), None)
    };
    ($key:ident, $name:literal) => {
        ($name, None)
    };
    ($key:ident, $name:literal, $letter:literal) => {
        ($name, Some($letter))
    };
}
pub(crate) use flag;

macro_rules! optional {
    () => {
        None
    };
    ($value:expr) => {
        Some($value)
    };
}
pub(crate) use optional;

macro_rules! no {
    ($value:expr) => {
        false
    };
}
pub(crate) use no;

macro_rules! is_marked {
    () => {
        false
    };
    (secret $($when:ident)?) => {
        true
    };
}
pub(crate) use is_marked;

/// Whether a property is secret: never, always, or while a method of its struct is true.
macro_rules! is_secret {
    ($of:expr) => {
        false
    };
    ($of:expr,) => {
        true
    };
    ($of:expr, $when:ident) => {
        $of.$when()
    };
}
pub(crate) use is_secret;

macro_rules! waiting {
    ($t:ident) => {
        $crate::render::Field<$crate::value::Text>
    };
}
pub(crate) use waiting;

/// Replaces every scalar with the redaction marker, keeping the structure of maps and lists.
pub(super) fn redacted(value: &Value) -> Value {
    match value {
        Value::Map(map) => {
            let hidden = |(key, value): (&Text, &Value)| (key.clone(), redacted(value));
            Value::Map(map.iter().map(hidden).collect())
        }
        Value::List(items) => Value::list(items.iter().map(redacted).collect::<Vec<_>>()),
        _ => REDACTED.into(),
    }
}

fn add_texts(value: &Value, secrets: &mut Secrets) {
    match value {
        Value::Text(text) => secrets.add(text),
        Value::Map(map) => map.iter().for_each(|(_, value)| add_texts(value, secrets)),
        Value::List(items) => items.iter().for_each(|item| add_texts(item, secrets)),
        // Numbers and booleans are not treated as secrets: they are too common in messages.
        _ => {}
    }
}

/// Reads a property, or returns its default.
pub(crate) fn read<K: PropertyType>(
    block: &Block<'_>,
    key: &'static str,
    default: fn() -> Option<K>,
) -> Result<K> {
    if let Some(at) = block.at(key) {
        let given = K::read(&at)?;
        if !given.is_empty() {
            return Ok(given);
        }
        block.warn_of_empty(key);
    }
    default()
        .or_else(K::missing)
        .ok_or_else(|| needed(block, key, K::SCHEMA))
}

/// Refuses the default of `ensure` unless it `is_obvious`. It never is for an `ensure:` without a
/// value, which may have lost an `absent`.
pub(crate) fn check_default_ensure(
    block: &Block<'_>,
    schema: Schema,
    is_obvious: bool,
) -> Result<()> {
    if block.node("ensure").is_none() && (!is_obvious || block.has_key("ensure")) {
        return Err(needed(block, "ensure", schema));
    }
    Ok(())
}

#[cold]
fn needed(block: &Block<'_>, key: &str, schema: Schema) -> Error {
    let text = format!("{key} is required{}", schema.choice(": "));
    block.fault(key, text).requiring(key)
}

/// The requested `ensure` value, for events. [`PropertyType::NONE`] is shown as empty text, so in
/// that case the word from the manifest is used.
pub(crate) fn requested(read: &dyn Fn() -> Text, block: &Block<'_>) -> Text {
    // The usual words mean the same in each type that has them. Share the text of the manifest.
    if let Some(written) = block.node("ensure").and_then(|node| node.shared_text())
        && matches!(&**written, "present" | "absent" | "directory")
    {
        return written.clone();
    }
    let ensure = read();
    match &*ensure {
        "" => block.filled("ensure").ok().flatten().unwrap_or(ensure),
        _ => ensure,
    }
}

pub(crate) fn word(ensure: &impl PropertyType) -> Text {
    match ensure.show(Purpose::Event) {
        Some(Value::Text(word)) => word,
        _ => "".into(),
    }
}

/// The value of a property for display. Secrets are redacted, except in a rendered manifest.
pub(crate) fn show<K: PropertyType>(value: &K, purpose: Purpose, is_secret: bool) -> Option<Value> {
    if is_secret && purpose == Purpose::Event {
        value.redacted()
    } else {
        value.show(purpose)
    }
}

/// Selects the properties to show: all except `ensure` and those that have their default value.
pub(crate) fn shown(table: &[Property], all: &mut [Option<Value>]) -> Fields {
    let differs = |row: &Property, value: &Value| match ((row.default)(), value) {
        (Some(Value::Text(default)), Value::Text(value)) => default != *value,
        (Some(Value::Bool(default)), Value::Bool(value)) => default != *value,
        _ => true,
    };
    let given = table
        .iter()
        .zip(all)
        .skip(1)
        .filter_map(|(row, value)| Some((row, value.take()?)));
    given
        .filter(|(row, value)| differs(row, value))
        .map(|(row, value)| (row.name, value))
        .collect()
}

/// Declares an enum whose values are fixed words.
macro_rules! keywords {
    (
        $(#[$meta:meta])*
        pub(crate) enum $name:ident {
            $($(#[doc = $about:literal])+ $variant:ident = $word:literal,)+
        }
        $(None = $none:literal)?
    ) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum $name { $($(#[doc = $about])+ $variant,)+ }

        impl $name {
            /// The word in a manifest.
            #[must_use]
            pub(crate) fn word(self) -> &'static str {
                match self { $(Self::$variant => $word,)+ }
            }
        }

        impl $crate::resource::property::PropertyType for $name {
            const SCHEMA: $crate::resource::property::Schema =
                $crate::resource::property::Schema::Words(&[$($word),+ $(, $none)?], None);
            $(const NONE: Option<&'static str> = Some($none);)?
            $crate::resource::property::ready!();
            fn read(at: &$crate::resource::property::read::Input<'_>) -> $crate::error::Result<Self> {
                match &*at.text()? {
                    $($word => Ok(Self::$variant),)+
                    other => Err($crate::resource::property::no_word(at, other, Self::SCHEMA)),
                }
            }
            fn show(&self, _: $crate::resource::property::Purpose) -> Option<$crate::value::Value> {
                Some(self.word().into())
            }
        }
    };
}
pub(crate) use keywords;

keywords! {
    /// The wanted state of most types.
    pub(crate) enum Ensure {
        /// The resource exists.
        Present = "present",
        /// The resource does not exist.
        Absent = "absent",
    }
}

#[cold]
pub(crate) fn no_word(at: &Input<'_>, found: &str, schema: Schema) -> Error {
    let hint = match schema {
        Schema::Words(words, _) => {
            or_near_miss(at.block().word_advice(at.key, found, words), found, words)
        }
        _ => String::new(),
    };
    at.fault(format!(
        "{} must be {}, found {found}{hint}",
        at.key,
        schema.choice("")
    ))
}

/// Implements `resolve` as a clone, for property types that contain no templates.
macro_rules! ready {
    () => {
        type Resolved = Self;
        fn resolve(
            &self,
            _: &'static str,
            _: &$crate::render::Env<'_>,
        ) -> $crate::error::Result<Self> {
            Ok(self.clone())
        }
    };
}
pub(crate) use ready;
