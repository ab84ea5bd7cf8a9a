//! Measures the work of an attack in instructions, which do not depend on the machine's speed.
//!
//! callgrind counts them in a second process. That is slow, so the processor time of an attack
//! chooses whether to count, but it never fails a test. The unit of work is a fixed expression, so
//! the same limits suit every processor and level of optimisation.

use std::io::{Read, Write};
use std::process::{Command, Stdio};
use std::sync::LazyLock;
use std::time::Duration;

use ccm_core::Result;
use ccm_core::span::Source;
use nix::time::{ClockId, clock_gettime};

use crate::attack::{self, Language};

/// The flag with which this program calls [`serve`] instead of running the attacks.
pub const COUNTED: &str = "--counted";

/// The unit of work: an expression of many simple steps, about 200 million instructions.
const UNIT: &str = "sum(map(1..200, sum(map(1..1000, # + 1))))";

/// The processor time of a unit of work on this machine.
pub static UNIT_TIME: LazyLock<Duration> = LazyLock::new(|| {
    let once = |_| {
        let began = spent();
        (expressions().run)(&Source::new("unit", UNIT)).expect("the unit of work");
        spent() - began
    };
    (0..3).map(once).min().expect("a run")
});

/// The units of work that a text takes. `None` if valgrind cannot run this program.
pub fn units(language: &Language, text: &str) -> Option<f64> {
    static OF_UNIT: LazyLock<Option<f64>> = LazyLock::new(|| instructions(expressions(), UNIT));
    let unit = (*OF_UNIT)?;
    Some(instructions(language, text).expect("a count from callgrind") / unit)
}

/// The processor time of this thread. It does not include the time of other programs.
pub fn spent() -> Duration {
    clock_gettime(ClockId::CLOCK_THREAD_CPUTIME_ID)
        .expect("the clock of this thread")
        .into()
}

/// Runs the text of standard input, in the process that callgrind watches.
pub fn serve(language: &Language) {
    let mut text = String::new();
    std::io::stdin().read_to_string(&mut text).unwrap();
    attack::data();
    // The first process has judged the result.
    let _ = counted(language, &Source::new("attack", text));
}

/// callgrind only counts while this function runs.
#[inline(never)]
fn counted(language: &Language, source: &Source) -> Result<()> {
    std::hint::black_box((language.run)(source))
}

fn instructions(language: &Language, text: &str) -> Option<f64> {
    let mut valgrind = Command::new("valgrind");
    valgrind.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]);
    valgrind.arg("--toggle-collect=bounds::work::counted");
    valgrind.arg(std::env::current_exe().unwrap());
    valgrind.args([COUNTED, language.name]);
    let started = valgrind
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn();
    let mut process = started.ok()?;
    let sent = process.stdin.take()?.write_all(text.as_bytes());
    let ended = process.wait_with_output().ok()?;
    sent.ok().filter(|()| ended.status.success())?;
    let log = String::from_utf8_lossy(&ended.stderr);
    let (_, rest) = log.split_once("Collected : ")?;
    let count: f64 = rest.lines().next()?.parse().ok()?;
    assert!(count > 0.0, "callgrind has not found the counted function");
    Some(count)
}

fn expressions() -> &'static Language {
    &crate::expressions::LANGUAGES[0]
}
