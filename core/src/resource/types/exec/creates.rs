//! Excuses the slips of a command whose `creates` exists, and judges a relative `creates`, which
//! is not resolved against the directory of its command.

use alloc::format;
use alloc::string::String;

use super::{Exec, State};
use crate::error::{Error, Lint, Result};
use crate::host::Host;
use crate::render::{Env, Field};
use crate::resource::property::PropertyType;
use crate::resource::{Common, Context};
use crate::text::path;
use crate::value::Text;

/// Drops the slips of a command that will not run, such as a token for the first run. A refresh
/// runs a command in spite of `creates`.
pub(super) fn excuse_finished(
    exec: &Exec,
    read: &Exec<Field<Text>>,
    common: &Common,
    env: &Env<'_>,
) {
    let slips = &env.world().slips;
    if slips.len() > 0
        && env.is_local()
        && common.subscribe.is_empty()
        && let (Some(path), Some(files)) = (&exec.creates, env.files())
        && matches!(files.stat_target(path), Ok(Some(_)))
    {
        slips.clear();
        // Collect the slips of `creates` again: they may be why its path exists.
        let _ = read.creates.resolve("creates", env);
    }
}

/// Refuses to repeat a command whose relative `creates` exists only below its own directory.
pub(super) fn refuse_misplaced(
    exec: &Exec,
    cx: &Context<'_, Exec>,
    seen: &State,
    host: &dyn Host,
) -> Result<()> {
    let Some((creates, directory)) = with_directory(exec, cx, host).filter(|_| !seen.creates)
    else {
        return Ok(());
    };
    let meant = path::join(&[&directory, creates]);
    if !matches!(host.stat_target(&meant), Ok(Some(_))) {
        return Ok(());
    }
    let error = Error::invalid(text(&host.working_directory()?, creates, ""));
    let error = error.with_hint(&format!("{meant} exists"));
    Err(error.about("creates").named(Lint::RelativeCreates))
}

/// The warning during a run, if `creates` is relative and the command has its own directory.
pub(super) fn warning(exec: &Exec, cx: &Context<'_, Exec>, host: &dyn Host) -> Option<String> {
    let (creates, _) = with_directory(exec, cx, host)?;
    let text = text(&host.working_directory().unwrap_or_default(), creates, "");
    cx.common.allowed.warning(Lint::RelativeCreates, &text)
}

/// Warns of a relative `creates` in `ccm check`, which does not know the working directory of the
/// later run.
pub(super) fn warn_for_target(exec: &Exec, common: &Common, env: &Env<'_>) {
    let directory = exec.cwd.written().or(exec.cwd.unpacked_folder());
    if env.is_for_target()
        && let Some(creates) = relative(exec).filter(|_| exec.in_folder || directory.is_some())
    {
        let slip = Error::invalid(text("/", creates, " under an init system"));
        env.slip(
            slip.at(common.place("creates"))
                .named(Lint::RelativeCreates),
        );
    }
}

/// A relative `creates` that is not allowed, and the directory of the command, if it has its own.
fn with_directory<'a>(
    exec: &'a Exec,
    cx: &Context<'_, Exec>,
    host: &dyn Host,
) -> Option<(&'a str, String)> {
    let creates = relative(exec).filter(|_| !cx.common.allowed.has(Lint::RelativeCreates))?;
    let line = exec.command.or(&cx.common.name);
    let directory = exec
        .cwd
        .path(line, line, *cx.provider, exec.in_folder, host);
    Some((creates, directory.ok()??))
}

fn relative(exec: &Exec) -> Option<&str> {
    let creates = exec.creates.as_deref();
    creates.filter(|it| !it.starts_with(['/', '~']))
}

fn text(start: &str, creates: &str, when: &str) -> String {
    format!(
        "`creates` looks at {}{when}: a relative path is resolved against ccm's working \
         directory, not `cwd`. Make it absolute",
        path::join(&[start, creates])
    )
}
