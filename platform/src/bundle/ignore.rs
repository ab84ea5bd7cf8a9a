//! Which files a site leaves out: those of version control, and those that `.ccmignore`
//! lists.
//!
//! `.ccmignore` is written like `.gitignore`. A pattern with a `/` at its start or in the middle is
//! a path from the folder of the file, any other one is a name at any depth. A `/` at the end means
//! folders only, and `!` includes files again that an earlier pattern left out. The file of
//! a deeper folder wins.

use ccm_core::text::path;
use ccm_core::{Error, Result};
use fast_glob::{glob_match, validate};

/// The file with the patterns. It is left out itself.
pub(super) const FILE: &str = ".ccmignore";

/// The names of version control metadata. They match files too, because `.git` is a file in a
/// submodule or linked worktree.
pub(super) const VERSION_CONTROL: [&str; 7] =
    [".git", ".hg", ".svn", ".bzr", ".jj", "_darcs", "CVS"];

/// The patterns of a `.ccmignore`.
#[derive(Default)]
pub(super) struct Ignored(Vec<Rule>);

struct Rule {
    /// The line of the file.
    written: String,
    glob: String,
    /// The pattern as git reads it, if that differs. Both readings match.
    literal: Option<String>,
    folders_only: bool,
    includes: bool,
    /// Whether the last name of the pattern has a wildcard.
    is_wild: bool,
}

impl Ignored {
    /// Reads the text of a `.ccmignore`.
    ///
    /// # Errors
    /// If a pattern is not valid.
    pub(super) fn parse(text: &str) -> Result<Self> {
        if text.contains('\0') {
            return Err(Error::invalid(format!(
                "{FILE} is not UTF-8 text: save it as UTF-8"
            )));
        }
        let is_rule = |line: &str| !line.is_empty() && !line.starts_with('#');
        // Before brackets became usual, this was the rule for the folder icons of macOS.
        let text = text.replace("Icon\r\r\n", "Icon[\r]\n");
        let rules = lines(&text)
            .enumerate()
            .filter(|(_, line)| is_rule(line))
            .map(|(number, line)| {
                Rule::parse(line).map_err(|error| {
                    let line = line.replace('\r', "\\r");
                    Error::invalid(format!("{FILE}:{}: {line}: {error}", number + 1))
                })
            });
        rules.collect::<Result<_>>().map(Self)
    }

    /// The patterns without comments, as [`Ignored::parse`] reads them.
    pub(super) fn text(&self) -> String {
        let lines = self.0.iter().flat_map(|rule| [&rule.written, "\n"]);
        lines.collect()
    }

    /// Whether the last pattern that matches leaves the path out; `None` if none matches.
    pub(super) fn verdict(&self, path: &str, is_folder: bool) -> Option<bool> {
        // The history has the files that were left out, so no wildcard includes it.
        let is_history = VERSION_CONTROL.contains(&path::name(path));
        let matches = |rule: &&Rule| {
            (is_folder || !rule.folders_only)
                && !(is_history && rule.includes && rule.is_wild)
                && (rule.literal.iter().chain([&rule.glob])).any(|glob| glob_match(glob, path))
        };
        self.0.iter().rfind(matches).map(|rule| !rule.includes)
    }
}

/// The lines of a text, without blanks at their ends, except for an escaped space.
fn lines(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let (line, rest) = text.split_at(line_length(text)?);
        text = rest
            .strip_prefix("\r\n")
            .or(rest.get(1..))
            .unwrap_or_default();
        let trimmed = line.trim_end();
        let backslashes = trimmed.bytes().rev().take_while(|byte| *byte == b'\\');
        let escaped = line.get(..=trimmed.len());
        Some(
            escaped
                .filter(|_| backslashes.count() % 2 == 1)
                .unwrap_or(trimmed),
        )
    })
}

/// The length of the first line; `None` for an empty text. A carriage return ends a line too,
/// unless it is between the brackets of a pattern.
fn line_length(text: &str) -> Option<usize> {
    let is_comment = text.bytes().next()? == b'#';
    let mut is_in_brackets = false;
    let mut marks = text.match_indices(['\n', '\r', '[', ']']);
    while let Some((at, mark)) = marks.next() {
        match mark {
            "[" if !is_comment => {
                let next = marks.clone().find(|(_, mark)| *mark != "\r");
                is_in_brackets = next.is_some_and(|(_, mark)| mark == "]");
            }
            "[" | "]" => is_in_brackets = false,
            "\r" if is_in_brackets => {}
            _ => return Some(at),
        }
    }
    Some(text.len())
}

/// Whether to leave out a file or folder. `lists` has the patterns of the folders above it, the
/// outermost first, each with the length of that folder's part of `path`.
pub(super) fn leaves_out(lists: &[(usize, Ignored)], path: &str, is_folder: bool) -> bool {
    let name = path::name(path);
    is_listed(lists, path, is_folder).unwrap_or(VERSION_CONTROL.contains(&name) || name == FILE)
}

/// As [`leaves_out`], but `None` if no pattern matches.
pub(super) fn is_listed(lists: &[(usize, Ignored)], path: &str, is_folder: bool) -> Option<bool> {
    let mut lists = lists.iter().rev();
    lists.find_map(|(start, list)| list.verdict(&path[*start..], is_folder))
}

