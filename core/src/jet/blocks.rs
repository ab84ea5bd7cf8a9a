//! Renders blocks, and the content that is passed to them.
//!
//! - A block sees the variables and the content of its caller, unless the call brings its own.
//! - A definition is also a call, with the defaults as its arguments.
//! - Arguments are bound from left to right, then the parameters that have none. Each value sees
//!   those before it. An argument without a name is evaluated and dropped.
//! - Content sees the variables of the call with the parameters, but not those of the block's body.

use super::ast::{Block, Call, Expr, List, Parameter};
use super::render::Runtime;
use super::value::Val;
use crate::error::{JetFault, Result};

/// Content that was passed to a block.
pub(super) struct Content<'t> {
    list: &'t List,
    /// The number of frames of variables that the content sees.
    frames: usize,
}

impl<'t> Runtime<'t> {
    /// Renders the last definition of the block `name`.
    pub(super) fn definition(&mut self, name: &str) -> Result<()> {
        let block = self.template.parsed.blocks.get(name);
        block.map_or(Ok(()), |block| {
            self.call_block(&block.head, block.content.as_ref())
        })
    }

    #[inline(never)]
    pub(super) fn call_block(&mut self, call: &'t Call, content: Option<&'t List>) -> Result<()> {
        let template = self.template;
        let Some(block) = template.parsed.blocks.get(&call.name) else {
            return Err(self.fault(call.span, JetFault::UnresolvedBlock((*call.name).into())));
        };
        let level = self.scope.fuel.enter();
        let _level = level.map_err(|error| error.at(template.source.at(block.head.span)))?;
        let (outer, contents) = (self.variables.depth(), self.contents.len());
        self.variables.open();
        self.bind(call, block)?;
        let frames = self.variables.depth();
        self.contents
            .extend(content.map(|list| Content { list, frames }));
        let outcome = self.in_context(call.context.as_ref(), &block.body);
        self.contents.truncate(contents);
        self.variables.close(outer);
        outcome
    }

    #[inline(never)]
    fn bind(&mut self, call: &'t Call, block: &'t Block) -> Result<()> {
        let all = call.parameters.iter().chain(&block.head.parameters);
        for (at, parameter) in all.enumerate() {
            let is_argument = at < call.parameters.len();
            match parameter {
                Parameter::Unnamed(source) => _ = self.eval(source)?,
                Parameter::Bare(name) if is_argument => {
                    let fault = JetFault::MissingParameter((*name.text).into());
                    return Err(self.fault(block.head.span, fault));
                }
                Parameter::Bare(name) | Parameter::Named(name, _)
                    if !is_argument && self.variables.declares(name) => {}
                Parameter::Bare(name) => _ = self.variables.declare(name, Val::bool(false)),
                Parameter::Named(name, source) => {
                    let value = self.eval(source)?;
                    if is_argument {
                        self.absent.assign(name, source, &value);
                    }
                    self.variables.declare(name, value);
                }
            }
        }
        Ok(())
    }

    /// Renders `yield content`. The content is off the stack meanwhile, so that it can in turn
    /// yield the content below it.
    #[inline(never)]
    pub(super) fn top_content(&mut self, context: Option<&'t Expr>) -> Result<()> {
        let Some(content) = self.contents.pop() else {
            return Ok(());
        };
        // Nothing catches an exceeded limit, so these errors need not put the content back.
        let _level = self.scope.fuel.enter()?;
        self.scope
            .fuel
            .step(HIDE * self.variables.width(content.frames))?;
        let hidden = self.variables.hide(content.frames);
        let outcome = self.in_context(context, content.list);
        self.variables.restore(content.frames, hidden);
        self.contents.push(content);
        outcome
    }

    /// Renders `list` with `context` as the value of `.`. A `return` has no effect outside it.
    fn in_context(&mut self, context: Option<&'t Expr>, list: &'t List) -> Result<()> {
        let outer = self.context.clone();
        if let Some(context) = context {
            self.context = Some(self.eval(context)?);
        }
        self.list(list)?;
        self.context = outer;
        Ok(())
    }
}

/// Fuel for hiding and restoring variables, for each unit of their width.
const HIDE: u64 = 8;
