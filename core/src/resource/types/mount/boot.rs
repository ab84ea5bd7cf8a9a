//! Reads a mount's boot entry and plans the edits that bring it to the desired state.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::fstab::Fstab;
use super::{Ensure, Mount, live, openwrt, options};
use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::system::document::Revision;
use crate::resource::system::fstab::{FSTAB, redacted};
use crate::resource::system::layout::Settings;
use crate::resource::system::text_file::{Edits, TextFile};
use crate::resource::system::uci;
use crate::resource::{Common, Context};
use crate::text::mount_table::Entry;

/// A mount's current and desired boot entry, and the edits needed.
pub(super) struct Boot<'a> {
    /// The current boot entry.
    pub(super) old: Option<Entry>,
    pub(super) wanted: Entry,
    pub(super) edits: Edits<'a>,
}

impl Boot<'_> {
    /// Whether the desired entry makes a mount permanently writable that ccm had made writable only
    /// for this run.
    pub(super) fn ends_protection(&self, point: &str, host: &dyn Host) -> bool {
        let was_protected = self.old.as_ref().is_some_and(|old| old.has("ro"));
        !self.wanted.has("ro")
            && (was_protected || self.wanted.has("rw"))
            && host.is_writable_for_now(point)
    }
}

impl Mount {
    pub(super) fn entry(&self, path: &str) -> Entry {
        Entry {
            device: self.device.as_deref().unwrap_or_default().into(),
            point: path.into(),
            fstype: (*self.fstype).into(),
            options: (*self.options).into(),
            pass: self.pass,
        }
    }

