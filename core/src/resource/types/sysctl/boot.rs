//! The files that set a parameter at boot. If several files set it, the last one read wins.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::Sysctl;
use super::file::Parameters;
use crate::error::Result;
use crate::host::Host;
use crate::resource::property::Ensure;
use crate::resource::system::document::{Document, Revision};
use crate::resource::system::layout::BootFiles;
use crate::resource::system::optional::{find, unless_refused};
use crate::resource::system::text_file::{Edits, TextFile};
use crate::resource::system::{next_boot, sysupgrade};
use crate::resource::{Context, Extent, Writes};
use crate::text::kernel_parameter::{self, is_shown_as, spaced};

/// The planned edits to the files that are read at boot, and any warnings.
#[derive(Default)]
pub(super) struct Boot {
    pub(super) edits: Edits<'static>,
    pub(super) warnings: Vec<String>,
    /// Whether the boot does not read the resource's file.
    pub(super) is_unread: bool,
}

/// The state for planning the boot file edits of one kernel parameter.
struct Parameter<'a> {
    cx: &'a Context<'a, Sysctl>,
    host: &'a dyn Host,
    /// The parameter's path below `/proc/sys`.
    key: String,
    /// The wanted value; `None` if the parameter must be absent.
    value: Option<String>,
    boot: Boot,
}

pub(super) fn plan(wanted: &Sysctl, cx: &Context<'_, Sysctl>, host: &dyn Host) -> Result<Boot> {
    let mut parameter = Parameter {
        cx,
        host,
        key: kernel_parameter::path(&cx.common.name),
        value: (wanted.ensure == Ensure::Present).then(|| wanted.spaced_value()),
        boot: Boot::default(),
    };
    if wanted.ensure == Ensure::Absent {
        parameter.set(&wanted.file)?;
        parameter.set(cx.cache.layout(host)?.last_parameters)?;
        parameter.name_remaining(&wanted.file)?;
    } else if wanted.persist {
        parameter.set(&wanted.file)?;
        parameter.override_later(&wanted.file)?;
        sysupgrade::keep(&[&wanted.file], cx.cache, host, &mut parameter.boot.edits)?;
    }
    Ok(parameter.boot)
}

/// Lists the files that set the parameter, and the files that must change.
pub(super) fn list(
    wanted: &Sysctl,
    cx: &Context<'_, Sysctl>,
    host: &dyn Host,
    to: &mut Writes,
) -> Result<()> {
    if wanted.ensure == Ensure::Present && !wanted.persist {
        return Ok(());
    }
    to.followed(&wanted.file, host)?;
    sysupgrade::list(cx.cache, host, to)?;
    let last = cx.cache.layout(host)?.last_parameters;
    let key = kernel_parameter::path(&cx.common.name);
    let (edits, last_file) = (plan(wanted, cx, host)?.edits, TextFile::at(last, host)?);
    let lines: Rc<Parameters> = cx.cache.document(last, host)?;
    let has_line = !lines.get(&key).is_empty();
    if has_line || edits.paths().any(|path| path == last_file.path) {
        to.followed(last, host)?;
    }
    edits.paths().for_each(|path| to.add(path, Extent::Foreign));
    Ok(())
}

