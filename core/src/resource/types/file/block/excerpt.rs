//! Edits a region by looking only at its own lines, or at the line next to which it is inserted.

use alloc::rc::Rc;
use alloc::vec::Vec;

use super::{above_match, anchor_of, content_of, reader, region_of};
use crate::resource::Common;
use crate::resource::types::file::index::{Index, Splice, Tag};
use crate::resource::types::file::settings::line_end;
use crate::resource::types::file::shared::SharedFile;
use crate::resource::types::file::{Ensure, File};
use crate::text::lines;
use crate::text::region::{self, Anchor, Position, Region, Rest};
use crate::text::ssh_config::{self, Blocks, Reader};

/// The name prefix shared by all region indexes. These indexes tag whole lines.
pub(super) const INDEXES: &str = "block ";

/// Computes the same edit as [`super::changed`], as splices. Returns `None` if the edit fails or
/// affects lines outside the region. If `needs_place` is false, a new region is simply appended.
pub(super) fn splices(
    wanted: &File,
    common: &Common,
    file: &SharedFile,
    needs_place: bool,
) -> Option<Vec<Splice>> {
    let (index, text, region) = (index(file)?, file.text(), region_of(wanted, common));
    let [begins, ends] = region::marks(&region)?.map(|mark| index.places(&mark));
    let is_removed = wanted.ensure == Ensure::Absent;
    // Start the excerpt with an empty line, so that the edit uses the file's line ending.
    let is_crlf = index.places(BARE).is_empty() && line_end(text) != "\n";
    let head: &[u8] = if is_crlf { b"\r\n" } else { b"\n" };
    let (range, anchor) = match (begins.first(), ends.first()) {
        (None, None) if is_removed => return Some(Vec::new()),
        (None, None) => {
            if needs_place && let Some(at) = place(wanted, common, file, &index) {
                (at..next_line(text, at), Some(Anchor::At(head.len())))
            } else {
                let last = text.iter().rposition(|byte| *byte == b'\n');
                (last.map_or(0, |at| at + 1)..text.len(), None)
            }
        }
        (Some(begin), Some(end)) if begin < end && begins.len() + ends.len() == 2 => {
            if !is_removed && !wanted.replace {
                return Some(Vec::new());
            }
            let after = next_line(text, end);
            if begin == 0 && text[after..].starts_with(b"#!") {
                return None;
            }
            (begin..next_line(text, after), None)
        }
        _ => return None,
    };
    if range.len().max(content_of(wanted).len()) > LARGEST {
        return None;
    }
    let old = [head, &text[range.clone()]].concat();
    let position = Position::End;
    let region = Region { position, ..region };
    let new = if is_removed {
        match region::remove(&old, &region).ok()? {
            Rest::Bytes(rest) if rest != head || range.start > 0 => rest,
            Rest::Bytes(_) | Rest::Unchanged | Rest::Nothing => return None,
        }
    } else {
        region::put_at(Some(&old), &region, anchor, content_of(wanted).as_bytes()).ok()?
    };
    let mut splices = Vec::new();
    Splice::replace(&mut splices, text, range, new.strip_prefix(head)?);
    Some(splices)
}

/// Whether the index shows that `region` is outside any conditional OpenSSH `Match` or `Host`
/// block.
pub(super) fn is_unconditional(file: &SharedFile, region: &Region<'_>, reader: Reader) -> bool {
    let (Some(index), Some([begin, _])) = (index(file), region::marks(region)) else {
        return false;
    };
    let begin = index.places(&begin).first().unwrap_or(0);
    let header = index.places(header_tag(Some(reader))).before(begin);
    header.is_none_or(|at| {
        let line = &file.text()[at..next_line(file.text(), at)];
        Blocks::of(line, Some(reader)).condition(0).is_none()
    })
}

