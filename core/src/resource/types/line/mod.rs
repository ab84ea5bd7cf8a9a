//! `line`: manages one line and leaves the rest of the file unchanged.
//!
//! `search` finds lines with the help of `index`, `edit` decides which of them change, and
//! `backrefs` fills in groups. `resource::programs::sshd` finds an earlier line that sshd prefers.

use alloc::borrow::Cow;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result, Severity};
use crate::host::{Check, Files, Host};
use crate::render::Env;
use crate::resource::conflicts;
use crate::resource::effects::{Effects, Foreseen, Freedom};
use crate::resource::interaction::{Interaction, Resolve};
use crate::resource::programs::sshd;
use crate::resource::property::read::Block;
use crate::resource::property::regex::Regex;
use crate::resource::property::{Ensure, Path, RawText, TextValue, keywords, properties};
use crate::resource::system::default_validate::Target;
use crate::resource::system::diff::Difference;
use crate::resource::system::document::Revision;
use crate::resource::system::owner::Inherited;
use crate::resource::system::paths::is_anchored;
use crate::resource::system::text_file::TextFile;
use crate::resource::system::validate::Validate;
use crate::resource::things::{Detail, Things};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Done, Doubt, Planned, Privacy, ProviderInfo,
    Resource, RunCache, Writes, member,
};
use crate::text::ssh_config::{self, Reader, Setting};
use crate::text::{path, shell};
use crate::value::Text;

mod backrefs;
mod edit;
mod index;
mod retire;
mod search;
mod things;

use edit::{Edit, Insertion, Patch};
use search::Lines;

properties! {
    /// Manages one line of a file, and leaves the rest alone.
    ///
    /// ```yaml
    ///     - line:
    ///         - no root login:
    ///             path: /etc/ssh/sshd_config
    ///             line: PermitRootLogin no
    ///             pattern: "^#?PermitRootLogin "
    ///             before: "^Match "
    ///         - /etc/modules: {line: tun}
    /// ```
    ///
    /// ## Which line changes
    ///
    /// If no line matches, the line is added. For `matches: active`, a comment is a line that
    /// starts with `#`, `;`, `//` or `-- `.
    ///
    /// `after` only places a new line. `pattern` still matches lines above it, even in another
    /// section.
    ///
    /// If `pattern` matches both above and below the `before` line, or sshd's first `Match`
    /// line, ccm changes the match above. See also docs/reference/editing.md.
    pub(crate) struct Line<T> {
        /// whether the file has the line
        ensure: Ensure = Ensure::Present,
        /// the file; by default the name of the resource
        path: Option<Path>,
        /// the text of the line
        #[secret]
        line: Option<RawText<T>>,
        /// the lines to replace or remove
        pattern: Option<Regex>,
        /// which of several matching lines are replaced; active is the first that is not a comment,
        /// else the first
        #[flag("matches")]
        matches: Matches = Matches::Active,
        /// replace \1 to \9 in the line by the groups of the pattern; without a match, nothing is
        /// changed
        backrefs: Option<bool>,
        /// where a new line goes
        position: Position = Position::End,
        /// put a new line after the last line that matches
        after: Option<Regex>,
        /// put a new line before the first line that matches
        before: Option<Regex>,
        /// create the file if it does not exist
        create: bool = false,
        /// checks the new file before it replaces the old one; not in a dry run. The files of
        /// sshd, sudo and dnsmasq have a default
        validate: Option<Validate>,
    }
    /// What the line is made of.
    derived privacy: Privacy = Privacy::default();
}

keywords! {
    /// Which of several matching lines are replaced.
    pub(crate) enum Matches {
        /// The first matching line.
        First = "first",
        /// All matching lines.
        All = "all",
        /// The last matching line.
        Last = "last",
        /// The first matching line that is not a comment, or else the first matching line.
        Active = "active",
    }
}

keywords! {
    /// Where a new line goes.
    pub(crate) enum Position {
        /// Before everything else.
        Start = "start",
        /// After everything else.
        End = "end",
    }
}

