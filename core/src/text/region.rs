//! A marked region in a file that other programs write too (`into: block` of the file resource).
//!
//! The region is between the lines `# BEGIN ccm ID` and `# END ccm ID`. Bytes outside of it are
//! never changed, and `remove` restores exactly the bytes that [`put`] found. If a file has no
//! final newline, `put` adds one before the region and writes a blank after the end mark, by which
//! `remove` recognises the case. If all lines of a file end in CRLF, so do those of the region.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::pattern::Pattern;
use crate::error::{Error, Result};

/// A region's name, the comment syntax of its marker lines, and its position.
#[derive(Debug, Clone, Copy)]
pub struct Region<'a> {
    /// The name in the marker lines. It must be a single, non-empty line.
    pub id: &'a str,
    /// The start of a comment in this file: `#`, `;`, `//`.
    pub comment: &'a str,
    /// The position of a new region. An existing one is not moved.
    pub position: Position,
}

/// The position of a new region.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Position {
    /// Before everything but a byte-order mark and a first line such as `#!/bin/sh`.
    Start,
    /// At the end of the file.
    #[default]
    End,
}

/// Where to insert a new region. If no line matches, [`Region::position`] applies.
#[derive(Clone, Copy)]
pub(crate) enum Anchor<'a> {
    /// Before the first line that matches.
    Before(&'a Pattern),
    /// After the last line that matches.
    After(&'a Pattern),
    /// At an offset, where a line starts.
    At(usize),
}

/// A file after its region was removed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Rest {
    /// The file has no such region.
    Unchanged,
    /// The bytes around the region.
    Bytes(Vec<u8>),
    /// The file held only the region and can be removed.
    Nothing,
}

/// Sets the content of the region and returns the whole file. `existing` is `None` if the file does
/// not exist.
///
/// # Errors
/// If marks in the file do not match, if it has two regions with this id, or if the content holds a
/// mark of the region. The file must then stay as it is.
pub fn put(existing: Option<&[u8]>, region: &Region<'_>, content: &[u8]) -> Result<Vec<u8>> {
    put_at(existing, region, None, content)
}

/// Like [`put`], but inserts a new region at `anchor`.
pub(crate) fn put_at(
    existing: Option<&[u8]>,
    region: &Region<'_>,
    anchor: Option<Anchor<'_>>,
    content: &[u8],
) -> Result<Vec<u8>> {
    let marks = Marks::around(region, content)?;
    let existing = existing.unwrap_or_default();
    let newline = newline(existing);
    let found = marks.find(existing)?;
    let kept = existing.len() - found.as_ref().map_or(0, |found| found.inside.len());
    let mut file = Vec::with_capacity(kept + content.len() + 2 * marks.end.len() + 8);
    let start = place(existing, region, anchor.filter(|_| found.is_none()));
    match (found, start) {
        // Move a region that is above the `#!` line to below it, because the script would not run
        // otherwise.
        (Some(found), Some(_)) if found.is_above_interpreter(existing) => {
            return put(Some(&existing[found.whole.end + 1..]), region, content);
        }
        (Some(found), _) => {
            file.extend_from_slice(&existing[..found.inside.start]);
            push_lines(&mut file, content, newline);
            file.extend_from_slice(&existing[found.inside.end..]);
        }
        (None, Some(start)) => {
            file.extend_from_slice(&existing[..start]);
            marks.write(&mut file, content, newline);
            file.extend_from_slice(newline);
            file.extend_from_slice(&existing[start..]);
        }
        (None, None) => {
            file.extend_from_slice(existing);
            let whole_lines = existing.last().is_none_or(|&last| last == b'\n');
            if !whole_lines {
                file.extend_from_slice(newline);
            }
            marks.write(&mut file, content, newline);
            if !whole_lines {
                file.push(b' ');
            }
            file.extend_from_slice(newline);
        }
    }
    Ok(file)
}

/// Whether [`put`] would leave the file as it is.
///
/// # Errors
/// As [`put`].
pub(crate) fn holds(existing: &[u8], region: &Region<'_>, content: &[u8]) -> Result<bool> {
    let Some(found) = Marks::around(region, content)?.find(existing)? else {
        return Ok(false);
    };
    let is_moved = found.is_above_interpreter(existing) && place(existing, region, None).is_some();
    let (inside, newline) = (&existing[found.inside], newline(existing));
    let rest = texts(content, newline).try_fold(inside, |rest, text| {
        rest.strip_prefix(text)?.strip_prefix(newline)
    });
    Ok(!is_moved && rest.is_some_and(<[u8]>::is_empty))
}

/// The offset for a new region; `None` if it is appended.
fn place(file: &[u8], region: &Region<'_>, anchor: Option<Anchor<'_>>) -> Option<usize> {
    match anchor.and_then(|anchor| anchor.offset(file)) {
        Some(at) => Some(at.max(start(file)?)).filter(|at| *at < file.len()),
        None => start(file).filter(|_| region.position == Position::Start),
    }
}

