//! Compares the jobs of CI with the parts of `--slow`.

use std::process::Command;

use yaml_rust2::{Yaml, YamlLoader};

use super::{Flags, choose, parts, read};
use crate::support::shell;

/// Runs `.ci/run` with a cargo that prints its arguments, and a rustup that downloads nothing.
const DRY_RUN: &str =
    r#"cargo() { echo "$*"; }; rustup() { :; }; export -f cargo rustup; .ci/run "$@""#;

/// The names of the parts that `cargo xtask test` runs with these flags.
fn chosen(words: &[&str]) -> Vec<&'static str> {
    let flags: Flags = read(words).unwrap();
    assert!(flags.slow && !flags.system, "{words:?}");
    let all = parts(&flags);
    let chosen = choose(&all, |(name, ..)| name, &flags.only).unwrap();
    chosen.iter().map(|(name, ..)| *name).collect()
}

/// The names of the parts that `.ci/run` runs. The lint counts as a part.
fn parts_of(job: Option<&str>) -> Vec<&'static str> {
    let mut bash = Command::new("bash");
    bash.args(["-c", DRY_RUN, "bash"]).args(job);
    let calls = shell::output(bash.current_dir(shell::root())).unwrap();
    let parts = |call: &str| match &Vec::from_iter(call.split(' '))[..] {
        ["xtask", "lint"] => vec!["lint"],
        ["xtask", "test", flags @ ..] => chosen(flags),
        _ => panic!("unexpected call: cargo {call}"),
    };
    calls.lines().flat_map(parts).collect()
}

fn assert_complete(mut names: Vec<&str>) {
    let mut all = chosen(&["--slow"]);
    all.push("lint");
    all.sort_unstable();
    names.sort_unstable();
    assert_eq!(names, all);
}

fn workflow(file: &str) -> Yaml {
    let text = std::fs::read_to_string(shell::root().join(file)).unwrap();
    YamlLoader::load_from_str(&text).unwrap().remove(0)
}

#[test]
fn the_jobs_of_each_workflow_run_every_slow_part_once() {
    let [github, gitlab] = [".github/workflows/check.yml", ".gitlab-ci.yml"].map(workflow);
    for jobs in [
        &github["jobs"]["check"]["strategy"]["matrix"]["job"],
        &gitlab["check"]["parallel"]["matrix"][0]["JOB"],
    ] {
        let jobs = jobs.as_vec().unwrap().iter().map(Yaml::as_str);
        assert_complete(jobs.flat_map(parts_of).collect());
    }
}

#[test]
fn without_a_job_every_slow_part_runs() {
    assert_complete(parts_of(None));
}
