//! The record (`mesh.yaml`): the machines of a mesh with their addresses, modules and names.
//!
//! Reading a record reports all of its faults at once, each with its line.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::net::IpAddr;

use super::login::Login;
use super::own_manifest;
use super::strict::Strict;
use super::view::{Listed, View};
use crate::error::Error;
use crate::span::{Location, Span};
use crate::text::nearest::hint;
use crate::value::{NameMap, Text};
use crate::yaml::{Document, Node};

/// The content of `mesh.yaml`.
#[derive(Debug)]
pub struct Record {
    /// The domain that is added to names.
    pub suffix: Text,
    /// The machines in the order of their names.
    pub machines: Vec<Machine>,
    /// Additional names for machines, in the order of the names.
    pub routes: Vec<Route>,
}

/// A machine of the mesh.
#[derive(Debug)]
pub struct Machine {
    /// The name without the suffix.
    pub name: Text,
    /// The address. A machine without one is omitted from the lists that templates see.
    pub address: Option<Address>,
    /// The modules that the machine runs, in the order written, each with its position in the
    /// record.
    pub modules: Vec<(Text, Location)>,
    /// The machine's WireGuard settings.
    pub wireguard: Option<Wireguard>,
    pub(super) login: Login,
    /// The resource that applies the machine's `manifest`.
    pub(super) manifest: Option<Node>,
}

/// An address as written and as a number.
#[derive(Debug, Clone)]
pub struct Address {
    /// The address as written.
    pub text: Text,
    /// The parsed address, for comparison.
    pub ip: IpAddr,
}

/// A machine's WireGuard settings.
#[derive(Debug)]
pub struct Wireguard {
    /// The public key, base64 of 32 bytes.
    pub public_key: Text,
    /// The `host:port` at which other machines reach this machine.
    pub endpoint: Option<Text>,
    /// The UDP port that WireGuard listens on.
    pub listen_port: Option<u16>,
    /// The machine forwards traffic between machines that cannot reach each other.
    pub hub: bool,
    /// The machine is behind NAT and must send keepalive packets to stay reachable.
    pub nat: bool,
}

/// An additional name for a machine.
#[derive(Debug)]
pub struct Route {
    /// The name without the suffix, or a full name if it has dots.
    pub name: Text,
    /// The machine that the name refers to.
    pub machine: Text,
}

/// The default for [`Record::suffix`].
const SUFFIX: &str = "internal";

impl Record {
    /// Reads a record.
    ///
    /// # Errors
    /// All errors found in the record.
    pub fn read(document: &Document) -> Result<Self, Vec<Error>> {
        let mut reader = Reader {
            strict: Strict::new(document),
            names: NameMap::default(),
            addresses: NameMap::default(),
            keys: NameMap::default(),
        };
        let record = reader.record(document.root());
        if reader.strict.faults.is_empty() {
            Ok(record)
        } else {
            Err(reader.strict.faults)
        }
    }

    /// The machine of this name.
    #[must_use]
    pub fn machine(&self, name: &str) -> Option<&Machine> {
        let at = self
            .machines
            .binary_search_by(|known| (*known.name).cmp(name))
            .ok()?;
        self.machines.get(at)
    }

    /// The names of all machines, in order.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.machines.iter().map(|machine| &*machine.name)
    }

    /// Builds the data for templates: the machines that have an address, sorted by name, followed
    /// by their additional names (routes).
    #[must_use]
    pub fn view(&self) -> View {
        fn listed<'m>(name: &'m str, machine: &'m Machine) -> Option<Listed<'m>> {
            Some(Listed {
                name,
                address: &machine.address.as_ref()?.text,
                login: &machine.login,
            })
        }
        let machines = self
            .machines
            .iter()
            .filter_map(|machine| listed(&machine.name, machine));
        let routes = self
            .routes
            .iter()
            .filter_map(|route| listed(&route.name, self.machine(&route.machine)?));
        View::new(
            &self.suffix,
            &machines.collect::<Vec<_>>(),
            &routes.collect::<Vec<_>>(),
        )
    }
}

struct Reader<'d> {
    strict: Strict<'d>,
    /// Names in use, in lower case, with their positions.
    names: NameMap<Span>,
    /// The machine that uses each address, and the address's position, keyed by the address in
    /// canonical form.
    addresses: NameMap<(Text, Span)>,
    /// Machines by public key.
    keys: NameMap<Text>,
}

