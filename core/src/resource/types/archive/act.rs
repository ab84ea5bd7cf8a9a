//! Downloading and unpacking an archive.
//!
//! Unpacking never replaces a directory with a file, or the reverse. It rejects Unix names that are
//! not UTF-8, pax members of 8 GiB or more, and zip compression methods other than deflate and
//! bzip2. Unlike `unzip`, it reads a timestamp without a zone as UTC and never makes a member
//! world-writable. Changing `strip` does not remove files that were unpacked earlier.

use alloc::string::String;
use core::cell::Cell;

use super::record::Release;
use super::{Archive, Digest, Step, read, record};
use crate::error::Result;
use crate::host::{
    Archive as Source, Attributes, Content, Download, FileKind, Host, Unpack, Written,
};
use crate::resource::property::Mode;
use crate::resource::system::owner::Inherited;
use crate::resource::system::{download, owner, paths};
use crate::resource::{Context, Done, RunCache};
use crate::text::address::is_remote;

impl Archive {
    pub(super) fn attributes(&self, host: &dyn Host) -> Result<Attributes> {
        Ok(Attributes {
            mode: self.mode.map(Mode::bits),
            ..owner::attributes(self.owner.as_deref(), self.group.as_deref(), host)?
        })
    }

    /// Carries out [`Step::Download`] and [`Step::Extract`]. Returns the main unpacked file.
    pub(super) fn install(
        &self,
        cx: &Context<'_, Self>,
        steps: &[Step],
        release: &Release,
        host: &mut dyn Host,
        done: &mut Done,
    ) -> Result<Option<String>> {
        let (path, is_download) = (&*cx.common.name, steps.contains(&Step::Download));
        if is_download && !self.is_downloaded(path, cx.cache, host)? {
            return self.download(path, steps, release, host, done);
        }
        record::begin(self, path, release, host);
        let main = self.unpack(path, Source::File(path), host)?;
        if is_download {
            host.set_attributes(path, &self.attributes(host)?)?;
        }
        Ok(main)
    }

    /// Whether only `creates` is missing, and the archive is still that of the server. A wrong
    /// `creates` would otherwise cause a download in each run.
    fn is_downloaded(&self, path: &str, cache: &RunCache, host: &dyn Host) -> Result<bool> {
        let url = self.url.as_str();
        let may_ask = self.checksum.is_none() && !self.cleanup && is_remote(url);
        let Some(creates) = self.creates.as_deref().filter(|_| may_ask) else {
            return Ok(false);
        };
        Ok(host.stat_target(creates)?.is_none()
            && host
                .stat(path)?
                .is_some_and(|found| found.kind == FileKind::Regular)
            && !record::is_outdated(self, path, cache, host)?
            && host.is_current(path, url, &read::headers(self))?)
    }

    /// Downloads the archive, and unpacks it if `extract_parent` is set. Returns the main unpacked
    /// file: the file in `creates`, or else the largest executable.
    fn download(
        &self,
        path: &str,
        steps: &[Step],
        release: &Release,
        host: &mut dyn Host,
        done: &mut Done,
    ) -> Result<Option<String>> {
        let headers = read::headers(self);
        let download = Download {
            address: self.url.as_str(),
            headers: &headers,
            digest: self.checksum.as_ref().map(Digest::as_str),
            limit: download::limit(self.url.as_str(), self.max_size.as_ref(), path, host),
        };
        if steps.contains(&Step::CleanUp) {
            record::begin(self, path, release, host);
            let beside = path;
            return self.unpack(path, Source::Download { download, beside }, host);
        }
        let main = Cell::new(None);
        let unpack = |host: &mut dyn Host, new: &str| {
            main.set(self.unpack(path, Source::File(new), host)?);
            // The in-progress marker is not needed earlier: a run that is killed before the archive
            // is renamed into place is retried anyway.
            record::begin(self, path, release, host);
            Ok(())
        };
        let mut attributes = self.attributes(host)?;
        if host.stat(path)?.is_none() {
            attributes = Inherited::at(path, host)?.owning(attributes);
        }
        let content = Content::Download(download);
        if host.write_checked(path, content, &attributes, Some(&unpack))? == Written::InPlace {
            done.warnings.push(paths::written_in_place(path));
        }
        Ok(main.take())
    }

    fn unpack(
        &self,
        path: &str,
        archive: Source<'_>,
        host: &mut dyn Host,
    ) -> Result<Option<String>> {
        let Some(into) = &self.extract_parent else {
            return Ok(None);
        };
        let inherited = Inherited::at(&[into.trim_end_matches('/'), "/"].concat(), host)?;
        let Attributes { uid, gid, .. } = inherited.owning(self.attributes(host)?);
        let last = self.creates.as_deref();
        let how = Unpack {
            last,
            uid,
            gid,
            ..self.unpacking(path, into)
        };
        host.unpack(archive, &how)
    }

    /// How the archive at `path` is unpacked into a directory, without owners.
    pub(super) fn unpacking<'a>(&self, path: &'a str, into: &'a str) -> Unpack<'a> {
        Unpack {
            into,
            strip: self.strip.map_or(0, i32::unsigned_abs),
            outside_links: self.outside_links,
            single_name: read::single_name(path),
            ..Unpack::default()
        }
    }
}
