//! Case conversion that matches Go's: one character never becomes two, so `ß` has no upper case.

use alloc::string::String;

/// The text in upper case.
#[must_use]
pub(crate) fn upper(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_uppercase();
    }
    text.chars().map(upper_char).collect()
}

/// The text in lower case. A sigma at the end of a word is not special.
#[must_use]
pub(crate) fn lower(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    // Only `İ` becomes two characters, of which Go keeps the first.
    let lower_char = |c: char| c.to_lowercase().next().unwrap_or(c);
    text.chars().map(lower_char).collect()
}

fn upper_char(c: char) -> char {
    let mut full = c.to_uppercase();
    match (full.next(), full.next(), c) {
        (Some(single), None, _) => single,
        // A Greek vowel with an iota subscript has a two-letter upper case, but also a
        // single-letter form, which is used here.
        (.., 'ᾀ'..='ᾇ' | 'ᾐ'..='ᾗ' | 'ᾠ'..='ᾧ') => after(c, 8),
        (.., 'ᾳ' | 'ῃ' | 'ῳ') => after(c, 9),
        _ => c,
    }
}

fn after(c: char, distance: u32) -> char {
    char::from_u32(u32::from(c) + distance).unwrap_or(c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_character_stays_one() {
        assert_eq!(upper("straße ŉ ᾳ ᾠ ﬁ ÿ ſ"), "STRAßE ŉ ᾼ ᾨ ﬁ Ÿ S");
        assert_eq!(lower("ΑΣ İ K ẞ"), "ασ i k ß");
    }
}
