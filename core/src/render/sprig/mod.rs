//! The functions of the sprig library that Go templates of a scaffold can call.
//!
//! Not supported are functions that generate random values or keys, make network requests, modify a
//! dict in place (`set`, `unset`: values are immutable here), or need the position of a regex
//! match. [`TABLE`] lists the supported functions by name. To add one, implement it in the matching
//! submodule and add a row.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::names::{Fuel, Functions, Signature};
use crate::value::Value;
use crate::value::json::JsonStyle;

mod data;
mod dates;
mod numbers;
mod texts;
mod words;

/// A function with its signature.
struct Function {
    signature: Signature,
    call: fn(&Arguments<'_>) -> Result<Value>,
}

const fn row(
    name: &'static str,
    (least, most): (u8, u8),
    call: fn(&Arguments<'_>) -> Result<Value>,
) -> Function {
    Function {
        signature: Signature::any(name, least, most),
        call,
    }
}

const ANY: u8 = u8::MAX;

#[rustfmt::skip]
static TABLE: &[Function] = &[
    row("abbrev", (2, 2), words::abbreviate),
    row("add", (0, ANY), data::add),
    row("add1", (1, 1), |given| data::add_to(given, 1)),
    row("add1f", (1, 1), |given| numbers::map(given, |number| number + 1.0)),
    row("addf", (0, ANY), |given| numbers::decimal(given, |one, other| one + other)),
    row("all", (0, ANY), |given| Ok((!given.all.iter().any(data::is_empty)).into())),
    row("any", (0, ANY), |given| Ok((!given.all.iter().all(data::is_empty)).into())),
    row("append", (2, 2), data::append),
    row("atoi", (1, 1), data::int),
    row("b64dec", (1, 1), texts::from_base64),
    row("b64enc", (1, 1), texts::to_base64),
    row("base", (1, 1), texts::base),
    row("camelcase", (1, 1), words::camel_case),
    row("cat", (0, ANY), texts::cat),
    row("ceil", (1, 1), |given| numbers::map(given, libm::ceil)),
    row("chunk", (2, 2), data::chunk),
    row("clean", (1, 1), texts::clean),
    row("coalesce", (0, ANY), data::coalesce),
    row("compact", (1, 1), data::compact),
    row("concat", (0, ANY), data::concat),
    row("contains", (2, 2), |given| texts::compare(given, |part, text| text.contains(part))),
    row("date", (2, 2), dates::date),
    row("dateInZone", (3, 3), dates::date),
    row("dateModify", (2, 2), dates::modify),
    row("deepCopy", (1, 1), |given| Ok(given.at(0).clone())),
    row("deepEqual", (2, 2), |given| Ok((given.at(0) == given.at(1)).into())),
    row("default", (1, 2), data::default),
    row("dict", (0, ANY), data::dict),
    row("dig", (3, ANY), data::dig),
    row("dir", (1, 1), texts::dir),
    row("div", (2, 2), |given| data::divide(given, i64::checked_div)),
    row("divf", (1, ANY), |given| numbers::fold(given, |one, other| one / other)),
    row("duration", (1, 1), dates::of_seconds),
    row("empty", (1, 1), |given| Ok(data::is_empty(given.at(0)).into())),
    row("ext", (1, 1), texts::ext),
    row("fail", (1, 1), |given| Err(Error::invalid(given.text(0)))),
    row("first", (1, 1), |given| Ok(given.list(0)?.first().cloned().unwrap_or_default())),
    row("float64", (1, 1), numbers::to_float),
    row("floor", (1, 1), |given| numbers::map(given, libm::floor)),
    row("fromJson", (1, 1), data::from_json),
    row("get", (2, 2), data::get),
    row("has", (2, 2), data::has),
    row("hasKey", (2, 2), data::has_key),
    row("hasPrefix", (2, 2), |given| texts::compare(given, |part, text| text.starts_with(part))),
    row("hasSuffix", (2, 2), |given| texts::compare(given, |part, text| text.ends_with(part))),
    row("htmlDate", (1, 1), dates::html_date),
    row("htmlDateInZone", (2, 2), dates::html_date),
    row("indent", (2, 2), |given| texts::indent(given, "")),
    row("initial", (1, 1), |given| data::part(given, |items| items.split_last().map(|(_, rest)| rest))),
    row("initials", (1, 1), words::initials),
    row("int", (1, 1), data::int),
    row("int64", (1, 1), data::int),
    row("isAbs", (1, 1), |given| Ok(given.text(0).starts_with('/').into())),
    row("join", (2, 2), texts::join),
    row("kebabcase", (1, 1), |given| texts::delimited(given, '-')),
    row("keys", (1, ANY), data::keys),
    row("kindIs", (2, 2), |given| Ok((given.text(0) == data::kind(given.at(1))).into())),
    row("kindOf", (1, 1), |given| Ok(data::kind(given.at(0)).into())),
    row("last", (1, 1), |given| Ok(given.list(0)?.last().cloned().unwrap_or_default())),
    row("list", (0, ANY), |given| given.make_list(given.all.to_vec())),
    row("lower", (1, 1), |given| given.map(crate::text::case::lower)),
    row("max", (1, ANY), |given| data::fold(given, |one, other| one.max(other))),
    row("maxf", (1, ANY), |given| numbers::fold(given, f64::max)),
    row("merge", (1, ANY), data::merge),
    row("mergeOverwrite", (1, ANY), data::merge_over),
    row("min", (1, ANY), |given| data::fold(given, |one, other| one.min(other))),
    row("minf", (1, ANY), |given| numbers::fold(given, f64::min)),
    row("mod", (2, 2), |given| data::divide(given, i64::checked_rem)),
    row("mul", (1, ANY), |given| data::fold(given, i64::wrapping_mul)),
    row("mulf", (1, ANY), |given| numbers::decimal(given, |one, other| one * other)),
    row("nindent", (2, 2), |given| texts::indent(given, "\n")),
    row("nospace", (1, 1), texts::without_space),
    row("now", (0, 0), dates::now),
    row("omit", (1, ANY), |given| data::select(given, false)),
    row("pick", (1, ANY), |given| data::select(given, true)),
    row("pluck", (1, ANY), data::pluck),
    row("plural", (3, 3), words::plural),
    row("prepend", (2, 2), data::prepend),
    row("quote", (0, ANY), |given| texts::quoted(given, '"')),
    row("regexMatch", (2, 2), texts::regex_match),
    row("repeat", (2, 2), texts::repeat),
    row("replace", (3, 3), texts::replace),
    row("rest", (1, 1), |given| data::part(given, |items| items.split_first().map(|(_, rest)| rest))),
    row("reverse", (1, 1), data::reverse),
    row("round", (2, 3), numbers::round),
    row("seq", (0, 3), numbers::sequence),
    row("sha256sum", (1, 1), texts::sha256),
    row("sha512sum", (1, 1), texts::sha512),
    row("snakecase", (1, 1), |given| texts::delimited(given, '_')),
    row("sortAlpha", (1, 1), data::sort_texts),
    row("split", (2, 2), |given| words::split(given, &given.text(1), usize::MAX)),
    row("splitList", (2, 2), texts::split),
    row("splitn", (3, 3), |given| words::split(given, &given.text(2), usize::try_from(given.number(1)).unwrap_or(usize::MAX))),
    row("squote", (0, ANY), |given| texts::quoted(given, '\'')),
    row("sub", (2, 2), |given| data::fold(given, i64::wrapping_sub)),
    row("subf", (1, ANY), |given| numbers::decimal(given, |one, other| one - other)),
    row("substr", (3, 3), texts::substring),
    row("swapcase", (1, 1), words::swap_case),
    row("ternary", (3, 3), data::ternary),
    row("title", (1, 1), words::title),
    row("toDate", (2, 2), dates::to_date),
    row("toJson", (1, 1), |given| data::to_json(given, JsonStyle::GO)),
    row("toPrettyJson", (1, 1), |given| data::to_json(given, JsonStyle::GO_INDENTED)),
    row("toRawJson", (1, 1), |given| data::to_json(given, JsonStyle::COMPACT)),
    row("toString", (1, 1), |given| given.map(ToString::to_string)),
    row("toStrings", (1, 1), data::to_texts),
    row("trim", (1, 1), |given| given.map(|text| text.trim().into())),
    row("trimAll", (2, 2), texts::trim_all),
    row("trimPrefix", (2, 2), |given| texts::strip(given, |part, text| text.strip_prefix(part))),
    row("trimSuffix", (2, 2), |given| texts::strip(given, |part, text| text.strip_suffix(part))),
    row("trunc", (2, 2), texts::truncate),
    row("typeIs", (2, 2), |given| Ok((given.text(0) == data::type_name(given.at(1))).into())),
    row("typeOf", (1, 1), |given| Ok(data::type_name(given.at(0)).into())),
    row("uniq", (1, 1), data::unique),
    row("unixEpoch", (1, 1), dates::unix_epoch),
    row("until", (1, 1), data::until),
    row("untilStep", (3, 3), numbers::until_step),
    row("untitle", (1, 1), words::untitle),
    row("upper", (1, 1), |given| given.map(crate::text::case::upper)),
    row("values", (1, 1), data::values),
    row("without", (1, ANY), data::without),
    row("wrap", (2, 2), words::wrap),
];

/// Function aliases. Sprig's `must` variants are plain aliases, because every function here reports
/// its errors.
#[rustfmt::skip]
static ALIASES: &[(&str, &str)] = &[
    ("biggest", "max"), ("date_in_zone", "dateInZone"), ("date_modify", "dateModify"),
    ("mustAppend", "append"), ("mustChunk", "chunk"), ("mustCompact", "compact"),
    ("mustDateModify", "dateModify"), ("mustDeepCopy", "deepCopy"), ("mustFirst", "first"),
    ("mustFromJson", "fromJson"), ("mustHas", "has"), ("mustInitial", "initial"),
    ("mustLast", "last"), ("mustMerge", "merge"), ("mustMergeOverwrite", "mergeOverwrite"),
    ("mustPrepend", "prepend"), ("mustPush", "append"), ("mustRegexMatch", "regexMatch"),
    ("mustRest", "rest"), ("mustReverse", "reverse"), ("mustToDate", "toDate"),
    ("mustToJson", "toJson"), ("mustToPrettyJson", "toPrettyJson"), ("mustToRawJson", "toRawJson"),
    ("mustUniq", "uniq"), ("mustWithout", "without"), ("must_date_modify", "dateModify"),
    ("osBase", "base"), ("osClean", "clean"), ("osDir", "dir"), ("osExt", "ext"),
    ("osIsAbs", "isAbs"), ("push", "append"), ("trimall", "trimAll"), ("tuple", "list"),
    ("typeIsLike", "typeIs"),
];

/// The name of a function in [`TABLE`].
pub(super) fn unaliased(name: &str) -> &str {
    let alias = ALIASES.iter().find(|(alias, _)| *alias == name);
    alias.map_or(name, |(_, name)| name)
}

fn function(name: &str) -> Option<&'static Function> {
    let name = unaliased(name);
    TABLE.iter().find(|row| row.signature.name == name)
}

/// The signatures of all functions.
pub(super) fn signatures() -> impl Iterator<Item = Signature> {
    let aliases = ALIASES.iter().filter_map(|(alias, name)| {
        Some(Signature {
            name: alias,
            ..function(name)?.signature
        })
    });
    TABLE.iter().map(|row| row.signature).chain(aliases)
}

/// Calls the sprig function `name`, or returns `None` if there is no such function. `functions`
/// provides the clock and the time zones.
pub(super) fn call(
    name: &str,
    arguments: &[Value],
    functions: &dyn Functions,
    fuel: &Fuel,
) -> Option<Result<Value>> {
    let function = function(name)?;
    let arguments = Arguments {
        name,
        all: arguments,
        functions,
        fuel,
    };
    // Charge fuel for the size of the arguments, since each function reads them a few times.
    let weight = arguments.all.iter().map(|value| value.extent().weight);
    let result = fuel
        .scan(usize::try_from(weight.sum::<u64>()).unwrap_or(usize::MAX))
        .and_then(|()| {
            // An encoding or a digest would hide a marker that `toJson` has printed.
            let mut texts = arguments.all.iter().filter_map(Value::as_text);
            texts.try_for_each(crate::value::refused_lookup::check_text)
        })
        .and_then(|()| (function.call)(&arguments));
    Some(result)
}

/// The arguments of a call.
struct Arguments<'a> {
    name: &'a str,
    all: &'a [Value],
    functions: &'a dyn Functions,
    fuel: &'a Fuel,
}

