//! Takes the values out of a resource that cannot be evaluated here, as when it needs a secret.
//! What remains still names the resource's things.

use super::Detail;
use crate::manifest::Item;
use crate::render::has_expression;
use crate::value::Value;
use crate::yaml::{Entry, Node};

/// A copy of `item` without the templates in properties that name nothing. In `data`, which may name
/// things, only the templates that `is_unknown` become null.
pub(crate) fn outline(item: &Item, detail: Detail, is_unknown: &dyn Fn(&str) -> bool) -> Item {
    let null_if_unknown = |Entry { value, .. }: &Entry| {
        is_unknown(value.text()?).then(|| Node::result(&Value::Null, value.span))
    };
    let property = |Entry { key, value, .. }: &Entry| match (&*item.kind, &**key) {
        ("file", "values") | ("uci", "options") => value.with_values(&stand_in),
        ("apply" | "scaffold", "data") => value.with_values(&null_if_unknown),
        ("archive", "url") => Node::result(&"https://example.org/unknown".into(), value.span),
        (kind, key) if has_template(value) && is_left_out(kind, key, detail) => {
            Node::result(&Value::Null, value.span)
        }
        _ => value.clone(),
    };
    Item {
        body: item.body.with_entries(&property),
        defaults: (item.defaults.as_ref()).map(|defaults| defaults.with_entries(&property)),
        ..item.clone()
    }
}

fn is_left_out(kind: &str, key: &str, detail: Detail) -> bool {
    match (kind, key) {
        ("user", "authorized_keys") => detail == Detail::WithoutKeys,
        ("user", "comment") | ("mount", "device" | "options") => true,
        _ => VALUES.split(' ').any(|property| property == key),
    }
}

/// A value for a setting with a template, which keeps its key.
fn stand_in(Entry { value, .. }: &Entry) -> Option<Node> {
    let text = Value::from("unknown");
    (value.entries().is_none() && has_template(value)).then(|| match value.items() {
        Some(_) => Node::result(&Value::list([text].into()), value.span),
        None => Node::result(&text, value.span),
    })
}

fn has_template(node: &Node) -> bool {
    let mut is_found = false;
    node.each_scalar(&mut |scalar| {
        is_found |= matches!(scalar.text().map(has_expression), Some(Ok(true)));
    });
    is_found
}

/// The optional properties that name no thing, in any type.
const VALUES: &str = "allow_warnings answers checksum gid group headers health_checks mode owner \
                      password register_when_stable require shell subscribe uid username validate";
