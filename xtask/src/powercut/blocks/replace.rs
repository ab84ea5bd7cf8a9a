//! Power cuts while a run replaces files and symlinks, on disks that have no journal.
//!
//! Such a disk keeps no order, so the only rule is that each path is old or new, and new once the
//! run has ended. The scripts are in `tests/system/replace`. FAT is written by a virtual machine and
//! read by mtools, since the kernel of this machine may lack it. To add a disk, add it to [`DISKS`].

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use super::Flags;
use super::device::Device;
use super::image::{Cut, Event, Image};
use super::replay::{PERCENTS, Tally};
use crate::Outcome;
use crate::dice::Dice;
use crate::powercut::disk::{Disk, Listing};
use crate::powercut::machine::Machine;
use crate::powercut::promise::shown;
use crate::powercut::volume::NO_JOURNAL;
use crate::support::shell;
use crate::system::flash;

/// A way to mount a disk.
pub struct Setup {
    pub name: &'static str,
    /// The mount option, if the disk is FAT.
    pub fat: Option<&'static str>,
}

#[rustfmt::skip]
pub const DISKS: &[Setup] = &[
    Setup { name: "ext4-no-journal", fat: None },
    Setup { name: "overlay", fat: None },
    Setup { name: "hidden-overlay", fat: None },
    Setup { name: "fat", fat: Some("rw") },
    Setup { name: "fat-flush", fat: Some("flush") },
];

pub struct Replay<'a> {
    pub setup: &'a Setup,
    pub machine: &'a Machine,
    /// A folder in memory.
    pub folder: &'a Path,
}

impl Replay<'_> {
    /// Records one run, and judges the cuts.
    pub fn play(&self, flags: &Flags) -> Result<Tally> {
        self.script("prepare.sh")?;
        let start = self.format()?;
        let log = self.record(&start, flags.seed)?;
        let (old, new) = (self.recover(&start)?, self.listing("tree/new")?);
        let flushes = (0..log.len()).filter(|at| log[*at].is_flush());
        let (ends, mut dice) = (Vec::from_iter(flushes.chain([log.len()])), Dice(flags.seed));
        let (at, percent) = (log.len(), 0);
        let mut cuts = vec![Cut { at, percent }];
        cuts.resize_with(flags.cuts, || Cut {
            at: dice.pick(&ends),
            percent: dice.pick(PERCENTS),
        });
        let (mut states, mut broken) = (Vec::new(), Vec::new());
        for cut in cuts {
            let found = self.recover(&start.after(&log, cut, &mut dice))?;
            let earlier = if cut.at == log.len() { &new } else { &old };
            broken.extend(problem(&found, earlier, &new));
            if !states.contains(&found) {
                states.push(found);
            }
        }
        Ok(Tally {
            cuts: flags.cuts,
            states: states.len(),
            broken,
            image: None,
        })
    }

    /// Makes a disk with the files of `tree`.
    fn format(&self) -> Result<Image> {
        let image = self.folder.join("image");
        if self.setup.fat.is_some() {
            self.shell("mkfs.vfat -S 4096 -s 1 -C image 32768; mcopy -s -i image tree/* ::")?;
        } else {
            NO_JOURNAL.create(&image)?;
            let mounted = NO_JOURNAL.mount(&image, &self.folder.join("root"))?;
            self.shell("cp -a tree/. root")?;
            mounted.unmount()?;
        }
        Ok(Image::load(&image)?)
    }

    fn record(&self, start: &Image, seed: u64) -> Result<Vec<Event>> {
        let device = Device::start(start.clone(), &self.folder.join("device"), Dice(seed))?;
        if let Some(option) = self.setup.fat {
            let drive = format!("file={},format=raw,if=none,id=fat", device.disk().display());
            let blocks = "virtio-blk,drive=fat,logical_block_size=4096,physical_block_size=4096";
            let options = ["-drive", &drive, "-device", blocks];
            let words = format!("{} SCRIPT=replace JOBS={option}", flash::SMALL_JFFS2);
            let console = flash::boot(&guest(), self.setup.name, &words, &options)?;
            ensure!(console.contains("== applied"), "the run fails: {console}");
            return Ok(device.take_log());
        }
        let _mounted = NO_JOURNAL.mount_direct(&device.disk(), &self.machine.path("srv"))?;
        fs::copy(script("ext4.sh"), self.machine.path("run/ext4.sh"))?;
        let line = format!("unshare -m sh -e /run/ext4.sh {}", self.setup.name);
        self.machine.script(&line)?;
        Ok(device.take_log())
    }

    /// The managed paths that a boot finds in an image, after `fsck`.
    fn recover(&self, image: &Image) -> Result<Listing> {
        let file = self.folder.join("image");
        // The loop device of the previous image may still have the old file.
        fs::remove_file(&file)?;
        image.save(&file)?;
        if self.setup.fat.is_some() {
            self.script("read-fat.sh")?;
            return self.listing("found");
        }
        let mounted = NO_JOURNAL.recover(&file, &self.folder.join("root"))?;
        let mut found = self.listing("root/lower")?;
        found.extend(self.listing("root/upper")?);
        mounted.unmount()?;
        Ok(found)
    }

    fn listing(&self, name: &str) -> Result<Listing> {
        let disk = Disk::read(&self.folder.join(name)).with_context(|| name.to_owned())?;
        let mut listing = disk.listing();
        listing.retain(|path, _| path.starts_with("/www/") && !path.contains(".ccm"));
        Ok(listing)
    }

    fn script(&self, name: &str) -> Outcome {
        let mut bash = flash::bash(self.folder)?;
        shell::output(bash.arg("-e").arg(script(name)).arg(self.setup.name)).map(drop)
    }

    fn shell(&self, text: &str) -> Outcome {
        shell::output(flash::bash(self.folder)?.args(["-ec", text])).map(drop)
    }
}

/// The folder with the kernel and the initramfs for FAT.
pub fn guest() -> PathBuf {
    shell::root().join("target/vm/powercut")
}

fn script(name: &str) -> PathBuf {
    shell::root().join("tests/system/replace").join(name)
}

/// The first path whose content is neither old nor new.
fn problem(found: &Listing, old: &Listing, new: &Listing) -> Option<String> {
    let is_broken = |path: &&String| {
        let [found, old, new] = [found, old, new].map(|paths| Some(&paths.get(*path)?.content));
        found != old && found != new
    };
    let path = new.keys().find(is_broken)?;
    Some(format!("{path} is {}", shown(found.get(path))))
}
