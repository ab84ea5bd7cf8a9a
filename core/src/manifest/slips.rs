//! Judges the slips that an evaluation has collected: see `render::slips`.
//!
//! This needs the whole site, since a missing name only stops a run if a similar name exists that
//! nothing reads. The site is searched only when that question comes up.

use alloc::rc::Rc;
use alloc::vec::Vec;

use super::{Call, Document, Inputs, SharedFiles, allowed, flaws, paths};
use crate::error::{Allowed, Error, Lint, Result, Severity};
use crate::hiera;
use crate::host::{Files, Host};
use crate::render::{Ciphertext, Env, Slip, Slips, World};
use crate::span::{Location, Source, Span};
use crate::value::{Map, Value};

/// Prepares to collect the slips of a manifest.
///
/// # Errors
/// If the site names a fact or a variable that is still encrypted.
pub(super) fn begin(
    document: &Document,
    files: &SharedFiles,
    inputs: &Inputs<'_>,
    call: Option<&Call<'_>>,
) -> Result<Rc<Slips>> {
    let caller = call.map(|call| call.caller.slips.clone());
    let mut slips = Slips::of(document.yaml.source(), inputs.directory, caller);
    let of_caller = call.map(|call| &call.caller.slips.reads);
    (slips.reads).watch_inputs(inputs.facts, inputs.environ, of_caller);
    slips.reads.external = inputs.external().filter(|data| !data.is_empty()).cloned();
    slips.reads.given = call.map(flaws::given_of_machine).unwrap_or_default();
    slips.reads.has_file_of_target = files.0.iter().any(|file| file.is_of_target)
        || of_caller.is_some_and(|reads| reads.has_file_of_target);
    slips.is_strict = document.is_strict();
    let inherited = call.map(|call| call.allowed).unwrap_or_default();
    slips.allowed = inherited.join(allowed::of_manifest(&document.yaml));
    if let Some(caller) = &slips.caller {
        slips.is_strict |= caller.is_strict;
        slips.ciphertext = caller.ciphertext.clone();
        slips.secret_reads = caller.secret_reads.clone();
    } else {
        let parts = [Map::secrets, Map::decrypted];
        for secrets in parts.iter().filter_map(|part| part(inputs.external()?)) {
            slips.secret_reads.add(&secrets.clone().into());
        }
        slips.ciphertext = Ciphertext::find(inputs.facts, inputs.environ).into();
        let is_named = |path: &str| is_read(&slips, path, inputs.host);
        slips.ciphertext.refuse_named(&is_named)?;
    }
    Ok(slips.into())
}

/// Returns the slips that are to be reported. `site` is the start of what was evaluated.
pub(crate) fn judge(
    mut all: Vec<Slip>,
    allowed: Allowed,
    world: &World,
    site: &Location,
    files: &dyn Files,
) -> Vec<Slip> {
    let slips = &*world.slips;
    all.retain(|slip| !allowed.hides(&slip.error));
    for slip in &mut all {
        // A template with a computed name is not among those of the site.
        let own = slip
            .error
            .place()
            .filter(|own| own.source.name() != site.source.name());
        let is_used = |path: &str| {
            let name = path.rsplit('.').next().unwrap_or(path);
            own.iter().any(|own| has_member(own.source.text(), name))
                || is_read(slips, path, files)
                || is_read(slips, name, files)
        };
        if slip.near.as_ref().is_some_and(|near| !is_used(near)) {
            slip.error.set_severity(Severity::FailsRun);
            slip.is_open = false;
        }
        slip.error.limit_severity(slip.ceiling);
    }
    all.retain(|slip| slip.error.severity() != Severity::Silent);
    for slip in &mut all {
        // Such a message quotes no expression, so a private manifest need not hide it.
        if slip.is_stand_in && slip.error.place().is_none() {
            slip.error = slip.error.copy().at(site.clone());
        }
        slip.error = placed(slip.error.copy(), site);
    }
    all
}

