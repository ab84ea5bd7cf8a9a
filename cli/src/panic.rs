//! The last message after a panic, or when memory runs out: what has happened, and what becomes of
//! the run.
//!
//! No input should cause a panic, so every panic is a bug in ccm. A panicking process cannot be
//! trusted to roll back its run. It just exits, and [`crate::run::undo`] handles the rollback in
//! another process.

use std::fmt;
use std::io::Write;
use std::panic::{self, PanicHookInfo};
use std::sync::Mutex;

use ccm_core::host::Files;
use ccm_platform::{Linux, lock};

use crate::exit;

/// What happens to the current run if this process exits now. The variants hold the run's number.
#[derive(Clone, Copy)]
pub(crate) enum Outlook {
    NoJournal,
    Stays(u64),
    /// The run's watcher undoes it.
    Watched(u64),
    /// The next command undoes the run.
    Unwatched(u64),
    /// The run is a trial that waits for its confirmation.
    Unconfirmed(u64),
    Undoing(u64),
}

static OUTLOOK: Mutex<Outlook> = Mutex::new(Outlook::NoJournal);

/// Sets what a panic says about the run.
pub(crate) fn set_outlook(outlook: Outlook) {
    if let Ok(mut current) = OUTLOOK.lock() {
        *current = outlook;
    }
}

fn outlook() -> Outlook {
    OUTLOOK
        .lock()
        .map_or(Outlook::NoJournal, |current| *current)
}

impl fmt::Display for Outlook {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoJournal => write!(
                f,
                "The run was aborted. The next run will continue its work."
            ),
            Self::Stays(run) => write!(
                f,
                "Run {run} was aborted. Its changes stay: `ccm undo` reverts them."
            ),
            Self::Watched(run) => write!(
                f,
                "Run {run} was aborted and is being undone: see `ccm history` for the result."
            ),
            Self::Unwatched(run) => write!(
                f,
                "Run {run} was aborted. `ccm undo` or the next run on that system will revert it."
            ),
            Self::Unconfirmed(run) => {
                write!(f, "Run {run} is undone unless `ccm confirm` keeps it.")
            }
            Self::Undoing(run) => write!(
                f,
                "The undo of run {run} was aborted. It will be retried, at the latest by the \
                 next run."
            ),
        }
    }
}

/// Panics if the run directory has the file `ccm-test-panic-POINT`. Only a build with debug
/// assertions does that.
pub(crate) fn panic_for_tests(point: &str) {
    let is_asked = || {
        let path = lock::run_directory().map(|it| format!("{it}/ccm-test-panic-{point}"));
        path.is_some_and(|path| matches!(Linux::new().stat(&path), Ok(Some(_))))
    };
    debug_assert!(!is_asked(), "a test has asked for this panic");
}

/// Makes a panic in any thread print its message and end the process.
pub(crate) fn explain_panics() {
    panic::set_hook(Box::new(|panic| {
        // There is nowhere to report a failure of this write.
        let _ = std::io::stderr().write_all(message(panic).as_bytes());
        std::process::exit(exit::FAULT.into());
    }));
}

/// Makes a failed allocation print its message and end the process. Stable Rust has no such hook,
/// so other builds abort with Rust's own message.
#[cfg(static_release)]
pub(crate) fn explain_lack_of_memory() {
    std::alloc::set_alloc_error_hook(|layout| {
        // Nothing here may allocate.
        let _ = writeln!(
            std::io::stderr(),
            "\nccm: error: out of memory: cannot allocate {} bytes\n{}",
            layout.size(),
            outlook()
        );
        std::process::exit(exit::FAULT.into());
    });
}

/// Builds the panic message. The payload is included only if it is a string literal, since
/// formatted text may contain a secret.
fn message(panic: &PanicHookInfo<'_>) -> String {
    let place = panic
        .location()
        .map_or_else(|| "an unknown place".to_owned(), ToString::to_string);
    let reason = panic.payload().downcast_ref::<&str>();
    let reason = reason.map_or_else(String::new, |reason| format!(": {reason}"));
    let version = env!("CARGO_PKG_VERSION");
    let address = match env!("CARGO_PKG_REPOSITORY") {
        "" => String::new(),
        repository => format!(" at {repository}"),
    };
    let outlook = outlook();
    format!(
        "\nccm has a fault at {place}{reason}\n{outlook} Please report \
         this{address}, with this text and the command that you ran (ccm {version}, {}).\n",
        std::env::consts::ARCH
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    /// Set in the process that panics.
    const CHILD: &str = "CCM_TEST_PANICS";

    #[test]
    fn a_panic_says_where_it_happened_and_how_to_report_it() {
        if std::env::var_os(CHILD).is_some() {
            explain_panics();
            let secret = "hunter2".to_owned();
            panic!("{secret}");
        }
        let this = std::env::current_exe().unwrap();
        let name = "panic::tests::a_panic_says_where_it_happened_and_how_to_report_it";
        let mut child = Command::new(this);
        child.args(["--exact", name, "--nocapture"]).env(CHILD, "1");
        let output = child.output().unwrap();
        let text = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(exit::FAULT.into()), "{text}");
        assert!(
            text.contains("ccm has a fault at cli/src/panic.rs:"),
            "{text}"
        );
        assert!(text.contains("Please report this"), "{text}");
        assert!(!text.contains("hunter2"), "{text}");
    }
}
