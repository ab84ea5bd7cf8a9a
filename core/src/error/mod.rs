//! The error type of this crate: what is wrong, where, and what the program was doing.
//!
//! The function that finds a fault creates the [`Kind`]. Each caller can add a position
//! ([`Error::at`]) and a context ([`Error::doing`]).

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

pub use gotmpl::GotmplFault;
pub use hiera::HieraFault;
pub use jet::JetFault;
pub use lint::{Allowed, Lint, Severity};
pub(crate) use missing::Lack;
pub use missing::LackKind;
pub use render::RenderFault;
pub(crate) use yaml::YamlFault;

use crate::span::{Location, with_member_names};

pub mod expr;
mod gotmpl;
mod hiera;
mod jet;
mod lint;
mod missing;
mod render;
mod yaml;

/// The result of a function that can fail.
pub type Result<T, E = Error> = core::result::Result<T, E>;

/// An error, with positions and contexts. It is as small as a pointer.
pub struct Error(Box<Inner>);

#[derive(Clone)]
struct Inner {
    kind: Kind,
    /// The positions, innermost first: in the expression, then in the manifest.
    sites: heapless::Vec<Location, TRAIL>,
    /// The contexts, innermost first: `resolving property command`, `in file#/etc/motd`.
    doing: heapless::Vec<Cow<'static, str>, TRAIL>,
    /// The missing thing that caused the error.
    missing: Option<Lack>,
    /// See [`Error::or_missing`].
    alternatives: Vec<Lack>,
    /// The property that is wrong, if the error has no position yet.
    property: Option<&'static str>,
    /// The output of the command that failed, or a hint. It is printed at the end of the message.
    output: String,
    /// What fails, if this error is reported as a slip.
    severity: Severity,
    /// The name by which a manifest can allow this slip.
    lint: Option<Lint>,
    /// The other properties that the wrong property does not go with.
    clashes: &'static [&'static str],
    /// The properties that the wrong property needs.
    needs: &'static [&'static str],
    /// Whether a resource lacks an `ensure` that it must have.
    lacks_ensure: bool,
    /// See [`Error::temporary_if`].
    is_temporary: bool,
    /// The message without its advice to give a default.
    brief: Option<String>,
    /// Whether a file could not be decrypted for lack of a key or a program.
    is_locked: bool,
    /// Whether a source was reached, but its content cannot be used.
    is_bad_content: bool,
    /// Whether ccm has refused a file because another user could have written it.
    is_untrusted: bool,
    /// The name in a refused `lookup('env', NAME)`.
    refused_variable: Option<String>,
}

/// The maximum number of positions, and of contexts, that an error keeps. More would only clutter
/// the message.
const TRAIL: usize = 8;

/// What is missing if a command of a template fails.
const ANSWER: &str = "the answer of a command";

/// The kind of an [`Error`].
///
/// Each language and format has its own enum in this module. Input errors that are only reported,
/// and never matched on, use [`Kind::Invalid`].
#[derive(Debug, Clone, PartialEq)]
pub enum Kind {
    /// A mistake in the input. The text starts with a lower-case letter, has no full stop, and says
    /// what to do.
    Invalid(String),
    /// A limit of the program was exceeded. The text names the limit.
    Limit(String),
    /// An operation of the host failed.
    System(System),
    /// A mistake in a Go template.
    Gotmpl(GotmplFault),
    /// A mistake in a jet template.
    Jet(JetFault),
    /// A function for templates failed, or a value cannot become text.
    Render(RenderFault),
    /// A mistake in hierarchical data.
    Hiera(HieraFault),
    /// A mistake in a YAML document.
    Yaml(YamlFault),
    /// A mistake in an expression.
    Expr(expr::ExprFault),
}

/// An operation of the host that failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct System {
    /// The operation: `open`, `rename`, `run`.
    pub operation: &'static str,
    /// The path or the command.
    pub object: String,
    /// The cause.
    pub cause: Cause,
    /// The operating system's description of the cause, such as `permission denied`.
    pub text: String,
}

/// The causes that the program handles differently.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// `ENOENT`
    NotFound,
    /// `EEXIST`
    Exists,
    /// `EACCES`, `EPERM`
    Denied,
    /// `EROFS`
    ReadOnly,
    /// `EBUSY`
    Busy,
    /// `EXDEV`
    CrossDevice,
    /// `ENOTDIR`
    NotDirectory,
    /// `EISDIR`
    IsDirectory,
    /// `ENOTEMPTY`
    NotEmpty,
    /// `ELOOP`: a symlink that must not be followed
    Symlink,
    /// `ENOSPC`, `EDQUOT`
    Full,
    /// `ENOTSUP`, `EOPNOTSUPP`, `ENOSYS`
    Unsupported,
    /// A time limit was exceeded.
    TimedOut,
    /// This process was asked to stop by INT or TERM.
    Stopped,
    /// Any other cause.
    Other,
}

