//! `ccm ensure uci --reload`: builds a second resource that reloads the affected services.

use ccm_core::resource::uci;
use ccm_core::value::{Map, Value};

/// Returns the type and properties of the reload resource for the `uci` resource `name`.
pub(super) fn resource(name: &str) -> (&'static str, Value) {
    let file = name.split('.').next().unwrap_or_default();
    let mut properties = Map::new();
    let subscribe = format!("uci#{file}.*");
    properties.insert("subscribe", Value::list(vec![subscribe.into()]));
    // These services can make the machine unreachable, so use a `service` resource, which waits for
    // the init script and reads its output.
    let service = match file {
        "firewall" => Some("firewall"),
        "network" | "wireless" => Some("network"),
        _ => None,
    };
    if let Some(service) = service {
        properties.insert("name", service);
        properties.insert("ensure", "unmanaged");
        properties.insert("on_change", "reload");
        return ("service", properties.into());
    }
    properties.insert("name", format!("reload {file}"));
    properties.insert("command", uci::change_event(file));
    properties.insert("refreshonly", true);
    properties.insert("timeout", "1m");
    ("exec", properties.into())
}
