//! The rule for a number that YAML has changed, as it makes 8 of `010`.
//!
//! Such a number is right in a calculation or a comparison, so it counts only where it is printed.
//! A number cannot carry a mark, so a printed one counts if its action has read an equal changed
//! number, or has got it through a variable.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::flaws::words;
use super::{Env, Flaws, Mark, Slip, variable_of};
use crate::error::{Error, Lint, Severity};
use crate::names::ITEM;
use crate::span::Location;
use crate::text::scan::is_word;
use crate::value::{ChangedNumber, NameMap, Value, show};

/// The changed numbers that the current evaluation has read.
#[derive(Debug, Default)]
pub(super) struct Numbers {
    /// Whether the facts, the data or a property have any.
    pub(super) are_expected: Cell<bool>,
    /// Those of the current action, each with whether it was read by its name.
    of_action: RefCell<Vec<(ChangedNumber, bool)>>,
    /// Those that the value of a variable may be.
    of_variables: RefCell<NameMap<Vec<ChangedNumber>>>,
}

impl Numbers {
    pub(super) fn expect(&self, flaws: &Flaws) {
        if (flaws.list.iter()).any(|flaw| matches!(flaw.mark, Mark::Number(_))) {
            self.are_expected.set(true);
        }
    }

    pub(super) fn note(&self, number: &ChangedNumber, is_named: bool) {
        let mut read = self.of_action.borrow_mut();
        let is_same = |(known, was_named): &(ChangedNumber, bool)| {
            known.typed == number.typed && known.path == number.path && *was_named == is_named
        };
        if !read.iter().any(is_same) {
            read.push((number.clone(), is_named));
        }
    }

    /// The numbers that the current action has read, or that its `code` has got from a variable.
    fn used_by(&self, code: &str) -> Vec<ChangedNumber> {
        let (read, held) = (self.of_action.borrow(), self.of_variables.borrow());
        let mut used: Vec<ChangedNumber> = read.iter().map(|(number, _)| number.clone()).collect();
        let paths = code.split(|letter| !is_word(letter) && !"$.".contains(letter));
        for path in paths.filter(|path| !path.is_empty()) {
            let mut names = path.split('.');
            let variable = match (names.next(), names.next()) {
                // A path such as `.Data.port` starts at the top, whatever the dot has been before.
                (Some(""), Some(member)) if variable_of(member).is_some() => continue,
                (Some("") | None, _) => ".",
                (Some(name), _) => name,
            };
            for number in held.get(variable).into_iter().flatten() {
                // A loop that assigns a variable to itself must not multiply its numbers.
                if used.iter().all(|known| known.typed != number.typed) {
                    used.push(number.clone());
                }
            }
        }
        used
    }
}

impl ChangedNumber {
    /// The slip for printing this number after the text `before`. It does not show the number,
    /// which may be a secret.
    pub(crate) fn slip(&self, before: &str) -> Slip {
        let digits = self.typed.trim_start_matches('-');
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let is_notation = whole.is_empty()
            || digits.contains(|letter: char| letter.is_alphabetic() || letter == '_');
        // `0.60` does not count as a ratio, since the tag `1.30` looks the same.
        let is_round = !fraction.is_empty() && fraction.bytes().all(|digit| digit == b'0');
        let is_ratio =
            (is_round || fraction.len() >= 4) && (whole == "0" || !whole.starts_with('0'));
        let stem = before.strip_suffix(['-', '_', '@']).unwrap_or(before);
        let is_in_name = stem.ends_with(char::is_alphanumeric) || before.ends_with('/');
        let error = Error::invalid(Self::MESSAGE).at(self.site.clone());
        let mut slip = Slip::new(error.named(Lint::ChangedNumber));
        if is_notation || (is_ratio && !is_in_name) || self.is_field_of_cron(before) {
            slip.error.set_severity(Severity::Warning);
        }
        slip.ceiling = self.ceiling;
        slip
    }

    /// The name that a level would have if this number had kept its digits, with the slip for
    /// missing an override of that name.
    pub(crate) fn name_as_typed(&self, level: &str, name: &str) -> Option<(String, Slip)> {
        let (before, after) = around_number(name, &self.value)?;
        let mut slip = self.slip("");
        let error = slip.error.with_severity(Severity::FailsRun);
        slip.error = error.doing(format!("level {level} misses its override"));
        Some(([before, &self.typed, after].concat(), slip))
    }

    /// Whether this is an hour or a minute that starts a word. There, `05` and `5` are the same.
    fn is_field_of_cron(&self, before: &str) -> bool {
        let is_time = |key: &String| key.contains("hour") || key.contains("minute");
        self.typed.len() == 2
            && self.path.last().is_some_and(is_time)
            && !before.ends_with(|letter: char| !letter.is_whitespace() && letter != '=')
    }
}

