//! The law about secrets. It also holds for runs that fail.
//!
//! The seed chooses the property, so that [`places`] consecutive seeds try each of them once.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::process::Stdio;

use ccm_core::resource::{Property, Schema, TYPES};
use serde_json::{Value, json};

use super::Verdict;
use super::generate::{self, Dice};
use super::machine::{Machine, state};
use super::real::{MANIFEST, Real, add_secrets, ccm, command, printed, soon};
use super::site::{Resource, Site};
use super::support::waiting::wait_for;

/// The secret. A part of it must not be shown either.
const SECRET: &str = "tok-4711/hush-0815";
const PARTS: [&str; 2] = ["tok-4711", "hush-0815"];

/// A private source: the expression that reads it, and the flags that a run needs.
struct Source(&'static str, &'static [&'static str]);

/// Reads the file that the manifest names in `secrets`.
const ENCRYPTED: &str = "{{ Data.encrypted }}";

/// Reads a value that is built from an encrypted one. Only the result has the text of the secret.
const BUILT: &str = "{{ Data.built }}";

const SOURCES: [Source; 5] = [
    Source(ENCRYPTED, &[]),
    Source("{{ Data.token }}", &["--hiera", "/site/private.yaml"]),
    Source("{{ Data.token }}", &["--hiera", "/dev/stdin"]),
    Source("{{ Environ.TOKEN }}", &[]),
    Source("{{ kvGet('SECRETS', 'token') }}", &[]),
];

/// How many properties there are to try.
pub(crate) fn places() -> usize {
    properties().len()
}

/// A private value in any text property is in no output, event, report, metric or state file but
/// the journal.
pub(crate) fn keeps_secrets(machine: &mut Real, site: &Site) -> Verdict {
    let all = properties();
    let (kind, property) = all[site.seed as usize % all.len()];
    let mut dice = Dice::new(site.seed);
    let plain = generate::resource(kind, &mut dice);
    // A secret property needs no private source.
    let literal = is_always_secret(kind, property).then_some(&Source(SECRET, &[]));
    // To save time, a third of the properties get a built value.
    let built = (site.seed % 3 == 1).then_some(&Source(BUILT, &[]));
    for source in SOURCES.iter().chain(literal).chain(built) {
        let mut marked = plain.clone();
        mark(&mut marked, property, source.0, &mut dice);
        if source.0 == BUILT {
            marked.add_data("built", "{{ replace(Data.encrypted, '_', '-') }}");
        }
        let mut site = site.rewritten(|at, _| at < 3);
        site.resources.push(marked);
        if let Err(place) = search(machine, &site, source, &mut dice) {
            let line = site.resources.last().unwrap().line();
            return Err(format!(
                "{place}\nwith {:?} and, at the end,\n{line}",
                source.1
            ));
        }
    }
    Ok([kind.into()].into())
}

/// The properties of all types that take text.
fn properties() -> Vec<(&'static str, &'static Property)> {
    // These name a resource or its state, and names are shown. That of `exec` is also a command.
    const NAMES: [&str; 6] = [
        "name",
        "alias",
        "ensure",
        "provider",
        "require",
        "subscribe",
    ];
    let mut all = Vec::new();
    for kind in TYPES {
        let texts = kind.own().filter(|it| !NAMES.contains(&it.name));
        let texts = texts.filter(|it| value(it.schema, "").is_some());
        let common = kind.properties().filter(|it| match it.name {
            "name" => kind.name == "exec",
            "health_checks" => true,
            _ => false,
        });
        all.extend(texts.chain(common).map(|it| (kind.name, it)));
    }
    all
}

/// `content` and `values` of a file are only secret if other users cannot read the file.
fn is_always_secret(kind: &str, property: &Property) -> bool {
    property.secret && kind != "file"
}

/// A value for a property, with this text in it.
fn value(schema: Schema, text: &str) -> Option<Value> {
    match schema {
        Schema::Text | Schema::Form(_) | Schema::Words(_, Some(_)) => Some(json!(text)),
        Schema::List(item) => Some(json!([value(*item, text)?])),
        Schema::Map => Some(json!({"key": text})),
        Schema::Block(_) => Some(json!({"command": text})),
        Schema::Words(_, None) | Schema::Flag | Schema::Integer => None,
    }
}

/// Puts a secret into a property: alone, in a path, or in a command that prints it.
fn mark(resource: &mut Resource, property: &Property, secret: &str, dice: &mut Dice) {
    let commands = [
        "/bin/echo @",
        "/bin/sh -c 'echo $0; echo $0 >&2; exit 1' @ %",
    ];
    let form = match property.name {
        "name" | "command" | "onlyif" | "unless" | "undo" | "validate" | "health_checks" => {
            dice.pick(&commands)
        }
        "environment" => "TOKEN=@",
        _ => dice.pick(&["@", "/srv/t/@"]),
    };
    if resource.kind == "exec" {
        let properties = json!({"name": "e0", "command": "/usr/bin/env", "logoutput": true});
        *resource = Resource::new("exec", &properties);
        if property.name == "name" {
            resource.properties.remove("command");
        }
    }
    let text = form.replace('@', secret);
    resource.set(property.name, value(property.schema, &text).unwrap());
}

/// Runs a site in several ways, and fails with the place that has the secret.
fn search(machine: &mut Real, site: &Site, source: &Source, dice: &mut Dice) -> Result<(), String> {
    let data = format!("data: {{token: {SECRET}}}\n");
    prepare(machine, site, &data);
    if source.0 == ENCRYPTED {
        add_secrets(MANIFEST, &json!({"encrypted": SECRET}));
    } else if source.0 == BUILT {
        add_secrets(MANIFEST, &json!({"encrypted": SECRET.replace('-', "_")}));
    }
    let run = |arguments: &[&str]| {
        let output = ccm(arguments, &data);
        let (call, text) = (format!("ccm {}", arguments.join(" ")), printed(&output));
        assert!(
            matches!(output.status.code(), Some(0 | 1 | 4)),
            "{call}: {text}"
        );
        lacks_secret(&call, &text)
    };
    let apply = [&["apply", MANIFEST, "--debug", "--diff"], source.1].concat();
    let mut format = || dice.pick(&["log", "json", "report"]);
    run(&[&apply[..], &["--noop", "--format", format()]].concat())?;
    let report = ["--report-to", "kv://STATUS", "--node", "box"];
    run(&[&apply[..], &report, &["--undoable", "--format", format()]].concat())?;
    lacks_secret_in_state(machine)?;
    run(&["history"])?;
    run(&["undo", "--debug"])?;
    if source.0.contains("kvGet") {
        prepare(machine, site, &data);
        watch_agent()?;
        lacks_secret_in_state(machine)?;
    }
    Ok(())
}

fn prepare(machine: &mut Real, site: &Site, data: &str) {
    machine.reset(site);
    Real::write_manifests(site);
    let variables = format!("TOKEN={SECRET}\n");
    for (path, text) in [("/site/private.yaml", data), ("/site/.env", &variables)] {
        fs::write(path, text).unwrap();
        fs::set_permissions(path, fs::Permissions::from_mode(0o600)).unwrap();
    }
    let (nats, secret) = (machine.nats(), SECRET.as_bytes());
    nats.put_key("SECRETS", "token", secret, soon()).unwrap();
}

/// Searches the report to the fleet, and the files of ccm except for its journals.
fn lacks_secret_in_state(machine: &mut Real) -> Result<(), String> {
    let report = machine.nats().get_key("STATUS", "box", soon()).unwrap();
    let report = report.and_then(|entry| entry.value).expect("a report");
    lacks_secret("the report", &String::from_utf8_lossy(&report))?;
    let files = state(machine.files(), "", &["/var/lib", "/run"]);
    let mut files = files.iter().filter(|(path, _)| !path.contains("/journal/"));
    files.try_for_each(|(path, text)| lacks_secret(path, text))
}

/// Lets the agent make one run, and searches its metrics and its log.
fn watch_agent() -> Result<(), String> {
    let settings = json!({
        "manifests": [MANIFEST], "monitor_port": 9100, "report": "kv://STATUS", "log_level": "debug",
    });
    fs::write("/tmp/agent.yaml", settings.to_string()).unwrap();
    let mut agent = command("ccm", &["agent", "--config", "/tmp/agent.yaml"]);
    agent.stdout(Stdio::null());
    let log = fs::File::create("/tmp/agent.log").unwrap();
    let mut agent = agent.stderr(log).spawn().unwrap();
    let has_run = |text: &String| text.contains("agent_apply_duration_seconds_count");
    let metrics = wait_for("a run of the agent", || metrics().filter(has_run));
    let id = nix::unistd::Pid::from_raw(agent.id().cast_signed());
    nix::sys::signal::kill(id, nix::sys::signal::SIGTERM).unwrap();
    agent.wait().unwrap();
    lacks_secret("the metrics", &metrics)?;
    lacks_secret(
        "the agent's log",
        &fs::read_to_string("/tmp/agent.log").unwrap(),
    )
}

fn metrics() -> Option<String> {
    let mut server = TcpStream::connect("127.0.0.1:9100").ok()?;
    server.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").ok()?;
    let mut text = String::new();
    server.read_to_string(&mut text).ok().map(|_| text)
}

fn lacks_secret(place: &str, text: &str) -> Result<(), String> {
    let has_secret = |line: &&str| {
        // The directory above a path is another value, also if a secret has the slash after it.
        let line = line.replace(&format!("/srv/t/{}", PARTS[0]), "");
        let line = line.replace(&format!("path={} ", PARTS[0]), "");
        PARTS.iter().any(|part| line.contains(part))
    };
    match text.lines().find(has_secret) {
        Some(line) => Err(format!("the secret is in {place}: {line}")),
        None => Ok(()),
    }
}
