//! Byte searches and comparisons that process a machine word at a time.
//!
//! In a program that is optimised for size, `contains` needs about 70 instructions before it looks
//! at the first byte, and with the static C library `==` compares one byte at a time. These
//! functions replace them on hot paths that run for every resource.

const WORD: usize = size_of::<usize>();
const ONES: usize = usize::from_ne_bytes([1; WORD]);

/// Whether `text` contains the ASCII character `wanted`.
pub(crate) fn has(text: &str, wanted: u8) -> bool {
    has_any(text.as_bytes(), 0, [wanted, wanted])
}

/// Whether `text` contains a brace or a square bracket.
pub(crate) fn has_bracket(text: &str) -> bool {
    // Setting bit 5 turns square brackets into braces.
    has_any(text.as_bytes(), 1 << 5, *b"{}")
}

/// Whether a byte, with `bits` set, is one of two ASCII characters.
#[inline(always)]
fn has_any(mut text: &[u8], bits: u8, wanted: [u8; 2]) -> bool {
    let Some(last) = text.last_chunk() else {
        for byte in text {
            if byte | bits == wanted[0] || byte | bits == wanted[1] {
                return true;
            }
        }
        return false;
    };
    // The last word may overlap the words before it.
    let mut found = marks(*last, bits, wanted);
    while let Some((pair, rest)) = text.split_first_chunk::<{ 2 * WORD }>()
        && let (Some(first), Some(second)) = (pair.first_chunk(), pair.last_chunk())
    {
        found |= marks(*first, bits, wanted) | marks(*second, bits, wanted);
        text = rest;
    }
    if let Some(word) = text.first_chunk() {
        found |= marks(*word, bits, wanted);
    }
    found & (ONES << 7) != 0
}

/// Sets the highest bit of some byte if the word has a wanted byte. XOR turns each wanted byte into
/// zero, and subtracting one from zero sets that bit (SWAR).
#[inline(always)]
fn marks(word: [u8; WORD], bits: u8, wanted: [u8; 2]) -> usize {
    let word = usize::from_ne_bytes(word) | (ONES * usize::from(bits));
    let first = word ^ (ONES * usize::from(wanted[0]));
    let second = word ^ (ONES * usize::from(wanted[1]));
    (first.wrapping_sub(ONES) | second.wrapping_sub(ONES)) & !word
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
    fn a_byte_counts_at_each_position() {
        for (before, after) in (0..20).flat_map(|before| (0..20).map(move |after| (before, after)))
        {
            let text = |middle| format!("{}{middle}{}", "z".repeat(before), "|".repeat(after));
            assert!(has(&text('{'), b'{') && !has(&text('û'), b'{'));
            assert!(are_equal(text('a').as_bytes(), text('a').as_bytes()));
            assert!(!are_equal(text('a').as_bytes(), text('b').as_bytes()));
            assert!(!are_equal(
                text('|').as_bytes(),
                (text('|') + "|").as_bytes()
            ));
        }
    }
}
