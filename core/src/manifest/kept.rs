//! Finds the keys of a manifest that only its roles read, and that do not reach them.
//!
//! A manifest with an `apply` lists the values that its own resources never read. Each role compares
//! that list with its data when it is resolved, so no role is parsed for this search, and one that is
//! skipped has no slip.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::reads::{Reads, is_of_name};
use super::suspects::find;
use super::unused_keys::{examined, has_other_use, named_layers, visit_leaves};
use super::{Call, Document, Inputs, SharedFiles, slips};
use crate::error::{Error, Lint, Severity};
use crate::hiera::Resolved;
use crate::render::{Slips, Suspect};
use crate::span::Location;
use crate::text::folder::Folder;
use crate::value::{Map, NameSet, Value, show};
use crate::yaml::Entry;

/// The search in one manifest.
pub(super) struct Search<'a> {
    pub(super) document: &'a Document,
    pub(super) files: &'a SharedFiles,
    /// The keys that reach all roles.
    pub(super) shared: &'a Map,
    pub(super) inputs: &'a Inputs<'a>,
    pub(super) call: Option<&'a Call<'a>>,
    pub(super) slips: &'a Slips,
}

/// A top-level key that a manifest has a value for.
struct Candidate<'a> {
    entry: &'a Entry,
    /// `None` for a key that the manifest's `apply` gives.
    site: Option<Location>,
    /// Whether the key is written for this machine.
    applies: bool,
}

impl Search<'_> {
    /// Adds flaws for the keys for which a role has its own default, where a caller has another value. Then
    /// lists the values that the manifest keeps from its own roles.
    pub(super) fn run(&self, resolved: &mut Resolved) {
        let inherited = self.call.and_then(|call| call.caller.slips.kept.get());
        let inherited = inherited.into_iter().flatten();
        let inherited = inherited.filter(|kept| !self.is_passed(&kept.path));
        let inherited: Vec<Rc<Suspect>> = inherited.cloned().collect();
        self.add_defaults(&inherited, resolved);
        if self.document.may_have_roles() {
            let all = self.unread(resolved).into_iter().chain(inherited);
            self.slips.kept.get_or_init(|| all.collect());
        }
    }

    /// Whether this role gets a value at or above `path` from outside.
    fn is_passed(&self, path: &[String]) -> bool {
        let sets = |data: &Map| {
            let mut values = (1..=path.len()).map(|end| (end, find(data, &path[..end])));
            values.any(|(end, value)| {
                value.is_some_and(|it| end == path.len() || it.as_map().is_none())
            })
        };
        self.shared.get(&path[0]).is_some()
            || self.inputs.given.is_some_and(sets)
            || self.inputs.external().is_some_and(sets)
    }

    fn add_defaults(&self, inherited: &[Rc<Suspect>], resolved: &mut Resolved) {
        let (mut reads, mut done) = (None, NameSet::default());
        for kept in inherited {
            let (Some(meant), mut slip) = (&kept.meant, kept.error.copy()) else {
                continue;
            };
            match find(&resolved.data, &kept.path) {
                Some(own) if show::text(own) == show::text(meant) => continue,
                None | Some(Value::Null) => {
                    let reads = reads.get_or_insert_with(|| {
                        let mut reads = self.reads();
                        reads.add_values(&self.document.yaml);
                        reads
                    });
                    if !reads.has_below(&kept.path[..1]) {
                        continue;
                    }
                    if self.may_be_default(meant) {
                        slip.limit_severity(Severity::Warning);
                    }
                }
                Some(_) => {}
            }
            if done.insert(kept.path.join("\0").into()) {
                resolved.add_missed(kept.path.clone(), meant.clone(), slip);
            }
        }
    }

    /// Whether the code of this role may have `value` as a default, as in `Data.port ?? 80`.
    fn may_be_default(&self, value: &Value) -> bool {
        let text = show::text(value);
        let mut words = text.split(|letter| !is_of_name(letter));
        *value == Value::Bool(false)
            || words.all(|word| {
                word.is_empty() || slips::is_in_own_code(self.slips, word, self.inputs.host)
            })
    }

    /// What the resources of the manifest read.
    fn reads(&self) -> Reads {
        let folder = Folder::new(self.inputs.directory, self.inputs.unpacked);
        Reads::of(self.document, &folder, self.inputs.host)
    }

    /// The values that no resource of the manifest reads. Those of this machine come first.
    fn unread(&self, resolved: &Resolved) -> Vec<Rc<Suspect>> {
        let (candidates, mut found) = (self.candidates(resolved), Vec::new());
        if candidates.is_empty() {
            return found;
        }
        let (reads, mut of_values) = (self.reads(), self.files.reads());
        of_values.add_values(&self.document.yaml);
        for file in &self.files.0 {
            of_values.0.extend(file.confined_reads.0.iter().cloned());
        }
        let mut done = NameSet::default();
        for candidate in &candidates {
            visit_leaves(candidate.entry, &mut Vec::new(), &mut |path, entry| {
                if found.len() == MOST || reads.covers(path) {
                    return;
                }
                let (value, severity) = match find(&resolved.data, path) {
                    value if candidate.applies => (value.cloned(), Severity::FailsRun),
                    _ => (Some(entry.value.to_value()), Severity::FailsCheck),
                };
                let value =
                    value.filter(|value| *value != Value::Null && value.as_text() != Some(""));
                let Some(value) = value else { return };
                if done.insert([&path.join("\0"), &*show::text(&value)].join("\n").into()) {
                    let mut error = self.slip(path, candidate.site.clone());
                    // A key that other values read may be meant for those alone.
                    if !of_values.covers(path) {
                        error.set_severity(severity);
                    }
                    found.push(Rc::new(Suspect {
                        path: path.to_vec(),
                        used: None,
                        meant: Some(value),
                        error,
                    }));
                }
            });
        }
        found
    }

    fn candidates(&self, resolved: &Resolved) -> Vec<Candidate<'_>> {
        let manifest = &self.document.yaml;
        let written = self.call.and_then(|call| call.written).into_iter();
        let given = written.flat_map(|data| examined(data, 0));
        let given = given.map(|entry| Candidate {
            entry,
            site: None,
            applies: true,
        });
        let mut all = Vec::new();
        for (level, layer) in named_layers(manifest.root()) {
            let mut used = resolved.levels.iter();
            let applies = level.is_none_or(|level| used.any(|used| used.name == **level));
            for entry in examined(layer, 0) {
                if !has_other_use(entry, manifest, self.inputs) && !manifest.has_anchor(layer) {
                    all.push(Candidate {
                        entry,
                        site: Some(entry.site(manifest)),
                        applies,
                    });
                }
            }
        }
        let (own, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|key| key.applies);
        let all = own.into_iter().chain(given).chain(others);
        all.filter(|key| self.shared.get(&key.entry.key).is_none())
            .collect()
    }

    fn slip(&self, path: &[String], site: Option<Location>) -> Error {
        let key = if self.document.yaml.source().is_private() {
            "this key".into()
        } else {
            path.join(".")
        };
        let text = format!(
            "{key} does not reach the role that reads it: move it to the `data` of that `apply`, or \
             list a machine's manifest last in its own `shared_data`"
        );
        let slip = site.into_iter().fold(Error::invalid(text), Error::at);
        slip.named(Lint::KeptFromRole)
    }
}

/// The maximum number of values that a manifest lists, since each role compares them all.
const MOST: usize = 500;
