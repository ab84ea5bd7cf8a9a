//! The intended differences from the last release. Empty [`ALLOWED`] after each release.
//!
//! A rule demands the direction of a difference and evidence of its cause, so that the opposite
//! change, or the same change elsewhere, still fails.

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
        name: "false alarm",
        reason: "a right site is no longer refused",
        covers: ends_false_alarm,
        diverges: true,
    },
    Rule {
        name: "umask",
        reason: "an archive opens an existing directory only as far as the umask allows",
        covers: obeys_umask,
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
}

/// The new run succeeds, and the old one was refused for nothing but known false alarms.
fn ends_false_alarm(found: &Difference<'_>) -> bool {
    let (old, new) = (last(found.old), last(found.new));
    let errors: Vec<_> = old.errors().collect();
    let is_known = |error: &str| FALSE_ALARMS.iter().any(|start| error.starts_with(start));
    old.get("exit") == ["1"]
        && new.get("exit") == ["0"]
        && !errors.is_empty()
        && errors.into_iter().all(is_known)
}

/// A directory was there before a tarball was applied. Of the permissions that the old run has
/// added, it has got exactly those that the umask allows.
fn obeys_umask(found: &Difference<'_>) -> bool {
    let [.., before, run] = found.new else {
        return false;
    };
    let (was, is) = found.values();
    let [Some(before), Some(was), Some(is)] = [before.get(found.key), was, is].map(directory)
    else {
        return false;
    };
    run.arguments.contains(".tgz ")
        && is.owner == was.owner
        && is.mode & !was.mode == 0
        && is.mode == before.mode | was.mode & !run.machine.umask
}

struct Directory<'a> {
    mode: u32,
    owner: &'a str,
}

/// Reads attributes such as `drwxr-x--- 0 0`. A special bit gives `None`.
fn directory(lines: &[String]) -> Option<Directory<'_>> {
    let (letters, owner) = lines.first()?.strip_prefix('d')?.split_once(' ')?;
    let mode = letters.chars().try_fold(0, |mode, letter| {
        "rwx-"
            .contains(letter)
            .then(|| mode << 1 | u32::from(letter != '-'))
    })?;
    Some(Directory { mode, owner })
}

fn last(runs: &[Run]) -> &Run {
    &runs[runs.len() - 1]
}

/// How the errors of the last release start, for the features of [`super::features::FALSE_ALARMS`].
const FALSE_ALARMS: &[&str] = &[
    "Environ.TOKEN does not exist;",
    "Environ.VOUCHER does not exist;",
    "exec#mark refresh-by-wildcard wikis has subscribe file#/srv/fleet/wikis/*, which matches no",
    "facts.gpu does not exist; did you mean facts.cpu?",
    "data.workers.gate-a does not exist; did you mean data.workers.gate-b?",
    "Environ.https_proxy does not exist; did you mean Environ.http_proxy?",
    "Data.servers does not exist; did you mean Data.server?",
    "level role:{{ lookup('facts.role', '') }}: fact facts.role does not exist;",
    "[n]} ]] is treated as plain text:",
    "resolving hierarchy level row:{{ Facts.rack.row ?? '' }}: cannot get row from nil",
];

#[cfg(test)]
mod tests {
    use super::super::Findings;
    use super::super::machine::read_runs;

    /// Whether the second of two runs may end with `old` and with `new`.
    fn allows(start: &str, old: &str, new: &str) -> bool {
        let runs = |end| read_runs(&format!("{start}\n{end}")).unwrap();
        Findings::of(runs(old), &runs(new)).faults.is_empty()
    }

    #[test]
    fn only_a_known_false_alarm_may_end() {
        let start = "run --version\nrun apply gate.yaml";
        let alarm = "says ccm: error: strict: Environ.TOKEN does not exist; give a default\n";
        let other = "says ccm: error: strict: Data.prot does not exist\n";
        let (refused, applied) = (format!("{alarm}exit 1"), "exit 0\n/srv/fleet/a:text");
        assert!(allows(start, &refused, applied));
        assert!(!allows(start, applied, &refused));
        assert!(!allows(start, &refused, "exit 4"));
        assert!(!allows(start, "exit 1", applied));
        assert!(!allows(start, &format!("{other}{refused}"), applied));
    }

    #[test]
    fn only_a_tarball_may_leave_closed_what_the_umask_closes() {
        let allows = |source, umask, old, new| {
            let mode = |mode| format!("/srv/a:d{mode} 0 0 ");
            let before = mode("rwx------");
            let start = format!("machine a {umask}\nrun check a\n{before}\nrun apply {source} a");
            allows(&start, &mode(old), &mode(new))
        };
        assert!(allows("site.tgz", "027", "rwxr-xr-x", "rwxr-x---"));
        assert!(!allows("site.tgz", "027", "rwxr-x---", "rwxr-xr-x"));
        assert!(!allows("site.tgz", "027", "rwxr-xr-x", "rwx------"));
        assert!(!allows("site.tgz", "022", "rwxr-xr-x", "rwxr-x---"));
        assert!(!allows("site", "027", "rwxr-xr-x", "rwxr-x---"));
    }
}
