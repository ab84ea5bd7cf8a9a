//! Finds resources that undo each other, so that every run changes the machine.
//!
//! Each type describes its desired state with the types in `desired_state`. Values are compared
//! through an index. Edits to the same file are simulated in memory: they conflict if the first
//! resource would change the output of the second. `run` decides which resources of a run are
//! compared.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Ready;
use super::system::managed::with_parents;
use crate::error::Lint;
use crate::host::Files;
use crate::resource::system::privacy;
use crate::text::modes::STICKY;
use crate::text::path;
use crate::value::{NameMap, NameSet, PathMap};

mod desired_state;
mod paths;
mod postponed;
mod private_files;
mod run;

pub(crate) use desired_state::DesiredState;
use desired_state::{ACCOUNTS, Detail, Setting, Want};
pub(crate) use desired_state::{BLOCK, Copied, Edit};
use paths::NeededPaths;
use postponed::Postponed;
pub(crate) use run::RunConflicts;

/// An index of the desired state of all resources added so far. Resources are identified by their
/// position.
#[derive(Debug, Default)]
pub(crate) struct Conflicts {
    /// Each resource, and whether its sources can be read.
    resources: Vec<(Ready, bool)>,
    /// The latest desired value of each setting.
    values: NameMap<Desired>,
    lists: NameMap<List>,
    present: NeededPaths,
    /// The whole files of which only the path is recorded so far: see [`DesiredState::postpones`].
    postponed: PathMap<Option<Postponed>>,
    absent: NameMap<usize>,
    /// The target of each symlink, as an absolute path.
    links: NameMap<String>,
    files: NameMap<File>,
    /// The resources that edit any file in a directory.
    directories: NameMap<Vec<Editor>>,
    /// The resources that set the owner or the group of a tree, keyed by the path, a newline, and
    /// `the owner` or `the group`.
    trees: NameMap<usize>,
    /// The total bytes of whole-file content on which edits have been simulated.
    tried: usize,
}

/// An earlier resource that the latest resource undoes.
pub(crate) struct Conflict {
    /// The index of the earlier resource, in the order in which the resources were added.
    pub(crate) earlier: usize,
    /// The part of the warning that follows the name of the earlier resource.
    text: String,
    /// The path of the conflict, if that is about a whole file or its attributes.
    path: String,
    /// Whether the latest resource gives that path other content.
    replaces: bool,
    /// Whether the earlier resource is a copy, which skips the path if it knows of the latest one.
    pub(crate) is_avoided: bool,
}

impl Conflict {
    fn new(earlier: usize, text: String) -> Self {
        Self {
            earlier,
            text,
            path: String::new(),
            replaces: false,
            is_avoided: false,
        }
    }
}

/// The value that a resource gives to a setting.
#[derive(Debug)]
struct Desired {
    value: String,
    resource: usize,
    /// See [`Setting::spares_sticky`].
    spares_sticky: bool,
    /// See [`Setting::spares_private`].
    spares_private: bool,
}

impl Desired {
    /// Whether the resource changes nothing if it finds the value of `other`.
    fn accepts(&self, other: &Self) -> bool {
        let is_sticky = |mode: u32| mode & STICKY != 0;
        let is_kept = |found: u32| {
            let own = self.value.parse();
            own.is_ok_and(|own| privacy::over_file(own, found) == found)
        };
        self.value == other.value
            || (self.spares_sticky && other.value.parse().is_ok_and(is_sticky))
            || (self.spares_private && other.value.parse().is_ok_and(is_kept))
    }

    /// Whether both are modes from the sources of copies, and only one is that of a program.
    fn has_other_x(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|it| it.value.parse::<u32>().unwrap_or_default());
        self.spares_private && other.spares_private && (own ^ others) & 0o100 != 0
    }
}

#[derive(Debug, Default)]
struct List {
    /// The items that were required since the latest [`Want::Only`], each with the index of its
    /// resource.
    members: Vec<(String, usize)>,
    /// The sorted items of the latest [`Want::Only`], and the index of its resource.
    only: Option<(Vec<String>, usize)>,
}

