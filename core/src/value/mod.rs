//! The data that YAML, JSON, facts and expressions share.
//!
//! Cloning a value is cheap, since text, lists and maps are reference-counted. Maps are sorted by
//! key, so that the same input always gives the same output.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::Write as _;

pub(crate) use extent::Extent;
pub(crate) use lazy::ITEM;
pub use lazy::{ChangedNumber, LazyMap};
pub(crate) use list::List;
pub use misleading::Misleading;
pub use name_map::NameMap;
pub use name_set::NameSet;
pub use paged::Paged;
pub use path_map::{PathMap, PathSet};
pub use record::{Member, Shown};
pub(crate) use secret_reads::{Count as ReadCount, Made, SecretReads};

use lazy::Content;

pub mod compare;
mod extent;
pub mod json;
mod lazy;
mod list;
pub mod lookup;
pub mod merge;
mod misleading;
mod name_map;
mod name_set;
mod paged;
mod path_map;
mod private;
mod record;
pub mod refused_lookup;
mod secret_reads;
pub(crate) mod serializer;
pub mod show;

/// Shared text.
pub type Text = Arc<str>;

/// A piece of data.
#[derive(Clone, Debug, Default)]
pub enum Value {
    /// YAML's `null`, an expression's `nil`.
    #[default]
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// An integer from -2^63 to 2^64-1.
    Int(Int),
    /// A 64-bit float.
    Float(f64),
    /// UTF-8 text.
    Text(Text),
    /// A list of values.
    List(List),
    /// Values by key, sorted by key.
    Map(Map),
}

impl Value {
    /// Creates a text value.
    pub fn text(text: impl Into<Text>) -> Self {
        Self::Text(text.into())
    }

    /// Makes a list.
    #[must_use]
    pub fn list(items: Vec<Self>) -> Self {
        Self::List(List::new(items))
    }

    /// Returns the string if this is a `Text`.
    #[must_use]
    pub fn as_text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the map if this is a `Map`.
    #[must_use]
    pub fn as_map(&self) -> Option<&Map> {
        match self {
            Self::Map(map) => Some(map),
            _ => None,
        }
    }

    /// The items of a `List`.
    #[must_use]
    pub fn as_list(&self) -> Option<&[Self]> {
        match self {
            Self::List(list) => Some(list),
            _ => None,
        }
    }

    /// The name of the type in messages.
    #[must_use]
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Null => "null",
            Self::Bool(_) => "bool",
            Self::Int(_) => "integer",
            Self::Float(_) => "float",
            Self::Text(_) => "text",
            Self::List(_) => "list",
            Self::Map(_) => "map",
        }
    }
}

impl From<bool> for Value {
    fn from(value: bool) -> Self {
        Self::Bool(value)
    }
}

impl From<i64> for Value {
    fn from(value: i64) -> Self {
        Self::Int(value.into())
    }
}

impl From<u64> for Value {
    fn from(value: u64) -> Self {
        Self::Int(value.into())
    }
}

impl From<f64> for Value {
    fn from(value: f64) -> Self {
        Self::Float(value)
    }
}

// This conversion and the next have hundreds of callers, and a call is smaller than their code.
impl From<&str> for Value {
    #[inline(never)]
    fn from(value: &str) -> Self {
        Self::Text(value.into())
    }
}

impl From<String> for Value {
    #[inline(never)]
    fn from(value: String) -> Self {
        Self::Text(value.into())
    }
}

impl From<Map> for Value {
    fn from(value: Map) -> Self {
        Self::Map(value)
    }
}

impl From<Vec<Value>> for Value {
    fn from(value: Vec<Value>) -> Self {
        Self::list(value)
    }
}

/// An integer from -2^63 to 2^64-1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Int {
    /// The number, or its two's complement if it is negative.
    bits: u64,
    negative: bool,
}

impl Int {
    /// The number as `i64`, if it fits.
    #[must_use]
    pub fn as_i64(self) -> Option<i64> {
        if self.negative {
            Some(self.bits as i64)
        } else {
            i64::try_from(self.bits).ok()
        }
    }

    /// The number as `u64`, if it fits.
    #[must_use]
    pub fn as_u64(self) -> Option<u64> {
        if self.negative { None } else { Some(self.bits) }
    }

    /// The number as `i128`.
    #[must_use]
    pub(crate) fn as_i128(self) -> i128 {
        if self.negative {
            i128::from(self.bits as i64)
        } else {
            i128::from(self.bits)
        }
    }

    /// The low 64 bits, as Go converts to a 64-bit integer.
    #[must_use]
    pub(crate) fn wrapping_i64(self) -> i64 {
        self.bits as i64
    }

    /// The number in decimal, without an allocation.
    #[must_use]
    pub(crate) fn digits(self) -> heapless::String<20> {
        let mut text = heapless::String::new();
        let _ = write!(text, "{self}");
        text
    }

    /// The nearest float.
    #[must_use]
    pub fn as_f64(self) -> f64 {
        if self.negative {
            self.bits as i64 as f64
        } else {
            self.bits as f64
        }
    }
}

