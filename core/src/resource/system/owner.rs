//! Owner and group of what a resource creates.

use alloc::format;

use crate::error::{Error, Result};
use crate::host::{Attributes, Host};

/// The ids of an owner and a group that are given by name or number.
///
/// # Errors
/// When the machine does not know one of them.
pub(crate) fn attributes(
    owner: Option<&str>,
    group: Option<&str>,
    host: &dyn Host,
) -> Result<Attributes> {
    let known = |property, what: &str, name: &str, id: Option<u32>| {
        id.ok_or_else(|| {
            let missing = format!("{what} {name}");
            let hint = if name.contains(':') {
                ": write `owner` and `group` separately"
            } else {
                ""
            };
            let fault = Error::invalid(format!("unknown {missing}{hint}"));
            fault.with_missing(&missing).about(property)
        })
    };
    let uid = owner.map(|name| known("owner", "user", name, host.user(name)?));
    let gid = group.map(|name| known("group", "group", name, host.group(name)?));
    Ok(Attributes {
        uid: uid.transpose()?,
        gid: gid.transpose()?,
        mode: None,
    })
}
