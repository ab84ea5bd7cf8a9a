//! Lists the differences between the current and desired state of a section or option.

use super::Uci;
use super::path::Path;
use crate::host::Host;
use crate::resource::system::uci::{UciFile, Wanted};
use crate::resource::{Context, Deltas};

/// Lists the options that differ by name only, since their values may be secret.
pub(super) fn list(wanted: &Uci, cx: &Context<'_, Uci>, host: &dyn Host, deltas: &mut Deltas) {
    let Some(path) = Path::parse(&cx.common.name) else {
        return;
    };
    let Ok(UciFile { config, .. }) = UciFile::read(path.file, cx.cache, host) else {
        return;
    };
    let Some(section) = config.find(path.section) else {
        return deltas.act("create", "");
    };
    let Wanted::Present { options, .. } = wanted.change(&path, &config).wanted else {
        return deltas.act("remove", "");
    };
    for (option, setting) in &options {
        let new = setting.statements();
        if config.settings(section, option) != new {
            deltas.act(if new.is_empty() { "remove" } else { "set" }, option);
        }
    }
}
