//! `exec`: a command.
//!
//! The command runs unless `creates`, a guard or `refreshonly` says that it is not necessary. A
//! refresh runs it in any case. It has succeeded if its exit code is in `returns` and the path of
//! `creates` exists afterwards.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Lint, Result};
use crate::host::{Files, Host};
use crate::render::Env;
use crate::resource::interaction::Interaction;
use crate::resource::property::read::{Block, Input};
use crate::resource::property::{
    self, Path, PropertyType, Purpose, Schema, Time, properties, ready,
};
use crate::resource::things::{Detail, Things, path_key};
use crate::resource::{
    Common, Context, Deltas, Details, Done, Doubt, Planned, Provider, ProviderInfo, Resource, Undo,
    Writes, member,
};
use crate::text::shell::MISUNDERSTOOD;
use crate::text::{operators, path};
use crate::value::{Text, Value};

mod act;
mod creates;
mod empty_directory;
mod guards;
mod lines;
mod read;
mod reboot;
mod shell;
mod tries;
mod undo;

use act::{carry_out, check_preconditions, verify};
use guards::{decide, observe, refuse_misread};
use read::{CommandLine, Directory, SearchPath, Unchanged, Variable};

pub(crate) use reboot::RebootCommand;
pub(crate) use shell::{SHELLS, Shell};
pub(crate) use undo::Stored;

