//! `hostname`: the name of this machine.
//!
//! In an image of OpenWrt that has never booted, a script in `/etc/uci-defaults` sets the name.
//! With `--root` and in a chroot, `persist: false` does nothing.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::RefCell;

use crate::error::Result;
use crate::host::{Attributes, Content, Files, Host};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::system::layout::Settings;
use crate::resource::system::text_file::{self, Edits, TextFile};
use crate::resource::system::uci::{self, Setting};
use crate::resource::system::{entries, next_boot, settings};
use crate::resource::things::{Detail, Things};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, ProviderInfo, Resource,
    RunCache, Writes,
};
use crate::text::lines;
use crate::value::Text;

mod hosts;

use hosts::HOSTS;
pub use hosts::canonical;

properties! {
    /// Sets the name of this machine.
    ///
    /// ```yaml
    ///     - hostname:
    ///         - router7: {ensure: present}
    /// ```
    ///
    /// ## Where the name is stored
    ///
    /// The name goes to `/etc/hostname`, or on OpenWrt to `/etc/config/system`.
    ///
    /// The run that changes the name also replaces it in the line `127.0.1.1` of `/etc/hosts`,
    /// unless another resource writes that file. ccm warns if the file still has only the old
    /// name.
    ///
    /// ## What keeps the old name
    ///
    /// In the run that changes the name, the facts `host.info.hostname` and `host.info.fqdn`
    /// depend on where you read them. Properties marked * in this reference, such as `content`,
    /// get the new name. Conditions, hierarchy levels, data and other properties get the old
    /// one, with a warning. For those, keep the new name in `Data`.
    ///
    /// On OpenWrt, dnsmasq answers for the old name until reloaded, so let its `service`
    /// subscribe to this resource.
    pub(crate) struct Hostname {
        /// the only possible state
        ensure: Ensure = Ensure::Present,
        /// keep the name after a reboot
        persist: bool = true,
    }
}

keywords! {
    /// The states of a hostname.
    pub(crate) enum Ensure {
        /// The machine has this name.
        Present = "present",
    }
}

/// The file that holds the running kernel's hostname.
const KERNEL: &str = "/proc/sys/kernel/hostname";
/// Where the name is stored for the next boot.
const STORED: &str = "/etc/hostname";

/// The running and stored hostnames; each is `None` if its file does not exist.
#[derive(Debug, PartialEq)]
pub(crate) struct State {
    kernel: Option<String>,
    stored: Option<String>,
    /// Whether the running kernel's hostname must match too.
    needs_kernel: bool,
}

/// The new name of a machine that this run has renamed, and the name that it replaces in /etc/hosts.
#[derive(Debug, Default)]
pub(crate) struct Rename(RefCell<Option<(Text, Option<String>)>>);

impl Rename {
    fn note(&self, new: &Text, replaced: Option<String>, host: &dyn Host) {
        // In a plain chroot, the facts go on showing the machine around it.
        if host.is_offline() || !host.is_in_chroot() {
            self.0.replace(Some((new.clone(), replaced)));
        }
    }

    /// The new host name and its fully qualified form.
    pub(crate) fn names(&self, host: &dyn Host) -> Option<[Text; 2]> {
        crate::need!("hostname", None);
        let (new, replaced) = self.0.borrow().clone()?;
        let mut file = text_file::read(HOSTS, host).unwrap_or_default();
        // A dry run has not edited the file.
        if let Some(old) = replaced {
            file = hosts::with_new_name(&file, &old, &new);
        }
        let full = lines::split(&file).find_map(|line| canonical(&lines::text(line), &new));
        Some([new.clone(), full.map_or(new, Text::from)])
    }
}

/// The hostname configured for the next boot; `None` if it is unset or unreadable.
#[must_use]
pub fn at_boot(host: &dyn Host) -> Option<String> {
    let in_file = host.read(STORED, 4096).ok().map(|bytes| name_in(&bytes));
    let in_uci = || uci::system_option("hostname", &RunCache::default(), host).ok()?;
    in_file.filter(|name| !name.is_empty()).or_else(in_uci)
}

