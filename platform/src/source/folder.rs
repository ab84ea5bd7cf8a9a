//! Resolves a source that is a folder to the `manifest.yaml` in it.

use std::path::Path;

use ccm_core::error::LackKind;
use ccm_core::text::address::{has_scheme, local_path};
use ccm_core::{Error, Result};

/// The path of the manifest in a folder. Any other source is returned as it is.
///
/// # Errors
/// If the source is a folder without a `manifest.yaml`.
pub fn manifest_of(source: &str) -> Result<String> {
    let is_folder = |path: &String| path != "-" && Path::new(path).is_dir();
    let Some(folder) = local_path(source)?.filter(is_folder) else {
        return Ok(source.to_owned());
    };
    let inside = |name| format!("{}/{name}", folder.trim_end_matches('/'));
    let manifest = inside("manifest.yaml");
    // Only report a missing manifest here. Other errors surface when the file is opened.
    if matches!(std::fs::exists(&manifest), Ok(false)) || Path::new(&manifest).is_dir() {
        let other = inside("manifest.yml");
        let hint = if Path::new(&other).is_file() {
            format!("rename {other}, or pass its path")
        } else {
            "create one, or pass the path of a manifest file".to_owned()
        };
        let text = format!("the folder {folder} has no manifest.yaml: {hint}");
        return Err(Error::invalid(text).lacking(LackKind::Path, &manifest));
    }
    if has_scheme(source) {
        return Ok(format!("{}/manifest.yaml", source.trim_end_matches('/')));
    }
    Ok(manifest)
}
