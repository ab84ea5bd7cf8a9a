//! Runs the golden vectors: all known `*.jsonl` files of a folder.
//!
//! Usage: `conformance [DIR]` (default `tests/vectors`). `CCM_ONLY=expr,jet` selects files.
//!
//! - `NAME_ours.jsonl` has our own cases. They run with those of `NAME.jsonl`.
//! - `deviations.jsonl` lists the cases in which the program differs from the reference on purpose:
//!   `{file, id, expect, reason}`. Its `expect` replaces that of the case.
//! - `tests/known/FILE.txt` lists the cases that fail: `id  reason`. A listed case that passes is a
//!   failure.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    missing_docs,
    unreachable_pub
)]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use serde_json::Value as Json;

mod data;
mod envs;
mod expr;
mod gjson;
mod hiera;
mod hiera_multi;
mod jet;
mod jet_manifests;
mod lookup;
mod repeated;
mod template;
mod typed;
mod validator;
#[path = "../support/waiting.rs"]
#[allow(dead_code)]
mod waiting;
mod yaml;
mod yaml_bombs;

mod mesh_facts;
mod text_template;

/// One case, as read from its line.
pub struct Case {
    pub id: String,
    pub json: Json,
    /// The expected result according to `deviations.jsonl`.
    pub deviation: Option<Json>,
}

/// The folder of the cases, which has more files that they need.
pub struct Folder(pub PathBuf);

impl Folder {
    pub fn lines(&self, name: &str) -> Vec<Json> {
        let text = std::fs::read_to_string(self.0.join(name))
            .unwrap_or_else(|error| panic!("{name}: {error}"));
        text.lines()
            .filter(|line| !line.is_empty())
            .map(|line| repeated::written_out(serde_json::from_str(line).expect(name)))
            .collect()
    }

    pub fn json(&self, name: &str) -> Json {
        let text = std::fs::read_to_string(self.0.join(name))
            .unwrap_or_else(|error| panic!("{name}: {error}"));
        serde_json::from_str(&text).expect(name)
    }
}

/// Runs all cases of a file, and describes for each one what is wrong.
type Runner = fn(&Folder, &[Case]) -> Vec<Result<(), String>>;

/// Runs a check for each case. A case fails if the check panics.
pub fn each(
    cases: &[Case],
    check: impl Fn(&Case) -> Result<(), String>,
) -> Vec<Result<(), String>> {
    let check = std::panic::AssertUnwindSafe(check);
    cases
        .iter()
        .map(|case| {
            std::panic::catch_unwind(|| check(case)).unwrap_or_else(|cause| {
                let text = cause.downcast_ref::<String>().cloned();
                let text =
                    text.or_else(|| cause.downcast_ref::<&str>().map(|text| (*text).to_owned()));
                Err(format!("PANIC: {}", text.unwrap_or_default()))
            })
        })
        .collect()
}

/// The names of the files, each with its check. Files such as `envs` belong to other files.
const RUNNERS: &[(&str, Runner)] = &[
    ("expr", expr::run),
    ("validator", validator::run),
    ("gjson", gjson::run),
    ("hiera", hiera::run),
    ("hiera_multi", hiera_multi::run),
    ("jet", jet::run),
    ("jet_manifests", jet_manifests::run),
    ("lookup", lookup::run),
    ("template", template::run),
    ("mesh_facts", mesh_facts::run),
    ("text_template", text_template::run),
    ("yaml", yaml::run),
    ("yaml_bombs", yaml_bombs::run),
];

fn main() -> ExitCode {
    let folder = std::env::args()
        .skip(1)
        .find(|argument| !argument.starts_with('-'))
        .map_or_else(
            || Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/vectors"),
            PathBuf::from,
        );
    let only: Option<BTreeSet<String>> = std::env::var("CCM_ONLY")
        .ok()
        .map(|names| names.split(',').map(str::to_owned).collect());
    let known_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/known");
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/vectors");
    let deviations = deviations(&own);
    let (mut passed, mut failed) = (0_usize, 0_usize);
    for (stem, run) in RUNNERS {
        let path = folder.join(format!("{stem}.jsonl"));
        if !path.exists() || only.as_ref().is_some_and(|only| !only.contains(*stem)) {
            continue;
        }
        let home = Folder(folder.clone());
        let files = [format!("{stem}.jsonl"), format!("{stem}_ours.jsonl")];
        let cases: Vec<Case> = files
            .iter()
            .filter(|name| folder.join(name).exists())
            .flat_map(|name| home.lines(name))
            .map(|json| {
                let id = json["id"].as_str().expect("id").to_owned();
                let deviation = deviations.get(&((*stem).to_owned(), id.clone())).cloned();
                Case {
                    id,
                    json,
                    deviation,
                }
            })
            .collect();
        let known = known(&known_folder.join(format!("{stem}.txt")));
        let outcomes = run(&home, &cases);
        assert_eq!(
            outcomes.len(),
            cases.len(),
            "{stem}: a runner answers every case"
        );
        let (mut good, mut bad, mut gaps) = (0, 0, 0);
        for (case, outcome) in cases.iter().zip(outcomes) {
            match (outcome, known.contains(&case.id)) {
                (Ok(()), false) => good += 1,
                // A known failure counts neither as passed nor as failed.
                (Err(_), true) => gaps += 1,
                (Ok(()), true) => {
                    bad += 1;
                    println!(
                        "{stem} {}: passes, but is listed in tests/known/{stem}.txt",
                        case.id
                    );
                }
                (Err(reason), false) => {
                    bad += 1;
                    println!("{stem} {}: {reason}", case.id);
                }
            }
        }
        println!("{stem}: {good} of {} ({gaps} known gaps)", cases.len());
        passed += good;
        failed += bad;
    }
    println!("{passed} passed, {failed} failed");
    if failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

fn deviations(folder: &Path) -> BTreeMap<(String, String), Json> {
    let text = std::fs::read_to_string(folder.join("deviations.jsonl")).unwrap_or_default();
    text.lines()
        .filter(|line| !line.trim().is_empty())
        .map(|line| {
            let row: Json = serde_json::from_str(line).expect("deviations.jsonl");
            let key = |name: &str| {
                row[name]
                    .as_str()
                    .expect("deviations.jsonl: file and id")
                    .to_owned()
            };
            assert!(row["reason"].is_string(), "a deviation has its reason");
            ((key("file"), key("id")), row["expect"].clone())
        })
        .collect()
}

fn known(path: &Path) -> BTreeSet<String> {
    let text = std::fs::read_to_string(path).unwrap_or_default();
    text.lines()
        .filter(|line| !line.trim().is_empty() && !line.starts_with('#'))
        .map(|line| line.split_whitespace().next().expect("an id").to_owned())
        .collect()
}
