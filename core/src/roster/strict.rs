//! Strict YAML reading that collects all errors with their positions, instead of stopping at the
//! first.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Error;
use crate::span::{Location, Span};
use crate::text::nearest::hint;
use crate::value::{Int, Text, Value};
use crate::yaml::{Document, Entry, Node};

/// A document that is being read, and the errors found so far.
pub(super) struct Strict<'d> {
    pub(super) document: &'d Document,
    pub(super) faults: Vec<Error>,
}

impl<'d> Strict<'d> {
    pub(super) fn new(document: &'d Document) -> Self {
        Self {
            document,
            faults: Vec::from_iter(document.slips().err()),
        }
    }

    pub(super) fn site(&self, span: Span) -> Location {
        self.document.source().at(span)
    }

    pub(super) fn fault(&mut self, span: Span, text: impl Into<String>) {
        self.faults.push(Error::invalid(text).at(self.site(span)));
    }

    /// The entries of the mapping `node`; null counts as empty. For any other node, records an
    /// error that calls the node `what`.
    pub(super) fn entries<'n>(&mut self, node: &'n Node, what: &str) -> &'n [Entry] {
        if let Some(entries) = node.entries() {
            return entries;
        }
        if !node.is_null() {
            self.fault(
                node.span,
                format!("{what} must be a map, found {}", node.kind()),
            );
        }
        &[]
    }

    /// As [`Strict::entries`], and reports unknown keys. Keys that start with `x-` are free for
    /// other uses.
    pub(super) fn known<'n>(&mut self, node: &'n Node, what: &str, known: &[&str]) -> &'n [Entry] {
        let entries = self.entries(node, what);
        for entry in entries {
            if !known.contains(&&*entry.key) && !entry.key.starts_with("x-") {
                let hint = hint(&entry.key, known.iter().copied());
                self.fault(
                    entry.span,
                    format!("unknown key {} of {what}{hint}", entry.key),
                );
            }
        }
        entries
    }

    /// Reads a single, non-empty line of text.
    pub(super) fn line<'n>(&mut self, node: &'n Node, what: &str) -> Option<&'n Text> {
        match node.shared_text() {
            Some(text) if text.is_empty() || node.is_null() => {
                self.fault(node.span, format!("{what} is empty"))
            }
            Some(text) if text.contains(['\n', '\r', '\0']) => {
                self.fault(node.span, format!("{what} must be on one line"));
            }
            Some(text) => return Some(text),
            None => self.fault(
                node.span,
                format!("{what} must be text, found {}", node.kind()),
            ),
        }
        None
    }

    pub(super) fn flag(&mut self, node: &Node, what: &str) -> bool {
        match node.to_value() {
            Value::Bool(flag) => flag,
            other => {
                self.fault(
                    node.span,
                    format!("{what} must be true or false, found {}", other.kind()),
                );
                false
            }
        }
    }

    /// Reads a port number from 1 to 65535, or records an error for the key `what`.
    pub(super) fn port(&mut self, node: &Node, what: &str) -> Option<u16> {
        let int = match node.to_value() {
            Value::Int(int) => Some(int),
            Value::Text(text) => Int::exactly(&text),
            _ => None,
        };
        let port = int
            .and_then(|int| u16::try_from(int.as_u64()?).ok())
            .filter(|port| *port > 0);
        if port.is_none() {
            self.fault(
                node.span,
                format!("{what} must be an integer from 1 to 65535"),
            );
        }
        port
    }
}
