//! Files that another user has created where `ccm` reads, and sources that never end.

use std::io::Write;
use std::os::unix::fs::{chown, symlink};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use super::call::{Ended, ccm, command, ended};
use super::support::Folder;
use super::support::processes::{falls_asleep, finish, has_ended, signal};
use super::waiting::{in_time, wait_for, wait_until};

const STRANGER: u32 = 54321;

/// A folder in which a file of this name belongs to another user. Only root can make one.
fn planted(name: &str, content: &str) -> Folder {
    let folder = Folder::new();
    chown(folder.file(name, content), Some(STRANGER), None).unwrap();
    folder
}

fn ensure(folder: &Folder, content: &str) -> (Ended, String) {
    let out = folder.path("out");
    let ended = ccm(folder, &["ensure", "file", &out, "--content", content]);
    (ended, std::fs::read_to_string(&out).unwrap_or_default())
}

#[test]
#[ignore = "needs root"]
fn env_of_another_user_is_ignored_with_a_warning() {
    let folder = planted(".env", "A=planted\n");
    let (ended, written) = ensure(&folder, "[{{ Environ.A ?? '' }}]");
    assert_eq!(
        (ended.code, written.as_str()),
        (0, "[]"),
        "{}",
        ended.stderr
    );
    assert!(
        ended
            .stderr
            .contains(".env is ignored: it belongs to user 54321"),
        "{}",
        ended.stderr
    );
    chown(folder.path(".env"), Some(0), None).unwrap();
    assert_eq!(ensure(&folder, "[{{ Environ.A ?? '' }}]").1, "[planted]");
}

#[test]
#[ignore = "needs root"]
fn hiera_data_of_another_user_is_ignored_with_a_warning() {
    let folder = planted(".hiera", "data: {a: planted}\n");
    let (ended, written) = ensure(&folder, "{{ lookup('data.a', 'none') }}");
    assert_eq!(
        (ended.code, written.as_str()),
        (0, "none"),
        "{}",
        ended.stderr
    );
    assert!(
        ended
            .stderr
            .contains(".hiera is ignored: it belongs to user"),
        "{}",
        ended.stderr
    );
}

#[test]
#[ignore = "needs root"]
fn a_symlink_of_another_user_is_not_followed_though_its_target_is_roots() {
    let folder = Folder::new();
    folder.file("data", "A=planted\n");
    symlink("data", folder.path(".env")).unwrap();
    assert_eq!(ensure(&folder, "[{{ Environ.A ?? '' }}]").1, "[planted]");
    std::os::unix::fs::lchown(folder.path(".env"), Some(STRANGER), None).unwrap();
    assert_eq!(ensure(&folder, "[{{ Environ.A ?? '' }}]").1, "[]");
}

#[test]
#[ignore = "needs root"]
fn the_mesh_of_another_user_is_ignored_with_a_warning() {
    let folder = planted("mesh.yaml", "machines: {a: {}}\n");
    let ended = ccm(&folder, &["mesh", "check"]);
    assert_eq!(ended.code, 1);
    assert!(
        ended.stderr.contains("mesh.yaml is ignored"),
        "{}",
        ended.stderr
    );
    assert_eq!(
        ccm(&folder, &["mesh", "check", "--mesh", "mesh.yaml"]).code,
        0
    );
}

/// Calls ccm with a FIFO that has no writer, ends it with TERM, and returns its exit code.
fn interrupted(arguments: &[&str]) -> i32 {
    let folder = Folder::new();
    folder.file("m.yaml", "ccm: {resources: []}\n");
    folder.file("outer.yaml", "ccm: {resources: [apply: {name: fifo}]}\n");
    let made = Command::new("mkfifo").arg(folder.path("fifo")).status();
    assert!(made.unwrap().success());
    let mut child = command(&folder, arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // Standard input stays open until the call has ended.
    let (mut input, id) = (child.stdin.take().unwrap(), child.id());
    let _input = if arguments.contains(&"-") {
        // This comment is longer than a pipe, so the write ends only after ccm has begun to read.
        in_time(|| input.write_all(&vec![b'#'; 2 << 20]).map(|()| input)).unwrap()
    } else {
        wait_until("the FIFO to be opened", || {
            has_fifo_open(id) || has_ended(id)
        });
        input
    };
    assert!(falls_asleep(id), "{arguments:?} did not wait for data");
    signal(&child, "-TERM");
    ended(finish(child)).code
}

fn has_fifo_open(process: u32) -> bool {
    let open = std::fs::read_dir(format!("/proc/{process}/fd"));
    let mut open = open.into_iter().flatten().flatten();
    open.any(|file| {
        file.path()
            .read_link()
            .is_ok_and(|path| path.ends_with("fifo"))
    })
}

#[test]
fn waiting_for_a_source_ends_with_the_run() {
    for source in [
        &["apply", "fifo"][..],
        &["apply", "-"],
        &["apply", "m.yaml", "--hiera", "fifo"],
        &["apply", "m.yaml", "--facts", "fifo"],
        &["apply", "outer.yaml"],
    ] {
        // After a minute ccm gives up by itself, so such an attempt shows nothing.
        let code = wait_for("the signal to end the wait", || {
            let (began, code) = (Instant::now(), interrupted(source));
            (began.elapsed() < Duration::from_secs(60)).then_some(code)
        });
        assert_eq!(code, 143, "{source:?}");
    }
}

#[test]
fn a_fifo_that_is_read_unasked_is_refused_at_once() {
    for (name, arguments) in [
        (".hiera", &["ensure", "exec", "/bin/true"][..]),
        (".env", &["ensure", "exec", "/bin/true"]),
        ("key", &["apply", "m.yaml", "--key", "key"]),
    ] {
        let folder = Folder::new();
        let made = Command::new("mkfifo").arg(folder.path(name)).status();
        assert!(made.unwrap().success());
        let ended = ccm(&folder, arguments);
        assert_eq!(ended.code, 1, "{name}: {}", ended.stderr);
    }
}

#[test]
fn ensure_goes_on_without_hiera_data_that_does_not_exist() {
    let folder = Folder::new();
    let mut call = command(&folder, &["ensure", "exec", "/bin/true"]);
    let without = ended(call.env("CCM_HIERA_DATA", "missing.yaml").output().unwrap());
    assert_eq!(without.code, 0, "{}", without.stderr);
    folder.file("m.yaml", "ccm: {resources: []}\n");
    let mut call = command(&folder, &["apply", "m.yaml"]);
    let apply = ended(call.env("CCM_HIERA_DATA", "missing.yaml").output().unwrap());
    assert_eq!(apply.code, 1);
}
