//! `reboots`: the rules for the property, and its command. `engine/reboot` decides when that runs.

use alloc::format;
use alloc::vec::Vec;
use core::any::Any;

use super::act::{bad_exit, command};
use super::{Exec, SHELLS};
use crate::error::{Error, Lint, Result};
use crate::host::{Command, Host};
use crate::need;
use crate::render::{Env, Field};
use crate::resource::property::read::Block;
use crate::resource::{Common, Context, Planned, Ready, provider};
use crate::text::{path, words};
use crate::value::Text;
use crate::yaml::Node;

/// A command that is kept until the run has ended.
#[derive(Debug)]
pub(crate) struct RebootCommand {
    command: Command,
    /// The exit codes that count as success.
    returns: Vec<i32>,
}

impl RebootCommand {
    pub(crate) fn run(&self, host: &mut dyn Host) -> Result<()> {
        let output = host.run(&self.command)?;
        if self.returns.contains(&output.code) {
            return Ok(());
        }
        Err(bad_exit(&output, &self.returns))
    }
}

impl Planned {
    /// Whether this is a command with `reboots: true`.
    #[must_use]
    pub(crate) fn reboots(&self) -> bool {
        need!("reboots", false);
        let exec = || (&*self.own as &dyn Any).downcast_ref::<Exec<Field<Text>>>();
        self.kind.interaction.is_command && exec().is_some_and(|exec| exec.reboots)
    }
}

impl Ready {
    /// See [`Planned::reboots`].
    pub(crate) fn reboots(&self) -> bool {
        need!("reboots", false);
        self.kind.interaction.is_command && self.own::<Exec>().is_some_and(|exec| exec.reboots)
    }

    /// The command of a resource that [reboots](Ready::reboots).
    pub(crate) fn reboot_command(&self, host: &dyn Host) -> Result<Option<RebootCommand>> {
        let (Some(exec), name) = (self.own::<Exec>(), &self.common.name) else {
            return Ok(None);
        };
        let shell = provider::choose(&SHELLS, self.common.provider.as_deref(), host)?;
        let mut command = command(exec, name, exec.command.or(name), *shell, host)?;
        command.stream = exec.logoutput;
        let returns = exec.allowed().to_vec();
        Ok(Some(RebootCommand { command, returns }))
    }
}

/// Refuses a reboot without a condition, or with a property that needs the command's result.
pub(super) fn check(exec: &Exec<Field<Text>>, common: &Common, block: &Block<'_>) -> Result<()> {
    if !exec.reboots {
        warn_of_plain_reboot(exec, common, block);
        return Ok(());
    }
    need!("reboots");
    if is_from_flags(common) {
        let text = "`reboots` needs a manifest and `ccm apply`, which can go on after the boot";
        return Err(block.fault("reboots", text));
    }
    for (key, is_set) in [
        ("undo", exec.undo.is_some()),
        ("tries", exec.tries.is_some()),
        ("creates", exec.creates.is_some()),
        ("unchanged_if", exec.unchanged_if.is_some()),
        ("health_checks", !common.health_checks.is_empty()),
    ] {
        if is_set {
            let text = format!("`{key}` and `reboots` cannot be used together");
            return Err(block.fault(key, text));
        }
    }
    let control = common.control.as_ref();
    let has_control =
        control.is_some_and(|control| control.when.is_some() || control.unless.is_some());
    if exec.refreshonly || exec.onlyif.is_some() || exec.unless.is_some() || has_control {
        return Ok(());
    }
    let text = "`reboots` needs `refreshonly`, `onlyif`, `unless` or `control`, or each run would \
                reboot";
    let guards = &["refreshonly", "onlyif", "unless", "control"];
    Err(block.fault("reboots", text).needing(guards))
}

/// Whether `ccm ensure` has generated the resource.
pub(super) fn is_from_flags(common: &Common) -> bool {
    !common.site.source.is_public()
}

fn warn_of_plain_reboot(exec: &Exec<Field<Text>>, common: &Common, block: &Block<'_>) {
    let (key, line) = match exec.command.written() {
        "" => ("name", &*common.name),
        line => ("command", line),
    };
    if has_reboot(line) && is_unmarked(common) {
        block.reading().warn(unmarked().at(common.place(key)));
    }
}

/// Warns of a reboot that shows only after the templates of `command` are evaluated.
pub(super) fn warn_of_computed(exec: &Exec, common: &Common, env: &Env<'_>) {
    let written = || common.node("command").and_then(Node::text).unwrap_or("");
    if has_reboot(exec.command.or("")) && !has_reboot(written()) && is_unmarked(common) {
        env.slip(unmarked().at(common.place("command")));
    }
}

