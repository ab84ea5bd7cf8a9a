//! Finds secrets in the source line that an error message quotes.
//!
//! The document may be invalid, so this only looks at its text: a value is secret if its key, or a
//! key above it, is the name of a secret property or contains a word like `password`. A value that
//! only says where the secret is, such as `{{ Data.password }}`, is shown.

use alloc::vec::Vec;

use super::TYPES;
use super::property::Mode;
use super::system::uci;
use crate::render::whole_expression;
use crate::span::Location;
use crate::text::functions::{Argument, Function};

/// A data key that contains one of these words is assumed to hold a secret.
const WORDS: [&str; 8] = [
    "password",
    "passwd",
    "passphrase",
    "secret",
    "token",
    "credential",
    "private_key",
    "api_key",
];

/// How many bytes before and after a line are searched for the keys that it belongs to.
const NEAR: usize = 32 << 10;

/// The offset from which the source line at `site` must be hidden, if it may contain a secret.
#[must_use]
pub fn secret_from(site: &Location) -> Option<usize> {
    if site.source.is_private() {
        return Some(0);
    }
    let (above, line, below) = around(site);
    if is_only_reference(line.trim_start_matches([' ', '-']).trim_end()) {
        return None;
    }
    let is_filled = |line: &&str| !line.trim().is_empty();
    let mut depth = depth_of(line);
    let mut next = line;
    let mut is_option = false;
    for parent in above.lines().rev().filter(is_filled) {
        if depth_of(parent) < depth {
            let is_nearest = depth == depth_of(line);
            depth = depth_of(parent);
            if is_nearest && parent.trim() == "options:" {
                is_option = true;
            } else if secret_values(parent, next, above, below).next().is_some()
                && !(is_nearest && is_attribute(line, parent))
            {
                return Some(line.len() - line.trim_start().len());
            }
        }
        next = parent;
    }
    let next = below.lines().find(is_filled).unwrap_or("");
    let from = if is_option {
        line.len() - line.trim_start().len()
    } else {
        secret_values(line, next, above, below).find(|&at| !is_harmless(&line[at..]))?
    };
    if is_option || line[..from].ends_with("options:") {
        return secret_option(line, from);
    }
    Some(from)
}

/// The offset of the first `uci` option in a line that may contain a secret.
fn secret_option(line: &str, mut at: usize) -> Option<usize> {
    let mut option = "";
    for part in line[at..].split_inclusive(',') {
        let (start, value) = match part.split_once(": ") {
            Some((name, value)) => {
                option = name.trim_start_matches([' ', '{']);
                if option.contains([' ', ':', '"', '\'']) {
                    return Some(at);
                }
                (at + name.len() + 1, value)
            }
            None => (at, part),
        };
        let value = value.trim_matches([' ', ',', '[', ']', '{', '}', '"', '\'']);
        if value.contains([' ', ':']) || (!value.is_empty() && uci::shown(option, value) != value) {
            return Some(start);
        }
        at += part.len();
    }
    None
}

/// Returns the text before the line of `site`, the line itself, and the text after it. At most
/// `NEAR` bytes are returned on each side.
fn around(site: &Location) -> (&str, &str, &str) {
    let text = site.source.text();
    let line = site.line();
    let at = (site.span.start as usize).min(text.len());
    let start = text.get(..at).and_then(|text| text.rfind('\n'));
    let (above, rest) = text.split_at(start.map_or(0, |end| end + 1));
    let below = rest.get(line.len()..).unwrap_or("");
    let from = above.len().saturating_sub(NEAR);
    let from = (from..=above.len()).find(|&from| above.is_char_boundary(from));
    let to = (0..=NEAR.min(below.len()))
        .rev()
        .find(|&to| below.is_char_boundary(to));
    (&above[from.unwrap_or(0)..], line, &below[..to.unwrap_or(0)])
}

