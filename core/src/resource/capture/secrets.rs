//! Guesses which parts of a text are secret, without knowing its format.
//!
//! A needless secret only makes the site less readable, while a missed one gets into git. So in
//! doubt, the rest of the line or the whole file is secret.

use alloc::vec::Vec;
use core::net::Ipv4Addr;
use core::ops::Range;

use crate::text::scan::is_word;
use crate::value::NameSet;

pub(super) enum Guess<'a> {
    /// The names of the secret settings, if any, with the positions of their values.
    Values(Vec<(&'a str, Range<usize>)>),
    /// The whole file, for this reason.
    Whole(&'static str),
}

/// `file` is the name of the file, without its folder.
pub(super) fn guess<'a>(file: &str, text: &'a str) -> Guess<'a> {
    match search(file, text, &References::of(text)) {
        // A file with real secrets may have more that the guess misses, so its references count.
        Guess::Values(values) if !values.is_empty() => {
            match search(file, text, &References(None)) {
                Guess::Values(_) => Guess::Values(values),
                whole @ Guess::Whole(_) => whole,
            }
        }
        guess => guess,
    }
}

/// The values of the secret settings, without quotes and comments, and the passwords of URLs and
/// curl. The whole file may be secret.
pub(super) fn values_in<'a>(file: &str, text: &'a str) -> impl Iterator<Item = &'a str> + use<'a> {
    let (is_list, references) = (is_list_of_secrets(file, text), References::of(text));
    let settings = text.split(['\n', '\r']).filter_map(move |line| {
        let setting = Setting::parse(line.trim_end())?;
        let value = line[setting.value()]
            .split(" #")
            .next()?
            .split("\t#")
            .next()?;
        let value = value.trim_end().trim_matches(QUOTES);
        let is_secret = setting.has_secret_name() && references.is_secret(setting.name, value);
        (is_secret || (is_list && !is_address(value))).then_some(value)
    });
    let is_variable =
        |word: &str| word.starts_with('$') || (word.starts_with('{') && word.ends_with('}'));
    let in_urls = url_passwords(text).filter(move |password| !is_variable(password));
    settings.chain(in_urls).chain(curl_passwords(text))
}

/// Whether a value only names a host or a network, as `http://nas2:8123` and `10.0.0.0/24` do.
/// A URL with a path may be a secret webhook, and words with dots may be a password.
fn is_address(value: &str) -> bool {
    let url = value.split_once("://").map(|(_, rest)| rest);
    let rest = url.unwrap_or(value).trim_end_matches('/');
    let (host, number) = rest.split_once([':', '/']).unwrap_or((rest, "0"));
    let is_local = matches!(host.rsplit_once('.'), Some((_, "local" | "lan")));
    let is_of_host = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'-');
    (url.is_some() || is_local || host.parse::<Ipv4Addr>().is_ok())
        && host.bytes().all(is_of_host)
        && number.parse::<u16>().is_ok()
}

fn search<'a>(file: &str, text: &'a str, references: &References) -> Guess<'a> {
    if PRIVATE_KEYS.iter().any(|mark| text.contains(mark)) {
        return Guess::Whole("it has a private key");
    } else if has_hash(text) {
        return Guess::Whole("it has a password hash");
    } else if url_passwords(text).any(|password| !references.has(password)) {
        return Guess::Whole("a URL has a password");
    } else if !curl_passwords(text).is_empty() {
        return Guess::Whole("a command of curl has a password");
    } else if is_one_secret(file, text.trim()) || is_list_of_secrets(file, text) {
        return Guess::Whole("its name says so");
    }
    let (mut values, mut start) = (Vec::new(), 0);
    for line in text.split_inclusive(['\n', '\r']) {
        let end = start + line.len();
        match Setting::parse(line.trim_end()).filter(Setting::has_secret_name) {
            Some(setting)
                if setting.continues(&text[end..])
                    || (setting.rest.starts_with("# ") && has_secret_flag(line, &text[end..])) =>
            {
                return Guess::Whole("a secret has several lines");
            }
            Some(setting) if references.is_secret(setting.name, &line[setting.value()]) => {
                let value = setting.value();
                values.push((setting.name, start + value.start..start + value.end));
            }
            _ if has_inner_secret(line, references)
                || has_token(line)
                || has_secret_flag(line, &text[end..]) =>
            {
                return Guess::Whole("a secret is within a line");
            }
            _ => {}
        }
        start = end;
    }
    Guess::Values(values)
}

