//! The rules for a name that is missing or null, in all three languages.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::keys::add_keys;
use super::slips::Slip;
use super::{Env, Missing};
use crate::error::{Error, Lint, RenderFault, Result, Severity};
use crate::names::{ITEM, Usage};
use crate::span::{Location, Source, Span};
use crate::text::nearest::{
    has_same_letters, hint, is_misspelt_key, is_one_edit, is_variant, nearest,
};
use crate::value::{Map, NameSet, Shape, Value};

/// The read of a fact that does not exist.
#[derive(Debug)]
pub(super) struct MissingFact {
    map: Map,
    /// The path of the map, from `Facts` on.
    parent: String,
    name: String,
    site: Location,
}

impl Env<'_> {
    /// Notes that the code at `site` reads a member that `map` lacks, or that is null.
    pub(super) fn absent_member(
        &self,
        map: &Map,
        name: &str,
        usage: Usage,
        site: Location,
    ) -> Result<()> {
        let parent = parent_path(&site, name);
        self.require_gathered(map, name, false, &|error| error.at(site.clone()))?;
        self.absent(map, parent, name, usage, None, &site)
    }

    /// Notes that `lookup` has found no value at `path`.
    pub(super) fn absent_path(&self, path: &str, usage: Usage) -> Result<()> {
        let is_plain = |name: &&str| name.chars().all(is_of_path);
        let mut names = path.split('.').take_while(is_plain);
        let Some(root) = names.next().filter(|_| path.len() <= LONGEST) else {
            return Ok(());
        };
        let site = || Source::anonymous(path).at(Span::new(0, path.len()));
        let variable = ROOTS
            .iter()
            .position(|known| *known == root || (root == "env" && *known == "environ"));
        let Some((_, top)) = variable.and_then(|at| self.variables().get(at)) else {
            if variable.is_none() && self.world.slips.may_examine() {
                self.wrong_root(path, root, usage, site());
            }
            return Ok(());
        };
        let (mut value, mut end) = (top, root.len());
        for name in names {
            let Some(map) = value.as_map() else { break };
            match map.field(name) {
                None | Some(Value::Null) => {
                    return self.absent(map, &path[..end], name, usage, Some(path), &site());
                }
                Some(member) => (value, end) = (member, end + 1 + name.len()),
            }
        }
        Ok(())
    }

    /// Notes a path of `lookup` that starts with no variable.
    fn wrong_root(&self, path: &str, root: &str, usage: Usage, site: Location) {
        let hint = hint(root, ROOTS);
        let has_root = |(_, variable): &(&str, Value)| {
            let map = variable.as_map();
            map.is_some_and(|map| map.outline().get(root).is_some())
        };
        let is_meant = !hint.is_empty() || self.variables().iter().any(has_root);
        let severity = match (is_meant, self.caller.code.contains(root)) {
            (true, true) if !self.is_level => Severity::FailsRun,
            (true, false) if !self.is_level => Severity::FailsResource,
            _ => Severity::FailsCheck,
        };
        let text = format!(
            "lookup never finds {path}: a path starts with facts, data, environ or item{hint}"
        );
        let error = Error::invalid(text).at(site).named(self.lint_of(true));
        let mut slip = Slip::new(error.with_severity(severity));
        slip.usage = Some(usage);
        self.world.slips.add(slip);
    }

    /// The name of the slip of a missing value. The specification allows a level and a `lookup` in
    /// data to lack one, so `strict` does too.
    fn lint_of(&self, is_lookup: bool) -> Lint {
        match self.world.missing {
            _ if self.is_level => Lint::LevelFact,
            Missing::Empty if is_lookup => Lint::EmptyLookup,
            Missing::Empty | Missing::Refused => Lint::MissingName,
        }
    }

    /// `parent` is the path of `map` as the code spells it, and `lookup` the argument of that
    /// function.
    fn absent(
        &self,
        map: &Map,
        parent: &str,
        name: &str,
        usage: Usage,
        lookup: Option<&str>,
        site: &Location,
    ) -> Result<()> {
        let placed = |error: Error| error.at(site.clone());
        let is_null = map.field(name).is_some();
        // The top-level keys of the data are the site's, whatever else the code has read.
        let is_data = || self.world.data().as_map().is_some_and(|data| data.is(map));
        let is_of_machine = self.has_read_machine() && !is_data();
        let mut root = root_of(parent);
        if !is_null {
            self.require_all_facts(map, root, name).map_err(placed)?;
        }
        let is_fact = variable_of(root) == Some("facts") && !is_null && !self.is_level;
        let fact = (is_fact && usage != Usage::Deliberate).then(|| MissingFact {
            map: map.clone(),
            parent: parent.trim_start_matches(['$', '.']).replace('?', ""),
            name: name.into(),
            site: site.clone(),
        });
        self.world.slips.missing_fact.replace(fact);
        if matches!(usage, Usage::Read | Usage::Passed) {
            self.world.slips.lacks_default.set(true);
        }
        let is_json = || site.line().contains(&format!("toJSON({parent}.{name})"));
        let is_allowed =
            usage == Usage::Deliberate || (is_null && (usage == Usage::Optional || is_json()));
        // Data that reads data has a warning of its own.
        if is_allowed
            || matches!(map.shape(), Shape::Absent)
            || name.len() > LONGEST
            || !self.world.slips.may_examine()
        {
            return Ok(());
        }
        let keys = || {
            map.outline()
                .iter()
                .take(if is_null { 0 } else { COMPARED })
                .map(|(key, _)| key)
        };
        let misspelt = keys().find(|key| self.is_misspelling(map, key, name));
        // If the read has a default, a similar key that nothing reads gets only a warning.
        let other_word =
            || keys().find(|key| usage == Usage::Optional && self.is_near(map, key, name));
        let near = misspelt
            .or_else(other_word)
            // A computed name cannot be misspelt, and neither is a key of another override.
            .filter(|_| lookup.is_none() || self.caller.has_path_with(name))
            .filter(|_| !self.is_of_override(root, name));
        let mut similar = near.map(|key| &**key);
        let (severity, remedy) = match usage {
            Usage::Optional | Usage::Deliberate if near.is_none() => return Ok(()),
            Usage::Optional | Usage::Deliberate => (
                // `wan` beside `lan` is usual, but `rakc` beside `rack` is not. A variable of the shell
                // counts only if nothing reads it.
                if similar.is_some_and(|key| has_same_letters(name, key))
                    && variable_of(root) != Some("environ")
                {
                    Severity::Warning
                } else {
                    Severity::Silent
                },
                match root {
                    "Item" => "write the name as an index, such as Item[\"name\"]",
                    _ => "write the name as an index, such as Data[\"name\"]",
                },
            ),
            Usage::Read | Usage::Passed => {
                let mut names = keys().map(|key| &**key);
                similar = similar.or_else(|| names.find(|key| is_one_edit(name, key)));
                (
                    Severity::Warning,
                    "give a default with ?? or lookup(key, default)",
                )
            }
            Usage::Printed => {
                similar = nearest(name, keys().map(|key| &**key));
                // A lower-case root is a variable of the template, such as the entry of a loop.
                let is_entry = root == ITEM || !root.starts_with(char::is_uppercase);
                let severity = if is_entry
                    && !(self.world.slips).without_suspects(|| {
                        self.is_unknown_field(map, name, similar.is_some(), &mut root)
                    }) {
                    Severity::Warning
                } else if is_null || self.is_of_override(root, name) {
                    Severity::FailsResource
                } else {
                    Severity::FailsRun
                };
                (severity, "put it inside of an if")
            }
        };
        let state = match usage {
            _ if is_null => "is null",
            Usage::Printed => "does not exist and prints nothing",
            Usage::Deliberate | Usage::Optional | Usage::Read | Usage::Passed => "does not exist",
        };
        let meant = match similar {
            Some(key) => Some(format!("{parent}.{key}")),
            None => self.world.misplaced_fact(&format!("{parent}.{name}")),
        };
        let hint = meant.map_or_else(String::new, |path| format!("did you mean {path}? If not, "));
        let error = Error::advising(format!("{parent}.{name} {state}"), &(hint + remedy));
        let error = self.for_role(error, &[parent, name].join("."));
        let is_other_word = near.is_some() && misspelt.is_none();
        let lint = if is_other_word {
            Lint::UnusedKey
        } else {
            self.lint_of(lookup.is_some())
        };
        let error = placed(error).named(lint);
        let mut slip = Slip::new(error.with_severity(severity));
        slip.usage = Some(usage);
        let may_stop = near.is_some() || severity == Severity::FailsRun;
        if is_other_word {
            slip.ceiling = Severity::Warning;
        } else if self.is_level {
            slip.ceiling = Severity::FailsCheck;
        } else if may_stop && (is_of_machine || self.is_of_target(root, near.map(|key| &**key))) {
            slip.ceiling = Severity::FailsResource;
        } else if usage == Usage::Read
            && similar.is_none()
            && matches!(root, ITEM | "item" | "#" | "")
            && self.is_optional_field(map, name, site)
        {
            slip.ceiling = Severity::Warning;
        }
        slip.near = near.map(
            |key| match variable_of(parent.trim_start_matches(['$', '.'])) {
                Some(variable) => format!("{variable}.{key}").into(),
                None => key.clone(),
            },
        );
        if let Some(target) = &self.world.target {
            // Other facts may choose the override, or build the map.
            let is_by_facts = || {
                self.is_of_override(root, name)
                    || (similar.is_none() && is_of_machine && self.has_used_machine())
            };
            slip.is_open = target.may_have(root, similar.is_some())
                || (target.has_sample_facts && is_by_facts());
            slip.near
                .take_if(|_| slip.is_open && target.expects(root, name));
        }
        self.world.slips.add(slip);
        Ok(())
    }

    /// Fails the resource if the fact that it probably means would give another answer than the
    /// missing one. `changes` says that for a value.
    pub(super) fn missing_operand(&self, changes: &dyn Fn(&Value) -> bool) {
        let slips = &self.world.slips;
        let Some(fact) = slips.missing_fact.take().filter(|_| slips.may_examine()) else {
            return;
        };
        let (parent, name) = (&fact.parent, &fact.name);
        let path = format!("{parent}.{name}");
        let mut keys = fact.map.outline().iter().take(COMPARED).map(|(key, _)| key);
        let near = keys.find(|key| self.is_misspelling(&fact.map, key, name));
        let near = near.map(|key| format!("{parent}.{key}"));
        let Some(meant) = near.or_else(|| self.world.misplaced_fact(&path)) else {
            return;
        };
        let mut keys = meant.split('.').skip(1);
        let find = || keys.try_fold(self.facts(), |map, key| map.as_map()?.field(key));
        if slips.without_suspects(find).is_some_and(changes) {
            let text = format!("{path} does not exist, and {meant} would give another answer");
            let error = Error::advising(text, "write that fact, or give a default with ??");
            let error = error.at(fact.site).named(Lint::MissingName);
            self.value_slip(error.with_severity(Severity::FailsResource));
        }
    }

    /// Whether an override that does not apply here has the missing `name`.
    fn is_of_override(&self, root: &str, name: &str) -> bool {
        let shared = self.world.shared.as_ref();
        matches!(variable_of(root), Some("data") | None)
            && (self.overridden_keys().contains(name)
                || shared.is_some_and(|shared| shared.keys.get(name).is_some()))
    }

    /// Whether a file of the target is the likely cause of a missing name: it has the `near` key,
    /// or no key is near.
    fn is_of_target(&self, root: &str, near: Option<&str>) -> bool {
        let reads = &self.world.slips.reads;
        let has = |key| reads.flaws().is_some_and(|all| all.of_machine.has(&[key]));
        reads.has_file_of_target && variable_of(root) == Some("data") && near.is_none_or(has)
    }

    /// Whether the missing `name` looks like a misspelling of this `key` of `map`.
    fn is_misspelling(&self, map: &Map, key: &str, name: &str) -> bool {
        is_misspelt_key(name, key) && self.is_near(map, key, name)
    }

    /// Whether `key` of `map` is one edit away from `name`, and an author may have meant it. Most
    /// facts and environment variables are never read, so `cpu` is not near `gpu`.
    fn is_near(&self, map: &Map, key: &str, name: &str) -> bool {
        let is = |variable: &Value| variable.as_map().is_some_and(|own| own.is(map));
        if is(self.world.environ()) {
            // Variables such as `http_proxy` come in both cases.
            has_same_letters(name, key) && !name.eq_ignore_ascii_case(key)
        } else if is(self.world.facts()) && (BUILT_IN.contains(&key) || is_variant(name, key)) {
            has_same_letters(name, key)
        } else {
            is_one_edit(name, key)
        }
    }

    /// Whether any entry that is written in the current `each` has this key.
    fn is_in_each(&self, key: &str) -> bool {
        let mut keys = NameSet::default();
        if let Some(each) = self.entry.and_then(|entry| entry.written.as_ref()) {
            add_keys(each, &mut keys);
        }
        keys.contains(key)
    }

    /// As [`Env::require_gathered`], for each step of a path of `lookup`.
    pub(super) fn require_gathered_path(&self, path: &str, has_default: bool) -> Result<()> {
        let placed = |error: Error| error.at(Source::anonymous(path).at(Span::new(0, path.len())));
        let mut names = path.split(['.', '|']);
        let mut value = (names.next() == Some("facts")).then(|| self.facts());
        while let (Some(Value::Map(map)), Some(name)) = (value, names.next()) {
            // In a level, a default would choose the data of other machines.
            self.require_gathered(map, name, has_default && !self.is_level, &placed)?;
            value = map.field(name);
        }
        Ok(())
    }

    /// Refuses to go on without a fact that `--skip-facts` has left out. If a default of `lookup`
    /// may take its place, this only warns.
    fn require_gathered(
        &self,
        map: &Map,
        name: &str,
        has_default: bool,
        placed: &dyn Fn(Error) -> Error,
    ) -> Result<()> {
        let Some(family) = map
            .skipped_family(name)
            .filter(|_| map.field(name).is_none())
        else {
            return Ok(());
        };
        let error = placed(Error::advising(
            format!("a fact of {family} is read, but --skip-facts leaves that family out"),
            "do not skip it, or give the fact with --fact",
        ));
        if has_default {
            self.slip(error.doing("the default is used").named(Lint::SkippedFact));
            return Ok(());
        }
        // jet's `isset` and `try` catch errors.
        self.slip(error.copy().with_severity(Severity::FailsResource));
        Err(error)
    }

    /// Refuses to go on without a fact that a broken file of facts may hold.
    fn require_all_facts(&self, map: &Map, root: &str, name: &str) -> Result<()> {
        let facts = self
            .world
            .facts()
            .as_map()
            .filter(|_| root.eq_ignore_ascii_case("facts"));
        let Some(file) = facts
            .unwrap_or(map)
            .unread_source()
            .filter(|_| name != "offline")
        else {
            return Ok(());
        };
        let error = Error::invalid(format!(
            "the fact {name} is unknown while {file} cannot be used: correct that file"
        ));
        // jet's `isset` and `try` catch errors.
        self.slip(error.copy().with_severity(Severity::FailsResource));
        Err(error)
    }

    /// Whether another entry beside `map` has the field `name`, which the code at `site` reads.
    fn is_optional_field(&self, map: &Map, name: &str, site: &Location) -> bool {
        let (slips, entry) = (&self.world.slips, Value::Map(map.clone()));
        // Each entry of a long list asks the same.
        let key = format!("{name} {}", site.line());
        if let Some(known) = slips.optional_fields.borrow().get(&key) {
            return *known;
        }
        let has_peer = |top: &Value| has_peer_with(name, &entry, top) == Some(true);
        let is_in_data = || members(self.world.data()).into_iter().any(has_peer);
        let is_optional = self.is_in_each(name) || slips.without_suspects(is_in_data);
        (slips.optional_fields.borrow_mut()).insert(key.into(), is_optional);
        is_optional
    }

    /// Whether no entry beside `map` has the field `name`, which would show that the field is
    /// optional. Sets `root` to the variable that holds the map.
    fn is_unknown_field(&self, map: &Map, name: &str, has_similar: bool, root: &mut &str) -> bool {
        if self.is_in_each(name) {
            return false;
        }
        let (entry, mut holder) = (Value::Map(map.clone()), None);
        // Search the facts last, and only if needed, because searching them gathers every fact.
        for (variable, all) in self.variables().iter().rev() {
            if holder.is_some() && *variable == "Facts" {
                break;
            }
            for top in members(all) {
                match has_peer_with(name, &entry, top) {
                    Some(true) => return false,
                    Some(false) => holder = Some(*variable),
                    None => {}
                }
            }
            holder = holder.or((*all == entry).then_some(*variable));
        }
        *root = holder.unwrap_or_default();
        // If the template has built the map itself, the other entries are unknown.
        holder.is_some() || has_similar
    }

    /// Notes that the template at `site` prints `<nil>` or `<no value>`.
    pub(super) fn placeholder(&self, placeholder: &str, site: Location) {
        self.printed_null(&|| {
            self.without_value(
                &site,
                &format!("prints {placeholder}"),
                "put it inside of an if",
            )
        });
    }

    /// The error for an argument at `site` that is missing or null.
    pub(super) fn needed(&self, site: Location) -> Error {
        self.without_value(&site, "has no value", "give a default with ??")
    }

    /// The error for code that has no value. Also records whether the target may have that value.
    fn without_value(&self, site: &Location, effect: &str, remedy: &str) -> Error {
        let expression = site.span.of(site.source.text()).trim();
        let path = expression.trim_start_matches(['$', '.']);
        if let Some(target) = &self.world.target {
            // Find the root variable by substring, since an expression such as
            // `index .Environ "A"` is not a plain path.
            let lower = path.to_ascii_lowercase();
            let root = ["environ", "facts"]
                .into_iter()
                .find(|root| lower.contains(root));
            target.add_missing(root.unwrap_or("data"), false);
        }
        let dot = &expression[..expression.len() - path.len()];
        let hint = self
            .nearest_to(path)
            .map(|path| format!("did you mean {dot}{path}? If not, "));
        let advice = hint.unwrap_or_default() + remedy;
        let error = Error::advising(format!("{expression} {effect}"), &advice);
        self.for_role(error, path).at(site.clone())
    }

    /// The error for an expression that would print null.
    pub(super) fn printed_nil(&self, expression: &str) -> Error {
        let fault = RenderFault::NilInText {
            expression: expression.into(),
            nearest: self.nearest_to(expression),
        };
        self.for_role(fault.into(), expression)
    }

    /// Replaces the advice of an error about the missing `path`, if a caller has that value. A
    /// default would silently take its place.
    pub(super) fn for_role(&self, error: Error, path: &str) -> Error {
        match self.advice_for_role(path) {
            Some(advice) => Error::advising(error.without_advice().to_string(), &advice),
            None => error,
        }
    }

    pub(super) fn advice_for_role(&self, path: &str) -> Option<String> {
        let mut names = path
            .split(|letter| !is_of_path(letter) || letter == '.')
            .filter(|name| !name.is_empty());
        names
            .next()
            .filter(|root| variable_of(root) == Some("data"))?;
        let key = names.next()?;
        let own = self.world.data().as_map()?.get(key);
        self.world
            .slips
            .advice_for_role(key)
            .filter(|_| own.is_none_or(|own| *own == Value::Null))
    }

    /// Notes the first null that a template prints. The resource fails unless it writes nothing.
    pub(super) fn printed_null(&self, error: &dyn Fn() -> Error) {
        if !self.world.slips.has_error() {
            let mut slip = Slip::new(error().with_severity(Severity::FailsResource));
            slip.is_open = self
                .world
                .target
                .as_ref()
                .is_some_and(|target| target.take_unknown());
            self.world.slips.add(slip);
        }
    }
}