/// The column of the first word. The dash of a list item counts as indentation.
fn depth_of(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '-']).len()
}

/// The YAML keys in a line, each with the offset just after its colon.
fn keys(line: &str) -> impl Iterator<Item = (&str, usize)> {
    line.match_indices(':').filter_map(|(colon, _)| {
        let (before, after) = line.split_at(colon);
        let quotes = ['"', '\''];
        let is_key = before.ends_with(quotes) || after.len() == 1 || after[1..].starts_with(' ');
        let key = before.trim_end_matches(quotes);
        let key = key.rsplit([' ', ',', '{', '[', '"', '\'']).next()?;
        is_key.then_some((key, colon + 1))
    })
}

/// The offsets at which secret values start in a line.
fn secret_values<'a>(
    line: &'a str,
    next: &'a str,
    above: &'a str,
    below: &'a str,
) -> impl Iterator<Item = usize> + 'a {
    let is_secret = move |(key, end): &(&str, usize)| match *key {
        "content" | "values" => !is_world_readable(line, above, below) || is_for_uci(line, above),
        // `line` is both a resource type and its secret property. Hide only the property, whose
        // value is a string.
        "line" => !is_collection(line.get(*end..).unwrap_or(""), next),
        // Hide `uci` options, which are a map, but not `mount` options, which are a string.
        "options" => {
            let value = line.get(*end..).unwrap_or("");
            is_collection(value, next) || value.contains("{{")
        }
        key => is_secret(key),
    };
    keys(line).filter(is_secret).map(|(_, end)| end)
}

/// Whether `line` sets only `ensure`, `owner`, `group` or `mode` for the file named in `parent`.
/// Such a line is safe to show even if the path contains a word like `passwd`.
fn is_attribute(line: &str, parent: &str) -> bool {
    let is_path = parent.trim_start().starts_with("- /") && parent.trim_end().ends_with(':');
    let mut words = line.split_whitespace();
    let is_key = matches!(
        words.next(),
        Some("ensure:" | "owner:" | "group:" | "mode:")
    );
    is_path && is_key && words.count() == 1
}

/// Whether the value at the start of `rest` is safe to show: a boolean, or only a reference to a
/// secret.
fn is_harmless(rest: &str) -> bool {
    let rest = rest.trim();
    let value = rest.split_at_checked(1).and_then(|(quote, text)| {
        let is_quote = matches!(quote, "\"" | "'");
        text.split_once(quote).filter(|_| is_quote)
    });
    match value {
        Some((value, after)) => {
            // Allow only another key after the value, since a trailing comment may contain the
            // secret.
            let after = after.trim_start_matches([' ', '}', ']']);
            let key = after
                .strip_prefix(", ")
                .and_then(|next| next.split(' ').next());
            is_only_reference(value)
                && (after.is_empty() || key.is_some_and(|it| it.ends_with(':')))
        }
        None => matches!(rest, "true" | "false"),
    }
}

/// Whether a text, with or without quotes, is one expression that names a value or a file and has
/// no text of its own: `{{ Data.password }}`, `{{ jet('main.cf.jet') }}`.
fn is_only_reference(text: &str) -> bool {
    let Some(expression) = whole_expression(text.trim_matches(['"', '\''])) else {
        return false;
    };
    let is_path = |path: &str| {
        path.chars()
            .all(|it| it.is_alphanumeric() || "._-/~".contains(it))
    };
    let Some((function, argument)) = expression.split_once('(') else {
        let root = expression.split('.').next();
        return is_path(expression) && matches!(root, Some("Data" | "Facts" | "Environ" | "Item"));
    };
    let name = argument.trim_matches(['\'', '"', '\\', ' ', ')']);
    let reads = Function::named(function)
        .is_some_and(|function| function.reads_file() || function.argument == Argument::Key);
    // Require a dot or a slash, since otherwise the argument may be inline template text.
    reads && is_path(name) && name.contains(['.', '/'])
}

