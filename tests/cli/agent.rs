//! `ccm agent` as a process: signals, a new configuration, and the permissions that it needs on a
//! NATS server.

use std::fs::File;
use std::io::Write;
use std::net::TcpListener;
use std::process::{Child, Stdio};
use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

use super::call::{ended, user, user_folder};
use super::mesh::blocks;
use super::nats::server::{PATIENCE, Server, soon};
use super::support::Folder;
use super::support::processes;
use super::waiting::{in_time, poll, wait_for};
use super::web::server::{bytes, serve};

/// An agent that writes its log to a file. It is killed with this value.
struct Agent<'a> {
    folder: &'a Folder,
    process: Child,
}

impl<'a> Agent<'a> {
    /// Starts an agent with these manifests, and further lines of configuration.
    fn start(folder: &'a Folder, manifests: &str, more: &str) -> Self {
        configure(folder, manifests, more);
        let log = File::create(folder.path("log")).unwrap();
        Self::with_log(folder, log)
    }

    fn with_log(folder: &'a Folder, log: impl Into<Stdio>) -> Self {
        let mut command = user(folder, &["agent", "--config", "agent.yaml"]);
        let process = command.stderr(log).spawn().unwrap();
        Self { folder, process }
    }

    fn log(&self) -> String {
        std::fs::read_to_string(self.folder.path("log")).unwrap()
    }

    #[track_caller]
    fn wait_for_log(&self, text: &str) {
        wait(|| self.log().contains(text), text, || self.log());
    }

    fn status(&self) -> String {
        let mut command = user(
            self.folder,
            &["agent", "status", "--config", "agent.yaml", "--json"],
        );
        ended(command.output().unwrap()).stdout
    }

    fn signal(&self, name: &str) {
        processes::signal(&self.process, name);
    }

    /// Asks the agent to end, and waits until it has.
    #[track_caller]
    fn ends_after(self, signal: &str) {
        self.signal(signal);
        self.ends();
    }

    #[track_caller]
    fn ends(self) {
        let has_ended = || processes::has_ended(self.process.id());
        let log = || std::fs::read_to_string(self.folder.path("log")).unwrap_or_default();
        wait(has_ended, "it still runs", log);
    }
}

impl Drop for Agent<'_> {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn configure(folder: &Folder, manifests: &str, more: &str) {
    let text = format!("cache_dir: @cache\nmanifests: [{manifests}]\n{more}\n");
    folder.file("agent.yaml", text.replace('@', &folder.path("")));
}

/// A manifest that runs a line of shell.
fn manifest(folder: &Folder, name: &str, line: &str) {
    let line = line.replace('@', &folder.path(""));
    let text = format!(
        "ccm: {{resources: [exec: {{name: {name}, provider: shell, timeout: 1h, command: \"{line}\"}}]}}\n"
    );
    folder.file(name, text);
}

#[track_caller]
fn wait(condition: impl Fn() -> bool, what: &str, log: impl Fn() -> String) {
    let found = poll(|| condition().then_some(()));
    assert!(found.is_some(), "{what}: {}", log());
}

fn exists(folder: &Folder, name: &str) -> bool {
    folder.names().iter().any(|known| known == name)
}

#[test]
fn hup_reads_the_configuration_again_and_a_wrong_one_changes_nothing() {
    let folder = user_folder();
    manifest(&folder, "one", "echo >@one.done");
    manifest(&folder, "two", "echo >>@two.done");
    let agent = Agent::start(&folder, "@one", "");
    agent.wait_for_log("Applied the manifest");
    assert!(!exists(&folder, "two.done"));
    configure(&folder, "@one, @two", "");
    agent.signal("-HUP");
    agent.wait_for_log("Using the new configuration");
    wait(|| exists(&folder, "two.done"), "two", || agent.log());

    for (wrong, why) in [
        ("intervall: 5m", "did you mean interval?"),
        ("splay: [", "agent.yaml"),
    ] {
        configure(&folder, "@one", wrong);
        agent.signal("-HUP");
        agent.wait_for_log("The old configuration stays in use");
        agent.wait_for_log(why);
    }
    std::fs::remove_file(folder.path("agent.yaml")).unwrap();
    agent.signal("-HUP");
    agent.wait_for_log("agent.yaml does not exist");
    // Both manifests of the last good configuration are still watched.
    std::fs::remove_file(folder.path("two.done")).unwrap();
    manifest(&folder, "two", "echo >>@two.done; true");
    wait(|| exists(&folder, "two.done"), "two again", || agent.log());
    agent.ends_after("-TERM");
}