/// Refuses a due command that is nothing but a reboot, if later resources would race it.
pub(super) fn refuse_unmarked(exec: &Exec, cx: &Context<'_, Exec>) -> Result<()> {
    if cx.options.has_later
        && is_only_a_reboot(exec.command.or(&cx.common.name))
        && is_unmarked(cx.common)
        && !cx.common.allowed.has(Lint::UnmarkedReboot)
    {
        return Err(unmarked());
    }
    Ok(())
}

fn is_unmarked(common: &Common) -> bool {
    !common.gives("reboots") && !is_from_flags(common)
}

#[cold]
fn unmarked() -> Error {
    let text = "this command may reboot in the middle of the run, even after a failure, and again \
                at each start: add `reboots: true`, or `reboots: false` to run it as it is";
    Error::invalid(text).named(Lint::UnmarkedReboot)
}

/// Whether the whole line certainly reboots this machine at once. Any other flag, folder or command
/// may change that, and gets only the warning.
fn is_only_a_reboot(line: &str) -> bool {
    let mut folders = ["/sbin/", "/bin/", "/usr/sbin/", "/usr/bin/"].iter();
    let line = line.trim_start();
    let bare = folders.find_map(|folder| line.strip_prefix(folder));
    let words = bare.unwrap_or(line).split_whitespace();
    ["reboot", "systemctl reboot", "shutdown -r now"]
        .iter()
        .any(|known| words.clone().eq(known.split(' ')))
}

/// Whether a line seems to have a command that reboots. This guess errs in both directions, so it
/// only warns. What follows a pipe is more likely part of a pattern.
fn has_reboot(line: &str) -> bool {
    // Most lines need no closer look.
    if !line.contains("reboot") && !line.contains("shutdown") {
        return false;
    }
    let line = words::without_labels(line);
    let commands = words::commands(&line);
    let pipelines = commands.split_inclusive(|command| !command.is_piped);
    (pipelines.filter_map(<[_]>::first)).any(|first| is_reboot(first.text))
}

/// Whether a simple command is `reboot`, `systemctl reboot` or `shutdown -r`, or passes a script
/// with one of them to a shell. Each level of quotes at least doubles the quotes or backslashes of
/// the next, which bounds the recursion.
fn is_reboot(command: &str) -> bool {
    const PREFIXES: &str = "bash busybox do else exec nohup sh sudo systemctl then {";
    const REHEARSALS: [&str; 4] = ["--dry-run", "--help", "--wtmp-only", "-w"];
    let is_script = |word: &str| word.contains(' ') || words::commands(word).len() > 1;
    let Ok(words) = words::split(command) else {
        return has_reboot(&words::without_quotes(command));
    };
    // Any program may start the shell. Without a sequence of commands, `-c` may as well be grep's.
    let is_sequence = |word: &str| {
        words::commands(word)
            .iter()
            .rev()
            .skip(1)
            .any(|it| !it.is_piped)
    };
    let is_wrapped = |at| words::follows_script_flag(&words, at) && is_sequence(&words[at]);
    if (0..words.len()).any(|at| is_wrapped(at) && has_reboot(&words[at])) {
        return true;
    }
    let defines_function = words.iter().take(2).any(|word| word.contains("()"));
    let is_prefix = |word: &str| {
        let is_listed = PREFIXES.split(' ').any(|name| name == path::name(word));
        word.is_empty() || word.starts_with('-') || (is_listed && !is_script(word))
    };
    let mut words = (words.iter())
        .map(|word| word.trim_matches(['(', ')']))
        .skip_while(|word| is_prefix(word));
    let Some(first) = words.next() else {
        return false;
    };
    let has = |test: fn(&str) -> bool| words.clone().any(test);
    let assigns = first
        .split_once('=')
        .is_some_and(|(name, _)| !is_script(name));
    let is_arithmetic = command.trim_start().starts_with("((") && command.contains("))");
    match path::name(first) {
        _ if assigns || is_arithmetic || words.clone().next() == Some("=") => false,
        _ if is_script(first) => has_reboot(first),
        _ if defines_function || has(|word| REHEARSALS.contains(&word)) => false,
        "reboot" => true,
        "shutdown" => {
            has(|word| word.starts_with("-r") || word == "--reboot") && !has(|word| word == "-k")
        }
        _ => false,
    }
}
