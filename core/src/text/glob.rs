//! Glob patterns for file names, compatible with Go's `filepath.Match`.

use crate::error::{Error, Result};

/// The argument of `glob()`: a path with wildcards in its last component.
pub(crate) struct PathPattern<'a> {
    /// The folder as written, with its final slash. It is empty for the manifest's folder.
    pub(crate) folder: &'a str,
    pub(crate) name: &'a str,
}

impl<'a> PathPattern<'a> {
    pub(crate) fn parse(written: &'a str) -> Result<Self> {
        let (folder, name) = written.split_at(written.rfind('/').map_or(0, |slash| slash + 1));
        let mistake = if folder.contains(['*', '?', '[', '{']) || name.contains("**") {
            "only the last name can have wildcards, and ** is not supported"
        } else if matches!(name, "" | "." | "..") {
            "the pattern must end with a name, as in files/*"
        } else if validate(name).is_none() {
            r"malformed pattern: the wildcards are *, ?, [a-z] and [^a-z], and \ escapes a character"
        } else {
            return Ok(Self { folder, name });
        };
        Err(Error::invalid(mistake))
    }

    /// Whether a name in the folder matches. As in a shell, no wildcard matches a leading dot.
    pub(crate) fn matches(&self, name: &str) -> bool {
        let takes_hidden = self.name.trim_start_matches('\\').starts_with('.');
        (takes_hidden || !name.starts_with('.')) && matches(self.name, name)
    }
}

/// `None` for an unfinished class or escape. So too for a shell's `{a,b}`, `[!a]` and `[[:digit:]]`,
/// which would match other names here.
fn validate(pattern: &str) -> Option<()> {
    let mut rest = pattern.chars();
    while let Some(letter) = rest.next() {
        match letter {
            '{' => return None,
            '\\' => _ = rest.next()?,
            '[' => {
                let (_, after) = class(rest.as_str(), letter)?;
                let inner = rest.as_str().strip_suffix(after)?;
                if inner.starts_with('!') || inner.contains("[:") {
                    return None;
                }
                rest = after.chars();
            }
            _ => {}
        }
    }
    Some(())
}

/// Whether a pattern matches all of a name: `*` stands for any text without `/`, `?` for one
/// character, `[a-z]` and `[^a-z]` for one of a class. A backslash takes the next character
/// literally. A pattern that is not valid matches nothing.
#[must_use]
pub(crate) fn matches(pattern: &str, name: &str) -> bool {
    let (mut pattern, mut name) = (pattern, name);
    // The backtracking point: after a mismatch, the last `*` consumes one more character and
    // matching resumes there.
    let mut retry: Option<(&str, &str)> = None;
    loop {
        if let Some(rest) = pattern.strip_prefix('*') {
            retry = Some((rest, name));
            pattern = rest;
            continue;
        }
        if pattern.is_empty() && name.is_empty() {
            return true;
        }
        if let Some((rest, left)) = step(pattern, name) {
            (pattern, name) = (rest, left);
            continue;
        }
        let Some((after, from)) = retry else {
            return false;
        };
        let mut left = from.chars();
        match left.next() {
            None | Some('/') => return false,
            Some(_) => {}
        }
        (pattern, name) = (after, left.as_str());
        retry = Some((after, name));
    }
}

/// Matches one character, and returns the rest of the pattern and of the name.
fn step<'p, 'n>(pattern: &'p str, name: &'n str) -> Option<(&'p str, &'n str)> {
    let (mut rest, mut left) = (pattern.chars(), name.chars());
    let (wanted, found) = (rest.next()?, left.next()?);
    let is_match = match wanted {
        '?' => found != '/',
        '[' => {
            let (is_match, after) = class(rest.as_str(), found)?;
            rest = after.chars();
            is_match
        }
        '\\' => rest.next()? == found,
        literal => literal == found,
    };
    is_match.then_some((rest.as_str(), left.as_str()))
}

/// Matches `found` against the character class at the start of `pattern`, whose `[` has been read.
/// Also returns the pattern after the class. `None` if the class is not closed.
fn class(pattern: &str, found: char) -> Option<(bool, &str)> {
    let inner = pattern.strip_prefix('^');
    let mut rest = inner.unwrap_or(pattern).chars();
    let mut is_in = false;
    let mut is_first = true;
    loop {
        let mut first = rest.next()?;
        if first == ']' && !is_first {
            return Some((is_in != inner.is_some(), rest.as_str()));
        }
        is_first = false;
        if first == '\\' {
            first = rest.next()?;
        }
        let mut last = first;
        if let Some(range) = rest.as_str().strip_prefix('-') {
            rest = range.chars();
            last = match rest.next()? {
                '\\' => rest.next()?,
                last => last,
            };
        }
        is_in |= (first..=last).contains(&found);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_whole_names() {
        for (pattern, name) in [
            ("*.txt", "a.b.txt"),
            ("*", ""),
            ("a*b*c", "a-b-b-c"),
            ("?.go", "é.go"),
            ("[a-c]x", "bx"),
            ("[^a-c]x", "dx"),
            ("[\\]]", "]"),
            ("\\*", "*"),
        ] {
            assert!(matches(pattern, name), "{pattern} {name}");
        }
        for (pattern, name) in [
            ("*.txt", "a.txtx"),
            ("a*", "a/b"),
            ("?", ""),
            ("[a-c]x", "dx"),
            ("[a", "a"),
            ("\\", "\\"),
            ("a", "ab"),
        ] {
            assert!(!matches(pattern, name), "{pattern} {name}");
        }
    }
}
