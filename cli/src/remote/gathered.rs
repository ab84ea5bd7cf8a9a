//! Keeps the standard output of a target for the command, instead of showing it.

use std::sync::{Arc, Mutex};

use super::machines::lock;

/// The output so far. Clones share it.
#[derive(Clone)]
pub(crate) struct Gathered {
    bytes: Arc<Mutex<Vec<u8>>>,
    limit: usize,
}

impl Gathered {
    /// Output beyond `limit` bytes is dropped, so its format must show whether it is complete.
    pub(crate) fn new(limit: usize) -> Self {
        let bytes = Arc::default();
        Self { bytes, limit }
    }

    pub(super) fn add(&self, more: &[u8]) {
        let mut bytes = lock(&self.bytes);
        let room = self.limit - bytes.len();
        bytes.extend_from_slice(&more[..more.len().min(room)]);
    }

    pub(crate) fn take(&self) -> Vec<u8> {
        std::mem::take(&mut lock(&self.bytes))
    }
}
