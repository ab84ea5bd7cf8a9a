//! Evaluates the expressions in text and in the fields of resources.
//!
//! A [`World`] holds the values that templates can use: facts, data and environment variables. It
//! is created once for a manifest or a hierarchy. An [`Env`] combines a world with the machine that
//! `file()` and `now()` use. It only holds references, so it is created when it is needed:
//!
//! ```
//! use ccm_core::render::{Env, World};
//! use ccm_core::value::json;
//!
//! let world = World::sandbox(json::parse(r#"{"os": {"family": "debian"}, "cpus": 4}"#)?);
//! let env = Env::confined(&world);
//! assert_eq!(env.text("os:{{ Facts.os.family }}")?, "os:debian");
//! assert_eq!(env.typed(" ${ Facts.cpus } ")?, 4_i64.into());
//! assert!(env.condition("Facts.cpus > 2")?);
//! # Ok::<(), ccm_core::Error>(())
//! ```
//!
//! Everything is evaluated once: the result of an expression is never scanned for expressions
//! again. The expressions of a hierarchy get an `Env` without a machine, so they cannot read files
//! or the network. Of this module's functions, they can call only those that need no machine.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

pub(crate) use absent::variable_of;
pub(crate) use ciphertext::Ciphertext;
pub use ciphertext::has_ciphertext;
pub(crate) use commands::{Commands, Permission, Permit, needs_bash};
pub(crate) use each::Entry;
pub(crate) use early::Early;
pub(crate) use evaluated::{Evaluated, Paths};
pub use field::{Field, Template};
pub use files::{FileTemplates, Language};
pub(crate) use flaws::Flaws;
pub(crate) use flaws::{Flaw, Mark, Suspect};
pub(crate) use foreign::{TextKind, argument_warning, script_argument};
pub(crate) use functions::is_function;
pub(crate) use machine::OfMachine;
pub(crate) use nearest::Known;
pub use nearest::meant_fact;
pub(crate) use quoted_code::slip_in_condition;
use reads::MarkedReads;
pub(crate) use reboot::running_kernel;
pub(crate) use scan::without_texts;
pub(crate) use scan::{expressions, has_expression, literal};
pub(crate) use scan::{is_plain, mistake_in};
pub(crate) use slips::{Slip, Slips};
pub(crate) use target::Target;
pub(crate) use template_name::is_template_name;
pub(crate) use tree::literals;
pub(crate) use tree::templates_in;
pub(crate) use unevaluated::{
    conflict_marker, copied_code, foreign_lookup, text_of, unclosed, undelimited, value_mistake,
};
pub(crate) use whole::{whole_expression, with_line_break};
pub(crate) use world::{Layer, Shared};
pub use world::{Missing, World};

use self::compile::cached;
use self::template_name::Caller;
use self::world::Nil;
use crate::error::expr::ExprFault;
use crate::error::{Error, Kind, Result};
use crate::expr::Program;
use crate::host::{Accounts, Clock, Files, Host, Network};
use crate::names::{Fuel, Scope};
use crate::span::{Source, Span};
use crate::text::path;
use crate::value::show::{append_bounded, reserve};
use crate::value::{ChangedNumber, Value, refused_lookup};

mod absent;
mod checkout;
mod ciphertext;
mod commands;
mod compile;
mod conditions;
mod each;
mod early;
mod evaluated;
mod fact_values;
mod field;
mod files;
mod flaws;
mod foreign;
mod functions;
mod glob;
mod ipaddr;
mod jet_comments;
mod jinja;
mod keys;
mod lists;
mod machine;
mod made;
mod nearest;
mod numbers;
mod printf;
mod quoted_code;
mod reads;
mod reboot;
mod registrations;
mod renamed;
mod scan;
mod shared;
mod slips;
mod sprig;
mod stand_in;
mod target;
mod template_name;
mod tree;
mod unevaluated;
mod watch;
mod whole;
mod world;

/// The evaluation environment: the variables of a [`World`], and the parts of the machine that
/// expressions can read.
#[derive(Clone, Copy)]
pub struct Env<'a> {
    world: &'a World,
    entry: Option<&'a Entry>,
    /// The variables, if they differ from those of the world and the entry.
    variables: Option<&'a [(&'static str, Value)]>,
    caller: Caller<'a>,
    /// Whether a list can be printed into text without a warning.
    allows_lists: bool,
    /// Whether a resulting list or map is only passed on, so that its values are not read yet.
    passes_on: bool,
    /// Whether the text is a level of a hierarchy.
    is_level: bool,
    files: Option<&'a dyn Files>,
    network: Option<&'a dyn Network>,
    clock: Option<&'a dyn Clock>,
    accounts: Option<&'a dyn Accounts>,
    machine: Option<&'a dyn Host>,
}

