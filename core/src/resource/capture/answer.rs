//! What a machine says about the named things: one JSON list of strings on each line.
//!
//! | first string | the others |
//! |---|---|
//! | `directory`, `file`, `private file` | path, mode, uid, owner, gid, group |
//! | `data` | the next piece of the latest file, in base64 |
//! | `link` | path, target |
//! | `behind link` | a directory above a name, which is really a symlink |
//! | `package` | name |
//! | `service` | name, then `ensure`, `enable` and `mask` |
//! | `user` | name, uid, gid, group, comment, home, whether it exists, shell, password |
//! | `member` | user, gid, group |
//! | `key` | user, a line of `authorized_keys` |
//! | `left out` | what, why |
//! | `openwrt` | those of [`RELOADED`] that it has |
//! | `end` | the number of bytes before this line, which shows whether any were lost |
//!
//! Numbers are decimal. A string is empty if there is no such value.

use alloc::string::{String, ToString};

use base64ct::{Base64, Encoding};

use crate::value::json;

/// Writes an answer line by line, so that the machine holds only one file in memory.
pub(crate) struct Answer<'a> {
    print: &'a mut dyn FnMut(&str),
    size: usize,
}

impl<'a> Answer<'a> {
    pub(super) fn new(print: &'a mut dyn FnMut(&str)) -> Self {
        Self { print, size: 0 }
    }

    pub(crate) fn add(&mut self, fields: &[&str]) {
        let mut line = String::new();
        for field in fields {
            line.push(if line.is_empty() { '[' } else { ',' });
            json::quote(&mut line, field, false);
        }
        line += "]\n";
        self.size += line.len();
        (self.print)(&line);
    }

    pub(crate) fn leave_out(&mut self, what: &str, reason: &str) {
        self.add(&["left out", what, reason]);
    }

    pub(super) fn add_data(&mut self, content: &[u8]) {
        for piece in content.chunks(PIECE) {
            self.add(&["data", &Base64::encode_string(piece)]);
        }
    }

    pub(super) fn end(&mut self) {
        self.add(&["end", &self.size.to_string()]);
    }
}

/// A boolean as a field.
pub(crate) fn flag(value: bool) -> &'static str {
    if value { "true" } else { "false" }
}

/// The services of OpenWrt that a login or the LAN needs, each with its files in `/etc/config`.
pub(super) const RELOADED: [(&str, &[&str]); 4] = [
    ("network", &["network", "wireless"]),
    ("firewall", &["firewall"]),
    ("dnsmasq", &["dhcp"]),
    ("dropbear", &["dropbear"]),
];

/// The size above which a sender need not keep an answer.
pub const MAX_ANSWER: usize = 32 << 20;

/// The bytes of a file on one line. `--host` would split a very long line.
const PIECE: usize = 24 << 10;
