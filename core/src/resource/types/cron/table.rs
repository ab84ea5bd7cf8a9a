//! Parses a crontab and tracks which of its lines ccm manages.
//!
//! A managed job ends with the marker `# ccm NAME`, so job and marker are always moved or deleted
//! together. Two forms written by version 0.1.0 are also recognised: a job on the line below its
//! marker, and the only line of `/etc/cron.d/NAME`. In a user's crontab, unmarked lines that equal a
//! job are adopted.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::copies::{key_of_line, split_comment};
use crate::error::Result;
use crate::resource::Deltas;
use crate::resource::programs::cron::{LONGER_PATH, is_job, is_name_letter};
use crate::resource::system::document::{Bytes, Document};
use crate::text::pieces::Pieces;
use crate::text::{lines, sha256};
use crate::value::NameMap;

/// A parsed crontab.
#[derive(Clone)]
pub(super) struct Table {
    /// The lines, including their line endings.
    lines: Pieces,
    /// The ids of the lines that belong to each job, by job name.
    marked: NameMap<Vec<usize>>,
    /// The ids of the other jobs' lines, by their key: see [`super::copies`].
    others: NameMap<Vec<usize>>,
}

/// The desired state of a job in one crontab.
pub(super) struct Job<'a> {
    pub(super) name: &'a str,
    /// Whether the file is named after the job.
    pub(super) has_own_file: bool,
    /// Whether another resource adds lines to that file, so that the job needs its marker at once.
    pub(super) is_shared: bool,
    /// The job's line, without marker or line ending; `None` if the job must be absent.
    pub(super) line: Option<String>,
    /// The key of the unmarked lines that are adopted.
    pub(super) key: Option<String>,
    /// The digest of the command that ccm wrote last, to find the job among lines added later.
    pub(super) digest: Option<String>,
}

impl Document for Table {
    fn parse(file: &Bytes) -> Result<Self> {
        Ok(Self::of(file))
    }

    fn size(&self) -> usize {
        self.lines.size()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.lines.to_bytes()
    }
}

impl Table {
    pub(super) fn of(file: &Bytes) -> Self {
        let mut marked = NameMap::<Vec<usize>>::default();
        let mut others = NameMap::<Vec<usize>>::default();
        let mut above: Option<String> = None;
        for (at, line) in lines::split(file).enumerate() {
            let line = lines::text(line);
            let (owner, before) = match split_mark(&line) {
                Some((before, name)) if before.is_empty() || is_job(before) => {
                    (Some(name.into()), before)
                }
                _ => (above.take().filter(|_| is_job(&line)), &*line),
            };
            above = owner.clone().filter(|_| before.is_empty());
            if let Some(name) = owner {
                match marked.get_mut(&name) {
                    Some(numbers) => numbers.push(at),
                    None => drop(marked.insert(name.into(), Vec::from([at]))),
                }
            } else if let Some(key) = key_of_line(&line) {
                others.or_default(&key).push(at);
            }
        }
        Self {
            lines: Pieces::of_lines(file, 0),
            marked,
            others,
        }
    }

    /// The indices of the lines that belong to `job`, in ascending order.
    pub(super) fn lines_of(&self, job: &Job<'_>) -> Vec<usize> {
        let mut all = [self.managed_lines(job), self.adopted_lines(job)].concat();
        all.sort_unstable();
        all
    }

    /// The lines that belong to `job`, without their markers.
    pub(super) fn texts_of(&self, job: &Job<'_>) -> Vec<String> {
        let text = |at: usize| {
            let line = lines::text(self.lines.get(at));
            let before = split_mark(&line).map_or(&*line, |(before, _)| before);
            (!before.is_empty()).then(|| before.trim_end().into())
        };
        self.lines_of(job).into_iter().filter_map(text).collect()
    }

    /// The indices of the unmarked lines with this key.
    pub(super) fn unmarked_lines(&self, key: &str) -> Vec<usize> {
        self.lines
            .positions(self.others.get(key).map_or(&[], |ids| ids))
    }

    /// The keys of the unmarked jobs.
    pub(super) fn unmarked_keys(&self) -> impl Iterator<Item = &str> {
        self.others.iter().map(|(key, _)| &**key)
    }

    pub(super) fn has_mark(&self, name: &str) -> bool {
        self.marked.get(name).is_some()
    }

    fn adopted_lines(&self, job: &Job<'_>) -> Vec<usize> {
        (job.key.as_ref()).map_or_else(Vec::new, |key| self.unmarked_lines(key))
    }

    fn managed_lines(&self, job: &Job<'_>) -> Vec<usize> {
        match self.marked.get(job.name) {
            Some(ids) => self.lines.positions(ids),
            None if job.has_own_file => self.unmarked(job).into_iter().collect(),
            None => Vec::new(),
        }
    }

