//! Every wait ends at its timeout or at a signal: for commands, readers and file systems.

use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use super::call::{ccm, command, ended};
use super::support::Folder;

/// A manifest of these resources, in the folder.
fn manifest(folder: &Folder, resources: &[&str]) {
    let resources = resources.join(", ").replace('@', &folder.path(""));
    folder.file("m.yaml", format!("ccm: {{resources: [{resources}]}}"));
}

fn shell(name: &str, line: &str) -> String {
    format!("exec: {{name: {name}, provider: shell, timeout: 500ms, command: \"{line}\"}}")
}

fn signal(run: &Child, signal: &str) {
    let id = run.id().to_string();
    assert!(
        Command::new("kill")
            .args([signal, &id])
            .status()
            .unwrap()
            .success()
    );
}

#[test]
fn a_service_that_a_command_left_running_survives_the_timeout_of_a_later_one() {
    let folder = Folder::new();
    let service = "(setsid sh -c 'sleep 2; echo >@alive' &) >/dev/null 2>&1";
    let other = "(setsid sh -c 'sleep 1; echo >@late' &); sleep 9";
    manifest(
        &folder,
        &[&shell("service", service), &shell("slow", other)],
    );
    let run = ccm(&folder, &["apply", "m.yaml"]);
    assert!(
        run.stdout.contains("exec#service changed"),
        "{}",
        run.stdout
    );
    assert!(run.stdout.contains("exec#slow failed"), "{}", run.stdout);
    std::thread::sleep(Duration::from_secs(2));
    let left = folder.names();
    assert!(left.contains(&"alive".to_owned()), "{left:?}");
    assert!(!left.contains(&"late".to_owned()), "{left:?}");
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
    let folder = Folder::new();
    let endless = "exec: {name: /usr/bin/yes, logoutput: true, timeout: 300ms}";
    manifest(&folder, &[endless, &shell("next", "echo >@next")]);
    let (reader, writer) = std::io::pipe().unwrap();
    let mut run = command(&folder, &["apply", "m.yaml"])
        .stdin(Stdio::null())
        .stdout(writer)
        .spawn()
        .unwrap();
    let start = Instant::now();
    while !folder.names().contains(&"next".to_owned()) {
        assert!(
            start.elapsed() < Duration::from_secs(60),
            "the run is blocked"
        );
        std::thread::sleep(Duration::from_millis(50));
    }
    assert!(
        run.try_wait().unwrap().is_none(),
        "ccm does not wait for the reader"
    );
    let begun = Instant::now();
    signal(&run, "-TERM");
    // The run itself had ended, with a failed resource.
    assert_eq!(run.wait().unwrap().code(), Some(4));
    assert!(begun.elapsed() < Duration::from_secs(1));
    drop(reader);
}

#[test]
fn commands_succeed_if_ccm_was_started_with_chld_ignored() {
    let folder = Folder::new();
    manifest(&folder, &["exec: {name: /bin/true}"]);
    let ccm = command(&folder, &["apply", "m.yaml"]);
    let run = Command::new("env")
        .arg("--ignore-signal=CHLD")
        .arg(ccm.get_program())
        .args(ccm.get_args())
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
    // Only root may change the root directory, and it needs the libraries of the program there.
    let script = format!(
        "for file in {program} $(ldd {program} | grep -o '/[^ ]*'); do
            mkdir -p .${{file%/*}} && cp -L $file .$file || exit 1
        done
        exec chroot . {program} --version <&- >&- 2>&-"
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
    manifest(&folder, &[dead, creates, &shell("next", "echo >@next")]);
    // A FUSE file system without a server. It ends with the last process that has its device open.
    let script = format!(
        "set -e
        mkdir dead && ln -s dead link && exec 3<>/dev/fuse
        mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 none dead
        exec {} apply m.yaml",
        env!("CARGO_BIN_EXE_ccm")
    );
    let begun = Instant::now();
    let run = Command::new("unshare")
        .args(["-m", "sh", "-c", &script])
        .current_dir(folder.path(""))
        .output();
    let run = ended(run.unwrap());
    assert_eq!(run.code, 4, "{}{}", run.stdout, run.stderr);
    assert!(begun.elapsed() < Duration::from_secs(12));
    assert!(
        folder.names().contains(&"next".to_owned()),
        "{}",
        run.stdout
    );
    assert!(run.stdout.contains("does not answer"), "{}", run.stdout);
}
