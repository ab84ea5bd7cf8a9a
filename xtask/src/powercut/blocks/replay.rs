//! One row of the table: its story is recorded several times, and each recording is cut.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::Result;

use super::Row;
use super::image::{Cut, Event, Image};
use super::judge::Judge;
use super::record::{PACES, Recorder};
use super::story::Demand;
use crate::dice::Dice;
use crate::powercut::disk::Inode;
use crate::powercut::machine::Machine;
use crate::powercut::play::without_random_names;
use crate::support::shell;

/// The result of a row.
#[derive(Default)]
pub struct Tally {
    pub cuts: usize,
    /// How many different disks the cuts have left.
    pub states: usize,
    /// The first problem of each cut that has left a broken disk.
    pub broken: Vec<String>,
    /// The image of the first such cut, if it is unexpected.
    pub image: Option<PathBuf>,
}

pub struct Replay<'a> {
    row: &'a Row,
    judge: &'a Judge<'a>,
    recorder: Recorder<'a>,
    /// The problems of each disk that has been judged.
    verdicts: BTreeMap<(Demand, Files), Vec<String>>,
}

type Files = Vec<(String, Inode)>;

impl<'a> Replay<'a> {
    /// `folder` must be in memory.
    pub fn new(
        row: &'a Row,
        machine: &'a Machine,
        judge: &'a Judge<'a>,
        folder: &Path,
    ) -> Result<Self> {
        let start = judge.start(row.story)?;
        Ok(Self {
            row,
            judge,
            recorder: Recorder::new(machine, row.format, folder, &start)?,
            verdicts: BTreeMap::new(),
        })
    }

    /// Makes this number of cuts, and judges each.
    pub fn play(mut self, cuts: usize, seed: u64) -> Result<Tally> {
        let (mut tally, mut dice) = (Tally::default(), Dice(seed));
        let share = cuts.div_ceil(PACES.len()).min(CUTS_OF_A_RECORDING);
        for pace in PACES.iter().cycle() {
            let count = share.min(cuts - tally.cuts);
            if count == 0 {
                break;
            }
            let seed = dice.roll(usize::MAX) as u64;
            let log = self.recorder.record(self.row, *pace, seed)?;
            for cut in self.choose(&log, count, &mut dice) {
                let image = self.recorder.start.after(&log, cut, &mut dice);
                let problems = self.problems(&image, self.demand(&log[..cut.at]))?;
                tally.cuts += 1;
                tally.broken.extend(problems.into_iter().next());
                if !tally.broken.is_empty() && tally.image.is_none() && self.row.must_hold() {
                    tally.image = Some(self.keep(&image)?);
                }
            }
        }
        let mut disks = Vec::from_iter(self.verdicts.keys().map(|(_, files)| files));
        disks.sort();
        disks.dedup();
        tally.states = disks.len();
        Ok(tally)
    }

    fn demand(&self, log: &[Event]) -> Demand {
        self.row.story.demand(log, self.judge.site.steps())
    }

    /// Chooses cuts. Up to a third come when a text of the console demands more, from the last one
    /// backwards, and keep only what is flushed. The others come just before a flush, since such a
    /// cut can leave every disk that an earlier one since the previous flush can.
    fn choose(&self, log: &[Event], count: usize, dice: &mut Dice) -> Vec<Cut> {
        let is_text = |at: &usize| matches!(log[*at], Event::Console(_));
        let texts = Vec::from_iter((0..log.len()).filter(is_text));
        let demands_more = |at: &&usize| self.demand(&log[..**at]) != self.demand(&log[..=**at]);
        let reports = texts.iter().rev().filter(demands_more).take(count / 3);
        let mut cuts = Vec::from_iter(reports.map(|at| Cut {
            at: at + 1,
            percent: 0,
        }));
        let ends =
            (texts.first().copied().unwrap_or(0)..log.len()).filter(|at| log[*at].is_flush());
        let ends = Vec::from_iter(ends.chain([log.len()]));
        cuts.resize_with(count, || Cut {
            at: dice.pick(&ends),
            percent: dice.pick(PERCENTS),
        });
        cuts
    }

    fn problems(&mut self, image: &Image, demand: Demand) -> Result<Vec<String>> {
        let disk = match self.recorder.recover(image) {
            Ok(disk) => disk,
            Err(reason) => return Ok(vec![format!("the disk cannot be read: {reason:#}")]),
        };
        let key = (demand, without_random_names(disk.listing()));
        if let Some(problems) = self.verdicts.get(&key) {
            return Ok(problems.clone());
        }
        let problems = self.judge.broken(self.row.story, disk, demand)?;
        self.verdicts.insert(key, problems.clone());
        Ok(problems)
    }

    /// Saves an image, since a seed cannot repeat the timing of a recording.
    fn keep(&self, image: &Image) -> Result<PathBuf> {
        let Row { format, story, .. } = self.row;
        let name = format!("powercut/{}-{}.img", format.name, story.name());
        let path = shell::target().join(name);
        image.save(&path)?;
        Ok(path)
    }
}

const CUTS_OF_A_RECORDING: usize = 50;
/// The chances that a block survives without a flush.
pub const PERCENTS: &[usize] = &[10, 50, 50, 90, 100];
