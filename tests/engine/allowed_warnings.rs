//! Each slip ends with its name, and `allow_warnings` hides it and nothing else.

use std::collections::BTreeSet;

use ccm_core::engine::check::Check;
use ccm_core::engine::{self, Note, Observer, Plan, Run, Session, Stage};
use ccm_core::error::Lint;
use ccm_core::host::memory::{Memory, Reply};
use ccm_core::value::json;

use crate::machine::{Case, Told, machine};

/// A name, and the resources that get its warning. The resource with `@` can allow it too.
const OF_RESOURCES: &[(&str, &str)] = &[
    ("absent-command", "exec: {@name: /bin/true, ensure: absent}"),
    (
        "command-tries",
        "exec: {@name: /bin/true, tries: 2, health_checks: [command: /bin/true]}",
    ),
    (
        "fact-value",
        "exec: {@name: /bin/true, control: {if: Facts.host.info.kernelArch == `amd64`}}",
    ),
    ("force-false", "file: {@name: /a, content: x, force: false}"),
    (
        "half-delimiter",
        "file: {@name: /a, content: '${ jet(`half.jet`) }'}",
    ),
    (
        "jet-comment",
        "file: {@name: /a, content: '${ jet(`comment.jet`) }'}",
    ),
    (
        "jinja-text",
        "file: {@name: /a, content: '${ template(`comment.j2`) }'}",
    ),
    (
        "late-change",
        "exec: {@name: /bin/reload, refreshonly: true, subscribe: ['file#/d/*'], reboots: true}, \
         file: {name: /d/late, content: x}",
    ),
    ("literal-wildcard", "file: {@name: /d/*, ensure: absent}"),
    ("lone-defaults", "file: [defaults: {mode: '0644'}]"),
    (
        "missed-edit",
        "file: {name: /d/a, content: '', replace: false}, line: {name: /d/a, line: x}, \
         exec: {@name: /bin/reload, refreshonly: true, subscribe: ['file#/d/*']}",
    ),
    (
        "outside-change",
        "file: {name: /cert, content: x}, apply: {@name: web}",
    ),
    ("placeholder-file", "file: {@name: /a, source: vault}"),
    ("role-resets-value", "apply: {@name: again}"),
    (
        "unclosed-expression",
        "file: {@name: /a, content: '${ Key =', each: [1]}",
    ),
    (
        "unknown-warning",
        "file: {name: /a, content: x, allow_warnings: [final-null]}",
    ),
    ("unmarked-reboot", "exec: {@name: reboot}"),
    (
        "unsafe-tag",
        "file: {name: /a, content: !unsafe '{{ Data.port }}'}",
    ),
];

/// A name, and an expression that gets its warning in `content`.
const OF_EXPRESSIONS: &[(&str, &str)] = &[
    ("doubtful-map", "toJSON(Data.mail)"),
    ("earlier-value", "Data.copy"),
    ("empty-address", "Facts.network.default_ipv4"),
    ("final-line-break", "file(`/state`) == `on`"),
    ("final-nul", "output([`model`])"),
    ("joined-words", "succeeds([`id -u`, `root`])"),
    ("missing-text", "Data.unset != ``"),
    ("printed-list", "[`a`, `b`]"),
    ("printed-map", "Facts.network"),
    ("quoted-variable", "fileExists(`/{{ name }}`)"),
    ("shell-syntax", "succeeds(`true &>/dev/null`)"),
    ("sorted-map", "len(sort(Facts.network))"),
    ("text-order", "Facts.host.info.kernelVersion >= `4.8`"),
];

/// A name, and the sections of a manifest or a shared file that get its warning.
const OF_DATA: &[(&str, &str)] = &[
    ("changed-key", "data: {codes: {0042: a}}"),
    ("computed-name", "data: {a: '${ Data[Data.b] ?? 1 }', b: c}"),
    ("expression-in-key", "data: {a: {'${ Data.port }': 1}}"),
    (
        "level-fact",
        "hierarchy: {order: ['${ Facts.hostname ?? `none` }']}\noverrides: {nas: {port: 1}}",
    ),
    ("skipped-rule", "data:\n  # @validate value > 1\n  a: [1]"),
    ("unloaded-file", "data: {}\nccm: {shared_data: [missing]}"),
    (
        "unseen-value",
        "hierarchy: {order: ['${ Data.built ?? `none` }']}\noverrides: {none: {port: 1}}",
    ),
];

