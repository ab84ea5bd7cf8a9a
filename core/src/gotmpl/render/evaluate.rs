//! Evaluates pipelines: commands, operands, fields and calls.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{CALL_STEPS, Fault, Renderer};
use crate::error::{Lint, Result};
use crate::gotmpl::ast::{Command, Field, Function, Operand, OperandKind, Pipeline, Variable};
use crate::gotmpl::builtins::Builtin;
use crate::gotmpl::val::{Bytes, Val};
use crate::names::{Notice, Usage};
use crate::span::Span;
use crate::text::{brief, nearest};
use crate::value::{ReadCount, SecretReads, Shape, refused_lookup};

/// The arguments that a command has not used yet. Each is evaluated only when it is taken.
#[derive(Default)]
struct Inputs<'a> {
    written: &'a [Operand],
    /// The value of the previous command, which is the last argument.
    piped: Option<Val<'a>>,
    /// The number of reads of secrets before the pipeline.
    start: ReadCount,
}

impl<'a> Inputs<'a> {
    fn count(&self) -> usize {
        self.written.len() + usize::from(self.piped.is_some())
    }

    fn take(&mut self, renderer: &mut Renderer<'a>) -> Result<Val<'a>> {
        match self.written.split_off_first() {
            Some(operand) => renderer.operand(operand),
            None => Ok(self.piped.take().unwrap_or(Val::Absent)),
        }
    }

    /// As [`Inputs::take`], for an argument of which only the truth counts.
    fn take_condition(&mut self, renderer: &mut Renderer<'a>) -> Result<Val<'a>> {
        let span = self.written.first().map(|operand| operand.span);
        let value = self.take(renderer)?;
        if let (Val::Text(text), Some(span)) = (&value, span) {
            renderer.notice(Notice::Condition(text.as_slice()), span)?;
        }
        Ok(value)
    }

    /// The first argument with this truth, or else the last: the result of `and` and `or`.
    fn find(&mut self, truth: bool, renderer: &mut Renderer<'a>) -> Result<Val<'a>> {
        loop {
            let start = renderer.reads();
            // `or` usually gives a default for a text.
            let value = match self.count() {
                2.. if !truth => self.take_condition(renderer)?,
                _ => self.take(renderer)?,
            };
            if self.count() == 0 || value.is_true() == truth {
                return Ok(value);
            }
            renderer.excuse(start, &value);
        }
    }
}

impl<'a> Renderer<'a> {
    /// The value of a pipeline, which its variables get too. It is never [`Val::Nil`], so
    /// `(.null).a` has no value, while `.null.a` is an error.
    pub(super) fn pipeline(&mut self, pipeline: &'a Pipeline) -> Result<Val<'a>> {
        let mut inputs = Inputs {
            start: self.reads(),
            ..Inputs::default()
        };
        for Command { head, arguments } in &pipeline.commands {
            inputs.written = arguments;
            let is_command = match inputs.count() {
                0 => !matches!(head.kind, OperandKind::Nil),
                _ => head.kind.ends_in_name(),
            };
            if !is_command {
                return self.not_a_command(head.span, inputs.count());
            }
            inputs.piped = Some(self.evaluate(head, &mut inputs)?);
        }
        let value = match inputs.piped {
            None | Some(Val::Nil) => Val::Absent,
            Some(value) => value,
        };
        for &target in &pipeline.targets {
            self.excuse(inputs.start, &value);
            if pipeline.assigns {
                self.variable(target, pipeline.span)?;
                self.scopes.set(target, value.clone());
            } else {
                self.scopes.declare(target, value.clone());
            }
        }
        Ok(value)
    }

    #[cold]
    fn not_a_command(&self, head: Span, arguments: usize) -> Result<Val<'a>> {
        let fault = match arguments {
            0 => Fault::NilValue("nil is not a command".into()),
            _ => Fault::NotFunction(head.of(self.text).into()),
        };
        self.fail(fault, head)
    }

    /// Evaluates an operand without arguments.
    fn operand(&mut self, operand: &'a Operand) -> Result<Val<'a>> {
        self.evaluate(operand, &mut Inputs::default())
    }

    fn evaluate(&mut self, operand: &'a Operand, inputs: &mut Inputs<'a>) -> Result<Val<'a>> {
        self.fuel.step(1)?;
        Ok(match &operand.kind {
            OperandKind::Dot => self.noted(self.dot.clone()),
            OperandKind::Nil => Val::Nil,
            OperandKind::Bool(value) => Val::Bool(*value),
            OperandKind::Int(int) => Val::Int(*int),
            OperandKind::Float(float) => Val::Float(*float),
            OperandKind::Complex(real, imaginary) => Val::Complex(*real, *imaginary),
            OperandKind::Huge => {
                return self.fail(
                    Fault::Overflow(brief(operand.span.of(self.text))),
                    operand.span,
                );
            }
            OperandKind::Text(text) => Val::Text(Bytes::Lent(text)),
            OperandKind::Field(fields) => {
                let dot = self.dot.clone();
                return self.fields(dot, fields, inputs.count() > 0);
            }
            OperandKind::Variable(variable, fields) => {
                let value = self.variable(*variable, operand.span)?;
                return self.fields(value, fields, inputs.count() > 0);
            }
            OperandKind::Function(function) => {
                return self.invoke(*function, operand.span, inputs);
            }
            OperandKind::Parens(pipeline) => return self.pipeline(pipeline),
            OperandKind::Chain(term, fields) => {
                let value = self.operand(term)?;
                return self.fields(value, fields, inputs.count() > 0);
            }
        })
    }

    fn variable(&self, variable: Variable, span: Span) -> Result<Val<'a>> {
        match self.scopes.get(variable) {
            Some(value) => Ok(value.clone()),
            None => {
                let name = self
                    .set
                    .variables
                    .get(variable as usize)
                    .map_or("", |name| name);
                self.fail(Fault::UndeclaredVariable(name.into()), span)
            }
        }
    }

    /// Evaluates a chain of fields. `applied` means that the last one has arguments, which is an
    /// error.
    fn fields(
        &mut self,
        mut value: Val<'a>,
        fields: &'a [Field],
        applied: bool,
    ) -> Result<Val<'a>> {
        self.fuel.step(fields.len() as u64)?;
        let last = fields.len().saturating_sub(1);
        for (at, field) in fields.iter().enumerate() {
            value = self.field(&value, field, applied && at == last)?;
            self.check_usable(&value, field.span)?;
        }
        Ok(self.noted(value))
    }

    /// Notes the read of a value, in case it is a secret.
    pub(super) fn noted(&self, value: Val<'a>) -> Val<'a> {
        match (self.functions.secret_reads(), &value) {
            (Some(reads), Val::Text(Bytes::Lent(text))) => reads.note_text(text),
            (Some(reads), Val::Text(Bytes::Own(text))) => reads.note_copy(text),
            (Some(reads), Val::Int(number)) => reads.note(&(*number).into()),
            (Some(reads), Val::Uint(number)) => reads.note(&(*number).into()),
            (Some(reads), Val::Float(number)) => reads.note(&(*number).into()),
            _ => {}
        }
        value
    }

    /// The number of reads of secrets so far.
    pub(super) fn reads(&self) -> ReadCount {
        let reads = self.functions.secret_reads();
        reads.map(SecretReads::count).unwrap_or_default()
    }

    /// Takes back the read of a value that is only tested, or given a name.
    pub(super) fn excuse(&self, start: ReadCount, value: &Val<'a>) {
        match (self.functions.secret_reads(), value) {
            (Some(reads), Val::Text(text)) => reads.excuse_copy(start, text.as_slice()),
            (Some(reads), Val::Int(number)) => reads.excuse(start, &(*number).into()),
            _ => {}
        }
    }

    /// Takes back the read of an argument if the call only tells whether that is set or empty.
    fn excuse_test(&self, function: Function, values: &[Val<'a>], start: ReadCount) {
        let is_blank = |value: &Val<'_>| match value {
            Val::Text(text) => text.as_slice().is_empty(),
            other => other.is_nil(),
        };
        match (self.name_of(function), values) {
            ("not" | "empty", [value]) => self.excuse(start, value),
            ("eq" | "ne", [value, other] | [other, value]) if is_blank(other) => {
                self.excuse(start, value);
            }
            _ => {}
        }
    }

    /// Rejects a value of the data that stands for a refused lookup.
    fn check_usable(&self, value: &Val<'a>, span: Span) -> Result<()> {
        let Val::Text(text) = value else {
            return Ok(());
        };
        refused_lookup::check_read(text.as_slice()).map_err(|error| self.place(error, span))
    }

    pub(super) fn field(
        &self,
        value: &Val<'a>,
        field: &'a Field,
        applied: bool,
    ) -> Result<Val<'a>> {
        match value {
            Val::Map(map) => match map.field(&field.name) {
                Some(found) if !applied => Ok(found),
                None if matches!(map.map().shape(), Shape::Struct(_) | Shape::Record(_)) => {
                    self.unknown_field(value, field)
                }
                _ if applied => self.fail(
                    Fault::NotFunction(field.span.of(self.text).into()),
                    field.span,
                ),
                _ => {
                    let absent = Notice::Absent(map.map(), &field.name, Usage::Optional);
                    self.notice(absent, field.span).map(|()| Val::Absent)
                }
            },
            Val::Absent => Ok(Val::Absent),
            Val::Nil => {
                let text = format!("cannot get field {} of nil", field.name);
                self.fail(Fault::NilValue(text), field.span)
            }
            _ => self.method(value, field, applied),
        }
    }

    /// Calls a method supplied by the code that renders the template.
    fn method(&self, value: &Val<'a>, field: &Field, applied: bool) -> Result<Val<'a>> {
        let mut methods = self.functions.methods().iter();
        let known = methods.find(|method| **method == &*field.name);
        let (Some(name), Some(value), false) = (known, value.to_value(), applied) else {
            return self.unknown_field(value, field);
        };
        let result = self.functions.call(name, &[value], self.fuel);
        let result = result.map_err(|error| self.place(error, field.span))?;
        Ok(Val::own(result))
    }

    #[cold]
    fn unknown_field(&self, value: &Val<'a>, field: &Field) -> Result<Val<'a>> {
        let mut known: Vec<String> = Vec::new();
        if let Val::Map(map) = value {
            match map.map().shape() {
                Shape::Struct(struct_type) => {
                    known.extend(struct_type.fields.iter().map(|&name| name.into()))
                }
                _ => known.extend(map.map().iter().map(|(name, _)| (&**name).into())),
            }
        }
        let nearest = nearest(&field.name, known.iter().map(String::as_str)).map(Into::into);
        let of = value.kind().into();
        self.fail(
            Fault::UnknownField {
                field: (*field.name).into(),
                of,
                known,
                nearest,
            },
            field.span,
        )
    }

    fn invoke(
        &mut self,
        function: Function,
        span: Span,
        inputs: &mut Inputs<'a>,
    ) -> Result<Val<'a>> {
        self.check_count(function, span, inputs.count())?;
        let mut values = match function {
            Function::Builtin(Builtin::And) => return inputs.find(false, self),
            Function::Builtin(Builtin::Or) => return inputs.find(true, self),
            _ => core::mem::take(&mut self.spare),
        };
        if function == Function::Builtin(Builtin::Printf)
            && let Some(format) = inputs.written.split_off_first()
        {
            values.push(self.format(format)?);
        }
        while inputs.count() > 0 {
            values.push(match function {
                Function::Builtin(Builtin::Not) => inputs.take_condition(self)?,
                _ => inputs.take(self)?,
            });
        }
        if self.reads() != inputs.start {
            self.excuse_test(function, &values, inputs.start);
        }
        let result = self.result_of(function, span, &values, inputs.start);
        values.clear();
        self.spare = values;
        result
    }

    /// Calls a function with `values`, which were evaluated since `start`.
    fn result_of(
        &mut self,
        function: Function,
        span: Span,
        values: &[Val<'a>],
        start: ReadCount,
    ) -> Result<Val<'a>> {
        self.fuel.step(CALL_STEPS)?;
        for value in values {
            self.check_usable(value, span)?;
        }
        // Functions such as `index` and `hasKey` read a member of a map.
        if let [Val::Map(map), Val::Text(key), ..] = values
            && let Ok(key) = str::from_utf8(key.as_slice())
            && map.map().field(key).is_none()
        {
            self.notice(Notice::Absent(map.map(), key, Usage::Deliberate), span)?;
        }
        if matches!(function, Function::Builtin(Builtin::Eq | Builtin::Ne))
            && values.iter().any(|value| matches!(value, Val::Absent))
        {
            let others = || values.iter().filter_map(Val::to_value);
            let changes = |meant: &crate::Value| others().any(|other| other == *meant);
            self.notice(Notice::MissingOperand(&changes), span)?;
        }
        match function {
            Function::Builtin(builtin) => {
                let mut has_mark = false;
                let result = builtin.apply(values, &mut has_mark, self.fuel);
                if has_mark {
                    self.notice_mismatch(values, span)?;
                }
                let result = result.map_err(|error| self.place(error, span))?;
                // A function such as `print` has used all members of its arguments.
                if let Val::Text(Bytes::Own(_)) = result
                    && !matches!(builtin, Builtin::Index)
                    && let Some(reads) = self.functions.secret_reads()
                {
                    for argument in values.iter().filter_map(Val::to_value) {
                        reads.note_all(&argument);
                    }
                }
                let result = self.noted(result);
                if let (Val::Text(_), Some(reads)) = (&result, self.functions.secret_reads())
                    && reads.has_hidden(start)
                {
                    reads.note_step(start, &result.to_value().unwrap_or_default());
                }
                Ok(result)
            }
            Function::Provided { at, .. } => self.provided(at, span, values, start),
        }
    }

    /// Reports that `printf` has written an error into its result.
    #[cold]
    fn notice_mismatch(&self, values: &[Val<'a>], span: Span) -> Result<()> {
        let text = if values.iter().any(Val::is_nil) {
            "printf gets a missing value, and writes %!s(<nil>) or the like: correct the name, or \
             give it a default"
        } else {
            "printf writes an error such as %!s(int=80) into the text: give each verb one value of \
             its type; %v takes any value, and %% is a percent sign"
        };
        self.notice(Notice::Value(text, Lint::PrintfMismatch), span)
    }

    /// Evaluates the format argument of `printf`. As in Go, a format that is not a string fails
    /// before the other arguments are evaluated.
    fn format(&mut self, operand: &'a Operand) -> Result<Val<'a>> {
        let value = match operand.kind {
            OperandKind::Huge => Val::Nil,
            _ => self.operand(operand)?,
        };
        if let Val::Text(_) = value {
            return Ok(value);
        }
        let text = format!(
            "printf needs text as its format, not {}",
            operand.span.of(self.text)
        );
        let absent = matches!(value, Val::Absent);
        self.fail(
            if absent {
                Fault::NilValue(text)
            } else {
                Fault::WrongType(text)
            },
            operand.span,
        )
    }

    fn check_count(&self, function: Function, span: Span, given: usize) -> Result<()> {
        let (least, most) = match function {
            Function::Builtin(builtin) => builtin.arity(),
            Function::Provided { least, most, .. } => (least, most),
        };
        if (least..=most).contains(&u8::try_from(given).unwrap_or(u8::MAX)) {
            return Ok(());
        }
        let wanted = Fault::wanted(least, most);
        self.fail(
            Fault::ArgumentCount {
                name: self.name_of(function).into(),
                wanted,
                given,
            },
            span,
        )
    }

    fn name_of(&self, function: Function) -> &'a str {
        match function {
            Function::Builtin(builtin) => builtin.name(),
            Function::Provided { at, .. } => {
                self.set.functions.get(at as usize).map_or("", |name| name)
            }
        }
    }

    fn provided(
        &mut self,
        at: u32,
        span: Span,
        values: &[Val<'a>],
        start: ReadCount,
    ) -> Result<Val<'a>> {
        let name = self.name_of(Function::Provided {
            at,
            least: 0,
            most: 0,
        });
        let mut plain = Vec::with_capacity(values.len());
        for value in values {
            match value.to_value() {
                Some(value) => plain.push(value),
                None => {
                    let text = format!(
                        "{name} cannot take {}, or text that is not UTF-8",
                        value.kind()
                    );
                    return self.fail(Fault::WrongType(text), span);
                }
            }
        }
        self.fuel.step(1)?;
        let result = self
            .functions
            .call(name, &plain, self.fuel)
            .map_err(|error| self.place(error, span))?;
        // While `plain` holds the arguments, those that the result only passes on are not new.
        if let Some(reads) = self.functions.secret_reads() {
            reads.note_step(start, &result);
        }
        Ok(Val::own(result))
    }
}
