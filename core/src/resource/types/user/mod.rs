//! `user`: an account with its groups, password, home directory and keys.
//!
//! Everything is written by ccm itself, so that it works on BusyBox too.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result};
use crate::host::{Files, Host};
use crate::parts::ForRetire;
use crate::render::Env;
use crate::resource::effects::{Effects, Foreseen};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, Path, properties};
use crate::resource::system::accounts::{
    Action, DeclaredUser, File, Tables, check_field, check_name,
};
use crate::resource::system::{crontabs, settings, sysupgrade};
use crate::resource::things::{Detail, Things};
use crate::resource::undo::Undo;
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Doubt, Extent, ProviderInfo,
    Resource, RunCache, Writes, member,
};
use crate::text::passwd::{GID, HOME, ID, NAME, SHELL};
use crate::text::path;
use crate::value::Text;

mod account;
mod admission;
mod capture;
mod delta;
mod desired_state;
mod home;
mod key;
mod key_file;
mod last_key;
mod lockout;
mod login;
mod new_home;
mod password;
mod retire;
mod revocation;
mod ssh_files;
mod ssh_server;
mod things;
mod unread_keys;
mod upgrade;
mod way_in;

pub(crate) use capture::capture;
use home::{home_of, make_home, own_home, owner_of};
use key_file::{KeyFile, Missing};
pub(crate) use last_key::has_empty_key_list;
use login::Login;
use password::is_hash;
use retire::Retirement;
pub(crate) use retire::{LEFT, name_keys};
pub(crate) use ssh_files::is_for_ssh;
pub(crate) use ssh_server::lacks_password;
pub(crate) use way_in::{Logins, opens_login};

