//! Hints for a word from another tool, and for quotes from a word processor.

use alloc::string::String;
use alloc::vec::Vec;

use crate::hints::{NAMES, PROPERTIES, VALUES, or_near_miss};

/// A suggestion to append to an error about an unknown word. Empty if nothing matches.
#[must_use]
pub fn suggestion(word: &str, known: impl IntoIterator<Item = &'static str>) -> String {
    let known: Vec<_> = known.into_iter().collect();
    let mut tables = [&PROPERTIES, &VALUES, &NAMES].into_iter();
    let advice = tables.find_map(|table| table.counterpart(word, &known));
    or_near_miss(advice, word, &known)
}

/// A hint for text that starts with typographic quotes, as pasted from a word processor or web
/// page. YAML treats them as ordinary characters.
#[must_use]
pub(crate) fn typographic_quotes(text: &str) -> &'static str {
    if text.starts_with(['“', '”', '„', '‘', '’', '«', '»']) {
        "; typographic quotes such as “ ” are ordinary characters in YAML, write \" instead"
    } else {
        ""
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_other_tools_are_translated_where_ours_fits() {
        let properties = ["name", "ensure", "enable", "subscribe"];
        assert_eq!(suggestion("state", properties), "; write ensure");
        assert_eq!(suggestion("watch", properties), "; write subscribe");
        assert_eq!(
            suggestion("installed", ["present", "absent"]),
            "; write present"
        );
        assert_eq!(suggestion("installed", ["running"]), "");
    }

    #[test]
    fn a_misspelt_word_of_ours_is_corrected() {
        assert_eq!(
            suggestion("enabel", ["ensure", "enable"]),
            ", did you mean enable?"
        );
    }
}
