//! Hides what the code of a resource makes of a secret, such as `fromJSON(Data.account).password`.
//!
//! The languages collect those texts, and the host adds them to the private values of the run.

use alloc::vec::Vec;

use super::Env;
use crate::error::Result;
use crate::names::Fuel;
use crate::value::{Made, Value};

impl Env<'_> {
    /// Runs `code`, and hides what it makes of secrets. Its own words stay public. The text of a
    /// file is closed as a whole, so its variables need no marks.
    #[inline(never)]
    pub(crate) fn hiding<T>(&self, code: &str, is_file: bool, evaluate: impl FnOnce() -> T) -> T {
        let private = self.network.map(|host| host.private_values());
        let reads = &self.world.slips.secret_reads;
        let (result, made) = reads.collect(private.unwrap_or_default(), !is_file, evaluate);
        if let Some(made) = made {
            self.hide(made, code);
        }
        result
    }

    /// Evaluates an expression, and hides what it makes of secrets.
    pub(super) fn evaluate_hiding(&self, code: &str, fuel: &Fuel) -> Result<Value> {
        if self.network.is_none() {
            return self.evaluate_with(code, fuel);
        }
        // Nested templates need little stack, since only the outermost expression collects.
        if self.world.slips.secret_reads.is_collecting() {
            return self.evaluate_noting(code, fuel);
        }
        let is_file = self.caller.is_in_content;
        self.hiding(code, is_file, || self.evaluate_noting(code, fuel))
    }

    /// Evaluates an expression, and notes its result if that is made of a secret.
    fn evaluate_noting(&self, code: &str, fuel: &Fuel) -> Result<Value> {
        let reads = &self.world.slips.secret_reads;
        let start = reads.count();
        let result = self.evaluate_with(code, fuel);
        result.inspect(|value| reads.note_result(start, value))
    }

    #[cold]
    fn hide(&self, made: Made, code: &str) {
        let Some(host) = self.network else { return };
        let hidden = made.into_hidden(&host.private_values());
        let is_public = |line: &str| matches!(line, "true" | "false") || code.contains(line);
        let lines = (hidden.iter())
            .flat_map(|text| text.lines())
            .filter(|line| !is_public(line));
        host.add_private(&Value::list(lines.map(Value::text).collect::<Vec<_>>()));
    }
}
