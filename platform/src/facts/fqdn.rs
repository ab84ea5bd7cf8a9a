//! The full host name, from files only.

use std::io::{BufRead, BufReader, Read};

use ccm_core::resource::hostname::canonical;

use super::{LARGEST, Roots, open};

/// Returns the name that `hostname -f` would find in /etc/hosts. Falls back to the name in
/// /etc/hostname if that adds a domain, and then to the plain host name.
pub(super) fn detect(roots: &Roots, host_name: &str) -> String {
    let in_hosts = || {
        // Read line by line: a hosts file that is used as a blocklist can be megabytes long.
        let hosts = open(&roots.followed(format!("{}/hosts", roots.etc)))?;
        let lines = BufReader::new(hosts.take(LARGEST)).split(b'\n');
        lines
            .map_while(Result::ok)
            .find_map(|line| canonical(&String::from_utf8_lossy(&line), host_name))
    };
    let stored = || with_domain(&roots.etc("hostname")?, host_name);
    in_hosts()
        .or_else(stored)
        .unwrap_or_else(|| host_name.to_owned())
}

/// The name in /etc/hostname, if it is the host name with a domain.
fn with_domain(stored: &str, host_name: &str) -> Option<String> {
    let mut lines = stored.lines().map(str::trim);
    let name = lines.find(|line| !line.is_empty() && !line.starts_with('#'))?;
    let domain = name.strip_prefix(host_name)?;
    domain.starts_with('.').then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_of_hosts_counts_if_it_has_an_address_and_the_whole_name() {
        for line in ["127.0.1.1\tgw.example GW # a", "fd00::1 gw.example gw\r"] {
            assert_eq!(canonical(line, "gw").as_deref(), Some("gw.example"));
        }
        for line in ["", "::1", "::1 a # gw", "::1 gw.example gw2", "x a gw"] {
            assert_eq!(canonical(line, "gw"), None, "{line}");
        }
    }

    #[test]
    fn the_stored_name_counts_if_it_adds_a_domain() {
        let name = with_domain("# ours\ngw.example\n", "gw");
        assert_eq!(name.as_deref(), Some("gw.example"));
        assert_eq!(with_domain("gw2.example\n", "gw"), None);
    }
}
