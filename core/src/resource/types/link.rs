//! `link`: a symbolic link.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result};
use crate::host::{Attributes, FileKind, Files, Host, Owners, Stat};
use crate::resource::effects::{Effects, Foreseen, Freedom};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, Path, properties};
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, Ownership, Retire, Site, digest,
};
use crate::resource::system::managed::with_parents;
use crate::resource::system::owner::Inherited;
use crate::resource::system::paths::{make_parents, missing_parents, require_path};
use crate::resource::system::{real_path, settings};
use crate::resource::things::{Detail, Mark, Noun, Things, path_key};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Done, Doubt, Planned, ProviderInfo, Resource,
    Writes, member,
};
use crate::text::path;
use crate::value::Text;

properties! {
    /// Manages a symbolic link.
    ///
    /// ```yaml
    ///     - link:
    ///         - /etc/resolv.conf: {target: /run/resolv.conf}
    ///         - /etc/old: {ensure: absent}
    ///         - /var/spool: {target: /tmp, remove_directory: true}
    /// ```
    ///
    /// ## Who owns a created symlink
    ///
    /// A new link, and the directories that `parents` creates, get the same owner as a new
    /// `file`.
    ///
    /// ## Limits
    ///
    /// `remove_directory` moves nothing to the target. It is refused if the directory contains
    /// a mount, the target, ccm's state or a path of an earlier resource.
    pub(crate) struct Link<T> {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// where the link leads; a relative path starts from the directory of the link
        target: Option<Path<T>>,
        /// replace a file, but not a directory
        force: bool = false,
        /// replace a directory, and remove everything in it
        remove_directory: bool = false,
        /// create missing directories above the path
        parents: bool = false,
    }
}

/// The observed state of the link's path.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum State {
    /// The path does not exist.
    Missing,
    /// A symlink to this target.
    Link(String),
    /// The path exists but is not a symlink.
    Other,
}

/// The change to make to the link.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Make the link.
    Create,
    /// Point the link at the wanted target.
    Change,
    /// Put the link in the place of a file or directory.
    Replace,
    /// Remove the link.
    Remove,
}

impl Resource for Link {
    const NAME: &'static str = "link";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
    const IS_PATH: bool = true;
    type State = State;
    type Action = Action;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        require_path(common)?;
        if read.remove_directory && &*common.name == "/" {
            let text = "`remove_directory` cannot be used on /";
            return Err(block.fault("remove_directory", text));
        }
        match (read.ensure, &read.target) {
            (Ensure::Present, None) => Err(block.fault(
                "target",
                "`target` is required: the path that the link points to",
            )),
            _ => Ok(()),
        }
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = &*cx.common.name;
        let refuse = |why| {
            let error = Error::invalid(format!("{path} {why}"));
            Err(error.lacking(LackKind::Removal, &format!("file#{path}")))
        };
        match host.stat(path)?.map(|found| found.kind) {
            None => Ok(State::Missing),
            Some(FileKind::Symlink) => host.read_link(path).map(State::Link),
            Some(_) if self.ensure == Ensure::Absent => Ok(State::Other),
            Some(FileKind::Directory) if self.remove_directory => Ok(State::Other),
            Some(FileKind::Directory) => refuse(
                "is a directory: set `remove_directory: true` to remove it with everything in it",
            ),
            Some(_) if !self.force => {
                refuse("is not a symlink: set `force: true` to replace it by a symlink")
            }
            Some(_) => Ok(State::Other),
        }
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Action> {
        match (self.ensure, seen) {
            (Ensure::Absent, State::Link(_)) => Some(Action::Remove),
            (Ensure::Absent, State::Missing | State::Other) => None,
            (Ensure::Present, State::Missing) => Some(Action::Create),
            (Ensure::Present, State::Other) => Some(Action::Replace),
            (Ensure::Present, State::Link(target)) => {
                (self.target.as_deref() != Some(target)).then_some(Action::Change)
            }
        }
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let path = &*cx.common.name;
        if *action == Action::Remove {
            host.remove(path)?;
            return Ok(Done::default());
        }
        self.check_preconditions(cx, action, host)?;
        cx.cache.run.early_homes.note(path, false, host);
        make_parents(path, &Attributes::default(), host)?;
        let target = self.target.as_deref().unwrap_or_default();
        if self.replaces_directory(path, host)? {
            host.replace_directory_by_link(path, target)?;
        } else {
            host.make_link(path, target)?;
        }
        let owner = Inherited::at(path, host)?.owning(Attributes::default());
        if owner.uid.is_some() {
            host.set_link_owner(path, &owner)?;
        }
        Ok(Done::default())
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        if self.replaces_directory(&cx.common.name, host)? {
            self.require_removable(cx, host)?;
        } else if *action == Action::Replace {
            self.require_other_target(&cx.common.name, host)?;
        }
        match missing_parents(&cx.common.name, host)?.first() {
            Some(parent) if !self.parents => {
                let text = format!("directory {parent} does not exist: `parents: true` creates it");
                Err(Error::invalid(text).lacking(LackKind::Path, parent))
            }
            _ => Ok(()),
        }
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        let target = self.target.as_deref().unwrap_or_default();
        match (action, seen) {
            (Action::Remove, _) => deltas.act("remove", ""),
            (_, State::Link(old)) => deltas.value("target", old, target),
            (_, State::Missing) => deltas.act("create", ""),
            (_, State::Other)
                if matches!(self.replaces_directory(&cx.common.name, host), Ok(true)) =>
            {
                deltas.value("type", "directory", "link");
            }
            (_, State::Other) => deltas.value("type", "file", "link"),
        }
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let is_moot = matches!(seen, State::Missing) && self.decide(cx, seen).is_none();
        Doubt::of_missing(&cx.common.name).filter(|_| is_moot)
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        let text = match action {
            Action::Create => "Would have created the link",
            Action::Change => "Would have changed the target of the link",
            Action::Replace if self.remove_directory && self.force => {
                "Would have replaced the file or directory by a link"
            }
            Action::Replace if self.remove_directory => {
                "Would have replaced the directory by a link"
            }
            Action::Replace => "Would have replaced the file by a link",
            Action::Remove => "Would have removed the link",
        };
        text.into()
    }

