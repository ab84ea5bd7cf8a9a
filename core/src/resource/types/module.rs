//! `module`: a module of the kernel, now and at the next boot.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Command, Host};
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, properties};
use crate::resource::system::{command, entries};
use crate::resource::{Common, Context, Details, Done, Offer, Resource, member};
use crate::value::Text;

properties! {
    /// Loads a module of the kernel, now and at boot.
    ///
    /// In a chroot, or without /proc and /sys, only the file for the next boot is written.
    ///
    /// ```yaml
    ///     - module:
    ///         - tun: {}
    ///         - pcspkr: {ensure: absent}
    /// ```
    pub struct Module {
        /// whether it is loaded
        ensure: Ensure = Ensure::Present,
        /// load it at boot too
        persist: bool = true,
    }
}

/// The directories with the modules to load at boot, of systemd and OpenRC and of OpenWrt, and the
/// ends of the names in them.
const FOLDERS: [(&str, &str); 2] = [("/etc/modules-load.d", ".conf"), ("/etc/modules.d", "")];
/// The list for machines without such a directory.
const LIST: &str = "/etc/modules";

/// What differs.
#[derive(Clone, Debug, PartialEq)]
pub struct State {
    is_loaded: bool,
    /// Load or unload it.
    live: bool,
    /// The file for the next boot, if it must change.
    file: Option<String>,
}

impl Resource for Module {
    const NAME: &'static str = "module";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("linux")];
    const DONE: &'static str = "is loaded";
    type State = State;
    type Action = State;

    fn check(_: &mut Self, common: &Common, _: &Block<'_>) -> Result<()> {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"_-".contains(&letter);
        if common.name.bytes().all(is_plain) && !common.name.starts_with('-') {
            return Ok(());
        }
        let text = format!("{:?} is not the name of a module", &*common.name);
        Err(common.name_fault(text))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &*cx.common.name;
        // A module that is built in has a directory too, if it has parameters.
        let directory = format!("/sys/module/{}", name.replace('-', "_"));
        let is_loaded = host.stat_target(&directory)?.is_some()
            || loaded(&entries::read("/proc/modules", host)?, name);
        let wanted = self.ensure == Ensure::Present;
        let path = file(name, host)?;
        let lines = entries::read(&path, host)?;
        let text = wanted.then_some(name);
        let is_right = entries::is_right(&lines, &|line| is_same(line, name), text);
        let is_visible =
            host.stat_target("/proc/self")?.is_some() || host.stat_target("/sys/module")?.is_some();
        let has_kernel = is_visible && !host.is_in_chroot();
        Ok(State {
            is_loaded,
            live: is_loaded != wanted && (has_kernel || !self.persist),
            file: (self.persist && !is_right).then_some(path),
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.live || seen.file.is_some()).then(|| seen.clone())
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        let name = &*cx.common.name;
        let wanted = self.ensure == Ensure::Present;
        if to.live {
            let arguments: &[&str] = if wanted { &[name] } else { &["-r", name] };
            let command = Command {
                program: "modprobe".to_string(),
                arguments: arguments.iter().map(ToString::to_string).collect(),
                environment: command::environment(host),
                ..Command::default()
            };
            let output = host.run(&command)?;
            if output.code != 0 {
                let text = format!("modprobe exited {}", output.code);
                return Err(Error::invalid(text).with_output(command::said(&output)));
            }
        }
        if let Some(path) = &to.file {
            entries::set(
                path,
                &|line| is_same(line, name),
                wanted.then_some(name),
                host,
            )?;
        }
        Ok(Done::default())
    }

    fn dry_run_message(to: &State) -> Cow<'static, str> {
        match (to.live, to.is_loaded) {
            (true, false) => "Would have loaded the module",
            (true, true) => "Would have unloaded the module",
            (false, _) => "Would have changed what is loaded at boot",
        }
        .into()
    }

    fn state_name(seen: &State) -> Text {
        if seen.is_loaded { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("loaded", Some(seen.is_loaded)),
        ];
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}

/// Whether `/proc/modules` has a module.
fn loaded(lines: &[String], name: &str) -> bool {
    let first = |line: &String| {
        line.split(' ')
            .next()
            .is_some_and(|word| is_same(word, name))
    };
    lines.iter().any(first)
}

/// The kernel writes `_` where a name may have `-`.
fn is_same(line: &str, name: &str) -> bool {
    line.trim().replace('-', "_") == name.replace('-', "_")
}

/// The file that loads a module at boot.
fn file(name: &str, host: &dyn Host) -> Result<String> {
    let mut found = Vec::new();
    for (folder, end) in FOLDERS {
        if host.stat_target(folder)?.is_some() {
            found.push(format!("{folder}/{name}{end}"));
        }
    }
    Ok(found.into_iter().next().unwrap_or_else(|| LIST.to_string()))
}
