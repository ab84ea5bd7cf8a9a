//! Tracks users whose jobs share a name, and would therefore share one file in `/etc/cron.d`.

use alloc::collections::BTreeSet;
use alloc::format;
use core::cell::RefCell;

use super::Cron;
use crate::error::{Error, Result};
use crate::resource::programs::cron::FOLDER;
use crate::resource::property::Ensure;
use crate::resource::{Context, Ready};
use crate::value::{NameMap, Text};

/// Maps each job name in a run to the users who have such a job.
#[derive(Debug, Default)]
pub(crate) struct Users {
    /// The users that are to have the job, including those of later resources.
    wanted: RefCell<NameMap<BTreeSet<Text>>>,
    /// The user who first reserved each job name, tracked separately for real runs and dry runs.
    first: RefCell<[NameMap<Text>; 2]>,
}

impl Users {
    /// Records the user of `resource` if it is a cron job with `ensure: present`.
    pub(super) fn declare(&self, resource: &Ready) {
        if let Some(job) = resource.own::<Cron>()
            && job.ensure == Ensure::Present
        {
            let mut wanted = self.wanted.borrow_mut();
            wanted
                .or_default(&resource.common.name)
                .insert(job.user.clone());
        }
    }

    /// Whether any resource declares the job `name` for `user`.
    pub(super) fn wants(&self, name: &str, user: &str) -> bool {
        let wanted = self.wanted.borrow();
        wanted.get(name).is_some_and(|users| users.contains(user))
    }

    /// Reserves the current job's file in `/etc/cron.d` for `user`.
    ///
    /// # Errors
    /// An earlier job has reserved the file for another user.
    pub(super) fn reserve(&self, user: &Text, cx: &Context<'_, Cron>) -> Result<()> {
        let name = &cx.common.name;
        let first = &mut self.first.borrow_mut()[usize::from(cx.options.noop)];
        if let Some(other) = first.get(name).filter(|it| *it != user) {
            let text = format!(
                "{FOLDER}/{name} is already used for user {other}: give this job another name"
            );
            return Err(Error::invalid(text));
        }
        first.insert(name.clone(), user.clone());
        Ok(())
    }
}
