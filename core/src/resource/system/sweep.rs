//! Decides whether a *sweep* may run. Sweeps are resources that change whatever no other resource
//! of the run names.
//!
//! A sweep is only right if all manifests of the run are known. The engine reads the child
//! manifests ahead, and asks [`Sweep::gate`] before the resource looks at the machine.

use alloc::format;
use alloc::string::String;

use super::manifests::Gap;
use crate::error::{Error, Result};

/// What a sweep changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sweep {
    /// `purge` of a directory.
    Files,
    /// `purge` of the sections of a configuration.
    Sections,
    /// A recursive ownership change.
    Owners,
    /// The upgrade of all packages, and `autoremove`.
    Packages,
}

/// What a sweep may do.
#[derive(Debug, Default)]
pub(crate) struct Verdict {
    /// Whether the resource must change only the things that it names.
    pub(crate) is_held: bool,
    pub(crate) warning: Option<String>,
}

impl Sweep {
    /// Decides whether a sweep may run. `unknown` is the most severe reason why a child manifest is
    /// unknown, with its `apply`. `has_failure` is whether any resource of the run has failed.
    ///
    /// # Errors
    /// When an earlier child manifest was unreadable.
    pub(crate) fn gate(self, unknown: Option<(Gap, String)>, has_failure: bool) -> Result<Verdict> {
        let Some((gap, apply)) = unknown else {
            return Ok(Verdict::default());
        };
        let nothing = |why| format!("{}, since the manifest of {apply} {why}", self.nothing());
        let (is_held, text) = match gap {
            Gap::Unreadable => {
                return Err(Error::invalid(nothing(
                    "cannot be read: correct the error of that `apply`",
                )));
            }
            Gap::Mistyped => {
                let why = "is invalid, and may have files to keep: `ccm check` shows the mistake";
                return Ok(Verdict {
                    is_held: true,
                    warning: Some(nothing(why)),
                });
            }
            Gap::Missing | Gap::WithoutPackages => (true, nothing("cannot be read yet")),
            // Block the sweep after a failure, which may be the reason why the server is
            // unreachable.
            Gap::Unfetched if has_failure || self == Self::Sections => {
                (true, nothing("has not been read"))
            }
            // Only warn: a later resource may have to set up the network, so the sweep cannot wait
            // for the manifest.
            Gap::Unfetched => (
                false,
                format!(
                    "the manifest of {apply} cannot be fetched yet, so its resources are not \
                     protected"
                ),
            ),
        };
        Ok(Verdict {
            is_held,
            warning: Some(text + ": move this resource after that `apply`"),
        })
    }

    /// Lowers the severity of an unknown child manifest that the run has not reached. `is_inside`
    /// says that the manifest is in the directory being swept.
    pub(super) fn later_gap(self, gap: Gap, is_inside: bool) -> Gap {
        match (self, gap) {
            // The run may still repair the manifest. If not, its `apply` fails with the reason.
            (_, Gap::Unreadable) => Gap::Missing,
            // The new owner may be the user who fetches the manifest.
            (Self::Owners, Gap::Missing) if is_inside => Gap::Unfetched,
            _ => gap,
        }
    }

    fn nothing(self) -> &'static str {
        match self {
            Self::Files | Self::Sections => "purge removes nothing",
            Self::Owners => "`recurse` leaves all owners unchanged",
            Self::Packages => "no other package is upgraded or removed",
        }
    }
}

/// Whether a resource of this type can name a package that [`Sweep::Packages`] must spare.
pub(crate) fn may_have_packages(kind: &str) -> bool {
    matches!(kind, "package" | "apply")
}
