//! Which values of OpenWrt's configuration may be shown.
//!
//! Keys and tokens are often in files that everybody can read, and each package has its own names
//! for them. So a value is hidden unless it is known to be harmless.

use alloc::format;
use alloc::vec::Vec;
use core::net::IpAddr;

use super::statement;
use crate::text::lines;
use crate::text::secret::REDACTED;
use crate::value::NameSet;

/// Returns an option's value if it is known to be harmless, and otherwise the redaction marker.
pub(crate) fn shown<'a>(option: &str, value: &'a str) -> &'a str {
    let is_listed = |list: &str, word: &str| list.split(' ').any(|known| known == word);
    let last_part = option.rsplit('_').next().unwrap_or(option);
    let (address, _) = value.split_once('/').unwrap_or((value, ""));
    let is_harmless = is_listed(PUBLIC_OPTIONS, last_part)
        || is_listed(SWITCHES, value)
        || address.parse::<IpAddr>().is_ok();
    if is_harmless { value } else { REDACTED }
}

/// Redacts the secrets in a file. Secrets that are not in `old` are marked as new.
pub(crate) fn file(text: &[u8], old: &[u8]) -> Vec<u8> {
    let statements = |text| statement::split(text).unwrap_or_default();
    let mut known = NameSet::default();
    for (statement, _) in statements(old) {
        known.insert(statement.words.join(" ").into());
    }
    let mut redacted = Vec::new();
    for (statement, text) in statements(text) {
        let (keyword, option, value) = (statement.keyword(), statement.word(1), statement.word(2));
        if statement.is_setting() && shown(option, value) != value {
            let is_known = known.contains(&statement.words.join(" "));
            let mark = if is_known { "" } else { " (new)" };
            lines::push(
                &mut redacted,
                &format!("\t{keyword} {option} {REDACTED}{mark}"),
            );
        } else if keyword.is_empty() && lines::text(text).contains("option") {
            // Redact commented-out options too, since they may hold secrets.
            lines::push(&mut redacted, &format!("# {REDACTED}"));
        } else {
            redacted.extend(text);
        }
    }
    redacted
}

/// Options, or the parts of their names after the last `_`, that hold no secret.
const PUBLIC_OPTIONS: &str = "band channel country dest device dhcpv4 dhcpv6 dns domain dport \
    encryption family flags forward fstype hostname htmode hwmode ifname input interface ip \
    ip6assign ip6class ip6hint label leasetime limit mac macaddr metric mode mtu name ndp network \
    output port Port ports proto ra reqaddress reqprefix size src ssid start target timezone \
    txpower type vlan zonename";
const SWITCHES: &str = "0 1 on off true false yes no auto none enabled disabled";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_harmless_values_are_shown() {
        let old = "config a\n\toption proto 'ppp'\n\toption pincode '1234'\n#option x 'y'\n";
        let new = format!("{old}\tlist peer '10.0.0.0/8'\n\toption any 'thing'\n");
        assert_eq!(
            lines::text(&file(new.as_bytes(), old.as_bytes())),
            "config a\n\toption proto 'ppp'\n\toption pincode REDACTED\n# REDACTED\n\
             \tlist peer '10.0.0.0/8'\n\toption any REDACTED (new)"
        );
    }
}
