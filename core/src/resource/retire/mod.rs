//! What each type contributes to `retire`: the things that the record lists, and the resources that
//! remove them. `engine::retire` keeps the record and decides when to ask.
//!
//! A type that can retire something implements [`Retire`], and has a row in `TABLES`. Of any other
//! type, `plain` records the name, so that dropping it gives a warning. `TYPES` does not point here,
//! so the linker drops this module from a build without the part.

use alloc::string::String;
use alloc::vec::Vec;

use super::interaction::Interaction;
use super::programs::{sshd, sudo};
use super::system::accounts;
use super::things::{Detail, Ending, Mark, Noun, Things, key, path_key};
use super::types::{cron, file, group, line, link, service, sysctl, uci, user};
use super::{Common, Planned, Ready, Resource, RunCache, Type, access};
use crate::error::Result;
use crate::host::Host;
use crate::text::secret::Secrets;
use crate::value::{NameMap, NameSet};

mod declaration;
mod editors;
mod entry;
mod finder;
mod plain;

pub(crate) use crate::manifest::Ownership;
pub(crate) use declaration::{Access, Collector, Content, Declaration, HIDDEN, Origin, collect};
use editors::Editors;
pub(crate) use entry::{
    BLOCK, CONTENT, Entry, MESH, Rank, SUBSCRIBER, identity_in, start_of_lines, subscriber_key,
};
pub(crate) use file::SourceGap;
pub(crate) use finder::{DIGITS, Finder, Found, digest};
pub(crate) use service::Service;
pub(crate) use user::{LEFT, Logins, opens_login};

/// How the things of a type are recorded and retired.
pub(crate) trait Retire: Interaction {
    /// Whether one resource retires all things of one name.
    const JOINS: bool = false;
    /// Whether other resources create the things, so that their [`Origin`] must be observed before
    /// the run, and not before the change.
    const IS_OBSERVED_FIRST: bool = false;

    /// Whether only a fully evaluated resource knows its things, so that a preview is not enough.
    fn needs_evaluation(_common: &Common) -> bool {
        false
    }