/// Whether the YAML `value` is a list or a map. If `value` is blank, the following line, `next`,
/// decides.
fn is_collection(value: &str, next: &str) -> bool {
    match value.trim() {
        "" => next.trim_start().starts_with("- ") || keys(next).next().is_some(),
        value => value.starts_with('[') || (value.starts_with('{') && !value.starts_with("{{")),
    }
}

/// Whether the name `key` suggests that its value is a secret.
pub(super) fn is_secret(key: &str) -> bool {
    let key = key.to_ascii_lowercase();
    TYPES.iter().any(|kind| kind.is_secret(&key)) || WORDS.iter().any(|word| key.contains(word))
}

/// Whether everyone may read the file whose `content` is in this line. In doubt, the answer is no.
fn is_world_readable(line: &str, above: &str, below: &str) -> bool {
    let depth = depth_of(line);
    let is_item = |line: &str| line.trim_start().starts_with("- ");
    let is_beside = |other: &&str| {
        other.trim().is_empty() || depth_of(other) >= depth + usize::from(is_item(other))
    };
    let before = above
        .lines()
        .rev()
        .take_while(|other| !is_item(line) && is_beside(other));
    let after = below.lines().take_while(is_beside);
    let mut own: Vec<&str> = [line].into_iter().chain(before).chain(after).collect();
    if let Some(is_public) = own.iter().find_map(|line| has_public_mode(line)) {
        return is_public;
    }
    // The mode may be in the line with the name, in a line with wrong indentation, or in defaults.
    own.extend(above.lines().rev().find(|other| !is_beside(other)));
    let is_next_resource = |other: &&str| is_item(other) && !other.contains("- mode");
    let next = below.lines().find(|other| !is_beside(other));
    own.extend(next.filter(|next| !is_next_resource(next)));
    own.extend(defaults(above).chain(defaults(below)));
    let is_whole = above.len() + below.len() < NEAR - size_of::<char>();
    is_whole && !own.into_iter().any(is_doubtful)
}

/// Whether the resource that has this line names a file of OpenWrt's configuration.
fn is_for_uci(line: &str, above: &str) -> bool {
    let names_file = |line: &str| line.contains(&uci::path(""));
    let mut upwards = [line].into_iter().chain(above.lines().rev());
    upwards
        .find(|line| names_file(line) || line.trim_start().starts_with("- "))
        .is_some_and(names_file)
}

/// The lines of all `defaults` in a text.
fn defaults(text: &str) -> impl Iterator<Item = &str> {
    let mut open = None;
    text.lines().filter(move |line| {
        open = open.filter(|depth| line.trim().is_empty() || depth_of(line) > *depth);
        open = open.or_else(|| line.contains("defaults").then(|| depth_of(line)));
        open.is_some()
    })
}

/// Whether a line suggests that a file without a mode of its own is private.
fn is_doubtful(line: &str) -> bool {
    // Ignore `into: words`, which is used for the world-readable kernel command line.
    let line = line.to_ascii_lowercase().replace("into: words", "");
    let signs = ["<<:", ": *", "into", "psk", "key"];
    has_public_mode(&line) == Some(false)
        || WORDS.iter().chain(&signs).any(|word| line.contains(word))
}

