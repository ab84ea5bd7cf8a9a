//! Keeps sshd able to start, although it rejects some files only as a whole.
//!
//! A setting may need a partner that a later resource writes, so no single write is refused for
//! that. Instead a running server is not refreshed while sshd rejects its files. If it still
//! rejects them after the run, they are put back, since the next boot would find no server.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use crate::error::{Error, Result};
use crate::host::{FileKind, Host};
use crate::resource::programs::saved::Saved;
use crate::resource::programs::sshd;
use crate::resource::system::command::locate;
use crate::resource::system::default_validate::ask_sshd;
use crate::resource::system::validate::secrets_of;
use crate::resource::system::{diff, real_path};
use crate::resource::types::line::Line;
use crate::resource::{Ready, RunCache, access};
use crate::text::folder::is_in;
use crate::text::secret::Secrets;
use crate::yaml::Node;

/// What a run has done to the files of sshd.
#[derive(Debug, Default)]
pub(crate) struct Guard {
    /// Whether sshd accepted its files before the first change. `None` until it has answered.
    was_accepted: Cell<Option<bool>>,
    /// The files as they were before their first change.
    saved: RefCell<Vec<(String, Saved)>>,
    /// The numbers of the resources that have changed them.
    causes: RefCell<Vec<usize>>,
    /// The host keys that existed then.
    old_keys: RefCell<Vec<String>>,
    /// The latest rejection. An interrupted run can start no program, and relies on it.
    rejection: RefCell<Option<String>>,
}

/// The answer of `sshd -t`.
enum Verdict {
    /// A missing `/run/sshd` counts as this, since the service makes that directory.
    Accepts,
    /// No host key exists, as in an image.
    LacksKeys,
    /// The first reason, without secrets.
    Rejects(String),
}

impl Guard {
    /// Saves the files of sshd that a resource is about to change.
    pub(crate) fn before_change(&self, resource: &Ready, cache: &RunCache, host: &dyn Host) {
        // The path alone rules out most resources, which saves listing their files.
        let is_near = |top: &&str| is_in(top, DIRECTORY) || is_in(DIRECTORY, top);
        let Some(top) = top_of(resource).filter(is_near) else {
            return;
        };
        let writes = resource.writes(cache, host);
        let keys = sshd::host_keys(host);
        let existing = [sshd::files(host), keys.clone()].concat();
        let written = writes.files().filter(|file| sshd::reads(file, host));
        let existing = existing.iter().map(String::as_str);
        let own_check = resource.common.node("validate").and_then(Node::text);
        for file in written.chain(existing.filter(|file| is_in(file, top))) {
            // A removal runs no `validate`, but is excused by one too. That of a key says nothing
            // about its mode.
            let is_key = keys.iter().any(|key| key == file);
            match own_check.filter(|line| !is_key && !access::checks_sshd(line)) {
                Some(_) => self.excuse(),
                None => self.save(file, host),
            }
        }
    }

    /// Saves a file of sshd that is about to change, and the file behind it if it is a symlink.
    pub(crate) fn save(&self, file: &str, host: &dyn Host) {
        if self.was_accepted.get().is_none() {
            let is_accepted = |verdict| !matches!(verdict, Verdict::Rejects(_));
            self.was_accepted.set(Verdict::of(host).map(is_accepted));
            let mut keys = sshd::host_keys(host);
            keys.retain(|key| !host.is_offline() && has_content(key, host));
            self.old_keys.replace(keys);
        }
        if self.was_accepted.get() != Some(true) {
            return;
        }
        let mut saved = self.saved.borrow_mut();
        for path in [Some(file.into()), real_path::trusted(file, host).ok()] {
            if let Some(path) = path.filter(|path| saved.iter().all(|(known, _)| known != path))
                && let Some(old) = Saved::read(&path, host)
            {
                saved.push((path, old));
            }
        }
    }

