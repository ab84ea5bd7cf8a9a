//! `@validate` rules: evaluating them, and the functions that they can call.
//!
//! A rule is an expression with `value` (or `Value`) that must be true, such as
//! `isIPv4(value) || isHostname(value)`. It cannot use data or facts, only the functions in
//! [`CHECKS`]. These return false for text that they do not accept; in the Go implementation, some
//! of them raise an error instead.

use alloc::string::ToString;
use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use crate::error::expr::ExprFault;
use crate::error::{Error, Result};
use crate::expr::Program;
use crate::names::{Fuel, Functions, Scope, Signature};
use crate::span::Source;
use crate::text::pattern::Pattern;
use crate::text::{Cursor, float, time::duration};
use crate::value::{Value, show};

/// A rule compiled for one value.
#[derive(Debug)]
pub struct Check {
    program: Program,
    value: Value,
}

impl Check {
    /// Compiles a rule for a value. In the rule, a scalar `value` is text. If that does not compile and the
    /// scalar is a number or boolean, `value` has its own type instead. So both `value == "5"` and
    /// `value > 1024` work.
    ///
    /// # Errors
    /// If the rule does not compile.
    pub fn compile(rule: &str, value: &Value) -> Result<Self> {
        Self::compile_from(rule, value, &Fuel::new())
    }

    fn compile_from(rule: &str, value: &Value, fuel: &Fuel) -> Result<Self> {
        let source = Source::anonymous(rule);
        let over = |value: Value| {
            let program = within(&value, fuel, |scope| Program::compile_bool(&source, scope))?;
            Ok(Self { program, value })
        };
        if matches!(value, Value::List(_) | Value::Map(_)) {
            return over(value.clone());
        }
        let native = matches!(value, Value::Bool(_) | Value::Int(_) | Value::Float(_));
        match over(Value::Text(show::text(value))) {
            Err(_) if native => over(value.clone()),
            outcome => outcome,
        }
    }

    /// Whether the value satisfies the rule.
    ///
    /// # Errors
    /// If the evaluation fails.
    pub fn holds(&self) -> Result<bool> {
        within(&self.value, &Fuel::new(), |scope| {
            self.program.evaluate_bool(scope)
        })
    }
}

/// Compiles `rule`, and returns whether `value` satisfies it. `fuel` is shared by all
/// rules.
///
/// # Errors
/// As [`Check::compile`] and [`Check::holds`].
pub(super) fn holds(rule: &str, value: &Value, fuel: &Fuel) -> Result<bool> {
    fuel.step(20 + rule.len() as u64 / 8)?;
    let check = Check::compile_from(rule, value, fuel)?;
    within(&check.value, fuel, |scope| {
        check.program.evaluate_bool(scope)
    })
}

fn within<T>(value: &Value, fuel: &Fuel, act: impl FnOnce(&Scope<'_>) -> Result<T>) -> Result<T> {
    let variables = [("value", value.clone()), ("Value", value.clone())];
    act(&Scope {
        variables: &variables,
        functions: &Checks,
        fuel,
    })
}

/// A function that validates a string. [`CHECKS`] lists each with its camel-case and snake-case
/// names.
type Accepts = fn(&str) -> bool;
const CHECKS: [(&str, &str, Accepts); 9] = [
    ("isIP", "is_ip", is_ip),
    ("isIPv4", "is_ipv4", is_ipv4),
    ("isIPv6", "is_ipv6", |text| is_ip(text) && !is_ipv4(text)),
    ("isInt", "is_int", is_int),
    ("isFloat", "is_float", is_float),
    ("isDuration", "is_duration", is_duration),
    ("isShellSafe", "is_shellsafe", is_shell_safe),
    ("isHostname", "is_hostname", |text| {
        text.split('.').all(is_label)
    }),
    ("isFQDN", "is_fqdn", is_fqdn),
];

const SIGNATURES: [Signature; 20] = [
    Signature::of_text("isIP", 1),
    Signature::of_text("isIPv4", 1),
    Signature::of_text("isIPv6", 1),
    Signature::of_text("isInt", 1),
    Signature::of_text("isFloat", 1),
    Signature::of_text("isDuration", 1),
    Signature::of_text("isRegex", 2),
    Signature::of_text("isShellSafe", 1),
    Signature::of_text("isHostname", 1),
    Signature::of_text("isFQDN", 1),
    Signature::of_text("is_ip", 1),
    Signature::of_text("is_ipv4", 1),
    Signature::of_text("is_ipv6", 1),
    Signature::of_text("is_int", 1),
    Signature::of_text("is_float", 1),
    Signature::of_text("is_duration", 1),
    Signature::of_text("is_regex", 2),
    Signature::of_text("is_shellsafe", 1),
    Signature::of_text("is_hostname", 1),
    Signature::of_text("is_fqdn", 1),
];

struct Checks;

impl Functions for Checks {
    fn signatures(&self) -> &[Signature] {
        &SIGNATURES
    }

    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let text = |index: usize| match arguments.get(index) {
            Some(Value::Text(text)) => Ok(&**text),
            Some(other) => Err(Error::from(ExprFault::WrongType(
                "text",
                other.kind().into(),
            ))),
            None => Err(ExprFault::ArgumentCount(name.to_string().into(), arguments.len()).into()),
        };
        if matches!(name, "isRegex" | "is_regex") {
            return is_match(text(0)?, text(1)?, fuel).map(Value::Bool);
        }
        match CHECKS
            .iter()
            .find(|(camel, snake, _)| name == *camel || name == *snake)
        {
            Some((_, _, accepts)) => Ok(Value::Bool(accepts(text(0)?))),
            None => Err(Error::invalid(alloc::format!(
                "function {name} is not available in a rule"
            ))),
        }
    }
}

