//! Ed25519 on plain bytes.
//!
//! A build with TLS contains ring's implementation anyway, and uses that. Any other uses
//! `ed25519-compact`, which is much smaller than ring. Both give the same keys and signatures.

#[cfg(not(feature = "tls"))]
use with_compact as library;
#[cfg(feature = "tls")]
use with_ring as library;

pub(super) use library::{public_key, sign, verify};

/// The secret from which a pair of keys is derived.
pub(super) type Seed = [u8; 32];
pub(super) type PublicKey = [u8; 32];
pub(super) type Signature = [u8; 64];

#[cfg(feature = "tls")]
mod with_ring {
    use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

    use super::{PublicKey, Seed, Signature};

    /// `None` for a seed of zeros.
    pub(in crate::bundle) fn public_key(seed: &Seed) -> Option<PublicKey> {
        pair(seed)?.public_key().as_ref().try_into().ok()
    }

    /// `None` if the seed has no [`public_key`].
    pub(in crate::bundle) fn sign(seed: &Seed, message: &[u8]) -> Option<Signature> {
        pair(seed)?.sign(message).as_ref().try_into().ok()
    }

    pub(in crate::bundle) fn verify(
        key: &PublicKey,
        message: &[u8],
        signature: &Signature,
    ) -> bool {
        let verified = UnparsedPublicKey::new(&ED25519, key).verify(message, signature);
        verified.is_ok() && !is_weak(key)
    }

    fn pair(seed: &Seed) -> Option<Ed25519KeyPair> {
        let pair = Ed25519KeyPair::from_seed_unchecked(seed).ok();
        pair.filter(|_| *seed != [0; 32])
    }

    /// Whether anybody can sign for this key, such as a placeholder of zeros. ring accepts those.
    fn is_weak(key: &PublicKey) -> bool {
        let mut y = *key;
        // The top bit is the sign of x.
        y[31] &= 0x7f;
        SMALL_ORDER.contains(&&*ccm_core::text::hex(&y))
    }

    /// The y coordinates of the points of small order: 0, 1, two of order 8, p - 1, p and p + 1.
    pub(super) const SMALL_ORDER: [&str; 7] = [
        "0000000000000000000000000000000000000000000000000000000000000000",
        "0100000000000000000000000000000000000000000000000000000000000000",
        "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
        "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
        "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
        "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
        "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    ];
}

#[cfg(any(test, not(feature = "tls")))]
mod with_compact {
    use ed25519_compact::KeyPair;

    use super::{PublicKey, Seed, Signature};

    /// `None` for a seed of zeros.
    pub(in crate::bundle) fn public_key(seed: &Seed) -> Option<PublicKey> {
        Some(*pair(seed)?.pk)
    }

    /// `None` if the seed has no [`public_key`].
    pub(in crate::bundle) fn sign(seed: &Seed, message: &[u8]) -> Option<Signature> {
        Some(*pair(seed)?.sk.sign(message, None))
    }

    pub(in crate::bundle) fn verify(
        key: &PublicKey,
        message: &[u8],
        signature: &Signature,
    ) -> bool {
        let signature = ed25519_compact::Signature::new(*signature);
        let key = ed25519_compact::PublicKey::new(*key);
        key.verify(message, &signature).is_ok()
    }

    fn pair(seed: &Seed) -> Option<KeyPair> {
        KeyPair::try_from_seed(ed25519_compact::Seed::new(*seed)).ok()
    }
}

#[cfg(all(test, feature = "tls"))]
mod tests {
    use super::*;

    fn bytes<const N: usize>(hex: &str) -> [u8; N] {
        std::array::from_fn(|at| u8::from_str_radix(&hex[2 * at..][..2], 16).unwrap())
    }

    /// The verdict, on which both libraries must agree.
    #[track_caller]
    fn accepts(key: &PublicKey, message: &[u8], signature: &Signature) -> bool {
        let verdict = with_ring::verify(key, message, signature);
        assert_eq!(with_compact::verify(key, message, signature), verdict);
        verdict
    }

    #[test]
    fn the_first_vector_of_rfc_8032_is_reproduced() {
        let seed = bytes("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");
        let key = bytes("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
        let signature = bytes(
            "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155\
             5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b",
        );
        assert_eq!(public_key(&seed), Some(key));
        assert_eq!(sign(&seed, b""), Some(signature));
        assert!(accepts(&key, b"", &signature));
    }

    #[test]
    fn both_libraries_give_the_same_keys_and_signatures() {
        assert_eq!(public_key(&[0; 32]), None);
        for number in [0, 1, 63, 64, 127, 128, 255] {
            let (seed, message) = ([number; 32], vec![number; number.into()]);
            assert_eq!(
                with_ring::public_key(&seed),
                with_compact::public_key(&seed)
            );
            assert_eq!(
                with_ring::sign(&seed, &message),
                with_compact::sign(&seed, &message)
            );
        }
    }

    #[test]
    fn both_libraries_refuse_any_changed_byte() {
        let (key, signature) = (public_key(&[7; 32]).unwrap(), sign(&[7; 32], b"a").unwrap());
        assert!(accepts(&key, b"a", &signature) && !accepts(&key, b"b", &signature));
        for (at, bit) in (0..64).flat_map(|at| [(at, 0x01), (at, 0x80)]) {
            let (mut other_key, mut other_signature) = (key, signature);
            other_key[at % 32] ^= bit;
            other_signature[at] ^= bit;
            assert!(!accepts(&other_key, b"a", &signature));
            assert!(!accepts(&key, b"a", &other_signature));
        }
    }

    #[test]
    fn both_libraries_refuse_a_scalar_that_is_not_reduced() {
        let order: [u8; 32] =
            bytes("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010");
        let (mut signature, mut carry) = (sign(&[7; 32], b"a").unwrap(), false);
        for (byte, added) in signature[32..].iter_mut().zip(order) {
            (*byte, carry) = byte.carrying_add(added, carry);
        }
        assert!(!accepts(&public_key(&[7; 32]).unwrap(), b"a", &signature));
    }

    #[test]
    fn both_libraries_refuse_a_key_for_which_anybody_can_sign() {
        // The base point and the scalar 1 fit at least one message in eight.
        let signature = bytes(&["58", &"66".repeat(31), "01", &"00".repeat(31)].concat());
        for (y, sign) in with_ring::SMALL_ORDER
            .iter()
            .flat_map(|y| [(y, 0), (y, 0x80)])
        {
            let mut key: PublicKey = bytes(y);
            key[31] |= sign;
            assert!((0..32).all(|message| !accepts(&key, &[message], &signature)));
        }
    }
}
