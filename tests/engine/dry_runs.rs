//! Dry runs on a fresh machine: they fail only where the real run would.

use ccm_core::engine::{Event, Mode, Note, Observer};
use ccm_core::host::memory::{Memory, Reply};

use super::machine::{Case, machine};

const NOOP: Mode = Mode {
    noop: true,
    health_only: false,
    noop_guards: false,
    diff: false,
};

/// What a dry run says of each resource: what would be done, or the error.
#[derive(Default)]
struct Forecasts(Vec<String>);

impl Observer for Forecasts {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        let would = event.would.clone().unwrap_or_default();
        self.0
            .push([vec![would], event.errors.clone()].concat().concat());
    }
    fn note(&mut self, _: &Note<'_>) {}
}

fn dry_run(resources: &str, mut host: Memory) -> Vec<String> {
    let text = format!("ccm:\n  resources:\n{resources}");
    let mut forecasts = Forecasts::default();
    Case::new(&[("m.yaml", &text)])
        .watched(&mut forecasts, NOOP, &mut host)
        .unwrap();
    assert!(host.journal().is_empty());
    forecasts.0
}

/// A Debian without the package `chrony`; systemd does not know its service.
fn debian() -> Memory {
    let none = Reply::exits(1).with_stderr("no packages found matching chrony");
    machine()
        .with_command("apt-get *", Reply::exits(0))
        .with_command("apt-cache *", Reply::exits(0))
        .with_command("dpkg-query *", none)
        .with_command("systemctl is-active *", Reply::says("inactive").exiting(4))
        .with_command(
            "systemctl is-enabled *",
            Reply::says("not-found").exiting(4),
        )
}

const PACKAGE: &str = "    - package: {name: chrony, ensure: present}\n";
const SERVICE: &str = "    - service: {name: chrony, enable: true}\n";
const CONFIGURATION: &str = "    - file: {name: /etc/chrony/chrony.conf, ensure: present, owner: _chrony, group: root, mode: '0644', content: x}\n";

#[test]
fn a_script_that_is_not_executable_fails_the_dry_run() {
    let mut host = Memory::new()
        .with_command("/etc/init.d/rcS", Reply::exits(0))
        .with_command("pidof *", Reply::exits(1))
        .with_file("/etc/init.d/web", "start-stop-daemon -S -x /bin/web\n");
    let text = "ccm: {resources: [service: {name: web, provider: sysv}]}";
    let (_, told) = Case::new(&[("m.yaml", text)]).run(NOOP, &mut host).unwrap();
    assert!(
        told.notes
            .concat()
            .contains("/etc/init.d/web is not executable")
    );
}

#[test]
fn the_service_and_the_directory_of_a_package_may_be_missing_until_it_is_installed() {
    let said = dry_run(&[PACKAGE, CONFIGURATION, SERVICE].concat(), debian());
    assert_eq!(
        said,
        [
            "Would have installed version present",
            "Would have created the file, once package#chrony is installed",
            "Would have started, would have enabled, once package#chrony is installed",
        ]
    );
}

#[test]
fn what_no_earlier_resource_would_create_is_an_error() {
    let said = dry_run(&[SERVICE, CONFIGURATION, PACKAGE].concat(), debian());
    assert_eq!(said[0], "service chrony not found (m.yaml:3:23)");
    assert!(
        said[1].contains("_chrony") || said[1].contains("/etc/chrony"),
        "{said:?}"
    );
}

fn file(path: &str, more: &str) -> String {
    format!("    - file: {{name: {path}, owner: root, group: root, mode: '0755', {more}}}\n")
}

#[test]
fn a_directory_a_source_and_a_program_may_come_from_an_earlier_resource() {
    for (first, second) in [
        (
            file("/srv/a", "ensure: directory"),
            file("/srv/a/b", "ensure: present, content: x"),
        ),
        (
            file("/etc/a", "ensure: present, content: x"),
            file("/etc/b", "ensure: present, source: /etc/a"),
        ),
        (
            file("/etc/run", "ensure: present, content: x"),
            "    - exec: {name: /etc/run now}\n".into(),
        ),
        (
            "    - exec: {name: /bin/true}\n".into(),
            "    - exec: {name: /etc/run now}\n".into(),
        ),
    ] {
        let said = dry_run(&[&*first, &*second].concat(), machine());
        let condition = if first.contains("exec") {
            ", if exec#"
        } else {
            ", once "
        };
        assert!(said[1].contains(condition), "{said:?}");
        let said = dry_run(&second, machine());
        assert!(!said[0].starts_with("Would"), "{said:?}");
    }
}

#[test]
fn a_file_made_elsewhere_does_not_excuse_a_missing_directory() {
    let resources = [
        file("/etc/a", "ensure: present, content: x"),
        file("/srv/a/b", "ensure: present, content: x"),
    ];
    let said = dry_run(&resources.concat(), machine());
    assert!(said[1].contains("/srv/a does not exist"), "{said:?}");
}

#[test]
fn a_directory_does_not_excuse_a_missing_user_of_the_same_name() {
    let resources = [
        file("/srv/web", "ensure: directory"),
        file("/etc/a", "ensure: present").replace("owner: root", "owner: web"),
    ];
    let said = dry_run(&resources.concat(), machine());
    assert_eq!(said[1], "unknown user web (m.yaml:4:35)");
}