    /// Leaves the files to the manifest, which has switched the check of one of them off.
    pub(crate) fn excuse(&self) {
        self.was_accepted.set(Some(false));
    }

    /// Notes that the resource with this `number` has changed. Returns whether it concerns sshd.
    pub(crate) fn note_change(&self, resource: &Ready, number: usize, host: &dyn Host) -> bool {
        let (saved, Some(top)) = (self.saved.borrow(), top_of(resource)) else {
            return false;
        };
        if saved.is_empty() {
            return false;
        }
        let real = real_path::of(top, host).unwrap_or_default();
        let is_own = |(path, _): &(String, Saved)| is_in(path, top) || *path == real;
        let is_cause = saved.iter().any(is_own);
        if is_cause {
            self.causes.borrow_mut().push(number);
            self.new_rejection(host);
        }
        is_cause
    }

    /// Refuses a command that refreshes sshd with files that the run has broken. Files that were
    /// broken before do not count, since the same command may repair them.
    pub(crate) fn before_command(&self, line: &str, host: &dyn Host) -> Result<()> {
        if access::read_by(line) & access::SSHD_CONFIG == 0 {
            return Ok(());
        }
        (self.new_rejection(host)).map_or(Ok(()), |reason| Err(refusal(&reason)))
    }

    /// Refuses to restart or reload `service` if it is sshd, and would not survive that.
    pub(crate) fn before_refresh(&self, service: &str, host: &dyn Host) -> Result<()> {
        let stem = service
            .trim_end_matches(".service")
            .trim_end_matches(".socket");
        // An instance has files of its own, and only root can read the host keys.
        if access::of_service(service) & access::SSHD_CONFIG == 0
            || stem.contains(['@', '.'])
            || host.current().0 != 0
        {
            return Ok(());
        }
        // A server that has run without the usual file gets another one with `-f`.
        let has_other_file = |reason: &str| {
            self.was_accepted.get() != Some(true)
                && reason.starts_with(sshd::MAIN)
                && matches!(host.stat(sshd::MAIN), Ok(None))
        };
        match Verdict::of(host) {
            Some(Verdict::Rejects(reason)) if !has_other_file(&reason) => Err(refusal(&reason)),
            Some(Verdict::LacksKeys) if !may_get_keys(host) => Err(refusal(NO_KEY)),
            Some(Verdict::Accepts | Verdict::LacksKeys | Verdict::Rejects(_)) | None => Ok(()),
        }
    }

    /// Puts the files back if the run has broken them. Returns the error, with the numbers of the
    /// resources that it concerns.
    pub(crate) fn put_back(&self, host: &mut dyn Host) -> Option<(Error, Vec<usize>)> {
        let reason = self.new_rejection(host)?;
        let (mut restored, mut failures) = (Vec::new(), Vec::new());
        for (path, old) in self.saved.take() {
            if Saved::read(&path, host).as_ref() != Some(&old) {
                match old.restore(&path, host) {
                    Ok(()) => restored.push(path),
                    Err(error) => failures.push(format!("{error}")),
                }
            }
        }
        let mut error = Error::invalid(format!(
            "after the changes of this run, sshd rejects its files: {reason}"
        ));
        if !restored.is_empty() {
            error = error.with_hint(&format!("ccm has put back {}", restored.join(", ")));
        }
        if matches!(Verdict::of(host), Some(Verdict::Rejects(_))) {
            failures.push("sshd will not start again until `sshd -t` passes".into());
        }
        let error = failures.iter().fold(error, |all, text| all.with_hint(text));
        Some((error, self.causes.take()))
    }

