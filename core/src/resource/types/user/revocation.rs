//! Decides which keys a retirement takes from one file.
//!
//! A key stays if a site names it in another way. A file that several accounts read is never emptied.

use alloc::string::String;
use alloc::vec::Vec;

use super::User;
use super::key::Key;
use super::login::Login;
use super::ssh_files::{count_readers, key_paths};
use crate::error::Result;
use crate::resource::Resource;
use crate::resource::programs::sshd::Config;
use crate::resource::retire::{Finder, Site, digest};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::text_file;
use crate::resource::things::{LINE, TEXT, key};
use crate::text::passwd::NAME;
use crate::text::{lines, region};
use crate::value::NameSet;

/// What one file of keys loses.
#[derive(Debug, Default)]
pub(super) struct Revocation {
    pub(super) path: String,
    /// Whether it loses all keys.
    takes_all: bool,
    /// The digests of the keys that it loses in any case.
    keys: NameSet,
    /// The lines that other resources manage.
    spared: NameSet,
    /// The begin marks of the blocks that other resources manage.
    blocks: NameSet,
    /// Whether a key stays only because other accounts read the file too.
    pub(super) is_partial: bool,
}

impl Revocation {
    /// Plans to take these `keys`, or all, from each file of an account. That includes the files in its
    /// `former_homes`, to which it may return.
    ///
    /// # Errors
    /// When the files of the accounts cannot be listed.
    pub(super) fn plan(
        name: &str,
        former_homes: &[String],
        takes_all: bool,
        keys: &NameSet,
        site: &Site,
        finder: &Finder<'_>,
    ) -> Result<Vec<Self>> {
        let Finder { cache, host, .. } = *finder;
        let (tables, mut files) = (Tables::read(cache, host)?, Vec::new());
        if (!takes_all && keys.is_empty()) || tables.entry(File::Passwd, name).is_none() {
            return Ok(files);
        }
        let (mut login, config) = (Login::of(name, &tables), Config::read(host));
        let mut written = login.key_paths(cache, host)?;
        let mut paths = key_paths(&login, config.as_ref(), cache, host)?;
        let in_use = paths.len();
        for home in former_homes {
            login.home = home;
            written.extend(login.key_paths(cache, host)?);
            for path in key_paths(&login, config.as_ref(), cache, host)? {
                let real_path = finder.target(&path);
                if !paths.iter().any(|known| finder.target(known) == real_path) {
                    paths.push(path);
                }
            }
        }
        for (at, path) in paths.into_iter().enumerate() {
            // A former home may be that of another account now, also of one that /etc/passwd lacks.
            let is_foreign =
                || matches!(host.stat_target(&path), Ok(Some(it)) if login.is_foreign(&it));
            if at >= in_use && (is_foreign() || count_readers(&path, finder)? > 0) {
                continue;
            }
            let content = text_file::read(&path, host).unwrap_or_default();
            let real_path = finder.target(&path);
            let mut file = Self {
                path,
                takes_all,
                keys: keys.clone(),
                ..Self::default()
            };
            file.spare_named(&content, &real_path, site);
            if file.keys_left(&content) != content && count_readers(&file.path, finder)? > 1 {
                let reads = |other: &str| {
                    let paths = key_paths(&Login::of(other, &tables), config.as_ref(), cache, host);
                    (paths.iter().flatten()).any(|path| finder.target(path) == real_path)
                };
                file.spare_of_readers(&content, &tables, site, &reads);
                let wanted = file.keys_left(&content);
                file.takes_all = false;
                // The site has put no key into any other file.
                if !written.contains(&file.path) {
                    file.keys = NameSet::default();
                }
                file.is_partial = file.keys_left(&content) != wanted;
            }
            files.push(file);
        }
        Ok(files)
    }

    /// The content of the file after the retirement.
    pub(super) fn keys_left(&self, old: &[u8]) -> Vec<u8> {
        let is_lost =
            |key: Key<'_>| self.takes_all || self.keys.contains(&digest(key.encoded.as_bytes()));
        let mut is_in_block = false;
        let stays = |line: &&[u8]| {
            let text = lines::text(line);
            if region::begins(text.trim().as_bytes()).is_some() {
                is_in_block = self.blocks.contains(text.trim());
            }
            is_in_block || self.spared.contains(&text) || !Key::parse(&text).is_some_and(is_lost)
        };
        lines::split(old).filter(stays).flatten().copied().collect()
    }

    /// Notes the lines and blocks that a site names, under either path of the file.
    fn spare_named(&mut self, content: &[u8], real_path: &str, site: &Site) {
        for text in lines::split(content).map(lines::text) {
            let marks = text.trim().split_once(" BEGIN ccm ");
            for path in [&*self.path, real_path] {
                if site.things.handles(&key(&[path, LINE, TEXT, &text])) {
                    self.spared.add(&text);
                }
                // Without an alias, the marks have the path behind a symlink.
                let is_named = |(comment, id): (&str, &str)| {
                    let ids = [id, if id == real_path { path } else { id }];
                    let keys = ids.map(|id| key(&[path, "block", comment, id]));
                    keys.iter().any(|key| site.things.is_named(key))
                };
                if marks.is_some_and(is_named) {
                    self.blocks.add(text.trim());
                }
            }
        }
    }

    /// Notes the keys that the site lists for an account which `reads` the file.
    fn spare_of_readers(
        &mut self,
        content: &[u8],
        tables: &Tables,
        site: &Site,
        reads: &dyn Fn(&str) -> bool,
    ) {
        for text in lines::split(content).map(lines::text) {
            let is_listed = |public: Key<'_>| {
                let mut names = tables.entries(File::Passwd).map(|it| it.text(NAME));
                names.any(|name| {
                    let listed = key(&[User::NAME, name, "keys", public.encoded]);
                    site.things.is_named(&listed) && reads(name)
                })
            };
            if Key::parse(&text).is_some_and(is_listed) {
                self.spared.add(&text);
            }
        }
    }
}
