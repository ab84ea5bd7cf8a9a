//! Answers the inputs of `cargo xtask judge`, which compiles the copy of this file in each source
//! tree against that tree's `ccm-core`. It may use no other package.
//!
//! An input is a line with a JSON list of strings: an operation of [`Probe::answer`] and its
//! arguments. An answer is a line too: `ok RESULT`, `refused LINE MESSAGE` or `panic`. The line
//! number is 0 for a refusal without a position.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::io::{self, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use ccm_core::expr::{Program, Val};
use ccm_core::host::memory::Memory;
use ccm_core::names::{Fuel, Functions, NoFunctions, Notice, Scope, Signature};
use ccm_core::render::{Env, World};
use ccm_core::resource::package::version;
use ccm_core::roster::view::ENTRY;
use ccm_core::span::{Location, Source};
use ccm_core::text::pow::pow;
use ccm_core::text::time::{self, Moment, Timestamp, Zone, duration, layout};
use ccm_core::value::{Map, Shape, json, lookup};
use ccm_core::{Error, Result, Value, gotmpl, jet, yaml};

fn main() -> io::Result<()> {
    let probe = Probe::new().map_err(|error| io::Error::other(error.to_string()))?;
    std::thread::spawn(abort_on_hang);
    for line in io::stdin().lines() {
        let line = line?;
        let answer = match catch_unwind(AssertUnwindSafe(|| probe.answer(&line))) {
            Ok(Ok(result)) => format!("ok {result}"),
            Ok(Err(error)) => {
                let line = error.sites().first().map_or(0, |site| site.position().line);
                format!("refused {line} {:?}", error.to_string())
            }
            Err(_) => "panic".to_owned(),
        };
        writeln!(io::stdout(), "{answer}")?;
        HAS_ANSWERED.store(true, Relaxed);
    }
    Ok(())
}

fn abort_on_hang() {
    while HAS_ANSWERED.swap(false, Relaxed) {
        std::thread::sleep(Duration::from_secs(120));
    }
    std::process::abort();
}

/// The data that inputs can refer to.
struct Probe {
    host: Memory,
    expr: Value,
    jet: Value,
    gotmpl: Map,
    lookup: Value,
}

impl Probe {
    fn new() -> Result<Self> {
        let map = |value: &Value| value.as_map().cloned().unwrap_or_default();
        let mut gotmpl = map(&json::parse(include_str!("data/gotmpl.json"))?);
        for key in ["Names", "Machines"] {
            let items = gotmpl.get(key).and_then(Value::as_list).unwrap_or_default();
            let as_struct = |item| map(item).shaped(Shape::Struct(&ENTRY)).into();
            let structs = Value::list(items.iter().map(as_struct).collect());
            gotmpl.insert(key, structs);
        }
        gotmpl.insert("inf", f64::INFINITY);
        gotmpl.insert("ninf", f64::NEG_INFINITY);
        gotmpl.insert("nan", f64::NAN);
        let mut host = Memory::new().with_file("/site/inc.jet", "file: [[ Data.s ]]\n");
        for (name, bytes) in ZONES {
            host = host.with_zone(name, bytes);
        }
        Ok(Self {
            host,
            expr: json::parse(include_str!("data/expr.json"))?,
            jet: json::parse(include_str!("data/jet.json"))?,
            gotmpl,
            lookup: json::parse(DOCUMENT)?,
        })
    }