#[test]
fn a_new_configuration_waits_for_the_run_and_a_hundred_of_them_leave_nothing_behind() {
    let folder = user_folder();
    manifest(
        &folder,
        "slow",
        "echo >>@began; while ! [ -e @go ]; do sleep 0.1; done; echo >>@ended",
    );
    let agent = Agent::start(&folder, "@slow", "");
    wait(|| exists(&folder, "began"), "began", || agent.log());
    agent.signal("-HUP");
    agent.wait_for_log("Using the new configuration");
    assert!(!exists(&folder, "ended"));
    folder.file("go", "");
    wait(|| exists(&folder, "ended"), "ended", || agent.log());

    let starts = || agent.log().matches("msg=\"Starting agent\"").count();
    let reload = || {
        let before = starts();
        agent.signal("-HUP");
        wait(|| starts() > before, "reload", || agent.log());
    };
    let open = || {
        let directory = format!("/proc/{}/fd", agent.process.id());
        std::fs::read_dir(directory).unwrap().count()
    };
    let is_idle = || {
        let status = agent.status();
        status.contains("\"manifests\"") && !status.contains("\"running\"")
    };
    // During a reload, the agent has closed its sockets and gives no status.
    wait(|| starts() == 2 && is_idle(), "idle", || agent.log());
    let before = open();
    (0..100).for_each(|_| reload());
    wait(is_idle, "idle again", || agent.log());
    let is_as_before = || open() <= before;
    wait(is_as_before, "open descriptors", || {
        format!("{} after {before}", open())
    });
    agent.ends_after("-INT");
}

#[test]
fn the_agent_ends_soon_while_a_command_ignores_signals() {
    for signal in ["-TERM", "-INT"] {
        let folder = user_folder();
        let line = format!("trap '' TERM INT HUP; echo >@began; {}", folder.endless());
        manifest(&folder, "deaf", &line);
        let agent = Agent::start(&folder, "@deaf", "");
        wait(|| exists(&folder, "began"), "began", || agent.log());
        agent.ends_after(signal);
    }
}

#[test]
fn the_agent_ends_soon_while_it_waits_for_a_server() {
    for signal in ["-TERM", "-INT"] {
        // It accepts connections and says nothing.
        let silent = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = silent.local_addr().unwrap().port();
        let folder = user_folder();
        context(&folder, port, "me", "secret");
        // This one sends too slowly to finish, and too often to be given up.
        let (asked, request) = channel();
        let (web, _) = serve(None, move |_: &str, out: &mut dyn Write| {
            out.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 1000000\r\n\r\n")?;
            // The test may have ended.
            let _ = asked.send(());
            loop {
                out.write_all(b"#")?;
                std::thread::sleep(Duration::from_millis(100));
            }
        });
        let sources = format!("'http://127.0.0.1:{web}/m.yaml', 'obj://MAN/m.yaml'");
        let agent = Agent::start(&folder, &sources, "");
        let _connection = in_time(move || (request.recv().unwrap(), silent.accept().unwrap()));
        agent.ends_after(signal);
    }
}

