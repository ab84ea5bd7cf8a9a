//! The name of a `uci` resource: a file, a section and perhaps an option.
//!
//! `@forwarding[src=guest][dest=lan]` means the same as `@forwarding[src=guest,dest=lan]`. Options
//! that are lists by nature, such as `network`, `device` and `proto`, match by each of their words.

use crate::resource::system::uci::Selector;
pub(super) use crate::resource::system::uci::is_name;
use crate::value::NameSet;

/// The parts of `file.section.option`.
pub(super) struct Path<'a> {
    pub(super) file: &'a str,
    pub(super) section: Selector<'a>,
    pub(super) option: Option<&'a str>,
}

impl<'a> Path<'a> {
    pub(super) fn parse(name: &'a str) -> Option<Self> {
        let (file, rest) = name.split_once('.')?;
        // Split at the last dot unless it is inside a selector. A selector's value can contain dots
        // and brackets, but an option name cannot.
        let (section, option) = match rest.rsplit_once('.') {
            Some((section, option)) if !rest.ends_with(']') => (section, Some(option)),
            _ => (rest, None),
        };
        (is_name(file) && option.is_none_or(is_name)).then_some(Self {
            file,
            section: selector(section)?,
            option,
        })
    }
}

fn selector(text: &str) -> Option<Selector<'_>> {
    let Some(unnamed) = text.strip_prefix('@') else {
        return is_name(text).then_some(Selector::Named(text));
    };
    let (kind, inner) = unnamed.strip_suffix(']')?.split_once('[')?;
    if !inner.contains('=') {
        return is_name(kind).then_some(Selector::Numbered(kind, inner.parse().ok()?));
    }
    let several = Selector::ByOptions(kind, inner);
    let conditions = several.conditions();
    let mut options = NameSet::default();
    let is_valid = |&(option, value): &(&str, &str)| {
        let is_first = options.insert(option.into());
        is_first && is_name(option) && !value.is_empty() && is_line(value)
    };
    (is_name(kind) && conditions.iter().all(is_valid)).then_some(match conditions[..] {
        [(option, value)] => Selector::ByOption(kind, option, value),
        _ => several,
    })
}

/// Whether a value is a single line. OpenWrt also treats a NUL byte as the end of a line.
pub(super) fn is_line(value: &str) -> bool {
    !value.contains(['\n', '\r', '\0'])
}
