//! `source`: what a file is copied from.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::block::{self, After};
use super::look::source_size;
use super::{Ensure, File, Part};
use crate::error::{Allowed, Error, Result};
use crate::host::{Content, Download, Files, Host};
use crate::render::Env;
use crate::resource::Common;
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, TextValue};
use crate::resource::system::download::{self, Digest};
use crate::resource::system::paths::locate_source;
use crate::resource::system::real_path;
use crate::resource::system::sources::Copied;
use crate::text::address::is_remote;
use crate::text::stand_in::StandIn;
use crate::value::{Text, Value};

/// A path relative to the directory of the manifest, or the address of a file on a server.
#[derive(Clone, Debug)]
pub(crate) struct Source<T>(pub T);

impl<T: TextValue> PropertyType for Source<T> {
    const SCHEMA: Schema = Schema::Form("a path, or an address as https://example.net/motd");
    const DEFERRED: bool = T::DEFERRED;
    type Resolved = Source<Text>;

    fn read(at: &Input<'_>) -> Result<Self> {
        T::read(at).map(Self)
    }

    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Source<Text>> {
        locate_source(&self.0.resolve(key, env)?, env).map(Source)
    }

    fn show(&self, _: Purpose) -> Option<Value> {
        Some(self.0.as_ref().into())
    }

    fn is_empty(&self) -> bool {
        self.0.as_ref().is_empty()
    }
}

impl Source<Text> {
    /// The URL of a remote source; `None` for a local path.
    pub(super) fn address(&self) -> Option<&str> {
        is_remote(&self.0).then_some(&*self.0)
    }

    /// The content for the file at `path`. The checksum is verified on the bytes that are written.
    pub(super) fn content<'a>(
        &'a self,
        wanted: &'a File,
        headers: &'a [(String, String)],
        path: &str,
        host: &dyn Host,
    ) -> Content<'a> {
        if self.address().is_none() && wanted.checksum.is_none() {
            return Content::CopyOf(&self.0);
        }
        Content::Download(Download {
            address: &self.0,
            headers,
            digest: wanted.checksum.as_ref().map(Digest::as_str),
            limit: download::limit(&self.0, wanted.max_size.as_ref(), path, host),
        })
    }
}

impl File {
    /// The source, if it is a single file of this machine.
    pub(super) fn local_file(&self) -> Option<&Source<Text>> {
        let source = self.source.as_ref();
        source.filter(|source| source.address().is_none() && !self.is_tree())
    }

    /// Fails if a local source does not match `checksum`.
    pub(super) fn require_checksum(&self, host: &dyn Host) -> Result<()> {
        let (Some(Source(source)), Some(wanted)) = (self.local_file(), &self.checksum) else {
            return Ok(());
        };
        let (found, wanted) = (host.digest(source)?, wanted.as_str());
        if found == wanted {
            return Ok(());
        }
        let text = format!("the checksum of {source} is {found}, not {wanted}");
        Err(Error::invalid(text).about("checksum"))
    }

    /// Drops the slips of a content that is not written, such as a token for the first run.
    pub(super) fn excuse_unwritten(&self, common: &Common, env: &Env<'_>) {
        let slips = &env.world().slips;
        let Some(files) = env.files().filter(|_| slips.len() > 0 && env.is_local()) else {
            return;
        };
        let is_in_place = || self.is_in_place(common, files) == Some(true);
        let is_kept = || match self.into {
            Some(Part::Block) => is_in_place(),
            _ => matches!(files.stat_target(&common.name), Ok(Some(_))),
        };
        if self.content.is_some()
            && (self.ensure != Ensure::Present || (!self.replace && is_kept()))
        {
            slips.clear();
        } else {
            slips.excuse_stand_ins(0, &is_in_place);
        }
    }

