//! The syntax tree of a Go template.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::builtins::Builtin;
use crate::span::Span;

/// All templates that a text defines, sorted by name. All spans refer to its source.
#[derive(Debug, Default)]
pub(super) struct Set {
    pub(super) definitions: Vec<Definition>,
    /// The names of the variables. A [`Variable`] is an index into this list; `$` has index 0.
    pub(super) variables: Vec<Box<str>>,
    /// The names of the functions that the caller provides.
    pub(super) functions: Vec<Box<str>>,
}

impl Set {
    pub(super) fn find(&self, name: &str) -> Option<&Definition> {
        let at = self
            .definitions
            .binary_search_by(|known| (*known.name).cmp(name))
            .ok()?;
        self.definitions.get(at)
    }
}

/// A named template.
#[derive(Debug)]
pub(super) struct Definition {
    pub(super) name: Box<str>,
    pub(super) body: Vec<Node>,
}

/// A part of a template.
#[derive(Debug)]
pub(super) enum Node {
    /// Literal text.
    Text(Span),
    /// `{{.Name}}`.
    Member(Field),
    /// `{{pipeline}}`.
    Action(Pipeline),
    If(Box<Choice>),
    With(Box<Choice>),
    Range(Box<Loop>),
    Call(Box<Call>),
    Break,
    Continue,
}

/// `if … else if … else … end`, or the same with `with`. The first condition that is true selects
/// the body.
#[derive(Debug)]
pub(super) struct Choice {
    pub(super) branches: Vec<(Pipeline, Vec<Node>)>,
    pub(super) otherwise: Vec<Node>,
}

/// `range … else … end`.
#[derive(Debug)]
pub(super) struct Loop {
    pub(super) over: Pipeline,
    pub(super) body: Vec<Node>,
    pub(super) otherwise: Vec<Node>,
}

/// `{{template "name" pipeline}}`. A `block` is a definition followed by a call.
#[derive(Debug)]
pub(super) struct Call {
    pub(super) span: Span,
    pub(super) name: Box<str>,
    pub(super) argument: Option<Pipeline>,
}

/// A chain of commands. Each one gets the value of the previous one, and the variables get the last
/// value.
#[derive(Debug)]
pub(super) struct Pipeline {
    pub(super) span: Span,
    pub(super) targets: Vec<Variable>,
    /// Whether the pipeline assigns to its variables (`=`) instead of declaring them (`:=`).
    pub(super) assigns: bool,
    pub(super) commands: Vec<Command>,
}

/// The index of a variable's name.
pub(super) type Variable = u32;

/// A value, or a function with its arguments.
#[derive(Debug)]
pub(super) struct Command {
    pub(super) head: Operand,
    pub(super) arguments: Vec<Operand>,
}

/// A value as written in the template.
#[derive(Debug)]
pub(super) struct Operand {
    pub(super) span: Span,
    pub(super) kind: OperandKind,
}

#[derive(Debug)]
pub(super) enum OperandKind {
    Dot,
    Nil,
    Bool(bool),
    Int(i64),
    Float(f64),
    Complex(f64, f64),
    /// An integer that fits in a `u64` but not in an `i64`. Evaluating it is an error.
    Huge,
    Text(Box<[u8]>),
    /// `.A.B`, with at least one field
    Field(Vec<Field>),
    /// `$x` or `$x.A.B`
    Variable(Variable, Vec<Field>),
    Function(Function),
    Parens(Box<Pipeline>),
    /// `(pipeline).A` or `function.A`.
    Chain(Box<Operand>, Vec<Field>),
}

impl OperandKind {
    /// Whether the operand ends in the name of a function or a field. No other can have arguments.
    pub(super) fn ends_in_name(&self) -> bool {
        matches!(self, Self::Function(_) | Self::Field(_) | Self::Chain(..))
            || matches!(self, Self::Variable(_, fields) if !fields.is_empty())
    }
}

/// The name of a field. The span includes the dot.
#[derive(Debug)]
pub(super) struct Field {
    pub(super) span: Span,
    pub(super) name: Box<str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Function {
    Builtin(Builtin),
    /// A caller-provided function: its index in [`Set::functions`], and its minimum and maximum
    /// number of arguments.
    Provided {
        at: u32,
        least: u8,
        most: u8,
    },
}
