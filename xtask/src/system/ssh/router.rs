//! Trials on OpenWrt with the overlay of an 8 MB router, which has no room for ccm.

use std::fs;
use std::ops::Range;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use super::{Laptop, MARGIN};
use crate::Outcome;
use crate::dice::Dice;
use crate::support::machine::wait_until;
use crate::system::lan::Process;

impl Laptop<'_> {
    /// Each seed gives one power cut.
    pub(super) fn test_router(&self, seeds: Range<u64>) -> Outcome {
        let mount = "grep ' /overlay jffs2 rw' /proc/mounts && df /overlay";
        print!("{}", self.pc.run(mount)?);
        let before = self.pc.run(VIEW)?;
        let bytes = self.written(&|| self.comes_back("port"))?;
        println!("router: a lock-out ends by its timer, and writes {bytes} bytes");
        ensure!(bytes <= MOST_BYTES, "the trial writes too much");
        self.is_as(&before)?;
        let bytes = self.written(&|| self.is_kept())?;
        println!("router: a trial that is kept writes {bytes} bytes");
        ensure!(bytes <= MOST_BYTES, "the trial writes too much");
        // JFFS2 may still be collecting the garbage of the trials.
        let pause = || self.pc.run("sleep 3").map(drop);
        let is_idle = wait_until(MARGIN, || matches!(self.written(&pause), Ok(0)));
        ensure!(is_idle, "the idle router writes");
        let bytes = self.written(&|| {
            self.is_converged("harmless")?;
            let mut trial = self.apply("harmless", &["--confirm-within", "2m"])?;
            self.ends(&mut trial, 0, "stable")
        })?;
        println!("router: a converged run and trial write {bytes} bytes");
        ensure!(bytes == 0, "a converged run writes");

        let before = self.pc.run(VIEW)?;
        let times = self.loses_power_when_full(&before)?;
        println!("router: a power cut with a full flash: passed");
        for seed in seeds {
            let found = self.loses_power_at_random(seed, times, &before)?;
            println!("router: power cut {seed}, {found}: passed");
        }
        self.is_converged("harmless")
    }

    /// Returns how long a run and the boot hook take.
    fn loses_power_when_full(&self, before: &str) -> Result<[Duration; 2]> {
        let (sender, began) = (self.begin_lockout()?, Instant::now());
        let has_run = wait_until(MARGIN, || self.said().contains("Changed Resources"));
        ensure!(has_run, "the run does not end:\n{}", self.said());
        let run = began.elapsed();
        let is_cut_off = wait_until(MARGIN, || !self.pc.can_log_in());
        ensure!(is_cut_off, "the login still works");
        self.pc
            .run("mkdir /fill; cat /dev/urandom >/fill/0; while mktemp -p /fill; do :; done")?;
        drop(sender);
        self.pc.cut_power_until(BEFORE_HOOK)?;
        let began = Instant::now();
        self.pc.wait_for(AFTER_HOOK)?;
        let hook = began.elapsed();
        self.pc.wait_for("== booted")?;
        self.is_as(before)?;
        self.pc.run("rm -r /fill")?;
        self.closes_journal(before).map(|()| [run, hook])
    }

    /// Cuts the power in a trial, and for every third seed again in the boot hook.
    fn loses_power_at_random(
        &self,
        seed: u64,
        times: [Duration; 2],
        before: &str,
    ) -> Result<String> {
        let mut dice = Dice(seed);
        let [run, hook] = times.map(|time| time * dice.roll(120) as u32 / 100);
        // Prefer early moments: the run writes at first, and then waits for the service.
        let run = run * dice.roll(100) as u32 / 150;
        let sender = self.begin_lockout()?;
        sleep(run);
        let mut moments = format!("{run:.1?} into the run");
        if seed.is_multiple_of(3) {
            self.pc.cut_power_until(BEFORE_HOOK)?;
            sleep(hook);
            moments += &format!(" and {hook:.1?} into the hook");
        }
        self.pc.cut_power_until(BEFORE_HOOK)?;
        drop(sender);
        self.pc.wait_for("== booted")?;
        self.is_as(before)?;
        let open = "cd /etc/ccm-state/journal; for it in *.running *.trial; do \
                    [ ! -e $it ] || echo $it with $(grep -o '\"path\"' $it | wc -l) paths; done";
        let journal = self.pc.run(open)?;
        self.closes_journal(before)?;
        Ok(format!("{moments} [{}]", journal.trim()))
    }

    /// Starts a trial that locks out, and waits until it has begun its journal.
    fn begin_lockout(&self) -> Result<Process> {
        let sender = Process::start(&mut self.apply("port", &["--confirm-within", "10m"])?)?;
        self.pc
            .run("until ls /etc/ccm-state/journal | grep -e running -e trial; do :; done")?;
        Ok(sender)
    }

    fn is_as(&self, before: &str) -> Outcome {
        let now = self.pc.run(VIEW)?;
        ensure!(now == before, "the files were\n{before}and are\n{now}");
        let has_login = wait_until(MARGIN, || self.pc.can_log_in());
        ensure!(has_login, "still locked out");
        Ok(())
    }

    fn closes_journal(&self, before: &str) -> Outcome {
        self.ends(&mut self.ccm(&["history"])?, 0, "undone")?;
        ensure!(!self.said().contains("in part"), "{}", self.said());
        let left = "cd /etc; ls ccm-state ccm-state/journal init.d rc.d |
            grep -E 'ccm-undo|for-boot|displaced|running|trial|undoing'";
        let now = self.pc.run(&format!("{left}; {VIEW}"))?;
        ensure!(now == before, "the files were\n{before}and are\n{now}");
        Ok(())
    }

    /// The bytes that are programmed during `work`. The flash is sampled, since a block may be erased
    /// again.
    fn written(&self, work: &dyn Fn() -> Outcome) -> Result<usize> {
        let (path, (stop, stopped)) = (self.pc.flash(), std::sync::mpsc::channel());
        let mut old = fs::read(&path)?;
        let counter = std::thread::spawn(move || -> Result<usize> {
            let mut bytes = 0;
            loop {
                let is_last = stopped.recv_timeout(Duration::from_millis(200)).is_ok();
                let new = fs::read(&path)?;
                if new != old {
                    let words = old.chunks(4).zip(new.chunks(4));
                    bytes += 4 * words
                        .filter(|(old, new)| old != new && **new != [0xff; 4])
                        .count();
                }
                if is_last {
                    return Ok(bytes);
                }
                old = new;
            }
        });
        let outcome = work().and_then(|()| self.pc.run("sync; sleep 2"));
        stop.send(())?;
        outcome.and(
            counter
                .join()
                .map_err(|_| anyhow::anyhow!("the counter panicked"))?,
        )
    }
}

/// Shows the files that the trials change.
const VIEW: &str = "cd /etc; set -- banner hosts config/dropbear config/firewall; md5sum $@
    ls -ln $@ | awk '{print $1, $3, $4}'; ls -A . config | grep -e site -e '[.]ccm$'; true";
const MOST_BYTES: usize = 256 << 10;
const BEFORE_HOOK: &str = "== S08before";
const AFTER_HOOK: &str = "== S09later";
