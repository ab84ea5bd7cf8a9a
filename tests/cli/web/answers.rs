//! Answers that are allowed and unusual: compressed, in parts, delayed, or from a proxy.

use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};

use super::super::call::{ended, user, user_folder};
use super::copies::copy;
use super::server::{Answer, file, serve};
use super::{parse, server};

/// `port = 80` and a line break, as gzip stores them.
const GZIP: &[u8] = b"\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\x2b\xc8\x2f\x2a\x51\
    \xb0\x55\xb0\x30\xe0\x02\x00\xb4\x7c\x8f\x8b\x0a\x00\x00\x00";

/// Answers with [`GZIP`] under a coding. If `breaks`, the first answer lacks its end.
fn coded(coding: &'static str, breaks: bool) -> impl Answer {
    let breaks = AtomicBool::new(breaks);
    move |_: &str, out: &mut dyn Write| {
        let length = GZIP.len();
        write!(
            out,
            "HTTP/1.1 200 OK\r\nETag: \"1\"\r\nContent-Encoding: {coding}\r\n\
             Content-Length: {length}\r\n\r\n"
        )?;
        let missing = usize::from(breaks.swap(false, Ordering::Relaxed)) * 12;
        out.write_all(&GZIP[..length - missing])
    }
}

/// What a file gets from a server; the error if the run fails.
fn copied(answer: impl Answer, name: &str) -> Result<Vec<u8>, String> {
    let folder = user_folder();
    let (port, requests) = serve(None, answer);
    let ended = copy(&folder, &format!("http://127.0.0.1:{port}/{name}"), &[]);
    assert!(requests.try_iter().all(|head| !head.contains("range")));
    std::fs::read(folder.path("out")).map_err(|_| ended.stdout + &ended.stderr)
}

#[test]
fn a_coding_is_undone_unless_the_file_itself_is_compressed() {
    let text = b"port = 80\n";
    assert_eq!(copied(coded("gzip", false), "app.conf").unwrap(), text);
    assert_eq!(copied(coded("X-Gzip", true), "app.conf").unwrap(), text);
    assert_eq!(copied(coded("gzip", false), "app.gz?v=1").unwrap(), GZIP);
    assert_eq!(copied(coded("utf-8", false), "app.conf").unwrap(), GZIP);
    let error = copied(coded("br", false), "app.conf").unwrap_err();
    assert!(error.contains("compressed with br"), "{error}");
}

fn answers(all: &[&str]) -> Vec<String> {
    all.iter().map(|it| format!("HTTP/1.1 {it}")).collect()
}

#[test]
fn a_part_that_is_not_the_whole_rest_does_not_end_the_file() {
    let (port, _requests) = server(answers(&[
        "200 OK\r\nETag: \"1\"\r\nContent-Length: 11\r\n\r\ndata: 1",
        "206 Partial Content\r\nContent-Range: bytes 7-8/11\r\nContent-Length: 2\r\n\r\n23",
        "206 Partial Content\r\nContent-Range: bytes 9-10/11\r\nContent-Length: 2\r\n\r\n45",
    ]));
    let folder = user_folder();
    copy(&folder, &format!("http://127.0.0.1:{port}/a"), &[]);
    assert_eq!(std::fs::read(folder.path("out")).unwrap(), b"data: 12345");
}

#[test]
fn a_file_that_comes_again_and_is_shorter_has_changed() {
    let (port, _requests) = server(answers(&[
        "200 OK\r\nContent-Length: 30\r\n\r\ndata: {a: 1}\n",
        "200 OK\r\nContent-Length: 9\r\n\r\ndata: {}\n",
    ]));
    let ended = parse(&format!("http://127.0.0.1:{port}/a"));
    assert!(ended.stderr.contains("changed while"), "{}", ended.stdout);
}

#[test]
fn a_redirect_may_have_spaces_and_umlauts() {
    let (port, requests) = server(answers(&[
        "302 Found\r\nLocation: ../grün 1.yaml\r\nContent-Length: 0\r\n\r\n",
        "200 OK\r\nContent-Length: 13\r\n\r\ndata: {a: 1}\n",
    ]));
    let ended = parse(&format!("http://127.0.0.1:{port}/a/b/c"));
    assert_eq!(ended.code, 0, "{}", ended.stderr);
    let second = requests.iter().nth(1).unwrap();
    assert!(second.starts_with("get /a/gr%c3%bcn%201.yaml "), "{second}");
}

#[test]
fn a_server_that_asks_for_a_long_pause_is_not_asked_again() {
    let date = "Date: Sun, 06 Nov 1994 08:49:37 GMT";
    for pause in ["3600", "Sun, 06 Nov 1994 09:49:37 GMT"] {
        let busy =
            format!("503 Busy\r\n{date}\r\nRetry-After: {pause}\r\nContent-Length: 0\r\n\r\n");
        let (port, requests) = server(answers(&[&busy, &busy]));
        let ended = parse(&format!("http://127.0.0.1:{port}/a"));
        assert!(ended.stderr.contains("status 503"), "{}", ended.stderr);
        assert_eq!(requests.try_iter().count(), 1, "{pause}");
    }
}

#[test]
fn a_proxy_gets_the_whole_address_and_its_own_credentials() {
    let (port, requests) = serve(None, file("data: {a: 1}\n"));
    let folder = user_folder();
    let mut command = user(&folder, &["hiera", "parse", "http://files.test:81/a?b"]);
    command.env("HTTP_PROXY", format!("http://me:p%40ss@127.0.0.1:{port}"));
    command.env_remove("NO_PROXY").env_remove("no_proxy");
    let ended = ended(command.output().unwrap());
    assert_eq!(ended.code, 0, "{}", ended.stderr);
    let head = requests.recv().unwrap();
    for line in [
        "get http://files.test:81/a?b http/1.1\r\n",
        "\nhost: files.test:81\r\n",
        "\nproxy-authorization: basic bwu6cebzcw==\r\n",
        "\ncache-control: max-age=0\r\n",
    ] {
        assert_eq!(head.matches(line).count(), 1, "{head}");
    }
}

#[test]
fn no_part_of_a_password_with_a_number_sign_is_shown() {
    for password in ["canary#tail", "4711#tail"] {
        let ended = parse(&format!("http://localhost:{password}@127.0.0.1:1/a"));
        let shown = ["canary", "4711", "tail"].map(|part| ended.stderr.contains(part));
        assert_eq!((ended.code, shown), (1, [false; 3]), "{}", ended.stderr);
    }
}
