//! The options of a mount.

use alloc::string::String;
use alloc::vec::Vec;

use crate::text::mount_table::Entry;

pub(super) fn is_bind(entry: &Entry) -> bool {
    entry.has("bind") || entry.has("rbind")
}

/// The options that reach the kernel. The others are for `mount` and the init system.
pub(super) fn for_kernel(entry: &Entry) -> impl Iterator<Item = &str> {
    const OF_MOUNT: &str = "defaults auto noauto nofail _netdev user users nouser owner group \
        comment loop bind rbind credentials password pass";
    entry.options.split(',').filter(|option| {
        let name = option.split('=').next().unwrap_or(option);
        let is_extension = name.starts_with("x-") || name.starts_with("X-");
        !is_extension && !OF_MOUNT.split(' ').any(|known| known == name)
    })
}

/// The added or removed options that the remount did not apply, according to the kernel's mount
/// table.
pub(super) fn not_applied<'a>(
    wanted: &'a Entry,
    old: Option<&'a Entry>,
    live: &Entry,
) -> Vec<&'a str> {
    // These options cannot be verified: the kernel lists only their opposites, or lists them by
    // default.
    const IMPLIED: [&str; 8] = [
        "exec",
        "suid",
        "dev",
        "async",
        "atime",
        "strictatime",
        "relatime",
        "rw",
    ];
    let is_in =
        |entry: &Entry, option: &str| entry.options.split(',').any(|it| is_same(it, option));
    // Skip percentages such as `size=50%`, which the kernel lists in bytes.
    let added =
        for_kernel(wanted).filter(|it| !old.is_some_and(|old| old.has(it)) && !it.ends_with('%'));
    let removed = old
        .into_iter()
        .flat_map(for_kernel)
        .filter(|it| !is_in(wanted, it));
    let wrong = added
        .filter(|it| !is_in(live, it))
        .chain(removed.filter(|it| is_in(live, it)));
    wrong.filter(|option| !IMPLIED.contains(option)).collect()
}

/// Whether two options are the same, as `size=1M` and `size=1024k` are.
fn is_same(one: &str, other: &str) -> bool {
    one == other || with_number(one).is_some_and(|one| Some(one) == with_number(other))
}

fn with_number(option: &str) -> Option<(&str, u64)> {
    let (name, value) = option.split_once('=')?;
    let digits = value.trim_end_matches(char::is_alphabetic);
    let unit = value.strip_prefix(digits)?;
    let power = ["", "k", "m", "g"]
        .iter()
        .position(|known| known.eq_ignore_ascii_case(unit))?;
    Some((
        name,
        digits.parse::<u64>().ok()?.checked_mul(1 << (10 * power))?,
    ))
}

/// Replaces an entry's options, but keeps old ones that select the source, such as `bind` and
/// `subvol`.
pub(super) fn replacing(old: &str, new: &str) -> String {
    const OF_THE_SOURCE: &str =
        "bind rbind loop offset sizelimit subvol subvolid lowerdir upperdir workdir";
    let family = |option: &'_ str| {
        let name = option.split('=').next().unwrap_or(option);
        let at = OF_THE_SOURCE.split(' ').position(|it| it == name)?;
        // `bind` and `rbind` replace each other, and so do the two names of a subvolume.
        Some(if matches!(name, "rbind" | "subvolid") {
            at - 1
        } else {
            at
        })
    };
    let stays = |option: &&str| {
        family(option).is_some_and(|own| new.split(',').all(|it| family(it) != Some(own)))
    };
    let all: Vec<&str> = [new]
        .into_iter()
        .chain(old.split(',').filter(stays))
        .collect();
    all.join(",")
}

/// Those of `options` that every file system accepts, or `defaults` if there are none.
pub(super) fn universal(options: &str) -> String {
    const NAMES: &str = "defaults ro rw auto noauto nofail _netdev user users nouser owner group \
        comment dev nodev suid nosuid exec noexec sync async dirsync atime noatime diratime \
        nodiratime relatime norelatime strictatime nostrictatime lazytime nolazytime nosymfollow";
    let is_universal = |option: &&str| {
        // With a value, `user` is the login of a file server.
        let name = option
            .strip_prefix("comment=")
            .map_or(*option, |_| "comment");
        name.starts_with("x-") || NAMES.split(' ').any(|known| known == name)
    };
    let kept: Vec<&str> = options.split(',').filter(is_universal).collect();
    if kept.is_empty() {
        return "defaults".into();
    }
    kept.join(",")
}

/// The options of `entry`, with `new` in place of those that reach the kernel.
pub(super) fn with_kernel_options(entry: &Entry, new: &str) -> String {
    let stays = |option: &&str| {
        for_kernel(entry)
            .chain(new.split(','))
            .all(|other| other != *option)
    };
    let kept = entry.options.split(',').filter(stays);
    kept.chain([new]).collect::<Vec<_>>().join(",")
}

/// Returns a copy of `entry` with the option `rw` in place of `ro` and `defaults`.
pub(super) fn writable(entry: &Entry) -> Entry {
    let options = entry.options.split(',').filter(|it| !MODES.contains(it));
    let options: Vec<&str> = options.chain(["rw"]).collect();
    Entry {
        options: options.join(","),
        ..entry.clone()
    }
}

const MODES: [&str; 3] = ["ro", "rw", "defaults"];

#[cfg(test)]
mod tests {
    use super::*;

    fn with(options: &str) -> Entry {
        Entry::parse(&["none /a tmpfs ", options].concat()).unwrap()
    }

    #[test]
    fn only_what_the_kernel_has_not_taken_is_named() {
        let (old, live) = (with("size=1M,uid=7"), with("rw,size=2048k,uid=7"));
        let wanted = with("nofail,exec,size=2M,mode=0700");
        assert_eq!(
            not_applied(&wanted, Some(&old), &live),
            ["mode=0700", "uid=7"]
        );
    }

    #[test]
    fn the_options_that_name_the_source_stay() {
        assert_eq!(replacing("rw,subvol=@,noatime", "ro"), "ro,subvol=@");
        assert_eq!(replacing("subvol=@,bind", "subvolid=5"), "subvolid=5,bind");
    }
}