/// The result of a text with expressions. Making a value copies a filled text, so a caller with a
/// large template drops that first.
enum Output {
    Value(Value),
    Filled(String),
}

impl Output {
    fn into_value(self) -> Value {
        match self {
            Self::Value(value) => value,
            Self::Filled(text) => text.into(),
        }
    }
}

impl<'a> Env<'a> {
    /// Creates an environment in which all functions are available.
    #[must_use]
    #[inline(never)] // A call is smaller than this code.
    pub fn new(world: &'a World, host: &'a dyn Host) -> Self {
        Self {
            world,
            entry: None,
            variables: None,
            caller: Caller::default(),
            allows_lists: false,
            passes_on: false,
            is_level: false,
            files: Some(host),
            network: Some(host),
            clock: Some(host),
            accounts: Some(host),
            machine: Some(host),
        }
    }

    /// Replaces `~` at the start of a path by the home directory of the user of this process, and
    /// `~name` by that of another user. `None` if the path does not start with `~`, or the user is
    /// unknown.
    #[must_use]
    pub(crate) fn at_home(&self, path: &str) -> Option<String> {
        let below = path.strip_prefix('~')?;
        let (user, rest) = below.split_once('/').unwrap_or((below, ""));
        if self.is_for_target() {
            return Some(Target::home(user, rest));
        }
        let accounts = self.accounts?;
        let uid = if user.is_empty() {
            accounts.current().0
        } else {
            accounts.user(user).ok()??
        };
        Some(path::join(&[&accounts.home(uid)?, rest]))
    }

    /// The full path of a file: `~` is a home directory, and a relative path starts at the
    /// directory of the manifest. A path that escapes the manifest's archive resolves to a
    /// nonexistent file.
    #[must_use]
    pub(crate) fn locate(&self, path: &str) -> String {
        self.at_home(path)
            .unwrap_or_else(|| self.world.locate(path))
    }

    /// As [`Env::locate`], but a path that leads out of the archive is an error.
    pub(crate) fn find(&self, path: &str) -> Result<String> {
        if !path.starts_with(['/', '~']) && path.contains("..") {
            self.world.folder.find(path)?;
        }
        Ok(self.locate(path))
    }

    /// Creates an environment without access to files, the network or a clock. It provides only
    /// `lookup` and `shellQuote`.
    #[must_use]
    pub fn confined(world: &'a World) -> Self {
        Self {
            world,
            entry: None,
            variables: None,
            caller: Caller::default(),
            allows_lists: false,
            passes_on: false,
            is_level: false,
            files: None,
            network: None,
            clock: None,
            accounts: None,
            machine: None,
        }
    }

    /// Like `confined`, but adds a clock with time zones. Used to evaluate hierarchies.
    #[must_use]
    pub fn timed(world: &'a World, clock: &'a dyn Clock) -> Self {
        Self {
            world,
            entry: None,
            variables: None,
            caller: Caller::default(),
            allows_lists: false,
            passes_on: false,
            is_level: false,
            files: None,
            network: None,
            clock: Some(clock),
            accounts: None,
            machine: None,
        }
    }

    /// This environment, for results that other code will read: data, or the entries of `each`.
    pub(crate) fn passing_on(self, passes_on: bool) -> Self {
        Self { passes_on, ..self }
    }

