//! Rules for the path of a resource, and for the directories above it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::accounts::check_name;
use super::owner::Inherited;
use crate::error::{Error, LackKind, Lint, Result, Severity};
use crate::host::{Attributes, FileKind, Files, Host};
use crate::render::Env;
use crate::resource::Common;
use crate::span::Location;
use crate::text::glob::PathPattern;
use crate::text::{address, path};
use crate::value::Text;

/// Requires an absolute path without `.` and `..`.
pub(crate) fn require_path(common: &Common) -> Result<()> {
    let name = &*common.name;
    if !is_anchored(name) {
        let hint = match name {
            "null" => "; ~ alone means null in YAML, write ~/",
            _ => "",
        };
        return Err(common.name_fault(format!("file path must be absolute, found {name}{hint}")));
    }
    if !path::is_clean(name) {
        return Err(not_canonical("file path", name, common.place("name")));
    }
    Ok(())
}

/// Notes a `*` in a path that must be absent, unless a file has that very name. If the path would
/// match other files as a pattern, the resource fails, since those files stay.
pub(crate) fn judge_wildcard(common: &Common, env: &Env<'_>) {
    let (name, is_removed) = (&*common.name, &*common.ensure == "absent");
    if !is_removed || common.control.is_some() || !name.contains('*') || !is_anchored(name) {
        return;
    }
    let severity = match env.files().filter(|_| !env.is_check()) {
        Some(files) if matches!(files.stat(name), Ok(Some(_))) => return,
        Some(files) if has_match(name, files) => Severity::FailsResource,
        _ => Severity::Warning,
    };
    let text = "the * in this path is not a wildcard, so no other file is affected: list the \
        paths with `each`, or use `exec`. If the name really has a *, add a `control`";
    let slip = common.name_fault(text).named(Lint::LiteralWildcard);
    env.slip(slip.with_severity(severity));
}

/// Whether a shell would expand an absolute pattern. A folder that cannot be read has no match.
fn has_match(pattern: &str, files: &dyn Files) -> bool {
    let mut found = Vec::from([String::from("/")]);
    for name in pattern.split('/').skip(1) {
        for folder in core::mem::take(&mut found).iter().take(MOST_FOLDERS) {
            let mut names = Vec::from([String::from(name)]);
            if name.contains('*') {
                names = files.list(folder).unwrap_or_default();
                names.retain(|entry| PathPattern { folder, name }.matches(entry));
            }
            found.extend(names.iter().map(|name| path::join(&[folder, name])));
        }
    }
    found
        .iter()
        .any(|path| matches!(files.stat(path), Ok(Some(_))))
}

/// The maximum number of folders of one level that are searched for a match.
const MOST_FOLDERS: usize = 1000;

/// The error for a path that is not clean. If an expression may have left a part empty, the clean
/// path is not suggested, since it is a parent of what was meant.
#[cold]
pub(crate) fn not_canonical(what: &str, path: &str, site: Location) -> Error {
    let written = site.span.of(site.source.text()).trim_matches(['"', '\'']);
    let has_gap = |path: &str| path.ends_with('/') || path.contains("//");
    let text = if has_gap(path) && !has_gap(written) && written.contains('{') {
        let written = if !site.source.is_private() && !site.source.is_printed() {
            written
        } else {
            "it"
        };
        format!(
            "{what} must be canonical, not {path}: a value in {written} is empty, or has an extra /"
        )
    } else {
        format!(
            "{what} must be canonical: write {}, not {path}",
            path::clean(path)
        )
    };
    Error::invalid(text).at(site)
}

/// Whether a path is absolute, or starts with a `~name` that will make it absolute once that user
/// exists.
pub(crate) fn is_anchored(path: &str) -> bool {
    path::is_absolute(path) || awaited_user(path).is_some()
}

/// Expands a leading `~name` when the resource runs, since an earlier resource may have created the
/// user. `None` if the path has no such prefix.
///
/// # Errors
/// When the user is still unknown.
pub(crate) fn at_new_home(path: &str, env: &Env<'_>) -> Result<Option<String>> {
    let unknown = |user| {
        Error::invalid(format!("unknown user {user} in {path}")).lacking(LackKind::User, user)
    };
    awaited_user(path)
        .map(|user| env.at_home(path).ok_or_else(|| unknown(user)))
        .transpose()
}

fn awaited_user(path: &str) -> Option<&str> {
    let user = path.strip_prefix('~')?.split('/').next();
    user.filter(|user| check_name(user).is_ok())
}

/// Resolves a `source` to a local path or a remote URL.
pub(crate) fn locate_source(source: &str, env: &Env<'_>) -> Result<Text> {
    if !source.is_empty() && !address::has_scheme(source) {
        let located = env.find(source)?;
        if located.starts_with(address::NO_DIRECTORY) {
            return Err(Error::invalid(format!(
                "{source} is relative, and the manifest came from a server without its files: use \
                 a URL, or serve the folder as a tarball"
            )));
        }
        // Reject a partly sent folder, since copying it with `purge` would remove the files that
        // were not sent.
        if (located.contains(address::SENT) || env.world().folder().archive().is_some())
            && let Some(files) = env.files()
            && let Ok(Some(found)) = files.stat_target(&located)
            && files.is_partly_sent(&located, found.mode)
        {
            return Err(Error::invalid(format!(
                "only a part of {source} was sent: write the folder's name without a template, and \
                 do not list it in .ccmignore"
            )));
        }
        return Ok(located.into());
    }
    Ok(address::local_path(source)?
        .as_deref()
        .unwrap_or(source)
        .into())
}

/// The directories above a path that do not exist, the nearest first.
pub(crate) fn missing_parents<'a>(path: &'a str, host: &dyn Files) -> Result<Vec<&'a str>> {
    let mut missing = Vec::new();
    let mut rest = path;
    while let Some((parent, _)) = rest
        .rsplit_once('/')
        .filter(|(parent, _)| !parent.is_empty())
    {
        match host.stat_target(parent)? {
            None => missing.push(parent),
            Some(found) if found.kind == FileKind::Directory => break,
            Some(_) => {
                let error = Error::invalid(format!("{parent} is not a directory"));
                return Err(error.lacking(LackKind::Removal, &format!("file#{parent}")));
            }
        }
        rest = parent;
    }
    Ok(missing)
}

/// Creates the missing parent directories of `path` with `attributes`. The mode is masked with
/// 0755, so that only the owner can write to them. What `attributes` lacks is [`Inherited`].
pub(crate) fn make_parents(path: &str, attributes: &Attributes, host: &mut dyn Host) -> Result<()> {
    let attributes = Attributes {
        mode: attributes.mode.map(|mode| mode & 0o755),
        ..*attributes
    };
    let parent = path::parent(path);
    if host.stat_target(&parent)?.is_some() {
        return Ok(());
    }
    host.make_directories(&parent, &Inherited::at(path, host)?.directory(attributes))
}

/// The warning for a file that was overwritten in place because it could not be replaced
/// atomically.
pub(crate) fn written_in_place(path: &str) -> String {
    format!("{path} was written in place, as it could not be replaced (is it a mount point?)")
}
