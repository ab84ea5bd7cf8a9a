//! `cargo xtask boards`: one command takes a board from blank to finished, through real reboots.
//!
//! Each script of `tests/system/boards/cases` gets a new [`Pc`] with a blank second disk, and plays
//! the operator on its LAN. The script's line `# Systems:` names the systems that it is for. A
//! script for `arm` gets the image of [`card`] and an empty LAN, and starts qemu itself. So does a
//! script for an old kernel, with the image of [`versatile`].

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};

use super::lan::{Lan, Process};
use super::tree::{self, Pc, Tree};
use super::{card, packages, versatile, vm};
use crate::support::flags::choose;
use crate::support::machine::wait_until;
use crate::support::{debian, left_out, shell};
use crate::{Outcome, dist};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    arm_ccm: Option<PathBuf>,
    #[argh(option)]
    armv5_ccm: Option<PathBuf>,
    #[argh(option)]
    openwrt: Option<PathBuf>,
    #[argh(option)]
    alpine: Option<PathBuf>,
    #[argh(option)]
    linux_3_10: Option<PathBuf>,
    #[argh(option)]
    linux_4_4: Option<PathBuf>,
}

impl Flags {
    /// The flag for a system that cannot be downloaded, and its value.
    fn supplied(&self, system: &str) -> Option<(&'static str, Option<&Path>)> {
        match system {
            "openwrt" | "openwrt-usb" => Some(("--openwrt TAR", self.openwrt.as_deref())),
            "diskless" => Some(("--alpine TAR", self.alpine.as_deref())),
            "linux-3.10" => Some(("--linux-3-10 KERNEL", self.linux_3_10.as_deref())),
            "linux-4.4" => Some(("--linux-4-4 KERNEL", self.linux_4_4.as_deref())),
            _ => None,
        }
    }
}

pub fn run(flags: Flags) -> Outcome {
    let cases = cases(&flags.only)?;
    if !left_out::can_run("boards", &[tree::NEEDS, NEEDS].concat()) {
        return Ok(());
    }
    let ccm = flags.ccm.clone().map_or_else(packages::build, Ok)?;
    let ccm = ccm.canonicalize()?;
    let mut failed = 0;
    for case in cases {
        let name = &case.name;
        let began = Instant::now();
        let outcome = match (case.system.as_str(), flags.supplied(&case.system)) {
            (_, Some((flag, None))) => {
                ensure!(flags.only.is_empty(), "{name} needs {flag}");
                println!("{name}: left out, needs {flag}");
                continue;
            }
            ("linux-3.10" | "linux-4.4", Some((_, Some(kernel)))) => {
                if !left_out::can_run(name, versatile::NEEDS) {
                    continue;
                }
                case.test_kernel(kernel, &ccm, flags.armv5_ccm.clone())
            }
            (_, Some((_, Some(tarball)))) => case.test_pc(tarball, &ccm),
            ("arm", None) => {
                if !left_out::can_run(name, card::NEEDS) {
                    continue;
                }
                case.test_card(&ccm, flags.arm_ccm.clone())
            }
            (system, None) => case.test_pc(&tarball(system)?, &ccm),
        };
        match outcome {
            Ok(()) => println!("{name}: passed, {} s", began.elapsed().as_secs()),
            Err(reason) => {
                failed += 1;
                let folder = case.folder();
                println!("{name}: FAILED: {reason:#}\nSee {}", folder.display());
            }
        }
    }
    ensure!(failed == 0, "{failed} cases failed");
    Ok(())
}

/// One script on one system.
struct Case {
    /// `SYSTEM/SCRIPT`, without the extension.
    name: String,
    system: String,
    script: PathBuf,
}

/// The cases whose name or system is in `only`. If that is empty, all cases.
fn cases(only: &[String]) -> Result<Vec<Case>> {
    let mut cases = Vec::new();
    for script in shell::files(&shell::root().join("tests/system/boards/cases"), "sh")? {
        let text = fs::read_to_string(&script)?;
        let stem = script.file_stem().unwrap_or_default().display();
        let systems = (text.lines())
            .find_map(|line| line.strip_prefix("# Systems: "))
            .with_context(|| format!("{stem} names no systems"))?;
        cases.extend(systems.split(' ').map(|system| Case {
            name: format!("{system}/{stem}"),
            system: system.to_owned(),
            script: script.clone(),
        }));
    }
    let mut names = Vec::from_iter(cases.iter().flat_map(|case| [&case.system, &case.name]));
    names.sort();
    names.dedup();
    choose(&names, |name| name, only)?;
    cases
        .retain(|case| only.is_empty() || only.contains(&case.system) || only.contains(&case.name));
    Ok(cases)
}

