//! `package` on a machine in memory, whose managers know one package, `zsh`.

mod failures;

use super::*;

/// What a manager says of `zsh` at a version, or without one.
type Says = fn(&str) -> Reply;

/// How a manager of the machine in memory answers.
struct Manager {
    status: &'static str,
    says: Says,
    offers: (&'static str, &'static str),
    /// What comes of each command that acts: the version that is there then, or none.
    acts: &'static [(&'static str, &'static str)],
}

const APT: Manager = Manager {
    status: "dpkg-query -W * zsh",
    says: |version| match version {
        "" => Reply::exits(1).with_stderr("dpkg-query: no packages found matching zsh\n"),
        _ => Reply::says(&format!("zsh\t{version}\tamd64\tinstalled\n")),
    },
    offers: (
        "apt-cache policy zsh",
        "zsh:\n  Installed: (none)\n  Candidate: 5.9-4\n  Version table:\n     5.9-4 500\n",
    ),
    acts: &[
        ("apt-get install * zsh", "5.9-4"),
        ("apt-get install * zsh=5.8-1", "5.8-1"),
        ("apt-get install * zsh=5.9-4", "5.9-4"),
        ("apt-get remove * zsh", ""),
    ],
};

const DNF: Manager = Manager {
    status: "rpm -q zsh *",
    says: |version| match version.split('-').collect::<Vec<_>>()[..] {
        [version, release] => Reply::says(&format!("zsh\t1\t{version}\t{release}\tx86_64\n")),
        _ => Reply::says("package zsh is not installed\n").exiting(1),
    },
    offers: (
        "dnf -q repoquery --upgrades * zsh",
        "zsh.x86_64\n1:5.9-4.el9\n\n",
    ),
    acts: &[
        ("dnf install -y zsh", "5.9-4.el9"),
        ("dnf upgrade -y zsh", "5.9-4.el9"),
        ("dnf install -y zsh-5.8", "5.8-1.el9"),
        ("dnf downgrade -y zsh-5.8", "5.8-1.el9"),
        ("dnf remove -y zsh", ""),
    ],
};

const APK: Manager = Manager {
    status: "apk list -I zsh",
    says: |version| match version {
        "" => Reply::exits(0),
        _ => Reply::says(&format!("zsh-{version} x86_64 {{zsh}} (MIT) [installed]\n")),
    },
    offers: (
        "apk policy zsh",
        "zsh policy:\n  5.9-r4:\n    https://example.org/v3.22/main\n  6.0-r0:\n    @edge https://example.org/edge/main\n",
    ),
    acts: &[
        ("apk add zsh", "5.9-r4"),
        ("apk add -u zsh", "5.9-r4"),
        ("apk add zsh=5.8-r1", "5.8-r1"),
        ("apk del zsh", ""),
    ],
};

const OPKG: Manager = Manager {
    status: "opkg status zsh",
    says: |version| match version {
        "" => Reply::exits(0),
        _ => Reply::says(&format!(
            "Package: zsh\nVersion: {version}\nDepends: libc\nStatus: install user installed\nArchitecture: mips_24kc\n"
        )),
    },
    offers: (
        "opkg info zsh",
        "Package: zsh\nVersion: 5.9-4\nStatus: unknown ok not-installed\n",
    ),
    acts: &[("opkg install zsh", "5.9-4"), ("opkg remove zsh", "")],
};

/// A machine with a manager, and `zsh` at a version or not at all.
fn machine(manager: &Manager, version: &str) -> Memory {
    equipped(Memory::new(), manager, version)
}

fn equipped(host: Memory, manager: &Manager, version: &str) -> Memory {
    let (query, offer) = manager.offers;
    let host = host
        .with_command(manager.status, (manager.says)(version))
        .with_command(query, Reply::says(offer))
        .with_file("/etc/apk/world", "busybox\nzsh>5\n");
    let (status, says) = (manager.status, manager.says);
    manager.acts.iter().fold(host, |host, (line, version)| {
        host.with_command(
            line,
            Reply::exits(0).doing(move |host| host.now_answers(status, says(version))),
        )
    })
}

