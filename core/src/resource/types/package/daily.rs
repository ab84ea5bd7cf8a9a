//! Limits the daily fetch of the package lists, which keeps `latest` up to date.
//!
//! The manifest has not asked for this fetch, and the line may be metered or down. So it is tried
//! once in a day and once in a boot. The date of the lists usually ensures that. An [`Attempt`] is
//! stored only if the fetch has failed, or the clock is late.

use alloc::format;
use alloc::string::String;

use super::cache::Scope;
use super::database;
use super::lists::{DAY, Lists};
use crate::error::Result;
use crate::host::{Host, Timestamp};
use crate::resource::system::boot::boot_id;
use crate::resource::system::optional::{target_optional, unless_refused};

/// The record of the last daily fetch.
pub(super) struct Attempt {
    /// The modification time of the record.
    time: Timestamp,
    /// The boot id. After a failure, a line with the new date of the lists and one with the old
    /// date follow.
    text: String,
}

impl Attempt {
    pub(super) fn read(host: &dyn Host) -> Result<Option<Self>> {
        let Some(path) = path(host) else {
            return Ok(None);
        };
        let Some(found) = unless_refused(target_optional(&path, host))?.flatten() else {
            return Ok(None);
        };
        let (time, text) = (found.modified, database::text(&path, host)?);
        Ok(text.map(|text| Self { time, text }))
    }

    /// Stores or removes the record after a fetch. `stamp` is the date that the lists have now.
    /// `unchanged` is their earlier date, if the fetch has failed.
    pub(super) fn record(
        stamp: Option<Timestamp>,
        unchanged: Option<Timestamp>,
        sources: &[Timestamp],
        host: &mut dyn Host,
    ) {
        // A boot id would make two builds of an image differ.
        let Some(path) = path(host).filter(|_| host.build_time().is_none()) else {
            return;
        };
        let mut text = boot_id(host);
        if let Some((stamp, before)) = stamp.zip(unchanged) {
            text += &format!("\n{}\n{}", exact(stamp), before.seconds);
        }
        let seems_old = |stamp: Timestamp| is_ahead(stamp, host) || !is_within_a_day(stamp, host);
        let is_needed = unchanged.is_some()
            || stamp.is_some_and(seems_old)
            || sources.iter().any(|time| is_ahead(*time, host));
        // Ignore errors: without the record, the next attempt merely comes at another time.
        let _ = if is_needed {
            host.write_state(&path, text.as_bytes())
        } else {
            host.remove(&path)
        };
    }

    /// When the lists with the date `stamp` were really fetched. A failed fetch dates them too.
    pub(super) fn fetched(&self, stamp: Timestamp) -> Timestamp {
        let mut lines = self.text.split('\n').skip(1);
        let is_of_failure = lines.next() == Some(&exact(stamp));
        let seconds = lines.next().and_then(|line| line.parse().ok());
        match seconds.filter(|_| is_of_failure) {
            // Round up, or a source of the same second would seem newer than the lists.
            Some(seconds) => Timestamp {
                seconds,
                nanos: 999_999_999,
            },
            None => stamp,
        }
    }

    fn is_recent(&self, host: &dyn Host) -> bool {
        is_within_a_day(self.time, host) && self.text.split('\n').next() == Some(&boot_id(host))
    }
}

/// Whether this run may make the daily fetch.
pub(super) fn is_allowed(
    last: Option<&Attempt>,
    lists: &Lists,
    scope: Scope<'_>,
    host: &dyn Host,
) -> bool {
    !(scope.cache.has_tried_daily.get()
        || scope.cache.is_trial.get()
        || last.is_some_and(|last| last.is_recent(host))
        || host.stays_read_only("/")
        || host.stays_read_only(lists.folders[0]))
}

/// Whether `time` is more than an hour ahead of the clock, as on a board without a battery.
pub(super) fn is_ahead(time: Timestamp, host: &dyn Host) -> bool {
    time.seconds.saturating_sub(host.now().seconds) > 3600
}

fn is_within_a_day(time: Timestamp, host: &dyn Host) -> bool {
    time.seconds.abs_diff(host.now().seconds) < DAY.as_secs()
}

pub(super) fn exact(time: Timestamp) -> String {
    format!("{}.{:09}", time.seconds, time.nanos)
}

fn path(host: &dyn Host) -> Option<String> {
    Some(host.volatile_directory()? + "/package-lists-tried")
}
