//! Finds the public keys with which accounts log in, so that a trial can save them.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::host::Host;
use crate::resource::system::layout::BootFiles;
use crate::resource::system::real_path;
use crate::text::{lines, path};

/// The real paths of the key files of these users, and of the symlinks that lead to them. The files
/// need not exist.
#[must_use]
pub fn key_paths(users: &[u32], host: &dyn Host) -> Vec<String> {
    let (patterns, mut paths) = (patterns(host), Vec::new());
    for &uid in users {
        let (Some(name), Some(home)) = (host.user_name(uid), host.home(uid)) else {
            continue;
        };
        let files = patterns.replace("%u", &name);
        for file in files.replace("%U", &uid.to_string()).split_whitespace() {
            let file = path::resolve(&home, &file.trim_matches('"').replace("%h", &home));
            if let Ok((real, links)) = real_path::with_links(&file, host) {
                paths.push(real);
                paths.extend(links);
            }
        }
    }
    paths
}

/// The usual key files and those of every `AuthorizedKeysFile`, separated by spaces.
fn patterns(host: &dyn Host) -> String {
    let mut all = String::from(".ssh/authorized_keys .ssh/authorized_keys2");
    let drop_ins = BootFiles::Folders(&["/etc/ssh/sshd_config.d"], ".conf");
    let mut files = drop_ins.paths(None, host).unwrap_or_default();
    files.push("/etc/ssh/sshd_config".into());
    for file in files {
        for line in lines::split(&host.read(&file, 1 << 20).unwrap_or_default()) {
            if let Some((keyword, value)) = lines::text(line).trim().split_once([' ', '\t', '='])
                && keyword.eq_ignore_ascii_case("AuthorizedKeysFile")
            {
                all.extend([" ", value]);
            }
        }
    }
    all
}