#[test]
fn a_dry_run_checks_only_what_is_as_wanted() {
    let checked = file(
        "/etc/a",
        "ensure: present, content: x, health_checks: [{command: /bin/true}]",
    );
    let mut host = machine();
    let text = format!("ccm:\n  resources:\n{checked}");
    let case = Case::new(&[("m.yaml", &text)]);
    case.run(NOOP, &mut host).unwrap();
    assert!(host.calls().is_empty());
    case.run(Mode::default(), &mut host).unwrap();
    host.forget();
    case.run(NOOP, &mut host).unwrap();
    assert_eq!(host.calls(), ["/bin/true"]);
}

fn packages(names: &[&str]) -> String {
    names
        .iter()
        .map(|name| PACKAGE.replace("chrony", name))
        .collect()
}

#[test]
fn of_several_packages_only_one_with_a_similar_name_is_called_the_cause() {
    let resources = [
        packages(&["postfix", "nginx-light", "at", "libsasl2-modules"]),
        file("/etc/postfix/main.cf", "ensure: present, content: x"),
        file("/etc/postfix/master.cf", "ensure: present, content: x"),
        file("/etc/nginx/a", "ensure: present, content: x"),
        file("/etc/nat/a", "ensure: present, content: x"),
        file("/etc/nat/b", "ensure: present, content: x"),
        "    - exec: {name: newaliases}\n".into(),
    ];
    let said = dry_run(&resources.concat(), debian());
    let conditions = said[4..].iter().map(|it| it.split_once(", ").unwrap().1);
    let unknown = "if an earlier resource brings what it needs";
    assert_eq!(
        conditions.collect::<Vec<_>>(),
        [
            "once package#postfix is installed",
            "once package#postfix is installed",
            "once package#nginx-light is installed",
            unknown,
            unknown,
            unknown,
        ]
    );
}

/// Whether each resource has a doubt.
#[derive(Default)]
struct Doubts(Vec<bool>);

impl Observer for Doubts {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        assert_eq!(event.errors, [""; 0]);
        self.0.push(event.doubt().is_some());
    }
    fn note(&mut self, _: &Note<'_>) {}
}

#[test]
fn what_is_absent_may_change_only_after_a_package_that_could_bring_it() {
    let has_doubt = |resources: &str| {
        let text = format!("ccm:\n  resources:\n{resources}");
        let (case, mut doubts) = (Case::new(&[("m.yaml", &text)]), Doubts::default());
        case.watched(&mut doubts, NOOP, &mut debian()).unwrap();
        doubts.0
    };
    for resource in [
        "file: {name: /etc/chrony/a, ensure: absent}",
        "link: {name: /etc/chrony/a, ensure: absent}",
        "line: {name: /etc/chrony/a, ensure: absent, line: x}",
        "service: {name: chrony, ensure: stopped}",
        "package: {name: tzdata, ensure: absent}",
        "user: {name: _chrony, ensure: absent}",
        "group: {name: _chrony, ensure: absent}",
    ] {
        let resource = format!("    - {resource}\n");
        let both = [&resource, PACKAGE, &resource].concat();
        assert_eq!(has_doubt(&both), [false, false, true], "{resource}");
    }
    let at_home = "    - file: {name: /root/a, ensure: absent}\n";
    assert_eq!(has_doubt(&[PACKAGE, at_home].concat()), [false, false]);
}

#[test]
fn the_parents_of_a_link_are_there_for_later_files() {
    let text = "ccm: {resources: [link: {name: /d/l, target: a, parents: true}, \
                file: {name: /d/a, ensure: present}]}";
    let mode = Mode {
        noop: true,
        ..Mode::default()
    };
    let case = Case::new(&[("m.yaml", text)]);
    let (_, told) = case.run(mode, &mut machine()).unwrap();
    assert_eq!(told.lines, ["link#/d/l changed", "file#/d/a changed"]);
}

#[test]
fn an_unrelated_package_is_not_called_the_cause() {
    let package = "    - package: {name: jq, ensure: present}\n";
    let said = dry_run(&[package, CONFIGURATION].concat(), debian());
    assert_eq!(
        said[1],
        "Would have created the file, if package#jq brings what it needs"
    );
}

#[test]
fn a_user_is_only_called_the_cause_of_a_home_directory() {
    for (path, condition) in [
        ("/opt/data/x", "once user#app is created"),
        (
            "/srv/other/x",
            "if an earlier resource brings what it needs",
        ),
    ] {
        let user = "    - user: {name: app, home: /opt/data}\n";
        let file = format!("    - file: {{name: {path}, ensure: present}}\n");
        let host = machine()
            .with_file("/etc/passwd", "root:x:0:0::/root:\n")
            .with_file("/etc/group", "root:x:0:\n");
        let said = dry_run(&[user, &file].concat(), host);
        assert!(said[1].ends_with(condition), "{said:?}");
    }
}

#[test]
fn an_existing_user_is_not_said_to_be_created() {
    let user = "    - user: {name: pi, groups: [gpio]}\n";
    let host = machine()
        .with_account("pi", 1000)
        .with_file("/etc/passwd", "pi:x:1000:1000::/home/pi:\n")
        .with_file("/etc/group", "pi:x:1000:\ngpio:x:9:\n");
    let said = dry_run(
        &[user, &file("/home/pi/a/b", "ensure: present")].concat(),
        host,
    );
    assert!(said[1].ends_with("once user#pi has changed"), "{said:?}");
}
