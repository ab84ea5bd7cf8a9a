//! Redacts secrets in errors and warnings, because a daemon may quote the settings that it rejects.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Service;
use crate::error::Error;
use crate::host::Host;
use crate::resource::system::related::Related;
use crate::resource::system::relay;
use crate::resource::{Context, RunCache};
use crate::text::printed::shortened;

pub(super) fn hide(
    mut warnings: Vec<String>,
    cx: &Context<'_, Service>,
    host: &dyn Host,
) -> Vec<String> {
    if !warnings.is_empty() {
        let secrets = relay::secrets_in(
            &warnings.join("\n"),
            &Related::of(cx.common),
            cx.cache,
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
        cx.cache,
        host,
    )
}

/// Redacts the secrets in an error, then shortens long lines by cutting out their middle.
pub(super) fn redact(
    error: Error,
    name: &str,
    related: &Related,
    cache: &RunCache,
    host: &dyn Host,
) -> Error {
    let secrets = relay::secrets_in(&error.to_string(), related, cache, host);
    error.reworded(|text| shortened(&secrets.hide_except(text, &[name])))
}
