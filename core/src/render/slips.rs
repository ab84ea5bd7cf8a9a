//! Collects the slips of the author that show while expressions and templates are evaluated.
//!
//! Evaluation goes on after a slip, in runs and in `ccm check` alike. [`Env::observe`] returns the
//! slips, and `manifest::slips` judges them. `absent` has the rules for missing names, `lists` those
//! for printed lists, and `ciphertext` those for values that are still encrypted.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, RefCell};

use super::absent::MissingFact;
use super::ciphertext::Ciphertext;
use super::unevaluated::{text_mistake, unclosed};
use super::{Env, MarkedReads, Suspect, jet_comments, quoted_code};
use crate::error::{Allowed, Error, Lint, Result, Severity};
use crate::names::{Notice, Usage};
use crate::span::{Location, Source};
use crate::text::nearest::is_one_edit;
use crate::text::scan::is_word;
use crate::text::scan::markup::Dialect;
use crate::value::{Map, NameMap, NameSet, SecretReads, Text, Value};

/// Something that the author may not have meant.
#[derive(Debug)]
pub(crate) struct Slip {
    pub(crate) error: Error,
    /// An existing name that is one edit away from a missing name, such as `data.port` or a field
    /// `port`. If nothing reads the existing name, the slip rises to its `ceiling`.
    pub(crate) near: Option<Text>,
    /// For a missing name: what the code does with it.
    pub(crate) usage: Option<Usage>,
    /// In `ccm check`: whether the target may have the missing value.
    pub(crate) is_open: bool,
    /// Whether the slip is about a placeholder file, such as a pointer of Git LFS.
    pub(crate) is_stand_in: bool,
    /// The most that the slip may fail, whatever evidence turns up. A slip that depends on the
    /// machine fails at most its resource.
    pub(crate) ceiling: Severity,
}

impl Slip {
    /// Replaces a message that would quote an expression of a private file.
    pub(crate) const PRIVATE: &str = "an expression reads a missing name, compares different \
        types, or prints a list without join (not shown because the file is private)";

    pub(crate) fn new(error: Error) -> Self {
        Self {
            error,
            near: None,
            usage: None,
            is_open: false,
            is_stand_in: false,
            ceiling: Severity::FailsRun,
        }
    }

    pub(crate) fn copy(&self) -> Self {
        Self {
            error: self.error.copy(),
            near: self.near.clone(),
            ..*self
        }
    }

    /// Lets the read of a misleading fact or variable only warn, since no resource acts on it.
    pub(crate) fn excuse_input(&mut self) {
        let lint = self.error.lint();
        if matches!(
            lint,
            Some(Lint::BuilderFacts | Lint::ChrootOffline | Lint::EnvReference)
        ) {
            self.ceiling = Severity::Warning;
        }
    }

    /// Whether the evaluation has no usable result, as after a printed null.
    pub(crate) fn spoils_result(&self) -> bool {
        self.error.is_fatal() && self.error.lint().is_none()
    }

    /// Whether code has gone on without a value, and so far only warns of that.
    pub(crate) fn lacks_value(&self) -> bool {
        matches!(
            self.error.lint(),
            Some(Lint::MissingName | Lint::EmptyLookup)
        ) && self.usage != Some(Usage::Optional)
            && matches!(
                self.error.severity(),
                Severity::Warning | Severity::FailsCheck
            )
    }

    /// Of two slips at one place, the one with the higher rank is reported.
    fn rank(&self) -> (Severity, bool, bool) {
        let is_unnamed = self.error.lint().is_none();
        (self.error.severity(), is_unnamed, self.near.is_some())
    }

    /// Whether only one of two slips is reported. A name that is printed as `<nil>` may also be
    /// misspelt.
    fn competes_with(&self, other: &Self) -> bool {
        self.spoils_result() == other.spoils_result() && self.is_at(other)
    }

    pub(crate) fn is_at(&self, other: &Self) -> bool {
        match (self.error.sites().first(), other.error.sites().first()) {
            (Some(a), Some(b)) => a.span == b.span && a.source.text() == b.source.text(),
            _ => self.error.kind() == other.error.kind(),
        }
    }
}

