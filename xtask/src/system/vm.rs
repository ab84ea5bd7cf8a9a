//! `cargo xtask vm`: boots virtual machines that contain nothing but `ccm`.
//!
//! qemu boots a Debian kernel with an initramfs that holds a small init, `ccm` and manifests. Each
//! machine applies a manifest twice and powers off. The console output is checked, and the peak
//! memory of each command is shown.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, ensure};

use super::{disk, stick};
use crate::dist::archive::{Entry, Style, gzip, tar};
use crate::dist::{Edition, MINI, WHOLE};
use crate::support::debian::Suite;
use crate::support::flags::choose;
use crate::support::{left_out, shell};
use crate::{Outcome, dist};

/// A kind of machine that qemu emulates.
pub struct Machine {
    /// The target that `ccm` is built for.
    pub triple: &'static str,
    /// The same target for zig, which compiles the init.
    zig: &'static [&'static str],
    pub qemu: &'static str,
    options: &'static [&'static str],
    append: &'static str,
    /// Debian's names of the architecture and of the kernel package.
    pub architecture: &'static str,
    kernel: &'static str,
}

pub const PC: &Machine = &Machine {
    triple: "x86_64-unknown-linux-musl",
    zig: &["x86_64-linux-musl"],
    qemu: "qemu-system-x86_64",
    options: &[],
    // Under load, the kernel can take the emulated timer for broken, and panic.
    append: "console=ttyS0 no_timer_check",
    architecture: "amd64",
    kernel: "linux-image-cloud-amd64",
};

/// The same with the larger kernel, which has the file systems for flash.
pub const PC_WITH_DRIVERS: &Machine = &Machine {
    kernel: "linux-image-amd64",
    ..*PC
};

/// A MIPS board. With `nokaslr`, because the kernel would move itself up to 16 MB higher, beyond
/// the end of its memory.
const MALTA: &Machine = &Machine {
    triple: "mipsel-unknown-linux-musl",
    zig: &["mipsel-linux-musleabi", "-mcpu=mips32r2+soft_float"],
    qemu: "qemu-system-mipsel",
    options: &["-M", "malta"],
    append: "console=ttyS0 nokaslr",
    architecture: "mipsel",
    kernel: "linux-image-4kc-malta",
};

pub const ARM: &Machine = &Machine {
    triple: "armv7-unknown-linux-musleabihf",
    zig: &["arm-linux-musleabihf"],
    qemu: "qemu-system-arm",
    options: &["-M", "virt"],
    append: "console=ttyAMA0",
    architecture: "armhf",
    kernel: "linux-image-armmp",
};

/// The last Debian suite with a kernel for 32-bit little-endian MIPS.
pub const SUITE: &str = "bookworm";

/// One boot, and the texts that its console must show.
struct Case {
    name: &'static str,
    machine: &'static Machine,
    edition: &'static Edition,
    /// In MiB.
    memory: &'static str,
    extra: &'static [&'static str],
    shows: &'static [&'static str],
}

/// Console output of a boot where everything works.
const WORKS: &[&str] = &[
    "== facts: exit 0",
    "== noop: exit 0",
    "== first: exit 0",
    "Done: 4 changed in",
    "== second: exit 0",
    "Done: 1 changed, 3 unchanged in",
    "== /etc/motd mode 0644: Managed by ccm on linux",
    "== /etc/app/app.conf mode 0600: listen = 8080",
    "== the service runs",
    "== done",
];

/// Console output of a boot that applies manifests with many files.
const FIGURES: &[&str] = &[
    "== hundred: exit 0",
    "Done: 100 unchanged in",
    "== thousand: exit 0",
    "Done: 1000 unchanged in",
    "== done",
];

/// Console output of a boot in the year 2100.
const LATER: &[&str] = &[
    "== the clock is set: 0",
    "== second: exit 0",
    "== session call: exit 0",
    "== session report: exit 0",
    "\"timestamp\": \"2100-01-01T00:00:",
    "== /etc/motd is of 2100",
    "== done",
];

/// The memory of the MIPS boards, in MiB, with a margin of 1 to 2 MiB. At the limit, the kernel
/// runs out of memory before init in some boots.
const ROUTER: &str = "38";
const ROUTER_MINI: &str = "35";

