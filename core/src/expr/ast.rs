//! The syntax tree of an expression. All nodes are in one vector, children before their parents,
//! and refer to each other by index.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::span::Span;
use crate::text::pattern::Pattern;
use crate::value::{List, Text};

use super::builtins::Builtin;

/// The index of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Id(u32);

/// The children of a node, as a range of [`Ast::children`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Children {
    start: u32,
    len: u32,
}

impl Children {
    pub(super) fn len(self) -> usize {
        self.len as usize
    }
}

/// A syntax tree.
#[derive(Default)]
pub(super) struct Ast {
    nodes: Vec<NodeInfo>,
    children: Vec<Id>,
    loops: bool,
    pub(super) root: Option<Id>,
}

/// A node with its source position and the height of its subtree.
struct NodeInfo {
    node: Node,
    span: Span,
    height: u8,
}

/// Maximum height of a tree. Together with the parser's limit on nesting, it bounds the stack that
/// a walk needs.
pub(super) const HEIGHT: usize = 100;

/// A node of the tree. Some kinds are only made by `fold`.
#[derive(Clone)]
pub(super) enum Node {
    Nil,
    Bool(bool),
    Int(i64),
    Float(f64),
    Text(Text),
    Bytes(Arc<[u8]>),
    /// A list of literals. All evaluations share it.
    Constant(List),
    /// A name, which is the text of this span.
    Name(Span),
    Unary(Unary, Id),
    Binary(Binary, Id, Id),
    /// `a < b <= c`, as the pairs `a < b` and `b <= c`, which share the node `b`.
    Compare(Children),
    /// `in` with a list of only text literals or only integer literals.
    InSet {
        texts: bool,
        left: Id,
        items: Children,
    },
    /// `in` with a range of literals, where the left side is always an integer.
    InRange {
        left: Id,
        from: Id,
        to: Id,
    },
    /// `matches` with a constant pattern.
    Matches(Id, Pattern),
    /// Wraps an optional chain. If any `?.` in the chain meets nil, the whole chain evaluates to
    /// nil.
    Chain(Id),
    /// `base.name`
    Field {
        base: Id,
        name: Span,
        optional: bool,
    },
    /// `base[key]`
    Index {
        base: Id,
        key: Id,
        optional: bool,
    },
    Slice {
        base: Id,
        from: Option<Id>,
        to: Option<Id>,
    },
    /// A call. The first child is the function.
    Call(Children),
    Builtin(&'static Builtin, Children),
    /// A builtin that runs a predicate for each item: the list, the predicate, and other arguments.
    Loop {
        kind: Loop,
        arguments: Children,
        /// The start offset of the predicate, including any opening brace, for type errors.
        predicate: u32,
    },
    Pointer(Pointer),
    /// `let name = value; body`. The span of this node is the name.
    Let {
        value: Id,
        body: Id,
    },
    Sequence(Children),
    /// `if`, or the operator `?:`.
    If {
        condition: Id,
        yes: Id,
        no: Id,
    },
    /// `a ?: b`
    Elvis(Id, Id),
    List(Children),
    /// A map literal. Its children alternate between keys and values.
    Map(Children),
    /// The sum of the items of a list literal, added from the last to the first.
    Total(Children),
    /// A `count` that stops once it has found `enough` matches.
    CountUpTo {
        arguments: Children,
        enough: u32,
    },
}

/// Unary operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unary {
    /// `!`
    Not,
    /// `not`. It only differs from `!` when it is printed.
    NotWord,
    Minus,
    Plus,
}

/// Binary operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Binary {
    Or,
    OrOr,
    And,
    AndAnd,
    Equal,
    NotEqual,
    /// `==` where both sides should be integers according to their types. As in the reference, it
    /// is an error if one is not.
    EqualInts,
    NotEqualInts,
    /// `==` where both sides should be text according to their types.
    EqualTexts,
    NotEqualTexts,
    Less,
    More,
    LessEqual,
    MoreEqual,
    In,
    Matches,
    Contains,
    StartsWith,
    EndsWith,
    Range,
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
    Power,
    Caret,
    Coalesce,
}

/// What a `#` in a predicate refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pointer {
    /// `#`
    Item,
    /// `#index`
    Index,
    /// `#acc`
    Accumulator,
    /// Any other name, which the type checker refuses.
    Unknown,
}

/// Builtins that run a predicate for each item of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loop {
    All,
    None,
    Any,
    One,
    /// `filter`. An optional third child is an expression that maps each kept item.
    Filter,
    Map,
    Count,
    Sum,
    /// `find`. An optional third child is an expression that maps the item found.
    Find,
    FindIndex,
    FindLast,
    FindLastIndex,
    GroupBy,
    SortBy,
    Reduce,
    /// `filter(…)[0]`: as [`Loop::Find`], but an error if nothing is found.
    MustFind,
    /// `filter(…)[-1]`: like `FindLast`, but an error if nothing is found.
    MustFindLast,
}

