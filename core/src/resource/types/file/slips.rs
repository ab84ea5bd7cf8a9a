//! Finds `source` and `content` that are taken for each other, and `force` for `replace`.

use alloc::format;
use alloc::string::String;

use super::{Ensure, File};
use crate::error::{Error, Lint};
use crate::host::FileKind;
use crate::render::{Env, conflict_marker, copied_code, text_of};
use crate::resource::Common;
use crate::resource::property::read::Block;
use crate::text::address::is_remote;

/// Reports a source with a merge conflict, or with code, which `source` copies unevaluated.
pub(super) fn examine_source(wanted: &File, common: &Common, env: &Env<'_>) -> Option<()> {
    let source = wanted.source.as_ref().filter(|_| wanted.template)?;
    let (path, files) = (&*source.0, env.files()?);
    if wanted.ensure != Ensure::Present || is_remote(path) || env.world().is_for_paths() {
        return None;
    }
    let found = files.stat_target(path).ok()??;
    if found.kind != FileKind::Regular || !(1..=SEARCHED).contains(&found.size) {
        return None;
    }
    let bytes = files.read(path, SEARCHED).ok()?;
    let text = source_mistake(&text_of(&bytes)?, path, &common.name, env)?;
    let is_kept =
        !wanted.replace && env.is_local() && matches!(files.stat_target(&common.name), Ok(Some(_)));
    if !is_kept {
        env.slip(
            Error::invalid(text)
                .at(common.place("source"))
                .named(Lint::UnevaluatedText),
        );
    }
    Some(())
}

/// Manifests may have code, and so may templates that stay templates at `target`.
fn source_mistake(text: &str, path: &str, target: &str, env: &Env<'_>) -> Option<String> {
    if let Some(at) = conflict_marker(text) {
        let line = text[..at].lines().count() + 1;
        return Some(format!(
            "{path}:{line} has <<<<<<<, which marks a merge conflict: resolve it, or else add \
             `template: false`"
        ));
    }
    match path.rsplit('.').next()? {
        "yaml" | "yml" => return None,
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

/// Warns of `force: false` beside content, with which Ansible keeps an existing file.
pub(super) fn warn_of_force(block: &Block<'_>) {
    if block.node("force").is_some() && block.node("replace").is_none() {
        let text = "`force: false` does not keep an existing file: write `replace: false`";
        block
            .reading()
            .warn(block.fault("force", text).named(Lint::ForceFalse));
    }
}

/// The largest source that is searched for mistakes.
const SEARCHED: u64 = 64 << 10;
