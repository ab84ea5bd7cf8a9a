//! The rule for a number that YAML has changed, as it makes 8 of `010`.
//!
//! Such a number is right in a calculation or a comparison, so it counts only where it is printed.
//! A number does not know its origin. It is recognised by its value, and by the keys in the code.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::flaws::words;
use super::{Env, Flaws, Mark, Slip, Slips};
use crate::error::{Error, Lint, Severity};
use crate::names;
use crate::span::Location;
use crate::value::{ChangedNumber, ITEM, Map, Value, show};

/// A changed number that the code of a manifest can read.
#[derive(Debug)]
pub(crate) struct Readable {
    /// `None` for a number in a property, such as an entry of `each`.
    pub(crate) variable: Option<&'static str>,
    pub(crate) number: ChangedNumber,
}

impl ChangedNumber {
    /// The slip for printing this number after the text `before`. It does not show the number,
    /// which may be a secret.
    pub(crate) fn slip(&self, before: &str) -> Slip {
        let digits = self.typed.trim_start_matches('-');
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let is_notation = whole.is_empty()
            || digits.contains(|letter: char| letter.is_alphabetic() || letter == '_');
        let is_ratio = !fraction.is_empty()
            && fraction.bytes().all(|digit| digit == b'0')
            && (whole == "0" || !whole.starts_with('0'));
        let stem = before.strip_suffix(['-', '_', '@']).unwrap_or(before);
        let is_in_name = stem.ends_with(char::is_alphanumeric) || before.ends_with('/');
        let error = Error::invalid(Self::MESSAGE).at(self.site.clone());
        let mut slip = Slip::new(error.named(Lint::ChangedNumber));
        if is_notation || (is_ratio && !is_in_name) || self.is_field_of_cron(before) {
            slip.error.set_severity(Severity::Warning);
        }
        if self.is_fact {
            slip.ceiling = Severity::FailsResource;
        }
        slip
    }

    /// Whether this is an hour or a minute that starts a word. There, `05` and `5` are the same.
    fn is_field_of_cron(&self, before: &str) -> bool {
        let is_time = |key: &String| key.contains("hour") || key.contains("minute");
        self.typed.len() == 2
            && self.path.last().is_some_and(is_time)
            && !before.ends_with(|letter: char| !letter.is_whitespace() && letter != '=')
    }

    /// Whether `code` may stand for this number, which lies in `variable`.
    fn is_meant_by(&self, code: &str, variable: Option<&str>, around: &str) -> bool {
        let has = |text: &str, key: &str| match words(key).count() {
            1 => words(text).any(|word| word == key),
            _ => text.contains(key),
        };
        let is_root = |word: &&str| {
            ["data", "facts"]
                .iter()
                .any(|it| word.eq_ignore_ascii_case(it))
        };
        let mut keys = self.path.iter().filter(|step| *step != ITEM);
        if let (Some(root), Some(variable)) = (words(code).find(is_root), variable) {
            // An index may be computed.
            let named = if code.contains('[') { 1 } else { usize::MAX };
            return root.eq_ignore_ascii_case(variable)
                && keys.take(named).all(|key| has(code, key));
        }
        // The code has a variable of a loop, or an entry of `each`.
        let name = keys.next_back().map_or("", String::as_str);
        let is_item = self.path.last().is_some_and(|step| step == ITEM);
        match variable {
            _ if !is_item && has(code, name) => true,
            None => code.trim() == names::ITEM,
            Some(_) if code.contains('.') => false,
            Some(_) if is_item => has(around, name),
            // As in `range k, v := Data.env`.
            Some(_) => {
                let above = keys.next_back().map_or(name, String::as_str);
                let actions = around.split("]]").flat_map(|part| part.split("}}"));
                let mut assignments = actions.filter_map(|action| action.rsplit_once(":="));
                assignments.any(|(target, value)| {
                    words(target.trim_end()).last() == Some(code.trim().trim_start_matches('$'))
                        && [name, above]
                            .iter()
                            .any(|key| value.trim_end().ends_with(key))
                })
            }
        }
    }
}

impl Slips {
    /// Adds the changed numbers among the `flaws` that `data` still has.
    pub(crate) fn add_numbers(&self, data: &Map, flaws: &Flaws) {
        for flaw in &flaws.list {
            if let Mark::Number(number) = &flaw.mark
                && flaw.is_in(data)
            {
                let (mut number, variable) = (number.clone(), Some("data"));
                number.path.clone_from(&flaw.path);
                (self.numbers.borrow_mut()).push(Readable { variable, number });
            }
        }
    }
}

