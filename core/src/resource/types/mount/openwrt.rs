//! Configures boot-time mounts on OpenWrt, which does not read `/etc/fstab`.
//!
//! The `block` tool from the block-mount package mounts the disks in `/etc/config/fstab`. It
//! supports only disks, so other file systems are mounted by a command in `/etc/rc.local`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{fstab, live, options};
use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::entries;
use crate::resource::system::fstab::{BLOCK, block_device, block_option, edit_script};
use crate::resource::system::text_file::Edits;
use crate::resource::system::uci::{Change, Selector, Setting, UciFile, Wanted};
use crate::text::mount_table::{Entry, escaped};
use crate::text::{lines, shell};

/// Adds the edits that mount `wanted` at `path` during boot, or that remove the mount if `wanted`
/// is `None`.
pub(super) fn plan<'a>(
    path: &'a str,
    wanted: Option<&Entry>,
    edits: &mut Edits<'a>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<()> {
    let (section, command) = match wanted.map(|entry| (entry, block_option(&entry.device))) {
        None => (Wanted::Absent, None),
        Some((entry, None)) => {
            let real = live::mount_point(path, cache, host)?;
            let command = (!entry.has("noauto")).then(|| command(entry, &real));
            (Wanted::Absent, command)
        }
        Some((entry, Some(disk))) if host.stat_target(BLOCK)?.is_some() => {
            (section(entry, disk), None)
        }
        Some(_) => {
            let text = "OpenWrt needs the package block-mount to mount a disk at boot";
            return Err(Error::invalid(text).lacking(LackKind::Path, BLOCK));
        }
    };
    let change = Change {
        section: Selector::ByOption("mount", "target", path),
        wanted: section,
    };
    UciFile::read("fstab", cache, host)?.plan(change, edits)?;
    let edit = move |old: &[u8]| Ok(with_command(old, path, command.as_deref()));
    edit_script(Box::new(edit), edits, host)
}

/// Reads the `/etc/config/fstab` section for a mount point as an fstab entry.
pub(super) fn listed(path: &str, cache: &RunCache, host: &dyn Host) -> Result<Option<Entry>> {
    let config = UciFile::read("fstab", cache, host)?.config;
    let entry = |section| {
        let value = |option, default| config.value(section, option).unwrap_or(default).into();
        Some(Entry {
            device: block_device(&config, section)?,
            point: path.into(),
            fstype: value("fstype", "auto"),
            options: value("options", "defaults"),
            pass: 0,
        })
    };
    let section = config.find(Selector::ByOption("mount", "target", path));
    Ok(section.and_then(entry))
}

/// Plans an edit that sets the mount options of the section found by [`listed`].
pub(super) fn plan_options<'a>(
    path: &'a str,
    wanted: &Entry,
    edits: &mut Edits<'a>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<()> {
    let change = Change {
        section: Selector::ByOption("mount", "target", path),
        wanted: Wanted::Present {
            kind: None,
            options: settings(wanted).into(),
        },
    };
    UciFile::read("fstab", cache, host)?.plan(change, edits)
}

fn section(entry: &Entry, (key, value): (&str, &str)) -> Wanted<'static> {
    let identity = |name| {
        (
            name,
            Setting::Option(if name == key { value } else { "" }.into()),
        )
    };
    let mut options = Vec::from(["uuid", "label", "device"].map(identity));
    options.extend(settings(entry));
    Wanted::Present {
        kind: Some("mount"),
        options,
    }
}

/// The uci options that represent the mount options of an entry.
fn settings(entry: &Entry) -> [(&'static str, Setting); 2] {
    // Drop userspace options such as `defaults`: `block` would pass them to the kernel, which
    // rejects them.
    let flags: Vec<&str> = options::for_kernel(entry).collect();
    let enabled = if entry.has("noauto") { "0" } else { "1" };
    [
        ("options", Setting::Option(flags.join(","))),
        ("enabled", Setting::Option(enabled.into())),
    ]
}

/// Builds the `/etc/rc.local` line for a mount. The line creates the mount point, which may be in
/// RAM. It skips mounting if ccm already did so earlier in the boot, since a second mount would
/// hide the first one's files.
fn command(entry: &Entry, real: &str) -> String {
    let words = live::command_line(entry, &entry.options, &entry.point);
    let words: Vec<String> = words.into_iter().map(shell::word).collect();
    format!(
        "mkdir -p {}; grep -qF {} /proc/mounts || {}{MARK}{}",
        shell::word(&entry.point),
        shell::word(&format!(" {} ", escaped(real))),
        words.join(" "),
        entry.point
    )
}

/// Sets or removes the command for a mount point in `/etc/rc.local`, and returns the new content.
fn with_command(old: &[u8], path: &str, command: Option<&str>) -> Vec<u8> {
    let key_of = |line: &str| Some(line.rsplit_once(MARK)?.1.into());
    // The command must come before `exit`, and before any mount below its own mount point.
    let is_too_late = |line: &[u8]| {
        let is_child = |point: String| fstab::is_below(&point, path);
        line.starts_with(b"exit") || key_of(&lines::text(line)).is_some_and(is_child)
    };
    let early = lines::split(old).take_while(|line| !is_too_late(line));
    let (early, late) = old.split_at(early.map(<[u8]>::len).sum());
    [
        entries::set(early, key_of, path, command),
        entries::set(late, key_of, path, None),
    ]
    .concat()
}

/// The comment that marks ccm's lines in `/etc/rc.local`. It is followed by the mount point.
const MARK: &str = " # ccm mount ";
