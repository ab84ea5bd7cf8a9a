//! Reads the flags of a task.

use anyhow::{Result, anyhow, bail, ensure};

/// Reads words into the `Flags` of a task.
pub fn read<Flags: argh::FromArgs>(words: &[&str]) -> Result<Flags> {
    Flags::from_args(&["xtask"], words).map_err(|exit| {
        anyhow!(
            "{}\n`cargo xtask help` lists the flags",
            exit.output.trim_end()
        )
    })
}

/// The rows of a table that have these names. Without a name, all rows.
pub fn choose<'a, Row>(
    table: &'a [Row],
    name_of: fn(&Row) -> &str,
    names: &[String],
) -> Result<Vec<&'a Row>> {
    let known: Vec<&str> = table.iter().map(name_of).collect();
    if let Some(unknown) = names.iter().find(|name| !known.contains(&name.as_str())) {
        bail!("{unknown} is not one of {}", known.join(", "));
    }
    let is_chosen = |row: &&Row| names.is_empty() || names.iter().any(|name| name == name_of(row));
    Ok(table.iter().filter(is_chosen).collect())
}

/// Refuses words after a task that has no flags.
pub fn none(words: &[&str]) -> Result<()> {
    ensure!(words.is_empty(), "unexpected argument {}", words.join(" "));
    Ok(())
}
