//! Compiles expressions and caches them, since manifests often repeat them.

use alloc::rc::Rc;
use core::cell::RefCell;

use super::conditions::explain_invalid;
use super::foreign::explain_early;
use super::{Env, expressions, quoted_code};
use crate::error::Result;
use crate::expr::Program;
use crate::names::Fuel;
use crate::span::Source;
use crate::value::NameMap;

/// A cache of compiled expressions, keyed by their source text.
#[derive(Debug, Default)]
pub(super) struct Compiled {
    pub(super) programs: RefCell<NameMap<Rc<Program>>>,
    pub(super) conditions: RefCell<NameMap<Rc<Program>>>,
}

impl Env<'_> {
    /// The expressions that were compiled for the variables of this environment.
    pub(super) fn compiled(&self) -> &Compiled {
        match self.entry {
            Some(_) => &self.world.compiled_for_each,
            None => &self.world.compiled,
        }
    }

    /// Compiles the expressions of a text without evaluating them, to find mistakes early.
    pub(crate) fn compile_text(&self, text: &str) -> Result<()> {
        let fuel = Fuel::new();
        let compile = |source: &Source| Program::compile(source, &self.scope(&fuel));
        for found in expressions(text)? {
            cached(
                &self.compiled().programs,
                text.get(found.inner.clone()).unwrap_or(""),
                &compile,
            )
            .map_err(|fault| explain_early(fault, text, &found))?;
        }
        Ok(())
    }

    /// As [`Env::compile_text`], for a condition.
    pub(crate) fn compile_condition(&self, expression: &str) -> Result<()> {
        let compile = |source: &Source| Program::compile_bool(source, &self.scope(&Fuel::new()));
        cached(&self.compiled().conditions, expression, &compile)
            .map(drop)
            .map_err(|fault| explain_invalid(fault, expression))
    }
}

/// Compiles an expression, or returns it from the cache.
pub(super) fn cached(
    programs: &RefCell<NameMap<Rc<Program>>>,
    text: &str,
    compile: &dyn Fn(&Source) -> Result<Program>,
) -> Result<Rc<Program>> {
    if let Some(program) = programs.borrow().get(text) {
        return Ok(program.clone());
    }
    let source = Source::anonymous(text);
    let program = Rc::new(compile(&source)?);
    quoted_code::refuse_in_expression(&source)?;
    let mut kept = programs.borrow_mut();
    if kept.len() < KEPT_PROGRAMS {
        kept.insert(text.into(), program.clone());
    }
    Ok(program)
}

/// The maximum number of compiled expressions in a cache.
const KEPT_PROGRAMS: usize = 512;
