//! `lookup(path)`: the value at a path in facts, data or the environment.

use super::{between, text};
use crate::error::{RenderFault, Result};
use crate::names::{Fuel, Functions, Usage};
use crate::render::{Env, Missing};
use crate::value::{Value, lookup, refused_lookup};

impl Env<'_> {
    /// Implements `lookup(path)` and `lookup(path, default)`. A null default counts as no default.
    pub(super) fn lookup(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        refuse_plugin(arguments)?;
        between("lookup", "1 or 2 arguments", arguments, &[1, 2])?;
        let path = text("lookup", arguments, 0)?;
        let mut roots = self.world.roots();
        if self.variables.is_some() {
            roots[0].1 = self.facts();
        }
        let reads = self
            .secret_reads()
            .map(|_| self.world.slips.secret_reads.clone());
        let (found, nodes) = match self.entry {
            Some(entry) => {
                let [facts, data, environ] = roots;
                let (item, key) = (("item", entry.item()), ("key", entry.key()));
                lookup::find_counted(&[facts, data, environ, item, key], path, reads)?
            }
            None => lookup::find_counted(&roots, path, reads)?,
        };
        // Charge two fuel steps for each visited node. The node count also bounds the size of the
        // result.
        let nodes = nodes as u64;
        fuel.step(nodes.saturating_mul(2))?;
        let has_default = arguments.len() == 2;
        self.require_gathered_path(path, has_default)?;
        if found.is_none() {
            let earlier = self.world.slips.len();
            self.absent_path(
                path,
                if has_default {
                    Usage::Optional
                } else {
                    Usage::Read
                },
            )?;
            if !has_default && self.world.missing == Missing::Empty && !self.is_level {
                self.empty_lookup(path, earlier);
            }
        }
        if let Some(value) = found {
            self.world.slips.ciphertext.refuse_in_value(&value)?;
            refused_lookup::check_read(value.as_text().unwrap_or_default().as_bytes())?;
            let made = value
                .most_bytes()
                .min(nodes.saturating_mul(size_of::<Value>() as u64));
            fuel.allocate(usize::try_from(made).unwrap_or(usize::MAX))?;
            return Ok(value);
        }
        match (arguments.get(1), self.world.missing) {
            (Some(default), _) if !matches!(default, Value::Null) => Ok(default.clone()),
            (_, Missing::Empty) => Ok(Value::from("")),
            (_, Missing::Refused) => {
                let nearest = self.nearest_to(path);
                let fault = RenderFault::LookupMissing {
                    path: path.into(),
                    nearest,
                };
                Err(self.for_role(fault.into(), path))
            }
        }
    }
}

/// Refuses a call of Ansible's plugin `env`. Only a map can be meant as a default of the environment.
fn refuse_plugin(arguments: &[Value]) -> Result<()> {
    let [Value::Text(path), name, ..] = arguments else {
        return Ok(());
    };
    if ENV_PLUGINS.contains(&&**path) && name.as_map().is_none() {
        return Err(refused_lookup::error(name.as_text().unwrap_or_default()));
    }
    Ok(())
}

/// The first arguments of `lookup` after which Ansible's users write the name of a variable.
const ENV_PLUGINS: [&str; 4] = [
    "env",
    "environ",
    "ansible.builtin.env",
    "ansible.legacy.env",
];
