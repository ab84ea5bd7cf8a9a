//! `mount`: a file system in `/etc/fstab`, and where it is mounted now.
//!
//! The command `mount` does the work, since it knows labels, loop devices and the helpers of
//! network file systems.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Command, FileKind, Host, Special};
use crate::resource::property::read::Block;
use crate::resource::property::{Path, keywords, properties};
use crate::resource::system::paths::require_path;
use crate::resource::system::{command, entries, real_path};
use crate::resource::{Common, Context, Details, Difference, Done, Offer, Resource, member};
use crate::value::Text;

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
    pub struct Mount {
        /// the wanted state
        ensure: Ensure = Ensure::Mounted,
        /// the device, or a label, as LABEL=data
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
const MOUNTS: &str = "/proc/self/mounts";
/// Options that the kernel lists for every file system, with their opposites.
const FLAGS: [(&str, &str); 4] = [
    ("ro", "rw"),
    ("noexec", "exec"),
    ("nosuid", "suid"),
    ("nodev", "dev"),
];

/// What is to be done.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct State {
    is_mounted: bool,
    /// The command for the running system.
    live: Option<Live>,
    /// The line in the file must change.
    file: bool,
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
    type State = State;
    type Action = State;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        require_path(common)?;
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

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = &*cx.common.name;
        let real = mount_point(path, host)?;
        let mounted = mounted_at(&real, host)?;
        let is_mounted = mounted.is_some();
        let lines = entries::read(FSTAB, host)?;
        let listed = lines.iter().filter(|line| is_at(line, path));
        let is_right = listed
            .map(|line| Entry::of(line))
            .eq(self.line(path).as_deref().map(Entry::of));
        let live = match (self.ensure, mounted.as_deref().map(Entry::of)) {
            // Without /proc, a system is being prepared for its next boot.
            (Ensure::Mounted, None) => host.stat_target(MOUNTS)?.map(|_| Live::Mount),
            (Ensure::Mounted, Some(live)) if self.is_other(&live, &real, host) => {
                let text = format!("another file system is mounted at {path}: unmount it first");
                return Err(Error::invalid(text).about("device"));
            }
            (Ensure::Mounted, Some(live)) => {
                (!is_right || self.flags_differ(&live)).then_some(Live::Remount)
            }
            (Ensure::Unmounted | Ensure::Absent, live) => live.map(|_| Live::Unmount),
            (Ensure::Present, _) => None,
        };
        Ok(State {
            is_mounted,
            live,
            file: !is_right,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.file || seen.live.is_some()).then_some(*seen)
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        let path = &*cx.common.name;
        // The file comes last: a line that cannot be mounted would stop the next boot.
        if let Some(live) = to.live {
            let real = mount_point(path, host)?;
            self.change(live, &real, host)?;
            // `mount` succeeds without a device if the options have `nofail`, and that of BusyBox
            // ignores the flags of a new bind mount.
            match mounted_at(&real, host)? {
                None if live == Live::Mount => {
                    return Err(Error::invalid("the device was not found").about("device"));
                }
                Some(line) if live == Live::Mount && self.flags_differ(&Entry::of(&line)) => {
                    self.change(Live::Remount, &real, host)?
                }
                _ => {}
            }
        }
        if to.file {
            let line = self.line(path);
            entries::set(FSTAB, &|line| is_at(line, path), line.as_deref(), host)?;
        }
        Ok(Done::default())
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        to: &State,
        host: &dyn Host,
    ) -> Option<Difference> {
        let path = &*cx.common.name;
        let line = self.line(path);
        to.file
            .then(|| entries::difference(FSTAB, &|line| is_at(line, path), line.as_deref(), host))
    }

    fn dry_run_message(to: &State) -> Cow<'static, str> {
        match to.live {
            Some(Live::Mount) => "Would have mounted the file system",
            Some(Live::Remount) => "Would have mounted the file system again",
            Some(Live::Unmount) => "Would have unmounted the file system",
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
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}

impl Mount {
    fn change(&self, live: Live, path: &str, host: &mut dyn Host) -> Result<()> {
        let (device, options) = (self.device.as_deref().unwrap_or_default(), &*self.options);
        match live {
            Live::Mount => {
                host.make_directories(path, &Attributes::of_mode(0o755))?;
                run(
                    &["mount", "-t", &self.fstype, "-o", options, device, path],
                    host,
                )
            }
            Live::Remount => {
                let options = format!("remount,{options}");
                run(
                    &["mount", "-t", &self.fstype, "-o", &options, device, path],
                    host,
                )
            }
            Live::Unmount => run(&["umount", path], host),
        }
    }

    /// Whether the mounted file system is certainly not the wanted one.
    fn is_other(&self, live: &Entry<'_>, path: &str, host: &dyn Host) -> bool {
        let device = self.device.as_deref().unwrap_or_default();
        if self
            .options
            .split(',')
            .any(|it| matches!(it, "bind" | "rbind"))
        {
            return !host.is_same_inode(device, path);
        }
        let is_gone = device.starts_with("/dev/")
            && device != live.device
            && matches!(host.stat_target(device), Ok(None));
        if is_gone || !self.fstype.split(',').any(|kind| may_be(kind, live.fstype)) {
            return true;
        }
        let is_remote = |device: &str| device.contains(":/") || device.starts_with("//");
        if is_remote(device) && is_remote(live.device) {
            return escape(device).trim_end_matches('/') != live.device.trim_end_matches('/');
        }
        let device = match device.split_once('=') {
            Some((tag, name)) => format!("/dev/disk/by-{}/{name}", tag.to_ascii_lowercase()),
            None => device.into(),
        };
        let is_disk = |path: &str| {
            let found = host.stat_target(path).ok().flatten();
            found.is_some_and(|it| it.kind == FileKind::Special(Special::BlockDevice))
        };
        // btrfs can have several disks, and lists any one of them.
        live.fstype != "btrfs"
            && is_disk(&device)
            && is_disk(live.device)
            && !host.is_same_inode(&device, live.device)
    }

    /// Whether the mount contradicts a flag in the options. Other options cannot be compared,
    /// because each file system lists them in its own way.
    fn flags_differ(&self, live: &Entry<'_>) -> bool {
        FLAGS.iter().any(|(on, off)| {
            // These options reset the flags before them.
            let resets = |option: &&str| matches!(*option, "user" | "users" | "owner" | "group");
            let wanted = self
                .options
                .rsplit(',')
                .take_while(|it| !resets(it))
                .find(|it| it == on || it == off);
            let is_on = live.options.split(',').any(|it| it == *on);
            wanted.is_some_and(|wanted| (wanted == *on) != is_on)
        })
    }

    /// The line in the file; `None` if there must be none.
    fn line(&self, path: &str) -> Option<String> {
        let device = self.device.as_deref().unwrap_or_default();
        let Self {
            fstype,
            options,
            pass,
            ..
        } = self;
        let (device, path) = (escape(device), escape(path));
        (self.ensure != Ensure::Absent)
            .then(|| format!("{device} {path} {fstype} {options} 0 {pass}"))
    }
}

/// The fields of a line of `/etc/fstab` or `/proc/self/mounts`.
#[derive(PartialEq)]
struct Entry<'a> {
    device: &'a str,
    path: &'a str,
    fstype: &'a str,
    options: &'a str,
    pass: &'a str,
}

