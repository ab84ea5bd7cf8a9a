//! `cargo xtask bench --site`: applies `examples/site` to fresh Debian machines, beside a shell
//! script that does the same.
//!
//! The packages of a machine come from a directory, so nothing depends on the network. They have
//! the names of real packages and install a small daemon where the real one has one.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::bench::{self, Figure};
use crate::support::machine::{self, Machine};
use crate::support::shell;
use crate::{Outcome, dist};

/// The programs that are compared, as command lines in the machine.
const PROGRAMS: [(&str, &str); 2] = [
    ("ccm", "/site/ccm apply --no-report /site/manifest.yaml"),
    ("site.sh", "/bin/sh /site/site.sh"),
];
/// Machines for each program.
const ROUNDS: usize = 7;
/// Converged runs on each machine.
const REPEATS: usize = 5;
/// Debian with SysV init.
pub const SYSTEM: [&str; 2] = ["--variant=apt", "--include=sysvinit-core,cron"];
/// Succeeds when that system has booted.
pub const READY: &str = "runlevel | grep -q 2 && ! pidof -x rc";
/// The file that both programs write last.
const LAST_CHANGE: &str = "etc/cron.d/backup";
/// What both programs must write in the same way.
const COMPARED: [&str; 3] = ["srv", "etc/default", "etc/ssh"];

pub fn run(ccm: PathBuf) -> Outcome {
    let folder = shell::target().join("site");
    fs::create_dir_all(&folder)?;
    let system = folder.join("system.tar");
    machine::system(&system, &SYSTEM)?;
    repository(&ccm, &folder)?;
    let mut first = [Vec::new(), Vec::new()];
    let mut converged = [Vec::new(), Vec::new()];
    let mut started = [String::new(), String::new()];
    for round in 0..ROUNDS {
        let roots = PROGRAMS.map(|(name, _)| folder.join(name));
        for (at, (_, line)) in PROGRAMS.iter().enumerate() {
            let machine = boot(&system, &ccm, &roots[at])?;
            let mut figure = measure(&machine, line)?;
            // After its last change, ccm waits to see whether the daemons stay alive.
            let wait = fs::metadata(roots[at].join(LAST_CHANGE))?
                .modified()?
                .elapsed()?;
            println!(
                "{:<8} ends {} ms after its last change, which is not counted",
                PROGRAMS[at].0,
                wait.as_millis()
            );
            figure.wall = figure.wall.saturating_sub(wait);
            show(PROGRAMS[at].0, "first run", figure);
            first[at].push(figure);
            for _ in 0..REPEATS {
                converged[at].push(measure(&machine, line)?);
            }
            show(PROGRAMS[at].0, "converged", median(&mut converged[at]));
            if round == 0 {
                started[at] = machine.processes(&words(line))?;
                let count = started[at].lines().count();
                if count == 0 && PROGRAMS[at].0 == "site.sh" {
                    bail!("strace shows no programs, although the script starts some");
                }
                println!("{:<8} converged  starts {count} programs", PROGRAMS[at].0);
            }
        }
        for path in COMPARED {
            let both = roots.each_ref().map(|root| root.join(path));
            shell::output(Command::new("diff").arg("--recursive").args(both))?;
        }
    }
    println!("medians:");
    for (kind, figures) in [("first run", &mut first), ("converged", &mut converged)] {
        let [ours, theirs] = figures.each_mut().map(|figures| median(figures));
        show(PROGRAMS[0].0, kind, ours);
        show(PROGRAMS[1].0, kind, theirs);
        let ratio = ours.wall.as_secs_f64() / theirs.wall.as_secs_f64();
        println!("  {ratio:.2} times the wall time of the script");
    }
    println!(
        "promised: first run 1.05; a converged run starts no program for each package or service"
    );
    println!(
        "programs that a converged run of ccm starts:\n{}",
        started[0]
    );
    Ok(())
}

fn show(program: &str, kind: &str, figure: Figure) {
    let [cpu, wall] = [figure.cpu, figure.wall].map(|time| time.as_secs_f64() * 1e3);
    println!("{program:<8} {kind:<10} {cpu:>9.1} ms CPU {wall:>9.1} ms wall");
}

/// The medians of time, each for itself.
fn median(figures: &mut [Figure]) -> Figure {
    let middle = figures.len() / 2;
    figures.sort_by_key(|figure| figure.cpu);
    let cpu = figures[middle].cpu;
    figures.sort_by_key(|figure| figure.wall);
    Figure {
        cpu,
        ..figures[middle]
    }
}

/// Creates a package for each name in the data of the example.
pub fn repository(ccm: &Path, folder: &Path) -> Outcome {
    let manifest = shell::root().join("examples/site/manifest.yaml");
    let data = shell::output(Command::new(ccm).args(["hiera", "parse"]).arg(manifest))?;
    let data: Value = serde_json::from_str(&data)?;
    let services = data["services"]
        .as_object()
        .context("the example has no services")?;
    let packages = data["packages"]
        .as_array()
        .context("the example has no packages")?;
    let place = folder.join("packages");
    // The directory may not exist.
    let _ = fs::remove_dir_all(&place);
    fs::create_dir_all(&place)?;
    let mut index = String::new();
    for name in packages.iter().filter_map(Value::as_str) {
        // `ssh` is in `openssh-server`, `mariadb` in `mariadb-server`.
        let is_in = |service: &&String| match service.as_str() {
            "ssh" => name == "openssh-server",
            "mariadb" => name == "mariadb-server",
            service => name == service,
        };
        let service = services.keys().find(is_in);
        let (fields, data) = package(name, service.map(String::as_str), &place)?;
        let (size, sum) = (data.len(), dist::hex(&Sha256::digest(&data)));
        index += &format!("{fields}Filename: ./{name}.deb\nSize: {size}\nSHA256: {sum}\n\n");
    }
    Ok(fs::write(place.join("Packages"), index)?)
}

