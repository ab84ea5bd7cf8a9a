//! `swap`: a swap file or device, now and at boot.
//!
//! `plan` decides what to change. `space` manages the file or device, `header` its first page,
//! `live` the running kernel's swap, and `boot` the boot configuration.
//!
//! A swap file is created without holes, with mode 0600 and, on btrfs, without copy-on-write. It is
//! recreated if the kernel would reject it. For example, a file created with `--root` uses the
//! running machine's page size, and a target with larger pages, such as a Raspberry Pi 5, rejects
//! it. The boot entry is written last. An existing entry keeps its options, except `noauto`. With
//! OpenRC, the `swap` service is enabled too.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::{Attributes, Files, Host};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::system::disk;
use crate::resource::system::fstab::{self, FSTAB};
use crate::resource::system::paths::require_path;
use crate::resource::things::{Detail, Noun, Things, key, path_key};
use crate::resource::undo::Step;
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, ProviderInfo, Resource, Undo,
    Writes, member,
};
use crate::value::Text;

mod boot;
mod header;
mod live;
mod plan;
mod size;
mod space;
mod undo;

pub(crate) use plan::State;
pub(crate) use size::FileSize;
pub(crate) use undo::Before;

use live::Active;
use plan::Work;

properties! {
    /// Makes a swap file or device, and switches it on, now and at boot.
    ///
    /// ```yaml
    ///     - swap:
    ///         - /swapfile: {size: 1G}
    /// ```
    ///
    /// ## Files and devices
    ///
    /// The name is a path, or a name such as `PARTUUID=…`. A file is made again if its size
    /// differs. A device is formatted only if it is blank, which cannot be undone.
    ///
    /// `absent` removes a swap file. `"*"` with `ensure: absent` switches all swap off and
    /// removes its entries, but no file.
    ///
    /// The boot entry goes to `/etc/fstab`. OpenWrt uses `/etc/config/fstab`, or without
    /// block-mount `/etc/rc.local`.
    ///
    /// ## Limits
    ///
    /// - ccm never overwrites or removes a file that is not swap or has a hibernation image.
    /// - Swap stays on if its pages do not fit into memory.
    /// - A file cannot be on tmpfs, overlay, jffs2, ubifs or a read-only file system.
    /// - systemd switches on a GPT swap partition even without an entry, unless `swap.target`
    ///   is masked.
    /// - OpenRC misses a file outside the root file system, unless `/etc/conf.d/swap` has
    ///   `rc_before="!localmount"` and `rc_need="localmount"`.
    /// - With `--root` or in a chroot, a device only gets its fstab entry. If fstab lists it
    ///   already, use the same name.
    pub(crate) struct Swap {
        /// the wanted state; present does not switch it on now
        ensure: Ensure = Ensure::Active,
        /// the size of the file; required for a new file
        size: Option<FileSize>,
        /// from 0 to 32767; higher priorities are used first. By default an entry keeps its
        /// priority
        priority: Option<i32>,
    }
}

keywords! {
    /// The states of swap.
    pub(crate) enum Ensure {
        /// Has a boot entry, and is switched on.
        Active = "active",
        /// Has a boot entry, whether it is switched on or not.
        Present = "present",
        /// Has no boot entry, and is switched off. A swap file is removed; a device keeps its
        /// header.
        Absent = "absent",
    }
}

/// The resource name that selects all swap areas.
const ALL: &str = "*";

impl Resource for Swap {
    const NAME: &'static str = "swap";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("linux")];
    const IS_PATH: bool = true;
    type State = State;
    type Action = State;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        let name = &*common.name;
        if name == ALL && read.ensure != Ensure::Absent {
            return Err(common
                .name_fault("the name \"*\" needs `ensure: absent`")
                .clashing_with(&["ensure"]));
        }
        if name != ALL && disk::tag(name).is_none() {
            require_path(common)?;
        }
        if name.contains(['\n', '\r']) {
            return Err(common.name_fault("the name of a swap must be one line"));
        }
        if read.size.is_some() && read.ensure != Ensure::Absent && disk::is_device_name(name) {
            return Err(block.fault(
                "size",
                "`size` is only for a file: swap always uses the whole device",
            ));
        }
        if read.priority.is_some_and(|it| !(0..=32767).contains(&it)) {
            return Err(block.fault("priority", "`priority` must be from 0 to 32767"));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        if !cx.options.noop {
            fstab::await_script(cx.cache, host)?;
        }
        Ok(self.plan(cx, host)?.0)
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        let is_live = seen.switches_off || seen.switches_on;
        (is_live || seen.work.is_some() || seen.edits_entries || seen.adds_service)
            .then(|| seen.clone())
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        let (_, boot) = self.plan(cx, host)?;
        for active in to.active.iter().filter(|_| to.switches_off) {
            live::switch_off(&active.path, host)?;
        }
        // A boot entry must never name an unusable file, so set up the file before adding its
        // entry, and remove the file only after removing its entry.
        let path = to.path.as_deref().unwrap_or_default();
        if self.ensure != Ensure::Absent {
            set_up(path, to, boot.discard.as_deref(), host)?;
        }
        let mut done = boot.edits.write(cx.cache, host)?;
        if to.adds_service {
            host.make_link(boot::SERVICE[0], boot::SERVICE[1])?;
        }
        if to.edits_entries && fstab::is_running(host)? {
            done.warnings.extend(boot::reload(host));
        }
        if to.work == Some(Work::Remove) {
            space::remove(path, host)?;
        }
        Ok(done)
    }

