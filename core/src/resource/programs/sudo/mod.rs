//! The files that sudo reads, and the drop-ins that it skips for their name, owner or mode.

mod guard;

use alloc::format;

pub(crate) use self::guard::Guard;
use crate::error::{Error, Lint};
use crate::host::{FileKind, Host};
use crate::resource::Ready;
use crate::resource::review::{finding, is_parked};
use crate::resource::system::text_file;
use crate::text::{lines, path};

/// Whether `file` is sudo's main file, is among its usual drop-ins, or is included by the main file.
pub(crate) fn reads(file: &str, host: &dyn Host) -> bool {
    // The name alone rules out most files, which saves reading the main file.
    if !file.contains("sudo") {
        return false;
    }
    let (directory, name) = (path::parent(file), path::name(file));
    let is_drop_in = !name.contains('.') && !name.ends_with('~');
    let includes = |line: &[u8]| {
        let line = lines::text(line);
        let mut words = line.split([' ', '\t', '"']).filter(|word| !word.is_empty());
        let keyword = words.next().and_then(|word| word.strip_prefix(['@', '#']));
        let named = words.next().map(|word| path::resolve("/etc", word));
        match keyword {
            Some("include") => named.as_deref() == Some(file),
            Some("includedir") => is_drop_in && named.as_ref() == Some(&directory),
            _ => false,
        }
    };
    file == MAIN
        || (is_drop_in && directory == "/etc/sudoers.d")
        || lines::split(&text_file::read(MAIN, host).unwrap_or_default()).any(includes)
}

/// Whether a resource writes a file among the drop-ins of sudo.
pub(crate) fn is_drop_in(resource: &Ready) -> bool {
    let common = &resource.common;
    let name = common.name.strip_prefix(FOLDER);
    name.is_some_and(|name| !name.contains('/'))
        && resource.kind.is_path
        && &*common.ensure == "present"
}

/// The finding for such a file, if sudo skips it.
pub(crate) fn unread(resource: &Ready, host: &dyn Host) -> Option<Error> {
    let file = is_drop_in(resource).then_some(&*resource.common.name)?;
    let found = host.stat_target(file).ok()??;
    let name = path::name(file);
    if found.kind != FileKind::Regular || is_parked(name) {
        return None;
    }
    host.stat_target(MAIN).ok()??;
    // A file of comments, such as a README, need not be read.
    let is_comment = |line: &[u8]| match line.trim_ascii() {
        // `#1000` is the number of a user.
        [b'#', b'0'..=b'9', ..] | [b'#', b'-', b'0'..=b'9', ..] => false,
        line => line.is_empty() || (line.starts_with(b"#") && !line.starts_with(b"#include")),
    };
    if text_file::read(file, host).is_ok_and(|text| lines::split(&text).all(is_comment)) {
        return None;
    }
    // Another file may include it, or be a link to it.
    let leads_here = |other: &str| {
        let text = text_file::read(other, host).unwrap_or_default();
        let includes = |line: &str| line.contains("include") && line.contains(name);
        other != file
            && (host.is_same_inode(other, file)
                || lines::split(&text).any(|line| includes(&lines::text(line))))
    };
    let is_named = || {
        let others = host.list(FOLDER).unwrap_or_default();
        leads_here(MAIN)
            || others
                .iter()
                .any(|it| leads_here(&path::join(&[FOLDER, it])))
    };
    let remedy = if name.contains('.') && !is_named() {
        "has a dot in its name: rename it"
    } else if found.uid != 0 && host.current().0 == 0 {
        "does not belong to root: remove `owner`"
    } else if found.mode & 0o002 != 0 {
        "can be written by everybody: write `mode: \"0440\"`"
    } else if found.mode & 0o020 != 0 && found.gid != 0 && host.current().0 == 0 {
        "can be written by a group other than root: write `mode: \"0440\"`"
    } else {
        return None;
    };
    let text = format!("sudo does not read {file}, because it {remedy}");
    Some(finding(Lint::UnreadDropIn, text, true))
}

const MAIN: &str = "/etc/sudoers";
const FOLDER: &str = "/etc/sudoers.d/";
