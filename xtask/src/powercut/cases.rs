//! What is played: at least one case for each type of resources, and for each file that `ccm` keeps
//! for itself. The parent module says how to add one.

use super::undo::Story;

/// A run of `ccm`.
pub struct Case {
    pub name: &'static str,
    /// The type of resources that is tried, if it is one.
    pub of: Option<&'static str>,
    /// Shell scripts that make the disk as the run finds it. `/srv` is there and empty.
    pub before: &'static [&'static str],
    /// The resources of the manifest `/etc/site.yaml`, one a line.
    pub manifest: &'static str,
    pub run: &'static str,
    /// A file that is mounted over itself during the run.
    pub mount_point: Option<&'static str>,
    pub writes: Writes,
    /// What follows a run with a journal. Such a case has another promise.
    pub story: Option<Story>,
    /// Whether several resources share one write. An error before that write fails only its own
    /// resource, and the others are written. It must still be reported.
    pub shares_a_write: bool,
    /// A directory of state that may stay missing if its own write fails.
    pub optional_state: Option<&'static str>,
    /// Whether `--quick` leaves the case out.
    pub is_slow: bool,
}

/// What a run leaves on the disk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Writes {
    /// Files that are the same after each run.
    Files,
    /// Files that hold times or random names, so that two runs cannot be compared.
    Records,
    /// Nothing of its own. Other programs change the machine; here they write to `/tmp`, which is
    /// not on the disk.
    Nothing,
}

impl Case {
    /// The manifest.
    pub fn site(&self) -> String {
        manifest(self.manifest.lines())
    }
}

/// A manifest with these resources.
pub fn manifest<'a>(resources: impl Iterator<Item = &'a str>) -> String {
    let lines = resources.map(|resource| format!("    - {}\n", resource.trim()));
    format!("ccm:\n  resources:\n{}", lines.collect::<String>())
}

pub const APPLY: &str = "ccm apply --no-report --no-read-env /etc/site.yaml";

const BUNDLE: &str = "mkdir /srv/site; echo 'ccm: {resources: [{exec: {name: /bin/true}}]}' >/srv/site/manifest.yaml
    ccm bundle keygen -s /srv/secret -p /srv/public; ccm bundle create /srv/site -o /srv/site.ccm --key /srv/secret --counter 1";

const BUNDLE_AGAIN: &str =
    "ccm bundle create /srv/site -o /srv/site.ccm --key /srv/secret --counter 2";

/// Gives the site the key `retire`, and a machine that has had an earlier revision.
pub const EARLIER_REVISION: &str = "echo '  retire: {site: lora}' >>/etc/site.yaml; echo own >/srv/shared
    echo 'ccm: {retire: {site: lora}, resources: [file: [/srv/kept: {content: x}, /srv/old: {content: x}],
        line: {name: /srv/shared, line: old}]}' | ccm apply --no-report --no-read-env -";

pub const CASE: Case = Case {
    name: "",
    of: None,
    before: &[],
    manifest: "",
    run: APPLY,
    mount_point: None,
    writes: Writes::Files,
    story: None,
    shares_a_write: false,
    optional_state: None,
    is_slow: false,
};

const FILE: Case = Case {
    of: Some("file"),
    ..CASE
};

/// A copy with just enough changes for groups. There are three, because `b` has another gid.
pub const GROUPS: Case = Case {
    name: "tree-in-groups",
    before: &[TREES],
    manifest: "file: {name: /srv/to, ensure: directory, source: /srv/from, recurse: true, purge: true}",
    is_slow: true,
    ..FILE
};

pub const TREES: &str =
    "cd /srv; mkdir -p from/a from/b/new from/c to/a to/b to/c/gone; chgrp daemon to/b
    echo new | tee from/a/1 from/a/2 from/b/new/1 >from/c/1; ln -s 1 from/c/link
    touch from/a/mode to/a/mode; chmod 600 from/a/mode
    cd to; echo old | tee a/1 a/x a/y b/x b/y b/z c/1 c/x c/y c/z >c/gone/1";

