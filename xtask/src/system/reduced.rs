//! `cargo xtask reduced`: tests the binaries that `dist --for` builds for the examples.
//!
//! Four builds are static. The other examples get a build without optimisation, which leaves the
//! same parts out and takes a fraction of the time. The scripts are in `tests/system/reduced`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use super::tree::{self, Tree};
use super::{initramfs, vm};
use crate::dist::site::Parts;
use crate::dist::sizes::{ARMV7, MIPSEL, PC, Size, after_xz};
use crate::support::flags::{choose, read};
use crate::support::{left_out, shell};
use crate::{Outcome, bench, cases, dist};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    /// the whole ccm
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    openwrt: Option<PathBuf>,
    /// use the binaries of the last call again
    #[argh(switch)]
    reuse: bool,
}

type Test = (&'static str, fn(&Rig) -> Outcome);

const TESTS: &[Test] = &[
    ("routers", Rig::routers),
    ("refusals", Rig::refusals),
    ("initramfs", Rig::initramfs),
    ("openwrt", Rig::openwrt),
    ("examples", Rig::examples),
];

const GUEST: &str = "guest-network";
const EARLY: &str = "early";
/// The other examples that are sites.
const OTHERS: [&str; 10] = [
    "clock",
    "first",
    "mesh",
    "nginx",
    "raspberry-pi",
    "release",
    "repository",
    "roles",
    "site",
    "stick",
];

pub fn run(flags: Flags) -> Outcome {
    let tests = choose(TESTS, |test| test.0, &flags.only)?;
    let rig = Rig {
        whole: shell::ccm(flags.ccm)?,
        openwrt: flags.openwrt,
        folder: shell::target().join("reduced"),
    };
    if !flags.reuse && rig.folder.exists() {
        fs::remove_dir_all(&rig.folder)?;
    }
    fs::create_dir_all(&rig.folder)?;
    let mut failed = Vec::new();
    for (name, test) in tests {
        if let Err(reason) = test(&rig) {
            eprintln!("{name}: {reason:#}");
            failed.push(*name);
        }
    }
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

struct Rig {
    whole: PathBuf,
    openwrt: Option<PathBuf>,
    /// Has the binaries. Those for this machine have the names of their examples.
    folder: PathBuf,
}

impl Rig {
    fn routers(&self) -> Outcome {
        for target in [MIPSEL, ARMV7] {
            let ccm = self.build_static(GUEST, target)?;
            let (size, packed) = (Size::of(&fs::read(&ccm)?, target), after_xz(&ccm)?);
            println!("{GUEST} for {target}: {size}, {packed} after xz");
            self.script("system/reduced/emulated", &ccm)?;
        }
        Ok(())
    }

    /// Each part is missing in one of the two binaries.
    fn refusals(&self) -> Outcome {
        self.build_static(GUEST, PC)?;
        self.build_static(EARLY, PC)?;
        cases::run_with_files(
            &shell::root().join("tests/system/reduced/refusals"),
            &self.whole,
            &self.folder,
        )
    }

    fn initramfs(&self) -> Outcome {
        if !left_out::can_run("a reduced ccm in an initramfs", &[vm::PC.qemu]) {
            return Ok(());
        }
        let ccm = self.build_static(EARLY, PC)?;
        initramfs::run(read(&[
            "--only",
            "initramfs-tools",
            "--ccm",
            &ccm.to_string_lossy(),
        ])?)
    }

    fn openwrt(&self) -> Outcome {
        let Some(tarball) = &self.openwrt else {
            println!("openwrt: not run, needs --openwrt TAR");
            return Ok(());
        };
        if !left_out::can_run("a reduced ccm on OpenWrt", tree::NEEDS) {
            return Ok(());
        }
        let ccm = self.build_static(GUEST, PC)?;
        let tree = Tree::unpack("openwrt", tarball, &ccm, &self.folder)?;
        for (from, to) in [
            ("tests/system/inits/trees/openwrt/.", ""),
            ("examples/guest-network/manifest.yaml", "etc/ccm/site.yaml"),
            ("tests/system/reduced/on-openwrt.sh", "root/test.sh"),
        ] {
            tree.add(&shell::root().join(from), to)?;
        }
        let pc = tree.boot()?;
        let step = |name| {
            let said = pc.run(&format!("sh -e /root/test.sh {name}"));
            said.with_context(|| format!("{name}: see {}", pc.log().display()))
        };
        step("try 60s")?;
        step("is_undone")?;
        step("try 1h")?;
        pc.cut_power()?;
        step("is_undone")?;
        step("keep")?;
        let address = pc.lease(2)?;
        ensure!(address.starts_with("192.168.3."), "a guest gets {address}");
        println!("openwrt: the timer and a power cut undo a trial, and the site works");
        Ok(())
    }

    fn examples(&self) -> Outcome {
        self.build_static(GUEST, PC)?;
        self.build_static(EARLY, PC)?;
        // All at once, since the finder would be compiled again after each build.
        let missing = OTHERS
            .into_iter()
            .filter(|it| !self.folder.join(it).exists());
        for (example, parts) in missing.map(|it| (it, parts_of(it))).collect::<Vec<_>>() {
            let mut cargo = shell::cargo();
            cargo.args(["build", "--quiet", "--profile", "tasks"]);
            parts?.select(cargo.args(["--package", "ccm", "--no-default-features"]));
            shell::run(&mut cargo)?;
            fs::copy(shell::target().join("tasks/ccm"), self.folder.join(example))?;
        }
        bench::site::repository(&self.whole, &self.folder)?;
        self.script("system/reduced/same-machine", &self.whole)?;
        // These cases also run the services.
        for example in ["nginx", "raspberry-pi", "release"] {
            self.script(
                &format!("cases/examples/{example}"),
                &self.folder.join(example),
            )?;
        }
        Ok(())
    }

    fn build_static(&self, example: &str, target: &str) -> Result<PathBuf> {
        let path = self.folder.join(match target {
            PC => example.to_owned(),
            _ => format!("{example}-{target}"),
        });
        if !path.exists() {
            fs::copy(parts_of(example)?.build(dist::target(target)?)?, &path)?;
        }
        Ok(path)
    }

    fn script(&self, name: &str, ccm: &Path) -> Outcome {
        cases::show(
            &shell::root().join(format!("tests/{name}.sh")),
            ccm,
            &self.folder,
        )
    }
}

fn parts_of(example: &str) -> Result<Parts> {
    println!("{example}:");
    Parts::of(&shell::root().join("examples").join(example), &[])
}
