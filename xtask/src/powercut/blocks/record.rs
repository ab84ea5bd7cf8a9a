//! Runs a story on a real file system, and records what its disk receives.
//!
//! Meanwhile a neighbour flushes its own files, which commits the file system's journal at moments
//! that ccm has not chosen.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::Duration;

use anyhow::{Result, anyhow, ensure};

use super::Row;
use super::device::Device;
use super::fault::{Fault, SLOW_MOTION};
use super::image::{Event, Image};
use crate::Outcome;
use crate::dice::Dice;
use crate::powercut::disk::{Disk, Edit, TOP};
use crate::powercut::machine::{Machine, bind, said};
use crate::powercut::volume::Format;

/// A real disk for a machine.
pub struct Recorder<'a> {
    machine: &'a Machine,
    format: &'a Format,
    /// A folder in memory, for images and mount points.
    folder: PathBuf,
    /// The disk before each recording.
    pub start: Image,
}

/// The speeds of ccm and its neighbour in one recording.
#[derive(Clone, Copy)]
pub struct Pace {
    /// The longest pause between the neighbour's flushes. Without one, the neighbour does nothing.
    pause: Option<Duration>,
    /// Whether ccm waits after each change, so that a commit can come between any two.
    is_slowed: bool,
}

impl<'a> Recorder<'a> {
    /// Makes a file system with the files of a disk.
    pub fn new(
        machine: &'a Machine,
        format: &'a Format,
        folder: &Path,
        disk: &Disk,
    ) -> Result<Self> {
        let (image, root) = (folder.join("image"), folder.join("root"));
        format.create(&image)?;
        let mounted = format.mount(&image, &root)?;
        disk.write(&root)?;
        fs::create_dir(root.join(NEIGHBOUR))?;
        machine.copy_mount_points(&root)?;
        mounted.unmount()?;
        Ok(Self {
            machine,
            format,
            folder: folder.to_owned(),
            start: Image::load(&image)?,
        })
    }

    /// Records the story of a row.
    pub fn record(&self, row: &Row, pace: Pace, seed: u64) -> Result<Vec<Event>> {
        let device = Device::start(self.start.clone(), &self.folder.join("device"), Dice(seed))?;
        let root = self.folder.join("root");
        let _mounted = self.format.mount_direct(&device.disk(), &root)?;
        self.machine.empty_memory()?;
        let machine = self.machine.lend_to(&root)?;
        machine.write("run/story", &row.story.script(row.fault.apply))?;
        machine.write(CONSOLE, "")?;
        bind(&device.console(), &machine.path(CONSOLE))?;
        // Without a journal there is nothing to commit, and the neighbour's new file can take the
        // place of any file that a program is removing.
        let pause = pace.pause.filter(|_| !self.format.needs_repair);
        let (folder, has_ended) = (root.join(NEIGHBOUR), AtomicBool::new(false));
        thread::scope(|scope| {
            let neighbour = scope.spawn(|| match pause {
                Some(pause) => force_commits(&folder, pause, Dice(seed), &has_ended),
                None => Ok(()),
            });
            let outcome = run_story(&machine, row.fault, pace);
            has_ended.store(true, Relaxed);
            let flushed = neighbour.join();
            flushed.map_err(|_| anyhow!("the neighbour has panicked"))??;
            outcome
        })?;
        let log = device.take_log();
        for result in row.story.results() {
            let has_result =
                |event: &Event| matches!(event, Event::Console(text) if text.contains(result));
            ensure!(log.iter().any(has_result), "ccm has not printed {result:?}");
        }
        Ok(log)
    }

    /// The files that a boot finds in an image.
    pub fn recover(&self, image: &Image) -> Result<Disk> {
        let (file, root) = (self.folder.join("image"), self.folder.join("root"));
        // The loop device of the previous image may still have the old file.
        fs::remove_file(&file)?;
        image.save(&file)?;
        let mounted = self.format.recover(&file, &root)?;
        let disk = Disk::read(&root);
        mounted.unmount()?;
        let mut disk = disk?;
        let mut foreign = Vec::from([NEIGHBOUR, "lost+found"].map(String::from));
        if self.format.needs_repair {
            // The second name of a replaced file stays until the next write in its folder.
            foreign.extend(
                disk.listing()
                    .into_keys()
                    .filter(|path| path.ends_with(".ccm")),
            );
        }
        for path in self.machine.mount_points()?.into_iter().chain(foreign) {
            let found = disk.walk(Some(TOP), &path, false);
            if let Some(directory) = found.directory {
                disk.edit(&Edit::Name(directory, found.name, None));
            }
        }
        Ok(disk)
    }
}

fn run_story(machine: &Machine, fault: &Fault, pace: Pace) -> Outcome {
    let line = "sh -e /run/story";
    let injection = fault.injection.or(pace.is_slowed.then_some(SLOW_MOTION));
    let (output, is_reached) = match injection {
        Some(injection) => {
            let flags = injection.flags(machine);
            let (output, trace) =
                machine.trace(line, &Vec::from_iter(flags.iter().map(String::as_str)))?;
            (output, !trace.is_empty())
        }
        None => (machine.run_alone(line)?, true),
    };
    ensure!(
        output.status.success(),
        "the story fails: {}",
        said(&output)
    );
    ensure!(is_reached, "ccm has not made the system call of this fault");
    Ok(())
}

/// Flushes a new file or its folder again and again. Only the flush of a folder makes ext4 with
/// `fast_commit` commit in full.
fn force_commits(
    folder: &Path,
    pause: Duration,
    mut dice: Dice,
    has_ended: &AtomicBool,
) -> io::Result<()> {
    let path = folder.join("file");
    while !has_ended.load(Relaxed) {
        let mut file = File::create_new(&path)?;
        file.write_all(b"text")?;
        match dice.roll(2) {
            0 => file.sync_all()?,
            _ => File::open(folder)?.sync_all()?,
        }
        thread::sleep(pause * dice.roll(100) as u32 / 100);
        fs::remove_file(&path)?;
    }
    Ok(())
}

/// A busy neighbour shows a wrong order. A missing flush shows only without one, and a missing wait
/// only at full speed.
#[rustfmt::skip]
pub const PACES: &[Pace] = &[
    Pace { pause: Some(Duration::from_millis(1)), is_slowed: true },
    Pace { pause: None, is_slowed: false },
    Pace { pause: Some(Duration::from_millis(1)), is_slowed: false },
    Pace { pause: Some(Duration::from_millis(10)), is_slowed: true },
];

/// The neighbour's folder.
const NEIGHBOUR: &str = "neighbour";
pub const CONSOLE: &str = "/run/console";