impl Env<'_> {
    /// Visits the changed numbers of the facts, the data and the properties.
    fn each_number(&self, visit: &mut dyn FnMut(&ChangedNumber, Option<&str>)) {
        let facts = self.world.facts().as_map();
        for number in facts.map_or(&[][..], |facts| facts.changed_numbers()) {
            visit(number, Some("facts"));
        }
        for readable in self.world.slips.numbers.borrow().iter() {
            visit(&readable.number, readable.variable);
        }
    }

    /// The changed number that `code` has given as `value`. `around` is the template of the code.
    pub(crate) fn changed_number(
        &self,
        value: &Value,
        code: &str,
        around: &str,
    ) -> Option<ChangedNumber> {
        let mut found = None;
        self.each_number(&mut |number, variable| {
            if found.is_none()
                && show::text(value) == show::text(&number.value)
                && number.is_meant_by(code, variable, around)
            {
                found = Some(number.clone());
            }
        });
        found
    }

    /// Notes that `code` prints a number after the text `before`.
    #[inline(never)]
    pub(super) fn printed_number(&self, value: &Value, code: &str, before: &str, around: &str) {
        if let Some(number) = self.changed_number(value, code, around) {
            self.add_printed(&number, before);
        }
    }

    /// As [`Env::printed_number`], for the action at `site` of a jet or Go template.
    pub(super) fn printed_in_template(&self, value: &Value, site: &Location) {
        let all = site.source.text();
        let before = all.get(..site.span.start as usize).unwrap_or("");
        let before = before.trim_end_matches([' ', '-']);
        let before = before.trim_end_matches(['[', '{', '<', '%']);
        self.printed_number(value, site.span.of(all), before, all);
    }

    /// Notes the numbers that `code` has converted into parts of `text`.
    #[inline(never)]
    pub(super) fn converted_numbers(&self, text: &str, code: &str) {
        self.each_number(&mut |number, variable| {
            let converts = |word| ["join", "string", "sprintf"].contains(&word);
            if words(code).any(converts)
                && number.is_meant_by(code, variable, code)
                && let Some((before, _)) = around_number(text, &number.value)
            {
                self.add_printed(number, before);
            }
        });
    }

    fn add_printed(&self, number: &ChangedNumber, before: &str) {
        let slip = number.slip(before);
        // Other numbers than facts have their warnings already.
        if (slip.error.is_fatal() || number.is_fact) && !self.is_level {
            self.world.slips.add(slip);
        }
    }

    /// Lets the entries of `each` have the numbers of the data or the facts that `template` names.
    pub(crate) fn pass_numbers(&self, template: &str) {
        let mut passed = Vec::new();
        self.each_number(&mut |number, variable| {
            let key = number.path.first().map_or("", String::as_str);
            if variable.is_some() && words(template).any(|word| word == key) {
                passed.push(number.clone());
            }
        });
        passed
            .into_iter()
            .for_each(|number| self.add_number(number));
    }

    /// Adds a number that is written in a property.
    pub(crate) fn add_number(&self, number: ChangedNumber) {
        let mut all = self.world.slips.numbers.borrow_mut();
        let is_known = |known: &Readable| {
            known.variable.is_none() && known.number.site.span == number.site.span
        };
        if all.len() < MOST && !all.iter().any(is_known) {
            let variable = None;
            all.push(Readable { variable, number });
        }
    }

    /// The names that a level would have if its numbers had kept their digits, each with the slip
    /// for missing an override of that name.
    pub(crate) fn names_as_typed(&self, level: &str, name: &str) -> Vec<(String, Slip)> {
        let mut names = Vec::new();
        self.each_number(&mut |number, variable| {
            let is_named = |key: &String| level.contains(key.as_str());
            if variable.is_some()
                && number.path.iter().all(is_named)
                && let Some((before, after)) = around_number(name, &number.value)
            {
                let mut slip = number.slip("");
                let error = slip.error.with_severity(Severity::FailsRun);
                slip.error = error.doing(format!("level {level} misses its override"));
                names.push(([before, &number.typed, after].concat(), slip));
            }
        });
        names
    }
}

/// The parts of `text` before and after a number that is not a part of a longer one.
fn around_number<'t>(text: &'t str, number: &Value) -> Option<(&'t str, &'t str)> {
    let (digits, is_digit) = (show::text(number), |letter: char| letter.is_ascii_digit());
    let places = text.match_indices(&*digits);
    let mut parts = places.map(|(at, _)| (&text[..at], &text[at + digits.len()..]));
    parts.find(|(before, after)| !before.ends_with(is_digit) && !after.starts_with(is_digit))
}

/// The maximum number of changed numbers that one manifest knows.
const MOST: usize = 1000;
