//! `ccm registration`: queries and edits the service registry.

use std::io::IsTerminal;
use std::time::Duration;

use argh::{ArgsInfo, FromArgs};
use ccm_core::host::Processes;
use ccm_core::registration::{Change, Entry, Filter, Ttl};
use ccm_core::text::time::duration;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Text, Value};
use ccm_core::{Error, Result, yaml};
use ccm_platform::Linux;
use ccm_platform::registry::{Delivery, Event};

use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::exit;
use crate::flag::whole_number;
use crate::run::inputs;

/// Shows and changes the registry in which machines announce their services.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "registration")]
pub(crate) struct Registration {
    /// the NATS context (NATS_CONTEXT, or CCM)
    #[argh(option, arg_name = "NAME")]
    context: Option<String>,
    /// the stream that keeps the entries (REGISTRATION)
    #[argh(option, short = 'R', arg_name = "STREAM")]
    registration: Option<String>,
    #[argh(subcommand)]
    command: Command,
}

#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand)]
enum Command {
    Init(Init),
    Create(Create),
    Query(Query),
    Remove(Remove),
    Watch(Watch),
}

/// Creates the stream of the registry, or changes the settings that are given.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "init")]
struct Init {
    /// the number of servers that keep a copy, 1 to 5 (1)
    #[argh(option, from_str_fn(whole_number), arg_name = "N")]
    replicas: Option<u8>,
    /// how long an entry without a lifetime of its own is kept (1m)
    #[argh(option, arg_name = "DURATION")]
    max_age: Option<String>,
}

