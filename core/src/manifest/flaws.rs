//! Gathers the flaws of all sources of a manifest's data: see `render::flaws`.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::built::{Built, sandbox};
use super::{Call, Inputs, slips};
use crate::error::{Error, Lint, Severity};
use crate::render::{
    Env, Flaw, Flaws, Mark, OfMachine, Shared, Slip, Slips, Target, World, is_plain,
};
use crate::span::{Source, Span};
use crate::value::{Map, Value};
use crate::yaml::Node;
use crate::yaml::pitfalls::changed_number;

/// Merges the flaws in the order of their sources. `written` are those of the manifest, whose data
/// is `own`, and of its files.
pub(super) fn of_sources(
    written: &Flaws,
    own: &Map,
    shared: Option<&Shared>,
    inputs: &Inputs<'_>,
    call: Option<&Call<'_>>,
) -> Flaws {
    let (mut flaws, none) = (Flaws::default(), Map::new());
    flaws.merge(&none, &none, written);
    let of_caller = call.and_then(|call| call.caller.slips.reads.flaws());
    if let (Some(of_caller), Some(shared)) = (of_caller, shared) {
        // Each manifest has its own suspects.
        let is_shared = |flaw: &&Flaw| {
            shared.keys.get(flaw.key()).is_some() && !matches!(flaw.mark, Mark::Suspect(_))
        };
        let mut inherited = Flaws::default();
        inherited.extend(of_caller.list.iter().filter(is_shared));
        flaws.merge(own, &none, &inherited);
    }
    if let Some(given) = inputs.given {
        let passed = call.and_then(|call| call.flaws);
        flaws.merge(own, given, passed.unwrap_or(&Flaws::default()));
    }
    if let Some(external) = inputs.overlay {
        // An empty key may replace a map of any earlier source.
        let mut over = Flaws::default();
        over.merge(own, &none, &external.flaws);
        flaws.merge(shared.map_or(&none, |it| &it.data), &external.data, &over);
    }
    flaws
}

/// The values of the machine that a role gets from its `apply` and from the shared data.
pub(super) fn given_of_machine(call: &Call<'_>) -> OfMachine {
    let mut given = call
        .flaws
        .map(|it| it.of_machine.clone())
        .unwrap_or_default();
    if let (Some(flaws), Some(shared)) = (call.caller.slips.reads.flaws(), &call.caller.shared) {
        let keys = flaws.of_machine.members().map(|(key, _)| key);
        for key in keys.filter(|key| shared.keys.get(key).is_some()) {
            given.merge_key(&flaws.of_machine, key);
        }
    }
    given
}

/// Adds the flaws of the values that are built from values with flaws.
pub(super) fn add_built(built: &[Built], inputs: &Inputs<'_>, flaws: &mut Flaws) {
    for Built {
        path,
        template,
        seen,
    } in built
    {
        let is_read = |flaw: &&Flaw| template.contains(flaw.key()) && flaw.is_in(seen);
        let is_suspect = |flaw: &Flaw| flaw.path == *path && matches!(flaw.mark, Mark::Suspect(_));
        let mut read = Flaws::default();
        read.extend(flaws.list.iter().filter(is_read));
        if read.list.is_empty() || flaws.list.iter().any(is_suspect) {
            continue;
        }
        // Evaluate the template again, to see what it really reads.
        let (slips, mut watched, mut found) =
            (Rc::<Slips>::default(), Flaws::default(), Flaws::default());
        watched.extend(&read.list);
        let data = slips.reads.watch_data(seen.clone(), watched);
        let world = sandbox(Some(&data), inputs, &slips);
        let env = Env::timed(&world, inputs.host);
        let Some((value, slips)) = env.trace(template, path, &mut found) else {
            continue;
        };
        // The template's own slips are flaws already.
        for slip in &slips {
            if read.list.iter().any(|flaw| flaw.slip.is_at(slip)) {
                found.add_value(path.clone(), &value, slip);
            }
        }
        let is_of_machine = flaws.of_machine.has(path);
        for flaw in &mut found.list {
            if is_of_machine {
                flaw.slip.ceiling = flaw.slip.ceiling.min(Severity::FailsResource);
            }
            // Roles inherit the built value with its flaw.
            if let Mark::Suspect(Some(value)) = &flaw.mark {
                flaw.mark = Mark::Value(value.clone());
            }
        }
        flaws.extend(&found.list);
    }
}