/// Whether the file is in the desired state.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum State {
    /// The file needs no change.
    Right,
    /// The file's lines must change.
    Wrong,
    /// The file does not exist.
    Missing,
}

impl Resource for Line {
    const NAME: &'static str = "line";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
    const IS_PATH: bool = true;
    type State = State;
    type Action = Ensure;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let path = read.path.as_deref().unwrap_or(&common.name);
        let key = if read.path.is_some() { "path" } else { "name" };
        if !is_anchored(path) {
            let text = format!("{key}: the path of the file must be absolute, found {path}");
            return Err(block.fault(key, text));
        }
        if read.line.is_none() && (read.ensure == Ensure::Present || read.pattern.is_none()) {
            return Err(block.fault("line", "`line` is required: the text of the line"));
        }
        if read.after.is_some() && read.before.is_some() {
            return Err(block
                .fault("before", "`after` and `before` cannot be used together")
                .clashing_with(&["after"]));
        }
        if read.backrefs == Some(true) && read.pattern.is_none() {
            let text = "`backrefs` needs a `pattern`";
            return Err(block.fault("backrefs", text).needing(&["pattern"]));
        }
        let known = read.line.as_ref().and_then(|line| line.0.known());
        known.map_or(Ok(()), |line| {
            check_text(line).map_err(|text| block.fault("line", text))
        })
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        self.note_match(cx.common, cx.cache);
        Ok(match self.lines(cx, host)? {
            None => State::Missing,
            Some(lines) if self.edit_in(cx)?.patches(&lines)?.is_empty() => State::Right,
            Some(_) => State::Wrong,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Ensure> {
        match (seen, self.ensure) {
            (State::Right, _) | (State::Missing, Ensure::Absent) => None,
            (State::Wrong | State::Missing, ensure) => Some(ensure),
        }
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Ensure, host: &mut dyn Host) -> Result<Done> {
        self.require_writable(cx, host)?;
        let (file, edit) = (self.file(cx, host)?, self.edit_in(cx)?);
        if !file.exists {
            cx.cache.run.early_homes.note(&file.path, false, host);
        }
        let target = Target {
            name: self.path(cx),
            path: &file.path,
            is_private: true,
        };
        let revision = Revision::of(|lines| edit.change(lines));
        let write = |check: Option<&Check<'_>>, host: &mut dyn Host| {
            file.change(&revision, check, cx.cache, host)
        };
        let warnings = target.write(self.validate.as_ref(), &write, cx.cache, host)?;
        if let Some(mode) = file.attributes.mode.filter(|_| !file.exists) {
            cx.cache.run.new_files.note(&file.path, mode, false);
        }
        Ok(Done {
            warnings,
            ..Done::default()
        })
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        _: &Ensure,
        host: &dyn Host,
    ) -> Result<()> {
        self.require_writable(cx, host)?;
        let edit = self.edit_in(cx)?;
        if edit.backrefs {
            let file = TextFile::at(self.path(cx), host)?;
            edit.tried(&*file.document(cx.cache, host)?)?;
        }
        Ok(())
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Ensure,
        host: &dyn Host,
    ) -> Option<Difference> {
        let (file, edit) = (self.file(cx, host).ok()?, self.edit_in(cx).ok()?);
        // A secret that a function has changed would not be redacted.
        if self.privacy.is_exposed(&file.path, cx.cache, host) {
            return None;
        }
        let lines: Rc<Lines> = file.document(cx.cache, host).ok()?;
        let (touched, new) = edit.preview(&lines)?;
        Some(file.difference_in(&lines.lines, touched, &new, None, host))
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let (Ensure::Present, Ok(Some(lines)), Ok(edit)) =
            (self.ensure, self.lines(cx, host), self.edit_in(cx))
        else {
            return Vec::new();
        };
        let place = |at: usize| format!("{}:{}", self.path(cx), at + 1);
        let rival = (self.matches == Matches::Active).then(|| edit.rival(&lines));
        let rival = rival.flatten().map(|at| {
            let remedy = "choose with `matches: first`, `last` or `all`";
            format!(
                "{} also matches, but is left unchanged: {remedy}",
                place(at)
            )
        });
        let condition = edit.condition(&lines).map(|at| {
            let remedy = "move it above that block, or, if this is intended, set `after` to the \
                 block's first line";
            format!(
                "the line applies only to the Match or Host at {}: {remedy}",
                place(at)
            )
        });
        let general = edit.may_miss_block(&lines).then(|| {
            "the line is inserted above the first Match block, so it applies to everybody: indent \
             it if it is meant for the last block"
                .into()
        });
        let exposed = || self.privacy.warning(self.path(cx), cx.cache, host);
        rival
            .into_iter()
            .chain((*seen == State::Right).then(exposed).flatten())
            .chain(condition)
            .chain(general)
            .collect()
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        _: &State,
        _: &Ensure,
        host: &dyn Host,
        deltas: &mut Deltas,
    ) {
        let (Ok(Some(lines)), Ok(edit)) = (self.lines(cx, host), self.edit_in(cx)) else {
            // Without `create`, assume that an earlier resource creates the file.
            let (action, what) = if self.create {
                ("create", "the file")
            } else {
                ("set", "the line")
            };
            deltas.act(action, what);
            if self.create {
                let mode = self.privacy.new_mode(self.path(cx), false, cx.cache, host);
                mode.explain("", deltas);
            }
            return;
        };
        for (at, patch) in edit.patches(&lines).unwrap_or_default() {
            let action = match patch {
                Patch::InsertBefore(_) => "add",
                Patch::Replace(_) => "replace",
                Patch::Remove => "remove",
            };
            deltas.act(action, &format!("line {}", at + 1));
        }
        if let Some(mode) = (self.privacy).closing_mode(self.path(cx), false, cx.cache, host) {
            mode.explain("", deltas);
        }
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let is_moot = *seen == State::Missing && self.ensure == Ensure::Absent;
        Doubt::of_missing(self.path(cx)).filter(|_| is_moot)
    }

    fn dry_run_message(&self, action: &Ensure) -> Cow<'static, str> {
        match action {
            Ensure::Present => "Would have set the line".into(),
            Ensure::Absent => "Would have removed the line".into(),
        }
    }

