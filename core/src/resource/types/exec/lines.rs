//! Finds the mistakes in the command lines of an `exec` that show without running them.

use super::{Exec, has_shell, reboot};
use crate::error::{Error, Result, Severity};
use crate::render::Env;
use crate::resource::Common;
use crate::text::{operators, words};
use crate::yaml::Node;

/// Refuses an unclosed quote, an operator without a shell, and a guard whose script is missing.
/// Warns of a reboot.
pub(super) fn check(exec: &Exec, common: &Common, env: &Env<'_>) -> Result<()> {
    reboot::warn_of_computed(exec, common, env);
    for (property, line) in exec.lines(common) {
        if let Some(error) = mistake(property, line, common) {
            // A value of the machine is not the cause if the line is wrong as it is written.
            let written = common.typed(property).and_then(Node::text);
            let severity = match written.and_then(|line| mistake(property, line, common)) {
                Some(_) => Severity::FailsRun,
                None => common.severity_of(property, env),
            };
            return Err(error.about(property).with_severity(severity));
        }
        if matches!(property, "onlyif" | "unless")
            && let Some(slip) = exec.cwd.missing_script(line, exec.in_folder, env)
        {
            let severity = common.severity_of(property, env);
            env.slip(slip.at(common.place(property)).with_severity(severity));
        }
    }
    Ok(())
}

fn mistake(property: &str, line: &str, common: &Common) -> Option<Error> {
    open_quote(property, line, common).or_else(|| {
        let text = (!has_shell(common)).then(|| operators::mistake(line))??;
        let hint = "if it is meant as an argument, put it in single quotes";
        Some(Error::invalid(text).with_hint(hint))
    })
}

/// ccm does not parse full shell syntax, so with `provider: shell` a quote counts as open only if a
/// YAML comment has truncated the line.
fn open_quote(property: &str, line: &str, common: &Common) -> Option<Error> {
    let error = line
        .contains(['\'', '"', '\\'])
        .then(|| words::split(line))?
        .err()?;
    let site = common.place(property);
    let rest = site.source.text().get(site.span.end as usize..);
    let is_cut = site.span.of(site.source.text()) == line
        && rest.is_some_and(|rest| rest.trim_start_matches([' ', '\t']).starts_with('#'));
    if is_cut {
        let hint = "in YAML, a # after a space starts a comment: put the whole text in quotes";
        return Some(error.with_hint(hint));
    }
    (!has_shell(common)).then_some(error)
}
