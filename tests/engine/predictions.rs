//! What a dry run expects of earlier changes, with and without a role around them.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::memory::{Memory, Reply};

use super::machine::{Case, machine};

fn host() -> Memory {
    machine()
        .with_command("/etc/init.d/rcS", Reply::exits(0))
        .with_command("/etc/init.d/demo status", Reply::exits(3))
        .with_file("/etc/init.d/demo", "case $1 in\nstatus) ;;\nesac\n")
        .with_attributes("/etc/init.d/demo", 0, 0, 0o755)
        .with_file("/etc/passwd", "root:x:0:0::/root:\n")
        .with_file("/etc/group", "root:x:0:\n")
        .with_file("/etc/fstab", "")
        .with_file("/etc/config/net", "")
        .with_file("/etc/config/other", "")
        .with_file("/proc/sys/vm/swappiness", "60\n")
        .with_file(
            "/proc/self/mountinfo",
            "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n",
        )
        .with_file("/site/app/bin/setup", "")
        .with_file("/site/app/S50web", "")
        .with_link("/site/app/tools", "bin")
        .with_file("/site/plain/conf/a", "")
        .with_file("/srv/same/conf/a", "")
        .with_directory("/opt")
        .with_link("/old", "opt")
}

/// Whether `last` fails in a dry run after `earlier`.
fn fails(earlier: &str, last: &str, in_role: bool, session: &mut Session) -> bool {
    let first = if in_role {
        "apply: {name: role.yaml}"
    } else {
        earlier
    };
    let top = format!("ccm: {{resources: [{first}, {last}]}}");
    let role = format!("ccm: {{resources: [{earlier}]}}");
    let mode = Mode {
        noop: true,
        ..Mode::default()
    };
    let case = Case::new(&[("m.yaml", &top), ("role.yaml", &role)]);
    let (tally, told) = case.run_in(session, mode, &mut host()).unwrap();
    let has_failed = told.lines.last().unwrap().ends_with(" failed");
    assert_eq!(tally.failed, u64::from(has_failed), "{:?}", told.notes);
    has_failed
}

/// After `earlier`, the resource `last` passes with each `right` word in place of its `%`, and fails
/// with each `wrong` one. Without `earlier` it always fails.
#[track_caller]
fn brings(earlier: &str, last: &str, right: &[&str], wrong: &[&str]) {
    let session = || Session::memory(&host());
    for word in right.iter().chain(wrong) {
        let last = last.replace('%', word);
        for in_role in [false, true] {
            let has_failed = fails(earlier, &last, in_role, &mut session());
            assert_eq!(has_failed, wrong.contains(word), "{last}");
        }
        assert!(fails(UNRELATED, &last, true, &mut session()), "{last}");
    }
}

const UNRELATED: &str = "file: {name: /etc/unrelated, ensure: present}";
const COPY: &str = "file: {name: /opt/app, ensure: directory, source: /site/app, recurse: true}";
const LINE: &str = "line: {name: '%', line: a}";
const EXEC: &str = "exec: {name: '%'}";
const UCI: &str = "uci: {name: '%.k', value: a}";

#[test]
fn a_copy_brings_its_files_programs_and_services() {
    brings(COPY, LINE, &["/opt/app/bin/setup"], &["/opt/app/bin/a"]);
    brings(COPY, EXEC, &["setup"], &["steup"]);
    let relative = "exec: {name: 'app/bin/%', cwd: /opt}";
    brings(COPY, relative, &["setup"], &["steup"]);
    brings(COPY, "service: {name: '%'}", &["web"], &["wbe"]);
}

#[test]
fn a_skipped_resource_counts_if_its_control_waits_for_a_change() {
    let guarded = |name: &str| {
        format!(
            "file: {{name: /opt/if-{name}, ensure: present, control: {{if: \"fileExists('/opt/{name}')\"}}}}"
        )
    };
    let earlier = [COPY.into(), guarded("app"), guarded("other")].join(", ");
    brings(&earlier, LINE, &["/opt/if-app"], &["/opt/if-other"]);
}

