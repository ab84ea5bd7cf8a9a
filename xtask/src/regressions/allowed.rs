//! The intended differences from the last release. Empty [`ALLOWED`] after each release.
//!
//! A rule demands the direction of a difference and evidence of its cause, so that the opposite
//! change, or the same change elsewhere, still fails.

use serde_json::Value;

use super::machine::{REQUEST, Run};
use super::server::SERVER;
use super::shared::REPORTS;

pub struct Rule {
    pub name: &'static str,
    pub reason: &'static str,
    pub covers: fn(&Difference<'_>) -> bool,
    /// Whether later runs start from different machines, and cannot be compared.
    pub diverges: bool,
}

pub const ALLOWED: &[Rule] = &[
    Rule {
        name: "old gid",
        reason: "a group gets the number that a returning user's folder has",
        covers: reuses_gid,
        diverges: true,
    },
    Rule {
        name: "built again",
        reason: "a role that lists a file gets its value built from the present key",
        covers: builds_again,
        diverges: false,
    },
    Rule {
        name: "skipped role",
        reason: "a sweep that changes nothing fetches no skipped role",
        covers: spares_request,
        diverges: false,
    },
    Rule {
        name: "read-only drop-in",
        reason: "a mesh no longer fails for the drop-in of wg-quick",
        covers: tolerates_read_only,
        diverges: false,
    },
    Rule {
        name: "tunnel",
        reason: "a hub also forwards under AppArmor, and a machine behind NAT greets its peers",
        covers: starts_tunnel,
        diverges: false,
    },
    Rule {
        name: "named subscriber",
        reason: "the warning about a late change names its subscriber",
        covers: names_subscriber,
        diverges: false,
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

    /// The old and the new lines of a file that has the same mode and owner in both runs.
    fn contents(&self) -> Option<(&[String], &[String])> {
        let (was, is) = self.values();
        let ((old, was), (new, is)) = (was.split_first()?, is.split_first()?);
        (old.split_once(',')?.0 == new.split_once(',')?.0).then_some((was, is))
    }
}

/// The new run gives the same warning just as often, with the name of a subscriber in it.
fn names_subscriber(found: &Difference<'_>) -> bool {
    let Some((start, end)) = found.key.split_once("this subscriber") else {
        return false;
    };
    let start = format!("{start}its subscriber ");
    let all = last(found.new).results.iter();
    let named = all.filter(|(key, _)| key.starts_with(&start) && key.ends_with(end));
    named.map(|(_, times)| times.len()).sum::<usize>() == found.values().0.len()
}

/// Only numbers differ, and the new run has given out the gid of a returning user's folder. For the
/// home it is now that user's primary group. For another folder, the old run has left it unused.
fn reuses_gid(found: &Difference<'_>) -> bool {
    let ([.., before, new], old) = (found.new, last(found.old)) else {
        return false;
    };
    let folders = before.results.keys();
    let folders: Vec<_> = folders
        .filter(|path| path.starts_with("/home/") && path.matches('/').count() == 2)
        .filter_map(|path| owner(before, path))
        .collect();
    let has_gid = |run, gid| entries(run, "/etc/group").any(|group| group.get(2) == Some(&gid));
    let has_cause = entries(new, "/etc/passwd").any(|user| {
        let [name, _, _, gid, _, home, _] = user[..] else {
            return false;
        };
        let entry = |run| entries(run, "/etc/passwd").find(|other| other[0] == name);
        let (None, Some(was), Some(home)) = (entry(before), entry(old), owner(before, home)) else {
            return false;
        };
        let mut others = folders
            .iter()
            .filter(|ids| ids.0 == home.0 && ids.1 != home.1);
        (gid == home.1 && was.get(3) != Some(&gid))
            || others.any(|ids| has_gid(new, ids.1) && !has_gid(old, ids.1))
    });
    let (was, is) = found.values();
    let words = |lines: &[String]| lines.join("\n").replace(char::is_numeric, "");
    has_cause && found.key.starts_with('/') && words(was) == words(is)
}

/// The fields of each line of an account file.
fn entries<'a>(run: &'a Run, path: &str) -> impl Iterator<Item = Vec<&'a str>> {
    let lines = run.get(path).iter().skip(1);
    lines.map(|line| line.split(':').collect())
}

