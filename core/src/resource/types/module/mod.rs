//! `module`: loads or unloads a kernel module, now and at boot.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Lint, Result};
use crate::host::{FileKind, Files, Host};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, properties};
use crate::resource::review::finding;
use crate::resource::system::layout::BootFiles;
use crate::resource::system::text_file::{self, Edits, TextFile};
use crate::resource::system::{command, entries, next_boot, sysupgrade};
use crate::resource::things::{Detail, Things};
use crate::resource::undo::{Step, Undo};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, ProviderInfo, Resource,
    RunCache, Writes, member,
};
use crate::text::lines;
use crate::value::Text;

mod kernel;
mod reason;

use kernel::{first_name, line_in};

properties! {
    /// Loads a module of the kernel, now and at boot.
    ///
    /// ```yaml
    ///     - module:
    ///         - tun: {}
    ///         - pcspkr: {ensure: absent}
    /// ```
    ///
    /// ## Limits
    ///
    /// - A module that is built into the kernel counts as present.
    /// - `absent` removes the module from all boot-time lists in `/etc`. To keep a device from
    ///   loading it, add a `blacklist` line in `/etc/modprobe.d`.
    pub(crate) struct Module {
        /// whether it is loaded
        ensure: Ensure = Ensure::Present,
        /// load it at boot too
        persist: bool = true,
    }
}

/// The observed state of a kernel module, and the changes it needs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    is_loaded: bool,
    /// Whether the module must be loaded or unloaded.
    live: bool,
    /// Whether the lists of modules to load at boot must change.
    file: bool,
}

/// The file that loads a module at boot, except on OpenWrt.
fn load_file(name: &str) -> String {
    format!("/etc/modules-load.d/{name}.conf")
}

impl Resource for Module {
    const NAME: &'static str = "module";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("linux")];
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
        let is_loaded = !host.is_offline() && kernel::has(&cx.common.name, cx.cache, host)?;
        let wanted = self.ensure == Ensure::Present;
        let is_visible =
            host.stat_target("/proc/self")?.is_some() || host.stat_target("/sys/module")?.is_some();
        Ok(State {
            is_loaded,
            live: is_loaded != wanted && (is_visible || !self.persist) && !host.is_in_chroot(),
            file: !self.edits(cx, host)?.is_empty(),
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<State> {
        (seen.live || seen.file).then(|| seen.clone())
    }

    fn carry_out(&self, cx: &Context<'_, Self>, to: &State, host: &mut dyn Host) -> Result<Done> {
        self.check_preconditions(cx, to, host)?;
        if to.live {
            let program = match self.ensure {
                Ensure::Present => &["modprobe"],
                Ensure::Absent => cx.cache.layout(host)?.unload,
            };
            let name = &*cx.common.name;
            if let Err(error) = command::run(&[program, &[name]].concat(), host) {
                return Err(match reason::find(name, cx.cache, host) {
                    Ok(Some(reason)) => error.with_hint(&reason),
                    _ => error,
                });
            }
        }
        self.edits(cx, host)?.write(cx.cache, host)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        to: &State,
        host: &dyn Host,
    ) -> Result<()> {
        let name = &*cx.common.name;
        if to.live && to.is_loaded && kernel::is_built_in(name, cx.cache, host)? {
            let text = format!("{name} is built into this kernel, and cannot be unloaded");
            return Err(Error::invalid(text));
        }
        Ok(())
    }

    fn undo(&self, cx: &Context<'_, Self>, _: &State, to: &State, _: &dyn Host) -> Result<Undo> {
        let step = || Undo::by(Step::Module((*cx.common.name).into(), to.is_loaded));
        Ok(to.live.then(step).unwrap_or_default())
    }

    fn warnings(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Vec<String> {
        next_boot::unless_persistent(self.persist, &cx.common.name, host)
    }

    fn difference(&self, cx: &Context<'_, Self>, _: &State, host: &dyn Host) -> Option<Difference> {
        Some(self.edits(cx, host).ok()?.difference(host))
    }

    fn deltas(
        &self,
        _: &Context<'_, Self>,
        _: &State,
        to: &State,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        let (now, at_boot) = match self.ensure {
            Ensure::Present => ("load", "add"),
            Ensure::Absent => ("unload", "remove"),
        };
        if to.live {
            deltas.act(now, "");
        }
        if to.file {
            deltas.act(at_boot, "boot entry");
        }
    }

    fn dry_run_message(&self, to: &State) -> Cow<'static, str> {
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
        Details::of(&fields)
    }
}

impl Interaction for Module {
    const DONE: &'static str = "is loaded";
    const OF_THE_SYSTEM: bool = true;

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let name = &*common.name;
        let file = self.persist.then(|| load_file(name));
        let name = name.replace('-', "_");
        to.system_entry("module", &name, &file.unwrap_or_default(), self.ensure);
    }

    fn is_watched(&self, _: &Common, _: &RunCache, _: &dyn Host) -> bool {
        self.ensure == Ensure::Absent && self.persist
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        let list = |places| lists_with_module(places, &common.name, cache, host);
        let lists = cache.layout(host).and_then(|it| list(it.packaged_modules));
        let mut lists = lists.unwrap_or_default();
        lists.retain(|_| !is_blacklisted(&common.name, host));
        let packaged = lists.iter().filter(|path| !path.starts_with("/etc/"));
        let remedy = "override it with an empty file of that name in /etc/modules-load.d";
        let text = |path| format!("{path} loads the module at boot: {remedy}");
        (packaged.map(|path| finding(Lint::LoadedAtBoot, text(path), true))).collect()
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        let places = cx.cache.layout(host)?.modules;
        let paths = match self.ensure {
            _ if !self.persist => Vec::new(),
            Ensure::Present => {
                sysupgrade::list(cx.cache, host, to)?;
                [own_list(&cx.common.name, places, host)?].into()
            }
            Ensure::Absent => lists_with_module(places, &cx.common.name, cx.cache, host)?,
        };
        paths.iter().try_for_each(|path| to.followed(path, host))
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let (name, is_present) = (&*common.name, self.ensure == Ensure::Present);
        to.flag(
            format!("`ensure` of module {}", name.replace('-', "_")),
            is_present,
        );
        if !self.persist {
            return;
        }
        for own in [load_file(name), format!("/etc/modules.d/{name}")] {
            to.entry(&own, Self::NAME, is_present);
        }
        if !is_present {
            to.entry("/etc/modules", Self::NAME, false);
        }
    }

    fn edited(
        &self,
        common: &Common,
        _: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let key = common.name.replace('-', "_");
        let line = (self.ensure == Ensure::Present).then_some(&*common.name);
        // Accept an existing line even if it also has module parameters.
        let is_listed = !entries::Entries::parse(old, first_name)
            .get(&key)
            .is_empty();
        Some(if is_listed == line.is_some() {
            old.into()
        } else {
            entries::set(old, first_name, &key, line)
        })
    }
}

impl Module {
    /// The file edits that control whether the module is loaded at boot.
    fn edits<'a>(&self, cx: &Context<'a, Self>, host: &dyn Host) -> Result<Edits<'a>> {
        let (name, places) = (&*cx.common.name, cx.cache.layout(host)?.modules);
        let mut edits = Edits::default();
        let paths = match self.ensure {
            _ if !self.persist => Vec::new(),
            Ensure::Present => {
                let own = own_list(name, places, host)?;
                sysupgrade::keep(&[&own], cx.cache, host, &mut edits)?;
                let is_listed = line_in(&own, first_name, name, cx.cache, host)?.is_some();
                Vec::from_iter((!is_listed).then_some(own))
            }
            Ensure::Absent => lists_with_module(places, &cx.common.name, cx.cache, host)?,
        };
        let line = (self.ensure == Ensure::Present).then_some(name);
        let edit =
            move |old: &[u8]| Ok(entries::set(old, first_name, &name.replace('-', "_"), line));
        for path in paths {
            edits.add(TextFile::at(&path, host)?, Box::new(edit));
        }
        Ok(edits)
    }
}

