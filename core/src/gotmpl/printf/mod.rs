//! Go's `Sprint`, `Sprintln` and `Sprintf` with all verbs, flags, widths, precisions and argument
//! indices. As in Go, errors are written into the text: `%!d(string=x)`, `%!s(MISSING)`.

use alloc::vec::Vec;

use super::val::Val;
use crate::error::Result;
use crate::names::Fuel;

use directive::{Directive, Operand, Piece, Pieces};
use printer::Printer;

mod directive;
mod float;
mod printer;

/// The maximum width or precision that a `*` can stand for.
const WIDEST: u32 = 1_000_000;

/// Appends a value as `%v` prints it.
fn print(out: &mut Vec<u8>, value: &Val<'_>, fuel: &Fuel) -> Result<()> {
    let mut printer = Printer::new(out, fuel);
    printer.argument(value, 'v');
    printer.finish()
}

/// Prints groups of values, with a space between the groups.
fn spaced<'v>(groups: impl Iterator<Item = &'v [Val<'v>]>, fuel: &Fuel) -> Result<Vec<u8>> {
    let mut out = Vec::new();
    for (at, group) in groups.enumerate() {
        if at > 0 {
            out.push(b' ');
        }
        for value in group {
            print(&mut out, value, fuel)?;
        }
    }
    Ok(out)
}

/// Implements `Sprint`: a text is joined to its neighbours, and other values are spaced.
pub(super) fn sprint(values: &[Val<'_>], fuel: &Fuel) -> Result<Vec<u8>> {
    let is_text = |value: &Val<'_>| matches!(value, Val::Text(_));
    let groups = values.chunk_by(|left, right| is_text(left) || is_text(right));
    spaced(groups, fuel)
}

/// Implements `Sprintln`: there is a space between all values, and a newline at the end.
pub(super) fn sprintln(values: &[Val<'_>], fuel: &Fuel) -> Result<Vec<u8>> {
    let mut out = spaced(values.chunks(1), fuel)?;
    out.push(b'\n');
    Ok(out)
}

/// Implements `Sprintf`. Also returns whether it has written an error mark.
pub(super) fn sprintf(format: &[u8], values: &[Val<'_>], fuel: &Fuel) -> Result<(Vec<u8>, bool)> {
    fuel.text(format.len())?;
    let mut out = Vec::with_capacity(format.len());
    let mut printer = Printer::new(&mut out, fuel);
    let mut operands = Operands {
        all: values,
        unused: values,
        has_index: false,
    };
    for piece in Pieces::of(format) {
        match piece {
            Piece::Text(text) => printer.write(text),
            Piece::Directive(directive) => {
                fuel.step(2)?;
                operands.print(&directive, &mut printer);
            }
        }
    }
    if !operands.has_index && !operands.unused.is_empty() {
        printer.extra(operands.unused);
    }
    let has_mark = printer.has_mark;
    printer.finish().map(|()| (out, has_mark))
}

/// The values of one call of `printf`.
struct Operands<'a, 'v> {
    all: &'a [Val<'v>],
    unused: &'a [Val<'v>],
    /// A format with an index need not use all values.
    has_index: bool,
}

impl Operands<'_, '_> {
    fn print(&mut self, directive: &Directive, printer: &mut Printer<'_>) {
        let mut flags = directive.flags;
        let mut is_valid = !directive.has_bad_index;
        self.has_index |= directive.has_bad_index;
        if let Some(operand) = directive.width {
            is_valid &= self.seek(operand);
            let width = self.take_size();
            flags.minus |= width.is_some_and(i32::is_negative);
            flags.width = width.map(|width| width.unsigned_abs() as usize);
            if width.is_none() {
                printer.mark("(BADWIDTH)");
            }
        }
        self.seek(directive.misplaced);
        if let Some(operand) = directive.precision {
            is_valid &= self.seek(operand);
            flags.precision = self.take_size().and_then(|size| size.try_into().ok());
            if flags.precision.is_none() {
                printer.mark("(BADPREC)");
            }
        }
        is_valid &= self.seek(directive.value);
        match (directive.verb, self.unused) {
            (Some('%'), _) => printer.write("%"),
            (Some(verb), [value, later @ ..]) if is_valid => {
                self.unused = later;
                printer.flags = flags.for_verb(verb);
                printer.argument(value, verb);
            }
            (Some(verb), _) => {
                printer.fault(verb, if is_valid { "(MISSING)" } else { "(BADINDEX)" })
            }
            (None, _) => printer.mark("(NOVERB)"),
        }
    }

    /// Makes `operand` the next value. Returns false for an index that is out of range.
    fn seek(&mut self, operand: Operand) -> bool {
        let Operand::Index(index) = operand else {
            return true;
        };
        self.has_index = true;
        let exists = (1..=self.all.len()).contains(&index);
        if exists {
            self.unused = &self.all[index - 1..];
        }
        exists
    }

    fn take_size(&mut self) -> Option<i32> {
        let size: i32 = match *self.unused.split_off_first()? {
            Val::Int(int) => int.try_into().ok()?,
            Val::Uint(int) => int.try_into().ok()?,
            Val::Byte(byte) => byte.into(),
            _ => return None,
        };
        (size.unsigned_abs() <= WIDEST).then_some(size)
    }
}
