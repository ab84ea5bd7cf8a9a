//! Records and retires an account, its memberships and its keys.
//!
//! One resource retires all dropped things of an account. No property can remove a single key or
//! membership, so that resource has a [`Retirement`].

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::key::Key;
use super::key_file::KeyFile;
use super::login::Login;
use super::{Ensure, State, User};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::retire::{
    Claim, Dropped, Entry, Finder, Found, HIDDEN, Listed, Lister, Retire, Site, Verdict, digest,
};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::text_file;
use crate::resource::things::{LINE, TEXT, Things, key};
use crate::resource::{Done, Planned, Ready, Resource, RunCache};
use crate::text::passwd::{ID, NAME};
use crate::text::{lines, region};
use crate::value::{NameSet, Text};

/// What an account loses.
#[derive(Debug, Default)]
pub(crate) struct Retirement {
    /// Whether the account loses its password and all keys.
    pub(super) closes: bool,
    /// The groups that it leaves.
    pub(super) groups: NameSet,
    /// The digests of the keys that it loses.
    keys: NameSet,
    /// The lines in its files of keys that other resources manage.
    spared: NameSet,
    /// Whether the keys in blocks are left to the resources of these blocks.
    spares_blocks: bool,
}

impl Retire for User {
    const JOINS: bool = true;

    fn list(&self, to: &mut Lister<'_>) {
        if self.ensure == Ensure::Absent {
            return;
        }
        let name = &*to.common().name;
        let stored = &*to.account(name);
        let is_missing = |finder: &Finder<'_>| {
            let tables = Tables::read(finder.cache, finder.host);
            tables.is_ok_and(|tables| tables.entry(File::Passwd, name).is_none())
        };
        let claim = match name {
            "root" => Claim::Never,
            _ => Claim::IfCreated,
        };
        to.add(Listed {
            origin: to.origin(is_missing),
            is_secret: stored != name,
            ..Listed::new(Self::NAME, stored, &[ACCOUNT], claim)
        });
        for group in &self.groups {
            to.add_membership(name, group);
        }
        for public in self.key_lines().filter_map(Key::parse) {
            let part = [KEY, &digest(public.encoded.as_bytes())];
            to.add(Listed {
                is_secret: stored != name,
                is_by_digest: true,
                ..Listed::new(Self::NAME, stored, &part, Claim::Always)
            });
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let tables = Tables::read(finder.cache, finder.host)?;
        let Some(name) = name_of(entry, &tables, finder)? else {
            return Ok(None);
        };
        let account = key(&[Self::NAME, &name]);
        let exists = tables.entry(File::Passwd, &name).is_some();
        let found = match entry.word(0) {
            ACCOUNT => exists.then(|| Found::with([account])),
            // The keys are left to the retirement, which goes on if they cannot be read.
            KEY => exists.then(|| Found::with([key(&[&account, "keys", entry.word(1)])])),
            _ => tables.membership(&name, entry.word(1)).map(|group| {
                let keys = membership_keys(&name, [group.text(NAME), group.text(ID)]);
                let holder = key(&["group", group.text(NAME), ""]);
                Found::with([&keys[..], &[holder]].concat()).within(&keys[0])
            }),
        };
        Ok(found.map(|found| Found {
            texts: [name].into(),
            ..found
        }))
    }

    fn verdict(thing: &Dropped, site: &Site, finder: &Finder<'_>) -> Verdict {
        let Dropped { entry, found } = thing;
        let name = found.texts.concat();
        let is_closed = site.is_own(Self::NAME, &entry.name, ACCOUNT)
            && !site.things.is_named(&key(&[Self::NAME, &name]));
        match entry.word(0) {
            ACCOUNT if matches!(finder.host.user(&name), Ok(Some(0))) => {
                Verdict::Stays("root is never closed")
            }
            // Closing the account takes all its groups.
            _ if is_closed && !entry.is_own && name != "root" => Verdict::Follows,
            _ => thing.if_own(),
        }
    }

    fn retirement(
        thing: &Dropped,
        others: &[Dropped],
        site: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        let name = &*thing.found.texts.concat();
        let tables = Tables::read(finder.cache, finder.host)?;
        let mut retirement = Retirement::default();
        for Dropped { entry, .. } in others.iter().chain([thing]) {
            match entry.word(0) {
                ACCOUNT => retirement.closes = true,
                KEY => retirement.keys.add(entry.word(1)),
                _ => {
                    let group = tables.membership(name, entry.word(1));
                    retirement.groups.add(group.unwrap_or_default().text(NAME));
                }
            }
        }
        for group in tables.groups_of(name).iter().filter(|_| retirement.closes) {
            let keys = membership_keys(name, [group.text(NAME), group.text(ID)]);
            if !keys.iter().any(|key| site.things.is_named(key)) {
                retirement.groups.add(group.text(NAME));
            }
        }
        for path in key_paths(name, &tables, finder.cache, finder.host)? {
            retirement.spare(&path, site, finder.host);
        }
        let mut given = Vec::from([("name", name.into()), ("create_home", false.into())]);
        given.extend(retirement.closes.then(|| ("password", "*".into())));
        let mut resource = thing.entry.retirement(&given, finder.host)?;
        let user = resource.own::<Self>().cloned();
        let mut user = user.ok_or_else(|| Error::invalid("the entry is not that of a user"))?;
        user.retirement.set(Arc::new(retirement));
        resource.own = Arc::new(user);
        Ok(resource)
    }
}

