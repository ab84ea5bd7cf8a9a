//! `file`: a file or directory with its content, owner, group and mode.
//!
//! Comparing follows symlinks, so a symlink to a correct file is accepted. Changing never does: a
//! symlink is replaced by the file, or the resource fails if that could hide data. FIFOs and
//! devices are never opened.
//!
//! - `place` finds the path that is written, as for `follow: true`.
//! - `read` checks the properties of a manifest, `look` compares them with the machine and
//!   gives a `state`.
//! - `decide` chooses an action, and `act` carries it out.
//! - `tree` copies or purges a directory, and `keep` has the patterns of `purge`. `copied` joins
//!   a copy with the `file` resources for its paths.
//! - `owners` sets the owner and group recursively.
//! - `backup` keeps the old content. `desired_state` lists what the resource enforces.
//! - `block` changes a region of a file, and `settings` some of its keys. `values` has these keys,
//!   and `formats` lists the editors `ini`, `json` and `words`.
//! - `shared` caches a file that several resources edit, with an `index` for each format.

use alloc::borrow::Cow;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{ExpectedWrite, FileKind, Files, Host};
use crate::render::{Env, Field};
use crate::resource::effects::{Effects, Foreseen, Freedom};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::regex::Regex;
use crate::resource::property::{
    PropertyType, Purpose, RawText, Size, check_default_ensure, keywords, properties,
};
use crate::resource::system::download::Digest;
use crate::resource::system::optional::caused_by;
use crate::resource::system::sweep::Sweep;
use crate::resource::system::{ignored, numbered, real_path, submodule};
use crate::resource::things::{Detail, Things};
use crate::resource::undo::Undo;
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Done, Doubt, Extent, Privacy, ProviderInfo,
    Resource, RunCache, Writes,
};
use crate::text::path;
use crate::value::{Map, Text, show};

mod act;
mod block;
mod copied;
mod decide;
mod delta;
mod desired_state;
mod formats;
mod index;
mod ini;
mod json;
mod keep;
mod look;
mod metadata;
mod owners;
mod place;
mod read;
mod retire;
mod settings;
mod shared;
mod slips;
mod source;
mod state;
mod things;
mod tree;
mod values;
mod words;

pub(crate) use copied::CopiedFiles;
use decide::{Difference, attributes_differ, difference, if_accepted};
use state::Bytes;

use crate::resource::property::Mode;
use crate::resource::system::validate::Validate;
pub(crate) use decide::{Action, Change};
pub(crate) use source::Source;
pub(crate) use state::State;
pub(crate) use tree::{CopySource, SourceGap, list_source};
pub(crate) use values::Values;

