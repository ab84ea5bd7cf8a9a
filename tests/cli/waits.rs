//! Every wait ends at its timeout or at a signal: for commands, readers and file systems.

use std::io::Read;
use std::process::{Command, Stdio};
use std::time::Duration;

use super::call::{ccm, command, ended};
use super::support::Folder;
use super::support::processes::{falls_asleep, finish, has_ended, signal};
use super::waiting::{PATIENCE, wait_for, wait_until, with_growing_limit};

/// A manifest of these resources, in the folder.
fn manifest(folder: &Folder, resources: &[&str]) {
    let resources = resources.join(", ").replace('@', &folder.path(""));
    folder.file("m.yaml", format!("ccm: {{resources: [{resources}]}}"));
}

fn shell(name: &str, line: &str) -> String {
    limited(name, line, PATIENCE)
}

fn limited(name: &str, line: &str, limit: Duration) -> String {
    format!("exec: {{name: {name}, provider: shell, timeout: {limit:?}, command: \"{line}\"}}")
}

#[test]
fn a_service_that_a_command_left_running_survives_the_timeout_of_a_later_one() {
    with_growing_limit(Duration::from_millis(500), |limit| {
        let folder = Folder::new();
        let endless = folder.endless();
        let daemon =
            |name| format!("(setsid sh -c 'echo $$ >@{name}; {endless}' &) >/dev/null 2>&1");
        let service = format!("{}; {}", daemon("service"), folder.until("service"));
        let slow = format!("{}; {endless}", daemon("other"));
        manifest(
            &folder,
            &[&shell("service", &service), &limited("slow", &slow, limit)],
        );
        let mut run = command(&folder, &["apply", "m.yaml"]);
        let run = ended(finish(run.stdout(Stdio::piped()).spawn().unwrap()));
        for line in ["exec#service changed", "exec#slow failed"] {
            assert!(run.stdout.contains(line), "{}", run.stdout);
        }
        let other = folder.process("other")?;
        wait_until("the end of the other daemon", || has_ended(other));
        let service = wait_for("the service", || folder.process("service"));
        assert!(!has_ended(service));
        Some(())
    });
}

#[test]
fn the_process_of_a_stopped_service_does_not_become_a_zombie() {
    let folder = Folder::new();
    // As init scripts do: they wait until the process does not exist any more.
    let restart = "(setsid sleep 60 & echo $! >@pid); kill $(cat @pid); while kill -0 $(cat @pid); do :; done";
    manifest(&folder, &[&shell("restart", restart)]);
    let run = ccm(&folder, &["apply", "m.yaml"]);
    assert_eq!(run.code, 0, "{}", run.stdout);
}

#[test]
fn a_reader_that_does_not_read_blocks_neither_the_run_nor_a_signal() {
    with_growing_limit(Duration::from_millis(250), |limit| {
        let folder = Folder::new();
        let endless = format!("exec: {{name: /usr/bin/yes, logoutput: true, timeout: {limit:?}}}");
        manifest(&folder, &[&endless, &shell("next", "echo $$ >@next")]);
        let (mut reader, writer) = std::io::pipe().unwrap();
        let run = command(&folder, &["apply", "m.yaml"])
            .stdin(Stdio::null())
            .stdout(writer)
            .spawn()
            .unwrap();
        // Once ccm has reaped its last command, only the reader can keep it waiting.
        let last = wait_for("the next resource", || folder.process("next"));
        wait_until("its end", || {
            std::fs::metadata(format!("/proc/{last}")).is_err()
        });
        let is_waiting = falls_asleep(run.id());
        signal(&run, "-TERM");
        // The run itself had ended, with a failed resource.
        assert_eq!(finish(run).status.code(), Some(4));
        if !is_waiting {
            // That is right only if the limit has expired before the pipe was full.
            let mut output = String::new();
            reader.read_to_string(&mut output).unwrap();
            let is_complete = output.contains("Total Errors");
            assert!(is_complete, "ccm does not wait for the reader");
        }
        is_waiting.then_some(())
    });
}

#[test]
fn commands_succeed_if_ccm_was_started_with_chld_ignored() {
    let folder = Folder::new();
    manifest(&folder, &["exec: {name: /bin/true}"]);
    let run = Command::new("env")
        .arg("--ignore-signal=CHLD")
        .args([env!("CARGO_BIN_EXE_ccm"), "apply", "m.yaml"])
        .current_dir(folder.path(""))
        .output();
    let run = ended(run.unwrap());
    assert_eq!(run.code, 0, "{}{}", run.stdout, run.stderr);
}

#[test]
#[ignore = "needs root"]
fn a_program_without_open_streams_and_dev_null_starts() {
    let folder = Folder::new();
    let program = env!("CARGO_BIN_EXE_ccm");
    let copy = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../tests/cases/lib/copy-libraries.sh"
    );
    // Only root may change the root directory, and it needs the libraries of the program there.
    let script = format!(
        "install -D '{program}' '.{program}' && '{copy}' '{program}' . || exit 1
        exec chroot . '{program}' --version <&- >&- 2>&-"
    );
    let run = Command::new("sh")
        .args(["-c", &script])
        .current_dir(folder.path(""))
        .status();
    assert_eq!(run.unwrap().code(), Some(0));
}

#[test]
#[ignore = "needs mounts, fuse"]
fn the_resources_after_a_dead_mount_still_run() {
    let folder = Folder::new();
    let dead = "file: {name: @dead/file, ensure: present, owner: root, group: root, mode: '0644'}";
    let creates = "exec: {name: /bin/true, creates: @link/x}";
    // If each of these waited for the mount again, the run would take far too long.
    let more = (0..200).map(|number| dead.replace("dead/file", &format!("dead/{number}")));
    let more = more.collect::<Vec<_>>().join(", ");
    manifest(
        &folder,
        &[dead, creates, &more, &shell("next", "echo >@next")],
    );
    // A FUSE file system without a server. It ends with the last process that has its device open.
    let script = format!(
        "set -e
        mkdir dead && ln -s dead link && exec 3<>/dev/fuse
        mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 none dead
        exec '{}' apply m.yaml",
        env!("CARGO_BIN_EXE_ccm")
    );
    let run = Command::new("unshare")
        .args(["-m", "sh", "-c", &script])
        .current_dir(folder.path(""))
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn();
    let run = ended(finish(run.unwrap()));
    assert_eq!(run.code, 4, "{}{}", run.stdout, run.stderr);
    assert!(
        folder.names().contains(&"next".to_owned()),
        "{}",
        run.stdout
    );
    assert!(run.stdout.contains("does not answer"), "{}", run.stdout);
}
