//! The patterns of `.ccmignore` as they travel in a bundle, so that `purge` and `retire` can spare what
//! they list.
//!
//! The file has three fields for each `.ccmignore`, and a NUL ends each field. They are those of
//! [`List`].

use std::path::Path;

use ccm_core::Result;
use ccm_core::host::{Files, IsIgnored};

use super::ignore::Ignored;
use crate::Linux;
use crate::os::errno::io_fault;

/// The file at the top of the site. No listing shows it.
pub(crate) const PATTERNS_FILE: &str = ".ccm-ignored";
/// The maximum size of that file, in bytes.
const LARGEST: u64 = 4 << 20;

/// The patterns of a whole site. Outer folders come first.
#[derive(Default)]
pub(crate) struct Patterns(Vec<List>);

struct List {
    /// The folder of the site in which the patterns count. Empty for its top, or else with a final
    /// slash.
    folder: String,
    /// The path from a `.ccmignore` above the site to the top, in the same form.
    above: String,
    ignored: Ignored,
}

impl Patterns {
    pub(super) fn add(&mut self, folder: &str, above: &str, ignored: Ignored) {
        self.0.push(List {
            folder: folder.to_owned(),
            above: above.to_owned(),
            ignored,
        });
    }

    /// The text of the file. It is empty if there is no pattern.
    pub(crate) fn text(&self) -> String {
        let mut text = String::new();
        for list in &self.0 {
            let patterns = list.ignored.text();
            if !patterns.is_empty() {
                text.extend([&list.folder, "\0", &list.above, "\0", &patterns, "\0"]);
            }
        }
        text
    }

    fn parse(text: &str) -> Result<Self> {
        let (mut patterns, mut fields) = (Self::default(), text.split_terminator('\0'));
        while let (Some(folder), Some(above), Some(lines)) =
            (fields.next(), fields.next(), fields.next())
        {
            patterns.add(folder, above, Ignored::parse(lines)?);
        }
        Ok(patterns)
    }

    /// Whether a path of the site is listed, or is in a listed folder.
    fn cover(&self, path: &str, is_folder: bool) -> bool {
        let mut folders = path.match_indices('/').map(|(end, _)| &path[..end]);
        folders.any(|folder| self.list(folder, true)) || self.list(path, is_folder)
    }

    fn list(&self, path: &str, is_folder: bool) -> bool {
        let verdict = |list: &List| {
            let path = [&*list.above, path.strip_prefix(&list.folder)?].concat();
            list.ignored.verdict(&path, is_folder)
        };
        self.0.iter().rev().find_map(verdict) == Some(true)
    }
}

/// See [`Files::sent_patterns`]. `top` is the folder in which the site was unpacked.
pub(crate) fn sent_patterns(
    machine: &Linux,
    top: &str,
    directory: &str,
) -> Result<Option<Box<IsIgnored>>> {
    let real =
        |path: &str| std::fs::canonicalize(path).map_err(|error| io_fault("open", path, &error));
    let (top, directory) = (real(top)?, real(directory)?);
    let mut folders = directory
        .ancestors()
        .take_while(|folder| folder.starts_with(&top));
    let Some(folder) = folders.find(|folder| folder.join(PATTERNS_FILE).is_file()) else {
        return Ok(None);
    };
    let text = machine.read(&folder.join(PATTERNS_FILE).to_string_lossy(), LARGEST)?;
    let patterns = Patterns::parse(&String::from_utf8_lossy(&text))?;
    let start = directory
        .strip_prefix(folder)
        .map(Path::to_owned)
        .unwrap_or_default();
    Ok(Some(Box::new(move |below, is_folder| {
        patterns.cover(&start.join(below).to_string_lossy(), is_folder)
    })))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_list_counts_from_its_own_folder_and_the_deepest_wins() -> Result<()> {
        let mut patterns = Patterns::default();
        patterns.add(
            "",
            "sites/gw/",
            Ignored::parse("/sites/gw/conf/id\n/conf/a")?,
        );
        patterns.add("", "", Ignored::parse("# a note\n*.key\ncache/")?);
        patterns.add("conf/", "", Ignored::parse("!public.key\n/local")?);
        assert!(!patterns.text().contains("note"));
        let patterns = Patterns::parse(&patterns.text())?;
        for path in [
            "conf/id",
            "conf/tls.key",
            "public.key",
            "conf/local",
            "a/cache/b",
        ] {
            assert!(patterns.cover(path, false), "{path}");
        }
        for path in ["conf/a", "conf/public.key", "local", "cache"] {
            assert!(!patterns.cover(path, false), "{path}");
        }
        Ok(())
    }
}
