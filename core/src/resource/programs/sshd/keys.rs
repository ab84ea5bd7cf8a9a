//! Finds the files of the public keys with which accounts log in.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Config;
use crate::host::Host;
use crate::resource::system::real_path;
use crate::text::path;

/// The real paths of the key files of these users, and of the symlinks that lead to them, so that a
/// trial can save them. The files need not exist.
#[must_use]
pub fn key_paths(users: &[u32], host: &dyn Host) -> Vec<String> {
    let (config, mut paths) = (Config::read(host).unwrap_or_default(), Vec::new());
    for &uid in users {
        let (Some(name), Some(home)) = (host.user_name(uid), host.home(uid)) else {
            continue;
        };
        let named = config.values_anywhere(KEYWORD).map(String::as_str);
        for pattern in USUAL.into_iter().chain(named) {
            let file = key_file(pattern, &name, Some(uid), &home);
            if let Ok((real, links)) = real_path::with_links(&file, host) {
                paths.push(real);
                paths.extend(links);
            }
        }
    }
    paths
}

impl Config {
    /// The patterns of the key files that sshd reads outside `Match` blocks.
    pub(crate) fn key_patterns(&self) -> Vec<&str> {
        let named = self.first(KEYWORD);
        named.map_or(USUAL.into(), |all| all.iter().map(String::as_str).collect())
    }

    /// The patterns of all lines of `AuthorizedKeysFile`, also of those in `Match` blocks.
    pub(crate) fn named_key_patterns(&self) -> impl Iterator<Item = &str> {
        let named = self.values_anywhere(KEYWORD).map(String::as_str);
        named.filter(|pattern| !pattern.eq_ignore_ascii_case("none"))
    }

    /// Whether sshd accepts keys that are in no file of an account.
    pub(crate) fn has_other_keys(&self) -> bool {
        self.has_key_command() || self.has_authority()
    }

    /// Whether sshd asks a command for keys.
    pub(crate) fn has_key_command(&self) -> bool {
        // Packages of systemd set this command by themselves, so it shows no other source of keys.
        let is_of_systemd = |line: &str| {
            let (program, arguments) = line.split_once(' ').unwrap_or_default();
            path::name(program) == "userdbctl" && arguments == "ssh-authorized-keys %u"
        };
        let is_source = |line: &str| line != "none" && !is_of_systemd(line);
        self.may_be((KEY_COMMAND, "none"), &is_source)
    }

    /// Whether sshd accepts certificates.
    pub(crate) fn has_authority(&self) -> bool {
        self.may_be((AUTHORITIES, "none"), &|line| line != "none")
    }

    /// The files that every login may need, apart from the settings.
    pub(crate) fn named_files(&self) -> Vec<String> {
        let named = [KEY_COMMAND, AUTHORITIES, REVOKED].map(|keyword| self.paths(keyword));
        let named = named.into_iter().flatten().cloned();
        named.chain(self.host_keys()).collect()
    }
}

/// The file that a pattern of `AuthorizedKeysFile` names for an account.
pub(crate) fn key_file(pattern: &str, name: &str, uid: Option<u32>, home: &str) -> String {
    let uid = uid.map(|uid| uid.to_string()).unwrap_or_default();
    let file = pattern.replace("%u", name).replace("%U", &uid);
    path::resolve(home, &file.replace("%h", home).replace("~/", ""))
}

pub(crate) const KEY_COMMAND: &str = "authorizedkeyscommand";
pub(crate) const AUTHORITIES: &str = "trustedusercakeys";
pub(crate) const REVOKED: &str = "revokedkeys";
const KEYWORD: &str = "authorizedkeysfile";
const USUAL: [&str; 2] = [".ssh/authorized_keys", ".ssh/authorized_keys2"];
