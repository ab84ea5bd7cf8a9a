//! Times, durations and time zones: functions and methods. The host provides the zones
//! ([`crate::names::Functions::zone`]) and the clock ([`crate::names::Functions::now`]).

use alloc::string::String;
use alloc::sync::Arc;

use super::{Builtin, Call, Check, Method, Overload, Type};
use crate::error::expr::ExprFault;
use crate::error::{Error, Result};
use crate::expr::show;
use crate::expr::val::Val;
use crate::names::{Fuel, Scope};
use crate::text::time::{Moment, Timestamp, Zone, duration, layout};

const TIME: Type = Type::TIME;
const DURATION: Type = Type::DURATION;
const INT: Type = Type::INT;
const TEXT: Type = Type::TEXT;

/// The functions in this file.
pub const TABLE: &[Builtin] = &[
    Builtin {
        name: "now",
        check: Check::Rule(now_takes),
        call: now,
    },
    Builtin {
        name: "duration",
        check: Check::Overloads(&[Overload(&[TEXT], DURATION)]),
        call: parse_duration,
    },
    Builtin {
        name: "date",
        check: Check::Rule(date_takes),
        call: date,
    },
    Builtin {
        name: "timezone",
        check: Check::Overloads(&[Overload(&[TEXT], Type::ZONE)]),
        call: |call| zone(call.scope, call.text(0)?).map(Val::Zone),
    },
];

