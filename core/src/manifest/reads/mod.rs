//! Finds the data and the files that a manifest can read, on any machine, without evaluating it.
//!
//! The search looks at words, in the same way for expressions, jet and Go templates. It is
//! conservative: code that it does not understand counts as reading all data. Examples are `Data`
//! without a member, and a template whose name is computed.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

mod expression;

use super::paths::{COMPUTED, folder_of, literal_start};
use super::{Document, Item, Resources};
use crate::host::{FileKind, Files};
use crate::render::variable_of;
use crate::render::without_texts;
use crate::text::folder::Folder;
use crate::text::functions::{Argument, Function};
use crate::text::path;
use crate::value::NameSet;
use crate::yaml::{Entry, Node};

/// The paths in `Data` that a manifest can read. Each includes everything below it, so the empty
/// path means all data.
#[derive(Clone, Debug, Default)]
pub(super) struct Reads(pub(super) BTreeSet<Vec<String>>);

impl Reads {
    /// Searches a manifest, and the templates in its directory that it names.
    pub(super) fn of(document: &Document, folder: &Folder, files: &dyn Files) -> Self {
        let mut search = Search::new(folder, files);
        search.manifest(document);
        while let Some((path, code)) = search.waiting.pop() {
            if search.reads.has(&[]) {
                break;
            }
            search.file(&path, code);
        }
        search.reads
    }

    /// Searches a file of data, also its texts in `[[ ]]`, which a resource may pass to `jet`.
    pub(super) fn of_data(root: &Node, files: &dyn Files) -> Self {
        let folder = Folder::default();
        let mut search = Search::new(&folder, files);
        search.node(root, Code::Property);
        search.reads
    }

    /// Whether anything at or below `path` was recorded.
    pub(super) fn has_below(&self, path: &[String]) -> bool {
        let next = self.0.range(path.to_vec()..).next();
        next.is_some_and(|next| next.starts_with(path))
    }

    /// Whether a part of the value at `path` is read, or a map around that value.
    pub(super) fn covers(&self, path: &[String]) -> bool {
        self.has_below(path) || (0..path.len()).any(|length| self.has(&path[..length]))
    }

    /// Whether exactly `path` was recorded as read, which covers all data below it.
    pub(super) fn has(&self, path: &[String]) -> bool {
        self.0.contains(path)
    }

    /// The keys that the manifest can read in the map at `path`, sorted.
    pub(super) fn keys_in(&self, path: &[String]) -> Vec<&str> {
        let (mut keys, mut from) = (Vec::new(), [path, &[String::new()]].concat());
        while let Some(next) = self.0.range(from.clone()..).next()
            && let Some([key, ..]) = next.strip_prefix(path)
        {
            keys.push(&**key);
            // Skip all paths below this key.
            from[path.len()] = [key, "\0"].concat();
        }
        keys
    }

    fn add_all(&mut self) {
        self.0.insert(Vec::new());
    }

    /// Records the data path in a member chain such as `.a?.b["c"]`, and returns the remaining
    /// text.
    fn members<'t>(&mut self, mut rest: &'t str) -> &'t str {
        let mut path = Vec::new();
        while let Some((name, after)) = member(rest) {
            // Stop at a method call, or at a name that is partly computed by a template.
            if after.starts_with('(') || after.starts_with("[[") {
                break;
            }
            path.push(name.into());
            rest = after;
        }
        self.0.insert(path);
        rest
    }

    /// Records the data path passed to `lookup`, up to the first component that is not a plain
    /// name.
    fn lookup<'t>(&mut self, arguments: &'t str) -> &'t str {
        let Some((path, rest)) = first_argument(arguments) else {
            self.add_all();
            return arguments;
        };
        let mut names: Vec<&str> = path.split(['.', '|']).collect();
        if rest.trim_start().starts_with('+') {
            names.pop();
        }
        let is_plain =
            |name: &&str| !name.is_empty() && name.chars().all(|it| is_of_name(it) || it == '-');
        let mut names = names.into_iter().take_while(is_plain);
        if matches!(names.next(), Some("data" | "Data") | None) {
            self.0.insert(names.map(String::from).collect());
        }
        rest
    }
}

/// Parses a leading `.a`, `?.a` or `["a"]` into the member name and the remaining text.
fn member(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_prefix('?').unwrap_or(text);
    if let Some(index) = text.strip_prefix('[').or(text.strip_prefix(".[")) {
        let (name, rest) = quoted(index)?;
        return Some((name, rest.strip_prefix(']')?));
    }
    Some(split_name(text.strip_prefix('.')?)).filter(|(name, _)| !name.is_empty())
}

