//! The details of a file in events and in `ccm status file`.

use alloc::format;
use alloc::string::{String, ToString};

use super::shared::SharedFile;
use super::{Bytes, Ensure, File, State, place};
use crate::host::{FileKind, Host};
use crate::resource::property::RawText;
use crate::resource::{Context, Details, member};
use crate::text::sha256;

/// The `metadata` of an event. Reads the whole file for its checksum, unless its content has just
/// been compared.
pub(super) fn of(wanted: &File, cx: &Context<'_, File>, seen: &State, host: &dyn Host) -> Details {
    let path = &cx.common.name;
    let name = |known: Option<String>, id: u32| known.unwrap_or_else(|| id.to_string());
    let met = seen.met();
    let checksum = met
        .filter(|met| met.kind == FileKind::Regular)
        .and_then(|_| match &wanted.content {
            Some(RawText(content))
                if seen.content == Bytes::Same
                    && wanted.into.is_none()
                    && wanted.ensure == Ensure::Present =>
            {
                Some(sha256(content.as_bytes()))
            }
            _ if wanted.into.is_some() && seen.content != Bytes::Unmanaged => {
                let file = place::followed(wanted, cx.common, host)
                    .and_then(|it| SharedFile::at(&it.name, cx.cache, host));
                file.ok().map(|it| it.checksum())
            }
            _ => host.digest(path).ok(),
        });
    let target = seen.is_link().then(|| host.read_link(path).ok());
    let fields = [
        member("name", Some(&**path)),
        member("checksum", checksum),
        member(
            "owner",
            Some(met.map_or_else(String::new, |met| name(host.user_name(met.uid), met.uid))),
        ),
        member(
            "group",
            Some(met.map_or_else(String::new, |met| name(host.group_name(met.gid), met.gid))),
        ),
        member(
            "mode",
            Some(met.map_or_else(String::new, |met| format!("{:04o}", met.mode))),
        ),
        member("provider", Some("posix")),
        member("mtime", met.map(|met| met.modified.rfc3339())),
        member("size", met.map(|met| met.size).filter(|size| *size > 0)),
        member("symlink", target.flatten()),
    ];
    Details::of(&fields)
}
