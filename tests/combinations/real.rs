//! The real binary in a throw-away machine.
//!
//! [`enter`] starts the calling test again inside that machine, which `enter.sh` makes.

use std::fs;
use std::io::Write;
use std::process::{Command, Output, Stdio};

use ccm_core::host::Files;
use ccm_nats::jetstream::key_value_stream;
use ccm_nats::{Client, Deadline};
use ccm_platform::Linux;

use super::machine::{Machine, Mode, Ran, SOURCES, install, put};
use super::site::{Entry, Resource, Site};
use super::support::waiting::{PATIENCE, wait_for};
use super::support::{Folder, signals};

pub(crate) struct Real {
    host: Linux,
    nats: Option<Client>,
}

/// Where the system for `--root` is.
pub(crate) const DISK: &str = "/disk";
pub(crate) const MANIFEST: &str = "/site/manifest.yaml";

/// Runs a function in a throw-away machine.
pub(crate) fn enter(test: impl FnOnce(&mut Real)) {
    signals::heed();
    let program = std::env::current_exe().unwrap();
    // This process replaces /etc, so it must be sure where it is.
    if std::process::id() == 1 && program.as_os_str() == "/programs/test" {
        let host = Linux::new().without_sync();
        return test(&mut Real { host, nats: None });
    }
    let (folder, thread) = (Folder::new(), std::thread::current());
    let here = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/combinations");
    let output = Command::new("unshare")
        .args([
            "--mount",
            "--uts",
            "--net",
            "--pid",
            "--fork",
            "--kill-child",
        ])
        .args(["sh", &format!("{here}/enter.sh"), &folder.path("")])
        .args([&format!("{here}/tools.sh"), env!("CARGO_BIN_EXE_ccm")])
        .args([nats_server().unwrap_or_default(), program])
        .args([thread.name().unwrap(), "--exact", "--include-ignored"])
        .arg("--nocapture")
        .output()
        .unwrap();
    let printed = printed(&output);
    println!("{printed}");
    assert!(output.status.success() && printed.contains(" 1 passed"));
}

fn nats_server() -> Option<std::path::PathBuf> {
    let path = std::env::var_os("PATH")?;
    let on_path = std::env::split_paths(&path).map(|folder| folder.join("nats-server"));
    let named = std::env::var_os("NATS_SERVER").map(Into::into);
    named.into_iter().chain(on_path).find(|path| path.is_file())
}

/// Both streams of a call.
pub(crate) fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stdout[..], &output.stderr].concat()).into_owned()
}

/// A call of a program in `/site`.
pub(crate) fn command(program: &str, arguments: &[&str]) -> Command {
    let mut command = Command::new(program);
    command.args(arguments).current_dir("/site").env_clear();
    command.env("PATH", "/usr/local/bin:/usr/bin:/bin");
    // A slow machine must not add lines to the output.
    command.env("CCM_NOTICE_AFTER", "1h");
    command.env("HOME", "/root").stdin(Stdio::null());
    command
}

/// Runs ccm with this standard input.
pub(crate) fn ccm(arguments: &[&str], input: &str) -> Output {
    let (reader, mut writer) = std::io::pipe().unwrap();
    writer.write_all(input.as_bytes()).unwrap();
    drop(writer);
    command("ccm", arguments).stdin(reader).output().unwrap()
}

/// Encrypts data with age, and names the file in a manifest.
pub(crate) fn add_secrets(manifest: &str, data: &serde_json::Value) {
    let script = "key=/root/.config/choria/ccm/identity; mkdir -p ${key%/*}
        [ -e $key ] || age-keygen -o $key 2>/dev/null
        printf '{\"data\": %s}' \"$1\" | age -e -i $key >\"$0.age\"
        echo \"  secrets: [${0##*/}.age]\" >>\"$0\"";
    let mut shell = command("sh", &["-ec", script, manifest, &data.to_string()]);
    assert!(shell.status().unwrap().success());
}

/// The flags that make this machine the target of `--host`.
pub(crate) fn to_this_machine() -> [&'static str; 4] {
    // The last argument of ssh is the command.
    fs::write("/tmp/ssh", "for last; do :; done; cd /; eval \"$last\"").unwrap();
    ["--host", "box", "--ssh", "sh /tmp/ssh"]
}

impl Real {
    pub(crate) fn write_manifests(site: &Site) {
        for (name, text) in site.manifests() {
            fs::write(format!("/site/{name}"), text).unwrap();
        }
    }

    pub(crate) fn apply_tarball(&mut self, site: &Site) -> Ran {
        Self::write_manifests(site);
        pack("/tmp/site.tgz", "/site");
        run(&["/tmp/site.tgz"])
    }

