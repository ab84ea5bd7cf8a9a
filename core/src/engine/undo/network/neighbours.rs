//! Empties the caches of ARP and IPv6 neighbour discovery. With their old entries, a login works
//! for some minutes although the machine can no longer find its router.

use super::routing::request;
use crate::host::Host;
use crate::text::netlink;

/// Removes the neighbours that the kernel has learnt by itself.
pub(in crate::engine::undo) fn forget(host: &mut dyn Host) {
    let removal = |body: &[u8]| {
        let mut key = body.get(..HEAD)?.to_vec();
        let is_learnt = netlink::short(body, STATE)? & (PERMANENT | NO_ARP) == 0
            && key[FLAGS] & FROM_A_DAEMON == 0
            && netlink::attribute(body, HEAD, MORE_FLAGS).is_none();
        netlink::add(&mut key, ADDRESS, netlink::attribute(body, HEAD, ADDRESS)?);
        is_learnt.then(|| netlink::request(REMOVE, netlink::ACKNOWLEDGE, &key))
    };
    let packets = host.ask_kernel(&request(netlink::dump(LIST, HEAD)), &removal);
    for packet in packets.ok().flatten().unwrap_or_default() {
        // Ignore errors: the entry may have expired meanwhile.
        let _ = host.tell_kernel(&request(packet));
    }
}

const REMOVE: u16 = 29;
const LIST: u16 = 30;
/// The size of `struct ndmsg`, and the offsets of two of its fields.
const HEAD: usize = 12;
const STATE: usize = 8;
const FLAGS: usize = 10;
const NO_ARP: u16 = 0x40;
const PERMANENT: u16 = 0x80;
/// `NTF_EXT_LEARNED`.
const FROM_A_DAEMON: u8 = 0x10;
/// `NDA_DST`.
const ADDRESS: u16 = 1;
/// `NDA_FLAGS_EXT`, which only entries that somebody has added have.
const MORE_FLAGS: u16 = 15;