impl Loop {
    pub(super) fn named(name: &str) -> Option<Self> {
        Some(match name {
            "all" => Self::All,
            "none" => Self::None,
            "any" => Self::Any,
            "one" => Self::One,
            "filter" => Self::Filter,
            "map" => Self::Map,
            "count" => Self::Count,
            "sum" => Self::Sum,
            "find" => Self::Find,
            "findIndex" => Self::FindIndex,
            "findLast" => Self::FindLast,
            "findLastIndex" => Self::FindLastIndex,
            "groupBy" => Self::GroupBy,
            "sortBy" => Self::SortBy,
            "reduce" => Self::Reduce,
            _ => return None,
        })
    }

    pub(super) const NAMES: &[&str] = &[
        "all",
        "none",
        "any",
        "one",
        "filter",
        "map",
        "count",
        "sum",
        "find",
        "findIndex",
        "findLast",
        "findLastIndex",
        "groupBy",
        "sortBy",
        "reduce",
    ];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::All => "all",
            Self::None => "none",
            Self::Any => "any",
            Self::One => "one",
            Self::Filter => "filter",
            Self::Map => "map",
            Self::Count => "count",
            Self::Sum => "sum",
            Self::Find | Self::MustFind => "find",
            Self::FindIndex => "findIndex",
            Self::FindLast | Self::MustFindLast => "findLast",
            Self::FindLastIndex => "findLastIndex",
            Self::GroupBy => "groupBy",
            Self::SortBy => "sortBy",
            Self::Reduce => "reduce",
        }
    }

    /// Minimum and maximum number of arguments.
    pub(super) fn arity(self) -> (usize, usize) {
        match self {
            Self::Count | Self::Sum => (1, 2),
            Self::SortBy | Self::Reduce => (2, 3),
            _ => (2, 2),
        }
    }
}

impl Unary {
    pub(super) fn text(self) -> &'static str {
        match self {
            Self::Not => "!",
            Self::NotWord => "not",
            Self::Minus => "-",
            Self::Plus => "+",
        }
    }

    pub(super) fn precedence(self) -> u16 {
        match self {
            Self::Not | Self::NotWord => 50,
            Self::Minus | Self::Plus => 90,
        }
    }
}

impl Binary {
    pub(super) fn text(self) -> &'static str {
        match self {
            Self::Or => "or",
            Self::OrOr => "||",
            Self::And => "and",
            Self::AndAnd => "&&",
            Self::Equal | Self::EqualInts | Self::EqualTexts => "==",
            Self::NotEqual | Self::NotEqualInts | Self::NotEqualTexts => "!=",
            Self::Less => "<",
            Self::More => ">",
            Self::LessEqual => "<=",
            Self::MoreEqual => ">=",
            Self::In => "in",
            Self::Matches => "matches",
            Self::Contains => "contains",
            Self::StartsWith => "startsWith",
            Self::EndsWith => "endsWith",
            Self::Range => "..",
            Self::Add => "+",
            Self::Subtract => "-",
            Self::Multiply => "*",
            Self::Divide => "/",
            Self::Modulo => "%",
            Self::Power => "**",
            Self::Caret => "^",
            Self::Coalesce => "??",
        }
    }

    /// The precedence of the operator. `??` binds most tightly.
    pub(super) fn precedence(self) -> u16 {
        match self {
            Self::Or | Self::OrOr => 10,
            Self::And | Self::AndAnd => 15,
            Self::Range => 25,
            Self::Add | Self::Subtract => 30,
            Self::Multiply | Self::Divide | Self::Modulo => 60,
            Self::Power | Self::Caret => 100,
            Self::Coalesce => 500,
            _ => 20,
        }
    }

    pub(super) fn is_comparison(self) -> bool {
        matches!(
            self,
            Self::Less | Self::More | Self::LessEqual | Self::MoreEqual
        )
    }

    pub(super) fn to_the_right(self) -> bool {
        matches!(self, Self::Power | Self::Caret)
    }
}

impl Ast {
    /// An empty tree, with capacity for the usual number of nodes in a text of this length.
    pub(super) fn for_text(length: usize) -> Self {
        Self {
            nodes: Vec::with_capacity((length / 4).clamp(4, 256)),
            ..Self::default()
        }
    }

    /// Adds a node whose children are already in the tree. Returns `None` if the tree would be
    /// higher than [`HEIGHT`].
    pub(super) fn add(&mut self, node: Node, span: Span) -> Option<Id> {
        let height = self.height_of(&node);
        if height > HEIGHT {
            return None;
        }
        let id = Id(u32::try_from(self.nodes.len()).unwrap_or(u32::MAX));
        self.loops |= matches!(node, Node::Loop { .. });
        self.nodes.push(NodeInfo {
            node,
            span,
            height: u8::try_from(height).unwrap_or(u8::MAX),
        });
        Some(id)
    }

    pub(super) fn children(&mut self, ids: &[Id]) -> Children {
        let start = self.children.len();
        self.children.extend_from_slice(ids);
        Children {
            start: u32::try_from(start).unwrap_or(u32::MAX),
            len: u32::try_from(ids.len()).unwrap_or(u32::MAX),
        }
    }

