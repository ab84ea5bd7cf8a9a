//! OpenSSH's server. `settings` reads its files, `keys` knows where it looks for keys, and `guard`
//! keeps it able to start.
//!
//! This file finds the settings that sshd ignores, because it takes the first value of most keywords.
//! `search` finds the earlier lines, and `others` says what the rest of the run does to them. A
//! real run looks after its last resource, since any resource or command may add or remove a line.
//!
//! Errors are ignored: an unreadable file only means that a finding is missed.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Lint};
use crate::host::{FileKind, Host};
use crate::resource::review::{Moment, finding};
use crate::resource::types::file::File;
use crate::resource::types::line::Line;
use crate::resource::{DesiredState, Ready, RunCache};
use crate::text::ssh_config::{self, Reader};
use crate::text::{lines, path};

mod guard;
mod keys;
mod others;
mod search;
mod settings;

pub(crate) use guard::Guard;
pub use keys::key_paths;
pub(crate) use keys::{AUTHORITIES, KEY_COMMAND, REVOKED, key_file};
pub(crate) use search::{Changed, Entry, before, rivals};
pub(crate) use settings::{Config, files, host_keys, needs, reads};

/// A resource that writes settings of sshd.
#[derive(Debug)]
pub(crate) struct Settings {
    /// Whether an earlier `line` has begun a `Match` block in the file of this one.
    follows_match: bool,
}

