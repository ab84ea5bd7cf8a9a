//! The properties that all resource types have.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::time::Duration;

use super::read::{Block, Reading};
use super::tables::{CONTROL, HEALTH_CHECK, REGISTRATION};
use crate::error::{Allowed, Error, Result, Severity};
use crate::manifest::allowed;
use crate::registration::Entry;
use crate::render::{self, Env, has_expression, literal, literals, whole_expression};
use crate::resource::Type;
use crate::span::Location;
use crate::text::operators;
use crate::text::path;
use crate::text::secret::{Secrets, hide_credentials};
use crate::value::{Text, Value};
use crate::yaml::Node;

/// The properties that all types have.
#[derive(Clone, Debug)]
pub struct Common {
    /// The name: a path, a package, a command or a label.
    pub name: Text,
    /// A second name for references and log lines.
    pub alias: Option<Text>,
    /// The requested `ensure` value, as text.
    pub ensure: Text,
    /// The provider to use.
    pub provider: Option<Text>,
    /// The health checks, in order.
    pub health_checks: Vec<HealthCheck>,
    /// Resources that must not have failed.
    pub require: Vec<Reference>,
    /// Resources whose change refreshes this one.
    pub subscribe: Vec<Reference>,
    /// Conditions under which the resource is managed.
    pub control: Option<Control>,
    /// Service registrations to publish when the resource is stable, as written.
    pub register_when_stable: Vec<Value>,
    /// The position in the manifest.
    pub site: Location,
    /// Whether ccm has made the resource, to retire something that the site has dropped.
    pub is_retirement: bool,
    /// The map with the properties, and the map with their defaults.
    written: [Option<Node>; 2],
    /// The `each` entry that this resource was expanded from.
    pub(crate) entry: Option<Arc<render::Entry>>,
    /// The slips that the resource or its manifest allows.
    pub(crate) allowed: Allowed,
    /// The secrets to redact from the event's other properties. Only set in a display copy.
    pub(crate) private: Secrets,
    /// The slips from reading the resource. They count only if `control` lets it run.
    pub(crate) slips: Option<Arc<Vec<render::Slip>>>,
    /// For an `apply`: the flaws in its `data`, which count where the role reads them.
    pub(crate) passed: Option<Arc<render::Flaws>>,
}

impl Common {
    /// Extends the manifest's template environment with this resource's `each` entry.
    pub(crate) fn env<'a>(&'a self, of_manifest: &Env<'a>) -> Env<'a> {
        of_manifest.with_entry(self.entry.as_deref())
    }

    /// The position of a property, or of the resource if it does not have the property.
    #[must_use]
    pub(crate) fn place(&self, property: &str) -> Location {
        let mut maps = self.written.iter().flatten();
        match maps.find_map(|map| map.get(property)) {
            Some(value) => self.site.source.at(value.span),
            None => self.site.clone(),
        }
    }

    /// The unevaluated YAML node of `property`, from the resource or else from `defaults`. A null
    /// value counts as unset.
    pub(crate) fn node(&self, property: &str) -> Option<&Node> {
        let maps = self.written.iter().flatten();
        let mut nodes = maps.filter_map(|map| map.get(property));
        nodes.find(|node| !node.is_null())
    }

    /// What a wrong value of `property` fails. A value that depends on the machine can be right on
    /// other machines, so it fails only its resource.
    #[cold]
    pub(crate) fn severity_of(&self, property: &str, env: &Env<'_>) -> Severity {
        let is_of_machine = match self.node(property) {
            Some(node) => self.env(env).is_node_of_machine(node),
            None => (self.env(env)).is_of_machine(self.site.span.of(self.site.source.text())),
        };
        if is_of_machine || env.world().slips.reads.has_list_of_machine.get() {
            Severity::FailsResource
        } else {
            Severity::FailsRun
        }
    }

    /// A property as its author typed it. `None` also if a template has printed the resource.
    pub(crate) fn typed(&self, property: &str) -> Option<&Node> {
        self.node(property)
            .filter(|_| !self.site.source.is_printed())
    }

