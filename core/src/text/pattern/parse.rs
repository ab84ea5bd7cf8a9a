//! Parses a pattern and writes the steps of its automaton at the same time.
//!
//! Open groups are kept in a `Vec`, so the parser does not recurse. Jump targets are relative, so
//! steps can be moved and copied unchanged.

use alloc::vec::Vec;
use core::ops::Range;

use super::classes::{self, Set};
use super::program::{Class, Look, Program, Step};
use super::{Pattern, PatternFault, PatternProblem as Problem};
use crate::text::Cursor;
use crate::text::unicode::{self, Fold};

/// Compiles a pattern. Only the first `groups` groups capture their positions.
pub(super) fn parse(source: &str, groups: u32) -> Result<Program, PatternFault> {
    let mut parser = Parser {
        cursor: Cursor::new(source),
        flags: Flags::default(),
        open: Vec::new(),
        level: Level::default(),
        steps: Vec::new(),
        classes: Vec::new(),
        ranges: 0,
        orbits: Vec::new(),
        cased: Vec::new(),
        repeated: None,
        groups: 0..groups,
    };
    while parser.cursor.peek().is_some() {
        parser.token()?;
    }
    if let Some(group) = parser.open.last() {
        return Err(parser.fault(Problem::MissingParenthesis, group.at..source.len()));
    }
    parser.finish();
    parser.check_size(0, 0)?;
    Ok(Program::new(parser.steps, parser.classes))
}

/// The flags that `(?…)` sets.
#[derive(Clone, Copy, Default)]
struct Flags {
    /// `i`: match case-insensitively.
    fold: bool,
    /// `m`: `^` and `$` match at line boundaries.
    lines: bool,
    /// `s`: `.` also matches a newline.
    dot_all: bool,
    /// `U`: swap greedy and lazy repetition.
    lazy: bool,
}

/// The parser's state within the current group.
#[derive(Default)]
struct Level {
    /// Where the steps of the current alternative begin.
    alternative: usize,
    /// Where the steps of the last item begin. A repeat operator applies to this item.
    item: Option<usize>,
    /// The product of the nested `{n,m}` counts in the last item.
    copies: u32,
    /// The largest value of `copies` among the group's items.
    most_copies: u32,
    /// The indexes of the jumps that end the earlier alternatives. Their distances are filled in
    /// when the group ends.
    ends: Vec<usize>,
}

impl Level {
    fn at(step: usize) -> Self {
        Self {
            alternative: step,
            ..Self::default()
        }
    }
}

/// A group that is still open.
struct Open {
    at: usize,
    /// Where the steps of the group begin.
    step: usize,
    /// The flags outside of the group.
    flags: Flags,
    outer: Level,
    /// The capture index, if the group captures.
    group: Option<u32>,
}

struct Parser<'a> {
    cursor: Cursor<'a>,
    flags: Flags,
    open: Vec<Open>,
    level: Level,
    steps: Vec<Step>,
    classes: Vec<Class>,
    /// The number of ranges in all classes, which bounds the memory that a short pattern can take.
    ranges: usize,
    /// A cache that maps a letter to the class of its case variants, sorted by letter.
    orbits: Vec<(char, u32)>,
    /// All characters that have case variants. Filled when the first character beyond ASCII is
    /// looked up.
    cased: Vec<u32>,
    /// The start of the previous token, if it was a repetition operator.
    repeated: Option<usize>,
    /// The capture indexes that are still unassigned.
    groups: Range<u32>,
}

/// Maximum number of ranges in all classes of a pattern.
pub(super) const RANGES: usize = 100_000;
/// Maximum repetition count of `{n,m}`, with nested counts multiplied.
const COPIES: u32 = 1000;

