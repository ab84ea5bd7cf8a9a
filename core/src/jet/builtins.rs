//! Jet's built-in functions, and calls to the functions that the scope provides.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::ast::{Arguments, Expr, ExprKind};
use super::render::Runtime;
use super::value::Val;
use crate::error::{Error, JetFault, Kind, Result};
use crate::names::Signature;
use crate::span::Span;
use crate::text::{case, escape};
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, NameMap, Text, Value, refused_lookup};

/// A function.
#[derive(Clone, Debug)]
pub(super) enum Function {
    /// A built-in function whose arguments are evaluated before the call.
    Simple(&'static Simple),
    /// `isset`, which treats an argument that fails to evaluate as unset.
    IsSet,
    /// A function that writes its escaped arguments to the output, such as `raw`.
    Writer(Escape),
    /// A function provided by the scope.
    Scope(Signature),
    /// A function of expressions.
    Shared(&'static str),
    /// A method provided by the scope, with its receiver. Boxed to keep the enum small.
    Method(Box<(&'static str, Value)>),
}

/// A built-in function whose arguments are evaluated before the call.
#[derive(Debug)]
pub(super) struct Simple {
    name: &'static str,
    least: usize,
    most: usize,
    /// An upper bound of the memory that the result needs.
    memory: fn(&[Val]) -> usize,
    run: fn(&[Val]) -> Result<Val>,
}

/// How text is escaped.
pub(super) type Escape = fn(&[u8]) -> Vec<u8>;

const ANY: usize = usize::MAX;

/// The number of copies of a new string that exist briefly, while it is copied out of its growing
/// buffer.
const COPIES: usize = 2;

const SIMPLE: &[Simple] = &[
    Simple {
        name: "array",
        least: 0,
        most: ANY,
        memory: of_items,
        run: slice,
    },
    Simple {
        name: "exec",
        least: 1,
        most: 2,
        memory: of_text::<1>,
        run: |given| Err(no_template(&given[0])),
    },
    Simple {
        name: "hasPrefix",
        least: 2,
        most: 2,
        memory: no_memory,
        run: |given| text2(given, |a, b| Val::bool(a.starts_with(b))),
    },
    Simple {
        name: "hasSuffix",
        least: 2,
        most: 2,
        memory: no_memory,
        run: |given| text2(given, |a, b| Val::bool(a.ends_with(b))),
    },
    Simple {
        name: "html",
        least: 1,
        most: 1,
        memory: of_text::<5>,
        run: |given| escaped(given, escape::html),
    },
    Simple {
        name: "includeIfExists",
        least: 1,
        most: 2,
        memory: no_memory,
        run: |_| Ok(Val::Hidden),
    },
    Simple {
        name: "ints",
        least: 0,
        most: 2,
        memory: no_memory,
        run: ints,
    },
    Simple {
        name: "json",
        least: 1,
        most: 1,
        memory: of_data,
        run: |given| Ok(Val::Bytes(to_json(&given[0])?.into())),
    },
    Simple {
        name: "len",
        least: 1,
        most: 1,
        memory: no_memory,
        run: len,
    },
    Simple {
        name: "lower",
        least: 1,
        most: 1,
        memory: of_text::<3>,
        run: |given| Ok(Val::Plain(case::lower(&text(&given[0])?).into())),
    },
    Simple {
        name: "map",
        least: 0,
        most: ANY,
        memory: of_items,
        run: map,
    },
    Simple {
        name: "repeat",
        least: 2,
        most: 2,
        memory: of_repeat,
        run: repeat,
    },
    Simple {
        name: "replace",
        least: 4,
        most: 4,
        memory: of_replace,
        run: replace,
    },
    Simple {
        name: "slice",
        least: 0,
        most: ANY,
        memory: of_items,
        run: slice,
    },
    Simple {
        name: "split",
        least: 2,
        most: 2,
        memory: of_split,
        run: split,
    },
    Simple {
        name: "trimSpace",
        least: 1,
        most: 1,
        memory: of_text::<1>,
        run: |given| Ok(Val::Plain(text(&given[0])?.trim().into())),
    },
    Simple {
        name: "upper",
        least: 1,
        most: 1,
        memory: of_text::<3>,
        run: |given| Ok(Val::Plain(case::upper(&text(&given[0])?).into())),
    },
    Simple {
        name: "url",
        least: 1,
        most: 1,
        memory: of_text::<3>,
        run: |given| escaped(given, escape::url),
    },
    Simple {
        name: "writeJson",
        least: 1,
        most: 1,
        memory: of_data,
        run: |given| to_json(&given[0]).map(|text| Val::Print(format!("{text}\n").into())),
    },
];

const WRITERS: &[(&str, Escape)] = &[
    ("raw", <[u8]>::to_vec),
    ("unsafe", <[u8]>::to_vec),
    ("safeHtml", escape::html),
    ("safeJs", escape::js),
];

/// A function of the scope that templates cannot call.
const HIDDEN: &str = "jet";

/// The names of all functions of the language.
pub(super) fn names<'a>() -> impl Iterator<Item = &'a str> {
    SIMPLE
        .iter()
        .map(|simple| simple.name)
        .chain(WRITERS.iter().map(|(name, _)| *name))
        .chain(["isset"])
}

/// Looks up the function `name`. The scope's functions, `provided`, take precedence over built-ins.
pub(super) fn find(name: &str, provided: &[Signature]) -> Option<Function> {
    if let Some(signature) = provided
        .iter()
        .find(|signature| signature.name == name && name != HIDDEN)
    {
        return Some(Function::Scope(*signature));
    }
    if name == "isset" {
        return Some(Function::IsSet);
    }
    let simple = SIMPLE
        .iter()
        .find(|simple| simple.name == name)
        .map(Function::Simple);
    simple.or_else(|| {
        WRITERS
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, writer)| Function::Writer(*writer))
    })
}

/// Whether a built-in function only puts its arguments into a collection.
pub(super) fn makes_collection(name: &str) -> bool {
    matches!(name, "array" | "map" | "slice")
}

/// The arguments for a function of the scope. The required arguments must be text.
///
/// Not inlined, since `template()` makes the caller recursive.
#[inline(never)]
fn scope_arguments(signature: &Signature, given: &[Val]) -> Result<Vec<Value>> {
    let mut arguments = Vec::with_capacity(given.len());
    for (at, value) in given.iter().enumerate() {
        if at < usize::from(signature.least) && !matches!(value, Val::Plain(Value::Text(_))) {
            let what = format!(
                "argument {} of {} must be text, not {}",
                at + 1,
                signature.name,
                value.kind()
            );
            return Err(fault(JetFault::BadArguments(what)));
        }
        arguments.push(value.data().unwrap_or_default());
    }
    Ok(arguments)
}

impl<'t> Runtime<'t> {
    /// Calls a function. The piped value is the first argument, or replaces `_`.
    pub(super) fn call(
        &mut self,
        function: Function,
        arguments: &'t Arguments,
        piped: Option<Val>,
        span: Span,
    ) -> Result<Val> {
        let (written, slot) = (&*arguments.list, arguments.has_slot);
        let counted = written.len() + usize::from(piped.is_some() && !slot);
        let template = self.template;
        let site = |error: Error| error.at(template.source.at(span));
        match function {
            Function::IsSet => self.is_set_all(written, piped.is_some(), slot, span),
            Function::Simple(simple) => {
                count(simple.name, counted, simple.least, simple.most).map_err(site)?;
                let given = self.given(written, piped, slot, makes_collection(simple.name))?;
                self.run_simple(simple, &given).map_err(site)
            }
            Function::Scope(known) => {
                count(known.name, counted, known.least.into(), known.most.into()).map_err(site)?;
                let given = self.given(written, piped, slot, false)?;
                self.provided(&known, &given, span)
            }
            Function::Shared(name) => {
                let given = self.given(written, piped, slot, false)?;
                self.call_shared(name, &given, written, span)
            }
            Function::Method(method) => {
                count(method.0, counted, 0, 0).map_err(site)?;
                self.method(*method).map_err(site)
            }
            Function::Writer(_) => Err(site(bad(
                "raw, unsafe, safeHtml and safeJs must come last in a pipeline",
            ))),
        }
    }

    /// Calls a method that the scope provides.
    #[inline(never)]
    fn method(&self, (name, value): (&str, Value)) -> Result<Val> {
        let result = self.scope.functions.call(name, &[value], self.scope.fuel);
        result.map(Val::Plain)
    }

    /// Evaluates the arguments of a call. If they `are_members` of its result, they get marks.
    fn given(
        &mut self,
        written: &'t [Expr],
        piped: Option<Val>,
        slot: bool,
        are_members: bool,
    ) -> Result<Vec<Val>> {
        let mut given = Vec::with_capacity(written.len() + 1);
        if let (false, Some(piped)) = (slot, &piped) {
            given.push(piped.clone());
        }
        for argument in written {
            given.push(match (&argument.kind, &piped) {
                (ExprKind::Underscore, Some(piped)) => piped.clone(),
                _ if are_members => {
                    let (start, value) = (self.reads(), self.eval_argument(argument)?);
                    self.marked(argument, start, value)
                }
                _ => self.eval_argument(argument)?,
            });
        }
        Ok(given)
    }

    /// Runs a built-in function. Charges fuel for its worst-case memory use first, then refunds the
    /// unused part.
    fn run_simple(&self, simple: &Simple, given: &[Val]) -> Result<Val> {
        let (fuel, memory) = (self.scope.fuel, (simple.memory)(given));
        let looked_at: usize = given.iter().map(text_len).sum();
        fuel.scan(looked_at.saturating_mul(2).saturating_add(memory))?;
        let mark = fuel.mark();
        fuel.allocate(memory)?;
        let value = (simple.run)(given)?;
        let held = match &value {
            Val::Plain(Value::Text(text)) | Val::Bytes(text) | Val::Print(text) => text.len(),
            _ => memory,
        };
        fuel.forget(mark, held as u64);
        if let Val::Plain(Value::Text(_)) | Val::Bytes(_) | Val::Print(_) = value {
            given.iter().for_each(|argument| self.note_all(argument));
        }
        Ok(value)
    }

    /// Calls a function provided by the scope.
    fn provided(&mut self, signature: &Signature, given: &[Val], span: Span) -> Result<Val> {
        let site = |error: Error| error.at(self.template.source.at(span));
        let arguments = scope_arguments(signature, given).map_err(site)?;
        let value = self
            .scope
            .functions
            .call(signature.name, &arguments, self.scope.fuel)
            .map_err(site)?;
        Ok(match value {
            Value::Null => Val::Missing,
            other => Val::Plain(other),
        })
    }

    fn is_set_all(
        &mut self,
        written: &'t [Expr],
        piped: bool,
        slot: bool,
        span: Span,
    ) -> Result<Val> {
        if written.is_empty() && !piped {
            return Err(self.fault(
                span,
                JetFault::BadArguments("isset takes at least one argument".into()),
            ));
        }
        for argument in written {
            let set = if slot && matches!(argument.kind, ExprKind::Underscore) {
                piped
            } else {
                self.is_set(argument)?
            };
            if !set {
                return Ok(Val::bool(false));
            }
        }
        Ok(Val::bool(true))
    }

    /// Whether an expression has a value other than null. An exceeded limit and a refused lookup
    /// are still errors.
    fn is_set(&mut self, expr: &'t Expr) -> Result<bool> {
        let value = match &expr.kind {
            ExprKind::Identifier(name) if !self.knows(name) => {
                return self.scope.fuel.step(UNKNOWN).map(|()| false);
            }
            ExprKind::Index(..)
            | ExprKind::Identifier(_)
            | ExprKind::Field(_)
            | ExprKind::Chain(..) => self.eval_unread(expr),
            _ => return Ok(true),
        };
        match value {
            Ok(Val::Missing | Val::Inside(Value::Null)) => Ok(false),
            Ok(_) => Ok(true),
            Err(error) if matches!(error.kind(), Kind::Limit(_)) => Err(error),
            Err(error) if refused_lookup::marker_for(&error).is_some() => Err(error),
            Err(_) => self.scope.fuel.step(FAULT).map(|()| false),
        }
    }
}

/// Fuel for looking up an unknown name.
const UNKNOWN: u64 = 8;

/// Fuel for making an error, which includes searching for the closest name.
pub(super) const FAULT: u64 = 400;

/// The error for a template that does not exist. A long name is truncated.
#[cold]
pub(super) fn no_template(name: &Val) -> Error {
    let shown: String = name.joined().chars().take(80).collect();
    fault(JetFault::NoTemplate(format!("{shown:?}")))
}

#[cold]
fn fault(fault: JetFault) -> Error {
    Kind::Jet(fault).into()
}

#[cold]
fn bad(what: impl Into<String>) -> Error {
    fault(JetFault::BadArguments(what.into()))
}

fn count(name: &str, given: usize, least: usize, most: usize) -> Result<()> {
    if (least..=most).contains(&given) {
        return Ok(());
    }
    let takes = if least == most {
        format!("{least}")
    } else {
        format!("at least {least}")
    };
    Err(bad(format!("{name} takes {takes} arguments, not {given}")))
}

/// Converts an argument to text. As in Go, an integer becomes the character with that code point.
fn text(value: &Val) -> Result<Text> {
    match value {
        Val::Plain(Value::Text(text)) | Val::Bytes(text) => Ok(text.clone()),
        Val::Plain(Value::Int(int)) => {
            let code = int.as_i64().and_then(|code| u32::try_from(code).ok());
            Ok(code
                .and_then(char::from_u32)
                .unwrap_or(char::REPLACEMENT_CHARACTER)
                .to_string()
                .into())
        }
        other => Err(bad(format!("expected text, found {}", other.kind()))),
    }
}

/// The length of `value` in bytes if it is text. Anything else counts as 4, the maximum size of one
/// character.
fn text_len(value: &Val) -> usize {
    match value {
        Val::Plain(Value::Text(text))
        | Val::Inside(Value::Text(text))
        | Val::Bytes(text)
        | Val::Print(text) => text.len(),
        _ => 4,
    }
}

fn no_memory(_: &[Val]) -> usize {
    0
}

/// Estimates the memory for a function that expands each byte of its first argument to at most
/// `TIMES` bytes.
fn of_text<const TIMES: usize>(given: &[Val]) -> usize {
    given
        .first()
        .map_or(0, text_len)
        .saturating_mul(TIMES * COPIES)
}

fn of_items(given: &[Val]) -> usize {
    given
        .len()
        .saturating_mul(size_of::<Value>() + size_of::<Text>())
        .saturating_add(64)
}

/// Estimates the memory for encoding the first argument as JSON. Assumes that few characters need
/// an escape, which can take six bytes.
fn of_data(given: &[Val]) -> usize {
    let weight = |data: &Value| usize::try_from(data.extent().weight).unwrap_or(usize::MAX);
    given
        .first()
        .and_then(Val::data)
        .map_or(0, |data| weight(&data))
        .saturating_mul(COPIES + 4)
}

fn of_repeat(given: &[Val]) -> usize {
    let times = given
        .get(1)
        .and_then(|times| whole(times).ok())
        .unwrap_or(0)
        .max(0);
    let times = usize::try_from(times).unwrap_or(usize::MAX);
    given
        .first()
        .map_or(0, text_len)
        .saturating_mul(times)
        .saturating_mul(COPIES)
}

fn of_replace(given: &[Val]) -> usize {
    let (Ok(from), Ok(old), Ok(new), Ok(times)) = (
        text(&given[0]),
        text(&given[1]),
        text(&given[2]),
        whole(&given[3]),
    ) else {
        return 0;
    };
    let found = from
        .matches(&*old)
        .take(usize::try_from(times).unwrap_or(usize::MAX))
        .count();
    from.len()
        .saturating_add(found.saturating_mul(new.len().saturating_add(FOUND)))
        .saturating_mul(COPIES)
}

/// Finding an occurrence takes about as long as copying this many bytes.
const FOUND: usize = 8;

fn of_split(given: &[Val]) -> usize {
    let (Ok(from), Ok(separator)) = (text(&given[0]), text(&given[1])) else {
        return 0;
    };
    let parts = from.matches(&*separator).count().saturating_add(1);
    parts.saturating_mul(PART).saturating_add(from.len())
}

/// The memory overhead of one string in a list: the value, its reference counts, and padding.
const PART: usize = size_of::<Value>() + 16 + 8;

fn text2(given: &[Val], run: fn(&str, &str) -> Val) -> Result<Val> {
    Ok(run(&text(&given[0])?, &text(&given[1])?))
}

fn whole(value: &Val) -> Result<i64> {
    match value {
        Val::Plain(Value::Int(int)) => Ok(int.wrapping_i64()),
        Val::Plain(Value::Float(float)) => Ok(*float as i64),
        other => Err(bad(format!("expected a number, found {}", other.kind()))),
    }
}

fn ints(given: &[Val]) -> Result<Val> {
    let bound = |at: usize| {
        given
            .get(at)
            .map_or(Ok(0), |value| whole(&value.clone().named()))
    };
    let (from, to) = (bound(0)?, bound(1)?);
    if to <= from {
        return Err(fault(JetFault::Range(format!(
            "ints({from}, {to}): the first argument must be smaller than the second"
        ))));
    }
    Ok(Val::Ints(from, to))
}

pub(super) fn len(given: &[Val]) -> Result<Val> {
    let length = match &given[0] {
        Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) | Val::Bytes(text) => {
            text.len()
        }
        Val::Plain(Value::List(items)) | Val::Inside(Value::List(items)) | Val::Texts(items) => {
            items.len()
        }
        Val::Plain(Value::Map(map)) | Val::Inside(Value::Map(map)) => map.len(),
        Val::NoMap => 0,
        Val::Inside(Value::Null) => {
            return Err(fault(JetFault::InvalidValue("the argument of len")));
        }
        other => return Err(bad(format!("len does not take {}", other.kind()))),
    };
    Ok(Val::Plain(Value::from(length as i64)))
}

fn map(given: &[Val]) -> Result<Val> {
    if given.len() % 2 == 1 {
        return Err(bad("map takes keys and values in pairs"));
    }
    let mut entries = NameMap::default();
    for [key, value] in given.as_chunks().0 {
        let Val::Plain(Value::Text(key)) = key else {
            return Err(bad(format!(
                "a key of a map must be text, not {}",
                key.kind()
            )));
        };
        entries.insert(key.clone(), value.data());
    }
    // Drop the keys whose value is not data, such as a function or `nil`.
    let entries = entries
        .iter()
        .filter_map(|(key, value)| Some((key.clone(), value.clone()?)));
    bounded(Map::from_entries(entries.collect()).into())
}

fn slice(given: &[Val]) -> Result<Val> {
    let items: Option<Vec<Value>> = given.iter().map(Val::data).collect();
    bounded(
        items
            .ok_or_else(|| fault(JetFault::InvalidValue("an argument of slice")))?
            .into(),
    )
}

/// Rejects a new value that is nested too deeply or too large. Values share their contents, so a
/// template could build a huge one with little fuel.
fn bounded(made: Value) -> Result<Val> {
    made.check_extent()?;
    Ok(Val::Plain(made))
}

fn repeat(given: &[Val]) -> Result<Val> {
    let (text, times) = (text(&given[0])?, whole(&given[1])?);
    if times < 0 {
        return Err(bad("the count for repeat cannot be negative"));
    }
    // If the count overflows `usize`, the fuel check has already failed.
    let times = usize::try_from(times).unwrap_or(0);
    Ok(Val::Plain(text.repeat(times).into()))
}

fn replace(given: &[Val]) -> Result<Val> {
    let (from, old, new, times) = (
        text(&given[0])?,
        text(&given[1])?,
        text(&given[2])?,
        whole(&given[3])?,
    );
    let limit = usize::try_from(times).unwrap_or(usize::MAX);
    Ok(Val::Plain(from.replacen(&*old, &new, limit).into()))
}

fn split(given: &[Val]) -> Result<Val> {
    let (from, separator) = (text(&given[0])?, text(&given[1])?);
    let parts: Vec<Value> = if separator.is_empty() {
        from.char_indices()
            .map(|(at, letter)| from.get(at..at + letter.len_utf8()).unwrap_or("").into())
            .collect()
    } else {
        from.split(&*separator).map(Value::from).collect()
    };
    Ok(Val::Texts(parts.into()))
}

fn to_json(value: &Val) -> Result<String> {
    match value.data() {
        Some(data) => json::to_string(&data, JsonStyle::GO),
        None => Err(bad(format!("{} cannot be converted to JSON", value.kind()))),
    }
}

fn escaped(given: &[Val], escape: Escape) -> Result<Val> {
    let escaped = escape(text(&given[0])?.as_bytes());
    Ok(Val::Plain(
        String::from_utf8(escaped).unwrap_or_default().into(),
    ))
}
