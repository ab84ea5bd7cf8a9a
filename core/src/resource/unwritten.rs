//! Decides which failures leave a subscriber with only some of its new files.
//!
//! Only the types that write files count, and no download whose old file is there. Otherwise one
//! dead server would hold back every other change of that subscriber.

use super::types::archive::Archive;
use super::types::exec::Exec;
use super::types::file::File;
use super::undo::Stored;
use super::{Ask, Ready, RunCache, StepOptions, Type};
use crate::host::{FileKind, Files, Host};
use crate::text::address::is_remote;

/// Whether a failure of this type can postpone a refresh.
pub(crate) fn concerns(kind: &Type) -> bool {
    let interaction = &kind.interaction;
    interaction.is_file || interaction.passes_for_file || matches!(kind.name, "archive" | "uci")
}

/// Whether a subscriber can go on with what the machine has.
pub(crate) fn is_excused(resource: &Ready, files: &dyn Files) -> bool {
    let (file, archive) = (resource.own::<File>(), resource.own::<Archive>());
    let source = file.and_then(|file| Some(&*file.source.as_ref()?.0));
    let source = source.or(archive.map(|archive| archive.url.as_str()));
    let creates = archive.and_then(|archive| archive.creates.as_deref());
    let common = &resource.common;
    excuses(&common.name, &common.ensure, source, creates, files)
}

/// Whether a saved event is that of a file which could not be written, and has no excuse.
pub(crate) fn is_in_event(event: Stored<'_>, files: &dyn Files) -> bool {
    let text = |key| event.text(key).unwrap_or_default();
    let property = |key| Stored::new(event.get("properties")?).text(key);
    let (source, creates) = (property("source").or(property("url")), property("creates"));
    Type::from_name(text("type")).is_some_and(concerns)
        && event.flag("failed") == Some(true)
        && event.flag("health_check_only").is_none()
        && text("final_ensure").is_empty()
        && !excuses(
            text("name"),
            text("requested_ensure"),
            source,
            creates,
            files,
        )
}

/// Whether a resource would have nothing to do. That runs the guards of a command.
pub(crate) fn is_in_place(resource: &Ready, cache: &RunCache, host: &mut dyn Host) -> bool {
    let ask = Ask {
        tell: &mut |_| {},
        before: &mut |_| {},
        is_unchanged: &mut false,
        details: false,
        cache,
    };
    let options = StepOptions {
        noop: true,
        noop_guards: resource.kind.interaction.is_command,
        ..StepOptions::default()
    };
    (resource.take(options, ask, host)).is_ok_and(|result| result.would.is_none())
}

/// The `creates` of a command.
pub(crate) fn result_of_command(resource: &Ready) -> Option<&str> {
    resource.own::<Exec>()?.creates.as_deref()
}

/// Whether a resource would create its missing path as an empty file or directory.
pub(crate) fn has_no_content(resource: &Ready) -> bool {
    let file = resource.own::<File>();
    &*resource.common.ensure != "absent" && file.is_some_and(|file| !file.manages_content())
}

/// Whether a resource is a regular `file` whose `mode` keeps other users from reading it.
pub(crate) fn is_private_file(resource: &Ready) -> bool {
    let mode = resource.own::<File>().and_then(|file| file.mode);
    &*resource.common.ensure == "present" && mode.is_some_and(|mode| mode.bits() & 0o004 == 0)
}

fn excuses(
    name: &str,
    ensure: &str,
    source: Option<&str>,
    creates: Option<&str>,
    files: &dyn Files,
) -> bool {
    let kind = |path: &str| Some(files.stat_target(path).ok()??.kind);
    if ensure == "absent" {
        // After any failure of the run, ccm itself refuses to remove a directory with files.
        return kind(name) == Some(FileKind::Directory);
    }
    source.is_some_and(is_remote) && kind(name).or_else(|| kind(creates?)).is_some()
}
