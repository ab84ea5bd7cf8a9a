//! A machine's SSH settings: `host_key`, `account` and `account_key` in the roster.
//!
//! Templates put them into ssh's configuration files, so none may contain anything that ssh
//! would read as another word or option.

use alloc::format;

use super::strict::Strict;
use crate::text::ssh_key;
use crate::value::Text;
use crate::yaml::{Entry, Node};

/// The login of one machine. A field that the record does not give is empty.
#[derive(Debug, Clone, Default)]
pub(super) struct Login {
    /// The public key as `TYPE BASE64`, without a comment.
    pub(super) host_key: Text,
    pub(super) account: Text,
    /// The public key with which the account logs in to other machines, in the form of `host_key`.
    pub(super) account_key: Text,
}

impl Login {
    /// A login to test templates with.
    pub(super) fn sample() -> Self {
        let key: Text = format!("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI{}", "A".repeat(43)).into();
        Self {
            host_key: key.clone(),
            account: "root".into(),
            account_key: key,
        }
    }

    /// Validates and stores `host_key` or `account_key`, which must be one line in the format of a
    /// `.pub` file.
    pub(super) fn read_key(&mut self, strict: &mut Strict<'_>, machine: &str, entry: &Entry) {
        let (field, node) = (&entry.key, &entry.value);
        let (stored, file) = match &**field {
            "host_key" => (&mut self.host_key, "/etc/ssh/ssh_host_ed25519_key.pub"),
            _ => (&mut self.account_key, "~/.ssh/id_ed25519.pub"),
        };
        if node.is_null() {
            return;
        }
        // Trim the text, since a YAML block scalar ends with a newline.
        let line = node.text().unwrap_or_default().trim();
        let mut words = line.split_ascii_whitespace();
        let (kind, key) = (words.next().unwrap_or(""), words.next().unwrap_or(""));
        let is_kind = ["ssh-", "ecdsa-", "sk-"]
            .iter()
            .any(|start| kind.starts_with(start));
        if is_kind && has_only(kind, "-@.") && ssh_key::is_intact(kind, key) && !line.contains('\n')
        {
            *stored = format!("{kind} {key}").into();
        } else {
            let text = format!("{field} of {machine} must be one public key, as in {file}");
            strict.fault(node.span, text);
        }
    }

    pub(super) fn read_account(&mut self, strict: &mut Strict<'_>, machine: &str, node: &Node) {
        if node.is_null() {
            return;
        }
        match strict.line(node, "account") {
            Some(name) if has_only(name, "._-@") && !name.starts_with('-') => {
                self.account = name.clone();
            }
            Some(name) => {
                let rule = "must be a user name: letters, digits, dots, _, - and @";
                let text = format!("account of {machine} {rule}, found {name:?}");
                strict.fault(node.span, text);
            }
            None => {}
        }
    }
}

/// Whether `text` consists only of ASCII letters, digits and characters in `others`.
fn has_only(text: &str, others: &str) -> bool {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || others.contains(letter);
    text.chars().all(is_allowed)
}
