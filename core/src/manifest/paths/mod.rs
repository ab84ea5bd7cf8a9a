//! Finds the local files that a manifest and its children refer to, for `--host`, bundles and the
//! mesh.
//!
//! The sender does not know the facts of the target, so nothing is evaluated: every resource is
//! included, regardless of its `control`. `reads` searches the expressions and templates. A new
//! property that reads from the site needs a row in [`PROPERTIES`].

mod links;
mod matches;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::reads::{LARGEST, Search, Use, add_words, next_code};
use super::unsent::{Needed, Unsent};
use super::{Document, Handover, Item, Items, Resources, SecretFile, Unknown, allowed_by, shared};
use crate::error::{Error, Result};
use crate::host::{FileKind, Files};
use crate::span::{Location, Source};
use crate::text::address::has_scheme;
use crate::text::folder::Folder;
use crate::text::path;
use crate::value::{NameMap, NameSet, Value};
use crate::yaml::{self, Limits, Node};

/// A callback that adds a file or folder, by absolute path, to the upload. The error says why it
/// cannot be sent. A trailing slash adds a folder without its files. A symlink that is left out is
/// reported as [missing](Error::missing).
type Add<'a> = dyn FnMut(&str) -> Result<()> + 'a;

/// Calls `add` for each file and folder that a manifest refers to. `directory` is absolute, and
/// `is_whole` means that it is already sent in full. An invalid manifest is skipped here: see
/// [`Unsent::require_usable`].
///
/// # Errors
/// If a path that every run needs cannot be sent.
pub fn add_named_files(
    manifest: Source,
    (directory, is_whole): (&str, bool),
    files: &dyn Files,
    add: &mut Add<'_>,
) -> Result<Unsent> {
    let mut walk = Walk::new(directory, files, add);
    walk.is_top_whole = is_whole;
    let main = Handover::of(&manifest).and_then(|handover| {
        let path = handover.path(directory, false).ok()?;
        (walk.read(&path)).or_else(|| walk.read(&path::join(&[&path, "manifest.yaml"])))
    });
    walk.unsent.allowed = allowed_by(main.as_ref().unwrap_or(&manifest));
    walk.all(&manifest, true)?;
    Ok(walk.unsent)
}

/// The names in the code of a file of data, or of a manifest with its templates and children.
pub(super) fn words(source: &Source, directory: &str, files: &dyn Files) -> NameSet {
    let add: &mut Add<'_> = &mut |_| Ok(());
    let mut walk = Walk::new(directory, files, add);
    walk.words = Some(NameSet::default());
    // Only a file that every run needs can cause an error.
    let _ = walk.all(source, false);
    walk.words.unwrap_or_default()
}

/// The absolute paths of all manifests that `manifests` may apply, directly or through others. Their
/// names are relative to the folder `top`, and no manifest outside it is read.
pub fn applied_by(manifests: &[&str], top: &str, files: &dyn Files) -> NameMap<bool> {
    let add: &mut Add<'_> = &mut |path| {
        is_in(path, top)
            .then_some(())
            .ok_or_else(|| Error::invalid("outside"))
    };
    let mut walk = Walk::new(top, files, add);
    walk.is_top_whole = true;
    for name in manifests {
        walk.waiting.push((path::join(&[top, name]), false));
    }
    // Only a file that every run needs can cause an error.
    let _ = walk.children();
    walk.seen
}

struct Walk<'a, 'b> {
    /// The directory of the top manifest.
    top: &'a str,
    is_top_whole: bool,
    files: &'a dyn Files,
    add: &'a mut Add<'b>,
    /// Child manifests that were not read yet, and whether every run applies them.
    waiting: Vec<(String, bool)>,
    /// All child manifests found so far, and whether every run applies them.
    seen: NameMap<bool>,
    /// The files and folders that were added whole.
    added: NameSet,
    unsent: Unsent,
    /// See [`Search::words`].
    words: Option<NameSet>,
}

/// The context in which a manifest mentions a path.
struct Mention<'a> {
    directory: &'a str,
    site: Location,
    /// No `control` or `each` can skip the resource.
    always_runs: bool,
    /// An earlier command of the manifest may create the file.
    follows_command: bool,
    /// The path is that of a resource, and not of a child manifest or of data.
    is_source: bool,
}

impl<'a, 'b> Walk<'a, 'b> {
    fn new(top: &'a str, files: &'a dyn Files, add: &'a mut Add<'b>) -> Self {
        Self {
            top,
            is_top_whole: false,
            files,
            add,
            waiting: Vec::new(),
            seen: NameMap::default(),
            added: NameSet::default(),
            unsent: Unsent::default(),
            words: None,
        }
    }

