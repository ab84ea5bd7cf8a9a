//! A line of `authorized_keys`, as sshd(8) describes it: options, type, key in base64, comment.

use alloc::format;
use alloc::string::String;

use crate::text::ssh_key;
use crate::value::Text;

/// A public key with its options.
pub(super) struct Key<'a> {
    options: &'a str,
    pub(super) kind: &'a str,
    /// The key itself, in base64.
    pub(super) encoded: &'a str,
    /// Whether one space follows the type, and no tab the key. Dropbear demands that.
    pub(super) has_plain_spaces: bool,
}

impl<'a> Key<'a> {
    /// Reads a line; `None` if it does not have the form of a key.
    pub(super) fn parse(line: &'a str) -> Option<Self> {
        let mut words = split_unquoted(line, &[' ', '\t', '\r', '\n']);
        let first = words.next().filter(|first| !first.starts_with('#'))?;
        let second = words.next()?;
        let (options, kind, encoded) = if is_encoded(second) {
            ("", first, second)
        } else {
            (
                first,
                second,
                words.next().filter(|third| is_encoded(third))?,
            )
        };
        let is_kind = KINDS.iter().any(|start| kind.starts_with(start));
        let (before, after) = line.split_once(encoded)?;
        is_kind.then_some(Self {
            has_plain_spaces: before
                .strip_suffix(' ')
                .is_some_and(|it| it.ends_with(kind))
                && !after.starts_with('\t'),
            options,
            kind,
            encoded,
        })
    }

    /// Whether the key is complete and of the stated type.
    pub(super) fn is_intact(&self) -> bool {
        ssh_key::is_intact(self.kind, self.encoded)
    }

    /// Whether the key can run only one command.
    pub(super) fn has_command(&self) -> bool {
        let mut options = split_unquoted(self.options, &[',']);
        options.any(|option| option.to_ascii_lowercase().starts_with("command="))
    }

    /// The names of the options.
    pub(super) fn option_names(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        let options = split_unquoted(self.options, &[',']);
        options.map(|option| option.split_once('=').map_or(option, |(name, _)| name))
    }

    /// Finds an invalid option, which would make SSH ignore the line.
    fn bad_option(&self) -> Option<&'a str> {
        let has = |names: &str, name: &str| {
            names
                .split(' ')
                .any(|known| known.eq_ignore_ascii_case(name))
        };
        split_unquoted(self.options, &[',']).find_map(|option| match option.split_once('=') {
            Some((name, value)) => {
                let is_quoted = value.starts_with('"') && value.ends_with('"');
                (!has(OPTIONS_WITH_VALUE, name) || !is_quoted).then_some(name)
            }
            None => {
                let name = option.to_ascii_lowercase();
                (!has(SWITCHES, name.strip_prefix("no-").unwrap_or(&name))).then_some(option)
            }
        })
    }
}

/// The non-empty lines of an `authorized_keys` item.
pub(super) fn lines(item: &Text) -> impl Iterator<Item = &str> {
    let lines = item.trim_start_matches('\u{feff}').split(['\n', '\r']);
    lines.map(str::trim_ascii).filter(|line| !line.is_empty())
}

/// Checks that each line is a key or a comment. The message does not show a line that is not a key,
/// because it could be part of a private key.
pub(super) fn check(items: &[Text]) -> Result<(), String> {
    for (number, item) in (1usize..).zip(items) {
        let fault = |text: &str| format!("item {number} of authorized_keys {text}");
        lines(item).next().ok_or_else(|| fault("is empty"))?;
        for line in lines(item).filter(|line| !line.starts_with('#')) {
            let key = Key::parse(line).ok_or_else(|| {
                fault("is not a public key: each line must be in .pub file format, such as \"ssh-ed25519 AAAA… name\"")
            })?;
            if let Some(option) = key.bad_option() {
                return Err(fault(&format!(
                    "has {option:?} before the key: SSH has no such option, or its value needs double quotes"
                )));
            }
        }
    }
    Ok(())
}

/// Splits at the separators that are not in double quotes. `\"` is not a quote.
fn split_unquoted<'a>(text: &'a str, separators: &'a [char]) -> impl Iterator<Item = &'a str> {
    let (mut is_quoted, mut previous) = (false, ' ');
    let parts = text.split(move |letter| {
        is_quoted ^= letter == '"' && previous != '\\';
        previous = letter;
        !is_quoted && separators.contains(&letter)
    });
    parts.filter(|part| !part.is_empty())
}

/// Whether a word is base64 that starts with three zero bytes, as all keys do.
fn is_encoded(word: &str) -> bool {
    let is_digit = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte);
    word.starts_with("AAAA") && word.bytes().all(is_digit)
}

/// The prefixes of key type names.
const KINDS: [&str; 5] = ["ssh-", "ecdsa-", "sk-", "rsa-sha2-", "webauthn-"];
const OPTIONS_WITH_VALUE: &str =
    "command environment expiry-time from permitlisten permitopen principals tunnel";
/// The options without a value. `no-` before one turns it off.
const SWITCHES: &str = "agent-forwarding cert-authority port-forwarding pty restrict touch-required \
                        user-rc verify-required x11-forwarding";