/// The marks in the `data` of an `apply`. They are removed from the `slips` of reading it.
pub(crate) fn passed_flaws(
    data: &Node,
    source: &Source,
    env: &Env<'_>,
    slips: &mut Vec<Slip>,
) -> Option<Flaws> {
    let mut passed = Flaws::default();
    let known = env.world().slips.reads.flaws();
    let has_any = !slips.is_empty() || env.has_numbers();
    data.each_scalar_at(&mut Vec::new(), &mut |node, path| {
        let path = || -> Vec<String> { path.iter().map(|key| String::from(*key)).collect() };
        if let Some(number) = changed_number(node, source) {
            let slip = number.slip("");
            return passed.add(path(), Mark::Number(number), slip);
        }
        let template = node
            .text()
            .filter(|text| !node.is_result() && !is_plain(text));
        if let Some(text) = template.filter(|text| env.is_of_machine(text)) {
            passed.of_machine.add_path(&path(), env.machine_mark(text));
        }
        let may_inherit = |text: &&str| has_any || known.is_some_and(|it| it.may_be_read_by(text));
        let Some(template) = template.filter(may_inherit) else {
            return;
        };
        let (path, before) = (path(), passed.list.len());
        let Some((value, others)) = env.trace(template, &path, &mut passed) else {
            return;
        };
        // The role would take its default for a null, and read no flaw.
        if value == Value::Null {
            return passed.list.truncate(before);
        }
        // The other slips of the template need their manifest to be judged.
        let is_of_value =
            |slip: &&Slip| (slip.error.is_fatal() || slip.lacks_value()) && slip.near.is_none();
        for slip in others.iter().filter(is_of_value) {
            let mut slip = slip.copy();
            if slip.error.place().is_none() && !source.is_private() {
                slip.error = slip.error.at(source.at(node.span));
            }
            env.world()
                .slips
                .without_suspects(|| passed.add_value(path.clone(), &value, &slip));
        }
    });
    let is_passed = |slip: &Slip| {
        let is_same = |flaw: &Flaw| flaw.slip.is_at(slip) && !matches!(flaw.mark, Mark::Number(_));
        passed.list.iter().any(is_same)
    };
    slips.retain(|slip| !is_passed(slip));
    (!passed.list.is_empty() || !passed.of_machine.is_empty()).then_some(passed)
}

/// The changed numbers and the values of the machine in a property whose value other templates
/// read, such as `each`. Its maps need no other marks, since they are still watched.
pub(crate) fn passed_marks(node: &Node, source: &Source, env: &Env<'_>) -> Flaws {
    let has_any = env.has_numbers() || env.is_node_of_machine(node);
    let passed = has_any.then(|| passed_flaws(node, source, env, &mut Vec::new()));
    passed.flatten().unwrap_or_default()
}

/// The warnings for the flaws that no resource is likely to raise. `written` are the flaws of the
/// manifest and its files, and `all` those of its final `data`.
pub(super) fn unread(
    written: &Flaws,
    all: &Flaws,
    data: &Map,
    is_top: bool,
    slips: &Slips,
    inputs: &Inputs<'_>,
) -> Vec<Slip> {
    let is_named = |flaw: &Flaw| {
        let has = |word: &str| slips::is_read(slips, word, inputs.host);
        has(&["data.", flaw.key()].concat()) && (flaw.name() == flaw.key() || has(flaw.name()))
    };
    let is_unread = |flaw: &Flaw| {
        let is_raised = || {
            let is_same = |other: &Flaw| other.slip.is_at(&flaw.slip);
            let mut copies = all.list.iter().filter(|other| is_same(other));
            copies.any(|it| it.is_in(data) && is_named(it))
        };
        // A number is raised only where it does harm.
        matches!(flaw.mark, Mark::Number(_)) || !is_raised()
    };
    let mut warnings = written.warnings(&is_unread);
    if let Some(external) = inputs.overlay.filter(|_| is_top) {
        warnings.extend(external.flaws.warnings(&is_unread));
    }
    warnings
}

/// Adds the slips of [`unread`] to the `warnings` of a manifest.
pub(super) fn warn(
    unread: Vec<Slip>,
    world: &World,
    manifest: &Source,
    inputs: &Inputs<'_>,
    warnings: &mut Vec<Error>,
) {
    let (allowed, start) = (world.slips.allowed, manifest.at(Span::point(0)));
    for Slip { error, .. } in slips::judge(unread, allowed, world, &start, inputs.host) {
        // `strict` refuses a missing name only where a resource reads it.
        warnings.push(if world.slips.is_strict && error.breaks_strict() {
            error
                .named(Lint::UnusedKey)
                .with_severity(Severity::Warning)
        } else {
            error
        });
    }
}

/// Keeps a flaw open only in a check whose facts are those of another machine.
pub(super) fn settle(flaws: &mut Flaws, target: Option<&Target>) {
    let has_other_facts = target.is_some_and(|target| target.has_sample_facts);
    for flaw in &mut flaws.list {
        let is_of_facts = flaw.slip.ceiling == Severity::FailsResource;
        flaw.slip.is_open &= has_other_facts || !is_of_facts;
    }
}
