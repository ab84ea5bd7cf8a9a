//! Reads a document: the parser reports events, and the [`Builder`] makes a tree of nodes from
//! them.

use ccm_parser as parser;
use parser::Reason;

use super::build::Builder;
use super::{Document, Limits, diagnosis};
use crate::error::{Error, Kind, Result, YamlFault};
use crate::span::{Source, Span};

/// Reads the first document of a source.
///
/// # Errors
/// `YamlFault` with its position, also for an error in a later document of the stream.
/// [`Kind::Limit`] if the document exceeds the limits.
pub fn read(source: &Source, limits: &Limits) -> Result<Document> {
    let text = source.text();
    if text.len() > limits.bytes {
        return Err(Error::limit(alloc::format!(
            "the document is larger than {} MiB; split it",
            limits.bytes >> 20
        )));
    }
    let mut builder = Builder::new(source, limits);
    let (mut first, mut ignored) = (true, None);
    let mut events = parser::Events::of(text, usize::from(limits.depth));
    // A value takes at least two bytes: its text and a separator.
    let (is_long, mut count) = (text.len() / 2 > limits.nodes as usize, 0_u32);
    while let Some(event) = events
        .advance()
        .map_err(|fault| syntax_error(source, fault, limits))?
    {
        // Only a document that turns out to be large is counted ahead.
        if count == limits.nodes / 8 && is_long && parser::may_exceed(text, limits.nodes as usize) {
            check_counts(source, limits)?;
        }
        count += 1;
        match event.kind {
            parser::Kind::DocumentEnd => first = false,
            _ if first => builder.take(&event, &events)?,
            // Skip empty scalars, since the parser reports an empty document as one.
            parser::Kind::Scalar(_) if event.start < event.end => {
                let (start, end) = (event.start, event.end);
                ignored = ignored.or(Some(Span { start, end }));
            }
            _ => {}
        }
    }
    Ok(builder.finish(ignored))
}

/// Counts the values and comments of the first document in a long text, so that too many are
/// refused before much memory is used for them.
fn check_counts(source: &Source, limits: &Limits) -> Result<()> {
    let mut events = parser::Events::of(source.text(), usize::from(limits.depth));
    let (mut values, mut comments) = (0_u32, 0_u32);
    while let Some(event) = events
        .advance()
        .map_err(|fault| syntax_error(source, fault, limits))?
    {
        let (count, what) = match event.kind {
            parser::Kind::DocumentEnd => break,
            parser::Kind::Comment(_) => (&mut comments, "comments"),
            parser::Kind::Scalar(_)
            | parser::Kind::Alias
            | parser::Kind::ListStart
            | parser::Kind::MapStart => (&mut values, "values"),
            _ => continue,
        };
        *count += 1;
        if *count > limits.nodes {
            return Err(too_many(
                source,
                limits,
                what,
                Span {
                    start: event.start,
                    end: event.end,
                },
            ));
        }
    }
    Ok(())
}

#[cold]
pub(super) fn too_many(source: &Source, limits: &Limits, what: &str, span: Span) -> Error {
    let text = alloc::format!(
        "the document has more than {} {what}; split it",
        limits.nodes
    );
    Error::limit(text).at(source.at(span))
}

#[cold]
fn syntax_error(source: &Source, fault: parser::Fault, limits: &Limits) -> Error {
    let error = match fault.reason {
        Reason::TooDeep => Error::limit(alloc::format!(
            "lists and mappings are nested more than {} deep",
            limits.depth
        )),
        _ if has_unquoted_expression(source, fault.at) => {
            Error::new(Kind::Yaml(YamlFault::UnquotedExpression))
        }
        _ => {
            let (text, span) = diagnosis::explain(source, fault, usize::from(limits.depth));
            return Error::new(Kind::Yaml(YamlFault::Syntax(text))).at(source.at(span));
        }
    };
    error.at(source.at(Span::point(fault.at)))
}

