//! `ccm facts`: prints facts.

use argh::{ArgsInfo, FromArgs};
use ccm_core::render::meant_fact;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Value, lookup};
use ccm_core::{Error, Result, yaml};

use crate::console::logger::Console;
use crate::exit;
use crate::run::inputs;
use crate::run::options::Families;

/// Prints the facts of this machine, or the fact at a path.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "facts")]
pub(crate) struct Facts {
    /// print YAML instead of JSON
    #[argh(switch)]
    yaml: bool,
    /// do not gather these families of facts, such as cpu,memory
    #[argh(option, arg_name = "LIST")]
    skip_facts: Option<Families>,
    /// look at the system that is mounted at DIR, not the running one
    #[argh(option, arg_name = "DIR")]
    pub(super) root: Option<String>,
    /// a path, such as host.info.os
    #[argh(positional)]
    query: Option<String>,
}

impl Facts {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        let skipped = self.skip_facts.unwrap_or_default().0;
        let facts = match self.query {
            Some(_) => inputs::on_demand(&skipped, console),
            None => inputs::gathered_without(&skipped, console),
        };
        let facts = Value::Map(facts.into_map());
        let shown = match self.query.as_deref().unwrap_or_default() {
            "" => facts,
            path => match lookup::within(&facts, path)? {
                Some(found) => found,
                // For a missing fact, the reference prints null in YAML mode but fails in JSON
                // mode. Scripts rely on both.
                None if self.yaml => Value::Null,
                None => return Err(no_fact(&facts, path)),
            },
        };
        let text = if self.yaml {
            yaml::write(&shown)?
        } else {
            json::to_string(&shown, JsonStyle::PRETTY)? + "\n"
        };
        console.out.text(&text);
        Ok(exit::SUCCESS)
    }
}

/// The error for a missing fact, with the path that was probably meant.
fn no_fact(facts: &Value, path: &str) -> Error {
    const ROOT: &str = "Facts.";
    let error = Error::invalid(format!("no fact at {path}"));
    let meant = meant_fact(facts, &[ROOT, path].concat());
    // Without a better guess, the path may have been copied from an expression.
    match meant.as_deref().unwrap_or(path).strip_prefix(ROOT) {
        Some(meant) => error.with_hint(&format!("did you mean {meant}?")),
        None => error,
    }
}
