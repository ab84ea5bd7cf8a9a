//! Reading the state of a path, and comparing the content with the wanted one.

use alloc::format;
use alloc::vec::Vec;

use super::{
    Action, Bytes, Ensure, File, Source, State, attributes_differ, block, caused_by, difference,
    number, owners, tree,
};
use crate::error::{Cause, Error, LackKind, Result};
use crate::host::{FileKind, Files, Host, Stat, Survey};
use crate::resource::property::RawText;
use crate::resource::system::inittab;
use crate::resource::system::optional::unless_refused;
use crate::resource::{Common, RunCache};
use crate::text::sha256;

/// Reads the state of the path, and of what is in it. `name` is the path before `follow` has
/// resolved it.
///
/// # Errors
/// The state cannot be read, or the change is one that ccm never makes: replacing a directory with
/// a file or the reverse, writing to a FIFO or device, or setting attributes through a symlink.
/// If the resource `may_write`, copying a placeholder file is such a change too.
pub(super) fn observe(
    wanted: &File,
    common: &Common,
    name: &str,
    may_write: bool,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<State> {
    let (path, managed) = (&*common.name, &cache.run.managed);
    let mut state = observe_path(wanted, common, cache, host)?;
    if wanted.ensure == Ensure::Absent {
        return Ok(state);
    }
    if wanted.manages_entries() {
        let action = difference(wanted, &state).map(|(action, _)| action);
        let is_new = matches!(
            action,
            Some(Action::MakeDirectory(_) | Action::ReplaceLink(_))
        );
        let target = tree::Target {
            name,
            top: path,
            is_new,
        };
        state.tree = tree::compare(wanted, target, cache, host)?;
        state.tree_warnings =
            tree::require_sound(wanted, common, &state.tree, may_write, cache, host)?;
    } else if wanted.owns_tree() {
        state.owners = owners::survey(wanted, path, &state, managed, host)?;
        state.tree.written = state.owners.differing.count;
    }
    match difference(wanted, &state) {
        None if state.is_link() && wanted.is_flat_purge() => {
            return Err(Error::invalid(format!(
                "{path} is a symlink, which `purge` does not follow: set `follow: true`, or manage \
                 its target"
            )));
        }
        Some((Action::SetAttributes(_), _)) if state.is_link() => {
            return Err(Error::invalid(format!(
                "{path} is a symlink; attributes are not set through it: manage its target"
            )));
        }
        Some((Action::ReplaceLink(_), differs)) if !wanted.force => {
            let target = host.read_link(path)?;
            return Err(Error::invalid(format!(
                "{path} is a symlink to {target}, where {differs}: manage {target} itself, or set \
                 `force: true` to replace the symlink by an empty directory"
            )));
        }
        Some((Action::Write { .. }, _)) if may_write => {
            if let Some(Source(source)) = &wanted.source {
                wanted.refuse_stand_in(source, common.allowed, host)?;
            }
        }
        _ => {}
    }
    Ok(state)
}

/// Reads the state of the path itself.
pub(super) fn observe_path(
    wanted: &File,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<State> {
    let path = &*common.name;
    let found = match host.stat(path) {
        // A path below a regular file cannot exist, so it counts as absent.
        Err(error) if wanted.ensure == Ensure::Absent && caused_by(&error, Cause::NotDirectory) => {
            None
        }
        stat => stat?,
    };
    let target = match &found {
        Some(Stat {
            kind: FileKind::Symlink,
            ..
        }) => {
            // Treat a symlink that cannot be followed as dangling, so that it is replaced.
            unless_refused(host.stat_target(path))?.flatten()
        }
        _ => None,
    };
    let mut state = State {
        found,
        target,
        content: Bytes::Unmanaged,
        is_copied: cache.run.copied.unreported(wanted, path, host).is_some(),
        ids: (None, None),
        modeless: None,
        tree: tree::Changes::default(),
        tree_warnings: Vec::new(),
        owners: Survey::default(),
    };
    if wanted.ensure == Ensure::Absent {
        if wanted.into.is_some() {
            state.content = compare(wanted, common, &state, cache, host)?;
        }
        return Ok(state);
    }
    refuse_kind(wanted, path, &state)?;
    state.content = compare(wanted, common, &state, cache, host)?;
    // The kernel shows no size, and respells values, so such a file would never be right.
    if state.content == Bytes::Other && wanted.into.is_none() && path.starts_with("/proc/sys/") {
        let text = format!("{path} is a kernel parameter: set it with the type `sysctl`");
        return Err(Error::invalid(text));
    }
    state.ids = (
        number(wanted.owner.as_deref(), |name| host.user(name))?,
        number(wanted.group.as_deref(), |name| host.group(name))?,
    );
    if state
        .met()
        .is_some_and(|met| attributes_differ(wanted, &state, met).is_some())
    {
        state.modeless = host.modeless(path);
    }
    Ok(state)
}

/// Refuses a change that would destroy something the manifest does not mention.
fn refuse_kind(wanted: &File, path: &str, seen: &State) -> Result<()> {
    let Some(met) = seen.met() else { return Ok(()) };
    let fault = match (wanted.ensure, met.kind) {
        (Ensure::Present, FileKind::Directory) => {
            "exists as a directory; cannot manage it as a file"
        }
        (Ensure::Present, FileKind::Special(_)) if wanted.manages_content() && !seen.is_link() => {
            "is a FIFO, socket or device; cannot manage its content"
        }
        (Ensure::Directory, FileKind::Regular | FileKind::Special(_)) if !seen.is_link() => {
            "exists and is not a directory"
        }
        _ => return Ok(()),
    };
    let error = Error::invalid(format!("{path} {fault}"));
    Err(error.lacking(LackKind::Removal, &format!("file#{path}")))
}

/// Compares the current and desired content. Sizes are compared first, which usually avoids reading
/// a file that differs.
fn compare(
    wanted: &File,
    common: &Common,
    seen: &State,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Bytes> {
    let path = &*common.name;
    if wanted.into.is_some() {
        return compare_block(wanted, common, seen, cache, host);
    }
    let Some(met) = seen.met() else {
        return Ok(Bytes::Unmanaged);
    };
    if wanted.ensure == Ensure::Directory || !wanted.replace {
        return Ok(Bytes::Unmanaged);
    }
    if met.kind != FileKind::Regular {
        return Ok(if wanted.manages_content() {
            Bytes::Other
        } else {
            Bytes::Unmanaged
        });
    }
    // Ignore the lines that an open trial has added for its boot hook.
    if inittab::without_hook(path, host).is_some_and(|found| is_wanted(&found, wanted, host)) {
        return Ok(Bytes::Same);
    }
    if let Some(checksum) = &wanted.checksum {
        let same = host.digest(path)? == checksum.as_str();
        return Ok(if same { Bytes::Same } else { Bytes::Other });
    }
    let same = match (&wanted.content, &wanted.source) {
        // A symlink that cannot be followed is replaced, like a symlink that leads to other
        // content.
        (Some(RawText(content)), _) => {
            let bytes = content.as_bytes();
            met.size == bytes.len() as u64
                && if seen.is_link() {
                    unless_refused(host.read(path, met.size))?.is_some_and(|found| found == bytes)
                } else {
                    host.holds(path, bytes)?
                }
        }
        (None, Some(source)) if source.address().is_some() => {
            let address = source.address().unwrap_or_default();
            host.is_current(path, address, &wanted.request_headers())?
        }
        (None, Some(Source(source))) => {
            met.size == source_size(source, host)?
                && if seen.is_link() {
                    let digest = host.digest(source)?;
                    unless_refused(host.digest(path))?.is_some_and(|found| found == digest)
                } else {
                    host.same(path, source)?
                }
        }
        (None, None) => return Ok(Bytes::Unmanaged),
    };
    Ok(if same { Bytes::Same } else { Bytes::Other })
}

fn compare_block(
    wanted: &File,
    common: &Common,
    seen: &State,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Bytes> {
    match &seen.found {
        Some(found) if matches!(found.kind, FileKind::Regular | FileKind::Symlink) => {
            let differs = block::differs(wanted, common, found, cache, host)?;
            Ok(if differs { Bytes::Other } else { Bytes::Same })
        }
        _ => Ok(Bytes::Unmanaged),
    }
}

/// Whether `found` is known to be the wanted content.
fn is_wanted(found: &[u8], wanted: &File, host: &dyn Host) -> bool {
    match (&wanted.checksum, &wanted.content, &wanted.source) {
        (Some(checksum), ..) => sha256(found) == checksum.as_str(),
        (_, Some(RawText(content)), _) => content.as_bytes() == found,
        (.., Some(source)) if source.address().is_none() => {
            host.holds(&source.0, found).unwrap_or(false)
        }
        _ => false,
    }
}

/// The size of a source, which must be a file.
pub(super) fn source_size(source: &str, host: &dyn Files) -> Result<u64> {
    match host.stat_target(source)? {
        Some(Stat {
            kind: FileKind::Regular,
            size,
            ..
        }) => Ok(size),
        Some(Stat {
            kind: FileKind::Directory,
            ..
        }) => {
            let text = format!(
                "source {source} is a directory: use `ensure: directory` and `recurse: true`"
            );
            Err(Error::invalid(text).about("source"))
        }
        Some(_) => Err(Error::invalid(format!("source {source} is not a file")).about("source")),
        None => {
            let fault = Error::invalid(format!("source {source} does not exist"));
            Err(fault.lacking(LackKind::Path, source).about("source"))
        }
    }
}
