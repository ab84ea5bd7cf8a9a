//! Time zones, read from TZif files (RFC 8536) with the package `tz-rs`.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use core::fmt;

use tz::{LocalTimeType, TimeZone};

use super::{CYCLE_DAYS, DAY};

/// A time zone. Cloning it is cheap.
#[derive(Clone)]
pub struct Zone(Arc<Rules>);

struct Rules {
    name: String,
    offsets: Offsets,
}

enum Offsets {
    Fixed(i32),
    File(Box<ZoneFile>),
}

/// The two parts of a TZif file.
struct ZoneFile {
    /// The transitions and local time types.
    table: TimeZone,
    /// The rule for all times after the last transition.
    footer: Option<TimeZone>,
}

/// The local time of a zone at one moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Local<'a> {
    /// Seconds east of UTC.
    pub offset: i32,
    /// The zone abbreviation, such as `CET`; empty if the offset has no name.
    pub abbreviation: &'a str,
    /// Whether it is summer time.
    pub summer: bool,
}

/// The bytes are not a TZif file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ZoneFault;

impl fmt::Display for ZoneFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("not a TZif file")
    }
}

impl fmt::Debug for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Zone({})", self.0.name)
    }
}

impl Zone {
    /// Coordinated universal time.
    #[must_use]
    pub fn utc() -> Self {
        Self::fixed("UTC", 0)
    }

    /// A zone with a constant offset. The name is also its abbreviation, and may be empty.
    #[must_use]
    pub fn fixed(name: &str, offset: i32) -> Self {
        Self::new(name, Offsets::Fixed(offset))
    }

    fn new(name: &str, offsets: Offsets) -> Self {
        let name = name.to_string();
        Self(Arc::new(Rules { name, offsets }))
    }

    /// Reads a TZif file, as in `/usr/share/zoneinfo`.
    ///
    /// # Errors
    /// Bytes that are not a TZif file.
    pub fn read(name: &str, bytes: &[u8]) -> Result<Self, ZoneFault> {
        let file = ZoneFile::read(bytes).ok_or(ZoneFault)?;
        Ok(Self::new(name, Offsets::File(file.into())))
    }

    /// The name under which the zone was loaded, such as `Europe/Zurich`.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.0.name
    }

    /// The UTC offset and abbreviation in effect at the Unix time `seconds`.
    #[must_use]
    pub fn at(&self, seconds: i64) -> Local<'_> {
        let (offset, abbreviation, summer) = match &self.0.offsets {
            Offsets::Fixed(offset) => (*offset, self.name(), false),
            Offsets::File(file) => {
                let kind = file.at(seconds);
                (
                    kind.ut_offset(),
                    kind.time_zone_designation(),
                    kind.is_dst(),
                )
            }
        };
        Local {
            offset,
            abbreviation,
            summer,
        }
    }

    /// Converts a local time to UTC, both in seconds since 1970. Ambiguous and skipped local times
    /// are resolved as in Go.
    #[must_use]
    pub(crate) fn utc_of_local(&self, local: i64) -> i64 {
        let with_offset_at = |seconds| local.saturating_sub(self.at(seconds).offset.into());
        with_offset_at(with_offset_at(local))
    }

    /// Every offset that an abbreviation has had in this zone.
    pub(super) fn offsets_named(&self, name: &str) -> impl Iterator<Item = i32> {
        let (fixed, kinds) = match &self.0.offsets {
            Offsets::Fixed(offset) => ((self.name() == name).then_some(*offset), &[][..]),
            Offsets::File(file) => (None, file.table.as_ref().local_time_types()),
        };
        let is_named = move |kind: &&LocalTimeType| kind.time_zone_designation() == name;
        let named = kinds.iter().filter(is_named);
        named.map(LocalTimeType::ut_offset).chain(fixed)
    }
}

impl ZoneFile {
    /// `tz` refuses some files that `zic` writes: version 4, which differs only in leap seconds,
    /// and slim files whose footer contradicts the last transition. So the table and the footer
    /// are each read as a file of version 3, without leap seconds.
    fn read(bytes: &[u8]) -> Option<Self> {
        if bytes.starts_with(b"TZif\0") {
            let table = TimeZone::from_tz_data(bytes).ok()?;
            return Some(Self {
                table,
                footer: None,
            });
        }
        let (_, second_block) = split_block(bytes, 4)?;
        let (table, footer) = split_block(second_block, 8)?;
        let parse = |table: &[u8], footer: &[u8]| {
            TimeZone::from_tz_data(&[HEADER, EMPTY_TABLE, HEADER, table, footer].concat()).ok()
        };
        Some(Self {
            table: parse(table, b"\n\n")?,
            footer: parse(EMPTY_TABLE, footer).filter(|zone| zone.as_ref().extra_rule().is_some()),
        })
    }