impl Retirement {
    /// Notes what stays in a file of keys, because the site names it in another way.
    fn spare(&mut self, path: &str, site: &Site, host: &dyn Host) {
        self.spares_blocks |= !self.closes || site.things.is_named_below(&key(&[path, "block"]));
        let content = text_file::read(path, host).unwrap_or_default();
        for text in lines::split(&content).map(lines::text) {
            if site.things.handles(&key(&[path, LINE, TEXT, &text])) {
                self.spared.add(&text);
            }
        }
    }

    /// The content of a file of keys after the retirement.
    pub(super) fn keys_left(&self, old: &[u8]) -> Vec<u8> {
        let is_lost =
            |key: Key<'_>| self.closes || self.keys.contains(&digest(key.encoded.as_bytes()));
        let mut is_in_block = false;
        let stays = |line: &&[u8]| {
            is_in_block = region::begins(lines::content(line)).unwrap_or(is_in_block);
            let text = lines::text(line);
            (is_in_block && self.spares_blocks)
                || self.spared.contains(&text)
                || !Key::parse(&text).is_some_and(is_lost)
        };
        lines::split(old).filter(stays).flatten().copied().collect()
    }

    /// Takes the password and the groups from an account. `user` is the retiring resource.
    ///
    /// # Errors
    /// When the rules for passwords cannot be read.
    pub(super) fn change(
        &self,
        user: &User,
        name: &str,
        tables: &mut Tables,
        host: &dyn Host,
    ) -> Result<()> {
        let groups = tables.groups_of(name);
        let groups = groups.iter().map(|group| group.text(NAME));
        let kept = groups.filter(|group| !self.groups.contains(group));
        let kept: Vec<Text> = kept.map(Into::into).collect();
        if self.closes || !self.groups.is_empty() {
            tables.leave_all(name, &kept);
        }
        if self.closes && tables.entry(File::Passwd, name).is_some() {
            tables.dismiss(name);
            user.set_password(name, tables, host)?;
        }
        Ok(())
    }

    /// Completes the state of the retiring resource. A file of keys that cannot be read is only an
    /// obstacle, so that the password and the groups go all the same.
    ///
    /// # Errors
    /// As [`Retirement::change`].
    pub(super) fn observe(
        &self,
        user: &User,
        name: &str,
        mut state: State,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<State> {
        state.wanted = state.found.clone();
        self.change(user, name, &mut state.wanted, host)?;
        if !self.closes && self.keys.is_empty() {
            return Ok(state);
        }
        for path in key_paths(name, &state.found, cache, host)? {
            match KeyFile::edited(&path, &|old| self.keys_left(old), host) {
                Ok(file) => state.key_files.extend(file),
                Err(error) => state.obstacle = state.obstacle.or(Some(error.to_string())),
            }
        }
        Ok(state)
    }

    /// Writes the files of keys, after the account files.
    ///
    /// # Errors
    /// When any of them cannot be changed.
    pub(super) fn remove_keys(state: &State, host: &mut dyn Host) -> Result<Done> {
        let written: Vec<_> = state.key_files.iter().map(|it| it.write(host)).collect();
        written.into_iter().collect::<Result<()>>()?;
        (state.obstacle.as_ref()).map_or(Ok(Done::default()), |text| Err(Error::invalid(text)))
    }
}

/// Names the keys that a resource writes to `path` as lines of that file. An earlier revision may have
/// added them with a `line` or a block.
pub(crate) fn name_keys(resource: &Ready, path: &str, things: &mut Things) {
    let user = resource
        .own::<User>()
        .filter(|_| path.ends_with("/authorized_keys"));
    for line in user.into_iter().flat_map(User::key_lines) {
        things.names(&key(&[path, LINE, TEXT, line]));
    }
}

/// The files to which ccm writes the keys of an account, and those that OpenSSH reads beside them.
pub(super) fn key_paths(
    name: &str,
    tables: &Tables,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Vec<String>> {
    if tables.entry(File::Passwd, name).is_none() {
        return Ok(Vec::new());
    }
    let paths = Login::of(name, tables).key_paths(cache, host)?.into_iter();
    Ok(paths.flat_map(|path| [format!("{path}2"), path]).collect())
}

/// The name of an entry's account. A secret one is stored as its digest.
fn name_of(entry: &Entry, tables: &Tables, finder: &Finder<'_>) -> Result<Option<String>> {
    let Some(digest) = entry.name.strip_prefix(HIDDEN) else {
        return Ok(Some(entry.name.clone()));
    };
    let names = || {
        let accounts = tables.entries(File::Passwd);
        Ok(accounts.map(|account| account.text(NAME).into()).collect())
    };
    Ok(finder.texts(digest, User::NAME, &names)?.pop())
}

/// The keys of a membership, by the name and by the number of its group.
fn membership_keys(user: &str, group: [&str; 2]) -> [String; 2] {
    group.map(|group| key(&[User::NAME, user, "groups", group]))
}

const ACCOUNT: &str = "account";
const KEY: &str = "key";
