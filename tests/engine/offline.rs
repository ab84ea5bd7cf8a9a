//! A system that is not running, as with `--root`: only its next boot is prepared.

use ccm_core::engine::{Mode, Session};
use ccm_core::host::Files;
use ccm_core::host::memory::{Memory, Reply};

use crate::machine::{Case, Told};

const PENDING: &str = "/var/lib/ccm/pending";
const UNIT: &str = "[Service]\nExecStart=/bin/web\n[Install]\nWantedBy=multi-user.target\n";
const WANTED: &str = "/etc/systemd/system/multi-user.target.wants/web.service";

/// A disk with programs that all fail.
fn disk(programs: &[&str]) -> Memory {
    let add =
        |host: Memory, name: &&str| host.with_command(&format!("{name} *"), Reply::exits(126));
    programs.iter().fold(Memory::new().offline(), add)
}

fn systemd() -> Memory {
    disk(&["systemctl"]).with_file("/usr/lib/systemd/system/web.service", UNIT)
}

fn run(resources: &[&str], host: &mut Memory) -> Told {
    let text = format!("ccm: {{resources: [{}]}}", resources.join(", "));
    let mut session = Session::memory(host).with_pending_refreshes(PENDING);
    let case = Case::new(&[("m.yaml", &text)]);
    let (_, told) = case.run_in(&mut session, Mode::default(), host).unwrap();
    assert!(case.registered.borrow().is_empty());
    told
}

/// Applies twice. No program may start, and the second run must write nothing.
#[track_caller]
fn converge(resources: &[&str], host: &mut Memory) -> Told {
    let told = run(resources, host);
    assert_eq!(host.calls(), [""; 0]);
    host.forget();
    let again = run(resources, host);
    let is_stable = again.lines.iter().all(|line| line.ends_with(" stable"));
    assert!(is_stable, "{:?} {:?}", again.lines, again.notes);
    assert_eq!(host.journal(), [""; 0]);
    told
}

fn enable(enable: bool, host: &mut Memory) {
    let told = converge(
        &[&format!("service: {{name: web, enable: {enable}}}")],
        host,
    );
    assert_eq!(told.lines, ["service#web changed"]);
}

#[test]
fn what_is_only_for_the_running_kernel_is_left_out_also_in_a_plain_chroot() {
    for host in [disk(&[]), Memory::new().with_file("/proc/1/root", "")] {
        let mut host = host
            .with_file("/proc/sys/kernel/hostname", "rescue\n")
            .with_file("/proc/sys/vm/swappiness", "60\n");
        let resources = [
            "hostname: {name: pump, persist: false}",
            "sysctl: {name: vm.swappiness, value: '1', persist: false}",
            "module: {name: tun, persist: false}",
        ];
        let told = run(&resources, &mut host);
        assert!(told.lines.iter().all(|line| line.ends_with(" stable")));
        assert_eq!(told.notes.concat().matches("is left out").count(), 3);
        assert_eq!(host.journal(), [""; 0]);
    }
}

#[test]
fn a_mount_gets_its_line_and_a_mount_point_that_lasts() {
    let mut host = disk(&[]).with_file("/proc/self/mounts", "tmpfs /data tmpfs rw 0 0\n");
    let resources = [
        "mount: {name: /data, device: /dev/mmcblk0p3, fstype: ext4}",
        "mount: {name: /sys/fs/x, device: x, fstype: tmpfs}",
    ];
    converge(&resources, &mut host);
    assert_eq!(host.text("/etc/fstab").unwrap().lines().count(), 2);
    assert!(host.stat("/data").unwrap().is_some());
    assert!(host.stat("/sys").unwrap().is_none());
}

#[test]
fn a_refresh_counts_as_done_and_all_services_share_one_remark() {
    let mut host = systemd().with_file("/usr/lib/systemd/system/db.service", UNIT);
    let resources = [
        "file: {name: /etc/systemd/system/a.timer, ensure: present, content: a, parents: true}",
        "service: {name: web, enable: true, subscribe: ['file#/etc/systemd/system/a.timer']}",
        "service: {name: db, subscribe: ['file#/etc/systemd/system/a.timer']}",
    ];
    let told = converge(&resources, &mut host);
    assert_eq!(
        told.lines[1..],
        ["service#web changed", "service#db stable"]
    );
    assert_eq!(told.notes.len(), 1, "{:?}", told.notes);
    assert_eq!(host.list(PENDING).unwrap_or_default(), [""; 0]);
    let target = host.read_link(WANTED).unwrap();
    assert_eq!(target, "/usr/lib/systemd/system/web.service");
}

#[test]
fn a_masked_unit_is_only_enabled_together_with_an_unmask() {
    let mut host = systemd();
    converge(&["service: {name: web, mask: true}"], &mut host);
    let told = run(&["service: {name: web, enable: true}"], &mut host);
    assert!(told.notes.concat().contains("add `mask: false`"));
    converge(
        &["service: {name: web, enable: true, mask: false}"],
        &mut host,
    );
    assert!(host.read_link(WANTED).is_ok());
}

#[test]
fn a_unit_file_is_replaced_neither_by_a_mask_nor_by_an_alias() {
    let mut host = systemd()
        .with_file("/etc/systemd/system/db.service", UNIT)
        .with_file(
            "/etc/systemd/system/web.service.d/a.conf",
            "[Install]\nAlias=db.service",
        );
    for service in ["name: db, mask: true", "name: web, enable: true"] {
        let told = run(&[&format!("service: {{{service}}}")], &mut host);
        assert!(told.notes.concat().contains("db.service exists already"));
        assert_eq!(host.journal(), [""; 0]);
    }
}

