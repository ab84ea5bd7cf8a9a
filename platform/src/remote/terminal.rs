//! The terminal of the sender, on which ssh and sudo ask for passwords.

use std::fs::{File, OpenOptions};
use std::io::{Read, Write};
use std::os::fd::AsFd;

use nix::poll::{PollFd, PollFlags, poll};
use nix::sys::termios::{LocalFlags, SetArg, Termios, tcgetattr, tcsetattr};
use nix::unistd::{getpgrp, tcgetpgrp};

/// The terminal of this process. Dropping it turns the echo on again, if an ssh was ended at its
/// prompt.
pub struct Terminal {
    file: File,
    settings: Termios,
}

impl Terminal {
    /// `None` if the process has no terminal.
    #[must_use]
    pub fn open() -> Option<Self> {
        let file = OpenOptions::new().read(true).write(true).open("/dev/tty");
        let file = file.ok()?;
        let settings = tcgetattr(&file).ok()?;
        Some(Self { file, settings })
    }

    /// Asks for a line without showing it. `None` if the input ends, or as soon as `is_stopped`.
    pub fn ask_secret(&self, prompt: &str, is_stopped: &dyn Fn() -> bool) -> Option<Vec<u8>> {
        let mut hidden = self.settings.clone();
        hidden.local_flags.remove(LocalFlags::ECHO);
        tcsetattr(&self.file, SetArg::TCSANOW, &hidden).ok()?;
        let line = self.ask(prompt, is_stopped);
        let _is_only_a_line_end = (&self.file).write_all(b"\n");
        tcsetattr(&self.file, SetArg::TCSANOW, &self.settings).ok()?;
        line
    }

    fn ask(&self, prompt: &str, is_stopped: &dyn Fn() -> bool) -> Option<Vec<u8>> {
        (&self.file).write_all(prompt.as_bytes()).ok()?;
        let mut line = Vec::new();
        while !is_stopped() {
            let mut watched = [PollFd::new(self.file.as_fd(), PollFlags::POLLIN)];
            if poll(&mut watched, 100_u16) != Ok(1) {
                continue;
            }
            let mut byte = [0];
            (&self.file).read_exact(&mut byte).ok()?;
            if byte == *b"\n" {
                return Some(line);
            }
            line.extend(byte);
        }
        None
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let mut hidden = self.settings.local_flags;
        hidden.remove(LocalFlags::ECHO | LocalFlags::ECHONL);
        // A pager changes more than the echo, and a job in the background must change nothing.
        let is_hidden = tcgetattr(&self.file).is_ok_and(|now| now.local_flags == hidden);
        if is_hidden && tcgetpgrp(&self.file) == Ok(getpgrp()) {
            let _may_be_gone = tcsetattr(&self.file, SetArg::TCSANOW, &self.settings);
        }
    }
}
