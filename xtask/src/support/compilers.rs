//! Checks that a release is built with the compilers of `cross/versions`. The flags in `cross` name
//! internal options of LLVM, so another compiler can make a binary that is larger, or that crashes.

use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::shell;
use crate::Outcome;

pub const PINNED: &str = include_str!("../../../cross/versions");

/// The keys of the file, and the commands that print the installed versions.
const COMPILERS: [(&str, &str, &[&str]); 3] = [
    ("rust", "rustc", &["--version"]),
    // cargo-zigbuild prefers this zig to one on the search path.
    ("zig", "python3", &["-m", "ziglang", "version"]),
    ("zigbuild", "cargo-zigbuild", &["--version"]),
];

/// Compares each compiler with its pinned version. `command` finds a program as the builds do.
pub fn check(command: fn(&str) -> Result<Command>) -> Outcome {
    for (key, program, arguments) in COMPILERS {
        let printed = shell::output(command(program)?.args(arguments));
        compare(key, &printed.unwrap_or_else(|_| "none".to_owned()), PINNED)?;
    }
    Ok(())
}

/// The version of a compiler in the text of `cross/versions`.
pub fn version<'a>(key: &str, pinned: &'a str) -> Result<&'a str> {
    pinned
        .lines()
        .find_map(|line| line.strip_prefix(key)?.strip_prefix('='))
        .with_context(|| format!("cross/versions has no {key}"))
}

fn compare(key: &str, printed: &str, pinned: &str) -> Outcome {
    let version = version(key, pinned)?;
    ensure!(
        printed.split_whitespace().any(|word| word == version),
        "a release needs {key} {version}, which .ci/release installs; found: {}",
        printed.trim()
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_pinned_version_is_accepted() {
        let pinned = "zigbuild=0.2.1\nzig=0.1.1\n";
        compare("zig", "0.1.1\n", pinned).unwrap();
        for other in ["0.2.1", "0.1.10", "0.1.1-dev", "none"] {
            compare("zig", other, pinned).unwrap_err();
        }
    }

    #[test]
    fn every_compiler_is_pinned() {
        for (key, ..) in COMPILERS {
            let message = compare(key, "none", PINNED).unwrap_err().to_string();
            assert!(message.starts_with("a release needs"), "{message}");
        }
    }
}
