//! Quotes an INI value so that the program that uses the file reads it literally.
//!
//! Each syntax has a function that says how the program reads the bare value. [`spell`] turns that
//! into the text for the file. To add a program, add a variant of [`Syntax`] and such a function.
//!
//! Some values are code rather than text:
//! - `Off` and `E_ALL & ~E_NOTICE` for PHP, `A=1 B=2` and `%i` for systemd, and `~/bin` for the
//!   shell are written as typed.
//! - So are `$PATH:/opt/bin` for the shell, `${NAME}` for PHP and `\\` for NetworkManager, but with
//!   a warning.
//! - `$(command)`, backticks, an array and `$name` for the shell, and `\n` for systemd, become
//!   plain text, with a warning. A line that already has such a value without quotes stays.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;

use super::dialect::{Dialect, Program, is_one_of};
use super::read::{Item, Kind, Parts, closing, exported, is_name, separator};
use super::wanted::Key;
use crate::text::escaping::Escaping;

mod git;
mod mysql;
mod php;
mod postgres;
mod shell;
mod systemd;
pub(super) mod toml;

pub(super) use systemd::has_several_variables;

/// The quoting rules for a key's value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Syntax {
    Shell,
    Php,
    Postgres,
    MySql,
    Toml,
    /// `Environment` of systemd.
    Environment,
    /// A key file of GLib.
    Keyfile,
    /// Quotes are a part of the value.
    Literal,
    /// Git configuration, where only double quotes are special.
    Git,
    /// `NAME=value`, read either by a shell or by a program that treats quotes literally.
    Variable,
    /// The program is not known.
    Unknown,
}

/// How a program reads a value if no quotes are added. A value with several parts takes the highest
/// variant among them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Bare {
    /// The value is read literally. Quotes would do no harm.
    Plain,
    /// The value is read as intended: it is already quoted, or is an expression.
    Typed,
    /// The value has variables or escapes that are expanded, probably as intended.
    Expanded,
    /// The value is not read literally, which may or may not be intended.
    Unclear,
    /// The value is read wrongly, or not at all.
    Misread,
}

/// A value formatted for the file.
pub(super) struct Spelled<'v> {
    pub(super) text: Cow<'v, str>,
    /// Whether an existing line with the unquoted value is also accepted.
    pub(super) accepts_bare: bool,
    /// The end of a warning that starts with "the value of KEY".
    pub(super) doubt: Option<&'static str>,
}

/// What the text of a file shows about its syntax.
pub(super) struct Evidence {
    /// The file starts with `#!`, or exports a variable.
    pub(super) is_script: bool,
    /// The file has no sections, and no blanks before an `=`.
    pub(super) is_variables: bool,
    /// At least one value in the file is quoted.
    pub(super) has_quotes: bool,
}

impl Evidence {
    pub(super) fn of(items: &[Item<'_>]) -> Self {
        let first = items.first().map_or(&b""[..], |it| it.line);
        let mut found = Self {
            is_script: first.starts_with(b"#!") && first.ends_with(b"sh"),
            is_variables: items.iter().all(|it| it.kind != Kind::Header),
            has_quotes: false,
        };
        for Item { line, .. } in items.iter().filter(|it| it.kind == Kind::Entry) {
            let parts = Parts::of(line, separator(line), true);
            found.is_script |= exported(&line[parts.key.clone()]).is_some();
            found.is_variables &= parts.separator.is_none_or(|at| at == parts.key.end);
            found.has_quotes |= quote_of(&line[parts.value]).is_some();
        }
        found
    }
}

impl Syntax {
    pub(super) fn of(dialect: Dialect, section: &str, key: &str, file: &Evidence) -> Self {
        let name = key.as_bytes();
        let is_variable = section.is_empty() && is_name(exported(name).unwrap_or(name));
        let is_environment = is_one_of(key, "Environment DefaultEnvironment");
        match dialect.program {
            _ if dialect.is_toml => Self::Toml,
            Program::Systemd if is_environment => Self::Environment,
            Program::Other if is_environment && section == "Service" => Self::Environment,
            Program::Shell if is_variable => Self::Shell,
            Program::Other if is_variable && file.is_script => Self::Shell,
            Program::Other if is_variable && file.is_variables => Self::Variable,
            Program::Php | Program::PhpFpm => Self::Php,
            Program::Postgres if section.is_empty() => Self::Postgres,
            Program::NetworkManager if !section.is_empty() => Self::Keyfile,
            Program::Git => Self::Git,
            Program::MySql => Self::MySql,
            Program::Systemd
            | Program::NetworkManager
            | Program::RaspberryPi
            | Program::Samba
            | Program::Sshd
            | Program::Literal => Self::Literal,
            Program::Shell | Program::Postgres | Program::Other => Self::Unknown,
        }
    }