    /// Why sshd rejects its files, if it has accepted them before the run changed them.
    fn new_rejection(&self, host: &dyn Host) -> Option<String> {
        if self.was_accepted.get() != Some(true) {
            return None;
        }
        match Verdict::of(host) {
            Some(Verdict::Rejects(reason)) => drop(self.rejection.replace(Some(reason))),
            // The old keys still exist, so this run has not removed them to prepare a clone.
            Some(Verdict::LacksKeys)
                if !may_get_keys(host)
                    && (self.old_keys.borrow().iter()).any(|key| has_content(key, host)) =>
            {
                self.rejection.replace(Some(NO_KEY.into()));
            }
            Some(Verdict::Accepts | Verdict::LacksKeys) => drop(self.rejection.take()),
            None if locate("sshd", host).is_none() => drop(self.rejection.take()),
            None => {}
        }
        self.rejection.borrow().clone()
    }
}

fn refusal(reason: &str) -> Error {
    Error::invalid(format!(
        "the running sshd is left alone, since it would not start with its files: {reason}"
    ))
}

impl Verdict {
    /// `None` if sshd is missing, or cannot be started.
    fn of(host: &dyn Host) -> Option<Self> {
        if host.is_offline() && is_behind_dangling_link(host) {
            return Some(Self::Accepts);
        }
        let secrets = private_lines(host);
        host.hide_in_log(&secrets.clone().unwrap_or_default());
        let errors = ask_sshd(host)?;
        // sshd looks for its keys and its directory only after it has accepted the settings.
        let ends_with = |text: &str| errors.last().is_some_and(|last| last.contains(text));
        // A banner of `@` comes before the error about the mode of a key.
        Some(
            match errors
                .iter()
                .find(|line| !line.starts_with('@'))
                .or(errors.last())
            {
                None => Self::Accepts,
                // The interfaces and names of an image are not those of this machine.
                Some(_) if host.is_offline() && ends_with("bad addr or host") => Self::Accepts,
                Some(_) if ends_with("Missing privilege separation directory") => Self::Accepts,
                Some(_)
                    if ends_with("no hostkeys available")
                        && !sshd::host_keys(host)
                            .iter()
                            .any(|key| has_content(key, host)) =>
                {
                    Self::LacksKeys
                }
                Some(first) => Self::Rejects(secrets.map_or_else(
                    || "its message may quote a private file".into(),
                    |secrets| secrets.hide(first).into_owned(),
                )),
            },
        )
    }
}

/// What no message of sshd may show of its files. `None` if its output cannot be redacted.
fn private_lines(host: &dyn Host) -> Option<Secrets> {
    let mut all = Secrets::default();
    for file in sshd::files(host) {
        if let (Ok(Some(found)), Ok(real)) = (host.stat_target(&file), real_path::of(&file, host))
            && found.kind == FileKind::Regular
        {
            let is_private = found.mode & 0o004 == 0 || diff::is_in_private_directory(&real, host);
            all.merge(&secrets_of(&real, &file, is_private, host)?);
        }
    }
    Some(all)
}

/// The path at or below which a resource writes.
fn top_of(resource: &Ready) -> Option<&str> {
    let name = &*resource.common.name;
    match resource.own::<Line>() {
        Some(line) => Some(line.path.as_deref().unwrap_or(name)),
        None => resource.kind.is_path.then_some(name),
    }
}

/// Whether a key has a usual name. Some services make those keys when they start.
fn may_get_keys(host: &dyn Host) -> bool {
    let is_usual = |key: &String| key.starts_with("/etc/ssh/ssh_host_") && key.ends_with("_key");
    sshd::host_keys(host).iter().any(is_usual)
}

/// Whether a symlink leads the main file to nothing, as to a partition that only the device mounts.
fn is_behind_dangling_link(host: &dyn Host) -> bool {
    let is_link =
        |path| matches!(host.stat(path), Ok(Some(found)) if found.kind == FileKind::Symlink);
    matches!(host.stat_target(sshd::MAIN), Ok(None))
        && [DIRECTORY, sshd::MAIN].into_iter().any(is_link)
}

fn has_content(key: &str, host: &dyn Host) -> bool {
    matches!(host.stat_target(key), Ok(Some(found)) if found.size > 0)
}

const NO_KEY: &str = "no file of `HostKey` exists";
const DIRECTORY: &str = "/etc/ssh";
