//! Finds a time zone's file and POSIX rule on the machine.

use alloc::format;
use alloc::string::String;

use crate::error::{Error, LackKind, Result};
use crate::host::{FileKind, Host};
use crate::resource::system::text_file;
use crate::text::lines;

/// A time zone, which may not be installed.
pub(super) struct Zone<'a> {
    pub(super) name: &'a str,
    /// The path of the zone's TZif file.
    pub(super) path: String,
    pub(super) is_installed: bool,
}

impl<'a> Zone<'a> {
    pub(super) fn named(name: &'a str, host: &dyn Host) -> Result<Self> {
        let path = format!("/usr/share/zoneinfo/{name}");
        let found = host.stat_target(&path)?;
        let is_installed = found.is_some_and(|found| found.kind == FileKind::Regular);
        Ok(Self {
            name,
            path,
            is_installed,
        })
    }

    /// Whether this zone is UTC, which the C library uses if there is no zone file.
    pub(super) fn is_utc(&self) -> bool {
        matches!(self.name, "UTC" | "Etc/UTC")
    }

    /// The zone's POSIX rule, as used in `TZ`, such as `CET-1CEST,M3.5.0,M10.5.0/3`.
    pub(super) fn rule(&self, host: &dyn Host) -> Result<String> {
        if self.is_utc() {
            return Ok("UTC0".into());
        }
        // The rule is the last line of a TZif file.
        let file = text_file::read(&self.path, host)?;
        let footer = lines::split(&file).last().filter(|line| line.is_ascii());
        let rule = footer.map(|line| lines::text(line).into_owned());
        rule.map_or_else(|| self.rule_of_luci(host), Ok)
    }

    /// Looks up the POSIX rule in the table of LuCI, OpenWrt's web interface. OpenWrt ships without
    /// TZif files.
    fn rule_of_luci(&self, host: &dyn Host) -> Result<String> {
        let in_line = |line: &str| {
            let mut quoted = line.split('\'').skip(1).step_by(2);
            let (name, rule) = (quoted.next()?, quoted.next()?);
            (name.replace(' ', "_") == self.name).then(|| rule.into())
        };
        for path in LUCI_TABLES {
            let table = text_file::read(path, host)?;
            if let Some(rule) = String::from_utf8_lossy(&table).lines().find_map(in_line) {
                return Ok(rule);
            }
        }
        Err(self.missing())
    }

    pub(super) fn missing(&self) -> Error {
        let text = format!(
            "{} does not exist: is the name right, and the package tzdata installed? \
             Old names such as US/Eastern may need tzdata-legacy. \
             On OpenWrt the packages have names such as zoneinfo-europe",
            self.path
        );
        Error::invalid(text).lacking(LackKind::Path, &self.path)
    }
}

const LUCI_TABLES: [&str; 2] = [
    "/usr/share/ucode/luci/zoneinfo.uc",
    "/usr/lib/lua/luci/sys/zoneinfo/tzdata.lua",
];
