//! Finds Jinja that was not translated. The ending of a file never changes its language, so in a
//! template file only text that the function would copy is a slip. `expr::division` finds `//`.

use alloc::format;

use super::template_name::extension;
use super::unevaluated::jinja_comment;
use super::{Env, scan};
use crate::error::expr::ExprFault;
use crate::error::{Error, Kind, Lint};
use crate::span::{Source, Span};

/// Whether a file has one of Jinja's endings.
pub(super) fn is_jinja(name: &str) -> bool {
    matches!(extension(name), ".j2" | ".jinja" | ".jinja2")
}

/// Adds a hint to the error for a bare variable in `file`, unless the error suggests a member already.
#[cold]
pub(super) fn with_hint(error: Error, file: &Source) -> Error {
    if let Kind::Expr(ExprFault::UnknownName(name, near)) = error.kind()
        && is_jinja(file.name())
        && !near.as_ref().is_some_and(|near| near.contains('.'))
        && !file.text().contains(&[name, "("].concat())
    {
        let hint = format!("a variable of Jinja is written Data.{name}");
        return error.with_hint(&hint);
    }
    error
}

impl Env<'_> {
    /// Warns of a file for `jet()` that has Jinja's braces, and no action that starts with `left`.
    #[inline(never)]
    pub(super) fn warn_of_jinja_braces(&self, file: &Source, left: &str) {
        if is_jinja(file.name()) && !file.text().contains(left) {
            let text = "jet() copies {{ }} as plain text: call template() instead, and write \
                        variables as {{ Data.NAME }}";
            // `{{ .Name }}` and `{{ $labels }}` are Go's, as in the files of Docker and Prometheus.
            let is_go = |at: usize| {
                let code = file.text()[at + 2..].trim_start_matches(['-', ' ']);
                code.starts_with(['.', '$'])
            };
            let mut braces = file.text().match_indices("{{").map(|(at, _)| at);
            self.warn_at(file, braces.find(|at| !is_go(*at)), text);
        }
    }

    /// Warns of a comment of Jinja in a file for `template()`.
    #[inline(never)]
    pub(super) fn warn_of_jinja_comment(&self, file: &Source) {
        if is_jinja(file.name()) {
            let text = "template() copies {# #} as plain text: remove the comment";
            self.warn_at(file, jinja_comment(file.text()), text);
        }
    }

    /// Warns of Jinja's `{{- x }}`, which negates here. A negation has no space after its sign.
    pub(super) fn warn_of_trim_mark(&self, text: &str, expression: &scan::Found) {
        if let Some(rest) = text[expression.outer.clone()].strip_prefix("{{-")
            && rest.starts_with(char::is_whitespace)
        {
            let site = Source::anonymous(&text[expression.inner.clone()]).at(Span::new(0, 1));
            let text = "{{- trims no white space, but negates: remove the -, or write {{ -VALUE }}";
            self.slip(Error::invalid(text).at(site).named(Lint::JinjaText));
        }
    }

    fn warn_at(&self, file: &Source, position: Option<usize>, text: &str) {
        if let Some(at) = position {
            let site = file.at(Span::new(at, at + 2));
            self.slip(Error::invalid(text).at(site).named(Lint::JinjaText));
        }
    }
}
