//! Debian's cron: the lines that are jobs, where it finds their programs, and the files that it
//! skips.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Lint};
use crate::host::{FileKind, Host};
use crate::resource::review::{finding, is_parked};
use crate::resource::system::{real_path, text_file};
use crate::resource::types::file::File;
use crate::resource::{Common, Ready, RunCache};
use crate::text::{folder, lines, path};

/// Whether a line of a crontab is neither empty, nor a comment, nor a variable.
pub(crate) fn is_job(line: &str) -> bool {
    let line = line.trim_start();
    let is_variable =
        line.starts_with(|first: char| first.is_alphabetic() || first == '_') && line.contains('=');
    !line.is_empty() && !line.starts_with('#') && !is_variable
}

/// Whether cron and `run-parts` accept a letter in the name of a file.
pub(crate) fn is_name_letter(letter: u8) -> bool {
    letter.is_ascii_alphanumeric() || b"_-".contains(&letter)
}

/// Whether a command has a word that names a program which `exec` finds, and a job does not.
/// `is_coming` says whether a resource of the run writes a path.
pub(crate) fn misses_program(
    command: &str,
    is_coming: &dyn Fn(&str) -> bool,
    host: &dyn Host,
) -> bool {
    let is_program = |path: &str| {
        let found = host.stat_target(path).ok().flatten();
        found.is_some_and(|file| file.kind == FileKind::Regular && file.mode & 0o111 != 0)
    };
    // Any word counts, since `nice`, `flock` and `sh -c` take the program as an argument.
    let words =
        command.split(|letter: char| letter.is_whitespace() || ";&|()<>`'\"".contains(letter));
    let mut names = words.filter(|word| !word.is_empty() && !word.contains('/'));
    names.any(|name| {
        let mut others = UNSEARCHED.iter().map(|folder| path::join(&[folder, name]));
        others.any(|path| is_program(&path) || is_coming(&path))
            && !(SEARCHED.iter()).any(|folder| is_program(&path::join(&[folder, name])))
    })
}

/// Whether a resource may give content to a file that cron reads.
pub(crate) fn is_drop_in(resource: &Ready) -> bool {
    // This runs for each resource, so the cheapest test comes first.
    let name = &*resource.common.name;
    let is_near = |own: &&str| {
        let name = name.trim_end_matches('/');
        folder::is_in(name, own) || folder::is_in(own, name)
    };
    (name.len() <= "/etc/".len() || name.starts_with("/etc/cron"))
        && (resource.kind.interaction.renders_files
            || resource.own::<File>().is_some_and(File::manages_content))
        && &*resource.common.ensure != "absent"
        && SCRIPTS.iter().chain(&[FOLDER, TABLE]).any(is_near)
}

/// The findings for those files of a resource that cron skips.
pub(crate) fn unread(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
    if !is_drop_in(resource) || !matches!(host.stat_target(DEBIAN), Ok(Some(_))) {
        return Vec::new();
    }
    // A resource that edits a part of a script leaves its mode to others.
    let has_mode = resource.common.gives("mode") || resource.common.gives("into");
    let writes = resource.writes(cache, host);
    let unread = writes.files().filter_map(|file| {
        let (reason, remedy) = flaw(file, has_mode, host)?.explain(file, &resource.common);
        let text = format!("cron skips {file}, because {reason}: {remedy}");
        Some(finding(Lint::UnreadDropIn, text, true))
    });
    unread.collect()
}

/// Why cron skips a file.
#[derive(Clone, Copy)]
enum Flaw {
    Name,
    NotExecutable,
    NoLineEnd,
    Writable,
    Owner,
}

impl Flaw {
    /// The reason and the remedy. A property would apply to all files of a copy or scaffold, so it is
    /// advised only for the resource's own path.
    fn explain(self, file: &str, resource: &Common) -> (&'static str, &'static str) {
        let is_own =
            &*resource.ensure != "directory" && !folder::is_in(&path::parent(file), &resource.name);
        let choose = |own: &'static str, copied: &'static str| if is_own { own } else { copied };
        match self {
            Self::Name => (
                "its name has more than letters, digits, `_` and `-`",
                "rename it",
            ),
            Self::NotExecutable => (
                "it is not executable",
                choose("write `mode: \"0755\"`", "run `chmod +x` on its source"),
            ),
            Self::NoLineEnd => (
                "its last job has no line end",
                "add one, as `content: |` does",
            ),
            Self::Writable if resource.gives("mode") && !is_own => (
                "its group or everybody can write it",
                "take that permission out of `mode`",
            ),
            Self::Writable => (
                "its group or everybody can write it",
                choose("write `mode: \"0644\"`", "run `chmod go-w` on its source"),
            ),
            Self::Owner if resource.gives("owner") && !is_own => {
                ("it does not belong to root", "remove `owner`")
            }
            Self::Owner => (
                "it does not belong to root",
                choose(
                    "write `owner: root`",
                    "give it a `file` of its own with `owner: root`",
                ),
            ),
        }
    }
}