    fn all(&mut self, manifest: &Source, always_runs: bool) -> Result<()> {
        self.manifest(manifest, self.top, always_runs)?;
        if let Some((modules, directory)) = manifest.modules() {
            self.manifest(modules, directory, always_runs)?;
        }
        self.children()
    }

    fn children(&mut self) -> Result<()> {
        while let Some((path, always_runs)) = self.waiting.pop() {
            if let Some(child) = self.read(&path) {
                self.manifest(&child, &path::parent(&path), always_runs)?;
            }
        }
        Ok(())
    }

    /// Adds the names in the expressions of `data`, `hierarchy` and `overrides`.
    fn words_of_data(&mut self, source: &Source) -> Option<()> {
        let words = self.words.as_mut()?;
        let document = yaml::read(source, &Limits::default()).ok()?;
        for section in document
            .root()
            .entries()?
            .iter()
            .filter(|entry| &*entry.key != "ccm")
        {
            section.value.each_scalar(&mut |scalar| {
                let mut rest = scalar.text().unwrap_or("");
                while let Some((code, after)) = next_code(rest) {
                    add_words(code, words);
                    rest = after;
                }
            });
        }
        Some(())
    }

    fn manifest(&mut self, source: &Source, directory: &str, always_runs: bool) -> Result<()> {
        self.words_of_data(source);
        let document = match Document::read(source, Unknown::Warn) {
            Ok(document) => document,
            Err(error) => {
                // A child with zero bytes in it is an archive, and a command may fill an empty one.
                let text = source.text();
                let is_no_fault = text.contains('\0')
                    || (text.is_empty() && self.is_top_whole && self.unsent.has_command);
                if always_runs && !is_no_fault {
                    self.unsent.fault.get_or_insert(error);
                }
                return Ok(());
            }
        };
        self.unsent.may_remove |= document.retire.get().is_some();
        let folder = Folder::new(directory, false);
        let mut search = Search::for_paths(&folder, self.files);
        let mut at = Mention {
            directory,
            site: source.at(document.yaml.root().span),
            always_runs,
            follows_command: false,
            is_source: false,
        };
        for file in SecretFile::listed(&document.yaml, shared::KEY).unwrap_or_default() {
            self.path(
                &file.written,
                true,
                &Mention {
                    site: file.site,
                    ..at
                },
            )?;
            if self.words.is_some()
                && let Some(data) = self.read(&folder.locate(&file.written))
            {
                self.words_of_data(&data);
            }
        }
        if always_runs {
            self.check_shared_data(&document, &folder);
        }
        search.words = self.words.take();
        search.messages(&document);
        let items = match document.resources {
            Resources::Inline(items) => items,
            Resources::Jet { file, site } => {
                let file = file.trim_start_matches('/');
                at.site = site;
                self.path(file, true, &at)?;
                search.templates(file);
                at.always_runs = false;
                self.unsent.may_remove = true;
                self.items_of_template(&path::join(&[directory, file]), &at)?
            }
        };
        self.arguments(&mut search, &at)?;
        let always_runs = at.always_runs;
        for item in &items.list {
            let may_be_skipped = property(item, "control")
                .or(property(item, "each"))
                .is_some();
            let ensure = text(item, "ensure");
            let may_be_absent = ensure == "absent" || literal_start(ensure).is_some();
            at.site = items.source.at(item.span);
            at.always_runs = always_runs && !may_be_skipped && !may_be_absent;
            at.is_source = &*item.kind != "apply";
            self.unsent.has_command |= &*item.kind == "exec" && is_in(directory, self.top);
            self.item(item, &at)?;
            search.item(item);
            self.arguments(&mut search, &at)?;
            at.follows_command |= &*item.kind == "exec" && self.has_all_of(directory);
        }
        self.words = search.words;
        Ok(())
    }

    fn check_shared_data(&mut self, document: &Document, folder: &Folder) {
        let read = |file: &SecretFile| {
            if path::is_absolute(&file.written) {
                return Err(Error::invalid("a bundle needs a relative path"));
            }
            self.files
                .read(&folder.locate(&file.written), shared::LARGEST)
        };
        if let Err(error) = shared::SharedFiles::load(&document.yaml, &read) {
            self.unsent.fault.get_or_insert(error);
        }
    }

