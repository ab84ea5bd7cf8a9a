//! Values of data that are built from other values: what each reader sees, and what stays hidden.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ccm_core::engine::{self, Event, Loaded, Note, Observer, Plan, Run, Session, Stage};
use ccm_core::hiera::Resolved;
use ccm_core::host::Network;
use ccm_core::host::memory::Memory;
use ccm_core::span::Source;
use ccm_core::value::{LazyMap, Map, Value, json, merge};

use super::machine::machine;

mod lookups;
mod shared;

/// A manifest in /site. Its last resource, or that of its role, writes one value as JSON.
#[derive(Default)]
struct Site {
    top: String,
    /// The paths and texts of the shared files.
    files: Vec<(&'static str, &'static str)>,
    /// Files that only the role lists.
    unlisted: Vec<(&'static str, &'static str)>,
    role: Option<Role>,
    secrets: Map,
    hiera: Map,
    facts: Map,
    /// The names for `allow_warnings`.
    allowed: &'static str,
}

struct Role {
    top: &'static str,
    given: &'static str,
    shared_data: &'static str,
}

/// A site whose manifest has these sections beside `ccm`.
fn site(top: &str) -> Site {
    Site {
        top: top.into(),
        ..Site::default()
    }
}

impl Site {
    fn shared(mut self, path: &'static str, text: &'static str) -> Self {
        self.files.push((path, text));
        self
    }

    fn role(mut self, top: &'static str, given: &'static str, shared_data: &'static str) -> Self {
        self.role = Some(Role {
            top,
            given,
            shared_data,
        });
        self
    }

    fn secrets(mut self, text: &str) -> Self {
        self.secrets = map(text);
        self
    }

    fn hiera(mut self, text: &str) -> Self {
        self.hiera = map(text);
        self
    }

    fn allowing(mut self, names: &'static str) -> Self {
        self.allowed = names;
        self
    }

    /// The manifest and its role.
    fn manifests(&self, key: &str) -> [Loaded; 2] {
        let file = format!("file: [/out: {{content: '{{{{ toJSON(Data.{key}) }}}}'}}]");
        let paths: Vec<_> = self.files.iter().map(|(path, _)| *path).collect();
        let top = |resource: &str| {
            manifest(
                "m.yaml",
                &self.top,
                &paths.join(","),
                self.allowed,
                resource,
            )
        };
        match &self.role {
            Some(role) => [
                top(&format!("apply: [role: {{data: {{{}}}}}]", role.given)),
                manifest("role", role.top, role.shared_data, "", &file),
            ],
            None => [top(&file), top(&file)],
        }
    }

    /// Returns the machine after a run, and all warnings and errors.
    fn run(&self, key: &str) -> (Memory, String) {
        let mut host = machine();
        for (path, text) in self.files.iter().chain(&self.unlisted) {
            let folder = if path.starts_with('/') { "" } else { "/site/" };
            host.place_file(&[folder, path].concat(), text);
        }
        host.add_private(&self.secrets.clone().into());
        let data = Map::lazy(Arc::new(External {
            all: merge::deep_maps(self.secrets.clone(), self.hiera.clone()),
            secrets: self.secrets.clone(),
        }));
        let mut run = Run::new("m.yaml", self.facts.clone().into());
        run.overlay = (!data.is_empty()).then(|| {
            Arc::new(Resolved {
                data,
                ..Resolved::default()
            })
        });
        let ([top, role], mut session) = (self.manifests(key), Session::memory(&host));
        let plan = match Plan::read(&top, &run, &host, &session) {
            Ok(plan) => plan,
            Err(error) => return (host, error.to_string()),
        };
        let load = |_: &str, _: &str| Ok(role.clone());
        let mut said = Messages(plan.warnings.iter().map(ToString::to_string).collect());
        let mut stage = Stage::new(&mut host, &mut session, &mut said);
        stage.load = &load;
        engine::apply(&plan, &run, &mut stage);
        (host, said.0.join("\n"))
    }

    /// Demands a value, written as JSON without blanks and quotes. Returns the warnings.
    #[track_caller]
    fn warnings_with(&self, key: &str, expected: &str) -> String {
        let (host, said) = self.run(key);
        let written = host
            .text("/out")
            .map(|text| text.replace([' ', '\n', '"'], ""));
        assert_eq!(written.as_deref(), Some(expected), "{said}");
        said
    }