    /// A property as written in the resource itself, ignoring `defaults`.
    pub(crate) fn written(&self, property: &str) -> Option<&Node> {
        self.written.first()?.as_ref()?.get(property)
    }

    /// Adds a hint to an error if the offending value was inherited from `defaults`.
    pub(crate) fn with_origin(&self, error: Error) -> Error {
        let written = self.written.each_ref().map(Option::as_ref);
        super::defaults::with_origin(error, written, &self.site.source)
    }

    /// Whether the manifest sets a property explicitly, in the resource or in `defaults`.
    pub(crate) fn gives(&self, property: &str) -> bool {
        self.written
            .iter()
            .flatten()
            .any(|map| map.get(property).is_some())
    }

    /// The property values that are written as literal text in the manifest.
    pub(crate) fn typed_texts(&self) -> impl Iterator<Item = &str> {
        let maps = self.written.iter().flatten();
        let maps = maps.filter(|_| !self.site.source.is_printed());
        let values = maps.filter_map(Node::entries).flatten().map(|it| &it.value);
        values.filter(|it| !it.is_result()).filter_map(Node::text)
    }

    /// An error about the name, with its position.
    #[cold]
    pub(crate) fn name_fault(&self, text: impl Into<String>) -> Error {
        Error::invalid(text).at(self.place("name"))
    }

    /// Reads the properties that all types have.
    ///
    /// # Errors
    /// When one of them is not valid.
    pub(crate) fn read(
        (name, site): (Option<&Text>, Location),
        written: [Option<&Node>; 2],
        kind: &Type,
        block: &Block<'_>,
    ) -> Result<Self> {
        block.warn_of_arguments(name.map(|name| &**name), &site);
        let name = match name {
            Some(name) => block.key_text(name, &site)?,
            None => block.text("name")?.unwrap_or_default(),
        };
        if name.is_empty() {
            return Err(Error::invalid("name is required").at(block.site("name")));
        }
        let at_home = kind.at_home(&name, &block.reading().env);
        let (reading, entry) = (block.reading(), block.reading().entry.cloned());
        for map in written
            .into_iter()
            .flatten()
            .filter(|_| !reading.is_repeated)
        {
            for warning in allowed::check(map, reading.source)? {
                reading.warn(warning);
            }
        }
        Ok(Self {
            name: at_home.map_or(name, Into::into),
            // Each type reads `ensure` itself, because it knows the possible values.
            ensure: Text::default(),
            alias: block.filled("alias")?,
            provider: block.filled("provider")?,
            health_checks: block
                .list("health_checks")?
                .iter()
                .map(|node| HealthCheck::read(node, block.reading()))
                .collect::<Result<_>>()?,
            require: block.references("require", entry.is_some())?,
            subscribe: if kind.triggered {
                block.references("subscribe", true)?
            } else {
                Vec::new()
            },
            control: Control::read(block)?,
            register_when_stable: read_registrations(block)?,
            site,
            is_retirement: false,
            written: written.map(Option::<&Node>::cloned),
            entry,
            allowed: reading.allowed(written),
            private: Secrets::default(),
            slips: None,
            passed: None,
        })
    }
}

/// Reads the `register_when_stable` entries without evaluating them. Members that contain an
/// expression are checked when the resource runs, all others now.
fn read_registrations(block: &Block<'_>) -> Result<Vec<Value>> {
    let read = |node: &Node| {
        let entry = Block::open(node, None, &REGISTRATION, block.reading())?;
        entry.warn_of_templates("register_when_stable", node);
        let written = node.to_value();
        let members = written.as_map().cloned().unwrap_or_default();
        for property in REGISTRATION {
            let text = entry.node(property.name).and_then(Node::text);
            if node.is_result() || text.is_none_or(|text| matches!(has_expression(text), Ok(false)))
            {
                Entry::check(&members, property.name)
                    .map_err(|error| error.at(entry.site(property.name)))?;
            }
        }
        Ok(render::templates_in(node))
    };
    block
        .list("register_when_stable")?
        .iter()
        .map(read)
        .collect()
}

