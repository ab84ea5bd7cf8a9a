//! The steps that revert a resource's change, in addition to restoring its files.
//!
//! A [`Step`] holds fully resolved values and is stored in the journal as a map. A new kind of step
//! needs an arm in each `match` here. Later releases read old journals, so keys may be added but
//! must never change.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::system::accounts;
use super::{Ask, RunCache, StepOptions, exec, mount, planned, service, swap};
use crate::error::Result;
use crate::host::Host;
use crate::value::{Map, Value};

/// How the change of a resource is undone. The default is to restore its files.
#[derive(Debug, Default)]
pub(crate) struct Undo {
    pub(crate) step: Option<Step>,
    /// The refresh command to run again once the old files are restored. Used if `step` already
    /// holds that command's `undo`.
    pub(crate) repeat: Option<Step>,
    /// Whether the change runs a command, even one whose `undo` is `true`.
    pub(crate) is_command: bool,
    /// The calls of nmcli to repeat once the old profiles are restored.
    pub(crate) activations: Vec<String>,
    /// Whether the change only sets the mode or the owner of a file.
    pub(crate) keeps_content: bool,
    /// Whether the change will add a [`Step::Accounts`] while it is made.
    pub(crate) edits_accounts: bool,
    /// Why the change cannot be undone.
    pub(crate) irreversible: Option<&'static str>,
    /// Why the step may not undo the change. A trial does not rely on such a step.
    pub(crate) doubt: Option<&'static str>,
}

impl Undo {
    /// Whether the change runs programs that may change the kernel's network configuration.
    pub(crate) fn acts(&self) -> bool {
        let acts = |step: &Step| match step {
            Step::Revert(_) | Step::Refresh(_) | Step::Module(..) => true,
            Step::Service(before) => before.acts(),
            Step::Mount(_) | Step::Swap(_) | Step::Accounts(_) => false,
        };
        self.is_command || self.irreversible.is_some() || self.step.as_ref().is_some_and(acts)
    }

    pub(super) fn by(step: Step) -> Self {
        Self {
            step: Some(step),
            ..Self::default()
        }
    }

    pub(super) fn of_accounts(edits_accounts: bool) -> Self {
        Self {
            edits_accounts,
            ..Self::default()
        }
    }

    pub(super) fn impossible(reason: &'static str) -> Self {
        Self {
            irreversible: Some(reason),
            ..Self::default()
        }
    }
}

/// A step of an undo.
#[derive(Debug)]
pub(crate) enum Step {
    /// The `undo` command of an `exec`.
    Revert(exec::Stored),
    /// The command of an `exec` that ran as a refresh.
    Refresh(exec::Stored),
    Service(service::Before),
    Mount(mount::Before),
    Swap(swap::Before),
    /// A kernel module, and whether it was loaded.
    Module(String, bool),
    /// The account file entries to restore.
    Accounts(accounts::Lines),
}

impl Step {
    /// The optional build feature that this step needs; `None` if every build can run the step.
    pub(crate) fn part(&self) -> Option<&'static str> {
        match self {
            Self::Revert(_) | Self::Refresh(_) => Some("exec"),
            Self::Mount(_) => Some("mount"),
            Self::Swap(_) => Some("swap"),
            Self::Module(..) => Some("module"),
            Self::Service(_) | Self::Accounts(_) => None,
        }
    }

    pub(crate) fn to_value(&self) -> Value {
        let (kind, mut map) = match self {
            Self::Revert(command) => ("revert", command.to_map()),
            Self::Refresh(command) => ("refresh", command.to_map()),
            Self::Service(before) => ("service", before.to_map()),
            Self::Mount(before) => ("mount", before.to_map()),
            Self::Swap(before) => ("swap", before.to_map()),
            Self::Accounts(lines) => ("accounts", lines.to_map()),
            Self::Module(name, was_loaded) => {
                let mut map = Map::new();
                map.insert("name", &**name);
                map.insert("loaded", *was_loaded);
                ("module", map)
            }
        };
        map.insert("kind", kind);
        map.into()
    }

    /// Reads a step from the journal. Returns `None` for an unknown step, as written by a later
    /// release.
    pub(crate) fn read(step: Stored<'_>) -> Option<Self> {
        Some(match step.text("kind")? {
            "revert" => Self::Revert(exec::Stored::read(step)?),
            "refresh" => Self::Refresh(exec::Stored::read(step)?),
            "service" => Self::Service(service::Before::read(step)?),
            "mount" => Self::Mount(mount::Before::read(step)?),
            "swap" => Self::Swap(swap::Before::read(step)?),
            "accounts" => Self::Accounts(accounts::Lines::read(step)?),
            "module" => Self::Module(step.text("name")?.into(), step.flag("loaded")?),
            _ => return None,
        })
    }
}

/// A map in a journal. A key that is missing or of another type gives `None`.
#[derive(Clone, Copy, Debug)]
pub struct Stored<'a>(pub &'a Value);

impl<'a> Stored<'a> {
    /// Wraps a map from the journal.
    #[must_use]
    pub fn new(map: &'a Value) -> Self {
        Self(map)
    }

    /// The value of a key.
    #[must_use]
    pub fn get(self, key: &str) -> Option<&'a Value> {
        self.0.as_map()?.get(key)
    }

    /// The value of a key, if it is a string.
    #[must_use]
    pub fn text(self, key: &str) -> Option<&'a str> {
        self.get(key)?.as_text()
    }

    /// The value of a key, if it is a boolean.
    #[must_use]
    pub fn flag(self, key: &str) -> Option<bool> {
        match self.get(key)? {
            Value::Bool(flag) => Some(*flag),
            _ => None,
        }
    }

    /// The value of a key, if it is a non-negative integer.
    #[must_use]
    pub fn number(self, key: &str) -> Option<u64> {
        number(self.get(key)?)
    }

    /// The items of the list stored under `key`; empty if there is no such list.
    #[must_use]
    pub(crate) fn list(self, key: &str) -> &'a [Value] {
        self.get(key).and_then(Value::as_list).unwrap_or_default()
    }

    /// The strings in the list stored under a key.
    #[must_use]
    pub fn texts(self, key: &str) -> Vec<String> {
        let texts = self.list(key).iter().filter_map(Value::as_text);
        texts.map(String::from).collect()
    }
}

pub(super) fn number(value: &Value) -> Option<u64> {
    match value {
        Value::Int(number) => number.as_u64(),
        _ => None,
    }
}

/// Converts strings to a list value for the journal.
#[must_use]
pub fn texts(texts: &[String]) -> Value {
    Value::list(texts.iter().map(|text| Value::from(&**text)).collect())
}

/// Loads or unloads the kernel module `name`, without changing its boot configuration.
pub(crate) fn set_module(name: &str, is_loaded: bool, host: &mut dyn Host) -> Result<()> {
    let ensure = if is_loaded { "present" } else { "absent" };
    let properties = format!("{{ensure: {ensure}, persist: false}}");
    ensure_resource(
        ("module", name),
        properties,
        false,
        &RunCache::default(),
        host,
    )
}

/// Applies a single resource, outside of any manifest.
pub(super) fn ensure_resource(
    (kind, name): (&str, &str),
    properties: String,
    refresh: bool,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    let ask = Ask {
        tell: &mut |_| {},
        before: &mut |_| {},
        is_unchanged: &mut false,
        details: false,
        cache,
    };
    let options = StepOptions {
        refresh,
        ..StepOptions::default()
    };
    let resource = planned::ready(super::Type::named(kind)?, name, properties, host)?;
    resource.take(options, ask, host).map(drop)
}
