//! `cargo xtask tidy`: checks the structure of the code, as far as the compiler does not.
//!
//! - A module of `core` or of the NATS client uses only modules above it in their tables, never its
//!   neighbours.
//! - A resource type does not use another type.
//! - The engine knows neither services nor packages, and names no other program.
//! - No file is too long.
//! - No condition mixes `&&` and `||` without parentheses.
//! - Only `platform` names the operating system, only `cli` prints.
//! - Environment variables are declared where they are read.

mod conditions;
mod engine;
mod paths;
mod types;

use std::fs;

use anyhow::{Context, ensure};

use crate::Outcome;
use crate::support::shell;

/// Maximum number of lines of a source file.
const CEILING: usize = 1_000;

/// The modules of a directory, lowest first. Modules of one row do not use each other.
struct Order {
    folder: &'static str,
    rows: &'static [&'static [&'static str]],
}

const CORE: &[&[&str]] = &[
    &["span"],
    &["error"],
    &["text", "parts"],
    &["value", "hints"],
    &["yaml", "host", "names"],
    &["expr", "jet", "gotmpl"],
    &["render"],
    &["hiera", "roster", "registration"],
    &["manifest"],
    &["resource"],
    &["engine"],
    &["agent", "remote"],
];

const NATS: &[&[&str]] = &[
    &["protocol", "deadline", "random"],
    &["error", "backoff"],
    &["queue", "json", "credentials"],
    &["address", "transport"],
    &["options"],
    &["context", "connection"],
    &["client"],
    &["jetstream"],
];

const ORDERS: &[Order] = &[
    Order {
        folder: "core/src/",
        rows: CORE,
    },
    Order {
        folder: "platform/nats/src/",
        rows: NATS,
    },
];

/// Names that only `platform` may use.
const SYSTEM: &[&str] = &[
    "std::fs",
    "std::process",
    "std::net",
    "nix::",
    "procfs::",
    "ureq::",
    "nats::",
    "tar::",
    "flate2::",
];

/// The exceptions in `cli`: the exit code of the program, and its streams.
const CLI_MAY: &[&str] = &["std::process::ExitCode", "std::process::exit"];

pub fn run() -> Outcome {
    let root = shell::root();
    let types = types::names()?;
    let mut faults = Vec::new();
    for package in ["core", "platform", "cli", "xtask", "tests"] {
        for path in shell::files(&root.join(package), "rs")? {
            let text = fs::read_to_string(&path).with_context(|| path.display().to_string())?;
            let name = path
                .strip_prefix(&root)
                .unwrap_or(&path)
                .display()
                .to_string();
            size(&name, &text, &mut faults);
            conditions::check(&name, &text, &mut faults);
            match package {
                "core" => {
                    types::check(&name, &text, &types, &mut faults);
                    engine::check(&name, &text, &mut faults);
                    engine::programs(&name, &text, &mut faults);
                    rooms(&name, &text, &mut faults);
                    system(&name, &text, &[], &mut faults);
                    printing(&name, &text, &mut faults);
                }
                "platform" => {
                    rooms(&name, &text, &mut faults);
                    printing(&name, &text, &mut faults);
                    environment(&name, &text, &mut faults);
                }
                "cli" => {
                    system(&name, &text, CLI_MAY, &mut faults);
                    environment(&name, &text, &mut faults);
                }
                _ => {}
            }
        }
    }
    ensure!(faults.is_empty(), "\n{}", faults.join("\n"));
    Ok(())
}

fn size(name: &str, text: &str, faults: &mut Vec<String>) {
    let lines = text.lines().count();
    if lines > CEILING {
        faults.push(format!("{name}: {lines} lines; the limit is {CEILING}"));
    }
}

/// The table and the name of the module that a file belongs to.
fn module_of(name: &str) -> Option<(&'static Order, &str)> {
    let order = ORDERS.iter().find(|order| name.starts_with(order.folder))?;
    let inner = &name[order.folder.len()..];
    Some((order, inner.split(['/', '.']).next()?))
}

impl Order {
    fn row(&self, module: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.contains(&module))
    }
}

fn rooms(name: &str, text: &str, faults: &mut Vec<String>) {
    let Some((order, module)) = module_of(name) else {
        return;
    };
    let Some(own) = order.row(module) else {
        return;
    };
    for (number, path) in paths::of(&name[order.folder.len()..], text) {
        if let Some(used) = path.first() {
            match order.row(used) {
                Some(other) if used != module && other >= own => faults.push(format!(
                    "{name}:{number}: {module} (row {}) may not use {used} (row {})",
                    own + 1,
                    other + 1
                )),
                _ => {}
            }
        }
    }
}

/// The numbered lines of code, without comments and without the tests at the end.
fn code(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.lines()
        .enumerate()
        .take_while(|(_, line)| !line.starts_with("#[cfg(test)]"))
        .filter(|(_, line)| !line.trim_start().starts_with("//"))
        .map(|(index, line)| (index + 1, line))
}

fn system(name: &str, text: &str, allowed: &[&str], faults: &mut Vec<String>) {
    for (number, line) in code(text) {
        for word in SYSTEM {
            let named = line.match_indices(word).any(|(at, _)| {
                let before = line[..at].chars().next_back();
                !before.is_some_and(|letter| {
                    letter.is_ascii_alphanumeric() || letter == '_' || letter == ':'
                })
            });
            if named && !allowed.iter().any(|allowed| line.contains(allowed)) {
                faults.push(format!("{name}:{number}: only platform may use {word}"));
            }
        }
    }
}

fn printing(name: &str, text: &str, faults: &mut Vec<String>) {
    for (number, line) in code(text) {
        for word in ["println!(", "eprintln!(", "print!(", "eprint!(", "dbg!("] {
            if line.trim_start().starts_with(word) {
                faults.push(format!("{name}:{number}: only cli may print ({word}…))"));
            }
        }
    }
}

/// The only file that reads single variables. It declares them for the documentation.
const ENVIRONMENT: &str = "platform/src/environment.rs";

fn environment(name: &str, text: &str, faults: &mut Vec<String>) {
    let reads = |line: &str| line.contains("env::var(") || line.contains("env::var_os(");
    for (number, _) in code(text).filter(|(_, line)| reads(line)) {
        if name != ENVIRONMENT && name.contains("/src/") {
            faults.push(format!(
                "{name}:{number}: declare the variable in {ENVIRONMENT}, and read it there"
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undeclared_variable_is_refused() {
        let mut faults = Vec::new();
        let text = "// std::env::var(\"A\")\nlet a = std::env::var_os(\"A\");";
        environment("cli/src/load.rs", text, &mut faults);
        environment(ENVIRONMENT, text, &mut faults);
        assert_eq!(faults.len(), 1, "{faults:?}");
        assert!(faults[0].starts_with("cli/src/load.rs:2: "), "{faults:?}");
    }

    #[test]
    fn an_upward_use_and_a_neighbour_are_refused() {
        let mut faults = Vec::new();
        rooms(
            "core/src/jet/mod.rs",
            "use crate::expr::Program;\nuse crate::engine::Run;\nuse crate::value::Value;",
            &mut faults,
        );
        assert_eq!(faults.len(), 2, "{faults:?}");
    }
}