properties! {
    /// Runs a command.
    ///
    /// ```yaml
    ///     - exec:
    ///         - ssh-keygen -A: {creates: /etc/ssh/ssh_host_ed25519_key}
    ///         - record the first run:
    ///             command: date > /etc/first-run
    ///             provider: shell
    ///             creates: /etc/first-run
    ///         - /usr/sbin/update-ca-certificates:
    ///             refreshonly: true
    ///             subscribe: ["file#/usr/local/share/ca-certificates/site.crt"]
    /// ```
    ///
    /// ## Shell scripts and environment
    ///
    /// The command runs without a shell. Pipes, redirections, `*` and `$NAME` need
    /// `provider: shell`. That shell is /bin/sh, so use `bash -c` for the syntax of bash. Without
    /// a shell, an operator such as `&&` is an error, unless you quote it.
    ///
    /// A command is a template, so write a literal `${HOME}` as `{{ "${HOME}" }}`.
    ///
    /// The command inherits ccm's umask, but not its environment. It gets `HOME`, `USER`,
    /// `LOGNAME`, a standard `PATH` with /usr/local last, and the locale `C`. For another locale,
    /// set `LANG` or `LC_*` in `environment`.
    ///
    /// Without a shell or `path`, ccm looks for the program in its own `PATH`, and then in the
    /// [usual directories](environment.md).
    ///
    /// With a `user` other than root, the command also gets `XDG_RUNTIME_DIR` if /run/user/UID
    /// exists. So `systemctl --user` works while that user is logged in, or after
    /// `loginctl enable-linger NAME` and `systemctl start user@UID`.
    ///
    /// ## Working directory
    ///
    /// The command, its guards (`onlyif`, `unless`) and its `undo` run in `cwd`, by default
    /// `/`. A relative `cwd` starts where ccm was called. In these cases, the manifest's folder
    /// is both the default and that starting point:
    ///
    /// - with `in_folder: true`;
    /// - if the `cwd`, or a program such as `./setup.sh`, exists only in that folder;
    /// - in a tarball without `--manifest`;
    /// - if the manifest is inside a folder that you apply with `--host` or `--manifest`, or
    ///   pack as a bundle.
    ///
    /// ## The path in `creates`
    ///
    /// A command with `creates` does not run again, so a `purge` must not remove its files. If
    /// `creates` is absolute, `purge` spares that path, the paths in the command, and names with
    /// another extension, such as `id.pub` beside `id`. List the command's other files in `keep`.
    ///
    /// A `file` resource without content could create the `creates` path empty, so the command
    /// would never run. ccm therefore skips that `file` if the command failed, had an unmet
    /// `require`, or was left out by `--select`. With `--root`, it also skips a `file` with a
    /// private `mode` if the command has not run, so that the board makes its own key,
    /// unless another resource writes to that file.
    ///
    /// If that `file` has a `mode`, list it after the command, or the command fails. If
    /// `onlyif` or `unless` skips the command, the empty file is still created, and ccm warns
    /// if its `mode` is private.
    ///
    /// ## Output
    ///
    /// On a running machine, ccm shows the output of a command only if it fails, or with
    /// `logoutput`. Set that for update-initramfs and grub-install, which may warn of a broken
    /// boot and still succeed.
    ///
    /// A command may leave a process in the background. ccm starts a `cat` to discard that
    /// process's output, so its writes succeed.
    ///
    /// With `--root` or `--not-booted`, output lines with `warning:` or `error:` become
    /// warnings, as [for packages](package.md#warnings-of-packages).
    ///
    /// ## Retries
    ///
    /// With `tries`, the command is repeated after a timeout, or an exit code that is not in
    /// `returns`. Each attempt has the whole `timeout`, and ccm reports the last error. Guards,
    /// and commands run by an undo, are not retried. In a trial run, all attempts together must
    /// fit into the trial's time limit.
    ///
    /// ## Reboots and undo
    ///
    /// `reboots: true` marks a command that reboots. When it is due,
    /// [the run stops there](../reboots.md). `undo` names
    /// [the command that reverses this one](../undo.md#give-a-command-an-undo).
    ///
    /// ## Limits
    ///
    /// - A relative `creates` starts where ccm was called, not in `cwd`.
    /// - `unchanged_if` searches the output's last MiB, in which the values of `environment`
    ///   are hidden.
    pub(crate) struct Exec<T> {
        /// absent is refused unless the command is refreshonly, since it does not stop the command.
        /// To skip it, use control
        ensure: Ensure = Ensure("present".into()),
        /// the command line; by default the name of the resource
        command: CommandLine<T>,
        /// the working directory
        cwd: Directory<T>,
        /// run in the folder of the manifest, where a relative cwd then starts
        #[flag("in-folder")]
        in_folder: bool = false,
        /// environment variables to add
        #[flag("environment", 'e')]
        #[secret]
        environment: Vec<Variable<T>>,
        /// directories to search for the program
        path: Option<SearchPath>,
        /// exit codes that count as success; by default 0
        returns: Vec<i32>,
        /// the user who runs it, and its guards, by name or number
        user: Option<Text>,
        /// the exit code, or a regular expression for the output, that means "nothing changed"; ^$
        /// matches empty output
        unchanged_if: Option<Unchanged>,
        /// the time limit, after which the command and all its processes are ended; by default
        /// none, but 1m for `ccm ensure` without `--root`
        timeout: Option<Time>,
        /// do not run the command if this path exists
        creates: Option<Path<T>>,
        /// run the command only if this guard succeeds
        #[flag("exec-if")]
        onlyif: Option<T>,
        /// do not run the command if this guard succeeds
        #[flag("exec-unless")]
        unless: Option<T>,
        /// the guards change nothing, so a dry run may run them
        pure: bool = false,
        /// run the command only when a resource in subscribe has changed
        #[flag("refresh-only")]
        refreshonly: bool = false,
        /// show the output while the command runs
        logoutput: bool = false,
        /// the command that takes the change back; it must be safe to run twice
        undo: Option<T>,
        /// the maximum number of attempts; by default 1
        tries: Option<i32>,
        /// the pause between attempts; by default 1s
        #[flag("try-sleep")]
        try_sleep: Option<Time>,
        /// the command reboots the machine, so the run stops here; only in a manifest
        reboots: bool = false,
    }
}

/// The `ensure` property, which has no effect on a command. Values other than `present` and
/// `absent` are rejected only if schema validation is enabled.
#[derive(Clone, Debug)]
pub(crate) struct Ensure(Text);

impl PropertyType for Ensure {
    const SCHEMA: Schema = Schema::Words(&["present", "absent"], None);
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        let word = at.text()?;
        if !matches!(&*word, "present" | "absent") {
            at.break_rule(property::no_word(at, &word, Self::SCHEMA))?;
        }
        Ok(Self(word))
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(Value::Text(self.0.clone()))
    }
}

impl Provider for &'static dyn Shell {
    fn info(&self) -> ProviderInfo {
        ProviderInfo {
            name: self.name(),
            needs: self.needs(),
            home: &[],
        }
    }
}

