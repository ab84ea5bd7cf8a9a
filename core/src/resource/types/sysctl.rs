//! `sysctl`: a parameter of the running kernel, and the file that sets it at the next boot.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Content, Host};
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, Path, properties};
use crate::resource::system::entries;
use crate::resource::{Common, Context, Details, Difference, Done, Offer, Resource, member};

properties! {
    /// Sets a parameter of the kernel, now and at boot.
    ///
    /// In a chroot, or without /proc, only the file for the next boot is written.
    ///
    /// ```yaml
    ///     - sysctl:
    ///         - net.ipv4.ip_forward: {value: "1"}
    /// ```
    pub struct Sysctl<T> {
        /// whether the parameter is set; absent only removes it from the file
        ensure: Ensure = Ensure::Present,
        /// the value
        value: Option<T>,
        /// set it at boot too
        persist: bool = true,
        /// the file for the next boot
        file: Path = "/etc/sysctl.d/99-ccm.conf".into(),
    }
}

/// Where the kernel has its parameters.
const PARAMETERS: &str = "/proc/sys";

/// What differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wrong {
    /// The value of the running kernel.
    live: bool,
    /// The line in the file.
    file: bool,
}

impl Resource for Sysctl {
    const NAME: &'static str = "sysctl";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("linux")];
    const DONE: &'static str = "is set";
    type State = (Option<String>, Wrong);
    type Action = Wrong;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"._-/:*".contains(&letter);
        let name = &*common.name;
        if !name.bytes().all(is_plain) || name.contains("..") || name.starts_with(['.', '/']) {
            let text = format!("{name:?} is not the name of a parameter, as net.ipv4.ip_forward");
            return Err(common.name_fault(text));
        }
        match (read.ensure, &read.value) {
            (Ensure::Present, None) => Err(block.fault("value", "value is required")),
            _ => Ok(()),
        }
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<Self::State> {
        let name = &*cx.common.name;
        let path = live_path(name);
        let live = match host.stat_target(&path)? {
            Some(_) => Some(words(&String::from_utf8_lossy(&host.read(&path, 1 << 16)?))),
            None => None,
        };
        let wanted = words(self.value.as_deref().unwrap_or_default());
        if wanted.contains(['\n', '\r']) {
            return Err(Error::invalid("value must be a single line"));
        }
        let lines = entries::read(&self.file, host)?;
        let line = self.line(name);
        let is_managed = self.persist || self.ensure == Ensure::Absent;
        let is_it = |line: &str| sets(line, name);
        let is_right = entries::is_right(&lines, &is_it, line.as_deref());
        let has_kernel = host.stat_target(PARAMETERS)?.is_some() && !host.is_in_chroot();
        let is_live = self.ensure == Ensure::Present && (has_kernel || !self.persist);
        let wrong = Wrong {
            live: is_live && live.as_deref() != Some(&*wanted),
            file: is_managed && !is_right,
        };
        Ok((live, wrong))
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &Self::State) -> Option<Wrong> {
        (seen.1.live || seen.1.file).then_some(seen.1)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        wrong: &Wrong,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let name = &*cx.common.name;
        self.foresee(cx, wrong, host)?;
        if wrong.live {
            let value = format!("{}\n", self.value.as_deref().unwrap_or_default().trim());
            let content = Content::Bytes(value.as_bytes());
            host.write(&live_path(name), content, &Attributes::default())?;
        }
        if wrong.file {
            let above = Attributes::of_mode(0o755);
            crate::resource::system::paths::make_parents(&self.file, &above, host)?;
            let line = self.line(name);
            entries::set(&self.file, &|line| sets(line, name), line.as_deref(), host)?;
        }
        Ok(Done::default())
    }

    fn foresee(&self, cx: &Context<'_, Self>, wrong: &Wrong, host: &dyn Host) -> Result<()> {
        let name = &*cx.common.name;
        if wrong.live && host.stat_target(&live_path(name))?.is_none() {
            let text = format!("this kernel has no parameter {name}: a module may be missing");
            return Err(Error::invalid(text).with_missing(name));
        }
        Ok(())
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        wrong: &Wrong,
        host: &dyn Host,
    ) -> Option<Difference> {
        let name = &*cx.common.name;
        let line = self.line(name);
        wrong.file.then(|| {
            entries::difference(&self.file, &|line| sets(line, name), line.as_deref(), host)
        })
    }

    fn dry_run_message(wrong: &Wrong) -> Cow<'static, str> {
        match wrong {
            Wrong { live: true, .. } => "Would have set the parameter".into(),
            Wrong { live: false, .. } => {
                "Would have changed the parameter for the next boot".into()
            }
        }
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &Self::State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("value", seen.0.as_deref()),
        ];
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}

impl Sysctl {
    /// The line in the file; `None` if there must be none.
    fn line(&self, name: &str) -> Option<String> {
        let value = words(self.value.as_deref().unwrap_or_default());
        (self.ensure == Ensure::Present).then(|| format!("{name} = {value}"))
    }
}

/// The file of a parameter. In a name with slashes, a dot is part of the name of a device.
fn live_path(name: &str) -> String {
    let path = if name.contains('/') {
        name.to_string()
    } else {
        name.replace('.', "/")
    };
    format!("{PARAMETERS}/{path}")
}

/// Whether a line of the file sets a parameter.
fn sets(line: &str, name: &str) -> bool {
    let key = line.split_once('=').map_or("", |(key, _)| key.trim());
    live_path(key.trim_start_matches('-')) == live_path(name)
}

/// The kernel separates the parts of a value with tabs.
fn words(value: &str) -> String {
    value.split_ascii_whitespace().collect::<Vec<_>>().join(" ")
}
