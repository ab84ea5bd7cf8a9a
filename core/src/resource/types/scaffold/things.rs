//! Lists the things of a `scaffold`, for `ccm check --since`.

use alloc::format;

use super::{Ensure, Scaffold};
use crate::resource::things::{Mark, Noun, Things, key};

pub(super) fn list(scaffold: &Scaffold, target: &str, to: &mut Things) {
    // The machine has a record of all files that were ever rendered there, and `absent` removes them.
    let record = key(&["scaffold", target]);
    if scaffold.ensure == Ensure::Absent {
        to.removes(&record);
        return to.names(target);
    }
    to.has(Noun::The("directory"), target);
    to.mark(target, &[Mark::Closed]);
    to.names_parents(target);
    if scaffold.purge {
        to.purges(target, None);
    }
    if !scaffold.source.is_rendered() {
        return to.has_unknown(target);
    }
    for name in scaffold.source.files().keys() {
        let path = format!("{target}/{name}");
        to.has_in(Noun::Path, &path, &record);
        to.mark(&path, &[Mark::Covers, Mark::File]);
    }
    for name in scaffold.directories() {
        let path = format!("{target}/{name}");
        to.has_in(Noun::Path, &path, &record);
        to.mark(&path, &[Mark::Directory]);
    }
}
