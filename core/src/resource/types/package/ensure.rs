//! `ensure` of a package.

use alloc::format;
use alloc::string::String;

use crate::error::Result;
use crate::resource::property::no_word;
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, ready};
use crate::value::{Text, Value};

/// The wanted state of a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Ensure {
    /// Any version is installed.
    Present,
    /// No version is installed.
    Absent,
    /// The newest available version is installed.
    Latest,
    /// This version is installed. The word `purged`, which is not a version, is stored here too:
    /// see [`Ensure::is_purged`].
    Version(Text),
}

const WORDS: [&str; 4] = ["present", "absent", "latest", "purged"];

impl Ensure {
    /// Whether the package is removed with its configuration files.
    #[must_use]
    pub(crate) fn is_purged(&self) -> bool {
        matches!(self, Self::Version(word) if &**word == "purged")
    }

    pub(crate) fn removes(&self) -> bool {
        *self == Self::Absent || self.is_purged()
    }

    pub(super) fn version(&self) -> Option<&str> {
        match self {
            Self::Version(version) => (!self.is_purged()).then_some(version),
            Self::Present | Self::Absent | Self::Latest => None,
        }
    }
}

impl PropertyType for Ensure {
    const SCHEMA: Schema = Schema::Words(&WORDS, Some("a version"));
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let word = at.text()?;
        Ok(match &*word {
            "present" => Self::Present,
            "absent" => Self::Absent,
            "latest" => Self::Latest,
            "purged" => Self::Version(word),
            version => {
                check_version(version).map_err(|fault| at.fault(fault))?;
                // Every version contains a digit. Anything else is probably another tool's keyword,
                // such as `installed`.
                if !version.bytes().any(|letter| letter.is_ascii_digit()) {
                    return Err(no_word(at, version, Self::SCHEMA));
                }
                Self::Version(word)
            }
        })
    }

    fn show(&self, _: Purpose) -> Option<Value> {
        Some(match self {
            Self::Present => "present".into(),
            Self::Absent => "absent".into(),
            Self::Latest => "latest".into(),
            Self::Version(version) => Value::Text(version.clone()),
        })
    }
}

fn check_version(word: &str) -> Result<(), String> {
    let plain = |letter: u8| letter.is_ascii_alphanumeric() || b"._+:~^-".contains(&letter);
    if !word.bytes().all(plain) {
        let hint = if word.contains('*') {
            ": patterns are not supported, so name one version"
        } else {
            ""
        };
        return Err(format!(
            "ensure: version {word:?} can only have letters, digits and ._+:~^-{hint}"
        ));
    }
    Ok(())
}
