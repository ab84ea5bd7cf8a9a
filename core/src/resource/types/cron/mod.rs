//! `cron`: a command that runs at certain times.
//!
//! Where cron reads `/etc/cron.d`, each job has a file there. BusyBox has only a table for each
//! user. A job is written in the dialect of the daemon, and removed from all other places.
//!
//! Syntax that the daemon would misread is translated: `0/15`, `22-6`, `sunday`, weekday 7,
//! `@daily`, and special characters in the command. The marker `# ccm NAME` may end the job's line
//! or be on the line above. Changing `user` moves the job. `absent` does not remove a job that
//! another resource in the run declares for a different user.

use alloc::borrow::Cow;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result};
use crate::host::{Files, Host};
use crate::resource::interaction::{Interaction, Resolve};
use crate::resource::programs::cron::{
    FOLDER, LONGER_PATH, LONGEST_COMMAND, is_name_letter, misses_program,
};
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, properties};
use crate::resource::system::accounts::check_name;
use crate::resource::system::{crontabs, processes};
use crate::resource::things::{Detail, Things};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Extent, Planned,
    ProviderInfo, Resource, RunCache, Writes, member,
};
use crate::value::Text;

mod command;
mod copies;
mod daemon;
mod others;
mod place;
mod retire;
mod schedule;
mod table;
mod users;

pub(crate) use copies::SystemJobs;
use daemon::{Daemon, Dialect};
pub(crate) use others::Others;
use place::{Place, tables_in};
use table::{Job, Table};
pub(crate) use users::Users;

properties! {
    /// Runs a command at certain times.
    ///
    /// ```yaml
    ///     - cron:
    ///         - backup:
    ///             schedule: "30 2 * * *"
    ///             command: /usr/local/bin/backup
    /// ```
    ///
    /// ## Where a scheduled job goes
    ///
    /// The job goes to /etc/cron.d/NAME, or with BusyBox to the user's crontab. NAME, the
    /// resource's name, may have only letters, digits, `_` and `-`. If the file has other
    /// lines, they stay, and the job is marked with `# ccm NAME`.
    ///
    /// ccm takes over an existing job in two cases:
    ///
    /// - It is the only line of /etc/cron.d/NAME. Before replacing somebody else's command, ccm
    ///   warns and saves the file in /var/lib/ccm/backups.
    /// - With BusyBox, it has the same schedule and command.
    ///
    /// ccm edits no other crontab, but warns if one has the same job.
    ///
    /// If the command contains a secret, ccm changes a world-readable cron file to mode 0600.
    ///
    /// ccm does not start cron. On OpenWrt, add a `service` for it after the first job.
    ///
    /// ## Programs
    ///
    /// cron searches only /usr/bin and /bin, except with BusyBox. So if the command names a
    /// program of /usr/sbin, /sbin, /usr/local/bin or /usr/local/sbin, ccm adds these folders
    /// to `PATH` in the job's line. A `PATH` set above the job stays unchanged.
    ///
    /// ## Limits
    ///
    /// - A script that the job calls must set its own `PATH`.
    /// - List a program's package before its job, or `PATH` is extended one run late.
    /// - Only with BusyBox can jobs of several users share a name.
    /// - ccm refuses a command of more than 998 bytes for Debian's cron, and `@reboot` for most
    ///   builds of BusyBox.
    /// - As a day of the month, `*/2` means even days to BusyBox and odd days elsewhere. Write
    ///   `1-31/2`.
    pub(crate) struct Cron<T> {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// minute, hour, day, month and day of the week, or a word such as @daily
        schedule: Option<Text>,
        /// the command line, for /bin/sh; % and # need no backslash
        command: Option<T>,
        /// the user who runs it
        user: Text = "root".into(),
    }
}

/// The observed state of a cron job.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    path: String,
    /// The files that must change.
    wrong: Vec<String>,
    exists: bool,
    ensure: Ensure,
    warning: Option<String>,
}

