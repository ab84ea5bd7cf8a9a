//! Byte searches and comparisons that process a machine word at a time.
//!
//! In a program that is optimised for size, `contains` needs about 70 instructions before it looks
//! at the first byte, and with the static C library `==` compares one byte at a time. These
//! functions replace them on hot paths that run for every resource.

const WORD: usize = size_of::<usize>();
const ONES: usize = usize::from_ne_bytes([1; WORD]);

/// Whether `text` contains the ASCII character `wanted`.
pub(crate) fn has(text: &str, wanted: u8) -> bool {
    let (words, rest) = text.as_bytes().as_chunks();
    for word in words {
        // XOR turns each wanted byte into zero. The test below then detects a zero byte anywhere in
        // the word (SWAR).
        let word = usize::from_ne_bytes(*word) ^ (ONES * usize::from(wanted));
        if word.wrapping_sub(ONES) & !word & (ONES << 7) != 0 {
            return true;
        }
    }
    for byte in rest {
        if *byte == wanted {
            return true;
        }
    }
    false
}

/// Whether `part` occurs in a short text.
pub(crate) fn contains(text: &[u8], part: &[u8]) -> bool {
    let [first, .., last] = *part else {
        return part.first().is_none_or(|only| text.contains(only));
    };
    let (mut start, mut end) = (0, part.len() - 1);
    while end < text.len() {
        if text[end] == last && text[start] == first && text[start..].starts_with(part) {
            return true;
        }
        (start, end) = (start + 1, end + 1);
    }
    false
}

/// How often a byte occurs.
pub(crate) fn count(bytes: &[u8], wanted: u8) -> usize {
    const LOW: usize = ONES * 0x7f;
    let (words, rest) = bytes.as_chunks();
    let mut count = rest.iter().filter(|byte| **byte == wanted).count();
    for word in words {
        let word = usize::from_ne_bytes(*word) ^ (ONES * usize::from(wanted));
        // Each zero byte becomes 1, and the product adds them up in its top byte.
        let zeros = !(((word & LOW) + LOW) | word | LOW) >> 7;
        count += zeros.wrapping_mul(ONES) >> (usize::BITS - 8);
    }
    count
}

/// Whether `text` contains a brace or a square bracket.
pub(crate) fn has_bracket(text: &str) -> bool {
    // Setting bit 5 turns square brackets into braces.
    let (words, rest) = text.as_bytes().as_chunks();
    for word in words {
        let word = usize::from_ne_bytes(*word) | (ONES << 5);
        let (open, close) = (
            word ^ (ONES * usize::from(b'{')),
            word ^ (ONES * usize::from(b'}')),
        );
        if (open.wrapping_sub(ONES) | close.wrapping_sub(ONES)) & !word & (ONES << 7) != 0 {
            return true;
        }
    }
    for byte in rest {
        if matches!(byte | 1 << 5, b'{' | b'}') {
            return true;
        }
    }
    false
}

/// Whether two byte slices are equal.
#[must_use]
pub fn are_equal(one: &[u8], other: &[u8]) -> bool {
    let (words, rest) = one.as_chunks::<WORD>();
    let (other_words, other_rest) = other.as_chunks();
    let is_equal =
        |at: usize| usize::from_ne_bytes(words[at]) == usize::from_ne_bytes(other_words[at]);
    one.len() == other.len() && (0..words.len()).all(is_equal) && rest == other_rest
}

/// Whether `one` sorts before `other`. This is faster than `<` if they have a long common start.
pub(crate) fn is_before(mut one: &[u8], mut other: &[u8]) -> bool {
    while let (Some((word, rest)), Some((other_word, other_rest))) =
        (one.split_first_chunk(), other.split_first_chunk())
    {
        let (word, other_word) = (
            usize::from_be_bytes(*word),
            usize::from_be_bytes(*other_word),
        );
        if word != other_word {
            return word < other_word;
        }
        (one, other) = (rest, other_rest);
    }
    one < other
}

/// Compares two keys. Most keys differ in length or in their first letter. In code that is
/// optimised for size, `==` needs a function call to find that out.
pub(crate) fn is_same_key(one: &str, other: &str) -> bool {
    one.len() == other.len() && one.as_bytes().first() == other.as_bytes().first() && one == other
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;

    #[test]
    fn only_brackets_count_as_brackets() {
        for letter in (0..0x800).filter_map(char::from_u32) {
            for at in 0..20 {
                let text = format!("{}{letter}{}", "z".repeat(at), "|".repeat(19 - at));
                assert_eq!(has_bracket(&text), "{}[]".contains(letter), "{text}");
            }
        }
    }

    #[test]
    fn texts_are_ordered_as_by_their_bytes() {
        let text = |at, end| format!("{}{end}", "m".repeat(at));
        let all = (0..20).flat_map(|at| ["", "a", "û", "azzzzzzzz"].map(|end| text(at, end)));
        for one in all.clone() {
            for other in all.clone() {
                assert_eq!(is_before(one.as_bytes(), other.as_bytes()), one < other);
            }
        }
    }

    #[test]
    fn a_byte_counts_at_each_position() {
        for (before, after) in (0..20).flat_map(|before| (0..20).map(move |after| (before, after)))
        {
            let text = |middle| format!("{}{middle}{}", "z".repeat(before), "|".repeat(after));
            assert!(has(&text('{'), b'{') && !has(&text('û'), b'{'));
            assert!(contains(text('û').as_bytes(), "û".as_bytes()));
            assert_eq!(
                contains(text('a').as_bytes(), b"za|"),
                before > 0 && after > 0
            );
            assert_eq!(count(text('û').as_bytes(), b'|'), after);
            assert!(are_equal(text('a').as_bytes(), text('a').as_bytes()));
            assert!(!are_equal(text('a').as_bytes(), text('b').as_bytes()));
            assert!(!are_equal(
                text('|').as_bytes(),
                (text('|') + "|").as_bytes()
            ));
        }
    }
}