    /// Finds an unmarked job in `/etc/cron.d/NAME`. If the file has several lines, picks the only
    /// line with the command that ccm wrote last, else the exact match or the only line with the
    /// same user and command.
    fn unmarked(&self, job: &Job<'_>) -> Option<usize> {
        if is_lone_job(&self.to_bytes()) {
            return Some(0);
        }
        let text = |at: &usize| lines::text(self.lines.get(*at));
        if let Some(digest) = &job.digest {
            let mut own = (0..self.lines.len())
                .filter(|at| is_job(&text(at)) && digest_of(&text(at)) == *digest);
            if let (Some(only), None) = (own.next(), own.next()) {
                return Some(only);
            }
        }
        let wanted = job.line.as_deref()?;
        let is_similar =
            |at: &usize| is_job(&text(at)) && typed_words(&text(at)).eq(typed_words(wanted));
        match &*(0..self.lines.len()).filter(is_similar).collect::<Vec<_>>() {
            [only] => Some(*only),
            several => several.iter().copied().find(|at| text(at) == wanted),
        }
    }

    /// Lists the differences between the current and desired job. The command's text is omitted,
    /// since it may contain a secret.
    pub(super) fn deltas(&self, job: &Job<'_>, deltas: &mut Deltas) {
        let Some(&at) = self.lines_of(job).last() else {
            return;
        };
        let old = lines::text(self.lines.get(at));
        let old = split_mark(&old).map_or(&*old, |(before, _)| before);
        let [old, new] = [old, job.line.as_deref().unwrap_or_default()].map(|line| {
            let words: Vec<&str> = line.split_ascii_whitespace().collect();
            let (schedule, rest) = words.split_at(words.len() - after_schedule(line).count());
            let (user, command) = rest.split_at(usize::from(job.has_own_file).min(rest.len()));
            [schedule, user, command].map(|words| words.join(" "))
        });
        deltas.value("schedule", &old[0], &new[0]);
        deltas.value("user", &old[1], &new[1]);
        if old[2] != new[2] {
            deltas.name("command");
        }
    }

    /// The user field of the job's line; `None` in a per-user crontab, which has no such field.
    pub(super) fn user_of(&self, job: &Job<'_>) -> Option<String> {
        let at = job.has_own_file.then(|| self.lines_of(job).pop())??;
        after_schedule(&lines::text(self.lines.get(at)))
            .next()
            .map(Into::into)
    }

    /// The command of the file's only line, if that is taken for `job` without a marker.
    pub(super) fn lone_command(&self, job: &Job<'_>) -> Option<String> {
        let is_unmarked = job.has_own_file && self.marked.get(job.name).is_none();
        (is_unmarked && is_lone_job(&self.to_bytes()))
            .then(|| command_of(&lines::text(self.lines.get(0))))
    }

    /// Whether the file is a single job line, as ccm writes it.
    pub(super) fn is_lone_job(&self) -> bool {
        is_lone_job(&self.to_bytes())
    }

    /// Whether a variable above `job` gives it a `PATH`, or a shell that may not be able to set one.
    pub(super) fn sets_path(&self, job: &Job<'_>) -> bool {
        let end = self.lines_of(job).first().copied();
        (0..end.unwrap_or(self.lines.len())).any(|at| {
            let line = lines::text(self.lines.get(at));
            line.split_once('=')
                .is_some_and(|(name, value)| match name.trim() {
                    "SHELL" => {
                        let shell = value.trim().trim_matches(['"', '\'']).rsplit('/').next();
                        !matches!(shell, Some("sh" | "bash" | "dash"))
                    }
                    name => name == "PATH",
                })
        })
    }

    /// Whether any line is a job.
    pub(super) fn has_jobs(&self) -> bool {
        (0..self.lines.len()).any(|at| is_job(&lines::text(self.lines.get(at))))
    }

    /// Whether `job` is already in its desired state in this crontab.
    pub(super) fn is_right(&self, job: &Job<'_>) -> bool {
        let numbers = self.lines_of(job);
        let Some(line) = &job.line else {
            return numbers.is_empty();
        };
        let found: Vec<u8> = numbers
            .iter()
            .flat_map(|at| self.lines.get(*at))
            .copied()
            .collect();
        let below_mark = format!("{MARK}{}\n{line}\n", job.name);
        let is_found =
            found == self.written(job, line, &numbers).as_bytes() || found == below_mark.as_bytes();
        // Require a final newline: Debian's cron ignores a file without one.
        is_found && self.lines.get(self.lines.len() - 1).ends_with(b"\n")
    }

