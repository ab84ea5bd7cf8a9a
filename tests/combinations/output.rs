//! The law about output. It also holds for runs that fail.

use std::io::Read;
use std::process::Stdio;
use std::time::Duration;

use nix::fcntl::{FcntlArg, fcntl};
use serde_json::Value;

use super::Verdict;
use super::generate::Dice;
use super::machine::{Machine, Mode};
use super::real::{MANIFEST, Real, command, events};
use super::site::Site;

/// No format crashes or loses an event, with a slow reader, and with the notice of a slow resource
/// due at any moment.
pub(crate) fn survives(machine: &mut Real, site: &Site) -> Verdict {
    let mut dice = Dice::new(site.seed);
    let site = match dice.below(3) {
        0 => site.clone(),
        _ => site.in_children(),
    };
    let run = machine.first(&site, Mode::Plain);
    let code = if run.first("failed").is_some() { 4 } else { 0 };
    for format in ["log", "json", "report"] {
        machine.reset(&site);
        let delay = dice.pick(&["0s", "0s", "1ms", "5ms"]);
        let flag = dice.pick(&["--diff", "--info", "--debug"]);
        let how = format!("--format {format} {flag} with a notice after {delay}");
        let (found, output) = read_slowly(&["--format", format, flag], delay);
        if found != Some(code) {
            let fault = output.lines().find(|line| line.contains("fault at"));
            return Err(format!("{how} exits with {found:?}: {fault:?}"));
        }
        if let Some(lost) = lost(&run.events, format, &output) {
            return Err(format!("{how} has lost {}:\n{output}", lost["name"]));
        }
    }
    Ok(run.changed_types())
}

/// The exit code and standard output of a run, through the smallest pipe that the kernel has.
fn read_slowly(flags: &[&str], delay: &str) -> (Option<i32>, String) {
    let (mut reader, writer) = std::io::pipe().unwrap();
    fcntl(&writer, FcntlArg::F_SETPIPE_SZ(1)).unwrap();
    let mut ccm = command("ccm", &[&["apply", MANIFEST], flags].concat());
    ccm.env("CCM_NOTICE_AFTER", delay).env("COLUMNS", "500");
    let child = ccm.stdout(writer).stderr(Stdio::piped()).spawn().unwrap();
    drop(ccm);
    let errors = std::thread::spawn(|| child.wait_with_output().unwrap());
    let mut output = Vec::new();
    while (&mut reader).take(512).read_to_end(&mut output).unwrap() > 0 {
        std::thread::sleep(Duration::from_millis(1));
    }
    let ended = errors.join().unwrap();
    if !matches!(ended.status.code(), Some(0 | 4)) {
        output = ended.stderr;
    }
    (ended.status.code(), String::from_utf8(output).unwrap())
}

/// The first event that an output lacks.
fn lost<'a>(expected: &'a [Value], format: &str, output: &str) -> Option<&'a Value> {
    if format == "json" {
        let mut found = events(output).into_iter();
        let mut expected = expected.iter();
        return expected.find(|event| found.next().is_none_or(|it| it["name"] != event["name"]));
    }
    // The report leaves out what has not changed, and shows an `apply` through its children.
    let is_shown = |event: &&Value| {
        let is_notable = event["changed"] == true || event["failed"] == true;
        format == "log" || (is_notable && event["type"] != "apply")
    };
    let mut lines = output.lines().filter(|it| !it.contains("still running"));
    expected.iter().filter(is_shown).find(|event| {
        let name = event.get("alias").unwrap_or(&event["name"]);
        let title = format!(
            "{}#{}",
            event["type"].as_str().unwrap(),
            name.as_str().unwrap()
        );
        !lines.any(|line| line.contains(&title))
    })
}
