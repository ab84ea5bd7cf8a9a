//! `cargo xtask cases`: scripts in which real programs judge ccm. `tests/cases/run` runs them; this
//! module gets what they need, and notes those that were skipped.
//!
//! The cases run in copies of a new Debian, so that they cannot see what else this machine has
//! installed. Only a case that needs a program which was installed by hand copies the machine.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use crate::Outcome;
use crate::support::{debian, left_out, machine, needs, passed, shell, tools};

/// What the runner itself needs.
pub const NEEDS: &[&str] = &["root", "overlay", "apt-get", "ip"];
/// The exit code of the runner if cases were skipped and none failed.
const SKIPPED: i32 = 77;
/// The folders of programs in a tree of Debian.
const SYSTEM_PATH: [&str; 5] = ["/usr/local/sbin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
/// The value of `--on` for copies of this machine.
pub const MACHINE: &str = "machine";
/// The suite in which sudo-rs is `sudo` and uutils are the coreutils, as on Ubuntu.
pub const LIKE_UBUNTU: &str = "forky";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(switch, short = 'v')]
    verbose: bool,
    /// also the cases of `test --slow`
    #[argh(switch)]
    slow: bool,
    /// also the cases of `test --slow` and `test --system`
    #[argh(switch)]
    system: bool,
    /// a suite of Debian, such as trixie, or `machine`; by default the suite of this machine
    #[argh(option)]
    on: Option<String>,
    #[argh(positional)]
    paths: Vec<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    let cases = select(&flags)?;
    let suite = flags.on.clone().unwrap_or_else(own_suite);
    if !left_out::can_run("all cases", NEEDS)
        || (suite != MACHINE && !left_out::can_run("all cases", &["mmdebstrap"]))
    {
        return Ok(());
    }
    let wants_all = flags.system || !flags.paths.is_empty();
    let ccm = shell::ccm(flags.ccm)?;
    let play = |cases: Vec<PathBuf>, suite: &str| {
        if cases.is_empty() {
            return Ok(());
        }
        let system = (suite != MACHINE).then(|| debian_system(suite));
        let mut runner = runner(&cases, wants_all, system.transpose()?.as_deref())?;
        runner.args(flags.verbose.then_some("-v"));
        follow(runner.arg(&ccm).args(cases), wants_all)
    };
    let (mut usual, mut on_machine) = (Vec::new(), Vec::new());
    for case in cases {
        let text = with_sourced(&case)?;
        match flags.on.is_none() && needs_by_hand(&text).any(shell::have) {
            true => on_machine.push(case),
            false => usual.push(case),
        }
    }
    play(usual, &suite).and(play(on_machine, MACHINE))
}

/// The suite of Debian whose libraries fit a ccm that was built here.
fn own_suite() -> String {
    let release = std::fs::read_to_string("/etc/os-release").unwrap_or_default();
    let suite = debian_suite(&release).unwrap_or_else(|| {
        eprintln!("warning: this is not Debian, so the cases see what this machine has installed");
        MACHINE
    });
    suite.to_owned()
}

/// The suite that the text of an `os-release` names, if it is that of Debian.
fn debian_suite(release: &str) -> Option<&str> {
    let value = |key: &str| release.lines().find_map(|line| line.strip_prefix(key));
    value("VERSION_CODENAME=").filter(|_| value("ID=") == Some("debian"))
}

/// The needs of a case that neither apt nor the git history provides.
fn needs_by_hand(text: &str) -> impl Iterator<Item = &str> {
    let lists = ["need ", "command -v "].map(|start| text.split(start).skip(1));
    let lists = lists.into_iter().flatten();
    let lists = lists.filter_map(|rest| rest.split(['\n', ';', ')']).next());
    lists.flat_map(str::split_whitespace).filter(|need| {
        let packages = || needs::missing_packages(&format!("need {need}"), &|name| name != *need);
        let is_release = tools::RELEASES.iter().any(|old| old.program == *need);
        needs::is_for_system(need) && packages().is_empty() && !is_release
    })
}

/// Runs the cases of a folder. They find the folder `files` at `/files`.
pub fn run_with_files(folder: &Path, ccm: &Path, files: &Path) -> Outcome {
    if !left_out::can_run(&folder.display().to_string(), NEEDS) {
        return Ok(());
    }
    let mut runner = runner(&shell::files(folder, "sh")?, true, None)?;
    follow(runner.arg("-f").args([files, ccm, folder]), true)
}

