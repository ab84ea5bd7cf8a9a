//! Builds the files of a site from an answer. Equal things give equal bytes.
//!
//! This file has the order of the resources, and the frame of the manifest. `accounts`, `paths` and
//! `services` make the resources, and `list` writes them. `content` decides how a file is stored:
//! under a name from `copies`, or in `secret_data`. `escape` keeps text from being evaluated.

mod accounts;
mod content;
mod copies;
mod escape;
mod list;
mod paths;
mod secret_data;
mod services;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::exclusions::{Exclusion, IfNamed, SQLITE};
use super::names::Names;
use super::snapshot::Snapshot;
use crate::error::{Error, Result};
use crate::resource::system::managed::with_parents;
use crate::text::secret::Secrets;
use crate::value::NameMap;
use copies::Copies;
use escape::shown;
use list::{List, Properties};
use secret_data::SecretData;

/// A captured site.
#[derive(PartialEq, Eq)]
pub struct Site {
    /// Its files. The manifest comes last, so a site that is only partly written cannot be applied.
    pub files: Vec<SiteFile>,
    /// The number of resources.
    pub resources: usize,
    /// A line for each secret, without its value, and for each thing that is left out.
    pub notes: String,
    /// What may go wrong on another machine.
    pub warnings: Vec<String>,
}

/// A file of a [`Site`].
#[derive(PartialEq, Eq)]
pub struct SiteFile {
    /// A clean path below the site's folder.
    pub path: String,
    /// The bytes.
    pub content: Vec<u8>,
    /// Whether only its owner may read it.
    pub is_secret: bool,
}

impl Site {
    /// Builds the site from the answer of [`super::read()`] for these names.
    ///
    /// # Errors
    /// If the answer is incomplete or has other things, if everything is left out, or if there are
    /// too many secrets.
    pub fn of(answer: &[u8], names: &Names) -> Result<Self> {
        let snapshot = Snapshot::parse(answer, names)?;
        let mut draft = Draft {
            warnings: warnings(&snapshot),
            copies: Copies::new(&snapshot),
            secrets: SecretData::default(),
            distinctive: content::distinctive_secrets(&snapshot),
            notes: NameMap::default(),
        };
        for (what, reason) in snapshot.left_out.iter() {
            draft.note(LEFT_OUT, what, reason);
        }
        let lists = resources(&snapshot, &mut draft);
        let resources = lists.iter().map(|list| list.names().count()).sum();
        if let (0, Some((_, what, reason))) = (resources, draft.notes().next()) {
            return Err(Error::invalid(format!(
                "everything is left out: {what} {reason}"
            )));
        }
        let words = names.words(&|path| is_left_out_unless_named(path, &snapshot));
        let manifest = format!("# ccm capture {}\n", shown(&words)) + &draft.manifest(&lists);
        let notes = draft.lines("", SECRET) + &draft.lines("", LEFT_OUT);
        let mut files = draft.secrets.into_files()?;
        files.extend(draft.copies.into_files());
        files.push(SiteFile::public("manifest.yaml", manifest));
        Ok(Self {
            files,
            resources,
            notes,
            warnings: draft.warnings,
        })
    }
}

impl SiteFile {
    fn public(path: &str, content: impl Into<Vec<u8>>) -> Self {
        Self {
            path: path.into(),
            content: content.into(),
            is_secret: false,
        }
    }
}

/// All resources, in an order that works on a fresh machine.
fn resources(snapshot: &Snapshot, draft: &mut Draft) -> Vec<List> {
    let [of_package_managers, other_paths] = paths::lists(snapshot, draft);
    let mut packages = List::new("package");
    for name in snapshot.packages.iter() {
        packages.add(name, Properties::default().text("ensure", "present"));
    }
    let mut lists = Vec::from(of_package_managers);
    lists.extend([
        packages,
        accounts::groups(snapshot),
        accounts::users(snapshot, draft),
    ]);
    lists.extend(other_paths);
    lists.extend(services::lists(snapshot, &lists));
    lists
}

fn is_left_out_unless_named(path: &str, snapshot: &Snapshot) -> bool {
    let file = snapshot.files.get(path);
    file.is_some_and(|file| file.content.starts_with(SQLITE))
        || with_parents(path).any(|above| Exclusion::of(above).is_some())
}

fn warnings(snapshot: &Snapshot) -> Vec<String> {
    let mut warnings = accounts::missing_owners(snapshot);
    for (path, file) in snapshot.files.iter() {
        if file.content.starts_with(SQLITE) && !file.is_private {
            warnings.push(format!(
                "{path} is a database, and each run puts this copy back: to keep new rows, add \
                 `replace: false`"
            ));
        }
        if let Some(kind) = Exclusion::of(path).filter(|kind| kind.if_named == IfNamed::Warn) {
            warnings.push(format!(
                "{path} {}: another machine may not boot with it",
                kind.reason
            ));
        }
    }
    for path in snapshot.linked_parents.iter() {
        warnings.push(format!(
            "{path} is a symlink, but becomes a directory where it is missing: to keep it, name it \
             and the real paths instead"
        ));
    }
    warnings.iter().map(|text| shown(text)).collect()
}

/// What is collected while the resources are made.
struct Draft {
    warnings: Vec<String>,
    copies: Copies,
    secrets: SecretData,
    /// See [`content::distinctive_secrets`].
    distinctive: Secrets,
    /// The label, subject and text of each note, sorted by all three.
    notes: NameMap<(&'static str, String, String)>,
}

impl Draft {
    fn note(&mut self, label: &'static str, subject: &str, text: &str) {
        let (subject, text) = (shown(subject), shown(text));
        let key = [label, &subject, &text].join("\n");
        self.notes.insert(key.into(), (label, subject, text));
    }

    fn notes(&self) -> impl Iterator<Item = &(&'static str, String, String)> {
        self.notes.iter().map(|(_, note)| note)
    }

    /// The notes that have `label`. Comments are not aligned, so that one more changes no other.
    fn lines(&self, comment: &str, label: &str) -> String {
        let widths = self.notes().map(|(_, subject, _)| subject.len());
        let aligned = widths.filter(|width| comment.is_empty() && *width <= 40);
        let width = aligned.max().unwrap_or(0);
        let mut lines = String::new();
        for (_, subject, text) in self.notes().filter(|(own, ..)| *own == label) {
            lines += &format!("{comment}{label:8}  {subject:width$}  {text}\n");
        }
        lines
    }

    fn manifest(&self, lists: &[List]) -> String {
        let (data, secrets) = self.secrets.declarations();
        let resources: String = lists.iter().map(List::to_yaml).collect();
        let notes = self.lines("# ", LEFT_OUT);
        format!("{notes}{data}ccm:\n  fail_on_error: true\n{secrets}  resources:\n{resources}")
    }
}

const SECRET: &str = "secret";
const LEFT_OUT: &str = "left out";