/// The commands of a run that did not only look.
fn acts(host: &Memory) -> Vec<String> {
    let verbs = ["install", "remove", "upgrade", "downgrade", "add", "del"];
    host.calls()
        .into_iter()
        .filter(|line| {
            line.split(' ')
                .nth(1)
                .is_some_and(|verb| verbs.contains(&verb))
        })
        .collect()
}

/// The command that acted, and what a dry run had said of it; the second run does nothing.
fn changed(manager: &Manager, version: &str, ensure: &str) -> (String, String) {
    let text = format!("package: {{name: zsh, ensure: {ensure}}}");
    let mut host = machine(manager, version);
    if manager.status == APT.status {
        host = host.with_command("apt-get -s remove * zsh", Reply::says("Remv zsh [5.9-4]\n"));
    } else if manager.status == DNF.status {
        let table = Reply::says("Removing:\n zsh x86_64 5.8-1.el9 @base 7 M\n");
        host = host.with_command("dnf --assumeno remove * zsh", table);
    }
    let would = noop(&text, &mut host).expect("nothing to do");
    assert!(acts(&host).is_empty(), "{:?}", host.calls());
    assert_eq!(
        apply(&text, &mut host).unwrap().would.as_ref(),
        Some(&would)
    );
    let [line] = &acts(&host)[..] else {
        panic!("{:?}", host.calls())
    };
    host.forget();
    assert_eq!(apply(&text, &mut host).unwrap().would, None);
    assert!(acts(&host).is_empty(), "{:?}", host.calls());
    (line.clone(), would)
}

#[test]
fn each_manager_goes_to_what_is_wanted_in_one_command_and_stays() {
    for (manager, version, ensure, line, would) in [
        (
            &APT,
            "",
            "present",
            "apt-get install --no-remove QUIET zsh",
            "installed version present",
        ),
        (
            &APT,
            "",
            "latest",
            "apt-get install --no-remove QUIET zsh",
            "installed latest",
        ),
        (
            &APT,
            "",
            "5.8-1",
            "apt-get install --no-remove QUIET --allow-downgrades zsh=5.8-1",
            "installed version 5.8-1",
        ),
        (
            &APT,
            "5.8-1",
            "latest",
            "apt-get install --no-remove QUIET zsh=5.9-4",
            "upgraded to latest",
        ),
        (
            &APT,
            "5.8-1",
            "absent",
            "apt-get remove QUIET zsh",
            "uninstalled",
        ),
        (
            &APT,
            "5.9-4",
            "5.8-1",
            "apt-get install --no-remove QUIET --allow-downgrades zsh=5.8-1",
            "downgraded to 5.8-1",
        ),
        (
            &DNF,
            "",
            "present",
            "dnf install -y zsh",
            "installed version present",
        ),
        (
            &DNF,
            "5.8-1.el9",
            "latest",
            "dnf upgrade -y zsh",
            "upgraded to latest",
        ),
        (
            &DNF,
            "5.7-1.el9",
            "5.8",
            "dnf install -y zsh-5.8",
            "upgraded to 5.8",
        ),
        (
            &DNF,
            "5.9-4.el9",
            "5.8",
            "dnf downgrade -y zsh-5.8",
            "downgraded to 5.8",
        ),
        (
            &DNF,
            "5.9-4.el9",
            "absent",
            "dnf remove -y zsh",
            "uninstalled",
        ),
        (
            &APK,
            "",
            "present",
            "apk add zsh",
            "installed version present",
        ),
        (
            &APK,
            "5.8-r1",
            "latest",
            "apk add -u zsh",
            "upgraded to latest",
        ),
        (
            &APK,
            "5.9-r4",
            "5.8-r1",
            "apk add zsh=5.8-r1",
            "downgraded to 5.8-r1",
        ),
        (&APK, "5.9-r4", "absent", "apk del zsh", "uninstalled"),
        (
            &OPKG,
            "",
            "5.9-4",
            "opkg install zsh",
            "installed version 5.9-4",
        ),
        (
            &OPKG,
            "5.8-1",
            "latest",
            "opkg install zsh",
            "upgraded to latest",
        ),
        (&OPKG, "5.8-1", "absent", "opkg remove zsh", "uninstalled"),
    ] {
        let quiet = "-y -q -o DPkg::Options::=--force-confold -o DPkg::Lock::Timeout=60 -o APT::Cmd::Pattern-Only=true";
        let wanted = (line.replace("QUIET", quiet), format!("Would have {would}"));
        assert_eq!(changed(manager, version, ensure), wanted);
    }
}

