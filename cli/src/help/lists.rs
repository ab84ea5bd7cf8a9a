//! General reference material for `docs/reference` and the manual pages: commands, exit codes,
//! files, environment variables, facts, and the agent's configuration.

use ccm_core::agent::config::KEYS;
use ccm_core::engine::summary::EXIT_CODES;
use ccm_platform::environment::VARIABLES;
use ccm_platform::facts::FACTS;

use super::{commands, schema};
use crate::exit;

/// A name and its description, which may contain inline code in backquotes.
pub(super) type Row = (String, &'static str);

/// The exit codes of a run, and those of all commands.
pub(super) fn exit_codes() -> Vec<Row> {
    let mut codes = [EXIT_CODES, exit::CODES].concat();
    codes.sort_unstable_by_key(|(code, _)| *code);
    let row = |(code, about): (u8, _)| (code.to_string(), about);
    codes.into_iter().map(row).collect()
}

pub(super) fn variables() -> Vec<Row> {
    let rows = VARIABLES.iter();
    rows.map(|variable| (variable.name.into(), variable.about))
        .collect()
}

pub(super) fn facts() -> Vec<Row> {
    let rows = FACTS.iter();
    rows.map(|(path, about)| ((*path).into(), *about)).collect()
}

pub(super) fn files() -> Vec<Row> {
    let rows = FILES.iter();
    rows.map(|(path, about)| ((*path).into(), *about)).collect()
}

/// The files that ccm reads by default or uses for its state, each with a description.
const FILES: &[(&str, &str)] = &[
    ("/etc/choria/ccm/agent.yaml", "configuration of the agent"),
    ("/etc/choria/ccm/facts.json", OWN_FACTS),
    ("/etc/choria/ccm/facts.yaml", OWN_FACTS),
    ("/etc/choria/ccm/facts.d/", OWN_FACTS),
    (
        "/etc/choria/ccm/keys/",
        "`*.pub`: public keys whose bundles are trusted",
    ),
    (
        "/etc/choria/ccm/identity",
        "the private key for encrypted data",
    ),
    (
        "/etc/choria/ccm/policy.yaml",
        "the policy for signatures: `require_signature` and `unsigned_data`",
    ),
    (
        "/etc/choria/ccm/undo.yaml",
        "the settings for undo: `always`, `max_runs`, `max_size` and `reboot_if_needed`",
    ),
    (
        ".env",
        "environment variables for templates, in the working directory",
    ),
    (
        ".hiera",
        "data for the templates of `ccm ensure`, in the working directory",
    ),
    (
        "/var/lib/ccm/backups/",
        "old content of files with `backup: true` and of replaced cron jobs, named by its SHA-256",
    ),
    (
        "/var/lib/ccm/bundles/",
        "the last version and run of each bundle, and the addresses that must deliver signed ones",
    ),
    (
        "/var/lib/ccm/journal/",
        "what `ccm undo` needs to take runs back, with the old content of files",
    ),
    (
        "/var/lib/ccm/pending",
        "restarts, reloads and commands that `subscribe` has left for the next run. \
         Also awaited reboots, and their count",
    ),
    (
        "/var/lib/ccm/sites",
        "what each site with `retire` names and owns on this machine. Without this file, nothing is retired",
    ),
    (
        "/var/lib/ccm/source/",
        "what the agent got from servers, for a start without a network",
    ),
    (
        "/var/lib/ccm/time",
        "the start date of the newest accepted certificate, for machines without a clock",
    ),
    ("/var/lib/ccm/ccm-for-boot", FOR_BOOT),
    ("/var/lib/ccm/ccm-for-boot.d/", FOR_BOOT),
    (
        "/var/lib/ccm/displaced-*/",
        "files edited during a trial, which the undo script replaced at boot",
    ),
    ("/var/lib/ccm/answers/", RECORDS),
    ("/var/lib/ccm/archives", RECORDS),
    ("/var/lib/ccm/cron/", RECORDS),
    ("/var/lib/ccm/downloaded-packages/", RECORDS),
    ("/var/lib/ccm/downloads", RECORDS),
    ("/var/lib/ccm/marked-packages", RECORDS),
    ("/var/lib/ccm/package-lists-fetched", RECORDS),
    ("/var/lib/ccm/package-lists-tried", RECORDS),
    ("/var/lib/ccm/runlevels/", RECORDS),
    ("/var/lib/ccm/scaffolds/", RECORDS),
    ("/var/lib/ccm/stale-package-lists", RECORDS),
    ("/var/lib/ccm/unfinished", RECORDS),
    (
        "/etc/ccm-state/",
        "used instead of `/var/lib/ccm` where `/var/lib` is RAM and `/etc` is not RAM and is writable, also by `--remount`, as on OpenWrt; \
         `backups/`, `cron/`, `downloaded-packages/`, `package-lists-fetched`, `package-lists-tried` and `stale-package-lists` stay in RAM",
    ),
    ("/lib/upgrade/keep.d/ccm-files", KEPT),
    ("/lib/upgrade/keep.d/ccm-state", KEPT),
    (
        "/etc/apk/protected_paths.d/ccm.list",
        "on a diskless Alpine: the paths that `lbu commit` must also save",
    ),
    (
        "/var/cache/apt/archives/ccm-private/",
        "apt's cache while it installs a file whose version a mirror has too",
    ),
    (
        "/etc/ccm-undo/",
        "while a trial is open: the old `/etc/fstab` for the next boot, and the old ccm if the trial \
         replaces it",
    ),
    (
        "/tmp/ccm-*/",
        "the ccm that `--host` has sent; in `/dev/shm` or `/run` if `/tmp` is not RAM, is full or allows no programs",
    ),
    (
        "/var/lib/ccm-0/",
        "the same for root, if none of those three allows programs",
    ),
    (
        "/run/ccm.lock",
        "keeps two runs apart; without `/run`, this file and those of the agent are in `/var/run`",
    ),
    ("/run/ccm-agent-*.lock", OF_AGENT),
    ("/run/ccm-agent-*.work", OF_AGENT),
    ("/run/ccm-agent-*.restart", OF_AGENT),
    ("/run/ccm-agent-*.sock", OF_AGENT),
    ("/run/ccm-agent-*.run", OF_AGENT),
    ("/run/ccm-agent-*.state/", READ_ONLY),
    ("/run/ccm-downloads", READ_ONLY),
    ("/run/ccm-pending/", READ_ONLY),
    (
        "/run/ccm-refused-downloads",
        "downloads with a wrong checksum; remove it to fetch them again at once",
    ),
    ("/run/ccm-trial*", UNTIL_BOOT),
    ("/run/ccm-unflushed", UNTIL_BOOT),
    ("/run/ccm-writable", UNTIL_BOOT),
    ("/var/run/ccm-boot/", UNTIL_BOOT),
    ("/var/run/ccm-firewall", UNTIL_BOOT),
    ("/var/run/ccm-jobs/", UNTIL_BOOT),
    ("/var/run/ccm-peers", UNTIL_BOOT),
    ("/var/run/ccm-wireguard", UNTIL_BOOT),
];

// Neighbours with one description share an item.
const OWN_FACTS: &str = "your own facts; `ccm help facts` says in which order they are merged";
const OF_AGENT: &str =
    "the locks, sockets and restart record of the agent; one set for each `cache_dir`";
const FOR_BOOT: &str =
    "the ccm or the script with which the next boot undoes an open trial of `--host`";
const RECORDS: &str = "what resources have done, or have left unfinished, for the next run";
const READ_ONLY: &str = "the agent's cache, downloads' versions and pending refreshes, if the state directory is read-only";
const UNTIL_BOOT: &str = "the state of trials, flushes, remounts, services, the firewall and WireGuard, until the next boot";
const KEPT: &str = "what OpenWrt's `sysupgrade` keeps for ccm";

/// Explains how the paths in [`FILES`] differ for users other than root.
pub(super) const FILES_OF_USERS: &str = "\
These are the paths for root. Other users have `$XDG_CONFIG_HOME/choria/ccm` (`~/.config/choria/ccm`) besides \
`/etc/choria/ccm`, `$XDG_STATE_HOME/ccm` (`~/.local/state/ccm`) instead of `/var/lib/ccm`, and `$XDG_RUNTIME_DIR` \
instead of `/run`. ccm uses a file in the configuration or working directory only if no other \
user can write it.";

/// The keys of `agent.yaml`, each with its meaning and its default.
pub(super) fn agent_keys() -> impl Iterator<Item = (&'static str, String)> {
    KEYS.iter().map(|key| {
        let default = match key.default {
            "" => String::new(),
            text if text == "off" || text.contains('`') => format!(" (default: {text})"),
            text => format!(" (default: `{text}`)"),
        };
        (key.name, format!("{}{default}", key.about))
    })
}

/// The start of the page of facts.
const USUAL_FACTS: &str = "\
## The usual facts

| fact | example |
|---|---|
| `host.info.hostname` | gate |
| `host.info.fqdn` | gate.example.org |
| `host.info.platform` | ubuntu |
| `host.info.platformFamily` | debian |
| `host.info.platformVersion` | the OS version, 24.04 |
| `host.info.packageCodename` | noble |
| `host.info.packageArch` | arm64 |
| `network.default_ipv4` | the IP address, 192.0.2.3 |
| `network.interfaces[].hardwareAddr` | the MAC address |
| `memory.virtual.total` | 1073741824 |
| `partition.usage[].free` | the free disk space |
| `cpu.info` | `len(Facts.cpu.info)` is 4 |
";

/// The pages of `docs/reference`: names, titles and texts.
pub(super) fn pages() -> [(&'static str, &'static str, String); 6] {
    let facts = format!(
        "`ccm facts` prints the facts of a machine. A manifest reads them as `{{{{ Facts.host.info.hostname }}}}`. \
         `[]` stands for each item of a list, and sizes are in bytes. \
         To add custom facts, see `ccm help facts`.\n\n{USUAL_FACTS}\n## All facts\n\n{}",
        list(&facts())
    );
    let files = format!("{FILES_OF_USERS}\n\n{}", list(&files()));
    let environment = format!(
        "A manifest reads any variable as [`Environ.NAME`](functions.md#expressions), and gives \
         one to a command with [`environment`](exec.md). ccm itself reads these:\n\n{}",
        list(&variables())
    );
    [
        ("commands", "Commands", commands::page()),
        ("configuration", "Configuration keys", configuration()),
        ("environment", "Environment variables", environment),
        ("exit-codes", "Exit codes", list(&exit_codes())),
        ("facts", "Facts", facts),
        ("files", "Files", files),
    ]
}

fn configuration() -> String {
    let manifest = schema::keys().into_iter();
    let manifest: String = manifest.map(|(key, about)| item(&key, &about)).collect();
    let agent: String = agent_keys().map(|(key, about)| item(key, &about)).collect();
    format!(
        "Unknown keys are errors, except top-level keys that begin with `x-`.\n\n\
         ## A manifest\n\n{manifest}\n\
         The keys of resources are on the pages of their [types](README.md).\n\n\
         ## The agent\n\nThese keys go in `/etc/choria/ccm/agent.yaml`, or the `--config` file. \
         [agent.md](../fleet/agent.md) explains how they work together.\n\n{agent}\n\
         ## Other files\n\nSee [policy.yaml](../fleet/bundles.md#require-signatures), [undo.yaml](../undo.md#the-journal) and \
         the [NATS context](../fleet/nats.md#which-server).\n"
    )
}

/// A list in which consecutive names with the same meaning share an item.
fn list(rows: &[Row]) -> String {
    let mut list = String::new();
    for same in rows.chunk_by(|one, next| one.1 == next.1) {
        let names: Vec<&str> = same.iter().map(|(name, _)| &**name).collect();
        list += &item(&names.join("`, `"), same[0].1);
    }
    list
}

fn item(name: &str, about: &str) -> String {
    format!("- `{name}`: {about}\n")
}
