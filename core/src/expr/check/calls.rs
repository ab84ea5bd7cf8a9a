//! Type-checks calls: functions, methods, and builtins with a predicate such as `filter`.

use alloc::vec::Vec;

use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::span::Span;
use crate::text::functions::Function;

use super::{Checked, Checker, signatures};
use crate::expr::ast::{Children, Id, Loop, Pointer};
use crate::expr::builtins::{self, Builtin, Check, METHODS, Overload};
use crate::expr::lexer;
use crate::expr::types::Type;

impl Checker<'_> {
    /// Checks a call of anything but a builtin.
    pub(super) fn call(&mut self, id: Id, children: Children) -> Checked {
        let &[callee, ref arguments @ ..] = self.ast.list(children) else {
            return Ok(Type::UNKNOWN);
        };
        let provided = self.provided(callee);
        let ty = match provided {
            // Outside of a call, such a name is unknown.
            Some(function) if Function::is_unreserved(function.name) => Type::FUNCTION,
            _ => self.visit(callee)?,
        };
        let method = ty.as_method().and_then(|row| METHODS.get(usize::from(row)));
        let refusal = match (ty, method, provided) {
            _ if self.is_env(callee) => ExprFault::NotCallable("the environment".into()),
            (Type::FUNCTION, _, Some(test)) if test.of_text => {
                let texts = TEXTS.get(..usize::from(test.least)).unwrap_or(TEXTS);
                return self.fixed(id, test.name, texts, Type::BOOL, arguments)?;
            }
            (Type::FUNCTION, ..) => return self.visit_all(arguments).map(|_| Type::ANY),
            (Type::UNKNOWN | Type::ANY, ..) => return Ok(Type::UNKNOWN),
            (_, Some(method), _) if method.values <= 2 => {
                return self.fixed(id, method.name, method.parameters, method.gives, arguments)?;
            }
            (_, Some(method), _) => ExprFault::Signature(method.name.into()),
            (_, None, _) => ExprFault::NotCallable(ty.name()),
        };
        self.fault(id, refusal)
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
                    let all: Vec<Type> = types.iter().copied().chain(many).collect();
                    rule(&all)
                };
                outcome.or_else(|fault| self.fault(id, fault))
            }
        }
    }

    /// The result of the first form that takes the arguments, or the refusal of the last form.
    fn overloaded(
        &mut self,
        id: Id,
        name: &'static str,
        forms: &[Overload],
        arguments: &[Id],
    ) -> Checked {
        let [Overload(parameters, gives), others @ ..] = forms else {
            return Ok(Type::UNKNOWN);
        };
        match self.fixed(id, name, parameters, *gives, arguments)? {
            Err(_) if !others.is_empty() => self.overloaded(id, name, others, arguments),
            outcome => outcome,
        }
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

    /// Checks a loop against [`signatures::of_loop`]. Its predicate starts at the offset `begins`.
    pub(super) fn looped(&mut self, kind: Loop, children: Children, begins: u32) -> Checked {
        let (mut list, mut body) = (Type::UNKNOWN, None);
        for (position, &argument) in self.ast.list(children).iter().enumerate() {
            let outer = self.innermost;
            if position == 1 {
                self.innermost = Some((kind, list.element()));
            }
            match (position, self.visit(argument)?) {
                (0, ty) if ty.is_list() || ty.is_unknown() => list = ty,
                (1, ty) if (kind, ty) != (Loop::Sum, Type::NIL) => body = Some(argument),
                (2, ty) if kind == Loop::Reduce || Type::TEXT.accepts(ty) => {}
                (_, ty) => return self.fault(argument, builtins::refused(kind.name(), ty)),
            }
            self.innermost = outer;
        }
        let found = body.map(|body| self.types.of(body));
        let (wanted, result) = signatures::of_loop(kind, list, found);
        match body.zip(found) {
            Some((body, ty)) if ty == Type::NIL || !wanted.accepts(ty) => {
                let span = Span::point(begins as usize).to(self.ast.span(body));
                let error = crate::Error::from(ExprFault::PredicateType(ty.name()));
                Err(error.at(self.source.at(span)))
            }
            _ => Ok(result),
        }
    }

    /// The type of `#`, `#index` or `#acc`, in the loops that have it.
    pub(super) fn pointer(&self, id: Id, pointer: Pointer) -> Checked {
        match (pointer, self.innermost) {
            (Pointer::Item, Some((_, item))) => Ok(item),
            (Pointer::Index, Some((Loop::Map | Loop::Reduce, _))) => Ok(Type::INT),
            (Pointer::Accumulator, Some((Loop::Reduce, _))) => Ok(Type::UNKNOWN),
            _ => {
                let after = self.source.text().get(self.ast.span(id).end as usize..);
                let name = after.and_then(|text| text.split(|next| !lexer::is_word(next)).next());
                self.fault(id, ExprFault::BadPointer(name.unwrap_or("").into()))
            }
        }
    }
}

/// Enough parameters for any function that only takes text.
const TEXTS: &[Type] = &[Type::TEXT; u8::MAX as usize];
