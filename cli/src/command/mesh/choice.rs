//! `--only` and `--batch`: which machines get their manifest, and how many at a time.

use ccm_core::roster::Record;
use ccm_core::text::nearest::hint;
use ccm_core::value::NameSet;
use ccm_core::{Error, Result};

/// Returns the machines selected by `--only` (by default all), sorted by name.
pub(super) fn selected<'m>(only: &[String], record: &'m Record) -> Result<Vec<&'m str>> {
    let mut named = NameSet::default();
    for name in only.iter().flat_map(|names| names.split(',')) {
        let name = name.trim();
        if record.machine(name).is_none() {
            let near = hint(name, record.names());
            let text = format!("--only: the roster has no machine {name:?}{near}");
            return Err(Error::invalid(text));
        }
        named.insert(name.into());
    }
    let is_selected = |name: &&str| named.is_empty() || named.contains(name);
    Ok(record.names().filter(is_selected).collect())
}

/// The size of a batch.
#[derive(Clone, Copy)]
pub(super) enum Size {
    Machines(usize),
    Percent(usize),
}

impl Size {
    pub(super) fn parse(text: &str) -> Result<Self> {
        let size = match text.strip_suffix('%') {
            Some(percent) => percent.parse().map(Self::Percent),
            None => text.parse().map(Self::Machines),
        };
        match size {
            Ok(size @ (Self::Machines(1..) | Self::Percent(1..=100))) => Ok(size),
            _ => Err(Error::invalid(format!(
                "--batch {text}: expected a number of machines such as 10, or 1% to 100%"
            ))),
        }
    }

    /// Returns the number of machines in a batch. A percentage is rounded down, but to at least one
    /// machine.
    pub(super) fn of(self, machines: usize) -> usize {
        match self {
            Self::Machines(count) => count,
            Self::Percent(percent) => (machines.saturating_mul(percent) / 100).max(1),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_rounded_down_to_at_least_one_machine() {
        let of = |text, machines| Size::parse(text).unwrap().of(machines);
        assert_eq!([of("1%", 1099), of("1%", 3), of("7", 3)], [10, 1, 7]);
        for wrong in ["0", "0%", "101%", "-1", "%", "1.5%", ""] {
            assert!(Size::parse(wrong).is_err(), "{wrong}");
        }
    }
}
