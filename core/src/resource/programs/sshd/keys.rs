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

    /// Whether sshd accepts keys that are in no file of an account.
    pub(crate) fn has_other_keys(&self) -> bool {
        // Packages of systemd set this command by themselves, so it shows no other source of keys.
        let is_of_systemd = |line: &str| {
            let (program, arguments) = line.split_once(' ').unwrap_or_default();
            path::name(program) == "userdbctl" && arguments == "ssh-authorized-keys %u"
        };
        let is_source = |line: &str| line != "none" && !is_of_systemd(line);
        self.may_be(("authorizedkeyscommand", "none"), &is_source)
            || self.may_be(("trustedusercakeys", "none"), &|line| line != "none")
    }
}

/// The file that a pattern of `AuthorizedKeysFile` names for an account.
pub(crate) fn key_file(pattern: &str, name: &str, uid: Option<u32>, home: &str) -> String {
    let uid = uid.map(|uid| uid.to_string()).unwrap_or_default();
    let file = pattern.replace("%u", name).replace("%U", &uid);
    path::resolve(home, &file.replace("%h", home).replace("~/", ""))
}

const KEYWORD: &str = "authorizedkeysfile";
const USUAL: [&str; 2] = [".ssh/authorized_keys", ".ssh/authorized_keys2"];
