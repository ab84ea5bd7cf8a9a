//! Calls the binary in a clean environment.

use std::ffi::OsString;
use std::fs::File;
use std::io::Write;
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::sync::{LazyLock, Once};

use super::support::{Folder, signals};

/// The result of a call.
#[derive(Default)]
pub(crate) struct Ended {
    pub(crate) code: i32,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// A call that runs in a folder, which is also its temporary and run directory. It has no HOME, and
/// so no configuration of a user. `tests/support/isolate` hides the directories of the machine.
pub(crate) fn command(folder: &Folder, arguments: &[&str]) -> Command {
    static ONCE: Once = Once::new();
    ONCE.call_once(signals::heed);
    let mut command = Command::new(program());
    command
        .args(arguments)
        .current_dir(folder.path(""))
        .env_clear();
    command
        .env("PATH", "/usr/bin:/bin")
        .env("TMPDIR", folder.path(""))
        .env("XDG_RUNTIME_DIR", folder.path(""))
        // A slow machine must not add lines to the output.
        .env("CCM_NOTICE_AFTER", "1h")
        // Without it, NATS contexts are searched in the home of the account.
        .env("XDG_CONFIG_HOME", folder.path("config"));
    command
}

/// The binary under test. `cargo xtask emulate` names that of another processor.
fn program() -> OsString {
    const BUILT: &str = env!("CARGO_BIN_EXE_ccm");
    static OPEN: LazyLock<File> = LazyLock::new(|| File::open(BUILT).unwrap());
    let is_private = |path: &Path| path.metadata().unwrap().mode() & 1 == 0;
    match std::env::var_os("CCM_BINARY") {
        Some(named) => named,
        // The calls of `user` cannot reach a checkout below /root by its path.
        None if is_root() && Path::new(BUILT).ancestors().any(is_private) => {
            format!("/proc/self/fd/{}", OPEN.as_raw_fd()).into()
        }
        None => BUILT.into(),
    }
}

/// A call by a user whose configuration and state are in the folder. The tests of one run share
/// those of root.
pub(crate) fn user(folder: &Folder, arguments: &[&str]) -> Command {
    let mut command = command(folder, arguments);
    command
        .env("XDG_STATE_HOME", folder.path("state"))
        .stdin(Stdio::null());
    if is_root() {
        command.uid(USER).gid(USER);
    }
    command
}

/// Who makes the calls of [`user`] if root runs the tests.
const USER: u32 = 65534;

/// A folder in which [`user`] can write.
pub(crate) fn user_folder() -> Folder {
    let folder = Folder::new();
    if is_root() {
        std::os::unix::fs::chown(folder.path(""), Some(USER), Some(USER)).unwrap();
    }
    folder
}

pub(crate) fn is_root() -> bool {
    let folder = Folder::new();
    std::fs::metadata(folder.path("")).unwrap().uid() == 0
}

/// Runs a call.
pub(crate) fn ccm(folder: &Folder, arguments: &[&str]) -> Ended {
    ended(
        command(folder, arguments)
            .stdin(Stdio::null())
            .output()
            .unwrap(),
    )
}

/// Runs a call with this standard input.
pub(crate) fn ccm_fed(folder: &Folder, arguments: &[&str], input: &[u8]) -> Ended {
    let mut command = command(folder, arguments);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(input).unwrap();
    ended(child.wait_with_output().unwrap())
}

pub(crate) fn ended(output: Output) -> Ended {
    Ended {
        code: output.status.code().unwrap_or(-1),
        stdout: String::from_utf8(output.stdout).unwrap(),
        stderr: String::from_utf8(output.stderr).unwrap(),
    }
}

impl Ended {
    /// Standard output with `TIME` in place of times, which differ from call to call.
    pub(crate) fn timeless(&self) -> String {
        let mut text = String::new();
        for line in self.stdout.lines() {
            match (line.split_once("runtime="), line.split_once("Run Time: ")) {
                (Some((before, after)), _) => {
                    text += &format!(
                        "{before}runtime=TIME{}",
                        &after[after.find(' ').unwrap_or(after.len())..]
                    );
                }
                (None, Some((before, _))) => text += &format!("{before}Run Time: TIME"),
                (None, None) => text += line,
            }
            text.push('\n');
        }
        text
    }
}

/// The properties `owner` and `group` of a manifest for the user that runs the tests.
pub(crate) fn owner() -> String {
    use std::os::unix::fs::MetadataExt;
    let folder = Folder::new();
    let stat = std::fs::metadata(Path::new(&folder.file("probe", ""))).unwrap();
    format!("owner: \"{}\", group: \"{}\"", stat.uid(), stat.gid())
}

#[test]
fn the_tests_are_isolated_from_the_ccm_of_this_machine() {
    assert!(
        std::env::var_os("CCM_TEST_ISOLATED").is_some(),
        "run the tests with cargo, or through tests/support/isolate"
    );
    assert!(!Path::new("/etc/choria/ccm").exists());
}

/// `tests/cases/isolation` shows what the bare system hides.
#[test]
#[ignore = "needs mounts"]
fn the_tests_run_on_the_bare_system() {
    let accounts = std::fs::read_to_string("/etc/passwd").unwrap();
    assert_eq!(accounts, include_str!("../support/bare/etc/passwd"));
    assert!(!Path::new("/usr/bin/su").exists());
}