impl<'d> Reader<'d> {
    fn record(&mut self, root: &'d Node) -> Record {
        let mut record = Record {
            suffix: SUFFIX.into(),
            machines: Vec::new(),
            routes: Vec::new(),
        };
        let mut routes = None;
        for entry in self
            .strict
            .known(root, "the roster", &["suffix", "machines", "routes"])
        {
            match &*entry.key {
                "suffix" => record.suffix = self.suffix(&entry.value),
                "machines" => self.machines(&entry.value, &mut record),
                "routes" => routes = Some(&entry.value),
                _ => {}
            }
        }
        record.machines.sort_by(|a, b| a.name.cmp(&b.name));
        if let Some(node) = routes {
            self.routes(node, &mut record);
        }
        record.routes.sort_by(|a, b| a.name.cmp(&b.name));
        record
    }

    fn suffix(&mut self, node: &'d Node) -> Text {
        let Some(suffix) = self.strict.line(node, "suffix") else {
            return SUFFIX.into();
        };
        if !suffix.split('.').all(is_label) || suffix.len() > 189 {
            self.strict.fault(
                node.span,
                format!("suffix must be a valid DNS name, found {suffix}"),
            );
        }
        suffix.clone()
    }

    fn machines(&mut self, node: &'d Node, record: &mut Record) {
        for entry in self.strict.entries(node, "machines") {
            self.own(&entry.key, entry.span, "machine");
            let machine = self.machine(&entry.key, &entry.value);
            record.machines.push(machine);
        }
    }

    /// Registers `name`, and records an error if it is not a DNS label or is already in use. `what`
    /// is "machine" or "route".
    fn own(&mut self, name: &str, span: Span, what: &str) {
        if !is_label(name) {
            let rule =
                "must be a DNS label: letters, digits and inner hyphens, at most 63 characters";
            self.strict
                .fault(span, format!("the name of a {what} {rule}, found {name:?}"));
            return;
        }
        self.reserve(&name.to_ascii_lowercase(), name, span);
    }

    /// As [`Reader::own`], for a route with dots, which is a full name.
    fn own_full(&mut self, name: &str, span: Span, suffix: &str) {
        // Resolvers take a name that ends with a number, such as `10.1`, for an address.
        let last = name.rsplit('.').next().unwrap_or(name);
        let is_name = last.starts_with(|first: char| first.is_ascii_alphabetic());
        if !is_name || !name.split('.').all(is_label) || name.len() > 253 {
            let rule = "must be a DNS label, or a full name such as git.example.org";
            self.strict
                .fault(span, format!("the name of a route {rule}, found {name:?}"));
            return;
        }
        // `nas.SUFFIX` is the full name of `nas`.
        let lower = name.to_ascii_lowercase();
        let key = match lower.split_once('.') {
            Some((first, domain)) if domain.eq_ignore_ascii_case(suffix) => first,
            _ => &lower,
        };
        self.reserve(key, name, span);
    }

    fn reserve(&mut self, key: &str, name: &str, span: Span) {
        if let Some(first) = self.names.insert(key.into(), span) {
            let line = self.strict.site(first).position().line;
            self.strict.fault(
                span,
                format!("the name {name} is already used in line {line}"),
            );
        }
    }

    fn machine(&mut self, name: &Text, node: &'d Node) -> Machine {
        let mut machine = Machine {
            name: name.clone(),
            address: None,
            modules: Vec::new(),
            wireguard: None,
            login: Login::default(),
            manifest: None,
        };
        let what = format!("machine {name}");
        let keys = [
            "address",
            "modules",
            "manifest",
            "wireguard",
            "host_key",
            "account",
            "account_key",
        ];
        for entry in self.strict.known(node, &what, &keys) {
            match &*entry.key {
                "host_key" | "account_key" => machine.login.read_key(&mut self.strict, name, entry),
                "account" => machine
                    .login
                    .read_account(&mut self.strict, name, &entry.value),
                "manifest" => {
                    machine.manifest = own_manifest::read(&mut self.strict, name, &entry.value)
                }
                "address" => machine.address = self.address(name, &entry.value),
                "modules" => machine.modules = self.modules(&entry.value, &what),
                "wireguard" if !entry.value.is_null() => {
                    machine.wireguard = self.wireguard(name, &entry.value)
                }
                _ => {}
            }
        }
        machine
    }

