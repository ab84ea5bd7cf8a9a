//! The values that templates can use: facts, data and environment variables.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::compile::Compiled;
use super::{Commands, Early, Paths, Slips, Suspect, Target};
use crate::text::folder::Folder;
use crate::text::path;
use crate::value::{Map, NameSet, Shape, Value};
use crate::yaml;

/// The values that templates can use.
#[derive(Debug)]
pub struct World {
    /// `Facts`, `Data` and `Environ`. A variable that was not provided is stored as an empty map,
    /// so that accessing its members does not fail.
    pub(super) variables: [(&'static str, Value); 3],
    /// Which of the three variables were not provided. `lookup` treats them as null.
    absent: [bool; 3],
    pub(super) folder: Folder,
    unpacked: bool,
    /// The most recent path that was resolved relative to the manifest's directory.
    located: RefCell<String>,
    /// Whether the current evaluation has read a file or asked the machine.
    pub(super) has_looked: Cell<bool>,
    /// The paths that the current evaluation has read or tested.
    pub(super) paths: RefCell<Paths>,
    pub(super) missing: Missing,
    pub(super) nil: Nil,
    /// Warnings about the template files that were evaluated.
    pub(super) warnings: RefCell<Vec<String>>,
    pub(crate) slips: Rc<Slips>,
    pub(crate) shared: Option<Rc<Shared>>,
    pub(crate) commands: Rc<Commands>,
    pub(crate) early: Rc<Early>,
    /// Whether a template has printed the resources, so that their expressions may come from data.
    pub(crate) is_printed: bool,
    /// The machine that templates are evaluated for. `None` for the local machine.
    pub(super) target: Option<Rc<Target>>,
    /// Whether evaluation only serves to find the paths of resources, so that content can be
    /// skipped.
    is_for_paths: bool,
    pub(super) compiled: Compiled,
    /// A separate expression cache for resources with `each`, where `Item` and `Key` are also
    /// defined.
    pub(super) compiled_for_each: Compiled,
}

/// The values of `shared_data`, which a manifest passes on to all its roles.
#[derive(Debug, Clone, Default)]
pub(crate) struct Shared {
    pub(crate) data: Map,
    /// The top-level keys that the files have for any machine, without their values.
    pub(crate) keys: Map,
    /// `data`, with the external data of the run merged over it.
    pub(crate) with_external: Map,
    /// The values that the manifests have put over their files.
    pub(crate) own: Map,
    /// The keys whose values depend on a final value: see `manifest::built`.
    pub(crate) built_keys: NameSet,
    /// The sources of `data`. Later ones win.
    pub(crate) layers: Vec<Layer>,
    /// Sorted by path.
    pub(crate) suspects: Vec<Rc<Suspect>>,
}

/// A file of `shared_data`, or the values that a manifest has put over its files.
#[derive(Debug, Clone, Default)]
pub(crate) struct Layer {
    /// The path of the file.
    pub(crate) path: Option<String>,
    /// The file, if it reads `Data`.
    pub(crate) file: Option<yaml::Document>,
    pub(crate) data: Map,
    /// The earlier values that the file has seen, if it reads any.
    pub(crate) seen: Map,
    /// For a manifest: its own data before any value was built.
    pub(crate) fixed: Map,
    /// The final values that the file has read.
    pub(crate) finals: Map,
    /// The shared values of the manifest that has resolved the file.
    pub(crate) result: Map,
}

/// The result of `lookup` without a default if the path does not exist.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Missing {
    /// An error.
    Refused,
    /// Empty text.
    Empty,
}

/// What to do if an expression prints null into text.
#[derive(Debug)]
pub(super) enum Nil {
    /// Print `<nil>`.
    Printed,
    /// Print `<nil>` and remember the expression for a warning.
    Noted(RefCell<Vec<String>>),
}

impl World {
    /// Creates the world for a manifest, in which `lookup` of a missing path is an error.
    #[must_use]
    pub fn new(facts: Value, data: Value, environ: impl Into<Value>) -> Self {
        Self::of(facts, data, environ.into(), Missing::Refused)
    }

