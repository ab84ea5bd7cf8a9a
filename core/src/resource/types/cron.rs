//! `cron`: a command that runs at certain times.
//!
//! Where cron reads `/etc/cron.d`, each job has a file there. BusyBox has only a table for each
//! user. In that table, a comment with the name marks the line of a job.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host, Stat};
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, properties};
use crate::resource::system::accounts::check_name;
use crate::resource::{Common, Context, Details, Difference, Done, Offer, Resource, member};
use crate::value::Text;

properties! {
    /// Runs a command at certain times.
    ///
    /// ```yaml
    ///     - cron:
    ///         - backup:
    ///             schedule: "30 2 * * *"
    ///             command: /usr/local/bin/backup
    /// ```
    pub struct Cron<T> {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// minute, hour, day, month and day of the week, or a word as @daily
        schedule: Option<Text>,
        /// the command line, for /bin/sh; % needs no backslash
        command: Option<T>,
        /// the user who runs it
        user: Text = "root".into(),
    }
}

const FOLDER: &str = "/etc/cron.d";
/// Where the tables of users are.
const TABLES: [&str; 3] = [
    "/etc/crontabs",
    "/var/spool/cron/crontabs",
    "/var/spool/cron",
];
const WORDS: [&str; 8] = [
    "@reboot",
    "@yearly",
    "@annually",
    "@monthly",
    "@weekly",
    "@daily",
    "@midnight",
    "@hourly",
];

