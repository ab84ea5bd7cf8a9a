//! Finds a fact that has another value than its reader expects: an empty address, or another word
//! than in `kernelArch == "amd64"`.
//!
//! Such a condition holds on no machine. It is a slip only on a machine that the word describes,
//! and only if the comparison is evaluated, since that is where the result is wrong.

use alloc::format;
use alloc::vec::Vec;

use super::Env;
use crate::error::{Error, Lint};
use crate::span::Location;
use crate::text::cursor::Cursor;
use crate::text::scan::{self, is_space};
use crate::value::Value;

impl Env<'_> {
    /// Examines the comparison of `value` that is evaluated at `site`.
    #[inline(never)]
    pub(super) fn examine_fact_value(&self, value: &str, site: &Location) {
        let (code, end) = (site.source.text(), site.span.end as usize);
        let start = (end.saturating_sub(REACH)..end).find(|at| code.is_char_boundary(*at));
        let start = start.unwrap_or(end);
        let Some(at) = code.get(start..end).and_then(|near| near.rfind(PARENT)) else {
            return;
        };
        let mut cursor = Cursor::new(code);
        cursor.seek(start + at + PARENT.len());
        let fact = scan::word(&mut cursor);
        let span = cursor.span(start + at + PARENT.len());
        let (words, is_list) = compared_words(&mut cursor);
        // `platform_in_other_case` reports a single word.
        let is_reported =
            |word: &str| !is_list && fact.starts_with("platform") && self.is_host_fact(fact, word);
        if let Some(own) = self.host_fact(fact).filter(|own| *own == value)
            && let Some(word) = words.iter().find(|word| self.describes(fact, word))
            && !is_reported(word)
            && self.world.slips.may_examine_plain()
            // Code that has the right word too allows for both spellings.
            && !code.split(QUOTES).any(|quoted| quoted == own || quoted.strip_suffix('.') == Some(word))
        {
            let advice = match fact {
                "platformVersion" => "compare its start, as with hasPrefix()",
                // Another platform may have that word for its packages.
                "packageArch" | "releaseArch" => "compare kernelArch, which has your word",
                _ => "write that, or find another fact with `ccm facts host.info`",
            };
            let text = format!("{fact} is not \"{word}\" here, but \"{own}\": {advice}");
            let error = Error::invalid(text).at(site.source.at(span));
            self.value_slip(error.named(Lint::FactValue));
        }
    }

    /// Notes that `code` has printed the address of a machine without a default route. Code with an
    /// empty string allows for that, and a level is skipped then.
    #[inline(never)]
    pub(super) fn printed_nothing(&self, code: &str, site: &dyn Fn() -> Location) {
        let mut facts = ["network.default_ipv4", "network.default_ipv6"].into_iter();
        if let Some(fact) = facts.find(|fact| code.contains(fact))
            && !code.contains("''")
            && !code.contains("\"\"")
            && !self.is_level
            && self.is_local()
        {
            let version = &fact[fact.len() - 1..];
            let text = format!(
                "the fact {fact} is empty, since this machine has no default route for \
                 IPv{version}: add `?? ''` to allow that, or put it into a value of `data` with \
                 `# @require`"
            );
            self.slip(Error::invalid(text).at(site()).named(Lint::EmptyAddress));
        }
    }

    /// Whether `word` describes this machine in the respect that `fact` is about.
    fn describes(&self, fact: &str, word: &str) -> bool {
        let is_any = |facts: &[&str]| facts.iter().any(|fact| self.is_host_fact(fact, word));
        let is_synonym = |(theirs, ours): &(&str, &str)| {
            word.eq_ignore_ascii_case(theirs) && self.is_host_fact(fact, ours)
        };
        match fact {
            "platform" => is_any(&[fact]) || SYNONYMS.iter().any(is_synonym),
            "platformFamily" => is_any(&[fact, "platform"]) || SYNONYMS.iter().any(is_synonym),
            "os" => is_any(&[fact, "platform", "platformFamily"]),
            "packageArch" | "releaseArch" => is_any(&["kernelArch"]),
            "kernelArch" => is_any(&["packageArch", "releaseArch"]),
            "platformVersion" => {
                let rest = self.host_fact(fact).and_then(|own| own.strip_prefix(word));
                rest.is_some_and(|rest| rest.starts_with('.'))
            }
            _ => false,
        }
    }

    fn is_host_fact(&self, fact: &str, word: &str) -> bool {
        self.host_fact(fact)
            .is_some_and(|own| !own.is_empty() && own.eq_ignore_ascii_case(word))
    }

    /// A text below `host.info`.
    pub(super) fn host_fact(&self, name: &str) -> Option<&str> {
        let mut path = ["host", "info", name].into_iter();
        let fact = path.try_fold(self.world.facts(), |facts, key| facts.as_map()?.get(key));
        fact.and_then(Value::as_text)
    }
}

/// Reads the strings after `==`, `!=`, `in` or `not in`. Also returns whether they are a list.
fn compared_words<'a>(cursor: &mut Cursor<'a>) -> (Vec<&'a str>, bool) {
    // The fact may be the path of a `lookup`.
    if cursor.eat_if(|next| QUOTES.contains(&next)).is_some() {
        cursor.take_while(|next| !matches!(next, ')' | '\n'));
        cursor.eat(')');
    }
    cursor.take_while(is_space);
    cursor.eat_str("not ");
    let is_list = cursor.eat_str("in [") || cursor.eat_str("in slice(");
    let (mut words, mut has_more) = (
        Vec::new(),
        is_list || cursor.eat_str("==") || cursor.eat_str("!="),
    );
    while has_more
        && cursor
            .rest()
            .trim_start_matches(is_space)
            .starts_with(QUOTES)
    {
        cursor.take_while(is_space);
        words.extend(scan::quoted(cursor));
        has_more = is_list && cursor.eat(',');
    }
    (words, is_list)
}

const PARENT: &str = "host.info.";
const QUOTES: [char; 3] = ['"', '\'', '`'];

/// Ansible's names of distributions and families, each with ccm's name.
const SYNONYMS: [(&str, &str); 2] = [("redhat", "rhel"), ("archlinux", "arch")];

/// The maximum distance in bytes from a fact to the operator that compares it.
const REACH: usize = 64;
