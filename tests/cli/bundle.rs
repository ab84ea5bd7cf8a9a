//! Signed bundles: creating, verifying, applying and refusing them.

use std::process::{Command, Stdio};

use super::call::{Ended, ended, is_root, user, user_folder};
use super::support::Folder;
use super::waiting::{poll, wait_until};
use super::web::server::{self, serve};

/// Calls ccm at the time 0, so that the versions of bundles count from 1.
fn ccm(folder: &Folder, arguments: &[&str]) -> Ended {
    let mut command = user(folder, arguments);
    ended(command.env("SOURCE_DATE_EPOCH", "0").output().unwrap())
}

#[track_caller]
fn well(folder: &Folder, line: &str) -> String {
    let ended = ccm(folder, &line.split(' ').collect::<Vec<_>>());
    assert_eq!(ended.code, 0, "{line}: {}{}", ended.stdout, ended.stderr);
    ended.stdout
}

#[track_caller]
fn refused(folder: &Folder, line: &str, why: &str) {
    let ended = ccm(folder, &line.split(' ').collect::<Vec<_>>());
    assert_eq!((ended.code, ended.stdout.as_str()), (1, ""), "{line}");
    assert!(ended.stderr.contains(why), "{line}: {}", ended.stderr);
}

/// A folder with keys `s` and `p`, a site that runs a nested manifest, and version 1 of its bundle.
fn site() -> Folder {
    let folder = user_folder();
    for directory in ["site/web", "config/choria/ccm/keys"] {
        std::fs::create_dir_all(folder.path(directory)).unwrap();
    }
    folder.file(
        "site/manifest.yaml",
        "ccm: {resources: [apply: {name: web/inner.yaml}, exec: {name: /bin/echo one}]}\n",
    );
    folder.file(
        "site/web/inner.yaml",
        "ccm: {resources: [exec: {name: /bin/echo two}]}\n",
    );
    assert!(well(&folder, "bundle keygen -s s -p p").starts_with("key "));
    let made = well(&folder, "bundle create site -o site.ccm --key s");
    assert!(made.contains("\n  web/inner.yaml\n"), "{made}");
    folder
}

fn trust(folder: &Folder) {
    std::fs::write(
        folder.path("config/choria/ccm/keys/site.pub"),
        std::fs::read(folder.path("p")).unwrap(),
    )
    .unwrap();
}

#[test]
fn a_bundle_is_created_verified_and_applied() {
    let folder = site();
    assert!(
        well(&folder, "bundle verify site.ccm --key p")
            .starts_with("site version 1, 2 files, signed with key ")
    );
    assert!(well(&folder, "apply site.ccm --key p").contains("Changed Resources: "));
    refused(
        &folder,
        "apply site.ccm",
        "no key is trusted: pass a public key with --key",
    );
    trust(&folder);
    well(&folder, "bundle verify site.ccm");
    well(&folder, "apply site.ccm");
    let mut piped = user(&folder, &["apply", "-"]);
    piped.stdin(std::fs::File::open(folder.path("site.ccm")).unwrap());
    assert_eq!(ended(piped.output().unwrap()).code, 0);
    let left: Vec<String> = folder
        .names()
        .into_iter()
        .filter(|name| name.starts_with("ccm-unpacked-"))
        .collect();
    assert!(left.is_empty(), "{left:?}");
}

#[test]
fn an_older_bundle_is_refused_without_allow_rollback() {
    let folder = site();
    trust(&folder);
    std::fs::copy(folder.path("site.ccm"), folder.path("old.ccm")).unwrap();
    assert!(well(&folder, "bundle create site -o site.ccm --key s").contains("site version 2"));
    well(&folder, "apply --noop site.ccm");
    well(&folder, "apply old.ccm");
    well(&folder, "apply site.ccm");
    assert_eq!(
        std::fs::read_to_string(folder.path("state/ccm/bundles/site")).unwrap(),
        "2\n"
    );
    refused(
        &folder,
        "apply old.ccm",
        "version 1 of bundle site is older than version 2",
    );
    refused(&folder, "apply --noop old.ccm", "--allow-rollback");
    well(&folder, "apply site.ccm");
    well(&folder, "apply old.ccm --allow-rollback");
    assert_eq!(
        std::fs::read_to_string(folder.path("state/ccm/bundles/site")).unwrap(),
        "1\n"
    );
}

#[test]
fn the_version_of_a_nested_bundle_is_recorded_before_it_runs() {
    let folder = site();
    let state = folder.path("state/ccm/bundles/site");
    let copy = format!("/bin/cp {state} {}", folder.path("seen"));
    folder.file(
        "site/manifest.yaml",
        format!("ccm: {{resources: [exec: {{name: \"{copy}\"}}]}}\n"),
    );
    folder.file("m.yaml", "ccm: {resources: [apply: {name: site.ccm}]}\n");
    trust(&folder);
    well(&folder, "bundle create site -o site.ccm --key s");
    well(&folder, "apply --noop m.yaml");
    assert!(!std::path::Path::new(&state).exists(), "by a dry run");
    well(&folder, "apply m.yaml");
    assert_eq!(std::fs::read(folder.path("seen")).unwrap(), b"2\n");
}

