//! The size of data, with shared parts counted each time they occur.
//!
//! Because values are shared, `[x, x]` costs no more than `x`, yet thirty such doublings produce a
//! value too large to print. A loop can also nest a value too deeply for the stack. Lists and maps
//! record their size when they are created, so that an evaluator can reject such data at no cost.

use super::Value;
use crate::error::{Error, Result};

/// The size of a value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Extent {
    /// The depth of nested lists and maps: 0 for text, 1 for a list of texts.
    pub depth: u16,
    /// The approximate size in bytes: the length of all texts and keys, and 8 for each value.
    pub weight: u64,
    /// Whether a lookup may have to convert the value: an integral float to an integer, or a record
    /// to a plain map.
    pub(super) altered: bool,
}

impl Extent {
    /// The extent of an empty list or map.
    pub(super) const EMPTY: Self = Self {
        depth: 1,
        weight: NODE,
        altered: false,
    };

    /// The extent after adding a member.
    #[must_use]
    pub(super) fn with(self, key: &str, member: &Value) -> Self {
        let inner = member.extent();
        Self {
            depth: self.depth.max(inner.depth.saturating_add(1)),
            weight: self
                .weight
                .saturating_add(key.len() as u64)
                .saturating_add(inner.weight),
            altered: self.altered | inner.altered,
        }
    }
}

/// The estimated size of a value in bytes, excluding any text.
const NODE: u64 = 8;

impl Value {
    /// Maximum depth of data that an evaluation may produce. Documents have a lower limit.
    pub(crate) const DEPTH: u16 = 256;
    /// Maximum [`Extent::weight`] of data that an evaluation may produce.
    pub(crate) const WEIGHT: u64 = 64 << 20;

    /// The size of the value.
    #[must_use]
    pub(crate) fn extent(&self) -> Extent {
        match self {
            Self::Text(text) => Extent {
                depth: 0,
                weight: NODE.saturating_add(text.len() as u64),
                ..Extent::default()
            },
            Self::Float(number) => Extent {
                depth: 0,
                weight: NODE,
                altered: super::json::integral(*number).is_some(),
            },
            Self::List(list) => list.extent(),
            Self::Map(map) => map.extent(),
            _ => Extent {
                depth: 0,
                weight: NODE,
                altered: false,
            },
        }
    }

    /// An upper bound of the memory that the value takes, as if nothing were shared and all maps
    /// had one entry.
    #[must_use]
    pub(crate) fn most_bytes(&self) -> u64 {
        match self {
            Self::Text(text) => 4 * NODE + text.len() as u64,
            Self::List(_) | Self::Map(_) => self.extent().weight.saturating_mul(24),
            _ => 0,
        }
    }

    /// Checks that data made by an evaluation is not nested too deeply and not too large.
    ///
    /// # Errors
    /// [`crate::error::Kind::Limit`] if either limit is exceeded.
    pub(crate) fn check_extent(&self) -> Result<()> {
        let extent = self.extent();
        if extent.depth > Self::DEPTH {
            return Err(Error::limit(alloc::format!(
                "data is nested deeper than {} levels",
                Self::DEPTH
            )));
        }
        if extent.weight > Self::WEIGHT {
            return Err(Error::limit(alloc::format!(
                "data is larger than {} MiB",
                Self::WEIGHT >> 20
            )));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_parts_count_as_often_as_they_are_seen() {
        let mut value = Value::from("text");
        for _ in 0..40 {
            value = Value::list(alloc::vec![value.clone(), value]);
        }
        assert_eq!(value.extent().depth, 40);
        assert!(value.extent().weight > 12 << 40);
        assert!(value.check_extent().is_err());
    }

    #[test]
    fn changes_are_seen() {
        let mut map = crate::value::Map::new();
        map.insert("a", Value::list(alloc::vec![Value::Null]));
        assert_eq!(
            map.extent(),
            Extent {
                depth: 2,
                weight: 8 + 1 + 16,
                altered: false
            }
        );
        map.update("a", |member| *member = Value::from("x"));
        assert_eq!(
            map.extent(),
            Extent {
                depth: 1,
                weight: 8 + 1 + 9,
                altered: false
            }
        );
        let mut list = crate::value::List::default();
        list.extend([Value::Map(map)]);
        assert_eq!(
            list.extent(),
            Extent {
                depth: 2,
                weight: 8 + 18,
                altered: false
            }
        );
    }
}
