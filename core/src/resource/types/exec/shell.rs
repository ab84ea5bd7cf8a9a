//! The providers of `exec`. Each turns a command line into a program and its arguments.

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::fmt;

use crate::error::Result;
use crate::text::words;

/// A provider of `exec`.
pub(crate) trait Shell: fmt::Debug + Sync {
    /// The name of the provider.
    fn name(&self) -> &'static str;

    /// The programs that must be on the machine.
    fn needs(&self) -> &'static [&'static str];

    /// Returns the program and its arguments.
    ///
    /// # Errors
    /// When the command line is not valid.
    fn words(&self, line: &str) -> Result<Vec<String>>;
}

/// The providers. The first one is the default.
pub(crate) const SHELLS: [&dyn Shell; 2] = [&Posix, &Bourne];

/// Splits the line into words like a shell, and starts the program without a shell. There are no
/// variables, patterns or pipes.
#[derive(Debug)]
struct Posix;

impl Shell for Posix {
    fn name(&self) -> &'static str {
        "posix"
    }

    fn needs(&self) -> &'static [&'static str] {
        &[]
    }

    fn words(&self, line: &str) -> Result<Vec<String>> {
        words::split(line)
    }
}

/// Passes the whole line to `/bin/sh -c`.
#[derive(Debug)]
struct Bourne;

impl Shell for Bourne {
    fn name(&self) -> &'static str {
        "shell"
    }

    fn needs(&self) -> &'static [&'static str] {
        &["/bin/sh"]
    }

    fn words(&self, line: &str) -> Result<Vec<String>> {
        Ok(vec![
            "/bin/sh".to_string(),
            "-c".to_string(),
            line.to_string(),
        ])
    }
}
