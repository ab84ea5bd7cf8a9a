//! The files that a site lacks, as `paths` finds them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Allowed, Error, Result};
use crate::span::Location;
use crate::text::folder::is_in;
use crate::value::{NameMap, NameSet};

/// The files that are not sent, although a run may need them.
#[derive(Debug, Default)]
pub struct Unsent {
    /// Paths that exist, but cannot be sent.
    pub warnings: Vec<Error>,
    /// The number of computed paths for which no folder to send could be determined.
    pub computed: usize,
    /// The content of [`SENT_PATTERNS`](crate::text::address::SENT_PATTERNS), by absolute folder.
    pub patterns: NameMap<String>,
    /// The plain warnings that the top manifest of the run allows.
    pub allowed: Allowed,
    /// Whether the site has `retire` or `purge`, or the search has not seen all resources.
    pub may_remove: bool,
    /// See [`Unsent::is_literal`].
    pub(super) literal: NameSet,
    /// The first fault in a manifest that every run applies.
    pub(super) fault: Option<Error>,
    /// The paths that every run needs in the folder that is sent whole.
    pub(super) needed: Vec<Needed>,
    /// Whether a command starts in the site's folder, where it may create files.
    pub(super) has_command: bool,
    /// The folders that every run copies for root without `mode`, each with its resource.
    pub(super) plain_copies: Vec<(String, Location)>,
}

#[derive(Debug)]
pub(super) struct Needed {
    pub(super) path: String,
    pub(super) site: Location,
    /// A command of another manifest may create the file.
    pub(super) may_be_built: bool,
}

impl Unsent {
    /// Whether a manifest names this absolute path without a template. The search has then decided
    /// whether the site may lack the path.
    #[must_use]
    pub fn is_literal(&self, path: &str) -> bool {
        self.literal.contains(path)
    }

    /// The place of a resource that copies `file` in every run, as root's and with its own mode.
    #[must_use]
    pub fn plain_copy_of(&self, file: &str) -> Option<&Location> {
        let mut copies = self.plain_copies.iter();
        let (_, site) = copies.find(|(folder, _)| is_in(file, folder))?;
        Some(site)
    }

    /// Checks a site that is packed to be run later. `has` checks whether a path is in the site.
    ///
    /// # Errors
    /// If the site would fail on every machine.
    pub fn require_usable(&self, has: &dyn Fn(&str) -> bool) -> Result<()> {
        for Needed {
            path,
            site,
            may_be_built,
        } in &self.needed
        {
            if !(has(path) || (*may_be_built && self.has_command)) {
                let text = format!("{path} is missing, or listed in .ccmignore");
                return Err(Error::invalid(text).at(site.clone()));
            }
        }
        self.fault
            .as_ref()
            .map_or(Ok(()), |fault| Err(fault.copy()))
    }
}
