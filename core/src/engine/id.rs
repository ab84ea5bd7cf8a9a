//! Event ids: KSUIDs that sort in the order of events.
//!
//! A KSUID consists of 4 bytes with the seconds since 2014-05-13 and 16 free bytes. It is written
//! as 27 characters that sort like the bytes. The reference fills the free bytes at random, so the
//! events of one second are in random order. Here the free bytes begin with a counter, and the
//! seconds never decrease. So both programs read the events of a session in the order in which they
//! were recorded.

use core::fmt;

use crate::host::Timestamp;

/// The Unix time at which the seconds of a KSUID start.
const EPOCH: i64 = 1_400_000_000;
/// The length of a KSUID as text.
const LETTERS: usize = 27;
const ALPHABET: &[u8; 62] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
/// The size of the counter. Ten random bytes follow it.
const COUNTER_BITS: u32 = 48;

/// The id of an event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct EventId([u8; 20]);

impl EventId {
    /// Makes the id of the event that follows `last`.
    #[must_use]
    pub(crate) fn after(last: Self, now: Timestamp, random: [u8; 16]) -> Self {
        let clock = u32::try_from(now.seconds.saturating_sub(EPOCH).max(0)).unwrap_or(u32::MAX);
        let (seconds, counter) = last.order();
        // An id written by another program may contain any counter value. On overflow, advance to
        // the next second.
        let (seconds, counter) = match counter + 1 {
            full if full >> COUNTER_BITS != 0 => (seconds.saturating_add(1), 0),
            next => (seconds, next),
        };
        let mut bytes = [0; 20];
        bytes[..4].copy_from_slice(&seconds.max(clock).to_be_bytes());
        bytes[4..10].copy_from_slice(&counter.to_be_bytes()[2..]);
        bytes[10..].copy_from_slice(&random[..10]);
        Self(bytes)
    }

    /// The seconds and the counter.
    fn order(self) -> (u32, u64) {
        let [a, b, c, d, e, f, g, h, i, j, ..] = self.0;
        (
            u32::from_be_bytes([a, b, c, d]),
            u64::from_be_bytes([0, 0, e, f, g, h, i, j]),
        )
    }

    /// Reads an id from its 27 characters; `None` if the text is not an id.
    #[must_use]
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text.len() != LETTERS {
            return None;
        }
        let mut bytes = [0_u8; 20];
        for letter in text.bytes() {
            let mut carry = ALPHABET.iter().position(|known| *known == letter)? as u32;
            for byte in bytes.iter_mut().rev() {
                let sum = u32::from(*byte) * 62 + carry;
                *byte = sum.to_le_bytes()[0];
                carry = sum >> 8;
            }
            if carry != 0 {
                return None;
            }
        }
        Some(Self(bytes))
    }
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut letters = [b'0'; LETTERS];
        let mut rest = self.0;
        for letter in letters.iter_mut().rev() {
            let mut remainder = 0_u32;
            for byte in &mut rest {
                let number = remainder << 8 | u32::from(*byte);
                *byte = (number / 62).to_le_bytes()[0];
                remainder = number % 62;
            }
            *letter = ALPHABET.get(remainder as usize).copied().unwrap_or(b'0');
        }
        f.write_str(core::str::from_utf8(&letters).unwrap_or_default())
    }
}

impl fmt::Debug for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    fn at(seconds: i64) -> Timestamp {
        Timestamp { seconds, nanos: 0 }
    }

    #[test]
    fn an_id_is_written_as_it_was_read() {
        // The example of the KSUID specification.
        let id = EventId::parse("0ujtsYcgvSTl8PAuAdqWYSMnLOv").unwrap();
        assert_eq!(id.to_string(), "0ujtsYcgvSTl8PAuAdqWYSMnLOv");
        assert_eq!(id.order().0, 107_608_047);
        assert!(EventId::parse("zzzzzzzzzzzzzzzzzzzzzzzzzzz").is_none());
        assert!(EventId::parse("short").is_none());
    }

    #[test]
    fn ids_sort_in_the_order_of_events_even_if_the_clock_goes_back() {
        let mut last = EventId::default();
        for (step, seconds) in [1_800_000_000, 1_800_000_000, 1_700_000_000, 1_800_000_001]
            .into_iter()
            .enumerate()
        {
            let next = EventId::after(last, at(seconds), [0xff - step as u8; 16]);
            assert!(next > last && next.to_string() > last.to_string());
            last = next;
        }
    }

    #[test]
    fn after_a_full_counter_the_next_second_is_used() {
        let foreign = EventId([0xff; 20]);
        let mut full = [0xff; 20];
        full[0] = 1;
        assert!(EventId::after(EventId(full), at(0), [0; 16]) > EventId(full));
        // After the last possible second, ids are not ordered any more.
        let _ = EventId::after(foreign, at(0), [0; 16]);
    }
}