    /// Declares the things of the resource, its main thing first.
    fn declare(&self, to: &mut Collector<'_>);

    /// Looks for a recorded thing on the machine. `None` if it is gone.
    ///
    /// # Errors
    /// When the machine cannot be read.
    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>>;

    /// The digest of the thing's present content, if an edit must prevent its retirement.
    ///
    /// # Errors
    /// When the machine cannot be read.
    fn digest(_entry: &Entry, _finder: &Finder<'_>) -> Result<Option<String>> {
        Ok(None)
    }

    /// Decides what becomes of a dropped thing, apart from edits.
    fn verdict(thing: &Dropped, _site: &Site, _finder: &Finder<'_>) -> Verdict {
        thing.if_own()
    }

    /// Builds the resource that retires a thing. Only a type that `JOINS` gets `others`.
    ///
    /// # Errors
    /// When the entry does not describe a valid resource.
    fn retirement(
        thing: &Dropped,
        others: &[Dropped],
        site: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned>;
}

/// A thing that is on the machine, and that the site neither names nor covers.
pub(crate) struct Dropped {
    pub(crate) entry: Entry,
    pub(crate) found: Found,
}

/// What is known of the site when its dropped things are judged.
#[derive(Default)]
pub(crate) struct Site {
    /// What its resources name and cover, and what other sites need.
    pub(crate) things: Things,
    /// Whether the resources have had their turn, and so put nothing back.
    pub(crate) is_after_run: bool,
    /// The whole files that are about to be retired.
    pub(crate) retired_files: NameSet,
    /// The digest of each own thing that a verdict may ask for, by its type, name and part.
    own: NameMap<Option<String>>,
    editors: Editors,
    /// The copies whose sources are yet to be examined. Most runs drop no copied file.
    copies: Vec<Ready>,
    sources: Vec<file::CopySource>,
}

/// What becomes of a dropped thing.
pub(crate) enum Verdict {
    Retire,
    /// The thing stays, for this reason.
    Stays(&'static str),
    /// As `Stays`, for this part of a resource that the site may still have.
    PartStays(String, &'static str),
    /// As `Stays`, and so do the things that it [needs](Found::needs).
    IsNeeded(&'static str),
    /// The thing shares the fate of another.
    Follows,
}

/// The members of [`Retire`] for one type.
pub(crate) struct Table {
    name: &'static str,
    pub(crate) joins: bool,
    pub(crate) needs_evaluation: fn(&Common) -> bool,
    pub(crate) is_observed_first: bool,
    declare: fn(&Ready, &mut Collector<'_>),
    pub(crate) find: fn(&Entry, &Finder<'_>) -> Result<Option<Found>>,
    pub(crate) digest: fn(&Entry, &Finder<'_>) -> Result<Option<String>>,
    pub(crate) verdict: fn(&Dropped, &Site, &Finder<'_>) -> Verdict,
    pub(crate) retirement: fn(&Dropped, &[Dropped], &Site, &Finder<'_>) -> Result<Planned>,
}

impl Table {
    /// The table of a type.
    pub(crate) fn named(kind: &str) -> &'static Self {
        let mut all = TABLES.iter().flatten();
        all.find(|table| table.name == kind)
            .unwrap_or(&plain::TABLE)
    }

    const fn of<R: Retire>() -> Option<Self> {
        if !crate::parts::has(R::NAME) {
            return None;
        }
        Some(Self {
            name: R::NAME,
            joins: R::JOINS,
            needs_evaluation: R::needs_evaluation,
            is_observed_first: R::IS_OBSERVED_FIRST,
            declare: |resource, to| {
                if let Some(own) = resource.own::<R>() {
                    own.declare(to);
                }
            },
            find: R::find,
            digest: R::digest,
            verdict: R::verdict,
            retirement: R::retirement,
        })
    }
}

impl Dropped {
    /// The verdict for a thing that is retired if it is own.
    pub(crate) fn if_own(&self) -> Verdict {
        match (self.entry.is_own, self.found.is_whole_file) {
            (true, _) => Verdict::Retire,
            (false, true) => Verdict::Stays(REPLACED),
            (false, false) => Verdict::Stays(NOT_OWN),
        }
    }

    /// Why the machine needs the thing: it is a file of its accounts, sshd's main file, or a symlink on
    /// the way to that.
    pub(crate) fn need_of_program(&self, finder: &Finder<'_>) -> Option<&'static str> {
        let path = self.found.is_whole_file.then_some(&*self.entry.name)?;
        if accounts::File::ALL.iter().any(|file| file.path() == path) {
            return Some("it has the accounts of the machine");
        }
        sshd::needs(&finder.real(path), finder.host).then_some("sshd cannot start without it")
    }

    /// Whether the thing is retired after the last resource, since a login may depend on it.
    pub(crate) fn is_login(&self, finder: &Finder<'_>) -> bool {
        let Entry { kind, name, .. } = &self.entry;
        Type::from_name(kind).is_some_and(|kind| {
            kind.interaction.has_home
                || (kind.is_path && grants_access(name, finder))
                || (self.found.is_whole_file && access::is_for_login(name))
        })
    }
}

impl Site {
    /// Notes that a thing is own.
    pub(crate) fn add_own(&mut self, entry: &Entry) {
        let part = entry.part.join("\0");
        let digest = self
            .own
            .or_default(&key(&[&entry.kind, &entry.name, &part]));
        digest.clone_from(&entry.digest);
    }

    /// Whether the thing with this type, name and part is own.
    pub(crate) fn is_own(&self, kind: &str, name: &str, part: &str) -> bool {
        self.own.contains_key(&key(&[kind, name, part]))
    }

    /// Whether the site has created the file at `path`, and writes all of it.
    pub(crate) fn is_own_file(&self, path: &str) -> bool {
        self.is_own(file::File::NAME, path, CONTENT)
    }

    /// What follows `word` in the part of each own thing with this type and name.
    pub(crate) fn own_details(&self, kind: &str, name: &str, word: &str) -> Vec<String> {
        let start = key(&[kind, name, word, ""]);
        let keys = self.own.starting_with(&start);
        let details = keys.filter_map(|key| key.strip_prefix(&*start));
        details.map(Into::into).collect()
    }

    /// The recorded digest of such a thing.
    pub(crate) fn own_digest(&self, kind: &str, name: &str, part: &str) -> Option<&str> {
        self.own.get(&key(&[kind, name, part]))?.as_deref()
    }

    /// Whether the site makes another kind of thing at the path of a file, link or job.
    pub(crate) fn displaces(&self, thing: &Dropped) -> bool {
        let Dropped { entry, found } = thing;
        let (paths, own) = match &*entry.kind {
            link::Link::NAME => (&found.keys, Mark::Link),
            cron::Cron::NAME => (&found.needs, Mark::Filled),
            _ if found.is_whole_file => (&found.keys, Mark::File),
            _ => return false,
        };
        let has = |other: &[Mark]| self.things.has_instead(paths, own, other);
        // After its turn, a resource may rely on the content that it has found, or on a link above it.
        has(&[Mark::Link, Mark::Closed, Mark::Directory])
            || (!self.is_after_run && has(&[Mark::HasParents, Mark::File, Mark::Filled]))
    }

    /// Whether a resource that has not yet run writes a whole file or a link at a path, and none a directory.
    pub(crate) fn displaces_directory(&self, path: &str) -> bool {
        let is_instead = |own, other| self.things.has_instead(&[path.into()], own, &[other]);
        let has = |other| is_instead(Mark::Directory, other) && is_instead(Mark::Closed, other);
        !self.is_after_run && (has(Mark::Link) || (has(Mark::File) && has(Mark::Covers)))
    }

    /// Why a copied thing may only seem dropped, with the `type#name` of the copy that cannot tell.
    pub(crate) fn gap_for(&mut self, entry: &Entry, host: &dyn Host) -> Option<(SourceGap, &str)> {
        if !entry.is_copied() {
            return None;
        }
        let copies = self.copies.drain(..);
        (self.sources).extend(copies.filter_map(|copy| file::CopySource::of(&copy, host)));
        let mut sources = self.sources.iter();
        sources.find_map(|source| Some((source.gap_at(&entry.name)?, &*source.id)))
    }

    /// Lets the site also have its things under the paths to which its symlinks lead.
    pub(crate) fn resolve_links(&mut self, finder: &Finder<'_>) {
        self.editors.find_files(&mut self.things, finder);
        self.things.mark_real_paths(&|key| finder.real_key(key));
    }

    /// Adds what a resource names and covers.
    pub(crate) fn add(
        &mut self,
        resource: &Ready,
        detail: Detail,
        cache: &RunCache,
        host: &dyn Host,
    ) {
        self.things.add_marks(resource, detail, host);
        plain::name(resource, &mut self.things);
        if detail == Detail::All && recorded_source(resource).is_some() {
            self.copies.push(resource.clone());
        }
        if self.is_after_run {
            self.editors.add(resource);
        }
        // Only the machine tells which files these types write, such as the link that enables a
        // service. Before the run, such a file may go, since its resource writes it again.
        if self.is_after_run && !resource.kind.is_path {
            for path in resource.writes(cache, host).files() {
                self.things.names(&path_key(path));
                user::name_keys(resource, path, &mut self.things);
            }
        }
    }
}

/// Whether a resource manages a login, which may be meant to replace a dropped one.
pub(crate) fn is_for_login(resource: &Ready, cache: &RunCache, host: &dyn Host) -> bool {
    let Ready { kind, common, .. } = resource;
    let is_whole = !kind.interaction.is_part && common.node("into").is_none();
    let finder = Finder::new(cache, host);
    let is_login = |path: &str| {
        grants_access(path, &finder)
            || access::of_file(path) != 0
            || (is_whole && access::is_for_login(path))
    };
    matches!(kind.name, user::User::NAME | group::Group::NAME)
        || (kind.is_path && resource.writes(cache, host).files().any(is_login))
}

/// The source of a resource that copies a directory, if the record lists its files.
pub(crate) fn recorded_source(resource: &Ready) -> Option<&str> {
    resource.own::<file::File>()?.recorded_source()
}

/// Says for `check --since` what becomes of the things of a dropped resource, which are the latest in
/// `things`. `by_patterns` is the answer of `keep` and `adopt` for some names, and `is_recorded`
/// whether the record lists a thing at all.
pub(crate) fn set_endings(
    resource: &Ready,
    by_patterns: &dyn Fn(&[&str]) -> Ownership,
    is_recorded: &dyn Fn(&Declaration<'_>) -> bool,
    things: &mut Things,
) {
    let (id, mut main, mut is_any_retired) = (resource.id(), None, false);
    let receive = &mut |thing: Declaration<'_>| {
        let can_be_own = matches!(thing.ownership, Ownership::Always | Ownership::IfCreated);
        let is_retired = can_be_own && is_recorded(&thing);
        main.get_or_insert_with(|| ([thing.kind, "#", thing.name].concat(), is_retired));
        is_any_retired |= is_retired;
    };
    collect(
        resource,
        Detail::All,
        Access::Nothing,
        &Secrets::default(),
        receive,
    );
    let (main_id, is_main_retired) = main.unwrap_or_else(|| (id.clone(), false));
    let any_file = Declaration::new(file::File::NAME, "", &[CONTENT], Ownership::IfCreated);
    let are_paths_retired = recorded_source(resource).is_some() && is_recorded(&any_file);
    things.set_endings(&|noun, key| {
        let (own_id, is_retired) = match noun {
            Noun::Path if are_paths_retired => ([file::File::NAME, "#", key].concat(), true),
            Noun::The(_) => (main_id.clone(), is_main_retired),
            Noun::A(_) => (main_id.clone(), is_any_retired),
            Noun::Path | Noun::Unknown => (main_id.clone(), false),
        };
        match by_patterns(&[&id, &own_id]) {
            Ownership::Never => Ending::Kept,
            _ if !is_retired => Ending::Stays,
            Ownership::Always if !matches!(noun, Noun::A(_)) => Ending::Adopted,
            Ownership::Always | Ownership::IfCreated | Ownership::Unchanged => Ending::Retired,
        }
    });
}

/// The patterns for the lines of the files that a pattern names by their path.
pub(crate) fn patterns_of_lines(pattern: &str) -> Vec<String> {
    let Some((file::File::NAME, path)) = pattern.split_once('#') else {
        return Vec::new();
    };
    // Each result starts with a slash, so that it matches no usual label.
    let mut patterns = Vec::new();
    if path.starts_with('*') {
        patterns.push([line::Line::NAME, "#/", path].concat());
    }
    let rest = path.trim_start_matches('*');
    if rest.starts_with('/') {
        patterns.push([line::Line::NAME, "#", rest].concat());
    }
    patterns
}

/// Whether a file has public keys, the rules of sudo or doas, or anything that an ssh server needs.
fn grants_access(path: &str, finder: &Finder<'_>) -> bool {
    path.contains("/authorized_keys") || path.contains("/doas.") || is_read_for_access(path, finder)
}

/// As [`grants_access`], without the files that only have such a name.
pub(crate) fn is_read_for_access(path: &str, finder: &Finder<'_>) -> bool {
    path.starts_with("/etc/doas.")
        || access::has_server(access::of_file(path))
        || sudo::reads(path, finder.host)
        || user::is_for_ssh(path, finder)
}

/// The kind of a symlink, also of one that a copy makes.
pub(crate) const LINK: &str = link::Link::NAME;
/// The reason for a file or link that is not own.
const REPLACED: &str = "the site has not created it, and ccm cannot bring back what was there. To \
                        retire it, `adopt` it in a revision that still names it";
/// The reason for another thing that is not own.
pub(crate) const NOT_OWN: &str =
    "the site has not created it. To retire it, `adopt` it in a revision that still names it";
/// The reason for a thing that no site retires.
pub(crate) const NEVER: &str = "write `ensure: absent` to remove it";

static TABLES: [Option<Table>; 9] = [
    Table::of::<cron::Cron>(),
    Table::of::<file::File>(),
    Table::of::<group::Group>(),
    Table::of::<line::Line>(),
    Table::of::<link::Link>(),
    Table::of::<Service>(),
    Table::of::<sysctl::Sysctl>(),
    Table::of::<uci::Uci>(),
    Table::of::<user::User>(),
];