/// Which parts of a text are expressions or actions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Code {
    /// Only the parts in `{{ }}` and `${ }` can name files: the text is in the manifest itself.
    Property,
    /// Only the parts between the usual delimiters.
    Delimited,
    /// Any part may be code: the text is a condition, or has custom delimiters.
    Anywhere,
    /// Like `Anywhere`, for a `resources_jet_file`. If that file mentions a scaffold, it counts as
    /// reading all data.
    Resources,
}

/// What an expression does with a path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Use {
    Read,
    /// The file is read under a condition.
    MaybeRead,
    /// The file is only tested with `fileExists`.
    Tested,
    /// The path is a pattern of `glob`.
    Listed {
        is_required: bool,
    },
}

/// A search through the texts of a manifest, and the templates that they name.
pub(super) struct Search<'a> {
    reads: Reads,
    folder: &'a Folder,
    files: &'a dyn Files,
    seen: NameSet,
    /// Files and directories of templates that are yet to be searched.
    waiting: Vec<(String, Code)>,
    /// The file paths found so far, such as arguments of file functions. `None` if this search does
    /// not collect paths.
    paths: Option<Vec<(String, Use)>>,
    /// Whether the current file has its own delimiters, so that its plain text is searched too.
    is_maybe_text: bool,
    /// The names in all code so far, if they are collected: see [`add_words`].
    pub(super) words: Option<NameSet>,
}

impl<'a> Search<'a> {
    fn new(folder: &'a Folder, files: &'a dyn Files) -> Self {
        Self {
            reads: Reads::default(),
            folder,
            files,
            seen: NameSet::default(),
            waiting: Vec::new(),
            paths: None,
            is_maybe_text: false,
            words: None,
        }
    }

    /// A search that also notes paths, for [`Search::take_paths`].
    pub(super) fn for_paths(folder: &'a Folder, files: &'a dyn Files) -> Self {
        Self {
            paths: Some(Vec::new()),
            ..Self::new(folder, files)
        }
    }

    /// Searches the waiting templates, and returns the paths found since the last call.
    pub(super) fn take_paths(&mut self) -> Vec<(String, Use)> {
        let in_manifest = self.paths.as_ref().map_or(0, Vec::len);
        while let Some((path, code)) = self.waiting.pop() {
            self.is_maybe_text = code == Code::Anywhere;
            self.file(&path, code);
        }
        self.is_maybe_text = false;
        let mut paths = self.paths.replace(Vec::new()).unwrap_or_default();
        // Treat reads in template files as conditional, since the call may be inside an `if`.
        for (_, usage) in paths.iter_mut().skip(in_manifest) {
            match usage {
                Use::Read => *usage = Use::MaybeRead,
                Use::Listed { is_required } => *is_required = false,
                Use::MaybeRead | Use::Tested => {}
            }
        }
        paths
    }

    /// Queues a template for the search. For a computed path, queues all templates in its folder.
    pub(super) fn templates(&mut self, written: &str) {
        let name = literal_start(written).map_or(written, folder_of);
        if !name.trim_matches(['.', '/']).is_empty() {
            self.template(name, Code::Delimited);
        }
    }

    pub(super) fn messages(&mut self, document: &Document) {
        for message in [&document.pre_message, &document.post_message]
            .into_iter()
            .flatten()
        {
            self.text(&message.text, Code::Property);
        }
    }

    fn manifest(&mut self, document: &Document) {
        self.messages(document);
        match &document.resources {
            Resources::Inline(items) => items.list.iter().for_each(|item| self.item(item)),
            Resources::Jet { file, .. } => match self.folder.find_below(file) {
                Ok(path) => self.follow(path, Code::Resources),
                Err(_) => self.reads.add_all(),
            },
        }
    }

    pub(super) fn item(&mut self, item: &Item) {
        self.text(item.name.as_deref().unwrap_or(""), Code::Property);
        let maps = || [&item.body].into_iter().chain(&item.defaults);
        let property = |key| maps().find_map(|map| map.get(key));
        let is_verbatim = property("template").and_then(Node::text) == Some("false");
        for entry in maps().filter_map(Node::entries).flatten() {
            if !(is_verbatim && self.paths.is_some() && matches!(&*entry.key, "content" | "values"))
            {
                self.entry(entry, Code::Property);
            }
        }
        // Search the templates of a scaffold. A scaffold with its own `data` cannot read the
        // manifest's data, so it is searched only when collecting file paths.
        if &*item.kind == SCAFFOLD
            && (property("data").is_none() || self.paths.is_some())
            && let Some(source) = property("source").and_then(Node::text)
        {
            match property("left_delimiter").or(property("right_delimiter")) {
                Some(_) => self.template(source, Code::Anywhere),
                None if self.paths.is_some() => self.templates(source),
                None => self.template(source, Code::Delimited),
            }
        }
    }

