//! Files as templates: they can render each other with `render` and write more files with `write`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::RefCell;

use super::functions::{Offered, text};
use super::{Env, copied_code, quoted_code, sprig, text_of};
use crate::error::{Error, Lint, Result};
use crate::gotmpl;
use crate::jet::{self, Delimiters};
use crate::names::{Fuel, Functions, Notice, Scope, Signature};
use crate::span::{Location, Source};
use crate::text::path;
use crate::text::scan::markup::Dialect;
use crate::value::{SecretReads, Value, refused_lookup};

/// A template language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// Jet, with `[[ ]]`.
    Jet,
    /// Go's `text/template` with the functions of sprig, with `{{ }}`.
    Go,
}

/// Renders the templates in a directory.
pub struct FileTemplates<'a> {
    env: &'a Env<'a>,
    language: Language,
    delimiters: (&'a str, &'a str),
    directory: &'a str,
    offered: Offered<'a>,
    signatures: Vec<Signature>,
    /// The template that is being rendered.
    current: RefCell<Source>,
    written: RefCell<Vec<(String, String)>>,
}

impl<'a> FileTemplates<'a> {
    /// Prepares to render the templates in `directory`. An empty delimiter selects the default of
    /// `language`.
    #[must_use]
    pub fn new(
        env: &'a Env<'a>,
        language: Language,
        delimiters: (&'a str, &'a str),
        directory: &'a str,
    ) -> Self {
        let or = |given, usual| if str::is_empty(given) { usual } else { given };
        let (usual, offered) = match language {
            Language::Jet => (("[[", "]]"), env.for_jet()),
            Language::Go => (("{{", "}}"), env.for_go()),
        };
        let mut signatures = offered.signatures().to_vec();
        signatures.extend([
            Signature::any("render", 1, 2),
            Signature::any("write", 2, 2),
        ]);
        if language == Language::Go {
            signatures.extend(sprig::signatures());
        }
        Self {
            env,
            language,
            delimiters: (or(delimiters.0, usual.0), or(delimiters.1, usual.1)),
            directory,
            offered,
            signatures,
            current: Source::anonymous("").into(),
            written: RefCell::default(),
        }
    }

    /// Renders the text of a file. The name is used in errors.
    ///
    /// # Errors
    /// The error of the template with its position.
    pub(crate) fn render(&self, name: &str, text: &str) -> Result<String> {
        let source = Source::new(name, text);
        let earlier = self.env.world.slips.len();
        self.env.begin_evaluation();
        let render = || self.render_with(&source, None, &Fuel::new());
        let text = self.env.hiding(text, true, render)?;
        self.env.world.slips.printed(earlier, &text);
        self.env.world.slips.ciphertext.refuse_in(&text)?;
        refused_lookup::check_text(&text)?;
        Ok(text)
    }

    /// Reports a file that is copied since it is not UTF-8, if it is a template all the same.
    pub(crate) fn examine_copied(&self, name: &str, bytes: &[u8]) {
        if text_of(bytes)
            .is_some_and(|text| copied_code(&text, self.delimiters, self.env).is_some())
        {
            let text = format!(
                "{name} is not UTF-8, so its code is copied as text: convert the file, as with iconv"
            );
            self.env
                .slip(Error::invalid(text).named(Lint::UnevaluatedText));
        }
    }

    /// Takes the names and contents of the files that templates have written since the last call.
    pub(crate) fn take_written(&self) -> Vec<(String, String)> {
        self.written.take()
    }

    /// Renders a template with `data` as the value of `.`. By default, `.` is a map of all
    /// variables.
    fn render_with(&self, source: &Source, data: Option<&Value>, fuel: &Fuel) -> Result<String> {
        self.env.examine_file(source, self.delimiters);
        let outer = self.current.replace(source.clone());
        let rendered = self.render_current(source, data, fuel);
        self.current.replace(outer);
        rendered
    }

