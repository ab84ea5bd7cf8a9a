//! The CRC-32 of gzip and zip.
//!
//! This implementation uses a 1 KB table. `flate2` and `rawzip` are faster, but their tables take
//! 16 KB each.

use crc::{CRC_32_ISO_HDLC, Crc, Digest};

/// The checksum of the bytes that were added so far.
pub(crate) struct Checksum(Digest<'static, u32>);

impl Checksum {
    pub(crate) fn new() -> Self {
        static ALGORITHM: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);
        Self(ALGORITHM.digest())
    }

    pub(crate) fn add(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    pub(crate) fn value(&self) -> u32 {
        self.0.clone().finalize()
    }
}
