//! Reads the named things. `ccm-mini` has this step too, so it leaves all that it can to the sender.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::answer::{Answer, RELOADED};
use super::exclusions::{Exclusion, IfNamed, SQLITE};
use super::names::{Names, parents, refusal};
use crate::error::{Error, Result};
use crate::host::{FileKind, Host, Stat};
use crate::resource::system::diff::is_private_file;
use crate::resource::system::layout::Settings;
use crate::resource::system::real_path;
use crate::resource::{Details, RunCache, look, service, user};
use crate::text::path;
use crate::value::NameSet;

/// Describes the named things, and calls `print` with each line of that answer.
///
/// # Errors
/// If a thing is missing, unreadable or refused, or the files exceed a limit.
pub fn read(names: &Names, host: &dyn Host, print: &mut dyn FnMut(&str)) -> Result<()> {
    let (cache, mut answer) = (RunCache::default(), Answer::new(print));
    let failed =
        |kind, name: &str, error: Error| refusal(&[kind, name].concat(), &error.to_string());
    if cache.layout(host)?.settings == Settings::Uci {
        let mut fields = Vec::from(["openwrt"]);
        for (service, _) in RELOADED {
            if host.stat(&["/etc/init.d/", service].concat())?.is_some() {
                fields.push(service);
            }
        }
        answer.add(&fields);
    }
    for name in names.packages.iter() {
        package(name, host, &mut answer).map_err(|error| failed("package#", name, error))?;
    }
    for name in names.services.iter() {
        service::capture(name, host, &mut answer)
            .map_err(|error| failed("service#", name, error))?;
    }
    for name in names.users.iter() {
        user::capture(name, names, &cache, host, &mut answer)
            .map_err(|error| failed("user#", name, error))?;
    }
    let mut walk = Walk {
        names,
        host,
        answer,
        visited: NameSet::default(),
        parents: NameSet::default(),
        files: 0,
        bytes: 0,
    };
    for name in names.paths.iter() {
        walk.add_name(name)
            .map_err(|error| failed("", name, error))?;
    }
    walk.answer.end();
    Ok(())
}

fn package(name: &str, host: &dyn Host, answer: &mut Answer<'_>) -> Result<()> {
    let (Details::Metadata(fields) | Details::Beside(fields)) = look("package", name, host)?;
    if fields
        .iter()
        .any(|(key, value)| *key == "version" && value.as_text() == Some("absent"))
    {
        return Err(Error::invalid("it is not installed"));
    }
    answer.add(&["package", name]);
    Ok(())
}

/// The walk over all named paths, which may overlap.
struct Walk<'a, 'p> {
    names: &'a Names,
    host: &'a dyn Host,
    answer: Answer<'p>,
    visited: NameSet,
    parents: NameSet,
    /// The number of files and links so far.
    files: usize,
    bytes: usize,
}

impl Walk<'_, '_> {
    fn add_name(&mut self, name: &str) -> Result<()> {
        let folder = real_path::of(&path::parent(name), self.host)?;
        let real = path::join(&[&folder, path::name(name)]);
        if self.host.stat(name)?.is_none() {
            return Err(Error::invalid("it does not exist"));
        }
        if self.is_duplicate(name, &real)? {
            return Ok(());
        }
        self.add_parents(name)?;
        let mut pending = Vec::from([String::new()]);
        while let Some(below) = pending.pop() {
            let path = [name, &below].concat();
            if self.visited.insert(path.as_str().into())
                && !self.leave_out_if_excluded(&path, &[&*real, &below].concat())?
            {
                for child in self.add_path(&path)? {
                    pending.push([&below, "/", &child].concat());
                }
            }
            self.require_limits()?;
        }
        Ok(())
    }

    /// Whether `name` leads through a captured symlink to `real`, which is captured too.
    ///
    /// # Errors
    /// If only the symlink is captured: the site would create a directory in its place.
    fn is_duplicate(&self, name: &str, real: &str) -> Result<bool> {
        match parents(name).find(|above| self.names.has_path(above) && self.is_link(above)) {
            Some(link) if !self.names.has_tree(real) => Err(Error::invalid(format!(
                "{link} is captured as a symlink, so name {real} instead"
            ))),
            link => Ok(link.is_some()),
        }
    }

