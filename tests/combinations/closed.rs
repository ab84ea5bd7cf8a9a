//! The law about the modes of files with secrets, on each way by which a site reaches a machine.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Stdio;

use serde_json::{Value, json};

use super::Verdict;
use super::generate::Dice;
use super::machine::Machine;
use super::real::{DISK, MANIFEST, Real, add_secrets, ccm, command, printed, to_this_machine};
use super::site::Site;
use super::support::waiting::wait_for;

/// The manifest writes this file last.
const LAST: &str = "/srv/last";

/// A new file is closed to others exactly if it gets a secret or a private source. A dry run writes
/// none of them, and an undo removes them.
pub(crate) fn closes_private_files(machine: &mut Real, site: &Site) -> Verdict {
    let site = site.rewritten(|_, _| false);
    machine.reset(&site);
    let files = write_site(&mut Dice::new(site.seed));
    // No boot hook can last on a machine in RAM.
    let trial = ["--confirm-within", "10m", "--allow-irreversible"];
    let trial = [&to_this_machine()[..], &trial].concat();
    for flags in [&["--undoable"][..], &trial] {
        machine.reset(&site);
        succeeds(&[&["apply", MANIFEST, "--noop"], flags].concat())?;
        are_absent(&files, "the dry run")?;
        succeeds(&[&["apply", MANIFEST], flags].concat())?;
        have_modes(&files, "", &flags.join(" "))?;
        succeeds(&["undo"])?;
        are_absent(&files, "the undo")?;
    }
    machine.reset_disk(&site);
    succeeds(&["apply", MANIFEST, "--root", DISK])?;
    have_modes(&files, DISK, "--root")?;
    machine.reset(&site);
    run_agent();
    have_modes(&files, "", "the agent")?;
    Ok(["file".into()].into())
}

/// Writes a site with a role. Returns its files, each with the mode that it must get.
fn write_site(dice: &mut Dice) -> Vec<(String, u32)> {
    let (mut files, mut own) = (Vec::new(), Vec::new());
    let mut of_role = vec![json!({"file": {"name": "/srv/role", "content": "text"}})];
    for number in 0..3 + dice.below(4) {
        let (mut properties, mode) = match dice.below(6) {
            0 => (json!({"content": "{{ Data.token }}"}), 0o600),
            1 => (json!({"content": "key {{ upper(Data.token) }}"}), 0o600),
            2 => (json!({"source": "closed"}), 0o600),
            3 => (
                json!({"content": "{{ Data.token }}", "mode": "0640"}),
                0o640,
            ),
            4 => (json!({"source": "open"}), 0o644),
            _ => (json!({"content": "text"}), 0o644),
        };
        let path = format!("/srv/file{number}");
        if dice.below(2) == 0 {
            properties["name"] = json!(path);
            files.push((path, mode));
        } else {
            properties["name"] = json!(format!("{path}{{{{ Item }}}}"));
            properties["each"] = json!(["a", "b"]);
            files.extend(["a", "b"].map(|item| (format!("{path}{item}"), mode)));
        }
        let list = if dice.below(2) == 0 {
            &mut own
        } else {
            &mut of_role
        };
        list.push(json!({"file": properties}));
    }
    own.push(json!({"apply": {"name": "role.yaml"}}));
    own.push(json!({"file": {"name": LAST, "content": "text"}}));
    let manifest = |resources: Vec<Value>| format!("ccm:\n  resources: {}\n", json!(resources));
    fs::write("/site/role.yaml", manifest(of_role)).unwrap();
    fs::write(MANIFEST, manifest(own)).unwrap();
    add_secrets(MANIFEST, &json!({"token": "hush-0815"}));
    for (path, mode) in [("/site/closed", 0o600), ("/site/open", 0o644)] {
        fs::write(path, "text").unwrap();
        fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    }
    files
}

fn succeeds(arguments: &[&str]) -> Result<(), String> {
    let output = ccm(arguments, "");
    let failure = || format!("ccm {}: {}", arguments.join(" "), printed(&output));
    output.status.success().then_some(()).ok_or_else(failure)
}

fn have_modes(files: &[(String, u32)], root: &str, way: &str) -> Result<(), String> {
    for (path, wanted) in files {
        let found = fs::metadata(format!("{root}{path}"));
        let mode = found.map_or(0, |found| found.permissions().mode() & 0o777);
        if mode != *wanted {
            return Err(format!(
                "with {way}, {path} has the mode {mode:o}, not {wanted:o}"
            ));
        }
    }
    Ok(())
}

fn are_absent(files: &[(String, u32)], after: &str) -> Result<(), String> {
    match files.iter().find(|(path, _)| fs::metadata(path).is_ok()) {
        Some((path, _)) => Err(format!("{path} exists after {after}")),
        None => Ok(()),
    }
}

fn run_agent() {
    fs::write(
        "/tmp/agent.yaml",
        json!({"manifests": [MANIFEST]}).to_string(),
    )
    .unwrap();
    let mut agent = command("ccm", &["agent", "--config", "/tmp/agent.yaml"]);
    let mut agent = agent
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    wait_for("a run of the agent", || fs::metadata(LAST).ok());
    agent.kill().unwrap();
    agent.wait().unwrap();
}