    /// The names and values of `fstype`, `options` and `pass`, the fstab fields that have defaults.
    pub(super) fn fields(&self) -> [(&'static str, String); 3] {
        [
            ("fstype", self.fstype.to_string()),
            ("options", self.options.to_string()),
            ("pass", self.pass.to_string()),
        ]
    }

    /// The entry for `device`, with the omitted fields taken from the `old` entry. Another file
    /// system inherits only what cannot keep it from being mounted.
    pub(super) fn inheriting(
        &self,
        old: Option<&Entry>,
        common: &Common,
        is_same_device: &dyn Fn(&str, &str) -> bool,
    ) -> Entry {
        let mut new = self.entry(&common.name);
        let Some(old) = old else { return new };
        let is_same = (old.fstype == "auto" || live::may_be(&new.fstype, &old.fstype))
            && is_same_device(&old.device, &new.device);
        if !common.gives("fstype") && is_same {
            new.fstype.clone_from(&old.fstype);
        }
        if !common.gives("options") && is_same {
            new.options.clone_from(&old.options);
        } else if !common.gives("options") {
            new.options = options::universal(&old.options);
        }
        // fsck checks only disks.
        let is_disk = ["/dev/", "UUID=", "LABEL=", "PARTUUID=", "PARTLABEL="]
            .iter()
            .any(|start| new.device.starts_with(start));
        if !common.gives("pass") && (is_same || is_disk) {
            new.pass = old.pass;
        }
        new
    }

    /// Returns `old` with the fields that the manifest sets replaced.
    pub(super) fn amended(&self, old: &Entry, common: &Common) -> Entry {
        let mut new = old.clone();
        if common.gives("fstype") {
            new.fstype = (*self.fstype).into();
        }
        if common.gives("options") {
            new.options = options::replacing(&old.options, &self.options);
        }
        if common.gives("pass") {
            new.pass = self.pass;
        }
        new
    }

    pub(super) fn boot<'a>(&self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Boot<'a>> {
        if self.is_partial() {
            return self.partial_boot(cx, host);
        }
        let path = &*cx.common.name;
        let (file, names) = (TextFile::at(FSTAB, host)?, names(cx, host)?);
        let table: Rc<Fstab> = file.document(cx.cache, host)?;
        let (mut edits, mut wanted) = (Edits::default(), None);
        if self.ensure != Ensure::Absent {
            let old = self.predecessor(&table, &names, cx, host)?;
            let is_same = |old: &str, new: &str| live::is_same_device(old, new, host);
            wanted = Some(self.inheriting(old.as_ref(), cx.common, &is_same));
        }
        if cx.cache.layout(host)?.settings == Settings::Uci {
            openwrt::plan(path, wanted.as_ref(), &mut edits, cx.cache, host)?;
        }
        let entry = wanted.clone().unwrap_or_else(|| self.entry(path));
        let is_right = table.is_right(&names, wanted.as_ref());
        let old = table.at(&names).pop();
        if !is_right {
            let set = move |table: &mut Fstab| {
                table.set(&names, wanted.as_ref());
                Ok(())
            };
            edits.revise(file, Revision::of(set));
        }
        let wanted = entry;
        Ok(Boot { old, wanted, edits })
    }

    /// The entry from which omitted fields are taken. On OpenWrt, the options of a section come
    /// first, since the boot uses those.
    fn predecessor(
        &self,
        table: &Fstab,
        names: &[String],
        cx: &Context<'_, Self>,
        host: &dyn Host,
    ) -> Result<Option<Entry>> {
        let line = table.predecessor(names, self.device.as_deref());
        if cx.cache.layout(host)?.settings != Settings::Uci {
            return Ok(line);
        }
        let section = openwrt::listed(&cx.common.name, cx.cache, host)?;
        let (Some(line), Some(section)) = (&line, &section) else {
            return Ok(line.or(section));
        };
        let mut old = line.clone();
        let flags = options::for_kernel;
        if flags(section).next().is_some() && !flags(section).eq(flags(line)) {
            old.device.clone_from(&section.device);
            old.options = options::with_kernel_options(line, &section.options);
        }
        Ok(Some(old))
    }

    fn partial_boot<'a>(&self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Boot<'a>> {
        let (path, file) = (&*cx.common.name, TextFile::at(FSTAB, host)?);
        let table: Rc<Fstab> = file.document(cx.cache, host)?;
        let names = names(cx, host)?;
        let line = match &table.at(&names)[..] {
            [] => None,
            [_] if table.is_damaged(&names) => {
                return Err(Error::invalid(format!(
                    "the entry for {path} in {FSTAB} lacks a field, or has a blank inside one: \
                     give `device`, `fstype` and `options` to replace it"
                )));
            }
            [line] => Some(line.clone()),
            _ => {
                let text = format!("{FSTAB} has several entries for {path}: give `device`");
                return Err(Error::invalid(text));
            }
        };
        let is_uci = cx.cache.layout(host)?.settings == Settings::Uci;
        let section = is_uci.then(|| openwrt::listed(path, cx.cache, host));
        let section = section.transpose()?.flatten();
        let Some(old) = line.clone().or_else(|| section.clone()) else {
            let text = format!("{FSTAB} has no entry for {path}: give `device` to add one");
            let error = Error::invalid(text).lacking(LackKind::Path, path);
            return Err(error
                .or_missing(LackKind::Entry, FSTAB)
                .or_missing(LackKind::Entry, &uci::path("fstab"))
                .or_missing(LackKind::Other, &uci::with_option("target", path)));
        };
        let (wanted, mut edits) = (self.amended(&old, cx.common), Edits::default());
        if section.is_none() && is_uci {
            openwrt::plan(path, Some(&wanted), &mut edits, cx.cache, host)?;
        } else if is_uci && cx.common.gives("options") {
            openwrt::plan_options(path, &wanted, &mut edits, cx.cache, host)?;
        }
        if let Some(line) = line.filter(|line| *line != wanted) {
            let new = wanted.clone();
            let amend = move |table: &mut Fstab| {
                table.amend(&line, &new);
                Ok(())
            };
            edits.revise(file, Revision::of(amend));
        }
        let old = Some(old);
        Ok(Boot { old, wanted, edits })
    }

    /// Warns if the entry loses an option, such as `nofail`, that lets the machine boot without the
    /// device.
    pub(super) fn lost_safeguards(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Vec<String> {
        let Ok(Boot {
            old: Some(old),
            wanted,
            ..
        }) = self.boot(cx, host)
        else {
            return Vec::new();
        };
        let all = ["noauto", "nofail", "_netdev"].into_iter();
        all.filter(|option| old.has(option) && !wanted.has(option))
            .map(|option| {
                format!("`options` replaces the old options, so the entry loses {option}")
            })
            .collect()
    }

    /// Warns of the options that another file system does not inherit.
    pub(super) fn lost_options(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Option<String> {
        if cx.common.gives("options") {
            return None;
        }
        let table: Rc<Fstab> = TextFile::at(FSTAB, host)
            .ok()?
            .document(cx.cache, host)
            .ok()?;
        let old = self.predecessor(&table, &names(cx, host).ok()?, cx, host);
        let (old, wanted) = (old.ok()??, self.boot(cx, host).ok()?.wanted);
        let lost = old.options.split(',').filter(|option| !wanted.has(option));
        let lost: Vec<&str> = lost.collect();
        (!lost.is_empty()).then(|| {
            format!(
                "the entry is for another file system now, so it loses {}: give `options` to \
                 choose them",
                redacted(&lost.join(","))
            )
        })
    }
}

/// The paths under which fstab may list the mount point: as written, and with symlinks resolved.
fn names(cx: &Context<'_, Mount>, host: &dyn Host) -> Result<Vec<String>> {
    let path = &*cx.common.name;
    let mut names = Vec::from([path.into(), live::mount_point(path, cx.cache, host)?]);
    names.dedup();
    Ok(names)
}