/// A reference to a resource, `type#name`, split at the first `#`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reference {
    text: Text,
    hash: usize,
}

impl Reference {
    /// Reads `type#name`; `None` if the type, the `#` or the name is missing.
    #[must_use]
    pub(crate) fn parse(text: impl Into<Text>) -> Option<Self> {
        let text = text.into();
        let hash = text.find('#')?;
        (hash > 0 && hash + 1 < text.len()).then_some(Self { text, hash })
    }

    /// The reference to another resource of the same type.
    pub(crate) fn with_name(&self, name: &str) -> Self {
        Self {
            text: format!("{}#{name}", self.kind()).into(),
            hash: self.hash,
        }
    }

    /// The type, which may be unknown.
    #[must_use]
    pub(crate) fn kind(&self) -> &str {
        self.text.get(..self.hash).unwrap_or("")
    }

    /// The name or alias.
    #[must_use]
    pub(crate) fn name(&self) -> &str {
        self.text.get(self.hash + 1..).unwrap_or("")
    }

    /// The reference as written.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// The reference as a shared string, which is cheap to clone.
    pub(crate) fn text(&self) -> &Text {
        &self.text
    }
}

impl fmt::Display for Reference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The conditions under which a resource is managed. They are evaluated when the resource runs.
#[derive(Clone, Debug, Default)]
pub struct Control {
    /// The property `if`: the resource is only managed if this is true.
    pub when: Option<Condition>,
    /// The property `unless`: the resource is not managed if this is true.
    pub unless: Option<Condition>,
}

impl Control {
    pub(super) fn read(block: &Block<'_>) -> Result<Option<Self>> {
        let layers = block.layers("control")?;
        let Some(own) = layers.first() else {
            return Ok(None);
        };
        let control = Block::open(own, layers.get(1), &CONTROL, block.reading())?;
        Ok(Some(Self {
            when: Condition::read(&control, "if")?,
            unless: Condition::read(&control, "unless")?,
        }))
    }
}

/// An expression of [`Control`].
#[derive(Clone, Debug)]
pub struct Condition {
    /// The expression, without braces.
    pub expression: Text,
    /// The position in the manifest.
    pub site: Option<Location>,
}

impl Condition {
    fn read(control: &Block<'_>, key: &str) -> Result<Option<Self>> {
        let Some(node) = control.node(key) else {
            return Ok(None);
        };
        if node.is_result() {
            // The result of an expression is not evaluated again, so it must be true or false.
            control.flag(key)?;
        }
        let written = control.literal(key).map_err(|error| match node.items() {
            Some(_) => error.with_hint("join the conditions with `and`"),
            None => error,
        });
        let Some(text) = written?.filter(|text| !text.is_empty()) else {
            control.warn_of_empty(key);
            return Ok(None);
        };
        let expression = whole_expression(&text).map_or_else(|| text.clone(), Text::from);
        if let Err(error) = control.reading().env.compile_condition(&expression) {
            control.warn_of_expression(key, node, error);
        }
        Ok(Some(Self {
            expression,
            site: Some(control.site(key)),
        }))
    }
}

/// A check that runs after a resource.
#[derive(Clone, Debug)]
pub struct HealthCheck {
    /// The command or the rules.
    pub probe: Probe,
    /// The name for log lines.
    pub name: Text,
    /// The maximum number of attempts.
    pub tries: u32,
    /// The pause between attempts.
    pub try_sleep: Duration,
    /// `try_sleep` and `timeout` as written.
    pub written: (Option<Text>, Option<Text>),
    /// The time limit of an attempt.
    pub timeout: Option<Duration>,
    /// The position in the manifest.
    pub(crate) site: Location,
}

/// What a health check does.
#[derive(Clone, Debug)]
pub enum Probe {
    /// Runs a command. Its exit code is the status, as for Nagios.
    Nagios {
        /// The command line. It is split into words like in a shell, but no shell runs it.
        command: Text,
    },
    /// Checks rules in the format of goss.
    Goss {
        /// The rules as written.
        rules: Value,
    },
}

