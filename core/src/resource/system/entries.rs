//! System files with an entry on each line, such as `/etc/fstab`. Other lines stay as they are.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::{Attributes, Content, Host};
use crate::resource::Difference;

/// The largest file that is read.
const LARGEST: u64 = 4 << 20;

/// Finds an entry.
pub(crate) type IsIt<'a> = &'a dyn Fn(&str) -> bool;

/// The lines of a file. None if it does not exist.
pub(crate) fn read(path: &str, host: &dyn Host) -> Result<Vec<String>> {
    if host.stat_target(path)?.is_none() {
        return Ok(Vec::new());
    }
    let text = host.read(path, LARGEST)?;
    let text = String::from_utf8_lossy(&text);
    Ok(text.lines().map(ToString::to_string).collect())
}

/// Whether a file has exactly one line for an entry, with this text. Without a text: none.
pub(crate) fn is_right(lines: &[String], is_it: IsIt<'_>, text: Option<&str>) -> bool {
    let mut found = lines.iter().filter(|line| is_it(line));
    found.next().map(|line| &**line) == text && found.next().is_none()
}

/// Sets the line of an entry in a file, or removes it. A new file has mode 0644.
pub(crate) fn set(
    path: &str,
    is_it: IsIt<'_>,
    text: Option<&str>,
    host: &mut dyn Host,
) -> Result<()> {
    let edit = |old: Option<&[u8]>| Ok(edited(old.unwrap_or_default(), is_it, text));
    let attributes = Attributes {
        mode: host.stat(path)?.is_none().then_some(0o644),
        ..Attributes::default()
    };
    host.write(path, Content::Edited(&edit), &attributes)?;
    Ok(())
}

/// What [`set`] would change.
pub(crate) fn difference(
    path: &str,
    is_it: IsIt<'_>,
    text: Option<&str>,
    host: &dyn Host,
) -> Difference {
    let old = host.read(path, LARGEST).unwrap_or_default();
    Difference::of_content(path, Some(edited(&old, is_it, text)), false, host)
}

fn edited(old: &[u8], is_it: IsIt<'_>, mut text: Option<&str>) -> Vec<u8> {
    let mut new = Vec::with_capacity(old.len() + 80);
    for line in old.split_inclusive(|byte| *byte == b'\n') {
        let is_it = is_it(String::from_utf8_lossy(line).trim_end_matches(['\r', '\n']));
        match (is_it, text.take_if(|_| is_it)) {
            (false, _) => new.extend_from_slice(line),
            (true, Some(text)) => add(text, &mut new),
            (true, None) => {}
        }
    }
    if let Some(text) = text {
        add(text, &mut new);
    }
    new
}

fn add(text: &str, file: &mut Vec<u8>) {
    if file.last().is_some_and(|last| *last != b'\n') {
        file.push(b'\n');
    }
    file.extend_from_slice(text.as_bytes());
    file.push(b'\n');
}