    /// Creates the world for a hierarchy, which starts with only `facts`. `lookup` of a missing
    /// path returns an empty string.
    #[must_use]
    pub fn sandbox(facts: Value) -> Self {
        let mut world = Self::of(facts, Value::Null, Value::Null, Missing::Empty);
        world.nil = Nil::Noted(RefCell::default());
        world
    }

    fn of(facts: Value, data: Value, environ: Value, missing: Missing) -> Self {
        let given = [facts, data, environ];
        let absent = given.each_ref().map(|value| matches!(value, Value::Null));
        let [facts, data, environ] = given.map(|value| match value {
            Value::Null => Value::Map(Map::new().shaped(Shape::Absent)),
            given => given,
        });
        let environ = match environ {
            Value::Map(map) => Value::Map(map.shaped(Shape::Texts)),
            other => other,
        };
        Self {
            variables: [("Facts", facts), ("Data", data), ("Environ", environ)],
            absent,
            folder: Folder::default(),
            unpacked: false,
            located: RefCell::default(),
            has_looked: Cell::default(),
            paths: RefCell::default(),
            missing,
            nil: Nil::Printed,
            warnings: RefCell::default(),
            slips: Rc::default(),
            shared: None,
            commands: Rc::default(),
            early: Rc::default(),
            is_printed: false,
            target: None,
            is_for_paths: false,
            compiled: Compiled::default(),
            compiled_for_each: Compiled::default(),
        }
    }

    /// Sets the process environment.
    #[must_use]
    pub fn with_environ(mut self, environ: Map) -> Self {
        self.variables[2].1 = Value::Map(environ.shaped(Shape::Texts));
        self.absent[2] = false;
        self
    }

    /// Sets the directory for relative paths in `file()` and `template()`.
    #[must_use]
    pub fn in_directory(mut self, directory: impl Into<String>) -> Self {
        self.folder = Folder::new(&directory.into(), self.unpacked);
        self
    }

    /// Sets whether the directory was unpacked from a tarball or bundle. A `/./` in the directory's
    /// path then marks the root that relative paths must not escape.
    #[must_use]
    pub(crate) fn with_unpacked(mut self, unpacked: bool) -> Self {
        if unpacked != self.unpacked {
            self.folder = Folder::new(self.folder.path(), unpacked);
        }
        self.unpacked = unpacked;
        self
    }

    /// Also lets `slips` watch the facts and the environment, so call this after setting them.
    pub(crate) fn with_slips(mut self, slips: Rc<Slips>) -> Self {
        let inputs = &slips.reads.inputs;
        for (at, input) in [(0, &inputs.facts), (2, &inputs.environ)] {
            if let Some(input) = input {
                self.variables[at].1 = input.watched.clone().into();
            }
        }
        Self { slips, ..self }
    }

    pub(crate) fn with_shared(self, shared: Option<Rc<Shared>>) -> Self {
        Self { shared, ..self }
    }

    /// Gives a sandbox the `Data` that its values can read.
    pub(crate) fn with_earlier_data(mut self, data: Map) -> Self {
        (self.variables[1].1, self.absent[1]) = (data.into(), false);
        self
    }

    pub(crate) fn has_data(&self) -> bool {
        !self.absent[1]
    }

    /// Sets the result of `lookup` without a default for a missing path.
    #[must_use]
    pub fn with_missing(mut self, missing: Missing) -> Self {
        self.missing = missing;
        self
    }

    /// A world with other data, and the same facts, environment and directory.
    #[must_use]
    pub(crate) fn with_data(&self, data: Value) -> Self {
        let [facts, _, environ] = self.roots().map(|(_, value)| value.clone());
        Self {
            folder: self.folder.clone(),
            unpacked: self.unpacked,
            slips: self.slips.clone(),
            shared: self.shared.clone(),
            commands: self.commands.clone(),
            early: self.early.clone(),
            is_printed: self.is_printed,
            target: self.target.clone(),
            ..Self::of(facts, data, environ, self.missing)
        }
    }

