//! Reads `/proc/PID/stat`.
//!
//! `procfs` parses all 52 fields of that file, which takes 9 KB of code. ccm needs four.

use std::fs;

/// The state of a process.
pub(crate) struct Stat {
    /// A letter, such as `Z` for a zombie.
    pub(crate) state: char,
    pub(crate) parent: i32,
    pub(crate) group: i32,
    /// The start time, in clock ticks since boot.
    pub(crate) started: u64,
}

impl Stat {
    /// `None` if the process has gone, and without /proc.
    pub(crate) fn of(process: i32) -> Option<Self> {
        let bytes = fs::read(format!("/proc/{process}/stat")).ok()?;
        Self::parse(&String::from_utf8_lossy(&bytes))
    }

    fn parse(text: &str) -> Option<Self> {
        // The name of the program is in parentheses, and may contain any character.
        let mut fields = text.rsplit_once(')')?.1.split_ascii_whitespace();
        Some(Self {
            state: fields.next()?.chars().next()?,
            parent: fields.next()?.parse().ok()?,
            group: fields.next()?.parse().ok()?,
            started: fields.nth(16)?.parse().ok()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fields_are_those_that_procfs_reads() {
        let whole = procfs::process::Process::myself().unwrap().stat().unwrap();
        let own = Stat::of(whole.pid).unwrap();
        assert_eq!(
            (own.parent, own.group, own.started),
            (whole.ppid, whole.pgrp, whole.starttime)
        );
    }

    #[test]
    fn a_name_may_look_like_fields() {
        let text = "9 (a) R 1\n) Z 7 8 8 0 -1 4 0 0 0 0 0 0 0 0 20 0 1 0 555 0 0\n";
        let stat = Stat::parse(text).unwrap();
        assert_eq!(
            (stat.state, stat.parent, stat.group, stat.started),
            ('Z', 7, 8, 555)
        );
    }
}