/// Removes the region.
///
/// # Errors
/// If the region's marker lines are incomplete, out of order or duplicated.
pub(crate) fn remove(existing: &[u8], region: &Region<'_>) -> Result<Rest> {
    let Some(found) = Marks::of(region)?.find(existing)? else {
        return Ok(Rest::Unchanged);
    };
    let (mut before, mut after) = (&existing[..found.whole.start], &existing[found.whole.end..]);
    let has_blank = matches!(existing[found.whole], [.., b' '] | [.., b' ', b'\r']);
    if after.is_empty() || (after == b"\n" && has_blank) {
        before = before.strip_suffix(newline(existing)).unwrap_or(before);
    }
    after = after.strip_prefix(b"\n").unwrap_or(after);
    if before.is_empty() && after.is_empty() {
        return Ok(Rest::Nothing);
    }
    Ok(Rest::Bytes([before, after].concat()))
}

/// The content of the region with its final newline; `None` if the file has no such region.
///
/// # Errors
/// As [`remove`].
pub(crate) fn content<'f>(existing: &'f [u8], region: &Region<'_>) -> Result<Option<&'f [u8]>> {
    Ok(Marks::of(region)?
        .find(existing)?
        .map(|found| &existing[found.inside]))
}

/// The number of the line that begins the region, from 0.
pub(crate) fn first_line(existing: &[u8], region: &Region<'_>) -> Option<usize> {
    let found = Marks::of(region).ok()?.find(existing).ok()??;
    Some(lines(&existing[..found.whole.start]).count())
}

impl Anchor<'_> {
    /// The offset at which to insert a new region. It is never inside another region, whose
    /// resource would remove the inserted text.
    pub(crate) fn offset(self, file: &[u8]) -> Option<usize> {
        let (pattern, is_before) = match self {
            Self::Before(pattern) => (pattern, true),
            Self::After(pattern) => (pattern, false),
            Self::At(offset) => return Some(offset),
        };
        let (mut open, mut is_found, mut offset) = (None, false, None);
        for line in lines(file) {
            let text = super::lines::text(&file[line.clone()]);
            let start = open.unwrap_or(line.start);
            if let Some(is_begin) = has_mark(&file[line.clone()]) {
                open = is_begin.then_some(start);
            }
            is_found |= pattern.is_match(&text);
            if is_found && is_before {
                return Some(start);
            } else if is_found {
                offset = Some(line.end);
            }
            is_found &= open.is_some();
        }
        offset
    }
}

struct Marks {
    begin: String,
    end: String,
}

struct Found {
    /// From the first byte of the begin mark to the last byte of the end mark, without its line
    /// end.
    whole: Range<usize>,
    /// The lines between the marks.
    inside: Range<usize>,
}

impl Found {
    fn is_above_interpreter(&self, file: &[u8]) -> bool {
        self.whole.start == 0 && file[self.whole.end..].starts_with(b"\n#!")
    }
}

impl Marks {
    /// The marks of a region that is to get this content.
    fn around(region: &Region<'_>, content: &[u8]) -> Result<Self> {
        let marks = Self::of(region)?;
        if lines(content).any(|line| marks.is_mark(&content[line])) {
            return Err(Error::invalid(format!(
                "the content contains a marker line of its own region: {}",
                marks.begin
            )));
        }
        Ok(marks)
    }

    fn of(region: &Region<'_>) -> Result<Self> {
        let one_line = |text: &str| !text.contains(['\n', '\r']);
        let id = region.id.trim_matches(BLANKS);
        if id.is_empty() || !one_line(id) {
            return Err(Error::invalid(
                "the id of a block must be one line that is not empty",
            ));
        }
        let comment = region.comment.trim_matches(BLANKS);
        if comment.is_empty() || !one_line(comment) {
            return Err(Error::invalid(
                "the comment mark of a block must be one line that is not empty, such as \"#\" or \";\"",
            ));
        }
        Ok(Self {
            begin: format!("{comment} BEGIN ccm {id}"),
            end: format!("{comment} END ccm {id}"),
        })
    }

    fn is_mark(&self, line: &[u8]) -> bool {
        let line = trimmed(line);
        line == self.begin.as_bytes() || line == self.end.as_bytes()
    }

