//! Finds the paths by which a source file names other parts of its crate.

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The number of a line, and a path in it, from the root of the crate. A glob ends with `*`.
pub type Named = (usize, Vec<String>);

/// The paths that begin with `crate` or `super`, outside of `mod tests`. `file` is the name below
/// `src`. A text that is not Rust has none: the compiler reports it.
pub fn of(file: &str, text: &str) -> Vec<Named> {
    let module = file.trim_end_matches(".rs").trim_end_matches("/mod");
    let module: Vec<String> = module.split('/').map(str::to_owned).collect();
    let mut found = Vec::new();
    search(text.parse().unwrap_or_default(), &module, &mut found);
    found
}

fn search(tokens: TokenStream, module: &[String], found: &mut Vec<Named>) {
    use TokenTree::{Group, Ident};
    let tokens = Vec::from_iter(tokens);
    let mut rest = &tokens[..];
    loop {
        rest = match rest {
            [Ident(word), Ident(name), Group(body), rest @ ..] if word == "mod" => {
                if name != "tests" {
                    search(
                        body.stream(),
                        &[module, &[name.to_string()]].concat(),
                        found,
                    );
                }
                rest
            }
            // `pub(super)` imports nothing.
            [Ident(word), Group(_), rest @ ..] if word == "pub" => rest,
            [Ident(word), ..] if word == "crate" || word == "super" => {
                follow(rest, module.to_vec(), found)
            }
            [Group(group), rest @ ..] => {
                search(group.stream(), module, found);
                rest
            }
            [_, rest @ ..] => rest,
            [] => return,
        };
    }
}

/// Reads the rest of a path, or of a tree of paths. Returns the tokens after it.
fn follow<'a>(
    tokens: &'a [TokenTree],
    mut path: Vec<String>,
    found: &mut Vec<Named>,
) -> &'a [TokenTree] {
    let [first, rest @ ..] = tokens else {
        return tokens;
    };
    match first {
        TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
            for branch in Vec::from_iter(group.stream()).split(|token| is(token, ',')) {
                follow(branch, path.clone(), found);
            }
            return rest;
        }
        TokenTree::Ident(word) if word == "crate" => path.clear(),
        TokenTree::Ident(word) if word == "super" => drop(path.pop()),
        TokenTree::Ident(word) if word == "self" => {}
        other => path.push(other.to_string()),
    }
    match rest {
        [one, two, rest @ ..] if is(one, ':') && is(two, ':') => follow(rest, path, found),
        _ => {
            found.push((first.span().start().line, path));
            rest
        }
    }
}

fn is(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}
