//! `cargo xtask ssh`: `ccm apply --host` to other processors, and to the real OpenWrt and Alpine.
//!
//! The cases for other processors are in `tests/system/ssh`. The real systems boot as a [`Tree`]
//! without ccm, and get the manifests of `tests/system/inits/trees`. `router` is OpenWrt on a small
//! flash.

mod router;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use super::lan::Process;
use super::packages;
use super::tree::{self, Pc, Tree};
use crate::support::flags::choose;
use crate::support::machine::wait_until;
use crate::support::{left_out, shell};
use crate::{Outcome, cases, dist};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    binaries: Option<PathBuf>,
    #[argh(option)]
    openwrt: Option<PathBuf>,
    #[argh(option)]
    alpine: Option<PathBuf>,
    #[argh(option, default = "20")]
    cuts: u64,
    #[argh(option, default = "1")]
    from: u64,
}

pub fn run(flags: Flags) -> Outcome {
    let parts = choose(
        &["processors", "openwrt", "router", "alpine"],
        |it| it,
        &flags.only,
    )?;
    let ccm = flags.ccm.map_or_else(packages::build, Ok)?.canonicalize()?;
    let folder = shell::target().join("ssh");
    for &part in parts {
        let (system, tarball, lockout) = match part {
            "openwrt" | "router" => ("openwrt", &flags.openwrt, "firewall"),
            "alpine" => (part, &flags.alpine, "port"),
            _ => {
                processors(&ccm, flags.binaries.as_deref(), &folder.join(part))?;
                continue;
            }
        };
        let Some(tarball) = tarball else {
            ensure!(flags.only.is_empty(), "{part} needs --{system} TAR");
            println!("{part}: left out, needs --{system} TAR");
            continue;
        };
        if left_out::can_run(part, &[tree::NEEDS, &["age"]].concat()) {
            let tree = Tree::unpack(part, tarball, &ccm, &folder)?;
            let laptop = Laptop::boot(system, tree, &ccm, &folder)?;
            let outcome = match part {
                "router" => laptop.test_router(flags.from..flags.from + flags.cuts),
                _ => laptop.test(lockout),
            };
            outcome.with_context(|| format!("see {}", laptop.pc.log().display()))?;
        }
    }
    Ok(())
}

/// Packs the binaries as `dist` does, and runs the cases with these packages.
fn processors(ccm: &Path, binaries: Option<&Path>, folder: &Path) -> Outcome {
    // The directory may not exist.
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder)?;
    let release = dist::release(ccm)?;
    if binaries.is_none() {
        for target in dist::targets(&PROCESSORS.map(String::from))? {
            let name = release.file_name(&dist::MINI, target);
            fs::copy(dist::build(target, &dist::MINI)?, folder.join(name))?;
        }
    }
    dist::binaries::pack(&release, binaries.unwrap_or(folder), folder)?;
    cases::run_with_files(&shell::root().join("tests/system/ssh"), ccm, folder)
}

/// A ccm on the LAN of a machine that has none.
struct Laptop<'a> {
    system: &'a str,
    pc: Pc,
    ccm: &'a Path,
    folder: &'a Path,
}

impl<'a> Laptop<'a> {
    fn boot(system: &'a str, tree: Tree, ccm: &'a Path, folder: &'a Path) -> Result<Self> {
        tree.remove("usr/bin/ccm")?;
        if system == "openwrt" {
            let radio = shell::root().join("tests/system/inits/trees/openwrt/etc/config/wireless");
            tree.add(&radio, "etc/config/wireless")?;
        }
        let pc = tree.boot()?;
        fs::write(folder.join("ssh_config"), pc.login.ssh_config())?;
        let has_login = wait_until(MARGIN, || pc.can_log_in());
        ensure!(has_login, "no login after the first boot");
        Ok(Self {
            system,
            pc,
            ccm,
            folder,
        })
    }

