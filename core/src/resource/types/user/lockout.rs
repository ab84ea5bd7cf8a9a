//! Refuses a change that would lock `--host` out, or close the machine's last way in over ssh.
//!
//! A [`Threat`] is a change that closes an account's login without saying so. `last_key` and
//! `new_home` detect two of them, and `admission` says who else can log in. A literal `[]`,
//! `nologin` and `ensure: absent` are what the author has asked for. `way_in` guards retirements.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::admission::{
    Admission, LoginFiles, Shell, Standard, Way, has_free_key, is_program, shell_of,
};
use super::key::Key;
use super::last_key::{Side, any_on, gives_key, has_empty_key_list, will_give_key};
use super::login::{Login, is_real_shell, is_refused_by_dropbear};
use super::new_home::may_be_filled;
use super::password::password_of;
use super::ssh_server::{Account, Servers, lacks_pam};
use super::{Ensure, State, User};
use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::programs::sshd;
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::command::locate;
use crate::resource::system::managed::with_parents;
use crate::resource::system::{real_path, text_file};
use crate::resource::{Common, Context, Extent, Ready, RunCache};
use crate::text::passwd::NAME;
use crate::text::{bytes, path};
use crate::value::{NameMap, NameSet};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Threat {
    /// `only_keys` has no keys.
    NoKey,
    /// Dropbear ignores each key that the account will have.
    IgnoredKeys,
    /// `only_keys` replaces all keys by others, which have `command=`.
    ForcedCommands,
    /// The keys stay in the old home.
    NewHome,
    MissingShell,
    /// The password gets locked, and sshd has no PAM.
    Lock,
}

/// The step of a `user` resource that may close its account's login.
struct Guard<'a> {
    user: &'a User,
    cx: &'a Context<'a, User>,
    seen: &'a State,
    host: &'a dyn Host,
}

impl User {
    /// Whether there may be a [`Threat`], so that the guard needs the later resources.
    pub(super) fn may_lock_out(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        let may_be = |tables: Tables| {
            let name = &*common.name;
            let has_key = || {
                let paths = Login::of(name, &tables).searched_paths(cache, host);
                (paths.unwrap_or_default().iter()).any(|path| opens_shell(path, host))
            };
            tables.entry(File::Passwd, name).is_some()
                && (((self.drops_keys(common) || self.has_only_commands()) && has_key())
                    || self.missing_shell(name, &tables, host).is_some()
                    || self.locks_keys(name, &tables, host)
                    || self.changes_keys_of_dropbear(name, &tables, cache, host))
        };
        self.ensure == Ensure::Present
            && (self.moves_without_keys(common, host)
                || Tables::read(cache, host).is_ok_and(may_be))
    }

    /// Fails if the resource would close a login that must stay open.
    pub(super) fn require_way_in(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        host: &dyn Host,
    ) -> Result<()> {
        if self.ensure == Ensure::Absent || !seen.exists {
            return Ok(());
        }
        let guard = Guard {
            user: self,
            cx,
            seen,
            host,
        };
        for threat in [
            Threat::NoKey,
            Threat::IgnoredKeys,
            Threat::ForcedCommands,
            Threat::NewHome,
            Threat::MissingShell,
            Threat::Lock,
        ] {
            let Some(error) = guard.error(threat) else {
                continue;
            };
            let what = if guard.is_remote_login() && !guard.is_handed_over(threat) {
                "lock --host out"
            } else if guard.is_last_way_in(threat) {
                "close the last way in over ssh"
            } else {
                continue;
            };
            if threat != Threat::NewHome || !may_be_filled(seen, cx, host) {
                return Err(error.doing(format!("refusing to {what}")));
            }
            if !cx.options.noop {
                let paths = guard.key_paths(guard.name(), &seen.wanted);
                let mut keyless = cx.cache.run.review.keyless.borrow_mut();
                keyless.insert(cx.common.name.clone(), (paths, error));
            }
        }
        Ok(())
    }

    /// Whether `only_keys` leaves keys, and each of them has `command=`.
    fn has_only_commands(&self) -> bool {
        let mut keys = self.key_lines().filter_map(Key::parse).peekable();
        self.only_keys && keys.peek().is_some() && keys.all(|key| key.has_command())
    }

