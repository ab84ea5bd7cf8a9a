//! What a dry run cannot know about a resource.

/// An uncertainty: why a dry run cannot tell whether a resource changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// The reason, for the report.
    Because(&'static str),
    /// The resource is in the desired state only because something does not exist. This is reported
    /// only if an earlier package is still to be installed.
    Missing,
}

impl Doubt {
    /// Returns [`Doubt::Missing`] if a nonexistent path is in a directory that packages install
    /// into.
    pub(crate) fn of_missing(path: &str) -> Option<Self> {
        let top = path.split('/').nth(1)?;
        let is_of_packages = OF_PACKAGES.contains(&top) && !path.starts_with("/usr/local/");
        is_of_packages.then_some(Self::Missing)
    }

    pub(crate) fn reason(self) -> &'static str {
        match self {
            Self::Because(reason) => reason,
            Self::Missing => "it does not exist, but an earlier package may install it",
        }
    }
}

/// The directories below `/` that packages install into.
const OF_PACKAGES: [&str; 10] = [
    "bin", "boot", "etc", "lib", "opt", "sbin", "srv", "usr", "var", "www",
];
