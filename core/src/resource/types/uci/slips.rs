//! Warns of a name that finds nothing on the machine, while a similar name exists there.
//!
//! Every package has its own options, so only the machine's files can show such a slip. OpenWrt
//! has many neighbours such as `lan` and `wan`, or `src_port` and `src_dport`. So two sections or
//! options are similar only if they also have the same letters.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::naming::Naming;
use super::{Ensure, Path, Purge, Uci, file_of};
use crate::host::Host;
use crate::resource::Context;
use crate::resource::system::uci::{self, Config, Section, Selector, UciFile, Wanted};
use crate::text::nearest::{has_same_letters, is_one_edit};

/// Examines a resource that adds something, or that finds nothing to remove.
pub(super) fn warning(
    wanted: &Uci,
    cx: &Context<'_, Uci>,
    will_write: bool,
    host: &dyn Host,
) -> Option<String> {
    let removes = wanted.purge || wanted.ensure == Ensure::Absent;
    if removes == will_write {
        return None;
    }
    let (file, path) = (file_of(cx.common), Path::parse(&cx.common.name));
    let config = &*UciFile::read(file, cx.cache, host).ok()?.config;
    let missing = |what: &str, name: &str, near: &str| {
        format!("the {what} {name} does not exist: did you mean {near}?")
    };
    if config.sections.is_empty() {
        let files = host.list(&uci::path("")).ok()?;
        let near = files.iter().find(|other| is_one_edit(file, other))?;
        return files
            .iter()
            .all(|other| other != file)
            .then(|| missing("file", file, near));
    }
    let found = path.as_ref().and_then(|path| config.find(path.section));
    let kind = match path.as_ref().map(|path| path.section) {
        None => Some(Purge::parse(&cx.common.name)?.kind),
        Some(Selector::Named(_)) => found
            .map(|section| &*section.kind)
            .or(wanted.kind.as_deref()),
        Some(
            Selector::Numbered(kind, _)
            | Selector::ByOption(kind, ..)
            | Selector::ByOptions(kind, _),
        ) => Some(kind),
    };
    let mut sections = config.sections.iter().take(MOST_SECTIONS);
    if let Some(kind) = kind.filter(|kind| config.find(Selector::Numbered(kind, 0)).is_none()) {
        let near = sections.find(|section| is_one_edit(kind, &section.kind))?;
        return Some(missing("type", kind, &near.kind));
    }
    let path = path?;
    let peers: Vec<_> = sections
        .filter(|section| kind.is_none_or(|kind| section.kind == kind))
        .collect();
    if found.is_none()
        && let Some(near) = peers
            .iter()
            .find(|section| nearly_selects(path.section, section, config))
        && !Naming::of(file, config, &cx.cache.run.sections).is_named(near)
    {
        // The value of an option may be a secret.
        return Some(format!(
            "no section has this name, but a section has a similar name: see `ccm status uci {file}`"
        ));
    }
    let mut options = Vec::from_iter(
        path.section
            .conditions()
            .into_iter()
            .map(|(option, _)| option),
    );
    if let Wanted::Present { options: set, .. } = wanted.change(&path, config).wanted {
        options.extend(set.iter().map(|(option, _)| option));
    }
    let mut known = Vec::new();
    for section in found.iter().chain(&peers).take(MOST_PEERS) {
        known.extend(config.option_names(section).take(MOST_OPTIONS));
    }
    options
        .iter()
        .take(MOST_OPTIONS)
        .filter(|option| !known.contains(option))
        .find_map(|option| {
            let near = known
                .iter()
                .find(|other| has_same_letters(option, other) && !options.contains(other))?;
            Some(missing("option", option, near))
        })
}

fn nearly_selects(selector: Selector<'_>, section: &Section, config: &Config) -> bool {
    match selector {
        Selector::Named(name) => !section.is_unnamed() && has_same_letters(name, &section.name()),
        Selector::ByOption(_, option, wanted) => {
            config.value(section, option).is_some_and(|value| {
                has_same_letters(wanted, value) || wanted.strip_prefix('=') == Some(value)
            })
        }
        Selector::Numbered(..) | Selector::ByOptions(..) => false,
    }
}

/// Limits that keep the work for one resource constant.
const MOST_SECTIONS: usize = 50;
const MOST_PEERS: usize = 5;
const MOST_OPTIONS: usize = 50;
