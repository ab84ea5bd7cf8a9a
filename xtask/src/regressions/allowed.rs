//! The intended differences from the last release. Empty [`ALLOWED`] after each release.
//!
//! A rule demands the direction of a difference and evidence of its cause, so that the opposite
//! change, or the same change elsewhere, still fails.

use serde_json::Value;

use super::machine::Run;

pub struct Rule {
    pub name: &'static str,
    pub reason: &'static str,
    pub covers: fn(&Difference<'_>) -> bool,
    /// Whether later runs start from different machines, and cannot be compared.
    pub diverges: bool,
}

pub const ALLOWED: &[Rule] = &[
    Rule {
        name: "refresh across roles",
        reason: "a path or package means the same in the whole run",
        covers: |found| found.is_global("refresh") && is_due_refresh(found),
        diverges: false,
    },
    Rule {
        name: "refresh on time",
        reason: "a refresh across roles came only in the run after a failure",
        covers: is_already_refreshed,
        diverges: false,
    },
    Rule {
        name: "needless repeat",
        reason: "after a failure, a bare `*` followed the other application of its role",
        covers: is_needless_repeat,
        diverges: true,
    },
    Rule {
        name: "requirement across roles",
        reason: "a failed path or package counts in the whole run",
        covers: is_unmet_requirement,
        diverges: false,
    },
    Rule {
        name: "shared role",
        reason: "a second application no longer hides the change of the first",
        covers: |found| has_hidden_change(found) && is_due_refresh(found),
        diverges: false,
    },
    Rule {
        name: "held sweep",
        reason: "a later unreadable role holds a sweep, and no longer fails it",
        covers: follows_held_sweep,
        diverges: true,
    },
    Rule {
        name: "literal list",
        reason: "--hiera adds all its entries to a list that an `apply` spells out",
        covers: is_joined_list,
        diverges: false,
    },
    Rule {
        name: "command that stays",
        reason: "without `undo`, a trial restores only what a login needs",
        covers: is_kept_file,
        diverges: true,
    },
    Rule {
        name: "keys of the login",
        reason: "a trial restores them after any command",
        covers: is_restored_key,
        diverges: true,
    },
];

/// A key of [`Run::results`] that differs in the last of these runs.
pub struct Difference<'a> {
    pub key: &'a str,
    pub old: &'a [Run],
    pub new: &'a [Run],
}

impl Difference<'_> {
    /// The old and the new value.
    pub fn values(&self) -> (&[String], &[String]) {
        (last(self.old).get(self.key), last(self.new).get(self.key))
    }

    /// Whether the key is a `refresh` or `require` whose reference is not local to a role.
    fn is_global(&self, relation: &str) -> bool {
        let has_form = |form| self.key.starts_with(&format!("mark {relation}-by-{form} "));
        ["path", "wildcard", "package"].into_iter().any(has_form)
    }

    fn is_own(&self, event: &Value) -> bool {
        event["properties"]["command"] == self.key
    }

    /// The indexes of the runs that the last one has applied, or may have undone.
    fn causes(&self) -> std::ops::Range<usize> {
        let end = self.new.len();
        if last(self.new).arguments == "undo" {
            1..end
        } else {
            end - 1..end
        }
    }

    /// The indexes of the trials that the last run may have undone.
    fn undone_trials(&self) -> impl Iterator<Item = usize> {
        self.causes()
            .filter(|at| last(self.new).has_undone() && self.new[*at].is_trial())
    }
}

/// Whether the first failure that only the new run has is a refresh that a rule allows, and that the old run
/// has not tried. The two runs then take different ways, and cannot be compared.
pub fn new_refresh_has_failed(old: &[Run], new: &[Run]) -> bool {
    let mut pairs = last(old).events.iter().zip(&last(new).events);
    let first = pairs.find(|(was, is)| was["failed"] != is["failed"]);
    first.is_some_and(|(was, is)| {
        let key = text(&is["properties"]["command"]);
        let found = Difference { key, old, new };
        key.ends_with(" flaky")
            && !has_acted(was)
            && ALLOWED.iter().any(|rule| (rule.covers)(&found))
    })
}