/// The resources that write into one file.
#[derive(Debug, Default)]
struct File {
    whole: Option<Editor>,
    /// The partial edits since the file was last written as a whole.
    parts: Vec<Editor>,
    /// The latest index in `parts` for each key of [`Edit::Lines`].
    keys: NameMap<usize>,
}

#[derive(Clone, Debug)]
struct Editor {
    resource: usize,
    /// The path as the resource spells it.
    path: String,
    edit: Edit,
}

impl Conflicts {
    /// Adds `resource`, and returns the earlier resources that it undoes. `is_readable` says
    /// whether the resource's source files can be read through `files`.
    pub(crate) fn add(
        &mut self,
        resource: &Ready,
        files: &dyn Files,
        is_readable: bool,
    ) -> Vec<Conflict> {
        let own = self.resources.len();
        self.resources.push((resource.clone(), is_readable));
        let mut desired_state = DesiredState::default();
        if self.trees.is_empty() && self.directories.is_empty() {
            desired_state.detail = Detail::MayPostpone;
        }
        resource.desired_state(is_readable.then_some(files), &mut desired_state);
        if let Detail::Postponed(written) = core::mem::take(&mut desired_state.detail) {
            if let Some(path) = self.claim(&written, own) {
                self.postpone(&path, own, None);
                return Vec::new();
            }
            resource.desired_state(is_readable.then_some(files), &mut desired_state);
        }
        for want in &desired_state.wants {
            self.catch_up(want, files);
        }
        // Exempt home directories, whose owner is set by the `user` resource.
        let in_tree = self
            .new_in_tree(&desired_state)
            .filter(|_| !resource.kind.interaction.has_home);
        let mut found = self.record(desired_state, own, files);
        found.extend(in_tree);
        // Either of the two resources can allow their conflict.
        let allows = |at: usize| {
            self.resources[at]
                .0
                .common
                .allowed
                .has(Lint::ResourceConflict)
        };
        found.retain(|conflict| {
            conflict.earlier != own && !allows(own) && !allows(conflict.earlier)
        });
        self.judge_copies(&mut found, own);
        found
    }

    /// Marks the conflicts that a copy avoids by skipping a path. If the copy comes second, adds the
    /// advice to change the order.
    fn judge_copies(&self, found: &mut [Conflict], own: usize) {
        let kind = |at: usize| self.resources[at].0.kind;
        let can_own = |at: usize| kind(at).interaction.is_file || kind(at).name == "link";
        let is_copy = |at: usize| is_copy(&self.resources[at].0);
        let key = |conflict: &Conflict| format!("{} {}", conflict.earlier, conflict.path);
        let replaced = found.iter().filter(|conflict| conflict.replaces);
        let replaced: NameSet = replaced.map(|conflict| key(conflict).into()).collect();
        for conflict in found {
            if !replaced.contains(&key(conflict)) || !can_own(own) || !can_own(conflict.earlier) {
                continue;
            }
            conflict.is_avoided = is_copy(conflict.earlier);
            if !conflict.is_avoided && is_copy(own) {
                conflict.text += ": move that resource below the copy";
            }
        }
    }

    /// Records the desired state of the resource `own`, and returns what that state undoes.
    fn record(
        &mut self,
        desired_state: DesiredState,
        own: usize,
        files: &dyn Files,
    ) -> Vec<Conflict> {
        let mut found = Vec::new();
        for want in desired_state.wants {
            let conflict = match want {
                Want::Copy(file, names) => {
                    for name in names.split('/') {
                        found.append(&mut self.copy(&file, name, own, files));
                    }
                    continue;
                }
                Want::Value(setting, value) => self.value(&setting, value, own),
                Want::Member(list, item, is_member) => self.member(&list, item, is_member, own),
                Want::Only(list, items) => self.only(&list, items, own),
                Want::Exists(path, exists) => self.exists(&path, exists, own),
                Want::Empties(path) => self.user_of(&path).map(|earlier| {
                    let text = format!(
                        "needs {path}, which this resource removes: move the link \
                         earlier in the manifest"
                    );
                    Conflict::new(earlier, text)
                }),
                Want::OwnsTree(path, name) => {
                    self.trees
                        .insert(format!("{}\n{name}", self.resolve(&path, true)).into(), own);
                    None
                }
                Want::Link(path, target) => self.link(&path, &target),
                Want::Directory(path, edit) => self.directory(
                    Editor {
                        resource: own,
                        path,
                        edit,
                    },
                    files,
                ),
                Want::Content(path, edit) => self.content(
                    Editor {
                        resource: own,
                        path,
                        edit,
                    },
                    files,
                ),
            };
            found.extend(conflict);
        }
        found
    }