    /// The account's new shell, if a login cannot start it.
    fn missing_shell(&self, name: &str, found: &Tables, host: &dyn Host) -> Option<&str> {
        let shell = self.shell.as_deref()?;
        let is_new = shell_of(name, found) != shell && is_real_shell(shell);
        let is_refused = || is_refused_by_dropbear(shell, host).unwrap_or(false);
        (is_new && (!is_program(shell, host) || is_refused())).then_some(shell)
    }

    fn changes_keys_of_dropbear(
        &self,
        name: &str,
        found: &Tables,
        cache: &RunCache,
        host: &dyn Host,
    ) -> bool {
        let changed = || self.key_files(&Login::of(name, found), cache, host);
        self.has_keys()
            && locate("dropbear", host).is_some()
            && changed().is_ok_and(|files| !files.is_empty())
    }

    /// A warning if the resource writes a key that the machine's only server ignores.
    pub(super) fn ignored_key_warning(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        host: &dyn Host,
    ) -> Option<String> {
        if seen.key_files.is_empty() || locate("dropbear", host).is_none() {
            return None;
        }
        let servers = Servers::read(&|_| None, cx.cache, host);
        let mut keys = self.key_lines().filter_map(Key::parse);
        let reason = keys.find_map(|key| servers.reason_to_ignore(&key, host))?;
        Some(format!(
            "this Dropbear does not know {reason}, so it ignores a key of {}: correct that key, or \
             use another",
            cx.common.name
        ))
    }

    /// Whether the password gets a lock that makes sshd refuse keys too.
    fn locks_keys(&self, name: &str, found: &Tables, host: &dyn Host) -> bool {
        let old = password_of(name, found);
        !old.starts_with('!') && self.wanted_field(&old).starts_with('!') && lacks_pam(host)
    }

    /// Whether the resource explicitly disables logins with a key.
    fn closes_on_purpose(&self, common: &Common) -> bool {
        (self.only_keys && has_empty_key_list(common)) || self.has_no_shell()
    }

    fn has_no_shell(&self) -> bool {
        (self.shell.as_deref()).is_some_and(|shell| !is_real_shell(shell))
    }
}