impl Error {
    /// An error without a position.
    #[cold]
    pub fn new(kind: Kind) -> Self {
        Self(Box::new(Inner {
            kind,
            sites: heapless::Vec::new(),
            doing: heapless::Vec::new(),
            missing: None,
            alternatives: Vec::new(),
            property: None,
            output: String::new(),
            severity: Severity::FailsCheck,
            lint: None,
            clashes: &[],
            needs: &[],
            lacks_ensure: false,
            is_temporary: false,
            brief: None,
            is_locked: false,
            is_bad_content: false,
            is_untrusted: false,
            refused_variable: None,
        }))
    }

    /// A mistake in the input.
    #[cold]
    pub fn invalid(text: impl Into<String>) -> Self {
        Self::new(Kind::Invalid(text.into()))
    }

    /// A limit that was exceeded.
    #[cold]
    pub fn limit(text: impl Into<String>) -> Self {
        Self::new(Kind::Limit(text.into()))
    }

    /// Adds `site` as the next outer position, unless `site` is in an internal document.
    #[must_use]
    pub fn at(mut self, site: Location) -> Self {
        if site.source.is_public() {
            // If the list is full, the outer positions are left out.
            let _ = self.0.sites.push(site);
        }
        self
    }

    /// Applies `change` to the error's message, contexts and output, for example to hide secrets.
    #[must_use]
    pub(crate) fn reworded(self, change: impl Fn(&str) -> String) -> Self {
        self.reworded_by(&change)
    }

    fn reworded_by(mut self, change: &dyn Fn(&str) -> String) -> Self {
        let text = self.0.kind.to_string();
        let changed = change(&text);
        if changed != text {
            self.0.kind = Kind::Invalid(changed);
        }
        for context in &mut self.0.doing {
            *context = change(context).into();
        }
        self.0.brief = self.0.brief.as_deref().map(change);
        if !self.0.output.is_empty() {
            self.0.output = change(&self.0.output);
        }
        self
    }

    /// Replaces all positions with `site`. Used when the failing text is embedded in another
    /// source.
    #[must_use]
    pub(crate) fn moved_to(mut self, site: Location) -> Self {
        self.0.sites.clear();
        self.at(site)
    }

    /// Adds a context, such as `resolving property command`.
    #[must_use]
    pub fn doing(mut self, what: impl Into<Cow<'static, str>>) -> Self {
        // If the list is full, the outer contexts are left out.
        let _ = self.0.doing.push(what.into());
        self
    }

    /// Records which property caused an error while the resource was running, so that the engine
    /// can add that property's position.
    #[must_use]
    pub fn about(mut self, property: &'static str) -> Self {
        self.0.property = Some(property);
        self
    }

