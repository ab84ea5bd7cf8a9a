//! Remembers downloads that had the wrong checksum, so that each run need not fetch them again.
//!
//! One damaged transfer must heal, so a version counts only after the same wrong digest twice. A
//! repair may keep the entity tag, so the file is fetched once more after six hours.

use std::time::Duration;

/// The latest refusals, oldest first.
pub(super) struct Refusals(Vec<Refusal>);

#[derive(Clone)]
pub(super) struct Refusal {
    /// Identifies the address, the headers and the wanted checksum.
    key: String,
    /// The SHA-256 of the content that was received.
    pub(super) digest: String,
    /// Whether the download before had the same digest.
    is_repeated: bool,
    /// The time since the boot, which a board without a clock knows too.
    time: Duration,
    pub(super) version: String,
}

impl Refusals {
    /// Reads the text of [`Refusals::text`]. A damaged line only causes another download.
    pub(super) fn parse(text: &str) -> Self {
        let refusal = |line: &str| {
            let mut fields = line.splitn(5, ' ');
            Some(Refusal {
                key: fields.next()?.into(),
                digest: fields.next()?.into(),
                is_repeated: fields.next()? == "true",
                time: Duration::from_secs(fields.next()?.parse().ok()?),
                version: fields.next()?.into(),
            })
        };
        Self(text.lines().filter_map(refusal).collect())
    }

    pub(super) fn text(&self) -> String {
        let line = |refusal: &Refusal| {
            let Refusal {
                key,
                digest,
                is_repeated,
                time,
                version,
            } = refusal;
            format!(
                "{key} {digest} {is_repeated} {} {version}\n",
                time.as_secs()
            )
        };
        let latest = &self.0[self.0.len().saturating_sub(KEPT)..];
        latest.iter().map(line).collect()
    }

    /// The refusal that still holds if the server has the same version.
    pub(super) fn find(&self, key: &str, now: Duration) -> Option<&Refusal> {
        let refusal = self.0.iter().find(|refusal| refusal.key == key)?;
        let age = now.checked_sub(refusal.time)?;
        (refusal.is_repeated && age < LIFETIME).then_some(refusal)
    }

    /// Notes a complete download with a wrong `digest`.
    pub(super) fn add(&mut self, key: &str, digest: &str, version: Option<String>, now: Duration) {
        let is_repeated = self
            .remove(key)
            .is_some_and(|earlier| earlier.digest == digest);
        // With a date as its version, a restored older file would count as unchanged.
        let is_exact =
            |version: &String| version.starts_with('"') || version.starts_with("SHA-256=");
        self.0
            .extend(version.filter(is_exact).map(|version| Refusal {
                key: key.into(),
                digest: digest.into(),
                is_repeated,
                time: now,
                version,
            }));
    }

    pub(super) fn remove(&mut self, key: &str) -> Option<Refusal> {
        let at = self.0.iter().position(|refusal| refusal.key == key)?;
        Some(self.0.remove(at))
    }
}

const LIFETIME: Duration = Duration::from_secs(6 * 3600);

/// The maximum number of refusals that are stored.
const KEPT: usize = 200;

#[cfg(test)]
mod tests {
    use super::*;

    /// The minutes at which an agent that runs every five minutes downloads a file in two days.
    fn downloads(version: Option<&str>, digest: impl Fn(u64) -> String) -> Vec<u64> {
        let (mut stored, mut minutes) = (String::new(), Vec::new());
        for minute in (0..48 * 60).step_by(5) {
            let (mut refusals, now) = (Refusals::parse(&stored), Duration::from_secs(60 * minute));
            if refusals.find("key", now).is_none() {
                refusals.add("key", &digest(minute), version.map(Into::into), now);
                minutes.push(minute);
            }
            stored = refusals.text();
        }
        minutes
    }

    #[test]
    fn a_wrong_checksum_costs_five_downloads_on_the_first_day_and_then_four() {
        for version in ["\"a tag\"", "SHA-256=abc"] {
            let minutes = downloads(Some(version), |_| "wrong".into());
            assert_eq!(minutes, [0, 5, 365, 725, 1085, 1445, 1805, 2165, 2525]);
        }
    }

    #[test]
    fn a_date_or_a_changing_digest_holds_back_no_download() {
        for version in [None, Some("Fri, 01 Jan 2021 00:00:00 GMT")] {
            assert_eq!(downloads(version, |_| "wrong".into()).len(), 576);
        }
        assert_eq!(
            downloads(Some("\"tag\""), |minute| minute.to_string()).len(),
            576
        );
    }

    #[test]
    fn a_refusal_from_before_a_boot_has_expired() {
        let refusals = Refusals::parse("damaged\nkey wrong true 900 \"tag\"\n");
        assert!(refusals.find("key", Duration::from_secs(901)).is_some());
        assert!(refusals.find("key", Duration::from_secs(30)).is_none());
        assert!(refusals.find("other", Duration::from_secs(901)).is_none());
    }
}
