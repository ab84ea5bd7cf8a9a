//! Finds the parts that expressions and templates use, by the names of the functions that they call.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Content, Finder};
use crate::error::Error;
use crate::manifest::paths::{COMPUTED, folder_of, is_relative, literal_start, masked, text};
use crate::manifest::reads::{first_argument, is_of_name, next_code, split_name};
use crate::manifest::{Item, Items, SecretFile, shared};
use crate::span::Source;
use crate::text::functions::Function;
use crate::yaml::{self, Limits, Node};

/// How code is written in a text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Syntax {
    pub(super) language: Language,
    /// Whether all code is between the usual delimiters.
    pub(super) is_delimited: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Language {
    Expression,
    Jet,
    Go,
}

impl Syntax {
    /// The syntax of a property.
    pub(super) const FIELD: Self = Self {
        language: Language::Expression,
        is_delimited: true,
    };
}

/// The parts that an unknown template can use.
const OF_TEMPLATES: [&str; 5] = ["jet", "commands", "nats", "glob", "ipaddr"];

/// The only part that data can use, and the name of its function.
const OF_DATA: &str = "ipaddr";

impl Finder<'_> {
    /// Searches a YAML node. The nesting limit of documents bounds the recursion.
    pub(super) fn node(&mut self, node: &Node, syntax: Syntax) {
        self.text(node.text().unwrap_or(""), syntax);
        for item in node.items().unwrap_or_default() {
            self.node(item, syntax);
        }
        for entry in node.entries().unwrap_or_default() {
            self.text(&entry.key, syntax);
            let is_delimited = syntax.is_delimited && &*entry.key != "control";
            self.node(
                &entry.value,
                Syntax {
                    is_delimited,
                    ..syntax
                },
            );
        }
    }

    /// Searches the data of a manifest, and its files of `shared_data`.
    pub(super) fn data(&mut self, manifest: &yaml::Document) {
        self.data_sections(manifest);
        for file in SecretFile::listed(manifest, shared::KEY).unwrap_or_default() {
            let path = self.locate(&file.written);
            let text = is_relative(&file.written)
                .then(|| self.read(&path))
                .flatten();
            match text.map(|text| yaml::read(&Source::new(&*path, text), &Limits::default())) {
                Some(Ok(document)) => self.data_sections(&document),
                Some(Err(_)) | None => {
                    self.site = file.site;
                    self.doubt(&[OF_DATA], format!("{} cannot be searched", file.written));
                }
            }
        }
    }

    fn data_sections(&mut self, document: &yaml::Document) {
        let sections = document.root().entries().unwrap_or_default();
        for section in sections.iter().filter(|section| &*section.key != "ccm") {
            section.value.each_scalar(&mut |scalar| {
                let mut ends = scalar.text().unwrap_or("").split(OF_DATA).skip(1);
                if ends.any(|after| after.trim_start().starts_with('(')) {
                    self.site = document.source().at(scalar.span);
                    self.need(OF_DATA);
                }
            });
        }
    }

    pub(super) fn text(&mut self, mut text: &str, syntax: Syntax) {
        if !syntax.is_delimited {
            return self.code(text, syntax.language);
        }
        while let Some((code, rest)) = next_code(text) {
            self.code(code, syntax.language);
            text = rest;
        }
    }

    fn code(&mut self, mut code: &str, mut language: Language) {
        while let Some(start) = code.find(is_of_name) {
            let (before, rest) = code.split_at(start);
            let (word, after) = split_name(rest);
            code = after;
            // Jet and Go templates can call a function without parentheses, but a word inside a
            // file name is not a call.
            let is_bare =
                language != Language::Expression && !before.ends_with(['"', '\'', '/', '-', '$']);
            if before.ends_with('.') || (!is_bare && !after.trim_start().starts_with('(')) {
                continue;
            }
            // In a pipeline the template name is piped in, so treat it as unknown.
            let is_piped = before.trim_end().ends_with('|') && !before.contains("||");
            let arguments = if is_piped { "" } else { after };
            if let Some(part) = Function::named(word).and_then(|function| function.part) {
                self.need(part);
            }
            match word {
                "jet" => {
                    self.need("jet");
                    self.call(arguments, Language::Jet);
                    // The argument may be an inline template, so scan the rest as jet.
                    language = Language::Jet;
                }
                // Skip Go's `template` action, which refers to a template defined in the same file.
                "template" if language != Language::Go => {
                    self.call(arguments, Language::Expression)
                }
                _ => {}
            }
        }
    }

    /// Follows the first argument of `template` or `jet`.
    fn call(&mut self, arguments: &str, language: Language) {
        let (name, rest) = first_argument(arguments).unwrap_or(("", "+"));
        let rest = rest.trim_start();
        let is_literal = rest.is_empty() || rest.starts_with([')', ',', '"', '}', '-']);
        // Further arguments of `jet` are delimiters.
        let is_delimited =
            language != Language::Jet || (is_literal && !rest.starts_with([',', '"']));
        let syntax = Syntax {
            language,
            is_delimited,
        };
        if !is_literal {
            let start = if rest.starts_with('+') { name } else { "" };
            self.templates(&format!("{start}{COMPUTED}"), syntax);
        } else if !name.contains(['{', '[', '<', '\n']) {
            self.templates(name, syntax);
        }
    }

    /// Queues a template or a folder of templates for the search. For a computed path, the whole
    /// folder is queued.
    pub(super) fn templates(&mut self, written: &str, syntax: Syntax) {
        let folder = literal_start(written).map(folder_of);
        if folder.is_some_and(|it| !self.stays_in(it, written)) {
            self.doubt(&OF_TEMPLATES, "the template is computed".into());
        } else if is_relative(written) {
            self.visit_later(
                self.locate(folder.unwrap_or(written)),
                Content::Templates(syntax),
            );
        } else if !written.is_empty() {
            self.doubt(
                &OF_TEMPLATES,
                "the template is not a file of the site".into(),
            );
        }
    }

    pub(super) fn template_file(&mut self, path: &str, mut syntax: Syntax) {
        if syntax.language == Language::Expression && path.ends_with(".jet") {
            syntax.language = Language::Jet;
            self.need("jet");
        }
        match self.read(path) {
            Some(text) => self.text(&text, syntax),
            None => self.doubt(&OF_TEMPLATES, format!("{path} cannot be read")),
        }
    }

    /// Searches a `resources_jet_file`.
    pub(super) fn printed_resources(&mut self, file: &str) {
        self.need("jet");
        let path = self.locate(file);
        let Some(template) = self.read(&path) else {
            return self.doubt_all(format!("{path} cannot be read"));
        };
        self.text(
            &template,
            Syntax {
                language: Language::Jet,
                is_delimited: true,
            },
        );
        let doubt = "a template prints the resources";
        match all_branches(&path, &template) {
            Ok(items) => {
                self.doubt(&[], format!("{doubt}, so all its branches are included"));
                self.items(&items);
            }
            Err(line) => self.doubt_all(format!(
                "{doubt}, and only a run can tell what {path}:{line} gives"
            )),
        }
    }
}

