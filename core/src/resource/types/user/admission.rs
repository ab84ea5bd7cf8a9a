//! Whether an account can log in. `lockout` and `way_in` both ask here, and differ only in how they
//! foresee the files after their change.

use alloc::string::String;
use alloc::vec::Vec;

use super::key::Key;
use super::login::{Login, is_listed, is_real_shell};
use super::password::has_expired;
use super::ssh_server::{Account, Servers};
use crate::host::{FileKind, Host};
use crate::resource::RunCache;
use crate::resource::programs::sshd::Config;
use crate::resource::system::accounts::{File, Tables};
use crate::text::lines;
use crate::text::passwd::SHELL;

/// A machine at one moment of a run.
#[derive(Clone, Copy)]
pub(super) struct Admission<'a> {
    pub(super) servers: &'a Servers,
    pub(super) tables: &'a Tables,
    pub(super) files: &'a dyn LoginFiles,
    pub(super) cache: &'a RunCache,
    pub(super) host: &'a dyn Host,
}

/// The files that a login needs, at that moment.
pub(super) trait LoginFiles {
    /// The content of a file of keys. It is empty if the file is missing.
    fn content(&self, path: &str) -> Vec<u8>;

    fn shell(&self, path: &str) -> Shell;
}

/// What a login finds at the path of its shell.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Shell {
    /// The change takes the program away.
    Removed,
    Missing,
    /// A program that `/etc/shells` lacks, which only Dropbear minds.
    Unlisted,
    Listed,
}

/// A way to log in that some account must keep.
#[derive(Clone, Copy)]
pub(super) enum Way {
    Ssh,
    /// Any password or key, which may be meant for the console or for a server yet to come.
    Any,
}

/// Whether a login counts that looks broken, such as that of an expired account. Such a login
/// replaces no sound one. But ccm may be wrong about it, so the last of them stays too.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Standard {
    Sound,
    Possible,
}

impl Admission<'_> {
    /// Whether an account has a way to log in.
    pub(super) fn admits(&self, name: &str, way: Way, standard: Standard) -> bool {
        self.account(name, standard)
            .is_some_and(|account| match way {
                Way::Ssh => self.servers.admit(account),
                Way::Any => account.has_key || account.has_password(),
            })
    }

    /// What an account can show to a server. `None` if no server could start its session.
    pub(super) fn account<'a>(&'a self, name: &'a str, standard: Standard) -> Option<Account<'a>> {
        let (tables, host, is_sound) = (self.tables, self.host, standard == Standard::Sound);
        let shell = match shell_of(name, tables) {
            "" => self.files.shell("/bin/sh"),
            shell if is_real_shell(shell) => self.files.shell(shell),
            _ => return None,
        };
        let is_broken = || shell == Shell::Missing || has_expired(name, tables, host);
        if shell == Shell::Removed || (is_sound && is_broken()) {
            return None;
        }
        let files = self.key_files(name, standard);
        let is_for_dropbear = |key: &Key<'_>| !is_sound || self.servers.dropbear_knows(key, host);
        Some(Account {
            name,
            tables,
            has_key: files.iter().any(|file| has_free_key(file)),
            has_key_for_dropbear: files
                .iter()
                .any(|file| any_free_key(file, &is_for_dropbear)),
            has_listed_shell: !is_sound || shell == Shell::Listed,
        })
    }

    /// The contents of the files in which a server looks for the keys of an account.
    fn key_files(&self, name: &str, standard: Standard) -> Vec<Vec<u8>> {
        let (login, config) = (Login::of(name, self.tables), self.servers.config_for_keys());
        let paths = login.paths_read_by(config, self.cache, self.host);
        let mut paths = paths.unwrap_or_default();
        if standard == Standard::Possible {
            paths.extend(login.named_paths(config));
        } else if config.is_none_or(Config::has_strict_modes) {
            paths.retain(|path: &String| login.is_safe(path, self.host).unwrap_or(false));
        }
        paths.iter().map(|path| self.files.content(path)).collect()
    }
}

impl Shell {
    /// What is at a path now.
    pub(super) fn at(path: &str, host: &dyn Host) -> Self {
        if !is_program(path, host) {
            Self::Missing
        } else if is_listed(path, host).unwrap_or(true) {
            Self::Listed
        } else {
            Self::Unlisted
        }
    }
}

/// Whether a path is an executable file. True if that cannot be checked.
pub(super) fn is_program(path: &str, host: &dyn Host) -> bool {
    host.stat_target(path).map_or(true, |found| {
        found.is_some_and(|file| file.kind == FileKind::Regular && file.mode & 0o111 != 0)
    })
}

pub(super) fn shell_of<'a>(name: &str, tables: &'a Tables) -> &'a str {
    let entry = tables.entry(File::Passwd, name);
    entry.unwrap_or_default().text(SHELL)
}

/// Whether a file has a key without a forced command. That of root on a cloud image only prints
/// the name of another account.
pub(super) fn has_free_key(content: &[u8]) -> bool {
    any_free_key(content, &|_| true)
}

fn any_free_key(content: &[u8], counts: &dyn Fn(&Key<'_>) -> bool) -> bool {
    let is_free = |key: Key<'_>| key.is_intact() && !key.has_command() && counts(&key);
    lines::split(content).any(|line| Key::parse(&lines::text(line)).is_some_and(is_free))
}