/// The uid and the gid of a folder.
fn owner<'a>(run: &'a Run, path: &str) -> Option<(&'a str, &'a str)> {
    let mut words = run.get(path).first()?.split(' ').skip(1);
    words.next().zip(words.next())
}

/// In the report of a role, each value that differs was built again.
fn builds_again(found: &Difference<'_>) -> bool {
    let Some((was, is)) = found.contents() else {
        return false;
    };
    found.key.starts_with(REPORTS)
        && was.len() == is.len()
        && (was.iter().zip(is)).all(|(was, is)| was == is || is_rebuilt(was, is, found))
}

/// Both values come from the same file. A role that lists this file, this role or a caller, has
/// inherited the new input, and had another value before. Or the same holds for their inputs.
fn is_rebuilt(was: &str, is: &str, found: &Difference<'_>) -> bool {
    let [Some((old_origin, old_input)), Some((origin, input))] =
        [was, is].map(|value| value.strip_suffix(')')?.split_once('('))
    else {
        return false;
    };
    let has = |runs, report: &str, line: &str| last(runs).get(report).iter().any(|own| own == line);
    let lists = format!("lists {}", origin.rsplit('@').next().unwrap_or_default());
    let mut role = found.key;
    while let Some((caller, _)) = role.rsplit_once('-') {
        if has(found.new, role, &lists)
            && has(found.new, caller, input)
            && !has(found.old, role, is)
        {
            return origin == old_origin;
        }
        role = caller;
    }
    origin == old_origin && is_rebuilt(old_input, input, found)
}

/// The run has a sweep, and no longer fetches a role that it skips, or whose caller it skips. If
/// the sweep needed that role, the files differ too.
fn spares_request(found: &Difference<'_>) -> bool {
    let Some(role) = found.key.strip_prefix(REQUEST).and_then(role_name) else {
        return false;
    };
    let skips = |event: &Value| {
        let name = event["name"].as_str().and_then(role_name);
        event["type"] == "apply"
            && event["skipped"] == true
            && name.is_some_and(|name| role.starts_with(name))
    };
    let events = &last(found.new).events;
    found.values().1.is_empty()
        && events.iter().any(skips)
        && (events.iter()).any(|event| event["properties"]["recurse"] == true)
}

fn role_name(source: &str) -> Option<&str> {
    let mut parts = source.trim_start_matches(SERVER).split(['/', '.']);
    parts.find(|part| !part.is_empty())
}

/// The new run succeeds, and in the old one only the drop-in has failed, on a read-only disk.
fn tolerates_read_only(found: &Difference<'_>) -> bool {
    let events = last(found.old).events.iter();
    let failed: Vec<_> = events.filter(|event| event["failed"] == true).collect();
    let ([event], (was, is)) = (&failed[..], found.values()) else {
        return false;
    };
    found.key == "exit"
        && was == ["4"]
        && is == ["0"]
        && event["name"] == DROP_IN
        && event["error"]
            .to_string()
            .to_lowercase()
            .contains("read-only")
}

/// The two files of WireGuard have exactly the commands that follow from the old `mesh0.conf`.
fn starts_tunnel(found: &Difference<'_>) -> bool {
    let Some((was, is)) = found.contents() else {
        return false;
    };
    let (mut key, mut peers, mut forwarding) = ("", String::new(), Vec::new());
    for line in last(found.old).get(TUNNEL) {
        match line.split_once(" = ") {
            Some(("PublicKey", value)) => key = value,
            Some(("PersistentKeepalive", _)) => peers.extend([" peer ", key]),
            Some(("PostUp", command)) if command.starts_with("sysctl ") => {
                forwarding.push(format!("ExecStartPost=-/usr/bin/env {command}"));
            }
            _ => {}
        }
    }
    let corrected = was.iter().map(|line| match line {
        _ if line.starts_with("PostUp = wg ") => format!("{line}{peers}"),
        _ if line.starts_with("PostUp = sysctl ") => format!("{line} || true"),
        _ => line.clone(),
    });
    match found.key {
        TUNNEL => is == Vec::from_iter(corrected),
        DROP_IN => is == Vec::from_iter(corrected.chain(forwarding)),
        _ => false,
    }
}

