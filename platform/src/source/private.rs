//! Decides which data may contain secrets, and so must not be quoted in messages.

use std::os::unix::fs::MetadataExt;

use ccm_core::span::Source;

use super::Loaded;
use crate::remote::received;

/// Whether data is private: anything but a regular file that everyone may read. Secrets also come
/// through pipes and from servers.
#[must_use]
pub fn is_private(name: &str) -> bool {
    if received::request().is_some() {
        return received::file(name).is_none_or(|file| file.is_private);
    }
    !std::fs::metadata(name).is_ok_and(|file| file.is_file() && file.mode() & 0o004 != 0)
}

/// Wraps `text` in a `Source` called `name`, marked as private if the data may contain secrets.
#[must_use]
pub fn data_source(name: &str, text: &str) -> Source {
    owned_source(name.to_owned(), text.to_owned())
}

pub(crate) fn owned_source(name: String, text: String) -> Source {
    if received::file(&name).is_some_and(|file| file.is_decrypted) {
        Source::of_decrypted_file(name, text)
    } else if is_private(&name) {
        Source::of_private_file(name, text)
    } else {
        Source::of_file(name, text)
    }
}

impl Loaded {
    /// As [`data_source`], without a copy of the text.
    #[must_use]
    pub fn into_data(self) -> Source {
        owned_source(self.name, self.text)
    }
}