/// As [`judge`], but adds the slips to the warnings of a run.
///
/// # Errors
/// The first fatal slip.
pub(crate) fn warn(
    mut slips: Vec<Slip>,
    world: &World,
    site: &Location,
    files: &dyn Files,
    warnings: &mut Vec<Error>,
) -> Result<()> {
    slips.iter_mut().for_each(Slip::excuse_input);
    for slip in judge(slips, world.slips.allowed, world, site, files) {
        if slip.error.is_fatal() {
            return Err(slip.error);
        }
        warnings.push(slip.error);
    }
    Ok(())
}

/// Resolves a file of external data with its hierarchy, and adds its slips to its warnings.
///
/// # Errors
/// As [`hiera::Document::resolve`].
pub fn resolve_data(
    source: &Source,
    facts: &Value,
    environ: &Map,
    host: &dyn Host,
) -> Result<hiera::Resolved> {
    let world = world_of_data(source, facts, environ);
    resolve_in(
        &hiera::Document::read(source)?,
        &Env::timed(&world, host),
        host,
    )
}

/// The sandbox in which a file of data is resolved.
pub(super) fn world_of_data(source: &Source, facts: &Value, environ: &Map) -> World {
    World::sandbox(facts.clone())
        .with_environ(environ.clone())
        .with_slips(of_data(source, facts, environ, None).into())
}

/// Prepares to collect the slips of a file of data, which a `manifest` may list.
pub(super) fn of_data(
    source: &Source,
    facts: &Value,
    environ: &Map,
    manifest: Option<&Slips>,
) -> Slips {
    let mut slips = Slips::of(source, "", None);
    (slips.reads).watch_inputs(facts, environ, manifest.map(|slips| &slips.reads));
    slips.ciphertext = Ciphertext::find(facts, environ).into();
    slips
}

/// As [`resolve_data`], in a world from [`world_of_data`].
pub(super) fn resolve_in(
    document: &hiera::Document,
    env: &Env<'_>,
    host: &dyn Host,
) -> Result<hiera::Resolved> {
    let draft = document.draft(env, &hiera::Options::default(), Some(host), None)?;
    let mut resolved = draft.resolved;
    resolved.add_missed_by_data(document, env.world().facts(), &[]);
    warn(
        env.world().slips.take(),
        env.world(),
        &document.source().at(Span::point(0)),
        host,
        &mut resolved.warnings,
    )?;
    Ok(resolved)
}

/// Whether the code of the site has this name. The nesting limit of `apply` bounds the recursion.
pub(super) fn is_read(slips: &Slips, name: &str, files: &dyn Files) -> bool {
    let caller = slips.caller.as_ref();
    caller.is_some_and(|caller| is_read(caller, name, files)) || is_in_own_code(slips, name, files)
}

/// Whether the code of one manifest, of its templates or of its roles has this name.
pub(super) fn is_in_own_code(slips: &Slips, name: &str, files: &dyn Files) -> bool {
    slips.manifest.as_ref().is_some_and(|(source, directory)| {
        let words = || paths::words(source, directory, files);
        slips.words.get_or_init(words).contains(name)
    })
}

/// Whether a text has `.name`.
fn has_member(text: &str, name: &str) -> bool {
    text.split('.')
        .skip(1)
        .any(|rest| super::reads::split_name(rest).0 == name)
}

/// Gives an error in an expression its position in the file: the first from `start` on.
fn placed(mut error: Error, start: &Location) -> Error {
    if error.place().is_some() {
        return error;
    }
    let (text, from) = (start.source.text(), start.span.start as usize);
    let found = error.sites().last().and_then(|inner| {
        let expression = inner.source.text();
        let ahead = text.get(from..)?.find(expression).map(|at| from + at);
        // `defaults` and anchors come before the resource.
        let at = ahead.or_else(|| text.get(..from)?.rfind(expression))?;
        Some(start.source.at(Span::new(at, at + expression.len())))
    });
    // The warning of an empty address names only a fact.
    if start.source.is_private() && error.lint() != Some(Lint::EmptyAddress) {
        error = error.reworded(|_| Slip::PRIVATE.into());
    }
    error.at(found.unwrap_or_else(|| start.clone()))
}