impl Settings {
    /// Call this at the turn of the resource. `None` if it does not concern sshd.
    pub(crate) fn of(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Option<Self> {
        let follows_match = match resource.own::<Line>() {
            Some(line) => {
                let path = line.file_of_sshd(&resource.common)?;
                cache.with_match.borrow().contains(path)
            }
            None if files_of(resource, cache, host).is_empty() => return None,
            None => false,
        };
        Some(Self { follows_match })
    }

    /// The settings that sshd ignores, and a drop-in that it does not read.
    pub(crate) fn findings(
        &self,
        resource: &Ready,
        moment: Moment,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Vec<Error> {
        let is_pending = match moment {
            Moment::Dry { is_pending } => Some(is_pending),
            Moment::Early | Moment::End => None,
        };
        let overridden = self.overridden(resource, is_pending, cache, host);
        let slips = overridden
            .iter()
            .filter_map(|setting| setting.slip(cache, host));
        // A resource that has not run may add the `Include`.
        let is_final = |_: &String| {
            let manifests = cache.run.manifests.borrow();
            moment == Moment::End || manifests.writers(MAIN, cache, host).next().is_none()
        };
        let unread = unread_drop_in(resource, cache, host)
            .filter(is_final)
            .map(|path| {
                let text = format!(
                    "sshd does not read {path}, because no `Include` of {MAIN} matches it: add an \
                 `Include` at the top of that file, or rename the drop-in"
                );
                finding(Lint::UnreadDropIn, text, true)
            });
        slips.chain(unread).collect()
    }

    /// The settings that have earlier lines with another value. In a dry run, `is_pending` says
    /// whether a change was left out.
    fn overridden(
        &self,
        resource: &Ready,
        is_pending: Option<bool>,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Vec<Overridden> {
        let Some(line) = resource.own::<Line>() else {
            return overridden(resource, is_pending == Some(true), cache, host);
        };
        // A dry run has not added the `Match` line that begins this line's block.
        if is_pending.is_some() && self.follows_match {
            return Vec::new();
        }
        let rivals = line.preferred_lines(&resource.common, self.follows_match, cache, host);
        let found = (!rivals.is_empty()).then_some(Overridden { own: None, rivals });
        found.into_iter().collect()
    }
}

/// A setting of a resource, with the earlier lines that have another value.
struct Overridden {
    /// `None` for a `line`.
    own: Option<Entry>,
    rivals: Vec<Entry>,
}

/// Examines the files of a resource that has run. `is_pending` says that a dry run has left out its
/// change.
fn overridden(
    resource: &Ready,
    is_pending: bool,
    cache: &RunCache,
    host: &dyn Host,
) -> Vec<Overridden> {
    let mut found = Vec::new();
    let paths = files_of(resource, cache, host);
    if paths.is_empty() {
        return found;
    }
    let desired_state = wants_of(resource, host);
    for path in &paths {
        let edited = |old: &[u8]| resource.edited(path, old, Some(host)).unwrap_or_default();
        let Some(old) = read(path, host) else {
            continue;
        };
        let file = if is_pending { edited(&old) } else { old };
        // In an empty file, a resource leaves just its own lines.
        let part = (!desired_state.is_whole(path)).then(|| edited(b""));
        let is_own = |line: &[u8]| part.as_ref().is_none_or(|part| has_line(part, line));
        examine(path, &file, &is_own, host, &mut found);
    }
    found
}

impl Overridden {
    /// The slip, unless the run removes the earlier lines, or the site has meant the exception.
    fn slip(&self, cache: &RunCache, host: &dyn Host) -> Option<Error> {
        let mut rivals = self.rivals.iter();
        let winner = rivals.find(|rival| !rival.is_removed(cache, host))?;
        let Some(own) = &self.own else {
            return Some(winner.slip(format!(
                "sshd ignores this line, because it takes the first value, from {}: remove that \
                 line, or replace it with `pattern`",
                winner.place()
            )));
        };
        let is_elsewhere = winner.path != own.path;
        if is_elsewhere && winner.is_decided_by_site(cache, host) {
            return None;
        }
        // A README among the drop-ins repeats words too.
        if !is_elsewhere && winner.path.contains(DROP_INS) && !winner.path.ends_with(".conf") {
            return None;
        }
        let line = lines::text(&own.line);
        let keyword = line.trim_start().split([' ', '\t', '=']).next()?;
        let remedy = if is_elsewhere && winner.path.contains(DROP_INS) {
            "into a drop-in whose name sorts before that file"
        } else {
            "above it"
        };
        let text = format!(
            "sshd ignores {keyword} at {}, because it takes the first value, from {}: remove that \
             line, or put the setting {remedy}",
            own.place(),
            winner.place()
        );
        Some(winner.slip(text))
    }
}

/// A drop-in of a resource that sshd does not read at all.
fn unread_drop_in(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Option<String> {
    // Other files there, such as `README` or `10-old.conf.off`, are not meant to be read.
    let is_unread = |path: &str| {
        let name = path
            .strip_prefix(MAIN)
            .and_then(|rest| rest.strip_prefix(".d/"));
        name.filter(|name| !name.contains('/')).is_some_and(|name| {
            let is_numbered = name.starts_with(|first: char| first.is_ascii_digit());
            (name.ends_with(".conf") || (is_numbered && !name.contains('.')))
                && search::is_left_out(path, MAIN, host)
        })
    };
    match resource
        .own::<Line>()
        .filter(|_| &*resource.common.ensure != "absent")
    {
        Some(line) => {
            let path = line.path.as_deref().unwrap_or(&resource.common.name);
            is_unread(path).then(|| path.into())
        }
        None => files_of(resource, cache, host)
            .into_iter()
            .find(|path| is_unread(path)),
    }
}

/// The values of each line with a keyword, in the order in which sshd reads them. `enters_blocks`
/// adds the lines below a `Match`.
pub(crate) fn values_of(keyword: &str, enters_blocks: bool, host: &dyn Host) -> Vec<Vec<String>> {
    let settings = search::settings(MAIN, enters_blocks, &|_| None, host).into_iter();
    let found = settings.filter(|setting| setting.keyword == keyword);
    found.map(|setting| setting.values).collect()
}

/// The files of sshd that a resource writes.
fn files_of(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Vec<String> {
    let (kind, name) = (resource.kind, &*resource.common.name);
    if !kind.is_path || kind.interaction.is_part || &*resource.common.ensure == "absent" {
        return Vec::new();
    }
    let validate = resource
        .own::<File>()
        .and_then(|file| file.validate.as_ref());
    if validate.is_some_and(|command| Reader::of("", command.words()) == Some(Reader::Server))
        && path::name(name).starts_with("sshd_config")
        && &*resource.common.ensure == "present"
    {
        return [name.into()].into();
    }
    // The name alone rules out most resources, which saves listing their paths.
    if !name.starts_with(MAIN) && !MAIN.starts_with(name) {
        return Vec::new();
    }
    let is_read = |path: &&str| {
        let rest = path.strip_prefix(MAIN);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(".d/"))
    };
    let writes = resource.writes(cache, host);
    writes.files().filter(is_read).map(String::from).collect()
}

/// Adds the overridden settings of one file to `found`.
fn examine(
    path: &str,
    file: &[u8],
    is_own: &dyn Fn(&[u8]) -> bool,
    host: &dyn Host,
    found: &mut Vec<Overridden>,
) {
    let all: Vec<&[u8]> = lines::split(file).take(search::MOST_LINES).collect();
    let mut end = 0;
    for block in all.chunk_by(|_, next| !ssh_config::is_match(next)) {
        end += block.len();
        let entries = before(path, &|at| all[at], end, host);
        for (index, entry) in entries.iter().enumerate() {
            if &*entry.path != path || !is_own(&entry.line) || found.len() == MOST_SETTINGS {
                continue;
            }
            let (own, rivals) = (
                Some(entry.clone()),
                rivals(&entry.setting, &entries[..index]),
            );
            if !rivals.is_empty() {
                found.push(Overridden { own, rivals });
            }
        }
    }
}

/// The content of a file, which is empty if the file is missing. `None` if it is too large.
fn read(path: &str, host: &dyn Host) -> Option<Vec<u8>> {
    match host.stat_target(path).ok()? {
        Some(found) if found.size > LARGEST || found.kind != FileKind::Regular => None,
        Some(_) => host.read(path, LARGEST).ok(),
        None => Some(Vec::new()),
    }
}

fn wants_of(resource: &Ready, host: &dyn Host) -> DesiredState {
    let mut desired_state = DesiredState::default();
    resource.desired_state(Some(host), &mut desired_state);
    desired_state
}

fn has_line(file: &[u8], line: &[u8]) -> bool {
    lines::split(file).any(|own| lines::content(own) == line)
}

pub(crate) const MAIN: &str = "/etc/ssh/sshd_config";
const DROP_INS: &str = "/sshd_config.d/";
/// The largest file that is examined, so that many blocks in one file do not take quadratic time.
const LARGEST: u64 = 128 << 10;
/// The maximum number of findings for one resource. sshd has about as many keywords.
const MOST_SETTINGS: usize = 100;
