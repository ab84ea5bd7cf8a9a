//! Finds the [parts] of ccm that a manifest, its children and its templates can use.
//!
//! `cargo xtask dist --for` keeps these parts, and a reduced ccm refuses a manifest if it lacks one
//! of them. The two editions do not contain this code.
//!
//! Nothing is evaluated, so the result holds for all facts and data: every resource is included,
//! regardless of its `control`. Where a name is computed, all parts that it could need are included
//! and marked as uncertain (a *doubt*). Absolute paths are never read, since their contents differ
//! between the build machine and the target.

mod children;
mod templates;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use self::templates::{Language, Syntax};
use super::paths::{PROPERTIES, literal_start, property, text};
use super::reads::{LARGEST, MOST_FILES};
use super::{Document, Item, Items, Resources, SecretFile, Unknown};
use crate::error::{Error, Result};
use crate::host::{FileKind, Files};
use crate::parts;
use crate::roster::is_of_mesh;
use crate::span::{Location, Source, Span};
use crate::text::address::scheme;
use crate::text::path;
use crate::value::{NameSet, Value};
use crate::yaml::{self, Limits, Node};

/// The parts of ccm that a site's manifests and templates need.
#[derive(Debug, Default)]
pub struct Needs {
    /// The first definite use of each part, and every uncertain use.
    pub all: Vec<Need>,
    /// The errors from invalid manifests. A run finds and reports these errors on its own.
    pub errors: Vec<Error>,
}

/// The parts of ccm that are needed at one position in a manifest.
#[derive(Debug)]
pub struct Need {
    /// The names of the parts.
    pub parts: Vec<&'static str>,
    /// The resource, or the start of the manifest.
    pub site: Location,
    /// The reason why the need is uncertain until run time. `None` if the parts are definitely
    /// used.
    pub doubt: Option<String>,
}

impl Needs {
    /// Searches a manifest whose relative paths start at `directory`.
    #[must_use]
    pub fn of(manifest: &Source, directory: &str, files: &dyn Files) -> Self {
        let mut finder = Finder::new(manifest, directory, files);
        finder.manifest(manifest);
        finder.finish()
    }

    /// Searches the `module.yaml` of a module of the mesh.
    ///
    /// # Errors
    /// If its resources are not valid.
    pub fn of_module(module: &Source, directory: &str, files: &dyn Files) -> Result<Self> {
        let mut finder = Finder::new(module, directory, files);
        finder.need("mesh");
        finder.need_for_blocks();
        if let Some(list) = yaml::read(module, &Limits::default())?
            .root()
            .get("resources")
        {
            finder.items(&Items::printed(list, module)?);
        }
        Ok(finder.finish())
    }

    /// Requires that no needed part is missing.
    ///
    /// # Errors
    /// If a part is missing. The error lists the missing parts that are definitely needed or, if
    /// there are none, the missing parts of the first uncertain need.
    pub fn require(&self, lacks: fn(&str) -> bool) -> Result<()> {
        let is_unmet = |need: &&Need| need.parts.iter().any(|it| lacks(it));
        let certain = || self.all.iter().filter(|need| need.doubt.is_none());
        let Some(need) = certain().chain(&self.all).find(is_unmet) else {
            return Ok(());
        };
        let mut names = match need.doubt {
            Some(_) => need.parts.clone(),
            None => certain().flat_map(|it| &it.parts).copied().collect(),
        };
        names.retain(|it| lacks(it));
        let mut text = names.join(", ");
        if let Some(doubt) = &need.doubt {
            text += &format!(", which may be needed because {doubt}");
        }
        text += ": use a full build of ccm, or one that `cargo xtask dist --for` has built for \
             this site";
        Err(parts::missing(&text).at(need.site.clone()))
    }
}

struct Finder<'a> {
    files: &'a dyn Files,
    needs: Needs,
    /// The directory of the current manifest, and the place in that manifest.
    directory: String,
    site: Location,
    /// The files and folders that are yet to be read.
    waiting: Vec<Visit>,
    seen: NameSet,
}

/// A file or folder to search, and the manifest position that refers to it.
struct Visit {
    path: String,
    content: Content,
    directory: String,
    site: Location,
}

/// How the content of a file or folder is interpreted.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Content {
    /// A child manifest, or its folder.
    Child,
    /// A file or folder whose name matches the computed name of a child.
    Match,
    /// Any manifest at or below the path, because a computed name can contain slashes.
    PossibleChildren,
    Templates(Syntax),
}