impl Planned {
    /// Whether a change of another resource can refresh this one. A command with `refreshonly`
    /// counts without `subscribe`, since all that it has followed may have been retired.
    pub(crate) fn awaits_refresh(&self) -> bool {
        !self.common.subscribe.is_empty() || self.own::<Exec>().is_some_and(|exec| exec.refreshonly)
    }
}

impl Resource for Exec {
    const NAME: &'static str = "exec";
    type Provider = &'static dyn Shell;
    const PROVIDERS: &'static [&'static dyn Shell] = &SHELLS;
    const TRIGGERED: bool = true;
    type State = State;
    type Action = Action;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        read::check(read, common)?;
        read::refuse_absent(read, common, block);
        reboot::check(read, common, block)?;
        tries::check(read, block)
    }

    fn render(&mut self, common: &Common, env: &Env<'_>) -> Result<()> {
        creates::warn_for_target(self, common, env);
        lines::check(self, common, env)
    }

    /// Warns about shell syntax and a relative `creates`. If the main command actually runs, its
    /// syntax warning is reported with its result instead.
    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let action = decide(self, seen, cx.options);
        let would_run = cx.options.noop && action.is_some();
        let matters = |(property, _): &(&str, String)| match *property {
            "onlyif" => seen.onlyif.is_some() || action == Some(Action::AskGuard),
            "unless" => seen.unless.is_some() || action == Some(Action::AskGuard),
            "undo" => action.is_some(),
            _ => would_run,
        };
        let lines = self.lines(cx.common).filter(|_| !has_shell(cx.common));
        let warnings = lines
            .filter_map(|(property, line)| Some((property, operators::warning(line)?)))
            .filter(matters);
        let warnings = warnings.map(|(_, text)| text);
        let of_guard = (seen.has_doubtful_guard).then(|| ["in a guard: ", MISUNDERSTOOD].concat());
        warnings
            .chain(creates::warning(self, cx, host))
            .chain(creates::empty_key(self, cx, host).filter(|_| action.is_none()))
            .chain(of_guard.and_then(|text| cx.common.allowed.warning(Lint::ShellSyntax, &text)))
            .collect()
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        // An image or a chroot boots before it is used.
        if self.reboots && host.is_in_chroot() {
            return Ok(State {
                skips_reboot: true,
                ..State::default()
            });
        }
        let seen = observe(self, cx, host)?;
        if seen.creates {
            creates::refuse_forestalled(self, cx, host)?;
        }
        if let Some(action) = decide(self, &seen, cx.options) {
            creates::refuse_misplaced(self, cx, &seen, host)?;
            if action != Action::AskGuard {
                refuse_misread(self.command.or(&cx.common.name), cx, host)?;
                reboot::refuse_unmarked(self, cx)?;
            }
        }
        Ok(seen)
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Action> {
        decide(self, seen, cx.options)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        if self.reboots {
            // The command runs after the end of the run.
            return self
                .check_preconditions(cx, action, host)
                .map(|()| Done::default());
        }
        if *action != Action::AskGuard {
            let refreshers = Vec::from_iter(cx.refreshers().filter(|_| cx.options.refresh));
            let line = self.command.or(&cx.common.name);
            cx.cache
                .run
                .review
                .before_command(line, &refreshers, host)?;
        }
        let done = carry_out(self, cx.common, *action, *cx.provider, cx.cache, host);
        done.map_err(|error| act::with_timeout_hint(error, self, cx.common))
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        check_preconditions(self, &cx.common.name, *action, *cx.provider, host)
    }

    fn undo(
        &self,
        cx: &Context<'_, Self>,
        _: &State,
        action: &Action,
        host: &dyn Host,
    ) -> Result<Undo> {
        undo::plan(self, &cx.common.name, *action, *cx.provider, host)
    }

    fn verify(
        &self,
        _: &Context<'_, Self>,
        _: &Self::Action,
        done: &Done,
        host: &dyn Host,
    ) -> Result<State> {
        verify(self, done, host)
    }

    fn deltas(
        &self,
        _: &Context<'_, Self>,
        _: &State,
        action: &Action,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        deltas.act(
            "run",
            if *action == Action::AskGuard {
                "guard"
            } else {
                ""
            },
        );
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let reason = match decide(self, seen, cx.options)? {
            Action::AskGuard => "only a real run can tell whether the command is needed",
            Action::Run { .. } if self.unchanged_if.is_some() => {
                "only a real run can tell whether the command changes anything"
            }
            Action::Run { .. } => return None,
        };
        Some(Doubt::Because(reason))
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        action.would().into()
    }

    fn refreshes(action: &Action) -> bool {
        *action == Action::Run { refresh: true }
    }

    fn state_name(_: &State) -> Text {
        "present".into()
    }

    fn details(&self, _: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let satisfied = |yes: bool| yes.then_some(true);
        let fields = [
            member("exitcode", seen.exit_code.map(i64::from)),
            member("creates_satisfied", satisfied(seen.creates)),
            member("onlyif_satisfied", satisfied(seen.onlyif == Some(true))),
            member("unless_satisfied", satisfied(seen.unless == Some(true))),
        ];
        Details::Beside(fields.into_iter().flatten().collect())
    }

    fn excuse_slips(&self, read: &Self::Read, common: &Common, env: &Env<'_>) {
        creates::excuse_finished(self, read, common, env);
    }
}

