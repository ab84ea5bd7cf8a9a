//! Hides what the code of a resource makes of a secret, such as `fromJSON(Data.account).password`.
//!
//! The languages collect those texts, and the host adds them to the private values of the run.

use alloc::rc::Rc;
use alloc::vec::Vec;

use super::Env;
use crate::error::Result;
use crate::names::Fuel;
use crate::text::secret::Secrets;
use crate::value::{Text, Value, show};

impl Env<'_> {
    /// Runs `code`, and hides what it makes of secrets. Its own words stay public.
    #[inline(never)]
    pub(crate) fn hiding<T>(&self, code: &str, evaluate: impl FnOnce() -> T) -> T {
        // The `content` of a file is closed as a whole, and its loops may be long.
        let follows_variables = !self.caller.is_in_content;
        let (result, made) = (self.world.slips.secret_reads).collect(follows_variables, evaluate);
        if !made.is_empty() {
            self.hide(&made, code);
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
        self.hiding(code, || self.evaluate_noting(code, fuel))
    }

    /// Evaluates an expression, and notes its result if that is made of a secret.
    fn evaluate_noting(&self, code: &str, fuel: &Fuel) -> Result<Value> {
        let reads = &self.world.slips.secret_reads;
        let start = reads.count();
        // The values of a private `.env` or `--hiera` have no marks.
        let (result, is_private) = match self.private_values() {
            Some(private) => reads.search(Rc::new(move |value| has_any(value, &private)), || {
                self.evaluate_with(code, fuel)
            }),
            None => (self.evaluate_with(code, fuel), false),
        };
        if let Ok(value) = &result
            && (is_private || reads.has_secret(start))
        {
            self.note_result(value);
        }
        result
    }

    fn private_values(&self) -> Option<Secrets> {
        Some(self.network?.private_values()).filter(|private| !private.is_empty())
    }

    #[inline(never)]
    fn note_result(&self, value: &Value) {
        let reads = &self.world.slips.secret_reads;
        if matches!(value, Value::Int(_) | Value::Float(_)) {
            reads.note_new(&Value::Text(show::text(value)));
        } else {
            reads.note_new(value);
        }
    }

    #[cold]
    fn hide(&self, made: &[Text], code: &str) {
        let Some(host) = self.network else { return };
        let known = host.private_values();
        // Around a known secret, a text is public: the rest of a URL, or of a printed map.
        let new = (made.iter()).filter(|text| known.found_in(text).next().is_none());
        let is_public = |line: &str| matches!(line, "true" | "false") || code.contains(line);
        let lines = new
            .flat_map(|text| text.lines())
            .filter(|line| !is_public(line));
        host.add_private(&Value::list(lines.map(Value::text).collect::<Vec<_>>()));
    }
}

fn has_any(value: &Value, private: &Secrets) -> bool {
    (value.as_text()).is_some_and(|text| private.found_in(text).next().is_some())
}
