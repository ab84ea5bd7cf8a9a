//! Decides whether two answers agree. [`RULES`] lists the only differences that are allowed.

use std::sync::LazyLock;

use regex::Regex;

use super::inputs::Input;

/// An input with the answers of 0.6.0 and of this tree, as the probe prints them.
pub struct Case<'a> {
    pub input: &'a Input,
    pub old: &'a str,
    pub new: &'a str,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Verdict {
    Same,
    /// The answers differ in a way that the named rule allows.
    Allowed(&'static str),
    Wrong,
}

type Rule = (&'static str, fn(&Case) -> bool);

const RULES: &[Rule] = &[
    ("reworded-refusal", is_reworded_refusal),
    ("error-mark", has_error_marks),
    ("unclosed-lookup", is_unclosed_lookup),
    ("fractional-power", is_fractional_power),
    ("subnormal-power", is_subnormal_power),
    ("last-transition", is_near_last_transition),
    ("year-beyond-32-bits", has_huge_year),
];

impl Case<'_> {
    pub fn verdict(&self) -> Verdict {
        if self.old.starts_with("panic") || self.new.starts_with("panic") {
            Verdict::Wrong
        } else if self.old == self.new {
            Verdict::Same
        } else {
            let rule = RULES.iter().find(|(_, applies)| applies(self));
            rule.map_or(Verdict::Wrong, |(name, _)| Verdict::Allowed(name))
        }
    }

    /// Whether 0.6.0 has a proper result. Versions, lookups and formats are never refused, so they
    /// must also be well formed, find something, and print no error mark.
    pub fn is_valid(&self) -> bool {
        match self.words()[..] {
            ["dpkg" | "rpm", left, right] => VERSION.is_match(left) && VERSION.is_match(right),
            ["apk", left, right] => APK_VERSION.is_match(left) && APK_VERSION.is_match(right),
            ["lookup" | "gjson", ..] if self.old == "ok nothing" || is_unclosed_lookup(self) => {
                false
            }
            _ => self.old.starts_with("ok ") && !self.old.contains("%!"),
        }
    }

    fn words(&self) -> Vec<&str> {
        self.input.iter().map(String::as_str).collect()
    }
}

/// The wording, kind and column of a refusal may change. Its line stays, if it had one.
fn is_reworded_refusal(case: &Case) -> bool {
    let lines =
        [case.old, case.new].map(|answer| answer.strip_prefix("refused ")?.split(' ').next());
    matches!(lines, [Some(old), Some(new)] if old == new || old == "0")
}

/// Go's marks, such as `%!(BADINDEX)`, may change. The output before the first one stays.
fn has_error_marks(case: &Case) -> bool {
    let starts = [case.old, case.new].map(|answer| answer.strip_prefix("ok ")?.split_once("%!"));
    case.input.iter().any(|word| word.contains("printf"))
        && matches!(starts, [Some((old, _)), Some((new, _))] if old == new)
}

/// A lookup may have any result if a bracket or quote of its path or document is not closed.
fn is_unclosed_lookup(case: &Case) -> bool {
    match case.words()[..] {
        ["lookup" | "gjson", ref texts @ ..] => texts.iter().any(|text| is_unclosed(text)),
        ["expr" | "condition" | "jet", text, ..] => LOOKUP_CALL.captures_iter(text).any(|call| {
            let (_, [path]) = call.extract();
            is_unclosed(&path.replace("\\\"", "\""))
        }),
        _ => false,
    }
}

fn is_unclosed(text: &str) -> bool {
    let (mut closers, mut bytes) = (Vec::new(), text.bytes());
    while let Some(byte) = bytes.next() {
        match byte {
            b'\\' => _ = bytes.next(),
            _ if closers.last() == Some(&byte) => _ = closers.pop(),
            _ if closers.last() == Some(&b'"') => {}
            b'"' => closers.push(b'"'),
            b'(' => closers.push(b')'),
            b'[' => closers.push(b']'),
            b'{' => closers.push(b'}'),
            _ => {}
        }
    }
    !closers.is_empty()
}

/// A fractional exponent other than ±0.5 may change the last digits. The exponents within an
/// expression are not known here, so it is the operation `pow` that holds the others exact.
fn is_fractional_power(case: &Case) -> bool {
    let is_fraction = |exponent: f64| exponent.fract().abs() > 0.0 && exponent.abs() != 0.5;
    let has_power = match case.words()[..] {
        ["pow", _, exponent] => exponent.parse().is_ok_and(is_fraction),
        ["expr", text] => text.contains("**") || text.contains('^'),
        _ => false,
    };
    has_power && differs_in_last_digits(case)
}

/// 0.6.0 does not round a power below 2.3e-308 to the nearest float.
fn is_subnormal_power(case: &Case) -> bool {
    let power = case.new.trim_start_matches("ok ").parse();
    case.input[0] == "pow" && power.is_ok_and(f64::is_subnormal) && differs_in_last_digits(case)
}

