//! Expressions: `Facts.role == "web" and lookup("data.port", 80) > 1024`.
//!
//! The language is expr-lang 1.17.8 as the reference configures it. A [`Program`] is compiled once
//! for a [`Scope`], which provides the names, and can be evaluated any number of times:
//!
//! ```
//! use ccm_core::expr::Program;
//! use ccm_core::names::{Fuel, NoFunctions, Scope};
//! use ccm_core::span::Source;
//! use ccm_core::value::json;
//!
//! let variables = [("Data", json::parse(r#"{"users": [{"name": "ann", "uid": 0}, {"name": "bob", "uid": 7}]}"#)?)];
//! let fuel = Fuel::new();
//! let scope = Scope { variables: &variables, functions: &NoFunctions, fuel: &fuel };
//!
//! let text = r#"Data.users | filter(.uid > 0) | map(upper(.name)) | join(",")"#;
//! let program = Program::compile(&Source::anonymous(text), &scope)?;
//! assert_eq!(program.evaluate_value(&scope)?, "BOB".into());
//!
//! let fault = Program::compile(&Source::anonymous("Dta.users"), &scope).unwrap_err();
//! assert_eq!(fault.to_string(), "unknown name Dta, did you mean Data? (1:1)");
//! # Ok::<(), ccm_core::Error>(())
//! ```
//!
//! # Stages
//!
//! `lexer` reads tokens, `parser` builds a syntax tree (`ast`), `check` checks names and static
//! types ([`types`]), `fold` rewrites the tree, and `eval` and `loops` evaluate it. `ops` and
//! `access` implement operators and members for the values of the language ([`val`]), and
//! [`builtins`] contains its functions.
//!
//! Static types matter although data is only known at run time: `1 == "1"` is an error when it is
//! compiled, and `Data.i == "1"` is false. This checker infers no more than the Go implementation
//! does, since stricter inference would change results.
//!
//! # Limits
//!
//! As in the reference, an expression may have 10,000 nodes and make 1,000,000 items of lists and
//! maps. It may have 64 levels of brackets and a tree of height 100, so that a stack of 64 KiB is
//! enough. Time, memory and the depth of nested templates are limited by the
//! [`Fuel`](crate::names::Fuel) of the scope.
//!
//! # Differences from the reference
//!
//! All integers have one type, which is exact from -2^63 to 2^64-1. Sorting is stable. Text is
//! UTF-8, so a slice that splits a character is an error. The keys of maps are sorted. Two oddities
//! are kept, because manifests may depend on them: `and` and `or` do not check the type of their
//! right side, and the first of two equal keys in a map literal wins.

use crate::error::expr::ExprFault;
use crate::error::{Lint, Result, Severity};
use crate::names::{Notice, Scope};
use crate::span::{Source, Span};
use crate::value::Value;

mod access;
mod ast;
pub mod builtins;
mod check;
mod division;
mod eval;
mod fold;
mod groups;
mod lexer;
mod loops;
mod ops;
mod parser;
mod reads;
mod show;
pub mod types;
pub mod val;

pub(crate) use reads::{Certainty, Read, is_compared_with_scalar, reads};
pub use val::Val;

use ast::Ast;
use eval::Evaluator;
use types::Type;

/// A compiled expression.
pub struct Program {
    source: Source,
    ast: Ast,
    /// A `//` that was probably meant to divide.
    division: Option<Span>,
}

impl Program {
    /// Compiles an expression. The scope provides the names, and the types of the variables. Their
    /// values do not matter.
    ///
    /// # Errors
    /// [`ExprFault`] with its position.
    pub fn compile(source: &Source, scope: &Scope<'_>) -> Result<Self> {
        Self::checked(source, scope, false)
    }

    /// As [`Program::compile`], for an expression that must be a boolean (`if`, `unless`).
    ///
    /// # Errors
    /// As [`Program::compile`], or an expression that cannot be a boolean.
    pub fn compile_bool(source: &Source, scope: &Scope<'_>) -> Result<Self> {
        Self::checked(source, scope, true)
    }

    fn checked(source: &Source, scope: &Scope<'_>, decides: bool) -> Result<Self> {
        let mut ast = parsed(source)?;
        let mut types = check::check(&ast, source, scope)?;
        let ty = ast.root.map_or(Type::UNKNOWN, |root| types.of(root));
        if decides && ty != Type::BOOL && !ty.is_unknown() {
            return Err(ExprFault::ExpectedBool(ty.name()).into());
        }
        fold::fold(&mut ast, &mut types, source)?;
        Ok(Self {
            source: source.clone(),
            ast,
            division: division::find(source.text()),
        })
    }

