//! The entries of a user in the account files.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::User;
use super::login::default_shell;
use super::password::{NO_PASSWORD, SHADOWED};
use crate::error::{Error, LackKind, Result};
use crate::host::{AccountKind, Host};
use crate::resource::RunCache;
use crate::resource::system::accounts::{File, Leftovers, Rules, Tables};
use crate::text::passwd::{COMMENT, GID, HOME, ID, MEMBERS, NAME, SHELL};
use crate::value::Text;

impl User {
    /// Creates or updates the account `name` in `tables`, including its password and group
    /// memberships.
    pub(super) fn change(
        &self,
        name: &str,
        tables: &mut Tables,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<()> {
        let gid = self
            .group
            .as_deref()
            .map(|group| gid_of(group, tables, host))
            .transpose()?;
        let old = tables.entry(File::Passwd, name);
        let old_uid = old.and_then(|entry| entry.text(ID).parse().ok());
        let uid = self.uid.filter(|uid| Some(*uid) != old_uid);
        let uid = uid.map(|uid| require_free(uid, name, tables)).transpose()?;
        if old.is_none() {
            let home = self.home.as_deref();
            let leftovers = cache.run.orphans.for_user(name, home, host)?;
            self.add(name, uid, &Rules::read(host)?, &leftovers, tables, host)?;
            tables.set(File::Passwd, name, SHELL, default_shell(host)?);
        }
        let uid = uid.map(|uid| uid.to_string());
        let wanted = [
            (ID, uid.as_deref()),
            (GID, gid.as_deref()),
            (COMMENT, self.comment.as_deref()),
            (HOME, self.home.as_deref()),
            (SHELL, self.shell.as_deref()),
        ];
        for (field, text) in wanted {
            if let Some(text) = text {
                tables.set(File::Passwd, name, field, text);
            }
        }
        self.set_password(name, tables, host)?;
        self.join_groups(name, tables)
    }

    /// Adds the entry of a new user, with the default of each field.
    fn add(
        &self,
        name: &str,
        uid: Option<u32>,
        rules: &Rules,
        leftovers: &Leftovers,
        tables: &mut Tables,
        host: &dyn Host,
    ) -> Result<()> {
        let own_gid = self.own_group(name, tables)?;
        let former = |file| rules.former_id(file, self.system, tables, leftovers, host);
        let uid = uid.or_else(|| former(File::Passwd));
        let former_gid = former(File::Group).filter(|_| self.uid.is_none() && uid.is_some());
        // Reuse the gid of the user's own group as the uid, if that uid is free.
        let is_free =
            |id: &u32| !tables.is_taken(File::Passwd, *id, host) && !leftovers.contains(*id);
        let uid = match uid.or(own_gid.filter(is_free)) {
            Some(uid) => uid,
            None => rules.free_id(File::Passwd, self.system, tables, leftovers, host)?,
        };
        let mut gid = own_gid.or(former_gid).unwrap_or(uid);
        if self.group.is_none() && own_gid.is_none() {
            let is_allowed =
                self.uid.is_some() || rules.ids(File::Group, self.system).contains(&gid);
            if !is_allowed || tables.is_taken(File::Group, gid, host) {
                gid = rules.free_id(File::Group, self.system, tables, leftovers, host)?;
            }
            tables.add_group(name, gid);
        }
        if !self.system && rules.ids(File::Passwd, false).contains(&uid) {
            rules.add_subordinate_ids(name, tables);
        }
        let password = if tables.has(File::Shadow) {
            SHADOWED
        } else {
            NO_PASSWORD
        };
        let fields = format!("{password}:{uid}:{gid}::/home/{name}:");
        tables.add(File::Passwd, name, &fields);
        Ok(())
    }

    /// The gid of an existing group with the user's name, which becomes the new user's primary
    /// group.
    ///
    /// # Errors
    /// When that group is a system group that may grant privileges, such as `sudo`.
    fn own_group(&self, name: &str, tables: &Tables) -> Result<Option<u32>> {
        let Some(group) = tables
            .entry(File::Group, name)
            .filter(|_| self.group.is_none())
        else {
            return Ok(None);
        };
        match group.number(ID) {
            // Distributions reserve gids below 100 for system groups, so accept one only if it
            // equals `uid`.
            Some(gid) if gid >= 100 || gid.try_into().ok() == self.uid => Ok(Some(gid)),
            _ => Err(Error::invalid(format!(
                "{name} is a system group: choose the primary group with `group`"
            ))),
        }
    }

    fn join_groups(&self, name: &str, tables: &mut Tables) -> Result<()> {
        let mut joined: Vec<Text> = Vec::new();
        for group in &self.groups {
            let by_number = || tables.by_id(File::Group, group.parse().ok()?);
            let entry = tables.entry(File::Group, group).or_else(by_number);
            let group = Text::from(entry.ok_or_else(|| missing_group(group))?.text(NAME));
            tables.join(&group, &[name]);
            joined.push(group);
        }
        if self.only_groups {
            tables.leave_all(name, &joined);
        }
        Ok(())
    }
}

/// Fails if another user has the `uid` that `name` is to get.
fn require_free(uid: i32, name: &str, tables: &Tables) -> Result<u32> {
    tables.require_free(File::Passwd, uid).map_err(|error| {
        let other = u32::try_from(uid).ok().filter(|uid| *uid != 0);
        match other.and_then(|uid| tables.by_id(File::Passwd, uid)) {
            Some(other) => error.with_hint(&how_to_replace(other.text(NAME), name)),
            None => error,
        }
    })
}

/// The advice for a user `name` that needs the number or the home of the user `old`.
pub(super) fn how_to_replace(old: &str, name: &str) -> String {
    format!("to replace {old}, list `{old}: {{ensure: absent}}` before {name}")
}

/// Resolves `group`, a name or a number, to a gid.
fn gid_of(group: &str, tables: &Tables, host: &dyn Host) -> Result<String> {
    let gid = match tables.entry(File::Group, group) {
        Some(entry) => entry.number(ID),
        None => (group.parse().ok()).or_else(|| host.directory_id(AccountKind::Group, group)),
    };
    Ok(gid.ok_or_else(|| missing_group(group))?.to_string())
}

fn missing_group(name: &str) -> Error {
    Error::invalid(format!("group {name} does not exist")).lacking(LackKind::Group, name)
}

/// Removes a user from the tables.
pub(super) fn remove(name: &str, tables: &mut Tables) {
    let gid = tables
        .entry(File::Passwd, name)
        .map(|user| user.text(GID).to_string());
    tables.leave_all(name, &[]);
    tables.dismiss(name);
    for file in [File::Passwd, File::Shadow, File::Subuid, File::Subgid] {
        tables.remove(file, name);
    }
    // The group of the same name is removed too, unless somebody else uses it.
    if let (Some(gid), Some(own)) = (gid, tables.entry(File::Group, name))
        && own.text(ID) == gid
        && own.list(MEMBERS).next().is_none()
        && tables.user_of_group(&gid).is_none()
    {
        tables.remove(File::Group, name);
        tables.remove(File::Gshadow, name);
    }
}
