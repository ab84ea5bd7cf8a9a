//! Whether the running kernel has a module.

use alloc::format;
use alloc::string::String;

use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::entries::{Entries, KeyOf};
use crate::resource::system::optional::read_optional;
use crate::text::{lines, path};

/// The name of a module at the start of a line. The kernel writes `_` where a name may have `-`.
pub(super) fn first_name(line: &str) -> Option<String> {
    let name = line.trim_start().split([' ', '\t', '#', ';']).next()?;
    (!name.is_empty()).then(|| name.replace('-', "_"))
}

/// The first line in `file` whose key, as extracted by `key_of`, is the module `name`.
pub(super) fn line_in(
    file: &str,
    key_of: KeyOf,
    name: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Option<String>> {
    let entries = cache.parsed(file, host, &|bytes| Ok(Entries::parse(bytes, key_of)))?;
    Ok(entries.get(&name.replace('-', "_")).first().cloned())
}

/// Whether the module `name` is loaded or built in. The name may be an alias, such as `fs-xfs`.
pub(super) fn has(name: &str, cache: &RunCache, host: &dyn Host) -> Result<bool> {
    let has_module = |name: &str| -> Result<bool> {
        let directory = format!("/sys/module/{}", name.replace('-', "_"));
        Ok(host.stat_target(&directory)?.is_some()
            || line_in("/proc/modules", first_name, name, cache, host)?.is_some()
            || is_built_in(name, cache, host)?)
    };
    if has_module(name)? {
        return Ok(true);
    }
    // Skip aliases with `:`. They are device patterns, which a manifest cannot name.
    let key_of =
        |line: &str| first_name(line.strip_prefix("alias ").filter(|it| !it.contains(':'))?);
    let alias = line_in(&index("modules.alias", host)?, key_of, name, cache, host)?;
    let module = alias.as_deref().and_then(|line| line.rsplit(' ').next());
    module.map_or(Ok(false), has_module)
}

/// Whether the module `name` is built into the kernel. Uses `modules.builtin`, because
/// `/sys/module` omits built-in modules without parameters.
pub(super) fn is_built_in(name: &str, cache: &RunCache, host: &dyn Host) -> Result<bool> {
    let key_of = |line: &str| first_name(path::name(line).strip_suffix(".ko")?);
    Ok(line_in(&index("modules.builtin", host)?, key_of, name, cache, host)?.is_some())
}

/// The path of the file `name`, such as `modules.alias`, in the running kernel's module directory.
pub(super) fn index(name: &str, host: &dyn Host) -> Result<String> {
    let release = read_optional("/proc/sys/kernel/osrelease", 256, host)?.unwrap_or_default();
    Ok(format!("/lib/modules/{}/{name}", lines::text(&release)))
}