/// Recognises the values that only refer to a secret which is kept elsewhere. It holds the variables
/// to which the file itself may give a value, or `None` if nothing counts as a reference.
struct References(Option<NameSet>);

impl References {
    fn of(text: &str) -> Self {
        let mut own = NameSet::default();
        for mut rest in text
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'))
        {
            while let Some(start) = rest.find(is_word) {
                let after = rest[start..].trim_start_matches(is_word);
                let has_value = if rest[..start].ends_with("${") {
                    after.trim_start_matches(':').starts_with(['-', '='])
                } else {
                    let value = after.trim_start_matches([' ', '\t', '"', '\'', ':', '=']);
                    !value.is_empty() && !value.starts_with("${")
                };
                let name = &rest[start..rest.len() - after.len()];
                if has_value && is_secret_name(name) {
                    own.add(name);
                }
                rest = after;
            }
        }
        Self(Some(own))
    }

    /// Whether a value is exactly `!secret NAME` or `${NAME}`. A variable must have a secret's name,
    /// or the guess would miss the line that sets it.
    fn has(&self, value: &str) -> bool {
        let Some(own) = &self.0 else {
            return false;
        };
        let is_name = |name: &str| name.chars().all(is_word);
        // As in `- "PASSWORD=${PASSWORD}"`.
        let value = value.trim_end_matches(QUOTES);
        match value
            .strip_prefix("${")
            .and_then(|rest| rest.strip_suffix('}'))
        {
            Some(name) => is_name(name) && is_secret_name(name) && !own.contains(name),
            None => value.strip_prefix("!secret ").is_some_and(is_name),
        }
    }

    fn is_secret(&self, name: &str, value: &str) -> bool {
        is_secret_value(name, value) && !self.has(value)
    }
}

/// A line that sets a name, possibly in a comment.
struct Setting<'a> {
    line: &'a str,
    name: &'a str,
    /// All that follows the separator.
    rest: &'a str,
    /// The column of the name, if indented lines could continue the value, as in YAML and INI.
    column: Option<usize>,
    /// Whether the line is an `option` or `list` of uci.
    is_uci: bool,
}

impl<'a> Setting<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        let code = line.trim_start_matches([' ', '\t', '\u{feff}', '#', ';', '/', '-']);
        let column = line.len() - code.len();
        let is_comment = line[..column].contains(['#', ';', '/']);
        let after_keyword = match code.split_once(BLANKS) {
            Some(("option" | "list" | "export", rest)) => Some(rest.trim_start()),
            _ => None,
        };
        let start = after_keyword
            .unwrap_or(code)
            .trim_start_matches(['"', '\'', '$']);
        let (name, after) = start.split_at(start.find(|letter| !is_of_name(letter))?);
        let after = after.trim_start_matches(QUOTES);
        let after_sign = after.trim_start().strip_prefix(['=', ':']);
        let rest = after_sign.or(after.strip_prefix(BLANKS))?.trim_start();
        // "# Password for the database" is not a setting.
        let words = rest.split('#').next().unwrap_or(rest).trim_end();
        let has_words = words.contains(BLANKS) && !rest.starts_with(QUOTES);
        let is_prose = is_comment && has_words && after_keyword.or(after_sign).is_none();
        (!is_prose).then_some(Self {
            line,
            name,
            rest,
            column: (after_sign.is_some() && !is_comment).then_some(column),
            is_uci: after_keyword.is_some() && !code.starts_with("export"),
        })
    }

    /// In uci, `community` is the password of SNMP. Elsewhere it is often a label of BGP.
    fn has_secret_name(&self) -> bool {
        is_secret_name(self.name) || (self.is_uci && self.name.ends_with("community"))
    }

    /// The position of the value, without its quotes. A comment after it may be a part of it.
    fn value(&self) -> Range<usize> {
        let start = self.line.len() - self.rest.len();
        let quoted = self.rest.trim_end_matches([',', ';']);
        let inside = |quote| quoted.strip_prefix(quote)?.strip_suffix(quote);
        match QUOTES.into_iter().find_map(inside) {
            Some(value) => start + 1..start + 1 + value.len(),
            None => start..self.line.len(),
        }
    }

    /// Whether the value may go on in the text `below` the line.
    fn continues(&self, below: &str) -> bool {
        let next = below.trim_start_matches(['\n', '\r']);
        let code = next.trim_start_matches(BLANKS);
        let is_deeper = |column| next.len() - code.len() > column;
        self.column.is_some_and(is_deeper)
            || (self.rest.is_empty() && code.starts_with(['-', '"', '\'']))
            || matches!(self.rest, "|" | "|-" | ">" | ">-" | "(" | "{")
            || (self.rest.starts_with('[') && !self.rest.contains(']'))
            || self.rest.starts_with("<<")
            || self.rest.ends_with('\\')
            || has_open_quote(self.rest)
    }
}

