//! Rules for the properties of an `archive`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64ct::{Base64, Encoding};

use super::{Archive, Ensure};
use crate::error::Result;
use crate::render::Env;
use crate::resource::property::read::{Block, Input};
use crate::resource::property::{PropertyType, Purpose, Schema};
use crate::resource::system::download;
use crate::resource::system::paths::{is_anchored, not_canonical};
use crate::text::address::{file_name, has_scheme};
use crate::text::path;
use crate::value::{Text, Value};

pub(super) fn check(read: &Archive, name: &str, block: &Block<'_>) -> Result<()> {
    let paths = [
        ("name", Some(name)),
        ("extract_parent", read.extract_parent.as_deref()),
        ("creates", read.creates.as_deref()),
    ];
    for (key, path) in paths {
        check_path(key, path, block)?;
    }
    if read.cleanup && (read.extract_parent.is_none() || read.creates.is_none()) {
        let text = "`cleanup` needs `extract_parent` and `creates`";
        return Err(block
            .fault("cleanup", text)
            .needing(&["extract_parent", "creates"]));
    }
    if read.ensure == Ensure::Absent {
        return Ok(());
    }
    if read.strip.is_some_and(i32::is_negative) {
        return Err(block.fault("strip", "`strip` cannot be negative"));
    }
    if read.strip.is_some() && read.extract_parent.is_none() {
        let text = "`strip` needs `extract_parent`";
        return Err(block.fault("strip", text).needing(&["extract_parent"]));
    }
    check_address(read.url.as_str(), name, block)?;
    download::check_headers(&read.headers, block)
}

fn check_path(key: &str, path: Option<&str>, block: &Block<'_>) -> Result<()> {
    let Some(path) = path else { return Ok(()) };
    if !is_anchored(path) {
        return Err(block.fault(key, format!("{key} must be an absolute path, found {path}")));
    }
    if !path::is_clean(path) {
        return Err(not_canonical(key, path, block.site(key)));
    }
    Ok(())
}

fn check_address(address: &str, name: &str, block: &Block<'_>) -> Result<()> {
    if address.is_empty() {
        return Err(block.fault("url", "url is required"));
    }
    let file = file_name(address);
    if file.is_empty() && !address.contains('?') {
        return Err(block.fault("url", "`url` must name a file"));
    }
    if format_of(file).is_some() && format_of(file) != format_of(name) {
        let text = format!(
            "`url` and `name` must have the same extension, found {file} and {name}: the name is \
             where the download is stored, and `extract_parent` where it is unpacked"
        );
        return Err(block.fault("url", text));
    }
    Ok(())
}

/// The file extensions of each archive format.
const ENDINGS: [&[&str]; 6] = [
    &["gz", "tgz"],
    &["xz", "txz"],
    &["zst", "tzst"],
    &["bz2", "tbz2", "tbz"],
    &["tar"],
    &["zip", "jar", "war", "ear", "whl"],
];

/// The index of the row of [`ENDINGS`] that contains the extension of `name`.
fn format_of(name: &str) -> Option<usize> {
    let ending = name.rsplit_once('.')?.1.to_ascii_lowercase();
    ENDINGS.iter().position(|row| row.contains(&&*ending))
}

/// The name for the content of a single compressed file: `tool` for `/srv/tool.gz`.
pub(super) fn single_name(path: &str) -> Option<&str> {
    let (stem, ending) = path::name(path).rsplit_once('.')?;
    let is_compressed = matches!(ending, "gz" | "xz" | "zst" | "bz2");
    (is_compressed && !stem.ends_with(".tar")).then_some(stem)
}

/// Builds the request headers. Adds basic authentication if both `username` and `password` are set
/// and there is no explicit `Authorization` header.
pub(super) fn headers(of: &Archive) -> Vec<(String, String)> {
    let mut headers = download::headers(&of.headers);
    let has_own = headers
        .iter()
        .any(|(name, _)| name.eq_ignore_ascii_case("authorization"));
    if let (Some(user), Some(password), false) = (&of.username, &of.password, has_own) {
        let pair = Base64::encode_string(format!("{user}:{password}").as_bytes());
        headers.push(("Authorization".into(), format!("Basic {pair}")));
    }
    headers
}

/// A path or an address. A path is relative to the directory of the manifest.
#[derive(Clone, Debug, Default)]
pub(crate) struct ArchiveUrl(Text);

impl ArchiveUrl {
    /// The path or address as text.
    #[must_use]
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

impl PropertyType for ArchiveUrl {
    const SCHEMA: Schema = Schema::Form("an address or a path");
    type Resolved = Self;
    fn read(at: &Input<'_>) -> Result<Self> {
        at.text().map(Self)
    }
    fn resolve(&self, _: &'static str, env: &Env<'_>) -> Result<Self> {
        Ok(if has_scheme(&self.0) || self.0.is_empty() {
            self.clone()
        } else {
            Self(env.find(&self.0)?.into())
        })
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.0.show(purpose)
    }
    fn is_empty(&self) -> bool {
        str::is_empty(&self.0)
    }
}
