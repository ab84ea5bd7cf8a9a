//! The lines in BusyBox's inittab with which a boot undoes an open trial.
//!
//! Other boot hooks have files of their own. These lines share a file that a manifest may manage.

use alloc::vec::Vec;

use crate::host::Host;
use crate::text::lines;

pub(crate) const INITTAB: &str = "/etc/inittab";
/// The end of each command line of a hook.
pub(crate) const ARGUMENTS: &str = " undo --boot";

/// Whether a line runs the init scripts.
pub(crate) fn starts_services(line: &str) -> bool {
    !line.starts_with('#') && line.contains("::sysinit:") && line.contains("/rcS")
}

/// Sets or removes the hook's lines. `early` comes before the init scripts. `line` is appended, so
/// BusyBox runs it after the other `sysinit` lines.
pub(crate) fn with_hook(old: &[u8], early: Option<&str>, line: Option<&str>) -> Vec<u8> {
    let mut new = Vec::new();
    for kept in lines::split(old) {
        let text = lines::text(kept);
        if text.starts_with("::sysinit:") && text.ends_with(ARGUMENTS) {
            continue;
        }
        if let Some(early) = early.filter(|_| starts_services(&text)) {
            lines::push(&mut new, early);
        }
        new.extend(kept);
    }
    if let Some(line) = line {
        lines::push(&mut new, line);
    }
    // A file without a final newline stays so, or removing the hook would not restore its bytes.
    if old.last().is_some_and(|last| *last != b'\n') {
        new.pop_if(|last| *last == b'\n');
    }
    new
}

/// The content of `path` without the hook's lines. `None` unless it is an inittab with a hook.
pub(crate) fn without_hook(path: &str, host: &dyn Host) -> Option<Vec<u8>> {
    let old = (path == INITTAB).then(|| host.read(path, 1 << 20).ok())??;
    Some(with_hook(&old, None, None)).filter(|new| *new != old)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removing_the_hook_restores_the_bytes() {
        let (early, late) = (
            Some("::sysinit:a undo --boot"),
            Some("::sysinit:b undo --boot"),
        );
        for old in [
            "",
            "\n",
            "::sysinit:/etc/init.d/rcS",
            "::sysinit:/etc/init.d/rcS\n",
        ] {
            let new = with_hook(old.as_bytes(), early, late);
            assert!(lines::split(&new).any(|line| Some(&*lines::text(line)) == late));
            assert_eq!(with_hook(&new, early, late), new);
            assert_eq!(with_hook(&new, None, None), old.as_bytes());
        }
    }
}