    /// Returns a copy for finding the paths of resources before they run. It leaves content
    /// unevaluated, since content may depend on what earlier resources create.
    pub(crate) fn for_paths(&self) -> Self {
        Self {
            is_for_paths: true,
            ..self.with_data(self.roots()[1].1.clone())
        }
    }

    /// Returns a copy that evaluates content too. See [`World::for_paths`].
    pub(crate) fn for_content(&self) -> Self {
        Self {
            is_for_paths: false,
            ..self.for_paths()
        }
    }

    pub(crate) fn is_for_paths(&self) -> bool {
        self.is_for_paths
    }

    /// The gathered facts.
    #[must_use]
    pub(crate) fn facts(&self) -> &Value {
        &self.variables[0].1
    }

    /// The resolved data.
    #[must_use]
    pub fn data(&self) -> &Value {
        &self.variables[1].1
    }

    /// The process environment.
    #[must_use]
    pub(crate) fn environ(&self) -> &Value {
        &self.variables[2].1
    }

    /// The directory for relative paths.
    #[must_use]
    pub(crate) fn directory(&self) -> &str {
        self.folder.path()
    }

    pub(crate) fn folder(&self) -> &Folder {
        &self.folder
    }

    /// Resolves `path` against the manifest's directory. If `path` is relative, also records the
    /// result as a file that ships with the manifest.
    pub(crate) fn locate(&self, path: &str) -> String {
        let full = self.folder.locate(path);
        if !path::is_absolute(path) {
            self.located.borrow_mut().clone_from(&full);
            if let Some(target) = &self.target {
                target.add_beside(&full);
            }
            self.early.add_beside(&full);
            if path.contains("..") {
                self.slips.above.borrow_mut().add(&full);
            }
        }
        full
    }

    /// Takes the most recent path that was resolved relative to the manifest's directory. Such a
    /// file ships with the manifest, so a dry run does not expect a package to install it.
    pub(crate) fn take_located(&self) -> String {
        self.located.take()
    }

    /// Forgets the path that [`World::take_located`] would return.
    pub(crate) fn clear_located(&self) {
        self.take_located();
    }

    /// The manifest's directory, if it was unpacked from a tarball or bundle. It is then the
    /// working directory for commands.
    #[must_use]
    pub(crate) fn unpacked(&self) -> Option<&str> {
        (self.unpacked && !self.folder.is_in_repository).then_some(self.folder.path())
    }

    /// The variables of expressions and templates: `Facts`, `Data` and `Environ`.
    #[must_use]
    pub(crate) fn variables(&self) -> &[(&'static str, Value)] {
        &self.variables
    }

    /// The expressions that printed `<nil>` since the last call, for warnings.
    pub(crate) fn take_nils(&self) -> Vec<String> {
        match &self.nil {
            Nil::Noted(noted) => noted.take(),
            Nil::Printed => Vec::new(),
        }
    }

    /// Forgets the expressions that printed `<nil>`.
    pub(crate) fn clear_nils(&self) {
        self.take_nils();
    }

    /// The warnings about template files since the last call.
    pub(crate) fn take_warnings(&self) -> Vec<String> {
        self.warnings.take()
    }

    /// Discards the warnings about template files.
    pub(crate) fn clear_warnings(&self) {
        self.take_warnings();
    }

    /// The values that a `lookup` path can start from: `facts`, `data` and `environ`. A value that
    /// was not provided is null.
    pub(super) fn roots(&self) -> [(&'static str, &Value); 3] {
        let [facts, data, environ] = self.absent;
        let seen = |absent, value| if absent { &Value::Null } else { value };
        [
            ("facts", seen(facts, self.facts())),
            ("data", seen(data, self.data())),
            ("environ", seen(environ, self.environ())),
        ]
    }
}