impl Interaction for Exec {
    const IS_COMMAND: bool = true;
    const HAS_THINGS: bool = false;
    const DONE: &'static str = "has run";

    fn things(&self, _: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        // Removing that path would run the command again.
        if let Some(path) = self
            .creates
            .as_deref()
            .filter(|path| path::is_absolute(path))
        {
            to.needs(&path_key(path));
        }
    }

    fn writes(&self, cx: &Context<'_, Self>, _: &dyn Host, to: &mut Writes) -> Result<()> {
        creates::spare_results(self, cx.common, to);
        Ok(())
    }
}

impl Exec {
    /// The command lines of the command, the guards and `undo`, each with its property name.
    fn lines<'a>(&'a self, common: &'a Common) -> impl Iterator<Item = (&'static str, &'a str)> {
        let own = if common.gives("command") {
            "command"
        } else {
            "name"
        };
        let lines = [
            (own, Some(self.command.or(&common.name))),
            ("onlyif", self.onlyif.as_deref()),
            ("unless", self.unless.as_deref()),
            ("undo", self.undo.as_deref()),
        ];
        let lines = lines.into_iter();
        lines.filter_map(|(property, line)| Some((property, line?)))
    }

    /// The exit codes that count as success.
    fn allowed(&self) -> &[i32] {
        if self.returns.is_empty() {
            &[0]
        } else {
            &self.returns
        }
    }

    fn accepts(&self, code: i32) -> bool {
        self.allowed().contains(&code) || self.unchanged_code() == Some(code)
    }

    /// The exit code by which the command says that it has changed nothing.
    fn unchanged_code(&self) -> Option<i32> {
        match self.unchanged_if {
            Some(Unchanged::Code(code)) => Some(code),
            Some(Unchanged::Output(_)) | None => None,
        }
    }
}

fn has_shell(common: &Common) -> bool {
    common.provider.as_deref() == Some("shell")
}

/// The facts that decide whether the command runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct State {
    /// The exit code of the command, after it has run.
    pub exit_code: Option<i32>,
    /// Whether the path of `creates` exists.
    pub creates: bool,
    /// Whether `onlyif` succeeded; `None` if it was not run.
    pub onlyif: Option<bool>,
    /// Whether `unless` succeeded; `None` if it was not run.
    pub unless: Option<bool>,
    /// Whether the command would reboot a system that is not running.
    pub skips_reboot: bool,
    /// Whether the shell has complained of a guard whose answer may still be right.
    pub has_doubtful_guard: bool,
}

/// What to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Run the command.
    Run {
        /// Whether the reason is a change of a resource in `subscribe`.
        refresh: bool,
    },
    /// Dry runs only: the outcome depends on a guard, which is not run because it could have side
    /// effects.
    AskGuard,
}

impl Action {
    /// What a dry run reports.
    #[must_use]
    pub(crate) fn would(self) -> &'static str {
        match self {
            Self::Run { refresh: false } => "Would have executed",
            Self::Run { refresh: true } => "Would have executed via subscribe",
            Self::AskGuard => "would run guard",
        }
    }
}
