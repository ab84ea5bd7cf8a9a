//! The file `os-release`, and the older release files of the same format.

use alloc::string::String;
use alloc::vec::Vec;

/// Lines of `NAME=value`. The value can have single or double quotes.
#[derive(Debug)]
pub struct OsRelease(Vec<(String, String)>);

impl OsRelease {
    /// Reads the text of a file. Lines of another form are ignored.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let entry = |line: &str| {
            let (name, value) = line.trim().split_once('=')?;
            let quoted = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
            let value = quoted('"').or_else(|| quoted('\'')).unwrap_or(value);
            Some((name.into(), value.into()))
        };
        let lines = text.lines().filter(|line| !line.starts_with('#'));
        Self(lines.filter_map(entry).collect())
    }

    /// The last value of the variable `name`; empty if the file does not set it.
    #[must_use]
    pub fn get(&self, name: &str) -> &str {
        let found = self.0.iter().rfind(|(known, _)| known == name);
        found.map_or("", |(_, value)| value)
    }

    /// The distribution's `ID`, followed by the distributions in `ID_LIKE` that it derives from.
    pub(crate) fn ids(&self) -> impl Iterator<Item = &str> {
        let related = self.get("ID_LIKE").split_ascii_whitespace();
        [self.get("ID")].into_iter().chain(related)
    }
}