    fn answer(&self, line: &str) -> Result<String> {
        let input = json::parse(line)?;
        let words = input.as_list().unwrap_or_default().iter();
        match Vec::from_iter(words.filter_map(Value::as_text))[..] {
            ["expr", text] => self.expression(text, false),
            ["condition", text] => self.expression(text, true),
            ["pow", base, exponent] => Ok(format!("{:?}", pow(number(base)?, number(exponent)?))),
            ["jet", text] => self.jet(text, "[[", "]]"),
            ["jet", text, left, right] => self.jet(text, left, right),
            ["gotmpl", text] => go_template(text, "{{", "}}", self.gotmpl.clone()),
            ["gotmpl", text, left, right] => go_template(text, left, right, self.gotmpl.clone()),
            ["printf", format, arguments] => {
                let mut data = self.gotmpl.clone();
                data.insert("format", format);
                go_template(&format!("<<printf .format {arguments}>>"), "<<", ">>", data)
            }
            ["format", pattern, seconds, nanos, name] => {
                let at = Timestamp {
                    seconds: number(seconds)?,
                    nanos: number::<u32>(nanos)? % 1_000_000_000,
                };
                let moment = Moment {
                    at,
                    zone: zone(name)?,
                };
                let text = layout::format(&moment, pattern);
                Ok(format!("{text:?} {}", show_time(&moment)))
            }
            ["parse", pattern, text, name] => {
                let moment = layout::parse(pattern, text, &zone(name)?);
                Ok(show_time(&moment.map_err(refusal)?))
            }
            ["clock", year, month, day, seconds, name] => {
                let date = (number(year)?, number(month)?, number(day)?);
                let moment = Moment::from_clock(date, number(seconds)?, 0, zone(name)?);
                Ok(show_time(&moment))
            }
            ["rfc3339", text] => {
                let (at, offset) =
                    time::parse_rfc3339(text).ok_or_else(|| refusal("not a time"))?;
                Ok(format!(
                    "{} {} {offset} {}",
                    at.seconds,
                    at.nanos,
                    at.rfc3339()
                ))
            }
            ["duration", text] => duration::parse(text).map(show_duration).map_err(refusal),
            ["interval", text] => duration::parse_extended(text)
                .map(show_duration)
                .map_err(refusal),
            ["lookup", path] => {
                let found = lookup::find(&[("data", &self.lookup)], path)?;
                Ok(found.as_ref().map_or(NOTHING.to_owned(), show_value))
            }
            ["gjson", path] => in_json(path, DOCUMENT),
            ["gjson", path, document] => in_json(path, document),
            ["yaml", text] => {
                let document = yaml::read(&Source::anonymous(text), &yaml::Limits::default())?;
                let comments = document.comments().len();
                Ok(format!(
                    "{}, {comments} comments",
                    show_node(document.root())
                ))
            }
            ["dpkg", left, right] => Ok(format!("{:?}", version::dpkg(left, right))),
            ["apk", left, right] => Ok(format!("{:?}", version::apk(left, right))),
            ["rpm", left, right] => Ok(format!("{:?}", version::rpm(left, right))),
            _ => Err(refusal("unknown operation, or wrong number of arguments")),
        }
    }

    fn expression(&self, text: &str, is_condition: bool) -> Result<String> {
        let (world, fuel) = (world(&self.expr), Fuel::new());
        let env = Env::new(&world, &self.host);
        let (source, scope) = (Source::anonymous(text), env.scope(&fuel));
        let result = if is_condition {
            Program::compile_bool(&source, &scope)?
                .evaluate_bool(&scope)?
                .into()
        } else {
            Program::compile(&source, &scope)?.evaluate(&scope)?
        };
        Ok(show(&result))
    }

    fn jet(&self, text: &str, left: &str, right: &str) -> Result<String> {
        let (world, fuel) = (world(&self.jet), template_fuel());
        let env = Env::new(&world, &self.host);
        let recorder = Recorder {
            functions: &env.for_jet(),
            warnings: RefCell::default(),
        };
        let scope = Scope {
            functions: &recorder,
            ..env.scope(&fuel)
        };
        let delimiters = jet::Delimiters::new(left, right);
        let template = jet::Template::parse(&Source::anonymous(text), &delimiters)?;
        let output = template.render(&scope)?;
        Ok(format!(
            "{output:?}, warnings {:?}",
            recorder.warnings.borrow()
        ))
    }
}

/// Records the warnings of jet with their lines, since its parser finds some of them.
struct Recorder<'a> {
    functions: &'a dyn Functions,
    warnings: RefCell<BTreeSet<(u32, &'static str)>>,
}

