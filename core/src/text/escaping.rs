//! Escaping rules for values in configuration files.
//!
//! The rules are kept in one table, so that every escaped form of a secret can be redacted.

use alloc::string::String;

/// The characters that need an escape. A single quote is doubled, and others get a backslash.
#[derive(Clone, Copy)]
pub(crate) struct Escaping(&'static str);

impl Escaping {
    /// The rule for double-quoted shell strings.
    pub(crate) const SHELL: Self = Self("\\\"$`");
    /// The rule for double-quoted strings in php.ini.
    pub(crate) const PHP: Self = Self("\\\"$");
    /// The rule for single-quoted strings in postgresql.conf.
    pub(crate) const POSTGRES: Self = Self("\\'");
    /// The rule for double-quoted strings in the files of systemd and MySQL.
    pub(crate) const SYSTEMD: Self = Self("\\\"");
    /// The rule for GLib key files, whose values are not quoted.
    pub(crate) const KEYFILE: Self = Self("\\");

    pub(crate) const ALL: [Self; 5] = [
        Self::SHELL,
        Self::PHP,
        Self::POSTGRES,
        Self::SYSTEMD,
        Self::KEYFILE,
    ];

    pub(crate) fn apply(self, text: &str) -> String {
        let mut escaped = String::with_capacity(text.len());
        for letter in text.chars() {
            if self.0.contains(letter) {
                escaped.push(if letter == '\'' { letter } else { '\\' });
            }
            escaped.push(letter);
        }
        escaped
    }
}