impl Int {
    /// Parses an integer in canonical decimal form: `10` or `-3`, but not `010`, which could mean
    /// eight or ten.
    #[must_use]
    pub(crate) fn exactly(text: &str) -> Option<Self> {
        let signed = text.parse::<i64>().map(Self::from);
        let int = signed.or_else(|_| text.parse::<u64>().map(Self::from)).ok();
        int.filter(|int| alloc::string::ToString::to_string(int) == text)
    }
}

impl From<i64> for Int {
    fn from(value: i64) -> Self {
        Self {
            bits: value as u64,
            negative: value < 0,
        }
    }
}

impl From<u64> for Int {
    fn from(value: u64) -> Self {
        Self {
            bits: value,
            negative: false,
        }
    }
}

impl TryFrom<i128> for Int {
    type Error = core::num::TryFromIntError;

    fn try_from(value: i128) -> Result<Self, Self::Error> {
        if value < 0 {
            i64::try_from(value).map(Self::from)
        } else {
            u64::try_from(value).map(Self::from)
        }
    }
}

impl PartialOrd for Int {
    fn partial_cmp(&self, other: &Self) -> Option<core::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Int {
    fn cmp(&self, other: &Self) -> core::cmp::Ordering {
        self.as_i128().cmp(&other.as_i128())
    }
}

impl core::fmt::Display for Int {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        if self.negative {
            (self.bits as i64).fmt(f)
        } else {
            self.bits.fmt(f)
        }
    }
}

/// Up to this many entries, a linear search is faster than a binary one.
const FEW: usize = 8;

/// Values by key, sorted by the bytes of the key. Cloning it is cheap.
#[derive(Clone, Debug, Default)]
pub struct Map(Arc<Content>);

#[derive(Clone, Debug)]
struct Entries {
    sorted: Vec<(Text, Value)>,
    shape: Shape,
    extent: Extent,
}

impl Entries {
    fn new(sorted: Vec<(Text, Value)>) -> Self {
        let extent = extent_of(&sorted);
        Self {
            sorted,
            shape: Shape::Plain,
            extent,
        }
    }

    /// Updates the extent after a value was replaced. Rescans all entries only if the old value may
    /// have been the deepest.
    fn changed(&mut self, before: Extent, after: Extent) {
        if after.depth < before.depth && before.depth.saturating_add(1) >= self.extent.depth {
            let record = matches!(self.shape, Shape::Record(_));
            self.extent = extent_of(&self.sorted);
            self.extent.altered |= record;
            return;
        }
        self.extent.altered |= after.altered;
        self.extent.depth = self.extent.depth.max(after.depth.saturating_add(1));
        self.extent.weight = self
            .extent
            .weight
            .saturating_sub(before.weight)
            .saturating_add(after.weight);
    }
}

fn extent_of(entries: &[(Text, Value)]) -> Extent {
    entries.iter().fold(Extent::EMPTY, |extent, (key, value)| {
        extent.with(key, value)
    })
}

/// Which keys a map has, and what a missing key means.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Shape {
    /// Any keys. A missing key is null.
    #[default]
    Plain,
    /// A map of strings, such as the process environment. A missing key reads as an empty string.
    Texts,
    /// A built-in fact. Its members can be accessed by JSON key and by the name of the reference's
    /// Go field, and are written to JSON in the order of this slice.
    Record(&'static [Member]),
    /// A variable that was not provided. It has no keys and equals null.
    Absent,
    /// A struct of a Go template. It has exactly these keys; any other is an error.
    Struct(&'static StructType),
}

/// The type of a [`Shape::Struct`].
#[derive(Debug, PartialEq, Eq)]
pub struct StructType {
    /// The name that `%T` prints: `mesh.Machine`.
    pub name: &'static str,
    /// The keys, in the order in which they are printed.
    pub fields: &'static [&'static str],
}

impl Map {
    /// An empty map.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// A map of entries in any order. The last one wins if a key occurs several times.
    #[must_use]
    pub fn from_entries(mut entries: Vec<(Text, Value)>) -> Self {
        if !entries.is_sorted_by(|a, b| a.0 < b.0) {
            entries.reverse();
            entries.sort_by(|a, b| a.0.cmp(&b.0));
            entries.dedup_by(|later, kept| later.0 == kept.0);
        }
        Self(Arc::new(Content::Stored(Entries::new(entries))))
    }

    /// The same map with another shape.
    #[must_use]
    pub fn shaped(mut self, shape: Shape) -> Self {
        // Each `World` shapes the environment again, which must not detach it from a lazy source.
        if matches!((self.shape(), shape), (Shape::Texts, Shape::Texts)) {
            return self;
        }
        let entries = Arc::make_mut(&mut self.0).entries_mut();
        entries.shape = shape;
        entries.extent.altered |= matches!(shape, Shape::Record(_));
        self
    }

    /// The shape of the map.
    #[must_use]
    pub fn shape(&self) -> Shape {
        match &*self.0 {
            Content::Stored(entries) => entries.shape,
            Content::Lazy(source) => source.shape(),
        }
    }

