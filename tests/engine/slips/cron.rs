//! Jobs that Debian's cron would skip, or whose program it would not find.

use ccm_core::host::memory::Memory;

use super::site::{Site, site};

const LONGER: &str = "root PATH=$PATH:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin; ";
const SCRIPT: &str = "content: \"#!/bin/sh\\n\"";

fn debian(resources: &str) -> Site {
    site(resources).on(|host| {
        let programs = [
            "/usr/sbin/cron",
            "/usr/sbin/fstrim",
            "/usr/bin/find",
            "/sbin/find",
        ];
        let add = |host: Memory, path| host.with_file(path, "").with_attributes(path, 0, 0, 0o755);
        (programs.into_iter().fold(host, add))
            .with_directory("/etc/cron.d")
            .with_directory("/etc/cron.daily")
            .with_directory("/usr/local/bin")
    })
}

fn job(command: &str) -> String {
    format!("- cron: {{name: j, schedule: '@daily', command: \"{command}\"}}\n")
}

#[test]
fn only_a_job_that_would_miss_a_program_gets_a_longer_path() {
    for command in [
        "fstrim -a",
        "nice fstrim",
        "true&&fstrim",
        "sh -c 'fstrim'",
        "a=$(fstrim)",
    ] {
        let line = format!("@daily {LONGER}{command}\n");
        debian(&job(command)).runs().has("/etc/cron.d/j", &line);
    }
    for command in ["/usr/sbin/fstrim", "find /srv/fstrim", "unknown"] {
        let line = format!("@daily root {command}\n");
        debian(&job(command)).runs().has("/etc/cron.d/j", &line);
    }
}

#[test]
fn a_program_that_a_later_resource_writes_counts() {
    for later in [
        "- file: {name: /usr/local/bin/backup, content: x, mode: '0755'}",
        "- link: {name: /usr/local/bin/backup, target: /usr/bin/find}",
        "- file: {name: /usr/local, ensure: directory, source: tree, recurse: true}",
        "- apply: {name: role.yaml}",
    ] {
        let role = "ccm: {resources: [file: {name: /usr/local/bin/backup, content: x}]}";
        let site = debian(&(job("backup") + later)).file("tree/bin/backup", "");
        let line = format!("@daily {LONGER}backup\n");
        site.file("role.yaml", role)
            .runs()
            .has("/etc/cron.d/j", &line);
    }
}

#[test]
fn the_line_of_an_earlier_release_is_recognised() {
    let with = |old: &str| debian(&job("fstrim")).file("/etc/cron.d/j", old).runs();
    with("@daily root fstrim\n").has("/etc/cron.d/j", &format!("@daily {LONGER}fstrim\n"));
    let marked = format!("MAILTO=a\n@daily {LONGER}fstrim # ccm j\n");
    with("MAILTO=a\n@daily root fstrim\n").has("/etc/cron.d/j", &marked);
    let own = "PATH = /opt\n@daily root fstrim # ccm j\n";
    with(own).has("/etc/cron.d/j", own);
}

#[test]
fn a_variable_beside_a_job_is_no_conflict() {
    for variable in [
        "- line: {name: /etc/cron.d/j, line: MAILTO=a}",
        "- line: {name: mail, path: /etc/cron.d/j, line: MAILTO=a}",
    ] {
        let both = debian(&(job("find") + variable)).runs();
        both.has("/etc/cron.d/j", "@daily root find # ccm j\nMAILTO=a\n");
    }
    let whole = "- file: {name: /etc/cron.d/j, content: \"MAILTO=a\\n\"}";
    debian(&(job("find") + whole)).warns("[resource-conflict]");
}

#[test]
fn a_script_that_cron_skips_fails() {
    let script = |name: &str, more: &str| {
        format!("- file: {{name: /etc/cron.daily/{name}, {SCRIPT}{more}}}\n")
    };
    let (dotted, plain) = (script("a.sh", ", mode: '0755'"), script("a", ""));
    debian(&dotted).fails("rename it");
    debian(&dotted).allowing("unread-drop-in").runs();
    site(&dotted).file("/etc/cron.daily/b", "").runs();
    debian(&(dotted + "- link: {name: /etc/cron.daily/a, target: a.sh}")).runs();
    debian(&script("a.disabled", "")).runs();
    debian(&plain).fails("not executable");
    debian(&(plain + "- file: {name: /etc/cron.daily/a, ensure: present, mode: '0700'}")).runs();
}

#[test]
fn the_files_of_a_copy_are_judged_too() {
    for copy in [
        "- file: {name: /etc, ensure: directory, source: etc, recurse: true}",
        "- scaffold: {name: /etc/cron.d, ensure: present, source: etc/cron.d}",
    ] {
        let with = |text| debian(copy).file("etc/cron.d/j", text);
        with("@daily root find").fails("no line end");
        with("@daily root find\n# end").runs();
    }
}
