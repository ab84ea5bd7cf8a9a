//! `ccm mesh status`: compares the reports of the machines with what is published for them.

use std::time::Duration;

use argh::{ArgsInfo, FromArgs};
use ccm_core::agent::fleet::{self, printable};
use ccm_core::agent::standing::{Standing, Verdict};
use ccm_core::host::{Clock, Processes};
use ccm_core::text::time::duration;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, NameSet, Value};
use ccm_core::{Error, Result};
use ccm_platform::Linux;

use super::plan;
use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::exit;
use crate::flag::bucket_name;

/// Shows each machine of a bucket as current, pending, failed, refused, undone, paused or silent,
/// the problems first. Exits 0 only if all are current.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "status")]
pub(super) struct Status {
    /// print JSON; with --watch one line for each change
    #[argh(switch)]
    json: bool,
    /// go on until interrupted, and show the machines that change
    #[argh(switch)]
    watch: bool,
    /// a machine with an older report is silent (default: three intervals of its agent, 25h for
    /// `ccm apply`)
    #[argh(option, arg_name = "DURATION")]
    max_age: Option<String>,
    /// the NATS context (NATS_CONTEXT, or CCM)
    #[argh(option, arg_name = "NAME")]
    context: Option<String>,
    /// the bucket of `ccm mesh publish`; the reports are in BUCKET_STATUS
    #[argh(positional, from_str_fn(bucket_name))]
    bucket: String,
}

/// A snapshot of the buckets of manifests and reports.
struct Fleet {
    /// The machines in the order of their names.
    rows: Vec<Row>,
    /// The names of recent reports that belong to no machine of the bucket.
    unknown: Vec<String>,
}

/// The status of one machine that has a manifest in the bucket.
struct Row {
    name: String,
    /// The revision that is published for the machine.
    revision: String,
    /// The age of the machine's report in seconds, or `None` if there is no report.
    age: Option<u64>,
    verdict: Verdict,
    /// The machine's version of ccm, if it differs from this program's.
    other_version: Option<String>,
}

/// The polling interval of `--watch`.
const POLL: Duration = Duration::from_secs(2);
/// The maximum number of machine names listed in a warning.
const MOST_NAMES: usize = 10;

impl Status {
    pub(super) fn run(self, console: &Console) -> Result<u8> {
        let max_age = self.max_age.as_deref();
        let max_age = max_age.map(|text| duration_of("--max-age", text));
        let max_age = max_age.transpose()?.map(|age| age.as_secs());
        let mut host = Linux::new().with_nats_context(self.context.clone());
        if self.watch {
            host.watch_signals()?;
            console.out.heed(&host);
        }
        let mut fleet = self.read(&host, max_age)?;
        self.show(&fleet, &|_| true, console)?;
        self.warn_of_unknown(&fleet.unknown, console);
        let mut was_lost = false;
        while self.watch && host.stop_requested().is_none() {
            console.out.flush();
            host.sleep(POLL);
            let new = self.read(&host, max_age);
            match new {
                _ if host.stop_requested().is_some() => break,
                Ok(new) => {
                    self.show_changes(&fleet, &new, console)?;
                    (fleet, was_lost) = (new, false);
                }
                Err(error) if !std::mem::replace(&mut was_lost, true) => {
                    problem::warn(console, &error);
                }
                Err(_) => {}
            }
        }
        Ok(if are_current(&fleet.rows) {
            exit::SUCCESS
        } else {
            exit::FAILURE
        })
    }

    fn read(&self, host: &Linux, max_age: Option<u64>) -> Result<Fleet> {
        let bucket = &self.bucket;
        let buckets = host.buckets(bucket);
        let objects = buckets.objects(false)?;
        let objects =
            objects.ok_or_else(|| Error::invalid(format!("bucket not found: {bucket}")))?;
        let machines = plan::machines(&objects);
        if machines.is_empty() {
            let text = format!("{bucket} has no manifests from `ccm mesh publish`");
            return Err(Error::invalid(text));
        }
        let reports = buckets.reports(&[])?.ok_or_else(|| no_reports(bucket))?;
        let mut rows = Vec::with_capacity(machines.len());
        let mut known = NameSet::default();
        for (node, object) in machines {
            let key = fleet::key(node);
            let report = reports.get(&key);
            known.insert(key.into());
            let report = report.map(|report| (&*report.content, report.age));
            rows.push(Row {
                name: printable(node),
                revision: object.revision.clone(),
                age: report.map(|(_, age)| age),
                verdict: Verdict::of(&object.revision, report, max_age),
                other_version: None,
            });
        }
        note_versions(&mut rows);
        let mut unknown = Vec::new();
        for (key, report) in reports.iter().filter(|(key, _)| !known.contains(key)) {
            // Ignore old reports, because the last report of a removed machine stays in the bucket
            // forever.
            let verdict = Verdict::of("", Some((&report.content, report.age)), max_age);
            if verdict.status.is_some() && verdict.standing != Standing::Silent {
                unknown.push(printable(key));
            }
        }
        Ok(Fleet { rows, unknown })
    }

