//! Netlink requests, which read and change the kernel's network configuration.

use alloc::vec::Vec;

/// A packet for a netlink socket.
#[derive(Debug, Clone)]
pub struct NetlinkRequest {
    /// Whether the request is for netfilter (the firewall) rather than for links, addresses or
    /// routes.
    pub is_netfilter: bool,
    /// The encoded messages. Exactly one message must get a final reply (`NLMSG_DONE` or an
    /// acknowledgement).
    pub packet: Vec<u8>,
}

/// Reduces the body of a reply to the part that is needed, if any. This saves memory, since a
/// router can have a million routes.
pub type NetlinkFilter<'a> = dyn Fn(&[u8]) -> Option<Vec<u8>> + 'a;
