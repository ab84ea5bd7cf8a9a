//! Writes the files of a scaffold. All of them are processed and judged first, so that no file has
//! changed if one is refused.

use alloc::string::String;
use alloc::vec::Vec;

use super::Scaffold;
use super::post::{self, Processed};
use super::record::Record;
use super::target::Found;
use crate::error::Result;
use crate::host::{Attributes, Content, FileKind, Host};
use crate::resource::system::default_validate::Target;
use crate::resource::system::owner::Inherited;
use crate::resource::system::privacy;
use crate::resource::{Done, RunCache};
use crate::text::path;

/// A file that is ready to be written.
pub(super) struct Prepared<'a> {
    pub(super) name: &'a str,
    path: String,
    pub(super) processed: Processed<'a>,
    attributes: Attributes,
    /// Whether the file has this content and mode already. Only `post` could show that.
    is_same: bool,
    /// Whether the mode lets everybody read a secret, and no command was seen to open the file.
    pub(super) is_left_open: bool,
}

/// Creates missing directories, writes the files that are missing or wrong, and updates the record.
pub(super) fn all(
    scaffold: &Scaffold,
    target: &str,
    found: &Found,
    old: Record,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<Done> {
    let (mut files, mut done) = (Vec::new(), Done::default());
    let mut record = Record::of(scaffold, old);
    for name in &found.wrong {
        let file = prepare(scaffold, target, name, cache, host)?;
        if post::applies(&scaffold.post, name) {
            record.set_processed(scaffold, &file);
        }
        if !file.is_same {
            validate(scaffold, &file, cache, host)?;
            files.push(file);
        } else if file.is_left_open {
            (done.warnings).extend(scaffold.privacy(name).warning(&file.path, cache, host));
        }
    }
    record.write(target, host)?;
    cache.run.early_homes.note(target, false, host);
    for path in &found.missing_directories {
        let directory = Inherited::at(path, host)?.directory(Attributes::default());
        host.make_directory(path, &directory)?;
    }
    for file in &files {
        let content = Content::Bytes(&file.processed.text);
        host.write(&file.path, content, &file.attributes)?;
    }
    done.had_no_effect =
        files.is_empty() && found.missing_directories.is_empty() && found.foreign.is_empty();
    Ok(done)
}

/// Runs the default check of a file, if it has one.
fn validate(
    scaffold: &Scaffold,
    file: &Prepared<'_>,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    let target = Target {
        name: &file.path,
        path: &file.path,
        is_private: file.processed.mode & 0o004 == 0
            || scaffold.privacy(file.name).is_private(cache, host),
    };
    target.check(&|_| Ok(file.processed.text.to_vec()), cache, host)
}

/// Runs `post` for the file `name`, and refuses to leave its secret readable by accident.
fn prepare<'a>(
    scaffold: &'a Scaffold,
    target: &str,
    name: &'a str,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<Prepared<'a>> {
    let text = (scaffold.source.files().get(name)).map_or(&b""[..], Vec::as_slice);
    let (path, privacy) = (path::join(&[target, name]), scaffold.privacy(name));
    let existing = (host.stat(&path)?).filter(|old| old.kind == FileKind::Regular);
    let old_mode = existing.map(|old| old.mode);
    let (start, mut attributes) = match old_mode {
        Some(mode) => {
            let closing = privacy.closing_mode(&path, false, cache, host);
            (closing.map_or(mode, |new| new.bits), Attributes::default())
        }
        None => {
            let mode = scaffold.new_mode(name, &path, cache, host).bits;
            let new = privacy::in_place_of_link(&path, mode, Attributes::default(), host);
            let new = Inherited::at(&path, host)?.owning(new);
            (new.mode.unwrap_or(mode), new)
        }
    };
    let processed = post::process(&scaffold.post, name, text, start, host)?;
    attributes.mode = Some(processed.mode).filter(|mode| Some(*mode) != old_mode);
    let is_same = attributes.mode.is_none() && host.holds(&path, &processed.text)?;
    let mut is_left_open = privacy.is_secret && start & processed.mode & 0o004 != 0;
    if is_left_open && privacy.is_exposed(&path, cache, host) {
        is_left_open = !post::opens(&scaffold.post, name, text, host)?;
        if is_left_open && !is_same {
            privacy.require_closed(&path, cache, host)?;
        }
    }
    Ok(Prepared {
        name,
        path,
        processed,
        attributes,
        is_same,
        is_left_open,
    })
}
