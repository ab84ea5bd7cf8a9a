//! Records and retires a `cron` job. A job that the site has set is its own, until somebody edits it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Cron;
use super::daemon::Daemon;
use super::place::{Place, tables_in};
use crate::error::Result;
use crate::resource::programs::cron::FOLDER;
use crate::resource::property::Ensure;
use crate::resource::retire::{
    Collector, Content, Declaration, Dropped, Entry, Finder, Found, Ownership, Retire, Site, digest,
};
use crate::resource::things::key;
use crate::resource::{Planned, Resource};

impl Retire for Cron {
    fn declare(&self, to: &mut Collector<'_>) {
        if self.ensure == Ensure::Present {
            to.add(Declaration {
                content: Content::OnMachine,
                ..Declaration::new(Self::NAME, &to.common().name, &[], Ownership::Always)
            });
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        // A job without a marker may be any of the lines in its own file.
        let may_have_job = |place: &Place<'_>| place.table.has_jobs();
        if !places(&entry.name, finder)?.iter().any(may_have_job) {
            return Ok(None);
        }
        let file = format!("{FOLDER}/{}", entry.name);
        let keys = [key(&["job", &entry.name]), key(&[&file, ""])];
        Ok(Some(Found::with(keys).within(&file)))
    }

    fn digest(entry: &Entry, finder: &Finder<'_>) -> Result<Option<String>> {
        let places = places(&entry.name, finder)?;
        let lines = places
            .iter()
            .flat_map(|place| place.table.texts_of(&place.job));
        let mut lines: Vec<String> = lines.collect();
        lines.sort_unstable();
        Ok(Some(digest(lines.join("\n").as_bytes())))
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

/// The file that is named after a job, and the crontabs of the users who have that job.
fn places<'a>(name: &'a str, finder: &Finder<'_>) -> Result<Vec<Place<'a>>> {
    let (cache, host) = (finder.cache, finder.host);
    let mut places = Vec::from([Place::read(name, None, cache, host)?]);
    if let Some(folder) = Daemon::of(cache, host)?.tables {
        for user in tables_in(folder, host)? {
            // A file that is not named after a user is a backup.
            let place = Place::read(name, Some((folder, user.clone())), cache, host);
            if place.as_ref().map_or(true, Place::has_job) && host.user(&user)?.is_some() {
                places.push(place?);
            }
        }
    }
    Ok(places)
}