/// Declares a command about one entry, with the flags that identify it: argh cannot share fields
/// between structs.
macro_rules! entry_command {
    ($(#[$attribute:meta])* struct $name:ident { $($own:tt)* }) => {
        #[derive(FromArgs, ArgsInfo)]
        $(#[$attribute])*
        struct $name {
            /// the cluster of the service
            #[argh(option, arg_name = "NAME")]
            cluster: String,
            /// the name of the service
            #[argh(option, arg_name = "NAME")]
            service: String,
            /// the protocol, such as http
            #[argh(option, arg_name = "NAME")]
            protocol: String,
            /// an IP address or host name
            #[argh(option, arg_name = "ADDRESS")]
            address: String,
            /// the port
            #[argh(option, arg_name = "PORT")]
            port: String,
            $($own)*
        }

        impl $name {
            /// Returns the entry's identifying fields, taken from the flags.
            fn members(&self) -> Vec<(Text, Value)> {
                let members = [
                    ("cluster", &self.cluster),
                    ("service", &self.service),
                    ("protocol", &self.protocol),
                    ("address", &self.address),
                    ("port", &self.port),
                ];
                members.map(|(key, value)| (key.into(), (&**value).into())).to_vec()
            }
        }
    };
}

entry_command! {
    /// Publishes an entry. One with the same members but another priority, ttl or annotations is
    /// replaced.
    #[argh(subcommand, name = "create")]
    struct Create {
        /// from 1 to 255; clients prefer low numbers (100)
        #[argh(option, arg_name = "N")]
        priority: Option<String>,
        /// how long the entry is valid, or never (30s)
        #[argh(option, arg_name = "DURATION")]
        ttl: Option<String>,
        /// a free text; may be repeated
        #[argh(option, short = 'A', arg_name = "K=V")]
        annotation: Vec<String>,
    }
}

/// Prints the entries that match a cluster, protocol, service and address.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "query")]
struct Query {
    /// print JSON
    #[argh(switch)]
    json: bool,
    /// print YAML
    #[argh(switch)]
    yaml: bool,
    /// cluster, protocol, service and address, in this order; * stands for all
    #[argh(positional)]
    filter: Vec<String>,
}

entry_command! {
    /// Removes an entry.
    #[argh(subcommand, name = "rm")]
    struct Remove {
        /// do not ask
        #[argh(switch)]
        force: bool,
    }
}

/// Prints all entries that match, and then every change until it is interrupted.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "watch")]
struct Watch {
    /// print each change as a JSON object on a line of its own
    #[argh(switch)]
    json: bool,
    /// cluster, protocol, service and address, in this order; * stands for all
    #[argh(positional)]
    filter: Vec<String>,
}

impl Registration {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let host = Linux::new()
            .with_nats_context(self.context)
            .with_registry(self.registration);
        match self.command {
            Command::Init(init) => init.run(&host, console)?,
            Command::Create(create) => create.run(&host, console)?,
            Command::Query(query) => query.run(&host, console)?,
            Command::Remove(remove) => remove.run(&host, console)?,
            Command::Watch(watch) => watch.run(host, console)?,
        }
        Ok(exit::SUCCESS)
    }
}

impl Init {
    fn run(self, host: &Linux, console: &Console) -> Result<()> {
        if self.replicas.is_some_and(|count| !(1..=5).contains(&count)) {
            return Err(Error::invalid("replicas must be between 1 and 5"));
        }
        let max_age = self.max_age.as_deref().map(age).transpose()?;
        let registry = host.registry();
        let (subjects, replicas) = registry.init(self.replicas, max_age)?;
        let pairs = [
            ("stream", registry.stream().to_owned()),
            ("subjects", format!("[{}]", subjects.join(" "))),
            ("replicas", replicas.to_string()),
        ];
        console.user(Level::Info, "Registration stream ready", &pairs);
        if let Some(warning) = host.old_nats_server() {
            let text = format!("{warning}: older servers ignore the ttl of an entry");
            console.diagnose(Level::Warn, &text, &[]);
        }
        Ok(())
    }
}

/// Reads the value of `--max-age`.
fn age(text: &str) -> Result<Duration> {
    let nanos = duration::parse_extended(text)
        .map_err(|fault| Error::invalid(format!("--max-age {text}: {fault}")))?;
    u64::try_from(nanos)
        .map(Duration::from_nanos)
        .map_err(|_| Error::invalid(format!("--max-age {text} is negative")))
}

impl Create {
    fn run(self, host: &Linux, console: &Console) -> Result<()> {
        let mut annotations = Map::new();
        for pair in &self.annotation {
            let (key, value) = inputs::pair(pair).map_err(|error| error.doing("--annotation"))?;
            annotations.insert(key, value);
        }
        let mut entry = self.members();
        let ttl = self.ttl.as_deref().unwrap_or("30s");
        entry.push(("ttl".into(), ttl.into()));
        entry.push(("annotations".into(), annotations.into()));
        entry.extend(
            self.priority
                .map(|priority| ("priority".into(), priority.into())),
        );
        let entry = Entry::read(&Value::Map(Map::from_entries(entry)))?;
        host.registry().publish(&entry, Delivery::Confirmed)?;
        let mut pairs = pairs(&entry).to_vec();
        pairs.push(("priority", entry.priority.to_string()));
        console.user(Level::Info, "Registration entry created", &pairs);
        Ok(())
    }
}

impl Query {
    fn run(self, host: &Linux, console: &Console) -> Result<()> {
        let (mut entries, faults) = host.registry().find(&filter(&self.filter)?)?;
        for fault in &faults {
            problem::warn(console, fault);
        }
        if self.json || self.yaml {
            let list = Value::list(entries.iter().map(Entry::to_value).collect());
            let text = if self.json {
                json::to_string(&list, JsonStyle::GO_INDENTED)? + "\n"
            } else {
                yaml::write(&list)?
            };
            console.out.text(&text);
            return Ok(());
        }
        if entries.is_empty() {
            console.out.text("No results found\n");
        }
        entries.sort_by(|one, other| {
            let key = |entry: &Entry| {
                let Entry {
                    cluster,
                    protocol,
                    service,
                    ..
                } = entry.clone();
                (cluster, protocol, service)
            };
            key(one).cmp(&key(other))
        });
        let mut heading = String::new();
        for entry in &entries {
            let next = format!("Service: {} @ {}\n\n", entry.service, entry.cluster);
            if next != heading {
                console.out.text(&next);
                heading = next;
            }
            console.out.text(&described(entry));
        }
        Ok(())
    }
}

impl Remove {
    fn run(self, host: &Linux, console: &Console) -> Result<()> {
        let entry = Entry::read(&Value::Map(Map::from_entries(self.members())))?;
        if !self.force && !is_confirmed(&entry, console)? {
            return Ok(());
        }
        if !host.registry().remove(&entry)? {
            let text =
                "there was no such entry: `ccm registration query` lists the existing entries";
            console.diagnose(Level::Warn, text, &[]);
        }
        console.user(Level::Info, "Registration entry removed", &pairs(&entry));
        Ok(())
    }
}

impl Watch {
    fn run(self, mut host: Linux, console: &Console) -> Result<()> {
        let filter = filter(&self.filter)?;
        host.watch_signals()?;
        console.out.heed(&host);
        let mut show = |event: Event| {
            match event {
                Err(fault) => problem::warn(console, &fault),
                Ok(change) if self.json => console.out.text(&as_json(&change)),
                Ok(change) => log(&change, console),
            }
            console.out.flush();
        };
        match host.registry().watch(&filter, &mut show) {
            // A signal is the normal way for a user to end the watch.
            Err(_) if host.stop_requested().is_some() => Ok(()),
            result => result,
        }
    }
}

/// Builds a filter from up to four arguments. An omitted argument matches everything.
fn filter(words: &[String]) -> Result<Filter> {
    let mut filter = [""; 4];
    if words.len() > filter.len() {
        return Err(Error::invalid(
            "too many arguments: expected cluster, protocol, service and address",
        ));
    }
    for (place, word) in filter.iter_mut().zip(words) {
        *place = word;
    }
    Filter::new(filter)
}

/// Asks the user on the terminal to confirm removing the entry.
fn is_confirmed(entry: &Entry, console: &Console) -> Result<bool> {
    let stdin = std::io::stdin();
    if !stdin.is_terminal() {
        return Err(Error::invalid(
            "standard input is not a terminal, so nothing was removed: give --force",
        ));
    }
    let port = entry.port.unwrap_or_default();
    console.out.text(&format!(
        "Remove registration entry {}/{}/{} at {}:{port}? (y/N) ",
        entry.cluster, entry.service, entry.protocol, entry.address
    ));
    console.out.flush();
    let mut answer = String::new();
    stdin
        .read_line(&mut answer)
        .map_err(|error| Error::invalid(format!("cannot read the answer: {error}")))?;
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}

fn pairs(entry: &Entry) -> [(&'static str, String); 5] {
    [
        ("cluster", entry.cluster.to_string()),
        ("service", entry.service.to_string()),
        ("protocol", entry.protocol.to_string()),
        ("address", entry.address.to_string()),
        ("port", shown(entry.port)),
    ]
}

/// The port as the reference prints it.
fn shown(port: Option<u16>) -> String {
    port.map_or_else(|| "<nil>".to_owned(), |port| port.to_string())
}

/// Formats an entry as human-readable text, without its heading.
fn described(entry: &Entry) -> String {
    let port = shown(entry.port);
    let priority = entry.priority.to_string();
    let rows = [
        ("Cluster", &*entry.cluster),
        ("Protocol", &*entry.protocol),
        ("Service", &*entry.service),
        ("Address", &*entry.address),
        ("Port", &*port),
        ("Priority", &*priority),
    ];
    let mut text: String = rows
        .map(|(name, value)| format!("{name:>14}: {value}\n"))
        .concat();
    if !entry.annotations.is_empty() {
        text.push_str("   Annotations:\n");
    }
    for (key, value) in &entry.annotations {
        text += &format!("{:16}{key}: {value}\n", "");
    }
    text + "\n"
}

fn log(change: &Change, console: &Console) {
    match change {
        Change::Updated(entry) => {
            let mut pairs = pairs(entry).to_vec();
            pairs.extend(entry.ttl.map(|ttl| ("ttl", Ttl::header(ttl))));
            console.user(Level::Info, "Updated entry", &pairs);
        }
        Change::Removed(gone) => {
            let pairs = [
                ("cluster", gone.cluster.clone()),
                ("service", gone.service.clone()),
                ("protocol", gone.protocol.clone()),
                ("address", gone.address.clone()),
                ("reason", gone.reason.clone()),
            ];
            console.user(Level::Warn, "Removed entry", &pairs);
        }
    }
}

/// Formats a change as one line of JSON, with the action, the entry and the reason for a removal.
fn as_json(change: &Change) -> String {
    let map = |members: Vec<(&str, Value)>| -> Value {
        let members = members.into_iter();
        Value::Map(members.map(|(key, value)| (key.into(), value)).collect())
    };
    let event = match change {
        Change::Updated(entry) => vec![("action", "register".into()), ("entry", entry.to_value())],
        Change::Removed(gone) => {
            let entry = vec![
                ("cluster", gone.cluster.as_str().into()),
                ("service", gone.service.as_str().into()),
                ("protocol", gone.protocol.as_str().into()),
                ("address", gone.address.as_str().into()),
            ];
            vec![
                ("action", "remove".into()),
                ("entry", map(entry)),
                ("reason", gone.reason.as_str().into()),
            ]
        }
    };
    // Serializing strings and numbers cannot fail.
    json::to_string(&map(event), JsonStyle::GO).unwrap_or_default() + "\n"
}
