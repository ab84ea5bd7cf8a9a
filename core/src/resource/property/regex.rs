//! A property that is a regular expression.

use alloc::format;
use core::fmt;

use super::read::Input;
use super::{PropertyType, Purpose, Schema, ready};
use crate::error::Result;
use crate::text::pattern::Pattern;
use crate::value::{Text, Value};

/// A regular expression in the syntax of Go.
#[derive(Clone)]
pub(crate) struct Regex(pub Pattern);

impl fmt::Debug for Regex {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.source())
    }
}

impl PropertyType for Regex {
    const SCHEMA: Schema = Schema::Form("a regular expression");
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let text = at.text()?;
        let pattern = Pattern::new(&text);
        pattern
            .map(Self)
            .map_err(|fault| at.fault(format!("{}: {fault}", at.key)))
    }

    fn show(&self, purpose: Purpose) -> Option<Value> {
        Text::from(self.0.source()).show(purpose)
    }

    fn is_empty(&self) -> bool {
        self.0.source().is_empty()
    }
}
