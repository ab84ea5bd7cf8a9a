//! `registrations()`: entries of the service registry in templates. Their method
//! `PrometheusFileSD()` formats them for Prometheus's file-based service discovery
//! (`file_sd_configs`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Env;
use super::functions::{between, text as argument};
use crate::error::{Error, RenderFault, Result};
use crate::names::Fuel;
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, Text, Value, show};

/// The name of the method that formats entries for Prometheus service discovery.
pub(super) const FILE_SD: &str = "PrometheusFileSD";

/// The methods of the list of entries.
pub(super) const METHODS: &[&str] = &[FILE_SD];

impl Env<'_> {
    /// `registrations(cluster, protocol, service, address)`: the matching entries of the service
    /// registry.
    pub(super) fn registrations(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        const NAME: &str = "registrations";
        let takes = "4 arguments: cluster, protocol, service and address";
        between(NAME, takes, arguments, &[4, 4])?;
        let mut filter = [""; 4];
        for (at, wanted) in filter.iter_mut().enumerate() {
            *wanted = argument(NAME, arguments, at)?;
        }
        let Some(network) = self.network else {
            return Err(RenderFault::Unavailable { function: NAME }.into());
        };
        self.require_machine("the service registry")?;
        let entries = network.registrations(filter)?;
        fuel.allocate(usize::try_from(entries.extent().weight).unwrap_or(usize::MAX))?;
        Ok(entries)
    }
}

/// Implements `PrometheusFileSD()`.
///
/// # Errors
/// If the receiver is not a list of registry entries.
pub(super) fn file_sd(arguments: &[Value]) -> Result<Value> {
    let entries = arguments.first().and_then(Value::as_list);
    targets(entries.unwrap_or(&[Value::Null])).map(Value::from)
}

/// The annotation by which an entry asks to be scraped.
const SCRAPE: &str = "prometheus.io/scrape";

/// Formats the entries that should be scraped as Prometheus target groups in JSON. Entries with the
/// same labels share a group. The groups are in the order of their first entries.
///
/// # Errors
/// If an item is not an entry.
fn targets(entries: &[Value]) -> Result<String> {
    let mut groups: Vec<(Map, Vec<Value>)> = Vec::new();
    for entry in entries {
        let entry = entry
            .as_map()
            .filter(|entry| entry.get("address").is_some());
        let entry = entry.ok_or_else(|| {
            Error::invalid("PrometheusFileSD must be called on the result of registrations()")
        })?;
        let Some(target) = target(entry) else {
            continue;
        };
        let labels = labels(entry);
        match groups.iter_mut().find(|(known, _)| *known == labels) {
            Some((_, targets)) => targets.push(target),
            None => groups.push((labels, [target].into())),
        }
    }
    let groups = groups.into_iter().map(|(labels, targets)| {
        let members = [("labels", labels.into()), ("targets", Value::list(targets))];
        Value::Map(
            members
                .map(|(key, value)| (key.into(), value))
                .into_iter()
                .collect(),
        )
    });
    json::to_string(&Value::list(groups.collect()), JsonStyle::GO_INDENTED)
}

/// Returns `address:port` if `entry` has a port and should be scraped. Without the scrape
/// annotation, an entry is scraped only if its service or protocol is `prometheus`.
fn target(entry: &Map) -> Option<Value> {
    let annotation = annotations(entry).find(|(key, _)| ***key == *SCRAPE);
    let is_prometheus = ["service", "protocol"]
        .iter()
        .any(|key| text(entry, key) == "prometheus");
    let wanted = annotation.map_or(is_prometheus, |(_, value)| value.as_text() == Some("true"));
    let port = entry
        .get("port")
        .filter(|port| !matches!(port, Value::Null))?;
    let (address, port) = (text(entry, "address"), show::text(port));
    wanted.then(|| {
        if address.contains(':') {
            format!("[{address}]:{port}").into()
        } else {
            format!("{address}:{port}").into()
        }
    })
}

/// The Prometheus labels of an entry: cluster, protocol, service, and each annotation whose key is
/// a valid label name.
fn labels(entry: &Map) -> Map {
    let annotations = annotations(entry)
        .filter(|(key, value)| {
            is_label(key) && value.as_text().is_some_and(|text| !text.is_empty())
        })
        .map(|(key, value)| (key.clone(), value.clone()));
    let mut labels: Vec<(Text, Value)> = annotations.collect();
    // The last label of a name wins, so add these last: an annotation must not replace them.
    labels.extend(
        ["cluster", "protocol", "service"].map(|key| (key.into(), text(entry, key).into())),
    );
    Map::from_entries(labels)
}

fn annotations(entry: &Map) -> impl Iterator<Item = (&Text, &Value)> {
    let annotations = entry.get("annotations").and_then(Value::as_map);
    annotations.into_iter().flat_map(Map::iter)
}

