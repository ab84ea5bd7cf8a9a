//! How much a resource may download. A server that never stops must not fill the disk.

use crate::host::Host;
use crate::resource::property::Size;
use crate::text::address::is_remote;
use crate::text::path;

/// The maximum size without `max_size`: 4 GiB.
const USUAL: u64 = 4 << 30;

/// The maximum size of what is copied from an address to a path. Without `max_size`, a download
/// leaves a tenth of the free space.
pub(crate) fn limit(address: &str, max_size: Option<&Size>, to: &str, host: &dyn Host) -> u64 {
    match max_size {
        Some(size) => size.bytes,
        None if !is_remote(address) => u64::MAX,
        None => {
            let free = host.free(&path::parent(to)).unwrap_or(u64::MAX);
            USUAL.min(free - free / 10)
        }
    }
}