    fn find(&self, file: &[u8]) -> Result<Option<Found>> {
        let refuse = |why: &str| {
            Error::invalid(format!("{why} ({}); the file is left as it is", self.begin))
        };
        let mut begin: Option<Range<usize>> = None;
        let mut found = None;
        for line in lines(file) {
            let text = trimmed(&file[line.clone()]);
            if text == self.begin.as_bytes() {
                if begin.is_some() {
                    return Err(refuse(
                        "the file has two regions with the same id, or a begin mark without its end mark",
                    ));
                }
                begin = Some(line);
            } else if text == self.end.as_bytes() {
                match (&begin, &found) {
                    (Some(begin), None) => {
                        let last = line.end - usize::from(file[line.clone()].ends_with(b"\n"));
                        found = Some(Found {
                            whole: begin.start..last,
                            inside: begin.end..line.start,
                        });
                    }
                    (_, Some(_)) => {
                        return Err(refuse("the file has two end marks of the same region"));
                    }
                    (None, None) => {
                        return Err(refuse("the file has an end mark before its begin mark"));
                    }
                }
            }
        }
        if begin.is_some() && found.is_none() {
            return Err(refuse("the file has a begin mark without its end mark"));
        }
        Ok(found)
    }

    /// Writes both marks and the content, without a newline after the end mark.
    fn write(&self, file: &mut Vec<u8>, content: &[u8], newline: &[u8]) {
        file.extend_from_slice(self.begin.as_bytes());
        file.extend_from_slice(newline);
        push_lines(file, content, newline);
        file.extend_from_slice(self.end.as_bytes());
    }
}

const BOM: &[u8] = b"\xef\xbb\xbf";

/// Prefixes of lines that must remain first in a file.
const FIRST_LINES: [&[u8]; 3] = [b"#!", b"<?", b"#cloud-config"];

const BLANKS: [char; 2] = [' ', '\t'];

/// Returns `Some(true)` if `comment` is the begin marker of any region, `Some(false)` if it is an
/// end marker, and otherwise `None`.
pub(crate) fn begins(comment: &[u8]) -> Option<bool> {
    let mut words = comment.split(u8::is_ascii_whitespace).skip(1);
    match (words.next()?, words.next()?) {
        (b"BEGIN", b"ccm") => Some(true),
        (b"END", b"ccm") => Some(false),
        _ => None,
    }
}

/// As [`begins`], for a line with any kind of comment.
fn has_mark(line: &[u8]) -> Option<bool> {
    let has = |mark: &[u8]| {
        line.windows(mark.len())
            .any(|it| it[0] == b' ' && it == mark)
    };
    if has(b" BEGIN ccm ") {
        return Some(true);
    }
    has(b" END ccm ").then_some(false)
}

/// Trims the whitespace around a line, for comparison with a marker line.
fn trimmed(line: &[u8]) -> &[u8] {
    let blank = |byte: &u8| matches!(byte, b' ' | b'\t' | b'\r' | b'\n');
    let Some(first) = line.iter().position(|byte| !blank(byte)) else {
        return &[];
    };
    let last = line.iter().rposition(|byte| !blank(byte)).unwrap_or(first);
    &line[first..=last]
}

/// The byte ranges of the lines in `file`, including their newlines. A byte-order mark is skipped.
fn lines(file: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let mut start = if file.starts_with(BOM) { BOM.len() } else { 0 };
    core::iter::from_fn(move || {
        let rest = file.get(start..).filter(|rest| !rest.is_empty())?;
        let length = rest
            .iter()
            .position(|&byte| byte == b'\n')
            .map_or(rest.len(), |at| at + 1);
        let line = start..start + length;
        start += length;
        Some(line)
    })
}

/// The offset for a new region at the start; `None` if the region can only be appended.
fn start(file: &[u8]) -> Option<usize> {
    let first = lines(file).next()?;
    let line = &file[first.clone()];
    if FIRST_LINES.iter().any(|start| line.starts_with(start)) {
        return line.ends_with(b"\n").then_some(first.end);
    }
    Some(first.start)
}

/// The file's line ending: CRLF if all its line endings are CRLF, and otherwise LF.
fn newline(file: &[u8]) -> &'static [u8] {
    let is_bare = |line: &[u8]| line.ends_with(b"\n") && !line.ends_with(b"\r\n");
    let is_crlf = file.contains(&b'\n') && !lines(file).any(|line| is_bare(&file[line]));
    if is_crlf { b"\r\n" } else { b"\n" }
}

/// The lines of a content without their ends.
fn texts<'a>(content: &'a [u8], newline: &'a [u8]) -> impl Iterator<Item = &'a [u8]> {
    super::lines::split(content).map(move |line| {
        let text = line.strip_suffix(newline).or(line.strip_suffix(b"\n"));
        text.unwrap_or(line)
    })
}

