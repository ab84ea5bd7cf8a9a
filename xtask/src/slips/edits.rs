//! Lists the slips that an author can make in a site. To add a kind, add it to a method of [`Line`].

use std::collections::HashSet;
use std::fs;
use std::ops::Range;
use std::path::Path;
use std::sync::LazyLock;

use anyhow::Result;
use regex::{Captures, Match, Regex};

/// One wrong version of one file or folder.
pub struct Slip {
    /// The path in the site, such as `repo/web.yaml`.
    pub path: String,
    /// The line; 0 for the whole file.
    pub number: usize,
    /// `PATH: KIND: THE LINE WITH THE SLIP`
    pub label: String,
    /// The new content; `None` if the path is missing.
    pub text: Option<String>,
}

macro_rules! regex {
    ($pattern:expr) => {{
        static REGEX: LazyLock<Regex> =
            LazyLock::new(|| Regex::new($pattern).expect("a valid pattern"));
        &*REGEX
    }};
}

/// The slips in a file or folder of a site. A folder's contents are not included.
pub fn slips(site: &Path, path: &str) -> Result<Vec<Slip>> {
    let full = site.join(path);
    let what = if full.is_dir() { "folder" } else { "file" };
    let right = if full.is_dir() {
        None
    } else {
        String::from_utf8(fs::read(&full)?).ok()
    };
    let mut all = Vec::new();
    let mut add = |number, kind: &str, shown: &str, text| {
        let label = format!("{path}: {kind}: {}", shown.trim());
        all.push(Slip {
            path: path.to_owned(),
            number,
            label,
            text,
        });
    };
    add(0, &format!("missing {what}"), "", None);
    add(0, &format!("empty {what}"), "", Some(String::new()));
    let lines: Vec<&str> = right.as_deref().unwrap_or("").lines().collect();
    let is_yaml = path.contains(".yaml") || path.contains(".json");
    let mut free_text_end = 0;
    for (at, &text) in lines.iter().enumerate() {
        let mut line = Line {
            text,
            edits: Vec::new(),
        };
        line.expressions();
        line.paths(full.parent().unwrap_or(site));
        if is_yaml && at >= free_text_end && !regex!(r"^ *(\[\[|#|$)").is_match(text) {
            let block = block(&lines[at..]);
            line.yaml();
            line.layout(block);
            if regex!(r": [|>]-?$").is_match(text) {
                free_text_end = at + block.len();
            }
        }
        if at == 0 || at == lines.len() / 2 {
            line.add(
                "conflict markers",
                1,
                format!("<<<<<<< HEAD\n{text}\n=======\n>>>>>>> main"),
            );
        }
        for Edit { kind, count, new } in line.edits {
            let text = [&lines[..at], &[&new], &lines[at + count..]]
                .concat()
                .join("\n")
                + "\n";
            add(at + 1, &kind, new.lines().next().unwrap_or(""), Some(text));
        }
    }
    let mut seen: HashSet<_> = right.into_iter().map(Some).collect();
    all.retain(|slip| seen.insert(slip.text.clone()));
    Ok(all)
}

/// Replaces `count` lines with `new`.
struct Edit {
    kind: String,
    count: usize,
    new: String,
}

/// A line, and the slips that start in it.
struct Line<'a> {
    text: &'a str,
    edits: Vec<Edit>,
}