    fn is_link(&self, path: &str) -> bool {
        matches!(self.host.stat(path), Ok(Some(found)) if found.kind == FileKind::Symlink)
    }

    fn add_parents(&mut self, name: &str) -> Result<()> {
        for parent in parents(name) {
            if !TOP_LEVEL.split(' ').any(|usual| usual == parent)
                && self.parents.insert(parent.into())
                && let Some(found) = self.host.stat_target(parent)?
            {
                self.describe("directory", parent, &found);
                if self.is_link(parent) {
                    self.answer.add(&["behind link", parent]);
                }
            }
        }
        Ok(())
    }

    /// Returns whether the path is left out. `real` is the same path without symlinks above it.
    fn leave_out_if_excluded(&mut self, path: &str, real: &str) -> Result<bool> {
        let reason = match Exclusion::of(real).or_else(|| Exclusion::of(path)) {
            _ if path.contains(char::REPLACEMENT_CHARACTER) => "has a name that is not UTF-8",
            Some(kind) if !self.names.paths.contains(path) => kind.reason,
            Some(kind) if kind.if_named == IfNamed::Refuse => {
                return Err(Error::invalid([real, " ", kind.reason].concat()));
            }
            _ => return Ok(false),
        };
        self.answer.leave_out(path, reason);
        Ok(true)
    }

    /// Describes one path, and returns the names in it that are to be read too.
    fn add_path(&mut self, path: &str) -> Result<Vec<String>> {
        let gone = || Error::invalid([path, " was removed meanwhile"].concat());
        let found = self.host.stat(path)?.ok_or_else(gone)?;
        match found.kind {
            FileKind::Directory => {
                self.describe("directory", path, &found);
                if self.names.has_tree(path) {
                    return self.host.list(path);
                }
            }
            FileKind::Symlink => {
                self.files += 1;
                self.answer
                    .add(&["link", path, &self.host.read_link(path)?]);
            }
            FileKind::Regular if !self.names.paths.contains(path) && self.is_of_database(path) => {
                self.answer.leave_out(
                    path,
                    "belongs to a database, which each run would roll back",
                );
            }
            FileKind::Regular if found.size <= MAX_FILE => {
                let content = self.host.read_unfollowed(path, MAX_FILE)?;
                self.files += 1;
                self.bytes += content.len();
                let is_private = is_private_file(path, self.host);
                self.describe(
                    if is_private { "private file" } else { "file" },
                    path,
                    &found,
                );
                self.answer.add_data(&content);
            }
            FileKind::Regular => self.answer.leave_out(path, "is larger than 1 MiB"),
            FileKind::Special(_) => self.answer.leave_out(path, "is a special file"),
        }
        Ok(Vec::new())
    }

    /// Whether a file is an SQLite database, or a journal beside one.
    fn is_of_database(&self, path: &str) -> bool {
        let is_database = |path: &str| {
            matches!(self.host.stat(path), Ok(Some(found)) if found.kind == FileKind::Regular)
                && (self.host.read_start(path, SQLITE.len())).is_ok_and(|start| start == SQLITE)
        };
        let endings = ["", "-wal", "-shm", "-journal"].iter();
        endings
            .filter_map(|ending| path.strip_suffix(ending))
            .any(is_database)
    }

    fn describe(&mut self, kind: &str, path: &str, found: &Stat) {
        self.answer.add(&[
            kind,
            path,
            &found.mode.to_string(),
            &found.uid.to_string(),
            &self.host.user_name(found.uid).unwrap_or_default(),
            &found.gid.to_string(),
            &self.host.group_name(found.gid).unwrap_or_default(),
        ]);
    }

    fn require_limits(&self) -> Result<()> {
        let limit = if self.files > 1000 {
            "1,000 files and links"
        } else if self.bytes > 16 << 20 {
            "16 MiB"
        } else if self.visited.len() > 10_000 {
            "10,000 paths"
        } else {
            return Ok(());
        };
        Err(Error::limit(format!(
            "the site would have more than {limit}: name less, or use file#/PATH for a directory \
             without its content"
        )))
    }
}

const MAX_FILE: u64 = 1 << 20;

/// The directories that belong to the system, and do not come along as parents.
const TOP_LEVEL: &str =
    "/bin /boot /dev /etc /home /lib /lib64 /media /mnt /opt /root /run /sbin /srv /tmp /usr /var";