    /// The files of the machine, if expressions may read them.
    #[must_use]
    pub(crate) fn files(&self) -> Option<&'a dyn Files> {
        self.files
    }

    /// Returns an environment for the same machine with the variables of `world`.
    #[must_use]
    pub(crate) fn in_world<'w>(&self, world: &'w World) -> Env<'w>
    where
        'a: 'w,
    {
        Env {
            world,
            variables: None,
            ..*self
        }
    }

    /// The facts, data and environment variables that expressions can read.
    #[must_use]
    pub fn world(&self) -> &'a World {
        self.world
    }

    /// Evaluates a text. If it consists of one expression, apart from white space, the result is
    /// the value of that expression. Otherwise it is text.
    ///
    /// # Errors
    /// The error of an expression, with its place in the expression.
    pub fn typed(&self, text: &str) -> Result<Value> {
        self.typed_with(text, &Pass::new(&Fuel::new(), Printed::AsNil))
    }

    /// As [`Env::typed`], with fuel that all texts of a document share.
    ///
    /// # Errors
    /// As [`Env::typed`].
    pub(crate) fn typed_from(&self, text: &str, fuel: &Fuel) -> Result<Value> {
        let value = self.typed_with(text, &Pass::of_other(fuel, Printed::AsNil))?;
        // Charge for the fully expanded size: a value with shared parts is small now, but costs its
        // full size when it is traversed later.
        fuel.allocate(usize::try_from(value.extent().weight).unwrap_or(usize::MAX))?;
        Ok(value)
    }

    /// As [`Env::typed_from`], for a template in data.
    pub(crate) fn data_value(&self, text: &str, fuel: &Fuel) -> Result<Value> {
        let result = self.passing_on(true).typed_from(text, fuel);
        result.or_else(|fault| refused_lookup::marker_for(&fault).ok_or(fault))
    }

    /// As [`Env::typed`], but it is an error to print null into text. A text that consists of one
    /// expression can still result in null.
    ///
    /// # Errors
    /// As [`Env::strict_text`].
    pub fn strict_typed(&self, text: &str) -> Result<Value> {
        self.typed_with(text, &Pass::new(&Fuel::new(), Printed::Refused))
    }

    /// Replaces the expressions in a text by their results. Null is printed as `<nil>`.
    ///
    /// # Errors
    /// As [`Env::typed`].
    pub fn text(&self, text: &str) -> Result<String> {
        Ok(self
            .filled(text, &Pass::new(&Fuel::new(), Printed::AsNil))?
            .text)
    }

    /// As [`Env::text`], but it is an error to print null. The fields of resources use this.
    ///
    /// # Errors
    /// As [`Env::typed`], and if an expression results in null.
    pub fn strict_text(&self, text: &str) -> Result<String> {
        Ok(self
            .filled(text, &Pass::new(&Fuel::new(), Printed::Refused))?
            .text)
    }

    /// Evaluates a level of a hierarchy. Returns its text, and whether the level is used: at least
    /// one expression must result in something other than null or empty text. Without expressions,
    /// the text must not be empty. A path from `Facts` is null once a key or an item is missing.
    ///
    /// # Errors
    /// As [`Env::typed`].
    pub fn matched(&self, text: &str, fuel: &Fuel) -> Result<(String, bool)> {
        let filled = self.level(text, fuel)?;
        Ok((filled.text, filled.matched))
    }

    /// Like [`Env::matched`], but also reports whether a list or map was printed.
    pub(crate) fn level(&self, text: &str, fuel: &Fuel) -> Result<Filled> {
        let mut env = self.allowing_lists();
        env.is_level = true;
        env.drop_numbers(true);
        let filled = env.filled(text, &Pass::of_other(fuel, Printed::AsNil))?;
        let numbers = env.numbers_read();
        Ok(Filled { numbers, ..filled })
    }

    /// Evaluates an expression without braces that must result in a boolean: `if` and `unless` of a
    /// resource.
    ///
    /// # Errors
    /// As [`Env::typed`], and if the result is not a boolean.
    pub fn condition(&self, expression: &str) -> Result<bool> {
        self.begin_evaluation();
        let fuel = Fuel::new();
        let env = self.in_code(expression);
        let scope = env.scope(&fuel);
        let compile = |source: &Source| Program::compile_bool(source, &scope);
        cached(&self.compiled().conditions, expression, &compile)
            .map_err(|fault| conditions::explain_invalid(fault, expression))?
            .evaluate_bool(&scope)
            .map_err(|fault| self.explain_failed(fault, expression))
            .inspect_err(|_| self.excuse_unknown_data(expression))
    }

    /// Evaluates an expression without braces.
    ///
    /// # Errors
    /// As [`Env::typed`].
    pub fn evaluate(&self, expression: &str) -> Result<Value> {
        self.evaluate_with(expression, &Fuel::new())
    }

    fn evaluate_with(&self, expression: &str, fuel: &Fuel) -> Result<Value> {
        self.begin_evaluation();
        let env = self.in_code(expression);
        let scope = env.scope(fuel);
        let compile = |source: &Source| Program::compile(source, &scope);
        cached(&self.compiled().programs, expression, &compile)?
            .evaluate_value(&scope)
            .map_err(|fault| self.suggest_path(fault))
            .inspect_err(|_| self.excuse_unknown_data(expression))
    }

    /// Adds a "did you mean" hint to a failed member access, such as `Facts.os.family` when
    /// `Facts.os` does not exist.
    #[cold]
    fn suggest_path(&self, fault: Error) -> Error {
        let (Kind::Expr(ExprFault::Fetch(..)), Some(site)) = (fault.kind(), fault.sites().first())
        else {
            return fault;
        };
        let before = site.source.text().get(..site.span.end as usize);
        let is_end = |letter: char| !(letter.is_alphanumeric() || "._-".contains(letter));
        let path = before.unwrap_or_default().rsplit(is_end).next();
        let path = path.unwrap_or_default();
        let similar = self
            .nearest_to(path)
            .map(|nearest| format!("did you mean {nearest}?"));
        match self.advice_for_role(path).or(similar) {
            Some(hint) => fault.with_hint(&hint),
            None => fault,
        }
    }

    fn typed_with(&self, text: &str, pass: &Pass<'_>) -> Result<Value> {
        self.output_of(text, pass).map(Output::into_value)
    }

    fn output_of(&self, text: &str, pass: &Pass<'_>) -> Result<Output> {
        let (found, reads) = (expressions(text)?, &self.world.slips.secret_reads);
        let count = reads.count();
        let output = match found.as_slice() {
            [] => Output::Value(text.into()),
            [only] if text.get(only.outer.clone()) == Some(text.trim()) => {
                Output::Value(self.evaluate_found(text, only, pass)?)
            }
            _ => Output::Filled(self.fill(text, &found, pass)?.text),
        };
        Ok(match output {
            // An expression marks its own result.
            Output::Filled(text) if reads.count() != count => {
                Output::Value(reads.marked(&text.into(), count, false))
            }
            output => output,
        })
    }

    fn filled(&self, text: &str, pass: &Pass<'_>) -> Result<Filled> {
        self.fill(text, &expressions(text)?, pass)
    }

    fn fill(&self, text: &str, found: &[scan::Found], pass: &Pass<'_>) -> Result<Filled> {
        if found.is_empty() {
            return Ok(Filled {
                text: text.to_owned(),
                matched: !text.is_empty(),
                ..Filled::default()
            });
        }
        let mut filled = Filled::default();
        let mut plain = 0;
        let may_grow = |from: usize, to: usize| {
            pass.fuel.scan(to - from)?;
            pass.fuel.grow(from, to)
        };
        for expression in found {
            let earlier = self.world.slips.len();
            let value = self.evaluate_found(text, expression, pass)?;
            let before = text.get(plain..expression.outer.start).unwrap_or("");
            plain = expression.outer.end;
            match &value {
                Value::Null => self.null_in_text(text, expression, pass, earlier)?,
                Value::List(_) | Value::Map(_) if pass.null == Printed::OnlyScalars => {
                    whole::as_text(&value)?;
                }
                Value::List(_) | Value::Map(_) => {
                    filled.matched = true;
                    filled.collection = Some(value.kind());
                }
                Value::Text(text) => filled.matched |= !text.is_empty(),
                _ => filled.matched = true,
            }
            reserve(&mut filled.text, before.len(), &may_grow)?;
            filled.text.push_str(before);
            match &value {
                Value::Text(text) => {
                    reserve(&mut filled.text, text.len(), &may_grow)?;
                    filled.text.push_str(text);
                }
                other => append_bounded(&mut filled.text, other, &may_grow)?,
            }
            if matches!(value, Value::List(_) | Value::Map(_)) {
                self.world.slips.secret_reads.note_all(&value);
                self.collection_in_text(&value, text, expression, pass);
            }
        }
        filled.text.push_str(text.get(plain..).unwrap_or(""));
        Ok(filled)
    }

    fn evaluate_found(
        &self,
        text: &str,
        expression: &scan::Found,
        pass: &Pass<'_>,
    ) -> Result<Value> {
        let inner = text.get(expression.inner.clone()).unwrap_or("");
        let earlier = self.world.slips.len();
        let result = self.evaluate_hiding(inner, pass.fuel);
        self.conclude(result, text, expression, pass, earlier)
    }

    /// Refuses ciphertext and refused lookups, and adds the position of an expression to its error
    /// and to all but the `earlier` slips. Kept apart, so that nested templates need little stack.
    #[inline(never)]
    fn conclude(
        &self,
        result: Result<Value>,
        text: &str,
        expression: &scan::Found,
        pass: &Pass<'_>,
        earlier: usize,
    ) -> Result<Value> {
        let slips = &self.world.slips;
        let code = text.get(expression.inner.clone()).unwrap_or("");
        self.end_expression(code, result.as_ref().ok());
        if let Ok(value) = &result {
            self.warn_of_trim_mark(text, expression);
            slips.ciphertext.refuse_in_value(value)?;
            self.count_text(value.as_text().map_or(0, str::len));
            // A value of data that is only an unset variable may still be tested.
            let is_passed_on = || self.passes_on && expression.outer.len() == text.trim().len();
            if let Some(result) = value.as_text()
                && !(result.is_empty() && is_passed_on())
            {
                slips.printed(earlier, result);
            }
            match value {
                Value::Text(result) if result.is_empty() => self.printed_nothing(code, &|| {
                    Source::anonymous(code).at(Span::new(0, code.len()))
                }),
                Value::Text(result) => self.converted_numbers(result, code),
                Value::Int(_) | Value::Float(_) if !is_passed_on() => {
                    let before = text.get(..expression.outer.start).unwrap_or("");
                    self.printed_number(value, code, before);
                }
                _ => {}
            }
        }
        let result = result.and_then(|value| match value {
            Value::List(_) | Value::Map(_) if self.passes_on => Ok(value),
            _ => refused_lookup::check(&value).map(|()| value),
        });
        if pass.origin.is_some() {
            slips.amend(earlier, &|slip| {
                slip.error = pass.sited(slip.error.copy(), expression)
            });
        }
        result.map_err(|fault| {
            foreign::explain(pass.sited(fault, expression), text, expression, pass.kind)
        })
    }

    /// Refuses a null that would be printed, or remembers it. `earlier` is the number of slips before
    /// the expression.
    fn null_in_text(
        &self,
        text: &str,
        expression: &scan::Found,
        pass: &Pass<'_>,
        earlier: usize,
    ) -> Result<()> {
        let inner = text.get(expression.inner.clone()).unwrap_or("");
        let error = || pass.sited(self.printed_nil(inner), expression);
        match (pass.null, &self.world.nil) {
            (Printed::Refused | Printed::OnlyScalars, _) => return Err(error()),
            (Printed::Slip, _) => self.printed_null(&error),
            (Printed::AsNil, Nil::Noted(noted)) => {
                // One warning is enough.
                self.world.slips.truncate(earlier);
                self.world.slips.lacks_default.set(true);
                noted.borrow_mut().push(inner.to_owned());
            }
            (Printed::AsNil, Nil::Printed) => {}
        }
        Ok(())
    }

    /// Builds the scope for an evaluation from this environment's variables and functions, and
    /// `fuel`.
    #[must_use]
    pub fn scope<'s>(&'s self, fuel: &'s Fuel) -> Scope<'s> {
        Scope {
            variables: self.variables(),
            functions: self,
            fuel,
        }
    }
}

