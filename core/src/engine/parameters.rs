//! Reports `@require` and `@validate` violations in a child manifest at the line of the calling
//! `apply`.
//!
//! The `data` of a child declares its parameters, and the `data` of an `apply` sets them. A value
//! that a caller only forwards, such as `{{ Data.port }}`, is traced back to the caller that set
//! it.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Session;
use super::each;
use crate::error::{Error, HieraFault, Kind, Result};
use crate::hiera::{Failure, Reason, Resolved};
use crate::render::{World, whole_expression};
use crate::resource::Common;
use crate::resource::apply::Apply;
use crate::span::Location;
use crate::text::secret::hide_credentials;
use crate::value::{Map, NameSet, Text};

/// An `apply` resource whose child is being read or run.
#[derive(Debug)]
pub(super) struct Caller {
    pub(super) common: Arc<Common>,
    data: Map,
    /// The values of `shared_data` that the child inherits.
    shared: Map,
    /// Whether the `apply` itself keeps its child from changing the machine.
    pub(super) is_dry: bool,
}

/// A key whose value breaks its rules.
pub(super) struct Broken {
    pub(super) error: Error,
    /// The key is required, and neither a caller nor the external data sets it.
    pub(super) is_unset: bool,
    /// Whether the value may be a placeholder for a secret.
    pub(super) is_placeholder: bool,
}

/// Lists the data keys that violate their rules. `callers` is the chain of `apply` resources
/// leading to the manifest, outermost first, and `overlay` is the external data. `defaults` has the
/// shared keys whose value is written at a rule.
pub(super) fn broken(
    own: &Resolved,
    callers: &[Caller],
    overlay: Option<&Resolved>,
    defaults: &NameSet,
) -> Vec<Broken> {
    let mut all = Vec::new();
    for failure in own.failures().iter().take(MOST_KEYS) {
        let path = own.path_of(failure);
        let is_external = overlay.is_some_and(|overlay| has(&overlay.data, path));
        let is_given = callers.last().is_some_and(|it| has(&it.data, path));
        let sentences: Vec<String> = failure.sentences().collect();
        let text = sentences.join("\n");
        let error = match callers.split_last() {
            None if is_external => Error::invalid(text),
            None => Error::invalid(text + &own.levels_of(failure)),
            Some(_) if is_external => Error::invalid(text + ", as given by the external data"),
            Some((caller, outer)) if is_given => {
                let error = Error::invalid(text + ", as given by the caller");
                let error = caller.of_entry(error.at(caller.site(path).0));
                with_origins(error, path, (caller, outer), overlay)
            }
            Some((caller, _)) if has(&caller.shared, path) => Error::invalid(
                text + ", as given by shared_data: `ccm hiera parse --explain` shows where",
            ),
            Some((caller, _)) => {
                let error = Error::invalid(text + ": set it in the `data` of `apply`");
                caller.of_entry(error.at(caller.site(path).0))
            }
        };
        let is_default = !is_external && !is_given;
        let is_unset = is_required(failure) && is_default;
        all.push(Broken {
            error,
            is_unset,
            is_placeholder: is_default
                && (own.is_placeholder(failure) || defaults.contains(&failure.key)),
        });
    }
    all
}

/// Checks the data of a child manifest against its `@require` and `@validate` rules.
///
/// # Errors
/// A single error that lists the keys that violate their rules.
pub(super) fn enforce(
    own: &Resolved,
    callers: &[Caller],
    overlay: Option<&Resolved>,
) -> Result<()> {
    match broken(own, callers, overlay, &NameSet::default()).as_slice() {
        [] => Ok(()),
        [only] => Err(only.error.copy()),
        several => {
            let sentences = several.iter().map(|it| it.error.to_string());
            Err(Kind::Hiera(HieraFault::Broken(sentences.collect())).into())
        }
    }
}

impl Session {
    /// Whether an enclosing `apply` keeps the current resource from changing the machine.
    pub(super) fn is_in_dry_child(&self) -> bool {
        self.callers.iter().any(|caller| caller.is_dry)
    }
}

impl Caller {
    pub(super) fn new(common: &Arc<Common>, wanted: &Apply, world: &World) -> Self {
        Self {
            common: common.clone(),
            data: wanted.data.clone().unwrap_or_default(),
            shared: world
                .shared
                .as_ref()
                .map(|shared| shared.data.clone())
                .unwrap_or_default(),
            is_dry: wanted.noop || wanted.health_check_only,
        }
    }

    /// Adds this `apply` resource to an error as context, in the same form as in an event.
    pub(super) fn with_context(&self, error: Error) -> Error {
        let context = format!("in apply#{}", hide_credentials(&self.common.name));
        self.common.with_origin(error).doing(context)
    }

    /// The source position of a key's value, or of its nearest ancestor that appears literally in
    /// the manifest. Also returns the rest of the path below that ancestor.
    fn site<'a>(&self, mut path: &'a [Text]) -> (Location, &'a [Text]) {
        let Some(mut node) = self.common.node("data") else {
            return (self.common.site.clone(), path);
        };
        while let Some((key, rest)) = path.split_first()
            && let Some(inner) = node.get(key).filter(|_| !node.is_result())
        {
            (node, path) = (inner, rest);
        }
        (self.common.site.source.at(node.span), path)
    }

    /// If this caller only forwards the value at `path`, as in `{{ Data.port }}`, returns the path
    /// of that value in the caller's own data.
    fn passed_on(&self, path: &[Text]) -> Option<Vec<Text>> {
        let (site, rest) = self.site(path);
        let written = site.span.of(site.source.text()).trim_matches(['"', '\'']);
        let name = whole_expression(written)?.trim().strip_prefix("Data.")?;
        let keys = name.split('.').map(Text::from);
        Some(keys.chain(rest.iter().cloned()).collect())
    }

    fn of_entry(&self, error: Error) -> Error {
        match &self.common.entry {
            Some(entry) => error.doing(each::context_of(entry)),
            None => error,
        }
    }
}

/// Traces the value at `path` through the callers that forward it, and adds to `error` where it was
/// set.
fn with_origins<'a>(
    mut error: Error,
    path: &[Text],
    (mut caller, mut outer): (&'a Caller, &'a [Caller]),
    overlay: Option<&Resolved>,
) -> Error {
    let mut path = path.to_vec();
    while let Some(passed) = caller.passed_on(&path) {
        if overlay.is_some_and(|overlay| has(&overlay.data, &passed)) {
            return error.with_hint("the value comes from the external data");
        }
        match outer.split_last() {
            Some(next) if has(&next.0.data, &passed) => (caller, outer) = next,
            _ => break,
        }
        let (site, _) = caller.site(&passed);
        if site.source.is_public() {
            let hint = format!("the value comes from {} ({site})", passed.join("."));
            error = error.with_hint(&hint).at(site);
        }
        path = passed;
    }
    error
}

fn has(data: &Map, path: &[Text]) -> bool {
    let Some((last, above)) = path.split_last() else {
        return false;
    };
    let inner = above
        .iter()
        .try_fold(data, |map, key| map.get(key)?.as_map());
    inner.is_some_and(|map| map.get(last).is_some())
}

fn is_required(failure: &Failure) -> bool {
    let mut reasons = failure.reasons.iter();
    reasons.any(|(reason, _)| *reason == Reason::Required)
}

/// How many keys of one manifest are reported.
const MOST_KEYS: usize = 100;
