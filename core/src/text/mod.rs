//! Reading and writing text: building blocks that several languages and formats share.
//!
//! For the languages:
//!
//! - [`cursor`] walks over text; [`literal`] reads quoted strings and numbers
//! - `scan` finds the ends of tokens, and the actions of a template
//! - [`float`] and [`pow`] format, parse and raise floats as Go does, since results must match the
//!   reference
//! - [`quote`] writes quoted text; [`escape`] escapes it for HTML, JavaScript and URLs
//! - [`case`] and [`unicode`]: upper and lower case, categories and scripts
//! - [`time`]: timestamps, durations, layouts and time zones
//! - `functions` is the table of ccm's own functions
//!
//! Searching:
//!
//! - [`pattern`]: regular expressions
//! - [`glob`] matches file names, so its `*` stops at a `/`; the `*` of `wildcard` matches any text
//! - [`bytes`] searches and compares a word at a time
//! - [`mod@nearest`] finds the known name closest to a misspelt one
//!
//! Paths:
//!
//! - [`path`] cleans and joins paths; [`address`] distinguishes paths from URLs
//! - `folder` keeps a manifest's relative paths inside its archive, and [`site_links`] its symlinks
//! - [`modes`] decides whether a file of a site is private, or only has a strict umask
//! - `walk` resolves a path one component at a time, while the caller reads the symlinks
//!
//! Editing files:
//!
//! - `lines` splits a file of any encoding into lines; `pieces` changes a line without copying
//!   the rest
//! - [`region`] edits a marked region of a file
//! - `escaping` has the escaping rules for values in configuration files
//!
//! Formats of the system, without I/O:
//!
//! - [`passwd`], [`mount_table`] and [`os_release`] read the files of accounts, mounts and releases
//! - `kernel_parameter` has the notation of `sysctl`; `netlink` has the kernel's network messages
//! - `ssh_config` finds the blocks of OpenSSH's configuration; `ssh_key` reads public keys
//! - [`shell`] quotes for the shell; `words` reads a command line; `operators` finds shell syntax in
//!   a command without a shell
//! - `stand_in` recognises placeholder files, such as a pointer of Git LFS
//!
//! Output:
//!
//! - [`diff`] writes unified diffs
//! - [`printed`] makes the output of a program readable
//! - [`secret`] removes secrets from text before it is shown
//!
//! These modules know nothing of [`crate::Value`]. Each has a small error type of its own. The
//! caller turns it into a [`crate::error::Kind`] and adds the position.

use alloc::format;
use alloc::string::String;
use core::fmt::Write as _;

use sha2::{Digest, Sha256};

pub mod address;
pub mod bytes;
pub mod case;
pub mod cursor;
pub mod diff;
pub mod escape;
pub(crate) mod escaping;
pub mod float;
pub(crate) mod folder;
pub(crate) mod functions;
pub mod glob;
pub(crate) mod ip;
pub(crate) mod kernel_parameter;
pub(crate) mod lines;
pub mod literal;
pub mod modes;
pub mod mount_table;
pub mod nearest;
pub mod netlink;
pub(crate) mod operators;
pub mod os_release;
pub mod passwd;
pub mod path;
pub mod pattern;
pub(crate) mod pieces;
pub mod pow;
pub mod printed;
pub mod quote;
pub mod region;
pub(crate) mod scan;
pub mod secret;
pub mod shell;
pub mod site_links;
pub(crate) mod ssh_config;
pub(crate) mod ssh_key;
pub(crate) mod stand_in;
pub mod time;
pub mod unicode;
pub mod walk;
pub(crate) mod wildcard;
pub mod words;

/// A text cut to 80 characters, for a message.
#[must_use]
pub(crate) fn brief(text: &str) -> String {
    match text.char_indices().nth(80) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or("")),
        None => text.into(),
    }
}

/// Bytes in lower-case hexadecimal, as a SHA-256 is written.
#[must_use]
pub fn hex(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(2 * bytes.len());
    for byte in bytes {
        let _ = write!(text, "{byte:02x}");
    }
    text
}

/// The SHA-256 of some bytes, in lower-case hexadecimal.
pub(crate) fn sha256(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

pub(crate) use cursor::Cursor;
pub use nearest::nearest;
pub use time::Timestamp;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dice::Dice;

    impl Dice {
        /// A text with a few characters changed, doubled or left out.
        fn change(&mut self, text: &str) -> String {
            const OTHERS: [&str; 16] = [
                "",
                "0",
                "9",
                "-",
                "+",
                ".",
                ":",
                "e",
                "x",
                "µ",
                "(",
                "[",
                "{9",
                "\\",
                "99999999999999999999",
                "é",
            ];
            let mut out = String::new();
            for character in text.chars() {
                match self.roll(8) {
                    0 => out.push_str(OTHERS[self.roll(OTHERS.len())]),
                    1 => out.extend([character, character]),
                    _ => out.push(character),
                }
            }
            out
        }
    }

    #[test]
    fn random_text_does_not_panic() {
        let mut dice = Dice(7);
        let zone = time::Zone::fixed("", 3600);
        let texts = [
            "1.5e-300",
            "0x1.8p-1022",
            "1h30m5.5s",
            "1y2M3w",
            "2024-02-29T10:11:12.5+01:00",
            "Mon, 02 Jan 2006 15:04:05 MST",
            "2006-002 .000 _2 PM",
            "(?i)^[a-zé]+(?P<n>\\pL|x{2,5})*$",
            "\\u{41}\\x41\\101",
            "/a/../b//c",
            "$1${n}$$",
        ];
        for _ in 0..400 {
            for text in texts {
                let text = dice.change(text);
                let at = dice.roll(texts.len());
                let other = dice.change(texts[at]);
                let number = float::parse(&text).unwrap_or(f64::from_bits(dice.0));
                let _ = (
                    float::shortest(number),
                    float::json(number),
                    pow::pow(number, number / 3.0),
                );
                let _ = (
                    literal::signed_integer(&text, 0),
                    literal::unescape(&text, &literal::Escapes::GO),
                );
                let _ = (
                    path::clean(&text),
                    path::parent(&text),
                    path::is_local(&text),
                    case::upper(&text),
                );
                let _ = (
                    nearest(&text, [other.as_str()]),
                    crate::text::unicode::is_print(text.chars().next().unwrap_or('a')),
                );
                let _ = time::duration::parse_extended(&text).map(time::duration::format);
                let moment = time::layout::parse(&text, &other, &zone);
                let moment = moment.unwrap_or_else(|_| time::Moment {
                    at: Timestamp {
                        seconds: dice.0 as i64,
                        nanos: 1,
                    },
                    zone: zone.clone(),
                });
                let _ = (
                    time::layout::format(&moment, &text),
                    moment.civil().iso_week(),
                );
                if let Ok(pattern) = pattern::Pattern::new(&text) {
                    let _ = pattern.is_match(&other);
                }
            }
        }
    }
}
