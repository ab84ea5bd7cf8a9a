//! What the first copy of a directory costs a disk, beside `rsync -a` and `sync`.
//!
//! Each run copies Perl's library to a new ext4 on a loop device, whose counters give the figures.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use nix::sched::{CloneFlags, unshare};
use nix::sys::stat::{major, minor};

use crate::Outcome;
use crate::support::shell;

/// The figures of one copy.
struct Cost {
    flushes: f64,
    written_mib: f64,
    calls: f64,
    peak_mib: f64,
}

/// The folder that holds the source, the image and its mount point `disk`.
struct Bench {
    folder: PathBuf,
    ccm: PathBuf,
}

pub fn run(ccm: &Path) -> Outcome {
    for program in ["mkfs.ext4", "perl", "rsync", "strace", "time"] {
        ensure!(shell::have(program), "needs {program}");
    }
    // The mounts and their loop devices end with this process.
    unshare(CloneFlags::CLONE_NEWNS).context("needs root")?;
    let bench = Bench {
        folder: shell::target().join("bench/copy"),
        ccm: fs::canonicalize(ccm)?,
    };
    fs::create_dir_all(bench.folder.join("disk"))?;
    bench.script(PREPARE)?;
    println!("{:<20} flushes  MiB written  system calls  peak MiB", "");
    let rsync = bench.cost("rsync -a, sync", "rsync -a source/ disk/copy")?;
    let once = bench.cost("ccm", APPLY)?;
    bench
        .script("mv source one; mkdir source; for n in $(seq 10); do cp -r one source/$n; done")?;
    let tenfold = bench.cost("ccm, ten times", APPLY)?;
    fs::remove_dir_all(&bench.folder)?;
    judge(&rsync, &once, &tenfold)
}

fn judge(rsync: &Cost, once: &Cost, tenfold: &Cost) -> Outcome {
    let goals = [
        ("flushes", once.flushes, 100.0),
        (
            "times rsync's bytes",
            once.written_mib / rsync.written_mib,
            1.4,
        ),
        ("times rsync's calls", once.calls / rsync.calls, 1.5),
        (
            "times the flushes for ten times the files",
            tenfold.flushes / once.flushes,
            11.0,
        ),
        (
            "times the bytes",
            tenfold.written_mib / once.written_mib,
            11.0,
        ),
        ("times the calls", tenfold.calls / once.calls, 11.0),
        ("MiB peak", tenfold.peak_mib, 20.0),
    ];
    for (what, figure, most) in goals {
        println!("  {figure:.2} {what} (promised: {most})");
    }
    ensure!(
        goals.iter().all(|(_, figure, most)| figure <= most),
        "a copy misses a goal"
    );
    Ok(())
}

impl Bench {
    fn script(&self, script: &str) -> Outcome {
        let mut command = Command::new("sh");
        command.args(["-ec", script]).env("CCM", &self.ccm);
        shell::output(command.current_dir(&self.folder)).map(drop)
    }

    /// Runs a command twice, since the delays of strace would add commits of ext4's journal.
    fn cost(&self, name: &str, command: &str) -> Result<Cost> {
        let [flushes, sectors] = self.on_new_disk(&format!("env time -f %M -o peak {command}"))?;
        self.on_new_disk(&format!(
            "strace -fqq -s 0 -e signal=none -o calls {command}"
        ))?;
        let read = |name| fs::read_to_string(self.folder.join(name));
        // A debug build checks each descriptor before closing it.
        let is_call = |line: &&str| !line.contains(" resumed>") && !line.contains("F_GETFD");
        let cost = Cost {
            flushes,
            written_mib: sectors / 2048.0,
            calls: read("calls")?.lines().filter(is_call).count() as f64,
            peak_mib: read("peak")?.trim().parse::<f64>()? / 1024.0,
        };
        println!(
            "{name:<20} {flushes:>7} {:>12.1} {:>13} {:>9.1}",
            cost.written_mib, cost.calls, cost.peak_mib
        );
        Ok(cost)
    }

    /// Runs a command and `sync`, and checks the copy. Returns what the counters have gained.
    fn on_new_disk(&self, command: &str) -> Result<[f64; 2]> {
        File::create(self.folder.join("image"))?.set_len(1 << 30)?;
        self.script(MOUNT)?;
        let before = self.counters()?;
        self.script(&format!("{command}; sync -f disk"))?;
        let after = self.counters()?;
        self.script("diff -r source disk/copy; umount /var/lib disk; rm image")?;
        Ok([after[0] - before[0], after[1] - before[1]])
    }

    /// The flushes and the written sectors of the device. Needs Linux 5.5.
    fn counters(&self) -> Result<[f64; 2]> {
        let device = fs::metadata(self.folder.join("disk"))?.dev();
        let path = format!("/sys/dev/block/{}:{}/stat", major(device), minor(device));
        let text = fs::read_to_string(&path)?;
        let field = |index| {
            let number = text
                .split_whitespace()
                .nth(index)
                .and_then(|word| word.parse().ok());
            number.with_context(|| format!("{path} has too few fields"))
        };
        Ok([field(15)?, field(6)?])
    }
}

const APPLY: &str = r#""$CCM" apply copy.yaml"#;

const PREPARE: &str = r#"mount --make-rprivate /; mount -t tmpfs -o mode=755 none /run; rm -rf source one
    cp -rL "$(perl -MConfig -e 'print $Config{privlib}')" source
    echo "ccm: {resources: [file: {name: $PWD/disk/copy, ensure: directory, source: source, recurse: true}]}" >copy.yaml"#;

/// The state of ccm is on the disk too, as on a board.
const MOUNT: &str =
    "mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 image; mount -o loop image disk
    mkdir disk/lib; mkdir -m 700 disk/lib/ccm; mount --bind disk/lib /var/lib; sync -f disk";