    /// Detects a path that is created without an owner or group inside a tree whose ownership an
    /// earlier resource sets recursively.
    fn new_in_tree(&self, desired_state: &DesiredState) -> Option<Conflict> {
        if self.trees.is_empty() {
            return None;
        }
        let sets = |name| {
            desired_state
                .wants
                .iter()
                .any(|it| matches!(it, Want::Value(setting, _) if setting.name.starts_with(name)))
        };
        for name in ACCOUNTS.into_iter().filter(|name| !sets(*name)) {
            for want in &desired_state.wants {
                let Want::Exists(written, true) = want else {
                    continue;
                };
                let path = self.resolve(written, false);
                let tree =
                    with_parents(&path).find_map(|it| self.trees.get(&format!("{it}\n{name}")));
                if let (Some(&earlier), None) = (tree, self.present.user_of(&path)) {
                    let text = format!(
                        "sets {name} of a new {written} only in the next run: put the resource \
                         with `recurse` last"
                    );
                    return Some(Conflict::new(earlier, text));
                }
            }
        }
        None
    }

    /// Formats the warning for `conflict`, starting with the id and position of the earlier
    /// resource.
    pub(crate) fn message(&self, conflict: &Conflict) -> String {
        format!("{} {}", self.name(conflict.earlier), conflict.text)
    }

    /// Formats a resource's id and manifest position for a message.
    fn name(&self, index: usize) -> String {
        let resource = self.resources.get(index);
        let name = resource.map(|(it, _)| format!("{} at {}", it.id(), it.common.site));
        name.unwrap_or_default()
    }

    /// The index of the latest resource that needs `directory` or something in it. `None` if there
    /// is none, or if a resource has made that path a symlink.
    fn user_of(&self, directory: &str) -> Option<usize> {
        let path = self.resolve(directory, false);
        let user = self.present.user_of(&path);
        user.filter(|_| self.links.get(&path).is_none())
    }

    /// Resolves the path `written` through the symlinks that resources declare. A symlink in the
    /// last component is followed only if `follows` is true.
    fn resolve(&self, written: &str, follows: bool) -> String {
        let mut resolved = if path::is_clean(written) {
            written.into()
        } else {
            path::clean(written)
        };
        for _ in 0..MAX_LINKS.min(self.links.len()) {
            let follow = |link: &str| {
                Some(path::join(&[
                    self.links.get(link)?,
                    resolved.strip_prefix(link)?,
                ]))
            };
            let next = with_parents(&resolved)
                .skip(usize::from(!follows))
                .find_map(follow);
            let Some(next) = next else { break };
            resolved = next;
        }
        resolved
    }

    fn value(&mut self, setting: &Setting, value: String, own: usize) -> Option<Conflict> {
        let path = self.resolve(&setting.path, false);
        let key = format!("{path}\n{}", setting.name);
        let new = Desired {
            value,
            resource: own,
            spares_sticky: setting.spares_sticky,
            spares_private: setting.spares_private,
        };
        let conflict = match self.values.get(&key) {
            // Keep the earlier value, which may be the stricter of the two.
            Some(old) if (new.spares_sticky || new.spares_private) && new.accepts(old) => {
                return None;
            }
            Some(old) if !old.accepts(&new) => Some(Conflict {
                replaces: setting.is_of_content() || old.has_other_x(&new),
                path,
                ..disagreement(setting, old.resource)
            }),
            _ => None,
        };
        self.values.insert(key.into(), new);
        conflict
    }