fn push_lines(file: &mut Vec<u8>, content: &[u8], newline: &[u8]) {
    for text in texts(content, newline) {
        file.extend_from_slice(text);
        file.extend_from_slice(newline);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    use crate::dice::Dice;

    const NET: Region<'_> = Region {
        id: "network/node-names",
        comment: "#",
        position: Position::End,
    };

    #[test]
    fn a_new_region_comes_last_and_the_rest_is_unchanged() {
        let file = put(Some(b"127.0.0.1 localhost\n"), &NET, b"10.0.0.1 gw\n").unwrap();
        assert_eq!(
            core::str::from_utf8(&file).unwrap(),
            "127.0.0.1 localhost\n# BEGIN ccm network/node-names\n10.0.0.1 gw\n# END ccm network/node-names\n"
        );
    }

    #[test]
    fn a_file_without_a_final_newline_can_be_appended_to_and_is_restored() {
        let file = put(Some(b"abc"), &NET, b"x").unwrap();
        assert_eq!(
            file,
            b"abc\n# BEGIN ccm network/node-names\nx\n# END ccm network/node-names \n"
        );
        let rest = |file: &[u8]| remove(file, &NET).unwrap();
        assert_eq!(rest(&file), Rest::Bytes(b"abc".to_vec()));
        assert_eq!(rest(file.trim_ascii_end()), Rest::Bytes(b"abc".to_vec()));
        let longer = [&file[..], b"d\n"].concat();
        assert_eq!(rest(&longer), Rest::Bytes(b"abc\nd\n".to_vec()));
    }

    #[test]
    fn a_file_that_is_only_the_region_can_be_deleted() {
        let file = put(None, &NET, b"x\n").unwrap();
        assert_eq!(remove(&file, &NET).unwrap(), Rest::Nothing);
        assert_eq!(remove(b"other\n", &NET).unwrap(), Rest::Unchanged);
    }

    #[test]
    fn marks_with_blanks_and_carriage_returns_are_found_and_unchanged() {
        let file =
            b"a\r\n  # BEGIN ccm network/node-names \r\nold\r\n\t# END ccm network/node-names";
        let file = put(Some(file), &NET, b"new\n").unwrap();
        assert_eq!(
            file,
            b"a\r\n  # BEGIN ccm network/node-names \r\nnew\r\n\t# END ccm network/node-names"
        );
        assert_eq!(content(&file, &NET).unwrap(), Some(&b"new\r\n"[..]));
    }

    #[test]
    fn broken_marks_are_refused() {
        for file in [
            "# BEGIN ccm x\n",
            "# END ccm x\n# BEGIN ccm x\n",
            "# BEGIN ccm x\n# BEGIN ccm x\n# END ccm x\n",
        ] {
            let region = Region { id: "x", ..NET };
            assert!(put(Some(file.as_bytes()), &region, b"").is_err(), "{file}");
            assert!(remove(file.as_bytes(), &region).is_err(), "{file}");
        }
        let twice = "# BEGIN ccm x\n# END ccm x\n".repeat(2);
        let error = put(Some(twice.as_bytes()), &Region { id: "x", ..NET }, b"").unwrap_err();
        assert!(error.to_string().contains("two regions"), "{error}");
        assert!(put(None, &Region { id: "x", ..NET }, b"a\n # END ccm x\n").is_err());
    }

    /// Files put together from pieces that could confuse: line ends, marks of others, no final
    /// newline.
    #[test]
    fn bytes_outside_stay_a_second_put_changes_nothing_and_remove_restores_the_file() {
        const PIECES: [&[u8]; 12] = [
            b"\n",
            b"\r\n",
            b"word",
            b" ",
            b"# BEGIN ccm other\n",
            b"# END ccm other\n",
            b"# BEGIN ccm network\n",
            b"; BEGIN ccm network/node-names\n",
            b"\xff\xfe",
            b"# BEGIN ANSIBLE MANAGED BLOCK\n",
            b"line\n",
            b"\r",
        ];
        let mut dice = Dice(7);
        for _ in 0..20_000 {
            let mut file = Vec::new();
            for _ in 0..dice.roll(8) {
                file.extend_from_slice(PIECES[dice.roll(12)]);
            }
            let mut content = Vec::new();
            for _ in 0..dice.roll(5) {
                content.extend_from_slice(PIECES[dice.roll(12)]);
            }
            let position = if dice.roll(2) == 0 {
                Position::Start
            } else {
                Position::End
            };
            let region = Region { position, ..NET };
            let once = put(Some(&file), &region, &content).unwrap();
            let outside: Vec<u8> = match position {
                Position::Start => once[once.len() - file.len()..].to_vec(),
                Position::End => once[..file.len()].to_vec(),
            };
            assert_eq!(outside, file);
            assert_eq!(put(Some(&once), &region, &content).unwrap(), once);
            let other = put(Some(&once), &region, b"something else").unwrap();
            assert_eq!(put(Some(&other), &region, &content).unwrap(), once);
            for version in [&once, &other] {
                match remove(version, &region).unwrap() {
                    Rest::Bytes(rest) => assert_eq!(rest, file),
                    Rest::Nothing => assert!(file.is_empty()),
                    Rest::Unchanged => panic!("the region is there"),
                }
            }
        }
    }
}
