//! Gives the process on the target access to the request that `--host` sent.
//!
//! The request is passed on standard input as an in-memory file. That keeps it off the command
//! line, and lets it be read again when `--root` re-executes this program.

use std::fs::File;
use std::io::{Read, Seek};
use std::os::fd::AsFd;
use std::sync::OnceLock;

use ccm_core::remote::{Given, Origin, Request};
use ccm_core::text::address::SENT;
use ccm_core::text::path;

/// The first argument of a process that runs a received request. The next argument is the site's
/// folder.
pub(super) const FLAG: &str = "--received";

static RECEIVED: OnceLock<(Request, String)> = OnceLock::new();

/// Reads the request, if this process was started for one. Call it before anything is written.
pub fn read() {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next().is_none_or(|first| first != FLAG) {
        return;
    }
    let folder = arguments.next().unwrap_or_default();
    let input = std::io::stdin().as_fd().try_clone_to_owned();
    if let Some(request) = input.ok().and_then(|it| decode(&it.into())) {
        RECEIVED.get_or_init(|| (request, folder.to_string_lossy().into_owned()));
    }
}

/// The request that a file holds.
pub(super) fn decode(mut file: &File) -> Option<Request> {
    let mut text = String::new();
    file.rewind().ok()?;
    file.read_to_string(&mut text).ok()?;
    Request::decode(&text)
}

/// The request sent by `--host`, or `None` if this process was invoked locally.
#[must_use]
pub fn request() -> Option<&'static Request> {
    Some(&RECEIVED.get()?.0)
}

/// The folder of the site that was sent, and its names on the sender's machine.
#[must_use]
pub fn site() -> Option<(&'static str, &'static Origin)> {
    let (request, folder) = RECEIVED.get()?;
    Some((folder, request.origin.as_ref()?))
}

/// See [`Files::list_unsent`](ccm_core::host::Files::list_unsent).
pub(crate) fn left_out_of(directory: &str) -> Vec<String> {
    let Some((_, origin)) = site() else {
        return Vec::new();
    };
    // The sender has listed the paths without symlinks.
    let real = std::fs::canonicalize(directory).unwrap_or_else(|_| directory.into());
    let real = real.to_string_lossy();
    let Some((_, original)) = real.split_once(SENT) else {
        return Vec::new();
    };
    let top = [path::join(&["/", original]).trim_end_matches('/'), "/"].concat();
    let first = origin.left_out.partition_point(|path| *path < top);
    let paths = origin.left_out.iter().skip(first);
    paths
        .map_while(|path| Some(path.strip_prefix(&top)?.to_owned()))
        .collect()
}

/// Looks up the file `name` among those that the sender included in the request.
pub(crate) fn file(name: &str) -> Option<&'static Given> {
    request()?.files.iter().find(|file| file.name == name)
}
