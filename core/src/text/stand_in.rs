//! Recognises files that a repository holds in place of their real content.

/// Says what such a file is, and how to get its content. `None` for any other file.
pub(crate) fn describe(content: &[u8]) -> Option<&'static str> {
    let found = KINDS
        .iter()
        .find(|(start, _)| content.starts_with(start.as_bytes()));
    found.map(|(_, text)| *text)
}

/// The start of a value that sops has encrypted.
pub(crate) const SOPS_VALUE: &str = "ENC[AES256_GCM,";

const KINDS: [(&str, &str); 3] = [
    (
        "\0GITCRYPT\0",
        "is locked by git-crypt: run `git-crypt unlock`",
    ),
    (
        "version https://git-lfs.github.com/spec/",
        "is only a pointer of Git LFS: run `git lfs pull`",
    ),
    (
        "$ANSIBLE_VAULT;",
        "is encrypted by ansible-vault, which ccm cannot decrypt: use `secrets` with age or sops",
    ),
];