fn differs_in_last_digits(case: &Case) -> bool {
    let floats = |answer| {
        FLOAT
            .find_iter(answer)
            .flat_map(|float| float.as_str().parse::<f64>())
    };
    let is_close = |(old, new): (f64, f64)| old.to_bits().abs_diff(new.to_bits()) <= LAST_DIGITS;
    FLOAT.split(case.old).eq(FLOAT.split(case.new))
        && floats(case.old).zip(floats(case.new)).all(is_close)
}

/// 0.6.0 converts some local times wrongly within hours of the last transition in a zone's file.
fn is_near_last_transition(case: &Case) -> bool {
    let is_near = |answer| {
        time_in(answer).is_some_and(|(seconds, zone)| {
            let mut transitions = LAST_TRANSITIONS.iter();
            transitions.any(|&(name, last)| name == zone && seconds.abs_diff(last) <= 7 * 3600)
        })
    };
    case.input[0] != "format"
        && is_near(case.old)
        && is_near(case.new)
        && time_in(case.old) != time_in(case.new)
}

/// The calendar only has to work for years that fit into 32 bits.
fn has_huge_year(case: &Case) -> bool {
    let year = |(seconds, _)| 1970 + seconds / SECONDS_PER_YEAR;
    time_in(case.old)
        .map(year)
        .is_some_and(|year: i64| year.abs() >= i64::from(i32::MAX))
}

/// The Unix time and the zone of the first time in an answer.
fn time_in(answer: &str) -> Option<(i64, &str)> {
    let mut words = answer.split_once("time(")?.1.split(' ');
    Some((words.next()?.parse().ok()?, words.next()?.trim_matches('"')))
}

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("a valid pattern")
}

static FLOAT: LazyLock<Regex> = LazyLock::new(|| pattern(r"\d+(\.\d+)?e[-+]?\d+|\d+\.\d+"));
static LOOKUP_CALL: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"lookup\(\s*(?:"((?:\\.|[^"])*)"|'([^']*)')"#));
static VERSION: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(\d+:)?\d[[:alnum:].+~^_]*(-[[:alnum:].+~^_]+)*$"));
static APK_VERSION: LazyLock<Regex> = LazyLock::new(|| {
    pattern(r"^\d+(\.\d+)*[a-z]?(_(alpha|beta|pre|rc|cvs|svn|git|hg|p)\d*)*(~[\da-f]+)?(-r\d+)?$")
});

/// How far two floats may be apart, in units of the last place: three of their 16 digits.
const LAST_DIGITS: u64 = 1000;
const SECONDS_PER_YEAR: i64 = 31_556_952;

/// The Unix time of the last transition in each file of `tests/zones`.
const LAST_TRANSITIONS: [(&str, i64); 4] = [
    ("America/Chicago", 1_173_600_000),
    ("America/New_York", 1_173_596_400),
    ("Europe/Moscow", 1_414_274_400),
    ("Europe/Zurich", 828_234_000),
];

#[cfg(test)]
mod tests {
    use super::Verdict::{Allowed, Wrong};
    use super::*;

    #[test]
    fn each_rule_allows_only_its_own_difference() {
        let moscow = |seconds: i64| format!("ok time({seconds} \"Europe/Moscow\" )");
        #[rustfmt::skip]
        let rows = [
            ("expr (", "refused 1 a", "refused 1 b", Allowed("reworded-refusal")),
            ("expr (", "refused 1 a", "refused 0 a", Wrong),
            ("expr (", "refused 1 a", "ok 1", Wrong),
            ("expr (", "panic", "panic", Wrong),
            ("printf a%", "ok a%!(NOVERB)", "ok a%!", Allowed("error-mark")),
            ("printf a%", "ok a%!(NOVERB)", "ok b%!", Wrong),
            ("gjson #(a", "ok 1", "ok nothing", Allowed("unclosed-lookup")),
            ("jet lookup(\"[a\")", "ok 1", "ok 2", Allowed("unclosed-lookup")),
            ("gjson #(a", "ok 1", "panic", Wrong),
            (r#"gjson #(a="(")\["#, "ok 1", "ok nothing", Wrong),
            ("pow 4 1.5", "ok 8.0", "ok 7.999999999999999", Allowed("fractional-power")),
            ("pow 4 1.5", "ok 8.0", "ok 7.9999", Wrong),
            ("pow 2 3", "ok 8.0", "ok 7.999999999999999", Wrong),
            ("pow 4305 -85", "ok 1.295035751238573e-309", "ok 1.29503575123858e-309", Allowed("subnormal-power")),
            ("expr 2**3", "ok 8.0", "ok 8", Wrong),
            ("clock", &moscow(1_414_270_800), &moscow(1_414_267_200), Allowed("last-transition")),
            ("clock", &moscow(0), &moscow(3600), Wrong),
            ("clock", &moscow(i64::MAX), &moscow(0), Allowed("year-beyond-32-bits")),
        ];
        for (words, old, new, verdict) in rows {
            let input = &words.split(' ').map(str::to_owned).collect();
            assert_eq!(
                Case { input, old, new }.verdict(),
                verdict,
                "{words}: {new}"
            );
        }
    }
}
