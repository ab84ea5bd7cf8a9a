//! The parts that a build for one site can leave out.
//!
//! `cargo xtask dist --for` lists the missing parts in `CCM_WITHOUT` when it compiles ccm. All code
//! is compiled in every build. [`need!`](crate::need) at the entrance of a part makes the rest
//! unreachable, so the linker drops it.
//!
//! To add a part, put its name into a list here and `need!` at its entrance. If a manifest can use
//! the part, `manifest/needs` must find it, or a run would fail after its first changes.

use alloc::format;
use alloc::string::String;

use crate::error::Error;

/// The names of the parts that this build lacks, separated by spaces.
pub const WITHOUT: &str = match option_env!("CCM_WITHOUT") {
    Some(names) => names,
    None => "",
};

/// Whether any part was left out of this build. False for both standard editions.
pub const IS_REDUCED: bool = !WITHOUT.is_empty();

/// Whether this is `ccm-mini`, which lacks what only serves the operator's machine. A build for one
/// site is compiled with `cross/mini.toml` too, but its parts decide what it has.
pub const IS_MINI: bool = option_env!("CCM_MINI").is_some() && !IS_REDUCED;

/// Whether `ccm capture` can write a site. Without that, ccm can still be the target of a capture.
pub const WRITES_CAPTURES: bool = !IS_MINI && option_env!("CCM_FOR_DEVICES").is_none();

/// Whether errors have hints for the words of other tools. Only wording may depend on this.
pub const HAS_HINTS: bool = !IS_MINI && has("manual");

/// Whether a type of this build examines or formats disks.
pub const USES_DISKS: bool = has("mount") || has("swap");

/// Whether a type of this build changes the owners of a tree.
pub const SETS_OWNERS: bool = has("file") || has("user") || has("archive");

/// Whether a type of this build writes text of the author's choice.
pub(crate) const WRITES_FILES: bool = has("file") || has("line") || has("link") || has("scaffold");

/// Whether this build has the part `retire`.
pub const RETIRES: bool = has("retire");

/// An optional value that needs neither space nor code in a build without the part `retire`, where
/// it is always missing.
#[derive(Debug, Clone)]
pub(crate) struct ForRetire<T>([Option<T>; RETIRES as usize]);

impl<T> Default for ForRetire<T> {
    fn default() -> Self {
        Self([const { None }; RETIRES as usize])
    }
}

impl<T> ForRetire<T> {
    pub(crate) fn set(&mut self, value: T) {
        if let Some(slot) = self.0.first_mut() {
            *slot = Some(value);
        }
    }

    pub(crate) fn get(&self) -> Option<&T> {
        self.0.first()?.as_ref()
    }

    pub(crate) fn get_mut(&mut self) -> Option<&mut T> {
        self.0.first_mut()?.as_mut()
    }

    pub(crate) fn take(&mut self) -> Option<T> {
        self.0.first_mut()?.take()
    }
}

/// The resource types that can be left out.
pub(crate) const TYPES: &str = "archive cron exec file group hostname line link module mount package \
                         scaffold swap sysctl timezone uci user";
/// The types among them that `retire` needs, since a revision may have dropped its last resource of
/// such a type.
pub(crate) const RETIRED_TYPES: &str = "cron file group line link sysctl uci user";
/// The other parts that a resource can use. `http` and `nats` are Cargo features.
pub(crate) const OF_RESOURCES: &str =
    "ini json words jet gotmpl goss commands glob ipaddr reboots unpack http nats";
/// The parts that only a command line or the top manifest can ask for.
pub(crate) const OF_CALLS: &str =
    "secrets agent bundle capture check ensure hiera mesh retire select session status manual";
/// The resource types that every build includes. The engine itself runs `apply`, and rolling back a
/// trial may need `service` to start the ssh server.
pub const ALWAYS: &str = "apply service";

/// The names of all parts that can be left out.
pub fn all() -> impl Iterator<Item = &'static str> {
    [TYPES, OF_RESOURCES, OF_CALLS]
        .into_iter()
        .flat_map(|list| list.split(' '))
}

/// Whether this build has a part. Call it in a `const` block.
///
/// ```compile_fail,E0080
/// const HAS_IT: bool = ccm_core::parts::has("jett");
/// ```
///
/// # Panics
/// If the name is misspelt, which fails the build.
#[must_use]
pub const fn has(part: &str) -> bool {
    let part = part.as_bytes();
    assert!(is_part(part) || contains(ALWAYS, part), "unknown part");
    !contains(WITHOUT, part)
}

/// Whether `name` is a part that was left out of this build. Unknown names return `false`.
#[inline(always)]
#[must_use]
pub fn lacks(name: &str) -> bool {
    IS_REDUCED && contains(WITHOUT, name.as_bytes())
}

/// The error for parts that were left out.
#[cold]
#[must_use]
pub fn missing(parts: &str) -> Error {
    Error::invalid(format!("this ccm was built without {parts}"))
}

/// Appends the list of omitted parts to a version string.
#[inline(always)]
#[must_use]
pub fn with_notice(version: String) -> String {
    if IS_REDUCED {
        return format!("{version} reduced, without {WITHOUT}");
    }
    version
}

/// Returns an error, or the second argument, if this build lacks the part.
#[doc(hidden)]
#[macro_export]
macro_rules! need {
    ($part:expr) => {
        $crate::need!($part, Err($crate::parts::missing($part)))
    };
    ($part:expr, $otherwise:expr) => {
        if const { !$crate::parts::has($part) } {
            return $otherwise;
        }
    };
}

const _: () = assert!(are_parts(WITHOUT), "CCM_WITHOUT names an unknown part");

const fn are_parts(list: &str) -> bool {
    let mut rest = list.as_bytes();
    while let Some((word, after)) = first_word(rest) {
        if !is_part(word) {
            return false;
        }
        rest = after;
    }
    true
}

const fn is_part(name: &[u8]) -> bool {
    contains(TYPES, name) || contains(OF_RESOURCES, name) || contains(OF_CALLS, name)
}

// Written with loops, because a `const fn` can neither use iterators nor compare slices.
const fn contains(list: &str, name: &[u8]) -> bool {
    let mut rest = list.as_bytes();
    while let Some((word, after)) = first_word(rest) {
        let mut same = 0;
        while same < word.len() && same < name.len() && word[same] == name[same] {
            same += 1;
        }
        if same == word.len() && same == name.len() {
            return true;
        }
        rest = after;
    }
    false
}

const fn first_word(list: &[u8]) -> Option<(&[u8], &[u8])> {
    let (list, mut end) = (list.trim_ascii_start(), 0);
    while end < list.len() && list[end] != b' ' {
        end += 1;
    }
    if end == 0 {
        None
    } else {
        Some(list.split_at(end))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_has_only_whole_names_of_parts() {
        assert!(["", "jet", " file  manual "].into_iter().all(are_parts));
        for wrong in ["je", "jett", "Jet", "file,jet", "file nope", "service"] {
            assert!(!are_parts(wrong), "{wrong}");
        }
    }
}
