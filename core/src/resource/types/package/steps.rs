//! Parses the steps of a simulated system upgrade, and formats them for reports.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::Verb;
use crate::resource::{Deltas, Difference};
use crate::value::Text;

/// What a transaction does to one package.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Step {
    pub(super) verb: Verb,
    /// The name as the manager prints it.
    pub(super) name: String,
    pub(super) from: Option<String>,
    pub(super) to: Option<String>,
}

impl Step {
    fn new(verb: Verb, name: &str, from: Option<&str>, to: Option<&str>) -> Self {
        Self {
            verb,
            name: name.into(),
            from: from.map(Into::into),
            to: to.map(Into::into),
        }
    }
}

/// Parses `Inst zsh [5.8] (5.9 Debian:12 [amd64])`, `Remv zsh [5.8]`, and `Conf zsh (5.9 …)` for
/// each package that is new or was left unfinished.
pub(super) fn of_apt(text: &str) -> Vec<Step> {
    let (mut steps, mut unpacked) = (Vec::new(), alloc::collections::BTreeSet::new());
    for line in text.lines() {
        let mut words = line.split(' ');
        let (Some(word), Some(name)) = (words.next(), words.next()) else {
            continue;
        };
        let from = words
            .next()
            .and_then(|it| it.strip_prefix('[')?.strip_suffix(']'));
        let to = line
            .split_once(" (")
            .and_then(|(_, it)| it.split(' ').next());
        let verb = match word {
            "Inst" if from.is_some() => Verb::Upgrade,
            "Inst" => Verb::Install,
            "Remv" | "Purg" => Verb::Remove,
            "Conf" => Verb::Reconfigure,
            _ => continue,
        };
        if unpacked.insert(Text::from(name)) {
            steps.push(Step::new(verb, name, from, to));
        }
    }
    steps
}

/// Parses dnf's transaction table, which has a heading for each action. A row holds name,
/// architecture and version, and wraps after a long name. A `replacing` line follows the row of the
/// new package.
pub(super) fn of_dnf(text: &str) -> Vec<Step> {
    let (mut steps, mut verb, mut row) = (Vec::new(), None, Vec::new());
    for line in text.lines() {
        let Some(rest) = line.strip_prefix(' ') else {
            verb = verb_of(line).filter(|_| line.ends_with(':'));
            continue;
        };
        let words: Vec<&str> = rest.split_whitespace().collect();
        match (verb, &words[..]) {
            (None, _) => {}
            (Some(_), ["replacing", id, more @ ..]) if rest.starts_with(' ') => {
                // dnf 4 joins name and architecture. dnf 5 also lists the old version of an upgrade.
                let (name, version) = match more {
                    [version] => (id.rsplit_once('.').map_or(*id, |it| it.0), Some(*version)),
                    _ => (*id, more.get(1).copied()),
                };
                if row.first() != Some(&name) {
                    steps.push(Step::new(Verb::Remove, name, version, None));
                }
            }
            (Some(verb), _) => {
                if !rest.starts_with(' ') {
                    row.clear();
                }
                let was_complete = row.len() >= 3;
                row.extend(words);
                if let ([name, _, version, ..], false) = (&row[..], was_complete) {
                    // dnf 5 also prints the default epoch.
                    let version = version.strip_prefix("0:").unwrap_or(version);
                    steps.push(with_version(verb, name, version));
                }
            }
        }
    }
    steps
}

/// Parses `(1/2) Upgrading zsh (5.8-r1 -> 5.9-r4)`, `(2/2) Purging zsh-doc (5.8-r1)`.
pub(super) fn of_apk(text: &str) -> Vec<Step> {
    let read = |line: &str| {
        let (_, rest) = line.strip_prefix('(')?.split_once(") ")?;
        let (start, versions) = rest.strip_suffix(')')?.split_once(" (")?;
        let (verb, name) = (
            verb_of(start)?,
            start.rsplit(' ').next()?.split('@').next()?,
        );
        Some(match versions.split_once(" -> ") {
            Some((from, to)) => Step::new(verb, name, Some(from), Some(to)),
            None => with_version(verb, name, versions),
        })
    };
    text.lines().filter_map(read).collect()
}

/// The names of the packages that the steps install.
pub(super) fn arriving(steps: &[Step]) -> Vec<String> {
    let installs = steps.iter().filter(|step| step.verb.installs());
    installs.map(|step| step.name.clone()).collect()
}

fn verb_of(text: &str) -> Option<Verb> {
    Some(match text.split([' ', ':']).next()? {
        "Installing" => Verb::Install,
        "Upgrading" | "Replacing" => Verb::Upgrade,
        "Downgrading" => Verb::Downgrade,
        "Removing" | "Purging" => Verb::Remove,
        _ => return None,
    })
}