    /// Adds the paths that the search found in the arguments of file functions.
    fn arguments(&mut self, search: &mut Search<'_>, at: &Mention<'_>) -> Result<()> {
        for (written, usage) in search.take_paths() {
            if let Use::Listed { is_required } = usage {
                self.pattern(&written, is_required, at)?;
                continue;
            }
            let is_test = usage == Use::Tested && is_relative(&written);
            if is_test && self.kind(at.directory, &written) == Some(FileKind::Directory) {
                (self.add)(&(path::join(&[at.directory, &written]) + "/"))?;
                continue;
            }
            if is_test && literal_start(&written).is_none() {
                self.check_links(&written, &path::join(&[at.directory, &written]), at)?;
            }
            let before = self.unsent.computed;
            let is_sent = self.path(&written, usage == Use::Read, at)?;
            if is_test && !is_sent && self.unsent.computed > before {
                let text = "if this computed path is relative, fileExists finds no file, since ccm \
                     cannot tell which files to send: start the path with a folder, as in \
                     'files/' + name or '/' + name";
                self.refuse(Error::invalid(text), false, at)?;
            }
        }
        Ok(())
    }

    fn item(&mut self, item: &Item, at: &Mention<'_>) -> Result<()> {
        let name = item.name.as_deref().unwrap_or(text(item, "name"));
        if at.always_runs && is_plain_copy(item) {
            let folder = path::join(&[at.directory, text(item, "source")]);
            self.unsent.plain_copies.push((folder, at.site.clone()));
        }
        let is_computed_role = &*item.kind == "apply" && literal_start(name).is_some();
        self.unsent.may_remove |= is_computed_role || property(item, "purge").is_some();
        match &*item.kind {
            "apply" => self.child(name, at),
            "exec" => self.commands(item, name, at),
            kind => match PROPERTIES.iter().find(|row| row.0 == kind) {
                Some((_, key)) => self.path(text(item, key), true, at).map(drop),
                None => Ok(()),
            },
        }
    }

    /// Adds the programs of an `exec`, such as `./setup.sh`. Without `in_folder`, `cwd` may mean a
    /// directory of the target, so it is not sent.
    fn commands(&mut self, item: &Item, name: &str, at: &Mention<'_>) -> Result<()> {
        let cwd = text(item, "cwd");
        let main = Some(text(item, "command")).filter(|it| !it.is_empty());
        let others = ["onlyif", "unless", "undo"].map(|key| text(item, key));
        let in_folder = property(item, "in_folder").map(Node::to_value) == Some(Value::Bool(true));
        let mut has_program = false;
        for line in [main.unwrap_or(name)].into_iter().chain(others) {
            let words = line.split(|it: char| it.is_whitespace() || ";&|<>\"'".contains(it));
            for (index, word) in words.filter(|word| !word.is_empty()).enumerate() {
                let file = path::resolve(cwd, word);
                // If the command runs in the manifest's folder, also send the arguments that name
                // files there.
                let is_argument = (in_folder || has_program)
                    && self.kind(at.directory, &file) == Some(FileKind::Regular);
                if is_argument || (index == 0 && word.contains('/')) {
                    has_program |= self.path(&file, false, at)?;
                }
            }
        }
        if !in_folder {
            return Ok(());
        }
        if path::clean(cwd) != "." {
            return self.path(cwd, true, at).map(drop);
        }
        if has_program || self.has_all_of(at.directory) {
            return Ok(());
        }
        let text = "`in_folder` needs the whole folder, which is sent only if the manifest \
             is named manifest.yaml: move the command into a role";
        self.refuse(Error::invalid(text), true, at)
    }

    /// Adds a child manifest. A computed name adds every manifest that it could match.
    fn child(&mut self, written: &str, at: &Mention<'_>) -> Result<()> {
        if !is_relative(written) {
            return Ok(());
        }
        if literal_start(written).is_none() {
            let full = path::join(&[at.directory, written]);
            self.unsent.literal.insert(full.into());
            let file = self.manifest_at(at.directory, written);
            if self.path(&file, true, at)? {
                if is_role(&file) {
                    self.path(&path::parent(&file), true, at)?;
                }
                self.visit_later(path::join(&[at.directory, &file]), at.always_runs);
            }
        } else if self.path(written, false, at)? {
            let pattern = path::join(&[at.directory, written]);
            if self.seen.insert(pattern.into(), false).is_some() {
                return Ok(());
            }
            for found in matching(self.files, at.directory, written) {
                let file = self.manifest_at("", &found);
                // A manifest that `.ccmignore` lists is not followed.
                if (self.add)(&file).is_ok() {
                    self.visit_later(file, false);
                }
            }
        }
        Ok(())
    }

