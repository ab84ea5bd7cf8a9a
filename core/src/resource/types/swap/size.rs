//! Parses the size of a swap file, in common notations such as `512M` or `2GiB`.

use alloc::format;

use crate::error::Result;
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, ready};
use crate::value::{Text, Value};

/// The size of a swap file.
#[derive(Clone, Debug)]
pub(crate) struct FileSize {
    /// The size as written.
    text: Text,
    pub(super) bytes: u64,
}

impl PropertyType for FileSize {
    const SCHEMA: Schema = Schema::Form("a size, such as 512M or 2G");
    const NONE: Option<&'static str> = Some("");
    ready!();
    fn read(at: &Input<'_>) -> Result<Self> {
        let text = at.text()?;
        let fault = |rule| at.fault(format!("size must be {rule}, found {text}"));
        let bytes = match bytes(&text) {
            None => return Err(fault("a size such as 512M or 2G")),
            Some(..SMALLEST) => return Err(fault("at least 40K, and have a unit as in 512M")),
            Some(bytes) => bytes,
        };
        Ok(Self { text, bytes })
    }
    fn show(&self, _: Purpose) -> Option<Value> {
        Some(Value::Text(self.text.clone()))
    }
}

/// Parses a size into bytes. As in fallocate(1), `G` and `GiB` are powers of 1024, and `GB` is a
/// power of 1000.
fn bytes(text: &str) -> Option<u64> {
    let text = text.to_ascii_lowercase();
    let number = text.trim_end_matches(char::is_alphabetic);
    let factor = match &text.as_bytes()[number.len()..] {
        [] | b"b" => 1,
        [prefix, rest @ ..] => {
            let power = b"kmgt".iter().position(|it| it == prefix)? as u32 + 1;
            match rest {
                [] | b"i" | b"ib" => 1024_u64.pow(power),
                b"b" => 1000_u64.pow(power),
                _ => return None,
            }
        }
    };
    let number = number.trim_end();
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u64 = [whole, fraction].concat().parse().ok()?;
    Some(digits.checked_mul(factor)? / 10_u64.checked_pow(fraction.len() as u32)?)
}

/// The minimum size: ten pages, as for mkswap.
const SMALLEST: u64 = 40 << 10;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_those_of_fallocate() {
        for text in ["1536M", "1.5G", "1.5 GiB", "1536m", "1610612736"] {
            assert_eq!(bytes(text), Some(3 << 29), "{text}");
        }
        assert_eq!(bytes("2GB"), Some(2_000_000_000));
        for text in ["G", "-1G", "1X", "1Gx", "50%", "99999999999T", "1é"] {
            assert_eq!(bytes(text), None, "{text}");
        }
    }
}