/// Whether a value starts with a quote, and is still quoted at its end, by the rules of a shell.
fn has_open_quote(value: &str) -> bool {
    let (mut open, mut letters) = (None, value.chars());
    while let Some(letter) = letters.next() {
        match (open, letter) {
            (None | Some('"'), '\\') => _ = letters.next(),
            (None, '"' | '\'') => open = Some(letter),
            (None, '#') => break,
            _ if open == Some(letter) => open = None,
            _ => {}
        }
    }
    open.is_some() && value.starts_with(QUOTES)
}

/// Whether a file such as `db_password.txt` holds a single word.
fn is_one_secret(file: &str, text: &str) -> bool {
    let name = file.trim_end_matches(".txt");
    is_secret_name(name)
        && text.bytes().all(|byte| byte.is_ascii_graphic())
        && is_secret_value(name, text)
}

/// Whether this is a `secrets.yaml` with more than comments, as Home Assistant and ESPHome have.
fn is_list_of_secrets(file: &str, text: &str) -> bool {
    let has_value = |line: &str| !matches!(line, "" | "---") && !line.starts_with('#');
    let mut lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    matches!(&*file.to_ascii_lowercase(), "secrets.yaml" | "secrets.yml") && lines.any(has_value)
}

/// Whether a line has a secret as `--FLAG VALUE`, with one dash or two. After a backslash and in a
/// list, the value may be in the text `below`.
fn has_secret_flag(line: &str, below: &str) -> bool {
    let code = line.trim().split(" # ").next().unwrap_or(line);
    let is_continued = code.ends_with(['\\', ',']) || code.starts_with('-');
    let next = is_continued.then(|| below.trim_start().split(['\n', '\r']).next());
    has_secret_argument(line)
        || next
            .flatten()
            .is_some_and(|next| has_secret_argument(&[code, next].join(" ")))
}

fn has_secret_argument(text: &str) -> bool {
    let words = text.split(|letter: char| letter.is_whitespace() || letter == ',');
    let words: Vec<&str> = words
        .filter(|word| !matches!(*word, "" | "-" | "\\"))
        .collect();
    words
        .windows(2)
        .any(|pair| is_secret_argument(pair[0], pair[1]))
}

fn is_secret_argument(before: &str, word: &str) -> bool {
    // The flag may follow a quote, as in `OPTIONS="--token x"`.
    let before = before.trim_end_matches(QUOTES);
    let flag = &before[before.trim_end_matches(is_of_name).len()..];
    let value = word.trim_matches(['"', '\'', ']']);
    let is_variable = word.trim_start_matches('"').starts_with(['$', '`']) && !value.contains(":-");
    let is_no_value = value.starts_with('-') || word.starts_with(['|', '&', '<', '>', '#']);
    flag.starts_with('-')
        && is_secret_name(flag)
        && is_secret_value(flag, value)
        && !(is_variable || is_no_value)
        && !HARMLESS_FLAGS
            .split(' ')
            .any(|start| flag.starts_with(start))
        && !(flag.ends_with("key") && matches!(value.rsplit_once('.'), Some((_, "key" | "pem"))))
}

/// Whether a line has the token of an HTTP header, and not a variable for it.
fn has_token(line: &str) -> bool {
    let is_token = |after: &str| {
        let start = after.trim_start_matches([' ', ':', '"', '\'']);
        let word = start
            .split(|letter| !is_of_name(letter))
            .next()
            .unwrap_or("");
        word.len() >= 16 || word.contains(char::is_numeric)
    };
    let line = line.to_ascii_lowercase();
    let header = line
        .split_once("authorization")
        .map_or("", |(_, rest)| rest);
    let is_login = |after: &str| after.starts_with(is_word);
    ["bearer ", "x-api-key"]
        .iter()
        .any(|mark| line.split(mark).skip(1).any(is_token))
        || header.split("basic ").skip(1).any(is_login)
}

