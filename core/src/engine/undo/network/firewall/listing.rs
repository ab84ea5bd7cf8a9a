//! Parses the output of `nft list ruleset` and `iptables-save`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::value::NameMap;

/// Splits `nft` output into tables, keyed by `FAMILY NAME`.
pub(super) fn nft_tables(listing: &str) -> NameMap<String> {
    let (mut tables, mut name) = (NameMap::<String>::default(), None);
    for line in listing.lines() {
        if let Some(rest) = line.strip_prefix("table ") {
            name = rest.split_once(" {").map(|(name, _)| name);
        }
        if let Some(name) = name {
            tables.or_default(name).extend([line, "\n"]);
        }
        name.take_if(|_| line == "}");
    }
    tables
}

/// Splits `iptables-save` output into tables, keyed by name, without comments and counters. Omits
/// tables that a warning comment marks as incomplete.
pub(super) fn iptables_tables(listing: &str) -> NameMap<String> {
    let (mut tables, mut name) = (NameMap::<String>::default(), None);
    for line in listing.lines().filter(|line| !line.starts_with('#')) {
        if let Some(next) = line.strip_prefix('*') {
            name = (!listing.contains(&format!("# Table `{next}'"))).then_some(next);
        }
        let line = match line.rsplit_once(" [") {
            Some((chain, _)) if line.starts_with(':') => chain,
            _ => line,
        };
        if let Some(name) = name {
            tables.or_default(name).extend([line, "\n"]);
        }
    }
    tables
}

/// The chain that a line of `iptables-save` declares, or adds a rule to.
pub(super) fn chain(line: &str) -> &str {
    let rest = line.strip_prefix("-A ").or(line.strip_prefix(':'));
    rest.and_then(|it| it.split(' ').next()).unwrap_or_default()
}

/// Groups the lines of an `iptables-save` table by chain, so that comparisons ignore the order of
/// chains.
pub(super) fn chains(table: &str) -> NameMap<String> {
    let mut chains = NameMap::<String>::default();
    for line in table.lines() {
        chains.or_default(chain(line)).extend([line, "\n"]);
    }
    chains
}

/// Turns an `iptables-save` table into one that accepts everything, with no rules or user-defined
/// chains.
pub(super) fn emptied(table: &str) -> String {
    let mut text = String::new();
    for line in table.lines() {
        match line.split_once(' ') {
            Some((chain, policy)) if chain.starts_with(':') && policy != "-" => {
                text.extend([chain, " ACCEPT\n"]);
            }
            Some(_) => {}
            None => text.extend([line, "\n"]),
        }
    }
    text
}

/// Extracts the static configuration of an `nft` table: its lines, without set elements that are
/// added by packets or that expire.
pub(super) fn settings(table: &str) -> Vec<&str> {
    let (mut parts, mut is_dynamic, mut is_in_elements) = (Vec::new(), false, false);
    for line in table.lines().map(str::trim) {
        is_dynamic &= !line.ends_with('{');
        is_dynamic |= line.starts_with("timeout ")
            || (line.starts_with("flags ") && line.contains("dynamic"));
        let first = line.strip_prefix("elements = {");
        let Some(elements) = first.or(is_in_elements.then_some(line)) else {
            // nft 1.1 notes after the size of a set how many elements it has now.
            parts.push(line.split_once("\t# count ").map_or(line, |(size, _)| size));
            continue;
        };
        is_in_elements = !line.ends_with('}');
        let elements = elements.trim_end_matches('}').split(',').map(str::trim);
        parts.extend(
            elements.filter(|it| !is_dynamic && !it.is_empty() && !it.contains(" timeout ")),
        );
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_elements_of_static_sets_are_settings() {
        let listing = "# Warning\ntable inet a {\n\tset seen {\n\t\tflags dynamic,timeout\n\
            \t\telements = { 192.0.2.1 timeout 1m,\n\t\t\t     192.0.2.2 timeout 1m }\n\t}\n\
            \tset own {\n\t\telements = { 192.0.2.3, 192.0.2.4 timeout 1m }\n\t}\n}\ntable ip b { # progname c\n}\n";
        let tables = nft_tables(listing);
        assert_eq!(
            tables.get("ip b").unwrap(),
            "table ip b { # progname c\n}\n"
        );
        let lines = settings(tables.get("inet a").unwrap());
        assert_eq!(lines.len(), 8);
        assert_eq!(lines[5], "192.0.2.3");
        assert_eq!(settings("\t\tsize 65535\t# count 2"), ["size 65535"]);
    }

    #[test]
    fn counters_and_incomplete_tables_of_iptables_are_left_out() {
        let listing = "# Generated\n*filter\n:INPUT DROP [3:180]\n:own - [0:0]\n\
            -A INPUT -m comment --comment \"a [b]\" -j own\nCOMMIT\n\
            # Table `nat' contains incompatible base-chains\n*nat\nCOMMIT\n";
        let tables = iptables_tables(listing);
        let filter = tables.get("filter").unwrap();
        assert_eq!(tables.len(), 1);
        assert!(filter.contains(":INPUT DROP\n:own -\n") && filter.contains("a [b]"));
        assert_eq!(emptied(filter), "*filter\n:INPUT ACCEPT\nCOMMIT\n");
    }
}
