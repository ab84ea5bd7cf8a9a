//! Functions on numbers.

use alloc::vec::Vec;
use core::cmp::Ordering;

use super::{Builtin, Call, Check, Overload, Type, counted, refused};
use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::expr::loops::push;
use crate::expr::ops::order_floats;
use crate::expr::val::{Items, Val};
use crate::text::{float, literal};
use crate::value::{Value, compare};

/// The functions in this file.
pub const TABLE: &[Builtin] = &[
    Builtin {
        name: "abs",
        check: Check::Rule(|given| one_number("abs", given, None)),
        call: abs,
    },
    Builtin {
        name: "ceil",
        check: Check::Rule(|given| one_number("ceil", given, Some(Type::FLOAT))),
        call: |call| rounded(call, libm::ceil),
    },
    Builtin {
        name: "floor",
        check: Check::Rule(|given| one_number("floor", given, Some(Type::FLOAT))),
        call: |call| rounded(call, libm::floor),
    },
    Builtin {
        name: "round",
        check: Check::Rule(|given| one_number("round", given, Some(Type::FLOAT))),
        call: |call| rounded(call, libm::round),
    },
    Builtin {
        name: "int",
        check: Check::Rule(|given| converted("int", given, Type::INT)),
        call: int,
    },
    Builtin {
        name: "float",
        check: Check::Rule(|given| converted("float", given, Type::FLOAT)),
        call: to_float,
    },
    Builtin {
        name: "max",
        check: Check::Rule(|given| aggregated("max", given)),
        call: |call| extreme(call, Ordering::Less),
    },
    Builtin {
        name: "min",
        check: Check::Rule(|given| aggregated("min", given)),
        call: |call| extreme(call, Ordering::Greater),
    },
    Builtin {
        name: "mean",
        check: Check::Rule(|given| aggregated("mean", given)),
        call: mean,
    },
    Builtin {
        name: "median",
        check: Check::Rule(|given| aggregated("median", given)),
        call: median,
    },
    bits("bitand", |call| two_integers(call, |a, b| Ok(a & b))),
    bits("bitor", |call| two_integers(call, |a, b| Ok(a | b))),
    bits("bitxor", |call| two_integers(call, |a, b| Ok(a ^ b))),
    bits("bitnand", |call| two_integers(call, |a, b| Ok(a & !b))),
    bits("bitshl", |call| {
        two_integers(call, |a, by| Ok(a.checked_shl(shift(by)?).unwrap_or(0)))
    }),
    bits("bitshr", |call| {
        two_integers(call, |a, by| Ok(a >> shift(by)?.min(63)))
    }),
    bits("bitushr", |call| {
        two_integers(call, |a, by| {
            Ok((a as u64).checked_shr(shift(by)?).unwrap_or(0) as i64)
        })
    }),
    Builtin {
        name: "bitnot",
        check: Check::Overloads(&[Overload(&[Type::INT], Type::INT)]),
        call: |call| Ok(Val::int(!integer(call, 0)?)),
    },
];

const fn bits(name: &'static str, call: fn(&mut Call<'_>) -> Result<Val>) -> Builtin {
    Builtin {
        name,
        check: Check::Overloads(&[Overload(&[Type::INT, Type::INT], Type::INT)]),
        call,
    }
}

/// Whether Go considers a type a number. Durations, months and weekdays are integers there.
fn is_numeric(ty: Type) -> bool {
    ty.is_number() || matches!(ty, Type::DURATION | Type::MONTH | Type::WEEKDAY)
}

fn one_number(name: &'static str, given: &[Type], gives: Option<Type>) -> Result<Type, ExprFault> {
    counted(name, given, 1)?;
    match given {
        [ty] if is_numeric(*ty) || ty.is_unknown() => Ok(gives.unwrap_or(*ty)),
        [ty, ..] => Err(refused(name, *ty)),
        [] => Ok(Type::UNKNOWN),
    }
}

fn converted(name: &'static str, given: &[Type], gives: Type) -> Result<Type, ExprFault> {
    counted(name, given, 1)?;
    match given {
        [ty] if is_numeric(*ty) || ty.is_unknown() || *ty == Type::TEXT => Ok(gives),
        [ty, ..] => Err(refused(name, *ty)),
        [] => Ok(gives),
    }
}

