//! The flags related to `--host`, and the command `ccm mesh push`. argh never sees them: a command
//! line that uses any of them becomes a [`super::Call`].

use argh::{FlagInfoKind, Optionality, SubCommandInfo};

use crate::flag::{Command, Flag, option, switch};
use crate::syntax;

/// The commands that can run on other machines, besides `hiera parse`.
const COMMANDS: [&str; 8] = [
    "apply", "capture", "confirm", "ensure", "facts", "history", "status", "undo",
];

pub(crate) static FLAGS: [Flag; 6] = [
    Flag {
        optionality: Optionality::Repeating,
        ..option(
            "--host",
            None,
            "DESTINATION",
            "do this on [USER@]NAME or ssh://[USER@]NAME:PORT, over ssh; may be repeated",
        )
    },
    switch("--sudo", "become root there, with sudo or doas"),
    option(
        "--jobs",
        None,
        "N",
        "work on this many machines at a time (default: 10)",
    ),
    option(
        "--ssh",
        None,
        "COMMAND",
        "use this in place of ssh (CCM_SSH)",
    ),
    option(
        "--binaries",
        None,
        "DIR",
        "look for ccm for other processors in this folder first (CCM_BINARIES)",
    ),
    option(
        "--confirm-at",
        None,
        "DESTINATION",
        "with --host: where a trial is confirmed, if it changes the address, port or user",
    ),
];

/// The flags that `ccm mesh push` has besides those of `ccm mesh apply`.
const PUSH: [Flag; 3] = [
    Flag {
        optionality: Optionality::Repeating,
        ..option(
            "--only",
            None,
            "NAMES",
            "only these machines, separated by commas; may be repeated",
        )
    },
    option(
        "--batch",
        None,
        "N",
        "apply on N machines, or N% of them, and go on if they succeed",
    ),
    option(
        "--max-failed",
        None,
        "N",
        "with --batch: go on while at most this many machines have failed (default: 0)",
    ),
];

/// Whether a flag is one of [`FLAGS`].
pub(crate) fn contains(flag: &Flag) -> bool {
    FLAGS.iter().any(|own| own.long == flag.long)
}

/// Adds the `--host` flags and the `mesh push` command to the command tree.
pub(crate) fn add_to(ccm: &mut Command) {
    for SubCommandInfo { name, command } in &mut ccm.commands {
        if COMMANDS.contains(name) {
            add_flags(command, matches!(*name, "apply" | "ensure"));
        } else if *name == "hiera" {
            for parse in command.commands.iter_mut().filter(|it| it.name == "parse") {
                add_flags(&mut parse.command, false);
            }
        } else if !ccm_core::parts::IS_REDUCED && *name == "mesh" {
            let apply = command.commands.iter().find(|it| it.name == "apply");
            let push = apply.map(|apply| push(&apply.command));
            command.commands.extend(push);
        }
    }
}

fn add_flags(command: &mut Command, has_trials: bool) {
    let own = &FLAGS[..FLAGS.len() - usize::from(!has_trials)];
    command.flags = command
        .flags
        .iter()
        .chain(own)
        .map(copy)
        .collect::<Vec<_>>()
        .leak();
}

fn push(apply: &Command) -> SubCommandInfo {
    let is_shared = |flag: &&Flag| !matches!(flag.long, "--node" | "--host" | "--confirm-at");
    let flags = PUSH.iter().chain(apply.flags).chain(&FLAGS);
    let flags = flags.filter(|flag| is_shared(flag)).map(copy);
    let command = Command {
        name: "push",
        description: "Composes each machine's manifest, and applies it there over ssh.",
        flags: flags.collect::<Vec<_>>().leak(),
        ..Command::default()
    };
    SubCommandInfo {
        name: command.name,
        command,
    }
}

/// Copies a flag, since argh's type does not implement `Clone`.
fn copy(flag: &Flag) -> Flag {
    let option = |arg_name| FlagInfoKind::Option { arg_name };
    Flag {
        kind: syntax::value(flag).map_or(FlagInfoKind::Switch, option),
        optionality: match flag.optionality {
            Optionality::Required => Optionality::Required,
            Optionality::Optional => Optionality::Optional,
            Optionality::Repeating => Optionality::Repeating,
            Optionality::Greedy => Optionality::Greedy,
        },
        ..*flag
    }
}
