//! Requests for the network of the kernel.

use alloc::vec::Vec;

/// A packet for a netlink socket.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct NetlinkRequest {
    /// Whether it is about the firewall, and not about links, addresses and routes.
    pub is_netfilter: bool,
    /// Its messages. The kernel ends its answer to exactly one of them.
    pub packet: Vec<u8>,
}

/// Gets the body of an answer, and returns the part that is needed, if any. A router can have a
/// million routes.
pub type NetlinkFilter<'a> = dyn Fn(&[u8]) -> Option<Vec<u8>> + 'a;
