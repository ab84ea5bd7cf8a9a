//! Netlink messages, through which the kernel reports its network configuration. See netlink(7).
//!
//! All numbers are in the byte order of the machine.

use alloc::vec::Vec;

/// A message in a packet.
#[derive(Debug, PartialEq, Eq)]
pub struct Message<'a> {
    /// The message type, such as `RTM_NEWLINK`.
    pub kind: u16,
    /// The flags in the message header.
    pub flags: u16,
    /// The payload after the header.
    pub body: &'a [u8],
}

/// Iterates over the messages in a packet, stopping at a truncated one.
pub fn messages(mut packet: &[u8]) -> impl Iterator<Item = Message<'_>> {
    core::iter::from_fn(move || {
        let length = number(packet, 0)? as usize;
        let (kind, flags) = (short(packet, 4)?, short(packet, 6)?);
        let body = packet.get(HEADER..length)?;
        packet = packet.get(length.next_multiple_of(4)..).unwrap_or_default();
        Some(Message { kind, flags, body })
    })
}

/// Builds a dump request with the message type `kind`. `head` is the size in bytes of the fixed
/// header in such a message's body.
#[must_use]
pub fn dump(kind: u16, head: usize) -> Vec<u8> {
    request(kind, DUMP, &alloc::vec![0; head])
}

/// Encodes a request as a packet.
pub(crate) fn request(kind: u16, flags: u16, body: &[u8]) -> Vec<u8> {
    let length = ((HEADER + body.len()) as u32).to_ne_bytes();
    let (kind, flags) = (kind.to_ne_bytes(), (flags | REQUEST).to_ne_bytes());
    [&length[..], &kind, &flags, &[0; 8], body].concat()
}

/// Iterates over the `(type, value)` attributes in `body`, which follow a fixed header of `head`
/// bytes.
pub fn attributes(body: &[u8], head: usize) -> impl Iterator<Item = (u16, &[u8])> {
    let mut bytes = body.get(head..).unwrap_or_default();
    core::iter::from_fn(move || {
        let (length, kind) = (usize::from(short(bytes, 0)?), short(bytes, 2)?);
        let value = bytes.get(4..length)?;
        bytes = bytes.get(length.next_multiple_of(4)..).unwrap_or_default();
        // Mask off the upper two bits, which are flags and not part of the type.
        Some((kind & 0x3fff, value))
    })
}

/// The value of the first attribute of type `kind`. `head` is the size of the fixed header in
/// `body`.
#[must_use]
pub fn attribute(body: &[u8], head: usize, kind: u16) -> Option<&[u8]> {
    attributes(body, head).find_map(|(found, value)| (found == kind).then_some(value))
}

/// Adds an attribute to a body.
pub(crate) fn add(body: &mut Vec<u8>, kind: u16, value: &[u8]) {
    body.extend_from_slice(&((4 + value.len()) as u16).to_ne_bytes());
    body.extend_from_slice(&kind.to_ne_bytes());
    body.extend_from_slice(value);
    body.resize(body.len().next_multiple_of(4), 0);
}

/// Reads a `u32` at an offset.
#[must_use]
pub fn number(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_ne_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// Reads a `u16` at an offset.
pub(crate) fn short(bytes: &[u8], at: usize) -> Option<u16> {
    Some(u16::from_ne_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// The text of an attribute, which ends with a zero byte.
#[must_use]
pub fn text(value: &[u8]) -> alloc::string::String {
    let text = value.split(|byte| *byte == 0).next().unwrap_or_default();
    alloc::string::String::from_utf8_lossy(text).into_owned()
}

/// The IPv4 or IPv6 address in an attribute.
#[must_use]
pub fn address(value: &[u8]) -> Option<core::net::IpAddr> {
    match <[u8; 4]>::try_from(value) {
        Ok(bytes) => Some(bytes.into()),
        Err(_) => Some(<[u8; 16]>::try_from(value).ok()?.into()),
    }
}

const HEADER: usize = 16;
const REQUEST: u16 = 0x1;
const DUMP: u16 = 0x300;
/// `NLM_F_ACK`: requests a reply even if the change succeeds.
pub(crate) const ACKNOWLEDGE: u16 = 0x4;
/// The flag that allows a request to add an object.
pub(crate) const CREATE: u16 = 0x400;
/// `NLM_F_APPEND`: adds a new object after those with the same priority.
pub(crate) const APPEND: u16 = 0x800;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_is_read() {
        let mut body = alloc::vec![7; 4];
        add(&mut body, 0x8003, b"lan0\0");
        add(&mut body, 4, &1500_u32.to_ne_bytes());
        let packet = [request(16, CREATE, &body), dump(18, 4)].concat();
        let all: Vec<_> = messages(&packet).collect();
        assert_eq!((all.len(), all[0].kind, all[1].flags), (2, 16, 0x301));
        assert_eq!(attribute(all[0].body, 4, 3).map(text).unwrap(), "lan0");
        assert_eq!(number(attribute(&body, 4, 4).unwrap(), 0), Some(1500));
    }

    #[test]
    fn a_cut_message_or_attribute_ends_the_list() {
        let mut body = Vec::new();
        add(&mut body, 3, b"lan0");
        let packet = request(16, 0, &body);
        assert_eq!(messages(&packet[..packet.len() - 1]).count(), 0);
        assert_eq!(attributes(&body[..7], 0).count(), 0);
        assert_eq!(attributes(&[0; 8], 0).count(), 0);
    }
}