impl Resource for Cron {
    const NAME: &'static str = "cron";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
    type State = State;
    type Action = State;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        if !common.name.bytes().all(is_name_letter) {
            let text = "a job name can only contain letters, digits, _ and -; cron ignores files \
                        with other characters";
            return Err(common.name_fault(text));
        }
        check_name(&read.user).map_err(|text| block.fault("user", text))?;
        if read.ensure == Ensure::Absent {
            return Ok(());
        }
        if read.command.is_none() {
            return Err(block.fault("command", "command is required"));
        }
        let schedule = read.schedule.as_deref().unwrap_or_default();
        schedule::translate(schedule, Dialect::Debian)
            .map(drop)
            .ok_or_else(|| block.fault("schedule", schedule::expected()))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let daemon = Daemon::of(cx.cache, host)?;
        if daemon.reads_folder && self.ensure == Ensure::Present {
            cx.cache.run.job_users.reserve(&self.user, cx)?;
        }
        let own = self.own_place(&daemon, cx, host)?;
        let exists = own.has_job() && !self.is_of_another_user(&own, cx);
        let path = own.path.clone();
        // A real run warns when it has made the backup.
        let takeover = cx.options.noop.then(|| own.takeover(host)).flatten();
        let warning = takeover.or_else(|| Self::warning(&own));
        let wrong = self.wrong_places(own, &daemon, cx, host)?;
        Ok(State {
            exists: exists || wrong.iter().any(Place::has_job),
            wrong: wrong.into_iter().map(|place| place.path).collect(),
            ensure: self.ensure,
            path,
            warning,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (!seen.wrong.is_empty()).then(|| seen.clone())
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        self.check_preconditions(cx, to, host)?;
        let daemon = Daemon::of(cx.cache, host)?;
        let own = self.own_place(&daemon, cx, host)?;
        let is_first =
            self.ensure == Ensure::Present && !own.job.has_own_file && !own.table.has_jobs();
        let mut done = Done::default();
        for place in self.wrong_places(own, &daemon, cx, host)? {
            done.warnings.extend(place.write(cx.cache, host)?);
        }
        if is_first
            && !host.is_in_chroot()
            && matches!(processes::is_running("crond", host), Ok(false))
        {
            done.warnings
                .push("crond is not running yet: start its service after this job".into());
        }
        Ok(done)
    }

    fn check_preconditions(&self, _: &Context<'_, Self>, _: &State, host: &dyn Host) -> Result<()> {
        if self.ensure == Ensure::Present && host.user(&self.user)?.is_none() {
            let missing = format!("user {}", self.user);
            return Err(
                Error::invalid(format!("unknown {missing}")).lacking(LackKind::User, &self.user)
            );
        }
        Ok(())
    }

    fn difference(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Option<Difference> {
        let daemon = Daemon::of(cx.cache, host).ok()?;
        let own = self.own_place(&daemon, cx, host).ok()?;
        let wrong = self.wrong_places(own, &daemon, cx, host).ok()?;
        let each = wrong.iter().filter_map(|place| place.difference(host));
        Some(Difference::joined(each.collect()))
    }

    fn state_warning(seen: &State) -> Option<String> {
        seen.warning.clone()
    }

    fn warnings(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Vec<String> {
        let daemon = Daemon::of(cx.cache, host).ok();
        let daemon = daemon.filter(|daemon| daemon.reads_folder && self.ensure == Ensure::Present);
        Vec::from_iter(daemon.and_then(|daemon| self.copy_warning(&daemon, cx, host)))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        _: &State,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        if self.ensure == Ensure::Absent {
            return deltas.act("remove", "");
        }
        let own = Daemon::of(cx.cache, host).and_then(|daemon| self.own_place(&daemon, cx, host));
        match own {
            Ok(own) if own.has_job() => own.table.deltas(&own.job, deltas),
            _ if seen.exists => deltas.act("move", ""),
            _ => deltas.act("create", ""),
        }
        for path in seen.wrong.iter().filter(|path| **path != seen.path) {
            deltas.act("remove", &format!("job in {path}"));
        }
        deltas.or_name(&seen.path);
    }

    fn dry_run_message(&self, to: &State) -> Cow<'static, str> {
        match to.ensure {
            Ensure::Present => "Would have set the job".into(),
            Ensure::Absent => "Would have removed the job".into(),
        }
    }

    fn state_name(seen: &State) -> Text {
        if seen.exists { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("path", Some(&*seen.path)),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Cron {
    // Read ahead, because a later manifest may declare a job of the same name for another user.
    const READS_AHEAD: bool = true;
    const DONE: &'static str = "is set";

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let name = &*common.name;
        to.system_entry("job", name, &format!("{}/{name}", FOLDER), self.ensure);
    }

    fn is_watched(&self, _: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        self.ensure == Ensure::Present && Daemon::is_missing(cache, host)
    }

    fn findings(&self, _: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        Vec::from_iter(Daemon::is_missing(cache, host).then(|| daemon::not_installed(host)))
    }

    fn on_read(resource: &Planned, resolve: &Resolve<'_>, cache: &RunCache) {
        if let Some(job) = resolve(resource) {
            cache.run.job_users.declare(&job);
        }
    }

    fn on_name(name: &Text, cache: &RunCache) {
        cache.add_job(name);
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        let daemon = Daemon::of(cx.cache, host)?;
        match daemon.tables.filter(|_| !daemon.reads_folder) {
            Some(folder) => to.followed(&format!("{folder}/{}", self.user), host)?,
            None => to.followed(&format!("{}/{}", FOLDER, cx.common.name), host)?,
        }
        if let Some(folder) = daemon.tables {
            to.file(format!("{folder}/{}", crontabs::UPDATES));
        }
        let own = self.own_place(&daemon, cx, host)?;
        for place in self.wrong_places(own, &daemon, cx, host)? {
            to.add(place.path, Extent::Foreign);
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let (name, is_present) = (&*common.name, self.ensure == Ensure::Present);
        let line = self
            .line(Dialect::Debian, true, "")
            .ok()
            .filter(|_| is_present);
        to.value(
            format!("the job {name}\n{}", self.user),
            line.unwrap_or_default(),
        );
        to.entry(&format!("{}/{name}", FOLDER), Self::NAME, is_present);
        to.entry(&format!("/etc/crontabs/{}", self.user), Self::NAME, false);
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let has_own_file = path.starts_with(FOLDER);
        let dialect = if has_own_file {
            Dialect::Debian
        } else {
            Dialect::BusyBox
        };
        let line = (self.ensure == Ensure::Present).then(|| self.line(dialect, has_own_file, ""));
        let table = Table::of(&Rc::new(old.into()));
        let job = Job {
            name: &common.name,
            has_own_file,
            // The simulation starts with an empty file only if another resource writes it too. Its
            // later rounds find the mark of the first.
            is_shared: old.is_empty() || table.has_mark(&common.name),
            key: line
                .as_ref()
                .and_then(|_| self.key(false))
                .filter(|_| !has_own_file),
            line: line.transpose().ok()?,
            digest: None,
        };
        Some(if table.is_right(&job) {
            old.into()
        } else {
            table.with(&job)
        })
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn entry_file(
        read: &Self::Read,
        _: &Common,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Option<String> {
        let daemon = Daemon::of(cache, host).ok()?;
        let folder = daemon.tables.filter(|_| !daemon.reads_folder)?;
        Some(format!("{folder}/{}", read.user))
    }
}

impl Cron {
    /// The file that the job belongs in.
    fn own_place<'a>(
        &self,
        daemon: &Daemon,
        cx: &Context<'a, Self>,
        host: &dyn Host,
    ) -> Result<Place<'a>> {
        let tables = daemon.tables.filter(|_| !daemon.reads_folder);
        let owner = tables.map(|folder| (folder, String::from(&*self.user)));
        let mut place = Place::read(&cx.common.name, owner, cx.cache, host)?;
        if self.ensure == Ensure::Absent {
            return Ok(place);
        }
        self.require_support(daemon, cx, host)?;
        let others = || cx.cache.run.beside_jobs.paths(cx.cache, host);
        place.job.is_shared =
            tables.is_none() && others().shared.contains(&["file#", &place.path].concat());
        place.job.line = Some(self.line(daemon.dialect, tables.is_none(), "")?);
        place.job.key = tables.and_then(|_| self.key(false));
        let typed = self.command.as_deref().unwrap_or_default();
        if host.private_values().hide(typed) != typed {
            place.make_private();
        }
        let mut start = String::new();
        if daemon.dialect != Dialect::BusyBox
            && misses_program(typed, &|path| others().programs.contains(path), host)
            && !place.table.sets_path(&place.job)
        {
            start = format!("{LONGER_PATH} ");
            place.job.line = Some(self.line(daemon.dialect, tables.is_none(), &start)?);
        }
        let command = self.command(daemon.dialect)?;
        let length = start.len() + command.len() + place.table.mark_length(&place.job);
        if daemon.dialect == Dialect::Debian && length > LONGEST_COMMAND {
            let text = format!(
                "`command` is {length} bytes long, but this cron reads only {LONGEST_COMMAND}: \
                 put it in a script"
            );
            return Err(Error::invalid(text).about("command"));
        }
        Ok(place)
    }

    /// The line of the job, with `start` before the command. Only a file in `/etc/cron.d` names the user.
    fn line(&self, dialect: Dialect, has_user: bool, start: &str) -> Result<String> {
        let typed = self.schedule.as_deref().unwrap_or_default();
        let schedule = schedule::translate(typed, dialect)
            .ok_or_else(|| Error::invalid(schedule::expected()))?;
        let command = self.command(dialect)?;
        Ok(if has_user {
            format!("{schedule} {} {start}{command}", self.user)
        } else {
            format!("{schedule} {start}{command}")
        })
    }

    fn command(&self, dialect: Dialect) -> Result<String> {
        command::translate(self.command.as_deref().unwrap_or_default(), dialect)
    }

    /// Fails if the daemon cannot run this job even after translation.
    fn require_support(
        &self,
        daemon: &Daemon,
        cx: &Context<'_, Self>,
        host: &dyn Host,
    ) -> Result<()> {
        if !daemon.reads_folder && daemon.tables.is_none() {
            let folders = cx.cache.layout(host)?.cron_tables.iter().copied();
            return Err(folders.fold(Daemon::missing(), |error, name| {
                error.or_missing(LackKind::Path, name)
            }));
        }
        if daemon.dialect == Dialect::BusyBox && self.user.contains('.') {
            let text = "the crond of BusyBox ignores the crontab of a user with a dot in the name";
            return Err(Error::invalid(text).about("user"));
        }
        if self.schedule.as_deref() == Some(schedule::AT_BOOT) {
            daemon.require_boot_jobs(cx.cache, host)?;
        }
        Ok(())
    }

    /// The crontabs that must change. Removals come first, so that the job is never scheduled
    /// twice.
    fn wrong_places<'a>(
        &self,
        own: Place<'a>,
        daemon: &Daemon,
        cx: &Context<'a, Self>,
        host: &dyn Host,
    ) -> Result<Vec<Place<'a>>> {
        let (name, is_right) = (own.job.name, own.is_right(host)?);
        let stays = self.ensure == Ensure::Absent && self.is_of_another_user(&own, cx);
        let mut wrong = Vec::new();
        // Skip the search for stale copies: ccm removes them before it writes a job in the
        // single-line form.
        if is_right && own.table.lines_of(&own.job).len() == 1 {
            return Ok(wrong);
        }
        if let Some(folder) = daemon.tables {
            // Several users can each have a job of this name.
            let is_repeated = cx.cache.is_repeated_job(name);
            for user in tables_in(folder, host)? {
                let is_shared = is_repeated || cx.cache.run.job_users.wants(name, &user);
                if is_shared && *user != *self.user {
                    continue;
                }
                // A file that is not named after a user is a backup or a temporary file. That is
                // asked last, since an unknown name may start a program.
                let place = Place::read(name, Some((folder, user.clone())), cx.cache, host);
                if place.as_ref().map_or(true, Place::has_job) && host.user(&user)?.is_some() {
                    wrong.push(place?);
                }
            }
        }
        wrong.push(Place::read(name, None, cx.cache, host)?);
        wrong.retain(|place| place.path != own.path && place.has_job());
        wrong.extend((!is_right && !stays).then_some(own));
        Ok(wrong)
    }

    /// Whether the job in an `/etc/cron.d` file belongs to a different user, for whom this run also
    /// declares it.
    fn is_of_another_user(&self, place: &Place<'_>, cx: &Context<'_, Self>) -> bool {
        let user = place.table.user_of(&place.job);
        user.is_some_and(|it| {
            *it != *self.user && cx.cache.run.job_users.wants(place.job.name, &it)
        })
    }

    fn warning(own: &Place<'_>) -> Option<String> {
        let has_only_others = own.job.has_own_file && !own.has_job() && own.table.has_jobs();
        has_only_others.then(|| {
            format!(
                "{} has jobs that ccm does not manage; they are kept",
                own.path
            )
        })
    }
}
