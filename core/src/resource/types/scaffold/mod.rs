//! `scaffold`: a directory of files that are rendered from a directory of templates.
//!
//! - `tree` renders all templates when the resource runs, before anything is compared.
//! - `post` runs commands that change new files before they appear.
//! - `write` judges the new files, and puts them in place.
//! - `record` remembers the files, so that they can be removed when the templates are gone, and
//!   the digest of each file after `post`.

use alloc::borrow::Cow;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Files, Host};
use crate::render::Env;
use crate::resource::conflicts;
use crate::resource::effects::{Effects, Foreseen, Freedom};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, PropertyType, check_default_ensure, keywords, properties};
use crate::resource::system::diff::{FileChange, Side};
use crate::resource::system::paths::is_anchored;
use crate::resource::system::privacy::{self, NewMode, Privacy};
use crate::resource::system::sweep::Sweep;
use crate::resource::system::{ignored, submodule};
use crate::resource::things::{Detail, Things, path_key};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Extent, ProviderInfo,
    Resource, RunCache, Writes, member,
};
use crate::text::path;
use crate::value::{Map, Text, Value};

mod post;
mod record;
mod target;
mod things;
mod tree;
mod write;

pub(crate) use post::Post;
pub(crate) use tree::Templates;

use record::Record;
use target::Found;

properties! {
    /// Renders a directory of templates into a directory.
    ///
    /// ```yaml
    ///     - scaffold:
    ///         - /etc/nginx/sites:
    ///             source: templates/sites
    ///             purge: true
    /// ```
    ///
    /// ## Templates
    ///
    /// Each file in `source` is a template. Directories named `_partials` hold shared
    /// templates: `[[ render("_partials/head", .) ]]`. A template can write more files:
    /// `[[ write("b.conf", "text") ]]`.
    ///
    /// ## Modes
    ///
    /// A new file has the mode 0644. It gets 0755 if its template is executable, unless the
    /// manifest is executable too. Secrets make it private, as with `file`. To choose a mode,
    /// write `post: [{"*.conf": "chmod 640 {}"}]`.
    ///
    /// `post` commands run on a temporary copy of each rendered file, with the file's mode. The
    /// file then gets the copy's final mode. If somebody changes that mode later, the commands
    /// run again.
    ///
    /// - If a command such as `sed -i` replaces the copy and leaves the default mode, ccm
    ///   restores the previous mode. So make `chmod 644` a separate command.
    /// - A secret may stay world-readable only if the commands ask for that. To check, ccm
    ///   reruns them on a private copy, and fails if it stays private. A dry run does not
    ///   predict this.
    ///
    /// ## Limits
    ///
    /// - `post` does not look for its program beside the manifest: use an absolute path.
    /// - A file that is no longer rendered stays, unless `purge` is set.
    /// - With `purge`, an empty source is an error. If that can be right, add an empty `.gitkeep`
    ///   and `skip_empty: true`.
    /// - A file that is not UTF-8 is copied, and must have no template code.
    /// - A directory is never replaced by a file, or the reverse.
    pub(crate) struct Scaffold {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the directory of the templates, relative to the manifest
        source: Templates = Templates::default(),
        /// the language of the templates
        engine: Engine = Engine::Jet,
        /// leave out files that are blank
        #[flag("skip-empty")]
        skip_empty: bool = false,
        /// what starts an action in a template (default: [[ for jet, {{ for go)
        #[flag("left-delimiter")]
        left_delimiter: Option<Text>,
        /// what ends an action in a template
        #[flag("right-delimiter")]
        right_delimiter: Option<Text>,
        /// data for the templates, instead of that of the manifest
        data: Option<Map>,
        /// remove all other files in the directory, except those of other resources
        purge: bool = false,
        /// patterns of file names, each with a command that changes new files; {} is the path
        post: Vec<Post>,
    }
}

keywords! {
    /// The language of the templates.
    pub(crate) enum Engine {
        /// Jet.
        Jet = "jet",
        /// Go's `text/template`, with the functions of sprig.
        Go = "go",
    }
}