    fn member(
        &mut self,
        list: &Setting,
        item: String,
        is_member: bool,
        own: usize,
    ) -> Option<Conflict> {
        let setting = Setting {
            path: String::new(),
            name: format!("{}\n{item}", list.name),
            spares_sticky: false,
            spares_private: false,
        };
        let found = self.value(&setting, format!("{is_member}"), own);
        if !is_member {
            return found;
        }
        let known = self.lists.or_default(&list.name);
        let only = known.only.as_ref();
        let lacking = only.filter(|(items, _)| items.binary_search(&item).is_err());
        let found = found.or(lacking.map(|(_, earlier)| disagreement(list, *earlier)));
        known.members.push((item, own));
        found
    }

    fn only(&mut self, list: &Setting, items: Vec<String>, own: usize) -> Option<Conflict> {
        let known = self.lists.or_default(&list.name);
        let surplus = known
            .members
            .iter()
            .find(|(item, _)| items.binary_search(item).is_err());
        let found = surplus.map(|(_, earlier)| disagreement(list, *earlier));
        known.members.retain(|(_, resource)| *resource == own);
        known.only = Some((items, own));
        found
    }

    fn exists(&mut self, written: &str, exists: bool, own: usize) -> Option<Conflict> {
        let path = self.resolve(written, false);
        if !exists {
            self.absent.insert(path.as_str().into(), own);
            return Some(Conflict::new(
                self.present.user_of(&path)?,
                format!(
                    "needs {written}, which this resource removes in each run: {}",
                    if_temporary(written)
                ),
            ));
        }
        self.present.add(&path, own);
        let (removed, earlier) = with_parents(&path).find_map(|it| self.absent.get_full(it))?;
        Some(Conflict::new(
            *earlier,
            format!(
                "removes {removed}, which this resource creates again in each run: {}",
                if_temporary(removed)
            ),
        ))
    }

    fn link(&mut self, written: &str, target: &str) -> Option<Conflict> {
        let link = self.resolve(written, false);
        let target = path::clean(&path::resolve(&path::parent(&link), target));
        self.links.insert(link.as_str().into(), target);
        let file = self.files.get(&link)?;
        let followed = file.whole.as_ref().filter(|it| it.edit == Edit::Followed);
        Some(Conflict::new(
            followed.or(file.parts.first())?.resource,
            format!(
                "edits {written}, which this resource replaces: move the link earlier \
                 in the manifest"
            ),
        ))
    }

    fn content(&mut self, later: Editor, files: &dyn Files) -> Option<Conflict> {
        let path = self.resolve(&later.path, later.edit != Edit::Whole);
        let mut rivals = self.files.or_default(&path).add(&later);
        let of_directory = self
            .directories
            .get(&path::parent(&path))
            .into_iter()
            .flatten();
        let of_directory = of_directory
            .take(MAX_PAIRED)
            .filter(|it| it.edit != later.edit);
        rivals.extend(of_directory.map(|it| it.at(&path)));
        self.first_undone(&rivals, &later, &path, files)
    }

    fn directory(&mut self, later: Editor, files: &dyn Files) -> Option<Conflict> {
        let start = format!("{}/", later.path);
        let paths: Vec<_> = self
            .files
            .starting_with(&start)
            .take(MAX_PAIRED)
            .cloned()
            .collect();
        self.directories.or_default(&later.path).push(later.clone());
        paths.iter().find_map(|path| {
            let rivals = self.files.get(path)?.rivals(&later.edit);
            self.first_undone(&rivals, &later.at(path), path, files)
        })
    }

    fn first_undone(
        &mut self,
        rivals: &[Editor],
        later: &Editor,
        path: &str,
        files: &dyn Files,
    ) -> Option<Conflict> {
        let earlier = rivals
            .iter()
            .find(|earlier| self.undoes(earlier, later, files))?;
        let text = match (earlier.is_whole(), later.is_whole()) {
            (true, true) => {
                format!("writes different content to {path}, so each run changes it twice")
            }
            (false, false) => {
                format!(
                    "sets a value that this resource changes again in {path}, so each run changes it twice"
                )
            }
            (true, false) | (false, true) => format!(
                "also writes {path}. One resource writes the whole file and the other edits a \
                 part, so each run changes it twice: put the part into `content`, or set \
                 `replace: false` on the whole file"
            ),
        };
        Some(Conflict {
            path: path.into(),
            replaces: earlier.is_whole() && later.is_whole() && later.path == path,
            ..Conflict::new(earlier.resource, text)
        })
    }

