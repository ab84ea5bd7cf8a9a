//! Go's `text/template`. The output is the same as that of Go 1.26.
//!
//! [`Template::parse`] parses a template, and [`Template::render`] renders it any number of times.
//! The stages are `lexer`, `parser` and `render`. `builtins` contains the functions of the
//! language, and `printf` the verbs of Go's `fmt`.
//!
//! ```
//! use ccm_core::gotmpl::{Options, Template};
//! use ccm_core::names::{Fuel, NoFunctions};
//! use ccm_core::span::Source;
//!
//! let source = Source::new("motd.templ", "{{range .}}{{printf \"%-4s|\" .}}{{end}}");
//! let template = Template::parse(&source, &Options::default())?;
//! let names = ccm_core::Value::list(vec!["a".into(), "b".into()]);
//! assert_eq!(template.render(&names, &NoFunctions, &Fuel::new())?, "a   |b   |");
//! # Ok::<(), ccm_core::Error>(())
//! ```
//!
//! # Data
//! A map with the shape [`Shape::Struct`](crate::value::Shape) is a Go struct: an unknown field is
//! an error, and its members are printed in the order of their declaration. In built-in facts
//! (`Shape::Record`) an unknown field is an error too. In any other map an unknown key is
//! `<no value>`.
//!
//! # Limits
//! Each node and each byte of output consumes [`Fuel`]. Control flow does not use the stack, so
//! templates that call each other endlessly run out of fuel.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::error::{Error, GotmplFault, Kind, Result};
use crate::names::{Fuel, Functions, Signature};
use crate::span::Source;
use crate::value::Value;

mod ast;
mod builtins;
mod constant;
mod lexer;
mod parser;
mod printf;
mod render;
mod scope;
pub mod shape;
mod val;

/// Go's `Sprintf`, for the other languages.
pub(crate) fn sprintf(format: &str, values: &[Value], fuel: &Fuel) -> Result<Value> {
    let values: Vec<val::Val<'_>> = values.iter().map(val::Val::from).collect();
    let (bytes, _) = printf::sprintf(format.as_bytes(), &values, fuel)?;
    Ok(Value::text(String::from_utf8_lossy(&bytes)))
}

/// Options for parsing.
#[derive(Debug, Clone, Copy)]
pub struct Options<'a> {
    /// The name of the template, for `{{template "NAME"}}` and `{{define}}`.
    pub name: &'a str,
    /// The left and right action delimiters. An empty string selects Go's default.
    pub delimiters: (&'a str, &'a str),
    /// Additional functions. They override builtins with the same name. The [`Functions`] passed to
    /// [`Template::render`] must contain them.
    pub functions: &'a [Signature],
}

impl Default for Options<'_> {
    fn default() -> Self {
        Self {
            name: "template",
            delimiters: ("{{", "}}"),
            functions: &[],
        }
    }
}

/// A parsed template.
#[derive(Debug, Clone)]
pub struct Template {
    source: Source,
    name: Box<str>,
    set: Arc<ast::Set>,
}

impl Template {
    /// Parses a template.
    ///
    /// # Errors
    /// [`GotmplFault`] with its position, or [`Kind::Limit`] if the template is nested too deeply.
    pub fn parse(source: &Source, options: &Options<'_>) -> Result<Self> {
        let set = parser::parse(source, options)?;
        Ok(Self {
            source: source.clone(),
            name: options.name.into(),
            set: Arc::new(set),
        })
    }

    /// Renders the template as text.
    ///
    /// # Errors
    /// As [`Template::render_bytes`], and [`GotmplFault::NotText`].
    pub fn render(&self, data: &Value, functions: &dyn Functions, fuel: &Fuel) -> Result<String> {
        let bytes = self.render_bytes(data, functions, fuel)?;
        String::from_utf8(bytes).map_err(|_| Error::new(Kind::Gotmpl(GotmplFault::NotText)))
    }

    /// Renders the template as bytes. They are not UTF-8 if a `slice` splits a character.
    ///
    /// # Errors
    /// [`GotmplFault`] with its position, or [`Kind::Limit`] if the fuel runs out.
    pub fn render_bytes(
        &self,
        data: &Value,
        functions: &dyn Functions,
        fuel: &Fuel,
    ) -> Result<Vec<u8>> {
        render::render(&self.source, &self.set, &self.name, data, functions, fuel)
    }
}

#[cfg(test)]
mod tests;
