//! `cargo xtask compare [--ccm BIN] [--reference BIN]`: measures the same job with ccm and with the
//! other tools that are installed. The figures go to `docs/pictures/compare.tsv`, and
//! `cargo xtask pictures` draws them.
//!
//! The job is a hundred small files with owner and mode: once when none of them exists, and once
//! when all are as wanted. To add a tool, add an entry to [`tools`].
//!
//! The task also records in `docs/pictures/first-run.tsv` what a [`first_run`] costs a disk.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail, ensure};

use crate::Outcome;
use crate::bench::{self, Figure, first_run};
use crate::support::shell;

const FILES: usize = 100;

/// How often each tool does the job. The medians are kept.
const ROUNDS: usize = 5;

/// A tool that needs more processor time than this does the job only once.
const PATIENCE: Duration = Duration::from_secs(10);

/// The file with the figures, from the root of the project.
pub const RECORD: &str = "docs/pictures/compare.tsv";

/// The file with the figures of [`first_run`], from the root of the project.
const FIRST_RUN_RECORD: &str = "docs/pictures/first-run.tsv";

/// The two runs of the job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Run {
    /// None of the files exists.
    First,
    /// All files are as wanted.
    Converged,
}

impl Run {
    const ALL: [Self; 2] = [Self::First, Self::Converged];

    fn name(self) -> &'static str {
        match self {
            Self::First => "first",
            Self::Converged => "converged",
        }
    }
}

/// The figures of a tool.
pub struct Entry {
    pub name: String,
    figures: [Median; 2],
}

impl Entry {
    pub fn of(&self, run: Run) -> Median {
        self.figures[run as usize]
    }
}

/// The usual figures of a run: milliseconds, and the largest process in KiB.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Median {
    pub cpu: f64,
    pub peak: f64,
}

const HEADING: &str = "tool\tversion\trun\tCPU ms\twall ms\tpeak KiB\n";

/// A program that can do the job.
struct Tool {
    name: &'static str,
    version: String,
    /// The file that describes the job, in the tool's own language.
    source: String,
    /// The program and the words before the name of that file.
    call: Vec<String>,
}

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    reference: Option<PathBuf>,
}

pub fn run(Flags { ccm, reference }: Flags) -> Outcome {
    ensure!(
        nix::unistd::geteuid().is_root(),
        "needs root, because the files belong to root"
    );
    ensure!(shell::have("time"), "needs GNU time: apt-get install time");
    let ccm = ccm.map_or_else(bench::release, Ok)?;
    let folder = shell::target().join("compare");
    fs::create_dir_all(&folder)?;
    let managed = folder.join("files");
    let tools = tools(&managed, &ccm, reference.as_deref());
    let mut figures = vec![[Vec::new(), Vec::new()]; tools.len()];
    for round in 1..=ROUNDS {
        for (tool, [first, converged]) in tools.iter().zip(&mut figures) {
            if first
                .last()
                .is_some_and(|last: &Figure| last.cpu > PATIENCE)
            {
                continue;
            }
            eprintln!("{round} of {ROUNDS}: {}", tool.name);
            first.push(apply(tool, &folder, &managed, Run::First)?);
            converged.push(apply(tool, &folder, &managed, Run::Converged)?);
        }
    }
    let mut record = HEADING.to_owned();
    for (tool, runs) in tools.iter().zip(figures) {
        for (run, figures) in Run::ALL.into_iter().zip(runs) {
            record += &line(tool, run, &figures);
        }
    }
    print!("{record}");
    save(RECORD, &record)?;
    if let Some(table) = first_run::measure(&ccm)? {
        table.print();
        save(FIRST_RUN_RECORD, &table.tsv())?;
    }
    Ok(())
}

fn save(name: &str, record: &str) -> Outcome {
    let path = shell::root().join(name);
    fs::write(&path, record).with_context(|| path.display().to_string())
}

/// Reads the record.
pub fn recorded() -> Result<Vec<Entry>> {
    let path = shell::root().join(RECORD);
    let text = fs::read_to_string(&path).with_context(|| path.display().to_string())?;
    entries(&text).with_context(|| format!("{}: a line is damaged", path.display()))
}

