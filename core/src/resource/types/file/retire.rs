//! Records and retires the things of a `file`.
//!
//! The part of an entry is `content`, `block` with the marks, a format with the name of a setting,
//! or `path` for whatever else always stays. `tree` declares the files of a copy.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use super::shared::SharedFile;
use super::{Ensure, File, Part, block, things, tree};
use crate::error::Result;
use crate::host::{FileKind, Host, Stat};
use crate::resource::diff::LARGEST;
use crate::resource::retire::{
    BLOCK, CONTENT, Collector, Content, DIGITS, Declaration, Dropped, Entry, Finder, Found, NEVER,
    Ownership, Retire, Site, Verdict, digest,
};
use crate::resource::system::{numbered, real_path};
use crate::resource::things::{LINE, TEXT, Things, key};
use crate::resource::{Common, Planned, Resource};
use crate::text::lines;
use crate::text::region::{self, Position, Region};

impl Retire for File {
    fn needs_evaluation(common: &Common) -> bool {
        common.gives("recurse")
    }

    fn declare(&self, to: &mut Collector<'_>) {
        if self.recorded_source().is_some() {
            return tree::declare(self, to);
        }
        if self.ensure == Ensure::Absent {
            return;
        }
        // The name of a resource is a clean path.
        let path = to.common().name.trim_end_matches('/');
        let declared = |part, ownership| Declaration {
            properties: if self.follow { &[FOLLOW] } else { &[] },
            ..Declaration::new(Self::NAME, path, part, ownership)
        };
        let text = self.content.as_ref().map(|content| &*content.0);
        let is_secret = text.is_some_and(|text| to.may_have_secret(text));
        match self.into {
            None if self.ensure == Ensure::Present && self.manages_content() && self.replace => {
                let is_missing = |finder: &Finder<'_>| {
                    let script = numbered::disabled(path, finder.cache, finder.host);
                    script.is_none() && matches!(stat(path, self.follow, finder), Ok(None))
                };
                to.add(Declaration {
                    origin: to.origin(is_missing),
                    content: self.whole_content(path, to),
                    is_secret,
                    ..declared(&[CONTENT], Ownership::IfCreated)
                });
            }
            None if self.manages_content() && !self.replace => to.add(Declaration {
                properties: if self.follow {
                    &[FOLLOW, IS_SEED]
                } else {
                    &[IS_SEED]
                },
                ..declared(&["path"], Ownership::Never)
            }),
            None => to.add(declared(&["path"], Ownership::Never)),
            Some(Part::Block) => {
                let Region { id, comment, .. } = block::region_of(self, to.common());
                if self.replace {
                    let inside = [text.unwrap_or_default().trim_end_matches('\n'), "\n"].concat();
                    to.add(Declaration {
                        content: to.content(inside.as_bytes()),
                        is_secret,
                        ..declared(&[BLOCK, comment, id], Ownership::Always)
                    });
                } else {
                    to.add(declared(&[SEED, comment, id], Ownership::Never));
                }
            }
            Some(Part::Ini | Part::Json | Part::Words) => {
                let mut settings = Things::default();
                things::list(self, to.common(), None, &mut settings);
                for setting in settings.keys() {
                    let part: Vec<&str> = setting.split('\0').skip(1).collect();
                    to.add(Declaration::new(Self::NAME, path, &part, Ownership::Never));
                }
            }
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let path = &*entry.name;
        let place = place_of(entry, finder);
        if stat(&place, follows(entry), finder)?.is_none() {
            return Ok(None);
        }
        let found = match entry.word(0) {
            CONTENT | "path" => {
                let mut found = Found::at(path, finder);
                found.has_own_text =
                    entry.word(0) == CONTENT || entry.property(IS_SEED.0).is_some();
                // The site may now ship a script under its disabled name.
                found
                    .keys
                    .extend(numbered::enabled_path(&place).map(|_| place.into()));
                Some(found)
            }
            BLOCK | SEED => Self::digest(entry, finder)?
                .map(|_| Found::part(&key(&[path, BLOCK, entry.word(1), entry.word(2)]), finder)),
            _ => Some(Found::with([key(&[path, &entry.part.join("\0")])]).within(path)),
        };
        let texts = Vec::from_iter(secret_content(entry, finder)?);
        Ok(found.map(|found| Found { texts, ..found }))
    }

    fn digest(entry: &Entry, finder: &Finder<'_>) -> Result<Option<String>> {
        if !matches!(entry.word(0), CONTENT | BLOCK | SEED) {
            return Ok(None);
        }
        let path = &*place_of(entry, finder);
        let found = stat(path, follows(entry), finder)?;
        if found.is_none_or(|found| found.kind != FileKind::Regular) {
            return Ok(Some(String::new()));
        }
        if entry.word(0) != CONTENT {
            return Ok(block_of(entry, finder)?.map(|content| digest(&content)));
        }
        let mut whole = finder.host.digest(path)?;
        whole.truncate(DIGITS);
        // A symlink may later lead to somebody else's file with the same content.
        let is_link = |found: Stat| found.kind == FileKind::Symlink;
        if follows(entry) && finder.host.stat(path)?.is_some_and(is_link) {
            let real = real_path::of(path, finder.host)?;
            whole = digest(key(&[&real, &whole]).as_bytes());
        }
        Ok(Some(finder.placed(entry, whole)))
    }

