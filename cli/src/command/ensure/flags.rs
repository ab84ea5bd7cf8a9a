//! Generates the flags of `ccm ensure` from the property tables in `core`, and converts given flags
//! back into properties.

use std::sync::LazyLock;

use argh::{FlagInfoKind, Optionality, SubCommandInfo};
use ccm_core::parts;
use ccm_core::resource::tables::{COMMON, CONTROL, HEALTH_CHECK};
use ccm_core::resource::{Property, Schema, TYPES, Type};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};

use super::exclusive;
use crate::flag::{Argument, Command, Flag, option, switch, whole_number};

/// The flags of the properties that all types have.
pub(crate) fn common_flags() -> &'static [Flag] {
    static FLAGS: LazyLock<Vec<Flag>> = LazyLock::new(|| {
        let rows = COMMON.iter().chain(CONTROL).chain(HEALTH_CHECK);
        rows.flat_map(flags_of).collect()
    });
    &FLAGS
}

/// Returns the subcommands of `ccm ensure`: one per resource type, plus `api`. The `apply` type is
/// omitted, since `ccm apply` covers it.
pub(crate) fn types() -> Vec<SubCommandInfo> {
    ccm_core::need!("ensure", Vec::new());
    let types = TYPES
        .iter()
        .filter(|kind| kind.name != "apply" && !parts::lacks(kind.name));
    let commands = types.map(command).chain([api()]);
    let info = |command: Command| SubCommandInfo {
        name: command.name,
        command,
    };
    commands.map(info).collect()
}

fn api() -> Command {
    let data = "data for templates, a YAML or JSON file";
    let yaml = "answer in YAML, not JSON";
    let flags = vec![option("--data", None, "FILE", data), switch("--yaml", yaml)];
    let how = argument("piped", Optionality::Required, "the word piped");
    Command {
        name: "api",
        description: "Reads one resource from standard input and answers with what happened, for other programs.",
        flags: flags.leak(),
        positionals: vec![how].leak(),
        ..Command::default()
    }
}

fn argument(name: &'static str, optionality: Optionality, description: &'static str) -> Argument {
    Argument {
        name,
        description,
        optionality,
        hidden: false,
    }
}

/// The properties that are given as arguments after the name.
pub(super) fn places(kind: &Type) -> &'static [&'static str] {
    match kind.name {
        "archive" => &["url"],
        "scaffold" => &["source", "ensure"],
        _ => match kind.own().next() {
            Some(Property {
                schema: Schema::Words([_, _, ..], _),
                ..
            }) => &["ensure"],
            _ => &[],
        },
    }
}

/// Returns the keywords that a type accepts for `ensure`. The list is empty if there is only one,
/// since the type then takes no `ensure` argument.
pub(crate) fn states(kind: &'static Type) -> Vec<&'static str> {
    let ensure = kind.own().next();
    let words = ensure.map_or_else(Vec::new, |ensure| words(ensure.schema));
    if words.len() > 1 { words } else { Vec::new() }
}

/// Returns each flag of a type that accepts a fixed set of keywords, together with those keywords.
pub(crate) fn values(kind: &'static Type) -> Vec<(&'static str, Vec<&'static str>)> {
    let values = |property: &'static Property| {
        let words = match property.name {
            "provider" => (kind.providers)()
                .iter()
                .map(|provider| provider.name)
                .collect(),
            _ => words(property.schema),
        };
        let flags = flags_of(property).into_iter();
        flags.map(move |flag| (flag.long, words.clone()))
    };
    let properties = kind
        .properties()
        .filter(|property| property.name != "ensure");
    let values = properties.flat_map(values);
    values.filter(|(_, words)| !words.is_empty()).collect()
}

fn words(schema: Schema) -> Vec<&'static str> {
    match schema {
        Schema::Words(words, _) => words.to_vec(),
        Schema::List(item) => words(*item),
        _ => Vec::new(),
    }
}

fn command(kind: &'static Type) -> Command {
    let mut flags = more(kind.name);
    for flag in kind.own().skip(1).flat_map(flags_of) {
        if !flags.iter().any(|other| other.long == flag.long) {
            flags.push(flag);
        }
    }
    let mut arguments = vec![argument("name", Optionality::Required, "the name")];
    for place in places(kind) {
        let property = kind.own().find(|property| property.name == *place);
        let about = property.map_or("", |property| match property.schema {
            Schema::Words(..) => property.schema.choice("").leak(),
            _ => property.about.trim(),
        });
        arguments.push(argument(place, Optionality::Optional, about));
    }
    Command {
        name: kind.name,
        description: kind.summary(),
        flags: flags.leak(),
        positionals: arguments.leak(),
        ..Command::default()
    }
}