#[test]
fn the_agent_ends_soon_while_another_run_or_agent_keeps_it_waiting() {
    for signal in ["-TERM", "-INT"] {
        let folder = user_folder();
        manifest(
            &folder,
            "long",
            &format!("echo >@began; {}", folder.endless()),
        );
        manifest(&folder, "next", "echo >@next.done");
        let mut other = user(&folder, &["apply", "long"]);
        let mut other = other.stdout(Stdio::null()).spawn().unwrap();
        wait(|| exists(&folder, "began"), "began", String::new);
        let agent = Agent::start(&folder, "@next", "");
        let is_waiting = || agent.status().contains("\"running\": \"apply\"");
        wait(is_waiting, "it waits for the other run", || agent.log());
        let second = Agent::with_log(&folder, Stdio::null());
        second.ends_after(signal);
        agent.ends_after(signal);
        assert!(!exists(&folder, "next.done"));
        let log = std::fs::read_to_string(folder.path("log")).unwrap();
        assert!(!log.contains("held by another ccm"), "{log}");
        other.kill().unwrap();
        other.wait().unwrap();
    }
}

#[test]
fn the_agent_works_and_ends_if_nobody_reads_its_log() {
    let folder = user_folder();
    manifest(&folder, "one", "echo >@one.done");
    configure(&folder, "@one", "log_level: debug");
    let (reader, mut writer) = std::io::pipe().unwrap();
    // More than the agent keeps for its reader.
    writer.write_all(&vec![b'x'; 64 << 10]).unwrap();
    let agent = Agent::with_log(&folder, writer);
    wait(|| exists(&folder, "one.done"), "one", String::new);
    for _ in 0..3 {
        agent.signal("-HUP");
    }
    agent.ends_after("-TERM");
    drop(reader);
}

/// A NATS context for a user of a server on this machine.
fn context(folder: &Folder, port: u16, name: &str, password: &str) {
    std::fs::create_dir_all(folder.path("config/nats/context")).unwrap();
    let text = format!(
        "{{\"url\": \"nats://127.0.0.1:{port}\", \"user\": \"{name}\", \"password\": \"{password}\"}}"
    );
    folder.file("config/nats/context/CCM.json", text);
}

#[test]
#[ignore = "needs nats-server"]
fn the_permissions_of_the_page_about_a_fleet_are_enough_for_the_agent() {
    let page = blocks(include_str!("../../docs/fleet/setup.md"));
    let (_, configuration) = page
        .iter()
        .find(|(info, _)| *info == "text nats.conf")
        .unwrap();
    let (_, users) = configuration.split_once('\n').unwrap();
    let server = Server::with(users).unwrap();
    let url = format!("nats://admin:choose-one@127.0.0.1:{}", server.port);
    let mut admin = ccm_nats::Client::new(ccm_nats::Options::new(&url).unwrap());
    let bucket = ccm_nats::jetstream::object_stream("FLEET");
    admin.create_stream(&bucket, soon()).unwrap();
    let folder = user_folder();
    let (_, login) = page.iter().find(|(info, _)| *info == "json fleet").unwrap();
    std::fs::create_dir_all(folder.path("config/nats/context")).unwrap();
    let login = super::network::for_one_server(login, &server.url());
    folder.file("config/nats/context/CCM.json", login);
    let mut publish = |revision: &str| {
        let line = format!("echo >@{revision}");
        manifest(&folder, "m.yaml", &line);
        let mut text = File::open(folder.path("m.yaml")).unwrap();
        let stored = admin.put_object("FLEET", "m.yaml", &mut text, PATIENCE);
        stored.unwrap();
    };
    publish("first");
    let agent = Agent::start(&folder, "'obj://FLEET/m.yaml'", "interval: 1h");
    wait(|| exists(&folder, "first"), "first", || agent.log());
    // The interval is long: only an announcement can lead to this run.
    publish("second");
    wait(|| exists(&folder, "second"), "second", || agent.log());
    let log = agent.log();
    assert!(!log.contains("level=ERROR"), "{log}");
    agent.ends_after("-TERM");
}

#[test]
fn a_short_command_finishes_when_the_agent_ends() {
    // The agent gives a command two seconds. A machine that takes longer gets another attempt.
    let has_finished = wait_for("an attempt in time", || {
        let folder = user_folder();
        let line = format!(
            "echo >@began; {}; sleep 1; echo >@ended",
            folder.until("go")
        );
        manifest(&folder, "short", &line);
        let agent = Agent::start(&folder, "@short", "");
        wait(|| exists(&folder, "began"), "began", || agent.log());
        let asked = Instant::now();
        agent.signal("-TERM");
        folder.file("go", "");
        agent.ends();
        let has_finished = exists(&folder, "ended");
        (has_finished || asked.elapsed() < Duration::from_secs(2)).then_some(has_finished)
    });
    assert!(has_finished);
}

