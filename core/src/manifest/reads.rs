//! Finds the data that a manifest can read, on any machine, without evaluating it.
//!
//! The search is by words, in all three languages alike, and errs on one side: what it does not
//! understand may read everything. `Data` without a member does, and so does a template whose name
//! is computed.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Document, Item, Resources};
use crate::host::{FileKind, Files};
use crate::text::folder::Folder;
use crate::text::path;
use crate::yaml::Node;

/// Paths in `Data`. Each stands for everything below it, so the empty path stands for all data.
#[derive(Default)]
pub(super) struct Reads(BTreeSet<Vec<String>>);

impl Reads {
    /// Searches a manifest, and the templates in its directory that it names.
    pub(super) fn of(document: &Document, folder: &Folder, files: &dyn Files) -> Self {
        let mut search = Search {
            reads: Self::default(),
            folder,
            files,
            seen: BTreeSet::new(),
            waiting: Vec::new(),
        };
        search.manifest(document);
        while let Some((path, code)) = search.waiting.pop() {
            if search.reads.has(&[]) {
                break;
            }
            search.file(&path, code);
        }
        search.reads
    }

    /// Whether this path is read with everything below it.
    pub(super) fn has(&self, path: &[String]) -> bool {
        self.0.contains(path)
    }

    /// The keys that are read in the map at a path.
    pub(super) fn keys_in(&self, path: &[String]) -> BTreeSet<&str> {
        let below = self.0.range(path.to_vec()..);
        let below = below.map_while(|it| it.strip_prefix(path));
        below.filter_map(|rest| Some(&**rest.first()?)).collect()
    }

    fn add_all(&mut self) {
        self.0.insert(Vec::new());
    }
}

/// Which parts of a text are expressions or actions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Code {
    /// Those between the usual delimiters.
    Delimited,
    /// Any part may be: it is a condition, or has other delimiters.
    Anywhere,
    /// The same for a template that prints resources.
    Resources,
}

struct Search<'a> {
    reads: Reads,
    folder: &'a Folder,
    files: &'a dyn Files,
    seen: BTreeSet<(String, Code)>,
    /// Files and directories of templates that are yet to be searched.
    waiting: Vec<(String, Code)>,
}

