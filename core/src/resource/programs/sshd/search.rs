//! Lists settings in the order in which sshd reads them, also through `Include`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Lint, Severity};
use crate::host::Host;
use crate::resource::system::text_file;
use crate::text::ssh_config::{self, Setting};
use crate::text::{glob, lines, path};
use crate::value::{NameSet, Text};

/// A line with a setting.
#[derive(Clone)]
pub(crate) struct Entry {
    pub(super) path: Text,
    at: usize,
    /// The line without its line ending.
    pub(super) line: Vec<u8>,
    pub(super) setting: Setting,
}

/// Parts of the keywords that decide who can log in.
const OF_LOGIN: &str = "authentication authorized pubkey permitroot trusteduser usepam";

/// Returns the line of a file with this index.
type LineAt<'a, 'f> = &'a dyn Fn(usize) -> &'f [u8];

/// Returns the content that a file is about to get, if it changes.
pub(crate) type Changed<'a> = dyn Fn(&str) -> Option<Vec<u8>> + 'a;

struct Search<'a> {
    /// The file at which the search ends.
    path: &'a str,
    host: &'a dyn Host,
    changed: &'a Changed<'a>,
    /// Whether the lines after a `Match` are searched too.
    enters_blocks: bool,
    visited: NameSet,
    entries: Vec<Entry>,
}

/// The settings that sshd reads before line `end` of a file. Inside a `Match` block, only those of
/// that block count.
pub(crate) fn before(path: &str, line: LineAt<'_, '_>, end: usize, host: &dyn Host) -> Vec<Entry> {
    let mut search = Search::new(path, host);
    let limit = end.saturating_sub(MOST_LINES);
    let header = (limit..end).rfind(|at| ssh_config::is_match(line(*at)));
    if header.is_none()
        && let Some((directory, _)) = path.split_once("/sshd_config.d/")
        && !search.file(&format!("{directory}/sshd_config"))
    {
        // Without an `Include`, the main file says nothing about the order.
        search.entries.clear();
    }
    let above = header.map_or(limit, |at| at + 1)..end;
    search.lines(path, &mut above.map(|at| (at, line(at))));
    search.entries
}

/// All settings of the file `main`, with those of its included files.
pub(super) fn settings(
    main: &str,
    enters_blocks: bool,
    changed: &Changed<'_>,
    host: &dyn Host,
) -> Vec<Setting> {
    let mut search = Search::new("", host);
    (search.enters_blocks, search.changed) = (enters_blocks, changed);
    search.file(main);
    let entries = search.entries.into_iter();
    entries.map(|entry| entry.setting).collect()
}

/// The file `main`, and the files that it includes.
pub(super) fn files(main: &str, host: &dyn Host) -> NameSet {
    let mut search = Search::new("", host);
    search.enters_blocks = true;
    search.file(main);
    search.visited
}

/// Whether the file `main` has settings, but no `Include` that leads to `path`.
pub(super) fn is_left_out(path: &str, main: &str, host: &dyn Host) -> bool {
    let mut search = Search::new(path, host);
    search.enters_blocks = true;
    !search.file(main) && !search.entries.is_empty() && search.visited.len() < MOST_FILES
}

/// Whether `path` is the file `main`, or an `Include` leads there.
pub(super) fn reaches(path: &str, main: &str, host: &dyn Host) -> bool {
    let mut search = Search::new(path, host);
    search.enters_blocks = true;
    search.file(main)
}

/// Those of the `earlier` settings that sshd prefers to `wanted`, the strongest first.
pub(crate) fn rivals(wanted: &Setting, earlier: &[Entry]) -> Vec<Entry> {
    earlier
        .iter()
        .filter(|entry| entry.setting.keyword == wanted.keyword)
        .take_while(|entry| wanted.first_wins() && !entry.setting.is_same(wanted))
        .cloned()
        .collect()
}

impl Entry {
    /// The slip that this line overrides a later one. A line that limits the ways to log in can
    /// lock the operator out, so its slip has no name.
    pub(super) fn slip(&self, text: String) -> Error {
        let Setting { keyword, values } = &self.setting;
        let is_of_login = OF_LOGIN.split(' ').any(|part| keyword.contains(part));
        if is_of_login && !values.iter().any(|value| value.eq_ignore_ascii_case("yes")) {
            return Error::invalid(text).with_severity(Severity::FailsResource);
        }
        Error::invalid(text).named(Lint::SshdFirstValue)
    }

    /// The `PATH:LINE` of the line.
    pub(crate) fn place(&self) -> String {
        format!("{}:{}", self.path, self.at + 1)
    }
}

impl<'a> Search<'a> {
    fn new(path: &'a str, host: &'a dyn Host) -> Self {
        Self {
            path,
            host,
            changed: &|_| None,
            enters_blocks: false,
            visited: NameSet::default(),
            entries: Vec::new(),
        }
    }

    /// Adds the global settings of another file. Returns whether the search has ended.
    fn file(&mut self, path: &str) -> bool {
        if path == self.path {
            return true;
        }
        if self.visited.len() == MOST_FILES || !self.visited.insert(path.into()) {
            return false;
        }
        let on_disk = || text_file::read(path, self.host).unwrap_or_default();
        let file = (self.changed)(path).unwrap_or_else(on_disk);
        self.lines(path, &mut lines::split(&file).take(MOST_LINES).enumerate())
    }

    /// As [`Search::file`], for numbered lines.
    fn lines(&mut self, path: &str, numbered: &mut dyn Iterator<Item = (usize, &[u8])>) -> bool {
        let path = Text::from(path);
        for (at, line) in numbered {
            let Some(setting) = Setting::of(line) else {
                continue;
            };
            match &*setting.keyword {
                "match" if !self.enters_blocks => break,
                "include" => {
                    for pattern in &setting.values {
                        if self.included(pattern).iter().any(|path| self.file(path)) {
                            return true;
                        }
                    }
                }
                _ => self.entries.push(Entry {
                    path: path.clone(),
                    at,
                    line: lines::content(line).into(),
                    setting,
                }),
            }
        }
        false
    }

    /// The files that an argument of `Include` names, in the order in which sshd reads them. The
    /// file at which the search ends counts even if it is yet to be created.
    fn included(&self, pattern: &str) -> Vec<Text> {
        let pattern = path::resolve("/etc/ssh", pattern);
        let (directory, pattern) = (path::parent(&pattern), pattern.replace("[!", "[^"));
        let mut files = NameSet::default();
        files.add(self.path);
        for name in self.host.list(&directory).unwrap_or_default() {
            files.add(&path::join(&[&directory, &name]));
        }
        let visible = files
            .iter()
            .filter(|file| !path::name(file).starts_with('.'));
        visible
            .filter(|file| glob::matches(&pattern, file))
            .cloned()
            .collect()
    }
}

/// The maximum number of lines that are searched in each file, so that many lines for one file do
/// not take quadratic time.
pub(super) const MOST_LINES: usize = 1_000;
/// The maximum number of included files that are searched. It also bounds the recursion.
const MOST_FILES: usize = 64;