pub const CASES: &[Case] = &[
    Case {
        name: "create",
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}",
        ..FILE
    },
    Case {
        name: "create-below",
        manifest: "file: {name: /srv/x/y/a, parents: true, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}",
        ..FILE
    },
    Case {
        name: "replace",
        before: &["echo old >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}",
        ..FILE
    },
    Case {
        name: "copy",
        before: &["echo old >/srv/a; seq 30000 >/srv/b"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0640', source: /srv/b}",
        ..FILE
    },
    Case {
        name: "replace-link",
        before: &["ln -s /etc/passwd /srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}",
        ..FILE
    },
    Case {
        name: "block",
        before: &["echo old >/srv/a; chown daemon /srv/a; chmod 600 /srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, into: block, content: new}",
        ..FILE
    },
    Case {
        name: "words",
        before: &["echo root=/dev/a quiet >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, into: words, values: {quiet: null, ro: {}}}",
        ..FILE
    },
    Case {
        name: "owner-of-tree",
        before: &["mkdir -p /srv/d/e; echo old >/srv/d/a; ln /srv/d/a /srv/d/e/b; ln -s a /srv/d/l"],
        manifest: "file: {name: /srv/d, ensure: directory, recurse: true, owner: daemon, group: daemon}",
        ..FILE
    },
    Case {
        name: "owner",
        before: &["echo old >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0644'}",
        ..FILE
    },
    Case {
        name: "mode",
        before: &["echo old >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, owner: root, group: root, mode: '0600'}",
        ..FILE
    },
    Case {
        name: "owner-and-mode",
        before: &["echo old >/srv/a; chmod 660 /srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0600'}",
        ..FILE
    },
    Case {
        name: "directory",
        manifest: "file: {name: /srv/d, ensure: directory, owner: daemon, group: daemon, mode: '0750'}",
        ..FILE
    },
    Case {
        name: "directory-for-link",
        before: &["ln -s /etc /srv/d"],
        manifest: "file: {name: /srv/d, ensure: directory, force: true, owner: daemon, group: daemon, mode: '0750'}",
        ..FILE
    },
    Case {
        name: "remove",
        before: &["echo old >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: absent}",
        ..FILE
    },
    Case {
        name: "remove-tree",
        before: &["mkdir -p /srv/d/e; echo old >/srv/d/a; echo old >/srv/d/e/b"],
        manifest: "file: {name: /srv/d, ensure: absent, force: true}",
        ..FILE
    },
    Case {
        name: "mount-point",
        before: &["echo old >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}",
        mount_point: Some("/srv/a"),
        ..FILE
    },
    // The next run needs the old content, to put the block into it.
    Case {
        name: "mount-point-block",
        before: &["seq 100 >/srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, into: block, content: new}",
        mount_point: Some("/srv/a"),
        ..FILE
    },
    Case {
        name: "several",
        before: &["echo old >/srv/a; echo old >/srv/b"],
        manifest: "file: {name: /srv/a, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}
                   file: {name: /srv/b, ensure: absent}
                   file: {name: /srv/c, ensure: present, owner: daemon, group: daemon, mode: '0640', content: new}",
        ..FILE
    },
    // Enough files in a row for ccm to write them ahead, as unnamed files.
    Case {
        name: "spares",
        before: &["echo old | tee /srv/c >/srv/q"],
        manifest: "file: [/srv/a: {content: a}, /srv/b: {content: b}, /srv/c: {content: c}, /srv/d: {content: d}]
                   file: [/srv/e: {content: e}, /srv/f: {content: f}, /srv/g: {content: g}, /srv/h: {content: h}]
                   file: [/srv/i: {content: i}, /srv/j: {content: j}, /srv/k: {content: k}, /srv/l: {content: l}]
                   file: [/srv/m: {content: m}, /srv/n: {content: n}, /srv/o: {content: o}, /srv/p: {content: p}]
                   file: [/srv/q: {content: q}, /srv/r: {content: r, owner: daemon, mode: '0600'}]",
        is_slow: true,
        ..FILE
    },
    Case {
        name: "archive",
        of: Some("archive"),
        before: &["mkdir -p /tmp/a/app/bin; cd /tmp/a; echo run >app/bin/run; echo new >app/readme; ln -s readme app/link
                 tar -czf /srv/app.tgz app; mkdir -p /srv/x/app; echo old >/srv/x/app/readme"],
        manifest: "archive: {name: /srv/copy.tgz, url: /srv/app.tgz, ensure: present, owner: daemon, group: daemon, extract_parent: /srv/x, creates: /srv/x/app/bin/run}",
        ..CASE
    },
    Case {
        name: "archive-cleanup",
        of: Some("archive"),
        before: &["mkdir -p /tmp/a/app; cd /tmp/a; echo new >app/readme; tar -cf /srv/app.tar app"],
        manifest: "archive: {name: /srv/copy.tar, url: /srv/app.tar, ensure: present, owner: root, group: root, extract_parent: /srv/x/y, creates: /srv/x/y/app, cleanup: true}",
        ..CASE
    },
    Case {
        name: "scaffold",
        of: Some("scaffold"),
        before: &["mkdir -p /etc/templates/sub /srv/t; echo '[[ 1 + 2 ]]' >/etc/templates/a; echo b >/etc/templates/sub/b
                 echo old >/srv/t/a; echo foreign >/srv/t/c"],
        manifest: "scaffold: {name: /srv/t, ensure: present, source: /etc/templates, purge: true}",
        ..CASE
    },
    Case {
        name: "nested",
        of: Some("apply"),
        before: &["echo old >/srv/a
                 echo \"ccm: {resources: [{file: {name: /srv/a, ensure: present, owner: root, group: root, mode: '0640', content: new}}]}\" >/etc/inner.yaml"],
        manifest: "apply: {name: /etc/inner.yaml}",
        ..CASE
    },
    Case {
        name: "hostname",
        of: Some("hostname"),
        before: &["echo old >/etc/hostname; hostname old"],
        manifest: "hostname: {name: new}",
        ..CASE
    },
    Case {
        name: "tree",
        before: &["mkdir -p /srv/a/b /srv/c/d; echo 1 >/srv/a/x; echo 2 >/srv/a/b/y; echo old >/srv/c/x; echo old >/srv/c/d/z"],
        manifest: "file: {name: /srv/c, ensure: directory, source: /srv/a, recurse: true, purge: true, owner: daemon, group: daemon, mode: '0640'}",
        ..FILE
    },
    GROUPS,
    Case {
        name: "follow",
        before: &["mkdir /srv/data; echo old >/srv/data/a; ln -s data/a /srv/a"],
        manifest: "file: {name: /srv/a, ensure: present, follow: true, content: new}",
        ..FILE
    },
    Case {
        name: "link-for-directory",
        of: Some("link"),
        before: &["mkdir -p /srv/d/e; echo old >/srv/d/a; echo old >/srv/d/e/b"],
        manifest: "link: {name: /srv/d, target: nowhere, remove_directory: true}",
        ..CASE
    },
    Case {
        name: "link",
        of: Some("link"),
        before: &["ln -s /etc /srv/l"],
        manifest: "link: {name: /srv/l, target: a}
                   link: {name: /srv/m/n, target: a, parents: true}",
        ..CASE
    },
    Case {
        name: "line",
        of: Some("line"),
        before: &["printf 'a\\nb\\n' >/srv/a; chown daemon /srv/a"],
        manifest: "line: {name: /srv/a, line: c, pattern: a}",
        ..CASE
    },
    Case {
        name: "group",
        of: Some("group"),
        before: &["touch /etc/.pwd.lock; echo 'root:*::' >/etc/gshadow"],
        manifest: "group: {name: media, members: [daemon]}",
        ..CASE
    },
    Case {
        name: "user",
        of: Some("user"),
        before: &["touch /etc/.pwd.lock; echo 'root:*:::::::' >/etc/shadow; echo 'root:*::' >/etc/gshadow; mkdir -p /etc/skel; echo a >/etc/skel/a"],
        manifest: "user: {name: ann, groups: [daemon], home: /srv/ann, authorized_keys: \
            [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA]}",
        ..CASE
    },
    Case {
        name: "no-user",
        of: Some("user"),
        before: &["touch /etc/.pwd.lock; echo 'daemon:*:::::::' >/etc/shadow"],
        manifest: "user: {name: daemon, ensure: absent}",
        // The run reads each process that it sees, and its calls must keep their numbers.
        run: "setpriv --bounding-set -sys_ptrace ccm apply --no-report --no-read-env /etc/site.yaml",
        ..CASE
    },
    Case {
        name: "sysctl",
        of: Some("sysctl"),
        before: &["mkdir /etc/sysctl.d; printf 'a.b = 1\\nc.d = 2\\n' >/etc/sysctl.d/99-ccm.conf"],
        manifest: "sysctl: {name: a.b, ensure: absent}",
        ..CASE
    },
    Case {
        name: "timezone",
        of: Some("timezone"),
        before: &["ln -s /usr/share/zoneinfo/Etc/UTC /etc/localtime; echo old >/etc/timezone"],
        manifest: "timezone: {name: Etc/UTC}",
        ..CASE
    },
    Case {
        name: "cron",
        of: Some("cron"),
        before: &["mkdir /etc/cron.d"],
        optional_state: Some("/var/lib/ccm/cron"),
        manifest: "cron: {name: job, schedule: '@daily', command: x}",
        ..CASE
    },
    Case {
        name: "crontab",
        of: Some("cron"),
        before: &["mkdir /etc/crontabs; echo '0 1 * * * old' >/etc/crontabs/root"],
        manifest: "cron: {name: job, schedule: '@daily', command: x}",
        ..CASE
    },
    Case {
        name: "mount",
        of: Some("mount"),
        before: &["echo 'proc /proc proc defaults 0 0' >/etc/fstab"],
        manifest: "mount: {name: /srv, ensure: present, device: LABEL=data}",
        ..CASE
    },
    Case {
        name: "mount-options",
        before: &["echo 'LABEL=data /srv ext4 defaults 0 2' >/etc/fstab"],
        manifest: "mount: {name: /srv, ensure: present, options: noatime}",
        ..CASE
    },
    Case {
        name: "swap",
        of: Some("swap"),
        before: &["echo 'proc /proc proc defaults 0 0' >/etc/fstab"],
        manifest: "swap: {name: /srv/swap, ensure: present, size: 640K}",
        ..CASE
    },
    Case {
        name: "module",
        of: Some("module"),
        before: &["printf 'loop\\nno_such_module\\n' >/etc/modules"],
        manifest: "module: {name: no_such_module, ensure: absent}",
        ..CASE
    },
    Case {
        name: "uci",
        of: Some("uci"),
        before: &["mkdir /etc/config; echo \"config system 'a'\" >/etc/config/system"],
        manifest: "uci: {name: system.a.hostname, value: b}",
        ..CASE
    },
    // Entries of one file share a write, so no disk has only some of them.
    Case {
        name: "uci-sections",
        before: &["mkdir /etc/config; echo \"config interface 'lan'\" >/etc/config/network"],
        manifest: "uci: {name: network.bridge, kind: device, options: {name: br-guest}}
                   uci: {name: network.guest, kind: interface, options: {device: br-guest}}
                   uci: {name: network.lan.mtu, value: '1400'}",
        shares_a_write: true,
        ..CASE
    },
    Case {
        name: "runit",
        of: Some("service"),
        before: &["mkdir -p /etc/service/web; echo '#!/bin/sh\necho \"run: web: (pid 7) 9s\"' >/opt/bin/sv; chmod 755 /opt/bin/sv"],
        manifest: "service: {name: web, provider: runit, ensure: running, enable: false}",
        ..CASE
    },
    Case {
        name: "sysv",
        of: Some("service"),
        before: &["mkdir -p /etc/init.d; cd /etc/init.d; touch rcS
                 echo '#!/bin/sh\ncase $1 in status) test -e /tmp/runs || exit 3;; start) touch /tmp/runs;; esac' >web
                 chmod 755 rcS web"],
        manifest: "service: {name: web, provider: sysv, ensure: running}",
        writes: Writes::Nothing,
        ..CASE
    },
    Case {
        name: "package",
        of: Some("package"),
        before: &["cd /opt/bin; echo '#!/bin/sh
                 case $1 in list) test ! -e /tmp/tree || echo \"tree-1-r0 x86_64\";; add) touch /tmp/tree;; esac' >apk; chmod 755 apk"],
        manifest: "package: {name: tree, provider: apk, ensure: present}",
        writes: Writes::Nothing,
        ..CASE
    },
    Case {
        name: "exec",
        of: Some("exec"),
        manifest: "exec: {name: /bin/touch /tmp/a}",
        writes: Writes::Nothing,
        ..CASE
    },
    Case {
        name: "subscriber",
        // The command flushes what it has made, as ccm cannot do that for it.
        before: &["echo old >/srv/a; mkdir -m 700 /var/lib/ccm/pending"],
        manifest: "file: {name: /srv/a, ensure: present, owner: root, group: root, mode: '0640', content: new}
                   exec: {name: touch /srv/told && sync /srv/told /srv, provider: shell, refreshonly: true, subscribe: [file#/srv/a]}",
        ..CASE
    },
    // The record must not forget a thing before its removal is on the disk.
    Case {
        name: "retire",
        before: &[EARLIER_REVISION],
        manifest: "file: {name: /srv/kept, content: x}
                   file: {name: /srv/kept-too, into: block, content: new}",
        ..CASE
    },
    // A file that is created just before a cut is not the site's own, so the records differ.
    Case {
        name: "retire-first",
        before: &["echo '  retire: {site: lora}' >>/etc/site.yaml"],
        manifest: "file: {name: /srv/new, content: x}",
        writes: Writes::Records,
        ..CASE
    },
    Case {
        name: "session",
        before: &["ccm session new --directory /srv/session; ccm ensure --no-read-env --session /srv/session exec /bin/true"],
        run: "ccm ensure --no-read-env --session /srv/session exec /bin/true",
        writes: Writes::Records,
        ..CASE
    },
    Case {
        name: "first-bundle",
        writes: Writes::Records,
        before: &[BUNDLE, "rmdir /var/lib/ccm"],
        run: "ccm apply --no-report --no-read-env /srv/site.ccm --key /srv/public",
        ..CASE
    },
    Case {
        name: "next-bundle",
        writes: Writes::Records,
        before: &[BUNDLE, "ccm apply --no-report --no-read-env /srv/site.ccm --key /srv/public", BUNDLE_AGAIN],
        run: "ccm apply --no-report --no-read-env /srv/site.ccm --key /srv/public",
        ..CASE
    },
    Case {
        name: "make-bundle",
        before: &[BUNDLE, "echo more >/srv/site/file"],
        run: BUNDLE_AGAIN,
        ..CASE
    },
];
