//! The crates that a package links. `cargo tree` names them, since `cargo metadata` joins the
//! features of the whole workspace and of its tests. `cargo metadata` knows their sources.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;

use super::texts::{self, Text};
use super::toolchain::Rust;
use super::{Component, Target};
use crate::support::shell;

/// The crates under the MIT licence that are published without its text: name, version, and the
/// holders of the copyright, as the crate's repository names them. A new version needs a new look.
const MIT_WITHOUT_TEXT: &[(&str, &str, &[&str])] = &[(
    "fast-glob",
    "1.1.2",
    &[
        "2025-present VoidZero Inc. & Contributors",
        "2024 shulaoda",
        "2023 Devon Govett",
    ],
)];

/// The packages of a workspace, and all their dependencies.
pub struct Workspace {
    manifest: PathBuf,
    metadata: Metadata,
}

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
    workspace_members: Vec<String>,
}

#[derive(Deserialize)]
pub struct Package {
    id: String,
    pub name: String,
    version: String,
    license: Option<String>,
    license_file: Option<String>,
    /// None if it is a dependency by path.
    pub source: Option<String>,
    manifest_path: PathBuf,
}

/// A crate in a binary.
pub struct Linked<'a> {
    pub package: &'a Package,
    is_member: bool,
    only_on: BTreeSet<&'static str>,
}

impl Workspace {
    pub fn open(manifest: &Path, targets: &[&Target]) -> Result<Self> {
        let mut cargo = cargo("metadata", manifest);
        cargo.args(["--format-version=1", "--all-features"]);
        for target in targets {
            cargo.args(["--filter-platform", target.triple]);
        }
        Ok(Self {
            manifest: manifest.to_owned(),
            metadata: serde_json::from_str(&shell::output(&mut cargo)?)?,
        })
    }

    /// The crates that a package links for any of the targets. `choose` sets its features.
    pub fn linked(
        &self,
        package: &str,
        targets: &[&'static Target],
        choose: &dyn Fn(&mut Command),
    ) -> Result<Vec<Linked<'_>>> {
        let mut found: BTreeMap<&str, Linked> = BTreeMap::new();
        for target in targets {
            let mut cargo = cargo("tree", &self.manifest);
            cargo.args(["--package", package, "--target", target.triple]);
            cargo.args(["--edges=normal,no-proc-macro", "--prefix=none"]);
            choose(&mut cargo);
            // The first line is the package itself.
            for line in shell::output(&mut cargo)?.lines().skip(1) {
                let package = self.package(line)?;
                let linked = found.entry(&package.id).or_insert_with(|| Linked {
                    package,
                    is_member: self.metadata.workspace_members.contains(&package.id),
                    only_on: BTreeSet::new(),
                });
                linked.only_on.insert(target.triple);
            }
        }
        for linked in found.values_mut() {
            if targets
                .iter()
                .all(|target| linked.only_on.contains(target.triple))
            {
                linked.only_on.clear();
            }
        }
        Ok(found.into_values().collect())
    }

    /// The package in a line of `cargo tree`, such as `ring v0.17.14 (*)`.
    fn package(&self, line: &str) -> Result<&Package> {
        let mut words = line.split(' ');
        let name = words.next();
        let version = words.next().and_then(|word| word.strip_prefix('v'));
        let mut packages = self.metadata.packages.iter();
        packages
            .find(|package| (name, version) == (Some(&package.name), Some(&package.version)))
            .with_context(|| format!("cargo metadata does not list {line}"))
    }
}

/// A task of cargo with the flags of a release, some of which choose dependencies.
fn cargo(task: &str, manifest: &Path) -> Command {
    let mut cargo = shell::cargo();
    cargo.env("RUSTC_BOOTSTRAP", "1");
    cargo.args([task, "--locked", "--color=never"]);
    cargo.args(["--config", "cross/config.toml", "--manifest-path"]);
    cargo.arg(manifest);
    cargo
}

impl Linked<'_> {
    /// The component, with the texts in the crate's folder. Our own packages need none.
    pub fn component(&self, rust: &Rust) -> Result<Component> {
        if self.is_member {
            return self.with_texts(Vec::new());
        }
        self.with_texts(self.package.texts(rust)?)
    }

    pub fn with_texts(&self, texts: Vec<Text>) -> Result<Component> {
        let Package { name, version, .. } = self.package;
        let licence = match (&self.package.license, &self.package.license_file) {
            // Cargo still accepts `MIT/Apache-2.0`, which is not an expression of SPDX.
            (Some(licence), _) => licence.replace('/', " OR "),
            (None, Some(_)) => format!("LicenseRef-{}", name.replace('_', "-")),
            (None, None) => bail!("{name} {version} is linked, but names no licence"),
        };
        Ok(Component {
            name: name.clone(),
            version: version.clone(),
            licence,
            purl: format!("pkg:cargo/{name}@{}", version.replace('+', "%2B")),
            cpe: None,
            texts,
            only_on: self.only_on.clone(),
        })
    }
}

