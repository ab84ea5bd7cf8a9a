//! Why a module could not be loaded or unloaded. OpenWrt's `modprobe` and `rmmod` print nothing.

use alloc::format;
use alloc::string::String;

use super::kernel::{first_name, index, line_in};
use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::optional::list_optional;

/// The likely reason for a failure; `None` on systems whose module tools print their own errors.
pub(super) fn find(name: &str, cache: &RunCache, host: &dyn Host) -> Result<Option<String>> {
    let Some(packages) = cache.layout(host)?.module_packages else {
        return Ok(None);
    };
    // A line looks like `nf_nat 45056 2 nft_redir,nft_masq, Live 0xbf0c5000`.
    if let Some(line) = line_in("/proc/modules", first_name, name, cache, host)? {
        let mut fields = line.split(' ').skip(2);
        return Ok(Some(match (fields.next(), fields.next()) {
            (_, Some(users)) if users.ends_with(',') && !users.starts_with('[') => {
                format!("it is used by {}", users.trim_end_matches(','))
            }
            (Some("0"), _) => DMESG.into(),
            _ => "it is in use".into(),
        }));
    }
    let folder = index("", host)?;
    let files = list_optional(&folder, host)?.unwrap_or_default();
    let own = format!("{}.ko", name.replace('-', "_"));
    Ok(Some(
        if files.iter().any(|it| it.replace('-', "_") == own) {
            DMESG.into()
        } else {
            let likely = name.replace('_', "-");
            format!("{folder} has no such module: install its package, such as {packages}{likely}")
        },
    ))
}

const DMESG: &str = "the kernel refused the operation: see dmesg";
