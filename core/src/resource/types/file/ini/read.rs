//! Splits an INI file into headers, entries and other lines.
//!
//! INI has no standard. The rules here fit the files of systemd, git, PHP, Samba, MySQL, Python's
//! configparser and the Raspberry Pi; docs/files.md states them.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use crate::error::Result;
use crate::resource::types::file::values::unreadable;
use crate::text::{lines, path};

/// What cannot be seen in the text of a file, and is known from its name.
#[derive(Clone, Copy)]
pub(super) struct Dialect {
    /// Whether a comment can follow a value.
    pub(super) has_inline_comments: bool,
    ignores_case: bool,
    pub(super) program: Program,
}

/// The programs that have rules of their own for keys and values.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Program {
    Git,
    MySql,
    Php,
    RaspberryPi,
    Other,
}

/// A line of the file, with the lines that continue it.
pub(super) struct Item<'a> {
    /// The lines with their ends.
    pub(super) whole: &'a [u8],
    /// The first line without its end.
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

impl Dialect {
    pub(super) fn of(file: &str) -> Self {
        const WITHOUT_COMMENTS: &str = "service socket timer mount automount path target slice \
                                        network netdev link container nmconnection desktop";
        let name = path::name(file);
        let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
        let is_samba = name == "smb.conf";
        let is_git = name.ends_with("gitconfig") || file.ends_with("git/config");
        Self {
            program: match ending {
                _ if is_git => Program::Git,
                "cnf" if !name.contains("ssl") => Program::MySql,
                "ini" if file.contains("php") => Program::Php,
                _ if name == "config.txt" => Program::RaspberryPi,
                _ => Program::Other,
            },
            has_inline_comments: !(is_samba
                || file.contains("/systemd/")
                || file.contains("/NetworkManager/")
                || WITHOUT_COMMENTS.split(' ').any(|known| known == ending)),
            ignores_case: is_samba || is_git,
        }
    }

    /// The spelling in which the names of keys and sections are compared. Git's subsections, which
    /// are in quotes, keep their case.
    pub(super) fn name(self, name: &[u8]) -> String {
        let mut name = String::from_utf8_lossy(name).into_owned();
        if self.ignores_case {
            let end = name.find('"').unwrap_or(name.len());
            name[..end].make_ascii_lowercase();
        }
        name
    }

    /// As [`Dialect::name`], for a key.
    pub(super) fn key(self, key: &[u8]) -> String {
        match self.program {
            Program::MySql => self.name(key).replace('-', "_"),
            Program::Git | Program::Php | Program::RaspberryPi | Program::Other => self.name(key),
        }
    }

    /// Whether a part of a value is read as a comment. Some programs need no blank before the mark.
    pub(super) fn has_comment(self, value: &str) -> bool {
        let marks: &[char] = match self.program {
            Program::Git => &['#', ';'],
            Program::MySql => &['#'],
            Program::Php => &[';'],
            Program::RaspberryPi | Program::Other => {
                return self.has_inline_comments && comment(value.as_bytes(), 0) < value.len();
            }
        };
        let is_quote = |it: char| it == '"' || it == '\'' && self.program != Program::Git;
        let mut unquoted = value.split(is_quote).step_by(2);
        unquoted.any(|part| part.contains(marks))
    }
}

/// Splits a file.
///
/// # Errors
/// A line cannot be a part of an INI file.
pub(super) fn items<'a>(path: &str, file: &'a [u8]) -> Result<Vec<Item<'a>>> {
    let mut items: Vec<Item<'a>> = Vec::new();
    // The entry that may be continued: its index, its offset, and its latest line.
    let mut open: Option<(usize, usize, &[u8])> = None;
    let mut end = 0;
    for whole in lines::split(file) {
        let (start, line) = (end, lines::content(whole));
        end += whole.len();
        let refuse = |problem| Err(unreadable(path, file, start, problem));
        if line.trim_ascii().contains(&b'\r') {
            return refuse("it has a CR that no LF follows");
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

/// Whether a backslash at the end of a line joins the next one to it. That of `dir=C:\tmp\` does
/// not if a key or a section follows.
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
    parts.separator.is_some()
        && (!looks_separate(line)
            || is_next && its.is_empty() && (value.is_empty() || is_aligned || is_list))
}

/// Whether a line looks like a header or like `key = value`.
fn looks_separate(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let is_of_key = |byte: &&u8| byte.is_ascii_alphanumeric() || b" \t_-.:*".contains(byte);
    let (key, rest) = line.split_at(line.iter().take_while(is_of_key).count());
    header(line).is_some()
        || key.first().is_some_and(u8::is_ascii_alphanumeric)
            && !key.windows(2).any(|pair| pair == b" -")
            && rest.starts_with(b"=")
            && !rest.starts_with(b"==")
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

/// The offset of a comment after the text at `from`, or the length of the line. It follows a blank,
/// and is not in quotes. A text such as `#fff` at `from` is not a comment.
pub(super) fn comment(line: &[u8], from: usize) -> usize {
    let (mut quote, mut is_escaped) = (None, false);
    for (at, byte) in line.iter().enumerate().skip(from) {
        let follows_blank = at > 0 && line[at - 1] <= b' ';
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            _ if quote.is_some() => quote = quote.filter(|open| *open != byte),
            b'"' => quote = Some(byte),
            b'\'' if at == from || follows_blank => quote = Some(byte),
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
        // The place of an empty value is after the first blank.
        let place = from.min(at + 2);
        Self {
            key,
            separator,
            value: if end > from { from..end } else { place..place },
        }
    }
}

/// A comment without its mark.
pub(super) fn uncommented(line: &[u8]) -> &[u8] {
    line.trim_ascii_start().get(1..).unwrap_or_default()
}