impl<'a> Entry<'a> {
    fn of(line: &'a str) -> Self {
        let field = |at, default| line.split_ascii_whitespace().nth(at).unwrap_or(default);
        Self {
            device: field(0, "#"),
            path: field(1, "none").trim_end_matches('/'),
            fstype: field(2, "auto"),
            options: field(3, "defaults"),
            pass: field(5, "0"),
        }
    }
}

/// Whether a line is for a mount point.
fn is_at(line: &str, path: &str) -> bool {
    let entry = Entry::of(line);
    !entry.device.starts_with('#') && entry.path == escape(path).trim_end_matches('/')
}

/// Whether the kernel may list a type of file system under this name, as `nfs` under `nfs4`.
fn may_be(wanted: &str, listed: &str) -> bool {
    matches!(wanted, "auto" | "none")
        || listed == "autofs"
        || listed.starts_with("fuse")
        || wanted.bytes().take(3).eq(listed.bytes().take(3))
}

/// A path as the kernel lists it.
fn mount_point(path: &str, host: &dyn Host) -> Result<String> {
    // A listed path has no symlinks. Examining it would fail if its server is gone.
    if mounted_at(path, host)?.is_some() {
        return Ok(path.into());
    }
    real_path::trusted(path, host)
}

/// The line of the last mount at a path, which hides the others.
fn mounted_at(path: &str, host: &dyn Host) -> Result<Option<String>> {
    let mut mounts = entries::read(MOUNTS, host)?.into_iter();
    Ok(mounts.rfind(|line| is_at(line, path)))
}

/// Blanks are written in octal.
fn escape(text: &str) -> String {
    text.replace('\\', "\\134")
        .replace(' ', "\\040")
        .replace('\t', "\\011")
}

fn run(words: &[&str], host: &mut dyn Host) -> Result<()> {
    let mut words: Vec<String> = words.iter().map(ToString::to_string).collect();
    let command = Command {
        program: words.remove(0),
        arguments: words,
        environment: command::environment(host),
        ..Command::default()
    };
    let output = host.run(&command)?;
    if output.code == 0 {
        return Ok(());
    }
    let text = format!("{} exited {}", command.program, output.code);
    Err(Error::invalid(text).with_output(command::said(&output)))
}