    fn unseen(&self) -> Cow<'static, str> {
        self.dry_run_message(&Action::Create)
    }

    fn state_name(seen: &State) -> Text {
        let is_link = matches!(seen, State::Link(_));
        if is_link { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let target = match seen {
            State::Link(target) => Some(&**target),
            State::Missing | State::Other => None,
        };
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("target", target),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Link {
    const PASSES_FOR_FILE: bool = true;
    const DONE: &'static str = "is created";

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let path = &*path_key(&common.name);
        if self.ensure != Ensure::Present {
            return to.mark(path, &[Mark::Unlinks]);
        }
        to.has(Noun::The("link"), path);
        to.mark(path, &[Mark::Link]);
        if self.force || self.remove_directory {
            to.mark(path, &[Mark::Replaces]);
        }
        if self.parents {
            to.names_parents(path);
        }
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        to.freedom = Freedom::Files;
        if let Some(target) = self.target.as_deref() {
            to.links.insert(change.common.name.clone(), target.into());
        }
    }

    fn writes(&self, cx: &Context<'_, Self>, _: &dyn Host, to: &mut Writes) -> Result<()> {
        to.file(&*cx.common.name);
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let path = &*common.name;
        let Some(target) = self
            .target
            .as_deref()
            .filter(|_| self.ensure == Ensure::Present)
        else {
            return to.value_in(path, "the link", "");
        };
        if self.remove_directory {
            to.empties(path);
        }
        to.link(path, target);
        if self.force {
            to.replaces(path, true);
        }
        if let ("/etc/localtime", Some((_, zone))) = (path, target.split_once("zoneinfo/")) {
            to.value(settings::TIME_ZONE, zone);
        }
    }

    fn may_create(path: &str, missing: &str) -> bool {
        // With `parents`, the resource creates the directories above the link.
        let below = path.strip_prefix(missing);
        below.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            || path::name(path) == missing
    }
}

impl Retire for Link {
    fn declare(&self, to: &mut Collector<'_>) {
        let path = &*path_key(&to.common().name);
        if self.ensure == Ensure::Present {
            let target = self.target.as_deref().unwrap_or_default();
            to.add(Declaration {
                origin: to.origin(|finder| matches!(finder.host.stat(path), Ok(None))),
                content: to.content(target.as_bytes()),
                is_secret: to.has_secret(target),
                ..Declaration::new(Self::NAME, path, &[], Ownership::IfCreated)
            });
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let found = finder.host.stat(&entry.name)?;
        let target = entry
            .is_secret
            .then(|| finder.host.read_link(&entry.name).ok());
        Ok(found.map(|_| Found {
            texts: Vec::from_iter(target.flatten()),
            ..Found::at(&entry.name, finder)
        }))
    }

    fn digest(entry: &Entry, finder: &Finder<'_>) -> Result<Option<String>> {
        Ok(Some(match finder.host.stat(&entry.name)? {
            Some(found) if found.kind == FileKind::Symlink => finder.placed(
                entry,
                digest(finder.host.read_link(&entry.name)?.as_bytes()),
            ),
            _ => String::new(),
        }))
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        _: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        (thing.entry).retirement(&[("ensure", "absent".into())], finder.host)
    }
}

impl Link {
    fn replaces_directory(&self, path: &str, host: &dyn Host) -> Result<bool> {
        let is_directory = |found: Stat| found.kind == FileKind::Directory;
        Ok(self.remove_directory && host.stat(path)?.is_some_and(is_directory))
    }

    /// Refuses to remove a directory with something in it that is still needed.
    fn require_removable(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<()> {
        let path = &*cx.common.name;
        let refuse = |why: String| {
            let error = Error::invalid(format!("{path} is not removed, since {why}"));
            Err(error.about("remove_directory"))
        };
        let target = self.absolute_target(path);
        let mut is_needed = host.is_same_inode(&target, path);
        // Also check intermediate paths: resolving the target may pass through the directory even
        // if it ends elsewhere.
        let (_, links) = real_path::with_links(&target, host)?;
        let folders = links.iter().map(|link| path::parent(link));
        for step in folders.chain(with_parents(&target).map(Into::into)) {
            is_needed |= real_path::is_within(&step, path, host)?;
        }
        if is_needed || is_mounted_from(&target, path, host)? {
            return refuse(format!("the target {target} would be removed with it"));
        }
        if let Some(state) = host.state_directory()
            && real_path::is_within(&state, path, host)?
        {
            return refuse(format!("ccm keeps its state in {state}"));
        }
        let mounts = if host.is_mount_point(path)? {
            [path.into()].into()
        } else {
            host.survey(path, &Owners::default())?.mounts.first
        };
        if let Some(mount) = mounts.first() {
            let refusal = refuse(format!("{mount} is a mount point: unmount it first"));
            return refusal.map_err(|it| it.lacking(LackKind::Removal, &format!("mount#{mount}")));
        }
        cx.cache.run.managed.require_no_failure(path, host)?;
        let mut conflicts = cx.cache.run.conflicts.borrow_mut();
        match conflicts.user_of(path, cx.options.noop, host) {
            Some(earlier) => refuse(format!(
                "{earlier} needs it: move the link earlier in the manifest"
            )),
            None => Ok(()),
        }
    }

    fn absolute_target(&self, path: &str) -> String {
        match self.target.as_deref().unwrap_or_default() {
            absolute if path::is_absolute(absolute) => absolute.into(),
            relative => format!("{}/{relative}", path::parent(path)),
        }
    }

    /// Refuses to replace a file with a link to itself. For example, `/bin/x` may be the same file
    /// as `/usr/bin/x`.
    fn require_other_target(&self, path: &str, host: &dyn Host) -> Result<()> {
        let target = self.absolute_target(path);
        if real_path::is_within(&target, path, host)? {
            let text = format!("{target} is the file {path} itself, which the link would destroy");
            return Err(Error::invalid(text).about("target"));
        }
        Ok(())
    }
}

/// Whether `target` refers, through a bind mount, to `directory` or one of its subdirectories.
fn is_mounted_from(target: &str, directory: &str, host: &dyn Host) -> Result<bool> {
    let (target, mut is_on_mount) = (real_path::of(target, host)?, false);
    if host.stat(&target)?.is_none() {
        return Ok(false);
    }
    for above in with_parents(&target).filter(|it| !it.is_empty()) {
        is_on_mount |= host.is_mount_point(above)?;
    }
    let mut waiting = Vec::from_iter(is_on_mount.then(|| String::from(directory)));
    while let Some(path) = waiting.pop() {
        if host
            .stat(&path)?
            .is_none_or(|it| it.kind != FileKind::Directory)
        {
            continue;
        }
        if host.is_same_inode(&path, &target) {
            return Ok(true);
        }
        if !host.is_mount_point(&path)? {
            waiting.extend(
                host.list(&path)?
                    .iter()
                    .map(|name| path::join(&[&path, name])),
            );
        }
    }
    Ok(false)
}
