//! Keeps local accounts apart from those of a directory service, such as LDAP or sssd.

use alloc::format;
use alloc::string::ToString;

use super::{File, Tables};
use crate::error::{Error, Lint, Result};
use crate::host::{AccountKind, Host};
use crate::resource::Common;
use crate::text::passwd::ID;

impl Tables {
    /// Whether a local account or one of a directory service has this id.
    pub(crate) fn is_taken(&self, file: File, id: u32, host: &dyn Host) -> bool {
        self.by_id(file, id).is_some() || is_in_directory(file, &id.to_string(), host)
    }

    /// Refuses a name or id that the account of `resource` has gained since `old`, if a directory
    /// service has it too. The local account would hide that account, or share its files.
    pub(crate) fn require_apart(
        &self,
        old: &Self,
        resource: &Common,
        host: &dyn Host,
    ) -> Result<()> {
        if resource.allowed.has(Lint::DirectoryAccount) {
            return Ok(());
        }
        let name = &*resource.name;
        for (file, kind, key) in [(File::Passwd, "user", "uid"), (File::Group, "group", "gid")] {
            let Some(id) = self.entry(file, name).map(|entry| entry.text(ID)) else {
                continue;
            };
            let old_id = old.entry(file, name).map(|entry| entry.text(ID));
            let text = if old_id.is_none() && is_in_directory(file, name, host) {
                format!(
                    "{kind} {name} comes from a directory service, and a local one would hide it: \
                     use it without creating it, as in `members` of a group or `group` of a user"
                )
            } else if old_id != Some(id) && is_in_directory(file, id, host) {
                format!("{key} {id} belongs to a {kind} of a directory service: choose another")
            } else {
                continue;
            };
            return Err(Error::invalid(text).named(Lint::DirectoryAccount));
        }
        Ok(())
    }
}

/// Whether a directory service has this name or id, which `file` lacks.
fn is_in_directory(file: File, key: &str, host: &dyn Host) -> bool {
    let kind = match file {
        File::Passwd | File::Shadow | File::Subuid => AccountKind::User,
        File::Group | File::Gshadow | File::Subgid => AccountKind::Group,
    };
    host.directory_id(kind, key).is_some()
}
