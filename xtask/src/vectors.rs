//! `cargo xtask vectors [DIR]`: runs the test vectors of a directory through `ccm-core`.

use std::path::Path;

use anyhow::{Context, ensure};

use crate::Outcome;
use crate::support::shell;

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(positional)]
    folder: Option<String>,
}

pub fn run(flags: Flags) -> Outcome {
    let mut command = shell::cargo_for_tests("test");
    command.args(["--test", "conformance", "--"]);
    if let Some(folder) = &flags.folder {
        let folder = Path::new(folder)
            .canonicalize()
            .with_context(|| folder.to_string())?;
        command.arg(folder);
    }
    ensure!(command.status()?.success(), "some vectors fail");
    Ok(())
}
