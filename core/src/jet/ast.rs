//! The syntax tree of a jet template.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::span::Span;
use crate::value::Text;

/// A sequence of template nodes.
#[derive(Debug, Default)]
pub(super) struct List {
    pub(super) nodes: Vec<Node>,
    /// Whether one of its actions declares a variable, so that the list needs a frame.
    pub(super) declares: bool,
}

/// The index of a name. All occurrences of a name in a template have the same index.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Id(pub(super) u32);

impl Id {
    /// The context, `.`.
    pub(super) const DOT: Self = Self(0);
    /// The id of any scope variable whose name does not appear in the template.
    pub(super) const UNWRITTEN: Self = Self(u32::MAX);
}

/// The name of a variable or function.
#[derive(Debug, Clone)]
pub(super) struct Name {
    pub(super) id: Id,
    pub(super) text: Text,
}

/// A part of a template.
#[derive(Debug)]
pub(super) enum Node {
    /// Text and plain variables, `text[[ x ]]text`. Most of a template consists of this.
    Text(Vec<Piece>),
    /// `[[ x := 1; x | upper ]]`
    Action(Option<Set>, Option<Pipe>),
    If(If),
    Range(Range),
    Try(List, Option<Catch>),
    /// `[[ yield b() ]]`, with its content.
    Yield(Call, Option<List>),
    /// `[[ yield content ]]`, with its context.
    YieldContent(Option<Expr>),
    /// `[[ block b() ]]`. The block is looked up by its name when it is rendered, since the last
    /// definition of a name wins.
    Block(Text),
    /// `[[ include "x" ]]`
    Include(Expr),
    /// `[[ return x ]]`
    Return(Expr),
    /// An unmatched `else`, `content` or `catch`. It is ignored.
    Stray,
}

/// Text, and a variable printed after it.
#[derive(Debug)]
pub(super) struct Piece {
    pub(super) before: Box<str>,
    pub(super) variable: Option<Variable>,
}

#[derive(Debug)]
pub(super) struct Variable {
    pub(super) name: Name,
    pub(super) span: Span,
}

#[derive(Debug)]
pub(super) struct If {
    pub(super) set: Option<Set>,
    pub(super) condition: Expr,
    pub(super) body: List,
    pub(super) otherwise: Option<List>,
}

#[derive(Debug)]
pub(super) struct Range {
    /// The variables. The right side of their assignment has moved to `over`.
    pub(super) set: Option<Set>,
    pub(super) over: Expr,
    pub(super) body: List,
    pub(super) otherwise: Option<List>,
    pub(super) span: Span,
}

#[derive(Debug)]
pub(super) struct Catch {
    pub(super) variable: Option<Name>,
    pub(super) body: List,
}

/// The definition of a block.
#[derive(Debug)]
pub(super) struct Block {
    pub(super) head: Call,
    pub(super) body: List,
    pub(super) content: Option<List>,
}

/// `name(parameters) context`, after `block` or `yield`.
#[derive(Debug)]
pub(super) struct Call {
    pub(super) name: Text,
    pub(super) parameters: Vec<Parameter>,
    pub(super) context: Option<Expr>,
    pub(super) span: Span,
}

/// A parameter of a block, or an argument for one: `name`, `name=value` or `value`.
#[derive(Debug)]
pub(super) enum Parameter {
    Bare(Name),
    Named(Name, Expr),
    Unnamed(Expr),
}

/// `a, b := x, y`, `a = x` or `value, exists := map[key]`.
#[derive(Debug)]
pub(super) struct Set {
    pub(super) declares: bool,
    /// Whether this is the only variable of a loop, and is used as if it were the entry.
    pub(super) is_used_as_entry: bool,
    pub(super) left: Vec<Expr>,
    pub(super) right: Vec<Expr>,
}

/// `input | function: 1`
#[derive(Debug, Default)]
pub(super) struct Pipe {
    /// `None` if the pipeline starts with a call.
    pub(super) input: Option<Expr>,
    pub(super) stages: Vec<Stage>,
}

impl Pipe {
    pub(super) fn first(&self) -> Option<&Expr> {
        let function = self.stages.first().map(|stage| &stage.function);
        self.input.as_ref().or(function)
    }
}

/// A call in a pipeline.
#[derive(Debug)]
pub(super) struct Stage {
    pub(super) function: Expr,
    pub(super) arguments: Arguments,
}

#[derive(Debug, Default)]
pub(super) struct Arguments {
    pub(super) list: Vec<Expr>,
    /// Whether there is a `_`, which stands for the piped value. Otherwise that value is the first
    /// argument.
    pub(super) has_slot: bool,
}

/// An expression and its position.
#[derive(Debug)]
pub(super) struct Expr {
    pub(super) kind: ExprKind,
    pub(super) span: Span,
    /// The height of the expression tree, which is also the recursion depth needed to evaluate it.
    pub(super) height: u16,
}

impl Expr {
    pub(super) fn new(kind: ExprKind, span: Span) -> Self {
        let of = |expr: &Self| expr.height;
        let most = |list: &[Self]| list.iter().map(of).max().unwrap_or(0);
        let below = match &kind {
            ExprKind::Chain(base, _) | ExprKind::Not(base) | ExprKind::Sign { of: base, .. } => {
                of(base)
            }
            ExprKind::Call(base, arguments) => of(base).max(most(&arguments.list)),
            ExprKind::Index(a, b)
            | ExprKind::Default(a, b)
            | ExprKind::In(a, b)
            | ExprKind::Binary(_, a, b) => of(a).max(of(b)),
            ExprKind::Slice(base, from, to) => {
                let bound = |bound: &Option<Box<Self>>| bound.as_deref().map_or(0, of);
                of(base).max(bound(from)).max(bound(to))
            }
            ExprKind::Ternary(parts) => most(&**parts),
            _ => 0,
        };
        Self {
            kind,
            span,
            height: below.saturating_add(1),
        }
    }
}

#[derive(Debug)]
pub(super) enum ExprKind {
    Nil,
    Bool(bool),
    Number(f64),
    Text(Text),
    /// A name, or `.`
    Identifier(Name),
    Underscore,
    /// `.a.b`, fields of the context
    Field(Vec<Text>),
    /// `x.a.b`, fields of a value
    Chain(Box<Expr>, Vec<Text>),
    Call(Box<Expr>, Arguments),
    Index(Box<Expr>, Box<Expr>),
    Slice(Box<Expr>, Option<Box<Expr>>, Option<Box<Expr>>),
    Not(Box<Expr>),
    /// `+x`, `-x`
    Sign {
        negative: bool,
        of: Box<Expr>,
    },
    Binary(Operator, Box<Expr>, Box<Expr>),
    /// `a ?? b`
    Default(Box<Expr>, Box<Expr>),
    /// `a in b`
    In(Box<Expr>, Box<Expr>),
    Ternary(Box<[Expr; 3]>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operator {
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Equal,
    NotEqual,
    Greater,
    GreaterEqual,
    Less,
    LessEqual,
    And,
    Or,
}