/// Checks that the arguments are numbers, up to the first list or value of unknown type. Later
/// arguments are not checked.
fn aggregated(name: &'static str, given: &[Type]) -> Result<Type, ExprFault> {
    match (given.iter().find(|ty| !is_numeric(**ty)), given) {
        (None, [first, ..]) => Ok(*first),
        (None, []) => Err(ExprFault::ArgumentCount(name.into(), 0)),
        (Some(ty), _) if ty.is_list() || ty.is_unknown() => Ok(Type::ANY),
        (Some(ty), _) => Err(refused(name, *ty)),
    }
}

fn abs(call: &mut Call<'_>) -> Result<Val> {
    match call.argument(0) {
        // Negative zero does not change, and neither does the smallest integer.
        Val::Plain(Value::Float(value)) => Ok(if *value < 0.0 { -value } else { *value }.into()),
        Val::Plain(Value::Int(value)) => Ok(match value.as_i64() {
            Some(value) => Val::int(value.wrapping_abs()),
            None => Val::Plain(Value::Int(*value)),
        }),
        _ => Err(call.wrong(0)),
    }
}

fn rounded(call: &mut Call<'_>, rule: fn(f64) -> f64) -> Result<Val> {
    match call.argument(0) {
        Val::Plain(Value::Float(value)) => Ok(rule(*value).into()),
        Val::Plain(Value::Int(value)) => Ok(value.as_f64().into()),
        _ => Err(call.wrong(0)),
    }
}

fn int(call: &mut Call<'_>) -> Result<Val> {
    match call.argument(0) {
        Val::Plain(Value::Int(value)) => Ok(Val::Plain(Value::Int(*value))),
        Val::Plain(Value::Text(text)) => {
            call.scope.fuel.scan(text.len().saturating_mul(4))?;
            let value = literal::signed_integer(text, 10);
            value.map(Val::int).map_err(|_| unreadable("an integer"))
        }
        Val::Duration(nanos) => Ok(Val::int(*nanos)),
        Val::Month(number) | Val::Weekday(number) => Ok(Val::int(i64::from(*number))),
        other => other.to_int().map(Val::int),
    }
}

fn to_float(call: &mut Call<'_>) -> Result<Val> {
    match call.argument(0) {
        Val::Plain(Value::Text(text)) => {
            call.scope.fuel.scan(text.len().saturating_mul(4))?;
            float::parse(text)
                .map(Val::from)
                .map_err(|_| unreadable("a float"))
        }
        other => other.to_float().map(Val::from),
    }
}

/// The error for text that is not a number. It does not contain the text, which may be a password.
#[cold]
fn unreadable(wanted: &'static str) -> crate::error::Error {
    ExprFault::Conversion(wanted, "this text".into()).into()
}

/// The argument at `index` as an integer. Fails for any other type, including floats and durations.
fn integer(call: &Call<'_>, index: usize) -> Result<i64> {
    match call.argument(index) {
        Val::Plain(Value::Int(value)) => Ok(value.wrapping_i64()),
        _ => Err(call.wrong(index)),
    }
}

fn two_integers(call: &mut Call<'_>, rule: fn(i64, i64) -> Result<i64, ExprFault>) -> Result<Val> {
    let value = rule(integer(call, 0)?, integer(call, 1)?)?;
    Ok(Val::int(value))
}

fn shift(by: i64) -> Result<u32, ExprFault> {
    if by < 0 {
        Err(ExprFault::NegativeShift(by))
    } else {
        Ok(u32::try_from(by).unwrap_or(u32::MAX))
    }
}

/// Maximum depth of nested lists. An expression cannot contain deeper ones.
const DEPTH: usize = 100;

/// Finds the largest or smallest number among the arguments, including nested lists. The current
/// candidate is replaced when comparing it with the next number yields `replace`, so the first of
/// several equal numbers wins.
fn extreme(call: &mut Call<'_>, replace: Ordering) -> Result<Val> {
    // As in the reference, a single argument that is neither a number nor a list is returned
    // unchanged.
    if let [only @ Val::Plain(Value::Null | Value::Bool(_) | Value::Text(_) | Value::Map(_))]
    | [
        only @ (Val::Time(_)
        | Val::Zone(_)
        | Val::Map(_)
        | Val::Groups(_)
        | Val::Method(_)
        | Val::Env),
    ] = call.arguments
    {
        return Ok(only.clone());
    }
    let mut kept: Option<Val> = None;
    for argument in call.arguments {
        match argument.items() {
            Some(items) => in_list(call, items, replace, &mut kept, DEPTH)?,
            None => keep(call, argument, replace, &mut kept)?,
        }
    }
    Ok(kept.unwrap_or(Val::NIL))
}

