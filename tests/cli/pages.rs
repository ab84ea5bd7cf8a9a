//! The pages of the manual, run as their readers would. The folder `transcripts` has more
//! examples in the same format. `tests/cases/manual` has the README and the page on
//! troubleshooting.
//!
//! Each page is run on a machine of its own: `/etc`, `/root`, `/srv` and what ccm keeps are private
//! copies, so the commands are root's and harmless.
//!
//! | block | meaning |
//! |---|---|
//! | `yaml FILE`, `text FILE`, … | the file with this text |
//! | `console` | commands after `$ `, each followed by its whole output |
//! | `yaml not run: REASON`, … | an excerpt, or something that no test machine has |
//!
//! The commands run on a terminal of 80 columns, except those of the agent's page. A command that
//! depends on work in the background must wait for its result, as with `until`.
//!
//! Times and the numbers of new keys differ from run to run and are not compared. With
//! `CCM_WRITE_PAGES=1` the outputs in the pages are replaced by those of this run; read the
//! difference before it is committed.

use std::fs;
use std::io::Read;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use super::support::Folder;
use super::terminal::without_status;
use super::waiting::{PATIENCE, with_growing_limit};

#[test]
#[ignore = "needs mounts"]
fn the_guide_does_what_it_says() {
    follow("docs/guide.md");
}

#[test]
#[ignore = "needs mounts"]
fn the_page_on_templates_does_what_it_says() {
    follow("docs/templates.md");
}

#[test]
#[ignore = "needs mounts"]
fn the_page_on_data_does_what_it_says() {
    follow("docs/data.md");
}

#[test]
#[ignore = "needs mounts"]
fn the_page_on_offline_use_does_what_it_says() {
    follow("docs/offline.md");
}

#[test]
#[ignore = "needs mounts, age"]
fn the_recipes_do_what_they_say() {
    follow("docs/cookbook.md");
    follow("tests/cli/transcripts/cookbook.md");
}

#[test]
#[ignore = "needs mounts, age"]
fn every_recipe_can_be_a_trial() {
    let pages = ["docs/cookbook.md", "tests/cli/transcripts/cookbook.md"];
    let seen = pages.map(run_with_dry_trials).concat();
    assert!(seen.matches("\nDry run: ").count() > 20, "{seen}");
    assert!(!seen.contains("cannot be undone"), "{seen}");
}

fn run_with_dry_trials(page: &str) -> String {
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(page));
    // Before each run, a dry one says what a trial would refuse.
    let dry = "$ ccm apply --noop --noop-guards --confirm-within 1m ";
    let lines =
        text.as_ref()
            .unwrap()
            .lines()
            .map(|line| match line.strip_prefix("$ ccm apply ") {
                Some(rest) if !rest.contains("--") => format!("{dry}{rest}\n{line}\n"),
                _ => format!("{line}\n"),
            });
    run(page, &lines.collect::<String>(), &Machine::new(true))
}

#[test]
#[ignore = "needs mounts"]
fn a_check_does_what_its_page_says() {
    follow("docs/checking.md");
    follow("tests/cli/transcripts/checking.md");
}

#[test]
#[ignore = "needs mounts, age"]
fn roles_do_what_their_page_says() {
    follow("docs/sites.md");
}

#[test]
#[ignore = "needs mounts"]
fn the_agent_does_what_its_page_says() {
    follow("docs/fleet/agent.md");
}

#[test]
#[ignore = "needs mounts"]
fn health_checks_do_what_their_page_says() {
    follow("docs/fleet/health-checks.md");
}

#[test]
#[ignore = "needs mounts"]
fn an_undo_does_what_its_page_says() {
    follow("docs/undo.md");
    follow("tests/cli/transcripts/undo.md");
}

#[test]
#[ignore = "needs mounts"]
fn a_call_over_ssh_does_what_its_page_says() {
    follow("docs/ssh.md");
}

#[test]
#[ignore = "needs mounts"]
fn a_rescue_does_what_its_page_says() {
    follow("docs/rescue.md");
    follow("tests/cli/transcripts/rescue.md");
}

