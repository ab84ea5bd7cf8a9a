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
use super::revocation::Revocation;
use super::{Ensure, State, User};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, HIDDEN, NOT_OWN, Origin, Ownership,
    Retire, Site, Verdict, digest,
};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::things::{LINE, TEXT, Things, key};
use crate::resource::{Done, Planned, Ready, Resource};
use crate::text::passwd::{GID, ID, NAME};
use crate::value::{NameSet, Text};

/// What an account loses.
#[derive(Debug, Default)]
pub(crate) struct Retirement {
    /// Whether the account loses its password and all keys.
    pub(super) closes: bool,
    /// The groups that it leaves.
    pub(super) groups: NameSet,
    /// What its files of keys lose.
    pub(super) files: Vec<Revocation>,
}

impl Retire for User {
    const JOINS: bool = true;

    fn declare(&self, to: &mut Collector<'_>) {
        if self.ensure == Ensure::Absent {
            return;
        }
        let name = &*to.common().name;
        let stored = &*to.account(name);
        let origin = to.before().and_then(|finder| {
            let number = number_of(name, &Tables::read(finder.cache, finder.host).ok()?);
            Some(number.map_or(Origin::Created, |it| Origin::Edits(Some(it))))
        });
        let ownership = match name {
            "root" => Ownership::Never,
            _ => Ownership::IfCreated,
        };
        to.add(Declaration {
            origin: origin.unwrap_or(Origin::Existing),
            is_secret: stored != name,
            ..Declaration::new(Self::NAME, stored, &[ACCOUNT], ownership)
        });
        let tables = to
            .before()
            .and_then(|finder| Tables::read(finder.cache, finder.host).ok());
        let home = tables
            .as_ref()
            .and_then(|it| it.entry(File::Passwd, name)?.home());
        if let Some(old) = home.filter(|old| self.home.as_deref().is_some_and(|new| new != *old)) {
            to.add(Declaration {
                origin: Origin::Leftover,
                ..Declaration::new(LEFT, stored, &[HOME, old], Ownership::Always)
            });
        }
        for group in &self.groups {
            to.add_membership(name, group);
        }
        for public in self.key_lines().filter_map(Key::parse) {
            let part = [KEY, &digest(public.encoded.as_bytes())];
            to.add(Declaration {
                is_secret: stored != name,
                ..Declaration::new(Self::NAME, stored, &part, Ownership::Always)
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
            ACCOUNT => exists.then(|| Found {
                outlasts_retirement: true,
                ..Found::with([account])
            }),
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

    /// A digest of the uid, which shows whether another account has taken the name.
    fn digest(entry: &Entry, finder: &Finder<'_>) -> Result<Option<String>> {
        if entry.word(0) != ACCOUNT {
            return Ok(None);
        }
        let tables = Tables::read(finder.cache, finder.host)?;
        Ok(name_of(entry, &tables, finder)?.and_then(|name| number_of(&name, &tables)))
    }

    fn verdict(thing: &Dropped, site: &Site, finder: &Finder<'_>) -> Verdict {
        let Dropped { entry, found } = thing;
        let name = found.texts.concat();
        let is_closed = site.is_own(Self::NAME, &entry.name, ACCOUNT)
            && !site.things.is_named(&key(&[Self::NAME, &name]));
        let is_other = || {
            let tables = Tables::read(finder.cache, finder.host);
            let recorded = site.own_digest(Self::NAME, &entry.name, ACCOUNT);
            recorded.is_some()
                && tables.is_ok_and(|tables| number_of(&name, &tables).as_deref() != recorded)
        };
        match entry.word(0) {
            ACCOUNT if matches!(finder.host.user(&name), Ok(Some(0))) => {
                Verdict::Stays("root is never closed")
            }
            part if part != KEY && is_closed && is_other() => {
                Verdict::Stays("the account that the site has created had another uid")
            }
            // Closing the account takes all its groups.
            _ if is_closed && !entry.is_own && name != "root" => Verdict::Follows,
            GROUP if !entry.is_own => {
                Verdict::PartStays(format!("the group {}", entry.word(1)), NOT_OWN)
            }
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
        let (mut retirement, mut keys) = (Retirement::default(), NameSet::default());
        for Dropped { entry, .. } in others.iter().chain([thing]) {
            match entry.word(0) {
                ACCOUNT => retirement.closes = true,
                KEY => keys.add(entry.word(1)),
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
        let homes = site.own_details(LEFT, &thing.entry.name, HOME);
        retirement.files = Revocation::plan(name, &homes, retirement.closes, &keys, site, finder)?;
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
    /// Reports the keys that stay for the sake of other accounts.
    pub(super) fn warnings(&self, name: &str) -> Vec<String> {
        let warning = |Revocation { path, .. }: &Revocation| {
            format!("keys of {name} stay in {path}, since another account reads that file too")
        };
        let files = self.files.iter();
        files.filter(|file| file.is_partial).map(warning).collect()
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
            // A primary group such as `sudo` grants as much as any other.
            let gid = |file, field| tables.entry(file, name).map(|entry| entry.text(field));
            if gid(File::Passwd, GID) != gid(File::Group, ID) {
                tables.set(File::Passwd, name, GID, NO_GROUP);
            }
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
        host: &dyn Host,
    ) -> Result<State> {
        state.wanted = state.found.clone();
        self.change(user, name, &mut state.wanted, host)?;
        for file in &self.files {
            match KeyFile::edited(&file.path, &|old| file.keys_left(old), host) {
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

/// The digest of an account's number, if the account exists.
fn number_of(name: &str, tables: &Tables) -> Option<String> {
    Some(digest(
        tables.entry(File::Passwd, name)?.text(ID).as_bytes(),
    ))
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

/// The gid of `nogroup` or `nobody`.
const NO_GROUP: &str = "65534";
const ACCOUNT: &str = "account";
const GROUP: &str = "group";
const KEY: &str = "key";
/// The type of the entry for a former home, in which an account may have left keys.
pub(crate) const LEFT: &str = "left";
pub(super) const HOME: &str = "home";
