//! Sections that repeat as records, such as `[Peer]` of WireGuard.
//!
//! In most files, sections of one name are merged. Records are not, and `values` cannot say which
//! of them is meant. So their lines can be changed and removed, but none can be added.

use alloc::format;

use super::Editor;
use super::dialect::{Program, is_one_of};
use super::read::Kind;
use super::wanted::{Key, Section};
use crate::error::Result;
use crate::resource::types::file::values::fault;
use crate::value::NameSet;

impl Editor<'_> {
    /// Refuses a key whose lines would end up in the wrong record.
    pub(super) fn require_one_record(&self, section: &Section<'_>) -> Result<()> {
        let row = RECORDS
            .iter()
            .find(|(names, _)| is_one_of(section.name, names));
        let is_repeated = section.ranges.len() > 1;
        let is_known = is_repeated && (row.is_some() || self.is_of_networkd(section));
        let is_likely = is_repeated && self.has_equal_keys(section);
        let is_unclear = |key: &&Key<'_>| {
            let is_single = row.is_some_and(|(_, keys)| is_one_of(&key.name, keys));
            let keeps_lines = if key.is_whole {
                key.values.is_empty() || key.values.len() == key.found.len()
            } else {
                !key.found.is_empty() && !self.is_ambiguous(key)
            };
            let grows = key.found.len() > 1 && key.values.len() > key.found.len();
            !keeps_lines
                && (is_known || (is_likely && grows) || (is_single && key.values.len() > 1))
        };
        let Some(key) = section.keys.iter().find(is_unclear) else {
            return Ok(());
        };
        let problem = format!(
            "cannot be set in {}, where each [{}] is a record of its own: write each record with \
             `into: block` and an alias, or the whole file with `content`",
            self.path, section.name
        );
        Err(fault(&key.name, &problem))
    }

    fn is_of_networkd(&self, section: &Section<'_>) -> bool {
        let merged = "Match Link Network NetDev DHCPv4 DHCPv6 WireGuard";
        (self.path.ends_with(".network") || self.path.ends_with(".netdev"))
            && !is_one_of(section.name, merged)
    }

    /// Whether the file's program is unknown and the first two occurrences of `section` share at
    /// least two keys.
    fn has_equal_keys(&self, section: &Section<'_>) -> bool {
        let keys = |(start, end): (usize, usize)| {
            let entries = self.items[start..end].iter();
            let entries = entries.filter(|it| it.kind == Kind::Entry);
            let keys = entries.map(|it| self.key_name(it.line).into());
            keys.collect::<NameSet>()
        };
        let (first, second) = (keys(section.ranges[0]), keys(section.ranges[1]));
        let common = first.iter().filter(|key| second.contains(key));
        self.dialect.program == Program::Other && common.count() > 1
    }
}

/// Section names that repeat as records, and the keys that occur only once per record.
const RECORDS: [(&str, &str); 4] = [
    ("Peer WireGuardPeer", "PublicKey PresharedKey Endpoint"),
    ("Route NextHop", "Destination Gateway"),
    ("Address Neighbor DHCPServerStaticLease", "Address"),
    ("RoutingPolicyRule", "From To Table"),
];