    fn state_name(seen: &State) -> Text {
        if *seen == State::Right {
            "present"
        } else {
            "absent"
        }
        .into()
    }

    fn details(&self, cx: &Context<'_, Self>, _: &State, _: &dyn Host) -> Details {
        let fields = [
            member("name", Some(&*cx.common.name)),
            member("path", Some(self.path(cx))),
        ];
        Details::of(&fields)
    }

    fn set_privacy(&mut self, privacy: Privacy, env: &Env<'_>) {
        if let (Ensure::Present, Some(RawText(line))) = (self.ensure, &self.line) {
            self.privacy = privacy;
            self.privacy.search_printed(line, env);
        }
    }
}

impl Interaction for Line {
    const IS_PART: bool = true;
    const PASSES_FOR_FILE: bool = true;
    const DONE: &'static str = "is set";

    fn is_watched(&self, common: &Common, _: &RunCache, _: &dyn Host) -> bool {
        self.ensure == Ensure::Present
            && self.matches == Matches::Active
            && self.pattern.is_some()
            && shell::is_of_variables(self.path.as_deref().unwrap_or(&common.name))
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        let cx = Context::after_run(common, cache);
        let find = || {
            self.edit_in(&cx)
                .ok()?
                .overriding(&*self.lines(&cx, host).ok()??)
        };
        Vec::from_iter(find().map(|at| {
            let text = format!(
                "{}:{} sets the variable again: choose with `matches: last` or `all`",
                self.path(&cx),
                at + 1
            );
            Error::invalid(text).with_severity(Severity::FailsResource)
        }))
    }

