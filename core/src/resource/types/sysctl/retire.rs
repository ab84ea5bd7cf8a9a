//! Records and retires the line of a `sysctl`. The running value stays.

use alloc::rc::Rc;

use super::Sysctl;
use super::file::Parameters;
use crate::error::Result;
use crate::resource::property::Ensure;
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, Ownership, Retire, Site, Verdict,
};
use crate::resource::system::text_file::TextFile;
use crate::resource::things::{key, path_key};
use crate::resource::{Planned, Resource};
use crate::text::kernel_parameter;

impl Retire for Sysctl {
    fn declare(&self, to: &mut Collector<'_>) {
        let name = &*to.common().name;
        if self.ensure != Ensure::Present {
            return;
        }
        if !self.persist {
            return to.add(Declaration::new(
                Self::NAME,
                name,
                &[LIVE],
                Ownership::Never,
            ));
        }
        // `absent` also removes the line from the file that is read last.
        let is_missing = |finder: &Finder<'_>| {
            let lacks = |file| matches!(has_line(file, name, finder), Ok(false));
            let layout = finder.cache.layout(finder.host);
            lacks(&self.file) && layout.is_ok_and(|layout| lacks(layout.last_parameters))
        };
        to.add(Declaration {
            origin: to.origin(is_missing),
            ..Declaration::new(
                Self::NAME,
                name,
                &["line", &path_key(&self.file)],
                Ownership::IfCreated,
            )
        });
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let (name, is_live) = (kernel_parameter::path(&entry.name), entry.word(0) == LIVE);
        let holder = if is_live { LIVE } else { entry.word(1) };
        let keys = [
            key(&["parameter", &name]),
            key(&[holder, "parameter", &name, ""]),
        ];
        let is_there = is_live || has_line(holder, &entry.name, finder)?;
        Ok(is_there.then(|| Found::with(keys).within(&key(&["parameter", &name]))))
    }

    fn verdict(thing: &Dropped, _: &Site, _: &Finder<'_>) -> Verdict {
        match thing.entry.word(0) {
            LIVE => Verdict::Stays("the kernel keeps its value until the next boot"),
            _ => thing.if_own(),
        }
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        _: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        let given = [
            ("ensure", "absent".into()),
            ("file", thing.entry.word(1).into()),
        ];
        thing.entry.retirement(&given, finder.host)
    }
}

fn has_line(file: &str, name: &str, finder: &Finder<'_>) -> Result<bool> {
    let file = TextFile::at(file, finder.host)?;
    let lines: Rc<Parameters> = file.document(finder.cache, finder.host)?;
    Ok(!lines.get(&kernel_parameter::path(name)).is_empty())
}

/// The part of a parameter with `persist: false`.
const LIVE: &str = "live";
