//! Tells from a package manager's output that it has reached none of its sources.
//!
//! Exit codes do not say that: they are the same if only one source of many is down.

use alloc::format;
use alloc::string::String;

use super::cache::Scope;
use super::{call, database, lists};
use crate::host::{Host, Output};
use crate::resource::system::optional::list_optional;
use crate::value::NameMap;

/// Whether the output of a command that fetches the lists shows that no source was reached.
pub(super) type Test = fn(&Output, Scope<'_>, &dyn Host) -> bool;

/// apt prints lines such as `Get:3 ADDRESS`. The last line with a number says what became of it.
/// Under a late clock, apt 2 gets a Release file and then rejects it.
pub(super) fn by_apt(output: &Output, _: Scope<'_>, _: &dyn Host) -> bool {
    let (listing, mut latest) = (String::from_utf8_lossy(&output.stdout), NameMap::default());
    for line in listing.lines() {
        let first = line.split(' ').next().unwrap_or_default();
        if let Some(("Get" | "Hit" | "Ign" | "Err", number)) = first.split_once(':') {
            latest.insert(number.into(), line);
        }
    }
    // A list of mirrors is often a local file, and has no packages.
    let has_arrived = |line: &&str| line.starts_with(['G', 'H']) && !line.contains(" Mirrorlist");
    let arrived = latest.iter().map(|(_, line)| *line).filter(has_arrived);
    let rejected = String::from_utf8_lossy(&output.stderr)
        .matches(" is not valid yet")
        .count();
    let is_signature = |line: &&str| line.contains(" Release.gpg");
    (rejected > 0 || call::says(output, &["Err:"]))
        && arrived.filter(|line| !is_signature(line)).count() <= rejected
}

/// apk prints `DESCRIPTION [ADDRESS]` for each list that it has, and warns of those that are old.
/// apk 2 prints nothing for a list without a description, so the configured addresses count too.
pub(super) fn by_apk(output: &Output, _: Scope<'_>, host: &dyn Host) -> bool {
    let listing = String::from_utf8_lossy(&output.stdout);
    let listed = listing
        .lines()
        .filter_map(|line| Some(line.strip_suffix(']')?.rsplit_once(" [")?.1));
    let configuration = apk_repositories(host);
    let mut sources = listed.chain(configuration.lines().filter_map(apk_address));
    let warnings = String::from_utf8_lossy(&output.stderr);
    let is_old = |address| {
        [":", "/"]
            .iter()
            .any(|end| warnings.contains(&[address, *end].concat()))
    };
    (output.code != 0 || lists::apk_lacks_index(output)) && sources.all(is_old)
}

/// The text of the files that list apk's sources.
fn apk_repositories(host: &dyn Host) -> String {
    const PATH: &str = "/etc/apk/repositories";
    let read = |path: &str| {
        database::text(path, host)
            .ok()
            .flatten()
            .unwrap_or_default()
    };
    let mut text = read(PATH);
    let names = list_optional(&format!("{PATH}.d"), host).ok().flatten();
    for name in names
        .iter()
        .flatten()
        .filter(|name| name.ends_with(".list"))
    {
        text.extend(["\n", &read(&format!("{PATH}.d/{name}"))]);
    }
    text
}

/// The address in a line of the form `[@TAG] ADDRESS`, without its login, which apk masks.
fn apk_address(line: &str) -> Option<&str> {
    let mut words = line
        .split_whitespace()
        .filter(|word| !word.starts_with('@'));
    let address = words.next()?;
    let is_plain = words.next().is_none() && !line.contains(['#', '$']);
    address
        .trim_end_matches('/')
        .rsplit('@')
        .next()
        .filter(|_| is_plain)
}

/// dnf stops at the first source that it may not skip, and dnf 5 marks a skipped source only with
/// `>>>`. So after any sign of trouble, all sources are asked for their packages.
pub(super) fn by_dnf(output: &Output, scope: Scope<'_>, host: &dyn Host) -> bool {
    const QUERY: &str = "dnf -q --refresh --setopt=*.skip_if_unavailable=1 repoquery";
    if output.code == 0 && !call::says(output, &["Failed to download metadata", ">>>"]) {
        return false;
    }
    let offered = scope.database(host).ask_once(QUERY, &[], host);
    offered.is_ok_and(|list| list.code == 0 && list.stdout.trim_ascii().is_empty())
}
