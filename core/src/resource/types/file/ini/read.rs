//! Splits an INI file into headers, entries and other lines.
//!
//! INI has no standard. The rules here fit the files of systemd, git, PHP, Samba, MySQL, Python's
//! configparser and the Raspberry Pi:
//!
//! - A key ends at `=` or `:`. `export LANG=C` has the key `LANG`.
//! - A line that starts with `#`, `;` or `!` is a comment. Any other line without a separator is a
//!   key without a value.
//! - After a value, a blank and `#` or `;` start a comment, except in quotes and in the files of
//!   systemd, NetworkManager and Samba and `.desktop` files. Python's configparser by default takes
//!   such a comment for a part of the value.
//! - A backslash at the end of a line continues the value, and so does a line that is indented
//!   further. A line that looks like `key = value` needs more: a blank before the backslash, an
//!   indentation that reaches the value above it, or a value above it that is empty, ends with one
//!   of `( { | &`, or has that form too.
//! - A value that starts with a quote or a bracket goes on until that is closed. Except for the
//!   shell and the quotes of PHP, a line in between that looks like a key or a header must be
//!   indented further. Otherwise the end is not certain, and a change of these lines is refused.

use alloc::vec::Vec;
use core::ops::Range;

use super::dialect::{Dialect, Program};
use crate::error::Result;
use crate::resource::types::file::values::unreadable;
use crate::text::lines;

/// A line of the file, with the lines that continue it.
pub(super) struct Item<'a> {
    /// All lines of the item, including line endings.
    pub(super) whole: &'a [u8],
    /// The first line, without its line ending.
    pub(super) line: &'a [u8],
    pub(super) kind: Kind,
    pub(super) is_continued: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Blank,
    /// A comment, or a directive such as `!includedir`.
    Comment,
    Header,
    Entry,
}

/// The parts of the first line of an entry.
pub(super) struct Parts {
    pub(super) key: Range<usize>,
    /// The offset of `=`, `:` or `,`; `None` for a key without a value.
    pub(super) separator: Option<usize>,
    /// The value without a comment after it.
    pub(super) value: Range<usize>,
}

impl<'a> Item<'a> {
    /// Rebuilds an item from bytes whose boundaries [`items`] has already determined.
    pub(super) fn of(whole: &'a [u8]) -> Self {
        let first = lines::split(whole).next().unwrap_or_default();
        let line = lines::content(first);
        let kind = match line.trim_ascii().first() {
            None => Kind::Blank,
            Some(b'[') if header(line).is_some() => Kind::Header,
            Some(b'#' | b';' | b'!' | b'[') => Kind::Comment,
            Some(_) => Kind::Entry,
        };
        Self {
            whole,
            line,
            kind,
            is_continued: first.len() < whole.len(),
        }
    }

    /// Whether an entry opens a quote or a bracket that a change in any later line could close.
    pub(super) fn is_unclosed(&self, dialect: Dialect) -> bool {
        let is_open = |(from, opening, end): (usize, &[u8], u8)| {
            first_unescaped(&self.line[from..], &[end, opening[0]]).is_none()
        };
        self.kind == Kind::Entry
            && opening(self.line, dialect).is_some_and(is_open)
            && enclosed_length(self.line, self.whole.trim_ascii_end(), dialect).is_none()
    }
}