    pub(super) fn list(&self, children: Children) -> &[Id] {
        let start = children.start as usize;
        self.children
            .get(start..start.saturating_add(children.len as usize))
            .unwrap_or(&[])
    }

    /// A child by its position.
    pub(super) fn child(&self, children: Children, index: usize) -> Option<Id> {
        self.list(children).get(index).copied()
    }

    pub(super) fn node(&self, id: Id) -> &Node {
        const NOTHING: &Node = &Node::Nil;
        self.nodes
            .get(id.0 as usize)
            .map_or(NOTHING, |info| &info.node)
    }

    pub(super) fn span(&self, id: Id) -> Span {
        self.nodes
            .get(id.0 as usize)
            .map_or_else(Span::default, |info| info.span)
    }

    /// Replaces a node. Its parents keep referring to the same index.
    pub(super) fn replace(&mut self, id: Id, node: Node) {
        if let Some(info) = self.nodes.get_mut(id.0 as usize) {
            info.node = node;
        }
    }

    /// The indices of all nodes, children before their parents.
    pub(super) fn ids(&self) -> impl DoubleEndedIterator<Item = Id> + use<> {
        (0..u32::try_from(self.nodes.len()).unwrap_or(u32::MAX)).map(Id)
    }

    pub(super) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Whether the tree contains a builtin that takes a predicate, such as `filter`.
    pub(super) fn has_loops(&self) -> bool {
        self.loops
    }

    /// Whether `wanted` is true for the node `id` or any of its descendants.
    pub(super) fn any_below(&self, id: Id, wanted: fn(&Node) -> bool) -> bool {
        let mut open = alloc::vec![id];
        while let Some(id) = open.pop() {
            if wanted(self.node(id)) {
                return true;
            }
            open.extend(self.below(id));
        }
        false
    }

    /// The children of a node. An operand that two pairs of a comparison share is included once.
    pub(super) fn below(&self, id: Id) -> Vec<Id> {
        let mut all = Vec::new();
        match self.node(id) {
            Node::Compare(pairs) => {
                for &pair in self.list(*pairs) {
                    let Node::Binary(_, left, right) = self.node(pair) else {
                        continue;
                    };
                    if all.is_empty() {
                        all.push(*left);
                    }
                    all.push(*right);
                }
            }
            node => self.each_child(node, |child| all.push(child)),
        }
        all
    }

    fn each_child(&self, node: &Node, mut take: impl FnMut(Id)) {
        match node {
            Node::Binary(_, a, b)
            | Node::Elvis(a, b)
            | Node::Index {
                base: a, key: b, ..
            } => {
                take(*a);
                take(*b);
            }
            Node::Let { value: a, body: b } => {
                take(*a);
                take(*b);
            }
            Node::Unary(_, a)
            | Node::Chain(a)
            | Node::Field { base: a, .. }
            | Node::Matches(a, _) => take(*a),
            Node::InSet { left, .. } | Node::InRange { left, .. } => take(*left),
            Node::Slice { base, from, to } => {
                take(*base);
                from.iter().chain(to).for_each(|&id| take(id));
            }
            Node::If { condition, yes, no } => [*condition, *yes, *no].into_iter().for_each(take),
            Node::Call(children)
            | Node::Compare(children)
            | Node::Builtin(_, children)
            | Node::Loop {
                arguments: children,
                ..
            }
            | Node::Sequence(children)
            | Node::List(children)
            | Node::Map(children)
            | Node::Total(children)
            | Node::CountUpTo {
                arguments: children,
                ..
            } => self.list(*children).iter().for_each(|&id| take(id)),
            Node::Nil
            | Node::Bool(_)
            | Node::Int(_)
            | Node::Float(_)
            | Node::Text(_)
            | Node::Bytes(_)
            | Node::Constant(_)
            | Node::Name(_)
            | Node::Pointer(_) => {}
        }
    }

    fn height(&self, id: Id) -> usize {
        self.nodes
            .get(id.0 as usize)
            .map_or(0, |info| usize::from(info.height))
    }

    /// The maximum number of recursive calls that are active when a walk of the tree reaches this
    /// node.
    pub(super) fn levels_above(&self, id: Id) -> usize {
        self.root
            .map_or(0, |root| self.height(root).saturating_sub(self.height(id)))
    }

    /// The height of a node: one more than that of its tallest child. Chains of binary operators
    /// and of members are walked in a loop and count as one level.
    fn height_of(&self, node: &Node) -> usize {
        if let Node::Binary(_, left, right) = node
            && matches!(self.node(*left), Node::Binary(..))
        {
            return self.height(*left).max(1 + self.height(*right));
        }
        if let Node::Field { base, .. } = node
            && matches!(self.node(*base), Node::Field { .. })
        {
            return self.height(*base);
        }
        let mut highest = 0;
        self.each_child(node, |child| highest = highest.max(self.height(child)));
        1 + highest
    }
}

impl Id {
    pub(super) fn index(self) -> usize {
        self.0 as usize
    }
}
