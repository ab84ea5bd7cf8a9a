//! Warns if `source` and `content` are taken for each other, or `force` for `replace`.

use alloc::format;
use alloc::string::String;

use super::File;
use super::act::SEARCHED;
use crate::error::Lint;
use crate::host::{FileKind, Files};
use crate::resource::property::read::Block;
use crate::text::address::is_remote;

/// Warns if the source has expressions, which `source` copies unevaluated. Manifests are exempt, and
/// so are templates that stay templates at `target`.
pub(super) fn unevaluated(wanted: &File, target: &str, files: &dyn Files) -> Option<String> {
    let path = &*wanted.source.as_ref().filter(|_| wanted.template)?.0;
    let is_for_ccm = match path.rsplit('.').next()? {
        "yaml" | "yml" => true,
        ending @ ("jet" | "templ") => target.ends_with(ending),
        _ => false,
    };
    if is_for_ccm || is_remote(path) || files.stat_target(path).ok()??.size > SEARCHED {
        return None;
    }
    let text = String::from_utf8(files.read(path, SEARCHED).ok()?).ok()?;
    let mut starts = [
        "{{ Data.",
        "{{ Facts.",
        "{{ lookup(",
        "[[ Data.",
        "[[ Facts.",
        ":= Data.",
        "[[ if Data.",
    ]
    .into_iter();
    let found = starts.find(|start| text.contains(start))?;
    let function = if found.starts_with('{') {
        "template"
    } else {
        "jet"
    };
    Some(format!(
        "{path} has {found}…, and `source` copies it as it is: to evaluate it, write content: \
         \"{{{{ {function}(file('{path}')) }}}}\" instead, or else add `template: false`"
    ))
}

/// Warns if `text`, a literal `content`, is the name of a file beside the manifest.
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
            .warn(block.fault("content", text).into_warning());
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