    fn verdict(thing: &Dropped, _: &Site, finder: &Finder<'_>) -> Verdict {
        let inside = || finder.host.list(&[&thing.entry.name, "/"].concat());
        match thing.entry.word(0) {
            CONTENT | BLOCK => thing.if_own(),
            "path" if inside().is_ok_and(|names| !names.is_empty()) => {
                Verdict::Stays("so do the files in it. Remove those that you no longer need")
            }
            _ => Verdict::Stays(NEVER),
        }
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        site: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        let entry = &thing.entry;
        let name = (&*place_of(entry, finder)).into();
        let mut given = Vec::from([("name", name), ("ensure", "absent".into())]);
        if entry.is_block() {
            given.extend([("into", BLOCK.into()), ("comment", entry.word(1).into())]);
            given.extend((entry.word(2) != entry.name).then(|| ("alias", entry.word(2).into())));
            // A resource that has found its line in the block has not added it again.
            let block = block_of(entry, finder)?.filter(|_| site.is_after_run);
            let is_named =
                |line: &Cow<'_, str>| site.things.is_named(&key(&[&entry.name, LINE, TEXT, line]));
            let named = lines::split(block.as_deref().unwrap_or_default())
                .map(lines::text)
                .filter(is_named);
            let named = named.collect::<Vec<_>>().join("\n");
            if !named.is_empty() {
                given.extend([("content", named.into()), ("template", false.into())]);
            }
        }
        entry.retirement(&given, finder.host)
    }
}

impl File {
    /// How the digest of the whole file at `path` is verified.
    fn whole_content(&self, path: &str, to: &Collector<'_>) -> Content<'_> {
        let is_small = |host: &dyn Host| matches!(host.stat(path), Ok(Some(found)) if found.size <= LARGEST_VERIFIED);
        match &self.content {
            // The symlink may now lead to somebody else's file with the same content.
            _ if self.follow => Content::Unverified,
            Some(content) => to.content(content.0.as_bytes()),
            None if to.host().is_some_and(is_small) => Content::OnMachine,
            None => Content::Unverified,
        }
    }
}

/// The content of an entry with a secret, if a diff would show it. The run may no longer know the
/// secret itself.
fn secret_content(entry: &Entry, finder: &Finder<'_>) -> Result<Option<String>> {
    let is_shown =
        |it: Stat| it.kind == FileKind::Regular && it.mode & 0o004 != 0 && it.size <= LARGEST;
    if !entry.is_secret || !stat(&entry.name, follows(entry), finder)?.is_some_and(is_shown) {
        return Ok(None);
    }
    let content = match entry.word(0) {
        BLOCK => block_of(entry, finder)?,
        _ => Some(finder.host.read(&entry.name, LARGEST)?),
    };
    Ok(content.map(|content| String::from_utf8_lossy(&content).into_owned()))
}

/// The content of an entry's block, if its file has the block.
fn block_of(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Vec<u8>>> {
    let (path, host) = (&*entry.name, finder.host);
    let real = follows(entry)
        .then(|| real_path::of(path, host))
        .transpose()?;
    let real = real.as_deref().unwrap_or(path);
    let region = Region {
        // Without an alias, the marks have the path of the file that is written.
        id: Some(entry.word(2)).filter(|id| *id != path).unwrap_or(real),
        comment: entry.word(1),
        position: Position::End,
    };
    let file = SharedFile::at(real, finder.cache, host)?;
    Ok(region::content(file.bytes(), &region)?.map(<[u8]>::to_vec))
}

/// The path at which the file of an entry is now.
fn place_of<'a>(entry: &'a Entry, finder: &Finder<'_>) -> Cow<'a, str> {
    match numbered::renamed(&entry.name, finder.host) {
        Some(script) if entry.word(0) == CONTENT => script.into(),
        _ if entry.name.is_empty() => "/".into(),
        _ => (&*entry.name).into(),
    }
}

fn follows(entry: &Entry) -> bool {
    entry.property(FOLLOW.0).is_some()
}

fn stat(path: &str, follows: bool, finder: &Finder<'_>) -> Result<Option<Stat>> {
    if follows {
        return finder.host.stat_target(path);
    }
    finder.host.stat(path)
}

/// The largest file with a `source` that is hashed in a run without changes, in bytes.
const LARGEST_VERIFIED: u64 = 64 << 10;
/// A block with `replace: false`.
const SEED: &str = "seed";
const IS_SEED: (&str, &str) = ("replace", "false");
const FOLLOW: (&str, &str) = ("follow", "true");
