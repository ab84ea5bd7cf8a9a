//! The data that templates of modules see. It is typed, so that a misspelt field is an error.

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::login::{Login, Logins};
use crate::collect::CollectSmall;
use crate::gotmpl::shape::{Record, Type};
use crate::value::{Map, Shape, StructType, Text, Value};

/// The type of the top-level template data, with the fields `.Node`, `.Suffix`, `.Names` and
/// `.Machines`.
pub static VIEW: StructType = StructType {
    name: "mesh.View",
    fields: &["Node", "Suffix", "Names", "Machines"],
};
/// An entry of `.Names` and `.Machines`, with the fields that are printed by `{{ . }}`.
pub static ENTRY: StructType = StructType {
    name: "mesh.Entry",
    fields: &["Name", "FQDN", "Address"],
};
/// All fields of an entry that a template can access. `{{ . }}` omits the last three, so adding them
/// to a record does not change the output of templates that do not use them.
static NAMED: StructType = StructType {
    name: ENTRY.name,
    fields: &[
        "Name",
        "FQDN",
        "Address",
        "HostKey",
        "Account",
        "AccountKey",
    ],
};

/// The types of the view. Every template is checked against them when its module is read.
pub static SHAPE: Type = Type::Record(&Record {
    struct_type: &VIEW,
    types: &[
        Type::Text,
        Type::Text,
        Type::List(&ENTRY_SHAPE),
        Type::List(&ENTRY_SHAPE),
    ],
});
static ENTRY_SHAPE: Type = Type::Record(&Record {
    struct_type: &NAMED,
    types: &[const { Type::Text }; 6],
});

/// The part of the view that is the same for every machine.
#[derive(Debug, Clone)]
pub struct View {
    suffix: Text,
    names: Value,
    machines: Value,
}

impl View {
    /// Creates a view from `(name, address)` pairs. `machines` lists the machines, sorted by name,
    /// and `names` also includes their additional names. A name with dots gets no suffix.
    #[must_use]
    pub(crate) fn new(suffix: &str, machines: &[(String, Text)], names: &[(String, Text)]) -> Self {
        Self::with_logins(suffix, machines, names, &Logins::default())
    }

    /// As [`View::new`], with the host keys and accounts of the names.
    pub(super) fn with_logins(
        suffix: &str,
        machines: &[(String, Text)],
        names: &[(String, Text)],
        logins: &Logins,
    ) -> Self {
        let entries = |pairs: &[(String, Text)]| -> Value {
            pairs
                .iter()
                .map(|(name, address)| entry(name, suffix, address, logins.of(name)))
                .collect_small::<Vec<_>>()
                .into()
        };
        Self {
            suffix: suffix.into(),
            names: entries(names),
            machines: entries(machines),
        }
    }

    /// The view of a mesh of one machine, to test templates with.
    #[must_use]
    pub(crate) fn single(suffix: &str) -> Self {
        let machine = [("node".into(), "192.0.2.1".into())];
        Self::with_logins(suffix, &machine, &machine, &Logins::sample("node"))
    }

    /// The template data for the machine named `node`.
    #[must_use]
    pub fn of(&self, node: &str) -> Value {
        let members = vec![
            ("Machines".into(), self.machines.clone()),
            ("Names".into(), self.names.clone()),
            ("Node".into(), Value::from(node)),
            ("Suffix".into(), Value::Text(self.suffix.clone())),
        ];
        Map::from_entries(members)
            .shaped(Shape::Struct(&VIEW))
            .into()
    }
}

fn entry(name: &str, suffix: &str, address: &str, login: Login) -> Value {
    let full_name = if name.contains('.') {
        name.into()
    } else {
        format!("{name}.{suffix}")
    };
    let members = vec![
        ("Account".into(), Value::Text(login.account)),
        ("AccountKey".into(), Value::Text(login.account_key)),
        ("Address".into(), Value::from(address)),
        ("FQDN".into(), full_name.into()),
        ("HostKey".into(), Value::Text(login.host_key)),
        ("Name".into(), Value::from(name)),
    ];
    Map::from_entries(members)
        .shaped(Shape::Struct(&ENTRY))
        .into()
}