impl Search<'_> {
    fn manifest(&mut self, document: &Document) {
        for message in [&document.pre_message, &document.post_message]
            .into_iter()
            .flatten()
        {
            self.text(&message.text, Code::Delimited);
        }
        match &document.resources {
            Resources::Inline(items) => items.list.iter().for_each(|item| self.item(item)),
            Resources::Jet { file, .. } => match self.folder.find_below(file) {
                Ok(path) => self.follow(path, Code::Resources),
                Err(_) => self.reads.add_all(),
            },
        }
    }

    fn item(&mut self, item: &Item) {
        self.text(item.name.as_deref().unwrap_or(""), Code::Delimited);
        let maps = || [&item.body].into_iter().chain(&item.defaults);
        maps().for_each(|map| self.node(map, Code::Delimited));
        let property = |key| maps().find_map(|map| map.get(key));
        // With `data`, the templates do not see that of the manifest.
        if &*item.kind == SCAFFOLD
            && property("data").is_none()
            && let Some(source) = property("source").and_then(Node::text)
        {
            match property("left_delimiter").or(property("right_delimiter")) {
                Some(_) => self.template(source, Code::Anywhere),
                None => self.template(source, Code::Delimited),
            }
        }
    }

    /// The depth of the recursion is limited by that of documents.
    fn node(&mut self, node: &Node, code: Code) {
        self.text(node.text().unwrap_or(""), code);
        for item in node.items().unwrap_or_default() {
            self.node(item, code);
        }
        for entry in node.entries().unwrap_or_default() {
            self.text(&entry.key, Code::Delimited);
            let is_condition = &*entry.key == "control";
            self.node(
                &entry.value,
                if is_condition { Code::Anywhere } else { code },
            );
        }
    }

    /// Follows the name of a template. An absolute one may differ on the machine.
    fn template(&mut self, name: &str, code: Code) {
        if name.starts_with(['/', '~']) {
            return self.reads.add_all();
        }
        self.follow(self.folder.locate(name), code);
    }

    fn follow(&mut self, path: String, code: Code) {
        if self.seen.len() == MOST_FILES {
            self.reads.add_all();
        } else if self.seen.insert((path.clone(), code)) {
            self.waiting.push((path, code));
        }
    }

    /// Searches a file or a directory. One that cannot be read may be made by an earlier resource.
    fn file(&mut self, path: &str, code: Code) {
        let kind = self
            .files
            .stat_target(path)
            .ok()
            .flatten()
            .map(|it| it.kind);
        if kind == Some(FileKind::Directory)
            && let Ok(names) = self.files.list(path)
        {
            for name in names {
                self.follow(path::join(&[path, &name]), code);
            }
        } else if kind == Some(FileKind::Regular)
            && let Ok(bytes) = self.files.read(path, LARGEST)
        {
            // A binary file is not a template.
            self.text(core::str::from_utf8(&bytes).unwrap_or(""), code);
        } else {
            self.reads.add_all();
        }
    }

    fn text(&mut self, text: &str, code: Code) {
        if code == Code::Resources && text.contains(SCAFFOLD) {
            self.reads.add_all();
        }
        // In these blocks, the dot is a value that was named.
        let has_own_dot = text.contains("range") || text.contains("with");
        let mut rest = text;
        if code != Code::Delimited {
            self.code(core::mem::take(&mut rest), has_own_dot);
        }
        while let Some((code, after)) = next_code(rest) {
            self.code(code, has_own_dot);
            rest = after;
        }
    }

    fn code(&mut self, code: &str, has_own_dot: bool) {
        let is_call =
            code.contains("render") || code.contains("template") || code.contains("include");
        let is_root = |word: &str| word == "$" || word == "." && !has_own_dot;
        let mut words =
            code.split(|letter: char| letter.is_whitespace() || "()[]{},|".contains(letter));
        if code.contains("$env") || !is_call && words.any(is_root) {
            self.reads.add_all();
        }
        let mut rest = code;
        while let Some(start) = rest.find(is_of_name) {
            let (word, after) = split_name(rest.get(start..).unwrap_or(""));
            rest = match word {
                "Data" | "data" => self.members(after),
                "lookup" => self.lookup(after),
                "template" | "jet" => self.call(word, after),
                _ => after,
            };
        }
    }

    /// Reads `.a?.b["c"]`, and returns what follows.
    fn members<'t>(&mut self, mut rest: &'t str) -> &'t str {
        let mut path = Vec::new();
        while let Some((name, after)) = member(rest) {
            // A method, or a name that a template completes.
            if after.starts_with('(') || after.starts_with("[[") {
                break;
            }
            path.push(name.into());
            rest = after;
        }
        self.reads.0.insert(path);
        rest
    }

    /// Reads the path of `lookup`, as far as it has only plain names.
    fn lookup<'t>(&mut self, arguments: &'t str) -> &'t str {
        let Some((path, rest)) = first_argument(arguments) else {
            self.reads.add_all();
            return arguments;
        };
        let mut names: Vec<&str> = path.split('.').collect();
        if rest.trim_start().starts_with('+') {
            names.pop();
        }
        let is_plain =
            |name: &&str| !name.is_empty() && name.chars().all(|it| is_of_name(it) || it == '-');
        let mut names = names.into_iter().take_while(is_plain);
        if matches!(names.next(), Some("data" | "Data") | None) {
            self.reads.0.insert(names.map(String::from).collect());
        }
        rest
    }

    /// Follows the argument of `template` or `jet`.
    fn call<'t>(&mut self, function: &str, arguments: &'t str) -> &'t str {
        match first_argument(arguments) {
            Some((_, rest)) if rest.trim_start().starts_with(['+', '|']) => self.reads.add_all(),
            // The text of a template is searched as a part of this code.
            Some((text, _)) if text.contains(['{', '[', '<']) => return arguments,
            // The action of Go names a template of the same file.
            Some((_, rest))
                if function == "template" && !arguments.trim_start().starts_with('(') =>
            {
                return rest;
            }
            Some((name, rest)) => {
                let has_delimiters = rest.trim_start().starts_with([',', '"']);
                self.template(
                    name,
                    if has_delimiters {
                        Code::Anywhere
                    } else {
                        Code::Delimited
                    },
                );
                return rest;
            }
            None => self.reads.add_all(),
        }
        arguments
    }
}

