//! Recognises a job that somebody has written without ccm, so that it does not run twice.
//!
//! `table` adopts such a line in the crontab that ccm writes anyway. Other crontabs are only read.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;

use super::daemon::{Daemon, Dialect};
use super::table::Table;
use super::{Cron, schedule};
use crate::host::Host;
use crate::resource::programs::cron::{FOLDER, LONGER_PATH, is_name_letter};
use crate::resource::system::text_file::TextFile;
use crate::resource::{Context, RunCache};
use crate::value::NameMap;

/// The paths of the system crontabs that have each unmarked job, by the job's [`key`]. They are
/// searched once in a run.
#[derive(Debug, Default)]
pub(crate) struct SystemJobs(OnceCell<NameMap<Vec<String>>>);

impl Cron {
    /// The [`key`] of this job. Only a system crontab names the user.
    pub(super) fn key(&self, has_user: bool) -> Option<String> {
        let user = if has_user { &self.user } else { "" };
        let rest = format!("{user} {}", self.command.as_deref()?.trim());
        key(self.schedule.as_deref()?, &rest)
    }

    /// A warning if a crontab that ccm does not write has this job too.
    pub(super) fn copy_warning(
        &self,
        daemon: &Daemon,
        cx: &Context<'_, Self>,
        host: &dyn Host,
    ) -> Option<String> {
        let (of_user, of_system) = (self.key(false)?, self.key(true)?);
        let has = |path: &str, key: &str| {
            read(path, cx.cache, host).is_some_and(|table| !table.unmarked_lines(key).is_empty())
        };
        let spools = match daemon.dialect {
            Dialect::Debian => &SPOOLS[..1],
            Dialect::Cronie | Dialect::BusyBox => &SPOOLS,
        };
        let in_spool = (spools.iter().chain(&daemon.tables))
            .map(|folder| format!("{folder}/{}", self.user))
            .find(|path| has(path, &of_user));
        let path = in_spool.or_else(|| {
            let all = (cx.cache.run.system_jobs.0).get_or_init(|| system_jobs(cx.cache, host));
            let own = format!("{FOLDER}/{}", cx.common.name);
            // Read the file again, since an earlier resource may have changed it.
            let is_copy = |path: &&String| **path != own && has(path, &of_system);
            all.get(&of_system)?.iter().find(is_copy).cloned()
        })?;
        Some(format!(
            "the crontab {path} has the same job, so it runs twice: remove it there"
        ))
    }
}

/// Reads a crontab. Errors are ignored, since only a warning depends on the result.
fn read(path: &str, cache: &RunCache, host: &dyn Host) -> Option<Rc<Table>> {
    let file = TextFile::at(path, host).ok().filter(|file| file.exists)?;
    file.document(cache, host).ok()
}

fn system_jobs(cache: &RunCache, host: &dyn Host) -> NameMap<Vec<String>> {
    let names = host.list(FOLDER).unwrap_or_default();
    let files = (names.iter())
        .filter(|name| name.bytes().all(is_name_letter))
        .map(|name| (format!("{FOLDER}/{name}"), cache.has_job(name)));
    let mut jobs = NameMap::<Vec<String>>::default();
    for (path, is_of_job) in files.chain([("/etc/crontab".into(), false)]) {
        // The only line of a job's own file has no marker, but belongs to that job.
        let table = read(&path, cache, host).filter(|table| !(is_of_job && table.is_lone_job()));
        for key in table.iter().flat_map(|table| table.unmarked_keys()) {
            jobs.or_default(key).push(path.clone());
        }
    }
    jobs
}

/// The [`key`] of a job's line.
pub(super) fn key_of_line(line: &str) -> Option<String> {
    let mut rest = line.trim_ascii_start();
    let (all, fields) = (rest, if rest.starts_with('@') { 1 } else { 5 });
    for _ in 0..fields {
        rest = rest.split_once([' ', '\t'])?.1.trim_ascii_start();
    }
    let schedule = all.strip_suffix(rest)?.trim_ascii_end();
    key(schedule, &rest.replacen(LONGER_PATH, "", 1))
}

/// A text that is equal for the spellings of one job. `rest` is what follows the schedule.
fn key(schedule: &str, rest: &str) -> Option<String> {
    let (words, _) = split_comment(&rest.replace("\\%", "%"));
    Some(format!("{}{words}", schedule::normalized(schedule)?))
}

/// Returns a command with one space before each word, and the comment at its end.
pub(super) fn split_comment(command: &str) -> (String, String) {
    let (mut words, mut quote) = (String::new(), None);
    let (mut is_between_words, mut letters) = (true, command.chars());
    while let Some(letter) = letters.next() {
        if quote.is_none() && matches!(letter, ' ' | '\t') {
            is_between_words = true;
            continue;
        }
        if core::mem::take(&mut is_between_words) {
            if letter == '#' {
                return (words, format!("#{}", letters.as_str()));
            }
            words.push(' ');
        }
        words.push(letter);
        match letter {
            '\\' if quote != Some('\'') => words.extend(letters.next()),
            '\'' | '"' if quote.is_none() => quote = Some(letter),
            _ => quote = quote.filter(|open| *open != letter),
        }
    }
    (words, String::new())
}

/// The directories of the users' crontabs on Debian, Fedora and SUSE.
const SPOOLS: [&str; 3] = [
    "/var/spool/cron/crontabs",
    "/var/spool/cron",
    "/var/spool/cron/tabs",
];
