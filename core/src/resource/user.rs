//! `user`: an account with its groups, password, home directory and keys.
//!
//! Everything is written by ccm itself, so that it works on BusyBox too.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::accounts::{Action, File, Tables, check_field, check_name};
use super::group::new_group;
use super::properties::Block;
use super::property::{Ensure, Path, properties};
use super::{Common, Context, Details, Done, Offer, Resource, member};
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Host};
use crate::value::Text;

properties! {
    /// Manages a user account.
    ///
    /// ```yaml
    ///     - user:
    ///         - ann:
    ///             groups: [wheel]
    ///             shell: /bin/ash
    ///             authorized_keys: ["ssh-ed25519 AAAA… ann"]
    ///         - backup: {system: true, locked: true, home: /var/backups}
    /// ```
    pub struct User {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the number; by default the next free one
        uid: Option<i32>,
        /// the primary group; by default a group of the same name
        group: Option<Text>,
        /// other groups, which must exist
        groups: Vec<Text>,
        /// leave all groups that are not listed
        only_groups: bool = false,
        /// the full name
        comment: Option<Text>,
        /// the home directory; by default /home/NAME
        home: Option<Path>,
        /// create the home directory, with the files of /etc/skel
        create_home: bool = true,
        /// the login shell; by default /bin/sh
        shell: Option<Path>,
        /// take the number of a new user from those for services, below 1000
        system: bool = false,
        /// the hash of the password, as in /etc/shadow
        #[secret]
        password: Option<Text>,
        /// whether the password is locked; keys still work. A new user without a password has none
        /// that works
        locked: Option<bool>,
        /// public keys for SSH
        authorized_keys: Vec<Text>,
        /// remove all other public keys
        only_keys: bool = false,
        /// with absent: also remove the home directory
        remove_home: bool = false,
    }
}

/// The account and its home directory.
#[derive(Debug, PartialEq)]
pub struct State {
    found: Tables,
    wanted: Tables,
    exists: bool,
    /// The home directory must be created.
    is_homeless: bool,
    /// The wanted content of the file of public keys, if it differs.
    keys: Option<String>,
    /// The home directory that must be removed.
    leftover: Option<String>,
}

impl Resource for User {
    const NAME: &'static str = "user";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("posix")];
    const DONE: &'static str = "is created";
    type State = State;
    type Action = Action;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        check_name(&common.name).map_err(|text| common.name_fault(text))?;
        let fields = [
            ("comment", read.comment.as_deref()),
            ("home", read.home.as_deref()),
            ("shell", read.shell.as_deref()),
            ("password", read.password.as_deref()),
        ];
        for (key, text) in fields {
            let text = text.unwrap_or_default();
            check_field(key, text).map_err(|text| block.fault(key, text))?;
        }
        if read
            .home
            .as_deref()
            .is_some_and(|home| !home.starts_with('/'))
        {
            return Err(block.fault("home", "home must be an absolute path"));
        }
        let is_hash = |text: &str| text.starts_with(['$', '!', '*', '_']) || text.len() == 13;
        if read.password.as_deref().is_some_and(|text| !is_hash(text)) {
            let text = "password must be a hash as in /etc/shadow, which `openssl passwd -6` makes";
            return Err(block.fault("password", text));
        }
        let is_key = |key: &Text| !key.contains(['\n', '\r']) && key.contains(' ');
        if !read.authorized_keys.iter().all(is_key) {
            let text =
                "each of authorized_keys must be one line: the type of the key, then the key";
            return Err(block.fault("authorized_keys", text));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &*cx.common.name;
        let found = Tables::read(host)?;
        let mut wanted = found.clone();
        let entry = found.entry(File::Passwd, name);
        let mut state = State {
            exists: entry.is_some(),
            is_homeless: false,
            keys: None,
            leftover: None,
            wanted: found.clone(),
            found,
        };
        if self.ensure == Ensure::Absent {
            remove(name, &mut wanted);
            if self.remove_home && entry.is_some() {
                state.leftover = own_home(name, &state.found, host)?;
            }
        } else {
            self.change(name, &mut wanted, host)?;
            let home = home_of(name, &wanted);
            state.is_homeless = self.create_home && host.stat_target(&home)?.is_none();
            state.keys = self.missing_keys(&home, host)?;
        }
        state.wanted = wanted;
        Ok(state)
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Action> {
        let differs = seen.found != seen.wanted || seen.is_homeless || seen.keys.is_some();
        differs.then_some(match (self.ensure, seen.exists) {
            (Ensure::Absent, _) => Action::Remove,
            (Ensure::Present, true) => Action::Change,
            (Ensure::Present, false) => Action::Create,
        })
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Action, host: &mut dyn Host) -> Result<Done> {
        let name = &*cx.common.name;
        let lock = host.lock_accounts()?;
        let state = self.observe(cx, host)?;
        if let Some(home) = &state.leftover {
            host.remove_directory(home, true)?;
        }
        state.wanted.write(&state.found, host)?;
        drop(lock);
        if self.ensure == Ensure::Absent {
            return Ok(Done::default());
        }
        let home = home_of(name, &state.wanted);
        let owner = owner_of(name, &state.wanted);
        if state.is_homeless {
            make_home(&home, &owner, host)?;
        }
        if let Some(keys) = &state.keys {
            write_keys(&home, keys, &owner, host)?;
        }
        Ok(Done::default())
    }

    fn dry_run_message(action: &Action) -> Cow<'static, str> {
        let text = match action {
            Action::Create => "Would have created the user",
            Action::Change => "Would have changed the user",
            Action::Remove => "Would have removed the user",
        };
        text.into()
    }

