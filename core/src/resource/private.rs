//! Makes copies of resources for display, with private data redacted.
//!
//! The engine works with the resource itself, and gives observers the copies that are made here.
//! Names identify resources, so they are not redacted, except for any command arguments in them.

use alloc::borrow::Cow;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::property::common::Probe;
use super::{Common, Details, Fields, HealthCheck, Planned, Ready, Reference, Type};
use crate::text::secret::{REDACTED, Secrets};
use crate::value::{Map, Text, Value};

impl Planned {
    /// A copy of this resource without private values, for display.
    pub(crate) fn without(&self, private: &Secrets) -> Self {
        Self {
            common: without(&self.common, self.kind, private),
            ..self.clone()
        }
    }
}

impl Ready {
    /// A copy of this resource without private values, for display.
    pub(crate) fn without(&self, private: &Secrets) -> Self {
        Self {
            common: without(&self.common, self.kind, private),
            ..self.clone()
        }
    }
}

impl Reference {
    /// A copy of this reference without private values, for display.
    pub(crate) fn without(&self, private: &Secrets) -> Self {
        let kind = Type::from_name(self.kind());
        let shown = kind.and_then(|kind| without_arguments(kind, self.name(), private));
        shown.map_or_else(|| self.clone(), |name| self.with_name(&name))
    }
}

impl HealthCheck {
    /// A copy of this check without private values, for display. `index` is its place among the
    /// checks of its resource.
    pub(crate) fn without(&self, secrets: &Secrets, index: usize) -> Self {
        Self {
            name: self.name_without(secrets, index),
            probe: match &self.probe {
                Probe::Nagios { command } => Probe::Nagios {
                    command: secrets.hide(command).into(),
                },
                Probe::Goss { rules } => Probe::Goss {
                    rules: secrets.hide_in(rules, &[]),
                },
            },
            ..self.clone()
        }
    }

    /// Redacts the check's name. A redacted name gets a number, so that checks remain
    /// distinguishable.
    fn name_without(&self, secrets: &Secrets, index: usize) -> Text {
        let shown = match &self.probe {
            // Redact the command before deriving the default name, which starts after the last `/`
            // and so could begin in the middle of a secret.
            Probe::Nagios { command } if *self.name == Self::label(&self.probe) => {
                let command = secrets.hide(command).into();
                Cow::Owned(Self::label(&Probe::Nagios { command }))
            }
            Probe::Nagios { .. } | Probe::Goss { .. } => secrets.hide(&self.name),
        };
        if shown == Secrets::default().hide(&self.name) {
            return self.name.clone();
        }
        format!("{shown} #{}", index + 1).into()
    }
}

impl Details {
    /// Redacts private values in a resource's state. `of` is the resource's display copy, which
    /// carries the secrets.
    pub(crate) fn hide(&mut self, of: &Common) {
        let (Self::Metadata(fields) | Self::Beside(fields)) = self;
        hide_fields(fields, of);
    }
}

/// Redacts private values in a resource's properties or state. `of` is the resource's display copy,
/// which carries the secrets.
pub(super) fn hide_fields(fields: &mut Fields, of: &Common) {
    // Never hide these fields: programs compare them with fixed words, which may also occur in
    // private data.
    const WORDS: [&str; 4] = ["ensure", "mode", "provider", "type"];
    let names: Vec<&str> = of.typed_texts().chain([&*of.name]).collect();
    for (key, value) in fields.iter_mut().filter(|(key, _)| !WORDS.contains(key)) {
        *value = of.private.hide_in(value, &names);
        if !of.private.is_empty() && matches!(*key, "data" | "values" | "options" | "headers") {
            *value = hide_keys(value, of);
        }
    }
}

/// Redacts the entries of a user's maps whose keys are private, unless the manifest spells them out.
fn hide_keys(value: &Value, of: &Common) -> Value {
    let source = &of.site.source;
    let entry =
        |(number, (key, inner)): (usize, (&Text, &Value))| match of.private.hidden_key(key, number)
        {
            Some(hidden) if source.is_printed() || !source.text().contains(&**key) => {
                (hidden, REDACTED.into())
            }
            _ => (key.clone(), hide_keys(inner, of)),
        };
    match value {
        Value::Map(map) => Value::Map(Map::from_entries(
            map.iter().enumerate().map(entry).collect(),
        )),
        Value::List(items) => Value::list(items.iter().map(|item| hide_keys(item, of)).collect()),
        scalar => scalar.clone(),
    }
}

fn without(common: &Arc<Common>, kind: &Type, private: &Secrets) -> Arc<Common> {
    if private.is_empty() {
        return common.clone();
    }
    let mut shown = Common::clone(common);
    if let Some(name) = without_arguments(kind, &common.name, private)
        // Keep a name that is written literally in the manifest, since manifests are not private.
        && (common.site.source.is_printed() || !common.place("name").line().contains(&*common.name))
    {
        shown.name = name;
    }
    for (index, check) in shown.health_checks.iter_mut().enumerate() {
        *check = check.without(private, index);
    }
    for reference in shown.require.iter_mut().chain(&mut shown.subscribe) {
        *reference = reference.without(private);
    }
    for entry in &mut shown.register_when_stable {
        *entry = private.hide_in(entry, &[]);
    }
    shown.private = private.clone();
    Arc::new(shown)
}

/// Redacts secrets after the first word of a name that is not a path. The first word of a command
/// counts too if it is a variable or a path, and so no mere label. `None` if there is nothing to
/// redact.
fn without_arguments(kind: &Type, name: &str, private: &Secrets) -> Option<Text> {
    let first = name.split(' ').next().filter(|_| !kind.is_path)?;
    let is_label = !kind.interaction.is_command || !first.contains(['=', '/']);
    let shown = private.hide_except(name, &[if is_label { first } else { "" }]);
    (shown != Secrets::default().hide(name)).then(|| shown.into())
}
