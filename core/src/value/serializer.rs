//! Code shared by the JSON and YAML serializers.

use alloc::string::ToString;
use core::fmt::Display;

use crate::error::{Error, Result};

/// Lets `serde` report failures with this crate's error type.
impl serde::ser::Error for Error {
    fn custom<T: Display>(text: T) -> Self {
        Self::invalid(text.to_string())
    }
}

/// The error for the types that a format lacks, such as tuples.
#[cold]
pub(crate) fn unsupported<T>() -> Result<T> {
    Err(Error::invalid(
        "a document can only have lists, scalars, and maps with text as keys",
    ))
}

/// The methods of a `serde::Serializer` that do not depend on the format. Wrappers are written as
/// their content, and tuples and variants with several fields are refused.
macro_rules! common_methods {
    () => {
        type Ok = ();
        type Error = Error;
        type SerializeTuple = serde::ser::Impossible<(), Error>;
        type SerializeTupleStruct = serde::ser::Impossible<(), Error>;
        type SerializeTupleVariant = serde::ser::Impossible<(), Error>;
        type SerializeStructVariant = serde::ser::Impossible<(), Error>;

        fn serialize_f32(self, number: f32) -> Result<(), Error> {
            self.serialize_f64(f64::from(number))
        }

        fn serialize_char(self, character: char) -> Result<(), Error> {
            self.serialize_str(character.encode_utf8(&mut [0; 4]))
        }

        fn serialize_bytes(self, bytes: &[u8]) -> Result<(), Error> {
            self.collect_seq(bytes)
        }

        fn serialize_none(self) -> Result<(), Error> {
            self.serialize_unit()
        }

        fn serialize_some<T: serde::Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
            value.serialize(self)
        }

        fn serialize_unit_struct(self, _: &'static str) -> Result<(), Error> {
            self.serialize_unit()
        }

        fn serialize_unit_variant(
            self,
            _: &'static str,
            _: u32,
            variant: &'static str,
        ) -> Result<(), Error> {
            self.serialize_str(variant)
        }

        fn serialize_newtype_struct<T: serde::Serialize + ?Sized>(
            self,
            _: &'static str,
            value: &T,
        ) -> Result<(), Error> {
            value.serialize(self)
        }

        fn serialize_tuple(self, _: usize) -> Result<Self::SerializeTuple, Error> {
            $crate::value::serializer::unsupported()
        }

        fn serialize_tuple_struct(
            self,
            _: &'static str,
            _: usize,
        ) -> Result<Self::SerializeTupleStruct, Error> {
            $crate::value::serializer::unsupported()
        }

        fn serialize_tuple_variant(
            self,
            _: &'static str,
            _: u32,
            _: &'static str,
            _: usize,
        ) -> Result<Self::SerializeTupleVariant, Error> {
            $crate::value::serializer::unsupported()
        }

        fn serialize_struct_variant(
            self,
            _: &'static str,
            _: u32,
            _: &'static str,
            _: usize,
        ) -> Result<Self::SerializeStructVariant, Error> {
            $crate::value::serializer::unsupported()
        }
    };
}
pub(crate) use common_methods;
