//! `cargo xtask bench --ssh`: `ccm apply --host` beside plain logins. `tests/bench/ssh.sh` measures,
//! in a throw-away copy of this machine.

use std::fs;
use std::path::Path;

use anyhow::Result;

use super::fleet::far;
use crate::support::shell;
use crate::{Outcome, cases};

/// The task with which the script calls [`delay`].
pub const DELAY: &str = "delay";

pub fn run(ccm: &Path) -> Outcome {
    let files = shell::target().join("bench/ssh");
    fs::create_dir_all(&files)?;
    fs::copy(std::env::current_exe()?, files.join("xtask"))?;
    cases::show(&shell::root().join("tests/bench/ssh.sh"), ccm, &files)
}

/// For each port of the loopback address, prints one that leads to it with a round trip of 80 ms.
/// It serves them until it is killed.
pub fn delay(ports: &[&str]) -> Outcome {
    let distant = ports.iter().map(|port| far::distant(port.parse()?));
    for address in distant.collect::<Result<Vec<_>>>()? {
        println!("{}", address.port());
    }
    loop {
        std::thread::park();
    }
}