/// The slips of one invocation of a manifest, with what is needed to judge them.
#[derive(Debug, Default)]
pub(crate) struct Slips {
    current: RefCell<Collected>,
    /// Whether code has read a missing value without a default or a test.
    pub(crate) lacks_default: Cell<bool>,
    /// The manifest and its directory.
    pub(crate) manifest: Option<(Source, String)>,
    /// The names in the code of the manifest, its templates and its children.
    pub(crate) words: OnceCell<NameSet>,
    pub(crate) caller: Option<Rc<Self>>,
    /// The manifest's data, for the advice to its roles.
    pub(crate) data: OnceCell<Map>,
    /// The values that do not reach the manifest's roles: see `manifest::kept`.
    pub(crate) kept: OnceCell<Vec<Rc<Suspect>>>,
    /// Whether the manifest or a caller has `strict: true`: see [`Error::breaks_strict`].
    pub(crate) is_strict: bool,
    /// The slips that the manifest, its callers or their `apply` resources allow.
    pub(crate) allowed: Allowed,
    pub(crate) ciphertext: Rc<Ciphertext>,
    /// The secrets of the whole run.
    pub(crate) secret_reads: Rc<SecretReads>,
    /// Whether the template of `resources_jet_file` has read a secret.
    pub(crate) prints_secret: Cell<bool>,
    /// The full paths of the site's files that the manifest has named with `..`.
    pub(crate) above: RefCell<NameSet>,
    /// The paths of the templates that the current resource has read.
    pub(crate) templates: RefCell<NameSet>,
    /// See [`Env::overridden_keys`]: while the data is resolved, and afterwards.
    pub(super) overridden: [OnceCell<NameSet>; 2],
    pub(crate) reads: MarkedReads,
    /// The missing names that have let the manifest's current `apply` run.
    pub(crate) of_role: RefCell<Vec<Slip>>,
    /// The slips of a `resources_jet_file` that no resource has taken, with their printed offsets.
    pub(crate) of_list: RefCell<Vec<(Slip, Vec<u32>)>>,
    /// For a field that a line of code has missed in an entry, whether other entries have it.
    pub(super) optional_fields: RefCell<NameMap<bool>>,
    /// The fact that the latest read of a missing name has lacked.
    pub(super) missing_fact: RefCell<Option<MissingFact>>,
    /// Whether the reads of marked values are ignored for now.
    pub(super) ignores_reads: Cell<bool>,
}

/// What one evaluation has collected so far.
#[derive(Debug, Default)]
pub(super) struct Collected {
    list: Vec<Slip>,
    /// The number of notices that were examined.
    examined: u32,
    /// The same for plain warnings, which must not use up the time for other notices.
    plain: u32,
}

impl Slips {
    /// The slips of a manifest that `caller` applies, if it is a child.
    pub(crate) fn of(source: &Source, directory: &str, caller: Option<Rc<Self>>) -> Self {
        Self {
            manifest: Some((source.clone(), directory.into())),
            caller,
            ..Self::default()
        }
    }

    /// The advice for a key that the manifest lacks, if one of its callers has a value for it.
    pub(crate) fn advice_for_role(&self, key: &str) -> Option<String> {
        let callers = core::iter::successors(self.caller.as_ref(), |slips| slips.caller.as_ref());
        let mut values = callers.filter_map(|caller| caller.data.get()?.get(key));
        let advice = "a role does not see its caller's data: pass the key in the `data` of the \
                      `apply`, or move it to a file of `shared_data`";
        values
            .any(|value| *value != Value::Null)
            .then(|| advice.into())
    }

    /// Adds a slip. Of several at one place, the most severe is kept.
    pub(crate) fn add(&self, slip: Slip) {
        let list = &mut self.current.borrow_mut().list;
        let is_full = list.len() >= MOST;
        let rival = match list.iter().position(|known| known.competes_with(&slip)) {
            None if is_full => list.last_mut(),
            at => at.map(|at| &mut list[at]),
        };
        match rival {
            Some(known) if known.rank() < slip.rank() => *known = slip,
            Some(_) => {}
            None => list.push(slip),
        }
    }

    /// Notes that an evaluation has resulted in `text`. All slips but the first `count` are its
    /// own, and those whose value is part of the text become errors.
    pub(super) fn printed(&self, count: usize, text: &str) {
        self.amend(count, &|slip| {
            let is_printed = match slip.error.lint() {
                Some(Lint::MissingName) => slip.usage == Some(Usage::Passed),
                Some(Lint::FinalNul) => text.contains('\0') || text.contains("\\u0000"),
                _ => false,
            };
            if is_printed && !slip.error.is_fatal() {
                slip.error.set_severity(Severity::FailsResource);
            }
        });
    }

