//! Finds the child manifests that an `apply` resource can name.

use alloc::format;

use super::{Content, Finder};
use crate::host::FileKind;
use crate::manifest::paths::{MANIFEST, folder_of, is_relative, literal_start, matching};
use crate::manifest::{Document, Unknown};
use crate::span::Source;
use crate::text::path;

impl Finder<'_> {
    /// Queues the manifest of this name. For a computed name, queues every candidate.
    pub(super) fn child(&mut self, name: &str) {
        if !is_relative(name) {
            return self.doubt_all("the child manifest is not a file of the site".into());
        }
        let Some(folder) = literal_start(name).map(folder_of) else {
            return self.visit_later(self.locate(name), Content::Child);
        };
        let end = name.rsplit(['}', '/']).next().unwrap_or("");
        let may_be_archive = end.contains('.') && !has_ending_of_manifest(end);
        let doubt = "the name of the child manifest is computed";
        if may_be_archive || !self.stays_in(folder, name) {
            return self.doubt_all(doubt.into());
        }
        let doubt =
            format!("{doubt}, so its matches and the YAML files below {folder} are searched");
        self.doubt(&[], doubt);
        // Many roles may use the same computed name, so list its folder only once.
        if !self.seen.insert(self.locate(name).into()) {
            return;
        }
        self.visit_later(self.locate(folder), Content::PossibleChildren);
        for path in matching(self.files, &self.directory, name) {
            self.visit_later(path, Content::Match);
        }
    }

    /// Searches a file or a role's folder, if it is a child manifest.
    pub(super) fn child_at(&mut self, path: &str, content: Content) {
        let is_named = content == Content::Child;
        match self.kind(path) {
            Some(FileKind::Directory) => {
                let manifest = path::join(&[path, MANIFEST]);
                if is_named || self.kind(&manifest).is_some() {
                    self.visit_later(manifest, Content::Child);
                }
            }
            // An earlier resource may create the file.
            None if is_named => self.doubt_all(format!("{path} was not found")),
            Some(_) if content != Content::PossibleChildren || has_ending_of_manifest(path) => {
                self.child_file(path, content);
            }
            _ => {}
        }
    }

    fn child_file(&mut self, path: &str, content: Content) {
        let is_named = content == Content::Child;
        let Some(text) = self.read(path) else {
            return self.doubt_all(format!("{path} cannot be read"));
        };
        if text.contains('\0') {
            // macOS and editors leave hidden binary files, such as `._manifest.yaml`.
            if is_named || !path::name(path).starts_with('.') {
                self.doubt_all(format!("{path} may be a tarball, which is not searched"));
            }
            return;
        }
        let source = Source::of_file(path.into(), text);
        if !is_named && Document::read(&source, Unknown::Warn).is_err() {
            if content == Content::Match && has_ending_of_manifest(path) {
                self.doubt(
                    &[],
                    format!("{path} is not a valid manifest, and is skipped"),
                );
            }
            return;
        }
        // Search a manifest once, however it was reached.
        if self.seen.insert(format!("{path}\0").into()) {
            self.directory = path::parent(path);
            self.manifest(&source);
        }
    }
}

fn has_ending_of_manifest(name: &str) -> bool {
    matches!(name.rsplit_once('.'), Some((_, "yaml" | "yml" | "json")))
}
