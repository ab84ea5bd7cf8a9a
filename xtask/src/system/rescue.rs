//! `cargo xtask rescue`: `--root` on real systems. Its quick tests are in `tests/cases/root`, and
//! the manifests of these trials in `tests/system/rescue`.

use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Result, ensure};

use super::packages;
use super::vm::{self, Guest, PC};
use crate::Outcome;
use crate::bench::site;
use crate::support::flags::choose;
use crate::support::isolation;
use crate::support::machine::{self, Machine};
use crate::support::{left_out, shell};

/// The name of a trial, what it needs, and its function.
type Trial = (&'static str, &'static [&'static str], fn(&Rig) -> Outcome);

#[rustfmt::skip]
const TRIALS: &[Trial] = &[
    ("sysv", &[], |rig| rig.site("sysv", &site::SYSTEM, site::READY)),
    ("systemd", &[], |rig| rig.site("systemd", SYSTEMD, "systemctl is-active multi-user.target")),
    ("repair", &[PC.qemu, "mke2fs"], Rig::repair),
    ("arm", &[], Rig::arm),
];

const SYSTEMD: &[&str] = &["--variant=apt", "--include=systemd-sysv,cron"];
const ARM: &[&str] = &[
    "--variant=extract",
    "--architectures=arm64",
    "--include=base-files,base-passwd,dash,apt,systemd,systemd-sysv,openssh-server",
];

/// The exit codes of `--detailed-exitcodes`.
const STABLE: i32 = 0;
const CHANGED: i32 = 2;
const FAILED: i32 = 4;

/// Runs a command where only the directory `$0` can be written, so that a fault in `--root` cannot
/// change this machine.
const GUARD: &str = r#"mount --bind "$0" "$0" && mount -o remount,bind,ro / && exec "$@""#;

/// What `tests/system/rescue/card.yaml` must write: files with a part of their text, and boot
/// links.
const CARD_FILES: &[(&str, &str)] = &[
    ("etc/hostname", "pump7\n"),
    ("etc/motd", "debian on aarch64\n"),
    ("etc/passwd", ":1500:1500::/home/ann:"),
    ("etc/group", ":27:ann\n"),
    ("home/ann/.ssh/authorized_keys", "ssh-ed25519 "),
];
const CARD_LINKS: &[(&str, &str)] = &[
    ("multi-user.target.wants/ssh.service", "ssh.service"),
    ("sshd.service", "ssh.service"),
    (
        "sockets.target.wants/systemd-networkd.socket",
        "systemd-networkd.socket",
    ),
];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    let trials = choose(TRIALS, |(name, ..)| name, &flags.only)?;
    let rig = Rig {
        ccm: shell::ccm(Some(flags.ccm.map_or_else(packages::build, Ok)?))?,
        folder: shell::target().join("rescue"),
    };
    fs::create_dir_all(&rig.folder)?;
    let mut failed = 0;
    for (name, needs, trial) in trials {
        if !left_out::can_run(&format!("rescue {name}"), needs) {
            continue;
        }
        let began = Instant::now();
        match trial(&rig) {
            Ok(()) => println!("{name}: passed, {} s", began.elapsed().as_secs()),
            Err(reason) => {
                failed += 1;
                println!("{name}: {reason:#}");
            }
        }
    }
    ensure!(failed == 0, "{failed} trials failed");
    Ok(())
}

/// What all trials share.
struct Rig {
    ccm: PathBuf,
    folder: PathBuf,
}

impl Rig {
    /// Applies `examples/site` to a fresh Debian tree, and boots it. Nothing is left to do there.
    fn site(&self, name: &str, system: &[&str], ready: &str) -> Outcome {
        let root = self.folder.join(name);
        let tarball = root.with_extension("tar");
        machine::system(&tarball, system)?;
        site::repository(&self.ccm, &self.folder)?;
        site::prepare(&tarball, &self.ccm, &root)?;
        let manifest = shell::root().join("examples/site/manifest.yaml");
        for code in [CHANGED, STABLE] {
            self.on(&root, &["apply", &manifest.to_string_lossy()], code)?;
        }
        let machine = Machine::boot(&root, ready)?;
        let line = "/site/ccm apply --detailed-exitcodes /site/manifest.yaml";
        let words: Vec<&str> = line.split(' ').collect();
        let printed = ends_with(&mut machine.enter(&words), STABLE)?;
        shows(&printed, &["Stable Resources: 284\n"])
    }

    /// An initramfs with only `ccm` repairs a disk that does not boot.
    fn repair(&self) -> Outcome {
        let folder = vm::folder(PC)?;
        let (kernel, init) = (vm::kernel(&folder, PC)?, vm::init(&folder, PC)?);
        let disk = self.broken_disk(&init)?;
        let path = disk.display().to_string().replace(',', ",,");
        let drive = format!("file={path},format=raw,if=none,id=disk,cache=unsafe");
        let boot = |initramfs: &[u8], words| {
            let file = self.folder.join("initramfs");
            fs::write(&file, initramfs)?;
            let guest = Guest {
                machine: PC,
                memory: "256",
                kernel: &kernel,
                initramfs: &file,
            };
            let options = ["-drive", &drive, "-device", "nvme,serial=1,drive=disk"];
            guest.boot(words, &options)
        };
        // The kernel has NVMe and ext4 built in.
        let from_disk = || boot(&[0; 512], "root=/dev/nvme0n1 rootwait ro");
        shows(&from_disk()?, &["No working init found"])?;
        shows(
            &boot(&self.initramfs(&init)?, "CASE=repair")?,
            &["first: exit 2", "second: exit 0", "unmounted: yes"],
        )?;
        shows(&from_disk()?, &["0644: Repaired pump7.", "== done"])
    }

    /// The disk that `tests/system/rescue/repair.yaml` describes. It has no mount points.
    fn broken_disk(&self, init: &Path) -> Result<PathBuf> {
        let (root, disk) = (self.folder.join("disk"), self.folder.join("disk.img"));
        // The directory may not exist.
        let _ = fs::remove_dir_all(&root);
        for name in ["etc", "lib", "sbin"] {
            fs::create_dir_all(root.join(name))?;
        }
        fs::write(root.join("etc/hostname"), "pump7\n")?;
        fs::copy(init, root.join("lib/init-2"))?;
        fs::set_permissions(root.join("lib/init-2"), fs::Permissions::from_mode(0o644))?;
        symlink("/lib/init-1", root.join("sbin/init"))?;
        let mut make = Command::new("mke2fs");
        make.args(["-q", "-F", "-t", "ext4", "-d"]);
        shell::output(make.arg(&root).arg(&disk).arg("16M"))?;
        Ok(disk)
    }

    /// An initramfs without `/proc`, `/sys`, `/tmp` and a shell.
    fn initramfs(&self, init: &Path) -> Result<Vec<u8>> {
        let manifest = shell::root().join("tests/system/rescue/repair.yaml");
        let (mut out, mut inode) = (Vec::new(), 1);
        for (name, mode, device, data) in [
            ("dev", 0o040_755, (0, 0), Vec::new()),
            ("dev/console", 0o020_600, (5, 1), Vec::new()),
            ("dev/disk", 0o060_600, (259, 0), Vec::new()),
            ("sysroot", 0o040_755, (0, 0), Vec::new()),
            ("init", 0o100_755, (0, 0), fs::read(init)?),
            ("ccm", 0o100_755, (0, 0), fs::read(&self.ccm)?),
            ("repair.yaml", 0o100_644, (0, 0), fs::read(manifest)?),
            ("TRAILER!!!", 0, (0, 0), Vec::new()),
        ] {
            vm::newc(&mut out, &mut inode, name, mode, device, &data);
        }
        Ok(out)
    }

    /// Configures a Debian tree for arm64 without an emulator.
    fn arm(&self) -> Outcome {
        let root = self.folder.join("arm");
        let tarball = root.with_extension("tar");
        machine::system(&tarball, ARM)?;
        machine::unpack(&tarball, &root)?;
        let mut chroot = Command::new("chroot");
        if shell::output(chroot.arg(&root).args(["/bin/dash", "-c", ":"])).is_ok() {
            left_out::note("rescue arm", "no-binfmt");
            return Ok(());
        }
        // The script of base-passwd would do this.
        for name in ["passwd", "group"] {
            let master = root.join(format!("usr/share/base-passwd/{name}.master"));
            fs::copy(master, root.join("etc").join(name))?;
        }
        let manifest = shell::root().join("tests/system/rescue/card.yaml");
        for code in [CHANGED, STABLE] {
            self.on(&root, &["apply", &manifest.to_string_lossy()], code)?;
        }
        for (path, text) in CARD_FILES {
            shows(&fs::read_to_string(root.join(path))?, &[text])?;
        }
        let keys = fs::metadata(root.join("home/ann/.ssh/authorized_keys"))?;
        ensure!(keys.uid() == 1500, "the keys belong to {}", keys.uid());
        for (link, unit) in CARD_LINKS {
            let target = fs::read_link(root.join("etc/systemd/system").join(link));
            let unit = format!("lib/systemd/system/{unit}");
            ensure!(target.is_ok_and(|it| it.ends_with(unit)), "no link {link}");
        }
        for resource in [["exec", "/bin/dash -c :"], ["package", "nginx"]] {
            let printed = self.on(&root, &["ensure", resource[0], resource[1]], FAILED)?;
            shows(&printed, &["is for aarch64", "qemu-user-static"])?;
        }
        Ok(())
    }

    /// Runs a command of `ccm` with `--root`.
    fn on(&self, root: &Path, words: &[&str], code: i32) -> Result<String> {
        let mut command = isolation::command("unshare");
        command.args(["--mount", "sh", "-c", GUARD]).arg(root);
        command.arg(&self.ccm).args(&words[..1]);
        command.args(["--detailed-exitcodes", "--root"]).arg(root);
        ends_with(command.args(&words[1..]), code)
    }
}

/// Runs a command, which must end with this code, and returns both of its outputs.
fn ends_with(command: &mut Command, code: i32) -> Result<String> {
    let output = command.output()?;
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    let status = output.status;
    ensure!(
        status.code() == Some(code),
        "{status}, expected {code}:\n{printed}"
    );
    Ok(printed)
}

fn shows(printed: &str, texts: &[&str]) -> Outcome {
    let lacking: Vec<&&str> = texts.iter().filter(|it| !printed.contains(**it)).collect();
    ensure!(lacking.is_empty(), "{lacking:?} is missing in:\n{printed}");
    Ok(())
}