impl<'a> Arguments<'a> {
    #[inline(never)] // A call is smaller than this code.
    fn at(&self, index: usize) -> &'a Value {
        const NULL: &Value = &Value::Null;
        self.all.get(index).unwrap_or(NULL)
    }

    /// Converts the argument at `index` to a string. A null or missing argument becomes an empty
    /// string.
    fn text(&self, index: usize) -> String {
        shown(self.at(index))
    }

    fn list(&self, index: usize) -> Result<&'a [Value]> {
        self.at(index)
            .as_list()
            .ok_or_else(|| self.wrong("a list", self.at(index)))
    }

    fn number(&self, index: usize) -> i64 {
        data::number(self.at(index))
    }

    /// Converts the argument at `index` to a count, clamped to the range of `usize`.
    fn count(&self, index: usize) -> usize {
        usize::try_from(self.number(index).max(0)).unwrap_or(usize::MAX)
    }

    fn wrong(&self, wanted: &str, found: &Value) -> Error {
        Error::invalid(format!(
            "{} needs {wanted}, not {}",
            self.name,
            found.kind()
        ))
    }

    /// Applies a string transformation to the only argument.
    fn map(&self, change: impl Fn(&str) -> String) -> Result<Value> {
        let text = self.text(0);
        self.fuel.text(text.len().saturating_mul(2))?;
        Ok(change(&text).into())
    }

    /// Charges fuel for about `size` bytes, then builds the string.
    fn make_text(&self, size: usize, make: impl FnOnce() -> String) -> Result<Value> {
        self.fuel.text(size)?;
        Ok(make().into())
    }

    fn make_list(&self, items: Vec<Value>) -> Result<Value> {
        self.fuel.list(items.len())?;
        Ok(Value::list(items))
    }
}

