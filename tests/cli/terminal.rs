//! Calls the binary on a pseudo-terminal.

use std::fs::File;
use std::io::Read;
use std::process::{Child, Command, Stdio};

use nix::pty::{Winsize, openpty};

/// Starts a call whose three streams are a terminal, and returns the other end of it.
pub(crate) fn on_terminal(command: &mut Command) -> (Child, File) {
    with_columns(command.env("TERM", "xterm"), 0)
}

/// Runs a call on a terminal of this width, and returns its exit code and all that it wrote.
pub(crate) fn screen(command: &mut Command, columns: u16) -> (i32, String) {
    let (mut run, mut terminal) = with_columns(command, columns);
    let shown = without_status(&read_until(&mut terminal, "\0")).replace("\r\n", "\n");
    (run.wait().unwrap().code().unwrap(), shown)
}

/// Removes the status lines that a step shows if it takes a second. Later output overwrites them.
pub(crate) fn without_status(text: &str) -> String {
    const CLEAR: &str = "\r\x1b[K";
    const NO_WRAP: &str = "\x1b[?7l";
    let parts = text.split(CLEAR);
    parts.filter(|part| !part.starts_with(NO_WRAP)).collect()
}

#[test]
fn only_status_lines_are_removed() {
    let status = "\r\x1b[K\x1b[?7lexec#a: 1s\x1b[?7h";
    let shown = format!("one\r\n{status}{status}\r\x1b[Ktwo\r\n");
    assert_eq!(without_status(&shown), "one\r\ntwo\r\n");
}

fn with_columns(command: &mut Command, columns: u16) -> (Child, File) {
    let size = Winsize {
        ws_row: 24,
        ws_col: columns,
        ws_xpixel: 0,
        ws_ypixel: 0,
    };
    let terminal = openpty(&size, None).unwrap();
    let stream = || Stdio::from(terminal.slave.try_clone().unwrap());
    let run = command
        .stdin(stream())
        .stdout(stream())
        .stderr(stream())
        .spawn()
        .unwrap();
    // The command keeps its streams, and the terminal would never end.
    command
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    (run, File::from(terminal.master))
}

/// Reads until a text appears, or to the end.
pub(crate) fn read_until(terminal: &mut File, text: &str) -> String {
    let mut seen = Vec::new();
    let mut buffer = [0; 1024];
    while !String::from_utf8_lossy(&seen).contains(text) {
        // After the last writer has gone, reading from a terminal fails.
        match terminal.read(&mut buffer) {
            Ok(count) if count > 0 => seen.extend_from_slice(&buffer[..count]),
            _ => break,
        }
    }
    String::from_utf8_lossy(&seen).into_owned()
}
