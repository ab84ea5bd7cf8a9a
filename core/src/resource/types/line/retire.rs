//! Records and retires a `line`. The entry has the name of the file and the digest of the text, so a
//! new label or pattern changes nothing.

use alloc::string::String;
use alloc::vec::Vec;

use super::edit::Patch;
use super::{Ensure, Line};
use crate::error::Result;
use crate::render::has_expression;
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, Origin, Ownership, Retire, Site,
    Verdict, digest,
};
use crate::resource::system::text_file::TextFile;
use crate::resource::things::{Detail, LINE, PATTERN, TEXT, key, path_key};
use crate::resource::{Common, Context, Planned, Resource};
use crate::text::lines;

impl Retire for Line {
    fn needs_evaluation(_: &Common) -> bool {
        true
    }

    fn declare(&self, to: &mut Collector<'_>) {
        let (Ensure::Present, Some(text)) = (self.ensure, &self.line) else {
            return;
        };
        let (text, file) = (&*text.0, self.path.as_deref().unwrap_or(&to.common().name));
        let (form, text, ownership) = match &self.pattern {
            Some(pattern) if self.backrefs == Some(true) => {
                (PATTERN, pattern.0.source(), Ownership::Never)
            }
            _ if to.detail != Detail::All && !matches!(has_expression(text), Ok(false)) => return,
            _ => (TEXT, text, Ownership::IfCreated),
        };
        let origin = to.before().and_then(|finder| self.origin(to, finder));
        to.add(Declaration {
            origin: origin.unwrap_or(Origin::Existing),
            is_secret: self.privacy.is_secret || to.has_secret(text),
            ..Declaration::new(
                Self::NAME,
                &path_key(file),
                &[form, &digest(text.as_bytes())],
                ownership,
            )
        });
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let file = &*entry.name;
        if entry.word(0) == PATTERN {
            let found = Found::with([key(&[file, LINE, PATTERN, entry.word(1)])]);
            return Ok(finder.host.stat(file)?.map(|_| found.within(file)));
        }
        let read = || {
            let content = TextFile::at(file, finder.host)?.read(finder.host)?;
            let all = lines::split(lines::split_mark(&content).1);
            Ok(all.map(|line| lines::text(line).into_owned()).collect())
        };
        let texts = finder.texts(entry.word(1), file, &read)?;
        let own = texts.first().map(|text| key(&[file, LINE, TEXT, text]));
        Ok(own.map(|own| Found {
            texts,
            ..Found::part(&own, finder)
        }))
    }

    fn verdict(thing: &Dropped, _: &Site, _: &Finder<'_>) -> Verdict {
        match thing.found.texts.len() {
            0 => Verdict::Stays("the site has only edited it"),
            2.. if thing.entry.is_own => Verdict::Stays("several lines have its text"),
            _ => thing.if_own(),
        }
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        _: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        let Dropped { entry, found } = thing;
        let id = entry.id();
        let given = [
            ("name", id.split_once('#').unwrap_or_default().1.into()),
            ("ensure", "absent".into()),
            ("path", (&*entry.name).into()),
            ("line", found.texts.concat().into()),
        ];
        entry.retirement(&given, finder.host)
    }
}

impl Line {
    /// Whether the coming change adds the line, or replaces one other line.
    fn origin(&self, to: &Collector<'_>, finder: &Finder<'_>) -> Option<Origin> {
        let cx = Context::after_run(to.common(), finder.cache);
        let Some(file) = self.lines(&cx, finder.host).ok()? else {
            return Some(Origin::Created);
        };
        match &*self.edit_in(&cx).ok()?.patches(&file).ok()? {
            [(_, Patch::InsertBefore(_))] => Some(Origin::Created),
            [(at, Patch::Replace(_))] => {
                let old = digest(lines::content(file.get(*at)));
                Some(Origin::Replaces(Vec::from([String::from(TEXT), old])))
            }
            _ => None,
        }
    }
}
