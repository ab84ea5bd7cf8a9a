//! The SHA-256 of files and downloads.
//!
//! A build with TLS contains ring, which is twice as fast as `sha2` on a processor without SHA
//! instructions. On MIPS it is slower.

cfg_select! {
    all(feature = "tls", not(target_arch = "mips")) => {
        use ring::digest::Context;

        fn start() -> Context {
            Context::new(&ring::digest::SHA256)
        }

        fn finish(context: Context) -> [u8; 32] {
            let mut digest = [0; 32];
            digest.copy_from_slice(context.finish().as_ref());
            digest
        }
    }
    _ => {
        use sha2::{Digest, Sha256 as Context};

        fn start() -> Context {
            Context::new()
        }

        fn finish(context: Context) -> [u8; 32] {
            context.finalize().into()
        }
    }
}

/// The digest of the bytes so far.
#[derive(Clone)]
pub(crate) struct Sha256(Context);

impl Default for Sha256 {
    fn default() -> Self {
        Self::new()
    }
}

impl Sha256 {
    pub(crate) fn new() -> Self {
        Self(start())
    }

    pub(crate) fn digest(bytes: impl AsRef<[u8]>) -> [u8; 32] {
        let mut sum = Self::new();
        sum.update(bytes.as_ref());
        sum.finalize()
    }

    pub(crate) fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    pub(crate) fn finalize(self) -> [u8; 32] {
        finish(self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_give_the_digest_of_the_whole() {
        let (bytes, mut sum) = ([7; 1000], Sha256::new());
        bytes.chunks(37).for_each(|piece| sum.update(piece));
        let whole = <sha2::Sha256 as sha2::Digest>::digest(bytes);
        assert_eq!(sum.finalize()[..], whole[..]);
    }
}
