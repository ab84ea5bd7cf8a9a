//! `template(…)` and `jet(…)`: render a template, which is a file or the argument itself.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;

use super::text;
use crate::error::{Error, RenderFault, Result};
use crate::jet::{self, Delimiters};
use crate::names::{Fuel, Scope};
use crate::render::template_name::extension;
use crate::render::{Env, Output, Pass, Printed, jinja, with_line_break};
use crate::span::{Source, Span};
use crate::value::{Value, refused_lookup, show};

/// What a call of `jet` renders.
struct JetCall<'v> {
    source: Source,
    delimiters: Delimiters,
    /// The path as it was given, unless the template is inline.
    file: Option<&'v str>,
}

impl Env<'_> {
    /// Implements `template(given)`, where `given` is either inline template text or the name of a
    /// template file.
    pub(super) fn template(&self, given: &str, fuel: &Fuel) -> Result<Value> {
        if extension(given) == ".jet" {
            return self.jet(&[Value::from(given)], fuel);
        }
        self.template_of_expressions(given, fuel)
    }

    /// Not inlined, so that jet templates that call each other need less stack.
    #[inline(never)]
    fn template_of_expressions(&self, given: &str, fuel: &Fuel) -> Result<Value> {
        let _level = fuel.enter()?;
        let pass = Pass::of_other(fuel, Printed::Slip);
        let is_file = self.names_template(given, ".templ", fuel)?;
        let env = self.in_template(is_file.then_some(given));
        if !is_file {
            return env
                .typed_with(given, &pass)
                .map_err(|fault| fault.doing("in template()"));
        }
        let source = self.template_file(given, fuel)?;
        self.warn_of_argument(&source);
        self.examine_expressions(&source);
        self.warn_of_jinja_comment(&source);
        let pass = Pass {
            origin: Some(&source),
            ..pass
        };
        let output = env.output_of(source.text(), &pass).map_err(|fault| {
            jinja::with_hint(fault, &source).doing(format!("in template {given}"))
        })?;
        Ok(self.result_of_file(output, source))
    }

    /// Drops the template before its output is copied. Not inlined, to keep its caller's frame small.
    #[inline(never)]
    fn result_of_file(&self, output: Output, source: Source) -> Value {
        let mut ends = ["\r\n", "\n"].into_iter();
        let end = ends.find(|end| source.text().ends_with(end)).unwrap_or("");
        drop(source);
        // A file that is one expression gives only its value, without the final line break.
        match output.into_value() {
            value @ (Value::Text(_) | Value::Int(_) | Value::Float(_) | Value::Bool(_))
                if self.caller.is_whole_file() =>
            {
                Value::Text(with_line_break(show::text(&value), end))
            }
            value => value,
        }
    }

    /// Implements `jet(template)` and `jet(template, left, right)`. `template` is either inline jet
    /// text or a file name; `left` and `right` are custom delimiters.
    pub(super) fn jet(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let _level = fuel.enter()?;
        let call = self.read_jet_call(arguments, fuel)?;
        let text = (self.in_template(call.file)).jet_text(&call.source, &call.delimiters, fuel);
        drop(call);
        text.map(Value::from)
            .map_err(|fault| fault.doing("in jet()"))
    }

    /// Not inlined, so that jet templates that call each other need less stack.
    #[inline(never)]
    fn read_jet_call<'v>(&self, arguments: &'v [Value], fuel: &Fuel) -> Result<Box<JetCall<'v>>> {
        let delimiters = match arguments.len() {
            1 => Delimiters::default(),
            3 => Delimiters::new(text("jet", arguments, 1)?, text("jet", arguments, 2)?),
            given => {
                let takes = "1 or 3 arguments (a template, and optionally two delimiters)";
                return Err(RenderFault::ArgumentCount {
                    function: "jet",
                    takes,
                    given,
                }
                .into());
            }
        };
        let given = text("jet", arguments, 0)?;
        let left = arguments
            .get(1)
            .and_then(Value::as_text)
            .filter(|left| !left.is_empty());
        let is_inline = left.is_some_and(|left| given.contains(left)) && extension(given) != ".jet";
        let is_file = !is_inline && self.names_template(given, ".jet", fuel)?;
        let source = if is_file {
            self.template_file(given, fuel)?
        } else {
            Source::anonymous(given)
        };
        self.examine_file(&source, delimiters.pair());
        self.warn_of_jinja_braces(&source, delimiters.pair().0);
        Ok(Box::new(JetCall {
            source,
            delimiters,
            file: is_file.then_some(given),
        }))
    }

    /// Reads a template file. Rejects Jinja and ERB statements, which would otherwise be copied to
    /// the output unevaluated.
    fn template_file(&self, name: &str, fuel: &Fuel) -> Result<Source> {
        let source = Source::of_file(self.locate(name), self.read(name, fuel)?);
        self.note_template(source.name());
        let statement = match extension(name) {
            _ if jinja::is_jinja(name) => "{%",
            ".erb" | ".epp" => "<%",
            _ => return Ok(source),
        };
        let Some(at) = source.text().find(statement) else {
            return Ok(source);
        };
        let text = format!(
            "{statement} has no meaning in ccm: use a .jet template for statements, such as \
             [[ if Data.on ]] or [[ range _, x := Data.list ]], each closed by [[ end ]]"
        );
        Err(Error::invalid(text).at(source.at(Span::point(at))))
    }

    /// Renders a jet template. It can use the variables of this environment, and all functions but
    /// `jet`.
    ///
    /// # Errors
    /// If the template cannot be parsed or rendered.
    pub fn jet_text(
        &self,
        source: &Source,
        delimiters: &Delimiters,
        fuel: &Fuel,
    ) -> Result<String> {
        crate::need!("jet");
        // The box keeps this frame small, since templates can call each other.
        let parse = || jet::Template::parse(source, delimiters).map(Box::new);
        let template = parse()?;
        self.examine_jet(source, delimiters.pair())?;
        self.begin_evaluation();
        let offered = self.in_code(source.text()).for_jet();
        let text = template.render(&Scope {
            variables: self.variables(),
            functions: &offered,
            fuel,
        })?;
        refused_lookup::check_text(&text).map(|()| text)
    }
}
