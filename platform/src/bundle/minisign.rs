//! Keys and signatures in the format of minisign: Ed25519 over the message (`Ed`) or over its
//! BLAKE2b-512 hash (`ED`).
//!
//! A signature file holds two signatures: one of the message, and one of the first signature
//! together with the trusted comment, so that the comment cannot be exchanged. Secret keys have no
//! password, as those of `minisign -G -W`.

use base64ct::{Base64, Encoding};
use blake2::{Blake2b256, Blake2b512, Digest};
use ccm_core::{Error, Result};

use super::ed25519;

/// The id of a pair of keys, chosen at random when the pair is created.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeyId([u8; 8]);

impl core::fmt::Display for KeyId {
    /// A hexadecimal number, as in minisign.
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        write!(f, "{:016X}", u64::from_le_bytes(self.0))
    }
}

/// A key that verifies signatures.
pub struct PublicKey {
    /// The id of its pair.
    pub id: KeyId,
    key: ed25519::PublicKey,
}

/// A key that creates signatures.
pub struct SecretKey {
    id: KeyId,
    seed: ed25519::Seed,
    public: ed25519::PublicKey,
}

/// The content of a signature file.
pub(super) struct Signature {
    /// The message was hashed before it was signed.
    hashed: bool,
    pub(super) id: KeyId,
    signature: ed25519::Signature,
    comment: String,
    /// The signature of the first signature and the comment.
    global: ed25519::Signature,
}

/// The first two bytes of keys, and of signatures of the message itself.
const PLAIN: &[u8] = b"Ed";
/// The first two bytes of signatures of the hash.
const HASHED: &[u8] = b"ED";

impl PublicKey {
    /// Reads a `.pub` file, or only the base64 line of it.
    ///
    /// # Errors
    /// If it is not a public key of minisign.
    pub(crate) fn parse(text: &str) -> Result<Self> {
        let bytes: [u8; 42] =
            decoded(text).ok_or_else(|| Error::invalid("is not a minisign public key"))?;
        let (kind, id, key) = (&bytes[..2], &bytes[2..10], &bytes[10..]);
        if kind != PLAIN {
            return Err(Error::invalid("is not an Ed25519 key"));
        }
        Ok(Self {
            id: KeyId(array(id)),
            key: array(key),
        })
    }

    /// The content of the key file.
    #[must_use]
    pub(crate) fn text(&self) -> String {
        let bytes = [PLAIN, &self.id.0, &self.key].concat();
        format!(
            "untrusted comment: minisign public key {}\n{}\n",
            self.id,
            Base64::encode_string(&bytes)
        )
    }
}

impl SecretKey {
    /// Creates a key from random bytes.
    #[must_use]
    pub(crate) fn new(seed: [u8; 32], id: [u8; 8]) -> Self {
        Self {
            id: KeyId(id),
            seed,
            // Random bytes are never all zero.
            public: ed25519::public_key(&seed).unwrap_or_default(),
        }
    }

    /// Reads a secret key file.
    ///
    /// # Errors
    /// If it is not a secret key of minisign, is damaged, or needs a password.
    pub fn parse(text: &str) -> Result<Self> {
        let bytes: [u8; 158] =
            decoded(text).ok_or_else(|| Error::invalid("is not a minisign secret key"))?;
        if &bytes[..2] != PLAIN || &bytes[4..6] != b"B2" {
            return Err(Error::invalid("is not an Ed25519 key"));
        }
        if bytes[2..4] != [0, 0] {
            return Err(Error::invalid(
                "is encrypted: create a key without a password, with `ccm bundle keygen` or `minisign -G -W`",
            ));
        }
        let (seed, public) = (array(&bytes[62..94]), array(&bytes[94..126]));
        if ed25519::public_key(&seed) != Some(public) {
            return Err(Error::invalid("is a damaged secret key"));
        }
        Ok(Self {
            id: KeyId(array(&bytes[54..62])),
            seed,
            public,
        })
    }

    /// The content of the key file.
    #[must_use]
    pub(crate) fn text(&self) -> String {
        let sum = Blake2b256::new()
            .chain_update(PLAIN)
            .chain_update(self.id.0)
            .chain_update(self.seed)
            .chain_update(self.public)
            .finalize();
        // Without a password, the key derivation function, its salt and its limits are zero.
        let bytes = [
            PLAIN,
            &[0, 0],
            b"B2",
            &[0; 48],
            &self.id.0,
            &self.seed,
            &self.public,
            &sum,
        ]
        .concat();
        format!(
            "untrusted comment: minisign encrypted secret key\n{}\n",
            Base64::encode_string(&bytes)
        )
    }