    fn address(&mut self, name: &Text, node: &'d Node) -> Option<Address> {
        if node.is_null() {
            return None;
        }
        let text = self.strict.line(node, "address")?;
        let Ok(ip) = text.parse::<IpAddr>() else {
            self.strict.fault(
                node.span,
                format!("address of {name} must be IPv4 or IPv6, found {text}"),
            );
            return None;
        };
        if let Some((owner, first)) = self
            .addresses
            .insert(ip.to_string().into(), (name.clone(), node.span))
        {
            let line = self.strict.site(first).position().line;
            self.strict.fault(
                node.span,
                format!("{name} has the address {text}, which {owner} already has in line {line}"),
            );
        }
        Some(Address {
            text: text.clone(),
            ip,
        })
    }

    fn modules(&mut self, node: &'d Node, what: &str) -> Vec<(Text, Location)> {
        let mut modules: Vec<(Text, Location)> = Vec::new();
        if node.is_null() {
            return modules;
        }
        let Some(items) = node.items() else {
            self.strict.fault(
                node.span,
                format!("modules of {what} must be a list, found {}", node.kind()),
            );
            return modules;
        };
        for item in items {
            let Some(name) = self.strict.line(item, "the name of a module") else {
                continue;
            };
            if !is_module_name(name) {
                self.strict.fault(
                    item.span,
                    format!(
                        "{name:?} is not a valid module name: use letters, digits, dots, _ and -"
                    ),
                );
            } else if modules.iter().any(|(known, _)| known == name) {
                self.strict
                    .fault(item.span, format!("{what} lists the module {name} twice"));
            } else {
                modules.push((name.clone(), self.strict.site(item.span)));
            }
        }
        modules
    }

    fn wireguard(&mut self, name: &Text, node: &'d Node) -> Option<Wireguard> {
        const KEYS: [&str; 5] = ["public_key", "endpoint", "listen_port", "hub", "nat"];
        let what = format!("wireguard of {name}");
        let mut wireguard = Wireguard {
            public_key: "".into(),
            endpoint: None,
            listen_port: None,
            hub: false,
            nat: false,
        };
        let mut key = None;
        for entry in self.strict.entries(node, &what) {
            match &*entry.key {
                "public_key" => key = self.public_key(name, &entry.value),
                "endpoint" => wireguard.endpoint = self.endpoint(name, &entry.value),
                "listen_port" => {
                    wireguard.listen_port = self.strict.port(&entry.value, "listen_port")
                }
                "hub" => wireguard.hub = self.strict.flag(&entry.value, "hub"),
                "nat" => wireguard.nat = self.strict.flag(&entry.value, "nat"),
                "private_key" => self.strict.fault(
                    entry.span,
                    format!(
                        "a record must not hold a private key: create a new key, and store it \
                         only on {name} as {}",
                        super::wireguard::KEY
                    ),
                ),
                other if other.starts_with("x-") => {}
                other => {
                    let hint = hint(other, KEYS);
                    self.strict
                        .fault(entry.span, format!("unknown key {other} of {what}{hint}"));
                }
            }
        }
        if node.entries().is_some() && node.get("public_key").is_none() {
            self.strict
                .fault(node.span, format!("{what} has no public_key"));
        }
        wireguard.public_key = key?;
        Some(wireguard)
    }

    fn public_key(&mut self, name: &Text, node: &'d Node) -> Option<Text> {
        let key = self.strict.line(node, "public_key")?;
        let whole = key.len() == 44 && key.ends_with('=');
        let digits = key
            .bytes()
            .take(43)
            .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/'));
        if !whole || !digits {
            self.strict.fault(
                node.span,
                format!(
                    "public_key of {name} must be 44 characters of base64, as printed by `wg pubkey`"
                ),
            );
            return None;
        }
        if let Some(owner) = self.keys.insert(key.clone(), name.clone()) {
            self.strict.fault(
                node.span,
                format!("{owner} and {name} have the same public_key"),
            );
        }
        Some(key.clone())
    }

    fn endpoint(&mut self, name: &Text, node: &'d Node) -> Option<Text> {
        let endpoint = self.strict.line(node, "endpoint")?;
        let (host, port) = endpoint.rsplit_once(':').unwrap_or((endpoint, ""));
        let is_port = port.parse::<u16>().is_ok_and(|port| port > 0);
        let bracketed = host
            .strip_prefix('[')
            .and_then(|host| host.strip_suffix(']'));
        let is_host = match bracketed {
            Some(inner) => inner.parse::<core::net::Ipv6Addr>().is_ok(),
            None => host.split('.').all(is_label),
        };
        if !is_port || !is_host {
            let rule = "must be host:port, where host is a name, an IPv4 address or an IPv6 address in brackets";
            self.strict.fault(
                node.span,
                format!("endpoint of {name} {rule}, found {endpoint}"),
            );
            return None;
        }
        Some(endpoint.clone())
    }

