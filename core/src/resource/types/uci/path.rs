//! The name of a `uci` resource: a file, a section and perhaps an option.

use crate::resource::system::uci::Selector;

/// The parts of `file.section.option`.
pub(super) struct Path<'a> {
    pub(super) file: &'a str,
    pub(super) section: Selector<'a>,
    pub(super) option: Option<&'a str>,
}

impl<'a> Path<'a> {
    pub(super) fn parse(name: &'a str) -> Option<Self> {
        let (file, rest) = name.split_once('.')?;
        // The value in a selector can have dots and brackets. The name of an option has neither.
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
    let Some((option, value)) = inner.split_once('=') else {
        return is_name(kind).then_some(Selector::Numbered(kind, inner.parse().ok()?));
    };
    let value = unquoted(value);
    let is_valid = is_name(kind) && is_name(option) && !value.is_empty() && is_line(value);
    is_valid.then_some(Selector::ByOption(kind, option, value))
}

/// A value without the quotes that `uci show` puts around it.
fn unquoted(value: &str) -> &str {
    let inside = |quote: char| {
        let inner = value.strip_prefix(quote)?.strip_suffix(quote)?;
        (!inner.contains(quote)).then_some(inner)
    };
    inside('\'').or_else(|| inside('"')).unwrap_or(value)
}

/// Whether a text can name a file or a type of section.
pub(super) fn is_name(text: &str) -> bool {
    let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_-".contains(&letter);
    !text.is_empty() && text.bytes().all(is_plain)
}

/// Whether a value stays in its line of the file. For OpenWrt, a zero byte ends the line too.
pub(super) fn is_line(value: &str) -> bool {
    !value.contains(['\n', '\r', '\0'])
}