    /// The public key of the same pair.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        PublicKey {
            id: self.id,
            key: self.public,
        }
    }

    /// Signs a message. Returns the content of the signature file.
    pub(super) fn sign(&self, message: &[u8], comment: &str) -> String {
        let signature = self.sign_bytes(&Blake2b512::digest(message));
        let global = self.sign_bytes(&[&signature, comment.as_bytes()].concat());
        let bytes = [HASHED, &self.id.0, &signature].concat();
        format!(
            "untrusted comment: signature from minisign secret key\n{}\ntrusted comment: {comment}\n{}\n",
            Base64::encode_string(&bytes),
            Base64::encode_string(&global)
        )
    }

    fn sign_bytes(&self, bytes: &[u8]) -> ed25519::Signature {
        // Signing only fails for a seed of zeros, which `parse` refuses.
        ed25519::sign(&self.seed, bytes).unwrap_or([0; 64])
    }
}

impl Signature {
    pub(super) fn parse(text: &str) -> Result<Self> {
        Self::read(text).ok_or_else(|| Error::invalid("is not a minisign signature"))
    }

    fn read(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        lines.next()?.strip_prefix("untrusted comment: ")?;
        let bytes: [u8; 74] = exactly(lines.next()?)?;
        let comment = lines.next()?.strip_prefix("trusted comment: ")?.to_owned();
        let global: [u8; 64] = exactly(lines.next()?)?;
        let hashed = match &bytes[..2] {
            kind if kind == HASHED => true,
            kind if kind == PLAIN => false,
            _ => return None,
        };
        let end = lines.next().is_none();
        end.then(|| Self {
            hashed,
            id: KeyId(array(&bytes[2..10])),
            signature: array(&bytes[10..]),
            comment,
            global,
        })
    }

    /// Whether the key signed this message and the trusted comment.
    pub(super) fn is_of(&self, message: &[u8], key: &PublicKey) -> bool {
        let of_message = if self.hashed {
            ed25519::verify(&key.key, &Blake2b512::digest(message), &self.signature)
        } else {
            ed25519::verify(&key.key, message, &self.signature)
        };
        let with_comment = [&self.signature, self.comment.as_bytes()].concat();
        self.id == key.id && of_message && ed25519::verify(&key.key, &with_comment, &self.global)
    }
}

/// Decodes the base64 line of a key file. The comment before it may be missing.
fn decoded<const N: usize>(text: &str) -> Option<[u8; N]> {
    let mut lines = text
        .trim_start_matches('\u{feff}')
        .lines()
        .filter(|line| !line.starts_with("untrusted comment:") && !line.trim().is_empty());
    let bytes = exactly(lines.next()?)?;
    lines.next().is_none().then_some(bytes)
}

fn exactly<const N: usize>(line: &str) -> Option<[u8; N]> {
    Base64::decode_vec(line.trim()).ok()?.try_into().ok()
}

/// Copies a slice whose length is known to be `N`.
fn array<const N: usize>(bytes: &[u8]) -> [u8; N] {
    let mut array = [0; N];
    array
        .iter_mut()
        .zip(bytes)
        .for_each(|(to, from)| *to = *from);
    array
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(seed: u8) -> SecretKey {
        SecretKey::new([seed; 32], [seed; 8])
    }

    #[test]
    fn keys_are_read_as_they_were_written() {
        let secret = SecretKey::parse(&key(7).text()).unwrap();
        let public = PublicKey::parse(&secret.public().text()).unwrap();
        assert_eq!(
            (public.id, public.text()),
            (key(7).id, key(7).public().text())
        );
        let bare = secret.public().text();
        assert_eq!(
            PublicKey::parse(bare.lines().last().unwrap()).unwrap().id,
            public.id
        );
        assert!(PublicKey::parse(&secret.text()).is_err() && SecretKey::parse(&bare).is_err());
    }

    #[test]
    fn a_secret_key_of_zeros_is_refused() {
        assert!(SecretKey::parse(&key(0).text()).is_err());
    }

    #[test]
    fn a_signature_belongs_to_its_message_key_and_comment() {
        let text = key(1).sign(b"message", "version 7");
        let signature = Signature::parse(&text).unwrap();
        assert!(signature.is_of(b"message", &key(1).public()));
        assert!(!signature.is_of(b"massage", &key(1).public()));
        assert!(!signature.is_of(b"message", &key(2).public()));
        let other = Signature::parse(&text.replace("version 7", "version 8")).unwrap();
        assert!(!other.is_of(b"message", &key(1).public()));
    }

    #[test]
    fn signatures_of_older_minisign_versions_are_read_too() {
        let secret = key(3);
        let signature = secret.sign_bytes(b"message");
        let global = secret.sign_bytes(&[&signature, &b"c"[..]].concat());
        let text = format!(
            "untrusted comment: x\n{}\ntrusted comment: c\n{}\n",
            Base64::encode_string(&[PLAIN, &secret.id.0, &signature].concat()),
            Base64::encode_string(&global)
        );
        assert!(
            Signature::parse(&text)
                .unwrap()
                .is_of(b"message", &secret.public())
        );
    }

    #[test]
    fn a_truncated_signature_is_refused() {
        let text = key(1).sign(b"message", "c");
        for end in 0..text.len() - 1 {
            assert!(Signature::parse(&text[..end]).is_err(), "{end}");
        }
        assert!(Signature::parse(&format!("{text}more\n")).is_err());
    }
}
