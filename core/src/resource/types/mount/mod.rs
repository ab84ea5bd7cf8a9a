//! `mount`: a file system in `/etc/fstab`, and where it is mounted now.
//!
//! The command `mount` does the work, since it knows labels, loop devices and the helpers of
//! network file systems. `live` has the running system, `fstab` and `openwrt` the next boot.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Files, Host};
use crate::render::Env;
use crate::resource::property::read::Block;
use crate::resource::property::{Path, keywords, properties};
use crate::resource::system::command;
use crate::resource::system::layout::Settings;
use crate::resource::system::paths::{make_parents, require_path};
use crate::resource::system::text_file::{Edits, TextFile};
use crate::resource::{
    Common, Context, Deltas, Details, Difference, Done, Extent, Offer, Resource, Undo, Wants,
    Writes, member,
};
use crate::text::mount_table::Entry;
use crate::value::Text;

mod fstab;
mod live;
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
    /// `/etc/fstab` is only changed after the mount has worked. ccm does not unmount another file
    /// system that it finds at the path. Do not mount in a directory that other users can write to:
    /// they could redirect the mount with a symlink, also at boot.
    ///
    /// An existing line that names its mount point through a symlink is only found by that name. If a
    /// remount ignores an option, only the run that changes the option warns.
    ///
    /// The whole line of `/etc/fstab` is managed, so `device` is needed also to change only the
    /// options. To add an option on machines whose devices differ, use `line` with `backrefs`.
    ///
    /// The mount point is made if it is missing. With `--root`, in a chroot, or without /proc,
    /// nothing is mounted or unmounted, and the device need not exist. On OpenWrt a disk is also
    /// entered in `/etc/config/fstab`, which needs the package block-mount; any other file system
    /// gets a command in `/etc/rc.local`.
    pub struct Mount {
        /// the wanted state
        ensure: Ensure = Ensure::Mounted,
        /// the device, or a label such as LABEL=data. Required, except with absent
        device: Option<Path>,
        /// the type of the file system
        fstype: Text = "auto".into(),
        /// the mount options
        options: Text = "defaults".into(),
        /// the order of checks at boot: 0 for none, 1 for the root, 2 for others
        pass: i32 = 0,
    }
}

keywords! {
    /// The states of a mount.
    pub enum Ensure {
        /// In the file, and mounted.
        Mounted = "mounted",
        /// In the file, whether it is mounted or not.
        Present = "present",
        /// In the file, but not mounted.
        Unmounted = "unmounted",
        /// Neither.
        Absent = "absent",
    }
}

const FSTAB: &str = "/etc/fstab";