fn entries(record: &str) -> Option<Vec<Entry>> {
    let mut entries: Vec<Entry> = Vec::new();
    for line in record.lines().skip(1) {
        let [name, _version, run, cpu, _wall, peak] = line.split('\t').collect::<Vec<_>>()[..]
        else {
            return None;
        };
        let run = Run::ALL.into_iter().find(|known| known.name() == run)?;
        if entries.last().is_none_or(|last| last.name != name) {
            let (name, figures) = (name.to_owned(), [Median::default(); 2]);
            entries.push(Entry { name, figures });
        }
        let (cpu, peak) = (cpu.parse().ok()?, peak.parse().ok()?);
        entries.last_mut()?.figures[run as usize] = Median { cpu, peak };
    }
    Some(entries)
}

/// Lets a tool do the job. Before the first run, what it made is removed.
fn apply(tool: &Tool, folder: &Path, managed: &Path, run: Run) -> Result<Figure> {
    if run == Run::First {
        // The directory may not exist.
        let _ = fs::remove_dir_all(managed);
        fs::create_dir_all(managed)?;
    }
    let source = folder.join("source");
    fs::write(&source, &tool.source)?;
    // The kernel counts the memory of the parent for a new process until it runs its own program.
    // So a small program, `time`, starts the tool.
    let peak = folder.join("peak");
    let mut command = Command::new("time");
    command
        .args(["--quiet", "--format=%M", "--output"])
        .arg(&peak);
    command.args(&tool.call).arg(&source);
    let mut figure = bench::measure(command.env("ANSIBLE_PIPELINING", "1"))?;
    let peak = fs::read_to_string(&peak)?;
    figure.peak = peak.trim().parse().map_err(|_| anyhow!("time: {peak}"))?;
    match fs::read_dir(managed)?.count() {
        FILES => Ok(figure),
        other => bail!("{} made {other} files of {FILES}", tool.name),
    }
}

/// A line of the record: medians of the times, and the largest peak.
fn line(tool: &Tool, run: Run, figures: &[Figure]) -> String {
    let median = |time: fn(&Figure) -> Duration| {
        let mut times: Vec<_> = figures.iter().map(time).collect();
        times.sort();
        times[times.len() / 2].as_secs_f64() * 1e3
    };
    let (cpu, wall) = (median(|figure| figure.cpu), median(|figure| figure.wall));
    let peak = figures.iter().map(|figure| figure.peak).max();
    let (name, version) = (tool.name, &tool.version);
    let (run, peak) = (run.name(), peak.unwrap_or_default());
    format!("{name}\t{version}\t{run}\t{cpu:.1}\t{wall:.1}\t{peak}\n")
}

/// The tools of this machine, each with its description of the job.
fn tools(managed: &Path, ccm: &Path, reference: Option<&Path>) -> Vec<Tool> {
    let found = |name| shell::find(name).map(|path| path.display().to_string());
    let mut tools = vec![
        Tool {
            name: "ccm",
            version: version(&ccm.display().to_string()),
            source: manifest(managed),
            call: words(&[&ccm.display().to_string(), "apply"]),
        },
        Tool {
            name: "shell script",
            version: String::new(),
            source: script(managed),
            call: words(&["sh"]),
        },
    ];
    tools.extend(found("cf-agent").map(|agent| Tool {
        name: "CFEngine",
        version: version(&agent),
        source: promises(managed),
        // Without `--no-lock`, a promise that was kept in the last minute is skipped.
        call: words(&[&agent, "--no-lock", "--file"]),
    }));
    tools.extend(reference.map(|path| Tool {
        name: "choria-io/ccm (Go)",
        version: version(&path.display().to_string()),
        source: manifest(managed),
        call: words(&[&path.display().to_string(), "apply"]),
    }));
    tools.extend(found("puppet").map(|puppet| Tool {
        name: "Puppet",
        version: version(&puppet),
        source: classes(managed),
        call: words(&[&puppet, "apply"]),
    }));
    tools.extend(found("ansible-playbook").map(|ansible| Tool {
        name: "Ansible",
        version: version(&ansible),
        source: playbook(managed),
        call: words(&[&ansible]),
    }));
    tools
}