#[test]
fn only_a_lone_script_and_an_unknown_placeholder_need_systemctl() {
    let mut host = systemd()
        .with_file("/etc/init.d/web", "#!/bin/sh")
        .with_file("/etc/init.d/old", "#!/bin/sh")
        .with_file("/etc/init.d/on", "#!/bin/sh")
        .with_link("/etc/rc2.d/S01on", "../init.d/on")
        .with_file(
            "/lib/systemd/system/odd.service",
            "[Install]\nWantedBy=%H.target",
        );
    enable(true, &mut host);
    converge(&["service: {name: 'on', enable: true}"], &mut host);
    for name in ["old", "odd"] {
        let told = run(
            &[&format!("service: {{name: {name}, enable: true}}")],
            &mut host,
        );
        let failure = format!("systemctl enable --system {name} exited 126");
        assert!(told.notes.concat().contains(&failure), "{:?}", told.notes);
    }
}

#[test]
fn a_missing_service_can_only_be_unwanted() {
    for programs in [&["systemctl"][..], &["rc-service", "rc-update"], &["sv"]] {
        let mut host = disk(programs);
        converge(&["service: {name: web, enable: false}"], &mut host);
        let told = run(&["service: {name: web, enable: true}"], &mut host);
        assert!(told.notes.concat().contains("service web not found"));
    }
}

#[test]
fn the_first_program_decides_between_installed_init_systems() {
    let script = "/etc/init.d/S50web";
    for (first, sign) in [
        ("/lib/systemd/systemd", WANTED),
        ("/lib/runit/runit-init", "/etc/runit/runsvdir/default/web"),
        ("/bin/busybox", script),
    ] {
        let mut host = disk(&["systemctl", "sv", "/etc/init.d/rcS"])
            .with_file(first, "ELF")
            .with_link("/sbin/init", first)
            .with_file("/lib/systemd/system/web.service", UNIT)
            .with_file("/etc/init.d/K50web", "#!/bin/sh")
            .with_file("/etc/sv/web/run", "#!/bin/sh")
            .with_link("/var/service", "/run/runit/runsvdir/current")
            .with_directory("/etc/runit/runsvdir/default");
        enable(true, &mut host);
        assert!(host.stat(sign).unwrap().is_some(), "{first}");
    }
}

#[test]
fn procd_gets_the_links_of_start_and_stop_and_loses_older_ones() {
    let mut host = disk(&["/sbin/procd", "ubus"])
        .with_file("/etc/init.d/web", "START=95\nSTOP=10 # early\n")
        .with_link("/etc/rc.d/S50web", "../init.d/web");
    enable(true, &mut host);
    assert_eq!(host.list("/etc/rc.d").unwrap(), ["K10web", "S95web"]);
    assert_eq!(host.read_link("/etc/rc.d/S95web").unwrap(), "../init.d/web");
    enable(false, &mut host);
    assert_eq!(host.list("/etc/rc.d").unwrap(), [""; 0]);
}

#[test]
fn openrc_gets_a_link_in_default_and_loses_those_of_all_runlevels() {
    let mut host = disk(&["rc-service", "rc-update"])
        .with_file("/etc/init.d/web", "#!/sbin/openrc-run")
        .with_link("/etc/runlevels/nonetwork/web", "/etc/init.d/web");
    enable(true, &mut host);
    let target = host.read_link("/etc/runlevels/default/web").unwrap();
    assert_eq!(target, "/etc/init.d/web");
    enable(false, &mut host);
    assert_eq!(host.list("/etc/runlevels/nonetwork").unwrap(), [""; 0]);
}

#[test]
fn health_checks_and_registrations_are_left_out_and_split_no_transaction() {
    const STATUS: &str = "/var/lib/dpkg/status";
    let entry = |name| format!("Package: {name}\nStatus: install ok installed\nVersion: 1\n\n");
    let installs =
        Reply::exits(0).doing(move |host| host.place_file(STATUS, entry("a") + &entry("b")));
    let mut host = disk(&["/usr/bin/apt-cache", "/usr/bin/dpkg-query"])
        .with_file(STATUS, "")
        .with_file("/var/lib/apt/lists/x_Packages", "")
        .with_command("apt-get install * a b", installs);
    let more = "ensure: present, health_checks: [{command: /bin/check}], register_when_stable: \
                [{cluster: c, service: s, protocol: p, address: 10.0.0.1, port: 80}]";
    let [a, b] = ["a", "b"].map(|name| format!("package: {{name: {name}, {more}}}"));
    let told = run(&[&a, &b], &mut host);
    assert_eq!(told.lines, ["package#a changed", "package#b changed"]);
    assert_eq!(told.notes.len(), 1, "{:?}", told.notes);
    host.forget();
    converge(&[&a, &b, "package: {name: c, ensure: absent}"], &mut host);
}

#[test]
fn a_program_that_cannot_start_is_not_blamed_on_the_package_file() {
    let mut host = disk(&["apt-get", "apt-cache", "/usr/bin/dpkg-query"])
        .with_file("/var/lib/dpkg/status", "")
        .with_file("/a.deb", "!<arch>");
    let told = run(
        &["package: {name: a, ensure: present, source: /a.deb}"],
        &mut host,
    );
    assert!(told.notes.concat().contains("dpkg-deb"), "{:?}", told.notes);
}
