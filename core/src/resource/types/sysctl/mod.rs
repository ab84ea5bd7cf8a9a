//! `sysctl`: a parameter of the running kernel, and the file that sets it at the next boot.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Lint, Result};
use crate::host::{Attributes, Content, Files, Host};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, Path, properties};
use crate::resource::review::finding;
use crate::resource::system::{next_boot, settings};
use crate::resource::things::{Detail, Mark, Noun, Things, key, path_key};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, ProviderInfo, Resource,
    RunCache, Writes, member,
};
use crate::text::kernel_parameter::{self, is_shown_as, spaced};
use crate::text::path;

mod boot;
mod file;
mod retire;

properties! {
    /// Sets a parameter of the kernel, now and at boot.
    ///
    /// ```yaml
    ///     - sysctl:
    ///         - net.ipv4.ip_forward: {value: "1"}
    /// ```
    ///
    /// ## Conflicting files
    ///
    /// At boot, a sysctl file read later may override your value. If that file is in `/etc`,
    /// ccm comments its line out. If it is a package's, ccm repeats the parameter in a file
    /// read last.
    ///
    /// ## Limits
    ///
    /// - A name cannot contain `*`.
    /// - If the kernel rounds a value, give the rounded value, or each dry run reports a
    ///   change.
    /// - A write-only parameter is set when its line in `file` changes. With `persist: false`,
    ///   every run sets it.
    pub(crate) struct Sysctl<T> {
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

/// The directory in which the kernel exposes its parameters.
const PARAMETERS: &str = "/proc/sys";

/// Where the parameter differs from the desired state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Wrong {
    /// Whether the running kernel's value differs.
    live: bool,
    /// Whether a file that is read at boot must change.
    file: bool,
}

impl Resource for Sysctl {
    const NAME: &'static str = "sysctl";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("linux")];
    /// The value in the running kernel, and what must change.
    type State = (Option<String>, Wrong);
    type Action = Wrong;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let is_plain = |letter: u8| letter.is_ascii_alphanumeric() || b"._-/:*".contains(&letter);
        let name = &*common.name;
        let leaves = name.contains("..") || kernel_parameter::path(name).contains("..");
        if !name.bytes().all(is_plain) || leaves || name.starts_with(['.', '/']) {
            let text =
                format!("{name:?} is not the name of a parameter, such as net.ipv4.ip_forward");
            return Err(common.name_fault(text));
        }
        // An empty value is allowed: it clears a list.
        match (read.ensure, block.node("value")) {
            (Ensure::Present, None) => Err(block.fault("value", "value is required")),
            _ => Ok(()),
        }
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<Self::State> {
        let path = live_path(&cx.common.name);
        let live = live_value(&path, host);
        let file = !boot::plan(self, cx, host)?.edits.is_empty();
        if host.is_in_chroot() {
            return Ok((live, Wrong { live: false, file }));
        }
        let differs = match &live {
            Some(live) => !is_shown_as(&self.spaced_value(), live),
            None if host.stat_target(&path)?.is_some() => file || !self.persist,
            None => true,
        };
        let has_kernel = host.stat_target(PARAMETERS)?.is_some();
        let is_live = self.ensure == Ensure::Present && (has_kernel || !self.persist);
        Ok((
            live,
            Wrong {
                live: is_live && differs,
                file,
            },
        ))
    }

    fn decide(&self, _: &Context<'_, Self>, (_, wrong): &Self::State) -> Option<Wrong> {
        (wrong.live || wrong.file).then_some(*wrong)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        wrong: &Wrong,
        host: &mut dyn Host,
    ) -> Result<Done> {
        self.check_preconditions(cx, wrong, host)?;
        let (path, value) = (live_path(&cx.common.name), self.spaced_value());
        let before = live_value(&path, host);
        if wrong.live {
            let line = format!("{}\n", self.value.as_deref().unwrap_or_default().trim());
            host.write(
                &path,
                Content::Bytes(line.as_bytes()),
                &Attributes::default(),
            )?;
        }
        let mut done = boot::plan(self, cx, host)?.edits.write(cx.cache, host)?;
        // Warn if the kernel accepted the value but rounded or reformatted it.
        if let Some(shown) =
            live_value(&path, host).filter(|it| wrong.live && !is_shown_as(&value, it))
        {
            done.warnings.push(format!(
                "the kernel has stored {shown:?} instead of {value:?}"
            ));
            done.had_no_effect = !wrong.file && before == Some(shown);
        }
        Ok(done)
    }

    fn verify(
        &self,
        cx: &Context<'_, Self>,
        _: &Self::Action,
        _: &Done,
        host: &dyn Host,
    ) -> Result<Self::State> {
        let (live, wrong) = self.observe(cx, host)?;
        if wrong.file {
            let text =
                "failed to reach desired state: the sysctl files read at boot still need changes";
            return Err(Error::invalid(text));
        }
        Ok((live, wrong))
    }

    fn warnings(&self, cx: &Context<'_, Self>, _: &Self::State, host: &dyn Host) -> Vec<String> {
        let mut warnings = next_boot::unless_persistent(self.persist, &cx.common.name, host);
        warnings.extend(boot::plan(self, cx, host).unwrap_or_default().warnings);
        warnings
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        wrong: &Wrong,
        host: &dyn Host,
    ) -> Result<()> {
        let name = &*cx.common.name;
        if wrong.live && host.stat_target(&live_path(name))?.is_none() {
            let text = format!("this kernel has no parameter {name}: a module may be missing");
            return Err(Error::invalid(text).lacking(LackKind::Other, name));
        }
        Ok(())
    }

    fn difference(&self, cx: &Context<'_, Self>, _: &Wrong, host: &dyn Host) -> Option<Difference> {
        Some(boot::plan(self, cx, host).ok()?.edits.difference(host))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        (live, _): &Self::State,
        wrong: &Wrong,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        // Some values are secret, such as net.ipv4.tcp_fastopen_key and
        // net.ipv6.conf.all.stable_secret.
        let is_secret = cx.common.name.ends_with("_key") || cx.common.name.ends_with("secret");
        match live {
            _ if !wrong.live => {}
            Some(old) if !is_secret => deltas.value("value", old, &self.spaced_value()),
            _ => deltas.name("value"),
        }
        if wrong.file {
            let is_set = self.ensure == Ensure::Present;
            deltas.act(if is_set { "set" } else { "remove" }, "boot entry");
        }
    }

    fn dry_run_message(&self, wrong: &Wrong) -> Cow<'static, str> {
        match wrong {
            Wrong { live: true, .. } => "Would have set the parameter".into(),
            Wrong { live: false, .. } => {
                "Would have changed the parameter for the next boot".into()
            }
        }
    }

    fn details(&self, cx: &Context<'_, Self>, (live, _): &Self::State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("value", live.as_deref()),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Sysctl {
    const DONE: &'static str = "is set";

    fn is_watched(&self, common: &Common, _: &RunCache, _: &dyn Host) -> bool {
        self.ensure == Ensure::Present && self.persist && common.gives("file")
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        let cx = Context::after_run(common, cache);
        let is_unread = boot::plan(self, &cx, host).is_ok_and(|boot| boot.is_unread);
        let text = || {
            format!(
                "this system does not read {} at boot: omit `file`",
                &*self.file
            )
        };
        // Another program may load a file of its own, as ufw does.
        let is_for_boot = self.file.starts_with("/etc/sysctl");
        Vec::from_iter(is_unread.then(|| finding(Lint::UnreadDropIn, text(), is_for_boot)))
    }

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let (file, name) = (path_key(&self.file), kernel_parameter::path(&common.name));
        // `absent` only removes the line from its own `file`.
        let [stored, live] = [&*file, "live"].map(|holder| key(&[holder, "parameter", &name]));
        if self.ensure != Ensure::Present {
            to.removes(&stored);
            return to.removes(&live);
        }
        let holder = if self.persist { stored } else { live };
        to.has_in(Noun::The("parameter"), &key(&["parameter", &name]), &holder);
        if self.persist {
            to.mark(&file, &[Mark::Named, Mark::Filled]);
        }
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        boot::list(self, cx, host, to)
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let name = settings::parameter(&kernel_parameter::path(&common.name));
        let value = (self.ensure == Ensure::Present).then(|| self.spaced_value());
        if let Some(value) = &value {
            to.value(&*name, &**value);
        }
        if self.persist || value.is_none() {
            to.value_in(
                &self.file,
                name,
                boot::line(&common.name, value.as_deref()).unwrap_or_default(),
            );
            to.entry(&self.file, Self::NAME, value.is_some());
        }
        if self.persist && value.is_some() && path::parent(&self.file) == boot::FOLDER {
            to.entry(boot::LAST_FILE, Self::NAME, false);
            to.entry_in_any(boot::FOLDER, Self::NAME);
        }
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let value = (self.ensure == Ensure::Present).then(|| self.spaced_value());
        if path != &*self.file {
            let is_later =
                path == boot::LAST_FILE || (path.ends_with(".conf") && path > &*self.file);
            return is_later
                .then(|| boot::without_other_value(old, &common.name, &self.spaced_value()))?;
        }
        boot::edited(old, &common.name, value.as_deref())
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn entry_file(read: &Self::Read, _: &Common, _: &RunCache, _: &dyn Host) -> Option<String> {
        Some((*read.file).into())
    }
}

impl Sysctl {
    fn spaced_value(&self) -> String {
        spaced(self.value.as_deref().unwrap_or_default())
    }
}

fn live_path(name: &str) -> String {
    format!("{PARAMETERS}/{}", kernel_parameter::path(name))
}

/// The value in the running kernel; `None` if the parameter is missing or cannot be read. Read
/// errors are ignored, because some parameters return EIO or EINVAL by design. A real problem is
/// reported when the value is written.
fn live_value(path: &str, host: &dyn Host) -> Option<String> {
    if host.is_offline() {
        return None;
    }
    Some(spaced(&String::from_utf8_lossy(
        &host.read(path, 1 << 16).ok()?,
    )))
}