    #[track_caller]
    fn gives(&self, key: &str, expected: &str) {
        assert_eq!(self.warnings_with(key, expected), "");
    }

    #[track_caller]
    fn warns(&self, key: &str, expected: &str, warning: &str) {
        let said = self.warnings_with(key, expected);
        assert!(said.contains(warning), "{said}");
    }

    /// Demands that the slip `name` fails the reader, which gets a value once that name is allowed.
    #[track_caller]
    fn needs(self, name: &'static str, key: &str, expected: &str) {
        self.fails(key, &format!("[{name}]"));
        self.allowing(name).warnings_with(key, expected);
    }

    #[track_caller]
    fn fails(&self, key: &str, error: &str) -> String {
        let (host, said) = self.run(key);
        assert!(
            host.text("/out").is_none() && said.contains(error),
            "{said}"
        );
        said
    }
}

/// The warnings and errors of a run.
struct Messages(Vec<String>);

impl Observer for Messages {
    fn event(&mut self, event: &Event, _: Option<&str>) {
        self.0.extend(event.errors.iter().cloned());
    }

    fn note(&mut self, note: &Note<'_>) {
        match note {
            Note::Fault(error) => self.0.push(error.to_string()),
            Note::Warning { text, .. } => self.0.push(text.to_string()),
            _ => {}
        }
    }
}

fn manifest(name: &str, top: &str, files: &str, allowed: &str, resource: &str) -> Loaded {
    let text = format!(
        "{top}\nccm: {{shared_data: [{files}], allow_warnings: [{allowed}], resources: [{resource}]}}"
    );
    Loaded {
        directory: "/site".into(),
        ..Loaded::new(Source::new(name, text))
    }
}

fn map(text: &str) -> Map {
    json::parse(text).unwrap().as_map().unwrap().clone()
}

/// The data of `secrets` and `--hiera`, as the command line passes it.
struct External {
    all: Map,
    secrets: Map,
}

impl LazyMap for External {
    fn get(&self, key: &str) -> Option<&Value> {
        self.all.get(key)
    }

    fn all(&self) -> &Map {
        &self.all
    }

    fn secrets(&self) -> Option<&Map> {
        Some(&self.secrets)
    }

    fn private(&self) -> Option<&Map> {
        Some(&self.secrets)
    }
}

/// Facts that count the reads of `counted`.
struct Counter(Map, AtomicUsize);

impl LazyMap for Counter {
    fn get(&self, key: &str) -> Option<&Value> {
        self.1
            .fetch_add(usize::from(key == "counted"), Ordering::Relaxed);
        self.0.get(key)
    }

    fn all(&self) -> &Map {
        &self.0
    }
}

const HOME: &str = "data: {home: '/home/${ Data.login }', login: pi}";
const TOKEN: &str = r#"{"token": "canary-4471"}"#;

#[test]
fn each_rule_of_the_reference_holds_for_its_example() {
    let rows = include_str!("../../docs/reference/data.md").lines();
    let mut count = 0;
    for row in rows.map(|row| Vec::from_iter(row.split(" | "))) {
        let [number, _, example, result] = row[..] else {
            continue;
        };
        if number != format!("| {}", count + 1) {
            continue;
        }
        let mut site = Site::default().allowing("earlier-value");
        for source in Vec::from_iter(example.split('`')).as_chunks::<2>().0 {
            let text = format!("data: {}", source[1]);
            match source[0].trim_matches([',', ' ']) {
                "m" => site.top = text,
                "hiera" => site.hiera = map(&source[1].replace('{', "{\"").replace(':', "\":")),
                file => site.files.push((file, text.leak())),
            }
        }
        site.warnings_with("a", result.trim_matches(['`', ' ', '|']));
        count += 1;
    }
    assert_eq!(count, 10);
}

#[test]
fn the_written_order_does_not_matter() {
    let mut entries = [
        "b: 1",
        "c: '${ Data.b + 1 }'",
        "a: '${ Data.c * 10 + Data.b }'",
    ];
    for turn in 0..6 {
        entries.swap(1, turn % 2 * 2);
        site(&format!("data: {{{}}}", entries.join(", "))).gives("a", "21");
    }
}