properties! {
    /// Manages a file or directory.
    ///
    /// ```yaml
    ///     - file:
    ///         - /etc/motd:
    ///             mode: "0644"
    ///             content: "Welcome to {{ Facts.host.info.hostname }}\n"
    ///         - /srv/app/data: {ensure: directory, parents: true, owner: app}
    ///         - /srv/old: {ensure: absent, force: true}
    /// ```
    ///
    /// ## Copy a file, or write its content
    ///
    /// `source` copies a file as it is. To fill in a file's `{{ }}`, write
    /// `content: "{{ template('motd.templ') }}"`. For `into`, `validate` and downloads, see
    /// docs/reference/editing.md.
    ///
    /// ccm refuses a `source` with merge conflict markers, or template code such as
    /// `{{ Data.port }}`, unless you add `template: false`. With `recurse`, it looks only for
    /// the markers.
    ///
    /// With `recurse`, `source` is a directory. The copy skips a file or link to which a later
    /// `file`, `link` or copy gives other content, unless `control` may skip that resource.
    ///
    /// If the path is a symlink to other content, ccm replaces the link with a file, and warns.
    /// A copy with `recurse` replaces it even if the content is equal. With `follow: true`, the
    /// link stays. `ccm status file` describes the link's target, and shows its path as
    /// `symlink`.
    ///
    /// ccm refuses to write a file that git-crypt has locked, or a Git LFS pointer. To copy one
    /// anyway, give its `checksum`.
    ///
    /// ## File permissions and owner (chmod)
    ///
    /// An `owner`, `group` or `mode` that you leave out stays as it is. A new owner or group
    /// clears setuid and setgid.
    ///
    /// A new file belongs to the user who runs ccm. In a home such as /home/ann, it belongs to
    /// ann instead. Its mode is 0644, unless it is private (see below).
    ///
    /// The directories that `parents` creates get the resource's `owner` and `group`, and the
    /// mode 0755. With `ensure: directory`, `mode` restricts that, so a private directory gets
    /// private parents. Existing parents do not change. A new directory without `mode` inherits
    /// setgid, as with mkdir.
    ///
    /// ## Modes of a copy
    ///
    /// With `recurse`, `mode` applies to all files, and executable ones also get x wherever
    /// `mode` has r. The existing directories below `/`, /bin, /etc, /home, /lib, /sbin, /usr
    /// and /var get no `mode`, `owner` or `group` from a copy onto one of these.
    ///
    /// Without `mode`, a copy takes the modes that you have chosen, but not what the umask of your
    /// checkout has added. This table holds locally, in a tarball or bundle, and with `--host`:
    ///
    /// | path | source | result |
    /// |---|---|---|
    /// | new | any | the source's mode, less each write permission for the group or others that the manifest has too |
    /// | existing directory | sticky | the source's mode |
    /// | existing directory, not sticky | private, with an entry that is not | closed like the source |
    /// | existing directory | any other | unchanged |
    /// | world-readable file | closed to others, but not private | the copy fails, since ccm cannot know whether the file is secret |
    /// | any other existing file | any | as a new one, but the group and others gain no write permission |
    ///
    /// A copy never opens a path that is closed to other users. It refuses to close one of the
    /// system directories above, and its own existing top keeps its mode.
    ///
    /// ## Private files
    ///
    /// ccm keeps secrets out of files that everybody can read. These rules hold for `file`,
    /// `line` and `scaffold`, unless you give a `mode`.
    ///
    /// A source is *private* if it lacks a read permission that its manifest has, or outside the
    /// site one of 0644. A manifest with 0600 counts as 0644 if its directory is world-readable
    /// and not sticky.
    ///
    /// - A new file gets 0600, or 0640 with `group`, if its template reads a value of
    ///   `secrets`, `kvGet` or an encrypted `--hiera`. If a daemon must read the file, set its
    ///   `group` or `owner`.
    /// - Writing a secret into an existing world-readable file fails, unless some `file`
    ///   resource gives it a `mode`. If that resource fails or is skipped, the file must have
    ///   that mode already. A secret that is already there only causes a warning.
    /// - Instead of failing, ccm makes the file private if a `file` or `line` created it in
    ///   this run, or a later `file` would make it private.
    /// - A private `source`, or a key of the machine that a template reads, is not written into
    ///   an existing world-readable file either.
    /// - A new file gets the mode of a private source or template.
    ///   That includes files read with `file()`, even through `each` or a role's
    ///   `data`. For /sys and /proc, it applies only if `content` has no other call.
    /// - A file that replaces a symlink is as private as the link's target.
    ///
    /// A file stays world-readable if its template only reads the names of secrets, or tests
    /// whether one is set or empty. Booleans, and numbers with fewer than four digits, are not
    /// secrets. ccm does not trace a secret through `control` or commands.
    ///
    /// These rules do not cover `uci` or FAT file systems. They skip files below a private
    /// directory, unless a `file` opens it to everybody.
    ///
    /// ## Delete unmanaged files
    ///
    /// To purge a whole tree, give `purge` both `recurse` and a `source`. With neither, it
    /// removes only the files and symlinks directly in the directory.
    ///
    /// `purge` spares what any resource of the run writes, such as the keys of a `user` or the
    /// absolute `creates` of an `exec`. Name other files of commands and packages in `keep`. A
    /// directory into which an `archive` is unpacked needs `keep` too.
    ///
    /// `purge` removes nothing after a failure, or while a role cannot be read: see
    /// docs/reference/roles.md. Nor does it empty a directory whose source is a git submodule
    /// that is not checked out.
    ///
    /// ## Limits
    ///
    /// - `force` removes nothing if the directory is or contains a mount point.
    /// - `purge` and copies with `recurse` refuse names that are not UTF-8.
    /// - ccm keeps the latest 16 MiB of backups, and all from the current run. With `backup`,
    ///   it neither replaces a file above 16 MiB nor removes a directory that holds files.
    pub(crate) struct File<T> {
        /// the wanted state; required with recurse, or without content, source or values
        ensure: Ensure = Ensure::Present,
        /// the content, a template
        #[secret(is_private)]
        content: Option<RawText<T>>,
        /// a file to copy, on this machine or on a server; with recurse a directory of this machine
        source: Option<Source<T>>,
        /// the SHA-256 checksum that the source must have. A file that has it is not fetched again
        checksum: Option<Digest>,
        /// more headers for the web server of the source
        #[secret]
        headers: Option<Map>,
        /// the largest download (default: 4G, or less if that would fill the disk)
        max_size: Option<Size>,
        /// a user, by name or number
        owner: Option<Text>,
        /// a group, by name or number
        group: Option<Text>,
        /// permission bits, such as 0644. Directories also get x where they have r or w
        mode: Option<Mode>,
        /// copy the whole source directory; without a source, set owner and group of the whole tree
        recurse: bool = false,
        /// remove what is in the directory, unless the source has it or another resource manages it
        purge: bool = false,
        /// names or relative paths that purge leaves alone, with the wildcards `*`, `?` and `[0-9]`
        keep: Vec<Text>,
        /// manage the file or directory that a symlink leads to, not the symlink
        follow: bool = false,
        /// let absent remove a directory with everything in it, and directory replace a symlink
        force: bool = false,
        /// create missing directories above the path
        parents: bool = false,
        /// replace the content of an existing file or block, also in a copied directory
        replace: bool = true,
        /// manage only a part of the file: a marked block with the content, or the keys in values
        #[flag("into")]
        into: Option<Part>,
        /// the keys for into: ini, json or words; null removes a key. In INI, a map is a section
        /// and a list is a repeated key
        #[secret(is_private)]
        values: Option<Values<T>>,
        /// for into: words, the variable that has the words
        variable: Option<Text>,
        /// the characters that start a comment in the file
        comment: Text = "#".into(),
        /// where a new block goes; a first line such as #!/bin/sh stays first
        position: Position = Position::End,
        /// put a new block after the last line that matches
        after: Option<Regex>,
        /// put a new block before the first line that matches
        before: Option<Regex>,
        /// the content and the values are templates, and a source must not look like one
        template: bool = true,
        /// checks the new file before it replaces the old one; not in a dry run. The files of
        /// sshd, sudo and dnsmasq have a default
        validate: Option<Validate>,
        /// keep the old content in /var/lib/ccm/backups
        backup: bool = false,
    }
    /// What the content is made of, if `mode` is not given.
    derived privacy: Privacy = Privacy::default();
    /// Whether the source of a copy travels with the manifest.
    derived is_of_site: bool = false;
}

