//! The variables that are visible at a position. Looking up a name takes constant time.
//!
//! Both the parser and the renderer track variables with this module. A declaration is visible up
//! to the `end` of the action around it, and a called template does not see the variables of its
//! caller.

use alloc::vec::Vec;

use super::ast::Variable;

/// A stack of declarations.
#[derive(Debug)]
pub(super) struct Scopes<T> {
    stack: Vec<Entry<T>>,
    /// For each variable, the 1-based index of its innermost declaration in `stack`, or 0 if it is
    /// undeclared.
    innermost: Vec<u32>,
    /// The index of the first declaration of the current template.
    base: usize,
}

#[derive(Debug)]
struct Entry<T> {
    name: Variable,
    shadowed: u32,
    value: T,
}

impl<T> Scopes<T> {
    pub(super) fn new() -> Self {
        Self {
            stack: Vec::new(),
            innermost: Vec::new(),
            base: 0,
        }
    }

    pub(super) fn declare(&mut self, name: Variable, value: T) {
        let at = name as usize;
        if at >= self.innermost.len() {
            self.innermost.resize(at + 1, 0);
        }
        self.stack.push(Entry {
            name,
            shadowed: self.innermost[at],
            value,
        });
        self.innermost[at] = u32::try_from(self.stack.len()).unwrap_or(u32::MAX);
    }

    fn find(&self, name: Variable) -> Option<usize> {
        let at = (*self.innermost.get(name as usize)? as usize).checked_sub(1)?;
        (at >= self.base).then_some(at)
    }

    pub(super) fn get(&self, name: Variable) -> Option<&T> {
        self.find(name).map(|at| &self.stack[at].value)
    }

    /// Changes a variable, if it is visible.
    pub(super) fn set(&mut self, name: Variable, value: T) {
        if let Some(at) = self.find(name) {
            self.stack[at].value = value;
        }
    }

    /// The current number of declarations, for [`Scopes::release`].
    pub(super) fn mark(&self) -> usize {
        self.stack.len()
    }

    /// Removes all declarations made since `mark`.
    pub(super) fn release(&mut self, mark: usize) {
        while self.stack.len() > mark {
            if let Some(entry) = self.stack.pop() {
                self.innermost[entry.name as usize] = entry.shadowed;
            }
        }
    }

    /// Enters a new template, hiding all current declarations. Returns the base to pass to
    /// [`Scopes::leave`].
    pub(super) fn enter(&mut self) -> usize {
        core::mem::replace(&mut self.base, self.stack.len())
    }

    /// Removes all declarations since [`Scopes::enter`], and makes the earlier ones visible again.
    pub(super) fn leave(&mut self, base: usize) {
        self.release(self.base);
        self.base = base;
    }
}