/// A name, and the sections of a manifest that get its warning.
const OF_MANIFESTS: &[(&str, &str)] = &[
    (
        "data-in-level",
        "hierarchy: {order: ['${ Data.stage ?? `none` }']}\ndata: {stage: a}",
    ),
    (
        "kept-from-role",
        "data: {size: 1, twice: '${ Data.size * 2 }'}",
    ),
];

/// The names that need a real machine or the command line, each with the case that allows it.
const IN_CASES: &[(&str, &str)] = &[
    ("builder-facts", "root/facts-of-the-laptop-warn"),
    ("changes-in-ram", "read-only/changes-in-ram"),
    ("chroot-offline", "root/chroot-is-not-offline"),
    ("cloud-init", "hostname/cloud-init-undoes-it"),
    ("env-reference", "manifest/allowed-warnings"),
    ("foreign-home", "user/home-that-was-there"),
    ("ignored-file", "file/copy-of-an-ignored-path"),
    ("lost-write", "root/write-through-a-link-into-run"),
    ("new-protocol", "openwrt/new-protocol-needs-a-restart"),
    ("old-hostname", "manifest/allowed-warnings"),
    ("old-unit", "service/changed-unit-is-silent"),
    ("packed-secret", "bundles/secrets-that-a-bundle-would-carry"),
    ("program-output", "root/warnings-of-a-command"),
    ("skipped-fact", "manifest/allowed-warnings"),
    ("skipped-role", "reboots/skipped-role-does-not-run-again"),
    ("ssh-socket", "service/listen-address-is-ignored-silently"),
    (
        "static-unit",
        "service/unit-without-install-is-never-enabled",
    ),
    (
        "unmounted-partition",
        "root/partitions-that-are-not-mounted",
    ),
    ("unsent-file", "bundles/glob-packs-its-matches"),
    ("unsigned-data", "bundles/keeps-bundle-that-allows-its-data"),
    ("version-in-ram", "bundles/version-in-ram"),
];

/// The parts of a strict site.
#[derive(Clone, Default)]
struct Site {
    top: &'static str,
    /// The last shared file.
    shared: &'static str,
    resources: String,
}

/// What a run and a check of a site have given.
struct Outcome {
    events: Vec<String>,
    run: String,
    check: String,
}

impl Site {
    fn of(resources: &str) -> Self {
        Self {
            resources: resources.into(),
            ..Self::default()
        }
    }

    /// Applies the site with these lists in the section `ccm`, and in the resource with `@`.
    fn allowing(&self, in_manifest: &str, in_resource: &str) -> Outcome {
        let own = format!("allow_warnings: [{in_resource}], ");
        let text = format!(
            "{}\nccm: {{strict: true, allow_warnings: [{in_manifest}], \
             shared_data: [first, second, last], resources: [{}]}}",
            self.top,
            self.resources.replace('@', &own)
        );
        let files = [&[("/site/m.yaml", &*text)], ROLES].concat();
        let case = Case::new(&files);
        let load = |_: &str, name: &str| {
            let mut loaded = case.load(name)?;
            loaded.directory = "/site".into();
            Ok(loaded)
        };
        let (loaded, mut host) = (load("", "/site/m.yaml").unwrap(), self.host());
        let run = Run::new("/site/m.yaml", json::parse(FACTS).unwrap());
        let mut check = Check::default();
        check.add_machine(&loaded, Ok(run.clone()), false, (&host, &load));
        let (mut session, mut told) = (Session::memory(&host), Told::default());
        match Plan::read(&loaded, &run, &host, &session) {
            Ok(plan) => {
                for warning in &plan.warnings {
                    told.note(&Note::Fault(warning));
                }
                let mut stage = Stage::new(&mut host, &mut session, &mut told);
                stage.load = &load;
                engine::apply(&plan, &run, &mut stage);
            }
            Err(error) => told.note(&Note::Fault(&error)),
        }
        told.notes.retain(|note| !note.starts_with("Planned"));
        let mistakes = check.findings().filter(|finding| finding.is_mistake);
        let slips = check
            .warnings()
            .chain(mistakes.map(|finding| &finding.error));
        Outcome {
            events: told.lines,
            run: told.notes.concat(),
            check: slips.map(ToString::to_string).collect(),
        }
    }

