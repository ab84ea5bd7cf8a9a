//! The state of an option, a section or a whole file, for events and `ccm status`. Only values that
//! are known to be harmless are shown.

use alloc::format;
use alloc::vec::Vec;

use super::path::{Path, is_name};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::uci::{Config, Section, UciFile, shown};
use crate::resource::{Details, RunCache, member};
use crate::value::{Map, NameMap, Text, Value};

/// Reads the state of `file`, `file.section` or `file.section.option`.
///
/// # Errors
/// When the name is not valid, or the file cannot be read.
pub fn look(name: &str, host: &dyn Host) -> Result<Details> {
    let cache = RunCache::default();
    if is_name(name) {
        let config = UciFile::read(name, &cache, host)?.required()?.config;
        let fields = [
            member("name", Some(name)),
            member("sections", Some(sections(&config))),
        ];
        return Ok(Details::of(&fields));
    }
    let path = Path::parse(name).ok_or_else(|| {
        Error::invalid(format!(
            "{name:?} must have the form file, file.section or file.section.option"
        ))
    })?;
    UciFile::read(path.file, &cache, host)?;
    Ok(details(name, true, &cache, host))
}

/// The state of a section or option. Values are included only if `is_shown` is true.
pub(super) fn details(name: &str, is_shown: bool, cache: &RunCache, host: &dyn Host) -> Details {
    let found = || {
        let path = Path::parse(name)?;
        let config = UciFile::read(path.file, cache, host).ok()?.config;
        let section = config.find(path.section)?;
        Some(match path.option {
            Some(option) => [
                member(
                    "value",
                    value(&config, section, option).filter(|_| is_shown),
                ),
                None,
            ],
            None => [
                member("kind", Some(&*section.kind)),
                member("options", is_shown.then(|| options(&config, section))),
            ],
        })
    };
    let [first, second] = found().unwrap_or_default();
    Details::of(&[member("name", Some(name)), first, second])
}

/// The sections in file order, each with the selector that a resource would use for it.
fn sections(config: &Config) -> Value {
    let mut counts = NameMap::<usize>::default();
    let describe = |section: &Section| {
        let count = counts.or_default(&section.kind);
        let numbered = || Text::from(format!("@{}[{count}]", section.kind));
        let name = if section.is_unnamed() {
            numbered()
        } else {
            section.name()
        };
        *count += 1;
        Value::Map(Map::from_iter([
            ("name".into(), Value::Text(name)),
            ("kind".into(), section.kind.as_str().into()),
            ("options".into(), options(config, section)),
        ]))
    };
    Value::list(config.sections.iter().map(describe).collect())
}

fn options(config: &Config, section: &Section) -> Value {
    let entry = |option: &str| Some((Text::from(option), value(config, section, option)?));
    Value::Map(
        config
            .options(section)
            .into_iter()
            .filter_map(entry)
            .collect(),
    )
}

fn value(config: &Config, section: &Section, option: &str) -> Option<Value> {
    let values = config.values(section, option);
    let values: Vec<&str> = values.iter().map(|it| shown(option, it)).collect();
    (!values.is_empty()).then(|| values.join(" ").into())
}
