//! Recognises files that a repository holds in place of their real content.

use alloc::format;

use crate::error::{Error, LackKind, Lint, Severity};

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

    /// The error about writing the file at `path`, which the message calls `noun`. Its content counts
    /// as missing, since an earlier resource may unlock or replace it.
    #[cold]
    pub(crate) fn error(self, noun: &str, path: &str) -> Error {
        let text = format!(
            "{noun} {path} {}; to copy it as it is, make it a `source` with its `checksum`",
            self.text
        );
        let error = Error::invalid(text).lacking(LackKind::Path, path);
        if self.is_mistake {
            return error.with_severity(Severity::FailsRun);
        }
        error.named(Lint::PlaceholderFile)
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