    /// The manifest `lockout` prevents every login.
    fn test(&self, lockout: &str) -> Outcome {
        let steps: [(&str, &dyn Fn() -> Outcome); 5] = [
            ("a run without a trial", &|| self.leaves_only_state()),
            ("a trial that is kept", &|| self.is_kept()),
            ("a trial that locks out", &|| self.comes_back(lockout)),
            ("a power cut in a trial", &|| self.loses_power(lockout)),
            ("a trial that moves the address", &|| self.moves()),
        ];
        let example: (&str, &dyn Fn() -> Outcome) =
            ("examples/repository", &|| self.applies_example());
        let example = (self.system == "openwrt").then_some(example);
        let mut failed = 0;
        for (name, step) in example.into_iter().chain(steps) {
            let began = Instant::now();
            let verdict = match step().and_then(|()| self.has_no_copy()) {
                Ok(()) => "passed".to_owned(),
                Err(reason) => {
                    failed += 1;
                    format!("FAILED: {reason:#}")
                }
            };
            let seconds = began.elapsed().as_secs();
            println!("{}, {seconds} s: {name}: {verdict}", self.system);
        }
        ensure!(failed == 0, "{failed} steps failed");
        Ok(())
    }

    fn leaves_only_state(&self) -> Outcome {
        let list = || self.pc.run("find / -xdev ! -type d ! -path '/tmp/*'");
        let before = list()?;
        let file = ["ensure", "file", "/etc/sent", "--content", "by ssh"];
        self.ends(&mut self.ccm(&file)?, 0, "/etc/sent")?;
        self.pc.run("grep 'by ssh' /etc/sent")?;
        self.ends(&mut self.apply("harmless", &["--undoable"])?, 0, "changed")?;
        self.ends(&mut self.ccm(&["undo"])?, 0, "undone")?;
        let after = list()?;
        let is_new = |path: &&str| !before.lines().any(|old| old == *path);
        let is_state = |path: &str| STATE.iter().any(|folder| path.starts_with(folder));
        let new = after.lines().filter(is_new);
        let others: Vec<_> = new.filter(|path| !is_state(path)).collect();
        ensure!(others == ["/etc/sent"], "new on the disk: {others:?}");
        Ok(())
    }

    /// The router of `examples/repository` gets its Wi-Fi key. The only other copy is in the
    /// trial's private journal, so that an undo can hide the key in its output.
    fn applies_example(&self) -> Outcome {
        const KEY: &str = "key-of-the-example";
        let prepare = format!(
            "rm -rf repository identity; cp -r \"$0\" .; age-keygen -o identity
            echo 'data: {{wifi_key: {KEY}}}' | age -e -i identity >repository/secrets/common.age"
        );
        let mut shell = Command::new("sh");
        shell.args(["-ec", &prepare]).current_dir(self.folder);
        shell::output(shell.arg(shell::root().join("examples/repository")))?;
        self.pc.run("touch /tmp/began; sleep 1")?;
        for (flag, text) in [
            ("--confirm-within=2m", "is kept"),
            ("--detailed-exitcodes", "stable"),
        ] {
            let mut ccm = self.ccm(&["apply", "--diff", flag, "repository/gate.yaml"])?;
            self.ends(ccm.env("CCM_IDENTITY", "identity"), 0, text)?;
            ensure!(!self.said().contains(KEY), "the key is shown");
        }
        let find = format!(
            "find / /tmp -xdev -type f -newer /tmp/began ! \\( -path '/etc/ccm-state/journal/*' \
             -perm 600 \\) | xargs grep -slF {KEY}; true"
        );
        let found = self.pc.run(&find)?;
        ensure!(
            found.trim() == "/etc/config/wireless",
            "the key is in: {found}"
        );
        Ok(())
    }

    fn is_kept(&self) -> Outcome {
        let mut trial = self.apply("harmless", &["--confirm-within", "2m"])?;
        self.ends(&mut trial, 0, "is kept")?;
        self.is_converged("harmless")
    }

    fn comes_back(&self, lockout: &str) -> Outcome {
        let mut trial = self.apply(lockout, &["--confirm-within", "60s"])?;
        self.ends(
            &mut trial,
            4,
            "was undone: it was not confirmed within 1m0s",
        )?;
        ensure!(self.pc.can_log_in(), "still locked out");
        Ok(())
    }