/// The code before the member `name` at `site`: `Data.web` for `Data.web.port`.
fn parent_path<'s>(site: &'s Location, name: &str) -> &'s str {
    let (text, start) = (site.source.text(), site.span.start as usize);
    let end = start + site.span.of(text).rfind(name).unwrap_or(0);
    let before = text
        .get(..end)
        .unwrap_or("")
        .trim_end_matches(['.', '?', '[', '"', '\'']);
    let path = before
        .chars()
        .rev()
        .take(LONGEST)
        .take_while(|letter| is_of_path(*letter) || "?$#".contains(*letter));
    &before[before.len() - path.map(char::len_utf8).sum::<usize>()..]
}

/// `facts`, `data` or `environ`, if `name` is a spelling of that variable.
pub(crate) fn variable_of(name: &str) -> Option<&'static str> {
    let name = if name == "env" { "environ" } else { name };
    ROOTS[..3]
        .iter()
        .copied()
        .find(|root| root.eq_ignore_ascii_case(name))
}

/// The variable that a path starts with.
fn root_of(path: &str) -> &str {
    path.split(['.', '?', '$'])
        .find(|name| !name.is_empty())
        .unwrap_or("")
}

fn is_of_path(letter: char) -> bool {
    letter.is_alphanumeric() || "._-".contains(letter)
}

/// Whether any map at the same depth as `entry` inside `top` has the field `name`. `None` if `top`
/// does not contain `entry`.
fn has_peer_with(name: &str, entry: &Value, top: &Value) -> Option<bool> {
    let mut level = Vec::from([top]);
    while !level.contains(&entry) {
        level = level.into_iter().flat_map(members).collect();
        level.first()?;
    }
    Some(
        level
            .iter()
            .any(|it| it.as_map().is_some_and(|map| map.field(name).is_some())),
    )
}

fn members(value: &Value) -> Vec<&Value> {
    match value.as_map() {
        Some(map) => map.iter().map(|(_, member)| member).collect(),
        None => value.as_list().unwrap_or_default().iter().collect(),
    }
}

/// The names of the variables in the paths of `lookup`.
const ROOTS: [&str; 5] = ["facts", "data", "environ", "item", "key"];

/// The top-level facts that no author has set.
const BUILT_IN: [&str; 6] = ["cpu", "host", "memory", "network", "offline", "partition"];

/// The maximum length of a path that is examined.
const LONGEST: usize = 200;

/// The maximum number of keys that are compared with a missing name.
const COMPARED: usize = 1_000;