/// Runs a script as a case, and shows its output. It finds `files` at `/files`.
pub fn show(script: &Path, ccm: &Path, files: &Path) -> Outcome {
    if !left_out::can_run(&script.display().to_string(), NEEDS) {
        return Ok(());
    }
    let mut runner = runner(&[script.to_owned()], true, None)?;
    runner.args(["-v", "-f"]);
    follow(runner.args([files, ccm, script]), true)
}

/// Whether the flags choose a case, by its header line `# Tier: NAME`.
fn is_chosen(text: &str, flags: &Flags) -> Result<bool> {
    match text.lines().find_map(|line| line.strip_prefix("# Tier: ")) {
        None => Ok(true),
        Some("slow") => Ok(flags.slow || flags.system),
        Some("system") => Ok(flags.system),
        Some(other) => bail!("the tier is {other:?}, but must be `slow` or `system`"),
    }
}

fn read(script: &Path) -> Result<String> {
    let bytes = std::fs::read(script).with_context(|| script.display().to_string())?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// The text of a script, and of all scripts that it sources from `$LIB` and `$DATA`.
fn with_sourced(script: &Path) -> Result<String> {
    let own = read(script)?;
    let mut text = own.clone();
    for word in own.lines().filter_map(|line| line.strip_prefix(". ")) {
        let path = word.trim_start_matches('"').split(['"', ';']).next();
        text += &match path.and_then(|path| path.split_once('/')) {
            Some(("$LIB", name)) => {
                with_sourced(&shell::root().join("tests/cases/lib").join(name))?
            }
            Some(("$DATA", name)) => with_sourced(&script.with_file_name(name))?,
            _ => continue,
        };
    }
    Ok(text)
}

/// The scripts that the flags choose.
fn select(flags: &Flags) -> Result<Vec<PathBuf>> {
    let mut cases = Vec::new();
    for path in &flags.paths {
        if path.is_file() {
            cases.push(path.clone());
        } else {
            cases.extend(shell::files(path, "sh")?);
        }
    }
    if flags.paths.is_empty() {
        for case in shell::files(&shell::root().join("tests/cases"), "sh")? {
            if is_chosen(&read(&case)?, flags).with_context(|| case.display().to_string())? {
                cases.push(case);
            }
        }
    }
    cases.retain(|path| !path.ends_with("lib.sh") && !path.with_file_name("").ends_with("lib"));
    ensure!(!cases.is_empty(), "no case was found");
    Ok(cases)
}

/// The tree of a suite of Debian, with the packages that all cases get. It is made once.
fn debian_system(suite: &str) -> Result<PathBuf> {
    ensure!(
        !suite.is_empty() && suite.bytes().all(|letter| letter.is_ascii_lowercase()),
        "--on needs a suite of Debian, such as trixie"
    );
    let tree = shell::target().join("cases").join(suite);
    std::fs::create_dir_all(tree.with_file_name(""))?;
    // A second call waits for the first, and then finds its tree.
    let lock = std::fs::File::create(tree.with_extension("lock"))?;
    lock.lock()?;
    if !tree.exists() {
        let tarball = tree.with_extension("tar");
        let partial = tree.with_extension("partial");
        let packages = needs::missing_packages("", &|_| false).join(",");
        let mut make = Command::new("mmdebstrap");
        if suite == LIKE_UBUNTU {
            make.args(["--include", "sudo-rs,rust-coreutils", "--hook-dir"]);
            make.arg(shell::root().join("tests/support").join(suite));
        }
        debian::bootstrap_with(make, suite, "minbase", &packages, &tarball)?;
        machine::unpack(&tarball, &partial)?;
        std::fs::remove_file(tarball)?;
        std::fs::rename(partial, &tree)?;
    }
    Ok(tree)
}

/// Whether a tree has a program, or a file with an absolute path.
fn is_in_tree(name: &str, tree: &Path) -> bool {
    let paths = SYSTEM_PATH.map(|folder| Path::new(folder).join(name));
    let mut paths = paths.iter().flat_map(|path| path.strip_prefix("/"));
    paths.any(|path| tree.join(path).symlink_metadata().is_ok())
}

/// The runner, with the tools and packages that these scripts mention. It copies the tree `system`,
/// or else this machine.
fn runner(cases: &[PathBuf], wants_all: bool, system: Option<&Path>) -> Result<Command> {
    let mut text = String::new();
    for case in cases {
        text += &with_sourced(case)?;
    }
    for release in tools::RELEASES {
        release.remove_stale(&shell::tools())?;
        if wants_all && text.contains(release.program) {
            needs::get(release.program);
        }
    }
    let mut path = match system {
        Some(_) => [&[shell::tools()][..], &SYSTEM_PATH.map(PathBuf::from)].concat(),
        None => shell::search_path(),
    };
    for (name, tool) in [("nats", tools::NATS), ("nats-server", tools::NATS_SERVER)] {
        if text.contains(name) && needs::get(name) {
            path.push(folder_for_copies(&tool.get()?, name)?);
        }
    }
    // sops takes minutes to build, so mentioning it is not enough.
    if text.contains("\nneed sops") && needs::get("sops") {
        path.push(folder_for_copies(&tools::SOPS.get()?, "sops")?);
    }
    let mut runner = Command::new(shell::root().join("tests/cases/run"));
    runner.env("PATH", std::env::join_paths(path)?);
    // A case waits for about two thirds of its time.
    runner.args(["-j", "6"]);
    runner.envs(system.map(|tree| ("LAYERS", tree)));
    let has = |name: &str| system.map_or_else(|| shell::have(name), |tree| is_in_tree(name, tree));
    for package in needs::missing_packages(&text, &has) {
        runner.args(["-i", package]);
    }
    Ok(runner)
}

/// A folder with a tool, for the `PATH` of cases. A tool from elsewhere is copied, since its own
/// folder would bring other programs along.
fn folder_for_copies(tool: &Path, name: &str) -> Result<PathBuf> {
    if tool.starts_with(shell::tools()) {
        return Ok(shell::tools());
    }
    let folder = shell::target().join("cases/tools");
    std::fs::create_dir_all(&folder)?;
    // A case of another call may be running the earlier copy.
    let copy = tempfile::NamedTempFile::new_in(&folder)?.into_temp_path();
    std::fs::copy(tool, &copy).with_context(|| tool.display().to_string())?;
    copy.persist(folder.join(name))?;
    Ok(folder)
}

/// Passes on what the runner prints, and notes the cases that it skips. Those of `test --system`
/// count only with `wants_all`. The error repeats the failures, since a long log is often cut off.
fn follow(runner: &mut Command, wants_all: bool) -> Outcome {
    let mut failures = String::new();
    let status = shell::follow(runner, |line| {
        if line.starts_with("FAIL  ") {
            failures.extend(["\n", line]);
        }
        passed::add(usize::from(line.starts_with("ok    ")));
        if let Some((case, need)) = skipped(line)
            && (wants_all || !needs::is_for_system(need))
        {
            left_out::note(&format!("case {case}"), need);
        }
    })?;
    ensure!(
        matches!(status.code(), Some(0 | SKIPPED)),
        "some cases failed{failures}"
    );
    Ok(())
}

/// The case and its need, in a line such as `skip  archive/zip: needs zip`.
fn skipped(line: &str) -> Option<(&str, &str)> {
    let (case, reason) = line.strip_prefix("skip  ")?.split_once(": ")?;
    Some((case, reason.trim_start_matches("needs ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::flags;

    #[test]
    fn each_tier_includes_the_faster_tiers() {
        let chosen = |words: &[&str]| {
            let flags = flags::read(words).unwrap();
            is_chosen("# Tier: later", &flags).unwrap_err();
            ["", "# Tier: slow", "# Tier: system"].map(|text| is_chosen(text, &flags).unwrap())
        };
        assert_eq!(chosen(&[]), [true, false, false]);
        assert_eq!(chosen(&["--slow"]), [true, true, false]);
        assert_eq!(chosen(&["--system"]), [true, true, true]);
    }

    #[test]
    fn only_debian_has_a_suite_of_its_own() {
        let debian = "VERSION_ID=\"12\"\nVERSION_CODENAME=bookworm\nID=debian\n";
        assert_eq!(debian_suite(debian), Some("bookworm"));
        let ubuntu = "VERSION_CODENAME=noble\nID=ubuntu\nID_LIKE=debian\n";
        assert_eq!(debian_suite(ubuntu), None);
    }

    #[test]
    fn a_need_is_by_hand_if_no_package_or_release_provides_it() {
        let text = "need sshd zip haproxy ccm-released useradd\nsetup; need uci; opkg";
        assert_eq!(Vec::from_iter(needs_by_hand(text)), ["uci"]);
    }

    #[test]
    fn needs_are_found_in_a_library_that_another_library_sources() {
        let library = shell::root().join("tests/cases/lib/roll-out.sh");
        assert!(with_sourced(&library).unwrap().contains("need nats-server"));
    }
}
