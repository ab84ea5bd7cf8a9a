//! Removes secrets from text that is shown, logged or stored.
//!
//! All redaction happens here. Command output goes through a [`Filter`] before it is truncated,
//! split into lines or quoted. Messages go through [`Secrets::hide`], and URLs in names and titles
//! through [`hide_credentials`].

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use super::shell;

mod table;
mod tables;

use table::Table;
use tables::Tables;

/// Shown in place of a secret.
pub const REDACTED: &str = "REDACTED";

/// The minimum length of a secret. Redacting every `no` or `1` would only make messages unreadable.
pub(crate) const SHORTEST: usize = 4;

/// Texts that must not be shown. Clones share them.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Secrets(Option<Arc<Tables>>);

/// Passes texts to its argument.
type Give<'a> = dyn FnMut(&mut dyn FnMut(&str)) + 'a;

impl Secrets {
    /// Adds a secret and each of its lines, since programs print line by line. The literals of a
    /// template do not become secrets: its errors must name them.
    pub fn add(&mut self, text: &str) {
        self.add_all(&[text]);
    }

    /// Adds secrets, along with their lines and their `shellQuote`-escaped forms.
    pub fn add_all(&mut self, texts: &[&str]) {
        self.add_each(&mut |add| texts.iter().for_each(|text| add(text)));
    }

    /// As [`Secrets::add_all`], for the texts that `give` passes to its argument. It may make each of
    /// them only for that call.
    pub(crate) fn add_each(&mut self, give: &mut Give<'_>) {
        let mut new: Option<Table> = None;
        let mut add = |text: &str| {
            if text.len() < SHORTEST || self.has(text) {
                return;
            }
            let new = new.get_or_insert_with(Table::new);
            new.push(text);
            if text.contains('%') {
                // The forms in a unit of systemd. A built text keeps the pairs that it has.
                new.push(&text.replace('%', "%%"));
                new.push(&text.replace("%%", "%").replace('%', "%%"));
            }
            if text.contains('\'') {
                let mut form = String::from(text);
                for _ in 0..shell::DEPTH {
                    form = shell::escaped(&form);
                    // Also add the form with doubled backslashes, which appears when a message
                    // quotes a command.
                    let in_message = format!("{form:?}");
                    new.push(&in_message[1..in_message.len() - 1]);
                    new.push(&form);
                }
            }
        };
        give(&mut |text| {
            let text = text.trim();
            add(text);
            if text.contains('\n') {
                text.lines().map(str::trim).for_each(&mut add);
            }
        });
        if let Some(mut new) = new {
            new.sort();
            self.push(new.into());
        }
    }

    /// Adds all secrets of `other`. This is free if `other` is a clone of `self`.
    pub(crate) fn merge(&mut self, other: &Self) {
        let (Some(own), Some(new)) = (&self.0, &other.0) else {
            self.0 = self.0.take().or_else(|| other.0.clone());
            return;
        };
        if Arc::ptr_eq(own, new) {
            return;
        }
        // Only the smaller set is searched for, and the tables of the larger one stay shared.
        let (smaller, larger) = if own.len() <= new.len() {
            (own.clone(), new.clone())
        } else {
            (new.clone(), own.clone())
        };
        self.0 = Some(larger.clone());
        for table in larger.lacking(&smaller) {
            self.push(table.clone());
        }
    }

    /// The secrets that occur in `text`: the longest one at each offset.
    pub(crate) fn found_in<'a>(&'a self, text: &'a str) -> impl Iterator<Item = &'a str> {
        let mut at = 0;
        core::iter::from_fn(move || {
            loop {
                let start = at + self.0.as_ref()?.next_start(&text.as_bytes()[at..])?;
                at = start + 1;
                if let Some(length) = self.longest_at(&text.as_bytes()[start..]) {
                    return text.get(start..start + length);
                }
            }
        })
    }

    /// The length of the longest secret that is a prefix of `bytes`.
    fn longest_at(&self, bytes: &[u8]) -> Option<usize> {
        self.0.as_ref()?.longest_at(bytes)
    }

    fn push(&mut self, sorted: Arc<Table>) {
        Arc::make_mut(self.0.get_or_insert_default()).push(sorted);
    }

    pub(crate) fn has(&self, text: &str) -> bool {
        self.longest_at(text.as_bytes()) == Some(text.len())
    }