/// Whether a line has a secret as `NAME=value`, as a member of a JSON object, as an XML element,
/// or in PHP's `define`.
fn has_inner_secret(line: &str, references: &References) -> bool {
    let signs: &[&str] = if line.contains("define(") || line.contains("define (") {
        &["=", "\":", ","]
    } else if line.contains("</") {
        &["=", "\":", ">"]
    } else {
        &["=", "\":"]
    };
    let mut signs = signs.iter().flat_map(|sign| line.match_indices(sign));
    signs.any(|(at, sign)| {
        let before = line[..at].trim_end_matches([' ', '\t', '"', '\'', ']']);
        let name = &before[before.trim_end_matches(is_of_name).len()..];
        let after = &line[at + sign.len()..];
        if !is_secret_name(name) || after.starts_with('=') {
            return false;
        }
        let after = after.trim_start_matches([' ', '\t', '>']);
        let value = match after.strip_prefix(QUOTES) {
            Some(quoted) => quoted.split(QUOTES).next(),
            None if sign == ">" && !after.starts_with("<![CDATA[") => after.split('<').next(),
            None => after.split([' ', '\t', ',', '&', '=', '"', '\'']).next(),
        };
        let value = value.unwrap_or_default().trim_end();
        let rest = after.split_once(value).map_or("", |(_, rest)| rest);
        references.is_secret(name, value) || (references.has(value) && is_joined(line, rest))
    })
}

/// Whether a shell joins a word with the `rest` of its line, as in `"${TOKEN}"x`.
fn is_joined(line: &str, rest: &str) -> bool {
    let mut open = None;
    for letter in line[..line.len() - rest.len()].chars() {
        if QUOTES.contains(&letter) && open.is_none_or(|quote| quote == letter) {
            open = open.xor(Some(letter));
        }
    }
    let rest = open
        .and_then(|quote| rest.strip_prefix(quote))
        .unwrap_or(rest);
    let rest = rest.trim_start_matches([',', ';', ')', ']', '}', '/', '>']);
    rest.starts_with(|next: char| !next.is_whitespace() && next != '<')
}

fn is_of_name(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "_-.".contains(letter)
}

fn is_secret_name(name: &str) -> bool {
    let name = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let name = name.to_ascii_lowercase();
    let has = |endings: &[&str]| endings.iter().any(|ending| name.ends_with(ending));
    has(&ENDINGS) && !has(&HARMLESS)
}

fn is_secret_value(name: &str, value: &str) -> bool {
    let value = value.trim().trim_end_matches([',', ';']);
    let starts_with = |starts: &str| starts.split(' ').any(|start| value.starts_with(start));
    let is_switch = SWITCHES
        .split(' ')
        .any(|word| value.eq_ignore_ascii_case(word));
    // As in nginx's `proxy_pass`.
    let is_upstream = name.ends_with("_pass") && starts_with("http:// https:// unix:");
    !(value.is_empty() || is_switch || is_upstream || starts_with(DIRECTORIES))
}

/// Whether a text has a hash of crypt(3), htpasswd or LDAP.
fn has_hash(text: &str) -> bool {
    let is_of_hash = |letter: char| letter.is_ascii_alphanumeric() || "$./+=,-".contains(letter);
    let is_hash = |word: &str| {
        let mut parts = word.splitn(3, '$').skip(1);
        parts
            .next()
            .zip(parts.next())
            .is_some_and(|(method, rest)| {
                // `$1$2$3` of a script is shorter.
                HASHES.split(' ').any(|known| known == method) && rest.len() >= 8
            })
    };
    text.contains("{SHA}")
        || text.contains("{SSHA")
        || (text.contains('$') && text.split(|letter| !is_of_hash(letter)).any(is_hash))
}

fn url_passwords(text: &str) -> impl Iterator<Item = &str> {
    text.split("://").skip(1).filter_map(|address| {
        let (login, _) = address
            .split(char::is_whitespace)
            .next()?
            .rsplit_once('@')?;
        let (user, password) = login.split_once(':')?;
        let is_port = password
            .split_once('/')
            .is_some_and(|(port, _)| port.parse::<u16>().is_ok());
        (!user.contains('/') && !is_port).then_some(password)
    })
}

