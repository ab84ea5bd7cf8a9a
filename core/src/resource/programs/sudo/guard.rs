//! Keeps a retirement from taking sudo from the user who runs ccm through it.
//!
//! sudo itself is asked, before the first such retirement and at the end of the run. Aliases and the
//! groups of a directory service would defeat a parser of its files.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{OnceCell, RefCell};

use crate::error::Error;
use crate::host::Host;
use crate::parts::RETIRES;
use crate::resource::programs::saved::Saved;
use crate::resource::system::accounts::Tables;
use crate::resource::system::command::locate;
use crate::resource::system::default_validate::{ask, command};
use crate::resource::types::user::lacks_password;
use crate::resource::{Ready, RunCache};

/// What the retirements of a run have done to the files of sudo.
#[derive(Debug, Default)]
pub(crate) struct Guard {
    /// The user who runs ccm, if she had sudo before the first retirement.
    user: OnceCell<Option<String>>,
    files: RefCell<Vec<Retired>>,
}

/// A file of sudo that retirements have changed.
#[derive(Debug)]
struct Retired {
    path: String,
    old: Saved,
    /// The numbers of those retirements.
    causes: Vec<usize>,
}

impl Guard {
    /// Saves the files of sudo that a retirement is about to change.
    pub(crate) fn before_change(&self, resource: &Ready, cache: &RunCache, host: &dyn Host) {
        for path in files_of(resource, cache, host) {
            let user = || {
                host.sudo_user().filter(|user| {
                    !host.is_run_by_doas() && has_sudo(user, cache, host) == Some(true)
                })
            };
            let mut files = self.files.borrow_mut();
            if self.user.get_or_init(user).is_some()
                && files.iter().all(|file| file.path != path)
                && let Some(old) = Saved::read(&path, host)
            {
                let causes = Vec::new();
                files.push(Retired { path, old, causes });
            }
        }
    }

    /// Notes that the resource with this `number` has changed. Returns whether it concerns sudo.
    pub(crate) fn note_change(
        &self,
        resource: &Ready,
        number: usize,
        cache: &RunCache,
        host: &dyn Host,
    ) -> bool {
        let (paths, mut files) = (files_of(resource, cache, host), self.files.borrow_mut());
        let own = files.iter_mut().find(|file| paths.contains(&file.path));
        own.map(|file| file.causes.push(number)).is_some()
    }

    /// Puts files back if the user has lost sudo. Returns the error, with the numbers of the
    /// retirements that it concerns.
    pub(crate) fn put_back(
        &self,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Option<(Error, Vec<usize>)> {
        let user = self.user.get()?.as_deref().filter(|_| RETIRES)?;
        if has_sudo(user, cache, host) != Some(false) {
            return None;
        }
        let (mut files, mut new) = (self.files.take(), Vec::new());
        for file in &files {
            new.push(Saved::read(&file.path, host));
            // An error is reported below.
            let _ = file.old.restore(&file.path, host);
        }
        // Some of the files may be the revoked rules of her colleagues.
        let mut new = new.into_iter();
        files.retain(|file| {
            let redo = |new: Saved| new.restore(&file.path, host).is_ok();
            let is_needless =
                new.next().flatten().is_some_and(redo) && has_sudo(user, cache, host) == Some(true);
            if !is_needless {
                let _ = file.old.restore(&file.path, host);
            }
            !is_needless
        });
        let mut error = Error::invalid(format!(
            "refusing to take sudo from {user}, who runs ccm through it: give {user} another rule \
             first, or let another user apply the site"
        ));
        for file in &files {
            if let Err(failure) = file.old.restore(&file.path, host) {
                error = error.with_hint(&format!("{failure}"));
            }
        }
        let causes = files.into_iter().flat_map(|file| file.causes);
        Some((error, causes.collect()))
    }
}

/// The files of sudo that a resource changes, if it is a retirement.
fn files_of(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Vec<String> {
    if !RETIRES || !resource.common.is_retirement || !resource.kind.is_path {
        return Vec::new();
    }
    let writes = resource.writes(cache, host);
    let files = writes.files().filter(|file| super::reads(file, host));
    files.map(String::from).collect()
}

/// The settings with which sudo asks for no password, or for that of another account.
const WITHOUT_OWN_PASSWORD: [&str; 4] = ["!authenticate", "rootpw", "runaspw", "targetpw"];

/// Whether sudo lists a rule that a user can use. `None` if it cannot be asked.
fn has_sudo(user: &str, cache: &RunCache, host: &dyn Host) -> Option<bool> {
    let program = locate("sudo", host).filter(|_| !host.is_offline())?;
    let output = ask(&command(&program, &["-l", "-U", user], host), host).ok()?;
    let listed = String::from_utf8_lossy(&output.stdout);
    let mut settings = listed.split([' ', ',', '\n']);
    let needs_tag = lacks_password(user, &Tables::read(cache, host).ok()?)
        && !settings.any(|word| WITHOUT_OWN_PASSWORD.contains(&word));
    // A rule starts with the users as whom it runs.
    let mut rules = listed
        .lines()
        .filter(|line| line.trim_start().starts_with('('));
    Some(rules.any(|rule| !needs_tag || rule.contains("NOPASSWD")))
}
