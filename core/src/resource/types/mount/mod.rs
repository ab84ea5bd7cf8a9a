//! `mount`: manages a file system's `/etc/fstab` entry and whether it is mounted.
//!
//! Mounting is delegated to the `mount` command, which handles labels, loop devices and network
//! file system helpers. `live` handles the running system, `boot` handles the boot configuration
//! through `fstab` and `openwrt`, and `mkfs` formats devices.
//!
//! Omitting `device` lets one manifest work on SD cards with different PARTUUIDs. In that case,
//! `ro` for `/` takes effect only at the next boot, so that the run can continue. An fstab entry
//! whose mount point is a symlink is found only by that path. If a remount ignores an option, only
//! the run that changes the option warns. Without /proc, nothing is mounted or unmounted.

use alloc::borrow::Cow;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Files, Host};
use crate::render::Env;
use crate::resource::effects::{Effects, Foreseen};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Path, keywords, properties};
use crate::resource::system::document::Document;
use crate::resource::system::fstab::{FSTAB, await_script, is_running, list, redacted};
use crate::resource::system::paths::{make_parents, require_path};
use crate::resource::system::{command, real_path};
use crate::resource::things::{Detail, Mark, Noun, Things, key, path_key};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Extent, Privacy,
    ProviderInfo, Resource, RunCache, Undo, Writes, member,
};
use crate::text::mount_table::Entry;
use crate::value::Text;

mod boot;
mod fstab;
mod live;
mod mkfs;
mod openwrt;
mod options;
mod undo;

pub(crate) use undo::Before;

use fstab::Fstab;

properties! {
    /// Mounts a file system, now and at boot.
    ///
    /// ```yaml
    ///     - mount:
    ///         - /srv: {device: LABEL=data, fstype: ext4, options: "noatime,nofail"}
    /// ```
    ///
    /// ## The entry in fstab
    ///
    /// ccm makes the mount point, mounts, and only then changes `/etc/fstab`. On OpenWrt, a
    /// disk also goes into `/etc/config/fstab`, which needs the package block-mount. OpenWrt's
    /// other file systems go into `/etc/rc.local`.
    ///
    /// An existing entry keeps the fields that you omit. `options` replaces the old options, so
    /// `options: defaults` resets them.
    ///
    /// If you change `device` or `fstype` to another file system, the entry keeps only `pass`
    /// and general options such as `nofail` and `noatime`. A label and a path count as the same
    /// disk only while that disk is attached.
    ///
    /// To change only the options, omit `device`. ccm then keeps options that choose what is
    /// mounted, such as `subvol` and `bind`. Making `/` read-only this way takes effect only at
    /// the next boot.
    ///
    /// ## Format a disk
    ///
    /// `mkfs` formats a device or image file only if it is blank and unused. Anything on it but
    /// the wanted file system is an error. Clear an old or half-formatted disk with
    /// `wipefs -a`; ccm says if that is not enough. Formatting cannot be undone. Name the
    /// device by its link in `/dev/disk/by-id`, because `/dev/sdb` can change between boots.
    ///
    /// ## Limits
    ///
    /// - ccm makes no partitions or labels, and does not unmount another file system at the
    ///   path.
    /// - Do not mount in a directory that other users can write to: they could redirect the
    ///   mount with a symlink.
    pub(crate) struct Mount {
        /// the wanted state; present only writes the entry, and unmounted keeps it
        ensure: Ensure = Ensure::Mounted,
        /// the device, an NFS share, or a label such as LABEL=data
        device: Option<Path>,
        /// the type of the file system
        fstype: Text = "auto".into(),
        /// the mount options
        options: Text = "defaults".into(),
        /// the order of checks at boot: 0 for none, 1 for the root, 2 for others
        pass: i32 = 0,
        /// make the file system if the device is blank; needs device and fstype
        mkfs: bool = false,
    }
}