impl Guard<'_> {
    fn name(&self) -> &str {
        &self.cx.common.name
    }

    fn is_remote_login(&self) -> bool {
        self.host.remote_login().as_deref() == Some(self.name())
    }

    /// Describes a threat, if the resource poses it.
    fn error(&self, threat: Threat) -> Option<Error> {
        let Self {
            user,
            cx,
            seen,
            host,
        } = *self;
        let name = self.name();
        match threat {
            Threat::NoKey => {
                let text = user.last_key_warning(cx, seen, host)?;
                Some(Error::invalid(text).about("authorized_keys"))
            }
            Threat::IgnoredKeys => {
                let text = user.ignored_key_warning(cx, seen, host)?;
                (self.loses_keys(|account| account.has_key_for_dropbear) && !self.gets_sshd())
                    .then(|| Error::invalid(text).about("authorized_keys"))
            }
            Threat::ForcedCommands => {
                let text = format!("only new keys with command= would be left to {name}");
                let error = || Error::invalid(text).with_hint("keep one of the present keys");
                (self.gives_only_new_commands() && self.loses_keys(|account| account.has_key))
                    .then(|| error().about("authorized_keys"))
            }
            Threat::NewHome => {
                let text = user.new_home_warning(cx, seen, host)?;
                Some(Error::invalid(text).about("home"))
            }
            Threat::MissingShell => {
                let shell = user.missing_shell(name, &seen.found, host)?;
                let (problem, remedy, needed) = if is_program(shell, host) {
                    ("is not in /etc/shells", "add it with `line`", "/etc/shells")
                } else {
                    let remedy = "correct its path, or install it first";
                    ("does not exist as a program", remedy, shell)
                };
                (!self.will_start(shell)).then(|| {
                    let text = format!(
                        "the shell {shell} {problem}, so {name} could not log in: {remedy}"
                    );
                    let error = Error::invalid(text).about("shell");
                    error.lacking(LackKind::Path, needed)
                })
            }
            Threat::Lock => {
                let uses_keys = || {
                    self.is_remote_login()
                        || user.has_keys()
                        || (self.key_paths(name, &seen.found).iter())
                            .any(|path| opens_shell(path, host))
                };
                let is_posed = user.locks_keys(name, &seen.found, host)
                    && !user.closes_on_purpose(cx.common)
                    && uses_keys();
                is_posed.then(|| {
                    let text = format!(
                        "sshd has no `UsePAM yes`, so it also refuses the keys of {name} once the \
                         password is locked: `password: \"*\"` closes only the password"
                    );
                    let key = user.locked.map_or("password", |_| "locked");
                    let error = Error::invalid(text).about(key);
                    error.lacking(LackKind::Entry, sshd::MAIN)
                })
            }
        }
    }

    /// Whether an earlier resource has given another account a key. For a lock, and without
    /// `authorized_keys`, a later key counts too: the author may close root first.
    fn is_handed_over(&self, threat: Threat) -> bool {
        let Self { cx, seen, host, .. } = *self;
        let may_follow = match threat {
            Threat::NewHome => return false,
            Threat::NoKey => cx.common.node("authorized_keys").is_none(),
            Threat::IgnoredKeys | Threat::ForcedCommands | Threat::MissingShell => false,
            Threat::Lock => true,
        };
        let is_given = |other: &Ready| {
            gives_key(other, &seen.key_files, cx, host) && !self.is_in_vain(threat, other)
        };
        any_on(Side::Earlier, cx, host, &is_given)
            || (may_follow && any_on(Side::Later, cx, host, &|other| self.opens(threat, other)))
    }

    /// Whether the resource drops other keys for new ones with `command=`. A present key that gets a
    /// command is meant to have it, and that may start a shell.
    fn gives_only_new_commands(&self) -> bool {
        let is_present = |key: Key<'_>| {
            let mut old = self
                .seen
                .key_files
                .iter()
                .map(|file| Foreseen::now(self).content(&file.path));
            old.any(|content| bytes::contains(&content, key.encoded.as_bytes()))
        };
        !self.seen.key_files.is_empty()
            && self.user.has_only_commands()
            && !self.user.key_lines().filter_map(Key::parse).any(is_present)
    }

    /// Whether a resource is going to install OpenSSH's server.
    fn gets_sshd(&self) -> bool {
        self.is_pending(&|other| {
            let name = &*other.common.name;
            let is_package = other.kind.name == "package" && name.starts_with("openssh");
            &*other.common.ensure != "absent" && (is_package || name.ends_with("bin/sshd"))
        })
    }

    /// Whether the account has a key that `counts`, and will have none.
    fn loses_keys(&self, counts: fn(Account<'_>) -> bool) -> bool {
        let Self { cx, seen, host, .. } = *self;
        let servers = Servers::read(&|_| None, cx.cache, host);
        let has_key = |tables, files: &Foreseen<'_>| {
            let admission = files.admission(&servers, tables);
            let account = admission.account(self.name(), Standard::Sound);
            account.is_some_and(counts)
        };
        has_key(&seen.found, &Foreseen::now(self)) && !has_key(&seen.found, &Foreseen::after(self))
    }

    /// Whether the account can log in now, and no account could after the run.
    fn is_last_way_in(&self, threat: Threat) -> bool {
        let Self { cx, seen, host, .. } = *self;
        if host.is_in_chroot() || self.user.has_no_shell() {
            return false;
        }
        let servers = Servers::read(&|_| None, cx.cache, host);
        if servers.has_other_keys() {
            return false;
        }
        let (now, mut later) = (Foreseen::now(self), Foreseen::after(self));
        if threat == Threat::NewHome {
            // The old keys count for nothing there, and the new home has none yet.
            later.written = NameMap::default();
        }
        let closed = self.close_pending(&mut later.written);
        let (before, after) = (
            now.admission(&servers, &seen.found),
            later.admission(&servers, &seen.wanted),
        );
        [Standard::Sound, Standard::Possible]
            .into_iter()
            .any(|standard| {
                let is_open =
                    |name| !closed.contains(name) && after.admits(name, Way::Ssh, standard);
                let opens = |other: &Ready| {
                    let is_ignored = || {
                        standard == Standard::Sound && self.has_only_ignored_keys(other, &servers)
                    };
                    (self.opens(threat, other) && !is_ignored())
                        || self.gives_password(other, after, standard)
                };
                let mut names = (seen.wanted.entries(File::Passwd)).map(|entry| entry.text(NAME));
                before.admits(self.name(), Way::Ssh, standard)
                    && !names.any(is_open)
                    && !self.is_pending(&opens)
            })
    }

    fn has_only_ignored_keys(&self, other: &Ready, servers: &Servers) -> bool {
        other.own().is_some_and(|user: &User| {
            let mut keys = user.key_lines().filter_map(Key::parse).peekable();
            keys.peek().is_some()
                && keys.all(|key| servers.reason_to_ignore(&key, self.host).is_some())
        })
    }

    /// What the pending resources are going to close. Adds the emptied key files to `written`, and returns
    /// the accounts that are closed altogether. A later `only_keys` is left to its own guard.
    fn close_pending(&self, written: &mut NameMap<Vec<u8>>) -> NameSet {
        let found = RefCell::new((NameSet::default(), written));
        let note = |other: &Ready, is_earlier: bool| {
            let (closed, written) = &mut *found.borrow_mut();
            let (name, user) = (&*other.common.name, other.own::<User>()?);
            if user.ensure == Ensure::Absent || user.has_no_shell() {
                closed.add(name);
            } else if is_earlier && user.only_keys && !user.has_keys() {
                for path in self.key_paths(name, &self.seen.found) {
                    written.insert(path.into(), Vec::new());
                }
            }
            Some(())
        };
        for side in [Side::Earlier, Side::Later] {
            let is_earlier = side == Side::Earlier;
            if !is_earlier || self.cx.options.noop {
                any_on(side, self.cx, self.host, &|other| {
                    note(other, is_earlier);
                    false
                });
            }
        }
        found.into_inner().0
    }

    /// Whether a resource whose change is not yet on the machine passes `test`.
    fn is_pending(&self, test: &dyn Fn(&Ready) -> bool) -> bool {
        let Self { cx, host, .. } = *self;
        any_on(Side::Later, cx, host, test)
            || (cx.options.noop && any_on(Side::Earlier, cx, host, test))
    }

    /// Whether a resource gives a key that can log in despite the threat.
    fn opens(&self, threat: Threat, other: &Ready) -> bool {
        will_give_key(other, self.cx.cache, self.host) && !self.is_in_vain(threat, other)
    }

    /// Whether a resource writes keys for an account that cannot use any.
    fn is_in_vain(&self, threat: Threat, other: &Ready) -> bool {
        let is_own = || {
            let paths = self.key_paths(self.name(), &self.seen.wanted);
            let writes = other.writes(self.cx.cache, self.host);
            writes.files().any(|file| paths.contains(&self.real(file)))
        };
        let is_closed = |user: &User| {
            let old = password_of(&other.common.name, &self.seen.found);
            user.has_no_shell()
                || user
                    .shell
                    .as_deref()
                    .is_some_and(|shell| !self.will_start(shell))
                || (user.wanted_field(&old).starts_with('!') && lacks_pam(self.host))
        };
        other.own().is_some_and(is_closed)
            || (matches!(threat, Threat::MissingShell | Threat::Lock) && is_own())
    }

    /// Whether a resource gives another account a password that a server accepts.
    fn gives_password(&self, other: &Ready, after: Admission<'_>, standard: Standard) -> bool {
        let name = &*other.common.name;
        other.own().is_some_and(|user: &User| {
            let mut tables = self.seen.wanted.clone();
            user.password.is_some()
                && user.ensure == Ensure::Present
                && !user.has_no_shell()
                && name != self.name()
                && (user.change(name, &mut tables, self.cx.cache, self.host)).is_ok()
                && Admission {
                    tables: &tables,
                    ..after
                }
                .admits(name, Way::Ssh, standard)
        })
    }

    /// Whether the step gives the account this shell, and a login cannot start it.
    fn is_new_and_refused(&self, shell: &str) -> bool {
        (self.user).missing_shell(self.name(), &self.seen.found, self.host) == Some(shell)
    }

    /// Whether a login can start a shell after the run. Its package adds it to `/etc/shells`.
    fn will_start(&self, shell: &str) -> bool {
        let is_listed = || {
            !is_refused_by_dropbear(shell, self.host).unwrap_or(false)
                || self.is_coming("/etc/shells")
        };
        (is_program(shell, self.host) && is_listed()) || self.is_coming(shell)
    }

    /// Whether a resource is going to write a shell, or is the package of its name. A manifest that
    /// cannot be read yet may have such a resource.
    fn is_coming(&self, shell: &str) -> bool {
        let real = self.real(shell);
        let brings = |(path, extent): (&str, Extent)| {
            let path = self.real(path);
            // A file above the shell is a link to its directory.
            let is_above = with_parents(&real).any(|above| above == path) || path == "/";
            is_above && !matches!(extent, Extent::Directory | Extent::Subdirectory)
        };
        let is_package = |other: &Ready| {
            other.kind.name == "package" && *other.common.name == *path::name(shell)
        };
        self.cx.cache.run.manifests.borrow().has_gaps()
            || self.is_pending(&|other| {
                &*other.common.ensure != "absent"
                    && (is_package(other)
                        || other.writes(self.cx.cache, self.host).iter().any(brings))
            })
    }

    /// The files with the keys of an account. Symlinks are resolved, since accounts can share a file.
    fn key_paths(&self, name: &str, tables: &Tables) -> Vec<String> {
        let paths = Login::of(name, tables).searched_paths(self.cx.cache, self.host);
        let mut paths = paths.unwrap_or_default();
        for path in &mut paths {
            *path = self.real(path);
        }
        paths
    }

    fn real(&self, path: &str) -> String {
        real_path::of(path, self.host).unwrap_or_else(|_| path::clean(path))
    }
}