impl Env<'_> {
    /// Whether code may read any changed number.
    pub(crate) fn has_numbers(&self) -> bool {
        self.world.slips.reads.numbers.are_expected.get()
    }

    /// Notes that a property has a changed number.
    pub(crate) fn expect_number(&self) {
        self.world.slips.reads.numbers.are_expected.set(true);
    }

    /// Forgets the numbers of the current action, and with `all` those of the variables.
    pub(super) fn drop_numbers(&self, all: bool) {
        let numbers = self.numbers();
        numbers.of_action.borrow_mut().clear();
        if all && !numbers.of_variables.borrow().is_empty() {
            numbers.of_variables.take();
        }
    }

    /// Ends an action of a template, and gives the numbers of its `code` to the `variables` that get
    /// its value.
    pub(super) fn pass_numbers(&self, variables: &[&str], code: &str) {
        if !self.has_numbers() {
            return;
        }
        let numbers = self.numbers();
        for name in variables {
            let used = numbers.used_by(code);
            let mut held = numbers.of_variables.borrow_mut();
            if !used.is_empty() || held.contains_key(name) {
                *held.or_default(name) = used;
            }
        }
        numbers.of_action.borrow_mut().clear();
    }

    fn numbers(&self) -> &Numbers {
        self.world.slips.add_reads();
        &self.world.slips.reads.numbers
    }

    /// The numbers that the current action has read by their names.
    pub(super) fn numbers_read(&self) -> Vec<ChangedNumber> {
        let read = self.numbers().of_action.borrow();
        let named = read.iter().filter(|(_, is_named)| *is_named);
        named.map(|(number, _)| number.clone()).collect()
    }

    /// The numbers that the entry of `each` is, or has as its items.
    fn numbers_of_entry(&self) -> &[ChangedNumber] {
        self.entry.map_or(&[], |entry| &entry.numbers)
    }

    /// The changed number that the latest action, whose code is `code`, has given as `value`.
    pub(crate) fn changed_number(&self, value: &Value, code: &str) -> Option<ChangedNumber> {
        let mut numbers = self.numbers().used_by(code);
        let variable = code.split('[').next().unwrap_or(code).trim();
        if variable
            .trim_start_matches(['$', '.'])
            .eq_ignore_ascii_case(ITEM)
        {
            numbers.extend_from_slice(self.numbers_of_entry());
        }
        let digits = show::text(value);
        (numbers.into_iter()).find(|number| show::text(&number.value) == digits)
    }

    /// Notes that `code` prints a number after the text `before`.
    #[inline(never)]
    pub(super) fn printed_number(&self, value: &Value, code: &str, before: &str) {
        if self.has_numbers()
            && let Some(number) = self.changed_number(value, code)
        {
            self.add_printed(&number, before);
        }
    }

    /// As [`Env::printed_number`], for the action at `site` of a jet or Go template.
    pub(super) fn printed_in_template(&self, value: &Value, site: &Location) {
        let all = site.source.text();
        let before = all.get(..site.span.start as usize).unwrap_or("");
        let before = before.trim_end_matches([' ', '-']);
        let before = before.trim_end_matches(['[', '{', '<', '%']);
        self.printed_number(value, site.span.of(all), before);
    }

    /// Notes the numbers that `code` has converted into parts of `text`.
    #[inline(never)]
    pub(super) fn converted_numbers(&self, text: &str, code: &str) {
        if !self.has_numbers() {
            return;
        }
        let mut numbers = self.numbers_read();
        if words(code).any(|word| word == ITEM) {
            numbers.extend_from_slice(self.numbers_of_entry());
        }
        let converts = |word| ["join", "string", "sprintf"].contains(&word);
        for number in numbers.iter().filter(|_| words(code).any(converts)) {
            if let Some((before, _)) = around_number(text, &number.value) {
                self.add_printed(number, before);
            }
        }
    }

    fn add_printed(&self, number: &ChangedNumber, before: &str) {
        let slip = number.slip(before);
        // Other numbers than facts have their warnings already.
        if (slip.error.is_fatal() || number.is_fact) && !self.is_level {
            self.world.slips.add(slip);
        }
    }
}

/// The parts of `text` before and after a number that is not a part of a longer one.
fn around_number<'t>(text: &'t str, number: &Value) -> Option<(&'t str, &'t str)> {
    let (digits, is_digit) = (show::text(number), |letter: char| letter.is_ascii_digit());
    let places = text.match_indices(&*digits);
    let mut parts = places.map(|(at, _)| (&text[..at], &text[at + digits.len()..]));
    parts.find(|(before, after)| !before.ends_with(is_digit) && !after.starts_with(is_digit))
}
