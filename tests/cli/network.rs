//! `docs/fleet/setup.md` with a single server and without TLS: somebody who publishes, and the
//! machines. `tests/cases/mesh/cluster-of-the-page.sh` follows the whole page word for word.

use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::process::{Command, Stdio};

use super::call::{Ended, command, ended};
use super::mesh::blocks;
use super::nats::server::Server;
use super::support::Folder;

const SETUP: &str = include_str!("../../docs/fleet/setup.md");

/// The servers and their certificate, as the contexts of the page name them.
const SERVERS: &str = concat!(
    "tls://n1.nats.example.net,tls://n2.nats.example.net,tls://n3.nats.example.net",
    r#"", "ca": "/etc/nats/nats.pem"#
);

/// A text of the page, for a single server without TLS.
pub(super) fn for_one_server(text: &str, url: &str) -> String {
    text.replace(SERVERS, url).replace(" --replicas 3", "")
}

/// What the page has made so far.
struct Page {
    folder: Folder,
    server: Option<Server>,
}

impl Page {
    /// A text of the page, with the paths and the server of this test.
    fn here(&self, text: &str) -> String {
        let owner = std::fs::metadata(self.folder.path("")).unwrap();
        let address = self.server.as_ref().map(|server| server.url());
        for_one_server(text, &address.unwrap_or_default())
            .replace("/etc/", &self.folder.path("etc/"))
            .replace("owner: root", &format!("owner: {}", owner.uid()))
            .replace("group: root", &format!("group: {}", owner.gid()))
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.folder.path(name);
        std::fs::create_dir_all(Path::new(&path).parent().unwrap()).unwrap();
        std::fs::write(path, self.here(text)).unwrap();
    }

    /// A call of ccm, or of a shell, with the context of a user.
    fn call(&self, user: &str, mut command: Command) -> Ended {
        command.env("XDG_CONFIG_HOME", self.folder.path(user));
        command.env("XDG_STATE_HOME", self.folder.path("state"));
        ended(command.stdin(Stdio::null()).output().unwrap())
    }

    /// Runs the lines that begin with `$`. What follows one of them is its output.
    fn run(&self, user: &str, text: &str, outcome: &str) {
        for call in text.split("$ ").skip(1) {
            let (line, expected) = call.split_once('\n').unwrap();
            let ended = self.call_line(user, line);
            let output = format!("{}{}", ended.stdout, ended.stderr);
            assert_eq!(ended.code != 0, !outcome.is_empty(), "{line}: {output}");
            let is_refused = output.contains("Permissions Violation");
            assert_eq!(is_refused, outcome == "refused", "{line}: {output}");
            let expected = Ended {
                stdout: self.here(expected),
                ..Ended::default()
            };
            if line.starts_with("ccm mesh status") {
                assert_eq!(states(&ended.stdout), states(&expected.stdout), "{line}");
            } else if !expected.stdout.is_empty() {
                assert_eq!(ended.timeless(), expected.timeless(), "{line}");
            }
        }
    }

    fn call_line(&self, user: &str, line: &str) -> Ended {
        let line = self.here(line);
        let mut words: Vec<&str> = line.split(' ').collect();
        if words.remove(0) == "nats" {
            let mut nats = Command::new("nats");
            nats.args(words);
            return self.call(user, nats);
        }
        let node = line.split_once("obj://FLEET/").unwrap_or_default().1;
        let node = node.split('.').next().unwrap_or_default();
        if words[0] == "apply" {
            // All machines of the page are this one. Root has one state directory for all of them.
            words.extend(["--allow-rollback", "--node", node]);
        }
        self.call(user, command(&self.folder, &words))
    }

    /// Runs the lines of `admin` while the machines apply their manifests again and again.
    /// `tests/cases/roll-out` has roll-outs with agents.
    fn roll_out(&self, text: &str, outcome: &str) {
        std::thread::scope(|scope| {
            let admin = scope.spawn(|| self.run("admin", text, outcome));
            for node in ["nas", "gw", "laptop"].iter().cycle() {
                if admin.is_finished() {
                    break;
                }
                let flags = "--key /etc/fleet.pub --registration-destination jetstream --report-to kv://FLEET_STATUS";
                let line = format!("ccm apply obj://FLEET/{node}.ccm {flags}");
                self.call_line(user_of(node), &line);
            }
        });
    }

    /// Replaces the module that comes with ccm by one that writes below the folder of this test,
    /// and not to the real `/etc`.
    fn move_built_in(&self) {
        let show = ["mesh", "modules", "--show", "network"];
        let module = self.call("admin", command(&self.folder, &show)).stdout;
        assert!(module.contains("path: /etc/hosts"), "{module}");
        self.write("modules/network/module.yaml", &module);
    }

    /// A machine as it was installed, with the public key.
    fn install(&self) {
        // The directory may not exist.
        let _ = std::fs::remove_dir_all(self.folder.path("etc"));
        self.write("etc/hosts", "127.0.0.1 localhost\n");
        let key = self.folder.path("fleet.pub");
        std::fs::copy(key, self.folder.path("etc/fleet.pub")).unwrap();
    }

