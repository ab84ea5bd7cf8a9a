//! The option files of MySQL and MariaDB, where a `#` outside of quotes starts a comment.

use super::is_remark;
use crate::resource::types::file::ini::read::closing;

/// Whether the bare value would lose its end. A comment after a quoted value, or after a number
/// such as `16M`, is meant as one.
pub(super) fn is_cut(value: &str) -> bool {
    if let [quote @ (b'"' | b'\''), rest @ ..] = value.as_bytes()
        && closing(rest, *quote).is_some_and(|at| is_remark(&value[at + 2..], "#"))
    {
        return false;
    }
    if let Some((number, _)) = value.split_once(" # ")
        && (number
            .trim_end()
            .trim_end_matches(['K', 'M', 'G', 'k', 'm', 'g'])
            .parse::<u64>())
        .is_ok()
    {
        return false;
    }
    let (mut open, mut letters) = (None, value.chars());
    while let Some(letter) = letters.next() {
        match (open, letter) {
            (None, '#') => return true,
            (None, '"' | '\'') => open = Some(letter),
            (Some(_), '\\') => _ = letters.next(),
            _ if open == Some(letter) => open = None,
            _ => {}
        }
    }
    false
}
