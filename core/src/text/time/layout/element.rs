//! Splits a layout into elements, for both formatting and parsing.
//!
//! ```text
//! layout   = (spelling | fraction | " "+ | any other character)*
//! spelling = the longest match in the table SPELLINGS
//! fraction = ("." | ",") ("0"+ | "9"+), with no digit after it
//! ```

/// An element of a layout.
#[derive(Clone, Copy)]
pub(super) enum Element {
    Literal(char),
    Spaces(usize),
    Number(Quantity, Pad),
    MonthName {
        long: bool,
    },
    WeekdayName {
        long: bool,
    },
    /// The marks for before and after noon.
    Noon(&'static [&'static str; 2]),
    Offset(Offset),
    Abbreviation,
    Fraction {
        digits: usize,
        fixed: bool,
        comma: bool,
    },
}

/// The meaning of a number.
#[derive(Clone, Copy)]
pub(super) enum Quantity {
    Year,
    ShortYear,
    Month,
    Day,
    YearDay,
    Hour,
    Hour12,
    Minute,
    Second,
}

impl Quantity {
    /// The width of the padded number.
    pub(super) fn digits(self) -> usize {
        match self {
            Self::Year => 4,
            Self::YearDay => 3,
            _ => 2,
        }
    }
}

/// The padding of a number.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Pad {
    None,
    Zero,
    Blank,
}

/// How a UTC offset is written.
#[derive(Clone, Copy)]
pub(super) struct Offset {
    /// Whether UTC is written as `Z`.
    pub(super) zulu: bool,
    pub(super) colons: bool,
    /// 1 for hours only, 2 with minutes, 3 with seconds.
    pub(super) parts: u8,
}

impl Offset {
    pub(super) const fn of(spelling: &str) -> Self {
        let colons = matches!(spelling.as_bytes(), [.., b':', _, _]);
        Self {
            zulu: matches!(spelling.as_bytes(), [b'Z', ..]),
            colons,
            parts: spelling.len() as u8 / if colons { 3 } else { 2 },
        }
    }
}

pub(super) fn elements(mut layout: &str) -> impl Iterator<Item = Element> {
    core::iter::from_fn(move || {
        let first = layout.chars().next()?;
        let found = match first {
            ' ' => {
                let count = layout.bytes().take_while(|byte| *byte == b' ').count();
                Some((Element::Spaces(count), count))
            }
            '.' | ',' => fraction(&layout.as_bytes()[1..], first == ','),
            _ => spelled(layout.as_bytes()),
        };
        let (element, length) = found.unwrap_or((Element::Literal(first), first.len_utf8()));
        layout = &layout[length..];
        Some(element)
    })
}

/// The element of the table that a layout starts with, and its length.
fn spelled(layout: &[u8]) -> Option<(Element, usize)> {
    let mut rows = *ROWS_BY_INITIAL.get(usize::from(*layout.first()?))?;
    // The table is sorted, so the last match is the longest.
    while let Some(row) = rows.checked_ilog2() {
        rows ^= 1 << row;
        let (spelling, element) = SPELLINGS[row as usize];
        match (
            spelling.as_bytes(),
            layout.strip_prefix(spelling.as_bytes()),
        ) {
            (_, None) => {}
            // `Month` is a plain word, and `_2006` is a year after an underscore.
            (b"Jan" | b"Mon", Some([b'a'..=b'z', ..])) | (b"_2", Some([b'0', b'0', b'6', ..])) => {}
            _ => return Some((element, spelling.len())),
        }
    }
    None
}

/// The fraction whose digits start `text`, and its length with the separator.
fn fraction(text: &[u8], comma: bool) -> Option<(Element, usize)> {
    let digits = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let are_all = |digit| digits > 0 && text[..digits].iter().all(|byte| *byte == digit);
    let fixed = are_all(b'0');
    let element = Element::Fraction {
        digits,
        fixed,
        comma,
    };
    (fixed || are_all(b'9')).then_some((element, 1 + digits))
}

const fn offset_row(spelling: &str) -> (&str, Element) {
    (spelling, Element::Offset(Offset::of(spelling)))
}

/// The elements with a fixed spelling, sorted by it.
const SPELLINGS: &[(&str, Element)] = {
    use Element::{Abbreviation, MonthName, Noon, Number, WeekdayName};
    use Pad::{Blank, Zero};
    use Quantity::{Day, Hour, Hour12, Minute, Month, Second, ShortYear, Year, YearDay};
    &[
        offset_row("-07"),
        offset_row("-0700"),
        offset_row("-070000"),
        offset_row("-07:00"),
        offset_row("-07:00:00"),
        ("002", Number(YearDay, Zero)),
        ("01", Number(Month, Zero)),
        ("02", Number(Day, Zero)),
        ("03", Number(Hour12, Zero)),
        ("04", Number(Minute, Zero)),
        ("05", Number(Second, Zero)),
        ("06", Number(ShortYear, Zero)),
        ("1", Number(Month, Pad::None)),
        ("15", Number(Hour, Zero)),
        ("2", Number(Day, Pad::None)),
        ("2006", Number(Year, Zero)),
        ("3", Number(Hour12, Pad::None)),
        ("4", Number(Minute, Pad::None)),
        ("5", Number(Second, Pad::None)),
        ("Jan", MonthName { long: false }),
        ("January", MonthName { long: true }),
        ("MST", Abbreviation),
        ("Mon", WeekdayName { long: false }),
        ("Monday", WeekdayName { long: true }),
        ("PM", Noon(&["AM", "PM"])),
        offset_row("Z07"),
        offset_row("Z0700"),
        offset_row("Z070000"),
        offset_row("Z07:00"),
        offset_row("Z07:00:00"),
        ("_2", Number(Day, Blank)),
        ("__2", Number(YearDay, Blank)),
        ("pm", Noon(&["am", "pm"])),
    ]
};

/// For each ASCII character, the bit set of the rows of [`SPELLINGS`] that start with it.
static ROWS_BY_INITIAL: [u64; 128] = {
    let (mut sets, mut row) = ([0; 128], 0);
    while row < SPELLINGS.len() {
        sets[SPELLINGS[row].0.as_bytes()[0] as usize] |= 1 << row;
        row += 1;
    }
    sets
};