/// Methods of times, durations, zones, months and weekdays.
pub(crate) const METHODS: &[Method] = &[
    of_time("Add", &[DURATION], TIME, |call| {
        let (moment, nanos) = (receiver(call)?, nanos(call, 1)?);
        Ok(time(moment.at.plus(nanos), &moment.zone))
    }),
    of_time("AddDate", &[INT, INT, INT], TIME, |call| {
        let moment = receiver(call)?.add_date(call.int(1)?, call.int(2)?, call.int(3)?);
        Ok(Val::Time(Arc::new(moment)))
    }),
    of_time("After", &[TIME], Type::BOOL, |call| {
        Ok((receiver(call)?.at > other(call)?.at).into())
    }),
    of_time("Before", &[TIME], Type::BOOL, |call| {
        Ok((receiver(call)?.at < other(call)?.at).into())
    }),
    // `Clock` returns three values (hour, minute, second), so expressions cannot call it.
    Method {
        values: 3,
        ..of_time("Clock", &[], INT, unreachable)
    },
    of_time("Compare", &[TIME], INT, |call| {
        Ok(Val::int(receiver(call)?.at.cmp(&other(call)?.at) as i64))
    }),
    // `Date` returns three values (year, month, day), so expressions cannot call it.
    Method {
        values: 3,
        ..of_time("Date", &[], INT, unreachable)
    },
    of_time("Day", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.civil().day.into()))
    }),
    of_time("Equal", &[TIME], Type::BOOL, |call| {
        Ok((receiver(call)?.at == other(call)?.at).into())
    }),
    of_time("Format", &[TEXT], TEXT, |call| {
        let (moment, wanted) = (receiver(call)?, call.text(1)?);
        // Charge fuel for the worst case: the layout element that expands most is a twelve-digit
        // year.
        call.scope.fuel.step(wanted.len() as u64)?;
        call.scope
            .fuel
            .text(wanted.len().saturating_mul(4).saturating_add(64))?;
        Ok(layout::format(moment, wanted).into())
    }),
    of_time("Hour", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.civil().hour.into()))
    }),
    // `ISOWeek` and `Zone` return two values. An expression gets the first one.
    Method {
        values: 2,
        ..of_time("ISOWeek", &[], INT, |call| {
            Ok(Val::int(receiver(call)?.civil().iso_week().0))
        })
    },
    of_time("In", &[Type::ZONE], TIME, |call| match call.argument(1) {
        Val::Zone(zone) => Ok(time(receiver(call)?.at, zone)),
        _ => Err(call.wrong(1)),
    }),
    of_time("IsDST", &[], Type::BOOL, |call| {
        let moment = receiver(call)?;
        Ok(moment.zone.at(moment.at.seconds).summer.into())
    }),
    of_time("IsZero", &[], Type::BOOL, |call| {
        Ok((receiver(call)?.at == Timestamp::YEAR_ONE).into())
    }),
    of_time("Local", &[], TIME, |call| {
        Ok(time(receiver(call)?.at, &Zone::utc()))
    }),
    of_time("Location", &[], Type::ZONE, |call| {
        Ok(Val::Zone(receiver(call)?.zone.clone()))
    }),
    of_time("Minute", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.civil().minute.into()))
    }),
    of_time("Month", &[], Type::MONTH, |call| {
        Ok(Val::Month(receiver(call)?.civil().month))
    }),
    of_time("Nanosecond", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.at.nanos.into()))
    }),
    of_time("Round", &[DURATION], TIME, |call| {
        let (moment, unit) = (receiver(call)?, nanos(call, 1)?);
        let rest = past_multiple(moment.at, unit);
        let up = i128::from(rest) * 2 >= i128::from(unit) && unit > 0;
        let change = if up { unit - rest } else { -rest };
        Ok(time(moment.at.plus(change), &moment.zone))
    }),
    of_time("Second", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.civil().second.into()))
    }),
    of_time("String", &[], TEXT, |call| {
        Ok(layout::format(receiver(call)?, layout::STRING).into())
    }),
    of_time("Sub", &[TIME], DURATION, |call| {
        Ok(Val::Duration(receiver(call)?.at.since(other(call)?.at)))
    }),
    of_time("Truncate", &[DURATION], TIME, |call| {
        let (moment, unit) = (receiver(call)?, nanos(call, 1)?);
        Ok(time(
            moment.at.plus(-past_multiple(moment.at, unit)),
            &moment.zone,
        ))
    }),
    of_time("UTC", &[], TIME, |call| {
        Ok(time(receiver(call)?.at, &Zone::utc()))
    }),
    of_time("Unix", &[], Type::INT64, |call| {
        Ok(Val::int(receiver(call)?.at.seconds))
    }),
    of_time("UnixMicro", &[], Type::INT64, |call| epoch(call, 1_000)),
    of_time("UnixMilli", &[], Type::INT64, |call| epoch(call, 1_000_000)),
    of_time("UnixNano", &[], Type::INT64, |call| epoch(call, 1)),
    of_time("Weekday", &[], Type::WEEKDAY, |call| {
        Ok(Val::Weekday(receiver(call)?.civil().weekday))
    }),
    of_time("Year", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.civil().year))
    }),
    of_time("YearDay", &[], INT, |call| {
        Ok(Val::int(receiver(call)?.civil().year_day.into()))
    }),
    Method {
        values: 2,
        ..of_time("Zone", &[], TEXT, |call| {
            let moment = receiver(call)?;
            Ok(moment.zone.at(moment.at.seconds).abbreviation.into())
        })
    },
    of_duration("Abs", &[], DURATION, |call| {
        Ok(Val::Duration(nanos(call, 0)?.saturating_abs()))
    }),
    of_duration("Hours", &[], Type::FLOAT, |call| {
        units(call, 3_600_000_000_000)
    }),
    of_duration("Microseconds", &[], Type::INT64, |call| {
        Ok(Val::int(nanos(call, 0)? / 1_000))
    }),
    of_duration("Milliseconds", &[], Type::INT64, |call| {
        Ok(Val::int(nanos(call, 0)? / 1_000_000))
    }),
    of_duration("Minutes", &[], Type::FLOAT, |call| {
        units(call, 60_000_000_000)
    }),
    of_duration("Nanoseconds", &[], Type::INT64, |call| {
        Ok(Val::int(nanos(call, 0)?))
    }),
    of_duration("Round", &[DURATION], DURATION, |call| {
        Ok(Val::Duration(duration::round(
            nanos(call, 0)?,
            nanos(call, 1)?,
        )))
    }),
    of_duration("Seconds", &[], Type::FLOAT, |call| {
        units(call, 1_000_000_000)
    }),
    of_duration("String", &[], TEXT, |call| {
        Ok(duration::format(nanos(call, 0)?).into())
    }),
    of_duration("Truncate", &[DURATION], DURATION, |call| {
        Ok(Val::Duration(duration::truncate(
            nanos(call, 0)?,
            nanos(call, 1)?,
        )))
    }),
    named(Type::ZONE, |call| match call.argument(0) {
        Val::Zone(zone) => Ok(zone.name().into()),
        _ => Err(call.wrong(0)),
    }),
    named(Type::MONTH, |call| match call.argument(0) {
        Val::Month(month) => Ok(show::month_name(*month).into()),
        _ => Err(call.wrong(0)),
    }),
    named(Type::WEEKDAY, |call| match call.argument(0) {
        Val::Weekday(day) => Ok(show::weekday_name(*day).into()),
        _ => Err(call.wrong(0)),
    }),
];

