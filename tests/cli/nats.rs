//! Data, values and manifests from a NATS server.

use std::fs::File;
use std::process::{Command, Stdio};

use ccm_nats::Client;
use ccm_nats::jetstream::{key_value_stream, object_stream};

use super::call::{Ended, command, ended};
use super::support::Folder;
use super::support::processes::finish;
use super::waiting::wait_for;
use server::{PATIENCE, Server, soon};

#[path = "../../platform/nats/tests/support/server.rs"]
#[allow(dead_code)]
pub(super) mod server;

/// A server with two buckets, and a folder whose context names it.
pub(super) struct Site {
    pub(super) folder: Folder,
    pub(super) server: Server,
    pub(super) client: Client,
}

impl Site {
    pub(super) fn new() -> Self {
        let folder = Folder::new();
        let server = Server::with("authorization { user: me, password: secret }").unwrap();
        let url = format!("nats://me:secret@127.0.0.1:{}", server.port);
        let mut client = Client::new(ccm_nats::Options::new(&url).unwrap());
        for stream in [key_value_stream("CFG"), object_stream("MAN")] {
            client.create_stream(&stream, soon()).unwrap();
        }
        std::fs::create_dir_all(folder.path("nats/context")).unwrap();
        let context = format!(
            r#"{{"url":"nats://127.0.0.1:{}","user":"me","password":"secret"}}"#,
            server.port
        );
        folder.file("nats/context/CCM.json", context);
        Self {
            folder,
            server,
            client,
        }
    }

    fn put_key(&mut self, key: &str, value: &str) {
        let value = value.as_bytes();
        self.client.put_key("CFG", key, value, soon()).unwrap();
    }

    fn put_object(&mut self, name: &str, file: &str) {
        let mut file = File::open(self.folder.path(file)).unwrap();
        self.client
            .put_object("MAN", name, &mut file, PATIENCE)
            .unwrap();
    }

    /// A call that uses the context.
    pub(super) fn command(&self, arguments: &[&str]) -> Command {
        let mut command = command(&self.folder, arguments);
        command.env("XDG_CONFIG_HOME", self.folder.path(""));
        command.stdin(Stdio::null());
        command
    }

    /// Runs a call. ccm gives a server eight seconds, so a call that a stalled machine has made
    /// time out is repeated.
    pub(super) fn ccm(&self, arguments: &[&str]) -> Ended {
        wait_for("a call without a timeout", || {
            let mut command = self.command(arguments);
            let command = command.stdout(Stdio::piped()).stderr(Stdio::piped());
            let ended = ended(finish(command.spawn().unwrap()));
            let output = format!("{}{}", ended.stdout, ended.stderr);
            (!output.contains("timed out while")).then_some(ended)
        })
    }

    #[track_caller]
    pub(super) fn well(&self, arguments: &[&str]) -> String {
        let ended = self.ccm(arguments);
        assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
        ended.stdout
    }

    #[track_caller]
    pub(super) fn refused(&self, arguments: &[&str], why: &str) {
        let ended = self.ccm(arguments);
        assert_eq!(ended.code, 1, "{}{}", ended.stdout, ended.stderr);
        assert!(ended.stderr.contains(why), "{}", ended.stderr);
        assert!(!ended.stderr.contains("secret"), "{}", ended.stderr);
    }
}

#[test]
#[ignore = "needs nats-server"]
fn data_comes_from_a_key() {
    let mut site = Site::new();
    site.put_key("site/app.yaml", "data: {a: 1}\n");
    let data = site.well(&["hiera", "parse", "kv://CFG/site/app.yaml"]);
    assert_eq!(data, "{\n  \"a\": 1\n}\n");
    site.folder.file(
        "m.yaml",
        "ccm: {resources: [exec: {name: \"/bin/echo a={{ Data.a }}\", logoutput: true}]}\n",
    );
    let source = "kv://CFG/site/app.yaml";
    let output = site.well(&["apply", "m.yaml", "--hiera", source]);
    assert!(output.contains("a=1"), "{output}");
}

