//! `source` of a file on a web server.

use std::os::unix::fs::MetadataExt;

use super::super::call::{Ended, ended, user, user_folder};
use super::super::support::Folder;
use super::server::{file, serve};

/// Applies a manifest that copies an address to `out`.
pub(super) fn copy(folder: &Folder, address: &str, flags: &[&str]) -> Ended {
    copy_with(folder, &format!("source: '{address}'"), flags)
}

fn copy_with(folder: &Folder, properties: &str, flags: &[&str]) -> Ended {
    let owner = std::fs::metadata(folder.path("")).unwrap();
    let (uid, gid, out) = (owner.uid(), owner.gid(), folder.path("out"));
    let manifest = format!(
        "ccm: {{resources: [file: {{name: {out}, ensure: present, owner: '{uid}', group: '{gid}', \
         mode: '0600', {properties}}}]}}"
    );
    folder.file("m.yaml", manifest);
    let arguments = [&["apply", "m.yaml"], flags].concat();
    ended(user(folder, &arguments).output().unwrap())
}

#[test]
fn a_file_is_downloaded_once_and_restored_when_it_was_changed_here() {
    let folder = user_folder();
    let (port, requests) = serve(None, file("hello\n"));
    let address = format!("http://me:canary@127.0.0.1:{port}/motd");
    let run = || copy(&folder, &address, &[]);
    let outcome = |ended: &Ended, word: &str| {
        let said = format!("{}{}", ended.stdout, ended.stderr);
        assert!(said.contains(&format!("out {word}")), "{said}");
        assert!(!said.contains("canary"), "{said}");
    };
    outcome(&run(), "changed");
    assert!(!requests.recv().unwrap().contains("if-none-match"));
    outcome(&run(), "stable");
    assert!(requests.recv().unwrap().contains("if-none-match: \"v6\""));
    folder.file("out", "other\n");
    outcome(&run(), "changed");
    assert_eq!(std::fs::read(folder.path("out")).unwrap(), b"hello\n");
    assert!(!requests.recv().unwrap().contains("if-none-match"));
}

#[test]
fn a_download_that_fails_leaves_the_old_file() {
    let folder = user_folder();
    let missing = |_: &str, out: &mut dyn std::io::Write| {
        out.write_all(b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
    };
    let (port, _requests) = serve(None, missing);
    let address = format!("http://127.0.0.1:{port}/motd");
    for flags in [&[][..], &["--noop"]] {
        let ended = copy(&folder, &address, flags);
        assert_eq!(ended.code, 4, "{}", ended.stdout);
        assert!(ended.stdout.contains("status 404"), "{}", ended.stdout);
    }
    assert!(!folder.names().contains(&"out".to_owned()));
    folder.file("out", "old");
    assert_eq!(copy(&folder, &address, &[]).code, 4);
    assert_eq!(std::fs::read(folder.path("out")).unwrap(), b"old");
}

#[test]
fn a_server_that_never_stops_does_not_fill_the_disk() {
    let folder = user_folder();
    let endless = |_: &str, out: &mut dyn std::io::Write| {
        out.write_all(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n")?;
        loop {
            out.write_all(&[b'x'; 65_536])?;
        }
    };
    let (port, _requests) = serve(None, endless);
    let source = format!("source: 'http://127.0.0.1:{port}/motd', max_size: 1M");
    let ended = copy_with(&folder, &source, &[]);
    assert_eq!(ended.code, 4, "{}", ended.stdout);
    let reason = "is larger than 1048576 bytes";
    assert!(ended.stdout.contains(reason), "{}", ended.stdout);
    assert!(!folder.names().iter().any(|name| name.contains("out")));
}

#[test]
fn a_file_that_its_server_says_is_too_large_is_not_fetched() {
    let folder = user_folder();
    let large = |_: &str, out: &mut dyn std::io::Write| {
        out.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 2000000\r\n\r\nxxx")?;
        out.flush()?;
        // Nothing more comes, so a client that waits for the rest fails in another way.
        std::thread::sleep(std::time::Duration::from_secs(600));
        Ok(())
    };
    let (port, _requests) = serve(None, large);
    let source = format!("source: 'http://127.0.0.1:{port}/motd', max_size: 1M");
    let ended = copy_with(&folder, &source, &[]);
    assert!(ended.stdout.contains("larger than"), "{}", ended.stdout);
}