/// There are more refreshes, and each follows a change that its subscriber had not yet seen.
fn is_due_refresh(found: &Difference<'_>) -> bool {
    let events: Vec<_> = found.new.iter().flat_map(|run| &run.events).collect();
    let run = last(found.new);
    let own = || (0..events.len()).filter(|at| found.is_own(events[*at]));
    let is_due = |at: &usize| {
        // A role that is applied twice with the same data has the same command twice in a run.
        let start = events.len() - run.events.len();
        let turns = own().filter(|turn| *turn >= start).count();
        let mut refreshes = own().filter(|turn| *turn < start && events[*turn]["changed"] == true);
        let since = refreshes.nth_back(turns.saturating_sub(1)).unwrap_or(0);
        events[since..*at]
            .iter()
            .any(|event| event["changed"] == true && names(events[*at], "subscribe", event))
    };
    let due = own()
        .filter(|at| at + run.events.len() >= events.len())
        .filter(is_due)
        .count();
    let undone = found.new[found.causes()].iter().flat_map(|run| &run.events);
    let repeated =
        undone.filter(|event| run.has_undone() && found.is_own(event) && has_acted(event));
    let (was, is) = found.values();
    was.len() < is.len() && is.len() <= due + repeated.count()
}

/// A refresh is missing, but only the new binary did it in an earlier run, after the last change.
fn is_already_refreshed(found: &Difference<'_>) -> bool {
    let count = |run: &Run| run.get(found.key).len();
    let was_earlier = found
        .old
        .iter()
        .zip(found.new)
        .any(|(old, new)| count(old) < count(new));
    let events: Vec<_> = found.new.iter().flat_map(|run| &run.events).collect();
    let turn = events.iter().rposition(|event| found.is_own(event));
    let is_current = turn.is_some_and(|turn| {
        let changes = events[..turn]
            .iter()
            .filter(|event| event["changed"] == true);
        let mut relevant =
            changes.filter(|event| found.is_own(event) || names(events[turn], "subscribe", event));
        relevant
            .next_back()
            .is_some_and(|event| found.is_own(event))
    });
    found.is_global("refresh") && found.values().1.is_empty() && was_earlier && is_current
}

/// A command that is twice in the run is refreshed less often, but nothing in its role has changed,
/// and exactly those of its refreshes are repeated that have failed in the run before.
fn is_needless_repeat(found: &Difference<'_>) -> bool {
    let [.., before, run] = found.new else {
        return false;
    };
    let own: Vec<_> = before
        .events
        .iter()
        .filter(|event| found.is_own(event))
        .collect();
    // The name of a mark and the pattern of a line start with the id of their role.
    let name = found.key.split(' ').nth(2).unwrap_or_default();
    let role = name.split('-').next().unwrap_or(name);
    let is_foreign = |event: &Value| {
        text(&event["properties"]["pattern"])
            .strip_prefix('^')
            .is_some_and(|pattern| !pattern.starts_with(role))
    };
    let is_cause =
        |event: &Value| has_acted(event) && names(own[0], "subscribe", event) && !is_foreign(event);
    let (was, is) = found.values();
    found.key.starts_with("mark refresh-by-star ")
        && own.len() > 1
        && own.iter().any(|event| has_acted(event))
        && !run.events.iter().any(is_cause)
        && is.len() < was.len()
        && is.len() == own.iter().filter(|event| event["failed"] == true).count()
}