#[test]
fn what_is_as_wanted_is_left_however_it_is_written() {
    for (manager, version, ensure) in [
        (&APT, "5.9-4", "latest"),
        (&APT, "6.0-1", "latest"),
        (&APT, "5.9-4", "0:5.9-4"),
        (&APT, "", "absent"),
        (&DNF, "5.9-4.el9", "5.9"),
        (&DNF, "5.9-4.el9", "5.9-4.el9"),
        (&DNF, "5.9-4.el9", "1:5.9-4.el9"),
        (&DNF, "5.9-4.el9", "latest"),
        (&APK, "5.9-r4", "latest"),
        (&OPKG, "5.7-1", "5.7-1"),
    ] {
        let text = format!("package: {{name: zsh, ensure: '{ensure}'}}");
        assert_eq!(
            noop(&text, &mut machine(manager, version)),
            None,
            "{version} {ensure}"
        );
    }
}

const PRESENT: &str = "package: {name: zsh, ensure: present}";

#[test]
fn the_manager_is_the_one_asked_for_or_the_one_at_home() {
    let provider = |text: &str, host: &Memory| {
        let chosen = read(text, host)
            .unwrap()
            .provider(&Default::default(), host);
        chosen.map_or_else(|error| error.to_string(), |provider| provider.to_owned())
    };
    let both = || equipped(machine(&APT, ""), &DNF, "");
    assert_eq!(provider(PRESENT, &both()), "apt");
    let release = "NAME=Rocky\nID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n";
    assert_eq!(
        provider(PRESENT, &both().with_file("/etc/os-release", release)),
        "dnf"
    );
    assert_eq!(
        provider(
            "package: {name: zsh, ensure: present, provider: dnf}",
            &both()
        ),
        "dnf"
    );
    let error = provider(
        "package: {name: zsh, ensure: present, provider: opkg}",
        &both(),
    );
    assert!(error.contains("opkg is missing"), "{error}");
    let error = provider(PRESENT, &Memory::new());
    assert!(error.contains("apt-get, dnf, apk, opkg"), "{error}");
}

#[test]
fn a_package_that_came_for_another_one_is_asked_for_by_name_once() {
    let mut host = machine(&APK, "5.9-r4").with_file("/etc/apk/world", "busybox\nzsh-doc\n");
    assert_eq!(
        noop("package: {name: zsh, ensure: absent}", &mut host).unwrap(),
        "Would have uninstalled"
    );
    host.now_answers(
        "apk add zsh",
        Reply::exits(0).doing(|host| host.place_file("/etc/apk/world", "busybox zsh")),
    );
    apply(PRESENT, &mut host).unwrap();
    assert_eq!(acts(&host), ["apk add zsh"]);
    assert_eq!(noop(PRESENT, &mut host), None);
}

#[test]
fn of_several_entries_the_one_that_is_installed_and_wanted_counts() {
    let entries = "zsh\t5.9-4\tamd64\tinstalled\nzsh\t6.0-1\ti386\tconfig-files\n";
    let host = Memory::new()
        .with_command("dpkg-query *", Reply::says(entries))
        .with_command("apt-get", Reply::exits(0));
    let mut host = equipped(host.with_command("apt-cache", Reply::exits(0)), &APT, "");
    assert_eq!(noop("package: {name: zsh, ensure: 5.9-4}", &mut host), None);
    let kernels = "kernel\t0\t6.1\t1.el9\tx86_64\nkernel\t0\t6.2\t1.el9\tx86_64\n";
    let mut host = Memory::new()
        .with_command("rpm *", Reply::says(kernels))
        .with_command("dnf", Reply::exits(0));
    assert_eq!(
        noop("package: {name: kernel, ensure: '6.1'}", &mut host),
        None
    );
    assert_eq!(
        noop("package: {name: kernel, ensure: '6.2'}", &mut host),
        None
    );
    assert_eq!(
        noop("package: {name: kernel, ensure: '6.3'}", &mut host).unwrap(),
        "Would have upgraded to 6.3"
    );
}

