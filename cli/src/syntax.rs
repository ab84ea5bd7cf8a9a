//! The commands, their flags and their arguments, as argh describes them.
//!
//! [`crate::args`] uses this description to parse command lines, and [`crate::help`] generates the
//! usage, the manual page and the completions from it. Each resource type is a subcommand of
//! `ccm ensure`, with its properties as flags.

use std::sync::LazyLock;

use argh::{ArgsInfo, FlagInfoKind, Optionality, SubCommandInfo};
use ccm_core::parts;

use crate::command::{Ccm, ensure};
use crate::flag::{Argument, Command, Flag};

/// `ccm` itself, with all commands below it.
pub(crate) static CCM: LazyLock<Command> = LazyLock::new(|| with_types(ensure::types()));

/// Returns the command tree for a command line that starts with `word`. The resource types are
/// omitted when not needed, because their flags are slow to build and their code would stay
/// resident in an idle agent.
pub(crate) fn starting_with(word: &str) -> &'static Command {
    static WITHOUT_TYPES: LazyLock<Command> = LazyLock::new(|| with_types(Vec::new()));
    if !word.starts_with('-') && word != "ensure" && below(&WITHOUT_TYPES, word).is_some() {
        &WITHOUT_TYPES
    } else {
        &CCM
    }
}

fn with_types(types: Vec<SubCommandInfo>) -> Command {
    let mut ccm = Ccm::get_args_info();
    ccm.name = "ccm";
    let ensure = ccm.commands.iter_mut().find(|below| below.name == "ensure");
    if let Some(ensure) = ensure {
        ensure.command.positionals = &[];
        ensure.command.commands = types;
    }
    crate::remote::flags::add_to(&mut ccm);
    if parts::IS_REDUCED {
        ccm.commands.retain(|below| !parts::lacks(below.name));
    }
    ccm
}

/// The `--help` flag, which every command accepts.
pub(crate) static HELP: Flag = switch("--help", Some('h'), "print how a command is used");
/// The `--version` flag.
pub(crate) static VERSION: Flag = switch("--version", None, "print the version");

const fn switch(long: &'static str, short: Option<char>, description: &'static str) -> Flag {
    Flag {
        kind: FlagInfoKind::Switch,
        optionality: Optionality::Optional,
        long,
        short,
        description,
        hidden: false,
    }
}

/// Aliases of commands: the parent command, the alias, the name.
const ALIASES: [(&str, &str, &str); 11] = [
    ("ccm", "info", "status"),
    ("ccm", "r", "registration"),
    ("ccm", "reg", "registration"),
    ("ensure", "pkg", "package"),
    ("ensure", "svc", "service"),
    ("hiera", "resolve", "parse"),
    ("registration", "c", "create"),
    ("registration", "delete", "rm"),
    ("registration", "q", "query"),
    ("session", "create", "new"),
    ("session", "start", "new"),
];

/// The aliases of the subcommands of a command, each with the name that it stands for.
pub(crate) fn aliases(
    command: &'static Command,
) -> impl Iterator<Item = (&'static str, &'static str)> {
    let own = ALIASES
        .iter()
        .filter(|(above, _, _)| *above == command.name);
    own.map(|(_, alias, name)| (*alias, *name))
}

/// Finds the subcommand of `command` whose name or alias is `word`.
pub(crate) fn below(command: &'static Command, word: &str) -> Option<&'static Command> {
    let alias = aliases(command).find(|(alias, _)| *alias == word);
    let name = alias.map_or(word, |(_, name)| name);
    commands(command).find(|below| below.name == name)
}

/// If a subcommand or help topic is unknown because this reduced build omits it, returns the name
/// of the omitted part.
pub(crate) fn missing_part<'a>(
    command: &'static Command,
    word: &'a str,
    is_help: bool,
) -> Option<&'a str> {
    let alias = aliases(command).find(|(alias, _)| *alias == word);
    let part = match (command.name, alias.map_or(word, |(_, name)| name)) {
        ("ccm", "registration") | ("mesh", "publish" | "status") => "nats",
        ("ccm", name) if is_help && !parts::lacks(name) => "manual",
        ("ccm" | "ensure", name) => name,
        _ => return None,
    };
    parts::lacks(part).then_some(part)
}

/// The subcommands of a command.
pub(crate) fn commands(
    command: &'static Command,
) -> impl Iterator<Item = &'static Command> + Clone {
    command.commands.iter().map(|below| &below.command)
}

/// The flags of a command, without [`HELP`], which all commands have.
pub(crate) fn flags(command: &'static Command) -> impl Iterator<Item = &'static Flag> + Clone {
    let properties = if command.name == "ensure" {
        ensure::common_flags()
    } else {
        &[]
    };
    declared(command).chain(properties)
}

/// The flags that may follow the commands in `path`, starting with those of the last command.
pub(crate) fn accepted(path: &[&'static Command]) -> impl Iterator<Item = &'static Flag> {
    let declared = path.iter().rev().copied().flat_map(flags);
    declared.chain([&VERSION, &HELP])
}

/// Returns the visible flags that a command declares to argh.
pub(crate) fn declared(command: &'static Command) -> impl Iterator<Item = &'static Flag> + Clone {
    let declared = command.flags.iter();
    declared.filter(|flag| !flag.hidden && flag.long != HELP.long)
}

/// The name of a flag's value, if the flag takes one.
pub(crate) fn value(flag: &Flag) -> Option<&'static str> {
    match flag.kind {
        FlagInfoKind::Switch => None,
        FlagInfoKind::Option { arg_name } => Some(arg_name),
    }
}

/// Formats an argument for the usage text: `<name>`, `[name]` or `[name...]`.
pub(crate) fn shown(argument: &Argument) -> String {
    let name = argument.name;
    match argument.optionality {
        Optionality::Required => format!("<{name}>"),
        Optionality::Optional => format!("[{name}]"),
        Optionality::Repeating | Optionality::Greedy => format!("[{name}...]"),
    }
}

/// Joins the command names in `path` as a user would type them: `ccm ensure file`.
pub(crate) fn spelled(path: &[&'static Command]) -> String {
    let names: Vec<&str> = path.iter().map(|command| command.name).collect();
    names.join(" ")
}