/// A file that the subscriber names has changed, and was then applied again without a change.
fn has_hidden_change(found: &Difference<'_>) -> bool {
    found.new[found.causes()].iter().any(|run| {
        let Some(at) = run.events.iter().rposition(|event| found.is_own(event)) else {
            return false;
        };
        let is_named =
            |event: &&Value| event["type"] == "file" && names(&run.events[at], "subscribe", event);
        let files = || run.events[..at].iter().filter(is_named);
        files().filter(|file| file["changed"] == true).any(|file| {
            files()
                .rfind(|later| later["name"] == file["name"])
                .is_some_and(|later| !has_acted(later))
        })
    })
}

/// A command is skipped more often, but only after a failure that it names.
fn is_unmet_requirement(found: &Difference<'_>) -> bool {
    let events = &last(found.new).events;
    let blocked = events.iter().enumerate().filter(|(at, own)| {
        let is_cause = |event: &Value| event["failed"] == true && names(own, "require", event);
        found.is_own(own) && events[..*at].iter().any(is_cause)
    });
    let (was, is) = found.values();
    found.is_global("require") && is.len() < was.len() && was.len() <= is.len() + blocked.count()
}

/// The old run has failed at a sweep for an unreadable role, and the new sweep has changed nothing.
/// So the new run gets further: it may succeed, and do what the old run has left out.
fn follows_held_sweep(found: &Difference<'_>) -> bool {
    let (old, new) = (last(found.old), last(found.new));
    let is_held = old.events.iter().zip(&new.events).any(|(was, is)| {
        was["properties"]["recurse"] == true
            && was["name"] == is["name"]
            && was["failed"] == true
            && !has_acted(is)
    });
    let (was, is) = found.values();
    is_held
        && match found.key {
            "exit" => is == ["0"],
            key if key.starts_with("mark ") => was.len() < is.len() || old.has_undone(),
            key => !is.is_empty() || key.starts_with("/srv/purged/stray"),
        }
}

/// `x` is both in the `apply` and in `--hiera`, and now arrives twice.
fn is_joined_list(found: &Difference<'_>) -> bool {
    matches!(found.values(), ([_, was], [_, is]) if was == "given x" && is == "given x x")
}

/// The old undo has restored a file below /etc that a command without `undo` had changed. The new
/// undo keeps what such commands have written, and nothing else.
fn is_kept_file(found: &Difference<'_>) -> bool {
    let (key, (was, is)) = (found.key, found.values());
    let stays = |at: usize| {
        let changes = found.new[at].events.iter().filter(|event| has_acted(event));
        let staying = changes
            .map(|event| &event["properties"])
            .filter(|exec| exec["undo"].is_null());
        let commands: String = staying.map(|exec| text(&exec["command"])).collect();
        let has = |words: String| commands.contains(&format!("{words}{key} "));
        let is_explained = |line: &String| {
            was.contains(line) || has(format!("echo {line} >")) || has(format!("echo {line} >>"))
        };
        was == found.old[at - 1].get(key)
            && has(String::new())
            && is.iter().skip(1).all(is_explained)
    };
    let is_for_login = key.starts_with("/etc/pam.d/");
    key.starts_with("/etc/")
        && !is_for_login
        && is.len() >= was.len()
        && found.undone_trials().any(stays)
}

/// After an undone trial, root's keys are as before the trial.
fn is_restored_key(found: &Difference<'_>) -> bool {
    let is_as_before = |at: usize| found.new[at - 1].get(found.key) == found.values().1;
    found.key == "/root/.ssh/authorized_keys" && found.undone_trials().any(is_as_before)
}

/// Whether the `subscribe` or `require` of `follower` matches the resource of an event.
fn names(follower: &Value, relation: &str, event: &Value) -> bool {
    let reference = text(&follower["properties"][relation][0]);
    ["name", "alias"].into_iter().any(|field| {
        let name = format!("{}#{}", text(&event["type"]), text(&event[field]));
        reference
            .strip_suffix('*')
            .map_or(name == reference, |start| name.starts_with(start))
    })
}

fn has_acted(event: &Value) -> bool {
    event["changed"] == true || event["failed"] == true
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn last(runs: &[Run]) -> &Run {
    &runs[runs.len() - 1]
}