/// Compiling a pattern takes as long as searching this many bytes of text.
const COMPILING: usize = 12;

fn is_match(text: &str, pattern: &str, fuel: &Fuel) -> Result<bool> {
    let pattern =
        Pattern::new(pattern).map_err(|fault| ExprFault::BadPattern(fault.to_string()))?;
    fuel.step(pattern.steps(text.len() + COMPILING))?;
    Ok(pattern.is_match(text))
}

/// Whether `text` is an IP address, without a zone and without leading zeros in an IPv4 part.
fn is_ip(text: &str) -> bool {
    text.parse::<IpAddr>().is_ok()
}

/// Whether `text` is an IPv4 address, or an IPv4-mapped IPv6 address.
fn is_ipv4(text: &str) -> bool {
    let mapped = |address: Ipv6Addr| address.to_ipv4_mapped().is_some();
    text.parse::<Ipv4Addr>().is_ok() || text.parse::<Ipv6Addr>().is_ok_and(mapped)
}

/// Whether `text` is an optional sign followed by one or more digits.
fn is_int(text: &str) -> bool {
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text);
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether `text` is a decimal float of any size, as Go's `big.Float` reads it: the exponent must
/// fit into 32 bits and may be binary (`1p3`). `Inf` and `inf` are accepted, but not `NaN`.
fn is_float(text: &str) -> bool {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if matches!(unsigned, "Inf" | "inf") {
        return true;
    }
    let (mantissa, exponent) = match unsigned.split_once(['e', 'E', 'p', 'P']) {
        Some((mantissa, exponent)) => (mantissa, Some(exponent)),
        None => (unsigned, None),
    };
    let plain = (mantissa
        .bytes()
        .all(|byte| byte.is_ascii_digit() || byte == b'.')
        && float::parse(mantissa).is_ok())
        || (is_int(mantissa) && !mantissa.starts_with(['+', '-']));
    let exponent =
        exponent.is_none_or(|exponent| is_int(exponent) && exponent.parse::<i32>().is_ok());
    plain && exponent
}

/// Whether the text contains at least one number with a unit, and no unknown units. Other text is
/// ignored: the `validator/duration` test vectors require accepting `foo1h` and `1h 30m`, although
/// they are not valid durations elsewhere.
fn is_duration(text: &str) -> bool {
    if text == "0" {
        return true;
    }
    let mut cursor = Cursor::new(text.trim());
    let mut any = false;
    loop {
        cursor.take_while(|next| !next.is_ascii_digit() && next != '.');
        if cursor.is_done() {
            return any;
        }
        let number = cursor.take_while(|next| next.is_ascii_digit() || next == '.');
        let unit = cursor.take_while(|next| next.is_ascii_alphabetic());
        let known = match unit {
            "" => continue,
            "w" | "W" | "d" | "D" | "M" | "y" | "Y" => float::parse(number).is_ok(),
            _ => duration::parse(&alloc::format!("{number}{unit}")).is_ok(),
        };
        if !known {
            return false;
        }
        any = true;
    }
}

/// Whether `text` is free of characters that start a shell command, redirection or substitution.
/// Quotes and globs are allowed.
fn is_shell_safe(text: &str) -> bool {
    !text
        .trim()
        .contains(['`', '$', ';', '|', '&', '>', '<', '(', ')', '\n'])
}

/// Whether `label` is valid as one dot-separated component of a host name.
fn is_label(label: &str) -> bool {
    (1..=63).contains(&label.len())
        && !label.starts_with('-')
        && label
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

/// Whether the text is a fully qualified domain name: at least two labels, the last starting with a
/// letter, and an optional trailing dot.
fn is_fqdn(text: &str) -> bool {
    let text = text.strip_suffix('.').unwrap_or(text);
    let Some((_, last)) = text.rsplit_once('.') else {
        return false;
    };
    text.split('.').all(is_label) && last.starts_with(|first: char| first.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holds(rule: &str, value: impl Into<Value>) -> bool {
        super::holds(rule, &value.into(), &Fuel::new()).unwrap()
    }

    #[test]
    fn checks_return_false_instead_of_an_error() {
        assert!(holds("isIP(value) or isHostname(value)", "web01"));
        assert!(holds("not isIPv4(value)", "fd00::1"));
        assert!(holds(
            "isIPv4(value) and not isIPv6(value)",
            "::ffff:1.2.3.4"
        ));
        assert!(!holds("is_fqdn(value)", "web01.example.1"));
        assert!(holds("is_fqdn(value)", "web01.example.net."));
    }

    #[test]
    fn a_number_is_text_unless_the_rule_needs_a_number() {
        assert!(holds("value == \"5\"", 5_i64));
        assert!(holds("value > 1024", 8080_i64));
        assert!(holds("value", true));
        assert!(Check::compile("value > 1024", &Value::from("x")).is_err());
    }

    #[test]
    fn an_invalid_pattern_is_an_error_and_a_costly_one_needs_fuel() {
        assert!(super::holds("isRegex(value, \"[\")", &Value::from("a"), &Fuel::new()).is_err());
        let fuel = Fuel::with(10, 10, 10);
        assert!(is_match(&"a".repeat(10_000), "(a{100}){10}", &fuel).is_err());
    }
}