#[test]
#[ignore = "needs nats-server"]
fn a_template_reads_a_value_and_does_not_evaluate_it() {
    let mut site = Site::new();
    site.put_key("motd", "hello {{ 1 + 1 }}");
    let out = site.folder.path("out");
    let content = "[{{ kvGet('CFG', 'motd') }}]";
    site.well(&["ensure", "file", &out, "--content", content]);
    assert_eq!(std::fs::read_to_string(out).unwrap(), "[hello {{ 1 + 1 }}]");
}

#[test]
#[ignore = "needs nats-server"]
fn a_signed_bundle_is_applied_from_an_object() {
    let mut site = Site::new();
    std::fs::create_dir(site.folder.path("site")).unwrap();
    // More than one chunk.
    site.folder.file("site/large", vec![b'x'; 1 << 20]);
    let manifest = "ccm: {resources: [exec: {name: /bin/echo one}]}\n";
    site.folder.file("site/manifest.yaml", manifest);
    site.well(&["bundle", "keygen", "-s", "s", "-p", "p"]);
    site.well(&["bundle", "create", "site", "-o", "site.ccm", "--key", "s"]);
    site.put_object("web/site.ccm", "site.ccm");
    let output = site.well(&["apply", "obj://MAN/web/site.ccm", "--key", "p"]);
    assert!(output.contains("exec#/bin/echo one changed"), "{output}");
    site.refused(&["apply", "obj://MAN/web/site.ccm"], "no key is trusted");
}

#[test]
#[ignore = "needs nats-server"]
fn a_manifest_applies_a_tarball_from_an_object() {
    let mut site = Site::new();
    let manifest = "ccm: {resources: [exec: {name: /bin/echo one}]}\n";
    site.folder.file("manifest.yaml", manifest);
    let mut tar = std::process::Command::new("tar");
    tar.args(["-czf", "site.tgz", "manifest.yaml"]);
    assert!(
        tar.current_dir(site.folder.path(""))
            .status()
            .unwrap()
            .success()
    );
    site.put_object("site.tgz", "site.tgz");
    site.folder.file(
        "m.yaml",
        "ccm: {resources: [apply: {name: \"obj://MAN/site.tgz\"}]}\n",
    );
    let output = site.well(&["apply", "m.yaml"]);
    assert!(output.contains("exec#/bin/echo one changed"), "{output}");
}

#[test]
#[ignore = "needs nats-server"]
fn errors_name_what_is_missing() {
    let site = Site::new();
    let parse = |source| ["hiera", "parse", source];
    site.refused(&parse("kv://CFG/nope"), "kv://CFG/nope: key not found");
    site.refused(&parse("kv://NOPE/x"), "bucket not found: NOPE");
    site.refused(
        &["apply", "obj://MAN/x.tgz"],
        "obj://MAN/x.tgz: object not found",
    );
    let unknown = ["hiera", "parse", "kv://CFG/x", "--context", "OTHER"];
    site.refused(&unknown, "unknown context \"OTHER\"");
}

#[test]
#[ignore = "needs nats-server"]
fn a_dead_server_is_reported_in_time_with_its_address() {
    let mut site = Site::new();
    site.server.kill().unwrap();
    let address = format!("127.0.0.1:{}: Connection refused", site.server.port);
    site.refused(&["hiera", "parse", "kv://CFG/x"], &address);
}

/// Imitates nats-server 2.9.10, which does not answer a read of a stream that is missing. The case
/// `fleet/old-server` has the real one.
#[test]
fn an_error_names_the_version_of_an_old_server() {
    use std::io::{BufRead, BufReader, Write};
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!(r#"{{"url":"{}"}}"#, listener.local_addr().unwrap());
    std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().unwrap();
        let greeting = r#"INFO {"version":"2.9.10","max_payload":1048576,"headers":true}"#;
        write!(stream, "{greeting}\r\n").unwrap();
        let lines = BufReader::new(stream.try_clone().unwrap()).lines();
        for _ in lines.map_while(Result::ok).filter(|line| line == "PING") {
            stream.write_all(b"PONG\r\n").unwrap();
        }
    });
    let folder = Folder::new();
    let context = folder.file("old.json", url);
    let ended = super::call::ccm(&folder, &["mesh", "status", "F", "--context", &context]);
    assert_eq!(ended.code, 1);
    let hint = "the server is nats-server 2.9.10, and ccm needs 2.11 or newer";
    assert!(ended.stderr.contains(hint), "{}", ended.stderr);
}