keywords! {
    /// The wanted state of a path.
    pub(crate) enum Ensure {
        /// A regular file.
        Present = "present",
        /// The path does not exist.
        Absent = "absent",
        /// A directory.
        Directory = "directory",
    }
}

keywords! {
    /// The part of the file that is managed.
    pub(crate) enum Part {
        /// A region between marks.
        Block = "block",
        /// Keys of an INI file.
        Ini = "ini",
        /// Keys of a JSON file.
        Json = "json",
        /// Words of the kernel's command line.
        Words = "words",
    }
}

keywords! {
    /// Where a new region goes.
    pub(crate) enum Position {
        /// Before everything else.
        Start = "start",
        /// After everything else.
        End = "end",
    }
}

impl Resource for File {
    const NAME: &'static str = "file";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
    const STABLE_WHEN_DONE: bool = true;
    const IS_PATH: bool = true;
    type State = State;
    type Action = Action;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let has_content = read.content.is_some() || read.source.is_some() || read.values.is_some();
        check_default_ensure(block, Ensure::SCHEMA, has_content && !read.recurse)?;
        read.check(common, block)
    }

    fn is_literal(read: &Self::Read) -> bool {
        let has_template = matches!(read.content, Some(RawText(Field::Deferred(_))));
        !has_template && read.source.is_none() && read.values.is_none()
    }

    fn render(&mut self, common: &Common, env: &Env<'_>) -> Result<()> {
        let is_of_site = |source| ignored::is_of_site(common, source, env.world().directory());
        self.is_of_site = self.copied_directory().is_some_and(is_of_site);
        self.excuse_unwritten(common, env);
        settings::check(self)?;
        self.check_copied(common, env)?;
        slips::examine_source(self, common, env);
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let common = place::of(self, cx.common, cx.cache, host)?;
        block::claim(self, &common, &cx.cache.run.managed)?;
        let may_write = !cx.options.is_in_dry_child;
        look::observe(self, &common, &cx.common.name, may_write, cx.cache, host)
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Action> {
        let action = difference(self, seen).map(|(action, _)| action);
        action.or(seen.is_copied.then_some(Action::ReportCopy))
    }

    fn undo(&self, _: &Context<'_, Self>, _: &State, to: &Action, _: &dyn Host) -> Result<Undo> {
        Ok(Undo {
            keeps_content: *to == Action::ReportCopy
                || matches!(to, Action::SetAttributes(inside) if inside.is_empty()),
            ..Undo::default()
        })
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        if self.owns_tree() {
            return owners::warnings(&seen.owners);
        }
        if self.manages_entries() {
            return seen.tree_warnings.clone();
        }
        if seen.is_link()
            && self.into.is_none()
            && matches!(self.decide(cx, seen), Some(Action::Write { .. }))
        {
            let text = "a file replaces this symlink, which the system may put back: `follow: true` \
                        changes the file that the symlink leads to";
            return [text.into()].into();
        }
        // Ignore read errors here; they fail the resource when the file is written.
        let mut warnings =
            settings::warnings(self, cx.common, seen, cx.cache, host).unwrap_or_default();
        if seen.content == Bytes::Same && self.replace {
            warnings.extend(self.privacy.warning(&cx.common.name, cx.cache, host));
        }
        warnings
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let common = place::of(self, cx.common, cx.cache, host)?;
        act::carry_out(self, &common, &cx.common.name, action, cx.cache, host)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        let common = place::of(self, cx.common, cx.cache, host)?;
        if matches!(action, Action::RemoveTree) {
            cx.cache
                .run
                .managed
                .require_no_failure(&common.name, host)?;
        }
        act::prepare(self, &common.name, action, cx.cache, host)?;
        act::check_source(self, &common.name, action, host)
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &dyn Host,
    ) -> Option<crate::resource::Difference> {
        let common = place::of(self, cx.common, cx.cache, host).ok()?;
        if self.owns_tree() {
            return Some(owners::difference(&self.observe(cx, host).ok()?.owners));
        }
        act::difference(self, &common, action, cx.cache, host)
    }

    fn unseen(&self) -> Cow<'static, str> {
        let change = match self.ensure {
            Ensure::Present if self.values.is_some() => settings::WOULD_SET,
            Ensure::Absent if self.values.is_some() => settings::WOULD_REMOVE,
            Ensure::Present => "Would have created the file",
            Ensure::Directory => "Would have created directory",
            Ensure::Absent => "Would have removed the file",
        };
        change.into()
    }

    fn verify(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        _: &Done,
        host: &dyn Host,
    ) -> Result<State> {
        let (state, differs) = match action {
            Action::Copy(changes) if self.manages_entries() => {
                let common = place::of(self, cx.common, cx.cache, host)?;
                let state = look::observe_path(self, &common, cx.cache, host)?;
                (
                    state,
                    (!tree::are_made(changes, host)?).then_some(Difference::Content),
                )
            }
            _ => (self.observe(cx, host)?, None),
        };
        match differs.or_else(|| Some(difference(self, &state)?.1)) {
            None => Ok(state),
            Some(differs) => Err(Error::invalid(format!(
                "failed to reach desired state: {}: {differs}",
                self.ensure.word()
            ))),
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
        delta::list(self, cx, seen, action, host, deltas);
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let is_moot = seen.found.is_none() && self.decide(cx, seen).is_none();
        Doubt::of_missing(&cx.common.name).filter(|_| is_moot)
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        settings::would(self, action).unwrap_or_else(|| action.would())
    }

    fn state_warning(seen: &State) -> Option<String> {
        let modeless = seen.modeless.filter(|modeless| !modeless.was_reported);
        modeless.map(|_| {
            "its file system stores neither owners nor modes (like FAT): `owner`, `group` and \
             `mode` are ignored for all files there"
                .into()
        })
    }

    fn state_name(seen: &State) -> Text {
        seen.ensure().word().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Details {
        metadata::of(self, cx, seen, host)
    }

    fn set_privacy(&mut self, privacy: Privacy, env: &Env<'_>) {
        if self.mode.is_some() || self.ensure != Ensure::Present {
            return;
        }
        match (&self.source, &self.content) {
            (Some(source), _) if source.address().is_some() => {}
            (Some(Source(source)), _) => self.privacy = Privacy::of_source(source),
            (None, content) => {
                self.privacy = privacy;
                if let Some(RawText(content)) = content {
                    self.privacy.search_printed(content, env);
                }
                if let Some(values) = self.values.as_ref().filter(|_| env.world().is_printed) {
                    let shown = values.show(Purpose::Event).unwrap_or_default();
                    self.privacy.search_printed(&show::text(&shown), env);
                }
            }
        }
    }
}

impl Interaction for File {
    const IS_FILE: bool = true;
    const DONE: &'static str = "is created";

    fn is_destructive(&self) -> bool {
        self.purge
    }

    fn expect(&self, common: &Common, host: &dyn Host, to: &mut Vec<Option<ExpectedWrite>>) {
        if self.manages_content() || self.backup {
            to.push(act::expected(self, common, host));
        }
    }

    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        // A later resource may own a path of a copy, or subscribe to it.
        self.is_tree()
            || numbered::service_of(&common.name).is_some()
            || self.privacy.needs_later(&common.name, cache, host)
    }

    fn things(&self, common: &Common, detail: Detail, files: &dyn Files, to: &mut Things) {
        things::list(self, common, (detail == Detail::All).then_some(files), to);
    }

    fn is_watched(&self, _: &Common, _: &RunCache, _: &dyn Host) -> bool {
        (self.variable.as_deref()).is_some_and(words::grub::is_for_kernel)
    }

    fn findings(&self, common: &Common, _: &RunCache, host: &dyn Host) -> Vec<Error> {
        Vec::from_iter(settings::overridden(self, common, host))
    }

    fn sweeps_nothing(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        place::of(self, common, cache, host)
            .and_then(|place| look::observe(self, &place, &common.name, false, cache, host))
            .is_ok_and(|seen| seen.tree.removed == 0 && seen.owners.differing.count == 0)
    }

    fn sweep(&self, _: &str) -> Option<Sweep> {
        if self.manages_entries() {
            self.purge.then_some(Sweep::Files)
        } else {
            self.owns_tree().then_some(Sweep::Owners)
        }
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        to.freedom = Freedom::Files;
        let Some(source) = self.copied_directory() else {
            return;
        };
        let followed = place::followed(self, change.common, change.host);
        let top = &followed.as_deref().unwrap_or(change.common).name;
        // Ignore the error: `writes` has met it too, and has marked the directory as unknown.
        let _ = tree::list(self, change.host, &mut |below, found| {
            if found.kind == FileKind::Symlink
                && let Ok(target) = change.host.read_link(&path::join(&[source, below]))
            {
                to.links.insert(path::join(&[top, below]).into(), target);
            }
        });
    }

    fn copied_directory(&self) -> Option<&str> {
        let Source(source) = self.source.as_ref().filter(|_| self.is_tree())?;
        Some(source)
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        let extent = match self.ensure {
            Ensure::Directory => Extent::Directory,
            Ensure::Present | Ensure::Absent => Extent::File,
        };
        let (name, owner, group) = (&*cx.common.name, self.owner.as_ref(), self.group.as_ref());
        if self.follow && extent == Extent::File {
            to.followed(name, host)?;
            to.own(&real_path::of(name, host)?, owner, group);
            return Ok(());
        }
        to.add(name, extent);
        let top = &*place::of(self, cx.common, cx.cache, host)?.name.clone();
        if top != name {
            to.add(top, extent);
        }
        to.own(top, owner, group);
        if self.owns_tree() {
            to.own(&format!("{top}/"), owner, group);
        }
        let Some(Source(source)) = self.source.as_ref().filter(|_| self.is_tree()) else {
            return Ok(());
        };
        ignored::protect(source, top, host, to);
        let mut empty = BTreeSet::new();
        empty.insert(Text::from("."));
        tree::list(self, host, &mut |below, source| {
            empty.remove(&*path::parent(below));
            let extent = if source.kind == FileKind::Directory {
                empty.insert(below.into());
                Extent::Subdirectory
            } else {
                Extent::File
            };
            let path = path::join(&[top, below]);
            let path = numbered::disabled(&path, cx.cache, host).unwrap_or(path);
            to.own(&path, owner, group);
            to.add(path, extent);
        })?;
        for below in &empty {
            let [source, target] = [&**source, top].map(|top| path::join(&[top, below]));
            submodule::protect(&source, &target, host, to);
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, files: Option<&dyn Files>, to: &mut DesiredState) {
        desired_state::list(self, common, files, to);
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        files: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        desired_state::edited(self, common, path, old, files)
    }

    /// Whether creating `path` may provide `missing`: the path itself, a parent directory, or a
    /// program or service unit of that name.
    fn may_create(path: &str, missing: &str) -> bool {
        let name = path::name(path);
        let unit = name.rsplit_once('.').map_or(name, |(unit, _)| unit);
        let below = path.strip_prefix(missing);
        below.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            || missing == name
            || missing == unit
            || (unit.ends_with('@') && missing.starts_with(unit))
    }

    fn entry_file(
        read: &Self::Read,
        common: &Common,
        _: &RunCache,
        _: &dyn Host,
    ) -> Option<String> {
        read.into.map(|_| String::from(&*common.name))
    }
}

impl<T> File<T> {
    /// Whether the content of the file is managed.
    #[must_use]
    pub(crate) fn manages_content(&self) -> bool {
        self.content.is_some() || self.source.is_some() || self.values.is_some()
    }

    /// Whether the content is treated as secret: `mode` is unset or not world-readable.
    fn is_private(&self) -> bool {
        self.mode.is_none_or(|mode| mode.bits() & 0o004 == 0)
    }

    /// Whether a directory is copied with everything in it.
    fn is_tree(&self) -> bool {
        self.ensure == Ensure::Directory && self.recurse && self.source.is_some()
    }

    /// Whether `purge` has no source, and so removes only the files and symlinks directly in the
    /// directory.
    fn is_flat_purge(&self) -> bool {
        self.purge && !self.recurse
    }

    /// Whether the entries of the directory are copied or purged.
    fn manages_entries(&self) -> bool {
        self.is_tree() || self.is_flat_purge()
    }

    /// Whether the owner and group are set recursively.
    fn owns_tree(&self) -> bool {
        self.ensure == Ensure::Directory && self.recurse && self.source.is_none()
    }

    /// The permission bits to set. Directories also get `x` wherever they have `r` or `w`, as in
    /// the Go reference.
    fn wanted_mode(&self) -> Option<u32> {
        let mode = self.mode?;
        Some(if self.ensure == Ensure::Directory {
            mode.of_directory()
        } else {
            mode.bits()
        })
    }
}

fn number(name: Option<&str>, find: impl Fn(&str) -> Result<Option<u32>>) -> Result<Option<u32>> {
    name.map_or(Ok(None), find)
}
