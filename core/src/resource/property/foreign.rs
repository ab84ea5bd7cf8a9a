//! Maps terms from Puppet, Ansible, Salt and the shell to ccm's terms, for hints in error messages.
//!
//! These words are suggested and never accepted. To add one, add a row to [`COUNTERPARTS`].

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::collect::CollectSmall;
use crate::text::nearest::hint;

/// ccm's types, properties and states, each with its equivalents in other tools.
const COUNTERPARTS: &[(&str, &[&str])] = &[
    (
        "absent",
        &[
            "removed",
            "purged",
            "uninstalled",
            "deleted",
            "remove",
            "delete",
            "missing",
        ],
    ),
    (
        "apply",
        &[
            "include",
            "import",
            "import_tasks",
            "include_tasks",
            "manifest",
        ],
    ),
    ("command", &["cmd", "argv", "run"]),
    ("content", &["contents", "text", "data", "block"]),
    (
        "control",
        &["when", "onlyif", "only_if", "not_if", "unless", "if"],
    ),
    ("cwd", &["chdir", "dir", "directory", "workdir"]),
    ("directory", &["dir", "folder"]),
    ("enable", &["enabled", "enabling", "boot"]),
    ("ensure", &["state", "status", "action"]),
    ("environment", &["env", "environ"]),
    ("exec", &["command", "shell", "cmd", "script", "run"]),
    ("extract_parent", &["dest", "destination", "extract_path"]),
    (
        "file",
        &[
            "copy",
            "template",
            "directory",
            "dir",
            "folder",
            "blockinfile",
        ],
    ),
    ("name", &["path", "dest", "destination", "target", "title"]),
    (
        "package",
        &["apt", "apk", "dnf", "yum", "opkg", "pkg", "packages"],
    ),
    (
        "present",
        &["installed", "created", "exists", "file", "install", "yes"],
    ),
    ("require", &["requires", "depends", "after", "needs"]),
    (
        "running",
        &["started", "start", "up", "active", "restarted"],
    ),
    ("service", &["systemd", "systemctl", "svc", "daemon"]),
    ("source", &["src", "from", "url"]),
    ("stopped", &["stop", "down", "inactive", "dead"]),
    (
        "subscribe",
        &["notify", "listen", "watch", "notifies", "subscribes"],
    ),
];

/// A suggestion to append to an error about an unknown word. Empty if nothing matches.
#[must_use]
pub fn suggestion(word: &str, known: impl IntoIterator<Item = &'static str>) -> String {
    suggestion_among(word, &known.into_iter().collect_small::<Vec<_>>())
}

fn suggestion_among(word: &str, known: &[&str]) -> String {
    let near = hint(word, known.iter().copied());
    if !near.is_empty() {
        return near;
    }
    let lower = word.to_ascii_lowercase();
    let fits = |ours: &str, theirs: &[&str]| known.contains(&ours) && theirs.contains(&&*lower);
    match COUNTERPARTS
        .iter()
        .find(|(ours, theirs)| fits(ours, theirs))
    {
        Some(("control", _)) => "; write control: {if: …}".into(),
        Some((ours, _)) => format!("; write {ours}"),
        None => String::new(),
    }
}

/// Translates another tool's state name to ccm's, such as `started` to `running`.
pub(crate) fn state(word: &str) -> Option<&'static str> {
    let states = ["absent", "directory", "present", "running", "stopped"];
    let lower = word.to_ascii_lowercase();
    let mut rows = COUNTERPARTS
        .iter()
        .filter(|(ours, _)| states.contains(ours));
    rows.find(|(ours, theirs)| *ours == lower || theirs.contains(&&*lower))
        .map(|(ours, _)| *ours)
}

/// A hint for text that starts with typographic quotes, as pasted from a word processor or web
/// page. YAML treats them as ordinary characters.
#[must_use]
pub(crate) fn typographic_quotes(text: &str) -> &'static str {
    if text.starts_with(['“', '”', '„', '‘', '’', '«', '»']) {
        "; typographic quotes such as “ ” are ordinary characters in YAML, write \" instead"
    } else {
        ""
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_other_tools_are_translated_where_ours_fits() {
        let properties = ["name", "ensure", "enable", "subscribe"];
        assert_eq!(suggestion("state", properties), "; write ensure");
        assert_eq!(suggestion("notify", properties), "; write subscribe");
        assert_eq!(
            suggestion("installed", ["present", "absent"]),
            "; write present"
        );
        assert_eq!(suggestion("installed", ["running"]), "");
    }

    #[test]
    fn a_misspelt_word_of_ours_comes_first() {
        assert_eq!(
            suggestion("enabel", ["ensure", "enable"]),
            ", did you mean enable?"
        );
    }
}