impl Line<'_> {
    fn add(&mut self, kind: &str, count: usize, new: String) {
        let kind = kind.to_owned();
        self.edits.push(Edit { kind, count, new });
    }

    fn replace(&mut self, kind: &str, range: Range<usize>, new: &str) {
        self.add(
            kind,
            1,
            [&self.text[..range.start], new, &self.text[range.end..]].concat(),
        );
    }

    /// Misspells each word of `part`, which starts at `start`: swaps its last two letters or drops
    /// one of two equal ones, and changes its case.
    fn typos(&mut self, what: &str, start: usize, part: &str) {
        for found in regex!("[A-Za-z_][A-Za-z_0-9]+").find_iter(part) {
            let (word, start, end) = (found.as_str(), start + found.start(), start + found.end());
            let (before, last) = word[word.len() - 2..].split_at(1);
            let swapped = [last, if before == last { "" } else { before }].concat();
            self.replace(&format!("misspelt {what}"), end - 2..end, &swapped);
            for first in [word[..1].to_uppercase(), word[..1].to_lowercase()] {
                self.replace(&format!("wrongly cased {what}"), start..start + 1, &first);
            }
        }
    }

    fn expressions(&mut self) {
        for found in regex!(EXPRESSION).captures_iter(self.text) {
            let Some(code) = groups(&found).next() else {
                continue;
            };
            // Quoted text is free, except for the path of a lookup.
            let names =
                regex!(r#"lookup\(['"](.*?)['"]"#).replace_all(code.as_str(), "lookup( $1 ");
            self.typos("name", code.start(), &without_quoted(&names));
            if found[0].starts_with(['{', '[', '$']) {
                self.replace("missing opening brace", code.start() - 1..code.start(), "");
                self.replace("missing closing brace", code.end()..code.end() + 1, "");
            }
        }
    }

    fn paths(&mut self, folder: &Path) {
        for found in regex!(r"[\w./-]+").find_iter(self.text) {
            let path = found.as_str();
            if !path.starts_with('/') && path.contains(['/', '.']) && folder.join(path).exists() {
                self.typos("path", found.start(), path);
            }
        }
    }

    fn yaml(&mut self) {
        let hide = |found: &Captures| "~".repeat(found[0].len());
        let bare = regex!(r"\{\{.*?\}\}|\$\{.*?\}|\[\[.*?\]\]").replace_all(self.text, hide);
        let marks = without_quoted(&bare);
        for (what, pattern, text) in [
            ("key", regex!(KEY), &*bare),
            ("keyword", regex!(KEYWORD), &*marks),
            ("reference", regex!(REFERENCE), &*bare),
        ] {
            for found in all_groups(pattern, text) {
                self.typos(what, found.start(), found.as_str());
            }
        }
        for (kind, pattern, news) in [
            (
                "boolean as text",
                regex!(r": (false)\b"),
                &["\"false\"", "no"][..],
            ),
            (
                "boolean as text",
                regex!(r": (true)\b"),
                &["\"true\"", "yes"],
            ),
            ("empty value", regex!(VALUE), &[""]),
            ("empty text", regex!(VALUE), &["\"\""]),
            ("missing dash", regex!("^ *(-) "), &[" "]),
            ("missing colon", regex!("(:)(?: |$)"), &[""]),
            ("missing space", regex!("(?:^ *-|:)( )"), &[""]),
            ("missing bracket", regex!(r"([\[\]{}])"), &[""]),
        ] {
            for found in all_groups(pattern, &marks) {
                for new in news {
                    self.replace(kind, found.range(), new);
                }
            }
        }
        for found in regex!(QUOTED).find_iter(&marks) {
            let Range { start, end } = found.range();
            self.replace("missing opening quote", start..start + 1, "");
            self.replace("missing closing quote", end - 1..end, "");
            self.replace("quotes dropped", start..end, &self.text[start + 1..end - 1]);
        }
    }

    fn layout(&mut self, block: &[&str]) {
        for (what, part) in [("line", &block[..1]), ("block", block)] {
            self.add(
                &format!("{what} indented too much"),
                part.len(),
                format!("  {}", part.join("\n  ")),
            );
            if let Some(rest) = part.join("\n").strip_prefix("  ") {
                self.add(
                    &format!("{what} indented too little"),
                    part.len(),
                    rest.replace("\n  ", "\n"),
                );
            }
        }
        if regex!(r#"^ *"?[A-Za-z_][\w:]*"?:( |$)"#).is_match(self.text) {
            self.add("key written twice", block.len(), block.repeat(2).join("\n"));
        }
    }
}

/// The first line, and the more deeply indented lines after it.
fn block<'a>(lines: &'a [&'a str]) -> &'a [&'a str] {
    let indentation = |line: &str| line.len() - line.trim_start().len();
    let below = lines[1..]
        .iter()
        .take_while(|line| indentation(line) > indentation(lines[0]));
    &lines[..=below.count()]
}

/// Hides the text between quotes, and keeps all positions.
fn without_quoted(text: &str) -> String {
    let hide =
        |found: &Captures| format!("{0}{1}{0}", &found[0][..1], "~".repeat(found[0].len() - 2));
    regex!(QUOTED).replace_all(text, hide).into_owned()
}

fn groups<'t>(found: &Captures<'t>) -> impl Iterator<Item = Match<'t>> {
    found.iter().skip(1).flatten()
}

fn all_groups<'t>(pattern: &Regex, text: &'t str) -> Vec<Match<'t>> {
    let mut all = Vec::new();
    for found in pattern.captures_iter(text) {
        all.extend(groups(&found));
    }
    all
}

const QUOTED: &str = r#""[^"]*"|'[^']*'"#;
const EXPRESSION: &str = concat!(
    r"\{\{(.*?)\}\}|\[\[(.*?)\]\]|\$\{(.*?)\}|# @(.*)",
    r#"|\b(?:if|unless): "?([^{"]*(?:Data|Facts|Item|lookup|fileExists)[^"]*)"#
);
const KEY: &str = r#"(?:^[ -]*|[{,] ?)"?([A-Za-z_][\w:]*)"?:(?: |$)"#;
const VALUE: &str = r#": ("[^"]*"|'[^']*'|\[[^\]\[]*\]|[^ {|>][^,}]*)"#;
const KEYWORD: &str =
    r"\b(?:ensure|merge|provider|engine|lists|into|alias): (\w+)|: (true|false)\b";
const REFERENCE: &str = r#"(\w+)#[^"]*?([A-Za-z]{2,})[^A-Za-z"]*(?:"|$)"#;