fn text<'a>(entry: &'a Map, key: &str) -> &'a str {
    entry.get(key).and_then(Value::as_text).unwrap_or_default()
}

/// Whether `key` is a valid label name. Prometheus reserves names that start with `__`.
fn is_label(key: &str) -> bool {
    let inner = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    !key.is_empty()
        && !key.starts_with("__")
        && !key.starts_with(|first: char| first.is_ascii_digit())
        && key.bytes().all(inner)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::gotmpl;
    use crate::host::memory::Memory;
    use crate::names::Functions;
    use crate::registration::Entry;
    use crate::render::World;
    use crate::span::Source;

    /// The targets of entries, each with an address, a service and annotations.
    fn shown(entries: &[(&str, &str, &str)]) -> String {
        let entries = entries.iter().map(|(address, service, annotations)| {
            let text = format!(
                r#"{{"cluster":"c","service":"{service}","protocol":"http","address":"{address}","port":9100,"annotations":{{{annotations}}}}}"#
            );
            json::parse(&text).unwrap()
        });
        let shown = targets(&entries.collect::<Vec<_>>()).unwrap();
        shown.split_whitespace().collect()
    }

    const YES: &str = r#""prometheus.io/scrape":"true""#;

    #[test]
    fn only_entries_that_ask_for_it_are_listed() {
        let no = r#""prometheus.io/scrape":"false""#;
        assert_eq!(
            shown(&[("10.0.0.1", "web", ""), ("10.0.0.2", "prometheus", no)]),
            "[]"
        );
        let listed = shown(&[("fd00::1", "web", YES), ("10.0.0.2", "prometheus", "")]);
        assert!(
            listed.contains(r#""targets":["[fd00::1]:9100"]"#),
            "{listed}"
        );
        assert!(
            listed.contains(r#""targets":["10.0.0.2:9100"]"#),
            "{listed}"
        );
    }

    #[test]
    fn entries_with_the_same_labels_share_a_group() {
        let b = format!(r#"{YES},"zone":"b","cluster":"x","bad-key":"x","__x":"x","empty":"""#);
        let listed = shown(&[
            ("10.0.0.1", "web", &b),
            ("10.0.0.2", "web", YES),
            ("10.0.0.3", "web", &b),
        ]);
        let labels = r#""labels":{"cluster":"c","protocol":"http","service":"web""#;
        assert_eq!(
            listed,
            format!(
                r#"[{{{labels},"zone":"b"}},"targets":["10.0.0.1:9100","10.0.0.3:9100"]}},{{{labels}}},"targets":["10.0.0.2:9100"]}}]"#
            )
        );
    }

    #[test]
    fn other_data_is_refused() {
        assert!(targets(&[Value::from("x")]).is_err());
    }

    #[test]
    fn all_three_languages_read_the_registry() {
        let entry = r#"{"cluster":"c","service":"s","protocol":"prometheus","address":"10.0.0.1","port":80}"#;
        let entry = Entry::read(&json::parse(entry).unwrap()).unwrap();
        let host = Memory::new().with_registrations(Value::list([entry.to_value()].into()));
        let world = World::new(Value::Null, Value::Null, Value::Null);
        let env = Env::new(&world, &host);
        let text = |template: &str| env.text(template).unwrap();
        let targets = text("{{ registrations('', '', '', '').PrometheusFileSD() }}");
        assert!(targets.contains("\"10.0.0.1:80\""), "{targets}");
        assert_eq!(
            text("{{ registrations('', '', '', '')[0].Port + 1 }}"),
            "81"
        );

        let jet = |template: &str| text(&format!("{{{{ jet(`{template}`) }}}}"));
        let call = r#"registrations("c", "*", "*", "*")"#;
        assert_eq!(jet(&format!("[[ {call}.PrometheusFileSD() ]]")), targets);
        let each = format!("[[ range _, e := {call} ]][[ e.Address ]]:[[ e.Port ]];[[ end ]]");
        assert_eq!(jet(&each), "10.0.0.1:80;");

        let go = |template: &str| {
            let functions = env.for_go();
            let options = gotmpl::Options {
                functions: functions.signatures(),
                ..gotmpl::Options::default()
            };
            let template = gotmpl::Template::parse(&Source::anonymous(template), &options);
            let rendered = template
                .unwrap()
                .render(&Value::Null, &functions, &Fuel::new());
            rendered.unwrap()
        };
        let call = r#"registrations "c" "*" "*" "*""#;
        assert_eq!(go(&format!("{{{{ ({call}).PrometheusFileSD }}}}")), targets);
        assert_eq!(
            go(&format!(
                "{{{{ range {call} }}}}{{{{ .Port }}}}{{{{ end }}}}"
            )),
            "80"
        );
    }
}