/// Runs a page and compares it.
fn follow(page: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(page);
    let text = fs::read_to_string(&path).unwrap();
    let seen = if text.contains("--confirm-within 3s") {
        run_with_short_trial(page, &text)
    } else {
        run(page, &text, &machine_for(page))
    };
    if std::env::var_os("CCM_WRITE_PAGES").is_none() {
        compare(page, &text, &seen);
    } else if timeless(&seen) != timeless(&text) {
        fs::write(path, seen).unwrap();
    }
}

/// Runs a page that lets a trial of three seconds expire. That time also limits each resource of
/// the trial, so a slow machine gets more.
fn run_with_short_trial(page: &str, text: &str) -> String {
    with_growing_limit(Duration::from_secs(3), |limit| {
        let longer = format!("in {limit:?}");
        let seen = run(page, &text.replace("in 3s", &longer), &machine_for(page));
        let has_begun = seen.contains(&format!("is undone {longer}"));
        (has_begun || limit.as_secs() > 30).then(|| seen.replace(&longer, "in 3s"))
    })
}

/// A machine with all that a page assumes.
fn machine_for(page: &str) -> Machine {
    // The end of a terminal would end the agent that its page starts.
    let mut machine = Machine::new(page != "docs/fleet/agent.md");
    if page.ends_with("/rescue.md") {
        assert_eq!(machine.run(include_str!("transcripts/broken-disk.sh")), "");
    }
    if page.ends_with("/undo.md") {
        // A trial needs an init system for its hook, but never calls it.
        fs::copy("/bin/false", machine.0.path("bin/systemctl")).unwrap();
        machine.leave_network();
    }
    if page == "docs/ssh.md" {
        // Every target is this machine. tests/cases/ssh has real servers.
        let ssh = machine.0.path("bin/ssh");
        fs::write(
            &ssh,
            "#!/bin/sh\nfor last; do :; done\nexec sh -c \"$last\"\n",
        )
        .unwrap();
        fs::set_permissions(ssh, fs::Permissions::from_mode(0o755)).unwrap();
    }
    machine
}

/// Runs all blocks of a page, in their order. Returns the page with the outputs of this run.
fn run(page: &str, text: &str, machine: &Machine) -> String {
    let mut seen = String::new();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        seen += &format!("{line}\n");
        let Some(info) = line.strip_prefix("```") else {
            assert!(
                !line.starts_with("    "),
                "{page}: use ``` for {line:?}, so that it is run"
            );
            continue;
        };
        let block: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
        seen += &match info.split_once(' ') {
            None if info == "console" => machine.commands(&block),
            Some((_, reason)) if reason.starts_with("not run: ") => joined(&block),
            Some((_, name)) => machine.file(name, joined(&block)),
            None => panic!("{page}: a block that nobody runs: {block:?}"),
        };
        seen += "```\n";
    }
    seen
}

fn joined(lines: &[&str]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}

#[track_caller]
fn compare(page: &str, written: &str, seen: &str) {
    let (written, seen) = (timeless(written), timeless(seen));
    let differs = written.iter().zip(&seen).position(|(a, b)| a != b);
    let Some(at) = differs else {
        assert_eq!(written.len(), seen.len(), "{page}");
        return;
    };
    let last = (at + 5).min(seen.len());
    panic!(
        "{page}:{}: the page says\n  {}\nand the run\n  {}",
        at + 1,
        written[at],
        seen[at..last].join("\n  ")
    );
}

/// The lines without times, numbers of keys and digests, which a page may shorten to `5f3a…`.
fn timeless(text: &str) -> Vec<String> {
    let is_hex = |word: &str| word.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_key = |word: &str| [16, 64].contains(&word.len()) && is_hex(word);
    let is_seconds =
        |word: &str| word.len() == 10 && word.bytes().all(|byte| byte.is_ascii_digit());
    let line = |line: &str| {
        let words = line.split(' ').map(|word| match word.split_once('=') {
            Some(("runtime", _)) => "runtime=",
            None if is_key(word.trim_end_matches(',')) || word == "5f3a…" => "KEY",
            None if is_seconds(word.trim_end_matches(',')) => "SECONDS",
            None if word.len() == 20 && word.starts_with("20") && word.ends_with('Z') => "TIME",
            _ => word,
        });
        let line = words.collect::<Vec<_>>().join(" ");
        // With several machines, a line starts with a name.
        let is_summary = ["Done: ", "Dry run: ", "Failed: "].map(|it| line.contains(it));
        match line.rsplit_once(" in ") {
            Some((before, _)) if is_summary.contains(&true) => before.to_owned(),
            _ => line,
        }
    };
    text.lines().map(line).collect()
}

