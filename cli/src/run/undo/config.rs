//! Reads `undo.yaml` of the configuration directories.

use ccm_core::engine::undo::size;
use ccm_core::error::{Cause, Kind};
use ccm_core::span::Source;
use ccm_core::{Error, Result};
use ccm_platform::journal::Limits;
use ccm_platform::trusted;

use crate::console::logger::Console;
use crate::console::problem;
use crate::run::inputs::read_yaml;

/// The settings of undo.
#[derive(Clone, Copy, Default)]
pub(super) struct Config {
    /// Whether every run keeps a journal.
    pub(super) always: bool,
    /// Whether every trial behaves as if `--reboot-if-needed` were given.
    pub(super) reboot_if_needed: bool,
    pub(super) limits: Limits,
}

impl Config {
    /// Reads all `undo.yaml` files. The user's settings override the system's.
    pub(super) fn read(console: &Console) -> Result<Self> {
        let mut config = Self::default();
        config.limits.exempts_current_run = true;
        for directory in trusted::directories() {
            let path = format!("{directory}/undo.yaml");
            if let Some(text) = trusted::misnamed(&path) {
                problem::warn(console, &Error::invalid(text));
            }
            match trusted::text(&directory, "undo.yaml", LARGEST) {
                Ok(Some(text)) => config.add(&Source::new(path, text), console)?,
                // Ignore a denied access: the system's directory may be readable only by root.
                Err(error) if !is_denied(&error) => return Err(error),
                _ => {}
            }
        }
        Ok(config)
    }

    fn add(&mut self, source: &Source, console: &Console) -> Result<()> {
        let document = read_yaml(source, console)?;
        let root = document.root();
        let Some(entries) = root.entries() else {
            if root.to_value() == ccm_core::value::Value::Null {
                return Ok(());
            }
            let text =
                "undo.yaml must be a map with always, max_runs, max_size and reboot_if_needed";
            return Err(Error::invalid(text).at(source.at(root.span)));
        };
        for entry in entries {
            let text = entry.value.text().unwrap_or_default();
            let (is_valid, expected) = match &*entry.key {
                "always" => switch(text, &mut self.always),
                "reboot_if_needed" => switch(text, &mut self.reboot_if_needed),
                "max_runs" => {
                    let runs = text.parse().ok().filter(|runs| *runs > 0);
                    (
                        runs.map(|it| self.limits.runs = it).is_some(),
                        "a positive integer",
                    )
                }
                "max_size" => {
                    self.limits.exempts_current_run = false;
                    let bytes = size(text).filter(|bytes| *bytes > 0);
                    (
                        bytes.map(|it| self.limits.size = it).is_some(),
                        "a size such as 512K or 16M",
                    )
                }
                _ => (
                    false,
                    "removed: the valid keys are always, max_runs, max_size and reboot_if_needed",
                ),
            };
            if !is_valid {
                let text = format!("{} must be {expected}", entry.key);
                return Err(Error::invalid(text).at(source.at(entry.value.span)));
            }
        }
        Ok(())
    }
}

fn switch(text: &str, flag: &mut bool) -> (bool, &'static str) {
    let value = text.to_ascii_lowercase().parse();
    (value.map(|it| *flag = it).is_ok(), "true or false")
}

/// Whether the system has denied the access, and not ccm.
fn is_denied(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == Cause::Denied)
        && !error.is_untrusted()
}

/// Maximum size of the file in bytes.
const LARGEST: u64 = 64 << 10;
