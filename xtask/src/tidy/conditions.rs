//! Finds conditions that mix `&&` and `||` without parentheses. Clippy has no lint for that.
//!
//! The search reads tokens, so it also sees the arguments of macros.

use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};

/// Keywords whose condition ends at the next block.
const HEADS: [&str; 3] = ["if", "while", "match"];

/// Other keywords after which `||` starts a closure, and `&&` a reference.
const PREFIXES: [&str; 8] = ["as", "break", "for", "in", "let", "move", "mut", "return"];

pub fn check(name: &str, text: &str, faults: &mut Vec<String>) {
    search(text.parse().unwrap_or_default(), &mut |line| {
        faults.push(format!(
            "{name}:{line}: put parentheses around && within ||"
        ));
    });
}

fn search(tokens: TokenStream, report: &mut dyn FnMut(usize)) {
    // The latest operator of the current expression, and those of the expressions around it.
    let (mut latest, mut outer) = (None, Vec::new());
    let mut follows_operand = false;
    let mut tokens = tokens.into_iter().peekable();
    while let Some(token) = tokens.next() {
        follows_operand = match token {
            TokenTree::Group(group) => {
                search(group.stream(), report);
                if group.delimiter() == Delimiter::Brace {
                    latest = outer.pop().unwrap_or(latest);
                }
                true
            }
            TokenTree::Ident(word) if HEADS.iter().any(|head| word == head) => {
                outer.push(latest.take());
                false
            }
            TokenTree::Ident(word) => !PREFIXES.iter().any(|prefix| word == prefix),
            TokenTree::Literal(_) => true,
            TokenTree::Punct(mark) => {
                let joined = match tokens.peek() {
                    Some(TokenTree::Punct(next)) if mark.spacing() == Spacing::Joint => {
                        Some(next.as_char())
                    }
                    _ => None,
                };
                match (mark.as_char(), joined) {
                    (',' | ';', _) | ('=', Some('>')) => (latest, outer) = (None, Vec::new()),
                    (operator @ ('&' | '|'), Some(next)) if follows_operand && next == operator => {
                        if latest.is_some_and(|earlier| earlier != operator) {
                            report(mark.span().start().line);
                        }
                        latest = Some(operator);
                    }
                    _ => {}
                }
                mark.as_char() == '?'
            }
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(text: &str) -> Vec<String> {
        let mut faults = Vec::new();
        check("a.rs", text, &mut faults);
        faults
    }

    #[test]
    fn mixed_operators_are_refused() {
        for text in [
            "a || b && c",
            "if a()? && b[0] || c {}",
            "assert!(a == 1 || !b && c, \"text\")",
            "a && match b { _ => c } || d",
        ] {
            let expected = ["a.rs:1: put parentheses around && within ||"];
            assert_eq!(faults(text), expected, "{text}");
        }
    }

    #[test]
    fn separate_conditions_closures_and_references_are_accepted() {
        for text in [
            "a || (b && c)",
            "f(a || b, c && d); e || f",
            "if a || b {} else if c && d {} e || f",
            "match a { _ if b || c => d && e }",
            "a && if b || c { d } else { e }",
            "let f = move || a && b; let g = || a && b;",
            "f(|x: &&str| a || b == &&c)",
        ] {
            assert!(faults(text).is_empty(), "{text}");
        }
    }
}
