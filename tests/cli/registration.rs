//! `ccm registration` and `register_when_stable` with a real server.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::{Duration, Instant};

use ccm_nats::jetstream::StreamConfig;
use serde_json::{Value as Json, json};

use super::call::{ended, owner};
use super::nats::Site;
use super::nats::server::soon;
use super::support::processes::{finish, signal};
use super::waiting::{PATIENCE, wait_for, wait_until};

const WEB: [&str; 10] = [
    "--cluster",
    "prod",
    "--service",
    "web",
    "--protocol",
    "http",
    "--address",
    "10.0.0.5",
    "--port",
    "8080",
];

const SUBJECT: &str = "choria.ccm.registration.v1.prod.http.web.10_0_0_5.531c7e5769ec4f16";

/// `ccm registration`, a command, and the members of one service.
fn of_web<'a>(command: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    [&["registration", command], &WEB[..], more].concat()
}

impl Site {
    /// A site with a registry.
    fn with_registry() -> Self {
        let site = Self::new();
        site.well(&["registration", "init"]);
        site
    }

    fn entries(&self) -> Json {
        let text = self.well(&["registration", "query", "--json"]);
        serde_json::from_str(&text).unwrap()
    }
}

#[test]
#[ignore = "needs nats-server"]
fn the_stream_is_that_of_the_reference_and_can_be_read_directly() {
    let mut site = Site::new();
    let init = ["registration", "init", "--max-age", "2m"];
    assert_eq!(
        site.well(&init),
        " INFO  Registration stream ready stream=REGISTRATION subjects=[choria.ccm.registration.v1.>] replicas=1\n"
    );
    let found = site.client.stream_info("REGISTRATION", soon()).unwrap();
    let age = Duration::from_secs(120);
    let expected = StreamConfig {
        max_msgs_per_subject: 1,
        max_age: age,
        subject_delete_marker_ttl: age,
        allow_msg_ttl: true,
        allow_rollup_hdrs: true,
        deny_delete: true,
        ..StreamConfig::new("REGISTRATION", &["choria.ccm.registration.v1.>"])
    };
    assert_eq!(found.config, expected);
}

#[test]
#[ignore = "needs nats-server"]
fn an_entry_is_the_message_that_the_reference_writes() {
    let mut site = Site::with_registry();
    let more = ["--priority", "10", "--ttl", "5m", "-A", "k=a=b"];
    assert_eq!(
        site.well(&of_web("create", &more)),
        " INFO  Registration entry created cluster=prod service=web protocol=http address=10.0.0.5 port=8080 priority=10\n"
    );
    let message = site.client.last_message("REGISTRATION", SUBJECT, soon());
    let message = message.unwrap().unwrap();
    let headers = format!("{:?}", message.headers);
    let own = r#""Nats-Expected-Stream: REGISTRATION", "Nats-Rollup: sub", "Nats-TTL: 5m0s""#;
    assert!(headers.contains(own), "{headers}");
    assert_eq!(
        String::from_utf8(message.payload).unwrap(),
        r#"{"cluster":"prod","service":"web","protocol":"http","address":"10.0.0.5","port":8080,"priority":10,"annotations":{"k":"a=b"},"ttl":"5m0s"}"#
    );
}

#[test]
#[ignore = "needs nats-server"]
fn entries_are_listed_for_people_and_programs() {
    let site = Site::with_registry();
    assert_eq!(site.well(&["reg", "q"]), "No results found\n");
    assert_eq!(site.entries(), json!([]));
    site.well(&of_web("create", &["-A", "zone=b"]));
    let entry = "       Cluster: prod\n      Protocol: http\n       Service: web\n       Address: 10.0.0.5\n          Port: 8080\n      Priority: 100\n   Annotations:\n                zone: b\n";
    let text = site.well(&["registration", "query", "prod", "*", "web"]);
    assert_eq!(text, format!("Service: web @ prod\n\n{entry}\n"));
    let yaml = site.well(&["registration", "query", "--yaml"]);
    assert!(yaml.contains("port: 8080\n"), "{yaml}");
    site.refused(&["registration", "query", ">"], "use * to match all");
}

#[test]
#[ignore = "needs nats-server"]
fn a_dead_server_is_an_error_and_no_empty_list() {
    let mut site = Site::with_registry();
    site.server.kill().unwrap();
    let calls = [
        vec!["registration", "init"],
        vec!["registration", "query", "--json"],
        vec!["registration", "watch"],
        of_web("create", &[]),
        of_web("rm", &["--force"]),
    ];
    // All at once, since each of them waits for the server.
    let site = &site;
    thread::scope(|scope| {
        for call in calls {
            scope.spawn(move || {
                let ended = site.ccm(&call);
                assert_eq!((ended.code, &*ended.stdout), (1, ""), "{call:?}");
                let refused = ended.stderr.contains("Connection refused");
                assert!(refused, "{call:?}: {}", ended.stderr);
            });
        }
    });
}