    /// Begins an evaluation without slips, and returns the state of the enclosing one.
    pub(super) fn begin(&self) -> Collected {
        self.add_reads();
        self.current.take()
    }

    /// Returns the slips of the current evaluation, and resumes the `outer` one.
    pub(super) fn end(&self, outer: Collected) -> Vec<Slip> {
        self.add_reads();
        self.current.replace(outer).list
    }

    /// Takes the slips that resolving a manifest or a file of data has left in its new world.
    pub(crate) fn take(&self) -> Vec<Slip> {
        self.begin().list
    }

    /// Runs a part of the current evaluation, and takes the slips that no earlier part had.
    pub(crate) fn of_part<T>(
        &self,
        evaluate: impl FnOnce() -> Result<T>,
    ) -> Result<(T, Vec<Slip>)> {
        let earlier = self.len();
        Ok((evaluate()?, self.split_off(earlier)))
    }

    /// Forgets the slips of the current evaluation, whose result is not used.
    pub(crate) fn clear(&self) {
        self.begin();
    }

    /// The number of slips, with those of the marked values that were read so far.
    pub(crate) fn len(&self) -> usize {
        self.add_reads();
        self.current.borrow().list.len()
    }

    /// Adds the slips of the marked values that were read since the last call.
    pub(super) fn add_reads(&self) {
        if !self.reads.has_news() {
            return;
        }
        self.reads.take(&|slip| {
            if !self.ignores_reads.get() {
                self.add(slip);
            }
        });
    }

    /// Forgets all slips but the first `count`.
    pub(crate) fn truncate(&self, count: usize) {
        if self.len() > count {
            self.current.borrow_mut().list.truncate(count);
        }
    }

    /// Takes all slips but the first `count`.
    pub(crate) fn split_off(&self, count: usize) -> Vec<Slip> {
        if self.len() <= count {
            return Vec::new();
        }
        self.current.borrow_mut().list.split_off(count)
    }

    /// Changes all slips but the first `count`.
    pub(crate) fn amend(&self, count: usize, change: &dyn Fn(&mut Slip)) {
        self.add_reads();
        self.current
            .borrow_mut()
            .list
            .iter_mut()
            .skip(count)
            .for_each(change);
    }

    /// Drops the slips about stand-ins among all but the first `count`, if nothing is written.
    pub(crate) fn excuse_stand_ins(&self, count: usize, is_unwritten: &dyn Fn() -> bool) {
        let list = &mut self.current.borrow_mut().list;
        if list.len() > count && list[count..].iter().any(|slip| slip.is_stand_in) && is_unwritten()
        {
            let later = list.split_off(count);
            list.extend(later.into_iter().filter(|slip| !slip.is_stand_in));
        }
    }

    /// Counts a notice, and says whether there is still time to examine it.
    pub(super) fn may_examine(&self) -> bool {
        count_notice(&mut self.current.borrow_mut().examined)
    }

    /// As [`Slips::may_examine`], for a plain warning, such as that of a printed list.
    pub(super) fn may_examine_plain(&self) -> bool {
        count_notice(&mut self.current.borrow_mut().plain)
    }

    /// In `ccm check`: whether a value was missing that the target may have.
    pub(super) fn has_open(&self) -> bool {
        self.current.borrow().list.iter().any(|slip| slip.is_open)
    }

    fn has_named(&self, lint: Lint) -> bool {
        let list = &self.current.borrow().list;
        list.iter().any(|slip| slip.error.lint() == Some(lint))
    }

    pub(super) fn has_error(&self) -> bool {
        self.current.borrow().list.iter().any(Slip::spoils_result)
    }
}