fn with_version(verb: Verb, name: &str, version: &str) -> Step {
    match verb {
        Verb::Remove => Step::new(verb, name, Some(version), None),
        _ => Step::new(verb, name, None, Some(version)),
    }
}

/// The actions in report order. The most important come first, since reports are truncated.
const SHOWN: [(Verb, &str); 5] = [
    (Verb::Remove, "removed"),
    (Verb::Downgrade, "downgraded"),
    (Verb::Upgrade, "upgraded"),
    (Verb::Install, "installed"),
    (Verb::Reconfigure, "reconfigured"),
];

fn in_order(steps: &[Step]) -> impl Iterator<Item = &Step> {
    SHOWN
        .iter()
        .flat_map(move |(verb, _)| steps.iter().filter(move |it| it.verb == *verb))
}

/// Summarizes steps, as in `removed a; upgraded b, c`.
pub(super) fn summary(steps: &[Step]) -> String {
    let mut parts = Vec::new();
    for (verb, word) in SHOWN {
        let same = steps.iter().filter(|it| it.verb == verb);
        let names: Vec<&str> = same.map(|it| &*it.name).collect();
        if !names.is_empty() {
            parts.push(format!("{word} {}", some_of(&names)));
        }
    }
    parts.join("; ")
}

/// Joins the first six names, followed by "and N more" if needed.
pub(super) fn some_of(names: &[&str]) -> String {
    match names.split_at_checked(6) {
        Some((first, rest @ [_, ..])) => format!("{} and {} more", first.join(", "), rest.len()),
        _ => names.join(", "),
    }
}

pub(super) fn add_deltas(steps: &[Step], deltas: &mut Deltas) {
    for step in in_order(steps) {
        deltas.add(
            step.verb.name(),
            &step.name,
            step.from.as_deref(),
            step.to.as_deref(),
        );
    }
}

/// Builds a diff with one line per step.
pub(super) fn difference(steps: &[Step]) -> Difference {
    let line = |step: &Step| {
        let versions: Vec<&str> = step.from.iter().chain(&step.to).map(|it| &**it).collect();
        let text = format!("{} {}", step.name, versions.join(" -> "));
        Difference::of_path(step.verb.name(), &text)
    };
    Difference::joined(in_order(steps).map(line).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(steps: &[Step]) -> String {
        difference(steps).into_text(&|_, _| None)
    }

    #[test]
    fn apt_names_an_unfinished_package_only_when_it_configures_it() {
        let text = "Remv old [1] [a:amd64 ]\nInst a:i386 [1] (2 x [i386]) []\nInst b (1 x [all])\n\
                    Conf a:i386 (2 x [i386])\nConf c (3 x [all])\n";
        assert_eq!(
            lines(&of_apt(text)),
            "remove old 1\nupgrade a:i386 1 -> 2\ninstall b 1\nreconfigure c 3\n"
        );
    }

    #[test]
    fn both_tables_of_dnf_are_read() {
        let four = "Installing:\n new noarch 1-1 x 5 k\n     replacing  old.noarch 1-1\n\
                    Upgrading:\n long\n      noarch 3:2-1\n           x 5 k\n\
                    Skipping packages with conflicts:\n b noarch 2-1 x 5 k\n\nUpgrade  1 Package\n";
        let five = "Upgrading:\n long noarch 3:2-1 x 5 KiB\n   replacing long noarch 1-1 x 5 KiB\n\
                    Installing:\n new noarch 0:1-1 x 5 KiB\n   replacing old noarch 1-1 x 5 KiB\n\n\
                    Transaction Summary:\n Installing: 1 package\n";
        for text in [four, five] {
            assert_eq!(super::super::answers::dnf_removed(text), ["old"]);
            assert_eq!(
                lines(&of_dnf(text)),
                "remove old 1-1\nupgrade long 3:2-1\ninstall new 1-1\n"
            );
        }
    }

    #[test]
    fn apk_has_a_line_for_each_step() {
        let text = "( 1/12) Upgrading a@edge (1-r0 -> 2-r0)\n( 2/12) Purging b (1-r0)\nOK: 9 MiB\n";
        assert_eq!(
            lines(&of_apk(text)),
            "remove b 1-r0\nupgrade a 1-r0 -> 2-r0\n"
        );
    }

    #[test]
    fn a_long_list_is_cut() {
        assert_eq!(some_of(&["a"; 6]), "a, a, a, a, a, a");
        assert_eq!(some_of(&["a"; 600]), "a, a, a, a, a, a and 594 more");
    }
}
