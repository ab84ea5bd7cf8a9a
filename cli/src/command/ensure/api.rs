//! `ccm ensure api piped`: reads one resource from standard input and writes the reply to standard
//! output.
//!
//! This lets programs in other languages use ccm like a library. Standard output contains only the
//! reply, which includes any error. The exit code reports only invalid flags.

use ccm_core::engine::api::{Reply, Request};
use ccm_core::engine::{Event, Note, Observer};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::{Error, Result, yaml};
use ccm_platform::source;

use super::flags::GivenFlags;
use super::{Ensure, manifest};
use crate::console::logger::{Console, Format, Level};
use crate::console::problem;
use crate::exit;
use crate::run::Setup;
use crate::run::options::{Data, Options};

impl Ensure {
    pub(super) fn api(&self, console: &Console) -> Result<u8> {
        if !["pipe", "piped"].contains(&&*self.name) {
            let text = format!("ccm ensure api accepts only `piped`, not {}", self.name);
            return Err(Error::invalid(text));
        }
        if self.format.is_some() {
            return Err(Error::invalid(
                "ccm ensure api answers in JSON, or with --yaml in YAML: leave out --format",
            ));
        }
        let flags = GivenFlags(&self.property);
        let mut options = self.all_options();
        options.format = Some(Format::Log);
        if let Some(file) = flags.value("data") {
            options.hiera = vec![Data::Required(file.into())];
        }
        let reply = match self.answer(options, console) {
            Ok(event) => Reply::State(Box::new(event)),
            Err(error) => Reply::Error(console.private.message(&error)),
        };
        let text = if flags.has("yaml") {
            yaml::write(&reply)?
        } else {
            json::to_string(&reply, JsonStyle::PRETTY)? + "\n"
        };
        console.out.text(&text);
        Ok(exit::SUCCESS)
    }

    /// Runs the resource of the request. Returns its event.
    fn answer(&self, options: Options, console: &Console) -> Result<Event> {
        // Silence the output of commands, which would come before the answer on standard output.
        let quiet = console.with_errors_only();
        let store = self.store()?;
        let mut setup = Setup::new(options, &quiet)?;
        setup.catch_up()?;
        let request = source::load_data(setup.host(), "-")?;
        let Request { kind, properties } = Request::read(request.text)?;
        let mut seen = Seen {
            console: &quiet,
            event: None,
        };
        setup.ensure(
            manifest(vec![(kind.name, properties)])?,
            store.as_deref(),
            true,
            &mut seen,
        )?;
        seen.event
            .ok_or_else(|| Error::invalid("the run ended before the resource was applied"))
    }
}

/// Keeps the event of the resource. Warnings go to standard error.
struct Seen<'a> {
    console: &'a Console,
    event: Option<Event>,
}

impl Observer for Seen<'_> {
    fn event(&mut self, event: &Event, within: Option<&str>) {
        if within.is_none() {
            self.event = Some(event.clone());
        }
    }

    fn note(&mut self, note: &Note<'_>) {
        let warn = |text: &str, pairs| self.console.diagnose(Level::Warn, text, pairs);
        match note {
            Note::Warning { title, text } => warn(
                &self.console.private.hide(text),
                &[("resource", (*title).into())],
            ),
            Note::Fault(error) => problem::warn(self.console, error),
            Note::CheckFailed { .. }
            | Note::Terminating { .. }
            | Note::Child { .. }
            | Note::Planned { .. }
            | Note::Diff(_) => {}
        }
    }

    fn wants_status(&self) -> bool {
        true
    }
}
