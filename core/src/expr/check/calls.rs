//! Type-checks calls: functions, methods, and builtins with a predicate such as `filter`.

use alloc::vec::Vec;

use crate::collect::CollectSmall;
use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::span::Span;

use super::{Checked, Checker, Predicate};
use crate::expr::ast::{Children, Id, Loop, Pointer};
use crate::expr::builtins::{self, Builtin, Check, METHODS, Overload};
use crate::expr::lexer;
use crate::expr::types::Type;

impl Checker<'_> {
    pub(super) fn call(&mut self, id: Id, children: Children) -> Checked {
        let Some((&callee, arguments)) = self.ast.list(children).split_first() else {
            return Ok(Type::UNKNOWN);
        };
        if self.is_env(callee) {
            return self.fault(id, ExprFault::NotCallable("the environment".into()));
        }
        let ty = self.visit(callee)?;
        if ty.is_unknown() {
            return Ok(Type::UNKNOWN);
        }
        if let Some(method) = ty
            .as_method()
            .and_then(|index| METHODS.get(usize::from(index)))
        {
            if method.values > 2 {
                return self.fault(id, ExprFault::Signature(method.name.into()));
            }
            return self.fixed(id, method.name, method.parameters, method.gives, arguments)?;
        }
        if ty != Type::FUNCTION {
            return self.fault(id, ExprFault::NotCallable(ty.name()));
        }
        if let Some(signature) = self.provided(callee).filter(|signature| signature.of_text) {
            let parameters = [Type::TEXT; 4];
            let parameters = parameters
                .get(..usize::from(signature.least))
                .unwrap_or(&parameters);
            return self.fixed(id, signature.name, parameters, Type::BOOL, arguments)?;
        }
        for &argument in arguments {
            self.visit(argument)?;
        }
        Ok(Type::ANY)
    }

    pub(super) fn builtin(
        &mut self,
        id: Id,
        builtin: &'static Builtin,
        children: Children,
    ) -> Checked {
        let arguments = self.ast.list(children);
        match builtin.check {
            Check::Overloads(overloads) => self.overloaded(id, builtin.name, overloads, arguments),
            Check::Rule(_) if builtin.name == "get" => self.get(id, arguments),
            Check::Rule(rule) => {
                let mut types = heapless::Vec::<Type, 8>::new();
                let mut many = Vec::new();
                for &argument in arguments {
                    let ty = self.visit(argument)?;
                    if types.push(ty).is_err() {
                        many.push(ty);
                    }
                }
                let outcome = if many.is_empty() {
                    rule(&types)
                } else {
                    let all: Vec<Type> = types.iter().copied().chain(many).collect_small();
                    rule(&all)
                };
                outcome.or_else(|fault| self.fault(id, fault))
            }
        }
    }

    pub(super) fn overloaded(
        &mut self,
        id: Id,
        name: &'static str,
        overloads: &[Overload],
        arguments: &[Id],
    ) -> Checked {
        let mut last = None;
        for Overload(parameters, gives) in overloads {
            match self.fixed(id, name, parameters, *gives, arguments)? {
                Ok(ty) => return Ok(ty),
                refused => last = Some(refused),
            }
        }
        last.unwrap_or(Ok(Type::UNKNOWN))
    }

    /// Checks a call of a function with fixed parameters. The outer error comes from checking an
    /// argument itself. The inner error means that the arguments do not fit, and that the next
    /// overload should be tried.
    fn fixed(
        &mut self,
        id: Id,
        name: &'static str,
        parameters: &[Type],
        gives: Type,
        arguments: &[Id],
    ) -> Result<Checked> {
        let has_count = arguments.len() == parameters.len();
        let mut parameters = parameters.iter().filter(|_| has_count);
        for &argument in arguments {
            let found = self.visit(argument)?;
            if parameters.next().is_some_and(|ty| !ty.accepts(found)) {
                return Ok(self.fault(argument, builtins::refused(name, found)));
            }
        }
        Ok(if has_count {
            Ok(gives)
        } else {
            self.fault(id, ExprFault::ArgumentCount(name.into(), arguments.len()))
        })
    }

    pub(super) fn looped(&mut self, kind: Loop, children: Children, begins: u32) -> Checked {
        let arguments = self.ast.list(children);
        let Some(&list) = arguments.first() else {
            return Ok(Type::UNKNOWN);
        };
        let collection = self.visit(list)?;
        if !collection.is_list() && !collection.is_unknown() {
            return self.fault(
                list,
                ExprFault::ArgumentType(kind.name().into(), collection.name()),
            );
        }
        let Some(&body) = arguments.get(1) else {
            return Ok(match kind {
                Loop::Sum if collection.is_unknown() => Type::UNKNOWN,
                Loop::Sum => collection.element(),
                _ => Type::INT,
            });
        };
        let index = matches!(kind, Loop::Map | Loop::Reduce);
        self.predicates.push(Predicate {
            collection,
            index,
            accumulator: kind == Loop::Reduce,
        });
        let gives = self.visit(body);
        self.predicates.pop();
        let gives = gives?;
        if let Some(&extra) = arguments.get(2) {
            let extra_type = self.visit(extra)?;
            if kind == Loop::SortBy && extra_type != Type::TEXT && !extra_type.is_unknown() {
                return self.fault(
                    extra,
                    ExprFault::ArgumentType("sortBy".into(), extra_type.name()),
                );
            }
        }
        // Reject a `nil` predicate, which has no type in the Go implementation.
        if gives == Type::NIL && kind == Loop::Sum {
            return self.fault(body, ExprFault::ArgumentType("sum".into(), gives.name()));
        }
        let decides = !matches!(
            kind,
            Loop::Map | Loop::Sum | Loop::GroupBy | Loop::SortBy | Loop::Reduce
        );
        if gives == Type::NIL || (decides && gives != Type::BOOL && !gives.is_unknown()) {
            let span = Span {
                start: begins,
                end: self.ast.span(body).end,
            };
            return Err(
                crate::Error::from(ExprFault::PredicateType(gives.name())).at(self.source.at(span))
            );
        }
        Ok(match kind {
            Loop::All | Loop::None | Loop::Any | Loop::One => Type::BOOL,
            Loop::Filter if collection.is_unknown() => Type::LIST,
            Loop::Filter => collection.element().list_of(),
            Loop::Map => gives.list_of(),
            Loop::Count | Loop::FindIndex | Loop::FindLastIndex => Type::INT,
            Loop::Sum => gives.forgetful(),
            Loop::Find | Loop::FindLast | Loop::MustFind | Loop::MustFindLast => {
                if collection.is_unknown() {
                    Type::UNKNOWN
                } else {
                    collection.element()
                }
            }
            Loop::GroupBy => Type::GROUPS,
            Loop::SortBy => collection,
            Loop::Reduce => gives,
        })
    }

    pub(super) fn pointer(&self, id: Id, pointer: Pointer) -> Checked {
        let name = || {
            let text = self
                .source
                .text()
                .get(self.ast.span(id).start as usize..)
                .unwrap_or("");
            text.trim_start_matches('#')
                .chars()
                .take_while(|&next| lexer::is_word(next))
                .collect_small()
        };
        match (pointer, self.predicates.last()) {
            (Pointer::Item, Some(predicate)) if predicate.collection.is_unknown() => {
                Ok(Type::UNKNOWN)
            }
            (Pointer::Item, Some(predicate)) => Ok(predicate.collection.element()),
            (Pointer::Index, Some(Predicate { index: true, .. })) => Ok(Type::INT),
            (
                Pointer::Accumulator,
                Some(Predicate {
                    accumulator: true, ..
                }),
            ) => Ok(Type::UNKNOWN),
            _ => self.fault(id, ExprFault::BadPointer(name())),
        }
    }
}