    /// Returns `name/manifest.yaml` if `name` is a folder in `directory`, and otherwise `name`.
    fn manifest_at(&self, directory: &str, name: &str) -> String {
        match self.kind(directory, name) {
            Some(FileKind::Directory) => path::join(&[name, MANIFEST]),
            _ => name.into(),
        }
    }

    fn kind(&self, directory: &str, name: &str) -> Option<FileKind> {
        Some(
            self.files
                .stat_target(&path::join(&[directory, name]))
                .ok()??
                .kind,
        )
    }

    fn visit_later(&mut self, path: String, always_runs: bool) {
        if self
            .seen
            .get(&path)
            .is_none_or(|known| always_runs && !known)
        {
            self.seen.insert(path.as_str().into(), always_runs);
            self.waiting.push((path, always_runs));
        }
    }

    /// Adds a relative path to the upload. For a computed path, adds the folder before its first
    /// template. Returns whether the file or folder is sent.
    fn path(&mut self, written: &str, is_required: bool, at: &Mention<'_>) -> Result<bool> {
        if !is_relative(written) {
            return Ok(false);
        }
        let folder = literal_start(written).map(folder_of);
        let full = path::join(&[at.directory, folder.unwrap_or(written)]);
        if folder.is_none() {
            self.unsent.literal.insert(full.as_str().into());
        }
        if is_required {
            self.check_links(written, &full, at)?;
        }
        if self.is_in_top_folder(&full) {
            if is_required && at.always_runs && !at.follows_command {
                let (site, may_be_built) = (at.site.clone(), at.is_source);
                self.unsent.needed.push(Needed {
                    path: full,
                    site,
                    may_be_built,
                });
            }
            self.add_highest(written, at);
            return Ok(true);
        }
        // Send the manifest's folder, or a folder above it, only if a property names it literally.
        // Otherwise applying `~/x.yaml` could send the whole home directory.
        let is_above = is_in(at.directory, &full) || is_in(self.top, &full);
        if is_above && (folder.is_some() || !is_required) {
            self.unsent.computed += 1;
            return Ok(self.has_all_of(&full));
        }
        let Err(error) = (self.add)(&full) else {
            self.added.insert(full.into());
            self.add_highest(written, at);
            return Ok(true);
        };
        let is_missing = matches!(self.files.stat(&full), Ok(None));
        if !is_missing || (is_required && at.always_runs && !at.follows_command) {
            let error = error.doing(format!("cannot send {written}"));
            self.refuse(error, is_required || folder.is_some(), at)?;
        }
        Ok(false)
    }

    /// Adds the highest folder that a path passes, since a bundle keeps no folder above its files.
    fn add_highest(&mut self, written: &str, at: &Mention<'_>) {
        if let Some(folder) = path::highest(at.directory, written) {
            // Only standard input refuses such a folder, and then the run reports the path.
            let _ = (self.add)(&folder);
        }
    }

    /// Whether `folder` is sent with all its files.
    fn has_all_of(&self, folder: &str) -> bool {
        let mut folders = core::iter::successors(Some(folder), |it| Some(it.rsplit_once('/')?.0));
        self.is_in_top_folder(folder) || folders.any(|it| self.added.contains(it))
    }

    fn is_in_top_folder(&self, path: &str) -> bool {
        self.is_top_whole && is_in(path, self.top)
    }

    /// Fails if every run needs the path, and otherwise keeps the error as a warning.
    fn refuse(&mut self, error: Error, is_required: bool, at: &Mention<'_>) -> Result<()> {
        let error = error.at(at.site.clone());
        if is_required && at.always_runs {
            return Err(error);
        }
        if !self.unsent.allowed.hides(&error) {
            self.unsent.warnings.push(error);
        }
        Ok(())
    }

    /// Parses a `resources_jet_file` without rendering it, and returns the resources of all its
    /// branches. [`COMPUTED`] stands in for the output of each action.
    fn items_of_template(&mut self, file: &str, at: &Mention<'_>) -> Result<Items> {
        let template = self.read(file);
        let text = masked(template.as_ref().map_or("", Source::text), "[[", "]]");
        let is_statement = |line: &str| line.chars().all(|it| it == COMPUTED || it.is_whitespace());
        let lines = text
            .lines()
            .map(|it| if is_statement(it) { "" } else { it });
        let mut lines: Vec<&str> = lines.collect();
        for _ in 0..MOST_BRANCHES {
            let source = Source::new(file, lines.join("\n"));
            let read = yaml::read(&source, &Limits::default());
            let error = match read.and_then(|it| Items::printed(it.root(), &source)) {
                Ok(items) => return Ok(items),
                Err(error) => error,
            };
            // Two branches may set the same key, which is invalid YAML. Remove the offending line,
            // search it separately, and retry.
            let number = error.sites().first().map_or(0, |it| it.position().line);
            let line = lines.get_mut((number as usize).wrapping_sub(1));
            let line = line.map(core::mem::take).unwrap_or_default();
            match line.trim().split_once(':') {
                Some((key, value)) if PROPERTIES.iter().any(|row| row.1 == key) => {
                    self.path(value.trim_matches([' ', '"', '\'']), true, at)?;
                }
                _ if line.is_empty() => break,
                _ => {}
            }
        }
        self.unsent.computed += 1;
        Ok(Items {
            source: at.site.source.clone(),
            list: Vec::new(),
        })
    }