/// Splits an INI file into items.
///
/// # Errors
/// A line cannot be a part of an INI file.
pub(super) fn items<'a>(path: &str, file: &'a [u8], dialect: Dialect) -> Result<Vec<Item<'a>>> {
    let mut items: Vec<Item<'a>> = Vec::new();
    // The entry that may be continued: its index, its offset, and its latest line.
    let mut open: Option<(usize, usize, &[u8])> = None;
    // `end` is the offset after the current line. `enclosed` is the end offset of the latest value
    // in quotes or brackets, which may span lines.
    let (mut end, mut enclosed) = (0, 0);
    for whole in lines::split(file) {
        let (start, line) = (end, lines::content(whole));
        end += whole.len();
        let refuse = |problem| Err(unreadable(path, file, start, problem));
        if line.trim_ascii().contains(&b'\r') {
            return refuse("it has a CR that is not followed by LF");
        }
        if let Some((index, from, _)) = open.filter(|_| start < enclosed) {
            (items[index].whole, items[index].is_continued) = (&file[from..end], true);
            open = open.filter(|_| end < enclosed);
            continue;
        }
        let kind = match line.trim_ascii().first() {
            None => Kind::Blank,
            Some(b'#' | b';') => Kind::Comment,
            Some(b'[') => Kind::Header,
            Some(_) => Kind::Entry,
        };
        match (open, kind) {
            (Some((index, from, _)), Kind::Blank) => open = Some((index, from, b"")),
            (Some((index, from, latest)), Kind::Header | Kind::Entry)
                if follows_backslash(latest, line)
                    || is_indented_part(&items[index], line, index + 1 == items.len()) =>
            {
                items.truncate(index + 1);
                (items[index].whole, items[index].is_continued) = (&file[from..end], true);
                open = Some((index, from, line));
                continue;
            }
            (_, Kind::Header | Kind::Entry) => open = None,
            (_, Kind::Blank | Kind::Comment) => {}
        }
        let kind = match (kind, line.trim_ascii()) {
            // Treat a shell test such as `[ -r a ] && . a` as a comment, not a header.
            (Kind::Header, _) if dialect.program == Program::Shell && header(line).is_none() => {
                Kind::Comment
            }
            (Kind::Header, _) if header(line).is_none() => {
                return refuse("expected the name of a section between [ and ], and nothing else");
            }
            (Kind::Entry, [b'=', ..]) => return refuse("expected a key before ="),
            (Kind::Entry, [b'{' | b'<', ..]) => return refuse("this is JSON or XML, not INI"),
            (Kind::Entry, [b'!', ..]) => Kind::Comment,
            _ => kind,
        };
        if kind == Kind::Entry {
            open = Some((items.len(), start, line));
            enclosed = start + enclosed_length(line, &file[start..], dialect).unwrap_or(0);
        }
        items.push(Item {
            whole,
            line,
            kind,
            is_continued: false,
        });
    }
    Ok(items)
}

/// The quote or bracket that starts the value of an entry: the offset after it, its text, and the
/// byte that closes it.
fn opening(line: &[u8], dialect: Dialect) -> Option<(usize, &'static [u8], u8)> {
    use Program::{Other, Php, PhpFpm, Shell};
    if !matches!(dialect.program, Other | Php | PhpFpm | Shell) {
        return None;
    }
    let value = Parts::of(line, separator(line), false).value;
    let (opening, end): (&[u8], u8) = match &line[value.clone()] {
        [b'"', b'"', b'"', ..] => (b"\"\"\"", b'"'),
        [b'"', ..] => (b"\"", b'"'),
        [b'\'', ..] => (b"'", b'\''),
        [b'(', ..] => (b"(", b')'),
        [b'[', ..] => (b"[", b']'),
        _ => return None,
    };
    Some((value.start + opening.len(), opening, end))
}

/// The length of an entry up to the quote or bracket that closes its value, possibly on a later
/// line. `text` starts at the entry. Returns `None` if the end is uncertain or is followed by
/// anything but a comment.
fn enclosed_length(line: &[u8], text: &[u8], dialect: Dialect) -> Option<usize> {
    possible_length(line, text, dialect).and_then(|(length, is_sure)| is_sure.then_some(length))
}

/// For an entry whose value is left open, the length of the text that may belong to it.
pub(super) fn doubtful_length(item: &Item<'_>, text: &[u8], dialect: Dialect) -> Option<usize> {
    let (_, opening, end) = opening(item.line, dialect).filter(|_| item.is_unclosed(dialect))?;
    if end == opening[0] {
        // The next line with an odd number of these quotes may close the value.
        let mut length = item.line.len();
        return lines::split(&text[length..]).find_map(|line| {
            length += line.len();
            let quotes =
                core::iter::successors(Some(line), |it| Some(&it[closing(it, end)? + 1..]));
            (quotes.skip(1).count() % 2 == 1).then_some(length)
        });
    }
    let length = possible_length(item.line, text, dialect).map(|(length, _)| length);
    let length = length.filter(|_| dialect.program == Program::Other);
    // A bracket that is the whole value of another key closes nothing.
    length.filter(|it| !text[..it - 1].trim_ascii_end().ends_with(b":"))
}

