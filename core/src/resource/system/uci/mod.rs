//! The files of OpenWrt's configuration, in `/etc/config`.
//!
//! ```text
//! config interface 'lan'
//!         option ipaddr '192.168.7.1'
//!         list dns '192.168.7.1'
//! ```
//!
//! `config` parses a file, `change` edits it, and `redact` removes its secrets for a diff.

use alloc::boxed::Box;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::text_file::{Edits, TextFile};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::Known;

mod change;
mod conditions;
mod config;
mod redact;

pub(crate) use change::{Change, Setting, Wanted};
pub(crate) use conditions::terms;
pub(crate) use config::{Config, Section, Selector};
pub(crate) use redact::shown;

/// One file of the configuration, with its content.
pub(crate) struct UciFile {
    file: TextFile,
    pub(crate) config: Rc<Config>,
}

/// The section of the file `system` that has host name and time zone.
const SYSTEM: Selector<'_> = Selector::Numbered("system", 0);

impl UciFile {
    /// Reads the file with a name such as `network`. A missing file is empty.
    pub(crate) fn read(name: &str, known: &Known, host: &dyn Host) -> Result<Self> {
        let file = TextFile {
            redact: Some(redact::file),
            is_shared: true,
            ..TextFile::at(&path(name), host)?
        };
        let config = file.parsed(known, host, &Config::parse)?;
        Ok(Self { file, config })
    }

    /// Refuses a missing file: with a new one, OpenWrt would not install its defaults.
    pub(crate) fn required(self) -> Result<Self> {
        if self.file.exists {
            return Ok(self);
        }
        let text = format!(
            "{} does not exist: is its package installed?",
            self.file.path
        );
        Err(Error::invalid(text).with_missing(&self.file.path))
    }

    /// Adds a change to the edits of a resource, if it is needed.
    pub(crate) fn plan<'a>(self, change: Change<'a>, edits: &mut Edits<'a>) -> Result<()> {
        if change.is_needed(&self.config)? {
            edits.add(self.file, Box::new(move |old| change.apply(old)));
        }
        Ok(())
    }
}

/// The path of the file with a name such as `network`.
pub(crate) fn path(name: &str) -> String {
    format!("/etc/config/{name}")
}

/// An option of the system's own section.
pub(crate) fn system_option(name: &str, known: &Known, host: &dyn Host) -> Result<Option<String>> {
    let config = UciFile::read("system", known, host)?.config;
    Ok(config
        .find(SYSTEM)
        .and_then(|section| config.value(section, name))
        .map(Into::into))
}

/// The content of a file after a change; `None` if the change fails.
pub(crate) fn edited(old: &[u8], change: &Change<'_>) -> Option<Vec<u8>> {
    if change.is_needed(&Config::parse(old).ok()?).ok()? {
        return change.apply(old).ok();
    }
    Some(old.into())
}

/// The content of the file `system` with an option of the system's own section.
pub(crate) fn with_system_option(old: &[u8], option: &str, value: &str) -> Option<Vec<u8>> {
    let options = [(option, Setting::Option(value.into()))].into();
    let wanted = Wanted::Present {
        kind: None,
        options,
    };
    edited(
        old,
        &Change {
            section: SYSTEM,
            wanted,
        },
    )
}

/// The edits that set options of the system's own section.
pub(crate) fn system_edits<'a>(
    options: Vec<(&'a str, Setting)>,
    known: &Known,
    host: &dyn Host,
) -> Result<Edits<'a>> {
    let wanted = Wanted::Present {
        kind: None,
        options,
    };
    let mut edits = Edits::default();
    let file = UciFile::read("system", known, host)?.required()?;
    file.plan(
        Change {
            section: SYSTEM,
            wanted,
        },
        &mut edits,
    )?;
    Ok(edits)
}
