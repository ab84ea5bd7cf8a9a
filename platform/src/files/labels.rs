//! Gives new files their SELinux labels, with the system's `restorecon`.
//!
//! A new file inherits the label of its directory. The policy's rules for names cannot correct that,
//! because ccm creates files under temporary names. A replaced file keeps its label instead.

use std::cell::{OnceCell, RefCell};
use std::path::Path;

use ccm_core::host::{Command, Output};
use ccm_core::{Error, Result};

use super::temporary::is_temporary;
use crate::open::{open_directory, split};
use crate::{Linux, process, root, trusted};

/// The state of labelling in this process.
#[derive(Default)]
pub(crate) struct Labels {
    is_enabled: OnceCell<bool>,
    /// The first failure. It does not fail the change, since the inherited label is often right.
    warning: RefCell<Option<Error>>,
}

impl Linux {
    /// Takes the warning about new files that could not be labelled.
    pub fn take_label_warning(&self) -> Option<Error> {
        self.labels.warning.take()
    }

    /// Whether SELinux is enabled. A container may see its host's SELinux, but has no configuration.
    pub(super) fn has_labels(&self) -> bool {
        let exists = |path: &str| Path::new(path).exists();
        let is_enabled = || exists("/sys/fs/selinux/enforce") && exists("/etc/selinux/config");
        !root::is_offline() && *self.labels.is_enabled.get_or_init(is_enabled)
    }

    /// Labels a new path, and everything below it.
    pub(super) fn label(&self, path: &str) {
        if self.has_labels() {
            self.label_all(split(path).0, &[path.to_owned()]);
        }
    }

    /// Labels new paths that have inherited the label of `directory`.
    pub(super) fn label_all(&self, directory: &str, paths: &[String]) {
        if paths.is_empty()
            || directory.split('/').any(is_temporary)
            || trusted::state().is_some_and(|state| Path::new(directory).starts_with(state))
            || self.has_custom_label(directory)
        {
            return;
        }
        for paths in paths.chunks(PATHS_PER_COMMAND) {
            let reason = match self.run_on("restorecon", "-Rv", paths) {
                Ok(output) if output.code == 0 => {
                    // restorecon prints what it has changed, and flushes nothing. A failed flush
                    // only delays the write.
                    if self.sync && !output.stdout.is_empty() {
                        let _ = open_directory(directory).map(nix::unistd::syncfs);
                    }
                    continue;
                }
                Ok(output) => String::from_utf8_lossy(&output.stderr).replace('\n', " "),
                Err(error) => error.to_string(),
            };
            let text = format!(
                "{} and later new files may have wrong SELinux labels, so run `restorecon -R` on \
                 them: {}",
                paths[0],
                reason.trim()
            );
            let mut warning = self.labels.warning.borrow_mut();
            warning.get_or_insert(Error::invalid(text));
        }
    }

    /// Whether a directory has another label than the policy gives it, as after `chcon`. New files
    /// are meant to inherit such a label.
    fn has_custom_label(&self, directory: &str) -> bool {
        let real = std::fs::canonicalize(directory).unwrap_or_default();
        let output = self.run_on("matchpathcon", "-V", &[real.to_string_lossy().into_owned()]);
        let said = output.unwrap_or_default().stdout;
        let said = String::from_utf8_lossy(&said);
        said.contains(", should be ") && !said.contains(":unlabeled_t")
    }

    fn run_on(&self, program: &str, flag: &str, paths: &[String]) -> Result<Output> {
        let mut arguments = vec![flag.to_owned(), "--".to_owned()];
        arguments.extend_from_slice(paths);
        let command = Command {
            program: program.into(),
            arguments,
            search: Some(process::DEFAULT_PATH.into()),
            directory: crate::environment::working_directory().ok(),
            uninterruptible: true,
            ..Command::default()
        };
        self.execute(&command, self.command_limit)
    }
}

/// With the longest paths, this is half of the usual limit for arguments.
const PATHS_PER_COMMAND: usize = 256;
