//! `cargo xtask book`: builds the pages of `docs` into a site with search, with mdBook.
//!
//! mdBook gets a copy of the pages, with a table of contents that comes from the manual's index.
//! Its settings are in `book.toml`, beside this file.

use std::fs;
use std::path::{Component, Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use regex::{Captures, Regex};

use crate::support::shell;
use crate::{Outcome, markdown};

/// The page that lists the other pages of its folder.
const INDEX: &str = "README.md";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    source: Option<String>,
}

pub fn run(Flags { source }: Flags) -> Outcome {
    let docs = shell::root().join("docs");
    let summary = summary(&docs)?;
    check(&docs, &summary)?;
    let mdbook = shell::find("mdbook").context("needs mdBook: `cargo install --locked mdbook`")?;

    let book = shell::target().join("book");
    let copy = book.join("src");
    if book.exists() {
        fs::remove_dir_all(&book)?;
    }
    fs::create_dir_all(&book)?;
    shell::run(Command::new("cp").arg("-R").args([&docs, &copy]))?;
    for path in shell::files(&copy, "md")? {
        let text = for_site(path.strip_prefix(&copy)?, &read(&path)?, source.as_deref())?;
        fs::write(path, text)?;
    }
    fs::write(copy.join("SUMMARY.md"), summary)?;
    fs::write(book.join("book.toml"), include_str!("book.toml"))?;
    fs::write(book.join("book.css"), include_str!("book.css"))?;
    shell::run(Command::new(mdbook).arg("build").arg(book))
}

fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).with_context(|| path.display().to_string())
}

/// mdBook's table of contents. The headings of the index become parts, and its list items chapters.
/// A chapter that is the index of a folder has that folder's pages below it.
fn summary(docs: &Path) -> Result<String> {
    let mut summary = format!("# Summary\n\n[Contents]({INDEX})\n");
    for line in markdown::prose(&read(&docs.join(INDEX))?) {
        if let Some(part) = line.strip_prefix("## ") {
            summary += &format!("\n# {part}\n\n");
        } else if let Some((title, page)) = chapter(line) {
            summary += &format!("- [{title}]({page})\n");
            if let Some(folder) = page.strip_suffix(INDEX) {
                let index = read(&docs.join(page))?;
                for (title, page) in markdown::prose(&index).filter_map(chapter) {
                    summary += &format!("  - [{title}]({folder}{page})\n");
                }
            }
        }
    }
    Ok(summary)
}

/// The title and the page of a list item that starts with a link to a page of the manual.
fn chapter(line: &str) -> Option<(&str, &str)> {
    let (title, rest) = line.strip_prefix("- [")?.split_once("](")?;
    let (page, _) = rest.split_once(')')?;
    (page.ends_with(".md") && !page.starts_with("../")).then_some((title, page))
}

/// Fails if a page has a broken link or is not a chapter. mdBook accepts both.
fn check(docs: &Path, summary: &str) -> Outcome {
    let mut faults = Vec::new();
    for path in shell::files(docs, "md")? {
        faults.extend(markdown::broken_links(&path, &read(&path)?));
        let page = path.strip_prefix(docs)?.display();
        if !summary.contains(&format!("]({page})")) {
            faults.push(format!("{}: no {INDEX} lists it", path.display()));
        }
    }
    ensure!(
        faults.is_empty(),
        "broken or missing links:\n{}",
        faults.join("\n")
    );
    Ok(())
}

/// The text of a page for the site, which has only the files of `docs`. A link to any other file
/// leads to `source`, or else becomes that file's path.
fn for_site(page: &Path, text: &str, source: Option<&str>) -> Result<String> {
    let upward_link = Regex::new(r"\[([^\[\]]+)\]\((\.\./[^)#]*)([^)]*)\)")?;
    let text = upward_link.replace_all(text, |link: &Captures| {
        let (whole, [title, target, anchor]) = link.extract();
        let path = from_root(page, target).display().to_string();
        match source {
            _ if path.starts_with("docs/") => whole.to_owned(),
            Some(url) => format!("[{title}]({}/{path}{anchor})", url.trim_end_matches('/')),
            None if title.trim_matches('`') == path => title.to_owned(),
            None => format!("{title} (`{path}`)"),
        }
    });
    // A block such as "```yaml site.yaml" is a file, whose name mdBook would not show.
    let file = Regex::new(r"(?m)^(```\w+) (\S*[./]\S*)$")?;
    Ok(file.replace_all(&text, "**`$2`**\n$1").into_owned())
}

/// The path in the repository of a file that a page links to.
fn from_root(page: &Path, target: &str) -> PathBuf {
    let mut path = PathBuf::from("docs");
    for component in page.with_file_name(target).components() {
        if component == Component::ParentDir {
            path.pop();
        } else {
            path.push(component);
        }
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_indexes_list_every_page_and_a_missing_page_is_refused() {
        let docs = shell::root().join("docs");
        let summary = summary(&docs).unwrap();
        check(&docs, &summary).unwrap();
        let fault = check(&docs, &summary.replace("(ssh.md)", "")).unwrap_err();
        assert!(
            fault
                .to_string()
                .ends_with("docs/ssh.md: no README.md lists it")
        );
    }

    #[test]
    fn only_links_that_leave_the_manual_change() {
        let text = "[a](../undo.md#b) [c](../../tests/README.md#d) {{ e }}";
        let site = |source| for_site(Path::new("fleet/agent.md"), text, source).unwrap();
        assert_eq!(
            site(None),
            "[a](../undo.md#b) c (`tests/README.md`) {{ e }}"
        );
        assert_eq!(
            site(Some("https://example.org/")),
            "[a](../undo.md#b) [c](https://example.org/tests/README.md#d) {{ e }}"
        );
    }
}