impl Resource for Scaffold {
    const NAME: &'static str = "scaffold";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("choria")];
    const STABLE_WHEN_DONE: bool = true;
    const IS_PATH: bool = true;
    type State = State;
    type Action = Action;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        check_default_ensure(block, Ensure::SCHEMA, true)?;
        let name = &*common.name;
        if !is_anchored(name) || !path::is_clean(name) || name == "/" {
            let text =
                format!("name must be an absolute, canonical path of a directory, found {name}");
            return Err(block.fault("name", text));
        }
        if read.source.is_missing() && read.ensure == Ensure::Present {
            return Err(block.fault("source", "source is required"));
        }
        Ok(())
    }

    fn render(&mut self, common: &Common, env: &Env<'_>) -> Result<()> {
        tree::render(self, common, env)
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let target = &*cx.common.name;
        let record = Record::read(target, host)?;
        target::find(self, target, &record, cx.cache, host).map(State)
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Action> {
        let Found {
            wrong,
            foreign,
            missing_directories,
            ..
        } = &seen.0;
        match self.ensure {
            Ensure::Present => {
                let is_stable =
                    wrong.is_empty() && foreign.is_empty() && missing_directories.is_empty();
                (!is_stable).then(|| Action::Render(wrong.len() + foreign.len()))
            }
            Ensure::Absent => {
                let count = seen.0.existing.len();
                (count > 0 || seen.0.has_empty_target).then_some(Action::Remove(count))
            }
        }
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let (target, mut record) = (&*cx.common.name, None);
        let warning = |name: &String| {
            let path = path::join(&[target, name]);
            let warning = self.privacy(name).warning(&path, cx.cache, host)?;
            let record =
                record.get_or_insert_with(|| Record::read(target, host).unwrap_or_default());
            (!post::applies(&self.post, name) || record.is_left_open(name)).then_some(warning)
        };
        seen.0.stable.iter().filter_map(warning).collect()
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        _: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        if self.ensure == Ensure::Absent {
            return Ok(());
        }
        let State(found) = self.observe(cx, host)?;
        let wrong = found.wrong.iter().map(String::as_str);
        let source = self.source.directory();
        ignored::refuse(cx.common, source, &mut wrong.clone(), cx.cache, host)?;
        // Whether `post` closes or opens its file shows only when it runs.
        for name in wrong.filter(|name| !post::applies(&self.post, name)) {
            let path = path::join(&[&cx.common.name, name]);
            self.privacy(name).require_closable(&path, cx.cache, host)?;
        }
        Ok(())
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let target = &*cx.common.name;
        // Read the state again, since the action holds only a file count.
        let record = Record::read(target, host)?;
        let found = target::find(self, target, &record, cx.cache, host)?;
        let mut done = Done::default();
        match action {
            Action::Render(_) => {
                self.check_preconditions(cx, action, host)?;
                done = write::all(self, target, &found, record, cx.cache, host)?;
                let (own, others) = (
                    self.directories(),
                    cx.cache
                        .run
                        .managed
                        .others_in(target, Some(self.source.directory()), host)?,
                );
                let is_kept =
                    |name: &str, host: &dyn Host| own.contains(name) || others.needs(name, host);
                target::remove(target, &found.foreign, Some(&is_kept), host)?;
                for name in &found.foreign {
                    cx.cache
                        .run
                        .managed
                        .add_purged(&path::join(&[target, name]));
                }
            }
            Action::Remove(_) => {
                target::remove(target, &found.existing, None, host)?;
                Record::remove(target, host)?;
            }
        }
        Ok(done)
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &dyn Host,
    ) -> Option<Difference> {
        let target = &*cx.common.name;
        let record = Record::read(target, host).ok()?;
        let found = target::find(self, target, &record, cx.cache, host).ok()?;
        let (removed, written) = match action {
            Action::Render(_) => (found.foreign, found.wrong),
            Action::Remove(_) => (found.existing, Vec::new()),
        };
        let removed: Vec<String> = removed
            .iter()
            .map(|name| path::join(&[target, name]))
            .collect();
        let show = |name: &String| {
            let path = path::join(&[target, name]);
            let old = Side::without_digest(&path, host);
            if post::applies(&self.post, name) {
                // Show only the path, since the output of the `post` commands is not known yet.
                let is_new = matches!(old, Side::Missing);
                return Difference::of_path(if is_new { "create" } else { "change" }, &path);
            }
            let rendered = self.source.files().get(name).cloned();
            let new = Side::Bytes(rendered.unwrap_or_default());
            let is_private = self.privacy(name).is_private(cx.cache, host);
            FileChange::new(&path, old, new, is_private, host).into()
        };
        let path = |name: &String| path::join(&[target, name]);
        Some(Difference::in_directory(&removed, &written, &path, show))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        if let Action::Remove(_) = action {
            return deltas.act("remove", "");
        }
        for name in &seen.0.wrong {
            deltas.act("write", name);
            let path = path::join(&[&cx.common.name, name]);
            if !post::applies(&self.post, name) && matches!(host.stat(&path), Ok(None)) {
                self.new_mode(name, &path, cx.cache, host)
                    .explain(name, deltas);
            }
        }
        for name in &seen.0.foreign {
            deltas.act("remove", name);
        }
        deltas.or_name("directories");
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        match action {
            Action::Render(count) => format!("Would have changed {count} scaffold files"),
            Action::Remove(count) => format!("Would have removed {count} scaffold files"),
        }
        .into()
    }

    fn state_name(seen: &State) -> Text {
        let is_there = !seen.0.existing.is_empty();
        let state = if is_there {
            Ensure::Present
        } else {
            Ensure::Absent
        };
        state.word().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Details {
        let target = &*cx.common.name;
        let paths = |names: &[String]| {
            let paths = names.iter().map(|name| path::join(&[target, name]).into());
            Value::list(paths.collect())
        };
        let exists = host.stat_target(target).is_ok_and(|found| found.is_some());
        let fields = [
            member("name", Some(target)),
            member("provider", Some("choria")),
            member("target_exists", Some(exists)),
            member("changed", Some(paths(&seen.0.wrong))),
            member("purged", Some(paths(&seen.0.foreign))),
            member("stable", Some(paths(&seen.0.stable))),
            member("engine", Some(self.engine.word())),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Scaffold {
    const PASSES_FOR_FILE: bool = true;
    const RENDERS_FILES: bool = true;
    const DONE: &'static str = "is rendered";

    fn is_destructive(&self) -> bool {
        self.purge || !self.post.is_empty()
    }

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        things::list(self, &path_key(&common.name), to);
    }

    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        let mut origins = self.source.origins().iter();
        origins.any(|(name, origin)| {
            (origin.privacy).needs_later(&path::join(&[&common.name, name]), cache, host)
        })
    }

    fn sweeps_nothing(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        Record::read(&common.name, host)
            .and_then(|record| target::find(self, &common.name, &record, cache, host))
            .is_ok_and(|found| found.foreign.is_empty())
    }

    fn sweep(&self, _: &str) -> Option<Sweep> {
        (self.purge && self.ensure == Ensure::Present).then_some(Sweep::Files)
    }

    fn effects(&self, _: &Foreseen<'_>, to: &mut Effects) {
        to.freedom = Freedom::Files;
        if self.post.is_empty() {
            to.guess = None;
        }
    }

    fn copied_directory(&self) -> Option<&str> {
        Some(self.source.directory())
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        let target = &*cx.common.name;
        let mut names: BTreeSet<Text> = self.source.files().keys().cloned().collect();
        to.add(target, Extent::Directory);
        if self.ensure == Ensure::Absent {
            names.extend(Record::read(target, host)?.names().map(Text::from));
        } else if !self.source.is_rendered() {
            to.add(target, Extent::Unknown);
        }
        for name in self.source.directories() {
            to.add(path::join(&[target, name]), Extent::Subdirectory);
        }
        if self.ensure == Ensure::Present && self.source.is_rendered() {
            ignored::protect(self.source.directory(), target, host, to);
            let below = self.source.directories().iter().map(|name| &**name);
            for name in below.chain([""]) {
                let [source, target] =
                    [self.source.directory(), target].map(|top| path::join(&[top, name]));
                submodule::protect(&source, &target, host, to);
            }
        }
        for name in &names {
            to.file(path::join(&[target, name]));
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let (target, is_present) = (&*common.name, self.ensure == Ensure::Present);
        // Scaffolds with the same directory share one file record, so their `ensure` must agree.
        to.value_in(target, "`ensure` of the scaffold", self.ensure.word());
        if is_present {
            to.exists(target, true);
        }
        for name in self.source.files().keys() {
            let path = path::join(&[target, name]);
            to.exists(&path, is_present);
            if is_present {
                to.content(&path, conflicts::Edit::Whole);
            }
        }
    }

    fn edited(
        &self,
        common: &Common,
        path: &str,
        _: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        let name = path.strip_prefix(&*common.name)?.trim_start_matches('/');
        self.source.files().get(name).cloned()
    }
}

/// The observed state of the target directory.
#[derive(Debug, PartialEq)]
pub(crate) struct State(Found);

/// The change to make, with the number of files affected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Write rendered files, and remove others with `purge`.
    Render(usize),
    /// Remove the rendered files.
    Remove(usize),
}

impl Scaffold {
    /// The mode of the new file `name` at `path`, before any command of `post`.
    fn new_mode(&self, name: &str, path: &str, cache: &RunCache, host: &dyn Host) -> NewMode {
        let origin = self.source.origins().get(name).cloned().unwrap_or_default();
        let mut mode = origin.privacy.new_mode(path, false, cache, host);
        // On FAT, each file is executable, and so is the manifest.
        if origin.is_program && privacy::usual_mode(cache, host).0 & 0o100 == 0 {
            mode.bits |= (mode.bits & 0o444) >> 2;
        }
        mode
    }

    /// What the content of the file `name` is made of.
    fn privacy(&self, name: &str) -> Privacy {
        let origin = self.source.origins().get(name);
        origin.map_or_else(Privacy::default, |origin| origin.privacy.clone())
    }

    /// The names of all directories that the files need, outermost first.
    fn directories(&self) -> BTreeSet<Text> {
        let mut directories = self.source.directories().clone();
        for name in self.source.files().keys() {
            let mut rest = &**name;
            while let Some((parent, _)) = rest.rsplit_once('/') {
                directories.insert(parent.into());
                rest = parent;
            }
        }
        directories
    }
}

/// The error for a link or file where a directory must be.
fn not_a_directory(path: &str) -> Error {
    Error::invalid(format!(
        "{path} is not a directory: remove it first (symlinks are not followed)"
    ))
}