/// Why cron skips a file. `has_mode` says that its mode is on purpose.
fn flaw(file: &str, has_mode: bool, host: &dyn Host) -> Option<Flaw> {
    let (folder, name) = (path::parent(file), path::name(file));
    let is_table = folder == FOLDER || file == TABLE;
    if is_parked(name) || name.ends_with('~') || !(is_table || SCRIPTS.contains(&&*folder)) {
        return None;
    }
    let text = text_file::read(file, host).ok()?;
    if is_table {
        flaw_of_table(file, &text, host)
    } else if !text.starts_with(b"#!") {
        None
    } else if !name.bytes().all(is_name_letter) {
        (!is_called(file, host)).then_some(Flaw::Name)
    } else {
        (!has_mode && host.stat_target(file).ok()??.mode & 0o111 == 0)
            .then_some(Flaw::NotExecutable)
    }
}

/// As [`flaw`], for a system crontab with this `text`.
fn flaw_of_table(file: &str, text: &[u8], host: &dyn Host) -> Option<Flaw> {
    let (found, last) = (host.stat_target(file).ok()??, lines::split(text).last()?);
    let has_time = |line: &[u8]| matches!(line.trim_ascii(), [b'0'..=b'9' | b'*' | b'@', ..]);
    if !last.ends_with(b"\n") && is_job(&lines::text(last)) {
        Some(Flaw::NoLineEnd)
    } else if !lines::split(text).any(has_time) {
        None
    } else if found.mode & 0o022 != 0 {
        Some(Flaw::Writable)
    } else if found.uid != 0 && host.current().0 == 0 {
        Some(Flaw::Owner)
    } else {
        let is_plain = path::name(file).bytes().all(is_name_letter);
        (!is_plain && has_usual_names(host) && !is_called(file, host)).then_some(Flaw::Name)
    }
}

/// Whether cron has Debian's settings without `-l`. That option and other crons accept more names.
fn has_usual_names(host: &dyn Host) -> bool {
    let settings = text_file::read("/etc/default/cron", host).unwrap_or_default();
    let has_lsb = |line: &[u8]| !line.starts_with(b"#") && lines::text(line).contains("-l");
    !settings.is_empty() && !lines::split(&settings).any(has_lsb)
}

/// Whether a file that cron does read names a script, or is a link to it.
fn is_called(script: &str, host: &dyn Host) -> bool {
    let files = SCRIPTS.iter().chain(&[FOLDER, USERS]).flat_map(|folder| {
        let names = host.list(folder).unwrap_or_default().into_iter();
        let read = names.filter(|name| name.bytes().all(is_name_letter));
        read.map(move |name| path::join(&[folder, &name]))
    });
    files.chain([TABLE.into()]).any(|other| {
        let text = text_file::read(&other, host).unwrap_or_default();
        real_path::of(&other, host).is_ok_and(|target| target == script)
            || String::from_utf8_lossy(&text).contains(path::name(script))
    })
}

pub(crate) const DEBIAN: &str = "/usr/sbin/cron";
/// The directory of system crontabs, whose jobs can run as any user.
pub(crate) const FOLDER: &str = "/etc/cron.d";
/// The crontab of the system, and the directory with those of the users.
const TABLE: &str = "/etc/crontab";
const USERS: &str = "/var/spool/cron/crontabs";
/// The directories whose scripts `run-parts` starts.
const SCRIPTS: [&str; 4] = [
    "/etc/cron.hourly",
    "/etc/cron.daily",
    "/etc/cron.weekly",
    "/etc/cron.monthly",
];
/// The maximum command length in bytes. cron ignores the whole file if a command is longer.
pub(crate) const LONGEST_COMMAND: usize = 998;
/// The `PATH` of a job.
const SEARCHED: [&str; 2] = ["/usr/bin", "/bin"];
/// The rest of the `PATH` of an `exec`.
pub(crate) const UNSEARCHED: [&str; 4] =
    ["/usr/sbin", "/sbin", "/usr/local/bin", "/usr/local/sbin"];
/// The command that gives a job those directories. A variable of the file would reach other jobs.
pub(crate) const LONGER_PATH: &str = "PATH=$PATH:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin;";