const CASES: &[Case] = &[
    Case {
        name: "plain",
        machine: PC,
        edition: &WHOLE,
        memory: "128",
        extra: &[],
        shows: WORKS,
    },
    // Debian's kernel does not boot with less memory.
    Case {
        name: "small",
        machine: PC,
        edition: &WHOLE,
        memory: "96",
        extra: &[],
        shows: WORKS,
    },
    Case {
        name: "router",
        machine: MALTA,
        edition: &WHOLE,
        memory: ROUTER,
        extra: &[],
        shows: WORKS,
    },
    Case {
        name: "router-mini",
        machine: MALTA,
        edition: &MINI,
        memory: ROUTER_MINI,
        extra: &[],
        shows: WORKS,
    },
    Case {
        name: "armv7",
        machine: ARM,
        edition: &WHOLE,
        memory: "64",
        extra: &[],
        shows: WORKS,
    },
    // A 32-bit processor in the year 2100.
    Case {
        name: "later",
        machine: MALTA,
        edition: &WHOLE,
        memory: ROUTER,
        extra: &[],
        shows: LATER,
    },
    Case {
        name: "figures-armv7",
        machine: ARM,
        edition: &WHOLE,
        memory: "128",
        extra: &[],
        shows: FIGURES,
    },
    Case {
        name: "figures-x86_64",
        machine: PC,
        edition: &WHOLE,
        memory: "128",
        extra: &[],
        shows: FIGURES,
    },
    Case {
        name: "noproc",
        machine: PC,
        edition: &WHOLE,
        memory: "128",
        extra: &[],
        shows: WORKS,
    },
    Case {
        name: "epoch",
        machine: PC,
        edition: &WHOLE,
        memory: "128",
        extra: &["-rtc", "base=1970-01-01T00:00:00"],
        shows: WORKS,
    },
    Case {
        name: "readonly",
        machine: PC,
        edition: &WHOLE,
        memory: "128",
        extra: &[],
        shows: &[
            "== facts: exit 0",
            "== noop: exit 0",
            "== first: exit 4",
            "read-only file system",
            "== /etc/motd: absent",
            "== done",
        ],
    },
    Case {
        name: stick::NAME,
        machine: PC,
        edition: &WHOLE,
        memory: "110",
        extra: &[],
        shows: stick::SHOWS,
    },
];

/// Time limit of a boot. Emulated processors are slow.
const LIMIT: Duration = Duration::from_secs(900);

/// The last words of a MIPS kernel that cannot restart after a panic. qemu keeps running.
const HALTED: &[u8] = b"Reboot failed -- System halted";

const MANIFEST: &str = r#"data:
  port: 8000
hierarchy:
  order: ["os:{{ lookup('facts.host.info.os', 'unknown') }}"]
overrides:
  "os:linux": {port: 8080, name: linux}
  "os:unknown": {port: 8080, name: linux}
ccm:
  resources:
    - file:
        - /etc/motd: {ensure: present, content: "Managed by ccm on {{ lookup('data.name', 'linux') }}\n", owner: "0", group: "0", mode: "0644"}
        - /etc/app/app.conf: {ensure: present, parents: true, source: app.conf, owner: "0", group: "0", mode: "0600"}
    - exec:
        - /ccm --version: {}
    - service:
        - beacon: {ensure: running, enable: true, subscribe: ["file#/etc/app/app.conf"]}
"#;

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    let chosen = choose(CASES, |case| case.name, &flags.only)?;
    let (mut passed, mut failed) = (0, 0);
    for machine in [PC, MALTA, ARM] {
        let here = |case: &&Case| case.machine.triple == machine.triple;
        let cases: Vec<&Case> = chosen.iter().copied().filter(here).collect();
        if cases.is_empty() {
            continue;
        }
        if !left_out::can_run(&format!("vm {}", machine.architecture), &[machine.qemu]) {
            continue;
        }
        let folder = folder(machine)?;
        let kernel = kernel(&folder, machine)?;
        for case in cases {
            let ccm = match &flags.ccm {
                Some(ccm) if machine.triple == PC.triple => ccm.clone(),
                _ => dist::build(dist::target(machine.triple)?, case.edition)?,
            };
            let initramfs = match case.name {
                stick::NAME => disk::empty_initramfs(&folder)?,
                _ => initramfs(&folder, machine, &ccm)?,
            };
            let started = Instant::now();
            let guest = Guest {
                machine,
                memory: case.memory,
                kernel: &kernel,
                initramfs: &initramfs,
            };
            let console = match case.name {
                stick::NAME => stick::boot(&guest, &folder, &ccm)?,
                name => guest.boot(&format!("CASE={name}"), case.extra)?,
            };
            fs::write(folder.join(format!("{}.log", case.name)), &console)?;
            let lacking: Vec<&&str> = case
                .shows
                .iter()
                .filter(|text| !console.contains(**text))
                .collect();
            if lacking.is_empty() {
                passed += 1;
                println!(
                    "{}: passed, {} s; {}",
                    case.name,
                    started.elapsed().as_secs(),
                    peaks(&console)
                );
            } else {
                failed += 1;
                println!("{}: the console lacks {lacking:?}\n{console}", case.name);
            }
        }
    }
    println!("{passed} passed, {failed} failed");
    ensure!(failed == 0, "some machines failed");
    Ok(())
}

