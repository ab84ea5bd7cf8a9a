//! The password of a user: its hash, its lock and its age.

use alloc::format;
use alloc::string::{String, ToString};

use super::{State, User};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::accounts::{File, Rules, Tables};
use crate::text::passwd::PASSWORD;

impl User {
    /// Sets the password and its lock. A managed hash moves from `/etc/passwd` to `/etc/shadow`:
    /// programs disagree on which of two hashes counts.
    pub(super) fn set_password(
        &self,
        name: &str,
        tables: &mut Tables,
        host: &dyn Host,
    ) -> Result<()> {
        let public = field_of(File::Passwd, name, tables);
        if public != SHADOWED && self.password.is_none() && self.locked.is_none() {
            return Ok(());
        }
        if !tables.has(File::Shadow) {
            tables.set(File::Passwd, name, PASSWORD, &self.wanted_field(&public));
            return Ok(());
        }
        if tables.entry(File::Shadow, name).is_none() {
            tables.add(File::Shadow, name, &self.new_shadow_fields(host)?);
        }
        let private = field_of(File::Shadow, name, tables);
        let new = self.wanted_field(if public == SHADOWED {
            &private
        } else {
            &public
        });
        if unlocked(&new) != unlocked(&private) {
            tables.set(File::Shadow, name, LAST_CHANGE, &today(host));
        }
        tables.set(File::Shadow, name, PASSWORD, &new);
        tables.set(File::Passwd, name, PASSWORD, SHADOWED);
        Ok(())
    }

    /// The wanted password field: the hash, prefixed with `!` if it is locked.
    pub(super) fn wanted_field(&self, old: &str) -> String {
        let field = self.password.as_deref().unwrap_or(old);
        // A lock that an administrator has set stays, unless the manifest says otherwise.
        let stays_locked =
            old.starts_with('!') && unlocked(old).starts_with('$') && field.starts_with('$');
        match self.locked.or(stays_locked.then_some(true)) {
            Some(true) if !field.starts_with('!') => format!("!{field}"),
            Some(false) if field.starts_with('!') => unlocked(field).into(),
            _ => field.into(),
        }
    }

    /// A warning if a new password keeps an old lock. passwd and chpasswd would remove the lock.
    pub(super) fn lock_warning(&self, name: &str, seen: &State) -> Option<String> {
        let [old, new] = [&seen.found, &seen.wanted].map(|tables| password_of(name, tables));
        let is_usable = self.locked.is_none() && self.password.as_ref()?.starts_with('$');
        (is_usable && new.starts_with('!') && unlocked(&new) != unlocked(&old)).then(|| {
            "the new password does not work, since the old one was locked: write `locked: false`, \
             or `locked: true` to keep the lock"
                .into()
        })
    }

    /// The fields of a new `/etc/shadow` entry. Its password field matches no password.
    fn new_shadow_fields(&self, host: &dyn Host) -> Result<String> {
        let rules = Rules::read(host)?;
        let changed = today(host);
        // As with useradd, a system account's password does not expire. Nor does a password without
        // a last-change date, because PAM would count its age from 1970.
        let expires = !self.system && !changed.is_empty();
        let [min, max, warn] = AGES.map(|(key, default)| {
            match rules.number(key).filter(|_| expires).unwrap_or(default) {
                ..0 => String::new(),
                days => days.to_string(),
            }
        });
        Ok(format!("{NO_PASSWORD}:{changed}:{min}:{max}:{warn}:::"))
    }
}

/// The password field that counts for an account.
pub(super) fn password_of(name: &str, tables: &Tables) -> String {
    match field_of(File::Passwd, name, tables) {
        field if field == SHADOWED => field_of(File::Shadow, name, tables),
        field => field,
    }
}

/// Whether the day has come on which an account expires.
pub(super) fn has_expired(name: &str, tables: &Tables, host: &dyn Host) -> bool {
    let day = (tables.entry(File::Shadow, name)).and_then(|entry| entry.number(EXPIRY));
    day.is_some_and(|day| host.now().seconds / 86_400 >= day.into())
}

pub(super) fn field_of(file: File, name: &str, tables: &Tables) -> String {
    let field = tables
        .entry(file, name)
        .and_then(|entry| entry.fields().nth(PASSWORD));
    field.map_or(NO_PASSWORD.into(), |field| {
        String::from_utf8_lossy(field).into()
    })
}

/// The password field without its `!` prefix. The result is never empty, because that would allow
/// login without a password.
pub(super) fn unlocked(field: &str) -> &str {
    match field.trim_start_matches('!') {
        "" => NO_PASSWORD,
        hash => hash,
    }
}

/// Today's date in days since 1970, or that of a reproducible build, for the last-change field of
/// `/etc/shadow`.
fn today(host: &dyn Host) -> String {
    // Leave the field empty if the clock is not set: a date near 1970 would force an immediate
    // password change. So would the day 0 of a build.
    let days = match host.build_time() {
        Some(seconds) => Some(seconds / 86_400).filter(|days| *days > 0),
        None => Some(host.now().seconds / 86_400).filter(|days| *days > 10_000),
    };
    days.map(|days| days.to_string()).unwrap_or_default()
}

/// Whether `text` is a hash such as `$6$salt$…`, or a no-password marker such as `!` or `*`. DES
/// hashes are refused, because they look like a 13-character plain password.
pub(super) fn is_hash(text: &str) -> bool {
    let hash = text.trim_start_matches(['!', '*']);
    (hash.is_empty() && !text.is_empty())
        || (hash.starts_with('$') && hash.matches('$').count() >= 3)
}

/// A password field that matches no password. It is not `!`, which would make an sshd without PAM
/// refuse keys too.
pub(super) const NO_PASSWORD: &str = "*";
/// The password field in `/etc/passwd` that means the hash is in `/etc/shadow`.
pub(super) const SHADOWED: &str = "x";
/// The field of `/etc/shadow` with the day of the last change.
const LAST_CHANGE: usize = 2;
/// The field of `/etc/shadow` with the day on which the account expires.
const EXPIRY: usize = 7;
/// The `/etc/login.defs` settings for the three password aging fields of `/etc/shadow`, and their
/// defaults.
const AGES: [(&str, i64); 3] = [
    ("PASS_MIN_DAYS", 0),
    ("PASS_MAX_DAYS", 99_999),
    ("PASS_WARN_AGE", 7),
];