/// What to do with null in text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Printed {
    /// Print `<nil>`.
    AsNil,
    /// Print `<nil>`, and note an error for the case that the text is used.
    Slip,
    /// Return an error.
    Refused,
    /// Return an error, also for a list or a map.
    OnlyScalars,
}

/// Settings for the evaluation of a text.
struct Pass<'p> {
    fuel: &'p Fuel,
    null: Printed,
    /// The file that the text came from, if the text is that file's entire content.
    origin: Option<&'p Source>,
    kind: TextKind,
}

impl<'p> Pass<'p> {
    fn new(fuel: &'p Fuel, null: Printed) -> Self {
        Self {
            fuel,
            null,
            origin: None,
            kind: TextKind::Property,
        }
    }

    /// Settings for data or a template file.
    fn of_other(fuel: &'p Fuel, null: Printed) -> Self {
        Self {
            kind: TextKind::Other,
            ..Self::new(fuel, null)
        }
    }

    /// Adds the expression's position in its file to an error.
    fn sited(&self, fault: Error, expression: &scan::Found) -> Error {
        match self.origin {
            Some(source) => {
                fault.at(source.at(Span::new(expression.inner.start, expression.inner.end)))
            }
            None => fault,
        }
    }
}

/// A text whose expressions have been replaced by their results.
#[derive(Default)]
pub(crate) struct Filled {
    pub(crate) text: String,
    /// Whether the text counts as a matching hierarchy level: see [`Env::matched`].
    pub(crate) matched: bool,
    /// `list` or `map`, if one was printed.
    pub(crate) collection: Option<&'static str>,
    /// The changed numbers that a level has read.
    pub(crate) numbers: Vec<ChangedNumber>,
}
