//! Gives each invocation of a manifest (an *application*) a stable identifier (its *route*), so
//! that a later run can recognize it.
//!
//! A route has a line for each `apply` that leads to the application: `apply#web`, a tab, a short
//! digest, and a counter for duplicates. The digest covers the alias and the `each` entry of the
//! `apply` if these are unique, and otherwise its `data`. So the order of the applications does not
//! matter. The outermost manifest has the empty route.
//!
//! Editing a manifest must not lose a refresh. If the digest in a stored route no longer matches,
//! the route is truncated before the tab, and then matches every application of that child manifest
//! (role). If the role was removed too, the route becomes [`ANYWHERE`].

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::Pending;
use super::due::{Changes, Due};
use crate::engine::{Plan, wildcard};
use crate::resource::{Planned, short_digest};
use crate::text::secret::{Secrets, hide_credentials};
use crate::value::{NameMap, NameSet, Text};

/// The origin of a change that may have happened in any manifest of the run.
pub(super) const ANYWHERE: &str = "*";

/// One invocation of a manifest, at the top level or through an `apply` resource.
#[derive(Debug, Default)]
pub(super) struct Application {
    pub(super) route: Text,
    /// `route` without its final tab and digest. Shared by sibling invocations of the same child
    /// manifest.
    role: Text,
    /// The `type#name` of the `apply` resource. Records from ccm 0.3.0 and earlier store only this.
    name: Text,
    caller: Option<Rc<Self>>,
}

impl Application {
    /// Creates an [`Application`] for each `apply` resource in the plan, paired with the resource's
    /// index. A digest includes the `hidden` secrets only if two applications differ in nothing
    /// else.
    pub(super) fn children(
        self: &Rc<Self>,
        plan: &Plan,
        hidden: &Secrets,
    ) -> Vec<(usize, Rc<Self>)> {
        let (mut children, mut counts) = (Vec::new(), NameMap::<usize>::default());
        let none = Secrets::default();
        let digests = |apply: &Planned| -> [String; 3] {
            let data = (!hidden.is_empty()).then(|| apply.data_digest(hidden));
            [
                apply.label_digest(hidden),
                data.unwrap_or_default(),
                apply.label_digest(&none),
            ]
        };
        let mut uses = <[NameMap<usize>; 3]>::default();
        for (_, apply) in plan.applies() {
            for (uses, digest) in uses.iter_mut().zip(digests(apply)) {
                *uses.or_default(&(apply.id() + &digest)) += 1;
            }
        }
        for (index, apply) in plan.applies() {
            let id = apply.id();
            let unique = uses.iter().zip(digests(apply)).find(|(uses, digest)| {
                !digest.is_empty() && uses.get(&[&*id, digest].concat()) == Some(&1)
            });
            let digest = unique.map_or_else(|| apply.data_digest(&none), |(_, digest)| digest);
            let name = hide_credentials(&id).into_owned();
            let role = [&*self.route, &name].concat();
            let count = counts.or_default(&[&*name, &digest].concat());
            *count += 1;
            let child = Self {
                route: format!("{role}\t{digest} {count}\n").into(),
                role: role.into(),
                name: name.into(),
                caller: Some(self.clone()),
            };
            children.push((index, Rc::new(child)));
        }
        children
    }

    /// The names under which `Due::only` may list this manifest or one of its callers.
    pub(super) fn names(&self, is_old: bool) -> impl Iterator<Item = &Text> {
        let all = self.with_callers();
        all.flat_map(move |it| [&it.route, if is_old { &it.name } else { &it.role }])
    }

    /// Iterates over this manifest and its callers, excluding the top-level manifest.
    fn with_callers(&self) -> impl Iterator<Item = &Self> {
        let all = core::iter::successors(Some(self), |it| it.caller.as_deref());
        all.filter(|it| it.caller.is_some())
    }
}

impl Pending {
    /// Identifies the running manifest, or its child at the index `child`. Unlike a route, the
    /// result does not depend on data: applications of one role are numbered.
    pub(in crate::engine) fn role_position(&self, child: Option<usize>) -> String {
        let child = child.and_then(|index| self.child(index));
        let called = self.open.iter().skip(1).map(|open| &open.application);
        let mut position = String::new();
        for (caller, own) in self.open.iter().zip(called.chain(&child)) {
            let siblings = caller.children.iter().map(|(_, sibling)| sibling);
            let earlier = siblings.take_while(|sibling| !Rc::ptr_eq(sibling, own));
            let number = earlier.filter(|sibling| sibling.name == own.name).count();
            position += &format!("{} {number}/", short_digest(&[(&*own.name).into()]));
        }
        position
    }
}

