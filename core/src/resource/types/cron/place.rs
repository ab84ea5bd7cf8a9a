//! Reads and updates one crontab: a file in `/etc/cron.d` or a per-user crontab.

use alloc::boxed::Box;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::table::{Job, Table, command_of, digest_of};
use crate::error::Result;
use crate::host::{Attributes, FileKind, Host, Stat};
use crate::resource::programs::cron::FOLDER;
use crate::resource::system::crontabs::announce;
use crate::resource::system::document::Revision;
use crate::resource::system::optional::{filter, target_optional, unless_refused};
use crate::resource::system::text_file::TextFile;
use crate::resource::{Difference, RunCache};
use crate::text::sha256;

/// A crontab file, and the state that one job must have in it.
pub(super) struct Place<'a> {
    /// The path that cron reads, which may be a symlink.
    pub(super) path: String,
    pub(super) job: Job<'a>,
    pub(super) table: Rc<Table>,
    file: TextFile,
    has_secret: bool,
    /// The crontab directory and user name, if this is a per-user crontab.
    owner: Option<(&'static str, String)>,
}

impl<'a> Place<'a> {
    /// Reads the crontab of `owner`, or `/etc/cron.d/NAME` if there is no owner. The job's desired
    /// state is initially absent.
    pub(super) fn read(
        name: &'a str,
        owner: Option<(&'static str, String)>,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<Self> {
        let (path, mode) = match &owner {
            Some((folder, user)) => (format!("{folder}/{user}"), 0o600),
            None => (format!("{FOLDER}/{name}"), 0o644),
        };
        let mut file = TextFile::at(&path, host)?;
        file.attributes = Attributes {
            uid: Some(0),
            gid: Some(0),
            mode: Some(mode),
        };
        let mut place = Self {
            table: file.document(cache, host)?,
            job: Job {
                name,
                has_own_file: owner.is_none(),
                is_shared: false,
                line: None,
                key: None,
                digest: None,
            },
            path,
            file,
            has_secret: false,
            owner,
        };
        if place.job.has_own_file && !place.has_job() && place.table.has_jobs() {
            place.job.digest = place.digests(host).lines().next().map(Into::into);
        }
        Ok(place)
    }

    /// Keeps other users from reading the file, also if it exists already.
    pub(super) fn make_private(&mut self) {
        self.has_secret = true;
        self.file.attributes.mode = Some(0o600);
    }

    /// A warning if the job replaces another command that ccm is not known to have written.
    pub(super) fn takeover(&self, host: &dyn Host) -> Option<String> {
        let (new, old) = (self.job.line.as_ref()?, self.table.lone_command(&self.job)?);
        let is_own = old == command_of(new) || self.digests(host).contains(&sha256(old.as_bytes()));
        (!is_own).then(|| {
            format!(
                "this replaces another job in {}, which may be somebody else's",
                self.path
            )
        })
    }

    /// The digests in the record, the newest first. An undo can bring an earlier command back.
    fn digests(&self, host: &dyn Host) -> String {
        let bytes = self
            .record(host)
            .and_then(|path| host.read(&path, RECORDED as u64).ok());
        String::from_utf8(bytes.unwrap_or_default()).unwrap_or_default()
    }

    /// The state file with the digests of the commands that ccm wrote last. The only line of a file
    /// has no marker, so nothing else tells it from somebody else's job.
    fn record(&self, host: &dyn Host) -> Option<String> {
        let state = host
            .volatile_directory()
            .filter(|_| self.job.has_own_file && !host.is_offline())?;
        Some(format!("{state}/cron/{}", self.job.name))
    }

    pub(super) fn has_job(&self) -> bool {
        !self.table.lines_of(&self.job).is_empty()
    }

    pub(super) fn is_right(&self, host: &dyn Host) -> Result<bool> {
        Ok(self.table.is_right(&self.job) && !self.is_too_open(host)?)
    }

    /// Whether cron ignores a wanted job because a user other than root can change the file, or all
    /// users can read its secret.
    fn is_too_open(&self, host: &dyn Host) -> Result<bool> {
        let forbidden = if self.has_secret { 0o026 } else { 0o022 };
        let is_unsafe = |file: Stat| file.mode & forbidden != 0 || file.uid != 0;
        Ok(self.job.line.is_some() && host.stat(&self.file.path)?.is_some_and(is_unsafe))
    }

    /// Whether the file is removed together with the job. The file behind a symlink stays.
    fn is_removed(&self) -> bool {
        self.job.has_own_file
            && self.path == self.file.path
            && self.table.with(&self.job).is_empty()
    }

    pub(super) fn difference(&self, host: &dyn Host) -> Option<Difference> {
        if self.is_removed() {
            return Some(Difference::of_content(&self.path, None, false, host));
        }
        if self.has_secret {
            let new = Some(self.table.with(&self.job));
            return Some(Difference::of_content(&self.file.path, new, true, host));
        }
        self.file
            .difference(&|_| Ok(self.table.with(&self.job)), host)
    }

    /// Changes the file, and returns warnings.
    pub(super) fn write(self, cache: &RunCache, host: &mut dyn Host) -> Result<Vec<String>> {
        let mut warnings = Vec::new();
        if let Some(text) = self.takeover(host) {
            let copy = cache
                .run
                .backups
                .keep(&self.file.path, host)
                .map_err(|error| error.doing("making a backup"))?;
            warnings.extend(copy.map(|copy| format!("{text}: the old content is kept in {copy}")));
        }
        if self.has_secret && self.table.is_right(&self.job) {
            warnings.push(format!(
                "{} has a secret, so it gets the mode 0600: let no other resource set its mode",
                self.path
            ));
        }
        // The record comes first, since no run would write it once the job is right. Ignore errors:
        // without the record, the next change only warns and keeps a backup.
        let _ = self.record(host).map(|path| self.write_record(&path, host));
        warnings.extend(self.change(cache, host)?);
        Ok(warnings)
    }

    fn write_record(&self, path: &str, host: &mut dyn Host) -> Result<()> {
        let Some(line) = &self.job.line else {
            return host.remove(path);
        };
        let (new, old) = (digest_of(line) + "\n", self.digests(host));
        let all = [&new, old.strip_prefix(&*new).unwrap_or(&old)].concat();
        host.write_state(path, &all.as_bytes()[..all.len().min(RECORDED)])
    }

    fn change(self, cache: &RunCache, host: &mut dyn Host) -> Result<Vec<String>> {
        if self.is_removed() {
            return host.remove(&self.path).map(|()| Vec::new());
        }
        // Notify crond both before and after the write: before, in case ccm is killed right after
        // writing, and after, because BusyBox may reload the old crontab in between.
        let owner = self.owner.clone().filter(|_| !host.is_offline());
        let notify = move |host: &mut dyn Host| match &owner {
            Some((folder, user)) => announce(folder, user, host),
            None => Ok(()),
        };
        notify(host)?;
        if self.is_too_open(host)? {
            host.set_attributes(&self.file.path, &self.file.attributes)?;
        }
        // Release this reference, so that the table can be changed in place.
        drop(self.table);
        let set = |table: &mut Table| {
            table.set(&self.job);
            Ok(())
        };
        let warnings = self.file.change(&Revision::of(set), None, cache, host)?;
        cache.drafts.after_writing(Box::new(notify), host)?;
        Ok(warnings)
    }
}

/// Lists the regular files in `folder`. The list is empty if permission is denied.
pub(super) fn tables_in(folder: &str, host: &dyn Host) -> Result<Vec<String>> {
    let names = unless_refused(host.list(folder))?.unwrap_or_default();
    filter(names, |name| {
        let file = unless_refused(target_optional(&format!("{folder}/{name}"), host))?.flatten();
        Ok(file.is_some_and(|it| it.kind == FileKind::Regular))
    })
}

/// The size of a full record: eight digests, each on its own line.
const RECORDED: usize = 8 * 65;
