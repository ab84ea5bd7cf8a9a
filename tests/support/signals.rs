//! The usual actions of signals.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use signal_hook::consts::{SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM};
use signal_hook::flag::register_conditional_default;

/// Restores the usual actions of signals. `nohup`, a shell without job control and some build
/// services ignore signals. Programs inherit that, so tests that end a program by a signal would
/// wait for ever.
pub fn heed() {
    for signal in [SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM] {
        let act_as_usual = Arc::new(AtomicBool::new(true));
        register_conditional_default(signal, act_as_usual).expect("signals can be handled");
    }
}