    /// Checks a configuration of the agent. `tests/cli/agent.rs` runs one with the permissions of
    /// the page.
    fn check_agent(&self, name: &str, text: &str) {
        self.write(name.trim_start_matches('/'), text);
        let config = self.folder.path(name.trim_start_matches('/'));
        let check = ["agent", "--check", "--config", &config];
        let ended = self.call("fleet", command(&self.folder, &check));
        assert_eq!(ended.code, 0, "{}", ended.stderr);
        assert!(ended.stdout.contains("  obj://FLEET/"), "{}", ended.stdout);
    }

    /// Runs the command of a line of a crontab on the machine `nas`.
    fn cron(&self, line: &str) {
        self.install();
        let command =
            self.here(line.splitn(7, ' ').nth(6).unwrap()) + " --allow-rollback --node nas";
        let programs = self.folder.path("bin");
        self.write("bin/hostname", "#!/bin/sh\necho nas\n");
        let mode = std::fs::Permissions::from_mode(0o755);
        std::fs::set_permissions(self.folder.path("bin/hostname"), mode).unwrap();
        std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_ccm"), self.folder.path("bin/ccm")).unwrap();
        let mut shell = Command::new("/bin/sh");
        shell
            .args(["-c", &command])
            .current_dir(self.folder.path(""));
        shell.env("PATH", format!("{programs}:/usr/bin:/bin"));
        let ended = self.call("nas", shell);
        assert_eq!(ended.code, 0, "{}{}", ended.stdout, ended.stderr);
        assert!(std::fs::metadata(self.folder.path("etc/files.conf")).is_ok());
    }
}

/// The NATS user of a machine.
fn user_of(node: &str) -> &str {
    if node == "nas" { node } else { "fleet" }
}

/// The words of `ccm mesh status`, without revisions and ages.
fn states(output: &str) -> Vec<&str> {
    let words = output.lines().flat_map(|line| {
        let has_columns = line.contains("  ");
        let words = line.split_whitespace().enumerate();
        words.filter(move |(column, _)| !has_columns || !matches!(column, 2 | 3))
    });
    words.map(|(_, word)| word).collect()
}

#[test]
#[ignore = "needs nats-server, nats"]
fn the_page_about_a_fleet_does_what_it_says() {
    let (start, _) = SETUP.split_once("## Give one machine a manifest").unwrap();
    let cluster = ["console certificate", "text server.conf", "console server"];
    let mut steps = blocks(start);
    steps.retain(|(info, _)| !cluster.contains(info));
    follow(steps);
}

#[test]
#[ignore = "needs nats-server, nats"]
fn the_users_of_the_page_can_find_services_read_secrets_and_change_the_key() {
    let mut steps = blocks(SETUP);
    steps.retain(|(info, _)| *info == "text nats.conf" || info.starts_with("json "));
    steps.extend(blocks(include_str!("transcripts/fleet.md")));
    follow(steps);
}

/// Writes the files and runs the commands of fenced blocks, in their order.
fn follow(steps: Vec<(&str, String)>) {
    let mut page = Page {
        folder: Folder::new(),
        server: None,
    };
    page.move_built_in();
    for (info, text) in steps {
        match info.split_once(' ').unwrap_or((info, "")) {
            ("text", "nats.conf") => {
                // A server of the tests has a directory of its own.
                let (storage, users) = text.split_once('\n').unwrap();
                assert_eq!(storage, "jetstream: { store_dir: \"/var/lib/nats\" }");
                page.server = Some(Server::with(users).unwrap());
            }
            ("json", user) => page.write(&format!("{user}/nats/context/CCM.json"), &text),
            ("yaml", name) if name.ends_with("/agent.yaml") => page.check_agent(name, &text),
            ("yaml", name) => page.write(name.trim_start_matches('/'), &text),
            ("console", "admin") => page.run("admin", &text, ""),
            ("console", "admin fails") => page.run("admin", &text, "fails"),
            ("console", "rollout") => page.roll_out(&text, ""),
            ("console", "rollout fails") => page.roll_out(&text, "fails"),
            ("console", how) => {
                let (node, outcome) = how.split_once(' ').unwrap_or((how, ""));
                page.install();
                page.run(user_of(node), &text, outcome);
                let hosts = std::fs::read_to_string(page.folder.path("etc/hosts")).unwrap();
                assert!(hosts.contains("10.20.0.1 gw.mesh.example gw"), "{hosts}");
            }
            ("text", "/etc/cron.d/ccm") => page.cron(text.trim_end()),
            ("text", name) => {
                let found = std::fs::read_to_string(page.here(name)).unwrap();
                assert_eq!(found, text, "{name}");
            }
            other => panic!("an unknown kind of block: {other:?}"),
        }
    }
    // The user of the machines cannot change what they fetch.
    let publish = ["mesh", "publish", "FLEET", "--key", "fleet.key"];
    page.write("mesh.yaml", "machines: {gw: {}}\n");
    let refused = page.call("fleet", command(&page.folder, &publish));
    assert_eq!(refused.code, 1, "{}", refused.stdout);
    assert!(
        refused.stderr.contains("Permissions Violation"),
        "{}",
        refused.stderr
    );
}
