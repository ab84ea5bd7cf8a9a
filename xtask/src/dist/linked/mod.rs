//! What a binary links, with the licence texts: the input of the notices and the bill of materials.
//!
//! The texts are not stored here. They come from the sources of the crates, and from the
//! compilers that build the binary.

mod crates;
mod models;
mod texts;
mod toolchain;

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use anyhow::Result;

use self::crates::Workspace;
pub use self::texts::Text;
use self::toolchain::Rust;
use super::{Edition, Target};
use crate::support::shell;

/// A library, or a set of data, in a binary.
#[derive(Clone, Debug, Default)]
pub struct Component {
    pub name: String,
    pub version: String,
    /// An expression of SPDX.
    pub licence: String,
    /// Its package URL. Empty if the binary does not link it.
    pub purl: String,
    /// Its name in the National Vulnerability Database, if it is not a crate.
    pub cpe: Option<String>,
    /// Empty only for ccm's own packages.
    pub texts: Vec<Text>,
    /// The targets that link it. Empty if all do.
    pub only_on: BTreeSet<&'static str>,
}

/// The places that components come from.
pub struct Sources<'a> {
    targets: &'a [&'static Target],
    rust: Rust,
    workspace: Workspace,
    /// The components that every edition has.
    common: Vec<Component>,
}

impl<'a> Sources<'a> {
    pub fn open(targets: &'a [&'static Target]) -> Result<Self> {
        let rust = Rust::find()?;
        let mut common = rust.standard_library(targets)?;
        common.push(rust.unicode_tables()?);
        common.extend(toolchain::zig()?);
        common.extend(models::components(&rust)?);
        Ok(Self {
            targets,
            workspace: Workspace::open(&shell::root().join("Cargo.toml"), targets)?,
            rust,
            common,
        })
    }

    /// The components of an edition, sorted. `adjust` chooses further features. It is an error if
    /// a component has no licence text.
    pub fn linked(
        &self,
        edition: &Edition,
        adjust: &dyn Fn(&mut Command),
    ) -> Result<Vec<Component>> {
        let choose = |cargo: &mut Command| adjust(cargo.args(edition.flags));
        let mut components = self.common.clone();
        for linked in self.workspace.linked("ccm", self.targets, &choose)? {
            components.push(linked.component(&self.rust)?);
        }
        Ok(merged(components))
    }
}

/// Sorts components, and joins those that both ccm and the standard library use.
fn merged(components: Vec<Component>) -> Vec<Component> {
    let mut all: BTreeMap<_, Component> = BTreeMap::new();
    for mut component in components {
        let key = (component.name.clone(), component.version.clone());
        if let Some(earlier) = all.remove(&key) {
            if earlier.only_on.is_empty() || component.only_on.is_empty() {
                component.only_on.clear();
            } else {
                component.only_on.extend(earlier.only_on);
            }
        }
        all.insert(key, component);
    }
    all.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crate_that_is_used_twice_has_the_targets_of_both_uses() {
        let on = |targets: &[&'static str]| Component {
            only_on: targets.iter().copied().collect(),
            ..Component::default()
        };
        let targets = |uses| Vec::from_iter(merged(uses).into_iter().map(|one| one.only_on.len()));
        assert_eq!(targets(vec![on(&["arm"]), on(&["mips"])]), [2]);
        assert_eq!(targets(vec![on(&[]), on(&["mips"])]), [0]);
        assert_eq!(targets(vec![on(&["arm"]), on(&[])]), [0]);
    }
}