    /// Whether a comment mark in a value is safe: the program reads it literally, or the value gets
    /// quotes.
    pub(super) fn handles_comments(self) -> bool {
        matches!(self, Self::Shell | Self::Php | Self::Postgres | Self::MySql)
    }
}

/// Formats a value for the file, quoting it if needed. `example` shows the existing style: it is
/// the old value, or else the commented-out default.
pub(super) fn spell<'v>(
    key: &Key<'_>,
    value: &'v str,
    example: &[u8],
    file: &Evidence,
) -> Spelled<'v> {
    let (syntax, quote) = (key.syntax, quote_of(example));
    let bare = match syntax {
        Syntax::Shell => shell::read(value, example),
        Syntax::Variable if quote.is_some() => shell::read(value, example),
        Syntax::Php => php::read(&key.name, value),
        Syntax::Postgres => postgres::read(value),
        Syntax::Environment => systemd::read(value, key.secrets),
        Syntax::Keyfile => read_keyfile(value),
        Syntax::Literal => Bare::Typed,
        Syntax::Toml => return toml::spell(value, key.is_text, example),
        Syntax::Git => return git::spell(value, quote),
        Syntax::Variable => {
            let is_likely = file.has_quotes || !key.name.contains(char::is_lowercase);
            let is_risky = shell::read(value, example) > Bare::Expanded;
            let mut spelled = imitate(value, None, is_likely && is_risky);
            // Compose accepts an escaped quote.
            let has_inner = value.matches('\'').count() > 2 && !value.contains("\\'");
            if is_risky && value.starts_with('\'') && has_inner {
                spelled.doubt = Some(INNER_QUOTE);
            }
            return spelled;
        }
        Syntax::MySql if mysql::is_cut(value) => Bare::Misread,
        Syntax::MySql | Syntax::Unknown => {
            return imitate(value, quote, file.has_quotes && value.contains(' '));
        }
    };
    let is_quoted = bare >= Bare::Unclear || (bare == Bare::Plain && quote.is_some());
    let doubt = match bare {
        Bare::Expanded if syntax == Syntax::Keyfile => Some(ESCAPES),
        Bare::Expanded => Some(EXPANDED),
        Bare::Unclear => Some(AS_TEXT),
        Bare::Misread if syntax == Syntax::Shell && shell::names_variable(value) => Some(AS_TEXT),
        Bare::Misread if syntax == Syntax::Php && value.contains("${") => Some(AS_TEXT),
        Bare::Misread if syntax == Syntax::MySql && value.contains(" # ") => Some(AS_TEXT),
        Bare::Plain | Bare::Typed | Bare::Misread => None,
    };
    let escaped: Cow<'v, str> = if syntax == Syntax::Environment {
        systemd::with_literal_percents(value, key.secrets).into()
    } else {
        value.into()
    };
    Spelled {
        accepts_bare: (bare != Bare::Misread || syntax == Syntax::Variable) && escaped == value,
        text: if is_quoted {
            quoted(syntax, &escaped, quote).into()
        } else {
            escaped
        },
        doubt,
    }
}

