//! Ed25519 keys as NATS writes them: a prefix, the key and a checksum in base32.

use std::fmt;

use base32ct::{Base32UpperUnpadded, Encoding as _};
use base64ct::{Base64Url, Encoding};
use ring::signature::{Ed25519KeyPair, KeyPair};

use crate::error::{Error, Result};

/// A user's private key (NKey seed), written as `SU…`.
#[derive(Clone)]
pub struct Seed([u8; 32]);

/// Prefixes of encoded keys. In base32 they are the letters S and U.
const SEED: u8 = 18 << 3;
const USER: u8 = 20 << 3;

impl Seed {
    /// A seed made of these random bytes.
    pub fn from_bytes(bytes: [u8; 32]) -> Self {
        Seed(bytes)
    }

    /// Reads a seed, or the text of a file that has it in a line of its own. Seeds of accounts and
    /// operators are refused.
    ///
    /// # Errors
    /// When the text contains no seed, or the seed is invalid.
    pub fn parse(text: &str) -> Result<Self> {
        let mut lines = text.lines().map(str::trim);
        let line = lines.find(|line| line.starts_with('S'));
        let bytes = decode(line.ok_or(Error::Credentials("no line with a seed"))?)?;
        // Two prefixes in the first two bytes: five bits "seed", eight bits "user".
        let [first, second, key @ ..] = bytes.as_slice() else {
            return Err(Error::Credentials("the seed is too short"));
        };
        if first & 0b1111_1000 != SEED || (first & 0b111) << 5 | second >> 3 != USER {
            return Err(Error::Credentials("the seed is not a user seed"));
        }
        let key = <[u8; 32]>::try_from(key);
        let key = key.map_err(|_| Error::Credentials("the seed has the wrong length"))?;
        Ok(Seed::from_bytes(key))
    }

    /// The seed as text.
    pub fn text(&self) -> String {
        let mut bytes = vec![SEED | USER >> 5, USER << 3];
        bytes.extend_from_slice(&self.0);
        encode(bytes)
    }

    /// The public key: `U…`.
    pub fn public_key(&self) -> String {
        let mut bytes = vec![USER];
        if let Some(pair) = self.pair() {
            bytes.extend_from_slice(pair.public_key().as_ref());
        }
        encode(bytes)
    }

    pub(super) fn sign(&self, nonce: &str) -> String {
        let signature = self.pair().map(|pair| pair.sign(nonce.as_bytes()));
        let padded = Base64Url::encode_string(signature.as_ref().map_or(&[], AsRef::as_ref));
        padded.trim_end_matches('=').to_owned()
    }

    /// Never `None`: ring only refuses a seed of another length.
    fn pair(&self) -> Option<Ed25519KeyPair> {
        Ed25519KeyPair::from_seed_unchecked(&self.0).ok()
    }
}

impl fmt::Debug for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Seed of {}", self.public_key())
    }
}

/// Appends the checksum and encodes in base32 without padding.
fn encode(mut bytes: Vec<u8>) -> String {
    let sum = crc16(&bytes).to_le_bytes();
    bytes.extend_from_slice(&sum);
    Base32UpperUnpadded::encode_string(&bytes)
}

/// Decodes base32, checks the checksum at the end and removes it.
fn decode(text: &str) -> Result<Vec<u8>> {
    let bytes = Base32UpperUnpadded::decode_vec(text);
    let mut bytes = bytes.map_err(|_| Error::Credentials("the key is not base32"))?;
    let sum = bytes.split_off(bytes.len().saturating_sub(2));
    if sum == crc16(&bytes).to_le_bytes() {
        Ok(bytes)
    } else {
        Err(Error::Credentials("the checksum of the key is wrong"))
    }
}

/// CRC-16/XMODEM.
fn crc16(bytes: &[u8]) -> u16 {
    crc::Crc::<u16, crc::NoTable>::new(&crc::CRC_16_XMODEM).checksum(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_is_read_as_it_was_written() -> Result<()> {
        let seed = Seed::from_bytes([7; 32]);
        assert!(seed.text().starts_with("SU"), "{}", seed.text());
        assert!(seed.public_key().starts_with('U'));
        let file = format!("# the key of this host\n{}\n", seed.text());
        assert_eq!(Seed::parse(&file)?.public_key(), seed.public_key());
        Ok(())
    }

    #[test]
    fn keys_and_signatures_are_those_of_ed25519_compact() {
        for bytes in [[1; 32], [7; 32], [255; 32]] {
            let other = ed25519_compact::KeyPair::from_seed(ed25519_compact::Seed::new(bytes));
            let seed = Seed::from_bytes(bytes);
            assert_eq!(seed.public_key(), encode([&[USER], &other.pk[..]].concat()));
            let signature = Base64Url::encode_string(&*other.sk.sign("nonce", None));
            assert_eq!(seed.sign("nonce") + "==", signature);
        }
    }

    #[test]
    fn a_mistyped_seed_is_refused() {
        let seed = Seed::from_bytes([7; 32]);
        let mistyped = seed.text().replacen("UA", "UB", 1);
        assert_ne!(mistyped, seed.text());
        for text in [&mistyped, &seed.public_key(), "", "S", "SU"] {
            let result = Seed::parse(text);
            assert!(matches!(result, Err(Error::Credentials(_))), "{text}");
        }
    }

    #[test]
    fn a_seed_that_is_cut_or_too_long_is_refused() {
        let text = Seed::from_bytes([7; 32]).text();
        let longer = (1..9).map(|count| text.clone() + &"A".repeat(count));
        for text in longer.chain((0..text.len()).map(|end| text[..end].to_owned())) {
            let result = Seed::parse(&text);
            assert!(matches!(result, Err(Error::Credentials(_))), "{text}");
        }
    }

    #[test]
    fn the_checksum_is_that_of_xmodem() {
        assert_eq!(crc16(b"123456789"), 0x31C3);
    }
}