/// Whether the line of an error, or the line before it, has a value that begins with `{{`.
fn has_unquoted_expression(source: &Source, at: usize) -> bool {
    let before = source.text().get(..at).unwrap_or("");
    let start = before.rfind('\n').map_or(0, |at| at + 1);
    [Span::point(at), Span::point(start.saturating_sub(1))]
        .iter()
        .any(|span| {
            let line = source.line(span.start);
            let value = line.split_once(": ").map_or(line, |(_, value)| value);
            value.trim_start_matches([' ', '-']).starts_with("{{")
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::yaml::{Node, Placement};
    use alloc::format;
    use alloc::string::{String, ToString};
    use alloc::vec::Vec;

    fn document(text: &str) -> Result<Document> {
        read(&Source::new("m.yaml", text), &Limits::default())
    }

    fn shown(text: &str) -> String {
        format!("{:?}", document(text).unwrap().root().to_value())
    }

    fn fault(text: &str) -> String {
        document(text).unwrap_err().to_string()
    }

    #[test]
    fn both_kinds_of_line_breaks_give_the_same_text() {
        assert_eq!(shown("x: |\r\n  a\r\n  b\r\n"), shown("x: |\n  a\n  b\n"));
        assert_eq!(shown("x: \"a\r\n  b\"\r\n"), shown("x: \"a b\"\n"));
    }

    #[test]
    fn each_kind_of_chomping_is_exact() {
        for (mark, text) in [
            ("|-", "bar"),
            ("|", "bar\n"),
            ("|+", "bar\n\n\n"),
            (">-", "bar"),
            (">", "bar\n"),
        ] {
            let read = document(&format!("foo: {mark}\n  bar\n\n\n")).unwrap();
            assert_eq!(
                read.root().get("foo").and_then(Node::text),
                Some(text),
                "{mark}"
            );
        }
    }

    #[test]
    fn a_block_of_plain_words_is_text() {
        let read = document(
            "ccm:\n  resources:\n    - file:\n        - /x:\n            content: |\n              a\n              b\n",
        );
        let read = read.unwrap();
        let files = read
            .root()
            .get("ccm")
            .and_then(|ccm| ccm.get("resources")?.items()?.first()?.get("file"));
        let content = files.and_then(|files| files.items()?.first()?.get("/x")?.get("content"));
        assert_eq!(content.and_then(Node::text), Some("a\nb\n"));
    }

    #[test]
    fn own_keys_win_over_merged_ones_and_the_first_merged_mapping_over_the_second() {
        let text = "a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc:\n  z: 3\n  <<: [*a, *b]\n";
        let read = document(text).unwrap();
        assert_eq!(
            format!("{:?}", read.root().get("c").unwrap().to_value()),
            shown("{x: 1, y: 1, z: 3}")
        );
    }

    #[test]
    fn a_document_without_content_is_null() {
        for text in ["", "---", "# a\n# b\n", "---\n---\na: 1\n", "\u{feff}"] {
            assert!(document(text).unwrap().root().is_null(), "{text:?}");
        }
    }

    #[test]
    fn aliases_that_expand_without_bound_are_refused() {
        assert!(matches!(
            document("a: &a [*a]").unwrap_err().kind(),
            Kind::Yaml(YamlFault::AliasInsideItself)
        ));
        assert!(matches!(
            document("a: &a {<<: *a}").unwrap_err().kind(),
            Kind::Yaml(YamlFault::AliasInsideItself)
        ));
        let mut text = String::from("a0: &a0 [x, x, x, x, x, x, x, x, x]\n");
        for level in 1..6 {
            let items = format!("*a{}, ", level - 1).repeat(9);
            text.push_str(&format!("a{level}: &a{level} [{items}]\n"));
        }
        assert!(matches!(
            document(&text).unwrap_err().kind(),
            Kind::Limit(_)
        ));
        assert!(matches!(
            document(&"[".repeat(20_000)).unwrap_err().kind(),
            Kind::Limit(_)
        ));
    }

    #[test]
    fn a_mode_keeps_the_digits_that_were_written() {
        for (written, text) in [
            ("0644", "0644"),
            ("0o644", "0o644"),
            ("\"0644\"", "0644"),
            ("1777", "1777"),
        ] {
            let read = document(&format!("mode: {written}\n")).unwrap();
            assert_eq!(read.root().get("mode").and_then(Node::text), Some(text));
        }
    }

    #[test]
    fn a_value_that_begins_with_braces_must_be_quoted() {
        for text in [
            "k: {{ x }}\n",
            "k: {{ a }} b\n",
            "- {{ a }}\n",
            "- x: {{ a }}\n",
            "k: {{ lookup('a', 'b') }}\n",
        ] {
            assert!(
                matches!(
                    document(text).unwrap_err().kind(),
                    Kind::Yaml(YamlFault::UnquotedExpression)
                ),
                "{text}"
            );
        }
        assert_eq!(
            fault("? [a]\n: 1\n"),
            "a key must be text, not a list or a map (m.yaml:1:3)"
        );
    }

    #[test]
    fn a_duplicate_key_is_reported_with_both_positions() {
        assert_eq!(
            fault("a: 1\nb: 2\n'a': 3\n"),
            "key a is already set on line 1 (m.yaml:3:1)"
        );
        let many: String = (0..40).map(|at| format!("k{at}: 1\n")).collect();
        assert_eq!(
            fault(&format!("{many}k7: 2\n")),
            "key k7 is already set on line 8 (m.yaml:41:1)"
        );
    }

    #[test]
    fn ten_thousand_resources_can_merge_the_same_defaults() {
        let mut text = String::from(
            "d: &d {owner: root, group: root, mode: 1, a: 1, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1, h: 1}\nr:\n",
        );
        for at in 0..10_000 {
            text.push_str(&format!("  - name: f{at}\n    <<: *d\n"));
        }
        assert_eq!(
            document(&text)
                .unwrap()
                .root()
                .get("r")
                .and_then(Node::items)
                .map(<[Node]>::len),
            Some(10_000)
        );
    }

    #[test]
    fn the_depth_includes_nodes_reached_through_aliases() {
        let mut text = format!("a0: &a0 {}{}\n", "[".repeat(60), "]".repeat(60));
        text.push_str(&format!(
            "a1: &a1 {}*a0{}\n",
            "[".repeat(60),
            "]".repeat(60)
        ));
        assert!(document(&text).is_ok());
        text.push_str(&format!("a2: {}*a1{}\n", "[".repeat(60), "]".repeat(60)));
        assert!(matches!(
            document(&text).unwrap_err().kind(),
            Kind::Limit(_)
        ));
    }

    #[test]
    fn many_comments_are_within_the_limits() {
        assert!(
            document(&format!(
                "{}a:\n{}  b: 1\n",
                "# x\n".repeat(5000),
                "  # y\n".repeat(5000)
            ))
            .is_ok()
        );
    }

    #[test]
    fn comments_keep_their_position() {
        let read = document("a: 1 # trailing\n# alone\nb: 2\n").unwrap();
        let comments: Vec<_> = read
            .comments()
            .iter()
            .map(|comment| (comment.text(read.source().text()), comment.placement))
            .collect();
        assert_eq!(
            comments,
            [
                (" trailing", Placement::Trailing),
                (" alone", Placement::Alone)
            ]
        );
    }
}
