//! A generated manifest that hands the run over to a machine's own manifest.
//!
//! `ccm mesh` and `ccm bundle create` end such a manifest with an `apply` whose alias is
//! [`MAIN_ALIAS`]. The manifest that it names becomes the top of the run, so that its `strict`,
//! `shared_data`, `secrets` and `fail_on_error` hold for everything. The resources before the
//! `apply` become the first child of that manifest.
//!
//! A bundle that is a child hands over too, unless it has such resources. Anywhere else, and for
//! ccm 0.4.0, the `apply` is an ordinary one.

use alloc::format;
use alloc::string::String;

use super::{Item, Items};
use crate::error::Result;
use crate::roster::{MAIN_ALIAS, main_resource};
use crate::span::{Source, Span};
use crate::text::folder::Folder;
use crate::value::{Map, Value};
use crate::yaml::{self, Limits, Node};

/// The two parts of a generated manifest.
#[derive(Debug)]
pub struct Handover {
    /// The path of the machine's manifest or its folder, as written.
    main: String,
    /// A manifest with the other resources, if there are any.
    pub modules: Option<Source>,
}

impl Handover {
    /// The name under which the machine's manifest applies the other resources.
    pub const MODULES: &str = "mesh:modules";

    /// The text of a manifest that only hands over to `main`.
    #[must_use]
    pub fn manifest(main: &str) -> String {
        format!("ccm:\n  resources:\n  - {}\n", main_resource(main))
    }

    /// Splits a generated manifest; `None` for any other manifest.
    #[must_use]
    pub fn of(manifest: &Source) -> Option<Self> {
        let text = manifest.text();
        text.trim_end_matches(['\n', '\r', '}'])
            .strip_suffix(MAIN_ALIAS)?;
        let (before, last) = text.split_at(text.rfind("\n  - apply:")? + 1);
        let last = yaml::read(&Source::anonymous(last), &Limits::default()).ok()?;
        let [resource] = last.root().items()? else {
            return None;
        };
        Some(Self {
            main: resource.get("apply")?.get("name")?.text()?.into(),
            modules: before
                .contains("\n  - ")
                .then(|| manifest.with_text(before)),
        })
    }

    /// Resolves the path of the machine's manifest against the directory of the generated one.
    ///
    /// # Errors
    /// If the path leads out of an archive.
    pub fn path(&self, directory: &str, is_unpacked: bool) -> Result<String> {
        Folder::new(directory, is_unpacked).find(&self.main)
    }
}

/// Inserts the `apply` for the modules that come before `manifest`, if it has any.
pub(super) fn add_modules(manifest: &Source, items: &mut Items) {
    if manifest.modules().is_some() {
        let span = Span::point(0);
        let item = Item {
            number: 0,
            kind: "apply".into(),
            kind_span: span,
            span,
            name: Some(Handover::MODULES.into()),
            body: Node::result(&Value::Map(Map::new()), span),
            defaults: None,
        };
        items.list.insert(0, item);
    }
}
