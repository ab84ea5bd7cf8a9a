//! The key `manifest` of a machine in the record, which becomes the last resource of the machine.

use alloc::format;
use alloc::string::String;

use super::strict::Strict;
use crate::span::Source;
use crate::text::address::has_scheme;
use crate::value::json;
use crate::yaml::{self, Limits, Node};

/// The alias of the `apply` that hands a run over to a machine's own manifest.
pub(crate) const MAIN_ALIAS: &str = "ccm/main";

/// That `apply`, as a line of YAML.
pub(crate) fn main_resource(path: &str) -> String {
    let mut name = String::new();
    json::quote(&mut name, path, false);
    format!("apply: {{name: {name}, alias: {MAIN_ALIAS}}}")
}

/// Reads the value of `manifest`, and returns the resource that applies it.
pub(super) fn read(strict: &mut Strict<'_>, machine: &str, node: &Node) -> Option<Node> {
    let path = node.text().filter(|_| !node.is_null()).unwrap_or_default();
    let is_relative =
        !matches!(path, "" | "-") && !path.starts_with(['/', '~']) && !has_scheme(path);
    let resource = yaml::read(&Source::anonymous(main_resource(path)), &Limits::default());
    match resource {
        Ok(resource) if is_relative && !path.contains('{') => Some(resource.root().clone()),
        _ => {
            let rule = "must be one path that starts at the record, such as hosts/nas";
            strict.fault(node.span, format!("manifest of {machine} {rule}"));
            None
        }
    }
}
