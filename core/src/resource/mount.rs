//! `mount`: a file system in `/etc/fstab`, and where it is mounted now.
//!
//! The command `mount` does the work, since it knows labels, loop devices and the helpers of
//! network file systems.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::file::{make_parents, require_path};
use super::properties::Block;
use super::property::{Path, keywords, properties};
use super::{Common, Context, Details, Done, Offer, Resource, entries, exec, member};
use crate::error::{Error, Result};
use crate::host::{Attributes, Command, Host};
use crate::value::Text;

properties! {
    /// Mounts a file system, now and at boot.
    ///
    /// ```yaml
    ///     - mount:
    ///         - /srv: {device: LABEL=data, fstype: ext4, options: "noatime,nofail"}
    /// ```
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
        for (key, text) in [("options", &read.options), ("fstype", &read.fstype)] {
            if text.contains(|letter: char| letter.is_whitespace() || letter == '#') {
                return Err(block.fault(key, format!("{key} cannot have blanks")));
            }
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = &*cx.common.name;
        let is_it = |line: &str| is_at(line, path);
        let is_mounted = entries::read("/proc/self/mounts", host)?
            .iter()
            .any(|line| is_it(line));
        let lines = entries::read(FSTAB, host)?;
        let is_right = entries::is_right(&lines, &is_it, self.line(path).as_deref());
        let live = match (self.ensure, is_mounted) {
            (Ensure::Mounted, false) => Some(Live::Mount),
            (Ensure::Mounted, true) if !is_right => Some(Live::Remount),
            (Ensure::Unmounted | Ensure::Absent, true) => Some(Live::Unmount),
            _ => None,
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
        if to.live == Some(Live::Unmount) {
            run(&["umount", path], host)?;
        }
        if to.file {
            let line = self.line(path);
            entries::set(FSTAB, &|line| is_at(line, path), line.as_deref(), host)?;
        }
        match to.live {
            Some(Live::Mount) => {
                let attributes = Attributes::of_mode(0o755);
                make_parents(&format!("{path}/."), &attributes, host)?;
                run(&["mount", path], host)?;
            }
            Some(Live::Remount) => run(&["mount", "-o", "remount", path], host)?,
            Some(Live::Unmount) | None => {}
        }
        Ok(Done::default())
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

/// Whether a line is for a mount point.
fn is_at(line: &str, path: &str) -> bool {
    let line = line.trim_start();
    !line.starts_with('#') && line.split_ascii_whitespace().nth(1) == Some(&escape(path))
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
        environment: exec::environment(host),
        ..Command::default()
    };
    let output = host.run(&command)?;
    if output.code == 0 {
        return Ok(());
    }
    let text = format!("{} exited {}", command.program, output.code);
    Err(Error::invalid(text).with_output(exec::said(&output)))
}