    fn things(&self, common: &Common, detail: Detail, _: &dyn Files, to: &mut Things) {
        things::list(self, common, detail, to);
    }

    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        (self.privacy).needs_later(self.path.as_deref().unwrap_or(&common.name), cache, host)
    }

    fn on_left_out(resource: &Planned, resolve: &Resolve<'_>, cache: &RunCache) {
        if let Some(ready) = resolve(resource)
            && let Some(line) = ready.own::<Self>()
        {
            line.note_match(&ready.common, cache);
        }
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        let is_new = |path: &str| matches!(change.host.stat_target(path), Ok(None));
        to.freedom = if self.creates(change.common).is_some_and(is_new) {
            Freedom::Files
        } else {
            Freedom::Entries
        };
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        to.followed(self.path(cx), host)
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let path = self.path.as_deref().unwrap_or(&common.name);
        if self.ensure == Ensure::Present {
            to.exists(path, true);
        }
        // Use the first word of the line or pattern as the setting's name, ignoring comment
        // characters.
        let line = self.line.as_ref().map(|line| &*line.0);
        let literals = self.pattern.as_ref().map(|it| it.0.literals().join(" "));
        let text = line.or(literals.as_deref()).unwrap_or_default();
        let mut words = text.split([' ', '\t', '=', '#', ';']);
        let key = words.find(|word| !word.is_empty()).unwrap_or_default();
        to.content(path, conflicts::Edit::Lines(key.into()));
        if let (Some(line), None | Some(false)) = (line, self.backrefs) {
            let is_present = self.ensure == Ensure::Present;
            to.value_in(path, format!("the line\n{line}"), format!("{is_present}"));
        }
    }

    fn edited(&self, _: &Common, path: &str, old: &[u8], _: Option<&dyn Files>) -> Option<Vec<u8>> {
        self.edit(path).ok()?.apply(old).ok()
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn creates<'a>(&'a self, common: &'a Common) -> Option<&'a str> {
        self.create
            .then(|| self.path.as_deref().unwrap_or(&common.name))
    }

    fn entry_file(
        read: &Self::Read,
        common: &Common,
        _: &RunCache,
        _: &dyn Host,
    ) -> Option<String> {
        Some(read.path.as_deref().unwrap_or(&common.name).into())
    }
}

impl Line {
    fn path<'a>(&'a self, cx: &Context<'a, Self>) -> &'a str {
        self.path.as_deref().unwrap_or(&cx.common.name)
    }