    /// Whether `later` undoes `earlier`: simulates both edits in order, and checks whether
    /// repeating the earlier edit changes the file again.
    fn undoes(&mut self, earlier: &Editor, later: &Editor, files: &dyn Files) -> bool {
        let has_whole = earlier.is_whole() != later.is_whole();
        if earlier.resource == later.resource || (has_whole && self.tried > MAX_TRIED) {
            return false;
        }
        // Assume no conflict if only the target can read the content, since it may already contain
        // the edited part.
        let is_known =
            |editor: &Editor| matches!(self.resources.get(editor.resource), Some((_, true)));
        if has_whole && !(is_known(earlier) && is_known(later)) {
            return false;
        }
        let edited = |editor: &Editor, old: &[u8]| {
            let (resource, is_readable) = self.resources.get(editor.resource)?;
            resource.edited(&editor.path, old, is_readable.then_some(files))
        };
        let first = edited(earlier, b"").unwrap_or_default();
        // An edit that fails here also fails in the run and changes nothing, so it cannot conflict.
        let Some(both) = edited(later, &first) else {
            return false;
        };
        let is_undone = edited(earlier, &both).is_some_and(|again| again != both);
        self.tried += if has_whole { both.len() } else { 0 };
        is_undone
    }
}

impl File {
    /// Records a resource's edit to this file, and returns the earlier edits that it may undo.
    fn add(&mut self, editor: &Editor) -> Vec<Editor> {
        if editor.is_whole() {
            let File { whole, parts, .. } = core::mem::take(self);
            self.whole = Some(editor.clone());
            return whole.into_iter().chain(parts).collect();
        }
        let mut rivals = self.rivals(&editor.edit);
        if let Edit::Lines(key) = &editor.edit {
            let latest = self.keys.insert(key.as_str().into(), self.parts.len());
            rivals.extend(latest.and_then(|at| self.parts.get(at)).cloned());
        }
        self.parts.push(editor.clone());
        rivals
    }

    /// The earlier editors of the file that a partial edit must be compared with.
    fn rivals(&self, edit: &Edit) -> Vec<Editor> {
        let parts = if self.parts.len() <= MAX_PAIRED {
            &*self.parts
        } else {
            &[]
        };
        let may_meet = |other: &&Editor| matches!(edit, Edit::Lines(_)) || other.edit != *edit;
        self.whole
            .iter()
            .chain(parts.iter().filter(may_meet))
            .cloned()
            .collect()
    }
}

impl Editor {
    fn at(&self, path: &str) -> Self {
        Self {
            path: path.into(),
            ..self.clone()
        }
    }

    fn is_whole(&self) -> bool {
        matches!(self.edit, Edit::Whole | Edit::Followed)
    }
}

fn is_copy(resource: &Ready) -> bool {
    let interaction = &resource.kind.interaction;
    interaction.is_file && (interaction.copied_directory)(resource).is_some()
}

/// The advice for a path that each run creates and removes. A resource whose `control` looks at the
/// machine is not compared.
fn if_temporary(path: &str) -> String {
    format!("if that is meant, give the removal control: {{if: \"fileExists('{path}')\"}}")
}

fn disagreement(setting: &Setting, earlier: usize) -> Conflict {
    let name = setting.name.lines().next().unwrap_or_default();
    let text = if setting.name.starts_with(BLOCK) {
        "has a block with the same marker lines: give this one an alias".into()
    } else {
        format!("sets {name} to a different value, so each run changes it twice")
    };
    Conflict::new(earlier, text)
}

/// The longest chain of symlinks that is followed.
const MAX_LINKS: usize = 8;
/// The maximum number of partial edits to one file that are compared pairwise. Beyond this, edits
/// are matched only by key.
const MAX_PAIRED: usize = 64;
/// The total byte budget for simulating partial edits on the whole content of files.
const MAX_TRIED: usize = 64 << 20;