impl Env<'_> {
    pub(crate) fn slip(&self, error: Error) {
        self.world.slips.add(Slip::new(error));
    }

    /// Notes text in a template file that was meant to be evaluated.
    pub(super) fn examine_file(&self, file: &Source, delimiters: (&str, &str)) {
        if !file.name().is_empty()
            && let Some(mistake) = text_mistake(file, delimiters, self)
        {
            self.slip(mistake);
        }
    }

    /// As [`Env::examine_file`], for a file with expressions.
    #[inline(never)]
    pub(super) fn examine_expressions(&self, file: &Source) {
        if let Some(mistake) = text_mistake(file, ("{{", "}}"), self) {
            self.slip(mistake);
        } else if let Some((span, warning)) = unclosed(file.text(), file.is_private()) {
            self.slip(warning.at(file.at(span)));
        }
    }

    /// Looks for slips in a jet template that has been parsed.
    #[inline(never)]
    pub(super) fn examine_jet(&self, template: &Source, delimiters: (&str, &str)) -> Result<()> {
        if let Some(slip) = jet_comments::slip(template, delimiters) {
            self.slip(slip);
        }
        quoted_code::refuse_in_template(template, delimiters, Dialect::Jet)
    }

    /// Applies the rule for what a language has noticed.
    pub(super) fn examine(&self, notice: Notice<'_>, site: Location) -> Result<()> {
        match notice {
            Notice::Absent(map, name, usage) => return self.absent_member(map, name, usage, site),
            Notice::Indexed(text) => return self.world.slips.ciphertext.refuse_in(text),
            Notice::Placeholder(placeholder) => self.placeholder(placeholder, site),
            Notice::List(items) => self.printed_list(items, site, &|error| error),
            Notice::Number(value) => self.printed_in_template(value, &site),
            Notice::Map => self.printed_map(site, &|error| error),
            Notice::Empty => {
                self.printed_nothing(site.span.of(site.source.text()), &|| site.clone())
            }
            Notice::Condition(text) => self.text_as_condition(text, site),
            Notice::Comparison(_, Value::Null) => self.null_is_not_empty(site),
            Notice::Comparison(text, other) => self.text_in_comparison(text, other, site),
            Notice::OtherCase(text) => {
                self.examine_fact_value(text, &site);
                self.platform_in_other_case(text, site);
            }
            Notice::MissingOperand(changes) => self.missing_operand(changes),
            Notice::Unequal(text) => self.unequal(text, site),
            Notice::Value(..) if !self.world.slips.may_examine_plain() => {}
            Notice::Value(text, lint) => self.odd_value(text, lint, site),
            Notice::Needed => return Err(self.needed(site)),
            Notice::Slip(text, lint, ceiling) => self.named_slip(text, lint, ceiling, site),
        }
        Ok(())
    }

    fn odd_value(&self, text: &str, lint: Lint, site: Location) {
        // Only `output()` removes a final line break, and keeps a NUL byte.
        let slips = &self.world.slips;
        if lint == Lint::FinalLineBreak && slips.has_named(Lint::FinalNul) {
            return slips.printed(0, "\0");
        }
        self.value_slip(Error::invalid(text).at(site).named(lint));
    }

    fn unequal(&self, text: &str, site: Location) {
        self.examine_fact_value(text, &site);
        let quoted = || nearby(site.line(), 0).split(['"', '\'', '`']);
        if (text.strip_suffix('\0')).is_some_and(|meant| quoted().any(|word| word == meant)) {
            self.world.slips.printed(0, text);
        }
    }

    fn named_slip(&self, text: &str, lint: Lint, ceiling: Severity, site: Location) {
        let slips = &self.world.slips;
        let has_time = if lint.severity().min(ceiling) == Severity::FailsRun {
            slips.may_examine()
        } else {
            slips.may_examine_plain()
        };
        if has_time {
            let mut error = Error::invalid(text).at(site).named(lint);
            error.limit_severity(ceiling);
            self.slip(error);
        }
    }

    fn text_as_condition(&self, text: &[u8], site: Location) {
        let short = Some(text).filter(|text| text.len() <= 6);
        let text = short
            .and_then(|text| str::from_utf8(text).ok())
            .unwrap_or("");
        if meant_boolean(text) != Some(false) || !self.world.slips.may_examine() {
            return;
        }
        // As in `if Data.dns`, followed by `UseDNS [[ Data.dns ]]`.
        let all = site.source.text();
        let after = nearby(all, site.span.end as usize);
        let body = find_word(after, " end").map(|end| &after[..end]);
        let body = (body.filter(|body| find_word(body, " if").is_none())).unwrap_or(after);
        let is_also_printed = find_word(body, site.span.of(all).trim()).is_some();
        let severity = if is_also_printed {
            Severity::Warning
        } else {
            Severity::FailsRun
        };
        let remedy = if is_also_printed {
            "to print such a text, test (x ?? \"\") != \"\", or use `with` in a Go template; to \
             leave it out, write false without quotes in the data"
        } else {
            "write false without quotes in the data, or compare the text, as with == \"yes\""
        };
        let text = format!(
            "no, off and \"false\" are strings, so a condition treats them as true: {remedy}"
        );
        let error = Error::invalid(text).at(site).named(Lint::TextCondition);
        self.value_slip(error.with_severity(severity));
    }

    /// Ansible and Puppet write `Debian`, so a translated condition would never hold.
    fn platform_in_other_case(&self, text: &str, site: Location) {
        if !self.world.slips.may_examine() {
            return;
        }
        let (line, lower) = (nearby(site.line(), 0), text.to_ascii_lowercase());
        let is_fact = |name| self.host_fact(name) == Some(&lower);
        // A line that has the text in lower case too allows for both spellings.
        if line.contains("info.platform")
            && (is_fact("platform") || is_fact("platformFamily"))
            && !line.split(['"', '\'', '\\']).any(|quoted| quoted == lower)
        {
            let text = "the facts platform and platformFamily are in lower case, such as debian";
            self.value_slip(Error::invalid(text).at(site).named(Lint::FactValue));
        }
    }

    /// `Data.domain != ""` holds where the key is missing. A check may lack values of the target.
    fn null_is_not_empty(&self, site: Location) {
        if self.world.slips.may_examine_plain()
            && !self.has_unknown_data()
            && !nearby(site.source.text(), 0)
                .split(|letter| !is_word(letter))
                .any(|word| word == "nil")
        {
            let text = "a missing value is not equal to \"\": write (VALUE ?? \"\") before the \
                        comparison if it counts as empty, or else give it another default";
            self.value_slip(Error::invalid(text).at(site).named(Lint::MissingText));
        }
    }

    fn text_in_comparison(&self, text: &str, other: &Value, site: Location) {
        let looks_equal = text.len() <= 24
            && match other {
                Value::Bool(truth) => meant_boolean(text) == Some(*truth),
                number => *crate::value::show::text(number) == *text,
            };
        if !looks_equal || !self.world.slips.may_examine() {
            return;
        }
        // Code such as `x == true || x == 'true'` allows for both types.
        let line = nearby(site.line(), 0);
        let is_quoted = line.split(['"', '\'', '`']).any(|part| part == text);
        let bare = crate::value::show::text(other);
        let mut operands = line.split("==").skip(1).chain(line.split("!=").skip(1));
        let is_bare = operands.any(|operand| find_word(operand.trim_start(), &bare) == Some(0));
        // As in `if x == true`, with an `else` that prints any other value.
        let is_printed = line.split("==").next().is_some_and(|before| {
            let operand = before.split_whitespace().next_back().unwrap_or("");
            line.contains(&format!("else ]][[ {operand} ]]"))
        });
        if (is_quoted && is_bare) || is_printed {
            return;
        }
        let text = format!(
            "a text is compared with a {}, so the two are never equal: correct the quotes, or \
             convert a side, as in string(x) == 'true'",
            if matches!(other, Value::Bool(_)) {
                "boolean"
            } else {
                "number"
            }
        );
        self.value_slip(Error::invalid(text).at(site).named(Lint::TextCondition));
    }
}