    /// Sets or removes `job`. An existing job keeps its position, because the variables above it
    /// apply to it.
    pub(super) fn set(&mut self, job: &Job<'_>) {
        let numbers = self.lines_of(job);
        let wanted = (job.line.as_ref()).map(|line| self.written(job, line, &numbers));
        // Reparse afterwards if the edit can change which job owns another line, by moving that
        // line below a marker or leaving it alone in the file.
        let is_below_other = |at: &usize| {
            let above = at
                .checked_sub(1)
                .filter(|it| numbers.binary_search(it).is_err());
            above.is_some_and(|at| is_mark(&lines::text(self.lines.get(at))))
        };
        let concerns_others = job.has_own_file || numbers.iter().any(is_below_other);
        let first = self.managed_lines(job).first().or(numbers.first()).copied();
        let comment_of = |at: &usize| split_comment(&lines::text(self.lines.get(*at))).1;
        let comments: Vec<String> = self.adopted_lines(job).iter().map(comment_of).collect();
        self.lines.remove(&numbers);
        self.lines.end_line_before(self.lines.len(), b"\n");
        let mut at = first.map_or(self.lines.len(), |first| {
            first - numbers.partition_point(|number| *number < first)
        });
        // The marker takes the place of an adopted line's comment, which moves above the job.
        for comment in comments.iter().filter(|comment| !comment.is_empty()) {
            self.lines.insert(at, format!("{comment}\n").as_bytes());
            at += 1;
        }
        let new = wanted.map(|line| self.lines.insert(at, line.as_bytes()));
        *self.marked.or_default(job.name) = Vec::from_iter(new);
        if concerns_others {
            let mut new = self.to_bytes();
            if job.has_own_file && job.line.is_none() && is_lone_job(&new) {
                // Add a comment, or the next run would mistake the remaining line for ccm's job.
                lines::push(&mut new, "# The job above is not managed by ccm.");
            }
            *self = Self::of(&Rc::new(new));
        }
    }

    /// The content after [`Table::set`].
    pub(super) fn with(&self, job: &Job<'_>) -> Vec<u8> {
        let mut new = self.clone();
        new.set(job);
        new.to_bytes()
    }

    /// Formats `line` as the replacement for the lines at `numbers`. Appends the marker, unless the
    /// job is recognisable as the only line of its own file.
    fn written(&self, job: &Job<'_>, line: &str, numbers: &[usize]) -> String {
        let bare = format!("{line}\n");
        let is_alone = job.has_own_file && !job.is_shared && numbers.len() == self.lines.len();
        if is_alone && is_lone_job(bare.as_bytes()) {
            return bare;
        }
        format!("{line} {MARK}{}\n", job.name)
    }

    /// How many bytes the `# ccm NAME` marker adds to the command of `job`.
    pub(super) fn mark_length(&self, job: &Job<'_>) -> usize {
        let length = |line: &String| {
            self.written(job, line, &self.lines_of(job))
                .trim_end()
                .len()
                - line.len()
        };
        job.line.as_ref().map_or(0, length)
    }
}

/// Splits `line` at its `# ccm NAME` marker into the preceding text and the name.
fn split_mark(line: &str) -> Option<(&str, &str)> {
    let parts = line.trim_end().rsplit_once(MARK);
    parts.filter(|(_, name)| name.bytes().all(is_name_letter))
}

/// Whether `line` consists only of a `# ccm NAME` marker.
fn is_mark(line: &str) -> bool {
    split_mark(line).is_some_and(|(before, _)| before.is_empty())
}

/// Whether the file is a single job line without tabs. Tabs suggest that it was written by hand.
fn is_lone_job(file: &[u8]) -> bool {
    lines::split(file).count() == 1 && is_job(&lines::text(file)) && !file.contains(&b'\t')
}

/// The words after the schedule: the user, if any, and the command.
fn after_schedule(line: &str) -> impl Iterator<Item = &str> {
    let fields = if line.trim_start().starts_with('@') {
        1
    } else {
        5
    };
    line.split_ascii_whitespace().skip(fields)
}

/// As [`after_schedule`], without the `PATH` that ccm may have added.
fn typed_words(line: &str) -> impl Iterator<Item = &str> {
    after_schedule(line).filter(|word| *word != LONGER_PATH)
}

/// The command of a line in `/etc/cron.d`, with single spaces.
pub(super) fn command_of(line: &str) -> String {
    let words: Vec<&str> = typed_words(line).skip(1).collect();
    words.join(" ")
}

/// The digest of the command of a line in `/etc/cron.d`.
pub(super) fn digest_of(line: &str) -> String {
    sha256(command_of(line).as_bytes())
}

const MARK: &str = "# ccm ";
