//! Indexes the offsets of object members in a JSON file. The contents of lists are not indexed.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::{name_of, require_object, skip_space, value_end};
use crate::resource::types::file::index::{Index, Tag};
use crate::resource::types::file::values::Setting;
use crate::value::Text;

/// Indexes a file; `None` if it is not a JSON object.
pub(in crate::resource::types::file) fn index(file: &[u8]) -> Option<Index> {
    require_object(file, "").ok()?;
    Index::of(file, 0..file.len(), Rc::new(tag_members))
}

/// Returns the offsets of an object's braces, and of the commas next to its wanted members and its
/// last member.
pub(super) fn around(
    index: &Index,
    (open, close): (usize, usize),
    depth: usize,
    wanted: &[(Text, Setting)],
) -> Vec<usize> {
    let signs = index.places(&tag_of(depth, None));
    let mut all = vec![open, close];
    all.extend(signs.before(close));
    for (name, _) in wanted {
        let keys = index.places(&tag_of(depth, Some(name)));
        for key in keys.within(&(open..close)).iter() {
            all.extend(signs.before(key));
            all.extend(signs.after(key));
        }
    }
    all.sort_unstable();
    all.dedup();
    all
}

/// Tags the keys, braces and commas in `text`, which must not start or end inside a token or list.
fn tag_members(text: &[u8], mut depth: usize, tag: &mut Tag<'_>) -> Option<()> {
    let mut at = skip_space(text, 0);
    while let Some(&byte) = text.get(at) {
        let mut end = at + 1;
        match byte {
            b'{' | b',' | b'}' => {
                depth += usize::from(byte == b'{');
                tag(at, &tag_of(depth, None));
                depth = depth.checked_sub(usize::from(byte == b'}'))?;
            }
            b':' => {}
            _ => {
                end = value_end(text, at).max(end);
                if text.get(skip_space(text, end)) == Some(&b':') {
                    let name = name_of(&text[at..end]);
                    tag(at, &tag_of(depth, Some(name.as_text()?)));
                }
            }
        }
        at = skip_space(text, end);
    }
    Some(())
}

/// The tag for `key` at `depth`. Without a key, the tag for the braces and commas at that depth.
fn tag_of(depth: usize, key: Option<&str>) -> String {
    match key {
        Some(key) => format!("{depth}:{key}"),
        None => format!("{depth}"),
    }
}