    /// Searches a YAML node. The nesting limit of documents bounds the recursion.
    fn node(&mut self, node: &Node, code: Code) {
        self.text(node.text().unwrap_or(""), code);
        for item in node.items().unwrap_or_default() {
            self.node(item, code);
        }
        for entry in node.entries().unwrap_or_default() {
            self.entry(entry, code);
        }
    }

    fn entry(&mut self, entry: &Entry, code: Code) {
        self.text(&entry.key, Code::Property);
        if let (Some(paths), "gossfile") = (&mut self.paths, &*entry.key) {
            for rules in entry.value.entries().unwrap_or_default() {
                let file = rules.value.get("file").and_then(Node::text);
                // Treat a glob as a computed path, so that the folder before the `*` is sent.
                paths.push((
                    file.unwrap_or(&rules.key).replace('*', "${"),
                    Use::MaybeRead,
                ));
            }
        }
        let is_condition = &*entry.key == "control";
        self.node(
            &entry.value,
            if is_condition { Code::Anywhere } else { code },
        );
    }

    /// Queues a template for the search. A template with an absolute path may differ on the target,
    /// so it counts as reading all data.
    fn template(&mut self, name: &str, code: Code) {
        if name.starts_with(['/', '~']) {
            return self.reads.add_all();
        }
        self.follow(self.folder.locate(name), code);
    }

    fn follow(&mut self, path: String, code: Code) {
        if self.seen.len() == MOST_FILES {
            self.reads.add_all();
        } else if self.seen.insert(format!("{} {path}", code as u8).into()) {
            self.waiting.push((path, code));
        }
    }

