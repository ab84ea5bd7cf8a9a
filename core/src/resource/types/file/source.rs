//! `source`: what a file is copied from.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::act::SEARCHED;
use super::{Ensure, File, tree};
use crate::error::{Error, Result};
use crate::host::{Content, Download, FileKind, Host, Stat};
use crate::render::Env;
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, TextValue};
use crate::resource::system::download::{self, Digest};
use crate::resource::system::paths::locate_source;
use crate::resource::system::sources::Copied;
use crate::text::address::is_remote;
use crate::text::{path, stand_in};
use crate::value::{Text, Value};

/// A path relative to the directory of the manifest, or the address of a file on a server.
#[derive(Clone, Debug)]
pub struct Source<T>(pub T);

impl<T: TextValue> PropertyType for Source<T> {
    const SCHEMA: Schema = Schema::Form("a path, or an address as https://example.net/motd");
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

    /// Fails if a local source does not match the expected checksum.
    pub(super) fn require_checksum(&self, wanted: &Digest, host: &dyn Host) -> Result<()> {
        let (found, wanted) = (host.digest(&self.0)?, wanted.as_str());
        if found == wanted {
            return Ok(());
        }
        let text = format!("the checksum of {} is {found}, not {wanted}", self.0);
        Err(Error::invalid(text).about("checksum"))
    }
}

impl File {
    /// Checks the source of a file or directory that is copied; see [`Copied::check`].
    pub(super) fn check_copied(&self, env: &Env<'_>) -> Result<()> {
        let is_copied = self.ensure == Ensure::Present || self.is_tree();
        let Some(source) = self.source.as_ref().filter(|_| is_copied) else {
            return Ok(());
        };
        let copied = Copied {
            property: "source",
            source: &source.0,
            is_directory: self.is_tree(),
            checksum: self.checksum.as_ref(),
        };
        copied.check(env)
    }

    /// Warns of the first local source that only stands in for its content, as an LFS pointer does.
    pub(super) fn stand_in(&self, host: &dyn Host) -> Option<String> {
        let source = self.source.as_ref()?;
        if source.address().is_some() || self.ensure == Ensure::Absent {
            return None;
        }
        let describe = |path: &str, found: &Stat| {
            if found.kind != FileKind::Regular || found.size > SEARCHED {
                return None;
            }
            let text = stand_in::describe(&host.read(path, SEARCHED).ok()?)?;
            Some(format!("the source {path} {text}"))
        };
        // Errors are reported when the source is copied.
        let mut warning = describe(&source.0, &host.stat_target(&source.0).ok()??);
        let mut visit = |below: &str, found: &Stat| {
            if warning.is_none() {
                warning = describe(&path::join(&[&source.0, below]), found);
            }
        };
        tree::list(self, host, &mut visit).ok()?;
        warning
    }

    pub(super) fn request_headers(&self) -> Vec<(String, String)> {
        self.headers
            .as_ref()
            .map(download::headers)
            .unwrap_or_default()
    }
}
