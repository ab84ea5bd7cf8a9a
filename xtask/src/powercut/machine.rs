//! A machine in miniature to run `ccm` on: its own root directory, mounts and host name, which end
//! with the thread that made them.
//!
//! Its disk is in memory: see [`Medium`]. Programs come from the bare system; `/run` and `/tmp` are
//! file systems of their own, which a power cut empties.

use std::cell::Cell;
use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use anyhow::{Context, Result, bail};
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, unshare};
use nix::unistd::{gethostname, sethostname};

use super::disk::{Disk, empty};
use super::survival::FileSystem;
use super::volume::{EXT4, Mounted};
use crate::Outcome;
use crate::support::isolation;

/// Directories with programs and what they need, as far as a system has them.
const PROGRAMS: &[&str] = &["bin", "lib", "lib32", "lib64", "libx32", "sbin", "usr"];
/// File systems that end with the power.
const VOLATILE: &[&str] = &["run", "tmp"];
/// Where stand-ins for the system's programs are put. `ccm` is in `/ccm`.
const PATH: &str = "/ccm:/opt/bin:/usr/sbin:/usr/bin:/sbin:/bin";

pub struct Machine {
    root: PathBuf,
    /// A file that is mounted over itself.
    mounted: Cell<Option<&'static str>>,
    medium: Medium,
    /// The mount of a real file system that the machine has made.
    volume: Option<Mounted>,
}

/// The file system of a machine's disk, which decides how ccm protects its changes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Medium {
    /// An overlay on tmpfs, where ccm flushes each change.
    Memory,
    /// ext4 with a journal, where ccm relies on the order of changes.
    Ext4,
}

impl Machine {
    /// Sets the machine up for the calling thread, below an empty directory. Only root may.
    pub fn new(root: PathBuf, ccm: &Path, medium: Medium) -> Result<Self> {
        unshare(CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWNET)
            .context("no mount namespace of its own")?;
        let mut machine = Self::at(root, medium);
        machine
            .mount_all(ccm)
            .with_context(|| format!("cannot set up {}", machine.root.display()))?;
        Ok(machine)
    }

    fn at(root: PathBuf, medium: Medium) -> Self {
        Self {
            root,
            mounted: Cell::new(None),
            medium,
            volume: None,
        }
    }