impl<'a> Finder<'a> {
    fn new(top: &Source, directory: &str, files: &'a dyn Files) -> Self {
        Self {
            files,
            needs: Needs::default(),
            directory: directory.into(),
            site: top.at(Span::point(0)),
            waiting: Vec::new(),
            seen: NameSet::default(),
        }
    }

    fn finish(mut self) -> Needs {
        for _ in 0..MOST_FILES {
            let Some(visit) = self.waiting.pop() else {
                return self.needs;
            };
            (self.directory, self.site) = (visit.directory, visit.site);
            self.visit(&visit.path, visit.content);
        }
        self.doubt_all("the site has too many files".into());
        self.needs
    }

    fn visit_later(&mut self, path: String, content: Content) {
        // Paths in a template are relative to the manifest that uses it, so visit a template once
        // per manifest directory.
        let is_template = matches!(content, Content::Templates(_));
        let start = if is_template { &*self.directory } else { "" };
        let key = format!("{path}\0{start}\0{content:?}");
        if self.seen.insert(key.into()) {
            let (directory, site) = (self.directory.clone(), self.site.clone());
            self.waiting.push(Visit {
                path,
                content,
                directory,
                site,
            });
        }
    }

    fn visit(&mut self, path: &str, content: Content) {
        let is_recursive = matches!(content, Content::PossibleChildren | Content::Templates(_));
        if is_recursive && self.kind(path) == Some(FileKind::Directory) {
            let Ok(names) = self.files.list(path) else {
                return self.doubt_all(format!("{path} cannot be read"));
            };
            for name in names {
                self.visit_later(path::join(&[path, &name]), content);
            }
        } else if let Content::Templates(syntax) = content {
            self.template_file(path, syntax);
        } else {
            self.child_at(path, content);
        }
    }

    fn manifest(&mut self, source: &Source) {
        let document = match Document::read(source, Unknown::Warn) {
            Ok(document) => document,
            Err(error) => return self.needs.errors.push(error),
        };
        // In a bundle, the top manifest of the run may be a child of a generated one.
        if let Some(file) = SecretFile::all_of(source).unwrap_or_default().pop() {
            self.site = file.site;
            self.need("secrets");
        }
        if let Some(key) = document
            .yaml
            .root()
            .get("ccm")
            .and_then(|ccm| ccm.entry("retire"))
        {
            self.site = source.at(key.span);
            self.need("retire");
            parts::RETIRED_TYPES
                .split(' ')
                .for_each(|kind| self.need(kind));
        }
        if is_of_mesh(source) {
            self.need_for_blocks();
        }
        self.data(&document.yaml);
        for message in [document.pre_message, document.post_message]
            .into_iter()
            .flatten()
        {
            self.site = message.site;
            self.text(&message.text, Syntax::FIELD);
        }
        match document.resources {
            Resources::Inline(items) => self.items(&items),
            Resources::Jet { file, site } => {
                self.site = site;
                self.printed_resources(&file);
            }
        }
    }

    /// A mesh retires its blocks, also after it has dropped the last one.
    fn need_for_blocks(&mut self) {
        self.need("retire");
        self.need("file");
    }

    fn items(&mut self, items: &Items) {
        for item in &items.list {
            self.site = items.source.at(item.span);
            self.item(item);
        }
    }

    fn item(&mut self, item: &Item) {
        let (kind, name) = (
            &*item.kind,
            item.name.as_deref().unwrap_or(text(item, "name")),
        );
        if let Some(part) = parts::TYPES.split(' ').find(|it| *it == kind) {
            self.need(part);
        } else if literal_start(kind).is_some() {
            self.doubt_all("the type is computed".into());
        } else if !parts::ALWAYS.split(' ').any(|it| it == kind) {
            let error = Error::invalid(format!("unknown resource type {kind}"));
            self.needs.errors.push(error.at(self.site.clone()));
        }
        match kind {
            "apply" => self.child(name),
            "exec" if property(item, "reboots").is_some_and(may_be_true) => self.need("reboots"),
            "file" => self.format(text(item, "into")),
            "scaffold" => self.scaffold(item),
            _ => {}
        }
        // Skip scaffolds: they read only local folders, so they need no network client.
        if let Some((_, key)) = PROPERTIES
            .iter()
            .find(|row| row.0 == kind && kind != "scaffold")
        {
            self.address(key, text(item, key));
        }
        self.text(item.name.as_deref().unwrap_or(""), Syntax::FIELD);
        for map in [&item.body].into_iter().chain(&item.defaults) {
            self.node(map, Syntax::FIELD);
        }
        if let Some(checks) = property(item, "health_checks") {
            self.health_checks(checks);
        }
    }