/// The passwords after curl's `-u` and `--user`, and after those flags for a proxy.
fn curl_passwords(text: &str) -> Vec<&str> {
    let (mut passwords, mut is_curl, mut is_login) = (Vec::new(), false, false);
    for line in text.lines() {
        // The quotes since the name of curl. An operator within them is text.
        let mut quotes = 0;
        for word in line.split_whitespace().filter(|word| *word != "\\") {
            // The flag may be quoted, as in a list or in `CURL_OPTIONS="-u ann:secret"`.
            let flag = match word.split_once('=') {
                Some((name, value)) if name.contains("CURL") => value,
                _ => word,
            };
            let attached = after_login_flag(flag.trim_start_matches(QUOTES));
            quotes = if is_curl {
                quotes + word.matches(QUOTES).count()
            } else {
                0
            };
            is_curl |= word.contains("curl") || word.contains("CURL");
            is_curl &= quotes % 2 == 1 || !matches!(word, "|" | "||" | "&&" | ";");
            let login = if is_login { Some(word) } else { attached };
            passwords.extend(login.filter(|_| is_curl).and_then(password_of_login));
            // A quoted name may have several words.
            let goes_on = login.is_some_and(|login| !login.contains(':')) && quotes % 2 == 1;
            is_login = goes_on
                || attached.is_some_and(|rest| rest.trim_matches(['"', '\'', ',']).is_empty());
        }
        is_curl &= line.trim_end().ends_with(['\\', ',']);
    }
    passwords
}

/// The rest of a word that starts with a flag for a login. Other switches may come first: `-sSu`.
fn after_login_flag(word: &str) -> Option<&str> {
    if let Some(rest) = (word.strip_prefix("--user")).or(word.strip_prefix("--proxy-user")) {
        return (!rest.starts_with('-')).then_some(rest);
    }
    let is_switch = |letter| "46#fGgIiJkLlNnOqRSsv".contains(letter);
    let flags = word.strip_prefix('-')?.trim_start_matches(is_switch);
    flags.strip_prefix(['u', 'U'])
}

/// The password in `NAME:PASSWORD`, or the key in `KEY:`, unless a shell takes it from a variable or
/// a command.
fn password_of_login(login: &str) -> Option<&str> {
    let (name, rest) = login.split_once(':')?;
    let is_literal = name.matches('\'').count() == 1 && !name.contains('"');
    let has_password = !rest.trim_matches([',', ';', ']', '"', '\'']).is_empty();
    let secret = if has_password { rest } else { name };
    let is_computed =
        secret.trim_start_matches('"').starts_with(['$', '`']) && !secret.contains(":-");
    let password = secret
        .trim_end_matches([',', ';', ']'])
        .trim_matches(QUOTES);
    (!password.is_empty() && (is_literal || !is_computed)).then_some(password)
}

/// How the name of a secret setting ends, in any case and before any digits.
const ENDINGS: [&str; 14] = [
    "_pw",
    "_pwd",
    "pass",
    "passwd",
    "password",
    "passphrase",
    "psk",
    "secret",
    "token",
    "key",
    "pin",
    "pincode",
    "credential",
    "credentials",
];
/// Longer endings that mean no secret.
const HARMLESS: [&str; 4] = ["publickey", "public_key", "fastcgi_pass", "uwsgi_pass"];
/// How a flag starts that takes no secret, whatever its ending is.
const HARMLESS_FLAGS: &str = "--ask- --disabled- --no- --skip- -newkey";
/// Values that are not secret.
const SWITCHES: &str = "0 1 yes no true false on off none null";
/// How a value starts that names a file. Base64 may start with a slash too.
const DIRECTORIES: &str =
    "/boot/ /dev/ /etc/ /home/ /lib/ /mnt/ /opt/ /root/ /run/ /srv/ /tmp/ /usr/ /var/ ~/ file:///";
const HASHES: &str = "1 2a 2b 2x 2y 5 6 7 y gy apr1 argon2d argon2i argon2id pbkdf2-sha256";
const PRIVATE_KEYS: [&str; 6] = [
    "PRIVATE KEY-----",
    "PRIVATE KEY BLOCK-----",
    "-----BEGIN OpenVPN",
    "AGE-SECRET-KEY-",
    "PuTTY-User-Key-File",
    "minisign encrypted secret key",
];
const BLANKS: [char; 2] = [' ', '\t'];
const QUOTES: [char; 2] = ['"', '\''];