    /// The property that is wrong, if it is known.
    #[must_use]
    pub(crate) fn property(&self) -> Option<&'static str> {
        self.0.property
    }

    /// Adds the output of the command that failed. Messages show it last, because it can be long.
    #[must_use]
    pub(crate) fn with_output(mut self, output: impl Into<String>) -> Self {
        self.0.output = output.into();
        self
    }

    /// Appends `hint` to the message, after the position.
    #[must_use]
    pub fn with_hint(mut self, hint: &str) -> Self {
        self.0.output.push_str("; ");
        self.0.output.push_str(hint);
        self
    }

    /// Adds the name of a path, program, user or service that does not exist.
    #[cold]
    pub fn lacking(mut self, kind: LackKind, name: &str) -> Self {
        self.0.missing = Some(Lack::new(kind, name));
        self
    }

    /// As [`Error::missing`], with the kind.
    pub(crate) fn lack(&self) -> Option<Lack> {
        self.0
            .missing
            .clone()
            .or_else(|| self.missing().map(Lack::parse))
    }

    /// The name of a path, program, user or service that does not exist, if that is the error.
    #[must_use]
    pub fn missing(&self) -> Option<&str> {
        match (&self.0.missing, &self.0.kind) {
            (Some(lack), _) => Some(&lack.text),
            (None, Kind::System(system)) if system.cause == Cause::NotFound => Some(&system.object),
            _ => None,
        }
    }

    /// Adds something else that would supply what is [missing](Error::missing), such as a path at
    /// which a program was sought.
    pub(crate) fn or_missing(mut self, kind: LackKind, name: &str) -> Self {
        self.0.alternatives.push(Lack::new(kind, name));
        self
    }

    /// The names that [`Error::or_missing`] has added.
    pub(crate) fn alternatives(&self) -> &[Lack] {
        &self.0.alternatives
    }

    /// Makes this error a slip of the kind `lint`, with the usual severity of that kind.
    #[must_use]
    pub fn named(mut self, lint: Lint) -> Self {
        self.0.lint = Some(lint);
        self.with_severity(lint.severity())
    }

    /// Sets what fails if this error is reported as a slip.
    #[must_use]
    pub fn with_severity(mut self, severity: Severity) -> Self {
        self.set_severity(severity);
        self
    }

    pub(crate) fn set_severity(&mut self, severity: Severity) {
        self.0.severity = severity;
    }

    /// Lowers the severity to `most`, unless it is lower already.
    pub(crate) fn limit_severity(&mut self, most: Severity) {
        self.0.severity = self.0.severity.min(most);
    }

    /// What fails if this error is reported as a slip.
    #[must_use]
    pub(crate) fn severity(&self) -> Severity {
        self.0.severity
    }

    /// The name by which a manifest can allow this slip.
    #[must_use]
    pub fn lint(&self) -> Option<Lint> {
        self.0.lint
    }

    /// Whether this slip is an error in a run, and not a warning.
    #[must_use]
    pub fn is_fatal(&self) -> bool {
        self.0.severity >= Severity::FailsResource
    }

    /// Whether `strict` refuses this slip: a missing name, or a slip that cannot be allowed.
    #[must_use]
    pub(crate) fn breaks_strict(&self) -> bool {
        matches!(self.0.lint, None | Some(Lint::MissingName))
    }

    /// Lets a run go on after this slip, if it is only a warning.
    ///
    /// # Errors
    /// The slip, if it is fatal, or if the manifest `is_strict` and refuses it.
    pub fn tolerate(&self, is_strict: bool) -> Result<()> {
        if self.is_fatal() {
            return Err(self.copy());
        }
        if is_strict && self.breaks_strict() {
            return Err(self.copy().doing("strict"));
        }
        Ok(())
    }

    /// Returns a copy of the error.
    #[must_use]
    pub fn copy(&self) -> Self {
        Self(self.0.clone())
    }

    /// Notes whether a server was not reached or not ready, so that a later attempt may succeed.
    #[must_use]
    pub fn temporary_if(mut self, is_temporary: bool) -> Self {
        self.0.is_temporary = is_temporary;
        self
    }

    /// See [`Error::temporary_if`].
    #[must_use]
    pub fn is_temporary(&self) -> bool {
        self.0.is_temporary
    }

    /// The kind of this error.
    #[must_use]
    pub fn kind(&self) -> &Kind {
        &self.0.kind
    }

    /// The positions, innermost first.
    #[must_use]
    pub fn sites(&self) -> &[Location] {
        &self.0.sites
    }

    /// The contexts, innermost first.
    #[must_use]
    pub fn contexts(&self) -> &[Cow<'static, str>] {
        &self.0.doing
    }
}

// Code that decides by an error uses these accessors, so that rewording a message changes no run.
impl Error {
    /// Marks a failure to decrypt a file that may be intact.
    #[must_use]
    pub fn locked(mut self) -> Self {
        self.0.is_locked = true;
        self
    }

    /// Whether a file could not be decrypted for lack of a key or a program.
    #[must_use]
    pub fn is_locked(&self) -> bool {
        self.0.is_locked
    }

    /// Marks an error in the content of a source that was reached.
    #[must_use]
    pub fn bad_content(mut self) -> Self {
        self.0.is_bad_content = true;
        self
    }

    /// Whether a source was reached, but its content cannot be used.
    #[must_use]
    pub(crate) fn is_bad_content(&self) -> bool {
        self.0.is_bad_content
    }

    /// Marks the refusal of a file that another user could have written.
    #[must_use]
    pub fn untrusted(mut self) -> Self {
        self.0.is_untrusted = true;
        self
    }

    /// Whether ccm has refused a file because another user could have written it.
    #[must_use]
    pub fn is_untrusted(&self) -> bool {
        self.0.is_untrusted
    }

    /// Marks the failure of a command of `output()` or `succeeds()`. Its answer counts as
    /// [missing](Error::missing), since an earlier resource may have yet to bring it about.
    pub(crate) fn failed_command(self) -> Self {
        self.lacking(LackKind::Other, ANSWER)
    }

    /// See [`Error::failed_command`].
    pub(crate) fn is_failed_command(&self) -> bool {
        self.missing() == Some(ANSWER)
    }

    /// Marks the refusal of `lookup('env', name)`.
    pub(crate) fn refusing_variable(mut self, name: &str) -> Self {
        self.0.refused_variable = Some(name.into());
        self
    }

    /// The name in a refused `lookup('env', NAME)`, if that is the error.
    pub(crate) fn refused_variable(&self) -> Option<&str> {
        self.0.refused_variable.as_deref()
    }

