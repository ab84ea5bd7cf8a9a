//! Finds the dropped things that must stay, since a thing that stays needs them.
//!
//! A site cannot take back a file that it has replaced. If it took back only what it has created,
//! PAM could lose the script that it calls, and a firewall the rule that admits ssh.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::host::FileKind;
use crate::resource::access::{self, Programs};
use crate::resource::retire::{Dropped, Finder, Found, Site, is_read_for_access};
use crate::resource::system::real_path;
use crate::text::path;
use crate::value::{NameMap, NameSet};

/// What the staying things need.
#[derive(Default)]
pub(super) struct Needs {
    paths: NameMap<Need>,
    programs: Vec<(Programs, Need)>,
    /// The paths whose symlinks were followed.
    resolved: NameSet,
}

/// Why a thing is needed.
#[derive(Clone)]
pub(super) struct Need {
    pub(super) reason: String,
    /// Whether the record still has the thing that needs it. The need may end then.
    pub(super) may_end: bool,
}

impl Needs {
    /// Keeps the unit or script of a service that stays. If the site has written that, the files
    /// that it names stay too.
    pub(super) fn add_service(&mut self, service: &Found, site: &Site, finder: &Finder<'_>) {
        let need = Need {
            reason: "a service that stays needs it".into(),
            may_end: false,
        };
        for path in &service.needs {
            self.paths.insert(path.as_str().into(), need.clone());
            if site.is_own_file(path) {
                self.add_named_in(path, &need, finder);
            }
        }
    }

    /// Keeps what a dropped thing that stays names, and what its program reads.
    pub(super) fn add(&mut self, thing: &Dropped, may_end: bool, site: &Site, finder: &Finder<'_>) {
        let Dropped { entry, found } = thing;
        if found.is_whole_file && !found.has_own_text {
            return;
        }
        let need = |how: &str| Need {
            reason: format!("{} stays, and {how}", entry.id()),
            may_end,
        };
        let programs = found.configures & !managed_firewalls(thing, site);
        if programs != 0 {
            self.programs
                .push((programs, need("a login may depend on both")));
        }
        if !found.is_whole_file {
            return;
        }
        // The text of another user must keep nothing.
        let is_trusted = |uid| uid == 0 || uid == finder.host.current().0;
        match finder.host.stat(&entry.name) {
            Ok(Some(stat)) if is_trusted(stat.uid) && stat.kind == FileKind::Symlink => {
                if let Ok(target) = finder.host.read_link(&entry.name) {
                    let folder = finder.target(&path::parent(&entry.name));
                    self.add_path(
                        &path::resolve(&folder, &target),
                        &need("leads to it"),
                        finder,
                    );
                }
            }
            Ok(Some(stat)) if is_trusted(stat.uid) && stat.kind == FileKind::Regular => {
                self.add_named_in(&entry.name, &need("names it"), finder);
            }
            Ok(_) | Err(_) => {}
        }
    }

    /// Why a thing that would be retired must stay.
    pub(super) fn of(&self, thing: &Found) -> Option<&Need> {
        let mut paths = thing.keys.iter().filter(|_| thing.is_whole_file);
        paths.find_map(|path| self.paths.get(path)).or_else(|| {
            let mut all = self.programs.iter();
            Some(&all.find(|(programs, _)| programs & thing.serves != 0)?.1)
        })
    }

    /// Keeps the absolute paths in a file.
    fn add_named_in(&mut self, file: &str, need: &Need, finder: &Finder<'_>) {
        let bytes = finder.host.read(file, LARGEST).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        let ends_word = |letter: char| letter <= ' ' || SEPARATORS.contains(letter);
        let words = text
            .split(ends_word)
            .map(|word| word.trim_start_matches(PREFIXES));
        for word in words.filter(|word| path::is_absolute(word)) {
            self.add_path(&path::clean(word), need, finder);
        }
    }

    /// Keeps a path, and the symlinks on the way to its end. The files of ssh, sudo and doas go all
    /// the same, since they may grant a login.
    fn add_path(&mut self, path: &str, need: &Need, finder: &Finder<'_>) {
        if !self.resolved.insert(path.into()) {
            return;
        }
        let resolved = real_path::with_links(path, finder.host);
        let (end, links) = resolved.unwrap_or_else(|_| (path.into(), Vec::new()));
        for path in links.iter().chain([&end]) {
            if !self.paths.contains_key(path) && !is_read_for_access(path, finder) {
                self.paths.insert(path.as_str().into(), need.clone());
            }
        }
    }
}

/// Those firewalls of a staying file that the site still manages, so that a dropped rule must go.
/// A main file is never deeper than the files that it includes.
fn managed_firewalls(thing: &Dropped, site: &Site) -> Programs {
    if access::firewalls(thing.found.configures) == 0 {
        return 0;
    }
    let depth = |path: &str| path.matches('/').count();
    let paths = site.things.named_paths();
    let above = paths.filter(|path| depth(path) <= depth(&thing.entry.name));
    access::firewalls(above.fold(0, |all, path| all | access::of_file(path)))
}

/// What ends a path in a script, a unit or a table, besides white space.
const SEPARATORS: &str = "=\"';:,`|&<>(){}[]";
/// What can come directly before a path, as in `#!/bin/sh` and `ExecStart=-/bin/true`.
const PREFIXES: [char; 5] = ['-', '+', '!', '@', '#'];
/// The largest file that is searched for paths, in bytes.
const LARGEST: u64 = 1 << 20;