    /// Evaluates the expression.
    ///
    /// # Errors
    /// [`ExprFault`] with its position, or the error of a function of the scope.
    pub fn evaluate(&self, scope: &Scope<'_>) -> Result<Val> {
        if let Some(span) = self.division {
            let slip = Notice::Slip(division::MESSAGE, Lint::JinjaText, Severity::FailsRun);
            scope.functions.notice(slip, self.source.at(span))?;
        }
        Evaluator::new(&self.ast, &self.source, scope).run()
    }

    /// As [`Program::evaluate`], but returns plain data. Times, durations and the like become text.
    ///
    /// # Errors
    /// As [`Program::evaluate`].
    pub fn evaluate_value(&self, scope: &Scope<'_>) -> Result<Value> {
        match self.evaluate(scope)? {
            // Ranges are lazy during evaluation, and are only expanded into a list here.
            Val::Range(first, last) => Ok(Value::list((first..=last).map(Value::from).collect())),
            outcome => show::plain(&outcome, scope.fuel),
        }
    }

    /// The number of items, if the expression is a range that can be evaluated. The range is not
    /// expanded.
    pub(crate) fn range_length(&self, scope: &Scope<'_>) -> Option<usize> {
        let ast::Node::Binary(ast::Binary::Range, ..) = self.ast.node(self.ast.root?) else {
            return None;
        };
        Some(self.evaluate(scope).ok()?.items()?.len())
    }

    /// As [`Program::evaluate`], but returns a boolean. Nil is false.
    ///
    /// # Errors
    /// As [`Program::evaluate`], or [`ExprFault::Conversion`] if the result is neither a boolean
    /// nor nil.
    pub fn evaluate_bool(&self, scope: &Scope<'_>) -> Result<bool> {
        let outcome = self.evaluate(scope)?;
        if ops::is_nil(&outcome) {
            return Ok(false);
        }
        outcome.as_bool().ok_or_else(|| {
            let start = Span::point(0);
            crate::Error::from(ExprFault::Conversion("a boolean", outcome.kind()))
                .at(self.source.at(start))
        })
    }
}

impl core::fmt::Debug for Program {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        write!(f, "Program({:?})", self.source.text())
    }
}

/// The operator `in`, for jet.
pub(crate) fn contains(item: &Value, all: &Value, fuel: &crate::names::Fuel) -> Result<bool> {
    ops::contains(&Val::Plain(item.clone()), &Val::Plain(all.clone()), fuel)
}

fn parsed(source: &Source) -> Result<Ast> {
    parser::parse(source.text()).map_err(|fault| crate::Error::from(fault.0).at(source.at(fault.1)))
}

#[cfg(test)]
mod tests {
    extern crate std;

    use super::*;
    use crate::names::{Fuel, NoFunctions};
    use crate::value::json;
    use alloc::format;
    use alloc::string::{String, ToString};