#[test]
fn old_new_and_copied_links_count() {
    brings(COPY, LINE, &["/old/app/tools/setup"], &["/old/app/tools/a"]);
    brings(
        &COPY.replace("/opt", "/old"),
        LINE,
        &["/opt/app/S50web"],
        &[],
    );
    let link = "link: {name: /srv/now, target: ../opt/app}";
    brings(
        &format!("{link}, {COPY}"),
        LINE,
        &["/srv/now/bin/setup"],
        &[],
    );
    brings(link, LINE, &[], &["/srv/now", "/srv/now/a"]);
    let link = "link: {name: /srv/now, target: /site/app}";
    brings(
        link,
        "exec: {name: '%', path: /srv/now/bin}",
        &["setup"],
        &["a"],
    );
    let circle = "link: {name: /srv/a, target: b}, link: {name: /srv/b, target: a}";
    brings(circle, LINE, &[], &["/srv/a/c"]);
}

#[test]
fn a_copy_whose_source_is_yet_to_come_or_change_brings_anything_below_it() {
    for source in ["/site/new", "/site/app", "/site/plain"] {
        let earlier = format!(
            "file: {{name: {source}/b, ensure: present, parents: true}}, \
             file: {{name: /srv/same, ensure: directory, source: {source}, recurse: true}}"
        );
        brings(&earlier, LINE, &["/srv/same/b"], &["/srv/b"]);
    }
}

#[test]
fn a_scaffold_brings_only_its_files_unless_it_runs_commands() {
    let plain = "scaffold: {name: /opt/s, ensure: present, source: /site/plain}";
    brings(plain, LINE, &["/opt/s/conf/a"], &["/opt/s/b", "/etc/b"]);
    let with_post = plain.replace('}', ", post: [a: /bin/true]}");
    brings(&with_post, LINE, &["/etc/b"], &[]);
}

#[test]
fn a_service_that_starts_brings_its_state_and_its_interfaces() {
    let start = "service: {name: demo}";
    brings(
        start,
        LINE,
        &["/run/a", "/var/a", "/etc/demo/a"],
        &["/etc/a"],
    );
    brings(start, EXEC, &[], &["democtl"]);
    let sysctl = "sysctl: {name: 'net.%.a', value: 1}";
    brings(
        start,
        sysctl,
        &["bridge", "ipv4.conf.wg0"],
        &["ipv4", "ipv4.conf.all"],
    );
    let enable = "service: {name: demo, ensure: unmanaged, enable: true}";
    brings(enable, LINE, &[], &["/run/a"]);
}

#[test]
fn a_line_brings_any_entry_of_its_file() {
    let line = |path| LINE.replace('%', path);
    let owned = "file: {name: /opt/a, ensure: present, %: media}";
    brings(&line("/etc/group"), owned, &["group"], &["owner"]);
    brings(&line("/etc/passwd"), owned, &["owner"], &["group"]);
    brings(&line("/etc/config/net"), UCI, &["net.a"], &["other.a"]);
    brings(
        &line("/etc/fstab"),
        "mount: {name: '%', options: ro}",
        &["/mnt"],
        &[],
    );
}

#[test]
fn other_types_bring_only_their_own_entries() {
    let owned = "file: {name: /opt/a, ensure: present, group: '%'}";
    brings("group: {name: media}", owned, &["media"], &["meida"]);
    let zone = "uci: {name: net.a, kind: zone, options: {name: iot}}";
    let right = ["net.a", "net.@zone[-1]", "net.@zone[name=iot]"];
    brings(
        zone,
        UCI,
        &right,
        &["net.b", "net.@rule[0]", "net.@zone[name=b]"],
    );
    let sysctl = "sysctl: {name: vm.swappiness, value: 1, file: /etc/sysctl.d/a.conf}";
    brings(
        sysctl,
        LINE,
        &["/etc/sysctl.d/a.conf"],
        &["/etc/sysctl.d/b.conf"],
    );
    brings(sysctl, EXEC, &[], &["a"]);
}

#[test]
fn a_mount_brings_anything_below_it() {
    let mount = "mount: {name: /usr/local, device: /opt, fstype: none, options: bind}";
    brings(mount, EXEC, &["/usr/local/a", "a"], &["/usr/a"]);
}

#[test]
fn a_directory_for_crontabs_allows_a_job() {
    let job = "cron: {name: '%', schedule: '0 2 * * *', command: a}";
    brings(
        "file: {name: /etc/crontabs, ensure: directory}",
        job,
        &["a"],
        &[],
    );
}

#[test]
fn a_rehearsal_guesses_from_names() {
    let rehearsal = || Session::memory(&host()).rehearsal();
    let last = LINE.replace('%', "/opt/app/bin/setup");
    assert!(!fails(UNRELATED, &last, true, &mut rehearsal()));
    assert!(fails(COPY, &last, false, &mut rehearsal()));
}
