//! Finds the resources that rely on a dropped part of a file, such as a `mount` that has found its
//! entry in a dropped `line`. After the run, they would not put that part back.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Dropped, Finder, Site, Table};
use crate::render::{Env, World};
use crate::resource::system::text_file;
use crate::resource::things::{Things, path_key};
use crate::resource::types::{file::File, line::Line, link::Link};
use crate::resource::{Ready, Resource};
use crate::value::{Map, NameMap, Value};
use crate::yaml::Node;

/// The resources that have had their turn, and edit a file or write through a symlink.
#[derive(Default)]
pub(super) struct Editors {
    /// Those whose files are not yet known. Most runs drop nothing, and never ask.
    waiting: Vec<Ready>,
    /// For each file without symlinks, the resources with their own spelling of it.
    by_file: NameMap<Vec<(String, Ready)>>,
}

impl Editors {
    pub(super) fn add(&mut self, resource: &Ready) {
        let Ready { kind, common, .. } = resource;
        let is_whole = matches!(kind.name, File::NAME | Link::NAME) && !common.gives("into");
        if !is_whole || common.gives("follow") {
            self.waiting.push(resource.clone());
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
            let relies = |(path, editor): &&(String, Ready)| {
                let holds = |content: &[u8]| {
                    editor.edited(path, content, Some(host)).as_deref() == Some(content)
                };
                !holds(&new) && holds(&old)
            };
            others.find(relies).map(|(_, editor)| editor.id())
        })
    }
}

/// The type of a resource, and the kind of part that it edits.
fn form(resource: &Ready) -> (&str, Option<&str>) {
    let part = resource.common.node("into").and_then(Node::text);
    (resource.kind.name, part)
}