/// The next expression or action, and the text after it. The languages differ in what ends it, so it
/// goes on to the last end in that line.
fn next_code(text: &str) -> Option<(&str, &str)> {
    let pairs = [("{{", "}}"), ("[[", "]]"), ("${", "}")];
    let (start, close) = text.match_indices(['{', '[', '$']).find_map(|(at, _)| {
        let (_, close) = pairs
            .iter()
            .find(|(open, _)| text.get(at..at + 2) == Some(open))?;
        Some((at + 2, *close))
    })?;
    let rest = text.get(start..)?;
    let first = end_of_code(rest, close).unwrap_or(rest.len());
    let line = rest
        .get(first..)?
        .find('\n')
        .map_or(rest.len(), |end| first + end);
    let ends = pairs
        .iter()
        .filter_map(|(_, close)| rest.get(..line)?.rfind(close));
    rest.split_at_checked(ends.fold(first, usize::max))
}

/// The position of the first `close` outside of quotes and brackets.
fn end_of_code(code: &str, close: &str) -> Option<usize> {
    let (mut depth, mut quote) = (0_usize, None);
    let mut bytes = code.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match (quote, byte) {
            (Some(b'"' | b'\''), b'\\') => _ = bytes.next(),
            (Some(mark), _) => quote = quote.filter(|_| byte != mark),
            (None, b'"' | b'\'' | b'`') => quote = Some(byte),
            (None, b'{' | b'[') => depth += 1,
            (None, b'}' | b']') if depth == 0 && code.get(at..)?.starts_with(close) => {
                return Some(at);
            }
            (None, b'}' | b']') => depth = depth.saturating_sub(1),
            (None, _) => {}
        }
    }
    None
}

fn is_of_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

fn split_name(text: &str) -> (&str, &str) {
    text.split_at(text.find(|it| !is_of_name(it)).unwrap_or(text.len()))
}

/// The name in `.a`, `?.a` or `["a"]` at the start of a text, and the rest.
fn member(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_prefix('?').unwrap_or(text);
    if let Some(index) = text.strip_prefix('[') {
        let (name, rest) = quoted(index)?;
        return Some((name, rest.strip_prefix(']')?));
    }
    Some(split_name(text.strip_prefix('.')?)).filter(|(name, _)| !name.is_empty())
}

/// The text in quotes after the name of a function, and the rest. Go needs no parenthesis.
fn first_argument(text: &str) -> Option<(&str, &str)> {
    let text = text.trim_start();
    quoted(text.strip_prefix('(').unwrap_or(text).trim_start())
}

/// The text between the quotes at the start, and the rest. `None` if it has an escape.
fn quoted(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|it| "'\"`".contains(*it))?;
    let found = text.get(1..)?.split_once(quote);
    found.filter(|(inner, _)| !inner.contains('\\'))
}

/// The type whose `source` is a directory of templates.
const SCAFFOLD: &str = "scaffold";

/// The largest template that is searched, and the most files.
const LARGEST: u64 = 4 << 20;
const MOST_FILES: usize = 10_000;