/// The root file system of a system that consists of Debian's packages. It is made once.
fn tarball(system: &str) -> Result<PathBuf> {
    let (variant, packages) = match system {
        "busybox" | "busybox-usb" => ("extract", "busybox-static,dropbear-bin,e2fsprogs"),
        "cloud" => ("apt", CLOUD),
        "debian" => ("essential", DEBIAN),
        "debian-usb" => ("apt", DEBIAN_USB),
        "wifi" => ("essential", WIFI),
        _ => bail!("unknown system {system}"),
    };
    let tarball = shell::target().join(format!("boards/{system}.tar"));
    debian::bootstrap(vm::SUITE, variant, packages, &tarball)?;
    Ok(tarball)
}

impl Case {
    /// The working directory of the script. It also gets the console output.
    fn folder(&self) -> PathBuf {
        shell::target().join("boards").join(&self.name)
    }

    fn empty_folder(&self) -> Result<PathBuf> {
        let folder = self.folder();
        // The directory may not exist.
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder)?;
        Ok(folder)
    }

    fn test_card(&self, ccm: &Path, board_ccm: Option<PathBuf>) -> Outcome {
        let build = || dist::build(dist::target(vm::ARM.triple)?, &dist::WHOLE);
        let board_ccm = board_ccm.map_or_else(build, Ok)?.canonicalize()?;
        card::prepare(&self.empty_folder()?, ccm, &board_ccm)?;
        self.run_script(ccm, &Lan::new(1)?, None)
    }

    fn test_kernel(&self, kernel: &Path, ccm: &Path, board_ccm: Option<PathBuf>) -> Outcome {
        let build = || dist::build(dist::target(versatile::TRIPLE)?, &dist::WHOLE);
        let board_ccm = board_ccm.map_or_else(build, Ok)?;
        versatile::prepare(&self.empty_folder()?, kernel, &board_ccm)?;
        self.run_script(ccm, &Lan::new(1)?, None)
    }

    fn test_pc(&self, tarball: &Path, ccm: &Path) -> Outcome {
        let mut tree = Tree::unpack(&self.system, tarball, ccm, &self.empty_folder()?)?;
        tree.add_blank_disk()?;
        let pc = tree.boot()?;
        self.run_script(ccm, &pc.lan, Some(&pc))
    }

    fn run_script(&self, ccm: &Path, lan: &Lan, pc: Option<&Pc>) -> Outcome {
        let folder = self.folder();
        let said = File::create(folder.join("said.txt"))?;
        let mut bash = lan.enter("bash");
        bash.arg(&self.script).current_dir(&folder);
        bash.env("CHECKOUT", shell::root()).env("BINARY", ccm);
        bash.env("SYSTEM", &self.system);
        let script = Process::start(bash.stdout(said.try_clone()?).stderr(said))?;
        let code = self.await_exit(script, pc)?;
        let said = fs::read_to_string(folder.join("said.txt"))?;
        ensure!(code == 0, "{said}");
        Ok(())
    }

    /// Waits for the script's exit code. Cuts the power whenever the script creates the file `cut`.
    fn await_exit(&self, mut script: Process, pc: Option<&Pc>) -> Result<i32> {
        let request = self.folder().join("cut");
        while wait_until(LIMIT, || request.exists() || script.code().is_some()) {
            if let Some(code) = script.code() {
                return Ok(code);
            }
            pc.context("only a PC has a power switch")?.cut_power()?;
            fs::remove_file(&request)?;
        }
        bail!("the script does not end")
    }
}

const NEEDS: &[&str] = &["mmdebstrap", "script", "mcopy", "fsck.vfat", "mkfs.exfat"];
/// With logind, a scheduled shutdown denies logins, and a shutdown ends the sessions.
const DEBIAN: &str = "systemd-sysv,udev,dbus,libpam-systemd,kmod,sudo,openssh-server,e2fsprogs";
const DEBIAN_USB: &str =
    "systemd-sysv,udev,dbus,kmod,openssh-server,e2fsprogs,overlayroot,initramfs-tools,busybox";
const CLOUD: &str = "systemd-sysv,udev,dbus,kmod,openssh-server,e2fsprogs,cloud-init";
const WIFI: &str = "systemd-sysv,udev,dbus,kmod,openssh-server,iproute2,\
    network-manager,wpasupplicant,hostapd,iw";
const LIMIT: Duration = Duration::from_secs(3600);
