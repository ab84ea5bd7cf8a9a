//! Refuses the use of facts and variables that sops or Ansible's vault has encrypted.
//!
//! Files of facts and `.env` often serve other programs too, so an encrypted value does no harm until
//! a manifest reads it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::text::stand_in::SOPS_VALUE;
use crate::value::{Map, Text, Value};

/// The encrypted facts and variables.
#[derive(Debug, Default)]
pub(crate) struct Ciphertext {
    /// The path of each value, and a part of its text that no escaping changes.
    values: Vec<(String, Text)>,
    /// The facts, which know their files.
    facts: Option<Map>,
}

impl Ciphertext {
    pub(crate) fn find(facts: &Value, environ: &Map) -> Self {
        let mut found = Self {
            values: Vec::new(),
            facts: facts.as_map().cloned(),
        };
        found.search(facts, &mut Vec::from(["facts"]));
        found.search(&environ.clone().into(), &mut Vec::from(["environ"]));
        found
    }

    fn in_facts(facts: &Map) -> Self {
        Self::find(&facts.clone().into(), &Map::new())
    }

    /// The nesting limit of documents bounds the recursion.
    fn search<'a>(&mut self, value: &'a Value, path: &mut Vec<&'a str>) {
        if let Some(text) = value
            .as_text()
            .filter(|text| STARTS.iter().any(|start| text.starts_with(start)))
        {
            let longest = text.split_whitespace().max_by_key(|word| word.len());
            self.values
                .push((path.join("."), longest.unwrap_or(text).into()));
        }
        for item in value.as_list().unwrap_or_default() {
            self.search(item, path);
        }
        for (key, member) in value
            .as_map()
            .map_or(&[][..], |map| map.outline().entries())
        {
            path.push(key);
            self.search(member, path);
            path.pop();
        }
    }

    /// Fails if `is_named` accepts the path of an encrypted value.
    pub(crate) fn refuse_named(&self, is_named: &dyn Fn(&str) -> bool) -> Result<()> {
        self.refuse(self.values.iter().find(|(path, _)| is_named(path)))
    }

    /// Fails if a text contains an encrypted value.
    pub(super) fn refuse_in(&self, text: &str) -> Result<()> {
        self.refuse(self.values.iter().find(|(_, part)| text.contains(&**part)))
    }

    pub(super) fn refuse_in_value(&self, value: &Value) -> Result<()> {
        if self.values.is_empty() {
            return Ok(());
        }
        self.refuse_in(&crate::value::show::text(value))
    }

    fn refuse(&self, found: Option<&(String, Text)>) -> Result<()> {
        let Some(found @ (path, _)) = found else {
            return Ok(());
        };
        let files = self.facts.as_ref().map_or(&[][..], Map::encrypted_files);
        let file = files
            .iter()
            .rfind(|(_, facts)| Self::in_facts(facts).values.contains(found));
        let place = file.map_or_else(String::new, |(name, _)| format!(" in {name}"));
        Err(Error::invalid(format!(
            "{path} is encrypted{place}, and ccm decrypts neither .env nor facts: move the value \
             into a file of `secrets`"
        )))
    }
}

/// Whether facts have an encrypted value.
#[must_use]
pub fn has_ciphertext(facts: &Map) -> bool {
    !Ciphertext::in_facts(facts).values.is_empty()
}

/// How a value of sops and of Ansible's vault starts.
const STARTS: [&str; 2] = [SOPS_VALUE, "$ANSIBLE_VAULT;"];
