//! The message of a panic: where it happened and how to report it.
//!
//! No input should lead to a panic, so each one is a fault of this program.

use std::io::Write;
use std::panic::{self, PanicHookInfo};

use crate::exit;

/// Makes a panic in any thread print its message and end the process.
pub(crate) fn explain_panics() {
    panic::set_hook(Box::new(|panic| {
        let _nowhere_to_report = std::io::stderr().write_all(message(panic).as_bytes());
        std::process::exit(exit::FAULT.into());
    }));
}

/// The text of a panic is shown if it is constant. A text that was formatted at run time may
/// contain a secret.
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
    format!(
        "\nccm has a fault at {place}{reason}\nThe run has ended here, and the next one continues its work. Please report \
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
        let name = "fault::tests::a_panic_says_where_it_happened_and_how_to_report_it";
        let mut child = Command::new(this);
        child.args(["--exact", name, "--nocapture"]).env(CHILD, "1");
        let output = child.output().unwrap();
        let text = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(exit::FAULT.into()), "{text}");
        assert!(
            text.contains("ccm has a fault at cli/src/fault.rs:"),
            "{text}"
        );
        assert!(text.contains("Please report this"), "{text}");
        assert!(!text.contains("hunter2"), "{text}");
    }
}
