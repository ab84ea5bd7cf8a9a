//! `into: ini`, `into: json` and `into: words`: manages individual keys and leaves the rest of the
//! file unchanged.
//!
//! This module has what the formats share. `ini`, `json` and `words` edit bytes, and do no I/O.

use alloc::borrow::Cow;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::formats::Format;
use super::index::{Index, Splice};
use super::shared::SharedFile;
use super::values::{Setting, unreadable};
use super::{Action, Bytes, Change, Ensure, File, Part, State, block, if_accepted, place, words};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::text_file;
use crate::resource::{Common, RunCache};
use crate::text::lines;
use crate::value::Text;

/// The keys to set or remove in one file.
#[derive(Clone, Copy)]
pub(super) struct Edit<'a> {
    pub(super) path: &'a str,
    pub(super) members: &'a [(Text, Setting)],
    /// Whether all named keys are removed, whatever their values are.
    pub(super) removes: bool,
    /// Whether a probable slip is an error.
    pub(super) is_strict: bool,
    /// The secrets that the values contain, if systemd would misread them.
    pub(super) secrets: &'a [Text],
    /// For `into: words`, the variable that holds the word list.
    pub(super) variable: Option<&'a str>,
}

impl<'a> Edit<'a> {
    pub(super) fn of(wanted: &'a File, values: &'a Setting, path: &'a str) -> Result<Self> {
        Ok(Self {
            path,
            members: values.members()?,
            removes: wanted.ensure == Ensure::Absent,
            is_strict: wanted.values.as_ref().is_some_and(|values| values.1),
            secrets: wanted.values.as_ref().map_or(&[], |values| &values.2),
            variable: wanted.variable.as_deref(),
        })
    }
}