impl Parser<'_> {
    fn token(&mut self) -> Result<(), PatternFault> {
        let at = self.cursor.at();
        let repeated = self.repeated.take();
        match self.cursor.bump().unwrap_or_default() {
            '(' => return self.open(at),
            ')' => return self.close(at),
            '[' => return self.bracket(at),
            '\\' => return self.backslash(at),
            '*' => return self.repeat(at, repeated, 0, None),
            '+' => return self.repeat(at, repeated, 1, None),
            '?' => return self.repeat(at, repeated, 0, Some(1)),
            '{' => match self.counts() {
                Some((least, most)) => return self.counted(at, repeated, least, most),
                None => self.literal('{'),
            },
            '.' => {
                let mut set = if self.flags.dot_all {
                    Set::default()
                } else {
                    Set::of("\n")
                };
                set.negate();
                return self.class(set, at);
            }
            '|' => self.alternative(),
            '^' => self.step(Step::Look(if self.flags.lines {
                Look::LineStart
            } else {
                Look::Start
            })),
            '$' => self.step(Step::Look(if self.flags.lines {
                Look::LineEnd
            } else {
                Look::End
            })),
            other => self.literal(other),
        }
        Ok(())
    }

    /// Appends an item that is one step.
    fn step(&mut self, step: Step) {
        self.item(self.steps.len(), 1);
        self.steps.push(step);
    }

    /// Marks the steps starting at `step` as the last item, which a repetition operator applies to.
    fn item(&mut self, step: usize, copies: u32) {
        let most_copies = self.level.most_copies.max(copies);
        self.level = Level {
            item: Some(step),
            copies,
            most_copies,
            ..core::mem::take(&mut self.level)
        };
    }

    fn literal(&mut self, character: char) {
        let class = if self.flags.fold {
            self.orbit(character)
        } else {
            None
        };
        self.step(class.map_or(Step::Char(character), Step::Class));
    }

    /// The index of the class that matches a character in any case; `None` if it has no case
    /// variants.
    fn orbit(&mut self, character: char) -> Option<u32> {
        let known = self
            .orbits
            .binary_search_by_key(&character, |(letter, _)| *letter);
        let place = match known {
            Ok(place) => return self.orbits.get(place).map(|(_, class)| *class),
            Err(_) if !self.is_cased(character) => return None,
            Err(place) => place,
        };
        let mut orbit = Set::default();
        for other in unicode::orbit(character) {
            orbit.push(other, other, false);
        }
        let class = self.add(orbit.into_class().0);
        self.orbits.insert(place, (character, class));
        Some(class)
    }

    fn is_cased(&mut self, character: char) -> bool {
        if character.is_ascii() {
            return character.is_ascii_alphabetic();
        }
        if self.cased.is_empty() {
            self.cased = unicode::folds()
                .flat_map(Fold::pairs)
                .flat_map(<[u32; 2]>::from)
                .collect();
            self.cased.sort_unstable();
        }
        self.cased.binary_search(&u32::from(character)).is_ok()
    }

    /// Adds a class and returns its index.
    fn add(&mut self, class: Class) -> u32 {
        self.classes.push(class);
        u32::try_from(self.classes.len() - 1).unwrap_or(u32::MAX)
    }

    fn class(&mut self, set: Set, at: usize) -> Result<(), PatternFault> {
        self.spend(set.folding(), at)?;
        let (class, ranges) = set.into_class();
        self.spend(ranges, at)?;
        let class = self.add(class);
        self.step(Step::Class(class));
        Ok(())
    }

    fn spend(&mut self, ranges: usize, at: usize) -> Result<(), PatternFault> {
        self.ranges += ranges;
        if self.ranges > RANGES {
            Err(self.fault(Problem::TooLarge, at..self.cursor.at()))
        } else {
            Ok(())
        }
    }

    /// Reads a group or flags, after the `(`.
    fn open(&mut self, at: usize) -> Result<(), PatternFault> {
        let flags = self.flags;
        let mut captures = true;
        if self.cursor.eat('?') {
            if self.cursor.eat_str("P<") || self.cursor.eat('<') {
                self.name(at)?;
            } else if self.switches(at)? {
                captures = false;
            } else {
                return Ok(());
            }
        }
        if self.open.len() >= Pattern::DEPTH {
            return Err(self.fault(Problem::TooDeep, at..self.cursor.at()));
        }
        let step = self.steps.len();
        let group = captures.then(|| self.groups.next()).flatten();
        self.steps.extend(group.map(|group| Step::Save(2 * group)));
        let outer = core::mem::replace(&mut self.level, Level::at(self.steps.len()));
        self.open.push(Open {
            group,
            at,
            step,
            flags,
            outer,
        });
        Ok(())
    }

    /// Reads the name of a group and its `>`. Groups are referenced by number, so the name is not
    /// kept.
    fn name(&mut self, at: usize) -> Result<(), PatternFault> {
        let name = self
            .cursor
            .take_while(|next| next == '_' || next.is_ascii_alphanumeric());
        if name.is_empty() || !self.cursor.eat('>') {
            let end = self
                .cursor
                .rest()
                .find('>')
                .map_or(self.cursor.text().len(), |end| self.cursor.at() + end + 1);
            return Err(self.fault(Problem::BadName, at..end));
        }
        Ok(())
    }

    /// Reads flags. Returns true after a `:`, where a group follows, and false after a `)`.
    fn switches(&mut self, at: usize) -> Result<bool, PatternFault> {
        let mut flags = self.flags;
        let (mut value, mut any) = (true, false);
        loop {
            let flag = match self.cursor.bump() {
                Some('i') => &mut flags.fold,
                Some('m') => &mut flags.lines,
                Some('s') => &mut flags.dot_all,
                Some('U') => &mut flags.lazy,
                Some('-') if value => {
                    (value, any) = (false, false);
                    continue;
                }
                Some(end @ (':' | ')')) if value || any => {
                    self.flags = flags;
                    return Ok(end == ':');
                }
                None => return Err(self.fault(Problem::MissingParenthesis, at..self.cursor.at())),
                Some(_) => return Err(self.fault(Problem::BadGroup, at..self.cursor.at())),
            };
            *flag = value;
            any = true;
        }
    }

    fn close(&mut self, at: usize) -> Result<(), PatternFault> {
        let Some(Open {
            step,
            flags,
            outer,
            group,
            ..
        }) = self.open.pop()
        else {
            return Err(self.fault(Problem::UnexpectedParenthesis, at..self.cursor.at()));
        };
        self.flags = flags;
        self.finish();
        self.steps
            .extend(group.map(|group| Step::Save(2 * group + 1)));
        let inner = core::mem::replace(&mut self.level, outer);
        self.item(step, inner.most_copies.max(1));
        Ok(())
    }

    /// Begins another alternative.
    fn alternative(&mut self) {
        let start = self.level.alternative;
        let past = distance(self.steps.len() - start + 2);
        self.steps.insert(start, Step::Fork(past));
        self.level.ends.push(self.steps.len());
        self.steps.push(Step::Jump(0));
        (self.level.alternative, self.level.item) = (self.steps.len(), None);
    }

    /// Ends the current group or the whole pattern, by pointing the jump after each alternative at
    /// the next step.
    fn finish(&mut self) {
        let end = self.steps.len();
        for jump in core::mem::take(&mut self.level.ends) {
            if let Some(step) = self.steps.get_mut(jump) {
                *step = Step::Jump(distance(end - jump));
            }
        }
    }

    /// Checks that adding `copies` copies of `steps` steps stays within the size limit.
    fn check_size(&self, copies: usize, steps: usize) -> Result<(), PatternFault> {
        let more = steps.saturating_add(1).saturating_mul(copies);
        if self.steps.len().saturating_add(more) > Pattern::STEPS {
            let whole = 0..self.cursor.text().len();
            return Err(self.fault(Problem::TooLarge, whole));
        }
        Ok(())
    }

    /// Reads `n}`, `n,}` or `n,m}`. Anything else is not a count, and the `{` is then a plain
    /// character.
    fn counts(&mut self) -> Option<(u32, Option<u32>)> {
        let mut ahead = self.cursor;
        let least = count(&mut ahead)?;
        let most = match (ahead.eat(','), ahead.peek()) {
            (false, _) => Some(least),
            (true, Some('}')) => None,
            (true, _) => Some(count(&mut ahead)?),
        };
        ahead.eat('}').then(|| self.cursor = ahead)?;
        Some((least, most))
    }

    fn counted(
        &mut self,
        at: usize,
        repeated: Option<usize>,
        least: u32,
        most: Option<u32>,
    ) -> Result<(), PatternFault> {
        if least > COPIES || most.is_some_and(|most| most > COPIES || most < least) {
            return Err(self.fault(Problem::RepeatSize, at..self.cursor.at()));
        }
        let inner = self.level.copies;
        self.repeat(at, repeated, least, most)?;
        let copies = most.unwrap_or(least).saturating_mul(inner).max(1);
        if copies > COPIES && (least >= 2 || most.is_some_and(|most| most >= 2)) {
            return Err(self.fault(Problem::RepeatSize, at..self.cursor.at()));
        }
        if let Some(step) = self.level.item {
            self.item(step, copies);
        }
        Ok(())
    }

    fn repeat(
        &mut self,
        at: usize,
        repeated: Option<usize>,
        min: u32,
        max: Option<u32>,
    ) -> Result<(), PatternFault> {
        let is_lazy = self.cursor.eat('?') != self.flags.lazy;
        let skip = if is_lazy { Step::Prefer } else { Step::Fork };
        let again = if is_lazy { Step::Fork } else { Step::Prefer };
        if let Some(before) = repeated {
            return Err(self.fault(Problem::DoubledRepeat, before..self.cursor.at()));
        }
        let Some(start) = self.level.item else {
            return Err(self.fault(Problem::MissingArgument, at..self.cursor.at()));
        };
        let sub = self.steps.split_off(start);
        self.check_size(max.unwrap_or(min).max(1) as usize, sub.len())?;
        for _ in 0..min {
            self.steps.extend_from_slice(&sub);
        }
        match max {
            None if min == 0 => {
                self.steps.push(skip(distance(sub.len() + 2)));
                self.steps.extend_from_slice(&sub);
                self.steps.push(Step::Jump(-distance(sub.len() + 1)));
            }
            None => self.steps.push(again(-distance(sub.len()))),
            Some(max) => {
                for left in (1..=max.saturating_sub(min) as usize).rev() {
                    self.steps.push(skip(distance(left * (sub.len() + 1))));
                    self.steps.extend_from_slice(&sub);
                }
            }
        }
        self.repeated = Some(at);
        Ok(())
    }

    /// Reads an escape outside of brackets, after its backslash.
    fn backslash(&mut self, at: usize) -> Result<(), PatternFault> {
        let Some(next) = self.cursor.peek() else {
            return Err(self.fault(Problem::TrailingBackslash, at..self.cursor.at()));
        };
        let look = match next {
            'A' => Some(Look::Start),
            'z' => Some(Look::End),
            'b' => Some(Look::WordBoundary),
            'B' => Some(Look::NotWordBoundary),
            _ => None,
        };
        if let Some(look) = look {
            self.cursor.bump();
            self.step(Step::Look(look));
            return Ok(());
        }
        if self.cursor.eat('Q') {
            let rest = self.cursor.rest();
            let text = self.cursor.take_until("\\E").unwrap_or(rest);
            if text.len() == rest.len() {
                self.cursor.seek(usize::MAX);
            } else {
                self.cursor.eat_str("\\E");
            }
            text.chars().for_each(|character| self.literal(character));
            return Ok(());
        }
        if let Some(set) = self.named_class(at)? {
            return self.class(set, at);
        }
        let character = self.escaped(at)?;
        self.literal(character);
        Ok(())
    }

    /// Reads a class such as `\d` and `\p{Greek}`, after its backslash.
    fn named_class(&mut self, at: usize) -> Result<Option<Set>, PatternFault> {
        let Some(letter) = self.cursor.peek() else {
            return Ok(None);
        };
        if let Some(mut set) = classes::perl(letter.to_ascii_lowercase()) {
            self.cursor.bump();
            if self.flags.fold {
                set.fold();
            }
            if letter.is_ascii_uppercase() {
                set.negate();
            }
            return Ok(Some(set));
        }
        if !matches!(letter, 'p' | 'P') {
            return Ok(None);
        }
        self.cursor.bump();
        let start = self.cursor.at();
        let name = if self.cursor.eat('{') {
            let name = self.cursor.take_until("}");
            self.cursor.eat('}');
            name
        } else {
            self.cursor.bump();
            Some(self.cursor.since(start))
        };
        let bare = name.map(|name| name.strip_prefix('^').unwrap_or(name));
        let Some(mut set) = bare.and_then(classes::unicode) else {
            return Err(self.fault(Problem::BadRange, at..self.cursor.at()));
        };
        self.spend(set.len(), at)?;
        if self.flags.fold {
            set.fold();
            self.spend(set.folding(), at)?;
        }
        if (letter == 'P') != (bare != name) {
            set.negate();
        }
        Ok(Some(set))
    }

    /// Reads the escape of a single character, after its backslash.
    fn escaped(&mut self, at: usize) -> Result<char, PatternFault> {
        let Some(next) = self.cursor.bump() else {
            return Err(self.fault(Problem::TrailingBackslash, at..self.cursor.at()));
        };
        let octal = |character: char| character.is_digit(8);
        let meant = match next {
            'a' => Some('\x07'),
            'f' => Some('\x0c'),
            'n' => Some('\n'),
            'r' => Some('\r'),
            't' => Some('\t'),
            'v' => Some('\x0b'),
            'x' => self.hexadecimal(),
            // Read an octal escape. A lone digit other than zero is rejected, since it would be a
            // back reference.
            '0'..='7' if next == '0' || self.cursor.peek().is_some_and(octal) => {
                let mut code = next.to_digit(8).unwrap_or(0);
                for _ in 0..2 {
                    match self.cursor.eat_if(octal) {
                        Some(digit) => code = code * 8 + digit.to_digit(8).unwrap_or(0),
                        None => break,
                    }
                }
                char::from_u32(code)
            }
            other if other.is_ascii() && !other.is_ascii_alphanumeric() => Some(other),
            _ => None,
        };
        meant.ok_or_else(|| self.fault(Problem::BadEscape, at..self.cursor.at()))
    }

    /// Reads `41` or `{1F600}` after `\x`.
    fn hexadecimal(&mut self) -> Option<char> {
        let digits = if self.cursor.eat('{') {
            let digits = self.cursor.take_while(|next| next.is_ascii_hexdigit());
            self.cursor.eat('}').then_some(digits)?
        } else {
            let start = self.cursor.at();
            self.cursor.eat_if(|next| next.is_ascii_hexdigit())?;
            self.cursor.eat_if(|next| next.is_ascii_hexdigit())?;
            self.cursor.since(start)
        };
        char::from_u32(u32::from_str_radix(digits, 16).ok()?)
    }

    /// Reads a class in brackets, after the `[`.
    fn bracket(&mut self, at: usize) -> Result<(), PatternFault> {
        let negated = self.cursor.eat('^');
        let mut set = Set::default();
        let mut first = true;
        loop {
            match self.cursor.peek() {
                None => return Err(self.fault(Problem::MissingBracket, at..self.cursor.at())),
                Some(']') if !first => break,
                _ => {}
            }
            first = false;
            let start = self.cursor.at();
            if let Some(named) = self.posix_class(start)? {
                self.spend(named.len(), at)?;
                set.extend(&named);
                continue;
            }
            let mut ahead = self.cursor;
            if ahead.eat('\\') {
                let before = core::mem::replace(&mut self.cursor, ahead);
                if let Some(named) = self.named_class(start)? {
                    self.spend(named.len(), at)?;
                    set.extend(&named);
                    continue;
                }
                self.cursor = before;
            }
            let low = self.class_character(at)?;
            let mut high = low;
            if self.cursor.peek() == Some('-')
                && self.cursor.peek_second() != Some(']')
                && self.cursor.peek_second().is_some()
            {
                self.cursor.bump();
                high = self.class_character(at)?;
                if high < low {
                    return Err(self.fault(Problem::BadRange, start..self.cursor.at()));
                }
            }
            set.push(low, high, self.flags.fold);
        }
        self.cursor.bump();
        if negated {
            set.negate();
        }
        self.class(set, at)
    }

    /// Reads a class such as `[:alpha:]` within brackets.
    fn posix_class(&mut self, at: usize) -> Result<Option<Set>, PatternFault> {
        let mut ahead = self.cursor;
        if !ahead.eat_str("[:") {
            return Ok(None);
        }
        let Some(name) = ahead.take_until(":]") else {
            return Ok(None);
        };
        ahead.eat_str(":]");
        self.cursor = ahead;
        let bare = name.strip_prefix('^').unwrap_or(name);
        let Some(mut set) = classes::posix(bare) else {
            return Err(self.fault(Problem::BadRange, at..self.cursor.at()));
        };
        if self.flags.fold {
            set.fold();
        }
        if bare != name {
            set.negate();
        }
        Ok(Some(set))
    }

    /// Reads one character within brackets.
    fn class_character(&mut self, bracket: usize) -> Result<char, PatternFault> {
        let at = self.cursor.at();
        match self.cursor.bump() {
            None => Err(self.fault(Problem::MissingBracket, bracket..at)),
            Some('\\') => self.escaped(at),
            Some(other) => Ok(other),
        }
    }

    #[cold]
    fn fault(&self, problem: Problem, at: Range<usize>) -> PatternFault {
        let text = self.cursor.text().get(at.clone()).unwrap_or("").into();
        PatternFault { problem, at, text }
    }
}

/// Reads a number without leading zeros.
fn count(cursor: &mut Cursor<'_>) -> Option<u32> {
    let digits = cursor.take_while(|next| next.is_ascii_digit());
    let plain = digits == "0" || (!digits.is_empty() && !digits.starts_with('0'));
    plain.then(|| digits.parse().unwrap_or(u32::MAX))
}

/// A distance between steps. It always fits, since there are at most [`Pattern::STEPS`].
fn distance(steps: usize) -> i32 {
    i32::try_from(steps).unwrap_or(i32::MAX)
}
