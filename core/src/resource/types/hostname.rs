//! `hostname`: the name of this machine.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::{Attributes, Content, Host};
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::{Common, Context, Details, Done, Offer, Resource};
use crate::value::Text;

properties! {
    /// Sets the name of this machine.
    ///
    /// In a chroot, or without /proc, only the name for the next boot is stored.
    ///
    /// ```yaml
    ///     - hostname:
    ///         - router7: {ensure: present}
    /// ```
    pub struct Hostname {
        /// the only possible state
        ensure: Ensure = Ensure::Present,
        /// keep the name after a reboot
        persist: bool = true,
    }
}

keywords! {
    /// The states of a hostname.
    pub enum Ensure {
        /// The machine has this name.
        Present = "present",
    }
}

/// Where the kernel has the name.
const KERNEL: &str = "/proc/sys/kernel/hostname";
/// Where the name is stored for the next boot.
const STORED: &str = "/etc/hostname";

/// The names in the two files; `None` if a file does not exist.
#[derive(Debug, PartialEq)]
pub struct State {
    kernel: Option<String>,
    stored: Option<String>,
}

impl Resource for Hostname {
    const NAME: &'static str = "hostname";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("posix")];
    type State = State;
    type Action = Vec<&'static str>; // the files to write

    fn check(_: &mut Self, common: &Common, _: &Block<'_>) -> Result<()> {
        if is_valid(&common.name) {
            return Ok(());
        }
        Err(common.name_fault(format!(
            "{:?} is not a valid hostname: use up to 64 letters, digits and -, with . between labels",
            common.name
        )))
    }

    fn observe(&self, _: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let read = |path| -> Result<Option<String>> {
            Ok(match host.stat_target(path)? {
                Some(_) => Some(name_in(&host.read(path, 4096)?)),
                None => None,
            })
        };
        let is_for_next_boot = self.persist && host.is_in_chroot();
        Ok(State {
            kernel: read(KERNEL)?.filter(|_| !is_for_next_boot),
            stored: read(STORED)?,
        })
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Self::Action> {
        let differs = |name: &Option<String>| name.as_deref() != Some(&*cx.common.name);
        // Without /proc, the stored name is enough. If it must not be stored, nothing is left,
        // which is an error.
        let needs_kernel = seen.kernel.is_some() || !self.persist;
        let files = [
            (needs_kernel && differs(&seen.kernel)).then_some(KERNEL),
            (self.persist && differs(&seen.stored)).then_some(STORED),
        ];
        let files: Vec<_> = files.into_iter().flatten().collect();
        (!files.is_empty()).then_some(files)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        files: &Self::Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let line = format!("{}\n", cx.common.name);
        for file in files {
            let mode = (*file == STORED).then_some(0o644);
            let attributes = Attributes {
                mode,
                ..Attributes::default()
            };
            host.write(file, Content::Bytes(line.as_bytes()), &attributes)?;
        }
        Ok(Done::default())
    }

    fn dry_run_message(_: &Self::Action) -> Cow<'static, str> {
        "Would have set the hostname".into()
    }

    fn state_name(_: &State) -> Text {
        "present".into()
    }

    fn details(&self, _: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let name = |name: &Option<String>| name.as_deref().unwrap_or_default().into();
        Details::Metadata(alloc::vec![
            ("name", name(&seen.kernel)),
            ("stored", name(&seen.stored)),
            ("provider", "posix".into()),
        ])
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }
}

/// The name in a file. In `/etc/hostname`, comments can come before it.
fn name_in(file: &[u8]) -> String {
    let text = String::from_utf8_lossy(file);
    let mut lines = text.lines().map(str::trim);
    let name = lines.find(|line| !line.is_empty() && !line.starts_with('#'));
    name.unwrap_or_default().to_string()
}

/// Whether a name consists of labels that are valid in DNS. The kernel allows 64 characters.
fn is_valid(name: &str) -> bool {
    let is_label = |label: &str| {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || letter == b'-';
        (1..=63).contains(&label.len())
            && label.bytes().all(is_plain)
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    name.len() <= 64 && name.split('.').all(is_label)
}
