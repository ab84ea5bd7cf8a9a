//! Which values of OpenWrt's configuration may be shown.
//!
//! Keys and tokens are often in files that everybody can read, and each package has its own names
//! for them. So a value is hidden unless it is known to be harmless.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;
use core::net::IpAddr;

use super::statement::{self, Statement};
use crate::text::bytes::is_same_key;
use crate::text::lines;
use crate::text::secret::REDACTED;
use crate::value::NameSet;

/// Returns an option's value if it is known to be harmless, and otherwise the redaction marker.
pub(crate) fn shown<'a>(option: &str, value: &'a str) -> &'a str {
    let is_listed = |list: &[&str], word| list.iter().any(|known| is_same_key(known, word));
    let last_part = option.rsplit('_').next().unwrap_or(option);
    let (address, _) = value.split_once('/').unwrap_or((value, ""));
    let is_harmless = is_listed(&PUBLIC_OPTIONS, last_part)
        || is_listed(&SWITCHES, value)
        || address.parse::<IpAddr>().is_ok();
    if is_harmless { value } else { REDACTED }
}

/// Redacts the secrets in a file. Secrets that are not in `old` are marked as new. A file of another
/// format stays as it is. `None` if the file has options, but cannot be parsed.
pub(crate) fn file(text: &str, old: &str) -> Option<String> {
    let has_settings = has_settings(text);
    let is_section = |statement: &Statement| {
        statement.keyword() == "config" && statement.word(1).starts_with(char::is_alphanumeric)
    };
    let statements = match statement::split(text.as_bytes()) {
        Ok(all) if has_settings || all.iter().any(|(statement, _)| is_section(statement)) => all,
        _ => return (!has_settings).then(|| text.into()),
    };
    let known = LazyCell::new(|| {
        let mut known = NameSet::default();
        for (statement, _) in statement::split(old.as_bytes()).unwrap_or_default() {
            known.add(&statement.words);
        }
        known
    });
    let mut redacted = Vec::new();
    for (statement, text) in statements {
        let (keyword, option, value) = (statement.keyword(), statement.word(1), statement.word(2));
        if is_malformed(&statement) {
            lines::push(&mut redacted, &format!("\t{REDACTED}"));
        } else if statement.is_setting() && shown(option, value) != value {
            let is_known = known.contains(&statement.words);
            let mark = if is_known { "" } else { " (new)" };
            lines::push(
                &mut redacted,
                &format!("\t{keyword} {option} {REDACTED}{mark}"),
            );
        } else if let Some((start, comment)) = lines::text(text).split_once(['#', ';'])
            && may_have_secret(comment)
        {
            let start = if keyword.is_empty() { "" } else { start };
            lines::push(&mut redacted, &format!("{start}# {REDACTED}"));
        } else {
            redacted.extend(text);
        }
    }
    Some(String::from_utf8_lossy(&redacted).into_owned())
}

/// Whether a text has options, which shows that it is a file of uci.
pub(super) fn has_settings(text: &str) -> bool {
    text.lines().any(|line| {
        // In other formats, a semicolon is part of a comment.
        let is_joined = line.trim_start().starts_with("config ");
        looks_like_setting(line) || (is_joined && line.split(';').any(looks_like_setting))
    })
}

/// Whether a comment is a setting that was switched off, or speaks of a secret.
fn may_have_secret(comment: &str) -> bool {
    let lower = comment.to_ascii_lowercase();
    let mut words = "option key psk pass secret token".split(' ');
    words.any(|word| lower.contains(word)) || looks_like_setting(&format!("#{comment}"))
}

/// Whether a line starts with `option` or `list`. In a comment, a quoted value must follow.
fn looks_like_setting(line: &str) -> bool {
    let is_comment = line.trim_start().starts_with('#');
    let mut words = line.trim_start().trim_start_matches('#').split_whitespace();
    matches!(words.next(), Some("option" | "list" | "o" | "l"))
        && words.next().is_some_and(|name| name != "=")
        && (!is_comment
            || words
                .next()
                .is_some_and(|value| value.starts_with(['\'', '"'])))
}

/// Whether a typing error may have put a secret into a word that is shown. Two stray apostrophes,
/// for example, join all lines between them.
fn is_malformed(statement: &Statement) -> bool {
    let (name, value) = (statement.word(1), statement.word(2));
    let is_hidden = statement.is_setting() && shown(name, value) != value;
    !matches!(
        statement.keyword(),
        "" | "package" | "p" | "config" | "option" | "list"
    ) || name.contains(['\n', '='])
        || (!is_hidden && (value.contains('\n') || statement.count > 3))
}

/// Options, or the parts of their names after the last `_`, that hold no secret.
const PUBLIC_OPTIONS: [&str; 54] = [
    "band",
    "channel",
    "country",
    "dest",
    "device",
    "dhcpv4",
    "dhcpv6",
    "dns",
    "domain",
    "dport",
    "encryption",
    "family",
    "flags",
    "forward",
    "fstype",
    "hostname",
    "htmode",
    "hwmode",
    "ifname",
    "input",
    "interface",
    "ip",
    "ip6assign",
    "ip6class",
    "ip6hint",
    "label",
    "leasetime",
    "limit",
    "mac",
    "macaddr",
    "metric",
    "mode",
    "mtu",
    "name",
    "ndp",
    "network",
    "output",
    "port",
    "Port",
    "ports",
    "proto",
    "ra",
    "reqaddress",
    "reqprefix",
    "size",
    "src",
    "ssid",
    "start",
    "target",
    "timezone",
    "txpower",
    "type",
    "vlan",
    "zonename",
];
const SWITCHES: [&str; 12] = [
    "0", "1", "on", "off", "true", "false", "yes", "no", "auto", "none", "enabled", "disabled",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_harmless_values_are_shown() {
        let old = "config a\n\toption proto 'ppp'\n\toption pincode '1234'\n#option x 'y'\n";
        let new = format!("{old}\tlist peer '10.0.0.0/8'\n\toption any 'thing'\n");
        assert_eq!(
            file(&new, old).unwrap().trim_end(),
            "config a\n\toption proto 'ppp'\n\toption pincode REDACTED\n# REDACTED\n\
             \tlist peer '10.0.0.0/8'\n\toption any REDACTED (new)"
        );
    }
}
