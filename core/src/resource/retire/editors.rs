//! Finds the resources that rely on a dropped part of a file, such as a `mount` that has found its
//! entry in a dropped `line`. After the run, they would not put that part back. Also finds the
//! lines that such resources need of a file which the site used to write as a whole.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Dropped, Finder, Site, Table, grants_access};
use crate::render::{Env, World};
use crate::resource::system::text_file;
use crate::resource::things::{LINE, TEXT, Things, key, path_key};
use crate::resource::types::{file::File, line::Line, link::Link};
use crate::resource::{Ready, Resource};
use crate::text::lines;
use crate::value::{Map, NameMap, NameSet, Value};
use crate::yaml::Node;

/// The resources that have had their turn, and edit a file or write through a symlink.
#[derive(Default)]
pub(super) struct Editors {
    /// Those whose files are not yet known. Most runs drop nothing, and never ask.
    waiting: Vec<Ready>,
    /// For each file without symlinks, the resources with their own spelling of it.
    by_file: NameMap<Vec<(String, Ready)>>,
    /// The paths of the whole files that may only get their first content from the site.
    seeded: NameSet,
}

impl Editors {
    pub(super) fn add(&mut self, resource: &Ready) {
        let Ready { kind, common, .. } = resource;
        let is_whole = matches!(kind.name, File::NAME | Link::NAME) && !common.gives("into");
        if !is_whole || common.gives("follow") {
            self.waiting.push(resource.clone());
        }
        if is_whole && common.gives("replace") {
            self.seeded.add(&common.name);
        }
    }

    /// Finds the files of the resources, and names those behind a named symlink.
    pub(super) fn find_files(&mut self, things: &mut Things, finder: &Finder<'_>) {
        for resource in core::mem::take(&mut self.waiting) {
            let (writes, mut last) = (resource.writes(finder.cache, finder.host), String::new());
            let is_of_file = matches!(resource.kind.name, File::NAME | Line::NAME);
            for path in writes.files() {
                let real = finder.target(path);
                // The symlinks of other types are what they write, as that which enables a service.
                if is_of_file && things.is_named(&path_key(path)) {
                    things.names(&real);
                }
                // The symlinks on the way follow the path that the resource knows.
                if real != last {
                    let editor = (path.into(), resource.clone());
                    self.by_file.or_default(&real).push(editor);
                    last = real;
                }
            }
        }
    }
}

impl Site {
    /// The `type#name` of a resource that holds now, and would not hold after the retirement of
    /// `thing`.
    pub(crate) fn relying_on(&self, thing: &Dropped, finder: &Finder<'_>) -> Option<String> {
        let (table, host) = (Table::named(&thing.entry.kind), finder.host);
        if thing.found.is_whole_file || table.joins || self.editors.by_file.is_empty() {
            return None;
        }
        // The retirement itself reports why it cannot be built.
        let planned = (table.retirement)(thing, &[], self, finder).ok()?;
        let world = World::new(Value::Null, Value::Null, Map::new());
        let retirement = planned.resolve(&Env::new(&world, host)).ok()?;
        let writes = retirement.writes(finder.cache, host);
        writes.files().find_map(|path| {
            let real = finder.target(path);
            // The keys have decided between equal forms, of which a file may have thousands.
            let is_other =
                |(own, editor): &&(String, Ready)| own != path || form(editor) != form(&retirement);
            let mut others = self
                .editors
                .by_file
                .get(&real)?
                .iter()
                .filter(is_other)
                .peekable();
            others.peek()?;
            let old = text_file::read(&real, host).ok()?;
            let new = retirement.edited(path, &old, Some(host))?;
            let relying = others.find(|editor| is_undone(editor, &old, &new, finder));
            relying.map(|(_, editor)| editor.id())
        })
    }

    /// The lines of a file of keys, sudo, doas or ssh that its editors would also write into an empty
    /// file. `None` for any other file, and if that cannot be told.
    pub(crate) fn lines_in_use(&self, path: &str, finder: &Finder<'_>) -> Option<String> {
        let (
            real,
            Editors {
                by_file, seeded, ..
            },
        ) = (finder.target(path), &self.editors);
        let editors = by_file.get(&real)?;
        if !grants_access(path, finder) || seeded.iter().any(|it| finder.target(it) == real) {
            return None;
        }
        let edit = |old: Vec<u8>, (path, editor): &(String, Ready)| {
            editor.edited(path, &old, Some(finder.host))
        };
        let mut written = NameSet::default();
        for line in lines::split(&editors.iter().try_fold(Vec::new(), edit)?) {
            written.add(lines::text(line).trim());
        }
        // Another site may name a line too.
        let is_in_use = |line: &&[u8]| {
            let text = lines::text(line);
            written.contains(text.trim()) || self.things.is_named(&key(&[&real, LINE, TEXT, &text]))
        };
        let old = text_file::read(&real, finder.host).ok()?;
        let new: Vec<u8> = lines::split(&old)
            .filter(is_in_use)
            .flatten()
            .copied()
            .collect();
        let is_enough = !editors
            .iter()
            .any(|editor| is_undone(editor, &old, &new, finder));
        String::from_utf8(new).ok().filter(|_| is_enough)
    }
}

/// Whether a resource holds with the `old` content of its file, but not with the `new` one.
fn is_undone(
    (path, editor): &(String, Ready),
    old: &[u8],
    new: &[u8],
    finder: &Finder<'_>,
) -> bool {
    let holds = |content: &[u8]| {
        editor.edited(path, content, Some(finder.host)).as_deref() == Some(content)
    };
    !holds(new) && holds(old)
}

/// The type of a resource, and the kind of part that it edits.
fn form(resource: &Ready) -> (&str, Option<&str>) {
    let part = resource.common.node("into").and_then(Node::text);
    (resource.kind.name, part)
}