/// Like [`enclosed_length`], but also returns uncertain lengths. The flag is true if none of the
/// enclosed lines can be a separate item.
fn possible_length(line: &[u8], text: &[u8], dialect: Dialect) -> Option<(usize, bool)> {
    use Program::{Php, PhpFpm, Shell};
    let (from, opening, end) = opening(line, dialect)?;
    // Also stop at the next opening character, to avoid quadratic rescanning.
    let at = from + first_unescaped(&text[from..], &[end, opening[0]])?;
    let after = lines::split(text.get(at + opening.len()..)?).next();
    let after = after.unwrap_or_default().trim_ascii_end();
    let is_last = matches!(after, [] | [b';'])
        || (!indentation(after).is_empty() && matches!(after.trim_ascii(), [b'#' | b';', ..]));
    // A quote right after `=` opens another key's value instead of closing this one.
    let is_last = is_last && !text[from..at].trim_ascii_end().ends_with(b"=");
    // Only shell values and quoted PHP values are certain to span lines. Elsewhere a bracket may be
    // the whole value, as in `open: (` followed by `close: )`.
    let is_sure = match dialect.program {
        Php | PhpFpm => end == opening[0],
        program => program == Shell,
    };
    let is_own = |it: &[u8]| indentation(it).len() <= indentation(line).len() && may_be_item(it);
    let has_items = !is_sure && lines::split(&text[..=at]).skip(1).any(is_own);
    (text[at] == end && is_last).then_some((at + 1, !has_items))
}

/// Whether a line may be a header or a key with a value. An option or a URL is not a key.
fn may_be_item(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let is_key = |at: usize| !b"#;-\"'".contains(&line[0]) && !line[at..].starts_with(b"://");
    header(line).is_some() || separator(line).is_some_and(is_key)
}

/// The offset of the first `end` that no backslash escapes.
pub(super) fn closing(text: &[u8], end: u8) -> Option<usize> {
    first_unescaped(text, &[end])
}

fn first_unescaped(text: &[u8], wanted: &[u8]) -> Option<usize> {
    let mut is_escaped = false;
    text.iter().position(|byte| {
        let is_found = !is_escaped && wanted.contains(byte);
        is_escaped = !is_escaped && *byte == b'\\';
        is_found
    })
}

/// Whether a trailing backslash on `above` makes `line` a continuation. A path such as
/// `dir=C:\tmp\` is not continued if a key or section follows.
fn follows_backslash(above: &[u8], line: &[u8]) -> bool {
    let count = above.iter().rev().take_while(|it| **it == b'\\').count();
    count % 2 == 1
        && (above.ends_with(b" \\")
            || indentation(line).len() > indentation(above).len()
            || !looks_separate(line))
}

/// Whether a line continues an entry by its indentation, as in Python. In other files the
/// indentation means nothing, so a line that looks like a key needs more evidence.
fn is_indented_part(entry: &Item<'_>, line: &[u8], is_next: bool) -> bool {
    let (own, its) = (indentation(line), indentation(entry.line));
    if own.len() <= its.len() || !own.starts_with(its) {
        return false;
    }
    if entry.is_continued {
        return !entry.line.ends_with(b"\\") || !looks_separate(line);
    }
    let parts = Parts::of(entry.line, separator(entry.line), false);
    let is_aligned = own.len() >= parts.value.start && own.len() > 4;
    let value = &entry.line[parts.value.clone()];
    let is_list = parts.value.start > parts.key.end + 1 && looks_separate(value);
    // If the entry has spaces around `=`, as in `action = a b`, treat a following `num=$(…)` as
    // script code, not a key.
    let is_script = parts.value.start > parts.key.end + 2 && line.windows(3).any(|it| it == b"=$(");
    let is_open = is_script || matches!(value, [] | [.., b'(' | b'{' | b'|' | b'&']);
    parts.separator.is_some()
        && (!looks_separate(line)
            || (is_next && its.is_empty() && (is_open || is_aligned || is_list)))
}

