//! `line`: one line of a file that others own.
//!
//! `edit` changes the text of a file. It is called once to compare and once more while the file is
//! written, so that a change made by somebody else in between is kept.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Attributes, Check, Content, FileKind, Host, Written};
use crate::resource::property::read::Block;
use crate::resource::property::regex::Regex;
use crate::resource::property::{Ensure, Path, RawText, TextValue, keywords, properties};
use crate::resource::system::diff::{Difference, FileChange, Side};
use crate::resource::system::paths::written_in_place;
use crate::resource::system::validate::Validate;
use crate::resource::{Common, Context, Details, Done, Offer, Resource, member};
use crate::text::path;
use crate::value::Text;

mod edit;

use edit::{Edit, Insertion};

properties! {
    /// Manages one line of a file, and leaves the rest alone.
    ///
    /// ```yaml
    ///     - line:
    ///         - no root login:
    ///             path: /etc/ssh/sshd_config
    ///             line: PermitRootLogin no
    ///             pattern: "^#?PermitRootLogin "
    ///         - /etc/modules: {line: tun}
    /// ```
    pub struct Line<T> {
        /// whether the file has the line
        ensure: Ensure = Ensure::Present,
        /// the file; by default the name of the resource
        path: Option<Path>,
        /// the text of the line
        #[secret]
        line: Option<RawText<T>>,
        /// a regular expression for the lines to replace or remove
        pattern: Option<Regex>,
        /// which of several matching lines are replaced
        matches: Matches = Matches::First,
        /// where a new line goes
        position: Position = Position::End,
        /// put a new line after the last one that matches this regular expression
        after: Option<Regex>,
        /// put a new line before the first one that matches this regular expression
        before: Option<Regex>,
        /// create the file if it does not exist
        create: bool = false,
        /// checks the new file before it replaces the old one; not in a dry run
        validate: Option<Validate>,
    }
}

keywords! {
    /// Which of several matching lines are replaced.
    pub enum Matches {
        /// The first one.
        First = "first",
        /// All of them.
        All = "all",
    }
}

keywords! {
    /// Where a new line goes.
    pub enum Position {
        /// Before everything else.
        Start = "start",
        /// After everything else.
        End = "end",
    }
}

/// The largest file that is changed.
const LARGEST: u64 = 16 << 20;

/// What the file needs.
#[derive(Debug, PartialEq, Eq)]
pub enum State {
    /// Nothing.
    Right,
    /// Its lines must change.
    Wrong,
    /// It does not exist.
    Missing,
}

impl Resource for Line {
    const NAME: &'static str = "line";
    type Provider = Offer;
    const PROVIDERS: &'static [Offer] = &[Offer::own("posix")];
    const DONE: &'static str = "is set";
    const IS_PATH: bool = true;
    type State = State;
    type Action = Ensure;

    fn check(read: &mut Self::Read, common: &Common, block: &Block<'_>) -> Result<()> {
        let path = read.path.as_deref().unwrap_or(&common.name);
        let key = if read.path.is_some() { "path" } else { "name" };
        if !path::is_absolute(path) {
            let text = format!("{key}: the path of the file must be absolute, found {path}");
            return Err(block.fault(key, text));
        }
        if read.line.is_none() && (read.ensure == Ensure::Present || read.pattern.is_none()) {
            return Err(block.fault("line", "line is required: the text of the line"));
        }
        if read.after.is_some() && read.before.is_some() {
            return Err(block.fault("before", "after and before cannot be used together"));
        }
        let known = read.line.as_ref().and_then(|line| line.0.known());
        known.map_or(Ok(()), |line| {
            check_text(line).map_err(|text| block.fault("line", text))
        })
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let path = self.path(cx);
        match host.stat(path)?.map(|found| found.kind) {
            None => Ok(State::Missing),
            Some(FileKind::Symlink) => {
                let target = host.read_link(path)?;
                Err(Error::invalid(format!(
                    "{path} is a symlink to {target}: manage the line in {target} itself"
                )))
            }
            Some(_) => {
                let text = host.read_unfollowed(path, LARGEST)?;
                let changed = self.edit()?.apply(&text);
                Ok(if changed.is_some() {
                    State::Wrong
                } else {
                    State::Right
                })
            }
        }
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Ensure> {
        match (seen, self.ensure) {
            (State::Right, _) | (State::Missing, Ensure::Absent) => None,
            (State::Wrong | State::Missing, ensure) => Some(ensure),
        }
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Ensure, host: &mut dyn Host) -> Result<Done> {
        let path = self.path(cx);
        self.foresee(cx, &self.ensure, host)?;
        let edit = self.edit()?;
        let change = |before: Option<&[u8]>| {
            let before = before.unwrap_or_default();
            Ok(edit.apply(before).unwrap_or_else(|| before.to_vec()))
        };
        let check = |host: &mut dyn Host, new: &str| match &self.validate {
            Some(validate) => validate.check(new, path, true, host),
            None => Ok(()),
        };
        let check: Option<&Check<'_>> = self.validate.as_ref().map(|_| &check as _);
        let attributes = Attributes {
            mode: host.stat(path)?.is_none().then_some(0o644),
            ..Attributes::default()
        };
        let written = host.write_checked(path, Content::Edited(&change), &attributes, check)?;
        let warnings = match written {
            Written::Atomically => Vec::new(),
            Written::InPlace => Vec::from([written_in_place(path)]),
        };
        Ok(Done {
            warnings,
            ..Done::default()
        })
    }

    fn foresee(&self, cx: &Context<'_, Self>, _: &Ensure, host: &dyn Host) -> Result<()> {
        let path = self.path(cx);
        if !self.create && host.stat(path)?.is_none() {
            let text = format!("file {path} does not exist: `create: true` creates it");
            return Err(Error::invalid(text).with_missing(path));
        }
        self.validate
            .as_ref()
            .map_or(Ok(()), |validate| validate.require_program(host))
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Ensure,
        host: &dyn Host,
    ) -> Option<Difference> {
        let path = self.path(cx);
        let before = host.read_unfollowed(path, LARGEST).unwrap_or_default();
        let after = Side::Bytes(self.edit().ok()?.apply(&before)?);
        let old = Side::of(path, host);
        Some(FileChange::new(path, old, after, false, host).into())
    }

    fn dry_run_message(action: &Ensure) -> Cow<'static, str> {
        match action {
            Ensure::Present => "Would have set the line".into(),
            Ensure::Absent => "Would have removed the line".into(),
        }
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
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
        Details::Metadata(fields.into_iter().flatten().collect())
    }
}

impl Line {
    fn path<'a>(&'a self, cx: &Context<'a, Self>) -> &'a str {
        self.path.as_deref().unwrap_or(&cx.common.name)
    }

    /// The change of the text.
    ///
    /// # Errors
    /// When the line, now evaluated, is more than one line.
    fn edit(&self) -> Result<Edit<'_>> {
        let line = self.line.as_ref().map(|line| &*line.0);
        line.map_or(Ok(()), check_text).map_err(Error::invalid)?;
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
            all: self.matches == Matches::All,
            place,
        })
    }
}

fn check_text(line: &str) -> Result<(), String> {
    if line.contains(['\n', '\r']) {
        return Err("line must be a single line; `file` with `into: block` manages several".into());
    }
    Ok(())
}