/// The files of logins as the guard of a step foresees them. Pending resources bring their shells.
struct Foreseen<'a> {
    guard: &'a Guard<'a>,
    /// The new contents of key files, by their real paths.
    written: NameMap<Vec<u8>>,
}

impl<'a> Foreseen<'a> {
    fn now(guard: &'a Guard<'a>) -> Self {
        let written = NameMap::default();
        Self { guard, written }
    }

    /// The files after the step.
    fn after(guard: &'a Guard<'a>) -> Self {
        let mut files = Self::now(guard);
        for file in &guard.seen.key_files {
            (files.written).insert(guard.real(&file.path).into(), file.content.clone());
        }
        files
    }

    fn admission<'b>(&'b self, servers: &'b Servers, tables: &'b Tables) -> Admission<'b> {
        Admission {
            servers,
            tables,
            files: self,
            cache: self.guard.cx.cache,
            host: self.guard.host,
        }
    }
}

impl LoginFiles for Foreseen<'_> {
    fn content(&self, path: &str) -> Vec<u8> {
        let on_disk = || text_file::read(path, self.guard.host).unwrap_or_default();
        let written = self.written.get(&self.guard.real(path));
        written.cloned().unwrap_or_else(on_disk)
    }

    fn shell(&self, path: &str) -> Shell {
        match Shell::at(path, self.guard.host) {
            Shell::Unlisted if self.guard.is_coming("/etc/shells") => Shell::Listed,
            Shell::Missing | Shell::Unlisted if self.guard.is_coming(path) => Shell::Listed,
            // A wrong guess about an old shell must not switch the guard off. The new one is certain.
            Shell::Missing | Shell::Unlisted if self.guard.is_new_and_refused(path) => {
                Shell::Removed
            }
            shell => shell,
        }
    }
}

/// Whether a file has a key without a forced command.
fn opens_shell(path: &str, host: &dyn Host) -> bool {
    has_free_key(&text_file::read(path, host).unwrap_or_default())
}
