//! What `mount` and `swap` share: `/etc/fstab`, and the places that OpenWrt reads instead.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::boot::RC_LOCAL;
use super::layout::Settings;
use super::text_file::{Edits, TextFile};
use super::uci;
use crate::error::Result;
use crate::host::Host;
use crate::resource::{RunCache, Writes};
use crate::text::lines;
use crate::text::secret::REDACTED;

pub(crate) const FSTAB: &str = "/etc/fstab";
pub(crate) const MOUNTS: &str = "/proc/self/mounts";
/// The program of OpenWrt's package block-mount, which reads `/etc/config/fstab`.
pub(crate) const BLOCK: &str = "/sbin/block";
pub(super) const SCRIPT: &str = "/etc/rc.local";

/// Whether systemd makes units of this kind from the entries of fstab.
pub(crate) fn makes_unit(unit: &str) -> bool {
    matches!(
        unit.rsplit_once('.'),
        Some((_, "mount" | "automount" | "swap"))
    )
}

/// Whether the managed system is running: `/proc` is mounted and ccm is not in a chroot. If not,
/// the system is only being prepared for its next boot.
pub(crate) fn is_running(host: &dyn Host) -> Result<bool> {
    Ok(host.stat_target(MOUNTS)?.is_some() && !host.is_in_chroot())
}

/// Lists the files to which a mount or swap entry may be written.
pub(crate) fn list(cache: &RunCache, host: &dyn Host, to: &mut Writes) -> Result<()> {
    if cache.layout(host)?.settings == Settings::Uci {
        to.followed(&uci::path("fstab"), host)?;
        to.followed(SCRIPT, host)?;
    }
    to.followed(FSTAB, host)
}

/// Replaces some of the six fields of an fstab line, preserving the other fields and the white
/// space.
pub(crate) fn with_fields(line: &[u8], values: [Option<&str>; 6]) -> Vec<u8> {
    let (mut new, mut rest) = (Vec::new(), lines::content(line));
    let end = &line[rest.len()..];
    let needed = values.iter().rposition(Option::is_some);
    for (at, value) in values.iter().enumerate() {
        if Some(at) > needed {
            break;
        }
        let text = rest.trim_ascii_start();
        let length = text.iter().take_while(|it| !it.is_ascii_whitespace());
        let (field, after) = text.split_at(length.count());
        if field.is_empty() || field.starts_with(b"#") {
            let default = if at == 3 { "defaults" } else { "0" };
            new.push(b' ');
            new.extend(value.unwrap_or(default).as_bytes());
        } else {
            new.extend(&rest[..rest.len() - text.len()]);
            new.extend(value.map_or(field, str::as_bytes));
            rest = after;
        }
    }
    [&new, rest, end].concat()
}

/// Whether an fstab line has text where the first of its two numbers belongs, as after a blank in
/// the options. mount and swapon skip such a line.
pub(crate) fn has_extra_field(line: &str) -> bool {
    let fields = line.split_ascii_whitespace();
    let dump = fields.take_while(|field| !field.starts_with('#')).nth(4);
    dump.is_some_and(|dump| !dump.starts_with(|first: char| first.is_ascii_digit() || first == '-'))
}

/// Redacts the passwords of network file systems in mount options.
pub(crate) fn redacted(text: &str) -> String {
    const SEPARATORS: [char; 4] = [',', ' ', '\t', '\n'];
    let hide = |part: &str| match part.split_once('=') {
        Some((name, value)) if name.contains("pass") || name.ends_with("secret") => {
            let separator = value.trim_start_matches(|letter| !SEPARATORS.contains(&letter));
            [name, "=", REDACTED, separator].concat()
        }
        _ => part.into(),
    };
    text.split_inclusive(SEPARATORS).map(hide).collect()
}

/// The UCI option and value by which OpenWrt's `block` identifies a device.
pub(crate) fn block_option(device: &str) -> Option<(&'static str, &str)> {
    match device.split_once('=') {
        Some(("UUID", uuid)) => Some(("uuid", uuid.trim_matches('"'))),
        Some(("LABEL", label)) => Some(("label", label.trim_matches('"'))),
        _ => device.starts_with("/dev/").then_some(("device", device)),
    }
}

/// The device that a section of `/etc/config/fstab` names, in the notation of `/etc/fstab`.
pub(crate) fn block_device(config: &uci::Config, section: &uci::Section) -> Option<String> {
    let mut options = [("uuid", "UUID="), ("label", "LABEL="), ("device", "")].into_iter();
    options.find_map(|(option, tag)| Some([tag, config.value(section, option)?].concat()))
}

/// Adds an edit of OpenWrt's `/etc/rc.local`, if it changes something.
pub(crate) fn edit_script<'a>(
    edit: Box<super::text_file::Edit<'a>>,
    edits: &mut Edits<'a>,
    host: &dyn Host,
) -> Result<()> {
    edits.add_if_needed(TextFile::at(SCRIPT, host)?, edit, host)
}

/// On OpenWrt, waits until a boot in progress has finished `/etc/rc.local`, so that the script and
/// this run do not both activate the same mount or swap.
pub(crate) fn await_script(cache: &RunCache, host: &dyn Host) -> Result<()> {
    if cache.layout(host)?.settings == Settings::Uci {
        cache.boot.turn(RC_LOCAL, true, host)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_is_hidden() {
        assert_eq!(
            redacted("cifs user=a,password=b=c 0"),
            "cifs user=a,password=REDACTED 0"
        );
    }

    #[test]
    fn other_fields_and_blanks_stay() {
        let values = [None, None, None, Some("ro"), None, Some("2")];
        for (old, new) in [
            (" a\t/  t rw  1 1 # x\r\n", " a\t/  t ro  1 2 # x\r\n"),
            ("a / t", "a / t ro 0 2"),
            ("a / t rw # x\n", "a / t ro 0 2 # x\n"),
        ] {
            assert_eq!(with_fields(old.as_bytes(), values), new.as_bytes());
        }
    }
}