    /// The value of a key.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&Value> {
        let sorted = match &*self.0 {
            Content::Stored(entries) => &entries.sorted,
            Content::Lazy(source) => return source.get(key),
        };
        if sorted.len() <= FEW {
            // Search linearly: most keys differ in length, so few bytes are compared.
            return sorted
                .iter()
                .find(|(known, _)| **known == *key)
                .map(|(_, value)| value);
        }
        self.find(key).ok().map(|at| &sorted[at].1)
    }

    /// The entry of a key.
    fn entry(&self, key: &str) -> Option<(&Text, &Value)> {
        let (key, value) = self.entries().get(self.find(key).ok()?)?;
        Some((key, value))
    }

    /// Looks up a member by its key, or by its Go field name in the reference.
    #[must_use]
    pub fn field(&self, name: &str) -> Option<&Value> {
        self.get(name).or_else(|| match self.shape() {
            Shape::Record(members) => {
                self.get(members.iter().find(|member| member.field == name)?.key)
            }
            Shape::Plain | Shape::Texts | Shape::Absent | Shape::Struct(_) => None,
        })
    }

    /// The size of the map with all that is in it.
    #[must_use]
    pub(crate) fn extent(&self) -> Extent {
        match &*self.0 {
            Content::Stored(entries) => entries.extent,
            Content::Lazy(source) => source.extent(),
        }
    }

    /// Sets a key. Inserting in key order is cheap; use [`Map::from_entries`] for many unsorted
    /// keys.
    pub fn insert(&mut self, key: impl Into<Text>, value: impl Into<Value>) {
        self.set(key.into(), value.into());
    }

    fn set(&mut self, key: Text, value: Value) {
        let found = self.find(&key);
        let entries = Arc::make_mut(&mut self.0).entries_mut();
        match found {
            Ok(at) => {
                let before = core::mem::replace(&mut entries.sorted[at].1, value).extent();
                entries.changed(before, entries.sorted[at].1.extent());
            }
            Err(at) => {
                entries.extent = entries.extent.with(&key, &value);
                entries.sorted.insert(at, (key, value));
            }
        }
    }

    /// Removes a key.
    pub fn remove(&mut self, key: &str) -> Option<Value> {
        let at = self.find(key).ok()?;
        let entries = Arc::make_mut(&mut self.0).entries_mut();
        let (key, removed) = entries.sorted.remove(at);
        entries.extent.weight = entries.extent.weight.saturating_sub(key.len() as u64);
        entries.changed(removed.extent(), Extent::default());
        Some(removed)
    }

    /// Changes a value in place. Returns `None` if the key is missing.
    pub fn update<T>(&mut self, key: &str, change: impl FnOnce(&mut Value) -> T) -> Option<T> {
        let at = self.find(key).ok()?;
        let entries = Arc::make_mut(&mut self.0).entries_mut();
        let before = entries.sorted[at].1.extent();
        let outcome = change(&mut entries.sorted[at].1);
        entries.changed(before, entries.sorted[at].1.extent());
        Some(outcome)
    }

    /// Keys and values, sorted by key.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&Text, &Value)> + DoubleEndedIterator {
        self.entries().iter().map(|(key, value)| (key, value))
    }

    /// The entries, sorted by key.
    #[must_use]
    pub fn entries(&self) -> &[(Text, Value)] {
        &self.0.entries().sorted
    }

    /// The entries. They are copied only if the map is shared.
    #[must_use]
    pub fn into_entries(self) -> Vec<(Text, Value)> {
        match Arc::try_unwrap(self.0) {
            Ok(mut content) => core::mem::take(&mut content.entries_mut().sorted),
            Err(shared) => shared.entries().sorted.clone(),
        }
    }

    /// Whether `self` and `other` are the same map in memory.
    #[must_use]
    pub(crate) fn is(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// The number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.outline().entries().len()
    }

    /// Whether the map is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.outline().entries().is_empty()
    }

    fn find(&self, key: &str) -> Result<usize, usize> {
        let sorted = self.entries();
        match sorted.last() {
            Some((last, _)) if &**last < key => Err(sorted.len()),
            _ => sorted.binary_search_by(|(known, _)| (**known).cmp(key)),
        }
    }
}

impl FromIterator<(Text, Value)> for Map {
    fn from_iter<I: IntoIterator<Item = (Text, Value)>>(entries: I) -> Self {
        Self::from_entries(entries.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_two_entries_with_one_key_the_later_stays() {
        let map = Map::from_entries(alloc::vec![
            ("b".into(), Value::from(1_i64)),
            ("a".into(), Value::from(2_i64)),
            ("b".into(), Value::from(3_i64))
        ]);
        assert_eq!(map.len(), 2);
        assert!(matches!(map.get("b"), Some(Value::Int(int)) if int.as_i64() == Some(3)));
    }

    #[test]
    fn integers_are_exact_at_both_ends() {
        assert_eq!(
            alloc::format!("{} {}", Int::from(i64::MIN), Int::from(u64::MAX)),
            "-9223372036854775808 18446744073709551615"
        );
    }
}