fn words(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

/// The version that a program prints: the first word that begins with a digit, or everything.
fn version(program: &str) -> String {
    let output = Command::new(program).arg("--version").output();
    let printed = output.map_or_else(
        |_| Vec::new(),
        |output| [output.stdout, output.stderr].concat(),
    );
    let printed = String::from_utf8_lossy(&printed);
    let is_number = |word: &&str| word.starts_with(|letter: char| letter.is_ascii_digit());
    let mut words = printed.split([' ', '\n', '[', ']', 'v']);
    words.find(is_number).unwrap_or(printed.trim()).to_owned()
}

/// The path and the content of each file, put together by `write`. The content has one line, since
/// the reference refuses more, and no line end.
fn each(managed: &Path, write: impl Fn(&str, &str) -> String) -> String {
    let file = |index: usize| {
        let path = managed.join(format!("{index}.conf"));
        write(
            &path.display().to_string(),
            &format!("listen = {}", 8000 + index),
        )
    };
    (1..=FILES).map(file).collect()
}

fn manifest(managed: &Path) -> String {
    let files = each(managed, |path, content| {
        format!(
            "        - {path}:\n            ensure: present\n            owner: root\n            group: root\n            \
             mode: \"0644\"\n            content: {content}\n"
        )
    });
    format!("ccm:\n  resources:\n    - file:\n{files}")
}

fn promises(managed: &Path) -> String {
    const START: &str = r#"body perms readable {
  mode => "0644"; owners => { "root" }; groups => { "root" }; rxdirs => "false";
}
bundle agent main {
  files:
"#;
    let files = each(managed, |path, content| {
        format!("    \"{path}\" create => \"true\", content => \"{content}\", perms => readable;\n")
    });
    format!("{START}{files}}}\n")
}

fn classes(managed: &Path) -> String {
    each(managed, |path, content| {
        format!(
            "file {{ '{path}':\n  ensure  => file,\n  owner   => 'root',\n  group   => 'root',\n  mode    => '0644',\n  \
             content => '{content}',\n}}\n"
        )
    })
}

/// One task with a loop. Facts are not gathered, and modules are not copied first
/// (`ANSIBLE_PIPELINING`), to save time.
fn playbook(managed: &Path) -> String {
    let files = each(managed, |path, content| {
        format!("        - {{path: {path}, content: {content}}}\n")
    });
    format!(
        "- hosts: localhost\n  connection: local\n  gather_facts: false\n  tasks:\n    - copy:\n        \
         dest: \"{{{{ item.path }}}}\"\n        content: \"{{{{ item.content }}}}\"\n        owner: root\n        \
         group: root\n        mode: \"0644\"\n      loop:\n{files}"
    )
}

/// Replaces a file only if its content differs, as a careful administrator writes it.
fn script(managed: &Path) -> String {
    const PUT: &str = "set -e
put() {
    printf %s \"$2\" > \"$1.new\"
    if cmp -s \"$1.new\" \"$1\"; then rm \"$1.new\"; else mv \"$1.new\" \"$1\"; fi
    chown root:root \"$1\"
    chmod 0644 \"$1\"
}
";
    let files = each(managed, |path, content| format!("put {path} '{content}'\n"));
    format!("{PUT}{files}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_record_is_read_as_it_was_written() {
        let tool = Tool {
            name: "ccm",
            version: "1.0".into(),
            source: String::new(),
            call: Vec::new(),
        };
        let figure = |cpu| Figure {
            cpu: Duration::from_millis(cpu),
            peak: 10 * cpu,
            ..Figure::default()
        };
        let first = line(&tool, Run::First, &[9, 2, 3].map(figure));
        let converged = line(&tool, Run::Converged, &[figure(1)]);
        let entries = entries(&format!("{HEADING}{first}{converged}")).unwrap();
        assert_eq!((entries.len(), &*entries[0].name), (1, "ccm"));
        let (cpu, peak) = (3.0, 90.0);
        assert_eq!(entries[0].of(Run::First), Median { cpu, peak });
    }
}
