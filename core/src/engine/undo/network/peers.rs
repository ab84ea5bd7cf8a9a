//! Finds the hosts that the machine has TCP connections with, such as the operator's computer or
//! the servers of an agent.

use alloc::string::String;
use alloc::vec::Vec;

use super::subnet::Subnet;
use crate::host::Host;

/// Reads the peers from `/proc`. The result is empty on a server with very many connections.
pub(super) fn peers(host: &dyn Host) -> Vec<Subnet> {
    let mut found = Vec::new();
    for path in ["/proc/net/tcp", "/proc/net/tcp6"] {
        let table = host.read(path, LARGEST).unwrap_or_default();
        found.extend(String::from_utf8_lossy(&table).lines().filter_map(peer));
    }
    found
}

/// Parses the remote address of an established connection. The third field holds the address, as
/// 32-bit words in native byte order, and the port.
fn peer(line: &str) -> Option<Subnet> {
    let mut fields = line.split_whitespace().skip(2);
    let (digits, _port) = fields.next()?.split_once(':')?;
    fields.next().filter(|state| *state == ESTABLISHED)?;
    let mut bytes = Vec::new();
    for at in (0..digits.len()).step_by(8) {
        let number = u32::from_str_radix(digits.get(at..at + 8)?, 16).ok()?;
        bytes.extend(number.to_ne_bytes());
    }
    let address = bytes.strip_prefix(&MAPPED).unwrap_or(&bytes);
    Some(Subnet::new(address, 128))
}

const LARGEST: u64 = 64 << 10;
const ESTABLISHED: &str = "01";
/// The prefix of an IPv4-mapped IPv6 address.
const MAPPED: [u8; 12] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];