const fn of_time(
    name: &'static str,
    parameters: &'static [Type],
    gives: Type,
    call: fn(&mut Call<'_>) -> Result<Val>,
) -> Method {
    Method {
        receiver: TIME,
        name,
        parameters,
        gives,
        values: 1,
        call,
    }
}

const fn of_duration(
    name: &'static str,
    parameters: &'static [Type],
    gives: Type,
    call: fn(&mut Call<'_>) -> Result<Val>,
) -> Method {
    Method {
        receiver: DURATION,
        name,
        parameters,
        gives,
        values: 1,
        call,
    }
}

const fn named(receiver: Type, call: fn(&mut Call<'_>) -> Result<Val>) -> Method {
    Method {
        receiver,
        name: "String",
        parameters: &[],
        gives: TEXT,
        values: 1,
        call,
    }
}

/// The stub for methods with more than two results. The type checker rejects calls to them.
fn unreachable(call: &mut Call<'_>) -> Result<Val> {
    Err(ExprFault::Signature(call.name.into()).into())
}

fn receiver<'a>(call: &Call<'a>) -> Result<&'a Moment> {
    moment(call, 0)
}

fn other<'a>(call: &Call<'a>) -> Result<&'a Moment> {
    moment(call, 1)
}

fn moment<'a>(call: &Call<'a>, index: usize) -> Result<&'a Moment> {
    match call.argument(index) {
        Val::Time(moment) => Ok(moment),
        _ => Err(call.wrong(index)),
    }
}

fn nanos(call: &Call<'_>, index: usize) -> Result<i64> {
    match call.argument(index) {
        Val::Duration(nanos) => Ok(*nanos),
        _ => Err(call.wrong(index)),
    }
}

fn time(at: Timestamp, zone: &Zone) -> Val {
    Val::Time(Arc::new(Moment {
        at,
        zone: zone.clone(),
    }))
}

/// The nanoseconds by which `at` is past a multiple of `unit`, or 0 unless `unit` is positive. Like
/// Go, this counts from the year 1.
fn past_multiple(at: Timestamp, unit: i64) -> i64 {
    if unit <= 0 {
        return 0;
    }
    let since = at.nanos_since_epoch() - Timestamp::YEAR_ONE.nanos_since_epoch();
    i64::try_from(since.rem_euclid(i128::from(unit))).unwrap_or(0)
}

/// The time since the Unix epoch, in multiples of `unit` nanoseconds. As in Go, a result with more
/// than 64 bits is truncated.
fn epoch(call: &mut Call<'_>, unit: i128) -> Result<Val> {
    Ok(Val::int(
        receiver(call)?.at.nanos_since_epoch().div_euclid(unit) as i64,
    ))
}

/// Converts the receiver, a duration, to multiples of `unit` nanoseconds. As in Go, the whole part
/// and the fraction are added as floats.
fn units(call: &mut Call<'_>, unit: i64) -> Result<Val> {
    let nanos = nanos(call, 0)?;
    Ok(((nanos / unit) as f64 + (nanos % unit) as f64 / unit as f64).into())
}

