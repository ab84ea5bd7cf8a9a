//! The system files that hold secrets although everybody can read them, or `--show-private`
//! shows them.
//!
//! The path decides what is hidden, whichever type writes or removes the file.

use alloc::string::String;

use super::{fstab, real_path, uci};
use crate::host::Host;
use crate::text::path;
use crate::text::secret::REDACTED;

/// The format of a readable file with secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SecretFile {
    /// OpenWrt's configuration.
    Uci,
    /// A file with mount options.
    Mounts,
}

impl SecretFile {
    /// Recognises a file by its path alone, also in the tree of another system.
    pub(crate) fn named(file: &str) -> Option<Self> {
        let directory = path::parent(file);
        // Other programs have an `etc/config` too, and give their files these endings.
        let is_foreign = [".cfg", ".conf", ".ini", ".toml", ".yaml", ".yml"]
            .iter()
            .any(|ending| file.ends_with(ending));
        let is_in_tree = directory.ends_with(uci::DIRECTORY) && !is_foreign;
        if directory == uci::DIRECTORY || is_in_tree {
            return Some(Self::Uci);
        }
        (file.ends_with("/fstab") || file == fstab::SCRIPT).then_some(Self::Mounts)
    }

    /// As [`SecretFile::named`], but also recognises both ends of a symlink.
    pub(crate) fn at(file: &str, host: &dyn Host) -> Option<Self> {
        Self::named(file).or_else(|| {
            let real = real_path::of(file, host).ok()?;
            let is_this = |other: &str| real_path::of(other, host).is_ok_and(|other| other == real);
            // The name of `file` may be secret, so it must not get into another path that is logged.
            let has_this = |directory: String| {
                let names = host.list(&directory).unwrap_or_default();
                path::parent(&real) == directory
                    || names.iter().any(|name| is_this(&uci::path(name)))
            };
            if real_path::of(uci::DIRECTORY, host).is_ok_and(has_this) {
                return Some(Self::Uci);
            }
            (is_this(fstab::FSTAB) || is_this(fstab::SCRIPT)).then_some(Self::Mounts)
        })
    }

    /// Redacts `text`, which replaces `old`. `None` if the secrets cannot be told from the rest.
    pub(crate) fn redact(self, text: &str, old: &str) -> Option<String> {
        match self {
            Self::Uci => uci::redact_file(text, old),
            Self::Mounts => Some(fstab::redacted(text)),
        }
    }
}

/// Whether a file is a table of accounts with passwords, or its backup.
pub(super) fn has_password_hashes(file: &str) -> bool {
    let file = file.trim_end_matches('-');
    ["/shadow", "/gshadow", "/passwd"]
        .iter()
        .any(|name| file.ends_with(name))
}

/// Redacts the second field of each line, unless it is only a mark such as `x` or `!*`.
pub(super) fn without_password_hashes(table: &str) -> String {
    let mut redacted = String::new();
    for line in table.split_inclusive('\n') {
        match line.trim_end().split(':').nth(1) {
            Some(hash) if hash.len() > 2 => redacted += &line.replace(hash, REDACTED),
            _ => redacted += line,
        }
    }
    redacted
}