#[test]
fn each_way_to_name_a_key_finds_its_built_value() {
    for read in [
        "Data.b.c",
        "Data?.b?.c",
        "Data['b'].c",
        "lookup('data.b.c')",
        "Data.b[Data.key]",
    ] {
        let others = "b: {c: '${ Data.key }d'}, key: c";
        site(&format!("data: {{a: \"${{ {read} }}\", {others}}}")).gives("a", "cd");
    }
}

/// Each combination of a read, a blank between its tokens, and a comment around it.
#[test]
fn an_expression_gives_the_same_in_data_and_in_a_resource() {
    let reads = [
        "Data~.~b~.~c",
        "Data~?.~b~?.~[~'c'~]",
        "Data~[~'\\x62'~]~[~`c`~]",
        "lookup~(~'data.b.c'~,~'wrong'~)",
        "lookup~(~'data.b.'~+~'c'~,~'wrong'~)",
        "'data.b.c'~|~lookup~(~'wrong'~)",
        "{~Data~:~Data.b~}~.~Data~.~c",
    ];
    for read in reads {
        for blank in ["", " ", "\n", "/**/", " /* not Data.z */ ", "// Data\n"] {
            for around in ["X", "/* it's */ X /* isn't */", "/* lookup(z) $env */ X"] {
                let code = around.replace('X', &read.replace('~', blank));
                let text = format!("{:?}", format!("{{{{ {code} }}}}"));
                let data = "b: {c: '${ Data.d }'}, d: right";
                site(&format!("data: {{a: {text}, {data}}}")).gives("a", "right");
                let in_resource = format!("d == nil ? nil : ({})", code.replace('\'', "''"));
                if !code.contains('\n') {
                    site(&format!("data: {{{data}}}")).gives(&in_resource, "right");
                }
            }
        }
    }
}