/// Returns a type's extra flags, which do not correspond to exactly one property.
fn more(kind: &str) -> Vec<Flag> {
    match kind {
        "file" => {
            let owner = "owner and group (default: those of the caller)";
            let content = "a file that contains the content, a template";
            let values = "the keys for --into ini, json or words, such as '{all: {gpu_mem: 32}}'";
            let stream = "the stream of the service registry (REGISTRATION)";
            vec![
                option("--owner", None, "USER:GROUP", owner),
                option("--content-file", None, "FILE", content),
                option("--values", None, "YAML", values),
                option("--registration", Some('R'), "STREAM", stream),
            ]
        }
        "archive" => {
            let owner = "owner and group (default: those of the caller)";
            let header = "a header for the web server";
            let mut header = option("--header", Some('H'), "NAME:VALUE", header);
            header.optionality = Optionality::Repeating;
            vec![option("--owner", None, "USER:GROUP", owner), header]
        }
        "uci" => [
            ("--option", "an option of the section; empty removes it"),
            ("--list", "a value of a list of the section"),
        ]
        .map(|(long, about)| Flag {
            optionality: Optionality::Repeating,
            ..option(long, None, "NAME=VALUE", about)
        })
        .into_iter()
        .chain([switch(
            "--reload",
            "after a change, reload the services that read the file",
        )])
        .collect(),
        "package" => vec![Flag {
            optionality: Optionality::Repeating,
            ..option("--answer", None, "QUESTION=VALUE", "an answer for debconf")
        }],
        "service" => vec![switch("--disable", "do not start it at boot")],
        _ => Vec::new(),
    }
}

/// Builds the flags for `property`. A boolean gets `--NAME` if it defaults to false, `--no-NAME` if
/// it defaults to true, and both if it has no default.
fn flags_of(property: &'static Property) -> Vec<Flag> {
    let Some((name, short)) = flag_name(property) else {
        return Vec::new();
    };
    let about = property.about.trim();
    let flag = |long: String, kind, optionality, description| Flag {
        kind,
        optionality,
        long: long.leak(),
        short,
        description,
        hidden: false,
    };
    let on = || {
        let long = format!("--{name}");
        flag(long, FlagInfoKind::Switch, Optionality::Optional, about)
    };
    let off = || {
        let about = format!("turn off {name}: {about}").leak();
        let long = format!("--no-{name}");
        flag(long, FlagInfoKind::Switch, Optionality::Optional, about)
    };
    let option = |optionality| {
        let arg_name = value_name(property);
        flag(
            format!("--{name}"),
            FlagInfoKind::Option { arg_name },
            optionality,
            about,
        )
    };
    match (property.schema, (property.default)()) {
        (Schema::Flag, Some(Value::Bool(true))) => vec![off()],
        (Schema::Flag, Some(_)) => vec![on()],
        (Schema::Flag, None) => vec![on(), off()],
        (Schema::Map | Schema::Block(_), _) => Vec::new(),
        (Schema::List(_), _) => vec![option(Optionality::Repeating)],
        _ => vec![option(Optionality::Optional)],
    }
}

/// The long and the short name of a property's flag. Flags are written with hyphens.
fn flag_name(property: &Property) -> Option<(String, Option<char>)> {
    let (name, short) = property.flag?;
    Some((name.replace('_', "-"), short))
}

/// The name of a flag's value in a usage: `N`, `NAME=value`, `MODE`.
fn value_name(property: &Property) -> &'static str {
    let schema = match property.schema {
        Schema::List(item) => *item,
        schema => schema,
    };
    match schema {
        Schema::Integer => "N",
        Schema::Map => "KEY=VALUE",
        Schema::Form(form) if !form.contains(' ') => form,
        _ => property.name.to_uppercase().leak(),
    }
}

/// The flags for properties that were given, as `NAME=VALUE`. A switch has an empty value.
pub(super) struct GivenFlags<'a>(pub(super) &'a [String]);

impl GivenFlags<'_> {
    pub(super) fn values(&self, name: &str) -> impl Iterator<Item = &str> {
        let pairs = self.0.iter().filter_map(|pair| pair.split_once('='));
        let given = pairs.filter(move |(given, _)| *given == name);
        given.map(|(_, value)| value)
    }

    pub(super) fn value(&self, name: &str) -> Option<&str> {
        self.values(name).next()
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.value(name).is_some()
    }

    /// Converts the given flags into manifest values for the properties in `table`.
    pub(super) fn properties<'p>(&self, table: impl Iterator<Item = &'p Property>) -> Result<Map> {
        let mut properties = Map::new();
        for property in table {
            let value = match property.schema {
                Schema::Block(rows) => self.block(rows)?,
                Schema::List(Schema::Block(rows)) => {
                    self.block(rows)?.map(|block| Value::list(vec![block]))
                }
                schema => match flag_name(property) {
                    Some((name, _)) => self.property(&name, schema)?,
                    None => None,
                },
            };
            if let Some(value) = value {
                properties.insert(property.name, value);
            }
        }
        Ok(properties)
    }

    fn block(&self, rows: &[Property]) -> Result<Option<Value>> {
        let properties = self.properties(rows.iter())?;
        Ok((!properties.is_empty()).then_some(Value::Map(properties)))
    }

    fn property(&self, name: &str, schema: Schema) -> Result<Option<Value>> {
        let read = |schema: Schema, text: &str| match schema {
            Schema::Integer => whole_number::<i64>(text)
                .map(Value::from)
                .map_err(|why| Error::invalid(format!("--{name} cannot be {text:?}: {why}"))),
            _ => Ok(text.into()),
        };
        match schema {
            Schema::Flag => {
                let opposite = format!("no-{name}");
                match (self.has(name), self.has(&opposite)) {
                    (true, true) => Err(exclusive(&format!("--{name}"), &format!("--{opposite}"))),
                    (false, false) => Ok(None),
                    (is_on, _) => Ok(Some(is_on.into())),
                }
            }
            Schema::List(item) => {
                let items = self.values(name).map(|text| read(*item, text));
                let items = items.collect::<Result<Vec<Value>>>()?;
                Ok((!items.is_empty()).then(|| Value::list(items)))
            }
            schema => self.value(name).map(|text| read(schema, text)).transpose(),
        }
    }
}