    fn host(&self) -> Memory {
        let shared = Some(self.shared).filter(|text| !text.is_empty());
        let mut host = machine()
            .with_command("model", Reply::says("Pi\0"))
            .with_command("reboot", Reply::exits(0))
            .with_command("id -u root", Reply::exits(1))
            .with_command("/bin/sh -c *", Reply::exits(0))
            .with_link("/bin/sh", "dash")
            .with_file("/site/last", shared.unwrap_or("data: {}"));
        for (path, text) in FILES {
            host.place_file(path, text);
        }
        for (name, text) in ROLES {
            host.place_file(&format!("/site/{name}"), text);
        }
        host
    }
}

fn sites() -> Vec<(&'static str, Site)> {
    let content = |code| format!("file: {{@name: /a, content: '={{{{ {code} }}}}'}}");
    let role = || Site::of("apply: {name: reader}");
    let mut all = Vec::new();
    all.extend(
        OF_RESOURCES
            .iter()
            .map(|(name, text)| (*name, Site::of(text))),
    );
    all.extend(
        OF_EXPRESSIONS
            .iter()
            .map(|(name, code)| (*name, Site::of(&content(code)))),
    );
    all.extend(
        OF_DATA
            .iter()
            .map(|&(name, shared)| (name, Site { shared, ..role() })),
    );
    all.extend(
        OF_MANIFESTS
            .iter()
            .map(|&(name, top)| (name, Site { top, ..role() })),
    );
    for (name, site) in &mut all {
        match *name {
            "role-resets-value" => site.top = "data: {port: 8080}",
            "doubtful-map" => site.shared = "data: {token: x}\nccm: {shared_data: [unlisted]}",
            _ => {}
        }
    }
    all
}

#[test]
fn each_warning_has_its_name_and_is_hidden_by_that_name_alone() {
    let mut faults = Vec::new();
    for (name, site) in sites() {
        let others: Vec<_> = Lint::names().filter(|other| *other != name).collect();
        let (mark, all) = (format!(" [{name}]"), site.allowing("", ""));
        let is_shown =
            |outcome: &Outcome| (outcome.run.contains(&mark), outcome.check.contains(&mark));
        let mut demand = |what: &str, outcome: Outcome, wanted: (bool, bool)| {
            let has_failed = outcome.events.iter().any(|line| line.ends_with("failed"));
            if is_shown(&outcome) != wanted || (has_failed && !wanted.0) {
                faults.push(format!(
                    "{name}, {what}: {}\n{}",
                    outcome.run, outcome.check
                ));
            }
        };
        let shown = (true, is_shown(&all).1);
        demand("others", site.allowing(&others.join(","), ""), shown);
        demand("manifest", site.allowing(name, ""), (false, false));
        if site.resources.contains('@') {
            demand("resource", site.allowing("", name), (false, false));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn the_list_of_a_resource_does_not_cover_its_neighbours() {
    let neighbours = [
        "file: {ALLOW name: /NAME, content: x, force: false}",
        "file: {ALLOW name: /NAME, content: '={{ [`NAME`] }}'}",
        "file: [defaults: {ALLOW content: x}, '/NAME{{ Item }}': {force: false, each: [1, 2]}]",
        "apply: {ALLOW name: noisy, alias: NAME}",
    ];
    for resource in neighbours {
        let with = |name, mark| resource.replace("NAME", name).replace("ALLOW ", mark);
        let (own, other) = (with("a", "@"), with("b", ""));
        let names = "force-false, printed-list";
        let alone = Site::of(&own).allowing("", names);
        assert!(
            !alone.run.contains("[force") && !alone.run.contains("[print"),
            "{}",
            alone.run
        );
        assert_eq!(alone.check, "");
        for resources in [format!("{own}, {other}"), format!("{other}, {own}")] {
            let both = Site::of(&resources).allowing("", names);
            let warns =
                |text: &str| text.contains("[force-false]") || text.contains("[printed-list]");
            assert!(warns(&both.run) && warns(&both.check), "{resources}");
        }
    }
}

#[test]
fn the_list_of_a_role_does_not_cover_its_caller() {
    let site = Site::of("apply: {name: tolerant}, file: {name: /b, content: x, force: false}");
    let outcome = site.allowing("", "");
    for text in [outcome.run, outcome.check] {
        assert_eq!(text.matches("[force-false]").count(), 1, "{text}");
    }
}

#[test]
fn an_unknown_name_gets_the_nearest_one_and_an_unused_name_is_silent() {
    let site = Site::of("file: {@name: /a, content: x}");
    for outcome in [
        site.allowing("final-null", ""),
        site.allowing("", "final-null"),
    ] {
        assert!(
            outcome.check.contains("did you mean final-nul?"),
            "{}",
            outcome.check
        );
        assert_eq!(outcome.events, ["file#/a changed"]);
    }
    assert_eq!(site.allowing("final-nul", "missed-edit").check, "");
}

#[test]
fn the_advice_for_an_architecture_holds_on_all_platforms() {
    let with = |fact| {
        let condition = format!("Facts.host.info.{fact} == `x86_64`");
        Site::of(&format!(
            "exec: {{name: /bin/true, control: {{if: {condition}}}}}"
        ))
    };
    let advice = with("releaseArch").allowing("", "").run;
    assert!(advice.contains("compare kernelArch"), "{advice}");
    let followed = with("kernelArch").allowing("", "");
    assert_eq!(
        (&*followed.events[0], &*followed.run),
        ("exec#/bin/true changed", "")
    );
}

#[test]
fn a_mistake_of_the_same_check_is_still_refused() {
    let site = Site::of("file: {@name: /a, content: '={{ [`a`, nil] }}'}");
    let outcome = site.allowing("printed-list", "printed-list");
    assert_eq!(outcome.events, ["file#/a failed"]);
    assert!(!outcome.run.contains("[printed-list]"), "{}", outcome.run);
}

fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

#[test]
fn each_name_is_tested_and_recorded() {
    let names: Vec<_> = Lint::names().collect();
    let mut tested: BTreeSet<_> = sites().into_iter().map(|(name, _)| name).collect();
    for (name, case) in IN_CASES {
        let text = read(&format!("tests/cases/{case}.sh"));
        assert!(text.contains(&format!("[{name}]")), "{case} lacks {name}");
        tested.insert(name);
    }
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/engine/slips");
    for file in std::fs::read_dir(folder).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        tested.extend(Lint::names().filter(|name| text.contains(&format!("allowing(\"{name}\")"))));
    }
    for name in &names {
        assert!(
            tested.contains(name),
            "no test in tests/engine/slips has .allowing(\"{name}\")"
        );
    }
    assert_eq!(Vec::from_iter(tested), names);

    let recorded = read("tests/compat/warnings.txt");
    assert_eq!(Vec::from_iter(recorded.lines()), names);
}

#[test]
fn each_name_is_documented() {
    let names: Vec<_> = Lint::names().collect();
    let page = read("docs/reference/slips.md");
    let mut documented: Vec<_> = page
        .lines()
        .filter_map(|row| row.strip_prefix("| `")?.split('`').next())
        .collect();
    documented.sort_unstable();
    // A name has a row for each of its slips.
    documented.dedup();
    assert_eq!(documented, names);
}

const FACTS: &str = r#"{"network": {"default_ipv4": ""}, "host": {"info": {"hostname": "nas",
    "kernelArch": "x86_64", "releaseArch": "amd64", "kernelVersion": "4.19"}}}"#;