fn last(runs: &[Run]) -> &Run {
    &runs[runs.len() - 1]
}

const TUNNEL: &str = "/etc/wireguard/mesh0.conf";
const DROP_IN: &str = "/etc/systemd/system/wg-quick@mesh0.service.d/ccm-key.conf";

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::tests::faults;
    use super::*;

    /// A run may end with `new` in place of `old`, but not the other way round, and not if one of
    /// the `causes` is replaced.
    #[track_caller]
    fn allows_only(start: &str, old: &str, new: &str, causes: &[(&str, &str)]) {
        assert_eq!(faults(start, old, new), [""; 0]);
        assert!(!faults(start, new, old).is_empty());
        for (cause, other) in causes {
            let [start, old, new] = [start, old, new].map(|text| text.replace(cause, other));
            assert!(!faults(&start, &old, &new).is_empty(), "{cause}");
        }
    }

    fn file(path: &str, lines: &[&str]) -> String {
        let lines = ["-rw-r--r-- 0 0, 1 bytes"].iter().chain(lines);
        Vec::from_iter(lines.map(|line| format!("{path}:{line}"))).join("\n")
    }

    #[test]
    fn a_group_may_get_only_a_gid_of_a_returning_user() {
        let users = file("/etc/passwd", &["ada:x:8:8::/home/ada:/bin/sh"]);
        let start = format!("/home/ada:d 8 8\n/home/music:d 8 7\nrun apply a\n{users}");
        let [old, new] = ["staff:x:9:", "staff:x:7:"].map(|line| file("/etc/group", &[line]));
        allows_only(
            &start,
            &old,
            &new,
            &[("d 8 7", "d 6 7"), ("x:7:", "x:7:ada")],
        );
    }

    #[test]
    fn only_a_role_that_lists_the_file_may_build_a_value_again() {
        let start = format!("run apply a\n{}", file("/srv/values/top", &["a@lab"]));
        let [old, new] = ["b@mail(a@all)", "b@mail(a@lab)"]
            .map(|value| file("/srv/values/top-0", &["lists mail", value]));
        let causes = [("lists mail", "lists web"), ("b@mail(a@all)", "b@dmz")];
        allows_only(&start, &old, &new, &causes);
    }

    #[test]
    fn only_the_request_for_a_skipped_role_may_go() {
        let role = json!({"type": "apply", "name": format!("{SERVER}/a.tgz"), "skipped": true});
        let sweep = json!({"properties": {"recurse": true}});
        let start = format!("run apply a\nevent {role}\nevent {sweep}");
        let causes = [
            ("skipped", "changed"),
            ("recurse", "parents"),
            (" /a", " /b"),
        ];
        allows_only(&start, "request /a.tgz", "", &causes);
    }

    #[test]
    fn only_the_failure_of_a_read_only_drop_in_may_end() {
        let event = json!({"name": DROP_IN, "failed": true, "error": ["Read-only file system"]});
        let old = format!("event {event}\nexit 4");
        let causes = [(DROP_IN, TUNNEL), ("Read-only", "Full")];
        allows_only("run mesh apply", &old, "exit 0", &causes);
    }

    #[test]
    fn only_a_peer_with_a_keepalive_may_be_greeted() {
        let [old, new] = ["PostUp = wg set", "PostUp = wg set peer A"]
            .map(|line| file(TUNNEL, &[line, "PublicKey = A", "PersistentKeepalive = 25"]));
        allows_only(
            "run mesh apply",
            &old,
            &new,
            &[("PersistentKeepalive", "Endpoint")],
        );
    }
}