#[test]
fn a_package_is_absent_when_at_most_its_settings_are_left() {
    for (status, would) in [
        ("config-files", None),
        ("half-configured", Some("Would have uninstalled")),
    ] {
        let entry = Reply::says(&format!("zsh\t5.9-4\tamd64\t{status}\n"));
        let mut host = equipped(Memory::new().with_command("dpkg-query *", entry), &APT, "");
        assert_eq!(
            noop("package: {name: zsh, ensure: absent}", &mut host).as_deref(),
            would,
            "{status}"
        );
    }
}

#[test]
fn dnf_finds_the_latest_of_a_package_that_is_named_with_its_architecture() {
    let installed = Reply::says("zsh\t1\t5.8\t1.el9\tx86_64\n");
    let offer = Reply::says("zsh.x86_64\n1:5.9-4.el9\n");
    let mut host = Memory::new()
        .with_command("rpm *", installed)
        .with_command("dnf *", offer);
    let would = noop("package: {name: zsh.x86_64, ensure: latest}", &mut host);
    assert_eq!(would.as_deref(), Some("Would have upgraded to latest"));
}

#[test]
fn the_metadata_of_a_package_has_the_members_of_the_reference() {
    for (manager, version, ensure, wanted) in [
        (
            &APT,
            "5.9-4",
            "5.9-4",
            r#"{"name":"zsh","version":"5.9-4","arch":"amd64","provider":"apt","extended":{"status":"installed"}}"#,
        ),
        (
            &APT,
            "",
            "absent",
            r#"{"name":"zsh","version":"absent","provider":"apt","extended":{"status":"unknown"}}"#,
        ),
        (
            &DNF,
            "5.8-1.el9",
            "5.8",
            r#"{"name":"zsh","version":"5.8-1.el9","arch":"x86_64","provider":"dnf","extended":{"epoch":"1","release":"1.el9"}}"#,
        ),
        (
            &DNF,
            "",
            "absent",
            r#"{"name":"zsh","version":"absent","provider":"dnf"}"#,
        ),
    ] {
        let mut host = machine(manager, version);
        let resource = read(PRESENT, &host).unwrap();
        let noop = StepOptions {
            noop: true,
            ..StepOptions::default()
        };
        let taken = taken(&resource, noop, &mut host).unwrap();
        assert_eq!(&*taken.reached, ensure);
        assert_eq!(json_of(&taken.details.unwrap()), wanted);
    }
}

#[test]
fn the_state_of_a_purged_package_is_not_installed() {
    let host = Memory::new()
        .with_command("apt-get *", Reply::exits(0))
        .with_command("apt-cache *", Reply::exits(0))
        .with_command("dpkg-query *", Reply::says("zsh\t\t\tnot-installed\n"));
    let state = read(PRESENT, &host).unwrap().look(&host).unwrap();
    assert!(json_of(&state).contains(r#""status":"not-installed""#));
}

#[test]
fn a_dry_run_names_the_hold_beside_the_installation() {
    let text = "package: {name: zsh, ensure: latest, hold: true}";
    let would = noop(text, &mut machine(&APT, "")).unwrap();
    assert!(would.ends_with("latest and held it"), "{would}");
}

#[test]
fn an_answer_that_is_the_default_or_has_another_order_is_no_change() {
    let templates = "Name: zsh/a\nDefault: true\nType: boolean\n\nName: zsh/b\nType: multiselect\n";
    let stored = "Name: zsh/a\nTemplate: zsh/a\n\nName: zsh/b\nTemplate: zsh/b\nValue: x, y\n";
    let mut host = machine(&APT, "5.9-4")
        .with_file("/var/cache/debconf/templates.dat", templates)
        .with_file("/var/cache/debconf/config.dat", stored);
    let text = |answers| format!("package: {{name: zsh, ensure: present, answers: {answers}}}");
    assert_eq!(noop(&text("{zsh/a: yes, zsh/b: [y, x]}"), &mut host), None);
    assert!(
        noop(&text("{zsh/a: false}"), &mut host)
            .unwrap()
            .contains("reconfigure")
    );
}