/// The text of all branches of a template, with [`COMPUTED`] for each value that it prints.
///
/// # Errors
/// The number of a line that may print YAML, or whose meaning depends on the branch before it.
fn join_branches(template: &str) -> Result<String, u32> {
    let mut text = String::new();
    // The indentation of the outermost item in each open branch, and in a branch that just ended.
    let (mut open, mut ended) = (Vec::new(), usize::MAX);
    // An `if` within a line chooses the text after it, so that text is computed too.
    let marked = format!("{COMPUTED}[[");
    for (number, line) in (1..).zip(template.lines()) {
        let outline = masked(&line.replace("[[", &marked), "[[", "]]");
        if !outline
            .chars()
            .all(|it| it == COMPUTED || it.is_whitespace())
        {
            let content = outline.trim_start();
            let indent = outline.len() - content.len();
            if !content.starts_with('#') && indent > core::mem::replace(&mut ended, usize::MAX) {
                // The line continues whichever item the branches chose.
                return Err(number);
            }
            if content.starts_with('-') {
                for least in &mut open {
                    *least = indent.min(*least);
                }
            }
            text += &outline;
        } else {
            for action in line.split("[[").skip(1) {
                match split_name(action.trim_start_matches(['-', ' '])) {
                    ("if" | "range", _) => open.push(usize::MAX),
                    ("end", _) => ended = ended.min(open.pop().unwrap_or(usize::MAX)),
                    ("else", _) => ended = ended.min(open.last().copied().unwrap_or(usize::MAX)),
                    (_, rest) if rest.trim_start().starts_with(":=") => {}
                    _ => return Err(number),
                }
            }
        }
        text.push('\n');
    }
    Ok(text)
}

/// The resources of all branches of a template.
///
/// # Errors
/// The number of the line at which the branches cannot be joined into one list of resources.
fn all_branches(path: &str, template: &str) -> Result<Items, u32> {
    let source = Source::new(path, join_branches(template)?);
    let line_of = |error: Error| error.sites().first().map_or(1, |it| it.position().line);
    let document = yaml::read(&source, &Limits::default()).map_err(line_of)?;
    let items = Items::printed(document.root(), &source).map_err(line_of)?;
    match items.list.iter().find(|it| is_unknown(it)) {
        Some(item) => Err(source.at(item.span).position().line),
        None if items.list.is_empty() => Err(1),
        None => Ok(items),
    }
}

/// Whether the parts of a printed resource cannot be told from its outline.
fn is_unknown(item: &Item) -> bool {
    // Branches on their own lines merge into one value with line breaks, or hide a default.
    let has_branches = |key| {
        let has_key = |map: &Node| map.get(key).is_some();
        text(item, key).contains('\n') || (has_key(&item.body) && item.defaults.iter().any(has_key))
    };
    let mut deciding = "name source url into engine health_checks".split(' ');
    has_computed_keys(&item.body)
        || item.defaults.iter().any(has_computed_keys)
        || deciding.any(has_branches)
}

/// Whether the property names of a resource or of its health checks are computed by a template.
fn has_computed_keys(node: &Node) -> bool {
    node.text().is_some_and(|it| it.contains(COMPUTED))
        || node
            .items()
            .unwrap_or_default()
            .iter()
            .any(has_computed_keys)
        || node.entries().unwrap_or_default().iter().any(|entry| {
            entry.key.contains(COMPUTED)
                || (&*entry.key == "health_checks" && has_computed_keys(&entry.value))
        })
}
