//! Finds resources that undo each other's changes to a part of a file, for `ccm check`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::settings::Edit;
use super::values::Setting;
use super::{Ensure, File, Part, block, ini};
use crate::error::{Error, Result};
use crate::resource::{Common, Purpose, Ready};
use crate::span::Site;
use crate::value::{NameMap, Text, show};

/// What the resources so far need in their files.
#[derive(Default)]
pub(crate) struct Overlaps {
    /// The index in `claims` for each path and part.
    indices: NameMap<usize>,
    /// The wanted text, and the resource that needs it.
    claims: Vec<(String, Site)>,
}

impl Overlaps {
    /// Adds a resource of any type.
    ///
    /// # Errors
    /// An earlier resource needs something else in the same part of the file.
    pub(crate) fn add(&mut self, resource: &Ready) -> Result<()> {
        let (Some(file), common) = (resource.own::<File>(), &*resource.common) else {
            return Ok(());
        };
        let is_present = file.ensure == Ensure::Present;
        if is_present && file.manages_content() && file.replace {
            let way = if file.part.is_some() { "into" } else { "" };
            if let Some(other) = self.claim(common, "", way.into()) {
                return Err(Error::invalid(format!(
                    "the resource at {other} also writes this file, one the whole content and one \
                     a part, so each run changes it twice: give the whole one replace: false"
                )));
            }
        }
        if let (Some(_), true, Some(content)) = (file.into, is_present, &file.content)
            && let Some(other) =
                self.claim(common, &block::marks(file, common), (*content.0).into())
        {
            return Err(Error::invalid(format!(
                "the resource at {other} has a block with the same marks: give this one an alias"
            )));
        }
        for (key, value) in keys(file, &common.name)? {
            if let Some(other) = self.claim(common, &format!("key {key}"), value) {
                let key = key.replace('\0', ".");
                return Err(Error::invalid(format!(
                    "the resource at {other} gives {key} another value, so each run changes it twice"
                )));
            }
        }
        Ok(())
    }

    /// Notes what a part must be. Returns the first resource for that part, if it needs other text.
    fn claim(&mut self, common: &Common, part: &str, text: String) -> Option<Site> {
        let name = format!("{}\n{part}", common.name);
        let Some(index) = self.indices.get(&name) else {
            self.indices.insert(name.into(), self.claims.len());
            self.claims.push((text, common.site.clone()));
            return None;
        };
        let (earlier, site) = self.claims.get(*index)?;
        (*earlier != text).then(|| site.clone())
    }
}

/// The keys of a resource and their values. A key that is removed has an empty one.
fn keys(file: &File, path: &str) -> Result<Vec<(String, String)>> {
    let Some(values) = &file.values else {
        return Ok(Vec::new());
    };
    let edit = Edit::of(file, &values.0, path)?;
    if file.part == Some(Part::Ini) {
        return Ok(ini::claims(edit));
    }
    let mut keys = Vec::new();
    add_json("", edit.members, edit.removes, &mut keys);
    Ok(keys)
}

/// The names on the way to a key are joined by NUL, since they can have dots themselves.
fn add_json(
    above: &str,
    members: &[(Text, Setting)],
    removes: bool,
    keys: &mut Vec<(String, String)>,
) {
    for (name, setting) in members {
        let key = [above, name].concat();
        match setting {
            Setting::Map(inner) => add_json(&(key + "\0"), inner, removes, keys),
            _ if removes || matches!(setting, Setting::Null) => keys.push((key, String::new())),
            _ => {
                let value = setting.to_value(Purpose::Event);
                keys.push((key, format!("={}", show::text(&value))));
            }
        }
    }
}