/// The offset of a new region; `None` for the end of the file.
fn place(wanted: &File, common: &Common, file: &SharedFile, index: &Index) -> Option<usize> {
    let (path, text) = (&*common.name, file.text());
    let anchor = anchor_of(wanted).and_then(|anchor| next_to_match(anchor, file, index));
    let anchor = anchor.or_else(|| {
        index.places(header_tag(reader(wanted, path))).first()?;
        above_match(wanted, path, text)
    });
    region::place(text, &region_of(wanted, common), anchor)
}

/// Finds the same position as [`Anchor::offset`], using an index.
fn next_to_match(anchor: Anchor<'_>, file: &SharedFile, index: &Index) -> Option<Anchor<'static>> {
    let (Anchor::Before(pattern) | Anchor::After(pattern)) = anchor else {
        return None;
    };
    let matches = file.index(&[INDEXES, "at ", pattern.source()].concat(), &|text| {
        let pattern = pattern.clone();
        index_lines(text, move |line, tag| {
            if pattern.is_match(&lines::text(line)) {
                tag(FOUND);
            }
        })
    })?;
    let (found, begins, ends) = (
        matches.places(FOUND),
        index.places(BEGIN),
        index.places(END),
    );
    // Finds the begin marker of the region that contains an offset.
    let open = |at| begins.within(&(ends.before(at).unwrap_or(0)..at)).first();
    if let Anchor::Before(_) = anchor {
        return found.first().map(|at| Anchor::At(open(at).unwrap_or(at)));
    }
    let (text, line) = (file.text(), found.last()?);
    let last = open(line + 1).map_or(line, |_| ends.after(line).unwrap_or(text.len()));
    Some(Anchor::At(next_line(text, last)))
}

fn index(file: &SharedFile) -> Option<Rc<Index>> {
    let end = line_end(file.text());
    file.index(&[INDEXES, end].concat(), &|text| {
        index_lines(text, move |line, tag| {
            // Tag LF-only lines, but only if the file's first line ends in CRLF.
            if end != "\n" && line.ends_with(b"\n") && !line.ends_with(b"\r\n") {
                tag(BARE);
            }
            tag_line(line, tag);
        })
    })
}

fn index_lines(
    text: &[u8],
    tag_line: impl Fn(&[u8], &mut dyn FnMut(&str)) + 'static,
) -> Option<Index> {
    let tagger = move |text: &[u8], _, tag: &mut Tag<'_>| {
        let mut at = 0;
        for line in lines::split(text) {
            tag_line(line, &mut |name| tag(at, name));
            at += line.len();
        }
        Some(())
    };
    Index::of(text, 0..text.len(), Rc::new(tagger))
}

/// Tags region markers and OpenSSH block headers. A possible marker is also tagged with its own
/// text.
fn tag_line(line: &[u8], tag: &mut dyn FnMut(&str)) {
    if let Some(is_begin) = region::has_mark(line) {
        tag(if is_begin { BEGIN } else { END });
        if let Ok(mark) = str::from_utf8(region::trimmed(line)) {
            tag(mark);
        }
    }
    for reader in [None, Some(Reader::Server), Some(Reader::Client)] {
        if ssh_config::shows_blocks(line, reader) {
            tag(header_tag(reader));
        }
    }
}

/// The tag for lines that start a `Match` or `Host` block in the configuration that `reader` reads.
fn header_tag(reader: Option<Reader>) -> &'static str {
    match reader {
        None => "typical",
        Some(Reader::Server) => "server",
        Some(Reader::Client) => "client",
    }
}

fn next_line(text: &[u8], at: usize) -> usize {
    at + lines::split(&text[at..]).next().map_or(0, <[u8]>::len)
}

/// The largest region whose edit is worth the copies of an excerpt.
const LARGEST: usize = 256 << 10;
const BEGIN: &str = "begin";
const END: &str = "end";
/// The tag for a line that ends in LF without CR.
const BARE: &str = "bare";
/// The tag for a line that matches the `before` or `after` pattern.
const FOUND: &str = "found";
