//! Edits a line of words by looking only at the wanted words and their neighbours.
//!
//! The excerpt is a small file with the same variable and quotes, in which one word stands for each
//! run of omitted ones. A file is indexed if one line or one quoted assignment has all its words.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::holder::Holder;
use super::line::{self, Line, Parameter, Piece};
use super::{put, quoting};
use crate::resource::types::file::index::{Index, Splice, Tag};
use crate::resource::types::file::settings::Edit;

/// Indexes the words of a file; `None` unless they are all in one line or one quoted assignment.
pub(in crate::resource::types::file) fn index(file: &[u8], edit: Edit<'_>) -> Option<Index> {
    let holder = Holder::of(file, edit).ok()?;
    let (range, quote) = holder.only_line()?;
    let (start, end) = (range.start, range.end);
    let is_of_grub = edit.variable.is_some_and(|name| name.starts_with("GRUB_"));
    let tagger = move |text: &[u8], _, tag: &mut Tag<'_>| tag_words(text, quote, is_of_grub, tag);
    let mut index = Index::of(file, range, Rc::new(tagger))?;
    index.add(start, BOUNDS);
    index.add(end, BOUNDS);
    if quote.is_some() {
        index.add(start - 1, QUOTE);
    }
    if holder.has_ignored_lines {
        index.add(start, IGNORED_LINES);
    }
    for name in holder.hidden.iter() {
        index.add(start, EXPANSION);
        index.add(start, &[HIDDEN, name].concat());
    }
    (index.places(WORD).first().is_some() && !file.contains(&OMITTED[0])).then_some(index)
}

/// The changes that [`put`] makes; `None` if it fails, or changes the form of the line.
pub(in crate::resource::types::file) fn splices(
    file: &[u8],
    index: &Index,
    edit: Edit<'_>,
) -> Option<Vec<Splice>> {
    let (bounds, words) = (index.places(BOUNDS), index.places(WORD));
    let mut picked = vec![words.first()?, words.last()?];
    let names = edit.members.iter().map(|(name, _)| &**name);
    for name in names.chain(["--"]) {
        let key = line::key(name.as_bytes());
        if name != "--" && !index.places(&[HIDDEN, &key].concat()).is_empty() {
            return None;
        }
        for at in index.places(&[KEY, &key].concat()).iter() {
            picked.push(at);
            picked.extend(words.before(at));
            picked.extend(words.after(at));
        }
    }
    picked.sort_unstable();
    picked.dedup();
    let (mut parts, mut start) = (Vec::new(), bounds.first()?);
    for pair in picked.windows(2) {
        if let Some(omitted) = words.after(pair[0]).filter(|next| *next < pair[1]) {
            parts.push(start..omitted);
            start = pair[1];
        }
    }
    parts.push(start..bounds.last()?);

    let quote = index.places(QUOTE).first();
    let quote = quote.map_or(&[][..], |at| &file[at..=at]);
    let name = edit.variable.map(|name| [name, "="].concat());
    let head = [name.unwrap_or_default().as_bytes(), quote].concat();
    let texts: Vec<_> = parts.iter().map(|part| &file[part.clone()]).collect();
    let old = [&head, &texts.join(OMITTED)[..], quote].concat();
    let new = put(&old, edit).ok()?;
    if new != old && (put(&new, edit).ok()? != new || !is_indexable(&new, edit)) {
        return None;
    }
    let new = new.strip_prefix(&*head)?.strip_suffix(quote)?;
    let mut splices = Vec::new();
    for (part, text) in parts.into_iter().zip(new.split(|it| *it == OMITTED[0])) {
        let is_first = Some(part.start) == bounds.first();
        let text = text.get(usize::from(!is_first)..)?;
        Splice::replace(&mut splices, file, part, text);
    }
    Some(splices)
}

/// Returns the same warnings as [`super::warnings`], using only the index.
pub(in crate::resource::types::file) fn warnings(index: &Index, edit: Edit<'_>) -> Vec<String> {
    let has = |tag| !index.places(tag).is_empty();
    super::warnings_for(edit, has(IGNORED_LINES), has(EXPANSION))
}

fn is_indexable(excerpt: &[u8], edit: Edit<'_>) -> bool {
    let word = |byte: &u8| if *byte == OMITTED[0] { b'x' } else { *byte };
    index(&excerpt.iter().map(word).collect::<Vec<_>>(), edit).is_some()
}

/// Tags each word in `text`. `quote` is the shell quote that encloses the text, if any.
fn tag_words(text: &[u8], quote: Option<u8>, is_of_grub: bool, tag: &mut Tag<'_>) -> Option<()> {
    let quoted = quote.map(|quote| [&[quote], text, &[quote]].concat());
    let mut pieces = match &quoted {
        Some(quoted) => quoting::read(quoted, 0)?.pieces,
        None => line::literal(text),
    };
    if is_of_grub && quote.is_some() {
        line::mark_quotes(&mut pieces);
        // Give up on a remaining single quote, since it could pair with one in any other word.
        if pieces.contains(&Piece::Byte(b'\'')) {
            return None;
        }
    }
    let length = |pieces: &[Piece<'_>]| match quote {
        Some(quote) => quoting::write(pieces, &[quote]).len() - 2,
        None => pieces.len(),
    };
    let mut at = 0;
    for word in &Line::new(0..0, pieces)?.words {
        at += length(&word.gap);
        let name = line::key(Parameter::of(&line::text(&word.pieces)).name);
        tag(at, WORD);
        tag(at, &[KEY, &name].concat());
        at += length(&word.pieces);
    }
    Some(())
}

/// The placeholder for omitted words and the spaces after them. It is unambiguous because values
/// cannot contain control characters.
const OMITTED: &[u8] = b"\x01 ";

const WORD: &str = "word";
/// The tag for the start and the end of the word list, inside any quotes.
const BOUNDS: &str = "bounds";
const QUOTE: &str = "quote";
const IGNORED_LINES: &str = "ignored lines";
/// The tag that is set if [`Holder::hidden`] is not empty.
const EXPANSION: &str = "expansion";
/// The tag prefix for a name in [`Holder::hidden`].
const HIDDEN: &str = "$";
/// The prefix of the tag for the name of a word.
const KEY: &str = "=";