    /// Whether there is nothing to hide.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Redacts secrets and URL credentials in a text.
    #[must_use]
    pub fn hide<'a>(&self, text: &'a str) -> Cow<'a, str> {
        self.hide_except(text, &[])
    }

    /// As [`Secrets::hide`], but leaves the given `names` intact: the secret `nginx` is not hidden
    /// in the name `/etc/nginx`.
    #[must_use]
    pub fn hide_except<'a>(&self, text: &'a str, names: &[&str]) -> Cow<'a, str> {
        if self.found_in(text).next().is_none() {
            return hide_credentials(text);
        }
        let mut shown = String::with_capacity(text.len());
        let (mut name_end, mut secret_end) = (0, 0);
        for (at, letter) in text.char_indices() {
            let end_of = |part: &str| text[at..].starts_with(part).then(|| at + part.len());
            name_end = names
                .iter()
                .filter_map(|name| end_of(name))
                .fold(name_end, usize::max);
            if at < secret_end {
                continue;
            }
            match self
                .longest_at(&text.as_bytes()[at..])
                .map(|length| at + length)
            {
                Some(end) if end > name_end => {
                    shown.push_str(REDACTED);
                    secret_end = end;
                }
                _ => shown.push(letter),
            }
        }
        hide_credentials(&shown).into_owned().into()
    }

    /// Copies `bytes` to `shown` with secrets redacted. Returns the number of bytes consumed; the
    /// rest may be the start of a secret that is still incomplete.
    fn copy(&self, bytes: &[u8], end: End, shown: &mut Vec<u8>) -> usize {
        let mut at = 0;
        while let Some(tables) = &self.0
            && let Some(plain) = tables.next_start(&bytes[at..])
        {
            shown.extend_from_slice(&bytes[at..at + plain]);
            at += plain;
            let rest = &bytes[at..];
            match end {
                End::Later if tables.may_grow(rest) => return at,
                End::Sudden if rest.len() >= SHORTEST && tables.is_cut(rest) => {
                    shown.extend_from_slice(REDACTED.as_bytes());
                    return bytes.len();
                }
                _ => {}
            }
            if let Some(length) = tables.longest_at(rest) {
                shown.extend_from_slice(REDACTED.as_bytes());
                at += length;
            } else {
                shown.push(rest[0]);
                at += 1;
            }
        }
        shown.extend_from_slice(&bytes[at..]);
        bytes.len()
    }
}

/// Whether more input follows the current bytes.
#[derive(Clone, Copy)]
enum End {
    /// More bytes may follow.
    Later,
    /// The stream has ended, possibly in the middle of a secret.
    Sudden,
}

/// Prints only the number of secrets, never their values.
impl fmt::Debug for Secrets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} secrets", self.0.as_deref().map_or(0, Tables::len))
    }
}

/// Removes secrets from a stream that arrives in pieces, also where a secret is split between two
/// of them.
#[derive(Clone, Debug)]
pub struct Filter<'a> {
    secrets: &'a Secrets,
    /// Bytes that may be the beginning of a secret.
    held: Vec<u8>,
    shown: Vec<u8>,
}

impl<'a> Filter<'a> {
    /// A filter at the beginning of a stream.
    #[must_use]
    pub fn new(secrets: &'a Secrets) -> Self {
        Self {
            secrets,
            held: Vec::new(),
            shown: Vec::new(),
        }
    }

    /// Takes the next bytes and returns those that can be shown by now.
    pub fn push<'b>(&'b mut self, bytes: &'b [u8]) -> &'b [u8] {
        if self.secrets.is_empty() {
            return bytes;
        }
        self.held.extend_from_slice(bytes);
        self.pass(End::Later)
    }

    /// Returns what was held back, at the end of the stream.
    pub fn finish(&mut self) -> &[u8] {
        self.pass(End::Sudden)
    }

    fn pass(&mut self, end: End) -> &[u8] {
        self.shown.clear();
        let used = self.secrets.copy(&self.held, end, &mut self.shown);
        self.held.drain(..used);
        &self.shown
    }
}