    fn data() -> Value {
        json::parse(r#"{"os": {"family": "debian"}, "ports": [80, 443], "name": null}"#).unwrap()
    }

    fn run_with(text: &str, fuel: &Fuel, data: Value) -> Result<Val> {
        let variables = [("Data", data)];
        let scope = Scope {
            variables: &variables,
            functions: &NoFunctions,
            fuel,
        };
        Program::compile(&Source::anonymous(text), &scope)?.evaluate(&scope)
    }

    fn run(text: &str) -> Result<Val> {
        run_with(text, &Fuel::new(), data())
    }

    fn fault(text: &str) -> String {
        run(text).unwrap_err().to_string()
    }

    #[test]
    fn two_loops_are_merged_only_if_their_lists_have_the_same_types() {
        let text = "any([1], type(#) == 'float') || any([1.0], type(#) == 'float')";
        assert_eq!(run(text).unwrap().as_plain(), Some(&Value::Bool(true)));
    }

    #[test]
    fn an_error_has_a_position_and_suggests_the_closest_name() {
        assert_eq!(
            fault("Dta.os"),
            "unknown name Dta, did you mean Data? (1:1)"
        );
        assert_eq!(
            fault("let port = 1; 2 + prot"),
            "unknown name prot, did you mean port? (1:19)"
        );
        assert_eq!(
            fault("upper(Data.os.family) + lenn(1)"),
            "unknown name lenn, did you mean len? (1:25)"
        );
        assert_eq!(
            fault("Data.os.family.x.y"),
            "text cannot be converted to an integer (1:16)"
        );
        assert_eq!(fault("1 +"), "unexpected end of the expression (EOF) (1:3)");
        assert_eq!(
            fault("duration(\"1h\").Hourz()"),
            "a duration has no member Hourz, did you mean Hours? (1:16)"
        );
    }

    #[test]
    fn a_count_in_a_chain_is_compared_with_both_neighbours() {
        for (text, expected) in [
            ("3 >= count(1..3, false) >= 1", false),
            ("3 > count(1..3, true) > 1", false),
            ("4 > count(1..3, true) > 1", true),
            ("2.5 < count(1..3, true) >= 2", true),
            ("len(Data.ports) >= len(filter(1..3, true)) >= 2", false),
            ("count(1..3, false) >= 1 > 0", false),
            ("4 > count(1..3, true) > 0 < 1", true),
            // These are decided before the item that cannot be compared.
            ("count([1, 2, 'a'], # > 0) > 1 > 0", true),
            ("2 <= count([1, 2, 'a'], # > 0) > 1", true),
            ("len(Data.os) <= count([1, 2, 'a'], # > 0) < 2", false),
        ] {
            let found = run(text).unwrap().expect_bool().unwrap();
            assert_eq!(found, expected, "{text}");
        }
    }

    #[test]
    fn missing_members_are_nil() {
        assert_eq!(run("Data.os.family").unwrap().as_text(), Some("debian"));
        assert!(matches!(
            run("Data.os.nothing").unwrap(),
            Val::Plain(Value::Null)
        ));
        assert!(matches!(
            run("Data.name?.first.second").unwrap(),
            Val::Plain(Value::Null)
        ));
    }

    /// Each expression would fail if it were evaluated as it is written.
    #[test]
    fn each_rewrite_changes_a_result() {
        for (text, result) in [
            ("Data.ports[0] and true", "80"),
            ("5 in 1..2000000", "true"),
            ("first(filter(filter([1, 2, 'a'], # > 0), # > 1))", "2"),
            ("map(filter(['a', 2], # > 0), # * 2)[-1]", "4"),
            ("len(map(filter([1, 'a'], true), # * 2))", "2"),
            ("any([1, 'a'], # > 1) or any([1, 'a'], # > 0)", "true"),
            ("count([1, 'a'], # > 0) > 0", "true"),
            ("count([1, 2, 'a'], # > 0) < 2", "false"),
            ("len(1..999990) + sum(map(1..9, 1))", "999999"),
            ("sum([Data.os.family, '!'])", "debian!"),
            ("sum(1..2000000, 1 - #)", "-1999999000000"),
            ("reduce(1..2000000, #acc + #, 1)", "2000001000001"),
        ] {
            assert_eq!(run(text).unwrap().to_string(), result, "{text}");
        }
    }

    /// Nests all constructs up to the limit and beyond. Without optimisation stack frames are
    /// several times larger: the 1 MiB here corresponds to 64 KiB in a release build.
    #[test]
    fn no_depth_overflows_a_small_stack() {
        let shapes: &[(&str, &str, &str)] = &[
            ("(", "1", ")"),
            ("-", "1", ""),
            ("not ", "true", ""),
            ("[", "1", "]"),
            ("{a: ", "1", "}"),
            ("1 + (", "1", ")"),
            ("2 ** ", "2", ""),
            ("1 < (", "1", ") < 2"),
            ("true ? ", "1", " : 2"),
            ("true ? 1 : ", "2", ""),
            ("(true ?: ", "true", ")"),
            ("if true { ", "1", " } else { 2 }"),
            ("if false { 1 } else ", "if true { 1 } else { 2 }", ""),
            ("len([", "1", "])"),
            ("", "Data", "?.a"),
            ("", "Data", ".a"),
            ("", "Data", "[0]"),
            ("", "Data", "[1:]"),
            ("", "Data.f", ".f()"),
            ("", "Data.ports", " | map(#)"),
            ("map([1], ", "#", ")"),
            ("reduce([1, 2], [#acc, ", "#", "])"),
            ("any([1], {", "true", "})"),
            ("get(Data, string(", "1", "))"),
            ("Data[", "1", "]"),
            ("let a = (", "1", "); 2"),
            ("1; (", "2", ")"),
            ("", "1", " + 1"),
            ("", "1", " == 1"),
            ("", "Data.x", " and true"),
            ("", "Data.x", " in [Data.x]"),
        ];
        let all = move || {
            for (open, core, close) in shapes {
                for depth in [
                    10, 30, 48, 70, 99, 100, 101, 149, 150, 151, 1000, 4000, 20_000,
                ] {
                    let text = format!("{}{core}{}", open.repeat(depth), close.repeat(depth));
                    // The test fails by the overflow itself.
                    _ = run(&text);
                }
            }
        };
        std::thread::Builder::new()
            .stack_size(1 << 20)
            .spawn(all)
            .unwrap()
            .join()
            .unwrap();
    }

    #[test]
    fn reduce_cannot_nest_data_without_limit() {
        assert!(fault("reduce(1..100000, [#acc])").starts_with("data is nested deeper"));
        assert!(run("reduce(1..100, [#acc])").is_ok());
    }

    /// The steps that an expression uses for a list of this length.
    fn steps(text: &str, items: usize) -> u64 {
        let list: alloc::vec::Vec<Value> = (0..items)
            .map(|at| Value::from((at * 7919 % items) as i64))
            .collect();
        let fuel = Fuel::new();
        let before = fuel.steps_left();
        run_with(text, &fuel, Value::list(list)).unwrap();
        before - fuel.steps_left()
    }

    #[test]
    fn the_work_grows_linearly_with_the_data() {
        let each = [
            "map(Data, # + 1)",
            "filter(Data, # > 5) | map(# * 2) | sum()",
            "sort(Data)",
            "sortBy(Data, -#)",
            "uniq(Data)",
            "uniq(map(Data, [#]) | map(#[0]))",
            "groupBy(Data, # % 7)",
            "groupBy(Data, #)",
            "reduce(Data, #acc + #, 0)",
            "flatten(map(Data, [#, [#]]))",
            "concat(Data, Data) | reverse() | len()",
            "map(Data, string(#)) | join(\",\") | split(\",\")",
            "toPairs(groupBy(Data, #)) | fromPairs() | keys()",
            "max(Data) + min(Data) + mean(Data) + median(Data)",
            "Data[1:] == Data[1:] and 5 in Data",
            "toJSON(Data) | fromJSON()",
            "repeat(\"a\", len(Data)) contains \"b\"",
            "map(Data, [#, {a: #}]) | uniq()",
            "Data[1:] | reverse() | sort(\"desc\") | first()",
            "indexOf(repeat(\"ab\", len(Data)), \"ba\") + len(upper(repeat(\"x\", len(Data))))",
            "repeat(\" \", len(Data)) | trim(\" \") | len()",
            "replace(repeat(\"ab\", len(Data)), \"a\", \"c\") == repeat(\"cb\", len(Data))",
            "repeat(\"a,\", len(Data)) | split(\",\") | join(\";\") | lower() | toBase64() | fromBase64()",
            "let l = map(Data, duration(string(#) + \"s\")); l == l and l[0] in l",
            "let t = repeat(\"y\", len(Data)); t + \"a\" < t + \"b\" and hasPrefix(t, t) and t in [t, 1]",
            "let l = \"2006-01-02 \"; date(\"2024-02-03\").Format(repeat(l, len(Data)))",
            "string(Data) + toJSON({a: Data}) matches \"zz\"",
            "keys(fromPairs(map(Data, [#, 1]))) == values(fromPairs(map(Data, [1, #])))",
            "sum(1..len(Data)) + count(1..len(Data), # > 5) + len(concat(1..len(Data), Data))",
        ];
        for text in each {
            let (once, twice) = (steps(text, 4000), steps(text, 8000));
            assert!(
                twice * 10 <= once * 22,
                "{text}: {once} steps, then {twice}"
            );
        }
    }

    #[test]
    fn the_work_grows_linearly_with_the_expression() {
        for (piece, glue) in [
            ("Data[0]", " + "),
            ("len(Data)", " < "),
            ("Data[0] == 1", " or "),
            ("[Data]", " ?? "),
        ] {
            let text = |count: usize| alloc::vec![piece; count].join(glue);
            let (once, twice) = (steps(&text(400), 2), steps(&text(800), 2));
            assert!(
                twice * 10 <= once * 22,
                "{piece}: {once} steps, then {twice}"
            );
        }
    }

    #[test]
    fn an_operand_in_the_middle_of_a_comparison_is_evaluated_once() {
        let nested = |depth: usize| {
            format!(
                "{}1{}",
                "0 < (".repeat(depth),
                " < 2 ? 1 : 1) < 2".repeat(depth)
            )
        };
        assert!(steps(&nested(20), 1) * 10 <= steps(&nested(10), 1) * 22);
    }
}
