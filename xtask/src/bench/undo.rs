//! Runs with a journal, beside the same runs without one.

use std::cell::Cell;
use std::fs;
use std::path::Path;
use std::process::Command;

use super::{measure, paired, show};
use crate::Outcome;
use crate::support::{left_out, shell};

const COUNT: usize = 100;
/// Runs its other arguments with the state directory in the first, so the machine keeps no journal.
const PRIVATE_STATE: &str = r#"mkdir -p "$1" && mount --bind "$1" /var/lib && shift && exec "$@""#;

/// Measures runs that change 100 files, and runs that replace a small and a large file.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    let files = folder.join("undo");
    fs::create_dir_all(&files)?;
    let manifest = |name: &str, count: usize| {
        let text = format!(
            "ccm:\n  resources:\n  - file:\n      each: \"{{{{ 1..{count} }}}}\"\n      \
             name: \"{}/{name}{{{{ Item }}}}\"\n      ensure: present\n      \
             content: \"version {{{{ Facts.version }}}}\\n\"\n",
            files.display()
        );
        let path = folder.join(format!("undo-{name}.yaml"));
        fs::write(&path, text).map(|()| path)
    };
    let (many, one) = (manifest("many", COUNT)?, manifest("one", 1)?);
    let version = Cell::new(0);
    let private = |arguments: &[&str]| {
        let mut command = Command::new("unshare");
        command.args([
            "--map-root-user",
            "--mount",
            "sh",
            "-c",
            PRIVATE_STATE,
            "sh",
        ]);
        command.arg(folder.join("undo-state")).arg(ccm);
        command.args(arguments);
        command
    };
    let apply = |manifest: &Path, flags: &[&str]| {
        version.set(version.get() + 1);
        let mut command = private(&["apply", "--fact", &format!("version={}", version.get())]);
        command.args(flags).arg(manifest);
        command
    };
    let with_journal = || apply(&many, &["--undoable"]);
    let [with, without] = paired([&with_journal, &|| apply(&many, &[])], 15)?;
    show("100 changed files, with a journal", with);
    show("100 changed files, without", without);
    let ratio = with.wall.div_duration_f64(without.wall);
    println!("  {ratio:.2} times the wall time without a journal (promised: 2)");
    for (name, size) in [("1 KB", 1_000), ("15 MB", 15_000_000)] {
        fs::write(files.join("one1"), vec![b'x'; size])?;
        let saved = measure(&mut apply(&one, &["--undoable"]))?;
        show(&format!("saving a file of {name}"), saved);
        show(
            &format!("undo of {name}"),
            measure(&mut private(&["undo"]))?,
        );
    }
    Ok(())
}

/// Measures a trial with ten commands, with and without an `/etc` to save, and the memory of a
/// trial that replaces a large program.
pub fn trial(ccm: &Path) -> Outcome {
    if !left_out::can_run("trials", &["root"]) {
        return Ok(());
    }
    isolated("trial", ccm)?;
    isolated("program", ccm)
}

/// Runs a script of this folder in namespaces of its own.
pub fn isolated(name: &str, ccm: &Path) -> Outcome {
    let mut script = Command::new("unshare");
    script.args([
        "--mount",
        "--net",
        "--pid",
        "--fork",
        "--mount-proc",
        "bash",
    ]);
    script.arg(shell::root().join(format!("xtask/src/bench/{name}.sh")));
    shell::run(
        script
            .arg(ccm)
            .arg(shell::target().join(format!("bench-{name}"))),
    )
}
