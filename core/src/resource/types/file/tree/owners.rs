//! Finds the files and links of a copy that belong to a later resource, such as a board's overlay.
//!
//! That resource would replace them in each run, so the copy skips them. A resource with the same
//! content owns nothing, since the resources in between may need the file.

use alloc::string::String;
use core::cell::OnceCell;

use super::compare::{Entry, is_directory};
use crate::host::{FileKind, Host, Stat};
use crate::render::Permission;
use crate::resource::property::RawText;
use crate::resource::system::manifests::{self, Listed};
use crate::resource::system::real_path;
use crate::resource::types::file::{Ensure, File, Source};
use crate::resource::{DesiredState, Ready, RunCache};
use crate::text::path;

/// Asks the resources after one copy.
pub(super) struct Owners<'a> {
    wanted: &'a File,
    top: &'a str,
    real_top: OnceCell<String>,
    cache: &'a RunCache,
    host: &'a dyn Host,
}

impl<'a> Owners<'a> {
    pub(super) fn new(
        wanted: &'a File,
        top: &'a str,
        cache: &'a RunCache,
        host: &'a dyn Host,
    ) -> Self {
        Self {
            wanted,
            top,
            real_top: OnceCell::new(),
            cache,
            host,
        }
    }

    /// Whether a later resource gives the path other content than its source has.
    pub(super) fn is_for_later(&self, entry: &Entry<'_>) -> bool {
        if is_directory(entry.source) || !self.wanted.replace {
            return false;
        }
        let real_top = || real_path::of(self.top, self.host).unwrap_or_else(|_| self.top.into());
        let real = path::join(&[self.real_top.get_or_init(real_top), entry.below]);
        let mut later = manifests::later_at(&real, self.cache, self.host).into_iter();
        later.any(|listed| self.replaces(&listed, entry))
    }

    fn replaces(&self, later: &Listed, entry: &Entry<'_>) -> bool {
        let Some(file) = later.preview.own::<File>() else {
            return self.has_other_target(&later.preview, entry);
        };
        if !file.replace || file.into.is_some() {
            return false;
        }
        if let Some(Source(source)) = file.source.as_ref().filter(|_| file.is_tree()) {
            let other = path::join(&[source, &later.below]);
            let found = self.host.stat(&other).ok().flatten();
            return found.is_some_and(|found| self.differs_from(&other, &found, file, entry));
        }
        let is_link = |stat: &Stat| stat.kind == FileKind::Symlink;
        if file.ensure != Ensure::Present || !file.manages_content() {
            false
        } else if file.follow && (is_link(entry.source) || entry.found.is_some_and(is_link)) {
            // The resource writes another file, and needs the link.
            false
        } else {
            is_link(entry.source) || !self.has_same_content(later, file, entry.from)
        }
    }

    fn has_other_target(&self, link: &Ready, entry: &Entry<'_>) -> bool {
        let mut state = DesiredState::default();
        link.desired_state(None, &mut state);
        let own = self.host.read_link(entry.from).ok();
        (state.link_target()).is_some_and(|target| own.as_deref() != Some(target))
    }

    /// Whether the path `other` of the later copy `copy` differs from the source of `entry`.
    fn differs_from(&self, other: &str, found: &Stat, copy: &File, entry: &Entry<'_>) -> bool {
        let (source, host) = (entry.source, self.host);
        match (found.kind, source.kind) {
            (FileKind::Directory | FileKind::Special(_), _) => false,
            (FileKind::Symlink, FileKind::Symlink) => {
                host.read_link(other).ok() != host.read_link(entry.from).ok()
            }
            (FileKind::Regular, FileKind::Regular) => {
                let takes_modes = copy.mode.is_none() && self.wanted.mode.is_none();
                found.size != source.size
                    || (takes_modes && (found.mode ^ source.mode) & 0o100 != 0)
                    || !host.same(other, entry.from).unwrap_or(false)
            }
            (FileKind::Regular | FileKind::Symlink, _) => true,
        }
    }

    /// Whether a whole `file` is known to have the content of `from`.
    fn has_same_content(&self, later: &Listed, file: &File, from: &str) -> bool {
        let host = self.host;
        match (&file.source, &file.checksum) {
            (Some(_), Some(sum)) => host.digest(from).is_ok_and(|own| own == sum.as_str()),
            (Some(source), None) => {
                source.address().is_none() && host.same(from, &source.0).unwrap_or(false)
            }
            (None, _) => {
                let world = later.manifest.world.for_content();
                // Only its own turn may start the commands of a template.
                let _permit = world.commands.permit(Permission::Refused);
                let whole = later.resource.preview(&world, host).ok();
                let content =
                    (whole.as_ref()).and_then(|whole| whole.own::<File>()?.content.as_ref());
                content
                    .is_some_and(|RawText(text)| host.holds(from, text.as_bytes()).unwrap_or(false))
            }
        }
    }
}