impl Package {
    fn texts(&self, rust: &Rust) -> Result<Vec<Text>> {
        let Self { name, version, .. } = self;
        let folder = self.manifest_path.parent().context("no folder")?;
        let mut texts = texts::find(folder)?;
        if let Some(file) = &self.license_file {
            texts.retain(|text| text.file != *file);
            texts.push(Text::read(folder, file)?);
        } else if !texts.iter().any(Text::is_main_licence) {
            let mut known = MIT_WITHOUT_TEXT.iter();
            let known = known.find(|row| (row.0, row.1) == (name, version));
            let (.., holders) = known.with_context(|| {
                format!(
                    "{name} {version} is linked, but has no licence text in {}: see {}",
                    folder.display(),
                    file!()
                )
            })?;
            texts.push(mit(holders, rust)?);
        }
        Ok(texts)
    }
}

/// The MIT licence for these holders of a copyright.
fn mit(holders: &[&str], rust: &Rust) -> Result<Text> {
    const BLANKS: &str = "<year> <copyright holders>";
    let mut text = rust.licence("MIT")?;
    ensure!(
        text.content.contains(BLANKS),
        "{} lacks {BLANKS}",
        text.file
    );
    text.content = text
        .content
        .replace(BLANKS, &holders.join("\nCopyright (c) "));
    Ok(text)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::dist::{EDITIONS, targets};

    /// The files that are found for a linked crate with these files, or the error.
    fn texts_of(licence: &str, files: &[(&str, &str)]) -> Result<Vec<String>> {
        let temporary = tempfile::tempdir()?;
        let folder = temporary.path();
        let manifest = |name| format!("[package]\nname = '{name}'\nversion = '1.0.0'\n");
        let app = manifest("app") + "[workspace]\n[dependencies]\nother.path = '../other'";
        let other = manifest("other") + licence;
        let sources = [
            ("../app/Cargo.toml", &*app),
            ("../app/src/main.rs", ""),
            ("Cargo.toml", &other),
            ("src/lib.rs", ""),
        ];
        for (file, content) in sources.iter().chain(files) {
            let path = folder.join("other").join(file);
            fs::create_dir_all(path.parent().unwrap())?;
            fs::write(path, content)?;
        }
        let manifest = folder.join("app/Cargo.toml");
        let mut lock = shell::cargo();
        lock.args(["generate-lockfile", "--offline", "--manifest-path"]);
        shell::output(lock.arg(&manifest))?;
        let targets = &targets(&[])?[..1];
        let workspace = Workspace::open(&manifest, targets)?;
        let component = workspace.linked("app", targets, &|_| {})?[0].component(&Rust::find()?);
        Ok(component?.texts.into_iter().map(|text| text.file).collect())
    }

    #[test]
    fn a_linked_crate_without_a_licence_text_is_refused() {
        let long = "word ".repeat(100);
        let others = [
            ("LICENSE", "MIT"),
            ("NOTICE", &long),
            ("tests/data/LICENSE", &long),
        ];
        for files in [&[][..], &others] {
            let error = texts_of("license = 'MIT'", files).unwrap_err();
            let expected = "other 1.0.0 is linked, but has no licence text";
            assert!(error.to_string().starts_with(expected), "{error:#}");
        }
    }

    #[test]
    fn all_licences_and_notices_of_a_crate_are_found() {
        let long = "word ".repeat(100);
        let wanted = ["LICENSES/MIT.txt", "NOTICE", "third_party/x/Copying.md"];
        let others = ["README.md", "src/license.rs", "src/copy.txt"];
        let files = [wanted, others].concat();
        let files = Vec::from_iter(files.into_iter().map(|file| (file, &*long)));
        assert_eq!(texts_of("license = 'MIT'", &files).unwrap(), wanted);
    }

    #[test]
    fn a_crate_can_name_its_licence_file() {
        let found = texts_of("license-file = 'terms'", &[("terms", "Use it.")]);
        assert_eq!(found.unwrap(), ["terms"]);
    }

    /// Finds a new crate without a text long before a release.
    #[test]
    fn each_edition_has_its_own_crates_and_all_have_texts() {
        let (targets, rust) = (targets(&[]).unwrap(), Rust::find().unwrap());
        // The compiler of the tests may lack its documents, which fast-glob needs.
        let has_documents = rust.licence("MIT").is_ok();
        let workspace = Workspace::open(&shell::root().join("Cargo.toml"), &targets[..1]).unwrap();
        let [whole, mini] = EDITIONS.map(|edition| {
            let choose = |cargo: &mut Command| _ = cargo.args(edition.flags);
            let mut names = BTreeSet::new();
            for linked in workspace.linked("ccm", &targets[..1], &choose).unwrap() {
                let name = linked.package.name.as_str();
                if has_documents || MIT_WITHOUT_TEXT.iter().all(|row| row.0 != name) {
                    linked.component(&rust).unwrap();
                }
                names.insert(name);
            }
            names
        });
        // `ccm-binaries` has only the notices of the whole edition.
        assert!(mini.is_subset(&whole));
        assert!(whole.contains("ring") && !mini.contains("ring") && mini.contains("nix"));
        for unlinked in ["serde_derive", "syn", "cc", "rcgen"] {
            assert!(!whole.contains(unlinked), "{unlinked}");
        }
    }
}
