//! Keeps local accounts apart from those of a directory service, such as LDAP or sssd.

use alloc::format;
use alloc::string::ToString;
use core::ops::RangeInclusive;

use super::{File, Tables};
use crate::error::{Error, Lint, Result};
use crate::host::{AccountKind, Host};
use crate::resource::Common;
use crate::text::passwd::ID;

impl Tables {
    /// Whether a local account or one of a directory service has this id.
    pub(crate) fn is_taken(&self, file: File, id: u32, host: &dyn Host) -> bool {
        self.by_id(file, id).is_some() || directory_id(file, &id.to_string(), host).is_some()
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
            let is_lasting = |id| !DYNAMIC_IDS.contains(&id);
            let text = if old_id.is_none() && directory_id(file, name, host).is_some_and(is_lasting)
            {
                format!(
                    "{kind} {name} comes from a directory service, and a local one would hide it: \
                     use it without creating it, as in `members` of a group or `group` of a user"
                )
            } else if old_id != Some(id) && directory_id(file, id, host).is_some() {
                format!("{key} {id} belongs to a {kind} of a directory service: choose another")
            } else {
                continue;
            };
            return Err(Error::invalid(text).named(Lint::DirectoryAccount));
        }
        Ok(())
    }
}

/// The id that a directory service has for this name or id, which `file` lacks.
fn directory_id(file: File, key: &str, host: &dyn Host) -> Option<u32> {
    let kind = match file {
        File::Passwd | File::Shadow | File::Subuid => AccountKind::User,
        File::Group | File::Gshadow | File::Subgid => AccountKind::Group,
    };
    host.directory_id(kind, key)
}

/// The ids that systemd lends to a running unit with `DynamicUser=`. A local account of the same
/// name is the documented way to replace such an account.
const DYNAMIC_IDS: RangeInclusive<u32> = 61_184..=65_519;