    /// Whether `content` or `values` leave the file as it is. `None` if that is not known.
    fn is_in_place(&self, common: &Common, files: &dyn Files) -> Option<bool> {
        let old = files.read(&common.name, block::LIMIT).ok()?;
        if self.into.is_none() {
            return Some(old == self.content.as_ref()?.0.as_bytes());
        }
        // The marks of a block have the path that the symlinks lead to.
        let mut common = common.clone();
        if self.follow {
            common.name = real_path::of(&common.name, files).ok()?.into();
        }
        Some(block::changed(self, &common, Some(&old)).ok()? == After::Same)
    }

    /// Checks the source of a file or directory that is copied; see [`Copied::check`]. The files in a
    /// directory are left to `slips`.
    pub(super) fn check_copied(&self, common: &Common, env: &Env<'_>) -> Result<()> {
        let is_copied = self.ensure == Ensure::Present || self.is_tree();
        let (Some(Source(source)), Some(files)) = (&self.source, env.files()) else {
            return Ok(());
        };
        if !is_copied || !env.checks_source(source) {
            return Ok(());
        }
        let target = &*common.name;
        let copied = Copied {
            property: "source",
            source,
            is_directory: self.is_tree(),
            checksum: self.checksum.as_ref(),
            may_be_unused: &|files| self.stays_without_source(target, files),
        };
        let checked = copied.check(common, env);
        if matches!(&checked, Err(error) if error.property() != Some("checksum"))
            || env.world().is_for_paths()
        {
            return checked;
        }
        if !self.is_tree() {
            // The checksum is that of the real content, which a locked file cannot have.
            let size = source_size(source, files).ok();
            let is_locked = self.note_stand_in(source, size, target, env);
            return if is_locked { Ok(()) } else { checked };
        }
        Ok(())
    }

    /// Whether `replace: false` or `checksum` leave the file at `target` as it is.
    fn stays_without_source(&self, target: &str, files: &dyn Files) -> bool {
        let has = |sum: &Digest| files.digest(target).is_ok_and(|old| old == sum.as_str());
        !self.is_tree()
            && matches!(files.stat_target(target), Ok(Some(_)))
            && (!self.replace || self.checksum.as_ref().is_some_and(has))
    }

    /// Notes a slip if `source` is a placeholder file, unless it may not be written to `target`.
    /// Returns whether writing it would be a mistake.
    pub(super) fn note_stand_in(
        &self,
        source: &str,
        size: Option<u64>,
        target: &str,
        env: &Env<'_>,
    ) -> bool {
        let Some(files) = env.files() else {
            return false;
        };
        // A source with the size of its copy is left to its turn, so that a converged run does not
        // open it twice.
        let has_size =
            || matches!(files.stat_target(target), Ok(Some(old)) if Some(old.size) == size);
        if env.is_local() && has_size() {
            return false;
        }
        let Some(found) = self.stand_in(source, files) else {
            return false;
        };
        if !(env.is_local() && self.stays_without_source(target, files)) {
            env.note_stand_in("the source", source, found);
        }
        found.is_mistake
    }

    /// Refuses a source that is about to be copied, if it is a placeholder file.
    pub(super) fn refuse_stand_in(
        &self,
        source: &str,
        allowed: Allowed,
        files: &dyn Files,
    ) -> Result<()> {
        match self
            .stand_in(source, files)
            .map(|found| found.error("the source", source))
        {
            Some(error) if !allowed.hides(&error) => Err(error.about("source")),
            _ => Ok(()),
        }
    }

    /// Recognises a local source that is a placeholder file, such as an LFS pointer, unless
    /// `checksum` matches that file. Errors are reported when the source is copied.
    fn stand_in(&self, source: &str, files: &dyn Files) -> Option<StandIn> {
        if is_remote(source) {
            return None;
        }
        let found = StandIn::of(&files.read_start(source, StandIn::START).ok()?)?;
        let is_own = |sum: &Digest| files.digest(source).is_ok_and(|own| own == sum.as_str());
        (!self.checksum.as_ref().is_some_and(is_own)).then_some(found)
    }

    pub(super) fn request_headers(&self) -> Vec<(String, String)> {
        self.headers
            .as_ref()
            .map(download::headers)
            .unwrap_or_default()
    }
}
