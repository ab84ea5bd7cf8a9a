//! What follows from `creates`: the files that `purge` spares, the slips that no longer count, and
//! the doubts about an empty file or a relative path.

use alloc::format;
use alloc::string::String;

use super::{Exec, State};
use crate::error::{Error, Lint, Result};
use crate::host::{FileKind, Host};
use crate::render::{Env, Field};
use crate::resource::property::PropertyType;
use crate::resource::system::given_modes;
use crate::resource::{Common, Context, Writes};
use crate::text::{path, words};
use crate::value::Text;

/// Protects an absolute `creates` from `purge`, and the files that the command may make with it,
/// such as the other half of a key pair. No later run would make those again.
///
/// This guess errs towards sparing: a stray file stays if it has the stem of `creates`, or if the
/// command names it. `ensure: absent` still removes it, and `keep` names what the guess misses.
pub(super) fn spare_results(exec: &Exec, common: &Common, to: &mut Writes) {
    let Some(creates) = exec.creates.as_deref().filter(|it| path::is_absolute(it)) else {
        return;
    };
    to.spare_with_stem(&path::clean(creates));
    let (line, beside) = (exec.command.or(&common.name), path::parent(creates));
    let cwd = exec.cwd.written().filter(|cwd| path::is_absolute(cwd));
    // The pieces cover `--out=FILE`, `>FILE` and the script of `sh -c`.
    let pieces =
        line.split(|letter: char| letter.is_whitespace() || "\"'=<>|;&(),".contains(letter));
    let words = words::split(line).unwrap_or_default();
    let words = words.iter().map(String::as_str).chain(pieces);
    // A word without a directory may be a name of anything, unless the command can be in that one.
    let may_enter = line.contains('$')
        || (words.clone()).any(|word| word == "cd" || path::clean(word).ends_with(&*beside));
    for word in words.filter(|word| !matches!(path::name(word), "." | "..")) {
        if path::is_absolute(word) {
            to.spared.push(word.into());
        } else {
            let is_beside = may_enter || word.contains('/');
            (to.spared).extend(is_beside.then(|| path::join(&[&beside, path::name(word)])));
            to.spared.extend(cwd.map(|cwd| path::join(&[cwd, word])));
        }
    }
}

/// The path and the mode of a `creates` that is an empty file, unless the command makes a stamp.
fn empty_result<'a>(exec: &'a Exec, common: &Common, host: &dyn Host) -> Option<(&'a str, u32)> {
    let creates = exec.creates.as_deref()?;
    let found = host.stat_target(creates).ok()??;
    let is_empty = found.kind == FileKind::Regular && found.size == 0;
    (is_empty && !path::has_word(exec.command.or(&common.name), "touch"))
        .then_some((creates, found.mode))
}

/// Refuses a command that can never run, since an earlier `file` creates its `creates` empty.
pub(super) fn refuse_forestalled(
    exec: &Exec,
    cx: &Context<'_, Exec>,
    host: &dyn Host,
) -> Result<()> {
    match empty_result(exec, cx.common, host) {
        // A refresh runs a command in spite of `creates`.
        Some((creates, _))
            if cx.common.subscribe.is_empty()
                && given_modes::is_created_empty(creates, cx.cache, host) =>
        {
            let text = format!(
                "the command never runs, since an earlier `file` creates {creates} empty: remove \
                 {creates}, and move that `file` below the command. If it is meant to stop the \
                 command, give it `content: \"\"`"
            );
            Err(Error::invalid(text).about("creates"))
        }
        _ => Ok(()),
    }
}

/// The warning for a `creates` that is empty, although a `file` makes it private. That `file` has
/// probably created it before the command could. It may also be a stamp, so the command stays idle.
pub(super) fn empty_key(exec: &Exec, cx: &Context<'_, Exec>, host: &dyn Host) -> Option<String> {
    let (creates, mode) = empty_result(exec, cx.common, host)?;
    let is_doubtful = mode & 0o004 == 0 && given_modes::is_as_given(creates, mode, cx.cache, host);
    is_doubtful.then(|| {
        format!(
            "the command does not run, since the empty file {creates} satisfies `creates`: remove \
             it, and let its `file` follow the command, with a `control` of `fileExists`; give a \
             stamp some content"
        )
    })
}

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
