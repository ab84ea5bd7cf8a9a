//! Finds `source` and `content` that are taken for each other, and `force` for `replace`.

use alloc::format;
use alloc::string::String;

use super::source::Source;
use super::{Ensure, File, tree};
use crate::error::{Error, Lint, Severity};
use crate::host::{FileKind, Stat};
use crate::render::{Env, conflict_marker, copied_code, has_expression, text_of};
use crate::resource::Common;
use crate::resource::property::read::Block;
use crate::text::address::is_remote;
use crate::text::path;
use crate::yaml::Node;

/// Reports a source with a merge conflict, or with code, which `source` copies unevaluated. In a
/// directory, also reports placeholder files.
pub(super) fn examine_source(wanted: &File, common: &Common, env: &Env<'_>) {
    let (Some(Source(source)), Some(files)) = (&wanted.source, env.files()) else {
        return;
    };
    let is_copied = wanted.ensure == Ensure::Present || wanted.is_tree();
    if !is_copied || is_remote(source) || env.world().is_for_paths() {
        return;
    }
    let old_size = |target: &str| {
        let old = env.is_local().then(|| files.stat_target(target));
        Some(old?.ok()??.size)
    };
    let examine = |path: &str, found: &Stat| {
        if wanted.template
            && found.kind == FileKind::Regular
            && (1..=SEARCHED).contains(&found.size)
            && let Ok(bytes) = files.read(path, SEARCHED)
            && let Some(text) = text_of(&bytes)
            && let Some(text) = conflict(&text, path).or_else(|| {
                (!wanted.is_tree()).then(|| unevaluated(&text, path, &common.name, env))?
            })
        {
            let slip = Error::invalid(text).at(common.place("source"));
            let mut slip = slip.named(Lint::UnevaluatedText);
            if !env.checks_source(source) {
                // A file of the machine may change before the turn of its resource.
                slip.limit_severity(Severity::FailsResource);
            }
            env.slip(slip);
        }
    };
    if wanted.is_tree() {
        let is_checked = env.checks_source(source);
        let visit = &mut |below: &str, found: &Stat| {
            let target = path::join(&[&common.name, below]);
            // A conflict or a placeholder changes the size, so a converged folder is not read twice.
            if found.kind == FileKind::Regular && old_size(&target) != Some(found.size) {
                let file = path::join(&[source, below]);
                if is_checked {
                    wanted.note_stand_in(&file, Some(found.size), &target, env);
                }
                examine(&file, found);
            }
        };
        // Errors are reported when the source is copied.
        let _ = (is_checked || wanted.template).then(|| tree::list(wanted, files, visit));
    } else if wanted.template
        && (wanted.replace || old_size(&common.name).is_none())
        && let Ok(Some(found)) = files.stat_target(source)
    {
        examine(source, &found);
    }
}

fn conflict(text: &str, path: &str) -> Option<String> {
    let line = text[..conflict_marker(text)?].lines().count() + 1;
    Some(format!(
        "{path}:{line} has <<<<<<<, which marks a merge conflict: resolve it, or else add \
         `template: false`"
    ))
}

/// ccm's own files may have code, and so may templates that stay templates at `target`.
fn unevaluated(text: &str, path: &str, target: &str, env: &Env<'_>) -> Option<String> {
    let is_section = |line: &str| {
        let key = line.split_once(':').map(|(key, _)| key);
        matches!(
            key,
            Some("ccm" | "data" | "overrides" | "manifests" | "machines" | "facts")
        )
    };
    match path.rsplit('.').next()? {
        "yaml" | "yml" if text.lines().any(is_section) => return None,
        ending @ ("jet" | "templ") if target.ends_with(ending) => return None,
        _ => {}
    }
    let mut languages = [
        ("template", ("{{", "}}")),
        ("jet", ("[[", "]]")),
        ("template", ("${", "}")),
    ]
    .into_iter();
    let (function, found) = languages
        .find_map(|(function, delimiters)| Some((function, copied_code(text, delimiters, env)?)))?;
    Some(format!(
        "{path} has {found}…, and `source` copies it as it is: to evaluate it, write content: \
         \"{{{{ {function}(file('{path}')) }}}}\" instead, or else add `template: false`"
    ))
}

/// Reports `text`, a literal `content`, if it is the name of a file beside the manifest.
pub(super) fn warn_of_file_name(text: &str, block: &Block<'_>) {
    let env = &block.reading().env;
    if text
        .as_bytes()
        .last()
        .is_some_and(u8::is_ascii_alphanumeric)
        && text.contains(['.', '/'])
        && !text.starts_with('/')
        && !text.contains([' ', '\n'])
        && block.reading().source.is_public()
        && let Some(files) = env.files()
        && let Ok(Some(found)) = files.stat_target(&env.world().folder().locate(text))
        && found.kind == FileKind::Regular
    {
        let text = "the content is only the name of a file: use `source` or template() for the \
            file's content, or else add `template: false`";
        block
            .reading()
            .warn(block.fault("content", text).named(Lint::UnevaluatedText));
    }
}

/// Refuses `force: false` beside content, with which Ansible keeps an existing file. A computed
/// `force`, or one in `defaults`, is meant for a removal.
pub(super) fn refuse_force(common: &Common, block: &Block<'_>) {
    let own = common.written("force").filter(|node| !node.is_result());
    let is_literal = |text| matches!(has_expression(text), Ok(false));
    if own
        .filter(|node| !node.is_null())
        .and_then(Node::text)
        .is_some_and(is_literal)
        && block.node("replace").is_none()
    {
        let text = "`force: false` does not keep an existing file: write `replace: false`";
        block
            .reading()
            .warn(block.fault("force", text).named(Lint::ForceFalse));
    }
}

/// The largest source that is searched for mistakes.
const SEARCHED: u64 = 64 << 10;