#[test]
fn a_result_keeps_its_type_and_is_not_evaluated_again() {
    site("data: {a: [1, '1', true, {}], b: '${ Data.a }', c: '${ map(Data.b, type(#)) }'}")
        .gives("c", "[int,string,bool,map]");
    site(HOME)
        .hiera(r#"{"login": "{{1+1}}"}"#)
        .gives("home", "/home/{{1+1}}");
}

#[test]
fn values_follow_the_overrides_that_take_effect() {
    let text = "
data: {login: pi, homes: ['/home/${ Data.login }'], all: '${ Data.homes }'}
hierarchy: {merge: HOW, order: [one, two]}
overrides:
  one: {login: ann, homes: ['/srv/${ Data.login }']}
  two: {login: bob, homes: [/opt]}
  x-other: {login: '${ Data.all }'}";
    site(&text.replace("HOW", "first")).gives("all", "[/srv/ann]");
    site(&text.replace("HOW", "deep")).gives("all", "[/home/bob,/srv/bob,/opt]");
}

#[test]
fn a_default_of_a_role_follows_the_source_that_wins() {
    let shared = |top| site(top).shared("all", "data: {login: all}");
    let given = || shared("").role(HOME, "login: given", "");
    let secret = || given().secrets(r#"{"login": "secret"}"#);
    site("data: {login: own}")
        .role(HOME, "", "")
        .needs("kept-from-role", "home", "/home/pi");
    shared("").role(HOME, "", "").gives("home", "/home/all");
    shared("data: {login: own}")
        .role(HOME, "", "")
        .gives("home", "/home/own");
    given().gives("home", "/home/given");
    secret().gives("home", "/home/secret");
    secret()
        .hiera(r#"{"login": "hiera"}"#)
        .gives("home", "/home/hiera");
}

#[test]
fn a_reader_gets_joined_lists_and_merged_maps() {
    site("data: {n: 1, a: {list: ['${ Data.n }'], x: 1}, b: '${ Data.a }'}")
        .hiera(r#"{"a": {"list": [2], "y": 2}}"#)
        .gives("b", "{list:[1,2],x:1,y:2}");
}

#[test]
fn a_replaced_default_is_not_evaluated() {
    let role = "data: {a: '${ upper(Data.missing) }', b: '${ Data.a }!'}";
    site("").role(role, "a: given", "").gives("b", "given!");
}

#[test]
fn a_rule_sees_the_result() {
    let text = "data:\n  port: 80\n  # @validate value < 100\n  next: ${ Data.port + 1 }";
    site(text).gives("next", "81");
    site(text)
        .hiera(r#"{"port": 99}"#)
        .fails("next", "failed validation");
}

#[test]
fn a_missing_parameter_is_named_before_the_value_that_needs_it() {
    site("data:\n  # @require\n  login:\n  loud: ${ upper(Data.login) }")
        .fails("loud", "\"login\" is required");
}

#[test]
fn a_missing_key_the_own_key_and_all_data_read_as_nothing() {
    site("data: {a: '${ Data.b ?? 80 }'}").warns("a", "80", "declare that key");
    site("data: {a: '${ Data.b ?? 80 }', b: null}").gives("a", "80");
    site("data: {a: '${ Data.a ?? 80 }'}").warns("a", "80", "its own top-level key");
    site("data: {a: {x: 1, y: '${ Data.a?.x ?? 80 }'}}").warns(
        "a.y",
        "80",
        "its own top-level key",
    );
    site("data: {a: '${ Data[lower(`B`)] ?? 80 }', b: 1}").needs("computed-name", "a", "80");
}

#[test]
fn only_the_reads_within_a_circle_find_nothing() {
    let circle = site(
        "data:
  a: ${ (Data.b ?? 10) + Data.one }
  b: ${ Data.a ?? 20 }
  one: 1
  both: ${ [Data.a, Data.b] }",
    );
    circle.warns("both", "[11,20]", "built from a in turn (m.yaml:2:");
    circle.hiera(r#"{"b": 5}"#).gives("both", "[6,5]");
}

#[test]
fn a_chain_of_5000_values_is_built() {
    let link = |at| format!("  v{at}: ${{ Data.v{} + 1 }}\n", at + 1);
    let chain: String = (0..5000).map(link).collect();
    site(&format!("data:\n{chain}  v5000: 0")).gives("v0", "5000");
}

#[test]
fn an_expression_is_evaluated_once() {
    let data = "data: {n: 1, a: '${ Data.n + Facts.counted }', b: '${ Data.a }', c: '${ Data.a + Data.b }'}";
    let shared = || site("").shared("all", data);
    let reads = [site(data), shared(), shared().role("", "", "")].map(|mut site| {
        let counter = Arc::new(Counter(map(r#"{"counted": 2}"#), AtomicUsize::new(0)));
        site.facts = Map::lazy(counter.clone());
        site.gives("c", "6");
        counter.1.load(Ordering::Relaxed)
    });
    assert_eq!(reads, [1, 1, 1]);
}

#[test]
fn a_level_of_a_manifest_sees_no_data() {
    site(
        "data: {stage: live, size: small}
hierarchy: {order: ['${ Data.stage ?? `none` }']}
overrides: {live: {size: large}}",
    )
    .needs("data-in-level", "size", "small");
}

#[test]
fn a_level_and_a_file_of_the_target_gain_nothing_through_a_built_value() {
    let level = "
data: {seen: none}
hierarchy: {order: ['${ Data.copy ?? `none` }']}
overrides: {canary-4471: {seen: secret}}";
    let value = "data: {seen: '${ Data.copy ?? `none` }'}";
    let (copy, fixed) = ("data: {copy: '${ Data.token }'}", "data: {copy: none}");
    for (path, reader) in [("levels", level), ("/etc/local", value)] {
        for (top, all) in [("", copy), (copy, fixed)] {
            let site = site(top)
                .secrets(TOKEN)
                .shared("all", all)
                .shared(path, reader);
            site.fails("seen", "copy is built from other data");
            let site = site.allowing("unseen-value");
            site.warnings_with("seen", "none");
            site.role("", "", path).warnings_with("seen", "none");
        }
    }
}

#[test]
fn a_level_of_a_role_sees_what_an_inherited_value_is_without_final_values() {
    let level = "
data: {size: small}
hierarchy: {order: ['${ Data.app?.stage ?? `none` }']}
overrides: {live: {size: large}, canary-4471: {size: secret}}";
    let with = |top, all| {
        let mut site = site(top).shared("all", all).role("", "", "levels");
        site.unlisted.push(("levels", level));
        site.secrets(TOKEN)
    };
    let beside = "data: {app: {stage: live, port: '${ Data.port ?? 80 }'}}";
    with("data: {port: 80}", beside).gives("size", "large");
    with("data: {port: 80, app: {stage: test}}", beside).gives("size", "small");
    with(
        "data: {env: live}",
        "data: {app: {stage: '${ Data.env ?? `live` }'}}",
    )
    .gives("size", "large");
    let secret = "data: {app: {stage: '${ Data.token }'}}";
    with("", secret).needs("unseen-value", "size", "small");
    with(secret, beside).needs("unseen-value", "size", "small");
}

#[test]
fn a_computed_name_beside_an_unset_key_finds_an_earlier_value() {
    site("data: {forced: null}")
        .shared("all", "data: {port_web: 80}")
        .shared(
            "later",
            "data: {port: '${ Data.forced ?? Data[`port_` + `web`] }'}",
        )
        .gives("port", "80");
}

#[test]
fn a_file_of_the_target_sees_no_final_value() {
    let file = "data: {near: 1, seen: '${ [Data.near ?? 0, Data.own ?? 0, Data.token ?? 0] }'}";
    site("data: {own: 1}")
        .secrets(TOKEN)
        .shared("/etc/local", file)
        .needs("earlier-value", "seen", "[0,0,0]");
}

#[test]
fn a_built_value_reaches_no_file_command_or_network() {
    for call in ["file(Data.b)", "output(Data.b)", "kvGet(Data.b, Data.b)"] {
        site(&format!("data: {{a: '${{ {call} }}', b: /bin/true}}")).fails("a", "data cannot use");
    }
}

#[test]
fn what_is_built_from_a_secret_is_secret() {
    let data = "
data:
  loud: ${ upper(Data.token) }
  both: ['${ replace(Data.loud, `A`, `4`) }', '${ upper(Data.name) }']
  name: harmless";
    for site in [
        site(data),
        site("").shared("all", data),
        site("").role(data, "", ""),
    ] {
        let site = site.secrets(TOKEN);
        site.gives("both", "[C4N4RY-4471,HARMLESS]");
        let private = site.run("both").0.private_values();
        let is_hidden = |text| private.hide(text) != text;
        assert_eq!(
            ["CANARY-4471", "C4N4RY-4471", "HARMLESS"].map(is_hidden),
            [true, true, false]
        );
    }
}

#[test]
fn what_is_built_from_a_private_fact_is_secret() {
    let (first, later) = (
        "data: {loud: '${ upper(Facts.token) }'}",
        "data: {odd: '${ replace(Data.loud, `A`, `4`) }'}",
    );
    let both = "data: {a: A, odd: '${ replace(upper(lookup(`facts.token`)), Data.a, `4`) }'}";
    for site in [site(both), site("").shared("all", first).shared("b", later)] {
        let mut site = site.secrets(TOKEN);
        site.facts = map(TOKEN);
        site.gives("odd", "C4N4RY-4471");
        let private = site.run("odd").0.private_values();
        assert_eq!(private.hide("C4N4RY-4471"), "REDACTED");
    }
}

#[test]
fn an_error_shows_nothing_that_was_made_of_a_secret() {
    let site = site("data: {a: '${ int(upper(Data.token)) }'}").secrets(TOKEN);
    let error = site.fails("a", "it reads a secret");
    assert!(
        error.contains("m.yaml:1:") && !error.contains("4471"),
        "{error}"
    );
}

#[test]
fn the_spellings_for_variables_of_ansible_give_its_values() {
    let page = include_str!("../../docs/reference/data.md");
    for (expression, value) in [
        (r#"Data.b ? "x" : "y""#, "x"),
        ("Data.version[0:1]", "3"),
        ("map(Data.names, upper(#))", "[ANN]"),
        (r#"Data.key + "\n""#, r"k\n"),
    ] {
        let template = format!("{{{{ {expression} }}}}");
        assert!(page.contains(&template), "{template}");
        let others = "b: true, version: '3.11', names: [ann], key: k";
        site(&format!("data: {{{others}, a: '{template}'}}")).gives("a", value);
    }
}
