//! Finds a drop-in that sudo skips, because of its name or its owner.

use alloc::format;

use crate::error::{Error, Lint};
use crate::host::{FileKind, Host};
use crate::resource::Ready;
use crate::resource::review::finding;
use crate::resource::system::text_file;
use crate::text::{lines, path};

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
    let ending = name.rsplit_once('.').map(|(_, ending)| ending);
    let is_parked = |ending: &str| PARKED.split(' ').any(|known| known == ending);
    if found.kind != FileKind::Regular || name.starts_with('.') || ending.is_some_and(is_parked) {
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
    let remedy = if ending.is_some() && !is_named() {
        "has a dot in its name: rename it"
    } else if found.uid != 0 && host.current().0 == 0 {
        "does not belong to root: remove `owner`"
    } else if found.mode & 0o002 != 0 {
        "can be written by everybody: write `mode: \"0440\"`"
    } else {
        return None;
    };
    let text = format!("sudo does not read {file}, because it {remedy}");
    Some(finding(Lint::UnreadDropIn, text, true))
}

const MAIN: &str = "/etc/sudoers";
const FOLDER: &str = "/etc/sudoers.d/";
/// The endings of files that are not meant to be read.
const PARKED: &str = "bak disabled example md new off old orig sample tmp txt";