/// Whether a line looks like a header or like `key = value`.
fn looks_separate(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let is_of_key = |byte: &&u8| byte.is_ascii_alphanumeric() || b" \t_-.:*".contains(byte);
    let (key, rest) = line.split_at(line.iter().take_while(is_of_key).count());
    header(line).is_some()
        || (key.first().is_some_and(u8::is_ascii_alphanumeric)
            && !key.windows(2).any(|pair| pair == b" -")
            && rest.starts_with(b"=")
            && !rest.starts_with(b"=="))
}

pub(super) fn indentation(line: &[u8]) -> &[u8] {
    &line[..line.len() - line.trim_ascii_start().len()]
}

/// The name in a line such as `[name] # comment`.
pub(super) fn header(line: &[u8]) -> Option<&[u8]> {
    let rest = line.trim_ascii().strip_prefix(b"[")?;
    let ends = |at: &usize| {
        let after = || rest[at + 1..].trim_ascii_start().first();
        rest[*at] == b']' && matches!(after(), None | Some(b'#' | b';'))
    };
    Some(rest[..(0..rest.len()).find(ends)?].trim_ascii())
}

/// The offsets at which the key of a line may end: the first `=`, and a `:` before it. The colon of
/// `hdmi_mode:1=4` is a part of the key.
pub(super) fn separators(line: &[u8]) -> [Option<usize>; 2] {
    let line = &line[..comment(line, indentation(line).len())];
    let [equals, colon] = b"=:".map(|sign| line.iter().position(|byte| *byte == sign));
    let separates = |at: &usize| equals.is_none_or(|it| *at < it && line[at + 1] <= b' ');
    [equals, colon.filter(separates)]
}

/// The offset at which the key of a line most likely ends.
pub(super) fn separator(line: &[u8]) -> Option<usize> {
    let [equals, colon] = separators(line);
    let is_word = |at: &usize| !line[..*at].trim_ascii().contains(&b' ');
    colon.filter(is_word).or(equals).or(colon)
}

/// The offset of the first comment at or after `from`, or else the length of `line`. A comment must
/// follow whitespace and be outside quotes. A value such as `#fff` at `from` is not a comment.
pub(super) fn comment(line: &[u8], from: usize) -> usize {
    let (mut quote, mut is_escaped) = (None, false);
    for (at, byte) in line.iter().enumerate().skip(from) {
        let follows_blank = at > 0 && line[at - 1] <= b' ';
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            _ if quote.is_some() => quote = quote.filter(|open| *open != byte),
            b'"' => quote = Some(byte),
            b'\'' if at == from || follows_blank || line[at - 1] == b'\'' => quote = Some(byte),
            b'#' if at == from && line.get(at + 1).is_some_and(u8::is_ascii_alphanumeric) => {}
            b'#' | b';' if follows_blank => return at,
            _ => {}
        }
    }
    line.len()
}

impl Parts {
    pub(super) fn of(line: &[u8], separator: Option<usize>, has_comments: bool) -> Self {
        let trimmed = |end: usize| line[..end].trim_ascii_end().len();
        let start = indentation(line).len();
        let key = start..trimmed(separator.unwrap_or_else(|| comment(line, start))).max(start);
        let Some(at) = separator else {
            return Self {
                value: key.end..key.end,
                key,
                separator,
            };
        };
        let from = at + 1 + indentation(&line[at + 1..]).len();
        let end = trimmed(if has_comments {
            comment(line, from)
        } else {
            line.len()
        });
        // Position an empty value after the first space that follows the separator, if there is
        // one.
        let place = from.min(at + 2);
        Self {
            key,
            separator,
            value: if end > from { from..end } else { place..place },
        }
    }
}

/// Returns the variable name if `key` is an export: `LANG` for `export LANG`.
pub(super) fn exported(key: &[u8]) -> Option<&[u8]> {
    let name = key.strip_prefix(b"export")?;
    Some(name.trim_ascii_start()).filter(|it| it.len() < name.len() && is_name(it))
}

/// Whether a word can be the name of a variable.
pub(super) fn is_name(word: &[u8]) -> bool {
    word.first().is_some_and(|it| !it.is_ascii_digit())
        && word
            .iter()
            .all(|it| it.is_ascii_alphanumeric() || *it == b'_')
}

/// Strips the leading comment character from a line.
pub(super) fn uncommented(line: &[u8]) -> &[u8] {
    line.trim_ascii_start().get(1..).unwrap_or_default()
}
