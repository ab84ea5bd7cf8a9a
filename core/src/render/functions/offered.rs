//! Selects the functions that jet and Go templates can call.

use alloc::vec::Vec;

use crate::error::Result;
use crate::names::{Fuel, Functions, Notice, Signature};
use crate::render::{Env, registrations, shared};
use crate::span::Location;
use crate::text::functions::{FUNCTIONS, Function, Languages};
use crate::value::{SecretReads, Value};

/// The functions of an environment that a template language can call.
pub struct Offered<'e> {
    env: Env<'e>,
    language: Languages,
    signatures: Vec<Signature>,
}

impl<'e> Env<'e> {
    /// The functions for jet templates: all but `jet`.
    #[must_use]
    pub fn for_jet(&self) -> Offered<'e> {
        self.offered(Languages::Jet)
    }

    /// The functions for Go templates: all but `template`, which is an action there.
    #[must_use]
    pub(crate) fn for_go(&self) -> Offered<'e> {
        self.offered(Languages::Go)
    }

    fn offered(&self, language: Languages) -> Offered<'e> {
        let signatures = self
            .signatures()
            .iter()
            .zip(FUNCTIONS)
            // jet finds the other functions only in a call, with `find_shared`.
            .filter(|(_, function)| function.is_reserved || language == Languages::Go)
            .filter_map(|(signature, function)| function.is_in(language).then_some(*signature))
            .collect();
        Offered {
            env: *self,
            language,
            signatures,
        }
    }
}

impl Functions for Offered<'_> {
    fn signatures(&self) -> &[Signature] {
        &self.signatures
    }

    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let is_own = Function::named(name).is_some_and(|function| function.is_in(self.language));
        if is_own || registrations::METHODS.contains(&name) {
            return self.env.call(name, arguments, fuel);
        }
        let result = self.env.call_shared(name, arguments, fuel);
        self.env.noted(name, arguments, result)
    }

    fn find_shared(&self, accepts: &mut dyn FnMut(&'static str) -> bool) -> Option<&'static str> {
        let own = FUNCTIONS.iter().filter(|function| !function.is_reserved);
        shared::find(accepts)
            .or_else(|| own.map(|function| function.name).find(|name| accepts(name)))
    }

    fn methods(&self) -> &[&'static str] {
        self.env.methods()
    }

    fn zone(&self, name: &str) -> Option<Vec<u8>> {
        self.env.zone(name)
    }

    fn now(&self) -> Option<(i64, u32)> {
        self.env.now()
    }

    fn notice(&self, notice: Notice<'_>, site: Location) -> Result<()> {
        self.env.notice(notice, site)
    }

    fn end_action(&self, variables: &[&str], code: &str) {
        self.env.end_action(variables, code);
    }

    fn secret_reads(&self) -> Option<&SecretReads> {
        self.env.secret_reads()
    }
}
