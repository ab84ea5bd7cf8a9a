//! `ccm check --since`, beside a plain check.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::instructions::{COUNTER, millions};
use crate::Outcome;
use crate::support::shell;

/// Counts the checks of the 1,000 and the 10,000 files, of which a change has renamed a tenth.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    if !shell::have("valgrind") {
        return Ok(());
    }
    let check = |arguments: &[&Path]| {
        let [counter, flags @ ..] = COUNTER;
        let mut command = Command::new(counter);
        millions(command.args(flags).arg(ccm).arg("check").args(arguments))
    };
    for count in [1_000, 10_000] {
        let (old, new) = (
            folder.join("old.yaml"),
            folder.join(format!("{count}.yaml")),
        );
        let text = fs::read_to_string(&new)?;
        fs::write(&old, text.replace("0.conf:", "0.old:"))?;
        let since = check(&[Path::new("--since"), &old, &new])?;
        let ratio = since / check(&[&new])?;
        println!("check --since of {count} files: {since:.1} M instructions");
        println!("  {ratio:.2} times a plain check (promised: 2.7)");
    }
    Ok(())
}
