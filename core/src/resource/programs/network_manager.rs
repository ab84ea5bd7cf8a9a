//! Puts the changed profiles of NetworkManager to use.
//!
//! NetworkManager connects with the profile that it has in memory. So ccm makes it read the files
//! before a command that activates a profile, and at no other time: a reload drops a removed
//! profile at once, although a site may mean that change for the next boot.
//!
//! On Ubuntu and Raspberry Pi OS, NetworkManager keeps its profiles as YAML files of netplan.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Host;
use crate::resource::system::{acting, command, text_file};
use crate::span::Source;
use crate::text::{folder, words};
use crate::yaml::{self, Limits, Node};

pub(crate) const DIRECTORY: &str = "/etc/NetworkManager/system-connections";
const NETPLAN: &str = "/etc/netplan";
/// The start of the path of a profile that NetworkManager has stored there. Its uuid follows.
const IN_NETPLAN: &str = "/etc/netplan/90-NM-";
/// Ends a stored activation whose failure the user's command handles.
const MAY_FAIL: &str = "\n||";

/// The names and digests of the profiles on the disk.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Stored(Vec<String>);

impl Stored {
    pub(crate) fn read(host: &dyn Host) -> Self {
        let describe = |path: String| {
            let mode = host
                .stat(&path)
                .ok()
                .flatten()
                .map(|found| (found.mode, found.uid));
            format!("{path} {mode:?} {:?}", host.digest(&path).ok())
        };
        let paths = |folder| {
            let names = host.list(folder).unwrap_or_default().into_iter();
            names.map(move |name| format!("{folder}/{name}"))
        };
        Self(
            paths(DIRECTORY)
                .chain(paths(NETPLAN))
                .map(describe)
                .collect(),
        )
    }
}

/// Whether a command line activates a profile without having loaded the files.
pub(crate) fn activates_unread(line: &str) -> bool {
    let loads = |arguments: &[String]| {
        matches!(arguments, [object, verb, ..]
            if is_word(object, "connection") && (is_word(verb, "reload") || is_word(verb, "load")))
    };
    let calls = calls(line);
    let first = calls.iter().find(|call| loads(call) || is_activation(call));
    first.is_some_and(|call| is_activation(call))
}

/// Makes NetworkManager read its profiles. If that fails, so does the activation that follows.
pub(crate) fn reload(host: &mut dyn Host) {
    if !host.is_offline() {
        let _ = command::run(&["nmcli", "connection", "reload"], host);
    }
}

/// The arguments of each call in a command line that activates a known profile, as a journal stores
/// them. `device wifi connect` is left out, since it makes a new profile and may have a password.
/// So is a fallback after `||`; the calls before it end with [`MAY_FAIL`].
pub(crate) fn activations(line: &str) -> Vec<String> {
    let (mut all, mut is_in_fallback) = (Vec::new(), false);
    let has_fallback = line.contains("||");
    for statement in line.split(|letter| has_fallback && matches!(letter, ';' | '\n')) {
        if is_in_fallback {
            is_in_fallback = !statement.trim_start().starts_with('}');
            continue;
        }
        let (first, fallback) = statement.split_once("||").unwrap_or((statement, ""));
        is_in_fallback = fallback.trim_start().starts_with('{');
        let end = if first == statement { "" } else { MAY_FAIL };
        let calls = calls(first).into_iter();
        let known = calls.filter(|call| is_activation(call) && !is_word(&call[1], "wifi"));
        all.extend(known.map(|call| call.join("\n") + end));
    }
    all
}

/// Repeats an activation after an undo, if the old file of its profile is among the `restored` paths.
///
/// # Errors
/// When the old profile does not connect.
pub(crate) fn repeat(activation: &str, restored: &[&str], host: &mut dyn Host) -> Result<()> {
    if let Some(activation) = activation.strip_suffix(MAY_FAIL) {
        return repeat(activation, restored, host).or(Ok(()));
    }
    let arguments: Vec<&str> = activation.split('\n').collect();
    let is_its_file = |path: &&str| {
        let text = text_file::read(path, host).unwrap_or_default();
        let names = names(path, &String::from_utf8_lossy(&text));
        let is_named = |name: &String| arguments[1..].contains(&name.as_str());
        // A device chooses its profile by itself.
        !text.is_empty() && (is_word(arguments[0], "device") || names.iter().any(is_named))
    };
    let mut profiles = restored.iter().copied().filter(|path| is_profile(path));
    if host.is_offline() || !profiles.any(|path| is_its_file(&path)) {
        return Ok(());
    }
    reload(host);
    command::run(&[&["nmcli"], &*arguments].concat(), host)
}