    /// Sends a machine's manifest with `--host`. It applies the site through `..` if a secret says
    /// so. The site is not a `manifest.yaml`, so only the files that it names are sent.
    pub(crate) fn apply_from_repository(&mut self, site: &Site) -> Ran {
        Self::write_manifests(site);
        fs::rename(MANIFEST, "/site/shared.yaml").unwrap();
        let top =
            "ccm:\n  resources: [apply: {name: ../site/shared.yaml, control: {if: Data.on}}]\n";
        put("/hosts/box.yaml", Entry::File(top), &mut self.host);
        add_secrets("/hosts/box.yaml", &serde_json::json!({"on": true}));
        run(&[&["/hosts/box.yaml"][..], &to_this_machine()].concat())
    }

    pub(crate) fn apply_to_disk(&mut self, site: &Site) -> Ran {
        Self::write_manifests(site);
        self.reset_disk(site);
        run(&["/site", "--root", DISK])
    }

    pub(crate) fn reset_disk(&mut self, site: &Site) {
        clear(DISK);
        install(site, DISK, &mut self.host);
    }

    /// Starts a NATS server with the buckets `SECRETS` and `STATUS`. It ends with the machine.
    #[allow(clippy::zombie_processes)]
    pub(crate) fn start_server(&mut self) {
        const URL: &str = "nats://127.0.0.1:4222";
        let context = Entry::File(r#"{"url": "nats://127.0.0.1:4222"}"#);
        put(
            "/root/.config/nats/context/CCM.json",
            context,
            &mut self.host,
        );
        let mut server = Command::new("/programs/nats-server");
        server.args(["-a", "127.0.0.1", "-js", "-sd", "/tmp/store"]);
        server.stderr(Stdio::null()).spawn().unwrap();
        let mut client = Client::new(ccm_nats::Options::new(URL).unwrap());
        for bucket in ["SECRETS", "STATUS"] {
            let stream = key_value_stream(bucket);
            wait_for("the server", || client.create_stream(&stream, soon()).ok());
        }
        self.nats = Some(client);
    }

    pub(crate) fn nats(&mut self) -> &mut Client {
        self.nats.as_mut().unwrap()
    }
}

pub(crate) fn soon() -> Deadline {
    Deadline::after(PATIENCE)
}

impl Machine for Real {
    fn reset(&mut self, site: &Site) {
        clear("");
        install(site, "", &mut self.host);
        if fs::metadata("/site").is_err() {
            for (path, text) in SOURCES {
                put(path, Entry::File(text), &mut self.host);
            }
            pack("/site/tree.tgz", "/site/packed");
        }
        fs::write("/proc/sys/kernel/hostname", "box").unwrap();
        for name in ["ip_default_ttl", "tcp_fin_timeout"] {
            fs::write(format!("/proc/sys/net/ipv4/{name}"), "64").unwrap();
        }
    }

    fn apply(&mut self, site: &Site, mode: Mode) -> Ran {
        Self::write_manifests(site);
        match mode {
            Mode::Plain => run(&[MANIFEST]),
            Mode::Dry => run(&[MANIFEST, "--noop"]),
            Mode::Undoable => run(&[MANIFEST, "--undoable"]),
            Mode::KilledAfter(count) => {
                let mut site = site.clone();
                let kill = serde_json::json!({"name": "kill -KILL $PPID", "provider": "shell"});
                let at = count.min(site.resources.len());
                site.resources.insert(at, Resource::new("exec", &kill));
                Self::write_manifests(&site);
                let output = ccm(&["apply", MANIFEST], "");
                assert_eq!(output.status.code(), None, "{}", printed(&output));
                Ran::default()
            }
        }
    }

    fn undo(&mut self) -> Vec<String> {
        let output = ccm(&["undo"], "");
        let text = printed(&output);
        let errors = text.lines().filter(|line| line.contains("level=ERROR"));
        let errors: Vec<String> = errors.map(String::from).collect();
        assert_eq!(output.status.success(), errors.is_empty(), "{text}");
        errors
    }

    fn files(&self) -> &dyn Files {
        &self.host
    }
}

/// Removes the system at `root`.
fn clear(root: &str) {
    for top in ["etc", "home", "run", "srv", "sys", "var"] {
        let path = format!("{root}/{top}");
        if fs::metadata(&path).is_ok() {
            fs::remove_dir_all(path).unwrap();
        }
    }
}

fn pack(archive: &str, folder: &str) {
    let mut tar = command("tar", &["czf", archive, "-C", folder, "."]);
    assert!(tar.status().unwrap().success());
}

fn run(arguments: &[&str]) -> Ran {
    let output = ccm(&[&["apply", "--format", "json"], arguments].concat(), "");
    let code = output.status.code();
    assert!(matches!(code, Some(0 | 4)), "{}", printed(&output));
    Ran {
        events: events(&String::from_utf8_lossy(&output.stdout)),
        warnings: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

/// The events in the output of `--format json`.
pub(crate) fn events(output: &str) -> Vec<serde_json::Value> {
    let lines = output.lines();
    let lines = lines.map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    lines.filter(|it| it.get("event_id").is_some()).collect()
}
