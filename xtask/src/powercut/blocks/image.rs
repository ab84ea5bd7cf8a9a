//! The blocks of a disk in memory, and what a power cut leaves of recorded writes.
//!
//! A cut keeps every write that had completed before the last flush. Of the later ones, each block
//! survives or not by itself, so writes are reordered and torn.
//!
//! A loop device has no forced unit access (FUA): the kernel sends such a write, and then a flush.
//! A cut before that flush may lose the write, as on a real disk. But the flush also saves the
//! other completed writes, which a disk with FUA need not do.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use crate::dice::Dice;

/// The content of a disk.
#[derive(Clone, Default)]
pub struct Image {
    pub size: u64,
    /// The blocks that are not zero, by their offset.
    blocks: BTreeMap<u64, Block>,
}

pub type Block = Arc<[u8]>;

/// An entry of the log of a device.
pub enum Event {
    /// The write of a block at an offset has completed.
    Write(u64, Block),
    Flush,
    /// A program has written this text to the console.
    Console(String),
}

/// A power cut.
#[derive(Clone, Copy)]
pub struct Cut {
    /// How many events of the log have happened.
    pub at: usize,
    /// The chance that a block survives without a flush.
    pub percent: usize,
}

impl Image {
    pub fn load(path: &Path) -> io::Result<Self> {
        let mut file = io::BufReader::with_capacity(1 << 20, File::open(path)?);
        let size = file.get_ref().metadata()?.len();
        let (blocks, mut block) = (BTreeMap::new(), ZEROS);
        let mut image = Self { size, blocks };
        for offset in (0..size).step_by(BLOCK) {
            file.read_exact(&mut block)?;
            if block != ZEROS {
                image.blocks.insert(offset, block.into());
            }
        }
        Ok(image)
    }

    /// Writes a sparse file.
    pub fn save(&self, path: &Path) -> io::Result<()> {
        let file = File::create(path)?;
        file.set_len(self.size)?;
        let mut blocks = self.blocks.iter();
        blocks.try_for_each(|(offset, block)| file.write_all_at(block, *offset))
    }

    pub fn block(&self, offset: u64) -> &[u8] {
        self.blocks.get(&offset).map_or(&ZEROS, |block| block)
    }

    pub fn write(&mut self, offset: u64, block: &Block) {
        match **block == ZEROS {
            true => self.blocks.remove(&offset),
            false => self.blocks.insert(offset, block.clone()),
        };
    }

    /// The disk that a cut leaves, if the log began with this image.
    pub fn after(&self, log: &[Event], cut: Cut, dice: &mut Dice) -> Self {
        let log = &log[..cut.at];
        let flushed = log.iter().rposition(Event::is_flush).unwrap_or(0);
        let mut image = self.clone();
        for (at, event) in log.iter().enumerate() {
            if let Event::Write(offset, block) = event
                && (at < flushed || dice.roll(100) < cut.percent)
            {
                image.write(*offset, block);
            }
        }
        image
    }
}

impl Event {
    pub fn is_flush(&self) -> bool {
        matches!(self, Self::Flush)
    }
}

/// The unit that a disk writes whole or not at all.
pub const BLOCK: usize = 4096;
const ZEROS: [u8; BLOCK] = [0; BLOCK];

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// The first bytes of two blocks, after each of many cuts at one place.
    fn outcomes(log: &[Event], at: usize) -> BTreeSet<[u8; 2]> {
        let (cut, mut dice) = (Cut { at, percent: 50 }, Dice(1));
        let images = (0..100).map(|_| Image::default().after(log, cut, &mut dice));
        let first_bytes = |image: Image| [0, 4096].map(|offset| image.block(offset)[0]);
        images.map(first_bytes).collect()
    }

    fn write(offset: u64, byte: u8) -> Event {
        Event::Write(offset, [byte; BLOCK].into())
    }

    #[test]
    fn only_a_flush_orders_two_writes() {
        let unordered = [write(0, 1), write(4096, 2)];
        let all = [[0, 0], [0, 2], [1, 0], [1, 2]];
        assert_eq!(outcomes(&unordered, 2), all.into());
        let ordered = [write(0, 1), Event::Flush, write(4096, 2)];
        assert_eq!(outcomes(&ordered, 3), [[1, 0], [1, 2]].into());
    }

    #[test]
    fn a_block_may_have_any_version_since_the_flush_and_none_after_the_cut() {
        let log = [
            write(0, 1),
            Event::Flush,
            write(0, 2),
            write(0, 3),
            write(0, 4),
        ];
        assert_eq!(outcomes(&log, 4), [[1, 0], [2, 0], [3, 0]].into());
    }
}
