//! The data that templates of modules see. It is typed, so that a misspelt field is an error.

use alloc::format;
use alloc::vec;
use alloc::vec::Vec;

use super::login::Login;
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

/// A name in the lists of a [`View`]. A name with dots gets no suffix.
pub(super) struct Listed<'a> {
    pub(super) name: &'a str,
    pub(super) address: &'a str,
    pub(super) login: &'a Login,
}

impl View {
    /// Creates a view of `machines`, which are sorted by name, and their additional names.
    pub(super) fn new(suffix: &str, machines: &[Listed<'_>], routes: &[Listed<'_>]) -> Self {
        let entry = |listed| entry(listed, suffix);
        let machines: Vec<Value> = machines.iter().map(entry).collect();
        let names: Vec<Value> = machines
            .iter()
            .cloned()
            .chain(routes.iter().map(entry))
            .collect();
        Self {
            suffix: suffix.into(),
            names: names.into(),
            machines: machines.into(),
        }
    }

    /// The view of a mesh of one machine, to test templates with.
    #[must_use]
    pub(crate) fn single(suffix: &str) -> Self {
        let machine = Listed {
            name: "node",
            address: "192.0.2.1",
            login: &Login::sample(),
        };
        Self::new(suffix, &[machine], &[])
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

fn entry(listed: &Listed<'_>, suffix: &str) -> Value {
    let Listed {
        name,
        address,
        login,
    } = *listed;
    let full_name = if name.contains('.') {
        name.into()
    } else {
        format!("{name}.{suffix}")
    };
    let members = vec![
        ("Account".into(), Value::Text(login.account.clone())),
        ("AccountKey".into(), Value::Text(login.account_key.clone())),
        ("Address".into(), Value::from(address)),
        ("FQDN".into(), full_name.into()),
        ("HostKey".into(), Value::Text(login.host_key.clone())),
        ("Name".into(), Value::from(name)),
    ];
    Map::from_entries(members)
        .shaped(Shape::Struct(&ENTRY))
        .into()
}
