//! What a user sees while ccm works: a terminal shows more than a log file.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::process::Stdio;
use std::sync::mpsc::channel;

use super::call::{ccm, command, ended, user, user_folder};
use super::support::Folder;
use super::terminal::{on_terminal, read_until};
use super::waiting::in_time;

/// A resource that ends when the file `go` appears in the folder.
fn patient(folder: &Folder) {
    let wait = folder.until("go");
    folder.file(
        "m.yaml",
        format!("ccm: {{resources: [exec: {{name: slow, provider: shell, command: \"{wait}\"}}]}}"),
    );
}

#[test]
fn a_terminal_shows_the_resource_at_work_and_its_time() {
    let folder = Folder::new();
    patient(&folder);
    let (mut run, mut terminal) = on_terminal(&mut command(&folder, &["apply", "m.yaml"]));
    let status = read_until(&mut terminal, "exec#slow: ");
    assert!(status.contains("exec#slow: "), "{status}");
    folder.file("go", "");
    let rest = read_until(&mut terminal, "1 changed");
    assert_eq!(run.wait().unwrap().code(), Some(0));
    // The line is cleared before the next one is written.
    assert!(
        rest.contains("\r\x1b[K\x1b[32mchanged\x1b[0m  exec#slow  ran"),
        "{rest:?}"
    );
}

#[test]
fn a_terminal_shows_how_much_of_a_download_has_arrived() {
    let folder = Folder::new();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/site.yaml", listener.local_addr().unwrap());
    let (go, wait) = channel();
    // A megabyte at once, and another one later.
    let server = std::thread::spawn(move || {
        let (mut client, _) = listener.accept().unwrap();
        let mut request = [0; 1024];
        assert!(client.read(&mut request).unwrap() > 0);
        let size = 2_000_000;
        write!(
            client,
            "HTTP/1.1 200 OK\r\nContent-Length: {size}\r\n\r\ndata: {{a: 1}}\n#"
        )
        .unwrap();
        client.write_all(&[b'x'; 999_986]).unwrap();
        wait.recv().unwrap();
        client.write_all(&[b'x'; 1_000_000]).unwrap();
    });
    let (mut run, mut terminal) = on_terminal(&mut command(&folder, &["hiera", "parse", &url]));
    let status = read_until(&mut terminal, "1.0 MB of 2.0 MB");
    assert!(status.contains(&format!("downloading {url}: ")), "{status}");
    go.send(()).unwrap();
    let data = read_until(&mut terminal, "}");
    assert!(data.contains("\"a\": 1"), "{data}");
    assert_eq!(run.wait().unwrap().code(), Some(0));
    server.join().unwrap();
}

#[test]
fn a_log_file_says_after_ten_seconds_which_resource_is_still_running() {
    // A user has a lock of their own, so no other test makes this run wait.
    let folder = user_folder();
    patient(&folder);
    let mut run = user(&folder, &["apply", "m.yaml", "--no-report"])
        .env_remove("CCM_NOTICE_AFTER")
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(run.stdout.take().unwrap())
        .lines()
        .map(Result::unwrap);
    let (second, lines) = in_time(move || (lines.nth(1).unwrap(), lines));
    let time = second.strip_prefix(" INFO  exec#slow still running runtime=");
    // Ten seconds or more take more than two characters.
    assert!(time.is_some_and(|time| time.len() > 2), "{second}");
    folder.file("go", "");
    let rest: Vec<String> = lines.collect();
    assert!(
        rest.len() == 1 && rest[0].contains("exec#slow changed"),
        "{rest:?}"
    );
    assert_eq!(run.wait().unwrap().code(), Some(0));
}

/// A command that fails and prints two lines, one of them three times.
const FAILS: &str = "ccm: {resources: [exec: {name: bad, provider: shell, command: \"printf 'one\\\\ntwo\\\\ntwo\\\\ntwo\\\\n'; exit 3\"}]}";

#[test]
fn output_of_several_lines_is_indented_on_a_terminal_and_escaped_in_a_log_file() {
    let folder = Folder::new();
    folder.file("m.yaml", FAILS);
    let call = ["apply", "m.yaml", "--format", "log"];
    let (mut run, mut terminal) = on_terminal(&mut command(&folder, &call));
    let shown = read_until(&mut terminal, "Total Errors").replace('\r', "");
    assert_eq!(run.wait().unwrap().code(), Some(4));
    assert!(
        shown.contains("stdout: one\n        two (3 times)\n"),
        "{shown}"
    );
    let log = ccm(&folder, &["apply", "m.yaml"]);
    assert!(
        log.stdout.contains("stdout: one\\ntwo (3 times)\n"),
        "{}",
        log.stdout
    );
}

#[test]
fn a_warning_shows_the_line_on_a_terminal_and_is_one_line_in_a_log_file() {
    let folder = Folder::new();
    folder.file(
        "m.yaml",
        "ccm:\n  resources:\n    - exec: {name: /bin/true, require: [exec#none]}\n",
    );
    let (mut run, mut terminal) =
        on_terminal(&mut command(&folder, &["apply", "m.yaml", "--noop"]));
    let shown = read_until(&mut terminal, "Dry run").replace('\r', "");
    run.wait().unwrap();
    assert!(
        shown.contains("ccm: \x1b[33mwarning:\x1b[0m exec#/bin/true has require exec#none"),
        "{shown}"
    );
    assert!(
        shown.contains("\n  m.yaml:3:7 |      - exec: {name"),
        "{shown}"
    );
    let log = ccm(&folder, &["apply", "m.yaml", "--noop"]).stderr;
    assert!(
        log.starts_with("time=") && log.contains(" level=WARN msg=\"exec#/bin/true has"),
        "{log}"
    );
    assert!(log.lines().count() == 1 && !log.contains("\\n"), "{log}");
}

#[test]
fn info_tells_where_data_came_from_what_was_chosen_and_what_ran_without_secrets() {
    let folder = Folder::new();
    folder.file(
        "m.yaml",
        "hierarchy: {order: ['site:{{ Facts.site }}']}\noverrides: {'site:w7': {word: hello}}\nccm:\n  resources:\n    \
         - exec: {name: x, provider: shell, command: 'echo {{ Data.word }} $A hunter2', environment: [A=hunter2]}\n",
    );
    let configuration = folder.path("choria/ccm");
    std::fs::create_dir_all(&configuration).unwrap();
    folder.file("choria/ccm/facts.yaml", "site: w7\n");
    let call = |level: &str| {
        let mut ccm = command(&folder, &["apply", "m.yaml", level]);
        ccm.env("XDG_CONFIG_HOME", folder.path(""));
        let ended = ended(ccm.output().unwrap());
        assert_eq!(ended.code, 0, "{}", ended.stderr);
        assert!(!ended.stderr.contains("hunter2"), "{}", ended.stderr);
        ended.stderr
    };
    let info = call("--info");
    for part in [
        "msg=reading source=m.yaml",
        "choria/ccm/facts.yaml",
        "level=site:w7 keys=word",
        "msg=\"provider chosen\" resource=exec#x provider=shell because=\"the manifest names it\"",
        "msg=\"command starts\" resource=exec#x command=\"/bin/sh -c echo hello",
        "msg=\"command ended\" resource=exec#x exit=0 runtime=",
    ] {
        assert!(info.contains(part), "{part}: {info}");
    }
    assert!(!info.contains("level=DEBUG") && call("--debug").contains("level=DEBUG"));
}