const FILES: &[(&str, &str)] = &[
    ("/d/a", ""),
    ("/state", "on\n"),
    ("/etc/ssh/sshd_config", "PermitRootLogin yes\n"),
    ("/site/half.jet", "[ [[ port := 80 ]]'[ port ]]' ]"),
    ("/site/comment.jet", "{# note #}"),
    ("/site/comment.j2", "{# note #}"),
    ("/site/vault", "$ANSIBLE_VAULT;1.1"),
    ("/site/unlisted", "data: {mail: {user: ann}}"),
    (
        "/site/first",
        "data: {port: 80, built: '${ Data.port }', copy: '${ Data.zone ?? 1 }', mail: {port: 25}}",
    ),
    ("/site/second", "data: {zone: a}"),
];

const ROLES: &[(&str, &str)] = &[
    (
        "web",
        "ccm: {resources: [file: {name: /c, content: '', ensure: absent}, \
         exec: {name: /bin/reload, refreshonly: true, subscribe: ['file#*c*']}]}",
    ),
    (
        "again",
        "data: {port: 1}\n\
         ccm: {shared_data: [first], resources: [file: {name: /a, content: '${ Data.port }'}]}",
    ),
    (
        "reader",
        "data: {size: 0}\nccm: {resources: [file: {name: /a, content: '${ Data.size }'}]}",
    ),
    (
        "noisy",
        "ccm: {resources: [file: {name: /n, content: x, force: false}]}",
    ),
    (
        "tolerant",
        "ccm: {allow_warnings: [force-false], resources: [apply: {name: noisy}]}",
    ),
];