    fn health_checks(&mut self, checks: &Node) {
        for check in checks.items().unwrap_or(core::slice::from_ref(checks)) {
            if let Some(rules) = check.get("goss_rules") {
                self.goss(rules);
            } else if check.text().and_then(literal_start).is_some() {
                let parts = ["goss", "http", "package"];
                self.doubt(&parts, "a health check is computed".into());
            }
        }
    }

    fn format(&mut self, into: &str) {
        const FORMATS: [&str; 3] = ["ini", "json", "words"];
        if let Some(format) = FORMATS.iter().find(|it| **it == into) {
            self.need(format);
        } else if literal_start(into).is_some() {
            self.doubt(&FORMATS, "`into` is computed".into());
        }
    }

    fn scaffold(&mut self, item: &Item) {
        let (engine, mut language) = (text(item, "engine"), Language::Jet);
        if engine == "go" {
            language = Language::Go;
            self.need("gotmpl");
        } else if literal_start(engine).is_some() {
            self.doubt(&["jet", "gotmpl"], "`engine` is computed".into());
        } else {
            self.need("jet");
        }
        let delimiter = property(item, "left_delimiter").or(property(item, "right_delimiter"));
        let is_delimited = delimiter.is_none();
        self.templates(
            text(item, "source"),
            Syntax {
                language,
                is_delimited,
            },
        );
    }

    /// Records which network client (HTTP or NATS), if any, a path or URL property needs.
    fn address(&mut self, key: &str, written: &str) {
        let start = literal_start(written);
        let scheme = scheme(start.unwrap_or(written)).map(str::to_ascii_lowercase);
        match scheme.as_deref() {
            Some("http" | "https") => self.need("http"),
            Some("obj" | "kv") => self.need("nats"),
            None if start.is_some_and(may_start_address) => {
                let doubt = format!("the start of `{key}` is computed, and may be an address");
                self.doubt(&["http", "nats"], doubt);
            }
            _ => {}
        }
    }

    fn goss(&mut self, rules: &Node) {
        self.need("goss");
        let mut is_unknown = rules.entries().is_none();
        for kind in rules.entries().unwrap_or_default() {
            match &*kind.key {
                "http" | "dns" => self.need("http"),
                "package" => self.need("package"),
                name => is_unknown |= name == "gossfile" || literal_start(name).is_some(),
            }
        }
        if is_unknown {
            let doubt = "some rules are computed or in a file";
            self.doubt(&["http", "package"], doubt.into());
        }
    }

    fn need(&mut self, part: &'static str) {
        if self.seen.insert(part.into()) {
            self.add(&[part], None);
        }
    }

    fn doubt(&mut self, parts: &[&'static str], reason: String) {
        self.add(parts, Some(reason));
    }

    /// Records that the current position could produce any resource, and so may need any resource
    /// part.
    fn doubt_all(&mut self, reason: String) {
        let all = parts::TYPES
            .split(' ')
            .chain(parts::OF_RESOURCES.split(' '));
        self.doubt(&all.collect::<Vec<_>>(), reason);
    }

    fn add(&mut self, parts: &[&'static str], doubt: Option<String>) {
        let (parts, site) = (parts.to_vec(), self.site.clone());
        self.needs.all.push(Need { parts, site, doubt });
    }

    fn locate(&self, name: &str) -> String {
        path::join(&[&self.directory, name])
    }

    /// Whether a computed path stays in the folder that it starts with. The manifest's own folder
    /// and its ancestors do not count.
    fn stays_in(&self, folder: &str, written: &str) -> bool {
        !folder.trim_matches(['.', '/']).is_empty()
            && written
                .strip_prefix(folder)
                .is_some_and(|rest| !rest.contains(".."))
            && self.kind(&self.locate(folder)) == Some(FileKind::Directory)
    }

    fn kind(&self, path: &str) -> Option<FileKind> {
        Some(self.files.stat_target(path).ok()??.kind)
    }

    fn read(&self, path: &str) -> Option<String> {
        self.kind(path).filter(|it| *it == FileKind::Regular)?;
        Some(String::from_utf8_lossy(&self.files.read(path, LARGEST).ok()?).into_owned())
    }
}

fn may_be_true(flag: &Node) -> bool {
    flag.to_value() != Value::Bool(false)
}

fn may_start_address(start: &str) -> bool {
    let start = start.to_ascii_lowercase();
    ["http://", "https://", "obj://", "kv://"]
        .iter()
        .any(|it| it.starts_with(&start))
}