/// The address of a server that always sends the present content of a file.
fn served(folder: &Folder, name: &str) -> String {
    let path = folder.path(name);
    let answer = move |head: &str, out: &mut dyn Write| bytes(std::fs::read(&path)?)(head, out);
    format!("'http://127.0.0.1:{}/{name}'", serve(None, answer).0)
}

#[test]
fn a_mistake_does_not_replace_the_last_good_manifest_or_data() {
    let folder = user_folder();
    manifest(&folder, "site", "echo >@{{ Data.name }}");
    folder.file("data", "data: {name: done}");
    let data = format!("external_data_url: {}", served(&folder, "data"));
    let agent = Agent::start(&folder, &served(&folder, "site"), &data);
    agent.wait_for_log("Applied the manifest");
    std::fs::remove_file(folder.path("done")).unwrap();
    folder.file("site", "ccm: {resources: [exec: {name: x, comand: x}]}");
    folder.file("data", r#"{"error": "try later"}"#);
    agent.signal("-HUP");
    agent.wait_for_log("did you mean command");
    agent.wait_for_log("neither `data` nor `overrides`");
    wait(|| exists(&folder, "done"), "done", || agent.log());
}

#[test]
fn a_stored_bundle_is_refused_when_its_key_is_removed() {
    let folder = user_folder();
    let key = folder.path("config/choria/ccm/keys/k.pub");
    for directory in ["site", "config/choria/ccm/keys"] {
        std::fs::create_dir_all(folder.path(directory)).unwrap();
    }
    manifest(&folder, "site/manifest.yaml", "true");
    for line in [
        "bundle keygen -s k -p k.pub",
        "bundle create site -o s.ccm --key k",
    ] {
        let words: Vec<&str> = line.split(' ').collect();
        assert!(user(&folder, &words).output().unwrap().status.success());
    }
    std::fs::rename(folder.path("k.pub"), &key).unwrap();
    let agent = Agent::start(&folder, &served(&folder, "s.ccm"), "");
    agent.wait_for_log("Applied the manifest");
    std::fs::remove_file(key).unwrap();
    agent.signal("-HUP");
    agent.wait_for_log("no longer trusted");
}

#[test]
fn the_status_says_what_fails_and_why() {
    let folder = user_folder();
    manifest(&folder, "broken", "echo no disk >&2; false");
    let check = format!("health_checks: [command: test ! -e {}]", folder.path("ill"));
    folder.file(
        "checked",
        format!("ccm: {{resources: [exec: {{name: expr 6 + 36, logoutput: true, {check}}}]}}"),
    );
    let agent = Agent::start(&folder, "@checked, @broken", "health_check_interval: 1s");
    let shows = |text: &str| wait(|| agent.status().contains(text), text, || agent.status());
    shows("exec#broken: ");
    shows("no disk");
    folder.file("ill", "");
    shows("\"unhealthy\"");
    agent.wait_for_log("msg=42");
}

#[test]
fn the_last_of_two_configurations_during_a_run_is_used() {
    let folder = user_folder();
    manifest(
        &folder,
        "slow",
        "echo >@began; until [ -e @go ]; do sleep 0.1; done",
    );
    let agent = Agent::start(&folder, "@slow", "");
    wait(|| exists(&folder, "began"), "began", || agent.log());
    for (before, name) in ["one", "two"].into_iter().enumerate() {
        manifest(&folder, name, &format!("echo >@{name}.done"));
        configure(&folder, &format!("@{name}"), "");
        agent.signal("-HUP");
        let is_read = || agent.log().matches("new configuration").count() > before;
        wait(is_read, name, || agent.log());
    }
    folder.file("go", "");
    wait(|| exists(&folder, "two.done"), "two", || agent.log());
}
