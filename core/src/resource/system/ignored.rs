//! Copies of a folder that has paths which `.ccmignore` lists.
//!
//! Bundles and `--host` leave these paths out, and `purge` spares them. A folder or tarball
//! refuses them. It cannot leave them out, since sites rely on such copies.

use alloc::format;
use alloc::string::String;

use super::managed::with_parents;
use super::real_path;
use crate::error::{Error, Lint, Result};
use crate::host::Host;
use crate::resource::{Common, RunCache, Writes};
use crate::text::address::has_scheme;
use crate::text::{folder, path};
use crate::value::NameSet;
use crate::yaml::Node;

/// The endings of files that editors and other tools leave behind. They are copied all the same.
/// `.git` is the file of a submodule, and matches nothing in a repository.
const LITTER: [&str; 7] = [
    "~",
    ".swp",
    ".pyc",
    ".DS_Store",
    ".git",
    ".gitignore",
    ".gitkeep",
];

/// Keeps `purge` from removing the paths in `target` that were left out of `source`.
pub(crate) fn protect(source: &str, target: &str, host: &dyn Host, to: &mut Writes) {
    for name in host.list_unsent(source) {
        to.spared.push(path::join(&[target, &name]));
    }
}

/// Refuses ignored paths among `copied`, which are relative to the directory `source`.
pub(crate) fn refuse(
    common: &Common,
    source: &str,
    copied: &mut dyn Iterator<Item = &str>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<()> {
    if common.allowed.has(Lint::IgnoredFile) {
        return Ok(());
    }
    let refusal = |text| {
        Err(Error::invalid(text)
            .named(Lint::IgnoredFile)
            .about("source"))
    };
    describe(common, source, copied, cache, host).map_or(Ok(()), refusal)
}

fn describe(
    common: &Common,
    source: &str,
    copied: &mut dyn Iterator<Item = &str>,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<String> {
    let mut copied = copied.peekable();
    copied.peek()?;
    let source = &real_path::absolute(source, host);
    let mut listed = NameSet::default();
    // Ignore errors: the run itself does not need a `.ccmignore`.
    for name in host
        .list_ignored(&site(common, source, cache, host)?, source)
        .ok()?
    {
        listed.insert(name.into());
    }
    let is_listed = |name: &str| with_parents(name).any(|above| listed.contains(above));
    let is_litter = |name: &str| LITTER.iter().any(|end| name.ends_with(end));
    let mut ignored = copied.filter(|name| is_listed(name) && !is_litter(name));
    let first = ignored.next()?;
    let more = match ignored.count() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    Some(format!(
        "the copy would include {first}{more}, which .ccmignore lists: only bundles and --host leave \
         such paths out, so move them out of the source, or allow the copy"
    ))
}

/// The directory that holds both the running manifest and its source. `None` if the source is a
/// path of the machine, which never travels with the manifest.
fn site(common: &Common, source: &str, cache: &RunCache, host: &dyn Host) -> Option<String> {
    let manifests = cache.run.manifests.borrow();
    let directory = &real_path::absolute(manifests.running.last()?.world.directory(), host);
    let above = path::highest(directory, &path::relative(directory, source));
    is_of_site(common, source, directory)
        .then(|| path::clean(above.as_deref().unwrap_or(directory)))
}

/// Whether the located `source` of a resource travels with its manifest, which is in `directory`.
pub(crate) fn is_of_site(common: &Common, source: &str, directory: &str) -> bool {
    match common.node("source").and_then(Node::text) {
        Some(written) if written.starts_with(['{', '$']) => {
            !path::is_absolute(source) || folder::is_in(source, directory)
        }
        Some(written) => !written.starts_with(['/', '~']) && !has_scheme(written),
        None => false,
    }
}