fn in_list(
    call: &Call<'_>,
    items: Items<'_>,
    replace: Ordering,
    kept: &mut Option<Val>,
    depth: usize,
) -> Result<()> {
    let deeper = deeper(depth)?;
    call.scope
        .fuel
        .step((items.len() + items.len() / 4) as u64)?;
    for item in items.iter() {
        match item.items() {
            Some(items) => in_list(call, items, replace, kept, deeper)?,
            None if matches!(item, Val::Plain(Value::Int(_) | Value::Float(_))) => {
                keep(call, &item, replace, kept)?
            }
            None => return Err(ExprFault::ArgumentType(call.name.into(), item.kind()).into()),
        }
    }
    Ok(())
}

fn deeper(depth: usize) -> Result<usize> {
    depth
        .checked_sub(1)
        .ok_or_else(|| ExprFault::Depth(DEPTH).into())
}

fn keep(call: &Call<'_>, next: &Val, replace: Ordering, kept: &mut Option<Val>) -> Result<()> {
    let numeric = matches!(
        next,
        Val::Plain(Value::Int(_) | Value::Float(_))
            | Val::Duration(_)
            | Val::Month(_)
            | Val::Weekday(_)
    );
    if !numeric {
        return Err(ExprFault::ArgumentType(call.name.into(), next.kind()).into());
    }
    let replaces = match kept {
        None => true,
        Some(kept) => order(kept, next)? == Some(replace),
    };
    if replaces {
        *kept = Some(next.clone());
    }
    Ok(())
}

/// Compares numbers with numbers and durations with durations. All other values have no order here.
fn order(a: &Val, b: &Val) -> Result<Option<Ordering>> {
    match (a, b) {
        (Val::Plain(a), Val::Plain(b)) => Ok(compare::order(a, b)),
        (Val::Duration(a), Val::Duration(b)) => Ok(Some(a.cmp(b))),
        _ => Err(ExprFault::OperandType("<", a.kind(), b.kind()).into()),
    }
}

/// Calls `each` for every number in `val`, descending into at most `depth` levels of lists.
fn numbers(
    call: &Call<'_>,
    val: &Val,
    each: &mut dyn FnMut(f64) -> Result<()>,
    depth: usize,
) -> Result<()> {
    if let Some(items) = val.items() {
        let deeper = deeper(depth)?;
        call.scope.fuel.step(items.len() as u64)?;
        return items
            .iter()
            .try_for_each(|item| numbers(call, &item, each, deeper));
    }
    each(match val {
        Val::Plain(Value::Int(value)) => value.as_f64(),
        Val::Plain(Value::Float(value)) => *value,
        Val::Duration(nanos) => *nanos as f64,
        Val::Month(number) | Val::Weekday(number) => f64::from(*number),
        other => return Err(ExprFault::ArgumentType(call.name.into(), other.kind()).into()),
    })
}

fn all_numbers(call: &Call<'_>, each: &mut dyn FnMut(f64) -> Result<()>) -> Result<()> {
    call.arguments
        .iter()
        .try_for_each(|argument| numbers(call, argument, each, DEPTH))
}

fn mean(call: &mut Call<'_>) -> Result<Val> {
    let (mut sum, mut count) = (0.0, 0_u32);
    all_numbers(call, &mut |number| {
        (sum, count) = (sum + number, count.saturating_add(1));
        Ok(())
    })?;
    Ok(if count == 0 {
        0.0.into()
    } else {
        (sum / f64::from(count)).into()
    })
}

fn median(call: &mut Call<'_>) -> Result<Val> {
    let fuel = call.scope.fuel;
    let (mark, mut sorted) = (fuel.mark(), Vec::new());
    // Preallocate for the common case of a single list argument.
    let length = call.argument(0).items().map_or(0, Items::len);
    fuel.allocate(length.saturating_mul(size_of::<f64>()))?;
    sorted.reserve_exact(length);
    all_numbers(call, &mut |number| push(&mut sorted, number, fuel))?;
    let count = sorted.len();
    fuel.scan(count.saturating_mul(4 * count.checked_ilog2().unwrap_or(0) as usize))?;
    sorted.sort_unstable_by(|a, b| order_floats(*a, *b));
    let median = match sorted.get(count.saturating_sub(1) / 2..=count / 2) {
        Some([one]) => *one,
        Some([below, above]) => (below + above) / 2.0,
        _ => 0.0,
    };
    drop(sorted);
    fuel.forget(mark, 0);
    Ok(median.into())
}
