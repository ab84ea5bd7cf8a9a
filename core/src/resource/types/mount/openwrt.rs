//! Mounts at the boot of OpenWrt, which does not read `/etc/fstab`.
//!
//! `block`, of the package block-mount, mounts the disks of `/etc/config/fstab`. It knows nothing
//! but disks, so everything else gets a command in `/etc/rc.local`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{fstab, live, options};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::boot::RC_LOCAL;
use crate::resource::system::entries;
use crate::resource::system::layout::Settings;
use crate::resource::system::text_file::{Edits, TextFile};
use crate::resource::system::uci::{self, Change, Selector, Setting, UciFile, Wanted};
use crate::resource::{Known, Writes};
use crate::text::mount_table::{Entry, escaped};
use crate::text::{lines, shell};

/// Adds the edits that mount an entry at a path, or that no longer do.
pub(super) fn plan<'a>(
    path: &'a str,
    wanted: Option<&Entry>,
    edits: &mut Edits<'a>,
    known: &Known,
    host: &dyn Host,
) -> Result<()> {
    let (section, command) = match wanted.map(|entry| (entry, disk(&entry.device))) {
        None => (Wanted::Absent, None),
        Some((entry, None)) => {
            let real = live::mount_point(path, known, host)?;
            let command = (!entry.has("noauto")).then(|| command(entry, &real));
            (Wanted::Absent, command)
        }
        Some((entry, Some(disk))) if host.stat_target(BLOCK)?.is_some() => {
            (section(entry, disk), None)
        }
        Some(_) => {
            let text = "OpenWrt needs the package block-mount to mount a disk at boot";
            return Err(Error::invalid(text).with_missing(BLOCK));
        }
    };
    let change = Change {
        section: Selector::ByOption("mount", "target", path),
        wanted: section,
    };
    UciFile::read("fstab", known, host)?.plan(change, edits)?;
    let script = TextFile {
        redact: Some(options::redacted_file),
        ..TextFile::at(SCRIPT, host)?
    };
    let edit = move |old: &[u8]| Ok(with_command(old, path, command.as_deref()));
    edits.add_if_needed(script, Box::new(edit), host)
}

/// Lets a boot that goes on beside this run finish the script, so that only one of them mounts.
pub(super) fn await_script(known: &Known, host: &dyn Host) -> Result<()> {
    if known.layout(host)?.settings == Settings::Uci {
        known.boot.turn(RC_LOCAL, true, host)?;
    }
    Ok(())
}

/// Lists the files that [`plan`] may edit.
pub(super) fn list(host: &dyn Host, to: &mut Writes) -> Result<()> {
    to.followed(&uci::path("fstab"), host)?;
    to.followed(SCRIPT, host)
}

/// A warning if the default would replace the options that a disk has.
pub(super) fn lost_options(path: &str, known: &Known, host: &dyn Host) -> Option<String> {
    let config = UciFile::read("fstab", known, host).ok()?.config;
    let section = config.find(Selector::ByOption("mount", "target", path))?;
    let old = options::redacted(config.value(section, "options")?);
    Some(format!(
        "options is not given, so defaults replaces {old} in /etc/config/fstab"
    ))
}

/// The option by which `block` finds a disk, and its value.
fn disk(device: &str) -> Option<(&'static str, &str)> {
    match device.split_once('=') {
        Some(("UUID", uuid)) => Some(("uuid", uuid.trim_matches('"'))),
        Some(("LABEL", label)) => Some(("label", label.trim_matches('"'))),
        _ => device.starts_with("/dev/").then_some(("device", device)),
    }
}

fn section(entry: &Entry, (key, value): (&str, &str)) -> Wanted<'static> {
    let text = |text: &str| Setting::Option(text.into());
    let identity = |name| (name, text(if name == key { value } else { "" }));
    // `block` hands options such as `defaults` to the kernel, which refuses them.
    let flags: Vec<&str> = options::for_kernel(entry).collect();
    let options = [
        identity("uuid"),
        identity("label"),
        identity("device"),
        ("options", text(&flags.join(","))),
        ("enabled", text(if entry.has("noauto") { "0" } else { "1" })),
    ];
    Wanted::Present {
        kind: Some("mount"),
        options: options.into(),
    }
}

/// The line in the script. It makes the mount point, which may be in RAM. A run earlier in the
/// boot may have mounted the file system, and a second mount would hide its files.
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

/// The script with the command for a mount point, or without one.
fn with_command(old: &[u8], path: &str, command: Option<&str>) -> Vec<u8> {
    let key_of = |line: &str| Some(line.rsplit_once(MARK)?.1.into());
    // The command must be reached, and must not hide a mount below its own.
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

const BLOCK: &str = "/sbin/block";
const SCRIPT: &str = "/etc/rc.local";
/// Comes before the mount point at the end of our lines in the script.
const MARK: &str = " # ccm mount ";
