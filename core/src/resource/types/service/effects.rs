//! What a dry run expects of a service that would start.

use crate::resource::effects::Effects;
use crate::text::path;

/// Adds the effects of a start, restart or reload.
pub(super) fn add(starts: bool, to: &mut Effects) {
    to.trees.extend(["/dev", "/run"].map(Into::into));
    if starts {
        to.trees.push("/var".into());
    } else {
        // Most edits of a web server cause a reload, which would hide each forgotten folder.
        to.partial_tree = Some(["/var", "/var/www"]);
    }
    to.guess = Some(may_create);
}

fn may_create(service: &str, missing: &str) -> bool {
    let (name, kind) = service.rsplit_once('.').unwrap_or((service, ""));
    if path::is_absolute(missing) {
        let is_named = |part: &str| !part.is_empty() && path::has_word(missing, part);
        return name.split('@').any(is_named)
            || name.starts_with("systemd-tmpfiles")
            || (kind.ends_with("mount") && is_named(&name.replace('-', "/")));
    }
    match missing.split_once(' ') {
        Some(("user" | "group", _)) => name == "systemd-sysusers",
        _ => is_late_parameter(missing),
    }
}

/// Whether a kernel parameter comes with a network interface, a bridge or a firewall.
fn is_late_parameter(name: &str) -> bool {
    let mut parts = name.split(['.', '/']);
    match [(); 4].map(|()| parts.next().unwrap_or_default()) {
        ["net", "bridge" | "netfilter" | "nf_conntrack_max", ..] => true,
        ["net", _, "conf" | "neigh", interface] => !matches!(interface, "all" | "default"),
        _ => false,
    }
}