/// Warns about values that may be misread, keys that are not removed, and a region
/// inside an OpenSSH `Match` or `Host` block.
pub(super) fn warnings(
    wanted: &File,
    common: &Common,
    seen: &State,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Vec<String>> {
    let (Some(values), Some(Part::Ini | Part::Words)) = (&wanted.values, wanted.into) else {
        return Ok(block::warning(wanted, common, cache, host)
            .into_iter()
            .collect());
    };
    let removes = |(_, it): &(Text, Setting)| matches!(it, Setting::Null);
    let may_remove = wanted.ensure == Ensure::Absent || values.0.members()?.iter().any(removes);
    let is_settled = seen.content == Bytes::Same && !may_remove;
    if is_settled {
        return Ok(Vec::new());
    }
    let path = &*place::followed(wanted, common, host)?.name.clone();
    let file = match seen.found {
        Some(_) => SharedFile::at(path, cache, host)?,
        None => Rc::default(),
    };
    let (old, edit) = (file.text(), Edit::of(wanted, &values.0, path)?);
    let format = Format::of(wanted.into)?;
    (format.warnings)(old, index(wanted, edit, &file).as_deref(), edit)
}

/// Finds another file that overrides the values.
pub(super) fn overridden(wanted: &File, common: &Common, host: &dyn Host) -> Option<Error> {
    let path = &*place::followed(wanted, common, host).ok()?.name.clone();
    let edit = Edit::of(wanted, &wanted.values.as_ref()?.0, path).ok()?;
    let own = text_file::read(path, host).ok()?;
    (Format::of(wanted.into).ok()?.overridden)(&own, edit, host)
}

/// Refuses to create a file that would be harmful with only these keys, such as a kernel command
/// line without `root`.
pub(super) fn require_whole(wanted: &File, path: &str) -> Result<()> {
    match (&wanted.values, wanted.into) {
        (Some(values), Some(Part::Words)) => {
            words::require_root(Edit::of(wanted, &values.0, path)?)
        }
        _ => Ok(()),
    }
}

/// Refuses values that the format cannot hold. Templates are skipped.
pub(super) fn check<T>(wanted: &File<T>) -> Result<()> {
    match (&wanted.values, wanted.into) {
        (Some(values), Some(Part::Ini | Part::Json | Part::Words)) => {
            (Format::of(wanted.into)?.check)(values.0.members()?)
        }
        (None, _) | (_, None | Some(Part::Block)) => Ok(()),
    }
}

/// Applies `values` and returns the new content. `before` is `None` if the file does not exist.
///
/// # Errors
/// The file cannot be parsed, or would not have the values afterwards.
pub(super) fn put(
    wanted: &File,
    values: &Setting,
    path: &str,
    before: Option<&[u8]>,
) -> Result<Vec<u8>> {
    let edit = Edit::of(wanted, values, path)?;
    let is_json = wanted.into == Some(Part::Json);
    let put = Format::of(wanted.into)?.put;
    let missing: &[u8] = if is_json { b"{}\n" } else { b"" };
    let (mark, old) = lines::split_mark(before.unwrap_or(missing));
    // An empty file in UTF-16 has no NUL byte.
    if old.starts_with(b"\xff\xfe") || old.starts_with(b"\xfe\xff") {
        return Err(unreadable(path, old, 0, "it is UTF-16; save it as UTF-8"));
    }
    if let Some(at) = old.iter().position(|byte| *byte == 0) {
        let problem = "it has a NUL byte, as binary files and UTF-16 do";
        return Err(unreadable(path, old, at, problem));
    }
    let new = put(old, edit)?;
    if new != old && !put(&new, edit).is_ok_and(|again| again == new) {
        return Err(Error::invalid(format!(
            "{path} is left unchanged, since these values would not read back correctly after the \
             edit: look for a key that is given twice in different forms, or for a line that \
             would continue the previous one"
        )));
    }
    Ok([mark, &new].concat())
}

/// Whether [`put`] would change `file`.
pub(super) fn differs(
    wanted: &File,
    values: &Setting,
    path: &str,
    file: &SharedFile,
) -> Result<bool> {
    Ok(match splices(wanted, values, path, file)? {
        Some(splices) => !splices.is_empty(),
        None => put(wanted, values, path, Some(file.bytes()))? != file.bytes(),
    })
}

/// Computes the same edit as [`put`], as splices. Returns `None` if the whole file must be
/// processed instead.
pub(super) fn splices(
    wanted: &File,
    values: &Setting,
    path: &str,
    file: &SharedFile,
) -> Result<Option<Vec<Splice>>> {
    let (edit, text) = (Edit::of(wanted, values, path)?, file.text());
    let Some(index) = index(wanted, edit, file) else {
        return Ok(None);
    };
    let splices = (Format::of(wanted.into)?.splices)(text, &index, edit)?;
    // Check the round trip of JSON on an empty object only: if it succeeds there, it succeeds for
    // any object.
    let reads_back = || wanted.into != Some(Part::Json) || put(wanted, values, path, None).is_ok();
    Ok(splices.filter(|it| it.is_empty() || reads_back()))
}

fn index(wanted: &File, edit: Edit<'_>, file: &SharedFile) -> Option<Rc<Index>> {
    let index = Format::of(wanted.into).ok()?.index;
    file.index(&index_name(wanted, edit.path), &|text| {
        if text.contains(&0) {
            None
        } else {
            index(text, edit)
        }
    })
}

/// The name under which the index for `wanted` is cached. It includes the path, which determines
/// the dialect.
pub(super) fn index_name(wanted: &File, path: &str) -> String {
    let part = wanted.into.map_or("", Part::word);
    let variable = wanted.variable.as_deref().unwrap_or_default();
    [part, "\0", variable, "\0", path, "\0"].concat()
}

/// What a dry run says if keys of an existing file change.
pub(super) fn would(wanted: &File, action: &Action) -> Option<Cow<'static, str>> {
    let (Some(_), Action::Write { change, validate }) = (&wanted.values, action) else {
        return None;
    };
    let text = match change {
        Change::Rewrite => WOULD_SET,
        Change::RemoveBlock => WOULD_REMOVE,
        Change::Create | Change::CreateEmpty | Change::ReplaceLink => return None,
    };
    Some(if_accepted(text, validate.as_ref()))
}

/// The line end of the first line; LF if there is none.
pub(super) fn line_end(text: &[u8]) -> &'static str {
    match lines::split(text).next() {
        Some(line) if line.ends_with(b"\r\n") => "\r\n",
        _ => "\n",
    }
}

pub(super) const WOULD_SET: &str = "Would have changed keys in the file";
pub(super) const WOULD_REMOVE: &str = "Would have removed keys from the file";
