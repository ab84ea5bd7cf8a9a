//! `docs/reference/commands.md`: all commands, with each flag described once.

use ccm_core::resource::Type;

use super::groups::{self, GROUPS, USUAL};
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
    items += &flags(command, &name, described);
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

/// Describes the new flags of the command `name`, and links to those of earlier commands.
fn flags(
    command: &'static Command,
    name: &str,
    described: &mut Vec<(&'static Flag, String)>,
) -> String {
    let (mut items, mut links) = (String::new(), Vec::new());
    for (heading, members) in &GROUPS {
        // `ccm apply` comes first, and has all groups.
        if name == "ccm apply" && *heading != USUAL {
            items += &format!("\n### {heading}\n\n");
        }
        let start = links.len();
        for flag in syntax::flags(command).filter(|flag| groups::heading(command, flag) == *heading)
        {
            let is_same =
                |other: &Flag| other.long == flag.long && other.description == flag.description;
            if let Some((_, owner)) = described.iter().find(|(other, _)| is_same(other)) {
                links.push(format!("[`{}`](#{})", flag.long, owner.replace(' ', "-")));
            } else {
                items += &format!("- `{}`: {}\n", usage::name(flag), flag.description);
                described.push((flag, name.into()));
            }
        }
        if *heading != USUAL && links.len() - start > 3 {
            links.truncate(start);
            links.push(group_link(command, heading, members));
        }
    }
    if !links.is_empty() {
        items += &format!("- also {}\n", links.join(", "));
    }
    items
}

/// A link to a group of flags, with the members that `command` lacks.
fn group_link(command: &Command, heading: &str, members: &str) -> String {
    let title = heading.to_ascii_lowercase();
    let mut link = format!("the [{title}](#{})", title.replace(' ', "-"));
    let mut conjunction = "without";
    for long in members.split(' ') {
        if command.flags.iter().all(|flag| flag.long != long) {
            link += &format!(" {conjunction} `{long}`");
            conjunction = "and";
        }
    }
    link
}