/// Where a job is written.
#[derive(Clone, Debug)]
enum Crontab {
    /// A file of its own.
    File(String),
    /// The directory with the tables of users.
    Tables(&'static str),
}

/// The file of a job, as it is and as it must be.
#[derive(Clone, Debug, PartialEq)]
pub struct State {
    path: String,
    found: Option<String>,
    wanted: Option<String>,
    /// Set for BusyBox, which must be told which table has changed.
    tables: Option<&'static str>,
    /// Other users can change the file, so cron ignores it.
    is_unsafe: bool,
    exists: bool,
    ensure: Ensure,
}

impl Resource for Cron {
    const NAME: &'static str = "cron";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("posix")];
    const DONE: &'static str = "is set";
    type State = State;
    type Action = State;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_-".contains(&letter);
        if !common.name.bytes().all(is_plain) {
            let text = "the name of a job can have letters, digits, _ and -; cron ignores files with others";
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
        if is_schedule(schedule) {
            return Ok(());
        }
        let text = format!(
            "schedule must have five fields for minute, hour, day, month and weekday, as \"30 2 * * *\", or be one of {}",
            WORDS.join(", ")
        );
        Err(block.fault("schedule", text))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &*cx.common.name;
        let place = match place(name, host) {
            // A machine without cron has no jobs.
            Err(_) if self.ensure == Ensure::Absent => Crontab::File(format!("{FOLDER}/{name}")),
            place => place?,
        };
        let (path, tables) = match place {
            Crontab::File(path) => (path, None),
            Crontab::Tables(folder) => (format!("{folder}/{}", self.user), Some(folder)),
        };
        let status = host.stat(&path)?;
        let is_unsafe = |file: &Stat| file.mode & 0o022 != 0 || tables.is_none() && file.uid != 0;
        let found = match &status {
            Some(_) => {
                let text = host.read_unfollowed(&path, 1 << 20)?;
                let wrong =
                    |_| Error::invalid(format!("{path} is not UTF-8: convert it with iconv"));
                Some(String::from_utf8(text).map_err(wrong)?)
            }
            None => None,
        };
        let wanted = if tables.is_some() {
            self.table(name, found.as_deref())?
        } else {
            // Unlike BusyBox, this cron ends the command at a % without a backslash.
            let line = self.line(Some(&self.user))?;
            line.map(|line| line.replace("\\%", "%").replace('%', "\\%"))
        };
        let mark = mark(name);
        let has_mark = |text: &String| text.lines().any(|line| line == mark);
        Ok(State {
            exists: found
                .as_ref()
                .is_some_and(|text| tables.is_none() || has_mark(text)),
            is_unsafe: self.ensure == Ensure::Present && status.as_ref().is_some_and(is_unsafe),
            ensure: self.ensure,
            path,
            found,
            wanted,
            tables,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.found != seen.wanted || seen.is_unsafe).then(|| seen.clone())
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        self.foresee(cx, to, host)?;
        let attributes = Attributes {
            uid: Some(0),
            gid: Some(0),
            mode: Some(if to.tables.is_some() { 0o600 } else { 0o644 }),
        };
        // BusyBox may read the old table between these steps. It is notified before them too, in
        // case the run ends after the second.
        self.announce(to, host)?;
        match &to.wanted {
            Some(text) => {
                host.write(&to.path, Content::Bytes(text.as_bytes()), &attributes)?;
            }
            None => host.remove(&to.path)?,
        }
        self.announce(to, host)?;
        Ok(Done::default())
    }

    fn foresee(&self, _: &Context<'_, Self>, _: &State, host: &dyn Host) -> Result<()> {
        if self.ensure == Ensure::Present && host.user(&self.user)?.is_none() {
            let missing = format!("user {}", self.user);
            return Err(Error::invalid(format!("unknown {missing}")).with_missing(&missing));
        }
        Ok(())
    }

    fn difference(&self, _: &Context<'_, Self>, to: &State, host: &dyn Host) -> Option<Difference> {
        let new = to.wanted.clone().map(String::into_bytes);
        Some(Difference::of_content(
            &to.path,
            new,
            to.tables.is_some(),
            host,
        ))
    }

    fn dry_run_message(to: &State) -> Cow<'static, str> {
        match to.ensure {
            Ensure::Present => "Would have set the job".into(),
            Ensure::Absent => "Would have removed the job".into(),
        }
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn state_name(seen: &State) -> Text {
        if seen.exists { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("path", Some(&*seen.path)),
        ];
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}

/// Whether cron accepts a schedule. It ignores a whole file because of one that it cannot read.
fn is_schedule(schedule: &str) -> bool {
    let ranges = [
        (0..=59, ""),
        (0..=23, ""),
        (1..=31, ""),
        (1..=12, "jan feb mar apr may jun jul aug sep oct nov dec"),
        (0..=7, "sun mon tue wed thu fri sat"),
    ];
    let fields = schedule
        .split([' ', '\t'])
        .filter(|field| !field.is_empty());
    let mut pairs = fields.clone().zip(ranges);
    WORDS.contains(&schedule)
        || fields.count() == 5
            && pairs.all(|(field, (numbers, names))| is_field(field, &numbers, names))
}

/// Whether a field is a list of `*`, values and ranges, each with an optional step.
fn is_field(field: &str, numbers: &RangeInclusive<u8>, names: &str) -> bool {
    let is_value = |value: &str| {
        value.parse().is_ok_and(|number| numbers.contains(&number))
            || names
                .split_whitespace()
                .any(|name| value.to_ascii_lowercase().starts_with(name))
    };
    let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"*,-/".contains(&letter);
    field.bytes().all(is_plain)
        && field.split(',').all(|item| {
            let (range, step) = item.split_once('/').unwrap_or((item, "1"));
            step.parse::<u8>().is_ok_and(|step| step > 0)
                && (range == "*" || range.splitn(2, '-').all(is_value))
        })
}

/// Finds out which cron this machine has.
fn place(name: &str, host: &dyn Host) -> Result<Crontab> {
    // Packages also create /etc/cron.d on machines with BusyBox, which does not read it.
    let is_read = host.stat_target(FOLDER)?.is_some() && host.stat_target(TABLES[0])?.is_none();
    let file = format!("{FOLDER}/{name}");
    if is_read || host.stat(&file)?.is_some() {
        return Ok(Crontab::File(file));
    }
    for folder in TABLES {
        if host.stat_target(folder)?.is_some() {
            return Ok(Crontab::Tables(folder));
        }
    }
    let text = format!(
        "cron is not installed: neither {FOLDER} nor {} exists",
        TABLES[0]
    );
    Err(Error::invalid(text).with_missing(FOLDER))
}

/// The comment above the line of a job in the table of a user.
fn mark(name: &str) -> String {
    format!("# ccm {name}")
}

impl Cron {
    /// Adds the user to the file that BusyBox looks for each minute. It reads the tables of these
    /// users again, and removes the file.
    fn announce(&self, to: &State, host: &mut dyn Host) -> Result<()> {
        let Some(folder) = to.tables else {
            return Ok(());
        };
        let path = format!("{folder}/cron.update");
        let users = match host.read_unfollowed(&path, 1 << 16) {
            Err(error) if error.missing().is_some() => Vec::new(),
            read => read?,
        };
        let mut users = String::from_utf8_lossy(&users).into_owned();
        if users.lines().any(|user| *user == *self.user) {
            return Ok(());
        }
        users += &format!("{}\n", self.user);
        let attributes = Attributes {
            uid: Some(0),
            gid: Some(0),
            mode: Some(0o600),
        };
        host.write(&path, Content::Bytes(users.as_bytes()), &attributes)
            .map(drop)
    }

    /// The line of the job, with the user in a file for all users. `None` if there must be none.
    fn line(&self, user: Option<&str>) -> Result<Option<String>> {
        if self.ensure == Ensure::Absent {
            return Ok(None);
        }
        let command = self.command.as_deref().unwrap_or_default().trim();
        if command.is_empty() || command.contains(['\n', '\r']) {
            return Err(Error::invalid(
                "command must be a single line that is not empty",
            ));
        }
        let schedule = self.schedule.as_deref().unwrap_or_default();
        let words = [Some(schedule), user, Some(command)].into_iter().flatten();
        Ok(Some(words.collect::<Vec<_>>().join(" ") + "\n"))
    }

    /// The table of a user with or without the job.
    fn table(&self, name: &str, found: Option<&str>) -> Result<Option<String>> {
        let mark = mark(name);
        let mut text = String::new();
        let mut lines = found.unwrap_or_default().lines();
        while let Some(line) = lines.next() {
            if line == mark {
                lines.next();
            } else {
                text.push_str(line);
                text.push('\n');
            }
        }
        if let Some(line) = self.line(None)? {
            let job = format!("{mark}\n{line}");
            // A job that is right keeps its place.
            if found.is_some_and(|found| found.contains(&job)) {
                return Ok(found.map(Into::into));
            }
            text.push_str(&job);
        }
        Ok((found.is_some() || !text.is_empty()).then_some(text))
    }
}
