//! The checks that keep sshd able to start, with the answers of OpenSSH 9.2.

use ccm_core::engine::Mode;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, Told, machine};

const MAIN: &str = "/etc/ssh/sshd_config";
const DROP_IN: &str = "/etc/ssh/sshd_config.d/a.conf";
const UNPAIRED: &str = "AuthorizedKeysCommand set without AuthorizedKeysCommandUser";

fn fails(message: &str) -> Reply {
    Reply::exits(255).with_stderr(message)
}

/// A machine whose `sshd -t` answers `before` once, and then `after`.
fn host(before: Reply, after: Reply) -> Memory {
    machine()
        .with_directory("/etc/ssh/sshd_config.d")
        .with_file(MAIN, "Include /etc/ssh/sshd_config.d/*.conf\n")
        .with_command("sshd -t", before.once())
        .with_command("sshd -t", after)
        .with_command("sshd -t -f *", Reply::exits(0))
}

/// Writes the drop-in, with further `properties`.
fn run(properties: &str, host: &mut Memory) -> Told {
    let site =
        format!("ccm: {{resources: [file: {{name: {DROP_IN}, content: Banner a, {properties}}}]}}");
    let case = Case::new(&[("m.yaml", &site)]);
    case.run(Mode::default(), host).unwrap().1
}

#[test]
fn files_that_sshd_no_longer_accepts_are_put_back() {
    let no_directory = fails("Missing privilege separation directory: /run/sshd");
    for before in [Reply::exits(0), no_directory] {
        let mut host = host(before, fails(UNPAIRED));
        let told = run("", &mut host);
        assert!(told.lines.last().unwrap().ends_with("failed"));
        assert_eq!(host.text(DROP_IN), None);
    }
}

#[test]
fn an_earlier_rejection_and_missing_keys_do_not_count() {
    for (before, after) in [
        (fails(UNPAIRED), UNPAIRED),
        (Reply::exits(0), "sshd: no hostkeys available -- exiting."),
    ] {
        let mut host = host(before, fails(after));
        assert_eq!(run("", &mut host).lines.len(), 1, "{after}");
        assert_eq!(host.text(DROP_IN), Some("Banner a"));
    }
}

#[test]
fn only_a_validate_without_sshd_switches_the_check_off() {
    for (validate, stays) in [("/bin/true %", true), ("sshd -t -f %", false)] {
        let host = host(Reply::exits(0), fails(UNPAIRED));
        let mut host = host.with_command("/bin/true *", Reply::exits(0));
        run(&format!("validate: {validate}"), &mut host);
        assert_eq!(host.text(DROP_IN).is_some(), stays, "{validate}");
    }
}

#[test]
fn a_check_that_cannot_start_fails_its_resource() {
    let mut host = host(Reply::exits(127), Reply::exits(127));
    host.now_answers("sshd -t -f *", Reply::exits(127));
    assert!(run("", &mut host).lines[0].ends_with("failed"));
    assert_eq!(host.text(DROP_IN), None);
}
