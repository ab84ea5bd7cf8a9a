//! The links of a Markdown document, for the tests of the manual and for `cargo xtask book`.

use std::fs;
use std::path::Path;

/// The links that lead to no file, folder or heading, each after the path of the document.
pub fn broken_links(path: &Path, text: &str) -> Vec<String> {
    let broken = links(text).into_iter().filter(|link| !exists(path, link));
    broken
        .map(|link| format!("{}: {link}", path.display()))
        .collect()
}

/// The targets of all links, except those on the web.
fn links(text: &str) -> Vec<String> {
    let lines: Vec<String> = prose(text).map(without_code).collect();
    let links = lines.iter().flat_map(|line| between(line, "](", ")"));
    links
        .filter(|link| !link.contains("://"))
        .map(str::to_owned)
        .collect()
}

fn exists(document: &Path, link: &str) -> bool {
    let (file, wanted) = link.split_once('#').unwrap_or((link, ""));
    let target = match file {
        "" => document.to_owned(),
        file => document.with_file_name(file),
    };
    if wanted.is_empty() {
        return target.exists();
    }
    let is_wanted = |line: &str| line.starts_with('#') && anchor(line) == wanted;
    fs::read_to_string(target).is_ok_and(|text| prose(&text).any(is_wanted))
}

/// The lines outside of fenced blocks.
pub fn prose(text: &str) -> impl Iterator<Item = &str> {
    let mut fenced = false;
    text.lines().filter(move |line| {
        let fence = line.starts_with("```");
        fenced ^= fence;
        !fenced && !fence
    })
}

/// What stands between two marks, such as those of code or of a link's target.
pub fn between<'a>(line: &'a str, open: &'a str, close: &'a str) -> impl Iterator<Item = &'a str> {
    let mut rest = line;
    std::iter::from_fn(move || {
        let (_, after) = rest.split_once(open)?;
        let (found, after) = after.split_once(close)?;
        rest = after;
        Some(found)
    })
}

/// A line without its inline code.
fn without_code(line: &str) -> String {
    line.split('`').step_by(2).collect()
}

/// The anchor that code hosting sites give a heading.
fn anchor(heading: &str) -> String {
    let kept = |character: &char| character.is_alphanumeric() || " -_".contains(*character);
    let text = heading.trim_start_matches('#').trim().to_lowercase();
    text.chars()
        .filter(kept)
        .collect::<String>()
        .replace(' ', "-")
}