/// Hides the credentials of each URL in a text: user and password, and tokens in its query.
#[must_use]
pub fn hide_credentials(text: &str) -> Cow<'_, str> {
    let text = hide_user_info(text);
    if !text.contains('?') {
        return text;
    }
    let mut shown = String::new();
    for word in text.split_inclusive(ends_address) {
        match word
            .split_once('?')
            .filter(|(start, _)| start.contains("://"))
        {
            Some((start, query)) => {
                shown.extend([start, "?"]);
                shown.extend(query.split_inclusive('&').flat_map(hide_token));
            }
            None => shown.push_str(word),
        }
    }
    shown.into()
}

/// Splits a query parameter `name=value&` into output pieces, redacting the value if the name
/// suggests a secret.
fn hide_token(parameter: &str) -> [&str; 4] {
    let is_secret = |name: &str| {
        let name = name.to_ascii_lowercase();
        let endings = [
            "token",
            "secret",
            "password",
            "sig",
            "signature",
            "apikey",
            "api_key",
        ];
        endings.iter().any(|ending| name.ends_with(ending))
    };
    match parameter
        .split_once('=')
        .filter(|(name, _)| is_secret(name))
    {
        Some((name, value)) => {
            let end = value.trim_start_matches(|letter| letter != '&' && !ends_address(letter));
            [name, "=", REDACTED, end]
        }
        None => [parameter, "", "", ""],
    }
}

fn ends_address(letter: char) -> bool {
    letter.is_whitespace() || "\"'<>`\\".contains(letter)
}

/// Hides the user and password of each URL in a text: `https://user:password@host/` becomes
/// `https://REDACTED@host/`.
#[must_use]
pub fn hide_user_info(text: &str) -> Cow<'_, str> {
    let mut shown = String::new();
    let mut done = 0;
    // Fast path: most names contain no colon, and a single character is quicker to search for.
    if !super::bytes::has(text, b':') {
        return text.into();
    }
    let mut end = 0;
    for word in text.split_inclusive(|it: char| it.is_whitespace() || "\"'<>`".contains(it)) {
        let start = end;
        end += word.len();
        // The password may contain `/` and `@`, so everything up to the last `@` is hidden.
        let Some(last) = word.rfind('@') else {
            continue;
        };
        let mut addresses = word[..last]
            .match_indices("://")
            .map(|it| it.0 + it.1.len());
        if let Some(at) = addresses.find(|&at| at < last && has_user_info(&word[at..])) {
            shown.extend([&text[done..start + at], REDACTED]);
            done = start + last;
        }
    }
    if done == 0 {
        return text.into();
    }
    shown.push_str(text.get(done..).unwrap_or(""));
    shown.into()
}