/// The peak memory of each command, as init printed it.
fn peaks(console: &str) -> String {
    let found = console.lines().filter_map(|line| {
        let (label, rest) = line.strip_prefix("== ")?.split_once(": exit ")?;
        Some(format!("{label} {}", rest.split_once("peak ")?.1))
    });
    found.collect::<Vec<_>>().join(", ")
}

/// The directory for the files of a machine.
pub fn folder(machine: &Machine) -> Result<PathBuf> {
    let folder = shell::root().join("target/vm").join(machine.architecture);
    fs::create_dir_all(&folder).with_context(|| folder.display().to_string())?;
    Ok(folder)
}

/// Debian's kernel for a machine. It needs no module for an initramfs and a serial console.
pub fn kernel(folder: &Path, machine: &Machine) -> Result<PathBuf> {
    // Parts of `test --system` that run at the same time share the download.
    static DOWNLOAD: Mutex<()> = Mutex::new(());
    let _turn = DOWNLOAD.lock().unwrap_or_else(PoisonError::into_inner);
    let found = || {
        let entries = fs::read_dir(folder.join("out/boot"))
            .into_iter()
            .flatten()
            .flatten();
        entries
            .map(|entry| entry.path())
            .find(|path| path.to_string_lossy().contains("vmlinuz"))
    };
    if let Some(kernel) = found() {
        return Ok(kernel);
    }
    let suite = Suite::open(folder, SUITE, Some(machine.architecture))?;
    let depends = suite.apt("apt-cache", &["depends", machine.kernel])?;
    let package = depends
        .lines()
        .find_map(|line| {
            line.trim()
                .strip_prefix("Depends: ")
                .filter(|name| name.starts_with("linux-image"))
        })
        .with_context(|| format!("{SUITE} has no {}", machine.kernel))?;
    suite.unpack(package)?;
    found().context("there is no kernel in the package")
}

/// An initramfs with init, `ccm` and manifests. It has no shell and no libraries.
fn initramfs(folder: &Path, machine: &Machine, ccm: &Path) -> Result<PathBuf> {
    let init = init(folder, machine)?;
    let file = |path: &str, data: &[u8]| Entry {
        path: path.to_owned(),
        mode: 0o644,
        data: data.to_vec(),
    };
    let site = [
        file("manifest.yaml", MANIFEST.as_bytes()),
        file("app.conf", b"listen = 8080\n"),
    ];
    let mut out = Vec::new();
    let mut inode = 1;
    for name in [
        "dev",
        "proc",
        "sys",
        "tmp",
        "etc",
        "etc/init.d",
        "run",
        "many",
    ] {
        newc(&mut out, &mut inode, name, 0o040_755, (0, 0), &[]);
    }
    newc(&mut out, &mut inode, "dev/console", 0o020_600, (5, 1), &[]);
    newc(
        &mut out,
        &mut inode,
        "init",
        0o100_755,
        (0, 0),
        &fs::read(init)?,
    );
    // Init scripts as BusyBox has them. The service `beacon` is a link to init.
    newc(
        &mut out,
        &mut inode,
        "etc/init.d/rcS",
        0o120_777,
        (0, 0),
        b"/init",
    );
    newc(
        &mut out,
        &mut inode,
        "etc/init.d/S50beacon",
        0o120_777,
        (0, 0),
        b"/init",
    );
    newc(
        &mut out,
        &mut inode,
        "ccm",
        0o100_755,
        (0, 0),
        &fs::read(ccm)?,
    );
    for (name, entries) in [
        ("site.tar.gz", &site[..]),
        (
            "hundred.tar.gz",
            &[file("manifest.yaml", many(100).as_bytes())],
        ),
        (
            "thousand.tar.gz",
            &[file("manifest.yaml", many(1000).as_bytes())],
        ),
    ] {
        let data = gzip(&tar(entries, 0, Style::Plain)?);
        newc(&mut out, &mut inode, name, 0o100_644, (0, 0), &data);
    }
    newc(&mut out, &mut inode, "TRAILER!!!", 0, (0, 0), &[]);
    let path = folder.join("initramfs.cpio.gz");
    fs::write(&path, gzip(&out))?;
    Ok(path)
}

