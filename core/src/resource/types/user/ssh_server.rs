//! Which accounts the machine's ssh servers let in, judged by their files.
//!
//! Errors are ignored: a server whose settings cannot be read is taken to have its defaults.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;

use super::key::Key;
use super::password::{SHADOWED, password_of};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::programs::dropbear::{Client, Dropbear, Program};
use crate::resource::programs::sshd::{Changed, Config};
use crate::resource::system::accounts::{File, Tables};
use crate::resource::system::command::locate;
use crate::text::glob;
use crate::text::passwd::{GID, ID, NAME};

/// The ssh servers that are installed.
pub(super) struct Servers {
    openssh: Option<Config>,
    /// The settings of an sshd that is yet to come, if no server is installed.
    awaited: Option<Config>,
    /// One for each instance.
    dropbear: Vec<Dropbear>,
    /// Dropbear's program, once a key has been judged.
    program: OnceCell<Program>,
}

/// An account that tries to log in.
#[derive(Clone, Copy)]
pub(super) struct Account<'a> {
    pub(super) name: &'a str,
    pub(super) tables: &'a Tables,
    pub(super) has_key: bool,
    /// Dropbear knows fewer keys than sshd.
    pub(super) has_key_for_dropbear: bool,
    /// Whether `/etc/shells` has the account's shell, as Dropbear demands.
    pub(super) has_listed_shell: bool,
}

impl Servers {
    /// Reads the settings, as they will be once the `changed` files of sshd are written.
    pub(super) fn read(changed: &Changed<'_>, cache: &RunCache, host: &dyn Host) -> Self {
        let read = |_| Config::assuming(changed, host).unwrap_or_default();
        let openssh = locate("sshd", host).map(read);
        let dropbear = Dropbear::instances(cache, host);
        let has_none = openssh.is_none() && dropbear.is_empty();
        Self {
            openssh,
            awaited: has_none.then(|| Config::assuming(changed, host)).flatten(),
            dropbear,
            program: OnceCell::new(),
        }
    }

    pub(super) fn config(&self) -> Option<&Config> {
        self.openssh.as_ref()
    }

    /// The settings that say where the keys of an account are, also in an image without sshd.
    pub(super) fn config_for_keys(&self) -> Option<&Config> {
        self.config().or(self.awaited.as_ref())
    }

    /// Takes sshd to be unable to start.
    pub(super) fn stop_openssh(&mut self) {
        self.openssh = None;
    }

    /// Whether sshd accepts keys that are in no file of an account.
    pub(super) fn has_other_keys(&self) -> bool {
        self.openssh.as_ref().is_some_and(Config::has_other_keys)
    }

    /// Whether a server lets an account in, with its key or its password.
    pub(super) fn admit(&self, account: Account<'_>) -> bool {
        let password = account.password();
        let client = Client {
            name: account.name,
            is_root: account.is_root(),
            has_key: account.has_key_for_dropbear,
            has_password: is_usable(&password),
            has_empty_password: password.is_empty(),
        };
        let by_dropbear = |server: &Dropbear| account.has_listed_shell && server.admits(client);
        let by_openssh = |config: &Config| openssh_admits(account, config);
        self.openssh.iter().any(by_openssh) || self.dropbear.iter().any(by_dropbear)
    }

    /// Whether Dropbear is installed, and knows the type and the options of a key.
    pub(super) fn dropbear_knows(&self, key: &Key<'_>, host: &dyn Host) -> bool {
        !self.dropbear.is_empty() && self.unknown_to_dropbear(key, host).is_none()
    }

    /// The option, the spacing or the type of a key for which Dropbear ignores its line.
    fn unknown_to_dropbear<'k>(&self, key: &Key<'k>, host: &dyn Host) -> Option<&'k str> {
        let program = self.program.get_or_init(|| Program::read(host));
        let option = key.option_names().find(|name| !program.has_option(name));
        let spaces = (!key.has_plain_spaces).then_some("tabs or double spaces between the words");
        (option.or(spaces)).or(Some(key.kind).filter(|kind| !program.has_type(kind)))
    }

    /// The part for which the machine's only server ignores a key, if that is certain.
    pub(super) fn reason_to_ignore<'k>(&self, key: &Key<'k>, host: &dyn Host) -> Option<&'k str> {
        if self.openssh.is_some() || self.dropbear.is_empty() {
            return None;
        }
        let reason = self.unknown_to_dropbear(key, host);
        reason.filter(|_| self.program.get().is_some_and(Program::is_readable))
    }
}