keywords! {
    /// The states of a mount.
    pub(crate) enum Ensure {
        /// In `/etc/fstab`, and mounted.
        Mounted = "mounted",
        /// In `/etc/fstab`, whether it is mounted or not.
        Present = "present",
        /// In `/etc/fstab`, but not mounted.
        Unmounted = "unmounted",
        /// Neither in `/etc/fstab` nor mounted.
        Absent = "absent",
    }
}

/// The observed state of a mount, and the changes it needs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct State {
    is_mounted: bool,
    /// The mount, remount or unmount that the running system needs, if any.
    live: Option<Live>,
    /// Whether the boot entry must change.
    file: bool,
    /// The mount point must be made.
    point: bool,
    /// The device must be formatted.
    format: bool,
}

/// A change of what is mounted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Live {
    Mount,
    Remount,
    Unmount,
}

impl Resource for Mount {
    const NAME: &'static str = "mount";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("linux")];
    const IS_PATH: bool = true;
    type State = State;
    type Action = State;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        // Catch swap entries copied from /etc/fstab, whose mount point is `none` or `swap`.
        if &*read.fstype == "swap" && matches!(&*common.name, "none" | "swap") {
            return Err(block.fault("fstype", NO_SWAP));
        }
        require_path(common)?;
        if common.name.contains(['\n', '\r']) {
            return Err(common.name_fault("a mount point must be one line"));
        }
        if read.ensure != Ensure::Absent && common.name.contains(r"\040") {
            return Err(
                common.name_fault(r"write a space instead of \040: ccm escapes it in fstab")
            );
        }
        let is_odd = |device: &str| device.starts_with(['-', '#']) || device.contains(['\n', '\r']);
        if read.device.as_deref().is_some_and(is_odd) {
            return Err(block.fault(
                "device",
                "`device` must be one line, without - or # at its start",
            ));
        }
        for (key, text) in [("options", &read.options), ("fstype", &read.fstype)] {
            if text.contains(|letter: char| letter.is_whitespace() || letter == '#') {
                return Err(block.fault(key, format!("`{key}` cannot contain whitespace or #")));
            }
        }
        mkfs::check(read, block)
    }

    fn render(&mut self, common: &Common, env: &Env<'_>) -> Result<()> {
        if self.ensure == Ensure::Mounted && &*self.fstype == "swap" {
            let error = Error::invalid(NO_SWAP).about("fstype");
            return Err(error.with_severity(common.severity_of("fstype", env)));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = &*cx.common.name;
        if self.ensure != Ensure::Present && !cx.options.noop {
            await_script(cx.cache, host)?;
        }
        let real = live::mount_point(path, cx.cache, host)?;
        let mounted = live::mounted_at(&real, cx.cache, host)?;
        let boot = self.boot(cx, host)?;
        let wanted = &boot.wanted;
        let format = self.needs_format(mounted.as_ref(), host)?;
        // Do not compare `/` with its existing entry: the kernel mounts it regardless of fstab.
        let is_other =
            |live| -> Result<bool> {
                Ok(format
                    || (!self.is_root_entry(&real) && live::is_other(wanted, live, &real, host)?))
            };
        let live = match (self.ensure, &mounted) {
            _ if !is_running(host)? => None,
            (Ensure::Mounted, None) => Some(Live::Mount),
            (Ensure::Mounted, Some(live)) if is_other(live)? => {
                let text = format!("another file system is mounted at {path}: unmount it first");
                return Err(Error::invalid(text).about("device"));
            }
            (Ensure::Mounted, Some(live)) => {
                let options = |entry| self.for_remount(entry, live, host).options;
                let is_new = (boot.old.as_ref()).is_none_or(|old| options(old) != options(wanted));
                let wanted = self.for_remount(wanted, live, host);
                (is_new || live::flags_differ(&wanted, live) || boot.ends_protection(&real, host))
                    .then_some(Live::Remount)
            }
            (Ensure::Unmounted | Ensure::Absent, Some(_)) => Some(Live::Unmount),
            (Ensure::Unmounted | Ensure::Absent, None) | (Ensure::Present, _) => None,
        };
        let needs_point = self.ensure != Ensure::Absent
            && wanted.fstype != "swap"
            && !live::is_volatile(&real, host);
        Ok(State {
            is_mounted: mounted.is_some(),
            live,
            file: !boot.edits.is_empty(),
            point: needs_point && mounted.is_none() && host.stat_target(&real)?.is_none(),
            format,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.file || seen.point || seen.format || seen.live.is_some()).then_some(*seen)
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        self.check_preconditions(cx, to, host)?;
        let real = live::mount_point(&cx.common.name, cx.cache, host)?;
        let boot = self.boot(cx, host)?;
        let mounted = live::mounted_at(&real, cx.cache, host)?;
        let wanted = match &mounted {
            Some(live) => self.for_remount(&boot.wanted, live, host),
            None => boot.wanted.clone(),
        };
        // Flush pending edits first, since the command may hide their files or make them read-only.
        let is_protecting = to.live == Some(Live::Remount) && wanted.has("ro");
        if is_protecting || (to.live.is_some() && holds_entries(&real, host)?) {
            cx.cache.drafts.write_now(host)?;
        }
        if to.format {
            self.format(host)?;
        }
        if to.point {
            cx.cache.run.early_homes.note(&real, false, host);
            make_mount_point(&wanted, &real, host)?;
        }
        match to.live {
            Some(Live::Mount) => live::mount(&wanted, &real, cx.cache, host)?,
            Some(Live::Remount) => live::remount(&wanted, &real, host)?,
            Some(Live::Unmount) => command::run(&["umount", &real], host)?,
            None => {}
        }
        if to.live == Some(Live::Remount) && boot.ends_protection(&real, host) {
            host.keep_writable(&real);
        }
        // Write fstab last: an entry that cannot be mounted would break the next boot.
        let mut done = boot.edits.write(cx.cache, host)?;
        if to.live == Some(Live::Remount)
            && let Some(live) = live::mounted_at(&real, cx.cache, host)?
        {
            let left = options::not_applied(&wanted, boot.old.as_ref(), &live).join(",");
            if !left.is_empty() {
                done.warnings.push(format!(
                    "the remount has not changed the options {}: that needs an unmount or a reboot",
                    redacted(&left)
                ));
            }
        }
        let is_writable = mounted.is_some_and(|live| !live.has("ro"));
        if is_writable && self.is_root_entry(&real) && boot.wanted.has("ro") {
            done.warnings
                .push("/ becomes read-only at the next boot".into());
        }
        Ok(done)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        to: &State,
        host: &dyn Host,
    ) -> Result<()> {
        let is_password =
            |option: &str| option.starts_with("pass") || option.starts_with("secret=");
        let mut privacy = Privacy::default();
        privacy.is_secret = to.file
            && self.ensure != Ensure::Absent
            && self.options.split(',').any(is_password)
            && host
                .private_values()
                .found_in(&self.options)
                .next()
                .is_some();
        (privacy.require_closed(FSTAB, cx.cache, host)).map_err(|error| {
            error.with_hint("or use the option `credentials=` with a private file")
        })
    }

    fn undo(&self, cx: &Context<'_, Self>, _: &State, to: &State, host: &dyn Host) -> Result<Undo> {
        let irreversible = to.format.then_some("a formatted device stays formatted");
        let Some(change) = to.live else {
            return Ok(irreversible.map(Undo::impossible).unwrap_or_default());
        };
        let point = live::mount_point(&cx.common.name, cx.cache, host)?;
        let now = live::mounted_at(&point, cx.cache, host)?;
        let boot = self.boot(cx, host)?;
        let stays = change == Live::Remount && boot.ends_protection(&point, host);
        let irreversible =
            irreversible.or(stays.then_some("the file system stays writable until the next boot"));
        let mut undo = undo::plan(change, point, (boot.old, &boot.wanted), now);
        undo.irreversible = irreversible.or(undo.irreversible);
        Ok(undo)
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        if !seen.file || self.ensure == Ensure::Absent {
            return Vec::new();
        }
        if self.is_partial() {
            return self.lost_safeguards(cx, host);
        }
        let mut warnings = Vec::from_iter(self.lost_options(cx, host));
        warnings.extend(self.left_unformatted(host));
        if &*self.fstype == "swap" {
            warnings.push(
                "`mount` only writes the fstab entry: use the type `swap` to also create and \
                 enable the swap space"
                    .into(),
            );
        }
        warnings
    }

    fn difference(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Option<Difference> {
        Some(self.boot(cx, host).ok()?.edits.difference(host))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        _: &State,
        to: &State,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        if to.format {
            deltas.act("format", self.device.as_deref().unwrap_or_default());
        }
        if to.point {
            deltas.act("create", "mount point");
        }
        match to.live {
            Some(Live::Mount) => deltas.act("mount", ""),
            Some(Live::Remount) => deltas.act("remount", ""),
            Some(Live::Unmount) => deltas.act("unmount", ""),
            None => {}
        }
        if !to.file {
            return;
        }
        let Ok(boot) = self.boot(cx, host) else {
            return;
        };
        let new = boot.wanted;
        match boot.old {
            _ if self.ensure == Ensure::Absent => deltas.act("remove", "boot entry"),
            None => deltas.act("add", "boot entry"),
            Some(old) if old == new => deltas.name("boot entry"),
            Some(old) => {
                deltas.value("device", &old.device, &new.device);
                deltas.value("fstype", &old.fstype, &new.fstype);
                let is_public = |text: &str| redacted(text) == text;
                if is_public(&old.options) && is_public(&new.options) {
                    deltas.value("options", &old.options, &new.options);
                } else if old.options != new.options {
                    deltas.name("options");
                }
                deltas.value("pass", &format!("{}", old.pass), &format!("{}", new.pass));
                deltas.or_name("boot entry");
            }
        }
    }

    fn dry_run_message(&self, to: &State) -> Cow<'static, str> {
        match to.live {
            Some(Live::Mount) if to.format => "Would have formatted the device and mounted it",
            _ if to.format => "Would have formatted the device",
            Some(Live::Mount) => "Would have mounted the file system",
            Some(Live::Remount) => "Would have mounted the file system again",
            Some(Live::Unmount) => "Would have unmounted the file system",
            None if !to.file => "Would have made the mount point",
            None => "Would have changed the file system in /etc/fstab",
        }
        .into()
    }

    fn state_name(seen: &State) -> Text {
        if seen.is_mounted {
            "mounted"
        } else {
            "unmounted"
        }
        .into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("mounted", Some(seen.is_mounted)),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Mount {
    const LISTS_VOLATILE_PATHS: bool = true;
    const DONE: &'static str = "is mounted";
    const OF_THE_SYSTEM: bool = true;

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let path = &*path_key(&common.name);
        let is_present = self.ensure != Ensure::Absent;
        to.entry(
            Noun::The("mount"),
            &key(&["mount", path]),
            FSTAB,
            is_present,
        );
        if is_present {
            to.mark(path, &[Mark::Named, Mark::Closed]);
        }
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        to.trees.push((*change.common.name).into());
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        to.add(&*cx.common.name, Extent::Directory);
        list(cx.cache, host, to)
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let path = &*common.name;
        let entry = (self.ensure != Ensure::Absent).then(|| self.entry(path));
        if !self.is_partial() {
            to.value(
                format!("the boot entry of {path}"),
                entry.as_ref().map_or("", |entry| &entry.device),
            );
        }
        for (key, value) in self.fields() {
            if entry.is_none() || common.gives(key) {
                let value = entry.as_ref().map(|_| value).unwrap_or_default();
                to.value(format!("`{key}` of mount {path}"), value);
            }
        }
        if self.ensure != Ensure::Present {
            to.flag(
                format!("`ensure` of mount {path}"),
                self.ensure == Ensure::Mounted,
            );
        }
        to.entry(FSTAB, Self::NAME, entry.is_some());
        if entry.is_some_and(|it| it.fstype != "swap") {
            to.exists(path, true);
        }
    }

    fn edited(
        &self,
        common: &Common,
        _: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let names = [String::from(&*common.name)];
        let mut table = Fstab::parse(&Rc::new(old.into())).ok()?;
        let before = table.predecessor(&names, self.device.as_deref());
        let wanted = (self.ensure != Ensure::Absent)
            .then(|| self.inheriting(before.as_ref(), common, &live::is_same_name));
        if self.is_partial() {
            let entry = table.at(&names).pop()?;
            table.amend(&entry, &self.amended(&entry, common));
        } else if !table.is_right(&names, wanted.as_ref()) {
            table.set(&names, wanted.as_ref());
        }
        Some(table.to_bytes())
    }

    fn may_create(path: &str, missing: &str) -> bool {
        missing
            .strip_prefix(path)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    fn entry_file(_: &Self, _: &Common, _: &RunCache, _: &dyn Host) -> Option<String> {
        // Use a batch key other than the path, so that `mount` and `line` never share a batch: the
        // `mount` command may need to read a change made by `line`.
        Some(format!("the entries of {FSTAB}"))
    }
}

impl Mount {
    /// Whether only some fields of an existing entry are managed.
    fn is_partial(&self) -> bool {
        self.device.is_none() && self.ensure != Ensure::Absent
    }

    fn is_root_entry(&self, point: &str) -> bool {
        self.is_partial() && point == "/"
    }

    /// Adapts an entry for a remount of the file system that is mounted now.
    ///
    /// `/` and any mount that ccm made writable for this run are kept writable, so that the run can
    /// continue.
    fn for_remount(&self, entry: &Entry, live: &Entry, host: &dyn Host) -> Entry {
        let is_held = || host.is_writable_for_now(&live.point);
        let inherits_ro = live.point == "/" && entry.has("ro") && !self.entry("").has("ro");
        let stays_writable = || self.is_root_entry(&live.point) || inherits_ro || is_held();
        let mut entry = if !live.has("ro") && stays_writable() {
            options::writable(entry)
        } else {
            entry.clone()
        };
        // Use the device that is mounted: BusyBox cannot find a device by its PARTUUID.
        if self.is_partial() && !options::is_bind(&entry) {
            (entry.device, entry.fstype) = (live.device.clone(), live.fstype.clone());
        }
        entry
    }
}

/// Whether fstab or other boot configuration may be located under this mount point.
fn holds_entries(point: &str, host: &dyn Host) -> Result<bool> {
    Ok(matches!(point, "/" | "/etc")
        || fstab::is_below(point, "/etc")
        || fstab::is_below(&real_path::of(FSTAB, host)?, point))
}

const NO_SWAP: &str = "swap cannot be mounted: use the type `swap`";

/// Makes a directory, or an empty file for the bind mount of a file.
fn make_mount_point(wanted: &Entry, path: &str, host: &mut dyn Host) -> Result<()> {
    let folder = Attributes::of_mode(0o755);
    let is_file = options::is_bind(wanted)
        && host
            .stat_target(&wanted.device)?
            .is_some_and(|it| it.kind != FileKind::Directory);
    make_parents(path, &Attributes::default(), host)?;
    if !is_file {
        return host.make_directories(path, &folder);
    }
    host.write(path, Content::Bytes(b""), &Attributes::of_mode(0o644))
        .map(drop)
}