#[test]
#[ignore = "needs nats-server"]
fn errors_say_what_to_do() {
    let site = Site::new();
    let init = "stream REGISTRATION does not exist: `ccm registration init` creates it";
    site.refused(&["registration", "query"], init);
    site.refused(&of_web("create", &[]), "`ccm registration init` creates it");
    site.well(&["registration", "init", "-R", "SVC"]);
    site.refused(
        &of_web("create", &[]),
        "pass the correct stream with --registration",
    );
    site.well(&of_web("create", &["-R", "SVC"]));
    site.refused(&of_web("rm", &["-R", "SVC"]), "give --force");
    site.refused(&["registration", "create"], "--cluster NAME is required");
}

#[test]
#[ignore = "needs nats-server"]
fn a_message_that_is_not_an_entry_gives_a_warning_and_hides_nothing() {
    let mut site = Site::with_registry();
    site.well(&of_web("create", &[]));
    let subject = "choria.ccm.registration.v1.prod.http.bad.1_1_1_1.0";
    let none = ccm_nats::Headers::new();
    let client = &mut site.client;
    client
        .publish_with_ack(subject, &none, b"no", soon())
        .unwrap();
    let ended = site.ccm(&["registration", "query", "--json"]);
    assert!(ended.stdout.contains("10.0.0.5"), "{}", ended.stdout);
    assert!(ended.stderr.contains(subject), "{}", ended.stderr);
}

/// `ccm registration watch` and the lines that it prints.
struct Watch {
    process: Child,
    lines: Receiver<String>,
}

impl Watch {
    fn start(site: &Site, arguments: &[&str]) -> Self {
        let mut command = site.command(&[&["registration", "watch"], arguments].concat());
        let log = File::create(site.folder.path("watch.log")).unwrap();
        let mut process = command.stdout(Stdio::piped()).stderr(log).spawn().unwrap();
        let (output, (sender, lines)) = (process.stdout.take().unwrap(), channel());
        let mut output = BufReader::new(output).lines().map_while(Result::ok);
        thread::spawn(move || output.try_for_each(|line| sender.send(line + "\n")));
        Self { process, lines }
    }

    fn line(&self) -> String {
        self.lines.recv_timeout(PATIENCE).unwrap()
    }

    /// Sends INT and returns the exit code.
    fn interrupt(self) -> Option<i32> {
        signal(&self.process, "-INT");
        finish(self.process).status.code()
    }
}

#[test]
#[ignore = "needs nats-server"]
fn a_watcher_sees_what_is_there_and_every_change() {
    let site = Site::with_registry();
    site.well(&of_web("create", &["--ttl", "1h"]));
    let watch = Watch::start(&site, &["prod"]);
    let entry = "cluster=prod service=web protocol=http address=10.0.0.5";
    let updated = |ttl: &str| format!(" INFO  Updated entry {entry} port=8080 ttl={ttl}\n");
    assert_eq!(watch.line(), updated("1h0m0s"));
    site.well(&of_web("create", &["--ttl", "never"]));
    assert_eq!(watch.line(), updated("never"));
    site.well(&of_web("rm", &["--force"]));
    let removed = format!(" WARN  Removed entry {entry} reason=Remove\n");
    assert_eq!(watch.line(), removed);
    assert_eq!(site.entries(), json!([]));
    assert_eq!(watch.interrupt(), Some(0));
}

#[test]
#[ignore = "needs nats-server"]
fn a_watcher_prints_json_and_survives_a_restart_of_the_server() {
    let mut site = Site::with_registry();
    let watch = Watch::start(&site, &["--json"]);
    let next = |site: &Site, address: &str, ttl: &str| -> Json {
        let (address, ttl) = (format!("--address={address}"), format!("--ttl={ttl}"));
        let create = ["registration", "create", "--cluster=c", "--service=s"];
        let more = ["--protocol=p", &address, "--port=1", &ttl];
        site.well(&[&create[..], &more].concat());
        serde_json::from_str(&watch.line()).unwrap()
    };
    assert_eq!(
        next(&site, "fd00::1", "never")["entry"]["address"],
        "fd00::1"
    );
    site.server.kill().unwrap();
    // Long enough for the watcher to find no server.
    thread::sleep(Duration::from_millis(300));
    site.server.restart().unwrap();
    assert_eq!(
        next(&site, "a.example", "never")["entry"]["address"],
        "a.example"
    );
    // This entry can expire before the watcher has seen it.
    let mut seen = next(&site, "fd00::1", "1s");
    while seen["action"] != "remove" {
        assert_eq!(seen["entry"]["address"], "fd00::1");
        seen = serde_json::from_str(&watch.line()).unwrap();
    }
    let gone = json!({
        "action": "remove", "reason": "MaxAge",
        "entry": {"cluster": "c", "protocol": "p", "service": "s", "address": "fd00::1"},
    });
    assert_eq!(seen, gone);
    assert_eq!(watch.interrupt(), Some(0));
}