    fn undo(&self, _: &Context<'_, Self>, _: &State, to: &State, host: &dyn Host) -> Result<Undo> {
        let is_replaced = matches!(to.work, Some(Work::Make(_) | Work::Remove));
        let old = to.path.as_deref().filter(|_| is_replaced);
        let old = old.map(|path| host.stat(path)).transpose()?.flatten();
        let rights = old.map(|old| Attributes {
            uid: Some(old.uid),
            gid: Some(old.gid),
            mode: Some(old.mode),
        });
        let before = Before {
            path: to.path.clone(),
            active: to.active.clone(),
            is_replaced,
            file: to.header.zip(rights),
        };
        let is_formatted = matches!(to.work, Some(Work::Format(_)));
        Ok(Undo {
            step: (is_replaced || to.switches_off || to.switches_on).then_some(Step::Swap(before)),
            irreversible: is_formatted.then_some("a formatted device stays formatted"),
            ..Undo::default()
        })
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let (name, mut warnings) = (&*cx.common.name, Vec::new());
        if self.ensure == Ensure::Absent {
            for Active { path, .. } in &seen.active {
                if path.starts_with("/dev/zram") || !seen.is_listed {
                    warnings.push(format!(
                        "{path} has no boot entry: disable the service that switches it on, if any"
                    ));
                }
            }
            if seen.has_partition && matches!(boot::finds_partitions(host), Ok(true)) {
                let text = "systemd switches a swap partition of a GPT disk on at boot, even \
                            without an fstab entry: `systemctl mask swap.target` keeps all swap \
                            off";
                warnings.push(text.into());
            }
            return warnings;
        }
        if let Some(path) = seen.path.as_deref().filter(|it| is_file_name(it))
            && matches!(boot::is_mounted_later(path, host), Ok(true))
        {
            warnings.push(format!(
                "OpenRC switches swap on before it mounts the file system of {name}: set \
                 rc_before=\"!localmount\" and rc_need=\"localmount\" in /etc/conf.d/swap"
            ));
        }
        if seen.edits_entries {
            if seen.path.is_none() {
                warnings.push(format!(
                    "{name} is not formatted, since this system is not running"
                ));
            }
            if matches!(boot::is_never_read(host), Ok(true)) {
                warnings.push("`swapon -a` is not run at boot: add it to /etc/inittab".into());
            }
        }
        warnings
    }

    fn difference(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Option<Difference> {
        Some(self.plan(cx, host).ok()?.1.edits.difference(host))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        _: &State,
        to: &State,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        match (to.work, to.header) {
            (Some(Work::Make(new)), Some(old)) if new.size != old.size => {
                deltas.value("size", &shown(old.size), &shown(new.size));
            }
            (Some(Work::Make(_)), Some(_)) => deltas.act("replace", "file"),
            (Some(Work::Make(_)), None) => deltas.act("create", "file"),
            (Some(Work::Protect), _) => deltas.name("owner and mode"),
            (Some(Work::Remove), _) => deltas.act("remove", "file"),
            (Some(Work::Format(_)), _) => deltas.act("format", &cx.common.name),
            (None, _) => {}
        }
        match (to.switches_off, to.switches_on) {
            (true, true) if to.work.is_none() => deltas.name("priority"),
            (true, false) => deltas.act("deactivate", ""),
            (false, true) => deltas.act("activate", ""),
            _ => {}
        }
        match (to.edits_entries, self.ensure) {
            (true, Ensure::Absent) => deltas.act("remove", "boot entry"),
            (true, _) if to.is_listed => deltas.name("boot entry"),
            (true, _) => deltas.act("add", "boot entry"),
            (false, _) => {}
        }
        if to.adds_service {
            deltas.act("enable", "service swap");
        }
    }

    fn dry_run_message(&self, to: &State) -> Cow<'static, str> {
        match to.work {
            Some(Work::Make(_)) => "Would have made the swap file",
            Some(Work::Protect) => "Would have made the swap file private",
            Some(Work::Remove) => "Would have removed the swap file",
            Some(Work::Format(_)) => "Would have formatted the device",
            None if to.switches_on => "Would have switched the swap on",
            None if to.switches_off => "Would have switched the swap off",
            None => "Would have changed the swap of the next boot",
        }
        .into()
    }