fn now_takes(given: &[Type]) -> Result<Type, ExprFault> {
    match given {
        [] | [Type::ZONE] => Ok(TIME),
        _ => Err(ExprFault::ArgumentCount("now".into(), given.len())),
    }
}

fn now(call: &mut Call<'_>) -> Result<Val> {
    let Some((seconds, nanos)) = call.scope.functions.now() else {
        return Err(Error::invalid(
            "now() is not available here: there is no clock",
        ));
    };
    let at = Timestamp { seconds, nanos };
    match call.argument(0) {
        Val::Zone(zone) => Ok(time(at, zone)),
        _ => Ok(time(at, &Zone::utc())),
    }
}

fn parse_duration(call: &mut Call<'_>) -> Result<Val> {
    let text = call.text(0)?;
    call.scope.fuel.step(text.len() as u64 / 2)?;
    duration::parse(text)
        .map(Val::Duration)
        .map_err(|_| ExprFault::BadDuration.into())
}

/// Checks the argument count of `date`. It takes an optional time zone, the date, and optionally a
/// layout and the name of a time zone.
fn date_takes(given: &[Type]) -> Result<Type, ExprFault> {
    match given {
        [_] | [_, _] | [_, _, _] | [Type::ZONE, _, _, _] => Ok(TIME),
        _ => Err(ExprFault::ArgumentCount("date".into(), given.len())),
    }
}

/// The layouts that `date` tries if the call gives no layout.
const LAYOUTS: [&str; 7] = [
    "2006-01-02",
    "15:04:05",
    "2006-01-02 15:04:05",
    layout::RFC3339,
    layout::RFC822,
    layout::RFC850,
    layout::RFC1123,
];

fn date(call: &mut Call<'_>) -> Result<Val> {
    let first = usize::from(matches!(call.argument(0), Val::Zone(_)));
    let given = call.arguments.len().saturating_sub(first);
    let text = call.text(first)?;
    let wanted = if given >= 2 {
        Some(call.text(first + 1)?)
    } else {
        None
    };
    let zone = match (call.argument(0), given) {
        (_, 3) => zone(call.scope, call.text(first + 2)?)?,
        (Val::Zone(zone), _) => zone.clone(),
        _ => Zone::utc(),
    };
    // Charge enough fuel to try every layout.
    call.scope.fuel.step(16 + text.len() as u64)?;
    call.scope.fuel.allocate(Fuel::CONTAINER)?;
    let moment = if let Some(wanted) = wanted {
        call.scope.fuel.step(wanted.len() as u64)?;
        layout::parse(wanted, text, &zone)
            .map_err(|fault| ExprFault::BadDate(alloc::format!(": {fault}")))?
    } else {
        let read = |layout: &&str| layout::parse(layout, text, &zone).ok();
        let moment = LAYOUTS.iter().find_map(read);
        moment.ok_or_else(|| ExprFault::BadDate(String::new()))?
    };
    Ok(Val::Time(Arc::new(moment)))
}

/// Loads a time zone by name. Rejects names that would escape the zoneinfo directory.
fn zone(scope: &Scope<'_>, name: &str) -> Result<Zone> {
    if matches!(name, "" | "UTC" | "Local") {
        return Ok(Zone::utc());
    }
    let unknown = || Error::from(ExprFault::BadZone);
    let odd = name.starts_with(['/', '\\'])
        || name
            .split(['/', '\\'])
            .any(|part| matches!(part, "" | "." | ".."));
    if odd || name.contains('\0') {
        return Err(unknown());
    }
    // Zones are not cached, so each call consumes the fuel for reading the file.
    let bytes = scope.functions.zone(name).ok_or_else(unknown)?;
    scope.fuel.step(64 + bytes.len() as u64 / 4)?;
    scope.fuel.allocate(bytes.len().saturating_mul(4))?;
    Zone::read(name, &bytes).map_err(|_| unknown())
}