properties! {
    /// Manages a user account.
    ///
    /// ```yaml
    ///     - user:
    ///         - ann:
    ///             groups: [wheel]
    ///             shell: /bin/ash
    ///             authorized_keys:
    ///               - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Nbb
    ///         - backup: {system: true, locked: true, home: /var/backups}
    /// ```
    ///
    /// ## Add or remove a user
    ///
    /// /etc/login.defs decides a new user's number, password ages and subordinate ids. Its
    /// `HOME_MODE` is the mode of the new home, by default 0700.
    ///
    /// `absent` removes the account and its crontab. If the user still has processes, they go on,
    /// and ccm warns.
    ///
    /// Without `uid`, a new user gets the number that owns its existing home in /home, if that
    /// number is free. Otherwise ccm skips numbers that own something in /home. It also skips
    /// those of users removed in this run who still have processes.
    ///
    /// A removed user's files outside /home keep their number, which a new user may get. So give
    /// `uid` to an account whose files must survive a new installation.
    ///
    /// An existing home keeps its owner, and ccm warns if the new user cannot write there. If
    /// this run has just created `/home/NAME` as the parent of another path, the new user becomes
    /// its owner.
    ///
    /// A new `uid` clears the setuid bits of the files in the home, as chown does. The files keep
    /// their group if `group` or its `gid` changes.
    ///
    /// A locked account stays locked with a new `password`, and ccm warns. `locked: false`
    /// unlocks it.
    ///
    /// ## Directory services
    ///
    /// `user` and `group` manage only local accounts. If /etc/nsswitch.conf names a directory
    /// such as LDAP or sssd, ccm looks up its accounts with `getent`. They work as an `owner`
    /// or `group`, and as the `user` of a command or job. To add such a user to a local group,
    /// list it in the group's `members`.
    ///
    /// ccm gives a new account no number from the directory, and fails if its name exists
    /// there. A running `DynamicUser=` unit reserves only its number. With `--root`, or if
    /// `getent` fails or takes 10 seconds, only the local files count.
    ///
    /// ## SSH keys
    ///
    /// Keys go to ~/.ssh/authorized_keys, or for root on OpenWrt to
    /// /etc/dropbear/authorized_keys. ccm corrects an owner or mode that would make SSH ignore
    /// the file. If the home directory's owner or mode is the cause, the resource fails.
    ///
    /// A password that starts with `!` is locked, as after `useradd` or with `locked: true`. An
    /// sshd without PAM then refuses keys too. To allow only keys, write `locked: false` and
    /// `password: "*"`.
    ///
    /// ## Lock-outs
    ///
    /// ccm guards against changes that close an ssh login by accident:
    ///
    /// - `only_keys` removes the last key, because `authorized_keys` is missing or an expression
    ///   gives none.
    /// - `home` changes, and all keys stay behind, since ccm moves no files. If a command or
    ///   another resource might copy them, ccm checks this at the end of the run.
    /// - The new `shell` is not an installed program, or with Dropbear is not in `/etc/shells`.
    ///   ccm accepts it if a later resource writes it, or installs a package of that name.
    /// - `only_keys` replaces all keys by new ones with `command=`.
    /// - Dropbear is the only server, and would ignore all keys that are left.
    /// - The password gets locked, and sshd has no `UsePAM yes`.
    ///
    /// Usually ccm just warns, and for a locked password says nothing. The resource fails in
    /// two cases:
    ///
    /// - `--host` logs in as this account. To change its keys or shell, or lock it, first give
    ///   another account a key. For locking, or without `authorized_keys`, that key may come
    ///   later in the run.
    /// - The change closes the machine's last way in over ssh. Images, and machines without
    ///   OpenSSH or Dropbear, are exempt.
    ///
    /// A way in over ssh is a password that the server accepts, a key that an account has or
    /// gets in this run, `AuthorizedKeysCommand` or `TrustedUserCAKeys`. A key with `command=`
    /// does not count, nor does systemd's own `userdbctl` command. Dropbear ignores a key with an
    /// option or a type that its build lacks, such as `from=`, or ECDSA on OpenWrt. It takes an
    /// empty password only with `-B`, or for root on OpenWrt.
    ///
    /// To close a login on purpose, write a literal `authorized_keys: []` with `only_keys: true`, a
    /// `nologin` shell, or `ensure: absent`.
    ///
    /// ## Limits
    ///
    /// - ccm cannot hash a password: use `openssl passwd -6`.
    /// - Expiry dates are not managed, and an existing user gets no subordinate ids.
    /// - With `--root`, a password is dated `SOURCE_DATE_EPOCH`, so it may already have expired
    ///   under `PASS_MAX_DAYS`.
    /// - OpenWrt's `sysupgrade` empties a home directory except for its keys, and gives it to
    ///   root. The next run corrects the owner.
    pub(crate) struct User {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the number; by default the next free one above those of all users and groups. If it
        /// changes, the files in the user's own home follow
        uid: Option<i32>,
        /// the primary group; by default a group of the same name
        group: Option<Text>,
        /// other groups by name or number, which must exist
        groups: Vec<Text>,
        /// leave all groups that are not listed
        only_groups: bool = false,
        /// the full name
        comment: Option<Text>,
        /// the home directory; by default /home/NAME
        home: Option<Path>,
        /// create the home directory, with the files of /etc/skel; never /nonexistent
        create_home: bool = true,
        /// the login shell; by default /bin/sh, or /bin/ash if /etc/shells lists only that
        shell: Option<Path>,
        /// take the number of a new user from those for services, usually below 1000
        system: bool = false,
        /// the hash of the password, as in /etc/shadow
        #[secret]
        password: Option<Text>,
        /// whether the password is locked; an sshd without PAM then refuses keys too. A new user
        /// without a password can only log in with a key
        locked: Option<bool>,
        /// public keys for SSH: each item has one or more lines, as in a .pub file
        authorized_keys: Vec<Text>,
        /// remove all other public keys, also from authorized_keys2
        only_keys: bool = false,
        /// with absent: also remove the home directory
        remove_home: bool = false,
    }
    /// What the account loses, if the resource is a retirement.
    derived retirement: ForRetire<Arc<Retirement>> = ForRetire::default();
}

/// The account and its home directory.
#[derive(Debug, PartialEq)]
pub(crate) struct State {
    found: Tables,
    wanted: Tables,
    exists: bool,
    /// The home directory must be created.
    is_homeless: bool,
    /// A firmware upgrade has left the home directory owned by root.
    has_lost_home: bool,
    /// An upgrade of the firmware would drop the keys.
    loses_keys: bool,
    /// The files of public keys that must change.
    key_files: Vec<KeyFile>,
    /// Why SSH refuses the keys, if the reason is one that the `user` resource does not correct.
    obstacle: Option<String>,
    /// The home directory that must be removed.
    leftover: Option<String>,
}

