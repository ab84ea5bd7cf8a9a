//! `cargo xtask reference`: writes the pages that the program generates into `docs/`.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use crate::Outcome;
use crate::support::shell;

/// Comes before the file name of each page, as in `cli/src/help/mod.rs`.
const PAGE: char = '\u{c}';

pub fn run() -> Outcome {
    let program = shell::build_ccm()?;
    let docs = shell::root().join("docs");
    for (folder, flag) in [
        ("reference", "--help-reference"),
        ("schemas", "--help-schemas"),
    ] {
        for (name, text) in pages(Command::new(&program), flag)? {
            write(&docs.join(folder).join(name), &text)?;
        }
    }
    Ok(())
}

/// The pages that a program prints for a flag: file names and texts.
pub fn pages(mut program: Command, flag: &str) -> Result<Vec<(String, String)>> {
    let printed = shell::output(program.arg(flag))?;
    let page = |page: &str| {
        let (name, text) = page.split_once('\n').unwrap_or((page, ""));
        (name.to_owned(), text.to_owned())
    };
    Ok(printed.split(PAGE).skip(1).map(page).collect())
}

fn write(path: &Path, text: &str) -> Outcome {
    let written = path
        .parent()
        .map_or(Ok(()), std::fs::create_dir_all)
        .and_then(|()| std::fs::write(path, text));
    written.with_context(|| path.display().to_string())
}