/// Quotes or escapes `value` for `syntax`, using the character `quote` if possible.
fn quoted(syntax: Syntax, value: &str, quote: Option<char>) -> String {
    let escaped = match syntax {
        Syntax::Keyfile => return Escaping::KEYFILE.apply(value),
        Syntax::Postgres => return format!("'{}'", Escaping::POSTGRES.apply(value)),
        // A `'` that is the style of the old value can stay, if nothing needs an escape.
        Syntax::MySql if quote == Some('\'') && !value.contains(['\'', '\\']) => value.into(),
        Syntax::Environment | Syntax::MySql => {
            return format!("\"{}\"", Escaping::SYSTEMD.apply(value));
        }
        Syntax::Toml => return toml::quoted(value),
        Syntax::Php => Escaping::PHP.apply(value),
        Syntax::Shell | Syntax::Variable | Syntax::Literal | Syntax::Git | Syntax::Unknown => {
            Escaping::SHELL.apply(value)
        }
    };
    // Prefer single quotes to escapes: simpler parsers of these files understand only quotes.
    let prefers_single = quote.map_or(escaped != value, |it| it == '\'');
    if prefers_single && !value.contains('\'') && !value.is_empty() {
        format!("'{value}'")
    } else if value.is_empty() && quote == Some('\'') && syntax != Syntax::Php {
        "''".into()
    } else {
        format!("\"{escaped}\"")
    }
}

/// Formats a value by copying the existing quote style, for a program whose escapes are unknown.
/// Numbers and booleans are not quoted.
fn imitate(value: &str, quote: Option<char>, may_need_quotes: bool) -> Spelled<'_> {
    let is_typed = value.starts_with(['"', '\''])
        || (value.starts_with('[') && value.ends_with(']'))
        || is_one_of(value, "true false True False")
        || (!value.is_empty()
            && value
                .trim_start_matches('-')
                .bytes()
                .all(|it| it.is_ascii_digit()));
    let (text, is_doubtful) = match quote {
        _ if is_typed => (value.into(), false),
        Some(quote) if value.contains(quote) => (value.into(), true),
        Some(quote) => (
            format!("{quote}{value}{quote}").into(),
            value.contains('\\'),
        ),
        None => (value.into(), may_need_quotes),
    };
    let advice = if quote.is_none() && value.contains('$') {
        DOLLAR
    } else {
        UNKNOWN
    };
    Spelled {
        text,
        accepts_bare: true,
        doubt: is_doubtful.then_some(advice),
    }
}

/// Classifies the escapes in a GLib key file value. GLib discards a value with an unknown escape.
fn read_keyfile(value: &str) -> Bare {
    let (mut bare, mut rest) = (Bare::Typed, value);
    while let Some((before, after)) = rest.split_once('\\') {
        bare = bare.max(match after.bytes().next() {
            Some(b'\\' | b';') => Bare::Expanded,
            Some(b's') if (rest == value && before.is_empty()) || after == "s" => Bare::Expanded,
            Some(b's' | b'n' | b'r' | b't') => Bare::Unclear,
            _ => return Bare::Misread,
        });
        rest = &after[1..];
    }
    bare
}

/// The quote character that encloses the whole value, or that opens a multi-line value.
fn quote_of(value: &[u8]) -> Option<char> {
    let (quote @ (b'"' | b'\''), rest) = value.split_first()? else {
        return None;
    };
    let is_whole = closing(rest, *quote).is_none_or(|at| at + 1 == rest.len());
    (is_whole || value == b"\"\"\"").then_some(char::from(*quote))
}

/// Whether `text` is a trailing comment: whitespace followed by `mark`.
fn is_remark(text: &str, mark: &str) -> bool {
    text.starts_with([' ', '\t']) && text.trim_start().starts_with(mark)
}

const EXPANDED: &str = "has a variable, which is expanded when the file is read: type double \
                        quotes around the value to expand it, or single quotes to keep it \
                        literal";
const ESCAPES: &str = "has backslashes that are read as escapes: write two for each literal \
                       backslash";
const AS_TEXT: &str = "is written as plain text, with quotes or escapes: to use a command, \
     variable, escape or comment in it, quote the value yourself as it should appear in the file";
const DOLLAR: &str = "may need quotes, since a shell or Compose expands its $: to keep the $, \
     include single quotes in the value, as in \"'a$b'\"";
const INNER_QUOTE: &str = "has a ' that ends its single quotes early: use double quotes, with the \
     escapes of the file's program";
const UNKNOWN: &str = "may need quotes or escapes, but ccm does not know this file's syntax: \
     include any that are needed in the value, as in '\"a b\"'";
