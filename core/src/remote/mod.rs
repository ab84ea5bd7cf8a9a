//! The protocol of `--host`, without I/O.
//!
//! The sender starts [`COMMAND`] with ssh, and writes a script of one line to it. The script
//! answers in lines, which a [`Greeting`] reads, and starts ccm on the target. From then on both
//! sides send [`Message`]s. A [`Request`] tells the target's ccm what to do.
//!
//! The sender does not trust the target. Everything here that reads its bytes has a limit, and
//! [`Lines`], [`printable`] and [`with_host`] prepare its output for a terminal or a program.

mod greeting;
mod message;
mod output;
mod processor;
mod request;

pub use greeting::{COMMAND, Greeting, Prompt, script, sudo_script};
pub use message::{Input, Message, PIECE};
pub use output::{Lines, printable, with_host};
pub use processor::{is_static, target_of};
pub use request::{Given, Origin, Question, Request, Terminal};

/// The protocol version. Any change to the messages must increase it. The scripts need no version,
/// since the sender supplies them.
pub const VERSION: u64 = 7;

/// The exit code of a target whose dry run has found only uncertain changes. The sender shows that
/// on its terminal, and then treats the code as 2.
pub const MAY_CHANGE: u8 = 10;

/// The text that `ccm --remote-version` prints. It must be identical on the sender and the target.
#[must_use]
pub fn version() -> alloc::string::String {
    alloc::format!("{} messages {VERSION}", env!("CARGO_PKG_VERSION"))
}

#[cfg(test)]
mod tests;
