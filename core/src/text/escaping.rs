//! The escapes that the values of configuration files need.
//!
//! They are in one table, so that a secret can be hidden in each of its spellings.

use alloc::string::String;

/// The characters that need an escape. A single quote is doubled, and others get a backslash.
#[derive(Clone, Copy)]
pub(crate) struct Escaping(&'static str);

impl Escaping {
    /// Between the double quotes of a shell.
    pub(crate) const SHELL: Self = Self("\\\"$`");
    /// Between the double quotes of php.ini.
    pub(crate) const PHP: Self = Self("\\\"$");
    /// Between the single quotes of postgresql.conf.
    pub(crate) const POSTGRES: Self = Self("\\'");
    /// Between the double quotes of systemd.
    pub(crate) const SYSTEMD: Self = Self("\\\"");
    /// In a key file of GLib, which has no quotes.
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