impl Parameter<'_> {
    /// Plans an edit that sets or removes the parameter's line in a file.
    fn set(&mut self, path: &str) -> Result<()> {
        let line = line(&self.cx.common.name, self.value.as_deref());
        let file = TextFile::at(path, self.host)?;
        let old: Rc<Parameters> = file.document(self.cx.cache, self.host)?;
        if old.get(&self.key) != line.as_slice() {
            let key = self.key.clone();
            let set = move |file: &mut Parameters| {
                file.set(&key, line.as_deref());
                Ok(())
            };
            self.boot.edits.revise(file, Revision::of(set));
        }
        Ok(())
    }

    /// Plans edits so that no file read after `own`, the resource's file, overrides the value.
    fn override_later(&mut self, own: &str) -> Result<()> {
        let (cx, host) = (self.cx, self.host);
        let last = cx.cache.layout(host)?.last_parameters;
        let is_own = |path: &String| path == own || host.is_same_inode(path, own);
        let order = self.order(own)?;
        // systemd reads /etc/sysctl.conf only through a link in one of its folders.
        let has_systemd = host.stat_target("/run/systemd/system")?.is_some()
            || next_boot::first_program(host)?.is_some_and(|name| name == "systemd");
        let is_read = |path: &String| !has_systemd || path != LAST_FILE;
        let Some(at) = order.iter().position(|path| is_read(path) && is_own(path)) else {
            // A system that reads no folder gets the line in its only file too.
            if matches!(cx.cache.layout(host)?.parameters, [BootFiles::File(_)])
                && own.starts_with(FOLDER)
            {
                return self.set(last);
            }
            self.boot.is_unread = true;
            return Ok(());
        };
        for path in order.iter().skip(at).filter(|path| !is_own(path)) {
            if !self.has_other_value(path)? {
                continue;
            }
            // Override a package's file instead of editing it, because an upgrade would revert the
            // edit.
            if path == last || !path.starts_with("/etc/") {
                self.set(last)?;
            } else {
                self.comment_out(path, own)?;
            }
        }
        Ok(())
    }

    fn comment_out(&mut self, path: &str, own: &str) -> Result<()> {
        let file = TextFile::at(path, self.host)?;
        let warning = format!(
            "{} overrides the value in {own}: ccm comments out that line",
            file.path
        );
        if !self.boot.warnings.contains(&warning) {
            self.boot.warnings.push(warning);
        }
        let key = self.key.clone();
        let comment_out = move |file: &mut Parameters| {
            file.comment_out(&key);
            Ok(())
        };
        self.boot.edits.revise(file, Revision::of(comment_out));
        Ok(())
    }

    /// Warns if another file in `/etc` still sets a parameter that must be absent.
    fn name_remaining(&mut self, own: &str) -> Result<()> {
        let ours = [own, self.cx.cache.layout(self.host)?.last_parameters];
        let is_other = |path: &String| {
            path.starts_with("/etc/") && !ours.iter().any(|our| self.host.is_same_inode(path, our))
        };
        let others = self.order(own)?.into_iter().rev().filter(is_other);
        if let Some(path) = find(others, |path| self.has_other_value(path))? {
            self.boot
                .warnings
                .push(format!("{path} still sets the parameter at boot"));
        }
        Ok(())
    }

    /// The paths of all sysctl files, in the order in which they are read at boot. `own` is the
    /// resource's file.
    fn order(&self, own: &str) -> Result<Vec<String>> {
        let mut order = Vec::new();
        for files in self.cx.cache.layout(self.host)?.parameters {
            order.extend(files.paths(Some(own), self.host)?);
        }
        Ok(order)
    }

    fn has_other_value(&self, path: &str) -> Result<bool> {
        // Skip a file if access is denied. That happens only to non-root users, who could not
        // correct it anyway.
        let Some(file) = unless_refused(self.cx.cache.document(path, self.host))? else {
            return Ok(false);
        };
        Ok(sets_other_value(&file, &self.key, self.value.as_deref()))
    }
}

fn sets_other_value(file: &Parameters, key: &str, value: Option<&str>) -> bool {
    let lines = file.get(key);
    let found = lines.last().and_then(|line| line.split_once('='));
    found.is_some_and(|(_, found)| !value.is_some_and(|it| is_shown_as(it, &spaced(found))))
}

/// Returns the content that [`Parameter::override_later`] leaves in a later file: a conflicting
/// setting is commented out.
pub(super) fn without_other_value(old: &[u8], name: &str, value: &str) -> Option<Vec<u8>> {
    let key = kernel_parameter::path(name);
    let mut file = Parameters::parse(&Rc::new(old.into())).ok()?;
    if sets_other_value(&file, &key, Some(value)) {
        file.comment_out(&key);
    }
    Some(file.to_bytes())
}

/// The line that sets a parameter; `None` without a value.
pub(super) fn line(name: &str, value: Option<&str>) -> Option<String> {
    // Use the slash form if a device name contains a dot: only that form means the same to every
    // `sysctl` implementation.
    let key = kernel_parameter::path(name);
    let name = if key.contains('.') { &key } else { name };
    Some(format!("{name} = {}", value?))
}

/// Returns the file content with the parameter set, or removed if `value` is `None`.
pub(super) fn edited(old: &[u8], name: &str, value: Option<&str>) -> Option<Vec<u8>> {
    let (key, line) = (kernel_parameter::path(name), line(name, value));
    let mut file = Parameters::parse(&Rc::new(old.into())).ok()?;
    if file.get(&key) != line.as_slice() {
        file.set(&key, line.as_deref());
    }
    Some(file.to_bytes())
}

/// The directory for the administrator's own settings.
pub(super) const FOLDER: &str = "/etc/sysctl.d";
/// The main settings file. Systems that read it do so after [`FOLDER`].
pub(super) const LAST_FILE: &str = "/etc/sysctl.conf";
