//! JSON, read into values and written as Go's `encoding/json` writes it.

mod read;
mod write;

pub(in crate::value) use read::escape;
pub(crate) use read::{DEPTH, integral, parse_floats};
pub(crate) use read::{first_fault, read_data};
pub use read::{is_valid, number, parse, read};
pub(crate) use write::to_string_bounded;
pub use write::{JsonStyle, quote, to_string};