/// A manifest with this number of small files.
fn many(count: usize) -> String {
    let mut text = "ccm:\n  resources:\n    - file:\n".to_owned();
    for number in 0..count {
        text += &format!(
            "        - /many/{number:04}: {{ensure: present, content: \"file {number}\\n\", owner: \"0\", group: \"0\", mode: \"0644\"}}\n"
        );
    }
    text
}

/// Compiles the init of a machine, if its source has changed.
pub fn init(folder: &Path, machine: &Machine) -> Result<PathBuf> {
    let (source, init) = (
        shell::root().join("tests/system/vm/init.c"),
        folder.join("init"),
    );
    let time = |path: &Path| fs::metadata(path).and_then(|meta| meta.modified()).ok();
    if time(&init) > time(&source) {
        return Ok(init);
    }
    let (output, source) = (init.to_string_lossy(), source.to_string_lossy());
    let flags = ["-O2", "-Wall", "-static", "-s", "-o", &output, &source];
    dist::zig::output(&[&["cc", "-target"], machine.zig, &flags].concat())?;
    Ok(init)
}

/// Adds a member to a cpio archive in the format that the kernel reads.
pub fn newc(
    out: &mut Vec<u8>,
    inode: &mut u32,
    name: &str,
    mode: u32,
    device: (u32, u32),
    data: &[u8],
) {
    let fields = [
        *inode,
        mode,
        0,
        0,
        1,
        0,
        data.len() as u32,
        0,
        0,
        device.0,
        device.1,
        name.len() as u32 + 1,
        0,
    ];
    *inode += 1;
    out.extend(b"070701");
    for field in fields {
        out.extend(format!("{field:08X}").bytes());
    }
    out.extend(name.bytes());
    out.push(0);
    out.resize(out.len().next_multiple_of(4), 0);
    out.extend(data);
    out.resize(out.len().next_multiple_of(4), 0);
}

/// A machine with its kernel and memory.
pub struct Guest<'a> {
    pub machine: &'a Machine,
    /// In MiB.
    pub memory: &'a str,
    pub kernel: &'a Path,
    pub initramfs: &'a Path,
}

impl Guest<'_> {
    /// Boots, and returns the console output when the machine is off. `words` are added to the
    /// kernel's command line.
    pub fn boot(&self, words: &str, options: &[&str]) -> Result<String> {
        let mut command = Command::new(self.machine.qemu);
        command.args(self.machine.options);
        command.args([
            "-nographic",
            "-no-reboot",
            "-nodefaults",
            "-serial",
            "stdio",
            "-net",
            "none",
        ]);
        command
            .args(["-m", self.memory, "-kernel"])
            .arg(self.kernel)
            .arg("-initrd")
            .arg(self.initramfs);
        command
            .args([
                "-append",
                &format!("{} panic=-1 quiet {words}", self.machine.append),
            ])
            .args(options);
        console(&mut command)
    }
}

/// Runs qemu until the machine is off or halted, or the time limit is over. Returns the console
/// output.
fn console(command: &mut Command) -> Result<String> {
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::inherit())
        .spawn()?;
    let mut pipe = BufReader::new(child.stdout.take().context("no console")?);
    let reader = std::thread::spawn(move || {
        let mut bytes = Vec::new();
        while pipe
            .read_until(b'\n', &mut bytes)
            .is_ok_and(|count| count > 0)
            && !bytes.trim_ascii_end().ends_with(HALTED)
        {}
        String::from_utf8_lossy(&bytes).replace('\r', "")
    });
    let started = Instant::now();
    while child.try_wait()?.is_none() {
        if reader.is_finished() || started.elapsed() > LIMIT {
            // The process may have ended already.
            let _ = child.kill();
            let _ = child.wait();
            break;
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    reader
        .join()
        .map_err(|_| anyhow!("the console reader panicked"))
}