    fn routes(&mut self, node: &'d Node, record: &mut Record) {
        for entry in self.strict.entries(node, "routes") {
            if entry.key.contains('.') {
                self.own_full(&entry.key, entry.span, &record.suffix);
            } else {
                self.own(&entry.key, entry.span, "route");
            }
            let Some(machine) = self.strict.line(&entry.value, "the machine of a route") else {
                continue;
            };
            if record.machine(machine).is_none() {
                let hint = hint(machine, record.names());
                self.strict.fault(
                    entry.value.span,
                    format!(
                        "route {} leads to the unknown machine {machine}{hint}",
                        entry.key
                    ),
                );
                continue;
            }
            record.routes.push(Route {
                name: entry.key.clone(),
                machine: machine.clone(),
            });
        }
    }
}

fn is_label(text: &str) -> bool {
    let inner = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
    !text.is_empty()
        && text.len() <= 63
        && text.bytes().all(inner)
        && !text.starts_with('-')
        && !text.ends_with('-')
}

/// Whether `name` is valid for a module or a fact. A module name must also be safe as a directory
/// name.
pub(super) fn is_module_name(name: &str) -> bool {
    let inner = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
    !name.is_empty() && !name.starts_with('.') && name.bytes().all(inner)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::span::Source;
    use crate::yaml::{self, Limits};
    use alloc::string::String;

    fn read(text: &str) -> Result<Record, Vec<String>> {
        let document = yaml::read(&Source::new("mesh.yaml", text), &Limits::default()).unwrap();
        Record::read(&document).map_err(|faults| faults.iter().map(ToString::to_string).collect())
    }

    fn refusals(text: &str) -> Vec<String> {
        read(text).unwrap_err()
    }

    #[test]
    fn a_machine_without_an_address_is_known_but_in_no_list() {
        let record =
            read("machines: {b: {address: 10.0.0.2}, a: {}}\nroutes: {web: b, ci: a}").unwrap();
        assert!(record.machine("a").is_some() && &*record.suffix == "internal");
        let view = record.view().of("a");
        let names = view.as_map().unwrap().get("Names").unwrap().to_string();
        assert_eq!(
            names,
            "[map[Account: AccountKey: Address:10.0.0.2 FQDN:b.internal HostKey: Name:b] map[Account: AccountKey: Address:10.0.0.2 FQDN:web.internal HostKey: Name:web]]"
        );
    }

    #[test]
    fn every_fault_is_reported_with_its_line() {
        let faults = refusals(
            "machines:\n  -bad: {address: 10.0.0.1}\n  a: {address: 10.0.0.1, colour: red}\n  b: {adress: nowhere}\n  c: {address: 10.0.0.300}\nroutes:\n  web: aa\n  A: a\n",
        );
        let wanted = [
            "the name of a machine must be a DNS label: letters, digits and inner hyphens, at most 63 characters, found \"-bad\" (mesh.yaml:2:3)",
            "unknown key colour of machine a (mesh.yaml:3:26)",
            "a has the address 10.0.0.1, which -bad already has in line 2 (mesh.yaml:3:16)",
            "unknown key adress of machine b, did you mean address? (mesh.yaml:4:7)",
            "address of c must be IPv4 or IPv6, found 10.0.0.300 (mesh.yaml:5:16)",
            "route web leads to the unknown machine aa, did you mean a? (mesh.yaml:7:8)",
            "the name A is already used in line 3 (mesh.yaml:8:3)",
        ];
        assert_eq!(faults, wanted);
    }

    #[test]
    fn a_private_key_is_refused() {
        let faults =
            refusals("machines:\n  a:\n    address: fd00::1\n    wireguard: {private_key: x}\n");
        assert!(
            faults[0].starts_with("a record must not hold a private key"),
            "{faults:?}"
        );
        assert!(faults[1].contains("has no public_key"), "{faults:?}");
    }

    #[test]
    fn an_endpoint_must_be_a_host_and_a_port() {
        for bad in [
            "gw",
            "gw:0",
            "gw:99999",
            "a b:1",
            "fd00::1:5",
            "'[fd00::g]:5'",
            "\"gw:1\\nPostUp = x\"",
        ] {
            let key = "A".repeat(43);
            let text = format!(
                "machines:\n  a:\n    wireguard:\n      public_key: {key}=\n      endpoint: {bad}\n"
            );
            assert_eq!(refusals(&text).len(), 1, "{bad}");
        }
    }
}