/// What is to be done.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct State {
    is_mounted: bool,
    /// The command for the running system.
    live: Option<Live>,
    /// The line in the file must change.
    file: bool,
    /// The mount point must be made.
    point: bool,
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
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("linux")];
    const DONE: &'static str = "is mounted";
    const IS_PATH: bool = true;
    const OF_THE_SYSTEM: bool = true;
    type State = State;
    type Action = State;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        require_path(common)?;
        if common.name.contains(['\n', '\r']) {
            return Err(common.name_fault("a mount point must be one line"));
        }
        if read.ensure != Ensure::Absent && read.device.is_none() {
            return Err(block.fault("device", "device is required"));
        }
        let is_odd = |device: &str| device.starts_with(['-', '#']) || device.contains(['\n', '\r']);
        if read.device.as_deref().is_some_and(is_odd) {
            return Err(block.fault(
                "device",
                "device must be one line, without - or # at its start",
            ));
        }
        for (key, text) in [("options", &read.options), ("fstype", &read.fstype)] {
            if text.contains(|letter: char| letter.is_whitespace() || letter == '#') {
                return Err(block.fault(key, format!("{key} cannot have blanks")));
            }
        }
        Ok(())
    }

    /// A run only fails where it would mount, which it does not with `--root`.
    fn render(&mut self, _: &Common, env: &Env<'_>) -> Result<()> {
        if env.is_for_target() && self.ensure == Ensure::Mounted && &*self.fstype == "swap" {
            return Err(swap_fault());
        }
        Ok(())
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        to.add(&*cx.common.name, Extent::Directory);
        if cx.known.layout(host)?.settings == Settings::Uci {
            openwrt::list(host, to)?;
        }
        to.followed(FSTAB, host)
    }

    fn wants(&self, common: &Common, _: Option<&dyn Files>, to: &mut Wants) {
        let path = &*common.name;
        let entry = (self.ensure != Ensure::Absent).then(|| self.entry(path));
        to.value(
            format!("the boot entry of {path}"),
            entry.as_ref().map(Entry::line).unwrap_or_default(),
        );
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
        let wanted = (self.ensure != Ensure::Absent).then(|| self.entry(&common.name));
        let is_right = Fstab::parse(old).ok()?.is_right(&names, wanted.as_ref());
        Some(if is_right {
            old.into()
        } else {
            fstab::set(old, &names, wanted.as_ref())
        })
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = &*cx.common.name;
        if self.ensure != Ensure::Present && !cx.occasion.noop {
            openwrt::await_script(cx.known, host)?;
        }
        let real = live::mount_point(path, cx.known, host)?;
        let mounted = live::mounted_at(&real, cx.known, host)?;
        let (wanted, boot) = (self.entry(path), self.boot(cx, host)?);
        let live = match (self.ensure, &mounted) {
            _ if !live::is_running(host)? => None,
            (Ensure::Mounted, None) if wanted.fstype == "swap" => return Err(swap_fault()),
            (Ensure::Mounted, None) => Some(Live::Mount),
            (Ensure::Mounted, Some(live)) if live::is_other(&wanted, live, &real, host)? => {
                let text = format!("another file system is mounted at {path}: unmount it first");
                return Err(Error::invalid(text).about("device"));
            }
            (Ensure::Mounted, Some(live)) => {
                let is_new = boot.old.is_none_or(|old| old.options != wanted.options);
                (is_new || live::flags_differ(&wanted, live)).then_some(Live::Remount)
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
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.file || seen.point || seen.live.is_some()).then_some(*seen)
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        let real = live::mount_point(&cx.common.name, cx.known, host)?;
        let (wanted, boot) = (self.entry(&cx.common.name), self.boot(cx, host)?);
        if to.point {
            make_mount_point(&wanted, &real, host)?;
        }
        match to.live {
            Some(Live::Mount) => live::mount(&wanted, &real, cx.known, host)?,
            Some(Live::Remount) => live::remount(&wanted, &real, host)?,
            Some(Live::Unmount) => command::run(&["umount", &real], host)?,
            None => {}
        }
        // The file comes last: a line that cannot be mounted would stop the next boot.
        let mut done = boot.edits.write(host)?;
        if to.live == Some(Live::Remount)
            && let Some(live) = live::mounted_at(&real, cx.known, host)?
        {
            let left = options::not_applied(&wanted, boot.old.as_ref(), &live).join(",");
            if !left.is_empty() {
                done.warnings.push(format!(
                    "the remount has not changed the options {}: that needs an unmount or a reboot",
                    options::redacted(&left)
                ));
            }
        }
        Ok(done)
    }

    fn undo(&self, cx: &Context<'_, Self>, _: &State, to: &State, host: &dyn Host) -> Result<Undo> {
        let Some(change) = to.live else {
            return Ok(Undo::default());
        };
        let point = live::mount_point(&cx.common.name, cx.known, host)?;
        let now = live::mounted_at(&point, cx.known, host)?;
        let entries = (self.boot(cx, host)?.old, &self.entry(&cx.common.name));
        Ok(undo::plan(change, point, entries, now))
    }

    fn cautions(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let is_replaced = seen.file && self.ensure != Ensure::Absent;
        if is_replaced
            && !cx.common.gives("options")
            && let Some(lost) = openwrt::lost_options(&cx.common.name, cx.known, host)
        {
            return [lost].into();
        }
        let Some(old) = is_replaced.then(|| self.boot(cx, host).ok()?.old).flatten() else {
            return Vec::new();
        };
        let fields = [
            ("fstype", &*old.fstype, &*self.fstype),
            ("options", &*options::redacted(&old.options), &*self.options),
            (
                "pass",
                &*format!("{}", old.pass),
                &*format!("{}", self.pass),
            ),
        ];
        let lost = fields
            .iter()
            .filter(|(key, old, new)| old != new && !cx.common.gives(key));
        lost.map(|(key, old, new)| {
            format!("{key} is not given, so {new} replaces {old} in {FSTAB}")
        })
        .collect()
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
        let new = self.entry(&cx.common.name);
        match self.boot(cx, host).ok().and_then(|boot| boot.old) {
            _ if self.ensure == Ensure::Absent => deltas.act("remove", "boot entry"),
            None => deltas.act("add", "boot entry"),
            Some(old) if old == new => deltas.name("boot entry"),
            Some(old) => {
                deltas.value("device", &old.device, &new.device);
                deltas.value("fstype", &old.fstype, &new.fstype);
                let is_public = |text: &str| options::redacted(text) == text;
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

    fn dry_run_message(to: &State) -> Cow<'static, str> {
        match to.live {
            Some(Live::Mount) => "Would have mounted the file system",
            Some(Live::Remount) => "Would have mounted the file system again",
            Some(Live::Unmount) => "Would have unmounted the file system",
            None if !to.file => "Would have made the mount point",
            None => "Would have changed the file system in /etc/fstab",
        }
        .into()
    }

    fn may_create(path: &str, missing: &str) -> bool {
        missing
            .strip_prefix(path)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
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

/// What the next boot needs.
struct Boot<'a> {
    /// The entry that `/etc/fstab` has now.
    old: Option<Entry>,
    edits: Edits<'a>,
}

impl Mount {
    fn entry(&self, path: &str) -> Entry {
        Entry {
            device: self.device.as_deref().unwrap_or_default().into(),
            point: path.into(),
            fstype: (*self.fstype).into(),
            options: (*self.options).into(),
            pass: self.pass,
        }
    }

    fn boot<'a>(&self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Boot<'a>> {
        let path = &*cx.common.name;
        let wanted = (self.ensure != Ensure::Absent).then(|| self.entry(path));
        let mut edits = Edits::default();
        if cx.known.layout(host)?.settings == Settings::Uci {
            openwrt::plan(path, wanted.as_ref(), &mut edits, cx.known, host)?;
        }
        let file = TextFile {
            redact: Some(options::redacted_file),
            ..TextFile::at(FSTAB, host)?
        };
        let table = file.parsed(cx.known, host, &Fstab::parse)?;
        let mut names = Vec::from([path.into(), live::mount_point(path, cx.known, host)?]);
        names.dedup();
        let is_right = table.is_right(&names, wanted.as_ref());
        let old = table.at(&names).last().map(|(_, old)| old.clone());
        if !is_right {
            edits.add(
                file,
                Box::new(move |old| Ok(fstab::set(old, &names, wanted.as_ref()))),
            );
        }
        Ok(Boot { old, edits })
    }
}

#[cold]
fn swap_fault() -> Error {
    let text = "swap cannot be mounted: give `ensure: present` for its line in /etc/fstab, and run \
                swapon with an exec";
    Error::invalid(text).about("fstype")
}

/// Makes a directory, or an empty file for the bind mount of a file.
fn make_mount_point(wanted: &Entry, path: &str, host: &mut dyn Host) -> Result<()> {
    let folder = Attributes::of_mode(0o755);
    let is_file = options::is_bind(wanted)
        && host
            .stat_target(&wanted.device)?
            .is_some_and(|it| it.kind != FileKind::Directory);
    if !is_file {
        return host.make_directories(path, &folder);
    }
    make_parents(path, &folder, host)?;
    host.write(path, Content::Bytes(b""), &Attributes::of_mode(0o644))
        .map(drop)
}
