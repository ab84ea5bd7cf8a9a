//! Recognises files that a repository holds in place of their real content.

use alloc::format;
use alloc::string::String;

/// A kind of such files.
#[derive(Clone, Copy)]
pub(crate) struct StandIn {
    start: &'static str,
    /// What the file is, and how to get its content.
    text: &'static str,
    /// Whether writing the file is a mistake. The vaults of Ansible are also copied on purpose.
    pub(crate) is_mistake: bool,
}

impl StandIn {
    /// The number of bytes that [`StandIn::of`] needs.
    pub(crate) const START: usize = 64;

    pub(crate) fn of(content: &[u8]) -> Option<Self> {
        let is_kind = |kind: &&Self| content.starts_with(kind.start.as_bytes());
        KINDS.iter().find(is_kind).copied()
    }

    /// The warning about writing the file that `subject` names.
    pub(crate) fn message(self, subject: &str) -> String {
        format!(
            "{subject} {}; to copy it as it is, make it a `source` with its `checksum`",
            self.text
        )
    }
}

/// Says what such a file is, and how to get its content. `None` for any other file.
pub(crate) fn describe(content: &[u8]) -> Option<&'static str> {
    StandIn::of(content).map(|kind| kind.text)
}

/// The start of a value that sops has encrypted.
pub(crate) const SOPS_VALUE: &str = "ENC[AES256_GCM,";

const KINDS: [StandIn; 3] = [
    StandIn {
        start: "\0GITCRYPT\0",
        text: "is locked by git-crypt: run `git-crypt unlock`",
        is_mistake: true,
    },
    StandIn {
        start: "version https://git-lfs.github.com/spec/",
        text: "is only a pointer of Git LFS: run `git lfs pull`",
        is_mistake: true,
    },
    StandIn {
        start: "$ANSIBLE_VAULT;",
        text: "is encrypted by ansible-vault, which ccm cannot decrypt: use `secrets` with age or sops",
        is_mistake: false,
    },
];
