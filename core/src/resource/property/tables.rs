//! The properties that all types have, as tables like those that `properties!` makes for a type.
//!
//! [`super::common`] reads these properties. The tables are used to reject unknown keys, and to
//! generate the help, the reference pages and the JSON Schema.

use super::{Property, Schema};

const REFERENCE: Schema = Schema::Form("type#name");
const DURATION: Schema = Schema::Form("a duration, such as 1m30s");

/// The properties of every type, except `ensure`, which each type declares itself.
pub static COMMON: &[Property] = &[
    row(
        "name",
        Schema::Text,
        "what is managed, such as a path, a command or the name of a package",
    ),
    row(
        "each",
        Schema::Form("a list or a map"),
        "one resource for each entry, in whose templates Item is the entry and Key its index or key. A map is taken in the order of its keys. A run can have 100,000 resources, with all its child manifests",
    ),
    row(
        "each_from",
        Schema::Integer,
        "the Key of the first entry of a list in each; by default 0",
    ),
    flagged(
        "alias",
        row(
            "alias",
            Schema::Text,
            "a second name for references and log lines",
        ),
    ),
    flagged(
        "provider",
        row(
            "provider",
            Schema::Text,
            "the program that manages the resource, such as apt or systemd; by default the first that works on this machine",
        ),
    ),
    row(
        "health_checks",
        Schema::List(&Schema::Block(HEALTH_CHECK)),
        "checks that run after the resource; it has failed if one of them does not succeed",
    ),
    flagged(
        "require",
        row(
            "require",
            Schema::List(&REFERENCE),
            "skip this resource if any of these earlier resources has failed; * is a wildcard",
        ),
    ),
    row(
        "control",
        Schema::Block(CONTROL),
        "conditions under which the resource is managed",
    ),
    row(
        "register_when_stable",
        Schema::List(&Schema::Block(REGISTRATION)),
        "service registrations to publish when the resource is in the wanted state",
    ),
    row(
        "allow_warnings",
        Schema::List(&Schema::Text),
        "the names of slips that are meant, and so neither fail nor warn, for this resource and for the role of an apply",
    ),
];

/// The property of types that can be refreshed when other resources change.
pub static SUBSCRIBE: Property = Property {
    flag: Some(("subscribe", Some('S'))),
    ..row(
        "subscribe",
        Schema::List(&REFERENCE),
        "earlier resources whose changes refresh this resource; * is a wildcard",
    )
};

/// The properties of `control`.
pub static CONTROL: &[Property] = &[
    flagged(
        "if",
        row(
            "if",
            Schema::Text,
            "manage the resource only if this expression, without braces, is true",
        ),
    ),
    flagged(
        "unless",
        row(
            "unless",
            Schema::Text,
            "do not manage the resource if this expression, without braces, is true",
        ),
    ),
];

/// The properties of a health check.
pub static HEALTH_CHECK: &[Property] = &[
    flagged(
        "check",
        row(
            "command",
            Schema::Text,
            "a command in the manner of Nagios: it ends with 0 if all is well",
        ),
    ),
    row(
        "goss_rules",
        Schema::Map,
        "rules of goss, in place of a command",
    ),
    row(
        "name",
        Schema::Text,
        "the name in log lines; by default the last part of the command",
    ),
    row(
        "timeout",
        DURATION,
        "how long one attempt may take; by default without limit",
    ),
    flagged(
        "check-tries",
        row(
            "tries",
            Schema::Integer,
            "how often to try; by default once, or 5 times with `ccm ensure`",
        ),
    ),
    flagged(
        "check-sleep",
        row(
            "try_sleep",
            DURATION,
            "how long to wait between attempts; by default 1s",
        ),
    ),
    row(
        "format",
        Schema::Words(&["nagios", "goss"], None),
        "the kind of check; by default that of the command or rules",
    ),
];

/// The properties of an entry of `register_when_stable`.
pub static REGISTRATION: &[Property] = &[
    row("cluster", Schema::Text, "the cluster of the service"),
    row("service", Schema::Text, "the name of the service"),
    row("protocol", Schema::Text, "the protocol, such as http"),
    row("address", Schema::Text, "an IP address or host name"),
    row("port", Schema::Text, "the port, from 1 to 65535"),
    row(
        "priority",
        Schema::Integer,
        "the priority, from 1 to 255; clients prefer low numbers",
    ),
    row("annotations", Schema::Map, "free keys and texts"),
    row(
        "ttl",
        DURATION,
        "how long the entry is valid without being renewed",
    ),
];

/// Adds the `ccm ensure` flag named `flag` to the property description `row`.
const fn flagged(flag: &'static str, row: Property) -> Property {
    Property {
        flag: Some((flag, None)),
        ..row
    }
}

const fn row(name: &'static str, schema: Schema, about: &'static str) -> Property {
    Property {
        name,
        about,
        flag: None,
        schema,
        secret: false,
        needed: false,
        default: || None,
    }
}
