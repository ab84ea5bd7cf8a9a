//! Restores the previous mount at a path. It never forces an unmount.

use alloc::format;
use alloc::string::String;

use super::{Live, live, options};
use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::command;
use crate::resource::system::fstab::is_running;
use crate::resource::undo::{Step, Stored, Undo};
use crate::text::mount_table::Entry;
use crate::value::Map;

/// The state of a mount point before a change.
#[derive(Debug)]
pub(crate) struct Before {
    point: String,
    mounted: Option<Entry>,
}

/// Plans how to undo `change`. `listed` is the old boot entry, `wanted` the new one, and `now` the
/// current mount.
pub(super) fn plan(
    change: Live,
    point: String,
    (listed, wanted): (Option<Entry>, &Entry),
    now: Option<Entry>,
) -> Undo {
    let mounted = match (change, now) {
        (Live::Mount, _) | (_, None) => None,
        (Live::Remount, Some(now)) => Some(for_remount(now, options::is_bind(wanted))),
        // Restore from the fstab entry: the kernel's table omits passwords and the source directory
        // of a bind mount.
        (Live::Unmount, Some(now)) => match listed {
            None if now.fstype == "tmpfs" => Some(now),
            None => {
                return Undo::impossible(
                    "/etc/fstab has no entry from which to mount the file system again",
                );
            }
            listed => listed,
        },
    };
    Undo::by(Step::Mount(Before { point, mounted }))
}

/// Adds explicit defaults to an entry, so that a remount restores them. The kernel does not list
/// default options, and a remount keeps any option that is not named.
fn for_remount(mut now: Entry, is_bind: bool) -> Entry {
    let unset = live::FLAGS.iter().filter(|(on, _)| !now.has(on));
    let unset: String = unset.flat_map(|(_, off)| [",", off]).collect();
    now.options += &unset;
    if is_bind {
        now.options = format!("bind,{}", now.options);
    } else if now.fstype == "tmpfs" && !now.options.contains("size=") {
        now.options += ",size=50%";
    }
    now
}

impl Before {
    pub(crate) fn to_map(&self) -> Map {
        let mut map = Map::new();
        map.insert("point", &*self.point);
        if let Some(mounted) = &self.mounted {
            map.insert("device", &*mounted.device);
            map.insert("fstype", &*mounted.fstype);
            map.insert("options", &*mounted.options);
        }
        map
    }

    pub(crate) fn read(step: Stored<'_>) -> Option<Self> {
        let point = step.text("point")?;
        let mounted = || {
            Some(Entry {
                device: step.text("device")?.into(),
                point: point.into(),
                fstype: step.text("fstype")?.into(),
                options: step.text("options")?.into(),
                pass: 0,
            })
        };
        Some(Self {
            point: point.into(),
            mounted: mounted(),
        })
    }

    pub(crate) fn restore(&self, host: &mut dyn Host) -> Result<()> {
        crate::need!("mount");
        if !is_running(host)? {
            return Ok(());
        }
        let (point, known) = (&*self.point, &RunCache::default());
        match (&self.mounted, live::mounted_at(point, known, host)?) {
            (None, None) => Ok(()),
            (None, Some(_)) => command::run(&["umount", point], host),
            (Some(old), None) => live::mount(old, point, known, host),
            (Some(old), Some(_)) => live::remount(old, point, host),
        }
    }
}
