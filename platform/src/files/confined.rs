//! Keeps ccm from reading through a symlink that leads out of a site which has travelled.
//!
//! Every operation of `Files` asks here, so a new reader of a site's files needs no check of its
//! own. Only the symlinks that came with the site count, and not those that its commands create.

use std::cell::RefCell;
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use ccm_core::text::address::{SENT, SENT_WHOLE, looks_partly_sent};
use ccm_core::text::{path, site_links};
use ccm_core::value::NameSet;
use ccm_core::{Error, Result};

use crate::Linux;
use crate::os::errno::io_fault;

/// The sites that have travelled.
#[derive(Default)]
pub(crate) struct Confined(RefCell<Vec<Site>>);

struct Site {
    /// The folder, with a final slash.
    top: String,
    /// The names of the symlinks, relative to `top`.
    links: NameSet,
    /// The last components of those names. A path without one of them meets no symlink.
    ends: NameSet,
    /// The latest folder that was found to have none of them, since a copy asks for each file.
    clear: RefCell<String>,
}

impl Site {
    /// Whether a symlink may be on a path, which is relative to `top`.
    fn may_have_link(&self, name: &str) -> bool {
        if self.ends.is_empty() {
            return false;
        }
        let mut clear = self.clear.borrow_mut();
        let rest = name.strip_prefix(&**clear);
        let rest = rest.filter(|rest| rest.is_empty() || rest.starts_with('/'));
        let mut parts = rest.unwrap_or(name).split('/');
        if parts.any(|part| !part.is_empty() && self.ends.contains(part)) {
            return true;
        }
        if let Some((folder, last)) = name.rsplit_once('/')
            && rest.is_none_or(|rest| rest.len() > last.len() + 1)
        {
            folder.clone_into(&mut clear);
        }
        false
    }
}

impl Linux {
    /// From now on, refuses to follow `links` out of the site in the folder `top`. Their names are
    /// relative to that folder.
    pub fn confine(&self, top: &str, links: &[String]) {
        let top = [top.trim_end_matches('/'), "/"].concat();
        let mut sites = self.confined.0.borrow_mut();
        // The agent unpacks many sites during its life.
        sites.retain(|site| site.top != top && Path::new(&site.top).exists());
        sites.push(Site {
            top,
            clear: RefCell::default(),
            links: links.iter().map(|link| link.as_str().into()).collect(),
            ends: links.iter().map(|link| path::name(link).into()).collect(),
        });
    }

    /// As [`Linux::confine`], for all symlinks of a site in which no command has run yet.
    ///
    /// # Errors
    /// If a folder of the site cannot be listed.
    pub fn confine_all(&self, top: &str) -> Result<()> {
        let links = links_in(top).map_err(|error| io_fault("list", top, &error))?;
        self.confine(top, &links);
        Ok(())
    }

    /// As [`Linux::reach`], for an operation that also follows a symlink at the end of the path.
    pub(crate) fn reach_target(&self, path: &str) -> Result<()> {
        self.confined.check(path)?;
        self.reach(path)
    }
}

impl Confined {
    /// Whether a folder is one of the sites, or is below one.
    pub(super) fn has(&self, folder: &str) -> bool {
        self.top_of(folder).is_some()
    }

    /// Whether a path is in the private folder of a site, which no other user can enter.
    pub(super) fn is_private(&self, path: &str) -> bool {
        let is_inside = |site: &Site| {
            path.strip_prefix(&site.top)
                .is_some_and(|it| !it.contains(".."))
        };
        self.0.borrow().iter().any(is_inside)
    }

    /// The top of the site that has a folder.
    pub(super) fn top_of(&self, folder: &str) -> Option<String> {
        if let Some(start) = folder.find(SENT) {
            return Some([&folder[..start], SENT].concat());
        }
        let sites = self.0.borrow();
        let mut tops = sites.iter().map(|site| &site.top);
        tops.find(|top| Path::new(folder).starts_with(top)).cloned()
    }

    /// Fails if a symlink on `path`, or at its end, leads out of its site, or to a part of the
    /// sender's files that the site lacks.
    pub(crate) fn check(&self, path: &str) -> Result<()> {
        for site @ Site { top, links, .. } in self.0.borrow().iter() {
            let name = path.strip_prefix(top);
            let Some(name) = name.filter(|name| site.may_have_link(name)) else {
                continue;
            };
            let mut dangling = None;
            let end = site_links::follow(name, &mut |name| {
                let link = links.contains(name).then(|| [top, name].concat())?;
                let target = fs::read_link(&link).ok()?;
                if !Path::new(&link).exists() {
                    dangling = Some(name.to_owned());
                }
                Some(target.to_string_lossy().into_owned())
            })?;
            if let Some(link) = dangling.filter(|_| is_unsent(&[top, &*end].concat())) {
                return Err(Error::invalid(format!(
                    "the symlink {link} leads to a file that was not sent: name its target in the \
                     manifest, or move that file into the symlink's folder"
                )));
            }
        }
        Ok(())
    }

    /// As [`Confined::check`], for the folder above `path`.
    pub(super) fn check_above(&self, path: &str) -> Result<()> {
        if self.0.borrow().is_empty() {
            return Ok(());
        }
        self.check(path.rsplit_once('/').map_or("", |(folder, _)| folder))
    }
}

/// Whether a missing path would be in a folder that was only partly sent.
fn is_unsent(path: &str) -> bool {
    let mut above = Path::new(path).ancestors();
    let nearest = above.find_map(|folder| Some((folder, folder.metadata().ok()?)));
    nearest.is_some_and(|(folder, meta)| is_marked(folder, meta.mode()))
}

/// Whether a folder of a site, which has this mode, is marked as partly sent.
pub(super) fn is_marked(folder: &Path, mode: u32) -> bool {
    looks_partly_sent(mode) && folder.join(SENT_WHOLE).symlink_metadata().is_err()
}

fn links_in(top: &str) -> std::io::Result<Vec<String>> {
    let (mut links, mut folders) = (Vec::new(), vec![String::new()]);
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(Path::new(top).join(&folder))? {
            let entry = entry?;
            let name = || [&*folder, &entry.file_name().to_string_lossy()].concat();
            match entry.file_type()? {
                kind if kind.is_symlink() => links.push(name()),
                kind if kind.is_dir() => folders.push(name() + "/"),
                _ => {}
            }
        }
    }
    Ok(links)
}
