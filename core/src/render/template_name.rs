//! Decides whether the argument of `template` or `jet` is the name of a file, or a template itself.
//!
//! A wrong guess would write the name of a template into the managed file. So what the author has
//! written as a path is always a path. Only computed text is a path just if that file exists.

use alloc::format;

use super::slips::find_word;
use super::{Env, whole_expression, without_texts};
use crate::error::{Error, Lint, Result, Severity};
use crate::host::FileKind;
use crate::names::Fuel;
use crate::text::path;

/// The code that calls a function.
#[derive(Clone, Copy, Default)]
pub(super) struct Caller<'a> {
    /// The expression or the template.
    pub(super) code: &'a str,
    /// The expression that is the whole `content` of a file, if that is being evaluated.
    content: &'a str,
    /// Whether that `content` has a line break after the expression.
    has_line_break: bool,
    /// Whether any part of the `content` of a file is being evaluated.
    pub(super) is_in_content: bool,
    /// Whether data may have supplied this code, or any code that has called it.
    pub(super) may_be_data: bool,
}

impl<'a> Env<'a> {
    /// This environment, for the functions that `code` calls.
    pub(super) fn in_code(mut self, code: &'a str) -> Self {
        self.caller.code = code;
        self
    }

    /// This environment, for evaluating `text` as the `content` of a file.
    pub(crate) fn for_content(mut self, text: &'a str) -> Self {
        self.caller.content = whole_expression(text).unwrap_or("");
        self.caller.has_line_break = text.ends_with('\n');
        self.caller.is_in_content = true;
        self
    }

    /// This environment, for the code of a template. `file` is its path, or `None` for inline text.
    pub(super) fn in_template(mut self, file: Option<&str>) -> Self {
        self.caller.may_be_data |= file.is_none();
        self.in_computed_path(file.filter(|file| !self.caller.has_literal(file)))
    }

    /// This environment, for templates whose path an expression has given, if there is such a path.
    pub(crate) fn in_computed_path(mut self, path: Option<&str>) -> Self {
        // Outside the manifest's folder, data could name a file that any user has written.
        self.caller.may_be_data |=
            path.is_some_and(|path| !path::is_local(path) || path.starts_with('~'));
        self
    }

    /// Whether `given` is the name of a file.
    #[inline(never)]
    pub(super) fn names_template(
        &self,
        given: &str,
        own_ending: &str,
        fuel: &Fuel,
    ) -> Result<bool> {
        if extension(given) == own_ending {
            return Ok(true);
        }
        if given.is_empty() || given.contains(['{', '[', '<', '\n']) {
            return Ok(false);
        }
        if is_template_name(given) || self.is_file_beside(given) {
            return Ok(true);
        }
        fuel.scan(self.caller.code.len())?;
        let may_be_path = given.contains(['/', '.']) && !given.contains(' ');
        let (severity, remedy) = if self.caller.has_literal(given) {
            if may_be_path || given.contains('/') {
                return Ok(true);
            }
            (Severity::FailsRun, "plain text needs no call")
        } else if may_be_path && self.caller.is_content() {
            if self.caller.has_part_of(given) || is_relative_path(given) {
                return Ok(true);
            }
            (
                Severity::Warning,
                "if it is meant as text, add + '' after the call",
            )
        } else {
            return Ok(false);
        };
        let text = format!("there is no template {given}, so that name is used as text; {remedy}");
        self.slip(
            Error::invalid(text)
                .named(Lint::UnevaluatedText)
                .with_severity(severity),
        );
        Ok(false)
    }

    /// Looks only inside the manifest's directory, so that data which happens to be the path of some
    /// other file stays text.
    fn is_file_beside(&self, given: &str) -> bool {
        let is_beside =
            !given.starts_with(['/', '~']) && !given.split('/').any(|part| part == "..");
        let files = self.files.filter(|_| is_beside);
        let found = files.and_then(|files| files.stat_target(&self.locate(given)).ok()?);
        found.is_some_and(|found| found.kind == FileKind::Regular)
    }
}

impl Caller<'_> {
    /// Whether the code spells `name` as a part of a path.
    pub(super) fn has_path_with(&self, name: &str) -> bool {
        find_word(self.code, &format!(".{name}")).is_some()
    }

    /// Whether the code passes `given` in quotes to `template` or `jet`, also through a pipe.
    fn has_literal(&self, given: &str) -> bool {
        self.code.match_indices(given).any(|(at, _)| {
            let before = self.code[..at].strip_suffix(QUOTES);
            let after = self.code[at + given.len()..].strip_prefix(QUOTES);
            before.zip(after).is_some_and(|(before, after)| {
                let function = before.trim_end_matches([' ', '\n', '(', ':']);
                let piped = after
                    .trim_start()
                    .strip_prefix('|')
                    .unwrap_or("")
                    .trim_start();
                FUNCTIONS
                    .iter()
                    .any(|name| function.ends_with(name) || piped.starts_with(name))
            })
        })
    }

    /// Whether the call is the whole `content`.
    fn is_content(&self) -> bool {
        let function = self.code.split('(').next().unwrap_or("").trim_end();
        self.code == self.content && FUNCTIONS.contains(&function) && self.code.ends_with(')')
    }

    /// Whether the content is one call of a function.
    fn is_only_call(&self) -> bool {
        self.code == self.content && self.is_one_call()
    }

    /// Whether the code calls only one function.
    pub(super) fn is_one_call(&self) -> bool {
        without_texts(self.code).matches('(').count() == 1
    }

    /// Whether the result of the only call is the whole file, so that nothing else can end its line.
    pub(super) fn is_whole_file(&self) -> bool {
        !self.has_line_break && self.is_content() && self.is_only_call()
    }

    /// Whether `given` was made from a literal that looks like a part of a path.
    fn has_part_of(&self, given: &str) -> bool {
        self.code.split(QUOTES).skip(1).step_by(2).any(|part| {
            let marks: &[char] = if self.code.contains('+') {
                &['/', '.']
            } else {
                &['/']
            };
            part.contains(marks) && given.contains(part) && !given.contains(':')
        })
    }
}

/// Whether a text looks like a relative path with a folder and an ending.
fn is_relative_path(text: &str) -> bool {
    text.contains('/')
        && !text.starts_with(['/', '~'])
        && !text.contains([':', '='])
        && extension(text).contains(char::is_alphabetic)
}

/// Common template file extensions. A name that ends in one is treated as a file, even if the file
/// does not exist.
const ENDINGS: [&str; 10] = [
    ".templ",
    ".tmpl",
    ".tpl",
    ".template",
    ".gotmpl",
    ".j2",
    ".jinja",
    ".jinja2",
    ".erb",
    ".epp",
];

/// Whether an argument of `template` or `jet` names a file, even if that file is missing.
pub(crate) fn is_template_name(given: &str) -> bool {
    ENDINGS.contains(&extension(given)) && !given.contains([' ', ':', '='])
}

/// The extension of a file name, with its dot.
pub(super) fn extension(given: &str) -> &str {
    let name = given.rsplit('/').next().unwrap_or(given);
    name.rfind('.')
        .and_then(|dot| name.get(dot..))
        .unwrap_or("")
}

const FUNCTIONS: [&str; 2] = ["template", "jet"];
const QUOTES: [char; 3] = ['\'', '"', '`'];