    fn at(&self, seconds: i64) -> &LocalTimeType {
        // `tz` has checked that there is a type, and that each transition refers to one.
        let table = self.table.as_ref();
        let (kinds, changes) = (table.local_time_types(), table.transitions());
        let past = changes.partition_point(|change| change.unix_leap_time() <= seconds);
        let Some(latest) = changes[..past].last() else {
            // Old versions of `zic` may list summer time first.
            return kinds
                .iter()
                .find(|kind| !kind.is_dst())
                .unwrap_or(&kinds[0]);
        };
        let footer = self.footer.as_ref().filter(|_| past == changes.len());
        footer
            .and_then(|rule| rule.find_local_time_type(seconds % (CYCLE_DAYS * DAY)).ok())
            .unwrap_or(&kinds[latest.local_time_type_index()])
    }
}

/// Returns the table of the first data block, and the bytes after the block. The table consists of
/// three counts, the transitions, the types and the abbreviations. A time has `width` bytes.
fn split_block(bytes: &[u8], width: u64) -> Option<(&[u8], &[u8])> {
    let counts = bytes.strip_prefix(b"TZif")?.get(16..40)?.as_chunks().0;
    let [utc_marks, standard_marks, leaps, changes, kinds, letters] =
        core::array::from_fn(|at| u64::from(u32::from_be_bytes(counts[at])));
    let table_end = 44 + changes * (width + 1) + kinds * 6 + letters;
    let end = table_end + leaps * (width + 4) + standard_marks + utc_marks;
    let (block, rest) = bytes.split_at_checked(end.try_into().ok()?)?;
    Some((&block[HEADER.len()..table_end as usize], rest))
}

/// The start of a data block of version 3 that has only a table.
const HEADER: &[u8] = b"TZif3\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";
/// A table without transitions, and with UTC as its only type.
const EMPTY_TABLE: &[u8] = b"\0\0\0\0\0\0\0\x01\0\0\0\x04\0\0\0\0\0\0UTC\0";

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::time::Timestamp;

    fn seconds(text: &str) -> i64 {
        Timestamp::parse_rfc3339(text).unwrap().seconds
    }

    fn zurich() -> Zone {
        Zone::read(
            "Europe/Zurich",
            include_bytes!("../../../../tests/zones/Europe/Zurich"),
        )
        .unwrap()
    }

    #[test]
    fn a_zone_has_past_changes_and_a_rule_for_the_future() {
        let zone = zurich();
        for (at, offset, name) in [
            ("1900-01-01T00:00:00Z", 3600, "CET"),
            ("1985-07-01T00:00:00Z", 7200, "CEST"),
            ("2024-03-31T00:59:59Z", 3600, "CET"),
            ("2024-03-31T01:00:00Z", 7200, "CEST"),
            ("2060-07-01T00:00:00Z", 7200, "CEST"),
            ("2060-12-01T00:00:00Z", 3600, "CET"),
        ] {
            let local = zone.at(seconds(at));
            assert_eq!((local.offset, local.abbreviation), (offset, name), "{at}");
        }
    }

    #[test]
    fn a_skipped_and_a_repeated_hour_are_converted_as_in_go() {
        let zone = zurich();
        let utc = |local: &str| zone.utc_of_local(seconds(local)) - seconds(local);
        assert_eq!(utc("2024-03-31T02:30:00Z"), -3600);
        assert_eq!(utc("2024-10-27T02:30:00Z"), -3600);
        assert_eq!(utc("2060-07-01T12:00:00Z"), -7200);
    }

    #[test]
    fn a_local_time_just_before_the_last_transition_has_the_earlier_offset() {
        let bytes = include_bytes!("../../../../tests/zones/Europe/Moscow");
        let moscow = Zone::read("Europe/Moscow", bytes).unwrap();
        let utc = moscow.utc_of_local(seconds("2014-10-26T00:30:00Z"));
        assert_eq!(utc, seconds("2014-10-25T20:30:00Z"));
    }

    #[test]
    fn version_4_and_a_contradicting_or_empty_footer_are_read() {
        let bytes = include_bytes!("../../../../tests/zones/Europe/Moscow");
        let mut blocks = bytes.strip_suffix(b"MSK-3\n").unwrap().to_vec();
        blocks[4] = b'4';
        for (footer, name) in [("AEST-10AEDT,M10.1.0,M4.1.0/3\n", "AEDT"), ("\n", "MSK")] {
            let zone = Zone::read("x", &[&blocks, footer.as_bytes()].concat()).unwrap();
            assert_eq!(zone.at(seconds("2024-01-01T00:00:00Z")).abbreviation, name);
        }
    }

    #[test]
    fn truncated_files_do_not_panic() {
        let bytes = include_bytes!("../../../../tests/zones/Europe/Zurich");
        for end in 0..bytes.len() {
            if let Ok(zone) = Zone::read("x", &bytes[..end]) {
                let _ = (zone.at(i64::MAX), zone.at(i64::MIN));
            }
        }
        assert!(Zone::read("x", b"TZif").is_err() && Zone::read("x", b"").is_err());
    }
}
