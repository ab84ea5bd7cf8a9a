//! Applies a resource's options to archive members: `strip`, and the rules for links.

use std::fs::File;
use std::os::unix::fs::MetadataExt;

use ccm_core::host::Unpack;
use ccm_core::text::path;
use ccm_core::{Error, Result};

use super::member::{Link, Tree};

/// A tree that applies the options to each member, and passes it on to another tree.
pub(super) struct Placed<'a> {
    tree: &'a mut dyn Tree,
    how: &'a Unpack<'a>,
    /// The file with the highest rank so far.
    main: Option<(Rank, String)>,
}

/// How suitable a file is as the main file of its archive. The fields are compared in order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_last: bool,
    is_program: bool,
    size: u64,
}

impl<'a> Placed<'a> {
    pub(super) fn new(tree: &'a mut dyn Tree, how: &'a Unpack<'a>) -> Self {
        Self {
            tree,
            how,
            main: None,
        }
    }

    /// The path of the main file. See [`ccm_core::host::Files::unpack`].
    ///
    /// # Errors
    /// If all files were stripped.
    pub(super) fn finish(self) -> Result<Option<String>> {
        let strip = self.how.strip;
        if self.main.is_none() && strip > 0 {
            return Err(Error::invalid(format!(
                "`strip: {strip}` removes every file from the archive"
            )));
        }
        Ok(self.main.map(|(_, path)| path))
    }

    fn is_stripped(&self, name: &str) -> bool {
        name.is_empty() && self.how.strip > 0
    }

    fn allows_link(&self, name: &str, target: &str) -> bool {
        let below = target.strip_prefix(self.how.into.trim_end_matches('/'));
        let is_below = below.is_some_and(|rest| rest.starts_with('/')) && path::is_clean(target);
        self.how.outside_links || stays_inside(name, target) || is_below || is_program(target)
    }
}

impl Tree for Placed<'_> {
    /// Validates a member's name and removes its first `strip` components. As with `tar
    /// --strip-components`, a leading `.` counts as one.
    fn member_name(&self, name: &[u8]) -> Result<String> {
        let whole = self.tree.member_name(name)?;
        if self.how.strip == 0 {
            return Ok(whole);
        }
        let name = String::from_utf8_lossy(name);
        let parts = name.split('/').filter(|part| !part.is_empty());
        let rest: Vec<&str> = parts.skip(self.how.strip as usize).collect();
        self.tree.member_name(rest.join("/").as_bytes())
    }

    fn directories(&self) -> u32 {
        self.tree.directories()
    }

    fn is_dry(&self) -> bool {
        self.tree.is_dry()
    }

    fn add_directory(&mut self, name: &str, mode: u32) -> Result<()> {
        self.tree.add_directory(name, mode)
    }

    fn add_file(
        &mut self,
        name: &str,
        mode: u32,
        fill: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()> {
        if self.is_stripped(name) {
            return Ok(());
        }
        self.tree.add_file(name, mode, &mut |file| {
            fill(file)?;
            let path = path::join(&[self.how.into, name]);
            let rank = Rank {
                is_last: self.how.last == Some(&path),
                is_program: mode & 0o100 != 0,
                size: file.metadata().map_or(0, |status| status.len()),
            };
            self.main = self.main.take().max(Some((rank, path)));
            Ok(())
        })
    }

    fn add_link(&mut self, name: &str, link: Link<'_>) -> Result<()> {
        match link {
            _ if self.is_stripped(name) => Ok(()),
            Link::Symbolic(target) if self.allows_link(name, target) => {
                self.tree.add_link(name, link)
            }
            Link::Symbolic(target) => Err(Error::invalid(format!(
                "member {name} is a link to {target}, which may point outside the directory: \
                 `outside_links: true` allows that"
            ))),
            Link::Hard(target) => {
                let placed = self.member_name(target.as_bytes())?;
                if self.is_stripped(&placed) {
                    return Err(Error::invalid(format!(
                        "member {name} is a hard link to {target}, which `strip` leaves out"
                    )));
                }
                self.tree.add_link(name, Link::Hard(&placed))
            }
        }
    }
}

/// Whether a target is an installed program that every user can read and run, such as the
/// interpreter of a Python environment.
fn is_program(target: &str) -> bool {
    path::is_absolute(target)
        && path::is_clean(target)
        && matches!(path::name(&path::parent(target)), "bin" | "sbin")
        && std::fs::metadata(target).is_ok_and(|it| it.is_file() && it.mode() & 0o005 == 0o005)
}

/// Whether a symlink's target stays inside the tree. `..` is allowed only at the start, because
/// after a component that is itself a symlink it could lead anywhere.
fn stays_inside(link: &str, target: &str) -> bool {
    let depth = link.matches('/').count();
    let names = || target.split('/').filter(|name| !matches!(*name, "" | "."));
    let up = names().take_while(|name| *name == "..").count();
    !target.is_empty()
        && !target.starts_with('/')
        && up <= depth
        && names().skip(up).all(|name| name != "..")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_may_not_lead_out_of_the_tree() {
        for (link, target) in [
            ("l", "a/b"),
            ("a/l", "../b"),
            ("a/b/l", "../../c"),
            ("l", "./a"),
        ] {
            assert!(stays_inside(link, target), "{link} -> {target}");
        }
        for (link, target) in [
            ("l", "/etc"),
            ("l", ".."),
            ("a/l", "../../b"),
            ("a/l", "b/.."),
            ("a/l", "../b/../../c"),
            ("l", ""),
        ] {
            assert!(!stays_inside(link, target), "{link} -> {target}");
        }
    }
}