    /// Searches a file or a directory. An unreadable path counts as reading all data, since an
    /// earlier resource may create it.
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
            // Treat a binary file as empty, since it cannot be a template.
            self.text(core::str::from_utf8(&bytes).unwrap_or(""), code);
        } else {
            self.reads.add_all();
        }
    }

    fn text(&mut self, text: &str, code: Code) {
        if code == Code::Resources && text.contains(SCAFFOLD) {
            self.reads.add_all();
        }
        // Inside `range` and `with`, the dot is the value of the block, and not the root.
        let has_own_dot = text.contains("range") || text.contains("with");
        let mut rest = text;
        if matches!(code, Code::Anywhere | Code::Resources) {
            self.code(core::mem::take(&mut rest), has_own_dot);
        }
        // A search for data also looks into `[[ ]]`, since `jet(Item)` may render such a text.
        let is_without_jet = code == Code::Property && self.paths.is_some();
        let pairs = if is_without_jet { &PAIRS[..2] } else { &PAIRS };
        while let Some((code, after)) = next_between(pairs, rest) {
            self.code(code, has_own_dot);
            rest = after;
        }
    }

    fn code(&mut self, code: &str, has_own_dot: bool) {
        if let Some(words) = &mut self.words {
            add_words(code, words);
        }
        let is_call =
            code.contains("render") || code.contains("template") || code.contains("include");
        let is_root = |word: &str| word == "$" || (word == "." && !has_own_dot);
        let mut words =
            code.split(|letter: char| letter.is_whitespace() || "()[]{},|".contains(letter));
        if code.contains("$env") || (!is_call && words.any(is_root)) {
            self.reads.add_all();
        }
        let mut rest = code;
        while let Some(start) = rest.find(is_of_name) {
            let (word, after) = split_name(rest.get(start..).unwrap_or(""));
            let function = Function::named(word);
            if self.paths.is_some()
                && let Some(function) = function.filter(|function| function.takes_path())
            {
                let before = code
                    .get(..code.len() - word.len() - after.len())
                    .unwrap_or("");
                self.path(function, before.trim(), after);
            }
            rest = match function.map(|function| function.argument) {
                Some(Argument::Key) => self.reads.lookup(after),
                Some(Argument::Template) => self.call(word, after),
                None if matches!(word, "Data" | "data") => self.reads.members(after),
                _ => after,
            };
        }
    }

    /// Notes the path in the first argument of a function. `before` is the code before its name.
    fn path(&mut self, function: &Function, before: &str, arguments: &str) {
        let is_call = arguments.starts_with('(');
        // Plain text must not send every file that it matches. A target refuses a missed pattern.
        if function.argument == Argument::Pattern && (self.is_maybe_text || !may_call(before)) {
            return;
        }
        let piped = before.strip_suffix('|').filter(|rest| !rest.ends_with('|'));
        let arguments = match piped {
            Some(value) => last_string(value.trim_end()).unwrap_or(""),
            // jet also has the form `fileExists: "path"`.
            None if before.is_empty() || before.trim_end_matches('-').ends_with("[[") => {
                arguments.strip_prefix(':').unwrap_or(arguments)
            }
            None => arguments,
        };
        let path = match first_argument(arguments) {
            Some((start, rest)) if rest.trim_start().starts_with('+') => {
                format!("{start}{COMPUTED}")
            }
            Some((path, _)) => path.into(),
            None if is_call || piped.is_some() => COMPUTED.into(),
            // Go calls a function without parentheses. No variable is likely to have this name.
            None if function.name == "fileExists" && !before.ends_with('.') => COMPUTED.into(),
            None => return,
        };
        let mut is_required = is_call && before.is_empty();
        if function.argument == Argument::Template {
            // Ignore an argument that is an inline template rather than a path.
            if path.contains(['{', '[', '<', '\n']) {
                return;
            }
            is_required &= crate::render::is_template_name(&path)
                || (path.contains(['/', '.']) && !path.contains([' ', COMPUTED]));
            self.templates(&path);
        }
        let usage = match function.argument {
            Argument::TestedFile => Use::Tested,
            Argument::Pattern => Use::Listed { is_required },
            _ if is_required => Use::Read,
            _ => Use::MaybeRead,
        };
        self.paths.get_or_insert_default().push((path, usage));
    }

    /// Queues the file named in a call to `template` or `jet`, and returns the text that remains to
    /// be scanned. A computed name counts as reading all data.
    fn call<'t>(&mut self, function: &str, arguments: &'t str) -> &'t str {
        match first_argument(arguments) {
            Some((_, rest)) if rest.trim_start().starts_with(['+', '|']) => self.reads.add_all(),
            // The argument is an inline template, so keep scanning it as part of this code.
            Some((text, _)) if text.contains(['{', '[', '<']) => return arguments,
            // Go's `template` action names a template defined in the same file, not another file.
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

/// Whether a name after this code can be a function: it is not a member, nor in a string.
fn may_call(before: &str) -> bool {
    let openers = PAIRS.iter().filter_map(|(opener, _)| before.rfind(opener));
    let action = &before[openers.max().unwrap_or(0)..];
    let is_code = |start: &str| without_texts(&[start, "("].concat()).ends_with('(');
    // The last opener starts a further action of the line, unless it is in a string itself.
    !before.ends_with(['.', '$']) && (is_code(action) || is_code(before))
}

/// Adds the names in `code`. A member of a variable is added only with that variable, as in
/// `facts.rack`, and then so is its whole path.
pub(super) fn add_words(code: &str, words: &mut NameSet) {
    // A `-` is a part of a name in `lookup`, and an operator elsewhere.
    for marks in [".?", ".?-"] {
        for path in code.split(|letter| !is_of_name(letter) && !marks.contains(letter)) {
            let mut names: Vec<&str> = path
                .split(['.', '?'])
                .filter(|name| !name.is_empty())
                .collect();
            if let [first, member, ..] = names[..]
                && let Some(root) = variable_of(first)
            {
                words.add(&[root, member].join("."));
                names[0] = root;
                words.add(&names.join("."));
                names.drain(..2);
            }
            for name in names {
                words.add(name);
            }
        }
    }
}

/// The next expression or action, and the text after it. The languages end code by different rules,
/// so the result extends to the last closing delimiter of the line in which it ends.
pub(super) fn next_code(text: &str) -> Option<(&str, &str)> {
    next_between(&PAIRS, text)
}

fn next_between<'t>(pairs: &[(&str, &str)], text: &'t str) -> Option<(&'t str, &'t str)> {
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

pub(super) fn is_of_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

pub(super) fn split_name(text: &str) -> (&str, &str) {
    text.split_at(text.find(|it| !is_of_name(it)).unwrap_or(text.len()))
}

/// Splits off a function's first argument if it is a quoted string. The opening parenthesis is
/// optional, as in Go templates.
pub(super) fn first_argument(text: &str) -> Option<(&str, &str)> {
    let text = text.trim_start();
    quoted(text.strip_prefix('(').unwrap_or(text).trim_start())
}

/// The quoted string at the end of `text`, with its quotes, unless it is joined to something.
fn last_string(text: &str) -> Option<&str> {
    let quote = text
        .chars()
        .next_back()
        .filter(|mark| "'\"`".contains(*mark))?;
    let (before, string) = text.split_at(text.strip_suffix(quote)?.rfind(quote)?);
    (!before.trim_end().ends_with('+')).then_some(string)
}

/// Splits a leading quoted string into its content and the remaining text. `None` if the string
/// contains an escape.
fn quoted(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|it| "'\"`".contains(*it))?;
    let found = text.get(1..)?.split_once(quote);
    found.filter(|(inner, _)| !inner.contains('\\'))
}

/// The delimiters of expressions, and then those of jet.
const PAIRS: [(&str, &str); 3] = [("{{", "}}"), ("${", "}"), ("[[", "]]")];

/// The type whose `source` is a directory of templates.
const SCAFFOLD: &str = "scaffold";

/// The maximum size in bytes of a template that is searched.
pub(super) const LARGEST: u64 = 4 << 20;
pub(super) const MOST_FILES: usize = 10_000;
