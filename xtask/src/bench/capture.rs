//! `cargo xtask bench --capture`: the logins, memory and instructions of `ccm capture`.
//! `tests/bench/capture.sh` measures, in a throw-away copy of this machine.

use std::fs;
use std::path::Path;

use crate::support::shell;
use crate::{Outcome, cases};

pub fn run(ccm: &Path) -> Outcome {
    let files = shell::target().join("bench/capture");
    fs::create_dir_all(&files)?;
    cases::show(&shell::root().join("tests/bench/capture.sh"), ccm, &files)
}
