//! Jet templates, version 6.3.2, with the settings of choria-io/ccm.
//!
//! ```
//! use ccm_core::jet::{Delimiters, Template};
//! use ccm_core::names::{Fuel, Scope};
//! use ccm_core::render::{Env, World};
//! use ccm_core::span::Source;
//! use ccm_core::value::{Map, Value, json};
//!
//! let text = r#"[[ if "ann" in Data.users ]][[ join(Data.users, ",") | upper ]][[ end ]]"#;
//! let template = Template::parse(&Source::anonymous(text), &Delimiters::default())?;
//! let data = json::parse(r#"{"users": ["ann", "bob"]}"#)?;
//! let world = World::new(Value::Null, data, Map::new());
//! // `Env::new` would also let the template read the files of a machine.
//! let (env, fuel) = (Env::confined(&world), Fuel::new());
//! let scope = Scope { functions: &env.for_jet(), ..env.scope(&fuel) };
//! assert_eq!(template.render(&scope)?, "ANN,BOB");
//! # Ok::<(), ccm_core::Error>(())
//! ```
//!
//! The delimiters are `[[ ]]`, and comments are `{* *}`. Nothing is escaped unless `html`,
//! `safeHtml`, `safeJs` or `url` is called. The variables of the scope can be written with a small
//! first letter (`Data`, `data`). A template cannot refer to other templates, so `include`,
//! `extends` and `import` are errors.
//!
//! The language has some unusual rules, which are kept: all numbers are floats, `true` counts as 0
//! in a sum, and white space can change the meaning of a sign. There are three differences. Where
//! the original implementation crashes, there is an error here. Maps are iterated in the order of
//! their keys. And text is UTF-8, so a slice that splits a character is an error.
//!
//! `??`, `in` and the functions of expressions are additions of ccm. `in` and functions such as
//! `join` and `printf` need the functions of `Env::for_jet` in the scope, as above.

mod absent;
mod ast;
mod blocks;
mod builtins;
mod eval;
mod hints;
mod lexer;
mod output;
mod parser;
mod range;
mod render;
mod shared;
mod slips;
mod value;
mod variables;

use alloc::string::String;

use crate::error::{Error, Result};
use crate::names::Scope;
use crate::span::Source;
use crate::value::Value;

/// Maximum size of a template in bytes.
const SIZE: usize = 4 << 20;

/// The delimiters of actions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delimiters {
    left: String,
    right: String,
}

impl Delimiters {
    /// Creates custom delimiters. An empty string selects jet's own `{{` or `}}`.
    #[must_use]
    pub fn new(left: &str, right: &str) -> Self {
        let or = |given: &str, default: &str| if given.is_empty() { default } else { given }.into();
        Self {
            left: or(left, "{{"),
            right: or(right, "}}"),
        }
    }

    pub(crate) fn pair(&self) -> (&str, &str) {
        (&self.left, &self.right)
    }
}

impl Default for Delimiters {
    /// `[[` and `]]`, since `{{ }}` is used by expressions in manifests.
    fn default() -> Self {
        Self::new("[[", "]]")
    }
}

/// A parsed template, which can be rendered any number of times.
pub struct Template {
    source: Source,
    parsed: parser::Parsed,
    delimiters: Delimiters,
}

impl Template {
    /// Parses a template.
    ///
    /// # Errors
    /// [`crate::error::JetFault`] with its position. [`crate::error::Kind::Limit`] if the template
    /// is too large or nested too deeply.
    pub fn parse(source: &Source, delimiters: &Delimiters) -> Result<Self> {
        if source.text().len() > SIZE {
            return Err(Error::limit(alloc::format!(
                "template is larger than {} MiB",
                SIZE >> 20
            )));
        }
        let tokens = lexer::lex(source, delimiters)?;
        Ok(Self {
            source: source.clone(),
            parsed: parser::parse(source, &tokens, delimiters)
                .map_err(|error| hints::with_hint(error, delimiters))?,
            delimiters: delimiters.clone(),
        })
    }

    /// Renders the template. The scope provides the variables, the functions and the fuel.
    ///
    /// # Errors
    /// [`crate::error::JetFault`] with its position, the error of a function, or an exceeded limit.
    pub fn render(&self, scope: &Scope<'_>) -> Result<String> {
        render::Runtime::new(self, scope)
            .run()
            .map_err(|error| hints::with_hint(error, &self.delimiters))
    }

    /// Like [`Template::render`], but uses `context` as the initial value of `.`.
    ///
    /// # Errors
    /// As [`Template::render`].
    pub(crate) fn render_value(&self, scope: &Scope<'_>, context: &Value) -> Result<String> {
        let mut runtime = render::Runtime::new(self, scope);
        runtime.context = Some(context.clone().into());
        runtime
            .run()
            .map_err(|error| hints::with_hint(error, &self.delimiters))
    }
}