impl Resource for Hostname {
    const NAME: &'static str = "hostname";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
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

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let read = |path| -> Result<Option<String>> {
            Ok(match host.stat_target(path)? {
                Some(_) => Some(name_in(&host.read(path, 4096)?)),
                None => None,
            })
        };
        let is_running = !host.is_in_chroot();
        let kernel = if is_running { read(KERNEL)? } else { None };
        Ok(State {
            // Without /proc, the stored name is enough. With `persist: false`, a missing /proc is
            // an error.
            needs_kernel: is_running && (kernel.is_some() || !self.persist),
            kernel,
            stored: match cx.cache.layout(host)?.settings {
                Settings::Files => read(STORED)?,
                Settings::Uci => uci::system_option("hostname", cx.cache, host)?,
            },
        })
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Self::Action> {
        let differs = |name: &Option<String>| name.as_deref() != Some(&*cx.common.name);
        let files = [
            (seen.needs_kernel && differs(&seen.kernel)).then_some(KERNEL),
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
        let edits = self.edits(cx, host)?;
        let (name, mut warnings) = (&cx.common.name, Vec::new());
        // This comes first, since a later run would not know the old name.
        let replaced = hosts::replaced_name(self, name, cx.cache, host).filter(|old| {
            let edit = |file: &[u8]| Ok(hosts::with_new_name(file, old, name));
            let written = TextFile::at(HOSTS, host).and_then(|file| file.write(&edit, host));
            let warn = |error| warnings.push(format!("{HOSTS} keeps the old name: {error}"));
            written.map_err(warn).is_ok()
        });
        if files.contains(&KERNEL) {
            set_in_kernel(name, host)?;
        }
        let mut done = edits.write(cx.cache, host)?;
        done.warnings.append(&mut warnings);
        cx.cache.run.rename.note(name, replaced, host);
        Ok(done)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        _: &Self::Action,
        host: &dyn Host,
    ) -> Result<()> {
        self.edits(cx, host)?;
        if !cx.options.is_in_dry_child {
            let replaced = hosts::replaced_name(self, &cx.common.name, cx.cache, host);
            cx.cache.run.rename.note(&cx.common.name, replaced, host);
        }
        Ok(())
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let mut warnings = next_boot::unless_persistent(self.persist, &cx.common.name, host);
        if self.decide(cx, seen).is_some()
            && let Some(old) = hosts::outdated_name(self, &cx.common.name, host)
            && hosts::replaced_name(self, &cx.common.name, cx.cache, host).is_none()
        {
            warnings.extend(hosts::warning(&old, &cx.common.name, cx.cache, host));
        }
        warnings
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Self::Action,
        host: &dyn Host,
    ) -> Option<Difference> {
        let (name, mut edits) = (&*cx.common.name, self.edits(cx, host).ok()?);
        if let Some(old) = hosts::replaced_name(self, name, cx.cache, host) {
            let edit = move |file: &[u8]| Ok(hosts::with_new_name(file, &old, name));
            edits.add(TextFile::at(HOSTS, host).ok()?, Box::new(edit));
        }
        Some(edits.difference(host))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        files: &Self::Action,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        let (name, is_live) = (&*cx.common.name, files.contains(&KERNEL));
        if is_live {
            deltas.value("name", seen.kernel.as_deref().unwrap_or_default(), name);
        }
        if files.contains(&STORED) && !(is_live && seen.stored == seen.kernel) {
            deltas.value(
                "name at boot",
                seen.stored.as_deref().unwrap_or_default(),
                name,
            );
        }
        if hosts::replaced_name(self, name, cx.cache, host).is_some() {
            deltas.name(HOSTS);
        }
    }

    fn dry_run_message(&self, _: &Self::Action) -> Cow<'static, str> {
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
}

impl Interaction for Hostname {
    const HAS_THINGS: bool = false;
    const RENAMES: bool = true;

    fn things(&self, _: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        to.system_setting(&[STORED], &["hostname"]);
    }

    // A later role may write /etc/hosts.
    fn needs_later(&self, common: &Common, _: &RunCache, host: &dyn Host) -> bool {
        hosts::outdated_name(self, &common.name, host).is_some()
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        if self.persist && hosts::outdated_name(self, &cx.common.name, host).is_some() {
            to.followed(HOSTS, host)?;
        }
        match cx.cache.layout(host)?.settings {
            _ if !self.persist => Ok(()),
            Settings::Files => to.followed(STORED, host),
            Settings::Uci => uci::list_system(cx.cache, host, to),
        }
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        to.value(settings::parameter("kernel/hostname"), &*common.name);
        if self.persist {
            to.entry(STORED, Self::NAME, true);
            settings::system_option("hostname", &common.name, to);
        }
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let name = &*common.name;
        if path != STORED {
            return uci::with_system_option(old, "hostname", name);
        }
        Some(if name_in(old) == name {
            old.into()
        } else {
            with_name(old, name)
        })
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }
}

impl Hostname {
    /// The file edits that make the hostname persistent.
    fn edits<'a>(&self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Edits<'a>> {
        let name = &*cx.common.name;
        let mut edits = Edits::default();
        match cx.cache.layout(host)?.settings {
            _ if !self.persist => {}
            Settings::Files => {
                let edit = move |old: &[u8]| Ok(with_name(old, name));
                edits.add_if_needed(TextFile::at(STORED, host)?, Box::new(edit), host)?;
            }
            Settings::Uci => {
                let options = [("hostname", Setting::Option(name.into()))];
                edits = uci::system_edits(options.into(), cx.cache, host)?;
            }
        }
        Ok(edits)
    }
}

fn set_in_kernel(name: &str, host: &mut dyn Host) -> Result<()> {
    let line = format!("{name}\n");
    match host.write(
        KERNEL,
        Content::Bytes(line.as_bytes()),
        &Attributes::default(),
    ) {
        // Fall back to the system call, which works in containers where /proc/sys is read-only.
        Err(error) if !host.set_hostname(name) => Err(error),
        _ => Ok(()),
    }
}

/// Extracts the hostname from a file, skipping comments and blank lines.
fn name_in(file: &[u8]) -> String {
    let text = String::from_utf8_lossy(file);
    let name = text.lines().find(|line| has_name(line));
    name.unwrap_or_default().trim().to_string()
}

fn with_name(old: &[u8], name: &str) -> Vec<u8> {
    entries::set(old, |line| has_name(line).then(String::new), "", Some(name))
}

fn has_name(line: &str) -> bool {
    !matches!(line.trim().chars().next(), None | Some('#'))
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