impl Rule {
    fn parse(line: &str) -> std::result::Result<Self, fast_glob::Error> {
        let (includes, glob) = match line.strip_prefix('!') {
            Some(glob) => (true, glob),
            None => (false, line),
        };
        let (folders_only, glob) = match glob.strip_suffix('/') {
            Some(glob) => (true, glob),
            None => (false, glob),
        };
        let is_wild = path::name(glob).contains(['*', '?', '[']);
        let mut glob = match glob.strip_prefix('/') {
            Some(path) => path.to_owned(),
            None if glob.contains('/') => glob.to_owned(),
            None => format!("**/{glob}"),
        };
        // The matcher would negate the whole pattern.
        if glob.starts_with('!') {
            glob.insert(0, '\\');
        }
        while glob.contains("/***") || glob.starts_with("***") {
            glob = glob.replace("***", "**");
        }
        for (class, ranges) in CLASSES {
            glob = glob.replace(class, ranges);
        }
        validate(&glob)?;
        Ok(Self {
            written: line.to_owned(),
            literal: Some(without_extensions(&glob)).filter(|literal| *literal != glob),
            glob,
            folders_only,
            includes,
            is_wild,
        })
    }
}

/// Turns off what the matcher has beyond git: `{a,b}`, and escapes such as `\t`.
fn without_extensions(glob: &str) -> String {
    let (mut literal, mut letters) = (String::new(), glob.chars());
    while let Some(letter) = letters.next() {
        let escaped = (letter == '\\').then(|| letters.next()).flatten();
        if letter == '{' || escaped.is_some_and(|letter| !letter.is_ascii_alphabetic()) {
            literal.push('\\');
        }
        literal.push(escaped.unwrap_or(letter));
    }
    literal
}

/// The character classes of POSIX, which the matcher lacks.
const CLASSES: [(&str, &str); 12] = [
    ("[:alnum:]", "0-9A-Za-z"),
    ("[:alpha:]", "A-Za-z"),
    ("[:blank:]", "\t-\t - "),
    ("[:cntrl:]", "\x01-\x1f\x7f-\x7f"),
    ("[:digit:]", "0-9"),
    ("[:graph:]", "\\!-~"),
    ("[:lower:]", "a-z"),
    ("[:print:]", " -~"),
    ("[:punct:]", ":-@!-/[-`{-~"),
    ("[:space:]", "\t-\r - "),
    ("[:upper:]", "A-Z"),
    ("[:xdigit:]", "0-9A-Fa-f"),
];

#[cfg(test)]
mod tests {
    use super::*;

    fn ignored(text: &str, path: &str) -> bool {
        leaves_out(&[(0, Ignored::parse(text).unwrap())], path, false)
    }

    #[test]
    fn patterns_mean_what_they_mean_in_gitignore() {
        assert!(ignored("*.key", "a/b.key") && !ignored("*.key", "b.keys"));
        assert!(ignored("/notes", "notes") && !ignored("/notes", "a/notes"));
        assert!(ignored("a/*.txt", "a/b.txt") && !ignored("a/*.txt", "a/b/c.txt"));
        assert!(ignored("a/**/c.txt", "a/b/b/c.txt"));
        assert!(!ignored("*.key\n!site.key", "site.key"));
        assert!(ignored("*.{key,pem}", "a.pem") && ignored("{arch}", "{arch}"));
        assert!(!ignored("# *\n\n", "file"));
    }

    #[test]
    fn a_slash_at_the_end_means_folders_only() {
        let lists = [(0, Ignored::parse("build/").unwrap())];
        assert!(leaves_out(&lists, "a/build", true) && !leaves_out(&lists, "a/build", false));
    }

    #[test]
    fn version_control_is_left_out_unless_it_is_included() {
        assert!(ignored("", "a/.git") && ignored("", ".ccmignore"));
        assert!(!ignored("!.git", ".git") && !ignored("", ".gitignore"));
    }

    #[test]
    fn no_wildcard_includes_version_control() {
        for rule in ["!*", "!.git*", "!*.*", "!.gi?", "!.[a-z]it", "!a/**"] {
            assert!(ignored(rule, "a/.git"), "{rule}");
        }
        for rule in ["!*/.git", "!.git\n!*", "!{.git,.hg}"] {
            assert!(!ignored(rule, "a/.git"), "{rule}");
        }
    }

    #[test]
    fn a_carriage_return_ends_a_line_except_in_brackets() {
        for text in [
            "Icon[\r]",
            "Icon[\r\t]\r\n",
            "a\rIcon[ \r]\rb",
            "Icon\r\r\n",
        ] {
            assert!(
                ignored(text, "Icon\r") && !ignored(text, "Icon"),
                "{text:?}"
            );
        }
        for text in ["# [\r*.key\r# ]", "*.key\r\r\n", "*.[oa]\r*.key\r[x]"] {
            assert!(ignored(text, "a.key"), "{text:?}");
        }
        assert!(Ignored::parse("[b\r*.key\r*.[oa]").is_err());
    }

    #[test]
    fn an_invalid_pattern_is_named_with_its_line() {
        let error = Ignored::parse("a\n[b\n").err().unwrap().to_string();
        assert!(error.starts_with(".ccmignore:2: [b: "), "{error}");
    }
}
