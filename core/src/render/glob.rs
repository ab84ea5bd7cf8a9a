//! `glob(pattern)`: the paths in one folder of the site or the machine that match a pattern.
//!
//! `manifest::paths` sends the matches to other machines.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Env;
use super::functions::{between, text};
use crate::error::{Error, RenderFault, Result};
use crate::host::Files;
use crate::names::Fuel;
use crate::text::address::SENT_PATTERNS;
use crate::text::glob::PathPattern;
use crate::text::path;
use crate::value::Value;

impl Env<'_> {
    pub(super) fn glob(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        crate::need!("glob");
        between("glob", "1 argument", arguments, &[1, 1])?;
        let written = text("glob", arguments, 0)?;
        self.matches(written, fuel)
            .map_err(|error| error.doing(format!("in glob('{written}')")))
    }

    fn matches(&self, written: &str, fuel: &Fuel) -> Result<Value> {
        let files = self
            .files
            .ok_or(RenderFault::Unavailable { function: "glob" })?;
        // The system calls take about as long as this many steps.
        fuel.step(300)?;
        fuel.scan(written.len())?;
        let pattern = PathPattern::parse(written)?;
        let folder = self.find(&[pattern.folder, "."].concat())?;
        self.require_readable(&folder)?;
        let mut paths = Vec::new();
        match files.stat_target(&folder)? {
            None if pattern.folder.starts_with(['/', '~']) => return Ok(Value::list(paths)),
            Some(found) if files.is_partly_sent(&folder, found.mode) => {
                require_sent(&folder, pattern.name, files, fuel)?;
            }
            _ => {}
        }
        for name in files.list(&folder)? {
            fuel.scan(name.len() + pattern.name.len())?;
            if !pattern.matches(&name) || name == SENT_PATTERNS {
                continue;
            }
            // A listing replaces invalid bytes, and the result names no file.
            if name.contains(char::REPLACEMENT_CHARACTER)
                && files.stat(&path::join(&[&folder, &name]))?.is_none()
            {
                return Err(Error::invalid(format!("the name {name} is not UTF-8")));
            }
            let path = [pattern.folder, &name].concat();
            fuel.text(path.len() + size_of::<Value>())?;
            if !self.is_local() {
                // The sender warns if it has not packed this match.
                self.require_source(&self.world.locate(&path))?;
            }
            paths.push(Value::from(path));
        }
        Ok(Value::list(paths))
    }
}

/// Requires that a partly sent folder has the matches of `pattern`.
fn require_sent(folder: &str, pattern: &str, files: &dyn Files, fuel: &Fuel) -> Result<()> {
    let list = files.read(&path::join(&[folder, SENT_PATTERNS]), fuel.mark());
    let list = list.unwrap_or_default();
    if String::from_utf8_lossy(&list)
        .split('/')
        .any(|sent| sent == pattern)
    {
        return Ok(());
    }
    Err(Error::invalid(
        "the matches were not sent: start a computed pattern with a folder, as in 'files/' + name, \
         or name the manifest manifest.yaml, which sends its whole folder",
    ))
}