#[test]
fn a_bundle_whose_version_cannot_be_recorded_changes_nothing() {
    let folder = site();
    trust(&folder);
    let made = folder.path("made");
    folder.file(
        "site/manifest.yaml",
        format!("ccm: {{resources: [exec: {{name: /bin/touch {made}}}]}}\n"),
    );
    well(&folder, "bundle create site -o site.ccm --key s");
    // No file can take the place of this directory.
    std::fs::create_dir_all(folder.path("state/ccm/bundles/site")).unwrap();
    refused(&folder, "apply site.ccm", "--allow-rollback");
    assert!(!std::path::Path::new(&made).exists());
    well(&folder, "apply site.ccm --allow-rollback");
    assert!(std::path::Path::new(&made).exists());
}

#[test]
fn applying_the_same_bundle_again_does_not_write_its_version() {
    let folder = site();
    trust(&folder);
    well(&folder, "apply site.ccm");
    let state = std::fs::File::open(folder.path("state/ccm/bundles/site")).unwrap();
    state.set_modified(std::time::UNIX_EPOCH).unwrap();
    well(&folder, "apply site.ccm");
    let meta = std::fs::metadata(folder.path("state/ccm/bundles/site")).unwrap();
    assert_eq!(meta.modified().unwrap(), std::time::UNIX_EPOCH);
}

#[test]
fn the_next_run_removes_what_a_killed_run_unpacked() {
    let folder = site();
    let (started, endless) = (folder.path("started"), folder.endless());
    folder.file(
        "site/manifest.yaml",
        format!("ccm: {{resources: [exec: {{name: x, provider: shell, command: \"touch {started}; {endless}\"}}]}}\n"),
    );
    folder.file("m.yaml", "ccm: {resources: [exec: {name: /bin/true}]}\n");
    well(&folder, "bundle create site -o site.ccm --key s");
    let mut run = user(&folder, &["apply", "site.ccm", "--key", "p"])
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    wait_until("the command", || {
        assert!(run.try_wait().unwrap().is_none());
        folder.has("started")
    });
    run.kill().unwrap();
    run.wait().unwrap();
    let unpacked = || {
        folder
            .names()
            .iter()
            .any(|name| name.starts_with("ccm-unpacked-"))
    };
    assert!(unpacked());
    well(&folder, "apply m.yaml");
    assert!(!unpacked());
}

#[test]
fn a_modified_bundle_is_refused_before_it_is_unpacked() {
    let folder = site();
    let bytes = std::fs::read(folder.path("site.ccm")).unwrap();
    let replaced = |from: &str, to: &str| {
        let at = bytes
            .windows(from.len())
            .rposition(|window| window == from.as_bytes())
            .unwrap();
        let mut bytes = bytes.clone();
        bytes[at..at + to.len()].copy_from_slice(to.as_bytes());
        folder.file("bad.ccm", bytes);
    };
    replaced("/bin/echo two", "/bin/echo 2wo");
    refused(
        &folder,
        "apply bad.ccm --key p",
        "web/inner.yaml differs from what was signed",
    );
    replaced("version 1\nfile", "version 9\nfile");
    refused(
        &folder,
        "apply bad.ccm --key p",
        "its signature does not match key",
    );
    let mut longer = bytes[..bytes.len() - 1024].to_vec();
    longer.extend_from_slice(&bytes[..512]);
    longer.extend([0; 1024]);
    folder.file("bad.ccm", longer);
    refused(&folder, "apply bad.ccm --key p", "does not list");
    folder.file("bad.ccm", &bytes[..bytes.len() - 600]);
    refused(&folder, "apply bad.ccm --key p", "truncated");
    folder.file("bad.ccm", "ccm: {resources: []}\n".repeat(30));
    refused(&folder, "apply bad.ccm --key p", "not a bundle");
    well(&folder, "bundle keygen -s s2 -p p2");
    refused(&folder, "apply site.ccm --key p2", "signed with key");
    refused(&folder, "bundle keygen -s s -p other", "exists already");
}

