//! Finds keys that sshd does not read, because its `AuthorizedKeysFile` names other files.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::User;
use super::login::{KEYS, OPENSSH};
use crate::error::{Error, Lint};
use crate::host::Host;
use crate::resource::programs::sshd;
use crate::resource::review::finding;
use crate::resource::system::optional::leads_somewhere;
use crate::resource::system::text_file;
use crate::text::path;

const KEYWORD: &str = "authorizedkeysfile";

pub(super) fn examine(wanted: &User, name: &str, host: &dyn Host) -> Option<Error> {
    let general = sshd::values_of(KEYWORD, false, host).into_iter().next()?;
    let uid = host.user(name).ok()?;
    let home = wanted.home.as_deref().map(String::from);
    let home = home.or_else(|| host.home(uid?));
    let home = home.unwrap_or_else(|| format!("/home/{name}"));
    let own = path::join(&[&home, KEYS]);
    let read = |path: &str| {
        text_file::read(path, host)
            .ok()
            .filter(|keys| !keys.is_empty())
    };
    let keys = read(&own);
    let has_keys = |patterns: &Vec<String>| {
        patterns.iter().any(|pattern| {
            let file = sshd::key_file(pattern, name, uid, &home);
            // The other file may be a link or a copy.
            file == own || (keys.is_some() && read(&file) == keys)
        })
    };
    if has_keys(&general) {
        return None;
    }
    // A `Match` block may be one for this user, and Dropbear ignores sshd's files.
    let has_evidence = matches!(leads_somewhere(OPENSSH, host), Ok(true))
        && !sshd::values_of(KEYWORD, true, host).iter().any(has_keys);
    let text = format!(
        "sshd does not read {own}, because AuthorizedKeysFile names other files: add {KEYS} to \
         that setting, or write the keys with `file`"
    );
    Some(finding(Lint::UnreadKeys, text, has_evidence))
}