    /// Checks all that a change needs, except for the edit itself.
    fn require_writable(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<()> {
        let path = self.path(cx);
        let file = TextFile::at(path, host)?;
        self.edit_in(cx)?;
        if !file.exists {
            if !self.create {
                let text = format!("file {path} does not exist: `create: true` creates it");
                return Err(Error::invalid(text).lacking(LackKind::Path, path));
            }
            // The directory is not created, since its owner and mode are not known here.
            let directory = path::parent(&file.path);
            if host.stat_target(&directory)?.is_none() {
                let text = format!("directory {directory} does not exist");
                return Err(Error::invalid(text).lacking(LackKind::Path, &directory));
            }
        }
        self.privacy.require_closable(path, cx.cache, host)?;
        self.validate
            .as_ref()
            .map_or(Ok(()), |validate| validate.require_program(host))
    }

    /// The file, with the attributes that it gets if it is new or must be closed.
    fn file(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<TextFile> {
        let mut file = TextFile::at(self.path(cx), host)?;
        if !file.exists {
            let mode = self.privacy.new_mode(&file.path, false, cx.cache, host);
            file.attributes.mode = Some(mode.bits);
            file.attributes = Inherited::at(&file.path, host)?.owning(file.attributes);
        } else if let Some(mode) = self.privacy.closing_mode(&file.path, false, cx.cache, host) {
            (file.attributes.mode, file.sets_attributes) = (Some(mode.bits), true);
        }
        Ok(file)
    }

    /// The lines with another value that sshd reads before this one, in that order.
    /// `follows_match` says that an earlier resource has a `Match` line for the file.
    pub(crate) fn preferred_lines(
        &self,
        common: &Common,
        follows_match: bool,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Vec<sshd::Entry> {
        let Some((path, Ok(mut edit))) = self
            .file_of_sshd(common)
            .map(|path| (path, self.edit(path)))
        else {
            return Vec::new();
        };
        edit.follows_match = follows_match;
        let search = || {
            let line = edit.line.filter(|_| edit.is_present && !edit.backrefs)?;
            let wanted = Setting::of(line.as_bytes()).filter(Setting::first_wins)?;
            let file = cache.document::<Lines>(path, host).ok()?;
            let earlier = sshd::before(path, &|at| file.get(at), edit.position(&file)?, host);
            Some(sshd::rivals(&wanted, &earlier))
        };
        search().unwrap_or_default()
    }

    /// The path of the file, if sshd reads it.
    pub(crate) fn file_of_sshd<'a>(&'a self, common: &'a Common) -> Option<&'a str> {
        let path = self.path.as_deref().unwrap_or(&common.name);
        (self.reader(path) == Some(Reader::Server)).then_some(path)
    }

    fn reader(&self, path: &str) -> Option<Reader> {
        Reader::of(path, self.validate.as_ref().map_or(&[], Validate::words))
    }

    /// The lines of the file; `None` if it does not exist.
    fn lines(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<Option<Rc<Lines>>> {
        let file = TextFile::at(self.path(cx), host)?;
        let parsed = || file.document(cx.cache, host);
        file.exists.then(parsed).transpose()
    }

    /// Builds the edit that this resource describes.
    ///
    /// # Errors
    /// When the line, now evaluated, is more than one line.
    fn edit(&self, path: &str) -> Result<Edit<'_>> {
        let line = self.line.as_ref().map(|line| &*line.0);
        line.map_or(Ok(()), check_text).map_err(Error::invalid)?;
        if let (Some(line), Some(pattern), None, Ensure::Present) =
            (line, &self.pattern, self.backrefs, self.ensure)
        {
            backrefs::refuse_unasked(line, &pattern.0)?;
        }
        let place = match (&self.after, &self.before, self.position) {
            (Some(after), _, _) => Insertion::After(&after.0),
            (None, Some(before), _) => Insertion::Before(&before.0),
            (None, None, Position::Start) => Insertion::Start,
            (None, None, Position::End) => Insertion::End,
        };
        Ok(Edit {
            line,
            pattern: self.pattern.as_ref().map(|pattern| &pattern.0),
            is_present: self.ensure == Ensure::Present,
            matches: self.matches,
            backrefs: self.backrefs == Some(true),
            place,
            reader: self.reader(path),
            follows_match: false,
            is_exact: false,
        })
    }

    /// Notes an OpenSSH `Match` line, below which the later lines for the same file belong.
    fn note_match(&self, common: &Common, cache: &RunCache) {
        let line = self
            .line
            .as_ref()
            .filter(|_| self.ensure == Ensure::Present);
        if line.is_some_and(|line| ssh_config::is_match(line.0.as_bytes())) {
            let path = self.path.as_deref().unwrap_or(&common.name);
            cache.with_match.borrow_mut().insert(path.into());
        }
    }

    /// Like [`Line::edit`], but takes into account `Match` lines managed by earlier resources in
    /// the run.
    fn edit_in(&self, cx: &Context<'_, Self>) -> Result<Edit<'_>> {
        let path = self.path(cx);
        Ok(Edit {
            follows_match: cx.cache.with_match.borrow().contains(path),
            is_exact: cx.common.is_retirement,
            ..self.edit(path)?
        })
    }
}

fn check_text(line: &str) -> Result<(), String> {
    if line.contains(['\n', '\r']) {
        return Err(
            "`line` must be a single line; for several lines, use `file` with `into: block`".into(),
        );
    }
    Ok(())
}