    fn read(&self, file: &str) -> Option<Source> {
        let text = String::from_utf8(self.files.read(file, LARGEST).ok()?).ok()?;
        Some(Source::of_file(file.into(), text))
    }
}

/// Expands a computed path like a glob, treating each template as a wildcard within one path
/// component.
pub(super) fn matching(files: &dyn Files, directory: &str, written: &str) -> Vec<String> {
    let mut found = Vec::from([String::from(directory)]);
    for part in masked(&masked(written, "{{", "}}"), "${", "}").split('/') {
        let ends = part.split_once(COMPUTED).zip(part.rsplit_once(COMPUTED));
        for directory in core::mem::take(&mut found) {
            let Some(((start, _), (_, end))) = ends else {
                found.push(path::join(&[&directory, part]));
                continue;
            };
            for name in files.list(&directory).unwrap_or_default() {
                if name.starts_with(start) && name.ends_with(end) {
                    found.push(path::join(&[&directory, &name]));
                }
            }
        }
    }
    found
}

pub(super) fn property<'a>(item: &'a Item, key: &str) -> Option<&'a Node> {
    let found = item
        .body
        .get(key)
        .or(item.defaults.as_ref().and_then(|it| it.get(key)));
    found.filter(|node| !node.is_null())
}

pub(super) fn text<'a>(item: &'a Item, key: &str) -> &'a str {
    property(item, key).and_then(Node::text).unwrap_or("")
}

/// Whether a resource copies a folder of the site for root, with the modes of its files.
fn is_plain_copy(item: &Item) -> bool {
    let is_of_root = |key| matches!(text(item, key), "" | "root" | "0");
    &*item.kind == "file"
        && property(item, "recurse").map(Node::to_value) == Some(Value::Bool(true))
        && property(item, "mode").is_none()
        && is_of_root("owner")
        && is_of_root("group")
        && is_relative(text(item, "source"))
}

/// Whether `file` is named `manifest.yaml`. Such a manifest is a role, and is sent with its whole
/// folder.
fn is_role(file: &str) -> bool {
    path::name(file) == MANIFEST
}

pub(super) fn is_relative(written: &str) -> bool {
    !written.is_empty() && !written.starts_with(['/', '~']) && !has_scheme(written)
}

fn is_in(path: &str, directory: &str) -> bool {
    crate::text::folder::is_in(path, directory.trim_end_matches('/'))
}

/// The text before the first template of a path; `None` if the path has no template.
pub(super) fn literal_start(written: &str) -> Option<&str> {
    let starts = [
        written.find("{{"),
        written.find("${"),
        written.find(COMPUTED),
    ];
    written.get(..starts.into_iter().flatten().min()?)
}

/// The start of a path up to its last slash.
pub(super) fn folder_of(start: &str) -> &str {
    start.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Replaces each part of `text` from `open` to `close` with [`COMPUTED`].
pub(super) fn masked(text: &str, open: &str, close: &str) -> String {
    let mut parts = text.split(open);
    let mut masked = String::from(parts.next().unwrap_or(""));
    for part in parts {
        // Jet's control statements print nothing, so they get no placeholder.
        let first = part.split([' ', '-', ']']).find(|it| !it.is_empty());
        if open != "[[" || !matches!(first, Some("if" | "range" | "end")) {
            masked.push(COMPUTED);
        }
        masked += part.split_once(close).map_or("", |(_, rest)| rest);
    }
    masked
}

/// The types and their properties that name a file or folder of the site.
pub(super) const PROPERTIES: [(&str, &str); 4] = [
    ("archive", "url"),
    ("file", "source"),
    ("package", "source"),
    ("scaffold", "source"),
];

/// A placeholder for a part of a path that only the target can compute.
pub(super) const COMPUTED: char = '\u{fffc}';
pub(super) const MANIFEST: &str = "manifest.yaml";
/// The maximum number of lines that are removed from a template to make it valid YAML.
const MOST_BRANCHES: usize = 100;
