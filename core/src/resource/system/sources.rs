//! Validates the sources of files and archives for a check. A resource itself reads a source only
//! when it needs it.

use alloc::format;

use super::download::Digest;
use crate::error::{Error, LackKind, Result, Severity};
use crate::host::{FileKind, Files};
use crate::render::Env;
use crate::resource::Common;

/// The source file or directory that a resource copies.
pub(crate) struct Copied<'a> {
    /// The property that names the source.
    pub(crate) property: &'static str,
    /// The full path, or the address.
    pub(crate) source: &'a str,
    pub(crate) is_directory: bool,
    pub(crate) checksum: Option<&'a Digest>,
    /// Whether the machine is in a state in which the resource may not read its source.
    pub(crate) may_be_unused: &'a dyn Fn(&dyn Files) -> bool,
}

impl Copied<'_> {
    /// Checks that a source in the manifest's directory exists and has the expected type and
    /// checksum.
    pub(crate) fn check(&self, common: &Common, env: &Env<'_>) -> Result<()> {
        let Some(files) = env.files().filter(|_| env.checks_source(self.source)) else {
            return Ok(());
        };
        let (property, source) = (self.property, self.source);
        let fault = |text: &str| Error::invalid(format!("{property} {source} {text}"));
        env.require_copied(source)
            .map_err(|error| error.about(property))?;
        let wrong = match files.stat_target(source)?.map(|found| found.kind) {
            None if !env.is_for_target() && (self.may_be_unused)(files) => return Ok(()),
            None => return Err(missing(property, source, common, env)),
            Some(FileKind::Directory) if self.is_directory => return Ok(()),
            Some(_) if self.is_directory => "is not a directory",
            Some(FileKind::Regular) => match self.checksum {
                // A run would read each source twice.
                Some(wanted) if env.is_for_target() && files.digest(source)? != wanted.as_str() => {
                    let text = format!("has the checksum {}", files.digest(source)?);
                    return Err(fault(&text).about("checksum"));
                }
                _ => return Ok(()),
            },
            Some(_) => "is not a regular file",
        };
        Err(fault(wrong).about(property))
    }
}

/// The error for a source that does not exist.
#[cold]
pub(crate) fn missing(
    property: &'static str,
    source: &str,
    common: &Common,
    env: &Env<'_>,
) -> Error {
    // The resource of `ccm ensure` or of a request has no site, so it fails with an event.
    let severity = if common.site.source.is_public() {
        common.severity_of(property, env)
    } else {
        Severity::FailsResource
    };
    Error::invalid(format!("{property} {source} does not exist"))
        .about(property)
        .lacking(LackKind::Path, source)
        .with_severity(severity)
}