    fn render_current(&self, source: &Source, data: Option<&Value>, fuel: &Fuel) -> Result<String> {
        let (left, right) = self.delimiters;
        match self.language {
            Language::Jet => {
                crate::need!("jet");
                let template = jet::Template::parse(source, &Delimiters::new(left, right))?;
                self.env.examine_jet(source, self.delimiters)?;
                let scope = Scope {
                    variables: self.env.variables(),
                    functions: self,
                    fuel,
                };
                match data {
                    Some(data) => template.render_value(&scope, data),
                    None => template.render(&scope),
                }
            }
            Language::Go => {
                crate::need!("gotmpl");
                let options = gotmpl::Options {
                    delimiters: self.delimiters,
                    functions: &self.signatures,
                    ..gotmpl::Options::default()
                };
                let template = gotmpl::Template::parse(source, &options)?;
                quoted_code::refuse_in_template(source, self.delimiters, Dialect::Go)?;
                match data {
                    Some(data) => template.render(data, self, fuel),
                    None => template.render(&self.variables(), self, fuel),
                }
            }
        }
    }

    /// Builds the initial `.` of a Go template: a map with each variable under its own name and in
    /// lower case, such as `.Data` and `.data`.
    fn variables(&self) -> Value {
        let variables = self.env.variables().iter();
        let both = variables.flat_map(|(name, value)| {
            [name.to_string(), name.to_ascii_lowercase()].map(|name| (name.into(), value.clone()))
        });
        Value::Map(both.collect())
    }

    /// Implements `render(name)` and `render(name, data)`, which render another template from the
    /// template directory.
    fn partial(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let name = text("render", arguments, 0)?;
        if !path::is_local(name) {
            let text = format!("render: {name} is not in the directory of the templates");
            return Err(Error::invalid(text));
        }
        let full = path::join(&[self.directory, name]);
        let template = Source::new(full.as_str(), self.env.read_located(&full, fuel)?);
        self.env.note_template(&full);
        let _level = fuel.enter()?;
        let rendered = self.render_with(&template, arguments.get(1), fuel);
        rendered
            .map(Value::from)
            .inspect(|output| self.env.world.slips.secret_reads.note_rendered(output))
            .map_err(|error| error.doing(format!("rendering {name}")))
    }

    /// `write(name, text)`: creates an additional output file. The name is relative to the target
    /// directory, even if it begins with a slash.
    fn write(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let name = text("write", arguments, 0)?.trim_start_matches('/');
        let content = text("write", arguments, 1)?;
        if !path::is_local(name) || path::clean(name) == "." {
            return Err(Error::invalid(format!(
                "write: {name} is not in the target directory"
            )));
        }
        fuel.text(content.len() + name.len())?;
        refused_lookup::check_text(content)?;
        self.written
            .borrow_mut()
            .push((path::clean(name), content.into()));
        Ok("".into())
    }
}

impl Functions for FileTemplates<'_> {
    fn signatures(&self) -> &[Signature] {
        &self.signatures
    }

    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        match name {
            "render" => self.partial(arguments, fuel),
            "template" | "jet" | "lookup" => self
                .env
                .in_code(self.current.borrow().text())
                .call(name, arguments, fuel),
            "write" => self.write(arguments, fuel),
            _ if self.language == Language::Jet => self.offered.call(name, arguments, fuel),
            _ => match sprig::call(name, arguments, &self.offered, fuel) {
                Some(result) => self.env.noted(sprig::unaliased(name), arguments, result),
                None => self.offered.call(name, arguments, fuel),
            },
        }
    }

    fn find_shared(&self, accepts: &mut dyn FnMut(&'static str) -> bool) -> Option<&'static str> {
        self.offered.find_shared(accepts)
    }

    fn methods(&self) -> &[&'static str] {
        self.offered.methods()
    }

    fn zone(&self, name: &str) -> Option<Vec<u8>> {
        self.offered.zone(name)
    }

    fn now(&self) -> Option<(i64, u32)> {
        self.offered.now()
    }

    fn notice(&self, notice: Notice<'_>, site: Location) -> Result<()> {
        self.offered.notice(notice, site)
    }

    fn end_action(&self, variables: &[&str], code: &str) {
        self.env.end_action(variables, code);
    }

    fn secret_reads(&self) -> Option<&SecretReads> {
        self.offered.secret_reads()
    }
}
