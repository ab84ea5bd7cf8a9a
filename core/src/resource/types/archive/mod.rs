//! `archive`: an archive that is downloaded, verified and unpacked.
//!
//! An archive is unpacked before it is renamed into place, so its presence shows that unpacking
//! finished, and a run that fails or is killed halfway starts over next time. With `cleanup`, the
//! archive is not kept. The `creates` path then marks completion and is created last.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result};
use crate::host::{FileKind, Files, Host, Stat};
use crate::render::Env;
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{
    Ensure, Mode, Path, PropertyType, Size, check_default_ensure, properties,
};
use crate::resource::system::managed::with_parents;
use crate::resource::system::sources::Copied;
use crate::resource::things::{Detail, Mark, Noun, Things, path_key};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Done, Extent, ProviderInfo, Resource, RunCache,
    Writes, member,
};
use crate::text::{address, path};
use crate::value::{Map, Text};

mod act;
mod brought;
mod delta;
mod owner;
mod read;
mod record;

use crate::resource::system::download::Digest;
use brought::Need;
pub(crate) use read::ArchiveUrl;
use record::Release;

properties! {
    /// Downloads an archive and unpacks it.
    ///
    /// ```yaml
    ///     - archive:
    ///         - /opt/app-1.2.tar.gz:
    ///             url: https://example.org/app-1.2.tar.gz
    ///             checksum: 8c1f8f2c9a4b0f3f4f1d6c0c4a7f5c1c0a3a0f6d2f4e6b8d0c2e4a6f8b0d2c4e
    ///             owner: root
    ///             group: root
    ///             extract_parent: /opt
    ///             creates: /opt/app-1.2/bin/app
    /// ```
    ///
    /// ## Formats
    ///
    /// The resource's name is the download's path. ccm can unzip a file or extract a tarball,
    /// and recognises both by content. It reads gzip, xz, zstd and bzip2; `ccm-mini` lacks the
    /// last two. A single file such as `tool.gz` is unpacked as `tool`.
    ///
    /// ## Upgrades
    ///
    /// The archive is unpacked again in these cases:
    ///
    /// - The path in `creates` is missing.
    /// - There is no `creates`, and none of the archive's files exists.
    /// - `checksum` has changed.
    /// - There is no `checksum`, and the address or the local file has changed.
    /// - Another archive has overwritten its main file: `creates`, or else its largest
    ///   executable.
    ///
    /// No old file is removed, and existing directories keep their owner and mode.
    ///
    /// If `cleanup` removes the archive, put the version into the `creates` path. Otherwise
    /// only ccm's state directory records it, which an A/B update can lose.
    ///
    /// ## A new owner
    ///
    /// If you change `owner` or `group`, unpacked files that had the old one get the new one.
    /// System directories, and those that also hold other files, stay owned by root.
    ///
    /// After `cleanup`, ccm no longer knows the files, so changing `owner` fails. First give them
    /// the new owner, with a `file` that has `recurse`.
    ///
    /// ## Limits
    ///
    /// - Nothing is unpacked if a member is a device, has setuid or setgid, or links out of the
    ///   directory. Links to installed programs are accepted.
    /// - An archive may unpack to 256 MiB or 100 times its size, whichever is more. `max_size`
    ///   does not raise that limit. Unpack a nearly empty disk image with `exec`.
    /// - xz and zstd usually need 8 MiB of memory, and 64 MiB after `xz -9`. More than 128 MiB
    ///   is refused.
    /// - ccm notices a changed `url` only for the last 500 archives that it has unpacked.
    /// - If a `file` purges a directory below `extract_parent`, it removes the unpacked files
    ///   there, with a warning. They stay if `creates` is among them, or if `keep` names them.
    pub(crate) struct Archive {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// where it comes from: a path, or an address with `http:`, `https:`, `obj:` or `file:`
        url: ArchiveUrl = ArchiveUrl::default(),
        /// more headers for the web server
        #[secret]
        headers: Map = Map::new(),
        /// the user for the web server
        username: Option<Text>,
        /// the password for the web server
        #[secret]
        password: Option<Text>,
        /// the SHA-256 checksum that it must have
        checksum: Option<Digest>,
        /// the largest download (default: 4G, or less if that would fill the disk)
        max_size: Option<Size>,
        /// the directory to unpack it into
        #[flag("extract")]
        extract_parent: Option<Path>,
        /// how many leading directories to remove from each name
        strip: Option<i32>,
        /// accept symlinks that lead out of extract_parent; nothing is unpacked through them
        outside_links: bool = false,
        /// a path that exists once it is unpacked
        creates: Option<Path>,
        /// remove the archive after it was unpacked
        cleanup: bool = false,
        /// the owner of the archive and its files (default: the caller, or the user of that home)
        owner: Option<Text>,
        /// the group, by name or number
        group: Option<Text>,
        /// permission bits of the archive, such as 0644 (default: 0600 for a new one)
        mode: Option<Mode>,
    }
}

