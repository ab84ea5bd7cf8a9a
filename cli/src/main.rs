//! The `ccm` command: reads argv, calls core with the Linux host, shows the outcome.
//!
//! [`args`] parses the command line into a struct from [`command`], whose `run` method executes it
//! and returns an exit code. [`syntax`] describes all commands, and [`help`] generates usage text,
//! manual pages and completions from it. [`run`] loads and applies a manifest, for commands and the
//! [`agent`]. [`remote`] runs a command on other machines. [`console`] writes the output, and
//! [`mod@panic`] reports panics. All decisions about what to change on a machine are made in
//! `ccm_core`.
//!
//! The static binaries allocate with `dlmalloc`. It has one lock, so nothing may allocate between
//! `fork` and `exec`. It copies large buffers when they grow, so manifests and data are read into a
//! buffer of their final size. It maps multiples of 64 KiB, which suits pages of 4, 16 and 64 KiB.
//! The C library still uses its own allocator, for example to resolve names.
#![cfg_attr(static_release, feature(alloc_error_hook))]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::expect_used, clippy::panic))]

mod agent;
mod args;
mod command;
mod console;
mod exit;
mod flag;
mod help;
mod panic;
mod remote;
mod run;
mod syntax;

use std::ffi::OsString;
use std::process::ExitCode;

use ccm_core::parts::IS_REDUCED;
use ccm_platform::remote::received;

use crate::args::Request;
use crate::console::logger::{Console, Verbosity};
use crate::console::problem;

/// The allocator for static binaries. Without it they would use the toolchain's allocator, and
/// zig's rounds sizes up to powers of two.
#[cfg(target_env = "musl")]
#[global_allocator]
static ALLOCATOR: dlmalloc::GlobalDlmalloc = dlmalloc::GlobalDlmalloc;

/// Opens any missing standard streams before the standard library is initialized.
#[ctor::ctor]
fn open_streams() {
    ccm_platform::stream::open_missing();
}

fn main() -> ExitCode {
    panic::explain_panics();
    #[cfg(static_release)]
    panic::explain_lack_of_memory();
    // Run as a helper process if ccm was started as one. A reduced build omits the `--host` server:
    // its `--remote-version` differs, so no sender would start it.
    if ccm_platform::root::serve_as_first_process()
        || run::boot::serve()
        || (!IS_REDUCED && ccm_platform::remote::serve())
    {
        return ExitCode::SUCCESS;
    }
    if !IS_REDUCED {
        received::read();
    }
    let mut console = Console::new(Verbosity::default());
    let code = run_command_line(&mut console);
    run::remount::end(&console);
    ExitCode::from(if console.finish() {
        code
    } else {
        code.max(exit::FAILURE)
    })
}

/// Parses and runs the command line, and returns the exit code.
fn run_command_line(console: &mut Console) -> u8 {
    if let Some(old) = received::request().and_then(|request| request.old_boot.as_ref()) {
        return run::reboot::answer(old);
    }
    let words: Vec<OsString> = match received::request() {
        Some(request) => match request.question {
            Some(question) => {
                return command::confirm::answer(question, request.id, console)
                    .unwrap_or_else(|error| problem::show(console, &error));
            }
            None => request.words.iter().map(Into::into).collect(),
        },
        None => std::env::args_os().skip(1).collect(),
    };
    match args::parse(words.into_iter()) {
        Request::Send(call) => call
            .run(console)
            .unwrap_or_else(|error| problem::show(console, &error)),
        Request::Run(ccm) => {
            console.verbosity = ccm.verbosity();
            ccm.run(console).unwrap_or_else(|error| {
                let code = problem::show(console, &error);
                problem::suggest_sudo(console, &[error.to_string()]);
                code
            })
        }
        Request::Show(text) => {
            console.out.text(&text);
            exit::SUCCESS
        }
        Request::Usage(text) => {
            console.out.error(&text);
            exit::SUCCESS
        }
        Request::Wrong(text) => {
            console.out.message(&format!("ccm: error: {text}\n"));
            exit::FAILURE
        }
    }
}