    fn warn_of_unknown(&self, names: &[String], console: &Console) {
        if names.is_empty() || self.json {
            return;
        }
        let (first, rest) = names.split_at(names.len().min(MOST_NAMES));
        let more = match rest.len() {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        let text = format!(
            "there are reports from {}{more}, but {} has no such machine: \
             each host name must match its name in the roster",
            first.join(", "),
            self.bucket
        );
        console.diagnose(Level::Warn, &text, &[]);
    }

    fn show_changes(&self, old: &Fleet, new: &Fleet, console: &Console) -> Result<()> {
        let has_changed = |row: &Row| {
            let at = old.rows.binary_search_by(|known| known.name.cmp(&row.name));
            let known = at.ok().and_then(|at| old.rows.get(at));
            known.is_none_or(|known| known.essence() != row.essence())
        };
        let has_other_names = old.unknown != new.unknown;
        if has_other_names || old.rows.len() != new.rows.len() || new.rows.iter().any(has_changed) {
            self.show(new, &has_changed, console)?;
        }
        if has_other_names {
            self.warn_of_unknown(&new.unknown, console);
        }
        Ok(())
    }

    /// Prints the rows selected by `is_wanted`, and the totals. JSON output always includes all
    /// rows.
    fn show(
        &self,
        Fleet { rows, unknown }: &Fleet,
        is_wanted: &dyn Fn(&Row) -> bool,
        console: &Console,
    ) -> Result<()> {
        let width = rows.iter().map(|row| row.name.len()).max().unwrap_or(0);
        let (mut text, mut totals) = (String::new(), Vec::new());
        let (mut machines, mut counts) = (Vec::new(), Map::new());
        for standing in Standing::ALL {
            let mut count = 0_u64;
            for row in rows.iter().filter(|row| row.verdict.standing == standing) {
                count += 1;
                if self.json {
                    machines.push(row.to_value());
                } else if is_wanted(row) {
                    text += row.line(width).trim_end();
                    text.push('\n');
                }
            }
            counts.insert(standing.name(), count);
            if count > 0 {
                totals.push(format!("{count} {}", standing.name()));
            }
        }
        if self.json {
            let mut all = Map::new();
            all.insert("ok", are_current(rows));
            all.insert("counts", counts);
            all.insert("machines", machines);
            let unknown = unknown.iter().map(|name| Value::from(&**name));
            all.insert("unknown", Value::list(unknown.collect()));
            let style = if self.watch {
                JsonStyle::COMPACT
            } else {
                JsonStyle::PRETTY
            };
            text = json::to_string(&Value::Map(all), style)?;
        } else {
            text += &totals.join(", ");
        }
        console.out.text(&(text + "\n"));
        Ok(())
    }
}

impl Row {
    /// Formats the row: name, state, abbreviated applied revision, report age, reason, and the
    /// machine's ccm version if it differs.
    fn line(&self, width: usize) -> String {
        let status = self.verdict.status.as_ref();
        let applied = status.and_then(|status| status.applied.as_deref());
        let age = match self.age {
            None => "-".to_owned(),
            Some(age @ ..120) => format!("{age}s"),
            Some(age @ ..7200) => format!("{}m", age / 60),
            Some(age @ ..172_800) => format!("{}h", age / 3600),
            Some(age) => format!("{}d", age / 86_400),
        };
        let mut remark = self.verdict.reason.clone();
        if let Some(version) = &self.other_version {
            remark += &format!(" (ccm {version})");
        }
        format!(
            "{:width$}  {:7}  {:8.8}  {age:>4}  {}",
            self.name,
            self.verdict.standing.name(),
            applied.unwrap_or("-"),
            remark.trim_start()
        )
    }

    /// Returns the fields that `--watch` compares to detect a change.
    fn essence(&self) -> (Standing, &str, &str, Option<&str>) {
        let Verdict {
            standing, reason, ..
        } = &self.verdict;
        (*standing, reason, &self.revision, self.version())
    }

    /// The version of ccm that the machine has reported.
    fn version(&self) -> Option<&str> {
        self.verdict.status.as_ref()?.version.as_deref()
    }

    fn to_value(&self) -> Value {
        let mut map = Map::new();
        map.insert("name", &*self.name);
        map.insert("state", self.verdict.standing.name());
        map.insert("reason", &*self.verdict.reason);
        map.insert("published", &*self.revision);
        if let Some(age) = self.age {
            map.insert("age", age);
        }
        if let Some(status) = &self.verdict.status {
            map.insert("report", status.to_map());
        }
        map.into()
    }
}

/// Marks the machines that run a different version of ccm. A report without a version is marked
/// only if some other report has one.
fn note_versions(rows: &mut [Row]) {
    if rows.iter().all(|row| row.version().is_none()) {
        return;
    }
    for row in rows.iter_mut().filter(|row| row.verdict.status.is_some()) {
        let version = row.version().unwrap_or("0.2.0 or older");
        row.other_version = (version != env!("CARGO_PKG_VERSION")).then(|| version.to_owned());
    }
}

fn are_current(rows: &[Row]) -> bool {
    let is_current = |row: &Row| row.verdict.standing == Standing::Current;
    rows.iter().all(is_current)
}

/// The error for a fleet without a bucket for reports.
pub(super) fn no_reports(bucket: &str) -> Error {
    let reports = fleet::bucket(bucket);
    Error::invalid(format!(
        "bucket not found: {reports}; `ccm mesh publish {bucket}` creates it"
    ))
}

/// Reads the value of a flag as a duration above zero.
pub(super) fn duration_of(flag: &str, text: &str) -> Result<Duration> {
    let nanos = duration::parse_extended(text)
        .map_err(|fault| Error::invalid(format!("{flag} {text}: {fault}")))?;
    match u64::try_from(nanos) {
        Ok(nanos @ 1..) => Ok(Duration::from_nanos(nanos)),
        _ => Err(Error::invalid(format!("{flag} {text} must be above zero"))),
    }
}
