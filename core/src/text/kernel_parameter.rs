//! Names and values of kernel parameters, in `sysctl` notation.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

/// The path of a parameter below `/proc/sys`.
///
/// The first separator decides the separator for the whole name. So the device `eth0.7` is
/// `net/…/eth0.7/…` or `net.….eth0/7.…`. BusyBox prints it with nothing but dots.
pub(crate) fn path(name: &str) -> String {
    if name.matches(['.', '/']).next() == Some("/") {
        return name.into();
    }
    let parts: Vec<String> = name.split('.').map(|part| part.replace('/', ".")).collect();
    match &parts[..] {
        [net, family, table, device @ .., last]
            if net == "net" && matches!(&**table, "conf" | "neigh") && device.len() > 1 =>
        {
            format!("net/{family}/{table}/{}/{last}", device.join("."))
        }
        _ => parts.join("/"),
    }
}

/// Normalizes the whitespace in a value to single spaces. The kernel separates fields with tabs.
pub(crate) fn spaced(value: &str) -> String {
    value.split_ascii_whitespace().collect::<Vec<_>>().join(" ")
}

/// Whether the kernel may display the value `written` as `shown`. It prints numbers in decimal,
/// collapses consecutive numbers into ranges, and shows all fields of a vector even if only the
/// first few were written.
pub(crate) fn is_shown_as(written: &str, shown: &str) -> bool {
    if let (Some(written), Some(shown)) = (numbers(written), numbers(shown)) {
        return written == shown || (!written.is_empty() && shown.starts_with(&written));
    }
    written == shown || ranges(written).is_some_and(|written| Some(written) == ranges(shown))
}

/// Parses decimal, octal and hexadecimal numbers in C notation.
fn numbers(value: &str) -> Option<Vec<i64>> {
    let number = |word: &str| match word.strip_prefix("0x").or(word.strip_prefix("0X")) {
        Some(digits) => i64::from_str_radix(digits, 16).ok(),
        None => i64::from_str_radix(word, if word.starts_with('0') { 8 } else { 10 }).ok(),
    };
    value.split_ascii_whitespace().map(number).collect()
}

/// Reads a list such as `1,4-6`, and joins the ranges that touch.
fn ranges(value: &str) -> Option<Vec<(u32, u32)>> {
    let range = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        Some((first.trim().parse().ok()?, last.trim().parse().ok()?))
    };
    let mut all: Vec<(u32, u32)> = value.split(',').map(range).collect::<Option<_>>()?;
    all.sort_unstable();
    all.dedup_by(|next, kept| {
        let touches = next.0 <= kept.1.saturating_add(1);
        if touches {
            kept.1 = kept.1.max(next.1);
        }
        touches
    });
    Some(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_device_with_a_dot_has_three_spellings() {
        let file = "net/ipv4/conf/eth0.7/forwarding";
        assert_eq!(path(file), file);
        assert_eq!(path("net.ipv4.conf.eth0/7.forwarding"), file);
        assert_eq!(path("net.ipv4.conf.eth0.7.forwarding"), file);
    }

    #[test]
    fn a_value_is_recognised_in_the_spelling_of_the_kernel() {
        for (written, shown) in [("9,2,1", "1-2,9"), ("0x10", "16"), ("3 4", "3 4 1 7")] {
            assert!(is_shown_as(written, shown), "{written}");
        }
        for (written, shown) in [("1,3", "1-3"), ("", "80"), ("1", "10"), ("a", "a b")] {
            assert!(!is_shown_as(written, shown), "{written}");
        }
    }
}
