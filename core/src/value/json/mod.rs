//! JSON, read into values and written as Go's `encoding/json` writes it.

mod read;
mod write;

pub(in crate::value) use read::escape;
pub use read::{DEPTH, VALUES, integral, is_valid, number, parse, parse_floats, read};
pub(crate) use read::{first_fault, read_data};
pub use write::{JsonStyle, quote, to_string, to_string_bounded};
