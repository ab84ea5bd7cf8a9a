//! Expands backreferences such as `\1` to the pattern's capture groups.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::search::Lines;
use crate::error::{Error, Result};
use crate::text::lines;
use crate::text::pattern::{Groups, Pattern};

/// Rejects a line with a likely backreference when `backrefs` is unset, since a literal `\1` would
/// overwrite the matched text.
pub(super) fn refuse_unasked(line: &str, pattern: &Pattern) -> Result<()> {
    let groups = if line.contains('\\') {
        Groups::of(pattern).map_or(0, |it| it.len())
    } else {
        0
    };
    match (1..=groups).find(|group| line.contains(&format!("\\{group}"))) {
        Some(group) if !pattern.is_match(line) => Err(Error::invalid(format!(
            "`line` has \\{group}: `backrefs: true` replaces it by that group of the pattern, \
             `backrefs: false` writes it as it is"
        ))
        .about("line")),
        _ => Ok(()),
    }
}

/// The new lines of the latest edit. A resource needs them to compare, to report and to write.
pub(super) struct Expanded {
    line: String,
    pattern: Pattern,
    /// The numbers of the old lines.
    numbers: Vec<usize>,
    pub(super) new: Vec<String>,
}

/// Expands `line` for each of the lines with these `numbers`.
pub(super) fn expand_all(
    line: &str,
    pattern: &Pattern,
    numbers: &[usize],
    file: &Lines,
) -> Result<Rc<Expanded>> {
    if let Some(last) = &*file.expanded.borrow()
        && (&*last.line, last.pattern.source(), &*last.numbers) == (line, pattern.source(), numbers)
    {
        return Ok(last.clone());
    }
    let groups = Groups::of(pattern);
    let mut new = Vec::with_capacity(numbers.len());
    for &at in numbers {
        new.push(expand(line, groups.as_ref(), lines::content(file.get(at)))?);
    }
    let expanded = Rc::new(Expanded {
        line: line.into(),
        pattern: pattern.clone(),
        numbers: numbers.into(),
        new,
    });
    file.expanded.replace(Some(expanded.clone()));
    Ok(expanded)
}

/// The line with `\1` to `\9` replaced by the groups in the old line, and `\\` by a backslash.
fn expand(line: &str, groups: Option<&Groups>, old: &[u8]) -> Result<String> {
    let fault = |text: &str| Error::invalid(text).about("backrefs");
    let old = str::from_utf8(old).map_err(|_| fault("the line that matches is not UTF-8"))?;
    let groups = groups.and_then(|groups| groups.find(old));
    let groups = groups.ok_or_else(|| fault("the line that matches is too long for `backrefs`"))?;
    let mut new = String::new();
    let mut letters = line.chars().peekable();
    while let Some(letter) = letters.next() {
        let escaped = letters.next_if(|next| letter == '\\' && matches!(next, '1'..='9' | '\\'));
        if letter == '\\' && escaped.is_none() && letters.clone().take(2).eq(['g', '<']) {
            return Err(fault(
                r"write \1 for \g<1>, also before a digit, or \\g for that text",
            ));
        }
        match escaped.and_then(|digit| digit.to_digit(10)) {
            Some(number) => {
                let missing = || fault(&format!("the pattern has no group {number}"));
                new.push_str(groups.get(number as usize - 1).ok_or_else(missing)?);
            }
            None => new.push(letter),
        }
    }
    Ok(new)
}
