//! What the compilers add to a binary: Rust's standard library with its crates, and zig's
//! libraries. Rust also has the licence of the Unicode tables in `core/src/text/unicode`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use regex::Regex;

use super::crates::Workspace;
use super::texts::{self, Text};
use super::{Component, Target};
use crate::dist::zig;
use crate::support::{rust_src, shell};

/// The version of our own Unicode tables.
const UNICODE: &str = "15.0.0";
const CONFIG: &str = include_str!("../../../../cross/config.toml");

/// The installed Rust.
pub struct Rust {
    version: String,
    sysroot: PathBuf,
}

impl Rust {
    pub fn find() -> Result<Self> {
        let printed =
            |flag| shell::output(Command::new("rustc").arg(flag).current_dir(shell::root()));
        Ok(Self {
            version: capture(r"^rustc (\S+)", &printed("--version")?)?,
            sysroot: printed("--print=sysroot")?.trim_end().into(),
        })
    }

    /// The standard text of the licence with this identifier of SPDX.
    pub fn licence(&self, identifier: &str) -> Result<Text> {
        self.document(&format!("licenses/{identifier}.txt"))
    }

    fn document(&self, file: &str) -> Result<Text> {
        Text::read(&self.sysroot.join("share/doc/rust"), file)
            .context("needs the licences that rustup installs with Rust")
    }

    pub fn unicode_tables(&self) -> Result<Component> {
        let texts = vec![self.licence("Unicode-3.0")?];
        Ok(generic("unicode-data", UNICODE, "Unicode-3.0", texts))
    }

    /// The standard library as `cross/config.toml` builds it, and the crates that it links. `core`,
    /// `alloc` and the like are released with `std`, and count as its parts.
    pub fn standard_library(&self, targets: &[&'static Target]) -> Result<Vec<Component>> {
        rust_src::run()?;
        let library = self.sysroot.join("lib/rustlib/src/rust/library");
        let is_builtin = |text: &Text| text.file.starts_with("compiler-builtins/");
        let (builtins, mut texts): (Vec<_>, _) =
            texts::find(&library)?.into_iter().partition(is_builtin);
        texts.extend(self.copyright()?);
        let licence = "(MIT OR Apache-2.0) AND Unicode-3.0";
        let mut components = vec![Component {
            cpe: Some(cpe("rust-lang:rust", &self.version)),
            ..generic("rust-std", &self.version, licence, texts)
        }];

        let features = capture(r"(?m)^build-std-features = \[(.*)\]", CONFIG)?.replace('"', "");
        let choose = |cargo: &mut Command| _ = cargo.args(["--features", &features]);
        let workspace = Workspace::open(&library.join("std/Cargo.toml"), targets)?;
        for linked in workspace.linked("std", targets, &choose)? {
            if linked.package.source.is_some() {
                components.push(linked.component(self)?);
            } else if linked.package.name == "compiler_builtins" {
                // Its licences are beside its folder.
                ensure!(
                    !builtins.is_empty(),
                    "compiler_builtins has no licence text"
                );
                components.push(linked.with_texts(builtins.clone())?);
            }
        }
        Ok(components)
    }

    /// Rust's list of the copyrights in the standard library, and the licences that it names. The
    /// rest of that page covers the crates of all platforms.
    fn copyright(&self) -> Result<Vec<Text>> {
        let mut page = self.document("COPYRIGHT-library.html")?;
        let part = r#"(?s)(<h2 id="longer-version">.*)<h2 id="out-of-tree-dependencies">"#;
        page.content = plain(&capture(part, &page.content)?)?;
        let lines = page.content.lines();
        let mut names: Vec<&str> = lines
            .filter_map(|line| line.strip_prefix("License: "))
            .flat_map(|expression| expression.split([' ', '(', ')']))
            .filter(|word| !["", "AND", "OR", "WITH"].contains(word))
            .collect();
        names.sort_unstable();
        names.dedup();
        let licences = names.into_iter().map(|name| self.licence(name));
        let mut texts = licences.collect::<Result<Vec<_>>>()?;
        texts.insert(0, page);
        Ok(texts)
    }
}

/// The libraries that zig links for every target: musl, zig's own parts of the C library and its
/// compiler runtime, and LLVM's unwinder, which the standard library calls.
pub fn zig() -> Result<Vec<Component>> {
    let settings = zig::output(&["env"])?;
    // Older versions print JSON.
    let setting = |name| capture(&format!(r#"\b{name}"?\s*[=:] "([^"]+)""#), &settings);
    let library = shell::root().join(setting("lib_dir")?);
    let text = |folder, file| {
        Text::read(&library.join(folder), file)
            .map(|text| vec![text])
            .context("needs a zig with its licences: pip install ziglang")
    };
    let header = library.join("libc/musl/src/internal/version.h");
    let header = fs::read_to_string(&header).with_context(|| header.display().to_string())?;
    let musl = capture(r#"VERSION "(.+)""#, &header)?;
    let llvm = capture(r"clang version (\S+)", &zig::output(&["cc", "--version"])?)?;
    Ok(vec![
        Component {
            cpe: Some(cpe("musl-libc:musl", &musl)),
            ..generic("musl", &musl, "MIT", text("libc/musl", "COPYRIGHT")?)
        },
        generic(
            "zig-runtime",
            &setting("version")?,
            "MIT",
            text("..", "LICENSE")?,
        ),
        generic(
            "llvm-libunwind",
            &llvm,
            "Apache-2.0 WITH LLVM-exception",
            text("libunwind", "LICENSE.TXT")?,
        ),
    ])
}

/// A component that is not a crate.
fn generic(name: &str, version: &str, licence: &str, texts: Vec<Text>) -> Component {
    Component {
        name: name.to_owned(),
        version: version.to_owned(),
        licence: licence.to_owned(),
        purl: format!("pkg:generic/{name}@{}", version.replace('+', "%2B")),
        texts,
        ..Component::default()
    }
}

fn cpe(product: &str, version: &str) -> String {
    format!("cpe:2.3:a:{product}:{version}:*:*:*:*:*:*:*")
}

/// The first group of a pattern in a text.
fn capture(pattern: &str, text: &str) -> Result<String> {
    let found = Regex::new(pattern)?.captures(text);
    let found = found.with_context(|| format!("nothing matches {pattern} in: {text:.200}"))?;
    Ok(found[1].to_owned())
}

/// The lines of HTML without their tags.
fn plain(html: &str) -> Result<String> {
    let text = Regex::new("<[^>]*>")?.replace_all(html, "");
    let text = Regex::new(r"&#(\d+);")?.replace_all(&text, |entity: &regex::Captures| {
        let character = entity[1].parse().ok().and_then(char::from_u32);
        character.map_or_else(|| entity[0].to_owned(), String::from)
    });
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    Ok(lines.map(|line| format!("{line}\n")).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_of_unicode_is_that_of_our_tables() {
        let module = include_str!("../../../../core/src/text/unicode/mod.rs");
        let version = capture(r"\(Unicode ([\d.]+)\)", module).unwrap();
        assert_eq!(format!("{version}.0"), UNICODE);
    }

    #[test]
    fn html_loses_its_tags_but_not_its_addresses() {
        let html = "<div>\n  <p><b>Copyright:</b> A &#60;a@example.org&#62;</p>\n</div>";
        assert_eq!(plain(html).unwrap(), "Copyright: A <a@example.org>\n");
    }
}
