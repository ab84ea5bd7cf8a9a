//! Adds paths to those that `lbu commit` saves on a diskless Alpine.
//!
//! lbu saves `/etc` without the regular files of `/etc/init.d`, and the paths that a line with `+`
//! in [`LISTS`] names. ccm lists the files and links that it writes, and the homes that it creates.
//! It lists no other directory, since lbu would save all data in there, and could fill the card.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::{Attributes, Content, FileKind, Host};
use crate::resource::system::managed::with_parents;
use crate::resource::system::paths::make_parents;
use crate::resource::system::text_file;
use crate::text::{folder, glob};

/// The lines of all lists.
pub(crate) struct Lists {
    /// The paths in ccm's own list.
    own: Vec<String>,
    /// The other lines: `+` or `-`, and a pattern.
    others: Vec<String>,
    has_changed: bool,
}

impl Lists {
    pub(crate) fn read(host: &dyn Host) -> Self {
        let lines = |name: &str| {
            let text = text_file::read(&format!("{LISTS}/{name}"), host).unwrap_or_default();
            let text = String::from_utf8_lossy(&text);
            text.lines()
                .map(|line| line.trim().into())
                .collect::<Vec<String>>()
        };
        let names = host.list(LISTS).unwrap_or_default();
        let others = names
            .iter()
            .filter(|name| name.ends_with(".list") && *name != OWN);
        let own = lines(OWN);
        let own = own
            .iter()
            .filter_map(|line| Some(format!("/{}", line.strip_prefix('+')?)));
        Self {
            own: own.collect(),
            others: others.flat_map(|name| lines(name)).collect(),
            has_changed: false,
        }
    }

    /// Whether a commit loses a path, although the user has not excluded it.
    pub(crate) fn loses(&self, path: &str, kind: FileKind) -> bool {
        let is_script = kind == FileKind::Regular && folder::is_in(path, "/etc/init.d");
        let names = |pattern: &str| {
            with_parents(path)
                .any(|above| glob::matches(pattern.trim_matches('/'), above.trim_matches('/')))
        };
        let mut others = self
            .others
            .iter()
            .filter_map(|line| line.strip_prefix(['+', '-']));
        // `+etc` does not cover the scripts.
        (is_script || !folder::is_in(path, "/etc"))
            && !others.any(|pattern| pattern != "etc" && names(pattern))
            && !self.own.iter().any(|pattern| names(pattern))
    }

    pub(crate) fn add(&mut self, path: &str) {
        // A line is a pattern, in which these characters do not stand for themselves.
        self.own
            .push(path.replace(['\n', '\r', '*', '[', '\\'], "?"));
        self.has_changed = true;
    }

    /// Drops the paths that are gone.
    pub(crate) fn prune(&mut self, host: &dyn Host) {
        let count = self.own.len();
        (self.own).retain(|path| path.contains('?') || !matches!(host.stat(path), Ok(None)));
        self.has_changed |= self.own.len() != count;
    }

    pub(crate) fn write(&self, host: &mut dyn Host) -> Result<()> {
        if !self.has_changed {
            return Ok(());
        }
        let path = format!("{LISTS}/{OWN}");
        let text: String = self
            .own
            .iter()
            .flat_map(|path| ["+", &path[1..], "\n"])
            .collect();
        make_parents(&path, &Attributes::of_mode(0o755), host)?;
        let content = Content::Bytes(text.as_bytes());
        host.write(&path, content, &Attributes::of_mode(0o644))
            .map(drop)
    }
}

const LISTS: &str = "/etc/apk/protected_paths.d";
const OWN: &str = "ccm.list";