/// Counts a notice, and says whether it is within the limit.
fn count_notice(count: &mut u32) -> bool {
    *count = count.saturating_add(1);
    *count <= EXAMINED
}

/// The boolean that a text looks like.
fn meant_boolean(text: &str) -> Option<bool> {
    let looks_like = |word, others: [&str; 2]| {
        text == word
            || is_one_edit(text, word)
            || others.iter().any(|other| text.eq_ignore_ascii_case(other))
    };
    if looks_like("false", ["no", "off"]) {
        return Some(false);
    }
    looks_like("true", ["yes", "on"]).then_some(true)
}

/// The position of the first `word` in `text` that is not the start of a longer name.
pub(super) fn find_word(text: &str, word: &str) -> Option<usize> {
    let is_of_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    text.match_indices(word)
        .map(|(at, _)| at)
        .find(|at| !text[at + word.len()..].starts_with(is_of_name))
}

/// The next thousand characters of `text` from `start` on.
fn nearby(text: &str, start: usize) -> &str {
    let rest = text.get(start..).unwrap_or("");
    rest.char_indices()
        .nth(1000)
        .map_or(rest, |(end, _)| &rest[..end])
}

/// The maximum number of slips of one resource.
const MOST: usize = 32;

/// The maximum number of notices that are examined for one resource. Loops repeat them.
const EXAMINED: u32 = 10_000;