    fn state_name(seen: &State) -> Text {
        match (seen.active.is_empty(), seen.is_listed) {
            (false, _) => "active",
            (true, true) => "present",
            (true, false) => "absent",
        }
        .into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let priority = seen.active.first().and_then(|it| it.priority);
        Details::of(&[
            member("name", Some(&*cx.common.name)),
            member("active", Some(!seen.active.is_empty())),
            member("size", seen.header.map(|it| it.size)),
            member("priority", priority.map(i64::from)),
        ])
    }
}

impl Interaction for Swap {
    const DONE: &'static str = "is set up";
    const OF_THE_SYSTEM: bool = true;

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let name = &*common.name;
        if name == "*" {
            return to.removes("swap");
        }
        let is_present = self.ensure != Ensure::Absent;
        to.entry(Noun::The("swap"), &key(&["swap", name]), FSTAB, is_present);
        if !disk::is_device_name(name) {
            to.entry(Noun::The("file"), &path_key(name), "", is_present);
        }
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        if is_file_name(&cx.common.name) {
            to.file(&*cx.common.name);
            to.own(&cx.common.name, Some(&"root".into()), None);
        }
        if self.ensure != Ensure::Absent && host.stat_target(boot::SERVICE[1])?.is_some() {
            to.file(boot::SERVICE[0]);
        }
        fstab::list(cx.cache, host, to)
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        const LIST: &str = "the list of swap";
        let (name, is_wanted) = (&*common.name, self.ensure != Ensure::Absent);
        to.entry(FSTAB, Self::NAME, is_wanted);
        if name == ALL {
            return to.only(LIST, core::iter::empty());
        }
        to.flag(format!("`ensure` of swap {name}"), is_wanted);
        if is_file_name(name) {
            to.exists(name, is_wanted);
        }
        if !is_wanted {
            return;
        }
        to.member(LIST, name, true);
        if let Some(size) = &self.size {
            to.value(format!("`size` of swap {name}"), format!("{}", size.bytes));
            to.attributes(name, [None, None], Some(0o600));
        }
        if let Some(priority) = self.priority {
            to.value(format!("`priority` of swap {name}"), format!("{priority}"));
        }
    }

    fn edited(
        &self,
        common: &Common,
        _: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let name = &*common.name;
        // Predict the edit only for files: a device's aliases cannot be resolved without the
        // machine.
        (!disk::is_device_name(name))
            .then(|| boot::with_entry(old, &[name.into()], self.entry(name), true))
    }

    fn may_create(path: &str, missing: &str) -> bool {
        path == missing
    }
}

impl Swap {
    fn entry<'a>(&self, name: &'a str) -> boot::Wanted<'a> {
        boot::Wanted {
            name,
            is_listed: self.ensure != Ensure::Absent,
            priority: self.priority,
        }
    }
}

/// Prepares the file or device, and switches it on.
fn set_up(path: &str, to: &State, discard: Option<&str>, host: &mut dyn Host) -> Result<()> {
    let prepared = match to.work {
        Some(Work::Make(header)) => space::make(path, header, host),
        Some(Work::Protect) => space::protect(path, host),
        Some(Work::Format(header)) => space::format(path, header, host),
        Some(Work::Remove) | None => Ok(()),
    };
    // If preparing failed, continue only to reactivate an old file that was active.
    if !to.switches_on || (prepared.is_err() && !to.switches_off) {
        return prepared;
    }
    let switched = live::switch_on(path, to.priority, discard, host);
    if switched.is_err() && to.header.is_none() && matches!(to.work, Some(Work::Make(_))) {
        // The first error is reported, even if this cleanup fails too.
        let _ = space::remove(path, host);
    }
    prepared.and(switched)
}

fn is_file_name(name: &str) -> bool {
    name != ALL && !disk::is_device_name(name)
}

fn shown(size: u64) -> String {
    match size % (1 << 20) {
        0 => format!("{}M", size >> 20),
        _ => format!("{}K", size >> 10),
    }
}