/// The files that load the module at boot.
fn lists_with_module(
    places: &[BootFiles],
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Vec<String>> {
    let mut lists = Vec::new();
    for files in places {
        for path in files.paths(None, host)? {
            let is_file = host
                .stat_target(&path)?
                .is_some_and(|it| it.kind == FileKind::Regular);
            if is_file && line_in(&path, first_name, name, cache, host)?.is_some() {
                lists.push(path);
            }
        }
    }
    Ok(lists)
}

/// Whether the administrator keeps a module from loading at boot.
fn is_blacklisted(name: &str, host: &dyn Host) -> bool {
    let name = name.replace('-', "_");
    let bars = |line: &[u8]| {
        let line = lines::text(line).replace('-', "_");
        let mut words = line.split_whitespace();
        matches!(words.next(), Some("blacklist" | "install")) && words.next() == Some(&name)
    };
    let paths = BootFiles::Folders(&["/etc/modprobe.d"], ".conf").paths(None, host);
    let read = |path: &String| text_file::read(path, host).unwrap_or_default();
    (paths.iter().flatten()).any(|path| lines::split(&read(path)).any(bars))
}

/// The file in which to list a new module. Uses the first location in `places` that exists, or else
/// the last.
fn own_list(name: &str, places: &[BootFiles], host: &dyn Host) -> Result<String> {
    let mut path = String::new();
    for place in places {
        let (folders, ending) = match *place {
            BootFiles::File(file) => return Ok(file.into()),
            BootFiles::Folders(folders, ending) => (folders, ending),
        };
        for folder in folders {
            path = format!("{folder}/{name}{ending}");
            if host.stat_target(folder)?.is_some() {
                return Ok(path);
            }
        }
    }
    Ok(path)
}
