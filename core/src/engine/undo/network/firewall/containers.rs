//! Preserves the firewall rules of container runtimes. A container restarted by an undo may get a
//! new address, so its current rules take precedence over the saved ones.

use alloc::string::String;

use super::listing::chain;
use crate::value::NameSet;

/// Whether an `nft` table, given as `FAMILY NAME`, is entirely owned by a container runtime.
pub(super) fn is_own_table(id: &str) -> bool {
    let (_, name) = id.split_once(' ').unwrap_or_default();
    TABLES.contains(&name)
}

/// Merges the container runtimes' chains from the current table `now` into the saved table `old`,
/// both in `iptables-save` format. Returns `old` unchanged if these chains are now empty, as after
/// a flush.
pub(super) fn merged(old: &str, now: &str) -> String {
    let is_own_rule = |line: &&str| line.starts_with("-A ") && is_own(chain(line));
    if !now.lines().any(|line| is_own_rule(&line)) {
        return old.into();
    }
    let (mut old_lines, mut chains) = (NameSet::default(), NameSet::default());
    for line in old.lines() {
        old_lines.insert(line.into());
    }
    let old_chains = old
        .lines()
        .filter(|it| it.starts_with(':') && !is_own(chain(it)));
    let own_chains = now
        .lines()
        .filter(|it| it.starts_with(':') && is_own(chain(it)));
    let mut text = String::from_iter(old.lines().take(1).chain(["\n"]));
    for line in old_chains.chain(own_chains) {
        chains.insert(chain(line).into());
        text.extend([line, "\n"]);
    }
    let exists = |name: &str| chains.contains(name);
    // Put new jumps to container chains first, as the runtimes themselves do.
    let is_new_jump = |line: &&str| is_own(target(line)) && !old_lines.contains(line);
    let own_rules = now.lines().filter(|it| is_own_rule(it) || is_new_jump(it));
    let own_rules = own_rules.filter(|it| exists(chain(it)));
    let old_rules = old
        .lines()
        .filter(|it| it.starts_with("-A ") && !is_own_rule(it));
    let old_rules = old_rules.filter(|it| !is_own(target(it)) || exists(target(it)));
    for line in own_rules.chain(old_rules).chain(["COMMIT"]) {
        text.extend([line, "\n"]);
    }
    text
}

fn target(line: &str) -> &str {
    let (_, rest) = line.rsplit_once(" -j ").unwrap_or_default();
    rest.split(' ').next().unwrap_or_default()
}

fn is_own(chain: &str) -> bool {
    chain != "DOCKER-USER" && CHAINS.iter().any(|it| chain.starts_with(it))
}

/// The prefixes of the chains that container runtimes own.
const CHAINS: [&str; 4] = ["CNI-", "DOCKER", "KUBE-", "NETAVARK"];
const TABLES: [&str; 3] = ["docker-bridges", "kube-proxy", "netavark"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rules_of_a_runtime_are_those_of_now_unless_they_were_flushed() {
        let old = "*nat\n:INPUT ACCEPT\n:CNI-1 -\n-A INPUT -j LOG\n-A INPUT -j CNI-1\n-A CNI-1 -j A\nCOMMIT\n";
        let now = "*nat\n:INPUT DROP\n:CNI-2 -\n-A INPUT -j CNI-2\n-A CNI-2 -j B\nCOMMIT\n";
        let both = "*nat\n:INPUT ACCEPT\n:CNI-2 -\n-A INPUT -j CNI-2\n-A CNI-2 -j B\n-A INPUT -j LOG\nCOMMIT\n";
        assert_eq!(merged(old, now), both);
        assert_eq!(merged(old, "*nat\n:CNI-1 -\nCOMMIT\n"), old);
    }
}