/// The names and uuids of the profiles in a file.
fn names(path: &str, text: &str) -> Vec<String> {
    if folder::is_in(path, NETPLAN) {
        let uuid = path
            .strip_prefix(IN_NETPLAN)
            .and_then(|rest| rest.strip_suffix(".yaml"));
        let mut names = names_in_netplan(text).unwrap_or_default();
        names.extend(uuid.map(String::from));
        return names;
    }
    let settings = text.lines().filter_map(|line| line.split_once('='));
    let ids = settings.filter(|(key, _)| matches!(key.trim(), "id" | "uuid"));
    ids.map(|(_, name)| name.trim())
        .chain([path])
        .map(String::from)
        .collect()
}

/// netplan makes a profile for each device, or for each of its access points. It is called
/// `netplan-DEVICE` or `netplan-DEVICE-SSID`, unless the map `networkmanager` has a name.
fn names_in_netplan(text: &str) -> Option<Vec<String>> {
    let document = yaml::read(&Source::anonymous(text), &Limits::default()).ok()?;
    let mut names = Vec::new();
    let mut add = |name: String, profile: &Node| {
        names.push(name);
        if let Some(own) = profile.get("networkmanager") {
            let given = ["name", "uuid"]
                .into_iter()
                .filter_map(|key| own.get(key)?.text());
            names.extend(given.map(String::from));
        }
    };
    let kinds = document.root().get("network")?.entries()?.iter();
    for device in kinds.filter_map(|kind| kind.value.entries()).flatten() {
        let name = format!("netplan-{}", device.key);
        let points = device.value.get("access-points").and_then(Node::entries);
        for point in points.unwrap_or_default() {
            add(format!("{name}-{}", point.key), &point.value);
        }
        add(name, &device.value);
    }
    Some(names)
}

/// Whether a file may hold profiles.
pub(crate) fn is_profile(path: &str) -> bool {
    folder::is_in(path, DIRECTORY) || folder::is_in(path, NETPLAN)
}

/// Whether a file is certain to be NetworkManager's. Other files of netplan may be for networkd.
pub(super) fn is_own_file(path: &str) -> bool {
    folder::is_in(path, DIRECTORY) || path.starts_with(IN_NETPLAN)
}

/// The arguments of each call of nmcli, from its object on, as in `connection up home`.
fn calls(line: &str) -> Vec<Vec<String>> {
    if !line.contains("nmcli") {
        return Vec::new();
    }
    let arguments = |command: &String| {
        let words = words::split(command).ok()?.into_iter();
        let rest = words.skip_while(|word| !word.ends_with("nmcli")).skip(1);
        let is_object = |word: &str| is_word(word, "connection") || is_word(word, "device");
        let rest = rest.skip_while(|word| !is_object(word));
        Some(rest.take_while(|word| !word.contains('>')).collect())
    };
    acting::commands(line)
        .iter()
        .filter_map(arguments)
        .collect()
}

fn is_activation(arguments: &[String]) -> bool {
    match arguments {
        [object, verb, ..] if is_word(object, "connection") => is_word(verb, "up"),
        [_, wifi, verb, ..] if is_word(wifi, "wifi") => is_word(verb, "connect"),
        [_, verb, ..] => ["up", "connect", "reapply"]
            .iter()
            .any(|known| is_word(verb, known)),
        _ => false,
    }
}

/// nmcli accepts each beginning of a word.
fn is_word(written: &str, word: &str) -> bool {
    !written.is_empty() && word.starts_with(written)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fallback_is_not_repeated() {
        let line = "nmcli con up home || nmcli con up rescue";
        assert_eq!(activations(line), ["con\nup\nhome\n||"]);
        let line = "nmcli con down a || true; false || { :; nmcli con up b; }\nnmcli con up a";
        assert_eq!(activations(line), ["con\nup\na"]);
    }

    #[test]
    fn only_an_activation_without_a_reload_before_it_needs_one() {
        for (line, needs) in [
            ("nmcli con up home", true),
            (
                "sudo /usr/bin/nmcli -w 30 c up id 'My Home' >/dev/null",
                true,
            ),
            ("nmcli device reapply wlan0", true),
            ("nmcli dev wifi connect home", true),
            ("nmcli connection reload && nmcli connection up home", false),
            ("nmcli connection modify home ipv4.dns up", false),
            ("nmcli device status", false),
            ("echo nmcli con up home", false),
        ] {
            assert_eq!(activates_unread(line), needs, "{line}");
        }
        assert_eq!(
            activations("nmcli -w 9 c up 'My Home' 2>&1"),
            ["c\nup\nMy Home"]
        );
    }
}