impl Functions for Recorder<'_> {
    fn signatures(&self) -> &[Signature] {
        self.functions.signatures()
    }

    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        self.functions.call(name, arguments, fuel)
    }

    fn find_shared(&self, accepts: &mut dyn FnMut(&'static str) -> bool) -> Option<&'static str> {
        self.functions.find_shared(accepts)
    }

    fn notice(&self, notice: Notice<'_>, site: Location) -> Result<()> {
        if let Notice::Slip(text, ..) = notice {
            self.warnings
                .borrow_mut()
                .insert((site.position().line, text));
        }
        Ok(())
    }
}

fn world(variables: &Value) -> World {
    let get = |name| variables.as_map()?.get(name).cloned();
    let [facts, data, environ] =
        ["Facts", "Data", "Environ"].map(|name| get(name).unwrap_or_default());
    World::new(facts, data, environ).in_directory("/site")
}

/// Fewer steps than usual, since many generated templates call themselves endlessly.
fn template_fuel() -> Fuel {
    Fuel::with(100_000, Fuel::BYTES, Fuel::DEPTH)
}

fn go_template(text: &str, left: &str, right: &str, data: Map) -> Result<String> {
    let options = gotmpl::Options {
        delimiters: (left, right),
        ..Default::default()
    };
    let template = gotmpl::Template::parse(&Source::anonymous(text), &options)?;
    let bytes = template.render_bytes(&data.into(), &NoFunctions, &template_fuel())?;
    Ok(format!("\"{}\"", bytes.escape_ascii()))
}

fn in_json(path: &str, document: &str) -> Result<String> {
    Ok(match lookup::in_json(document, path)? {
        Some(found) => format!("{} from {:?}", show_value(&found.value), found.json),
        None => NOTHING.to_owned(),
    })
}

/// A zone of [`ZONES`], UTC, or an offset in seconds.
fn zone(name: &str) -> Result<Zone> {
    match ZONES.iter().find(|(known, _)| *known == name) {
        Some((_, bytes)) => Zone::read(name, bytes).map_err(refusal),
        None if name == "UTC" => Ok(Zone::utc()),
        None => Ok(Zone::fixed("", number(name)?)),
    }
}

fn number<Number: std::str::FromStr>(text: &str) -> Result<Number> {
    text.parse().map_err(|_| refusal("not a number"))
}

fn refusal(reason: impl ToString) -> Error {
    Error::invalid(reason.to_string())
}

/// Shows a value with its type. Unlike `Debug`, this does not depend on how the value is stored.
fn show(value: &Val) -> String {
    match value {
        Val::Plain(plain) => show_value(plain),
        Val::Time(moment) => show_time(moment),
        Val::Range(first, last) if last.abs_diff(*first) > 1000 => format!("{first}..{last}"),
        Val::List(_) | Val::Range(..) => {
            let items = value.items().into_iter().flat_map(|items| items.iter());
            format!("[{}]", joined(items, |item| show(&item)))
        }
        other => format!("{} {:?}", other.kind(), other.to_string()),
    }
}

fn show_value(value: &Value) -> String {
    match value {
        Value::Null => "null".to_owned(),
        Value::Bool(truth) => truth.to_string(),
        Value::Int(int) => int.to_string(),
        Value::Float(float) => format!("{float:?}"),
        Value::Text(text) => format!("{text:?}"),
        Value::List(items) => format!("[{}]", joined(items.iter(), show_value)),
        Value::Map(map) => {
            let entry = |(key, value)| format!("{key:?}: {}", show_value(value));
            format!("{{{}}}", joined(map.iter(), entry))
        }
    }
}

/// Shows a node with the spans of its scalars, which messages and edits of a file rely on.
fn show_node(node: &yaml::Node) -> String {
    if let Some(items) = node.items() {
        format!("[{}]", joined(items.iter(), show_node))
    } else if let Some(entries) = node.entries() {
        let entry = |entry: &yaml::Entry| format!("{:?}: {}", entry.key, show_node(&entry.value));
        format!("{{{}}}", joined(entries.iter(), entry))
    } else {
        format!("{} at {:?}", show_value(&node.to_value()), node.span)
    }
}

fn show_time(moment: &Moment) -> String {
    let (seconds, civil) = (moment.at.seconds, moment.civil());
    format!(
        "time({seconds} {:?} {:?} summer={} day={} weekday={} week={:?})",
        moment.zone.name(),
        layout::format(moment, "2006-01-02 15:04:05.999999999 -07:00:00 MST"),
        moment.zone.at(seconds).summer,
        civil.year_day,
        civil.weekday,
        civil.iso_week(),
    )
}

fn show_duration(nanos: i64) -> String {
    format!("{nanos} {}", duration::format(nanos))
}

fn joined<Item>(items: impl Iterator<Item = Item>, show: impl Fn(Item) -> String) -> String {
    Vec::from_iter(items.map(show)).join(", ")
}

static HAS_ANSWERED: AtomicBool = AtomicBool::new(true);

const NOTHING: &str = "nothing";
const DOCUMENT: &str = include_str!("data/lookup.json");

#[rustfmt::skip]
const ZONES: [(&str, &[u8]); 4] = [
    ("America/Chicago", include_bytes!("../zones/America/Chicago")),
    ("America/New_York", include_bytes!("../zones/America/New_York")),
    ("Europe/Moscow", include_bytes!("../zones/Europe/Moscow")),
    ("Europe/Zurich", include_bytes!("../zones/Europe/Zurich")),
];
