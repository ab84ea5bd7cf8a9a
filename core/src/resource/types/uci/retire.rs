//! Records and retires the things of a `uci` resource.
//!
//! Each entry has the name of its section. Its part is `section`, `option` with a name, or `value`
//! with the name of a list and a digest.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::path::Path;
use super::things::{of_kind, section_key};
use super::{Ensure, Uci};
use crate::error::Result;
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, Origin, Ownership, Retire, Site,
    Verdict, digest,
};
use crate::resource::system::uci::{self, Config, Section, Selector, UciFile, Wanted};
use crate::resource::things::key;
use crate::resource::{Common, Planned, Resource, access};
use crate::value::{NameSet, Value};

impl Retire for Uci {
    fn needs_evaluation(_: &Common) -> bool {
        true
    }

    fn declare(&self, to: &mut Collector<'_>) {
        let Some(path) = Path::parse(&to.common().name) else {
            return;
        };
        let Wanted::Present { kind, options } = self.change(&path, &Config::default()).wanted
        else {
            return;
        };
        let name = &*format!("{}.{}", path.file, path.section);
        let config = to.before().and_then(|finder| read(&path, finder).ok());
        let section = config.as_ref().and_then(|it| it.find(path.section));
        let created_unless = |is_there: bool| match config {
            Some(_) if !is_there => Origin::Created,
            _ => Origin::Existing,
        };
        let ownership = kind.map_or(Ownership::Unchanged, |_| Ownership::IfCreated);
        to.add(Declaration {
            origin: match (&config, section) {
                (Some(config), Some(_)) => Origin::Edits(content(&path, config)),
                _ => created_unless(kind.is_none()),
            },
            ..Declaration::new(Self::NAME, name, &[SECTION], ownership)
        });
        let conditions = path.section.conditions();
        let of_option = match path.section {
            Selector::Numbered(..) => Ownership::Never,
            Selector::Named(_) | Selector::ByOption(..) | Selector::ByOptions(..) => {
                Ownership::IfCreated
            }
        };
        for (option, setting) in options.iter().filter(|_| self.ensure == Ensure::Present) {
            let old = config.as_ref().zip(section);
            let old = old.map_or(Vec::new(), |(config, it)| members(config, it, option));
            if self.merges(&path) {
                let old: NameSet = old.iter().map(|value| (**value).into()).collect();
                for value in &self.values {
                    let part = [VALUE, option, &digest(value.as_bytes())];
                    to.add(Declaration {
                        origin: created_unless(old.contains(value)),
                        is_secret: to.has_secret(value),
                        ..Declaration::new(Self::NAME, name, &part, Ownership::IfCreated)
                    });
                }
            } else if !setting.statements().is_empty()
                // Without such an option, the name would no longer find the section.
                && !conditions.iter().any(|(key, _)| key == option)
            {
                to.add(Declaration {
                    origin: created_unless(!old.is_empty()),
                    ..Declaration::new(Self::NAME, name, &[OPTION, option], of_option)
                });
            }
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let Some(path) = Path::parse(&entry.name) else {
            return Ok(None);
        };
        let config = read(&path, finder)?;
        let Some(section) = config.find(path.section) else {
            return Ok(None);
        };
        let (holder, option) = (section_key(&path), entry.word(1));
        let values = || members(&config, section, option);
        let (own, texts) = match entry.word(0) {
            SECTION => (holder.clone(), Vec::new()),
            OPTION if values().is_empty() => return Ok(None),
            OPTION => (key(&[&holder, option]), Vec::new()),
            _ => {
                let list = key(&[&holder, option]);
                let mut texts = finder.texts(entry.word(2), &list, &|| Ok(values()))?;
                texts.truncate(1);
                match texts.first() {
                    Some(value) => (key(&[&list, value]), texts),
                    None => return Ok(None),
                }
            }
        };
        let mut keys = Vec::from([own, key(&[&uci::path(path.file), ""])]);
        if entry.word(0) == SECTION {
            keys.push(key(&[&of_kind(path.file, &section.kind), ""]));
        }
        // An option may name a device, a VLAN or an interface of another section.
        let is_network = path.file == "network";
        let is_link = is_network && entry.word(0) == SECTION && LINKS.contains(&&*section.kind);
        let network_if = |holds| {
            if holds {
                access::of_file(&uci::path(path.file))
            } else {
                0
            }
        };
        Ok(Some(Found {
            texts,
            configures: network_if(is_link || (is_network && entry.word(0) == OPTION)),
            serves: network_if(is_link),
            ..Found::with(keys).within(&holder)
        }))
    }

    fn digest(entry: &Entry, finder: &Finder<'_>) -> Result<Option<String>> {
        match Path::parse(&entry.name).filter(|_| entry.word(0) == SECTION) {
            Some(path) => Ok(content(&path, &*read(&path, finder)?)),
            None => Ok(None),
        }
    }

    fn verdict(thing: &Dropped, site: &Site, _: &Finder<'_>) -> Verdict {
        let Dropped { entry, found } = thing;
        let is_in_own = site.is_own(Self::NAME, &entry.name, SECTION);
        let is_section_named = found.needs.iter().any(|key| site.things.is_named(key));
        match entry.word(0) {
            SECTION => thing.if_own(),
            // A rule that has lost only some options may match more than before.
            _ if is_in_own && !is_section_named => Verdict::Follows,
            OPTION if !is_in_own => Verdict::Stays("the site has not created its section"),
            _ => thing.if_own(),
        }
    }

    fn retirement(
        thing: &Dropped,
        _: &[Dropped],
        _: &Site,
        finder: &Finder<'_>,
    ) -> Result<Planned> {
        let Dropped { entry, found } = thing;
        let mut given = Vec::from([("ensure", "absent".into())]);
        if entry.word(0) != SECTION {
            given.push(("name", [&entry.name, ".", entry.word(1)].concat().into()));
        }
        if let [value] = &*found.texts {
            given.push(("values", Value::list([(&**value).into()].into())));
            given.push(("only_values", false.into()));
        }
        entry.retirement(&given, finder.host)
    }
}

fn read(path: &Path<'_>, finder: &Finder<'_>) -> Result<Rc<Config>> {
    Ok(UciFile::read(path.file, finder.cache, finder.host)?.config)
}

/// The values of a list, or the words of an option, which OpenWrt also accepts as a list.
fn members(config: &Config, section: &Section, option: &str) -> Vec<String> {
    match &*config.settings(section, option) {
        [("option", words)] => words.split_ascii_whitespace().map(Into::into).collect(),
        all => all.iter().map(|(_, value)| (*value).into()).collect(),
    }
}

/// The digest of all sections that a path finds. It survives `uci commit`, which changes the quotes.
fn content(path: &Path<'_>, config: &Config) -> Option<String> {
    let mut lines = Vec::new();
    for section in config.find_all(path.section) {
        lines.push(section.kind.clone());
        for option in config.options(section) {
            lines.push(key(&[option, &key(&config.values(section, option))]));
        }
    }
    (!lines.is_empty()).then(|| digest(lines.join("\n").as_bytes()))
}

/// The types of the sections in /etc/config/network that other sections build on.
const LINKS: [&str; 4] = ["device", "bridge-vlan", "switch_vlan", "interface"];
const SECTION: &str = "section";
const OPTION: &str = "option";
const VALUE: &str = "value";
