//! Each type lists the paths that it writes.

use super::*;

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Resources that are applied to one machine, in this order.
fn samples(kind: &str) -> &'static [&'static str] {
    match kind {
        "apply" => &["name: child.yaml"],
        "exec" => &["name: /bin/true"],
        "package" => &["name: less, ensure: absent"],
        "archive" => &[
            "name: /srv/a.tar, ensure: present, url: /srv/site/a.tar, extract_parent: /opt/app",
            "name: /srv/a.tar, ensure: absent",
        ],
        "cron" => &[
            "name: job, schedule: '@daily', command: x",
            "name: job, schedule: '@daily', command: x, user: ann",
            "name: job, ensure: absent",
        ],
        "file" => &[
            "name: /new/a, ensure: present, content: a, parents: true",
            "name: /new/a, ensure: present, content: b, backup: true",
            "name: /etc/linked, ensure: present, into: ini, values: {a: 1}, follow: true",
            "name: /new, ensure: directory, source: tree, recurse: true",
            "name: /new/a, ensure: absent",
        ],
        "group" => &["name: media, members: [ann]", "name: media, ensure: absent"],
        "hostname" => &["name: gw"],
        "line" => &[
            "name: a, path: /etc/linked, line: a",
            "name: /etc/b, line: b, create: true",
        ],
        "link" => &[
            "name: /new/l, target: x, parents: true",
            "name: /new/l, ensure: absent",
        ],
        "module" => &["name: tun", "name: tun, ensure: absent"],
        "mount" => &[
            "name: /mnt/ram, device: tmpfs, fstype: tmpfs",
            "name: /mnt/disk, device: /dev/sda1",
            "name: /mnt/disk, ensure: absent",
        ],
        "scaffold" => &[
            "name: /new/s, ensure: present, source: tree",
            "name: /new/s, ensure: absent",
        ],
        "service" => &["name: web, enable: true", "name: web, enable: false"],
        "swap" => &[
            "name: /new/swapfile, size: 64K",
            "name: /dev/sda2, priority: 1",
            "name: /new/swapfile, ensure: absent",
            "name: '*', ensure: absent",
        ],
        "sysctl" => &[
            "name: vm.swappiness, value: '1'",
            "name: vm.swappiness, ensure: absent",
        ],
        "timezone" => &["name: Europe/Berlin"],
        "uci" => &[
            "name: system.lan, kind: x, options: {a: 1}",
            "name: system.lan, ensure: absent",
        ],
        "user" => &[
            "name: bob, authorized_keys: [KEY]",
            "name: bob, home: /srv/bob, authorized_keys: [KEY], only_keys: true",
            "name: root, authorized_keys: [KEY]",
            "name: ann, ensure: absent",
        ],
        _ => panic!("{kind} has no sample"),
    }
}

/// A system that is not running, so that ccm itself writes everything.
fn system(id: &str, programs: &[&str]) -> Memory {
    let host = Memory::new()
        .offline()
        .with_command("/bin/true", Reply::exits(0))
        .with_command("apk *", Reply::exits(0))
        .with_account("ann", 1000)
        .with_file("/etc/os-release", format!("ID={id}\n"))
        .with_file(
            "/etc/passwd",
            "root:x:0:0::/root:/bin/sh\nann:x:1000:1000::/:/bin/sh\n",
        )
        .with_file("/etc/group", "root:x:0:\nann:x:1000:\n")
        .with_file("/etc/shadow", "root:*:::::::\nann:*:::::::\n")
        .with_file("/etc/config/system", "config system\n")
        .with_file("/etc/timezone", "UTC\n")
        .with_file("/etc/sysctl.d/z.conf", "vm.swappiness = 2\n")
        .with_file("/usr/lib/sysctl.d/zy.conf", "vm.swappiness = 3\n")
        .with_file("/usr/share/zoneinfo/Europe/Berlin", "TZif\nCET-1\n")
        .with_file("/sbin/block", "")
        .with_file("/data/real", "")
        .with_link("/etc/linked", "../data/real")
        .with_file("/srv/site/tree/sub/x", "x")
        .with_file("/srv/site/a.tar", "bin/app: x\n")
        .with_directory("/root")
        .with_directory("/etc/dropbear");
    let add = |host: Memory, name: &&str| host.with_command(&format!("{name} *"), Reply::exits(1));
    programs.iter().fold(host, add)
}

/// One machine for each layout, and for each init system.
fn machines() -> [(&'static str, Memory); 6] {
    let systemd = |id| {
        let unit = "[Install]\nWantedBy=multi-user.target\nAlias=www.service\n";
        system(id, &["systemctl"])
            .with_file("/usr/lib/systemd/system/web.service", unit)
            .with_directory("/etc/cron.d")
            .with_directory("/etc/modules-load.d")
    };
    let busybox = |id, programs, script| {
        system(id, programs)
            .with_file(script, "START=50\nSTOP=10\n")
            .with_file("/etc/crontabs/ann", "")
    };
    [
        ("debian", systemd("debian").with_file("/usr/sbin/cron", "")),
        ("fedora", systemd("fedora")),
        (
            "alpine",
            busybox("alpine", &["rc-service", "rc-update"], "/etc/init.d/web"),
        ),
        (
            "openwrt",
            busybox("openwrt", &["/sbin/procd", "ubus"], "/etc/init.d/web"),
        ),
        (
            "buildroot",
            busybox("buildroot", &["/etc/init.d/rcS"], "/etc/init.d/K50web"),
        ),
        ("void", busybox("void", &["sv"], "/etc/sv/web/run")),
    ]
}

#[test]
fn a_type_writes_only_what_it_has_listed() {
    for kind in TYPES {
        for (id, mut host) in machines() {
            for sample in samples(kind.name) {
                let text = format!("{kind}: {{{}}}", sample.replace("KEY", KEY));
                let listed = read(&text, &host)
                    .unwrap()
                    .writes(&RunCache::default(), &host);
                let before = host.snapshot();
                apply(&text, &mut host).unwrap_or_else(|error| panic!("{id}: {text}: {error}"));
                let after = host.snapshot();
                // These write only through commands or children.
                let writes = !matches!(kind.name, "apply" | "exec" | "package");
                assert_eq!(before != after, writes, "{id}: {text}");
                for path in before.keys().chain(after.keys()) {
                    let is_state = path.starts_with(STATE) || STATE.starts_with(path);
                    let is_known = before.get(path) == after.get(path) || is_state;
                    assert!(is_known || listed.covers(path), "{id}: {text}: {path}");
                }
            }
        }
    }
}

const STATE: &str = "/var/lib/ccm";