    /// The models of file systems on which a run of this machine must be safe.
    pub fn models(&self) -> &'static [FileSystem] {
        match self.medium {
            Medium::Memory => &[FileSystem::Journal, FileSystem::Unordered],
            Medium::Ext4 => &[FileSystem::Journal],
        }
    }

    /// Makes a second machine from the disk that is mounted at `root`, and all other file systems of
    /// this one.
    pub fn lend_to(&self, root: &Path) -> Result<Self> {
        let other = Self::at(root.to_owned(), self.medium);
        for name in self.mount_points()? {
            bind(&self.path(&name), &other.path(&name))?;
        }
        Ok(other)
    }

    /// Creates on another disk the mount points that [`Machine::lend_to`] needs.
    pub fn copy_mount_points(&self, root: &Path) -> Outcome {
        for name in self.mount_points()? {
            match self.path(&name).is_dir() {
                true => fs::create_dir(root.join(name))?,
                false => fs::write(root.join(name), "")?,
            }
        }
        Ok(())
    }

    /// The paths at which other file systems are mounted on the disk.
    pub fn mount_points(&self) -> Result<Vec<String>> {
        let device = fs::metadata(&self.root)?.dev();
        let mut paths = vec!["ccm/ccm".to_owned()];
        for entry in fs::read_dir(&self.root)? {
            let entry = entry?;
            if entry.file_type()?.is_dir() && entry.metadata()?.dev() != device {
                paths.push(entry.file_name().to_string_lossy().into_owned());
            }
        }
        Ok(paths)
    }

    fn mount_all(&mut self, ccm: &Path) -> Outcome {
        fs::create_dir_all(&self.root)?;
        let private = MsFlags::MS_REC | MsFlags::MS_PRIVATE;
        mount(None::<&str>, "/", None::<&str>, private, None::<&str>)?;
        memory(&self.root)?;
        match self.medium {
            Medium::Memory => self.hide_memory()?,
            Medium::Ext4 => self.mount_ext4()?,
        }
        for name in VOLATILE {
            fs::create_dir(self.path(name))?;
            memory(&self.path(name))?;
        }
        self.mount_system()?;
        fs::create_dir(self.path("ccm"))?;
        fs::write(self.path("ccm/ccm"), "")?;
        bind(ccm, &self.path("ccm/ccm"))?;
        for name in ["etc", "opt", "opt/bin", "srv", "var", "var/lib"] {
            fs::create_dir(self.path(name))?;
        }
        // Most machines have run ccm before.
        DirBuilder::new()
            .mode(0o700)
            .create(self.path("var/lib/ccm"))?;
        fs::write(
            self.path("etc/passwd"),
            "root:x:0:0::/:/bin/sh\ndaemon:x:1:1::/:/bin/sh\n",
        )?;
        self.write("etc/group", "root:x:0:\ndaemon:x:1:\n")
    }

    /// Adds the programs of the bare system, `/dev`, `/proc` and `/sys`.
    fn mount_system(&self) -> Outcome {
        let layer = isolation::bare_layer("powercut")?;
        for name in PROGRAMS.iter().chain(&["dev"]) {
            let (own, hiding) = (Path::new("/").join(name), layer.join(name));
            if let Ok(target) = fs::read_link(&own) {
                symlink(target, self.path(name))?;
            } else if hiding.is_dir() {
                fs::create_dir(self.path(name))?;
                let options = format!("lowerdir={}:{}", hiding.display(), own.display());
                overlay(&self.path(name), &options)?;
            } else if own.is_dir() {
                fs::create_dir(self.path(name))?;
                bind(&own, &self.path(name))?;
            }
        }
        // A run without CAP_SYS_PTRACE does not see the processes outside this machine.
        for (kind, name, flags, options) in [
            ("proc", "proc", MsFlags::empty(), Some("hidepid=ptraceable")),
            ("sysfs", "sys", MsFlags::MS_RDONLY, None),
        ] {
            fs::create_dir(self.path(name))?;
            mount(Some(kind), &self.path(name), Some(kind), flags, options)?;
        }
        Ok(())
    }

    /// Puts ext4 over the disk, which then holds only its image.
    fn mount_ext4(&mut self) -> Outcome {
        let image = self.path("image");
        EXT4.create(&image)?;
        self.volume = Some(EXT4.mount(&image, &self.root)?);
        Ok(fs::remove_dir(self.path("lost+found"))?)
    }

    /// Puts an overlay over the disk, since ccm refuses a trial whose journal would be in RAM.
    fn hide_memory(&self) -> io::Result<()> {
        // Without a number of inodes, ccm knows that the hidden layer is not ext4. It then makes no
        // second names, which a kill may leave. `powercut-blocks` tests those.
        let (none, unlimited) = (None::<&str>, Some("nr_inodes=0"));
        mount(none, &self.root, none, MsFlags::MS_REMOUNT, unlimited)?;
        let mut options = Vec::new();
        for layer in ["lowerdir", "upperdir", "workdir"] {
            DirBuilder::new().mode(0o755).create(self.path(layer))?;
            options.push(format!("{layer}={}", self.path(layer).display()));
        }
        overlay(&self.root, &options.join(","))
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.root.join(name.trim_start_matches('/'))
    }

    pub fn write(&self, name: &str, text: &str) -> Outcome {
        fs::write(self.path(name), text).with_context(|| name.to_string())
    }

    pub fn disk(&self) -> Result<Disk> {
        Disk::read(&self.root).context("cannot read the disk")
    }

    /// Starts the machine anew with this disk, and with a file mounted over itself.
    pub fn boot(&self, disk: &Disk, mount_point: Option<&'static str>) -> Outcome {
        self.try_boot(disk, mount_point)
            .context("cannot write the disk")
    }

    fn try_boot(&self, disk: &Disk, mount_point: Option<&'static str>) -> io::Result<()> {
        if let Some(path) = self.mounted.take() {
            // A process that another thread is starting can still have our descriptor of the file.
            umount2(&self.path(path), MntFlags::MNT_DETACH)?;
        }
        self.empty_memory()?;
        disk.write(&self.root)?;
        let name = fs::read_to_string(self.path("etc/hostname")).unwrap_or_default();
        sethostname(name.trim())?;
        if let Some(path) = mount_point {
            bind(&self.path(path), &self.path(path))?;
            self.mounted.set(mount_point);
        }
        Ok(())
    }

    /// Empties the file systems that end with the power.
    pub fn empty_memory(&self) -> io::Result<()> {
        for name in VOLATILE {
            let path = self.path(name);
            empty(&path, fs::metadata(&path)?.dev())?;
        }
        Ok(())
    }

    /// What a run can find that is not on the disk: the host name, and how much is in `/tmp`.
    pub fn volatile(&self) -> Result<String> {
        let name = gethostname()?;
        Ok(format!(
            "{} {}",
            name.to_string_lossy(),
            self.temporary().len()
        ))
    }

    /// The names in `/tmp`.
    pub fn temporary(&self) -> Vec<String> {
        let entries = fs::read_dir(self.path("tmp"))
            .into_iter()
            .flatten()
            .flatten();
        entries
            .map(|entry| entry.file_name().to_string_lossy().into_owned())
            .collect()
    }

    /// Runs a shell script, which must succeed.
    pub fn script(&self, script: &str) -> Outcome {
        let output = self.output(
            Command::new("chroot")
                .arg(&self.root)
                .args(["/bin/sh", "-ec", script]),
        )?;
        match output.status.success() {
            true => Ok(()),
            false => bail!("{script}: {}: {}", output.status, said(&output)),
        }
    }

    /// Runs a command line.
    pub fn run(&self, line: &str) -> Result<Output> {
        self.output(Command::new("chroot").arg(&self.root).args(line.split(' ')))
    }

    /// Runs a command line, and then ends every process that it has left, as a power cut does.
    pub fn run_alone(&self, line: &str) -> Result<Output> {
        let mut unshare = Command::new("unshare");
        unshare.args(["--pid", "--fork", "chroot"]).arg(&self.root);
        self.output(unshare.args(line.split(' ')))
    }

    /// Runs a command line under strace, and gives what strace wrote too.
    pub fn trace(&self, line: &str, flags: &[&str]) -> Result<(Output, String)> {
        let file = self.root.with_extension("trace");
        let mut strace = Command::new("strace");
        strace
            .args(flags)
            .arg("--quiet=all")
            .arg("--output")
            .arg(&file);
        let output = self.output(strace.arg("chroot").arg(&self.root).args(line.split(' ')))?;
        let trace = fs::read_to_string(&file).with_context(|| file.display().to_string())?;
        Ok((output, trace))
    }

    fn output(&self, command: &mut Command) -> Result<Output> {
        let name = command.get_program().to_string_lossy().into_owned();
        let command = command.env_clear().env("PATH", PATH).stdin(Stdio::null());
        command.output().with_context(|| name.to_string())
    }
}

/// What a command wrote.
pub fn said(output: &Output) -> String {
    let bytes = [&output.stdout[..], &output.stderr[..]].concat();
    String::from_utf8_lossy(&bytes).trim_end().to_owned()
}

/// Mounts an empty file system.
pub fn memory(path: &Path) -> io::Result<()> {
    mount(
        Some("none"),
        path,
        Some("tmpfs"),
        MsFlags::empty(),
        None::<&str>,
    )?;
    fs::set_permissions(path, Permissions::from_mode(0o755))
}

fn overlay(path: &Path, options: &str) -> io::Result<()> {
    let kind = Some("overlay");
    Ok(mount(kind, path, kind, MsFlags::empty(), Some(options))?)
}

pub fn bind(from: &Path, to: &Path) -> io::Result<()> {
    let flags = MsFlags::MS_BIND | MsFlags::MS_REC;
    Ok(mount(Some(from), to, None::<&str>, flags, None::<&str>)?)
}
