//! Comments, and the keys that they belong to.
//!
//! A comment belongs to the key below it, or to the key before it on the same line. If it follows
//! the last key of a block and is indented at least as much as the block, it belongs to that last
//! key. Comments in a list do not belong to any key.

use alloc::vec::Vec;

use super::{Document, Entry, Node};
use crate::span::Span;
use crate::value::Text;

/// A comment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Comment {
    /// From `#` to the end of the line, without the line break.
    pub span: Span,
    /// Whether the comment is alone on its line or follows other content.
    pub placement: Placement,
}

/// The position of a comment on its line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    /// The comment is alone on its line.
    Alone,
    /// The comment follows other content on its line.
    Trailing,
}

impl Comment {
    /// The text after the `#`.
    #[must_use]
    pub(crate) fn text<'a>(&self, source: &'a str) -> &'a str {
        let text = self.span.of(source);
        text.strip_prefix('#').unwrap_or(text)
    }
}

/// A comment and the key that it belongs to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Annotation {
    /// The path of the commented key, relative to the top-level key passed to `annotations`.
    pub path: Vec<Text>,
    /// The comment.
    pub comment: Comment,
}

impl Document {
    /// The comments under a top-level key for which `wanted` accepts the text after the `#`, in
    /// source order.
    #[must_use]
    pub(crate) fn annotations(&self, key: &str, wanted: impl Fn(&str) -> bool) -> Vec<Annotation> {
        let mut binder = Binder {
            document: self,
            wanted: &wanted,
            path: Vec::new(),
            found: Vec::new(),
        };
        let Some(entry) = self.root.entry(key) else {
            return Vec::new();
        };
        let tops = self
            .root
            .entries()
            .unwrap_or(&[])
            .iter()
            .map(|top| top.span.start);
        let end = tops
            .filter(|&start| start > entry.span.start)
            .min()
            .unwrap_or(u32::MAX);
        let within = |comment: &&Comment| (entry.span.start..end).contains(&comment.span.start);
        let mut inside = Vec::new();
        for comment in self.comments.iter().filter(within) {
            match binder.owner(entry, comment) {
                Owner::Inside => inside.push(*comment),
                // The following comments belong to the next key too, no matter how much they are
                // indented.
                Owner::NextKey => break,
                Owner::Key | Owner::None => {}
            }
        }
        binder.bind(&entry.value, &inside);
        binder
            .found
            .sort_by_key(|annotation| annotation.comment.span.start);
        binder.found
    }
}

/// What a comment between two keys belongs to.
enum Owner {
    /// The key before the comment.
    Key,
    /// A key nested in the value of the key before the comment.
    Inside,
    /// The key after the comment.
    NextKey,
    /// No key.
    None,
}

struct Binder<'a> {
    document: &'a Document,
    wanted: &'a dyn Fn(&str) -> bool,
    /// The path of the current mapping.
    path: Vec<Text>,
    found: Vec<Annotation>,
}

impl Binder<'_> {
    /// Assigns the comments inside a mapping to their keys, in one pass over the entries and
    /// comments.
    fn bind(&mut self, mapping: &Node, comments: &[Comment]) {
        if comments.is_empty() {
            return;
        }
        let own = own_entries(mapping);
        let mut rest = comments;
        let mut heads = take_before(&mut rest, own.first()).to_vec();
        for (at, entry) in own.iter().enumerate() {
            let previous_end = at
                .checked_sub(1)
                .and_then(|at| own.get(at))
                .map_or(mapping.span.start, end_of);
            self.assign(
                &entry.key,
                core::mem::take(&mut heads),
                previous_end,
                entry.span.start,
            );
            let mut inside = Vec::new();
            let mut here = Vec::new();
            for comment in take_before(&mut rest, own.get(at + 1)) {
                match self.owner(entry, comment) {
                    // After a comment of the next key, all others belong to that key too, no matter
                    // how they are indented.
                    _ if !heads.is_empty() => heads.push(*comment),
                    Owner::Key => here.push(*comment),
                    Owner::Inside => inside.push(*comment),
                    Owner::NextKey => heads.push(*comment),
                    Owner::None => {}
                }
            }
            self.assign(&entry.key, here, end_of(entry), entry.span.start);
            self.path.push(entry.key.clone());
            self.bind(&entry.value, &inside);
            self.path.pop();
        }
        let merge = Text::from("<<");
        let last = own.last().map_or(&merge, |last| &last.key);
        self.assign(
            last,
            heads,
            own.last().map_or(mapping.span.start, end_of),
            mapping.span.end,
        );
    }

    /// Assigns comments to a key, unless a `<<` lies between comment and key. In that case a
    /// comment on its own line belongs to the `<<`, and a trailing comment is dropped. The range
    /// searched for `<<` runs from `previous_end` (the end of the previous value) to a trailing
    /// comment, or from any other comment to `start` (the key's position).
    fn assign(&mut self, key: &Text, comments: Vec<Comment>, previous_end: u32, start: u32) {
        let text = self.document.source.text();
        for comment in comments
            .into_iter()
            .filter(|comment| (self.wanted)(comment.text(text)))
        {
            let at = comment.span.start;
            let trailing = comment.placement == Placement::Trailing;
            let (from, to) = if trailing {
                (previous_end, at)
            } else {
                (at, start)
            };
            let merges = &self.document.merges;
            let first = merges.get(merges.partition_point(|&merge| merge < from));
            let is_merge = first.is_some_and(|&merge| merge < to);
            if is_merge && trailing {
                continue;
            }
            let key = if is_merge {
                Text::from("<<")
            } else {
                key.clone()
            };
            let path = self.path.iter().cloned().chain([key]).collect();
            self.found.push(Annotation { path, comment });
        }
    }

    fn owner(&self, entry: &Entry, comment: &Comment) -> Owner {
        let value = &entry.value;
        let trailing = comment.placement == Placement::Trailing;
        let before = comment.span.start < value.span.start;
        let after = comment.span.start >= value.span.end;
        // A comment cannot be inside an aliased value, whose span is at its anchor, or inside an
        // omitted value.
        let elsewhere = value.span.start < entry.span.start || value.span.start == value.span.end;
        let outside = if trailing { Owner::Key } else { Owner::NextKey };
        let within = match (value.entries(), value.items()) {
            _ if elsewhere => return outside,
            (Some(_), _) => Owner::Inside,
            (_, Some(_)) => Owner::None,
            _ if before => return Owner::Key,
            _ => return outside,
        };
        if trailing && before {
            return Owner::Key;
        }
        if !after {
            return within;
        }
        if self.document.raw(value.span).starts_with(['{', '[']) {
            return outside;
        }
        let column = self.column(value.span);
        let deeper = column > self.column(entry.span) && self.column(comment.span) >= column;
        if trailing || deeper {
            within
        } else {
            Owner::NextKey
        }
    }

    /// The column of a span in bytes, from 0.
    fn column(&self, span: Span) -> usize {
        let before = self.document.raw(Span {
            start: 0,
            end: span.start,
        });
        before.len() - before.rfind('\n').map_or(0, |at| at + 1)
    }
}