/// Whether a URL, given without its scheme and known to contain `@`, starts with user info.
fn has_user_info(address: &str) -> bool {
    let host = address.split(['/', '?', '#']).next().unwrap_or("");
    // `user:pa/ss@host`: what looks like a port is the beginning of a password with a slash in it.
    let port = host.split_once(':').map_or("", |(_, port)| port);
    let is_port = port.bytes().all(|digit| digit.is_ascii_digit());
    let has_hash = !port.is_empty() && address[host.len()..].starts_with('#');
    host.contains('@') || ((!is_port || has_hash) && !host.starts_with('['))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secrets(texts: &[&str]) -> Secrets {
        let mut secrets = Secrets::default();
        texts.iter().for_each(|text| secrets.add(text));
        secrets
    }

    #[test]
    fn a_secret_is_hidden_wherever_it_is_split_between_two_reads() {
        let secrets = secrets(&["hunter2", "hunter2-canary", "canal"]);
        let text = "a hunter2-canary b canal hunter2 hunt";
        for first in 0..text.len() {
            for second in first..text.len() {
                let mut filter = Filter::new(&secrets);
                let mut shown = Vec::new();
                for piece in [&text[..first], &text[first..second], &text[second..]] {
                    shown.extend_from_slice(filter.push(piece.as_bytes()));
                }
                shown.extend_from_slice(filter.finish());
                let shown = String::from_utf8(shown).unwrap();
                assert_eq!(shown, "a REDACTED b REDACTED REDACTED REDACTED");
            }
        }
    }

    #[test]
    fn the_longest_secret_is_found_among_others_with_its_beginning() {
        let secrets = secrets(&["pass", "passage", "password-1", "password-10", "past"]);
        let shown = secrets.hide("password-2 password-11 passages pas");
        assert_eq!(shown, "REDACTEDword-2 REDACTED1 REDACTEDs pas");
    }

    #[test]
    fn long_secrets_with_one_start_are_told_apart_also_in_a_stream() {
        let start: String = (100..200).map(|number| format!("{number}-")).collect();
        let [one, longer, other] = ["1", "1 and more", "2"].map(|end| format!("{start}{end}"));
        let secrets = secrets(&[&one, &longer]);
        let text = format!("{longer}, {one} and {other} are all that we have");
        let shown = format!("REDACTED, REDACTED and {other} are all that we have");
        assert_eq!(secrets.hide(&text), shown);
        for size in [1, 7, 300] {
            let (mut filter, mut seen) = (Filter::new(&secrets), Vec::new());
            for piece in format!("{text} {}", &one[..200]).as_bytes().chunks(size) {
                seen.extend_from_slice(filter.push(piece));
            }
            seen.extend_from_slice(filter.finish());
            assert_eq!(
                String::from_utf8(seen).unwrap(),
                format!("{shown} REDACTED")
            );
        }
    }

    #[test]
    fn an_error_after_a_certificate_is_not_taken_for_its_chain() {
        let lines = |count| {
            (0..count)
                .map(|at| format!("line {at} of the chain\n"))
                .collect::<String>()
        };
        let secrets = secrets(&[&lines(20), &lines(40)]);
        let mut filter = Filter::new(&secrets);
        assert!(
            filter
                .push(format!("{}expired\n", lines(20)).as_bytes())
                .is_empty()
        );
        assert_eq!(filter.finish(), b"REDACTED\nexpired\n");
    }

    #[test]
    fn a_merge_has_the_secrets_of_both_sides_and_changes_no_clone() {
        let (few, many) = (secrets(&["lone"]), secrets(&["first", "second", "third"]));
        for (mut own, other) in [(few.clone(), &many), (many.clone(), &few)] {
            own.merge(other);
            assert_eq!(own, secrets(&["third", "lone", "second", "first"]));
        }
        assert!(!few.has("first") && !many.has("lone"));
    }

    #[test]
    fn the_lines_of_a_secret_are_secrets() {
        let secrets = secrets(&["first line\n  second line\nno\n"]);
        assert_eq!(secrets.hide("> second line, no"), "> REDACTED, no");
    }

    #[test]
    fn a_literal_in_a_template_is_no_secret() {
        let secrets = secrets(&["{{ kvGet('CFG', 'nope') }}"]);
        assert_eq!(secrets.hide("kv://CFG/nope"), "kv://CFG/nope");
    }

    #[test]
    fn addresses_lose_their_user_info_and_nothing_else() {
        for (text, shown) in [
            ("a https://u:p@h/x b", "a https://REDACTED@h/x b"),
            ("https://token@h:80", "https://REDACTED@h:80"),
            ("(http://u:p@s/w@h/)", "(http://REDACTED@h/)"),
            ("x://a:b@c y://d:e@f", "x://REDACTED@c y://REDACTED@f"),
            ("https://h:80/a@b", "https://h:80/a@b"),
            ("https://[::1]:80/a@b", "https://[::1]:80/a@b"),
            ("https://h/?mail=a@b", "https://h/?mail=a@b"),
            ("a: b@c, ://", "a: b@c, ://"),
        ] {
            assert_eq!(hide_credentials(text), shown);
        }
    }

    #[test]
    fn text_without_secrets_is_not_copied() {
        assert!(matches!(
            secrets(&["canary"]).hide("a: b://c"),
            Cow::Borrowed(_)
        ));
    }

    #[test]
    fn a_token_in_a_query_is_hidden() {
        assert_eq!(
            hide_credentials("get 'http://h/a?private_token=T&ref=main&sig=S' why?token=1"),
            "get 'http://h/a?private_token=REDACTED&ref=main&sig=REDACTED' why?token=1"
        );
    }

    #[test]
    fn a_word_of_many_addresses_is_searched_once() {
        let many = "a://h/".repeat(300_000);
        let text = format!("{many}a://u:p@h a://@h a://h/@x a://u@h");
        let shown = format!("{many}a://REDACTED@h a://@h a://h/@x a://REDACTED@h");
        assert!(hide_user_info(&text) == shown);
    }
}