/// Whether an account of the machine's own files has no password that could be typed.
pub(crate) fn lacks_password(name: &str, tables: &Tables) -> bool {
    let password = password_of(name, tables);
    tables.entry(File::Passwd, name).is_some() && !password.is_empty() && !is_usable(&password)
}

/// Whether sshd has a configuration without PAM, and so refuses even the key of a locked account.
pub(super) fn lacks_pam(host: &dyn Host) -> bool {
    locate("sshd", host).is_some() && Config::read(host).is_some_and(|config| !has_pam(&config))
}

fn has_pam(config: &Config) -> bool {
    config.may_be(("usepam", "no"), &|value| value == "yes")
}

fn openssh_admits(account: Account<'_>, config: &Config) -> bool {
    let is_on = |setting| config.may_be(setting, &|value| value == "yes");
    let permits = |test: &dyn Fn(&str) -> bool| {
        !account.is_root() || config.may_be(("permitrootlogin", "prohibit-password"), test)
    };
    let password = account.password();
    let by_key = account.has_key
        && is_on(("pubkeyauthentication", "yes"))
        && permits(&|value| !matches!(value, "no" | "forced-commands-only"));
    let has_password =
        is_usable(&password) || (password.is_empty() && is_on(("permitemptypasswords", "no")));
    // PAM asks for the password in a keyboard-interactive login too.
    let asks = is_on(("passwordauthentication", "yes"))
        || (has_pam(config) && is_on(("kbdinteractiveauthentication", "yes")));
    let needs_key = |methods: &String| methods.contains("publickey");
    let mut methods = config.values("authenticationmethods").peekable();
    let is_enough = methods.peek().is_none() || !methods.all(needs_key);
    let by_password = has_password && asks && is_enough && permits(&|value| value == "yes");
    (by_key || by_password)
        && (has_pam(config) || !password.starts_with('!'))
        && account.is_allowed(config)
}

/// Whether some password matches the field.
fn is_usable(password: &str) -> bool {
    !password.is_empty() && password != SHADOWED && !password.starts_with(['!', '*'])
}

impl Account<'_> {
    /// An empty password counts, since a console accepts it.
    pub(super) fn has_password(self) -> bool {
        let password = self.password();
        password.is_empty() || is_usable(&password)
    }

    fn password(self) -> String {
        password_of(self.name, self.tables)
    }

    fn number(self, field: usize) -> Option<u32> {
        self.tables.entry(File::Passwd, self.name)?.number(field)
    }

    fn is_root(self) -> bool {
        self.number(ID) == Some(0)
    }

    /// Whether the account passes `AllowUsers` and the like, from at least some addresses.
    fn is_allowed(self, config: &Config) -> bool {
        let primary = (self.number(GID)).and_then(|gid| self.tables.by_id(File::Group, gid));
        let mut groups = self.tables.groups_of(self.name);
        groups.extend(primary);
        let is_user = |pattern: &str| glob::matches(pattern, self.name);
        let is_group =
            |pattern: &str| (groups.iter()).any(|group| glob::matches(pattern, group.text(NAME)));
        let passes = |allow, deny, matches: &dyn Fn(&str) -> bool| {
            let mut allowed = config.values(allow).peekable();
            let is_named = |pattern: &String| pattern.split('@').next().is_some_and(matches);
            (allowed.peek().is_none() || allowed.any(is_named))
                && !config.values(deny).any(|pattern| matches(pattern))
        };
        passes("allowusers", "denyusers", &is_user)
            && passes("allowgroups", "denygroups", &is_group)
    }
}