/// The entries that the mapping itself contains. Merged entries come after them.
fn own_entries(mapping: &Node) -> &[Entry] {
    let entries = mapping.entries().unwrap_or(&[]);
    let mut end = mapping.span.start;
    let own = entries.iter().take_while(|entry| {
        let is_own = entry.span.start >= end && entry.span.end <= mapping.span.end;
        end = end_of(entry);
        is_own
    });
    let own = own.count();
    entries.get(..own).unwrap_or(&[])
}

/// The end of an entry in the source. An aliased value is not a part of it.
fn end_of(entry: &Entry) -> u32 {
    if entry.value.span.start >= entry.span.end {
        entry.value.span.end
    } else {
        entry.span.end
    }
}

/// Splits the comments that precede `entry` off `rest`, or all remaining comments if `entry` is
/// `None`.
fn take_before<'c>(rest: &mut &'c [Comment], entry: Option<&Entry>) -> &'c [Comment] {
    let at = entry.map_or(rest.len(), |entry| {
        rest.partition_point(|comment| comment.span.start < entry.span.start)
    });
    let (before, after) = rest.split_at_checked(at).unwrap_or((rest, &[]));
    *rest = after;
    before
}

#[cfg(test)]
mod tests {
    use crate::span::Source;
    use crate::yaml::{Limits, read};
    use alloc::string::String;
    use alloc::vec::Vec;

    /// All comments as `key: comment`.
    fn bound(text: &str) -> Vec<String> {
        let document = read(&Source::new("c.yaml", text), &Limits::default()).unwrap();
        let annotations = document.annotations("data", |_| true);
        let shown = annotations.iter().map(|annotation| {
            let comment = annotation.comment.text(text);
            alloc::format!("{}:{comment}", annotation.path.join("."))
        });
        shown.collect()
    }

    #[test]
    fn a_comment_belongs_to_the_key_below_it_or_before_it_on_its_line() {
        assert_eq!(
            bound("data:\n  # 1\n\n  a: x # 2\n  b: # 3\n    # 4\n    c: 1\n"),
            ["a: 1", "a: 2", "b: 3", "b.c: 4"]
        );
        assert_eq!(bound("# 0\ndata: # 1\n  a: 1\n# 2\n"), [""; 0]);
    }

    #[test]
    fn a_comment_after_the_last_key_of_a_block_belongs_to_it_by_its_column() {
        assert_eq!(
            bound("data:\n  a:\n    b: 1\n    # 1\n  # 2\n  c: 1\n  # 3\nx: 1\n"),
            ["a.b: 1", "c: 2", "c: 3"]
        );
        assert_eq!(
            bound("data:\n  a:\n    b: 1\n  # 1\n    # 2\n  c: 1\n"),
            ["c: 1", "c: 2"]
        );
        assert_eq!(
            bound("data:\n  a:\n    b:\n  # 1\n  c:\n    -\n  # 2\n  d: 1\n"),
            ["c: 1", "d: 2"]
        );
    }

    #[test]
    fn comments_in_lists_do_not_belong_to_any_key() {
        assert_eq!(
            bound("data:\n  a:\n    # 1\n    - b: 1 # 2\n    # 3\n  c: 1\n"),
            [""; 0]
        );
        assert_eq!(bound("data:\n  a:\n  - 1 # 1\n  # 2\n  c: 1\n"), ["c: 2"]);
        assert_eq!(
            bound("data:\n  a: [x] # 1\n  b: [x, # 2\n    y]\n"),
            ["a: 1"]
        );
    }

    #[test]
    fn a_comment_at_a_merge_key_or_an_alias_stays_there() {
        assert_eq!(
            bound("x: &x\n  # 0\n  a: 1\ndata:\n  # 1\n  <<: *x # 2\n  # 3\n  b: 1\n"),
            ["<<: 1", "b: 3"]
        );
        assert_eq!(
            bound("x: &x\n  # 0\n  a: 1\ndata:\n  b: *x # 1\n  # 2\n  c: 1\n"),
            ["b: 1", "c: 2"]
        );
        assert_eq!(bound("data:\n  b: 1\n  # 1\n  <<: {a: 1} # 2\n"), ["<<: 1"]);
    }
}
