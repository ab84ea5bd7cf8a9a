//! The usage of commands.

use ccm_core::parts;
use ccm_core::resource::TYPES;

use super::examples;
use super::groups::{self, GROUPS};
use crate::console::screen::Screen;
use crate::flag::{Command, Flag};
use crate::syntax::{self, HELP, VERSION};

/// Line width in columns.
const WIDTH: usize = 80;
/// The column where descriptions begin.
const COLUMN: usize = 22;

/// Builds the usage text for the last command in `path`.
pub(crate) fn usage(path: &[&'static Command]) -> String {
    let Some((command, above)) = path.split_last() else {
        return String::new();
    };
    let mut text = synopsis(path);
    text += &format!("\n\n{}", paragraph(command.description));
    if let Some(lines) = examples::of(&syntax::spelled(path)) {
        text += &format!("\nExamples:{lines}\n");
    }
    let arguments = command.positionals.iter();
    let arguments = arguments.map(|argument| (argument.name.to_owned(), argument.description));
    list(&mut text, "Arguments", arguments);
    let commands = syntax::commands(command);
    let commands = commands.map(|below| (below.name.to_owned(), below.description));
    list(&mut text, "Commands", commands);
    add_flags(&mut text, command, above.is_empty());
    match above {
        [] if parts::IS_REDUCED => {
            let missing = [("built without".to_owned(), parts::WITHOUT)];
            list(
                &mut text,
                "This ccm is reduced for one site",
                missing.into_iter(),
            );
            if const { parts::has("manual") } {
                text += &note();
            }
        }
        [] => text += &note(),
        [_, .., parent] if syntax::flags(parent).next().is_some() => {
            let above = syntax::spelled(above);
            text += &format!("\nThe flags of `{above}` are accepted here too.\n");
        }
        _ => {}
    }
    text
}

/// Appends the flags of a command, in their groups.
fn add_flags(to: &mut String, command: &'static Command, is_top: bool) {
    let asking = if is_top {
        &[&VERSION, &HELP][..]
    } else {
        &[&HELP]
    };
    let is_missing = |flag: &Flag| {
        (parts::IS_REDUCED && crate::remote::flags::contains(flag))
            || (parts::lacks("select") && flag.long == "--select")
    };
    for (heading, _) in &GROUPS {
        let flags = syntax::flags(command).chain(asking.iter().copied());
        let flags =
            flags.filter(|flag| !is_missing(flag) && groups::heading(command, flag) == *heading);
        list(
            to,
            heading,
            flags.map(|flag| (name(flag), flag.description)),
        );
    }
}

/// Wraps a paragraph, or an item of a Markdown list.
pub(super) fn paragraph(text: &str) -> String {
    let screen = Screen {
        columns: WIDTH,
        is_unicode: true,
    };
    screen.wrap(text, if text.starts_with("- ") { 2 } else { 0 })
}

/// The usage on one line: `Usage: ccm apply [flags] <manifest>`.
pub(crate) fn synopsis(path: &[&'static Command]) -> String {
    let mut text = format!("Usage: {} [flags]", syntax::spelled(path));
    if let Some(command) = path.last() {
        for argument in command.positionals {
            text += &format!(" {}", syntax::shown(argument));
        }
        if !command.commands.is_empty() {
            text += " <command>";
        }
    }
    text
}

/// The end of the main help.
fn note() -> String {
    let types: Vec<&str> = TYPES.iter().map(|kind| kind.name).collect();
    let types = paragraph(&format!("The types are {}.", types.join(", ")));
    format!(
        "
`ccm help COMMAND` describes a command, and `ccm help TYPE` a type of resource.
{types}`ccm help manifest`, `expressions` and `facts` teach by example.
`ccm help schema` prints the JSON Schema of manifests, for editors.
`ccm --completion-script-bash` prints the completion for bash; also zsh, fish.
"
    )
}

/// Formats a flag for the usage text: `-o, --output FILE`.
pub(super) fn name(flag: &Flag) -> String {
    let short = flag
        .short
        .map_or_else(String::new, |letter| format!("-{letter}, "));
    let value = syntax::value(flag).map_or_else(String::new, |value| format!(" {value}"));
    format!("{short}{}{value}", flag.long)
}

/// Appends a heading and a list of names with descriptions. Appends nothing if the list is empty.
pub(super) fn list(
    to: &mut String,
    heading: &str,
    items: impl Iterator<Item = (String, impl AsRef<str>)>,
) {
    for (index, (name, help)) in items.enumerate() {
        if index == 0 {
            *to += &format!("\n{heading}:\n");
        }
        item(to, &name, help.as_ref());
    }
}

/// Appends a name and its description, which is wrapped in a column of its own.
fn item(to: &mut String, name: &str, help: &str) {
    *to += &format!("  {name}");
    let mut column = name.len() + 2;
    if column + 2 > COLUMN {
        to.push('\n');
        column = 0;
    }
    for word in help.split(' ') {
        if column > COLUMN && column + 1 + word.len() > WIDTH {
            to.push('\n');
            column = 0;
        }
        let gap = if column < COLUMN { COLUMN - column } else { 1 };
        to.extend(core::iter::repeat_n(' ', gap));
        *to += word;
        column += gap + word.len();
    }
    to.push('\n');
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn descriptions_stand_in_a_column_and_are_wrapped() {
        let mut text = String::new();
        let items = [
            ("-o, --output FILE", "short"),
            ("--a-rather-long-name VALUE", LONG),
        ];
        list(
            &mut text,
            "Options",
            items.iter().map(|(name, help)| ((*name).to_owned(), *help)),
        );
        assert_eq!(
            text,
            "\nOptions:\n  -o, --output FILE   short\n  --a-rather-long-name VALUE\n                      \
             what is so long that it cannot stand on one line of this\n                      usage\n"
        );
    }

    const LONG: &str = "what is so long that it cannot stand on one line of this usage";
}
