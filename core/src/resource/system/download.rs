//! Settings shared by all downloads: a size limit that keeps the disk from filling, headers and a
//! checksum.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Host;
use crate::resource::property::read::{Block, Input};
use crate::resource::property::{PropertyType, Purpose, Schema, Size, ready};
use crate::text::address::is_remote;
use crate::text::path;
use crate::value::{Map, Text, Value};

/// The maximum size without `max_size`: 4 GiB.
const USUAL: u64 = 4 << 30;

/// The size limit for copying `address` to the path `to`. Without `max_size`, a download must leave
/// a tenth of the free space unused.
pub(crate) fn limit(address: &str, max_size: Option<&Size>, to: &str, host: &dyn Host) -> u64 {
    match max_size {
        Some(size) => size.bytes,
        None if !is_remote(address) => u64::MAX,
        None => {
            let free = host.free(&path::parent(to)).unwrap_or(u64::MAX);
            USUAL.min(free - free / 10)
        }
    }
}

/// Checks that each HTTP header has a valid name and a single-line value.
pub(crate) fn check_headers(headers: &Map, block: &Block<'_>) -> Result<()> {
    let is_name = |name: &str| {
        let is_allowed =
            |byte: u8| byte.is_ascii_alphanumeric() || b"!#$%&'*+-.^_`|~".contains(&byte);
        !name.is_empty() && name.bytes().all(is_allowed)
    };
    for (name, value) in headers.iter() {
        if !is_name(name) {
            return Err(block.fault("headers", format!("headers: {name:?} is not a valid name")));
        }
        let is_value = match value {
            Value::Text(text) => {
                !text.contains(|letter: char| letter.is_control() && letter != '\t')
            }
            Value::Int(_) | Value::Float(_) | Value::Bool(_) => true,
            _ => false,
        };
        if !is_value {
            let text = format!("headers: the value of {name} must be one line of text");
            return Err(block.fault("headers", text));
        }
    }
    Ok(())
}

/// Converts a map of HTTP headers to name-value string pairs.
pub(crate) fn headers(given: &Map) -> Vec<(String, String)> {
    given
        .iter()
        .map(|(name, value)| (name.to_string(), value.to_string()))
        .collect()
}

/// A SHA-256 digest in lower-case hexadecimal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Digest(Text);

impl Digest {
    /// The digest as 64 hexadecimal digits.
    #[must_use]
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

impl PropertyType for Digest {
    const SCHEMA: Schema = Schema::Form("64 hexadecimal digits");
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        let text = at.text()?;
        let text = text
            .strip_prefix("sha256:")
            .filter(|it| !it.is_empty())
            .unwrap_or(&text);
        let is_digest = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_digest || text.is_empty() {
            return Ok(Self(text.to_ascii_lowercase().into()));
        }
        let text = format!(
            "{} must be 64 hexadecimal digits (SHA-256), found {text}",
            at.key
        );
        Err(at.fault(text))
    }
    fn show(&self, purpose: Purpose) -> Option<Value> {
        self.0.show(purpose)
    }
    fn is_empty(&self) -> bool {
        str::is_empty(&self.0)
    }
}
