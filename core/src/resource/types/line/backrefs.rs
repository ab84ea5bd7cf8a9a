//! Expands backreferences such as `\1` to the pattern's capture groups.

use alloc::format;
use alloc::string::String;

use crate::error::{Error, Result};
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

/// The line with `\1` to `\9` replaced by the groups in the old line, and `\\` by a backslash.
pub(super) fn expand(line: &str, pattern: &Pattern, old: &[u8]) -> Result<String> {
    let fault = |text: &str| Error::invalid(text).about("backrefs");
    let old = str::from_utf8(old).map_err(|_| fault("the line that matches is not UTF-8"))?;
    let groups = Groups::of(pattern).and_then(|groups| groups.find(old));
    let groups = groups.ok_or_else(|| fault("the line that matches is too long for `backrefs`"))?;
    if line.split(r"\\").any(|piece| piece.contains(r"\g<")) {
        return Err(fault(
            r"write \1 for \g<1>, also before a digit, or \\g for that text",
        ));
    }
    let mut new = String::new();
    let mut letters = line.chars().peekable();
    while let Some(letter) = letters.next() {
        let escaped = letters.next_if(|next| letter == '\\' && matches!(next, '1'..='9' | '\\'));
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
