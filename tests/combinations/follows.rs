//! The law of the key `retire`: a machine follows its site, whatever its history.
//!
//! One machine gets several revisions with the key. Another, without the key, gets what
//! `retire_table` says stays of the earlier ones, and then the last. Both must end the same, apart
//! from the order of lines, and from what the table lets `absent` leave behind.

use std::collections::{BTreeMap, BTreeSet};

use ccm_core::resource::TYPES;
use serde_json::json;

use super::machine::{Machine, Mode, Ran, State, same};
use super::memory::InMemory;
use super::retire_table::{Left, row};
use super::revisions::{CHANGING, OWN_KEY, SCRIPT, dice_for, edits, pool, revision, wrapped};
use super::site::{Entry, Resource, Site};
use super::{Verdict, holds_for, real, tries_all};

/// What happens to the second of three revisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Story {
    Applied,
    Skipped,
    Failed,
    Killed,
    Undone,
}

#[test]
fn revisions_leave_no_trace_in_memory() {
    in_memory(Story::Applied);
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn revisions_leave_no_trace_on_a_real_machine() {
    with_the_binary(Story::Applied);
}

#[test]
fn a_revision_may_be_skipped_in_memory() {
    in_memory(Story::Skipped);
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_revision_may_be_skipped_on_a_real_machine() {
    with_the_binary(Story::Skipped);
}

#[test]
fn a_revision_may_fail_in_memory() {
    in_memory(Story::Failed);
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_revision_may_fail_on_a_real_machine() {
    with_the_binary(Story::Failed);
}

#[test]
fn a_revision_may_be_killed_in_memory() {
    in_memory(Story::Killed);
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_revision_may_be_killed_on_a_real_machine() {
    with_the_binary(Story::Killed);
}

#[test]
fn a_revision_may_be_undone_in_memory() {
    in_memory(Story::Undone);
}

#[test]
#[ignore = "needs root, mounts, netns, ip, tar"]
fn a_revision_may_be_undone_on_a_real_machine() {
    with_the_binary(Story::Undone);
}

fn in_memory(story: Story) {
    let law = |machine: &mut _, pool: &_| follows(machine, pool, story);
    let seen = holds_for(pool, &mut InMemory::default(), law, SEEDS);
    let unseen = TYPES.iter().find(|kind| !seen.contains(kind.name));
    let unseen = unseen.filter(|_| tries_all(SEEDS)).map(|kind| kind.name);
    assert_eq!(unseen, None, "never tried");
}

fn with_the_binary(story: Story) {
    let law = |machine: &mut _, pool: &_| follows(machine, pool, story);
    real::enter(|machine| drop(holds_for(pool, machine, law, 10)));
}

fn follows(machine: &mut impl Machine, pool: &Site, story: Story) -> Verdict {
    let mut pool = pool.clone();
    // With a way in for root, every other login may be closed.
    pool.start.extend([
        ("/etc/shadow", Entry::File(SHADOW)),
        ("/root/.ssh/authorized_keys", Entry::File(OWN_KEY)),
    ]);
    let history = History::of(&pool, story);
    history
        .check(machine)
        .map_err(|reason| format!("{reason}\n{}# of the pool", history.manifests()))
}

struct History {
    story: Story,
    first: Site,
    second: Site,
    /// The index of the resource before which the second revision fails or is killed.
    cut: usize,
    /// Whether a failure stops the run.
    stops: bool,
    /// What a person writes before the last revision.
    edits: Site,
    last: Site,
}

impl History {
    fn of(pool: &Site, story: Story) -> Self {
        let [first, mut second, last] = [1, 2, 3].map(|number| revision(pool, number));
        if story == Story::Undone {
            let is_undone = |resource: &Resource| !["exec", "package"].contains(&resource.kind);
            second.resources.retain(is_undone);
        }
        if story == Story::Killed {
            // What the record has not saved makes way for nothing.
            second.resources.retain(|it| it.name() != CHANGING);
        }
        let dice = &mut dice_for("story", pool, 2);
        Self {
            story,
            cut: dice.below(second.resources.len() + 1),
            stops: dice.below(2) == 0,
            edits: with_resources(pool, edits(pool)),
            first,
            second,
            last,
        }
    }

    fn check(&self, machine: &mut impl Machine) -> Verdict {
        self.reset(machine)?;
        let start = machine.state();
        let seen = self.play(machine, &start)?;
        let found = machine.state();

        let again = succeeds(machine, &retiring(&self.last, 3), Mode::Plain)?;
        if let Some(at) = again.first("changed") {
            return Err(format!("{} changes again", again.events[at]["name"]));
        }
        same(&found, &machine.state(), "after a second run")?;

        let mut expected = Vec::new();
        for of_second in self.remains_of_second(&start) {
            expected.push(parts(&self.expected(machine, of_second, &start)?));
        }
        self.compare(&parts(&found), &expected)?;
        Ok(seen)
    }

    /// Makes the machine as it was before the site. On every second one, olaf has a key already.
    fn reset(&self, machine: &mut impl Machine) -> Result<(), String> {
        machine.reset(&self.first);
        if self.first.seed.is_multiple_of(2) {
            let olaf = Resource::new(
                "user",
                &json!({"name": "olaf", "authorized_keys": [OWN_KEY]}),
            );
            succeeds(
                machine,
                &with_resources(&self.first, vec![olaf]),
                Mode::Plain,
            )?;
        }
        Ok(())
    }

    /// Applies the revisions with the key. Returns the types that the first has changed.
    fn play(&self, machine: &mut impl Machine, start: &State) -> Verdict {
        let first = succeeds(machine, &retiring(&self.first, 1), Mode::Plain)?;
        let (before, second) = (machine.state(), self.second_as_run());
        keeps_paths(start, &before)?;
        match self.story {
            Story::Skipped => {}
            Story::Applied => drop(succeeds(machine, &second, Mode::Plain)?),
            Story::Killed => drop(machine.apply(&second, Mode::KilledAfter(self.cut))),
            Story::Failed => {
                let run = machine.apply(&second, Mode::Plain);
                let failed = run.events.iter().filter(|event| event["failed"] == true);
                let failed = failed.filter(|event| event["type"] != "apply");
                let names: Vec<_> = failed.map(|event| &event["name"]).collect();
                if names != [UNWRITABLE] {
                    return Err(format!("in the second revision, {names:?} fail"));
                }
            }
            Story::Undone => {
                let run = succeeds(machine, &second, Mode::Undoable)?;
                keeps_paths(start, &machine.state())?;
                if run.first("changed").is_some()
                    && let Some(error) = machine.undo().first()
                {
                    return Err(format!("the undo fails: {error}"));
                }
                same(&before, &machine.state(), "after the undo")?;
            }
        }
        keeps_paths(start, &machine.state())?;
        succeeds(machine, &self.edits, Mode::Plain)?;
        succeeds(machine, &retiring(&self.last, 3), Mode::Plain)?;
        Ok(first.changed_types())
    }

    fn second_as_run(&self) -> Site {
        let mut site = self.second.clone();
        if self.story == Story::Failed {
            let failing = Resource::new("file", &json!({"name": UNWRITABLE, "content": "x"}));
            site.resources.insert(self.cut, failing);
            (site.settings).extend(self.stops.then_some("fail_on_error: true"));
        }
        retiring(&site, 2)
    }

    /// What stays of the second revision. After a kill, each of its things may be missing, recorded
    /// or unsaved.
    fn remains_of_second(&self, start: &State) -> Vec<Vec<Resource>> {
        let all = &self.second.resources[..];
        match self.story {
            Story::Failed if self.stops => vec![remains(&all[..self.cut], start)],
            Story::Applied | Story::Failed => vec![remains(all, start)],
            Story::Skipped | Story::Undone => vec![Vec::new()],
            Story::Killed => vec![Vec::new(), remains(all, start), self.unsaved(start)],
        }
    }

    /// What may stay of a killed revision: also all that it writes anew, since the record may not
    /// have that yet. A new service needs its script.
    fn unsaved(&self, start: &State) -> Vec<Resource> {
        let may_stay = |resource: &Resource| {
            let is_same = |earlier: &Resource| earlier.line() == resource.line();
            if self.first.resources.iter().any(is_same) && resource.name() != SCRIPT {
                (row(resource).remains)(resource, start)
            } else {
                vec![resource.clone()]
            }
        };
        self.second.resources.iter().flat_map(may_stay).collect()
    }

    /// The machine that gets the last revision, and only what stays of the others.
    fn expected(
        &self,
        machine: &mut impl Machine,
        of_second: Vec<Resource>,
        start: &State,
    ) -> Result<State, String> {
        self.reset(machine)?;
        let of_first = remains(&self.first.resources, start);
        for mut resources in [of_first, of_second] {
            // One manifest must not both open and close an account.
            let closing = Vec::from_iter(resources.extract_if(.., |user| user.has("only_keys")));
            for resources in [resources, closing]
                .into_iter()
                .filter(|all| !all.is_empty())
            {
                succeeds(
                    machine,
                    &with_resources(&self.first, resources),
                    Mode::Plain,
                )?;
            }
        }
        succeeds(machine, &self.edits, Mode::Plain)?;
        succeeds(machine, &self.last, Mode::Plain)?;
        Ok(machine.state())
    }

    /// The machine must have what all expected ones have, and nothing that none of them has.
    fn compare(&self, found: &Parts, expected: &[Parts]) -> Result<(), String> {
        for path in found.keys().chain(expected[0].keys()) {
            let at = |parts: &Parts| parts.get(path).cloned().unwrap_or_default();
            let (found, each) = (at(found), expected.iter().map(at));
            let least = each.clone().reduce(|one, other| &one & &other).unwrap();
            let most: BTreeSet<String> = each.flatten().collect();
            if let Some(part) = least.difference(&found).next() {
                return Err(format!("{path} has lost {part:?}: it is {found:?}"));
            }
            let surplus: Vec<&str> = found.difference(&most).map(String::as_str).collect();
            if !surplus.is_empty() && !self.is_left_by_absent(path, &surplus, most.is_empty()) {
                return Err(format!("{path} still has {surplus:?}, beside {least:?}"));
            }
        }
        Ok(())
    }

    /// Whether the table lets a retired resource leave these parts, such as an emptied file.
    fn is_left_by_absent(&self, path: &str, surplus: &[&str], is_new: bool) -> bool {
        let is_content = |part: &&str| !is_new || !part.starts_with(ATTRIBUTES);
        let content: Vec<&str> = surplus.iter().copied().filter(is_content).collect();
        let left = Left {
            path,
            before: (!is_new).then_some(""),
            after: &content.join("\n"),
        };
        let mut earlier = self.first.resources.iter().chain(&self.second.resources);
        earlier
            .any(|resource| (row(resource).stays.iter()).any(|rest| (rest.covers)(resource, &left)))
    }

    fn manifests(&self) -> String {
        let text = |site: &Site| -> String {
            let manifests = site.manifests().into_iter();
            manifests.map(|(_, text)| text).collect()
        };
        format!(
            "# first\n{}# second, {:?}, cut at {}\n{}# by hand\n{}# last\n{}",
            text(&retiring(&self.first, 1)),
            self.story,
            self.cut,
            text(&self.second_as_run()),
            text(&self.edits),
            text(&retiring(&self.last, 3)),
        )
    }
}

fn remains(resources: &[Resource], start: &State) -> Vec<Resource> {
    let remains = |resource| (row(resource).remains)(resource, start);
    resources.iter().flat_map(remains).collect()
}

/// A revision with the key, in its wrapping.
fn retiring(site: &Site, number: u64) -> Site {
    let mut site = wrapped(site, number);
    site.settings.push("retire: {site: lora}");
    site
}

fn with_resources(site: &Site, resources: Vec<Resource>) -> Site {
    Site {
        resources,
        ..site.clone()
    }
}

fn succeeds(machine: &mut impl Machine, site: &Site, mode: Mode) -> Result<Ran, String> {
    let run = machine.apply(site, mode);
    match run.first("failed").map(|at| &run.events[at]) {
        Some(event) => Err(format!("{} fails: {}", event["name"], event["error"])),
        None => Ok(run),
    }
}

/// No run removes a path that the machine had before its site.
fn keeps_paths(start: &State, now: &State) -> Result<(), String> {
    let lost = start.keys().find(|path| !now.contains_key(*path));
    lost.map_or(Ok(()), |path| Err(format!("{path} is removed")))
}

/// For each path: its owner and mode, and its lines in any order.
type Parts = BTreeMap<String, BTreeSet<String>>;

fn parts(state: &State) -> Parts {
    let split = |path: &str, description: &str| {
        let [owner, mode, content] = description.splitn(3, ' ').collect::<Vec<_>>()[..] else {
            panic!("{path} is {description}");
        };
        let mut parts = BTreeSet::from([format!("{ATTRIBUTES}{owner} {mode}")]);
        for line in content.lines() {
            match line.rsplit_once(':').filter(|_| path == "/etc/group") {
                // Each member counts by itself.
                Some((group, members)) => {
                    let members = members.split(',').chain([""]);
                    parts.extend(members.map(|member| format!("{group}:{member}")));
                }
                // So does each copy of a line, unless it is blank.
                None => {
                    let mut part = line.to_owned();
                    while !parts.insert(part.clone()) && !line.is_empty() {
                        part += " (again)";
                    }
                }
            }
        }
        parts.remove("");
        parts
    };
    let entries = state.iter();
    entries
        .map(|(path, description)| (path.clone(), split(path, description)))
        .collect()
}

/// The start of the part that has the owner and the mode.
const ATTRIBUTES: &str = "attributes ";
const SHADOW: &str = "root:$6$salt$root:1::::::\nolaf:*:1::::::\n";
/// A file whose directory is missing.
const UNWRITABLE: &str = "/srv/missing/file";
/// Enough seeds to meet every type.
const SEEDS: u64 = 40;