    fn may_create(name: &str, missing: &str) -> bool {
        missing == name
            || missing.strip_prefix("user ") == Some(name)
            || missing.strip_prefix("group ") == Some(name)
            || missing.ends_with(&format!("/{name}"))
    }

    fn state_name(seen: &State) -> Text {
        if seen.exists { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let name = &*cx.common.name;
        let entry = seen.found.entry(File::Passwd, name).unwrap_or_default();
        let field = |at: usize| entry.get(at).map(|text| &**text);
        let groups = seen.found.groups_of(name).join(",");
        let fields = [
            member("name", Some(name)),
            member("uid", field(2)),
            member("gid", field(3)),
            member("groups", seen.exists.then_some(&*groups)),
            member("home", field(5)),
            member("shell", field(6)),
        ];
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}

impl User {
    /// Puts the wanted account into the tables.
    fn change(&self, name: &str, tables: &mut Tables, host: &dyn Host) -> Result<()> {
        let old = tables.entry(File::Passwd, name);
        let gid = self.primary_group(name, old.as_deref(), tables)?;
        let is_new = old.is_none();
        let mut entry = match old {
            Some(entry) => entry,
            None => {
                let uid = self.new_uid(&gid, tables)?;
                let home = format!("/home/{name}");
                let fields = [name, "x", &uid, &gid, "", &home, "/bin/sh"];
                fields.map(ToString::to_string).to_vec()
            }
        };
        entry.resize(7, String::new());
        let uid = self.uid.map(|uid| Text::from(uid.to_string()));
        let wanted = [
            (2, uid.as_deref()),
            (3, Some(&*gid)),
            (4, self.comment.as_deref()),
            (5, self.home.as_deref()),
            (6, self.shell.as_deref()),
        ];
        for (at, text) in wanted {
            if let (Some(text), Some(field)) = (text, entry.get_mut(at)) {
                *field = text.into();
            }
        }
        // Without a file for them, the passwords are in the list of users.
        let has_shadow = tables.has(File::Shadow);
        let mut secret = match tables.entry(File::Shadow, name) {
            Some(secret) => secret,
            None => new_secret(name, host),
        };
        let field = if has_shadow {
            secret.get_mut(1)
        } else {
            entry.get_mut(1)
        };
        if let Some(field) = field {
            if !has_shadow && is_new {
                *field = "!".into();
            }
            self.set_password(field);
        }
        tables.set(File::Passwd, &entry);
        tables.set(File::Shadow, &secret);
        self.join_groups(name, tables)
    }

    fn new_uid(&self, gid: &str, tables: &Tables) -> Result<String> {
        let Some(uid) = self.uid else {
            // A user and its own group have the same number, if that is free.
            let own = gid
                .parse()
                .ok()
                .filter(|gid| self.group.is_none() && tables.by_id(File::Passwd, *gid).is_none());
            return own
                .map_or_else(|| tables.free_id(self.system), Ok)
                .map(|id: u32| id.to_string());
        };
        let id = u32::try_from(uid).map_err(|_| Error::invalid("uid cannot be negative"))?;
        match tables.by_id(File::Passwd, id) {
            None => Ok(id.to_string()),
            Some(other) => {
                let other = other.first().map_or("", |name| name);
                let text = format!("uid {id} belongs to user {other} already");
                Err(Error::invalid(text))
            }
        }
    }

    /// The number of the primary group. A new user gets a group of its own name.
    fn primary_group(
        &self,
        name: &str,
        old: Option<&[String]>,
        tables: &mut Tables,
    ) -> Result<String> {
        let number = |entry: &[String]| entry.get(2).cloned().unwrap_or_default();
        match (&self.group, old) {
            (Some(group), _) => {
                if let Some(entry) = tables.entry(File::Group, group) {
                    return Ok(number(&entry));
                }
                if group.bytes().all(|digit| digit.is_ascii_digit()) {
                    return Ok(group.to_string());
                }
                let missing = format!("group {group}");
                let text = format!("{missing} does not exist");
                Err(Error::invalid(text).with_missing(&missing))
            }
            (None, Some(entry)) => Ok(entry.get(3).cloned().unwrap_or_default()),
            (None, None) => {
                if let Some(entry) = tables.entry(File::Group, name) {
                    return Ok(number(&entry));
                }
                let is_free = |uid: &i32| {
                    let gid = u32::try_from(*uid).unwrap_or_default();
                    tables.by_id(File::Group, gid).is_none()
                };
                let gid = self.uid.filter(is_free);
                let entry = new_group(name, gid, self.system, tables)?;
                tables.set(File::Group, &entry);
                Ok(number(&entry))
            }
        }
    }

    /// Sets the field with the hash. A locked password has a `!` before it.
    fn set_password(&self, field: &mut String) {
        if let Some(password) = &self.password {
            *field = password.to_string();
        }
        match self.locked {
            Some(true) if !field.starts_with('!') => field.insert(0, '!'),
            // An empty field would let anybody in.
            Some(false) if !field.trim_start_matches('!').is_empty() => {
                *field = field.trim_start_matches('!').into();
            }
            _ => {}
        }
    }

    fn join_groups(&self, name: &str, tables: &mut Tables) -> Result<()> {
        for group in &self.groups {
            if tables.entry(File::Group, group).is_none() {
                let missing = format!("group {group}");
                let text = format!("{missing} does not exist");
                return Err(Error::invalid(text).with_missing(&missing));
            }
            tables.join(group, name, true);
        }
        if self.only_groups {
            for group in tables.groups_of(name) {
                if !self.groups.iter().any(|wanted| **wanted == *group) {
                    tables.join(&group, name, false);
                }
            }
        }
        Ok(())
    }

    /// The content that the file of public keys must get; `None` if it has all keys.
    fn missing_keys(&self, home: &str, host: &dyn Host) -> Result<Option<String>> {
        if self.authorized_keys.is_empty() && !self.only_keys {
            return Ok(None);
        }
        let path = format!("{home}/{KEYS}");
        let old = match host.stat(&path)? {
            Some(_) => host.read_unfollowed(&path, 1 << 20)?,
            None => Vec::new(),
        };
        let old = String::from_utf8_lossy(&old);
        let mut lines: Vec<&str> = old.lines().collect();
        if self.only_keys {
            lines.retain(|line| self.authorized_keys.iter().any(|key| &**key == *line));
        }
        for key in &self.authorized_keys {
            if !lines.contains(&&**key) {
                lines.push(key);
            }
        }
        let new: String = lines.into_iter().flat_map(|line| [line, "\n"]).collect();
        Ok((new != old).then_some(new))
    }
}

/// The file of public keys, below the home directory.
const KEYS: &str = ".ssh/authorized_keys";

/// The directory with the first files of each home directory.
const SKELETON: &str = "/etc/skel";

fn remove(name: &str, tables: &mut Tables) {
    for group in tables.groups_of(name) {
        tables.join(&group, name, false);
    }
    let gid = tables
        .entry(File::Passwd, name)
        .and_then(|entry| entry.get(3).cloned());
    tables.remove(File::Passwd, name);
    tables.remove(File::Shadow, name);
    // The group of the same name goes too, unless somebody else uses it.
    let own = tables.entry(File::Group, name).unwrap_or_default();
    let is_own = gid.is_some() && own.get(2) == gid.as_ref();
    let is_empty = own.get(3).is_none_or(String::is_empty);
    let user = gid.and_then(|gid| tables.user_of_group(gid.parse().ok()?));
    if is_own && is_empty && user.is_none() {
        tables.remove(File::Group, name);
        tables.remove(File::Gshadow, name);
    }
}

/// The line of a new user in `/etc/shadow`, without a password that works.
fn new_secret(name: &str, host: &dyn Host) -> Vec<String> {
    // A clock that starts in 1970 would force the user to change the password at once.
    let days = host.now().seconds / 86_400;
    let changed = if days > 10_000 {
        days.to_string()
    } else {
        String::new()
    };
    let fields = [name, "!", &changed, "0", "99999", "7", "", "", ""];
    fields.map(ToString::to_string).to_vec()
}

fn home_of(name: &str, tables: &Tables) -> String {
    let entry = tables.entry(File::Passwd, name).unwrap_or_default();
    let home = entry.get(5).filter(|home| home.starts_with('/'));
    home.cloned().unwrap_or_else(|| "/".to_string())
}

fn owner_of(name: &str, tables: &Tables) -> Attributes {
    let entry = tables.entry(File::Passwd, name).unwrap_or_default();
    let number = |at: usize| entry.get(at)?.parse().ok();
    Attributes {
        uid: number(2),
        gid: number(3),
        mode: None,
    }
}

/// The home directory that is removed with a user; `None` if it does not exist.
///
/// # Errors
/// When the directory belongs to somebody else: the home of `daemon` may be `/usr/sbin`.
fn own_home(name: &str, tables: &Tables, host: &dyn Host) -> Result<Option<String>> {
    let home = home_of(name, tables);
    match host.stat(&home)? {
        None => Ok(None),
        Some(found) if Some(found.uid) == owner_of(name, tables).uid && found.uid != 0 => {
            Ok(Some(home))
        }
        Some(_) => {
            let text = format!("{home} does not belong to {name}, so it is not removed");
            Err(Error::invalid(text))
        }
    }
}

/// Makes the home directory with the files that each user starts with.
fn make_home(home: &str, owner: &Attributes, host: &mut dyn Host) -> Result<()> {
    let with_mode = |mode| Attributes {
        mode: Some(mode),
        ..*owner
    };
    let roots = Attributes::of_mode(0o755);
    super::file::make_parents(home, &roots, host)?;
    host.make_filled_directory(home, &with_mode(0o700), &|host, new_home| {
        let names = match host.stat_target(SKELETON)? {
            Some(_) => host.list(SKELETON)?,
            None => Vec::new(),
        };
        for name in names {
            let source = format!("{SKELETON}/{name}");
            let found = host.stat(&source)?;
            if let Some(found) = found.filter(|found| found.kind == FileKind::Regular) {
                let path = format!("{new_home}/{name}");
                host.write(&path, Content::CopyOf(&source), &with_mode(found.mode))?;
            }
        }
        Ok(())
    })
}

/// Writes the public keys. SSH ignores a file that other users can change.
fn write_keys(home: &str, keys: &str, owner: &Attributes, host: &mut dyn Host) -> Result<()> {
    let with_mode = |mode| Attributes {
        mode: Some(mode),
        ..*owner
    };
    let folder = format!("{home}/.ssh");
    if host.stat(&folder)?.is_none() {
        host.make_directory(&folder, &with_mode(0o700))?;
    }
    let path = format!("{home}/{KEYS}");
    host.write(&path, Content::Bytes(keys.as_bytes()), &with_mode(0o600))?;
    Ok(())
}
