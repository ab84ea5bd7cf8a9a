//! Finds an earlier line that makes sshd ignore the wanted one.
//!
//! For most keywords, sshd takes the first value that it reads, also through `Include`. Each
//! `Match` block has its own first value.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::edit::Edit;
use super::search::Lines;
use crate::collect::CollectSmall;
use crate::host::Host;
use crate::render::World;
use crate::resource::system::document::Document;
use crate::resource::{Known, Planned};
use crate::text::ssh_config::{self, Setting};
use crate::text::{lines, path, wildcard};
use crate::value::NameSet;

/// A line that sshd reads before the wanted one, and that has the same keyword.
pub(super) struct Rival {
    path: String,
    file: Rc<Lines>,
    at: usize,
}

struct Search<'a> {
    wanted: Setting,
    /// The file of the wanted line.
    path: &'a str,
    known: &'a Known,
    host: &'a dyn Host,
    visited: NameSet,
    rivals: Vec<Rival>,
}

/// Why a search has ended early.
#[derive(PartialEq, Eq)]
enum Found {
    /// An `Include` of the file that has the wanted line.
    File,
    /// A line with the wanted value, after which nothing matters.
    Value,
}

/// The lines with another value that sshd reads before the line of `edit`, in that order. Errors
/// are ignored: an unreadable file only means that a warning is missed.
pub(super) fn rivals(edit: &Edit<'_>, path: &str, known: &Known, host: &dyn Host) -> Vec<Rival> {
    let is_set = edit.is_present && !edit.backrefs;
    let line = edit.line.filter(|_| is_set);
    let wanted = line.and_then(|line| Setting::of(line.as_bytes()));
    let Some(wanted) = wanted.filter(Setting::first_wins) else {
        return Vec::new();
    };
    let mut search = Search {
        wanted,
        path,
        known,
        host,
        visited: NameSet::default(),
        rivals: Vec::new(),
    };
    search.before(edit);
    search.rivals
}

impl Rival {
    /// The `PATH:LINE` of the line.
    pub(super) fn place(&self) -> String {
        format!("{}:{}", self.path, self.at + 1)
    }

    /// Whether a resource of the run removes or replaces the line. An earlier one counts too, since
    /// a dry run has not made its change.
    pub(super) fn is_removed(&self, known: &Known, host: &dyn Host) -> bool {
        let (old, line) = (self.file.to_bytes(), lines::content(self.file.get(self.at)));
        let is_of_file = |resource: &&Planned| {
            let entry_file = resource.entry_file(known, host);
            entry_file.as_deref().unwrap_or(&resource.common.name) == self.path
        };
        let removes = |resource: &Planned, world: &World| {
            if &*resource.common.ensure == "absent" && !resource.is_part() {
                return true;
            }
            let ready = resource.preview(&world.for_content(), host).ok();
            let new = ready.and_then(|ready| ready.edited(&self.path, &old, Some(host)));
            new.is_some_and(|new| lines::split(&new).all(|kept| lines::content(kept) != line))
        };
        let manifests = known.run.manifests.borrow();
        manifests.all().any(|manifest| {
            let mut of_file = manifest.resources.iter().filter(is_of_file);
            of_file
                .any(|resource| manifest.will_run(resource) && removes(resource, &manifest.world))
        })
    }
}

impl Search<'_> {
    fn before(&mut self, edit: &Edit<'_>) -> Option<()> {
        let file = self.known.document::<Lines>(self.path, self.host).ok()?;
        let end = edit.position(&file)?;
        let mut above = end.saturating_sub(MOST_LINES)..end;
        let limit = above.start;
        let header = above.rfind(|at| ssh_config::is_match(file.get(*at)));
        if header.is_none()
            && let Some((directory, _)) = self.path.split_once("/sshd_config.d/")
        {
            match self.file(&format!("{directory}/sshd_config")) {
                Some(Found::Value) => return None,
                Some(Found::File) => {}
                // Without an `Include`, the main file says nothing about the order.
                None => self.rivals.clear(),
            }
        }
        self.lines(self.path, &file, header.map_or(limit, |at| at + 1), end);
        Some(())
    }

    /// Searches the global settings of another file.
    fn file(&mut self, path: &str) -> Option<Found> {
        if path == self.path {
            return Some(Found::File);
        }
        if self.visited.len() == MOST_FILES || !self.visited.insert(path.into()) {
            return None;
        }
        let file = self.known.document::<Lines>(path, self.host).ok()?;
        self.lines(path, &file, 0, file.len().min(MOST_LINES))
    }

    fn lines(&mut self, path: &str, file: &Rc<Lines>, start: usize, end: usize) -> Option<Found> {
        for at in start..end {
            let Some(setting) = Setting::of(file.get(at)) else {
                continue;
            };
            if setting.keyword == "match" {
                break;
            } else if setting.keyword == "include" {
                for pattern in &setting.values {
                    let found = self
                        .included(pattern)
                        .iter()
                        .find_map(|path| self.file(path));
                    if found.is_some() {
                        return found;
                    }
                }
            } else if setting.is_same(&self.wanted) {
                return Some(Found::Value);
            } else if setting.keyword == self.wanted.keyword {
                let (path, file) = (path.into(), file.clone());
                self.rivals.push(Rival { path, file, at });
            }
        }
        None
    }

    /// The files that an argument of `Include` names, in the order in which sshd reads them. The
    /// file of the wanted line counts even if it is yet to be created.
    fn included(&self, pattern: &str) -> Vec<String> {
        let pattern = path::resolve("/etc/ssh", pattern);
        let directory = path::parent(&pattern);
        let mut names = NameSet::default();
        for name in self.host.list(&directory).unwrap_or_default() {
            names.insert(name.into());
        }
        if path::parent(self.path) == directory {
            names.insert(path::name(self.path).into());
        }
        let visible = names.iter().filter(|name| !name.starts_with('.'));
        visible
            .map(|name| path::join(&[&directory, name]))
            .filter(|file| wildcard::matches(&pattern, file))
            .collect_small()
    }
}

/// The maximum number of lines that are searched in each file, so that many lines for one file do
/// not take quadratic time.
const MOST_LINES: usize = 1_000;
/// The maximum number of included files that are searched. It also bounds the recursion.
const MOST_FILES: usize = 64;
