//! Keeps private data out of the events that a session saves.
//!
//! A later call finds an event by its real name, and may not know the secret in it. So a saved name
//! has `REDACTED-` and a short digest of the real name in place of its first secret.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;

use crate::engine::event::{Event, Properties};
use crate::error::Result;
use crate::resource::{Reference, Type, short_digest};
use crate::span::Source;
use crate::text::secret::{REDACTED, Secrets, hide_credentials};
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, NameMap, Text, Value};

/// The saved names that lack a secret, by their types and digests.
#[derive(Clone, Debug, Default)]
pub(in crate::engine) struct SavedNames(NameMap<Text>);

impl SavedNames {
    /// Adds the name or alias of an event, if it has a digest.
    pub(in crate::engine) fn add(&mut self, kind: &str, name: &Text) {
        if let Some((_, digest)) = split(name)
            && let key = [kind, "#", digest].concat()
            && !self.0.contains_key(&key)
        {
            self.0.insert(key.into(), name.clone());
        }
    }

    /// The saved name of the resource that has this real or saved `name`.
    pub(in crate::engine) fn of(&self, kind: &str, name: &str) -> Option<&Text> {
        if self.0.is_empty() {
            return None;
        }
        if let Some((_, digest)) = split(name) {
            return self.0.get(&[kind, "#", digest].concat());
        }
        let name = hide_credentials(name);
        let saved = self.0.get(&[kind, "#", &digest(&name)].concat())?;
        // Many names have the same digest.
        name.starts_with(split(saved)?.0).then_some(saved)
    }
}

/// The JSON of an event, as a session saves it.
///
/// Output shows what is typed in a manifest. A saved command does not even keep that, since the
/// "manifest" of `ccm ensure` is a command line.
pub(super) fn to_json(event: &Event, private: &Secrets) -> Result<String> {
    let shown = json::to_string(&*event.without(private), JsonStyle::PRETTY)?;
    let common = match &event.properties {
        Some(Properties::Resolved(resource)) if !private.is_empty() => &resource.common,
        Some(Properties::Written(resource)) if !private.is_empty() => &resource.common,
        Some(_) | None => return Ok(shown),
    };
    let (kind, is_command) = (event.kind.name, event.kind.interaction.is_command);
    if !is_command && common.subscribe.is_empty() && !has_arguments(kind, &event.name) {
        return Ok(shown);
    }
    let hide = |(key, value): (&Text, &Value)| {
        let saved = match (&**key, value) {
            ("name", _) => Value::text(name(kind, &event.name, private)),
            ("alias", Value::Text(alias)) => Value::text(name(kind, alias, private)),
            ("subscribe", _) => {
                let all = common.subscribe.iter();
                Value::list(all.map(|to| reference(to, private)).collect())
            }
            (key, _) if is_command && !WORDS.contains(&key) => private.hide_in(value, &[]),
            _ => value.clone(),
        };
        (key.clone(), saved)
    };
    let member = |(key, value): (&Text, &Value)| match (&**key, value) {
        ("properties" | "status", Value::Map(map)) => {
            (key.clone(), Value::Map(map.iter().map(hide).collect()))
        }
        _ => hide((key, value)),
    };
    let shown = json::read(&Source::internal(shown))?;
    let members = shown.as_map().into_iter().flat_map(Map::iter);
    json::to_string(
        &Value::Map(members.map(member).collect()),
        JsonStyle::PRETTY,
    )
}

fn reference(to: &Reference, private: &Secrets) -> Value {
    let saved = to.with_name(&name(to.kind(), to.name(), private));
    Value::Text(saved.text().clone())
}

/// The saved form of a name or alias.
fn name<'a>(kind: &str, real: &'a str, private: &Secrets) -> Cow<'a, str> {
    let plain = hide_credentials(real);
    let secret = private.found_in(&plain).next();
    let Some(secret) = secret.filter(|_| has_arguments(kind, real)) else {
        return plain;
    };
    let mark = format!("{REDACTED}-{}", digest(&plain));
    let marked = plain.replacen(secret, &mark, 1);
    private.hide_except(&marked, &[&mark]).into_owned().into()
}

/// Whether a name can contain a secret. As in the output, paths and accounts are public.
fn has_arguments(kind: &str, name: &str) -> bool {
    Type::from_name(kind)
        .is_some_and(|kind| kind.interaction.is_command || (!kind.is_path && name.contains(' ')))
}

fn digest(name: &str) -> String {
    format!("{:0>DIGITS$}", short_digest(&[name.into()]))
}

/// The start of a saved name, and its digest.
fn split(name: &str) -> Option<(&str, &str)> {
    name.match_indices(REDACTED).find_map(|(at, _)| {
        let (start, rest) = name.split_at(at);
        let digest = rest.strip_prefix(REDACTED)?.strip_prefix('-')?;
        let is_hex = |digest: &&str| digest.bytes().all(|digit| digit.is_ascii_hexdigit());
        Some((start, digest.get(..DIGITS).filter(is_hex)?))
    })
}

/// The length of a digest.
const DIGITS: usize = 6;

/// The members that readers parse, or compare with fixed words.
const WORDS: [&str; 9] = [
    "protocol",
    "event_id",
    "timestamp",
    "type",
    "provider",
    "ensure",
    "requested_ensure",
    "final_ensure",
    "timeout",
];