impl Resource for User {
    const NAME: &'static str = "user";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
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
            return Err(block.fault("home", "`home` must be an absolute path"));
        }
        if read.password.as_deref().is_some_and(|text| !is_hash(text)) {
            let text =
                "`password` must be a hash as in /etc/shadow: create one with `openssl passwd -6`";
            return Err(block.fault("password", text));
        }
        key::check(&read.authorized_keys).map_err(|text| block.fault("authorized_keys", text))
    }

    fn render(&mut self, common: &Common, env: &Env<'_>) -> Result<()> {
        match self
            .damaged_key()
            .filter(|_| self.ensure == Ensure::Present)
        {
            Some(text) => Err(Error::invalid(text)
                .about("authorized_keys")
                .with_severity(common.severity_of("authorized_keys", env))),
            None => Ok(()),
        }
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &*cx.common.name;
        let found = Tables::read(cx.cache, host)?;
        let mut wanted = found.clone();
        let mut state = State {
            exists: found.entry(File::Passwd, name).is_some(),
            is_homeless: false,
            has_lost_home: false,
            loses_keys: false,
            key_files: Vec::new(),
            obstacle: None,
            leftover: None,
            wanted: Tables::default(),
            found,
        };
        if let Some(retirement) = self.retirement.get() {
            return retirement.observe(self, name, state, host);
        }
        if self.ensure == Ensure::Absent {
            if name == "root" {
                return Err(Error::invalid(
                    "root cannot be removed: use `locked: true` to lock its password",
                ));
            }
            account::remove(name, &mut wanted);
            if self.remove_home && state.exists {
                state.leftover = own_home(name, &state.found, host)?;
            }
        } else {
            self.change(name, &mut wanted, cx.cache, host)?;
            wanted.require_apart(&state.found, cx.common, host)?;
            let home = home_of(name, &wanted);
            state.is_homeless = self.needs_home(home) && host.stat_target(home)?.is_none();
            let login = Login::of(name, &wanted);
            state.key_files = self.key_files(&login, cx.cache, host)?;
            state.has_lost_home = self.has_lost_home(&login, cx.cache, host)?;
            state.loses_keys = !self.keep_keys(&login, cx.cache, host)?.is_empty();
            if !self.authorized_keys.is_empty() && !state.is_homeless {
                state.obstacle = login.obstacle(cx.cache, host)?;
            }
        }
        state.wanted = wanted;
        self.require_way_in(cx, &state, host)?;
        Ok(state)
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Action> {
        let differs = seen.found != seen.wanted
            || seen.is_homeless
            || seen.has_lost_home
            || seen.loses_keys
            || !seen.key_files.is_empty()
            || seen.obstacle.is_some();
        differs.then_some(match (self.ensure, seen.exists) {
            (Ensure::Absent, _) => Action::Remove,
            (Ensure::Present, true) => Action::Change,
            (Ensure::Present, false) => Action::Create,
        })
    }

    fn undo(&self, _: &Context<'_, Self>, seen: &State, _: &Action, _: &dyn Host) -> Result<Undo> {
        Ok(Undo::of_accounts(seen.found != seen.wanted))
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Action, host: &mut dyn Host) -> Result<Done> {
        let name = &*cx.common.name;
        let lock = host.lock_accounts()?;
        let state = self.observe(cx, host)?;
        // The account goes even if its home must stay, so that a failure leaves nobody a login.
        let may_remove = require_removable(cx, &state, host);
        if let (Some(home), Ok(())) = (&state.leftover, &may_remove) {
            host.remove_directory(home, true)?;
        }
        if self.ensure == Ensure::Absent && state.exists {
            // Remove the crontab: a later user of this name would inherit the jobs.
            crontabs::remove_table(name, cx.cache, host)?;
            let owner = owner_of(name, &state.found);
            if let (Some(uid), Some(gid)) = (owner.uid, owner.gid) {
                cx.cache.run.orphans.add_removed([uid, gid]);
            }
        }
        // The account shows the old number, so it changes last.
        if let (Ensure::Present, Some(old)) = (self.ensure, state.old_uid(name)) {
            home::renumber(name, old, &state, host)?;
        }
        state.wanted.write(&File::ALL, &state.found, host)?;
        drop(lock);
        if self.ensure == Ensure::Absent {
            return may_remove.map(|()| Done::default());
        }
        if self.retirement.get().is_some() {
            return Retirement::remove_keys(&state, host);
        }
        self.furnish(cx, &state, host)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        _: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        let state = self.observe(cx, host)?;
        require_removable(cx, &state, host)?;
        let name = &*cx.common.name;
        let Some(text) = state
            .obstacle
            .as_ref()
            .filter(|_| state.old_uid(name).is_none())
        else {
            return Ok(());
        };
        // Record the home directory as missing, since an earlier resource may create or correct it.
        let home = home_of(name, &state.wanted);
        let error = Error::invalid(text).lacking(LackKind::Path, home);
        Err(error.or_missing(LackKind::Removal, &format!("file#{home}")))
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        if let Some(retirement) = self.retirement.get() {
            return retirement.warnings(&cx.common.name);
        }
        let entry = seen.wanted.entry(File::Passwd, &cx.common.name);
        match self.ensure {
            Ensure::Present => {
                let mut warnings = self.login_warnings(entry.unwrap_or_default().text(SHELL), host);
                warnings.extend(self.last_key_warning(cx, seen, host));
                warnings.extend(self.ignored_key_warning(cx, seen, host));
                warnings.extend(self.new_home_warning(cx, seen, host));
                warnings.extend(home::group_warning(&cx.common.name, seen, host));
                warnings.extend(self.lock_warning(&cx.common.name, seen));
                warnings
            }
            Ensure::Absent => Vec::from_iter(process_warning(cx, seen, host)),
        }
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Action,
        host: &dyn Host,
    ) -> Option<Difference> {
        let state = self.observe(cx, host).ok()?;
        let mut all = Vec::from([state.wanted.difference(&state.found, host)]);
        all.extend(state.key_files.iter().map(|file| file.difference(host)));
        all.extend(
            state
                .leftover
                .map(|home| Difference::of_path("remove", &home)),
        );
        Some(Difference::joined(all))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        match action {
            Action::Create => deltas.act("create", ""),
            Action::Change => delta::list(&cx.common.name, seen, deltas),
            Action::Remove => deltas.act("remove", ""),
        }
        if let Some(home) = &seen.leftover {
            deltas.act("remove", home);
        }
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        let text = match action {
            Action::Create => "Would have created the user",
            Action::Change => "Would have changed the user",
            Action::Remove => "Would have removed the user",
        };
        text.into()
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let is_moot = !seen.exists && self.decide(cx, seen).is_none();
        is_moot.then_some(Doubt::Missing)
    }

    fn state_name(seen: &State) -> Text {
        if seen.exists { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let name = &*cx.common.name;
        let entry = seen.found.entry(File::Passwd, name);
        let field = |at: usize| entry.map(|entry| entry.text(at));
        let groups = seen.found.groups_of(name).into_iter();
        let groups = groups
            .map(|group| group.text(NAME))
            .collect::<Vec<_>>()
            .join(",");
        let fields = [
            member("name", Some(name)),
            member("uid", field(ID)),
            member("gid", field(GID)),
            member("groups", seen.exists.then_some(&*groups)),
            member("home", field(HOME)),
            member("shell", field(SHELL)),
        ];
        Details::of(&fields)
    }
}

impl Interaction for User {
    const HAS_HOME: bool = true;
    const DONE: &'static str = "is created";
    const OF_THE_SYSTEM: bool = true;

    fn is_destructive(&self) -> bool {
        self.only_keys || self.only_groups
    }

    fn things(&self, common: &Common, detail: Detail, _: &dyn Files, to: &mut Things) {
        things::list(self, &common.name, detail, to);
    }

    fn is_watched(&self, common: &Common, cache: &RunCache, _: &dyn Host) -> bool {
        (self.ensure == Ensure::Present && !self.authorized_keys.is_empty())
            || cache.run.review.keyless.borrow().contains_key(&common.name)
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        if self.authorized_keys.is_empty() {
            return Vec::from_iter(new_home::finding(&common.name, cache, host));
        }
        Vec::from_iter(unread_keys::examine(self, &common.name, host))
    }

    fn declared_user(&self, name: &Text) -> Option<DeclaredUser> {
        (self.ensure == Ensure::Present).then(|| DeclaredUser {
            name: name.clone(),
            uid: self.uid.map(i32::unsigned_abs),
            home: self.home.as_deref().map(Into::into),
            group: self.group.as_ref().unwrap_or(name).clone(),
        })
    }

    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        self.may_lock_out(common, cache, host)
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        for kind in ["user ", "group "] {
            to.names.push([kind, &change.common.name].concat());
        }
        let exists = matches!(change.host.user(&change.common.name), Ok(Some(_)));
        to.done = exists.then_some("has changed");
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        let name = &*cx.common.name;
        Tables::list(&File::ALL, host, to)?;
        let tables = Tables::read(cx.cache, host)?;
        let new_home = format!("/home/{name}");
        let login = Login::planned(name, self, &new_home, &tables);
        if self.ensure == Ensure::Absent {
            for folder in cx.cache.layout(host)?.cron_tables {
                to.file(format!("{folder}/{name}"));
            }
            if self.remove_home {
                to.add(login.home, Extent::Directory);
            }
            return Ok(());
        }
        if self.home.is_some() || self.needs_home(login.home) {
            to.add(path::clean(login.home), Extent::Directory);
        }
        if !self.authorized_keys.is_empty() || self.only_keys {
            sysupgrade::list(cx.cache, host, to)?;
            for path in login.key_paths(cx.cache, host)? {
                to.own(&path, Some(&cx.common.name), None);
                to.own(&path::parent(&path), Some(&cx.common.name), None);
                to.followed(&path, host)?;
                if self.only_keys {
                    to.followed(&format!("{path}2"), host)?;
                }
            }
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        desired_state::list(self, &common.name, to);
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        if path == File::Passwd.path() {
            return Some(settings::with_account(
                old,
                &common.name,
                self.ensure == Ensure::Present,
            ));
        }
        Some(self.with_keys(old, Missing::Added))
    }

    fn may_create(name: &str, missing: &str) -> bool {
        missing == name
            || missing.strip_prefix("user ") == Some(name)
            || missing.strip_prefix("group ") == Some(name)
            // Match any absolute path, since the home directory can be anywhere.
            || missing.starts_with('/')
    }

    fn creates<'a>(&'a self, _: &'a Common) -> Option<&'a str> {
        self.home.as_deref()
    }
}

impl User {
    /// Sets up the home directory and keys, after the account files have been written.
    fn furnish(&self, cx: &Context<'_, Self>, state: &State, host: &mut dyn Host) -> Result<Done> {
        let name = &*cx.common.name;
        let login = Login::of(name, &state.wanted);
        let has_keys = !self.authorized_keys.is_empty();
        let mut done = self
            .keep_keys(&login, cx.cache, host)?
            .write(cx.cache, host)?;
        let is_early = !state.exists && self.is_early_home(login.home, cx.cache);
        if state.is_homeless || is_early {
            let mut created = cx.cache.run.review.created_homes.borrow_mut();
            created.add(&path::clean(login.home));
        }
        if state.is_homeless {
            make_home(login.home, &login.owner, host)?;
        } else if is_early {
            home::take_early(login.home, &login.owner, cx.cache, host)?;
        } else if !state.exists {
            self.review_home(cx.common, &state.wanted, cx.cache);
        }
        if state.has_lost_home {
            upgrade::return_home(&login, host)?;
        }
        if let Some(old) = state.old_uid(name) {
            done.warnings.push(format!(
                "files outside of a home of {name} still belong to uid {old}: change them with chown"
            ));
        }
        let obstacle = login.obstacle(cx.cache, host)?.filter(|_| has_keys);
        // Read the key files again, because /etc/skel may have added keys. Write them even if SSH
        // currently refuses them: otherwise a revoked key would work again once that problem is
        // fixed.
        let files = self.key_files(&login, cx.cache, host)?;
        let written = files.iter().try_for_each(|file| file.write(host));
        obstacle.map_or(written, |text| Err(Error::invalid(text)))?;
        Ok(done)
    }
}

impl State {
    /// The user's old uid, if the uid changes.
    fn old_uid(&self, name: &str) -> Option<u32> {
        let [old, new] = [&self.found, &self.wanted].map(|tables| owner_of(name, tables).uid);
        old.filter(|_| old != new)
    }
}

/// A warning if processes outlive their account. It goes anyway, so that it allows no new login.
fn process_warning(cx: &Context<'_, User>, seen: &State, host: &dyn Host) -> Option<String> {
    let uid = owner_of(&cx.common.name, &seen.found).uid;
    let uid = uid.filter(|uid| seen.wanted.by_id(File::Passwd, *uid).is_none())?;
    let process = cx.cache.run.orphans.process_of(uid, host)?;
    Some(format!(
        "the user's processes, such as {process}, keep running, and a later account may get their \
         uid: end them with `pkill -KILL -U {uid}`"
    ))
}

/// Refuses `remove_home` after a failure, which may have been the copy that should save the files.
fn require_removable(cx: &Context<'_, User>, state: &State, host: &dyn Host) -> Result<()> {
    let Some(home) = &state.leftover else {
        return Ok(());
    };
    let allowed = cx.cache.run.managed.require_no_failure(home, host);
    allowed.map_err(|error| error.doing("only the account goes, so remove its home yourself"))
}
