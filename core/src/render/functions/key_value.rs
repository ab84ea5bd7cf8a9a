//! `kvGet(bucket, key)`: a text from a key-value bucket on the network. It counts as a secret.

use alloc::format;
use alloc::string::String;

use super::{between, text};
use crate::error::{Error, RenderFault, Result};
use crate::names::Fuel;
use crate::render::Env;
use crate::value::Value;

impl Env<'_> {
    pub(super) fn key_value(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        const NAME: &str = "kvGet";
        between(NAME, "2 arguments: bucket and key", arguments, &[2, 2])?;
        let bucket = text(NAME, arguments, 0)?;
        let key = text(NAME, arguments, 1)?;
        let Some(network) = self.network else {
            return Err(RenderFault::Unavailable { function: NAME }.into());
        };
        self.require_machine(&format!("kv://{bucket}/{key}"))?;
        let bytes = network.key_value(bucket, key)?;
        fuel.allocate(bytes.len())?;
        let value = String::from_utf8(bytes).map_err(|_| {
            Error::invalid(format!(
                "the value of key {key} in bucket {bucket} is not UTF-8 text"
            ))
        });
        let value = Value::from(value?);
        self.world.slips.secret_reads.add(&value);
        Ok(value)
    }
}
