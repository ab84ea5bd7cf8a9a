//! Applies a site to throw-away overlays of the bare system, and lists what has changed.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::ffi::OsStringExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, unshare};

use super::edits::Slip;
use super::paths_below;
use crate::Outcome;
use crate::support::{isolation, shell};

/// A machine with the site's files, after its script `prepare`.
pub struct Prepared {
    overlay: Overlay,
    /// The layers of the bare system, as overlayfs takes them.
    system: String,
    arguments: String,
}

/// The result of `ccm check` and `ccm apply`.
pub struct Run {
    pub check_code: Option<i32>,
    pub code: Option<i32>,
    pub output: String,
    /// The new state of each path that has changed; `None` if it was removed.
    pub changes: BTreeMap<String, Option<State>>,
}

/// The mode, owner and group of a path, and its content or target.
type State = ([u32; 3], Vec<u8>);

impl Prepared {
    /// Prepares the machine. The calling thread gets mounts and a network of its own.
    pub fn new(ccm: &Path, site: &Path, is_strict: bool) -> Result<Self> {
        unshare(CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWNET)?;
        mount_new(
            "",
            Path::new("/"),
            MsFlags::MS_REC | MsFlags::MS_PRIVATE,
            "",
        )?;
        let folder = tempfile::TempDir::with_prefix("ccm-slips-")?.keep();
        let system = format!("{}:/", isolation::bare_layer("slips")?.display());
        let overlay = Overlay::new(folder, &system)?;
        let copy =
            |from: &Path, to: &Path| shell::output(Command::new("cp").arg("-aT").args([from, to]));
        for (from, to) in [
            (ccm, "ccm"),
            (site, "slips"),
            (&shell::root().join("tests/support/own-files"), "own-files"),
            (Path::new("/dev/null"), "dev/null"),
            (Path::new("/dev/urandom"), "dev/urandom"),
        ] {
            let to = overlay.root.join(to);
            // The root file system may have an ordinary file in the place of a device.
            fs::remove_file(&to).ok();
            copy(&from.canonicalize()?, &to)?;
        }
        let arguments = fs::read_to_string(site.join("arguments"))?;
        if is_strict {
            let manifest = top_manifest(&overlay.root.join("slips/repo"), &arguments);
            ensure!(
                add_setting(&manifest, "strict: true")?,
                "the manifest has no line `ccm:`"
            );
        }
        let (code, output) = overlay.run(PREPARE)?;
        ensure!(code == Some(0), "prepare has failed:\n{output}");
        copy(
            &overlay.folder.join("upper"),
            &overlay.folder.join("prepared"),
        )?;
        Ok(Self {
            overlay,
            system,
            arguments,
        })
    }

    /// The site as it was prepared, without a slip.
    pub fn site(&self) -> PathBuf {
        self.overlay.root.join("slips")
    }

    /// Runs the site with a slip. Runs at the same time need different numbers.
    pub fn run(&self, number: usize, slip: Option<&Slip>) -> Result<Run> {
        let lower = format!("{}/prepared:{}", self.overlay.folder.display(), self.system);
        let overlay = Overlay::new(self.overlay.folder.join(number.to_string()), &lower)?;
        if let Some(slip) = slip {
            plant(slip, &overlay.place(&slip.path))?;
        }
        let ccm = |words: &str| overlay.run(&format!("cd /site; /ccm {words} {}", self.arguments));
        let (check_code, _) = ccm("check --facts /facts.json")?;
        let (code, output) = ccm("apply --format report")?;
        let mut changes = BTreeMap::new();
        for path in paths_below(&overlay.folder.join("upper"))? {
            let is_backup = path.starts_with("etc/") && path.ends_with('-');
            if is_backup
                || NOT_COMPARED
                    .iter()
                    .any(|top| Path::new(&path).starts_with(top))
            {
                continue;
            }
            let new = state(&overlay.root.join(&path))?;
            if new != state(&self.overlay.root.join(&path))? {
                changes.insert(path, new);
            }
        }
        Ok(Run {
            check_code,
            code,
            output,
            changes,
        })
    }
}

/// A copy of a machine, whose changes go to `upper` in a folder in memory.
struct Overlay {
    folder: PathBuf,
    root: PathBuf,
}

