//! Excuses the slips of a command whose `creates` exists, and warns of a relative `creates`, which
//! is not resolved against the directory of its command.

use alloc::format;
use alloc::string::String;

use super::Exec;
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

/// The warning during a run, if `creates` is relative and the command has its own directory.
pub(super) fn warning(exec: &Exec, cx: &Context<'_, Exec>, host: &dyn Host) -> Option<String> {
    let (creates, line) = (relative(exec)?, exec.command.or(&cx.common.name));
    let directory = exec
        .cwd
        .path(line, line, *cx.provider, exec.in_folder, host);
    let start = host.working_directory().unwrap_or_default();
    matches!(directory, Ok(Some(_))).then(|| text(&start, creates, ""))
}

/// The warning about a relative `creates` for `ccm check`, which does not know the working
/// directory of the later run.
pub(super) fn warning_for_target(exec: &Exec) -> Option<String> {
    let directory = exec.cwd.written().or(exec.cwd.unpacked_folder());
    let creates = relative(exec).filter(|_| exec.in_folder || directory.is_some())?;
    Some(text("/", creates, " under an init system"))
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