#[test]
#[ignore = "needs nats-server"]
fn an_entry_is_published_although_the_server_is_just_starting() {
    let mut site = Site::with_registry();
    // ccm waits eight seconds. A machine that takes longer to start a server gets another attempt.
    let ended = wait_for("an attempt in time", || {
        site.server.kill().unwrap();
        let began = Instant::now();
        let mut create = site.command(&of_web("create", &["--ttl", "never"]));
        let create = create.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
        thread::sleep(Duration::from_millis(500));
        site.server.restart().unwrap();
        let ended = ended(finish(create.unwrap()));
        (ended.code == 0 || began.elapsed() < Duration::from_secs(8)).then_some(ended)
    });
    assert_eq!(ended.code, 0, "{}", ended.stderr);
    assert_eq!(site.entries()[0]["address"], "10.0.0.5");
}

/// A manifest of one file with a registration and more properties.
fn manifest(site: &Site, port: &str, more: &str) -> String {
    let (path, owner) = (site.folder.path("out"), owner());
    let entry = "cluster: prod, service: web, protocol: http, address: 10.0.0.5";
    let text = format!(
        "data: {{port: 8080}}\nccm:\n  resources:\n  - file: {{name: {path}, {owner}, ensure: present, mode: '0644', content: x, {more}register_when_stable: [{{{entry}, port: {port}}}]}}\n"
    );
    site.folder.file("m.yaml", text)
}

#[test]
#[ignore = "needs nats-server"]
fn a_stable_resource_announces_its_service() {
    let site = Site::with_registry();
    let path = manifest(&site, "'{{ Data.port }}'", "");
    let quiet = site.ccm(&["apply", &path]);
    assert!(
        quiet.stderr.contains("--registration-destination"),
        "{}",
        quiet.stderr
    );
    assert_eq!(site.entries(), json!([]));
    for destination in ["jetstream", "nats"] {
        site.well(&["apply", &path, "--registration-destination", destination]);
        let expected = json!([{"cluster": "prod", "service": "web", "protocol": "http", "address": "10.0.0.5", "port": 8080, "priority": 100}]);
        // The destination `nats` does not wait until the entry is stored.
        wait_until("the entry", || site.entries() != json!([]));
        assert_eq!(site.entries(), expected);
        site.well(&of_web("rm", &["--force"]));
    }
    site.refused(
        &["apply", &path, "--registration-destination", "memory"],
        "must be nats or jetstream",
    );
}

#[test]
#[ignore = "needs nats-server"]
fn a_registration_that_cannot_be_published_fails_its_resource() {
    let mut site = Site::with_registry();
    let path = manifest(&site, "8080", "");
    site.server.kill().unwrap();
    let call = ["apply", &path, "--registration-destination", "jetstream"];
    let ended = site.ccm(&call);
    assert_eq!(ended.code, 4, "{}{}", ended.stdout, ended.stderr);
    assert!(
        ended.stdout.contains("Connection refused"),
        "{}",
        ended.stdout
    );
    assert_eq!(
        std::fs::read_to_string(site.folder.path("out")).unwrap(),
        "x"
    );
    site.server.restart().unwrap();
    site.well(&call);
    assert_eq!(site.entries()[0]["port"], 8080);
}

#[test]
#[ignore = "needs nats-server"]
fn templates_read_the_registry_and_fail_without_it() {
    let mut site = Site::with_registry();
    site.well(&of_web("create", &["-A", "prometheus.io/scrape=true"]));
    let out = site.folder.path("out");
    let ensure = |content| ["ensure", "file", &*out, "--content", content];
    let content = "{{ registrations('prod', '', '', '').PrometheusFileSD() }}";
    site.well(&ensure(content));
    let found: Json = serde_json::from_str(&std::fs::read_to_string(&out).unwrap()).unwrap();
    let labels = json!({"cluster": "prod", "protocol": "http", "service": "web"});
    let expected = json!([{"labels": labels, "targets": ["10.0.0.5:8080"]}]);
    assert_eq!(found, expected);
    site.server.kill().unwrap();
    let ended = site.ccm(&ensure("{{ len(registrations('', '', '', '')) }}"));
    assert_eq!(ended.code, 4, "{}{}", ended.stdout, ended.stderr);
    assert!(std::fs::read_to_string(&out).unwrap().contains("10.0.0.5"));
}
