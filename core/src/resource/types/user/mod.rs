//! `user`: an account with its groups, password, home directory and keys.
//!
//! Everything is written by ccm itself, so that it works on BusyBox too.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::group::new_group;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, Path, properties};
use crate::resource::system::accounts::{Action, File, Tables, check_field, check_name};
use crate::resource::{Common, Context, Details, Difference, Done, Offer, Resource, member};
use crate::value::Text;

mod home;

use home::{home_of, make_home, own_home, owner_of, write_keys};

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
        /// the number; by default the next free one. If it changes, files keep the old number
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
        /// whether the password is locked; an sshd without PAM then refuses keys too. A new user
        /// without a password can only log in with a key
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
            if name == "root" {
                return Err(Error::invalid(
                    "root is not removed: locked: true locks its password",
                ));
            }
            remove(name, &mut wanted);
            if self.remove_home && entry.is_some() {
                state.leftover = own_home(name, &state.found, host)?;
            }
        } else {
            self.change(name, &mut wanted, host)?;
            let home = home_of(name, &wanted);
            // Accounts of services have homes such as /nonexistent.
            let needs_home = self.home.is_some()
                || home.starts_with("/home/")
                || !self.authorized_keys.is_empty();
            state.is_homeless =
                self.create_home && needs_home && host.stat_target(&home)?.is_none();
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
        state.wanted.write(&File::ALL, &state.found, host)?;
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
        let mut done = Done::default();
        let old = owner_of(name, &state.found).uid;
        if let Some(old) = old.filter(|old| Some(*old) != owner.uid) {
            done.warnings.push(format!(
                "the files of {name} still belong to uid {old}: change them with chown"
            ));
        }
        Ok(done)
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Action,
        host: &dyn Host,
    ) -> Option<Difference> {
        let state = self.observe(cx, host).ok()?;
        Some(state.wanted.difference(&state.found, host))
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
            // The home directory can be anywhere.
|| missing.starts_with('/')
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
        let old_uid = old.as_ref().and_then(|entry| entry.get(2)?.parse().ok());
        if let Some(uid) = self.uid.filter(|uid| Some(*uid) != old_uid) {
            tables.require_free(File::Passwd, uid)?;
        }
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
        let hash = |secret: &[String]| Some(secret.get(1)?.trim_start_matches('!').to_string());
        let old_hash = hash(&secret);
        let field = if has_shadow {
            secret.get_mut(1)
        } else {
            entry.get_mut(1)
        };
        if let Some(field) = field {
            if !has_shadow && is_new {
                *field = NO_PASSWORD.into();
            }
            self.set_password(field);
        }
        if hash(&secret) != old_hash
            && let Some(changed) = secret.get_mut(2)
        {
            *changed = today(host);
        }
        tables.set(File::Passwd, &entry);
        tables.set(File::Shadow, &secret);
        self.join_groups(name, tables)
    }

    fn new_uid(&self, gid: &str, tables: &Tables) -> Result<String> {
        // A user and its own group have the same number, if that is free.
        let is_free =
            |gid: &u32| self.group.is_none() && tables.by_id(File::Passwd, *gid).is_none();
        let given = self.uid.and_then(|uid| u32::try_from(uid).ok());
        let uid = given.or(gid.parse().ok().filter(is_free));
        Ok(uid
            .map_or_else(|| tables.free_id(self.system), Ok)?
            .to_string())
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
                    return self.own_group(name, number(&entry));
                }
                let is_free = |uid: &i32| tables.require_free(File::Group, *uid).is_ok();
                let gid = self.uid.filter(is_free);
                let entry = new_group(name, gid, self.system, tables)?;
                tables.set(File::Group, &entry);
                Ok(number(&entry))
            }
        }
    }

    /// Accepts an existing group with the name of a new user, unless it may give rights, as `sudo`.
    fn own_group(&self, name: &str, gid: String) -> Result<String> {
        // Distributions reserve the numbers below 100 for such groups.
        if gid
            .parse()
            .is_ok_and(|gid: i32| gid >= 100 || Some(gid) == self.uid)
        {
            return Ok(gid);
        }
        Err(Error::invalid(format!(
            "{name} is a group of the system: choose the primary group with `group`"
        )))
    }

    /// Sets the field with the hash. A locked password has a `!` before it.
    fn set_password(&self, field: &mut String) {
        // A lock that an administrator has set stays, unless the manifest says otherwise.
        let was_locked = field.starts_with("!$");
        if let Some(password) = &self.password {
            *field = password.to_string();
        }
        match self
            .locked
            .or((was_locked && field.starts_with('$')).then_some(true))
        {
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
}

/// Matches no password. With `!`, an sshd without PAM would refuse the keys too.
const NO_PASSWORD: &str = "*";

fn remove(name: &str, tables: &mut Tables) {
    for group in tables.groups_of(name) {
        tables.join(&group, name, false);
    }
    let gid = tables
        .entry(File::Passwd, name)
        .and_then(|entry| entry.get(3).cloned());
    tables.dismiss(name);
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
    let fields = [
        name,
        NO_PASSWORD,
        &today(host),
        "0",
        "99999",
        "7",
        "",
        "",
        "",
    ];
    fields.map(ToString::to_string).to_vec()
}

/// The day on which a password was changed, as `/etc/shadow` has it.
fn today(host: &dyn Host) -> String {
    // A clock that starts in 1970 would force the user to change the password at once.
    match host.now().seconds / 86_400 {
        ..=10_000 => String::new(),
        days => days.to_string(),
    }
}

/// Whether a text is a hash such as `$6$salt$…`, or a mark for no password. Hashes of DES are
/// refused, because they cannot be told from a password of 13 letters.
fn is_hash(text: &str) -> bool {
    let hash = text.trim_start_matches(['!', '*']);
    hash.is_empty() && !text.is_empty() || hash.starts_with('$') && hash.matches('$').count() >= 3
}