#[test]
fn a_policy_requires_signatures_except_inside_of_signed_bundles() {
    let folder = site();
    trust(&folder);
    folder.file("config/choria/ccm/policy.yaml", "require_signature: true\n");
    refused(&folder, "apply site/manifest.yaml", "only signed bundles");
    refused(
        &folder,
        "apply --render site/manifest.yaml",
        "only signed bundles",
    );
    well(&folder, "apply site.ccm");
    folder.file(
        "site/manifest.yaml",
        format!(
            "ccm: {{resources: [apply: {{name: {}}}]}}\n",
            folder.path("site/web/inner.yaml")
        ),
    );
    well(&folder, "bundle create site -o site.ccm --key s");
    let outside = ccm(&folder, &["apply", "site.ccm"]);
    assert!(
        outside.code == 4 && outside.stdout.contains("only signed bundles"),
        "{}",
        outside.stdout
    );
    folder.file(
        "config/choria/ccm/policy.yaml",
        "require_signatures: true\n",
    );
    refused(&folder, "apply site.ccm", "policy.yaml");
    std::fs::remove_file(folder.path("config/choria/ccm/policy.yaml")).unwrap();
    refused(
        &folder,
        "apply site/manifest.yaml --key p",
        "only signed bundles",
    );
}

#[test]
fn a_bundle_for_one_machine_is_refused_by_all_others() {
    let folder = site();
    trust(&folder);
    let made = well(&folder, "bundle create site -o nas.ccm --key s --node nas");
    assert!(made.starts_with("nas version 1 for nas, "), "{made}");
    well(&folder, "bundle verify nas.ccm");
    folder.file("m.yaml", "ccm: {resources: [apply: {name: nas.ccm}]}\n");
    let why = "bundle nas is for the machine nas";
    refused(&folder, "apply nas.ccm", why);
    refused(&folder, "apply --noop nas.ccm --node gw", why);
    let nested = ccm(&folder, &["apply", "m.yaml"]);
    assert_eq!(nested.code, 4, "{}", nested.stdout);
    assert!(nested.stdout.contains(why), "{}", nested.stdout);
    for name in ["nas", "NAS.example.org"] {
        well(&folder, &format!("apply nas.ccm --node {name}"));
        well(&folder, &format!("apply m.yaml --node {name}"));
    }
    let own = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap();
    let create = "bundle create site -o own.ccm --key s --node";
    well(&folder, &format!("{create} {}", own.trim_end()));
    well(&folder, "apply own.ccm");
}

/// Runs an agent that gets this bundle from a web server, until its log contains a text.
fn agent(folder: &Folder, bundle: &str, text: &str) {
    let content = std::fs::read(folder.path(bundle)).unwrap();
    let (port, _requests) = serve(None, server::bytes(content));
    let cache = folder.path(&format!("cache-{bundle}"));
    let source = format!("http://127.0.0.1:{port}/site.ccm");
    let config = format!("{{interval: 1h, cache_dir: {cache}, manifests: ['{source}']}}");
    folder.file("agent.yaml", config);
    let log = std::fs::File::create(folder.path("log")).unwrap();
    let mut agent = user(folder, &["agent", "--config", "agent.yaml", "--info"]);
    agent.stdout(log.try_clone().unwrap()).stderr(log);
    let mut agent = agent.spawn().unwrap();
    let read = || std::fs::read_to_string(folder.path("log")).unwrap();
    poll(|| read().contains(text).then_some(()));
    agent.kill().unwrap();
    agent.wait().unwrap();
    assert!(read().contains(text), "{}", read());
}

#[test]
fn the_agent_refuses_older_bundles_and_those_for_other_machines() {
    let folder = site();
    trust(&folder);
    std::fs::copy(folder.path("site.ccm"), folder.path("old.ccm")).unwrap();
    well(&folder, "bundle create site -o site.ccm --key s");
    well(&folder, "bundle create site -o nas.ccm --key s --node nas");
    agent(&folder, "site.ccm", "exec#/bin/echo one changed");
    let recorded = folder.path("state/ccm/bundles/site");
    assert_eq!(std::fs::read(recorded).unwrap(), b"2\n");
    agent(&folder, "old.ccm", "is older than version 2");
    agent(&folder, "nas.ccm", "is for the machine nas");
}

/// minisign reads our keys and signatures, and we read its.
#[test]
#[ignore = "needs minisign"]
fn minisign_and_ccm_read_each_other() {
    let folder = site();
    let minisign = |line: &str| {
        let output = Command::new("minisign")
            .args(line.split(' '))
            .current_dir(folder.path(""))
            .output()
            .unwrap();
        assert!(
            output.status.success(),
            "{line}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    };
    Command::new("tar")
        .args(["-xf", "site.ccm"])
        .current_dir(folder.path(""))
        .status()
        .unwrap();
    minisign("-V -p p -m bundle.index");
    folder.file("probe", "text");
    minisign("-S -s s -m probe");
    minisign("-V -p p -m probe");
    // With -W, it does not ask for a password.
    minisign("-G -W -s ms -p mp");
    if is_root() {
        std::os::unix::fs::chown(folder.path("ms"), Some(65534), None).unwrap();
    }
    well(
        &folder,
        "bundle create site -o other.ccm --key ms --name web --counter 5",
    );
    assert!(well(&folder, "bundle verify other.ccm --key mp").starts_with("web version 5, "));
}
