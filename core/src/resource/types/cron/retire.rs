//! Records and retires a `cron` job. Its name marks it on the machine, so it is always the site's own.

use alloc::format;

use super::Cron;
use crate::error::Result;
use crate::resource::programs::cron::FOLDER;
use crate::resource::property::Ensure;
use crate::resource::retire::{Claim, Dropped, Entry, Finder, Found, Listed, Lister, Retire, Site};
use crate::resource::things::key;
use crate::resource::{Planned, Resource};

impl Retire for Cron {
    fn list(&self, to: &mut Lister<'_>) {
        if self.ensure == Ensure::Present {
            to.add(Listed::new(
                Self::NAME,
                &to.common().name,
                &[],
                Claim::Always,
            ));
        }
    }

    /// Leaves the search to the retirement, which looks into the crontabs of all users.
    fn find(entry: &Entry, _: &Finder<'_>) -> Result<Option<Found>> {
        let file = format!("{FOLDER}/{}", entry.name);
        let keys = [key(&["job", &entry.name]), key(&[&file, ""])];
        Ok(Some(Found::with(keys).within(&file)))
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        _: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        (thing.entry).retirement(&[("ensure", "absent".into())], finder.host)
    }
}