impl HealthCheck {
    fn read(node: &Node, reading: &Reading<'_>) -> Result<Self> {
        let block = Block::open(node, None, &HEALTH_CHECK, reading)?;
        let probe = read_probe(&block)?;
        let name = block.filled("name")?;
        let (timeout_text, timeout) = block.duration("timeout")?.unzip();
        let (sleep_text, try_sleep) = block.duration("try_sleep")?.unzip();
        Ok(Self {
            name: name.unwrap_or_else(|| Self::label(&probe).into()),
            probe,
            tries: read_tries(&block)?,
            try_sleep: try_sleep.unwrap_or(Duration::from_secs(1)),
            timeout: timeout.filter(|timeout| !timeout.is_zero()),
            written: (sleep_text, timeout_text),
            site: reading.source.at(node.span),
        })
    }

    /// The value of the property `format`.
    #[must_use]
    pub fn format(&self) -> &'static str {
        match self.probe {
            Probe::Nagios { .. } => "nagios",
            Probe::Goss { .. } => "goss",
        }
    }

    /// The name of a check without `name`: the part of the command line after the last `/`.
    #[must_use]
    pub(crate) fn label(probe: &Probe) -> String {
        match probe {
            Probe::Nagios { command } => path::name(&hide_credentials(command)).into(),
            Probe::Goss { .. } => "goss".into(),
        }
    }
}

fn read_probe(block: &Block<'_>) -> Result<Probe> {
    let command = block
        .filled("command")?
        .map(|command| command.trim().into())
        .filter(|command: &Text| !command.is_empty());
    let rules = block
        .node("goss_rules")
        .inspect(|node| block.warn_of_templates("goss_rules", node));
    let rules = rules.map(|node| match node.to_value() {
        rules if node.is_result() => literal_rules(&rules),
        rules => rules,
    });
    let probe = match (command, rules) {
        (Some(command), None) => {
            if let Some(text) = operators::mistake_without_provider(&command) {
                let slip = block.fault("command", text);
                block.reading().warn(slip.with_severity(Severity::FailsRun));
            }
            Probe::Nagios { command }
        }
        (None, Some(rules)) => Probe::Goss { rules },
        (Some(_), Some(_)) => {
            return Err(block.fault(
                "goss_rules",
                "`command` and `goss_rules` cannot be used together",
            ));
        }
        (None, None) => {
            return Err(block.fault("command", "a health check needs `command` or `goss_rules`"));
        }
    };
    let wanted = match probe {
        Probe::Nagios { .. } => "nagios",
        Probe::Goss { .. } => "goss",
    };
    match block.filled("format")? {
        Some(format) if &*format != wanted => Err(block.fault(
            "format",
            format!("`format` must be {wanted} for this check, found {format}"),
        )),
        _ => Ok(probe),
    }
}

/// Escapes goss rules so that evaluation leaves them unchanged. Keys are escaped too, since they
/// are also templates.
fn literal_rules(rules: &Value) -> Value {
    let entry = |(key, value): (&Text, &Value)| (literal(key).into(), literal_rules(value));
    match rules {
        Value::Map(map) => Value::Map(map.iter().map(entry).collect()),
        Value::List(items) => Value::list(items.iter().map(literal_rules).collect()),
        scalar => literals(scalar),
    }
}

/// Reads `tries`. Zero means one, as in the reference.
fn read_tries(block: &Block<'_>) -> Result<u32> {
    let Some(tries) = block.integer("tries")? else {
        return Ok(1);
    };
    match tries.as_u64().and_then(|tries| u32::try_from(tries).ok()) {
        Some(tries) => Ok(tries.max(1)),
        None => Err(block.fault(
            "tries",
            format!("`tries` must be at least 1, found {tries}"),
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_is_split_at_its_first_hash() {
        let reference = Reference::parse("exec#/bin/echo a#b").unwrap();
        assert_eq!(
            (reference.kind(), reference.name()),
            ("exec", "/bin/echo a#b")
        );
        assert!(Reference::parse("exec").is_none() && Reference::parse("#x").is_none());
    }
}
