//! `docs/reference/commands.md`: all commands, with each flag described once.

use ccm_core::resource::Type;

use super::usage;
use crate::flag::{Command, Flag};
use crate::syntax::{self, CCM};

const INTRODUCTION: &str = "\
Flags and arguments can be in any order. `--name=value` and `--name value` are the same. A command also \
accepts the flags of its parent, and `--help`. `ccm --version` prints the version.
";

const ENSURE: &str = "
The command is a [type](README.md#resource-types), as in `ccm ensure package chrony latest`. Properties become flags: \
`max_size` is `--max-size`, and `replace: false` is `--no-replace`. A few have other names, such as `--exec-if` for \
`onlyif`. `ccm ensure TYPE --help` lists them all.
";

/// Generates the Markdown page that documents all commands.
pub(super) fn page() -> String {
    let mut page = INTRODUCTION.into();
    add(&[&CCM], &mut Vec::new(), &mut page);
    page
}

/// Documents the last command in `path` and its subcommands. `described` lists the flags that are
/// already on the page, each with its command.
fn add(path: &[&'static Command], described: &mut Vec<(&'static Flag, String)>, to: &mut String) {
    let Some(command) = path.last() else { return };
    let name = syntax::spelled(path);
    // The flags of a type are its properties, which are on its own page.
    let kind = name.strip_prefix("ccm ensure ").and_then(Type::from_name);
    if kind.is_some() {
        return;
    }
    let mut items = String::new();
    for argument in command.positionals {
        items += &format!(
            "- `{}`: {}\n",
            syntax::shown(argument),
            argument.description
        );
    }
    let mut shared = Vec::new();
    for flag in syntax::flags(command) {
        let is_same =
            |other: &Flag| other.long == flag.long && other.description == flag.description;
        if let Some(index) = described.iter().position(|(other, _)| is_same(other)) {
            shared.push(index);
        } else {
            items += &format!("- `{}`: {}\n", usage::name(flag), flag.description);
            described.push((flag, name.clone()));
        }
    }
    if !shared.is_empty() {
        items += &references(&shared, described);
    }
    // A command that only groups others has nothing to describe.
    if !items.is_empty() {
        *to += &format!("\n## {name}\n\n{}\n\n{items}", command.description);
    }
    if command.name == "ensure" {
        *to += ENSURE;
    }
    for below in syntax::commands(command) {
        add(&[path, &[below]].concat(), described, to);
    }
}

/// A list item that links to flags of earlier commands, given as indices into `described`. A series
/// of neighbours is written as a range.
fn references(indices: &[usize], described: &[(&'static Flag, String)]) -> String {
    let link = |index: &usize| {
        let (flag, owner) = &described[*index];
        format!("[`{}`](#{})", flag.long, owner.replace(' ', "-"))
    };
    let follows =
        |one: &usize, next: &usize| one + 1 == *next && described[*one].1 == described[*next].1;
    let mut links = Vec::new();
    for series in indices.chunk_by(follows) {
        match series {
            [first, _, _, .., last] => {
                links.push(format!("{} through {}", link(first), link(last)))
            }
            _ => links.extend(series.iter().map(link)),
        }
    }
    format!("- also {}\n", links.join(", "))
}
