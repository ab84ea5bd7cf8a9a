//! `@pretty`: formats a node as indented JSON text, with short lists on one line.

use alloc::string::String;
use alloc::vec::Vec;

use super::budget::Budget;
use super::node::{Kind, Member, Node};
use super::text::Json;
use crate::error::Result;
use crate::value::json;

/// The options of `@pretty`.
pub(super) struct Style {
    /// Maximum width of a list on a single line.
    pub(super) width: i64,
    /// The text before every line.
    pub(super) prefix: String,
    /// The indentation of each level.
    pub(super) indent: String,
    pub(super) sort_keys: bool,
}

impl Default for Style {
    fn default() -> Self {
        Self {
            width: 80,
            prefix: String::new(),
            indent: "  ".into(),
            sort_keys: false,
        }
    }
}

/// Formats a node. The result is JSON text again, so that `@tostr` returns it with its layout.
pub(super) fn print<'a>(budget: &Budget, node: Node<'a>, style: &Style) -> Result<Node<'a>> {
    if !node.is_container() {
        return Ok(node);
    }
    budget.spend_bytes(style.prefix.len())?;
    let mut printer = Printer {
        out: style.prefix.clone(),
        line: 0,
        style,
        budget,
    };
    printer.node(&node, 0)?;
    printer.out.push('\n');
    Ok(Json::parse(&printer.out).map_or(node, Node::Json))
}

struct Printer<'s> {
    out: String,
    /// The start of the current line in `out`.
    line: usize,
    style: &'s Style,
    budget: &'s Budget,
}

impl Printer<'_> {
    fn node(&mut self, node: &Node<'_>, level: usize) -> Result<()> {
        let _level = self.budget.enter()?;
        self.budget.spend(node.len())?;
        match node.kind() {
            Kind::List => self.list(&node.items().0, level),
            Kind::Map => self.map(node.members(), level),
            _ => node.append_raw(&mut self.out, self.budget),
        }
    }

    fn list(&mut self, items: &[Node<'_>], level: usize) -> Result<()> {
        let column = self.out.len().saturating_sub(self.line);
        let available = self
            .style
            .width
            .saturating_sub(i64::try_from(column).unwrap_or(i64::MAX));
        let flat = if available > 3 {
            self.one_line(items)?
        } else {
            None
        };
        if let Some(flat) =
            flat.filter(|flat| i64::try_from(flat.len()).is_ok_and(|length| length <= available))
        {
            self.out.push_str(&flat);
            return Ok(());
        }
        self.out.push('[');
        for (at, item) in items.iter().enumerate() {
            self.separate(at);
            self.start_line(level.saturating_add(1))?;
            self.node(item, level.saturating_add(1))?;
        }
        self.finish(items.is_empty(), level, ']')
    }

    fn inner_list(&self, list: &Node<'_>) -> Result<Option<String>> {
        self.budget.spend(list.len())?;
        self.one_line(&list.items().0)
    }

    /// Formats a list on one line. Returns `None` if it contains a map or is too long.
    fn one_line(&self, items: &[Node<'_>]) -> Result<Option<String>> {
        let _level = self.budget.enter()?;
        let mut flat = String::from("[");
        for (at, item) in items.iter().enumerate() {
            if at > 0 {
                flat.push_str(", ");
            }
            match item.kind() {
                Kind::Map => return Ok(None),
                Kind::List => match self.inner_list(item)? {
                    Some(inner) => flat.push_str(&inner),
                    None => return Ok(None),
                },
                _ => item.append_raw(&mut flat, self.budget)?,
            }
            if i64::try_from(flat.len()).is_ok_and(|length| length > self.style.width) {
                return Ok(None);
            }
        }
        flat.push(']');
        Ok(Some(flat))
    }

    fn map(&mut self, mut members: Vec<Member<'_>>, level: usize) -> Result<()> {
        (members.iter()).for_each(|(key, _)| self.budget.note_key(key));
        if self.style.sort_keys {
            members.sort_by(|a, b| a.0.cmp(&b.0));
        }
        self.out.push('{');
        for (at, (key, node)) in members.iter().enumerate() {
            self.separate(at);
            self.start_line(level.saturating_add(1))?;
            json::quote(&mut self.out, key, true);
            self.out.push_str(": ");
            self.node(node, level.saturating_add(1))?;
        }
        self.finish(members.is_empty(), level, '}')
    }

    fn separate(&mut self, at: usize) {
        if at > 0 {
            self.out.push(',');
        }
    }

    fn start_line(&mut self, level: usize) -> Result<()> {
        let margin = self
            .style
            .indent
            .len()
            .saturating_mul(level)
            .saturating_add(self.style.prefix.len());
        self.budget.spend_bytes(margin)?;
        self.line = self.out.len();
        self.out.push('\n');
        self.out.push_str(&self.style.prefix);
        self.out
            .extend(core::iter::repeat_n(self.style.indent.as_str(), level));
        Ok(())
    }

    fn finish(&mut self, empty: bool, level: usize, bracket: char) -> Result<()> {
        if !empty {
            self.start_line(level)?;
        }
        self.out.push(bracket);
        Ok(())
    }
}