/// Whether every `mode` in a line is world-readable. `None` if the line has no `mode`.
fn has_public_mode(line: &str) -> Option<bool> {
    let is_public = |(_, end): (&str, usize)| {
        let digits = line
            .get(end..)
            .unwrap_or("")
            .trim_start_matches([' ', '"', '\'']);
        let mut words = digits.split(|letter: char| !letter.is_ascii_alphanumeric());
        words
            .next()
            .and_then(Mode::parse)
            .is_some_and(|mode| mode.bits() & 0o004 != 0)
    };
    keys(line)
        .filter(|(key, _)| *key == "mode")
        .map(is_public)
        .reduce(|a, b| a && b)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::span::{Source, Span};
    use alloc::format;
    use alloc::string::String;

    /// The line with the mark `^`, as far as it may be shown.
    fn shown(text: &str) -> String {
        let at = text.find('^').unwrap();
        let source = Source::new("m.yaml", text);
        let site = source.at(Span::point(at));
        let line = site.line();
        line[..secret_from(&site).unwrap_or(line.len())].into()
    }

    #[test]
    fn a_value_that_cannot_be_a_secret_is_shown() {
        for text in [
            "- /a:\n    mode: '0600'\n    ^ content: \"{{ jet('main.cf.jet') }}\"",
            "- {^ password: '{{ Data.users.ann }}', shell: /bin/sh}",
            "- /a^:\n    ensure: present",
            "^ password_login: false",
            "- /cmdline.txt:\n    into: words\n    values: {^quiet: null}",
        ] {
            let line = text.lines().find(|line| line.contains('^')).unwrap();
            assert_eq!(shown(text), line);
        }
        assert_eq!(
            shown("- /etc/passwd:\n    owner: ^rot\n"),
            "    owner: ^rot"
        );
        assert_eq!(
            shown("- /a:\n    content: ^x\n- /etc/passwd:\n"),
            "    content: ^x"
        );
    }

    #[test]
    fn an_expression_with_text_of_its_own_is_not_shown() {
        for value in [
            "\"{{ Data.password ?? 'canary' }}\"",
            "\"{{ lookup('data.password', 'canary') }}\"",
            "\"{{ jet('canary') }}\"",
            "\"{{ canary }}\"",
            "\"{{ Data.salt }}canary\"",
            "\"{{ Data.password }}\" # canary",
            "\"{{ Data.password }}\", canary",
            "true canary",
        ] {
            assert_eq!(shown(&format!("^ password: {value}")), "^ password:");
        }
        let two = "{^ token: '{{ Data.token }}', password:";
        assert_eq!(shown(&format!("{two} canary}}")), two);
    }

    #[test]
    fn the_value_of_a_secret_property_is_not_shown() {
        for (text, visible) in [
            (
                "exec: {name: ^x, cwd: /, environment: [A=canary]}",
                "exec: {name: ^x, cwd: /, environment:",
            ),
            ("a:\n  environment:\n  - A-B=canary^\n", "  "),
            ("a:\n- environment: [B=1]\n  name: ^x\n", "  name: ^x"),
            ("{\"environment\":[\"A-B=canary^\"]}", "{\"environment\":"),
            ("data:\n  mysql_password: |\n\n    canary ^\n", "    "),
            ("- line:\n  - x:\n      path: ^y\n", "      path: ^y"),
            (
                "- line: {path: ^y, line: canary}",
                "- line: {path: ^y, line:",
            ),
            ("- name: x\n  line: canary ^\n", "  line:"),
            ("- line:\n    canary ^\n", "    "),
            (
                "a: {options: {a^_mtu: 9, proto: a,b}}",
                "a: {options: {a^_mtu: 9, proto: a,b}}",
            ),
            (
                "options: {a^_mtu: 9, key: a,b}",
                "options: {a^_mtu: 9, key:",
            ),
            ("options: {a^_mtu: 9, key:canary}", "options: {a^_mtu: 9,"),
            ("options: {a^_mtu: 9 key: canary}", "options: {a^_mtu:"),
            ("options:\n  proto: ^tcp\n", "  proto: ^tcp"),
            ("options:\n  key: ^canary\n", "  key:"),
            ("options:\n  key: |\n    name: ^canary\n", "    "),
            ("data:\n  mysql_password: x\n  port: ^y\n", "  port: ^y"),
            (
                "overrides:\n  environment:prod:\n    port: ^y\n",
                "    port: ^y",
            ),
        ] {
            assert_eq!(shown(text), visible);
        }
    }
}
