//! Subnets of IPv4 and IPv6, and sets of them.

use alloc::string::String;

use crate::value::NameSet;

/// A subnet as a text: `4` or `6`, and then the bits of its prefix. One subnet contains another if
/// its text is a prefix of the other's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Subnet(String);

impl Subnet {
    pub(super) fn new(address: &[u8], length: u8) -> Self {
        let mut text = String::from(if address.len() == 4 { "4" } else { "6" });
        for at in 0..usize::from(length).min(address.len() * 8) {
            let is_set = address[at / 8] & (0x80 >> (at % 8)) != 0;
            text.push(if is_set { '1' } else { '0' });
        }
        Self(text)
    }

    /// Parses the output of [`Subnet::as_str`].
    pub(super) fn parse(text: &str) -> Option<Self> {
        (text.starts_with(['4', '6']) && text.is_ascii()).then(|| Self(text.into()))
    }

    pub(super) fn is_ipv4(&self) -> bool {
        self.0.starts_with('4')
    }

    pub(super) fn family(&self) -> &'static str {
        if self.is_ipv4() { "IPv4" } else { "IPv6" }
    }

    /// The prefix length in bits.
    pub(super) fn length(&self) -> usize {
        self.0.len() - 1
    }

    /// Whether the subnet has only one address.
    pub(super) fn is_single(&self) -> bool {
        self.length() == if self.is_ipv4() { 32 } else { 128 }
    }

    /// Whether the subnet covers the whole internet or a large part of it, as `128.0.0.0/1` does.
    pub(super) fn is_wide(&self) -> bool {
        self.length() < 8
    }

    pub(super) fn as_str(&self) -> &str {
        &self.0
    }
}

/// A set of subnets.
#[derive(Default)]
pub(super) struct Subnets(NameSet);

impl Subnets {
    pub(super) fn add(&mut self, subnet: &Subnet) {
        self.0.insert(subnet.as_str().into());
    }

    /// Whether any subnet of the set overlaps with `subnet`.
    pub(super) fn overlap(&self, subnet: &Subnet) -> bool {
        let bits = subnet.as_str();
        self.0.starting_with(bits).next().is_some()
            || (1..bits.len()).any(|end| self.0.contains(&bits[..end]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subnets_overlap_if_one_contains_the_other() {
        let mut set = Subnets::default();
        set.add(&Subnet::new(&[192, 0, 2, 7], 24));
        let overlaps = |address: &[u8], length| set.overlap(&Subnet::new(address, length));
        assert!(overlaps(&[192, 0, 2, 128], 25) && overlaps(&[192, 0, 0, 0], 16));
        assert!(!overlaps(&[192, 0, 3, 0], 24) && !overlaps(&[192; 16], 8));
    }
}