impl Resource for Archive {
    const NAME: &'static str = "archive";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("http")];
    const STABLE_WHEN_DONE: bool = true;
    const IS_PATH: bool = true;
    type State = State;
    type Action = Vec<Step>;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        check_default_ensure(block, Ensure::SCHEMA, true)?;
        read::check(read, &common.name, block)
    }

    fn render(&mut self, common: &Common, env: &Env<'_>) -> Result<()> {
        let copied = Copied {
            property: "url",
            source: self.url.as_str(),
            is_directory: false,
            checksum: self.checksum.as_ref(),
            may_be_unused: &|files| {
                let mut results = self.creates.as_deref().into_iter().chain([&*common.name]);
                results.any(|path| matches!(files.stat_target(path), Ok(Some(_))))
            },
        };
        match self.ensure {
            Ensure::Present => copied.check(common, env),
            Ensure::Absent => Ok(()),
        }
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let (path, mut seen) = (&*cx.common.name, self.observe_files(cx, host)?);
        seen.is_outdated = self.ensure == Ensure::Present
            && (record::is_outdated(self, path, cx.cache, host)?
                || brought::is_other_release(self, path, cx.cache, host)?);
        Ok(seen)
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Vec<Step>> {
        let steps = match self.ensure {
            Ensure::Absent if seen.found.is_some() => Vec::from([Step::Remove]),
            Ensure::Absent => Vec::new(),
            Ensure::Present => self.steps(seen),
        };
        (!steps.is_empty()).then_some(steps)
    }

    fn warnings(&self, _: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Vec<String> {
        match &seen.need {
            Need::Warning(text) => [text.clone()].into(),
            Need::Nothing | Need::Unpack | Need::Replace => Vec::new(),
        }
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        steps: &Vec<Step>,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let path = &*cx.common.name;
        let mut done = Done::default();
        if self.ensure == Ensure::Present {
            // The stored archive shows the old owner, so it changes last.
            if steps == &[Step::SetAttributes] || record::exists(path, cx.cache, host)? {
                done.warnings.extend(owner::pass_on(self, path, host)?);
            }
            for new in self.extract_parent.as_deref().into_iter().chain([path]) {
                (cx.cache.run.early_homes).note(new, self.owner.is_some(), host);
            }
        }
        let is_new = steps.contains(&Step::Download) || steps.contains(&Step::Extract);
        let release = is_new.then(|| Release::of(self, host));
        let main = match &release {
            Some(release) => self.install(cx, steps, release, host, &mut done)?,
            None => None,
        };
        if steps.contains(&Step::SetAttributes) {
            done.had_no_effect = !host.set_attributes(path, &self.attributes(host)?)?;
        }
        if steps.contains(&Step::Remove) || steps.contains(&Step::CleanUp) {
            host.remove(path)?;
        }
        if let Some(release) = release
            && let Err(error) = record::finish(self, path, release, main.as_deref(), host)
        {
            done.warnings
                .push(format!("a change of `url` may go unnoticed: {error}"));
        }
        Ok(done)
    }

    fn verify(
        &self,
        cx: &Context<'_, Self>,
        _: &Self::Action,
        done: &Done,
        host: &dyn Host,
    ) -> Result<State> {
        // Ignore an outdated record: a failure to write it was already reported as a warning.
        let seen = self.observe_files(cx, host)?;
        match (self.creates.as_deref(), seen.is_created) {
            (Some(creates), Some(false)) if self.ensure == Ensure::Present => {
                Err(Error::invalid(format!(
                    "{creates} does not exist, although the archive was unpacked: check `creates`"
                )))
            }
            _ if done.had_no_effect || self.decide(cx, &seen).is_none() => Ok(seen),
            _ => Err(Error::invalid(format!(
                "failed to reach desired state: {}",
                self.ensure.word()
            ))),
        }
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        steps: &Vec<Step>,
        host: &dyn Host,
    ) -> Result<()> {
        if self.ensure == Ensure::Present {
            self.attributes(host)?;
        }
        let parent = path::parent(&cx.common.name);
        if steps.contains(&Step::Download) && host.stat_target(&parent)?.is_none() {
            let text = format!("directory {parent} does not exist");
            return Err(Error::invalid(text).lacking(LackKind::Path, &parent));
        }
        if steps.contains(&Step::Download)
            && let Some(source) = &address::local_path(self.url.as_str())?
            && host.stat_target(source)?.is_none()
        {
            return Err(
                Error::invalid(format!("{source} does not exist")).lacking(LackKind::Path, source)
            );
        }
        Ok(())
    }

    fn deltas(
        &self,
        _: &Context<'_, Self>,
        seen: &State,
        steps: &Vec<Step>,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        delta::list(self, seen, steps, host, deltas);
    }

    fn dry_run_message(&self, steps: &Vec<Step>) -> Cow<'static, str> {
        let words: Vec<&str> = steps.iter().map(|step| step.would()).collect();
        words.join(". ").into()
    }

    fn state_name(seen: &State) -> Text {
        let is_there = seen.found.is_some() || seen.is_created == Some(true);
        let state = if is_there {
            Ensure::Present
        } else {
            Ensure::Absent
        };
        state.word().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Details {
        let found = seen.found.as_ref();
        let digest = || host.digest(&cx.common.name).ok();
        let owner = |found: &Stat| host.user_name(found.uid).unwrap_or(found.uid.to_string());
        let group = |found: &Stat| host.group_name(found.gid).unwrap_or(found.gid.to_string());
        let fields = [
            member("name", Some(&*cx.common.name)),
            member(
                "checksum",
                found.and_then(|_| seen.digest.clone().or_else(digest)),
            ),
            member("archive_exists", Some(found.is_some())),
            member("creates_exists", Some(seen.is_created == Some(true))),
            member("owner", found.map(owner)),
            member("group", found.map(group)),
            member("mtime", found.map(|found| found.modified.rfc3339())),
            member("size", found.map(|found| found.size)),
            member("provider", Some("http")),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Archive {
    const DONE: &'static str = "is unpacked";

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let path = &*path_key(&common.name);
        if self.ensure != Ensure::Present {
            return to.removes(path);
        }
        if self.cleanup {
            to.removes(path);
        } else {
            to.has(Noun::The("archive"), path);
        }
        let directory = self.extract_parent.as_deref().map(path_key);
        let creates = self.creates.as_deref().map(path_key);
        if let Some(directory) = &directory {
            to.mark(directory, &[Mark::Named, Mark::Closed, Mark::Unpacked]);
        }
        if let Some(path) = &creates {
            to.needs(path);
        }
        if let Some(path) = creates.or(directory) {
            to.has(Noun::The("unpacked content"), &path);
            to.names_parents(&path);
        }
    }

    // A later role may store its archive under the same name.
    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        matches!(
            brought::comparable_source(self, &common.name, host),
            Ok(Some(_))
        ) && matches!(record::exists(&common.name, cache, host), Ok(false))
    }

    fn is_watched(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        !self.findings(common, cache, host).is_empty()
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<crate::Error> {
        Vec::from_iter(
            owner::finding(self, &common.name, cache, host)
                .filter(|_| self.ensure == Ensure::Present),
        )
    }

    fn unpacked_file(&self) -> Option<&str> {
        self.creates.as_deref()
    }

    fn writes(&self, cx: &Context<'_, Self>, _: &dyn Host, to: &mut Writes) -> Result<()> {
        to.file(&*cx.common.name);
        to.own(&cx.common.name, self.owner.as_ref(), self.group.as_ref());
        if let Some(directory) = self
            .extract_parent
            .as_deref()
            .filter(|_| self.ensure == Ensure::Present)
        {
            let directory = path::clean(directory);
            // The ancestors of `creates` inside `extract_parent` also hold unpacked files.
            let creates = path::clean(self.creates.as_deref().unwrap_or("/"));
            let inner = with_parents(&creates).skip(1);
            for inner in inner.filter(|it| {
                it.strip_prefix(&directory)
                    .is_some_and(|rest| rest.starts_with('/'))
            }) {
                to.add(inner, Extent::Unpacked);
            }
            to.add(directory, Extent::Unpacked);
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let (path, is_present) = (&*common.name, self.ensure == Ensure::Present);
        to.exists(path, is_present && !self.cleanup);
        if !is_present {
            return;
        }
        for path in self.creates.iter().chain(&self.extract_parent) {
            to.exists(path, true);
        }
        if !self.cleanup {
            let owners = [self.owner.as_deref(), self.group.as_deref()];
            to.attributes(path, owners, self.mode.map(Mode::bits));
            if let Some(checksum) = &self.checksum {
                to.value_in(path, "the checksum", checksum.as_str());
            }
        }
    }
}

/// The observed state of an archive and its unpacked files.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    /// The status of the archive.
    found: Option<Stat>,
    /// The archive's SHA-256 digest, computed only if it must be compared with `checksum`.
    digest: Option<String>,
    /// Whether the path in `creates` exists; `None` without that property.
    is_created: Option<bool>,
    /// Whether `extract_parent` is given and does not exist.
    has_no_directory: bool,
    /// Whether the files are known to come from another archive.
    is_outdated: bool,
    /// What is left to do for an archive that ccm has not fetched.
    need: Need,
    /// The ids of the wanted owner and group; `None` if the machine does not know them.
    ids: (Option<u32>, Option<u32>),
}

/// A step of the change. Steps run in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Remove the archive.
    Remove,
    /// Download the archive.
    Download,
    /// Unpack the archive.
    Extract,
    /// Set the archive's owner, group and mode.
    SetAttributes,
    /// Remove the archive after it was unpacked.
    CleanUp,
}

impl Step {
    fn would(self) -> &'static str {
        match self {
            Self::Remove => "Would have removed",
            Self::Download => "Would have downloaded",
            Self::Extract => "Would have extracted",
            Self::SetAttributes => "Would have updated attributes",
            Self::CleanUp => "Would have cleaned up",
        }
    }
}

impl Archive {
    /// The state without [`State::is_outdated`], for which a local source would be read.
    fn observe_files(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = &*cx.common.name;
        let found = host.stat(path)?;
        let is_file = matches!(&found, Some(found) if found.kind == FileKind::Regular);
        let digest = match &self.checksum {
            Some(_) if is_file && self.ensure == Ensure::Present => Some(host.digest(path)?),
            _ => None,
        };
        let creates = self.creates.as_deref().map(|path| host.stat_target(path));
        let id = |name: &Option<Text>, find: &dyn Fn(&str) -> Result<Option<u32>>| {
            let name = name.as_deref().filter(|_| self.ensure == Ensure::Present);
            name.map_or(Ok(None), find)
        };
        let parent = self
            .extract_parent
            .as_deref()
            .map(|path| host.stat_target(path));
        let has_no_directory = matches!(parent.transpose()?, Some(None));
        let is_right = digest.as_deref() == self.checksum.as_ref().map(Digest::as_str);
        let need = if self.ensure == Ensure::Present && is_file && is_right && !has_no_directory {
            brought::need(self, path, cx.cache, host)?
        } else {
            Need::Nothing
        };
        Ok(State {
            need,
            is_outdated: false,
            has_no_directory,
            found,
            digest,
            is_created: creates.transpose()?.map(|created| created.is_some()),
            ids: (
                id(&self.owner, &|name| host.user(name))?,
                id(&self.group, &|name| host.group(name))?,
            ),
        })
    }

    /// The steps that are needed to download and unpack the archive.
    fn steps(&self, seen: &State) -> Vec<Step> {
        let archive = seen
            .found
            .as_ref()
            .filter(|found| found.kind == FileKind::Regular);
        let wanted = self.checksum.as_ref().map(|digest| digest.as_str());
        let is_verified = archive.is_some() && wanted.is_some() && wanted == seen.digest.as_deref();
        let is_wrong = archive.is_some() && wanted.is_some() && !is_verified;
        let is_missing = archive.is_none() && !self.cleanup;
        let is_unpacked = seen.is_created.unwrap_or(!seen.has_no_directory);
        let mut steps = Vec::new();
        let is_outdated = seen.is_outdated || seen.need == Need::Replace;
        if seen.need == Need::Unpack {
            steps.push(Step::Extract);
        } else if is_wrong || is_missing || !is_unpacked || is_outdated {
            let has_to_download = !is_verified || self.extract_parent.is_none();
            steps.extend(has_to_download.then_some(Step::Download));
            steps.extend(self.extract_parent.as_ref().map(|_| Step::Extract));
        }
        if self.cleanup {
            let will_exist = archive.is_some() || !steps.is_empty();
            steps.extend(will_exist.then_some(Step::CleanUp));
        } else if !steps.contains(&Step::Download)
            && archive.is_some_and(|archive| self.attributes_differ(archive, seen))
        {
            steps.push(Step::SetAttributes);
        }
        steps
    }

    fn attributes_differ(&self, archive: &Stat, seen: &State) -> bool {
        self.owner_differs(archive, seen)
            || self.mode.is_some_and(|mode| mode.bits() != archive.mode)
    }

    fn owner_differs(&self, archive: &Stat, seen: &State) -> bool {
        (self.owner.is_some() && seen.ids.0 != Some(archive.uid))
            || (self.group.is_some() && seen.ids.1 != Some(archive.gid))
    }
}
