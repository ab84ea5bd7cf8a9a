//! The functions of each format of `into` that has keys: `ini`, `json` and `words`.
//!
//! Other modules reach a format through [`Format::of`], so that a build for one site can leave the
//! format out. To add a format, add a constant here and its name to [`crate::parts`].

use alloc::string::String;
use alloc::vec::Vec;

use super::index::{Index, Splice};
use super::settings::Edit;
use super::values::Setting;
use super::{Part, ini, json, words};
use crate::error::{Error, Result};
use crate::host::Files;
use crate::need;
use crate::value::Text;

/// Reads and edits the files of one format.
pub(super) struct Format {
    /// Refuses values that the format cannot hold.
    pub(super) check: fn(&Members) -> Result<()>,
    /// Lists the keys of an edit with their values, which are empty for removed keys.
    pub(super) claims: fn(Edit<'_>) -> Vec<Claim>,
    /// Applies an edit, and returns the new content.
    pub(super) put: fn(&[u8], Edit<'_>) -> Result<Vec<u8>>,
    /// Indexes a file. Returns `None` if the file can only be edited as a whole.
    pub(super) index: fn(&[u8], Edit<'_>) -> Option<Index>,
    /// Computes the changes of `put` from an index. Returns `None` if the index is not enough.
    pub(super) splices: fn(&[u8], &Index, Edit<'_>) -> Splices,
    /// Warns about parts of an edit that may not have the intended effect.
    pub(super) warnings: fn(&[u8], Option<&Index>, Edit<'_>) -> Warnings,
    /// Finds another file that overrides the edit.
    pub(super) overridden: fn(&[u8], Edit<'_>, &dyn Files) -> Option<Error>,
}

type Members = [(Text, Setting)];
type Claim = (String, String);
type Splices = Result<Option<Vec<Splice>>>;
type Warnings = Result<Vec<String>>;

impl Format {
    /// The format of a resource with `values`.
    ///
    /// # Errors
    /// If this build lacks the format.
    pub(super) fn of(into: Option<Part>) -> Result<&'static Self> {
        match into {
            Some(Part::Json) => {
                need!("json");
                Ok(&JSON)
            }
            Some(Part::Words) => {
                need!("words");
                Ok(&WORDS)
            }
            Some(Part::Ini | Part::Block) | None => {
                need!("ini");
                Ok(&INI)
            }
        }
    }
}

const INI: Format = Format {
    check: ini::check,
    claims: ini::claims,
    put: ini::put,
    index: |text, edit| ini::excerpt::index(text, edit.path),
    splices: ini::excerpt::splices,
    warnings: |text, index, edit| match index {
        Some(index) => Ok(ini::excerpt::warnings(text, index, edit)),
        None => Ok(ini::warnings(text, edit)),
    },
    overridden: |_, _, _| None,
};

const JSON: Format = Format {
    check: json::check,
    claims: json::claims,
    put: json::put,
    index: |text, _| json::places::index(text),
    splices: |text, index, edit| Ok(Some(json::splices(text, Some(index), edit))),
    warnings: |_, _, _| Ok(Vec::new()),
    overridden: |_, _, _| None,
};

const WORDS: Format = Format {
    check: words::check,
    claims: words::claims,
    put: words::put,
    index: |_, _| None,
    splices: |_, _, _| Ok(None),
    warnings: |text, _, edit| words::warnings(text, edit),
    overridden: words::grub::examine,
};
