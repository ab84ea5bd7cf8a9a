//! Decides whether two answers agree. [`RULES`] lists the only differences that are allowed.

use std::sync::LazyLock;

use regex::Regex;

use super::inputs::Input;

/// An input with the answers of the last release and of this tree, as the probe prints them.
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

const RULES: &[Rule] = &[("reworded-refusal", is_reworded_refusal)];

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

    /// Whether the release has a proper result. Versions, lookups and formats are never refused, so
    /// they must also be well formed, find something, and print no error mark.
    pub fn is_valid(&self) -> bool {
        match self.words()[..] {
            ["dpkg" | "rpm", left, right] => VERSION.is_match(left) && VERSION.is_match(right),
            ["apk", left, right] => APK_VERSION.is_match(left) && APK_VERSION.is_match(right),
            ["lookup" | "gjson", ..] if self.old == "ok nothing" => false,
            ["lookup" | "gjson", ..] if self.input.iter().any(|text| is_unclosed(text)) => false,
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

/// Whether a path or a document leaves a bracket or a quote open.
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

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("a valid pattern")
}

static VERSION: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(\d+:)?\d[[:alnum:].+~^_]*(-[[:alnum:].+~^_]+)*$"));
static APK_VERSION: LazyLock<Regex> = LazyLock::new(|| {
    pattern(r"^\d+(\.\d+)*[a-z]?(_(alpha|beta|pre|rc|cvs|svn|git|hg|p)\d*)*(~[\da-f]+)?(-r\d+)?$")
});

#[cfg(test)]
mod tests {
    use super::Verdict::{Allowed, Wrong};
    use super::*;

    #[test]
    fn each_rule_allows_only_its_own_difference() {
        #[rustfmt::skip]
        let rows = [
            ("expr (", "refused 1 a", "refused 1 b", Allowed("reworded-refusal")),
            ("expr (", "refused 1 a", "refused 0 a", Wrong),
            ("expr (", "refused 1 a", "ok 1", Wrong),
            ("expr (", "panic", "panic", Wrong),
            ("pow 4 1.5", "ok 8.0", "ok 7.999999999999999", Wrong),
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

    #[test]
    fn a_lookup_with_an_open_bracket_is_not_valid() {
        for (path, is_valid) in [("#(a", false), (r#"#(a="(")\["#, true)] {
            let input = &vec!["gjson".to_owned(), path.to_owned()];
            let (old, new) = ("ok 1", "ok 1");
            assert_eq!(Case { input, old, new }.is_valid(), is_valid, "{path}");
        }
    }
}