/// Builds a package, with a service if one is named. Returns its fields and its bytes.
fn package(name: &str, service: Option<&str>, place: &Path) -> Result<(String, Vec<u8>)> {
    let tree = place.join("tree");
    let fields = format!(
        "Package: {name}\nVersion: 99:1.0-1\nArchitecture: all\nMaintainer: ccm <ccm@example.org>\n\
         Description: a stand-in for {name}\n"
    );
    write(&tree.join("DEBIAN/control"), &fields, 0o644)?;
    write(
        &tree.join(format!("usr/share/doc/{name}/copyright")),
        name,
        0o644,
    )?;
    match service {
        Some(service) => {
            let fill = |text: &str| text.replace("NAME", service);
            write(&tree.join("etc/init.d").join(service), &fill(SCRIPT), 0o755)?;
            write(
                &tree.join("DEBIAN/conffiles"),
                &fill("/etc/init.d/NAME\n"),
                0o644,
            )?;
            write(&tree.join("DEBIAN/postinst"), &fill(POSTINST), 0o755)?;
        }
        None => write(&tree.join("usr/bin").join(name), "#!/bin/sh\n", 0o755)?,
    }
    let package = place.join(format!("{name}.deb"));
    let mut build = Command::new("dpkg-deb");
    build.args(["--root-owner-group", "--build"]);
    shell::output(build.arg(&tree).arg(&package))?;
    fs::remove_dir_all(&tree)?;
    Ok((fields, fs::read(package)?))
}

fn write(path: &Path, content: &str, mode: u32) -> Outcome {
    let parent = path.parent().unwrap_or(path);
    fs::create_dir_all(parent)?;
    fs::write(path, content)?;
    Ok(fs::set_permissions(path, fs::Permissions::from_mode(mode))?)
}

/// An init script as Debian's packages have it. The daemon is `sleep` under another name.
const SCRIPT: &str = r#"#!/bin/sh
### BEGIN INIT INFO
# Provides:          NAME
# Required-Start:    $remote_fs
# Required-Stop:     $remote_fs
# Default-Start:     2 3 4 5
# Default-Stop:      0 1 6
# Short-Description: a stand-in for NAME
### END INIT INFO
DAEMON=/usr/sbin/NAME
PIDFILE=/run/NAME.pid
. /lib/lsb/init-functions
start() {
    start-stop-daemon --start --quiet --oknodo --background --make-pidfile --pidfile $PIDFILE --exec $DAEMON -- infinity
}
stop() {
    start-stop-daemon --stop --quiet --oknodo --retry 5 --remove-pidfile --pidfile $PIDFILE --exec $DAEMON
}
case "$1" in
start) start ;;
stop) stop ;;
restart | force-reload) stop && start ;;
status) status_of_proc -p $PIDFILE $DAEMON NAME ;;
*) echo "Usage: $0 {start|stop|restart|force-reload|status}" >&2 && exit 2 ;;
esac
"#;

/// What debhelper adds to a package with an init script.
const POSTINST: &str = "#!/bin/sh
set -e
cp /bin/sleep /usr/sbin/NAME
if [ \"$1\" = configure ]; then
    update-rc.d NAME defaults >/dev/null
    invoke-rc.d NAME start
fi
";

/// Starts the scripts of runlevel 2, and no terminals.
const INITTAB: &str = "id:2:initdefault:\nl2:2:wait:/etc/init.d/rc 2\n";

/// A fresh machine with the example, the packages and `ccm`.
fn boot(system: &Path, ccm: &Path, root: &Path) -> Result<Machine> {
    prepare(system, ccm, root)?;
    // Fresh data that is still on its way to the disk would slow down the program that is measured.
    nix::unistd::sync();
    Machine::boot(root, READY)
}

/// The files of such a machine. The [`repository`] must be beside `root`.
pub fn prepare(system: &Path, ccm: &Path, root: &Path) -> Outcome {
    machine::unpack(system, root)?;
    let example = shell::root().join("examples/site");
    let packages = root.with_file_name("packages");
    for (from, to) in [(example, "site"), (packages, "packages")] {
        shell::output(Command::new("cp").arg("-r").arg(from).arg(root.join(to)))?;
    }
    fs::copy(ccm, root.join("site/ccm"))?;
    let source = "deb [trusted=yes] file:/packages ./\n";
    write(&root.join("etc/apt/sources.list"), source, 0o644)?;
    write(&root.join("etc/inittab"), INITTAB, 0o644)
}

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

fn measure(machine: &Machine, line: &str) -> Result<Figure> {
    bench::measure(&mut machine.enter(&words(line)))
}