    fn loses_power(&self, lockout: &str) -> Outcome {
        // After two dropped logins, the sender waits for the end of the trial.
        let mut trial = self.apply(lockout, &["--confirm-within", "3m"])?;
        let sender = Process::start(&mut trial)?;
        let has_run = wait_until(MARGIN, || self.said().contains("Changed Resources"));
        ensure!(has_run, "the run does not end:\n{}", self.said());
        let is_cut_off = wait_until(MARGIN, || !self.pc.can_log_in());
        ensure!(is_cut_off, "the login still works");
        self.pc.cut_power()?;
        self.judge(
            sender,
            4,
            "was undone: it was not confirmed before a reboot",
        )?;
        ensure!(self.pc.can_log_in(), "still locked out");
        Ok(())
    }

    fn moves(&self) -> Outcome {
        self.pc.lan.run("ip address add 192.168.9.2/24 dev tap0")?;
        let flags = ["--confirm-within", "2m", "--confirm-at", "192.168.9.1"];
        self.ends(&mut self.apply("address", &flags)?, 0, "is kept")?;
        ensure!(!self.pc.can_log_in(), "the old address still answers");
        self.pc.run("ip address | grep 192.168.9.1/").map(drop)
    }

    fn is_converged(&self, manifest: &str) -> Outcome {
        let mut again = self.apply(manifest, &["--detailed-exitcodes"])?;
        self.ends(&mut again, 0, "stable")
    }

    /// No copy of ccm and no boot hook stays on the disk.
    fn has_no_copy(&self) -> Outcome {
        let find =
            "find / -xdev -path '*ccm*' ! -path '/tmp/*' \\( -size +500k -o -name '*ccm-undo*' \\)";
        let is_clean = wait_until(MARGIN, || self.pc.run(find).is_ok_and(|it| it.is_empty()));
        ensure!(is_clean, "the disk has {}", self.pc.run(find)?);
        Ok(())
    }

    fn apply(&self, manifest: &str, flags: &[&str]) -> Result<Command> {
        let path = format!(
            "tests/system/inits/trees/{}/root/{manifest}.yaml",
            self.system
        );
        let mut ccm = self.ccm(&["apply"])?;
        ccm.args(flags).arg(shell::root().join(path));
        Ok(ccm)
    }

    /// A command of ccm for the machine. [`Self::said`] has its output.
    fn ccm(&self, words: &[&str]) -> Result<Command> {
        let said = fs::File::create(self.folder.join("said"))?;
        let mut ccm = self.pc.lan.enter(self.ccm);
        ccm.args(words).args(["--host", &self.pc.login.address]);
        ccm.env("CCM_SSH", "ssh -F ssh_config");
        ccm.current_dir(self.folder);
        ccm.stdout(said.try_clone()?).stderr(said);
        Ok(ccm)
    }

    fn said(&self) -> String {
        fs::read_to_string(self.folder.join("said")).unwrap_or_default()
    }

    /// The command must end with this code, and say this text.
    fn ends(&self, ccm: &mut Command, code: i32, text: &str) -> Outcome {
        self.judge(Process::start(ccm)?, code, text)
    }

    fn judge(&self, mut sender: Process, code: i32, text: &str) -> Outcome {
        wait_until(MARGIN * 2, || sender.code().is_some());
        let (got, said) = (sender.code(), self.said());
        let is_right = got == Some(code) && said.contains(text);
        ensure!(is_right, "not {code} and {text:?}, but {got:?}:\n{said}");
        Ok(())
    }
}

const PROCESSORS: [&str; 3] = [
    "armv7-unknown-linux-musleabihf",
    "mips-unknown-linux-musl",
    "mipsel-unknown-linux-musl",
];
/// The state of OpenWrt, the file that has a sysupgrade keep it, and the state of Alpine.
const STATE: [&str; 3] = [
    "/etc/ccm-state/",
    "/lib/upgrade/keep.d/ccm-state",
    "/var/lib/ccm/",
];
/// How long an emulated processor may take for a run, or for the start of a daemon.
const MARGIN: Duration = Duration::from_secs(120);