/// A value as text; null is empty.
fn shown(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        value => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::gotmpl::{Options, Template};
    use crate::span::Source;

    struct Sprig(Vec<Signature>);

    impl Functions for Sprig {
        fn signatures(&self) -> &[Signature] {
            &self.0
        }
        fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
            super::call(name, arguments, self, fuel).unwrap()
        }
        fn now(&self) -> Option<(i64, u32)> {
            Some((1_714_979_289, 0))
        }
    }

    fn rendered(text: &str) -> String {
        let functions = Sprig(signatures().collect());
        let options = Options {
            functions: functions.signatures(),
            ..Options::default()
        };
        let template = Template::parse(&Source::anonymous(text), &options).unwrap();
        template
            .render(&Value::Null, &functions, &Fuel::new())
            .unwrap_or_else(|error| error.to_string())
    }

    /// The answers are those of sprig 3.3.
    #[test]
    fn functions_answer_as_in_sprig() {
        for (template, answer) in [
            (
                r#"{{ "x" | default "d" }}{{ "" | default "d" }}{{ 0 | default 7 }}"#,
                "xd7",
            ),
            (r#"{{ list 1 2 3 | join "," }}"#, "1,2,3"),
            (r#"{{ "a,b" | splitList "," | last }}"#, "b"),
            (r#"{{ "ab\ncd" | indent 2 }}"#, "  ab\n  cd"),
            (r#"{{ "ab" | nindent 2 }}"#, "\n  ab"),
            (
                r#"{{ quote "a\"b" 1 }} {{ squote "x" }}"#,
                r#""a\"b" "1" 'x'"#,
            ),
            (
                r#"{{ trimSuffix ".go" "a.go" }}{{ trimPrefix "x" "a" }}{{ trimAll "$" "$5$" }}"#,
                "aa5",
            ),
            (r#"{{ replace " " "-" "I Am Henry" }}"#, "I-Am-Henry"),
            (
                r#"{{ substr 0 5 "hello world" }}|{{ trunc 2 "abc" }}|{{ trunc -2 "abc" }}"#,
                "hello|ab|bc",
            ),
            (
                r#"{{ ternary "yes" "no" true }}{{ coalesce 0 "" 3 }}"#,
                "yes3",
            ),
            (
                "{{ add 1 2 3 }} {{ sub 5 2 }} {{ mul 2 3 }} {{ div 7 2 }} {{ mod 7 2 }} {{ max 1 5 2 }}",
                "6 3 6 3 1 5",
            ),
            (
                r#"{{ $d := dict "a" 1 "b" 2 }}{{ get $d "b" }}{{ hasKey $d "c" }}{{ keys $d }}"#,
                "2false[a b]",
            ),
            (r#"{{ dict "a" (list 1) | toJson }}"#, r#"{"a":[1]}"#),
            ("{{ range until 3 }}{{ . }}{{ end }}", "012"),
            (
                r#"{{ list "b" "a" "b" | uniq | sortAlpha }}{{ without (list 1 2 3) 2 }}"#,
                "[a b][1 3]",
            ),
            (
                r#"{{ kebabcase "FirstName" }} {{ snakecase "firstName" }} {{ title "hello wo" }}"#,
                "first-name first_name Hello Wo",
            ),
            (
                r#"{{ b64enc "hi" }} {{ b64dec "aGk=" }} {{ repeat 3 "ab" }}"#,
                "aGk= hi ababab",
            ),
            (
                r#"{{ base "/a/b.c" }} {{ dir "/a/b.c" }} {{ ext "b.c" }}"#,
                "b.c /a .c",
            ),
            (
                "{{ addf 0.1 0.2 }} {{ divf 1 4 }} {{ floor 3.7 }} {{ ceil 3.2 }} {{ round 2.345 2 }}",
                "0.3 0.25 3 4 2.35",
            ),
            (
                "{{ seq 3 }}|{{ seq 2 -1 }}|{{ seq 0 2 5 }}|{{ untilStep 6 0 -2 }}",
                "1 2 3|2 1 0 -1|0 2 4|[6 4 2]",
            ),
            (
                r#"{{ $d := dict "a" (dict "b" 5) }}{{ dig "a" "b" 0 $d }}{{ dig "a" "c" 7 $d }}{{ pluck "a" (dict "a" 1) $d | len }}"#,
                "572",
            ),
            (
                r#"{{ merge (dict "a" (list 1) "b" 0) (dict "a" (list 2) "b" 3) }} {{ mergeOverwrite (dict "a" 1) (dict "a" 2) }}"#,
                "map[a:[1] b:3] map[a:2]",
            ),
            (
                r#"{{ now | date "2006-01-02 15:04" }} {{ toDate "2.1.2006" "6.5.2024" | dateModify "48h" | htmlDate }} {{ duration 95 }}"#,
                "2024-05-06 07:08 2024-05-08 1m35s",
            ),
            (
                r#"{{ abbrev 5 "hello world" }} {{ initials "First Try" }} {{ camelcase "http_server" }} {{ swapcase "aB" }} {{ untitle "First Try" }}"#,
                "he... FT HttpServer Ab first try",
            ),
            (
                r#"{{ (split "$" "a$b")._1 }}{{ (splitn "$" 2 "a$b$c")._1 }} {{ wrap 5 "a bc def" }} {{ plural "one" "many" 2 }}"#,
                "bb$c a bc\ndef many",
            ),
            (
                r#"{{ kindOf (list) }} {{ typeOf "" }} {{ kindIs "int" 1 }} {{ chunk 2 (list 1 2 3) }} {{ any 0 "" }} {{ all 1 "a" }}"#,
                "slice string true [[1 2] [3]] false true",
            ),
        ] {
            assert_eq!(rendered(template), answer, "{template}");
        }
    }

    #[test]
    fn a_width_of_more_than_32_bits_is_wider_than_any_text() {
        let template = r#"{{ wrap 99999999999 "a b" }}|{{ substr 99999999999 -1 "ab" }}|{{ chunk 99999999999 (list 1 2) }}"#;
        assert_eq!(rendered(template), "a b||[[1 2]]");
    }

    #[test]
    fn large_results_are_refused_before_they_are_made() {
        for template in [
            r#"{{ repeat 99999999999 "x" }}"#,
            "{{ until 99999999999 }}",
            r#"{{ indent 99999999999 "x" }}"#,
        ] {
            assert!(rendered(template).contains("evaluation"), "{template}");
        }
    }
}
