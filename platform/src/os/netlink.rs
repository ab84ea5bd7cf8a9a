//! Sends requests to the kernel over a netlink socket.

use std::os::fd::AsRawFd;

use ccm_core::Result;
use ccm_core::host::{NetlinkFilter, NetlinkRequest};
use ccm_core::text::netlink::{messages, number};
use nix::errno::Errno;
use nix::sys::socket::sockopt::ReceiveTimeout;
use nix::sys::socket::{
    AddressFamily, MsgFlags, NetlinkAddr, SockFlag, SockProtocol, SockType, recv, sendto,
    setsockopt, socket,
};
use nix::sys::time::{TimeVal, TimeValLike};

use super::errno::fault;

/// See [`ccm_core::host::Network::ask_kernel`].
pub(crate) fn list(
    request: &NetlinkRequest,
    keep: &NetlinkFilter<'_>,
) -> Result<Option<Vec<Vec<u8>>>> {
    match exchange(request.is_netfilter, &request.packet, keep) {
        Ok(answers) => Ok(Some(answers)),
        Err(Errno::EOPNOTSUPP | Errno::EPROTONOSUPPORT) => Ok(None),
        // Treat netfilter as unavailable if access is denied, or the kernel lacks nf_tables and so
        // returns `EINVAL`.
        Err(Errno::EPERM | Errno::EINVAL) if request.is_netfilter => Ok(None),
        Err(errno) => Err(fault("read", OBJECT, errno)),
    }
}

/// See [`ccm_core::host::Network::tell_kernel`].
pub(crate) fn change(request: &NetlinkRequest) -> Result<()> {
    let answers = exchange(request.is_netfilter, &request.packet, &|_| None);
    answers.map(drop).map_err(|it| fault("change", OBJECT, it))
}

/// Sends a request and returns the reply bodies, filtered and mapped by `keep`. Retries a few times
/// if the data changes during the dump.
pub(crate) fn exchange(
    is_netfilter: bool,
    packet: &[u8],
    keep: &NetlinkFilter<'_>,
) -> nix::Result<Vec<Vec<u8>>> {
    for _ in 1..ATTEMPTS {
        if let (answers, true) = exchange_once(is_netfilter, packet, keep)? {
            return Ok(answers);
        }
    }
    exchange_once(is_netfilter, packet, keep).map(|(answers, _)| answers)
}

/// Sends a request once. Returns the replies, and whether the dump was consistent.
fn exchange_once(
    is_netfilter: bool,
    packet: &[u8],
    keep: &NetlinkFilter<'_>,
) -> nix::Result<(Vec<Vec<u8>>, bool)> {
    let protocol = if is_netfilter {
        SockProtocol::NetlinkNetFilter
    } else {
        SockProtocol::NetlinkRoute
    };
    let (family, flags) = (AddressFamily::Netlink, SockFlag::SOCK_CLOEXEC);
    let kernel = socket(family, SockType::Raw, flags, protocol)?;
    setsockopt(&kernel, ReceiveTimeout, &TimeVal::seconds(1))?;
    let (descriptor, flags) = (kernel.as_raw_fd(), MsgFlags::empty());
    sendto(descriptor, packet, &NetlinkAddr::new(0, 0), flags)?;
    let (mut answers, mut is_consistent) = (Vec::new(), true);
    let mut buffer = vec![0; 64 << 10];
    loop {
        let count = match recv(descriptor, &mut buffer, flags) {
            Err(Errno::EINTR) => continue,
            Ok(0) => return Err(Errno::EIO),
            count => count?,
        };
        for message in messages(&buffer[..count]) {
            is_consistent &= message.flags & INTERRUPTED == 0;
            if !matches!(message.kind, DONE | ERROR) {
                answers.extend(keep(message.body));
                continue;
            }
            // `DONE` and `ERROR` messages begin with zero for success, or with a negated errno.
            return match number(message.body, 0).unwrap_or(0).cast_signed() {
                0.. => Ok((answers, is_consistent)),
                code => Err(Errno::from_raw(code.saturating_neg())),
            };
        }
    }
}

const OBJECT: &str = "the kernel's network settings";
const ATTEMPTS: usize = 5;
// Constants from `linux/netlink.h`.
const ERROR: u16 = 2;
const DONE: u16 = 3;
const INTERRUPTED: u16 = 0x10;
