//! Reads a mount's boot entry and plans the edits that bring it to the desired state.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::fstab::Fstab;
use super::{Ensure, Mount, live, openwrt, options};
use crate::collect::CollectSmall;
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
        fields(&self.entry(""))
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
        let wanted = (self.ensure != Ensure::Absent).then(|| self.entry(path));
        let mut edits = Edits::default();
        if cx.known.layout(host)?.settings == Settings::Uci {
            openwrt::plan(path, wanted.as_ref(), &mut edits, cx.known, host)?;
        }
        let (file, names) = (TextFile::at(FSTAB, host)?, names(cx, host)?);
        let table: Rc<Fstab> = file.document(cx.known, host)?;
        let is_right = table.is_right(&names, wanted.as_ref());
        let old = table.at(&names).pop();
        if !is_right {
            let set = move |table: &mut Fstab| {
                table.set(&names, wanted.as_ref());
                Ok(())
            };
            edits.revise(file, Revision::of(set));
        }
        let wanted = self.entry(path);
        Ok(Boot { old, wanted, edits })
    }

    fn partial_boot<'a>(&self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Boot<'a>> {
        let (path, file) = (&*cx.common.name, TextFile::at(FSTAB, host)?);
        let table: Rc<Fstab> = file.document(cx.known, host)?;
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
        let is_uci = cx.known.layout(host)?.settings == Settings::Uci;
        let section = is_uci.then(|| openwrt::listed(path, cx.known, host));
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
            openwrt::plan(path, Some(&wanted), &mut edits, cx.known, host)?;
        } else if is_uci && cx.common.gives("options") {
            openwrt::plan_options(path, &wanted, &mut edits, cx.known, host)?;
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
            .collect_small()
    }

    /// Warns if an omitted property resets a field of the existing entry to its default.
    pub(super) fn lost_fields(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Vec<String> {
        if !cx.common.gives("options")
            && let Some(lost) = openwrt::lost_options(&cx.common.name, cx.known, host)
        {
            return [lost].into();
        }
        let old = self.boot(cx, host).ok().and_then(|boot| boot.old);
        let pairs = old.iter().flat_map(fields).zip(self.fields());
        let lost = pairs.filter(|(old, new)| old != new && !cx.common.gives(old.0));
        lost.map(|((key, old), (_, new))| {
            let old = redacted(&old);
            format!("{key} is not given, so the default {new} replaces {old} in {FSTAB}")
        })
        .collect_small()
    }
}

fn fields(entry: &Entry) -> [(&'static str, String); 3] {
    [
        ("fstype", entry.fstype.clone()),
        ("options", entry.options.clone()),
        ("pass", entry.pass.to_string()),
    ]
}

/// The paths under which fstab may list the mount point: as written, and with symlinks resolved.
fn names(cx: &Context<'_, Mount>, host: &dyn Host) -> Result<Vec<String>> {
    let path = &*cx.common.name;
    let mut names = Vec::from([path.into(), live::mount_point(path, cx.known, host)?]);
    names.dedup();
    Ok(names)
}