    /// Records the other properties that the wrong property does not go with.
    pub(crate) fn clashing_with(mut self, properties: &'static [&'static str]) -> Self {
        self.0.clashes = properties;
        self
    }

    /// Whether the wrong property does not go with `property`.
    pub(crate) fn clashes_with(&self, property: &str) -> bool {
        self.0.clashes.contains(&property)
    }

    /// Records the properties that the wrong property needs.
    pub(crate) fn needing(mut self, properties: &'static [&'static str]) -> Self {
        self.0.needs = properties;
        self
    }

    /// Whether the wrong property needs `property`.
    pub(crate) fn needs(&self, property: &str) -> bool {
        self.0.needs.contains(&property)
    }

    /// Marks the error of a resource that lacks the required `property`.
    pub(crate) fn requiring(mut self, property: &str) -> Self {
        self.0.lacks_ensure = property == "ensure";
        self
    }

    /// Whether a resource lacks an `ensure` that it must have.
    pub(crate) fn lacks_ensure(&self) -> bool {
        self.0.lacks_ensure
    }

    /// Whether an expression would fail in this way with any data.
    pub(crate) fn is_in_code(&self) -> bool {
        match self.kind() {
            Kind::Expr(expr::ExprFault::UnknownName(..)) => true,
            Kind::Expr(fault) => fault.code().starts_with("syntax"),
            _ => false,
        }
    }

    /// A missing value, followed by advice that [`Error::without_advice`] can remove.
    pub(crate) fn advising(text: String, advice: &str) -> Self {
        let mut error = Self::invalid([&text, "; ", advice].concat());
        error.0.brief = Some(text);
        error
    }

    /// Removes the advice to give a missing value a default.
    pub(crate) fn without_advice(mut self) -> Self {
        if let Some(text) = self.0.brief.take() {
            self.0.kind = Kind::Invalid(text);
        }
        self
    }

    /// The innermost position that lies in a named file, narrowed to the failing expression if
    /// there is one.
    pub(crate) fn place(&self) -> Option<Location> {
        let mut expression = None;
        for site in self.sites() {
            if !site.source.name().is_empty() {
                return Some(expression.map_or_else(|| site.clone(), |inner| site.narrowed(inner)));
            }
            expression = Some(site);
        }
        None
    }
}

/// Prints the contexts (outermost first), the message, and the position in parentheses. Hints and
/// the output of a failed command follow, and a slip ends with its name.
impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for context in self.0.doing.iter().rev() {
            write!(f, "{}: ", with_member_names(context))?;
        }
        f.write_str(&with_member_names(&self.0.kind.to_string()))?;
        // For a multi-line template, also print the position inside it, since the file position may
        // only point to its start.
        let is_below = |site: &Location| site.source.name().is_empty() && site.position().line > 1;
        match (self.0.sites.first(), &self.place()) {
            (Some(inner), Some(site)) if is_below(inner) => write!(f, " ({inner}) at {site}")?,
            (_, Some(site)) | (Some(site), None) => write!(f, " ({site})")?,
            (None, None) => {}
        }
        f.write_str(&self.0.output)?;
        self.lint()
            .map_or(Ok(()), |lint| write!(f, " [{}]", lint.name()))
    }
}

/// Prints the same text as `Display`, so that `unwrap` failures in tests are readable.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl core::error::Error for Error {}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Invalid(text) | Self::Limit(text) => f.write_str(text),
            Self::System(System {
                operation,
                object,
                text,
                ..
            }) => write!(f, "{operation} {object}: {text}"),
            Self::Jet(fault) => fault.fmt(f),
            Self::Gotmpl(fault) => fault.fmt(f),
            Self::Render(fault) => fault.fmt(f),
            Self::Hiera(fault) => fault.fmt(f),
            Self::Yaml(fault) => fault.fmt(f),
            Self::Expr(fault) => fault.fmt(f),
        }
    }
}

impl From<RenderFault> for Error {
    #[cold]
    fn from(fault: RenderFault) -> Self {
        let brief = fault.missing_value();
        let mut error = Self::new(Kind::Render(fault));
        error.0.brief = brief;
        error
    }
}

impl From<Kind> for Error {
    #[cold]
    fn from(kind: Kind) -> Self {
        Self::new(kind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::span::{Source, Span};
    use alloc::format;

    #[test]
    fn the_contexts_come_before_the_fault() {
        let site = Source::anonymous("Facst.port").at(Span::new(0, 5));
        let error = Error::invalid("unknown name Facst")
            .at(site)
            .doing("resolving field command")
            .doing("exec#x");
        assert_eq!(
            format!("{error}"),
            "exec#x: resolving field command: unknown name Facst (1:1)"
        );
    }

    #[test]
    fn an_error_is_as_small_as_a_pointer() {
        assert_eq!(size_of::<Error>(), size_of::<usize>());
    }
}
