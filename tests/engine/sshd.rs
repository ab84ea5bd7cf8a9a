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

/// A machine whose `sshd -t` answers `before`, and fails with `after` once `/bin/later` has run.
fn host(before: Reply, after: &'static str) -> Memory {
    let change = move |host: &mut Memory| host.now_answers("/usr/sbin/sshd -t", fails(after));
    let later = Reply::exits(0).doing(change);
    machine()
        .with_directory("/etc/ssh/sshd_config.d")
        .with_file(MAIN, "Include /etc/ssh/sshd_config.d/*.conf\n")
        .with_command("/usr/sbin/sshd -t", before)
        .with_command("/usr/sbin/sshd -t -f *", Reply::exits(0))
        .with_command("/bin/later", later)
}

/// Writes the drop-in, with further `properties`.
fn run(properties: &str, host: &mut Memory) -> Told {
    let site = format!(
        "ccm: {{resources: [file: {{name: {DROP_IN}, content: Banner a, {properties}}}, \
         exec: {{name: /bin/later}}]}}"
    );
    let case = Case::new(&[("m.yaml", &site)]);
    case.run(Mode::default(), host).unwrap().1
}

#[test]
fn files_that_sshd_no_longer_accepts_are_put_back() {
    let no_directory = fails("Missing privilege separation directory: /run/sshd");
    for before in [Reply::exits(0), no_directory] {
        let mut host = host(before, UNPAIRED);
        let told = run("", &mut host);
        assert!(told.lines[0].ends_with("changed") && told.lines[2].ends_with("failed"));
        assert_eq!(host.text(DROP_IN), None);
    }
}

#[test]
fn an_earlier_rejection_and_missing_keys_do_not_count() {
    for (before, after) in [
        (fails(UNPAIRED), UNPAIRED),
        (Reply::exits(0), "sshd: no hostkeys available -- exiting."),
    ] {
        let mut host = host(before, after);
        assert_eq!(run("", &mut host).lines.len(), 2, "{after}");
        assert_eq!(host.text(DROP_IN), Some("Banner a"));
    }
}

#[test]
fn only_a_validate_without_sshd_switches_the_check_off() {
    for (validate, stays) in [("/bin/true %", true), ("/usr/sbin/sshd -t -f %", false)] {
        let host = host(Reply::exits(0), UNPAIRED);
        let mut host = host.with_command("/bin/true *", Reply::exits(0));
        run(&format!("validate: {validate}"), &mut host);
        assert_eq!(host.text(DROP_IN).is_some(), stays, "{validate}");
    }
}

#[test]
fn a_check_that_cannot_start_fails_its_resource() {
    let mut host = host(Reply::exits(127), "");
    host.now_answers("/usr/sbin/sshd -t -f *", Reply::exits(127));
    assert!(run("", &mut host).lines[0].ends_with("failed"));
    assert_eq!(host.text(DROP_IN), None);
}