/// An index of the pending changes from earlier runs, by the manifest in which they happened.
#[derive(Debug, Default)]
pub(super) struct Index {
    /// Maps each stored route to the resource names whose records mention that route.
    stored: NameMap<Vec<Text>>,
    /// The changed resource names within each started manifest, keyed by its route or its role.
    within: NameMap<NameSet>,
}

impl Index {
    pub(super) fn of(changes: &Changes) -> Self {
        let mut index = Self::default();
        for (name, due) in changes.iter() {
            index.add_change(name, due);
        }
        index
    }

    /// Adds a change whose name became known after the manifests of `callers` had started.
    pub(super) fn add_late(&mut self, name: &Text, due: &Due, callers: &[&str]) {
        self.add_change(name, due);
        for route in callers {
            self.add(route, name);
        }
    }

    fn add_change(&mut self, name: &Text, due: &Due) {
        self.add("", name);
        if due.is_old() {
            self.add(EVERYWHERE, name);
        } else if name.contains("#/") {
            // Match paths in every manifest: a path names the same file even if its resource
            // has moved to another role.
            self.add(ANYWHERE, name);
        }
        for origin in &due.origins {
            self.add(origin, name);
        }
        for route in due.origins.iter().chain(due.only.iter().flatten()) {
            self.stored.or_default(route).push(name.clone());
        }
    }

    fn add(&mut self, route: &str, name: &Text) {
        self.within.or_default(route).insert(name.clone());
    }

    /// Checks the stored routes against a manifest that is starting, and widens those that no
    /// longer lead to their resource. `own` is the manifest's route, and `names` are its resource
    /// names.
    pub(super) fn enter(
        &mut self,
        own: &str,
        children: &[(usize, Rc<Application>)],
        names: &BTreeSet<Text>,
        changes: &mut Changes,
    ) {
        let known = children.iter().flat_map(|(_, it)| [&it.route, &it.role]);
        let known: BTreeSet<Text> = known.cloned().collect();
        let routes: Vec<Text> = self.stored.starting_with(own).cloned().collect();
        for route in routes {
            let line = route[own.len()..]
                .split_inclusive('\n')
                .next()
                .unwrap_or_default();
            let is_child = known.contains(&*[own, line].concat());
            let role = known.get(&*[own, line.split('\t').next().unwrap_or(line)].concat());
            let is_role_gone = role.is_none() && line.starts_with("apply#");
            for name in self.stored.get(&route).cloned().unwrap_or_default() {
                let due = changes.or_default(&name);
                if due.origins.contains(&route) {
                    self.add(own, &name);
                    if !(is_child || (line.is_empty() && names.contains(&name))) {
                        let wider = role.map_or(ANYWHERE, |role| role);
                        due.origins.remove(&route);
                        due.origins.insert(wider.into());
                        self.add(wider, &name);
                        if is_role_gone {
                            self.add(EVERYWHERE, &name);
                        }
                    }
                }
                let is_old = due.is_old();
                match (&mut due.only, role) {
                    (Some(only), _) if is_child || !only.contains(&route) => {}
                    (Some(only), Some(role)) => _ = only.insert(role.clone()),
                    // Lift the restriction if the waiting role is gone, since it may have been
                    // renamed.
                    (only, _) => _ = only.take_if(|_| is_role_gone && !is_old),
                }
            }
        }
    }

    /// Whether the resource `name` may have changed within `scope` in an earlier run.
    pub(super) fn has(&self, scope: &Application, name: &str) -> bool {
        self.lists(scope, true).any(|names| names.contains(name))
    }

    /// The names that match `pattern` and changed within `scope`. `or_anywhere` also includes
    /// resources that may have moved into `scope`.
    pub(super) fn matching(
        &self,
        scope: &Application,
        pattern: &str,
        or_anywhere: bool,
    ) -> Vec<Text> {
        let lists = self.lists(scope, or_anywhere);
        lists
            .flat_map(|it| wildcard::matching(it, pattern))
            .cloned()
            .collect()
    }

    fn lists(&self, scope: &Application, or_anywhere: bool) -> impl Iterator<Item = &NameSet> {
        let mut routes = Vec::from([&*scope.route, EVERYWHERE]);
        routes.extend(or_anywhere.then_some(ANYWHERE));
        routes.extend(scope.with_callers().map(|it| &*it.role));
        routes.into_iter().filter_map(|it| self.within.get(it))
    }
}

/// Whether a stored route still identifies exactly one invocation of a manifest, rather than having
/// been widened.
pub(super) fn is_exact(route: &str) -> bool {
    route.is_empty() || route.ends_with('\n')
}

/// The index key for changes from old-format records and from removed roles. Any wildcard
/// subscription may have matched these.
const EVERYWHERE: &str = "?";