impl Overlay {
    fn new(folder: PathBuf, lower: &str) -> Result<Self> {
        fs::create_dir_all(&folder)?;
        let overlay = Self {
            root: folder.join("root"),
            folder,
        };
        mount_new("tmpfs", &overlay.folder, MsFlags::empty(), "")?;
        for name in ["upper", "work", "root"] {
            fs::create_dir(overlay.folder.join(name))?;
        }
        let options = format!(
            "lowerdir={lower},upperdir={0}/upper,workdir={0}/work,index=off",
            overlay.folder.display()
        );
        mount_new("overlay", &overlay.root, MsFlags::empty(), &options)?;
        mount_new("proc", &overlay.root.join("proc"), MsFlags::MS_RDONLY, "")?;
        Ok(overlay)
    }

    /// The place of a path of the site.
    fn place(&self, path: &str) -> PathBuf {
        match path.strip_prefix("repo/") {
            Some(rest) => self.root.join("site").join(rest),
            None => self.root.join(path.replacen("config", "etc/choria/ccm", 1)),
        }
    }

    /// Runs a script inside, with its own processes and host name. Returns its exit code and output.
    fn run(&self, script: &str) -> Result<(Option<i32>, String)> {
        let done = Command::new("timeout")
            .args("-s KILL 600 unshare --uts --pid --kill-child --root".split(' '))
            .arg(&self.root)
            .args(["sh", "-ec", &format!("umask 022; {script}")])
            .env_clear()
            .envs([("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"), ("HOME", "/root")])
            .output()?;
        let output = [done.stdout, done.stderr].concat();
        Ok((
            done.status.code(),
            String::from_utf8_lossy(&output).into_owned(),
        ))
    }
}

impl Drop for Overlay {
    fn drop(&mut self) {
        umount2(&self.folder, MntFlags::MNT_DETACH).ok();
        fs::remove_dir(&self.folder).ok();
    }
}

fn mount_new(kind: &str, at: &Path, flags: MsFlags, options: &str) -> Outcome {
    mount(Some("none"), at, Some(kind), flags, Some(options))
        .with_context(|| format!("mounting {kind} at {}", at.display()))
}

fn top_manifest(repository: &Path, arguments: &str) -> PathBuf {
    let mut manifest = repository.join(arguments.split_whitespace().last().unwrap_or(""));
    if manifest.is_dir() {
        manifest.push("manifest.yaml");
    }
    manifest
}

/// Adds a line to the section `ccm`. Returns whether the manifest has that section.
fn add_setting(manifest: &Path, line: &str) -> Result<bool> {
    let text = format!("\n{}", fs::read_to_string(manifest)?);
    let Some((before, section)) = text.split_once("\nccm:\n") else {
        return Ok(false);
    };
    // A slip may have indented the first key further.
    let width = (section.len() - section.trim_start_matches(' ').len()).max(2);
    let changed = format!("{before}\nccm:\n{:width$}{line}\n{section}", "");
    fs::write(manifest, &changed[1..])?;
    Ok(true)
}

fn plant(slip: &Slip, path: &Path) -> std::io::Result<()> {
    match (&slip.text, path.is_dir()) {
        (Some(text), false) => fs::write(path, text),
        (None, false) => fs::remove_file(path),
        (Some(_), true) => fs::remove_dir_all(path).and_then(|()| fs::create_dir(path)),
        (None, true) => fs::remove_dir_all(path),
    }
}

fn state(path: &Path) -> Result<Option<State>> {
    let Ok(found) = path.symlink_metadata() else {
        return Ok(None);
    };
    let content = if found.is_file() {
        fs::read(path)?
    } else {
        fs::read_link(path)
            .unwrap_or_default()
            .into_os_string()
            .into_vec()
    };
    Ok(Some(([found.mode(), found.uid(), found.gid()], content)))
}

const PREPARE: &str = "/own-files --remove
    chown -R 0:0 /slips; chmod -R u=rwX,go=rX /slips
    mkdir /etc/choria; cp -aT /slips/config /etc/choria/ccm; cp -aT /slips/repo /site
    cd /site; sh -e /slips/prepare; /ccm facts >/facts.json";

const NOT_COMPARED: [&str; 6] = [
    "site",
    "run",
    "tmp",
    "etc/choria",
    "var/lib/ccm",
    "etc/.pwd.lock",
];