/// Directories of the reader's machine, and where they are in the folder.
const PRIVATE: [(&str, &str); 6] = [
    ("etc", "/etc"),
    ("srv", "/srv"),
    ("run", "/run"),
    ("state", "/var/lib/ccm"),
    ("bin", "/usr/local/bin"),
    ("home", "/root"),
];

/// The folder of a machine, whether its commands run on a terminal, and the process that holds its
/// network namespace, if it has one. That process ends with its standard input.
struct Machine(Folder, bool, Option<Child>);

impl Machine {
    /// A machine called `web1`.
    fn new(has_terminal: bool) -> Self {
        // /tmp may be in RAM, where a trial keeps no state.
        let machine = Self(
            Folder::below(env!("CARGO_TARGET_TMPDIR").into()),
            has_terminal,
            None,
        );
        for (name, at) in PRIVATE {
            fs::create_dir_all(at).unwrap();
            fs::create_dir(machine.0.path(name)).unwrap();
        }
        let copied = Command::new("cp")
            .args(["-a", "/etc/.", &machine.0.path("etc")])
            .status()
            .unwrap();
        assert!(copied.success());
        fs::copy(env!("CARGO_BIN_EXE_ccm"), machine.0.path("bin/ccm")).unwrap();
        // The pages create these files.
        for name in ["aliases", "motd", "ntp.conf", "sudoers.d/ops"] {
            // The file may not exist.
            let _ = fs::remove_file(machine.0.path(&format!("etc/{name}")));
        }
        machine
    }

    /// Gives it a network of its own, since an undo may change that.
    fn leave_network(&mut self) {
        let mut holder = Command::new("unshare");
        holder.args(["--net", "sh", "-c", "echo; exec cat"]);
        let holder = holder.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let ready = self.2.insert(holder.unwrap()).stdout.as_mut().unwrap();
        ready.read_exact(&mut [0]).unwrap();
    }

    /// Writes a file of the page into the reader's folder, or into `/etc` or `/srv`.
    fn file(&self, name: &str, text: String) -> String {
        let path = match name.strip_prefix('/') {
            Some(absolute) => self.0.path(absolute),
            None => self.0.path(&format!("home/{name}")),
        };
        fs::create_dir_all(Path::new(&path).parent().unwrap()).unwrap();
        fs::write(path, &text).unwrap();
        text
    }

    /// Runs the commands of a block. Returns the block with their outputs.
    fn commands(&self, block: &[&str]) -> String {
        let commands = block.iter().filter_map(|line| line.strip_prefix("$ "));
        commands
            .map(|command| format!("$ {command}\n{}", self.run(command)))
            .collect()
    }

    fn run(&self, command: &str) -> String {
        // The folder may be below one of these directories. So the sources must stay relative.
        let mounts = PRIVATE.map(|(name, at)| format!("mount --no-canonicalize -B {name} {at}; "));
        let shell = if self.1 {
            "script /dev/null -qc"
        } else {
            "sh -c"
        };
        let script = format!(
            "set -e; {}hostname web1; cd /root; exec {shell} \"$0\" 2>&1",
            mounts.concat()
        );
        let network = self.2.as_ref().map_or(std::process::id(), Child::id);
        let output = Command::new("timeout")
            .args([&PATIENCE.as_secs().to_string(), "nsenter"])
            .args([&format!("--net=/proc/{network}/ns/net"), "unshare"])
            .args(["--mount", "--uts", "--propagation", "private", "sh", "-c"])
            .args([&script, command])
            .current_dir(self.0.path(""))
            .env_clear()
            .env("PATH", "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin")
            .env("HOME", "/root")
            .env("LANG", "C.UTF-8")
            .env("CCM_NOTICE_AFTER", "1h")
            .output()
            .unwrap();
        assert_ne!(output.status.code(), Some(124), "{command} hangs");
        without_status(&String::from_utf8(output.stdout).unwrap()).replace("\r\n", "\n")
    }
}
