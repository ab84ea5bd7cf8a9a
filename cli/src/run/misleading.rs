//! Lists the misleading inputs: a value of `.env` that is not what the file means, in an image a fact
//! that describes the build machine, and the host name from before the run renamed the machine.
//!
//! The first two are slips of the evaluation that reads them. The reads of the host name add up, and
//! its warning comes after the last resource.

use std::sync::OnceLock;

use ccm_core::engine::{Session, retire};
use ccm_core::error::{Error, Lint, Severity};
use ccm_core::host::Processes;
use ccm_core::value::{Map, Misleading, NameSet, Shape, Value};
use ccm_platform::facts::Family;
use ccm_platform::{Linux, root};

/// Shows a plain warning, unless the top manifest allows it.
type Warn<'a> = dyn Fn(Lint, &str) + 'a;

/// Returns the same variables. Reading one that has a reference, or is not UTF-8, is a slip.
pub(super) fn track_environ(environ: Map, with_references: &NameSet, not_utf8: &NameSet) -> Map {
    let variable = |name: &str, slip: fn(&str) -> Error| {
        let own = name.to_owned();
        Misleading::new(&[], name, Box::new(move || Some(slip(&own))))
    };
    let references = with_references.iter().map(|name| variable(name, reference));
    let mut all: Vec<Misleading> = references.collect();
    for name in not_utf8.iter() {
        let mut value = variable(name, undecodable);
        value.counts_in_whole = true;
        all.push(value);
    }
    let environ = environ.shaped(Shape::Texts);
    if all.is_empty() {
        return environ;
    }
    environ.with_misleading(all, None)
}

/// Returns the same variables. `retire` learns which of them are read, also among those that only an
/// earlier run had.
pub(super) fn track_variables(environ: Map, host: &Linux) -> Map {
    let mut names: NameSet = environ.iter().map(|(name, _)| name.clone()).collect();
    (retire::recorded_variables(host).iter()).for_each(|name| names.add(name));
    let mut all = Vec::new();
    for name in names.iter() {
        let mut variable = Misleading::new(&[], name, Box::new(|| None));
        variable.counts_in_whole = true;
        all.push(variable);
    }
    environ.with_misleading(all, None)
}

/// Returns the same facts, prepared for [`warn_of_old_name`]. Reading one that describes the builder
/// of an image is a slip, unless the user has `supplied` it. `retire` learns which of the `vanished`
/// facts are read.
pub(super) fn track_facts(
    facts: Map,
    supplied: &Map,
    vanished: &[String],
    node: Option<&str>,
    host: &Linux,
) -> Value {
    let mut all = Vec::from(NAMES.map(|key| Misleading::new(INFO, key, Box::new(|| None))));
    all.extend(
        vanished
            .iter()
            .map(|key| Misleading::new(&[], key, Box::new(|| None))),
    );
    if host.is_offline() {
        let severity = severity();
        for parent in OF_THE_BUILDER {
            for (key, _) in below(&facts, parent).into_iter().flat_map(Map::iter) {
                if (parent != INFO || &**key == "kernelVersion")
                    && below(supplied, parent).is_none_or(|own| own.get(key).is_none())
                {
                    let path = [parent, &[key]].concat().join(".");
                    let slip = move || Some(of_builder(&path).with_severity(severity));
                    all.push(Misleading::new(parent, key, Box::new(slip)));
                }
            }
        }
    } else if facts.get(OFFLINE).is_none() {
        // Most runs never read the fact, so the machine is asked only then.
        let severity = OnceLock::new();
        let slip = move || {
            let in_chroot = || Linux::new().is_in_chroot().then(self::severity);
            (*severity.get_or_init(in_chroot)).map(|severity| unset().with_severity(severity))
        };
        all.push(Misleading::new(&[], OFFLINE, Box::new(slip)));
    }
    facts.with_misleading(all, node.map(Into::into)).into()
}

/// The top-level names of the facts with a value that files, scripts and flags have given.
pub(super) fn own_facts(facts: &Map) -> NameSet {
    let is_own = |key: &str| key != OFFLINE && Family::from_key(key).is_none();
    let own = facts.outline().iter();
    let own = own.filter(|(key, value)| is_own(key) && **value != Value::Null);
    own.map(|(key, _)| key.clone()).collect()
}

/// The [`own_facts`] of an earlier run that are missing now.
pub(super) fn vanished_facts(facts: &Map, host: &Linux) -> Vec<String> {
    let (mut recorded, own) = (retire::recorded_facts(host), own_facts(facts));
    recorded.retain(|name| !own.contains(name));
    recorded
}

fn below<'a>(map: &'a Map, path: &[&str]) -> Option<&'a Map> {
    path.iter().try_fold(map, |map, key| map.get(key)?.as_map())
}

/// In a repair, the facts of the running machine are the right ones.
fn severity() -> Severity {
    if root::is_image() {
        Severity::FailsResource
    } else {
        Severity::Warning
    }
}

fn of_builder(path: &str) -> Error {
    let text = format!(
        "the fact {path} describes the running machine, and not the system that is being prepared: \
         if that system is for another machine, set it with --fact or --facts"
    );
    Error::invalid(text).named(Lint::BuilderFacts)
}

fn unset() -> Error {
    let text = "the fact offline is not set in a chroot, so commands for a running system reach the \
                machine around it: for an image, use `ccm apply --not-booted`";
    Error::invalid(text).named(Lint::ChrootOffline)
}

fn reference(name: &str) -> Error {
    let text = format!(
        ".env: {name} refers to another variable, which ccm does not expand: write the whole \
         value, or put it in single quotes if the $ is meant"
    );
    Error::invalid(text).named(Lint::EnvReference)
}

/// No name allows this slip, since the value is never right.
fn undecodable(name: &str) -> Error {
    let text = format!(".env: the value of {name} is not UTF-8: convert the file, as with iconv");
    Error::invalid(text).with_severity(Severity::FailsResource)
}

pub(super) fn warn_of_old_name(facts: &Value, session: &Session, warn: &Warn<'_>) {
    let Value::Map(facts) = facts else {
        return;
    };
    let fact = |key| below(facts, INFO)?.get(key)?.as_text();
    let read = facts.misleading().iter().filter(|value| value.was_read());
    let keys = read.filter_map(|value| value.path.get(INFO.len()).map(String::as_str));
    for key in keys.filter(|key| NAMES.contains(key)) {
        let (Some(old), Some(new)) = (fact(key), session.changed_name("hostname")) else {
            continue;
        };
        if old != new && !(key == "fqdn" && old.starts_with(&format!("{new}."))) {
            let text = format!(
                "this run renames the machine, but has read the old name from \
                 Facts.host.info.{key}: take the new name from Data, or run ccm again"
            );
            warn(Lint::OldHostname, &text);
        }
    }
}

const INFO: &[&str] = &["host", "info"];
const NAMES: [&str; 2] = ["hostname", "fqdn"];
const OFFLINE: &str = "offline";

/// The maps of facts that an image cannot provide. Of [`INFO`], that is only the kernel's version.
const OF_THE_BUILDER: [&[&str]; 5] = [&["cpu"], INFO, &["memory"], &["network"], &["partition"]];
