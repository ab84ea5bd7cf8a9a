//! Redacts secrets in errors and warnings, because a daemon may quote the settings that it rejects.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Service;
use super::related::Related;
use super::unit::text_of;
use crate::error::Error;
use crate::host::{FileKind, Host};
use crate::resource::system::diff::is_private_file;
use crate::resource::system::relay;
use crate::resource::{Context, Known};
use crate::text::printed::shortened;
use crate::text::secret::Secrets;

pub(super) fn hide(
    mut warnings: Vec<String>,
    cx: &Context<'_, Service>,
    host: &dyn Host,
) -> Vec<String> {
    if !warnings.is_empty() {
        let secrets = for_text(
            &warnings.join("\n"),
            &Related::of(cx.common),
            cx.known,
            host,
        );
        for text in &mut warnings {
            *text = secrets.hide_except(text, &[&cx.common.name]).into_owned();
        }
    }
    warnings
}

pub(super) fn hide_in(error: Error, cx: &Context<'_, Service>, host: &dyn Host) -> Error {
    redact(
        error,
        &cx.common.name,
        &Related::of(cx.common),
        cx.known,
        host,
    )
}

/// Redacts the secrets in an error, then shortens long lines by cutting out their middle.
pub(super) fn redact(
    error: Error,
    name: &str,
    related: &Related,
    known: &Known,
    host: &dyn Host,
) -> Error {
    let secrets = for_text(&error.to_string(), related, known, host);
    error.reworded(|text| shortened(&secrets.hide_except(text, &[name])))
}

/// Collects the secrets to redact from `text`: secret properties of earlier resources, private
/// data, and the lines of related files that are not world-readable.
fn for_text(text: &str, related: &Related, known: &Known, host: &dyn Host) -> Secrets {
    let mut secrets = relay::secrets_in(text, known, host);
    for path in &related.paths(known, host) {
        let is_file =
            matches!(host.stat_target(path), Ok(Some(file)) if file.kind == FileKind::Regular);
        if is_file && is_private_file(path, host) {
            let mut lines = Secrets::default();
            lines.add_all(&[&text_of(path, host).unwrap_or_default()]);
            lines
                .found_in(text)
                .for_each(|line| secrets.add_all(&[line]));
        }
    }
    secrets
}
